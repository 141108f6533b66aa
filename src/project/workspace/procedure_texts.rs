//! Hashes the text of each procedure, so that an analysis can tell which procedures an edit or a configuration of the
//! preprocessor has left as they were.

use std::hash::Hash;
use std::mem::discriminant;

use camfort_semantics::names::{Resolved, Symbol, SymbolKind};
use camfort_source::Span;
use camfort_syntax::visit::walk_references;
use camfort_syntax::{StatementId, Tree, UnitId};
use rustc_hash::FxHashSet;

use super::digest::{WideHasher, digest};

/// A hash of the text of each procedure of a file in one configuration.
///
/// The hash covers the preprocessed statements with their spelling and positions, because findings quote them, and the
/// constants and shapes that they use from other files. A procedure counts together with its host procedure, its
/// internal procedures, and all statements outside procedures.
#[derive(Debug)]
pub struct ProcedureTexts {
    by_unit: Vec<u128>,
    all: FxHashSet<u128>,
}

impl ProcedureTexts {
    pub(super) fn new(tree: &Tree, resolved: &Resolved) -> Self {
        let owners: Vec<Option<UnitId>> = tree.units.indices().map(|unit| tree.outermost_procedure(unit)).collect();
        let mut context_hasher = WideHasher::default();
        for id in tree.statements.indices() {
            // The END of a module moves whenever a line is added to any of its procedures.
            let is_elsewhere = |unit: UnitId| owners[unit.index()].is_some() || tree.units[unit].last == id;
            if !tree.unit_of[id].is_some_and(is_elsewhere) {
                hash_statement(tree, id, None, &mut context_hasher);
            }
        }
        let (context_digest, mut by_unit) = (context_hasher.digest(), vec![0; owners.len()]);
        for unit in tree.units.indices().filter(|&unit| owners[unit.index()] == Some(unit)) {
            by_unit[unit.index()] =
                digest(&(context_digest, tree.unit_path(unit), digest_of_procedure(tree, resolved, unit)));
        }
        let by_unit: Vec<u128> =
            owners.iter().map(|owner| owner.map_or(context_digest, |owner| by_unit[owner.index()])).collect();
        ProcedureTexts { all: by_unit.iter().copied().collect(), by_unit }
    }

    pub fn unit_digest(&self, unit: UnitId) -> u128 {
        self.by_unit[unit.index()]
    }

    /// Returns whether some unit has this hash.
    pub(super) fn contains(&self, digest: u128) -> bool {
        self.all.contains(&digest)
    }
}

fn digest_of_procedure(tree: &Tree, resolved: &Resolved, unit: UnitId) -> u128 {
    let (first, last) = (tree.units[unit].first.index(), tree.units[unit].last.index());
    let (mut hasher, mut previous) = (WideHasher::default(), None);
    for id in (first..=last).map(StatementId::new) {
        hash_statement(tree, id, previous.replace(tree.statements[id].span), &mut hasher);
        walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, _| {
            let Some(symbol) = resolved.symbol_at(id, reference.parts[0].name.name) else { return };
            let Symbol { kind, shape, is_doubtful, .. } = resolved.symbol(symbol);
            let value = if let SymbolKind::Parameter(value) = kind { *value } else { None };
            (discriminant(kind), value, shape, is_doubtful).hash(&mut hasher);
        });
    }
    let directives = &tree.source.directives;
    let start = directives.partition_point(|directive| directive.statements_before as usize <= first);
    for directive in directives[start..].iter().take_while(|directive| directive.statements_before as usize <= last) {
        (tree.source.texts.bytes(directive.span), &directive.expansion).hash(&mut hasher);
    }
    hasher.digest()
}

/// Hashes a statement, and the comments and inactive lines between the `previous` statement and it.
fn hash_statement(tree: &Tree, id: StatementId, previous: Option<Span>, hasher: &mut WideHasher) {
    let (texts, statement) = (&tree.source.texts, &tree.source.statements[id.index()]);
    let text = texts.text_at(statement.span.start);
    let is_in_same_text = |previous: &Span| (text.base..=statement.span.start).contains(&previous.end);
    let start = previous.filter(is_in_same_text).map(|previous| previous.end);
    if start.is_none() {
        (text.path.as_os_str(), text.line_column(statement.span.start - text.base)).hash(hasher);
    }
    let source_text = texts.bytes(Span::new(start.unwrap_or(statement.span.start), statement.span.end));
    (tree.source.text(statement), source_text, statement.label, tree.source.is_replaceable(statement.span))
        .hash(hasher);
}
