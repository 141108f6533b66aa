//! Invents the dummy arguments of the tested procedure.

use std::rc::Rc;

use camfort_semantics::names::SymbolKind;
use camfort_syntax::*;

use super::invent::Source;
use super::observe::Root;
use super::{Layout, Machine, Result};
use crate::execution::DummyShape;
use crate::hash::{hash_text, mix};
use crate::machine::memory::{SlotId, Storage};
use crate::program::{Declaration, Entity};
use crate::trace::Trace;
use crate::value::{Data, Type};

impl<'p> Machine<'p> {
    /// Invents an argument for the call with this number. Each call gets other values.
    pub(super) fn invent_argument(
        &mut self,
        entity: Entity<'p>,
        declaration: &Declaration<'p>,
        call: u64,
    ) -> Result<SlotId> {
        let (symbol, source) = (entity.symbol(), self.argument_source(entity, declaration, call));
        let mut slot = self.entity_slot(entity, declaration)?;
        slot = if matches!(symbol.kind, SymbolKind::Variable) {
            let mut bounds = self.declared_bounds(declaration)?;
            if let Some(last) = bounds.len().checked_sub(1).filter(|&last| symbol.is_placeholder_bound(last)) {
                bounds[last].1 = None;
            }
            self.invent_with_bounds(slot, bounds, source.clone())?
        } else {
            self.invent_procedure(&source)
        };
        // No existing call omits an argument that used to be required.
        if symbol.is_optional && self.old_dummy(entity).is_none_or(|old| old.symbol().is_optional) {
            slot.presence = self.invent_status(&source.property("present", None));
        }
        let (view, storage) = (slot.view.clone().filter(|_| slot.presence.holds), slot.storage);
        let slot = self.add_slot(slot)?;
        let is_explicit = |shape: &ArraySpec| !matches!(shape.dimensions.first(), Some(DimensionSpec::Colon(_)));
        if let (Some(view), Some(shape), Some(position), Storage::Fixed) =
            (&view, declaration.shape, self.position(entity), storage)
        {
            let (lower_bounds, extents) = view.dimensions.iter().map(|own| (own.lower.value, own.length())).unzip();
            let shape =
                DummyShape { name: Rc::clone(&source.name), lower_bounds, extents, is_assumed: !is_explicit(shape) };
            self.world.execution.dummy_shapes.insert(position, shape);
        }
        match (view, symbol.intent) {
            (Some(_), Some(Intent::Out)) if storage == Storage::Allocatable => self.associate(slot, None, Trace::NONE),
            (Some(view), Some(Intent::Out))
                if let Type::Derived(key) = view.type_
                    && storage == Storage::Fixed =>
            {
                self.reset_objects(&view, key)?
            }
            (Some(view), _) if declaration.shape.is_some_and(is_explicit) => self.observe_storage(&view, &source),
            // Compilers drop the caller's value of such a scalar, but usually keep the elements of an array.
            (Some(view), _) if source.is_undefined && view.dimensions.is_empty() => {
                self.store(&view, 0, Data::Undefined(view.type_).into())?
            }
            _ => {}
        }
        if !symbol.is_value {
            self.world.roots.push(Root { source, slot, storage: None, is_global: false });
        }
        Ok(slot)
    }

    fn argument_source(&self, entity: Entity<'p>, declaration: &Declaration<'p>, call: u64) -> Source {
        // Arguments correspond by position, so that they can be renamed.
        let position = self.position(entity).map_or(hash_text(entity.name()), |position| position as u64);
        let mut source = Source::new(entity.name(), mix(hash_text("argument"), position));
        (source.layout, source.is_undefined) = (self.layout_of(entity), self.becomes_undefined(entity));
        if call > 0 {
            source.key = mix(source.key, call);
        }
        let symbol = entity.symbol();
        if let Some(shape) = declaration.shape.filter(|_| !symbol.is_allocatable && !symbol.is_pointer) {
            // The caller's elements are the same whichever lower bounds the procedure gives them.
            let order = |position: usize| {
                source.layout.as_ref().and_then(|layout| layout.dimensions.get(position)).map_or(position, |own| own.0)
            };
            let dimensions = (0..shape.dimensions.len()).map(|position| (order(position), true)).collect();
            source.layout = Some(Rc::new(Layout { dimensions }));
        }
        source
    }

    /// Returns the position of a dummy argument of the tested procedure.
    fn position(&self, entity: Entity<'p>) -> Option<usize> {
        self.program
            .signature(self.world.entry)
            .dummies()
            .iter()
            .position(|dummy| dummy.is_some_and(|dummy| dummy.key() == entity.key()))
    }

    fn old_dummy(&self, entity: Entity<'p>) -> Option<Entity<'p>> {
        self.world.environment.old_dummy(self.position(entity)?)
    }

    /// Returns whether an argument of the tested procedure has INTENT(OUT) only in this version. One that has it in
    /// both is an input, because programs often rely on the elements that they do not assign.
    pub(super) fn becomes_undefined(&self, entity: Entity<'p>) -> bool {
        let is_out = |dummy: Entity<'_>| dummy.symbol().intent == Some(Intent::Out);
        is_out(entity) && self.old_dummy(entity).is_some_and(|old| !is_out(old))
    }
}
