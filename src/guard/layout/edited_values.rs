//! Finds the integer variables whose values may differ between the two versions.
//!
//! A subscript that looks stale may be right, because its index was adapted where it is computed: in an earlier
//! statement, a named constant, an index array or a caller. A variable counts as *edited* if the text of one of its
//! definitions or conditions changed, or if a definition reads an edited variable or the bounds of a changed array.
//! Variables that may share their storage define each other. The analysis
//! ignores the order of statements, and it identifies module variables and components by their names alone. It may
//! therefore find too many variables, which only turns an error into a warning.
//!
//! A variable is *opaque* if it may have been adapted without such an edit: it is read from a file, is computed from a
//! real number, is a counter, or comes from an unknown procedure. The sizes of the shifted arrays are never opaque,
//! because they are not indices.

use camfort_syntax::UnitKind;
use rustc_hash::{FxHashMap, FxHashSet};

use super::ChangedArrays;
use super::calls::{ProceduresByName, dummy_name};
use super::subscripts::LoopChange;
use crate::align::AlignedVersions;
use crate::snapshot::affine::names_in;
use crate::snapshot::{
    ArrayDeclaration, IntegerDefinition, LoopBounds, MentionKind, Snapshot, Target, UnitSnapshot, subscripts_text,
    unqualified_name,
};

/// A variable of the new program.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Variable<'s> {
    /// The unit that owns the variable, or an empty string if the variable is global.
    unit: &'s str,
    name: &'s str,
    /// Whether this stands only for the values that are assigned, as opposed to those that a caller passes.
    is_assigned: bool,
}

impl<'s> Variable<'s> {
    /// The arguments of all calls whose procedure is unknown.
    const UNKNOWN_DUMMY: Self = Variable { unit: "", name: "", is_assigned: false };

    fn assigned(unit: &'s UnitSnapshot, target: &'s Target) -> Option<Self> {
        let (unit, name) = match target {
            Target::Local(name) => (unit.name.as_str(), name),
            Target::Host(name) => (host_of(&unit.name), name),
            Target::Global(name) => ("", name),
            Target::Argument(..) | Target::Tested(_) => return None,
        };
        Some(Variable { unit, name, is_assigned: true })
    }

    fn is_among(&self, counters: &[&LoopBounds]) -> bool {
        counters.iter().any(|counter| *counter.variable == *self.name)
    }

    fn quoted_name(self) -> String {
        format!("'{}'", self.name.trim_start_matches('%'))
    }

    /// Returns the variables that the names in a text may denote in a unit.
    fn read_in(unit: &'s UnitSnapshot, text: &'s str) -> impl Iterator<Item = Self> {
        let parts = names_in(text).flat_map(|path| {
            let starts = [0].into_iter().chain(path.match_indices('%').map(|(start, _)| start));
            starts.map(|start| &path[start..]).map(|rest| {
                &rest[..rest.bytes().skip(1).position(|byte| byte == b'%').map_or(rest.len(), |end| end + 1)]
            })
        });
        let units = [unit.name.as_str(), host_of(&unit.name), ""];
        parts
            .filter(|name| !name.is_empty())
            .flat_map(move |name| units.map(|unit| Variable { unit, name, is_assigned: false }))
    }
}

/// Returns whether a variable gets its value from a statement, as opposed to a caller or a COMMON block.
fn is_computed(variable: &Variable<'_>) -> bool {
    variable.is_assigned && !variable.name.starts_with('$')
}

fn host_of(unit: &str) -> &str {
    unit.rsplit_once("::").map_or("", |(host, _)| host)
}

/// Returns whether a text converts a real number or a character to an integer.
fn converts_to_integer(text: &str) -> bool {
    names_in(text).any(|name| {
        matches!(name, "int" | "nint" | "floor" | "ceiling" | "ifix" | "idint" | "idnint" | "ichar" | "iachar")
    })
}

