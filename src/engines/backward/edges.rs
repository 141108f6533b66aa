//! The conditions on the edges between basic blocks.

use super::build;
use super::connect::{all, any, not};
use super::formula::Formula;
use super::relation::RelationalOperator;
use super::unit::PreconditionContext;
use crate::flow::{BlockId, BranchChoice, FlowPosition};
use crate::syntax::{CaseRange, Expression, StatementId};

impl PreconditionContext<'_> {
    /// Returns the condition of each edge from the statement that ends a block. One of them always holds. Counted loops
    /// are handled elsewhere.
    pub fn ways(&self, position: FlowPosition, targets: &[BlockId]) -> Vec<Formula> {
        let id = self.flow.statements[position];
        let found = self.flow.branch(self.tree, position, targets).map(|choice| match choice {
            BranchChoice::Test { condition, outcomes } => {
                let condition = self.lower(id, condition);
                outcomes.into_iter().map(|holds| if holds { condition.clone() } else { not(&condition) }).collect()
            }
            BranchChoice::Case { selector, cases } => self.select_case(id, targets, selector, &cases),
            BranchChoice::Computed { selector, targets: numbered, otherwise } => {
                computed_goto(&self.lower(id, selector), targets, &numbered, otherwise)
            }
            BranchChoice::Sign { value, targets: by_sign } => arithmetic_if(&self.lower(id, value), targets, by_sign),
        });
        found.unwrap_or_else(|| targets.iter().map(|_| self.unknown_truth(id)).collect())
    }

    fn select_case(
        &self,
        id: StatementId,
        targets: &[BlockId],
        selector: &Expression,
        cases: &[(BlockId, &[CaseRange])],
    ) -> Vec<Formula> {
        let value = self.lower(id, selector);
        let matches = |ranges: &[CaseRange]| any(ranges.iter().map(|range| self.in_range(id, &value, range)));
        let met: Vec<(BlockId, Formula)> = cases.iter().map(|&(block, ranges)| (block, matches(ranges))).collect();
        let otherwise = all(met.iter().map(|(_, condition)| not(condition)));
        let way = |&target: &BlockId| {
            let own = met.iter().find(|(block, _)| *block == target);
            own.map_or_else(|| otherwise.clone(), |(_, condition)| condition.clone())
        };
        targets.iter().map(way).collect()
    }

    fn in_range(&self, id: StatementId, value: &Formula, range: &CaseRange) -> Formula {
        let compare = |relation, bound: &Expression| {
            let bound = self.lower(id, bound);
            if value.type_() == super::formula::Type::Logical {
                return super::connect::equivalent(value, &bound);
            }
            build::compare(relation, value.clone(), bound)
        };
        match range {
            CaseRange::Value(of) => compare(RelationalOperator::Equal, of),
            CaseRange::Range(lower, upper) => all([
                lower.as_ref().map_or(build::logical(true), |lower| compare(RelationalOperator::GreaterEqual, lower)),
                upper.as_ref().map_or(build::logical(true), |upper| compare(RelationalOperator::LessEqual, upper)),
            ]),
        }
    }
}

fn computed_goto(
    value: &Formula,
    targets: &[BlockId],
    numbered: &[Option<BlockId>],
    otherwise: Option<BlockId>,
) -> Vec<Formula> {
    let compare = |relation, number| build::compare(relation, value.clone(), build::integer(number));
    let way = |&target: &BlockId| {
        let numbers = (1..).zip(numbered).filter(|(_, block)| **block == Some(target));
        let mut ways: Vec<Formula> = numbers.map(|(number, _)| compare(RelationalOperator::Equal, number)).collect();
        if otherwise == Some(target) {
            ways.push(compare(RelationalOperator::Less, 1));
            ways.push(compare(RelationalOperator::Greater, numbered.len() as i64));
        }
        any(ways)
    };
    targets.iter().map(way).collect()
}

fn arithmetic_if(value: &Formula, targets: &[BlockId], by_sign: [Option<BlockId>; 3]) -> Vec<Formula> {
    let relations = [RelationalOperator::Less, RelationalOperator::Equal, RelationalOperator::Greater];
    let way = |&target: &BlockId| {
        let signs = relations.iter().zip(by_sign).filter(|(_, block)| *block == Some(target));
        any(signs.map(|(relation, _)| build::compare(*relation, value.clone(), build::integer(0))))
    };
    targets.iter().map(way).collect()
}
