//! The facts about the variables and constants of a unit.

use camfort_guard::pairing::Lifetime;
use camfort_interpreter::Holder;
use camfort_interpreter::program::{Entity, declared_entities};
use camfort_semantics::names::{BaseType, ScopeKind, SymbolKind, SymbolType};
use camfort_syntax::{Attribute, DimensionSpec, Intent, StatementId};

use super::collect::Collector;
use super::{Aspect, Fact, Initial};
use crate::changes::meaning::Meanings;

impl<'p> Collector<'_, 'p> {
    /// Adds the facts about each entity that the unit declares, explicitly or not.
    pub(super) fn add_entities(&mut self) {
        let file = self.file;
        for entity in self.unit.entities() {
            let symbol = entity.symbol();
            let is_component = matches!(file.names.scope_kind(symbol.scope), ScopeKind::Type(_));
            if !entity.is_imported() && !is_component {
                self.add_entity(entity);
            }
        }
    }

    fn add_entity(&mut self, entity: Entity<'p>) {
        let symbol = entity.symbol();
        let name = entity.name();
        let statements = entity.declaring_statements();
        let id = statements.last().copied().unwrap_or(self.first_statement());
        let normaliser = self.normaliser(id);

        if self.unit.is_module() && !matches!(symbol.kind, SymbolKind::Module) {
            let meaning = normaliser.entity(entity, !self.has_layout(entity));
            let contents = normaliser.contents(self.file, symbol.type_);
            self.add(Aspect::Visibility, name, id, (self.unit.exports(name), meaning, contents));
            if matches!(symbol.kind, SymbolKind::Variable | SymbolKind::Parameter(_) | SymbolKind::Namelist) {
                self.add(Aspect::Declaration, name, id, meaning).subject.word = Some(name.to_owned());
            }
        }
        let attributes = (self.other_attributes(name, statements), self.may_be_extended(symbol.type_));
        self.add(Aspect::Attributes, name, id, attributes);
        self.add_moved_table(entity, id);
        self.add_copying(entity, id);

        match symbol.kind {
            SymbolKind::Variable if symbol.in_common => self.add_common_member(entity, id),
            SymbolKind::Variable if self.may_initialise_common(entity) => {
                let fact = self.add_initial_value(Aspect::CommonValue, entity, id);
                fact.subject.word = None;
                fact.acts_alone = true;
            }
            SymbolKind::Variable | SymbolKind::ProcedurePointer => {
                self.add_implied_actions(entity, id);
                // A variable without an initialiser needs the fact too, because the other version may have one.
                if symbol.use_associated || symbol.is_saved || entity.declaration().is_initialised() {
                    self.add_initial_value(Aspect::InitialValue, entity, id);
                }
            }
            SymbolKind::Parameter(_) if symbol.shape.is_some() => _ = self.add_initial_value(Aspect::Table, entity, id),
            // A caller that declares `real f` for a double precision function reads half of the result.
            SymbolKind::Function { interface: None } | SymbolKind::ExternalProcedure if symbol.type_.is_some() => {
                self.add(Aspect::Interface, name, id, normaliser.entity_type(entity)).key = format!("result of {name}");
            }
            _ => {}
        }
    }

    /// Adds whether a dummy array with the TARGET attribute may get a copy of its actual argument. A pointer to the
    /// copy does not outlive the call (15.5.2.4), and runs never make one.
    fn add_copying(&mut self, array: Entity<'p>, id: StatementId) {
        let symbol = array.symbol();
        if !symbol.is_dummy || !symbol.is_target {
            return;
        }
        let Some(shape) = array.declaration().shape else { return };
        let is_contiguous = array.declaring_statements().iter().any(|&id| {
            let (attributes, entities) = declared_entities(&self.file.tree.statements[id].kind);
            attributes.contains(&Attribute::Contiguous) && entities.iter().any(|entity| entity.name.name == symbol.name)
        });
        let has_assumed_shape = shape.dimensions.iter().all(|dimension| matches!(dimension, DimensionSpec::Colon(_)));
        self.add(Aspect::Attributes, array.name(), id, is_contiguous || !has_assumed_shape).key += " copied";
    }

    /// Adds the elements of a constant array that was renamed or moved, or is a variable in the other version.
    fn add_moved_table(&mut self, array: Entity<'p>, id: StatementId) {
        let Meanings { pair, side, path, .. } = self.meanings;
        if array.symbol().shape.is_some()
            && let Some(moved) = pair.surroundings.correspondence.pair(*side, path, &array.identity().into())
            && moved.places.iter().any(|place| place.lifetime == Some(Lifetime::Constant))
            && !self.normaliser(id).initialisers(array).is_empty()
        {
            let fact = self.add_initial_value(Aspect::Table, array, id);
            fact.key = format!("moved {}", moved.identity);
            fact.may_move = true;
        }
    }

    /// Returns whether a variable has an initial value, and EQUIVALENCE may put it into a COMMON block.
    fn may_initialise_common(&self, variable: Entity<'_>) -> bool {
        let symbol = variable.symbol();
        let mut neighbours = self.file.names.symbols().filter(|other| other.scope == symbol.scope);
        symbol.is_equivalenced
            && variable.declaration().is_initialised()
            && neighbours.any(|other| other.in_common && other.is_equivalenced)
    }

    fn has_layout(&self, array: Entity<'_>) -> bool {
        self.meanings.pair.surroundings.layouts.of(self.meanings.side, array).is_some()
    }

    /// Returns whether an object is polymorphic, and has an extension that both versions define. Runs have only
    /// objects of the declared type.
    pub(super) fn may_be_extended(&self, object: Option<SymbolType>) -> bool {
        let Some(SymbolType { base: BaseType::Class(id), .. }) = object else { return false };
        let extended_types = &self.meanings.pair.surroundings.extended_types;
        self.file.names.derived_type(id).is_some_and(|table| extended_types.contains(&table.name))
    }

    fn add_initial_value(&mut self, aspect: Aspect, entity: Entity<'p>, id: StatementId) -> &mut Fact<'p> {
        let symbol = entity.symbol();
        let declaration = entity.declaration();
        let normaliser = self.normaliser(id);
        let has_layout = self.has_layout(entity);
        // The bounds decide which elements `data a(2,1) /5/` sets, but mean nothing for `a = 0`.
        let bounds = declaration.has_data.then(|| normaliser.bounds(self.file, &declaration));

        // A pointer without an initial target must not be used, and is null in static storage.
        let values = if declaration.is_nullified { Vec::new() } else { normaliser.initialisers(entity) };

        // With an attribute such as `bind(c, name='g')`, code may read the variable without its name.
        let statements = entity.declaring_statements();
        let needs_name = declaration.statement.is_some() && self.other_attributes(entity.name(), statements).is_empty();

        let fact = self.add(aspect, entity.name(), id, (&values, normaliser.entity_type(entity), bounds));
        fact.subject.word = needs_name.then(|| entity.name().to_owned());
        if !symbol.is_pointer || values.is_empty() {
            fact.initial = Some(Initial { holder: Holder::Variable(entity), component: None, has_layout });
        }
        fact
    }

    fn add_common_member(&mut self, member: Entity<'p>, id: StatementId) {
        let Meanings { pair, side, path, .. } = self.meanings;
        let block = member.common_block().unwrap_or_default();
        let fact = self.add(Aspect::CommonOffset, member.name(), id, self.normaliser(id).entity_type(member));
        fact.key += " type";
        fact.subject.word = Some(block.to_owned());

        let mut place = self.normaliser(id).offset_in_common(member);
        if member.is_common_in_header() {
            self.add(Aspect::CommonOffset, member.name(), id, (block, place)).subject.word = Some(block.to_owned());
            place = member.name().to_owned();
        }

        if member.declaration().is_initialised() {
            // A member that has become a module variable has a pair only if it has kept its value.
            let pair = pair.surroundings.correspondence.pair(*side, path, &member.identity().into());
            let fact = self.add_initial_value(Aspect::CommonValue, member, id);
            // Units may name the same storage differently, and any of them may initialise it.
            fact.key = format!("/{block}/{place}");
            fact.subject.word = (!block.is_empty()).then(|| block.to_owned());
            fact.acts_alone = pair.is_none();
            fact.may_move = true;
        }
    }

    /// Adds the actions that a declaration causes without any statement: INTENT(OUT) deallocates or resets an argument,
    /// and a local object is finalised.
    fn add_implied_actions(&mut self, variable: Entity<'p>, id: StatementId) {
        let symbol = variable.symbol();
        let has_objects = || symbol.type_.is_some_and(|type_| !self.file.names.contained_types(type_).is_empty());
        let is_out = symbol.intent == Some(Intent::Out);
        let is_unused = || !self.normaliser(id).program().may_use(self.unit, variable);

        if self.is_finalised(symbol.type_) && !symbol.use_associated {
            // A local object is finalised even if no statement uses it, so adding or deleting one has an effect.
            let acts_alone = !symbol.is_dummy && is_unused();
            let fact = self.add(Aspect::Attributes, variable.name(), id, (is_out, symbol.is_saved, symbol.is_pointer));
            fact.key += " finalised";
            fact.acts_alone = acts_alone;
        } else if symbol.is_dummy && (symbol.is_allocatable || has_objects()) && is_unused() {
            // If the argument is used, INTENT(OUT) is already part of the meanings of those statements.
            self.add(Aspect::Attributes, variable.name(), id, is_out).key += " reset";
        }
    }
}
