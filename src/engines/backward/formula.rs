//! Fortran expressions over the values that variables have at one point of a program.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use rustc_hash::FxHasher;

use super::relation::SignedRelation;

/// An expression that is cheap to copy. The functions of [`super::build`] construct and simplify it.
#[derive(Clone)]
pub struct Formula(Arc<FormulaNode>);

/// A node with its cached properties.
struct FormulaNode {
    kind: Kind,
    hash: u64,
    size: u32,
    /// One bit for each root and each variable of a quantifier that occurs, by its hash.
    roots: u64,
    /// One bit for each expression that a condition in it compares, or that is a condition by itself, by its hash.
    subjects: u64,
    /// The kinds of nodes that occur in it.
    holds: Holds,
    /// The largest number of a quantifier in it.
    quantifier: u32,
    type_: Type,
    rank: u8,
}

/// The kinds of nodes that occur in an expression.
#[derive(Clone, Copy, Default)]
struct Holds {
    /// An unknown value.
    unknown: bool,
    /// The code of a character.
    code: bool,
    /// A variable that other units can see.
    shared: bool,
    /// An inquiry about something allocatable.
    allocation: bool,
}

/// The forms of an expression.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Kind {
    /// An integer.
    Integer(i64),
    /// A real number.
    Real(Real),
    /// A truth value.
    Logical(bool),
    /// A string, without trailing blanks.
    Text(Arc<str>),
    /// The value of a variable.
    Value(Arc<FormulaVariable>),
    /// The value that an input statement assigned to a variable.
    Input(Arc<NamelistInput>),
    /// An unknown value.
    Unknown(Arc<Unknown>),
    /// The variable of the enclosing quantifier with this number.
    Bound(u32),
    /// A component of an object.
    Component(Formula, Arc<ComponentReference>),
    /// An element or section of an array.
    Element(Formula, Vec<FormulaSubscript>),
    /// A substring. An absent bound defaults to that of the string.
    Substring(Formula, Option<Formula>, Option<Formula>),
    /// An array constructor.
    Array(Vec<Formula>),
    /// An arithmetic operation, or a concatenation.
    Arithmetic(FormulaOperator, Formula, Formula),
    /// `-x`
    Negative(Formula),
    /// A reference to an intrinsic function, its arguments in the order of the standard.
    Call(Arc<str>, Vec<Formula>),
    /// A comparison.
    Compare(SignedRelation, Formula, Formula),
    /// The negation of a logical value that has no simpler form.
    Not(Formula),
    /// All of these hold; at least two.
    All(Vec<Formula>),
    /// At least one of these holds; at least two.
    Any(Vec<Formula>),
    /// Both have the same truth value.
    Equivalent(Formula, Formula),
    /// Something holds for all values of a counter.
    ForAll(Arc<QuantifiedRange>, Formula),
}

/// The range of a quantifier.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct QuantifiedRange {
    /// The number by which the body names it: larger than those of the quantifiers in the body.
    pub number: u32,
    /// The name of the variable that counts.
    pub name: Arc<str>,
    /// The first value.
    pub first: Formula,
    /// The last value.
    pub last: Formula,
    /// The step.
    pub step: Formula,
}

/// A variable.
#[derive(Clone, Debug)]
pub struct FormulaVariable {
    /// Its identity.
    pub root: VariableRoot,
    /// Its name, lower case.
    pub name: Arc<str>,
    /// Its type.
    pub type_: Type,
    /// Its rank.
    pub rank: u8,
    /// Whether it is an optional dummy argument.
    pub is_optional: bool,
    /// Whether it is ALLOCATABLE.
    pub is_allocatable: bool,
    /// Whether it is a named constant whose value is not known.
    pub is_constant: bool,
}

/// The identity of a variable.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum VariableRoot {
    /// The dummy argument at this position, from 0.
    Dummy(u32),
    /// A variable of a module or COMMON block, by a name for the whole program.
    Global(Arc<str>),
    /// A variable of the unit that hosts an internal procedure: the unit, and the name.
    Host(Arc<str>, Arc<str>),
    /// A variable of the unit itself, by its symbol.
    Local(u32),
}

impl VariableRoot {
    /// Returns whether the variable belongs to a module, a COMMON block or a host, so that other units can name it.
    pub fn is_shared(&self) -> bool {
        matches!(self, VariableRoot::Global(_) | VariableRoot::Host(..))
    }
}

