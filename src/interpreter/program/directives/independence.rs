//! The statements of a parallel loop whose text shows that they add nothing to a test of its directives.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_syntax::directives::DirectiveId;
use camfort_syntax::visit::Access;
use camfort_syntax::{Name, Reference, StatementId, forms};
use rustc_hash::{FxHashMap, FxHashSet};

use super::Planner;
use super::plan::Sharing;
use crate::program::File;

/// The uses of one variable or component in a divided loop.
#[derive(Default)]
struct Uses {
    statements: Vec<StatementId>,
    is_written: bool,
    /// The positions at which all references have the same plain name as a subscript, with these names.
    subscripts: Option<BTreeSet<(usize, Name)>>,
}

impl File {
    /// Returns the statements that a test of some nested directives need not run, unless they call a procedure. They
    /// touch only private data, data that no iteration writes, and the elements of their own iteration.
    pub fn independent_statements(&self, directives: &[DirectiveId]) -> FxHashSet<StatementId> {
        let code = self.parallel_code();
        let openers = directives.iter().filter(|&&id| code.region(id).is_some());
        let planners = Vec::from_iter(openers.map(|&id| Planner { file: self, code, id }));
        let loops = Vec::from_iter(planners.iter().copied().filter(|planner| planner.divides_loop()));
        let Some(outermost) = loops.first().filter(|first| first.statements().eq(planners[0].statements())) else {
            return FxHashSet::default();
        };

        let mut independent = FxHashSet::from_iter(outermost.statements());
        for id in loops.iter().flat_map(|divided| divided.contested_statements(&planners)) {
            independent.remove(&id);
        }
        // The first read and the first write of an array show whether it has the right copy.
        let plans = || planners.iter().map(|planner| self.plan(planner.id));
        let has_copy = |symbol: SymbolId| {
            plans().any(|plan| plan.is_kernel || plan.variables.iter().any(|variable| variable.symbol == symbol))
        };
        let mut seen = FxHashSet::default();
        let (unit, range) = (self.unit_of(planners[0].range().start), planners[0].range());
        let liveness = LazyCell::new(|| unit.map(|unit| (unit, unit.liveness())));
        for id in outermost.statements() {
            self.walk_entities(id, |entity, reference, access| {
                // An assignment to a private scalar is lost, which matters if a later statement needs it.
                let is_lost = access == Access::Assigned
                    && entity.is_temporary()
                    && entity.symbol().is_scalar_variable()
                    && entity.symbol().has_intrinsic_type()
                    && liveness.as_ref().is_none_or(|(unit, liveness)| {
                        unit.is_used_after(liveness, &range, entity.id, outermost.directive().api)
                    });
                if is_lost {
                    independent.remove(&id);
                }
                let is_array = entity.rank().is_some() || reference.parts.len() > 1;
                if is_array && has_copy(entity.id) && seen.insert((reference.names(), access.may_define())) {
                    independent.remove(&id);
                }
            });
        }
        independent
    }
}

impl Planner<'_> {
    /// Returns the statements of a divided loop that use a variable on which two iterations may conflict.
    fn contested_statements(self, nest: &[Planner<'_>]) -> Vec<StatementId> {
        let file = self.file;
        let is_private = |symbol: SymbolId| {
            nest.iter().any(|other| {
                let variable = file.plan(other.id).variables.iter().find(|variable| variable.symbol == symbol);
                variable.is_some_and(|variable| match variable.sharing {
                    Sharing::Implicit | Sharing::Index { is_last: false } => true,
                    Sharing::Listed { is_first: false, is_last: false } => other.statements().eq(self.statements()),
                    Sharing::Listed { .. } | Sharing::Index { .. } | Sharing::Reduction(_) => false,
                })
            })
        };

        let mut variables: FxHashMap<Vec<Name>, Uses> = FxHashMap::default();
        let mut contested = Vec::new();
        for id in self.statements() {
            file.walk_entities(id, |entity, reference, access| match entity.symbol().kind {
                // The data has another name too, or the statement does not show it.
                SymbolKind::AssociateName { .. } | SymbolKind::StatementFunction { .. } => contested.push(id),
                _ if entity.symbol().is_equivalenced => contested.push(id),
                _ if is_private(entity.id) => {}
                _ => {
                    let uses = variables.entry(reference.names()).or_default();
                    uses.statements.push(id);
                    uses.is_written |= access.may_define();
                    let own = plain_subscripts(reference);
                    uses.subscripts = Some(uses.subscripts.as_ref().map_or(own.clone(), |others| others & &own));
                }
            });
        }

        let headers = file.plan(self.id).division.iter().flat_map(|division| &division.headers);
        let controls = headers.flat_map(|&header| file.tree.statements[header].kind.loop_controls());
        let indices = Vec::from_iter(controls.map(|control| control.0.name));
        let is_divided = |uses: &Uses| {
            indices.iter().all(|index| uses.subscripts.iter().flatten().any(|(_, subscript)| subscript == index))
        };
        let conflicts = variables.into_values().filter(|uses| uses.is_written && !is_divided(uses));
        contested.extend(conflicts.flat_map(|uses| uses.statements));
        contested
    }
}

/// Returns the subscripts that are only a name, with their positions.
fn plain_subscripts(reference: &Reference) -> BTreeSet<(usize, Name)> {
    let items = reference.parts.iter().flat_map(|part| &part.lists).flat_map(|list| &list.items);
    items.enumerate().filter_map(|(position, item)| Some((position, forms::as_name(item.expression()?)?))).collect()
}
