//! Decides whether the operands of a formula keep their values after the formula has been evaluated.
//!
//! After `allocate (x(n))` the upper bound of `x` is `n` only until `n` changes. A change of `n` is harmless in three
//! cases:
//!
//! 1. The same procedure goes on to evaluate the formula again, or it also releases the array.
//! 2. One main program reaches both statements, and the change cannot be executed after the formula.
//! 3. The change cannot be executed after the formula, and every chain of calls that leads to the change goes on to
//!    evaluate the formula. This case serves libraries, whose users may call the public procedures in any order. It
//!    does not apply to components, because such a procedure is called for many objects.

use camfort_semantics::identity::UnitPath;

use std::cell::OnceCell;

use fixedbitset::FixedBitSet;
use rustc_hash::FxHashSet;

use super::position::ControlPosition;
use super::record::ObjectKey;
use crate::program::graph::transitive_closure;

/// A call, with the numbers of the procedures that it may invoke.
pub(super) struct TimedCall<'f> {
    pub position: &'f ControlPosition,
    pub callees: &'f [usize],
    /// Whether it may invoke a procedure of the project, which need not be among `callees`.
    pub is_in_project: bool,
}

struct OrderedProcedure<'f> {
    path: &'f UnitPath,
    is_main: bool,
    calls: Vec<TimedCall<'f>>,
    callers: Vec<(usize, &'f ControlPosition)>,
    ancestors: OnceCell<FixedBitSet>,
}

/// Some procedures with all their callers, and the positions of the calls between them.
pub(super) struct CallOrder<'f> {
    nodes: Vec<OrderedProcedure<'f>>,
    /// The procedures that may run at an unknown time, for example through a procedure pointer.
    untimed: FixedBitSet,
}

impl<'f> CallOrder<'f> {
    /// Numbers procedures, each given by its path, whether it is a main program, and its calls. `untimed` has those
    /// that may be called at any time.
    pub(super) fn new(
        procedures: impl Iterator<Item = (&'f UnitPath, bool, Vec<TimedCall<'f>>)>,
        untimed: Vec<usize>,
    ) -> Self {
        let node = |(path, is_main, calls)| OrderedProcedure {
            path,
            is_main,
            calls,
            callers: Vec::new(),
            ancestors: OnceCell::new(),
        };
        let mut order = CallOrder { nodes: procedures.map(node).collect(), untimed: FixedBitSet::new() };
        for caller in 0..order.nodes.len() {
            for index in 0..order.nodes[caller].calls.len() {
                let TimedCall { position, callees, .. } = order.nodes[caller].calls[index];
                callees.iter().for_each(|&callee| order.nodes[callee].callers.push((caller, position)));
            }
        }
        order.untimed = transitive_closure(order.nodes.len(), untimed, &|node, next| {
            next.extend(order.nodes[node].calls.iter().flat_map(|call| call.callees))
        });
        order
    }

    /// Returns the calls of a procedure, each with its caller.
    pub(super) fn callers(&self, procedure: usize) -> &[(usize, &'f ControlPosition)] {
        &self.nodes[procedure].callers
    }

    pub(super) fn is_untimed(&self, procedure: usize) -> bool {
        self.untimed[procedure]
    }

    /// Returns `procedures` and their direct and indirect callers, using only the calls that `is_relevant` accepts.
    fn callers_of(&self, procedures: Vec<usize>, is_relevant: &dyn Fn(&ControlPosition) -> bool) -> FixedBitSet {
        transitive_closure(self.nodes.len(), procedures, &|node, pending| {
            let callers = self.nodes[node].callers.iter();
            pending.extend(callers.filter(|(_, call)| is_relevant(call)).map(|(caller, _)| caller));
        })
    }

    /// Returns a procedure and all procedures that may call it, directly or indirectly.
    fn ancestors(&self, procedure: usize) -> &FixedBitSet {
        self.nodes[procedure].ancestors.get_or_init(|| self.callers_of(vec![procedure], &|_| true))
    }
}

/// A statement that may change a variable.
#[derive(Clone, Copy)]
pub(super) struct Event<'f> {
    /// The number of its procedure.
    pub procedure: usize,
    pub position: &'f ControlPosition,
    pub object: ObjectKey,
}

/// A statement that evaluates a formula, such as `allocate (x(n))`.
pub(super) struct Evaluation<'f> {
    pub event: Event<'f>,
    /// The first statement that reads an operand, as `m = n` does before `allocate (x(m))`.
    pub first_read: &'f ControlPosition,
    /// The indices of the assignments through which the formula has an operand, as `f%n = n` gives it `f%n` for `n`.
    pub stores: &'f [u32],
}

/// All statements that evaluate one formula. Each change of an operand is checked against them.
pub(super) struct Evaluations<'g, 'f> {
    program: &'g CallOrder<'f>,
    formulas: Vec<Evaluation<'f>>,
    /// The statements that release the array, if the formula gives bounds.
    releases: Option<Vec<Event<'f>>>,
    /// The procedures that evaluate the formula every time they are called.
    always_evaluating: OnceCell<FixedBitSet>,
}

