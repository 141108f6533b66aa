//! The names and help texts of option values that map to library types.

use clap::ValueEnum;
use clap::builder::PossibleValue;

use crate::analysis::stencil::check::Require;
use crate::analysis::survey::render::SurveyFormat;
use crate::diagnostics::{Format, Level};
use crate::solve::DecisionProcedure;

/// Implements clap's `ValueEnum` for library types, given the name and the help text of each value.
macro_rules! choices {
    ($($type:ident { $($(#[$condition:meta])? $value:ident = $name:literal: $help:literal,)* })*) => {$(
        impl ValueEnum for $type {
            fn value_variants<'a>() -> &'a [Self] {
                &[$($(#[$condition])? $type::$value),*]
            }

            fn to_possible_value(&self) -> Option<PossibleValue> {
                Some(match self {
                    $($(#[$condition])? $type::$value => PossibleValue::new($name).help($help),)*
                })
            }
        }
    )*};
}

choices! {
    Format {
        Full = "full": "Human-readable, with source lines",
        Concise = "concise": "One line per finding, for people and editors",
        Json = "json": "One JSON document",
        Jsonl = "jsonl": "JSON, one record per line",
        Sarif = "sarif": "SARIF 2.1.0",
        Github = "github": "Workflow commands of GitHub Actions",
        Gitlab = "gitlab": "The Code Quality report of GitLab",
        Junit = "junit": "JUnit XML",
        Rdjsonl = "rdjsonl": "reviewdog diagnostics, one JSON object per line",
        Html = "html": "One self-contained page for a browser",
    }
    SurveyFormat {
        Full = "full": "Human-readable tables",
        Json = "json": "The tables as one JSON document",
        Csv = "csv": "The tables as CSV",
        Html = "html": "One self-contained page for a browser",
        Rows = "rows": "CSV, one row per array computation",
        #[cfg(feature = "parquet")]
        Parquet = "parquet": "Parquet, one row per array computation",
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
    Require {
        Nothing = "nothing": "None",
        Nontrivial = "nontrivial": "Computations whose specification would say more than `pointed`",
        All = "all": "All computations that can have a specification",
    }
}
