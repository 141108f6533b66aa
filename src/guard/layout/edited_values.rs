//! Finds the integer variables whose values may differ between the two versions.
//!
//! A subscript that looks stale may be right, because its index was adapted where it is computed: in an earlier
//! statement, a named constant, an index array or a caller. A variable counts as *edited* if the text of one of its
//! definitions or conditions changed, or if a definition reads an edited variable or the bounds of a changed array.
//! Variables that may share their storage define each other. The analysis ignores the order of statements, and it
//! identifies module variables and components by their names alone. It may therefore find too many variables, which
//! only leaves a use for review. A repair that shifts a subscript must pass [`crate::influence`] too.

use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::identity::UnitPath;
use camfort_syntax::UnitKind;
use rustc_hash::{FxHashMap, FxHashSet};

use super::ChangedArrays;
use super::calls::ProceduresByName;
use super::subscripts::LoopChange;
use crate::align::AlignedVersions;
use crate::message::{Message, message, quoted};
use crate::snapshot::affine::names_in_list;
use crate::snapshot::designators::{PartName, last_name, parts};
use crate::snapshot::{ArrayDeclaration, IntegerDefinition, LoopBounds, Snapshot, Target, UnitSnapshot};

/// The scope of a name.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Namespace<'s> {
    Unit(&'s UnitPath),
    Global,
    /// The name of a block stands for the storage of all its members.
    CommonBlocks,
}

impl<'s> Namespace<'s> {
    fn around(unit: &'s UnitSnapshot) -> Self {
        unit.path.host().map_or(Namespace::Global, Namespace::Unit)
    }
}

/// A variable of the new program.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Variable<'s> {
    namespace: Namespace<'s>,
    name: PartName<&'s str>,
    /// Whether this stands only for the values that are assigned, as opposed to those that a caller passes.
    is_assigned: bool,
}

impl<'s> Variable<'s> {
    /// The arguments of all calls whose procedure is unknown.
    const UNKNOWN_DUMMY: Self =
        Variable { namespace: Namespace::Global, name: PartName::Plain(""), is_assigned: false };

    /// Returns a variable of a unit, with the values that a caller passes.
    fn local(unit: &'s UnitSnapshot, name: &'s str) -> Self {
        Variable { namespace: Namespace::Unit(&unit.path), name: PartName::Plain(name), is_assigned: false }
    }

    fn assigned(unit: &'s UnitSnapshot, target: &'s Target) -> Option<Self> {
        let (namespace, name) = match target {
            Target::Local(name) => (Namespace::Unit(&unit.path), PartName::Plain(&**name)),
            Target::Host(name) => (Namespace::around(unit), PartName::Plain(&**name)),
            Target::CommonBlock(name, _) => (Namespace::CommonBlocks, PartName::Plain(&**name)),
            Target::Global(name) => (Namespace::Global, PartName::Plain(&**name)),
            Target::Component(name) => (Namespace::Global, PartName::Component(&**name)),
            Target::Argument(..) | Target::Tested(_) => return None,
        };
        Some(Variable { namespace, name, is_assigned: true })
    }

    fn is_among(&self, counters: &[&LoopBounds]) -> bool {
        counters.iter().any(|counter| self.name == PartName::Plain(&*counter.variable))
    }

    fn quoted_name(self) -> Message {
        quoted(self.name.text())
    }

    /// Returns the variables that some names may denote in a unit: its own, those of its host, and global ones.
    fn read_in(unit: &'s UnitSnapshot, names: &[&'s str]) -> impl Iterator<Item = Self> {
        let namespaces = [Namespace::Unit(&unit.path), Namespace::around(unit), Namespace::Global];
        let parts = names.iter().copied().flat_map(parts);
        parts.flat_map(move |name| namespaces.map(|namespace| Variable { namespace, name, is_assigned: false }))
    }
}

/// For each variable, the variables whose definitions read it.
#[derive(Default)]
struct Dependents<'s>(FxHashMap<Variable<'s>, Vec<Variable<'s>>>);

impl<'s> Dependents<'s> {
    fn add(&mut self, source: Variable<'s>, target: Variable<'s>) {
        self.0.entry(source).or_default().push(target);
    }

