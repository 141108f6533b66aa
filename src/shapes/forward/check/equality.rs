//! Finds statements that are valid only if an array is square, is nearly square (when the statement skips a border), or
//! has an extent of 1.

use std::collections::BTreeSet;
use std::rc::Rc;

use camfort_math::symbolic::{Condition, Relation, SymbolicVariable, Term, any_variable, constant, variable_term};
use camfort_solve::conditions::Satisfiable;
use rustc_hash::FxHashSet;

use super::checker::ObligationChecker;
use super::verdict::{Equality, differ_by_at_most};
use crate::forward::obligation::NamedArray;
use crate::forward::store::{Aspect, EntryValue, ValueStore, VariableOrigin, term_variables};

/// The largest difference between extents that count as nearly equal. The border that a stencil skips is assumed to be
/// no wider.
const MAX_SLACK: i64 = 8;
/// An extent that is larger than any threshold that programs use for small special cases. If two extents must be nearly
/// equal only when they are smaller than this, nothing is reported.
const LARGE_EXTENT: i64 = 1000;

/// The arrays that are examined to see whether a statement requires two of their extents to be equal.
pub(super) struct CandidateArrays {
    /// The arrays that the statement names.
    pub(super) named: Vec<NamedArray>,
    /// The dummy arrays of the unit that have an explicit shape and a rank of 2 or more.
    pub(super) dummies: Rc<[NamedArray]>,
}

/// An equality that a statement may require between two extents of an array, or between an extent and 1.
struct EqualityCandidate {
    equality: Equality,
    /// The right side of the equality: a second extent, or 1.
    right_extent: Term,
    /// The condition that the two extents differ too much to count as nearly equal.
    far_apart: Condition,
}

impl EqualityCandidate {
    /// Builds the candidate that two extents of an array are equal, or that an extent is 1. Returns `None` if that is
    /// trivially true or false.
    fn new(
        store: &mut ValueStore,
        array: &NamedArray,
        left: (usize, Term),
        right: Option<(usize, Term)>,
    ) -> Option<Self> {
        let right_extent = right.as_ref().map_or(constant(1), |(_, term)| term.clone());
        let is_equal = Condition::equal(&left.1, &right_extent)?;
        let far_apart = if right.is_some() {
            let with_slack = |slack: i64| right_extent.clone().checked_add_constant(slack);
            store.within_bounds(&left.1, &with_slack(-MAX_SLACK)?, Some(&with_slack(MAX_SLACK)?))?.not()
        } else {
            is_equal.not()
        };
        let is_open = !matches!(is_equal, Condition::True | Condition::False);
        let equality = Equality { array: array.name.clone(), left, right, slack: 0 };
        is_open.then_some(EqualityCandidate { equality, right_extent, far_apart })
    }
}

