//! Stands in for unchanged statements that cannot be executed, as `opaque` does for a callee: records the variables
//! that they mention, and invents those that they may change. Both versions then go on from the same state.

use std::ops::RangeInclusive;

use camfort_semantics::flow::{Jumps, may_jump};
use camfort_semantics::names::SymbolKind;
use camfort_source::Span;

use camfort_syntax::visit::{Access, walk_references, walk_subexpressions};
use camfort_syntax::*;

use super::call_results::CallResults;
use super::observe::Observation;
use super::source::Source;
use super::{Machine, Result};
use crate::execution::{CallKind, Halt, HaltKind, SideEffects};
use crate::hash::{hash_text, mix};
use crate::label::{Label, LabelPart};
use crate::machine::callee::Dummy;
use crate::machine::control::leaving_flow;
use crate::machine::flow::Flow;
use crate::machine::memory::{Referent, SlotId, Storage, View};
use crate::machine::references::whole_parts;
use crate::program::{Entity, ProgramUnit};
use crate::trace::Trace;
use crate::value::{Data, Type, Value};

/// The cost of standing in for one reference, in steps. It keeps an endless loop around skipped code from taking
/// several times as long as any other run of the same length.
const STEPS_PER_REFERENCE: usize = 10;

/// A variable or component that skipped code mentions.
struct Mention<'p> {
    statement: StatementId,
    /// The parts of the designator up to its first subscripts.
    parts: &'p [Part],
    name: Label,
    is_assigned: bool,
    /// Whether the variable is an actual argument or a selector, and so may change.
    is_passed: bool,
    /// Whether the variable is, or is part of, an argument with INTENT(IN). That does not protect a pointer's target.
    has_intent_in: bool,
}

impl<'p> Machine<'p> {
    /// Returns whether skipping some statements of the running unit is the remedy for a halt in them.
    pub(super) fn is_skippable(&self, halt: &Halt, statements: RangeInclusive<StatementId>) -> bool {
        matches!(halt.kind, HaltKind::NotModelled(_))
            && halt.callees.len() == self.callees.len()
            && self.world.defining.is_empty()
            && self.file.unit_of(self.statement).is_some_and(|unit| self.world.environment.may_skip(unit, statements))
    }

    /// Skips the present statement with its construct. Returns `None` if their effects cannot be invented.
    pub(super) fn skip_statement(&mut self) -> Result<Option<Flow>> {
        let Some(unit) = self.file.unit_of(self.statement) else { return Ok(None) };
        let file = self.file;
        let extent = file.extent(self.statement);
        let statements = Vec::from_iter(unit.statements().iter().copied().filter(|id| extent.contains(id)));
        let mut references = Vec::new();
        for &id in &statements {
            walk_references(&file.tree.names, &file.tree.statements[id].kind, &mut |reference, access| {
                references.push((id, reference, access))
            });
        }
        if statements.iter().any(|&id| !self.is_understood(id)) {
            return Ok(None);
        }
        let has_directives = file.parallel_code().before(*extent.start() + 1..*extent.end() + 1).next().is_some();
        let call = self.as_unseen_code(has_directives, |machine| machine.stand_in(unit, &statements, &references))?;
        let Some(call) = call else { return Ok(None) };

        // Each way out, such as `if (done) return`, gets an invented condition.
        for (number, exit) in (1..).zip(exits(unit, &statements)) {
            let Value { data, trace } = self.invent_outcome(&call, number)?;
            let is_taken = matches!(data, Data::Logical(true));
            self.control = self.decide(is_taken, trace);
            if is_taken {
                return Ok(Some(exit));
            }
        }
        Ok(Some(Flow::After(*extent.end())))
    }

    /// Skips a condition of the present statement, and returns its invented outcome.
    pub(super) fn skip_condition(&mut self, condition: &'p Expression) -> Result<Option<Value>> {
        let Some(unit) = self.file.unit_of(self.statement) else { return Ok(None) };
        let id = self.statement;
        let mut references = Vec::new();
        walk_subexpressions(condition, &mut |operand| {
            if let ExpressionKind::Reference(reference) = &operand.kind {
                references.push((id, reference, Access::Read));
            }
        });
        let call = self.as_unseen_code(false, |machine| machine.stand_in(unit, &[id], &references))?;
        call.map(|call| self.invent_outcome(&call, 0)).transpose()
    }

