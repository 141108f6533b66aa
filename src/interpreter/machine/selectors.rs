//! The *selectors* of a statement: the origins of the subscripts and pointers that it has used.

use super::{Machine, Result, World};
use crate::trace::Trace;
use crate::value::Operand;

/// The selectors of the present statement or operand, on top of those of the evaluations around it.
#[derive(Default)]
pub(crate) struct Selectors {
    traces: Vec<Trace>,
    start: usize,
}

/// The place at which the selectors of an interrupted evaluation start.
pub(crate) struct Interrupted(usize);

impl Selectors {
    #[inline]
    pub(super) fn current(&self) -> &[Trace] {
        &self.traces[self.start..]
    }

    #[inline]
    pub(super) fn clear(&mut self) {
        self.traces.truncate(self.start);
    }

    pub(super) fn remove(&mut self, selector: Trace) {
        self.traces.extract_if(self.start.., |other| *other == selector).for_each(drop);
    }

    /// Starts an evaluation with selectors of its own.
    #[inline]
    pub(crate) fn interrupt(&mut self) -> Interrupted {
        Interrupted(std::mem::replace(&mut self.start, self.traces.len()))
    }

    /// Forgets the selectors since an interruption.
    #[inline]
    pub(crate) fn resume(&mut self, Interrupted(start): Interrupted) {
        self.clear();
        self.start = start;
    }
}

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Records that the present statement depends on a subscript or on a pointer's association.
    #[inline(always)]
    pub(crate) fn note_selector(&mut self, trace: Trace) {
        if trace != Trace::NONE && !self.selectors.current().iter().rev().take(8).any(|&known| known == trace) {
            self.selectors.traces.push(trace);
        }
    }

    /// Returns the origin of all selectors of the present statement.
    #[inline]
    pub(crate) fn joined_selectors(&mut self) -> Trace {
        self.selectors.current().iter().fold(Trace::NONE, |joined, &selector| self.traces.join(joined, selector))
    }

    /// Runs `action`, and returns the origin of its selectors, on which the present statement then does not depend.
    #[inline]
    pub(crate) fn with_selector<T>(&mut self, action: impl FnOnce(&mut Self) -> Result<T>) -> Result<(T, Trace)> {
        let outer = self.selectors.interrupt();
        let result = action(self).map(|result| (result, self.joined_selectors()));
        self.selectors.resume(outer);
        result
    }

    /// Lets the elements of an operand depend on a selector. The `k` in `max(a(k), 1.)` then has an effect only if
    /// `a(k)` has.
    #[inline(always)]
    pub(crate) fn select_elements(&mut self, operand: &mut Operand, selector: Trace) {
        match operand {
            _ if selector == Trace::NONE => {}
            Operand::Scalar(value) if !self.traces.is_constant(value.trace) => {
                value.trace = self.traces.select(value.trace, selector)
            }
            _ => self.add_selection(operand, selector),
        }
    }

    fn add_selection(&mut self, operand: &mut Operand, selector: Trace) {
        if operand.elements().iter().all(|value| self.traces.is_constant(value.trace)) {
            return self.note_selector(selector);
        }
        operand.elements_mut().iter_mut().for_each(|value| value.trace = self.traces.select(value.trace, selector));
    }

    /// Returns the origin of everything but the operands on which the present statement depends.
    pub(crate) fn context(&mut self) -> Trace {
        let joined = self.joined_selectors();
        // The joined node replaces the selectors, so that they are joined only once.
        self.selectors.clear();
        self.note_selector(joined);
        self.join(self.control, joined)
    }
}
