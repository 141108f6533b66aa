//! L005: an operation has the same operand twice, or an IF construct tests the same condition twice.

use camfort_diagnostics::Finding;
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::{BaseType, PartClass, SymbolKind};
use camfort_syntax::forms::{
    ShiftedExpression, as_reference, designator_form, form, last_subscripts, terms, unparenthesised,
};
use camfort_syntax::intrinsics::IntrinsicClass;
use camfort_syntax::print::{Style, statement_text};
use camfort_syntax::visit::{any_reference_in, walk_expressions};
use camfort_syntax::{
    BinaryOperator, ConstructKind, Expression, ExpressionKind, Name, Operations, Reference, StatementId, StatementKind,
};
use rustc_hash::{FxHashMap, FxHashSet};

use super::file::{LoopFile, SuspectToken};
use super::reasons::LoopReason;
use super::rules::DUPLICATE_OPERAND;
use super::unit::LoopUnit;

/// The distance, in statements, within which several sums with a repeated term, such as `a(i) + a(i)`, count as a
/// deliberate pattern.
const PATTERN_DISTANCE: usize = 12;

/// The number of sums, quotients or extrema of equal operands in one file that counts as a convention. Such a file
/// writes out general formulas for special cases.
const MIN_CONVENTION: usize = 3;

/// Two equal operands.
pub(super) struct Duplicate<'t> {
    statement: StatementId,
    first: &'t Expression,
    second: &'t Expression,
    kind: DuplicateKind,
    doubt: Option<LoopReason>,
    /// Whether the operation may be a boundary formula or the diagonal of a tensor. Only then does a repetition within
    /// one procedure suggest that it is intended.
    may_be_special_case: bool,
}

impl Duplicate<'_> {
    /// Records a doubt that the surrounding code raises, unless the operation itself has already raised one.
    fn add_doubt(&mut self, reason: LoopReason) {
        self.doubt.get_or_insert(reason);
    }
}

/// The operation that has two equal operands.
#[derive(Clone, Copy, PartialEq, Eq)]
enum DuplicateKind {
    Sum,
    Difference,
    Quotient,
    Comparison,
    Logical,
    Extremum,
    Branch,
    Blend,
}

/// Returns the L005 findings on the duplicates of a whole file.
pub(super) fn findings(file: &LoopFile<'_>, mut duplicates: Vec<Duplicate<'_>>) -> Vec<Finding> {
    for kind in [DuplicateKind::Sum, DuplicateKind::Quotient, DuplicateKind::Extremum] {
        let peers: Vec<_> = duplicates.iter_mut().filter(|duplicate| duplicate.kind == kind).collect();
        if peers.len() >= MIN_CONVENTION {
            let unit = |duplicate: &Duplicate<'_>| file.tree.unit_of[duplicate.statement];
            let is_widespread = peers.iter().any(|duplicate| unit(duplicate) != unit(peers[0]));
            let excused = peers.into_iter().filter(|duplicate| is_widespread || duplicate.may_be_special_case);
            excused.for_each(|duplicate| duplicate.add_doubt(LoopReason::FileConvention));
        }
    }
    duplicates.iter().map(|duplicate| finding(file, duplicate)).collect()
}

pub(super) fn duplicates<'t>(unit: &LoopUnit<'_, 't>) -> Vec<Duplicate<'t>> {
    let file = unit.file;
    let mut duplicates = Vec::new();
    for (position, &statement) in unit.flow.statements.iter_enumerated() {
        let search = DuplicateSearch { unit, file, position, statement };
        walk_expressions(&file.tree.names, &file.tree.statements[statement].kind, &mut |expression| {
            duplicates.extend(search.find_in_operation(expression));
        });
        duplicates.extend(search.find_in_branches());
    }
    // The diagonal of a symmetric tensor and a one-sided boundary formula double a term in several adjacent statements.
    let sums = duplicates.iter_mut().filter(|duplicate| duplicate.kind == DuplicateKind::Sum);
    let mut sums: Vec<_> = sums.filter(|sum| sum.may_be_special_case).collect();
    for index in 1..sums.len() {
        if sums[index].statement <= sums[index - 1].statement + PATTERN_DISTANCE {
            sums[index].add_doubt(LoopReason::NearbySums);
            sums[index - 1].add_doubt(LoopReason::NearbySums);
        }
    }
    // A general formula that is written out for a special case, such as equal spacing, has many trivial operations.
    for group in duplicates.chunk_by_mut(|previous, next| previous.statement == next.statement) {
        let is_trivial = |duplicate: &&mut Duplicate<'_>| {
            matches!(duplicate.kind, DuplicateKind::Difference | DuplicateKind::Quotient)
        };
        let trivial: Vec<_> = group.iter_mut().filter(is_trivial).collect();
        if trivial.len() > 2 {
            trivial.into_iter().for_each(|duplicate| duplicate.add_doubt(LoopReason::ManyTrivialOperations));
        }
    }
    duplicates
}

