//! Builds the formula of a root, by replacing the scalars and named constants of its statement with their definitions.
//!
//! Each scalar keeps its name beside its definition, so that [`crate::formula`] can read it either way. `scalars`
//! finds the values that the flow of the unit shows, `stored` the others, and `coefficients` those of whole arrays.
//! `loops` unrolls the loops over the points of a stencil.
//!
//! A *followed* formula also has the conditions under which each definition applies, and treats the elements of small
//! local arrays as scalars. It is the one that `limited` operators need. `followed` builds it, with `reaching` in place
//! of `scalars` and `loops`.
//!
//! These files call each other, because a definition is an expression with further names.

mod coefficients;
mod followed;
mod loops;
mod nodes;
mod outdated;
mod reaching;
mod scalars;
mod stored;

pub use coefficients::array_in_file;
pub(super) use followed::{follow_result, follow_statement, is_small_local};
pub(super) use outdated::has_other_subscripts;
pub(super) use stored::has_only_its_name;
pub use stored::{constant_in_module, value_in_file};

use std::collections::BTreeMap;
use std::hash::BuildHasher;
use std::rc::Rc;

use camfort_math::operator::Rational;
use camfort_semantics::expression::ResolvedExpression;
use camfort_semantics::flow::{FlowPosition, LoopId, VariableId};
use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_semantics::values::ArrayKey;
use camfort_source::Span;
use camfort_source::limits::Cutoff;
use camfort_syntax::StatementId;
use oxc_index::{IndexVec, index_vec};
use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::SmallVec;

use super::contribution::Contribution;
use super::lower::{LoweredStatement, ScalarUse, SubroutineCall, lower_unrolled};
use super::subscript::{ArrayReference, Subscript};
use super::unit::UnitContext;
use crate::formula::{
    ArrayDefinition, ConstantKind, ElementId, Formula, Function, Node, NodeId, Obstacle, Operation, Symbol,
    unknown_element,
};
use crate::indices::{Bindings, Distance, ValueContext};
use loops::Iteration;
use reaching::Following;

/// The maximum nesting of operations, and of the assignments that are inlined.
const MAX_DEPTH: Cutoff = Cutoff::new(128, "nested operations or assignments in one formula");

/// A root with its scalars replaced by their definitions: its formula, and the meaning of the elements and symbols.
pub struct SplicedAssignment {
    pub formula: Formula,
    /// The read that each element stands for.
    pub elements: IndexVec<ElementId, Contribution>,
    /// The symbol nodes that are scalars without a known definition.
    pub(super) scalars: Vec<(NodeId, ScalarUse)>,
    /// The only definition of each array that was searched for one.
    pub(super) definitions: FxHashMap<ArrayKey, Option<ArrayDefinition>>,
    /// Whether the formula is plain, and has a scalar or a table that a set-up routine may define.
    pub(super) may_use_set_up: bool,
}

/// The effort that goes into a formula.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Detail {
    /// The formula has the same reads as the regions, and needs no other procedure or file for its constants.
    Plain,
    /// Short loops and sums are unrolled, and the values of module variables are looked up.
    Full,
    /// Like `Full`, for the value that a set-up routine stores.
    SetUp,
    /// Branches, small local arrays and short loops are followed, and the values of module variables are looked up.
    Followed,
}

/// Returns the formula of a statement at a position, unless it is too large. A procedure that is being summarised has a
/// formula only if each of its scalars has one definition, because a caller could not tell two of its choices apart.
/// The `accumulator` of the statement stays a symbol.
pub(super) fn splice(
    unit: &UnitContext<'_>,
    root: FlowPosition,
    statement: &LoweredStatement,
    accumulator: Option<VariableId>,
) -> Option<SplicedAssignment> {
    let mut splice = Splice { accumulator, ..Splice::new(unit, root, Detail::Plain) };
    splice.statement(statement, root, &Distance::new())?;
    Some(splice.finish())
}

