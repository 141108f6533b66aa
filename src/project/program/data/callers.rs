//! Derives the extents of assumed-shape dummy arguments from all calls of their procedure.
//!
//! A caller's facts are needed for the dummy arguments that it passes on, so callers are solved before their callees.

use super::collect::{ActualSizes, ProcedureCalls};
use super::facts::{CallerFact, DataFacts};
use crate::program::definitions::size::{SizeOperand, SizeSum, replace_operands, solve_for};
use crate::program::effects::ProgramEffects;

/// Adds the extents of assumed-shape dummy arguments that hold in all calls of their procedure. `procedures` are the
/// nodes of the call graph. `has_main` indicates whether the project contains all callers of its public procedures.
pub(super) fn add_caller_facts(
    procedures: &[&ProcedureCalls],
    effects: &ProgramEffects,
    has_main: bool,
    facts: &mut DataFacts,
) {
    let graph = &effects.graph;
    // The calls of each procedure with their callers. A call whose sizes are unknown makes the list `None`.
    let mut calls = vec![Some(Vec::new()); procedures.len()];
    for (caller, procedure) in procedures.iter().enumerate() {
        for (callee, sizes) in &procedure.calls {
            let targets = graph.targets(caller, *callee);
            for &target in &targets.procedures {
                match (&mut calls[target], sizes) {
                    (Some(known), Some(sizes)) if targets.name == graph.name(target) => known.push((caller, sizes)),
                    (known, _) => *known = None,
                }
            }
        }
    }

    for &node in graph.components().iter().rev().flatten() {
        let Some(calls) = calls[node].as_deref().filter(|calls| !calls.is_empty()) else { continue };
        // A file contributes its procedures once for each of its configurations.
        let is_unique = graph
            .procedures_named(graph.name(node))
            .iter()
            .all(|&other| procedures[other].start == procedures[node].start);
        let has_all_calls =
            (has_main || procedures[node].is_private) && graph.callers(node).all(|caller| !graph.is_untimed(caller));
        if !is_unique || !has_all_calls {
            continue;
        }
        let caller_facts = CallerSolver { callee: node, effects, facts }.procedure_facts(calls);
        if !caller_facts.is_empty() {
            facts.caller_facts.insert(graph.name(node).to_owned(), caller_facts);
        }
    }
}

struct CallerSolver<'s> {
    callee: usize,
    effects: &'s ProgramEffects,
    facts: &'s DataFacts,
}

