//! Restricts a region to the language of the paper.

use camfort_math::region::{Component, Direction, Interval, IntervalScheme, UnionNormalForm};

/// Converts a region to the paper's model, which ignores which loop variable an offset is relative to, and treats fixed
/// indices as unconstrained.
pub fn to_paper_model(union: &UnionNormalForm<Interval>) -> UnionNormalForm<Interval> {
    let simplify = |component: &Component<Interval>| {
        let offsets = component.constraint().filter(|interval| interval.direction().is_some());
        let usual = offsets.and_then(|interval| interval.with_direction(Direction::Usual));
        usual.map_or(Component::Unconstrained, Component::Within)
    };
    let scheme = |scheme: &IntervalScheme| IntervalScheme::new(scheme.components.iter().map(simplify).collect());
    UnionNormalForm::new(union.rank(), union.schemes().iter().map(scheme))
}

#[cfg(test)]
mod tests {
    use super::*;
    use camfort_math::region::DecodedIndex;

    #[test]
    fn directions_and_fixed_indices_are_lost() {
        let component_for = |index| Component::Within(Interval::from_index(index));
        let scheme = IntervalScheme::new(vec![
            component_for(DecodedIndex::Offset(Direction::Along(2), 3)),
            component_for(DecodedIndex::Offset(Direction::Free, 0)),
            component_for(DecodedIndex::Fixed(1)),
            Component::Unconstrained,
        ]);
        let expected = IntervalScheme::new(vec![
            component_for(DecodedIndex::Offset(Direction::Usual, 3)),
            Component::Within(Interval::ORIGIN),
            Component::Unconstrained,
            Component::Unconstrained,
        ]);
        assert_eq!(to_paper_model(&UnionNormalForm::new(4, [scheme])), UnionNormalForm::new(4, [expected]));
    }
}
