//! Prints resolved expressions as Fortran without blanks.

use std::fmt::{Debug, Display, Formatter, Result};

use super::{Form, Operator, ResolvedExpression};
use crate::code::{CodeWriter, Fortran, write_joined};

impl Fortran for ResolvedExpression {
    fn write_to(&self, f: &mut dyn CodeWriter) -> Result {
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
            Form::Real(text) | Form::Verbatim(text) => f.write_str(text),
            Form::Name(name) => f.write_name(name),
            Form::Component { name, .. } => {
                parts[0].write_to(f)?;
                f.write_str("%")?;
                f.write_name(name)
            }
            Form::Reference => {
                parts[0].write_to(f)?;
                write_list(["(", ",", ")"], &parts[1..], f)
            }
            Form::Parentheses => write_list(["(", ",", ")"], parts, f),
            Form::Image => {
                parts[0].write_to(f)?;
                write_list(["[", ",", "]"], &parts[1..], f)
            }
            Form::List(None) => write_list(["[", ",", "]"], parts, f),
            Form::List(Some(type_)) => write_list([&format!("[{type_}::"), ",", "]"], parts, f),
            Form::Conditional => {
                for (position, branch) in parts.chunks(2).enumerate() {
                    f.write_str(if position == 0 { "(" } else { ":" })?;
                    write_joined(branch, "?", f)?;
                }
                f.write_str(")")
            }
            Form::Choice => write_list(["{", "|", "}"], parts, f),
            Form::Section => write_joined(parts, ":", f),
            Form::Keyword => write_joined(parts, "=", f),
            Form::Operation(operators) => {
                parts[0].write_to(f)?;
                for (operator, operand) in operators.iter().zip(&parts[1..]) {
                    write!(f, "{operator}")?;
                    operand.write_to(f)?;
                }
                Ok(())
            }
        }
    }
}

impl Display for ResolvedExpression {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        self.write_to(f)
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
            Operator::Intrinsic(operator) => f.write_str(operator.spellings()[0]),
            Operator::Not => f.write_str(".not."),
            Operator::Defined(name) => write!(f, ".{name}."),
        }
    }
}

fn write_list(
    [opening, separator, closing]: [&str; 3],
    items: &[ResolvedExpression],
    f: &mut dyn CodeWriter,
) -> Result {
    f.write_str(opening)?;
    write_joined(items, separator, f)?;
    f.write_str(closing)
}
