//! The callees of a file and their arguments, as plain data.

use camfort_semantics::identity::UnitPath;
use camfort_syntax::intrinsics::{self, LibraryProcedure, library_procedure};
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

/// How a call names its procedure.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum CalleeForm {
    /// By a specific or generic name.
    Direct,
    /// As a binding of an object, which may be an additional argument.
    Bound,
    /// By a dummy procedure or a procedure pointer.
    Indirect,
    /// By a name whose declaration is not known, so that the reference may be an array element instead.
    ArrayOrFunction,
}

/// The name in a call, and the procedures to which it resolves.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct CalleeName {
    /// The name as it is written, in lower case.
    pub name: String,
    pub form: CalleeForm,
    /// The procedures that the call may invoke. The list is empty if the call is not resolved.
    pub resolved: Vec<UnitPath>,
    pub kind: CalleeKind,
}

/// What a reference can do if the project has no procedure for it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum CalleeKind {
    /// It may run any code.
    Procedure,
    /// It can reach only its arguments, as a C function that gets no procedure or object does.
    Confined,
    /// It is taken to run no code: a structure constructor, or `x(i)` if `x` is not declared.
    Data,
}

impl CalleeName {
    /// Creates the callee for a name that may or may not be a procedure.
    pub(crate) fn unresolved(name: &str) -> Self {
        CalleeName {
            name: name.to_owned(),
            form: CalleeForm::ArrayOrFunction,
            resolved: Vec::new(),
            kind: CalleeKind::Data,
        }
    }
}

/// The index of a [`CalleeName`] among those of its file.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct CalleeId(u32);

impl CalleeId {
    /// Returns the index, from 0.
    pub(crate) fn index(self) -> usize {
        self.0 as usize
    }
}

/// The distinct callees of a file.
#[derive(Default)]
pub(super) struct CalleeTable {
    pub names: Vec<CalleeName>,
    ids: FxHashMap<CalleeName, CalleeId>,
}

impl CalleeTable {
    /// Returns the id of a callee, after adding the callee to the table if it is new.
    pub(super) fn intern(&mut self, callee: CalleeName) -> CalleeId {
        *self.ids.entry(callee).or_insert_with_key(|callee| {
            self.names.push(callee.clone());
            CalleeId(self.names.len() as u32 - 1)
        })
    }
}

/// The position of a variable in the argument list of a call.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct PassedArgument {
    pub callee: CalleeId,
    /// The argument's position, counted from 0.
    pub position: usize,
    pub keyword: Option<String>,
    /// The number of arguments of the call.
    pub argument_count: usize,
}

/// Returns whether a procedure that is not part of the project may change its argument at a position, counted from 0.
pub(crate) fn library_may_change(name: &str, position: usize, has_keyword: bool) -> bool {
    match library_procedure(name) {
        Some(LibraryProcedure::ChangesOnly(positions)) if has_keyword => !positions.is_empty(),
        Some(LibraryProcedure::ChangesOnly(positions)) => positions.contains(&position),
        Some(LibraryProcedure::ChangesAnyArgument) => true,
        None => intrinsics::function(name).is_none() || intrinsics::subroutine(name).is_some(),
    }
}