/// Returns the formula of the assignment at a position with its short loops and sums unrolled, and with the values of
/// module variables, together with the reads of the statements in it. Returns `None` if that adds nothing.
///
/// # Errors
///
/// If the assignment adds to a total in a loop that cannot be unrolled.
pub(super) fn splice_in_detail(
    unit: &UnitContext<'_>,
    root: FlowPosition,
    statement: &LoweredStatement,
) -> Result<Option<(SplicedAssignment, Vec<Contribution>)>, Obstacle> {
    let mut splice = Splice::new(unit, root, Detail::Full);
    let result = match splice.loop_around_root(statement) {
        Some(id) => {
            let header = unit.values.tree.statements[unit.values.flow.loops.loops[id].header].span;
            Some(splice.total_of_loop(id, statement).ok_or(Obstacle::InnerLoop(header))?)
        }
        None => splice.assignment(root, Distance::new()),
    };
    if result.is_none() || !splice.has_detail {
        return Ok(None);
    }

    let mut reads = std::mem::take(&mut splice.reads);
    let has_empty_entries = splice.has_empty_entries;
    let spliced = splice.finish();
    // A zero entry of the table in `c(m)*f(i+m)` removes its term, so that element is not a point of the stencil.
    if has_empty_entries {
        remove_dropped_reads(&spliced, &mut reads);
    }
    Ok(Some((spliced, reads)))
}

/// Removes the reads whose elements the formula does not use, such as `f(i)` in `sum(c*f(i-1:i+1))` if `c(2)` is 0.
fn remove_dropped_reads(spliced: &SplicedAssignment, reads: &mut Vec<Contribution>) {
    let mut is_dropped = index_vec![true; spliced.elements.len()];
    for element in spliced.formula.used_nodes().filter_map(|(_, node)| node.element()) {
        is_dropped[element] = false;
    }
    let dropped = || spliced.elements.iter().zip(&is_dropped).filter(|(_, is_dropped)| **is_dropped);
    reads.retain(|site| {
        !dropped().any(|(element, _)| Rc::ptr_eq(&element.read, &site.read) && element.distance == site.distance)
    });
}

/// Returns whether an assignment can be part of a root's formula: it is in the root's loop nest, or outside all loops.
pub(super) fn may_be_spliced(values: &ValueContext<'_>, root: FlowPosition, source: FlowPosition) -> bool {
    values.flow.loops.innermost(source).is_none() || values.is_in_nest_of(root, source)
}

/// The properties of a node that decide how it is inlined.
#[derive(Clone, Copy)]
struct NodeFacts {
    /// Whether the value depends on an element.
    is_varying: bool,
    /// The value, if the node consists of literals and names for them.
    value: Option<Rational>,
    has_name: bool,
    /// Whether an integer division or a conversion has removed a fraction from the value.
    is_truncated: bool,
    /// Whether the value is 0 because an entry of a table is.
    is_empty_entry: bool,
    /// A hash of the operation and its operands.
    hash: u64,
    depth: usize,
}

/// Builds a formula. Its methods return the new node, or `None` if the formula cannot be built. A `distance` is the
/// number of iterations by which a statement precedes the root.
struct Splice<'a, 't> {
    unit: &'a UnitContext<'t>,
    values: &'a ValueContext<'t>,
    root: FlowPosition,
    /// The statement that uses the formula. It is the root, unless that defines an array.
    reader: FlowPosition,
    /// The number of array definitions through which the root was reached.
    nesting: usize,
    detail: Detail,
    /// The scalar that is not replaced in the root's own statement.
    accumulator: Option<VariableId>,
    definitions: FxHashMap<ArrayKey, Option<ArrayDefinition>>,
    nodes: IndexVec<NodeId, Node>,
    facts: IndexVec<NodeId, NodeFacts>,
    elements: IndexVec<ElementId, Contribution>,
    scalars: Vec<(NodeId, ScalarUse)>,
    /// The value of each assignment that was inlined, by its position and its age.
    assigned_values: FxHashMap<(FlowPosition, Distance), NodeId>,
    /// The value that each CALL that was inlined gives to a variable, by its position and its age.
    call_results: FxHashMap<(FlowPosition, VariableId, Distance), NodeId>,
    /// The definition of each name in the formulas of other procedures, by the hash of that name and definition.
    copied_definitions: FxHashMap<u64, NodeId>,
    /// The value of each named constant, and of each stored variable at a position, by its indices.
    stored_values: FxHashMap<(SymbolId, Vec<i64>, Option<FlowPosition>), Option<NodeId>>,
    /// The value of each stored definition, by its statement, its expression and the number of its element.
    defined_values: FxHashMap<(StatementId, Span, i64), NodeId>,
    /// Whether a stored definition is being inlined. Its reads have no offsets from the root.
    is_in_table: bool,
    /// The loop that is being unrolled.
    iteration: Option<Iteration>,
    /// The values that each unrolled loop leaves in its scalars, by its age.
    loop_results: FxHashMap<(LoopId, Distance), BTreeMap<VariableId, NodeId>>,
    /// Unless the formula is plain, all reads of the statements that were inlined.
    reads: Vec<Contribution>,
    /// Whether the formula differs from the plain one.
    has_detail: bool,
    /// See [`SplicedAssignment::may_use_set_up`].
    may_use_set_up: bool,
    /// Whether some elements were dropped because their entry in a table is 0.
    has_empty_entries: bool,
    /// For each array, the last change of it that its first element sees.
    array_versions: FxHashMap<ArrayKey, Option<FlowPosition>>,
    /// The statements that are being inlined.
    open_statements: Vec<FlowPosition>,
    /// The statements whose value returns to them in a later iteration of a loop around the root.
    running_totals: Vec<FlowPosition>,
    following: Following,
}

