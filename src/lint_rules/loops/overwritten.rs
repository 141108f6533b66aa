//! L006: an array, element or component is assigned twice in a row, and nothing reads the first value.

use camfort_diagnostics::Finding;
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::{PartClass, SymbolKind};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::forms::{ShiftedExpression, designator_form, form, last_subscripts, terms, unparenthesised};
use camfort_syntax::visit::Access;
use camfort_syntax::{Expression, ExpressionKind, StatementId, StatementKind, Tree, UnaryOperator};

use super::file::SuspectToken;
use super::reasons::LoopReason;
use super::rules::OVERWRITTEN_VALUE;
use super::unit::LoopUnit;
use crate::context::Mention;

/// The maximum distance, in statements, between the two assignments.
const MAX_DISTANCE: usize = 4;

pub(super) fn findings(unit: &LoopUnit<'_, '_>) -> Vec<Finding> {
    let stores = unit.mentions.all().iter().filter(|mention| mention.access == Access::Assigned);
    let overwrites: Vec<_> = stores.filter_map(|first| Some((first, overwriting_store(unit, first)?))).collect();
    let findings = overwrites.iter().enumerate().filter_map(|(index, &(first, second))| {
        let first_value = |store: &Mention<'_>| plain_value(unit, store.position).map(form);
        let has_same_fill = |(other_first, other_second): &(&Mention<'_>, &Mention<'_>)| {
            let interleaves = other_first.position < second.position && first.position < other_second.position;
            other_first.symbol == first.symbol && interleaves && first_value(other_first) == first_value(first)
        };
        let mut neighbours =
            [index.wrapping_sub(1), index + 1].into_iter().filter_map(|neighbour| overwrites.get(neighbour));
        finding(unit, first, second, neighbours.any(has_same_fill))
    });
    findings.collect()
}

/// Returns the right side of an unconditional assignment without side effects.
pub(super) fn plain_value<'t>(unit: &LoopUnit<'_, 't>, position: FlowPosition) -> Option<&'t Expression> {
    let id = *unit.flow.statements.get(position)?;
    let StatementKind::Assignment { value, .. } = &unit.file.tree.statements[id].kind else { return None };
    (!unit.file.tree.is_masked(id) && !unit.has_calls(position..=position)).then_some(value)
}

/// Returns the target of a later assignment that overwrites `first` before anything can read its value.
fn overwriting_store<'u, 't>(unit: &'u LoopUnit<'_, 't>, first: &Mention<'t>) -> Option<&'u Mention<'t>> {
    let (file, flow) = (unit.file, &unit.flow);
    plain_value(unit, first.position)?;
    let key = ArrayKey::new(first.symbol, &first.reference.parts);
    let second =
        unit.mentions.references_within(&key, first.position + 1..=first.position + MAX_DISTANCE).find(|next| {
            next.access != Access::Assigned || designator_form(next.reference) == designator_form(first.reference)
        })?;
    let (start, end) = (flow.statements[first.position], flow.statements[second.position]);
    let range = first.position + 1..=second.position;
    let variable = file.resolved.symbol(first.symbol);
    let classes = file.resolved.classify(file.tree, start, first.reference);
    if unit.mentions.references_within(&key, range.clone()).any(|mention| mention.access != Access::Assigned)
        || unit.mentions.has_parent_within(&key, range.clone())
        || key.components.is_empty() && !classes.iter().any(|class| matches!(class, PartClass::Array { .. }))
        || variable.is_equivalenced
        || variable.is_volatile
        || !matches!(variable.kind, SymbolKind::Variable)
        || flow.control.block_of[first.position] != flow.control.block_of[second.position]
        || file.hidden_text.may_hide(variable.name, start, end)
        || has_directive_between(file.tree, start, end)
        || file.tree.source.leaves_conditional(first.reference.span(), second.reference.span())
    {
        return None;
    }
    let target = first.reference.span();
    let in_subscripts = |symbol| {
        let mut mentions = unit.mentions.in_statement(first.position).iter().skip(1);
        mentions.any(|mention| mention.symbol == symbol && target.encloses(mention.reference.span()))
    };
    let may_alias = variable.is_pointer || variable.is_target;
    let names_parent =
        |mention: &Mention<'_>| mention.reference.parts.iter().any(|part| file.resolved.is_parent_component(part));
    let interferes = |mention: &Mention<'_>| {
        let declaration = file.resolved.symbol(mention.symbol);
        let is_alias =
            mention.symbol != first.symbol && (declaration.is_pointer || variable.is_pointer && declaration.is_target);
        matches!(declaration.kind, SymbolKind::StatementFunction { .. } | SymbolKind::AssociateName { .. })
            || mention.symbol == first.symbol
                && mention.access != Access::Assigned
                && (names_parent(first) || names_parent(mention))
            || may_alias && is_alias && mention.reference.parts.len() == 1
            || mention.access == Access::Assigned
                && mention.position != second.position
                && in_subscripts(mention.symbol)
    };
    let is_transparent = |position: FlowPosition| {
        plain_value(unit, position).is_some() && !unit.mentions.in_statement(position).iter().any(interferes)
    };
    (range.start().index()..=range.end().index()).map(FlowPosition::new).all(is_transparent).then_some(second)
}

/// Tests whether a directive lies between two statements. It may copy a value, make a variable
/// private, or let other threads read it.
fn has_directive_between(tree: &Tree, first: StatementId, second: StatementId) -> bool {
    let directives = &tree.source.directives;
    let next = directives.get(directives.partition_point(|directive| directive.statements_before <= first.raw()));
    next.is_some_and(|directive| directive.statements_before <= second.raw())
}

