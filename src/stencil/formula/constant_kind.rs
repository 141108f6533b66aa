//! Classifies a named constant by its name and its value. [`super::constants`] gives the reason for the kinds.

use camfort_math::operator::Rational;
use camfort_source::limits::Threshold;

/// The largest numerator and denominator of a simple fraction. It admits 1/60 and 25/12, but not `g = 9.81`.
const MAX_FRACTION_TERM: Threshold<i128> = 64;

/// The words in names such as `half`, `one_sixth` and `twothirds`. Each comes before those that begin it.
const NUMBER_WORDS: [&str; 25] = [
    "half", "halves", "third", "quarter", "fourth", "fifth", "sixth", "eighth", "twelfth", "zero", "one", "two",
    "three", "four", "five", "six", "seven", "eight", "nine", "ten", "twelve", "teen", "twenty", "thirty", "over",
];

/// The way in which an operator treats a named constant that it does not name.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ConstantKind {
    /// A simple fraction whose name spells its value, such as `half` or `r1_6`. `infer` never names it.
    Numeral,
    /// Any other simple fraction. It counts with its value too.
    Fraction,
    /// Any other number, which may also stay symbolic.
    Quantity,
}

impl ConstantKind {
    /// Classifies a constant by its lower-case name and its value.
    pub fn new(name: &str, value: Rational) -> Self {
        if !is_simple_fraction(value) {
            ConstantKind::Quantity
        } else if is_number_word(name) || has_digits_of(name, value) {
            ConstantKind::Numeral
        } else {
            ConstantKind::Fraction
        }
    }
}

pub(super) fn is_simple_fraction(value: Rational) -> bool {
    value.numer().abs() <= MAX_FRACTION_TERM && *value.denom() <= MAX_FRACTION_TERM
}

fn is_number_word(name: &str) -> bool {
    let mut rest = name;
    while let Some(after_word) = NUMBER_WORDS.iter().find_map(|word| rest.strip_prefix(word)) {
        rest = after_word.trim_start_matches('_');
    }
    rest.len() < name.len() && matches!(rest, "" | "s")
}

/// Returns whether a name is one letter and the digits of a value: `c2` for 2, `r1_6` or `r6` for 1/6, `p25` for 0.25.
fn has_digits_of(name: &str, value: Rational) -> bool {
    let digits = String::from_iter(name.chars().skip(1).filter(|&character| character != '_'));
    let (numerator, denominator) = (value.numer().abs(), *value.denom());
    if denominator == 1 {
        return digits == numerator.to_string();
    }
    let decimals = format!("{:03}", 1000 * numerator / denominator);
    digits == format!("{numerator}{denominator}")
        || digits == decimals.trim_end_matches('0')
        || numerator == 1 && digits == denominator.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_numeral_spells_its_value() {
        let kind = |(name, numerator, denominator)| ConstantKind::new(name, Rational::new(numerator, denominator));
        for numeral in [("half", 1, 2), ("two_thirds", 2, 3), ("c2", 2, 1), ("r1_6", 1, 6), ("p333", 1, 3)] {
            assert_eq!(kind(numeral), ConstantKind::Numeral, "{numeral:?}");
        }
        for fraction in [("dt", 1, 2), ("s", 1, 2), ("tend", 10, 1), ("u0", 1, 1), ("dt2", 2, 1), ("c1", 9, 8)] {
            assert_eq!(kind(fraction), ConstantKind::Fraction, "{fraction:?}");
        }
        assert_eq!(kind(("g", 981, 100)), ConstantKind::Quantity);
    }
}
