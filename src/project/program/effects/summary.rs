//! The *solve* phase: the module variables that each procedure may change.

use camfort_semantics::procedures::FileProcedures;
use camfort_source::dependencies::{FactDigests, FactKey, FactKind};
use fixedbitset::FixedBitSet;
use rustc_hash::FxHashMap;

use super::arguments::{DummyEffects, LinkedArgument};
use super::record::{DirectEffects, FileEffects, VariableExposure};
use crate::program::calls::{CallForm, CallResolution, CallSite, qualified_name};
use crate::program::graph::{CallGraph, CallTargets};
use crate::program::scan::{CalleeForm, CalleeName};
use crate::workspace::digest;

/// A module variable whose changes are tracked. Variables of the same name in modules of the same name count as one.
#[derive(Clone, Copy, Debug)]
struct TrackedModuleVariable {
    /// The variable's index in the bit sets of variables.
    index: usize,
    exposure: VariableExposure,
    is_integer: bool,
}

/// The effects of the procedures of one strongly connected component of the call graph, with those of all their
/// callees.
#[derive(Debug, Default)]
struct ComponentChanges {
    variables: FixedBitSet,
    /// Whether the procedures may call code outside the project.
    leaves_project: bool,
}

/// The side effects of the procedures of a program. With the default value, every call may change anything.
#[derive(Debug, Default)]
pub struct ProgramEffects {
    pub(in crate::program) graph: CallGraph,
    pub(in crate::program) dummies: DummyEffects,
    variables: FxHashMap<String, TrackedModuleVariable>,
    components: Vec<ComponentChanges>,
    /// The index in `components` of each procedure.
    component_of: Vec<usize>,
    /// The variables that may change at any time.
    untimed_variables: FixedBitSet,
}

impl ProgramEffects {
    /// Combines the effects of all files, which must be in the same order as in the graph.
    pub(in crate::program) fn solve(graph: CallGraph, files: &[&FileEffects]) -> Self {
        let direct_effects: Vec<&DirectEffects> = files.iter().flat_map(|file| &file.procedures).collect();
        let dummies = DummyEffects::solve(&graph, &direct_effects);
        let mut effects =
            ProgramEffects { graph, dummies, component_of: vec![0; direct_effects.len()], ..Self::default() };
        let mut by_name: FxHashMap<&str, Vec<&str>> = FxHashMap::default();
        for declaration in files.iter().flat_map(|file| &file.variables) {
            let (index, exposure, is_integer) = (effects.variables.len(), declaration.exposure, declaration.is_integer);
            let variable = effects.variables.entry(declaration.name.clone()).or_insert_with_key(|name| {
                let start = name.rfind(':').map_or(0, |position| position + 1);
                by_name.entry(&declaration.name[start..]).or_default().push(&declaration.name);
                TrackedModuleVariable { index, exposure, is_integer }
            });
            variable.exposure = variable.exposure.max(exposure);
            variable.is_integer &= is_integer;
        }
        for (index, members) in effects.graph.components().iter().enumerate() {
            members.iter().for_each(|&node| effects.component_of[node] = index);
            let mut changes = ComponentChanges::default();
            for &node in members {
                effects.add_direct_changes(node, direct_effects[node], &by_name, &mut changes);
                // The component itself is not in the list yet.
                let components = effects.graph.callees(node).map(|callee| effects.component_of[callee]);
                for callee in components.filter_map(|component| effects.components.get(component)) {
                    changes.variables.union_with(&callee.variables);
                    changes.leaves_project |= callee.leaves_project;
                }
            }
            effects.components.push(changes);
        }
        for &node in effects.graph.untimed_procedures() {
            effects.untimed_variables.union_with(&effects.components[effects.component_of[node]].variables);
        }
        effects
    }

    /// Adds the changes that a procedure makes directly. `by_name` maps each unqualified name to the module variables
    /// with that name.
    fn add_direct_changes(
        &self,
        node: usize,
        direct_effects: &DirectEffects,
        by_name: &FxHashMap<&str, Vec<&str>>,
        changes: &mut ComponentChanges,
    ) {
        changes.leaves_project |= self.graph.leaves_project(node);
        for change in &direct_effects.changes {
            let argument = change.passed_as.as_ref().map(|argument| LinkedArgument::new(&self.graph, node, argument));
            let names = self.graph.resolve_aliases(&change.variable).into_iter();
            let candidates = names.filter_map(|name| by_name.get(name)).flatten().copied();
            for variable in candidates.chain([change.variable.as_str()]).filter_map(|name| self.variables.get(name)) {
                if argument.is_none_or(|argument| self.dummies.may_change(argument, variable.is_integer)) {
                    changes.variables.grow_and_insert(variable.index);
                }
            }
        }
    }

