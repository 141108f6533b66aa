//! The data that guard records about a program: every array, and every statement that uses an array.
//!
//! The main type is [`Snapshot`]. Its source locations are ignored when testing for equality. Subscripts are sums of
//! resolved expressions (`affine`), and the reads and ranges of assignments are `footprints`.

pub(crate) mod affine;
pub(crate) mod designators;
pub(crate) mod footprints;
pub(crate) mod nonlinear;
pub(crate) mod outline;
pub(crate) mod written;

use std::borrow::Borrow;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::Hash;
use std::path::PathBuf;
use std::sync::Arc;

use camfort_diagnostics::Location;
use camfort_semantics::code::{Code, Fortran};
use camfort_semantics::identity::{EntityId, UnitPath};
use camfort_source::LineColumn;
use camfort_syntax::UnitKind;
use rustc_hash::FxHashSet;
use thin_vec::ThinVec;

use self::affine::{Atom, SymbolicSubscript, SymbolicSum, is_inquiry, names_in_list};
use self::footprints::{CounterTerm, UnitFootprints};
use self::outline::UnitOutline;
use self::written::{UnexpandedSource, WrittenBounds};
use crate::snapshot::designators::PartName;

/// The recorded form of a program.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Snapshot {
    /// The program units, sorted by name, kind and file.
    pub units: Vec<UnitSnapshot>,
    /// The outlines of the units, sorted by file.
    pub outlines: Vec<UnitOutline>,
    pub source: UnexpandedSource,
}

impl Snapshot {
    pub(crate) fn modules(&self) -> impl Iterator<Item = &UnitSnapshot> + Clone {
        self.units.iter().filter(|unit| unit.kind == UnitKind::Module)
    }
}

/// A program unit, subprogram or interface body.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct UnitSnapshot {
    pub path: UnitPath,
    /// The kind of unit, which distinguishes a procedure from its interface body.
    pub kind: UnitKind,
    /// The path of the file, relative to the root of the comparison and with slashes.
    pub file: String,
    /// The dummy arguments in order.
    pub dummies: Vec<String>,
    /// The arrays that the unit declares, in source order.
    pub arrays: Vec<ArrayDeclaration>,
    /// The statements that use an array or open a loop, in source order. If the old and new versions of a unit are
    /// identical, they share this list, and the list holds the locations in the new version.
    pub statements: Arc<Vec<StatementSnapshot>>,
    /// The places that may depend on an array, but hold no use that can be compared.
    pub mentions: Vec<Mention>,
    /// The definitions of the values that a subscript may depend on.
    pub definitions: Vec<IntegerDefinition>,
    /// The values of the integer constants that the bounds, sections, arguments and definitions name.
    pub constants: BTreeMap<String, i64>,
    /// The other names in these places that are known to be variables, without their components.
    pub variables: BTreeSet<String>,
    /// The number of unparsed statements.
    pub not_understood: usize,
    /// The reads and ranges of the statements. They are recorded only if the file differs from its other version.
    pub footprints: Option<Box<UnitFootprints>>,
    /// The dummy arguments that give the unit its bounds.
    pub bound_dummies: Vec<String>,
}

impl UnitSnapshot {
    /// Returns the array uses of all statements, in source order.
    pub(crate) fn uses(&self) -> impl Iterator<Item = &ArrayUse> {
        self.statements.iter().flat_map(|statement| &statement.uses)
    }

    /// Returns the name of the dummy argument at a position.
    pub(crate) fn dummy_at(&self, position: &ArgumentPosition) -> Option<&String> {
        match position {
            ArgumentPosition::Index(index) => self.dummies.get(*index),
            ArgumentPosition::Keyword(keyword) => self.dummies.iter().find(|dummy| dummy.as_str() == &**keyword),
        }
    }

    /// Returns whether a name is that of a dummy argument.
    pub(crate) fn has_dummy(&self, name: &str) -> bool {
        self.dummies.iter().any(|dummy| dummy == name)
    }

    /// Returns the first declaration of an array in the unit.
    pub(crate) fn declaration(&self, array: &EntityId) -> Option<&ArrayDeclaration> {
        self.arrays.iter().find(|declaration| declaration.array == *array)
    }

