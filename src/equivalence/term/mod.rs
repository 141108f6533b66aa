//! The normal form of expressions and statements: typed trees that are equal if they give the same bits.
//!
//! The constructors of a [`Term`] apply the rewrite `rules` wherever one could match, so every term is normal. The
//! rules keep all bits: sums of `integers` are reordered freely, but those of `reals` are never reassociated. A term
//! knows nothing of files or versions. Names have become hashes, on which the two versions agree.

mod integers;
mod reals;
mod rules;

use std::fmt;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::rc::Rc;

use camfort_semantics::names::{ExpressionType, TypeCategory, TypeKind};
use camfort_syntax::BinaryOperator;

/// The type of a comparison.
pub(crate) const LOGICAL: ExpressionType = ExpressionType { category: TypeCategory::Logical, kind: TypeKind::Bytes(4) };
/// The type of the literal `1`.
pub(crate) const INTEGER: ExpressionType = ExpressionType { category: TypeCategory::Integer, kind: TypeKind::Bytes(4) };

/// Returns a hash that is strong enough to stand for its value.
pub(crate) fn fingerprint(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// The root of a term. A `u64` is the hash of all that matters apart from the operands.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Operator {
    Integer(i64),
    /// A real constant, by the bits of an `f64`.
    Real(u64),
    Logical(bool),
    /// A value on which no rule computes: a string, a table, or a literal of an unknown kind.
    Literal(u64),
    /// A variable, a procedure, or a named constant that is not replaced by its value, by its name and its declaration.
    Variable(u64),
    /// A component of the operand.
    Component(u64),
    /// An element, a section or a substring of the first operand.
    Index,
    /// A subscript triplet. The flags say which of its three parts are the operands.
    Section([bool; 3]),
    /// The value of a variable where the variable itself could be passed, as in `call f((x))`.
    Copy,

    /// The sum of a constant and of multiples of the operands, which are integers of one kind.
    Sum {
        constant: i64,
        factors: Vec<i64>,
    },
    IsZero,
    /// An intrinsic operation.
    Binary(BinaryOperator),
    Negate,
    Not,
    /// The conversion of the operand to the type of the term.
    Convert,
    /// An elemental intrinsic function, and the keywords of its arguments.
    Elemental(&'static str, u64),
    /// An intrinsic function that does not read the value of its argument.
    Inquiry(&'static str, u64),
    /// Any other intrinsic function without side effects.
    Transformational(u64),

    /// An intrinsic assignment.
    Assignment {
        may_allocate: bool,
    },
    /// Anything that may have side effects: a call, a defined operation, or a form for which there are no rules.
    Call(u64),
}

/// An expression or a statement in its normal form. Cloning and comparing take constant time.
#[derive(Clone)]
pub(crate) struct Term(Rc<Node>);

struct Node {
    operator: Operator,
    operands: Vec<Term>,
    /// The intrinsic type, if it is known. A default kind is given as 4 bytes.
    type_: Option<ExpressionType>,
    hash: u64,
    is_pure: bool,
}

impl Term {
    /// Returns the normal form of an operation on normal terms. A binary operation needs [`Term::binary`].
    pub(crate) fn new(operator: Operator, operands: Vec<Term>, type_: Option<ExpressionType>) -> Term {
        debug_assert!(!matches!(operator, Operator::Binary(_) | Operator::Sum { .. } | Operator::IsZero));
        rules::rewrite(&operator, &operands, type_).unwrap_or_else(|| Term::verbatim(operator, operands, type_))
    }

    /// Returns a term that is known to be normal.
    fn verbatim(operator: Operator, operands: Vec<Term>, type_: Option<ExpressionType>) -> Term {
        // The type of any other term follows from its operands and declarations.
        let needs_type =
            matches!(operator, Operator::Integer(_) | Operator::Real(_) | Operator::Logical(_) | Operator::Convert);
        let hash = fingerprint((&operator, &operands, if needs_type { type_ } else { None }));
        let is_pure = !matches!(operator, Operator::Call(_)) && operands.iter().all(Term::is_pure);
        Term(Rc::new(Node { operator, operands, type_, hash, is_pure }))
    }

    pub(crate) fn leaf(operator: Operator, type_: Option<ExpressionType>) -> Term {
        Term::verbatim(operator, Vec::new(), type_)
    }

    pub(crate) fn integer(value: i64) -> Term {
        Term::leaf(Operator::Integer(value), Some(INTEGER))
    }

    pub(crate) fn logical(value: bool) -> Term {
        Term::leaf(Operator::Logical(value), Some(LOGICAL))
    }

    /// Returns an untyped term that may have side effects.
    pub(crate) fn call(identity: impl Hash, operands: Vec<Term>) -> Term {
        Term::verbatim(Operator::Call(fingerprint(identity)), operands, None)
    }

    /// Returns an intrinsic operation, or `None` if the types of the operands do not show that it is one.
    pub(crate) fn binary(operator: BinaryOperator, left: &Term, right: &Term) -> Option<Term> {
        rules::binary(operator, left, right)
    }

    /// Converts a number or a logical value as an assignment does. The kind must be known.
    pub(crate) fn converted(&self, type_: ExpressionType) -> Term {
        debug_assert!(type_.kind != TypeKind::Unknown && type_.category != TypeCategory::Character);
        Term::new(Operator::Convert, vec![self.clone()], Some(type_))
    }

    /// Returns the term as an actual argument that the callee cannot change.
    pub(crate) fn copied(self) -> Term {
        let type_ = self.type_();
        if self.is_designator() { Term::verbatim(Operator::Copy, vec![self], type_) } else { self }
    }

    pub(crate) fn operator(&self) -> &Operator {
        &self.0.operator
    }

    pub(crate) fn operands(&self) -> &[Term] {
        &self.0.operands
    }

    pub(crate) fn type_(&self) -> Option<ExpressionType> {
        self.0.type_
    }

    pub(crate) fn category(&self) -> Option<TypeCategory> {
        self.type_().map(|type_| type_.category)
    }

    /// Returns the type, if it alone says how a value is stored. That of a string lacks the length.
    pub(crate) fn complete_type(&self) -> Option<ExpressionType> {
        self.type_().filter(|type_| type_.kind != TypeKind::Unknown && type_.category != TypeCategory::Character)
    }

    pub(crate) fn fingerprint(&self) -> u64 {
        self.0.hash
    }

    /// Returns whether the term reads only the variables in it, and calls nothing.
    pub(crate) fn is_pure(&self) -> bool {
        self.0.is_pure
    }

    /// Returns whether the term denotes storage, as `a(i)%b` does, and not just a value.
    fn is_designator(&self) -> bool {
        match self.operator() {
            Operator::Component(_) | Operator::Index => self.operands()[0].is_designator(),
            operator => matches!(operator, Operator::Variable(_)),
        }
    }
}

impl PartialEq for Term {
    fn eq(&self, other: &Term) -> bool {
        self.0.hash == other.0.hash
    }
}

impl Eq for Term {}

impl Hash for Term {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.0.hash);
    }
}

/// Prints the fingerprint. Terms share their parts, so the whole tree could be exponentially long.
impl fmt::Debug for Term {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "#{:x}", self.0.hash)
    }
}
