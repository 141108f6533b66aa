//! Constructors of the logical connectives: not, and, or, for all.

use std::sync::Arc;

use camfort_source::limits;

use super::build::{arithmetic, call, compare, integer, logical, order};
use super::formula::{Formula, FormulaOperator, Kind, QuantifiedRange, Type};
use super::linear::Linear;
use super::relation::{RelationalOperator, SignedRelation};
use super::substitute::replace;

/// The limit on the product of two conditions' sizes in a test for implication. Larger pairs are only tested for being
/// negations of each other.
const MAX_PAIR: u64 = 1_000;

/// The maximum number of operands of an `and` or `or` that are compared pairwise.
const MAX_COMPARED: usize = 40;

/// Returns the negation of a condition.
pub fn not(of: &Formula) -> Formula {
    match of.kind() {
        Kind::Logical(value) => logical(!value),
        Kind::Not(inner) => inner.clone(),
        // The conjunction is simplified, so the disjunction of its negations is too.
        Kind::All(parts) => Formula::new(Kind::Any(parts.iter().map(not).collect())),
        Kind::Any(parts) => Formula::new(Kind::All(parts.iter().map(not).collect())),
        Kind::Compare(relation, left, right) => {
            Formula::new(Kind::Compare(complement(*relation, left, right), left.clone(), right.clone()))
        }
        // `equivalent` would find nothing to simplify, and its own call of `not` would double the work at each level.
        Kind::Equivalent(left, right) => Formula::new(match (is_plain(left), is_plain(right)) {
            (true, false) => Kind::Equivalent(left.clone(), not(right)),
            _ => Kind::Equivalent(not(left), right.clone()),
        }),
        Kind::Call(name, arguments) if arguments.len() == 1 && matches!(&**name, "all" | "any") => {
            call(if &**name == "all" { "any" } else { "all" }, vec![not(&arguments[0])])
        }
        _ => Formula::new(Kind::Not(of.clone())),
    }
}

/// Returns the comparison that is true exactly when the given one is false.
fn complement(of: SignedRelation, left: &Formula, right: &Formula) -> SignedRelation {
    let is_real = |side: &Formula| matches!(side.type_(), Type::Real(_));
    if of.relation.is_order() && (is_real(left) || is_real(right)) {
        SignedRelation { is_negated: !of.is_negated, ..of }
    } else {
        SignedRelation::plain(of.without_nan().complement())
    }
}

