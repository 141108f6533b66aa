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

use camfort_interpreter::program::FileId;
use camfort_semantics::names::{ExpressionType, SymbolId, TypeCategory, TypeKind};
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

/// The identity of a variable or of another named entity: a hash of its name and its declaration.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Key(pub(crate) u64);

/// The symbol from which a [variable](Operator::Variable) was made. It is not part of the term's identity.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Origin {
    pub(crate) file: FileId,
    pub(crate) symbol: SymbolId,
    /// False for a component that the other version has as a variable, such as `grid%dx` for `dx`.
    pub(crate) is_whole: bool,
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

    /// A variable, a procedure, or a named constant that is not replaced by its value.
    Variable(Key),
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

    /// An intrinsic assignment. As a value, it is the whole variable or memory after the assignment.
    Assignment {
        may_allocate: bool,
    },
    /// Anything that may have side effects: a call, a defined operation, or a form for which there are no rules.
    Call(u64),

    /// Whether a DO loop goes on, given its variable, its last value and its step.
    InRange,
    /// The value of a local variable before its first assignment. The operands are its bounds.
    Undefined(u64),
    /// An unknown value, by its number.
    Symbol(usize),
    /// The value of a variable in the memory that is the operand.
    Load(Key),
    /// A local variable that a statement may change, by its number in that statement. The operand is its value.
    Place(usize),
}

/// An expression or a statement in its normal form. Cloning and comparing take constant time.
#[derive(Clone)]
pub(crate) struct Term(Rc<Node>);

struct Node {
    operator: Operator,
    operands: Vec<Term>,
    /// The intrinsic type, if it is known. A default kind is given as 4 bytes.
    type_: Option<ExpressionType>,
    origin: Option<Origin>,
    hash: u64,
    is_pure: bool,
    has_variables: bool,
    truth: Option<bool>,
}

impl Node {
    fn new(operator: Operator, operands: Vec<Term>, type_: Option<ExpressionType>) -> Node {
        // The type of any other term follows from its operands and declarations.
        let needs_type =
            matches!(operator, Operator::Integer(_) | Operator::Real(_) | Operator::Logical(_) | Operator::Convert);
        Node {
            hash: fingerprint((&operator, &operands, if needs_type { type_ } else { None })),
            is_pure: !matches!(operator, Operator::Call(_)) && operands.iter().all(Term::is_pure),
            has_variables: matches!(operator, Operator::Variable(_)) || operands.iter().any(Term::has_variables),
            truth: rules::truth(&operator, &operands),
            origin: None,
            operator,
            operands,
            type_,
        }
    }
}

impl Term {
    /// Returns the normal form of an operation on normal terms.
    pub(crate) fn new(operator: Operator, operands: Vec<Term>, type_: Option<ExpressionType>) -> Term {
        rules::rewrite(&operator, &operands, type_).unwrap_or_else(|| Term::verbatim(operator, operands, type_))
    }

    /// Returns a term that is known to be normal.
    fn verbatim(operator: Operator, operands: Vec<Term>, type_: Option<ExpressionType>) -> Term {
        Term(Rc::new(Node::new(operator, operands, type_)))
    }

    pub(crate) fn leaf(operator: Operator, type_: Option<ExpressionType>) -> Term {
        Term::verbatim(operator, Vec::new(), type_)
    }

    pub(crate) fn variable(key: Key, type_: Option<ExpressionType>, origin: Option<Origin>) -> Term {
        Term(Rc::new(Node { origin, ..Node::new(Operator::Variable(key), Vec::new(), type_) }))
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

    /// Returns the opposite of a condition.
    pub(crate) fn negated(&self) -> Term {
        rules::not(self)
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

    pub(crate) fn origin(&self) -> Option<Origin> {
        self.0.origin
    }

    pub(crate) fn fingerprint(&self) -> u64 {
        self.0.hash
    }

    /// Returns whether the term reads only the variables in it, and calls nothing.
    pub(crate) fn is_pure(&self) -> bool {
        self.0.is_pure
    }

    pub(crate) fn has_variables(&self) -> bool {
        self.0.has_variables
    }

    /// Returns the key, if the term is a whole variable.
    pub(crate) fn key(&self) -> Option<Key> {
        if let Operator::Variable(key) = *self.operator() { Some(key) } else { None }
    }

    /// Returns the object of which this term is an element or a component.
    pub(crate) fn parent(&self) -> Option<&Term> {
        matches!(self.operator(), Operator::Component(_) | Operator::Index).then(|| &self.operands()[0])
    }

    /// Returns the `a` of `a(i)%b`, and any other term unchanged.
    pub(crate) fn root(&self) -> &Term {
        self.parent().map_or(self, Term::root)
    }

    /// Returns whether the term denotes storage, and not just a value.
    pub(crate) fn is_designator(&self) -> bool {
        matches!(self.root().operator(), Operator::Variable(_) | Operator::Place(_))
    }

    /// Returns the value of a scalar condition, if its constants decide it. This is not a rewrite rule, because
    /// `.false. .and. mask` has the shape of the mask.
    pub(crate) fn truth(&self) -> Option<bool> {
        self.0.truth
    }

    /// Returns the normal form of the same operation on other operands.
    pub(crate) fn with_operands(&self, mut operands: Vec<Term>) -> Term {
        if operands.is_empty() {
            return self.clone();
        }
        // `call f(i + k)` must not become `call f(i)` if `k` turns out to be 0.
        if let Operator::Call(_) | Operator::Inquiry(..) | Operator::Assignment { may_allocate: true } = self.operator()
        {
            for (new, _) in operands.iter_mut().zip(self.operands()).filter(|(_, old)| !old.is_designator()) {
                *new = new.clone().copied();
            }
        }
        Term::new(self.operator().clone(), operands, self.type_())
    }

    /// Replaces each operand.
    pub(crate) fn map(&self, replace: impl FnMut(&Term) -> Term) -> Term {
        self.with_operands(self.operands().iter().map(replace).collect())
    }

    /// Returns whether the outermost operation may end a program: by a subscript out of bounds, an absent or
    /// unallocated variable, a division by zero, or a trapped argument outside the domain of a function.
    pub(crate) fn may_fail(&self) -> bool {
        use Operator::*;
        match self.operator() {
            Index | Component(_) | Load(_) | Inquiry(..) | Transformational(_) | Assignment { .. } => true,
            Elemental("acos" | "acosh" | "asin" | "atanh" | "exp" | "gamma" | "log" | "log10" | "sqrt", _) => true,
            Binary(BinaryOperator::Power) => !matches!(self.operands()[1].operator(), Integer(0..)),
            Binary(BinaryOperator::Divide) | Elemental("mod" | "modulo", _) => {
                !matches!(self.operands().last().map(Term::operator), Some(Integer(1..) | Real(1..)))
            }
            _ => false,
        }
    }

    /// Returns whether any operation on the variables in the term [may fail](Term::may_fail).
    pub(crate) fn has_risk(&self) -> bool {
        self.has_variables() && (self.may_fail() || self.operands().iter().any(Term::has_risk))
    }

    /// Calls `visit` with each occurrence of a variable.
    pub(crate) fn walk_variables(&self, visit: &mut impl FnMut(Key)) {
        if let Some(key) = self.key() {
            visit(key);
        }
        for operand in self.operands().iter().filter(|operand| operand.has_variables()) {
            operand.walk_variables(visit);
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
