//! Withdraws the findings that the verdict "same" of `--same-results` refutes.
//!
//! A run sees values, and not where they lie in memory: a strided buffer for MPI runs as "same". So a finding on an
//! argument, on input or output, in a directive or in a branch that was not compiled always stays.

use camfort_diagnostics::{Location, Note, Severity};
use camfort_semantics::identity::{EntityId, UnitPath};
use rustc_hash::FxHashSet;

use super::GuardOutcome;
use super::by_array::use_counts_text;
use crate::footprint::ComparedUnit;
use crate::layout::array_report::{Cause, ComparedUse, Doubt, UseClass};
use crate::rules;

/// A changed procedure that gives the same results as before.
#[derive(Clone, Copy, Debug)]
pub struct EquivalentProcedure<'p> {
    /// The [name](camfort_project::workspace::program::SourceFile::name) of its file in the new version.
    pub file: &'p str,
    /// Its identity in the new version.
    pub path: &'p UnitPath,
    /// The lower-case names of its dummy arguments.
    pub dummies: &'p [String],
    /// Its compiled statements that pass no array to a procedure, a pointer or a file.
    pub plain_statements: &'p [PlainStatement],
}

/// A declaration, or a statement that only computes or branches.
#[derive(Clone, Debug)]
pub struct PlainStatement {
    pub location: Location,
    /// Whether it has had an effect on an output of some run.
    pub is_tested: bool,
}

impl EquivalentProcedure<'_> {
    /// Returns whether an array belongs to the procedure, and is not a dummy argument. The layout of any other array
    /// also concerns other procedures.
    fn has_local(&self, array: &EntityId) -> bool {
        let Some(owner) = array.unit() else { return false };
        let is_dummy = owner == self.path && self.dummies.iter().any(|dummy| dummy == array.name());
        self.path.encloses(owner) && !is_dummy
    }

    /// Returns whether equal results settle a report in a plain statement. Other procedures see the layout of an array
    /// that is not local, so its stale uses stay, and its other reports go only if their statement was tested.
    fn refutes(&self, array: &EntityId, report: &ComparedUse) -> bool {
        // Another includer of the statement may have other results.
        if !report.unit.as_ref().is_some_and(|unit| self.path.encloses(&unit.with_file(None))) {
            return false;
        }
        let place = report.location.location();
        let Some(statement) = self.plain_statements.iter().find(|statement| statement.location.encloses(&place)) else {
            return false;
        };
        match (report.class, &report.cause) {
            (UseClass::ArgumentMismatch | UseClass::UpToDate, _)
            | (_, Some(Cause::Doubt(Doubt::Strides | Doubt::Alias))) => false,
            _ if self.has_local(array) => true,
            (UseClass::UnexplainedChange, _) => statement.is_tested,
            (UseClass::NotCompared, Some(Cause::Doubt(doubt))) => statement.is_tested && concerns_values(*doubt),
            (UseClass::NotCompared | UseClass::Stale, _) => false,
        }
    }
}

/// Returns whether equal values settle a doubt. The runs may have invented the bounds and the shapes of an array, and
/// have chosen one of several namesakes.
fn concerns_values(doubt: Doubt) -> bool {
    matches!(doubt, Doubt::MovedUse | Doubt::Subscripts | Doubt::Elements | Doubt::Iterations | Doubt::Intrinsic)
}

impl GuardOutcome {
    /// Turns G003 into a review in the statements that have had an effect in runs without a credible difference. Their
    /// procedures are not compared, so such a use is neither refuted nor shown to be wrong.
    pub fn doubt_tested_uses(&mut self, statements: &[&PlainStatement]) {
        let is_tested = |use_: &Location| {
            statements.iter().any(|statement| statement.is_tested && statement.location.encloses(use_))
        };
        for finding in self.groups.iter_mut().flat_map(|group| &mut group.uses) {
            if finding.rule == &rules::UNEXPLAINED_USE_CHANGE && is_tested(&finding.location) {
                finding.rule = &rules::USE_NOT_COMPARED;
                finding.severity = finding.severity.min(Severity::Warning);
            }
        }
    }

    /// Removes the findings that cannot matter if some procedures keep their results. A removed specification stays.
    pub fn remove_refuted_findings(&mut self, procedures: &[EquivalentProcedure<'_>]) {
        let is_same = |unit: &ComparedUnit| {
            procedures.iter().any(|procedure| procedure.file == unit.file && procedure.path.encloses(&unit.path))
        };
        self.footprints.retain(|finding| {
            finding.rule == &rules::SPECIFICATION_REMOVED || !self.origins.units(finding).all(is_same)
        });

        self.comparison.arrays.retain_mut(|array| {
            let mut refuted = FxHashSet::default();
            for report in &mut array.uses {
                if procedures.iter().any(|procedure| procedure.refutes(&array.array, report)) {
                    report.class = UseClass::UpToDate;
                    refuted.insert(report.location.location());
                }
            }
            let is_local = procedures.iter().any(|procedure| procedure.has_local(&array.array));
            let is_settled = !array.has_fault();
            // The heading goes too if no fault is left, and the array is local or was listed only for the refuted uses.
            if is_settled && (is_local || !refuted.is_empty() && !array.is_changed()) {
                self.groups.retain(|group| group.array != array.array);
                return false;
            }

            for group in self.groups.iter_mut().filter(|group| group.array == array.array && !refuted.is_empty()) {
                group.uses.retain(|finding| !refuted.contains(&finding.location));
                group.heading.iter_mut().for_each(|heading| heading.notes[0] = Note::Remark(use_counts_text(array)));
            }
            true
        });
    }
}
