//! The names that are visible in one scope, for the evaluation of constant expressions and types.

use camfort_syntax::{Name, NameTable};

use super::constant::{Environment, VisibleEntity};
use super::entity::Resolver;
use super::index::LookupResult;
use super::resolved::Resolved;
use super::symbol::*;
use super::unseen::PlaceholderKey;

/// The environment for evaluating constant expressions in a scope.
pub(super) struct ScopeView<'a> {
    pub(super) resolved: &'a Resolved,
    pub(super) names: &'a NameTable,
    pub(super) scope: ScopeId,
}

impl Environment<Name> for ScopeView<'_> {
    fn text<'n>(&'n self, name: &'n Name) -> &'n str {
        self.names.text(*name)
    }

    fn entity(&self, &name: &Name) -> VisibleEntity<'_> {
        let mut next_scope = Some(self.scope);
        while let Some(id) = next_scope {
            let gate = match self.resolved.find_to_gate(id, name) {
                Ok(symbol) => {
                    let Symbol { kind, type_, shape, elements, real_values, .. } = self.resolved.symbol(symbol);
                    return VisibleEntity::new(kind, *type_, shape, elements, real_values);
                }
                Err(Some(gate)) => gate,
                Err(None) => break,
            };
            match self.resolved.find_in_used_modules(gate, name, self.names) {
                LookupResult::Symbol(_, export) => return export.properties.as_entity(),
                LookupResult::External(integer) => {
                    return VisibleEntity { is_declared: true, integer, ..VisibleEntity::default() };
                }
                LookupResult::Doubtful | LookupResult::Absent => {
                    next_scope = self.resolved.visible_host_scope(gate, name)
                }
            }
        }
        VisibleEntity::default()
    }
}

impl Resolver<Name> for ScopeView<'_> {
    fn derived_type(&self, name: &Name) -> Option<TypeId> {
        let entity = self.entity(name);
        let type_id = if entity.is_derived_type { entity.type_.and_then(|type_| type_.derived()) } else { None };
        type_id.or_else(|| self.resolved.placeholder_types.find(PlaceholderKey::Named(*name)))
    }

    fn derived_type_id(&self, index: u32) -> TypeId {
        TypeId::from_raw(self.resolved.index.type_count() + index)
    }
}
