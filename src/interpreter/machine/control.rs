//! Executes the statements of a procedure in order.
//!
//! The tree is a flat list of statements, so this is a loop over a program counter with a stack of the open constructs.
//! GO TO then needs no special treatment: it closes the constructs that do not contain its target.

use std::cmp::Ordering;
use std::ops::Range;

use camfort_syntax::*;

use super::flow::{Flow, Iteration};
use super::world::Event;
use super::{Machine, Result, World};
use crate::execution::Fault;
use crate::program::{File, ProgramUnit};
use crate::trace::Trace;
use crate::value::{Data, Value};

/// A construct that is being executed.
struct OpenConstruct<'p> {
    first: StatementId,
    last: StatementId,
    /// The control dependence outside the construct.
    outer_control: Trace,
    /// The control dependence at the start of each iteration.
    inner_control: Trace,
    iteration: Option<Iteration<'p>>,
    /// The number of iterations that have begun.
    iterations: u32,
}

impl<'p, W: World<'p>> Machine<'p, W> {
    pub(crate) fn run_statements(&mut self, unit: ProgramUnit<'p>) -> Result<()> {
        self.run_range(unit, unit.body()).map(drop)
    }

    /// Executes some consecutive statements and whole constructs of a unit. Returns the jump that left them, if any.
    pub(crate) fn run_range(&mut self, unit: ProgramUnit<'p>, range: Range<StatementId>) -> Result<Option<Flow>> {
        // Even the statements around a launch cannot be run, because the kernel may still use their variables.
        if [unit, self.program.signature(unit)].iter().any(|unit| unit.file.units_using_device.contains(&unit.id)) {
            return self.not_modelled("code that uses a CUDA device");
        }
        let exit = self.run_until_exit(unit, range)?;
        W::depart(self).map(|()| exit)
    }

    fn run_until_exit(&mut self, unit: ProgramUnit<'p>, range: Range<StatementId>) -> Result<Option<Flow>> {
        let tree = &*unit.file.tree;
        let mut next = range.start;
        let mut open = Vec::new();
        W::arrive(self, next, false)?;
        while next < range.end {
            // Reaching the header of a further branch ends the previous one, and does not execute that header.
            if tree.construct_of[next].is_none_or(|construct| !tree.constructs[construct].headers[1..].contains(&next))
            {
                self.begin_statement(next)?;
            }
            let flow = if tree.unit_of[next] != Some(unit.id) {
                Flow::After(next)
            } else if self.statement != next {
                self.execute(next, &tree.statements[next].kind, &mut open)?
            } else {
                self.execute_or_replace(next, &mut open)?
            };

            let decision = self.control;
            next = match flow {
                Flow::After(last) => self.advance(last, &mut open)?,
                Flow::Jump(target) | Flow::Leave(target, _) if !range.contains(&target) => return Ok(Some(flow)),
                Flow::Jump(target) => {
                    while let Some(construct) =
                        open.pop_if(|construct| target <= construct.first || construct.last < target)
                    {
                        self.close(construct);
                    }
                    target
                }
                Flow::Leave(first, continues) => {
                    while let Some(construct) =
                        open.pop_if(|construct| construct.first > first || construct.first == first && !continues)
                    {
                        self.close(construct);
                    }
                    self.advance(self.construct_at(first)?.last, &mut open)?
                }
                Flow::Return => return Ok(Some(flow)),
            };

            // The statements after a jump out of a construct depend on the decision to jump.
            if matches!(flow, Flow::Leave(_, false) | Flow::Jump(_))
                && !matches!(tree.statements[next].kind, StatementKind::End { .. })
            {
                self.control = self.join(self.control, decision);
            }
            W::arrive(self, next, matches!(flow, Flow::Jump(_)))?;
        }
        Ok(None)
    }

    /// Executes the present statement, unless the world stands in for it.
    fn execute_or_replace(&mut self, id: StatementId, open: &mut Vec<OpenConstruct<'p>>) -> Result<Flow> {
        if let Some(flow) = W::replace_statement(self)? {
            return Ok(flow);
        }
        let open_count = open.len();
        let control = self.control;
        // Most statements are of two kinds, for which the call of `execute` would cost more than they do.
        let flow = match &self.file.tree.statements[id].kind {
            StatementKind::Assignment { target, value } => self.assign(target, value).map(|()| Flow::After(id)),
            StatementKind::End { .. } => Ok(Flow::After(id)),
            kind => self.execute(id, kind, open),
        };
        flow.or_else(|halt| {
            open.truncate(open_count);
            self.statement = id;
            self.control = control;
            W::recover(self, halt)
        })
    }

    pub(crate) fn begin_statement(&mut self, id: StatementId) -> Result<()> {
        self.statement = id;
        self.selectors.clear();
        W::observe(self, Event::Statement);
        self.spend(1)
    }

    pub(crate) fn construct_at(&self, id: StatementId) -> Result<&'p Construct> {
        let tree = &*self.file.tree;
        tree.construct_of[id].map_or_else(
            || self.not_modelled("a construct without its END"),
            |construct| Ok(&tree.constructs[construct]),
        )
    }

    fn close(&mut self, construct: OpenConstruct<'p>) {
        self.control = construct.outer_control;
        if let Some(Iteration::Concurrent(_, _, hidden)) = construct.iteration {
            self.restore(hidden);
        }
    }

    /// Returns the statement after `finished`, which is the start of the next iteration if `finished` ends a loop.
    fn advance(&mut self, finished: StatementId, open: &mut Vec<OpenConstruct<'p>>) -> Result<StatementId> {
        while let Some(construct) = open.last_mut().filter(|construct| construct.last == finished) {
            self.statement = construct.first;
            self.control = construct.inner_control;
            self.selectors.clear();
            if self.repeat(construct)? {
                construct.iterations = construct.iterations.saturating_add(1);
                return Ok(construct.first + 1);
            }
            if let Some(construct) = open.pop() {
                self.close(construct);
            }
        }
        Ok(finished + 1)
    }

    /// Starts the next iteration of a construct. Returns false if it is not a loop, or if the loop ends.
    fn repeat(&mut self, construct: &mut OpenConstruct<'p>) -> Result<bool> {
        let Some(iteration) = &mut construct.iteration else { return Ok(false) };
        let ends_early = W::ends_loop(self, construct.iterations, iteration.length());
        let repeats = !ends_early && self.next_iteration(iteration)?;
        if repeats {
            W::iterate(self, construct.iterations, iteration)?;
        }
        Ok(repeats)
    }

    pub(crate) fn record_decision(&mut self, outcome: bool, condition: Trace) {
        W::observe(self, Event::Decision(outcome, condition));
    }

    /// Records the outcome of the present statement's condition, and returns the origin of that decision.
    pub(crate) fn decide(&mut self, outcome: bool, condition: Trace) -> Trace {
        self.record_decision(outcome, condition);
        self.statement_trace(condition)
    }

    fn open(&mut self, id: StatementId, open: &mut Vec<OpenConstruct<'p>>) -> Result<&'p Construct> {
        let construct = self.construct_at(id)?;
        open.push(OpenConstruct {
            first: id,
            last: construct.last,
            outer_control: self.control,
            inner_control: self.control,
            iteration: None,
            iterations: 0,
        });
        Ok(construct)
    }

    fn execute(&mut self, id: StatementId, kind: &'p StatementKind, open: &mut Vec<OpenConstruct<'p>>) -> Result<Flow> {
        use StatementKind as Kind;
        match kind {
            Kind::Assignment { target, value } => self.assign(target, value)?,
            Kind::PointerAssignment { target, value } => self.assign_pointer(target, value)?,
            // A run has only one thread, so a lock has no effect.
            Kind::Call { .. } if self.file.lock_routine(id).is_some() => {}
            Kind::Call { procedure, .. } => self.call_subroutine(procedure)?,
            Kind::Allocate { type_spec, objects, options } => self.allocate(type_spec.as_deref(), objects, options)?,
            Kind::Deallocate { objects, options } => self.deallocate(objects, options)?,
            Kind::Nullify(objects) => self.nullify(objects)?,
            Kind::InputOutput(statement) => {
                if let Some(label) = W::input_output(self, statement)? {
                    return self.jump_to(id, label);
                }
            }
            Kind::Stop { is_error_stop, code, .. } => {
                let code = code.as_ref().map(|code| self.scalar(code)).transpose()?;
                self.stop(*is_error_stop, code)?;
            }
            Kind::Where { .. } | Kind::WhereConstruct(_) => {
                return self.execute_masked(id, kind, None).map(Flow::After);
            }
            Kind::Forall { .. } | Kind::ForallConstruct(_) => {
                return self.execute_forall(id, kind, &[Vec::new()]).map(Flow::After);
            }
            Kind::If { condition, action } => return self.execute_if(id, condition, &action.kind, open),
            Kind::IfThen(_) | Kind::SelectCase(_) | Kind::SelectType(_) | Kind::SelectRank(_) => {
                return self.choose_branch(id, kind, open);
            }
            // The previous branch has ended.
            Kind::ElseIf(..) | Kind::Else(_) | Kind::Case { .. } | Kind::TypeGuard(..) | Kind::RankCase(..) => {
                return Ok(Flow::Jump(self.construct_at(id)?.last));
            }
            Kind::Do { control, .. } => {
                let outer_control = self.control;
                let iteration = self.start_loop(control)?;
                let last = self.construct_at(id)?.last;
                let inner_control = self.statement_trace(Trace::NONE);
                let iteration = Some(iteration);
                open.push(OpenConstruct { first: id, last, outer_control, inner_control, iteration, iterations: 0 });
                // Every iteration starts from the end of the loop, and so does the first.
                return Ok(Flow::After(last));
            }
            Kind::Associate(associations) => {
                // All selectors are evaluated before any name is bound, as `associate (a => b, b => a)` requires.
                let selectors = associations
                    .iter()
                    .map(|association| self.with_selector(|machine| machine.refer_selector(&association.selector)))
                    .collect::<Result<Vec<_>>>()?;
                for (association, (selector, origin)) in associations.iter().zip(selectors) {
                    self.selectors.clear();
                    self.note_selector(origin);
                    self.associate_name(id, association.name.name, &selector)?;
                }
                self.open(id, open)?;
            }
            Kind::Block => {
                let scope = self.file.names.scope_of(id + 1);
                self.open(id, open)?;
                if scope != self.scope() {
                    // Each execution of a BLOCK has new local variables.
                    self.restore(self.file.locals(scope).iter().map(|&symbol| (symbol, None)).collect());
                    self.create_automatic_variables(scope);
                    self.refuse_finalised_locals(scope)?;
                }
            }
            jump!() | Kind::Return(_) => return self.execute_jump(id, kind),
            declarative!() | Kind::Continue | Kind::End { .. } | Kind::Critical(_) => {}
            Kind::Unparsed(_) => return self.not_modelled("a statement that was not parsed"),
            Kind::MacroStatement(_) => return self.not_modelled("an undefined macro"),
            Kind::CrayPointer(_)
            | Kind::Assign(..)
            | Kind::Pause(_)
            | Kind::ImageControl { .. }
            | Kind::ElseWhere(..)
            | Kind::ChangeTeam { .. } => return self.not_modelled("this kind of statement"),
        }
        Ok(Flow::After(id))
    }

    fn execute_if(
        &mut self,
        id: StatementId,
        condition: &'p Expression,
        action: &'p StatementKind,
        open: &mut Vec<OpenConstruct<'p>>,
    ) -> Result<Flow> {
        let outer = self.control;
        let (holds, trace) = self.condition(condition)?;
        self.control = self.decide(holds, trace);
        let flow = if holds { self.execute(id, action, open)? } else { Flow::After(id) };
        // The statements after a conditional jump depend on it, even if it was not taken.
        if !matches!(action, jump!() | StatementKind::Return(_)) && !matches!(flow, Flow::Jump(_)) {
            self.control = outer;
        }
        Ok(flow)
    }

    fn execute_jump(&mut self, id: StatementId, kind: &'p StatementKind) -> Result<Flow> {
        let label = match kind {
            StatementKind::Return(None) => return Ok(Flow::Return),
            StatementKind::GoTo(label) => *label,
            StatementKind::ComputedGoTo(labels, selector) => {
                let selector = self.scalar(selector)?;
                let mut chosen = None;
                // The world learns from each comparison which value reaches that label, so none is skipped.
                for (label, position) in labels.iter().zip(1..) {
                    let order = self.defined_order(&selector, &Data::integer(position).into())?;
                    if order == Ordering::Equal && chosen.is_none() {
                        chosen = Some(*label);
                    }
                }
                self.control = self.decide(chosen.is_some(), selector.trace);
                let Some(label) = chosen else { return Ok(Flow::After(id)) };
                label
            }
            StatementKind::ArithmeticIf(value, labels) => {
                let value = self.scalar(value)?;
                let order = self.defined_order(&value, &Data::integer(0).into())?;
                self.control = self.decide(order.is_gt(), value.trace);
                labels[(order as i8 + 1) as usize]
            }
            StatementKind::Cycle(_) | StatementKind::Exit(_) => {
                return leaving_flow(self.file, id).map_or_else(|| self.not_modelled("this EXIT or CYCLE"), Ok);
            }
            _ => return self.not_modelled("an assigned GO TO or an alternate return"),
        };
        self.jump_to(id, label)
    }

    /// Returns the jump from a statement to a label in its unit.
    fn jump_to(&self, id: StatementId, label: u32) -> Result<Flow> {
        let target = self.file.tree.unit_of[id].and_then(|unit| self.file.labelled_statement(unit, label));
        target.map_or_else(|| self.not_modelled(format!("the missing label {label}")), |target| Ok(Flow::Jump(target)))
    }

    fn defined_order(&mut self, left: &Value, right: &Value) -> Result<Ordering> {
        match (&left.data, &right.data) {
            (Data::Undefined(_), _) | (_, Data::Undefined(_)) => None,
            (Data::Logical(first), Data::Logical(second)) => Some(first.cmp(second)),
            _ => self.order(left, right)?,
        }
        .map_or_else(|| self.fault(Fault::unknown_condition()), Ok)
    }

    /// Enters the branch of an IF, SELECT CASE or SELECT TYPE construct that applies.
    fn choose_branch(
        &mut self,
        id: StatementId,
        kind: &'p StatementKind,
        open: &mut Vec<OpenConstruct<'p>>,
    ) -> Result<Flow> {
        let construct = self.open(id, open)?;
        let tree = &*self.file.tree;
        let selector = match kind {
            StatementKind::SelectCase(selector) => Some(self.scalar(selector)?),
            StatementKind::SelectType(selector) => return self.choose_type_guard(construct, selector),
            StatementKind::SelectRank(selector) => return self.choose_rank(construct, selector),
            _ => None,
        };
        if let Some(selector) = &selector {
            self.control = self.statement_trace(selector.trace);
        }
        let mut chosen = None;
        for &header in &construct.headers {
            let (holds, trace) = match (&tree.statements[header].kind, &selector) {
                (StatementKind::IfThen(condition), _) => self.condition(condition)?,
                (StatementKind::ElseIf(condition, _), _) => {
                    self.begin_statement(header)?;
                    self.condition(condition)?
                }
                (StatementKind::Case { ranges, .. }, Some(selector)) if !ranges.is_empty() => {
                    self.begin_statement(header)?;
                    let mut holds = false;
                    for range in ranges {
                        holds |= self.is_in_range(selector, range)?;
                    }
                    (holds, selector.trace)
                }
                (StatementKind::Else(_) | StatementKind::Case { .. }, _) => {
                    // CASE DEFAULT need not be last, so the later cases are still tested.
                    chosen = Some(header);
                    continue;
                }
                _ => continue,
            };
            self.control = self.decide(holds, trace);
            if holds {
                return Ok(Flow::After(header));
            }
        }

        let Some(default) = chosen else { return Ok(Flow::Jump(construct.last)) };
        self.begin_statement(default).map(|()| Flow::After(default))
    }

    fn is_in_range(&mut self, selector: &Value, range: &'p CaseRange) -> Result<bool> {
        let (lower, upper) = match range {
            CaseRange::Value(value) => (Some(value), Some(value)),
            CaseRange::Range(lower, upper) => (lower.as_ref(), upper.as_ref()),
        };
        let mut is_beyond = |bound: Option<&'p Expression>, side: Ordering| -> Result<bool> {
            let Some(bound) = bound else { return Ok(false) };
            let bound = self.scalar(bound)?;
            let order = self.defined_order(selector, &bound)?;
            if order.is_eq() {
                self.note_selector(bound.trace);
            }
            Ok(order == side)
        };
        let is_below = is_beyond(lower, Ordering::Less)?;
        let is_above = is_beyond(upper, Ordering::Greater)?;
        Ok(!is_below && !is_above)
    }
}

/// Returns the place at which execution continues after an EXIT or CYCLE, or `None` for any other statement.
pub(crate) fn leaving_flow(file: &File, id: StatementId) -> Option<Flow> {
    let continues = matches!(file.tree.statements[id].kind.executed_statement(), StatementKind::Cycle(_));
    Some(Flow::Leave(file.left_construct(id)?.headers[0], continues))
}
