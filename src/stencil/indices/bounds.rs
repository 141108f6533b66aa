//! The lower bounds that are not constants in a declaration. They come from ALLOCATE statements, assignments and
//! pointer assignments to deferred-shape arrays, or from declarations with expressions.
//!
//! Unknown bounds may still be equal, because `allocate (a(lbound(b, 1):n))`, `allocate (a, source=b)` and `a = b` copy
//! them. So an unknown lower bound is identified by its array, or by the array that it was copied from.

use camfort_semantics::names::{ExpressionContext, Resolved, ScopeKind, SymbolId, declared_arrays};
use camfort_source::limits::Cutoff;
use camfort_syntax::{
    ArgumentValue, ArraySpec, DimensionSpec, Expression, ExpressionKind, Identifier, Reference, StatementId,
    StatementKind, Tree, construct_part, declarative, jump,
};
use rustc_hash::{FxHashMap, FxHashSet};

use super::bound_copies::BoundCopies;
use super::bounded::{AssignedBound, TrackedArray, TrackedArrayKey, is_whole_array};
use super::index::Index;
use super::opaque::OpaqueKey;

/// The maximum length of a chain of copied bounds.
const MAX_COPY_CHAIN: Cutoff = Cutoff::new(8, "arrays that take their bounds from each other");

/// The known value or identity of a lower bound.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum LowerBound {
    /// Every statement that sets the bounds of the array gives it this lower bound.
    Known(i64),
    /// The bound is not a constant. Bounds with the same key are equal.
    Symbolic {
        /// The identity of the bound's value.
        key: OpaqueKey,
        /// Whether nothing in the file determines the bound.
        is_undetermined: bool,
    },
}

impl LowerBound {
    /// Converts the bound to an `Index`: a constant, or an opaque atom with the bound's key.
    pub fn to_index(&self) -> Index {
        match self {
            LowerBound::Known(lower) => Index::constant(*lower),
            LowerBound::Symbolic { key, .. } => Index::unknown(key.clone()),
        }
    }
}

/// The lower bounds that the statements of a file give to arrays, by dimension.
#[derive(Debug, Default)]
pub struct LowerBounds<'t> {
    /// The bounds from ALLOCATE statements and pointer targets, for each array.
    allocated: FxHashMap<TrackedArrayKey, Vec<Vec<AssignedBound>>>,
    /// The arrays that may also get unknown bounds, from SOURCE= in ALLOCATE or from a pointer target.
    with_unknown_bounds: FxHashSet<TrackedArrayKey>,
    /// The bounds from assignments to allocatable variables.
    assigned: FxHashMap<TrackedArrayKey, Vec<Vec<AssignedBound>>>,
    /// For each array of a unit, the declaring statement and the array specification.
    declared: FxHashMap<SymbolId, (StatementId, &'t ArraySpec)>,
}

impl<'t> LowerBounds<'t> {
    /// Collects the lower bounds of a file.
    pub fn new(tree: &'t Tree, resolved: &'t Resolved) -> Self {
        let copies = BoundCopies::new(tree, resolved);
        let declared = declared_arrays(tree, resolved).into_iter().filter(|&(_, (statement, _))| {
            matches!(resolved.scope_kind(resolved.scope_of(statement)), ScopeKind::Unit(_))
        });
        let mut lower_bounds = LowerBounds { declared: declared.collect(), ..LowerBounds::default() };
        for (id, statement) in tree.statements.iter_enumerated() {
            let context = ExpressionContext { tree, resolved, statement: id };
            lower_bounds.record_statement(context, &copies, &statement.kind);
        }
        lower_bounds
    }

    fn record_statement(&mut self, context: ExpressionContext<'_>, copies: &BoundCopies, kind: &StatementKind) {
        match kind {
            StatementKind::Allocate { objects, options, .. } => {
                for object in objects {
                    let bounds = written_bounds(context, copies, object);
                    self.record_bounds(context, object, bounds.or_else(|| source_bounds(context, options)));
                }
            }
            StatementKind::PointerAssignment { target, value } => {
                let written_bounds = written_bounds(context, copies, target);
                self.record_bounds(context, target, written_bounds.or_else(|| target_bounds(context, value)));
            }
            // `a = b` gives an allocatable `a` the bounds of `b` only if it allocates `a`, so these bounds are stored
            // separately.
            StatementKind::Assignment { target, value } => {
                if let Some(key) = allocatable_target(context, target)
                    && let Some(bounds) = value_bounds(context, value)
                {
                    self.assigned.entry(key).or_default().push(bounds);
                }
            }
            StatementKind::If { action, .. } => self.record_statement(context, copies, &action.kind),
            declarative!()
            | StatementKind::Call { .. }
            | StatementKind::Deallocate { .. }
            | StatementKind::Nullify(_)
            | StatementKind::Assign(..)
            | StatementKind::Continue
            | StatementKind::Return(_)
            | StatementKind::Stop { .. }
            | StatementKind::Pause(_)
            | StatementKind::InputOutput(_)
            | StatementKind::ImageControl { .. }
            | StatementKind::Do { .. }
            | StatementKind::Where { .. }
            | StatementKind::Forall { .. }
            | StatementKind::CrayPointer(_)
            | StatementKind::MacroStatement(_)
            | StatementKind::Unparsed(_)
            | jump!()
            | construct_part!() => {}
        }
    }

