//! Expressions as trees that depend on no file: `n`, `grid%nx`, `n/2` or `min(i+1,n)`.
//!
//! Two files, or two versions of one, share no symbols and no spans. A [`ResolvedExpression`] has neither, so it can be
//! kept after its file is closed, and compared with an expression of another. Its references are classified, and the
//! arguments of intrinsic functions are bound, so that `size(a, dim=1)` equals `size(a, 1)`. Operands stay in their
//! written order, because messages and fixes show them. Text is made only by [`Fortran`](crate::code::Fortran).
//!
//! Entry point: [`ExpressionContext::resolve`](crate::names::ExpressionContext::resolve).

mod name_path;
mod print;
mod resolve;

use std::cmp::Ordering;
use std::hash::{BuildHasher, Hash, Hasher};
use std::sync::Arc;

use camfort_syntax::BinaryOperator;
use compact_str::CompactString;
use rustc_hash::FxBuildHasher;
use smallvec::SmallVec;

pub use self::name_path::NamePath;
use crate::names::PartClass;
use crate::sums::{Arithmetic, Operation};

/// An expression. Cloning and hashing take constant time.
#[derive(Clone)]
pub struct ResolvedExpression(Arc<Node>);

struct Node {
    form: Form,
    parts: Box<[ResolvedExpression]>,
    /// The meaning of a [`Form::Reference`]. It is not compared, because only one of two files may lack a declaration.
    class: PartClass,
    hash: u64,
}

/// The outermost form of an expression. All names are in lower case. The order of the variants is that of the terms in
/// a printed sum.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Form {
    /// The variable of the loop with this number in its unit.
    Counter(usize),
    /// The index of an assigned element in the dimension with this number, from 0.
    Origin(usize),
    /// A value that no expression denotes, such as `k` after `k = k + 1`.
    Unknown,
    /// The parts in parentheses. There are several in a complex constant and in an implied DO.
    Parentheses,
    /// A missing operand, as before the operator of `-n` and the colon of `:n`.
    Omitted,
    /// An integer that is not negative, with its kind parameter.
    Integer(i64, Option<Box<str>>),
    /// A real literal as it is written, because its digits tell how it was rounded.
    Real(Box<str>),
    /// A logical literal.
    Logical(bool),
    /// Source text whose structure does not matter, such as a character constant.
    Verbatim(Box<str>),
    /// An array constructor, and so many values at once: `[1,n]`. It has the text of its type, if it states one.
    List(Option<Box<str>>),
    /// Conditions with their values, and then the value for all other cases: `(c?a:b)`.
    Conditional,
    /// A variable, a named constant or a function.
    Name(CompactString),
    /// A component of the only part.
    Component {
        /// The [path](ResolvedExpression::path) that ends in the component.
        path: CompactString,
        /// The component's own name.
        name: CompactString,
    },
    /// An array or a function, followed by its subscripts or arguments: `a(i,j)`.
    Reference,
    /// A coarray, followed by its cosubscripts: `a[p]`.
    Image,
    /// Operators of one precedence, each between two parts.
    Operation(Box<[Operator]>),
    /// `lower:upper` or `lower:upper:stride`.
    Section,
    /// `keyword=value`.
    Keyword,
    /// One of several values: `{i-1|n}`.
    Choice,
}

/// An operator.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Operator {
    /// An intrinsic binary operator, or a sign. It is never [`BinaryOperator::Defined`].
    Intrinsic(BinaryOperator),
    /// `.not.`
    Not,
    /// A defined operator, by its name without the dots.
    Defined(Box<str>),
}

impl Operator {
    /// `+`
    pub const ADD: Self = Operator::Intrinsic(BinaryOperator::Add);
    /// `-`
    pub const SUBTRACT: Self = Operator::Intrinsic(BinaryOperator::Subtract);
    /// `*`
    pub const MULTIPLY: Self = Operator::Intrinsic(BinaryOperator::Multiply);
    /// `/`
    pub const DIVIDE: Self = Operator::Intrinsic(BinaryOperator::Divide);
    /// `**`
    pub const POWER: Self = Operator::Intrinsic(BinaryOperator::Power);

