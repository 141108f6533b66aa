//! Computes the replacements for stale uses, which `--fix-code` applies.
//!
//! A replacement moves or shifts the subscripts of one reference. It therefore names the same variables as before, and
//! selects the same values. It is withheld where the order of these values, or their place in memory, may matter.

use std::path::PathBuf;

use camfort_diagnostics::{Finding, Location, Suggestion, edit};
use camfort_project::workspace::{Driver, FileView, Project};
use camfort_semantics::flow::assignment_of;
use camfort_source::Span;
use camfort_syntax::visit::walk_references;
use camfort_syntax::{Argument, StatementId, StatementKind};
use rustc_hash::{FxHashMap, FxHashSet};

use super::array_report::ArrayReport;
use crate::record::branches::configuration_views;
use crate::record::spelling::Speller;
use crate::rules::STALE_ARRAY_USE;

/// One subscript of a repaired use.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NewSubscript {
    /// The position of the subscript in the stale use, from 0.
    pub stale_position: usize,
    /// The text in lower case, if the index shifts.
    pub shifted_text: Option<String>,
}

/// The subscripts that a stale use needs, or the obstacle to replacing them.
pub type UseRepair = Result<Vec<NewSubscript>, &'static str>;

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
    for finding in
        findings.filter(|finding| *finding.rule == STALE_ARRAY_USE && repairs.contains_key(&finding.location))
    {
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
        let own_statements =
            tree.statements.iter_enumerated().filter(|(_, statement)| view.texts().is_in_root(statement.span));
        for (id, statement) in own_statements {
            walk_references(&tree.names, &statement.kind, &mut |reference, _| {
                for (part, list) in reference.parts.iter().filter_map(|part| Some((part, part.lists.first()?))) {
                    let span = Span::new(reference.parts[0].name.span.start, part.end());
                    let location = Location::from_span(view.texts(), span);
                    // An obstacle in any configuration prevails.
                    if let Some(&repair) = repairs.get(&location)
                        && suggestions.get(&location).is_none_or(Result::is_ok)
                    {
                        let suggestion =
                            repair.clone().and_then(|new| replacement(&view, id, &list.items, &new, speller));
                        suggestions.insert(location, suggestion);
                    }
                }
            });
        }
    }
    suggestions
}

/// Returns the replacement for the subscripts `old`. The text between them is preserved.
fn replacement(
    view: &FileView<'_>,
    id: StatementId,
    old: &[Argument],
    new: &[NewSubscript],
    speller: Speller<'_>,
) -> Result<Suggestion, &'static str> {
    let is_written = !view.tree().is_from_macro(id) && old.len() == new.len();
    let (first, last) = old.first().zip(old.last()).filter(|_| is_written).ok_or("the statement contains a macro")?;
    check_section(view, id, old, new)?;
    let location = Location::from_span(view.texts(), Span::new(first.span.start, last.span.end));
    let text = |span| std::str::from_utf8(view.texts().bytes(span)).map_err(|_| "the subscripts are not valid UTF-8");
    let (mut replacement, mut end) = (String::new(), first.span.start);
    for (argument, NewSubscript { stale_position, shifted_text }) in old.iter().zip(new) {
        replacement += text(Span::new(end, argument.span.start))?;
        match shifted_text {
            Some(index) => replacement += &speller.respell_name(index, &location),
            None => replacement += text(old[*stale_position].span)?,
        }
        end = argument.span.end;
    }
    let suggestion = Suggestion { location, replacement };
    let line = edit::repaired_line(&view.tree().source, suggestion.location.start.line, &[&suggestion]);
    line.map(|_| suggestion).ok_or("the subscripts do not fit on one line")
}

/// Checks that a statement means the same after the dimensions of a section have moved.
fn check_section(
    view: &FileView<'_>,
    id: StatementId,
    old: &[Argument],
    new: &[NewSubscript],
) -> Result<(), &'static str> {
    let (tree, kind) = (view.tree(), view.tree().statements[id].kind.executed_statement());
    let rank = |expression| view.names().rank(tree, id, expression);
    let order = new.iter().map(|subscript| subscript.stale_position);
    let spanned_dimensions =
        order.clone().filter(|&position| old[position].expression().is_none_or(|index| rank(index) > Some(0)));
    let is_this_section = |argument: &Argument| old.first().is_some_and(|first| first.span == argument.span);
    let is_fill = assignment_of(&tree.statements[id].kind)
        .is_some_and(|(target, value, _)| rank(value) == Some(0) && target.arguments().any(is_this_section));
    let is_masked = tree.is_masked(id)
        || std::iter::successors(Some(&tree.statements[id]), |statement| statement.kind.action())
            .any(|statement| matches!(statement.kind, StatementKind::Where { .. }));
    if matches!(kind, StatementKind::PointerAssignment { .. }) && !order.is_sorted() {
        Err("the pointer may need contiguous elements")
    } else if spanned_dimensions.is_sorted() || is_fill && !is_masked || matches!(kind, StatementKind::Allocate { .. })
    {
        Ok(())
    } else {
        Err("the section would be transposed")
    }
}
