//! Procedures that statements refer to in other ways than by a CALL of their name: functions, generic names, type-bound
//! procedures, operators, procedures that are passed. They are not followed, only what they may do matters.

use super::code::{CallKind, CodeNodeId, Invocation, NodeKind, Presence};
use super::lower::Lower;
use crate::engines::forward::argument_reference;
use crate::intrinsics::library_procedure;
use crate::names::{PartClass, SymbolId, SymbolKind};
use crate::procedures::ProcedureLocation;
use crate::syntax::visit::{Access, walk_expressions, walk_references};
use crate::syntax::{
    BinaryOperator, Expression, ExpressionKind, GenericSpec, Identifier, Reference, StatementId, StatementKind,
    UnaryOperator, UnitId,
};

/// File, module and name, or key, of a procedure, and what is done with it.
type ProcedureUse = ([String; 3], CallKind);

impl<'t> Lower<'t> {
    /// The procedures that a statement refers to, in front of it.
    pub(super) fn referenced(&mut self, id: StatementId, next: CodeNodeId) -> CodeNodeId {
        // Of each reference what it may mean, and the variables that it is given.
        let mut found: Vec<(Vec<ProcedureUse>, Vec<SymbolId>)> = Vec::new();
        let tree = self.tree();
        let followed = self.assigned_function(id).map(|(_, function)| function);
        walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, access| {
            if followed.is_some_and(|function| std::ptr::eq(function, reference)) {
                return;
            }
            let places = self.references(id, reference, access == Access::Called);
            let is_function = access != Access::Called
                && reference.parts.last().is_some_and(|part| !part.lists.is_empty())
                && self.resolved().classify(tree, id, reference).contains(&PartClass::Function);
            if is_function || !places.is_empty() {
                let arguments = reference.arguments().filter_map(argument_reference);
                let given = arguments.chain((reference.parts.len() > 1).then_some(reference));
                found.push((
                    places,
                    given.filter_map(|it| self.resolved().symbol_at(id, it.parts[0].name.name)).collect(),
                ));
            }
        });
        if self.may_be_defined(id) {
            found.push((
                self.operations.iter().cloned().map(|place| (place, CallKind::Reference)).collect(),
                Vec::new(),
            ));
        }
        let mut next = next;
        for (places, given) in found {
            if places.is_empty() {
                next = self.forget_symbols(self.site(id), given.clone(), next);
            }
            for (place, kind) in places {
                next = self.refer(id, place, kind, next);
                self.forgotten.push((next, given.clone()));
            }
        }
        next
    }

    /// Where the procedure is that a symbol stands for, be it an external function with side effects.
    pub(super) fn location(&self, symbol: SymbolId) -> Option<ProcedureLocation<'t>> {
        self.procedures.location(symbol).or_else(|| {
            let of = self.resolved().symbol(symbol);
            let is_function = matches!(of.kind, SymbolKind::Function { .. } | SymbolKind::ExternalProcedure)
                && !of.is_dummy
                && !of.is_pointer;
            let name = self.procedures.external_name(symbol).filter(|_| is_function)?;
            let [file] = self.resolved().files_of_external_function(name) else { return None };
            Some(ProcedureLocation::OtherFile { file, module: None, name })
        })
    }

    /// A node for a procedure that is not followed.
    pub(super) fn refer(
        &mut self,
        id: StatementId,
        [file, module, name]: [String; 3],
        kind: CallKind,
        next: CodeNodeId,
    ) -> CodeNodeId {
        let module = Some(module).filter(|module| !module.is_empty());
        let call = Invocation {
            file,
            module,
            name,
            written: String::new(),
            arguments: Vec::new(),
            presence: (Vec::new(), Presence::Unknown),
            changes: Vec::new(),
            parts: Vec::new(),
            result: None,
            message: String::new(),
            kind,
            next,
        };
        self.add(self.site(id), NodeKind::Call(Box::new(call)))
    }

    /// The procedures that a reference may mean.
    fn references(&self, id: StatementId, reference: &Reference, is_called: bool) -> Vec<ProcedureUse> {
        let (tree, resolved) = (self.tree(), self.resolved());
        let kind = CallKind::Reference;
        if reference.parts.len() > 1 {
            let bound = resolved.binding_of(tree, id, reference);
            let place = bound.and_then(|bound| self.procedures.location_of_bound(&bound).map(|it| self.place(&it)));
            // What is called and not known may change what it can see.
            return place.or(is_called.then(Default::default)).into_iter().map(|place| (place, kind)).collect();
        }
        let first = &reference.parts[0];
        let Some(symbol) = resolved.symbol_at(id, first.name.name) else { return Vec::new() };
        let of = resolved.symbol(symbol);
        let SymbolKind::Generic { specifics } = &of.kind else {
            let is_procedure = matches!(of.kind, SymbolKind::Function { .. } | SymbolKind::ExternalProcedure);
            if is_called || of.is_result || is_procedure && self.changes_arguments_only(symbol) {
                return Vec::new();
            }
            if is_procedure && (of.is_dummy || of.is_pointer) && !first.lists.is_empty() {
                return vec![(Default::default(), CallKind::Indirect)];
            }
            let kind = if first.lists.is_empty() { CallKind::Passed } else { kind };
            let place = self.location(symbol).map(|it| self.place(&it));
            let place = place.or_else(|| self.entry(symbol).map(|unit| self.place(&ProcedureLocation::Here(unit))));
            return match place {
                Some(place) => vec![(place, kind)],
                // It may change what it can see.
                None if is_procedure && kind == CallKind::Reference => vec![(Default::default(), kind)],
                None => Vec::new(),
            };
        };
        if is_called {
            return Vec::new();
        }
        self.specifics(id, symbol, specifics).into_iter().map(|place| (place, kind)).collect()
    }

    /// Whether a procedure is none of the program's and knows nothing of it: an intrinsic one, one of a well-known
    /// library, or one in C.
    pub(super) fn changes_arguments_only(&self, symbol: SymbolId) -> bool {
        let of = self.resolved().symbol(symbol);
        let name = self.text(of.name);
        let is_in_c = of.kind.interface().is_some_and(|interface| interface.changes_arguments_only());
        let is_given = || {
            of.is_dummy
                || of.is_pointer
                || matches!(of.kind, SymbolKind::Generic { .. })
                || self.location(symbol).is_some()
                || !self.project.external_subroutines().files(name).is_empty()
        };
        matches!(of.kind, SymbolKind::Intrinsic) || (is_in_c || library_procedure(name).is_some()) && !is_given()
    }

    /// The procedures that a generic name may mean.
    pub(super) fn specifics(&self, id: StatementId, symbol: SymbolId, specifics: &[String]) -> Vec<[String; 3]> {
        let (tree, resolved) = (self.tree(), self.resolved());
        if let Some(origin) = resolved.origin(tree, symbol) {
            let file = origin.file.display().to_string();
            let place = |name: &String| [file.clone(), origin.module.to_owned(), name.clone()];
            return specifics.iter().map(place).collect();
        }
        let symbols = specifics.iter().filter_map(|name| resolved.symbol_at(id, tree.names.get(name)?));
        symbols.filter_map(|symbol| self.procedures.location(symbol).map(|it| self.place(&it))).collect()
    }

    /// The unit of this file of which a symbol names an ENTRY.
    pub(super) fn entry(&self, symbol: SymbolId) -> Option<UnitId> {
        let of = self.resolved().symbol(symbol);
        let is_procedure = matches!(
            of.kind,
            SymbolKind::Function { .. } | SymbolKind::Subroutine { .. } | SymbolKind::ExternalProcedure
        );
        if !is_procedure || of.is_dummy || of.is_pointer || of.use_associated {
            return None;
        }
        self.entries.get(&of.name).copied()
    }

    /// Whether a statement has operations, or an assignment, that procedures may define.
    fn may_be_defined(&self, id: StatementId) -> bool {
        let tree = self.tree();
        let kind = &tree.statements[id].kind;
        let is_structure = |of: &Expression| match &of.kind {
            ExpressionKind::Reference(reference) => self.lowering.structure(id, reference).is_some(),
            _ => false,
        };
        let mut found = match kind {
            StatementKind::Assignment { target, .. } => self.lowering.structure(id, target).is_some(),
            _ => false,
        };
        walk_expressions(&tree.names, kind, &mut |expression| {
            found |= match &expression.kind {
                ExpressionKind::Unary(operator, of) => {
                    matches!(operator, UnaryOperator::Defined(_)) || is_structure(of)
                }
                ExpressionKind::Binary(operations) => {
                    let is_defined = |(operator, of): &(BinaryOperator, Expression)| {
                        matches!(operator, BinaryOperator::Defined(_)) || is_structure(of)
                    };
                    is_structure(&operations.first) || operations.rest.iter().any(is_defined)
                }
                _ => false,
            };
        });
        found
    }

    /// The procedures of this file that define operations and assignments.
    pub(super) fn defined_operations(&self) -> Vec<[String; 3]> {
        let tree = self.tree();
        let mut found = Vec::new();
        let mut is_inside = false;
        for (id, statement) in tree.statements.iter_enumerated() {
            let names: &[Identifier] = match &statement.kind {
                StatementKind::Interface { generic, .. } => {
                    is_inside = matches!(generic, Some(GenericSpec::Operator(_) | GenericSpec::Assignment));
                    &[]
                }
                StatementKind::ModuleProcedure { names, .. } if is_inside => names,
                StatementKind::Generic {
                    spec: GenericSpec::Operator(_) | GenericSpec::Assignment, targets, ..
                } => targets,
                _ => &[],
            };
            for name in names {
                let symbol = self.resolved().symbol_at(id, name.name);
                found.extend(symbol.and_then(|symbol| self.procedures.location(symbol)).map(|it| self.place(&it)));
            }
        }
        found
    }

    pub(super) fn place(&self, location: &ProcedureLocation<'_>) -> [String; 3] {
        match location {
            ProcedureLocation::Here(unit) => {
                let last = self.procedures.statements(*unit).last();
                let key = last.map_or(String::new(), |&last| format!("{:?}", self.resolved().scope_of(last)));
                [self.path.clone(), String::new(), key]
            }
            ProcedureLocation::OtherFile { file, module, name } => {
                [file.display().to_string(), module.unwrap_or_default().to_owned(), (*name).to_owned()]
            }
        }
    }
}
