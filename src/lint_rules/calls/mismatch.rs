//! C001 and C002: a call of an external procedure does not match the definition.

use std::cmp::Reverse;

use camfort_diagnostics::counts::counted;
use camfort_diagnostics::{Finding, Severity, paths};
use camfort_semantics::names::{ExpressionType, Symbol, SymbolKind, TypeCategory, TypeKind};
use camfort_syntax::forms::as_name;
use camfort_syntax::intrinsics::{MPI_PREFIXES, NETCDF_PREFIXES};
use camfort_syntax::{Expression, ExpressionKind};

use super::call::ResolvedCall;
use super::reasons::CallReason;
use super::rules::{ARGUMENT_COUNT, ARGUMENT_TYPE};
use super::signature::{DummyUsage, Signature, SignatureDummy};
use super::types::FileTypes;
use crate::context::MentionContext;

/// Returns the most severe mismatch between a call and an external procedure.
pub(super) fn finding(call: &ResolvedCall<'_, '_>, callee: &Signature) -> Option<Finding> {
    // A project's own version of these libraries is a stub, and the real procedures accept any type.
    let is_stub = |name: &str| MPI_PREFIXES.iter().chain(NETCDF_PREFIXES).any(|prefix| name.starts_with(prefix));
    let name = call.site.external.filter(|name| !is_stub(name) && !callee.has_bind_c && !call.site.has_keywords())?;
    let (mut finding, view) = (mismatch(call, callee)?, call.caller.file.view);
    // The collected configurations of the callee need not include the caller's combination of macros.
    if view.project().is_affected(&callee.file, view.configuration()) {
        let signatures = call.inspect_callee(callee, |procedure| {
            Some(Signature::for_procedure(procedure, &FileTypes::new(procedure.file)))
        })?;
        finding = mismatch(call, signatures.first()?)?;
    }
    finding.add_remark(format!("'{name}' is defined in {}", paths::text(&callee.file)));
    let has_rival =
        || call.file.signatures.lookup(None, name).iter().any(|definition| mismatch(call, definition).is_none());
    if callee.file.parent() != view.path().parent() && (callee.is_beside_program || has_rival()) {
        finding.lower_severity(CallReason::OtherDefinition);
    }
    Some(finding)
}

fn mismatch(call: &ResolvedCall<'_, '_>, callee: &Signature) -> Option<Finding> {
    let site = call.site;
    let arguments = site.arguments.iter().zip(&callee.dummies).filter_map(|(actual, dummy)| {
        wrong_type(call, actual.expression()?, dummy).or_else(|| scalar_for_array(call, actual.expression()?, dummy))
    });
    let worst_finding = arguments.chain(wrong_result(call, callee)).min_by_key(|finding| Reverse(finding.severity));
    let (actual_count, expected) =
        (site.interface.map_or(site.arguments.len(), |interface| interface.dummies.len()), callee.dummies.len());
    if actual_count == expected {
        return worst_finding;
    }
    let message = format!("'{}' is called with {}, but takes {expected}", site.name, counted(actual_count, "argument"));
    let missing_dummy = callee.dummies.iter().skip(actual_count).find(|dummy| dummy.usage != DummyUsage::Unused);
    let label = missing_dummy.map_or("called here".to_owned(), |dummy| format!("gets nothing for '{}'", dummy.name));
    let mut finding = call.finding(&ARGUMENT_COUNT, site.span, &label, message);
    if let Some(mismatch_finding) = worst_finding.filter(|finding| finding.severity > Severity::Note) {
        finding.add_remark(mismatch_finding.message);
    } else if missing_dummy.is_none() {
        let is_surplus = actual_count > expected;
        finding.lower_severity(if is_surplus { CallReason::SurplusArguments } else { CallReason::UnusedArgument });
    }
    Some(finding)
}

fn types_differ(left: ExpressionType, right: ExpressionType) -> bool {
    left.category != right.category
        || left.kind.bytes().zip(right.kind.bytes()).is_some_and(|(left_size, right_size)| left_size != right_size)
}

/// Returns the reason why a value of one type may be read correctly as another type.
fn tolerance_reason(call: &ResolvedCall<'_, '_>, left: ExpressionType, right: ExpressionType) -> Option<CallReason> {
    if left.category != right.category {
        return (!left.category.is_data() && !right.category.is_data()).then_some(CallReason::SameBits);
    }
    let is_promotion =
        (left.kind.min(right.kind), left.kind.max(right.kind)) == (TypeKind::Default, TypeKind::Bytes(8));
    (is_promotion && (!left.category.is_data() || call.file.signatures.may_promote_reals))
        .then_some(CallReason::PromotedKind)
}

fn wrong_result(call: &ResolvedCall<'_, '_>, callee: &Signature) -> Option<Finding> {
    let (fault, reason) = match (call.site.is_function, callee.is_function) {
        (false, false) => return None,
        (false, true) => ("is a function, but is called as a subroutine".to_owned(), Some(CallReason::DiscardedResult)),
        (true, false) => ("is a subroutine, but is used as a function".to_owned(), None),
        (true, true) => {
            let symbol = call.caller.file.names().symbol(call.site.symbol?);
            let declared_type =
                call.file.types.symbol_type(symbol).filter(|_| !matches!(symbol.kind, SymbolKind::Generic { .. }))?;
            let result = callee.result.filter(|&result| types_differ(declared_type, result))?;
            let reason = tolerance_reason(call, declared_type, result);
            (format!("returns {result}, but has the type {declared_type} here"), reason)
        }
    };
    let mut finding = call.finding(&ARGUMENT_TYPE, call.site.span, "called here", format!("'{}' {fault}", callee.name));
    reason.into_iter().for_each(|reason| finding.lower_severity(reason));
    Some(finding)
}

