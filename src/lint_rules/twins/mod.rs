//! The twin rules (T): finds the token that was missed when code was copied and edited.
//!
//! Grid codes repeat themselves for each direction, field and boundary. Two statements, or two terms of a sum, are
//! *twins* if they have nearly the same structure. One of them is taken as the *model* and the other as its *copy*. A
//! *site* is a token that an edit may change: a name, a number, or a list of subscripts or bounds.
//!
//! 1. `fragment` reduces statements and terms to trees of sites.
//! 2. `pairs` chooses the fragments to compare, `align` matches their sites, `substitution` learns their changes, and
//!    `matching` keeps the simplest explanation.
//! 3. `predict` derives the value of each site from the changes at all other sites: in the same pair, in the statements
//!    around it, and in the pairs of the file that make the same renaming (`precedents`).
//! 4. `suspicion` collects the sites that differ from a prediction. Correct code has about one for each statement.
//! 5. `clues` measures the evidence for each suspicion, `score` adds up its `weights`, and `verdict` decides.
//! 6. `report` words the findings, and `preconditions` decides which corrections may be applied to the code.
//!
//! The entry point is [`Twins`]. It needs one file and the declarations that the file uses.

mod align;
mod clue;
mod clues;
mod context;
mod correction;
mod exchange;
mod fragment;
mod indices;
mod matching;
mod pairs;
mod parts;
mod precedents;
mod preconditions;
mod predict;
mod reasons;
mod report;
mod rules;
mod score;
mod site;
mod substitution;
mod suspicion;
mod usage;
mod verdict;
mod weights;

pub use rules::RULES;

use camfort_diagnostics::{Finding, Rule};
use camfort_project::workspace::FileView;
use camfort_syntax::StatementId;

use crate::Family;
use crate::context::FileContext;
use context::TwinContext;
use fragment::FileFragments;
use pairs::TwinPairs;
use precedents::TwinPrecedents;
use suspicion::FileSuspicions;
use usage::SiteUsage;

/// The identifiers of the reasons for which a twin finding is lowered.
pub const REASONS: &[&str] = reasons::TwinReason::IDENTIFIERS;

/// Screening the statements that a configuration adds saves time only if the file has more than this many statements
/// for each of them.
const MIN_STATEMENTS_PER_ADDITION: usize = 3;

/// The T rules.
#[derive(Debug)]
pub struct Twins;

impl Family for Twins {
    fn rules(&self) -> &'static [&'static Rule] {
        RULES
    }

    fn check(&self, file: &FileContext<'_>) -> Vec<Finding> {
        if !may_add_findings(file.view) {
            return Vec::new();
        }
        with_suspicions(file.view, &|_| true, &|context, suspicions| {
            let accusations = verdict::reported_suspicions(context, suspicions);
            accusations.iter().map(|accusation| report::finding(context, suspicions, accusation)).collect()
        })
    }
}

/// Returns whether a configuration needs the full analysis. A further configuration usually adds only a few statements
/// to the primary one, so these are first compared with their twins in the whole file.
fn may_add_findings(view: &FileView<'_>) -> bool {
    let is_few = |count: usize| MIN_STATEMENTS_PER_ADDITION * count < view.tree().statements.len();
    let few_additions = view.added_statements().filter(|additions| is_few(additions.len()));
    few_additions.is_none_or(|additions| !additions.is_empty() && has_suspect(view, &additions))
}

/// Returns whether one of the statements is suspicious when it is compared with its twins.
fn has_suspect(view: &FileView<'_>, statements: &[StatementId]) -> bool {
    let is_selected = |id| statements.binary_search(&id).is_ok();
    with_suspicions(view, &is_selected, &|context, suspicions| {
        let mut candidates =
            suspicions.suspicions.iter().filter(|suspicion| is_selected(context.site(suspicion.suspect).statement));
        candidates.any(|suspicion| verdict::deserves_full_analysis(context, suspicions, suspicion))
    })
}

/// Compares the selected statements with their twins, and passes the suspicions to `judge`.
fn with_suspicions<R>(
    view: &FileView<'_>,
    statements: &dyn Fn(StatementId) -> bool,
    judge: &dyn Fn(&TwinContext<'_, '_>, &FileSuspicions) -> R,
) -> R {
    let (tree, resolved) = (view.tree(), view.names());
    let _phase = tracing::debug_span!("twins").entered();
    let file = FileFragments::new(tree, resolved);
    let pairs = TwinPairs::new(&file, tree, statements);
    let comparisons = pairs.comparisons();
    let (precedents, usage) = (TwinPrecedents::new(&file, &comparisons), SiteUsage::new(&file));
    let axis_variables = parts::AXIS_VARIABLES.map(|variable| tree.names.get(variable));
    let context = TwinContext { tree, resolved, file: &file, comparisons, precedents, usage, axis_variables };
    judge(&context, &FileSuspicions::new(&context))
}
