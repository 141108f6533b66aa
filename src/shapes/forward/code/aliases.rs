//! The arrays that a statement may reshape, and the other names under which they are known.

use camfort_semantics::names::{Properties, SymbolId};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::{Expression, Reference, StatementId, StatementKind, construct_part, declarative, jump};

use super::unit::UnitCode;

impl<'t> UnitCode<'t> {
    /// Returns whether a reference denotes an allocatable variable or component.
    pub fn is_allocatable(&self, id: StatementId, reference: &Reference) -> bool {
        let [part] = reference.parts.as_slice() else {
            return self.component_properties(id, reference).is_some_and(|properties| properties.allocatable);
        };
        let symbol = self.resolved.symbol_at(id, part.name.name);
        // An associate name does not inherit the ALLOCATABLE attribute of its selector (11.1.3.3).
        symbol.is_some_and(|symbol| self.resolved.symbol(symbol).is_allocatable)
    }

    /// Returns the target and value of a whole-array assignment that may reallocate its target, that is, whose target
    /// is allocatable and not a structure.
    pub fn assigned_array(&self, id: StatementId, kind: &'t StatementKind) -> Option<(&'t Reference, &'t Expression)> {
        let StatementKind::Assignment { target, value } = kind else { return None };
        let is_whole_array = target.parts.last().is_some_and(|part| part.lists.is_empty());
        let is_reshaped = is_whole_array && self.is_allocatable(id, target) && !self.is_structure(id, target);
        is_reshaped.then_some((target, value))
    }

    /// Returns whether any component in a reference may be a pointer.
    pub fn has_pointer_component(&self, id: StatementId, reference: &Reference) -> bool {
        self.resolved.has_pointer_component(self.tree, id, reference)
    }

    /// Returns the properties of the last component of a reference.
    pub fn component_properties(&self, id: StatementId, reference: &Reference) -> Option<Properties> {
        let (last, prefix) = reference.parts.split_last()?;
        let owner = Reference { parts: prefix.iter().cloned().collect() };
        let type_ = self.resolved.type_of(self.tree, id, &owner)?.derived()?;
        Some(self.resolved.component(type_, self.tree.names.text(last.name.name))?.attributes)
    }

    /// Returns the references whose bounds or allocation a statement may change.
    pub fn reshaped_by(&self, id: StatementId, kind: &'t StatementKind) -> Vec<&'t Reference> {
        match kind {
            StatementKind::Allocate { objects, .. }
            | StatementKind::Deallocate { objects, .. }
            | StatementKind::Nullify(objects) => objects.iter().collect(),
            StatementKind::PointerAssignment { target, .. } => vec![target],
            StatementKind::Assignment { target, .. } => {
                let is_reshaped = self.is_structure(id, target) || self.assigned_array(id, kind).is_some();
                if is_reshaped { vec![target] } else { Vec::new() }
            }
            // The calls of a statement list the arguments that they reshape.
            StatementKind::CrayPointer(_)
            | StatementKind::Call { .. }
            | StatementKind::Assign(..)
            | StatementKind::Continue
            | StatementKind::Return(_)
            | StatementKind::Stop { .. }
            | StatementKind::Pause(_)
            | StatementKind::InputOutput(_)
            | StatementKind::ImageControl { .. }
            | StatementKind::If { .. }
            | StatementKind::Do { .. }
            | StatementKind::Where { .. }
            | StatementKind::Forall { .. }
            | StatementKind::MacroStatement(_)
            | StatementKind::Unparsed(_)
            | declarative!()
            | jump!()
            | construct_part!() => Vec::new(),
        }
    }

    /// Returns the aliases that ASSOCIATE creates for a variable or its parts.
    pub fn associated_with(&self, key: &ArrayKey) -> Vec<ArrayKey> {
        let aliases = self.associations.iter().filter_map(|(name, selector)| {
            if *name == key.symbol {
                let components = [&selector.components[..], &key.components].concat();
                return Some(ArrayKey { symbol: selector.symbol, components });
            }
            let overlaps = selector.symbol == key.symbol
                && selector.components.iter().zip(&key.components).all(|(left, right)| left == right);
            overlaps.then(|| ArrayKey {
                symbol: *name,
                components: key.components.iter().skip(selector.components.len()).copied().collect(),
            })
        });
        aliases.collect()
    }

    /// Returns the variables and components that may alias a variable. Aliasing is possible if either variable is an
    /// associate name, or if each is a pointer or a target.
    pub fn aliases(&self, symbol: SymbolId) -> Vec<ArrayKey> {
        let mut aliases = self.associated_with(&ArrayKey::new(symbol, &[]));
        let may_alias = |symbol: SymbolId| {
            let variable = self.resolved.symbol(symbol);
            variable.is_pointer || variable.is_target
        };
        if may_alias(symbol) {
            let candidates = self.mentioned.symbols().filter(|&candidate| candidate != symbol && may_alias(candidate));
            aliases.extend(candidates.map(|alias| ArrayKey::new(alias, &[])));
        }
        aliases
    }
}
