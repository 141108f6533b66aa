//! Transformations of unions of schemes. `coalesce`, `join` and `split` preserve the set.

use super::extent::Extent;
use super::integers::IntegerSet;
use super::interval::Interval;
use super::scheme::{Component, IntervalScheme, Scheme};
use super::unf::UnionNormalForm;
use std::collections::BTreeMap;

/// Repeatedly merges two schemes that differ in only one dimension, until no such pair remains. The set is unchanged,
/// and the result does not depend on the order of the schemes.
pub fn coalesce(union: UnionNormalForm<IntegerSet>) -> UnionNormalForm<IntegerSet> {
    merge(union, |left, right| Some(left.union(right)))
}

/// Repeatedly merges two interval schemes that differ in only one dimension, if the union of their intervals there is
/// an interval. The set is unchanged.
pub fn join(union: UnionNormalForm<Interval>) -> UnionNormalForm<Interval> {
    merge(union, Interval::hull)
}

fn merge<T: Extent>(union: UnionNormalForm<T>, unite: impl Fn(&T, &T) -> Option<T>) -> UnionNormalForm<T> {
    let rank = union.rank();
    let mut current = union;
    loop {
        let old_count = current.schemes().len();
        for dimension in 0..rank {
            let mut groups: BTreeMap<Vec<Component<T>>, Vec<Component<T>>> = BTreeMap::new();
            for scheme in current.schemes() {
                let mut other_components = scheme.components.clone();
                let component = other_components.remove(dimension);
                insert_merging(groups.entry(other_components).or_default(), component, &unite);
            }
            let schemes = groups.into_iter().flat_map(|(other_components, merged_components)| {
                merged_components.into_iter().map(move |component| {
                    let mut components = other_components.clone();
                    components.insert(dimension, component);
                    Scheme::new(components)
                })
            });
            current = UnionNormalForm::new(rank, schemes);
        }
        current = current.drop_subsumed();
        if current.schemes().len() == old_count {
            return current;
        }
    }
}

/// Adds `new` to `sets`, a list in which no two sets can be merged. `new` is first merged with every set for which
/// `unite` returns a union.
fn insert_merging<T: Extent>(
    sets: &mut Vec<Component<T>>,
    mut new: Component<T>,
    unite: &impl Fn(&T, &T) -> Option<T>,
) {
    let unite_components = |left: &Component<T>, right: &Component<T>| match (left, right) {
        (Component::Within(left), Component::Within(right)) => unite(left, right).map(Component::Within),
        (Component::Unconstrained, _) | (_, Component::Unconstrained) => Some(Component::Unconstrained),
    };
    while let Some((position, union)) =
        sets.iter().enumerate().find_map(|(position, set)| Some((position, unite_components(set, &new)?)))
    {
        sets.swap_remove(position);
        new = union;
    }
    sets.push(new);
}

/// Splits each asymmetric interval of a scheme at the origin, such as `[-2..1]` into `[-2..0]` and `[0..1]`. The union
/// of the resulting schemes equals the original, and region constants can denote each of them.
pub fn split(scheme: &IntervalScheme) -> Vec<IntervalScheme> {
    let alternatives = scheme.components.iter().map(|component| match component {
        Component::Within(interval) => halves(interval).into_iter().map(Component::Within).collect(),
        Component::Unconstrained => vec![Component::Unconstrained],
    });
    combinations(alternatives).into_iter().map(Scheme::new).collect()
}

/// Returns every way to take one item from each list. The item of the last list varies fastest.
pub(super) fn combinations<T: Copy>(lists: impl Iterator<Item = Vec<T>>) -> Vec<Vec<T>> {
    lists.fold(vec![Vec::new()], |prefixes, list| {
        prefixes.iter().flat_map(|prefix| list.iter().map(move |&last| [prefix.as_slice(), &[last]].concat())).collect()
    })
}

fn halves(interval: &Interval) -> Vec<Interval> {
    let direction = match interval.direction() {
        Some(direction) if !interval.is_printable() => direction,
        _ => return vec![*interval],
    };
    let contains_zero = interval.contains_zero();
    let sides = [Interval::new(interval.lower(), 0, contains_zero), Interval::new(0, interval.upper(), contains_zero)];
    sides.into_iter().flatten().filter_map(|side| side.with_direction(direction)).collect()
}
