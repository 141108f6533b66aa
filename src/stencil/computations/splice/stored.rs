//! The values of named constants, of tables, and of variables that are set once: by DATA, by an initial value, or by
//! assignments in a set-up routine.

use std::hash::BuildHasher;

use camfort_project::program::definitions::{Relation, shared_variable};
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::identity::{EntityId, UnitPath};
use camfort_semantics::names::{ImportOrigin, Resolved, Symbol, SymbolId, SymbolKind};
use camfort_semantics::procedures::FileProcedures;
use camfort_source::Span;
use camfort_syntax::{StatementKind, Tree, UnitId};
use oxc_index::IndexVec;
use rustc_hash::FxBuildHasher;

use super::{Detail, MAX_DEPTH, Splice};
use crate::computations::definitions::{ElementDefinition, position_in};
use crate::computations::function::{NoLibrary, ReadSummaries};
use crate::computations::lower::lower_element;
use crate::computations::position::Position;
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
        // A named constant has the same value at every position, so one entry serves all its uses.
        let key = (symbol, indices.to_vec(), (!is_constant).then_some(position));
        if let Some(&value) = self.stored_values.get(&key) {
            return value;
        }

        // A definition that depends on itself has no value.
        self.stored_values.insert(key.clone(), None);
        // The result is cached for all iterations of an unrolled loop, so it must not depend on the current one.
        let value = self.outside_iteration(|splice| match is_constant {
            true => splice.constant_value(symbol, indices, span),
            false => splice.variable_value(symbol, indices, position, span),
        });

        // A table that is computed from the fields of the statement is not a constant.
        let value = value.filter(|&value| !self.facts[value].is_varying);
        self.stored_values.insert(key, value);
        value
    }

    fn constant_value(&mut self, symbol: SymbolId, indices: &[i64], span: Span) -> Option<NodeId> {
        let constant = self.values.resolved.symbol(symbol);
        let element = position_in(constant, indices)?;

        // The definition shows the spacing that is folded into a weight. A comparison needs only the result.
        if !self.values.is_comparing
            && let Some([definition]) = self.unit.functions.definitions.of_element(symbol, indices).as_deref()
        {
            let defined = self.defined_value(definition);
            if defined.is_some() {
                return defined;
            }
        }
        let imported = self.imported_constant(symbol, indices, span);
        if imported.is_some() {
            return imported;
        }

        // Otherwise the number that name resolution has computed is used.
        let number = usize::try_from(Position::linear_index(&element)).ok()?;
        if indices.len() > 1 {
            return None;
        }
        let integer = if let SymbolKind::Parameter(Some(value)) = constant.kind {
            Some(value)
        } else {
            constant.elements.as_ref().and_then(|elements| elements.get(number).copied())
        };
        let value = integer.map(|value| value as f64).or_else(|| constant.real_element(number))?;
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
        let is_only_set_here =
            functions.procedures.is_local(flow.unit, variable) && tree.units[flow.unit].contains.is_none();
        // The flow of the unit knows its other scalars, apart from those that DATA or an internal procedure sets.
        let is_shared = variable.use_associated || variable.in_common;
        let may_be_stored =
            !indices.is_empty() || variable.is_saved || is_shared || !is_only_set_here || self.detail != Detail::Plain;
        let needs_no_value = self.values.follows_all_loops() && self.detail != Detail::Followed;
        if !may_be_stored || needs_no_value || !has_only_its_name(variable) {
            return None;
        }
        // A shared variable may need a search of all files, which is too slow for a plain formula.
        if is_shared && (self.detail == Detail::Plain || self.following.omits_set_up) {
            self.may_use_set_up = true;
            return None;
        }

        let definitions = if is_shared {
            let variable = shared_variable(tree, resolved, symbol)?;
            let relation = functions.library.relation(&variable, indices, &UnitPath::new(tree, flow.unit))?;
            match functions.definitions.by_relation(&relation, (&variable, indices), Some(flow.unit)) {
                Some(definitions) => definitions,
                None => {
                    // The definition is in another file.
                    let formula = functions.library.related_value(&relation, &variable, indices)?;
                    return self.import(&self.with_namesakes(formula), span);
                }
            }
        } else {
            functions.definitions.of_element(symbol, indices)?
        };

        let last = definitions.last()?;
        let set_up_unit = tree.unit_of[last.statement].filter(|&unit| unit != flow.unit && !last.is_initial);
        let value = match set_up_unit {
            Some(_) if is_shared => self.import(&self.with_namesakes(last_value(functions, last)?), span)?,
            Some(_) if self.detail == Detail::Plain => {
                self.may_use_set_up = true;
                return None;
            }
            Some(unit) => self.import(&self.with_namesakes(value_at_end(functions, unit, symbol, indices)?), span)?,
            None => self.lasting_value(self.only_definition(symbol, &definitions, position)?)?,
        };
        self.has_detail = true;
        Some(value)
    }

    /// Adds the value of a definition that is a declaration or is in this unit, if it is the same whenever it runs.
    fn lasting_value(&mut self, definition: &ElementDefinition<'_>) -> Option<NodeId> {
        let flow = self.values.flow;
        let at = flow.position(definition.statement);
        // In a loop, only a number is the same in every iteration.
        let is_repeated = !definition.is_initial && at.is_some_and(|at| flow.loops.innermost(at).is_some());
        self.defined_value(definition).filter(|&value| !is_repeated || self.facts[value].value.is_some())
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
            // A call through an ENTRY skips the assignment.
            Detail::Plain | Detail::Full | Detail::Followed => {
                kinds(at, position).any(|kind| matches!(kind, StatementKind::Entry { .. }))
            }
        };

        // Without any other definition, the variable has either this value or none.
        let is_certain = definitions.len() == 1 || flow.always_precedes(at, position) && is_last && !is_hidden;
        is_certain.then_some(last)
    }

    /// Adds the value of a definition that is a declaration, or is in this unit.
    fn defined_value(&mut self, definition: &ElementDefinition<'_>) -> Option<NodeId> {
        let (value, element) = definition.value.as_ref()?;
        let position = if definition.is_initial {
            FlowPosition::default()
        } else {
            self.values.flow.position(definition.statement)?
        };
        let key = (definition.statement, value.span, Position::linear_index(element));
        // All expressions of one macro expansion have the same span, so the key does not distinguish them.
        if let Some(&value) = self.defined_values.get(&key)
            && !self.values.tree.is_from_macro(definition.statement)
        {
            return Some(value);
        } else if MAX_DEPTH.is_exceeded_by(self.open_statements.len()) {
            return None;
        }

        let is_integer = self.values.resolved.symbol(definition.symbol).type_.is_some_and(|type_| type_.is_integer());
        let statement = lower_element(self.unit, (definition.statement, position), value, element, is_integer);
        let outer = std::mem::replace(&mut self.is_in_table, true);
        let value = self.statement(&statement, position, &Distance::new());
        self.is_in_table = outer;
        self.defined_values.extend(value.map(|value| (key, value)));
        value
    }

    /// Adds the value that its module gives a use-associated constant, if the formula is detailed.
    fn imported_constant(&mut self, symbol: SymbolId, indices: &[i64], span: Span) -> Option<NodeId> {
        let ValueContext { tree, resolved, .. } = *self.values;
        if self.detail == Detail::Plain {
            return None;
        }
        let origin = resolved.origin(tree, symbol)?;
        self.import(&self.with_namesakes(self.unit.functions.library.constant_value(&origin, indices)?), span)
    }

    /// Copies a formula without elements from another unit. `span` stands for its text in another file.
    pub(super) fn import(&mut self, formula: &Formula, span: Span) -> Option<NodeId> {
        let mut copies: IndexVec<NodeId, NodeId> = IndexVec::with_capacity(formula.nodes.len());
        for original in &formula.nodes {
            let node = original.with_operands(|operand| copies[operand]);
            copies.push(self.copied(Node { span: if node.is_foreign { span } else { node.span }, ..node })?);
        }
        self.has_detail = true;
        copies.last().copied()
    }

    /// Returns the formula of a stored value, unless that depends on the fields of a statement. `is_foreign` prepares
    /// it for use in another unit.
    pub(super) fn into_value(self, value: NodeId, is_foreign: bool) -> Option<Formula> {
        let (&ValueContext { tree, resolved, flow, .. }, mut nodes) = (self.values, self.nodes);
        if is_foreign {
            for (id, scalar) in &self.scalars {
                nodes[*id].is_argument = resolved.symbol(scalar.symbol).is_dummy;
            }
            let is_local =
                |symbol: &Symbol| self.unit.functions.procedures.is_local(flow.unit, symbol) && !symbol.in_common;
            for node in &mut nodes {
                let name = node.symbol().and_then(|symbol| tree.names.get(symbol.expression()?.leading_name()?));
                let symbol = name.and_then(|name| resolved.symbol_at(flow.statements[self.root], name));
                node.is_out_of_scope |= symbol.is_some_and(|symbol| is_local(resolved.symbol(symbol)));
            }
            // A variable may have had another value then.
            let unit_path = tree.unit_path(flow.unit);
            for node in nodes.iter_mut().filter(|node| node.identity != 0) {
                node.identity = FxBuildHasher.hash_one((&unit_path, node.identity));
            }
        }
        nodes.truncate(value.index() + 1);
        (!self.facts[value].is_varying).then_some(Formula { nodes })
    }
}

