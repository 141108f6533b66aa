//! Constructors of the logical connectives: not, and, or, for all.

use std::cmp::Ordering;
use std::sync::Arc;

use camfort_source::limits;

use super::build::{arithmetic, call, compare, constant_ordering, integer, logical};
use super::formula::{Formula, FormulaOperator, Kind, QuantifiedRange, Type};
use super::linear::Linear;
use super::relation::RelationalOperator::{self, Equal, Greater, GreaterEqual, Less, LessEqual, NotEqual};
use super::relation::SignedRelation;
use super::substitute::replace;

/// The limit on the product of two conditions' sizes in a test for implication. Larger pairs are only tested for being
/// negations of each other.
const MAX_PAIR: u64 = 1_000;

/// The maximum number of operands of an `and` or `or` that are compared pairwise.
const MAX_COMPARED: usize = 40;

pub fn not(condition: &Formula) -> Formula {
    match condition.kind() {
        Kind::Logical(value) => logical(!value),
        Kind::Not(inner) => inner.clone(),
        // The conjunction is simplified, so the disjunction of its negations is too.
        Kind::All(parts) => Formula::new(Kind::Any(parts.iter().map(not).collect())),
        Kind::Any(parts) => Formula::new(Kind::All(parts.iter().map(not).collect())),
        Kind::Compare(relation, left, right) => {
            Formula::new(Kind::Compare(complement(*relation, left, right), left.clone(), right.clone()))
        }
        // `equivalent` would find nothing to simplify, and its own call of `not` would double the work at each level.
        Kind::Equivalent(left, right) => Formula::new(match (is_atomic(left), is_atomic(right)) {
            (true, false) => Kind::Equivalent(left.clone(), not(right)),
            _ => Kind::Equivalent(not(left), right.clone()),
        }),
        Kind::Call(name, arguments) if arguments.len() == 1 && matches!(&**name, "all" | "any") => {
            call(if &**name == "all" { "any" } else { "all" }, vec![not(&arguments[0])])
        }
        _ => Formula::new(Kind::Not(condition.clone())),
    }
}

/// Returns the comparison that is true exactly when the given one is false.
fn complement(signed_relation: SignedRelation, left: &Formula, right: &Formula) -> SignedRelation {
    let is_real = |side: &Formula| matches!(side.type_(), Type::Real(_));
    if signed_relation.relation.is_ordering() && (is_real(left) || is_real(right)) {
        SignedRelation { is_negated: !signed_relation.is_negated, ..signed_relation }
    } else {
        SignedRelation::plain(signed_relation.without_nan().complement())
    }
}

/// Returns whether a condition is atomic, like a logical variable: neither a comparison nor a logical operation.
fn is_atomic(formula: &Formula) -> bool {
    !matches!(formula.kind(), Kind::Compare(..) | Kind::Not(_) | Kind::All(_) | Kind::Any(_) | Kind::Equivalent(..))
}

/// Builds `left .eqv. right`.
pub fn equivalent(left: &Formula, right: &Formula) -> Formula {
    match (left.kind(), right.kind()) {
        (Kind::Logical(true), _) => right.clone(),
        (Kind::Logical(false), _) => not(right),
        (_, Kind::Logical(true)) => left.clone(),
        (_, Kind::Logical(false)) => not(left),
        _ if left == right => logical(true),
        _ if not(left) == *right => logical(false),
        (Kind::Not(left_operand), Kind::Not(right_operand)) => equivalent(left_operand, right_operand),
        _ => Formula::new(Kind::Equivalent(left.clone(), right.clone())),
    }
}

/// Returns whether the first condition syntactically implies the second.
pub fn implies(left: &Formula, right: &Formula) -> bool {
    entails((left, true), (right, true))
}

/// A condition with a sign: `(c, false)` represents `.not. c` without building that formula.
pub(super) type SignedCondition<'f> = (&'f Formula, bool);

/// Returns whether the first signed condition syntactically implies the second.
pub(super) fn entails(
    premise @ (left, premise_sign): SignedCondition<'_>,
    conclusion @ (right, conclusion_sign): SignedCondition<'_>,
) -> bool {
    if left == right {
        return premise_sign == conclusion_sign;
    }
    if !left.may_be_related(right) {
        return false;
    }
    if limits::exceeds!(u64::from(left.size()) * u64::from(right.size()), MAX_PAIR) {
        return premise_sign != conclusion_sign && is_negation(left, right);
    }
    match (split_junction(premise), split_junction(conclusion)) {
        (_, Some((true, parts))) => parts.iter().all(|part| entails(premise, (part, conclusion_sign))),
        (Some((false, parts)), _) => parts.iter().all(|part| entails((part, premise_sign), conclusion)),
        (Some((true, parts)), _) if parts.iter().any(|part| entails((part, premise_sign), conclusion)) => true,
        (_, Some((false, parts))) => parts.iter().any(|part| entails(premise, (part, conclusion_sign))),
        _ => is_narrower(premise, conclusion) || premise_sign != conclusion_sign && is_negation(left, right),
    }
}

