//! Answers what a module variable, a COMMON variable or a component holds once the program is set up.
//!
//! - *change*: a statement that may give a variable another value or other bounds.
//! - *formula*: the value that an assignment gives, or a bound in an ALLOCATE statement. Its *operands* are the shared
//!   variables that it reads. It is *closed* if it needs nothing but these, constants and intrinsic functions.
//! - *relation*: the formulas of a variable, if all its changes agree on them and no operand can change without them
//!   being evaluated again.
//!
//! `collect` lists the changes and calls of a file (`record`, `effects`). It describes a formula by a hash
//! (`expressions`) or as a linear sum (`sums`, `extents`). `search` follows names and callers from file to file, and
//! `callees` follows calls. `value` and `bounds` derive the relations, and `order` decides whether an operand may
//! change too late.
//!
//! [`Definitions`] is lazy: it reads only the `files` that mention a name. `sizes` asks the same questions about all
//! sizes and deferred arrays of a program whose files have all been collected. `reuse` tells the cache of results
//! whether the overview of a file has changed.
//!
//! Each preprocessor configuration in which a procedure has another text counts as a further procedure of that name.

mod bounds;
mod callees;
mod collect;
mod effects;
mod expressions;
mod extents;
mod files;
mod order;
mod position;
mod record;
mod reuse;
mod search;
pub(super) mod size;
mod sizes;
mod sums;
mod value;
mod variable;

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use camfort_semantics::identity::{EntityId, UnitPath};
use camfort_source::dependencies::Traced;
use rustc_hash::FxHashSet;

use crate::program::effects::CallChange;
use crate::program::scan::{CalleeName, PassedArgument};
use crate::workspace::mentions::Mention;
use crate::workspace::{Memo, PerFile, Project};
use callees::CalleeChanges;
use search::{Calls, Found, Search, VariableKey};

pub use bounds::{AllocatingCall, Allocation, AllocationSite};
pub(super) use record::FileRecord;
pub use record::Place;
pub use size::{SizeOperand, SizeSum};
pub use sizes::{DataFact, DataFactKind, FactOrigin};
pub(super) use sizes::{DeclaredData, SizeFacts, declared_data};
pub(super) use sums::SizeEvaluator;
pub use value::{Relation, RelationKind};
pub(super) use variable::has_aliases;
pub use variable::{DataClass, data_class, shared_variable};

/// The reason why a variable that has a definition has no relation. It is displayed as a clause.
#[derive(Clone, Debug)]
pub struct Obstacle {
    reason: String,
    /// The statement that destroys the relation.
    place: Place,
}

impl fmt::Display for Obstacle {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} ({})", self.reason, self.place)
    }
}

/// The reason why there is no relation. It is `None` if no definition was found.
pub type Refusal = Option<Arc<Obstacle>>;

/// A relation, or the reason why there is none.
pub type Answer<T> = Result<Arc<T>, Refusal>;

/// The elements of a variable that the changes at these positions in its history concern.
type Elements = (VariableKey, Vec<usize>);

/// The expressions that the user of an index can evaluate.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ExpressionClass {
    /// Only closed ones. Most searches then end early.
    #[default]
    Closed,
    /// Also those with the arguments, local variables and callees of a set-up routine.
    Any,
    /// Only linear sums of sizes, through copies to local variables. The records must have been collected as such.
    Sums,
}

/// The lazy index of the definitions of one project. Threads can share it, and each lookup records the files that it
/// depends on.
#[derive(Debug, Default)]
pub struct Definitions {
    class: ExpressionClass,
    files: PerFile<FileRecord>,
    histories: Memo<VariableKey, Traced<Answer<Vec<Found>>>>,
    values: Memo<Elements, Traced<Answer<Relation>>>,
    /// Whether a relation that replaces an initial value holds in a procedure.
    readers: Memo<(Elements, UnitPath), Traced<bool>>,
    /// Whether a procedure is not called before a variable is first assigned.
    orders: Memo<(EntityId, UnitPath), Traced<Result<(), Refusal>>>,
    /// The bounds in the ALLOCATE statements of each array.
    allocations: Memo<EntityId, Traced<Answer<Allocation>>>,
    /// Whether each pointer is only allocated.
    allocated_pointers: Memo<EntityId, Traced<bool>>,
    /// Whether all lower bounds of each array are 1.
    arrays_from_one: Memo<EntityId, Traced<bool>>,
    /// Whether a main program calls a procedure.
    called_procedures: Memo<UnitPath, Traced<bool>>,
    callee_changes: Memo<CalleeName, Traced<Arc<CalleeChanges>>>,
    calls: Memo<UnitPath, Traced<Arc<Calls>>>,
    operand_changes: Memo<VariableKey, Traced<Arc<[Found]>>>,
}

impl Definitions {
    /// Creates an empty index. All lookups must pass the same project.
    pub fn new(class: ExpressionClass) -> Self {
        Definitions { class, ..Definitions::default() }
    }

    /// Returns the relation for a scalar, or for the element of an array with these subscripts. It holds in the
    /// procedure `reader` unless that is the set-up routine.
    ///
    /// # Errors
    ///
    /// If there is none. See [`Answer`].
    pub fn value(
        &self,
        project: &Project,
        variable: &EntityId,
        element: &[i64],
        reader: &UnitPath,
    ) -> Answer<Relation> {
        Search::new(self, project).value_for_reader(variable, element, reader)
    }

