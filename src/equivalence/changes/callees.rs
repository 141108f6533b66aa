//! Describes the overloads of calls so that they can be compared between the versions.
//!
//! A procedure is known by its path in the old version, so renaming it changes nothing.

use std::collections::BTreeSet;
use std::hash::Hash;

use camfort_interpreter::program::{Entity, File, ProgramUnit};
use camfort_project::program::calls::{Overload, call_site, operator_overloads};
use camfort_project::workspace::Side::New;
use camfort_semantics::identity::UnitPath;
use camfort_semantics::names::{OperatorName, SpecificName, SpecificProcedure, SymbolType, TypedEntity};
use camfort_syntax::{Expression, Reference};

use super::normaliser::Normaliser;

/// The procedures that one [`Overload`] may invoke.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct Callee {
    /// The procedure, or that of the declared type, unless the binding is deferred.
    declared: Option<String>,
    /// The procedures of the extended types. New procedures are omitted, because the facts about each type show
    /// whether an old type has gained one.
    pub(crate) overriders: BTreeSet<String>,
    /// The position of the dummy argument that receives the object.
    passed_object: Option<usize>,
    /// For a procedure of a generic interface, the properties that decide whether a call selects it.
    signature: Option<Signature>,
}

/// The properties that choose among the procedures for the same types, or that let an intrinsic operation take over.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
struct Signature {
    /// The size in bytes and the rank of each dummy argument that the call passes.
    dummies: Vec<(Option<i64>, Option<u8>)>,
    is_elemental: bool,
}

impl Callee {
    /// Returns whether the call is that of a binding with a passed object, whose procedure has none of these paths.
    pub(crate) fn is_method_other_than(&self, mut paths: impl Iterator<Item = String>) -> bool {
        self.passed_object.is_some() && paths.all(|path| Some(&path) != self.declared.as_ref())
    }

    /// Returns whether any procedure is known, so that the name of the binding does not matter.
    pub(super) fn is_resolved(&self) -> bool {
        self.declared.is_some() || !self.overriders.is_empty()
    }
}

impl Normaliser<'_, '_> {
    /// Returns the old path of the procedure that a name denotes in a unit.
    pub(super) fn procedure_named(&self, unit: ProgramUnit<'_>, name: &str) -> String {
        let procedure = unit.file.names.procedure_in_scope(&unit.file.tree, unit.scope(), name);
        procedure.map_or_else(|| name.to_owned(), |procedure| self.old_path(path_of(unit.file, &procedure)))
    }

    /// Describes the overloads that a reference to a generic name or a binding may select.
    pub(crate) fn callees(&self, reference: &Reference) -> BTreeSet<Callee> {
        let Some(site) = call_site(self.context(), reference) else { return BTreeSet::new() };
        self.describe(site.overloads, site.arguments.len())
    }

    /// Describes all procedures of a generic name, with the signatures of their first `argument_count` arguments.
    pub(super) fn generic_callees(&self, name: &str, argument_count: usize) -> BTreeSet<Callee> {
        self.describe(self.generic_overloads(name), argument_count)
    }

    pub(super) fn generic_overloads(&self, name: &str) -> impl Iterator<Item = Overload<'_>> {
        let File { tree, names, .. } = self.file;
        names.specifics(tree, names.scope_of(self.id), name).procedures.into_iter().map(Overload::from)
    }

    /// Describes the specific bindings that a name denotes for an object.
    pub(super) fn bound_callees(&self, object: SymbolType, name: &str) -> BTreeSet<Callee> {
        self.describe(self.file.names.specific_bindings(object, name).into_iter().map(Overload::from), 0)
    }

    /// Describes an operator that may not be intrinsic, with the procedures that it may call for some operands.
    pub(super) fn defined_operator(&self, operator: OperatorName, operands: &[Option<&Expression>]) -> impl Hash {
        let overloads = operator_overloads(self.context(), operator, operands);
        (operator.spellings(&self.file.tree.names), self.describe(overloads, operands.len()))
    }

    /// Returns whether an operation on intrinsic types may be a defined one, as `matrix*vector` is.
    pub(super) fn may_be_defined_for_ranks(&self, operator: OperatorName, operands: &[Option<&Expression>]) -> bool {
        if operands.iter().flatten().any(|operand| self.context().is_scalar(operand)) {
            return false;
        }
        let is_intrinsic_array =
            |dummy: &TypedEntity| dummy.shape.is_some() && dummy.type_.and_then(SymbolType::intrinsic).is_some();
        let overloads = operator_overloads(self.context(), operator, operands);
        let mut interfaces = overloads.iter().filter_map(Overload::interface);
        interfaces.any(|interface| interface.dummies.iter().all(is_intrinsic_array))
    }

    /// Describes the overloads of a call with some number of arguments.
    pub(super) fn describe<'o>(
        &self,
        overloads: impl IntoIterator<Item = Overload<'o>>,
        argument_count: usize,
    ) -> BTreeSet<Callee> {
        overloads.into_iter().map(|overload| self.callee(&overload, argument_count)).collect()
    }

    fn callee(&self, overload: &Overload<'_>, argument_count: usize) -> Callee {
        let mut paths = overload.procedures.iter().map(|procedure| Some(path_of(self.file, procedure.as_ref()?)));
        let declared = if overload.is_deferred { None } else { paths.next().flatten() };
        let added = self.meanings.pair.surroundings.correspondence.unpaired(New);
        let overriders = paths.flatten().filter(|path| added.iter().all(|new| new.path != *path));
        Callee {
            declared: declared.map(|path| self.old_path(path)),
            overriders: overriders.map(|path| self.old_path(path)).collect(),
            passed_object: overload.object_position(),
            signature: signature(overload, argument_count),
        }
    }

    /// Prints the old path of a procedure. The text enters the fingerprints in baselines.
    fn old_path(&self, path: UnitPath) -> String {
        self.meanings.pair.surroundings.old_path(self.meanings.side, path).to_string()
    }
}

/// Returns the path of a specific procedure in the version of a file.
fn path_of(file: &File, procedure: &SpecificProcedure<'_>) -> UnitPath {
    match procedure.name {
        SpecificName::Symbol(id) if procedure.interface.is_some_and(|interface| interface.is_external) => {
            UnitPath::top_level(Entity { file, id }.name())
        }
        SpecificName::Symbol(id) => {
            let entity = Entity { file, id }.identity();
            entity.unit().map_or_else(|| UnitPath::top_level(entity.name()), |host| host.child(entity.name()))
        }
        SpecificName::InModule(origin) => UnitPath::top_level(origin.module).child(origin.name),
        SpecificName::External(name) => UnitPath::top_level(name),
    }
}

fn signature(overload: &Overload<'_>, argument_count: usize) -> Option<Signature> {
    if overload.passed_object.is_some() {
        return None;
    }
    let interface = overload.interface()?;
    let dummies = interface.dummies.iter().take(argument_count).filter(|dummy| !dummy.is_procedure);
    let dummies = dummies
        .map(|dummy| (dummy.type_.and_then(|type_| type_.bytes()), dummy.shape.as_ref().map(|shape| shape.rank)));
    Some(Signature { dummies: dummies.collect(), is_elemental: interface.is_elemental })
}
