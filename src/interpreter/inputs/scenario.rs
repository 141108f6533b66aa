//! The choices that distinguish one run from another, and the real inputs that follow from them.

use rustc_hash::FxHashMap;

use super::{Adjustments, InputId, Unknown, Varied};
use crate::execution::{Element, Origin};
use crate::hash::mix;
use crate::value::{Data, Integer, Number, Type};

/// The kinds of real inputs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Reals {
    /// Between 0.5 and 1.5.
    #[default]
    Positive,
    /// Between −2 and 2.
    Signed,
    /// A few small dyadic numbers, so that `<` and `<=` differ.
    Ties,
    /// Half of the array elements are zero.
    Sparse,
    /// Most array elements are 1, as in a land mask.
    Masks,
    /// Positive, over many orders of magnitude.
    MixedMagnitudes,
    /// A few array elements are larger than all scalars and the rest are smaller, or the reverse, so that searches go
    /// on.
    Outliers,
    /// Often at or near a constant with which the code compares a real.
    NearConstants,
    /// Positive, but tiny for the scalars that only feed comparisons, so that iterations go on.
    SmallLimits,
}

impl Reals {
    /// Returns whether different inputs are often equal, so that different formulas may have equal values.
    pub fn has_coincidences(self) -> bool {
        matches!(self, Reals::Ties | Reals::Sparse | Reals::Masks | Reals::NearConstants)
    }
}

/// The unusual conditions that a program may or may not meet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stress {
    /// An upper bound of loops has this value, which is at most 0.
    EmptyLoop(InputId, i64),
    /// The integers that are neither sizes nor switches are so large that their sums overflow, and strings are long.
    LargeValues,
    /// The integers that are only subscripts are all equal, so that `a(i)` and `a(j)` are one element.
    EqualSubscripts,
    /// The variables with [limits](Scenario::limits) have them in all their elements.
    AllAtLimits,
    /// The same, but arrays have them in only half of their elements.
    SomeAtLimits,
}

/// The ways to decide a comparison of reals.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Comparisons {
    /// By the floating-point values, as a compiled program does.
    #[default]
    True,
    /// By the [sign](camfort_math::exact::Exact::is_positive) of the exact difference. This agrees for `a > b` and
    /// `2*(a - b) > 0`, but is not transitive. It reaches rare branches, and notices a changed threshold that no input
    /// comes close to.
    Forced,
}

/// The description of one run. Both versions of a procedure are run in the same scenario.
#[derive(Clone, Debug, Default)]
pub struct Scenario {
    /// The seed of the sizes and switches.
    pub seed: u64,
    /// The seed of the reals and of the forced comparisons.
    pub real_seed: u64,
    /// The kind of real inputs.
    pub reals: Reals,
    /// The way in which reals are compared.
    pub comparisons: Comparisons,
    /// The unusual condition of this run.
    pub stress: Option<Stress>,
    /// The values that replace invented numbers, each with the last name of its variable. The extremes of double
    /// precision stand for those of any kind.
    pub limits: Vec<(String, f64)>,
    /// The open facts that do not have their usual values.
    pub varied: Option<Varied>,
    /// The inputs whose values are chosen and not left to chance.
    pub pinned: FxHashMap<InputId, i64>,
    /// The integer and logical variables whose elements all have one value, unless they are pinned.
    pub uniform: FxHashMap<u64, i64>,
    /// The real variables whose values are moved out of their usual range.
    pub adjustments: Adjustments,
    /// Whether the guessed upper bounds of arrays are as small as the subscripts allow.
    pub has_tight_bounds: bool,
    /// Whether saved variables have their initial values, and not invented ones.
    pub is_first_call: bool,
    /// Whether the procedure is called again with other arguments, which shows the state that the first call leaves.
    pub is_called_twice: bool,
    /// Whether the iterations of DO CONCURRENT loops run backwards, as the standard allows.
    pub reverses_concurrent_loops: bool,
    /// Whether the run records its [precision](crate::precision).
    pub records_precision: bool,
}

impl Scenario {
    /// Returns whether some subject of an open fact has its other value.
    pub(crate) fn varies(&self, unknown: Unknown) -> bool {
        self.varied.as_ref().is_some_and(|varied| varied.unknown == unknown)
    }

