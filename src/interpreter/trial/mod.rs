//! Runs one procedure on invented inputs. This is the [`World`](crate::machine::World) of such a run.
//!
//! - `setting` holds the options of a run, and `state` and `tokens` the data that the other modules share.
//! - `invent` and `arguments` create the inputs, unless `relations`, `targets` or `assumptions` give their values.
//!   `undeclared` stands in for the values whose declarations are missing.
//! - `excerpt` starts a run in the middle of a procedure.
//! - `source` names the inputs, and `counterparts` says which of them the other version has too.
//! - `opaque`, `transfers` and `skipping` stand in for calls, input/output and statements that are not executed.
//!   `call_results` invents what they change, and `call_log` pairs the calls of two runs.
//! - `observe` collects the values that others can see, and `probing` watches operands.
//! - `parallel` executes directives.
//! - `learning` passes the roles and constraints of the inputs on to later runs.
//! - `world` connects all these to the machine.

mod arguments;
mod assumptions;
mod call_log;
mod call_results;
mod counterparts;
mod excerpt;
mod invent;
mod learning;
mod observe;
mod opaque;
mod parallel;
mod probing;
mod relations;
mod rounded;
mod setting;
mod skipping;
mod source;
mod state;
mod targets;
#[cfg(test)]
mod tests;
mod tokens;
mod transfers;
mod undeclared;
mod world;

use std::cell::RefCell;

use rustc_hash::FxHashMap;

use self::call_log::CallLog;
pub use self::counterparts::{Axis, DummyRole, Extent, KnownChanges, Layout, Margins, Move};
use self::parallel::Monitor;
pub use self::setting::{Environment, Excerpt, Trial};
use self::state::{Invention, Machine};
use self::targets::Targets;
use self::tokens::Tokens;
use crate::execution::Execution;
use crate::machine::{Arguments, Frame, Result};
use crate::program::{Program, ProgramUnit};
use crate::trace::Traces;

/// Runs a procedure on invented inputs. The thread needs a stack of several megabytes.
///
/// A run depends only on the code and on the trial. So if the earlier calls come from the same code and inputs, the
/// two runs are the same.
pub fn run_procedure<'p>(program: &'p Program<'p>, procedure: ProgramUnit<'p>, trial: Trial<'p>) -> Execution {
    let Trial {
        environment,
        changes,
        excerpt,
        inputs,
        assumptions,
        earlier_calls,
        probes,
        standard,
        budget,
        expected_nodes,
    } = trial;
    let call_count = 1 + u64::from(inputs.scenario.is_called_twice);
    let world = Invention {
        entry: procedure,
        excerpt,
        environment,
        changes,
        inputs,
        assumptions,
        probes: Some(probes),
        boundary: None,
        regions: Vec::new(),
        objects: FxHashMap::default(),
        counterparts: RefCell::default(),
        tokens: Tokens::default(),
        roots: Vec::new(),
        salts: FxHashMap::default(),
        unknown_change: None,
        defining: Vec::new(),
        defined_arrays: FxHashMap::default(),
        fallible_reads: Vec::new(),
        targets: Targets::default(),
        calls: CallLog::new(earlier_calls),
        monitor: Monitor::new(standard),
        execution: Execution::default(),
    };
    let mut machine = Machine::new(program, procedure, world, Traces::recording(expected_nodes), budget);
    let result = (0..call_count).try_for_each(|call| match excerpt {
        Some(excerpt) => machine.run_excerpt(excerpt, call),
        None => machine.run_with_invented_arguments(procedure, call),
    });
    machine.record_possible_aliases();
    let halt = result.err().map(|halt| *halt);
    Execution { halt, traces: machine.traces, steps: machine.steps, ..machine.world.execution }
}
