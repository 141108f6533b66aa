//! Summaries of the array reads of procedures, so that stencils in helper procedures are found.
//!
//! A function without side effects is summarised as a computation whose root is its result. Each read is expressed
//! relative to the dummy arguments ([`FunctionReads`]). A reference to the function then reads the corresponding
//! elements of the actual arguments, and combines them by the function's formula. A subroutine is summarised in the
//! same way, once for each scalar that it assigns ([`SubroutineReads`]).
//!
//! An integer result also has its [values](super::returned), so that `call sides(i, n, iw, ie)` gives neighbours.
//!
//! Summaries are built from the summaries of callees. Recursive procedures have no summary, nor do procedures whose
//! result depends on their local arrays. Summaries from other files come from a [`SummaryLibrary`].

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;

use camfort_math::symbolic::Affine;
use camfort_project::program::definitions::Relation;
use camfort_project::program::effects::CalleeEffects;
use camfort_semantics::flow::UnitFlow;
use camfort_semantics::identity::{EntityId, UnitPath};
use camfort_semantics::names::{BoundProcedure, ImportOrigin, PassedObject, Resolved, ScopeKind, Shape, SymbolId};
use camfort_semantics::procedures::{FileProcedures, ProcedureLocation, Summaries};
use camfort_source::Span;
use camfort_syntax::{
    Argument, ArgumentList, ArgumentValue, Expression, ExpressionKind, Intent, Reference, Tree, UnitId,
};
use rustc_hash::FxHashMap;

use super::Reason;
use super::definitions::FileDefinitions;
use super::opaque_functions::OpaqueFunction;
use super::returned::SummaryValue;
use crate::formula::{Formula, NodeId};
use crate::indices::{Cache, IndexSum, LowerBounds};

/// The array reads on which one result of a procedure depends.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct FunctionReads {
    /// The procedure's dummy arguments, in order.
    pub dummies: Vec<FunctionDummy>,
    /// The reads in source order.
    pub reads: Vec<FunctionRead>,
    /// The lower-case names of the host and module scalars that the result depends on. The summary does not record how
    /// these scalars were computed.
    pub nonlocal_scalars: Vec<String>,
    /// The scalar dummy arguments on whose values the result depends, by their positions.
    pub used_scalar_dummies: BTreeSet<usize>,
    /// The arithmetic of the result, if the procedure computes it without branches, loops or unknown calls.
    pub formula: Option<FunctionResult>,
    /// The values of an integer result, if it is an index that follows the arguments.
    pub values: Vec<SummaryValue>,
}

/// The result of a function in terms of its reads and its inputs.
#[derive(Clone, PartialEq, Debug)]
pub struct FunctionResult {
    /// The operations. An element is an index into the function's reads.
    pub formula: Formula,
    /// The symbols that are variables.
    pub variables: BTreeMap<NodeId, FreeVariable>,
}

/// A scalar whose value a function takes from its caller.
#[derive(Clone, PartialEq, Debug)]
pub enum FreeVariable {
    /// A dummy argument, by its position.
    Dummy(usize),
    /// Any other variable, by the path of the unit that declares it and its name there: `grid::dx`.
    Nonlocal(String),
}

/// Returns the text that identifies a variable in every file: the path of its declaring unit, and its name there.
pub(super) fn variable_path(tree: &Tree, resolved: &Resolved, symbol: SymbolId) -> String {
    let variable = resolved.symbol(symbol);
    let origin = if variable.use_associated { resolved.origin(tree, symbol) } else { None };
    match (origin, resolved.scope_kind(variable.scope)) {
        (Some(origin), _) => format!("{}::{}", origin.module, origin.name),
        (None, ScopeKind::Unit(owner)) => format!("{}::{}", tree.unit_path(owner), tree.names.text(variable.name)),
        (None, _) => format!("{symbol:?}"),
    }
}

impl FunctionReads {
    /// Returns whether the procedure reads a dummy array, or an array component of a dummy structure.
    pub fn reads_dummy(&self, dummy: usize) -> bool {
        self.reads.iter().any(|read| matches!(read.base, FunctionArray::Dummy(position) if position == dummy))
    }

    /// Whether the result depends on a dummy argument.
    pub fn uses_dummy(&self, dummy: usize) -> bool {
        self.used_scalar_dummies.contains(&dummy) || self.reads_dummy(dummy)
    }
}

/// The summary of a subroutine: for each scalar argument that it assigns, the array reads on which the value depends.
#[derive(Clone, PartialEq, Debug)]
pub struct SubroutineReads {
    /// The procedure's dummy arguments, in order.
    pub dummies: Vec<FunctionDummy>,
    /// The value that each dummy argument has on return.
    pub outputs: Vec<OutputArgument>,
}

impl SubroutineReads {
    /// Returns whether the [values](FunctionReads::values) of some argument are known.
    pub(super) fn returns_index(&self) -> bool {
        self.outputs.iter().any(|output| matches!(output, OutputArgument::Value(result) if !result.values.is_empty()))
    }
}

