//! The values of named constants, of tables, and of variables that are set once: by DATA, by an initial value, or by
//! assignments in one procedure.

use std::hash::BuildHasher;

use camfort_semantics::flow::{FlowPosition, unit_flow};
use camfort_semantics::names::{ImportOrigin, Resolved, ScopeKind, Symbol, SymbolId, SymbolKind};
use camfort_semantics::procedures::FileProcedures;
use camfort_source::{Span, limits};
use camfort_syntax::{StatementKind, Tree, UnitId};
use oxc_index::IndexVec;
use rustc_hash::FxBuildHasher;

use super::{Detail, MAX_DEPTH, Splice};
use crate::computations::definitions::{ElementDefinition, position_in};
use crate::computations::function::{NoLibrary, ReadSummaries, variable_path};
use crate::computations::lower::{Position, lower_element};
use crate::computations::unit::UnitContext;
use crate::formula::{Formula, Node, NodeId};
use crate::indices::{Distance, ValueContext};

impl<'t> Splice<'_, 't> {
    /// Returns the only value that a variable or named constant, or one of its elements, can have at a position.
    pub(super) fn stored_value(
        &mut self,
        symbol: SymbolId,
        indices: &[i64],
        position: FlowPosition,
        span: Span,
    ) -> Option<NodeId> {
        let variable = self.values.resolved.symbol(symbol);
        let is_constant = matches!(variable.kind, SymbolKind::Parameter(_));
        let key = (symbol, indices.to_vec(), (!is_constant).then_some(position));
        if let Some(&value) = self.stored_values.get(&key) {
            return value;
        }
        // A definition that depends on itself has no value.
        self.stored_values.insert(key.clone(), None);
        let iteration = self.iteration.take();
        let value = match is_constant {
            true => self.constant_value(symbol, indices, span),
            false => self.variable_value(symbol, indices, position, span),
        };
        self.iteration = iteration;
        // A table that is computed from the fields of the statement is no constant.
        let value = value.filter(|&value| !self.facts[value].is_varying);
        self.stored_values.insert(key, value);
        value
    }

    fn constant_value(&mut self, symbol: SymbolId, indices: &[i64], span: Span) -> Option<NodeId> {
        let constant = self.values.resolved.symbol(symbol);
        let element = position_in(constant, indices)?;
        // The definition shows the spacing that is folded into a weight. A comparison needs only the result.
        let definitions =
            (!self.values.is_comparing).then(|| self.unit.functions.definitions.of_element(symbol, indices));
        if let Some([definition]) = definitions.flatten().as_deref()
            && let Some(value) = self.defined_value(constant, definition)
        {
            return Some(value);
        } else if let Some(value) = self.imported_value(symbol, indices, span) {
            return Some(value);
        }
        let number = usize::try_from(Position::linear_index(&element)).ok().filter(|_| indices.len() <= 1)?;
        let integer = if let SymbolKind::Parameter(Some(value)) = constant.kind {
            Some(value)
        } else {
            constant.elements.as_ref().and_then(|elements| elements.get(number).copied())
        };
        let value =
            integer.map(|value| value as f64).or_else(|| constant.real_values.as_ref()?.get(number).copied())?;
        self.push(Node::number(value, span, integer.is_some()))
    }

    fn variable_value(
        &mut self,
        symbol: SymbolId,
        indices: &[i64],
        position: FlowPosition,
        span: Span,
    ) -> Option<NodeId> {
        let (&ValueContext { tree, resolved, flow, .. }, functions) = (self.values, self.unit.functions);
        let variable = resolved.symbol(symbol);
        let is_local = functions.procedures.is_local(flow.unit, variable);
        // The flow of the unit already knows its other scalars, apart from those in DATA.
        let may_be_stored = !indices.is_empty() || variable.is_saved || !is_local || self.detail != Detail::Plain;
        let is_wanted = self.detail != Detail::Plain || !variable.use_associated;
        if !may_be_stored || !is_wanted || self.values.follows_all_loops() || !has_only_its_name(variable) {
            return None;
        }
        let (path, definitions) = (&tree.source.texts.root().path, functions.definitions.of_element(symbol, indices)?);
        // The unit that asked for the value of a set-up routine examines the other files itself.
        let is_requested = self.detail == Detail::SetUp && self.open_statements.is_empty();
        let is_imported = resolved.origin(tree, symbol).is_some_and(|origin| origin.file != &**path);
        if !is_requested && (is_imported || definitions.is_empty()) {
            return self.imported_value(symbol, indices, span);
        }
        let last_assignment = definitions.iter().rfind(|definition| !definition.is_initial);
        let value = match last_assignment.and_then(|last| tree.unit_of[last.statement]) {
            Some(unit) if unit != flow.unit && self.detail == Detail::Plain => return None,
            Some(unit) if unit != flow.unit => self.import(&set_up_formula(functions, unit, symbol, indices)?, span)?,
            _ => {
                let definition = self.only_definition(symbol, &definitions, position)?;
                let at = flow.position(definition.statement).filter(|_| !definition.is_initial);
                // In a loop, only a number is the same in every iteration.
                let is_repeated = at.is_some_and(|at| flow.loops.innermost(at).is_some());
                let value = self.defined_value(variable, definition)?;
                Some(value).filter(|&value| !is_repeated || self.facts[value].value.is_some())?
            }
        };
        self.has_detail = true;
        let is_shared = variable.use_associated && !is_requested;
        (!is_shared || !functions.library.may_be_defined_outside(path, &variable_path(tree, resolved, symbol)))
            .then_some(value)
    }

    /// Returns the definition whose value a variable has at a position, among all those in this unit.
    fn only_definition<'d>(
        &self,
        symbol: SymbolId,
        definitions: &'d [ElementDefinition<'t>],
        position: FlowPosition,
    ) -> Option<&'d ElementDefinition<'t>> {
        let (values, flow) = (self.values, self.values.flow);
        if let [only @ ElementDefinition { is_initial: true, .. }] = definitions {
            return Some(only);
        }
        let assignments = definitions.iter().filter(|definition| !definition.is_initial);
        let assignments: Vec<_> = assignments
            .map(|definition| Some((flow.position(definition.statement)?, definition)))
            .collect::<Option<_>>()?;
        let &(at, last) = assignments.iter().rfind(|(at, _)| *at < position)?;
        // A later definition could reach the position in a cycle, and would then begin a version there.
        let is_last = assignments.iter().all(|(at, _)| *at < position) || {
            let version = values.version(position, symbol, None)?;
            flow.effects.changes.binary_search(&(symbol, version)).is_ok() && flow.loops.innermost(position).is_none()
        };
        let kinds = |first: FlowPosition, end: FlowPosition| {
            flow.statements[first..end].iter().map(|&statement| &values.tree.statements[statement].kind)
        };
        let is_hidden = match self.detail {
            // Another procedure could run with an earlier value.
            Detail::SetUp => {
                assignments.len() < definitions.len()
                    || kinds(assignments[0].0, at).any(|kind| !matches!(kind, StatementKind::Assignment { .. }))
            }
            Detail::Plain | Detail::Full => kinds(at, position).any(|kind| matches!(kind, StatementKind::Entry { .. })),
        };
        // Without any other definition, the variable has either this value or none.
        let is_certain = definitions.len() == 1 || flow.always_precedes(at, position) && is_last && !is_hidden;
        is_certain.then_some(last)
    }

    /// Adds the value of a definition that is a declaration, or is in this unit.
    fn defined_value(&mut self, variable: &Symbol, definition: &ElementDefinition<'t>) -> Option<NodeId> {
        let (value, element) = definition.value.as_ref()?;
        let position = if definition.is_initial {
            FlowPosition::default()
        } else {
            self.values.flow.position(definition.statement)?
        };
        let key = (definition.statement, value.span, Position::linear_index(element));
        if let Some(&value) = self.defined_values.get(&key).filter(|_| !self.values.tree.is_from_macro(key.0)) {
            return Some(value);
        } else if limits::exceeds!(self.open_statements.len(), MAX_DEPTH) {
            return None;
        }
        let is_integer = variable.type_.is_some_and(|type_| type_.is_integer());
        let statement = lower_element(self.unit, (definition.statement, position), value, element, is_integer);
        let outer = std::mem::replace(&mut self.is_in_table, true);
        let value = self.statement(&statement, position, &Distance::new());
        self.is_in_table = outer;
        self.defined_values.extend(value.map(|value| (key, value)));
        value
    }

    /// Adds the value that the module of a use-associated name gives it, if the formula is detailed.
    fn imported_value(&mut self, symbol: SymbolId, indices: &[i64], span: Span) -> Option<NodeId> {
        let ValueContext { tree, resolved, .. } = *self.values;
        let origin = (self.detail != Detail::Plain).then(|| resolved.origin(tree, symbol))??;
        let is_constant = matches!(resolved.symbol(symbol).kind, SymbolKind::Parameter(_));
        self.import(&self.unit.functions.library.module_value(&origin, is_constant, indices)?, span)
    }

    /// Copies a formula without elements from another unit. `span` stands for its text in another file.
    fn import(&mut self, formula: &Formula, span: Span) -> Option<NodeId> {
        let mut copies: IndexVec<NodeId, NodeId> = IndexVec::with_capacity(formula.nodes.len());
        for original in &formula.nodes {
            let node = original.with_operands(|operand| copies[operand]);
            copies.push(self.copied(Node { span: if node.is_foreign { span } else { node.span }, ..node })?);
        }
        self.has_detail = true;
        copies.last().copied()
    }
}

