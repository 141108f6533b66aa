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

/// The reads that agree with an exact specification, in statements without findings.
#[derive(Default)]
pub(crate) struct ConfirmedReads {
    pub references: BTreeSet<Span>,
    /// The lower-case names of the scalars that the confirmed references use as subscripts, each with its program unit.
    pub subscript_scalars: BTreeSet<(UnitId, String)>,
}

impl ConfirmedReads {
    /// Collects the confirmed reads of the statements in `conforming`, which must have no findings.
    pub(crate) fn new<'j, 's: 'j>(
        input: CheckInput<'_>,
        conforming: impl Iterator<Item = &'j CheckedStatement<'s>>,
    ) -> Self {
        let mut confirmed = ConfirmedReads::default();
        for checked in conforming {
            for (number, group) in checked.groups.iter().enumerate() {
                if !group.claims.iter().any(|claim| claim.specification.approximation == Approximation::Exact) {
                    continue;
                }
                for read in checked.reads(checked.array_of(number)) {
                    confirmed.references.insert(read.span);
                    let scalars = subscript_scalars(input, read).map(|name| (checked.computation.unit, name));
                    confirmed.subscript_scalars.extend(scalars);
                }
            }
        }
        confirmed
    }
}