    /// Records the bounds that one statement gives to an array, or that they are unknown.
    fn record_bounds(&mut self, context: ExpressionContext<'_>, array: &Reference, bounds: Option<Vec<AssignedBound>>) {
        let Some(key) = TrackedArrayKey::new(context, array) else { return };
        match bounds {
            Some(bounds) => self.allocated.entry(key).or_default().push(bounds),
            None => drop(self.with_unknown_bounds.insert(key)),
        }
    }

    /// Returns the lower bound of one dimension of an array whose declaration does not give a constant lower bound.
    pub fn lower_bound(&self, array: &TrackedArray, dimension: usize) -> LowerBound {
        self.resolve_bound(array, dimension, 0)
    }

    fn resolve_bound(&self, array: &TrackedArray, dimension: usize, depth: usize) -> LowerBound {
        let symbolic_bound = |is_undetermined| LowerBound::Symbolic { key: array.bound(dimension), is_undetermined };
        // Allocations take precedence, because an assignment of the same shape leaves the bounds unchanged.
        let allocations = self.allocated.get(&array.key);
        let Some(bound_lists) = allocations.or_else(|| self.assigned.get(&array.key)) else {
            return symbolic_bound(true);
        };

        // It is unknown which of these statements was executed last, so all must agree.
        let mut common_bound: Option<LowerBound> = None;
        for bounds in bound_lists {
            let bound = match bounds.get(dimension) {
                Some(AssignedBound::Constant(lower)) => LowerBound::Known(*lower),
                Some(AssignedBound::Written(key)) => LowerBound::Symbolic { key: key.clone(), is_undetermined: false },
                // An array that gets bounds several times may have had different ones when they were copied.
                Some(AssignedBound::SameAs(source_array, source_dimension))
                    if self.allocated.get(&source_array.key).is_none_or(|allocations| allocations.len() == 1)
                        && !MAX_COPY_CHAIN.is_exceeded_by(depth + 1) =>
                {
                    match self.resolve_bound(source_array, *source_dimension, depth + 1) {
                        LowerBound::Symbolic { key, .. } => LowerBound::Symbolic { key, is_undetermined: false },
                        known_bound => known_bound,
                    }
                }
                Some(AssignedBound::SameAs(..)) | None => return symbolic_bound(false),
            };
            let first_bound = common_bound.get_or_insert_with(|| bound.clone());
            if *first_bound != bound {
                return symbolic_bound(false);
            }
        }

        match common_bound {
            // An unknown lower bound is assumed to be 1, so it conflicts only with other values.
            Some(bound) if bound == LowerBound::Known(1) || !self.with_unknown_bounds.contains(&array.key) => bound,
            _ => symbolic_bound(false),
        }
    }

    /// Returns the expression that declares the lower bound of one dimension of an array, and the statement that
    /// contains it.
    pub fn declared_bound(&self, symbol: SymbolId, dimension: usize) -> Option<(StatementId, &'t Expression)> {
        let (statement, array_spec) = self.declared.get(&symbol)?;
        Some((*statement, explicit_lower_bound(array_spec.dimensions.get(dimension)?)?))
    }

    /// Returns the expression that declares the upper bound of one dimension of an array.
    pub(super) fn declared_upper_bound(&self, symbol: SymbolId, dimension: usize) -> Option<&'t Expression> {
        let (_, array_spec) = self.declared.get(&symbol)?;
        if let DimensionSpec::Explicit(_, upper) = array_spec.dimensions.get(dimension)? { Some(upper) } else { None }
    }
}

/// Returns the lower bound expression of a declared dimension, such as `m` in `a(m:n)`, if there is one.
fn explicit_lower_bound(dimension: &DimensionSpec) -> Option<&Expression> {
    match dimension {
        DimensionSpec::Explicit(lower, _) | DimensionSpec::Colon(lower) | DimensionSpec::Star(lower) => lower.as_ref(),
    }
}

