//! Tests the further edits of a procedure whose findings have all been accepted.
//!
//! Once two runs differ, they say nothing about the other edits. So the accepted edits are undone in memory, and the
//! procedure is compared again. Unless it is then the same, each other edit is not compared.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::PathBuf;

use camfort_diagnostics::{Finding, Location};
use camfort_interpreter::execution::Budget;
use camfort_interpreter::inputs::Assumption;
use camfort_interpreter::program::{File, Program, ProgramUnit};
use camfort_project::workspace::Side::{New, Old};
use camfort_project::workspace::words::FileWords;
use camfort_project::workspace::{Driver, OtherFiles, Project};
use camfort_syntax::StatementId;
use rustc_hash::FxHashSet;

use super::Allowances;
use crate::changes::files::FilePair;
use crate::changes::meaning::Meanings;
use crate::changes::statements::{ChangedStatement, running_units};
use crate::changes::variant::Variant;
use crate::changes::versions::ProgramPair;
use crate::rules;
use crate::selection::{ChangedProcedure, RunPolicy, changed_procedures};
use crate::verdict::judgement::judge;
use crate::verdict::{OTHER_TEST, ProcedureResult, Verdict};
use crate::wording::location;

/// A range of bytes in the new version of a file, and the text that the old version has in its place.
type Reversal = (Range<usize>, Vec<u8>);

/// One edit of a statement.
struct Edit {
    /// The new statement, or the one after a removed statement.
    place: Location,
    /// The way to undo the edit, unless that needs a whole construct.
    reversal: Option<Reversal>,
    /// The names with other declarations, if the text of the statement is the same.
    redeclared: FxHashSet<String>,
}

/// The means to compare procedures again.
pub(crate) struct Retrial<'r> {
    pub(crate) driver: &'r Driver,
    pub(crate) projects: &'r [Project; 2],
    pub(crate) assumptions: &'r [Assumption],
    /// The budget for all procedures together.
    pub(crate) budget: Budget,
}

impl Retrial<'_> {
    /// Adds a finding for each edit that an accepted finding may hide. `results` has an entry for each procedure.
    pub(crate) fn add_hidden_edits(
        &self,
        procedures: &[ChangedProcedure<'_>],
        results: &mut [ProcedureResult],
        allowances: &mut Allowances,
    ) -> anyhow::Result<()> {
        let mut reversals: BTreeMap<PathBuf, Vec<Reversal>> = BTreeMap::new();
        let mut doubtful = Vec::new();
        for (procedure, result) in
            procedures.iter().zip(results).filter(|(_, result)| result.verdict >= Verdict::NotCompared)
        {
            let findings =
                Vec::from_iter(result.findings.iter().filter(|finding| finding.rule != &rules::ROUNDING_DIFFERS));
            // A finding that is not accepted fails the comparison anyway.
            if !findings.iter().all(|finding| allowances.accepts(finding)) {
                continue;
            }
            let (accepted, mut others): (Vec<_>, Vec<_>) =
                procedure.variants.iter().flat_map(edits).partition(|edit| allowances.accepts_edit(&edit.place));
            if findings.is_empty() && accepted.is_empty() {
                continue;
            }

            // A new value of a constant is one change, however many statements use it.
            let names = FxHashSet::from_iter(accepted.iter().flat_map(|edit| edit.redeclared.iter().cloned()));
            others.retain(|edit| edit.redeclared.is_empty() || !edit.redeclared.is_subset(&names));
            // A finding may mark the heading, or the statement that kept the runs from the only edit.
            let is_only_edit = accepted.is_empty()
                && others.iter().all(|edit| edit.place == others[0].place)
                && procedure.untestable_change.is_none()
                && findings.iter().all(|finding| result.location.encloses(&finding.location));
            for edit in accepted {
                reversals.entry(edit.place.path).or_default().extend(edit.reversal);
            }
            let untestable =
                procedure.untestable_change.clone().map(|obstacle| obstacle.report(&procedure.variants[0]).1);
            result.findings.extend(untestable.filter(|finding| !allowances.accepts_edit(&finding.location)));
            if !others.is_empty() && !is_only_edit {
                doubtful.push((procedure, result, others));
            }
        }
        if doubtful.is_empty() {
            return Ok(());
        }

        let project = self.without_edits(reversals);
        let budget = Budget { steps: self.budget.steps / doubtful.len() as u64, ..self.budget };
        for (procedure, result, others) in doubtful {
            match self.driver.install(|| self.verdict(procedure, &project, budget))? {
                Verdict::Same => {}
                verdict => result.findings.extend(others.into_iter().map(|edit| hidden_edit(edit.place, verdict))),
            }
        }
        Ok(())
    }

    /// Returns the new version with some edits undone.
    fn without_edits(&self, reversals: BTreeMap<PathBuf, Vec<Reversal>>) -> Project {
        let new = &self.projects[New];
        let mut options = new.options().clone();
        let mut texts = BTreeMap::new();
        for (path, mut reversals) in reversals {
            let Ok(mut text) = options.files.read(&path) else { continue };
            // Each configuration of a procedure lists the same edit again.
            let mut seen = FxHashSet::default();
            reversals.retain(|reversal| seen.insert(reversal.clone()));
            reversals.sort_by_key(|(range, _)| (range.start, range.end));
            // Work backwards, so that the earlier offsets stay valid. An overlapping range is no longer valid.
            let mut end = text.len();
            for (range, old) in reversals.into_iter().rev() {
                if range.end <= end {
                    end = range.start;
                    text.splice(range, old);
                }
            }
            texts.insert(path, text);
        }

        options.files = options.files.with_overlay(move |path| texts.get(path).cloned());
        let paths = Vec::from_iter(new.all_paths().map(PathBuf::from));
        self.driver.build_project(&paths, &paths, options, OtherFiles::Never, None, || ())
    }

    /// Returns the worst verdict on a procedure in its configurations, if `project` is the new version.
    fn verdict(&self, procedure: &ChangedProcedure<'_>, project: &Project, budget: Budget) -> anyhow::Result<Verdict> {
        // Undoing statements does not restore the old arguments.
        if procedure.has_new_arguments {
            return Ok(Verdict::NotCompared);
        }
        let mut worst = Verdict::Same;
        for Variant { pair, units } in &procedure.variants {
            let programs = [(Old, &self.projects[Old]), (New, project)].map(|(side, project)| {
                Program::new(project).in_configuration(pair.programs[side].configuration().clone())
            });
            let pair = ProgramPair::new(&programs, pair.surroundings);
            let paths = units.map(|unit| Some(unit.file.tree.source.texts.root().path.clone()));
            let mut changed = changed_procedures(
                &FilePair { paths, words: FileWords::default(), texts: Vec::new() },
                &[&pair],
                RunPolicy::Unproved,
            );
            changed.retain(|other| other.has_changed_statements && other.unit().path() == units[New].path());
            for procedure in changed {
                // `add_hidden_edits` has already handled the untestable change.
                let procedure = ChangedProcedure { untestable_change: None, ..procedure };
                worst = worst.max(judge(&procedure, self.assumptions, budget)?.verdict);
            }
        }
        Ok(worst)
    }
}

