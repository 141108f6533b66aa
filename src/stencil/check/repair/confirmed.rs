//! The array reads that a valid specification confirms, and that a repair therefore must not change. A read may flow to
//! several statements. If one of those statements satisfies its specification, changing the read would only move the
//! error.

use std::collections::BTreeSet;

use camfort_source::Span;
use camfort_syntax::UnitId;

use super::definition::subscript_scalars;
use super::world::CheckedStatement;
use crate::check::input::CheckInput;
use crate::spec::Approximation;

/// The reads that agree with a specification, in statements without findings.
#[derive(Default)]
pub(crate) struct ConfirmedReads {
    /// The references that have an exact region.
    pub references: BTreeSet<Span>,
    /// The lower-case names of the scalars that are subscripts in reads with an exact region or an operator, each with
    /// its program unit.
    pub subscript_scalars: BTreeSet<(UnitId, String)>,
}

impl ConfirmedReads {
    /// Collects the confirmed reads of the statements in `statements`, which must have no findings.
    pub(crate) fn new<'j, 's: 'j>(
        input: CheckInput<'_>,
        statements: impl Iterator<Item = &'j CheckedStatement<'s>>,
    ) -> Self {
        let mut confirmed_reads = ConfirmedReads::default();
        for statement in statements {
            for (number, group) in statement.groups.iter().enumerate() {
                let is_exact =
                    group.claims.iter().any(|claim| claim.specification.approximation == Approximation::Exact);
                if !is_exact && group.claims.iter().all(|claim| claim.specification.operator().is_none()) {
                    continue;
                }
                for read in statement.reads(statement.array_of(number)) {
                    confirmed_reads.references.extend(is_exact.then_some(read.span));
                    let scalars = subscript_scalars(input, read).map(|name| (statement.computation.unit, name));
                    confirmed_reads.subscript_scalars.extend(scalars);
                }
            }
        }
        confirmed_reads
    }
}
