//! Matches the leaves of two fragments that have equal skeletons.

use std::rc::Rc;

use smallvec::SmallVec;

use super::fragment::{FileFragments, Fragment, LeafId, Operands, SkeletonNode, TwinLeaf};
use super::parts::PartSubstitution;
use super::subscript::IndexBase;
use crate::syntax::{Name, NameTable};

/// The maximum number of variables of a fragment that are tried as axes.
const MAX_AXES: usize = 3;

/// Two loop variables that exchange their roles between twins. The first is the smaller.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct AxisExchange(pub Name, pub Name);

/// How the offsets of two leaves relate to an exchange of axes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mirroring {
    /// The offsets differ, and the exchange explains the difference.
    Mirrored,
    /// The exchange does not affect these leaves.
    Neutral,
    /// The exchange predicts other offsets.
    Contradicted,
}

impl AxisExchange {
    /// Compares the offsets of two leaves with the prediction of the exchange.
    pub fn test(self, left: &TwinLeaf<'_>, right: &TwinLeaf<'_>) -> Mirroring {
        let offsets = |leaf: &TwinLeaf<'_>| (leaf.offset(self.0), leaf.offset(self.1));
        let (old, new) = (offsets(left), offsets(right));
        let has_one_axis = old.0.is_some() != old.1.is_some();
        let differs_along_third_axis = left.subscripts.iter().any(|subscript| {
            let IndexBase::Variable(variable) = subscript.index.base else { return false };
            self.partner(variable).is_none() && right.offset(variable).is_some_and(|new| new != subscript.index.offset)
        });
        if differs_along_third_axis {
            Mirroring::Contradicted
        } else if new == (old.1, old.0) {
            if old.0.unwrap_or(0) == old.1.unwrap_or(0) { Mirroring::Neutral } else { Mirroring::Mirrored }
        } else if has_one_axis && old == new {
            // An array without the other axis, such as a layer thickness, cannot be transposed.
            Mirroring::Neutral
        } else {
            Mirroring::Contradicted
        }
    }

    /// Whether a substitution of letters of axes concerns other axes than this exchange: `x` to `z` with `i` and `j`.
    pub fn conflicts_with(self, part: PartSubstitution<'_>, names: &NameTable) -> bool {
        let exchanged = PartSubstitution { from: names.text(self.0), to: names.text(self.1) };
        part.axes().zip(exchanged.axes()).is_some_and(|((from, to), axes)| axes != (from, to) && axes != (to, from))
    }

    /// Returns the other variable of the exchange, or `None` for a variable that does not take part in it.
    pub fn partner(self, variable: Name) -> Option<Name> {
        [(self.0, self.1), (self.1, self.0)].into_iter().find(|pair| pair.0 == variable).map(|pair| pair.1)
    }
}

/// The corresponding leaves of two fragments.
#[derive(Clone, PartialEq, Debug)]
pub struct LeafAlignment {
    pub pairs: Vec<(LeafId, LeafId)>,
    /// The exchange of axes that explains the offsets best, if it explains them at least as well as no exchange.
    pub exchange: Option<AxisExchange>,
}

impl LeafAlignment {
    /// Returns the alignment with its two fragments exchanged.
    pub fn reversed(&self) -> Self {
        LeafAlignment { pairs: self.pairs.iter().map(|&(left, right)| (right, left)).collect(), ..*self }
    }
}

/// Whether the operands of commutative operations are matched in source order or by similarity.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum OperandOrder {
    Written,
    Free,
}

/// Aligns two fragments that have equal skeletons.
pub fn align(
    file: &FileFragments<'_>,
    names: &NameTable,
    (left, right): (&Fragment, &Fragment),
    order: OperandOrder,
) -> LeafAlignment {
    let attempt = |exchange| {
        let mut pairs = Vec::with_capacity(left.leaves.len());
        let score = Matcher { file, names, exchange, order }.nodes(&left.root, &right.root, &mut pairs);
        (score, LeafAlignment { pairs, exchange })
    };
    let mut best = attempt(None);
    for exchange in exchanges(file.leaves_of(left), file.leaves_of(right)) {
        let (score, alignment) = attempt(Some(exchange));
        let is_mirrored = |&(left, right): &(LeafId, LeafId)| {
            exchange.test(&file.leaves[left], &file.leaves[right]) == Mirroring::Mirrored
        };
        if score >= best.0 && alignment.pairs.iter().any(is_mirrored) {
            best = (score, alignment);
        }
    }
    best.1
}

