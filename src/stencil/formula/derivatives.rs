//! Differentiates a formula with respect to its elements, in reverse mode.
//!
//! The derivatives are evaluated on smooth fields: an element at the offset `o` is `F*(1 + o·ε)`, with one symbol `F`
//! for its field and one infinitesimal slope `ε` for each dimension. The finite terms are the weights with frozen
//! coefficients. The slopes matter only where those terms vanish, as they do for a mean that multiplies a difference.

use std::cell::OnceCell;
use std::collections::BTreeSet;

use camfort_math::Budget;
use camfort_math::operator::{Monomial, Point, Polynomial, Rational, Variable};
use oxc_index::{IndexSlice, IndexVec, index_vec};
use rustc_hash::{FxHashMap, FxHashSet};

use super::fingerprint::{Values, opaque_value};
use super::{ElementId, Formula, Node, NodeId, Obstacle, Operation, POWER, TRUNCATION};

/// The position of an element in a field.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Sample {
    /// A number that identifies the field within one formula.
    pub field: usize,
    /// The offsets from any fixed origin of the field. The list is empty if they are unknown.
    pub offsets: Point,
}

/// The meaning of a variable in a derivative.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Factor<'f> {
    Symbol(&'f str, u64),
    Field(usize),
    /// The relative slope of a field in one dimension.
    Slope(usize, usize),
    /// An opaque operation, identified by its fingerprint on uniform fields.
    Opaque(u64),
    Constant(&'f str, NodeId),
    /// A sum in a denominator.
    Sum(Polynomial),
}

/// The derivatives of a formula with respect to some of its elements.
pub(super) struct Derivatives {
    pub by_element: FxHashMap<ElementId, Polynomial>,
    /// The constants that occur in them, each with its definition, which may contain the constants after it.
    pub constants: Vec<(Variable, Polynomial)>,
    /// The field that a variable stands for, if any.
    pub fields: FxHashMap<Variable, usize>,
    /// The field whose slope a variable stands for, if any.
    pub slopes: FxHashMap<Variable, usize>,
    /// The name of the symbol or constant that a variable stands for, if any.
    pub names: FxHashMap<Variable, String>,
    /// Whether some sum has two terms that depend on these elements.
    pub has_sum: bool,
}

/// Evaluates the nodes of a formula on demand.
struct Evaluation<'f> {
    formula: &'f Formula,
    samples: &'f IndexSlice<ElementId, [Sample]>,
    values: IndexVec<NodeId, Option<Polynomial>>,
    variables: FxHashMap<Factor<'f>, Variable>,
    fingerprints: OnceCell<Values>,
    budget: &'f mut Budget,
}

impl Derivatives {
    /// Differentiates a formula with respect to the elements that `is_wanted` selects.
    ///
    /// # Errors
    ///
    /// If such an element is inside an opaque operation or a sum in a denominator, the result is too large, or the
    /// budget is exhausted.
    pub(super) fn new(
        formula: &Formula,
        samples: &IndexSlice<ElementId, [Sample]>,
        is_wanted: impl Fn(ElementId) -> bool,
        budget: &mut Budget,
    ) -> Result<Self, Obstacle> {
        budget.spend(formula.nodes.len()).map_err(|_| Obstacle::TooLarge)?;
        let mut depends: IndexVec<NodeId, bool> = IndexVec::with_capacity(formula.nodes.len());
        for node in &formula.nodes {
            let is_element = matches!(node.operation, Operation::Element(element) if is_wanted(element));
            depends.push(is_element || node.operation.operands().into_iter().any(|operand| depends[operand]));
        }
        let has_sum = check_linearity(formula, &depends)?;
        let (values, variables, fingerprints) =
            (index_vec![None; formula.nodes.len()], FxHashMap::default(), OnceCell::new());
        let mut evaluation = Evaluation { formula, samples, values, variables, fingerprints, budget };
        let by_element = evaluation.differentiate(&depends).ok_or(Obstacle::TooLarge)?;
        let constants = evaluation.constants_in(by_element.values()).ok_or(Obstacle::TooLarge)?;
        let (mut fields, mut slopes, mut names): (FxHashMap<_, _>, FxHashMap<_, _>, FxHashMap<_, _>) =
            Default::default();
        for (factor, variable) in evaluation.variables {
            match factor {
                Factor::Field(field) => drop(fields.insert(variable, field)),
                Factor::Symbol(name, _) | Factor::Constant(name, _) => drop(names.insert(variable, name.to_owned())),
                Factor::Slope(field, _) => drop(slopes.insert(variable, field)),
                Factor::Opaque(_) | Factor::Sum(_) => {}
            }
        }
        Ok(Derivatives { by_element, constants, fields, slopes, names, has_sum })
    }
}

