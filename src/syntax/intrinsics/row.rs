//! The row type of the tables of intrinsic procedures.

use super::evaluate::Evaluation;
use crate::{ArgumentList, Expression, Intent, NameTable};

/// An intrinsic procedure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Intrinsic {
    /// The procedure's name, in lower case.
    pub name: &'static str,
    /// The procedure's class in the standard, such as elemental or inquiry function.
    pub class: IntrinsicClass,
    /// The dummy arguments in order, with the optional ones last. MAX and MIN accept any number of further arguments.
    pub arguments: &'static [IntrinsicDummy],
    /// The type of the result of a function.
    pub result: ResultType,
    /// The shape of a function's result. For a subroutine, this field only shows whether it is elemental.
    pub shape: ResultShape,
    /// The rule for evaluating the function on integers.
    pub evaluation: Option<Evaluation>,
}

/// A dummy argument of an intrinsic procedure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct IntrinsicDummy {
    /// The argument's keyword, in lower case.
    pub name: &'static str,
    /// Whether the procedure reads or changes the argument.
    pub intent: Intent,
    /// Whether the argument may be omitted.
    pub is_optional: bool,
}

/// The kinds of intrinsic procedures (clause 16.1).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum IntrinsicClass {
    /// A function of scalars that works on arrays element by element.
    Elemental,
    /// A function that returns a property of a variable without reading its value.
    Inquiry,
    /// An inquiry function that depends only on the type of its argument: KIND, HUGE.
    TypeInquiry,
    /// A standard function that is neither elemental nor an inquiry function, such as SUM.
    Transformational,
    /// A compiler extension function whose result depends on more than its arguments, or which changes its arguments.
    Impure,
    /// A subroutine that works on arrays element by element.
    ElementalSubroutine,
    /// A subroutine that the standard classifies as pure or simple.
    PureSubroutine,
    /// An atomic subroutine.
    Atomic,
    /// A collective subroutine.
    Collective,
    /// A standard subroutine that is not elemental, pure, atomic or collective.
    Subroutine,
    /// A non-standard subroutine (GNU or DEC) that returns to its caller. A program may define its own subroutine with
    /// the same name.
    LibrarySubroutine,
    /// A subroutine that ends the program (GNU, DEC).
    Terminating,
}

/// The type of a function's result. It has the default kind unless there is a KIND argument.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ResultType {
    /// The type and kind of the first argument, except that ABS of a complex number is real.
    OfArgument,
    /// INTEGER.
    Integer,
    /// REAL.
    Real,
    /// DOUBLE PRECISION.
    Double,
    /// LOGICAL.
    Logical,
    /// CHARACTER.
    Character,
    /// Any type or kind that the other variants do not cover.
    Other,
}

/// The rule that derives the shape of a function's result from its arguments.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ResultShape {
    /// The common shape of the arguments.
    Elemental,
    /// A scalar.
    Scalar,
    /// A scalar, as for SUM. With a DIM argument, the shape of the first argument without that dimension.
    Reduction,
    /// A vector with an element for each dimension of the first argument (MAXLOC). With DIM, the shape is as for
    /// [`ResultShape::Reduction`].
    Location,
    /// A vector with one element for each dimension of the first argument, as for LBOUND. With a DIM argument, a
    /// scalar.
    Bounds,
    /// The shape of the first argument, whose elements move along DIM or the first dimension (CSHIFT).
    Shifted,
    /// The shape of the matrix with its dimensions swapped (TRANSPOSE).
    Transposed,
    /// The shape of the first argument with a new dimension DIM (SPREAD).
    Spread,
    /// The shape that the SHAPE argument specifies (RESHAPE).
    Reshaped,
    /// The shape of the product of two matrices, or of a matrix and a vector (MATMUL).
    MatrixProduct,
    /// A scalar computed from two vectors of equal extent (DOT_PRODUCT).
    VectorProduct,
    /// A vector with the elements that the mask selects (PACK).
    Packed,
    /// The shape of the mask (UNPACK).
    Unpacked,
    /// The shape of MOLD, or a vector whose length follows from SIZE or from the source (TRANSFER).
    Transferred,
    /// As for [`ResultShape::Elemental`], except that a call with three arguments returns a vector (BESSEL_JN).
    Sequence,
    /// No shape, because the result is a disassociated pointer (NULL).
    Disassociated,
    /// The shape is not modelled.
    Unknown,
}

