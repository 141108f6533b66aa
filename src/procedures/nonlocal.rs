//! What the procedures of a file do with variables that are not their own: those of hosts, modules and COMMON blocks.
//!
//! `call flux_at(i)` may leave its result in a variable of its module, and read the module's arrays for it; nothing of
//! that shows among the arguments.

use std::collections::BTreeSet;
use std::rc::Rc;

use super::file::{FileProcedures, ProcedureLocation};
use super::known::NonlocalVariables;
use super::summaries::Dependencies;
use crate::flow::{Definition, DefinitionKind, Effects, assignment_of, canonical, scalar_of};
use crate::names::{SymbolId, SymbolKind};
use crate::syntax::visit::{Access, walk_references};
use crate::syntax::{StatementId, StatementKind, UnitId};

impl FileProcedures<'_> {
    /// Those of the procedure that a symbol stands for, by the symbols that they have in a statement; none of one that
    /// is not in this file. Of a procedure that refers to itself, directly or through others, only its own statements
    /// count.
    pub fn nonlocal_variables(&self, statement: StatementId, procedure: SymbolId) -> NonlocalVariables {
        let Some(ProcedureLocation::Here(unit)) = self.location(procedure) else { return NonlocalVariables::default() };
        let there = self.nonlocal_closure(unit);
        let here = |&symbol: &SymbolId| {
            let here = self.resolved.symbol_at(statement, self.resolved.symbol(symbol).name)?;
            let of = self.resolved.symbol(here);
            (here == symbol || of.in_common || of.use_associated).then(|| canonical(self.resolved, here))
        };
        let [assigned, arrays] = [&there.assigned, &there.arrays].map(|all| all.iter().filter_map(here).collect());
        NonlocalVariables { assigned, arrays }
    }

    /// The effects of a unit, with what the subroutines that it calls assign to beside their arguments.
    pub fn with_nonlocal_definitions(&self, unit: UnitId, mut effects: Effects) -> Effects {
        let changes = effects.changes.len();
        for &position in &effects.calls {
            let id = self.statements(unit)[position.index()];
            let StatementKind::Call { procedure } = self.tree.statements[id].kind.executed() else { continue };
            let [part] = procedure.parts.as_slice() else { continue };
            let Some(procedure) = self.resolved.symbol_at(id, part.name.name) else { continue };
            let assigned = self.nonlocal_variables(id, procedure).assigned;
            if assigned.is_empty() {
                continue;
            }
            effects.changes.extend(assigned.iter().map(|&symbol| (symbol, position)));
            for variable in effects.variables.ids().filter(|&id| assigned.contains(&effects.variables.symbol(id))) {
                effects.definitions.push(Definition { position, variable, kind: DefinitionKind::Called, kills: false });
            }
        }
        if effects.changes.len() > changes {
            effects.definitions.sort_by_key(|definition| definition.position);
            effects.changes.sort_unstable();
        }
        effects
    }

    fn nonlocal_closure(&self, unit: UnitId) -> Rc<NonlocalVariables> {
        let with_referenced = |unit: UnitId, referenced: &[UnitId]| {
            let mut all = self.own_nonlocal(unit);
            for &other in referenced.iter().collect::<BTreeSet<_>>() {
                let of_other = self.nonlocal_closure(other);
                all.assigned.extend(&of_other.assigned);
                all.arrays.extend(&of_other.arrays);
            }
            // What an internal procedure has of its host is the host's own.
            let is_nonlocal = |symbol: &SymbolId| self.is_nonlocal(unit, *symbol);
            all.assigned.retain(is_nonlocal);
            all.arrays.retain(is_nonlocal);
            Some(Rc::new(all))
        };
        let references = |unit| Dependencies::To(self.referenced_procedures(unit));
        let outside_rings = self.nonlocal.get(unit, &None, references, with_referenced);
        outside_rings.unwrap_or_else(|| Rc::new(self.own_nonlocal(unit)))
    }

    /// Those that the statements of a unit name.
    fn own_nonlocal(&self, unit: UnitId) -> NonlocalVariables {
        let (tree, resolved) = (self.tree, self.resolved);
        let mut found = NonlocalVariables::default();
        for &id in self.statements(unit) {
            let kind = &tree.statements[id].kind;
            let target = assignment_of(kind).and_then(|(target, ..)| scalar_of(tree, resolved, id, target));
            found.assigned.extend(target.map(|(symbol, _)| symbol).filter(|&symbol| self.is_nonlocal(unit, symbol)));
            walk_references(&tree.names, kind, &mut |reference, access| {
                let first = reference.parts.first().filter(|_| matches!(access, Access::Read | Access::Argument));
                let symbol = first.and_then(|part| resolved.symbol_at(id, part.name.name));
                let is_array = |&symbol: &SymbolId| resolved.symbol(symbol).shape.is_some();
                found.arrays.extend(symbol.filter(is_array).filter(|&symbol| self.is_nonlocal(unit, symbol)));
            });
        }
        found
    }

    fn is_nonlocal(&self, unit: UnitId, symbol: SymbolId) -> bool {
        let of = self.resolved.symbol(symbol);
        matches!(of.kind, SymbolKind::Variable) && (of.in_common || !self.is_local(unit, of))
    }
}
