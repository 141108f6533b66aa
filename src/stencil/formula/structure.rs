//! The role of each node of a formula for the weights of one array, and the parts that its
//! [readings](super::readings) may replace.

use std::borrow::Cow;

use camfort_math::operator::Rational;
use oxc_index::{IndexSlice, IndexVec, index_vec};
use rustc_hash::FxHashMap;

use super::fingerprint::FieldValues;
use super::quotient::Quotient;
use super::sample::name_in;
use super::{
    ConstantKind, ElementId, FactorDoubt, Formula, Function, Node, NodeId, Obstacle, Operation, Sample, StatedNames,
    Symbol, magnitude_factor,
};

/// A reading: the set of parts that are replaced, as bits of their indices. Parts beyond the last bit share it.
pub type Reading = u64;

/// The properties of one node.
#[derive(Clone, Copy, Default)]
pub(super) struct Role {
    /// Whether the value depends on the array.
    pub varies: bool,
    /// Whether it does so other than through products and powers.
    pub has_varying_sum: bool,
    /// Whether the value has a product of two of the array's elements, a power of one, or a function of one.
    pub is_nonlinear: bool,
    /// Whether the node is a scalar that the operator names. It is never replaced.
    pub is_stated: bool,
    /// Whether the node is a scalar that only copies such a name. It is never replaced either, because the two may
    /// differ later.
    pub is_copy: bool,
    /// The bit of the part that the node is, or 0.
    pub part: Reading,
    /// Whether a name that the operator states occurs in the value with a power of the stated sign, and whether one
    /// does with the other sign.
    pub stated_powers: [bool; 2],
    /// The fields whose elements occur in the value, as bits of their numbers. Fields beyond the last bit share it.
    pub fields: u64,
    /// Whether the value subtracts two elements of one field.
    has_difference: bool,
    /// Whether a condition selects a part of the value.
    pub has_selection: bool,
    /// Whether an element of a stated grid occurs. Its effect on the weights must not hide in a symbolic factor.
    has_grid: bool,
    /// Whether the value consists of literals, and whether it consists of literals and names for them.
    is_literal: bool,
    pub is_number: bool,
    /// Whether the node is a product with a sign or a number other than 1 outside its scalars and sums.
    has_number: bool,
}

impl Role {
    /// Returns the properties that a node takes from its operands, given the roles of the nodes before it.
    fn inherited(node: &Node, roles: &IndexSlice<NodeId, [Role]>) -> Self {
        let operands = node.operation.operands();
        let any = |property: fn(&Role) -> bool| operands.iter().any(|&operand| property(&roles[operand]));
        let mut stated_powers = [false; 2];
        for (index, &operand) in operands.iter().enumerate() {
            let [same, other] = roles[operand].stated_powers;
            // A division exchanges the two signs.
            let is_divisor = matches!(&node.operation, Operation::Product(factors) if factors[index].1 < 0);
            stated_powers[0] |= if is_divisor { other } else { same };
            stated_powers[1] |= if is_divisor { same } else { other };
        }
        Role {
            varies: any(|role| role.varies),
            has_varying_sum: any(|role| role.has_varying_sum),
            is_nonlinear: any(|role| role.is_nonlinear) || is_nonlinear_operation(node, roles),
            stated_powers,
            fields: operands.iter().fold(0, |fields, &operand| fields | roles[operand].fields),
            has_difference: any(|role| role.has_difference),
            has_selection: any(|role| role.has_selection) || node.branches().is_some(),
            has_grid: any(|role| role.has_grid),
            has_number: node.coefficient != Rational::ONE,
            ..Role::default()
        }
    }

    /// Returns whether a name that the operator states occurs in the value.
    pub(super) fn has_stated_name(&self) -> bool {
        self.stated_powers != [false; 2]
    }
}

/// The key under which several nodes are one part.
#[derive(PartialEq, Eq, Hash)]
enum PartKey<'f> {
    /// The name and the definition of a scalar.
    Scalar(&'f Symbol, NodeId),
    /// The fingerprint of a sum.
    Sum(Option<u64>),
}

/// A scalar or a sum that a reading may replace.
#[derive(Clone, Copy)]
pub(super) struct Part {
    /// The node that identifies the part.
    pub node: NodeId,
    /// The parts of which one must be replaced for this part to matter, unless it `is_outermost`.
    pub parents: Reading,
    pub is_outermost: bool,
    /// Whether the part is a scalar or in the definition of one, and not a sum that the statement shows.
    pub is_scalar: bool,
    pub has_stated_name: bool,
    /// Whether the part is a sum of the elements of one array that is [a multiple of a mean](is_mean_or_spacing).
    pub is_mean: bool,
    pub constant: Option<ConstantKind>,
}

