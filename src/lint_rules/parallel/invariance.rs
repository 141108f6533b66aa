//! Decides which symbolic values are the same for all threads and iterations of a construct.
//!
//! `values::accesses` assumes that a call may change its arguments and all module variables. In a parallel region that
//! would itself be a race, so here a shared variable is invariant unless it is certainly written.

use std::cell::RefCell;

use camfort_math::symbolic::{Condition, SymbolicVariable, variable_term};
use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_semantics::values::ArrayKey;
use camfort_semantics::values::accesses::{ValueInfo, ValueOrigin};
use camfort_syntax::Name;
use camfort_syntax::directives::DirectiveApi;
use camfort_syntax::directives::DirectiveLeaf::{Parallel, Teams};
use rustc_hash::FxHashMap;

use super::effects::NestEffects;
use super::nest::{ConstructNest, ParallelConstruct};

/// Decides which values are the same for all threads and iterations of one construct.
pub(super) struct Invariance<'n, 'f, 't> {
    pub nest: &'n ConstructNest<'f, 't>,
    construct: &'n ParallelConstruct<'f>,
    /// The condition under which the construct itself is reached.
    entry_condition: Condition,
    /// For each variable that changes in the construct, the components that change.
    changed_components: FxHashMap<SymbolId, Vec<Vec<Name>>>,
    /// The first symbolic variable that was seen for each invariant expression.
    representatives: RefCell<FxHashMap<(&'f str, &'f [ArrayKey]), SymbolicVariable>>,
}

impl<'n, 'f, 't> Invariance<'n, 'f, 't> {
    /// Finds the variables that change in a construct.
    pub(super) fn new(effects: &NestEffects<'n, 'f, 't>, index: usize) -> Self {
        let (nest, construct) = (effects.nest, &effects.nest.constructs[index]);
        let has_explicit_sharing = nest.api == Some(DirectiveApi::OpenMp) && construct.has_any_leaf(&[Parallel, Teams]);
        let possible_changes = nest.accesses_in(&construct.statements).iter().filter(|access| {
            let is_shared = || has_explicit_sharing && nest.is_shared(access.variable.symbol, access.statement, index);
            access.kind.may_change() && !(access.is_by_callee && is_shared())
        });
        let certain_writes = effects.accesses_in(&construct.statements).iter().filter(|access| access.is_write());
        let mut changed_components: FxHashMap<SymbolId, Vec<Vec<Name>>> = FxHashMap::default();
        for ArrayKey { symbol, components } in
            possible_changes.chain(certain_writes.map(|write| &write.data)).map(|access| &access.variable)
        {
            let component_paths = changed_components.entry(*symbol).or_default();
            if !component_paths.contains(components) {
                component_paths.push(components.clone());
            }
        }
        let entry = nest.unit.points(construct.statements.start).first();
        let entry_condition = entry.map_or(Condition::True, |point| point.guard.clone());
        Invariance { nest, construct, entry_condition, changed_components, representatives: RefCell::default() }
    }

    /// Tests whether a variable may have different values for different threads or iterations.
    pub(super) fn is_changed(&self, variable: &ArrayKey) -> bool {
        let overlaps =
            |components: &Vec<Name>| components.iter().zip(&variable.components).all(|(left, right)| left == right);
        match self.nest.file.resolved.symbol(variable.symbol).kind {
            SymbolKind::Parameter(_) => false,
            SymbolKind::Variable => {
                self.changed_components.get(&variable.symbol).is_some_and(|paths| paths.iter().any(overlaps))
                    || self.nest.file.threadprivate.may_be_threadprivate(variable.symbol)
            }
            _ => true,
        }
    }

    /// Returns the canonical symbolic variable for an invariant value, so that equal invariants compare equal. Returns
    /// `None` if the value varies. A loop counter counts as invariant.
    pub(super) fn representative(&self, variable: SymbolicVariable) -> Option<SymbolicVariable> {
        let ValueInfo { origin, scope, text, operands, .. } = self.nest.unit.value_info(variable);
        let is_in_loop = scope.is_some_and(|id| self.construct.statements.contains(&self.nest.unit.loops[id].header));
        if *origin == ValueOrigin::Counter {
            return Some(variable);
        }
        if !is_in_loop && (!self.construct.loops.is_empty() || matches!(origin, ValueOrigin::Entry(_))) {
            let is_threadprivate =
                |operand: &ArrayKey| self.nest.file.threadprivate.may_be_threadprivate(operand.symbol);
            return (!operands.iter().any(is_threadprivate)).then_some(variable);
        }
        if operands.is_empty() || operands.iter().any(|operand| self.is_changed(operand)) {
            return None;
        }
        if !is_in_loop {
            return Some(variable);
        }
        Some(*self.representatives.borrow_mut().entry((text, operands)).or_insert(variable))
    }

    /// Returns the conjuncts of an access's guard that come from tests inside the construct.
    pub(super) fn inner_tests<'c>(&'c self, guard: &'c Condition) -> impl Iterator<Item = &'c Condition> {
        let conjuncts = guard.conjuncts().iter();
        conjuncts
            .filter(|conjunct| **conjunct != Condition::True && !self.entry_condition.conjuncts().contains(conjunct))
    }

    /// Returns the conjuncts of a guard that are the same for all iterations. Each variable is replaced by its
    /// canonical variable from `representative`.
    pub(super) fn invariant_part(&self, guard: &Condition) -> Condition {
        let is_invariant = |variable: SymbolicVariable| {
            let value = self.nest.unit.value_info(variable);
            let is_own_counter = value.origin == ValueOrigin::Counter
                && value.scope.is_some_and(|id| self.construct.statements.contains(&self.nest.unit.loops[id].header));
            !is_own_counter && self.representative(variable).is_some()
        };
        let conjuncts =
            guard.conjuncts().iter().filter(|conjunct| !conjunct.any_variable(&mut |variable| !is_invariant(variable)));
        let replace = |variable| self.representative(variable).map(variable_term);
        Condition::all(conjuncts.filter_map(|conjunct| conjunct.substitute(&replace)).collect::<Vec<_>>())
    }
}
