//! Expressions over the variables that a program reads, used in conditions, counts and assignments.
//!
//! A variable is a scalar or an array of intrinsic type. A structure component is a separate variable (`grid%nx`), and
//! a component of an array of structures is an array. Unsupported expressions become [`DataExpression::Unknown`]. A
//! condition is violated only if it is false for every value of its unknown parts.

use camfort_semantics::sums::{Arithmetic, Operation};
use camfort_syntax::BinaryOperator;
use serde::{Deserialize, Serialize};

use super::value::{DataType, Value};
use crate::evaluate::apply_operator;

/// A variable of a program: an index into its table of variables.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(transparent)]
pub struct DataVariableId(pub u32);

impl DataVariableId {
    /// Returns the index into the table of variables.
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// The declaration of a variable.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DataVariable {
    /// The variable's name, with components (`grid%nx`), in lower case.
    pub name: String,
    /// The variable's type, unless plans cannot represent it.
    #[serde(rename = "type", default, skip_serializing_if = "Option::is_none")]
    pub data_type: Option<DataType>,
    /// The bounds of its dimensions; empty for a scalar.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bounds: Vec<[Option<i64>; 2]>,
    /// Whether it may change without being named, as through a pointer or shared storage. Its value is then never
    /// known.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_opaque: bool,
}

/// An expression.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum DataExpression {
    /// A constant.
    Constant(Value),
    /// A scalar or a whole array.
    Variable(DataVariableId),
    /// An element of an array.
    Element(DataVariableId, Vec<DataExpression>),
    /// A section of an array.
    Section(DataVariableId, Vec<DataSubscript>),
    /// A substring, from one position to another.
    Substring(Box<DataExpression>, Box<DataExpression>, Option<Box<DataExpression>>),
    /// `.not.`
    Not(Box<DataExpression>),
    /// `-`
    Negate(Box<DataExpression>),
    /// An operation on two values, element by element for arrays.
    Binary(DataOperator, Box<DataExpression>, Box<DataExpression>),
    /// A conjunction.
    And(Vec<DataExpression>),
    /// A disjunction.
    Or(Vec<DataExpression>),
    /// An intrinsic function, by its lower-case name.
    Call(String, Vec<DataExpression>),
    /// An array constructor.
    Array(Vec<DataExpression>),
    /// The condition for every value of a variable, from `lower` to `upper` by `step`.
    #[serde(rename_all = "camelCase")]
    All {
        /// The variable.
        variable: DataVariableId,
        /// The counter's first value.
        lower: Box<DataExpression>,
        /// The counter's limit.
        upper: Box<DataExpression>,
        /// The counter's step.
        step: i64,
        /// The condition that must hold.
        condition: Box<DataExpression>,
    },
    /// A result of a READ from an internal file.
    FromText(Box<InternalRead>),
    /// An unknown value.
    Unknown,
}

/// The name of the pseudo-function that represents `//`. The arguments are the left operand, that operand's length, and
/// the right operand.
pub(crate) const CONCATENATE: &str = "concatenate";

/// A READ of scalars from a string.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct InternalRead {
    /// The string.
    pub text: DataExpression,
    /// The format with its parentheses, or `None` for list-directed input.
    pub format: Option<String>,
    /// The source text and the type of each item.
    pub items: Vec<(String, DataType)>,
    /// Whether the result is the value of IOSTAT. Otherwise it is the value of the last item.
    pub is_status: bool,
}

/// A subscript of a section.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum DataSubscript {
    /// One index.
    Index(DataExpression),
    /// A range of indices. An omitted bound is that of the array.
    Range(Option<DataExpression>, Option<DataExpression>, Option<DataExpression>),
}

