//! Decides whether a condition is satisfiable, by encoding it over integers for the solver.
//!
//! A string that is compared with literals becomes the index of the literal that it equals. A real that is compared
//! with numbers becomes the index of the interval that contains it, or a negative value for NaN. Other comparisons of
//! reals encode the order of their operands. Anything else becomes a free Boolean variable. The encoding
//! over-approximates, so the answer *impossible* is always right.

use std::cell::RefCell;
use std::sync::Arc;

use camfort_math::symbolic::{self, Condition, SymbolicVariable, Term, constant, place_term};
use camfort_solve::DecisionProcedure;
use camfort_solve::conditions::{ConditionSolver, SharedAnswers};
use camfort_source::limits;
use rustc_hash::FxHashMap;

use super::build::number;
use super::formula::{Formula, FormulaOperator, Kind, Type};
use super::relation::{RelationalOperator, SignedRelation};

/// The maximum size of a condition that is sent to the solver.
const MAX_SIZE: u32 = 400;

/// A satisfiability solver for formulas.
#[derive(Debug)]
pub(super) struct Decider {
    solver: RefCell<ConditionSolver>,
    /// The cached answer for each formula that has been decided.
    known: RefCell<FxHashMap<Formula, Option<bool>>>,
}

impl Decider {
    /// Creates a solver that uses the given decision procedure. `answers` is the cache that all files share.
    pub(super) fn new(procedure: DecisionProcedure, answers: &Arc<SharedAnswers>) -> Self {
        let solver = ConditionSolver::new(procedure, Arc::clone(answers));
        Decider { solver: RefCell::new(solver), known: RefCell::default() }
    }

    /// Returns whether a condition is proved to be unsatisfiable.
    pub(super) fn is_impossible(&self, formula: &Formula) -> bool {
        self.answer(formula) == Some(false)
    }

    /// Returns whether a condition is proved to be satisfiable.
    pub(super) fn is_possible(&self, formula: &Formula) -> bool {
        self.answer(formula) == Some(true)
    }

    fn answer(&self, formula: &Formula) -> Option<bool> {
        if let Kind::Logical(value) = formula.kind() {
            return Some(*value);
        }
        if limits::exceeds!(formula.size(), MAX_SIZE) {
            return None;
        }
        if let Some(known) = self.known.borrow().get(formula) {
            return *known;
        }
        let mut encoding = Encoding::new(formula);
        let condition = encoding.condition(formula, true);
        let answer = self.solver.borrow_mut().can_hold(&[condition]);
        self.known.borrow_mut().insert(formula.clone(), answer);
        answer
    }
}

/// The mapping from parts of a formula to symbolic variables.
#[derive(Default)]
struct Encoding {
    places: FxHashMap<Formula, SymbolicVariable>,
    /// The index of each string literal that occurs in a comparison.
    texts: FxHashMap<Formula, i64>,
    /// The constants that each real expression is compared with, in order.
    numbers: FxHashMap<Formula, Vec<f64>>,
}

impl Encoding {
    fn new(formula: &Formula) -> Self {
        let mut made = Encoding::default();
        formula.any_node(&mut |node| {
            if let Kind::Compare(_, left, right) = node.kind()
                && !is_integer(left, right)
                && let Some(value) = number(right)
            {
                let known = made.numbers.entry(left.clone()).or_default();
                if !known.contains(&value) {
                    known.push(value);
                }
            }
            false
        });
        for numbers in made.numbers.values_mut() {
            numbers.sort_by(f64::total_cmp);
        }
        made
    }

    fn place(&mut self, of: &Formula) -> SymbolicVariable {
        let next = SymbolicVariable(u32::try_from(self.places.len()).unwrap_or(u32::MAX));
        *self.places.entry(of.clone()).or_insert(next)
    }

    /// Encodes a formula, or its negation, as a condition for the solver.
    fn condition(&mut self, formula: &Formula, holds: bool) -> Condition {
        match formula.kind() {
            Kind::Logical(value) if *value == holds => Condition::True,
            Kind::Logical(_) => Condition::False,
            Kind::All(parts) | Kind::Any(parts) => {
                let is_all = matches!(formula.kind(), Kind::All(_)) == holds;
                let parts: Vec<Condition> = parts.iter().map(|part| self.condition(part, holds)).collect();
                if is_all { Condition::all(parts) } else { Condition::any(parts) }
            }
            Kind::Not(inner) => self.condition(inner, !holds),
            Kind::Equivalent(left, right) => {
                let both = [self.condition(left, true), self.condition(right, holds)];
                let neither = [self.condition(left, false), self.condition(right, !holds)];
                Condition::any([Condition::all(both), Condition::all(neither)])
            }
            Kind::Compare(of, left, right) if left.rank() == 0 && right.rank() == 0 => {
                let made = self.compare(*of, left, right);
                let made = made.unwrap_or_else(|| self.truth(formula));
                if holds { made } else { made.not() }
            }
            _ => {
                let made = self.truth(formula);
                if holds { made } else { made.not() }
            }
        }
    }

