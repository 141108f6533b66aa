//! Parses only those included declarations that a procedure needs.
//!
//! In FORTRAN 77 codes, every procedure includes the same headers, which may declare thousands of variables. The
//! first copy of each declaration in a file is always parsed. A later copy is parsed only if it declares a name that
//! the procedure mentions, directly or through other declarations. Otherwise it becomes an empty COMMON statement, so
//! every statement keeps its id.

use std::rc::Rc;

use camfort_source::Prescanned;
use memchr::memmem;
use oxc_index::IndexVec;
use rustc_hash::{FxHashMap, FxHashSet};
use smallvec::SmallVec;

use super::nest;
use crate::parse::lexical::{ParseContext, ParsedStatements};
use crate::parse::statement::statement;
use crate::visit::{Access, StatementVisitor, Visitor, walk_expression, walk_reference, walk_statement};
use crate::{
    Expression, ExpressionKind, Identifier, Name, NameTable, Reference, Statement, StatementId, StatementKind, Tree,
    TypeSpecKind, UnitId, UnitKind,
};

/// The maximum length of a name (C601).
const MAX_NAME_LENGTH: usize = 63;

/// The names in a declaration that may be omitted.
struct DeclarationNames {
    /// The variables, constants and COMMON blocks that it declares.
    declared: Vec<Name>,
    /// All its names, including those in bounds.
    mentioned: Vec<Name>,
}

/// A later copy of a declaration, which has not been parsed yet.
type DeferredDeclaration = (StatementId, Rc<DeclarationNames>);

/// Like [`parse`](super::parse()), but omits the repeated declarations from included files that a procedure does not
/// use. Every name that a remaining statement mentions keeps its meaning.
pub fn parse_without_unused_declarations(source: Prescanned) -> Tree {
    let (mut tree, deferred) = parse_first_copies(source);
    let by_unit = deferred.chunk_by(|(previous, _), (next, _)| tree.unit_of[*previous] == tree.unit_of[*next]);
    let needed_statements: Vec<StatementId> =
        by_unit.flat_map(|deferred| needed_declarations(&tree, deferred)).collect();
    let context = ParseContext::new(&tree.source, ParsedStatements::All);
    context.names.replace(std::mem::take(&mut tree.names));
    for id in needed_statements {
        tree.statements[id] = statement(&context, &tree.source.statements[id.index()]);
    }
    tree.names = context.names.into_inner();
    tree
}

/// Returns a tree without the later copies of included declarations, and these copies in order.
fn parse_first_copies(source: Prescanned) -> (Tree, Vec<DeferredDeclaration>) {
    let context = ParseContext::new(&source, ParsedStatements::All);
    let (mut statements, mut deferred) = (IndexVec::with_capacity(source.statements.len()), Vec::new());
    let mut names_by_text: FxHashMap<&[u8], Rc<DeclarationNames>> = FxHashMap::default();
    for logical in &source.statements {
        let included_text = (!source.texts.is_in_root(logical.span)).then(|| source.text(logical));
        if let Some(names) = included_text.and_then(|text| names_by_text.get(text)) {
            let kind = StatementKind::Common(Vec::new());
            let placeholder = Statement { kind, span: logical.span, label: logical.label, construct_name: None };
            deferred.push((statements.push(placeholder), Rc::clone(names)));
            continue;
        }
        let parsed = statement(&context, logical);
        if let Some(text) = included_text
            && let Some(declared) = declared_names(&parsed.kind, text)
            && let Some(mentioned) = mentioned_names(&context.names.borrow(), std::slice::from_ref(&parsed))
        {
            names_by_text
                .insert(text, Rc::new(DeclarationNames { declared, mentioned: mentioned.into_iter().collect() }));
        }
        statements.push(parsed);
    }
    let names = context.names.into_inner();
    (nest(source, statements, names), deferred)
}

/// Returns the names that a statement declares, if it matters only to code that mentions one of them.
fn declared_names(kind: &StatementKind, text: &[u8]) -> Option<Vec<Name>> {
    if let StatementKind::Common(groups) = kind {
        // Blank COMMON has no name by which its parts could be kept together.
        let mut names: Vec<Name> = groups.iter().map(|group| Some(group.name?.name)).collect::<Option<_>>()?;
        names.extend(groups.iter().flat_map(|group| &group.entities).map(|entity| entity.name.name));
        return Some(names);
    }
    if let StatementKind::Parameter(constants) = kind {
        return Some(constants.iter().map(|(constant, _)| constant.name).collect());
    }
    let StatementKind::TypeDeclaration(declaration) = kind else { return None };
    // The block builder may read `real function f(n)` in another way, and an object of a derived type may be finalised.
    let is_plain_declaration = matches!(declaration.type_spec.kind, TypeSpecKind::Intrinsic { .. })
        && memmem::find(text, b"function").is_none();
    is_plain_declaration.then(|| declaration.entities.iter().map(|entity| entity.name.name).collect())
}