impl<'g, 'f> Evaluations<'g, 'f> {
    /// Creates the set for a value, or for the bounds of an array that has these `releases`.
    pub(super) fn new(
        program: &'g CallOrder<'f>,
        formulas: Vec<Evaluation<'f>>,
        releases: Option<Vec<Event<'f>>>,
    ) -> Self {
        Evaluations { program, formulas, releases, always_evaluating: OnceCell::new() }
    }

    /// Returns whether the formula still holds after a statement changes one of its operands.
    pub(super) fn hold_after(&self, change: Event<'_>) -> bool {
        if self.is_repaired(change) || self.is_repaired_by_callee(change) {
            return true;
        }
        if self.may_precede(change) {
            return false;
        }
        self.share_main_program(change)
            || change.object.is_none()
                && !self.is_interrupted_in_library(change)
                && self.is_evaluated_after(change.procedure, change.position, &mut FxHashSet::default())
    }

    /// Returns whether one main program reaches both an event and these statements, and runs none of them before it.
    pub(super) fn come_after(&self, event: Event<'_>) -> bool {
        !self.may_precede(event) && self.share_main_program(event)
    }

    fn may_precede(&self, event: Event<'_>) -> bool {
        self.has_untimed_part(event.procedure) || self.may_be_evaluated_before(event.procedure, event.position)
    }

    fn share_main_program(&self, event: Event<'_>) -> bool {
        let mut callers = self.program.ancestors(event.procedure).ones();
        callers.any(|caller| self.program.nodes[caller].is_main && self.may_evaluate(caller))
    }

    fn has_untimed_part(&self, node: usize) -> bool {
        self.program.untimed[node] || self.formulas.iter().any(|formula| self.program.untimed[formula.event.procedure])
    }

    /// Returns whether a procedure evaluates the formula after a change, but only after a call that may see the value
    /// from another procedure.
    fn is_interrupted_in_library(&self, change: Event<'_>) -> bool {
        let mut local_formulas = self.formulas.iter().filter(|formula| formula.event.procedure == change.procedure);
        local_formulas.any(|formula| self.is_seen_too_early(change, formula.event.position.index))
    }

    /// Returns whether a callee may see the old value or array between a change and the statement with the index `end`.
    fn is_seen_too_early(&self, change: Event<'_>, end: u32) -> bool {
        let (node, nodes) = (change.procedure, &self.program.nodes);
        let is_between = |position: &ControlPosition| change.position.index < position.index && position.index < end;
        let has_old_value = || match &self.releases {
            Some(_) => self.local_releases(change).any(|release| is_between(release.position)),
            None => {
                self.formulas.iter().any(|formula| nodes[formula.event.procedure].path != nodes[node].path)
                    || self.has_untimed_part(node)
                    || self.may_be_evaluated_before(node, change.position)
            }
        };
        nodes[node].calls.iter().any(|call| call.is_in_project && is_between(call.position)) && has_old_value()
    }

