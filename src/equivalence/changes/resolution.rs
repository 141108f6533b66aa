//! Finds the procedures that generic names, operators, assignments and bindings resolve to.
//!
//! A procedure is known by its path in the old version, so renaming it changes nothing.

use std::collections::BTreeSet;

use camfort_interpreter::program::{Entity, File, ProgramUnit};
use camfort_project::workspace::Side::New;
use camfort_semantics::names::{
    BaseType, OperatorName, PassedObject, SpecificBinding, SpecificName, SpecificProcedure, SymbolKind, SymbolType,
};
use camfort_syntax::visit::{Access, walk_expressions, walk_references};
use camfort_syntax::*;

use super::normaliser::Normaliser;
use super::statements::statement_words;

/// The names of the generic interfaces for defined input/output.
const DEFINED_TRANSFERS: [&str; 4] = ["read(formatted)", "read(unformatted)", "write(formatted)", "write(unformatted)"];

/// The intrinsic functions that depend on all components of an object.
const STORAGE_FUNCTIONS: [&str; 4] = ["c_sizeof", "sizeof", "storage_size", "transfer"];

/// The procedures that one specific binding may invoke for an object.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct Dispatch {
    /// The procedure of the declared type, unless the binding is deferred.
    declared: Option<String>,
    /// The procedures of the extended types. New procedures are omitted, because the facts about each type show
    /// whether an old type has gained one.
    pub(crate) overriders: BTreeSet<String>,
    /// The position of the dummy argument that receives the object.
    passed_object: Option<usize>,
}

impl Dispatch {
    /// Returns whether any procedure is known, so that the name of the binding does not matter.
    pub(super) fn is_resolved(&self) -> bool {
        self.declared.is_some() || !self.overriders.is_empty()
    }
}