/// Returns those deferred declarations of one unit that must be parsed.
fn needed_declarations(tree: &Tree, deferred: &[DeferredDeclaration]) -> Vec<StatementId> {
    let Some(mut live_names) = tree.unit_of[deferred[0].0].and_then(|unit| used_names(tree, unit)) else {
        return deferred.iter().map(|&(id, _)| id).collect();
    };
    let mut declarations: FxHashMap<Name, SmallVec<[usize; 2]>> = FxHashMap::default();
    let mut pending = Vec::new();
    for (index, (id, names)) in deferred.iter().enumerate() {
        // A declaration in a construct may define a component.
        if tree.construct_of[*id].is_some() || names.declared.iter().any(|name| live_names.contains(name)) {
            pending.push(index);
        } else {
            names.declared.iter().for_each(|&name| declarations.entry(name).or_default().push(index));
        }
    }
    let mut is_needed = vec![false; deferred.len()];
    while let Some(index) = pending.pop() {
        if !std::mem::replace(&mut is_needed[index], true) {
            let new = deferred[index].1.mentioned.iter().filter(|&&name| live_names.insert(name));
            pending.extend(new.filter_map(|name| declarations.get(name)).flatten());
        }
    }
    deferred.iter().zip(is_needed).filter_map(|(&(id, _), is_needed)| is_needed.then_some(id)).collect()
}

/// Returns the names in the parsed statements of a unit, or `None` if other code may use its declarations too.
fn used_names(tree: &Tree, id: UnitId) -> Option<FxHashSet<Name>> {
    let (unit, directives) = (&tree.units[id], &tree.source.directives);
    let directives_before =
        |id: StatementId| directives.partition_point(|directive| directive.statements_before <= id.raw());
    let is_closed = matches!(unit.kind, UnitKind::Subroutine | UnitKind::Function)
        && tree.units.get(id + 1).is_none_or(|next| next.parent != Some(id))
        && directives_before(unit.first) == directives_before(unit.last);
    mentioned_names(&tree.names, is_closed.then(|| &tree.statements.raw[unit.first.index()..=unit.last.index()])?)
}

/// Returns the names in some statements, or `None` if one of them could not be parsed.
fn mentioned_names(names: &NameTable, statements: &[Statement]) -> Option<FxHashSet<Name>> {
    let mut collector = NameCollector { names, found: FxHashSet::default(), is_complete: true };
    statements.iter().for_each(|statement| collector.action(statement));
    collector.is_complete.then_some(collector.found)
}

struct NameCollector<'t> {
    names: &'t NameTable,
    found: FxHashSet<Name>,
    is_complete: bool,
}

impl<'t> Visitor<'t> for NameCollector<'t> {
    fn name(&mut self, name: Identifier, _: Access) {
        self.found.insert(name.name);
    }

    fn reference(&mut self, reference: &'t Reference, access: Access) {
        self.found.extend(reference.parts.first().map(|part| part.name.name));
        walk_reference(self, reference, access);
    }

    fn expression(&mut self, expression: &'t Expression, access: Access) {
        // A literal such as `1.0_wp` names its kind.
        if let ExpressionKind::Literal(literal) = &expression.kind {
            let text = self.names.text(literal.text);
            let kind_names = text.match_indices('_').flat_map(|(offset, _)| [&text[..offset], &text[offset + 1..]]);
            self.found.extend(
                kind_names.filter(|part| part.len() <= MAX_NAME_LENGTH).filter_map(|part| self.names.get(part)),
            );
        }
        walk_expression(self, expression, access);
    }
}

impl<'t> StatementVisitor<'t> for NameCollector<'t> {
    fn names(&self) -> &'t NameTable {
        self.names
    }

    fn action(&mut self, action: &'t Statement) {
        walk_statement(self, &action.kind);
    }

    fn unparsed_statement(&mut self) {
        self.is_complete = false;
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;
    use std::sync::Arc;

    use camfort_source::{PrescanOptions, prescan};

    use super::*;

    const HEADER: &str = "parameter (n = 4)\nreal a(n)\nreal b\nreal c\ncommon /one/ b\ncommon /one/ c\n";

    /// Returns the lines of [`HEADER`] that are omitted when a second procedure with this body includes it.
    fn omitted_lines(body: &str) -> Vec<u32> {
        let text = format!("subroutine s\ninclude 'h'\nend\nsubroutine t\ninclude 'h'\n{body}\nend\n");
        let options = PrescanOptions { read_file: Arc::new(|_: &Path| Ok(HEADER.into())), ..PrescanOptions::default() };
        let tree = parse_without_unused_declarations(prescan("a.f90", text.into_bytes(), &options));
        let placeholders =
            tree.statements.iter().filter(|statement| statement.kind == StatementKind::Common(Vec::new()));
        placeholders.map(|statement| tree.source.texts.locate(statement.span).1.line).collect()
    }

    #[test]
    fn a_name_needs_its_bounds_and_its_whole_block() {
        assert_eq!(omitted_lines("x = 1"), [1, 2, 3, 4, 5, 6]);
        assert_eq!(omitted_lines("if (x > 0) x = f(a(1))"), [3, 4, 5, 6]);
        assert_eq!(omitted_lines("x = 1.0_n"), [2, 3, 4, 5, 6]);
        assert_eq!(omitted_lines("x = c"), [1, 2]);
    }

    #[test]
    fn nothing_is_omitted_if_other_code_may_use_it() {
        for body in ["x = = 1", "!$omp flush(b)\nx = 1", "contains\nsubroutine u\nend subroutine"] {
            assert!(omitted_lines(body).is_empty(), "{body}");
        }
    }
}
