//! Finds the Fortran names whose meaning is unknown and could change whether a specification holds. The specification
//! is then reported as not checked (S018), and never as wrong.

use camfort_semantics::flow::assignment_of;
use camfort_semantics::names::Doubt;
use camfort_source::Span;
use camfort_syntax::visit::{Access, StatementVisitor, Visitor, walk_expression, walk_reference, walk_statement};
use camfort_syntax::{Expression, Identifier, NameTable, Reference, Statement, StatementId};

use super::claim::{Claim, arrays};
use super::input::CheckInput;
use crate::computations::{ArrayAccess, Computation, Reason, Undescribed};
use crate::spec::SpelledName;

/// Returns a sentence about a name of unknown meaning in the reads of an array, if there is such a name. `of_kind` is
/// set if the violation is a `stencil` specified as an `access` or the reverse; the assignment's left side is then
/// searched too.
pub(super) fn of_described(
    input: CheckInput<'_>,
    claim: &Claim<'_>,
    access: &ArrayAccess,
    of_kind: bool,
) -> Option<String> {
    let in_reads = access.reads.iter().find_map(|read| {
        let is_in_read = |span: Span| read.span.encloses(span);
        doubt(input, claim.computation, read.statement, is_in_read)
    });
    // A left side with subscripts is an array whatever its declaration.
    let is_bare = |target: &&Reference| target.parts.iter().all(|part| part.lists.is_empty());
    let on_left = || {
        let target = left_side(input, claim.computation).filter(is_bare)?;
        doubt_of(input, claim.computation.statement, target)
    };
    in_reads.or_else(|| of_kind.then(on_left).flatten()).map(sentence)
}

/// Returns a sentence about a name of unknown meaning that may be the reason why an array's reads cannot be described,
/// if there is such a name.
pub(super) fn of_undescribed(
    input: CheckInput<'_>,
    computation: &Computation,
    undescribed: &Undescribed,
) -> Option<String> {
    let blamed = undescribed.span;
    // The reference to a procedure encloses the array that is passed to it.
    let is_blamed = |span: Span| blamed.encloses(span) || span.encloses(blamed);
    let statements = &input.scopes.tree.statements;
    let mut holding = statements.iter_enumerated().filter(|(_, statement)| statement.span.encloses(blamed));
    let mut at_place = || holding.find_map(|(id, _)| doubt(input, computation, id, is_blamed));
    let may_be_of_bounds = matches!(undescribed.reason, Reason::NonNeighbourIndex | Reason::SymbolicOffset);
    let on_left = || doubt_of(input, computation.statement, left_side(input, computation)?);
    at_place().or_else(|| may_be_of_bounds.then(on_left).flatten()).map(sentence)
}

/// Returns a sentence about a name of unknown meaning that may explain why a computation does not appear to read a
/// specified array, if there is such a name.
pub(super) fn of_not_read(
    input: CheckInput<'_>,
    statement: StatementId,
    computation: Option<&Computation>,
    variable: &SpelledName,
) -> Option<String> {
    let unknown = computation.into_iter().flat_map(arrays).filter_map(|array| array.described.err());
    let mut unknown =
        unknown.filter(|undescribed| matches!(undescribed.reason, Reason::UndeclaredArray | Reason::ProcedureInFlow));
    let in_flow = computation
        .and_then(|computation| unknown.find_map(|undescribed| of_undescribed(input, computation, undescribed)));
    let key = variable.key();
    let names = &input.scopes.tree.names;
    let is_named = |reference: &Reference| {
        let mut parts = reference.parts.iter().map(|part| names.text(part.name.name));
        key.split('%').all(|name| parts.any(|part| part == name))
    };
    in_flow.or_else(|| {
        references(input, statement).into_iter().find_map(|(reference, _)| {
            let doubt = is_named(reference).then(|| doubt_of(input, statement, reference)).flatten();
            doubt.map(sentence)
        })
    })
}

fn sentence(doubt: Doubt) -> String {
    let Doubt { subject, modules } = doubt;
    let quoted: Vec<String> = modules.iter().map(|module| format!("'{module}'")).collect();
    match quoted.split_last() {
        None => format!("{subject} is unknown: no declaration was found"),
        Some((only, [])) => format!("{subject} is unknown, because module {only} was not found"),
        Some((last, others)) => {
            format!("{subject} is unknown, because modules {} and {last} were not found", others.join(", "))
        }
    }
}

/// Returns the left side of a computation.
fn left_side<'s>(input: CheckInput<'s>, computation: &Computation) -> Option<&'s Reference> {
    assignment_of(&input.scopes.tree.statements[computation.statement].kind).map(|(target, ..)| target)
}

/// Finds the first reference in a statement whose meaning is unknown. Only references whose span `is_meant` accepts are
/// considered.
fn doubt(
    input: CheckInput<'_>,
    computation: &Computation,
    statement: StatementId,
    is_meant: impl Fn(Span) -> bool,
) -> Option<Doubt> {
    // A loop variable is an integer whatever its declaration.
    let is_counted = |reference: &Reference| {
        let symbol = reference.as_name().and_then(|name| input.scopes.resolved.symbol_at(statement, name.name));
        computation.loops.iter().any(|&(counted, _)| Some(counted) == symbol)
    };
    let mut references =
        references(input, statement).into_iter().filter(|(reference, span)| is_meant(*span) && !is_counted(reference));
    references.find_map(|(reference, _)| doubt_of(input, statement, reference))
}

fn doubt_of(input: CheckInput<'_>, statement: StatementId, reference: &Reference) -> Option<Doubt> {
    input.scopes.resolved.doubt(input.scopes.tree, statement, reference)
}

/// Returns the references in a statement with their spans.
fn references<'s>(input: CheckInput<'s>, statement: StatementId) -> Vec<(&'s Reference, Span)> {
    let tree = input.scopes.tree;
    let mut collector = DoubtCollector { names: &tree.names, found: Vec::new() };
    walk_statement(&mut collector, &tree.statements[statement].kind);
    collector.found
}

struct DoubtCollector<'t> {
    names: &'t NameTable,
    found: Vec<(&'t Reference, Span)>,
}

impl<'t> Visitor<'t> for DoubtCollector<'t> {
    fn name(&mut self, _: Identifier, _: Access) {}

    fn reference(&mut self, reference: &'t Reference, access: Access) {
        if let (Some(first), Some(last)) = (reference.parts.first(), reference.parts.last()) {
            let end = last.lists.last().map_or(last.name.span.end, |list| list.span.end);
            self.found.push((reference, Span::new(first.name.span.start, end)));
        }
        walk_reference(self, reference, access);
    }

    fn expression(&mut self, expression: &'t Expression, access: Access) {
        walk_expression(self, expression, access);
    }
}

impl<'t> StatementVisitor<'t> for DoubtCollector<'t> {
    fn names(&self) -> &'t NameTable {
        self.names
    }

    fn action(&mut self, action: &'t Statement) {
        walk_statement(self, &action.kind);
    }

    fn not_understood(&mut self) {}
}