/// Returns the variables that one of their own definitions makes opaque.
fn opaque_sources<'s>(program: &'s Snapshot, calls: &ProceduresByName<'_, 's>) -> Vec<Variable<'s>> {
    let (mut sources, mut assigned_variables, mut unknown_arguments) = (Vec::new(), FxHashSet::default(), Vec::new());
    for unit in &program.units {
        for definition in &unit.definitions {
            assigned_variables.extend(Variable::assigned(unit, &definition.target));
            if definition.is_opaque || converts_to_integer(&definition.text) {
                sources.extend(defined_variable(unit, definition, calls).filter(|&own| own != Variable::UNKNOWN_DUMMY));
            }
            if let Target::Argument(procedure, _, Some(actual)) = &definition.target
                && calls.callee(unit, procedure).is_none()
            {
                let is_dummy = |variable: &Variable<'_>| unit.dummies.iter().any(|dummy| dummy == variable.name);
                unknown_arguments.extend(Variable::assigned(unit, actual).filter(|actual| !is_dummy(actual)));
            }
        }
    }
    sources.extend(unknown_arguments.into_iter().filter(|actual| !assigned_variables.contains(actual)));
    sources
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
    Some(Variable { unit: &callee.name, name: dummy_name(callee, position)?, is_assigned: false })
}

/// The variables whose values may have been adapted to a new layout.
#[derive(Default)]
pub(crate) struct EditedValues<'s> {
    variables: FxHashSet<Variable<'s>>,
    /// The variables with a definition that was replaced, and those that are computed from them.
    redefined_variables: FxHashSet<Variable<'s>>,
    opaque_variables: FxHashSet<Variable<'s>>,
    /// The unit and the name of each variable in an edited condition.
    tested_variables: FxHashSet<(&'s str, &'s str)>,
    /// The plain names of the arrays that were shifted or resized, each with whether it was resized.
    moved_arrays: FxHashMap<String, bool>,
}

