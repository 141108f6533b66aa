//! Checks that paired variables start with the same values.

use camfort_guard::pairing::{Correspondence, Lifetime, Place, Step, VariablePair, text_of};
use camfort_interpreter::program::{Entity, File, Program};
use camfort_interpreter::{Holder, initial_values};
use camfort_project::workspace::Side::{New, Old};
use camfort_semantics::identity::EntityId;
use rustc_hash::FxHashMap;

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
    for unit in files.iter().flat_map(|&file| file.units()) {
        for name in unit.entities().filter(|entity| entity.symbol().scope == unit.scope()).map(Entity::name) {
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