/// A component.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ComponentReference {
    /// Its name, lower case.
    pub name: Arc<str>,
    /// Its type.
    pub type_: Type,
    /// Its own rank.
    pub rank: u8,
    /// Whether it is ALLOCATABLE.
    pub is_allocatable: bool,
}

/// A position in a source file.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct SourceLocation {
    /// The file.
    pub file: Arc<std::path::Path>,
    /// The line, from 1.
    pub line: u32,
    /// The column, from 1.
    pub column: u32,
}

/// The hash omits the file, which is slow to hash and would make answers depend on paths.
impl Hash for SourceLocation {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.line, self.column).hash(state);
    }
}

/// The value that a namelist assigned to a variable. Each execution of the statement has its own symbol.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct NamelistInput {
    /// The statement.
    pub place: SourceLocation,
    /// The variable.
    pub variable: Formula,
    /// The namelist group.
    pub group: Arc<str>,
    /// The previous value of the variable, which the data may leave unchanged.
    pub before: Formula,
}

/// An unknown value.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Unknown {
    /// An id that differs between values that may differ.
    pub number: u32,
    /// Its name in messages.
    pub shown: Arc<str>,
    /// The statement that made it unknown.
    pub place: SourceLocation,
    /// Its type.
    pub type_: Type,
    /// Its rank.
    pub rank: u8,
}

/// Types, as far as expressions depend on them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Type {
    /// INTEGER of a kind.
    Integer(u8),
    /// REAL of a kind.
    Real(u8),
    /// LOGICAL.
    Logical,
    /// CHARACTER, of a length if that is constant.
    Character(Option<u32>),
    /// Any other, or not known.
    Other,
}

/// A real number of a kind, by its bits as a number of 64 bits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Real {
    bits: u64,
    /// The kind: 4 or 8.
    pub kind: u8,
}

impl Real {
    /// Returns the number, rounded to the kind.
    pub fn new(value: f64, kind: u8) -> Self {
        let value = if kind == 4 { f64::from(value as f32) } else { value };
        // Adding 0 turns negative zero into positive zero.
        Real { bits: (value + 0.0).to_bits(), kind }
    }

    /// Returns the number.
    pub fn value(self) -> f64 {
        f64::from_bits(self.bits)
    }
}

/// A subscript.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum FormulaSubscript {
    /// An index, or a vector of them.
    Index(Formula),
    /// A triplet, with `None` for each omitted part.
    Section(Option<Formula>, Option<Formula>, Option<Formula>),
}

/// The arithmetic and string operators.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[allow(missing_docs, reason = "each is named after its operator")]
pub enum FormulaOperator {
    Add,
    Subtract,
    Multiply,
    Divide,
    Power,
    Concatenate,
}

impl PartialEq for FormulaVariable {
    fn eq(&self, other: &Self) -> bool {
        self.root == other.root
    }
}

impl Eq for FormulaVariable {}

impl PartialOrd for FormulaVariable {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for FormulaVariable {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.root.cmp(&other.root)
    }
}

impl Hash for FormulaVariable {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.root.hash(state);
    }
}

impl Formula {
    /// Creates a formula without simplifying it.
    pub fn new(kind: Kind) -> Self {
        let mut hasher = FxHasher::default();
        kind.hash(&mut hasher);
        let hash = hasher.finish();
        let (mut size, mut roots, mut subjects) = (1_u32, 0, 0);
        let mut quantifier = 0;
        let mut holds = Holds { allocation: kind.allocation().is_some(), ..Holds::default() };
        kind.each_part(&mut |part| {
            size = size.saturating_add(part.0.size);
            quantifier = quantifier.max(part.0.quantifier);
            roots |= part.0.roots;
            subjects |= part.0.subjects;
            holds.unknown |= part.0.holds.unknown;
            holds.allocation |= part.0.holds.allocation;
            holds.code |= part.0.holds.code;
            holds.shared |= part.0.holds.shared;
        });
        match &kind {
            Kind::Value(variable) => {
                roots |= root_bit(&variable.root);
                holds.shared = variable.root.is_shared();
            }
            Kind::Input(input) => {
                roots |= input.before.0.roots;
                holds.shared = input.before.0.holds.shared;
            }
            Kind::Bound(_) => roots = bit(hash),
            Kind::ForAll(counter, _) => quantifier = quantifier.max(counter.number),
            Kind::Unknown(_) => holds.unknown = true,
            Kind::Call(name, _) => holds.code |= matches!(&**name, "ichar" | "iachar"),
            _ => {}
        }
        match &kind {
            Kind::All(_) | Kind::Any(_) | Kind::Not(_) | Kind::Equivalent(..) => {}
            Kind::Call(name, _) if matches!(&**name, "all" | "any") => {}
            Kind::Logical(_) => subjects = 0,
            Kind::Compare(_, left, _) => subjects = bit(left.0.hash),
            _ => subjects = bit(hash),
        }
        let (type_, rank) = super::typing::type_and_rank(&kind);
        Formula(Arc::new(FormulaNode { hash, size, roots, subjects, holds, quantifier, type_, rank, kind }))
    }

