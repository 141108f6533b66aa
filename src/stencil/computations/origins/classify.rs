//! Finds the base of each subscript that has no DO variable.

use std::cell::OnceCell;

use camfort_semantics::flow::{DefinitionKind, FlowPosition, SsaValue, canonical_symbol};
use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_source::{Span, limits};
use camfort_syntax::forms::ShiftedExpression;
use camfort_syntax::visit::{walk_expressions, walk_references};
use camfort_syntax::{ArgumentValue, DoControl, Expression, Name, StatementKind};
use rustc_hash::FxHashSet;

use super::{BaseKind, BasedIndex};
use crate::computations::contribution::Contribution;
use crate::computations::coordinate::{ClassifiedRead, Coordinate, classify_subscript, classify_with_fallback};
use crate::computations::subscript::{Subscript, SubscriptKind};
use crate::computations::unit::UnitContext;
use crate::indices::{Index, IndexAtom, IndexSum, ValueContext};

/// The maximum length of a chain of assignments such as `ip = i + 1` that is followed to an origin.
const MAX_COPIES: usize = 8;

/// A scalar plus a constant, as evaluated at one statement.
#[derive(Clone, Copy)]
struct ScalarUse {
    position: FlowPosition,
    symbol: SymbolId,
    offset: i64,
}

/// Classifies the subscripts of one program unit.
pub(super) struct Bases<'u, 't> {
    unit: &'u UnitContext<'t>,
    /// The names in the bounds of arrays, loops and sections.
    names_in_bounds: OnceCell<FxHashSet<Name>>,
}

impl<'u, 't> Bases<'u, 't> {
    pub(super) fn new(unit: &'u UnitContext<'t>) -> Self {
        Bases { unit, names_in_bounds: OnceCell::new() }
    }

    /// Classifies the reads of one array, with the bases of their subscripts. Returns `None` if no subscript has a
    /// base, or if a subscript cannot be classified.
    pub(super) fn classify_reads(
        &self,
        root: FlowPosition,
        contributions: &[&Contribution],
    ) -> Option<Vec<ClassifiedRead>> {
        let bases: Vec<_> = contributions.iter().map(|contribution| self.subscript_bases(root, contribution)).collect();
        bases.iter().flatten().flatten().next()?;
        let mut reads = Vec::with_capacity(contributions.len());
        for (contribution, bases) in contributions.iter().zip(bases) {
            let first = reads.len();
            let mut fallback = |dimension: usize| bases[dimension].as_ref().map(BasedIndex::absolute);
            classify_with_fallback(&self.unit.values, root, contribution, &mut reads, &mut fallback).ok()?;
            for read in &mut reads[first..] {
                read.subscripts.iter_mut().zip(&bases).for_each(|(subscript, base)| subscript.based.clone_from(base));
            }
        }
        Some(reads)
    }

    /// Returns the base of each subscript of a reference, if the base still has the same value at the root.
    pub(super) fn subscript_bases(&self, root: FlowPosition, reference: &Contribution) -> Vec<Option<BasedIndex>> {
        reference.read.subscripts.iter().map(|subscript| self.base(root, reference, subscript)).collect()
    }

    fn base(&self, root: FlowPosition, reference: &Contribution, subscript: &Subscript) -> Option<BasedIndex> {
        let (values, position) = (&self.unit.values, reference.position);
        let SubscriptKind::Index(indices) = &subscript.kind else { return None };
        let has_counter = |index: &Index| {
            index.is_linear() && index.variables().any(|symbol| values.is_loop_counter(position, symbol))
        };
        if indices.iter().all(has_counter) || indices.iter().any(|index| index.inside.runs_over) {
            return None;
        }
        // A name in an inlined function belongs to another scope.
        let written_scalar = subscript.name_with_offset.filter(|_| reference.read.ordinal == 0);
        let written_scalar = written_scalar.and_then(|(name, offset)| self.scalar_use(position, name, offset));
        let Ok(candidates) = classify_subscript(values, root, position, &reference.distance, subscript) else {
            let scalar = written_scalar
                .or_else(|| self.passed_scalar(position, indices).filter(|_| reference.read.ordinal != 0))?;
            let source = self.trace_to_source(root, scalar).filter(|_| reference.distance.is_empty())?;
            return self.is_set_in_loop(source).then(|| self.based_index(BaseKind::List, source, subscript.span));
        };
        let ([index], Some(Coordinate::Absolute(_))) = (indices.as_slice(), candidates.first_interior()) else {
            return None;
        };
        let mut symbols = index.variables().chain(index.inside.arrays.iter().copied());
        let is_in_loop = values.common_loop(root, position).is_some();
        if !is_in_loop && !symbols.all(|symbol| self.is_unchanged(symbol, position, root)) {
            return None;
        }
        let source = as_scalar(position, &index.form).and_then(|scalar| self.trace_to_source(root, scalar));
        if let Some(source) = source.filter(|source| self.is_point(source.symbol)) {
            return Some(self.based_index(BaseKind::Point, source, subscript.span));
        }
        // In a specification, only the name of a constant stands for a number.
        let is_constant = |symbol| matches!(values.resolved.symbol(symbol).kind, SymbolKind::Parameter(_));
        let written_scalar =
            written_scalar.filter(|scalar| index.form.as_constant().is_none() || is_constant(scalar.symbol));
        Some(BasedIndex {
            kind: BaseKind::Row,
            name: written_scalar.map(|scalar| self.spelling(scalar.symbol, subscript.span)),
            form: index.form.clone(),
            offset: written_scalar.map_or(index.form.constant_term(), |scalar| scalar.offset),
        })
    }