fn wrong_type(call: &ResolvedCall<'_, '_>, actual: &Expression, dummy: &SignatureDummy) -> Option<Finding> {
    let (expected, symbol, names) = (dummy.type_?, call.symbol(actual), &call.caller.file.tree().names);
    let actual_type =
        call.file.types.expression_type(call.site.statement, actual).filter(|&type_| types_differ(type_, expected))?;
    let is_storage = symbol.is_some_and(|symbol| is_only_passed(call, symbol));
    let is_data = |declaration: &Symbol| matches!(declaration.kind, SymbolKind::Variable | SymbolKind::Parameter(_));
    if as_name(actual).is_some() && symbol.is_some_and(|symbol| !is_data(symbol)) {
        return None;
    }
    let is_zero_text = |text: &str| text.chars().all(|character| "0.de+".contains(character));
    let is_zero = matches!(&actual.kind, ExpressionKind::Literal(literal) if is_zero_text(names.text(literal.text)));
    let is_array = symbol.is_some_and(|symbol| symbol.shape.is_some());
    let is_reinterpreted = actual_type.category != expected.category
        && (symbol.is_some() || actual_type.category == TypeCategory::Character);
    let has_room = actual_type.kind.bytes() >= expected.kind.bytes();
    let is_narrowed = !dummy.is_array && !dummy.is_assigned && has_room;
    let result_fits =
        dummy.is_assigned && has_room && !matches!(expected.category, TypeCategory::Character | TypeCategory::Complex);
    let is_passed_on = dummy.usage == DummyUsage::PassedOn;
    let is_buffer =
        is_array && (is_storage || expected.category == TypeCategory::Character) || dummy.is_array && is_passed_on;
    let is_real_part = actual_type.category == TypeCategory::Complex
        && !types_differ(ExpressionType { category: TypeCategory::Real, ..actual_type }, expected);
    let reason = if dummy.usage == DummyUsage::Unused {
        Some(CallReason::UnusedArgument)
    } else if is_reinterpreted && (dummy.is_array || is_passed_on) || is_buffer {
        Some(CallReason::UntypedStorage)
    } else if dummy.usage < DummyUsage::Always && (is_zero || is_storage) {
        Some(CallReason::Placeholder)
    } else if is_storage && result_fits && call.is_ignored(actual) {
        Some(CallReason::IgnoredResult)
    } else if is_narrowed
        && (is_zero || is_real_part || !actual_type.category.is_data() && !expected.category.is_data())
    {
        Some(CallReason::SameBits)
    } else {
        tolerance_reason(call, actual_type, expected)
    };
    let message =
        format!("Argument '{}' of '{}' is {expected}, but the call passes {actual_type}", dummy.name, call.site.name);
    let mut finding = call.finding(&ARGUMENT_TYPE, actual.span, &format!("this is {actual_type}"), message);
    reason.into_iter().for_each(|reason| finding.lower_severity(reason));
    Some(finding)
}

/// Tests whether the caller does nothing with a variable of its own but pass it to procedures.
fn is_only_passed(call: &ResolvedCall<'_, '_>, symbol: &Symbol) -> bool {
    let mut uses =
        call.caller.mentions().all().iter().filter(|mention| mention.reference.parts[0].name.name == symbol.name);
    matches!(symbol.kind, SymbolKind::Variable)
        && (symbol.shape.is_some() || !(symbol.is_dummy || symbol.in_common || symbol.use_associated))
        && uses.all(|mention| matches!(mention.context, MentionContext::Argument { .. }))
}

fn scalar_for_array(call: &ResolvedCall<'_, '_>, actual: &Expression, dummy: &SignatureDummy) -> Option<Finding> {
    let passed_extent =
        || call.constant_value(call.site.arguments.get(dummy.extent_dummy?)?.expression()?)?.as_constant();
    let extent = dummy.extent.or_else(passed_extent).filter(|&extent| extent > 1)?;
    let actual_type = call.file.types.expression_type(call.site.statement, actual);
    actual_type.filter(|type_| type_.category != TypeCategory::Character)?;
    // Like an array element, these scalars may stand for the storage that follows them.
    let is_alone = |symbol: &Symbol| {
        symbol.is_scalar_variable() && !(symbol.is_dummy || symbol.in_common || symbol.is_equivalenced)
    };
    let is_scalar = matches!(actual.kind, ExpressionKind::Literal(_))
        || as_name(actual).is_some() && call.symbol(actual).is_some_and(is_alone);
    let message =
        || format!("Argument '{}' of '{}' has the extent {extent}, but gets a scalar", dummy.name, call.site.name);
    let mut finding = is_scalar.then(|| call.finding(&ARGUMENT_TYPE, actual.span, "this is a scalar", message()))?;
    if dummy.usage < DummyUsage::Always {
        finding.lower_severity(CallReason::Placeholder);
    }
    Some(finding)
}