    /// Adds a definition in a unit that computes its target from some names.
    fn add_definition(
        &mut self,
        unit: &'s UnitSnapshot,
        definition: &'s IntegerDefinition,
        names: &[&'s str],
        target: Variable<'s>,
    ) {
        Variable::read_in(unit, names).for_each(|source| self.add(source, target));
        // An assignment to a dummy argument defines the actual argument, and a block defines its members.
        if let Target::Argument(_, _, Some(alias)) | Target::CommonBlock(_, alias) = &definition.target
            && let Some(alias) = Variable::assigned(unit, alias)
        {
            self.add(Variable { is_assigned: true, ..target }, alias);
        }
    }

    /// Adds the dummy arguments of the procedures that a unit passes on or renames. Any unknown call may define them.
    fn add_indirect_calls(&mut self, unit: &UnitSnapshot, calls: &ProceduresByName<'_, 's>) {
        for callee in unit.indirect_callees().filter_map(|procedure| calls.callee(unit, procedure)) {
            for name in &callee.dummies {
                self.add(Variable::UNKNOWN_DUMMY, Variable::local(callee, name));
            }
        }
    }

    /// Returns some variables with all that depend on them, as far as `is_included` accepts the dependent ones.
    fn reachable_from(
        &self,
        mut pending: Vec<Variable<'s>>,
        is_included: &dyn Fn(&Variable<'_>) -> bool,
    ) -> FxHashSet<Variable<'s>> {
        let mut variables = FxHashSet::default();
        while let Some(variable) = pending.pop() {
            let is_new = variables.insert(variable);
            if is_new {
                // An assigned value is one of the values that a read of the variable may get.
                pending.push(Variable { is_assigned: false, ..variable });
                pending.extend(self.0.get(&variable).into_iter().flatten().filter(|target| is_included(target)));
            }
        }
        variables
    }
}

/// Returns whether a variable gets its value from a statement, as opposed to a caller or a COMMON block.
fn is_computed(variable: &Variable<'_>) -> bool {
    variable.is_assigned && variable.namespace != Namespace::CommonBlocks
}

/// Returns the variable or the dummy argument that a definition in a unit gives a value.
fn defined_variable<'s>(
    unit: &'s UnitSnapshot,
    definition: &'s IntegerDefinition,
    calls: &ProceduresByName<'_, 's>,
) -> Option<Variable<'s>> {
    let Target::Argument(procedure, position, _) = &definition.target else {
        return Variable::assigned(unit, &definition.target);
    };
    let Some(callee) = calls.callee(unit, procedure) else { return Some(Variable::UNKNOWN_DUMMY) };
    Some(Variable::local(callee, callee.dummy_at(position)?))
}

/// A definition in a form that stays the same if a callee is renamed, or gains an argument.
#[derive(PartialEq, Eq, Hash)]
struct DefinitionKey<'s> {
    defined: Defined<'s>,
    text: &'s str,
    is_opaque: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Defined<'s> {
    /// A dummy argument of a known procedure, which has its current name here. The name is plain, because another file
    /// may supply the procedure now.
    Dummy {
        procedure: &'s str,
        name: &'s str,
    },
    Other(&'s Target),
}

impl<'s> DefinitionKey<'s> {
    fn new(
        side: Side,
        unit: &UnitSnapshot,
        definition: &'s IntegerDefinition,
        versions: &'s AlignedVersions<'s>,
        calls: &ProceduresByName<'_, 's>,
    ) -> Self {
        let mut defined = Defined::Other(&definition.target);
        if let Target::Argument(procedure, position, _) = &definition.target
            && let Some(callee) = calls.callee_in(side, unit, procedure)
            && let Some(name) = callee.dummy_at(position)
        {
            let procedure = if side == Old { versions.renamings.current_unit(&callee.path) } else { &callee.path };
            defined = Defined::Dummy { procedure: procedure.name(), name };
        }
        DefinitionKey { defined, text: &definition.text, is_opaque: definition.is_opaque }
    }

