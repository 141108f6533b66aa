//! Finds the local variables on which no result depends, such as a counter that nothing prints any more.

use camfort_source::limits;
use camfort_syntax::{Expression, StatementKind, Tree, UnitId};

use super::file::FileAccesses;
use super::model::{AccessKind, DataAccess, UnitAccesses};
use crate::names::{SymbolId, SymbolKind};

/// The maximum number of variables through which one value is traced.
const MAX_TRACED: usize = 16;

impl FileAccesses<'_> {
    /// Tests whether a local variable of a unit only contributes to itself and to local scalars that nothing else uses.
    /// A value that is stored in another array counts as used.
    pub fn is_unused(&self, id: UnitId, variable: SymbolId) -> bool {
        let unit = self.unit(id);
        let (mut traced, mut next) = (vec![variable], 0);
        while let Some(&symbol) = traced.get(next) {
            next += 1;
            let is_result = symbol != variable && !self.procedures.resolved.symbol(symbol).is_scalar_variable();
            if is_result || !self.is_confined(id, symbol) || limits::exceeds!(next, MAX_TRACED) {
                return false;
            }
            for read in unit.accesses.iter().filter(|one| one.variable.symbol == symbol && one.kind.may_read()) {
                let Some((target, _)) = unit.assignment_of(self.procedures.tree, read) else { return false };
                if !traced.contains(&target.variable.symbol) {
                    traced.push(target.variable.symbol);
                }
            }
        }
        true
    }

    /// Tests whether a variable can be read only by the analysed statements of its own unit, and not through an
    /// alias or by another procedure.
    fn is_confined(&self, id: UnitId, symbol: SymbolId) -> bool {
        let (variable, bounds) = (self.procedures.resolved.symbol(symbol), &self.procedures.tree.units[id]);
        let is_shared = variable.in_common || variable.equivalenced || variable.is_pointer || variable.is_target;
        let mut inner = self.contained(id).iter().flat_map(|&inner| &self.unit(inner).accesses);
        matches!(variable.kind, SymbolKind::Variable)
            && self.procedures.is_local(id, variable)
            && variable.type_.is_some_and(|type_| type_.derived().is_none())
            && !(is_shared || variable.is_volatile || variable.is_dummy || variable.is_result)
            && !self.unit(id).escaped.contains(&symbol)
            && !self.hidden.may_hide(variable.name, bounds.first, bounds.last)
            && !inner.any(|access| access.variable.symbol == symbol)
    }
}

impl UnitAccesses {
    /// Returns the write and the right side of the assignment in which `read` is an operand. A subscript or an argument
    /// of a procedure is not an operand.
    pub fn assignment_of<'t>(&self, tree: &'t Tree, read: &DataAccess) -> Option<(&DataAccess, &'t Expression)> {
        let StatementKind::Assignment { value, .. } = tree.statements[read.statement].kind.executed() else {
            return None;
        };
        let accesses = self.within(read.statement..=read.statement);
        let is_subscript = accesses.iter().any(|outer| outer.span != read.span && outer.span.encloses(read.span));
        let is_operand = value.span.encloses(read.span) && !read.is_by_callee && !is_subscript;
        accesses.last().filter(|target| is_operand && target.kind == AccessKind::Write).map(|target| (target, value))
    }
}
