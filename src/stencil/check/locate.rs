//! Resolves a name in a specification to an array of a computation.

use camfort_diagnostics::Finding;
use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::names::SymbolId;
use camfort_syntax::StatementId;

use super::claim::{Claim, ComputationArray, arrays};
use super::finding::not_read_finding;
use super::input::CheckInput;
use crate::attach::{AttachedSpecification, finding, name_span};
use crate::computations::Computation;
use crate::rules;
use crate::spec::SpelledName;

/// Finds the array that a name in a specification refers to.
///
/// # Errors
///
/// The finding S014 or S006, if there is no such array.
pub(super) fn locate_claim<'s>(
    input: CheckInput<'s>,
    number: usize,
    attachment: &'s AttachedSpecification,
    variable: &'s SpelledName,
) -> Result<Claim<'s>, Box<Finding>> {
    let result = match attachment.construct_end {
        None => locate_in_assignment(input, attachment, variable),
        Some(last) => locate_in_construct(input, attachment, last, variable),
    };
    result.map(|(computation, array)| Claim {
        specification_index: number,
        attached: attachment,
        variable,
        computation,
        array,
    })
}

fn locate_in_assignment<'s>(
    input: CheckInput<'s>,
    attachment: &'s AttachedSpecification,
    variable: &SpelledName,
) -> Result<(&'s Computation, ComputationArray<'s>), Box<Finding>> {
    let computation = computation_of(input, attachment.statement);
    let candidates = computation
        .map(|computation| (computation, matching_arrays(input, computation, attachment.statement, variable)));
    match candidates.as_ref().map(|(computation, arrays)| (*computation, arrays.as_slice())) {
        Some((computation, [array])) => Ok((computation, *array)),
        None | Some((_, [])) => Err(Box::new(not_read_finding(input, attachment, variable, computation))),
        Some((_, ambiguous_arrays)) => {
            let names: Vec<String> = ambiguous_arrays.iter().map(|array| format!("'{}'", array.spelling())).collect();
            let message = format!("'{}' is ambiguous between {}: write the full name", variable.text, names.join(", "));
            Err(unattached_finding(input, attachment, variable, message))
        }
    }
}

/// Returns the array computation for an assignment, or `None` if the assignment is not a computation root and has no
/// specification.
pub(super) fn computation_of(input: CheckInput<'_>, statement: StatementId) -> Option<&Computation> {
    let index = input.computations.binary_search_by_key(&statement, |computation| computation.statement).ok()?;
    input.computations.get(index)
}

/// Finds the array that a specification names, if the specification is above a DO, FORALL or WHERE construct. Exactly
/// one computation in the construct must read the array.
fn locate_in_construct<'s>(
    input: CheckInput<'s>,
    attachment: &AttachedSpecification,
    last: StatementId,
    variable: &SpelledName,
) -> Result<(&'s Computation, ComputationArray<'s>), Box<Finding>> {
    let name = &variable.text;
    let computations = input.computations;
    let first = computations.partition_point(|computation| computation.statement < attachment.statement);
    let mut candidates: Vec<_> = computations[first..]
        .iter()
        .take_while(|computation| computation.statement <= last)
        .filter(|computation| computation.is_root)
        .flat_map(|computation| {
            let arrays = matching_arrays(input, computation, attachment.statement, variable);
            arrays.into_iter().map(move |array| (computation, array))
        })
        .collect();
    // A specification above a loop describes the computation that varies with the loop, if there is one.
    if candidates.iter().any(|(computation, _)| !computation.is_origin_root) {
        candidates.retain(|(computation, _)| !computation.is_origin_root);
    }
    let tree = input.scopes.tree;
    let message = match candidates.as_slice() {
        [candidate] => return Ok(*candidate),
        [] => format!("No array computation in this construct reads '{name}'"),
        ambiguous_candidates => {
            let describe = |(computation, array): &(&Computation, ComputationArray<'_>)| {
                let line = tree.source.texts.locate(input.statement_span(computation.statement)).1.line;
                format!("'{}' in line {line}", array.spelling())
            };
            let descriptions: Vec<String> = ambiguous_candidates.iter().map(describe).collect();
            format!("'{name}' is ambiguous in this construct: {}", descriptions.join(", "))
        }
    };
    Err(unattached_finding(input, attachment, variable, message))
}

/// Returns an S006 finding at a name in a specification.
fn unattached_finding(
    input: CheckInput<'_>,
    attachment: &AttachedSpecification,
    variable: &SpelledName,
    message: String,
) -> Box<Finding> {
    Box::new(finding(
        input.scopes.tree,
        &rules::UNATTACHED_SPECIFICATION,
        name_span(&attachment.text, variable),
        message,
    ))
}

/// Returns the arrays that a name in a specification can refer to. An array with exactly this designator, such as
/// `grid%t`, is preferred; if there are two, the one in scope wins. Otherwise the name may match one part of a
/// designator, as `t` matches `grid%t`.
fn matching_arrays<'s>(
    input: CheckInput<'s>,
    computation: &'s Computation,
    statement: StatementId,
    variable: &SpelledName,
) -> Vec<ComputationArray<'s>> {
    let name = variable.key();
    let exact_matches: Vec<ComputationArray<'s>> = arrays(computation).filter(|array| array.name() == name).collect();
    let is_in_scope = |array: &&ComputationArray<'s>| {
        let symbol = array.key().symbol;
        let resolved = input.scopes.resolved;
        resolved.symbol_at(statement, resolved.symbol(symbol).name) == Some(symbol)
    };
    match exact_matches.as_slice() {
        [] => {
            let declared_symbol = resolve_name(input, statement, &name);
            let is_partial_match = |array: &ComputationArray<'s>| {
                array.name().split('%').any(|part| part == name)
                    && declared_symbol.is_none_or(|symbol| array.key().symbol == symbol)
            };
            arrays(computation).filter(is_partial_match).collect()
        }
        [_] => exact_matches,
        candidates => candidates.iter().find(is_in_scope).map_or(exact_matches.clone(), |array| vec![*array]),
    }
}

/// Resolves a name at the position of a specification. A declared name takes precedence over a component with the same
/// name.
fn resolve_name(input: CheckInput<'_>, statement: StatementId, name: &str) -> Option<SymbolId> {
    let resolved = input.scopes.resolved;
    let symbol = resolved.symbol_at(statement, input.scopes.tree.names.get(name)?)?;
    let is_declared = resolved.symbol(symbol).declaration_span.is_some() || resolved.symbol(symbol).use_associated;
    is_declared.then(|| canonical_symbol(resolved, symbol))
}
