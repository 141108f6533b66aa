//! The kinds of reasons for the verdict "not compared".

use serde::Serialize;

// The names are part of the JSON document, and `docs/schemas/guard.schema.json` lists them.
/// The kind of reason why a procedure or another change is not compared.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Cause {
    /// No run reached a changed statement.
    UnreachedStatement,
    /// A changed condition was not tested with both outcomes, or with equal operands.
    UntestedCondition,
    /// A changed statement or operand had no effect on an output.
    NoEffect,
    /// A value or a formula has changed, but no run showed the effect.
    HiddenDifference,
    /// Only calls that a new optional argument allows reach the edit.
    NewKindOfCall,
    /// No inputs were found on which the old version runs without a fault.
    NoValidInputs,
    /// The runs need a feature that the interpreter lacks.
    NotModelled,
    /// The budget for steps, memory or nested calls ran out.
    Budget,
    /// The new version does something whose effect depends on the compiler or the caller.
    Hazard,
    /// A difference depends on a callee or a declaration whose source is missing.
    MissingSource,
    /// A difference depends on code that could not be run.
    SkippedCode,
    /// A difference depends on a table that the program computes.
    InventedValue,
    /// A variable has no certain partner in the other version.
    UnpairedVariable,
    /// A difference depends on bounds or a shape that the runs had to guess.
    GuessedBounds,
    /// The elements of an array with a new layout could not be matched.
    ChangedLayout,
    /// The verdict depends on a kind that nothing states, or that a compiler option changes.
    UnknownKind,
    /// The verdict depends on the options of a file that the compilation database omits.
    OmittedFile,
    /// The verdict may depend on a compiler option that the runs do not obey.
    UnmodelledOption,
    /// A value passes through a narrower kind than before, or underflows.
    NarrowerKind,
    /// Each version tests a macro that the other does not.
    RenamedMacro,
    /// The versions differ only under conditions that the program may never meet.
    UnusualInputs,
    /// The versions differ only when comparisons of reals are forced.
    ForcedComparison,
    /// The exact values differ in a run in which rounding decided a comparison.
    RoundedComparison,
    /// Reduced sizes or a shortened loop may cause or hide a difference.
    Shortcut,
    /// Calls have changed their order, or may read a variable that has another value.
    SideEffects,
    /// The initial values in a COMMON block have changed.
    BlockData,
    /// A declaration or an initial value has changed in a way that no run tests.
    ChangedDeclaration,
    /// A binding may call another procedure than before.
    ChangedBinding,
    /// Text has changed that was not read as Fortran, such as a template.
    UnreadText,
    /// Lines changed that no preprocessor configuration compiles.
    UncompiledLines,
    /// An argument has become INTENT(OUT), but a path does not assign it.
    UnassignedArgument,
    /// Parallel code has lost a synchronisation, a transfer or a similar safeguard.
    RemovedSafeguard,
    /// The arguments have changed, and the callers do not confirm the change.
    ChangedArguments,
    /// The procedure is new, and may replace a deleted one.
    UnpairedProcedure,
    /// A changed callee differs or was not compared.
    Callee,
    /// A syntax error or a new finding of a P or U rule concerns the procedure.
    OtherFinding,
}

impl Cause {
    /// Returns whether the search for inputs has failed, so that a longer one might have given a verdict.
    pub(crate) fn is_failed_search(self) -> bool {
        use Cause::*;
        matches!(
            self,
            UnreachedStatement | UntestedCondition | NoEffect | HiddenDifference | NoValidInputs | ForcedComparison
        )
    }
}