    fn assigned_variable(&self, unit: &'s UnitSnapshot) -> Option<Variable<'s>> {
        let Defined::Other(target) = self.defined else { return None };
        Variable::assigned(unit, target)
    }
}

/// Returns the definitions of a unit that may have been edited. A constant that both versions have in some module may
/// only have moved.
fn definition_keys<'s>(
    side: Side,
    unit: &'s UnitSnapshot,
    kept_in_modules: &FxHashSet<&IntegerDefinition>,
    versions: &'s AlignedVersions<'s>,
    calls: &ProceduresByName<'_, 's>,
) -> FxHashSet<DefinitionKey<'s>> {
    let is_kept =
        |definition: &IntegerDefinition| unit.kind == UnitKind::Module && kept_in_modules.contains(definition);
    let definitions = unit.definitions.iter().filter(|definition| !is_kept(definition));
    definitions.map(|definition| DefinitionKey::new(side, unit, definition, versions, calls)).collect()
}

/// Returns the definitions in the specification parts of modules, for the names that have only one.
fn module_definitions(program: &Snapshot) -> FxHashSet<&IntegerDefinition> {
    let mut by_target: FxHashMap<&Target, FxHashSet<&IntegerDefinition>> = FxHashMap::default();
    for definition in program.modules().flat_map(|module| &module.definitions) {
        by_target.entry(&definition.target).or_default().insert(definition);
    }
    by_target.into_values().filter(|definitions| definitions.len() == 1).flatten().collect()
}

/// Returns the dummy arguments that have changed places. After `subroutine s(i, j)` has become `subroutine s(j, i)`,
/// the callers that are not known may pass other values.
fn reordered_dummies<'s>([old, new]: [&'s UnitSnapshot; 2]) -> impl Iterator<Item = Variable<'s>> {
    let old_names = old.dummies.iter().filter(|name| new.has_dummy(name));
    let new_names = new.dummies.iter().filter(|name| old.has_dummy(name));
    let moved_names = new_names.zip(old_names).filter(|(new_name, old_name)| new_name != old_name);
    moved_names.map(|(name, _)| Variable::local(new, name))
}

/// The variables whose values may have been adapted to a new layout.
#[derive(Default)]
pub(crate) struct EditedValues<'s> {
    variables: FxHashSet<Variable<'s>>,
    /// The variables with a definition that was replaced, and those that are computed from them.
    redefined_variables: FxHashSet<Variable<'s>>,
    /// The variables in the edited conditions of each unit.
    tested_variables: FxHashSet<Variable<'s>>,
    /// The constants that each unit names and that have their old values, even if their definitions were edited.
    unchanged_constants: FxHashSet<Variable<'s>>,
    /// The plain names of the arrays that were shifted or resized, each with whether it was resized.
    moved_arrays: FxHashMap<String, bool>,
}

impl<'s> EditedValues<'s> {
    pub(crate) fn new(
        versions: &'s AlignedVersions<'s>,
        changes: &ChangedArrays<'_>,
        calls: &ProceduresByName<'_, 's>,
    ) -> Self {
        let moved_arrays =
            changes.changed_arrays().filter(|(_, layout)| layout.shifts_indices() || layout.is_resized());
        let moved_arrays = moved_arrays.map(|(array, layout)| (array.name().to_owned(), layout.is_resized()));
        let sizes = changes.sizes_of_shifted_arrays();
        let mut edits = EditedValues { moved_arrays: moved_arrays.collect(), ..EditedValues::default() };

        let kept_in_modules = &module_definitions(versions.old) & &module_definitions(versions.new);
        let keys = |side, unit| definition_keys(side, unit, &kept_in_modules, versions, calls);

        let mut edited = Vec::new();
        let mut replaced = Vec::new();
        let mut dependents = Dependents::default();
        for (unit, pairs) in versions.new.units.iter().zip(&versions.statements) {
            let old = pairs.as_ref().map(|(old_unit, _)| keys(Old, old_unit)).unwrap_or_default();
            let new = keys(New, unit);
            for &DefinitionKey { defined, .. } in old.symmetric_difference(&new) {
                match defined {
                    Defined::Dummy { procedure, name } => {
                        let callee = calls.callee(unit, procedure);
                        edited.extend(callee.map(|callee| Variable::local(callee, name)));
                    }
                    Defined::Other(Target::Argument(..)) => edited.push(Variable::UNKNOWN_DUMMY),
                    Defined::Other(Target::Tested(name)) if !sizes.contains(&**name) => {
                        edits.tested_variables.insert(Variable::local(unit, name));
                    }
                    Defined::Other(target) => edited.extend(Variable::assigned(unit, target)),
                }
            }
            replaced.extend(old.difference(&new).filter_map(|key| key.assigned_variable(unit)));
            if let Some((old_unit, _)) = pairs {
                edited.extend(reordered_dummies([old_unit, unit]));
                let constants = changes.constants.unchanged([old_unit, unit]);
                edits.unchanged_constants.extend(constants.map(|name| Variable::local(unit, name)));
            }

            for definition in &unit.definitions {
                let Some(target) = defined_variable(unit, definition, calls) else { continue };
                let names = edits.varying_names(unit, definition.names.iter().map(AsRef::as_ref));
                if edits.inquired_array(&names).is_some() {
                    edited.push(target);
                }
                dependents.add_definition(unit, definition, &names, target);
            }
            dependents.add_indirect_calls(unit, calls);
        }

        EditedValues {
            variables: dependents.reachable_from(edited, &|_| true),
            redefined_variables: dependents.reachable_from(replaced, &is_computed),
            ..edits
        }
    }

