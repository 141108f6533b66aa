//! The conditions on the edges of the control-flow graph, as expressions of the program. Each analysis translates them
//! into its own kind of condition.

use std::cmp::Ordering;

use camfort_syntax::{
    CaseRange, DoControl, Expression, StatementId, StatementKind, Tree, construct_part, declarative, jump,
};
use oxc_index::IndexSlice;
use smallvec::SmallVec;

use super::graph::{BlockId, ControlFlow};
use super::position::FlowPosition;

/// The rule by which the last statement of a basic block selects the next block.
#[derive(Clone, Debug)]
pub enum BranchChoice<'t> {
    /// IF, ELSE IF or DO WHILE.
    Test {
        /// The condition.
        condition: &'t Expression,
        /// For each successor block, the value that the condition has when control goes to that block.
        outcomes: SmallVec<bool, 2>,
    },
    /// SELECT CASE. If no case matches, control goes to the successor that is not in `cases`.
    Case {
        /// The expression in `select case (…)`.
        selector: &'t Expression,
        /// The cases other than CASE DEFAULT, in order. Each has its basic block and its case values.
        cases: Vec<(BlockId, &'t [CaseRange])>,
    },
    /// A computed GO TO or an arithmetic IF.
    Comparison {
        /// The expression that is tested.
        value: &'t Expression,
        /// For each successor block, a list of comparisons of `value` with constants. Control goes to the block if any
        /// comparison in its list holds.
        outcomes: Vec<Vec<(Ordering, i64)>>,
    },
}

/// The statements of a unit, excluding those of its contained units.
type OwnStatements = IndexSlice<FlowPosition, [StatementId]>;

/// Returns the rule by which the statement at a position selects the next basic block, or `None` if the choice does not
/// depend on an expression.
pub(super) fn branch_choice<'t>(
    tree: &'t Tree,
    statements: &OwnStatements,
    control: &ControlFlow,
    position: FlowPosition,
    successors: &[BlockId],
) -> Option<BranchChoice<'t>> {
    let id = statements[position];
    let block_of_label =
        |label: u32| Some(control.block_of[statements.binary_search(&control.jumps.labelled(label)?).ok()?]);
    let next = control.block_of.get(position + 1).copied();
    let test_branch = |condition, is_true: &dyn Fn(BlockId) -> bool| {
        Some(BranchChoice::Test { condition, outcomes: successors.iter().map(|&block| is_true(block)).collect() })
    };
    use StatementKind as Kind;
    match &tree.statements[id].kind {
        Kind::IfThen(condition)
        | Kind::ElseIf(condition, _)
        | Kind::Do { control: DoControl::While(condition), .. } => {
            // If the block is empty, the next statement is the next header, where control goes for a false condition.
            let is_empty = has_empty_branch(tree, statements, position);
            test_branch(condition, &|block| (Some(block) == next) != is_empty)
        }
        Kind::If { condition, action } if successors.len() == 2 => {
            if let Kind::GoTo(label) = action.kind {
                let target = block_of_label(label).filter(|target| successors.contains(target))?;
                return test_branch(condition, &|block| block == target);
            }
            if !matches!(action.kind, Kind::Cycle(_) | Kind::Exit(_)) {
                return None;
            }
            let next = next.filter(|next| successors.contains(next))?;
            test_branch(condition, &|block| block != next)
        }
        Kind::SelectCase(selector) => {
            Some(BranchChoice::Case { selector, cases: cases(tree, statements, control, position)? })
        }
        Kind::ComputedGoTo(labels, selector) => {
            let label_cases =
                (1..).zip(labels).map(|(number, &label)| (block_of_label(label), Ordering::Equal, number));
            let fallthrough_cases = [(next, Ordering::Less, 1), (next, Ordering::Greater, labels.len() as i64)];
            Some(comparison_branch(selector, &label_cases.chain(fallthrough_cases).collect::<Vec<_>>(), successors))
        }
        Kind::ArithmeticIf(value, labels) => {
            let [negative, zero, positive] = labels.map(block_of_label);
            let signs = [(negative, Ordering::Less, 0), (zero, Ordering::Equal, 0), (positive, Ordering::Greater, 0)];
            Some(comparison_branch(value, &signs, successors))
        }
        Kind::If { .. }
        | Kind::Do { .. }
        | Kind::Assignment { .. }
        | Kind::PointerAssignment { .. }
        | Kind::Call { .. }
        | Kind::Allocate { .. }
        | Kind::Deallocate { .. }
        | Kind::Nullify(_)
        | Kind::Assign(..)
        | Kind::Continue
        | Kind::Return(_)
        | Kind::Stop { .. }
        | Kind::Pause(_)
        | Kind::InputOutput(_)
        | Kind::ImageControl { .. }
        | Kind::MacroStatement(_)
        | Kind::Unparsed(_)
        | Kind::Where { .. }
        | Kind::Forall { .. }
        | Kind::CrayPointer(_)
        | declarative!()
        | jump!()
        | construct_part!() => None,
    }
}

/// Builds the branch of a computed GO TO or arithmetic IF, by grouping the comparisons of `value` by target block. A
/// target is `None` if its label is not defined.
fn comparison_branch<'t>(
    value: &'t Expression,
    comparisons: &[(Option<BlockId>, Ordering, i64)],
    successors: &[BlockId],
) -> BranchChoice<'t> {
    let leading_to = |&successor: &BlockId| {
        let matching_comparisons = comparisons.iter().filter(|(block, ..)| *block == Some(successor));
        matching_comparisons.map(|&(_, ordering, bound)| (ordering, bound)).collect()
    };
    BranchChoice::Comparison { value, outcomes: successors.iter().map(leading_to).collect() }
}

/// Returns whether a header such as ELSE IF or CASE is directly followed by the next header of its construct, so that
/// its branch is empty.
fn has_empty_branch(tree: &Tree, statements: &OwnStatements, position: FlowPosition) -> bool {
    let construct = tree.construct_of[statements[position]];
    let next = statements.get(position + 1);
    construct.zip(next).is_some_and(|(construct, next)| tree.constructs[construct].headers.contains(next))
}

/// Returns the cases of the SELECT CASE statement at a position.
fn cases<'t>(
    tree: &'t Tree,
    statements: &OwnStatements,
    control: &ControlFlow,
    position: FlowPosition,
) -> Option<Vec<(BlockId, &'t [CaseRange])>> {
    let construct = &tree.constructs[tree.construct_of[statements[position]]?];
    let mut cases = Vec::new();
    for &header in &construct.headers[1..] {
        let StatementKind::Case { ranges, .. } = &tree.statements[header].kind else { return None };
        if !ranges.is_empty() {
            cases.push((control.block_of[statements.binary_search(&header).ok()?], &ranges[..]));
        }
    }
    Some(cases)
}