/// Returns the exchanges of a variable that has an offset on the left with one that has an offset on the right.
fn exchanges(left: &[TwinLeaf<'_>], right: &[TwinLeaf<'_>]) -> SmallVec<[AxisExchange; 3]> {
    let shifted = |leaves: &[TwinLeaf<'_>]| {
        let mut variables = SmallVec::<[Name; MAX_AXES]>::new();
        for subscript in leaves.iter().flat_map(|leaf| &leaf.subscripts) {
            if let IndexBase::Variable(variable) = subscript.index.base
                && subscript.index.offset != 0
                && variables.len() < MAX_AXES
                && !variables.contains(&variable)
            {
                variables.push(variable);
            }
        }
        variables
    };
    let (mut exchanges, on_right) = (SmallVec::new(), shifted(right));
    for one in shifted(left) {
        for &other in on_right.iter().filter(|&&other| other != one) {
            let exchange = AxisExchange(one.min(other), one.max(other));
            if !exchanges.contains(&exchange) {
                exchanges.push(exchange);
            }
        }
    }
    exchanges
}

struct Matcher<'m, 't> {
    file: &'m FileFragments<'t>,
    names: &'m NameTable,
    exchange: Option<AxisExchange>,
    order: OperandOrder,
}

impl Matcher<'_, '_> {
    /// Appends the matching leaves of two nodes to `pairs`, and returns their total similarity.
    fn nodes(&self, left: &SkeletonNode, right: &SkeletonNode, pairs: &mut Vec<(LeafId, LeafId)>) -> u32 {
        match (&left.operands, &right.operands) {
            (Operands::Leaf(left), Operands::Leaf(right)) => {
                pairs.push((*left, *right));
                self.similarity(&self.file.leaves[*left], &self.file.leaves[*right])
            }
            (Operands::Unordered(left), Operands::Unordered(right)) if self.order == OperandOrder::Free => {
                let same_skeleton = |one: &Rc<SkeletonNode>, other: &Rc<SkeletonNode>| one.skeleton == other.skeleton;
                let groups = left.chunk_by(same_skeleton).zip(right.chunk_by(same_skeleton));
                groups.map(|(left, right)| self.most_similar_first(left, right, pairs)).sum()
            }
            (Operands::Ordered(left), Operands::Ordered(right))
            | (Operands::Unordered(left), Operands::Unordered(right)) => {
                left.iter().zip(right).map(|(left, right)| self.nodes(left, right, pairs)).sum()
            }
            // Two different skeletons have the same hash.
            _ => 0,
        }
    }

    /// Matches interchangeable operands greedily. Ties are broken in favour of the written order.
    fn most_similar_first(
        &self,
        left: &[Rc<SkeletonNode>],
        right: &[Rc<SkeletonNode>],
        pairs: &mut Vec<(LeafId, LeafId)>,
    ) -> u32 {
        if let ([left], [right]) = (left, right) {
            return self.nodes(left, right, pairs);
        }
        let (mut candidates, mut candidate_pairs) = (Vec::new(), Vec::new());
        for (row, left) in left.iter().enumerate() {
            for (column, right) in right.iter().enumerate() {
                let start = candidate_pairs.len();
                let score = self.nodes(left, right, &mut candidate_pairs);
                candidates.push((score, row, column, start..candidate_pairs.len()));
            }
        }
        candidates.sort_by_key(|(score, row, column, _)| (u32::MAX - score, row.abs_diff(*column)));
        let (mut rows_taken, mut columns_taken, mut total) = (vec![false; left.len()], vec![false; right.len()], 0);
        for (score, row, column, range) in candidates {
            if !rows_taken[row] && !columns_taken[column] {
                (rows_taken[row], columns_taken[column]) = (true, true);
                pairs.extend_from_slice(&candidate_pairs[range]);
                total += score;
            }
        }
        total
    }

    /// Scores two leaves: 3 for equal names or 2 for names that differ in one letter, and 2 for agreeing offsets.
    fn similarity(&self, left: &TwinLeaf<'_>, right: &TwinLeaf<'_>) -> u32 {
        let names = if left.name == right.name {
            3
        } else {
            let letter = PartSubstitution::of_one_letter(self.names.text(left.name), self.names.text(right.name));
            let fits = |letter| self.exchange.is_none_or(|exchange| !exchange.conflicts_with(letter, self.names));
            if letter.is_some_and(fits) { 2 } else { 0 }
        };
        let is_exchanged = |base| matches!((base, self.exchange), (IndexBase::Variable(name), Some(exchange)) if exchange.partner(name).is_some());
        let mut subscripts = left.subscripts.iter().zip(&right.subscripts);
        let offsets_agree = self.exchange.is_none_or(|exchange| exchange.test(left, right) != Mirroring::Contradicted)
            && subscripts.all(|(left, right)| is_exchanged(left.index.base) || left.index.offset == right.index.offset);
        names + 2 * u32::from(offsets_agree)
    }
}
