//! The accesses that the footprint of a procedure retains.

use camfort_math::symbolic::{Condition, SymbolicVariable, constant};
use camfort_shapes::forward::{Footprint, LastAccess};

#[test]
fn a_footprint_keeps_an_access_unless_another_goes_further_in_the_same_calls() {
    let mode = Condition::Logical(SymbolicVariable(0), true);
    let mut footprint = Footprint::default();
    let mut add = |position, guard: &Condition| {
        footprint.add(LastAccess { position: constant(position), guard: guard.clone() }, None);
        footprint.last_accesses.iter().map(|access| access.position.as_constant().unwrap()).collect::<Vec<_>>()
    };
    assert_eq!(add(5, &Condition::True), [5]);
    assert_eq!(add(4, &mode), [5]);
    assert_eq!(add(8, &mode), [5, 8]);
    assert_eq!(add(6, &Condition::True), [8, 6]);
    assert_eq!(add(9, &Condition::True), [9]);
}
