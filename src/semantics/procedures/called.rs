//! The effect of a CALL on its arguments.

use camfort_syntax::intrinsics::{self, Intrinsic, IntrinsicClass};
use camfort_syntax::visit::{Access, walk_argument, walk_indices, walk_list};
use camfort_syntax::{Argument, ExpressionKind, Intent, Part, Reference};

use super::effects::EffectCollector;
use super::known::{ArgumentEffect, ArgumentEffects};
use crate::flow::{DefinitionKind, canonical_symbol, scalar_variable};
use crate::names::{PassedObject, ProcedureInterface, SymbolId, SymbolKind, TypedEntity};

impl<'t> EffectCollector<'t> {
    /// Records a call, or an undefined macro that may expand to a call. Every argument may change, unless it is known
    /// to be INTENT(IN).
    pub(super) fn call(&mut self, procedure: &'t Reference) {
        // Intrinsic subroutines change nothing but their arguments.
        if self.intrinsic(procedure).is_none() {
            self.effects.calls.push(self.position);
        }
        let Some((last, object_parts)) = procedure.parts.split_last() else { return };
        object_parts.iter().flat_map(Part::all_lists).for_each(|list| walk_list(self, list, Access::Read));
        let dummies = self.dummy_effects(procedure);
        self.in_call = true;
        if !object_parts.is_empty() {
            self.passed_object(procedure);
        }
        for (position, argument) in last.lists.iter().flat_map(|list| &list.items).enumerate() {
            let names = dummies.iter().map(|(name, _)| name.as_str());
            let dummy = argument.dummy_index(position, names, &self.tree.names).and_then(|index| dummies.get(index));
            let effect = dummy.map_or(ArgumentEffect::from_intent(None), |&(_, effect)| effect);
            if let Some(scalar) = self.plain_variable(argument) {
                self.scalar_argument(scalar, effect);
                continue;
            }
            let access = match effect {
                ArgumentEffect { changes: false, .. } => Access::Read,
                ArgumentEffect { kills: true, .. } => Access::Assigned,
                ArgumentEffect { kills: false, .. } => Access::Argument,
            };
            walk_argument(self, argument, access);
            self.record_argument_uses(argument, effect);
        }
        self.in_call = false;
    }

    /// Returns the variable if an argument is a plain scalar name, as most arguments are.
    fn plain_variable(&self, argument: &Argument) -> Option<SymbolId> {
        let reference = argument.reference()?;
        let symbol = self.resolved.symbol_at(self.id, reference.as_name()?.name)?;
        self.resolved.symbol(symbol).is_scalar_variable().then(|| canonical_symbol(self.resolved, symbol))
    }

    /// Records the effect of a call on an argument that is a plain scalar name.
    fn scalar_argument(&mut self, symbol: SymbolId, effect: ArgumentEffect) {
        if effect.changes {
            self.define_symbol(symbol, DefinitionKind::CallArgument, effect.kills && self.is_certain);
        }
        if effect.reads {
            self.record_use((symbol, Vec::new()), true);
        }
    }

    /// Records that a call such as `call a%f()` may pass and change its object `a`.
    fn passed_object(&mut self, procedure: &Reference) {
        let bound = self.resolved.binding_of(self.tree, self.id, procedure);
        if bound.is_none_or(|bound| *bound.passed_object != PassedObject::NoPass) {
            let object = Reference { parts: procedure.parts[..procedure.parts.len() - 1].into() };
            self.define(&object, DefinitionKind::Other, false);
            if let Some(scalar) = scalar_variable(self.tree, self.resolved, self.id, &object) {
                self.record_use(scalar, true);
            }
        }
    }

    /// Records the scalars that an argument uses. An output argument uses only the scalars in its subscripts.
    fn record_argument_uses(&mut self, argument: &'t Argument, effect: ArgumentEffect) {
        match argument.expression().map(|value| (value, &value.kind)) {
            Some((_, ExpressionKind::Reference(reference))) if !effect.reads => {
                walk_indices(reference, &mut |index| self.record_scalar_use(index, true));
            }
            Some((value, _)) => self.record_value_uses(value, |_, _| {}),
            None => {}
        }
    }

    /// Returns the effect on each dummy argument of a procedure whose body or interface is known.
    fn dummy_effects(&self, procedure: &Reference) -> ArgumentEffects {
        let effects = |interface: &ProcedureInterface| -> ArgumentEffects {
            let intent = |dummy: &TypedEntity| {
                if dummy.attributes.value { Some(Intent::In) } else { dummy.attributes.intent }
            };
            let effect = |dummy: &TypedEntity| ArgumentEffect::from_intent(intent(dummy));
            interface.dummies.iter().map(|dummy| (dummy.name.clone(), effect(dummy))).collect()
        };
        let [part] = procedure.parts.as_slice() else {
            let bound = self.resolved.binding_of(self.tree, self.id, procedure);
            let interface = bound.as_ref().and_then(|bound| self.resolved.interface_of_bound(bound));
            let dummy_effects = interface.map_or(Vec::new(), |interface| effects(&interface));
            return match bound.map(|bound| bound.passed_object.clone()) {
                Some(PassedObject::First) => dummy_effects.into_iter().skip(1).collect(),
                Some(PassedObject::Named(object)) => {
                    dummy_effects.into_iter().filter(|(name, _)| *name != object).collect()
                }
                Some(PassedObject::NoPass) | None => dummy_effects,
            };
        };
        if let Some(intrinsic) = self.intrinsic(procedure) {
            let effect = |dummy: &intrinsics::IntrinsicDummy| ArgumentEffect::from_intent(Some(dummy.intent));
            return intrinsic.arguments.iter().map(|dummy| (dummy.name.to_owned(), effect(dummy))).collect();
        }
        let Some(symbol) = self.resolved.symbol_at(self.id, part.name.name) else { return Vec::new() };
        if let Some(known_effects) = (self.known.argument_effects)(symbol) {
            return known_effects;
        }
        self.resolved.symbol(symbol).kind.interface().map_or(Vec::new(), |interface| effects(interface))
    }

    /// Returns the standard intrinsic subroutine that is called. Compiler extensions do not count, because the program
    /// may define a subroutine of that name in another file.
    fn intrinsic(&self, procedure: &Reference) -> Option<&'static Intrinsic> {
        let [part] = procedure.parts.as_slice() else { return None };
        let symbol = self.resolved.symbol_at(self.id, part.name.name)?;
        let SymbolKind::Intrinsic = self.resolved.symbol(symbol).kind else { return None };
        intrinsics::subroutine(self.tree.names.text(part.name.name)).filter(|intrinsic| {
            intrinsic.class != IntrinsicClass::LibrarySubroutine && intrinsic.class != IntrinsicClass::Terminating
        })
    }
}