    /// Returns whether the unit declares an array.
    pub(crate) fn declares(&self, array: &EntityId) -> bool {
        self.declaration(array).is_some()
    }

    /// Returns the names of the procedures that get arguments which cannot be compared.
    pub(crate) fn indirect_callees(&self) -> impl Iterator<Item = &str> {
        let procedures = self.mentions.iter().filter(|mention| mention.kind == MentionKind::Procedure);
        procedures.filter_map(|mention| mention.name.borrowed().plain())
    }

    /// Returns whether a statement of the unit gives a value to one of its integer variables or constants.
    pub(crate) fn defines(&self, name: &str) -> bool {
        self.definitions.iter().any(|definition| matches!(&definition.target, Target::Local(local) if **local == *name))
    }

    /// Returns whether a name is that of a dummy argument, or of an integer that the unit defines.
    pub(crate) fn has_local(&self, name: &str) -> bool {
        self.has_dummy(name) || self.defines(name)
    }

    /// Returns whether a condition of the unit restricts an integer variable.
    pub(crate) fn tests(&self, name: &str) -> bool {
        self.definitions
            .iter()
            .any(|definition| matches!(&definition.target, Target::Tested(tested) if **tested == *name))
    }

    /// Returns the terms outside subscripts that have a loop variable.
    pub(crate) fn counter_terms(&self) -> &[CounterTerm] {
        self.footprints.as_ref().map_or(&[], |footprints| &footprints.counter_terms)
    }

    /// Returns whether the unit holds nothing that a comparison needs.
    pub(crate) fn is_empty(&self) -> bool {
        self.arrays.is_empty()
            && self.statements.is_empty()
            && self.dummies.is_empty()
            && self.mentions.is_empty()
            && self.definitions.is_empty()
            && self.not_understood == 0
    }
}

/// A source location that shares its path with the other locations in its file.
#[derive(Clone, Debug)]
pub(crate) struct Provenance {
    pub(crate) path: Arc<PathBuf>,
    pub(crate) start: LineColumn,
    pub(crate) end: LineColumn,
}

impl PartialEq for Provenance {
    /// Always returns true, so that locations do not affect the comparison of snapshots.
    fn eq(&self, _: &Provenance) -> bool {
        true
    }
}

impl Provenance {
    /// Returns the location in the form that findings use.
    pub(crate) fn location(&self) -> Location {
        Location { path: PathBuf::clone(&self.path), start: self.start, end: self.end }
    }
}

/// The declaration of an array.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ArrayDeclaration {
    pub array: EntityId,
    /// The element type, such as `real(8)`.
    pub type_: Arc<Code>,
    pub kind: DeclarationKind,
    /// The bounds as written, one entry per dimension.
    pub bounds: Arc<[SymbolicSubscript]>,
    /// The values of the bounds, if they are all constant and some are named.
    pub constant_bounds: Option<Arc<[SymbolicSubscript]>>,
    pub written_bounds: WrittenBounds,
    pub is_optional: bool,
    pub is_target: bool,
    /// Whether the statement that gives the bounds has the CONTIGUOUS attribute.
    pub is_contiguous: bool,
    pub provenance: Provenance,
}

impl ArrayDeclaration {
    /// Returns whether the array is allocatable or a pointer, so that its bounds are passed with it.
    pub(crate) fn has_deferred_shape(&self) -> bool {
        self.bounds.iter().all(|bound| *bound == SymbolicSubscript::WHOLE) && self.kind != DeclarationKind::AssumedShape
    }
}

/// The ways in which a declaration gives an array its shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DeclarationKind {
    ExplicitShape,
    AssumedShape,
    AssumedSize,
    AssumedRank,
    ImpliedShape,
    Allocatable,
    Pointer,
    /// The bounds are `(:)`, and no attribute is known. This includes all allocatable and pointer components.
    DeferredShape,
}

impl DeclarationKind {
    /// Returns the name of the kind in messages and in JSON output.
    pub(crate) fn name(self) -> &'static str {
        match self {
            DeclarationKind::ExplicitShape => "explicit shape",
            DeclarationKind::AssumedShape => "assumed shape",
            DeclarationKind::AssumedSize => "assumed size",
            DeclarationKind::AssumedRank => "assumed rank",
            DeclarationKind::ImpliedShape => "implied shape",
            DeclarationKind::Allocatable => "allocatable",
            DeclarationKind::Pointer => "pointer",
            DeclarationKind::DeferredShape => "deferred shape",
        }
    }
}

