//! Runs the P rules, `shapes`, `requires` and `inputs` on arbitrary bytes, in both source forms. The lowest bit of the
//! first byte selects preprocessing. The bytes after the first zero byte, or else all bytes, are checked as a data file
//! against each reading plan.

#![no_main]

use std::path::Path;

use camfort_diagnostics::Levels;
use camfort_inputs::{DataPath, InputOptions, Inputs, check_data_files, plan_text};
use camfort_lint_rules::Family;
use camfort_lint_rules::context::FileContext;
use camfort_lint_rules::parallel::Parallel;
use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions};
use camfort_requires::{RequireOptions, Requires};
use camfort_rs::RULES;
use camfort_shapes::{ShapeOptions, Shapes};
use camfort_solve::DecisionProcedure;
use camfort_source::FormChoice;
use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    let path = Path::new(if bytes.first().is_some_and(|first| first % 2 == 1) { "x.F90" } else { "x.f90" });
    let data = bytes.iter().position(|&byte| byte == 0).map_or(bytes, |separator| &bytes[separator + 1..]);
    let data_path = std::env::temp_dir().join(format!("camfort-rs-fuzz-{}", std::process::id()));
    std::fs::write(&data_path, data).expect("a folder for temporary files");
    let (solver, rules, levels) = (DecisionProcedure::default(), RULES, Levels::default());
    for form in [FormChoice::Free, FormChoice::Fixed] {
        let project = Project::load(&[], SourceOptions { form, ..SourceOptions::default() });
        let view = project.view(path, bytes);
        let options = ShapeOptions {
            solver,
            report_possible: true,
            facts: Vec::new(),
            describe_reads: None,
            rules,
            levels: levels.clone(),
        };
        analyse::<Shapes>(&view, options);
        Parallel.check(&FileContext::new(view.with_openmp().as_ref().unwrap_or(&view)));
        let failure_options = Default::default();
        analyse::<Requires>(
            &view,
            RequireOptions { solver, failures: failure_options, rules, levels: levels.clone(), schema_entry: None },
        );
        for plan in analyse::<Inputs>(&view, InputOptions::default()).plans {
            plan_text(&plan);
            let data_paths = (0..plan.files.len()).map(|file| DataPath { file, path: data_path.clone(), text: None });
            check_data_files(&plan, &data_paths.collect::<Vec<_>>());
        }
    }
});