/// Splits a signed conjunction or disjunction into its operands. The flag is `true` for a conjunction.
fn split_junction((formula, truth): SignedCondition<'_>) -> Option<(bool, &[Formula])> {
    match formula.kind() {
        Kind::All(parts) => Some((truth, parts)),
        Kind::Any(parts) => Some((!truth, parts)),
        _ => None,
    }
}

/// Returns whether one condition is the result of applying [`not`] to the other.
fn is_negation(condition: &Formula, candidate: &Formula) -> bool {
    match (condition.kind(), candidate.kind()) {
        (Kind::Not(inner), _) => inner == candidate,
        (_, Kind::Not(inner)) => inner == condition,
        (Kind::All(parts), Kind::Any(other_parts)) | (Kind::Any(parts), Kind::All(other_parts)) => {
            parts.len() == other_parts.len()
                && parts.iter().zip(other_parts).all(|(part, other_part)| is_negation(part, other_part))
        }
        (Kind::Compare(first, left, bound), Kind::Compare(second, right, limit)) => {
            left == right && bound == limit && complement(*first, left, bound) == *second
        }
        (Kind::Equivalent(..), Kind::Equivalent(..)) | (Kind::Call(..), Kind::Call(..)) => not(condition) == *candidate,
        _ => false,
    }
}

/// Returns whether two conditions compare the same value with constants and the first implies the second, as `x > 5`
/// implies `x > 3`.
fn is_narrower(
    (premise, premise_sign): SignedCondition<'_>,
    (conclusion, conclusion_sign): SignedCondition<'_>,
) -> bool {
    let Kind::Compare(premise_relation, left, bound) = premise.kind() else { return false };
    let Kind::Compare(conclusion_relation, right, limit) = conclusion.kind() else { return false };
    if left != right {
        return false;
    }
    let premise_relation = if premise_sign { *premise_relation } else { complement(*premise_relation, left, bound) };
    let conclusion_relation =
        if conclusion_sign { *conclusion_relation } else { complement(*conclusion_relation, right, limit) };
    if let (Some(bound), Some(limit), Type::Integer(_)) = (bound.as_integer(), limit.as_integer(), left.type_()) {
        let (premise, bound) = inclusive_bound(premise_relation.without_nan(), bound);
        let (conclusion, limit) = inclusive_bound(conclusion_relation.without_nan(), limit);
        let (premise, conclusion) = (SignedRelation::plain(premise), SignedRelation::plain(conclusion));
        return comparison_implies(premise, conclusion, bound.cmp(&limit), true);
    }
    let is_total = matches!(left.type_(), Type::Integer(_) | Type::Character(_));
    constant_ordering(bound, limit)
        .is_some_and(|order| comparison_implies(premise_relation, conclusion_relation, order, is_total))
}

/// Makes the bound of an integer comparison inclusive: `i < 5` becomes `i <= 4`.
fn inclusive_bound(relation: RelationalOperator, bound: i64) -> (RelationalOperator, i64) {
    match relation {
        Less => (LessEqual, bound.saturating_sub(1)),
        Greater => (GreaterEqual, bound.saturating_add(1)),
        Equal | NotEqual | LessEqual | GreaterEqual => (relation, bound),
    }
}

/// Merges two comparisons of the same value with the same number: `x >= c` and `x /= c` gives `x > c`, and `x < c` or
/// `x == c` gives `x <= c`.
fn merge_comparisons(is_conjunction: bool, first: &Formula, second: &Formula) -> Option<Formula> {
    let Kind::Compare(first, left, bound) = first.kind() else { return None };
    let Kind::Compare(second, right, limit) = second.kind() else { return None };
    if left != right || bound != limit || first.is_negated || second.is_negated {
        return None;
    }
    let relation = match (is_conjunction, first.relation, second.relation) {
        (true, GreaterEqual, NotEqual) | (true, NotEqual, GreaterEqual) => Greater,
        (true, LessEqual, NotEqual) | (true, NotEqual, LessEqual) => Less,
        (false, Greater, Equal) | (false, Equal, Greater) => GreaterEqual,
        (false, Less, Equal) | (false, Equal, Less) => LessEqual,
        _ => return None,
    };
    Some(Formula::new(Kind::Compare(SignedRelation::plain(relation), left.clone(), bound.clone())))
}

