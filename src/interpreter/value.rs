//! The values of a run, and their types.

use std::fmt;
use std::rc::Rc;

use camfort_math::exact::Exact;
use camfort_syntax::intrinsics::{ArithmeticOperation, integer_to_real, round_to_kind, wrap_to_kind};
use oxc_index::define_index_type;

pub use crate::fingerprint::Fingerprint;
use crate::forms::Form;
pub use crate::forms::Integer;
use crate::hash::{hash_text, mix};
use crate::program::TypeKey;
use crate::trace::Trace;

define_index_type! {
    /// Index of an object of a derived type in the memory of one run.
    pub struct RecordId = u32;
}

define_index_type! {
    /// Index of a variable or a component in the memory of one run.
    pub(crate) struct SlotId = u32;
}

/// A type. Kinds are numbers of bytes; the kinds of LOGICAL are not distinguished.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[allow(missing_docs, reason = "each is named after its type")]
pub enum Type {
    Integer(u8),
    Real(u8),
    Complex(u8),
    Logical,
    /// CHARACTER with its length.
    Character(u32),
    Derived(TypeKey),
    /// A type whose definition is missing. Its values can be copied and passed, but not inspected.
    Unknown,
}

impl Type {
    /// Returns whether the type is real or complex.
    #[inline]
    pub fn is_floating(self) -> bool {
        matches!(self, Type::Real(_) | Type::Complex(_))
    }

    /// Returns whether the type is real or complex, and has double precision.
    pub fn is_wide(self) -> bool {
        matches!(self, Type::Real(8) | Type::Complex(8))
    }
}

/// A real number, computed both in floating point and exactly.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Number {
    /// The value that a compiled program has.
    pub float: f64,
    /// The value without any rounding.
    pub exact: Exact,
}

impl Number {
    pub(crate) const ZERO: Number = Number { float: 0.0, exact: Exact::ZERO };

    /// Returns the number that has no rounding error.
    pub fn from_float(float: f64) -> Number {
        Number { float, exact: Exact::from_float(float) }
    }

    #[inline]
    pub(crate) fn from_integer(value: i64, kind: u8) -> Number {
        Number { float: integer_to_real(value.into(), kind), exact: Exact::from_integer(value) }
    }

    pub(crate) fn rounded(self, kind: u8) -> Number {
        Number { float: round_to_kind(self.float, kind), ..self }
    }

    pub(crate) fn negated(self) -> Number {
        Number { float: -self.float, exact: -self.exact }
    }

    /// Applies an operation. The exact value of a power is a hash of its operands.
    #[inline(always)]
    pub(crate) fn apply(self, operation: ArithmeticOperation, other: Number, kind: u8) -> Number {
        let exact = match operation {
            ArithmeticOperation::Add => self.exact + other.exact,
            ArithmeticOperation::Subtract => self.exact - other.exact,
            ArithmeticOperation::Multiply => self.exact * other.exact,
            ArithmeticOperation::Divide => self.exact / other.exact,
            ArithmeticOperation::Power => Exact::from_hash(mix(self.exact.residue(), other.exact.residue())),
        };
        Number { float: operation.apply_to_reals(self.float, other.float, kind), exact }
    }

    #[inline]
    pub(crate) fn fingerprint(self) -> Fingerprint {
        // Adding 0 removes the sign of a zero, which `t = 0; t = t + x` and `t = x` do not agree on.
        let bits = if self.float.is_nan() { u64::MAX } else { (self.float + 0.0).to_bits() };
        Fingerprint { exact: self.exact.residue(), bits }
    }
}

/// A scalar. Numbers have their kind beside them.
#[derive(Clone, Debug)]
#[allow(missing_docs, reason = "each is named after its type")]
pub enum Data {
    /// The value of a variable that was never assigned, or of an operation on such a value.
    Undefined(Type),
    Integer(Integer, u8),
    Real(Number, u8),
    Complex([Number; 2], u8),
    Logical(bool),
    Text(Rc<[u8]>),
    Record(RecordId, TypeKey),
    /// A value of an [unknown](Type::Unknown) type, identified by a hash.
    Token(u64),
}

impl Data {
    /// Returns a constant of the default integer kind.
    pub fn integer(value: i64) -> Data {
        Data::Integer(Integer::constant(value), 4)
    }

