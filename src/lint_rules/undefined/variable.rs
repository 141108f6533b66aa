//! A variable whose accesses are all visible in one unit, and the order of those accesses.

use camfort_diagnostics::{Finding, Location, Rule};
use camfort_math::symbolic::Condition;
use camfort_semantics::names::{Resolved, Symbol, SymbolKind};
use camfort_semantics::values::ArrayKey;
use camfort_semantics::values::accesses::{AccessKind, DataAccess, FileAccesses, UnitAccesses};
use camfort_source::Span;
use camfort_syntax::{Identifier, Reference, StatementId, StatementKind, Tree, UnitId};

use super::reasons::UndefinedReason;

/// A variable or component with its accesses in one unit.
pub(super) struct TrackedVariable<'a> {
    pub tree: &'a Tree,
    pub resolved: &'a Resolved,
    pub unit: &'a UnitAccesses,
    pub key: ArrayKey,
    /// The declaration. For a component, it is that of the structure with the component's type, shape and attributes.
    pub symbol: Symbol,
    /// Whether this is a component of the elements of an array.
    pub is_in_array: bool,
    /// The accesses that are not dead code, in order. They include the changes of a structure around the variable.
    pub accesses: Vec<&'a DataAccess>,
    /// The positions in `accesses` of the accesses that may define the variable.
    pub writes: Vec<usize>,
    /// Whether the variable has no value, and is not allocated, when the unit is entered.
    pub is_undefined_on_entry: bool,
    /// Whether the unit is contained in another unit of this file.
    pub has_host: bool,
}

/// Tests whether an access is evidently never executed: its guard is false, or a loop around it has no iterations.
pub(super) fn is_dead(unit: &UnitAccesses, access: &DataAccess) -> bool {
    let mut bounds = unit.counters_around(access.innermost_loop).filter_map(|counter| counter.bounds());
    access.guard == Condition::False
        || bounds.any(|(lower, upper)| Condition::at_most(lower, upper) == Some(Condition::False))
}

/// Tests whether a symbol is a variable of intrinsic type that is not empty and has no alias.
///
/// Derived types are excluded because they may have default values and defined assignments.
pub(super) fn is_plain_data(symbol: &Symbol) -> bool {
    let mut bounds = symbol.shape.iter().flat_map(|shape| &shape.bounds);
    let is_empty = bounds.any(|bounds| bounds.lower.zip(bounds.upper).is_some_and(|(lower, upper)| upper < lower));
    let is_shared = symbol.may_have_aliases() || symbol.in_common;
    matches!(symbol.kind, SymbolKind::Variable)
        && symbol.has_intrinsic_type()
        && !(is_empty || is_shared || symbol.is_volatile)
}

impl<'a> TrackedVariable<'a> {
    /// Creates the record for a variable of a unit. The variable is undefined on entry and has no accesses yet.
    pub(super) fn new(file: &'a FileAccesses<'_>, unit: UnitId, key: &ArrayKey) -> Self {
        let (tree, resolved) = (file.procedures.tree, file.procedures.resolved);
        TrackedVariable {
            tree,
            resolved,
            unit: file.unit(unit),
            key: key.clone(),
            symbol: resolved.symbol(key.symbol).clone(),
            is_in_array: false,
            accesses: Vec::new(),
            writes: Vec::new(),
            is_undefined_on_entry: true,
            has_host: tree.units[unit].parent.is_some(),
        }
    }

    /// Returns the writes that some execution may perform before the access at a position, with their positions.
    pub(super) fn preceding_writes(&self, position: usize) -> impl Iterator<Item = (usize, &'a DataAccess)> {
        let writes = self.writes.iter().map(|&write| (write, self.accesses[write]));
        writes.filter(move |&(write, _)| self.may_precede(write, position))
    }

    /// Tests whether some execution may perform the access at one position before the access at another.
    pub(super) fn may_precede(&self, first: usize, second: usize) -> bool {
        let (unit, earlier, later) = (self.unit, self.accesses[first], self.accesses[second]);
        if let Some(cycle) = unit.cycle_around(earlier.statement) {
            let is_in_enclosing_loop =
                unit.loop_and_ancestors(later.innermost_loop).any(|id| unit.loops[id].last >= *cycle.start());
            return *cycle.start() <= later.statement || is_in_enclosing_loop;
        }
        let excludes = |conjunct: &Condition| {
            unit.is_fixed_condition(conjunct, None) && later.guard.evidently_implies(&conjunct.not())
        };
        (first < second || unit.common_loop(earlier.innermost_loop, later.innermost_loop).is_some())
            && !earlier.guard.conjuncts().iter().any(excludes)
    }

