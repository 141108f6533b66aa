//! Finds the call sites of a statement, and the procedures that they name according to the declarations in scope.

use std::borrow::Cow;
use std::rc::Rc;

use camfort_semantics::flow::is_statement_function;
use camfort_semantics::names::{
    ExpressionContext, OperatorName, PartClass, PassedObject, ProcedureInterface, ScopeId, SpecificBinding,
    SpecificName, SpecificProcedure, Specifics, SymbolId, SymbolKind, SymbolType,
};
use camfort_semantics::procedures::{FileProcedures, ProcedureLocation};
use camfort_source::Span;
use camfort_syntax::visit::{Access, walk_expressions, walk_references};
use camfort_syntax::{
    BinaryOperator, Expression, ExpressionKind, Part, Reference, StatementId, StatementKind, intrinsics,
};
use rustc_hash::FxHashMap;

use super::overload::{self, ArgumentFit};
use super::site::{CallForm, CallResolution, CallSite, SiteArgument};

/// The procedure that a call names, as far as the declarations in scope determine it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Designation<'t> {
    /// A module procedure or an internal procedure.
    Defined(ProcedureLocation<'t>),
    /// The external procedure of this name.
    External(&'t str),
    /// The external procedure of this name, or a procedure from a missing module or include file.
    Doubtful(&'t str),
    /// The target of a procedure pointer or a dummy procedure.
    Variable(SymbolId),
    Unknown,
}

/// A call site whose external names and procedure variables are not resolved yet, with the procedures that it names.
pub(super) type DesignatedSite<'t> = (CallSite<'t>, Vec<Designation<'t>>);

/// A specific procedure of a generic interface, or a specific binding with the bindings that override it.
struct Overload<'t> {
    /// The dummy argument that receives the object of the call.
    passed_object: &'t PassedObject<String>,
    procedures: Vec<Option<SpecificProcedure<'t>>>,
}

impl<'t> Overload<'t> {
    fn from_procedure(procedure: &SpecificProcedure<'t>) -> Self {
        static NO_OBJECT: PassedObject<String> = PassedObject::NoPass;
        Overload { passed_object: &NO_OBJECT, procedures: vec![Some(*procedure)] }
    }

    fn from_binding(SpecificBinding { passed_object, procedures }: SpecificBinding<'t>) -> Self {
        Overload { passed_object, procedures }
    }

    /// Returns the overload's interface. Overriding bindings differ only in the type of the passed object, so the
    /// interface of any of them will do.
    fn interface(&self) -> Option<&'t ProcedureInterface> {
        self.procedures.iter().flatten().find_map(|procedure| procedure.interface)
    }
}

/// Finds the call sites of the statements of one file.
pub(super) struct SiteFinder<'f, 't> {
    procedures: &'f FileProcedures<'t>,
    generics: FxHashMap<(ScopeId, String), Rc<Specifics<'t>>>,
}

impl<'f, 't> SiteFinder<'f, 't> {
    pub(super) fn new(procedures: &'f FileProcedures<'t>) -> Self {
        SiteFinder { procedures, generics: FxHashMap::default() }
    }

