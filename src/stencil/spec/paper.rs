//! Restricts a region to the language of the paper.

use camfort_math::region::{Component, Direction, Interval, IntervalScheme, Unf};

/// Converts a region to the paper's model, which ignores which loop variable an offset is relative to, and treats fixed
/// indices as unconstrained.
pub fn on_paper(union: &Unf<Interval>) -> Unf<Interval> {
    let simplify = |component: &Component<Interval>| match component {
        Component::Within(interval) => match interval.direction() {
            Some(_) => interval.along(Direction::Usual).map_or(Component::Every, Component::Within),
            None => Component::Every,
        },
        Component::Every => Component::Every,
    };
    let scheme = |scheme: &IntervalScheme| IntervalScheme::new(scheme.components.iter().map(simplify).collect());
    Unf::new(union.rank(), union.schemes().iter().map(scheme))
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
            Component::Every,
        ]);
        let expected = IntervalScheme::new(vec![
            component_for(DecodedIndex::Offset(Direction::Usual, 3)),
            Component::Within(Interval::ORIGIN),
            Component::Every,
            Component::Every,
        ]);
        assert_eq!(on_paper(&Unf::new(4, [scheme])), Unf::new(4, [expected]));
    }
}
