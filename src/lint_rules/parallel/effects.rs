//! The reads and writes that certainly occur in the parallel constructs of a unit. Only these accesses can be part of a
//! reported conflict.

use std::ops::Range;

use camfort_semantics::flow::ImplicitEffect;
use camfort_semantics::names::{PartClass, SymbolKind};
use camfort_semantics::values::ArrayKey;
use camfort_semantics::values::accesses::{AccessKind, AccessSubscript, DataAccess, SymbolicRange};
use camfort_source::{Span, limits};
use camfort_syntax::directives::DirectiveLeaf::{Atomic, Critical, Ordered, Task};
use camfort_syntax::visit::walk_references;
use camfort_syntax::{Intent, StatementId, StatementKind, UnitId};
use rustc_hash::FxHashMap;

use super::callees::{self, CalleeWrite, RegionCall};
use super::locks::{CallingFile, LockEffect};
use super::nest::ConstructNest;

/// The maximum number of accesses to one variable in a construct that are compared with each other.
pub(super) const MAX_ACCESSES: usize = 200;

/// The names that show that a file declares or initialises a lock.
const LOCK_NAMES: [&str; 4] = ["omp_lock_kind", "omp_nest_lock_kind", "omp_init_lock", "omp_init_nest_lock"];

/// A read or write that is known to occur, as opposed to an access that a statement or callee only may perform.
pub(super) struct CertainAccess<'f> {
    /// The access. Its kind is `Read` or `Write`; pointer assignment and allocation count as writes.
    pub data: DataAccess,
    /// If the access is made by a callee in this file, the write inside that callee.
    pub callee_write: Option<CalleeWrite<'f>>,
    /// Whether a callee accesses the variable without receiving it as an argument. The span of `data` is then the name
    /// of the procedure.
    pub is_hidden: bool,
}

impl CertainAccess<'_> {
    pub(super) fn is_write(&self) -> bool {
        self.data.kind == AccessKind::Write
    }
}

/// The calls in a unit's parallel constructs, and the reads and writes that are known to occur there.
pub(super) struct NestEffects<'n, 'f, 't> {
    pub nest: &'n ConstructNest<'f, 't>,
    /// The accesses, in execution order.
    accesses: Vec<CertainAccess<'f>>,
    /// The calls, in source order.
    calls: Vec<RegionCall<'t>>,
    /// The statements between the acquisition and the release of a lock.
    locked_ranges: Vec<Range<StatementId>>,
}

impl<'n, 'f, 't> NestEffects<'n, 'f, 't> {
    /// Collects the effects of the statements in constructs. If the unit has a task, all its statements are included,
    /// because any of them may conflict with the task.
    pub(super) fn new(nest: &'n ConstructNest<'f, 't>) -> Self {
        let mut effects = NestEffects { nest, accesses: Vec::new(), calls: Vec::new(), locked_ranges: Vec::new() };
        let has_tasks = nest.constructs.iter().any(|construct| construct.has_any_leaf(&[Task]));
        let mut static_writes = FxHashMap::default();
        let mut locks = Vec::new();
        for &statement in nest.file.accesses.procedures.statements(nest.unit_id) {
            if !has_tasks && nest.innermost_construct(statement).is_none() {
                continue;
            }
            let calls = callees::calls(nest.file, statement);
            effects.add_statement(statement, &calls);
            for call in &calls {
                effects.add_static_writes(call, &mut static_writes);
                effects.add_lock_effect(call, &mut locks);
            }
            effects.calls.extend(calls);
        }
        // A lock that no call releases may be released implicitly, as by a final procedure.
        for start in locks {
            let range = nest.innermost_construct(start).map(|index| start..nest.constructs[index].statements.end);
            effects.locked_ranges.extend(range);
        }
        effects
    }

    /// Records the effect of a call on the locks. `held_locks` has the statements that acquired the locks
    /// that are still set.
    fn add_lock_effect(&mut self, call: &RegionCall<'_>, held_locks: &mut Vec<StatementId>) {
        let (file, statement) = (self.nest.file, call.statement);
        let caller = CallingFile { view: file.view, procedures: &file.accesses.procedures };
        // The body of an external procedure in another file is not available. In a file that has locks, two such calls
        // may set and unset one.
        let may_be_wrapper = || {
            let is_external = |symbol| file.accesses.procedures.external_name(symbol).is_some();
            let has_locks = LOCK_NAMES.iter().any(|name| file.tree.names.get(name).is_some());
            has_locks && call.unit.is_none() && !call.name.starts_with("omp_") && call.symbol.is_some_and(is_external)
        };
        let guess = if held_locks.is_empty() { LockEffect::Acquires } else { LockEffect::Releases };
        match file.locks.call_effect(caller, statement, call.reference).or_else(|| may_be_wrapper().then_some(guess)) {
            Some(LockEffect::Acquires) => held_locks.push(statement),
            Some(LockEffect::Releases) => {
                // A lock may be released on several paths.
                let start = held_locks.pop().or(self.locked_ranges.last().map(|last| last.start));
                self.locked_ranges.extend(start.map(|start| start..statement));
            }
            None => {}
        }
    }

