//! Index normal form: a subscript as a constant plus a sum of variables with integer coefficients.
//!
//! `1+i`, `i-(-1)`, `(i+2)-1` and `i + k - 1` with `parameter (k=2)` all become *i + 1*. A non-linear part becomes an
//! *opaque* atom that records its variables.

use std::collections::BTreeSet;
use std::sync::Arc;

use camfort_math::symbolic::Affine;
use camfort_semantics::flow::BlockId;
use camfort_semantics::names::SymbolId;
use camfort_source::limits;

use super::opaque::OpaqueKey;

/// The maximum number of values that are tracked for one index.
pub(super) const VALUES: usize = 16;

/// A summand of a subscript, without its coefficient.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum IndexAtom {
    /// A scalar variable.
    Variable(SymbolId),
    /// Any other value.
    Opaque(Arc<OpaqueKey>),
}

impl IndexAtom {
    fn variable(&self) -> Option<SymbolId> {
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
}

/// The steps by which an index value was derived from the written text.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Derivation {
    /// Whether the value differs from the source text, because a scalar was replaced by its value or a function such as
    /// MOD was simplified.
    pub is_computed: bool,
    /// Whether this is the value that a periodic or clamped index has away from the edges of the array.
    pub at_border: bool,
    /// Whether a scalar was shifted by a variable or a named constant, as in `im = im + n`, which wraps a periodic
    /// index around at the array's edges.
    pub wraps: bool,
    /// The kind of condition that selects this value.
    pub selection: IndexSelection,
    /// The basic block in which a scalar got this value, if another basic block may have given the scalar a different
    /// value.
    pub origin: Option<BlockId>,
}

/// The kind of condition that selects a value of an index.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum IndexSelection {
    /// No condition: the value applies unless a conditional assignment overrides it.
    #[default]
    Always,
    /// A test of a loop counter, such as `if (i == n)`.
    Border,
    /// A test of data or of a switch. The elements at both alternative indices then count as read.
    Data,
}

impl Derivation {
    /// Combines the derivations of two operands.
    fn combine(self, other: Derivation) -> Derivation {
        Derivation {
            is_computed: self.is_computed || other.is_computed,
            at_border: self.at_border || other.at_border,
            wraps: self.wraps || other.wraps,
            selection: self.selection.max(other.selection),
            origin: self.origin.or(other.origin),
        }
    }
}

impl Index {
    pub fn constant(value: i64) -> Self {
        Index { form: Affine::constant(value), ..Index::default() }
    }

    /// Creates an index that is a single scalar variable.
    pub fn variable(symbol: SymbolId) -> Self {
        Index { form: Affine::atom(IndexAtom::Variable(symbol)), ..Index::default() }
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

    /// Returns `self + factor * other`, or `None` on overflow.
    pub fn plus_scaled(&self, other: &Index, factor: i64) -> Option<Index> {
        let form = self.form.clone().checked_add_multiple(&other.form, factor)?;
        let mut sum = Index { form, derivation: self.derivation.combine(other.derivation), ..Index::default() };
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
    (!limits::exceeds!(sums.len(), VALUES)).then_some(sums)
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

/// Marks index values as derived, which means that they differ from the source text. `is_at_border` also marks them as
/// values of a periodic or clamped index.
pub fn computed(mut values: Vec<Index>, is_at_border: bool) -> Vec<Index> {
    for value in &mut values {
        value.derivation.is_computed = true;
        value.derivation.at_border |= is_at_border;
    }
    values
}
