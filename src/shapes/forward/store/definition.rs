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

/// Builds the condition that `joined` equals `terms[i]` if `conditions[i]` holds. If no condition holds, `joined` is
/// unconstrained.
pub(super) fn choice_condition(joined: &Term, conditions: &[Condition], terms: &[Term]) -> Condition {
    let is_this = |term: &Term| Condition::equal(joined, term).unwrap_or(Condition::True);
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
    let times = if is_exclusive(conditions) { 1 } else { 2 };
    conditions.iter().map(|condition| times * condition.size() + 1).sum()
}

/// Returns whether conditions are evidently mutually exclusive: in each pair, one has a conjunct that the other
/// negates.
fn is_exclusive(conditions: &[Condition]) -> bool {
    let has_all = |conjunction: &Condition, parts: &Condition| {
        parts.conjuncts().iter().all(|part| conjunction.conjuncts().binary_search(part).is_ok())
    };
    let excludes =
        |left: &Condition, right: &Condition| left.conjuncts().iter().any(|part| has_all(right, &part.not()));
    conditions
        .iter()
        .enumerate()
        .all(|(index, left)| conditions[index + 1..].iter().all(|right| excludes(left, right) || excludes(right, left)))
}

pub fn boolean_variables(condition: &Condition) -> Vec<SymbolicVariable> {
    match condition {
        Condition::Logical(variable, _) => vec![*variable],
        Condition::All(parts) | Condition::Any(parts) => parts.iter().flat_map(boolean_variables).collect(),
        Condition::True | Condition::False | Condition::Compare(..) => Vec::new(),
    }
}