impl<'s> EditedValues<'s> {
    pub(crate) fn new(
        versions: &AlignedVersions<'s>,
        changes: &ChangedArrays<'_>,
        calls: &ProceduresByName<'_, 's>,
    ) -> Self {
        let moved_arrays =
            changes.changed_arrays().filter(|(_, layout)| layout.shifts_indices() || layout.is_resized());
        let moved_arrays =
            moved_arrays.map(|(array, layout)| (unqualified_name(array).to_owned(), layout.is_resized()));
        let sizes = changes.sizes_of_shifted_arrays();
        let mut edits = EditedValues { moved_arrays: moved_arrays.collect(), ..EditedValues::default() };
        let (mut pending, mut replaced, mut dependents) = (Vec::new(), Vec::new(), FxHashMap::<_, Vec<_>>::default());
        let mut add_edge = |source, target| dependents.entry(source).or_default().push(target);
        for (unit, pairs) in versions.new.units.iter().zip(&versions.statements) {
            let target_of = |definition| defined_variable(unit, definition, calls);
            let old = pairs.iter().flat_map(|(old_unit, _)| &old_unit.definitions).collect::<FxHashSet<_>>();
            let new = FxHashSet::from_iter(&unit.definitions);
            for &definition in old.symmetric_difference(&new) {
                pending.extend(target_of(definition));
                if let Target::Tested(name) = &definition.target
                    && !sizes.contains(&**name)
                {
                    edits.tested_variables.insert((&unit.name, name));
                }
            }
            replaced.extend(old.difference(&new).filter_map(|definition| Variable::assigned(unit, &definition.target)));
            let old_dummies = pairs.as_ref().map_or(&unit.dummies, |(old_unit, _)| &old_unit.dummies);
            for (name, _) in unit.dummies.iter().zip(old_dummies).filter(|(new, old)| new != old) {
                pending.push(Variable { unit: &unit.name, name, is_assigned: false });
            }
            for definition in &unit.definitions {
                let Some(target) = target_of(definition) else { continue };
                pending.extend(edits.inquired_array(&definition.text).map(|_| target));
                Variable::read_in(unit, &definition.text).for_each(|source| add_edge(source, target));
                if let Target::Argument(_, _, Some(actual)) = &definition.target {
                    Variable::assigned(unit, actual)
                        .into_iter()
                        .for_each(|actual| add_edge(Variable { is_assigned: true, ..target }, actual));
                }
            }
            let indirect_procedures = unit.mentions.iter().filter(|mention| mention.kind == MentionKind::Procedure);
            for callee in indirect_procedures.filter_map(|mention| calls.callee(unit, &mention.name)) {
                for name in &callee.dummies {
                    add_edge(Variable::UNKNOWN_DUMMY, Variable { unit: &callee.name, name, is_assigned: false });
                }
            }
        }
        let closure = |mut pending: Vec<Variable<'s>>, is_followed: &dyn Fn(&Variable<'_>) -> bool| {
            let mut variables = FxHashSet::default();
            while let Some(variable) = pending.pop() {
                if variables.insert(variable) {
                    pending.push(Variable { is_assigned: false, ..variable });
                    pending
                        .extend(dependents.get(&variable).into_iter().flatten().filter(|target| is_followed(target)));
                }
            }
            variables
        };
        let is_index = |variable: &Variable<'_>| !sizes.contains(variable.name.trim_start_matches('%'));
        let opaque_sources = changes
            .changed_arrays()
            .any(|(_, layout)| layout.shifts_indices())
            .then(|| opaque_sources(versions.new, calls));
        EditedValues {
            variables: closure(pending, &|_| true),
            redefined_variables: closure(replaced, &is_computed),
            opaque_variables: closure(opaque_sources.into_iter().flatten().filter(is_index).collect(), &is_index),
            ..edits
        }
    }

    /// Describes an opaque value in the text of an index. The variables in `counters` do not count.
    pub(super) fn opaque_value(&self, unit: &UnitSnapshot, text: &str, counters: &[&LoopBounds]) -> Option<String> {
        let is_opaque =
            |variable: &Variable<'_>| self.opaque_variables.contains(variable) && !variable.is_among(counters);
        let variable = Variable::read_in(unit, text).find(is_opaque).map(Variable::quoted_name);
        variable.or_else(|| converts_to_integer(text).then(|| "a converted value".to_owned()))
    }

    /// Returns the name of an array whose changed bounds or size a text may ask for.
    fn inquired_array<'t>(&self, text: &'t str) -> Option<&'t str> {
        let has = |inquiry| names_in(text).any(|name| name == inquiry);
        let is_changed = |&is_resized: &bool| has("lbound") || has("ubound") || is_resized && has("size");
        names_in(text).find(|name| self.moved_arrays.get(unqualified_name(name)).is_some_and(is_changed))
    }

    /// Returns whether the definition of a variable was replaced that other files of a program may use.
    pub(crate) fn redefines_global(&self, program: &Snapshot) -> bool {
        let modules = program.units.iter().filter(|unit| unit.kind == UnitKind::Module);
        let modules: FxHashSet<&str> = modules.map(|unit| unit.name.as_str()).collect();
        self.redefined_variables.iter().any(|variable| variable.unit.is_empty() || modules.contains(variable.unit))
    }

    /// Returns a variable in the text of a bound whose definition was replaced.
    pub(crate) fn redefined_name<'t>(&self, unit: &'t UnitSnapshot, text: &'t str) -> Option<&'t str> {
        let variable = Variable::read_in(unit, text).find(|variable| self.redefined_variables.contains(variable));
        variable.map(|variable| variable.name.trim_start_matches('%'))
    }

    /// Returns whether the bounds of an array in a unit depend on a value that may have changed.
    pub(super) fn may_change_bounds(&self, unit: &UnitSnapshot, array: &ArrayDeclaration) -> bool {
        self.changed_value(unit, &subscripts_text(Some(&array.bounds)), &[], &LoopChange::default()).is_some()
    }

    /// Describes a value in the text of an index that may have changed. The variables in `counters` count only if
    /// a test of them was edited and their loop is not shifted. The tests in a shifted loop are compared.
    pub(super) fn changed_value(
        &self,
        unit: &UnitSnapshot,
        text: &str,
        counters: &[&LoopBounds],
        change: &LoopChange,
    ) -> Option<String> {
        let is_edited = |variable: &Variable<'_>| {
            self.variables.contains(variable) && !variable.is_among(counters)
                || self.tested_variables.contains(&(variable.unit, variable.name))
                    && !change.shift.contains_key(variable.name)
        };
        let variable = Variable::read_in(unit, text).find(is_edited).map(Variable::quoted_name);
        self.inquired_array(text).map(|array| format!("a bound of '{array}'")).or(variable)
    }
}