/// Returns whether a variable can be defined only by statements that name it.
pub(in crate::computations) fn has_only_its_name(variable: &Symbol) -> bool {
    let has_alias = variable.may_have_aliases() || variable.is_volatile;
    let is_shared = variable.is_dummy || variable.is_result || variable.is_doubtful;
    matches!(variable.kind, SymbolKind::Variable) && !has_alias && !is_shared
}

/// Returns the value that a local variable or a named constant has at the end of a unit, for use in another unit.
fn value_at_end(functions: &ReadSummaries<'_>, unit: UnitId, symbol: SymbolId, indices: &[i64]) -> Option<Formula> {
    set_up_formula(functions, unit, &|splice| splice.stored_value(symbol, indices, splice.root, Span::default()))
}

/// Returns the value that the last definition of a shared variable gives it, for use in another unit.
fn last_value(functions: &ReadSummaries<'_>, definition: &ElementDefinition<'_>) -> Option<Formula> {
    let unit = functions.procedures.tree.unit_of[definition.statement]?;
    set_up_formula(functions, unit, &|splice| splice.lasting_value(definition))
}

/// Returns the formula that `find` builds in a unit, unless that depends on the fields of a statement.
fn set_up_formula(
    functions: &ReadSummaries<'_>,
    unit: UnitId,
    find: &dyn Fn(&mut Splice<'_, '_>) -> Option<NodeId>,
) -> Option<Formula> {
    with_set_up_unit(functions, unit, |context| {
        let end = context.values.flow.statements.last_idx();
        let mut splice = Splice { is_in_table: true, ..Splice::new(context, end, Detail::SetUp) };
        let value = find(&mut splice)?;
        splice.into_value(value, true)
    })
}

