//! The values and functions of a formula on which no arithmetic is done.

use std::fmt;

use camfort_semantics::expression::{Form, NamePath, Operator, ResolvedExpression};
use smallvec::SmallVec;

/// An unknown value.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Symbol {
    /// A variable, an element, an inquiry such as `size(a)`, or a literal that is not a number.
    Written(ResolvedExpression),
    /// A positive number that is not a simple fraction, by the bits of an `f64`.
    Number(u64),
    /// The variable of any loop.
    LoopVariable,
    /// The value with which a total starts. An operator inside the loop may or may not include it.
    TotalBeforeLoop,
    /// A value that no operator can state, such as the variation of a coefficient array.
    Anonymous,
}

impl Symbol {
    /// Creates the symbol for a variable with a lower-case name.
    pub fn variable(name: &str) -> Self {
        Symbol::Written(ResolvedExpression::variable(name))
    }

    pub fn expression(&self) -> Option<&ResolvedExpression> {
        if let Symbol::Written(expression) = self { Some(expression) } else { None }
    }

    /// Returns the names of a designator without its subscripts: `grid%dx` for `grid%dx(1)`.
    pub fn path(&self) -> Option<&str> {
        self.expression().map(ResolvedExpression::path).filter(|path| !path.is_empty())
    }

    /// Returns the last name of the [path](Self::path): `dx` for `grid%dx(1)`.
    pub(super) fn last_name(&self) -> Option<&str> {
        self.expression().map(ResolvedExpression::last_name).filter(|name| !name.is_empty())
    }

    /// Returns the names of the [path](Self::path), from left to right.
    pub fn part_names(&self) -> SmallVec<&str, 4> {
        self.expression().map(ResolvedExpression::part_names).unwrap_or_default()
    }

    /// Returns the path of a designator that has no subscripts.
    pub fn as_variable(&self) -> Option<&str> {
        self.expression()?.as_variable()
    }

    /// Returns whether the symbol ends with a list of subscripts.
    pub fn is_element(&self) -> bool {
        self.expression().is_some_and(|expression| *expression.form() == Form::Reference)
    }
}

impl From<&NamePath> for Symbol {
    fn from(designator: &NamePath) -> Self {
        Symbol::Written(designator.to_expression())
    }
}

impl fmt::Display for Symbol {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Symbol::Written(expression) => expression.fmt(f),
            Symbol::Number(bits) => write!(f, "{:?}", f64::from_bits(*bits)),
            Symbol::LoopVariable => f.write_str("a loop variable"),
            Symbol::TotalBeforeLoop => f.write_str("the value before the loop"),
            Symbol::Anonymous => Ok(()),
        }
    }
}

/// A function that is not a sum or a product.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Function {
    /// An intrinsic function other than INT.
    Intrinsic(&'static str),
    /// A function of the program, or a variable whose value is an unknown function of the operands.
    Named(Symbol),
    /// The operators of a chain that is not intrinsic arithmetic. If all are the same, only one is listed.
    Operators(Vec<Operator>),
    /// The first operand to the power of the second.
    Power,
    /// The conversion of the operand to an integer.
    Truncation,
    /// The value of one of the operands.
    Choice,
    /// A conditional expression. Its operands are conditions, each with its value, and then a last value.
    Conditional,
    /// The second operand, in a statement that runs only if the first is true.
    Guard,
    /// The value of an absent argument, or of a variable on a path that has not assigned it.
    Unassigned,
    /// A value whose definition a followed formula lacks. The span is that of the statement which may give it.
    Unfollowed,
    /// The operand, as an element of a RESHAPE with ORDER. Only a `limited` operator uses its value.
    Reordered,
    /// An array constructor.
    Constructor,
    ImpliedDo,
    Substring,
    /// An associate name, or a part of one, whose selector is not a variable.
    AssociateName,
    /// The operands of a statement that has no value.
    Operands,
    /// An element that is read after a change of its array, while another is read before.
    ChangedElement,
    /// The operand, which also depends on its own value in earlier iterations.
    RunningTotal,
}

impl Function {
    /// Returns the intrinsic function with a lower-case name.
    pub(crate) fn intrinsic(name: &'static str) -> Self {
        if name == "int" { Function::Truncation } else { Function::Intrinsic(name) }
    }

    /// Returns whether the source has a name or an operator by which a message can quote the function.
    pub(super) fn is_quotable(&self) -> bool {
        matches!(self, Function::Intrinsic(_) | Function::Named(_))
            || matches!(self, Function::Operators(operators) if operators.len() == 1)
    }

    /// Returns the words for the function in a message.
    #[expect(clippy::wildcard_enum_match_arm, reason = "any other function is described as it is displayed")]
    pub(super) fn description(&self) -> String {
        match self {
            Function::Power => "a root or a power".to_owned(),
            Function::Truncation => "a conversion to an integer".to_owned(),
            _ if self.is_quotable() => format!("'{self}'"),
            _ => self.to_string(),
        }
    }
}

impl fmt::Display for Function {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Function::Intrinsic(name) => f.write_str(name),
            Function::Named(symbol) => symbol.fmt(f),
            Function::Operators(operators) => {
                f.write_str(&Vec::from_iter(operators.iter().map(Operator::to_string)).join(" "))
            }
            Function::Power => f.write_str("**"),
            Function::Truncation => f.write_str("int"),
            Function::Choice => f.write_str("a choice between several values"),
            Function::Conditional => f.write_str("a conditional expression"),
            Function::Guard => f.write_str("a statement with a condition"),
            Function::Unassigned => f.write_str("an undefined value"),
            Function::Unfollowed => f.write_str("an unknown value"),
            Function::Reordered => f.write_str("reshape"),
            Function::Constructor => f.write_str("an array constructor"),
            Function::ImpliedDo => f.write_str("an implied DO"),
            Function::Substring => f.write_str("a substring"),
            Function::AssociateName => f.write_str("an associate name"),
            Function::Operands => f.write_str("the operands"),
            Function::ChangedElement => f.write_str("a formula whose steps also modify the array"),
            Function::RunningTotal => f.write_str("a total that the loop does not reset"),
        }
    }
}
