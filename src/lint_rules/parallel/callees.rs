//! The procedure references of a statement, and the writes that a callee in the same file makes to its arguments and to
//! static variables.

use camfort_math::symbolic::{Condition, any_variable};
use camfort_semantics::names::{PartClass, SymbolId, SymbolKind};
use camfort_semantics::values::accesses::{AccessKind, AccessSubscript, DataAccess, UnitAccesses, ValueOrigin};
use camfort_source::limits;
use camfort_syntax::directives::DirectiveApi;
use camfort_syntax::intrinsics::{self, IntrinsicClass};
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{Reference, StatementId, UnitId};

use super::file::ParallelFile;

/// The maximum number of procedures that are searched for static variables, starting from one call.
const MAX_CALLEES: usize = 32;

/// A reference to a procedure that is not a pure intrinsic.
pub(super) struct RegionCall<'t> {
    pub statement: StatementId,
    pub reference: &'t Reference,
    /// The name of the procedure in lower case.
    pub name: &'t str,
    /// The symbol of the procedure, or `None` for a type-bound procedure.
    pub symbol: Option<SymbolId>,
    /// The unit that defines the procedure, if it is in this file.
    pub unit: Option<UnitId>,
}

pub(super) fn calls<'t>(file: &ParallelFile<'t>, statement: StatementId) -> Vec<RegionCall<'t>> {
    let (tree, resolved) = (file.tree, file.resolved);
    let mut calls = Vec::new();
    walk_references(&tree.names, &tree.statements[statement].kind, &mut |reference, access| {
        let Some(last) = reference.parts.last() else { return };
        let name = tree.names.text(last.name.name);
        let is_function = || match resolved.classify(tree, statement, reference).pop() {
            Some(PartClass::Intrinsic) => {
                intrinsics::function(name).is_none_or(|row| row.class == IntrinsicClass::Impure)
            }
            class => matches!(class, Some(PartClass::Function | PartClass::StatementFunction | PartClass::Unknown)),
        };
        if access == Access::Called || !last.lists.is_empty() && !access.requires_variable() && is_function() {
            let symbol = if reference.parts.len() == 1 { resolved.symbol_at(statement, last.name.name) } else { None };
            let unit = symbol.and_then(|symbol| file.accesses.procedures.certain_unit(symbol));
            calls.push(RegionCall { statement, reference, name, symbol, unit });
        }
    });
    calls
}

/// Tests whether a procedure has OpenMP directives or calls, by which it may synchronise or divide its work.
pub(super) fn is_thread_aware(file: &ParallelFile<'_>, unit: UnitId) -> bool {
    let (bounds, directives) = (&file.tree.units[unit], &file.directives.all.raw);
    let later_directives =
        directives[directives.partition_point(|directive| directive.next_statement <= bounds.first)..].iter();
    let mut unit_directives = later_directives.take_while(|directive| directive.next_statement <= bounds.last);
    let has_library_call = |id: StatementId| {
        let text = file.tree.source.statements.get(id.index()).map(|statement| file.tree.source.text(statement));
        text.is_some_and(|text| {
            ["omp_set_", "omp_get_thread"].iter().any(|start| memchr::memmem::find(text, start.as_bytes()).is_some())
        })
    };
    unit_directives
        .any(|directive| directive.api == DirectiveApi::OpenMp && directive.clause("threadprivate").is_none())
        || file.accesses.procedures.statements(unit).iter().copied().any(has_library_call)
}

/// A write in a called procedure.
#[derive(Clone, Copy)]
pub(super) struct CalleeWrite<'f> {
    pub access: &'f DataAccess,
    /// Whether every call performs the write.
    pub is_unconditional: bool,
    /// Whether the procedure also reads the variable.
    pub is_read: bool,
    /// Whether the writing statement also reads the variable, as `n = n + 1` does.
    pub is_update: bool,
    /// Whether the written value is computed only from constants and other saved, common or module variables.
    pub is_from_static_data: bool,
}

