//! Writes the replacements for stale uses and declarations, which `--fix-code` applies.
//!
//! A replacement rewrites one list of subscripts or bounds, or one DIM argument. All stale subscripts of a statement
//! are replaced, or none is.

use std::collections::BTreeSet;
use std::path::PathBuf;

use camfort_diagnostics::{Finding, Location, Suggestion, edit};
use camfort_project::workspace::{Driver, FileView, Project};
use camfort_semantics::code::Code;
use camfort_source::Span;
use camfort_syntax::directives::Directives;
use camfort_syntax::intrinsics::{self, ResultShape};
use camfort_syntax::visit::walk_references;
use camfort_syntax::{ArraySpec, Entity, Part, StatementId, StatementKind};
use rustc_hash::{FxHashMap, FxHashSet};

use super::array_report::{ArrayReport, ComparedUse};
use crate::align::dimensions::LayoutChange;
use crate::record::branches::configuration_views;
use crate::record::directives::clause_references;
use crate::record::spelling::Speller;
use crate::snapshot::affine::{SymbolicSubscript, is_zero, minus, names_in, variable_of, written};

const CONTAINS_MACRO: &str = "a macro supplies a part of the text";

/// One subscript of a repaired use, or the bounds of one dimension of a repaired declaration.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct NewSubscript {
    /// The position in the stale list, from 0, unless the dimension is new.
    pub stale_position: Option<usize>,
    /// The text in lower case, unless it is that at the stale position.
    pub text: Option<Code>,
}

/// Stands for the array itself in the text of a [`NewSubscript`], as in `ubound(@,1)`. Only the source has the
/// subscripts of its parents.
pub(super) const THIS_ARRAY: &str = "@";

/// The new text that a stale use or declaration needs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Replacement {
    /// The list of subscripts or bounds.
    Subscripts(Vec<NewSubscript>),
    /// The DIM argument of the intrinsic function around the use.
    Dimension(usize),
}

impl Replacement {
    /// Returns the replacement of old bounds by the new ones that a layout gives.
    pub(super) fn of_bounds(layout: &LayoutChange, lists: [&[SymbolicSubscript]; 2]) -> Self {
        Replacement::of_list(layout, lists, bounds_text)
    }

    /// Returns the replacement of old subscripts by the new ones that a layout gives.
    pub(super) fn of_subscripts(layout: &LayoutChange, lists: [&[SymbolicSubscript]; 2]) -> Self {
        Replacement::of_list(layout, lists, |[_, new]| Code::new(new))
    }

    fn of_list(
        layout: &LayoutChange,
        [old, new]: [&[SymbolicSubscript]; 2],
        text_of: fn([&SymbolicSubscript; 2]) -> Code,
    ) -> Self {
        let items = layout.old_dimensions.iter().zip(new).map(|(&stale_position, new)| {
            let text = match stale_position.and_then(|position| old.get(position)) {
                Some(old) => (old != new).then(|| text_of([old, new])),
                None => Some(Code::new(new)),
            };
            NewSubscript { stale_position, text }
        });
        Replacement::Subscripts(items.collect())
    }
}

/// Returns the text of new bounds, with the terms of the old ones first: `1-h:n+h`.
pub(super) fn bounds_text([old, new]: [&SymbolicSubscript; 2]) -> Code {
    let Some((old_upper, upper)) = old.upper().zip(new.upper()) else { return Code::new(new) };
    let size = old_upper.clone().with_constant(0);
    let margin = minus(upper, &size);
    let only_adds_width = margin.as_constant().is_none() && margin.terms().all(|(_, factor)| factor > 0);
    if is_zero(&size) || !only_adds_width {
        return Code::new(new);
    }
    let lower = if let SymbolicSubscript::Index(_) = new {
        Code::default()
    } else {
        Code::new(written(&new.lower())).then_verbatim(":")
    };
    lower.then(written(&size)).then_verbatim("+").then(written(&margin))
}

/// The replacement for a stale use or declaration, or the obstacle to it.
pub(crate) type UseRepair = Result<Replacement, &'static str>;

/// The suggestion for each stale use, or the obstacle to it.
type Suggestions = FxHashMap<Location, Result<Suggestion, &'static str>>;