    /// Returns an integer whose dependence on the inputs is not known.
    pub(crate) fn computed_integer(value: i64, kind: u8) -> Data {
        Data::Integer(Integer { value, form: Form::UNKNOWN }, kind)
    }

    /// Returns an integer with as many low bits of a value as its kind has. It is undefined if there is no value.
    #[inline]
    pub(crate) fn wrapped_integer(value: Option<i64>, form: Form, kind: u8) -> Data {
        let Some(value) = value else { return Data::Undefined(Type::Integer(kind)) };
        Data::Integer(Integer { value: wrap_to_kind(value.into(), kind) as i64, form }, kind)
    }

    /// Returns the type, with its kind or length.
    #[inline]
    pub fn type_(&self) -> Type {
        match self {
            Data::Undefined(type_) => *type_,
            Data::Integer(_, kind) => Type::Integer(*kind),
            Data::Real(_, kind) => Type::Real(*kind),
            Data::Complex(_, kind) => Type::Complex(*kind),
            Data::Logical(_) => Type::Logical,
            Data::Text(text) => Type::Character(text.len() as u32),
            Data::Record(_, key) => Type::Derived(*key),
            Data::Token(_) => Type::Unknown,
        }
    }

    /// Returns the hashes of a value that is not a record. Trailing blanks do not count.
    #[inline(always)]
    pub fn fingerprint(&self) -> Fingerprint {
        match self {
            Data::Undefined(_) | Data::Record(..) => Fingerprint::UNDEFINED,
            Data::Integer(integer, _) => Fingerprint::uniform(mix(1, integer.value as u64)),
            Data::Real(number, _) => number.fingerprint(),
            Data::Complex([real, imaginary], _) => real.fingerprint().mixed(imaginary.fingerprint()),
            Data::Logical(value) => Fingerprint::uniform(mix(2, u64::from(*value))),
            Data::Text(text) => Fingerprint::uniform(hash_text(text.trim_ascii_end())),
            Data::Token(hash) => Fingerprint::uniform(*hash),
        }
    }

    /// Returns the value of a real or an integer.
    #[inline]
    pub fn to_float(&self) -> Option<f64> {
        match self {
            Data::Integer(integer, _) => Some(integer.value as f64),
            Data::Real(number, _) => Some(number.float),
            _ => None,
        }
    }

    /// Returns whether the value is a defined integer, real or complex number.
    #[inline]
    pub(crate) fn is_number(&self) -> bool {
        matches!(self, Data::Integer(..) | Data::Real(..) | Data::Complex(..))
    }

    /// Returns whether the value is a number that equals zero.
    pub(crate) fn is_zero(&self) -> bool {
        match self {
            Data::Integer(integer, _) => integer.value == 0,
            Data::Real(number, _) => number.float == 0.0,
            Data::Complex(parts, _) => parts.iter().all(|part| part.float == 0.0),
            Data::Undefined(_) | Data::Logical(_) | Data::Text(_) | Data::Record(..) | Data::Token(_) => false,
        }
    }

    /// Returns whether a program can rely on the value: it is defined, and neither infinite nor NaN.
    #[inline]
    pub fn is_usable(&self) -> bool {
        match self {
            Data::Undefined(_) => false,
            Data::Real(number, _) => number.float.is_finite(),
            Data::Complex(parts, _) => parts.iter().all(|part| part.float.is_finite()),
            Data::Integer(..) | Data::Logical(_) | Data::Text(_) | Data::Record(..) | Data::Token(_) => true,
        }
    }
}

impl fmt::Display for Data {
    /// Formats the value for a message. A precision is the number of significant digits of a real; without one, a real
    /// has as many as identify it.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let real = |value: f64, kind: u8| {
            let shortened = f.precision().and_then(|digits| format!("{value:.*e}", digits - 1).parse::<f64>().ok());
            match shortened {
                None if kind == 4 => format!("{:?}", value as f32),
                _ => format!("{:?}", shortened.unwrap_or(value)),
            }
        };
        let text = match self {
            Data::Undefined(_) => "undefined".to_owned(),
            Data::Integer(integer, _) => integer.value.to_string(),
            Data::Real(number, kind) => real(number.float, *kind),
            Data::Complex([x, y], kind) => format!("({}, {})", real(x.float, *kind), real(y.float, *kind)),
            Data::Logical(value) => format!(".{value}."),
            Data::Text(text) => format!("'{}'", String::from_utf8_lossy(text.trim_ascii_end())),
            Data::Record(..) | Data::Token(_) => "an object".to_owned(),
        };
        f.write_str(&text)
    }
}