/// Returns whether a comparison of some value `x` with a constant `a` implies a comparison of `x` with a constant `b`.
/// `premise` and `conclusion` are the two operators, and `order` is the ordering of `a` and `b`. `is_total` means that
/// NaN cannot occur.
fn comparison_implies(premise: SignedRelation, conclusion: SignedRelation, order: Ordering, is_total: bool) -> bool {
    // For NaN, the first comparison must not hold unless the second does.
    if !is_total && premise.holds(None) && !conclusion.holds(None) {
        return false;
    }
    match (premise.without_nan(), conclusion.without_nan()) {
        (Equal, operator) => operator.holds(Some(order)),
        (NotEqual, NotEqual) => order.is_eq(),
        (Less, NotEqual | Less | LessEqual) | (LessEqual, LessEqual) => order.is_le(),
        (LessEqual, NotEqual | Less) => order.is_lt(),
        (Greater, NotEqual | Greater | GreaterEqual) | (GreaterEqual, GreaterEqual) => order.is_ge(),
        (GreaterEqual, NotEqual | Greater) => order.is_gt(),
        (NotEqual, _) | (_, Equal) => false,
        (Less | LessEqual, Greater | GreaterEqual) | (Greater | GreaterEqual, Less | LessEqual) => false,
    }
}

pub fn all(parts: impl IntoIterator<Item = Formula>) -> Formula {
    build_junction(true, parts)
}

pub fn any(parts: impl IntoIterator<Item = Formula>) -> Formula {
    build_junction(false, parts)
}

fn build_junction(is_conjunction: bool, parts: impl IntoIterator<Item = Formula>) -> Formula {
    let mut flat: Vec<Formula> = Vec::new();
    for part in parts {
        match part.kind() {
            Kind::Logical(value) if *value == is_conjunction => {}
            Kind::Logical(_) => return logical(!is_conjunction),
            Kind::All(inner) if is_conjunction => flat.extend(inner.iter().cloned()),
            Kind::Any(inner) if !is_conjunction => flat.extend(inner.iter().cloned()),
            _ => flat.push(part),
        }
    }
    if flat.len() > 1 && !limits::exceeds!(flat.len(), MAX_COMPARED) {
        let Some(essential) = without_redundant_operands(is_conjunction, flat) else { return logical(!is_conjunction) };
        flat = essential;
    } else if flat.len() > 1 {
        let mut seen = rustc_hash::FxHashSet::default();
        flat.retain(|part| seen.insert(part.clone()));
    }
    match flat.len() {
        0 => logical(is_conjunction),
        1 => flat.remove(0),
        _ => Formula::new(if is_conjunction { Kind::All(flat) } else { Kind::Any(flat) }),
    }
}

/// Drops the redundant operands of a conjunction or disjunction. Returns `None` if two operands determine the result,
/// as in `a and not a`.
fn without_redundant_operands(is_conjunction: bool, parts: Vec<Formula>) -> Option<Vec<Formula>> {
    if Formula::are_unrelated(&parts) {
        return Some(parts);
    }
    let decide = |first: &Formula, second: &Formula| {
        first.may_be_related(second)
            && if is_conjunction {
                entails((first, true), (second, false))
            } else {
                entails((second, false), (first, true))
            }
    };
    // `a` and (`not a` or `b`) is `a` and `b`; dually.
    let mut shortened: Option<Vec<Formula>> = None;
    for (position, part) in parts.iter().enumerate() {
        let Some((false, inner)) = split_junction((part, is_conjunction)) else { continue };
        let is_decided = |operand: &Formula| {
            parts[..position].iter().chain(&parts[position + 1..]).any(|sibling| decide(operand, sibling))
        };
        if inner.iter().any(is_decided) {
            let remaining: Vec<Formula> = inner.iter().filter(|operand| !is_decided(operand)).cloned().collect();
            shortened.get_or_insert_with(|| parts.clone())[position] = build_junction(!is_conjunction, remaining);
        }
    }
    if let Some(shortened) = shortened {
        let simplified = build_junction(is_conjunction, shortened);
        return match simplified.kind() {
            Kind::Logical(value) if *value != is_conjunction => None,
            Kind::Logical(_) => Some(Vec::new()),
            Kind::All(parts) if is_conjunction => Some(parts.clone()),
            Kind::Any(parts) if !is_conjunction => Some(parts.clone()),
            _ => Some(vec![simplified]),
        };
    }
    for (position, part) in parts.iter().enumerate() {
        for earlier in 0..position {
            if let Some(merged) = merge_comparisons(is_conjunction, &parts[earlier], part) {
                let mut parts = parts.clone();
                parts.remove(position);
                parts[earlier] = merged;
                return without_redundant_operands(is_conjunction, parts);
            }
        }
    }
    let subsumes = |a: &Formula, b: &Formula| if is_conjunction { implies(a, b) } else { implies(b, a) };
    let mut essential: Vec<Formula> = Vec::with_capacity(parts.len());
    for (position, part) in parts.iter().enumerate() {
        if parts[..position].iter().any(|earlier_part| decide(earlier_part, part)) {
            return None;
        }
        let is_covered = parts.iter().enumerate().any(|(other_position, other)| {
            // If two parts imply each other, the first one stays.
            other_position != position
                && other.may_be_related(part)
                && subsumes(other, part)
                && (other_position < position || other != part && !subsumes(part, other))
        });
        if !is_covered {
            essential.push(part.clone());
        }
    }
    Some(essential)
}