/// Adds a replacement, or a remark that names the obstacle, to each finding whose use has known new subscripts.
pub(crate) fn suggest_replacements<'f>(
    driver: &Driver,
    project: &Project,
    arrays: &[ArrayReport],
    speller: Speller<'_>,
    findings: impl Iterator<Item = &'f mut Finding>,
) {
    let uses = || arrays.iter().flat_map(|array| &array.uses);
    let repairs: FxHashMap<_, _> = uses()
        .filter_map(|array_use| array_use.repair.as_ref().map(|repair| (array_use.location.location(), repair)))
        .collect();

    // An included file is read on its own, which is enough to find its lists.
    let paths = Vec::from_iter(BTreeSet::from_iter(repairs.keys().map(|location| &location.path)));
    let file_suggestions =
        |path: &&PathBuf| project.read(path).map(|view| suggestions(&view, &repairs, speller)).unwrap_or_default();
    let suggestions: Suggestions = driver.map(&paths, file_suggestions).into_iter().flatten().collect();
    let suggestion_at = |location: &Location| suggestions.get(location).cloned().unwrap_or(Err(CONTAINS_MACRO));

    // Half a repair would leave a statement that is in neither layout.
    let is_blocked =
        |report: &&ComparedUse| report.has_stale_subscripts() && suggestion_at(&report.location.location()).is_err();
    let blocked_statements =
        FxHashSet::from_iter(uses().filter(is_blocked).map(|report| report.statement_location.location()));
    let blocked_uses = uses().filter(|report| blocked_statements.contains(&report.statement_location.location()));
    let blocked_uses = FxHashSet::from_iter(blocked_uses.map(|report| report.location.location()));

    for finding in findings.filter(|finding| repairs.contains_key(&finding.location)) {
        match suggestion_at(&finding.location) {
            Ok(_) if blocked_uses.contains(&finding.location) => {
                finding.add_remark("No automatic fix: another use in the statement cannot be repaired");
            }
            Ok(suggestion) => finding.suggestions.push(suggestion),
            Err(obstacle) => finding.add_remark(format!("No automatic fix: {obstacle}")),
        }
    }
}

fn suggestions(file: &FileView<'_>, repairs: &FxHashMap<Location, &UseRepair>, speller: Speller<'_>) -> Suggestions {
    let mut suggestions = Suggestions::default();
    for view in configuration_views(file) {
        let (tree, texts) = (view.tree(), view.texts());
        let writer = RepairWriter { view: &view, repairs, speller };
        let mut add = |span: Span, write: &dyn Fn(&Replacement) -> Result<Suggestion, &'static str>| {
            let location = Location::from_span(texts, span);
            // An obstacle in any configuration prevails.
            if let Some(&repair) = repairs.get(&location)
                && suggestions.get(&location).is_none_or(Result::is_ok)
            {
                suggestions.insert(location, repair.as_ref().map_err(|obstacle| *obstacle).and_then(write));
            }
        };

        for (id, statement) in
            tree.statements.iter_enumerated().filter(|(_, statement)| texts.is_in_root(statement.span))
        {
            walk_references(&tree.names, &statement.kind, &mut |reference, _| {
                for part in &reference.parts {
                    let span = Span::new(reference.parts[0].name.span.start, part.end());
                    add(span, &|replacement| match replacement {
                        Replacement::Subscripts(new) => writer.subscripts(id, span, part, new),
                        Replacement::Dimension(number) => writer.dimension(id, span, *number),
                    });
                }
            });
            for (entity, shape) in statement.kind.shapes() {
                add(entity.span, &|replacement| writer.bounds(id, entity, shape, replacement));
            }
        }
        for directive in Directives::parse(tree).all.iter().filter(|directive| texts.is_in_root(directive.span)) {
            for Part { name, lists, .. } in clause_references(directive).iter().flat_map(|item| &item.parts) {
                add(name.span, &|replacement| match (replacement, lists.first()) {
                    (Replacement::Subscripts(new), Some(list)) if !directive.is_from_macro => {
                        writer.list(name.span, &Vec::from_iter(list.items.iter().map(|item| item.span)), new, None)
                    }
                    _ => Err(CONTAINS_MACRO),
                });
            }
        }
    }
    suggestions
}

