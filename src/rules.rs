//! The analyses and their common interface. Each has a folder with its rules, options, messages and tests.
//!
//! An [`Analysis`] reports on one file at a time. For other files it asks its [`Context`] for a *summary*: plain data
//! that the same analysis computes and that is cached for the run. A [`Session`] runs an analysis over the files of a
//! project, for a command or the server. [`RULES`] lists the rules of all analyses.
//!
//! An analysis is a value because it holds its options and its caches, such as the solver's answers. It is not used
//! through `dyn`, because each analysis has its own outcome type, which the caller prints.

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

/// The rules of all analyses, and the rules of the front end (codes that start with F). This is the only list in which
/// an analysis must be registered.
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
