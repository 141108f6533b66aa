//! Integer expressions as sums.

use camfort_source::limits;

use super::build::{arithmetic, integer, negative};
use super::formula::{Formula, FormulaOperator, Kind, Type};

/// A linear sum `c1*x1 + c2*x2 + ... + constant` with non-zero coefficients. The terms are in source order.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Linear {
    /// The terms, each with its coefficient.
    pub terms: Vec<(Formula, i64)>,
    /// The constant term.
    pub constant: i64,
}

/// The maximum number of terms in a sum that is analysed.
const MAX_TERMS: usize = 12;

impl Linear {
    /// Converts an integer expression to a sum. Returns `None` for any other expression, or on overflow.
    pub(super) fn new(formula: &Formula) -> Option<Linear> {
        let mut sum = Linear { terms: Vec::new(), constant: 0 };
        sum.add(formula, 1)?;
        sum.terms.retain(|(_, factor)| *factor != 0);
        Some(sum)
    }

    /// Returns the difference of two expressions.
    pub(super) fn difference(left: &Formula, right: &Formula) -> Option<Linear> {
        let mut sum = Linear::new(left)?;
        sum.add(right, -1)?;
        sum.terms.retain(|(_, factor)| *factor != 0);
        Some(sum)
    }

    fn add(&mut self, formula: &Formula, factor: i64) -> Option<()> {
        match formula.kind() {
            Kind::Integer(value) => {
                self.constant = self.constant.checked_add(value.checked_mul(factor)?)?;
            }
            Kind::Arithmetic(FormulaOperator::Add, left, right) => {
                self.add(left, factor)?;
                self.add(right, factor)?;
            }
            Kind::Arithmetic(FormulaOperator::Subtract, left, right) => {
                self.add(left, factor)?;
                self.add(right, factor.checked_neg()?)?;
            }
            Kind::Negative(operand) => self.add(operand, factor.checked_neg()?)?,
            Kind::Arithmetic(FormulaOperator::Multiply, left, right) => match (left.as_integer(), right.as_integer()) {
                (Some(number), _) => self.add(right, factor.checked_mul(number)?)?,
                (_, Some(number)) => self.add(left, factor.checked_mul(number)?)?,
                _ => self.add_atom(formula, factor)?,
            },
            _ => self.add_atom(formula, factor)?,
        }
        Some(())
    }

    fn add_atom(&mut self, atom: &Formula, factor: i64) -> Option<()> {
        if !matches!(atom.type_(), Type::Integer(_)) || atom.rank() != 0 {
            return None;
        }
        if let Some((_, known)) = self.terms.iter_mut().find(|(other, _)| other == atom) {
            *known = known.checked_add(factor)?;
            return Some(());
        }
        (!limits::reached!(MAX_TERMS, self.terms.len() >= MAX_TERMS)).then(|| self.terms.push((atom.clone(), factor)))
    }

    /// Returns the coefficient of `atom` in the sum.
    pub(super) fn factor(&self, atom: &Formula) -> i64 {
        self.terms.iter().find(|(other, _)| other == atom).map_or(0, |(_, factor)| *factor)
    }

    /// Returns the sum as an expression.
    pub(super) fn formula(&self) -> Formula {
        let mut made: Option<Formula> = None;
        let raw = |operator, left, right| Formula::new(Kind::Arithmetic(operator, left, right));
        // Positive terms come first: `n - k`, not `-k + n`.
        let (positive, negative_terms): (Vec<_>, Vec<_>) = self.terms.iter().partition(|(_, factor)| *factor > 0);
        for (atom, factor) in positive {
            let term = scaled(atom, *factor);
            made = Some(made.map_or(term.clone(), |sum| raw(FormulaOperator::Add, sum, term)));
        }
        if made.is_none() && self.constant != 0 && !negative_terms.is_empty() {
            made = Some(integer(self.constant));
            for (atom, factor) in negative_terms {
                made = made.map(|sum| raw(FormulaOperator::Subtract, sum, scaled(atom, -factor)));
            }
            return made.unwrap_or_else(|| integer(self.constant));
        }
        for (atom, factor) in negative_terms {
            let term = scaled(atom, factor.saturating_neg());
            made = Some(match made {
                Some(sum) => raw(FormulaOperator::Subtract, sum, term),
                None => negative(term),
            });
        }
        match (made, self.constant) {
            (None, constant) => integer(constant),
            (Some(sum), 0) => sum,
            (Some(sum), constant) if constant > 0 => raw(FormulaOperator::Add, sum, integer(constant)),
            (Some(sum), constant) => raw(FormulaOperator::Subtract, sum, integer(constant.saturating_neg())),
        }
    }
}

fn scaled(atom: &Formula, factor: i64) -> Formula {
    if factor == 1 { atom.clone() } else { arithmetic(FormulaOperator::Multiply, integer(factor), atom.clone()) }
}
