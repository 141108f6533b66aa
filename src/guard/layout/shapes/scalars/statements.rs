//! Compares the statements with a former scalar by their *shapes*: hashes of the text without names and subscripts.
//! Only the outlines, which list all statements of the changed files, have the old versions.

use camfort_diagnostics::Location;
use camfort_semantics::identity::EntityId;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::align::AlignedVersions;
use crate::align::disambiguate::shared_identity;
use crate::snapshot::Provenance;
use crate::snapshot::outline::{Lifetime, StatementOutline, UnitOutline};

/// The statements of the changed files.
#[derive(Default)]
pub(super) struct ScalarStatements<'s> {
    by_location: FxHashMap<Location, (&'s UnitOutline, &'s StatementOutline)>,
    by_variable: FxHashMap<EntityId, StatementEdits>,
}

/// The edits of the statements that mention one variable, apart from their subscripts.
struct StatementEdits {
    old_shapes: FxHashSet<u64>,
    has_lost_statement: bool,
    /// Whether the statements are the same as before, in the same order and in as many loops.
    keeps_structure: bool,
}

impl<'s> ScalarStatements<'s> {
    /// Compares the statements of some variables, given the new identity of each by its old one.
    pub(super) fn new(versions: &AlignedVersions<'s>, identities: &FxHashMap<&EntityId, EntityId>) -> Self {
        let mut lists = FxHashMap::from_iter(identities.values().map(|new| (new, (Vec::new(), Vec::new()))));
        for (unit, statement) in all_statements(&versions.old.outlines) {
            for variable in unit.entities_in(statement).filter_map(|old| identities.get(old)) {
                lists.entry(variable).or_default().0.push((statement.shape, statement.depth));
            }
        }

        let mut by_location = FxHashMap::default();
        for (unit, statement) in all_statements(&versions.new.outlines) {
            by_location.extend(statement.location.iter().map(|place| (place.location(), (unit, statement))));
            for variable in unit.entities_in(statement) {
                if let Some((_, new)) = lists.get_mut(variable) {
                    new.push((statement.shape, statement.depth));
                }
            }
        }

        let mut by_variable = FxHashMap::default();
        for (variable, (old, new)) in lists.into_iter().filter(|(_, (_, new))| !new.is_empty()) {
            let [old_shapes, new_shapes] =
                [&old, &new].map(|list| FxHashSet::from_iter(list.iter().map(|&(shape, _)| shape)));
            let has_lost_statement = !old_shapes.is_subset(&new_shapes);
            let edits = StatementEdits { old_shapes, has_lost_statement, keeps_structure: old == new };
            by_variable.insert(variable.clone(), edits);
        }
        ScalarStatements { by_location, by_variable }
    }

    fn edits(&self, array: &EntityId) -> Option<&StatementEdits> {
        self.by_variable.get(&shared_identity(array))
    }

    pub(super) fn is_in_changed_file(&self, statement: &Provenance) -> bool {
        self.by_location.contains_key(&statement.location())
    }

    /// Returns whether the scalar was in no such statement, even with other subscripts.
    pub(super) fn has_new_text(&self, statement: &Provenance, array: &EntityId) -> bool {
        let Some((_, outline)) = self.by_location.get(&statement.location()) else { return false };
        self.edits(array).is_some_and(|edits| !edits.old_shapes.contains(&outline.shape))
    }

    /// Returns whether a statement is new, and cannot be an old one that was edited.
    pub(super) fn is_added(&self, statement: &Provenance, array: &EntityId) -> bool {
        self.has_new_text(statement, array) && self.edits(array).is_some_and(|edits| !edits.has_lost_statement)
    }

    /// Returns whether the statements with an array have only gained subscripts.
    pub(super) fn keeps_structure(&self, array: &EntityId) -> bool {
        self.edits(array).is_some_and(|edits| edits.keeps_structure)
    }

    /// Returns whether a statement is known to be an assignment that reads no variable.
    pub(super) fn assigns_constant(&self, statement: &Provenance) -> bool {
        let Some((unit, outline)) = self.by_location.get(&statement.location()) else { return false };
        let mut reads = outline.operands.iter().skip(1).chain(&outline.indices);
        outline.is_assignment && reads.all(|&read| unit.mentions[read].lifetime == Lifetime::Constant)
    }
}

pub(super) fn all_statements(units: &[UnitOutline]) -> impl Iterator<Item = (&UnitOutline, &StatementOutline)> {
    units.iter().flat_map(|unit| unit.statements.iter().map(move |statement| (unit, statement)))
}
