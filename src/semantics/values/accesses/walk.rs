//! The second pass over a unit, which visits the statements in order and records the accesses of each statement.

use std::ops::RangeInclusive;

use camfort_math::symbolic::{Condition, Term};
use camfort_syntax::{
    CaseRange, ConcurrentHeader, Construct, ConstructKind, DoControl, Expression, Identifier, Reference, StatementId,
    StatementKind, Tree, UnitId, declarative,
};
use oxc_index::IndexSlice;
use rustc_hash::{FxHashMap, FxHashSet};

use super::control::{BackwardJumps, ControlState, CounterStart};
use super::model::{StatementPoint, UnitAccesses};
use super::subscripts::AccessRecorder;
use super::uses::{UnitUses, VariableUse};
use super::values::{ChangedStorage, KnownValue, OuterConstants, ScalarState};
use crate::flow::{
    ImplicitEffect, Jumps, canonical_symbol, do_loop_exits, ends_program, exited_construct, loops_and_control,
};
use crate::names::{Resolved, SymbolId};
use crate::procedures::FileProcedures;

/// Returns the accesses of a unit. `changed_by_internal` holds the variables that its internal procedures may change.
///
/// Also returns the value that each integer expression in `probes` has just before its statement. The probes must be in
/// source order.
pub(super) fn walk<'t>(
    procedures: &FileProcedures<'t>,
    unit: UnitId,
    uses: &UnitUses<'t>,
    changed_by_internal: &FxHashSet<SymbolId>,
    constants: OuterConstants,
    probes: &[(StatementId, &Expression)],
) -> (UnitAccesses, Vec<Option<Term>>) {
    let (tree, resolved, statements) = (procedures.tree, procedures.resolved, procedures.statements(unit));
    let mut change_counts = FxHashMap::default();
    for usage in uses.uses.iter().filter(|usage| usage.kind.may_change()) {
        *change_counts.entry(usage.symbol).or_default() += 1;
    }
    let positions = IndexSlice::new(statements);
    let (loops, graph) = loops_and_control(tree, resolved, positions);
    let exits = do_loop_exits(tree, positions, &graph, &loops);
    let mut walker = AccessWalker {
        tree,
        resolved,
        procedures,
        uses,
        change_counts,
        jumps: &graph.jumps,
        backward: BackwardJumps::new(&graph.jumps),
        control: ControlState::new(ScalarState::new(procedures, unit, changed_by_internal, constants), exits),
        recorder: AccessRecorder::new(tree, resolved),
        case_conditions: FxHashMap::default(),
        possible_stops: Vec::new(),
        has_entry: false,
        points: Vec::new(),
    };
    let mut probe_values = Vec::new();
    for &id in statements {
        walker.control.scalars.statement = id;
        while let Some((_, expression)) = probes.get(probe_values.len()).filter(|(statement, _)| *statement <= id) {
            probe_values.push(walker.control.scalars.term(expression));
        }
        walker.statement(id);
    }
    let AccessWalker { backward, control, recorder, possible_stops, has_entry, points, .. } = walker;
    let unit = UnitAccesses {
        accesses: recorder.accesses,
        loops: control.loops,
        bounds: recorder.bounds,
        escaped: uses.escaped.clone(),
        read_by_declarations: uses.read_by_declarations.clone(),
        reallocations: reallocations(procedures, unit),
        cycles: backward.cycles,
        possible_stops,
        has_entry,
        values: control.scalars.values,
        points,
    };
    (unit, probe_values)
}

/// Returns the implicit effects of a unit that may change an allocation status.
fn reallocations(procedures: &FileProcedures<'_>, unit: UnitId) -> Vec<(StatementId, SymbolId)> {
    let bounds = &procedures.tree.units[unit];
    let reallocation = |&(id, effect): &(StatementId, ImplicitEffect)| {
        if let ImplicitEffect::Allocation(symbol) = effect { Some((id, symbol)) } else { None }
    };
    procedures.implicit_effects(bounds.first..=bounds.last).iter().filter_map(reallocation).collect()
}

