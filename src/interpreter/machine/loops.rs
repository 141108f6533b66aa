//! The iterations of DO loops, implied DO loops and concurrent headers.

use std::rc::Rc;

use camfort_semantics::names::SymbolId;
use camfort_syntax::forms::unparenthesised;
use camfort_syntax::*;

use super::flow::{Counter, Hidden, Indices, Iteration};
use super::memory::{Referent, Slot, SlotId};
use super::world::Event;
use super::{Machine, Result, World};
use crate::program::ExpressionId;
use crate::trace::Trace;
use crate::value::{Data, Integer, Type, Value};

/// The scope of the index of an implied DO (Fortran standard, 19.4).
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum IndexScope {
    /// In an array constructor or in DATA, the index hides the variable with its name.
    Loop,
    /// In input or output, the index is that variable: after `print *, (a(i), i = 1, n)`, `i` is `n + 1`.
    Unit,
}

impl<'p, W: World<'p>> Machine<'p, W> {
    pub(crate) fn observe_range(&mut self, lower: Integer, upper: Integer, is_loop: bool) {
        W::observe(self, Event::Range(lower, upper, is_loop));
    }

    /// Returns the number of values from `first` to `limit`, and the last of them. `is_stated` is false for `:` alone.
    pub(crate) fn iterations(
        &mut self,
        first: Integer,
        limit: Integer,
        step: Integer,
        is_stated: bool,
    ) -> Result<(Integer, Integer)> {
        if step.value == 0 {
            return self.fault("a step or stride is 0");
        }
        let (lower, upper) = if step.value > 0 { (first, limit) } else { (limit, first) };
        // On a small grid, `do k = 5, n-3, n-8` runs backwards, but `n` is still an upper bound.
        if step.value > 0 || !step.form.has_terms() {
            self.observe_range(lower, upper, true);
        }
        let extent = self.forms.difference(upper, lower).plus(1);
        // With fewer than two iterations, `do i = 2, n-1` cannot show a dependence between them.
        if is_stated && extent.value < 2 && extent.form.is_exact {
            W::observe(self, Event::ShortLoop(extent));
        }
        if step.value.unsigned_abs() == 1 {
            return Ok((self.forms.extent(lower, upper), limit));
        }

        // In `do i = 1, n, 8`, neither the count nor the last value is linear in `n`.
        W::observe(self, Event::Modulus(extent, Integer { value: step.value.saturating_abs(), ..step }));
        let count = (extent.value.max(0) as u64).div_ceil(step.value.unsigned_abs()) as i64;
        let value = first.value.saturating_add((count - 1).saturating_mul(step.value));
        let last = Integer { value, form: limit.form.approximate() };
        Ok((Integer { value: count, form: extent.form.approximate() }, last))
    }

    fn counter(
        &mut self,
        lower: &'p Expression,
        upper: &'p Expression,
        step: Option<&'p Expression>,
    ) -> Result<Counter> {
        let first = self.integer(lower)?;
        let limit = self.integer(upper)?;
        let stride = step.map_or(Ok(Integer::constant(1)), |step| self.integer(step))?;
        let (count, last) = self.iterations(first, limit, stride, true)?;

        let control = |expression: &Expression, iteration| (ExpressionId::from(unparenthesised(expression)), iteration);
        let step = if count.value > 1 { step.map(|step| control(step, count.value)) } else { None };
        // With `ng = 1`, `do k = 1-ng, 0` is like `do k = 0, 1-ng, -1`, so one iteration does not test the bounds.
        let is_degenerate = count.value == 1 && count.form.has_terms();
        let controls =
            if is_degenerate { [None; 3] } else { [Some(control(lower, 1)), Some(control(upper, count.value)), step] };
        Ok(Counter { first, last, step: stride.value, count: count.value, done: 0, controls })
    }

    /// Returns the origin of the iteration with a number from 1, given that of the loop.
    fn iteration_origin(&mut self, counter: &Counter, number: i64, mut origin: Trace) -> Trace {
        for &(control, _) in counter.controls.iter().flatten().filter(|(_, iteration)| *iteration == number) {
            let control = W::reached_bound(self, control);
            origin = self.join(origin, control);
        }
        origin
    }

    /// Records whether the loop of the present statement runs, given the selectors of its bounds.
    fn record_loop(&mut self, runs: bool) {
        let bounds = self.joined_selectors();
        self.record_decision(runs, bounds);
    }

    pub(crate) fn start_loop(&mut self, control: &'p DoControl) -> Result<Iteration<'p>> {
        Ok(match control {
            DoControl::Forever => Iteration::While(None),
            DoControl::While(condition) => Iteration::While(Some(condition)),
            DoControl::Counted { variable, lower, upper, step } => {
                let counter = self.counter(lower, upper, step.as_deref())?;
                self.record_loop(counter.count > 0);
                let variable = self.refer(&variable.parts)?;
                Iteration::Counted(self.view_of(&variable)?, counter)
            }
            DoControl::Concurrent(header) => {
                let (mut hidden, mut all_indices) = self.concurrent_indices(header, &[Vec::new()])?;
                // The order of a reduction changes its rounding, which says nothing about the refactoring.
                if header.locality.iter().all(|locality| locality.operation.is_none()) && W::reverses_loop(self) {
                    all_indices.reverse();
                }
                for (symbol, _) in self.private_variables(header) {
                    hidden.push((symbol, Some(self.slot_of(symbol)?)));
                }
                Iteration::Concurrent(header, all_indices.into_iter(), hidden)
            }
        })
    }

    /// Returns the LOCAL and LOCAL_INIT variables of a DO CONCURRENT, each with whether it is initialised.
    fn private_variables(&self, header: &ConcurrentHeader) -> Vec<(SymbolId, bool)> {
        let mut variables = Vec::new();
        for locality in &header.locality {
            if let keyword @ ("local" | "local_init") = self.file.text(locality.keyword.name) {
                let symbols =
                    locality.names.iter().filter_map(|name| self.file.names.symbol_at(self.statement, name.name));
                variables.extend(symbols.map(|symbol| (symbol, keyword == "local_init")));
            }
        }
        variables
    }

    /// Starts the next iteration of the loop of the present statement. Returns false if there is none.
    pub(crate) fn next_iteration(&mut self, iteration: &mut Iteration<'p>) -> Result<bool> {
        self.spend(1)?;
        match iteration {
            Iteration::Counted(variable, counter) => {
                let next = counter.next();
                if next.is_some() {
                    self.control = self.iteration_origin(counter, counter.done, self.control);
                }
                // After `do i = 1, n`, the variable is `n + 1`.
                let Integer { value, form } = next.unwrap_or_else(|| counter.end());
                let kind = if let Type::Integer(kind) = variable.type_ { kind } else { 8 };
                self.store_at(variable, 0, variable.address(0), Data::wrapped_integer(Some(value), form, kind).into())?;
                Ok(next.is_some())
            }
            Iteration::While(None) => Ok(true),
            Iteration::While(Some(condition)) => {
                let (holds, trace) = self.condition(condition)?;
                self.control = self.decide(holds, trace);
                Ok(holds)
            }
            Iteration::Concurrent(header, remaining, hidden) => {
                let Some(indices) = remaining.next() else { return Ok(false) };
                self.set_indices(&indices);
                // Each iteration gets new LOCAL variables, so no value passes from one to the next.
                for (symbol, is_initialised) in self.private_variables(header) {
                    let Some(&(_, Some(outer))) = hidden.iter().rfind(|(candidate, _)| *candidate == symbol) else {
                        continue;
                    };
                    let outer = self.view_of(&Referent::Whole(outer))?;
                    let view = self.new_view(outer.type_, &outer.bounds())?;
                    if is_initialised {
                        let value = self.load_all(&outer)?;
                        self.initialise_all(&view, &value)?;
                    }
                    self.bind(symbol, Slot::fixed(view))?;
                }
                Ok(true)
            }
        }
    }

    /// Gives a name a new meaning, and returns the previous one.
    pub(crate) fn bind(&mut self, symbol: SymbolId, slot: Slot<'p>) -> Result<(SymbolId, Option<SlotId>)> {
        let slot = self.add_slot(slot)?;
        Ok((symbol, self.rebind(symbol, Some(slot))))
    }

    pub(crate) fn restore(&mut self, hidden: Hidden) {
        for (symbol, previous) in hidden.into_iter().rev() {
            let indices = &mut self.frames[self.frame].indices;
            if indices.last() == Some(&symbol) {
                indices.pop();
            }
            self.rebind(symbol, previous);
        }
    }

    /// Creates an index that is local to its construct. Returns its address and kind.
    fn bind_index(&mut self, name: Name, scope: IndexScope, hidden: &mut Hidden) -> Result<(usize, u8)> {
        let Some(symbol) = self.file.names.symbol_at(self.statement, name) else {
            return self.not_modelled("this index");
        };
        let kind =
            self.file.names.symbol(symbol).type_.filter(|type_| type_.is_integer()).and_then(|type_| type_.bytes());
        let kind = if kind == Some(8) { 8 } else { 4 };
        let view = self.new_view(Type::Integer(kind), &[])?;
        hidden.push(self.bind(symbol, Slot::fixed(Rc::clone(&view)))?);
        if scope == IndexScope::Loop {
            self.frames[self.frame].indices.push(symbol);
        }
        Ok((view.address(0), kind))
    }

    pub(crate) fn set_indices(&mut self, indices: &Indices) {
        for (address, value) in indices {
            self.initialise(*address, value.clone());
        }
    }

    /// Binds the indices of a header, and returns their values for each of the `outer` values. The first index
    /// varies fastest.
    pub(crate) fn concurrent_indices(
        &mut self,
        header: &'p ConcurrentHeader,
        outer: &[Indices],
    ) -> Result<(Hidden, Vec<Indices>)> {
        let mut hidden = Hidden::new();
        let mut all_indices = Vec::new();
        let variables =
            header.controls.iter().map(|control| self.bind_index(control.variable.name, IndexScope::Loop, &mut hidden));
        let variables = variables.collect::<Result<Vec<_>>>()?;

        for outer_indices in outer {
            self.set_indices(outer_indices);
            let mut combinations = vec![outer_indices.clone()];
            for (control, &(address, kind)) in header.controls.iter().zip(&variables).rev() {
                let counter = self.counter(&control.lower, &control.upper, control.step.as_ref())?;
                self.spend((counter.count as usize).saturating_mul(4 * combinations.len()))?;
                let trace = self.statement_trace(Trace::NONE);
                let values = &Vec::from_iter(counter.zip(1..).map(|(index, number)| Value {
                    data: Data::Integer(index, kind),
                    trace: self.iteration_origin(&counter, number, trace),
                }));
                let extend = |indices: Indices| {
                    values.iter().map(move |value| [&indices[..], &[(address, value.clone())]].concat())
                };
                combinations = combinations.into_iter().flat_map(extend).collect();
            }

            // If a mask is evaluated, its outcomes are the decisions of this statement.
            if header.mask.is_none() || combinations.is_empty() {
                self.record_loop(!combinations.is_empty());
            }
            for mut indices in combinations {
                if let Some(mask) = &header.mask {
                    self.set_indices(&indices);
                    self.selectors.clear();
                    let (holds, trace) = self.condition(mask)?;
                    let decision = self.decide(holds, trace);
                    if !holds {
                        continue;
                    }
                    // The body has no branch for the mask, so the indices carry the dependence on it.
                    for (_, index) in &mut indices {
                        index.trace = self.join(index.trace, decision);
                    }
                }
                all_indices.push(indices);
            }
        }
        Ok((hidden, all_indices))
    }

    /// Visits the items of a list, with its implied DO loops unrolled.
    pub(crate) fn for_each_item(
        &mut self,
        items: &'p [Expression],
        scope: IndexScope,
        visit: &mut dyn FnMut(&mut Self, &'p Expression) -> Result<()>,
    ) -> Result<()> {
        for item in items {
            let ExpressionKind::ImpliedDo(implied) = &item.kind else {
                visit(self, item)?;
                continue;
            };
            let counter = self.counter(&implied.lower, &implied.upper, implied.step.as_ref())?;
            let mut hidden = Hidden::new();
            let (address, kind) = self.bind_index(implied.variable.name, scope, &mut hidden)?;
            for index in counter {
                self.spend(1)?;
                self.initialise(address, Data::Integer(index, kind).into());
                self.for_each_item(&implied.items, scope, visit)?;
            }
            self.restore(hidden);

            if scope == IndexScope::Unit
                && let Some(symbol) = self.file.names.symbol_at(self.statement, implied.variable.name)
            {
                let variable = Referent::Whole(self.slot_of(symbol)?);
                let view = self.view_of(&variable)?;
                self.store(&view, 0, Data::Integer(counter.end(), kind).into())?;
            }
        }
        Ok(())
    }
}