/// Returns the first write of the callee to the dummy argument that receives the actual argument at `position`.
pub(super) fn dummy_write<'f>(
    file: &'f ParallelFile<'_>,
    call: &RegionCall<'_>,
    position: usize,
) -> Option<CalleeWrite<'f>> {
    let id = call.unit?;
    let symbol = file.accesses.procedures.dummy_for(id, call.reference.arguments().nth(position)?, position)?;

    let unit = file.accesses.unit(id);
    let is_of_dummy = |access: &&DataAccess| access.variable.symbol == symbol && access.variable.components.is_empty();
    let writes = unit.accesses.iter().filter(is_of_dummy).filter(|access| access.kind == AccessKind::Write);
    let access = writes.min_by_key(|access| access.guard != Condition::True)?;
    (!file.resolved.symbol(symbol).is_value).then(|| callee_write(file, unit, access, true))
}

fn callee_write<'f>(
    file: &ParallelFile<'_>,
    unit: &UnitAccesses,
    access: &'f DataAccess,
    is_always_called: bool,
) -> CalleeWrite<'f> {
    let is_own_read =
        |other_access: &DataAccess| other_access.variable == access.variable && other_access.kind.may_read();
    let operands = unit.accesses_in(access.statement..=access.statement);
    let is_update = operands.iter().any(is_own_read);
    CalleeWrite {
        access,
        is_unconditional: is_always_called && access.guard == Condition::True,
        is_read: unit.accesses.iter().any(is_own_read),
        is_update,
        is_from_static_data: !is_update
            && operands.iter().all(|operand| file.is_static(operand.variable.symbol))
            && unit.accesses.iter().all(|other_access| {
                other_access.variable != access.variable
                    || !other_access.kind.may_write()
                    || other_access.statement == access.statement
            }),
    }
}

/// Returns one write for each saved, common or module variable that a procedure writes in every call, always at the
/// same elements. Writes by its callees in this file are included.
pub(super) fn static_writes<'f>(file: &'f ParallelFile<'_>, first: UnitId) -> Vec<CalleeWrite<'f>> {
    let mut writes: Vec<CalleeWrite<'f>> = Vec::new();
    let mut units = vec![(first, true)];
    let mut next = 0;
    while let Some(&(id, is_always_called)) = units.get(next)
        && !limits::exceeds!(next, MAX_CALLEES)
    {
        next += 1;
        if is_thread_aware(file, id) {
            continue;
        }
        let unit = file.accesses.unit(id);
        for access in unit.accesses.iter().filter(|access| is_static_write(file, unit, access)) {
            let is_unconditional = is_always_called && access.guard == Condition::True;
            match writes.iter_mut().find(|write| write.access.variable == access.variable) {
                Some(earlier_write) if is_unconditional && !earlier_write.is_unconditional => {
                    *earlier_write = callee_write(file, unit, access, true)
                }
                Some(_) => {}
                None => writes.push(callee_write(file, unit, access, is_always_called)),
            }
        }
        for call in file.accesses.procedures.statements(id).iter().flat_map(|&statement| calls(file, statement)) {
            if let Some(callee) = call.unit.filter(|&callee| units.iter().all(|&(known_unit, _)| known_unit != callee))
            {
                let is_reached = unit.points(call.statement).last().is_some_and(|point| point.guard == Condition::True);
                units.push((callee, is_always_called && is_reached));
            }
        }
    }
    writes
}

fn is_static_write(file: &ParallelFile<'_>, unit: &UnitAccesses, access: &DataAccess) -> bool {
    let variable = file.resolved.symbol(access.variable.symbol);
    let starts_at_constant = |term_variable| {
        let value = unit.value_info(term_variable);
        if value.origin != ValueOrigin::Counter {
            return false;
        }
        let counter = value.scope.and_then(|id| unit.loops[id].counter.as_ref());
        counter.is_some_and(|counter| counter.first.as_constant().is_some())
    };
    let is_same_in_every_call = |subscript: &AccessSubscript| match subscript {
        AccessSubscript::Index(index) => !any_variable(index, &mut |term_variable| !starts_at_constant(term_variable)),
        AccessSubscript::Range(range) => range.lower.as_ref().is_none_or(|lower| lower.as_constant().is_some()),
        AccessSubscript::Within(_) => false,
    };
    access.kind == AccessKind::Write
        && !access.is_by_callee
        && matches!(variable.kind, SymbolKind::Variable)
        && file.is_static(access.variable.symbol)
        && !(variable.is_volatile || variable.is_doubtful)
        && access.variable.components.is_empty()
        && access.subscripts.iter().all(is_same_in_every_call)
}