    /// Adds a hash of the effects of each procedure, and of the ways in which each variable may change without a call.
    pub(in crate::program) fn add_digests(&self, digests: &mut FactDigests) {
        let is_open = self.graph.untimed_procedures().iter().any(|&node| self.leaves_project(node));
        let mut names = vec![0; self.variables.len()];
        for (name, &TrackedModuleVariable { index, exposure, .. }) in &self.variables {
            names[index] = digest(name);
            let fact = (exposure, self.untimed_variables.contains(index), is_open);
            digests.add(FactKey::new(FactKind::Variable, name), &fact);
        }
        let digest_changes = |changes: &ComponentChanges| {
            changes.variables.difference(&self.untimed_variables).map(|index| names[index]).fold(0, u128::wrapping_add)
        };
        let change_digests: Vec<u128> = self.components.iter().map(digest_changes).collect();
        let digest_effects = |node: usize| {
            digest(&(change_digests[self.component_of[node]], self.leaves_project(node), self.dummies.digest(node)))
        };
        self.graph.add_digests(digests, &digest_effects);
    }

    /// Returns whether a procedure or one of its callees may call code outside the project.
    pub(in crate::program) fn leaves_project(&self, procedure: usize) -> bool {
        self.components[self.component_of[procedure]].leaves_project
    }

    /// Returns whether any of `procedures` may change a variable. If `is_open` is set, procedures outside the project
    /// count too.
    fn may_change(&self, variable: &str, procedures: &[usize], is_open: bool) -> bool {
        FactKey::new(FactKind::Variable, variable).record();
        let Some(&TrackedModuleVariable { index, exposure, .. }) = self.variables.get(variable) else { return true };
        let is_exposed = match exposure {
            VariableExposure::Module => false,
            VariableExposure::Public => is_open || procedures.iter().any(|&node| self.leaves_project(node)),
            VariableExposure::Aliased => true,
        };
        is_exposed
            || self.untimed_variables.contains(index)
            || procedures.iter().any(|&node| self.components[self.component_of[node]].variables.contains(index))
    }

    /// Returns whether the variable `module::name` keeps its value during every call of every procedure named
    /// `procedure`.
    pub fn is_fixed_in(&self, variable: &str, procedure: &str) -> bool {
        let procedures = self.graph.procedures_named(procedure);
        !procedures.is_empty() && !self.may_change(variable, procedures, false)
    }

    /// Returns whether an implicit call, such as that of a final procedure, may change the variable `module::name`.
    /// Returns `true` if `variable` is not a tracked module variable.
    pub fn may_change_implicitly(&self, variable: &str) -> bool {
        self.may_change(variable, self.graph.untimed_procedures(), false)
    }

    /// Returns the side effects of a call. `procedures` are the procedures of the file that contains the call.
    pub fn call_changes(&self, procedures: &FileProcedures<'_>, site: &CallSite<'_>) -> CallChanges<'_> {
        let names = site.candidates().into_iter().map(|location| Some(qualified_name(procedures, location?)));
        let resolved: Option<Vec<String>> = names.collect();
        let is_complete = resolved.is_some() || matches!(site.resolution, CallResolution::Library(_));
        let form = match site.form {
            CallForm::Bound => CalleeForm::Bound,
            CallForm::Indirect if resolved.is_none() => CalleeForm::Indirect,
            CallForm::Indirect
            | CallForm::Direct
            | CallForm::Generic
            | CallForm::Operation
            | CallForm::Assignment
            | CallForm::Undeclared => CalleeForm::Direct,
        };
        let callee = CalleeName { name: site.name.to_owned(), form, resolved: resolved.unwrap_or_default() };
        let targets = self.graph.find_targets(&callee);
        CallChanges { effects: self, may_leave_project: !is_complete || targets.leaves_project(), targets }
    }
}

/// The changes that one call may make.
#[derive(Debug)]
pub struct CallChanges<'p> {
    effects: &'p ProgramEffects,
    targets: CallTargets,
    /// Whether the call may invoke a procedure outside the project.
    may_leave_project: bool,
}

impl CallChanges<'_> {
    /// Returns whether the call may change the variable `module::name`, other than as an argument. Returns `true` if
    /// `variable` is not a tracked module variable.
    pub fn may_change(&self, variable: &str) -> bool {
        self.effects.may_change(variable, &self.targets.procedures, self.may_leave_project)
    }

    /// Returns whether the call may change one of its arguments, which is given by its index in `site`.
    pub fn may_change_argument(&self, site: &CallSite<'_>, position: usize) -> bool {
        let argument = &site.arguments[position];
        let argument_count = site.arguments.iter().filter(|argument| !argument.is_object).count();
        let linked_argument =
            LinkedArgument { targets: &self.targets, position, keyword: argument.keyword, argument_count };
        self.may_leave_project || argument.is_object || self.effects.dummies.may_change(linked_argument, false)
    }
}
