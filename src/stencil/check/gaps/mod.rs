//! Keeps the claims that cannot be judged because the source is incomplete.
//!
//! A *gap* is an include file or a module that is missing, a statement that does not parse or is an undefined macro,
//! a unit or a conditional that is not balanced, or a cutoff that was reached. The analysis reads around a gap as well
//! as it can, so a true claim can fail in any way: an array looks like a function, a constant like a variable, a loop
//! like straight code. These ways are not listed. A claim that does not hold counts as refuted only if a search through
//! the names that it depends on meets no gap. Otherwise it is not checked (S018), and no update deletes it. A library's
//! module stays missing for good, so there an update may replace the claim with one that holds without the module.

mod branches;
mod file;
mod search;

use camfort_diagnostics::{Finding, Gap, GapCause, paths};
use camfort_source::Span;
use camfort_syntax::Tree;

pub(super) use branches::disabled_comments;
pub(super) use search::GapSearch;

use super::attributed::AttributedFinding;
use super::verdict::Verdict;
use crate::rules;

/// Returns a gap at the first line of a span.
fn gap_at(tree: &Tree, cause: GapCause, span: Span) -> Gap {
    let (path, start, _) = tree.source.texts.locate(span);
    Gap::at_line(cause, path, start.line)
}

/// Returns a clause that identifies a gap, such as `module 'grid' was not found`.
fn clause(Gap { cause, path, first_line, .. }: &Gap) -> String {
    let place = format!("line {first_line} of '{}'", paths::text(path));
    match cause {
        GapCause::Unparsed => format!("{place} could not be parsed"),
        GapCause::Unexpanded => format!("the macro at {place} was not expanded"),
        GapCause::Unbalanced => format!("the nesting at {place} is not balanced"),
        GapCause::NoUnit => format!("the unit at {place} has no opening statement"),
        _ => cause.to_string(),
    }
}

impl AttributedFinding {
    /// Returns whether the finding says that the code contradicts a claim.
    fn refutes_claim(&self) -> bool {
        Verdict::from_rule(self.finding.rule) == Verdict::Fails && self.finding.rule != &rules::MALFORMED_SPECIFICATION
    }

    /// Replaces the finding with one that blames a gap, and that has no fix.
    pub(super) fn blame_gap(&mut self, gap: &Gap) {
        let clause = clause(gap);
        // Such a finding already says that the claim was not judged, and an `allow` comment may name its rule.
        if matches!(gap.cause, GapCause::Cutoff(_)) && !self.refutes_claim() {
            self.finding.add_remark(format!("No update deletes the specification, because {clause}"));
            self.stale_claims.clear();
            self.edits.clear();
            return;
        }

        let message = format!("The specification is not checked, because {clause}");
        let mut finding = Finding::new(&rules::NOT_CHECKED, self.finding.location.clone(), message);
        finding.cause = Some(clause);
        finding.marks = std::mem::take(&mut self.finding.marks);
        finding.add_remark(if self.finding.rule == &rules::NOT_CHECKED {
            self.finding.message.clone()
        } else {
            format!("Judged without that source: {}", self.finding.message)
        });
        finding.set_help(gap.cause.remedy());
        let is_replaced = self.has_replacement && matches!(gap.cause, GapCause::MissingModule(_));
        let stale_claims = if is_replaced { std::mem::take(&mut self.stale_claims) } else { Vec::new() };
        let kept = AttributedFinding { stale_claims, ..AttributedFinding::unattached(finding) };
        *self = AttributedFinding { anchor: self.anchor, array: self.array.take(), ..kept };
    }
}