impl<'a, 't> Splice<'a, 't> {
    fn new(unit: &'a UnitContext<'t>, root: FlowPosition, detail: Detail) -> Self {
        Splice {
            unit,
            values: &unit.values,
            root,
            reader: root,
            nesting: 0,
            detail,
            accumulator: None,
            definitions: FxHashMap::default(),
            nodes: IndexVec::new(),
            facts: IndexVec::new(),
            elements: IndexVec::new(),
            scalars: Vec::new(),
            assigned_values: FxHashMap::default(),
            call_results: FxHashMap::default(),
            copied_definitions: FxHashMap::default(),
            stored_values: FxHashMap::default(),
            defined_values: FxHashMap::default(),
            is_in_table: false,
            iteration: None,
            loop_results: FxHashMap::default(),
            reads: Vec::new(),
            has_detail: false,
            may_use_set_up: false,
            has_empty_entries: false,
            array_versions: FxHashMap::default(),
            open_statements: Vec::new(),
            running_totals: Vec::new(),
            following: Following::default(),
        }
    }

    fn finish(self) -> SplicedAssignment {
        let Splice { nodes, elements, scalars, definitions, may_use_set_up, .. } = self;
        SplicedAssignment { formula: Formula { nodes }, elements, scalars, definitions, may_use_set_up }
    }

    /// Copies the nodes of a statement.
    fn statement(
        &mut self,
        statement: &LoweredStatement,
        position: FlowPosition,
        distance: &Distance,
    ) -> Option<NodeId> {
        if self.unit.max_nodes().is_exceeded_by(statement.nodes.len())
            || MAX_DEPTH.is_exceeded_by(self.open_statements.len())
        {
            return None;
        }
        self.open_statements.push(position);
        let value = self.copy_nodes(statement, position, distance);
        self.open_statements.pop();
        value
    }

    fn copy_nodes(
        &mut self,
        statement: &LoweredStatement,
        position: FlowPosition,
        distance: &Distance,
    ) -> Option<NodeId> {
        let mut copies: IndexVec<NodeId, NodeId> = IndexVec::with_capacity(statement.nodes.len());
        self.nodes.reserve(statement.nodes.len());
        self.facts.reserve(statement.nodes.len());
        let mut scalars = statement.scalars.iter().peekable();
        for (id, original) in statement.nodes.iter_enumerated() {
            let mut node = original.with_operands(|operand| copies[operand]);
            let scalar = scalars.next_if(|(scalar, _)| *scalar == id);
            // A scalar in the selector of an associate name is read at the ASSOCIATE statement.
            let read_position = scalar.map_or(position, |(_, scalar)| scalar.position);
            node.is_outdated |= (!self.is_in_table || self.reader != self.root)
                && node.symbol().and_then(Symbol::as_variable).is_some_and(|name| self.is_hidden(name, read_position));

            let is_followed = self.detail == Detail::Followed;
            copies.push(match (&original.operation, scalar) {
                (Operation::Symbol(name), Some(&(_, scalar))) if is_followed => {
                    self.followed_scalar(node, name, scalar)
                }
                (&Operation::Element(read), _) if is_followed => {
                    self.followed_element(node, &statement.reads[read], position)
                }
                (Operation::Symbol(name), Some(&(_, scalar))) => self.scalar(node, name, scalar, distance),
                (&Operation::Element(read), _) => {
                    match self.element_in_loop(&node, statement, &statement.reads[read]) {
                        Some(total) => self.use_of(node, total),
                        None => self.element(node, &statement.reads[read], position, distance),
                    }
                }
                _ => self.copied(node),
            }?);
        }

        // The reads in a loop that is not unrolled have no offsets.
        let has_offsets = self.iteration.is_some() || self.values.is_in_nest_of(self.root, position);
        if self.detail == Detail::Full && has_offsets && !self.is_in_table {
            self.reads
                .extend(statement.reads.iter().map(|read| Contribution::new(read, position, distance[..].into())));
        }
        copies.last().copied()
    }

