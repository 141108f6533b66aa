//! Finds the call sites of a statement, and selects the overloads of generic names, bindings and operators.

use std::borrow::Cow;
use std::rc::Rc;

use camfort_semantics::flow::is_statement_function;
use camfort_semantics::names::DerivedTypeTable;
use camfort_semantics::names::{
    ExpressionContext, OperatorName, PartClass, PassedObject, ScopeId, Specifics, SymbolId, SymbolKind,
};
use camfort_source::Span;
use camfort_syntax::Tree;
use camfort_syntax::visit::{Access, walk_expressions, walk_references};
use camfort_syntax::{
    BinaryOperator, Expression, ExpressionKind, Part, Reference, StatementId, StatementKind, intrinsics,
};
use rustc_hash::FxHashMap;

use super::overload::{ArgumentFit, Overload, is_typed};
use super::site::{CallForm, CallResolution, CallSite, SiteArgument};

/// Returns the call that a reference makes, if it makes one. The call has its [overloads](CallSite::overloads), but
/// not yet its [resolution](CallSite::resolution), which needs the other files.
pub fn call_site<'t>(context: ExpressionContext<'t>, reference: &'t Reference) -> Option<CallSite<'t>> {
    let statement = context.tree.statements[context.statement].kind.executed_statement();
    let is_called = matches!(statement, StatementKind::Call { procedure, .. } if procedure == reference);
    SiteFinder::default().reference_site(context, reference, is_called)
}

/// Returns the function that a reference such as `t(1, 2)` certainly calls in place of the structure constructor,
/// because a generic interface has the name of the type (7.5.10).
pub fn constructor_function<'t>(
    context: ExpressionContext<'t>,
    reference: &'t Reference,
    type_: &'t DerivedTypeTable,
) -> Option<&'t str> {
    let ExpressionContext { tree, resolved, statement } = context;
    let fits = |name: &&'t str| {
        let in_module = type_.module.as_deref().and_then(|module| resolved.procedure_in_module(module, name));
        let function = in_module.or_else(|| resolved.procedure_in_scope(tree, resolved.scope_of(statement), name));
        function.map(Overload::from).is_some_and(|mut overload| {
            overload.compare(context, &site_arguments(tree, reference));
            overload.fit == ArgumentFit::Yes
        })
    };
    type_.constructors.iter().map(String::as_str).find(fits)
}

fn site_arguments<'t>(tree: &'t Tree, reference: &'t Reference) -> Vec<SiteArgument<'t>> {
    Vec::from_iter(reference.arguments().map(|argument| SiteArgument {
        keyword: argument.keyword.map(|keyword| tree.names.text(keyword.name)),
        value: argument.expression().map(Cow::Borrowed),
        is_object: false,
    }))
}

/// Returns the procedures that may define an operator for some operands. An operand is `None` if it is the result of
/// the preceding operation.
pub fn operator_overloads<'t>(
    context: ExpressionContext<'t>,
    operator: OperatorName,
    operands: &[Option<&Expression>],
) -> Vec<Overload<'t>> {
    let arguments = Vec::from_iter(operands.iter().map(|operand| operand_argument(operand.map(Cow::Borrowed))));
    SiteFinder::default().fitting_operators(context, &operator.spellings(&context.tree.names), &arguments)
}

/// Returns the procedures that may define an assignment.
pub fn assignment_overloads<'t>(
    context: ExpressionContext<'t>,
    target: &Reference,
    value: &Expression,
) -> Vec<Overload<'t>> {
    SiteFinder::default().fitting_operators(context, &["=".to_owned()], &assignment_arguments(target, value))
}

/// Finds the call sites of the statements of one file.
#[derive(Default)]
pub(super) struct SiteFinder<'t> {
    generics: FxHashMap<(ScopeId, String), Rc<Specifics<'t>>>,
}