struct AccessWalker<'a, 't> {
    tree: &'t Tree,
    resolved: &'t Resolved,
    procedures: &'a FileProcedures<'t>,
    uses: &'a UnitUses<'t>,
    /// For each variable, the number of references that may change it.
    change_counts: FxHashMap<SymbolId, u32>,
    jumps: &'a Jumps,
    backward: BackwardJumps,
    control: ControlState<'a, 't>,
    recorder: AccessRecorder<'t>,
    /// The condition of each CASE statement that has not been reached yet.
    case_conditions: FxHashMap<StatementId, Condition>,
    possible_stops: Vec<(StatementId, Condition)>,
    has_entry: bool,
    points: Vec<StatementPoint>,
}

impl<'a, 't> AccessWalker<'a, 't> {
    fn statement(&mut self, id: StatementId) {
        let kind = &self.tree.statements[id].kind;
        // A jump to END IF arrives after the branches have joined.
        if matches!(kind, StatementKind::End { .. }) && self.control.innermost_construct() == Some((id, false)) {
            self.record_possible_stop(id - 1);
            self.control.close();
        }
        self.control.merge_jumps_to(id);
        if self.backward.targets.binary_search(&id).is_ok() {
            self.begin_repetition(id);
        }
        let implicit_effects = self.procedures.implicit_effects(id..=id);
        self.control.scalars.forget(&Vec::from_iter(implicit_effects.iter().map(|(_, effect)| effect.variable())));
        self.execute(id, kind, self.uses_in(id..=id));
        while self.control.innermost_construct().is_some_and(|(last, _)| last <= id) {
            self.control.close();
        }
    }

