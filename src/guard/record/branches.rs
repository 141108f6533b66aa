//! Merges the snapshots of all preprocessor configurations of a file, so that a use in any branch is compared.

use std::collections::BTreeSet;
use std::hash::Hash;
use std::sync::Arc;

use camfort_project::workspace::{FileView, has_conditional_code};
use camfort_source::Span;
use camfort_syntax::forms::as_name;
use camfort_syntax::visit::{Access, walk_references, walk_subexpressions};
use camfort_syntax::{Argument, Expression, Name, StatementKind};
use rustc_hash::{FxHashMap, FxHashSet};

use crate::snapshot::designators::ResolvedName;
use crate::snapshot::{StatementSnapshot, Target, UnitSnapshot};

/// Returns the statements with a subscript that depends on an integer which is assigned under an `#if`, in any
/// configuration. Their spans refer to [`FileView::all_texts`].
pub(super) fn users_of_conditional_indices(view: &FileView<'_>) -> BTreeSet<Span> {
    let mut users = BTreeSet::new();
    if !has_conditional_code(view) {
        return users;
    }
    let views = view.configurations();
    // The indices by their units. A configuration may use an index that only a later one sets, so each is read twice.
    let mut indices = FxHashSet::default();
    for configured_view in views.iter().chain(&views) {
        let (tree, resolved) = (configured_view.tree(), configured_view.names());
        let translate = view.all_texts().span_converter(configured_view.texts());
        for (id, statement) in tree.statements.iter_enumerated() {
            let key = |name: Name| (tree.unit_of[id].map(|unit| tree.unit_name_text(unit)), tree.names.text(name));
            if let StatementKind::Assignment { target, value } = statement.kind.executed_statement()
                && let Some(name) = target.as_name()
                && resolved.type_of(tree, id, target).is_some_and(|type_| type_.is_integer())
                && (tree.source.conditionals.iter().any(|lines| lines.encloses(statement.span))
                    || has_name(value, |name| indices.contains(&key(name))))
            {
                indices.insert(key(name.name));
            }
            if indices.is_empty() {
                continue;
            }
            walk_references(&tree.names, &statement.kind, &mut |reference, access| {
                let mut subscripts = reference.arguments().filter_map(Argument::expression);
                if access != Access::Called
                    && subscripts.any(|subscript| has_name(subscript, |name| indices.contains(&key(name))))
                {
                    users.insert(translate(statement.span));
                }
            });
        }
    }
    users
}

fn has_name(expression: &Expression, is_wanted: impl Fn(Name) -> bool) -> bool {
    let mut is_found = false;
    walk_subexpressions(expression, &mut |operand| is_found |= as_name(operand).is_some_and(&is_wanted));
    is_found
}

/// Adds the units, declarations and statements that another preprocessor configuration has or reads differently.
pub(super) fn add_configuration(units: &mut Vec<UnitSnapshot>, additional_units: Vec<UnitSnapshot>) {
    for mut new in additional_units {
        let Some(unit) = units.iter_mut().find(|unit| unit.path == new.path && unit.kind == new.kind) else {
            units.push(new);
            continue;
        };
        forget_configurable_procedures([unit, &mut new]);
        extend_with_new(&mut unit.arrays, new.arrays, |array| {
            (array.array.clone(), Arc::clone(&array.bounds), array.provenance.start)
        });
        extend_with_new(&mut unit.mentions, new.mentions, |mention| (mention.name.clone(), mention.provenance.start));
        extend_with_new(&mut unit.definitions, new.definitions, Clone::clone);
        unit.variables.extend(new.variables);
        for (constant, value) in new.constants {
            if *unit.constants.entry(constant.clone()).or_insert(value) != value {
                Arc::make_mut(&mut unit.configurable_constants).insert(constant);
            }
        }
        unit.statements = Arc::new(interleaved(&unit.statements, &new.statements));
        unit.not_understood = unit.not_understood.max(new.not_understood);
    }
}

/// Leaves a name unresolved if it denotes different procedures in two configurations of a unit.
fn forget_configurable_procedures(mut units: [&mut UnitSnapshot; 2]) {
    let mut procedures = FxHashMap::default();
    for name in units.iter_mut().flat_map(|unit| procedure_names(unit)) {
        let procedure = procedures.entry(name.written.clone()).or_insert_with(|| name.procedure.clone());
        if *procedure != name.procedure {
            *procedure = None;
        }
    }
    for name in units.into_iter().flat_map(procedure_names) {
        name.procedure.clone_from(&procedures[&name.written]);
    }
}

fn procedure_names(unit: &mut UnitSnapshot) -> impl Iterator<Item = &mut ResolvedName> {
    let mentions = unit.mentions.iter_mut().filter(|mention| mention.kind.is_indirect_call());
    let callees = unit.definitions.iter_mut().filter_map(|definition| {
        if let Target::Argument(callee, ..) = &mut definition.target { Some(callee) } else { None }
    });
    mentions.map(|mention| &mut mention.name).chain(callees)
}

/// Appends the additions whose keys no item has yet.
pub(crate) fn extend_with_new<T, K: Hash + Eq>(items: &mut Vec<T>, additions: Vec<T>, key: impl Fn(&T) -> K) {
    let known_keys: FxHashSet<K> = items.iter().map(&key).collect();
    items.extend(additions.into_iter().filter(|item| !known_keys.contains(&key(item))));
}

/// Returns the union of two sequences of statements, in source order. A statement that uses other arrays or
/// elements in another configuration occurs once for each meaning.
fn interleaved(known_statements: &[StatementSnapshot], additions: &[StatementSnapshot]) -> Vec<StatementSnapshot> {
    let start = |statement: &StatementSnapshot| (Arc::clone(&statement.provenance.path), statement.provenance.start);
    let positions: FxHashMap<_, usize> = known_statements.iter().map(start).zip(0..).collect();
    let mut union = Vec::new();
    let mut copied_count = 0;
    for statement in additions {
        // Copy the known statements up to and including those at the same location.
        let same_location_end = positions.get(&start(statement)).map(|index| index + 1);
        let end = match same_location_end {
            Some(end) => end.max(copied_count),
            None => {
                let remaining = known_statements[copied_count..].iter();
                copied_count + remaining.take_while(|known| is_earlier_in_file(known, statement)).count()
            }
        };
        union.extend_from_slice(&known_statements[copied_count..end]);
        copied_count = end;

        let preceding = known_statements[..same_location_end.unwrap_or(0)].iter().rev();
        let mut known_meanings = preceding.take_while(|known| start(known) == start(statement));
        if !known_meanings.any(|known| has_same_uses(known, statement)) {
            union.push(statement.clone());
        }
    }
    union.extend_from_slice(&known_statements[copied_count..]);
    union
}

fn is_earlier_in_file(first: &StatementSnapshot, second: &StatementSnapshot) -> bool {
    first.provenance.path == second.provenance.path && first.provenance.start < second.provenance.start
}

/// Returns whether two statements have equal uses that also end at the same locations, which `==` ignores.
fn has_same_uses(first: &StatementSnapshot, second: &StatementSnapshot) -> bool {
    first.uses == second.uses
        && first.uses.iter().zip(&second.uses).all(|(left, right)| left.provenance.end == right.provenance.end)
}
