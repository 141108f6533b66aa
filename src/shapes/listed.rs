//! The listing of a procedure: its preconditions (`--assumptions`) and its undecided checks (`--undecided`).

use std::sync::Arc;

use camfort_diagnostics::render::json::path_text;
use camfort_diagnostics::{Entry, Palette, Rule};
use camfort_source::{SourceTexts, Span};
use camfort_syntax::{Tree, UnitId};
use serde::{Deserialize, Serialize};

use crate::forward::{Assumption, ProcedureSummary};

/// A statement for which the analysis could not decide whether a shape or bounds check certainly fails.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct UndecidedStatement {
    pub line: u32,
    /// The statement's obligations that do not always hold, each with its rule.
    pub obligations: Vec<(&'static Rule, String)>,
    /// The reason why the statement is undecided, worded as a clause.
    pub reason: String,
}

/// Which details of each procedure the user asked to have listed.
#[derive(Clone, Copy, Default, Debug, Serialize, Deserialize)]
pub struct ListingOptions {
    /// Whether to list the preconditions of each procedure.
    pub assumptions: bool,
    /// Whether to list the undecided checks of each procedure.
    pub undecided: bool,
}

impl ListingOptions {
    /// Returns whether any detail is shown.
    pub fn is_any(self) -> bool {
        self.assumptions || self.undecided
    }
}

/// A procedure or main program as it is listed by `--assumptions` and `--undecided`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ListedProcedure {
    /// The name of the unit, qualified by its hosts.
    unit: String,
    /// The span of the unit's first statement.
    span: Span,
    /// The procedure's summary, which holds its preconditions, or `None` for a main program.
    procedure: Option<Arc<ProcedureSummary>>,
    undecided: Vec<UndecidedStatement>,
    pub options: ListingOptions,
}

impl ListedProcedure {
    pub fn new(
        tree: &Tree,
        unit: UnitId,
        procedure: Option<Arc<ProcedureSummary>>,
        undecided: Vec<UndecidedStatement>,
    ) -> Self {
        let program_unit = &tree.units[unit];
        let span = tree.statements[program_unit.opening.unwrap_or(program_unit.first)].span;
        ListedProcedure { unit: tree.unit_path(unit), span, procedure, undecided, options: ListingOptions::default() }
    }

    fn name(&self) -> &str {
        self.procedure.as_ref().map_or(self.unit.as_str(), |procedure| &procedure.name)
    }

    /// Returns the preconditions in order, each with its rule and text.
    fn preconditions(&self) -> impl Iterator<Item = (&Assumption, &'static Rule, &str)> {
        self.procedure.iter().flat_map(|procedure| &procedure.assumptions).flat_map(|assumption| {
            let other_obligations = assumption.other_obligations.iter().map(|(rule, text)| (*rule, text.as_str()));
            std::iter::once((assumption.rule, assumption.text.as_str()))
                .chain(other_obligations)
                .map(move |(rule, text)| (assumption, rule, text))
        })
    }

    /// Returns the text and the origin of each precondition and undecided check that the options select.
    fn listed_checks(&self) -> impl Iterator<Item = (&str, String)> {
        let preconditions = self.preconditions().filter(|_| self.options.assumptions);
        let undecided = self.undecided_checks().filter(|_| self.options.undecided);
        preconditions
            .map(|(precondition, rule, text)| (text, precondition_origin(precondition, rule)))
            .chain(undecided.map(|(statement, rule, text)| (text, undecided_origin(statement, rule))))
    }

    /// Returns the undecided checks, each with its statement, rule and text.
    fn undecided_checks(&self) -> impl Iterator<Item = (&UndecidedStatement, &'static Rule, &str)> {
        self.undecided.iter().flat_map(|statement| {
            statement.obligations.iter().map(move |(rule, text)| (statement, *rule, text.as_str()))
        })
    }
}

impl Entry for ListedProcedure {
    const NAME: &'static str = "procedure";

    fn span(&self) -> Span {
        self.span
    }

    fn unit(&self) -> &str {
        &self.unit
    }

    fn lines(&self, _: &SourceTexts, palette: &Palette) -> Vec<String> {
        let Palette { faint, good, .. } = palette;
        let line = |(text, source): (&str, String)| format!("{faint}={faint:#} {good}{text}{good:#}  {source}");
        let mut lines: Vec<String> = self.listed_checks().map(line).collect();
        lines.dedup();
        lines
    }

    fn sentences(&self) -> Vec<(Span, String)> {
        let sentence = |(text, source)| (self.span, format!("{} requires {text}  {source}", self.name()));
        self.listed_checks().map(sentence).collect()
    }

    fn json<'e>(&'e self, texts: &'e SourceTexts) -> impl Serialize + 'e {
        let (path, start, _) = texts.locate(self.span);
        let requirements = self.preconditions().map(|(assumption, rule, text)| AssumptionRecord {
            text,
            rule: rule.code,
            path: path_text(&assumption.file),
            line: assumption.line,
            exact: assumption.is_exact,
        });
        let undecided_records = self.undecided_checks().map(|(statement, rule, text)| UndecidedRecord {
            text,
            rule: rule.code,
            line: statement.line,
            why: &statement.reason,
        });
        ShapesProcedureRecord {
            procedure: &self.unit,
            path: path_text(path),
            line: start.line,
            requires: requirements.collect(),
            undecided: undecided_records.collect(),
        }
    }
}

/// Formats `exact` or `approx.`, the rule code and the source line of a precondition.
fn precondition_origin(assumption: &Assumption, rule: &Rule) -> String {
    format!("{}  {}  line {}", if assumption.is_exact { "exact" } else { "approx." }, rule.code, assumption.line)
}

/// Formats the rule, line and reason of an undecided check.
fn undecided_origin(statement: &UndecidedStatement, rule: &Rule) -> String {
    format!("undecided  {}  line {}  ({})", rule.code, statement.line, statement.reason)
}

/// A procedure in the JSON output.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(super) struct ShapesProcedureRecord<'p> {
    /// The name of the unit, qualified by its hosts: `module::procedure`.
    procedure: &'p str,
    /// The file.
    path: String,
    /// The line of the statement that opens it.
    line: u32,
    /// The preconditions, in the order of the statements that require them.
    requires: Vec<AssumptionRecord<'p>>,
    /// The checks for which it could not be decided whether they certainly fail.
    undecided: Vec<UndecidedRecord<'p>>,
}

/// An undecided check in the JSON output.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct UndecidedRecord<'p> {
    /// The condition, in the procedure's own names.
    text: &'p str,
    /// The code of the rule that is violated if the condition does not hold.
    rule: &'p str,
    /// The line of the statement that requires it.
    line: u32,
    /// The reason why it is undecided, as a clause.
    why: &'p str,
}

/// A precondition in the JSON output.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct AssumptionRecord<'p> {
    /// The condition, in the procedure's own names.
    text: &'p str,
    /// The code of the rule that is violated if the condition does not hold.
    rule: &'p str,
    /// The file of the statement that requires it.
    path: String,
    /// The assumption's line.
    line: u32,
    /// Whether the statement fails exactly when the condition does not hold. Otherwise it only may fail.
    exact: bool,
}
