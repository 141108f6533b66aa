//! The conditions around a statement. A test of a loop counter, such as `if (k > 1)`, narrows the counter's range.

use camfort_semantics::flow::FlowPosition;
use camfort_source::limits::Cutoff;
use camfort_stencil::formula::seed;
use camfort_syntax::forms::unparenthesised;
use camfort_syntax::{BinaryOperator, Expression, ExpressionKind, StatementKind, UnaryOperator};
use rustc_hash::FxHashMap;

use super::values::UnitValues;
use crate::snapshot::affine::{SymbolicSubscript, SymbolicSum, minus, plus_scaled, shifted};
use crate::snapshot::footprints::{contiguous_union, range_ends, triplet};

/// The number of enclosing constructs, and of branches in each, that identify a region.
const MAX_CONTEXT: Cutoff = Cutoff::new(16, "constructs or branches around a statement");

/// The conditions under which a statement is executed.
#[derive(Default)]
pub(super) struct GuardedRegion {
    narrowed_ranges: FxHashMap<usize, SymbolicSubscript>,
    pub conditions_hash: u64,
    /// A hash of the conditions that restrict no range, or 0 if there are none.
    pub residual_hash: u64,
}

impl GuardedRegion {
    /// Collects the conditions around a statement. `if (k > 1)` in `do k = 1, n` narrows the range to `2:n`.
    pub(super) fn new(values: &UnitValues<'_>, position: FlowPosition) -> Self {
        let tree = values.file.tree;
        let id = values.flow.statements[position];
        let mut region = GuardedRegion::default();
        let mut conjuncts = Vec::new();

        // A branch needs its own condition true and the earlier ones false. CASEs are disjoint, so only its own counts.
        let enclosing_constructs = tree.construct_ids_around(id);
        for construct in MAX_CONTEXT.take(enclosing_constructs).collect::<Vec<_>>().into_iter().rev() {
            let headers = &tree.constructs[construct].headers;
            let preceding_headers = &headers[..headers.partition_point(|&header| header < id)];
            for header in &preceding_headers[preceding_headers.len() - MAX_CONTEXT.take(preceding_headers).count()..] {
                let statement = &tree.statements[*header];
                let is_taken = preceding_headers.last() == Some(header);
                let Some(header_position) = values.flow.position(*header) else { continue };
                if let StatementKind::IfThen(condition) | StatementKind::ElseIf(condition, _) = &statement.kind {
                    add_conjuncts(&mut conjuncts, header_position, condition, is_taken);
                } else if is_taken && matches!(statement.kind, StatementKind::Case { .. }) {
                    let case = values.scalars.expression_context(header_position).text(statement.span);
                    region.add_condition(seed(&case), false);
                }
            }
        }
        if let StatementKind::If { condition, .. } = &tree.statements[id].kind {
            add_conjuncts(&mut conjuncts, position, condition, true);
        }

        // A test such as `k /= n-1` narrows the range only after `k /= n` has done so.
        let hash = |(position, condition, is_true)| {
            seed(&(values.scalars.expression_context(position).resolve(condition), is_true))
        };
        loop {
            let open_count = conjuncts.len();
            conjuncts.retain(|&conjunct @ (position, condition, is_true)| {
                let Some(range) = region.restricted_range(values, position, condition, is_true) else { return true };
                region.add_condition(hash(conjunct), true);
                region.narrowed_ranges.extend([range]);
                false
            });
            if conjuncts.len() == open_count {
                break;
            }
        }
        conjuncts.into_iter().for_each(|conjunct| region.add_condition(hash(conjunct), false));
        region
    }

