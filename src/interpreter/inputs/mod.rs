//! Invents the inputs of a procedure.
//!
//! Reals depend only on the [`Scenario`], which may hold [`Repair`]s of their ranges.
//! Integers, logicals, strings, PRESENT and ALLOCATED are entries of [`Inputs`],
//! which learns from each run:
//!
//! - the *role* of each variable: a lower or upper bound of loops, a halo width, a subscript, or a switch that is
//!   compared with constants. The role decides the variable's usual values;
//! - *constraints*: linear inequalities that keep subscripts in bounds, make shapes conform and keep loops from being
//!   empty. The usual values are adjusted until these hold.
//!
//! Every other fact that a run invents is an [`Unknown`].

mod assumption;
mod repair;
mod roles;
mod scenario;
mod solve;
mod unknown;

use camfort_source::limits::Cutoff;
use oxc_index::IndexVec;
use rustc_hash::FxHashMap;

pub(crate) use self::assumption::STATEMENT;
pub use self::assumption::{Assumption, AssumptionError};
pub use self::repair::{Adjustments, Repair};
use self::roles::Role;
pub use self::scenario::{Comparisons, Reals, Scenario, Stress};
pub use self::unknown::{Subjects, Unknown, Variation, Varied};
use crate::execution::{Element, Execution, Input, Violation};
use crate::forms::Constraint;
pub use crate::forms::InputId;
use crate::hash::{hash_text, mix};
use crate::value::{Number, Type};

/// The maximum number of constants that are remembered for one variable, or for all reals.
const MAX_CONSTANTS: Cutoff = Cutoff::new(24, "constants with which an input is compared");

/// The factors of the scalars that only feed comparisons, in runs with [`Reals::SmallLimits`].
const SMALL_LIMITS: [f64; 3] = [1e-2, 1e-4, 1e-7];

/// The kinds of inputs that are represented by an integer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum InputKind {
    Integer,
    Logical,
    /// A string, as an index into the strings with which it is compared.
    Text,
    /// Whether an argument is present, or a variable is allocated or associated. The [`Unknown`] says which.
    Status(Unknown),
    /// The lower bound of an array that has no known declaration or allocation.
    LowerBound,
    /// The upper bound of such an array, with the dimension counted from 0.
    UpperBound(u8),
    /// The named constants with this value, which become smaller if they are only sizes.
    Constant(i64),
}

impl InputKind {
    /// Returns the open fact that such an input stands for, unless its value changes from run to run anyway.
    pub(crate) fn unknown(self) -> Option<Unknown> {
        match self {
            InputKind::Integer | InputKind::Logical | InputKind::Text | InputKind::Constant(_) => None,
            InputKind::Status(unknown) => Some(unknown),
            InputKind::LowerBound => Some(Unknown::LowerBound),
            InputKind::UpperBound(_) => Some(Unknown::Extent),
        }
    }
}

#[derive(Clone, Debug)]
struct DiscreteInput {
    key: u64,
    /// The hash of the variable's name. All elements of an array have one role.
    variable: u64,
    kind: InputKind,
    is_element: bool,
    value: i64,
}

/// The knowledge about the inputs of one procedure, which the runs of both its versions share.
#[derive(Clone, Debug, Default)]
pub struct Inputs {
    pub(crate) scenario: Scenario,
    table: IndexVec<InputId, DiscreteInput>,
    ids: FxHashMap<u64, InputId>,
    roles: FxHashMap<u64, Role>,
    /// The number of scalars that are subscripts.
    subscript_count: usize,
    constraints: Vec<Constraint>,
    /// The real constants with which the code compares.
    thresholds: Vec<Number>,
    /// The number of thresholds that were known when the run began.
    settled_thresholds: usize,
    /// For each real scalar, whether it has only fed comparisons so far.
    limits: FxHashMap<u64, bool>,
    /// The types that dummy arguments have shown for variables whose declarations are missing.
    types: FxHashMap<u64, Type>,
    /// The largest constant that limits or divides a size, such as the size of a tile.
    tile_size: i64,
    /// Whether a subscript that is not linear in the inputs may stay out of bounds. The element is then undefined.
    pub is_lenient: bool,
    is_outdated: bool,
}

