//! Lists the occurrences of some names in one file.
//!
//! The tokens come from the text, and the syntax tree can only explain them. The lines that a configuration compiles
//! are read after the expansion of macros, and the other lines as they are written.

use std::collections::BTreeMap;
use std::sync::Arc;

use camfort_project::workspace::FileView;
use camfort_semantics::identity::UnitPath;
use camfort_source::{LineRole, SourceForm, SourceText, Span, conditional_code, cuda_attribute, is_d_line, line_role};
use camfort_syntax::directives::Directives;
use camfort_syntax::visit::{Access, StatementVisitor, Visitor, walk_expression, walk_reference};
use camfort_syntax::{Expression, ExpressionKind, Identifier, NameTable, Reference, StatementId, StatementKind};
use rustc_hash::FxHashSet;

use crate::record::directives::visit_clauses;
use crate::record::file::FileRecorder;
use crate::record::referents::Referent;
use crate::record::tokens::{NameToken, name_tokens};
use crate::snapshot::Provenance;
use crate::snapshot::designators::PartName;

/// One occurrence of a name, in one configuration.
#[derive(Debug)]
pub(super) struct Occurrence {
    pub name: PartName,
    pub referent: Referent,
    pub text_kind: TextKind,
    /// The unit around the name, without the file of a namesake. It is `None` if it is not known.
    pub unit: Option<UnitPath>,
    /// The location that a recorded use would have, such as `grid%t(i)` for `t`.
    pub provenance: Provenance,
}

/// The kinds of text around a name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum TextKind {
    /// The name is declared, or is listed as in USE or `private(a)`. Its bounds are compared with the declarations.
    List,
    Statement,
    Directive,
    /// The syntax tree does not explain the name.
    Unparsed,
    Uncompiled,
}

/// Returns the occurrences in the statements and directives of one configuration.
pub(super) fn compiled_occurrences(view: &FileView<'_>, names: &FxHashSet<&str>) -> Vec<Occurrence> {
    let recorder = &FileRecorder::new(view.tree(), view.names());
    let mut finder = OccurrenceFinder {
        recorder,
        names,
        id: StatementId::new(0),
        explained: FxHashSet::default(),
        found: Vec::new(),
    };
    view.tree().statements.indices().for_each(|id| finder.read_statement(id));
    finder.read_directives();
    finder.found
}

struct OccurrenceFinder<'r, 't> {
    recorder: &'r FileRecorder<'t>,
    names: &'r FxHashSet<&'r str>,
    /// The current statement, or the one after the current directive.
    id: StatementId,
    /// The offsets of the tokens that the tree explains, in the current statement or in the directives.
    explained: FxHashSet<u32>,
    found: Vec<Occurrence>,
}

impl OccurrenceFinder<'_, '_> {
    fn add(&mut self, name: PartName<&str>, span: Span, referent: Referent, text_kind: TextKind) {
        let unit = self.recorder.tree.unit_of.get(self.id).copied().flatten();
        let unit = unit.map(|unit| self.recorder.units[unit].clone());
        let provenance = self.recorder.provenance(span);
        self.found.push(Occurrence { name: name.map(Arc::from), referent, text_kind, unit, provenance });
    }

    fn read_statement(&mut self, id: StatementId) {
        let tree = self.recorder.tree;
        let statement = &tree.statements[id];
        self.id = id;
        self.explained.clear();
        self.action(statement);

        let Some(cooked) = tree.source.statements.get(id.index()) else { return };
        let text = tree.source.text(cooked);
        let is_unparsed = matches!(statement.kind, StatementKind::Unparsed(_));
        for (name, token) in wanted_tokens(text, self.names) {
            let span = tree.source.span(cooked.start + token.range.start as u32, cooked.start + token.range.end as u32);
            if self.explained.contains(&span.start) {
                continue;
            }
            // The parser has taken the other words as keywords, unless it skipped them, as in `format(i<w(1,2)>)`.
            if is_unparsed || token.has_list && token.is_in_parentheses {
                let symbol = name.plain().and_then(|name| tree.names.get(name));
                let referent = symbol.map_or(Referent::Unknown, |name| self.recorder.referent(id, name, true));
                self.add(name, statement.span, referent, TextKind::Unparsed);
            } else {
                self.add(name, span, Referent::Other, TextKind::Statement);
            }
        }
    }

