//! The atoms of sums, as trees that depend on no file: `n`, `grid%nx`, `n/2` or `min(i+1,n)`.
//!
//! The parts of an atom are atoms too. They stay in their written order, because messages and fixes show them. Two
//! versions of a program share no symbols, so atoms are compared and sorted by their text.

mod from_text;
mod from_tree;

use std::cmp::Ordering;
use std::fmt::{Debug, Display, Formatter};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use camfort_semantics::sums::{Arithmetic, Operation};

pub(crate) use self::from_tree::text_of;

/// An expression that a sum treats as one variable.
#[derive(Clone)]
pub(crate) struct Atom(Arc<Node>);

struct Node {
    kind: AtomKind,
    parts: Box<[Atom]>,
    /// The text without blanks.
    text: Box<str>,
}

/// The outermost form of an atom.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum AtomKind {
    Name,
    Integer(i64),
    Real(f64),
    /// The index of the written element in one dimension.
    Origin,
    /// The variable of the loop with this number in its unit.
    Counter(usize),
    /// A missing operand, as before the operator of `-n` and `:n`.
    Omitted,
    /// A text with no structure that matters, such as a character constant.
    Opaque,
    /// A component of the only part. The name starts with `%`.
    Component(Arc<str>),
    /// An array or a function, followed by its arguments: `a(i,j)`.
    Reference,
    Parentheses,
    /// Many indices at once: `[1:n]`.
    List,
    /// One of several values: `{i-1|n}`.
    Choice,
    /// Operators of one precedence, each between two parts.
    Operation(Precedence, Arc<[Box<str>]>),
}

/// How tightly an operator binds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Precedence {
    /// All that is not arithmetic, including the `:` of a section and the `=` after a keyword.
    Lowest,
    Sum,
    Product,
    Power,
}

impl Atom {
    fn leaf(kind: AtomKind, text: impl Into<Box<str>>) -> Self {
        Atom(Arc::new(Node { kind, parts: Box::default(), text: text.into() }))
    }

    /// Creates an atom of a kind that has parts.
    pub(crate) fn compound(kind: AtomKind, parts: Vec<Atom>) -> Self {
        let texts = Vec::from_iter(parts.iter().map(Atom::text));
        let text = match &kind {
            AtomKind::Component(name) => format!("{}{name}", texts[0]),
            AtomKind::Reference => format!("{}({})", texts[0], texts[1..].join(",")),
            AtomKind::Parentheses => format!("({})", texts.join(",")),
            AtomKind::List => format!("[{}]", texts.join(",")),
            AtomKind::Choice => format!("{{{}}}", texts.join("|")),
            AtomKind::Operation(_, operators) => {
                let rest = operators.iter().zip(&texts[1..]);
                rest.fold(texts[0].to_owned(), |text, (operator, operand)| text + operator + operand)
            }
            leaf => unreachable!("{leaf:?} has no parts"),
        };
        Atom(Arc::new(Node { kind, parts: parts.into(), text: text.into() }))
    }

    pub(crate) fn name(name: &str) -> Self {
        Atom::leaf(AtomKind::Name, name)
    }

    pub(crate) fn opaque(text: &str) -> Self {
        Atom::leaf(AtomKind::Opaque, text)
    }

    pub(crate) fn omitted() -> Self {
        Atom::leaf(AtomKind::Omitted, "")
    }

    pub(crate) fn number(value: u64) -> Self {
        Atom::leaf(value.try_into().map_or(AtomKind::Opaque, AtomKind::Integer), value.to_string())
    }

    /// Returns the origin of a dimension, counted from 0. The `$` keeps its text apart from all names.
    pub(crate) fn origin(dimension: usize) -> Self {
        Atom::leaf(AtomKind::Origin, format!("$o{dimension}"))
    }

    pub(crate) fn counter(counter: usize) -> Self {
        Atom::leaf(AtomKind::Counter(counter), format!("$c{counter}"))
    }

    pub(crate) fn call(function: &str, arguments: impl IntoIterator<Item = Atom>) -> Self {
        Atom::name(function).with_arguments(arguments)
    }

    fn with_arguments(self, arguments: impl IntoIterator<Item = Atom>) -> Self {
        Atom::compound(AtomKind::Reference, [self].into_iter().chain(arguments).collect())
    }

    fn with_component(self, name: &str) -> Self {
        Atom::compound(AtomKind::Component(format!("%{name}").into()), vec![self])
    }

    pub(crate) fn in_parentheses(self) -> Self {
        Atom::compound(AtomKind::Parentheses, vec![self])
    }

    /// Appends any number of operators of one precedence, each with its right operand.
    pub(crate) fn followed_by(self, precedence: Precedence, rest: Vec<(&str, Atom)>) -> Self {
        if rest.is_empty() {
            return self;
        }
        let operators = rest.iter().map(|&(operator, _)| operator.into()).collect();
        let parts = [self].into_iter().chain(rest.into_iter().map(|(_, operand)| operand));
        Atom::compound(AtomKind::Operation(precedence, operators), parts.collect())
    }

    /// Returns `lower:upper:stride`.
    pub(crate) fn section([lower, upper, stride]: [Option<Atom>; 3]) -> Self {
        let [lower, upper] = [lower, upper].map(|bound| bound.unwrap_or_else(Atom::omitted));
        lower.followed_by(Precedence::Lowest, [upper].into_iter().chain(stride).map(|part| (":", part)).collect())
    }