    /// Its form.
    pub fn kind(&self) -> &Kind {
        &self.0.kind
    }

    /// Returns the number of nodes, counting a shared node once for each occurrence.
    pub fn size(&self) -> u32 {
        self.0.size
    }

    /// Its type.
    pub fn type_(&self) -> Type {
        self.0.type_
    }

    /// Its rank.
    pub fn rank(&self) -> u8 {
        self.0.rank
    }

    /// Returns whether a variable may occur in it. `false` is certain.
    pub fn may_mention(&self, root: &VariableRoot) -> bool {
        self.0.roots & root_bit(root) != 0
    }

    /// Returns whether any of the roots, given as a bit mask, may occur in it. `false` is certain.
    pub fn may_mention_any(&self, roots: u64) -> bool {
        self.0.roots & roots != 0
    }

    /// Returns whether one condition may decide another. `false` means that they have nothing in common.
    pub fn may_concern(&self, other: &Formula) -> bool {
        self.0.subjects & other.0.subjects != 0
    }

    /// Returns whether no two parts have a subject in common.
    pub fn are_unrelated(parts: &[Formula]) -> bool {
        let mut met = 0;
        parts.iter().all(|part| {
            let is_new = met & part.0.subjects == 0;
            met |= part.0.subjects;
            is_new
        })
    }

    /// Whether a value in it is not known.
    pub fn has_unknown(&self) -> bool {
        self.0.holds.unknown
    }

    /// Whether it inquires about something allocatable.
    pub fn has_allocation(&self) -> bool {
        self.0.holds.allocation
    }

    /// Returns whether it uses the code of a character.
    pub fn has_code(&self) -> bool {
        self.0.holds.code
    }

    /// Whether a variable occurs in it that other units can see.
    pub fn has_shared(&self) -> bool {
        self.0.holds.shared
    }

    /// Whether a variable occurs in it.
    pub fn mentions(&self, root: &VariableRoot) -> bool {
        self.may_mention(root)
            && self.any_node(&mut |node| matches!(node.kind(), Kind::Value(variable) if variable.root == *root))
    }

    /// Returns whether another expression may be a part of it. `false` is certain.
    pub fn may_contain(&self, part: &Formula) -> bool {
        part.0.roots & !self.0.roots == 0
    }

    /// Whether another expression is a part of it, or itself.
    pub fn contains(&self, part: &Formula) -> bool {
        let mut found = self == part;
        if self.may_contain(part) {
            self.kind().each_part(&mut |inner| found = found || inner.contains(part));
        }
        found
    }

    /// Returns the largest number of a quantifier in it, 0 if there is none.
    pub fn deepest_quantifier(&self) -> u32 {
        self.0.quantifier
    }

    /// Whether something holds of a node of it.
    pub fn any_node(&self, test: &mut dyn FnMut(&Formula) -> bool) -> bool {
        if test(self) {
            return true;
        }
        let mut found = false;
        self.kind().each_part(&mut |part| found = found || part.any_node(test));
        found
    }

    /// Returns the first unknown value in it.
    pub fn unknown(&self) -> Option<Arc<Unknown>> {
        if !self.0.holds.unknown {
            return None;
        }
        let mut found = None;
        self.any_node(&mut |node| {
            if let Kind::Unknown(unknown) = node.kind() {
                found = Some(unknown.clone());
            }
            found.is_some()
        });
        found
    }

