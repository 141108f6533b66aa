//! The positions of variables in COMMON blocks. Program units that declare a block with the same layout share its
//! variables.

use std::collections::BTreeMap;

use camfort_semantics::names::{Bounds, Resolved, ScopeKind, SymbolId};
use camfort_syntax::{StatementKind, Tree, UnitId};

use crate::code::{BlockLayout, MemberLayout};

/// The COMMON blocks of the units of a file.
#[derive(Debug, Default)]
pub(super) struct CommonBlocks(BTreeMap<UnitId, Vec<CommonBlock>>);

/// A COMMON block as one program unit declares it.
#[derive(Debug)]
pub(super) struct CommonBlock {
    /// The block's name; empty for blank COMMON.
    pub name: String,
    pub layout: BlockLayout,
    members: Vec<SymbolId>,
}

impl CommonBlock {
    /// Returns the position of a variable in the block.
    pub(super) fn position(&self, symbol: SymbolId) -> Option<usize> {
        self.members.iter().position(|member| *member == symbol)
    }
}

impl CommonBlocks {
    /// Collects the blocks of a file. Several statements can continue one block.
    pub(super) fn new(tree: &Tree, resolved: &Resolved) -> Self {
        let mut blocks_by_unit: BTreeMap<UnitId, Vec<CommonBlock>> = BTreeMap::new();
        for (id, statement) in tree.statements.iter_enumerated() {
            let StatementKind::Common(groups) = &statement.kind else { continue };
            let ScopeKind::Unit(unit) = resolved.scope_kind(resolved.scope_of(id)) else { continue };
            let blocks = blocks_by_unit.entry(unit).or_default();
            for group in groups {
                let name = group.name.map_or(String::new(), |name| tree.names.text(name.name).to_owned());
                let index = blocks.iter().position(|block| block.name == name).unwrap_or_else(|| {
                    blocks.push(CommonBlock { name, layout: Vec::new(), members: Vec::new() });
                    blocks.len() - 1
                });
                let members = group.entities.iter().filter_map(|entity| resolved.symbol_at(id, entity.name.name));
                blocks[index].members.extend(members);
            }
        }
        let path = &tree.source.texts.root().path;
        for block in blocks_by_unit.values_mut().flatten() {
            for &member in &block.members {
                let symbol = resolved.symbol(member);
                let is_bounded = |bounds: &Bounds| bounds.lower.is_some() && bounds.upper.is_some();
                let has_bounds = symbol.shape.as_ref().is_none_or(|shape| shape.bounds.iter().all(is_bounded));
                block.layout.push(match symbol.type_ {
                    Some(type_) if type_.derived().is_none() && has_bounds && !symbol.is_equivalenced => {
                        MemberLayout::Known(type_, symbol.shape.clone())
                    }
                    _ => MemberLayout::Unknown(path.to_path_buf(), member),
                });
            }
        }
        CommonBlocks(blocks_by_unit)
    }

    pub(super) fn for_unit(&self, unit: UnitId) -> &[CommonBlock] {
        self.0.get(&unit).map_or(&[], Vec::as_slice)
    }
}
