//! Indices that are not sums, such as `min(i+1,n)`. A shift of the array or of a loop may be written inside them.

use camfort_source::prescan::prescan;
use camfort_source::{PrescanOptions, is_name_byte, limits};
use camfort_syntax::forms::as_reference;
use camfort_syntax::{StatementKind, nesting};

use super::affine::{SumText, TextualSum, minus, names_in, plus_scaled, sum_of};
use super::footprints::substituted;

/// The intrinsic functions whose arguments are treated as indices.
const FUNCTIONS: [&str; 8] = ["min", "max", "min0", "max0", "mod", "modulo", "merge", "abs"];

/// The maximum number of parentheses in an index that is split. Each level of MIN or MAX may double its normal form.
const MAX_PARENTHESES: usize = 8;

/// Replaces variables in a sum, also inside products, quotients and the intrinsic functions of indices. The subscripts
/// of an index array stay as they are, because they have their own verdict.
pub(crate) fn with_values(sum: &TextualSum, value: &dyn Fn(&str) -> Option<TextualSum>) -> TextualSum {
    map_atoms(sum, &|atom| match intrinsic_call(atom) {
        Some((function, arguments)) => call(function, arguments.iter().map(|argument| with_values(argument, value))),
        None if has_reference(atom) => TextualSum::atom(atom.to_owned()),
        None => substituted(&TextualSum::atom(atom.to_owned()), value),
    })
}

/// Returns a form in which `min(i+1,n)-1` equals `min(n-1,i)`, and `modulo(i+n,n)` equals `modulo(i,n)`.
pub(crate) fn normal_form(sum: &TextualSum) -> TextualSum {
    map_atoms(sum, &|atom| {
        let Some((function, arguments)) = intrinsic_call(atom) else { return TextualSum::atom(atom.to_owned()) };
        let arguments = Vec::from_iter(arguments.iter().map(normal_form));
        match (function.trim_end_matches('0'), &arguments[..]) {
            // The argument that is moved out is chosen by the differences, which no shift changes.
            (function @ ("min" | "max"), _) => {
                let differences = |base: &TextualSum| {
                    let mut differences = Vec::from_iter(arguments.iter().map(|argument| minus(argument, base)));
                    differences.sort_unstable();
                    differences
                };
                let base = arguments.iter().min_by_key(|base| differences(base)).cloned().unwrap_or_default();
                plus_scaled(&base, 1, &call(function, differences(&base)))
            }
            ("modulo", [index, period]) => {
                let periods =
                    period.terms().next().and_then(|(atom, factor)| index.coefficient(atom).checked_div(factor));
                call(function, [plus_scaled(index, periods.unwrap_or(0).saturating_neg(), period), period.clone()])
            }
            _ => call(function, arguments),
        }
    })
}

/// Returns whether a difference of normal forms may be 0 although it has terms, as `mod(i+n,n)-mod(i,n)` may.
pub(crate) fn may_vanish(difference: &TextualSum) -> bool {
    let is_periodic = |name: &str| FUNCTIONS.contains(&name) && !name.starts_with("min") && !name.starts_with("max");
    let is_nested = |atom: &str| names_in(atom).filter(|name| FUNCTIONS.contains(name)).count() > 1;
    difference.atoms().any(|atom| atom.contains(['/', '*']) || names_in(atom).any(is_periodic) || is_nested(atom))
}

fn map_atoms(sum: &TextualSum, value: &dyn Fn(&str) -> TextualSum) -> TextualSum {
    let constant = TextualSum::constant(sum.constant_term());
    sum.terms().fold(constant, |result, (atom, coefficient)| plus_scaled(&result, coefficient, &value(atom)))
}

/// Returns whether a text refers to an array or a function.
fn has_reference(text: &str) -> bool {
    text.as_bytes().windows(2).any(|pair| is_name_byte(pair[0]) && pair[1] == b'(')
}

fn call(function: &str, arguments: impl IntoIterator<Item = TextualSum>) -> TextualSum {
    let texts = Vec::from_iter(arguments.into_iter().map(|argument| SumText(&argument).to_string()));
    TextualSum::atom(format!("{function}({})", texts.join(",")))
}

/// Splits an atom that is a reference to one of [`FUNCTIONS`] into the name and the arguments.
fn intrinsic_call(atom: &str) -> Option<(&str, Vec<TextualSum>)> {
    let (function, _) = atom.split_once('(').filter(|(name, _)| FUNCTIONS.contains(name))?;
    if limits::exceeds!(atom.matches('(').count(), MAX_PARENTHESES) {
        return None;
    }

    let source = prescan("index.f90", format!("x = {atom}\nend\n").into_bytes(), &PrescanOptions::default());
    let tree = nesting::parse(source);
    let StatementKind::Assignment { value, .. } = &tree.statements.first()?.kind else { return None };

    let mut arguments = Vec::new();
    for argument in as_reference(value)?.arguments() {
        if argument.keyword.is_some() {
            return None;
        }
        arguments.push(sum_of(argument.expression()?, &tree.names));
    }
    Some((function, arguments))
}