    /// Returns the values that a counter takes in the region.
    pub(super) fn range<'r>(&'r self, values: &'r UnitValues<'_>, counter: usize) -> Option<&'r SymbolicSubscript> {
        self.narrowed_ranges.get(&counter).or_else(|| Some(&values.counters.get(counter)?.range))
    }

    /// Adds a condition to the hashes, which do not depend on the order of the conditions.
    fn add_condition(&mut self, hash: u64, is_in_range: bool) {
        self.conditions_hash = self.conditions_hash.wrapping_add(hash);
        self.residual_hash = self.residual_hash.wrapping_add(if is_in_range { 0 } else { hash });
    }

    /// Returns the counter that a comparison restricts, with the range that remains.
    fn restricted_range(
        &self,
        values: &UnitValues<'_>,
        position: FlowPosition,
        comparison: &Expression,
        is_true: bool,
    ) -> Option<(usize, SymbolicSubscript)> {
        use BinaryOperator::{Equal, Greater, GreaterEqual, Less, LessEqual, NotEqual};
        let ExpressionKind::Binary(operations) = &unparenthesised(comparison).kind else { return None };
        if is_true && operations.rest.iter().all(|(operator, _)| *operator == BinaryOperator::Or) {
            // `k == 1 .or. k == 2` is the range `1:2`.
            let mut alternatives =
                operations.operands().map(|operand| self.restricted_range(values, position, operand, true));
            let (counter, mut union) = alternatives.next()??;
            for alternative in alternatives {
                let (other_counter, range) = alternative?;
                if other_counter != counter {
                    return None;
                }
                union = contiguous_union(&union, &range)?;
            }
            return Some((counter, union));
        }

        // Solve the comparison for the innermost counter: `k + 1 < n` compares `k` with the limit `n - 1`.
        let [(operator, right)] = operations.rest.as_slice() else { return None };
        let difference = minus(&values.evaluate(position, &operations.first), &values.evaluate(position, right));
        let (atom, sign) = difference.terms().max_by_key(|(atom, _)| atom.as_counter())?;
        let counter = atom.as_counter()?;
        if !operator.is_relational() || !matches!(sign, 1 | -1) {
            return None;
        }
        let limit = plus_scaled(&SymbolicSum::atom(atom.clone()), -sign, &difference);

        let range = self.range(values, counter)?;
        let (lower, upper) = range_ends(range)?;
        let allows_less = matches!(operator, Less | LessEqual | NotEqual) == is_true;
        let allows_greater = matches!(operator, Greater | GreaterEqual | NotEqual) == is_true;
        // The gap is 1 if the limit itself is excluded.
        let gap = i64::from(matches!(operator, Equal | LessEqual | GreaterEqual) != is_true);
        let (allows_below, allows_above) =
            if sign > 0 { (allows_less, allows_greater) } else { (allows_greater, allows_less) };

        // Count the iterations that are cut off at each end. `k /= limit` leaves a range only if the limit is an end.
        let (cut_below, cut_above) = if !allows_below && !allows_above {
            return Some((counter, SymbolicSubscript::Index(limit)));
        } else if allows_below && allows_above && lower == upper {
            // The failed tests for other boundary rows say nothing more about this row.
            return Some((counter, range.clone()));
        } else if allows_above && (!allows_below || limit == *lower) {
            (shifted(&limit, gap).distance_from(lower)?.max(0), 0)
        } else if !allows_above || limit == *upper {
            (0, upper.distance_from(&shifted(&limit, -gap))?.max(0))
        } else {
            return None;
        };
        Some((counter, triplet(shifted(lower, cut_below), shifted(upper, -cut_above), None)))
    }
}

/// Splits a condition into the tests that it implies, each with its position and its truth value.
fn add_conjuncts<'t>(
    conjuncts: &mut Vec<(FlowPosition, &'t Expression, bool)>,
    position: FlowPosition,
    condition: &'t Expression,
    is_true: bool,
) {
    let condition = unparenthesised(condition);
    let connective = if is_true { BinaryOperator::And } else { BinaryOperator::Or };
    if let ExpressionKind::Unary(UnaryOperator::Not, operand) = &condition.kind {
        add_conjuncts(conjuncts, position, operand, !is_true);
    } else if let ExpressionKind::Binary(operations) = &condition.kind
        && operations.rest.iter().all(|(operator, _)| *operator == connective)
    {
        operations.operands().for_each(|operand| add_conjuncts(conjuncts, position, operand, is_true));
    } else {
        conjuncts.push((position, condition, is_true));
    }
}
