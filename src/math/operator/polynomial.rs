//! Polynomials with rational coefficients, in which variables may have negative exponents.
//!
//! A monomial may have one *infinitesimal* factor. A product of two infinitesimals is zero, so a polynomial is also the
//! first-order Taylor expansion of a function. An infinitesimal that is needed exactly becomes the variable with the
//! same number, and cancels against that variable in a denominator.

use camfort_source::limits::Cutoff;
use num_traits::Zero;
use smallvec::SmallVec;

use super::rational::combine_like_terms;
use super::{CheckedArithmetic, Rational};
use crate::Budget;

/// The maximum number of terms in a polynomial.
const MAX_TERMS: Cutoff = Cutoff::new(256, "terms in the weight of one element");
/// The maximum number of terms in a product, before like terms are combined.
const MAX_PRODUCTS: Cutoff = Cutoff::new(4096, "terms in a product of two weights");
/// The maximum magnitude of an exponent.
const MAX_EXPONENT: Cutoff = Cutoff::new(64, "equal factors in one weight");

/// The number of a variable or of an infinitesimal.
pub type Variable = u32;

/// A product of powers of variables, and of at most one infinitesimal.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Monomial {
    pub infinitesimal: Option<Variable>,
    /// The variables in ascending order, each with an exponent other than 0.
    powers: SmallVec<(Variable, i32), 6>,
}

impl Monomial {
    pub fn variables(&self) -> impl Iterator<Item = Variable> {
        self.powers.iter().map(|&(variable, _)| variable)
    }

    /// Returns the monomial without its infinitesimal, and without the variables that `is_removed` accepts with their
    /// exponents.
    pub fn without(&self, is_removed: impl Fn(Variable, i32) -> bool) -> Monomial {
        let powers = self.powers.iter().copied().filter(|&(variable, exponent)| !is_removed(variable, exponent));
        Monomial { infinitesimal: None, powers: powers.collect() }
    }

    /// Returns the monomial with a variable in place of its infinitesimal, if it has one.
    fn made_finite(mut self) -> Option<Monomial> {
        let variable = self.infinitesimal.take()?;
        self.times_power((variable, 1))
    }

    /// Returns whether `other` has all factors of this monomial, in its numerator and in its denominator.
    pub fn divides(&self, other: &Monomial) -> bool {
        let is_within = |&(variable, exponent): &(Variable, i32)| {
            other.exponent(variable).signum() == exponent.signum() && other.exponent(variable).abs() >= exponent.abs()
        };
        self.infinitesimal.is_none_or(|infinitesimal| other.infinitesimal == Some(infinitesimal))
            && self.powers.iter().all(is_within)
    }

    /// Returns the exponent of a variable, which is 0 if the variable does not occur.
    pub fn exponent(&self, variable: Variable) -> i32 {
        self.powers.iter().find(|(candidate, _)| *candidate == variable).map_or(0, |&(_, exponent)| exponent)
    }

    /// Returns the product of two monomials, of which at most one has an infinitesimal.
    fn times(self, other: &Monomial) -> Option<Monomial> {
        let start = Monomial { infinitesimal: self.infinitesimal.or(other.infinitesimal), ..self };
        let product = other.powers.iter().copied().try_fold(start, Monomial::times_power)?;
        let cancels = product.infinitesimal.is_some_and(|variable| product.exponent(variable) < 0);
        if cancels { product.made_finite() } else { Some(product) }
    }

    fn times_power(mut self, (variable, exponent): (Variable, i32)) -> Option<Monomial> {
        match self.powers.binary_search_by_key(&variable, |&(candidate, _)| candidate) {
            Ok(index) if self.powers[index].1 == -exponent => drop(self.powers.remove(index)),
            Ok(index) if MAX_EXPONENT.is_exceeded_by((self.powers[index].1 + exponent).unsigned_abs() as usize) => {
                return None;
            }
            Ok(index) => self.powers[index].1 += exponent,
            Err(index) => self.powers.insert(index, (variable, exponent)),
        }
        Some(self)
    }
}

/// A sum of distinct monomials in ascending order, each with a coefficient other than 0. The operations return `None`
/// if the result is too large, or their budget is exhausted.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Polynomial(Vec<(Monomial, Rational)>);

impl Polynomial {
    pub fn constant(value: Rational) -> Self {
        Polynomial(Vec::from_iter((!value.is_zero()).then(|| (Monomial::default(), value))))
    }

    pub fn variable(variable: Variable) -> Self {
        Polynomial(vec![(Monomial { infinitesimal: None, powers: SmallVec::from([(variable, 1)]) }, Rational::ONE)])
    }