/// The binary operators other than the logical connectives.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum DataOperator {
    #[serde(rename = "+")]
    Add,
    #[serde(rename = "-")]
    Subtract,
    #[serde(rename = "*")]
    Multiply,
    #[serde(rename = "/")]
    Divide,
    #[serde(rename = "**")]
    Power,
    #[serde(rename = "==")]
    Equal,
    #[serde(rename = "/=")]
    NotEqual,
    #[serde(rename = "<")]
    Less,
    #[serde(rename = "<=")]
    LessEqual,
    #[serde(rename = ">")]
    Greater,
    #[serde(rename = ">=")]
    GreaterEqual,
    #[serde(rename = ".eqv.")]
    Equivalent,
    #[serde(rename = ".neqv.")]
    NotEquivalent,
}

impl DataOperator {
    /// Returns the opposite comparison, which is the negation unless an operand is a NaN.
    pub fn opposite(self) -> Option<DataOperator> {
        Some(match self {
            DataOperator::Equal => DataOperator::NotEqual,
            DataOperator::NotEqual => DataOperator::Equal,
            DataOperator::Less => DataOperator::GreaterEqual,
            DataOperator::LessEqual => DataOperator::Greater,
            DataOperator::Greater => DataOperator::LessEqual,
            DataOperator::GreaterEqual => DataOperator::Less,
            DataOperator::Equivalent => DataOperator::NotEquivalent,
            DataOperator::NotEquivalent => DataOperator::Equivalent,
            DataOperator::Add
            | DataOperator::Subtract
            | DataOperator::Multiply
            | DataOperator::Divide
            | DataOperator::Power => return None,
        })
    }

    /// Returns the operator as the syntax tree has it.
    pub fn syntax(self) -> BinaryOperator {
        match self {
            DataOperator::Add => BinaryOperator::Add,
            DataOperator::Subtract => BinaryOperator::Subtract,
            DataOperator::Multiply => BinaryOperator::Multiply,
            DataOperator::Divide => BinaryOperator::Divide,
            DataOperator::Power => BinaryOperator::Power,
            DataOperator::Equal => BinaryOperator::Equal,
            DataOperator::NotEqual => BinaryOperator::NotEqual,
            DataOperator::Less => BinaryOperator::Less,
            DataOperator::LessEqual => BinaryOperator::LessEqual,
            DataOperator::Greater => BinaryOperator::Greater,
            DataOperator::GreaterEqual => BinaryOperator::GreaterEqual,
            DataOperator::Equivalent => BinaryOperator::Equivalent,
            DataOperator::NotEquivalent => BinaryOperator::NotEquivalent,
        }
    }
}

impl Arithmetic for DataExpression {
    fn operation(&self) -> Operation<'_, Self> {
        match self {
            DataExpression::Binary(DataOperator::Add, left, right) => Operation::sum([(&**left, 1), (&**right, 1)]),
            DataExpression::Binary(DataOperator::Subtract, left, right) => {
                Operation::sum([(&**left, 1), (&**right, -1)])
            }
            DataExpression::Binary(DataOperator::Multiply, left, right) => Operation::product([&**left, &**right]),
            DataExpression::Negate(operand) => Operation::sum([(&**operand, -1)]),
            _ => Operation::Operand,
        }
    }
}

impl DataExpression {
    pub fn integer(value: i64) -> Self {
        DataExpression::Constant(Value::Integer(value.into()))
    }

    pub fn logical(value: bool) -> Self {
        DataExpression::Constant(Value::Logical(value))
    }

    /// Returns whether the expression is this logical constant.
    pub fn is_logical(&self, value: bool) -> bool {
        *self == DataExpression::Constant(Value::Logical(value))
    }

    /// Builds a binary operation. A sum, a difference or a comparison of small integer constants is folded.
    pub fn binary(operator: DataOperator, left: DataExpression, right: DataExpression) -> Self {
        if let DataExpression::Constant(left @ Value::Integer(_)) = &left
            && let DataExpression::Constant(right @ Value::Integer(_)) = &right
            && !matches!(operator, DataOperator::Multiply | DataOperator::Divide | DataOperator::Power)
            && let Some(value) = apply_operator(operator, left, right)
        {
            return DataExpression::Constant(value);
        }
        DataExpression::Binary(operator, Box::new(left), Box::new(right))
    }