    /// Inlines the assignment at a position.
    fn assignment(&mut self, position: FlowPosition, distance: Distance) -> Option<NodeId> {
        let key = (position, distance);
        if let Some(&value) = self.assigned_values.get(&key) {
            return Some(value);
        }

        let mut statement = self.unit.assignment(position)?;
        if self.detail != Detail::Plain {
            let unrolled = lower_unrolled(self.unit, position, &Bindings::new())?;
            self.has_detail |= unrolled.nodes.len() != statement.nodes.len();
            statement = Rc::new(unrolled);
        }

        // The statement may also be used outside the stored definition or the iteration that leads to it.
        let was_in_table = std::mem::replace(&mut self.is_in_table, self.detail == Detail::SetUp);
        let value = self.outside_iteration(|splice| splice.statement(&statement, position, &key.1));
        self.is_in_table = was_in_table;

        let mut value = value?;
        if self.running_totals.contains(&position) && self.facts[value].is_varying {
            let Node { span, is_integer, .. } = self.nodes[value];
            value = self.push(Node::new(Operation::Opaque(Function::RunningTotal, vec![value]), span, is_integer))?;
        }
        self.assigned_values.insert(key, value);
        Some(value)
    }

    /// Inlines the value that the CALL at a position gives to a variable, if the callee has a summary.
    fn call_result(&mut self, position: FlowPosition, variable: VariableId, distance: &Distance) -> Option<NodeId> {
        let result = SubroutineCall::at_position(self.unit, position, variable)?.reads_flowing_into(variable)?;
        // Without a formula, the callee is an unknown function that is named after it, as several results may be.
        let has_formula = matches!(result.nodes.last()?.operation, Operation::Sum(_));
        let key = (position, variable, distance.clone());
        if has_formula && !self.call_results.contains_key(&key) {
            let value = self.outside_iteration(|splice| splice.statement(&result, position, distance));
            self.call_results.insert(key.clone(), value?);
        }
        self.call_results.get(&key).copied()
    }

    /// Adds an array reference: an entry of a table, a symbol, or an element with offsets from the root.
    fn element(
        &mut self,
        node: Node,
        read: &Rc<ArrayReference>,
        position: FlowPosition,
        distance: &Distance,
    ) -> Option<NodeId> {
        // An element with constant subscripts may be a weight, as `c(1)` is after `data c /0.5, -0.5/`.
        let indices: Option<SmallVec<i64, 2>> = read.subscripts.iter().map(Subscript::as_constant).collect();
        if let Some(indices) = indices
            && read.array.components.is_empty()
            && read.is_known_array
            && let Some(value) = self.stored_value(read.array.symbol, &indices, position, node.span)
        {
            let table = read.spelling.to_expression();
            let entry = table.with_subscripts(indices.into_iter().map(ResolvedExpression::integer));
            let node = Node { constant: self.constant_kind(read.array.symbol, value), ..node };
            return self.named_value(node, &Symbol::Written(entry), value);
        }

        let version = self.values.version(position, read.array.symbol, None);
        // A comparison must see through `first = c(1)` before a loop, but such a read has no offsets from the root.
        if self.is_in_table || !self.values.is_comparing && !self.is_near_root(position) {
            return self.element_as_symbol(node, read, version, position, distance);
        }
        if self.detail == Detail::Full {
            self.has_detail |= self.array_definition(read, position).is_some();
        } else if read.subscripts.len() == 1 && read.array.components.is_empty() {
            let array = self.values.resolved.symbol(read.array.symbol);
            self.may_use_set_up |= (array.use_associated || array.in_common) && has_only_its_name(array);
        }

        // In `old = a(i); a(i) = 0; b(i) = a(i) - old`, the two reads are not values of one field.
        let mut operation =
            Operation::Element(self.elements.push(Contribution::new(read, position, distance[..].into())));
        let flow = self.values.flow;
        let changes_in_loop =
            self.iteration.as_ref().is_some_and(|iteration| flow.changes_in(iteration.id, read.array.symbol));
        // In a comparison, any call that was added would seem to change the formula.
        let is_compared =
            !self.values.is_comparing && (self.iteration.is_some() || self.values.is_in_nest_of(self.root, position));
        let mut spans_change = changes_in_loop;
        if is_compared && !changes_in_loop {
            let first_version = *self.array_versions.entry(read.array.clone()).or_insert(version);
            spans_change = first_version != version;
        }
        if spans_change {
            let element = self.push(Node::new(operation, node.span, node.is_integer))?;
            operation = Operation::Opaque(Function::ChangedElement, vec![element]);
        }
        self.push(Node { operation, ..node })
    }

