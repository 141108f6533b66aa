//! The analyses: a folder each, with its rules, options, texts and tests; and what they have in common.
//!
//! An [`Analysis`] says something of one file at a time. What it must know of other files it asks its [`Context`] for:
//! a *summary* of each, plain data that the same analysis makes and that is kept for the run. [`Session`] is an
//! analysis over the files of a project, and all that a command or a server needs to run it. [`RULES`] lists the
//! analyses by what they report.
//!
//! An analysis is a value with methods and not a type with functions, because it holds its options and what it keeps
//! over a run (stencils: what the solver decided); and it is known by its type and not behind a `dyn`, because each
//! gives another outcome and whoever runs it prints that.

use crate::diagnostics::{Registry, rules};

pub mod axes;
pub mod guard;
pub mod inputs;
pub mod lint;
pub mod loops;
pub mod parallel;
pub mod requires;
mod session;
pub mod shapes;
pub mod stencil;
pub mod survey;
pub mod twins;
pub mod undefined;

pub use session::{Analysis, AnalysisState, Context, Session, analyse};

/// The rules of all analyses, and those of the source itself: the one list in which an analysis is entered.
pub const RULES: Registry = Registry::new(&[
    rules::ALL,
    stencil::Infer::RULES,
    stencil::Check::RULES,
    guard::Guard::RULES,
    survey::Survey::RULES,
    shapes::Shapes::RULES,
    requires::Requires::RULES,
    inputs::Inputs::RULES,
    axes::RULES,
    twins::RULES,
    loops::RULES,
    undefined::RULES,
    parallel::RULES,
])
.with_retired(axes::RETIRED);

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_rule_has_words_of_its_own_and_texts() {
        let words = RULES.words();
        assert_eq!(words.iter().collect::<BTreeSet<_>>().len(), 2 * RULES.rules().count());
        let codes: Vec<&str> = RULES.rules().map(|rule| rule.code).collect();
        assert!(codes.chunk_by(|one, next| one[..1] == next[..1]).all(|list| list.is_sorted()));
        for rule in RULES.rules() {
            let texts = [rule.code, rule.name, rule.explanation, &rule.bad_example.text(), &rule.good_example.text()];
            assert!(texts.iter().all(|text| !text.is_empty()), "{}", rule.code);
            assert!(!rule.commands.is_empty(), "{}", rule.code);
        }
    }
}