/// The roles of all nodes of a formula for one array and the names of one operator.
#[derive(Clone, Default)]
pub(super) struct Structure {
    pub roles: IndexVec<NodeId, Role>,
    /// The parts, each before those in its definition.
    pub parts: Vec<Part>,
    /// Whether some sum has two terms that depend on the array.
    pub has_sum: bool,
    /// The symbols, scalars and elements that divide a weight, directly or through the definition of a multiplier.
    pub divisors: Vec<NodeId>,
    /// The symbols and elements that multiply a weight.
    pub multipliers: Vec<NodeId>,
    /// The scalars and the entries of tables that multiply a weight, and have a known definition.
    pub named_multipliers: Vec<NodeId>,
    /// The scalars that multiply a weight and have one divisor in their definition.
    pub quotients: Vec<Quotient>,
    /// Whether a number other than 1 or -1 multiplies or divides a weight.
    pub has_numeric_factor: bool,
    /// Whether a sum of elements divides a weight. It may be the spacing.
    pub has_divisor_sum: bool,
    /// The reason why a stated factor may not have the power that its name shows.
    pub hidden_factor: Option<Obstacle>,
}

/// The ways in which a weight uses the value of a node.
#[derive(Clone, Copy, Default)]
pub(super) struct Usage {
    /// Whether the weights are derived from the node, and not only multiplied by it.
    is_differentiated: bool,
    is_outermost: bool,
    parents: Reading,
    pub multiplies: bool,
    pub divides: bool,
    /// Whether the node is in the definition of a scalar coefficient.
    is_in_scalar: bool,
}

impl Usage {
    fn join(&mut self, other: Usage) {
        self.is_differentiated |= other.is_differentiated;
        self.is_outermost |= other.is_outermost;
        self.parents |= other.parents;
        self.multiplies |= other.multiplies;
        self.divides |= other.divides;
        self.is_in_scalar |= other.is_in_scalar;
    }
}

impl Structure {
    /// Analyses a formula. `is_of_array` selects the elements of the array.
    pub(super) fn new(
        formula: &Formula,
        samples: &IndexSlice<ElementId, [Sample]>,
        is_of_array: impl Fn(ElementId) -> bool,
        names: &StatedNames<'_>,
        values: &FieldValues,
    ) -> Self {
        let stated_powers = |node: &Node| {
            if names.factors.is_empty() {
                return [false; 2];
            }
            let element = names.named_element(node, samples);
            let text = element.map(|element| element.text()).or_else(|| name_in(node, samples).map(Cow::from));
            let text = text.or_else(|| Some(magnitude_factor(magnitude_in(formula, samples, node)?).into()));
            let is_stated = |name: &&str| text.as_ref().is_some_and(|text| name.eq_ignore_ascii_case(text));
            names.by_direction.each_ref().map(|names| names.iter().any(is_stated))
        };

        let mut roles: IndexVec<NodeId, Role> = IndexVec::with_capacity(formula.nodes.len());
        for node in &formula.nodes {
            let operands = node.operation.operands();
            let any = |property: fn(&Role) -> bool| operands.iter().any(|&operand| property(&roles[operand]));
            let mut role = Role::inherited(node, &roles);
            match &node.operation {
                Operation::Number | Operation::Sum(_) | Operation::Product(_) => {
                    (role.is_literal, role.is_number) = (!any(|role| !role.is_literal), !any(|role| !role.is_number));
                    let is_sum = operands.len() > 1 && matches!(node.operation, Operation::Sum(_));
                    role.has_varying_sum |= role.varies && is_sum;
                    role.has_difference |= is_sum && subtracts_within_field(formula, &roles, &operands);
                    role.has_number |= if is_sum { role.is_literal } else { any(|role| role.has_number) };
                }
                Operation::Symbol(_) => {
                    (role.stated_powers, role.is_number) = (stated_powers(node), node.literal != 0.0)
                }
                Operation::Element(element) => {
                    (role.varies, role.stated_powers) = (is_of_array(*element), stated_powers(node));
                    role.fields = bit(samples[*element].field);
                    role.has_grid = samples[*element].array.as_ref().is_some_and(|array| names.is_grid(array));
                }
                // `exp(dx)` is not a power of `dx`.
                Operation::Opaque(..) => role.stated_powers = stated_powers(node),
                Operation::Named(name, definition) => {
                    (role.is_stated, role.is_number) = (stated_powers(node) != [false; 2], any(|role| role.is_number));
                    let original = copied_node(formula, *definition)
                        .filter(|&copied| roles[copied].is_copy || stated_powers(&formula.nodes[copied]) != [false; 2]);
                    // An associate name, or `dx` for `grid%dx`, is the factor itself.
                    let is_alias = |copied: &Symbol| {
                        node.is_alias || copied.as_variable().and(copied.part_names().pop()) == name.as_variable()
                    };
                    role.is_copy = !role.is_stated
                        && original
                            .and_then(|copied| formula.nodes[copied].symbol())
                            .is_some_and(|copied| !is_alias(copied) && !copied.is_element());

                    if role.is_stated || role.is_copy {
                        role.stated_powers = stated_powers(node);
                    }
                }
            }
            roles.push(role);
        }

        let mut structure = Structure { roles, ..Structure::default() };
        structure.find_parts(formula, samples, names, values);
        structure
    }

