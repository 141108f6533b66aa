//! The variables whose accesses are all visible in one unit, and the order of those accesses.

use camfort_diagnostics::{Finding, Location, Rule};
use camfort_math::symbolic::Condition;
use camfort_semantics::names::{BaseType, Resolved, Symbol, SymbolId, SymbolKind};
use camfort_semantics::values::accesses::{AccessKind, DataAccess, FileAccesses, UnitAccesses};
use camfort_source::Span;
use camfort_syntax::{Identifier, Intent, StatementKind, Tree, UnitId};
use rustc_hash::FxHashMap;

use super::reasons::UndefinedReason;

/// A variable with its accesses in one unit.
pub(super) struct TrackedVariable<'a> {
    pub tree: &'a Tree,
    pub resolved: &'a Resolved,
    pub unit: &'a UnitAccesses,
    pub id: SymbolId,
    pub symbol: &'a Symbol,
    /// The accesses that are not dead code, in order.
    pub accesses: Vec<&'a DataAccess>,
    /// The positions in `accesses` of the accesses that may define the variable.
    pub writes: Vec<usize>,
    /// Whether the variable has no value, and is not allocated, when the unit is entered.
    pub is_undefined_on_entry: bool,
    /// Whether the unit is contained in another unit of this file.
    pub has_host: bool,
}

/// Returns the local variables and dummy arguments that nothing but the visible statements of a unit can change, in
/// the order of their first accesses.
pub(super) fn own_variables<'a>(file: &'a FileAccesses<'_>, id: UnitId) -> Vec<TrackedVariable<'a>> {
    let (tree, resolved, unit) = (file.procedures.tree, file.procedures.resolved, file.unit(id));
    // Statements outside any procedure are a fragment that another file includes.
    if unit.has_entry || tree.units[id].opening.is_none() {
        return Vec::new();
    }
    let changed_inside = file.changed_inside(id);
    let track = |symbol_id: SymbolId| {
        let symbol = resolved.symbol(symbol_id);
        let is_own = file.procedures.is_local(id, symbol)
            && is_plain_data(symbol)
            && !unit.escaped.contains(&symbol_id)
            && !changed_inside.contains(&symbol_id)
            && !file.hidden.may_hide(symbol.name, tree.units[id].first, tree.units[id].last);
        let is_undefined_on_entry = if symbol.is_dummy { symbol.intent == Some(Intent::Out) } else { !symbol.is_saved };
        (is_own && (is_undefined_on_entry || symbol.is_allocatable))
            .then(|| TrackedVariable { is_undefined_on_entry, ..TrackedVariable::new(file, id, symbol_id) })
    };
    let mut variables: Vec<TrackedVariable<'a>> = Vec::new();
    let mut positions: FxHashMap<SymbolId, Option<usize>> = FxHashMap::default();
    for access in unit.accesses.iter().filter(|access| !is_dead(unit, access)) {
        let position = positions.entry(access.variable.symbol).or_insert_with_key(|&symbol| {
            variables.push(track(symbol)?);
            Some(variables.len() - 1)
        });
        let Some(variable) = position.map(|position| &mut variables[position]) else { continue };
        if access.kind.may_write() {
            variable.writes.push(variable.accesses.len());
        }
        variable.accesses.push(access);
    }
    variables
}

/// Tests whether an access is evidently never executed: its guard is false, or a loop around it has no iterations.
fn is_dead(unit: &UnitAccesses, access: &DataAccess) -> bool {
    let mut bounds = unit.chain(access.innermost).filter_map(|id| unit.loops[id].counter.as_ref()?.bounds());
    access.guard == Condition::False
        || bounds.any(|(lower, upper)| Condition::at_most(lower, upper) == Some(Condition::False))
}

/// Tests whether a symbol is a variable of intrinsic type that is not empty and has no alias.
///
/// Derived types are excluded because they may have default values and defined assignments.
pub(super) fn is_plain_data(symbol: &Symbol) -> bool {
    let is_intrinsic = symbol.type_.is_some_and(|type_| {
        type_.derived().is_none() && !matches!(type_.base, BaseType::Unknown | BaseType::Unlimited)
    });
    let mut bounds = symbol.shape.iter().flat_map(|shape| &shape.bounds);
    let is_empty = bounds.any(|bounds| bounds.lower.zip(bounds.upper).is_some_and(|(lower, upper)| upper < lower));
    let is_shared = symbol.in_common || symbol.equivalenced || symbol.is_pointer || symbol.is_target;
    matches!(symbol.kind, SymbolKind::Variable) && is_intrinsic && !(is_empty || is_shared || symbol.is_volatile)
}

