//! The kind of specification that is inferred for one array in one computation (paper, section 7), or the reason why
//! none is inferred.

use camfort_math::region::IntervalKind;
use serde::{Deserialize, Serialize};

use super::class::{Action, Bound};
use camfort_stencil::computations::{ArrayAccess, Reason};
use camfort_stencil::infer::{Approximation, ComputationKind, Language, regions_of};
use camfort_stencil::spec::{Region, union_to_region};

/// The result of inference for one array in one computation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub enum SpecificationOutcome {
    /// One specification. It is a lower bound only if the smallest region that encloses the reads is unconstrained.
    Single(Bound),
    /// Both a lower bound (`atLeast`) and an upper bound (`atMost`).
    Both,
    /// No specification, for this reason.
    Nothing(Reason),
}

impl SpecificationOutcome {
    /// Returns every outcome, in the order in which tables list them.
    pub fn all() -> impl Iterator<Item = SpecificationOutcome> {
        let outcomes = Bound::ALL.iter().copied().map(Self::Single).chain([Self::Both]);
        // The survey writes no comments, and so checks none. A foreign clamp only leaves a subscript open.
        let reasons =
            Reason::ALL.into_iter().filter(|reason| !matches!(reason, Reason::RejectedByCheck | Reason::ForeignClamp));
        outcomes.chain(reasons.map(SpecificationOutcome::Nothing))
    }

    /// Returns the name that reports and machine-readable output use.
    pub fn name(self) -> &'static str {
        match self {
            SpecificationOutcome::Single(bound) => bound.name(),
            SpecificationOutcome::Both => "atLeast and atMost",
            SpecificationOutcome::Nothing(reason) => reason.name(),
        }
    }

    /// Returns the human-readable description.
    pub fn description(self) -> &'static str {
        match self {
            SpecificationOutcome::Single(Bound::Exact) => "a specification describes the reads exactly",
            SpecificationOutcome::Single(Bound::AtMost) => "only an atMost specification is possible",
            SpecificationOutcome::Single(Bound::AtLeast) => "only an atLeast specification is possible",
            SpecificationOutcome::Both => "an atLeast and an atMost specification are possible",
            SpecificationOutcome::Nothing(reason) => reason.explanation(),
        }
    }
}

impl From<SpecificationOutcome> for String {
    fn from(outcome: SpecificationOutcome) -> Self {
        outcome.name().to_owned()
    }
}

impl TryFrom<String> for SpecificationOutcome {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        SpecificationOutcome::all().find(|outcome| outcome.name() == name).ok_or(format!("unknown outcome '{name}'"))
    }
}

/// The classification of one specification of one array.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct SpecificationClass {
    /// Whether the specification is a `stencil`, as opposed to an `access`.
    pub is_stencil: bool,
    /// Whether the specification is exact, an upper bound or a lower bound.
    pub bound: Bound,
    /// Whether the specification has `readOnce`, because no element is read twice.
    pub read_once: bool,
    /// The class of the specification by the region constants that it uses.
    pub action: Action,
    /// Whether any region constant is `nonpointed`.
    pub has_hole: bool,
    /// The number of `*` operators in the region.
    pub products: u32,
    /// The number of `+` operators in the region.
    pub sums: u32,
}

/// Infers and classifies the specifications of one array. The result is empty, one specification, or a pair of bounds.
pub(super) fn specifications(access: &ArrayAccess, language: Language) -> Vec<SpecificationClass> {
    let regions = regions_of(access, language);
    let classes = regions.iter().filter_map(|(approximation, region)| {
        let operators = OperatorCounts::from_region(&union_to_region(region, &|_, _| None)?);
        Some(SpecificationClass {
            is_stencil: access.kind == ComputationKind::Stencil,
            bound: match approximation {
                Approximation::Exact => Bound::Exact,
                Approximation::AtMost => Bound::AtMost,
                Approximation::AtLeast => Bound::AtLeast,
            },
            read_once: access.read_once,
            action: operators.action(),
            has_hole: operators.has_hole,
            products: operators.products,
            sums: operators.sums,
        })
    });
    classes.collect()
}

/// Returns the outcome for an array with these specifications.
pub(super) fn outcome(specifications: &[SpecificationClass]) -> SpecificationOutcome {
    match specifications {
        [] => SpecificationOutcome::Nothing(Reason::AbsoluteOnly),
        [specification] => SpecificationOutcome::Single(specification.bound),
        _ => SpecificationOutcome::Both,
    }
}

/// The numbers of operators and region constants in a region expression.
#[derive(Default)]
struct OperatorCounts {
    products: u32,
    sums: u32,
    /// The number of region constants other than `pointed` and `fixed`.
    actions: u32,
    has_hole: bool,
}

impl OperatorCounts {
    fn from_region(region: &Region) -> Self {
        let mut operators = OperatorCounts::default();
        operators.add(region);
        operators
    }

    fn add(&mut self, region: &Region) {
        match region {
            Region::Constant(constant) => {
                let interval = constant.interval();
                self.actions += u32::from(!matches!(interval.kind(), IntervalKind::Pointed | IntervalKind::Fixed));
                self.has_hole |= interval.kind() != IntervalKind::Fixed && !interval.contains_zero();
            }
            Region::Variable(_) | Region::Pointed | Region::Operator { .. } => {}
            Region::Sum(operands) => {
                self.sums += operands.len() as u32 - 1;
                operands.iter().for_each(|operand| self.add(operand));
            }
            Region::Product(operands) => {
                self.products += operands.len() as u32 - 1;
                operands.iter().for_each(|operand| self.add(operand));
            }
        }
    }

    fn action(&self) -> Action {
        match (self.actions, self.products > 0, self.sums > 0) {
            (0, ..) => Action::AllPointed,
            (1, ..) => Action::Single,
            (_, true, true) => Action::MultiBoth,
            (_, _, true) => Action::MultiSum,
            (_, _, false) => Action::MultiProduct,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use camfort_stencil::spec::{SpecificationLine, parse};

    fn action_of(region: &str) -> (Action, u32, u32, bool) {
        let line = parse(format!("stencil {region} :: a").as_bytes()).expect("it is a specification").line;
        let SpecificationLine::Specification(specification) = line else { panic!("it is no declaration") };
        let operators = OperatorCounts::from_region(&specification.region);
        (operators.action(), operators.products, operators.sums, operators.has_hole)
    }

    #[test]
    fn actions_are_classified_by_constants_and_operators() {
        assert_eq!(action_of("pointed(dim=1)*pointed(dim=2)"), (Action::AllPointed, 1, 0, false));
        assert_eq!(action_of("forward(depth=1, dim=1)*pointed(dim=2)"), (Action::Single, 1, 0, false));
        assert_eq!(
            action_of("forward(depth=1, dim=1, nonpointed) + pointed(dim=1)*pointed(dim=2)"),
            (Action::Single, 1, 1, true)
        );
        assert_eq!(action_of("forward(depth=1, dim=1)*backward(depth=1, dim=2)"), (Action::MultiProduct, 1, 0, false));
        assert_eq!(action_of("forward(depth=1, dim=1) + backward(depth=1, dim=2)"), (Action::MultiSum, 0, 1, false));
        assert_eq!(
            action_of("centered(depth=1, dim=1)*pointed(dim=2) + pointed(dim=1)*centered(depth=1, dim=2)"),
            (Action::MultiBoth, 2, 1, false)
        );
    }

    #[test]
    fn outcomes_are_known_by_their_names() {
        for outcome in SpecificationOutcome::all() {
            assert_eq!(SpecificationOutcome::try_from(outcome.name().to_owned()), Ok(outcome));
        }
    }
}