/// A scalar with its origin.
#[derive(Clone, Debug)]
pub struct Value {
    /// The scalar itself.
    pub data: Data,
    /// The operation, statement or input that produced it.
    pub trace: Trace,
}

impl Value {
    /// Replaces the value. A plain assignment would call a destructor, which only a string needs.
    #[inline(always)]
    pub(crate) fn set(&mut self, data: Data, trace: Trace) {
        match self.data {
            Data::Text(_) => self.data = Data::Logical(false),
            Data::Undefined(_)
            | Data::Integer(..)
            | Data::Real(..)
            | Data::Complex(..)
            | Data::Logical(_)
            | Data::Record(..)
            | Data::Token(_) => {}
        }
        std::mem::forget(std::mem::replace(&mut self.data, data));
        self.trace = trace;
    }
}

impl From<Data> for Value {
    fn from(data: Data) -> Value {
        Value { data, trace: Trace::NONE }
    }
}

/// The value of an array expression.
#[derive(Clone, Debug)]
pub(crate) struct Array {
    /// The extent of each dimension.
    pub(crate) shape: Vec<Integer>,
    /// The elements in array element order.
    pub(crate) elements: Vec<Value>,
    pub(crate) type_: Type,
}

/// The value of an expression.
#[derive(Clone, Debug)]
pub(crate) enum Operand {
    Scalar(Value),
    Array(Box<Array>),
}

impl Operand {
    /// A placeholder for a result.
    pub(crate) const NONE: Operand = Operand::Scalar(Value { data: Data::Logical(false), trace: Trace::NONE });

    pub(crate) fn take(&mut self) -> Operand {
        std::mem::replace(self, Operand::NONE)
    }

    /// Makes this a scalar.
    #[inline(always)]
    pub(crate) fn set(&mut self, data: &Data, trace: Trace) {
        match (self, data) {
            (Operand::Scalar(value), &Data::Real(number, kind)) => value.set(Data::Real(number, kind), trace),
            (Operand::Scalar(value), &Data::Integer(integer, kind)) => value.set(Data::Integer(integer, kind), trace),
            (operand, _) => *operand = Operand::Scalar(Value { data: data.clone(), trace }),
        }
    }

    /// Creates an array of the given shape, or a scalar if the shape is empty.
    pub(crate) fn shaped(shape: Vec<Integer>, mut elements: Vec<Value>, type_: Type) -> Operand {
        let scalar = if shape.is_empty() { elements.pop() } else { None };
        match scalar {
            Some(value) => Operand::Scalar(value),
            None => Operand::Array(Box::new(Array { shape, elements, type_ })),
        }
    }

    pub(crate) fn vector(elements: Vec<Value>, type_: Type) -> Operand {
        Operand::shaped(vec![Integer::constant(elements.len() as i64)], elements, type_)
    }

    pub(crate) fn shape(&self) -> &[Integer] {
        match self {
            Operand::Scalar(_) => &[],
            Operand::Array(array) => &array.shape,
        }
    }

    pub(crate) fn elements(&self) -> &[Value] {
        match self {
            Operand::Scalar(value) => std::slice::from_ref(value),
            Operand::Array(array) => &array.elements,
        }
    }

    pub(crate) fn elements_mut(&mut self) -> &mut [Value] {
        match self {
            Operand::Scalar(value) => std::slice::from_mut(value),
            Operand::Array(array) => &mut array.elements,
        }
    }

    pub(crate) fn type_(&self) -> Type {
        match self {
            Operand::Scalar(value) => value.data.type_(),
            Operand::Array(array) => array.type_,
        }
    }

    /// Returns an element, or the value of a scalar. An array that is too short, which has been recorded as a
    /// violation, is repeated so that the run can go on.
    pub(crate) fn element(&self, position: usize) -> Value {
        match self.elements() {
            [] => Data::Undefined(self.type_()).into(),
            elements => elements.get(position).unwrap_or_else(|| &elements[position % elements.len()]).clone(),
        }
    }
}

impl From<Data> for Operand {
    fn from(data: Data) -> Operand {
        Operand::Scalar(data.into())
    }
}
