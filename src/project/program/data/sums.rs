//! Evaluates the integer expressions of a procedure as sums of sizes.
//!
//! A local variable that is assigned once stands for its expression. Any other local variable becomes an operand of the
//! sum, provided that it cannot change after the current statement.

use camfort_semantics::names::{Resolved, ScopeKind, SymbolId, SymbolKind};
use camfort_semantics::sums::linear_sum;
use camfort_syntax::forms::as_reference;
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{Argument, Expression, ExpressionKind, Name, Reference, StatementId, Tree, UnitId};
use rustc_hash::FxHashMap;

use super::declarations::line_of;
use super::naming::{DataClass, data_class};
use super::record::DataFormula;
use super::size::{SizeOperand, SizeSum, replace_operands, solve_for};
use crate::program::definitions::position::{ControlPosition, ControlPositions};
use crate::program::scan::{FileScan, VariableWrite, WriteKind};

/// The maximum number of copies between local variables, as in `m = n; k = m`, that are traced back to evaluate a
/// variable.
const MAX_COPIES: usize = 4;

/// Evaluates the integer expressions of one file as linear sums of sizes.
pub(super) struct SumEvaluator<'t> {
    pub scan: &'t FileScan<'t>,
    pub tree: &'t Tree,
    pub resolved: &'t Resolved,
    pub positions: ControlPositions<'t>,
    /// The assignments to sizes in each unit, with the data name of the size.
    stores: FxHashMap<Option<UnitId>, Vec<(String, &'t VariableWrite<'t>)>>,
}

/// The state while the value in one assignment, or the bounds in one ALLOCATE, are evaluated.
#[derive(Clone, Copy)]
struct SumContext<'c> {
    /// The source text of the object that the formula describes: `g` in `allocate (g%x(g%n))`.
    object: &'c str,
    /// The earliest statement whose expression the evaluation has used.
    first_read: StatementId,
    depth: usize,
}

impl<'t> SumEvaluator<'t> {
    /// Indexes the assignments to sizes in a file.
    pub(super) fn new(scan: &'t FileScan<'t>) -> Self {
        let (tree, resolved, positions) = (scan.tree, scan.resolved, ControlPositions::new(scan.tree));
        let mut evaluator = SumEvaluator { scan, tree, resolved, positions, stores: FxHashMap::default() };
        for write in &scan.text.writes {
            if let WriteKind::Assigned(_) = write.kind
                && let DataClass::Size(name) = evaluator.class(write.statement, &write.reference)
            {
                evaluator.stores.entry(tree.unit_of[write.statement]).or_default().push((name, write));
            }
        }
        evaluator
    }

    /// Returns whether a designator is a tracked integer scalar, ALLOCATABLE array or POINTER array, with its data
    /// name.
    pub(super) fn class(&self, statement: StatementId, reference: &Reference) -> DataClass {
        let Some(symbol) = self.scan.symbol(statement, reference) else { return DataClass::Unresolved };
        let components: Vec<Name> = reference.parts[1..].iter().map(|part| part.name.name).collect();
        data_class(self.tree, self.resolved, symbol, &components)
    }

    /// Returns the source text of a component's object (`g` for `g%nx`), or an empty string for a plain variable.
    pub(super) fn object(&self, statement: StatementId, reference: &Reference) -> String {
        let context = self.scan.context(statement);
        let mut text = String::new();
        for part in reference.parts.split_last().map_or(&[][..], |(_, object)| object) {
            text += self.tree.names.text(part.name.name);
            part.lists.iter().for_each(|subscripts| text += &context.text(subscripts.span));
            text.push('%');
        }
        text
    }

    /// Returns whether a symbol is a variable that the unit of a statement declares.
    pub(super) fn is_own_variable(&self, statement: StatementId, symbol: SymbolId) -> bool {
        let variable = self.resolved.symbol(symbol);
        let ScopeKind::Unit(unit) = self.resolved.scope_kind(variable.scope) else { return false };
        Some(unit) == self.tree.unit_of[statement]
            && !variable.use_associated
            && matches!(variable.kind, SymbolKind::Variable)
    }