    /// Records the names in directives: first the parsed ones such as `a(1:n)` in a clause, and then all other tokens.
    fn read_directives(&mut self) {
        let tree = self.recorder.tree;
        let directives = Directives::parse(tree);
        visit_clauses(self.recorder, &directives, |recorder, id, reference| {
            self.id = id;
            for (position, part) in reference.parts.iter().enumerate() {
                let name = PartName::new(recorder.text(part.name.name), position > 0);
                if self.names.contains(name.text()) && !part.lists.is_empty() {
                    self.explained.insert(part.name.span.start);
                    let referent = recorder.part_referent(id, reference, position);
                    self.add(name, part.name.span, referent, TextKind::Directive);
                }
            }
        });

        let clauses = directives.all.iter().flat_map(|directive| &directive.clauses);
        // The keyword in `copy(a)` is not an array named `copy`.
        let keywords = FxHashSet::from_iter(clauses.map(|clause| clause.span.start));
        for line in &tree.source.directives {
            self.id = StatementId::from_raw(line.statements_before);
            // The first character is that of a comment.
            let start = line.span.start + 1;
            for (name, token) in wanted_tokens(tree.source.texts.bytes(Span::new(start, line.span.end)), self.names) {
                let span = Span::new(start + token.range.start as u32, start + token.range.end as u32);
                if !self.explained.contains(&span.start) {
                    let referent = if keywords.contains(&span.start) { Referent::Other } else { Referent::Unknown };
                    self.add(name, span, referent, if token.has_list { TextKind::Directive } else { TextKind::List });
                }
            }
        }
    }
}

impl<'t> Visitor<'t> for OccurrenceFinder<'_, 't> {
    fn name(&mut self, Identifier { name, span }: Identifier, access: Access) {
        let text = self.recorder.text(name);
        if !self.names.contains(text) {
            return;
        }
        let is_namelist = matches!(self.recorder.tree.statements[self.id].kind, StatementKind::Namelist(_));
        let referent = match access {
            // A loop variable or an associate name that is introduced here cannot be the array.
            Access::Index | Access::DoVariable | Access::Bound => Referent::Other,
            _ => self.recorder.referent(self.id, name, false),
        };
        // A name in a list such as `local(a)` needs no layout, but one in a NAMELIST statement is transferred.
        let is_use = access.is_object_access() && (access != Access::Listed || is_namelist);
        self.explained.insert(span.start);
        self.add(PartName::Plain(text), span, referent, if is_use { TextKind::Statement } else { TextKind::List });
    }

    fn reference(&mut self, reference: &'t Reference, access: Access) {
        for (position, part) in reference.parts.iter().enumerate() {
            let name = PartName::new(self.recorder.text(part.name.name), position > 0);
            if !self.names.contains(name.text()) {
                continue;
            }
            let is_called = access == Access::Called && position + 1 == reference.parts.len();
            let referent =
                if is_called { Referent::Other } else { self.recorder.part_referent(self.id, reference, position) };
            self.explained.insert(part.name.span.start);
            self.add(name, Span::new(reference.parts[0].name.span.start, part.end()), referent, TextKind::Statement);
        }
        walk_reference(self, reference, access);
    }

    fn expression(&mut self, expression: &'t Expression, access: Access) {
        // `%val(x)` looks like a component.
        if let ExpressionKind::PercentFunction(function, _) = &expression.kind {
            self.name(*function, Access::Named);
        }
        walk_expression(self, expression, access);
    }
}

impl<'t> StatementVisitor<'t> for OccurrenceFinder<'_, 't> {
    fn names(&self) -> &'t NameTable {
        &self.recorder.tree.names
    }

    /// Leaves all tokens unexplained.
    fn unparsed_statement(&mut self) {}
}

fn wanted_tokens<'n>(text: &[u8], names: &FxHashSet<&'n str>) -> Vec<(PartName<&'n str>, NameToken)> {
    let named = |token: NameToken| Some((PartName::new(*names.get(&*token.name(text))?, token.follows_percent), token));
    name_tokens(text).into_iter().filter_map(named).collect()
}