/// Returns whether a condition is atomic, like a logical variable: neither a comparison nor a logical operation.
fn is_plain(formula: &Formula) -> bool {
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
        (Kind::Not(one), Kind::Not(other)) => equivalent(one, other),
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
pub(super) fn entails(known @ (left, is): SignedCondition<'_>, wanted @ (right, should): SignedCondition<'_>) -> bool {
    if left == right {
        return is == should;
    }
    if !left.may_concern(right) {
        return false;
    }
    if limits::exceeds!(u64::from(left.size()) * u64::from(right.size()), MAX_PAIR) {
        return is != should && is_negation(left, right);
    }
    match (junction(known), junction(wanted)) {
        (_, Some((true, parts))) => parts.iter().all(|part| entails(known, (part, should))),
        (Some((false, parts)), _) => parts.iter().all(|part| entails((part, is), wanted)),
        (Some((true, parts)), _) if parts.iter().any(|part| entails((part, is), wanted)) => true,
        (_, Some((false, parts))) => parts.iter().any(|part| entails(known, (part, should))),
        _ => is_narrower(known, wanted) || is != should && is_negation(left, right),
    }
}

/// Splits a signed conjunction or disjunction into its operands. The flag is `true` for a conjunction.
fn junction((formula, truth): SignedCondition<'_>) -> Option<(bool, &[Formula])> {
    match formula.kind() {
        Kind::All(parts) => Some((truth, parts)),
        Kind::Any(parts) => Some((!truth, parts)),
        _ => None,
    }
}

/// Returns whether one condition is the result of applying [`not`] to the other.
fn is_negation(one: &Formula, other: &Formula) -> bool {
    match (one.kind(), other.kind()) {
        (Kind::Not(inner), _) => inner == other,
        (_, Kind::Not(inner)) => inner == one,
        (Kind::All(parts), Kind::Any(others)) | (Kind::Any(parts), Kind::All(others)) => {
            parts.len() == others.len() && parts.iter().zip(others).all(|(one, other)| is_negation(one, other))
        }
        (Kind::Compare(first, left, bound), Kind::Compare(second, right, limit)) => {
            left == right && bound == limit && complement(*first, left, bound) == *second
        }
        (Kind::Equivalent(..), Kind::Equivalent(..)) | (Kind::Call(..), Kind::Call(..)) => not(one) == *other,
        _ => false,
    }
}

/// Returns whether two conditions compare the same value with constants and the first implies the second, as `x > 5`
/// implies `x > 3`.
fn is_narrower((known, is): SignedCondition<'_>, (wanted, should): SignedCondition<'_>) -> bool {
    let (Kind::Compare(one, left, bound), Kind::Compare(other, right, limit)) = (known.kind(), wanted.kind()) else {
        return false;
    };
    if left != right {
        return false;
    }
    let one = if is { *one } else { complement(*one, left, bound) };
    let other = if should { *other } else { complement(*other, right, limit) };
    if let (Some(bound), Some(limit), Type::Integer(_)) = (bound.as_integer(), limit.as_integer(), left.type_()) {
        let (one, bound) = closed(one.without_nan(), bound);
        let (other, limit) = closed(other.without_nan(), limit);
        return narrows(SignedRelation::plain(one), SignedRelation::plain(other), bound.cmp(&limit), true);
    }
    let is_total = matches!(left.type_(), Type::Integer(_) | Type::Character(_));
    order(bound, limit).is_some_and(|order| narrows(one, other, order, is_total))
}

/// Makes the bound of an integer comparison inclusive: `i < 5` becomes `i <= 4`.
fn closed(relation: RelationalOperator, bound: i64) -> (RelationalOperator, i64) {
    match relation {
        RelationalOperator::Less => (RelationalOperator::LessEqual, bound.saturating_sub(1)),
        RelationalOperator::Greater => (RelationalOperator::GreaterEqual, bound.saturating_add(1)),
        RelationalOperator::Equal
        | RelationalOperator::NotEqual
        | RelationalOperator::LessEqual
        | RelationalOperator::GreaterEqual => (relation, bound),
    }
}

/// Merges two comparisons of the same value with the same number: `x >= c` and `x /= c` gives `x > c`, and `x < c` or
/// `x == c` gives `x <= c`.
fn fused(is_all: bool, one: &Formula, other: &Formula) -> Option<Formula> {
    let (Kind::Compare(first, left, bound), Kind::Compare(second, right, limit)) = (one.kind(), other.kind()) else {
        return None;
    };
    if left != right || bound != limit || first.is_negated || second.is_negated {
        return None;
    }
    let relation = match (is_all, first.relation, second.relation) {
        (true, RelationalOperator::GreaterEqual, RelationalOperator::NotEqual)
        | (true, RelationalOperator::NotEqual, RelationalOperator::GreaterEqual) => RelationalOperator::Greater,
        (true, RelationalOperator::LessEqual, RelationalOperator::NotEqual)
        | (true, RelationalOperator::NotEqual, RelationalOperator::LessEqual) => RelationalOperator::Less,
        (false, RelationalOperator::Greater, RelationalOperator::Equal)
        | (false, RelationalOperator::Equal, RelationalOperator::Greater) => RelationalOperator::GreaterEqual,
        (false, RelationalOperator::Less, RelationalOperator::Equal)
        | (false, RelationalOperator::Equal, RelationalOperator::Less) => RelationalOperator::LessEqual,
        _ => return None,
    };
    Some(Formula::new(Kind::Compare(SignedRelation::plain(relation), left.clone(), bound.clone())))
}

/// Returns whether a comparison of some value `x` with a constant `a` implies a comparison of `x` with a constant `b`.
/// `one` and `other` are the two operators, and `order` is the ordering of `a` and `b`. `is_total` means that NaN
/// cannot occur.
fn narrows(one: SignedRelation, other: SignedRelation, order: std::cmp::Ordering, is_total: bool) -> bool {
    use std::cmp::Ordering::{Equal, Greater, Less};
    // For NaN, the first comparison must not hold unless the second does.
    let of_nan = |of: SignedRelation| of.holds(None);
    if !is_total && of_nan(one) && !of_nan(other) {
        return false;
    }
    match (one.without_nan(), other.without_nan()) {
        (RelationalOperator::Equal, other) => other.holds(Some(order)),
        (one, RelationalOperator::Equal) => one == RelationalOperator::Equal && order == Equal,
        (RelationalOperator::NotEqual, RelationalOperator::NotEqual) => order == Equal,
        (RelationalOperator::NotEqual, _) => false,
        (RelationalOperator::Less, RelationalOperator::NotEqual) => order != Greater,
        (RelationalOperator::LessEqual, RelationalOperator::NotEqual) => order == Less,
        (RelationalOperator::Greater, RelationalOperator::NotEqual) => order != Less,
        (RelationalOperator::GreaterEqual, RelationalOperator::NotEqual) => order == Greater,
        (RelationalOperator::Less, RelationalOperator::Less | RelationalOperator::LessEqual)
        | (RelationalOperator::LessEqual, RelationalOperator::LessEqual) => order != Greater,
        (RelationalOperator::LessEqual, RelationalOperator::Less) => order == Less,
        (RelationalOperator::Greater, RelationalOperator::Greater | RelationalOperator::GreaterEqual)
        | (RelationalOperator::GreaterEqual, RelationalOperator::GreaterEqual) => order != Less,
        (RelationalOperator::GreaterEqual, RelationalOperator::Greater) => order == Greater,
        (
            RelationalOperator::Less | RelationalOperator::LessEqual,
            RelationalOperator::Greater | RelationalOperator::GreaterEqual,
        )
        | (
            RelationalOperator::Greater | RelationalOperator::GreaterEqual,
            RelationalOperator::Less | RelationalOperator::LessEqual,
        ) => false,
    }
}

/// Builds the conjunction of `parts`.
pub fn all(parts: impl IntoIterator<Item = Formula>) -> Formula {
    connect(true, parts)
}

/// Builds the disjunction of `parts`.
pub fn any(parts: impl IntoIterator<Item = Formula>) -> Formula {
    connect(false, parts)
}

fn connect(is_all: bool, parts: impl IntoIterator<Item = Formula>) -> Formula {
    let mut flat: Vec<Formula> = Vec::new();
    for part in parts {
        match part.kind() {
            Kind::Logical(value) if *value == is_all => {}
            Kind::Logical(_) => return logical(!is_all),
            Kind::All(inner) if is_all => flat.extend(inner.iter().cloned()),
            Kind::Any(inner) if !is_all => flat.extend(inner.iter().cloned()),
            _ => flat.push(part),
        }
    }
    if flat.len() > 1 && !limits::exceeds!(flat.len(), MAX_COMPARED) {
        flat = match reduced(is_all, flat) {
            Some(flat) => flat,
            None => return logical(!is_all),
        };
    } else if flat.len() > 1 {
        let mut met = rustc_hash::FxHashSet::default();
        flat.retain(|part| met.insert(part.clone()));
    }
    match flat.len() {
        0 => logical(is_all),
        1 => flat.remove(0),
        _ => Formula::new(if is_all { Kind::All(flat) } else { Kind::Any(flat) }),
    }
}

/// Drops the redundant operands of a conjunction (`is_all`) or disjunction. Returns `None` if two operands determine
/// the result, as in `a and not a`.
fn reduced(is_all: bool, parts: Vec<Formula>) -> Option<Vec<Formula>> {
    if Formula::are_unrelated(&parts) {
        return Some(parts);
    }
    let decide = |one: &Formula, other: &Formula| {
        one.may_concern(other)
            && if is_all { entails((one, true), (other, false)) } else { entails((other, false), (one, true)) }
    };
    // `a` and (`not a` or `b`) is `a` and `b`; dually.
    let mut shortened: Option<Vec<Formula>> = None;
    for (at, part) in parts.iter().enumerate() {
        let Some((false, inner)) = junction((part, is_all)) else { continue };
        let is_decided = |one: &Formula| parts[..at].iter().chain(&parts[at + 1..]).any(|other| decide(one, other));
        if inner.iter().any(is_decided) {
            let kept: Vec<Formula> = inner.iter().filter(|one| !is_decided(one)).cloned().collect();
            shortened.get_or_insert_with(|| parts.clone())[at] = connect(!is_all, kept);
        }
    }
    if let Some(shortened) = shortened {
        let again = connect(is_all, shortened);
        return match again.kind() {
            Kind::Logical(value) if *value != is_all => None,
            Kind::Logical(_) => Some(Vec::new()),
            Kind::All(parts) if is_all => Some(parts.clone()),
            Kind::Any(parts) if !is_all => Some(parts.clone()),
            _ => Some(vec![again]),
        };
    }
    for (at, part) in parts.iter().enumerate() {
        let pair = parts[..at].iter().enumerate().find_map(|(other, one)| Some((other, fused(is_all, one, part)?)));
        if let Some((other, made)) = pair {
            let mut left = parts.clone();
            left.remove(at);
            left[other] = made;
            return reduced(is_all, left);
        }
    }
    let mut kept: Vec<Formula> = Vec::with_capacity(parts.len());
    for (at, part) in parts.iter().enumerate() {
        if parts[..at].iter().any(|other| decide(other, part)) {
            return None;
        }
        let covers = |other: &Formula| if is_all { implies(other, part) } else { implies(part, other) };
        let is_covered = parts.iter().enumerate().any(|(other, formula)| {
            // If two parts imply each other, the first one stays.
            other != at
                && formula.may_concern(part)
                && covers(formula)
                && (other < at || formula != part && !mutual(is_all, formula, part))
        });
        if !is_covered {
            kept.push(part.clone());
        }
    }
    Some(kept)
}

/// Returns whether two conditions subsume each other, given that the first subsumes the second.
fn mutual(is_all: bool, formula: &Formula, part: &Formula) -> bool {
    if is_all { implies(part, formula) } else { implies(formula, part) }
}

/// Builds the condition that `body` holds for every value of the loop counter `variable`. `range` holds the counter's
/// first value, last value and step.
pub fn for_all(variable: &Formula, name: &str, range: [Formula; 3], body: &Formula) -> Formula {
    let [first, last, step] = &range;
    let is_empty = || not(&runs(first, last, step));
    let depends = |part: &Formula| part.contains(variable);
    if !depends(body) {
        return any([is_empty(), body.clone()]);
    }
    match body.kind() {
        Kind::All(parts) => {
            return all(parts.iter().map(|part| for_all(variable, name, range.clone(), part)));
        }
        Kind::Any(parts) if parts.iter().any(|part| !depends(part)) => {
            let (inner, outer): (Vec<Formula>, Vec<Formula>) = parts.iter().cloned().partition(|part| depends(part));
            return any(outer.into_iter().chain([for_all(variable, name, range.clone(), &any(inner))]));
        }
        Kind::Compare(relation, left, right) => {
            if let Some(at) = worst(variable, relation.without_nan(), left, right, &range) {
                return any([is_empty(), replace(body, variable, &at)]);
            }
        }
        _ => {}
    }
    let number = body.deepest_quantifier() + 1;
    let body = replace(body, variable, &Formula::new(Kind::Bound(number)));
    if body.is_logical(true) {
        return body;
    }
    let [first, last, step] = range;
    Formula::new(Kind::ForAll(Arc::new(QuantifiedRange { number, name: Arc::from(name), first, last, step }), body))
}

/// Builds the condition that a DO loop with these bounds runs at least once.
pub(super) fn runs(first: &Formula, last: &Formula, step: &Formula) -> Formula {
    match step.as_integer() {
        Some(1..) => compare(RelationalOperator::LessEqual, first.clone(), last.clone()),
        Some(_) => compare(RelationalOperator::GreaterEqual, first.clone(), last.clone()),
        None => {
            let zero = || integer(0);
            all([
                any([
                    compare(RelationalOperator::Less, step.clone(), zero()),
                    compare(RelationalOperator::LessEqual, first.clone(), last.clone()),
                ]),
                any([
                    compare(RelationalOperator::Greater, step.clone(), zero()),
                    compare(RelationalOperator::GreaterEqual, first.clone(), last.clone()),
                ]),
            ])
        }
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
    let way = arithmetic(FormulaOperator::Multiply, size, steps);
    Some(arithmetic(if step > 0 { FormulaOperator::Add } else { FormulaOperator::Subtract }, first.clone(), way))
}

/// Returns the value of a loop counter at which an integer inequality is hardest to satisfy. The inequality must be
/// linear in the counter.
fn worst(
    variable: &Formula,
    relation: RelationalOperator,
    left: &Formula,
    right: &Formula,
    range: &[Formula; 3],
) -> Option<Formula> {
    let [first, last, step] = range;
    let difference = Linear::difference(left, right)?;
    let factor = difference.factor(variable);
    let is_in_other_atom = |atom: &Formula| atom != variable && atom.contains(variable);
    if factor == 0 || difference.terms.iter().any(|(atom, _)| is_in_other_atom(atom)) {
        return None;
    }
    let wants_small = match relation {
        RelationalOperator::Less | RelationalOperator::LessEqual => true,
        RelationalOperator::Greater | RelationalOperator::GreaterEqual => false,
        RelationalOperator::Equal | RelationalOperator::NotEqual => return None,
    };
    let is_last_worst = (factor > 0) == wants_small;
    let goes_up = step.as_integer()? > 0;
    if is_last_worst == goes_up { last_value(first, last, step) } else { Some(first.clone()) }
}
