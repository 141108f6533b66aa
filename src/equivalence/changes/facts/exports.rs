//! The facts about the names that a module passes on, and about those that come from missing modules.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::BuildHasher;

use camfort_interpreter::program::{ProgramUnit, declared_entities};
use camfort_semantics::names::SymbolKind;
use camfort_syntax::*;
use rustc_hash::FxBuildHasher;

use super::Aspect;
use super::collect::Collector;
use crate::changes::statements::statement_words;

/// The PUBLIC and PRIVATE statements and attributes of a module.
pub(crate) struct Accessibility<'p> {
    is_public_by_default: bool,
    is_public_by_name: BTreeMap<&'p str, bool>,
}

impl<'p> Accessibility<'p> {
    /// Returns `None` unless the unit is a module or a submodule.
    pub(crate) fn new(unit: ProgramUnit<'p>) -> Option<Self> {
        let file = unit.file;
        let unit_kind = file.tree.units[unit.id].kind;
        if !matches!(unit_kind, UnitKind::Module | UnitKind::Submodule) {
            return None;
        }

        let mut access =
            Accessibility { is_public_by_default: unit_kind == UnitKind::Module, is_public_by_name: BTreeMap::new() };
        // A PRIVATE statement inside a type concerns only the components or bindings of that type.
        for &id in unit.statements().iter().filter(|&&id| file.names.scope_of(id) == unit.scope()) {
            let kind = &file.tree.statements[id].kind;
            let (mut attributes, entities) = declared_entities(kind);
            let mut names = Vec::from_iter(entities.iter().map(|entity| entity.name));
            if let StatementKind::AttributeStatement { generics, .. } = kind {
                names.extend(generics.iter().map(GenericSpec::identifier));
            } else if let StatementKind::DerivedType { name, attributes: list, .. } = kind {
                names.push(*name);
                attributes = list;
            }

            let is_public = attributes.contains(&Attribute::Public);
            if is_public || attributes.contains(&Attribute::Private) {
                access.is_public_by_name.extend(names.iter().map(|name| (file.text(name.name), is_public)));
                // Only PRIVATE without a list changes the default.
                access.is_public_by_default &= is_public || !names.is_empty();
            }
        }
        Some(access)
    }

    pub(crate) fn is_public(&self, name: &str) -> bool {
        self.is_public_by_name.get(name).copied().unwrap_or(self.is_public_by_default)
    }
}

impl<'p> Collector<'_, 'p> {
    /// Adds the names that a module exports again. These facts only lead to the files that must be compared.
    pub(super) fn add_exports(&mut self) {
        let Some(access) = &self.access else { return };
        let file = self.file;
        let first = file.tree.units[self.unit.id].first;
        let mut names = BTreeSet::from_iter(access.is_public_by_name.keys().copied());
        let mut whole_modules = BTreeSet::new();
        let mut inherited = BTreeSet::new();
        for &id in self.unit.statements() {
            let kind = &file.tree.statements[id].kind;
            if let StatementKind::Use { .. } | StatementKind::Implicit(_) = kind {
                inherited.insert(self.normaliser(id).statement().fingerprint());
            }
            if let StatementKind::Use { module, has_only, items, .. } = kind {
                let listed = items.iter().flat_map(|item| item.remote.iter().chain([&item.local]));
                names
                    .extend(listed.map(|name| file.text(name.identifier().name)).filter(|name| access.is_public(name)));
                whole_modules.extend((!has_only).then(|| file.text(module.name)));
            }
        }

        // A USE without ONLY passes on names that no statement lists, unless the default is PRIVATE.
        let any_name = access.is_public_by_default.then_some(whole_modules);
        for (name, is_public) in Vec::from_iter(names.into_iter().map(|name| (name, access.is_public(name)))) {
            let origin = file.names.origin_in_module(self.unit.name(), name).map(|origin| (origin.module, origin.name));
            self.add(
                Aspect::Visibility,
                name,
                first,
                (is_public, origin, self.normaliser(first).generic_callees(name, 0)),
            )
            .key += " exported";
        }
        self.add(Aspect::Visibility, "*", first, any_name);
        // A submodule sees private names too, and its file has this word.
        self.add(Aspect::Visibility, "submodule", first, inherited);
    }

    /// Adds the missing modules that may supply each undeclared name. Runs know such a value only by its local name,
    /// so they cannot tell `use constants, only: g => gravity` from `g => omega`.
    pub(super) fn add_sources(&mut self) {
        let file = self.file;
        let units = std::iter::successors(Some(self.unit.id), |&unit| file.tree.units[unit].parent);
        let mut imports = Vec::new();
        for &id in units.flat_map(|unit| &file.statements[unit]) {
            if let StatementKind::Use { module, has_only, items, .. } = &file.tree.statements[id].kind
                && file.names.file_of_module(file.text(module.name)).is_none()
            {
                imports.push((id, file.text(module.name), *has_only, items));
            }
        }
        if imports.is_empty() {
            return;
        }

        for word in BTreeSet::from_iter(statement_words(file, self.unit.statements().iter().copied())) {
            let Some(name) = file.tree.names.get(&word) else { continue };
            let symbol = file.names.find(self.unit.scope(), name);
            let is_known = symbol.is_some_and(|id| {
                let symbol = file.names.symbol(id);
                matches!(symbol.kind, SymbolKind::Parameter(Some(_)) | SymbolKind::Intrinsic)
                    || symbol.declaration_span.is_some()
                    || file.names.origin(&file.tree, id).is_some()
            });
            let mut sources = Vec::new();
            for &(id, module, has_only, items) in &imports {
                // A USE that lists the name is its certain source. It goes first, so that the finding marks it.
                match items.iter().find(|item| item.local.identifier().name == name) {
                    Some(item) => sources
                        .insert(0, (id, module, item.remote.as_ref().map_or(name, |remote| remote.identifier().name))),
                    None if !has_only && symbol.is_some() => sources.push((id, module, name)),
                    None => {}
                }
            }
            if !is_known && let Some(&(id, ..)) = sources.first() {
                let values =
                    sources.iter().map(|&(_, module, remote)| FxBuildHasher.hash_one((module, file.text(remote))));
                self.add(Aspect::Source, &word, id, ()).values = values.collect();
            }
        }
    }
}
