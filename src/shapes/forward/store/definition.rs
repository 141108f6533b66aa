//! Lazy definitions of symbolic variables. Most variables never appear in a query, so their definitions are never
//! built.

use std::rc::Rc;

use camfort_math::symbolic::{Condition, SymbolicVariable, Term};

use crate::forward::region::ReplacementId;

/// The inputs from which a symbolic variable's definition is built on demand.
pub(super) enum DeferredDefinition {
    /// The definition of another variable, instantiated for some iterations.
    Copy(SymbolicVariable, ReplacementId),
    /// A value that is merged at a join: the condition of each incoming path, and the value on that path.
    Join(Rc<[Condition]>, Vec<Term>),
}

/// Builds the condition that `joined_value` equals `terms[i]` if `conditions[i]` holds. If no condition holds,
/// `joined_value` is unconstrained.
pub(super) fn choice_condition(joined_value: &Term, conditions: &[Condition], terms: &[Term]) -> Condition {
    let is_this = |term: &Term| Condition::equal(joined_value, term).unwrap_or(Condition::True);
    let branches = conditions.iter().zip(terms);
    if is_exclusive(conditions) {
        return Condition::all(branches.map(|(condition, term)| Condition::implies(condition, is_this(term))));
    }
    let one_of = branches.map(|(condition, term)| Condition::all([condition.clone(), is_this(term)]));
    let none_of = Condition::any(conditions.iter().cloned()).not();
    Condition::any(one_of.chain([none_of]))
}

/// Returns an upper bound on the number of comparisons that [`choice_condition`] builds from these conditions.
pub(super) fn size_of_choice(conditions: &[Condition]) -> usize {
    let copies = if is_exclusive(conditions) { 1 } else { 2 };
    conditions.iter().map(|condition| copies * condition.size() + 1).sum()
}

/// Returns whether conditions are evidently mutually exclusive: in each pair, one has a conjunct that the other
/// negates.
fn is_exclusive(conditions: &[Condition]) -> bool {
    let has_all = |conjunction: &Condition, required_conjuncts: &Condition| {
        required_conjuncts.conjuncts().iter().all(|conjunct| conjunction.conjuncts().binary_search(conjunct).is_ok())
    };
    let excludes =
        |left: &Condition, right: &Condition| left.conjuncts().iter().any(|conjunct| has_all(right, &conjunct.not()));
    conditions
        .iter()
        .enumerate()
        .all(|(index, left)| conditions[index + 1..].iter().all(|right| excludes(left, right) || excludes(right, left)))
}

pub fn boolean_variables(condition: &Condition) -> Vec<SymbolicVariable> {
    match condition {
        Condition::Logical(variable, _) => vec![*variable],
        Condition::All(operands) | Condition::Any(operands) => operands.iter().flat_map(boolean_variables).collect(),
        Condition::True | Condition::False | Condition::Compare(..) => Vec::new(),
    }
}