/// Checks that the result depends on the marked nodes only through sums, products and powers, and returns whether a sum
/// has two marked terms.
fn check_linearity(formula: &Formula, depends: &IndexSlice<NodeId, [bool]>) -> Result<bool, Obstacle> {
    let mut is_denominator = index_vec![false; formula.nodes.len()];
    let mut has_sum = false;
    for (id, node) in Vec::from_iter(formula.used_nodes().filter(|&(id, _)| depends[id])).into_iter().rev() {
        match &node.operation {
            Operation::Opaque(name, _) => {
                let text = match &**name {
                    POWER => "a root or a power".to_owned(),
                    TRUNCATION => "a conversion to an integer".to_owned(),
                    name if name.contains(' ') => name.to_owned(),
                    name => format!("'{name}'"),
                };
                return Err(Obstacle::Inside(text, node.span));
            }
            Operation::Sum(terms) if terms.len() > 1 && is_denominator[id] => {
                return Err(Obstacle::Inside("a sum in a denominator".to_owned(), node.span));
            }
            Operation::Sum(terms) => {
                has_sum |= terms.iter().filter(|&&term| depends[term]).count() > 1;
                is_denominator[terms[0]] |= is_denominator[id];
            }
            Operation::Product(factors) => {
                factors
                    .iter()
                    .for_each(|&(factor, exponent)| is_denominator[factor] |= is_denominator[id] || exponent < 0);
            }
            Operation::Number | Operation::Symbol(_) | Operation::Element(_) | Operation::Constant(..) => {}
        }
    }
    Ok(has_sum)
}

impl<'f> Evaluation<'f> {
    fn differentiate(&mut self, depends: &IndexSlice<NodeId, [bool]>) -> Option<FxHashMap<ElementId, Polynomial>> {
        let mut derivatives: IndexVec<NodeId, Polynomial> = index_vec![Polynomial::default(); depends.len()];
        *derivatives.last_mut()? = Polynomial::constant(Rational::ONE);
        let mut by_element = FxHashMap::default();
        for (id, node) in self.formula.nodes.iter_enumerated().rev().filter(|&(id, _)| depends[id]) {
            let outer = std::mem::take(&mut derivatives[id]).scaled(node.coefficient)?;
            let mut add = |operand: NodeId, derivative: &Polynomial| {
                derivatives[operand] = std::mem::take(&mut derivatives[operand]).plus(derivative)?;
                Some(())
            };
            match &node.operation {
                Operation::Element(element) => drop(by_element.insert(*element, outer)),
                Operation::Sum(terms) => {
                    terms.iter().filter(|&&term| depends[term]).try_for_each(|&term| add(term, &outer))?
                }
                Operation::Product(factors) => {
                    for (index, &(factor, exponent)) in
                        factors.iter().enumerate().filter(|(_, (factor, _))| depends[*factor])
                    {
                        let mut derivative = outer.clone().scaled(i128::from(exponent).into())?;
                        for (other_index, &(other, exponent)) in factors.iter().enumerate() {
                            derivative =
                                self.times_power(derivative, other, exponent - i32::from(other_index == index))?;
                        }
                        add(factor, &derivative)?;
                    }
                }
                Operation::Number | Operation::Symbol(_) | Operation::Opaque(..) | Operation::Constant(..) => {}
            }
        }
        Some(by_element)
    }

    fn variable(&mut self, factor: Factor<'f>) -> Variable {
        let next = self.variables.len() as Variable;
        *self.variables.entry(factor).or_insert(next)
    }

