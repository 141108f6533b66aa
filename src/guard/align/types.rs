//! Pairs the derived types that have moved to another unit, or whose unit was renamed.
//!
//! The old snapshot gets the new identities of their components, so later steps need not know of the move.

use std::collections::{BTreeMap, BTreeSet};

use camfort_project::workspace::Side::{New, Old};
use camfort_semantics::identity::{DerivedTypeId, EntityId, UnitPath};
use rustc_hash::FxHashMap;

use super::disambiguate::rename_arrays;
use crate::snapshot::Snapshot;

/// The types that one version defines, by their names.
type Definitions = FxHashMap<String, BTreeMap<DerivedTypeId, Definition>>;

#[derive(Default)]
struct Definition {
    files: BTreeSet<String>,
    components: BTreeSet<String>,
}

/// The new identity of each type that has moved, by its old one.
#[derive(Clone, Debug, Default)]
pub(crate) struct MovedTypes(FxHashMap<DerivedTypeId, DerivedTypeId>);

impl MovedTypes {
    /// Pairs each type that is gone with the likeliest type of the same name in the new version.
    fn new([old, new]: &[Definitions; 2]) -> Self {
        let mut moves = FxHashMap::default();
        for (name, old_types) in old {
            let Some(new_types) = new.get(name) else { continue };
            for (lost, definition) in old_types.iter().filter(|(type_, _)| !new_types.contains_key(type_)) {
                // If no namesake is new, a copy of the type may have been dropped in favour of another.
                let successor = new_types.iter().max_by_key(|(candidate, other)| {
                    let [old_unit, new_unit] = [lost, candidate].map(|type_| type_.unit.as_ref().map(UnitPath::name));
                    let shared_components = definition.components.intersection(&other.components).count();
                    let is_new = !old_types.contains_key(candidate);
                    (is_new, old_unit == new_unit, shared_components, definition.files == other.files)
                });
                moves.extend(successor.map(|(successor, _)| (lost.clone(), successor.clone())));
            }
        }
        MovedTypes(moves)
    }

    fn new_identity(&self, component: &EntityId) -> Option<EntityId> {
        Some(self.0.get(component.owning_type()?)?.component(component.name()))
    }

    /// Returns the other identities that the source of the old version has for an entity of its snapshot.
    pub(crate) fn old_identities(&self, entity: &EntityId) -> impl Iterator<Item = EntityId> {
        let moves = self.0.iter().filter(|&(_, new)| entity.owning_type() == Some(new));
        moves.map(|(old, _)| old.component(entity.name()))
    }
}

/// Gives the components of each type one identity in both versions: the new one, in the uses and in the outlines.
pub(crate) fn unify_types(old: &mut Snapshot, new: &mut Snapshot) -> MovedTypes {
    let definitions = [&*old, &*new].map(definitions);
    let moves = MovedTypes::new(&definitions);
    rename_arrays(old, new, &|side, _, array| {
        let defined = defined_namesake(&definitions[side], array);
        match side {
            Old => moves.new_identity(defined.as_ref().unwrap_or(array)).or(defined),
            New => defined,
        }
    });
    for unit in &mut old.outlines {
        for step in unit.mentions.iter_mut().flat_map(|mention| &mut mention.steps).chain(&mut unit.components) {
            if let Some(id) = moves.new_identity(&step.id) {
                step.id = id;
            }
        }
    }
    moves
}

fn definitions(program: &Snapshot) -> Definitions {
    let mut definitions = Definitions::default();
    let mut add = |entity: &EntityId, file: &str| {
        let Some(type_) = entity.owning_type() else { return };
        let definition = definitions.entry(type_.name.to_string()).or_default().entry(type_.clone()).or_default();
        definition.files.insert(file.to_owned());
        definition.components.insert(entity.name().to_owned());
    };
    for unit in &program.units {
        unit.arrays.iter().for_each(|declaration| add(&declaration.array, &unit.file));
    }
    for unit in &program.outlines {
        unit.components.iter().for_each(|component| add(&component.id, &unit.file));
    }
    definitions
}

/// Returns the declared component that a use may mean, if its type comes through a missing module.
fn defined_namesake(definitions: &Definitions, component: &EntityId) -> Option<EntityId> {
    let type_ = component.owning_type()?;
    let namesakes = definitions.get(&*type_.name)?;
    // Only a type whose declaring unit is unknown needs a guess.
    if type_.unit.is_some() || namesakes.contains_key(type_) {
        return None;
    }
    let (namesake, _) = namesakes.iter().find(|(_, definition)| definition.components.contains(component.name()))?;
    Some(namesake.component(component.name()))
}