    /// Returns the argument `keyword=self`.
    pub(crate) fn with_keyword(self, keyword: &str) -> Self {
        Atom::name(keyword).followed_by(Precedence::Lowest, vec![("=", self)])
    }

    pub(crate) fn kind(&self) -> &AtomKind {
        &self.0.kind
    }

    pub(crate) fn parts(&self) -> &[Atom] {
        &self.0.parts
    }

    pub(crate) fn text(&self) -> &str {
        &self.0.text
    }

    pub(crate) fn as_integer(&self) -> Option<i64> {
        if let AtomKind::Integer(value) = *self.kind() { Some(value) } else { None }
    }

    pub(crate) fn as_counter(&self) -> Option<usize> {
        if let AtomKind::Counter(counter) = *self.kind() { Some(counter) } else { None }
    }

    /// Returns whether the atom is a name with any number of components: `grid%nx`.
    pub(crate) fn is_variable(&self) -> bool {
        match self.kind() {
            AtomKind::Component(_) => self.parts()[0].is_variable(),
            kind => *kind == AtomKind::Name,
        }
    }

    /// Returns the name with which the atom starts: `grid` for `grid%halo(1)/2`.
    pub(crate) fn leading_name(&self) -> Option<&str> {
        match self.kind() {
            AtomKind::Name => Some(self.text()),
            AtomKind::Component(_) | AtomKind::Reference | AtomKind::Operation(..) => self.parts()[0].leading_name(),
            _ => None,
        }
    }

    /// Returns the atom and its parts at all depths.
    pub(crate) fn descendants(&self) -> impl Iterator<Item = &Atom> {
        let mut pending = Vec::new();
        std::iter::successors(Some(self), move |&atom| {
            pending.extend(atom.parts().iter().rev());
            pending.pop()
        })
    }

    /// Returns whether the atom, or a part at any depth, has a certain kind.
    pub(crate) fn contains(&self, is_wanted: impl Fn(&AtomKind) -> bool) -> bool {
        self.descendants().map(Atom::kind).any(is_wanted)
    }

    pub(crate) fn counters(&self) -> impl Iterator<Item = usize> {
        self.descendants().filter_map(Atom::as_counter)
    }

    /// Appends the names from left to right: `grid%nx` for itself, but `tile`, `k` and `%nx` for `tile(k)%nx`.
    pub(super) fn add_names<'a>(&'a self, names: &mut Vec<&'a str>) {
        if self.is_variable() {
            return names.push(self.text());
        }
        self.parts().iter().for_each(|part| part.add_names(names));
        if let AtomKind::Component(name) = self.kind() {
            names.push(name);
        }
    }

    /// Applies a function to each direct part.
    pub(crate) fn map_parts(&self, change: impl Fn(&Atom) -> Atom) -> Atom {
        let parts = Vec::from_iter(self.parts().iter().map(change));
        if parts == self.parts() { self.clone() } else { Atom::compound(self.kind().clone(), parts) }
    }

    /// Replaces the outermost atoms for which there is a `replacement`.
    pub(crate) fn replaced(&self, replacement: &dyn Fn(&Atom) -> Option<Atom>) -> Atom {
        replacement(self).unwrap_or_else(|| self.map_parts(|part| part.replaced(replacement)))
    }
}

impl AtomKind {
    pub(crate) fn has_parentheses(&self) -> bool {
        matches!(self, AtomKind::Reference | AtomKind::Parentheses)
    }

    /// Returns whether this is a product, a quotient or a power.
    pub(crate) fn is_multiplicative(&self) -> bool {
        matches!(self, AtomKind::Operation(Precedence::Product | Precedence::Power, _))
    }

    pub(crate) fn has_operator(&self, wanted: &str) -> bool {
        matches!(self, AtomKind::Operation(_, operators) if operators.iter().any(|operator| **operator == *wanted))
    }
}

impl Arithmetic for Atom {
    fn operation(&self) -> Operation<'_, Self> {
        match (self.kind(), self.parts()) {
            (AtomKind::Parentheses, [operand]) => Operation::sum([(operand, 1)]),
            (AtomKind::Operation(Precedence::Sum, operators), terms) => {
                let signs = operators.iter().map(|operator| if &**operator == "-" { -1 } else { 1 });
                let terms = terms.iter().zip([1].into_iter().chain(signs));
                Operation::sum(terms.filter(|(term, _)| *term.kind() != AtomKind::Omitted))
            }
            (kind @ AtomKind::Operation(Precedence::Product, _), factors) if !kind.has_operator("/") => {
                Operation::product(factors)
            }
            _ => Operation::Operand,
        }
    }
}

impl PartialEq for Atom {
    fn eq(&self, other: &Atom) -> bool {
        self.text() == other.text()
    }
}

impl Eq for Atom {}

impl PartialOrd for Atom {
    fn partial_cmp(&self, other: &Atom) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Atom {
    fn cmp(&self, other: &Atom) -> Ordering {
        self.text().cmp(other.text())
    }
}

impl Hash for Atom {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.text().hash(state);
    }
}

impl Display for Atom {
    fn fmt(&self, f: &mut Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.text())
    }
}

impl Debug for Atom {
    fn fmt(&self, f: &mut Formatter<'_>) -> std::fmt::Result {
        Debug::fmt(self.text(), f)
    }
}
