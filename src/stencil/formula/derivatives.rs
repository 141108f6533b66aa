//! Differentiates a formula with respect to the elements of one array, in reverse mode and in one reading.
//!
//! The derivatives are evaluated on smooth fields: an element at the offset `o` is `F*(1 + o·ε)`, with one symbol `F`
//! for its field and one infinitesimal slope `ε` for each dimension. The finite terms are the weights with frozen
//! coefficients. Where a sum has none, as `x(i+1) - x(i)` has not, its slopes become ordinary symbols, so the field is
//! taken as linear.

use std::collections::BTreeMap;

use camfort_math::Budget;
use camfort_math::operator::{
    CheckedArithmetic, LiteralEffect, Monomial, Polynomial, Rational, Rounding, Variable, Weights, as_float,
};
use oxc_index::IndexVec;
use rustc_hash::FxHashMap;

use super::fingerprint::opaque_value;
use super::names::NamedElement;
use super::precision::{Precision, literal_value};
use super::structure::magnitude_in;
use super::weights::{ArrayWeights, GridRead};
use super::{ElementId, Function, Node, NodeId, Obstacle, Operation, Reading, Symbol};

/// The meaning of a variable in a derivative.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Factor<'f> {
    /// A symbol with its identity.
    Symbol(&'f Symbol, u64),
    /// A dummy argument of a set-up routine, with its identity.
    Argument(&'f Symbol, u64),
    /// One element of an array that the operator states with subscripts.
    Element(NamedElement<'f>),
    /// A literal that is not a simple fraction.
    Literal(&'f Symbol),
    /// A literal that may be rounded, with its symbol unless it is a simple fraction, and the bits of its value.
    Rounded(Option<&'f Symbol>, u64),
    /// A field, with the name of its array if it has one.
    Field(usize, Option<&'f str>),
    /// The relative slope of a field in one dimension.
    Slope(usize, usize),
    /// An opaque operation with its function, identified by its fingerprint on uniform fields.
    Opaque(&'f Function, u64),
    /// The magnitude of a variable with this name, and its fingerprint.
    Magnitude(&'f str, u64),
    /// A scalar that stays whole, with its definition.
    Named(&'f Symbol, NodeId),
    /// A sum that stays whole, identified by its bit in a reading, or else by its node.
    WholeSum(Reading, Option<NodeId>),
    /// A sum in a denominator whose terms are replaced.
    Sum(Polynomial),
}

/// The values that a comparison with an operator gives to some symbols.
#[derive(Default, Debug)]
pub(super) struct Setting {
    /// The elements of the arrays that describe a grid.
    pub elements: FxHashMap<ElementId, Rational>,
    /// Whether each literal is a rounded number, even if it is not a simple fraction, unless it multiplies all weights.
    pub uses_all_literals: bool,
}

/// The derivatives of a formula with respect to the elements of one array. An element that is only part of a
/// coefficient has none.
pub(super) struct Derivatives<'f> {
    /// The terms of each derivative. Several may have the same monomial.
    pub by_element: FxHashMap<ElementId, Vec<(Monomial, Rational)>>,
    /// The meaning of each variable.
    pub factors: Vec<Factor<'f>>,
    /// For the terms with one element and monomial, the bits of each rounded literal, and the change that a unit in its
    /// last digit causes.
    changes: FxHashMap<(ElementId, Monomial), Vec<(u64, f64)>>,
}

/// Evaluates the nodes of a formula on demand.
struct Evaluation<'a, 'f> {
    array: &'a ArrayWeights<'f>,
    reading: Reading,
    setting: &'a Setting,
    /// The precision of the literals, if they count as rounded.
    precision: Option<Precision>,
    values: IndexVec<NodeId, Option<Polynomial>>,
    variables: FxHashMap<Factor<'f>, Variable>,
    result: Derivatives<'f>,
    budget: &'a mut Budget,
}

impl<'f> Derivatives<'f> {
    /// Differentiates the formula of an array in one reading.
    ///
    /// # Errors
    ///
    /// If an element is inside an opaque operation or a sum in a denominator that multiplies no difference of the
    /// array, if the result is too large, or if the budget is exhausted.
    pub(super) fn new(
        array: &ArrayWeights<'f>,
        reading: Reading,
        setting: &Setting,
        budget: &mut Budget,
    ) -> Result<Self, Obstacle> {
        let count = array.formula.nodes.len();
        budget.spend(count).map_err(|_| Obstacle::TooLarge)?;
        let result =
            Derivatives { by_element: FxHashMap::default(), factors: Vec::new(), changes: FxHashMap::default() };
        let no_values = || IndexVec::from_iter(std::iter::repeat_with(|| None).take(count));
        let (values, variables) = (no_values(), FxHashMap::default());
        let precision = setting.uses_all_literals.then(|| Precision::new(array.formula));
        let mut evaluation = Evaluation { array, reading, setting, precision, values, variables, result, budget };

        // Each node comes after its operands, so its derivative is complete when the backward pass reaches it.
        let mut derivatives = no_values();
        if let Some(result) = derivatives.last_mut() {
            *result = Some(Polynomial::constant(Rational::ONE));
        }
        for (id, node) in array.formula.nodes.iter_enumerated().rev() {
            let Some(outer) = derivatives[id].take() else { continue };
            if !array.structure.roles[id].varies {
                continue;
            }
            let outer = outer.scaled(node.coefficient).ok_or(Obstacle::TooLarge)?;
            evaluation.propagate(id, outer, &mut |operand, derivative| {
                derivatives[operand] = Some(match derivatives[operand].take() {
                    Some(total) => total.plus(&derivative).ok_or(Obstacle::TooLarge)?,
                    None => derivative,
                });
                Ok(())
            })?;
        }

        let mut result = evaluation.result;
        if let Some(precision) = precision {
            result.insert_literals(precision).ok_or(Obstacle::TooLarge)?;
        }
        Ok(result)
    }

    /// Returns the value of a variable that is a rounded literal. A literal that is not a simple fraction stays a
    /// symbol if it multiplies all weights, as in `9.80665*(h(i+1) - h(i))`.
    fn literal_to_insert(&self, variable: Variable) -> Option<f64> {
        let Factor::Rounded(symbol, bits) = self.factors[variable as usize] else { return None };
        if symbol.is_some() && self.has_one_power(variable) { None } else { Some(f64::from_bits(bits)) }
    }

    /// Returns whether a variable has the same power in all terms.
    fn has_one_power(&self, variable: Variable) -> bool {
        let mut powers = self.by_element.values().flatten().map(|(monomial, _)| monomial.exponent(variable));
        powers.next().is_some_and(|first| powers.all(|power| power == first))
    }

    /// Replaces the rounded literals by their values, and records their effects. Returns `None` if a number gets too
    /// large.
    fn insert_literals(&mut self, precision: Precision) -> Option<()> {
        let variables = 0..self.factors.len() as Variable;
        let literals = Vec::from_iter(variables.map(|variable| self.literal_to_insert(variable)));
        for (&element, terms) in &mut self.by_element {
            for (monomial, weight) in terms {
                let literal_power = |variable| Some((literals[variable as usize]?, monomial.exponent(variable)));
                let powers = Vec::from_iter(monomial.variables().filter_map(literal_power));
                for &(literal, exponent) in &powers {
                    *weight = weight.times(literal_value(literal)?.power(exponent)?)?;
                }

                let infinitesimal = monomial.infinitesimal;
                *monomial = monomial.without(|variable, _| literals[variable as usize].is_some());
                monomial.infinitesimal = infinitesimal;

                for (literal, exponent) in powers {
                    let change = as_float(*weight) * f64::from(exponent) * precision.uncertainty(literal)? / literal;
                    self.changes.entry((element, monomial.clone())).or_default().push((literal.to_bits(), change));
                }
            }
        }
        Some(())
    }

    /// Returns the rounding of the weights that some reads have with one symbolic factor.
    pub(super) fn rounding<'r>(
        &self,
        weights: &Weights,
        monomial: &Monomial,
        reads: impl Iterator<Item = &'r GridRead>,
    ) -> Rounding {
        if self.changes.is_empty() {
            return Rounding::default();
        }

        let mut effects: BTreeMap<u64, LiteralEffect> = BTreeMap::new();
        for read in reads {
            for &(literal, change) in self.changes.get(&(read.element, monomial.clone())).into_iter().flatten() {
                *effects.entry(literal).or_default().entry(read.offsets.clone()).or_default() += change;
            }
        }
        Rounding::new(weights, effects.into_values().collect())
    }
}

impl<'f> Evaluation<'_, 'f> {
    /// Passes the derivative of the result with respect to a node's operation on to its operands.
    fn propagate(
        &mut self,
        id: NodeId,
        outer: Polynomial,
        add: &mut dyn FnMut(NodeId, Polynomial) -> Result<(), Obstacle>,
    ) -> Result<(), Obstacle> {
        let (array, roles) = (self.array, &self.array.structure.roles);
        let Node { operation, span, .. } = &array.formula.nodes[id];
        let inside = |text: String| Obstacle::Inside(text, *span);
        match operation {
            Operation::Element(element) if array.is_listed(*element) => {
                self.result.by_element.insert(*element, outer.into_terms());
            }
            Operation::Element(_) => self.freeze(&outer, || Obstacle::InnerLoop(*span))?,
            Operation::Sum(terms) => {
                terms.iter().filter(|&&term| roles[term].varies).try_for_each(|&term| add(term, outer.clone()))?;
            }
            Operation::Product(factors) => self.apply_product_rule(factors, &outer, add)?,
            Operation::Named(name, _) if roles[id].is_stated => {
                self.freeze(&outer, || inside(format!("the factor '{name}'")))?
            }
            Operation::Named(..) if self.is_whole(id) => {}
            Operation::Named(_, definition) => add(*definition, outer)?,
            Operation::Opaque(function, arguments) => {
                // A function of a difference, such as its magnitude, is a gradient and not a coefficient.
                let is_gradient =
                    |&argument: &NodeId| roles[argument].varies && array.uniform_values()[argument].is_zero();
                if arguments.iter().any(is_gradient) {
                    return Err(inside(function.description()));
                }
                self.freeze(&outer, || inside(function.description()))?;
            }
            Operation::Number | Operation::Symbol(_) => {}
        }
        Ok(())
    }

    /// Passes the derivative with respect to a product on to the factors that depend on the array.
    fn apply_product_rule(
        &mut self,
        factors: &[(NodeId, i32)],
        outer: &Polynomial,
        add: &mut dyn FnMut(NodeId, Polynomial) -> Result<(), Obstacle>,
    ) -> Result<(), Obstacle> {
        for (index, &(factor, exponent)) in factors.iter().enumerate() {
            let role = self.array.structure.roles[factor];
            if !role.varies {
                continue;
            }

            let mut cofactor = outer.clone();
            for &(other, other_exponent) in factors[..index].iter().chain(&factors[index + 1..]) {
                cofactor = self.times_power(cofactor, other, other_exponent).ok_or(Obstacle::TooLarge)?;
            }

            // The denominator of `(h(i+1) - h(i))/(h(i+1) + h(i))` can only be a coefficient.
            if exponent < 0 && role.has_varying_sum {
                let obstacle =
                    || Obstacle::Inside("a sum in a denominator".to_owned(), self.array.formula.nodes[factor].span);
                // A difference in a denominator is as small as the one that it divides, so its change counts.
                if self.array.uniform_values()[factor].is_zero() {
                    return Err(obstacle());
                }
                self.freeze(&cofactor, obstacle)?;
                continue;
            }

            let power = self.times_power(cofactor, factor, exponent - 1).ok_or(Obstacle::TooLarge)?;
            let derivative = power.scaled(i128::from(exponent).into()).ok_or(Obstacle::TooLarge)?;
            add(factor, derivative)?;
        }
        Ok(())
    }

    /// Checks that a value that depends on the array is only the coefficient of a difference of that array, as the
    /// first factor in `abs(u(i))*(u(i+1) - u(i))` is. Its own change then adds nothing to the weights on a uniform
    /// field. `cofactor` is everything that multiplies the value.
    fn freeze(&self, cofactor: &Polynomial, obstacle: impl FnOnce() -> Obstacle) -> Result<(), Obstacle> {
        let is_slope_of_array = |variable: Variable| {
            let factor = &self.result.factors[variable as usize];
            matches!(*factor, Factor::Slope(field, _) if self.array.is_field_of_array(field))
        };
        let vanishes = |(monomial, _): &(Monomial, Rational)| {
            let mut multipliers = monomial.variables().filter(|&variable| monomial.exponent(variable) > 0);
            multipliers.any(is_slope_of_array) || monomial.infinitesimal.is_some_and(is_slope_of_array)
        };
        if cofactor.terms().iter().all(vanishes) { Ok(()) } else { Err(obstacle()) }
    }

    fn is_whole(&self, id: NodeId) -> bool {
        let role = self.array.structure.roles[id];
        role.is_stated || role.is_copy || role.part & !self.reading != 0
    }

    fn variable(&mut self, factor: Factor<'f>) -> Variable {
        *self.variables.entry(factor).or_insert_with_key(|factor| {
            self.result.factors.push(factor.clone());
            self.result.factors.len() as Variable - 1
        })
    }

    fn symbol(&mut self, factor: Factor<'f>) -> Polynomial {
        Polynomial::variable(self.variable(factor))
    }

    /// Returns the value of a node. The depth of a formula is limited, and so is this recursion.
    fn value(&mut self, id: NodeId) -> Option<&Polynomial> {
        if self.values[id].is_none() {
            self.values[id] = Some(self.evaluate(id)?);
        }
        self.values[id].as_ref()
    }

    fn evaluate(&mut self, id: NodeId) -> Option<Polynomial> {
        let array = self.array;
        let node = &self.array.formula.nodes[id];
        let is_rounded = self.precision.is_some_and(|precision| precision.uncertainty(node.literal).is_some());
        let value = match &node.operation {
            _ if !self.is_on_grid(node)
                && let Some(element) = array.names.named_element(node, array.samples) =>
            {
                self.symbol(Factor::Element(element))
            }
            Operation::Number if is_rounded => self
                .symbol(Factor::Rounded(None, node.literal.to_bits()))
                .scaled(literal_value(node.literal)?.recip())?,
            Operation::Number => Polynomial::constant(Rational::ONE),
            Operation::Symbol(symbol) if node.is_argument => self.symbol(Factor::Argument(symbol, node.identity)),
            Operation::Symbol(symbol) if node.literal == 0.0 => self.symbol(Factor::Symbol(symbol, node.identity)),
            Operation::Symbol(symbol) if is_rounded => {
                self.symbol(Factor::Rounded(Some(symbol), node.literal.to_bits()))
            }
            Operation::Symbol(symbol) => self.symbol(Factor::Literal(symbol)),
            Operation::Named(name, definition) if self.is_whole(id) => self.symbol(Factor::Named(name, *definition)),
            Operation::Named(_, definition) => self.value(*definition)?.clone(),
            Operation::Element(element) => self.element(*element)?,
            Operation::Sum(_) if self.is_whole(id) => {
                let part = array.structure.roles[id].part;
                // Several parts may share the last bit of a reading, and only their nodes distinguish them.
                let is_last_bit = part.leading_zeros() == 0;
                self.symbol(Factor::WholeSum(part, is_last_bit.then_some(id)))
            }
            Operation::Sum(terms) => {
                let sum = terms.iter().try_fold(Polynomial::default(), |sum, &term| sum.plus(self.value(term)?))?;
                // If the finite terms cancel, as in `x(i+1) - x(i)`, the lowest remaining order is the value of the
                // sum.
                if sum.finite_count() == 0 { sum.leading_part()? } else { sum }
            }
            Operation::Product(factors) => {
                let one = Polynomial::constant(Rational::ONE);
                factors
                    .iter()
                    .try_fold(one, |product, &(factor, exponent)| self.times_power(product, factor, exponent))?
            }
            Operation::Opaque(function, arguments) => {
                let value = opaque_value(function, node.identity, arguments, array.uniform_values());
                self.symbol(match magnitude_in(array.formula, array.samples, node) {
                    Some(name) => Factor::Magnitude(name, value.fingerprint()),
                    None => Factor::Opaque(function, value.fingerprint()),
                })
            }
        };
        value.scaled(node.coefficient)
    }

    fn is_on_grid(&self, node: &Node) -> bool {
        matches!(node.operation, Operation::Element(element) if self.setting.elements.contains_key(&element))
    }

    fn element(&mut self, element: ElementId) -> Option<Polynomial> {
        if let Some(&value) = self.setting.elements.get(&element) {
            return Some(Polynomial::constant(value));
        }
        let sample = &self.array.samples[element];
        let variable = self.variable(Factor::Field(sample.field, sample.array.as_deref()));
        let offsets = sample.offsets.iter().enumerate().filter(|(_, offset)| **offset != 0);
        let slope =
            |(dimension, &offset)| (self.variable(Factor::Slope(sample.field, dimension)), i128::from(offset).into());
        Polynomial::perturbed(variable, offsets.map(slope))
    }

    fn times_power(&mut self, product: Polynomial, id: NodeId, exponent: i32) -> Option<Polynomial> {
        if exponent == 0 {
            return Some(product);
        }
        let base = self.value(id)?;
        if exponent < 0 && base.finite_count() != 1 {
            let denominator = base.leading_part()?;
            let power = self.as_monomial(denominator, id)?.power(exponent, self.budget)?;
            return product.times(&power, self.budget);
        }
        let base = self.values[id].as_ref()?;
        if exponent == 1 {
            return product.times(base, self.budget);
        }
        product.times(&base.power(exponent, self.budget)?, self.budget)
    }

    /// Returns a denominator as a number times one symbol. The number is 1 if a term has that coefficient, as in
    /// `4 - step`. Otherwise it is the constant term, unless that is a small regularisation, or the largest
    /// coefficient.
    fn as_monomial(&mut self, sum: Polynomial, id: NodeId) -> Option<Polynomial> {
        let magnitude = |(_, coefficient): &(Monomial, Rational)| *coefficient.max(&-coefficient);
        let magnitudes = || sum.terms().iter().map(magnitude);
        let constant = sum.terms().first().filter(|term| term.0 == Monomial::default()).map(magnitude);
        let preferred =
            magnitudes().find(|size| *size == Rational::ONE).or(constant.filter(|size| *size > Rational::ONE));
        let Some(size) = preferred.or(magnitudes().max()) else {
            // A difference of a higher order vanishes on smooth fields.
            return Some(self.symbol(Factor::WholeSum(0, Some(id))));
        };
        if sum.terms().len() == 1 {
            return Some(sum);
        }

        // The denominators `a - b` and `b - a` share one symbol.
        let is_negative = sum.terms().iter().all(|(_, coefficient)| *coefficient < Rational::ZERO)
            || self.variables.contains_key(&Factor::Sum(sum.clone().scaled(-size.recip())?));
        let scale = if is_negative { -size } else { size };
        self.symbol(Factor::Sum(sum.scaled(scale.recip())?)).scaled(scale)
    }
}
