//! Splits a subscript that is not a neighbourhood index into a base and a constant.

use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_source::Span;
use camfort_syntax::forms::{ShiftedExpression, as_name};
use camfort_syntax::visit::{walk_expressions, walk_references};
use camfort_syntax::{ArgumentValue, DoControl, Expression, Name, StatementKind};
use rustc_hash::FxHashSet;

use crate::computations::classify::Classifier;
use crate::computations::coordinate::{BaseKind, BasedIndex};
use crate::computations::subscript::Subscript;
use crate::indices::{Index, ValueContext};
use crate::spec::shifted_name;

impl Classifier<'_, '_> {
    pub(in crate::computations) fn base_kind(&self, index: &Index) -> BaseKind {
        let is_assigned =
            self.outermost_loop().is_some_and(|id| self.unit.values.begins_in(id, index.inside.assigned_version));
        if index.inside.runs_over {
            BaseKind::Reduced
        } else if is_assigned || self.used_counters(index).next().is_some() {
            BaseKind::Moving
        } else if index.derivation.source.is_some_and(|(source, _)| self.is_point(source)) {
            BaseKind::Point
        } else {
            BaseKind::Fixed
        }
    }

    /// Returns one value of a subscript as a base plus a constant. `is_written` is whether the names in the subscript
    /// belong to the statement at this position.
    pub(in crate::computations) fn based_index(
        &self,
        kind: BaseKind,
        index: &Index,
        subscript: &Subscript,
        is_written: bool,
    ) -> BasedIndex {
        let resolved = self.unit.values.resolved;
        let written = if is_written { self.written_name(subscript) } else { None };

        let is_constant =
            |&(symbol, _): &(SymbolId, i64)| matches!(resolved.symbol(symbol).kind, SymbolKind::Parameter(_));
        let source = if index.form.as_constant().is_some() { None } else { index.derivation.source };
        // After `m = m + 1` in a loop, also in one made with GO TO, `a(m)` is not a neighbour of the old value.
        let may_count = kind == BaseKind::Moving || self.outermost_loop().is_none();
        let is_counter =
            |&(symbol, _): &(SymbolId, i64)| may_count && source.is_some_and(|(source, _)| source == symbol);
        // `a(n-1)` is described from the named constant `n`, whose value may differ between builds. A variable yields
        // to its source, so that `a(c)` and `a(next)` have one base after `next = c + 1`.
        let base = written
            .filter(|name| is_constant(name) || is_counter(name))
            .or(source.map(|(symbol, _)| (symbol, index.offset())));

        let text = |(symbol, offset)| shifted_name(&self.spelling(symbol, subscript.span), offset).into();
        let sum = subscript.sum_of_names.clone().filter(|_| is_written);
        let is_number = index.form.as_constant().is_some();
        let from_constant = if is_written { self.text_from_constant(index, subscript) } else { None };
        BasedIndex {
            kind,
            name: base.map(|(symbol, _)| self.spelling(symbol, subscript.span).into()),
            written: written.filter(|_| written != base).map(text).or_else(|| sum.clone().filter(|_| !is_number)),
            hides_constant: !is_number && index.derivation.named_part != 0,
            from_constant: from_constant.or(sum.filter(|_| is_number)),
            form: index.form.clone(),
            offset: base.map_or(index.form.constant_term(), |(_, offset)| offset),
            value_of_name: written.and_then(|(_, offset)| index.form.as_constant()?.checked_sub(offset)),
        }
    }

    /// Returns the name and the offset of a subscript such as `k-1`, which belongs to the statement at this position.
    fn written_name(&self, subscript: &Subscript) -> Option<(SymbolId, i64)> {
        let ValueContext { resolved, flow, .. } = self.unit.values;
        let (name, offset) = subscript.name_with_offset?;
        Some((canonical_symbol(resolved, resolved.symbol_at(flow.statements[self.position], name)?), offset))
    }

    /// Returns one value of such a subscript as a named constant plus an offset, if its name is that constant or was
    /// computed from it. A comment with the bare number would fail at another resolution.
    pub(in crate::computations) fn text_from_constant(&self, index: &Index, subscript: &Subscript) -> Option<Box<str>> {
        let values @ ValueContext { resolved, flow, .. } = &self.unit.values;
        let value = index.form.as_constant()?;
        let (name, offset) = self.written_name(subscript)?;
        let (source, base) = values.constant_source(self.position, name, value.checked_sub(offset)?)?;
        // The comment is written at the root, which may be outside the BLOCK that declares the constant.
        if resolved.symbol_at(flow.statements[self.root], resolved.symbol(source).name) != Some(source) {
            return None;
        }
        Some(shifted_name(&self.spelling(source, subscript.span), value.checked_sub(base)?).into())
    }

    /// Returns the name of a symbol, in the letter case that it has in a subscript.
    fn spelling(&self, symbol: SymbolId, subscript: Span) -> String {
        let ValueContext { tree, resolved, .. } = self.unit.values;
        let name = tree.names.text(resolved.symbol(symbol).name).as_bytes();
        let mut words = camfort_source::words(tree.source.texts.bytes(subscript));
        String::from_utf8_lossy(words.find(|word| word.eq_ignore_ascii_case(name)).unwrap_or(name)).into()
    }

    /// Returns whether a dummy argument selects a grid point, as `i` does in `slope = f(i+1) - f(i)`. A name in a
    /// bound, as in `real f(n)`, is a size.
    fn is_point(&self, symbol: SymbolId) -> bool {
        let values = &self.unit.values;
        let variable = self.unit.values.resolved.symbol(symbol);
        if let Some((function, _)) =
            values.equation(self.position).filter(|_| values.assignment(self.position).is_none())
        {
            return function.arguments().any(|dummy| dummy.expression().and_then(as_name) == Some(variable.name));
        }
        variable.is_dummy
            && self.unit.functions.procedures.is_local(values.flow.unit, variable)
            && values.assigned_version(self.position, symbol).is_none()
            && !self.unit.memo.names_in_bounds.get_or_init(|| names_in_bounds(values)).contains(&variable.name)
    }
}

/// Returns the names in the bounds of a unit's arrays, loops and sections. A window such as `i-1:i+1` does not count.
fn names_in_bounds(values: &ValueContext<'_>) -> FxHashSet<Name> {
    use StatementKind::{Allocate, AttributeStatement, Do, ForallConstruct, TypeDeclaration};
    let tree = values.tree;
    let mut names = FxHashSet::default();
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
            if lower != upper {
                names.extend(lower.into_iter().chain(upper));
            }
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