    pub fn and(self, other: DataExpression) -> Self {
        Self::connective(self, other, true)
    }

    pub fn or(self, other: DataExpression) -> Self {
        Self::connective(self, other, false)
    }

    pub(crate) fn conjunction(conjuncts: impl IntoIterator<Item = DataExpression>) -> Self {
        conjuncts.into_iter().fold(Self::logical(true), Self::and)
    }

    pub(crate) fn disjunction(disjuncts: impl IntoIterator<Item = DataExpression>) -> Self {
        disjuncts.into_iter().fold(Self::logical(false), Self::or)
    }

    /// Builds a conjunction or disjunction without neutral or repeated operands.
    fn connective(left: DataExpression, right: DataExpression, is_and: bool) -> Self {
        // Operands that were joined earlier need not be compared with each other again.
        let (mut operands, new_parts) = match (left, right) {
            (DataExpression::And(conjuncts), right) if is_and => (conjuncts, vec![right]),
            (DataExpression::Or(disjuncts), right) if !is_and => (disjuncts, vec![right]),
            (left, right) => (Vec::new(), vec![left, right]),
        };
        let old_count = operands.len();
        let new_parts = new_parts.into_iter().flat_map(|operand| match operand {
            DataExpression::And(conjuncts) if is_and => conjuncts,
            DataExpression::Or(disjuncts) if !is_and => disjuncts,
            operand => vec![operand],
        });
        for operand in new_parts {
            if operand.is_logical(!is_and) {
                return operand;
            }
            if !operand.is_logical(is_and) && !operands.contains(&operand) {
                operands.push(operand);
            }
        }
        // One of two opposites holds, unless what they compare is unknown.
        let has_opposite =
            |new: &DataExpression| operands.iter().any(|operand| new.negates(operand) || operand.negates(new));
        if operands[old_count..].iter().any(|new| has_opposite(new) && !new.has_unknown()) {
            return DataExpression::logical(!is_and);
        }
        match operands.len() {
            0 => DataExpression::logical(is_and),
            1 => operands.remove(0),
            _ if is_and => DataExpression::And(operands),
            _ => DataExpression::Or(operands),
        }
    }

    /// Builds the negation of the condition. The negation is pushed through `.and.` and `.or.`, and into comparisons
    /// that cannot involve a NaN.
    #[allow(clippy::should_implement_trait, reason = "it is a condition's negation, not the operator `!`")]
    pub fn not(self) -> Self {
        match self {
            DataExpression::Constant(Value::Logical(value)) => DataExpression::logical(!value),
            DataExpression::Not(operand) => *operand,
            DataExpression::And(conjuncts) => Self::disjunction(conjuncts.into_iter().map(Self::not)),
            DataExpression::Or(disjuncts) => Self::conjunction(disjuncts.into_iter().map(Self::not)),
            DataExpression::Binary(operator @ (DataOperator::Equal | DataOperator::NotEqual), left, right) => {
                // These two are opposites for NaN, too.
                DataExpression::Binary(operator.opposite().unwrap_or(operator), left, right)
            }
            DataExpression::Unknown => DataExpression::Unknown,
            condition => DataExpression::Not(Box::new(condition)),
        }
    }

    /// Returns whether `other` is the negation of this condition.
    fn negates(&self, other: &DataExpression) -> bool {
        match (self, other) {
            (DataExpression::Constant(_), DataExpression::Constant(_)) => self.clone().not() == *other,
            (DataExpression::And(operands), DataExpression::Or(other_parts))
            | (DataExpression::Or(operands), DataExpression::And(other_parts)) => {
                operands.len() == other_parts.len()
                    && operands.iter().zip(other_parts).all(|(operand, other_part)| operand.negates(other_part))
            }
            (DataExpression::Not(operand), _) => **operand == *other,
            (DataExpression::Binary(operator @ (DataOperator::Equal | DataOperator::NotEqual), left, right), _) => {
                let DataExpression::Binary(opposite, first, second) = other else { return false };
                operator.opposite() == Some(*opposite) && left == first && right == second
            }
            (DataExpression::Unknown, _) => *other == DataExpression::Unknown,
            (_, DataExpression::Not(operand)) => *self == **operand,
            _ => false,
        }
    }

