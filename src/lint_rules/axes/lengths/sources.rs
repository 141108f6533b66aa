//! Traces the sizes of arrays back to the variables from which they take their values.

use camfort_source::limits;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::axes::sites::{AxisVariable, EntityPart};

/// The maximum number of variables through which a value is traced back.
const MAX_ANCESTORS: usize = 128;

/// The lengths of the arrays of a program.
#[derive(Debug, Default)]
pub(in crate::axes) struct ProgramLengths {
    /// For each variable, the variables that it copies or receives as an argument. `None`, which comes first,
    /// is any other value.
    sources: Vec<Vec<Option<usize>>>,
    /// For each variable, the first variable with the same spelling.
    namesakes: Vec<usize>,
    /// For an extent, the variable with which its array is always sized, if any. Other variables map to themselves.
    pub(super) sizes: Vec<Option<usize>>,
}

impl ProgramLengths {
    /// Finds the size of each array dimension, given the sources of each variable.
    pub(in crate::axes) fn new(variables: &[AxisVariable], sources: Vec<Vec<Option<usize>>>) -> Self {
        let mut first = FxHashMap::default();
        let names = variables.iter().map(|variable| variable.key.spelling());
        let name_ids = names.enumerate().map(|(index, name)| *first.entry(name).or_insert(index)).collect();
        let mut lengths = ProgramLengths { sources, namesakes: name_ids, sizes: Vec::new() };
        lengths.sizes = (0..variables.len()).map(|variable| lengths.size(variables, variable)).collect();
        lengths
    }

    /// Returns a variable and, nearest first, the sources of each listed variable that `is_traced` accepts.
    fn ancestors(&self, variable: usize, is_traced: &dyn Fn(usize) -> bool) -> Option<Vec<usize>> {
        let (mut ancestors, mut next) = (vec![variable], 0);
        while let Some(&copy) = ancestors.get(next) {
            for source in self.sources[copy].iter().take_while(|_| is_traced(copy)).flatten() {
                if limits::exceeds!(ancestors.len(), MAX_ANCESTORS) {
                    return None;
                } else if !ancestors.contains(source) {
                    ancestors.push(*source);
                }
            }
            next += 1;
        }
        Some(ancestors)
    }

    fn size(&self, variables: &[AxisVariable], variable: usize) -> Option<usize> {
        let is_extent = |variable: usize| matches!(variables[variable].key.part, EntityPart::Extent(_));
        let is_known =
            |candidate: usize| is_extent(candidate) && self.sources[candidate].first().is_some_and(Option::is_some);
        let mut sizes = self.ancestors(variable, &is_known)?.into_iter().filter(|&ancestor| !is_known(ancestor));
        let first = sizes.next().filter(|&size| !is_extent(size))?;
        sizes.all(|size| self.namesakes[size] == self.namesakes[first]).then_some(first)
    }

    /// Tests whether two variables certainly have no common source. Variables of one spelling count as one.
    pub(super) fn are_unrelated(&self, left: usize, right: usize) -> bool {
        let source_names = |variable: usize| {
            let ancestors = self.ancestors(variable, &|_| true)?;
            Some(FxHashSet::from_iter(ancestors.into_iter().map(|ancestor| self.namesakes[ancestor])))
        };
        source_names(left).zip(source_names(right)).is_some_and(|(left, right)| left.is_disjoint(&right))
    }
}