impl ResultShape {
    /// Returns whether the result is a scalar for any arguments, given whether these include DIM.
    pub fn is_scalar(self, has_dimension: bool) -> bool {
        self == if has_dimension { ResultShape::Bounds } else { ResultShape::Reduction }
            || matches!(self, ResultShape::Scalar | ResultShape::VectorProduct)
    }
}

impl Intrinsic {
    /// Returns whether the procedure needs no value of the argument at a position, but only its type, shape or status.
    pub fn only_inspects(&self, position: Option<usize>) -> bool {
        self.is_inquiry() && (position == Some(0) || matches!(self.name, "associated" | "same_type_as"))
            || position.and_then(|position| self.arguments.get(position)).is_some_and(|dummy| dummy.name == "mold")
    }

    /// Returns whether the function inspects its first argument without reading its value.
    pub fn is_inquiry(&self) -> bool {
        matches!(self.class, IntrinsicClass::Inquiry | IntrinsicClass::TypeInquiry)
    }

    /// Returns whether the procedure works on each element of an array, but is impure, so that the number and the order
    /// of the elements matter (RANDOM_NUMBER).
    pub fn depends_on_element_order(&self) -> bool {
        self.class == IntrinsicClass::Subroutine && self.shape == ResultShape::Elemental
    }

    /// Returns the position of the dummy argument with this keyword, from 0.
    pub fn position(&self, keyword: &str) -> Option<usize> {
        self.arguments.iter().position(|dummy| dummy.name == keyword)
    }

    /// Returns the actual argument for the dummy argument with this keyword, if it is present and is an expression.
    pub fn argument<'l>(&self, keyword: &str, actuals: &'l ArgumentList, names: &NameTable) -> Option<&'l Expression> {
        actuals.items[self.actual_index(self.position(keyword)?, actuals, names)?].expression()
    }

    /// Returns the index in `actuals` of the actual argument for a dummy argument. Keyword arguments may come in any
    /// order.
    pub fn actual_index(&self, dummy: usize, actuals: &ArgumentList, names: &NameTable) -> Option<usize> {
        let keywords = || self.arguments.iter().map(|dummy| dummy.name);
        (0..actuals.items.len())
            .find(|&position| actuals.items[position].dummy_index(position, keywords(), names) == Some(dummy))
    }
}

/// Defines table rows of the form `Class name(required, … [optional, …]): Type -> Shape = Evaluation;`. By default, an
/// argument has INTENT(IN), the result has the type of the first argument, and the class implies the shape.
macro_rules! rows {
    ($($class:ident $name:ident(
        $($required:ident $(: $intent:ident)?),* $([$($optional:ident $(: $intent_of_optional:ident)?),*])?
    ) $(: $result:ident)? $(-> $shape:ident)? $(= $evaluation:ident)?;)*) => {
        &[$($crate::intrinsics::row::Intrinsic {
            name: stringify!($name),
            class: $crate::intrinsics::row::IntrinsicClass::$class,
            arguments: &[
                $($crate::intrinsics::row::IntrinsicDummy {
                    name: stringify!($required),
                    intent: $crate::intrinsics::row::intent!($($intent)?),
                    is_optional: false,
                },)*
                $($($crate::intrinsics::row::IntrinsicDummy {
                    name: stringify!($optional),
                    intent: $crate::intrinsics::row::intent!($($intent_of_optional)?),
                    is_optional: true,
                },)*)?
            ],
            result: $crate::intrinsics::row::result!($($result)?),
            shape: $crate::intrinsics::row::shape!($class $($shape)?),
            evaluation: $crate::intrinsics::row::evaluation!($($evaluation)?),
        },)*]
    };
}

macro_rules! intent {
    () => {
        $crate::Intent::In
    };
    (out) => {
        $crate::Intent::Out
    };
    (inout) => {
        $crate::Intent::InOut
    };
}

macro_rules! result {
    () => {
        $crate::intrinsics::row::ResultType::OfArgument
    };
    ($result:ident) => {
        $crate::intrinsics::row::ResultType::$result
    };
}

macro_rules! shape {
    (Elemental) => {
        $crate::intrinsics::row::ResultShape::Elemental
    };
    (ElementalSubroutine) => {
        $crate::intrinsics::row::ResultShape::Elemental
    };
    ($class:ident) => {
        $crate::intrinsics::row::ResultShape::Scalar
    };
    ($class:ident $shape:ident) => {
        $crate::intrinsics::row::ResultShape::$shape
    };
}

macro_rules! evaluation {
    () => {
        None
    };
    ($evaluation:ident) => {
        Some($crate::intrinsics::evaluate::Evaluation::$evaluation)
    };
}

pub(super) use {evaluation, intent, result, rows, shape};