    /// Follows the uses of the nodes from the result, and numbers the parts on which a weight may depend.
    fn find_parts(
        &mut self,
        formula: &Formula,
        samples: &IndexSlice<ElementId, [Sample]>,
        names: &StatedNames<'_>,
        values: &FieldValues,
    ) {
        let mut usages = index_vec![Usage::default(); formula.nodes.len()];
        if let Some(result) = usages.last_mut() {
            result.is_differentiated = true;
        }
        let mut indices = FxHashMap::default();
        let has_unknown_scalar = formula.used_nodes().any(|(id, node)| {
            matches!(node.operation, Operation::Symbol(_))
                && !self.roles[id].is_number
                && !self.roles[id].has_stated_name()
        });

        // Each node comes after its operands, so in reverse order all uses of a node are known when it is reached.
        for (id, node) in formula.nodes.iter_enumerated().rev() {
            let mut usage = usages[id];
            let role = self.roles[id];
            usage.is_differentiated &= role.varies;

            // A total may start with that of another loop, but not with a further term of this stencil.
            let is_start = usage.is_differentiated
                && role.has_varying_sum
                && matches!(&node.operation, Operation::Named(Symbol::TotalBeforeLoop, _));
            let is_evaluated = usage.is_outermost || usage.parents != 0;
            let is_mean = || is_mean_or_spacing(formula, samples, node, usage);
            if is_start || is_evaluated && self.is_part(formula, id, usage) && (has_unknown_scalar || !is_mean()) {
                let key = self.part_key(formula, samples, id, values);
                let is_scalar = matches!(key, PartKey::Scalar(..)) || role.is_number || usage.is_in_scalar;
                let index = *indices.entry(key).or_insert(self.parts.len());
                if index == self.parts.len() {
                    self.parts.push(Part {
                        node: id,
                        parents: 0,
                        is_outermost: is_start,
                        is_scalar,
                        has_stated_name: role.has_stated_name(),
                        is_mean: is_mean(),
                        constant: node.constant,
                    });
                }
                self.parts[index].parents |= usage.parents;
                self.parts[index].is_outermost |= usage.is_outermost;
                self.roles[id].part = bit(index);
                // The operands matter only in the readings that replace this part.
                if !is_start {
                    (usage.is_outermost, usage.parents) = (false, bit(index));
                }
            }

            if is_evaluated && self.hidden_factor.is_none() {
                self.hidden_factor = self.factor_obstacle(formula, samples, names, id);
            }
            self.pass_on(node, id, usage, &mut usages);
            self.record_factor(formula, id, usage);
        }
    }

    /// Records a node that multiplies or divides the weights.
    fn record_factor(&mut self, formula: &Formula, id: NodeId, usage: Usage) {
        let node = &formula.nodes[id];
        let is_number = node.operation == Operation::Number && node.coefficient.max(-node.coefficient) != Rational::ONE;
        self.has_numeric_factor |= is_number && !node.is_term && (usage.multiplies || usage.divides);

        let has_name = matches!(node.operation, Operation::Symbol(_) | Operation::Element(_) | Operation::Named(..));
        if !has_name || self.roles[id].varies || node.is_out_of_scope {
            return;
        }
        if usage.divides {
            self.divisors.push(id);
        }
        match node.operation {
            _ if !usage.multiplies => {}
            Operation::Named(_, definition) => {
                self.named_multipliers.push(id);
                self.quotients.extend(Quotient::new(formula, id, definition, |part| self.roles[part].is_number));
            }
            Operation::Number
            | Operation::Symbol(_)
            | Operation::Element(_)
            | Operation::Sum(_)
            | Operation::Product(_)
            | Operation::Opaque(..) => self.multipliers.push(id),
        }
    }

