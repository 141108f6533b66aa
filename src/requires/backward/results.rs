//! Conditions on the values that a unit returns. A unit that fails returns nothing, so its result is unconstrained on
//! that path.

use camfort_semantics::flow::FlowPosition;

use super::build::{self, merge};
use super::formula::{Formula, Kind, Type};
use super::propagate::{Precondition, Propagation, combine_paths};

/// The maximum size of a failure condition that is recorded while a unit's returned value is computed.
const MAX_FAILURE_CONDITION_SIZE: u32 = 8;

impl Propagation<'_> {
    /// Combines the preconditions of several paths into one precondition. Each path comes with the condition under
    /// which it is taken.
    pub(super) fn combine_paths(&self, mut needs: Vec<(Formula, Precondition)>) -> Precondition {
        if !self.computes_non_logical_value() {
            return combine_paths(needs);
        }
        let failing: Vec<Formula> = needs
            .iter()
            .filter(|(_, precondition)| precondition.is_none())
            .map(|(condition, _)| condition.clone())
            .collect();
        for (_, precondition) in &mut needs {
            precondition.take_if(|precondition| self.is_failure_placeholder(precondition));
        }
        let result = combine_paths(needs)?;
        // A failure for other values of a status matters to the code that sets the status.
        let is_status_test = |condition: &&Formula| match condition.kind() {
            Kind::Compare(_, left, right)
                if build::is_constant(right) && condition.size() <= MAX_FAILURE_CONDITION_SIZE =>
            {
                matches!(left.kind(), Kind::Value(variable) if result.mentions(&variable.root))
            }
            _ => false,
        };
        let status_tests = failing.iter().filter(is_status_test);
        Some(
            status_tests
                .fold(result.clone(), |value, condition| merge(condition, self.failure_placeholder(&value), &value)),
        )
    }

    /// Returns whether this propagation computes a non-logical value, such as an integer result, rather than a
    /// condition.
    pub(super) fn computes_non_logical_value(&self) -> bool {
        self.goal.target.is_none() && self.goal.at_return.type_() != Type::Logical
    }

    /// Returns the placeholder that stands for the returned value on paths where the unit fails and so returns nothing.
    fn failure_placeholder(&self, prototype: &Formula) -> &Formula {
        let location =
            || self.analysis.unit.unknowns.location_of(self.analysis.unit.flow.statements[FlowPosition::new(0)]);
        self.failure_placeholder.get_or_init(|| {
            self.analysis.unit.unknowns.fresh_value("", location(), prototype.type_(), prototype.rank())
        })
    }

    /// Returns whether a value is the placeholder for a failing path.
    pub(super) fn is_failure_placeholder(&self, value: &Formula) -> bool {
        self.failure_placeholder.get().is_some_and(|arbitrary| value == arbitrary)
    }

    /// Removes the placeholders for failing paths from a returned value. The value becomes unknown if a placeholder
    /// remains.
    pub(super) fn returned_value(&self, precondition: Precondition) -> Precondition {
        let Some(arbitrary) = self.failure_placeholder.get() else { return precondition };
        let value = self.without_failure_placeholders(&precondition?);
        let is_left = value.any_node(&mut |node| node == arbitrary);
        Some(if is_left { self.unknown_value(FlowPosition::new(0)) } else { value })
    }

    fn without_failure_placeholders(&self, value: &Formula) -> Formula {
        let Kind::Call(name, parts) = value.kind() else { return value.clone() };
        match (&**name, parts.as_slice()) {
            ("merge", [when_true, when_false, mask]) => {
                let (when_true, when_false) =
                    (self.without_failure_placeholders(when_true), self.without_failure_placeholders(when_false));
                match (self.is_failure_placeholder(&when_true), self.is_failure_placeholder(&when_false)) {
                    (true, _) => when_false,
                    (_, true) => when_true,
                    _ => merge(mask, &when_true, &when_false),
                }
            }
            _ => value.clone(),
        }
    }

    /// Returns the unknown value that is used where the returned value cannot be computed. All paths share it, because
    /// only one path is taken.
    pub(super) fn unknown_value(&self, position: FlowPosition) -> Formula {
        let (value, unit) = (&self.goal.at_return, self.analysis.unit);
        let new = || {
            unit.unknowns.fresh_value(
                "",
                unit.unknowns.location_of(unit.flow.statements[position]),
                value.type_(),
                value.rank(),
            )
        };
        self.unknown_placeholder.get_or_init(new).clone()
    }
}

/// Simplifies a value to nested MERGE calls whose conditions are known. `unknown` supplies a replacement for each
/// alternative that is not fully known.
pub(super) fn known_choices(value: &Formula, unknown: &dyn Fn(&Formula) -> Formula) -> Formula {
    if !value.has_unknown() {
        return value.clone();
    }
    match value.kind() {
        Kind::Call(name, arguments) if &**name == "merge" => match arguments.as_slice() {
            [when_true, when_false, mask] if !mask.has_unknown() => {
                merge(mask, &known_choices(when_true, unknown), &known_choices(when_false, unknown))
            }
            _ => unknown(value),
        },
        _ => unknown(value),
    }
}

/// Returns whether a result of `known_choices` is a MERGE, and so is at least partly known.
pub(super) fn is_partly_known(value: &Formula) -> bool {
    matches!(value.kind(), Kind::Call(name, _) if &**name == "merge")
}