/// Writes the replacements in one configuration of a file.
struct RepairWriter<'w, 'p> {
    view: &'w FileView<'p>,
    repairs: &'w FxHashMap<Location, &'w UseRepair>,
    speller: Speller<'w>,
}

impl RepairWriter<'_, '_> {
    /// Returns the replacement for the subscripts of the last part of the reference in a span.
    fn subscripts(
        &self,
        id: StatementId,
        span: Span,
        part: &Part,
        new: &[NewSubscript],
    ) -> Result<Suggestion, &'static str> {
        self.check_written_out(id, span)?;
        let old = Vec::from_iter(part.lists.first().iter().flat_map(|list| &list.items).map(|item| item.span));
        let array = Span::new(span.start, part.name.span.end);
        self.list(array, &old, new, old.is_empty().then_some(array.end))
    }

    /// Returns the replacement for the DIM argument of the innermost intrinsic function around a use.
    fn dimension(&self, id: StatementId, array_use: Span, number: usize) -> Result<Suggestion, &'static str> {
        let tree = self.view.tree();
        let mut arguments = Vec::new();
        walk_references(&tree.names, &tree.statements[id].kind, &mut |call, _| {
            if let [Part { name, lists, .. }] = &call.parts[..]
                && let Some(function) = intrinsics::function(tree.names.text(name.name))
                && let Some(list) = lists.first().filter(|list| list.span.encloses(array_use))
                && function.shape != ResultShape::Elemental
            {
                arguments.push((list.span.start, function.argument("dim", list, &tree.names).map(|value| value.span)));
            }
        });
        let span = arguments.into_iter().max().and_then(|(_, span)| span).ok_or("the function has no DIM argument")?;
        self.check_written_out(id, span)?;
        self.suggestion(span, number.to_string())
    }

    /// Returns the replacement for the bounds of an entity. A DIMENSION attribute is replaced only if all its entities
    /// need that. Otherwise the entity gets bounds of its own.
    fn bounds(
        &self,
        id: StatementId,
        entity: &Entity,
        shape: &ArraySpec,
        replacement: &Replacement,
    ) -> Result<Suggestion, &'static str> {
        let texts = self.view.texts();
        let has_same_repair = |(other, other_shape): (&Entity, &ArraySpec)| {
            let other = self.repairs.get(&Location::from_span(texts, other.span));
            other_shape.span != shape.span || other.is_some_and(|other| other.as_ref() == Ok(replacement))
        };
        let is_in_place = self.view.tree().statements[id].kind.shapes().into_iter().all(has_same_repair);

        let old = list_items(texts.bytes(shape.span), shape.span.start);
        let (Replacement::Subscripts(new), true) = (replacement, old.len() == shape.dimensions.len()) else {
            return Err(CONTAINS_MACRO);
        };
        // A bound from a macro may move, but a new text would have the value of only one configuration.
        if new.iter().any(|bounds| bounds.text.is_some() && bounds.stale_position.is_some()) {
            self.check_written_out(id, shape.span)?;
        }
        self.check_new_names(id, shape, new)?;
        self.list(entity.name.span, &old, new, (!is_in_place).then_some(entity.name.span.end))
    }

    /// Checks that no macro supplies a part of the text in a span.
    fn check_written_out(&self, id: StatementId, span: Span) -> Result<(), &'static str> {
        let source = &self.view.tree().source;
        let Some(statement) = source.statements.get(id.index()).filter(|statement| statement.from_macro) else {
            return Ok(());
        };
        let range = statement.start as usize..statement.end as usize;
        let bytes = source.cooked[range.clone()].iter().zip(&source.origins[range]);
        let mut bytes = bytes.filter(|&(_, origin)| (span.start..span.end).contains(origin)).peekable();
        let is_written = |(byte, &origin): (&u8, &u32)| {
            source.texts.bytes(Span::new(origin, origin + 1)).eq_ignore_ascii_case(&[*byte])
        };
        if bytes.peek().is_some() && bytes.all(is_written) { Ok(()) } else { Err(CONTAINS_MACRO) }
    }

    /// Checks that a declaration can use the names that its new bounds add, such as the width of a halo.
    fn check_new_names(&self, id: StatementId, shape: &ArraySpec, new: &[NewSubscript]) -> Result<(), &'static str> {
        let old_text = String::from_utf8_lossy(self.view.texts().bytes(shape.span)).to_ascii_lowercase();
        let old_names = Vec::from_iter(names_in(&old_text).map(variable_of));
        let names =
            new.iter().filter_map(|bounds| bounds.text.as_ref()).map(Code::as_str).flat_map(names_in).map(variable_of);
        for name in names.filter(|name| name.starts_with(char::is_alphabetic) && !old_names.contains(name)) {
            let mut table = self.view.tree().names.clone();
            let interned = table.intern(name);
            if self.view.names().is_absent(id, interned, &table) {
                return Err("the procedure has no access to the width of the halo");
            }
            // Some compilers accept that order, and a program may already rely on it.
            if self.is_declared_later(id, name) && !old_names.iter().any(|name| self.is_declared_later(id, name)) {
                return Err("the width of the halo is declared after the array");
            }
        }
        Ok(())
    }

    /// Returns whether a later statement of the unit gives a name its type.
    fn is_declared_later(&self, id: StatementId, name: &str) -> bool {
        let tree = self.view.tree();
        let later = tree.statements.iter_enumerated().skip(id.index() + 1);
        later.take_while(|&(other, _)| tree.unit_of[other] == tree.unit_of[id]).any(|(_, statement)| {
            let StatementKind::TypeDeclaration(declaration) = &statement.kind else { return false };
            declaration.entities.iter().any(|entity| tree.names.text(entity.name.name) == name)
        })
    }

    /// Returns the replacement for the items `old` of the list after an `array`, and keeps the text between them. If
    /// there is an `offset`, a new list is inserted there.
    fn list(
        &self,
        array: Span,
        old: &[Span],
        new: &[NewSubscript],
        offset: Option<u32>,
    ) -> Result<Suggestion, &'static str> {
        let text =
            |span| std::str::from_utf8(self.view.texts().bytes(span)).map_err(|_| "the subscripts are not valid UTF-8");
        let span = match (offset, old.first().zip(old.last())) {
            (Some(offset), _) => Span::new(offset, offset),
            (None, Some((first, last))) => Span::new(first.start, last.end),
            (None, None) => return Err(CONTAINS_MACRO),
        };
        let location = Location::from_span(self.view.texts(), span);

        let separators =
            old.windows(2).map(|pair| text(Span::new(pair[0].end, pair[1].start))).collect::<Result<Vec<_>, _>>()?;
        let on_one_line = separators.iter().copied().rfind(|separator| !separator.contains('\n')).unwrap_or(",");
        let mut replacement = String::new();
        for (position, subscript) in new.iter().enumerate() {
            if let Some(previous) = position.checked_sub(1) {
                replacement += separators.get(previous).copied().unwrap_or(on_one_line);
            }
            // In an included file, a macro may stand for several subscripts unnoticed.
            let stale = if old.is_empty() { None } else { subscript.stale_position.map(|position| old.get(position)) };
            match (&subscript.text, stale) {
                (_, Some(None)) | (None, None) => return Err(CONTAINS_MACRO),
                (Some(new), _) => {
                    let array = text(array)?;
                    replacement += &new.spelt(|name| {
                        if name == THIS_ARRAY { Some(array) } else { self.speller.spelling(name, &location) }
                    });
                }
                (None, Some(Some(stale))) => replacement += text(*stale)?,
            }
        }
        self.suggestion(span, if offset.is_some() { format!("({replacement})") } else { replacement })
    }

    fn suggestion(&self, span: Span, replacement: String) -> Result<Suggestion, &'static str> {
        let suggestion = Suggestion { location: Location::from_span(self.view.texts(), span), replacement };
        let has_directive = suggestion.replacement.lines().skip(1).any(|line| line.trim_start().starts_with('#'));
        if has_directive || edit::repaired_lines(&self.view.tree().source, &[&suggestion]).is_none() {
            return Err("the lines of the subscripts cannot be rewritten");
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
