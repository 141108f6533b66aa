//! Indices that are not sums, such as `min(i+1,n)`. A shift of the array or of a loop may be written inside them.

use camfort_source::limits;

use super::affine::{TextualSum, expanded, minus, plus_scaled, written};
use super::atom::{Atom, AtomKind};
use super::footprints::substituted;

/// The intrinsic functions whose arguments are treated as indices.
const FUNCTIONS: [&str; 8] = ["min", "max", "min0", "max0", "mod", "modulo", "merge", "abs"];

/// The maximum number of parentheses in an index that is split. Each level of MIN or MAX may double its normal form.
const MAX_PARENTHESES: usize = 8;

/// Replaces variables in a sum, also inside products, quotients and the intrinsic functions of indices. The subscripts
/// of an index array stay as they are, because they have their own verdict.
pub(crate) fn with_values(sum: &TextualSum, value: &dyn Fn(&Atom) -> Option<TextualSum>) -> TextualSum {
    map_atoms(sum, &|atom| match intrinsic_call(atom) {
        Some((function, arguments)) => call(function, arguments.iter().map(|argument| with_values(argument, value))),
        None if atom.contains(|kind| *kind == AtomKind::Reference) => TextualSum::atom(atom.clone()),
        None => substituted(&TextualSum::atom(atom.clone()), value),
    })
}

/// Returns a form in which `min(i+1,n)-1` equals `min(n-1,i)`, and `modulo(i+n,n)` equals `modulo(i,n)`.
pub(crate) fn normal_form(sum: &TextualSum) -> TextualSum {
    map_atoms(sum, &|atom| {
        let Some((function, arguments)) = intrinsic_call(atom) else { return TextualSum::atom(atom.clone()) };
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
    let is_periodic = |function: &&str| !function.starts_with("min") && !function.starts_with("max");
    difference.atoms().any(|atom| {
        let functions = Vec::from_iter(atom.descendants().filter_map(intrinsic_name));
        atom.contains(AtomKind::is_multiplicative) || functions.iter().any(is_periodic) || functions.len() > 1
    })
}

fn map_atoms(sum: &TextualSum, value: &dyn Fn(&Atom) -> TextualSum) -> TextualSum {
    let constant = TextualSum::constant(sum.constant_term());
    sum.terms().fold(constant, |result, (atom, coefficient)| plus_scaled(&result, coefficient, &value(atom)))
}

fn call(function: &str, arguments: impl IntoIterator<Item = TextualSum>) -> TextualSum {
    TextualSum::atom(Atom::call(function, arguments.into_iter().map(|argument| written(&argument))))
}

/// Returns the name of the function, if an atom is a reference to one of [`FUNCTIONS`].
fn intrinsic_name(atom: &Atom) -> Option<&str> {
    let name = atom.parts().first()?.text();
    (*atom.kind() == AtomKind::Reference && FUNCTIONS.contains(&name)).then_some(name)
}

/// Splits an atom that is a reference to one of [`FUNCTIONS`] into the name and the arguments.
fn intrinsic_call(atom: &Atom) -> Option<(&str, Vec<TextualSum>)> {
    let function = intrinsic_name(atom)?;
    if limits::exceeds!(atom.descendants().filter(|part| part.kind().has_parentheses()).count(), MAX_PARENTHESES) {
        return None;
    }

    // Keywords may reorder the arguments, as in `modulo(p=n,a=i)`, and `max(1:n)` is a section of an array.
    let arguments = &atom.parts()[1..];
    if arguments.iter().map(Atom::kind).any(|kind| kind.has_operator("=") || kind.has_operator(":")) {
        return None;
    }
    Some((function, arguments.iter().map(expanded).collect()))
}
