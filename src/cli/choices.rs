//! The names and help texts of option values that map to library types.

use camfort_diagnostics::{Format, Level};
use camfort_solve::DecisionProcedure;
use camfort_source::FormChoice;
use camfort_survey::render::SurveyFormat;
use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};

use super::arguments::AnalysedBranches;

/// A type whose values are chosen by name, on the command line or in the configuration. Unlike clap's `ValueEnum`, this
/// trait can be implemented here for the types of other crates.
pub(super) trait Choice: Copy + PartialEq + Send + Sync + 'static {
    /// Returns each value with its name and help text.
    fn choices() -> Vec<(Self, PossibleValue)>;

    fn from_name(name: &str) -> Option<Self> {
        Self::choices()
            .into_iter()
            .find_map(|(value, possible_value)| possible_value.matches(name, false).then_some(value))
    }

    /// Returns the parser for a command-line option of this type.
    fn parser() -> impl TypedValueParser<Value = Self> {
        let names = PossibleValuesParser::new(Self::choices().into_iter().map(|(_, possible_value)| possible_value));
        names.try_map(|name| Self::from_name(&name).ok_or("unknown value"))
    }
}

/// Implements [`Choice`] for some types, given the name of each value and perhaps its help text.
macro_rules! choices {
    ($($type:ident { $($value:ident = $name:literal $(: $help:literal)?,)* })*) => {$(
        impl Choice for $type {
            fn choices() -> Vec<(Self, PossibleValue)> {
                vec![$(($type::$value, PossibleValue::new($name)$(.help($help))?)),*]
            }
        }
    )*};
}

choices! {
    FormChoice { Auto = "auto", Fixed = "fixed", Free = "free", }
    AnalysedBranches { All = "all", Primary = "primary", }
    Format {
        Full = "full": "Human-readable, with source lines",
        Concise = "concise": "One line per finding, for people and editors",
        Json = "json": "One JSON document",
        Jsonl = "jsonl": "JSON, one record per line",
        Sarif = "sarif": "SARIF 2.1.0",
        Github = "github": "Workflow commands of GitHub Actions",
        Gitlab = "gitlab": "The Code Quality report of GitLab",
        Junit = "junit": "JUnit XML",
        Html = "html": "One self-contained page for a browser",
    }
    SurveyFormat {
        Full = "full": "Human-readable tables",
        Json = "json": "The tables as one JSON document",
        Csv = "csv": "The tables as CSV",
        Html = "html": "One self-contained page for a browser",
        Rows = "rows": "CSV, one row per array computation",
    }
    Level {
        Off = "off": "Do not report the findings",
        Note = "note": "Report the findings as notes",
        Warning = "warning": "Report the findings as warnings",
        Error = "error": "Report the findings as errors",
    }
    DecisionProcedure {
        Z3 = "z3": "Z3",
        Native = "native": "The native procedure",
        Both = "both": "Both; a disagreement is an error",
    }
}