    /// Adds an array reference that has no offsets from the root. `version` is the last change of its array.
    fn element_as_symbol(
        &mut self,
        node: Node,
        read: &ArrayReference,
        version: Option<FlowPosition>,
        position: FlowPosition,
        distance: &Distance,
    ) -> Option<NodeId> {
        let indices = read.subscripts.iter().flat_map(Subscript::values).map(|index| &index.form);
        let identity = FxBuildHasher.hash_one((&read.array, version, read.ordinal, Vec::from_iter(indices)));
        let reference = self.values.expression_context(position).resolve_span(read.span);
        let is_outdated = self.is_outdated(read.array.symbol, read.spelling.names().skip(1).last(), position, distance);
        // After `h = dz(k); k = k + 1`, `dz(k)` no longer denotes the element in `h`.
        let has_moved =
            !self.values.is_comparing && has_other_subscripts(self.values, read.span, [position, self.root], distance);
        let reference = if has_moved { unknown_element(&reference) } else { reference };
        let node = Node { operation: Operation::Symbol(Symbol::Written(reference)), identity, is_outdated, ..node };

        if self.detail != Detail::SetUp {
            return self.push(node);
        }
        match self.array_definition(read, position).cloned() {
            Some(definition) => self.nested_definition(definition.formula, node, Symbol::from(&read.spelling)),
            None => self.push(node),
        }
    }

    /// Returns whether the reads of a statement can be elements of the formula. Those in an inner loop are not among
    /// the reads of a plain formula's root, but they must keep an operator from holding.
    fn is_near_root(&self, position: FlowPosition) -> bool {
        let values = self.values;
        let is_in_loop = self.values.flow.loops.innermost(self.root).is_some();
        if self.detail == Detail::Followed {
            return !is_in_loop || values.common_loop(self.root, position).is_some();
        }
        let follows_inner_loops = !values.follows_all_loops() && (is_in_loop || self.detail == Detail::Full);
        values.is_in_nest_of(self.root, position)
            || follows_inner_loops && values.is_in_inner_loop_of(self.root, position)
    }

    /// Adds a node that is not a scalar or an element of this unit. The uses of a name in several copies of a function
    /// share their definition.
    fn copied(&mut self, mut node: Node) -> Option<NodeId> {
        if let Operation::Named(name, value) = &mut node.operation {
            node.is_outdated |= node.is_alias && self.nodes[*value].is_outdated;
            let hash = FxBuildHasher.hash_one((&name, self.facts[*value].hash));
            *value = *self.copied_definitions.entry(hash).or_insert(*value);
        }
        self.folded(node)
    }

    /// Returns the kind of a named constant, given its value. Returns `None` for a variable.
    fn constant_kind(&self, symbol: SymbolId, value: NodeId) -> Option<ConstantKind> {
        let constant = self.values.resolved.symbol(symbol);
        let SymbolKind::Parameter(_) = constant.kind else { return None };
        Some(ConstantKind::new(self.values.tree.names.text(constant.name), self.facts[value].value?))
    }

    /// Adds a use of a name that has a known definition.
    fn named_value(&mut self, node: Node, name: &Symbol, value: NodeId) -> Option<NodeId> {
        // A factor may be tuned to 0, but `1/3` is 0 by mistake.
        if self.facts[value].is_truncated && self.facts[value].value == Some(Rational::ZERO) {
            return self.use_of(node, value);
        }
        self.push(Node { operation: Operation::Named(name.clone(), value), identity: 0, ..node })
    }

    /// Adds a use of a value that needs no name.
    fn use_of(&mut self, node: Node, value: NodeId) -> Option<NodeId> {
        // The total of a long loop would otherwise be nested twice as deeply.
        if self.facts[value].is_varying && node.coefficient == Rational::ONE {
            return Some(value);
        }
        self.push(Node { operation: Operation::Sum(SmallVec::from([value])), identity: 0, ..node })
    }
}
