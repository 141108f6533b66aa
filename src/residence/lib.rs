//! Follows each variable between the host and the device, through one version of a whole program and without a run.
//!
//! A real model needs input files, so it cannot be run from the top. But a variable has few *states*: it is absent from
//! the device or present, and each side has its current values or stale ones. The states of two variables are
//! independent, so each variable is followed by itself, and only through the procedures that can reach it. A *summary*
//! maps the state in which a procedure gets the variable to the states in which it leaves it. OmpSan (Barua et al.,
//! 2019) and OMPDart (Marzen et al., 2024) analyse OpenMP in C in a similar way.
//!
//! An array counts as one value. Whatever depends on its sections is a fault with a [`Doubt`]. So is whatever depends
//! on a condition, unless that is a constant, the IF clause of a directive or a test whether the variable is
//! allocated.
//!
//! Entry points: [`Residence::variables`] and [`Residence::history`]; result: [`History`]. The crate takes the meaning
//! of a directive from its plan in `camfort-interpreter`. It knows nothing of a second version.
//!
//! 1. `path` identifies storage, and `outline` lists the uses of all storage in one unit.
//! 2. `search` finds the storage behind a dummy argument or a pointer, and the units that can reach it.
//! 3. `steps` reduces a unit to what it does with one variable.
//! 4. `state` gives the effect of each step, and `walk` computes the summaries.
//! 5. `history` starts the walk where the variable begins to exist, and collects the `fault`s.

#![warn(missing_docs)]

mod fault;
mod history;
mod outline;
mod path;
mod search;
mod state;
mod steps;
mod walk;

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use camfort_interpreter::parallel::Presence;
use camfort_interpreter::program::{Entity, FileId, Program, ProgramUnit, UnitKey};
use camfort_project::workspace::Memo;
use camfort_syntax::directives::DirectiveApi;

pub use self::fault::{Doubt, Fault, Need, Place, Side};
pub use self::history::History;
use self::outline::Outline;
pub use self::outline::Position;
pub use self::path::{Path, Start, Variable};
use self::search::{Callers, Controls, LastingData};

/// One version of a program, as it is built with one standard. Threads can share it. It reads a file only when a
/// question needs that.
pub struct Residence<'p> {
    /// The program in the configuration that has the macro of the standard.
    pub program: Program<'p>,
    standard: DirectiveApi,
    focus: &'p [PathBuf],
    device_files: OnceLock<Vec<FileId>>,
    lasting_data: OnceLock<LastingData>,
    controls: OnceLock<Controls>,
    outlines: Memo<UnitKey, Arc<Outline>>,
    callers: Memo<UnitKey, Arc<Callers>>,
    program_counts: Memo<UnitKey, usize>,
    histories: Memo<Variable, Arc<History>>,
}

impl<'p> Residence<'p> {
    /// Prepares the analysis of a program. Each write in the files in `focus` that causes a fault is reported, whereas
    /// one example stands for all other writes.
    pub fn new(program: &Program<'p>, standard: DirectiveApi, focus: &'p [PathBuf]) -> Self {
        Residence {
            program: program.built_with(standard),
            standard,
            focus,
            device_files: OnceLock::new(),
            lasting_data: OnceLock::new(),
            controls: OnceLock::new(),
            outlines: Memo::default(),
            callers: Memo::default(),
            program_counts: Memo::default(),
            histories: Memo::default(),
        }
    }

    /// Returns the unit that corresponds to one in another configuration.
    pub fn unit(&self, other: ProgramUnit<'_>) -> Option<ProgramUnit<'_>> {
        self.program.file(other.file.id)?.unit_with_path(&other.path())
    }

    /// Returns what happens to a variable in the whole program.
    pub fn history(&self, variable: &Variable) -> Arc<History> {
        self.histories.get_or_compute(variable, || Arc::new(History::new(self, variable)))
    }

    /// Returns whether a variable, or a component of it, is on the device when a procedure starts. With `is_midway`,
    /// the answer holds anywhere in the procedure. Both may be those of another configuration.
    pub fn presence(
        &self,
        procedure: ProgramUnit<'_>,
        variable: Entity<'_>,
        components: &[&str],
        is_midway: bool,
    ) -> Option<Presence> {
        if !self.keeps_data() && !is_midway {
            return Some(Presence::Absent);
        }
        let procedure = self.unit(procedure)?;
        let root = self.unit(variable.owner()?)?.declared(variable.name())?;
        let path = Path::new(&self.program, root, components.iter().copied())?;
        let presence = |variable: Variable| match &*self.history(&variable) {
            history if history.loss.is_some() || is_midway && history.is_held => Some(Presence::Unknown),
            history => history.presence_at_entry(procedure.key(), &path),
        };
        let presences = self.variables(procedure, &path).into_iter().filter_map(presence);
        Some(presences.reduce(Presence::or).unwrap_or(Presence::Absent))
    }

    fn outline(&self, unit: ProgramUnit<'_>) -> Arc<Outline> {
        self.outlines.get_or_compute(&unit.key(), || {
            let is_in_focus = self.focus.contains(&unit.file.tree.source.texts.root().path);
            Arc::new(Outline::new(&self.program, unit, self.standard, is_in_focus))
        })
    }
}
