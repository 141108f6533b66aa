//! Measures the evidence for and against a suspicion. [`Clue`] defines each count.

use camfort_syntax::{Name, StatementId, UnitId};

use super::align::SitePair;
use super::clue::{Clue, ClueCounts};
use super::context::TwinContext;
use super::fragment::{FragmentId, SkeletonLabel};
use super::pairs::TwinComparison;
use super::parts::NameChange;
use super::predict::PredictionSource;
use super::site::{IndexBase, OffsetIndex, SiteId, SiteKind, TwinSite, key_of};
use super::substitution::SubstitutionCause;
use super::suspicion::{FileSuspicions, TwinSuspicion};
use super::usage::{SiteAccess, SiteContext, replaced_key, scalar_key};

/// The number of tokens on each side of a token that are searched within its statement.
const SEARCH_RADIUS: usize = 100;
/// The number of statements on each side of the suspect that count for [`Clue::NearbyIrregularities`].
const IRREGULARITY_RADIUS: usize = 8;

/// Measures the evidence for and against the suspicion that a token is wrong.
pub(super) fn measure_clues(
    context: &TwinContext<'_, '_>,
    suspicions: &FileSuspicions,
    suspicion: &TwinSuspicion,
) -> ClueCounts {
    let (suspect, model) = (context.site(suspicion.suspect), context.site(suspicion.model));
    let renaming = |(_, old, new): (usize, OffsetIndex, OffsetIndex)| {
        old.name().zip(new.name()).filter(|(old, new)| old != new && suspect.kind != SiteKind::Number)
    };
    let finder = ClueFinder {
        context,
        suspicions,
        suspicion,
        comparison: &context.comparisons[suspicion.comparison],
        suspect,
        model,
        unit: context.unit_of(suspicion.suspect),
        expected: suspicion.expected.as_ref().map(key_of),
        renaming: suspicion.corrections(context).find_map(renaming),
    };
    let mut clues = ClueCounts::default();
    finder.measure_prediction(&mut clues);
    finder.measure_counterexamples(&mut clues);
    finder.measure_likeness(&mut clues);
    finder.measure_correction(&mut clues);
    finder.measure_other_twins(&mut clues);
    finder.measure_contexts(&mut clues);
    finder.measure_statements(&mut clues);
    finder.measure_names(&mut clues);
    finder.measure_accesses(&mut clues);
    finder.discount_repeated_slip(&mut clues);
    clues
}

struct ClueFinder<'c, 't> {
    context: &'c TwinContext<'c, 't>,
    suspicions: &'c FileSuspicions,
    suspicion: &'c TwinSuspicion,
    comparison: &'c TwinComparison<'c, 't>,
    suspect: &'c TwinSite<'t>,
    model: &'c TwinSite<'t>,
    unit: UnitId,
    /// The hash of the value that the suspect token should have.
    expected: Option<u64>,
    /// The first wrong name, and the name that is expected in its place.
    renaming: Option<(Name, Name)>,
}

impl<'c, 't> ClueFinder<'c, 't> {
    fn corrections(&self) -> impl Iterator<Item = (usize, OffsetIndex, OffsetIndex)> {
        self.suspicion.corrections(self.context)
    }

    /// Returns the other tokens of a statement or term that lie within `SEARCH_RADIUS` of `site`.
    fn nearby_sites(&self, site: SiteId, fragment: FragmentId) -> impl Iterator<Item = &'c TwinSite<'t>> {
        let (file, position) = (self.context.file, site.index());
        let sites = &file.fragments[fragment].sites;
        let (start, end) =
            (sites.start.max(position.saturating_sub(SEARCH_RADIUS)), sites.end.min(position + SEARCH_RADIUS));
        file.sites.raw[start..position].iter().chain(&file.sites.raw[position + 1..end])
    }

    /// Returns the hash that a reference would have after the suspect token is corrected. `key` is its current hash.
    fn key_after_correction(&self, key: u64) -> Option<u64> {
        Some(replaced_key(key, self.suspect.reference.position, self.suspect.key, self.expected?))
    }

    fn is_in_shape(&self) -> bool {
        let file = self.context.file;
        file.root(file.owners[self.suspicion.suspect]).label == SkeletonLabel::Shape
    }

