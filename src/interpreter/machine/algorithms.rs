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

use super::{Machine, World};
use crate::trace::Trace;
use crate::value::{Data, Number, Type};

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
    /// Returns the algorithm of an elemental function, given its name and the type of its first argument.
    pub(super) fn of_function(name: &str, argument: Type) -> Option<Algorithm> {
        match (name, argument) {
            ("hypot", _) | ("abs", Type::Complex(_)) => Some(Algorithm::Hypotenuse),
            ("sqrt" | "exp" | "log" | "sin" | "cos" | "tan" | "sinh" | "cosh", Type::Complex(_)) => {
                Some(Algorithm::ComplexFunction)
            }
            _ => None,
        }
    }

    fn rounded(self, number: Number, kind: u8) -> Number {
        if number.float.fract() == 0.0 && number.float.abs() < MAX_COUNT {
            return number;
        }
        let epsilon = if kind == 4 { f32::EPSILON.into() } else { f64::EPSILON };
        Number { float: round_to_kind(number.float * (1.0 + f64::from(self as u8) * epsilon), kind), ..number }
    }
}

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Gives a result the last bits of an algorithm. A function of constants has none, because the compiler folds it.
    pub(super) fn by_algorithm(&self, algorithm: Algorithm, result: Data, operands: [Trace; 2]) -> Data {
        match result {
            _ if !W::SEPARATES_ALGORITHMS || operands.iter().all(|&operand| self.traces.is_constant(operand)) => result,
            Data::Real(number, kind) => Data::Real(algorithm.rounded(number, kind), kind),
            Data::Complex(parts, kind) => Data::Complex(parts.map(|part| algorithm.rounded(part, kind)), kind),
            _ => result,
        }
    }
}

/// Returns NORM2 of some reals, also if their squares overflow or underflow.
pub(super) fn euclidean_norm(elements: impl Iterator<Item = f64> + Clone, kind: u8) -> f64 {
    let squares = elements.clone().fold(0.0, |sum, element| sum + element * element);
    round_to_kind(if squares.is_normal() { squares.sqrt() } else { elements.fold(0.0, f64::hypot) }, kind)
}
