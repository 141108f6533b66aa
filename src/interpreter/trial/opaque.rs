//! Stands in for a call that is not inlined: records what the callee can read, and fills what it may write with hashes
//! of that.

use std::rc::Rc;
use std::sync::Arc;

use camfort_project::program::effects::EffectSummary;
use camfort_semantics::names;
use camfort_syntax::intrinsics::{LibraryProcedure, library_procedure};
use camfort_syntax::{Intent, dummy_index};
use rustc_hash::FxHashSet;

use super::call_log::{Pairing, digest_term};
use super::call_results::CallResults;
use super::observe::Observation;
use super::source::Source;
use super::targets::Aliasing;
use super::{Layout, Machine, Result};
use crate::execution::{Call, CallKind, Context, HaltKind, Output, SideEffects};
use crate::hash::{hash_text, mix};
use crate::inputs::Unknown;
use crate::machine::actual::Actual;
use crate::machine::callee::{Callee, Dummy};
use crate::machine::memory::{Referent, Slot, Storage, View};
use crate::machine::references::whole_parts;
use crate::program::{Entity, always_aborts};
use crate::trace::{Step, Trace};
use crate::value::{Data, Integer, Type};

/// An actual argument that a callee may change.
struct Target<'p> {
    referent: Referent<'p>,
    /// The cells that the callee can reach, unless the argument has none.
    view: Option<Rc<View>>,
    source: Source,
    dummy: Option<Dummy<'p>>,
}

impl<'p> Machine<'p> {
    /// Makes a call without executing the callee. `result` is an empty slot for the result of a function.
    pub(super) fn call_opaque(
        &mut self,
        callee: &Callee<'p>,
        actuals: &[Actual<'p>],
        result: Option<Slot<'p>>,
    ) -> Result<Option<Referent<'p>>> {
        // Only a name from a missing module is taken to be pure without a declaration that says so.
        if callee.is_pure && !callee.is_intrinsic && self.invent_named_fact(Unknown::SideEffect, &callee.name) {
            return self.call_opaque(&Callee::unknown(&callee.name), actuals, result);
        }

        let effects = self.callee_effects(callee);
        let mut observation = Observation::default();
        let targets = self.observe_actuals(callee, effects.as_deref(), actuals, result.is_some(), &mut observation)?;
        // Each `call random_number(x)` continues one sequence, so its results depend on its position.
        // `record_call` counts only the earlier calls with equal arguments, which is not enough here.
        if &*callee.name == "random_number" {
            let position = self.world.calls.next_count(hash_text("random_number"));
            let source = Source::new("the number of earlier calls", u64::MAX);
            observation.add(&source, Data::integer(position as i64), Trace::NONE);
        }

        // A missing procedure may use any module or COMMON variable, unless it is pure, intrinsic or in a library.
        let is_known = match &effects {
            Some(effects) => !effects.is_incomplete,
            // `takes_sequences` is false only for an intrinsic, or for a missing name that is taken to be pure.
            None => library_procedure(&callee.name).is_some() || !callee.takes_sequences || callee.is_pure(),
        };
        let context = self.observe_variables(effects.as_deref(), is_known, &mut observation)?;

        let side_effects = match &effects {
            _ if callee.is_pure() && result.is_some() => SideEffects::None,
            Some(effects) if effects.is_impure || effects.is_incomplete => SideEffects::Ordered,
            None if !callee.is_pure() => SideEffects::Ordered,
            Some(effects) if effects.changes_globals() => SideEffects::Known,
            // A subroutine that changes no argument has no result by which a missing call would show.
            _ if result.is_none() && targets.is_empty() => SideEffects::Known,
            _ => SideEffects::None,
        };
        let kind = match callee.body {
            Some(body) => CallKind::Known(body.key()),
            None if callee.is_intrinsic && callee.is_pure => CallKind::Operation,
            None if callee.is_intrinsic => CallKind::Intrinsic,
            None => CallKind::Missing,
        };
        let name = callee.body.map_or_else(|| callee.name.to_string(), |body| self.world.environment.shared_name(body));
        let call = self.record_call((&name, kind), observation.outputs, context, side_effects);
        // The call is recorded first, so that the message of `call fatal(text)` is compared too.
        let keywords = Vec::from_iter(actuals.iter().map(|actual| actual.keyword));
        let never_returns = |body| self.program.call_never_returns(body, &keywords);
        if callee.body.map_or_else(|| always_aborts(&callee.name), never_returns) {
            self.watch_failure();
            return Err(self.halt(HaltKind::Stop(1)));
        }

        for Target { referent, view, source, dummy } in targets {
            self.change_argument(&referent, view, &call.result(&source), dummy)?;
        }
        self.change_variables(effects.as_deref(), is_known || callee.is_pure(), &call)?;
        let Some(slot) = result else { return Ok(None) };
        let source = call.result(&Source::new("", u64::MAX));
        let bounds = vec![(None, None); slot.rank];
        let slot = self.invent_with_bounds(slot, bounds, source)?;
        let aliasing = (slot.storage == Storage::Pointer).then_some(Aliasing::Any);
        let slot = self.with_aliasing(slot, aliasing)?;
        self.add_slot(slot).map(|slot| Some(Referent::Whole(slot)))
    }

