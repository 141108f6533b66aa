//! The listing of a procedure's requirements. Human-readable formats list only the selected requirements, and JSON
//! lists all of them.

use camfort_diagnostics::render::json::{SpanRecord, path_text};
use camfort_diagnostics::{Entry, Palette};
use camfort_source::{SourceTexts, Span};
use serde::Serialize;

use super::actionable::GlobalInputs;
use super::condition::ConditionRecord;
use super::requirement_line::{RequirementLine, undecided_origin_text};
use crate::backward::text::text;
use crate::backward::{Requirement, SourceLocation, Undecided};

/// The conditions that must hold on entry to a procedure for it not to stop the program.
#[derive(Clone, Debug)]
pub struct ProcedureRequirements {
    /// The procedure's name, in lower case.
    pub name: String,
    /// The qualified name of the unit.
    pub qualified_name: String,
    /// The span of the procedure's SUBROUTINE, FUNCTION or PROGRAM statement.
    pub span: Span,
    /// Whether no other procedure in the same file calls this procedure.
    pub is_outermost: bool,
    /// The requirements, in the order of the failing statements.
    pub requirements: Vec<Requirement>,
    /// The failure points whose condition could not be computed.
    pub undecided: Vec<Undecided>,
    /// The procedure's input arguments. The list is empty unless a JSON Schema of this procedure was requested.
    pub arguments: Vec<ArgumentRecord>,
}

/// An input argument of a procedure.
#[derive(Clone, Debug)]
pub struct ArgumentRecord {
    /// The argument's name, in lower case.
    pub name: String,
    /// The JSON Schema of the argument's type and shape.
    pub schema: serde_json::Value,
    /// The lower bound of each dimension, or `None` for a bound that is not constant.
    pub lower_bounds: Vec<Option<i64>>,
    pub is_optional: bool,
}

/// A procedure with the requirements that are selected for printing.
#[derive(Clone, Debug)]
pub struct RequirementsEntry<'p> {
    pub(super) procedure: &'p ProcedureRequirements,
    pub(super) inputs: &'p GlobalInputs,
    /// The requirements that human-readable formats list.
    pub(super) requirements: Vec<&'p Requirement>,
    /// The failure points whose condition could not be computed, and that human-readable formats list.
    pub(super) undecided: &'p [Undecided],
}

impl Entry for RequirementsEntry<'_> {
    const NAME: &'static str = "procedure";

    fn span(&self) -> Span {
        self.procedure.span
    }

    fn unit(&self) -> &str {
        &self.procedure.qualified_name
    }

    fn lines(&self, _: &SourceTexts, palette: &Palette) -> Vec<String> {
        let Palette { faint, good, .. } = palette;
        let requirement_lines = RequirementLine::group(&self.requirements);
        let texts: Vec<String> = requirement_lines.iter().map(RequirementLine::condition).collect();
        let width =
            texts.iter().map(|text| text.chars().count()).filter(|&width| width <= MAX_PADDED_WIDTH).max().unwrap_or(0);
        let line = |(text, requirement_line): (&String, &RequirementLine<'_>)| {
            let padding = " ".repeat(width.saturating_sub(text.chars().count()));
            format!("{faint}={faint:#} {good}{text}{good:#}{padding}  {}", requirement_line.origin_text())
        };
        let undecided_lines =
            self.undecided.iter().map(|failure| format!("{faint}={faint:#} {}", undecided_origin_text(failure)));
        texts.iter().zip(&requirement_lines).map(line).chain(undecided_lines).collect()
    }

    fn sentences(&self) -> Vec<(Span, String)> {
        let name = &self.procedure.name;
        let requirement_lines = RequirementLine::group(&self.requirements);
        let sentence =
            |line: &RequirementLine<'_>| format!("{name} requires {}  {}", line.condition(), line.origin_text());
        let failures = self.undecided.iter();
        let undecided_sentences =
            failures.map(|failure| format!("{name} requires what is {}", undecided_origin_text(failure)));
        requirement_lines
            .iter()
            .map(sentence)
            .chain(undecided_sentences)
            .map(|sentence| (self.procedure.span, sentence))
            .collect()
    }

    fn json<'e>(&'e self, texts: &'e SourceTexts) -> impl Serialize + 'e {
        let record = |requirement| RequirementRecord::new(requirement, self.inputs);
        ProcedureRecord {
            path: path_text(&texts.root().path),
            procedure: &self.procedure.name,
            unit: &self.procedure.qualified_name,
            span: SpanRecord::new(texts, self.procedure.span),
            is_outermost: self.procedure.is_outermost,
            requirements: self.procedure.requirements.iter().map(record).collect(),
            undecided: self.procedure.undecided.iter().map(GivenUpRecord::new).collect(),
        }
    }
}

