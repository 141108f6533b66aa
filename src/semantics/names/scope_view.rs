//! The names that are visible in one scope, for the evaluation of constant expressions and types.

use std::sync::Arc;

use camfort_syntax::{Name, NameTable};

use super::constant::Environment;
use super::entity::Resolver;
use super::index::{LookupResult, ModuleSymbol};
use super::resolved::Resolved;
use super::symbol::*;
use super::unseen::PlaceholderKey;

/// The environment for evaluating constant expressions in a scope.
pub(super) struct ScopeView<'a> {
    pub(super) resolved: &'a Resolved,
    pub(super) names: &'a NameTable,
    pub(super) scope: ScopeId,
}

/// The entity that a name refers to, whether or not the file has a symbol for it yet.
enum VisibleEntity<'a> {
    InFile(&'a Symbol),
    InModule(&'a ModuleSymbol),
    External(Option<i64>),
}

impl<'a> ScopeView<'a> {
    fn lookup(&self, name: Name) -> Option<VisibleEntity<'a>> {
        let mut next_scope = Some(self.scope);
        while let Some(id) = next_scope {
            let gate = match self.resolved.find_to_gate(id, name) {
                Ok(symbol) => return Some(VisibleEntity::InFile(self.resolved.symbol(symbol))),
                Err(gate) => gate?,
            };
            match self.resolved.find_in_used_modules(gate, name, self.names) {
                LookupResult::Symbol(_, export) => return Some(VisibleEntity::InModule(export)),
                LookupResult::External(value) => return Some(VisibleEntity::External(value)),
                LookupResult::Doubtful | LookupResult::Absent => {
                    next_scope = self.resolved.visible_host_scope(gate, name)
                }
            }
        }
        None
    }
}

impl Environment<Name> for ScopeView<'_> {
    fn text<'n>(&'n self, name: &'n Name) -> &'n str {
        self.names.text(*name)
    }

    fn integer_parameter(&self, name: &Name) -> Option<i64> {
        let kind = match self.lookup(*name)? {
            VisibleEntity::InFile(symbol) => &symbol.kind,
            VisibleEntity::InModule(export) => &export.properties.kind,
            VisibleEntity::External(value) => return value,
        };
        if let SymbolKind::Parameter(value) = kind { *value } else { None }
    }

    fn real_values(&self, name: &Name) -> Option<Arc<[f64]>> {
        match self.lookup(*name)? {
            VisibleEntity::InFile(symbol) => symbol.real_values.clone(),
            VisibleEntity::InModule(export) => export.properties.real_values.clone(),
            VisibleEntity::External(_) => None,
        }
    }

    fn elements(&self, name: &Name) -> Option<Arc<[i64]>> {
        match self.lookup(*name)? {
            VisibleEntity::InFile(symbol) => symbol.elements.clone(),
            VisibleEntity::InModule(export) => export.properties.elements.clone(),
            VisibleEntity::External(_) => None,
        }
    }

    fn bounds(&self, name: &Name) -> Option<Vec<Bounds>> {
        let shape = match self.lookup(*name)? {
            VisibleEntity::InFile(symbol) => symbol.shape.as_ref(),
            VisibleEntity::InModule(export) => export.properties.shape.as_ref(),
            VisibleEntity::External(_) => None,
        };
        shape.map(|shape| shape.bounds.clone())
    }

    fn type_of(&self, name: &Name) -> Option<SymbolType> {
        match self.lookup(*name)? {
            VisibleEntity::InFile(symbol) => symbol.type_,
            VisibleEntity::InModule(export) => export.properties.type_,
            VisibleEntity::External(_) => None,
        }
    }

    fn is_declared(&self, name: &Name) -> bool {
        match self.lookup(*name) {
            Some(VisibleEntity::InFile(symbol)) => !matches!(symbol.kind, SymbolKind::Intrinsic),
            Some(VisibleEntity::InModule(export)) => !matches!(export.properties.kind, SymbolKind::Intrinsic),
            Some(VisibleEntity::External(_)) => true,
            None => false,
        }
    }
}

impl Resolver<Name> for ScopeView<'_> {
    fn derived_type(&self, name: &Name) -> Option<TypeId> {
        let entity = match self.lookup(*name) {
            Some(VisibleEntity::InFile(symbol)) => Some((&symbol.kind, symbol.type_)),
            Some(VisibleEntity::InModule(export)) => Some((&export.properties.kind, export.properties.type_)),
            Some(VisibleEntity::External(_)) | None => None,
        };
        let type_entity = entity.filter(|(kind, _)| matches!(kind, SymbolKind::DerivedType));
        let type_id = type_entity.and_then(|(_, type_)| type_?.derived());
        type_id.or_else(|| self.resolved.placeholder_types.find(PlaceholderKey::Named(*name)))
    }

    fn derived_type_id(&self, index: u32) -> TypeId {
        TypeId::from_raw(self.resolved.index.type_count() + index)
    }
}
