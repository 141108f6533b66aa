//! Index normal form: a subscript as a constant plus a sum of variables with integer coefficients.
//!
//! `1+i`, `i-(-1)`, `(i+2)-1` and `i + k - 1` with `parameter (k=2)` all become *i + 1*. A non-linear part becomes an
//! *opaque* atom that records its variables.

use std::collections::BTreeSet;
use std::sync::Arc;

use camfort_math::symbolic::Affine;
use camfort_semantics::flow::{BlockId, FlowPosition};
use camfort_semantics::names::SymbolId;
use camfort_source::limits::Cutoff;
use thin_vec::ThinVec;

use super::opaque::OpaqueKey;

/// The maximum number of values that are tracked for one index.
pub(super) const MAX_VALUES: Cutoff = Cutoff::new(16, "possible values of one subscript");

/// A summand of a subscript, without its coefficient.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum IndexAtom {
    /// A scalar variable.
    Variable(SymbolId),
    /// Any other value.
    Opaque(Arc<OpaqueKey>),
}

impl IndexAtom {
    pub(super) fn variable(&self) -> Option<SymbolId> {
        if let IndexAtom::Variable(symbol) = self { Some(*symbol) } else { None }
    }
}

/// An index in normal form.
pub type IndexSum = Affine<IndexAtom>;

/// One possible value of an index, with its dependencies and derivation.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Index {
    /// The normal form.
    pub form: IndexSum,
    /// The variables, arrays and calls inside the opaque atoms of `form`.
    pub inside: OpaqueDependencies,
    /// How the value was derived from the subscript in the source.
    pub derivation: Derivation,
    /// The guards (see `guards`) of a value that no loop of its own procedure moves.
    pub guards: ThinVec<Index>,
}

impl From<IndexSum> for Index {
    fn from(form: IndexSum) -> Self {
        Index { form, ..Index::default() }
    }
}

/// The variables, arrays and calls inside the opaque atoms of an index.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct OpaqueDependencies {
    /// The scalar variables.
    pub variables: BTreeSet<SymbolId>,
    /// Whether the atoms contain a reference to an array or to a function of the program.
    pub indirect: bool,
    /// The first symbol of each array reference: `a` for `a%b(i)`.
    pub arrays: BTreeSet<SymbolId>,
    /// Whether the atoms contain a reference to a non-intrinsic function or to an unknown name.
    pub calls: bool,
    /// Whether the atoms contain a section or the variable of an implied DO, which take several values.
    pub runs_over: bool,
    /// The latest [version](super::ValueContext::version) of the variables in the atoms, if any of them may change.
    pub version: Option<FlowPosition>,
    /// Like `version`, but only assignments to scalars and function references count.
    pub assigned_version: Option<FlowPosition>,
}

/// The steps by which an index value was derived from the written text.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Derivation {
    /// Whether the value differs from the source text, because a scalar was replaced by its value or a function such as
    /// MOD was simplified.
    pub is_computed: bool,
    /// Whether this is one of the values of MIN or MAX. It may occur with any value of another index.
    pub is_clamped: bool,
    /// Whether a part of the value is the result of a callee.
    pub is_returned: bool,
    /// For a value that applies only near an end of a loop, the greatest distance from that end plus 1.
    pub boundary_width: Option<u64>,
    /// The first scalar in the chain of copies that leads to the value, with the constant term of that scalar. After
    /// `c = int(x) + 1` and `next = c + 1`, the source of `next` is `c` with the constant 1.
    pub source: Option<(SymbolId, i64)>,
    /// The part of the constant term that named constants give: -2 for `m - pad + 1` if `pad` is 2. It is only
    /// compared, and so may wrap around.
    pub named_part: i32,
    /// The basic block in which a scalar got this value, if another basic block may have given the scalar a different
    /// value.
    pub origin: Option<BlockId>,
}

impl Index {
    pub fn constant(value: i64) -> Self {
        Index { form: Affine::constant(value), ..Index::default() }
    }

    /// Creates an index that is a single scalar variable.
    pub fn variable(symbol: SymbolId) -> Self {
        let derivation = Derivation { source: Some((symbol, 0)), ..Derivation::default() };
        Index { form: Affine::atom(IndexAtom::Variable(symbol)), derivation, ..Index::default() }
    }

    /// Creates an index that is a single opaque atom.
    pub fn opaque(key: OpaqueKey, dependencies: OpaqueDependencies) -> Self {
        Index { form: Affine::atom(IndexAtom::Opaque(Arc::new(key))), inside: dependencies, ..Index::default() }
    }

    /// Creates an opaque index that depends on no variable.
    pub fn unknown(key: OpaqueKey) -> Self {
        Index::opaque(key, OpaqueDependencies::default())
    }

