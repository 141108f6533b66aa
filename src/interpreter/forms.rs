//! The linear dependence of a run's integers on its integer inputs.

use camfort_source::limits::Cutoff;
use oxc_index::define_index_type;
use smallvec::SmallVec;

define_index_type! {
    /// Index of an input that is not a real.
    pub struct InputId = u32;
}

/// The maximum number of inputs in a form. A longer sum counts as not linear.
const MAX_TERMS: Cutoff = Cutoff::new(8, "variables in one size or subscript");

/// Inputs with their coefficients. The constant term is not stored, because it follows from the integer's value.
pub(crate) type Terms = SmallVec<(InputId, i64), 4>;

/// A reference to the terms of an integer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Form {
    index: u32,
    /// Whether the terms hold for all inputs. Otherwise they approximate the integer near the present inputs.
    pub(crate) is_exact: bool,
}

impl Form {
    pub(crate) const CONSTANT: Form = Form { index: 0, is_exact: true };
    /// The form of an integer whose dependence on the inputs is not known.
    pub(crate) const UNKNOWN: Form = Form { index: 0, is_exact: false };

    pub(crate) fn has_terms(self) -> bool {
        self.index != 0
    }

    pub(crate) fn approximate(self) -> Form {
        Form { is_exact: false, ..self }
    }
}

/// An integer, with its dependence on the integer inputs.
#[derive(Clone, Copy, Debug)]
pub struct Integer {
    /// The value in this run.
    pub value: i64,
    pub(crate) form: Form,
}

impl Integer {
    /// Creates an integer that does not depend on the inputs.
    pub fn constant(value: i64) -> Integer {
        Integer { value, form: Form::CONSTANT }
    }

    pub(crate) fn plus(self, offset: i64) -> Integer {
        Integer { value: self.value.saturating_add(offset), ..self }
    }
}

/// The inequality `sum of the terms >= least`.
#[derive(Clone, Debug)]
pub(crate) struct Constraint {
    /// The inputs and their coefficients, with the input that should preferably move first.
    pub(crate) terms: Terms,
    pub(crate) least: i64,
    /// Whether the constraint also applies to other scenarios.
    pub(crate) is_general: bool,
    /// Whether a run is invalid without the constraint. Otherwise it is a preference.
    pub(crate) is_required: bool,
}

/// The terms of all forms of one run.
#[derive(Debug, Default)]
pub(crate) struct Forms(Vec<Terms>);

impl Forms {
    #[inline(always)]
    pub(crate) fn terms(&self, form: Form) -> &[(InputId, i64)] {
        form.index.checked_sub(1).map_or(&[], |index| &self.0[index as usize])
    }

    pub(crate) fn input(&mut self, input: InputId) -> Form {
        self.add(SmallVec::from([(input, 1)]), true)
    }

    fn add(&mut self, terms: Terms, is_exact: bool) -> Form {
        match terms.len() {
            0 => Form { index: 0, is_exact },
            count if MAX_TERMS.is_exceeded_by(count) => Form::UNKNOWN,
            _ => {
                self.0.push(terms);
                Form { index: self.0.len() as u32, is_exact }
            }
        }
    }

    /// Returns the form of a weighted sum of two integers. The terms of the first come first.
    pub(crate) fn combination(&mut self, (first, scale): (Form, i64), (second, factor): (Form, i64)) -> Form {
        let is_exact = first.is_exact && second.is_exact;
        if !second.has_terms() && (scale == 1 || !first.has_terms()) {
            return Form { is_exact, ..first };
        }
        let mut terms = Terms::new();
        for (form, weight) in [(first, scale), (second, factor)] {
            for &(input, coefficient) in self.terms(form) {
                let addend = coefficient.saturating_mul(weight);
                match terms.iter_mut().find(|(known, _)| *known == input) {
                    Some((_, sum)) => *sum = sum.saturating_add(addend),
                    None => terms.push((input, addend)),
                }
            }
        }
        terms.retain(|(_, coefficient)| *coefficient != 0);
        self.add(terms, is_exact)
    }

    pub(crate) fn difference(&mut self, left: Integer, right: Integer) -> Integer {
        let form = self.combination((left.form, 1), (right.form, -1));
        Integer { value: left.value.saturating_sub(right.value), form }
    }

    /// Multiplies two integers. If both depend on inputs, the form is the tangent at the present inputs.
    pub(crate) fn product(&mut self, left: Integer, right: Integer) -> Integer {
        let form = self.combination((left.form, right.value), (right.form, left.value));
        let is_linear = !left.form.has_terms() || !right.form.has_terms();
        let form = if is_linear { form } else { form.approximate() };
        Integer { value: left.value.saturating_mul(right.value), form }
    }

    /// Returns the number of integers from `lower` to `upper`.
    pub(crate) fn extent(&mut self, lower: Integer, upper: Integer) -> Integer {
        let extent = self.difference(upper, lower).plus(1);
        if extent.value < 0 { Integer { value: 0, form: extent.form.approximate() } } else { extent }
    }
}