/// The summary of a procedure whose formulas follow its branches and its small local arrays.
#[derive(Clone, PartialEq, Debug)]
pub enum FollowedSummary {
    Function(Arc<FunctionReads>),
    Subroutine(Arc<SubroutineReads>),
}

/// The value that a subroutine returns in a dummy argument.
#[derive(Clone, PartialEq, Debug)]
pub enum OutputArgument {
    /// The argument is a scalar that is not changed.
    Unchanged,
    /// A scalar value that depends on the array reads in the field.
    Value(FunctionReads),
    /// An unknown value.
    Unknown,
}

/// A dummy argument.
#[derive(Clone, PartialEq, Debug)]
pub struct FunctionDummy {
    /// The lower-case name.
    pub name: String,
    /// The lower bound of each dimension, where known. The list is empty for a scalar.
    pub lower_bounds: Vec<Option<i64>>,
    /// The known extents of all dimensions but the last, if the dummy array is declared with extents. Subscripts
    /// correspond only for an actual argument with the same leading extents (clause 15.5.2.12).
    pub leading_extents: Option<Vec<Option<i64>>>,
    /// Whether the dummy argument is a pointer or allocatable, and so takes its lower bounds from the actual argument.
    pub is_deferred: bool,
    /// The declared intent, if any. An argument with VALUE counts as INTENT(IN).
    pub intent: Option<Intent>,
}

/// One read of an array by a function.
#[derive(Clone, PartialEq, Debug)]
pub struct FunctionRead {
    /// The variable that contains the array.
    pub base: FunctionArray,
    /// The lower-case names of the components that lead to the array.
    pub components: Vec<String>,
    /// The subscripts of all parts of the reference, in order: `i`, `j` for `a(i)%b(j)`.
    pub subscripts: Vec<FunctionSubscript>,
}

/// The array that a function reads.
#[derive(Clone, PartialEq, Debug)]
pub enum FunctionArray {
    /// A dummy argument, by its position.
    Dummy(usize),
    /// A host or module variable. The function and its caller must be in the same file and see the variable under the
    /// same name.
    Variable(SymbolId),
}

/// A subscript of a function's read.
#[derive(Clone, PartialEq, Debug)]
pub enum FunctionSubscript {
    /// A subscript with a list of possible values. The function reads either one of them or all of them.
    Values {
        values: Vec<SummaryValue>,
        /// Whether the function reads all the values, and not just one.
        are_all_read: bool,
    },
    /// An index that does not depend on the arguments, or a whole dimension.
    Fixed(IndexSum),
    /// The subscript cannot be described.
    Undescribable(Reason),
}

/// An index as an affine expression in the scalar dummy arguments, which are identified by position.
pub type FunctionIndex = Affine<usize>;

/// The lower-case names of a module and of a procedure. The module is `None` for an external procedure.
pub type ProcedureName = (Option<String>, String);

/// The read summaries of the procedures in one file.
#[derive(Clone, Debug, Default)]
pub struct FileReadSummaries {
    pub functions: FxHashMap<ProcedureName, Arc<FunctionReads>>,
    pub subroutines: FxHashMap<ProcedureName, Arc<SubroutineReads>>,
    /// The functions that have no summary.
    pub opaque_functions: FxHashMap<ProcedureName, Arc<OpaqueFunction>>,
}

/// The source of summaries for the procedures of other files.
pub trait SummaryLibrary {
    /// Returns the summaries of a file's procedures, or `None` if they are unavailable.
    fn file_summaries(&self, file: &Path) -> Option<Arc<FileReadSummaries>>;

    /// Returns the followed summary of a procedure in a file.
    fn followed_summary(&self, _file: &Path, _procedure: &ProcedureName) -> Option<FollowedSummary> {
        None
    }

    /// Returns the effects of the calls in the file that is being analysed, if its callees can be read.
    fn callee_effects<'t>(&'t self, _procedures: &'t FileProcedures<'t>) -> Option<CalleeEffects<'t>> {
        None
    }

    /// Returns whether the program assigns an element of a component with a lower-case name, which thus is an array.
    fn is_array_component(&self, _name: &str) -> bool {
        false
    }

    /// Returns the value of a module's named constant, or of one of its elements.
    fn constant_value(&self, _origin: &ImportOrigin<'_>, _indices: &[i64]) -> Option<Formula> {
        None
    }

    /// Returns the statements that define a shared variable, or one of its elements, as the procedure with
    /// the path `reader` sees it.
    fn relation(&self, _variable: &EntityId, _indices: &[i64], _reader: &UnitPath) -> Option<Arc<Relation>> {
        None
    }

    /// Returns the value that these statements give, if they are in another file or configuration.
    fn related_value(&self, _relation: &Relation, _variable: &EntityId, _indices: &[i64]) -> Option<Formula> {
        None
    }

    /// Returns the definition of a whole array by these statements, if they are in another file or configuration.
    fn related_array(&self, _relation: &Relation) -> Option<crate::formula::ArrayDefinition> {
        None
    }
}

/// A `SummaryLibrary` that provides no summaries, for analysing a file on its own.
pub struct NoLibrary;

impl SummaryLibrary for NoLibrary {
    fn file_summaries(&self, _: &Path) -> Option<Arc<FileReadSummaries>> {
        None
    }
}

