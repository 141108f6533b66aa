//! The variables whose accesses are all visible, and the role of a read in its statement.

use camfort_syntax::{Expression, StatementId, StatementKind, Tree, UnitId};

use super::file::FileAccesses;
use super::model::{AccessKind, DataAccess, UnitAccesses};
use crate::names::{SymbolId, SymbolKind};

impl FileAccesses<'_> {
    /// Tests whether a variable can be read only by the analysed statements of its own unit, and not through an
    /// alias or by another procedure.
    pub fn is_confined(&self, id: UnitId, symbol: SymbolId) -> bool {
        let (variable, bounds) = (self.procedures.resolved.symbol(symbol), &self.procedures.tree.units[id]);
        let is_shared = variable.may_have_aliases() || variable.in_common;
        let mut internal_accesses = self.contained(id).iter().flat_map(|&inner| self.unit(inner).accesses_to(symbol));
        matches!(variable.kind, SymbolKind::Variable)
            && self.procedures.is_local(id, variable)
            && !self.procedures.tree.is_fragment(id)
            && variable.type_.is_some_and(|type_| type_.derived().is_none())
            && !(is_shared || variable.is_volatile || variable.is_dummy || variable.is_result)
            && !self.has_unlisted_use(id, symbol, [bounds.first, bounds.last])
            && internal_accesses.next().is_none()
    }

    /// Tests whether the statements of a unit from `first` to `last` may use a variable without a listed access.
    pub fn has_unlisted_use(&self, id: UnitId, symbol: SymbolId, [first, last]: [StatementId; 2]) -> bool {
        let mut units = self.contained(id).iter().copied().chain([id]).map(|unit| self.unit(unit));
        units.any(|unit| unit.escaped.contains(&symbol) || unit.read_by_declarations.contains(&symbol))
            || self.hidden.may_hide(self.procedures.resolved.symbol(symbol).name, first, last)
    }
}

impl UnitAccesses {
    /// Tests whether a read is part of a subscript or substring range.
    pub fn is_subscript(&self, read: &DataAccess) -> bool {
        let accesses = self.accesses_in(read.statement..=read.statement);
        accesses.iter().any(|access| access.span != read.span && access.span.encloses(read.span))
    }

    /// Returns the write and the right side of the assignment in which `read` is an operand. A subscript or an argument
    /// of a procedure is not an operand.
    pub fn assignment_of<'t>(&self, tree: &'t Tree, read: &DataAccess) -> Option<(&DataAccess, &'t Expression)> {
        let StatementKind::Assignment { value, .. } = tree.statements[read.statement].kind.executed_statement() else {
            return None;
        };
        let accesses = self.accesses_in(read.statement..=read.statement);
        let is_operand = value.span.encloses(read.span) && !read.is_by_callee && !self.is_subscript(read);
        accesses.last().filter(|target| is_operand && target.kind == AccessKind::Write).map(|target| (target, value))
    }
}
