//! Decides whether a procedure may change an actual argument.

use super::graph::OrderedCallGraph;
use super::record::{CalleeForm, PassedArgument};
use crate::intrinsics::{self, LibraryProcedure, library_procedure};

/// The effects of the procedures of the program on their dummy arguments.
pub struct DummyEffects<'g, 'f> {
    graph: &'g OrderedCallGraph<'f>,
    /// For each procedure and each of its dummy arguments, whether the value may change.
    changed: Vec<Vec<bool>>,
}

impl<'g, 'f> DummyEffects<'g, 'f> {
    /// Propagates changes from callees to their callers until nothing changes.
    pub fn new(graph: &'g OrderedCallGraph<'f>) -> Self {
        let dummies = |node: usize| graph.nodes[node].data.dummies.iter().flatten();
        let changed = (0..graph.nodes.len()).map(|node| dummies(node).map(|it| it.is_changed).collect()).collect();
        let mut effects = DummyEffects { graph, changed };
        let mut pending: Vec<usize> = (0..graph.nodes.len()).collect();
        while let Some(node) = pending.pop() {
            let mut has_grown = false;
            for (index, dummy) in dummies(node).enumerate() {
                if !effects.changed[node][index] && dummy.passed.iter().any(|it| effects.may_change_value(it)) {
                    effects.changed[node][index] = true;
                    has_grown = true;
                }
            }
            if has_grown {
                pending.extend(graph.nodes[node].callers.iter().map(|(caller, _)| caller));
            }
        }
        effects
    }

    /// Returns whether a procedure leaves a dummy argument unchanged.
    pub fn keeps_dummy(&self, procedure: usize, name: &str) -> bool {
        let index = self.graph.nodes[procedure].data.dummies.iter().flatten().position(|dummy| dummy.name == name);
        index.is_some_and(|index| !self.changed[procedure][index])
    }

    /// Returns whether a call may change the value of an integer argument.
    pub fn may_change_value(&self, argument: &PassedArgument) -> bool {
        let is_changed = |node: usize, index: usize| {
            let procedure = self.graph.nodes[node].data;
            // A call by a generic name or a binding has an explicit interface, so the types agree.
            let has_other_type = procedure.dummies.as_ref().is_some_and(|dummies| dummies[index].has_other_type);
            self.changed[node][index] && !(has_other_type && procedure.name != argument.callee)
        };
        self.any_dummy(argument, &is_changed, &|name| library_changes(name, argument))
    }

    /// Returns whether a call may change the bounds of an array argument.
    pub fn may_reshape(&self, argument: &PassedArgument) -> bool {
        let is_reshaped = |node: usize, index: usize| {
            self.graph.nodes[node].data.dummies.as_ref().is_none_or(|dummies| dummies[index].is_reshaped)
        };
        self.any_dummy(argument, &is_reshaped, &|name| library_procedure(name).is_none())
    }

    /// Returns whether a procedure outside the project may change the components of a structure argument.
    pub fn may_overwrite(&self, argument: &PassedArgument) -> bool {
        self.any_dummy(argument, &|_, _| false, &|name| library_changes(name, argument))
    }

    /// Tests each dummy argument that an actual argument may be associated with, and each callee that is not part of
    /// the project.
    fn any_dummy(
        &self,
        argument: &PassedArgument,
        test: &dyn Fn(usize, usize) -> bool,
        test_missing: &dyn Fn(&str) -> bool,
    ) -> bool {
        let targets = self.graph.targets(&argument.callee).filter(|_| argument.form != CalleeForm::Indirect);
        let Some(targets) = targets else { return true };
        let may_be_procedure = |name: &str| match argument.form {
            CalleeForm::ArrayOrFunction => library_procedure(name).is_some(),
            CalleeForm::Direct | CalleeForm::Bound | CalleeForm::Indirect => true,
        };
        if targets.missing.iter().any(|name| may_be_procedure(name) && test_missing(name)) {
            return true;
        }
        targets.procedures.iter().any(|&node| {
            let Some(dummies) = &self.graph.nodes[node].data.dummies else { return true };
            // The object of a binding takes the place of one dummy argument, unless the binding has NOPASS.
            let objects = usize::from(argument.form != CalleeForm::Direct);
            let last = argument.position + objects;
            let required = dummies.iter().filter(|dummy| !dummy.is_optional).count();
            let is_specific = self.graph.nodes[node].data.name != argument.callee;
            if is_specific && (required > argument.count + objects || dummies.len() < argument.count) {
                return false;
            }
            dummies.iter().enumerate().any(|(index, dummy)| {
                let is_associated = match &argument.keyword {
                    Some(keyword) => *keyword == dummy.name,
                    None => (argument.position..=last).contains(&index),
                };
                is_associated && test(node, index)
            })
        })
    }
}

/// Returns whether a procedure that is not part of the project may change an argument.
fn library_changes(name: &str, argument: &PassedArgument) -> bool {
    match library_procedure(name) {
        Some(LibraryProcedure::Changes(positions)) => match argument.keyword {
            Some(_) => !positions.is_empty(),
            None => positions.contains(&argument.position),
        },
        Some(LibraryProcedure::ChangesArguments) => true,
        None => intrinsics::function(name).is_none() || intrinsics::subroutine(name).is_some(),
    }
}