    fn is_additive(&self) -> bool {
        [Operator::ADD, Operator::SUBTRACT].contains(self)
    }

    fn is_multiplicative(&self) -> bool {
        [Operator::MULTIPLY, Operator::DIVIDE].contains(self)
    }
}

impl Form {
    /// Returns whether the form is printed with parentheses.
    pub fn has_parentheses(&self) -> bool {
        matches!(self, Form::Reference | Form::Parentheses | Form::Conditional)
    }

    /// Returns whether this is an array constructor.
    pub fn is_list(&self) -> bool {
        matches!(self, Form::List(_))
    }

    /// Returns whether this is a product, a quotient or a power.
    pub fn is_multiplicative(&self) -> bool {
        self.operators().first().is_some_and(|operator| operator.is_multiplicative() || *operator == Operator::POWER)
    }

    /// Returns the operators of an operation. The list is empty for any other form.
    pub fn operators(&self) -> &[Operator] {
        if let Form::Operation(operators) = self { operators } else { &[] }
    }
}

impl ResolvedExpression {
    /// Creates an expression of a form that has no parts.
    pub fn leaf(form: Form) -> Self {
        ResolvedExpression::new(form, Vec::new())
    }

    /// Creates an expression from its form and its parts.
    pub fn new(form: Form, parts: Vec<Self>) -> Self {
        ResolvedExpression::classified(form, parts, PartClass::Unknown)
    }

    fn classified(mut form: Form, mut parts: Vec<Self>, class: PartClass) -> Self {
        match &mut form {
            Form::Component { path, name } => *path = [parts[0].path(), "%", name].into_iter().collect(),
            // `-i-1` must have one tree, whether it is built at once or from `-i`.
            Form::Operation(operators) if continues_chain(parts[0].form(), &operators[0]) => {
                let first = parts.remove(0);
                *operators = [first.form().operators(), operators].concat().into();
                parts.splice(..0, first.parts().iter().cloned());
            }
            _ => {}
        }
        let hash = FxBuildHasher.hash_one((&form, &parts));
        ResolvedExpression(Arc::new(Node { form, parts: parts.into(), class, hash }))
    }

    /// Creates a variable from its lower-case name.
    pub fn variable(name: &str) -> Self {
        ResolvedExpression::leaf(Form::Name(name.into()))
    }

    /// Creates a literal, with a minus sign if it is negative.
    pub fn integer(value: i64) -> Self {
        let magnitude = ResolvedExpression::natural(value.unsigned_abs());
        if value < 0 { magnitude.after_operator(Operator::SUBTRACT) } else { magnitude }
    }

    /// Creates a literal without a sign.
    pub fn natural(value: u64) -> Self {
        let too_large = |_| Form::Verbatim(value.to_string().into());
        ResolvedExpression::leaf(value.try_into().map_or_else(too_large, |value| Form::Integer(value, None)))
    }

    /// Creates a reference to the intrinsic function with a lower-case name.
    pub fn intrinsic_call(function: &str, arguments: impl IntoIterator<Item = Self>) -> Self {
        ResolvedExpression::variable(function).with_list(arguments, PartClass::Intrinsic)
    }

    /// Creates `lower:upper:stride`.
    pub fn section([lower, upper, stride]: [Option<Self>; 3]) -> Self {
        let bounds = [lower, upper].map(|bound| bound.unwrap_or_else(|| ResolvedExpression::leaf(Form::Omitted)));
        ResolvedExpression::new(Form::Section, bounds.into_iter().chain(stride).collect())
    }

    /// Returns an element of this array.
    pub fn with_subscripts(self, subscripts: impl IntoIterator<Item = Self>) -> Self {
        let subscripts = Vec::from_iter(subscripts);
        let rank = subscripts.len() as u32;
        self.with_list(subscripts, PartClass::Array { rank })
    }

    fn with_list(self, list: impl IntoIterator<Item = Self>, class: PartClass) -> Self {
        ResolvedExpression::classified(Form::Reference, [self].into_iter().chain(list).collect(), class)
    }