    fn measure_prediction(&self, clues: &mut ClueCounts) {
        let TwinSuspicion { support, proposing_comparisons, other_unchanged_sites, suspect, .. } = *self.suspicion;
        for (clue, source) in [
            (Clue::Repetition, PredictionSource::Repetition),
            (Clue::Part, PredictionSource::Part),
            (Clue::Axis, PredictionSource::Axis),
            (Clue::Shift, PredictionSource::Shift),
            (Clue::Transposition, PredictionSource::Transposition),
            (Clue::BlockRepetition, PredictionSource::BlockRepetition),
            (Clue::BlockPart, PredictionSource::BlockPart),
            (Clue::SitePrecedent, PredictionSource::SitePrecedent),
            (Clue::PartPrecedent, PredictionSource::PartPrecedent),
            (Clue::Progression, PredictionSource::Progression),
        ] {
            clues.set_count(clue, support.get(source));
        }
        clues.set_count(Clue::Support, support.total());
        clues.set_flag(Clue::IsDirect, support.is_direct());
        clues.set_count(Clue::ProposingComparisons, proposing_comparisons);
        clues.set_count(Clue::RivalValues, self.suspicions.records[suspect].suspicions - 1);
        let is_unchanged = self.corrections().all(|(position, old, _)| self.model.value[position] == old);
        clues.set_flag(Clue::IsUnchanged, is_unchanged);
        clues.set_count(Clue::OtherUnchangedSites, other_unchanged_sites);
        let shows_change = |[model, copy]: SitePair| {
            let (model, copy) = (self.context.site(model), self.context.site(copy));
            (model.key, model.reference.element) == (self.model.key, self.model.reference.element)
                && Some(copy.key) == self.expected
        };
        clues.set_flag(Clue::PeerIsSameElement, self.comparison.sites().any(shows_change));
    }

    fn measure_counterexamples(&self, clues: &mut ClueCounts) {
        let (context, keys) = (self.context, [self.model.key, self.suspect.key]);
        let (mut by_site, mut by_part) = (0, 0);
        for (cause, outcomes) in context.precedents.outcomes(self.comparison, self.suspicion.position, keys) {
            let suspect_outcome = outcomes.iter().find(|outcome| outcome.key == self.suspect.key);
            // The copy's outcome is missing only if there are too many different ones.
            let counterexamples = suspect_outcome.map_or(2, |outcome| outcome.count as usize - 1);
            let maximum = if matches!(cause, SubstitutionCause::Site(_)) { &mut by_site } else { &mut by_part };
            *maximum = counterexamples.max(*maximum);
        }
        clues.set_count(Clue::SiteCounterexamples, by_site);
        clues.set_count(Clue::PartCounterexamples, by_part);
        let does_the_same = |&&other_comparison: &&usize| {
            let mut pairs = context.comparisons[other_comparison].sites();
            pairs.any(|[model, copy]| context.site(model).key == keys[0] && context.site(copy).key == keys[1])
        };
        clues.set_count(Clue::BlockLength, self.comparison.block.len());
        clues.set_count(Clue::BlockUnchanged, self.comparison.block.iter().filter(does_the_same).count());
    }

    fn measure_likeness(&self, clues: &mut ClueCounts) {
        let (context, comparison, substitution) = (self.context, self.comparison, self.comparison.substitution);
        let [model, copy] = [comparison.model, comparison.copy].map(|fragment| &context.file.fragments[fragment]);
        let aligned_count = comparison.sites().len();
        clues.set_count(Clue::MatchedSites, aligned_count);
        clues.set_count(Clue::UnmatchedSites, model.sites.len() + copy.sites.len() - 2 * aligned_count);
        let changed_sites = substitution.sites.iter().map(|(change, _)| context.site(change.sites[0]));
        clues.set_count(Clue::Changes, changed_sites.len());
        clues.set_count(Clue::IndexChanges, changed_sites.filter(|site| site.kind == SiteKind::Indices).count());
        clues.set_count(Clue::RelatedRenamings, substitution.renaming_count - substitution.unrelated_count);
        clues.set_count(Clue::UnrelatedRenamings, substitution.unrelated_count);
        clues.set_count(Clue::DissimilarRenamings, substitution.dissimilar_count);
        clues.set_count(Clue::MirroredReferences, substitution.mirrored_count);
        let suspect_faults = usize::from(self.suspicion.support.is_direct());
        let fault_count = self.suspicions.fault_counts[self.suspicion.comparison];
        clues.set_count(Clue::OtherFaults, fault_count.saturating_sub(suspect_faults));
        clues.set_flag(Clue::SignsDiffer, model.negations != copy.negations);
        clues.set_count(Clue::Distance, comparison.distance);
        let constructs = &context.tree.construct_of;
        clues.set_flag(Clue::SameConstruct, constructs[model.statement] == constructs[copy.statement]);
        clues.set_flag(Clue::OtherUnit, model.unit != copy.unit);
        clues.set_flag(Clue::CopyIsLater, comparison.model < comparison.copy);
        clues.set_flag(Clue::InTerm, copy.sum_start.is_some());
        clues.set_flag(Clue::InShape, self.is_in_shape());
    }

