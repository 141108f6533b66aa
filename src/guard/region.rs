//! Transforms a stencil specification according to a change of the array's dimensions.

use camfort_math::region::{Budget, Component, IntegerSet, Scheme, UnionNormalForm};

use super::layout::LayoutChange;
use camfort_stencil::spec::{
    Approximation, RegionEnvironment, Specification, SpecificationLine, denote, parse, to_paper_model,
};

/// The maximum number of computation steps for comparing two stencil regions.
pub(super) const MAX_STEPS: u64 = 1 << 20;

/// The stencil specification of one array: whether it has `readOnce`, and either its exact region or its `atLeast` and
/// `atMost` regions.
#[derive(Clone, Debug)]
pub(super) struct ArraySpecification {
    /// Whether no element is read twice.
    pub read_once: bool,
    /// The exact region, or the `atLeast` and `atMost` regions of the specification.
    pub regions: Vec<(Approximation, UnionNormalForm<IntegerSet>)>,
    /// The text of the specification, without the array names.
    pub text: String,
}

impl ArraySpecification {
    /// Returns whether every term of every region in the specification constrains `dimension`. If so, all reads have a
    /// relative index in that dimension.
    pub(super) fn is_constrained(&self, dimension: usize) -> bool {
        let mut schemes = self.regions.iter().flat_map(|(_, region)| region.schemes());
        schemes.all(|scheme| scheme.components.get(dimension).is_some_and(|component| !component.is_unconstrained()))
    }
}

/// Parses the stencil specifications of the array `name`, which has the given rank.
pub(super) fn parse_array_specification(texts: &[String], name: &str, rank: usize) -> Option<ArraySpecification> {
    let mut result = ArraySpecification { read_once: false, regions: Vec::new(), text: String::new() };
    for text in texts {
        let Ok(comment) = parse(text.as_bytes()) else { continue };
        let SpecificationLine::Specification(specification) = comment.line else { continue };
        if !specification.variables.iter().any(|variable| variable.text.eq_ignore_ascii_case(name)) {
            continue;
        }
        let environment = RegionEnvironment::EMPTY;
        let Ok(meaning) = denote(&specification.region, rank, &environment) else { continue };
        match result.regions.is_empty() {
            true => result.read_once = specification.read_once,
            false => result.text += " and ",
        }
        result.text += &text_without_names(&specification);
        result.regions.push((specification.approximation, to_paper_model(&meaning.union).to_index()));
    }
    (!result.regions.is_empty()).then_some(result)
}

fn text_without_names(specification: &Specification) -> String {
    let text = specification.to_string();
    text.split(" :: ").next().unwrap_or_default().to_owned()
}

/// Returns whether `new` is what `old` becomes when the array's dimensions are rearranged by `layout` and the offsets
/// are shifted, or `None` if that cannot be decided. `shift[d]` is added to the offsets in dimension `d` of the changed
/// array. In a dimension that was added, `new` must be `pointed` or unconstrained.
pub(super) fn matches_layout_change(
    old: &ArraySpecification,
    new: &ArraySpecification,
    layout: &LayoutChange,
    shift: &[i64],
) -> Option<bool> {
    let is_exact =
        |specification: &ArraySpecification| matches!(specification.regions.as_slice(), [(Approximation::Exact, _)]);
    // A bound is the nearest expressible set, which depends on the position of the origin.
    if shift.iter().any(|&shift| shift != 0) && !(is_exact(old) && is_exact(new)) {
        return None;
    }
    if old.read_once != new.read_once || old.regions.len() != new.regions.len() {
        return Some(false);
    }
    let mut is_consistent = true;
    for ((old_bound, old_region), (new_bound, new_region)) in old.regions.iter().zip(&new.regions) {
        is_consistent &= old_bound == new_bound && is_transformed(old_region, new_region, layout, shift)?;
    }
    Some(is_consistent)
}

fn is_transformed(
    old_region: &UnionNormalForm<IntegerSet>,
    new_region: &UnionNormalForm<IntegerSet>,
    layout: &LayoutChange,
    shift: &[i64],
) -> Option<bool> {
    let zero = Component::Within(IntegerSet::single(0));
    for dimension in layout.added_dimensions() {
        let components = new_region.schemes().iter().map(|scheme| scheme.components.get(dimension));
        let components = components.collect::<Option<Vec<_>>>()?;
        let first = *components.first()?;
        if components.iter().any(|component| *component != first) || !(first.is_unconstrained() || *first == zero) {
            return Some(false);
        }
    }
    let common_dimensions = layout.common_dimensions();
    let shifts =
        common_dimensions.iter().map(|&(old, new)| Some((old, *shift.get(new)?))).collect::<Option<Vec<_>>>()?;
    let expected = project_region(old_region, &shifts)?;
    let actual = project_region(new_region, &common_dimensions.iter().map(|&(_, new)| (new, 0)).collect::<Vec<_>>())?;
    expected.is_same_set(&actual, &mut Budget::new(MAX_STEPS)).ok()
}

/// Projects a stencil region onto the dimensions in `shifts`. Each entry of `shifts` is a dimension and the shift of
/// its offsets, in the order of the result. Returns `None` if the projection is impossible.
pub(super) fn project_region(
    region: &UnionNormalForm<IntegerSet>,
    shifts: &[(usize, i64)],
) -> Option<UnionNormalForm<IntegerSet>> {
    let mut schemes = Vec::new();
    for scheme in region.schemes() {
        let components =
            shifts.iter().map(|&(dimension, shift)| shifted_component(scheme.components.get(dimension)?, shift));
        schemes.push(Scheme::new(components.collect::<Option<_>>()?));
    }
    Some(UnionNormalForm::new(shifts.len(), schemes))
}

fn shifted_component(component: &Component<IntegerSet>, shift: i64) -> Option<Component<IntegerSet>> {
    Some(match component {
        Component::Within(offsets) if shift != 0 => {
            let ranges = offsets
                .ranges()
                .iter()
                .map(|(lower, upper)| (lower.saturating_add(shift), upper.saturating_add(shift)));
            Component::Within(IntegerSet::from_ranges(ranges)?)
        }
        component => component.clone(),
    })
}