    fn local_releases(&self, change: Event<'_>) -> impl Iterator<Item = &Event<'f>> {
        self.releases
            .iter()
            .flatten()
            .filter(move |release| release.procedure == change.procedure && release.object == change.object)
    }

    /// Returns whether the procedure that changes an operand goes on to evaluate the formula again, or also releases
    /// the array (case 1 in the module comment).
    fn is_repaired(&self, change: Event<'_>) -> bool {
        let position = change.position;
        let mut local_formulas =
            self.formulas.iter().filter(|formula| formula.event.procedure == change.procedure).peekable();
        if local_formulas.peek().is_none() {
            return self.local_releases(change).any(|release| !release.position.excludes(position));
        }
        local_formulas.any(|Evaluation { event, first_read, stores }| {
            let is_before =
                || position.index < first_read.index && !self.is_seen_too_early(change, event.position.index);
            // A module variable is an operand for every object, and a procedure repairs only one of them.
            event.object == change.object
                && event.position.accompanies(position)
                && !event.position.excludes(position)
                && (is_before() || stores.contains(&position.index))
        })
    }

    /// Returns whether the next call after the change of an operand always evaluates the formula of a value again.
    fn is_repaired_by_callee(&self, change: Event<'_>) -> bool {
        let is_later = |call: &&TimedCall<'_>| call.is_in_project && change.position.index < call.position.index;
        let is_module_value = self.releases.is_none()
            && change.object.is_none()
            && self.formulas.iter().all(|formula| formula.event.object.is_none());
        self.program.nodes[change.procedure].calls.iter().find(is_later).is_some_and(|call| {
            let evaluates_first = |&callee: &usize| {
                let mut local_formulas =
                    self.formulas.iter().map(|formula| formula.event).filter(|event| event.procedure == callee);
                let first_call = self.program.nodes[callee].calls.iter().find(|call| call.is_in_project);
                local_formulas.any(|evaluation| {
                    evaluation.position.is_unconditional()
                        && first_call.is_none_or(|call| evaluation.position.index < call.position.index)
                })
            };
            is_module_value
                && call.position.accompanies(change.position)
                && !call.callees.is_empty()
                && call.callees.iter().all(evaluates_first)
        })
    }

    /// Returns whether the formula has been evaluated whenever a procedure is called.
    pub(super) fn precede(&self, procedure: usize, visited: &mut FxHashSet<usize>) -> bool {
        let node = &self.program.nodes[procedure];
        let is_prepared = |&(caller, call): &(usize, &ControlPosition)| {
            self.evaluations(caller).any(|evaluation| {
                evaluation.index < call.index && evaluation.accompanies(call) && !evaluation.excludes(call)
            })
        };
        let mut unprepared = node.callers.iter().filter(|call| !is_prepared(call));
        !visited.insert(procedure)
            || !node.is_main
                && !self.program.untimed[procedure]
                && unprepared.all(|&(caller, _)| self.precede(caller, visited))
    }

    /// Returns whether a main program calls a procedure before any statement that may evaluate the formula.
    pub(super) fn follow(&self, procedure: usize) -> bool {
        let nodes = &self.program.nodes;
        let is_untimed = self.formulas.iter().any(|formula| self.program.untimed[formula.event.procedure]);
        if is_untimed || self.may_evaluate(procedure) {
            return false;
        }
        let early_callers = transitive_closure(nodes.len(), vec![procedure], &|node, pending| {
            let calls = nodes[node].callers.iter().filter(|(caller, call)| !self.may_evaluate_above(*caller, call));
            pending.extend(calls.map(|(caller, _)| caller));
        });
        early_callers.ones().any(|caller| nodes[caller].is_main)
    }

    /// Returns whether a statement of a procedure that is written before a position may evaluate the formula.
    fn may_evaluate_above(&self, procedure: usize, position: &ControlPosition) -> bool {
        let mut events = self.formulas.iter().map(|formula| formula.event);
        let calls = self.program.nodes[procedure].calls.iter().filter(|call| call.position.index < position.index);
        events.any(|event| event.procedure == procedure && event.position.index < position.index)
            || calls.flat_map(|call| call.callees).any(|&callee| self.may_evaluate(callee))
    }

    /// Returns the positions of the statements of a procedure that always evaluate the formula, also in a callee.
    fn evaluations(&self, procedure: usize) -> impl Iterator<Item = &ControlPosition> {
        let events = || self.formulas.iter().map(|formula| formula.event);
        let evaluators = self.always_evaluating.get_or_init(|| {
            let owners = events().filter(|event| event.position.is_unconditional()).map(|event| event.procedure);
            self.program.callers_of(owners.collect(), &ControlPosition::is_unconditional)
        });
        let calls = self.program.nodes[procedure].calls.iter();
        let calls =
            calls.filter(|call| call.callees.iter().any(|&callee| evaluators[callee])).map(|call| call.position);
        events().filter(move |event| event.procedure == procedure).map(|event| event.position).chain(calls)
    }

    fn may_evaluate(&self, procedure: usize) -> bool {
        self.formulas.iter().any(|formula| self.program.ancestors(formula.event.procedure)[procedure])
    }

    /// Returns whether the formula may already have been evaluated when control reaches `start` in `procedure`.
    fn may_be_evaluated_before(&self, procedure: usize, start: &ControlPosition) -> bool {
        let program = self.program;
        let (mut pending, mut visited) = (vec![(procedure, start, true)], FxHashSet::default());
        while let Some((node, position, is_start)) = pending.pop() {
            let is_direct = self.formulas.iter().any(|Evaluation { event, first_read, stores }| {
                let is_store = is_start && stores.contains(&position.index) && !position.may_precede(position);
                let is_before = first_read.may_precede(position) || event.position.may_precede(position);
                event.procedure == node && is_before && !is_store
            });
            let is_in_callee = program.nodes[node].calls.iter().any(|call| {
                let is_before =
                    call.position.may_precede(position) || is_start && call.position.index == position.index;
                is_before && call.callees.iter().any(|&callee| self.may_evaluate(callee))
            });
            if is_direct || is_in_callee {
                return true;
            }
            if visited.insert(node) {
                pending.extend(program.nodes[node].callers.iter().map(|&(caller, call)| (caller, call, false)));
            }
        }
        false
    }

    /// Returns whether every execution of the statement at `position` is followed by an evaluation of the formula.
    fn is_evaluated_after(&self, node: usize, position: &ControlPosition, visited: &mut FxHashSet<usize>) -> bool {
        let always_follows = |successor: &ControlPosition| {
            position.index < successor.index && successor.accompanies(position) && !successor.excludes(position)
        };
        if self.evaluations(node).any(always_follows) {
            return true;
        }
        let callers = &self.program.nodes[node].callers;
        !callers.is_empty()
            && visited.insert(node)
            && callers.iter().all(|(caller, call)| self.is_evaluated_after(*caller, call, visited))
    }
}
