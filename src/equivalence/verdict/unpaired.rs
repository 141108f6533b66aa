//! Withholds the verdicts that the correspondence cannot support: those of procedures whose arguments have changed
//! without all callers following, and of procedures that may replace deleted ones.

use camfort_guard::pairing::Caller;
use camfort_interpreter::program::File;
use camfort_project::workspace::Side::{New, Old};
use camfort_semantics::identity::UnitPath;

use super::changed_code::text_digest;
use super::not_compared::not_compared;
use super::{ProcedureResult, Verdict};
use crate::cause::Cause;
use crate::changes::versions::{ProgramPair, Surroundings};
use crate::obstacle::Obstacle;
use crate::selection::ChangedProcedure;
use crate::selection::dependents::Reading;
use crate::wording::listed;

/// Withdraws the verdict "same" from each procedure whose calls must suit its new arguments, unless it has callers and
/// all of them are the same. `results` has an entry for each of the `procedures`.
pub(crate) fn require_callers(procedures: &[ChangedProcedure<'_>], results: &mut [ProcedureResult]) {
    for (index, procedure) in procedures.iter().enumerate() {
        let variant = &procedure.variants[0];
        // A procedure with new arguments is never run alone, so its verdict already comes from its callers.
        if results[index].verdict >= Verdict::NotCompared || procedure.has_new_arguments {
            continue;
        }
        let Some(change) = variant.signature().change_needing_callers() else { continue };

        let Surroundings { correspondence, file_names, .. } = variant.pair.surroundings;
        let unit = procedure.unit().path();
        let callers = correspondence.callers(&unit).unwrap_or_default();
        let verdict = |Caller { path, file }: &Caller| {
            let is_caller = |result: &&ProcedureResult| {
                file_names.at(New, &result.path) == Some(file)
                    && result.unit.as_ref().is_some_and(|unit| unit.encloses(path))
            };
            results.iter().find(is_caller).map(|result| result.verdict)
        };

        let doubtful =
            callers.iter().find(|caller| verdict(caller).is_none_or(|verdict| verdict >= Verdict::NotCompared));
        let cause = match doubtful {
            _ if correspondence.may_be_called_indirectly(&unit) => "it may be called under another name".to_owned(),
            _ if callers.is_empty() => "no call confirms the change".to_owned(),
            Some(caller) if verdict(caller).is_none() => {
                format!("its caller '{}' is outside the given paths", caller.path)
            }
            Some(Caller { path: caller, .. }) => {
                // The finding of that caller says what to do.
                let reason = format!("{change}, and '{caller}' is not known to give the same results");
                results[index].withdraw_clearance(Cause::ChangedArguments, reason);
                continue;
            }
            None => continue,
        };
        let help = "add all its callers to the paths; or check them, and accept this with --write-baseline";
        let obstacle = Obstacle::new(Cause::ChangedArguments, format!("{change}, and {cause}")).with_help(help);
        results[index] = ProcedureResult::untested(procedure, obstacle);
    }
}

/// Returns a result for each added procedure that no run has reached, if there is such a deleted procedure too.
pub(crate) fn unpaired_results(
    pair: &ProgramPair<'_>,
    readings: &[Reading<'_>],
    results: &[ProcedureResult],
) -> Vec<ProcedureResult> {
    let [deleted, added] = [Old, New].map(|side| {
        let unpaired = pair.surroundings.correspondence.unpaired(side).iter();
        let untested =
            unpaired.filter(|procedure| !results.iter().any(|result| result.reached[side].contains(&procedure.path)));
        let find = |path: &UnitPath, file: &str| {
            pair.edited_file(side, file)?
                .units()
                .find(|unit| unit.path() == *path && unit.file.tree.subprogram(unit.id).is_some())
        };
        Vec::from_iter(
            untested.filter_map(|procedure| Some((find(&procedure.path, &procedure.file)?, &procedure.candidates))),
        )
    });
    // If nothing was deleted, an added procedure replaces nothing, and has no old results to keep.
    if deleted.is_empty() {
        return Vec::new();
    }

    let mut unreached = Vec::new();
    for (unit, candidates) in added {
        // Namesakes in two renamed files have no pairs, but each was compared with the old version of its own file.
        let reading = readings.iter().find(|reading| std::ptr::eq(reading.file, unit.file));
        let old_file = reading.and_then(|reading| reading.other_version);
        if old_file.into_iter().flat_map(File::units).any(|old| old.path() == unit.path()) {
            continue;
        }

        let quoted = |paths: Vec<UnitPath>| listed(paths.iter().map(|path| format!("'{path}'")).collect());
        let reason = match candidates.len() {
            0 => format!(
                "it is new and no run reached it, and it may replace the deleted {}",
                quoted(deleted.iter().map(|(old, _)| old.path()).collect())
            ),
            1 => format!("it resembles the deleted {}, but so does another new procedure", quoted(candidates.clone())),
            _ => format!("it resembles the deleted {} equally", quoted(candidates.clone())),
        };
        let help = "if it replaces a deleted procedure, rename that in a commit of its own; \
                    if not, accept this with --write-baseline";
        let mut result = ProcedureResult::for_units([unit; 2], Verdict::NotCompared, Some(reason.clone()));
        result.cause = Some(Cause::UnpairedProcedure);
        result.findings.push_mut(not_compared(unit, &reason, Some(help))).add_change(text_digest(unit));
        unreached.push(result);
    }
    unreached
}