    fn measure_correction(&self, clues: &mut ClueCounts) {
        let (context, suspect) = (self.context, self.suspect);
        clues.set_flag(Clue::IsTarget, suspect.reference.is_target);
        clues.set_flag(Clue::IsArray, suspect.companion.is_some());
        let companions = suspect.companion.zip(self.model.companion);
        let has_different_keys = |(left, right): (SiteId, SiteId)| context.site(left).key != context.site(right).key;
        clues.set_flag(Clue::CompanionChanges, companions.is_some_and(has_different_keys));
        clues.set_count(Clue::Corrections, self.corrections().count());
        clues.set_flag(Clue::IsBound, self.suspicion.corrects_bound(context));
        let is_offset = self.corrections().any(|(_, old, new)| old.base == new.base && old.base != IndexBase::Zero);
        clues.set_flag(Clue::IsOffset, is_offset);
    }

    fn measure_other_twins(&self, clues: &mut ClueCounts) {
        let (suspicions, statement_index) = (self.suspicions, self.suspect.statement.index());
        let (suspect, model) = (&suspicions.records[self.suspicion.suspect], &suspicions.records[self.suspicion.model]);
        clues.set_count(Clue::SuspectUnchanged, suspect.unchanged);
        clues.set_count(Clue::SuspectUnchangedBySiblings, suspect.unchanged_by_siblings);
        clues.set_count(Clue::SuspectChangedBySiblings, suspect.changed_by_siblings);
        clues.set_count(Clue::SuspectExplained, suspect.explained);
        clues.set_count(Clue::ModelUnchanged, model.unchanged);
        clues.set_count(Clue::ModelUnchangedBySiblings, model.unchanged_by_siblings);
        clues.set_count(Clue::ModelChangedBySiblings, model.changed_by_siblings);
        clues.set_count(Clue::ModelExplained, model.explained);
        let keys = self.suspicion.recurrence_keys(self.context);
        for (clue, key) in [Clue::SameCorrections, Clue::SamePositionSuspicions].into_iter().zip(keys) {
            let count = key.and_then(|key| suspicions.recurrence_counts.get(&key));
            clues.set_count(clue, count.map_or(0, |count| count - 1));
        }
        let count_before =
            |limit: usize| suspicions.irregular_statements.partition_point(|statement| statement.index() < limit);
        let preceding_count =
            count_before(statement_index) - count_before(statement_index.saturating_sub(IRREGULARITY_RADIUS));
        let following_count =
            count_before(statement_index + 1 + IRREGULARITY_RADIUS) - count_before(statement_index + 1);
        clues.set_count(Clue::NearbyIrregularities, preceding_count + following_count);
    }