    pub fn conjuncts(self) -> Vec<DataExpression> {
        match self {
            DataExpression::And(conjuncts) => conjuncts,
            condition if condition.is_logical(true) => Vec::new(),
            condition => vec![condition],
        }
    }

    /// Visits the expression's direct subexpressions, in order.
    pub fn for_each_operand<'e>(&'e self, visit: &mut dyn FnMut(&'e DataExpression)) {
        match self {
            DataExpression::Constant(_) | DataExpression::Variable(_) | DataExpression::Unknown => {}
            DataExpression::Element(_, operands)
            | DataExpression::And(operands)
            | DataExpression::Or(operands)
            | DataExpression::Call(_, operands)
            | DataExpression::Array(operands) => operands.iter().for_each(visit),
            DataExpression::Section(_, subscripts) => {
                subscripts.iter().for_each(|subscript| subscript.for_each_operand(visit))
            }
            DataExpression::Substring(parent, start, end) => {
                visit(parent);
                visit(start);
                end.as_deref().into_iter().for_each(visit);
            }
            DataExpression::Not(operand) | DataExpression::Negate(operand) => visit(operand),
            DataExpression::FromText(read) => visit(&read.text),
            DataExpression::Binary(_, left, right) => {
                visit(left);
                visit(right);
            }
            DataExpression::All { lower, upper, condition, .. } => {
                visit(lower);
                visit(upper);
                visit(condition);
            }
        }
    }

    /// Returns the variable at the root of the expression, ignoring subexpressions: `a` for `a(i)`, and `None` for
    /// `a + 1`.
    fn root_variable(&self) -> Option<DataVariableId> {
        match self {
            DataExpression::Variable(variable)
            | DataExpression::Element(variable, _)
            | DataExpression::Section(variable, _)
            | DataExpression::All { variable, .. } => Some(*variable),
            _ => None,
        }
    }

    /// Returns the variable of each reference in the expression, in order.
    pub fn variables(&self) -> Vec<DataVariableId> {
        let mut variables = Vec::new();
        self.add_variables(&mut variables);
        variables
    }

    fn add_variables(&self, variables: &mut Vec<DataVariableId>) {
        variables.extend(self.root_variable());
        self.for_each_operand(&mut |operand| operand.add_variables(variables));
    }

    /// Returns whether the expression or any subexpression satisfies `predicate`.
    fn any_node(&self, predicate: &dyn Fn(&DataExpression) -> bool) -> bool {
        let mut has_match = predicate(self);
        self.for_each_operand(&mut |operand| has_match = has_match || operand.any_node(predicate));
        has_match
    }

    /// Returns whether the expression mentions a variable for which `predicate` returns true.
    pub fn mentions(&self, predicate: &dyn Fn(DataVariableId) -> bool) -> bool {
        self.any_node(&|node| node.root_variable().is_some_and(predicate))
    }

    pub fn has_unknown(&self) -> bool {
        self.any_node(&|node| matches!(node, DataExpression::Unknown))
    }

    /// Returns the number of nodes in the expression.
    pub fn size(&self) -> usize {
        let mut size = 1;
        self.for_each_operand(&mut |operand| size += operand.size());
        size
    }

