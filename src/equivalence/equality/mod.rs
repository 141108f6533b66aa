//! Shows without any run that two versions of a procedure give the same bits.
//!
//! This is translation validation (Necula 2000). `lowering` turns each version into a `graph` of assignments, branches
//! and effects, in which GO TO, EXIT and IF blocks look alike, helpers are inlined, and associate names are replaced.
//! `pruning` removes dead code. `simulation` then walks both graphs in step, with [terms](super::term) as the values of
//! the variables. So temporaries, the names of local variables and the order of independent assignments do not matter.
//!
//! Entry point: [`prove`]; result: an [`Equality`]. Failure means nothing, and leaves the procedure to the runs.
//! `CAMFORT_LOG=debug` shows the lines at which a proof failed.
//!
//! Like a compiler, the proof relies on the standard's rule that a dummy argument which is changed has no other name,
//! unless it is a pointer or a target.

mod graph;
mod lowering;
mod pruning;
mod simulation;

use camfort_interpreter::program::ProgramUnit;
use camfort_project::workspace::Side::{New, Old};
use camfort_semantics::identity::UnitPath;

use self::graph::{Graph, Variables};
use super::changes::statements::running_units;
use super::changes::variant::Variant;

/// The evidence that a procedure has kept its results, provided that its callees have.
#[derive(Clone, Debug, Default)]
pub(crate) struct Equality {
    /// For each version, the paths of the callees that were inlined.
    pub(crate) inlined: [Vec<UnitPath>; 2],
}

/// Tries to prove a procedure equal to its old version, together with its internal procedures.
pub(crate) fn prove(variant: &Variant<'_>) -> Option<Equality> {
    let mut equality = Equality::default();
    for new in running_units(variant.units[New]) {
        // An internal procedure that cannot be compared alone must be inlined by the proofs of its callers.
        let Some(old) = variant.counterpart(New, new) else { continue };
        if new.host_procedure().is_some() && variant.pair.changes([old, new]).has_new_arguments {
            continue;
        }

        let mut variables = Variables::default();
        let old_graph = lowering::lower(variant, [old, new], Old, &mut variables, &mut equality.inlined[Old])?;
        let new_graph = lowering::lower(variant, [old, new], New, &mut variables, &mut equality.inlined[New])?;
        let graphs = [old_graph, new_graph].map(|graph| pruning::prune(graph, &variables));
        // Tests are combined only in a second attempt, because one version may assign a temporary between them.
        let is_proved = are_equal(new, graphs.clone(), &variables)
            || are_equal(new, graphs.map(|graph| pruning::combine_tests(graph, &variables)), &variables);
        if !is_proved {
            return None;
        }
    }
    Some(equality)
}

fn are_equal(unit: ProgramUnit<'_>, graphs: [Graph; 2], variables: &Variables) -> bool {
    let graphs = graphs.map(pruning::add_joins);
    let Err(failure) = simulation::simulate(&graphs, variables) else { return true };
    let lines = [Old, New].map(|side| graphs[side].steps[failure.steps[side]].line);
    tracing::debug!("'{}' is not proved equal: {:?} in the lines {lines:?}", unit.path(), failure.kind);
    false
}