    /// Whether it is this truth value.
    pub fn is_logical(&self, value: bool) -> bool {
        matches!(self.kind(), Kind::Logical(known) if *known == value)
    }

    /// Returns the value if the formula is an integer constant.
    pub fn as_integer(&self) -> Option<i64> {
        if let Kind::Integer(value) = self.kind() { Some(*value) } else { None }
    }

    /// Whether both are one node.
    pub fn is_same(&self, other: &Formula) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }

    /// Returns the parts of a conjunction, or else the formula itself.
    pub fn conjuncts(&self) -> &[Formula] {
        if let Kind::All(parts) = self.kind() { parts } else { std::slice::from_ref(self) }
    }

    /// Returns the parts of a disjunction, or else the formula itself.
    pub fn disjuncts(&self) -> &[Formula] {
        if let Kind::Any(parts) = self.kind() { parts } else { std::slice::from_ref(self) }
    }
}

/// Returns whether a function inquires about a variable without reading its value.
pub fn is_inquiry(name: &str) -> bool {
    matches!(name, "size" | "shape" | "lbound" | "ubound" | "len" | "present" | "allocated" | "associated" | "kind")
}

pub fn root_bit(root: &VariableRoot) -> u64 {
    let mut hasher = FxHasher::default();
    root.hash(&mut hasher);
    bit(hasher.finish())
}

/// Maps a hash to one of 64 bits.
fn bit(hash: u64) -> u64 {
    1 << (hash >> 58)
}

impl Kind {
    /// Returns the allocatable variable or component on whose allocation an inquiry depends.
    pub fn allocation(&self) -> Option<&Formula> {
        let Kind::Call(name, arguments) = self else { return None };
        let mut object = arguments.first().filter(|_| is_inquiry(name) && !matches!(&**name, "present" | "kind"))?;
        loop {
            match object.kind() {
                Kind::Value(variable) => return variable.is_allocatable.then_some(object),
                Kind::Component(_, member) if member.is_allocatable => return Some(object),
                Kind::Component(of, _) | Kind::Element(of, _) | Kind::Substring(of, ..) => object = of,
                _ => return None,
            }
        }
    }

    /// Visits its direct children.
    pub fn each_part(&self, visit: &mut impl FnMut(&Formula)) {
        match self {
            Kind::Integer(_)
            | Kind::Real(_)
            | Kind::Logical(_)
            | Kind::Text(_)
            | Kind::Value(_)
            | Kind::Input(_)
            | Kind::Unknown(_)
            | Kind::Bound(_) => {}
            Kind::Component(object, _) => visit(object),
            Kind::Element(array, subscripts) => {
                visit(array);
                subscripts.iter().for_each(|subscript| subscript.each_part(visit));
            }
            Kind::Substring(text, first, last) => {
                visit(text);
                first.iter().chain(last).for_each(visit);
            }
            Kind::Array(parts) | Kind::Call(_, parts) | Kind::All(parts) | Kind::Any(parts) => {
                parts.iter().for_each(visit);
            }
            Kind::Arithmetic(_, left, right) | Kind::Compare(_, left, right) | Kind::Equivalent(left, right) => {
                visit(left);
                visit(right);
            }
            Kind::Negative(operand) | Kind::Not(operand) => visit(operand),
            Kind::ForAll(counter, body) => {
                visit(&counter.first);
                visit(&counter.last);
                visit(&counter.step);
                visit(body);
            }
        }
    }
}

impl FormulaSubscript {
    /// Visits its direct children.
    pub fn each_part(&self, visit: &mut impl FnMut(&Formula)) {
        match self {
            FormulaSubscript::Index(index) => visit(index),
            FormulaSubscript::Section(first, last, step) => first.iter().chain(last).chain(step).for_each(visit),
        }
    }
}

impl PartialEq for Formula {
    fn eq(&self, other: &Self) -> bool {
        self.is_same(other) || (self.0.hash == other.0.hash && self.0.kind == other.0.kind)
    }
}

impl Eq for Formula {}

impl PartialOrd for Formula {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Formula {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        if self.is_same(other) { std::cmp::Ordering::Equal } else { self.0.kind.cmp(&other.0.kind) }
    }
}

impl Hash for Formula {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.0.hash);
    }
}

impl fmt::Debug for Formula {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&super::text::text(self))
    }
}
