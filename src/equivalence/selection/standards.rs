//! Chooses the standards whose directives the runs of a procedure execute, and finds the changed directives that no run
//! can test.

use camfort_diagnostics::Location;
use camfort_interpreter::program::directives::Treatment;
use camfort_interpreter::program::{File, ProgramUnit};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_syntax::directives::DirectiveApi;

use crate::cause::Cause;
use crate::changes::directives::nests;
use crate::changes::mentions::{Mention, variable_mentions};
use crate::changes::structure::running_units;
use crate::changes::variant::Variant;
use crate::obstacle::Obstacle;

/// Returns a variant for each standard in each configuration that is built with it, and the other configurations as
/// they are.
pub(super) fn with_standards<'p>(variants: &[Variant<'p>]) -> Vec<Variant<'p>> {
    let mut chosen: Vec<Vec<Variant<'p>>> = vec![Vec::new(); variants.len()];
    for standard in DirectiveApi::ALL {
        let candidates = variants.iter().enumerate().filter(|(_, variant)| has_directives(variant, standard));
        let (built, others): (Vec<_>, Vec<_>) = candidates
            .partition(|(_, variant)| variant.pair.programs[New].is_built_with(variant.units[New].file, standard));
        let built_count = built.len();
        let mut seen = Vec::new();
        for (position, (index, variant)) in built.into_iter().chain(others).enumerate() {
            let variant = Variant { standard: Some(standard), ..*variant };
            let changed = Side::enumerate(variant.units).flat_map(|(side, unit)| {
                let units = running_units(unit).into_iter().chain(dependent_callees(&variant, side));
                Vec::from_iter(units.flat_map(|unit| variant.changed_nests(side, unit)).map(|nest| nest.texts))
            });
            let changed = Vec::from_iter(changed);
            // A directive under `#ifdef GPU` may be in no configuration that has the standard's own macro.
            if position < built_count || changed.iter().any(|texts| !seen.contains(texts)) {
                chosen[index].push(Variant { tests_directives: !changed.is_empty(), ..variant });
                seen.extend(changed);
            }
        }
    }
    let or_serial = |(chosen, &variant): (Vec<_>, _)| if chosen.is_empty() { vec![variant] } else { chosen };
    chosen.into_iter().zip(variants).flat_map(or_serial).collect()
}

fn has_directives(variant: &Variant<'_>, standard: DirectiveApi) -> bool {
    Side::enumerate(variant.units).any(|(side, unit)| {
        let own = if unit.file.tree.source.directives.is_empty() { Vec::new() } else { running_units(unit) };
        own.into_iter().chain(dependent_callees(variant, side)).any(|unit| !nests(unit, standard).is_empty())
    })
}

/// Returns the procedures in files with directives that only an edited procedure's runs can test, if this one calls
/// them.
fn dependent_callees<'p>(variant: &Variant<'p>, side: Side) -> Vec<ProgramUnit<'p>> {
    let files = variant.pair.edited_files(side).filter(|file| !file.tree.source.directives.is_empty());
    let mut files = files.peekable();
    if files.peek().is_none() || variant.changed_ids(side).next().is_none() {
        return Vec::new();
    }
    variant.dependent_callees(side, files.flat_map(File::units).collect())
}

/// Returns the obstacle for a changed directive of a procedure whose effect no run has.
pub(super) fn unmodelled_directive(variant: &Variant<'_>) -> Option<Obstacle> {
    [New, Old].into_iter().find_map(|side| {
        let procedure = variant.units[side];
        let file = procedure.file;
        let code = file.parallel_code();
        let changed = running_units(procedure).into_iter().flat_map(|unit| {
            variant.changed_nests(side, unit).into_iter().map(move |nest| (nest, unit.key() == procedure.key()))
        });
        let (id, feature) = changed.into_iter().find_map(|(nest, is_outermost)| {
            let unmodelled = nest.directives.iter().find_map(|&id| match code.treatment(id) {
                Treatment::NotModelled(feature) => Some((id, feature)),
                Treatment::Executed | Treatment::Ignored => None,
            });
            let first = nest.directives[0];
            let is_orphaned = is_outermost && file.needs_team(first);
            // A run may skip a statement with such a variable, and then records none of its accesses.
            let is_overlaid =
                |mention: &Mention<'_>| mention.access.may_define() && mention.entity.symbol().is_equivalenced;
            let has_overlay = variable_mentions(procedure, &nest.statements).iter().any(is_overlaid);
            unmodelled
                .or(is_orphaned.then(|| (first, "a directive for the threads of a caller".to_owned())))
                .or(has_overlay.then(|| (first, "EQUIVALENCE in a parallel region".to_owned())))
        })?;

        let location = Location::from_span(&file.tree.source.texts, code.directives.all[id].lines[0]);
        let old_line =
            if side == Old { format!(" (see line {} of the old version)", location.start.line) } else { String::new() };
        let obstacle = Obstacle::new(Cause::NotModelled, format!("{feature} is not modelled{old_line}"));
        Some(obstacle.marking((side == New).then_some(location)).with_help(super::PARALLEL_TEST))
    })
}
