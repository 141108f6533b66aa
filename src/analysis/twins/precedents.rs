//! Records how the twins of a file usually treat each value.
//!
//! One pair says little: correct code is full of twins that share a name or an offset on purpose. But if other pairs
//! that turn `u` into `v` also turn `is-1:ie` into `is:ie`, or `lon` into `lat`, then this pair should too.

use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::fragment::{FileFragments, SkeletonLabel};
use super::pairs::TwinComparison;
use super::site::{SiteId, SiteKind, key_of};
use super::substitution::SubstitutionCause;
use crate::syntax::StatementId;

/// The maximum number of different replacements that are recorded for one value under one cause.
const MAX_OUTCOMES: usize = 4;

/// A value by which copies replace a given value of their models.
#[derive(Clone, Copy, Debug)]
pub struct PrecedentOutcome {
    /// The first site that has the value.
    pub example: SiteId,
    /// The number of statements with this outcome.
    pub count: u32,
    latest: StatementId,
}

/// For each value and each `SubstitutionCause`, the values that replace it in the copies of the file.
#[derive(Default)]
pub struct TwinPrecedents {
    outcomes: FxHashMap<u64, SmallVec<[PrecedentOutcome; 1]>>,
    /// For each comparison, the causes that also occur in other statements.
    causes: Vec<SmallVec<[SubstitutionCause; 5]>>,
}

impl TwinPrecedents {
    pub fn new(file: &FileFragments<'_>, comparisons: &[TwinComparison<'_, '_>]) -> Self {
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

    /// Returns each cause of a comparison, with the values that replace the model's value under that cause anywhere in
    /// the file, including in this copy. `keys` identify the values of one site in the model and in the copy. The
    /// change of that site itself is not counted as a cause.
    pub fn outcomes(
        &self,
        comparison: usize,
        keys: [u64; 2],
    ) -> impl Iterator<Item = (SubstitutionCause, &[PrecedentOutcome])> {
        let outcomes = move |&cause| Some((cause, &self.outcomes.get(&key_of((cause, keys[0])))?[..]));
        let own = SubstitutionCause::Site(key_of(keys));
        self.causes[comparison].iter().filter(move |&&cause| cause != own).filter_map(outcomes)
    }
}

/// Returns the causes of each comparison, without those that occur in only one statement. A pair that renames nothing
/// also gets the causes of the neighbouring pairs in its block.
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
