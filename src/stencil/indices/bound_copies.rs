//! Integer variables that only ever hold a lower bound of an array: `lb = lbound(b)`.

use camfort_semantics::names::{ExpressionContext, Resolved, SymbolId};
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{Expression, ExpressionKind, Reference, StatementKind, Tree};
use rustc_hash::FxHashMap;

use super::bounded::TrackedArray;

/// A variable that may hold a copy of a lower bound: a scalar, or an array element with its constant subscript.
type BoundHolder = (SymbolId, Option<i64>);

/// The integer variables of a file that hold copies of lower bounds.
#[derive(Debug, Default)]
pub(super) struct BoundCopies {
    /// For each variable or element, the array whose lower bounds it holds, and the dimension if it holds only one
    /// bound. The entry is `None` if the variable is also assigned other values.
    copies: FxHashMap<BoundHolder, Option<(TrackedArray, Option<usize>)>>,
    /// For each variable, the number of its definitions, and how many of them assign a lower bound.
    definition_counts: FxHashMap<SymbolId, (usize, usize)>,
}

impl BoundCopies {
    /// Finds the variables of a file that are assigned lower bounds, as in `lb = lbound(b)`.
    pub(super) fn new(tree: &Tree, resolved: &Resolved) -> Self {
        let mut result = BoundCopies::default();
        // The copies serve statements such as `allocate(a(lb:ub))`, so a file without ALLOCATE is not searched.
        if !tree.statements.iter().any(|statement| matches!(statement.kind, StatementKind::Allocate { .. })) {
            return result;
        }
        for (id, statement) in tree.statements.iter_enumerated() {
            let context = ExpressionContext { tree, resolved, statement: id };
            if let StatementKind::Assignment { target, value } = &statement.kind
                && let Some(bounds) = TrackedArray::from_inquiry(context, value)
                && let Some(holder) = holder(context, target)
            {
                let entry = result.copies.entry(holder).or_insert_with(|| Some(bounds.clone()));
                // The order of the statements is ignored, so a variable that gets two different bounds may hold either.
                if *entry != Some(bounds) {
                    *entry = None;
                }
                result.definition_counts.entry(holder.0).or_default().1 += 1;
            }
        }
        if !result.copies.is_empty() {
            result.count_changes(tree, resolved);
        }
        result
    }

    fn count_changes(&mut self, tree: &Tree, resolved: &Resolved) {
        for (id, statement) in tree.statements.iter_enumerated() {
            walk_references(&tree.names, &statement.kind, &mut |reference, access| {
                let is_change = !matches!(access, Access::Read | Access::Output | Access::Called | Access::Declared);
                if !is_change {
                    return;
                }
                let symbol = reference.parts.first().and_then(|first| resolved.symbol_at(id, first.name.name));
                if let Some(changes) = symbol.and_then(|symbol| self.definition_counts.get_mut(&symbol)) {
                    changes.0 += 1;
                }
            });
        }
    }

    /// Returns the array and dimension whose lower bound a variable holds: `b` and its first dimension for `lb` after
    /// `lb = lbound(b, 1)`.
    pub(super) fn copied_bound(
        &self,
        context: ExpressionContext<'_>,
        expression: &Expression,
    ) -> Option<(TrackedArray, usize)> {
        let ExpressionKind::Reference(reference) = &expression.kind else { return None };
        let (symbol, element) = holder(context, reference)?;
        let &(changes, copy_count) = self.definition_counts.get(&symbol)?;
        // After any other definition, such as `lb = lb - 1`, the variable may no longer hold the bound.
        if changes != copy_count {
            return None;
        }
        if let Some(Some((array, dimension))) = self.copies.get(&(symbol, element)) {
            return Some((array.clone(), (*dimension)?));
        }
        // The whole array of bounds.
        let dimension = usize::try_from(element?.checked_sub(1)?).ok()?;
        match self.copies.get(&(symbol, None)) {
            Some(Some((array, None))) => Some((array.clone(), dimension)),
            _ => None,
        }
    }
}

/// Returns the variable or element that a reference denotes. Dummy arguments and non-local variables are excluded,
/// because they may hold anything.
fn holder(context: ExpressionContext<'_>, reference: &Reference) -> Option<BoundHolder> {
    let [part] = reference.parts.as_slice() else { return None };
    let symbol = context.resolved.symbol_at(context.statement, part.name.name)?;
    let variable = context.resolved.symbol(symbol);
    if variable.is_dummy || variable.use_associated || variable.in_common || variable.is_equivalenced {
        return None;
    }
    // `lb(1)` counts from 1.
    let begins_at_1 =
        variable.shape.as_ref().is_none_or(|shape| shape.bounds.iter().all(|bounds| bounds.lower == Some(1)));
    match part.lists.as_slice() {
        [] => Some((symbol, None)),
        [subscripts] if begins_at_1 && subscripts.items.len() == 1 => {
            Some((symbol, Some(context.integer_constant(subscripts.items[0].expression()?)?)))
        }
        _ => None,
    }
}