impl CallerSolver<'_> {
    /// Returns a dummy argument of the callee as an operand, or one of its elements.
    fn dummy(&self, name: &str, element: Option<i64>) -> SizeOperand {
        SizeOperand::Local(self.effects.graph.path(self.callee).entity(name).into(), element)
    }

    fn procedure_facts(&self, calls: &[(usize, &ActualSizes)]) -> Vec<CallerFact> {
        let (caller, first) = calls[0];
        let has_several_calls = calls.iter().any(|(_, call)| call.origin != first.origin);
        let mut facts = Vec::new();
        for (dummy, extents) in &first.arrays {
            for (dimension, sum) in extents.iter().enumerate() {
                let Some(extent) = sum.as_ref().and_then(|sum| self.to_callee_terms(caller, first, sum)) else {
                    continue;
                };
                let is_consistent = |&(caller, call): &(usize, &ActualSizes)| {
                    // An optional argument that is absent has no extents.
                    let Some((_, extents)) = call.arrays.iter().find(|(name, _)| name == dummy) else { return true };
                    let actual = extents.get(dimension).and_then(|sum| self.resolve_extents(caller, sum.as_ref()?));
                    actual.is_some() && actual == self.to_caller_terms(caller, call, &extent)
                };
                // A single call with its own array is as suspect as the callee. The preconditions of the callee are
                // checked at that call, which shows both.
                let is_passed_on =
                    sum.iter().flat_map(SizeSum::atoms).any(|operand| matches!(operand, SizeOperand::Extent(..)));
                let is_evidence = has_several_calls || is_passed_on || uses_elements(&extent);
                if is_evidence && calls.iter().all(is_consistent) {
                    let origin = first.origin.clone();
                    facts.push(CallerFact { dummy: dummy.clone(), dimension: Some(dimension), extent, origin });
                }
            }
        }
        // A constant argument may select the code for these extents, and so rule out the code for others.
        if facts.iter().any(|fact| fact.extent.as_constant().is_some()) {
            for scalar @ (dummy, value) in first.scalars.iter().filter(|(_, value)| value.as_constant().is_some()) {
                if calls.iter().all(|(_, call)| call.scalars.contains(scalar)) {
                    let origin = first.origin.clone();
                    facts.push(CallerFact { dummy: dummy.clone(), dimension: None, extent: value.clone(), origin });
                }
            }
        }
        facts
    }

    /// Replaces the array extents in a caller's size expression with their known values. Returns `None` if an extent is
    /// unknown, or if a module variable in the expression may change during the caller.
    fn resolve_extents(&self, caller: usize, sum: &SizeSum) -> Option<SizeSum> {
        let name = self.effects.graph.name(caller);
        let sum = replace_operands(sum, &mut |operand| match operand {
            SizeOperand::Extent(array, dimension) => self.extent(caller, array, *dimension),
            SizeOperand::Variable(_) | SizeOperand::Local(..) => Some(SizeSum::atom(operand.clone())),
            SizeOperand::Sibling(_) => None,
        })?;
        let is_fixed = |operand: &SizeOperand| {
            let SizeOperand::Variable(variable) = operand else { return true };
            self.effects.is_fixed_in(variable, name)
        };
        let is_valid = sum.atoms().all(is_fixed);
        is_valid.then_some(sum)
    }

    fn extent(&self, caller: usize, array: &SizeOperand, dimension: usize) -> Option<SizeSum> {
        match array {
            SizeOperand::Variable(name) => self.facts.extent(name, dimension),
            SizeOperand::Local(dummy, _) => {
                let caller_facts = self.facts.caller_facts(self.effects.graph.name(caller));
                let extent = &caller_facts
                    .iter()
                    .find(|fact| fact.dummy == dummy.root.name() && fact.dimension == Some(dimension))?
                    .extent;
                let changes = |operand: &SizeOperand| {
                    let SizeOperand::Local(path, _) = operand else { return false };
                    !self.effects.dummies.preserves_dummy(caller, path.root.name())
                };
                (!extent.atoms().any(changes)).then(|| extent.clone())
            }
            SizeOperand::Sibling(_) | SizeOperand::Extent(..) => None,
        }
    }

    /// Rewrites a caller's size expression in terms of the callee's dummy arguments and module variables.
    fn to_callee_terms(&self, caller: usize, call: &ActualSizes, sum: &SizeSum) -> Option<SizeSum> {
        replace_operands(&self.resolve_extents(caller, sum)?, &mut |operand| {
            let mut scalars = call.scalars.iter();
            let solution = scalars.find_map(|(dummy, value)| solve_for(operand, self.dummy(dummy, None), value));
            solution.or_else(|| match operand {
                SizeOperand::Variable(_) => Some(SizeSum::atom(operand.clone())),
                SizeOperand::Local(name, element @ Some(_)) => {
                    let (dummy, _) = call.vectors.iter().find(|(_, vector)| vector == name)?;
                    Some(SizeSum::atom(self.dummy(dummy, *element)))
                }
                SizeOperand::Local(_, None) | SizeOperand::Sibling(_) | SizeOperand::Extent(..) => None,
            })
        })
    }

    /// Rewrites a callee's size expression in terms of the actual arguments of a call.
    fn to_caller_terms(&self, caller: usize, call: &ActualSizes, sum: &SizeSum) -> Option<SizeSum> {
        let sum = replace_operands(sum, &mut |operand| match operand {
            SizeOperand::Local(dummy, None) => {
                Some(call.scalars.iter().find(|(name, _)| name == dummy.root.name())?.1.clone())
            }
            SizeOperand::Local(dummy, element) => {
                let (_, vector) = call.vectors.iter().find(|(name, _)| name == dummy.root.name())?;
                Some(SizeSum::atom(SizeOperand::Local(vector.clone(), *element)))
            }
            SizeOperand::Variable(_) | SizeOperand::Sibling(_) | SizeOperand::Extent(..) => {
                Some(SizeSum::atom(operand.clone()))
            }
        })?;
        self.resolve_extents(caller, &sum)
    }
}

/// Returns whether a size expression contains an array element. A precondition about array elements is not checked at
/// calls.
fn uses_elements(sum: &SizeSum) -> bool {
    sum.atoms().any(|operand| matches!(operand, SizeOperand::Local(_, Some(_))))
}
