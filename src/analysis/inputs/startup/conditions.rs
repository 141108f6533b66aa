//! The conditions on namelist variables, as plain data.

use serde::{Deserialize, Serialize};

use super::values::{SymbolicValue, ValueGraph};

/// The conditions that the programs of a project put on the values in their namelist files.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct StartupConditions {
    pub(super) programs: Vec<ProgramConditions>,
}

impl StartupConditions {
    /// Returns the Fortran text of each condition that mentions a variable of a group. Names are in lower case, and
    /// that of the variable includes its components.
    pub fn of_variable(&self, group: &str, variable: &str) -> Vec<String> {
        let mut texts = Vec::new();
        for program in self.programs.iter().filter(|program| program.reads.iter().any(|read| read.group == group)) {
            let is_meant = |&input: &u32| {
                let input = &program.inputs[input as usize];
                input.name == variable && program.reads[input.read as usize].group == group
            };
            for condition in program.conditions.iter().filter(|it| it.is_listed() && it.inputs.iter().any(is_meant)) {
                texts.extend(condition.text.clone().filter(|text| !texts.contains(text)));
            }
        }
        texts
    }
}

/// The conditions of one entry point: a main program, or a procedure that no main program reaches.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ProgramConditions {
    /// The values that the other fields refer to.
    pub graph: ValueGraph,
    /// The executions of namelist READ statements, in order.
    pub reads: Vec<ExecutedRead>,
    /// The variables of their groups.
    pub inputs: Vec<InputVariable>,
    /// The conditions, in the order in which the program tests them.
    pub conditions: Vec<StartupCondition>,
}

/// An execution of a namelist READ.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ExecutedRead {
    /// The name of the group.
    pub group: String,
    /// A number that is equal for two executions only if they certainly read the same file.
    pub file: u32,
    /// The statement, as `file:line`.
    pub place: String,
    /// The conditions under which it is executed.
    pub path: Vec<SymbolicValue>,
}

/// A variable that a namelist READ may define.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct InputVariable {
    /// The index of the READ.
    pub read: u32,
    /// The name, with its components.
    pub name: String,
    /// Whether it is an array.
    pub is_array: bool,
}

/// The consequence of a violated condition.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Consequence {
    /// The program stops.
    Stop,
    /// A subscript is outside the bounds of an array whose size does not depend on the input.
    FixedBound,
    /// A subscript is outside the bounds of any other array.
    AllocatedBound,
    /// An array is allocated with a negative extent. The standard allows that, and the array is empty.
    NegativeExtent,
}

/// A condition, given by the way in which the program fails without it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct StartupCondition {
    /// The condition in Fortran, unless it is too long or has parts without a name.
    pub text: Option<String>,
    /// The failing statement, as `file:line`.
    pub place: String,
    /// The message that the program prints.
    pub message: String,
    /// The kind of failure.
    pub consequence: Consequence,
    /// The tests that the text describes, innermost first. The program fails only if all are true.
    pub tests: Vec<SymbolicValue>,
    /// The other conditions of the path that must be true for any report.
    pub guards: Vec<SymbolicValue>,
    /// The conditions of the path that usually hold: a loop runs, or a procedure does not return early. The failure is
    /// approximate if one of them is unknown.
    pub likely: Vec<SymbolicValue>,
    /// Whether the program may have ended normally before, or executed unknown code. The failure is approximate unless
    /// this is false.
    pub doubt: SymbolicValue,
    /// Whether the program has ended before. The failure is not reported if this is true.
    pub ended: SymbolicValue,
    /// The indices of the inputs that the text names, or else of all on which the tests depend.
    pub inputs: Vec<u32>,
}

impl StartupCondition {
    /// Returns whether it is listed and counted. A program has hundreds of conditions on its own allocations, and
    /// nearly all of them hold for any sensible value.
    pub fn is_listed(&self) -> bool {
        matches!(self.consequence, Consequence::Stop | Consequence::FixedBound)
    }
}