impl<'m> Normaliser<'_, 'm> {
    /// Returns the path of a specific procedure in this version.
    fn path_of(file: &File, procedure: &SpecificProcedure<'_>) -> String {
        match procedure.name {
            SpecificName::Symbol(id) if procedure.interface.is_some_and(|interface| interface.is_external) => {
                Entity { file, id }.name().to_owned()
            }
            SpecificName::Symbol(id) => Entity { file, id }.qualified_name(),
            SpecificName::InModule(origin) => format!("{}::{}", origin.module, origin.name),
            SpecificName::External(name) => name.to_owned(),
        }
    }

    fn identity(&self, file: &File, procedure: &SpecificProcedure<'_>) -> String {
        self.meanings.pair.surroundings.old_path(self.meanings.side, Self::path_of(file, procedure))
    }

    /// Returns the old path of the procedure that a name denotes in a unit.
    pub(super) fn procedure_named(&self, unit: ProgramUnit<'_>, name: &str) -> String {
        let procedure = unit.file.names.procedure_in_scope(&unit.file.tree, unit.scope(), name);
        procedure.map_or_else(|| name.to_owned(), |procedure| self.identity(unit.file, &procedure))
    }

    /// Describes the specific procedures of a generic name that may accept some leading arguments. An argument is
    /// `None` if its type is unknown.
    pub(super) fn specifics(&self, name: &str, actuals: &[Option<SymbolType>]) -> BTreeSet<String> {
        let File { tree, names, .. } = self.file;
        let mut texts = BTreeSet::new();
        for procedure in names.specifics(tree, names.scope_of(self.id), name).procedures {
            let dummies = procedure.interface.map_or(&[][..], |interface| &interface.dummies);
            let pairs = || dummies.iter().zip(actuals).filter(|(dummy, _)| !dummy.is_procedure);
            if pairs().all(|(dummy, &actual)| self.may_accept(dummy.type_, actual)) {
                // Kinds, ranks and ELEMENTAL choose among the rest, or let an intrinsic operation take over.
                let kinds = pairs().map(|(dummy, _)| {
                    (dummy.type_.and_then(|type_| type_.bytes()), dummy.shape.as_ref().map(|shape| shape.rank))
                });
                let is_elemental = procedure.interface.is_some_and(|interface| interface.is_elemental);
                texts.insert(format!(
                    "{} {:?} {is_elemental}",
                    self.identity(self.file, &procedure),
                    Vec::from_iter(kinds)
                ));
            }
        }
        texts
    }

    /// Returns whether the type of an actual argument may suit a dummy argument, apart from its kind.
    fn may_accept(&self, dummy: Option<SymbolType>, actual: Option<SymbolType>) -> bool {
        let (Some(dummy), Some(actual)) = (dummy, actual) else { return true };
        let category = |type_: SymbolType| type_.intrinsic().map(|intrinsic| intrinsic.category);
        match (dummy.base, actual.derived()) {
            (BaseType::Unlimited | BaseType::Unknown, _) => true,
            (BaseType::Class(base), Some(id)) => self.file.names.extends(id, base),
            (BaseType::Derived(base), Some(id)) => self.file.names.is_same_type(id, base),
            _ => category(dummy) == category(actual),
        }
    }

    pub(super) fn type_of(&self, operand: &Expression) -> Option<SymbolType> {
        let reference = forms::as_reference(operand)?;
        // A procedure that is passed may have the type of its first letter, which says nothing about it.
        let name = reference.as_name().and_then(|name| self.file.names.symbol_at(self.id, name.name));
        if let Some(SymbolKind::ExternalProcedure | SymbolKind::ProcedurePointer) =
            name.map(|id| &self.file.names.symbol(id).kind)
        {
            return None;
        }
        self.context().declared_type(reference)
    }

    /// Returns the specific bindings that the last part of a reference may denote.
    pub(crate) fn bindings(&self, reference: &Reference) -> BTreeSet<Dispatch> {
        let [object @ .., last] = &reference.parts[..] else { return BTreeSet::new() };
        if object.is_empty() {
            return BTreeSet::new();
        }
        let object = Reference { parts: object.iter().cloned().collect() };
        let type_ = self.file.names.type_of(&self.file.tree, self.id, &object);
        type_.map(|type_| self.dispatches(type_, self.file.text(last.name.name))).unwrap_or_default()
    }

    /// Returns the specific bindings that a name denotes for an object.
    pub(super) fn dispatches(&self, object: SymbolType, name: &str) -> BTreeSet<Dispatch> {
        let Some(id) = object.derived() else { return BTreeSet::new() };
        let [fixed, dynamic] = [SymbolType::plain(BaseType::Derived(id)), object]
            .map(|type_| self.file.names.specific_bindings(type_, name));
        fixed.iter().zip(&dynamic).map(|(fixed, dynamic)| self.dispatch(fixed, dynamic)).collect()
    }

    /// Describes a binding, as it is resolved for the declared type and for all dynamic types.
    fn dispatch(&self, fixed: &SpecificBinding<'_>, dynamic: &SpecificBinding<'_>) -> Dispatch {
        let added = self.meanings.pair.surroundings.correspondence.unpaired(New);
        let mut overriders = BTreeSet::new();
        for procedure in dynamic.procedures.iter().skip(fixed.procedures.len()).flatten() {
            let path = Self::path_of(self.file, procedure);
            if added.iter().all(|new| new.path != path) {
                overriders.insert(self.identity(self.file, procedure));
            }
        }

        let interface = dynamic.procedures.iter().flatten().find_map(|procedure| procedure.interface);
        let passed_object = match fixed.passed_object {
            PassedObject::First => Some(0),
            PassedObject::Named(name) => {
                interface.and_then(|interface| interface.dummies.iter().position(|dummy| dummy.name == *name))
            }
            PassedObject::NoPass => None,
        };
        let declared = fixed.procedures.iter().flatten().next().map(|procedure| self.identity(self.file, procedure));
        Dispatch { declared, overriders, passed_object }
    }

    /// Describes all that a statement depends on without a reference to it: the interfaces for its assignment
    /// and its input/output, and the types and objects that it uses as a whole.
    #[expect(clippy::wildcard_enum_match_arm, reason = "any other statement names things only in its references")]
    pub(super) fn implied(&self, kind: &StatementKind) -> Vec<String> {
        let mut texts = self.whole_objects(kind);
        match kind.executed_statement() {
            StatementKind::Allocate { type_spec: Some(_), .. } | StatementKind::TypeGuard(..) => {
                for word in BTreeSet::from_iter(statement_words(self.file, [self.id])) {
                    let type_ = self.program().derived_type(self.file, self.file.names.scope_of(self.id), &word);
                    let symbol = type_.and_then(|type_| type_.owner().declared(type_.name()));
                    texts.extend(symbol.map(|name| self.type_text(name.file, name.symbol().type_)));
                }
            }
            StatementKind::Unparsed(_) => {
                for word in camfort_source::words(self.file.source_text(self.id)) {
                    texts.push(self.named(&String::from_utf8_lossy(word)).to_string());
                }
            }
            _ => {}
        }
        texts
    }

    /// Describes the objects and namelists that a statement assigns, reads or writes as a whole, with the procedures
    /// that do so.
    pub(crate) fn whole_objects(&self, kind: &StatementKind) -> Vec<String> {
        let context = self.context();
        let mut texts = Vec::new();
        if let StatementKind::Assignment { target, value } = kind.executed_statement() {
            let target_type = context.declared_type(target);
            let is_object = target_type.is_some_and(|type_| type_.derived().is_some());
            if is_object || context.is_defined_assignment(target, value) {
                texts.extend(self.specifics("=", &[target_type, self.type_of(value)]));
            }
        }

        let mut objects = Vec::new();
        walk_references(&self.file.tree.names, kind, &mut |reference, access| {
            let Some(id) = self.file.names.symbol_at(self.id, reference.parts[0].name.name) else { return };
            let entity = Entity { file: self.file, id };
            if let SymbolKind::Namelist = entity.symbol().kind {
                texts.push(self.entity(entity, true).to_string());
            } else if STORAGE_FUNCTIONS.contains(&entity.name()) {
                objects.extend(reference.arguments().filter_map(|argument| self.type_of(argument.expression()?)));
            } else if matches!(access, Access::Input | Access::Output) {
                objects.extend(context.declared_type(reference));
            }
        });
        if let StatementKind::InputOutput(_) = kind.executed_statement() {
            walk_expressions(&self.file.tree.names, kind, &mut |expression| {
                if let ExpressionKind::ArrayConstructor { values, .. } = &expression.kind {
                    objects.extend(values.iter().filter_map(|value| self.type_of(value)));
                } else if let ExpressionKind::Parenthesised(value) = &expression.kind {
                    objects.extend(self.type_of(value));
                }
            });
        }
        for object in objects.into_iter().filter(|object| object.derived().is_some()).map(Some) {
            texts.push(self.contents(self.file, object).to_string());
            texts.extend(DEFINED_TRANSFERS.iter().flat_map(|name| self.specifics(name, &[object])));
        }
        texts
    }

    /// Returns the sizes of the values whose bytes a statement hands on unchecked: the items of input/output, and the
    /// arguments of a subroutine without an interface. A size is `None` if it is unknown.
    pub(crate) fn unchecked_sizes(&self) -> Vec<Option<i64>> {
        let statement = self.file.tree.statements[self.id].kind.executed_statement();
        if let StatementKind::InputOutput(transfer) = statement {
            let length = |item: &Expression| self.type_of(item)?.length;
            return transfer.items.iter().map(|item| length(item).or_else(|| self.kind_size(item))).collect();
        }
        if let StatementKind::Call { procedure, .. } = statement
            && let Some(id) = self.file.names.symbol_at(self.id, procedure.parts[0].name.name)
            && let SymbolKind::Subroutine { interface: None } | SymbolKind::ExternalProcedure =
                self.file.names.symbol(id).kind
        {
            return procedure.arguments().map(|argument| self.kind_size(argument.expression()?)).collect();
        }
        Vec::new()
    }

    fn kind_size(&self, value: &Expression) -> Option<i64> {
        self.type_of(value).and_then(|type_| type_.bytes()).or_else(|| self.context().type_of(value)?.kind.bytes())
    }

    /// Returns whether an operation on intrinsic types may be a defined one, as `matrix*vector` is.
    pub(super) fn may_be_defined_for_ranks(&self, operator: OperatorName, operands: [Option<&Expression>; 2]) -> bool {
        if operands.into_iter().flatten().any(|operand| self.context().is_scalar(operand)) {
            return false;
        }
        let File { tree, names, .. } = self.file;
        let spellings = operator.spellings(&tree.names);
        let procedures =
            spellings.iter().flat_map(|name| names.specifics(tree, names.scope_of(self.id), name).procedures);
        procedures.filter_map(|procedure| procedure.interface).any(|interface| {
            interface
                .dummies
                .iter()
                .all(|dummy| dummy.shape.is_some() && dummy.type_.and_then(SymbolType::intrinsic).is_some())
        })
    }

    /// Describes an operator that may not be intrinsic, with the procedures that it may call for some operands.
    pub(super) fn defined_operator(&self, operator: OperatorName, operands: [Option<&Expression>; 2]) -> Vec<String> {
        let types = operands.map(|operand| self.type_of(operand?));
        let spellings = operator.spellings(&self.file.tree.names);
        let procedures = Vec::from_iter(spellings.iter().flat_map(|name| self.specifics(name, &types)));
        [spellings, procedures].concat()
    }
}
