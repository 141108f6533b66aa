//! Prints resolved expressions as Fortran without blanks.

use std::fmt::{Debug, Display, Formatter, Result};

use super::{Form, Operator, ResolvedExpression, last_name};
use crate::names::OperatorName;

impl Display for ResolvedExpression {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let parts = self.parts();
        match self.form() {
            // The `$` keeps these apart from all names.
            Form::Counter(number) => write!(f, "$c{number}"),
            Form::Origin(dimension) => write!(f, "$o{dimension}"),
            Form::Unknown => f.write_str("?"),
            Form::Omitted => Ok(()),
            Form::Integer(value, None) => write!(f, "{value}"),
            Form::Integer(value, Some(kind)) => write!(f, "{value}_{kind}"),
            Form::Logical(value) => write!(f, ".{value}."),
            Form::Real(text) | Form::Verbatim(text) | Form::Name(text) => f.write_str(text),
            Form::Component(path) => write!(f, "{}%{}", parts[0], last_name(path)),
            Form::Reference => write!(f, "{}({})", parts[0], Joined(&parts[1..], ",")),
            Form::Parentheses => write!(f, "({})", Joined(parts, ",")),
            Form::Image => write!(f, "{}[{}]", parts[0], Joined(&parts[1..], ",")),
            Form::List(None) => write!(f, "[{}]", Joined(parts, ",")),
            Form::List(Some(type_)) => write!(f, "[{type_}::{}]", Joined(parts, ",")),
            Form::Conditional => {
                write!(f, "({})", Joined(&Vec::from_iter(parts.chunks(2).map(|branch| Joined(branch, "?"))), ":"))
            }
            Form::Choice => write!(f, "{{{}}}", Joined(parts, "|")),
            Form::Section => Joined(parts, ":").fmt(f),
            Form::Keyword => Joined(parts, "=").fmt(f),
            Form::Operation(operators) => {
                Display::fmt(&parts[0], f)?;
                operators.iter().zip(&parts[1..]).try_for_each(|(operator, operand)| write!(f, "{operator}{operand}"))
            }
        }
    }
}

impl Debug for ResolvedExpression {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "\"{self}\"")
    }
}

impl Display for Operator {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Operator::Intrinsic(operator) => match OperatorName::binary(*operator) {
                OperatorName::Intrinsic(spellings) => f.write_str(spellings[0]),
                OperatorName::Defined(_) => unreachable!("a defined operator has its own variant"),
            },
            Operator::Not => f.write_str(".not."),
            Operator::Defined(name) => write!(f, ".{name}."),
        }
    }
}

/// Some expressions with a separator between them.
struct Joined<'a, T>(&'a [T], &'a str);

impl<T: Display> Display for Joined<'_, T> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let separators = std::iter::once("").chain(std::iter::repeat(self.1));
        separators.zip(self.0).try_for_each(|(separator, part)| write!(f, "{separator}{part}"))
    }
}
