//! Chooses the pairs of fragments to compare, and compares them in both directions.

use rustc_hash::FxHashMap;

use super::align::{LeafAlignment, OperandOrder, align};
use super::compare::{TwinComparison, TwinContext};
use super::fragment::Fragment;
use super::parts::without_axes;

/// The number of preceding fragments with the same skeleton that a fragment is compared with. The same number is taken
/// from those that also have a similar first name. The bound keeps the work linear in the size of the file.
const NEIGHBOURS: usize = 4;

/// Two aligned fragments.
#[derive(Debug)]
pub struct TwinPair<'t> {
    /// The indices of the earlier and the later fragment.
    pub fragments: [usize; 2],
    pub alignment: LeafAlignment,
    /// The comparisons in which the earlier and the later fragment is the model.
    pub comparisons: [TwinComparison<'t>; 2],
}

impl TwinPair<'_> {
    /// Returns the number of unexplained differences, counted in both directions.
    pub fn faults(&self) -> usize {
        self.comparisons.iter().map(TwinComparison::faults).sum()
    }
}

/// Returns the compared pairs of a file, ordered by their later fragments.
pub fn twin_pairs<'t>(context: TwinContext<'_, 't>) -> Vec<TwinPair<'t>> {
    let mut earlier: FxHashMap<(u64, Option<u32>, Option<String>), Vec<usize>> = FxHashMap::default();
    let mut pairs = Vec::new();
    for (index, fragment) in context.file.fragments.iter().enumerate() {
        let mut partners: Vec<usize> = Vec::new();
        for stem in [None, stem(context, fragment)] {
            let bucket = earlier.entry((fragment.root.skeleton, fragment.sum, stem)).or_default();
            partners.extend(bucket.iter().rev().take(NEIGHBOURS));
            bucket.push(index);
        }
        partners.sort_unstable();
        partners.dedup();
        pairs.extend(partners.into_iter().map(|partner| twin_pair(context, [partner, index])));
    }
    pairs
}

/// Returns the name of the first reference of a fragment without its letters of axes.
fn stem(context: TwinContext<'_, '_>, fragment: &Fragment) -> Option<String> {
    let part = context.file.leaves_of(fragment).first()?.reference.parts.last()?;
    Some(without_axes(context.tree.names.text(part.name.name)))
}

/// Aligns two fragments in written order. If that leaves faults, the operands may be reordered to leave fewer.
fn twin_pair<'t>(context: TwinContext<'_, 't>, fragments: [usize; 2]) -> TwinPair<'t> {
    let aligned = |order| {
        let all = &context.file.fragments;
        align(context.file, &context.tree.names, (&all[fragments[0]], &all[fragments[1]]), order)
    };
    let compared = |alignment: LeafAlignment| {
        let comparisons = [context.compare(&alignment), context.compare(&alignment.reversed())];
        TwinPair { fragments, alignment, comparisons }
    };
    let written = compared(aligned(OperandOrder::Written));
    if written.faults() == 0 {
        return written;
    }
    let reordered = aligned(OperandOrder::Free);
    if reordered == written.alignment {
        return written;
    }
    let reordered = compared(reordered);
    let cost = |pair: &TwinPair<'_>| (pair.faults(), pair.comparisons[0].irregularities);
    if cost(&reordered) < cost(&written) { reordered } else { written }
}