/// Returns whether a variable can be defined only by statements that name it.
fn has_only_its_name(variable: &Symbol) -> bool {
    let has_alias = variable.is_pointer || variable.is_target || variable.is_equivalenced || variable.is_volatile;
    let is_shared = variable.is_dummy || variable.is_result || variable.in_common || variable.is_doubtful;
    matches!(variable.kind, SymbolKind::Variable) && !has_alias && !is_shared
}

/// Returns the value that a variable or named constant has at the end of a unit, for use in another unit.
fn set_up_formula(functions: &ReadSummaries<'_>, unit: UnitId, symbol: SymbolId, indices: &[i64]) -> Option<Formula> {
    let FileProcedures { tree, resolved, .. } = *functions.procedures;
    // Two set-up routines may depend on each other.
    let _open = functions.open_set_up.try_borrow_mut().ok()?;
    let flow = unit_flow(
        tree,
        resolved,
        unit,
        functions.procedures.statements(unit).to_vec(),
        functions.conservative_effects(unit),
    );
    let context = UnitContext::new(ValueContext::new(tree, resolved, &flow, &functions.lower_bounds), functions, false);
    let end = flow.statements.last_idx();
    let mut splice = Splice { is_in_table: true, ..Splice::new(&context, end, Detail::SetUp) };
    let value = splice.stored_value(symbol, indices, end, Span::default())?;
    let mut nodes = splice.nodes;
    for (id, scalar) in splice.scalars {
        nodes[id].is_argument = resolved.symbol(scalar.symbol).is_dummy;
    }
    nodes.truncate(value.index() + 1);
    // A variable may have had another value then.
    let unit_path = tree.unit_path(unit);
    nodes
        .iter_mut()
        .filter(|node| node.identity != 0)
        .for_each(|node| node.identity = FxBuildHasher.hash_one((&unit_path, node.identity)));
    Some(Formula { nodes })
}

