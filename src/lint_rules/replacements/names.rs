//! Checks that the names which a replacement introduces are usable in every build that compiles the changed line.
//!
//! The analysis sees one configuration of the preprocessor, in which a name may be declared only by chance. So a name
//! must already be declared or used under conditions that the changed line is also under. Conditions are compared as
//! text.

use camfort_diagnostics::Suggestion;
use camfort_project::workspace::FileView;
use camfort_semantics::names::SymbolKind;
use camfort_source::{SourceText, Span, words};
use camfort_syntax::directives::{Clause, Directives};
use camfort_syntax::visit::walk_references;
use camfort_syntax::{Name, StatementId, UnitId};
use rustc_hash::FxHashMap;

/// The places at which the units of a file use each name.
pub(super) struct NameUses<'v> {
    view: &'v FileView<'v>,
    statements: FxHashMap<(Option<UnitId>, Name), Vec<StatementId>>,
    branches: PreprocessorBranches,
    directives: Directives,
}

impl<'v> NameUses<'v> {
    pub(super) fn new(view: &'v FileView<'v>) -> Self {
        let tree = view.tree();
        let mut statements: FxHashMap<_, Vec<StatementId>> = FxHashMap::default();
        for (id, statement) in tree.statements.iter_enumerated() {
            walk_references(&tree.names, &statement.kind, &mut |reference, _| {
                for part in &reference.parts {
                    statements.entry((tree.unit_of[id], part.name.name)).or_default().push(id);
                }
            });
        }
        let branches = PreprocessorBranches::new(view.texts().root());
        NameUses { view, statements, branches, directives: Directives::parse(tree) }
    }

    /// Describes why a name in a replacement may not be usable in or just before a statement.
    pub(super) fn obstacle(&self, statement: StatementId, suggestion: &Suggestion) -> Option<String> {
        let tree = self.view.tree();
        let start = self.view.texts().root().line_start(suggestion.location.start.line);
        words(suggestion.replacement.as_bytes()).map(String::from_utf8_lossy).find_map(|word| {
            let name = tree.names.get(&word.to_ascii_lowercase())?;
            let uses = self.statements.get(&(tree.unit_of[statement], name)).map_or(&[][..], Vec::as_slice);
            if !self.exists_in_all_builds(name, statement, uses, start) {
                Some(format!("'{word}' may exist only in some configurations of the preprocessor"))
            } else if self.lacks_clause(name, statement, uses) {
                Some(format!("an enclosing directive has DEFAULT(NONE), and does not list '{word}'"))
            } else {
                None
            }
        })
    }

    fn exists_in_all_builds(&self, name: Name, statement: StatementId, uses: &[StatementId], offset: u32) -> bool {
        let (tree, resolved) = (self.view.tree(), self.view.names());
        let symbol = resolved.symbol_at(statement, name).map(|symbol| resolved.symbol(symbol));
        let spans =
            uses.iter().map(|&id| tree.statements[id].span).chain(symbol.and_then(|symbol| symbol.declaration_span));
        let mut spans = spans.filter(|&span: &Span| tree.source.texts.is_in_root(span)).peekable();
        symbol.is_some_and(|symbol| matches!(symbol.kind, SymbolKind::Intrinsic))
            || spans.peek().is_none()
            || spans.any(|span| self.branches.implies(offset, span.start))
    }

    /// Tests whether a variable would be new in a region that requires a clause for each of its variables.
    fn lacks_clause(&self, name: Name, statement: StatementId, uses: &[StatementId]) -> bool {
        let resolved = self.view.names();
        let kind = resolved.symbol_at(statement, name).map(|symbol| &resolved.symbol(symbol).kind);
        let lists = |clause: &Clause, name| clause.references().any(|reference| reference.parts[0].name.name == name);
        let Some(none_keyword) = self.directives.names.get("none") else { return false };
        matches!(kind, Some(SymbolKind::Variable))
            && self.directives.regions.iter().filter(|region| region.statements.contains(&statement)).any(|region| {
                let directive = &self.directives.all[region.directive];
                directive.clause("default").is_some_and(|default| lists(default, none_keyword))
                    && !directive.clauses.iter().any(|clause| lists(clause, name))
                    && !uses.iter().any(|use_statement| region.statements.contains(use_statement))
            })
    }
}

/// The branches of the preprocessor's conditionals in a text.
struct PreprocessorBranches {
    /// The condition of each branch, as the text of its directives from `#if` on, and the index of the enclosing
    /// branch.
    branches: Vec<(Vec<u8>, Option<usize>)>,
    /// The offset of each conditional directive, and the innermost branch after it.
    changes: Vec<(u32, Option<usize>)>,
}

impl PreprocessorBranches {
    fn new(text: &SourceText) -> Self {
        let (mut branches, mut changes) = (Vec::<(Vec<u8>, Option<usize>)>::new(), Vec::new());
        let mut current_branch = None;
        for number in 1..=text.line_count() {
            let Some(rest) = text.line(number).trim_ascii_start().strip_prefix(b"#") else { continue };
            let directive: Vec<u8> = rest.iter().copied().filter(|byte| !b" \t:".contains(byte)).collect();
            let open_branch = current_branch.map(|index: usize| &branches[index]);
            let branch = match open_branch {
                _ if directive.starts_with(b"if") => Some((directive, current_branch)),
                Some((_, parent)) if directive.starts_with(b"endif") => {
                    current_branch = *parent;
                    None
                }
                Some((earlier_condition, parent)) if directive.starts_with(b"el") => {
                    Some(([earlier_condition.as_slice(), &directive].concat(), *parent))
                }
                _ => continue,
            };
            if let Some(branch) = branch {
                current_branch = Some(branches.len());
                branches.push(branch);
            }
            changes.push((text.line_start(number), current_branch));
        }
        PreprocessorBranches { branches, changes }
    }

    fn conditions(&self, offset: u32) -> impl Iterator<Item = &[u8]> {
        let earlier_changes = &self.changes[..self.changes.partition_point(|&(start, _)| start <= offset)];
        let innermost = earlier_changes.last().and_then(|&(_, branch)| branch);
        std::iter::successors(innermost, |&index| self.branches[index].1).map(|index| &self.branches[index].0[..])
    }

    /// Tests whether every build that compiles the text at `offset` also compiles the text at `other_offset`.
    fn implies(&self, offset: u32, other_offset: u32) -> bool {
        self.conditions(other_offset)
            .all(|requirement| self.conditions(offset).any(|condition| condition == requirement))
    }
}