    /// Returns the component of this structure with a lower-case name.
    pub fn with_component(self, name: &str) -> Self {
        ResolvedExpression::new(Form::Component { path: CompactString::default(), name: name.into() }, vec![self])
    }

    /// Returns the expression in parentheses.
    pub fn in_parentheses(self) -> Self {
        ResolvedExpression::new(Form::Parentheses, vec![self])
    }

    /// Returns the expression after a unary operator.
    pub fn after_operator(self, operator: Operator) -> Self {
        ResolvedExpression::leaf(Form::Omitted).followed_by([(operator, self)])
    }

    /// Appends any number of operators of one precedence, each with its right operand.
    pub fn followed_by(self, rest: impl IntoIterator<Item = (Operator, Self)>) -> Self {
        let (operators, operands): (Vec<_>, Vec<_>) = rest.into_iter().unzip();
        if operators.is_empty() {
            return self;
        }
        ResolvedExpression::new(Form::Operation(operators.into()), [self].into_iter().chain(operands).collect())
    }

    /// Returns the outermost form.
    pub fn form(&self) -> &Form {
        &self.0.form
    }

    /// Returns the direct parts, from left to right.
    pub fn parts(&self) -> &[Self] {
        &self.0.parts
    }

    /// Returns the names of a designator or a function reference without its subscripts and arguments: `grid%dx` for
    /// `grid(k)%dx(i)`. The result is empty for any other expression.
    pub fn path(&self) -> &str {
        match self.form() {
            Form::Name(path) | Form::Component { path, .. } => path,
            Form::Reference | Form::Image => self.parts()[0].path(),
            _ => "",
        }
    }

    /// Returns the last name of the [path](Self::path): `dx` for `grid(k)%dx(i)`.
    pub fn last_name(&self) -> &str {
        match self.form() {
            Form::Name(name) | Form::Component { name, .. } => name,
            Form::Reference | Form::Image => self.parts()[0].last_name(),
            _ => "",
        }
    }

    /// Returns the names of the [path](Self::path), from left to right.
    pub fn part_names(&self) -> SmallVec<&str, 4> {
        match self.form() {
            Form::Name(name) => SmallVec::from([name.as_str()]),
            Form::Component { name, .. } => self.parts()[0].part_names().into_iter().chain([name.as_str()]).collect(),
            Form::Reference | Form::Image => self.parts()[0].part_names(),
            _ => SmallVec::new(),
        }
    }

    /// Returns the designator without its subscripts: `grid%dx` for `grid(k)%dx(i)`.
    pub fn without_subscripts(&self) -> Self {
        match self.form() {
            Form::Component { .. } => self.map_parts(ResolvedExpression::without_subscripts),
            Form::Reference | Form::Image => self.parts()[0].without_subscripts(),
            _ => self.clone(),
        }
    }

    /// Returns the path, if the expression is a name with any number of components and no subscripts.
    pub fn as_variable(&self) -> Option<&str> {
        match self.form() {
            Form::Name(name) => Some(name),
            Form::Component { path, .. } => self.parts()[0].as_variable().and(Some(path)),
            _ => None,
        }
    }

    /// Returns the subscripts, if the expression is a [variable](Self::as_variable) with one list.
    pub fn subscripts(&self) -> Option<&[Self]> {
        let (Form::Reference, [array, subscripts @ ..]) = (self.form(), self.parts()) else { return None };
        array.as_variable().and(Some(subscripts))
    }

    /// Returns the name and the arguments of a reference to an intrinsic function.
    pub fn as_intrinsic_call(&self) -> Option<(&str, &[Self])> {
        (self.0.class == PartClass::Intrinsic).then(|| (self.path(), &self.parts()[1..]))
    }

    /// Returns the [path](Self::path) of the array, if the expression is an element or a section of one.
    pub fn as_array_element(&self) -> Option<&str> {
        matches!(self.0.class, PartClass::Array { .. }).then(|| self.path())
    }

    /// Returns the value of an integer literal.
    pub fn as_integer(&self) -> Option<i64> {
        if let Form::Integer(value, _) = *self.form() { Some(value) } else { None }
    }