/// Returns the lower bounds written after a name in ALLOCATE or a pointer assignment, if there are any.
fn written_bounds(
    context: ExpressionContext<'_>,
    copies: &BoundCopies,
    array: &Reference,
) -> Option<Vec<AssignedBound>> {
    let bounds = array.last_list()?.items.iter().map(|dimension| match &dimension.value {
        ArgumentValue::Section(section) => {
            section.lower.as_ref().map_or(AssignedBound::Constant(1), |lower| evaluate_bound(context, copies, lower))
        }
        ArgumentValue::Expression(_)
        | ArgumentValue::AlternateReturn(_)
        | ArgumentValue::Omitted
        | ArgumentValue::Multiple(_) => AssignedBound::Constant(1),
    });
    Some(bounds.collect())
}

/// Evaluates an explicit lower bound, such as `m` in `allocate (a(m:n))`.
fn evaluate_bound(context: ExpressionContext<'_>, copies: &BoundCopies, lower: &Expression) -> AssignedBound {
    if let Some(lower) = context.integer_constant(lower) {
        return AssignedBound::Constant(lower);
    }
    let bound_source =
        TrackedArray::from_dimension_inquiry(context, lower).or_else(|| copies.copied_bound(context, lower));
    match bound_source {
        Some((array, dimension)) => AssignedBound::SameAs(array, dimension),
        // Arrays that one statement allocates with the same expression have the same bound.
        None => AssignedBound::Written(OpaqueKey::WrittenBound(context.text(lower.span), context.statement)),
    }
}

/// Returns the lower bounds that an array gets from the SOURCE= or MOLD= option of ALLOCATE.
fn source_bounds(context: ExpressionContext<'_>, options: &[(Identifier, Expression)]) -> Option<Vec<AssignedBound>> {
    let is_source = |name: Identifier| matches!(context.tree.names.text(name.name), "source" | "mold");
    let (_, source) = options.iter().find(|(name, _)| is_source(*name))?;
    value_bounds(context, source)
}

/// Returns the lower bounds that an unallocated array gets when `value` is assigned to it: the bounds of `value` if it
/// is a whole array, and otherwise 1. Returns `None` for a scalar or an unknown value.
fn value_bounds(context: ExpressionContext<'_>, value: &Expression) -> Option<Vec<AssignedBound>> {
    let rank = usize::from(context.resolved.rank(context.tree, context.statement, value)?);
    if rank == 0 {
        return None;
    }
    let (ExpressionKind::Reference(reference), Some(array)) =
        (&value.kind, TrackedArray::from_whole_array(context, value))
    else {
        return Some(vec![AssignedBound::Constant(1); rank]);
    };
    let shape = context.resolved.part_shapes(context.tree, context.statement, reference).last().copied().flatten();
    let bound = |dimension: usize| {
        let declared_bound = shape.and_then(|shape| shape.bounds.get(dimension)?.lower);
        declared_bound.map_or_else(|| AssignedBound::SameAs(array.clone(), dimension), AssignedBound::Constant)
    };
    Some((0..rank).map(bound).collect())
}

/// Returns the lower bounds that a pointer gets from its target: the target's bounds if it is a whole array, and
/// otherwise 1. Returns `None` if the bounds are unknown.
fn target_bounds(context: ExpressionContext<'_>, target: &Expression) -> Option<Vec<AssignedBound>> {
    let ExpressionKind::Reference(reference) = &target.kind else { return None };
    if !context.is_variable(reference) {
        return None;
    }
    let rank = usize::from(context.resolved.rank(context.tree, context.statement, target)?);
    let shape = context.resolved.part_shapes(context.tree, context.statement, reference).last().copied().flatten();
    if is_whole_array(context, reference) {
        return shape?.bounds.iter().map(|bounds| bounds.lower.map(AssignedBound::Constant)).collect();
    }
    Some(vec![AssignedBound::Constant(1); rank])
}

/// Returns the local allocatable variable that is the whole left side of an assignment.
fn allocatable_target(context: ExpressionContext<'_>, target: &Reference) -> Option<TrackedArrayKey> {
    let symbol = context.resolved.symbol_at(context.statement, target.as_name()?.name)?;
    let variable = context.resolved.symbol(symbol);
    if !variable.is_allocatable || variable.is_dummy || variable.use_associated {
        return None;
    }
    TrackedArrayKey::new(context, target)
}