    pub(crate) fn varies_subject(&self, unknown: Unknown, key: u64) -> bool {
        self.varied.as_ref().is_some_and(|varied| varied.unknown == unknown && varied.keys.contains(&key))
    }

    /// Returns whether the callees that are not executed change all variables that they can reach. Only
    /// [`Unknown::SizeAfterCall`] also changes sizes.
    pub(crate) fn has_unrestrained_callees(&self) -> bool {
        [Unknown::ChangeByCall, Unknown::SizeAfterCall, Unknown::SideEffect].into_iter().any(|kind| self.varies(kind))
    }

    /// Returns whether the scenario chooses the value of an input.
    pub(crate) fn is_pinned(&self, input: InputId) -> bool {
        self.pinned.contains_key(&input) || matches!(self.stress, Some(Stress::EmptyLoop(axis, _)) if axis == input)
    }

    /// Returns the limit that an element has in place of an invented value.
    pub(crate) fn limit(&self, element: &Element, type_: Type) -> Option<Data> {
        let &(_, value) = self.limits.iter().find(|(name, _)| name == element.variable.last_name())?;
        let is_left_out = self.stress == Some(Stress::SomeAtLimits)
            && !element.subscripts.is_empty()
            && element.position.rem_euclid(2) as u64 == self.real_seed % 2;
        match type_ {
            _ if is_left_out => None,
            Type::Real(4) if value != 0.0 => {
                let magnitude = value.abs().clamp(f32::MIN_POSITIVE.into(), f32::MAX.into());
                Some(Data::Real(Number::from_float(magnitude.copysign(value)).rounded(4), 4))
            }
            Type::Real(kind) => Some(Data::Real(Number::from_float(value), kind)),
            Type::Integer(kind) => {
                let greatest = i64::MAX >> (64 - 8 * u32::from(kind.min(8)));
                Some(Data::Integer(Integer::constant((value as i64).clamp(-greatest, greatest)), kind))
            }
            Type::Complex(_) | Type::Logical | Type::Character(_) | Type::Derived(_) | Type::Unknown => None,
        }
    }

    /// Invents a real. `variable` and `key` are hashes of the variable's name and of the element, and `constants`
    /// are the thresholds of the code.
    pub(crate) fn real(&self, variable: u64, key: u64, element: &Element, constants: &[Number]) -> Number {
        let hash = mix(self.real_seed, key);
        let is_array = !element.subscripts.is_empty();
        // The top 53 bits fill the significand, and give a uniform value from 0 up to 1.
        let unit = (hash >> 11) as f64 / (1_u64 << 53) as f64;
        let choice = mix(hash, 0) as usize;
        // Scalars are often divisors, such as a time step, so they are not made zero.
        Number::from_float(match self.reals {
            // A random number must be below 1. With 16 bits, it cannot round up to 1 in single precision.
            _ if element.origin == Origin::Random => (unit * 65536.0).floor() / 65536.0,
            Reals::Signed => 4.0 * unit - 2.0,
            // Drawing from a few values makes equal operands likely, which distinguishes `>` from `>=`.
            Reals::Ties if is_array => [-1.0, 0.0, 0.5, 1.0, 1.0, 2.0][choice % 6],
            Reals::Ties => [0.5, 0.5, 1.0, 1.0, 2.0, -0.5][choice % 6],
            Reals::Sparse if is_array && choice.is_multiple_of(2) => 0.0,
            Reals::Masks if is_array && !choice.is_multiple_of(3) => 1.0,
            Reals::MixedMagnitudes => {
                let exponent = (mix(self.real_seed, variable) % 9) as i32 - 5 + (choice % 7) as i32 - 3;
                (0.5 + unit) * 10_f64.powi(exponent)
            }
            Reals::Outliers if is_array => {
                let is_large = choice.is_multiple_of(16) != self.real_seed.is_multiple_of(3);
                (0.5 + unit) * if is_large { 4.0 } else { 0.25 }
            }
            Reals::NearConstants if !constants.is_empty() && !choice.is_multiple_of(3) => {
                let constant = constants[choice / 3 % constants.len()];
                // Values at a threshold, close to it and further away test each outcome of `x > 273.15`.
                match mix(hash, 1) % 4 {
                    0 | 1 => return constant,
                    2 => constant.float * (0.98 + 0.04 * unit),
                    _ => constant.float * (0.25 + 2.0 * unit),
                }
            }
            _ => 0.5 + unit,
        })
    }
}
