//! Merges the snapshots of all preprocessor configurations of a file, so that a use in any branch is compared.

use std::hash::Hash;
use std::sync::Arc;

use camfort_project::workspace::FileView;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::snapshot::{StatementSnapshot, UnitSnapshot};

/// Returns the views of a file in all its configurations, with and without OpenMP. The primary one comes first.
pub(crate) fn configuration_views<'p>(view: &FileView<'p>) -> Vec<FileView<'p>> {
    let views = view.configurations();
    let openmp_views = views.iter().filter(|view| view.depends_on_openmp()).map(FileView::in_openmp_build);
    views.iter().cloned().chain(openmp_views).collect()
}

/// Adds the units, declarations and statements that another preprocessor configuration has or reads differently.
pub(super) fn add_configuration(units: &mut Vec<UnitSnapshot>, additional_units: Vec<UnitSnapshot>) {
    for new in additional_units {
        let Some(unit) = units.iter_mut().find(|unit| unit.name == new.name && unit.kind == new.kind) else {
            units.push(new);
            continue;
        };
        extend_with_new(&mut unit.arrays, new.arrays, |array| (array.array.clone(), Arc::clone(&array.bounds)));
        extend_with_new(&mut unit.mentions, new.mentions, |mention| {
            (Arc::clone(&mention.name), mention.provenance.start)
        });
        extend_with_new(&mut unit.definitions, new.definitions, Clone::clone);
        unit.statements = Arc::new(interleaved(&unit.statements, &new.statements));
        unit.not_understood = unit.not_understood.max(new.not_understood);
    }
}

/// Appends the additions whose keys no item has yet.
pub(super) fn extend_with_new<T, K: Hash + Eq>(items: &mut Vec<T>, additions: Vec<T>, key: impl Fn(&T) -> K) {
    let known_keys: FxHashSet<K> = items.iter().map(&key).collect();
    items.extend(additions.into_iter().filter(|item| !known_keys.contains(&key(item))));
}

/// Returns the union of two sequences of statements, in source order. A statement that uses other arrays or
/// elements in another configuration occurs once for each meaning.
fn interleaved(known_statements: &[StatementSnapshot], additions: &[StatementSnapshot]) -> Vec<StatementSnapshot> {
    let start = |statement: &StatementSnapshot| (Arc::clone(&statement.provenance.path), statement.provenance.start);
    let positions: FxHashMap<_, usize> = known_statements.iter().map(start).zip(0..).collect();
    let (mut union, mut copied_count) = (Vec::new(), 0);
    for statement in additions {
        let position = positions.get(&start(statement));
        let is_earlier = |candidate: &&StatementSnapshot| {
            candidate.provenance.path == statement.provenance.path
                && candidate.provenance.start < statement.provenance.start
        };
        let end = position.map_or_else(
            || copied_count + known_statements[copied_count..].iter().take_while(is_earlier).count(),
            |index| index + 1,
        );
        union.extend_from_slice(&known_statements[copied_count..end.max(copied_count)]);
        copied_count = end.max(copied_count);
        let meanings = known_statements[..position.map_or(0, |index| index + 1)].iter().rev();
        let is_same_place = |known: &&StatementSnapshot| start(known) == start(statement);
        let has_same_uses = |known: &StatementSnapshot| {
            let ends = |statement: &StatementSnapshot| {
                Vec::from_iter(statement.uses.iter().map(|array_use| array_use.provenance.end))
            };
            known.uses == statement.uses && ends(known) == ends(statement)
        };
        if !meanings.take_while(is_same_place).any(has_same_uses) {
            union.push(statement.clone());
        }
    }
    union.extend_from_slice(&known_statements[copied_count..]);
    union
}