    /// Returns the effects of a callee that has a body.
    fn callee_effects(&self, callee: &Callee<'p>) -> Option<Arc<EffectSummary>> {
        let body = callee.body?;
        let effects = self.program.effects(body);
        if !self.file.may_call_overrider(self.statement, body.name()) {
            return Some(effects);
        }
        // The run has chosen the procedure of one dynamic type. That of another may use more arguments and variables.
        Some(Arc::new(EffectSummary { is_incomplete: true, ..EffectSummary::clone(&effects) }))
    }

    /// Adds the values that a callee can read through its arguments, and returns the arguments that it may change.
    fn observe_actuals(
        &mut self,
        callee: &Callee<'p>,
        effects: Option<&EffectSummary>,
        actuals: &[Actual<'p>],
        is_function: bool,
        observation: &mut Observation,
    ) -> Result<Vec<Target<'p>>> {
        let dummies = callee.dummies(effects);
        let library = library_procedure(&callee.name);
        let is_unrestrained = callee.takes_sequences
            && !callee.is_pure()
            && !callee.is_intrinsic
            && self.world.inputs.scenario.has_unrestrained_callees();
        let mut targets = Vec::new();
        for (index, actual) in actuals.iter().enumerate() {
            let position = dummy_index(actual.keyword, index, dummies.iter().map(|dummy| dummy.name));
            let dummy = position.and_then(|position| dummies.get(position));
            // Passing another value cannot matter if the callee ignores the argument.
            if dummy.is_some_and(|dummy| !dummy.is_used && !dummy.may_change) {
                continue;
            }

            // The key is the position of the dummy argument, so `f(a, b)` agrees with `f(y=b, x=a)`.
            let name = dummy.map(|dummy| dummy.name).or(actual.keyword);
            let name = name.map_or_else(|| format!("argument {}", index + 1), str::to_owned);
            let key = position.map_or(hash_text(&name), |position| position as u64);
            let source = Source::new(actual.name.unwrap_or(&name), key);

            let takes_sequence = dummy.map_or(callee.takes_sequences, |dummy| dummy.is_array);
            let declared = callee.body.zip(position).and_then(|(body, position)| *body.dummies().get(position)?);
            let referent = self.shared_part(&actual.referent, declared)?;
            let known_count = observation.outputs.len();
            let view = self.observe_argument(&referent, takes_sequence, &source, observation)?;
            if let Some(view) = &view
                && dummy.is_some_and(|dummy| dummy.intent == Some(Intent::Out))
            {
                // The callee cannot use the values that are left in the argument.
                observation.outputs.truncate(known_count);
                observation.add(&source.property("size", None), Data::integer(view.length() as i64), Trace::NONE);
            }
            // Without an interface, nothing converts an argument whose kind has changed.
            if dummy.is_none()
                && callee.takes_sequences
                && let Some((Type::Integer(kind) | Type::Real(kind), _)) = self.describe(&actual.referent)
            {
                observation.add(&source.property("kind", None), Data::integer(kind.into()), Trace::NONE);
            }

            let may_change = match (dummy, library) {
                (Some(dummy), _) => dummy.may_change,
                (None, Some(LibraryProcedure::ChangesOnly(positions))) => positions.contains(&index),
                // A missing function usually keeps its arguments, unless it is one like `nf90_get_var(id, v, x)`.
                (None, _) => !is_function || library.is_some() || is_unrestrained,
            };
            if !may_change {
                continue;
            }
            if actual.is_definable {
                targets.push(Target { referent, view, source, dummy: dummy.copied() });
            } else if let Some(parts) = actual.undeclared_part {
                // If the type of `g` is missing, `g%dx` has no cells, so `call f(g%dx)` changes all of `g`.
                let Some(whole) = self.modelled_part(whole_parts(parts)) else { continue };
                let view = Some(self.view_of(&whole)?);
                targets.push(Target { referent: whole, view, source, dummy: None });
            }
        }
        Ok(targets)
    }