fn finding(file: &LoopFile<'_>, duplicate: &Duplicate<'_>) -> Finding {
    let operand = file.quote(duplicate.statement, duplicate.second.span);
    let message = match duplicate.kind {
        DuplicateKind::Sum => format!("'{operand}' is added to itself"),
        DuplicateKind::Difference => format!("'{operand}' is subtracted from itself"),
        DuplicateKind::Quotient => format!("'{operand}' is divided by itself"),
        DuplicateKind::Comparison => format!("'{operand}' is compared with itself"),
        DuplicateKind::Logical => format!("'{operand}' is tested twice"),
        DuplicateKind::Extremum => format!("'{operand}' is passed twice to MIN or MAX"),
        DuplicateKind::Blend => format!("'{operand}' is interpolated with itself"),
        DuplicateKind::Branch => format!("'{operand}' is tested by an earlier branch, so this branch never runs"),
    };
    let site = SuspectToken { statement: duplicate.statement, span: duplicate.second.span, label: "repeated here" };
    let mut finding = file.finding(&DUPLICATE_OPERAND, duplicate.doubt.clone(), site, message);
    finding.add_subject(&operand);
    finding.cite(file.location(duplicate.first.span), "first used here");
    finding
}

/// The search for duplicate operands in one statement.
struct DuplicateSearch<'f, 't> {
    unit: &'f LoopUnit<'f, 't>,
    file: &'f LoopFile<'t>,
    position: FlowPosition,
    statement: StatementId,
}

