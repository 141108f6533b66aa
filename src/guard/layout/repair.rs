//! Computes the replacements for stale uses and dummy arrays, which `--fix-code` applies.
//!
//! A replacement moves or shifts the subscripts of one reference. It selects the same values as before.
//! It is withheld where the order of these values, or their place in memory, may matter.

use std::path::PathBuf;

use camfort_diagnostics::{Finding, Location, Suggestion, edit};
use camfort_project::workspace::{Driver, FileView, Project};

use camfort_source::Span;
use camfort_syntax::visit::walk_references;
use camfort_syntax::{ArraySpec, Entity, Part, StatementId, StatementKind};
use rustc_hash::{FxHashMap, FxHashSet};

use super::array_report::ArrayReport;
use crate::record::branches::configuration_views;
use crate::record::spelling::Speller;
use crate::snapshot::affine::{names_in, variable_of};

const CONTAINS_MACRO: &str = "the statement contains a macro";

/// One subscript of a repaired use, or the bounds of one dimension of a repaired declaration.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct NewSubscript {
    /// The position in the stale list, from 0, unless the dimension is new.
    pub stale_position: Option<usize>,
    /// The text in lower case, unless it is that at the stale position.
    pub text: Option<String>,
}

/// The subscripts or bounds that a stale use or declaration needs, or the obstacle to replacing them.
pub(crate) type UseRepair = Result<Vec<NewSubscript>, &'static str>;

/// The replacement for each stale use, or the obstacle to it.
type Replacements = FxHashMap<Location, Result<Suggestion, &'static str>>;

/// Adds a replacement, or a remark that names the obstacle, to each finding whose use has known new subscripts.
pub(crate) fn suggest_replacements<'f>(
    driver: &Driver,
    project: &Project,
    arrays: &[ArrayReport],
    speller: Speller<'_>,
    findings: impl Iterator<Item = &'f mut Finding>,
) {
    let uses = arrays.iter().flat_map(|array| &array.uses);
    let repairs: FxHashMap<_, _> = uses
        .filter_map(|array_use| array_use.repair.as_ref().map(|repair| (array_use.location.location(), repair)))
        .collect();

    let stale_paths: FxHashSet<&PathBuf> = repairs.keys().map(|location| &location.path).collect();
    let paths: Vec<&PathBuf> = project.paths().iter().filter(|path| stale_paths.contains(path)).collect();
    let file_replacements =
        |path: &&PathBuf| project.read(path).map(|view| replacements(&view, &repairs, speller)).unwrap_or_default();
    let all_replacements: Replacements = driver.map(&paths, file_replacements).into_iter().flatten().collect();

    for finding in findings.filter(|finding| repairs.contains_key(&finding.location)) {
        match all_replacements.get(&finding.location).cloned().unwrap_or(Err("the use is in an included file")) {
            Ok(suggestion) => finding.suggestions.push(suggestion),
            Err(obstacle) => finding.add_remark(format!("No automatic fix: {obstacle}")),
        }
    }
}

fn replacements(file: &FileView<'_>, repairs: &FxHashMap<Location, &UseRepair>, speller: Speller<'_>) -> Replacements {
    let mut suggestions = Replacements::default();
    for view in configuration_views(file) {
        let tree = view.tree();
        let root_statements =
            tree.statements.iter_enumerated().filter(|(_, statement)| view.texts().is_in_root(statement.span));
        for (id, statement) in root_statements {
            let writer = RepairWriter { view: &view, id, repairs, speller };
            let mut add = |span: Span, replace: &dyn Fn(&[NewSubscript]) -> Result<Suggestion, &'static str>| {
                let location = Location::from_span(view.texts(), span);
                // An obstacle in any configuration prevails.
                if let Some(&repair) = repairs.get(&location)
                    && suggestions.get(&location).is_none_or(Result::is_ok)
                {
                    suggestions.insert(location, repair.as_deref().map_err(|obstacle| *obstacle).and_then(replace));
                }
            };

            walk_references(&tree.names, &statement.kind, &mut |reference, _| {
                for part in &reference.parts {
                    add(Span::new(reference.parts[0].name.span.start, part.end()), &|repair| {
                        writer.subscripts(part, repair)
                    });
                }
            });
            for (entity, shape) in statement.kind.shapes() {
                add(entity.span, &|repair| writer.bounds(entity, shape, repair));
            }
        }
    }
    suggestions
}

/// Writes the replacements in one statement.
struct RepairWriter<'w, 'p> {
    view: &'w FileView<'p>,
    id: StatementId,
    repairs: &'w FxHashMap<Location, &'w UseRepair>,
    speller: Speller<'w>,
}