    /// Returns the elements of an actual argument that both versions of its dummy argument have, in their old order.
    fn shared_part(&mut self, actual: &Referent<'p>, dummy: Option<Entity<'p>>) -> Result<Referent<'p>> {
        let is_absent = matches!(actual, Referent::Whole(slot) if !self.memory.slots[*slot].allocation.holds)
            || !self.is_present(actual);
        let layout =
            dummy.filter(|dummy| dummy.symbol().shape.is_some() && !is_absent).and_then(|dummy| self.layout_of(dummy));
        let Some(layout) = layout else { return Ok(actual.clone()) };
        let view = self.view_of(actual)?;
        Ok(layout.shared_part(&view).map_or_else(|| actual.clone(), |part| Referent::Part(Rc::new(part))))
    }

    pub(super) fn shared_storages(&self, storages: Option<&FxHashSet<names::Storage>>) -> FxHashSet<u64> {
        // The readers of a variable that the new version lacks have changed, and their own runs test them.
        let is_removed = |storage: &names::Storage| matches!(storage, names::Storage::Module(variable) if self.world.environment.is_removed(variable));
        let globals = storages.into_iter().flatten().filter(|storage| storage.is_global() && !is_removed(storage));
        globals.map(|storage| self.world.changes.shared_storage(storage)).collect()
    }

    /// Adds the values that a callee can read through an argument, and returns the cells that it can reach.
    pub(super) fn observe_argument(
        &mut self,
        referent: &Referent<'p>,
        takes_sequence: bool,
        source: &Source,
        observation: &mut Observation,
    ) -> Result<Option<Rc<View>>> {
        let procedure = match referent {
            Referent::Procedure(callee) => Some(&**callee),
            Referent::Whole(slot) => self.memory.slots[*slot].procedure.as_deref(),
            Referent::Part(_) | Referent::Value(_) => None,
        };
        if let Some(callee) = procedure {
            observation.add(source, Data::Text(callee.name.as_bytes().into()), Trace::NONE);
            return Ok(None);
        }
        if let Referent::Whole(slot) = referent {
            let Slot { presence, allocation, .. } = self.memory.slots[*slot];
            if !presence.holds || !allocation.holds {
                return Ok(None);
            }
        }

        let mut view = self.view_of(referent)?;
        // In `call f(a(3))`, the callee may use the rest of the array.
        if takes_sequence && view.parent.is_some() {
            view = self.rest_of_array(&view);
        }
        // The callee sees positions, and not the caller's subscripts. A sequence has no shape either.
        let flat = (view.assumed_size.is_some() && view.is_contiguous()).then(|| {
            let bounds = [(Integer::constant(1), Integer::constant(view.length() as i64))];
            View { dimensions: View::contiguous(0, view.type_, &bounds).dimensions, ..View::clone(&view) }
        });
        let layout = Layout::by_position(None, view.dimensions.len());
        let source = Source { layout: Some(Rc::new(layout)), ..source.clone() };
        let start = observation.outputs.len();
        self.observe_view(flat.as_ref().unwrap_or(&view), &source, observation)?;
        if !matches!(view.type_, Type::Derived(_)) && !view.dimensions.is_empty() {
            for (output, index) in observation.outputs[start..].iter_mut().zip(0..) {
                output.element.key = mix(source.key, index);
            }
        }
        Ok(Some(view))
    }

    /// Adds the changed variables that a callee mentions. Unless `is_known`, returns all other changed ones.
    pub(super) fn observe_variables(
        &mut self,
        effects: Option<&EffectSummary>,
        is_known: bool,
        observation: &mut Observation,
    ) -> Result<Context> {
        let is_known = is_known && !effects.is_some_and(|effects| effects.may_read_others);
        let mentioned = self.shared_storages(effects.map(|effects| &effects.mentioned));
        let mut others = Observation::default();
        let is_mentioned = |storage: u64| mentioned.contains(&storage);
        for index in 0..self.world.roots.len() {
            let root = &self.world.roots[index];
            let Some(storage) = root.storage else { continue };
            // A variable that only one version has cannot be compared, unless the other has it under another name.
            let may_be_shared = root.source.unshared.is_none() || root.source.trail.is_some();
            let is_observed = is_mentioned(storage) || !is_known && may_be_shared;
            if !is_observed || !root.is_result {
                continue;
            }
            let slot = root.slot;
            let source = root.source.clone();
            if self.is_untouched(slot) {
                continue;
            }
            if is_mentioned(storage) {
                self.observe_slot(slot, &source, observation)?;
            } else {
                self.unwatched(|machine| machine.observe_slot(slot, &source, &mut others))?;
            }
        }

        // An earlier call may have changed a variable that this run has not created. Its hash stands for the values.
        for (&storage, &(salt, trace)) in self.world.salts.iter().filter(|&(&storage, _)| is_mentioned(storage)) {
            let source = Source::new("a module or COMMON variable", mix(storage, hash_text("salt")));
            observation.add(&source, Data::Token(salt.exact), trace);
        }

        let mut context = Context::new();
        for output in others.outputs.into_iter().filter(|output| output.element.unshared.is_none()) {
            if let Some(term) = digest_term(&output)
                && output.value.data.is_usable()
            {
                let (_, hash) = context.entry(output.element.name_hash).or_insert((output.element.variable, 0));
                *hash = hash.wrapping_add(term.exact);
            }
        }
        Ok(context)
    }

    /// Records a call, and returns the hashes for its results.
    pub(super) fn record_call(
        &mut self,
        (name, kind): (&str, CallKind),
        arguments: Vec<Output>,
        context: Context,
        side_effects: SideEffects,
    ) -> CallResults {
        self.watch_call(name, kind, side_effects);
        if kind != CallKind::Operation {
            self.invent_named_fact(Unknown::ChangeByCall, name);
        }
        if matches!(kind, CallKind::Known(_) | CallKind::Missing) && library_procedure(name).is_none() {
            self.invent_named_fact(Unknown::SizeAfterCall, name);
        }
        let Pairing { counterpart, salt, label } = self.world.calls.pair(name, &arguments, side_effects);

        let origins = arguments.iter().map(|output| output.value.trace).filter(|&trace| trace != Trace::NONE);
        let operands =
            origins.reduce(|first, second| self.traces.add(Step::Arguments, [first, second])).unwrap_or_default();
        let site = self.site();
        let context_trace = self.context();
        let step = Step::Call(site, self.world.execution.calls.len() as u32);
        self.memory.count(arguments.len() * size_of::<Output>());
        let trace = self.traces.add(step, [operands, context_trace]);
        self.world.execution.calls.push(Call {
            name: name.into(),
            kind,
            site,
            arguments,
            context,
            side_effects,
            counterpart,
            trace,
            salt,
            label,
        });
        CallResults { name: name.into(), salt: (salt, trace), label }
    }
}