impl<'t> SiteFinder<'t> {
    /// Returns the call sites of a statement: its procedure references in source order, then its defined operations and
    /// its defined assignment.
    pub(super) fn sites(&mut self, context: ExpressionContext<'t>) -> Vec<CallSite<'t>> {
        let (names, kind) = (&context.tree.names, &context.tree.statements[context.statement].kind);
        let mut sites = Vec::new();
        walk_references(names, kind, &mut |reference, access| {
            sites.extend(self.reference_site(context, reference, access == Access::Called));
        });
        walk_expressions(names, kind, &mut |expression| self.add_operation_sites(context, expression, &mut sites));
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
    ) -> Option<CallSite<'t>> {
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

        let name = tree.names.text(last.name.name);
        let site = new_site(statement, CallForm::Direct, name, last.name.span, site_arguments(tree, reference));
        let site = CallSite { reference: Some(reference), symbol, is_function: !is_called, ..site };
        Some(match symbol {
            _ if !object.is_empty() => bound_call(context, site, object),
            Some(symbol) if is_called || !is_undeclared => self.named_call(context, site, symbol),
            Some(_) => CallSite { form: CallForm::Undeclared, ..site },
            None => site,
        })
    }

    /// Completes the site of a call of a plain name, such as `call f(x)`.
    fn named_call(&mut self, context: ExpressionContext<'t>, mut site: CallSite<'t>, id: SymbolId) -> CallSite<'t> {
        let kind = &context.resolved.symbol(id).kind;
        if matches!(kind, SymbolKind::Intrinsic) {
            return CallSite { resolution: CallResolution::Intrinsic, ..site };
        }
        if !matches!(kind, SymbolKind::Generic { .. }) {
            return CallSite { interface: kind.interface().map(|interface| &**interface), ..site };
        }

        let specifics = self.specifics(context, site.name);
        let mut overloads = Vec::from_iter(specifics.procedures.iter().copied().map(Overload::from));
        overloads.iter_mut().for_each(|overload| overload.compare(context, &site.arguments));
        // A generic interface may extend an intrinsic name, which then handles the remaining argument types.
        let extends_intrinsic = intrinsics::function(site.name).or(intrinsics::subroutine(site.name)).is_some();
        site.form = CallForm::Generic;
        select_overloads(site, overloads, specifics.is_complete && !extends_intrinsic)
    }

    /// Adds a call site for each user-defined operator at the top level of an expression. The operands are not
    /// searched.
    fn add_operation_sites(
        &mut self,
        context: ExpressionContext<'t>,
        expression: &'t Expression,
        sites: &mut Vec<CallSite<'t>>,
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

    /// Returns the site of one operation, if a procedure of the project may define it. An operand is `None` if it is
    /// the result of the preceding operation.
    fn operation_site(
        &mut self,
        context: ExpressionContext<'t>,
        operator: OperatorName,
        operands: &[Option<&'t Expression>],
        span: Span,
    ) -> Option<CallSite<'t>> {
        let has_object = || operands.iter().flatten().any(|operand| context.derived_type(operand).is_some());
        let name = match operator {
            OperatorName::Intrinsic(_) if !has_object() => return None,
            OperatorName::Intrinsic(spellings) => spellings[0],
            OperatorName::Defined(name) => context.tree.names.text(name),
        };
        let arguments = Vec::from_iter(operands.iter().map(|operand| operand_argument(operand.map(Cow::Borrowed))));
        let spellings = operator.spellings(&context.tree.names);
        let overloads = self.fitting_operators(context, &spellings, &arguments);
        if overloads.is_empty() {
            return None;
        }

        // An operand of unknown type may have a binding for the operator.
        let is_closed = operands.iter().all(|operand| operand.is_some_and(|operand| is_typed(context, operand)))
            && spellings.iter().all(|spelling| self.specifics(context, spelling).is_complete);
        let site = new_site(context.statement, CallForm::Operation, name, span, arguments);
        Some(select_overloads(site, overloads, is_closed))
    }

    /// Returns the site of an assignment to or from an object, if a procedure of the project may define it.
    fn assignment_site(
        &mut self,
        context: ExpressionContext<'t>,
        target: &Reference,
        value: &'t Expression,
    ) -> Option<CallSite<'t>> {
        let has_object = context.declared_type(target).is_some_and(|type_| type_.derived().is_some())
            || context.derived_type(value).is_some();
        if !has_object || is_statement_function(context.resolved, context.statement, target) {
            return None;
        }
        let arguments = assignment_arguments(target, value);
        let overloads = self.fitting_operators(context, &["=".to_owned()], &arguments);
        if overloads.is_empty() {
            return None;
        }

        let span = Span { end: value.span.end.max(target.span().end), ..target.span() };
        let site = new_site(context.statement, CallForm::Assignment, "=", span, arguments);
        // An assignment that no procedure defines is intrinsic.
        Some(select_overloads(site, overloads, false))
    }

    /// Returns the procedures of the generic interfaces and bindings with some names that may accept the operands.
    fn fitting_operators(
        &mut self,
        context: ExpressionContext<'t>,
        spellings: &[String],
        operands: &[SiteArgument<'_>],
    ) -> Vec<Overload<'t>> {
        let mut overloads = Vec::new();
        for spelling in spellings {
            overloads.extend(self.specifics(context, spelling).procedures.iter().copied().map(Overload::from));
            for (position, operand) in operands.iter().enumerate() {
                let Some(type_) = operand.expression().and_then(|value| context.derived_type(value)) else { continue };
                let bindings = context.resolved.specific_bindings(type_, spelling).into_iter().map(Overload::from);
                overloads.extend(bindings.filter(|binding| may_pass_operand(binding, position)));
            }
        }
        overloads.iter_mut().for_each(|overload| overload.compare(context, operands));
        overloads.retain(|overload| overload.fit != ArgumentFit::No);
        overloads
    }

    fn specifics(&mut self, context: ExpressionContext<'t>, name: &str) -> Rc<Specifics<'t>> {
        let scope = context.resolved.scope_of(context.statement);
        let find_specifics = || Rc::new(context.resolved.specifics(context.tree, scope, name));
        Rc::clone(self.generics.entry((scope, name.to_owned())).or_insert_with(find_specifics))
    }
}