impl<'t> DuplicateSearch<'_, 't> {
    fn duplicate(
        &self,
        operands: [&'t Expression; 2],
        kind: DuplicateKind,
        reason: Option<LoopReason>,
    ) -> Duplicate<'t> {
        let is_counter = |index: &Option<ShiftedExpression>| {
            index.and_then(|index| index.name).is_some_and(|name| self.unit.is_active_counter(self.position, name))
        };
        let is_interior = self.is_element(operands[1]) && subscripts_of(operands[1]).iter().all(is_counter);
        let may_be_special_case = !is_interior || self.has_off_diagonal();
        Duplicate {
            statement: self.statement,
            first: operands[0],
            second: operands[1],
            kind,
            doubt: reason,
            may_be_special_case,
        }
    }

    /// Tests whether a nearby statement has a sum of two arrays at one point, such as `(dudy(i) + dvdx(i))`.
    fn has_off_diagonal(&self) -> bool {
        self.has_nearby(&|expression| {
            let ExpressionKind::Parenthesised(sum) = &expression.kind else { return false };
            let [(false, left), (false, right)] = terms(sum)[..] else { return false };
            let subscripts = subscripts_of(left);
            array_name(left) != array_name(right) && !subscripts.is_empty() && subscripts == subscripts_of(right)
        })
    }

    /// Tests whether an expression in this statement or a nearby one satisfies `is_wanted`.
    fn has_nearby(&self, is_wanted: &dyn Fn(&Expression) -> bool) -> bool {
        let (tree, index) = (self.file.tree, self.statement.index());
        let window = tree.statements.indices().take(index + PATTERN_DISTANCE);
        window.skip(index.saturating_sub(PATTERN_DISTANCE)).any(|id| tree.any_expression(id, is_wanted))
    }

    fn find_in_operation(&self, expression: &'t Expression) -> Option<Duplicate<'t>> {
        if let ExpressionKind::Reference(reference) = &expression.kind {
            return self.find_in_extremum(reference);
        }
        let ExpressionKind::Binary(operations) = &expression.kind else { return None };
        let (operator, second) = operations.rest.first()?;
        let is_pair = operations.rest.len() == 1;
        let find_operands = || self.find_repeat(operations.operands()).map(|_| [&operations.first, second]);
        match operator {
            BinaryOperator::Add | BinaryOperator::Subtract => {
                self.find_in_sum(expression).or_else(|| self.find_in_blend(expression))
            }
            BinaryOperator::And | BinaryOperator::Or => self.find_in_logical(operations),
            BinaryOperator::Divide if is_pair => {
                let operands = find_operands()?;
                let reason =
                    if self.file.resolved.rank(self.file.tree, self.statement, second).is_some_and(|rank| rank > 0) {
                        Some(LoopReason::ArrayOfOnes)
                    } else if self.is_constant_on_purpose(expression, second) {
                        Some(LoopReason::DeliberateConstant)
                    } else {
                        self.is_common_divisor(second).then_some(LoopReason::CommonDivisor)
                    };
                Some(self.duplicate(operands, DuplicateKind::Quotient, reason))
            }
            BinaryOperator::Less | BinaryOperator::Greater if is_pair => {
                Some(self.duplicate(find_operands()?, DuplicateKind::Comparison, None))
            }
            // For real values, these comparisons test for NaN. So does `/=`, which generic code applies to all types.
            BinaryOperator::Equal | BinaryOperator::LessEqual | BinaryOperator::GreaterEqual if is_pair => {
                let operands = find_operands()?;
                let type_ = self.file.resolved.type_of(self.file.tree, self.statement, as_reference(second)?)?;
                matches!(type_.base, BaseType::Integer | BaseType::Character)
                    .then(|| self.duplicate(operands, DuplicateKind::Comparison, None))
            }
            _ => None,
        }
    }

    /// Returns the first two operands that are written identically and are not constant, with their indices.
    fn find_repeat(&self, operands: impl Iterator<Item = &'t Expression>) -> Option<[(usize, &'t Expression); 2]> {
        let mut seen = FxHashMap::default();
        operands.enumerate().find_map(|second| {
            let first = seen.insert(form(second.1), second)?;
            self.is_written_twice(first.1, second.1).then_some([first, second])
        })
    }

    /// Tests whether two identical expressions count as a duplicate: they are not constant, have no side effects, and
    /// are also equal before macros are expanded.
    fn is_written_twice(&self, first: &Expression, second: &Expression) -> bool {
        let (file, context) = (self.file, self.file.context(self.statement));
        let has_variable = any_reference_in(second, |reference| {
            let kind = context.first_symbol(reference).map(|symbol| &file.resolved.symbol(symbol).kind);
            matches!(kind, Some(SymbolKind::Variable | SymbolKind::AssociateName { .. }))
        });
        let is_impure = any_reference_in(second, |reference| {
            let mut parts = reference.parts.iter().zip(context.classify(reference));
            parts.any(|(part, class)| {
                !part.lists.is_empty() && matches!(class, PartClass::Function | PartClass::Unknown)
            }) || context.intrinsic(reference).is_some_and(|(function, _)| function.class == IntrinsicClass::Impure)
        });
        let text = |operand: &Expression| file.tree.source.texts.bytes(unparenthesised(operand).span);
        let has_same_text = !context.is_from_macro() || text(first).eq_ignore_ascii_case(text(second));
        has_variable && !is_impure && first.span.end <= second.span.start && has_same_text
    }

    fn is_element(&self, expression: &Expression) -> bool {
        as_reference(expression).is_some_and(|reference| {
            last_subscripts(reference).is_some_and(|(part_index, _)| {
                let classes = self.file.resolved.classify(self.file.tree, self.statement, reference);
                matches!(classes.get(part_index), Some(PartClass::Array { .. }))
            })
        })
    }

    fn find_in_extremum(&self, reference: &'t Reference) -> Option<Duplicate<'t>> {
        let arguments = self.file.extremum_arguments(self.statement, reference);
        let [(_, first), (_, second)] = self.find_repeat(arguments.into_iter())?;
        Some(self.duplicate([first, second], DuplicateKind::Extremum, None))
    }

    fn find_in_logical(&self, operations: &'t Operations) -> Option<Duplicate<'t>> {
        let [(first_index, first), (second_index, second)] = self.find_repeat(operations.operands())?;
        let reason =
            (second_index > first_index + 1 && operations.rest.len() >= 4).then_some(LoopReason::LongCondition);
        Some(self.duplicate([first, second], DuplicateKind::Logical, reason))
    }

    fn find_in_sum(&self, sum: &'t Expression) -> Option<Duplicate<'t>> {
        let terms = terms(sum);
        let [(first_index, first), (second_index, second)] = self.find_repeat(terms.iter().map(|&(_, term)| term))?;
        let operands = [first, second];
        if terms[first_index].0 != terms[second_index].0 {
            if terms.len() == 2 && (self.is_test_for_nan(sum, second) || self.is_centre_of_table(second)) {
                return None;
            }
            let reason = if terms.len() > 2 {
                Some(LoopReason::LongSum)
            } else {
                self.is_constant_on_purpose(sum, second).then_some(LoopReason::DeliberateConstant)
            };
            return Some(self.duplicate(operands, DuplicateKind::Difference, reason));
        }
        if is_square(second) {
            let reason = (terms.len() > 3).then_some(LoopReason::LongSum);
            return Some(self.duplicate(operands, DuplicateKind::Sum, reason));
        }
        if !terms.iter().all(|&(_, term)| self.is_element(term)) || is_diagonal(second) {
            return None;
        }
        // `x + x` alone is an old way to write `2*x`.
        let is_slip =
            if terms.len() == 2 { self.is_halved(sum) || self.has_neighbour_sum() } else { is_broken_stencil(&terms) };
        is_slip.then(|| {
            self.duplicate(operands, DuplicateKind::Sum, self.is_at_boundary(second).then_some(LoopReason::AtBoundary))
        })
    }

    /// Finds `(1 - w)*x + w*x`, with the terms and the factors in any order.
    fn find_in_blend(&self, sum: &'t Expression) -> Option<Duplicate<'t>> {
        let [(false, left), (false, right)] = terms(sum)[..] else { return None };
        let orders = |term: &'t Expression| {
            let ExpressionKind::Binary(product) = &unparenthesised(term).kind else { return None };
            let [(BinaryOperator::Multiply, second)] = &product.rest[..] else { return None };
            Some([(&product.first, second), (second, &product.first)])
        };
        let is_complement = |complement: &Expression, weight: &Expression| {
            let [(false, one), (true, subtrahend)] = terms(complement)[..] else { return false };
            form(subtrahend) == form(weight)
                && self.file.resolved.real_constant(self.file.tree, self.statement, one) == Some(1.0)
        };
        let (left_orders, right_orders) = (orders(left)?, orders(right)?);
        let mut pairs = left_orders.into_iter().flat_map(|left| right_orders.map(|right| (left, right)));
        let ((_, first), (_, second)) = pairs.find(|&((left_weight, first), (right_weight, second))| {
            form(first) == form(second)
                && (is_complement(left_weight, right_weight) || is_complement(right_weight, left_weight))
                && self.is_written_twice(first, second)
        })?;
        let reason = self.is_at_boundary(second).then_some(LoopReason::AtBoundary);
        Some(self.duplicate([first, second], DuplicateKind::Blend, reason))
    }

    /// Tests whether this statement is the first or the middle one of five that all subtract the element `centre`,
    /// or the first of three that fill an array. A table of the differences between a cell and all its neighbours often
    /// lists the cell itself too.
    fn is_centre_of_table(&self, centre: &Expression) -> bool {
        let subtracts_centre = |index: Option<usize>| {
            let statement = index.and_then(|index| self.file.tree.statements.raw.get(index));
            let Some(StatementKind::Assignment { value, .. }) = statement.map(|statement| &statement.kind) else {
                return false;
            };
            matches!(terms(value)[..], [(first, _), (second, term)] if first != second && form(term) == form(centre))
        };
        let is_row = |offset| subtracts_centre(self.statement.index().checked_add_signed(offset));
        let kind = &self.file.tree.statements[self.statement].kind;
        let fills_array = matches!(kind, StatementKind::Assignment { target, .. } if last_subscripts(target).is_some());
        [-2, -1, 1, 2].into_iter().all(is_row) || !is_row(-1) && (1..=if fills_array { 2 } else { 4 }).all(is_row)
    }

    /// Tests whether a nearby statement divides something else by `divisor`. A table of values relative to a reference
    /// value often lists that value too.
    fn is_common_divisor(&self, divisor: &Expression) -> bool {
        self.has_nearby(&|expression| {
            let ExpressionKind::Binary(quotient) = &expression.kind else { return false };
            let [(BinaryOperator::Divide, other_divisor)] = &quotient.rest[..] else { return false };
            form(other_divisor) == form(divisor) && form(&quotient.first) != form(divisor)
        })
    }

    /// Tests whether a difference is an operand of `==` or `/=`, or a real part of such an operand. Tests such as
    /// `x - x /= 0` and `maxval(abs(x - x)) /= 0` detect NaN and infinity.
    fn is_test_for_nan(&self, difference: &Expression, term: &Expression) -> bool {
        let tree = self.file.tree;
        let type_ = as_reference(term).and_then(|term| self.file.resolved.type_of(tree, self.statement, term));
        let may_be_real = type_.is_none_or(|type_| type_.base != BaseType::Integer);
        let has_difference = |operand: &Expression| {
            std::ptr::eq(unparenthesised(operand), difference) || may_be_real && operand.span.encloses(difference.span)
        };
        tree.any_expression(self.statement, |expression| {
            let ExpressionKind::Binary(comparison) = &expression.kind else { return false };
            matches!(comparison.rest.first(), Some((BinaryOperator::Equal | BinaryOperator::NotEqual, _)))
                && comparison.operands().any(has_difference)
        })
    }

    /// Tests whether an operation is the whole value of an assignment such as `nan = x/x` or `a(i) = a(i) - a(i)`.
    fn is_constant_on_purpose(&self, operation: &Expression, operand: &Expression) -> bool {
        let kind = self.file.tree.statements[self.statement].kind.executed_statement();
        let StatementKind::Assignment { target, value } = kind else { return false };
        let is_target = as_reference(operand).map(designator_form) == Some(designator_form(target));
        std::ptr::eq(unparenthesised(value), operation) && (is_target || !self.is_element(operand))
    }

    /// Tests whether an array element inside a loop has a subscript variable that is not the variable of an enclosing
    /// loop. Such a subscript usually denotes a boundary, where a one-sided formula uses the same point twice.
    fn is_at_boundary(&self, element: &Expression) -> bool {
        let (unit, resolved) = (self.unit, self.file.resolved);
        if unit.flow.loops.innermost(self.position).is_none() {
            return false;
        }
        let mut names = subscripts_of(element).into_iter().filter_map(|subscript| subscript?.name);
        names.any(|name| {
            resolved.symbol_at(self.statement, name).is_some_and(|symbol| {
                resolved.symbol(symbol).is_scalar_variable() && !unit.is_active_counter(self.position, name)
            })
        })
    }

    /// Tests whether the statement also adds two different elements of one array, as a stencil does.
    fn has_neighbour_sum(&self) -> bool {
        self.file.tree.any_expression(self.statement, |expression| {
            let [(false, left), (false, right)] = terms(expression)[..] else { return false };
            self.is_element(left) && array_name(left) == array_name(right) && form(left) != form(right)
        })
    }

    /// Tests whether a sum is multiplied by one half, as in `0.5*(a + b)`.
    fn is_halved(&self, sum: &Expression) -> bool {
        let tree = self.file.tree;
        let is_half = |operator: BinaryOperator, factor: &Expression| {
            let value = self.file.resolved.real_constant(tree, self.statement, factor);
            value.map(f64::abs) == Some(if operator == BinaryOperator::Divide { 2.0 } else { 0.5 })
        };
        tree.any_expression(self.statement, |expression| {
            let ExpressionKind::Binary(product) = &expression.kind else { return false };
            matches!(product.rest.first(), Some((BinaryOperator::Multiply | BinaryOperator::Divide, _)))
                && product.operands().any(|factor| std::ptr::eq(unparenthesised(factor), sum))
                && (is_half(BinaryOperator::Multiply, &product.first)
                    || product.rest.iter().any(|(operator, factor)| is_half(*operator, factor)))
        })
    }

    /// Finds an ELSE IF that repeats an earlier condition of the IF construct that this statement opens.
    fn find_in_branches(&self) -> Option<Duplicate<'t>> {
        let tree = self.file.tree;
        let construct = tree.opened_construct(self.statement)?;
        if construct.kind != ConstructKind::If || construct.headers.len() < 2 {
            return None;
        }
        let conditions = construct.headers.iter().map_while(|&header| {
            let (StatementKind::IfThen(condition) | StatementKind::ElseIf(condition, _)) =
                &tree.statements[header].kind
            else {
                return None;
            };
            (!tree.is_from_macro(header)).then_some(condition)
        });
        let [(first_index, first), (index, second)] = self.find_repeat(conditions)?;
        let body = |branch: usize| {
            let end = construct.headers.get(branch + 1).copied().or(construct.end).unwrap_or(construct.headers[branch]);
            let statements = tree.statements.iter().take(end.index()).skip(construct.headers[branch].index() + 1);
            statements.map(|statement| statement_text(&statement.kind, &tree.names, Style::Fortran))
        };
        let reason = if body(first_index).eq(body(index)) {
            Some(LoopReason::RedundantBranch)
        } else {
            let are_separate = self.file.tree.source.leaves_conditional(first.span, second.span);
            are_separate.then_some(LoopReason::SeparateConditionals)
        };
        let statement = construct.headers[index];
        Some(Duplicate { statement, ..self.duplicate([first, second], DuplicateKind::Branch, reason) })
    }
}

/// Tests whether a term has the form `x**2` or `x*x`.
fn is_square(term: &Expression) -> bool {
    let ExpressionKind::Binary(operations) = &unparenthesised(term).kind else { return false };
    match &operations.rest[..] {
        [(BinaryOperator::Power, exponent)] => ShiftedExpression::new(exponent) == ShiftedExpression::literal(2),
        [(BinaryOperator::Multiply, factor)] => form(factor) == form(&operations.first),
        _ => false,
    }
}

fn array_name(element: &Expression) -> Option<Name> {
    Some(as_reference(element)?.parts.last()?.name.name)
}

fn subscripts_of(element: &Expression) -> Vec<Option<ShiftedExpression>> {
    let subscripts = as_reference(element).and_then(last_subscripts).map_or(&[][..], |(_, subscripts)| subscripts);
    subscripts.iter().map(|subscript| subscript.expression().map(ShiftedExpression::new)).collect()
}

/// Tests whether an element has two equal adjacent subscripts, as on the diagonal of a tensor.
fn is_diagonal(element: &Expression) -> bool {
    subscripts_of(element).windows(2).any(|pair| pair[0].is_some() && pair[0] == pair[1])
}

/// Tests whether a sum of elements of one array repeats exactly one element. A filter with weights 1, 2, 1 does not
/// count.
fn is_broken_stencil(terms: &[(bool, &Expression)]) -> bool {
    let distinct_terms: FxHashSet<_> = terms.iter().map(|&(_, term)| form(term)).collect();
    let points: Vec<_> = terms.iter().map(|&(_, term)| subscripts_of(term)).collect();
    let is_varying = |dimension: &usize| points.iter().any(|point| point.get(*dimension) != points[0].get(*dimension));
    terms.iter().all(|&(_, term)| array_name(term) == array_name(terms[0].1))
        && distinct_terms.len() + 1 == terms.len()
        && (0..points[0].len()).filter(is_varying).count() > 1
}