    fn uses_in(&self, statements: RangeInclusive<StatementId>) -> &'a [VariableUse<'t>] {
        let uses = &self.uses.uses;
        let from_first = &uses[uses.partition_point(|usage| usage.statement < *statements.start())..];
        &from_first[..from_first.partition_point(|usage| usage.statement <= *statements.end())]
    }

    /// Returns the variables that the given uses, or the calls in the given statements, may change.
    fn changes(&self, uses: &[VariableUse<'t>], statements: RangeInclusive<StatementId>) -> Vec<ChangedStorage> {
        let mut changes: Vec<ChangedStorage> =
            uses.iter().filter(|usage| usage.kind.may_change()).map(|usage| Some(usage.symbol)).collect();
        let calls = &self.uses.calls;
        let next_call = calls.get(calls.partition_point(|call| call < statements.start()));
        if next_call.is_some_and(|call| statements.contains(call))
            || changes.iter().flatten().any(|&symbol| self.control.scalars.has_aliases(symbol))
        {
            changes.push(None);
        }
        changes
    }

    fn changes_in(&self, statements: RangeInclusive<StatementId>) -> Vec<ChangedStorage> {
        // A variable that changes just before the first statement does not change in a loop that starts there.
        let is_inside =
            |(id, effect): &&(StatementId, ImplicitEffect)| id > statements.start() || *effect == ImplicitEffect::Call;
        let implicit_effects = self.procedures.implicit_effects(statements.clone()).iter().filter(is_inside);
        let mut changes = self.changes(self.uses_in(statements.clone()), statements.clone());
        changes.extend(implicit_effects.map(|(_, effect)| effect.variable()));
        changes
    }

    /// Records the accesses of the given uses of a statement, and forgets the values that they change.
    fn record_uses(&mut self, id: StatementId, uses: &[VariableUse<'t>]) {
        for usage in uses {
            self.recorder.record(&mut self.control.scalars, &self.control.guard, usage);
        }
        let changes = self.changes(uses, id..=id);
        self.control.scalars.forget(&changes);
    }

    /// Prepares for a statement that is the target of a backward jump, by forgetting the values that the repeated
    /// statements may change.
    fn begin_repetition(&mut self, id: StatementId) {
        let Some(cycle) = self.backward.cycles.iter().find(|cycle| cycle.contains(&id)).cloned() else { return };
        // Every pass comes through the first statement, unless another jump leads into the cycle.
        if *cycle.start() != id || self.control.has_jump_into(&cycle) {
            self.control.guard = self.control.scalars.unknown_condition();
        }
        let changes = self.changes_in(cycle);
        self.control.scalars.forget(&changes);
    }

    fn record_possible_stop(&mut self, id: StatementId) {
        let kind = self.tree.statements[id].kind.executed_statement();
        let is_handler = matches!(kind, StatementKind::Call { .. } | StatementKind::MacroStatement(_))
            || matches!(kind, StatementKind::InputOutput(transfer) if !transfer.operation.is_input());
        if is_handler && (self.tree.statements[id].kind.action().is_none() || self.control.scalars.statement == id) {
            self.possible_stops.push((id, self.control.guard.clone()));
        }
    }

    fn construct(&self, id: StatementId) -> Option<&'t Construct> {
        Some(&self.tree.constructs[self.tree.construct_of[id]?])
    }

    fn execute(&mut self, id: StatementId, kind: &'t StatementKind, uses: &'a [VariableUse<'t>]) {
        use StatementKind as Kind;
        let (innermost_loop, guard) = (self.control.scalars.scope, self.control.guard.clone());
        self.points.push(StatementPoint { statement: id, innermost_loop, guard });
        match kind {
            Kind::Assignment { target, value } => self.assign(id, target, value, uses),
            Kind::If { .. } | Kind::Forall { .. } => self.execute_one_line(id, kind, uses),
            Kind::IfThen(condition) => {
                self.record_uses(id, uses);
                self.open_branch(self.tree.last_statement(id), condition);
            }
            Kind::SelectCase(_) | Kind::SelectType(_) | Kind::SelectRank(_) => self.select(id, kind, uses),
            Kind::ElseIf(..) | Kind::Else(_) | Kind::Case { .. } | Kind::TypeGuard(..) | Kind::RankCase(..) => {
                self.next_branch(id, kind, uses);
            }
            Kind::Do { control, .. } => self.open_do(id, control, uses),
            Kind::ForallConstruct(header) => self.open_concurrent(id, header, uses),
            Kind::Cycle(name) | Kind::Exit(name) => self.leave_construct(id, *name),
            Kind::Return(_) | Kind::Stop { .. } => {
                self.record_uses(id, uses);
                self.control.jump(id, None);
            }
            Kind::Call { .. } if ends_program(self.tree, self.resolved, id, kind) => {
                self.record_uses(id, uses);
                self.control.jump(id, None);
            }
            Kind::GoTo(_) | Kind::AssignedGoTo(..) | Kind::ArithmeticIf(..) => self.execute_jump(id, uses, false),
            Kind::ComputedGoTo(..) | Kind::Call { .. } => self.execute_jump(id, uses, true),
            Kind::InputOutput(_) => {
                // An input item may be a subscript of a later one.
                let changes = self.changes(uses, id..=id);
                self.control.scalars.forget(&changes);
                self.execute_jump(id, uses, true);
            }
            Kind::PointerAssignment { .. }
            | Kind::Allocate { .. }
            | Kind::Deallocate { .. }
            | Kind::Nullify(_)
            | Kind::Assign(..)
            | Kind::Continue
            | Kind::Pause(_)
            | Kind::ImageControl { .. }
            | Kind::Where { .. }
            | Kind::WhereConstruct(_)
            | Kind::ElseWhere(..)
            | Kind::Associate(_)
            | Kind::Block
            | Kind::Critical(_)
            | Kind::ChangeTeam { .. }
            | Kind::End { .. }
            | Kind::MacroStatement(_)
            | Kind::Unparsed(_) => self.record_uses(id, uses),
            declarative!() | Kind::CrayPointer(_) => self.declare(id, kind),
        }
    }

    fn declare(&mut self, id: StatementId, kind: &'t StatementKind) {
        if matches!(kind, StatementKind::Entry { .. }) {
            self.has_entry = true;
            self.control.guard = self.control.scalars.unknown_condition();
            let changes = self.changes_in(StatementId::default()..=id);
            self.control.scalars.forget(&changes);
        }
        if self.construct(id).is_some_and(|construct| construct.kind != ConstructKind::Block) {
            return;
        }
        for (entity, shape) in kind.shapes() {
            if let Some(symbol) = self.symbol(id, entity.name) {
                self.recorder.declare(&mut self.control.scalars, symbol, shape);
            }
        }
    }

    fn symbol(&self, id: StatementId, name: Identifier) -> Option<SymbolId> {
        self.resolved.symbol_at(id, name.name).map(|symbol| canonical_symbol(self.resolved, symbol))
    }

    fn assign(&mut self, id: StatementId, target: &Reference, value: &Expression, uses: &[VariableUse<'t>]) {
        let symbol = match target.as_name() {
            Some(name) if !self.tree.is_fypp_generated(id) => self.symbol(id, name),
            _ => None,
        };
        let known_value =
            symbol.map_or(KnownValue::Unknown, |symbol| self.control.scalars.assigned_value(symbol, value));
        self.record_uses(id, uses);
        let Some(symbol) = symbol else { return };
        if matches!(known_value, KnownValue::Unknown) {
            return;
        }
        if let KnownValue::Integer(term) = &known_value
            && self.change_counts.get(&symbol) == Some(&1)
        {
            self.control.scalars.rename(term, symbol);
        }
        self.control.scalars.set(Some(symbol), known_value);
    }

    /// Executes a one-line IF or FORALL statement.
    fn execute_one_line(&mut self, id: StatementId, kind: &'t StatementKind, uses: &'a [VariableUse<'t>]) {
        let (header_uses, action_uses) = uses.split_at(uses.partition_point(|usage| !usage.is_in_action));
        let depth = self.control.depth();
        if let StatementKind::Forall { header, .. } = kind {
            self.open_concurrent(id, header, header_uses);
        } else if let StatementKind::If { condition, .. } = kind {
            self.record_uses(id, header_uses);
            self.open_branch(id, condition);
            self.record_possible_stop(id);
        }
        if let Some(action) = kind.action() {
            self.execute(id, &action.kind, action_uses);
        }
        while self.control.depth() > depth {
            self.control.close();
        }
    }

    fn open_branch(&mut self, last: StatementId, condition: &Expression) {
        let condition = self.control.scalars.condition(condition);
        self.control.open_branches(last);
        self.control.leave_branch();
        self.control.enter_branch(condition);
    }

    fn next_branch(&mut self, id: StatementId, kind: &'t StatementKind, uses: &[VariableUse<'t>]) {
        // A fragment may begin with the branch of a construct that another file opens.
        if id > StatementId::default() {
            self.record_possible_stop(id - 1);
        }
        self.control.leave_branch();
        self.record_uses(id, uses);
        let condition = if let StatementKind::ElseIf(condition, _) = kind {
            self.control.scalars.condition(condition)
        } else if matches!(kind, StatementKind::Else(_)) {
            Condition::True
        } else {
            self.case_conditions.remove(&id).unwrap_or_else(|| self.control.scalars.unknown_condition())
        };
        self.control.enter_branch(condition);
    }

    fn select(&mut self, id: StatementId, kind: &'t StatementKind, uses: &[VariableUse<'t>]) {
        self.record_uses(id, uses);
        if let (StatementKind::SelectCase(selector), Some(construct)) = (kind, self.construct(id)) {
            let (mut conditions, mut default) = (Vec::new(), None);
            for &header in &construct.headers {
                let StatementKind::Case { ranges, .. } = &self.tree.statements[header].kind else { continue };
                if ranges.is_empty() {
                    default = Some(header);
                    continue;
                }
                let alternatives: Option<Vec<_>> =
                    ranges.iter().map(|range| self.case_condition(selector, range)).collect();
                let condition = alternatives.map_or_else(|| self.control.scalars.unknown_condition(), Condition::any);
                conditions.push(condition.not());
                self.case_conditions.insert(header, condition);
            }
            self.case_conditions.extend(default.map(|header| (header, Condition::all(conditions))));
        }
        self.control.open_branches(self.tree.last_statement(id));
    }

    fn case_condition(&mut self, selector: &Expression, range: &CaseRange) -> Option<Condition> {
        let scalars = &mut self.control.scalars;
        let selector = scalars.term(selector)?;
        match range {
            CaseRange::Value(value) => Condition::equal(&selector, &scalars.term(value)?),
            CaseRange::Range(lower, upper) => {
                let mut conjuncts = Vec::new();
                if let Some(lower) = lower {
                    conjuncts.push(Condition::at_most(&scalars.term(lower)?, &selector)?);
                }
                if let Some(upper) = upper {
                    conjuncts.push(Condition::at_most(&selector, &scalars.term(upper)?)?);
                }
                Some(Condition::all(conjuncts))
            }
        }
    }

    fn counter(
        &mut self,
        id: StatementId,
        variable: Identifier,
        [first, limit]: [&Expression; 2],
        step: Option<&Expression>,
    ) -> Option<CounterStart> {
        let symbol = self.symbol(id, variable)?;
        // Fortran 77 allows a real counter.
        if self.resolved.symbol(symbol).type_.is_some_and(|type_| type_.is_real()) {
            return None;
        }
        let scalars = &mut self.control.scalars;
        let step = step.map_or(Some(1), |step| scalars.integer(step).as_constant()).filter(|&step| step != 0);
        let name = self.tree.names.text(variable.name).to_owned();
        Some(CounterStart { symbol, name, first: scalars.integer(first), limit: scalars.integer(limit), step })
    }

    fn open_do(&mut self, id: StatementId, control: &'t DoControl, uses: &[VariableUse<'t>]) {
        let statements = id..=self.tree.last_statement(id);
        match control {
            DoControl::Concurrent(header) => self.open_concurrent(id, header, uses),
            DoControl::Counted { variable, lower, upper, step } => {
                let counter =
                    variable.as_name().and_then(|name| self.counter(id, name, [lower, upper], step.as_deref()));
                self.record_uses(id, uses);
                let changes = self.changes_in(statements.clone());
                self.control.open_loop(statements, counter, &changes);
            }
            DoControl::Forever | DoControl::While(_) => {
                let changes = self.changes_in(statements.clone());
                self.control.open_loop(statements, None, &changes);
                self.record_uses(id, uses);
                if let DoControl::While(condition) = control {
                    let condition = self.control.scalars.condition(condition);
                    self.control.assume(condition);
                }
            }
        }
    }

    fn open_concurrent(&mut self, id: StatementId, header: &'t ConcurrentHeader, uses: &[VariableUse<'t>]) {
        let statements = id..=self.tree.last_statement(id);
        let is_in_mask =
            |usage: &VariableUse<'t>| header.mask.as_ref().is_some_and(|mask| usage.span.start >= mask.span.start);
        let (bound_uses, mask_uses) = uses.split_at(uses.iter().position(is_in_mask).unwrap_or(uses.len()));
        self.record_uses(id, bound_uses);
        let changes = self.changes_in(statements.clone());
        let counters: Vec<_> = (header.controls.iter())
            .map(|control| self.counter(id, control.variable, [&control.lower, &control.upper], control.step.as_ref()))
            .collect();
        counters.into_iter().for_each(|counter| self.control.open_loop(statements.clone(), counter, &changes));
        self.record_uses(id, mask_uses);
        if let Some(mask) = &header.mask {
            let condition = self.control.scalars.condition(mask);
            self.control.assume(condition);
        }
    }

    /// Executes EXIT or CYCLE.
    fn leave_construct(&mut self, id: StatementId, name: Option<Identifier>) {
        match exited_construct(self.tree, id, name).map(|construct| &self.tree.constructs[construct]) {
            Some(left) if left.kind == ConstructKind::Do => self.control.leave_iteration(left.headers[0]),
            Some(left) => self.control.jump(id, Some(left.last)),
            None => {}
        }
    }

    /// Executes a statement that may jump to labels, or may also continue with the next statement.
    fn execute_jump(&mut self, id: StatementId, uses: &[VariableUse<'t>], may_continue: bool) {
        self.record_uses(id, uses);
        let targets: Vec<StatementId> = self.jumps.targets(id).collect();
        for (index, &target) in targets.iter().enumerate() {
            if !may_continue && index + 1 == targets.len() {
                return self.control.jump(id, Some(target));
            }
            let (guard, is_taken) = (self.control.guard.clone(), self.control.scalars.unknown_condition());
            self.control.assume(is_taken.clone());
            self.control.jump(id, Some(target));
            self.control.guard = guard;
            self.control.assume(is_taken.not());
        }
    }
}