    fn scalar_use(&self, position: FlowPosition, name: Name, offset: i64) -> Option<ScalarUse> {
        let ValueContext { resolved, flow, .. } = self.unit.values;
        let symbol = canonical_symbol(resolved, resolved.symbol_at(flow.statements[position], name)?);
        Some(ScalarUse { position, symbol, offset })
    }

    fn based_index(&self, kind: BaseKind, ScalarUse { symbol, offset, .. }: ScalarUse, span: Span) -> BasedIndex {
        let form = IndexSum::atom(IndexAtom::Variable(symbol)).with_constant(offset);
        BasedIndex { kind, name: Some(self.spelling(symbol, span)), form, offset }
    }

    /// Returns the name of a symbol, in the letter case that it has in a subscript.
    fn spelling(&self, symbol: SymbolId, subscript: Span) -> Box<str> {
        let ValueContext { tree, resolved, .. } = self.unit.values;
        let name = tree.names.text(resolved.symbol(symbol).name).as_bytes();
        let mut words = camfort_source::words(tree.source.texts.bytes(subscript));
        String::from_utf8_lossy(words.find(|word| word.eq_ignore_ascii_case(name)).unwrap_or(name)).into()
    }

    /// Expresses a subscript inside a callee by one of the scalars in the call.
    fn passed_scalar(&self, position: FlowPosition, indices: &[Index]) -> Option<ScalarUse> {
        let ([index], values) = (indices, &self.unit.values) else { return None };
        let effects = &values.flow.effects;
        let matching_use = |use_index: usize| {
            let symbol = effects.variables.symbol(effects.uses[use_index].variable);
            let scalar_values = values.scalar_values(position, symbol).filter(|candidates| candidates.len() == 1)?;
            Some(ScalarUse { position, symbol, offset: index.form.distance_from(&scalar_values[0].form)? })
        };
        as_scalar(position, &index.form).or_else(|| values.flow.uses_at(position).find_map(matching_use))
    }

    /// Follows assignments such as `ip = i + 1` back to the first scalar that still has its value at the root.
    fn trace_to_source(&self, root: FlowPosition, mut scalar: ScalarUse) -> Option<ScalarUse> {
        let is_current = |scalar: &ScalarUse| self.is_unchanged(scalar.symbol, scalar.position, root);
        let mut copy_count = 0;
        while let Some(source) = self.substitute_copy(scalar).filter(is_current)
            && !limits::exceeds!(copy_count, MAX_COPIES)
        {
            (scalar, copy_count) = (source, copy_count + 1);
        }
        Some(scalar).filter(is_current)
    }

    /// Rewrites `ip` as `i + 1`, if `ip = i + 1` is the only definition that reaches it.
    fn substitute_copy(&self, scalar: ScalarUse) -> Option<ScalarUse> {
        let values = &self.unit.values;
        let value = values.flow.values.value_by_use[self.use_index(scalar.symbol, scalar.position)?]?;
        let SsaValue::Defined(definition) = values.flow.values.all[value] else { return None };
        let definition = values.flow.effects.definitions[definition];
        let (_, right) =
            values.assignment(definition.position).filter(|_| definition.kind == DefinitionKind::Assignment)?;
        let ShiftedExpression { name, offset, .. } = ShiftedExpression::new(right);
        let source = self.scalar_use(definition.position, name?, offset.checked_add(scalar.offset)?)?;
        values.is_integer(source.symbol).then_some(source)
    }

    fn use_index(&self, symbol: SymbolId, position: FlowPosition) -> Option<usize> {
        let flow = self.unit.values.flow;
        let variable = flow.effects.variables.get(symbol, Vec::new())?;
        flow.uses_at(position).find(|&index| flow.effects.uses[index].variable == variable)
    }

