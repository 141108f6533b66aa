//! A conjunction of linear constraints, with the disjunctions that the search has not yet split into cases.

use petgraph::unionfind::UnionFind;
use smallvec::SmallVec;

use super::linear::{LinearConstraint, Row, Variable};

/// The alternatives of a disjunction. Each case of the search has its own copy of the list.
pub(super) type Alternatives<'p> = SmallVec<&'p LinearConstraint, 4>;

/// A conjunction of linear equalities, linear inequalities, and disjunctions that have not been split into cases yet.
#[derive(Clone, Default)]
pub(super) struct Conjunction<'p> {
    /// The linear expressions that must equal 0.
    pub equalities: Vec<&'p Row>,
    /// The linear expressions that must be at least 0.
    pub inequalities: Vec<&'p Row>,
    /// The disjunctions that have not been split into cases yet.
    pub disjunctions: Vec<Alternatives<'p>>,
}

impl<'p> Conjunction<'p> {
    /// Adds a constraint to the conjunction. Returns `false` if the conjunction is then evidently unsatisfiable.
    pub(super) fn assume(&mut self, constraint: &'p LinearConstraint) -> bool {
        match constraint {
            LinearConstraint::All(conjuncts) => return conjuncts.iter().all(|conjunct| self.assume(conjunct)),
            LinearConstraint::Any(alternatives) => match alternatives.as_slice() {
                [] => return false,
                [alternative] => return self.assume(alternative),
                _ => self.disjunctions.push(alternatives.iter().collect()),
            },
            LinearConstraint::NotNegative(row) => match row.as_constant() {
                Some(value) => return value >= 0,
                None => self.inequalities.push(row),
            },
            LinearConstraint::Zero(row) => match row.as_constant() {
                Some(value) => return value == 0,
                None => self.equalities.push(row),
            },
        }
        true
    }

    /// Splits the conjunction into independent conjunctions that share no variables, ordered by their first constraint.
    pub(super) fn independent_parts(self, variable_count: usize) -> Vec<Self> {
        let mut sets = UnionFind::new(variable_count);
        for row in self.equalities.iter().chain(&self.inequalities) {
            unite_atoms(&mut sets, row, &mut None);
        }
        for disjunction in &self.disjunctions {
            let mut first = None;
            disjunction.iter().for_each(|constraint| unite_variables(&mut sets, constraint, &mut first));
        }
        let mut parts: Vec<Self> = Vec::new();
        // Constraints without variables go to the first part.
        let mut part_numbers = vec![usize::MAX; variable_count.max(1)];
        let mut number_of = |variable: Option<Variable>, parts: &mut Vec<Self>| {
            let number = &mut part_numbers[variable.map_or(0, |variable| sets.find_mut(variable) as usize)];
            if *number == usize::MAX {
                *number = parts.len();
                parts.push(Conjunction::default());
            }
            *number
        };
        for row in self.equalities {
            let number = number_of(row.atoms().next().copied(), &mut parts);
            parts[number].equalities.push(row);
        }
        for row in self.inequalities {
            let number = number_of(row.atoms().next().copied(), &mut parts);
            parts[number].inequalities.push(row);
        }
        for disjunction in self.disjunctions {
            let number = number_of(disjunction.iter().find_map(|constraint| constraint.first_variable()), &mut parts);
            parts[number].disjunctions.push(disjunction);
        }
        parts
    }
}

/// Merges all variables of a constraint into one union-find set, the set of the variable `first`.
fn unite_variables(sets: &mut UnionFind<Variable>, constraint: &LinearConstraint, first: &mut Option<Variable>) {
    match constraint {
        LinearConstraint::All(operands) | LinearConstraint::Any(operands) => {
            operands.iter().for_each(|part| unite_variables(sets, part, first))
        }
        LinearConstraint::NotNegative(row) | LinearConstraint::Zero(row) => unite_atoms(sets, row, first),
    }
}

fn unite_atoms(sets: &mut UnionFind<Variable>, row: &Row, first: &mut Option<Variable>) {
    for &variable in row.atoms() {
        sets.union(*first.get_or_insert(variable), variable);
    }
}