    /// Creates an opaque index that takes several values, as the variable of an implied DO does.
    pub fn several(key: OpaqueKey) -> Self {
        Index::opaque(key, OpaqueDependencies { runs_over: true, ..OpaqueDependencies::default() })
    }

    /// Returns every scalar variable in the index, including those inside opaque atoms.
    pub fn variables(&self) -> impl Iterator<Item = SymbolId> + '_ {
        self.form.atoms().filter_map(IndexAtom::variable).chain(self.inside.variables.iter().copied())
    }

    /// Returns whether the index has no opaque atoms.
    pub fn is_linear(&self) -> bool {
        self.form.atoms().all(|atom| atom.variable().is_some())
    }

    /// Returns whether the value is only known because [indices are followed](super::ValueContext::follows_indices).
    pub fn is_followed(&self) -> bool {
        self.derivation.is_returned || !self.guards.is_empty()
    }

    /// Returns the constant that was added to the value's source, or the constant term if it has no source.
    pub fn offset(&self) -> i64 {
        self.form.constant_term().saturating_sub(self.derivation.source.map_or(0, |(_, constant)| constant))
    }

    /// Returns `self + factor * other`, or `None` on overflow.
    pub fn plus_scaled(&self, other: &Index, factor: i64) -> Option<Index> {
        let form = self.form.clone().checked_add_multiple(&other.form, factor)?;
        let (left, right) = (self.derivation, other.derivation);
        let derivation = Derivation {
            is_computed: left.is_computed || right.is_computed,
            is_clamped: left.is_clamped || right.is_clamped,
            is_returned: left.is_returned || right.is_returned,
            boundary_width: left.boundary_width.into_iter().chain(right.boundary_width).min(),
            // Only an added constant preserves the source: `c + 1` is a neighbour of `c`, but `1 - c` and `c + k` are
            // not.
            source: match (self.form.as_constant(), other.form.as_constant()) {
                (_, Some(_)) => left.source,
                (Some(_), None) if factor == 1 => right.source,
                (_, None) => None,
            },
            named_part: left.named_part.wrapping_add(right.named_part.wrapping_mul(factor as i32)),
            origin: left.origin.or(right.origin),
        };
        let guards = self.guards.iter().chain(&other.guards).cloned().collect();
        let mut sum = Index { form, derivation, guards, ..Index::default() };
        // Terms that cancel out do not count.
        if !sum.is_linear() {
            sum.inside = self.inside.clone();
            sum.inside.add(&other.inside);
        }
        Some(sum)
    }
}

impl OpaqueDependencies {
    /// Adds the dependencies of another index.
    pub fn add(&mut self, other: &OpaqueDependencies) {
        self.variables.extend(&other.variables);
        self.arrays.extend(&other.arrays);
        self.indirect |= other.indirect;
        self.calls |= other.calls;
        self.runs_over |= other.runs_over;
        self.version = self.version.max(other.version);
        self.assigned_version = self.assigned_version.max(other.assigned_version);
    }
}

/// Returns all sums of a left value and `factor` times a right value. If both sides have several values, the values
/// must originate in the same basic blocks, and only values from the same block are added.
pub fn scaled_sums(left: &[Index], right: &[Index], factor: i64) -> Option<Vec<Index>> {
    if let ([left_value], [right_value]) = (left, right) {
        return Some(vec![left_value.plus_scaled(right_value, factor)?]);
    }
    let origins = |values: &[Index]| values.iter().map(|value| value.derivation.origin).collect::<Vec<_>>();
    let is_paired = are_paired(&origins(left), &origins(right))?;
    let mut sums: Vec<Index> = Vec::new();
    for left_value in left {
        for right_value in right {
            if !is_paired || left_value.derivation.origin == right_value.derivation.origin {
                let sum = left_value.plus_scaled(right_value, factor)?;
                if !sums.contains(&sum) {
                    sums.push(sum);
                }
            }
        }
    }
    (!MAX_VALUES.is_exceeded_by(sums.len())).then_some(sums)
}

/// Returns whether the values of two indices can be paired by the basic block in which they originate. The result is
/// `Some(false)` if an index has a single value, and `None` if the origins differ, so that the pairing is unknown.
pub fn are_paired(left: &[Option<BlockId>], right: &[Option<BlockId>]) -> Option<bool> {
    if left.len() <= 1 || right.len() <= 1 {
        return Some(false);
    }
    let origin_set = |origins: &[Option<BlockId>]| origins.iter().copied().collect::<Option<BTreeSet<BlockId>>>();
    let (left_origins, right_origins) = (origin_set(left)?, origin_set(right)?);
    (left_origins == right_origins && left_origins.len() == left.len() && left_origins.len() == right.len())
        .then_some(true)
}

/// Marks index values as derived, which means that they differ from the source text.
pub fn computed(mut values: Vec<Index>) -> Vec<Index> {
    values.iter_mut().for_each(|value| value.derivation.is_computed = true);
    values
}
