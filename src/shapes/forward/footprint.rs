//! How far a procedure is known to access each of its dummy arrays.
//!
//! A dummy array is often declared larger than any statement needs. An actual argument that is smaller than the
//! declaration then does no harm, so a caller must know which elements the procedure really uses. A scalar string
//! of constant length counts as an array of characters.

use camfort_math::symbolic::{Condition, Term};
use camfort_semantics::names::SymbolId;
use camfort_source::Span;
use serde::{Deserialize, Serialize};

/// The maximum number of accesses in a footprint.
const MAX_ACCESSES: usize = 8;

/// The furthest array element that a reference accesses, in terms of values on entry.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LastAccess {
    /// The element's position in array element order, from 1.
    pub position: Term,
    /// A necessary condition for the access, such as a test of a mode argument.
    pub guard: Condition,
}

impl LastAccess {
    /// Returns whether this access is possible in every call in which `other` is.
    fn is_implied_by(&self, other: &LastAccess) -> bool {
        self.guard == Condition::True
            || self.guard.conjuncts().iter().all(|conjunct| other.guard.conjuncts().contains(conjunct))
    }
}

/// A reference to a dummy array.
#[derive(Clone, Debug)]
pub struct DummyAccess {
    pub dummy: SymbolId,
    /// The location of the reference.
    pub span: Span,
    /// The furthest elements that the reference accesses. There may be several if the array is passed to a procedure.
    pub last_accesses: Vec<LastAccess>,
}

/// An under-approximation of the part of a dummy array that a procedure accesses.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Footprint {
    /// The accesses that reach furthest into the array.
    pub last_accesses: Vec<LastAccess>,
}

impl Footprint {
    /// Adds an access. `size` is the declared size of the array. An access to the last declared element counts as the
    /// furthest possible.
    pub fn add(&mut self, access: LastAccess, size: Option<&Term>) {
        let reaches_end = |access: &LastAccess| size.is_some_and(|size| is_at_least(&access.position, size));
        let covers = |left: &LastAccess, right: &LastAccess| {
            left.is_implied_by(right) && (reaches_end(left) || is_at_least(&left.position, &right.position))
        };
        if self.last_accesses.iter().any(|recorded_access| covers(recorded_access, &access)) {
            return;
        }
        self.last_accesses.retain(|recorded_access| !covers(&access, recorded_access));
        self.last_accesses.insert(if reaches_end(&access) { 0 } else { self.last_accesses.len() }, access);
        if camfort_source::limits::exceeds!(self.last_accesses.len(), MAX_ACCESSES) {
            self.last_accesses.pop();
        }
    }
}

/// Returns whether `left - right` is a non-negative constant.
pub fn is_at_least(left: &Term, right: &Term) -> bool {
    left.distance_from(right).is_some_and(|excess| excess >= 0)
}
