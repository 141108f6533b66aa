//! The X rules: bounds, subscripts and arguments that belong to another axis.
//!
//! - *axis*: a direction or index space, such as x, level or tracer. It is a group of integer variables;
//! - *tie*: a piece of evidence about two variables. A *link* suggests one axis and an *opposition* two;
//! - *node*: the variables that are assigned to an axis together: all of one spelling, or a single one;
//! - *contrast*: how certain it is that two indices are on different axes.
//!
//! [`Axes`] works in three phases. *Collect* extracts the ties of one file (`read`, `evidence`). *Solve* groups the
//! variables of the whole program by the weight of their ties (`merge`, `infer`, `cluster`, `model`). *Check* reports
//! the places in one file that contradict the result (`ranges`, `subscripts`, `repeats`, `arguments`, `lengths`).
//!
//! A loop variable takes its axis from the bounds of its loop, never from its name. The method follows Engler and
//! others, *Bugs as Deviant Behavior* (SOSP 2001): a rare deviation is a bug, and a frequent one is a convention.

mod arguments;
mod cluster;
mod describe;
mod dimension;
mod evidence;
mod file;
mod identity;
mod indices;
mod infer;
mod lengths;
mod merge;
mod model;
mod ranges;
mod read;
mod reasons;
mod repeats;
mod rules;
mod sites;
mod subscripts;
mod uses;

pub use describe::{ArrayAxes, array_axes, dump};
pub use evidence::FileAxes;
pub use model::ProgramAxes;
pub use rules::RULES;

use std::path::Path;
use std::sync::Arc;

use camfort_diagnostics::{Finding, Rule};
use camfort_project::workspace::FileView;
use rustc_hash::FxHashSet;

use crate::context::FileContext;
use crate::{Family, ProgramFamily};
use file::AxisFile;
use ranges::RangeChecker;
use uses::IndexUses;

/// The identifiers of the reasons that can lower a finding of this family.
pub const REASONS: &[&str] = reasons::AxisReason::IDENTIFIERS;

/// The X rules.
#[derive(Default)]
pub struct Axes {
    model: Arc<ProgramAxes>,
}

impl Axes {
    /// Returns the axes of the program. The result is empty until [`ProgramFamily::solve`] has run.
    pub fn model(&self) -> &Arc<ProgramAxes> {
        &self.model
    }
}

impl ProgramFamily for Axes {
    type Facts = FileAxes;

    fn collect(view: &FileView<'_>) -> FileAxes {
        evidence::collect(view)
    }

    fn solve(&mut self, files: &[(&Path, &FileAxes)]) {
        self.model = Arc::new(model::solve(files));
    }
}

impl Family for Axes {
    fn rules(&self) -> &'static [&'static Rule] {
        RULES
    }

    fn check(&self, file: &FileContext<'_>) -> Vec<Finding> {
        let file = AxisFile::new(file.view, &self.model);
        let uses = IndexUses::new(&file);
        let checker = RangeChecker::new(&file, &uses);
        let (mut findings, mut reported_ranges) = (Vec::new(), FxHashSet::default());
        for range in 0..file.sites.ranges.len() {
            if let Some(finding) = checker.finding(range) {
                findings.push(finding);
                reported_ranges.insert(range);
            }
        }
        findings.extend(subscripts::findings(&file, &uses, &reported_ranges));
        findings.extend(repeats::repeated_bounds(&file));
        findings.extend(repeats::repeated_subscripts(&file));
        findings.extend(arguments::findings(&file));
        findings.extend(lengths::findings(&file));
        // The bounds in a DIMENSION attribute are read once for each entity.
        let mut seen = FxHashSet::default();
        findings.retain(|finding| {
            let suspect = finding.suspect_location();
            seen.insert((suspect.path.clone(), suspect.start.line, suspect.start.column))
        });
        findings
    }
}
