//! Sections: the elements that an access touches over all iterations of some of its loops.

use camfort_math::symbolic::{Atom, Condition, SymbolicVariable, Term, any_variable, variable_term};

use super::model::{AccessKind, AccessLoopId, AccessSubscript, DataAccess, SymbolicRange, UnitAccesses, ValueOrigin};

/// A rectangular array section that contains all elements of an access.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AccessSection {
    /// The range of each dimension.
    pub ranges: Vec<SymbolicRange>,
    /// Whether every element of the section is certainly accessed, provided that no loop is empty. In that case a
    /// missing bound is the bound of the array. For a write, an exact section lists elements that the loop nest must
    /// write.
    pub is_exact: bool,
}

impl UnitAccesses {
    /// Returns the elements that an access touches during one iteration of the enclosing `outer_loop`, or during the
    /// whole unit if `outer_loop` is `None`.
    pub fn section(&self, access: &DataAccess, outer_loop: Option<AccessLoopId>) -> AccessSection {
        let ranges = access.subscripts.iter().map(|subscript| self.hull(subscript, outer_loop)).collect();
        AccessSection { ranges, is_exact: self.fills_section(access, outer_loop) }
    }

    /// Returns a range that contains all values of a subscript during one iteration of `outer_loop`, or during the
    /// whole unit if `outer_loop` is `None`.
    pub fn hull(&self, subscript: &AccessSubscript, outer_loop: Option<AccessLoopId>) -> SymbolicRange {
        let (lower, upper) = subscript.bounds();
        SymbolicRange {
            lower: lower.and_then(|term| self.term_bound(term, outer_loop, false)),
            upper: upper.and_then(|term| self.term_bound(term, outer_loop, true)),
        }
    }

    /// Returns an upper or lower bound of a term by replacing counters with their bounds, inner counters first.
    fn term_bound(&self, term: &Term, outer_loop: Option<AccessLoopId>, is_upper: bool) -> Option<Term> {
        let mut term = term.clone();
        loop {
            let counters = self.counters_in(&term).filter(|&(variable, ..)| !self.is_fixed_in(variable, outer_loop));
            let Some((variable, id, coefficient)) = counters.max_by_key(|&(_, id, _)| id) else {
                return self.is_fixed_term(&term, outer_loop).then_some(term);
            };
            let (lower, upper) = self.loops[id].counter.as_ref()?.bounds()?;
            let bound = if (coefficient > 0) == is_upper { upper } else { lower };
            let rest = term.checked_add_multiple(&variable_term(variable), coefficient.checked_neg()?)?;
            term = rest.checked_add_multiple(bound, coefficient)?;
        }
    }

    /// Returns the loop counters in which a term is linear, each with its loop and coefficient.
    pub fn counters_in<'a>(&'a self, term: &'a Term) -> impl Iterator<Item = (SymbolicVariable, AccessLoopId, i64)> {
        term.terms().filter_map(|(atom, coefficient)| {
            let &Atom::SymbolicVariable(variable) = atom else { return None };
            let value = self.value_info(variable);
            if value.origin != ValueOrigin::Counter {
                return None;
            }
            Some((variable, value.scope?, coefficient))
        })
    }

    /// Tests whether a term has one value throughout an iteration of the loop `iteration`, or throughout the unit if
    /// `iteration` is `None`.
    pub fn is_fixed_term(&self, term: &Term, iteration: Option<AccessLoopId>) -> bool {
        !any_variable(term, &mut |variable| !self.is_fixed_in(variable, iteration))
    }

    /// Tests whether a loop has a counter whose bounds are [fixed](Self::is_fixed_term) in an iteration of another
    /// loop.
    pub fn has_fixed_bounds(&self, id: AccessLoopId, iteration: Option<AccessLoopId>) -> bool {
        let Some(counter) = &self.loops[id].counter else { return false };
        self.is_fixed_term(&counter.first, iteration) && self.is_fixed_term(&counter.limit, iteration)
    }

    /// Tests whether an access is unconditional, and is in a rectangular loop nest in which each counter indexes one
    /// dimension.
    fn fills_section(&self, access: &DataAccess, outer_loop: Option<AccessLoopId>) -> bool {
        let context = outer_loop.map_or(&Condition::True, |id| &self.loops[id].guard);
        let is_certain = !access.is_masked && !matches!(access.kind, AccessKind::MayRead | AccessKind::MayWrite);
        let is_rectangular =
            self.loop_and_ancestors(access.innermost_loop).take_while(|&id| Some(id) != outer_loop).all(|id| {
                let has_unit_step =
                    self.loops[id].counter.as_ref().is_some_and(|counter| matches!(counter.step, Some(1 | -1)));
                has_unit_step && self.has_fixed_bounds(id, outer_loop) && !self.loops[id].is_left_early
            });
        let mut indexing_loops = Vec::new();
        let mut is_dense = |subscript: &AccessSubscript| match subscript {
            AccessSubscript::Index(index) => {
                let mut counters =
                    self.counters_in(index).filter(|&(variable, ..)| !self.is_fixed_in(variable, outer_loop));
                let Some((variable, id, coefficient)) = counters.next() else {
                    return self.is_fixed_term(index, outer_loop);
                };
                let is_new = !indexing_loops.contains(&id);
                indexing_loops.push(id);
                let rest = index.clone().checked_add_multiple(&variable_term(variable), coefficient.saturating_neg());
                is_new
                    && matches!(coefficient, 1 | -1)
                    && rest.is_some_and(|rest| self.is_fixed_term(&rest, outer_loop))
            }
            AccessSubscript::Range(range) => {
                range.lower.iter().chain(&range.upper).all(|bound| self.is_fixed_term(bound, outer_loop))
            }
            AccessSubscript::Within(_) => false,
        };
        is_certain
            && is_rectangular
            && context.evidently_implies(&access.guard)
            && access.subscripts.iter().all(&mut is_dense)
    }

    /// Returns a range as Fortran text: `n+1`, `is:ie` or `:`.
    pub fn range_text(&self, range: &SymbolicRange) -> String {
        let text = |bound: &Option<Term>| bound.as_ref().map_or(String::new(), |term| self.term_text(term));
        if range.lower.is_some() && range.lower == range.upper {
            return text(&range.lower);
        }
        format!("{}:{}", text(&range.lower), text(&range.upper))
    }
}