    fn add_statement(&mut self, statement: StatementId, calls: &[RegionCall<'t>]) {
        let (tree, resolved) = (self.nest.file.tree, self.nest.file.resolved);
        let (kind, procedures) = (&tree.statements[statement].kind, &self.nest.file.accesses.procedures);
        // The access layer does not show substring ranges, image selectors or the subscripts of unknown components.
        let mut unclear_starts = Vec::new();
        walk_references(&tree.names, kind, &mut |reference, _| {
            let is_unclear = |class: &PartClass| matches!(class, PartClass::Unknown | PartClass::Substring);
            if reference.parts.iter().any(|part| part.image.is_some() || part.lists.len() > 1)
                || reference.as_name().is_none() && resolved.classify(tree, statement, reference).iter().any(is_unclear)
            {
                unclear_starts.push(reference.parts[0].name.span.start);
            }
        });
        // A defined assignment may protect its target, or write only a part of it.
        if let StatementKind::Assignment { target, .. } = kind.executed_statement()
            && procedures.implicit_effects(statement..=statement).contains(&(statement, ImplicitEffect::Call))
            && resolved.type_of(tree, statement, target).is_some_and(|type_| type_.derived().is_some())
        {
            unclear_starts.push(target.parts[0].name.span.start);
        }
        for access in self.nest.unit.accesses_in(statement..=statement) {
            let variable = resolved.symbol(access.variable.symbol);
            let is_ordinary_variable = matches!(variable.kind, SymbolKind::Variable)
                && !(variable.is_doubtful || variable.is_volatile || variable.is_equivalenced);
            if !is_ordinary_variable || unclear_starts.contains(&access.span.start) {
                continue;
            }
            let certain_access = if access.is_by_callee {
                self.callee_access(access, calls)
            } else {
                direct_access(access, kind.executed_statement())
            };
            self.accesses.extend(certain_access);
        }
    }

    /// Returns the read or write that a call certainly performs on an actual argument, or `None` if the access is
    /// uncertain.
    fn callee_access(&self, access: &DataAccess, calls: &[RegionCall<'t>]) -> Option<CertainAccess<'f>> {
        let file = self.nest.file;
        let (call, position) = calls.iter().find_map(|call| {
            let mut values = call.reference.arguments().map(|argument| argument.expression());
            Some((call, values.position(|value| value.is_some_and(|value| value.span.start == access.span.start))?))
        })?;
        if call.name.starts_with("omp_") || call.unit.is_some_and(|unit| callees::is_thread_aware(file, unit)) {
            return None;
        }
        let mut data_access = access.clone();
        if !access.kind.may_write() {
            let is_read = access.kind == AccessKind::Read;
            return is_read.then_some(CertainAccess { data: data_access, callee_write: None, is_hidden: false });
        }
        let callee = callees::dummy_write(file, call, position);
        if access.kind == AccessKind::MayWrite {
            let interface = call.symbol.and_then(|symbol| file.resolved.symbol(symbol).kind.interface());
            let argument = call.reference.arguments().nth(position)?;
            let dummy = interface.and_then(|interface| interface.dummy_for(argument, position, &file.tree.names));
            let is_output = dummy.is_some_and(|dummy| dummy.attributes.intent == Some(Intent::Out));
            let is_scalar = access.subscripts.iter().all(|subscript| matches!(subscript, AccessSubscript::Index(_)));
            if callee.is_none() && !is_output || !is_scalar && (!access.is_whole || self.may_select_elements(call)) {
                return None;
            }
            if !is_scalar {
                data_access.subscripts.fill(AccessSubscript::Range(SymbolicRange::default()));
            }
        }
        data_access.kind = AccessKind::Write;
        Some(CertainAccess { data: data_access, callee_write: callee, is_hidden: false })
    }

    /// Tests whether the arguments of a call may tell the callee which part of a whole array belongs to this thread.
    fn may_select_elements(&self, call: &RegionCall<'_>) -> bool {
        let nest = self.nest;
        let Some(outermost) = nest.ancestors(nest.innermost_construct(call.statement)).last() else { return true };
        let region = &nest.constructs[outermost].statements;
        nest.unit.accesses_in(call.statement..=call.statement).iter().any(|argument| {
            let symbol = argument.variable.symbol;
            let is_changed = |access: &DataAccess| {
                access.kind == AccessKind::Write
                    || access.kind.may_write() && !nest.is_shared(symbol, access.statement, outermost)
            };
            !nest.file.resolved.symbol(symbol).type_.is_some_and(|type_| type_.base.is_character_or_floating())
                && nest.accesses_to(symbol, region).any(is_changed)
        })
    }

    fn add_static_writes(&mut self, call: &RegionCall<'_>, cache: &mut FxHashMap<UnitId, Vec<CalleeWrite<'f>>>) {
        let (Some(unit), Some(point)) = (call.unit, self.nest.unit.points(call.statement).last()) else { return };
        for &write in cache.entry(unit).or_insert_with(|| callees::static_writes(self.nest.file, unit)).iter() {
            let data_access = DataAccess {
                statement: call.statement,
                span: call.reference.parts.last().map_or(Span::default(), |last| last.name.span),
                subscripts: vec![AccessSubscript::Range(SymbolicRange::default()); write.access.subscripts.len()],
                innermost_loop: point.innermost_loop,
                guard: point.guard.clone(),
                is_by_callee: true,
                ..write.access.clone()
            };
            self.accesses.push(CertainAccess { data: data_access, callee_write: Some(write), is_hidden: true });
        }
    }

    pub(super) fn accesses_in(&self, statements: &Range<StatementId>) -> &[CertainAccess<'f>] {
        let count_before = |end: StatementId| self.accesses.partition_point(|access| access.data.statement < end);
        &self.accesses[count_before(statements.start)..count_before(statements.end.max(statements.start))]
    }

    pub(super) fn calls_in(&self, statements: &Range<StatementId>) -> &[RegionCall<'t>] {
        let count_before = |end: StatementId| self.calls.partition_point(|call| call.statement < end);
        &self.calls[count_before(statements.start)..count_before(statements.end.max(statements.start))]
    }

    /// Groups the accesses that satisfy `is_wanted` by variable, keeping only the variables that the given statements
    /// write. The groups are ordered by first access.
    pub(super) fn written_variables(
        &self,
        statements: &Range<StatementId>,
        is_wanted: &dyn Fn(&DataAccess) -> bool,
    ) -> Vec<Vec<&CertainAccess<'f>>> {
        let mut indices: FxHashMap<&ArrayKey, usize> = FxHashMap::default();
        let mut groups: Vec<Vec<&CertainAccess<'f>>> = Vec::new();
        for access in self.accesses_in(statements) {
            let index = *indices.entry(&access.data.variable).or_insert(groups.len());
            groups.resize_with(groups.len().max(index + 1), Vec::new);
            groups[index].push(access);
        }
        for group in &mut groups {
            if group.iter().any(|access| access.is_write()) {
                group.retain(|access| is_wanted(&access.data));
                if limits::exceeds!(group.len(), MAX_ACCESSES) {
                    group.truncate(MAX_ACCESSES);
                }
            }
        }
        groups.retain(|group| group.iter().any(|access| access.is_write()));
        groups
    }

    /// Tests whether mutual exclusion protects a statement from the other threads of the construct `outer`. Between
    /// different teams, only ATOMIC gives protection.
    pub(super) fn is_protected(&self, statement: StatementId, outer: usize, is_across_teams: bool) -> bool {
        let leaves: &[_] = if is_across_teams { &[Atomic] } else { &[Atomic, Critical, Ordered] };
        self.nest.nested_constructs(statement, outer).any(|index| self.nest.constructs[index].has_any_leaf(leaves))
            || !is_across_teams && self.locked_ranges.iter().any(|range| range.contains(&statement))
    }
}

/// Returns the read or write that a statement itself certainly performs for `access`, or `None` if the access is
/// uncertain.
fn direct_access<'f>(access: &DataAccess, statement: &StatementKind) -> Option<CertainAccess<'f>> {
    let mut data_access = access.clone();
    let is_io = matches!(statement, StatementKind::InputOutput(_));
    let is_write = match access.kind {
        AccessKind::Read => return Some(CertainAccess { data: data_access, callee_write: None, is_hidden: false }),
        AccessKind::MayRead | AccessKind::Inquire => false,
        // The variable of an implied DO is private, and cannot be distinguished from a scalar input item here.
        AccessKind::Write => !(is_io && access.subscripts.is_empty()),
        AccessKind::Allocate | AccessKind::Deallocate => {
            data_access.subscripts.fill(AccessSubscript::Range(SymbolicRange::default()));
            access.variable.components.is_empty()
        }
        AccessKind::MayWrite => {
            if let StatementKind::PointerAssignment { target, .. } = statement {
                target.parts[0].name.span.start == access.span.start
            } else {
                is_io
            }
        }
    };
    data_access.kind = AccessKind::Write;
    is_write.then_some(CertainAccess { data: data_access, callee_write: None, is_hidden: false })
}
