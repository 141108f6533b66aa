//! The obligations that an analysis attaches to a statement.

use crate::diagnostics::Rule;
use crate::source::Span;
use crate::symbolic::{Condition, Term};

use super::footprint::DummyAccess;
use super::point::Point;
use super::region::LoopRegionId;

/// A condition that must hold whenever a statement is executed.
#[derive(Clone, Debug)]
pub struct Obligation {
    /// The rule that is violated otherwise.
    pub rule: &'static Rule,
    /// The part of the statement that requires it.
    pub span: Span,
    /// The condition under which that part is executed, given that the statement is.
    pub guard: Condition,
    /// The condition that must hold.
    pub condition: Condition,
    /// The loops inside the statement (FORALL, implied DO) around the part, outermost first.
    pub regions: Vec<LoopRegionId>,
    /// The details for the message.
    pub subject: Subject,
    /// The reason why a violation may be harmless. Such an obligation is neither a fact for later statements nor a
    /// precondition.
    pub tolerance: Option<Tolerance>,
}

/// A reason why the violation of an obligation may be harmless.
#[derive(Clone, Debug)]
pub enum Tolerance {
    /// The subscript runs on into the following columns of a contiguous array.
    Walk,
    /// The called procedure is not known to access all of its dummy array. The condition says that the actual argument
    /// has the elements that it is known to access.
    UnusedSurplus(Condition),
}

/// The subject of an obligation, for the message of a finding.
#[derive(Clone, Debug)]
pub enum Subject {
    /// A subscript or a bound of a section.
    Subscript(BoundedSubscript),
    /// Two shapes that must conform.
    Shapes {
        /// The text and extent of the first operand.
        left: (String, Term),
        /// The text and extent of the second operand.
        right: (String, Term),
        /// The dimension, from 1.
        dimension: usize,
    },
    /// Two other sizes, of which one must be at least the other.
    Sizes {
        /// The available size.
        there: Amount,
        /// The required size.
        needed: Amount,
    },
    /// A precondition of a callee.
    Callee {
        /// The name of the callee.
        procedure: String,
        /// The file of the statement that requires it, unless that is the current file.
        file: Option<std::path::PathBuf>,
        /// The line of that statement.
        line: u32,
        /// The text of the precondition.
        text: String,
    },
}

/// A size, with the clause that describes it: `'x' has 5 elements`.
#[derive(Clone, Debug)]
pub struct Amount {
    /// The text before the number: `'x' has`.
    pub clause: String,
    /// The number.
    pub number: Term,
    /// Whether the word "elements" follows the number.
    pub of_elements: bool,
}

impl Amount {
    /// Creates a number of elements.
    pub fn of_elements(clause: impl Into<String>, number: Term) -> Self {
        Amount { clause: clause.into(), number, of_elements: true }
    }

    /// Creates a plain number.
    pub fn new(clause: impl Into<String>, number: Term) -> Self {
        Amount { clause: clause.into(), number, of_elements: false }
    }

    /// Formats the clause with `number` as the text of the number.
    pub fn text(&self, number: &str) -> String {
        let unit = match (self.of_elements, number) {
            (false, _) => "",
            (true, "1") => " element",
            (true, _) => " elements",
        };
        format!("{} {number}{unit}", self.clause)
    }
}

/// A subscript and the bounds within which it must lie.
#[derive(Clone, Debug)]
pub struct BoundedSubscript {
    /// The reference: `a(i-1,j)`.
    pub reference: String,
    /// The array: `a`.
    pub array: String,
    /// The dimension, from 1, and the rank.
    pub dimension: (usize, usize),
    /// The value.
    pub value: Term,
    /// The lower bound.
    pub lower: Term,
    /// The upper bound, if there is one.
    pub upper: Option<Term>,
}

/// An array that a statement names. An equality between its extents may be reported.
#[derive(Clone, Debug)]
pub struct NamedArray {
    /// Its name.
    pub name: String,
    /// Its extents, where they are known.
    pub extents: Vec<Option<Term>>,
    /// Whether the unit does not declare its shape, so that an obligation on it applies to every caller's array.
    pub is_contract: bool,
    /// Whether its bounds are named constants, which may differ in another build.
    pub has_named_bounds: bool,
    /// Whether one of these constants is 0.
    pub has_zero_capacity: bool,
}

/// The obligations of a statement, and related information.
#[derive(Clone, Debug, Default)]
pub struct StatementObligations {
    /// The obligations, in order of evaluation.
    pub demands: Vec<Obligation>,
    /// The extents of operands. They are assumed to be at least 1 where possible.
    pub operands: Vec<Term>,
    /// The arrays that the statement names.
    pub arrays: Vec<NamedArray>,
    /// Behaviour that does not make the program fail but is probably unintended.
    pub oddities: Vec<Anomaly>,
    /// Its references to dummy arrays of explicit shape or assumed size.
    pub accesses: Vec<DummyAccess>,
}

/// Valid but probably unintended behaviour of a statement. It is reported only if it is certain.
#[derive(Clone, Debug)]
pub struct Anomaly {
    /// The rule.
    pub rule: &'static Rule,
    /// The part of the statement.
    pub span: Span,
    /// The condition under which that part is executed, given that the statement is.
    pub guard: Condition,
    /// The condition under which the behaviour would be normal.
    pub meant: Condition,
    /// The message of the finding.
    pub message: String,
}

/// An analysis that generates the obligations of statements.
pub trait DemandSource {
    /// Returns the obligations of a statement.
    fn demands(&self, point: &mut Point<'_, '_>) -> StatementObligations;

    /// Returns the extents of an expression, if they are known. A scalar has none.
    fn shape(&self, point: &mut Point<'_, '_>, expression: &crate::syntax::Expression) -> Option<Vec<Term>>;

    /// Returns the number of elements that an actual argument passes by sequence association, if that is known.
    fn storage(&self, point: &mut Point<'_, '_>, actual: &crate::syntax::Expression) -> Option<Term>;
}