    /// Returns the call sites of a statement: its procedure references in source order, then its defined operations and
    /// its defined assignment.
    pub(super) fn sites(&mut self, statement: StatementId) -> Vec<DesignatedSite<'t>> {
        let (tree, resolved) = (self.procedures.tree, self.procedures.resolved);
        let (context, kind) = (ExpressionContext { tree, resolved, statement }, &tree.statements[statement].kind);
        let mut sites = Vec::new();
        walk_references(&tree.names, kind, &mut |reference, access| {
            sites.extend(self.reference_site(context, reference, access == Access::Called));
        });
        walk_expressions(&tree.names, kind, &mut |expression| {
            self.add_operation_sites(context, expression, &mut sites)
        });
        if let StatementKind::Assignment { target, value } = kind.executed_statement() {
            sites.extend(self.assignment_site(context, target, value));
        }
        sites
    }

    fn reference_site(
        &mut self,
        context: ExpressionContext<'t>,
        reference: &'t Reference,
        is_called: bool,
    ) -> Option<DesignatedSite<'t>> {
        let ExpressionContext { tree, resolved, statement } = context;
        let (last, object) = reference.parts.split_last()?;
        if !is_called && last.lists.is_empty() {
            return None;
        }
        let symbol = if object.is_empty() { resolved.symbol_at(statement, last.name.name) } else { None };
        let is_undeclared = symbol.is_some_and(|symbol| matches!(resolved.symbol(symbol).kind, SymbolKind::Unknown));
        let is_function = || resolved.classify(tree, statement, reference).last() == Some(&PartClass::Function);
        if !is_called && !is_undeclared && !is_function() {
            return None;
        }
        let arguments = reference.arguments().map(|argument| SiteArgument {
            keyword: argument.keyword.map(|keyword| tree.names.text(keyword.name)),
            value: argument.expression().map(Cow::Borrowed),
            is_object: false,
        });
        let name = tree.names.text(last.name.name);
        let site = new_site(statement, CallForm::Direct, name, last.name.span, arguments.collect());
        let site = CallSite { reference: Some(reference), symbol, is_function: !is_called, ..site };
        Some(match symbol {
            _ if !object.is_empty() => self.resolve_bound_call(context, site, object),
            Some(symbol) if is_called || !is_undeclared => self.resolve_named_call(context, site, symbol),
            Some(_) => (CallSite { form: CallForm::Undeclared, ..site }, Vec::new()),
            None => (site, Vec::new()),
        })
    }

    /// Finds the procedures that a call of a plain name, such as `call f(x)`, may invoke.
    fn resolve_named_call(
        &mut self,
        context: ExpressionContext<'t>,
        site: CallSite<'t>,
        id: SymbolId,
    ) -> DesignatedSite<'t> {
        let symbol = context.resolved.symbol(id);
        if matches!(symbol.kind, SymbolKind::Intrinsic) {
            return (CallSite { resolution: CallResolution::Intrinsic, ..site }, Vec::new());
        }
        if matches!(symbol.kind, SymbolKind::Generic { .. }) {
            let specifics = self.specifics(context, site.name);
            let extends_intrinsic = intrinsics::function(site.name).or(intrinsics::subroutine(site.name)).is_some();
            let overloads = specifics.procedures.iter().map(Overload::from_procedure).collect();
            let site = CallSite { form: CallForm::Generic, ..site };
            return self.select_overloads(context, site, overloads, None, specifics.is_complete && !extends_intrinsic);
        }
        let designation = designate(self.procedures, id);
        let form = if matches!(designation, Designation::Variable(_)) { CallForm::Indirect } else { CallForm::Direct };
        (CallSite { form, interface: symbol.kind.interface().map(|interface| &**interface), ..site }, vec![designation])
    }

    /// Finds the procedures that a call through an object, such as `call a%f(x)`, may invoke.
    fn resolve_bound_call(
        &self,
        context: ExpressionContext<'t>,
        site: CallSite<'t>,
        object: &[Part],
    ) -> DesignatedSite<'t> {
        let mut site = CallSite { form: CallForm::Bound, ..site };
        let object = Reference { parts: object.iter().cloned().collect() };
        let bindings = context.declared_type(&object).map(|type_| context.resolved.specific_bindings(type_, site.name));
        let overloads: Vec<_> = bindings.into_iter().flatten().map(Overload::from_binding).collect();
        let object = designator(object);
        if overloads.is_empty() {
            site.arguments.extend(passed_object(&object, &PassedObject::First));
            return (site, Vec::new());
        }
        self.select_overloads(context, site, overloads, Some(&object), true)
    }

    /// Adds a call site for each user-defined operator at the top level of an expression. The operands are not
    /// searched.
    fn add_operation_sites(
        &mut self,
        context: ExpressionContext<'t>,
        expression: &'t Expression,
        sites: &mut Vec<DesignatedSite<'t>>,
    ) {
        if let ExpressionKind::Unary(operator, operand) = &expression.kind {
            let name = OperatorName::unary(*operator);
            sites.extend(self.operation_site(context, name, &[Some(operand)], expression.span));
        }
        let ExpressionKind::Binary(operations) = &expression.kind else { return };
        // A chain of powers associates to the right, so the operands of each power are not adjacent in it.
        if let [(BinaryOperator::Power, _), _, ..] = operations.rest.as_slice() {
            return;
        }
        let mut left = Some(&operations.first);
        for (operator, right) in &operations.rest {
            let span = Span { end: right.span.end.max(expression.span.start), ..expression.span };
            let operands = [left.take(), Some(right)];
            sites.extend(self.operation_site(context, OperatorName::binary(*operator), &operands, span));
        }
    }

    /// Finds the procedures that one defined operation may invoke. An operand is `None` if it is the result of the
    /// preceding operation.
    fn operation_site(
        &mut self,
        context: ExpressionContext<'t>,
        operator: OperatorName,
        operands: &[Option<&'t Expression>],
        span: Span,
    ) -> Option<DesignatedSite<'t>> {
        let mut operand_types = [None; 2];
        for (type_, operand) in operand_types.iter_mut().zip(operands) {
            *type_ = operand.and_then(|operand| context.derived_type(operand));
        }
        let site = |name| {
            let arguments = operands.iter().map(|operand| operand_argument(operand.map(Cow::Borrowed))).collect();
            new_site(context.statement, CallForm::Operation, name, span, arguments)
        };
        match operator {
            OperatorName::Intrinsic(_) if operand_types == [None, None] => None,
            OperatorName::Intrinsic(spellings) => {
                self.resolve_operator(context, site(spellings[0]), spellings, &operand_types)
            }
            OperatorName::Defined(name) => {
                let name = context.tree.names.text(name);
                self.resolve_operator(context, site(name), &[&format!(".{name}.")], &operand_types)
            }
        }
    }

    fn assignment_site(
        &mut self,
        context: ExpressionContext<'t>,
        target: &Reference,
        value: &'t Expression,
    ) -> Option<DesignatedSite<'t>> {
        let operand_types =
            [context.declared_type(target).filter(|type_| type_.derived().is_some()), context.derived_type(value)];
        if operand_types == [None, None] || is_statement_function(context.resolved, context.statement, target) {
            return None;
        }
        let target = designator(target.clone());
        let span = Span { end: value.span.end.max(target.span.end), ..target.span };
        let arguments = vec![operand_argument(Some(Cow::Owned(target))), operand_argument(Some(Cow::Borrowed(value)))];
        let site = new_site(context.statement, CallForm::Assignment, "=", span, arguments);
        self.resolve_operator(context, site, &["="], &operand_types)
    }

    /// Finds the procedures that may define an operation or an assignment. Returns `None` if no procedure of the
    /// project can. `operand_types` has the derived type of each operand.
    fn resolve_operator(
        &mut self,
        context: ExpressionContext<'t>,
        site: CallSite<'t>,
        spellings: &[&str],
        operand_types: &[Option<SymbolType>],
    ) -> Option<DesignatedSite<'t>> {
        let mut overloads = Vec::new();
        let is_typed =
            |operand: &Expression| context.type_of(operand).is_some() || context.derived_type(operand).is_some();
        // An assignment that no procedure defines is intrinsic, and an operand of unknown type may bind the operator.
        let mut is_closed = site.form == CallForm::Operation
            && site.arguments.iter().all(|argument| argument.expression().is_some_and(is_typed));
        for &name in spellings {
            let specifics = self.specifics(context, name);
            is_closed &= specifics.is_complete;
            overloads.extend(specifics.procedures.iter().map(Overload::from_procedure));
            for (position, type_) in operand_types.iter().enumerate() {
                let bindings = type_.iter().flat_map(|type_| context.resolved.specific_bindings(*type_, name));
                overloads
                    .extend(bindings.map(Overload::from_binding).filter(|overload| passes_operand(overload, position)));
            }
        }
        let may_fit = |interface| overload::fit(context, &site.arguments, interface) != ArgumentFit::No;
        overloads.retain(|overload| overload.interface().is_none_or(may_fit));
        (!overloads.is_empty()).then(|| self.select_overloads(context, site, overloads, None, is_closed))
    }

    /// Selects the overloads that match the call's arguments. `is_closed` means that the call must invoke one of the
    /// overloads.
    fn select_overloads(
        &self,
        context: ExpressionContext<'t>,
        mut site: CallSite<'t>,
        overloads: Vec<Overload<'t>>,
        object: Option<&Expression>,
        is_closed: bool,
    ) -> DesignatedSite<'t> {
        let fit_of = |overload: &Overload<'t>| {
            let mut arguments = Cow::Borrowed(site.arguments.as_slice());
            if let Some(object) = object.and_then(|object| passed_object(object, overload.passed_object)) {
                arguments.to_mut().push(object);
            }
            overload.interface().map_or(ArgumentFit::Maybe, |interface| overload::fit(context, &arguments, interface))
        };
        let overload_fits: Vec<ArgumentFit> = overloads.iter().map(fit_of).collect();
        let best_fit = overload_fits.iter().copied().max().unwrap_or(ArgumentFit::No);
        // If nothing fits, a type here differs from the compiler's, and every overload remains possible.
        let minimum_fit = best_fit.min(ArgumentFit::Maybe);
        let fitting_overloads = overloads.iter().zip(overload_fits).filter(|(_, fit)| *fit >= minimum_fit);
        let candidates: Vec<_> = fitting_overloads.map(|(overload, _)| overload).collect();
        let Some(first) = candidates.first() else { return (site, Vec::new()) };
        if let Some(object) = object {
            if candidates.iter().any(|overload| overload.passed_object != first.passed_object) {
                site.arguments.extend(passed_object(object, &PassedObject::First));
                return (site, Vec::new());
            }
            site.arguments.extend(passed_object(object, first.passed_object));
        }
        let procedures = candidates.iter().flat_map(|overload| &overload.procedures);
        let designation = |procedure: &Option<_>| {
            procedure.map_or(Designation::Unknown, |procedure| designate_specific(self.procedures, procedure))
        };
        let mut designations: Vec<_> = procedures.map(designation).collect();
        let is_certain = is_closed || best_fit == ArgumentFit::Yes;
        if !is_certain || candidates.iter().any(|overload| overload.procedures.is_empty()) {
            designations.push(Designation::Unknown);
        }
        site.interface = first.interface().filter(|_| is_certain && candidates.len() == 1);
        (site, designations)
    }

    fn specifics(&mut self, context: ExpressionContext<'t>, name: &str) -> Rc<Specifics<'t>> {
        let scope = context.resolved.scope_of(context.statement);
        let find_specifics = || Rc::new(context.resolved.specifics(context.tree, scope, name));
        Rc::clone(self.generics.entry((scope, name.to_owned())).or_insert_with(find_specifics))
    }
}

