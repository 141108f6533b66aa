//! Gives shared variables the values and bounds that the program's set-up gives them, in place of invented ones.

use std::rc::Rc;
use std::sync::Arc;

use camfort_project::program::definitions::{
    AllocatingCall, AllocationSite, Answer, Definitions, Place, Relation, RelationKind, shared_variable,
};
use camfort_semantics::names::{BaseType, SymbolId, SymbolType};
use camfort_source::limits::Threshold;
use camfort_syntax::forms::as_name;
use camfort_syntax::*;

use super::source::Source;
use super::state::{Located, Shared};
use super::{Frame, Machine, Result};
use crate::execution::Element;
use crate::machine::memory::{Slot, View};
use crate::machine::variables::DeclaredBounds;
use crate::program::{Entity, Program};
use crate::value::{Data, Integer, Operand, Type, Value};

/// The greatest initial value of an integer that may be a switch. A greater one is rather a size, and makes runs long.
const MAX_SWITCH: Threshold<u64> = 16;

fn is_switch(variable: Entity<'_>) -> bool {
    let (symbol, declaration) = (variable.symbol(), variable.declaration());
    let value = || variable.file.context(declaration.statement?).integer_constant(declaration.values.first()?);
    let is_small =
        |type_: SymbolType| type_.is_integer() && value().is_some_and(|value| value.unsigned_abs() <= MAX_SWITCH);
    symbol.shape.is_none() && symbol.type_.is_some_and(|type_| type_.base == BaseType::Logical || is_small(type_))
}

impl<'p> Machine<'p> {
    pub(super) fn shared(&self, entity: Entity<'p>) -> Option<Shared> {
        let variable = shared_variable(&entity.file.tree, &entity.file.names, entity.id)?;
        let is_in_both_versions = self.world.environment.shares_variable(entity);
        Some(Shared { variable, object: None, is_in_both_versions })
    }

    /// Returns whether a variable always has the initial value in its declaration, and a run should use that.
    pub(super) fn keeps_initial_value(&mut self, entity: Entity<'p>) -> bool {
        let Some(shared) = self.shared(entity) else { return false };
        let home = self.program.home(entity);
        if home.is_bound_to_c() {
            return false;
        }
        if is_switch(home) && (shared.is_in_both_versions || self.world.environment.is_removed(&shared.variable)) {
            return self.is_never_set(&shared);
        }
        if shared.is_in_both_versions && !self.is_one_sided(&shared) {
            return false;
        }
        self.relation(&shared, &[]).is_some_and(|relation| relation.kind == RelationKind::Initial)
    }

