//! The reasons why the reads of an array cannot be described.

use serde::{Deserialize, Serialize};

/// Why an array gets no specification (docs/reference/semantics.md, section 5).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum Reason {
    /// The reads have only absolute indices, as in `a(1,n)`, or leave the set of offsets unconstrained.
    AbsoluteOnly,
    /// An index such as `2*i`, `i*j`, `i + j`, `n - i`.
    NonNeighbourIndex,
    /// `i + n` with `n` not a compile-time constant.
    SymbolicOffset,
    /// A subscript is read from another array: `a(idx(i))`.
    IndirectIndex,
    /// The reads of the array, or the reads and the left side, do not agree on their induction variables.
    InconsistentInductionVariables,
    /// The left side uses one loop variable with different offsets: `a(i,i+1)`.
    SeveralOffsetsOnLeft,
    /// A subscript on the left side is not a neighbourhood index: `b(2*i)` or `b(idx(i))`.
    LeftSideNotNeighbour,
    /// A subscript changes in the loop but has no induction variable, such as a scalar that the loop assigns.
    LoopVaryingIndex,
    /// A scalar carries the element, and not every iteration refreshes that scalar.
    UnknownAge,
    /// It is unknown whether the name is an array or a function.
    UndeclaredArray,
    /// An unparsed statement may define a scalar that flows to the computation.
    UnparsedStatementInFlow,
    /// A missing include file may define a scalar that flows to the computation.
    MissingInclude,
    /// The array is passed to a procedure whose reads are unknown.
    ProcedureInFlow,
    /// An array section with a stride.
    StridedSection,
    /// An array section that seems longer or shorter than the left side.
    SectionLength,
    /// The statement is not an assignment, a condition, a loop or a CALL. It is usually input or output.
    NotAComputation,
    /// The statement shares its line with others, so no comment can apply to it alone.
    SeveralStatementsOnLine,
    /// A name in the comment would also denote another array, or a macro.
    NameClash,
    /// A macro or fypp generates the statement or the reads, and the comment could not describe every expansion.
    InsideMacro,
    /// The statement is in an included file that cannot be annotated: the file is not an input, or the files that
    /// include it infer different specifications.
    InsideInclude,
    /// Different preprocessor configurations give the statement different specifications.
    ConfigurationsDiffer,
    /// The search for reads was cut short, because a statement flows in from too many iterations or the work limit for
    /// the unit was reached.
    SearchLimit,
    /// `check` rejects the inferred text, which is a fault of this program. An operator gives way to its region.
    RejectedByCheck,
    /// An index is clamped at the size of another dimension: `h(min(i+1, ny), j)`.
    ForeignClamp,
}

impl Reason {
    pub const ALL: [Reason; 24] = [
        Reason::AbsoluteOnly,
        Reason::NonNeighbourIndex,
        Reason::SymbolicOffset,
        Reason::IndirectIndex,
        Reason::InconsistentInductionVariables,
        Reason::SeveralOffsetsOnLeft,
        Reason::LeftSideNotNeighbour,
        Reason::LoopVaryingIndex,
        Reason::UnknownAge,
        Reason::UndeclaredArray,
        Reason::UnparsedStatementInFlow,
        Reason::MissingInclude,
        Reason::ProcedureInFlow,
        Reason::StridedSection,
        Reason::SectionLength,
        Reason::NotAComputation,
        Reason::SeveralStatementsOnLine,
        Reason::NameClash,
        Reason::InsideMacro,
        Reason::InsideInclude,
        Reason::ConfigurationsDiffer,
        Reason::SearchLimit,
        Reason::RejectedByCheck,
        Reason::ForeignClamp,
    ];

    /// Returns the name used in reports, JSON and the survey.
    pub fn name(self) -> &'static str {
        match self {
            Reason::AbsoluteOnly => "absolute-only",
            Reason::NonNeighbourIndex => "non-neighbour-index",
            Reason::SymbolicOffset => "symbolic-offset",
            Reason::IndirectIndex => "indirect-index",
            Reason::InconsistentInductionVariables => "inconsistent-induction-variables",
            Reason::SeveralOffsetsOnLeft => "several-offsets-on-left",
            Reason::LeftSideNotNeighbour => "left-side-not-neighbour",
            Reason::LoopVaryingIndex => "loop-varying-index",
            Reason::UnknownAge => "unknown-age",
            Reason::UndeclaredArray => "undeclared-array",
            Reason::UnparsedStatementInFlow => "unparsed-statement-in-flow",
            Reason::MissingInclude => "missing-include",
            Reason::ProcedureInFlow => "procedure-in-flow",
            Reason::StridedSection => "strided-section",
            Reason::SectionLength => "section-length",
            Reason::NotAComputation => "not-a-computation",
            Reason::SeveralStatementsOnLine => "several-statements-on-line",
            Reason::NameClash => "name-clash",
            Reason::InsideMacro => "inside-macro",
            Reason::InsideInclude => "inside-include",
            Reason::ConfigurationsDiffer => "configurations-differ",
            Reason::SearchLimit => "search-limit",
            Reason::RejectedByCheck => "rejected-by-check",
            Reason::ForeignClamp => "foreign-clamp",
        }
    }

    /// Returns a human-readable explanation.
    pub fn explanation(self) -> &'static str {
        match self {
            Reason::AbsoluteOnly => "a read has only fixed indices, so it has no stencil shape",
            Reason::NonNeighbourIndex => "an index is neither i + c nor fixed in the loop",
            Reason::SymbolicOffset => "an offset is not known at compile time",
            Reason::IndirectIndex => "an index is itself read from an array or computed by a function",
            Reason::InconsistentInductionVariables => {
                "the loop variables of the reads and of the left side do not agree"
            }
            Reason::SeveralOffsetsOnLeft => "a loop variable appears on the left side with two different offsets",
            Reason::LeftSideNotNeighbour => "an index on the left side is not of the form i + c",
            Reason::LoopVaryingIndex => "an index without a loop variable changes inside the loop",
            Reason::UnknownAge => "a scalar carries the element from an unknown earlier iteration",
            Reason::UndeclaredArray => "it is not known whether this is an array or a function",
            Reason::UnparsedStatementInFlow => "a statement that may affect this one could not be parsed",
            Reason::MissingInclude => "a missing include file may change a scalar that the statement uses",
            Reason::ProcedureInFlow => "a called procedure may read more of the array than the element passed to it",
            Reason::StridedSection => "an array section has a stride",
            Reason::SectionLength => "an array section does not seem to have the same length as the others",
            Reason::NotAComputation => "the statement is not an assignment, a condition, a loop or a CALL",
            Reason::SeveralStatementsOnLine => "the statement shares its line with another one",
            Reason::NameClash => "a name in the comment would also denote another array, or a macro",
            Reason::InsideMacro => "a macro or fypp may generate other reads",
            Reason::InsideInclude => {
                "the statement is in an included file that is not an input, or whose includers read it differently"
            }
            Reason::ConfigurationsDiffer => "the reads depend on which preprocessor branches are compiled",
            Reason::SearchLimit => "the statement depends on too many other assignments",
            Reason::RejectedByCheck => {
                "`check` rejects the inferred text, so at most a region is written (please report this)"
            }
            Reason::ForeignClamp => "an index is clamped at the size of another dimension",
        }
    }
}
