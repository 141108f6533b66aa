//! The twin rules (T): finds the token that was missed when code was copied and edited.
//!
//! Grid codes repeat themselves for each direction, field and boundary. Two statements, or two terms of a sum, are
//! *twins* if they have the same structure. One of them is taken as the *model* and the other as its *copy*. The
//! analysis learns the substitution of names and subscripts that turns the model into the copy. A *departure* is a
//! token of the copy that does not follow this substitution.
//!
//! 1. `fragment` reduces statements and terms to trees of variables.
//! 2. `pairs` chooses nearby fragments with equal structure, and `align` matches their variables.
//! 3. `compare` learns the substitution of each pair and lists its departures.
//! 4. `evidence` counts how the rest of the file treats the same tokens, and `weight` decides what is reported.
//! 5. `ranges` compares the bounds of twin loops and arrays, and `report` words the findings.
//!
//! The entry point is [`findings`]. It needs one file and the declarations that the file uses.

mod align;
mod compare;
mod evidence;
mod fragment;
mod pairs;
mod parts;
mod ranges;
mod report;
mod rules;
mod subscript;
mod weight;

pub use rules::RULES;

use crate::diagnostics::Finding;
use crate::workspace::FileView;
use compare::TwinContext;
use evidence::FileEvidence;
use fragment::FileFragments;
use weight::Scales;

/// Returns the findings of the twin rules in a file, in source order. Those with weaker evidence are notes.
pub fn findings(view: &FileView<'_>) -> Vec<Finding> {
    let (tree, resolved) = (view.tree(), view.names());
    let _phase = tracing::debug_span!("twins").entered();
    let file = FileFragments::new(tree, resolved);
    let context = TwinContext { tree, resolved, file: &file };
    let pairs = pairs::twin_pairs(context);
    let evidence = FileEvidence::new(context, &pairs);
    let accusations =
        weight::accusations(Scales { context, evidence: &evidence }, evidence::suspicions(context, &pairs));
    let mut findings: Vec<Finding> =
        accusations.iter().map(|one| report::accusation(context, &evidence, one)).collect();
    findings.extend(ranges::kept_ranges(context, &pairs).iter().map(|kept| report::kept_range(tree, kept)));
    findings.sort_by(|left, right| left.location.cmp(&right.location));
    findings
}
