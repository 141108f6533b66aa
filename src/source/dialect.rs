//! The dialect of a file: the compiler options that change the meaning of its text.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The kind of default integers, reals and logicals without a compiler option.
pub const USUAL_KIND: u8 = 4;
/// The kind of DOUBLE PRECISION without a compiler option.
pub const USUAL_DOUBLE_KIND: u8 = 8;

/// The options with which a file is compiled. A field is `None` if nothing states it. Kinds are numbers of bytes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
pub struct Dialect {
    /// The kind of default reals, and of each part of a default complex number.
    pub default_real: Option<u8>,
    /// The kind of DOUBLE PRECISION.
    pub default_double: Option<u8>,
    /// The kind of default integers and logicals.
    pub default_integer: Option<u8>,
    /// Whether the file is preprocessed, whatever its suffix.
    pub preprocessed: Option<bool>,
    /// Whether `_OPENMP` is defined, and the lines after `!$` are code.
    pub openmp: Option<bool>,
    /// Whether `_OPENACC` is defined.
    pub openacc: Option<bool>,
    /// Whether local variables keep their values between calls, even without SAVE.
    pub saved_locals: Option<bool>,
    /// Whether the [D lines](crate::is_d_line) of fixed form are code.
    pub d_lines: Option<bool>,
}

impl Dialect {
    /// Takes the fields that this dialect does not state from another one.
    #[must_use]
    pub fn or(self, other: Dialect) -> Dialect {
        Dialect {
            default_real: self.default_real.or(other.default_real),
            default_double: self.default_double.or(other.default_double),
            default_integer: self.default_integer.or(other.default_integer),
            preprocessed: self.preprocessed.or(other.preprocessed),
            openmp: self.openmp.or(other.openmp),
            openacc: self.openacc.or(other.openacc),
            saved_locals: self.saved_locals.or(other.saved_locals),
            d_lines: self.d_lines.or(other.d_lines),
        }
    }

    /// Returns the kind of default reals, which is the usual one unless it is stated.
    pub fn real_kind(self) -> u8 {
        self.default_real.unwrap_or(USUAL_KIND)
    }

    /// Returns the kind of DOUBLE PRECISION, likewise.
    pub fn double_kind(self) -> u8 {
        self.default_double.unwrap_or(USUAL_DOUBLE_KIND)
    }

    /// Returns the kind of default integers and logicals, likewise.
    pub fn integer_kind(self) -> u8 {
        self.default_integer.unwrap_or(USUAL_KIND)
    }

    /// Returns whether no default kind differs from the usual one.
    pub fn has_usual_kinds(self) -> bool {
        [self.real_kind(), self.double_kind(), self.integer_kind()] == [USUAL_KIND, USUAL_DOUBLE_KIND, USUAL_KIND]
    }

    /// Returns the stated fields, each as its key in `camfort.toml` and its value there.
    pub fn settings(self) -> impl Iterator<Item = (&'static str, String)> {
        let kinds = [
            ("default-real", self.default_real),
            ("default-double", self.default_double),
            ("default-integer", self.default_integer),
        ];
        let switches = [
            ("preprocessed", self.preprocessed),
            ("openmp", self.openmp),
            ("openacc", self.openacc),
            ("saved-locals", self.saved_locals),
            ("d-lines", self.d_lines),
        ];
        let kinds = kinds.into_iter().filter_map(|(key, kind)| Some((key, kind?.to_string())));
        kinds.chain(switches.into_iter().filter_map(|(key, is_on)| Some((key, is_on?.to_string()))))
    }
}

/// Formats each stated field after a blank.
impl fmt::Display for Dialect {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.settings().try_for_each(|(key, value)| write!(formatter, " {key} {value}"))
    }
}