    fn truth(&mut self, formula: &Formula) -> Condition {
        Condition::Logical(self.place(formula), true)
    }

    fn compare(&mut self, of: SignedRelation, left: &Formula, right: &Formula) -> Option<Condition> {
        if is_integer(left, right) {
            let (left, right) = (self.term(left)?, self.term(right)?);
            return relation(of.without_nan(), &left, &right);
        }
        if let (Kind::Text(_), relation @ (RelationalOperator::Equal | RelationalOperator::NotEqual)) =
            (right.kind(), of.without_nan())
        {
            let next = i64::try_from(self.texts.len()).ok()?;
            let code = *self.texts.entry(right.clone()).or_insert(next);
            return self::relation(relation, &place_term(self.place(left)), &constant(code));
        }
        if let Some(value) = number(right) {
            let at = self.numbers.get(left)?.iter().position(|known| *known == value)?;
            let point = i64::try_from(2 * at + 1).ok()?;
            let place = place_term(self.place(left));
            let is_number = Condition::at_most(&constant(0), &place)?;
            let made = relation(of.relation, &place, &constant(point))?;
            let made = match of.relation {
                RelationalOperator::NotEqual => made,
                _ => Condition::all([is_number, made]),
            };
            return Some(if of.is_negated { made.not() } else { made });
        }
        let is_real = |side: &Formula| matches!(side.type_(), Type::Real(_) | Type::Integer(_));
        if !is_real(left) || !is_real(right) {
            return None;
        }
        // -1, 0 and 1 mean less, equal and greater. Any other value means unordered.
        let (of, left, right) = if left > right {
            (SignedRelation { relation: of.relation.reversed(), ..of }, right, left)
        } else {
            (of, left, right)
        };
        let pair = Formula::new(Kind::Array(vec![left.clone(), right.clone()]));
        let place = place_term(self.place(&pair));
        let is = |value: i64| Condition::equal(&place, &constant(value));
        let made = match of.relation {
            RelationalOperator::Equal => is(0)?,
            RelationalOperator::NotEqual => is(0)?.not(),
            RelationalOperator::Less => is(-1)?,
            RelationalOperator::Greater => is(1)?,
            RelationalOperator::LessEqual => Condition::any([is(-1)?, is(0)?]),
            RelationalOperator::GreaterEqual => Condition::any([is(0)?, is(1)?]),
        };
        Some(if of.is_negated { made.not() } else { made })
    }

    /// Encodes an integer expression as a term for the solver.
    fn term(&mut self, formula: &Formula) -> Option<Term> {
        match formula.kind() {
            Kind::Integer(value) => Some(constant(*value)),
            Kind::Arithmetic(operator, left, right) => {
                let (one, other) = (self.term(left)?, self.term(right)?);
                match operator {
                    FormulaOperator::Add => symbolic::sum(&one, &other),
                    FormulaOperator::Subtract => symbolic::difference(&one, &other),
                    FormulaOperator::Multiply => symbolic::product(&one, &other),
                    FormulaOperator::Divide => symbolic::quotient(&one, &other),
                    FormulaOperator::Power | FormulaOperator::Concatenate => Some(place_term(self.place(formula))),
                }
            }
            Kind::Negative(operand) => self.term(operand)?.checked_mul(-1),
            Kind::Call(name, arguments) => {
                let known = matches!(&**name, "mod" | "modulo" | "min" | "max" | "abs");
                if !known || arguments.iter().any(|one| !matches!(one.type_(), Type::Integer(_)) || one.rank() != 0) {
                    return Some(place_term(self.place(formula)));
                }
                let terms: Vec<Term> = arguments.iter().map(|one| self.term(one)).collect::<Option<_>>()?;
                match (&**name, terms.as_slice()) {
                    ("mod", [one, other]) => symbolic::remainder(one, other),
                    ("modulo", [one, other]) => symbolic::modulo(one, other),
                    ("abs", [one]) => symbolic::absolute(one.clone()),
                    ("min", _) => symbolic::minimum(terms),
                    ("max", _) => symbolic::maximum(terms),
                    _ => None,
                }
            }
            _ => Some(place_term(self.place(formula))),
        }
    }
}

fn is_integer(left: &Formula, right: &Formula) -> bool {
    matches!((left.type_(), right.type_()), (Type::Integer(_), Type::Integer(_)))
}

fn relation(relation: RelationalOperator, left: &Term, right: &Term) -> Option<Condition> {
    match relation {
        RelationalOperator::Equal => Condition::equal(left, right),
        RelationalOperator::NotEqual => Condition::equal(left, right).map(|equal| equal.not()),
        RelationalOperator::Less => Condition::less(left, right),
        RelationalOperator::LessEqual => Condition::at_most(left, right),
        RelationalOperator::Greater => Condition::less(right, left),
        RelationalOperator::GreaterEqual => Condition::at_most(right, left),
    }
}
