//! Finds the names that the two versions of a procedure use differently. Only the open facts about these can matter.

use camfort_interpreter::program::{File, ProgramUnit};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::names::BaseType;
use camfort_source::words;
use camfort_syntax::forms::as_reference;
use camfort_syntax::visit::walk_references;
use camfort_syntax::*;
use rustc_hash::{FxHashMap, FxHashSet};

use super::meaning::Meanings;
use super::structure::{running_units, statement_words};
use super::variant::Variant;

/// The intrinsic functions whose results depend on the dynamic types of their arguments.
const TYPE_INQUIRIES: [&str; 3] = ["extends_type_of", "same_type_as", "storage_size"];

impl Variant<'_> {
    /// Returns the words of the statements that were added, removed or moved, and those of the references that only one
    /// version of an edited statement has. From `a*b(i)` to `b(i)*a/2`, there are none.
    pub(crate) fn differently_used_names(&self) -> FxHashSet<String> {
        let mut names = FxHashSet::default();
        for side in [Old, New] {
            let mut side_names = FxHashSet::default();
            for unit in running_units(self.units[side]) {
                self.add_differently_used_names(side, unit, &mut side_names);
            }
            names.extend(self.with_other_names(side, side_names));
        }
        names
    }

    fn add_differently_used_names(&self, side: Side, unit: ProgramUnit<'_>, names: &mut FxHashSet<String>) {
        let meanings = Meanings::new(unit, side, self.pair);
        let other_meanings = self.counterpart(side, unit).map(|other| Meanings::new(other, side.other(), self.pair));
        for changed in self.changed_statements(side, unit).iter() {
            let Some((counterpart, other_meanings)) = changed.counterpart.zip(other_meanings.as_ref()) else {
                names.extend(statement_words(unit.file, [changed.id]));
                continue;
            };
            let others = references(other_meanings, counterpart);
            for (meaning, (count, reference)) in references(&meanings, changed.id) {
                if others.get(&meaning).is_none_or(|&(other_count, _)| other_count != count) {
                    names.extend(reference_words(unit.file, changed.id, reference));
                }
            }
        }
    }

    /// Returns the variables and components whose dynamic types only one version copies or asks for.
    pub(crate) fn one_sided_dynamic_types(&self) -> FxHashSet<String> {
        let [old, new] = [Old, New].map(|side| {
            let file = self.units[side].file;
            let objects = self.changed_ids(side).flat_map(|id| objects_with_used_type(file, id));
            let names = objects.filter_map(|object| Some(file.text(object.parts.last()?.name.name).to_owned()));
            self.with_other_names(side, names.collect())
        });
        &old ^ &new
    }

    /// Returns the integer variables in the changed statements of each version, with their sizes in bytes.
    pub(crate) fn integer_kinds(&self) -> [FxHashMap<&str, Option<i64>>; 2] {
        [Old, New].map(|side| {
            let file = self.units[side].file;
            let mut kinds = FxHashMap::default();
            for id in self.changed_ids(side) {
                file.walk_entities(id, |entity, _, _| {
                    let type_ = entity.symbol().type_.filter(|type_| type_.is_integer());
                    kinds.extend(type_.map(|type_| (entity.name(), type_.bytes())));
                });
            }
            kinds
        })
    }
}

/// Returns the references of a statement by the hashes of their meanings, each with the number of its occurrences.
fn references<'m>(meanings: &Meanings<'m>, id: StatementId) -> FxHashMap<u64, (usize, &'m Reference)> {
    let tree = &*meanings.unit.file.tree;
    let mut references = FxHashMap::default();
    walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, _| {
        let meaning = meanings.normaliser(id).reference(reference).fingerprint();
        references.entry(meaning).or_insert((0, reference)).0 += 1;
    });
    references
}

/// Returns the words of a reference, with those of its subscripts and arguments. A macro may hide its own names.
fn reference_words(file: &File, id: StatementId, reference: &Reference) -> Vec<String> {
    let text = file.context(id).text(reference.span()).to_lowercase();
    let written = words(text.as_bytes()).map(|word| String::from_utf8_lossy(word).into_owned());
    written.chain(reference.parts.iter().map(|part| file.text(part.name.name).to_owned())).collect()
}

/// Returns the designators whose dynamic types a statement gives to another object, or inquires about.
fn objects_with_used_type(file: &File, id: StatementId) -> Vec<&Reference> {
    let kind = file.tree.statements[id].kind.executed_statement();
    let context = file.context(id);
    let mut objects = Vec::new();
    if let StatementKind::Allocate { options, .. } = kind {
        let models = options.iter().filter(|(keyword, _)| matches!(file.text(keyword.name), "source" | "mold"));
        objects.extend(models.filter_map(|(_, model)| as_reference(model)));
    } else if let StatementKind::Assignment { target, value } = kind {
        let base = context.declared_type(target).map(|type_| type_.base);
        if matches!(base, Some(BaseType::Class(_) | BaseType::Unlimited)) {
            objects.extend(as_reference(value));
        }
    }
    walk_references(&file.tree.names, kind, &mut |reference, _| {
        if context.intrinsic(reference).is_some_and(|(function, _)| TYPE_INQUIRIES.contains(&function.name)) {
            objects.extend(reference.arguments().filter_map(Argument::reference));
        }
    });
    objects
}