/// A statement that uses arrays or opens a loop.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct StatementSnapshot {
    /// A short description of the statement: `b=`, `call step`, `do`.
    pub head: Arc<str>,
    /// A hash of the statement's text, excluding array subscripts and loop bounds.
    pub hash: u64,
    /// A hash of the directives that select the innermost preprocessor branch around the statement, or 0.
    pub branch: u64,
    /// The blocks of the IF and SELECT constructs around the statement, if it uses a whole array or a section.
    pub blocks: Blocks,
    /// The number of enclosing loops.
    pub depth: u32,
    /// The loops that the statement opens. For a one-line FORALL or an I/O list, they enclose the statement itself.
    pub loops: ThinVec<LoopBounds>,
    /// The array uses in the statement, from left to right.
    pub uses: ThinVec<ArrayUse>,
    pub provenance: Provenance,
}

impl StatementSnapshot {
    /// Returns whether this is a DO or FORALL statement that opens a counted loop.
    pub(crate) fn is_loop_header(&self) -> bool {
        !self.loops.is_empty() && (&*self.head == "do" || self.head.contains("forall "))
    }

    pub(crate) fn is_pointer_assignment(&self) -> bool {
        self.head.ends_with("=>")
    }
}

/// The conditional blocks around a statement, outermost first.
#[derive(Clone, Debug, Default)]
pub(crate) struct Blocks(pub(crate) ThinVec<Block>);

/// One block of an IF or SELECT construct, or the action of an IF statement.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Block {
    /// The offset of the statement that opens the construct.
    pub construct: u32,
    /// The offset of the statement that opens the block, such as an ELSE.
    pub header: u32,
}

impl PartialEq for Blocks {
    /// Always returns true, so that offsets do not affect the comparison of snapshots.
    fn eq(&self, _: &Blocks) -> bool {
        true
    }
}

impl Blocks {
    /// Returns whether two statements are in different blocks of one construct.
    pub(crate) fn excludes(&self, other: &Blocks) -> bool {
        self.0.iter().zip(&other.0).any(|(left, right)| left.construct == right.construct && left != right)
    }

    /// Returns whether each of these blocks is around another statement too.
    pub(crate) fn encloses(&self, other: &Blocks) -> bool {
        other.0.starts_with(&self.0)
    }
}

/// The variable and bounds of a loop.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LoopBounds {
    pub variable: Arc<str>,
    /// The values of the loop bounds, as `lower:upper:step`.
    pub bounds: Arc<SymbolicSubscript>,
}

/// One reference to an array. Strings and subscripts are interned per file.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ArrayUse {
    pub role: UseKind,
    pub array: EntityId,
    /// The array's name as written, with the components that lead to it: `d%y`.
    pub name: Arc<str>,
    /// The subscripts, or `None` if the whole array is used.
    pub subscripts: Option<Arc<[SymbolicSubscript]>>,
    /// The subscripts with the values of index scalars in place of their names: `i-1` for `im1`.
    pub values: Option<Arc<[SymbolicSubscript]>>,
    /// The same with the values that have array references too, if there are any: `map(i)` for `k`.
    pub inlined_values: Option<Arc<[SymbolicSubscript]>>,
    /// The source text of the bounds, if the use is an allocation.
    pub written_bounds: Option<Box<WrittenBounds>>,
    /// The dimensions that a section or a vector subscript spans, with bit 0 for the first. A whole array spans all.
    pub spanned_dimensions: u16,
    /// The use as it is written, if it is inside a subscript: `map(i)`, or the whole call in `size(a,1)`.
    pub nested_reference: Option<Atom>,
    pub operands: OperandSet,
    /// If the use is passed to a procedure, the arguments of that call which the bounds of a dummy array can name.
    pub call_arguments: Option<Arc<[CallArgument]>>,
    pub provenance: Provenance,
    /// The location of each subscript.
    pub places: ThinVec<Provenance>,
}

