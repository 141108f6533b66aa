//! The twin rules (T): finds the token that was missed when code was copied and edited.
//!
//! Grid codes repeat themselves for each direction, field and boundary. Two statements, or two terms of a sum, are
//! *twins* if they have nearly the same structure. One of them is taken as the *model* and the other as its *copy*. A
//! *site* is a token that an edit may change: a name, a number, or a list of subscripts or bounds.
//!
//! 1. `fragment` reduces statements and terms to trees of sites.
//! 2. `pairs` chooses the fragments to compare, `align` matches their sites, and `substitution` learns their changes.
//! 3. `predict` derives the value of each site from the changes at all other sites: in the same pair, in the statements
//!    around it, and in the pairs of the file that make the same renaming (`precedents`).
//! 4. `suspicion` collects the sites that differ from a prediction. Correct code has about one for each statement.
//! 5. `clues` measures the evidence for each suspicion, `weights` turns it into points, and `verdict` decides.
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
mod pairs;
mod parts;
mod precedents;
mod preconditions;
mod predict;
mod reasons;
mod report;
mod rules;
mod site;
mod substitution;
mod suspicion;
mod usage;
mod verdict;
mod weights;

pub use rules::RULES;

use camfort_diagnostics::{Finding, Rule};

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

/// The T rules.
#[derive(Debug)]
pub struct Twins;

impl Family for Twins {
    fn rules(&self) -> &'static [&'static Rule] {
        RULES
    }

    fn check(&self, file: &FileContext<'_>) -> Vec<Finding> {
        let (tree, resolved) = (file.tree(), file.names());
        let _phase = tracing::debug_span!("twins").entered();
        let file = FileFragments::new(tree, resolved);
        let pairs = TwinPairs::new(&file, &tree.names);
        let comparisons = pairs.comparisons();
        let (precedents, usage) = (TwinPrecedents::new(&file, &comparisons), SiteUsage::new(&file));
        let context = TwinContext { tree, resolved, file: &file, comparisons, precedents, usage };
        let found = FileSuspicions::new(&context);
        let accusations = verdict::accusations(&context, &found);
        accusations.iter().map(|one| report::finding(&context, &found, one)).collect()
    }
}
