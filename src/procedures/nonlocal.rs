//! What the procedures of a file do with variables that are not their own: those of hosts, modules and COMMON blocks.
//!
//! `call flux_at(i)` may leave its result in a variable of its module, and read the module's arrays for it; nothing of
//! that shows among the arguments.

use std::collections::BTreeSet;

use super::file::{FileProcedures, ProcedureLocation};
use super::known::NonlocalVariables;
use crate::flow::{Definition, DefinitionKind, Effects, Use, canonical};
use crate::names::{PartClass, SymbolId, SymbolKind};
use crate::syntax::visit::{Access, walk_references};
use crate::syntax::{StatementId, StatementKind, UnitId};

impl FileProcedures<'_> {
    /// The non-local variables of a procedure and of all that it refers to in this file, as a statement that refers to
    /// it sees them under the same names; none of a procedure that is not in this file.
    pub fn nonlocal_variables(&self, statement: StatementId, procedure: SymbolId) -> NonlocalVariables {
        let mut all = NonlocalVariables::default();
        let Some(ProcedureLocation::Here(unit)) = self.location(procedure) else { return all };
        let seen_as = |symbol: &SymbolId| {
            let seen = self.resolved.symbol_at(statement, self.resolved.symbol(*symbol).name)?;
            let variable = self.resolved.symbol(seen);
            (seen == *symbol || variable.in_common || variable.use_associated).then(|| canonical(self.resolved, seen))
        };
        let (mut met, mut pending) = (BTreeSet::from([unit]), vec![unit]);
        while let Some(unit) = pending.pop() {
            let (own, referenced) = self.own_nonlocal(unit);
            all.defined.extend(own.defined.iter().filter_map(seen_as));
            all.used.extend(own.used.iter().filter_map(seen_as));
            all.arrays.extend(own.arrays.iter().filter_map(|(symbol, path)| Some((seen_as(symbol)?, path.clone()))));
            pending.extend(referenced.iter().filter(|&&other| met.insert(other)));
        }
        all
    }

    /// The effects of a unit, with the scalars that its CALL statements define and use beside their arguments.
    pub fn with_nonlocal_effects(&self, unit: UnitId, mut effects: Effects) -> Effects {
        let mut is_sorted = true;
        for &position in &effects.calls {
            let id = self.statements(unit)[position.index()];
            let StatementKind::Call { procedure } = self.tree.statements[id].kind.executed() else { continue };
            let [part] = procedure.parts.as_slice() else { continue };
            let Some(procedure) = self.resolved.symbol_at(id, part.name.name) else { continue };
            let NonlocalVariables { defined, used, .. } = self.nonlocal_variables(id, procedure);
            if defined.is_empty() && used.is_empty() {
                continue;
            }
            is_sorted = false;
            effects.changes.extend(defined.iter().map(|&symbol| (symbol, position)));
            for variable in effects.variables.ids() {
                let symbol = effects.variables.symbol(variable);
                if defined.contains(&symbol) {
                    let kind = DefinitionKind::Called;
                    effects.definitions.push(Definition { position, variable, kind, kills: false });
                }
                if used.contains(&symbol) {
                    effects.uses.push(Use { position, variable, flows: true });
                }
            }
        }
        if !is_sorted {
            effects.sort();
        }
        effects
    }

    /// The non-local variables that the statements of a unit name, and the procedures of the file that they refer to.
    fn own_nonlocal(&self, unit: UnitId) -> &(NonlocalVariables, Vec<UnitId>) {
        let find = || {
            let (tree, resolved, effects) = (self.tree, self.resolved, self.effects(unit));
            let is_nonlocal = |symbol: &SymbolId| {
                let variable = resolved.symbol(*symbol);
                matches!(variable.kind, SymbolKind::Variable) && (variable.in_common || !self.is_local(unit, variable))
            };
            // That a function may change its arguments is left out: nothing flows through that, and few do.
            let is_evident = |one: &&Definition| one.kind != DefinitionKind::Other || one.kills;
            let defined =
                effects.definitions.iter().filter(is_evident).map(|one| effects.variables.symbol(one.variable));
            let used = effects.uses.iter().filter(|one| one.flows).map(|one| effects.variables.symbol(one.variable));
            let (defined, used) = (defined.filter(is_nonlocal).collect(), used.filter(is_nonlocal).collect());
            let (mut arrays, mut referenced) = (BTreeSet::new(), Vec::new());
            for &id in self.statements(unit) {
                walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, access| {
                    referenced.extend(self.referenced_procedure(id, reference, access));
                    if matches!(access, Access::Read | Access::Argument | Access::Selector)
                        && let Some((first, components)) = reference.parts.split_first()
                        && let Some(symbol) = resolved.symbol_at(id, first.name.name).filter(is_nonlocal)
                        && resolved.classify(tree, id, reference).iter().any(|of| matches!(of, PartClass::Array { .. }))
                    {
                        arrays.insert((symbol, components.iter().map(|part| part.name.name).collect()));
                    }
                });
            }
            (NonlocalVariables { defined, used, arrays }, referenced)
        };
        self.nonlocal[unit].get_or_init(find)
    }
}