    /// Returns whether nothing sets a variable in the versions that have it, and no user of a library can.
    fn is_never_set(&self, shared: &Shared) -> bool {
        let is_never_set = |program: &Program<'_>| {
            let relation = program.definitions.value(program.project, &shared.variable, &[], &self.world.entry.path());
            relation.is_ok_and(|relation| {
                relation.kind == RelationKind::Initial
                    && (relation.is_protected || program.is_called_by_main_program(self.world.entry))
            })
        };
        is_never_set(self.program)
            && (!shared.is_in_both_versions || is_never_set(self.world.environment.other_program()))
    }

    /// Returns whether some element of a variable may have a relation.
    pub(super) fn may_have_relation(&mut self, shared: &Shared) -> bool {
        let obstacle = self.program.definitions.common_obstacle(self.program.project, &shared.variable);
        self.answered(shared, obstacle.map_or(Ok(Arc::new(())), Err)).is_some()
    }

    fn is_one_sided(&self, shared: &Shared) -> bool {
        self.world.changes.one_sided_words.contains(shared.variable.name())
    }

    /// Returns the relation in an answer. Otherwise notes the obstacle, if the change may rely on a relation.
    fn answered<T>(&mut self, shared: &Shared, answer: Answer<T>) -> Option<Arc<T>> {
        if let Err(Some(obstacle)) = &answer
            && self.is_one_sided(shared)
        {
            self.world.execution.obstacles.insert(shared.variable.name().to_owned(), obstacle.to_string());
        }
        answer.ok()
    }

    /// Returns the relation that a run uses for an element.
    fn relation(&mut self, shared: &Shared, element: &[i64]) -> Option<Arc<Relation>> {
        // The statements before an excerpt may have changed `dx`, and not yet have called the set-up of `rdx`.
        if self.world.excerpt.is_some() {
            return None;
        }
        let reader = self.world.entry.path();
        let value = if self.is_one_sided(shared) { Definitions::value_for_new_reader } else { Definitions::value };
        let look_up =
            |program: &Program<'_>| value(&program.definitions, program.project, &shared.variable, element, &reader);
        let relation = self.answered(shared, look_up(self.program))?;
        if !shared.is_in_both_versions {
            return Some(relation);
        }

        // Invented values cover more cases than a constant, which a user of the program may edit or set.
        let is_constant_needed = || {
            self.is_one_sided(shared)
                && (relation.is_protected || self.program.is_called_by_main_program(self.world.entry))
        };
        let is_formula = relation.kind == RelationKind::Formula;
        // An invented value in one version would differ from a defined one in the other.
        let is_alike = |other: Arc<Relation>| (other.kind == RelationKind::Formula) == is_formula;
        let is_used =
            (is_formula || is_constant_needed()) && look_up(self.world.environment.other_program()).is_ok_and(is_alike);
        is_used.then_some(relation)
    }

    /// Returns the value that the set-up gives an element of a region, unless the tested procedure may be the set-up.
    pub(super) fn defined_value(&mut self, region: usize, element: &Element) -> Option<Value> {
        let shared = self.world.regions[region].shared.clone()?;
        let view = Rc::clone(&self.world.regions[region].view);
        let source = self.world.regions[region].source.clone();
        let relation =
            self.relation(&shared, &element.subscripts).filter(|relation| relation.kind != RelationKind::Initial)?;

        let locate_all = |steps: &Vec<(Place, usize)>| {
            steps.iter().map(|(place, loops)| Some((self.program.locate(place)?, *loops))).collect::<Option<Vec<_>>>()
        };
        let sequences = Vec::from_iter(relation.sequences.iter().filter_map(locate_all));
        // Inside the set-up, `rdx = 1/dx` may not have run yet. Nor can a definition use its own result.
        let is_running = |&((file, id), _): &(Located<'p>, usize)| {
            let unit = file.tree.unit_of[id].map(|unit| (file.id, unit));
            unit.is_some_and(|unit| unit == self.world.entry.key() || self.callees.contains(&unit))
        };
        if sequences.iter().flatten().any(is_running) || self.world.defining.contains(&source.name) {
            return None;
        }

        let assignments = sequences.first().map_or(&[][..], Vec::as_slice);
        let evaluate =
            |machine: &mut Self| machine.last_assigned_value(assignments, (region, &shared), element, view.type_);
        // A quotient of sizes, such as the points for each process, would make the grid vanish.
        let is_size = element.subscripts.is_empty() && relation.kind == RelationKind::Formula;
        self.as_definition(&source, evaluate)?.filter(|value| match &value.data {
            Data::Integer(integer, _) if is_size => integer.form.has_terms(),
            data => !matches!(data, Data::Undefined(_)),
        })
    }

    /// Returns the value of an element after some assignments, each with the number of loops around it. The last one
    /// that includes the element decides, as in `w = 1; w(1) = 0.5`.
    fn last_assigned_value(
        &mut self,
        assignments: &[(Located<'p>, usize)],
        variable: (usize, &Shared),
        element: &Element,
        type_: Type,
    ) -> Result<Option<Value>> {
        for &(statement, loops) in assignments.iter().rev() {
            let assigned = |machine: &mut Self| machine.assigned_value(variable, loops, &element.subscripts);
            if let Some(value) = self.in_set_up(statement, assigned)? {
                let Value { data, trace } = self.typed(value, type_)?;
                return Ok(Some(Value { data: self.convert(data, type_)?, trace }));
            }
        }
        Ok(None)
    }

    /// Returns the value that the present assignment gives an element of a region, unless it does not assign that
    /// element. It is in `loop_count` loops over the elements.
    fn assigned_value(
        &mut self,
        (region, shared): (usize, &Shared),
        loop_count: usize,
        element: &[i64],
    ) -> Result<Option<Value>> {
        let file = self.file;
        let id = self.statement;
        let view = Rc::clone(&self.world.regions[region].view);
        let StatementKind::Assignment { target, value } = file.tree.statements[id].kind.executed_statement() else {
            return self.not_modelled("a definition in another configuration");
        };
        self.bind_object(target, shared)?;
        let subscripts = target.subscripts();

        // The loops are not run. For `z(k) = k*dz`, `k` takes the element's subscript, if that is in the loop's range.
        let headers = file.tree.constructs_around(id).take(loop_count).map(|construct| construct.headers[0]);
        let mut ranges = Vec::new();
        for (counter, first, last, step) in headers.flat_map(|id| file.tree.statements[id].kind.loop_controls()) {
            let is_counter =
                |(subscript, _): &(&Argument, &i64)| subscript.expression().and_then(as_name) == Some(counter.name);
            let Some((_, &index)) = subscripts.iter().zip(element).find(is_counter) else { return Ok(None) };
            self.bind_value(file.names.symbol_at(id, counter.name), Data::integer(index).into())?;
            let is_descending = step.and_then(|step| file.names.integer_constant(&file.tree, id, step)) == Some(-1);
            ranges.push(if is_descending { (last, index, first) } else { (first, index, last) });
        }
        for (lower, index, upper) in ranges {
            if !(self.integer(lower)?.value..=self.integer(upper)?.value).contains(&index) {
                return Ok(None);
            }
        }

        let Some((position, shape)) = self.position_in_section(&view, subscripts, element)? else { return Ok(None) };
        // A call that changes the array gives it a new salt, and the cached values are then out of date.
        let key = (region, file.site(id), self.world.regions[region].source.salt.map(|(_, call)| call));
        let values = match self.world.defined_arrays.get(&key) {
            Some(values) => Rc::clone(values),
            None => Rc::new(self.evaluate(value)?),
        };
        if !values.shape().is_empty() && !values.shape().iter().map(|extent| extent.value).eq(shape) {
            return self.not_modelled("a definition with another shape");
        }
        let value = values.element(position);
        // Outside loops, the right side is the same for all elements.
        if loop_count == 0 {
            self.world.defined_arrays.insert(key, values);
        }
        Ok(Some(value))
    }

    /// Returns the position of an element in a section of an array, and the section's shape, if it is part of that.
    fn position_in_section(
        &mut self,
        array: &View,
        subscripts: &'p [Argument],
        element: &[i64],
    ) -> Result<Option<(usize, Vec<i64>)>> {
        let mut position = 0;
        let mut shape = Vec::new();
        for (dimension, (bounds, &index)) in array.dimensions.iter().zip(element).enumerate() {
            let [lower, upper] = match subscripts.get(dimension).map(|subscript| &subscript.value) {
                None => [None; 2],
                Some(ArgumentValue::Section(range)) if range.stride.is_none() => {
                    [&range.lower, &range.upper].map(Option::as_deref)
                }
                Some(ArgumentValue::Expression(subscript)) => {
                    let selected = self.integer(subscript)?.value;
                    if selected != index {
                        return Ok(None);
                    }
                    continue;
                }
                Some(_) => return self.not_modelled("a definition with a stride"),
            };
            let lower = lower.map_or(Ok(bounds.lower), |bound| self.integer(bound))?.value;
            let upper = upper.map_or(Ok(bounds.upper), |bound| self.integer(bound))?.value;
            if !(lower..=upper).contains(&index) {
                return Ok(None);
            }
            let stride = shape.iter().fold(1, |stride: i64, &extent| stride.saturating_mul(extent));
            position = stride.saturating_mul(index.saturating_sub(lower)).saturating_add(position);
            shape.push(upper.saturating_sub(lower).saturating_add(1));
        }
        Ok(Some((position as usize, shape)))
    }

    /// Fills in the bounds with which the program allocates an array, as far as they are known.
    pub(super) fn add_allocated_bounds(&mut self, shared: &Shared, source: &Source, bounds: &mut [DeclaredBounds]) {
        let answer = self.program.definitions.bounds(self.program.project, &shared.variable);
        let Some(allocation) =
            self.answered(shared, answer).filter(|allocation| allocation.known_bounds().len() == bounds.len())
        else {
            if self.program.definitions.is_from_one(self.program.project, &shared.variable) {
                bounds.iter_mut().for_each(|(lower, _)| *lower = Some(Integer::constant(1)));
            }
            return;
        };
        let Some((site, statement)) =
            allocation.sites.iter().find_map(|site| Some((site, self.program.locate(&site.place)?)))
        else {
            return;
        };

        for (dimension, (bounds, is_known)) in bounds.iter_mut().zip(allocation.known_bounds()).enumerate() {
            let [lower, upper] = [0, 1].map(|side| {
                let evaluate = |machine: &mut Self| machine.allocated_bound(shared, site, statement, (dimension, side));
                if is_known[side] { self.as_definition(source, evaluate).flatten() } else { None }
            });
            *bounds = (lower, upper);
            if let (Some(lower), Some(upper)) = *bounds {
                self.observe_range(lower, upper, false);
            }
        }
    }

    /// Evaluates the lower (0) or upper (1) bound of one dimension in an ALLOCATE statement.
    fn allocated_bound(
        &mut self,
        shared: &Shared,
        site: &AllocationSite,
        (file, id): Located<'p>,
        (dimension, side): (usize, usize),
    ) -> Result<Option<Integer>> {
        let StatementKind::Allocate { objects, .. } = file.tree.statements[id].kind.executed_statement() else {
            return Ok(None);
        };
        let Some(object) = objects.get(site.object) else { return Ok(None) };
        let item = object.subscripts().get(dimension);
        let Some(bound) = item.and_then(|item| item.allocation_bounds()[side]) else {
            // `allocate (a(n))` has the lower bound 1.
            return Ok((side == 0).then_some(Integer::constant(1)));
        };

        // After `call create(a, nx)`, the bound in `allocate (x(n))` needs the actual argument for `n`.
        let mut arguments = Vec::new();
        if let Some(AllocatingCall { place, array, dummies }) = &site.call {
            let Some(call) = self.program.locate(place) else { return Ok(None) };
            let StatementKind::Call { procedure, .. } = call.0.tree.statements[call.1].kind.executed_statement() else {
                return Ok(None);
            };
            let actual = |position: usize| procedure.arguments().nth(position);
            self.in_set_up(call, |machine| {
                if let Some(array) = actual(*array).and_then(Argument::reference) {
                    machine.bind_object(array, shared)?;
                }
                for (name, value) in dummies.iter().filter_map(|(name, at)| Some((name, actual(*at)?.expression()?))) {
                    let dummy = file.tree.names.get(name).and_then(|name| file.names.symbol_at(id, name));
                    arguments.push((dummy, machine.evaluate(value)?.element(0)));
                }
                Ok(())
            })?;
        }

        self.in_set_up((file, id), |machine| {
            machine.bind_object(object, shared)?;
            arguments.into_iter().try_for_each(|(dummy, value)| machine.bind_value(dummy, value))?;
            machine.integer(bound).map(Some)
        })
    }

    /// Runs `action` at a statement of a set-up routine that is not running. Invented bounds and statuses need not suit
    /// that statement, so it records no violations.
    pub(super) fn in_set_up<T>(
        &mut self,
        (file, id): Located<'p>,
        action: impl FnOnce(&mut Self) -> Result<T>,
    ) -> Result<T> {
        let known_violations = self.world.execution.violations.len();
        let result = self.nested(|machine| {
            machine.enter(Frame::without_unit(file));
            machine.statement = id;
            action(machine)
        });
        self.world.execution.violations.truncate(known_violations);
        result
    }

    /// Lets the `g` in a designator `g%dx` stand for the object of a component.
    pub(super) fn bind_object(&mut self, designator: &Reference, shared: &Shared) -> Result<()> {
        let ([object, _], Some((record, key))) = (&designator.parts[..], shared.object) else { return Ok(()) };
        let symbol =
            if object.lists.is_empty() { self.file.names.symbol_at(self.statement, object.name.name) } else { None };
        self.bind_value(symbol, Data::Record(record, key).into())
    }

    fn bind_value(&mut self, symbol: Option<SymbolId>, value: Value) -> Result<()> {
        let view = self.temporary(&Operand::Scalar(value))?;
        symbol.map_or(Ok(()), |symbol| self.bind(symbol, Slot::fixed(view)).map(drop))
    }
}