/// Completes the site of a call through an object, such as `call a%f(x)`.
fn bound_call<'t>(context: ExpressionContext<'t>, site: CallSite<'t>, object: &[Part]) -> CallSite<'t> {
    let object = Reference { parts: object.iter().cloned().collect() };
    let bindings = context.declared_type(&object).map(|type_| context.resolved.specific_bindings(type_, site.name));
    let mut overloads = Vec::from_iter(bindings.into_iter().flatten().map(Overload::from));
    let object = designator(object);
    for overload in &mut overloads {
        let mut arguments = site.arguments.clone();
        arguments.extend(overload.passed_object.and_then(|passing| passed_object(&object, passing)));
        overload.compare(context, &arguments);
    }

    let mut site = select_overloads(CallSite { form: CallForm::Bound, ..site }, overloads, true);
    // Unless the overloads show otherwise, the object is taken to be the first argument.
    let passing = match site.overloads.first() {
        Some(Overload { passed_object: Some(passing), .. }) if site.has_known_positions() => passing,
        _ => &PassedObject::First,
    };
    site.arguments.extend(passed_object(&object, passing));
    site
}

/// Gives a site the overloads that may match its arguments. `is_closed` means that the call must invoke one of them.
fn select_overloads<'t>(mut site: CallSite<'t>, mut overloads: Vec<Overload<'t>>, is_closed: bool) -> CallSite<'t> {
    let best_fit = overloads.iter().map(|overload| overload.fit).max().unwrap_or(ArgumentFit::No);
    // If nothing fits, a type here differs from the compiler's, and every overload remains possible.
    overloads.retain(|overload| overload.fit >= best_fit.min(ArgumentFit::Maybe));
    site.has_all_overloads = is_closed || best_fit > ArgumentFit::Maybe;
    if let [overload] = &overloads[..]
        && site.has_all_overloads
    {
        site.interface = overload.interface();
    }
    CallSite { overloads, ..site }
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
        overloads: Vec::new(),
        has_all_overloads: false,
        interface: None,
        external: None,
        resolution: CallResolution::Unknown,
    }
}

fn operand_argument(value: Option<Cow<'_, Expression>>) -> SiteArgument<'_> {
    SiteArgument { keyword: None, value, is_object: false }
}

fn assignment_arguments<'t>(target: &Reference, value: &'t Expression) -> Vec<SiteArgument<'t>> {
    vec![operand_argument(Some(Cow::Owned(designator(target.clone())))), operand_argument(Some(Cow::Borrowed(value)))]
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

/// Returns whether the operand at a position may be the passed object of a type-bound operator.
fn may_pass_operand(binding: &Overload<'_>, position: usize) -> bool {
    let is_unknown = matches!(binding.passed_object, Some(PassedObject::Named(_))) && binding.interface().is_none();
    is_unknown || binding.object_position() == Some(position)
}

fn designator(reference: Reference) -> Expression {
    Expression { span: reference.span(), kind: ExpressionKind::Reference(reference) }
}
