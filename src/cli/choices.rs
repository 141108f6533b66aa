//! The values of options and of the configuration that stand for a type of the library, and what help says of them.

use clap::ValueEnum;
use clap::builder::PossibleValue;

use crate::analysis::stencil::check::Require;
use crate::analysis::survey::render::SurveyFormat;
use crate::diagnostics::{Format, Level};
use crate::solve::DecisionProcedure;

/// The names of the values of a type, each with its meaning.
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
        Full = "full": "For a person, with the source lines",
        Concise = "concise": "For a person and editors, a line each",
        Json = "json": "One JSON document",
        Jsonl = "jsonl": "JSON, a line for each record",
        Sarif = "sarif": "SARIF 2.1.0",
        Github = "github": "Workflow commands of GitHub Actions",
        Gitlab = "gitlab": "The Code Quality report of GitLab",
        Junit = "junit": "JUnit's XML",
        Rdjsonl = "rdjsonl": "reviewdog's diagnostics, a line of JSON each",
        Html = "html": "One self-contained page for a browser",
    }
    SurveyFormat {
        Full = "full": "The tables, for a person",
        Json = "json": "The tables as one JSON document",
        Csv = "csv": "The tables as CSV",
        Html = "html": "A page that stands alone",
        Rows = "rows": "CSV, a row for each array computation",
        #[cfg(feature = "parquet")]
        Parquet = "parquet": "Parquet, a row for each array computation",
    }
    Level {
        Off = "off": "Findings are left out",
        Note = "note": "Findings are for information",
        Warning = "warning": "A person should look at them",
        Error = "error": "Something is wrong",
    }
    DecisionProcedure {
        Z3 = "z3": "Z3",
        Native = "native": "The native procedure",
        Both = "both": "Both; a disagreement is an error",
    }
    Require {
        Nothing = "nothing": "None",
        Nontrivial = "nontrivial": "Those for whose arrays more can be said than `pointed`",
        All = "all": "All for whose arrays something can be said",
    }
}
