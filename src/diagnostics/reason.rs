//! The reasons for which a finding is less severe than its rule.
//!
//! A rule never sets a severity. It reports at the level of its [`Rule`](super::Rule), and passes each doubt to
//! [`lower_severity`](super::Finding::lower_severity) as a [`Reason`]. The user then sees why a finding is only a note,
//! and a fixture can name the reason that it expects.

use heck::ToKebabCase;

use super::rule::Severity;

/// A reason to lower the severity of a finding. Define reasons with [`reasons!`](crate::reasons).
pub trait Reason {
    /// Returns the identifier of the reason, in camel case. It is unique within the reason's type.
    fn identifier(&self) -> &'static str;

    /// Returns the highest severity that a finding with this reason can have.
    fn severity(&self) -> Severity;

    /// Returns the explanation for the user: one sentence, with a capital first letter and no final period.
    fn sentence(&self) -> String;
}

/// Returns the name of a reason in JSON and in fixtures, given its identifier: `only-printed` for `OnlyPrinted`.
pub fn reason_name(identifier: &str) -> String {
    identifier.to_kebab_case()
}

/// Defines an enum of [`Reason`]s. Each variant has a severity and a sentence, which may interpolate the fields of the
/// variant. The constant `IDENTIFIERS` lists the variants.
#[macro_export]
macro_rules! reasons {
    (
        $(#[$attribute:meta])*
        $visibility:vis enum $name:ident {$(
            $(#[$variant_attribute:meta])*
            $variant:ident $({ $($field:ident: $type:ty),* })? => $severity:ident: $sentence:literal,
        )*}
    ) => {
        $(#[$attribute])*
        #[derive(Clone, PartialEq, Eq, Debug)]
        $visibility enum $name {
            $($(#[$variant_attribute])* $variant $({ $($field: $type),* })?,)*
        }

        impl $name {
            /// The identifiers of all reasons of this type.
            $visibility const IDENTIFIERS: &[&str] = &[$(stringify!($variant)),*];
        }

        impl $crate::Reason for $name {
            fn identifier(&self) -> &'static str {
                match self {
                    $(Self::$variant { .. } => stringify!($variant),)*
                }
            }

            fn severity(&self) -> $crate::Severity {
                match self {
                    $(Self::$variant { .. } => $crate::Severity::$severity,)*
                }
            }

            fn sentence(&self) -> String {
                match self {
                    $(Self::$variant $({ $($field),* })? => format!($sentence),)*
                }
            }
        }
    };
}

#[cfg(test)]
mod tests {
    use camfort_source::LineColumn;

    use crate::{Finding, Location, Severity, rules};

    crate::reasons! {
        enum Doubt {
            InCallee => Warning: "A callee does this",
            NeverUsed { name: String } => Note: "'{name}' is never used",
        }
    }

    #[test]
    fn a_finding_gets_the_lowest_severity_and_the_sentences_of_its_reasons() {
        let position = LineColumn { line: 1, column: 1 };
        let location = Location { path: "a.f90".into(), start: position, end: position };
        let mut finding = Finding::new(&rules::UNREADABLE_FILE, location, "Something");
        finding.lower_severity(Doubt::NeverUsed { name: "x".to_owned() });
        finding.lower_severity(Doubt::InCallee);
        assert_eq!(finding.severity, Severity::Note);
        assert_eq!(finding.remarks().collect::<Vec<_>>(), ["'x' is never used", "A callee does this"]);
        assert_eq!(finding.reasons, ["never-used", "in-callee"]);
        assert_eq!(Doubt::IDENTIFIERS, ["InCallee", "NeverUsed"]);
    }
}