/// The read summaries of the procedures that a file can reference.
pub struct ReadSummaries<'t> {
    pub procedures: &'t FileProcedures<'t>,
    /// The procedures of other files.
    pub(crate) library: &'t dyn SummaryLibrary,
    /// The array lower bounds that are not constants.
    pub lower_bounds: LowerBounds<'t>,
    pub(super) definitions: FileDefinitions<'t>,
    /// Borrowed while the value that a set-up routine stores is being derived.
    pub(super) open_set_up: RefCell<()>,
    pub(super) function_summaries: Summaries<UnitId, Option<Arc<FunctionReads>>>,
    pub(super) subroutine_summaries: Summaries<UnitId, Option<Arc<SubroutineReads>>>,
    pub(super) followed_summaries: Summaries<UnitId, Option<FollowedSummary>>,
    pub(super) opaque_functions: Cache<UnitId, Option<Arc<OpaqueFunction>>>,
    pub(super) flows: Cache<UnitId, Rc<UnitFlow>>,
    pub(super) callees: Option<CalleeEffects<'t>>,
}

impl<'t> ReadSummaries<'t> {
    /// Creates the lookup of read summaries for a file. `library` supplies the summaries of procedures in other files.
    pub fn new(procedures: &'t FileProcedures<'t>, library: &'t dyn SummaryLibrary) -> Self {
        let lower_bounds = LowerBounds::new(procedures.tree, procedures.resolved);
        let definitions = FileDefinitions::new(procedures.tree, procedures.resolved);
        ReadSummaries {
            procedures,
            library,
            lower_bounds,
            definitions,
            open_set_up: RefCell::default(),
            function_summaries: Summaries::default(),
            subroutine_summaries: Summaries::default(),
            followed_summaries: Summaries::default(),
            opaque_functions: Cache::default(),
            flows: Cache::default(),
            callees: library.callee_effects(procedures),
        }
    }

    /// Returns the reads of the function that a symbol denotes.
    pub(super) fn function_reads(&self, symbol: SymbolId) -> Option<Arc<FunctionReads>> {
        self.function_reads_at(self.procedures.location(symbol)?)
    }

    /// Returns the read summary of the function that is defined at `location`.
    pub(super) fn function_reads_at(&self, location: ProcedureLocation<'_>) -> Option<Arc<FunctionReads>> {
        match location {
            ProcedureLocation::ThisFile(unit) => self.function_summary(unit),
            ProcedureLocation::OtherFile { file, module, name } => {
                self.library.file_summaries(file)?.functions.get(&(module.map(str::to_owned), name.to_owned())).cloned()
            }
        }
    }

    /// Returns the read summary of the subroutine that is defined at `location`.
    pub(super) fn subroutine_reads_at(&self, location: ProcedureLocation<'_>) -> Option<Arc<SubroutineReads>> {
        match location {
            ProcedureLocation::ThisFile(unit) => self.subroutine_summary(unit),
            ProcedureLocation::OtherFile { file, module, name } => {
                let summaries = self.library.file_summaries(file)?;
                summaries.subroutines.get(&(module.map(str::to_owned), name.to_owned())).cloned()
            }
        }
    }
}

/// Inserts the passed object into the arguments of a type-bound call. Returns `None` if the object has no valid
/// position in the list.
pub(super) fn with_passed_object(
    bound: &BoundProcedure<'_>,
    argument_list: &ArgumentList,
    dummies: &[FunctionDummy],
    span: Span,
) -> Option<ArgumentList> {
    let position = match bound.passed_object {
        PassedObject::First => 0,
        PassedObject::Named(name) => dummies.iter().position(|dummy| dummy.name == *name)?,
        PassedObject::NoPass => return Some(argument_list.clone()),
    };
    let mut extended_list = argument_list.clone();
    // The arguments before it have no keywords.
    if argument_list.items.get(..position)?.iter().any(|argument| argument.keyword.is_some()) {
        return None;
    }
    extended_list.items.insert(position, object_argument(&bound.object, span));
    Some(extended_list)
}

/// Returns the index of the dummy argument that corresponds to the actual argument `actual` at `position`.
pub(super) fn dummy_index(dummies: &[FunctionDummy], position: usize, actual: &Argument, tree: &Tree) -> Option<usize> {
    actual.dummy_index(position, dummies.iter().map(|dummy| dummy.name.as_str()), &tree.names)
}

/// Converts the object of a type-bound call, such as `x` in `x%f(a)`, to an actual argument.
pub(super) fn object_argument(object: &Reference, span: Span) -> Argument {
    let kind = ExpressionKind::Reference(object.clone());
    Argument { keyword: None, value: ArgumentValue::Expression(Expression { kind, span }), span }
}

/// Returns the extents of all dimensions but the last, as far as they are known.
pub(super) fn leading_extents(shape: &Shape) -> Vec<Option<i64>> {
    let leading_bounds = shape.bounds.iter().take(usize::from(shape.rank).saturating_sub(1));
    leading_bounds.map(|bounds| bounds.upper?.checked_sub(bounds.lower?)?.checked_add(1)).collect()
}
