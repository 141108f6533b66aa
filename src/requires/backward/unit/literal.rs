//! The values of literal constants.

use camfort_syntax::{Literal, LiteralKind, StatementId, string_contents};

use super::variables::UnitVariables;
use crate::backward::build;
use crate::backward::formula::Formula;

/// Returns the value of a literal, or `None` if its form is not supported.
pub(super) fn literal_value(
    variables: &UnitVariables<'_>,
    statement: StatementId,
    literal: &Literal,
) -> Option<Formula> {
    let text = variables.tree.names.text(literal.text);
    match literal.kind {
        LiteralKind::Integer(value) => value.map(build::integer),
        LiteralKind::Real => real(variables, statement, text),
        LiteralKind::Logical(value) => Some(build::logical(value)),
        LiteralKind::Character => string_contents(text).map(|text| build::text(&text)),
        LiteralKind::Hollerith => text.split_once(['h', 'H']).map(|(_, text)| build::text(text)),
        LiteralKind::Boz => None,
    }
}

fn real(variables: &UnitVariables<'_>, statement: StatementId, text: &str) -> Option<Formula> {
    let (digits, kind) = match text.split_once('_') {
        Some((digits, kind)) => (digits, Some(kind)),
        None => (text, None),
    };
    let is_double = digits.contains(['d', 'D']);
    let kind = match kind {
        None if is_double => 8,
        None if digits.contains(['q', 'Q']) => 16,
        None => 4,
        Some(kind) => match kind.parse::<u8>() {
            Ok(kind) => kind,
            Err(_) => {
                let symbol = variables.resolved.symbol_at(statement, variables.tree.names.get(kind)?)?;
                u8::try_from(variables.parameter(symbol)?).ok()?
            }
        },
    };
    let value: f64 = digits.replace(['d', 'D'], "e").parse().ok()?;
    matches!(kind, 4 | 8).then(|| {
        // A decimal number is rounded once.
        let value = if kind == 4 { digits.parse::<f32>().map_or(value, f64::from) } else { value };
        build::real(value, kind)
    })
}