    fn measure_contexts(&self, clues: &mut ClueCounts) {
        let usage = &self.context.usage;
        for (setting, value_clue, expected_clue, gain) in [
            (SiteContext::Alone, Clue::ValueSeen, Some(Clue::ExpectedValueSeen), None),
            (SiteContext::Element, Clue::ElementSeen, Some(Clue::ExpectedElementSeen), Some(Clue::ElementGain)),
            (SiteContext::Subject, Clue::SubjectSeen, None, Some(Clue::SubjectGain)),
            (SiteContext::Previous, Clue::PreviousSeen, Some(Clue::ExpectedPreviousSeen), None),
            (SiteContext::Next, Clue::NextSeen, Some(Clue::ExpectedNextSeen), None),
            (SiteContext::Statement, Clue::StatementSeen, Some(Clue::ExpectedStatementSeen), None),
        ] {
            let occurrences = |value| usage.occurrences(self.suspicion.suspect, value, setting);
            let (value, expected) = (occurrences(self.suspect.key), self.expected.map_or(0, occurrences));
            for (clue, count) in [(Some(value_clue), value), (expected_clue, expected), (gain, expected / (value + 1))]
            {
                if let Some(clue) = clue {
                    clues.set_count(clue, count);
                }
            }
        }
        if self.suspect.kind == SiteKind::Indices
            && let Some((position, old, new)) = self.corrections().next()
        {
            clues.set_count(Clue::IndexSeen, usage.index_occurrences(self.suspect, position, old));
            clues.set_count(Clue::ExpectedIndexSeen, usage.index_occurrences(self.suspect, position, new));
        }
    }

