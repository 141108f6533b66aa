//! The record of the operations that a run makes on *short* values, which have been rounded to single precision.
//!
//! A short value stays short when it is widened. So does a constant that is computed from one, because no
//! [trace](crate::trace) shows its origin.

use camfort_math::exact::Exact;
use rustc_hash::{FxHashMap, FxHashSet};
use smallvec::SmallVec;

use crate::trace::Trace;
use crate::value::{Data, Fingerprint, Value};

/// One operation on reals.
#[derive(Debug)]
pub struct Operation {
    /// Whether it is made in double precision.
    pub is_wide: bool,
    /// The hashes of the exact values of its short operands.
    pub short_operands: SmallVec<u64, 2>,
}

/// The operations of one run.
#[derive(Debug, Default)]
pub struct Precision {
    /// The operations by the origins of their results. Conversions are not among them.
    pub operations: FxHashMap<Trace, Operation>,
    /// The reals that were compared or truncated and have all their digits, by the hashes of their exact values.
    pub wide_decisions: FxHashSet<u64>,
    /// The short ones, with their origins.
    pub short_decisions: Vec<(u64, Trace)>,
    /// The short values that have 8 bytes.
    widened: FxHashSet<Fingerprint>,
}

impl Precision {
    /// Returns whether a value has been rounded to single precision. `0.5` has not.
    pub fn is_short(&self, data: &Data) -> bool {
        let parts = match data {
            Data::Real(number, 4) => std::slice::from_ref(number),
            Data::Complex(parts, 4) => parts,
            _ => return self.widened.contains(&data.fingerprint()),
        };
        parts.iter().any(|part| part.exact != Exact::from_float(part.float))
    }

    pub(crate) fn add_conversion(&mut self, given: &Data, converted: &Data) {
        if converted.type_().is_wide() && self.is_short(given) {
            self.widened.insert(converted.fingerprint());
        }
    }

    pub(crate) fn add_decision(&mut self, Value { data, trace }: &Value) {
        if self.is_short(data) {
            self.short_decisions.push((data.fingerprint().exact, *trace));
        } else if data.type_().is_wide() {
            self.wide_decisions.insert(data.fingerprint().exact);
        }
    }

    pub(crate) fn add_operation<'v>(&mut self, operands: impl Iterator<Item = &'v Value>, result: &Data, trace: Trace) {
        let exact = result.fingerprint().exact;
        let mut short_operands = SmallVec::new();
        for operand in operands {
            // REAL and the like only convert their argument.
            if operand.data.fingerprint().exact == exact {
                return;
            }
            if self.is_short(&operand.data) {
                short_operands.push(operand.data.fingerprint().exact);
            }
        }

        let is_wide = result.type_().is_wide();
        if trace != Trace::NONE {
            self.operations.insert(trace, Operation { is_wide, short_operands });
        } else if is_wide && !short_operands.is_empty() {
            self.widened.insert(result.fingerprint());
        }
    }
}