/// Returns the procedure that a symbol names. For a generic name, that is the specific procedure of the same name.
pub(super) fn designate<'t>(procedures: &FileProcedures<'t>, id: SymbolId) -> Designation<'t> {
    if let Some(unit) = procedures.contained_unit(id) {
        return Designation::Defined(ProcedureLocation::ThisFile(unit));
    }
    if let Some(location) = procedures.separate_procedure_location(id) {
        return Designation::Defined(location);
    }
    let symbol = procedures.resolved.symbol(id);
    if symbol.is_dummy || symbol.is_pointer {
        return Designation::Variable(id);
    }
    // A procedure with BIND(C) is linked by a label that need not be its name.
    if symbol.is_result || symbol.kind.interface().is_some_and(|interface| interface.is_bind_c) {
        return Designation::Unknown;
    }
    if let Some(name) = procedures.external_name(id) {
        return if symbol.is_doubtful { Designation::Doubtful(name) } else { Designation::External(name) };
    }
    let origin = procedures.resolved.origin(procedures.tree, id);
    let location =
        origin.and_then(|origin| procedures.module_procedure_location(origin.module, Some(origin.file), origin.name));
    location.map_or(Designation::Unknown, Designation::Defined)
}

/// Returns the specific procedure that an entry of a generic interface or a type-bound binding names.
pub(super) fn designate_specific<'t>(
    procedures: &FileProcedures<'t>,
    specific: SpecificProcedure<'t>,
) -> Designation<'t> {
    match specific.name {
        _ if specific.interface.is_some_and(|interface| interface.is_bind_c) => Designation::Unknown,
        SpecificName::Symbol(symbol) => designate(procedures, symbol),
        SpecificName::External(name) => Designation::External(name),
        SpecificName::InModule(origin) => procedures
            .module_procedure_location(origin.module, Some(origin.file), origin.name)
            .map_or(Designation::Unknown, Designation::Defined),
    }
}

