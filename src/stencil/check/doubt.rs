//! Finds the Fortran names whose meaning is unknown and could change whether a specification holds. The specification
//! is then reported as not checked (S018), and never as wrong.

use camfort_semantics::flow::assignment_of;
use camfort_semantics::names::UnknownReason;
use camfort_source::Span;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{Reference, StatementId, Tree};

use super::claim::{Claim, arrays};
use super::input::CheckInput;
use crate::computations::{ArrayAccess, BaseKind, Computation, Reason};
use crate::spec::SpelledName;

/// Returns a sentence about a name of unknown meaning in the reads of an array, if there is such a name.
/// `is_kind_violation` is set if the violation is a `stencil` specified as an `access` or the reverse; the assignment's
/// left side is then searched too.
pub(super) fn doubt_about_reads(
    input: CheckInput<'_>,
    claim: &Claim<'_>,
    access: &ArrayAccess,
    is_kind_violation: bool,
) -> Option<String> {
    let mut reads = access.reads.iter();
    let in_reads =
        reads.find_map(|read| find_doubt(input, claim.computation, read.statement, |span| read.span.encloses(span)));

    // A left side with subscripts is an array whatever its declaration, but its bounds may be unknown.
    let is_bare = |target: &Reference| target.parts.iter().all(|part| part.lists.is_empty());
    let mut indices =
        access.classified.iter().flat_map(|read| &read.subscripts).filter_map(|subscript| subscript.based.as_deref());
    let has_shifted_section = indices.any(|index| index.kind == BaseKind::Section);
    let on_left = || {
        let target = left_side(input, claim.computation)
            .filter(|target| has_shifted_section || is_kind_violation && is_bare(target))?;
        reference_doubt(input, claim.computation.statement, target)
    };
    in_reads.or_else(on_left).map(doubt_text)
}

/// Returns a sentence about a name of unknown meaning that may be the reason why an array's reads cannot be described,
/// if there is such a name.
pub(super) fn doubt_about_undescribed(
    input: CheckInput<'_>,
    computation: &Computation,
    reason: Reason,
    blamed_span: Span,
) -> Option<String> {
    // The reference to a procedure encloses the array that is passed to it.
    let is_blamed = |span: Span| blamed_span.encloses(span) || span.encloses(blamed_span);
    let statements = &input.scopes.tree.statements;
    let mut enclosing_statements =
        statements.iter_enumerated().filter(|(_, statement)| statement.span.encloses(blamed_span));
    let mut in_blamed_code = || enclosing_statements.find_map(|(id, _)| find_doubt(input, computation, id, is_blamed));
    let may_be_of_bounds = matches!(reason, Reason::NonNeighbourIndex | Reason::SymbolicOffset);
    let on_left = || reference_doubt(input, computation.statement, left_side(input, computation)?);
    in_blamed_code().or_else(|| if may_be_of_bounds { on_left() } else { None }).map(doubt_text)
}

/// Returns a sentence about a name of unknown meaning that may explain why a computation does not appear to read a
/// specified array, if there is such a name.
pub(super) fn doubt_about_unread(
    input: CheckInput<'_>,
    statement: StatementId,
    computation: &Computation,
    variable: &SpelledName,
) -> Option<String> {
    // An unknown `f(i)` may be a function that reads the specified array.
    let undescribed_arrays = arrays(computation).filter_map(|array| array.access.err());
    let mut unknown_arrays = undescribed_arrays
        .filter(|undescribed| matches!(undescribed.reason, Reason::UndeclaredArray | Reason::ProcedureInFlow));
    let in_flow = unknown_arrays
        .find_map(|undescribed| doubt_about_undescribed(input, computation, undescribed.reason, undescribed.span));

    let key = variable.text.in_lower_case();
    let names = &input.scopes.tree.names;
    let is_named = |reference: &Reference| {
        let mut part_names = reference.parts.iter().map(|part| names.text(part.name.name));
        key.names().all(|name| part_names.any(|part_name| part_name == name))
    };
    // Without its declaration, the array in `b = a` looks like a scalar, and so has no reads.
    in_flow.or_else(|| {
        let mut named_references =
            references(input.scopes.tree, statement).into_iter().filter(|(reference, _)| is_named(reference));
        named_references.find_map(|(reference, _)| reference_doubt(input, statement, reference)).map(doubt_text)
    })
}

fn doubt_text(UnknownReason { subject, .. }: UnknownReason) -> String {
    format!("{subject} is unknown: no declaration was found")
}

fn left_side<'s>(input: CheckInput<'s>, computation: &Computation) -> Option<&'s Reference> {
    if !computation.is_assignment {
        return None;
    }
    assignment_of(&input.scopes.tree.statements[computation.statement].kind).map(|(target, ..)| target)
}

/// Finds the first reference in a statement whose meaning is unknown. Only references whose span `is_candidate` accepts
/// are considered.
fn find_doubt(
    input: CheckInput<'_>,
    computation: &Computation,
    statement: StatementId,
    is_candidate: impl Fn(Span) -> bool,
) -> Option<UnknownReason> {
    // A loop variable is an integer whatever its declaration.
    let is_loop_variable = |reference: &Reference| {
        let symbol = reference.as_name().and_then(|name| input.scopes.resolved.symbol_at(statement, name.name));
        computation.loops.iter().any(|&(loop_variable, _)| Some(loop_variable) == symbol)
    };
    let references = references(input.scopes.tree, statement).into_iter();
    let mut candidates =
        references.filter(|(reference, _)| is_candidate(reference.span()) && !is_loop_variable(reference));
    candidates.find_map(|(reference, _)| reference_doubt(input, statement, reference))
}

fn reference_doubt(input: CheckInput<'_>, statement: StatementId, reference: &Reference) -> Option<UnknownReason> {
    input.scopes.resolved.unknown_reason(input.scopes.tree, statement, reference)
}

/// Returns the references in a statement, each with the way in which it is accessed.
pub(super) fn references(tree: &Tree, statement: StatementId) -> Vec<(&Reference, Access)> {
    let mut references = Vec::new();
    walk_references(&tree.names, &tree.statements[statement].kind, &mut |reference, access| {
        references.push((reference, access));
    });
    references
}