    /// Returns some names in a unit, without the constants that have their old values.
    fn varying_names<'t>(&self, unit: &UnitSnapshot, names: impl Iterator<Item = &'t str>) -> Vec<&'t str> {
        names.filter(|name| !self.unchanged_constants.contains(&Variable::local(unit, name))).collect()
    }

    /// Returns the name of an array whose changed bounds or size an expression with these names may query.
    fn inquired_array<'t>(&self, names: &[&'t str]) -> Option<&'t str> {
        let has = |inquiry| names.contains(&inquiry);
        let is_changed = |&is_resized: &bool| has("lbound") || has("ubound") || is_resized && has("size");
        names.iter().copied().find(|name| self.moved_arrays.get(last_name(name)).is_some_and(is_changed))
    }

    /// Returns whether the definition of a variable was replaced that other files of a program may use.
    pub(crate) fn redefines_global(&self, program: &Snapshot) -> bool {
        let modules: FxHashSet<&UnitPath> = program.modules().map(|unit| &unit.path).collect();
        self.redefined_variables.iter().any(|variable| match variable.namespace {
            Namespace::Unit(unit) => modules.contains(unit),
            Namespace::Global | Namespace::CommonBlocks => true,
        })
    }

    /// Returns a variable among the names in a bound whose definition was replaced.
    pub(crate) fn redefined_name<'t>(&self, unit: &'t UnitSnapshot, names: &[&'t str]) -> Option<&'t str> {
        let names = &self.varying_names(unit, names.iter().copied());
        let variable = Variable::read_in(unit, names).find(|variable| self.redefined_variables.contains(variable));
        variable.map(|variable| variable.name.text())
    }

    /// Returns whether the bounds of an array in a unit depend on a value that may have changed.
    pub(super) fn may_change_bounds(&self, unit: &UnitSnapshot, array: &ArrayDeclaration) -> bool {
        self.may_change(unit, &Vec::from_iter(names_in_list(&array.bounds)))
    }

    /// Returns whether one of some names in a unit may have another value.
    pub(super) fn may_change(&self, unit: &UnitSnapshot, names: &[&str]) -> bool {
        self.changed_value(unit, names, &[], &LoopChange::default()).is_some()
    }

    /// Describes a value among the names in an index that may have changed. The variables in `counters` count only if
    /// a test of them was edited and their loop is not shifted. The tests in a shifted loop are compared.
    pub(super) fn changed_value(
        &self,
        unit: &UnitSnapshot,
        names: &[&str],
        counters: &[&LoopBounds],
        change: &LoopChange,
    ) -> Option<Message> {
        let is_edited = |variable: &Variable<'_>| {
            self.variables.contains(variable) && !variable.is_among(counters)
                || self.tested_variables.contains(variable) && !change.shift.contains_key(variable.name.text())
        };
        let names = &self.varying_names(unit, names.iter().copied());
        let variable = Variable::read_in(unit, names).find(is_edited).map(Variable::quoted_name);
        self.inquired_array(names).map(|array| message!("a bound of ", quoted(&array))).or(variable)
    }
}
