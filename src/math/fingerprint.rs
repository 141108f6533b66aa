//! Identifies a function by its values at two pseudo-random points, modulo a large prime.
//!
//! Equal rational functions have equal values there. Different ones of degree d have equal values with a probability of
//! about d/2⁶¹ (Schwartz 1980, Zippel 1979). The sign of a value is an unknown function, except that a positive factor
//! does not change it and a negative one reverses it.

use std::ops::{Add, Mul, Neg, Sub};

use crate::exact::{Exact, MODULUS};
use crate::operator::Rational;

/// The exact values of a function at the two points, and its value at a real point, of which only the sign is used.
#[derive(Clone, Copy, Debug)]
pub struct Value([Exact; 2], f64);

impl Value {
    pub const ZERO: Self = Value([Exact::ZERO; 2], 0.0);
    pub const ONE: Self = Value([Exact::ONE; 2], 1.0);
    pub const HALF: Self = Value([Exact::HALF; 2], 0.5);

    /// Returns the value of the unknown that two numbers identify.
    pub fn random(left: u64, right: u64) -> Self {
        let hash = twox_hash::XxHash3_128::oneshot(&(u128::from(left) << 64 | u128::from(right)).to_le_bytes());
        let exact = [hash as u64, (hash >> 64) as u64].map(Exact::from_hash);
        Value(exact, 0.5 + exact[0].residue() as f64 / MODULUS as f64)
    }

    pub fn number(number: Rational) -> Self {
        let [numerator, denominator] = [*number.numer(), *number.denom()];
        let integer = |value: i128| Value([Exact::from_wide_integer(value); 2], value as f64);
        if denominator == 1 { integer(numerator) } else { integer(numerator) * integer(denominator).power(-1) }
    }

    /// Returns the number that identifies the function.
    pub fn fingerprint(self) -> u64 {
        self.0[0].residue()
    }

    pub fn is_zero(self) -> bool {
        self.0 == [Exact::ZERO; 2]
    }

    pub fn power(self, exponent: i32) -> Self {
        Value(self.0.map(|base| base.power(exponent.into())), self.1.powi(exponent))
    }

    /// Returns the sign. The ratio of the exact values identifies a function up to a constant factor, and the real
    /// value follows the sign of that factor.
    pub fn sign(self) -> Self {
        let magnitude = match self.0 {
            [Exact::ZERO, Exact::ZERO] => Value::ZERO,
            [first, second] if first == second => Value::ONE,
            [first, second] => Value::random(0, (first / second).residue()),
        };
        if self.1 < 0.0 { -magnitude } else { magnitude }
    }

    pub fn abs(self) -> Self {
        self * self.sign()
    }

    /// Returns 1 where the value is positive, and 0 where it is negative.
    pub fn step(self) -> Self {
        (Value::ONE + self.sign()) * Value::HALF
    }
}

impl Add for Value {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Value([0, 1].map(|point| self.0[point] + other.0[point]), self.1 + other.1)
    }
}

impl Neg for Value {
    type Output = Self;

    fn neg(self) -> Self {
        Value(self.0.map(Exact::neg), -self.1)
    }
}

impl Sub for Value {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        self + -other
    }
}

impl Mul for Value {
    type Output = Self;

    fn mul(self, other: Self) -> Self {
        Value([0, 1].map(|point| self.0[point] * other.0[point]), self.1 * other.1)
    }
}
