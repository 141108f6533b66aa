//! Evaluates actual arguments, and calls procedures.

use std::rc::Rc;

use camfort_semantics::names::{ScopeId, SymbolKind};
use camfort_syntax::*;
use rustc_hash::FxHashMap;

use super::actual::Actual;
use super::callee::Callee;
use super::keywords::dummy_names;
use super::lowered::{Item, List, NodeKind};
use super::memory::{Referent, Slot, SlotId, Storage, UNKNOWN_LENGTH, View};
use super::{Arguments, Frame, Machine, Result, World};
use crate::execution::Fault;
use crate::program::{Entity, File, ProgramUnit};
use crate::trace::Trace;
use crate::value::{Operand, Type};

impl<'p, W: World<'p>> Machine<'p, W> {
    pub(crate) fn actuals(&mut self, list: Option<&List<'p>>) -> Result<Vec<Actual<'p>>> {
        let mut actuals = Vec::new();
        for (item, argument) in list.iter().flat_map(|list| list.items.iter().zip(&list.syntax.items)) {
            let node = match item {
                Item::Value(node, _) => node,
                Item::Range(_) => return self.not_modelled("a section of an array whose declaration is missing"),
                Item::NotModelled => return self.not_modelled("an alternate return"),
            };

            let designator = if let NodeKind::Reference(designator) = &node.kind { Some(designator) } else { None };
            let head = designator.and_then(|designator| designator.head.as_ref());
            // A named constant and an INTENT(IN) argument have cells too, but no callee may change them.
            let is_variable = head.map(|head| self.file.names.symbol(head.symbol)).is_some_and(|symbol| {
                matches!(symbol.kind, SymbolKind::Variable | SymbolKind::AssociateName { .. } | SymbolKind::Unknown)
                    && symbol.intent != Some(Intent::In)
            });

            let (referent, selector) = self.with_selector(|machine| machine.refer_node(node))?;
            let actual = Actual { selector, expression: Some(node.syntax), ..Actual::positional(referent) };
            let keyword = argument.keyword.map(|keyword| self.file.text(keyword.name));
            let name = designator.and_then(|designator| designator.parts.last()).map(|part| part.name);
            let is_undeclared = matches!(&actual.referent, Referent::Value(value) if value.type_() == Type::Unknown);
            let undeclared_part = match argument.reference() {
                Some(reference) if is_variable && is_undeclared => Some(&reference.parts[..]),
                _ => None,
            };
            let is_definable = actual.is_definable && is_variable;
            actuals.push(Actual { keyword, name, undeclared_part, is_definable, ..actual });
        }
        actuals.iter().for_each(|actual| self.note_selector(actual.selector));
        Ok(actuals)
    }

    /// Ends the dependence of the present statement on the selector of an argument, whose uses take that over.
    pub(crate) fn take_selector(&mut self, selector: Trace) -> Trace {
        self.selectors.remove(selector);
        selector
    }

    /// Returns the specific procedure that a name denotes in the present scope.
    pub(crate) fn callee(&mut self, entity: Entity<'p>) -> Result<Callee<'p>> {
        let symbol = entity.symbol();
        let declared = self.modelled_type(symbol.type_, UNKNOWN_LENGTH.into());
        let interface = symbol.kind.interface().map(|interface| (entity.file, &**interface));
        let mut callee = if symbol.is_dummy || matches!(symbol.kind, SymbolKind::ProcedurePointer) {
            let slot = self.slot_of(entity.id)?;
            self.target_procedure(slot)?
        } else {
            self.callee_in_scope(entity.file, self.scope(), entity.name())
        };
        callee.interface = callee.interface.or(interface);
        callee.result_type = declared.unwrap_or(callee.result_type);
        Ok(callee)
    }

    pub(crate) fn target_procedure(&mut self, slot: SlotId) -> Result<Callee<'p>> {
        let Slot { presence, allocation, procedure, .. } = self.memory.slots[slot].clone();
        self.require_status(presence, || "a procedure is called although it is not present".into())?;
        self.require_status(allocation, || "a procedure pointer is called although it is not associated".into())?;
        procedure.map_or_else(|| self.not_modelled("a call of something that is not a procedure"), |callee| Ok(*callee))
    }

    pub(crate) fn callee_in_scope(&mut self, file: &'p File, scope: ScopeId, name: &'p str) -> Callee<'p> {
        let program = self.program;
        let body =
            *self.procedures.entry((file.id, scope, name)).or_insert_with(|| program.procedure(file, scope, name));
        let host_unit = body.and_then(ProgramUnit::host_procedure).map(|host| host.id);
        let mut frames = std::iter::successors(Some(self.frame), |&frame| self.frames[frame].host);
        let host = host_unit.and_then(|_| frames.find(|&frame| self.frames[frame].unit == host_unit));
        Callee { body, host, ..Callee::unknown(body.map_or(name, ProgramUnit::name)) }
    }

    pub(crate) fn call_function(&mut self, entity: Entity<'p>, list: &List<'p>) -> Result<Referent<'p>> {
        if let SymbolKind::StatementFunction { statement } = entity.symbol().kind {
            return self.statement_function(entity, statement, list);
        }
        let result = self.call_by_name(entity, Some(list), true)?;
        result.map_or_else(|| self.not_modelled(format!("the result of '{}'", entity.name())), Ok)
    }

    /// Executes a CALL statement.
    pub(crate) fn call_subroutine(&mut self, procedure: &'p Reference) -> Result<()> {
        let designator = self.designator(&procedure.parts, false);
        let Some((last, object)) = designator.parts.split_last() else { return Ok(()) };
        if !object.is_empty() {
            let object = self.designate_parts(&designator, object)?.into();
            return self.call_member(&object, last.name, last.lists.first(), false).map(drop);
        }
        let Some(head) = &designator.head else { return self.not_modelled("this call") };
        self.call_by_name(Entity { file: self.file, id: head.symbol }, last.lists.first(), false).map(drop)
    }

    fn statement_function(
        &mut self,
        function: Entity<'p>,
        definition: StatementId,
        list: &List<'p>,
    ) -> Result<Referent<'p>> {
        let file = self.file;
        let StatementKind::Assignment { target, value } = &file.tree.statements[definition].kind else {
            return self.not_modelled("this statement function");
        };
        let actuals = self.actuals(Some(list))?;
        let values = actuals.into_iter().map(|actual| self.value_of(actual.referent)).collect::<Result<Vec<_>>>()?;
        self.nested(|machine| {
            // In `f(x) = c*x`, only `x` is local. All other names are those of the enclosing procedure.
            let host = Some(machine.frame);
            machine.enter(Frame { host, ..Frame::without_unit(file) });
            machine.statement = definition;
            for (dummy, operand) in target.arguments().zip(&values) {
                let dummy = dummy.reference().and_then(|dummy| file.entity_at(definition, dummy));
                let view = machine.temporary(operand)?;
                let slot = machine.add_slot(Slot::fixed(view))?;
                if let Some(dummy) = dummy {
                    machine.rebind(dummy.id, Some(slot));
                }
            }

            let declaration = function.declaration();
            let slot = machine.declared_slot(function.name(), &declaration, function.symbol().type_, Storage::Fixed)?;
            let mut result = machine.scalar(value)?;
            result.data = machine.convert(result.data, slot.declared_type)?;
            // `nested` discards the selectors, so the result must carry the dependence on subscripts.
            let selectors = machine.joined_selectors();
            result.trace = machine.join(result.trace, selectors);
            Ok(Referent::Value(Operand::Scalar(result)))
        })
    }

    /// Calls a specific procedure, and returns the result of a function.
    pub(crate) fn invoke(
        &mut self,
        callee: &Callee<'p>,
        actuals: Vec<Actual<'p>>,
        is_function: bool,
    ) -> Result<Option<Referent<'p>>> {
        let is_elemental = match callee.body.and_then(|body| body.file.tree.subprogram(body.id)) {
            Some(subprogram) => subprogram.prefixes.contains(&Prefix::Elemental),
            None => callee.interface.is_some_and(|(_, interface)| interface.is_elemental),
        };
        if is_elemental && (0..actuals.len()).any(|index| self.is_present_array(callee, &actuals, index)) {
            return self.invoke_elemental(callee, actuals, is_function);
        }
        let actuals = self.arguments_for_body(callee, actuals)?;
        self.refuse_complex_parts(callee, &actuals)?;
        self.invoke_once(callee, actuals, is_function)
    }

    /// Calls a procedure with arguments that have been checked, and whose keywords are those of its body.
    fn invoke_once(
        &mut self,
        callee: &Callee<'p>,
        actuals: Vec<Actual<'p>>,
        is_function: bool,
    ) -> Result<Option<Referent<'p>>> {
        match callee.body {
            Some(body) if W::executes(self, body) => self.inline(body, callee.host, actuals),
            _ => {
                let result = if is_function { Some(self.empty_result(callee)?) } else { None };
                W::call_outside(self, callee, &actuals, result)
            }
        }
    }

    pub(crate) fn is_present(&self, referent: &Referent<'p>) -> bool {
        !matches!(referent, Referent::Whole(slot) if !self.memory.slots[*slot].presence.holds)
    }

    /// Returns whether an argument is an unallocated variable or a disassociated pointer. An ordinary optional dummy
    /// argument is then absent (15.5.2.13).
    pub(super) fn is_unallocated(&self, referent: &Referent<'p>) -> bool {
        let Referent::Whole(slot) = referent else { return false };
        let slot = &self.memory.slots[*slot];
        slot.storage != Storage::Fixed && !slot.allocation.holds
    }

    /// Returns whether the argument with an index is an array that is present in a call.
    fn is_present_array(&self, callee: &Callee<'p>, actuals: &[Actual<'p>], index: usize) -> bool {
        let Actual { referent, keyword, .. } = &actuals[index];
        let is_optional = || {
            let Some((_, interface)) = callee.interface else { return false };
            let position = dummy_index(*keyword, index, dummy_names(interface));
            position.and_then(|position| interface.dummies.get(position)).is_some_and(|dummy| dummy.attributes.optional)
        };
        self.describe(referent).is_some_and(|(_, rank)| rank > 0)
            && self.is_present(referent)
            && !(self.is_unallocated(referent) && is_optional())
    }

    /// Returns a slot with the type and rank of a function's result.
    fn empty_result(&mut self, callee: &Callee<'p>) -> Result<Slot<'p>> {
        if let Some(result) = callee.body.and_then(ProgramUnit::result) {
            let declaration = result.declaration();
            let is_text = result.symbol().type_.is_some_and(|type_| type_.is_character());
            let evaluate = |machine: &mut Self| machine.entity_slot(result, &declaration);
            let statement = declaration.statement.unwrap_or(StatementId::new(0));
            // The length of a string may depend on the arguments.
            let slot = if is_text {
                Slot::empty(Type::Character(UNKNOWN_LENGTH), 0, Storage::Fixed)
            } else {
                self.at(result.file, statement, evaluate)?
            };
            let storage = if slot.storage == Storage::Pointer { Storage::Pointer } else { Storage::Fixed };
            return Ok(Slot::empty(slot.declared_type, slot.rank, storage));
        }
        let result = callee.interface.and_then(|(_, interface)| interface.result.as_ref());
        let rank = result.and_then(|result| result.shape.as_ref()).map_or(0, |shape| shape.rank.into());
        let is_pointer = result.is_some_and(|result| result.attributes.pointer);
        Ok(Slot::empty(callee.result_type, rank, Storage::new(false, is_pointer)))
    }

    /// Calls an elemental procedure once for each element of its array arguments.
    fn invoke_elemental(
        &mut self,
        callee: &Callee<'p>,
        actuals: Vec<Actual<'p>>,
        is_function: bool,
    ) -> Result<Option<Referent<'p>>> {
        self.refuse_complex_parts(callee, &self.arguments_for_body(callee, actuals.clone())?)?;
        let mut views = Vec::new();
        let mut shape = Vec::new();
        let mut length = 0;
        for (index, actual) in actuals.iter().enumerate() {
            let is_array = self.is_present_array(callee, &actuals, index);
            let view = if is_array { Some(self.view_of(&actual.referent)?) } else { None };
            if let Some(view) = &view {
                let argument_shape = self.shape(view);
                self.require_conformance(&shape, &argument_shape)?;
                shape = argument_shape;
                length = view.length();
            }
            views.push(view);
        }

        let mut results = Vec::new();
        for index in 0..length {
            let element = |(actual, view): (&Actual<'p>, &Option<Rc<View>>)| match view {
                Some(view) => Actual { referent: Referent::Part(Rc::new(view.element(index))), ..*actual },
                None => actual.clone(),
            };
            let elements = self.arguments_for_body(callee, actuals.iter().zip(&views).map(element).collect())?;
            if let Some(result) = self.invoke_once(callee, elements, is_function)? {
                results.push(self.value_of(result)?.element(0));
            }
        }

        if !is_function {
            return Ok(None);
        }
        // An empty result has no element that shows its type.
        let type_ = match results.first() {
            Some(first) => first.data.type_(),
            None => self.empty_result(callee)?.declared_type,
        };
        Ok(Some(Referent::Value(Operand::shaped(shape, results, type_))))
    }

    /// Executes the statements of a callee, and returns the result of a function.
    fn inline(
        &mut self,
        body: ProgramUnit<'p>,
        host: Option<usize>,
        actuals: Vec<Actual<'p>>,
    ) -> Result<Option<Referent<'p>>> {
        let signature = self.program.signature(body);
        let dummies = signature.dummies();
        let mut arguments = FxHashMap::default();
        for (position, actual) in actuals.into_iter().enumerate() {
            let names = dummies.iter().map(|dummy| dummy.map_or("*", Entity::name));
            let dummy = dummy_index(actual.keyword, position, names).and_then(|index| *dummies.get(index)?);
            let Some(dummy) = dummy else {
                let message = format!("the arguments do not match those of '{}'", body.name());
                return self.fault(Fault::about(body.name(), message));
            };
            // These dummy arguments get no association of their own that could hold a selector.
            let is_shared = dummy.symbol().is_allocatable
                || dummy.symbol().is_pointer
                || matches!(actual.referent, Referent::Procedure(_));
            let selector = if is_shared { Trace::NONE } else { self.take_selector(actual.selector) };
            let referent = if is_shared { actual.referent } else { self.present_target(actual.referent)? };
            arguments.insert(dummy.id, (referent, selector));
        }

        // Every value that the callee stores depends on this call, and on the conditions that led to it.
        let call = self.statement_trace(Trace::NONE);
        self.nested(|machine| {
            machine.callees.push(body.key());
            machine.control = call;
            machine.enter_procedure(body, host, Arguments::Actual(arguments))?;
            machine.run_statements(body)?;
            machine.refuse_finalised_locals(body.scope())?;
            let Some(result) = machine.program.result_of(body) else { return Ok(None) };
            let slot = machine.slot_of(result.id)?;
            match machine.memory.slots[slot].storage {
                // A pointer result keeps its association, which `p => f(x)` needs.
                Storage::Pointer => Ok(Some(Referent::Whole(slot))),
                Storage::Fixed | Storage::Allocatable => {
                    machine.value_of(Referent::Whole(slot)).map(|value| Some(Referent::Value(value)))
                }
            }
        })
    }

    /// Replaces a pointer by a copy. A dummy argument is associated on first use, when the callee may already have
    /// given the pointer another target.
    fn present_target(&mut self, referent: Referent<'p>) -> Result<Referent<'p>> {
        match referent {
            Referent::Whole(slot) if self.memory.slots[slot].storage == Storage::Pointer => {
                self.add_slot(self.memory.slots[slot].clone()).map(Referent::Whole)
            }
            _ => Ok(referent),
        }
    }

    /// Starts a procedure. `arguments` are those of its [signature](crate::program::Program::signature).
    pub(crate) fn enter_procedure(
        &mut self,
        body: ProgramUnit<'p>,
        host: Option<usize>,
        arguments: Arguments<'p>,
    ) -> Result<()> {
        let signature = self.program.signature(body);
        self.enter(Frame {
            unit: Some(signature.id),
            host,
            arguments,
            call: self.control,
            ..Frame::without_unit(signature.file)
        });
        self.statement = signature.file.tree.units[signature.id].first;
        let dummies = Vec::from_iter(signature.dummies().into_iter().flatten());

        // INTENT(OUT) deallocates or resets an argument even if the procedure never uses it.
        if matches!(self.frames[self.frame].arguments, Arguments::Actual(_)) {
            for dummy in dummies.iter().filter(|dummy| dummy.symbol().intent == Some(Intent::Out)) {
                self.slot_of(dummy.id)?;
            }
        }

        // The body `module procedure f` has other symbols than its interface, for the same variables.
        if signature.key() != body.key() {
            let mut frame = Frame { unit: Some(body.id), ..Frame::without_unit(body.file) };
            for declared in dummies.into_iter().chain(signature.result()) {
                if let Some(in_body) = body.declared(declared.name()) {
                    frame.slots.insert(in_body.id, self.slot_of(declared.id)?);
                }
            }
            self.enter(frame);
            self.statement = body.file.tree.units[body.id].first;
        }
        self.create_automatic_variables(body.scope());
        Ok(())
    }
}
