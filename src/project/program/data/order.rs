//! Decides whether the support of a formula keeps its value after the formula has been evaluated.
//!
//! After `allocate (x(n))` the upper bound of `x` is `n` only until `n` changes. A definition of `n` is harmless in
//! three cases:
//!
//! 1. The same procedure goes on to evaluate the formula again, or it also releases the array.
//! 2. One main program reaches both statements, and the definition cannot be executed after the formula.
//! 3. The definition cannot be executed after the formula, and every chain of calls that leads to the definition goes
//!    on to evaluate the formula. This case serves libraries, whose users may call the public procedures in any order.
//!    It does not apply to components, because such a procedure is called for many objects.

use std::cell::OnceCell;

use fixedbitset::FixedBitSet;
use rustc_hash::FxHashSet;

use super::position::ControlPosition;
use super::procedures::DataProcedures;
use super::record::{DataChange, DataDefinition, DataFormula};

/// A statement that may change a size or array bounds, with the index of the procedure that contains it.
pub(super) type LocatedDataDefinition<'f> = (usize, &'f DataDefinition);

/// All statements that set one size or the bounds of one array, such as `allocate (x(n))`. Each change to an operand of
/// these formulas, here `n`, is checked against them.
pub(super) struct FormulaSites<'g, 'f> {
    program: &'g DataProcedures<'f>,
    definitions: &'g [LocatedDataDefinition<'f>],
    formulas: Vec<(LocatedDataDefinition<'f>, &'f DataFormula)>,
    /// The procedures that execute one of the defining statements, such as `allocate (x(n))`, every time they are
    /// called.
    always_evaluating: OnceCell<FixedBitSet>,
}

impl<'g, 'f> FormulaSites<'g, 'f> {
    /// Creates the set from all definitions of one size or array.
    pub(super) fn new(program: &'g DataProcedures<'f>, definitions: &'g [LocatedDataDefinition<'f>]) -> Self {
        let formula = |&(node, definition): &LocatedDataDefinition<'f>| match &definition.change {
            DataChange::Formula(formula) => Some(((node, definition), &**formula)),
            _ => None,
        };
        let formulas = definitions.iter().filter_map(formula).collect();
        FormulaSites { program, definitions, formulas, always_evaluating: OnceCell::new() }
    }

    /// Returns whether the formulas, such as the bounds in `allocate (x(n))`, still hold after a statement changes
    /// their operand `n`.
    pub(super) fn hold_after(&self, (node, definition): LocatedDataDefinition<'_>) -> bool {
        if self.is_repaired(node, definition) {
            return true;
        }
        let program = self.program;
        let is_untimed = program.untimed[node] || self.formulas.iter().any(|((node, _), _)| program.untimed[*node]);
        if is_untimed || self.may_be_evaluated_before(node, &definition.position) {
            return false;
        }
        let mut callers = program.ancestors(node).ones();
        callers.any(|caller| program.nodes[caller].data.is_main && self.may_evaluate(caller))
            || definition.object.is_empty()
                && self.is_evaluated_after(node, &definition.position, &mut FxHashSet::default())
    }

    /// Returns whether the procedure that changes an operand of the formula goes on to evaluate the formula again, or
    /// also releases the array (case 1 in the module comment).
    fn is_repaired(&self, node: usize, definition: &DataDefinition) -> bool {
        let position = &definition.position;
        let mut own_definitions =
            self.definitions.iter().filter(|(owner, _)| *owner == node).map(|&(_, definition)| definition);
        // A module variable is the support for every object, and a procedure repairs only one of them.
        let is_related = |candidate: &DataDefinition| candidate.object == definition.object;
        let is_release = |candidate: &&DataDefinition| candidate.change == DataChange::Release && is_related(candidate);
        let releases: Vec<&DataDefinition> = own_definitions.clone().filter(is_release).collect();
        if !own_definitions.clone().any(|candidate| matches!(candidate.change, DataChange::Formula(_))) {
            return releases.iter().any(|release| !release.position.excludes(position));
        }
        // While an array is being replaced, a callee would see the old array with the new size.
        let calls_between = |end: u32| {
            let mut calls = self.program.nodes[node].data.calls.iter();
            let is_between = |index: u32| position.index < index && index < end;
            releases.iter().any(|release| is_between(release.position.index))
                && calls.any(|call| is_between(call.position.index) && self.program.calls_any(node, call, &|_| true))
        };
        own_definitions.any(|candidate| {
            let DataChange::Formula(formula) = &candidate.change else { return false };
            let is_before = position.index < formula.first_read.index && !calls_between(candidate.position.index);
            is_related(candidate)
                && candidate.position.accompanies(position)
                && (is_before || formula.stores.contains(&position.index))
        })
    }

    fn may_evaluate(&self, procedure: usize) -> bool {
        self.formulas.iter().any(|((node, _), _)| self.program.ancestors(*node)[procedure])
    }

    /// Returns whether one of the defining statements, such as `allocate (x(n))`, may already have been executed when
    /// control reaches `start` in `procedure`.
    fn may_be_evaluated_before(&self, procedure: usize, start: &ControlPosition) -> bool {
        let program = self.program;
        let (mut pending, mut visited) = (vec![(procedure, start, true)], FxHashSet::default());
        while let Some((node, position, is_start)) = pending.pop() {
            let is_direct = self.formulas.iter().any(|((owner, definition), formula)| {
                let is_store = is_start && formula.stores.contains(&position.index) && !position.may_precede(position);
                let is_before = formula.first_read.may_precede(position) || definition.position.may_precede(position);
                *owner == node && is_before && !is_store
            });
            let is_in_callee = program.nodes[node].data.calls.iter().any(|call| {
                let is_before =
                    call.position.may_precede(position) || is_start && call.position.index == position.index;
                is_before && program.calls_any(node, call, &|callee| self.may_evaluate(callee))
            });
            if is_direct || is_in_callee {
                return true;
            }
            if visited.insert(node) {
                pending
                    .extend(program.nodes[node].callers.iter().map(|(caller, call)| (*caller, &call.position, false)));
            }
        }
        false
    }

    /// Returns whether every execution of the statement at `position` is followed by one of the defining statements,
    /// such as `allocate (x(n))`.
    fn is_evaluated_after(&self, node: usize, position: &ControlPosition, visited: &mut FxHashSet<usize>) -> bool {
        let program = self.program;
        let evaluators = self.always_evaluating.get_or_init(|| {
            let formulas = self.formulas.iter().filter(|((_, definition), _)| definition.position.is_unconditional());
            let owners = formulas.map(|((node, _), _)| *node).collect();
            program.callers_of(owners, &|call| call.position.is_unconditional())
        });
        let always_follows =
            |successor: &ControlPosition| position.index < successor.index && successor.accompanies(position);
        let mut calls = program.nodes[node].data.calls.iter();
        if self.formulas.iter().any(|((owner, definition), _)| *owner == node && always_follows(&definition.position))
            || calls.any(|call| {
                always_follows(&call.position) && program.calls_any(node, call, &|callee| evaluators[callee])
            })
        {
            return true;
        }
        let callers = &program.nodes[node].callers;
        !callers.is_empty()
            && visited.insert(node)
            && callers.iter().all(|(caller, call)| self.is_evaluated_after(*caller, &call.position, visited))
    }
}
