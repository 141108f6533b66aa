//! The intrinsic functions whose algorithm the compiler chooses.
//!
//! Such a function has the exact value of its formula, but not the same bits: gfortran scales the terms of NORM2, and
//! its MATMUL works in blocks, with fused multiply-adds. One algorithm here would agree with some formula, in all runs
//! or by chance in a few. So where two versions are compared, each function has last bits of its own.
//!
//! SUM, PRODUCT and DOT_PRODUCT are not among them, because they are compiled as loops in array element order. Nor are
//! LOG10, GAMMA and the like, whose exact values already differ from those of all formulas.

use camfort_source::limits::Threshold;
use camfort_syntax::intrinsics::round_to_kind;

use super::World;
use crate::value::{Data, Number};

/// A whole number below this is taken to be exact in any algorithm. It may serve as a count: `ceiling(n**0.5)`.
const MAX_COUNT: Threshold<f64> = 1e4;

/// An algorithm of a compiler's library. Its number is its relative error here, in units of EPSILON.
#[derive(Clone, Copy, Debug)]
pub(super) enum Algorithm {
    /// MATMUL of two matrices.
    MatrixProduct = 1,
    MatrixTimesVector,
    VectorTimesMatrix,
    /// HYPOT, and ABS of a complex number.
    Hypotenuse,
    Norm,
    /// A function such as EXP of a complex number.
    ComplexFunction,
    /// `x**0.5`, which is not always rounded as SQRT is.
    Power,
}

impl Algorithm {
    /// Returns a result with the last bits that it has in a world.
    pub(super) fn rounded<'p, W: World<'p>>(self, number: Number, kind: u8) -> Number {
        if !W::SEPARATES_ALGORITHMS || number.float.fract() == 0.0 && number.float.abs() < MAX_COUNT {
            return number;
        }
        let epsilon = if kind == 4 { f32::EPSILON.into() } else { f64::EPSILON };
        Number { float: round_to_kind(number.float * (1.0 + f64::from(self as u8) * epsilon), kind), ..number }
    }

    /// Like [`Algorithm::rounded`], for a result of any type.
    pub(super) fn result<'p, W: World<'p>>(self, data: Data) -> Data {
        match data {
            Data::Real(number, kind) => Data::Real(self.rounded::<W>(number, kind), kind),
            Data::Complex(parts, kind) => Data::Complex(parts.map(|part| self.rounded::<W>(part, kind)), kind),
            _ => data,
        }
    }
}

/// Returns NORM2 of some reals, also if their squares overflow or underflow.
pub(super) fn euclidean_norm(elements: impl Iterator<Item = f64> + Clone, kind: u8) -> f64 {
    let squares = elements.clone().fold(0.0, |sum, element| sum + element * element);
    round_to_kind(if squares.is_normal() { squares.sqrt() } else { elements.fold(0.0, f64::hypot) }, kind)
}