    /// Returns the value of a node. The depth of a formula is limited, and so is this recursion.
    fn value(&mut self, id: NodeId) -> Option<Polynomial> {
        if let Some(value) = &self.values[id] {
            return Some(value.clone());
        }
        let (formula, samples) = (self.formula, self.samples);
        let value = match &formula.nodes[id].operation {
            Operation::Number => Polynomial::constant(Rational::ONE),
            Operation::Symbol(text) => {
                Polynomial::variable(self.variable(Factor::Symbol(text, formula.nodes[id].identity)))
            }
            Operation::Constant(name, definition) => {
                Polynomial::variable(self.variable(Factor::Constant(name, *definition)))
            }
            Operation::Element(element) => {
                let Sample { field, ref offsets } = samples[*element];
                let variable = self.variable(Factor::Field(field));
                let offsets = offsets.iter().enumerate().filter(|(_, offset)| **offset != 0);
                let slope =
                    |(dimension, &offset)| (self.variable(Factor::Slope(field, dimension)), i128::from(offset).into());
                Polynomial::perturbed(variable, offsets.map(slope))?
            }
            Operation::Sum(terms) => {
                terms.iter().try_fold(Polynomial::default(), |sum, &term| sum.plus(&self.value(term)?))?
            }
            Operation::Product(factors) => {
                let one = Polynomial::constant(Rational::ONE);
                factors
                    .iter()
                    .try_fold(one, |product, &(factor, exponent)| self.times_power(product, factor, exponent))?
            }
            Operation::Opaque(name, arguments) => {
                let uniform = |element: ElementId| samples[element].field as u64;
                let values = self.fingerprints.get_or_init(|| formula.values(&uniform, false));
                let identity =
                    Factor::Opaque(opaque_value(name, formula.nodes[id].identity, arguments, values).fingerprint());
                Polynomial::variable(self.variable(identity))
            }
        };
        Some(self.values[id].insert(value.scaled(formula.nodes[id].coefficient)?).clone())
    }

    fn times_power(&mut self, product: Polynomial, id: NodeId, exponent: i32) -> Option<Polynomial> {
        if exponent == 0 {
            return Some(product);
        }
        let mut base = self.value(id)?;
        if exponent < 0 && base.finite_count() != 1 {
            base = self.as_monomial(base.leading_part()?, id)?;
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
            return Some(Polynomial::variable(self.variable(Factor::Opaque(id.raw().into()))));
        };
        if sum.terms().len() == 1 {
            return Some(sum);
        }
        let is_negative = sum.terms().iter().all(|(_, coefficient)| *coefficient < Rational::ZERO)
            || self.variables.contains_key(&Factor::Sum(sum.clone().scaled(-size.recip())?));
        let scale = if is_negative { -size } else { size };
        Polynomial::variable(self.variable(Factor::Sum(sum.scaled(scale.recip())?))).scaled(scale)
    }

    /// Returns the constants in some polynomials and in the definitions of these constants, each before the constants
    /// that it uses.
    fn constants_in<'p>(
        &mut self,
        polynomials: impl Iterator<Item = &'p Polynomial>,
    ) -> Option<Vec<(Variable, Polynomial)>> {
        let variables_in = |polynomial: &Polynomial| {
            Vec::from_iter(polynomial.terms().iter().flat_map(|(monomial, _)| monomial.variables()))
        };
        let mut used: FxHashSet<Variable> = polynomials.flat_map(variables_in).collect();
        let mut constants = Vec::new();
        let definition = |node: &'f Node| {
            if let Operation::Constant(name, id) = &node.operation { Some((*id, &**name)) } else { None }
        };
        let definitions: BTreeSet<(NodeId, &str)> = self.formula.nodes.iter().filter_map(definition).collect();
        for (id, name) in definitions.into_iter().rev() {
            if let Some(&variable) =
                self.variables.get(&Factor::Constant(name, id)).filter(|variable| used.contains(variable))
            {
                let value = self.value(id)?;
                used.extend(variables_in(&value));
                constants.push((variable, value));
            }
        }
        Some(constants)
    }
}
