//! Collects the namelist groups, namelist READs and declarations of one file.

use camfort_project::program::InitialValues;
use camfort_project::workspace::FileView;
use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_syntax::{ExpressionKind, IoOperation, StatementId, StatementKind, Tree};
use rustc_hash::FxHashSet;
use serde::{Deserialize, Serialize};

use super::declarations::{MemberDeclaration, declarations, value_text};
use super::defaults::{PriorAssignment, prior_assignments};
use super::group::{CodeRange, GroupMember, NamelistGroup};
use super::key::EntityKey;
use super::members::group_member;
use super::order::certainly_executed_from;
use super::usage::{CertainUse, FileUsage, first_uses};

/// The namelist groups, namelist READs and declarations in one preprocessor configuration of one file.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct FileNamelists {
    /// One entry for each group of each NAMELIST statement.
    pub groups: Vec<(EntityKey, NamelistGroup)>,
    pub reads: Vec<GroupReadSite>,
    pub declarations: Vec<MemberDeclaration>,
    pub usage: FileUsage,
    /// Whether some statement may select DECIMAL='COMMA' for input.
    pub has_decimal_comma: bool,
}

/// A READ statement that uses a namelist group.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct GroupReadSite {
    pub group: EntityKey,
    pub range: CodeRange,
    pub assignments: Vec<PriorAssignment>,
    /// The uses of variables that are certainly executed after the READ in the same procedure.
    pub uses: Vec<CertainUse>,
}

impl FileNamelists {
    /// Extracts the namelist facts of a file. The usual preprocessor configurations skip the `#if` branches of headers
    /// that contain only declarations. Such branches may declare variables of a group, so they are included if the file
    /// declares or reads a group.
    pub(super) fn collect(view: &FileView<'_>) -> Self {
        let mut facts = FileNamelists::from_configuration(view);
        if view.configuration().is_primary() && view.configurations().iter().any(mentions_group) {
            for further_facts in view.declaration_configurations().iter().map(FileNamelists::from_configuration) {
                facts.groups.extend(further_facts.groups);
                facts.reads.extend(further_facts.reads);
                facts.declarations.extend(further_facts.declarations);
                facts.usage.defined_variables.extend(further_facts.usage.defined_variables);
            }
        }
        facts
    }

    fn from_configuration(view: &FileView<'_>) -> Self {
        let (tree, resolved) = (view.tree(), view.names());
        let initial_values = InitialValues::new(tree, resolved);
        let unparsed = Vec::from_iter(tree.statements.indices().filter(|&id| is_unparsed_namelist(tree, id)));
        let (mut groups, mut symbols) = (Vec::new(), FxHashSet::default());
        for (id, statement) in tree.statements.iter_enumerated() {
            let StatementKind::Namelist(declared_groups) = &statement.kind else { continue };
            for (name, entities) in declared_groups.iter().filter_map(|group| Some((group.name?, &group.entities))) {
                let symbol = resolved.symbol_at(id, name.name);
                let Some(key) = symbol.and_then(|symbol| EntityKey::for_symbol(view, symbol)) else { continue };
                let variables = entities.iter().filter_map(|entity| resolved.symbol_at(id, entity.name.name));
                symbols.extend(variables.clone());
                let with_default = |symbol: SymbolId| GroupMember {
                    default: initial_values.variable_value(symbol).map(|(_, value)| value_text(tree, value)),
                    ..group_member(view, symbol)
                };
                let group = NamelistGroup {
                    name: key.last_name().to_owned(),
                    declaration: CodeRange::new(view.texts(), name.span),
                    reads: Vec::new(),
                    members: variables.map(with_default).collect(),
                    may_be_incomplete: may_have_unseen_members(tree, id, &unparsed),
                };
                groups.push((key, group));
            }
        }
        FileNamelists {
            groups,
            reads: tree.statements.indices().filter_map(|id| namelist_read(view, id)).collect(),
            declarations: declarations(view, &symbols, &initial_values),
            usage: FileUsage::collect(view, &symbols),
            has_decimal_comma: tree.statements.iter().any(|statement| may_select_comma(tree, &statement.kind)),
        }
    }
}

fn mentions_group(view: &FileView<'_>) -> bool {
    view.tree().statements.iter_enumerated().any(|(id, statement)| {
        matches!(statement.kind, StatementKind::Namelist(_)) || namelist_read(view, id).is_some()
    })
}

fn may_select_comma(tree: &Tree, kind: &StatementKind) -> bool {
    let StatementKind::InputOutput(transfer) = kind.executed_statement() else { return false };
    let mode = transfer.specifier(&tree.names, "decimal");
    matches!(transfer.operation, IoOperation::Open | IoOperation::Read)
        && mode.is_some_and(|mode| !value_text(tree, mode).to_ascii_lowercase().contains("point"))
}

/// Returns whether the groups of a NAMELIST statement may have further members in source text that could not be
/// analysed. That text is a missing include file in or directly after the statement, or an unparsed NAMELIST statement
/// of the same unit.
fn may_have_unseen_members(tree: &Tree, id: StatementId, unparsed_namelists: &[StatementId]) -> bool {
    let span = tree.statements[id].span;
    let end = tree.statements.get(id + 1).map_or(span.end, |next| next.span.start);
    tree.source.missing_includes.iter().any(|(include, _)| (span.start..end).contains(&include.start))
        || unparsed_namelists.iter().any(|&other| tree.unit_of[other] == tree.unit_of[id])
}

fn is_unparsed_namelist(tree: &Tree, id: StatementId) -> bool {
    matches!(tree.statements[id].kind, StatementKind::Unparsed(_))
        && tree.source.text(&tree.source.statements[id.index()]).starts_with(b"namelist")
}

/// Recognises a READ of a group, including a group whose declaration is missing.
fn namelist_read(view: &FileView<'_>, id: StatementId) -> Option<GroupReadSite> {
    let (tree, resolved) = (view.tree(), view.names());
    let statement = &tree.statements[id];
    let StatementKind::InputOutput(transfer) = statement.kind.executed_statement() else { return None };
    if transfer.operation != IoOperation::Read || !transfer.items.is_empty() {
        return None;
    }
    let ExpressionKind::Reference(reference) = &transfer.format_or_group(&tree.names)?.kind else { return None };
    let group = resolved.symbol_at(id, reference.as_name()?.name)?;
    // Without NML=, a declared variable in this position is a format.
    let symbol = resolved.symbol(group);
    let is_undeclared = symbol.may_be_undeclared();
    if !matches!(symbol.kind, SymbolKind::Namelist)
        && transfer.specifier(&tree.names, "nml").is_none()
        && !is_undeclared
    {
        return None;
    }
    Some(GroupReadSite {
        group: EntityKey::for_symbol(view, group)?,
        range: CodeRange::new(view.texts(), statement.span),
        assignments: prior_assignments(view, id),
        uses: first_uses(view, &certainly_executed_from(tree, id), &|_| true),
    })
}
