//! Records how each name, constant or list of indices usually changes between the similar statements of a file.
//!
//! One pair says little: correct code is full of twins that share a name or an offset on purpose. But if other pairs
//! that turn `u` into `v` also turn `is-1:ie` into `is:ie`, or `lon` into `lat`, then this pair should too.

use camfort_syntax::StatementId;
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::fragment::{FileFragments, SkeletonLabel};
use super::pairs::TwinComparison;
use super::site::{SiteId, SiteKind, key_of};
use super::substitution::SubstitutionCause;

/// The maximum number of different replacements that are recorded for one value among the statement pairs that share a
/// change, such as `u` to `v`.
const MAX_OUTCOMES: usize = 4;

/// A value that replaces a given original value in some copied statements.
#[derive(Clone, Copy, Debug)]
pub(super) struct PrecedentOutcome {
    /// The first token that has the replacement value.
    pub example: SiteId,
    /// The number of statements that make this replacement.
    pub count: u32,
    latest: StatementId,
}

/// For each original value and each `SubstitutionCause`, the values that replace the original value in the file's
/// copied statements.
#[derive(Default)]
pub(super) struct TwinPrecedents {
    outcomes: FxHashMap<u64, SmallVec<[PrecedentOutcome; 1]>>,
    /// For each comparison, its characteristic changes (causes), such as `u` to `v`, that also occur in other
    /// statements.
    causes: Vec<SmallVec<[SubstitutionCause; 5]>>,
}

impl TwinPrecedents {
    pub(super) fn new(file: &FileFragments<'_>, comparisons: &[TwinComparison<'_, '_>]) -> Self {
        let mut precedents = TwinPrecedents { causes: shared_causes(file, comparisons), ..TwinPrecedents::default() };
        // The comparisons of one copy are visited together, so that its statement counts once.
        let mut order: Vec<(usize, usize)> =
            comparisons.iter().map(|comparison| comparison.copy.index()).zip(0..).collect();
        order.sort_unstable();
        for (_, index) in order {
            for [model, copy] in
                comparisons[index].sites().filter(|[model, _]| file.sites[*model].kind != SiteKind::Text)
            {
                let site = &file.sites[copy];
                for cause in &precedents.causes[index] {
                    let outcomes = precedents.outcomes.entry(key_of((cause, file.sites[model].key))).or_default();
                    if let Some(known) = outcomes.iter_mut().find(|known| file.sites[known.example].key == site.key) {
                        known.count += u32::from(known.latest != site.statement);
                        known.latest = site.statement;
                    } else if outcomes.len() < MAX_OUTCOMES {
                        outcomes.push(PrecedentOutcome { example: copy, count: 1, latest: site.statement });
                    }
                }
            }
        }
        precedents
    }

    /// Returns each characteristic change (cause) of a comparison, such as `u` to `v`. Each comes with the values that
    /// replace the original value in all statement pairs with that cause, including this pair. `keys` are the hashes of
    /// one token in the original and in the copy. The change of that token itself does not count as a cause.
    pub(super) fn outcomes(
        &self,
        comparison: usize,
        keys: [u64; 2],
    ) -> impl Iterator<Item = (SubstitutionCause, &[PrecedentOutcome])> {
        let outcomes = move |&cause| Some((cause, &self.outcomes.get(&key_of((cause, keys[0])))?[..]));
        let own = SubstitutionCause::Site(key_of(keys));
        self.causes[comparison].iter().filter(move |&&cause| cause != own).filter_map(outcomes)
    }
}

/// Returns the characteristic changes (causes) of each comparison, omitting changes that occur in only one statement. A
/// pair that renames nothing also gets the causes of the neighbouring pairs in its block.
fn shared_causes(
    file: &FileFragments<'_>,
    comparisons: &[TwinComparison<'_, '_>],
) -> Vec<SmallVec<[SubstitutionCause; 5]>> {
    let mut statements: FxHashMap<SubstitutionCause, Option<StatementId>> = FxHashMap::default();
    let mut all = Vec::with_capacity(comparisons.len());
    for comparison in comparisons {
        let mut causes =
            if comparison.substitution.dissimilar <= 2 { comparison.substitution.causes() } else { SmallVec::new() };
        let block = comparison.block.iter().map(|&index| comparisons[index].substitution);
        let is_bare = comparison.substitution.renamings == 0 || file.root(comparison.copy).label == SkeletonLabel::Loop;
        if let Some(best) = block.filter(|_| is_bare).max_by_key(|other| other.renamings - other.unrelated) {
            for cause in best.causes() {
                if !causes.contains(&cause) {
                    causes.push(cause);
                }
            }
        }
        let statement = Some(file.fragments[comparison.copy].statement);
        for &cause in &causes {
            let only = statements.entry(cause).or_insert(statement);
            if *only != statement {
                *only = None;
            }
        }
        all.push(causes);
    }
    all.iter_mut().for_each(|causes| causes.retain(|cause| statements[cause].is_none()));
    all
}