    /// Returns whether the variables that a statement names are all that it can reach, apart from those of callees.
    fn is_understood(&self, id: StatementId) -> bool {
        use StatementKind as Kind;
        let tree = &*self.file.tree;
        let names = &self.file.names;
        match tree.statements[id].kind.executed_statement() {
            // A new alias of a modelled variable would go unnoticed.
            Kind::PointerAssignment { value: Expression { kind: ExpressionKind::Reference(target), .. }, .. } => {
                names.unknown_reason(tree, id, target).is_some()
            }
            Kind::Unparsed(_) | Kind::MacroStatement(_) | Kind::AssignedGoTo(..) | Kind::PointerAssignment { .. } => {
                false
            }
            _ => true,
        }
    }

    fn invent_outcome(&mut self, call: &CallResults, number: u64) -> Result<Value> {
        let source = call.result(&Source::new("", mix(hash_text("outcome"), number)));
        let source = Source { name: "a skipped condition".into(), ..source };
        self.invent_value(&source, source.scalar(), Type::Logical)
    }

    /// Records skipped statements as a call, and invents their effects. Returns `None` if they have an effect on a
    /// modelled variable that cannot be invented.
    fn stand_in(
        &mut self,
        unit: ProgramUnit<'p>,
        statements: &[StatementId],
        references: &[(StatementId, &'p Reference, Access)],
    ) -> Result<Option<CallResults>> {
        let tree = &*self.file.tree;
        let first = self.statement;
        let mut observation = Observation::default();
        let mut targets = Vec::new();
        let mut has_hidden_state = false;
        let has_cray_pointer = |&id: &StatementId| matches!(tree.statements[id].kind, StatementKind::CrayPointer(_));
        let Some(mentions) = self.mentions(references) else { return Ok(None) };
        // After `pointer (p, x)`, the name `x` may stand for any variable.
        if unit.statements().iter().any(has_cray_pointer) {
            return Ok(None);
        }

        self.spend(STEPS_PER_REFERENCE * references.len())?;
        for (number, mention) in (1..).zip(mentions) {
            self.statement = mention.statement;
            let referent = self.modelled_part(mention.parts);
            self.statement = first;
            let is_modelled =
                referent.as_ref().is_some_and(|referent| !matches!(self.describe(referent), Some((Type::Unknown, _))));
            has_hidden_state |= !is_modelled;
            let Some(referent) = referent else { continue };

            let is_pointer =
                matches!(referent, Referent::Whole(slot) if self.memory.slots[slot].storage == Storage::Pointer);
            let is_changed = mention.is_assigned || mention.is_passed && (is_pointer || !mention.has_intent_in);
            // The other version has the same variables in the same order, but may name them differently.
            let source = Source::new(mention.name.clone(), mix(hash_text("mention"), number));
            if !is_changed && let Referent::Whole(slot) = referent {
                let is_observed = self.observe_input_array(slot, &source, &mut observation)?;
                if is_observed {
                    continue;
                }
            }
            // An assignment may not happen, so the old value of its target counts too.
            let view = self.observe_argument(&referent, false, &source, &mut observation)?;
            if let Some(view) = &view {
                observe_bounds(view, &source, &mut observation);
            }
            if is_changed {
                targets.push((referent, view, source, mention.is_assigned));
            }
        }

        // Both versions name the call after the position of the statement in the old version.
        let old = self.world.environment.old_site(self.site());
        let code = mix(old.file.index() as u64, old.statement.index() as u64);
        let effects = self.program.statement_effects(unit.file, statements);
        let is_known = !effects.is_incomplete && !has_hidden_state;
        let context = self.observe_variables(Some(&effects), is_known, &mut observation)?;
        // The variables that are not modelled have changed with each earlier statement that was skipped for them.
        let history = if has_hidden_state { self.world.calls.next_count(hash_text("hidden state")) } else { 0 };
        observation.add(&Source::new("the skipped code", 0), Data::Token(mix(code, history)), self.control);
        let side_effects = if is_known && !effects.is_impure { SideEffects::Known } else { SideEffects::Ordered };
        let name = format!("{code:016x}");
        let call = self.record_call((&name, CallKind::Skipped), observation.outputs, context, side_effects);

        self.change_variables(Some(&effects), is_known, &call)?;
        for (referent, view, source, is_assigned) in targets {
            // As INTENT(OUT), the target of a skipped `n = f(x)` gets a new value, although calls usually keep
            // integers.
            let intent = is_assigned.then_some(Intent::Out);
            let dummy =
                Dummy { name: "", intent, is_array: false, is_used: true, may_change: true, may_be_allocated: true };
            let result = Source { name: source.name.clone(), ..call.result(&source) };
            self.change_argument(&referent, view, &result, Some(dummy))?;
            self.world.execution.skipped_results.insert(source.name);
        }
        Ok(Some(call))
    }

    /// Adds an array that is an input by its name and its changed elements, because a table may be large. Returns false
    /// for any other variable.
    fn observe_input_array(&mut self, id: SlotId, source: &Source, observation: &mut Observation) -> Result<bool> {
        let slot = &self.memory.slots[id];
        if slot.rank == 0 {
            return Ok(false);
        }
        let Some(region) = slot.current_input() else { return Ok(false) };
        let input = &self.world.regions[region].source;
        let (salt, trace) = input.salt.unwrap_or_default();
        observation.add(source, Data::Token(mix(input.key, salt.exact)), trace);
        if !self.is_untouched(id) {
            self.observe_slot(id, source, observation)?;
        }
        Ok(true)
    }

    /// Returns the spans of the arguments in a reference, if it calls a function that may change any of them.
    fn changed_arguments(&self, id: StatementId, call: &Reference) -> Vec<Span> {
        let file = self.file;
        let Some(callee) = file.entity_at(id, call) else { return Vec::new() };
        let is_function = matches!(
            callee.symbol().kind,
            SymbolKind::Function { .. } | SymbolKind::ExternalProcedure | SymbolKind::Generic { .. }
        );
        if !is_function || !self.program.may_change_arguments(callee, file.names.scope_of(id)) {
            return Vec::new();
        }
        call.arguments().filter_map(|argument| Some(argument.reference()?.span())).collect()
    }

    /// Returns the variables in some references. Returns `None` if one that is modelled loses its storage.
    fn mentions(&self, references: &[(StatementId, &'p Reference, Access)]) -> Option<Vec<Mention<'p>>> {
        let file = self.file;
        let mut mentions = Vec::<Mention<'p>>::new();
        let changed_arguments =
            Vec::from_iter(references.iter().flat_map(|&(id, call, _)| self.changed_arguments(id, call)));
        for &(statement, reference, access) in references {
            let Some(symbol) = file.entity_at(statement, reference).map(Entity::symbol) else { continue };
            match (&symbol.kind, access) {
                // These use variables that the statement does not name.
                (SymbolKind::Namelist | SymbolKind::StatementFunction { .. }, _) => return None,
                (_, Access::Deallocated | Access::Nullified)
                    if file.names.unknown_reason(&file.tree, statement, reference).is_none() =>
                {
                    return None;
                }
                (_, Access::Called) if reference.parts.len() == 1 => continue,
                (SymbolKind::Variable | SymbolKind::AssociateName { .. } | SymbolKind::Unknown, _) => {}
                _ => continue,
            }

            let parts = whole_parts(&reference.parts);
            let components = parts[1..].iter().map(|part| LabelPart::Component(file.text(part.name.name).into()));
            let name = components.fold(Label::from(file.text(parts[0].name.name)), |name, part| name.followed_by(part));
            // `write (line, *) x` assigns to its internal file.
            let is_assigned = access.requires_variable()
                || access == Access::OutputUnit && symbol.type_.is_some_and(|type_| type_.is_character());
            let is_passed = matches!(access, Access::Argument | Access::Selector | Access::Called)
                || changed_arguments.contains(&reference.span());
            match mentions.iter_mut().find(|known| known.name == name) {
                Some(known) => {
                    known.is_assigned |= is_assigned;
                    known.is_passed |= is_passed;
                }
                None => {
                    let has_intent_in = symbol.intent == Some(Intent::In);
                    mentions.push(Mention { statement, parts, name, is_assigned, is_passed, has_intent_in });
                }
            }
        }
        Some(mentions)
    }
}

/// Adds the bounds of an array, which decide the element that a skipped `a(i)` selects.
fn observe_bounds(view: &View, source: &Source, observation: &mut Observation) {
    for (position, dimension) in view.dimensions.iter().enumerate() {
        for (name, bound) in [("lbound", dimension.lower), ("ubound", dimension.upper)] {
            observation.add(&source.property(name, Some(position)), Data::integer(bound.value), Trace::NONE);
        }
    }
}

/// Returns the places outside some consecutive statements of a unit to which they may jump.
fn exits(unit: ProgramUnit<'_>, statements: &[StatementId]) -> Vec<Flow> {
    let tree = &*unit.file.tree;
    let mut exits = Vec::new();
    let jumps = std::cell::LazyCell::new(|| Jumps::new(tree, unit.statements()));
    for &id in statements {
        let mut flows = Vec::new();
        if may_jump(tree, id) {
            flows.extend(jumps.targets(id).map(Flow::Jump));
        }
        flows.extend(leaving_flow(unit.file, id));
        if let StatementKind::Return(_) = tree.statements[id].kind.executed_statement() {
            flows.push(Flow::Return);
        }

        for flow in flows {
            let stays = matches!(flow, Flow::Jump(target) | Flow::Leave(target, _) if statements.contains(&target));
            if !stays && !exits.contains(&flow) {
                exits.push(flow);
            }
        }
    }
    exits
}
