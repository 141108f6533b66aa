//! The names that an operator states, and the references of a formula that they denote.

use std::borrow::Cow;

use camfort_math::operator::OperatorSum;
use oxc_index::IndexSlice;

use super::structure::name_in;
use super::subscripts::element_symbol;
use super::{ElementId, Node, Sample, base_name};

/// The names that an operator states.
#[derive(Clone, Default, Debug, Hash)]
pub struct StatedNames<'f> {
    /// The factors, with their subscripts if they have any. An element of a grid is a number, and not among them.
    pub(super) factors: Vec<&'f str>,
    /// The factors that multiply some term, and those that divide some term.
    pub(super) by_direction: [Vec<&'f str>; 2],
    pub(super) grids: Vec<&'f str>,
}

impl<'f> From<&'f OperatorSum> for StatedNames<'f> {
    fn from(sum: &'f OperatorSum) -> Self {
        let grids = Vec::from_iter(sum.operators().filter_map(|operator| Some(&*operator.grid.as_ref()?.array)));
        let is_symbolic = |name: &&str| !grids.iter().any(|grid| grid.eq_ignore_ascii_case(&base_name(name)));
        let powers = || sum.terms.iter().flat_map(|term| term.names.powers()).filter(|(name, _)| is_symbolic(name));
        let with_sign = |sign| powers().filter(|(_, power)| power.signum() == sign).map(|(name, _)| name).collect();
        let factors = sum.names().into_iter().filter(is_symbolic).collect();
        StatedNames { factors, by_direction: [1, -1].map(with_sign), grids }
    }
}

impl<'f> StatedNames<'f> {
    /// Records that some term has a factor to a power. The power 0 adds nothing.
    pub(super) fn add_factor(&mut self, name: &'f str, power: i32) {
        if power == 0 {
            return;
        }
        for names in [&mut self.factors, &mut self.by_direction[usize::from(power < 0)]] {
            if !names.contains(&name) {
                names.push(name);
            }
        }
    }

    /// Returns whether an array is a factor, with or without subscripts, or a grid.
    pub(super) fn mentions(&self, array: &str) -> bool {
        self.is_grid(array) || self.factors.iter().any(|name| base_name(name).eq_ignore_ascii_case(array))
    }

    /// Returns whether a reference is an element of a grid.
    pub(super) fn is_grid(&self, reference: &str) -> bool {
        self.grids.iter().any(|grid| grid.eq_ignore_ascii_case(&base_name(reference)))
    }

    /// Returns whether a factor has subscripts, and is an element of the same array as a reference.
    pub(super) fn has_subscripts_of(&self, reference: &str) -> bool {
        self.factors
            .iter()
            .any(|name| name.ends_with(')') && base_name(name).eq_ignore_ascii_case(&base_name(reference)))
    }

    /// Returns the text of an element whose subscripts matter: the factor that states it, or else its own text.
    pub(super) fn element_text(
        &self,
        node: &'f Node,
        samples: &'f IndexSlice<ElementId, [Sample]>,
    ) -> Option<Cow<'f, str>> {
        let name = name_in(node, samples).filter(|name| self.has_subscripts_of(name))?;
        let sample = node.element().map(|element| &samples[element]);
        let denotes_node =
            |factor: &&&str| sample.map_or_else(|| factor.eq_ignore_ascii_case(name), |sample| sample.is_named(factor));
        if let Some(&factor) = self.factors.iter().find(denotes_node) {
            return Some(factor.into());
        }

        // Beside `dz(k+1)`, a factor `dz` stands for all other elements.
        let is_whole_stated = self.factors.iter().any(|factor| factor.eq_ignore_ascii_case(&base_name(name)));
        if is_whole_stated {
            return None;
        }
        Some(sample.map_or(name.into(), |sample| element_symbol(name, &sample.subscripts).into()))
    }
}

impl Sample {
    /// Returns whether a factor such as `dz(k+1)` denotes this element.
    pub(super) fn is_named(&self, factor: &str) -> bool {
        let forms = [&self.subscripts, &self.written_subscripts];
        forms.into_iter().any(|subscripts| element_symbol(&self.array, subscripts).eq_ignore_ascii_case(factor))
    }
}