impl ObligationChecker<'_> {
    /// Returns an equality that the obligations force between two extents of an array, or between an extent and 1.
    pub(super) fn forced_equality(
        &mut self,
        path_condition: &Condition,
        premises: &[Condition],
        requirements: &[Condition],
        arrays: &CandidateArrays,
    ) -> Option<Equality> {
        let conditions: Vec<Condition> = premises.iter().chain(requirements).chain([path_condition]).cloned().collect();
        let known_conditions = self.store.background_for(&conditions, Some(self.facts));
        let with_parts: Vec<Condition> = conditions.into_iter().chain(known_conditions.iter().cloned()).collect();
        let mut candidates = self.candidates(arrays, requirements);
        // Nothing follows for extents that the obligations do not mention.
        candidates.retain(|candidate| {
            !candidate
                .far_apart
                .any_variable(&mut |variable| !with_parts.iter().any(|condition| condition.mentions(variable)))
        });
        // Usually no equality is forced, and one query shows that all can be violated together.
        let all_far = with_parts.iter().chain(candidates.iter().map(|candidate| &candidate.far_apart)).cloned();
        if candidates.is_empty() || candidates.len() > 1 && self.solver.is_possible(&[Condition::all(all_far)]) {
            return None;
        }
        for EqualityCandidate { mut equality, right_extent, far_apart } in candidates {
            if !self.solver.is_impossible(&[Condition::all(with_parts.iter().cloned().chain([far_apart]))]) {
                continue;
            }
            if equality.right.is_some() {
                equality.slack = self.forced_slack(&with_parts, &equality.left.1, &right_extent);
            }
            // After a test that selects the small cases, the number is just the opposite bound.
            if self.is_small_case(path_condition, &equality.left.1, &right_extent) {
                continue;
            }
            // The shape comes from a caller or from unmodelled code, so requiring a fixed size in each dimension is a
            // contract.
            let are_external = self.is_set_externally(&equality.left.1) && self.is_set_externally(&right_extent);
            if are_external && self.unique_value(&Condition::all(with_parts.iter().cloned()), &right_extent).is_some() {
                continue;
            }
            // Contradictory premises imply everything.
            let is_large =
                if equality.slack > 0 { Condition::at_most(&constant(LARGE_EXTENT), &right_extent) } else { None };
            let with_equality = with_parts.iter().cloned().chain([equality.condition()]).chain(is_large);
            if !self.solver.is_possible(&[Condition::all(with_equality)]) {
                continue;
            }
            // An equality that follows from earlier statements alone is not reported here.
            let inequality = equality.condition().not();
            let prior_conditions =
                premises.iter().chain(&known_conditions).chain([path_condition]).cloned().chain([inequality]);
            let prior_query = Condition::all(prior_conditions);
            if matches!(self.solver.satisfiable(&prior_query), Satisfiable::Model(_)) {
                return Some(equality);
            }
        }
        None
    }

    /// Returns conditions stating that each pair of extents from `candidates` is neither equal nor nearly equal.
    pub(super) fn unequal_extents(&mut self, arrays: &CandidateArrays, requirements: &[Condition]) -> Vec<Condition> {
        self.candidates(arrays, requirements).into_iter().map(|candidate| candidate.far_apart).collect()
    }

    /// Returns the possible equalities between extents that the obligations mention. The extents come from the
    /// statement's arrays and the unit's dummy arrays.
    fn candidates(&mut self, arrays: &CandidateArrays, requirements: &[Condition]) -> Vec<EqualityCandidate> {
        let CandidateArrays { named: named_arrays, dummies } = arrays;
        let arrays = || named_arrays.iter().filter(|array| !array.is_contract);
        let mut pairs = Vec::new();
        for array in arrays().chain(dummies.iter()) {
            for (index, left) in known_extents(array).enumerate() {
                pairs.extend(known_extents(array).skip(index + 1).map(|right| (array, left, Some(right))));
            }
        }
        // A size that must equal a constant is not reported for an array that the statement does not name.
        pairs.retain(|&(array, left, right)| {
            arrays().any(|named_array| named_array.name == array.name)
                || right.into_iter().chain([left]).all(|(_, extent)| extent.as_constant().is_none())
        });
        pairs.extend(arrays().flat_map(|array| known_extents(array).map(move |extent| (array, extent, None))));
        let is_mentioned = |term| {
            any_variable(term, &mut |variable| requirements.iter().any(|requirement| requirement.mentions(variable)))
        };
        let unit_extent = constant(1);
        let mut seen_pairs = FxHashSet::default();
        pairs.retain(|&(_, (_, left), right)| {
            let right_extent = right.map_or(&unit_extent, |(_, extent)| extent);
            // An unmodelled ALLOCATE or assignment may have given the array this shape.
            let may_be_reshaped =
                || self.is_from_unmodelled_change(left) && self.is_from_unmodelled_change(right_extent);
            let is_intended = || {
                self.is_set_externally(left)
                    && self.is_set_externally(right_extent)
                    && are_both_equal_to_another(requirements, left, right_extent)
            };
            seen_pairs.insert((left.min(right_extent), left.max(right_extent)))
                && (is_mentioned(left) || is_mentioned(right_extent))
                && !may_be_reshaped()
                && !is_intended()
                && !self.is_contract(left, right_extent, named_arrays)
                && !self.may_be_equal_by_definition(left, right_extent)
        });
        let clone_extent = |(dimension, extent): (usize, &Term)| (dimension, extent.clone());
        pairs
            .into_iter()
            .filter_map(|(array, left, right)| {
                EqualityCandidate::new(self.store, array, clone_extent(left), right.map(clone_extent))
            })
            .collect()
    }

    /// Returns the largest difference between two terms under the given conditions. The difference is already known to
    /// be at most `MAX_SLACK`.
    fn forced_slack(&mut self, conditions: &[Condition], left: &Term, right: &Term) -> i64 {
        let mut is_forced = |slack: i64| {
            differ_by_at_most(left, right, slack).is_some_and(|within_slack| {
                self.solver.is_impossible(&[Condition::all(conditions.iter().cloned().chain([within_slack.not()]))])
            })
        };
        let (mut unforced_slack, mut slack) = (-1, MAX_SLACK);
        while slack - unforced_slack > 1 {
            let middle = if unforced_slack < 0 { 0 } else { unforced_slack.midpoint(slack) };
            if is_forced(middle) { slack = middle } else { unforced_slack = middle }
        }
        slack
    }

    /// Returns whether a statement is reached only when an extent is at most the constant that it must equal, as under
    /// `if (n <= 1)`. The required equality is then not suspicious.
    fn is_small_case(&mut self, path_condition: &Condition, left: &Term, right: &Term) -> bool {
        let (extent, number) = match (left.as_constant(), right.as_constant()) {
            (None, Some(_)) => (left, right),
            (Some(_), None) => (right, left),
            _ => return false,
        };
        let Some(exceeds_number) = Condition::less(number, extent) else { return false };
        self.is_impossible([path_condition.clone(), exceeds_number])
    }

    /// Returns whether the equality of two extents is an intended requirement on callers. This is so if both extents
    /// are passed in with their array and the unit builds a square array from one of them, as routines for square
    /// matrices do.
    fn is_contract(&self, left: &Term, right: &Term, arrays: &[NamedArray]) -> bool {
        let is_on_entry = |extent: &Term| self.is_set_externally(extent) && !self.is_from_unmodelled_change(extent);
        let is_side =
            |extent: &Term| any_variable(extent, &mut |variable| [left, right].contains(&&variable_term(variable)));
        let is_square = |array: &NamedArray| {
            let mut sides = known_extents(array).filter(|(_, extent)| is_side(extent));
            sides.any(|(dimension, side)| {
                known_extents(array).any(|(other_dimension, extent)| other_dimension != dimension && extent == side)
            })
        };
        is_on_entry(left) && is_on_entry(right) && arrays.iter().any(is_square)
    }

    /// Returns whether two extents may be equal for a reason that the analysis does not see: one depends on a named
    /// constant of unknown value, or both come from the same pointer or function.
    fn may_be_equal_by_definition(&self, left: &Term, right: &Term) -> bool {
        let (left, right) = (term_variables(left), term_variables(right));
        let text = |variable: SymbolicVariable| &self.store.variables.info(variable).text;
        let is_reread =
            |&first: &SymbolicVariable| right.iter().any(|&second| second != first && text(second) == text(first));
        left.iter().chain(&right).any(|&variable| self.entry_values.may_be_named_constant(variable))
            || left.iter().any(is_reread)
    }

    /// Returns whether an extent was set by code that is not visible here: it is an extent on entry, or results from an
    /// unmodelled change of shape.
    fn is_set_externally(&self, extent: &Term) -> bool {
        let is_entry_extent = |entry: &EntryValue| matches!(entry.aspect, Aspect::Extent(_));
        self.is_from_unmodelled_change(extent)
            || matches!(self.origin(extent), Some(VariableOrigin::Entry(entry)) if is_entry_extent(entry))
    }

    /// Returns whether an extent results from an unmodelled change of shape.
    fn is_from_unmodelled_change(&self, extent: &Term) -> bool {
        use VariableOrigin::{Data, Joined, Opaque};
        matches!(self.origin(extent), Some(Opaque(_) | Data(_) | Joined))
    }

    /// Returns the origin of a term that is a single symbolic variable.
    fn origin(&self, term: &Term) -> Option<&VariableOrigin> {
        Some(&self.store.variables.info(term.shifted_variable()?).origin)
    }
}

/// Returns the known extents of an array with their dimensions, counted from 1.
fn known_extents(array: &NamedArray) -> impl Iterator<Item = (usize, &Term)> {
    (1..).zip(&array.extents).filter_map(|(dimension, extent)| Some((dimension, extent.as_ref()?)))
}

/// Returns whether two extents are each required to equal the same third term, which makes the equality intentional.
fn are_both_equal_to_another(requirements: &[Condition], left: &Term, right: &Term) -> bool {
    let equal_terms = |extent: &Term| -> BTreeSet<Term> {
        let solutions = requirements.iter().flat_map(Condition::conjuncts).filter_map(|conjunct| {
            let Condition::Compare(Relation::Zero, term) = conjunct else { return None };
            let factor = extent.atoms().next().map(|atom| term.coefficient(atom)).filter(|factor| factor.abs() == 1)?;
            extent.clone().checked_add_multiple(term, -factor)
        });
        solutions.collect()
    };
    !equal_terms(left).is_disjoint(&equal_terms(right))
}
