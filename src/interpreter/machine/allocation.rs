//! ALLOCATE, DEALLOCATE, NULLIFY and pointer assignment.

use std::rc::Rc;

use camfort_syntax::*;

use super::memory::{Referent, SlotId, Status, Storage, UNKNOWN_LENGTH, View, association_address};
use super::records::Copying;
use super::{Machine, Result, Use, World};
use crate::trace::Trace;
use crate::value::{Data, Integer, Type};

type Options = [(Identifier, Expression)];

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Gives an allocatable variable or a pointer new cells, or none, as the present statement.
    pub(crate) fn associate(&mut self, id: SlotId, view: Option<Rc<View>>, origin: Trace) {
        let allocation = Status { trace: self.statement_trace(origin), ..Status::known(view.is_some()) };
        let slot = &mut self.memory.slots[id];
        slot.view = view;
        slot.procedure = None;
        slot.allocation = allocation;
        slot.is_reassociated = true;
        W::access(self, association_address(id), Use::Write);
    }

    /// Returns the variable of an object, and the list after it, which holds bounds.
    fn object(&mut self, object: &'p Reference) -> Result<(SlotId, Option<&'p ArgumentList>)> {
        match self.refer_up_to(&object.parts, true)? {
            Referent::Whole(slot) if self.memory.slots[slot].storage != Storage::Fixed => {
                Ok((slot, object.last_list()))
            }
            _ => self.not_modelled("the allocation or association of this object"),
        }
    }

    fn option(&self, options: &'p Options, keyword: &str) -> Option<&'p Expression> {
        options.iter().find(|(name, _)| self.file.text(name.name) == keyword).map(|(_, value)| value)
    }

    /// Sets STAT=, or else ends the run if there was an error.
    fn report_status(&mut self, options: &'p Options, error: Option<&str>) -> Result<()> {
        match (self.option(options, "stat"), error) {
            (None, None) => Ok(()),
            (None, Some(message)) => self.fault(message),
            (Some(_), Some(_)) if self.option(options, "errmsg").is_some() => self.not_modelled("ERRMSG="),
            (Some(status), error) => {
                let status = self.refer_expression(status)?;
                self.assign_referent(
                    status,
                    Referent::Value(Data::integer(error.is_some().into()).into()),
                    Copying::Value,
                )
            }
        }
    }

    fn bounds_in(&mut self, list: &'p ArgumentList) -> Result<Vec<(Integer, Option<Integer>)>> {
        let mut bounds = Vec::new();
        for item in &list.items {
            let (lower, upper) = self.evaluate_bounds(item.allocation_bounds())?;
            bounds.push((lower.unwrap_or(Integer::constant(1)), upper));
        }
        Ok(bounds)
    }

    pub(crate) fn allocate(
        &mut self,
        type_spec: Option<&'p TypeSpec>,
        objects: &'p [Reference],
        options: &'p Options,
    ) -> Result<()> {
        let stated_type = type_spec.map(|type_spec| self.type_of_spec(type_spec, None)).transpose()?;
        let source = self.option(options, "source");
        let model = source.or(self.option(options, "mold")).map(|expression| {
            let model = self.refer_expression(expression)?;
            let model = self.without_result_bounds(expression, model);
            self.view_of(&model)
        });
        let model = model.transpose()?;
        for object in objects {
            let (id, list) = self.object(object)?;
            let slot = self.memory.slots[id].clone();
            if slot.storage == Storage::Allocatable && slot.allocation.holds {
                if slot.allocation.input.is_none() {
                    return self.report_status(options, Some("a variable is allocated twice"));
                }
                // The input's status was not asked for, or else this statement would not have been reached.
                self.memory.slots[id].input = slot.input.map(|(region, _)| (region, false));
            }

            let bounds = match (list, &model) {
                (Some(list), _) => {
                    self.bounds_in(list)?.into_iter().map(|(lower, upper)| (lower, upper.unwrap_or(lower))).collect()
                }
                (None, Some(model)) => model.bounds(),
                (None, None) => Vec::new(),
            };
            // Only a polymorphic object or a deferred length takes its type from the statement.
            let type_ = match stated_type.or(model.as_ref().map(|model| model.type_)) {
                Some(requested) if slot.has_flexible_type() => requested,
                _ => slot.declared_type,
            };
            if type_ == Type::Character(UNKNOWN_LENGTH) || bounds.len() != slot.rank {
                return self.not_modelled("this form of ALLOCATE");
            }

            self.refuse_finalisation(type_)?;
            let view = self.new_view(type_, &bounds)?;
            // MOLD= supplies only the type and the bounds.
            if let Some(model) = &model
                && source.is_some()
            {
                let value = self.load_all(model)?;
                self.store_all(&view, &value, None, Copying::Value)?;
            }
            self.associate(id, Some(view), Trace::NONE);
        }
        self.report_status(options, None)
    }

    pub(crate) fn deallocate(&mut self, objects: &'p [Reference], options: &'p Options) -> Result<()> {
        for object in objects {
            let (id, _) = self.object(object)?;
            let allocation = self.memory.slots[id].allocation;
            let message = "a variable is deallocated although it is not allocated";
            if !allocation.holds && (allocation.input.is_none() || self.option(options, "stat").is_some()) {
                return self.report_status(options, Some(message));
            }
            self.require_status(allocation, || message.into())?;
            self.refuse_finalisation(self.memory.slots[id].declared_type)?;
            self.associate(id, None, Trace::NONE);
        }
        self.report_status(options, None)
    }

    pub(crate) fn nullify(&mut self, objects: &'p [Reference]) -> Result<()> {
        for object in objects {
            let (id, _) = self.object(object)?;
            self.associate(id, None, Trace::NONE);
        }
        Ok(())
    }

    pub(crate) fn assign_pointer(&mut self, pointer: &'p Reference, target: &'p Expression) -> Result<()> {
        let target = self.refer_variable(target)?;
        let (id, list) = self.object(pointer)?;
        self.point(id, target, list)
    }

    /// Associates a pointer with a target. `list` has the pointer's own bounds.
    pub(crate) fn point(&mut self, id: SlotId, target: Referent<'p>, list: Option<&'p ArgumentList>) -> Result<()> {
        let given = if let Referent::Whole(given) = target { Some(given) } else { None };
        if let Some(given) = given {
            self.observe_dereference(given);
        }
        let given = given.map(|given| self.memory.slots[given].clone());
        let procedure = if let Referent::Procedure(callee) = &target {
            Some(callee.clone())
        } else {
            given.as_ref().and_then(|given| given.procedure.clone())
        };
        // A pointer passes on its status, so that a later question about it is one about the input.
        let status = given.as_ref().filter(|given| given.storage == Storage::Pointer).map(|given| given.allocation);
        let view = match (&given, status) {
            _ if procedure.is_some() => None,
            (Some(given), Some(_)) => given.view.clone(),
            _ => Some(self.view_of(&target)?),
        };

        let mut view = view.map(|view| View { parent: None, ..View::clone(&view) });
        let slot = &self.memory.slots[id];
        // A pointer of `type(base)` sees only the parent part of an extended object.
        if let (Some(view), Type::Derived(_), false) = (&mut view, slot.declared_type, slot.is_polymorphic) {
            view.type_ = slot.declared_type;
        }
        if let (Some(view), Some(list)) = (&mut view, list) {
            self.remap(view, list)?;
        }
        // A value from a missing module has no shape.
        if view.as_ref().is_some_and(|view| view.dimensions.len() != self.memory.slots[id].rank) {
            return self.not_modelled("a pointer to an array whose declaration is missing");
        }

        self.associate(id, view.map(Rc::new), status.map_or(Trace::NONE, |status| status.trace));
        let slot = &mut self.memory.slots[id];
        slot.allocation.holds = status.map_or(slot.allocation.holds || procedure.is_some(), |status| status.holds);
        slot.allocation.input = status.and_then(|status| status.input);
        slot.procedure = procedure;
        Ok(())
    }

    /// Gives a view the lower bounds, or the whole shape, in the list after a pointer.
    fn remap(&mut self, view: &mut View, list: &'p ArgumentList) -> Result<()> {
        let bounds = self.bounds_in(list)?;
        let Some(explicit) = bounds.iter().map(|&(lower, upper)| Some((lower, upper?))).collect::<Option<Vec<_>>>()
        else {
            // `p(0:) => a` keeps the shape.
            for (dimension, (lower, _)) in view.dimensions.iter_mut().zip(bounds) {
                let shift = self.forms.difference(dimension.lower, lower);
                dimension.lower = lower;
                dimension.upper = self.forms.difference(dimension.upper, shift);
            }
            return Ok(());
        };

        // `p(1:n, 1:m) => a` takes the elements in array element order.
        let size = self.size(view);
        let length = view.length();
        self.spend(length)?;
        let sequence = View::listed((0..length).map(|index| view.address(index)).collect(), view.type_, &[]);
        *view = View { list: sequence.list, substring: view.substring, ..View::contiguous(0, view.type_, &explicit) };
        let needed = self.size(view);
        self.require_order(needed, size, || "a pointer has more elements than its target").map(drop)
    }
}