/// The maximum width to which conditions are padded so that the locations after them line up.
const MAX_PADDED_WIDTH: usize = 60;

/// A procedure with its requirements.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct ProcedureRecord<'p> {
    /// The file.
    path: String,
    /// The procedure's name, in lower case.
    procedure: &'p str,
    /// The qualified name of the unit: `module::procedure`.
    unit: &'p str,
    /// The statement that opens it.
    span: SpanRecord,
    /// Whether no other procedure of the file calls it.
    is_outermost: bool,
    /// The requirements on entry, in the order of the failing statements. A requirement that follows from earlier ones
    /// may be omitted.
    requirements: Vec<RequirementRecord<'p>>,
    /// The failure points whose condition could not be computed.
    undecided: Vec<GivenUpRecord<'p>>,
}

/// A requirement.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct RequirementRecord<'p> {
    /// The condition as Fortran.
    text: String,
    /// The condition as a tree.
    condition: ConditionRecord,
    /// The location of the failure.
    at: PlaceRecord,
    /// The message that the program prints there.
    message: Option<&'p str>,
    /// The calls that lead there, the outermost first.
    via: Vec<PlaceRecord>,
    /// Whether the program stops there exactly when this condition is false and all earlier ones hold.
    exact: bool,
    /// Whether it is exact and is decided by dummy arguments and namelist variables, so that a caller can act on it.
    actionable: bool,
    /// The reason why it is approximate.
    #[serde(skip_serializing_if = "Option::is_none")]
    because: Option<CauseRecord>,
}

impl<'p> RequirementRecord<'p> {
    fn new(requirement: &'p Requirement, inputs: &GlobalInputs) -> Self {
        let visible_condition = requirement.displayed_condition();
        let unknown = requirement.condition.first_unknown();
        RequirementRecord {
            text: text(&visible_condition),
            condition: ConditionRecord::new(&visible_condition),
            at: PlaceRecord::new(&requirement.location),
            message: requirement.message.as_deref(),
            via: requirement.call_chain.iter().map(PlaceRecord::new).collect(),
            exact: unknown.is_none(),
            actionable: inputs.is_actionable(&requirement.condition),
            because: unknown.map(|unknown| CauseRecord {
                at: PlaceRecord::new(&unknown.location),
                value: Some(unknown.display_name.to_string()).filter(|value| !value.is_empty()),
            }),
        }
    }
}

/// A failure point whose condition could not be computed.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct GivenUpRecord<'p> {
    /// The location of the failure.
    at: PlaceRecord,
    /// The message that the program prints there.
    message: Option<&'p str>,
    /// The calls that lead there, the outermost first.
    via: Vec<PlaceRecord>,
    /// The reason: `too large`, `control jumps into a loop`, `the condition is unknown`, `the procedure calls itself`
    /// or `too many nested calls`.
    reason: &'static str,
}

impl<'p> GivenUpRecord<'p> {
    fn new(undecided: &'p Undecided) -> Self {
        GivenUpRecord {
            at: PlaceRecord::new(&undecided.location),
            message: undecided.message.as_deref(),
            via: undecided.call_chain.iter().map(PlaceRecord::new).collect(),
            reason: undecided.reason.text(),
        }
    }
}

/// The statement that makes a requirement approximate.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct CauseRecord {
    /// The statement.
    at: PlaceRecord,
    /// The value that it may change, or `null` if it decides the path.
    value: Option<String>,
}

/// A position in any file.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct PlaceRecord {
    /// The file.
    path: String,
    /// The line, from 1.
    line: u32,
    /// The column, from 1.
    column: u32,
}

impl PlaceRecord {
    fn new(location: &SourceLocation) -> Self {
        PlaceRecord { path: path_text(&location.file), line: location.line, column: location.column }
    }
}
