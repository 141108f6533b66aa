//! The values of literal constants.

use camfort_semantics::names::ExpressionContext;
use camfort_syntax::{Literal, LiteralKind, StatementId, string_contents};

use super::variables::UnitVariables;
use crate::backward::build;
use crate::backward::term::StateTerm;

/// Returns the value of a literal, or `None` if its form is not supported.
pub(super) fn literal_value(
    variables: &UnitVariables<'_>,
    statement: StatementId,
    literal: &Literal,
) -> Option<StateTerm> {
    let text = variables.tree.names.text(literal.text);
    match literal.kind {
        LiteralKind::Integer(value) => value.map(build::integer),
        LiteralKind::Real => {
            let context = ExpressionContext { tree: variables.tree, resolved: variables.resolved, statement };
            context.real_literal(literal).map(|(value, kind)| build::real(value, kind))
        }
        LiteralKind::Logical(value) => Some(build::logical(value)),
        LiteralKind::Character => string_contents(text).map(|text| build::text(&text)),
        LiteralKind::Hollerith => text.split_once(['h', 'H']).map(|(_, text)| build::text(text)),
        LiteralKind::Boz => None,
    }
}
