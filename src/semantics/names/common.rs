//! The COMMON blocks of a file, with the place of each variable in its block (8.10.2).

use camfort_source::Span;
use camfort_syntax::{Name, NameTable, StatementId, StatementKind, Tree};

use super::resolved::Resolved;
use super::symbol::{ScopeId, SymbolId};

/// A COMMON block as one unit declares it, in any number of statements.
#[derive(Clone, Debug)]
pub struct CommonBlock {
    /// The name, which blank COMMON lacks.
    pub name: Option<Name>,
    /// The variables, in the order of their storage.
    pub members: Vec<CommonMember>,
}

/// A variable in a COMMON block.
#[derive(Clone, Debug)]
pub struct CommonMember {
    /// The variable.
    pub symbol: SymbolId,
    /// The COMMON statement that lists the variable.
    pub statement: StatementId,
    /// The variable's name in that statement.
    pub span: Span,
    /// The number of bytes before the variable, if the [sizes](super::Symbol::byte_size) of all earlier ones are known.
    pub offset: Option<i64>,
}

impl CommonBlock {
    /// Returns the lower-case name, which is empty for blank COMMON.
    pub fn text<'t>(&self, names: &'t NameTable) -> &'t str {
        self.name.map_or("", |name| names.text(name))
    }
}

impl Resolved {
    /// Returns the blocks that the unit with this scope declares, in source order.
    pub fn common_blocks(&self, scope: ScopeId) -> &[CommonBlock] {
        self.common_blocks.get(&scope).map_or(&[], Vec::as_slice)
    }

    /// Returns the block of a variable and its index among the members. The block of an imported variable is not known.
    pub fn common_block(&self, id: SymbolId) -> Option<(&CommonBlock, usize)> {
        let symbol = self.symbol(id);
        let (block, position) = symbol.common_place?;
        Some((&self.common_blocks(symbol.scope)[block as usize], position as usize))
    }

    /// Lists the blocks. The types and bounds of the variables must be final.
    pub(super) fn add_common_blocks(&mut self, tree: &Tree) {
        for (statement, content) in tree.statements.iter_enumerated() {
            let StatementKind::Common(groups) = &content.kind else { continue };
            for group in groups {
                for entity in &group.entities {
                    let Some(symbol) = self.symbol_at(statement, entity.name.name) else { continue };
                    let member = CommonMember { symbol, statement, span: entity.name.span, offset: Some(0) };
                    self.append_member(group.name.map(|name| name.name), member);
                }
            }
        }
    }

    fn append_member(&mut self, name: Option<Name>, mut member: CommonMember) {
        let blocks = self.common_blocks.entry(self.symbols[member.symbol].scope).or_default();
        let index = blocks.iter().rposition(|block| block.name == name).unwrap_or_else(|| {
            blocks.push(CommonBlock { name, members: Vec::new() });
            blocks.len() - 1
        });
        let members = &mut blocks[index].members;
        if let Some(previous) = members.last() {
            let size = self.symbols[previous.symbol].byte_size();
            member.offset = previous.offset.zip(size).map(|(offset, size)| offset.saturating_add(size));
        }
        self.symbols[member.symbol].common_place = Some((index as u32, members.len() as u32));
        members.push(member);
    }
}