    /// Returns whether a local variable cannot change from `statement` on.
    pub(super) fn is_unchanged_from(&self, statement: StatementId, symbol: SymbolId) -> bool {
        let variable = self.resolved.symbol(symbol);
        let Some(writes) = self.scan.writes_of(symbol) else { return false };
        let position = self.positions.position(statement);
        let is_earlier = |write: &&VariableWrite<'_>| {
            write.statement < statement
                && !matches!(write.kind, WriteKind::Aliased)
                && self.tree.unit_of[write.statement] == self.tree.unit_of[statement]
                && !position.may_precede(&self.positions.position(write.statement))
        };
        self.is_own_variable(statement, symbol) && !variable.is_pointer && writes.iter().all(is_earlier)
    }

    /// Evaluates an expression in terms of module variables and local variables.
    pub(super) fn sum(&self, statement: StatementId, expression: &Expression) -> Option<SizeSum> {
        self.evaluate(statement, expression, &mut SumContext { object: "", first_read: statement, depth: 0 })
    }

    fn evaluate(&self, id: StatementId, expression: &Expression, context: &mut SumContext<'_>) -> Option<SizeSum> {
        let initial_context = *context;
        // A local variable may be a copy of a constant.
        let constant = |operand: &Expression| {
            let copied_constant = || self.operand(id, as_reference(operand)?, &mut { initial_context })?.as_constant();
            self.scan.context(id).integer_constant(operand).or_else(copied_constant)
        };
        linear_sum(expression, &constant, &mut |summand| self.operand(id, as_reference(summand)?, context))
    }

    fn operand(&self, id: StatementId, reference: &Reference, context: &mut SumContext<'_>) -> Option<SizeSum> {
        let symbol = self.scan.symbol(id, reference)?;
        let is_variable = reference.parts.len() == 1;
        let class = self.class(id, reference);
        if let DataClass::Size(name) = &class {
            if is_variable {
                return Some(SizeSum::atom(SizeOperand::Variable(name.clone())));
            }
            if self.object(id, reference) == context.object {
                return Some(SizeSum::atom(SizeOperand::Sibling(name.clone())));
            }
        }
        self.resolved.type_of(self.tree, id, reference).filter(|type_| type_.is_integer())?;
        let variable = self.resolved.symbol(symbol);
        let (last, object) = reference.parts.split_last()?;
        let element = match last.lists.as_slice() {
            [] if is_variable && variable.shape.is_none() => None,
            [] if matches!(class, DataClass::Size(_)) && object.iter().all(|part| part.lists.is_empty()) => None,
            [subscripts] if is_variable => match subscripts.items.as_slice() {
                [subscript] => Some(self.scan.context(id).integer_constant(subscript.expression()?)?),
                _ => return None,
            },
            _ => return None,
        };
        if !self.is_unchanged_from(id, symbol) || self.resolved.has_pointer_component(self.tree, id, reference) {
            return None;
        }
        let name = self.object(id, reference) + self.tree.names.text(last.name.name);
        let copied_value = if reference.as_name().is_some() { self.copied_value(symbol, context) } else { None };
        copied_value.or_else(|| Some(SizeSum::atom(SizeOperand::Local(name, element))))
    }

    /// Returns the value of a local variable that is assigned exactly once and is undefined before that assignment.
    fn copied_value(&self, symbol: SymbolId, context: &mut SumContext<'_>) -> Option<SizeSum> {
        let variable = self.resolved.symbol(symbol);
        let [VariableWrite { statement, kind: WriteKind::Assigned(value), .. }] = self.scan.writes_of(symbol)? else {
            return None;
        };
        if variable.is_dummy || variable.is_saved || context.depth >= MAX_COPIES {
            return None;
        }
        let mut copy_context = SumContext { object: context.object, first_read: *statement, depth: context.depth + 1 };
        let sum = self.evaluate(*statement, value, &mut copy_context)?;
        if sum.as_constant().is_none() {
            context.first_read = context.first_read.min(copy_context.first_read);
        }
        Some(sum)
    }

    /// Evaluates the value or the bounds that a write sets. An entry `None` in `expressions` is an omitted lower bound,
    /// which is 1.
    pub(super) fn formula(&self, write: &VariableWrite<'_>, expressions: &[Option<&Expression>]) -> DataFormula {
        let id = write.statement;
        let object = self.object(id, &write.reference);
        let position = self.positions.position(id);
        let mut context = SumContext { object: &object, first_read: id, depth: 0 };
        let (mut sums, mut stores) = (Vec::new(), Vec::new());
        for expression in expressions {
            let sum =
                expression.map_or(Some(SizeSum::constant(1)), |expression| self.evaluate(id, expression, &mut context));
            sums.push(sum.and_then(|sum| {
                replace_operands(&sum, &mut |operand| {
                    let SizeOperand::Local(..) = operand else { return Some(SizeSum::atom(operand.clone())) };
                    let (store, sum) = self.stored_size(write, &position, &object, operand)?;
                    stores.push(store);
                    Some(sum)
                })
            }));
        }
        let first_read = self.positions.position(stores.iter().copied().fold(context.first_read, Ord::min));
        let stores = stores.iter().map(|store| store.raw()).collect();
        DataFormula { sums, first_read, stores, line: line_of(self.tree, id) }
    }

    /// Rewrites a local variable as a size in which the same procedure stores it: `n` becomes `f%n` after `f%n = n`.
    /// Also returns that assignment. A size is expressed only in terms of earlier sizes, so that no two sizes define
    /// each other.
    fn stored_size(
        &self,
        write: &VariableWrite<'_>,
        position: &ControlPosition,
        object: &str,
        local: &SizeOperand,
    ) -> Option<(StatementId, SizeSum)> {
        let is_allocation = matches!(write.kind, WriteKind::Allocated(_));
        self.stores.get(&self.tree.unit_of[write.statement])?.iter().find_map(|(name, store)| {
            let WriteKind::Assigned(value) = store.kind else { return None };
            if !is_allocation && store.statement >= write.statement || !mentions(self.tree, value, local) {
                return None;
            }
            let size = match self.object(store.statement, &store.reference) {
                text if text.is_empty() && object.is_empty() => SizeOperand::Variable(name.clone()),
                text if text == object => SizeOperand::Sibling(name.clone()),
                _ => return None,
            };
            let sum = solve_for(local, size, &self.sum(store.statement, value)?)?;
            self.positions.position(store.statement).accompanies(position).then_some((store.statement, sum))
        })
    }
}

/// Returns whether an expression may mention the local variable `local`. The test is much cheaper than an evaluation.
fn mentions(tree: &Tree, expression: &Expression, local: &SizeOperand) -> bool {
    let SizeOperand::Local(text, _) = local else { return false };
    let mut is_mentioned = false;
    walk_subexpressions(expression, &mut |subexpression| {
        if let ExpressionKind::Reference(reference) = &subexpression.kind {
            is_mentioned |= reference.parts.last().is_some_and(|part| text.ends_with(tree.names.text(part.name.name)));
        }
    });
    is_mentioned
}

/// Returns the lower and the upper bound of each dimension in ALLOCATE. `None` is an omitted lower bound.
pub(super) fn allocation_bounds(dimensions: &[Argument]) -> Option<Vec<Option<&Expression>>> {
    let mut bounds = Vec::new();
    for dimension in dimensions {
        let [lower, upper] = dimension.allocation_bounds();
        bounds.extend([lower, Some(upper?)]);
    }
    Some(bounds)
}