/// Returns the only value that a file gives to a variable or named constant of a module, or to an element. The result
/// is `Some(None)` if the file does not define it, and `None` if the value is unknown.
pub fn module_value(
    tree: &Tree,
    resolved: &Resolved,
    origin: &ImportOrigin<'_>,
    indices: &[i64],
) -> Option<Option<Formula>> {
    let path = format!("{}::{}", origin.module, origin.name);
    let is_wanted = |&symbol: &SymbolId| {
        resolved.symbol(symbol).use_associated || tree.names.text(resolved.symbol(symbol).name) == origin.name
    };
    let symbols = (0..resolved.symbols().count()).map(SymbolId::new).filter(is_wanted);
    let symbol = symbols.into_iter().find(|&symbol| variable_path(tree, resolved, symbol) == path)?;
    let procedures = FileProcedures::new(tree, resolved);
    let functions = ReadSummaries::new(&procedures, &NoLibrary);
    let variable = resolved.symbol(symbol);
    let unit = if let (SymbolKind::Parameter(_), ScopeKind::Unit(module)) =
        (&variable.kind, resolved.scope_kind(variable.scope))
    {
        Some(module).filter(|_| !functions.definitions.may_hide(variable.name))?
    } else {
        let definitions = functions.definitions.of_element(symbol, indices)?;
        let Some(last) = definitions.last() else { return Some(None) };
        tree.unit_of[last.statement]?
    };
    let mut formula = set_up_formula(&functions, unit, symbol, indices)?;
    formula.mark_as_foreign();
    Some(Some(formula))
}