/// Builds the condition that `body` holds for every value of the loop counter `variable`. `range` holds the counter's
/// first value, last value and step.
pub fn for_all(variable: &Formula, name: &str, range: [Formula; 3], body: &Formula) -> Formula {
    let [first, last, step] = &range;
    let is_empty = || not(&loop_runs(first, last, step));
    let uses_counter = |part: &Formula| part.contains(variable);
    if !uses_counter(body) {
        return any([is_empty(), body.clone()]);
    }
    match body.kind() {
        Kind::All(parts) => return all(parts.iter().map(|part| for_all(variable, name, range.clone(), part))),
        Kind::Any(parts) if parts.iter().any(|part| !uses_counter(part)) => {
            let (inner, outer): (Vec<_>, Vec<_>) = parts.iter().cloned().partition(|part| uses_counter(part));
            return any(outer.into_iter().chain([for_all(variable, name, range.clone(), &any(inner))]));
        }
        Kind::Compare(relation, left, right) => {
            if let Some(worst_value) = worst_case_counter(variable, relation.without_nan(), left, right, &range) {
                return any([is_empty(), replace(body, variable, &worst_value)]);
            }
        }
        _ => {}
    }
    let number = body.max_quantifier_id() + 1;
    let body = replace(body, variable, &Formula::new(Kind::BoundVariable(number)));
    if body.is_logical(true) {
        return body;
    }
    let [first, last, step] = range;
    Formula::new(Kind::ForAll(Arc::new(QuantifiedRange { id: number, name: Arc::from(name), first, last, step }), body))
}

/// Builds the condition that a DO loop with these bounds runs at least once.
pub(super) fn loop_runs(first: &Formula, last: &Formula, step: &Formula) -> Formula {
    let ends_are = |relation| compare(relation, first.clone(), last.clone());
    let step_is = |relation| compare(relation, step.clone(), integer(0));
    match step.as_integer() {
        Some(1..) => ends_are(LessEqual),
        Some(_) => ends_are(GreaterEqual),
        None => all([any([step_is(Less), ends_are(LessEqual)]), any([step_is(Greater), ends_are(GreaterEqual)])]),
    }
}

/// Returns the counter's value in the last iteration of a non-empty loop, or `None` if that value is unknown.
pub(super) fn last_value(first: &Formula, last: &Formula, step: &Formula) -> Option<Formula> {
    let step = step.as_integer()?;
    if step.abs() == 1 {
        return Some(last.clone());
    }
    let size = integer(step.checked_abs()?);
    let distance = if step > 0 { (last, first) } else { (first, last) };
    let distance = arithmetic(FormulaOperator::Subtract, distance.0.clone(), distance.1.clone());
    let steps = arithmetic(FormulaOperator::Divide, distance, size.clone());
    let displacement = arithmetic(FormulaOperator::Multiply, size, steps);
    let operator = if step > 0 { FormulaOperator::Add } else { FormulaOperator::Subtract };
    Some(arithmetic(operator, first.clone(), displacement))
}

/// Returns the value of a loop counter at which an integer inequality is hardest to satisfy. The inequality must be
/// linear in the counter.
fn worst_case_counter(
    variable: &Formula,
    relation: RelationalOperator,
    left: &Formula,
    right: &Formula,
    range: &[Formula; 3],
) -> Option<Formula> {
    let [first, last, step] = range;
    let difference = Linear::difference(left, right)?;
    let factor = difference.coefficient(variable);
    let is_in_other_atom = |atom: &Formula| atom != variable && atom.contains(variable);
    if factor == 0 || difference.terms.iter().any(|(atom, _)| is_in_other_atom(atom)) {
        return None;
    }
    let wants_small = match relation {
        Less | LessEqual => true,
        Greater | GreaterEqual => false,
        Equal | NotEqual => return None,
    };
    let is_last_worst = (factor > 0) == wants_small;
    let goes_up = step.as_integer()? > 0;
    if is_last_worst == goes_up { last_value(first, last, step) } else { Some(first.clone()) }
}