    /// Measures how often the suspect and the expected token occur in the statements around the copy and the model.
    fn measure_statements(&self, clues: &mut ClueCounts) {
        let TwinSuspicion { suspect, model, .. } = *self.suspicion;
        // Only reads count as duplicates, because `s = s + x` repeats its target on purpose.
        let duplicates = |id| {
            let site = self.context.site(id);
            let is_duplicate = |neighbour: &&TwinSite<'_>| {
                (neighbour.kind, neighbour.key, neighbour.reference.element)
                    == (site.kind, site.key, site.reference.element)
                    && !neighbour.reference.is_target
                    && !site.reference.is_target
            };
            self.nearby_sites(id, self.context.file.owners[id]).filter(is_duplicate).count()
        };
        let in_model = duplicates(model);
        clues.set_flag(Clue::NewDuplicate, duplicates(suspect) > in_model);
        clues.set_count(Clue::ModelDuplicate, in_model);
        let expected =
            |site, fragment| self.nearby_sites(site, fragment).filter(|site| Some(site.key) == self.expected).count();
        clues.set_count(Clue::ExpectedInCopy, expected(suspect, self.comparison.copy));
        clues.set_count(Clue::ExpectedInModel, expected(model, self.comparison.model));
        if self.suspect.kind == SiteKind::Indices && self.expected.is_some() {
            let occurs =
                |index| self.nearby_sites(suspect, self.comparison.copy).any(|site| site.value.contains(&index));
            // A lone `j+1` is stray. A plain `j` is too common to be evidence.
            clues.set_flag(Clue::StrayIndex, self.corrections().any(|(_, old, _)| old.offset != 0 && !occurs(old)));
            clues.set_flag(Clue::ExpectedIndexInCopy, self.corrections().all(|(_, _, new)| occurs(new)));
        }
    }

    fn measure_names(&self, clues: &mut ClueCounts) {
        let Some((old, new)) = self.renaming else { return };
        let TwinContext { tree, resolved, usage, .. } = self.context;
        let (old_text, new_text) = (tree.names.text(old), tree.names.text(new));
        let changes = NameChange::between(old_text, new_text);
        clues.set_flag(Clue::ChangesAxis, changes.iter().any(|change| matches!(change, NameChange::Axes(..))));
        clues.set_count(Clue::NameLength, old_text.len().min(new_text.len()));
        let model_unit = Some(self.context.unit_of(self.suspicion.model)).filter(|&unit| unit != self.unit);
        let uses = |name| usage.use_count(self.unit, name) + model_unit.map_or(0, |unit| usage.use_count(unit, name));
        let is_kept_everywhere = self.suspicion.support.get(PredictionSource::Repetition) == 0;
        let correction_count = 1 + if is_kept_everywhere { self.suspicion.other_unchanged_sites } else { 0 };
        clues.set_flag(Clue::RestoresBalance, uses(old) == uses(new) + 2 * correction_count);
        let statement = self.suspect.statement;
        let is_local = resolved.symbol_at(statement, new).map(|symbol| resolved.symbol(symbol)).is_some_and(|symbol| {
            symbol.scope == resolved.scope_of(statement) && !symbol.use_associated && !symbol.in_common
        });
        let is_unused = self.suspect.object.is_empty() && usage.use_count(self.unit, new) == 0;
        clues.set_flag(Clue::ExpectedIsUnusedLocal, is_local && is_unused);
    }

    /// Keeps two nearby copies of one slip from excusing each other. The expected name must be declared and unused, and
    /// the wrong name must occur only in the two suspects and their models, so two corrections restore the balance.
    fn discount_repeated_slip(&self, clues: &mut ClueCounts) {
        use Clue::*;
        let count = |clues: &ClueCounts, clue: Clue| usize::from(clues.counts()[clue as usize]);
        let recurrences = [SameCorrections, SamePositionSuspicions, NearbyIrregularities];
        let is_repeated = recurrences.iter().chain(&[ExpectedIsUnusedLocal]).all(|&clue| count(clues, clue) == 1);
        if is_repeated && self.renaming.is_some_and(|(old, _)| self.context.usage.use_count(self.unit, old) == 4) {
            let unchanged_clues =
                [SuspectUnchanged, SuspectUnchangedBySiblings, ModelUnchanged, ModelUnchangedBySiblings];
            let counterexamples = [SiteCounterexamples, PartCounterexamples, BlockUnchanged];
            for clue in recurrences.into_iter().chain(counterexamples).chain(unchanged_clues) {
                clues.set_count(clue, count(clues, clue).saturating_sub(1));
            }
            clues.set_flag(RestoresBalance, true);
            clues.set_flag(AccessesRestoreBalance, true);
        }
    }

    /// Counts the clues about reads and writes. It uses source order, which only approximates the data flow.
    fn measure_accesses(&self, clues: &mut ClueCounts) {
        let (suspect, reference) = (self.suspect, self.suspect.reference);
        if !matches!(suspect.kind, SiteKind::Variable | SiteKind::Indices) {
            return;
        }
        let history = |key| self.context.usage.history(self.unit, key, suspect.statement);
        let element = history(reference.element);
        let expected = self.key_after_correction(reference.element).map(history).unwrap_or_default();
        let restores_balance = element.reads + element.writes == expected.reads + expected.writes + 2;
        clues.set_flag(Clue::ElementsRestoreBalance, restores_balance);
        if self.is_in_shape() {
            return;
        }
        let (old, new, is_written) = match (suspect.kind, self.renaming) {
            (SiteKind::Indices, Some((old, new))) => (scalar_key(old), Some(scalar_key(new)), false),
            (SiteKind::Indices, None) => {
                (reference.element, self.key_after_correction(reference.element), reference.is_target)
            }
            _ => (reference.variable, self.key_after_correction(reference.variable), reference.is_target),
        };
        if is_written {
            let mut operands =
                self.nearby_sites(self.suspicion.suspect, self.context.file.owners[self.suspicion.suspect]);
            let is_update =
                operands.any(|site| site.reference.element == reference.element && !site.reference.is_target);
            clues.set_flag(Clue::Overwrites, !is_update && self.is_write_in_same_branch(element.previous));
            clues.set_flag(Clue::IsOverwritten, self.is_write_in_same_branch(element.next));
        }
        let (old, Some(new)) = (history(old), new.map(history)) else { return };
        if is_written {
            clues.set_flag(Clue::AccessesRestoreBalance, old.writes == new.writes + 2);
            clues.set_flag(Clue::ExpectedUnwritten, new.writes == 0);
            clues.set_flag(Clue::ExpectedReadNext, new.next.is_some_and(|access| !access.is_write));
        } else {
            clues.set_flag(Clue::AccessesRestoreBalance, old.reads == new.reads + 2);
            clues.set_flag(Clue::ExpectedUnread, new.reads == 0);
            clues.set_flag(Clue::ExpectedFresh, new.previous.is_some_and(|access| access.is_write));
        }
    }

    fn is_write_in_same_branch(&self, access: Option<SiteAccess>) -> bool {
        let Some(SiteAccess { statement, is_write: true }) = access else { return false };
        let (tree, suspect_statement) = (self.context.tree, self.suspect.statement);
        let branch = |statement: StatementId| {
            let construct = tree.construct_of[statement]?;
            Some((construct, tree.constructs[construct].branch_header(statement)))
        };
        branch(statement) == branch(suspect_statement)
    }
}