    /// Returns `variable * (1 + c₁ε₁ + c₂ε₂ + …)`, for the infinitesimals ε with their coefficients c.
    pub fn perturbed(variable: Variable, changes: impl Iterator<Item = (Variable, Rational)>) -> Option<Self> {
        let changes = changes.map(|(infinitesimal, coefficient)| (Some(infinitesimal), coefficient));
        let term =
            |(infinitesimal, factor)| (Monomial { infinitesimal, powers: SmallVec::from([(variable, 1)]) }, factor);
        Polynomial::from_terms([(None, Rational::ONE)].into_iter().chain(changes).map(term).collect())
    }

    fn from_terms(mut terms: Vec<(Monomial, Rational)>) -> Option<Self> {
        combine_like_terms(&mut terms)?;
        (!MAX_TERMS.is_exceeded_by(terms.len())).then_some(Polynomial(terms))
    }

    pub fn terms(&self) -> &[(Monomial, Rational)] {
        &self.0
    }

    pub fn into_terms(self) -> Vec<(Monomial, Rational)> {
        self.0
    }

    pub fn plus(mut self, other: &Polynomial) -> Option<Self> {
        self.0.extend_from_slice(&other.0);
        Polynomial::from_terms(self.0)
    }

    pub fn scaled(mut self, factor: Rational) -> Option<Self> {
        // Most nodes of a formula have this coefficient.
        if factor.into_raw() == (1, 1) {
            return Some(self);
        }
        for (_, coefficient) in &mut self.0 {
            *coefficient = coefficient.times(factor)?;
        }
        Some(if factor.is_zero() { Polynomial::default() } else { self })
    }

    pub fn times(mut self, other: &Polynomial, budget: &mut Budget) -> Option<Self> {
        if MAX_PRODUCTS.is_exceeded_by(self.0.len() * other.0.len()) {
            return None;
        }
        budget.spend(self.0.len() * other.0.len()).ok()?;
        // Most factors have one finite term, so the product is computed in place.
        if let [(right, number)] = &other.0[..]
            && right.infinitesimal.is_none()
        {
            for (monomial, coefficient) in &mut self.0 {
                (*monomial, *coefficient) = (std::mem::take(monomial).times(right)?, coefficient.times(*number)?);
            }
            return Polynomial::from_terms(self.0);
        }
        // A number changes neither the monomials nor their order.
        if let [(monomial, number)] = &self.0[..]
            && *monomial == Monomial::default()
        {
            return other.clone().scaled(*number);
        }

        let mut terms = Vec::with_capacity(self.0.len() * other.0.len());
        for (left, left_coefficient) in &self.0 {
            for (right, coefficient) in
                other.0.iter().filter(|(right, _)| right.infinitesimal.and(left.infinitesimal).is_none())
            {
                terms.push((left.clone().times(right)?, left_coefficient.times(*coefficient)?));
            }
        }
        Polynomial::from_terms(terms)
    }

    /// Returns a power. A negative exponent needs a polynomial with exactly one finite term.
    pub fn power(&self, exponent: i32, budget: &mut Budget) -> Option<Self> {
        let base = if exponent < 0 { self.reciprocal(budget)? } else { self.clone() };
        match exponent.unsigned_abs() {
            0 => Some(Polynomial::constant(Rational::ONE)),
            1 => Some(base),
            count => (1..count).try_fold(base.clone(), |product, _| product.times(&base, budget)),
        }
    }

    /// Returns `1/m - e/m²` for a monomial `m` plus infinitesimal terms `e`.
    fn reciprocal(&self, budget: &mut Budget) -> Option<Self> {
        let ([(monomial, coefficient)], changes) = self.0.split_at(self.finite_count()) else { return None };
        let powers = monomial.powers.iter().map(|&(variable, exponent)| (variable, -exponent)).collect();
        let inverse = Polynomial(vec![(Monomial { infinitesimal: None, powers }, coefficient.recip())]);
        let change = Polynomial(changes.to_vec()).times(&inverse, budget)?.times(&inverse, budget)?;
        change.scaled(-Rational::ONE)?.plus(&inverse)
    }

    /// Returns the number of terms without an infinitesimal. They come first.
    pub fn finite_count(&self) -> usize {
        self.0.partition_point(|(monomial, _)| monomial.infinitesimal.is_none())
    }

    /// Returns the terms of the lowest order. If these are infinitesimal, each infinitesimal becomes the variable with
    /// the same number.
    pub fn leading_part(&self) -> Option<Self> {
        let as_finite =
            |(monomial, coefficient): &(Monomial, Rational)| Some((monomial.clone().made_finite()?, *coefficient));
        match self.finite_count() {
            0 => Polynomial::from_terms(self.0.iter().map(as_finite).collect::<Option<_>>()?),
            count => Some(Polynomial(self.0[..count].to_vec())),
        }
    }
}
