//! Derives the extents of assumed-shape dummy arguments from all calls of their procedure.
//!
//! A caller's facts are needed for the dummy arguments that it passes on, so callers are solved before their callees.

use super::facts::{CallerFact, DataFacts, FactOrigin};
use super::procedures::DataProcedures;
use super::record::ActualSizes;
use super::size::{SizeOperand, SizeSum, replace_operands, solve_for};
use crate::program::effects::ProgramEffects;

/// Adds the extents of assumed-shape dummy arguments that hold in all calls of their procedure. `has_main` indicates
/// whether the project contains all callers of its public procedures.
pub(super) fn add_caller_facts(
    program: &DataProcedures<'_>,
    effects: &ProgramEffects,
    has_main: bool,
    facts: &mut DataFacts,
) {
    let graph = program.graph;
    let has_known_calls = |&node: &usize| {
        let (procedure, name) = (&program.nodes[node], graph.name(node));
        // A file contributes its procedures once for each of its configurations.
        let mut same_name_procedures = graph.procedures_named(name).iter().map(|&candidate| &program.nodes[candidate]);
        let mut calls = procedure.callers.iter();
        (has_main || procedure.data.is_private)
            && !procedure.callers.is_empty()
            && same_name_procedures
                .all(|candidate| candidate.path == procedure.path && candidate.data.line == procedure.data.line)
            && calls.all(|&(caller, call)| call.actuals.is_some() && graph.targets(caller, call.callee).name == name)
            && graph.callers(node).all(|caller| !graph.is_untimed(caller))
    };
    for node in graph.components().iter().rev().flatten().copied().filter(has_known_calls) {
        let caller_facts = CallerSolver { program, effects, facts }.procedure_facts(node);
        if !caller_facts.is_empty() {
            facts.caller_facts.insert(graph.name(node).to_owned(), caller_facts);
        }
    }
}

struct CallerSolver<'s, 'f> {
    program: &'s DataProcedures<'f>,
    effects: &'s ProgramEffects,
    facts: &'s DataFacts,
}

impl CallerSolver<'_, '_> {
    fn procedure_facts(&self, node: usize) -> Vec<CallerFact> {
        let procedure = &self.program.nodes[node];
        let calls: Vec<(usize, &ActualSizes)> =
            procedure.callers.iter().filter_map(|(caller, call)| Some((*caller, call.actuals.as_ref()?))).collect();
        let Some(&(caller, first)) = calls.first() else { return Vec::new() };
        let path = self.program.nodes[caller].path;
        let has_several_calls = calls
            .iter()
            .any(|&(other_caller, call)| call.line != first.line || self.program.nodes[other_caller].path != path);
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
                    let origin = FactOrigin::new(path, &first.line);
                    facts.push(CallerFact { dummy: dummy.clone(), dimension: Some(dimension), extent, origin });
                }
            }
        }
        // A constant argument may select the code for these extents, and so rule out the code for others.
        if facts.iter().any(|fact| fact.extent.as_constant().is_some()) {
            for scalar @ (dummy, value) in first.scalars.iter().filter(|(_, value)| value.as_constant().is_some()) {
                if calls.iter().all(|(_, call)| call.scalars.contains(scalar)) {
                    let origin = FactOrigin::new(path, &first.line);
                    facts.push(CallerFact { dummy: dummy.clone(), dimension: None, extent: value.clone(), origin });
                }
            }
        }
        facts
    }

    /// Replaces the array extents in a caller's size expression with their known values. Returns `None` if an extent is
    /// unknown, or if a module variable in the expression may change during the caller.
    fn resolve_extents(&self, caller: usize, sum: &SizeSum) -> Option<SizeSum> {
        let name = self.program.graph.name(caller);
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
                let caller_facts = self.facts.caller_facts(self.program.graph.name(caller));
                let extent =
                    &caller_facts.iter().find(|fact| fact.dummy == *dummy && fact.dimension == Some(dimension))?.extent;
                let changes = |operand: &SizeOperand| {
                    let SizeOperand::Local(name, _) = operand else { return false };
                    !self.effects.dummies.preserves_dummy(caller, name)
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
            let solution =
                scalars.find_map(|(dummy, value)| solve_for(operand, SizeOperand::Local(dummy.clone(), None), value));
            solution.or_else(|| match operand {
                SizeOperand::Variable(_) => Some(SizeSum::atom(operand.clone())),
                SizeOperand::Local(name, element @ Some(_)) => {
                    let (dummy, _) = call.vectors.iter().find(|(_, vector)| vector == name)?;
                    Some(SizeSum::atom(SizeOperand::Local(dummy.clone(), *element)))
                }
                SizeOperand::Local(_, None) | SizeOperand::Sibling(_) | SizeOperand::Extent(..) => None,
            })
        })
    }

    /// Rewrites a callee's size expression in terms of the actual arguments of a call.
    fn to_caller_terms(&self, caller: usize, call: &ActualSizes, sum: &SizeSum) -> Option<SizeSum> {
        let sum = replace_operands(sum, &mut |operand| match operand {
            SizeOperand::Local(dummy, None) => Some(call.scalars.iter().find(|(name, _)| name == dummy)?.1.clone()),
            SizeOperand::Local(dummy, element) => {
                let (_, vector) = call.vectors.iter().find(|(name, _)| name == dummy)?;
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