impl RepairWriter<'_, '_> {
    /// Returns the replacement for the subscripts of a part of a reference.
    fn subscripts(&self, part: &Part, new: &[NewSubscript]) -> Result<Suggestion, &'static str> {
        let kind = self.view.tree().statements[self.id].kind.executed_statement();
        // The target of `p => a(:,j)` is contiguous, but that of `p => a(j,:)` is not.
        if matches!(kind, StatementKind::PointerAssignment { .. })
            && !new.iter().map(|subscript| subscript.stale_position.unwrap_or(usize::MAX)).is_sorted()
        {
            return Err("the pointer may need contiguous elements");
        }
        let old = Vec::from_iter(part.lists.first().iter().flat_map(|list| &list.items).map(|item| item.span));
        self.list(&old, new, old.is_empty().then_some(part.name.span.end))
    }

    /// Returns the replacement for the bounds of an entity. A DIMENSION attribute is replaced only if all its entities
    /// need that. Otherwise the entity gets bounds of its own.
    fn bounds(&self, entity: &Entity, shape: &ArraySpec, new: &[NewSubscript]) -> Result<Suggestion, &'static str> {
        let texts = self.view.texts();
        let statement = &self.view.tree().statements[self.id];
        let has_same_repair = |(other, other_shape): (&Entity, &ArraySpec)| {
            let other = self.repairs.get(&Location::from_span(texts, other.span));
            other_shape.span != shape.span || other.is_some_and(|other| other.as_deref() == Ok(new))
        };
        let is_in_place = statement.kind.shapes().into_iter().all(has_same_repair);

        let old = list_items(texts.bytes(shape.span), shape.span.start);
        if old.len() != shape.dimensions.len() {
            return Err(CONTAINS_MACRO);
        }
        self.check_new_names(shape, new)?;
        let insertion_offset = if is_in_place { None } else { Some(entity.name.span.end) };
        self.list(&old, new, insertion_offset)
    }

    /// Checks that a declaration can use the names that its new bounds add, such as the width of a halo.
    fn check_new_names(&self, shape: &ArraySpec, new: &[NewSubscript]) -> Result<(), &'static str> {
        let old_text = String::from_utf8_lossy(self.view.texts().bytes(shape.span)).to_ascii_lowercase();
        let old_names = Vec::from_iter(names_in(&old_text).map(variable_of));
        let names = new.iter().filter_map(|bounds| bounds.text.as_deref()).flat_map(names_in).map(variable_of);
        for name in names.filter(|name| name.starts_with(char::is_alphabetic) && !old_names.contains(name)) {
            let mut table = self.view.tree().names.clone();
            let interned = table.intern(name);
            if self.view.names().is_absent(self.id, interned, &table) {
                return Err("the procedure has no access to the width of the halo");
            }
            // Some compilers accept that order, and a program may already rely on it.
            if self.is_declared_later(name) && !old_names.iter().any(|name| self.is_declared_later(name)) {
                return Err("the width of the halo is declared after the array");
            }
        }
        Ok(())
    }

    /// Returns whether a later statement of the unit gives a name its type.
    fn is_declared_later(&self, name: &str) -> bool {
        let tree = self.view.tree();
        let later = tree.statements.iter_enumerated().skip(self.id.index() + 1);
        later.take_while(|&(id, _)| tree.unit_of[id] == tree.unit_of[self.id]).any(|(_, statement)| {
            let StatementKind::TypeDeclaration(declaration) = &statement.kind else { return false };
            declaration.entities.iter().any(|entity| tree.names.text(entity.name.name) == name)
        })
    }

    /// Returns the replacement for the items `old` of a list, and keeps the text between them. If there is an `offset`,
    /// a new list is inserted there.
    fn list(&self, old: &[Span], new: &[NewSubscript], offset: Option<u32>) -> Result<Suggestion, &'static str> {
        let text =
            |span| std::str::from_utf8(self.view.texts().bytes(span)).map_err(|_| "the subscripts are not valid UTF-8");
        let span = match (offset, old.first().zip(old.last())) {
            (Some(offset), _) => Span::new(offset, offset),
            (None, Some((first, last))) => Span::new(first.start, last.end),
            (None, None) => return Err(CONTAINS_MACRO),
        };
        if self.view.tree().is_from_macro(self.id) {
            return Err(CONTAINS_MACRO);
        }
        let location = Location::from_span(self.view.texts(), span);

        let separators =
            old.windows(2).map(|pair| text(Span::new(pair[0].end, pair[1].start))).collect::<Result<Vec<_>, _>>()?;
        let mut replacement = String::new();
        for (position, subscript) in new.iter().enumerate() {
            if let Some(previous) = position.checked_sub(1) {
                replacement += separators.get(previous).or(separators.last()).unwrap_or(&",");
            }
            match (&subscript.text, subscript.stale_position.and_then(|stale_position| old.get(stale_position))) {
                (Some(index), _) => replacement += &self.speller.respell(index, &location),
                (None, stale) => replacement += text(*stale.ok_or(CONTAINS_MACRO)?)?,
            }
        }

        let replacement = if offset.is_some() { format!("({replacement})") } else { replacement };
        let suggestion = Suggestion { location, replacement };
        let line = edit::repaired_line(&self.view.tree().source, suggestion.location.start.line, &[&suggestion]);
        if line.is_none() || suggestion.replacement.contains('\n') {
            return Err("the subscripts do not fit on one line");
        }
        Ok(suggestion)
    }
}

/// Returns the spans of the items in a parenthesised list that starts at an offset, without the blanks around them.
fn list_items(list: &[u8], offset: u32) -> Vec<Span> {
    let [b'(', inside @ .., b')'] = list else { return Vec::new() };
    let mut depth = 0;
    let mut start = offset + 1;
    let is_separator = |&byte: &u8| {
        depth += i32::from(byte == b'(') - i32::from(byte == b')');
        depth == 0 && byte == b','
    };
    let mut spans = Vec::new();
    for item in inside.split(is_separator) {
        let first = start + (item.len() - item.trim_ascii_start().len()) as u32;
        spans.push(Span::new(first, first + item.trim_ascii().len() as u32));
        start += item.len() as u32 + 1;
    }
    spans
}
