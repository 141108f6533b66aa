//! Learns which variables are the capacity and the count of the same arrays.

use camfort_source::limits;
use rustc_hash::{FxHashMap, FxHashSet};
use serde::{Deserialize, Serialize};

use crate::axes::sites::{AxisVariable, spelling};

/// The maximum number of variables through which a value is traced back.
const MAX_ANCESTORS: usize = 128;
/// The number of procedures that must use a pair consistently, if one procedure mixes its two lengths.
const MIN_CONSISTENT: usize = 2;
/// The number of further consistent procedures for each further procedure that mixes the two lengths, and for a count
/// that is sometimes a copy of the capacity.
const CONSISTENT_PER_DOUBT: usize = 6;

/// The ways in which a procedure uses the two variables of a [`LengthFact`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub(in crate::axes) enum LengthUse {
    /// A loop, or a section that meets another array, ends at the first variable. The second variable is the same.
    Range,
    /// A section or loop runs from 1 to the first variable, and the second is the size of its dimension.
    Prefix,
    /// The variables are the lengths of two operands that must conform.
    Conforming,
}

/// A use of two variables, with the procedure in which it occurs.
pub(in crate::axes) type LengthFact = (LengthUse, usize, [usize; 2]);

/// The uses of a count and a capacity.
#[derive(Debug, Default)]
pub(super) struct PairUsage {
    /// The procedures that select the used part of an array, and never mix the two lengths.
    pub consistent_procedures: FxHashSet<usize>,
    mixing_procedures: FxHashSet<usize>,
    /// Whether the capacity is a constant, or a procedure that knows the count declares an array with the capacity.
    pub is_deliberate: bool,
}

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
    /// The usage of each count and capacity, by their `namesakes`.
    pairs: FxHashMap<[usize; 2], PairUsage>,
}

impl ProgramLengths {
    /// Finds the pairs of a count and a capacity.
    pub(in crate::axes) fn new(
        variables: &[AxisVariable],
        sources: Vec<Vec<Option<usize>>>,
        facts: &[LengthFact],
    ) -> Self {
        let mut first = FxHashMap::default();
        let names = variables.iter().map(|variable| spelling(&variable.key));
        let name_ids = names.enumerate().map(|(index, name)| *first.entry(name).or_insert(index)).collect();
        let mut lengths = ProgramLengths { sources, namesakes: name_ids, ..ProgramLengths::default() };
        lengths.sizes = (0..variables.len()).map(|variable| lengths.size(variables, variable)).collect();
        let (mut ranges, mut mixtures) = (FxHashMap::<_, FxHashSet<_>>::default(), FxHashSet::default());
        for &(kind, procedure, [count_variable, capacity_variable]) in facts {
            let (Some(count), Some(capacity)) = (lengths.sizes[count_variable], lengths.sizes[capacity_variable])
            else {
                continue;
            };
            let names = |variable: usize| [lengths.namesakes[variable], lengths.original_name(variables, variable)];
            let (counts, capacities) = (names(count), names(capacity));
            match kind {
                LengthUse::Range => counts.iter().for_each(|&name| ranges.entry(name).or_default().extend([procedure])),
                LengthUse::Prefix | LengthUse::Conforming if counts.iter().any(|name| capacities.contains(name)) => {}
                LengthUse::Prefix => {
                    for key in counts.into_iter().flat_map(|count| capacities.map(|capacity| [count, capacity])) {
                        let usage = lengths.pairs.entry(key).or_default();
                        usage.consistent_procedures.insert(procedure);
                        usage.is_deliberate |=
                            variables[capacity_variable].is_local || variables[capacity].constant.is_some();
                    }
                }
                LengthUse::Conforming => mixtures.extend([(procedure, count, capacity), (procedure, capacity, count)]),
            }
        }
        // A size that ends many ranges itself is not a mere capacity: the count is probably another name for it.
        lengths.pairs.retain(|[_, capacity], usage| {
            usage.consistent_procedures.len() > ranges.get(capacity).map_or(0, FxHashSet::len)
        });
        for (procedure, count, capacity) in mixtures {
            let (keys, _) = lengths.source_pairs(count, capacity).unwrap_or_default();
            for key in keys {
                let usage = lengths.pairs.entry(key).or_default();
                usage.consistent_procedures.remove(&procedure);
                usage.mixing_procedures.insert(procedure);
            }
        }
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
        let is_extent = |variable: usize| variables[variable].key.ends_with(']');
        let is_known =
            |candidate: usize| is_extent(candidate) && self.sources[candidate].first().is_some_and(Option::is_some);
        let mut sizes = self.ancestors(variable, &is_known)?.into_iter().filter(|&ancestor| !is_known(ancestor));
        let first = sizes.next().filter(|&size| !is_extent(size))?;
        sizes.all(|size| self.namesakes[size] == self.namesakes[first]).then_some(first)
    }

    /// Returns the spelling of a variable, or of its original if it is a local copy, as after `n = c%used`.
    fn original_name(&self, variables: &[AxisVariable], variable: usize) -> usize {
        let is_copy = |candidate: usize| variables[candidate].is_local && self.sources[candidate].len() == 1;
        self.namesakes[self.ancestors(variable, &is_copy).and_then(|mut chain| chain.pop()).unwrap_or(variable)]
    }

    /// Returns the pairs from which two variables take their values, and whether the variables have a common source.
    /// Returns `None` if the count has only common sources.
    pub(super) fn source_pairs(&self, count: usize, capacity: usize) -> Option<(Vec<[usize; 2]>, bool)> {
        let names =
            |variables: &[usize]| variables.iter().map(|&variable| self.namesakes[variable]).collect::<FxHashSet<_>>();
        let capacities = names(&self.ancestors(capacity, &|_| true)?);
        let is_unshared = |variable: usize| !capacities.contains(&self.namesakes[variable]);
        let (unshared, common_sources): (Vec<_>, Vec<_>) =
            self.ancestors(count, &is_unshared)?.into_iter().partition(|&ancestor| is_unshared(ancestor));
        let may_differ = common_sources.is_empty()
            || unshared.iter().any(|&ancestor| self.sources[ancestor].first().is_none_or(Option::is_none));
        let keys =
            names(&unshared).into_iter().flat_map(|count| capacities.iter().map(move |&capacity| [count, capacity]));
        may_differ.then(|| (keys.filter(|key| self.pairs.contains_key(key)).collect(), !common_sources.is_empty()))
    }

    /// Returns the evidence that `count` is the number of used elements in arrays of size `capacity`, if it suffices.
    pub(super) fn usage(&self, count: usize, capacity: usize) -> Option<&PairUsage> {
        let (keys, is_related) = self.source_pairs(count, capacity)?;
        let doubt_count = |usage: &PairUsage| usage.mixing_procedures.len().saturating_sub(1) + usize::from(is_related);
        let threshold = |usage: &PairUsage| MIN_CONSISTENT + CONSISTENT_PER_DOUBT * doubt_count(usage);
        let usages = keys.iter().map(|key| &self.pairs[key]);
        let candidates = usages.filter(|usage| usage.consistent_procedures.len() >= threshold(usage));
        candidates.max_by_key(|usage| (usage.is_deliberate, usage.consistent_procedures.len()))
    }
}