fn new_site<'t>(
    statement: StatementId,
    form: CallForm,
    name: &'t str,
    span: Span,
    arguments: Vec<SiteArgument<'t>>,
) -> CallSite<'t> {
    CallSite {
        statement,
        form,
        is_function: form == CallForm::Operation,
        reference: None,
        symbol: None,
        name,
        span,
        arguments,
        interface: None,
        external: None,
        resolution: CallResolution::Unknown,
    }
}

fn operand_argument(value: Option<Cow<'_, Expression>>) -> SiteArgument<'_> {
    SiteArgument { keyword: None, value, is_object: false }
}

/// Returns the object of a type-bound call as an argument; `None` for NOPASS.
fn passed_object<'t>(object: &Expression, passing: &'t PassedObject<String>) -> Option<SiteArgument<'t>> {
    let keyword = match passing {
        PassedObject::First => None,
        PassedObject::Named(name) => Some(name.as_str()),
        PassedObject::NoPass => return None,
    };
    Some(SiteArgument { keyword, value: Some(Cow::Owned(object.clone())), is_object: true })
}

/// Returns whether the operand at a position is the passed object of a type-bound operator.
fn passes_operand(overload: &Overload<'_>, position: usize) -> bool {
    match overload.passed_object {
        PassedObject::First => position == 0,
        PassedObject::Named(name) => overload
            .interface()
            .is_none_or(|interface| interface.dummies.get(position).is_some_and(|dummy| dummy.name == *name)),
        PassedObject::NoPass => false,
    }
}

fn designator(reference: Reference) -> Expression {
    let (first, last) = (reference.parts[0].name.span, &reference.parts[reference.parts.len() - 1]);
    let end = last.all_lists().last().map_or(last.name.span, |list| list.span).end;
    Expression { span: Span { end: end.max(first.end), ..first }, kind: ExpressionKind::Reference(reference) }
}
