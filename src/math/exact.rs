//! Exact arithmetic on rational numbers, modulo the prime 2^61 − 1.
//!
//! Two formulas that are algebraically equal give the same residue, however they round. Two that are not almost never
//! do (the Schwartz–Zippel lemma). So neither algebra nor a tolerance is needed to tell rounding from a real change.

use std::ops::{Add, Div, Mul, Neg, Sub};

pub(crate) const MODULUS: u64 = (1 << 61) - 1;

/// A rational number, modulo the prime 2^61 − 1.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Exact(u64);

impl Exact {
    pub const ZERO: Exact = Exact(0);
    pub const ONE: Exact = Exact(1);
    pub const HALF: Exact = Exact(MODULUS.div_ceil(2));

    /// Converts an integer.
    #[inline]
    pub fn from_integer(value: i64) -> Exact {
        Exact(value.rem_euclid(MODULUS as i64) as u64)
    }

    /// Converts an integer that may need more than 64 bits.
    pub fn from_wide_integer(value: i128) -> Exact {
        Exact(value.rem_euclid(MODULUS.into()) as u64)
    }

    /// Returns an arbitrary number that stands for a value without a rational formula, such as a square root.
    pub fn from_hash(hash: u64) -> Exact {
        Exact(hash % MODULUS)
    }

    /// Returns the exact value of a finite floating-point number.
    pub fn from_float(value: f64) -> Exact {
        let (biased_exponent, fraction) = ((value.to_bits() >> 52) & 0x7ff, value.to_bits() & ((1 << 52) - 1));
        let mantissa = if biased_exponent == 0 { fraction } else { fraction | 1 << 52 };
        // 2^61 is 1 modulo the prime.
        let magnitude = Exact(mantissa) * Exact(1 << (biased_exponent.max(1) as i64 - 1075).rem_euclid(61));
        if value < 0.0 { -magnitude } else { magnitude }
    }

    /// Returns the value of a decimal number such as `1.25e-3`, before any rounding.
    pub fn from_decimal(text: &str) -> Option<Exact> {
        let (mantissa, exponent) = text.split_once('e').unwrap_or((text, "0"));
        let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        let mut digits = Exact(0);
        for digit in whole.chars().chain(fraction.chars()) {
            digits = digits * Exact(10) + Exact(digit.to_digit(10)?.into());
        }
        Some(digits * Exact(10).power(i64::from(exponent.parse::<i32>().ok()?) - fraction.len() as i64))
    }

    /// Raises the number to an integer power. A negative power of 0 is 0.
    pub fn power(self, exponent: i64) -> Exact {
        let mut square = if exponent < 0 { self.reciprocal() } else { self };
        let (mut result, mut remaining) = (Exact(1), exponent.unsigned_abs());
        while remaining > 0 {
            if remaining % 2 == 1 {
                result = result * square;
            }
            (square, remaining) = (square * square, remaining / 2);
        }
        result
    }

    /// Returns the reciprocal, or 0 for 0. This is the binary form of Euclid's extended algorithm. All 61 bits of the
    /// prime are 1, so a division by a power of 2 rotates the bits.
    fn reciprocal(self) -> Exact {
        if self == Exact::ZERO {
            return self;
        }
        // Each factor times the number is congruent to its remainder.
        let [mut remainder, mut other_remainder] = [self.0, MODULUS];
        let [mut factor, mut other_factor] = [Exact::ONE, Exact::ZERO];
        loop {
            let zeros = remainder.trailing_zeros();
            remainder >>= zeros;
            factor = Exact((factor.0 >> zeros | factor.0 << (61 - zeros)) & MODULUS);
            if remainder == 1 {
                return factor;
            }
            if remainder < other_remainder {
                (remainder, other_remainder, factor, other_factor) = (other_remainder, remainder, other_factor, factor);
            }
            (remainder, factor) = (remainder - other_remainder, factor - other_factor);
        }
    }

    /// Returns an arbitrary sign that obeys the rules for products: a square is positive, and so is either a number or
    /// its negative. This is the Legendre symbol, because the prime is 3 modulo 4.
    pub fn is_positive(self) -> bool {
        // Euler's criterion, multiplied by the number.
        self != Exact::ZERO && (0..60).fold(self, |power, _| power * power) == self
    }

    /// Returns the residue, from 0 to 2^61 − 2.
    pub fn residue(self) -> u64 {
        self.0
    }
}

impl Add for Exact {
    type Output = Exact;

    #[inline]
    fn add(self, other: Exact) -> Exact {
        let sum = self.0 + other.0;
        Exact(if sum >= MODULUS { sum - MODULUS } else { sum })
    }
}

impl Neg for Exact {
    type Output = Exact;

    #[inline]
    fn neg(self) -> Exact {
        Exact(if self.0 == 0 { 0 } else { MODULUS - self.0 })
    }
}

impl Sub for Exact {
    type Output = Exact;

    #[inline]
    fn sub(self, other: Exact) -> Exact {
        self + -other
    }
}

impl Mul for Exact {
    type Output = Exact;

    #[inline]
    fn mul(self, other: Exact) -> Exact {
        let product = u128::from(self.0) * u128::from(other.0);
        Exact(product as u64 & MODULUS) + Exact((product >> 61) as u64)
    }
}

impl Div for Exact {
    type Output = Exact;

    fn div(self, other: Exact) -> Exact {
        self.mul(other.reciprocal())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_rationals_have_one_residue_however_they_are_written() {
        let (three, ten) = (Exact::from_integer(3), Exact::from_integer(10));
        assert_eq!(Exact::from_decimal("0.3"), Some(three / ten));
        assert_eq!(Exact::from_decimal("30.e-2"), Some(three * ten.power(-1)));
        assert_eq!(Exact::from_float(-0.375), -three / Exact::from_integer(8));
        assert_eq!(Exact::from_float(3e20), three * ten.power(20));
        assert_ne!(Exact::from_float(0.3), three / ten);
    }

    #[test]
    fn reciprocals_and_signs_agree_with_powers() {
        let hashes = (1..200_u64).map(|seed| seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        for number in hashes.chain([0, 1, 2, 1 << 60, MODULUS - 1]).map(Exact::from_hash) {
            assert_eq!(number.reciprocal(), number.power(MODULUS as i64 - 2));
            assert_eq!(number.is_positive(), number.power((MODULUS / 2) as i64) == Exact::ONE);
        }
    }
}