    /// Returns the key of a part.
    fn part_key<'f>(
        &self,
        formula: &'f Formula,
        samples: &IndexSlice<ElementId, [Sample]>,
        id: NodeId,
        values: &FieldValues,
    ) -> PartKey<'f> {
        let operation = &formula.nodes[id].operation;
        if let Operation::Named(name, definition) = operation {
            return PartKey::Scalar(name, *definition);
        }

        // A sum that is written twice is one factor. Its arrays are frozen, so `k(i-1) + k(i)` equals `k(i) + k(i+1)`,
        // unless it subtracts them.
        let values = if self.roles[id].has_difference {
            values.varying(formula, samples)
        } else {
            values.uniform(formula, samples)
        };
        // The value of the node includes its coefficient. Adding the terms gives `2*(a + b)` the key of `a + b`.
        let terms = operation.operands().into_iter().map(|term| values[term]);
        PartKey::Sum(terms.reduce(|sum, term| sum + term).map(|sum| sum.fingerprint()))
    }

    /// Returns the reason why a factor of the weights may be a stated one, or may not be, whatever its name says.
    fn factor_obstacle(
        &self,
        formula: &Formula,
        samples: &IndexSlice<ElementId, [Sample]>,
        names: &StatedNames<'_>,
        id: NodeId,
    ) -> Option<Obstacle> {
        let node = &formula.nodes[id];
        let is_stated = |factor: NodeId| self.roles[factor].has_stated_name();
        let obstacle =
            |factor: &Node, doubt| Some(Obstacle::Factor(name_in(factor, samples)?.into(), doubt, node.span));

        // `sqrt(dx)` and `abs(dx)` hide a power of `dx`, unless the operator states the magnitude.
        if let Operation::Opaque(Function::Power | Function::Intrinsic("sqrt" | "dsqrt" | "abs" | "dabs"), operands) =
            &node.operation
        {
            let base =
                copied_node(formula, *operands.first()?).filter(|&copied| is_stated(copied) && !is_stated(id))?;
            return obstacle(&formula.nodes[base], FactorDoubt::InsideFunction);
        }

        // After `rdz(m) = 1/dz(2*m)`, it is unknown whether `rdz(k)` holds a stated `dz(k)`.
        let element = names.named_element(node, samples);
        let is_unplaced = matches!(&node.operation, Operation::Symbol(symbol) if node.is_foreign && symbol.path().is_some_and(|array| names.is_grid(array)));
        // An element that `varies` belongs to the array on which the operator acts.
        if is_unplaced || element.is_some_and(|element| element.has_unknown_subscript() || self.roles[id].varies) {
            return obstacle(node, FactorDoubt::UnknownSubscripts);
        }

        // After `c = 1/dx; dx = 2*dx`, the `dx` in `c` is not the one that the operator names.
        let is_named = !matches!(node.operation, Operation::Named(..)) || self.roles[id].is_stated;
        if node.is_outdated && is_named && is_stated(id) {
            return obstacle(node, FactorDoubt::Outdated);
        }
        None
    }

    /// Returns whether a node may stay whole, and then gives other weights. A scalar that merely abbreviates a product
    /// of other factors does not.
    #[expect(clippy::wildcard_enum_match_arm, reason = "only a sum or a scalar can be a part")]
    fn is_part(&self, formula: &Formula, id: NodeId, usage: Usage) -> bool {
        let role = self.roles[id];
        // A part must not hide a second division by `dx`. It may hide the `dx` in `dt = cfl*dx`.
        let [has_same_power, has_other_power] = role.stated_powers;
        if role.varies || role.has_grid || has_same_power || has_other_power && (usage.divides || !usage.multiplies) {
            return false;
        }
        match &formula.nodes[id].operation {
            Operation::Sum(terms) => terms.len() > 1 && !role.is_literal,
            Operation::Named(_, definition) => {
                !role.is_stated
                    && !role.is_copy
                    && (role.is_number || has_other_power || self.roles[*definition].has_number)
            }
            _ => false,
        }
    }

    /// Passes the usage of a node on to its operands.
    fn pass_on(&mut self, node: &Node, id: NodeId, usage: Usage, usages: &mut IndexSlice<NodeId, [Usage]>) {
        let mut add = |operand: NodeId, more: Usage| usages[operand].join(more);
        let varies = |operand: NodeId| self.roles[operand].varies;
        match &node.operation {
            Operation::Sum(terms) => {
                self.has_divisor_sum |=
                    usage.divides && terms.len() > 1 && terms.iter().all(|&term| self.roles[term].fields != 0);
                self.has_sum |= usage.is_differentiated && terms.iter().filter(|&&term| varies(term)).count() > 1;
                // In `x/(dx + dy)`, neither term is a divisor.
                terms.iter().for_each(|&term| add(term, Usage { divides: usage.divides && terms.len() == 1, ..usage }));
            }
            Operation::Product(factors) => {
                let varying_count = factors.iter().filter(|(factor, _)| varies(*factor)).count();
                for &(factor, exponent) in factors {
                    // A factor stays in a derivative if another factor varies, or if it has a power as in `a(i)**2`.
                    let is_cofactor =
                        usage.is_differentiated && (varying_count > usize::from(varies(factor)) || exponent != 1);
                    let same = usage.multiplies || is_cofactor;
                    let inverse = usage.divides;
                    let (multiplies, divides) = if exponent < 0 { (inverse, same) } else { (same, inverse) };
                    add(
                        factor,
                        Usage { is_outermost: usage.is_outermost || is_cofactor, multiplies, divides, ..usage },
                    );
                }
            }
            Operation::Named(_, definition) if !self.roles[id].is_stated && !self.roles[id].is_copy => {
                add(*definition, Usage { divides: false, is_in_scalar: !varies(id), ..usage })
            }
            Operation::Number
            | Operation::Symbol(_)
            | Operation::Element(_)
            | Operation::Opaque(..)
            | Operation::Named(..) => {}
        }
    }
}

