//! Runs `shapes` on the correct programs in `corpus/examples`.

use camfort_diagnostics::Levels;
use camfort_rs::RULES;
use camfort_shapes::{ShapeOptions, Shapes};
use camfort_solve::DecisionProcedure;

use crate::check::example_programs::{analyse_alone, files_in};

#[test]
fn shapes_reports_nothing_in_the_corpus() {
    for path in files_in("corpus/examples") {
        for solver in [DecisionProcedure::Z3, DecisionProcedure::Native] {
            let (facts, levels) = (Vec::new(), Levels::default());
            let options =
                ShapeOptions { solver, report_possible: false, facts, describe_reads: None, rules: RULES, levels };
            let mut findings = analyse_alone::<Shapes>(&path, options).findings;
            findings.retain(|finding| finding.rule.code.starts_with('A'));
            assert!(findings.is_empty(), "{solver:?}: {findings:#?}");
        }
    }
}
