//! Checks that paired variables start with the same values, and tells a run which variables have moved.

use camfort_guard::pairing::{Correspondence, Lifetime, Place, Step, VariablePair, text_of};
use camfort_interpreter::hash::{hash_entity, hash_text};
use camfort_interpreter::program::{Entity, File, Program, ProgramUnit};
use camfort_interpreter::{Holder, Move, initial_values};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::identity::{EntityId, EntityPath};
use rustc_hash::FxHashMap;

use super::signature::Signature;
use super::versions::units;

/// Withdraws the pairs whose initial values differ. `files` are the edited files of each version.
pub(crate) fn check_initial_values(
    correspondence: &mut Correspondence,
    programs: &[Program<'_>; 2],
    files: &[Vec<&File>; 2],
) {
    let outlives_calls =
        |place: &Place| !matches!(place.lifetime, Some(Lifetime::Dummy | Lifetime::Local | Lifetime::Constant));
    let is_checked = |pair: &VariablePair| pair.is_equivalent && pair.places.iter().all(outlives_calls);
    if !correspondence.variables().iter().any(is_checked) {
        return;
    }

    let holders = [Old, New].map(|side| holders(&programs[side], &files[side]));
    for position in 0..correspondence.variables().len() {
        let pair = &correspondence.variables()[position];
        if !is_checked(pair) {
            continue;
        }
        let [old, new] = [Old, New].map(|side| {
            let place = &pair.places[side];
            let components =
                Vec::from_iter(place.steps[usize::from(place.lifetime.is_some())..].iter().map(Step::name));
            let roots = correspondence.paths_of(side, position).map(|path| &path.root);
            // Any one unit may initialise a member of a COMMON block.
            let declarations = roots.filter_map(|root| holders[side].get(root)).flatten();
            let values = declarations.map(|&holder| initial_values(&programs[side], holder, &components));
            values.collect::<Option<Vec<_>>>().map(|values| values.concat())
        });
        // Values that cannot be evaluated count as different.
        if old.is_none() || old != new {
            let [old, new] = pair.places.each_ref().map(|place| text_of(&place.steps));
            let subject = if old == new { format!("'{old}' has moved") } else { format!("'{old}' has become '{new}'") };
            correspondence.withdraw(position, &format!("{subject}, but may not have the same initial value"));
        }
    }
}

/// Returns the variables that some files declare, and the type of each component.
fn holders<'p>(program: &'p Program<'p>, files: &[&'p File]) -> FxHashMap<EntityId, Vec<Holder<'p>>> {
    let mut holders: FxHashMap<EntityId, Vec<Holder<'p>>> = FxHashMap::default();
    for unit in files.iter().flat_map(|&file| units(file)) {
        for name in unit.file.entities().filter(|entity| entity.symbol().scope == unit.scope()).map(Entity::name) {
            let Some(entity) = unit.declared(name) else { continue };
            match program.derived_type(unit.file, unit.scope(), name) {
                Some(type_) => {
                    for component in type_.own_components() {
                        holders.entry(component.identity()).or_default().push(Holder::Type(type_));
                    }
                }
                None => holders.entry(entity.identity()).or_default().push(Holder::Variable(entity)),
            }
        }
    }
    holders
}

/// The moves of variables that concern the runs of one version of a procedure.
#[derive(Default)]
pub(crate) struct Moves {
    pub(crate) moves: FxHashMap<EntityPath, Move>,
    /// See [`camfort_interpreter::KnownChanges::storages`].
    pub(crate) storages: FxHashMap<u64, u64>,
}

impl Moves {
    pub(crate) fn new(
        correspondence: &Correspondence,
        signature: &Signature<'_>,
        side: Side,
        unit: ProgramUnit<'_>,
    ) -> Self {
        let mut moves = Moves::default();
        for (path, pair) in correspondence.pairs_in(side, &unit.path()) {
            let has = |lifetime: Lifetime| pair.places.each_ref().map(|place| place.lifetime == Some(lifetime));
            let is_paired_argument = has(Lifetime::Dummy) == [true; 2]
                && pair.scope.is_none()
                && pair.places.iter().all(|place| place.steps.len() == 1);
            let is_passed = [Old, New]
                .into_iter()
                .any(|version| has(Lifetime::Dummy)[version] && signature.variable(version, pair).is_some());
            // The signature already gives both versions the same value for such an argument.
            // The variables of a main program are not inputs, and so the other version's are not shared.
            if is_paired_argument || is_passed || has(Lifetime::Main).contains(&true) {
                continue;
            }

            let steps = &pair.places[side].steps;
            let other = &pair.places[side.other()].steps;
            let identity = hash_entity(pair.identity.clone());
            let found = moves.moves.entry(path.clone()).or_default();
            found.identity = Some(identity);
            found.is_input = has(Lifetime::Saved) != [true; 2];
            found.is_by_position =
                pair.places.iter().any(|place| place.lifetime == Some(Lifetime::Dummy) && place.steps.len() == 1)
                    && pair.places.iter().all(|place| place.last().rank == place.rank());

            // If `x(:)` has become `p(:)%x`, the array `p` has `x` as a column.
            for (parent, step) in path.parents().zip(steps) {
                let is_column = step.rank > 0 && other.last().is_some_and(|last| last.rank == step.rank);
                let parent = moves.moves.entry(parent).or_default();
                if is_column {
                    parent.columns.push(identity);
                }
            }
        }
        moves.moves.values_mut().for_each(|entry| entry.columns.sort_unstable());

        let is_global = |pair: &&VariablePair| pair.places.iter().all(|place| place.lifetime == Some(Lifetime::Global));
        for pair in correspondence.variables().iter().filter(is_global) {
            moves.join(pair.places.each_ref().map(|place| {
                // All members of a COMMON block share the storage of that block.
                place.common_block().map_or_else(|| hash_entity(place.steps[0].id.clone()), hash_text)
            }));
        }
        moves
    }

    /// Lets two storages count as one.
    fn join(&mut self, storages: [u64; 2]) {
        let [kept, replaced] = storages.map(|storage| *self.storages.entry(storage).or_insert(storage));
        self.storages.values_mut().filter(|storage| **storage == replaced).for_each(|storage| *storage = kept);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn joining_storages_is_transitive() {
        let mut moves = Moves::default();
        for storages in [[1, 2], [3, 4], [5, 6], [2, 4]] {
            moves.join(storages);
        }
        assert_eq!([1, 2, 3, 4, 5, 6].map(|storage| moves.storages[&storage]), [1, 1, 1, 1, 5, 5]);
    }
}