/// Reports a lost value. `is_fill` says whether the first value is a default for several elements, as `p` is in
/// `a(1) = p; a(2) = p; a(1) = r; a(2) = s`.
fn finding(unit: &LoopUnit<'_, '_>, first: &Mention<'_>, second: &Mention<'_>, is_fill: bool) -> Option<Finding> {
    let (file, statement) = (unit.file, unit.flow.statements[second.position]);
    let (old, new) = (plain_value(unit, first.position)?, plain_value(unit, second.position)?);
    if is_default(unit, first, old) || file.tree.is_from_macro(statement) {
        return None;
    }
    // Authors often keep an alternative formula above the one in use. A list with a wrong slot, or one formula for two
    // directions, has two values of the same structure.
    let reason = match differences(old, new) {
        None => Some(LoopReason::DifferentFormula),
        Some(OperandDifferences { leaves: 0, subscripts: 0 }) => Some(LoopReason::SameOperands),
        Some(OperandDifferences { leaves: 0, subscripts: 2.. }) => None,
        Some(_) if !has_fixed_slot(unit, first) => Some(LoopReason::NoConstantSubscript),
        Some(_) => is_fill.then_some(LoopReason::DefaultValue),
    };
    let span = second.reference.span();
    let target = file.quote(statement, span);
    let message = format!("'{target}' is assigned again before its value is used");
    let site = SuspectToken { statement, span, label: "overwritten here" };
    let mut finding = file.finding(&OVERWRITTEN_VALUE, reason, site, message);
    finding.add_subject(&target);
    finding.cite(file.location(unit.statement(first.position).span), "this value is never used");
    Some(finding)
}

/// The counts of differing operands between two expressions of the same structure.
#[derive(Default)]
struct OperandDifferences {
    /// The number of operands that are different names or literals.
    leaves: usize,
    /// The number of operands that have the same name but different subscripts or arguments.
    subscripts: usize,
}

/// Tests whether two expressions are one formula for different variables.
pub(super) fn is_renamed_formula(old: &Expression, new: &Expression) -> bool {
    matches!(old.kind, ExpressionKind::Binary(_))
        && matches!(differences(old, new), Some(OperandDifferences { leaves: 1.., subscripts: 0 }))
}

/// Compares two expressions; `None` if their operators differ.
fn differences(old: &Expression, new: &Expression) -> Option<OperandDifferences> {
    let mut counts = OperandDifferences::default();
    let mut pending = vec![(old, new)];
    while let Some((old, new)) = pending.pop() {
        let (old, new) = (unparenthesised(old), unparenthesised(new));
        match (&old.kind, &new.kind) {
            _ if form(old) == form(new) => {}
            (ExpressionKind::Binary(old), ExpressionKind::Binary(new))
                if old.rest.iter().map(|(operator, _)| operator).eq(new.rest.iter().map(|(operator, _)| operator)) =>
            {
                pending.extend(old.operands().zip(new.operands()));
            }
            (ExpressionKind::Unary(_, old), ExpressionKind::Unary(_, new)) => pending.push((&**old, &**new)),
            // A leading sign makes another value of the same formula.
            (ExpressionKind::Unary(UnaryOperator::Minus, operand), _) => {
                counts.leaves += 1;
                pending.push((&**operand, new));
            }
            (_, ExpressionKind::Unary(UnaryOperator::Minus, _)) => pending.push((new, old)),
            (ExpressionKind::Reference(old), ExpressionKind::Reference(new))
                if old.parts.iter().map(|part| part.name.name).eq(new.parts.iter().map(|part| part.name.name)) =>
            {
                counts.subscripts += 1;
            }
            (ExpressionKind::Reference(old), ExpressionKind::Reference(new))
                if old.arguments().next().is_some() == new.arguments().next().is_some() =>
            {
                counts.leaves += 1;
            }
            (ExpressionKind::Literal(_), ExpressionKind::Literal(_)) => counts.leaves += 1,
            _ => return None,
        }
    }
    Some(counts)
}

/// Tests whether an assigned value is a constant. Programs often assign such a default value and then overwrite it.
fn is_default(unit: &LoopUnit<'_, '_>, target: &Mention<'_>, value: &Expression) -> bool {
    let is_constant = |mention: &Mention<'_>| {
        let kind = &unit.file.resolved.symbol(mention.symbol).kind;
        !matches!(kind, SymbolKind::Variable | SymbolKind::AssociateName { .. })
    };
    let mut in_value = unit.mentions_in(target.position, value.span);
    matches!(terms(value)[..], [(_, Expression { kind: ExpressionKind::Literal(_), .. })]) || in_value.all(is_constant)
}

/// Tests whether the target of an assignment is a whole component or has a constant subscript.
fn has_fixed_slot(unit: &LoopUnit<'_, '_>, target: &Mention<'_>) -> bool {
    let (file, id) = (unit.file, unit.flow.statements[target.position]);
    let arguments = last_subscripts(target.reference).map_or(&[][..], |(_, arguments)| arguments);
    let mut subscripts = arguments.iter().filter_map(|subscript| subscript.expression());
    target.reference.parts.len() > 1 && target.reference.arguments().next().is_none()
        || subscripts.any(|subscript| {
            ShiftedExpression::new(subscript).base.is_none()
                || file.resolved.integer_constant(file.tree, id, subscript).is_some()
        })
}