/// Returns the finding for an edit, given the verdict on its procedure without the accepted edits.
fn hidden_edit(place: Location, verdict: Verdict) -> Finding {
    if verdict == Verdict::SameUpToRounding {
        return Finding::new(
            &rules::ROUNDING_DIFFERS,
            place,
            "The edits that no `allow` comment accepts change the rounding",
        );
    }
    let message = "This edit is not compared: an `allow` comment accepts another change, and the procedure is not known to be the same without that one";
    let mut finding = Finding::new(&rules::RESULTS_NOT_COMPARED, place, message);
    finding.set_help(format!("commit the accepted change separately; or {OTHER_TEST}"));
    finding
}

/// Returns the edits in a procedure and its internal procedures.
fn edits(variant: &Variant<'_>) -> Vec<Edit> {
    let [old_file, file] = variant.units.map(|unit| unit.file);
    let mut edits = Vec::new();
    for unit in running_units(variant.units[New]) {
        let old_unit = variant.counterpart(New, unit);
        let statements = variant.changed_statements(New, unit);
        for changed in statements.iter() {
            // An edited statement gets its old text. An added or moved one becomes CONTINUE, and the next loop restores
            // a moved one at its old position. Removing only `if (c) then` would break its construct.
            let old_text = match changed.partner {
                Some(old) if !changed.has_copy => {
                    (is_simple(old_file, old) == is_simple(file, changed.id)).then(|| written(old_file, old))
                }
                _ => is_simple(file, changed.id).then(|| b"continue".to_vec()),
            };
            let redeclared = old_unit.map(|old| redeclared_names(variant, [old, unit], changed)).unwrap_or_default();
            edits.push(Edit {
                place: location(file, changed.id),
                reversal: old_text.map(|text| (bytes(file, changed.id), text)),
                redeclared,
            });
        }

        let old_statements = old_unit.map(|old| variant.changed_statements(Old, old)).unwrap_or_default();
        // The place of a group of edits, and the statement after the latest replacement in that group.
        let mut latest: Option<[StatementId; 2]> = None;
        for removed in old_statements.iter() {
            let Some(place) = removed.place else { continue };
            if let Some(new) = statements.iter().find(|new| new.partner == Some(removed.id) && !new.has_copy) {
                latest = Some([place, (new.id + 1).min(file.tree.units[unit.id].last)]);
                continue;
            }
            let next = latest.filter(|&[group, _]| group == place).map_or(place, |[_, next]| next);
            let marked = if removed.has_copy { removed.partner.unwrap_or(next) } else { next };
            let start = bytes(file, next).start;
            // Six blanks suit both source forms.
            let reversal = is_simple(old_file, removed.id)
                .then(|| (start..start, [&written(old_file, removed.id)[..], b"\n      "].concat()));
            edits.push(Edit { place: location(file, marked), reversal, redeclared: FxHashSet::default() });
        }
    }
    edits
}

/// See [`Edit::redeclared`].
fn redeclared_names(
    variant: &Variant<'_>,
    units: [ProgramUnit<'_>; 2],
    changed: &ChangedStatement,
) -> FxHashSet<String> {
    let Some(old) =
        changed.partner.filter(|&old| units[Old].file.source_text(old) == units[New].file.source_text(changed.id))
    else {
        return FxHashSet::default();
    };
    let [old, new] =
        [(Old, old), (New, changed.id)].map(|(side, id)| Meanings::new(units[side], side, variant.pair).names(id));
    new.difference(&old).map(|&(name, _)| name.to_owned()).collect()
}

/// Returns whether a statement has no label, and neither opens nor continues a construct.
fn is_simple(file: &File, id: StatementId) -> bool {
    file.tree.statements[id].label.is_none()
        && file.tree.constructs_around(id).all(|construct| !construct.headers.contains(&id))
}

fn written(file: &File, id: StatementId) -> Vec<u8> {
    file.tree.source.texts.bytes(file.tree.statements[id].span).to_vec()
}

/// Returns the range of a statement in the text that has it.
fn bytes(file: &File, id: StatementId) -> Range<usize> {
    let span = file.tree.statements[id].span;
    let base = file.tree.source.texts.text_at(span.start).base;
    (span.start - base) as usize..(span.end - base) as usize
}