    /// Rewrites the expression. `replace` returns the replacement for a node, or `None` to descend into the node's
    /// operands.
    pub fn replaced(&self, replace: &impl Fn(&DataExpression) -> Option<DataExpression>) -> DataExpression {
        if let Some(replacement) = replace(self) {
            return replacement;
        }
        let rewrite = |operand: &DataExpression| operand.replaced(replace);
        let boxed = |operand: &DataExpression| Box::new(operand.replaced(replace));
        match self {
            DataExpression::Constant(_) | DataExpression::Variable(_) | DataExpression::Unknown => self.clone(),
            DataExpression::Element(variable, subscripts) => {
                DataExpression::Element(*variable, subscripts.iter().map(rewrite).collect())
            }
            DataExpression::Section(variable, subscripts) => DataExpression::Section(
                *variable,
                subscripts.iter().map(|subscript| subscript.replaced(replace)).collect(),
            ),
            DataExpression::Substring(parent, start, end) => {
                DataExpression::Substring(boxed(parent), boxed(start), end.as_deref().map(boxed))
            }
            DataExpression::FromText(read) => match rewrite(&read.text) {
                DataExpression::Unknown => DataExpression::Unknown,
                text => DataExpression::FromText(Box::new(InternalRead { text, ..read.as_ref().clone() })),
            },
            DataExpression::Not(operand) => rewrite(operand).not(),
            DataExpression::Negate(operand) => DataExpression::Negate(boxed(operand)),
            DataExpression::Binary(operator, left, right) => {
                DataExpression::binary(*operator, rewrite(left), rewrite(right))
            }
            DataExpression::And(conjuncts) => Self::conjunction(conjuncts.iter().map(rewrite)),
            DataExpression::Or(disjuncts) => Self::disjunction(disjuncts.iter().map(rewrite)),
            DataExpression::Call(name, arguments) => {
                DataExpression::Call(name.clone(), arguments.iter().map(rewrite).collect())
            }
            DataExpression::Array(elements) => DataExpression::Array(elements.iter().map(rewrite).collect()),
            DataExpression::All { variable, lower, upper, step, condition } => DataExpression::All {
                variable: *variable,
                lower: boxed(lower),
                upper: boxed(upper),
                step: *step,
                condition: boxed(condition),
            },
        }
    }

    /// Substitutes an expression for a scalar variable.
    pub fn with_value(&self, variable: DataVariableId, value: &DataExpression) -> DataExpression {
        self.replaced(&|node| match node {
            DataExpression::Variable(candidate) if *candidate == variable => Some(value.clone()),
            // The quantifier binds a different variable of that name.
            DataExpression::All { variable: bound, .. } if *bound == variable => Some(node.clone()),
            _ => None,
        })
    }

    /// Replaces each variable for which `predicate` returns true by an unknown value.
    pub fn with_unknown_variables(&self, predicate: &impl Fn(DataVariableId) -> bool) -> DataExpression {
        let is_reference = |node: &DataExpression| !matches!(node, DataExpression::All { .. });
        self.replaced(&|node| {
            node.root_variable().filter(|&variable| is_reference(node) && predicate(variable)).map(|_| Self::Unknown)
        })
    }
}

/// Returns the variable that a reference names: `a` for `a`, `a(i)` or `a(1:n)`.
pub(crate) fn base_variable(reference: &DataExpression) -> Option<DataVariableId> {
    match reference {
        DataExpression::Variable(variable)
        | DataExpression::Element(variable, _)
        | DataExpression::Section(variable, _) => Some(*variable),
        DataExpression::Substring(parent, ..) => base_variable(parent),
        _ => None,
    }
}

impl DataSubscript {
    fn for_each_operand<'e>(&'e self, visit: &mut dyn FnMut(&'e DataExpression)) {
        match self {
            DataSubscript::Index(index) => visit(index),
            DataSubscript::Range(lower, upper, step) => [lower, upper, step].into_iter().flatten().for_each(visit),
        }
    }

    /// Rewrites the expressions in the subscript, as [`DataExpression::replaced`] does.
    pub(crate) fn replaced(&self, replace: &impl Fn(&DataExpression) -> Option<DataExpression>) -> DataSubscript {
        let rewrite = |bound: &Option<DataExpression>| bound.as_ref().map(|bound| bound.replaced(replace));
        match self {
            DataSubscript::Index(index) => DataSubscript::Index(index.replaced(replace)),
            DataSubscript::Range(lower, upper, step) => {
                DataSubscript::Range(rewrite(lower), rewrite(upper), rewrite(step))
            }
        }
    }
}