impl Inputs {
    /// Forgets the constraints that held only in the previous scenario.
    pub fn forget_scenario(&mut self) {
        self.constraints.retain(|constraint| constraint.is_general);
    }

    /// Chooses the values for the next run. Returns false if none were found that satisfy the constraints.
    pub fn choose(&mut self, scenario: &Scenario) -> bool {
        self.scenario = scenario.clone();
        self.is_outdated = false;
        self.settled_thresholds = self.thresholds.len();
        self.roles.values_mut().for_each(Role::settle);

        let meets_preferences = self.solve(true);
        if meets_preferences {
            return true;
        }
        // A run is valid with the required constraints alone.
        self.solve(false)
    }

    /// Returns whether a run has taught something that changes the choice of values, so that it should be repeated.
    pub fn is_outdated(&self) -> bool {
        self.is_outdated || self.roles.values().any(Role::is_unsettled)
    }

    /// Adds the constraint that avoids a violation, if the inputs can avoid it.
    pub fn avoid(&mut self, violation: &Violation) {
        self.add_constraint(violation.remedy.clone());
    }

    /// Returns the subjects of the invented bounds that a violation concerns.
    pub fn invented_bounds(&self, violation: &Violation) -> impl Iterator<Item = (Unknown, u64)> {
        let bounds = violation.remedy.terms.iter().filter(|&&(input, _)| self.is_bound(input));
        bounds.filter_map(|&(input, _)| self.subject(input))
    }

    /// Returns the open fact that an input stands for, with the key of its subject.
    pub(crate) fn subject(&self, input: InputId) -> Option<(Unknown, u64)> {
        let DiscreteInput { kind, variable, .. } = self.table[input];
        Some((kind.unknown()?, variable))
    }

    /// Returns whether an input stands for an open fact that has its other value in this run.
    fn is_varied(&self, input: InputId) -> bool {
        self.subject(input).is_some_and(|(unknown, key)| self.scenario.varies_subject(unknown, key))
    }

    /// Returns whether a violation is avoided if one size is at least another. Each alone cannot be blamed.
    pub fn is_between_sizes(&self, violation: &Violation) -> bool {
        let Constraint { terms, is_general, .. } = &violation.remedy;
        *is_general && terms.iter().any(|term| term.1 > 0) && terms.iter().any(|term| term.1 < 0)
    }

    pub(crate) fn is_bound(&self, input: InputId) -> bool {
        matches!(self.table[input].kind, InputKind::LowerBound | InputKind::UpperBound(_))
    }

    /// Returns the scenario of the present run.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns an input's value in the present run.
    pub fn value(&self, input: InputId) -> i64 {
        self.table[input].value
    }

    /// Returns the id of an input, and gives it a value if it is new.
    pub(crate) fn input(&mut self, variable: u64, key: u64, kind: InputKind) -> InputId {
        // A variable may have another type in the other version.
        let entry_key = mix(key, matches!(kind, InputKind::Logical | InputKind::Text).into());
        if let Some(&id) = self.ids.get(&entry_key) {
            return id;
        }
        let id = self.table.push(DiscreteInput { key, variable, kind, is_element: key != variable, value: 0 });
        self.ids.insert(entry_key, id);
        self.table[id].value = self.usual_value(id);
        id
    }

    /// Returns the input that stands for the named constants with a value.
    pub(crate) fn constant(&mut self, value: i64) -> InputId {
        let key = mix(hash_text("constant"), value as u64);
        self.input(key, key, InputKind::Constant(value))
    }

    /// Returns the value that the source gives an input which stands for a constant.
    pub fn true_value(&self, input: InputId) -> Option<i64> {
        if let InputKind::Constant(value) = self.table[input].kind { Some(value) } else { None }
    }