    /// Returns the value of a real literal.
    pub fn as_real(&self) -> Option<f64> {
        let Form::Real(text) = self.form() else { return None };
        text.split('_').next()?.replace(['d', 'q'], "e").parse().ok()
    }

    /// Returns the number of a [counter](Form::Counter).
    pub fn as_counter(&self) -> Option<usize> {
        if let Form::Counter(counter) = *self.form() { Some(counter) } else { None }
    }

    /// Returns the numbers of the counters at all depths.
    pub fn counters(&self) -> impl Iterator<Item = usize> {
        self.descendants().filter_map(ResolvedExpression::as_counter)
    }

    /// Returns the name with which the expression starts: `grid` for `grid%halo(1)/2`.
    pub fn leading_name(&self) -> Option<&str> {
        if let Form::Name(name) = self.leading_form() { Some(name) } else { None }
    }

    /// Returns the form of the operand with which the expression starts.
    pub fn leading_form(&self) -> &Form {
        match self.form() {
            Form::Component { .. }
            | Form::Reference
            | Form::Image
            | Form::Operation(_)
            | Form::Section
            | Form::Keyword => self.parts()[0].leading_form(),
            form => form,
        }
    }

    /// Returns the expression and its parts at all depths.
    pub fn descendants(&self) -> impl Iterator<Item = &Self> {
        let mut pending = Vec::new();
        std::iter::successors(Some(self), move |&expression| {
            pending.extend(expression.parts().iter().rev());
            pending.pop()
        })
    }

    /// Returns whether the expression, or a part at any depth, has a certain form.
    pub fn contains(&self, is_wanted: impl Fn(&Form) -> bool) -> bool {
        self.descendants().map(ResolvedExpression::form).any(is_wanted)
    }

    /// Applies a function to each direct part.
    pub fn map_parts(&self, change: impl Fn(&Self) -> Self) -> Self {
        let parts = Vec::from_iter(self.parts().iter().map(change));
        if parts == self.parts() {
            return self.clone();
        }
        ResolvedExpression::classified(self.form().clone(), parts, self.0.class)
    }

    /// Replaces the outermost parts for which there is a `replacement`.
    pub fn replaced(&self, replacement: &dyn Fn(&Self) -> Option<Self>) -> Self {
        replacement(self).unwrap_or_else(|| self.map_parts(|part| part.replaced(replacement)))
    }
}

/// Returns whether an operator associates to the left, and has the precedence of the operation before it.
fn continues_chain(left: &Form, operator: &Operator) -> bool {
    left.operators().first().is_some_and(|first| {
        first.is_additive() && operator.is_additive() || first.is_multiplicative() && operator.is_multiplicative()
    })
}

impl Arithmetic for ResolvedExpression {
    fn operation(&self) -> Operation<'_, Self> {
        match (self.form(), self.parts()) {
            (Form::Parentheses, [operand]) => Operation::sum([(operand, 1)]),
            (Form::Operation(operators), terms) if operators[0].is_additive() => {
                let signs = operators.iter().map(|operator| if *operator == Operator::SUBTRACT { -1 } else { 1 });
                let terms = terms.iter().zip([1].into_iter().chain(signs));
                Operation::sum(terms.filter(|(term, _)| *term.form() != Form::Omitted))
            }
            (Form::Operation(operators), factors)
                if operators.iter().all(|operator| *operator == Operator::MULTIPLY) =>
            {
                Operation::product(factors)
            }
            _ => Operation::Operand,
        }
    }
}

impl PartialEq for ResolvedExpression {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
            || self.0.hash == other.0.hash && self.form() == other.form() && self.parts() == other.parts()
    }
}

impl Eq for ResolvedExpression {}

impl PartialOrd for ResolvedExpression {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Orders expressions by their first operands, so that `i/2` comes before `n` in a printed sum.
impl Ord for ResolvedExpression {
    fn cmp(&self, other: &Self) -> Ordering {
        if self == other {
            return Ordering::Equal;
        }
        (self.leading_form(), self.form(), self.parts()).cmp(&(other.leading_form(), other.form(), other.parts()))
    }
}

impl Hash for ResolvedExpression {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.0.hash);
    }
}