/// Analyses another unit for `find`, unless that is being done already.
pub(super) fn with_set_up_unit<T>(
    functions: &ReadSummaries<'_>,
    unit: UnitId,
    find: impl FnOnce(&UnitContext<'_>) -> Option<T>,
) -> Option<T> {
    let FileProcedures { tree, resolved, .. } = *functions.procedures;
    // Two set-up routines may depend on each other.
    let _open = functions.open_set_up.try_borrow_mut().ok()?;
    let flow = functions.conservative_flow(unit);
    find(&UnitContext::new(ValueContext::new(tree, resolved, &flow, &functions.lower_bounds), functions, false))
}

/// Returns the value of a named constant, or of one of its elements, given the file of its module.
pub fn constant_in_module(
    tree: &Tree,
    resolved: &Resolved,
    origin: &ImportOrigin<'_>,
    indices: &[i64],
) -> Option<Formula> {
    let is_module = |&unit: &UnitId| tree.module_name(unit).is_some_and(|name| tree.names.text(name) == origin.module);
    let module = tree.units.indices().find(is_module)?;
    let name = tree.names.get(origin.name)?;
    let symbol = resolved.symbol_at(tree.units[module].last, name)?;
    foreign_formula(tree, resolved, &|functions| {
        if functions.definitions.may_hide(name) { None } else { value_at_end(functions, module, symbol, indices) }
    })
}

/// Returns the value that the statements of a relation give a shared variable or an element, given their file.
pub fn value_in_file(
    tree: &Tree,
    resolved: &Resolved,
    relation: &Relation,
    variable: &EntityId,
    indices: &[i64],
) -> Option<Formula> {
    foreign_formula(tree, resolved, &|functions| {
        last_value(functions, functions.definitions.by_relation(relation, (variable, indices), None)?.last()?)
    })
}

fn foreign_formula(
    tree: &Tree,
    resolved: &Resolved,
    find: &dyn Fn(&ReadSummaries<'_>) -> Option<Formula>,
) -> Option<Formula> {
    let procedures = FileProcedures::new(tree, resolved);
    let mut formula = find(&ReadSummaries::new(&procedures, &NoLibrary))?;
    formula.mark_as_foreign();
    Some(formula)
}