    /// Returns whether a variable has the same value at a root as at a statement that flows to the root.
    fn is_unchanged(&self, symbol: SymbolId, use_position: FlowPosition, root: FlowPosition) -> bool {
        let values = &self.unit.values;
        if use_position == root || !values.changes_in_unit(symbol) {
            return true;
        }
        let (effects, variable) = (&values.flow.effects, values.resolved.symbol(symbol));
        let change = effects.changes.get(effects.changes.partition_point(|&change| change < (symbol, use_position)));
        let call = effects.calls.get(effects.calls.partition_point(|&call| call < use_position));
        let is_shared = variable.in_common || !self.is_local(symbol) || values.changed_by_internal.contains(&symbol);
        let has_aliases = variable.is_equivalenced || variable.is_pointer || variable.is_target || variable.is_volatile;
        // A definition after the root may reach it through an inner loop.
        let value = |position| self.use_index(symbol, position).map(|index| values.flow.values.value_by_use[index]);
        use_position < root
            && !has_aliases
            && change.is_none_or(|&change| change >= (symbol, root))
            && call.is_none_or(|&call| !is_shared || call >= root)
            && value(root).is_none_or(|root_value| value(use_position) == Some(root_value))
    }

    fn is_local(&self, symbol: SymbolId) -> bool {
        self.unit.functions.procedures.is_local(self.unit.values.flow.unit, self.unit.values.resolved.symbol(symbol))
    }

    /// Returns whether a loop around a use sets the scalar. The variable of a finished DO loop does not count.
    fn is_set_in_loop(&self, ScalarUse { position, symbol, .. }: ScalarUse) -> bool {
        let values = &self.unit.values;
        let Some(use_number) = self.use_index(symbol, position).filter(|_| values.is_integer(symbol)) else {
            return false;
        };
        values.reaching_definitions(use_number).iter().any(|reaching| {
            let definition = values.flow.effects.definitions[reaching.definition];
            let statement = &values.tree.statements[values.flow.statements[definition.position]];
            (definition.kills || definition.kind == DefinitionKind::Assignment)
                && !matches!(statement.kind, StatementKind::Do { .. })
                && values.common_loop(position, definition.position).is_some()
        })
    }

    fn is_point(&self, symbol: SymbolId) -> bool {
        let (values, variable) = (&self.unit.values, self.unit.values.resolved.symbol(symbol));
        variable.is_dummy
            && self.is_local(symbol)
            && values.is_integer(symbol)
            && !values.changes_in_unit(symbol)
            && !self.names_in_bounds.get_or_init(|| names_in_bounds(values)).contains(&variable.name)
    }
}

fn as_scalar(position: FlowPosition, form: &IndexSum) -> Option<ScalarUse> {
    let (&IndexAtom::Variable(symbol), 1) = form.single_term()? else { return None };
    Some(ScalarUse { position, symbol, offset: form.constant_term() })
}

/// Returns the names in the bounds of a unit's arrays, loops and sections. A window such as `i-1:i+1` does not count.
fn names_in_bounds(values: &ValueContext<'_>) -> FxHashSet<Name> {
    use StatementKind::{Allocate, AttributeStatement, Do, ForallConstruct, TypeDeclaration};
    let (tree, mut names) = (values.tree, FxHashSet::default());
    for kind in values.flow.statements.iter().map(|&id| tree.statements[id].kind.executed_statement()) {
        let is_concurrent = matches!(kind, ForallConstruct(_) | Do { control: DoControl::Concurrent(_), .. });
        if is_concurrent || matches!(kind, TypeDeclaration(_) | AttributeStatement { .. } | Allocate { .. }) {
            walk_expressions(&tree.names, kind, &mut |expression| {
                names.extend(ShiftedExpression::new(expression).name)
            });
            continue;
        }
        let mut add_range = |ends: [Option<&Expression>; 2]| {
            let [lower, upper] = ends.map(|end| end.and_then(|end| ShiftedExpression::new(end).name));
            names.extend(lower.into_iter().chain(upper).filter(|_| lower != upper));
        };
        if let Do { control: DoControl::Counted { lower, upper, .. }, .. } = kind {
            add_range([Some(&**lower), Some(&**upper)]);
        }
        walk_references(&tree.names, kind, &mut |reference, _| {
            for argument in reference.parts.iter().flat_map(|part| &part.lists).flat_map(|list| &list.items) {
                if let ArgumentValue::Section(section) = &argument.value {
                    add_range([section.lower.as_deref(), section.upper.as_deref()]);
                }
            }
        });
    }
    names
}