impl<'a> TrackedVariable<'a> {
    /// Creates the record for a variable of a unit. The variable is undefined on entry and has no accesses yet.
    pub(super) fn new(file: &'a FileAccesses<'_>, unit: UnitId, id: SymbolId) -> Self {
        let (tree, resolved) = (file.procedures.tree, file.procedures.resolved);
        TrackedVariable {
            tree,
            resolved,
            unit: file.unit(unit),
            id,
            symbol: resolved.symbol(id),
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
            let is_in_loop_around = unit.chain(later.innermost).any(|id| unit.loops[id].last >= *cycle.start());
            return *cycle.start() <= later.statement || is_in_loop_around;
        }
        let excludes = |test: &Condition| {
            !test.any_place(&mut |variable| !unit.is_fixed_in(variable, None))
                && later.guard.evidently_implies(&test.not())
        };
        (first < second || unit.common_loop(earlier.innermost, later.innermost).is_some())
            && !earlier.guard.conjuncts().iter().any(excludes)
    }

    /// Tests whether dead code defines or allocates the variable. The code that uses the variable then belongs to the
    /// same disabled feature, although the analysis may not see that.
    pub(super) fn has_dead_definition(&self) -> bool {
        let mut own = self.unit.accesses.iter().filter(|access| access.variable.symbol == self.id);
        own.any(|access| access.kind.may_change() && access.guard == Condition::False)
    }

    /// Returns the first definition that is never executed.
    pub(super) fn skipped_definition(&self) -> Option<&'a DataAccess> {
        let mut own = self.unit.accesses.iter().filter(|access| access.variable.symbol == self.id);
        own.find(|access| access.kind.may_write() && is_dead(self.unit, access))
    }

    /// Tests whether ALLOCATE only ever gives the array an extent of 0. Any elements then come from assignments to the
    /// whole array, which define them.
    pub(super) fn is_allocated_empty(&self) -> bool {
        let is_empty = |access: &&DataAccess| {
            let id = access.statement;
            let StatementKind::Allocate { objects, .. } = self.tree.statements[id].kind.executed() else {
                return false;
            };
            let own = objects.iter().filter(|object| object.parts[0].name.name == self.symbol.name);
            let mut extents = own.flat_map(|object| object.arguments()).filter_map(|extent| extent.expression());
            extents.any(|extent| self.resolved.constant(self.tree, id, extent) == Some(0))
        };
        let mut allocations = self.accesses.iter().filter(|access| access.kind == AccessKind::Allocate).peekable();
        allocations.peek().is_some() && allocations.all(is_empty)
    }

    /// Returns the reason why a copy of the undefined variable, as in `old = x`, may never be used. Returns `None` if
    /// there is no such reason, or if the read is not a plain copy.
    pub(super) fn idle_copy(&self, read: &DataAccess) -> Option<UndefinedReason> {
        let unit = self.unit;
        let (copy, _) = unit.assignment_of(self.tree, read).filter(|(_, value)| value.span == read.span)?;
        if copy.variable == read.variable {
            return Some(UndefinedReason::SelfCopy);
        }
        let mut writes = self.writes.iter().map(|&write| self.accesses[write]);
        let write = writes.find(|write| write.statement > read.statement)?;
        let later =
            || unit.accesses.iter().filter(|one| one.statement > read.statement && one.variable == copy.variable);
        let next = later().find(|one| one.kind != AccessKind::MayRead)?;
        if next.is_by_callee && next.kind.may_write() {
            return Some(UndefinedReason::CopyOverwritten);
        }
        let is_skipped = |one: &DataAccess| one.is_masked || !read.guard.evidently_implies(&one.guard);
        let is_in_loop = unit.common_loop(read.innermost, write.innermost).is_some();
        (is_in_loop && later().filter(|one| one.kind.may_read()).all(is_skipped))
            .then_some(UndefinedReason::PreviousIteration)
    }

    /// Returns the name of the variable as an access spells it.
    pub(super) fn name(&self, access: &DataAccess) -> String {
        let length = self.tree.names.text(self.symbol.name).len() as u32;
        let span = Span::new(access.span.start, access.span.end.min(access.span.start + length));
        self.tree.spelling(access.statement, Identifier { name: self.symbol.name, span }).into_owned()
    }

    /// Returns the location of a span.
    pub(super) fn location(&self, span: Span) -> Location {
        Location::from_span(&self.tree.source.texts, span)
    }

    /// Returns a finding on the statement of an access, with a label on the reference.
    pub(super) fn finding(&self, rule: &'static Rule, access: &DataAccess, message: String, label: &str) -> Finding {
        let statement = self.location(self.tree.statements[access.statement].span);
        let mut finding = Finding::new(rule, statement, message);
        finding.concerns(self.tree.names.text(self.symbol.name));
        finding.blame(self.location(access.span), label);
        if let Some(span) = access.callee_read {
            finding.cite(self.location(span), "the callee reads it here");
        }
        finding
    }

    /// Adds a label on the declaration, if there is one.
    pub(super) fn cite_declaration(&self, finding: &mut Finding, label: &str) {
        if let Some(declared) = self.symbol.declared {
            finding.cite(self.location(declared), label);
        }
    }
}
