//! Merges the snapshots of all preprocessor configurations of a file, so that a use in any branch is compared.

use std::sync::Arc;

use camfort_project::workspace::FileView;
use rustc_hash::{FxHashMap, FxHashSet};

use super::snapshot::{StatementSnapshot, UnitSnapshot};

/// Returns the views of a file in all its configurations and with OpenMP, the primary configuration first.
pub(super) fn configuration_views<'p>(view: &FileView<'p>) -> Vec<FileView<'p>> {
    view.configurations().into_iter().chain(view.with_openmp()).collect()
}

/// Adds the units, arrays and statements that occur only in another preprocessor configuration. If several
/// configurations have a declaration or statement, the version from the first configuration is retained.
pub(super) fn add_configuration(units: &mut Vec<UnitSnapshot>, additional_units: Vec<UnitSnapshot>) {
    for mut new in additional_units {
        let Some(unit) = units.iter_mut().find(|unit| unit.name == new.name && unit.kind == new.kind) else {
            units.push(new);
            continue;
        };
        let known_arrays: FxHashSet<&str> = unit.arrays.iter().map(|array| array.array.as_str()).collect();
        new.arrays.retain(|array| !known_arrays.contains(array.array.as_str()));
        unit.arrays.extend(new.arrays);
        unit.statements = Arc::new(interleaved(&unit.statements, &new.statements));
        unit.not_understood = unit.not_understood.max(new.not_understood);
    }
}

/// Returns the union of two sequences of statements, in source order.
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
        union.extend(position.is_none().then(|| statement.clone()));
    }
    union.extend_from_slice(&known_statements[copied_count..]);
    union
}
