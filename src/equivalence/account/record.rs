//! The entries of the account.

use std::fmt;

use camfort_diagnostics::{Location, paths};
use camfort_project::workspace::Side;
use serde::Serialize;

use crate::cause::Cause;
use crate::changes::text::{ChangedText, Item};
use crate::verdict::ProcedureResult;

/// The three ways in which a changed line is accounted for.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
enum ChangeClass {
    NoEffect,
    Tested,
    NotCompared,
}

/// The evidence about a changed line. If there are several reasons, the last one in this list holds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "ChangeReason"))]
#[serde(rename_all = "kebab-case")]
pub(super) enum Reason {
    NoCode,
    OutsidePaths,
    Hint,
    SameMeaning,
    Unused,
    Overwritten,
    Moved,
    Dependents,
    Verdict,
    OtherValue,
    NoVerdict,
    Declaration,
    Directive,
    Conditions,
    Uncompiled,
    MissingInclude,
    Template,
    Unread,
}

impl Reason {
    /// Returns the class, and a clause.
    fn meaning(self) -> (ChangeClass, &'static str) {
        use ChangeClass::*;
        match self {
            Reason::NoCode => (NoEffect, "it is not a statement in any build"),
            Reason::OutsidePaths => (NoEffect, "nothing in the given paths depends on it"),
            Reason::Hint => (NoEffect, "it only says how to compile other code"),
            Reason::SameMeaning => (NoEffect, "the code means the same as before"),
            Reason::Unused => (NoEffect, "no code common to both versions uses it"),
            Reason::Overwritten => (NoEffect, "the value is always overwritten before it is read"),
            Reason::Moved => (NoEffect, "it has moved with its procedure or module"),
            Reason::Dependents => (Tested, "each procedure that it affects was compared"),
            Reason::Verdict => (Tested, "its procedure was compared"),
            Reason::OtherValue => (Tested, "an initial value differs"),
            Reason::NoVerdict => (NotCompared, "a procedure that depends on it is not compared"),
            Reason::Declaration => (NotCompared, "no run tests this part of a declaration"),
            Reason::Directive => (NotCompared, "no run tests this directive"),
            Reason::Conditions => (NotCompared, "it depends on too many combinations of macros"),
            Reason::Uncompiled => (NotCompared, "lines changed that no preprocessor configuration compiles"),
            Reason::MissingInclude => (NotCompared, "the included file is missing"),
            Reason::Template => (NotCompared, "it is part of a template that no command expands"),
            Reason::Unread => (NotCompared, "it is not part of any compared procedure or module"),
        }
    }

    pub(super) fn clause(self) -> &'static str {
        self.meaning().1
    }

    /// Returns the cause, if the line is not compared and no other step has a finding about it.
    pub(super) fn cause(self) -> Option<Cause> {
        match self {
            Reason::Conditions | Reason::Uncompiled => Some(Cause::UncompiledLines),
            Reason::MissingInclude => Some(Cause::MissingSource),
            _ if self > Reason::Declaration => Some(Cause::UnreadText),
            _ => None,
        }
    }
}

/// The account of one statement or line that only one version has.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ChangeRecord {
    /// The file in the new version, unless it was deleted.
    path: String,
    /// The version that has the line.
    #[cfg_attr(feature = "schema", schemars(extend("enum" = ["old", "new"])))]
    version: &'static str,
    /// The number of the line in that version.
    line: u32,
    class: ChangeClass,
    reason: Reason,
}

impl ChangeRecord {
    pub(super) fn new(text: &ChangedText, side: Side, item: &Item, reason: Reason) -> Self {
        ChangeRecord {
            path: paths::text(text.path(Side::New)),
            version: side.name(),
            line: item.lines[0],
            class: reason.meaning().0,
            reason,
        }
    }

    /// Withdraws the evidence about this line, if it may have come from a result that is no longer decided.
    pub(crate) fn withdraw_evidence_of(&mut self, result: &ProcedureResult) {
        let has_line = |location: &Location| (location.start.line..=location.end.line).contains(&self.line);
        let location =
            if self.version == Side::Old.name() { result.old_location.as_ref() } else { Some(&result.location) };
        let is_inside = self.path == paths::text(&result.location.path) && location.is_some_and(has_line);
        let is_affected = match self.reason {
            Reason::Dependents | Reason::OtherValue => true,
            Reason::SameMeaning | Reason::Verdict => is_inside,
            _ => false,
        };
        if is_affected {
            (self.class, self.reason) = (ChangeClass::NotCompared, Reason::NoVerdict);
        }
    }
}

impl fmt::Display for ChangeRecord {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ChangeRecord { path, version, line, class, reason } = self;
        let class = match class {
            ChangeClass::NoEffect => "no effect",
            ChangeClass::Tested => "tested",
            ChangeClass::NotCompared => "not compared",
        };
        write!(formatter, "{path}:{line} ({version}): {class}: {}", reason.clause())
    }
}