/// Returns whether a node is not linear in those of its operands that depend on the array.
fn is_nonlinear_operation(node: &Node, roles: &IndexSlice<NodeId, [Role]>) -> bool {
    match &node.operation {
        Operation::Product(factors) => {
            let mut powers = factors.iter().filter(|&&(factor, _)| roles[factor].varies).map(|&(_, power)| power);
            !matches!((powers.next(), powers.next()), (None | Some(1), None))
        }
        Operation::Opaque(_, operands) => operands.iter().any(|&operand| roles[operand].varies),
        Operation::Number | Operation::Symbol(_) | Operation::Element(_) | Operation::Sum(_) | Operation::Named(..) => {
            false
        }
    }
}

/// Returns whether some field occurs both in a positive and in a negative term, as in `x(i+1) - x(i)`.
fn subtracts_within_field(formula: &Formula, roles: &IndexSlice<NodeId, [Role]>, terms: &[NodeId]) -> bool {
    let (mut added, mut subtracted) = (0, 0);
    for &term in terms {
        if formula.nodes[term].coefficient < Rational::ZERO {
            subtracted |= roles[term].fields;
        } else {
            added |= roles[term].fields;
        }
    }
    added & subtracted != 0
}

/// Returns whether a node is a sum of elements of one field, other than a difference that multiplies the weights.
/// `k(i) + k(i+1)` is twice a mean, and the divisor `x(i+1) - x(i-1)` is twice a spacing. Such a sum stays whole only
/// if an unknown scalar may supply the half.
fn is_mean_or_spacing(formula: &Formula, samples: &IndexSlice<ElementId, [Sample]>, node: &Node, usage: Usage) -> bool {
    let Operation::Sum(terms) = &node.operation else { return false };
    let terms = || terms.iter().map(|&term| &formula.nodes[term]);
    let field = |term: &Node| if let Operation::Element(id) = term.operation { Some(samples[id].field) } else { None };
    let is_gradient = usage.multiplies && !usage.divides && terms().any(|term| term.coefficient < Rational::ZERO);
    let Some(first_field) = terms().next().and_then(field) else { return false };
    !is_gradient && terms().all(|term| field(term) == Some(first_field))
}

/// Returns the name of the variable whose magnitude a node is: `v` for `abs(v(i))`.
pub(super) fn magnitude_in<'f>(
    formula: &'f Formula,
    samples: &'f IndexSlice<ElementId, [Sample]>,
    node: &Node,
) -> Option<&'f str> {
    let Operation::Opaque(Function::Intrinsic("abs" | "dabs"), operands) = &node.operation else { return None };
    let operand = &formula.nodes[copied_node(formula, *operands.first()?)?];
    name_in(operand, samples).filter(|_| !operand.is_outdated)
}

/// Returns the operation that a node stands for without its parentheses, unless that is multiplied by a number.
fn copied_node(formula: &Formula, id: NodeId) -> Option<NodeId> {
    let node = &formula.nodes[id];
    if node.coefficient != Rational::ONE {
        return None;
    }
    if let Operation::Sum(terms) = &node.operation
        && let [term] = terms[..]
    {
        copied_node(formula, term)
    } else {
        Some(id)
    }
}

pub(super) fn bit(index: usize) -> Reading {
    1 << index.min(Reading::BITS as usize - 1)
}
