//! The read summaries of a file's procedures that hold in every build.

use std::hash::Hash;
use std::sync::Arc;

use camfort_project::workspace::{FileView, skipped_names};
use camfort_semantics::procedures::FileProcedures;
use rustc_hash::{FxHashMap, FxHashSet};

use super::Variations;
use crate::computations::{
    FileReadSummaries, FollowedSummary, FunctionReads, OutputArgument, ProcedureName, SummaryLibrary, file_summaries,
    followed_summary_in,
};

/// Returns the summary of each procedure on which all configurations that compile it agree.
pub(crate) fn summarise_for_any_build(view: &FileView<'_>, library: &dyn SummaryLibrary) -> FileReadSummaries {
    let mut views = view.configurations();
    let skipped_names = skipped_names(view, &views);
    // A line such as `!$ k = k + 1` is compiled only with OpenMP, which is therefore one more build.
    if !view.tree().source.conditional_lines.is_empty() {
        views.push(view.with_openmp_toggled());
    }

    let (mut merged, mut varying_names) = (FileReadSummaries::default(), FxHashSet::default());
    add_builds(&mut merged, &mut varying_names, &views, library);
    if merged.functions.keys().chain(merged.subroutines.keys()).any(|(_, name)| skipped_names.contains(name.as_str())) {
        add_builds(&mut merged, &mut varying_names, &view.function_configurations(), library);
    }
    merged
}

/// Returns the followed summary of a procedure, if all configurations that compile it agree on it.
pub(crate) fn follow_for_any_build(
    view: &FileView<'_>,
    library: &dyn SummaryLibrary,
    procedure: &ProcedureName,
) -> Option<FollowedSummary> {
    let mut agreed = None;
    for view in view.configurations().iter().map(FileView::in_any_build) {
        let Some(summary) = followed_summary_in(view.tree(), view.names(), library, procedure) else { continue };
        let summary = summary?;
        let has_macro_value = Variations::new(&view).has_procedure(view.tree().names.get(&procedure.1)?);
        if has_macro_value || *agreed.get_or_insert_with(|| summary.clone()) != summary {
            return None;
        }
    }
    agreed
}

/// Keeps the summaries on which some further builds agree too. `varying_names` collects the other procedures.
fn add_builds(
    merged: &mut FileReadSummaries,
    varying_names: &mut FxHashSet<String>,
    views: &[FileView<'_>],
    library: &dyn SummaryLibrary,
) {
    for view in views.iter().map(FileView::in_any_build) {
        let tree = view.tree();
        let mut summaries = file_summaries(view.tree(), view.names(), library);
        let summarised: FxHashSet<&str> =
            summaries.functions.keys().chain(summaries.subroutines.keys()).map(|(_, name)| name.as_str()).collect();
        let variations = (!summarised.is_empty()).then(|| Variations::new(&view));
        for (_, _, name) in FileProcedures::new(tree, view.names()).public_procedures() {
            let text = tree.names.text(name);
            // The merge below compares only existing summaries. It would miss a build in which the procedure has no
            // summary, and a macro value that no configuration tries.
            if !summarised.contains(text) || variations.as_ref().is_some_and(|found| found.has_procedure(name)) {
                varying_names.insert(text.to_owned());
            }
        }

        for (name, summary) in &mut summaries.functions {
            if let Some(other) = merged.functions.get_mut(name).filter(|other| *other != summary) {
                keep_common_results(Arc::make_mut(other), Arc::make_mut(summary));
            }
        }
        for (name, summary) in &mut summaries.subroutines {
            let Some(other) = merged.subroutines.get_mut(name).filter(|other| *other != summary) else { continue };
            for outputs in Arc::make_mut(other).outputs.iter_mut().zip(&mut Arc::make_mut(summary).outputs) {
                if let (OutputArgument::Value(known), OutputArgument::Value(new)) = outputs {
                    keep_common_results(known, new);
                }
            }
        }

        for (name, function) in summaries.opaque_functions {
            merged
                .opaque_functions
                .entry(name)
                .and_modify(|known| Arc::make_mut(known).add(&function))
                .or_insert(function);
        }

        let differing_functions = merge(&mut merged.functions, summaries.functions);
        let differing_subroutines = merge(&mut merged.subroutines, summaries.subroutines);
        varying_names.extend(differing_functions.into_iter().chain(differing_subroutines).map(|(_, name)| name));
    }

    merged.functions.retain(|(_, name), _| !varying_names.contains(name));
    merged.subroutines.retain(|(_, name), _| !varying_names.contains(name));
}

/// Forgets the arithmetic and the values of a result on which two builds disagree. Its reads may still be the same.
fn keep_common_results(known: &mut FunctionReads, new: &mut FunctionReads) {
    if known.formula != new.formula {
        (known.formula, new.formula) = (None, None);
    }
    if known.values != new.values {
        (known.values, new.values) = Default::default();
    }
}

/// Adds the entries of `other` to `merged`, and returns the keys whose values differ.
fn merge<K: Clone + Eq + Hash, V: Clone + PartialEq>(merged: &mut FxHashMap<K, V>, other: FxHashMap<K, V>) -> Vec<K> {
    let differs = |(key, value): &(K, V)| merged.entry(key.clone()).or_insert_with(|| value.clone()) != value;
    other.into_iter().filter(differs).map(|(key, _)| key).collect()
}