    /// Like [`Definitions::value`], given the file of the `reader`. If that is in the variable's own module, the
    /// private variables of other modules with the same name do not count, because these belong to other programs.
    ///
    /// # Errors
    ///
    /// If there is no relation. See [`Answer`].
    pub fn value_for_file(
        &self,
        project: &Project,
        variable: &EntityId,
        element: &[i64],
        reader: &UnitPath,
        file: &Path,
    ) -> Answer<Relation> {
        let module = variable.unit().filter(|&module| module == reader.root());
        let search = Search { home: module.map(|module| (module, file)), ..Search::new(self, project) };
        search.value_for_reader(variable, element, reader)
    }

    /// Like [`Definitions::value`], but does not trust that `reader` uses the variable only after the set-up. That
    /// suits code which has only just begun to read the variable.
    ///
    /// # Errors
    ///
    /// Also if a main program calls `reader` before the set-up.
    pub fn value_for_new_reader(
        &self,
        project: &Project,
        variable: &EntityId,
        element: &[i64],
        reader: &UnitPath,
    ) -> Answer<Relation> {
        let relation = self.value(project, variable, element, reader)?;
        let check = || Search::new(self, project).check_order(variable, &relation.assignments, reader);
        self.orders.get_or_trace(&(variable.clone(), reader.clone()), check)?;
        Ok(relation)
    }

    /// Returns the obstacle to a relation for all elements of a variable at once, if there is one. This saves a lookup
    /// for each element of a field.
    pub fn common_obstacle(&self, project: &Project, variable: &EntityId) -> Option<Refusal> {
        Search::new(self, project).history(variable).err()
    }

    /// Returns the bounds that an ALLOCATABLE or POINTER array has whenever it is allocated.
    ///
    /// # Errors
    ///
    /// If none of them is known. See [`Answer`].
    pub fn bounds(&self, project: &Project, array: &EntityId) -> Answer<Allocation> {
        Search::new(self, project).allocation(array)
    }

    /// Returns whether an array always has lower bounds of 1, even if an assignment may give it another shape.
    pub fn is_from_one(&self, project: &Project, array: &EntityId) -> bool {
        self.arrays_from_one.get_or_trace(array, || Search::new(self, project).is_from_one(array))
    }

    /// Returns whether a pointer gets its targets from ALLOCATE statements, and in no other way.
    pub fn is_only_allocated(&self, project: &Project, pointer: &EntityId) -> bool {
        self.allocated_pointers.get_or_trace(pointer, || Search::new(self, project).is_only_allocated(pointer))
    }

    /// Returns whether an ALLOCATE statement of a variable is under no condition, in its procedure and in the callers.
    pub fn is_always_allocated(&self, project: &Project, variable: &EntityId) -> bool {
        Search::new(self, project).is_always_allocated(variable)
    }

    /// Returns whether a scalar may change while a procedure is running.
    pub fn may_change_during(&self, project: &Project, variable: &EntityId, procedure: &UnitPath) -> bool {
        let search = Search::new(self, project);
        let changes = search.changes(variable, Mention::Any).filter(|change| search.changes_value(change));
        let changers = changes.map(|change| change.node()).collect::<Option<Vec<_>>>();
        changers
            .and_then(|changers| search.callers(changers.into_iter()))
            .is_none_or(|callers| callers.may_run_within(procedure))
    }

    /// Returns the statements that may change a variable while the program runs.
    pub fn changes(&self, project: &Project, variable: &EntityId) -> Vec<Place> {
        Search::new(self, project).value_changes(variable).into_iter().map(|change| change.place.clone()).collect()
    }

    /// Returns whether `operand` cannot change without the statements that set a variable being executed again.
    pub fn keeps_up_with(&self, project: &Project, variable: &EntityId, operand: &EntityId) -> bool {
        let search = Search::new(self, project);
        let changes = search.value_changes(variable);
        search.check_operand(variable, operand, &Vec::from_iter(&changes), None).is_ok()
    }

    /// Returns whether the project has a main program. Otherwise its users may set and read any public variable.
    pub fn has_main_program(&self, project: &Project) -> bool {
        Search::new(self, project).files.has_main_program()
    }

    /// Returns the effect of a call on a shared variable, other than through its arguments.
    pub(super) fn change_by(&self, project: &Project, callee: &CalleeName, variable: &EntityId) -> CallChange {
        let find = || Arc::new(Search::new(self, project).changes_by(callee));
        self.callee_changes.get_or_trace(callee, find).change_of(variable)
    }

    /// Returns whether a call may change an argument. `callees` are those of the calling file.
    pub(super) fn may_change_argument(
        &self,
        project: &Project,
        callees: &[CalleeName],
        argument: &PassedArgument,
    ) -> bool {
        Search::new(self, project).may_change(callees, argument, &mut FxHashSet::default())
    }

    /// Returns the procedures that may call one in some configuration, each with its file, and whether it may also be
    /// called at any time.
    pub fn callers(&self, project: &Project, procedure: &UnitPath) -> (Vec<(PathBuf, UnitPath)>, bool) {
        let calls = Search::new(self, project).calls(procedure);
        let mut callers =
            Vec::from_iter(calls.sites.iter().map(|(node, _)| (node.file.path.clone(), node.path.clone())));
        callers.dedup();
        (callers, calls.is_untimed)
    }

    /// Returns whether a main program of the project is known to call a procedure
    /// directly or not. Otherwise it may belong to a library, whose users may set any public variable.
    pub fn is_called_by_main_program(&self, project: &Project, procedure: &UnitPath) -> bool {
        let search = Search::new(self, project);
        self.called_procedures.get_or_trace(procedure, || {
            let callers = search.procedures(procedure).and_then(|procedures| search.callers(procedures.into_iter()));
            callers.is_some_and(|callers| callers.nodes.iter().any(|caller| caller.is_main))
        })
    }
}
