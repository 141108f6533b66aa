//! Reconciles the verdicts for two builds, if nothing states which of them is the real one.

use camfort_diagnostics::{Finding, paths};
use camfort_project::workspace::ListedOptions;

use super::{OtherChange, ProcedureResult, Verdict, untested_text};
use crate::cause::Cause;
use crate::changes::text::ChangedText;
use crate::rules;

const COMPLETE_DATABASE: &str =
    "rebuild all files to complete the database, or state their dialect and macros in camfort.toml";

/// The way in which a build differs from the usual one.
#[derive(Clone, Copy)]
pub(crate) enum OtherBuild<'b> {
    /// The default reals have 8 bytes where nothing states their kind.
    PromotedReals,
    /// The files that the compilation database omits have the options of some listed files.
    Completed(&'b ListedOptions),
}

impl OtherBuild<'_> {
    fn cause(self) -> Cause {
        match self {
            OtherBuild::PromotedReals => Cause::UnknownKind,
            OtherBuild::Completed(_) => Cause::OmittedFile,
        }
    }

    /// Returns a clause with the verdicts for the usual build and for this one.
    fn reason(self, verdicts: [Verdict; 2]) -> String {
        let [usual, other] = verdicts.map(|verdict| match verdict {
            Verdict::Same => "the same",
            Verdict::SameUpToRounding => "rounded differently",
            Verdict::NotCompared => "undecided",
            Verdict::Differs => "different",
        });
        match self {
            OtherBuild::PromotedReals => {
                format!("they are {usual} if a default real has 4 bytes, but {other} if it has 8")
            }
            OtherBuild::Completed(listed) => format!(
                "they are {other} if the files that the compilation database omits have the options of '{}', but \
                 {usual} if they have none",
                paths::text(&paths::shortened(&listed.file))
            ),
        }
    }

    fn help(self) -> &'static str {
        match self {
            OtherBuild::PromotedReals => {
                "state the kind of your build in camfort.toml: `default-real = 4`, or 8 for `-r8` and the like"
            }
            OtherBuild::Completed(_) => COMPLETE_DATABASE,
        }
    }
}

/// The effect of a verdict on the gate.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Effect {
    Passes,
    NeedsReview,
    Fails,
}

impl Effect {
    fn new(verdict: Verdict, accepted: Verdict) -> Self {
        match verdict {
            _ if verdict <= accepted => Effect::Passes,
            Verdict::NotCompared => Effect::NeedsReview,
            Verdict::Same | Verdict::SameUpToRounding | Verdict::Differs => Effect::Fails,
        }
    }
}

/// Changes a result to "not compared" if its result in another `build` has another effect, and returns the indices of
/// the changed results. A procedure that one list lacks has not changed in that build.
pub(crate) fn reconcile(
    results: &mut Vec<ProcedureResult>,
    mut other_results: Vec<ProcedureResult>,
    build: OtherBuild<'_>,
    accepted: Verdict,
) -> Vec<usize> {
    let is_same_subject = |left: &ProcedureResult, right: &ProcedureResult| {
        (&left.path, &left.procedure, &left.location) == (&right.path, &right.procedure, &right.location)
    };
    for other in other_results.iter().filter(|other| other.verdict > accepted) {
        if !results.iter().any(|result| is_same_subject(result, other)) {
            results.push(other.unchanged());
        }
    }

    let mut undecided = Vec::new();
    for (index, result) in results.iter_mut().enumerate() {
        let other = other_results.extract_if(.., |other| is_same_subject(result, other)).next();
        let other = other.unwrap_or_else(|| result.unchanged());
        match [result.verdict, other.verdict].map(|verdict| Effect::new(verdict, accepted)) {
            [Effect::Passes, Effect::Passes] => result.verdict = result.verdict.max(other.verdict),
            [usual_effect, other_effect] if usual_effect == other_effect => {}
            _ => {
                let reason = build.reason([result.verdict, other.verdict]);
                // The finding of the worse verdict marks the edit.
                let mut findings = [std::mem::take(&mut result.findings), other.findings];
                if other.verdict > result.verdict {
                    findings.reverse();
                }
                result.leave_undecided(build.cause(), reason, build.help(), &findings.concat());
                undecided.push(index);
            }
        }
    }
    undecided
}

/// Returns the verdict on an edited text if some sets of macros were not tried for the files that the compilation
/// database omits. A text whose statements have not changed gets none.
pub(crate) fn untried_macros(text: &ChangedText) -> Option<OtherChange> {
    let reason = "the files that the compilation database omits may have more sets of macros than were tried";
    let mut change = untested_text(text.first_changed_place()?, Cause::OmittedFile, reason);
    change.finding.set_help(COMPLETE_DATABASE);
    change.finding.add_change(text.digest());
    Some(change)
}

impl ProcedureResult {
    /// Returns the result for the same subject, in a build in which it has not changed.
    fn unchanged(&self) -> Self {
        ProcedureResult { verdict: Verdict::Same, cause: None, reason: None, findings: Vec::new(), ..self.clone() }
    }

    /// Sets the verdict "not compared", with one finding that stands for the `findings` and has the marks of the first.
    /// `reason` is a clause.
    pub(super) fn leave_undecided(&mut self, cause: Cause, reason: String, help: &str, findings: &[Finding]) {
        // A caller without findings has inherited its verdict from a callee, which has the finding.
        if let Some(Finding { location, marks, notes, .. }) = findings.first().cloned() {
            let message = format!("The results of '{}' are not compared: {reason}", self.name);
            let mut finding = Finding { marks, notes, ..Finding::new(&rules::RESULTS_NOT_COMPARED, location, message) };
            finding.set_help(help);
            findings.iter().for_each(|other| finding.add_change_of(other));
            self.findings.push(finding);
        }
        (self.verdict, self.cause, self.reason) = (Verdict::NotCompared, Some(cause), Some(reason));
    }
}
