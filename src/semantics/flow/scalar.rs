//! Resolves references to scalar variables: plain names, components and associate names.

use camfort_syntax::{ArgumentList, Expression, ExpressionKind, Name, Part, Reference, StatementId, Tree};

use crate::names::{PartClass, Resolved, SymbolId, SymbolKind};

/// Returns the scalar variable that a reference denotes, if any, as its base symbol and components. `x` and `d%x`
/// qualify, but the array element `a(i)` does not.
pub fn scalar_variable(
    tree: &Tree,
    resolved: &Resolved,
    id: StatementId,
    reference: &Reference,
) -> Option<(SymbolId, Vec<Name>)> {
    // Most array references can be rejected without resolving their names.
    if !may_be_scalar(reference) {
        return None;
    }
    let first = reference.parts.first()?;
    scalar_variable_with_symbol(tree, resolved, id, reference, resolved.symbol_at(id, first.name.name)?)
}

/// Returns the scalar variable that a reference denotes, if any. The reference must pass [`may_be_scalar`], and
/// `symbol` must be the symbol of its first name.
pub fn scalar_variable_with_symbol(
    tree: &Tree,
    resolved: &Resolved,
    id: StatementId,
    reference: &Reference,
    symbol: SymbolId,
) -> Option<(SymbolId, Vec<Name>)> {
    if associated_element(tree, resolved, symbol).is_some() {
        return None;
    }
    let is_scalar_class = |class| matches!(class, PartClass::Scalar | PartClass::Unknown | PartClass::Substring);
    if let [part] = reference.parts.as_slice() {
        let class = resolved.classify_first_part(symbol, part);
        let is_scalar = class == PartClass::Substring || part.lists.is_empty() && is_scalar_class(class);
        return is_scalar.then(|| (canonical_symbol(resolved, symbol), Vec::new()));
    }
    let without_lists = reference.parts.iter().all(|part| part.lists.is_empty());
    let classes = resolved.classify(tree, id, reference);
    let is_scalar =
        classes.iter().copied().all(is_scalar_class) && (without_lists || classes.contains(&PartClass::Substring));
    is_scalar.then(|| (canonical_symbol(resolved, symbol), resolved.component_path(&reference.parts)))
}

/// Returns whether a reference may be a scalar variable. A reference with parentheses qualifies only if it may be a
/// substring.
pub fn may_be_scalar(reference: &Reference) -> bool {
    let is_substring = |part: &Part| part.lists.first().is_some_and(ArgumentList::is_range);
    reference.parts.iter().all(|part| part.lists.is_empty()) || reference.parts.iter().any(is_substring)
}

/// Returns the selector of an associate name, with the statement that associates them. Returns `None` if the selector
/// is a whole variable.
pub fn selector_of<'t>(tree: &'t Tree, resolved: &Resolved, symbol: SymbolId) -> Option<(StatementId, &'t Expression)> {
    let SymbolKind::AssociateName { statement, index, whole_variable: None } = resolved.symbol(symbol).kind else {
        return None;
    };
    let selector = tree.statements[statement].kind.selectors().nth(index as usize)?;
    Some((statement, selector))
}

/// Returns the array element that an associate name denotes, with the statement that associates them.
pub fn associated_element<'t>(
    tree: &'t Tree,
    resolved: &Resolved,
    symbol: SymbolId,
) -> Option<(StatementId, &'t Expression)> {
    let (statement, selector) = selector_of(tree, resolved, symbol)?;
    let ExpressionKind::Reference(reference) = &selector.kind else { return None };
    let classes = resolved.classify(tree, statement, reference);
    let is_variable = classes.iter().all(|class| matches!(class, PartClass::Array { .. } | PartClass::Scalar));
    let is_element = is_variable && resolved.rank(tree, statement, selector) == Some(0);
    (is_element && classes.iter().any(|class| matches!(class, PartClass::Array { .. })))
        .then_some((statement, selector))
}

/// Resolves aliases: an associate name of a whole variable, or a second name of a module variable, maps to that
/// variable.
pub fn canonical_symbol(resolved: &Resolved, symbol: SymbolId) -> SymbolId {
    let kind = &resolved.symbol(symbol).kind;
    let symbol = if let &SymbolKind::AssociateName { whole_variable: Some(id), .. } = kind { id } else { symbol };
    resolved.symbol(symbol).same_as.unwrap_or(symbol)
}