    /// Tests whether dead code defines or allocates the variable. The code that uses the variable then belongs to the
    /// same disabled feature, although the analysis may not see that.
    pub(super) fn has_dead_definition(&self) -> bool {
        let mut accesses = self.unit.accesses_to(self.key.symbol);
        accesses.any(|access| access.kind.may_change() && access.guard == Condition::False)
    }

    /// Returns the first definition that is never executed.
    pub(super) fn skipped_definition(&self) -> Option<&'a DataAccess> {
        let mut accesses = self.unit.accesses.iter().filter(|access| access.variable == self.key);
        accesses.find(|access| access.kind.may_write() && is_dead(self.unit, access))
    }

    /// Tests whether ALLOCATE only ever gives the array an extent of 0. Any elements then come from assignments to the
    /// whole array, which define them.
    pub(super) fn is_allocated_empty(&self) -> bool {
        let is_empty = |access: &&DataAccess| {
            let id = access.statement;
            let StatementKind::Allocate { objects, .. } = self.tree.statements[id].kind.executed_statement() else {
                return false;
            };
            let matching_objects = objects.iter().filter(|object| object.parts[0].name.name == self.symbol.name);
            let mut extents =
                matching_objects.flat_map(|object| object.arguments()).filter_map(|extent| extent.expression());
            extents.any(|extent| self.resolved.integer_constant(self.tree, id, extent) == Some(0))
        };
        let mut allocations = self.accesses.iter().filter(|access| access.kind == AccessKind::Allocate).peekable();
        allocations.peek().is_some() && allocations.all(is_empty)
    }

    /// Returns the reason why a copy of the undefined variable, as in `old = x`, may never be used. Returns `None` if
    /// there is no such reason, or if the read is not a plain copy.
    pub(super) fn unused_copy_reason(&self, read: &DataAccess) -> Option<UndefinedReason> {
        let unit = self.unit;
        let (copy, _) = unit.assignment_of(self.tree, read).filter(|(_, value)| value.span == read.span)?;
        if copy.variable == read.variable {
            return Some(UndefinedReason::SelfCopy);
        }
        let mut writes = self.writes.iter().map(|&write| self.accesses[write]);
        let write = writes.find(|write| write.statement > read.statement)?;
        let later_accesses = || {
            unit.accesses.iter().filter(|access| access.statement > read.statement && access.variable == copy.variable)
        };
        let next = later_accesses().find(|access| access.kind != AccessKind::MayRead)?;
        if next.is_by_callee && next.kind.may_write() {
            return Some(UndefinedReason::CopyOverwritten);
        }
        let is_skipped = |access: &DataAccess| access.is_masked || !read.guard.evidently_implies(&access.guard);
        let is_in_loop = unit.common_loop(read.innermost_loop, write.innermost_loop).is_some();
        (is_in_loop && later_accesses().filter(|access| access.kind.may_read()).all(is_skipped))
            .then_some(UndefinedReason::PreviousIteration)
    }

    /// Tests whether a reference calls the intrinsic procedure with a given name.
    pub(super) fn is_intrinsic(&self, id: StatementId, reference: &Reference, name: &str) -> bool {
        let first = reference.parts[0].name.name;
        let is_intrinsic = |symbol| matches!(self.resolved.symbol(symbol).kind, SymbolKind::Intrinsic);
        self.tree.names.text(first) == name && self.resolved.symbol_at(id, first).is_some_and(is_intrinsic)
    }

    /// Returns the name of the variable as an access spells it, followed by its components.
    pub(super) fn name(&self, access: &DataAccess) -> String {
        let length = self.tree.names.text(self.symbol.name).len() as u32;
        let span = Span::new(access.span.start, access.span.end.min(access.span.start + length));
        let first = self.tree.spelling(access.statement, Identifier { name: self.symbol.name, span }).into_owned();
        self.key.components.iter().fold(first, |path, &name| path + "%" + self.tree.names.text(name))
    }

    pub(super) fn location(&self, span: Span) -> Location {
        Location::from_span(&self.tree.source.texts, span)
    }

    /// Returns a finding on the statement of an access, with a label on the reference.
    pub(super) fn finding(&self, rule: &'static Rule, access: &DataAccess, message: String, label: &str) -> Finding {
        let statement = self.location(self.tree.statements[access.statement].span);
        let mut finding = Finding::new(rule, statement, message);
        finding.add_subject(self.tree.names.text(self.symbol.name));
        finding.blame(self.location(access.span), label);
        if let Some(span) = access.callee_read {
            finding.cite(self.location(span), "the callee reads it here");
        }
        finding
    }

    pub(super) fn cite_declaration(&self, finding: &mut Finding, label: &str) {
        if let Some(span) = self.symbol.declaration_span {
            finding.cite(self.location(span), label);
        }
    }
}
