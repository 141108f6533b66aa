//! The analysis `inputs`: the reading plans of the main programs of a file.

use std::cell::RefCell;
use std::path::Path;
use std::sync::Arc;

use rustc_hash::FxHashMap;

use super::code::{FileCode, ProcedureCode};
use super::conditions::Flow;
use super::lower::lower_file;
use super::plan::Plan;
use super::program::{Sources, assemble};
use super::{rules, statuses, structure};
use crate::analysis::{Analysis, Context};
use crate::diagnostics::Rule;
use crate::engines::backward::FailureOptions;
use crate::workspace::{FileView, SummaryLookup};

/// What `inputs` can be asked.
#[derive(Clone, Debug, Default)]
pub struct InputOptions {
    /// What counts as a failure.
    pub failures: FailureOptions,
    /// Whether conditions of which a part is not known are part of a plan.
    pub approximate: bool,
}

/// What a file reads.
#[derive(Debug)]
pub struct InputsOutcome {
    /// The plans of its main programs.
    pub plans: Vec<Plan>,
}

/// Finds what programs assume of the data that they read.
#[derive(Debug)]
pub struct Inputs {
    options: InputOptions,
}

impl Analysis for Inputs {
    const NAME: &'static str = "inputs";
    const RULES: &'static [&'static Rule] = rules::ALL;
    type Options = InputOptions;
    type Summary = FileCode;
    type Outcome = InputsOutcome;

    fn new(options: InputOptions) -> Self {
        Inputs { options }
    }

    fn summarise(&self, view: &FileView<'_>, _: &SummaryLookup<'_, FileCode>) -> FileCode {
        lower_file(view, &self.options.failures)
    }

    fn analyse(&self, view: &FileView<'_>, context: &Context<'_, FileCode>) -> InputsOutcome {
        if !view.tree().has_main_program() {
            return InputsOutcome { plans: Vec::new() };
        }
        let own = Arc::new(lower_file(view, &self.options.failures));
        let sources = ProjectCode { context, own: &own, by_path: RefCell::default(), by_external: RefCell::default() };
        let mains = own.procedures.iter().filter(|procedure| procedure.is_main);
        let plans = mains.map(|main| {
            let mut program = assemble(main, &sources);
            statuses::thread_statuses(&mut program);
            let flow = Flow::new(&program);
            let needs = flow.needs(self.options.approximate);
            Plan { is_approximate: self.options.approximate, ..structure::plan(&main.name, &program, &flow, &needs) }
        });
        InputsOutcome { plans: plans.collect() }
    }
}

/// The code of a project as the main programs of one file see it.
struct ProjectCode<'c> {
    context: &'c Context<'c, FileCode>,
    own: &'c Arc<FileCode>,
    by_path: RefCell<FxHashMap<String, Option<Arc<FileCode>>>>,
    by_external: RefCell<FxHashMap<String, Vec<Arc<FileCode>>>>,
}

impl Sources for ProjectCode<'_> {
    fn of_path(&self, path: &str) -> Option<Arc<FileCode>> {
        if path == self.own.path {
            return Some(Arc::clone(self.own));
        }
        let find = || self.context.summaries.of_file(Path::new(path));
        self.by_path.borrow_mut().entry(path.to_owned()).or_insert_with(find).clone()
    }

    /// One in a file of another program is not meant if there are others, and one in the folder of the program is meant
    /// rather than those in other folders.
    fn of_external(&self, name: &str) -> Vec<Arc<FileCode>> {
        let find = || {
            let is_named = |it: &ProcedureCode| it.name == name || it.entries.iter().any(|entry| entry == name);
            let paths = self.context.project.external_subroutines().files(name).iter();
            let mut found: Vec<_> = paths.filter_map(|path| self.of_path(&path.to_string_lossy())).collect();
            found.retain(|code| code.procedures.iter().any(|it| it.is_external && !it.is_main && is_named(it)));
            let is_program = |code: &Arc<FileCode>| code.procedures.iter().any(|it| it.is_main);
            if found.iter().any(|code| !is_program(code)) {
                found.retain(|code| !is_program(code) || Arc::ptr_eq(code, self.own));
            }
            let is_beside = |code: &Arc<FileCode>| Path::new(&code.path).parent() == Path::new(&self.own.path).parent();
            if found.iter().any(is_beside) {
                found.retain(is_beside);
            }
            found
        };
        self.by_external.borrow_mut().entry(name.to_owned()).or_insert_with(find).clone()
    }
}