/// An actual argument that the bounds of a dummy array can name.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct CallArgument {
    pub position: ArgumentPosition,
    pub value: SymbolicSum,
    pub may_be_integer: bool,
}

/// The arrays of a statement that are combined element by element, and so must conform.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct OperandSet {
    /// The number of the set in its statement.
    pub number: u32,
    /// Whether the set has an operand that is not a variable and may be an array, such as a function result.
    pub has_unknown_shape: bool,
    /// Whether one array may take its bounds from another, as in `p => a`.
    pub shares_bounds: bool,
    /// Whether the operands are a pointer and its target.
    pub is_association: bool,
    /// Whether the set is an argument of a procedure that may have an explicit interface, and so may get its rank and
    /// its bounds.
    pub may_pass_descriptor: bool,
}

/// An interner that stores each value once.
pub(crate) struct Interner<T: ?Sized>(RefCell<FxHashSet<Arc<T>>>);

impl<T: ?Sized> Default for Interner<T> {
    fn default() -> Self {
        Interner(RefCell::default())
    }
}

impl<T: ?Sized + Hash + Eq> Interner<T> {
    /// Returns the shared copy of a value.
    pub(crate) fn intern<V: Borrow<T> + Into<Arc<T>>>(&self, value: V) -> Arc<T> {
        let mut pool = self.0.borrow_mut();
        if let Some(shared_value) = pool.get(value.borrow()) {
            return Arc::clone(shared_value);
        }
        let shared_value = value.into();
        pool.insert(Arc::clone(&shared_value));
        shared_value
    }
}

/// Collects items into a vector without spare capacity. This saves memory, because a snapshot has many lists and none
/// of them grows.
pub(crate) fn collect_exact<T>(items: impl ExactSizeIterator<Item = T>) -> ThinVec<T> {
    let mut vector = ThinVec::with_capacity(items.len());
    vector.extend(items);
    vector
}

/// The ways in which an array can be used. The operands of an array expression are used as the expression is.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum UseKind {
    /// The array's value is read. This includes a whole array or a section in an elementwise expression.
    Read,
    /// The order and number of the elements matter, as in an array constructor or the selector of an ASSOCIATE.
    Sequence,
    Write,
    /// The array is allocated. The subscripts of the use are the bounds.
    Allocate,
    /// The array is an actual argument. The fields are the procedure's name and the argument's position, which is
    /// `None` for an intrinsic procedure.
    Argument(PartName, Option<ArgumentPosition>),
    /// An intrinsic function refers to one dimension of the array, counted from 1: `size(a, 2)`, `sum(a, dim=1)`. The
    /// number is 0 if the dimension is not a constant.
    Inquiry(PartName, u32),
    /// The array is an item of an I/O statement.
    InputOutput,
    /// The array is in a namelist group, whose input may give subscripts.
    Namelist,
    Data,
    Equivalence,
    /// The array is assigned the result of RESHAPE. The subscripts of the use are the requested shape.
    Reshape,
    /// The array is named in an unparsed statement.
    Unparsed,
}

/// The means by which an actual argument selects its dummy argument.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum ArgumentPosition {
    /// The position in the list, from 0.
    Index(usize),
    Keyword(Arc<str>),
}

/// A statement's contribution to the value of a variable that may be an integer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct IntegerDefinition {
    pub(crate) target: Target,
    /// The text that determines the value, without the subscripts of arrays.
    pub(crate) text: Arc<str>,
    /// The value, if it is an expression of scalars and is assigned to the whole variable.
    pub(crate) value: Option<Box<SymbolicSum>>,
    /// Whether the value can change although no integer in the text does: it is read from a file, is computed from
    /// data of another type, or counts how often the statement was executed.
    pub(crate) is_opaque: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Target {
    Local(Arc<str>),
    /// A variable of the host procedure.
    Host(Arc<str>),
    /// A module variable, a variable in COMMON, or a function.
    Global(Arc<str>),
    /// A component of any type.
    Component(Arc<str>),
    /// The dummy argument of a procedure at a position or keyword, with the actual argument if that is a variable.
    Argument(PartName, ArgumentPosition, Option<Box<Target>>),
    /// A variable whose values a condition restricts.
    Tested(Arc<str>),
}

