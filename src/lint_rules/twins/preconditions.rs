//! Decides whether a correction is offered as a replacement, which editors and `--fix-code` apply, or only as advice.
//! The constraints of the language are checked later, for all families, in [`crate::replacements`].

use camfort_semantics::names::{Shape, Symbol, SymbolKind};
use camfort_syntax::{Name, StatementKind};

use super::context::TwinContext;
use super::correction::sites_nearest_first;
use super::fragment::SkeletonLabel;
use super::site::{IndexBase, SiteKind, TwinSite, key_of};
use super::suspicion::TwinSuspicion;
use super::verdict::ReportedSuspicion;

/// Returns whether the correction is the only likely one, and leaves the statement valid. A finding that is only a note
/// is too uncertain to change the code.
pub(super) fn is_replaceable(context: &TwinContext<'_, '_>, accusation: &ReportedSuspicion<'_>) -> bool {
    let (suspicion, suspect) = (accusation.suspicion, context.site(accusation.suspicion.suspect));
    if !accusation.reasons.is_empty() || accusation.is_contested || context.tree.is_from_macro(suspect.statement) {
        return false;
    }
    let is_shape = context.file.root(context.file.owners[suspicion.suspect]).label == SkeletonLabel::Shape;
    let statement = context.tree.statements[suspect.statement].kind.executed_statement();
    match suspect.kind {
        SiteKind::Variable => {
            let mut names = suspicion.corrections(context).map(|(_, old, new)| old.name().zip(new.name()));
            !is_shape && names.all(|names| names.is_some_and(|names| is_declared_alike(context, suspect, names)))
        }
        // The bounds in a declaration must be specification expressions, and other statements rely on them.
        SiteKind::Indices => {
            (!is_shape || matches!(statement, StatementKind::Allocate { .. })) && has_known_indices(context, suspicion)
        }
        // Another procedure may have another interface, and another literal may have another kind.
        SiteKind::Procedure | SiteKind::Number | SiteKind::Text => false,
    }
}

/// Returns whether the expected indices have a precedent, and the text of each new index comes from the suspect's
/// scope. A suspect that differs from its twin too is not a missed edit, so the prediction may repair only a part of
/// it.
fn has_known_indices(context: &TwinContext<'_, '_>, suspicion: &TwinSuspicion) -> bool {
    let suspect = context.site(suspicion.suspect);
    let scope = |site: &TwinSite<'_>| context.resolved.scope_of(site.statement);
    let is_in_scope = |base| {
        matches!(base, IndexBase::Zero | IndexBase::Omitted)
            || sites_nearest_first(context, suspicion)
                .find(|site| site.value.iter().any(|index| index.base == base))
                .is_some_and(|site| scope(site) == scope(suspect))
    };
    let is_missed_edit = suspect.key == context.site(suspicion.model).key;
    (is_missed_edit || suspicion.expected.as_ref().is_some_and(|expected| context.usage.occurs(key_of(expected))))
        && suspicion.corrections(context).all(|(_, _, new)| is_in_scope(new.base))
}

/// Returns whether two variables or components have the same type, kind and attributes, so that one is valid wherever
/// the other is. Their constant bounds must agree too, unless `site` refers to a single element.
fn is_declared_alike(context: &TwinContext<'_, '_>, site: &TwinSite<'_>, (old, new): (Name, Name)) -> bool {
    let is_element =
        site.companion.is_some_and(|indices| context.site(indices).written_indices.iter().all(|index| !index.is_bound));
    let conforms = |old: &Option<Shape>, new: &Option<Shape>| {
        is_element || old.as_ref().map(|shape| &shape.bounds) == new.as_ref().map(|shape| &shape.bounds)
    };
    if !site.object.is_empty() {
        let Some((old, new)) = context.component(site, old).zip(context.component(site, new)) else { return false };
        return (old.type_, old.attributes) == (new.type_, new.attributes) && conforms(&old.shape, &new.shape);
    }
    let symbol = |name| Some(context.resolved.symbol(context.resolved.symbol_at(site.statement, name)?));
    let Some((old, new)) = symbol(old).zip(symbol(new)) else { return false };
    let is_known =
        |symbol: &Symbol| matches!(symbol.kind, SymbolKind::Variable | SymbolKind::Parameter(_)) && !symbol.is_doubtful;
    let attributes = |symbol: &Symbol| [symbol.is_pointer, symbol.is_allocatable, symbol.is_target, symbol.is_optional];
    is_known(old)
        && is_known(new)
        && (old.type_, attributes(old)) == (new.type_, attributes(new))
        && conforms(&old.shape, &new.shape)
}