    /// Makes an input have a value in a scenario, and all other elements of its variable too.
    pub fn make_uniform(&self, scenario: &mut Scenario, input: InputId, value: i64) {
        let variable = self.table[input].variable;
        scenario.pinned.retain(|&id, _| self.table[id].variable != variable);
        scenario.uniform.insert(variable, value);
        scenario.pinned.insert(input, value);
    }

    /// Forgets all constraints, because the statements from which they came may no longer run.
    pub fn forget_constraints(&mut self) {
        self.constraints.clear();
    }

    pub(crate) fn real(&self, variable: u64, key: u64, element: &Element) -> Number {
        let number = self.scenario.real(variable, key, element, &self.thresholds[..self.settled_thresholds]);
        if self.scenario.reals == Reals::SmallLimits && self.limits.get(&variable) == Some(&true) {
            return Number::from_float(
                number.float * SMALL_LIMITS[self.scenario.real_seed as usize / 2 % SMALL_LIMITS.len()],
            );
        }
        self.scenario.adjustments.apply(variable, element.position, number)
    }

    /// Learns which real scalars only feed comparisons. `exact_inputs` are the positions of the run's inputs that have
    /// an [exact effect](crate::trace::Effect::Exact) on an output.
    pub fn observe_limits(&mut self, run: &Execution, exact_inputs: &[u32]) {
        let is_real_scalar = |input: &&Input| input.id.is_none() && input.element.subscripts.is_empty();
        for input in run.inputs.iter().filter(is_real_scalar) {
            self.limits.entry(input.element.key).or_insert(true);
        }
        for &index in exact_inputs {
            self.limits.entry(run.inputs[index as usize].element.key).and_modify(|is_limit| *is_limit = false);
        }
    }

    /// Returns the value of a character input: a string with which it is compared, or else some letters. These are in
    /// either case, and follow a blank in some runs.
    pub(crate) fn text(&self, input: InputId, length: usize) -> Vec<u8> {
        let DiscreteInput { key, variable, value, .. } = self.table[input];
        let known = self.roles.get(&variable).map_or(&[][..], |role| &role.strings[..role.settled_strings]);
        let letter = |hash: u64| b"aA"[hash as usize / 26 % 2] + (hash % 26) as u8;
        let text = usize::try_from(value).ok().and_then(|index| known.get(index));
        let count = if self.scenario.stress == Some(Stress::LargeValues) { length as u64 } else { 4 };
        let letters = || (0..count).map(|position| letter(mix(key, position))).collect();
        let mut text: Vec<u8> = text.map_or_else(letters, |string| string.to_vec());
        if self.scenario.reals == Reals::Signed && !mix(self.scenario.real_seed, key).is_multiple_of(3) {
            text.insert(0, b' ');
        }
        // A longer string must lose something in a shorter one, unless it is an option that the code tests for.
        if self.scenario.varies_subject(Unknown::Length, variable)
            && self.roles.get(&variable).is_none_or(|role| !role.is_compared)
        {
            let filling = (0..length as u64 / 2).map(|position| letter(mix(key, position)));
            text = filling.chain(known.first().map_or(text, |pattern| pattern.to_vec())).collect();
        }
        text.resize(length, b' ');
        text
    }

    /// Records the type of a variable whose declaration is missing. The run may already have used another.
    pub(crate) fn observe_type(&mut self, variable: u64, type_: Type) {
        self.is_outdated |= !self.types.contains_key(&variable);
        self.types.entry(variable).or_insert(type_);
    }

    pub(crate) fn observed_type(&self, variable: u64) -> Option<Type> {
        self.types.get(&variable).copied()
    }

    pub(crate) fn observe_threshold(&mut self, constant: Number) {
        let thresholds = &mut self.thresholds;
        // Inputs near a constant such as `huge(x)` would overflow.
        if constant.float.abs() < 1e30
            && !thresholds.contains(&constant)
            && !MAX_CONSTANTS.is_exceeded_by(thresholds.len() + 1)
        {
            thresholds.push(constant);
        }
    }
}