/// A name that may stand for a changed array, or for something that contains one.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Mention {
    pub(crate) kind: MentionKind,
    pub(crate) name: PartName,
    /// The subscripts of a name in a directive, as they are written and with their parentheses.
    pub(crate) list: Option<Arc<str>>,
    pub(crate) provenance: Provenance,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum MentionKind {
    /// A variable or component whose declaration was not found.
    Unresolved,
    /// A word on a line that no analysed configuration compiles.
    Uncompiled,
    /// A word with subscripts in an OpenMP or OpenACC directive.
    Directive,
    /// A COMMON block in a COMMON statement.
    CommonBlock,
    /// A derived type whose components are stored or transferred together.
    Structure,
    /// A derived type in a namelist group.
    Namelist,
    /// A derived type in a structure constructor.
    Constructor,
    /// A procedure that gets arguments which cannot be compared, for example through a generic name.
    Procedure,
    /// The array result of the function with this name.
    FunctionResult(PartName),
    /// An allocatable array that may be allocated without bounds, so that its indices start at 1.
    Reallocation,
}

/// Prints an array with its subscripts or bounds: `temp(i,j)`.
pub(crate) fn subscripted(array: &str, subscripts: &[impl Fortran]) -> Code {
    Code::new(array).then(Code::list(subscripts))
}

/// Prints subscripts or bounds in parentheses.
pub(crate) fn subscripts_text(subscripts: &[SymbolicSubscript]) -> Code {
    Code::list(subscripts)
}

impl ArrayUse {
    /// Returns whether the use has several elements in a dimension, counted from 0.
    pub(crate) fn spans(&self, dimension: usize) -> bool {
        dimension < 16 && self.spanned_dimensions >> dimension & 1 == 1
    }

    /// Returns whether the list after the name holds bounds or extents, and not subscripts.
    pub(crate) fn has_bounds(&self) -> bool {
        matches!(self.role, UseKind::Allocate | UseKind::Reshape)
    }

    /// Returns whether the use only asks for the size or the bounds of its array.
    pub(crate) fn is_inquiry(&self) -> bool {
        matches!(&self.role, UseKind::Inquiry(name, _) | UseKind::Argument(name, None) if is_inquiry(name.text()))
    }

    /// Returns whether the use may give its array the shape of a value, as in `p => a` or `allocate(p, mold=a)`.
    pub(crate) fn may_take_shape(&self) -> bool {
        matches!(self.role, UseKind::Write | UseKind::Allocate) && self.subscripts.is_none()
    }

    /// Returns whether two uses of a statement are different arrays or sections that must conform.
    pub(crate) fn is_combined_with(&self, other: &ArrayUse) -> bool {
        self.operands.number == other.operands.number && other.spanned_dimensions != 0 && !std::ptr::eq(self, other)
    }

    /// Returns the actual argument for a dummy argument of the procedure to which the use is passed.
    pub(crate) fn actual_argument(&self, callee: &UnitSnapshot, dummy: &str) -> Option<&SymbolicSum> {
        let mut arguments = self.call_arguments.as_deref()?.iter();
        let argument =
            arguments.find(|argument| callee.dummy_at(&argument.position).is_some_and(|name| name == dummy))?;
        Some(&argument.value)
    }

    /// Returns whether the calls to which two uses are passed have the same integer arguments.
    pub(crate) fn has_same_integer_arguments(&self, other: &ArrayUse) -> bool {
        self.integer_arguments().eq(other.integer_arguments())
    }

    fn integer_arguments(&self) -> impl Iterator<Item = &SymbolicSum> {
        let arguments = self.call_arguments.as_deref().unwrap_or_default().iter();
        arguments.filter(|argument| argument.may_be_integer).map(|argument| &argument.value)
    }

    /// Returns whether the value of a subscript depends on a variable.
    pub(crate) fn is_indexed_by(&self, variable: &str) -> bool {
        names_in_list(self.values.as_deref().unwrap_or_default()).any(|name| name == variable)
    }

    /// Returns the text of the reference for messages, such as `temp(i,j)`.
    pub(crate) fn text(&self) -> Code {
        Code::new(&self.name).then(self.subscripts.as_deref().map(subscripts_text).unwrap_or_default())
    }
}