/// Returns the occurrences on the lines of a text that none of the views of a file compiles. These include the D
/// lines of fixed form, unless the dialect makes them code.
pub(super) fn uncompiled_occurrences(
    views: &[FileView<'_>],
    text: &SourceText,
    names: &FxHashSet<&str>,
) -> Vec<Occurrence> {
    let form = views[0].tree().source.form;
    let plain = text.plain();
    let mut lines_by_item: BTreeMap<_, Vec<_>> = BTreeMap::new();
    let path = Arc::new(text.path.clone());
    let mut occurrences = Vec::new();
    let mut add = |name: PartName<&str>, text_kind, offset: u32, end| {
        let unit = if text.path == views[0].path() { unit_at(&views[0], offset) } else { None };
        let provenance = Provenance { path: Arc::clone(&path), start: text.line_column(offset), end };
        occurrences.push(Occurrence {
            name: name.map(Arc::from),
            referent: Referent::Unknown,
            text_kind,
            unit,
            provenance,
        });
    };
    for (line, item) in plain.lines() {
        if !plain.items[item].is_comment {
            lines_by_item.entry(item).or_default().push(line);
        }
    }

    let is_compiled = |line| views.iter().any(|view| compiles(view, text, line));
    for (item, lines) in lines_by_item {
        let tokens = item_tokens(&plain.items[item].text, form, names);
        if tokens.is_empty() || lines.iter().copied().all(is_compiled) {
            continue;
        }
        // A branch may have only some lines of a statement.
        let offsets = source_offsets(text, form, item, &lines);
        for (name, token) in tokens {
            let offset = offsets[token.range.start];
            let start = text.line_column(offset);
            let end = text.line_column(offsets[token.range.end - 1] + 1);
            if is_compiled(start.line) && is_compiled(end.line) {
                continue;
            }
            let is_listed = !token.has_list && lists_names(text.line(start.line), form);
            add(name, if is_listed { TextKind::List } else { TextKind::Uncompiled }, offset, end);
        }
    }
    occurrences
}

/// Returns the wanted tokens in the plain text of a statement, a directive or a preprocessor line.
fn item_tokens<'n>(text: &[u8], form: SourceForm, names: &FxHashSet<&'n str>) -> Vec<(PartName<&'n str>, NameToken)> {
    if text.starts_with(b"#") {
        // The name of a macro stands for its body, if it has one. The other preprocessor lines name no variables.
        return match &name_tokens(text)[..] {
            [keyword, name, ..] if keyword.name(text) == "define" && name.range.end < text.len() => {
                wanted_tokens(&text[..name.range.end], names)
            }
            _ => Vec::new(),
        };
    }

    let mut tokens = wanted_tokens(text, names);
    if form == SourceForm::Fixed && text.contains(&b' ') {
        // A blank may be inside a name. Only names that span one are added, because the others are already found.
        let (positions, bytes): (Vec<_>, Vec<_>) =
            text.iter().copied().enumerate().filter(|&(_, byte)| byte != b' ').unzip();
        for (name, token) in wanted_tokens(&bytes, names) {
            let range = positions[token.range.start]..positions[token.range.end - 1] + 1;
            if range.len() > token.range.len() {
                tokens.push((name, NameToken { range, ..token }));
            }
        }
    }
    tokens
}

/// Returns the file offset of each byte of a plain item. Apart from blanks, the item is a subsequence of its lines.
fn source_offsets(text: &SourceText, form: SourceForm, item: usize, lines: &[u32]) -> Vec<u32> {
    let without_sentinel = |&line: &u32| {
        (text.line_start(line)..)
            .zip(text.line(line))
            .skip(usize::from(form == SourceForm::Fixed && is_d_line(text.line(line))))
    };
    let bytes = lines.iter().flat_map(without_sentinel);
    let mut bytes = bytes.filter(|&(offset, _)| text.plain().index_at(text.line_column(offset)) == Some(item));
    let mut last_offset = text.line_start(lines[0]);
    let mut offsets = Vec::new();
    for byte in &text.plain().items[item].text {
        if *byte != b' '
            && let Some((offset, _)) = bytes.find(|(_, written)| written.eq_ignore_ascii_case(byte))
        {
            last_offset = offset;
        }
        offsets.push(last_offset);
    }
    offsets
}

/// Returns whether a line is a compiler directive or a CUDA attribute, in which a bare name needs no layout.
fn lists_names(line: &[u8], form: SourceForm) -> bool {
    let trimmed = line.trim_ascii_start();
    let is_comment = !matches!(line_role(line, form), LineRole::Directive | LineRole::Code);
    is_comment && conditional_code(trimmed).is_none() && !is_d_line(line) || cuda_attribute(trimmed).is_some()
}

/// Returns whether a line is in an active branch, and is not skipped as a `!@cuf` line, a D line or a template
/// directive is.
fn compiles(view: &FileView<'_>, text: &SourceText, line: u32) -> bool {
    let source = &view.tree().source;
    let has_line = |span: Span| {
        let (path, start, end) = source.texts.locate(span);
        path == text.path && (start.line..=end.line).contains(&line)
    };
    let is_conditional = conditional_code(text.line(line).trim_ascii_start()).is_some();
    let mut comments = source.comments.iter().map(|comment| comment.span);
    let skips_d_lines = source.form == SourceForm::Fixed && source.dialect.d_lines != Some(true);
    let is_skipped = source.template_directives.iter().copied().any(has_line)
        || skips_d_lines && is_d_line(text.line(line))
        || is_conditional
            && comments.any(|span| conditional_code(source.texts.bytes(span)).is_some() && has_line(span));
    view.is_active(&text.path, line) && !is_skipped
}

/// Returns the unit of the last statement before an offset in the main file.
fn unit_at(view: &FileView<'_>, offset: u32) -> Option<UnitPath> {
    let tree = view.tree();
    let (id, _) = tree.statements.iter_enumerated().rfind(|(_, statement)| statement.span.start < offset)?;
    Some(UnitPath::new(tree, tree.unit_of[id]?))
}
