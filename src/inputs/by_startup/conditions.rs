//! The conditions on namelist variables, as plain data.

use camfort_semantics::expression::NamePath;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use super::values::{SymbolicValue, ValueGraph};
use crate::expression::DataType;

/// The conditions that the programs of a project put on the values in their namelist files.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct StartupConditions {
    pub(super) programs: Vec<ProgramConditions>,
    /// The locations (`file:line`) of the namelist READs that a procedure or its callees contain. The key is the
    /// procedure's file and qualified name.
    pub(super) reads_by_procedure: BTreeMap<(String, String), BTreeSet<String>>,
}

impl StartupConditions {
    /// Returns the locations (`file:line`) of the namelist READs that a procedure or its callees contain.
    pub(crate) fn reads_of(&self, file: &Path, qualified_name: &str) -> BTreeSet<String> {
        let key = (file.display().to_string(), qualified_name.to_owned());
        self.reads_by_procedure.get(&key).cloned().unwrap_or_default()
    }

    /// Returns, for the variables of a group, the Fortran text of each condition that mentions them. All names are in
    /// lower case, and a variable's name includes its components, as in `grid%nx`.
    pub(crate) fn texts_by_variable(&self, group: &str) -> FxHashMap<&str, Vec<String>> {
        let mut texts: FxHashMap<&str, Vec<String>> = FxHashMap::default();
        for program in self.programs.iter().filter(|program| program.reads.iter().any(|read| read.group == group)) {
            for condition in program.strongest_conditions() {
                let inputs = condition.inputs.iter().map(|&input| &program.inputs[input as usize]);
                for input in inputs.filter(|input| program.reads[input.read as usize].group == group) {
                    let known = texts.entry(&input.name).or_default();
                    known.extend(condition.text.clone().filter(|text| !known.contains(text)));
                }
            }
        }
        texts
    }
}

impl ProgramConditions {
    /// Returns the listed conditions that no other one supersedes.
    fn strongest_conditions(&self) -> impl Iterator<Item = &StartupCondition> {
        let mut by_test: FxHashMap<SymbolicValue, Vec<&StartupCondition>> = FxHashMap::default();
        let listed = self.conditions.iter().filter(|condition| condition.is_listed());
        for condition in listed.clone() {
            condition.stated_tests().iter().for_each(|&test| by_test.entry(test).or_default().push(condition));
        }
        // A condition that supersedes another has only tests of that one.
        listed.filter(move |condition| {
            let mut others = condition.stated_tests().iter().flat_map(|test| &by_test[test]);
            !others.any(|other| other.supersedes(condition))
        })
    }
}

/// The conditions on namelist variables for one entry point: a main program, or a procedure that no main program
/// reaches.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct ProgramConditions {
    /// The graph of the symbolic values that the other fields refer to.
    pub graph: ValueGraph,
    /// The executions of namelist READ statements, in order.
    pub reads: Vec<ExecutedRead>,
    /// The variables of the groups that are read.
    pub inputs: Vec<InputVariable>,
    /// The conditions, in the order in which the program tests them.
    pub conditions: Vec<StartupCondition>,
    /// The procedures without source that seem to report a failed test of a namelist variable.
    pub missing_handlers: BTreeSet<String>,
    /// The tests, as `file:line`, that pass a namelist variable to a function which was not followed.
    pub skipped_tests: BTreeSet<String>,
}

/// An execution of a namelist READ.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct ExecutedRead {
    pub group: String,
    /// An identifier of the file. Two executions have the same identifier only if they certainly read the same file.
    pub file: u32,
    /// The location of the READ statement, as `file:line`.
    pub location: String,
    /// The conditions under which the READ is executed.
    pub path_condition: Vec<SymbolicValue>,
    /// If the READ is in a loop, the length of `path_condition` at the loop. Later conditions concern one iteration.
    pub loop_entry: Option<usize>,
}

/// A variable that a namelist READ may define.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct InputVariable {
    /// The index in `ProgramConditions::reads` of the READ that may define the variable.
    pub read: u32,
    /// The variable's name, including components, such as `grid%nx`.
    pub name: NamePath,
    pub is_array: bool,
    pub data_type: Option<DataType>,
    /// The bounds with which an allocatable array is allocated at the READ, if they can be known.
    pub allocation: Option<SymbolicValue>,
}

/// The consequence of a violated condition.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) enum Consequence {
    /// The program stops.
    Stop,
    /// A subscript is outside the bounds of an array whose size does not depend on the input.
    FixedBound,
    /// A subscript is outside the bounds of an array whose size may depend on the input.
    AllocatedBound,
    /// An array is allocated with a negative extent. The standard allows that, and the array is empty.
    NegativeExtent,
    /// The divisor of an integer division, of MOD or of MODULO is zero.
    ZeroDivisor,
}

/// A condition on namelist variables, represented by the tests that lead to a failure when it is violated.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct StartupCondition {
    /// The condition as Fortran text, or `None` if it is too long or uses values that have no variable name.
    pub text: Option<String>,
    /// The failing statement, as `file:line`.
    pub location: String,
    /// The message that the program prints.
    pub message: String,
    pub consequence: Consequence,
    /// The tests that `text` describes, innermost first. The program fails only if all are true.
    pub tests: Vec<SymbolicValue>,
    /// The other conditions on the path to the failure. The failure is reported only if they are true.
    pub guards: Vec<SymbolicValue>,
    /// The conditions on the path to the failure that usually hold, such as that a loop runs or that a procedure does
    /// not return early. The failure is approximate if any of these conditions is unknown.
    pub likely_guards: Vec<SymbolicValue>,
    /// The condition under which the program may already have ended normally or executed unknown code. The failure is
    /// approximate unless this condition is false.
    pub doubt_condition: SymbolicValue,
    /// The condition under which the program has already ended. The failure is not reported if this condition is true.
    pub ended_condition: SymbolicValue,
    /// The indices of the namelist variables that `text` names. If `text` names none, the indices of all namelist
    /// variables on which the tests depend.
    pub inputs: Vec<u32>,
}

impl StartupCondition {
    /// Returns the tests that `text` states. The other tests on the path to a subscript only say that its statement is
    /// executed.
    pub(super) fn stated_tests(&self) -> &[SymbolicValue] {
        if self.consequence == Consequence::Stop { &self.tests } else { &self.tests[..1] }
    }

    /// Returns whether this condition can be shown in place of `other`, because its text omits some alternatives of
    /// the other's text and adds none.
    pub(super) fn supersedes(&self, other: &Self) -> bool {
        let includes = |superset: &Self, subset: &Self| {
            subset.stated_tests().iter().all(|test| superset.stated_tests().contains(test))
        };
        self.is_listed() && self.text.is_some() && includes(other, self) && !includes(self, other)
    }

    /// Returns whether the condition is listed and counted in the output. Some conditions are omitted because a program
    /// has hundreds of conditions on its own allocations, and nearly all of them hold for any sensible value.
    pub(super) fn is_listed(&self) -> bool {
        matches!(self.consequence, Consequence::Stop | Consequence::FixedBound | Consequence::ZeroDivisor)
    }
}
