//! The symbolic macro table. For each possible definition of a macro, it records which macro overrides lead to that
//! definition.

use std::path::PathBuf;
use std::rc::Rc;

use rustc_hash::{FxHashMap, FxHashSet};

use super::circuit::{Circuit, Gate};
use super::condition::{BranchCondition, words};
use super::outline::{MacroDirective, OutlineItem};
use super::switches::{equality, switches};
use super::unit::UnitOutline;
use crate::PrescanOptions;
use crate::configuration::{MacroOverride, MacroSetting};
use crate::limits::Cutoff;
use crate::preprocess::expression::{evaluate, parse_integer};
use crate::preprocess::macro_name;
use crate::preprocess::macros::{Macro, MacroTable};
use crate::preprocess::state::definition_text;

/// Maximum number of values that are tried for one macro.
const MAX_VALUES: Cutoff = Cutoff::new(24, "values of one macro");
/// Maximum number of definitions that are tracked for one macro.
const MAX_DEFINITIONS: Cutoff = Cutoff::new(48, "definitions of one macro");
/// The maximum number of partial combinations of macro values that are tried when evaluating one integer condition,
/// such as `#if A + B > 2`.
const MAX_COMBINATIONS: Cutoff = Cutoff::new(512, "combinations of macro values in one #if");

/// The names of some macros, each with one of its possible values.
type MacroChoices = Vec<(Vec<u8>, MacroValue)>;
/// Macros that no Fortran build can set.
const RESERVED_MACROS: [&[u8]; 3] = [b"__cplusplus", b"__FILE__", b"__LINE__"];

#[derive(Clone, PartialEq, Eq, Debug)]
enum MacroValue {
    Undefined,
    Number(i64),
    /// The text after the name in `#define`.
    Text(Rc<[u8]>),
}

/// The state of a macro at one point of the translation unit.
#[derive(Debug)]
struct SymbolicMacro {
    is_defined: Gate,
    is_overridden: Gate,
    /// The macro's possible values, under mutually exclusive conditions. Empty unless an integer condition may read the
    /// macro.
    values: Vec<(Gate, MacroValue)>,
    /// The numbers that replace the value in the `#define` of a switch, under mutually exclusive conditions.
    switched_values: Vec<(Gate, i64)>,
}

/// The treatment of a condition on the values of macros, such as `#if ORDER == 4`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ValueTests {
    /// The condition is evaluated for some values of its macros.
    Sampled,
    /// The condition may have either outcome. Its gate is an input that no override sets.
    Open,
}

/// The states of all macros, and the circuit that expresses them.
pub(super) struct MacroStates<'u> {
    pub circuit: Circuit,
    /// The inputs of the circuit, each with the macro override that it enables. If several overrides of one macro are
    /// enabled, the first applies.
    pub inputs: Vec<(Gate, MacroOverride)>,
    /// Each test so far that holds for only one value of a macro, with the name of that macro.
    pub equalities: Vec<(Vec<u8>, Gate)>,
    /// The macros' values in the primary configuration at the start of the file.
    predefined: FxHashMap<&'u [u8], MacroValue>,
    /// The macros that integer conditions such as `#if ORDER == 4` may read, each with the values that are worth
    /// trying.
    candidates: FxHashMap<&'u [u8], Vec<MacroSetting>>,
    switches: FxHashMap<&'u [u8], Vec<i64>>,
    option_lines: FxHashMap<&'u [u8], Vec<(PathBuf, u32)>>,
    overrides_definitions: bool,
    /// The macros that are never overridden.
    fixed_macros: FxHashSet<&'u [u8]>,
    states: FxHashMap<Vec<u8>, SymbolicMacro>,
    value_tests: ValueTests,
}

impl<'u> MacroStates<'u> {
    /// Returns the states of all macros at the start of a file.
    pub(super) fn new(unit: &'u UnitOutline, source_options: &'u PrescanOptions, value_tests: ValueTests) -> Self {
        let &PrescanOptions { ref defines, overrides_definitions, .. } = source_options;
        let body = |define: &'u String| define.split_once('=').map_or("", |(_, body)| body).as_bytes();
        let bodies = defines.iter().map(|define| (macro_name(define).as_bytes(), body(define))).collect();
        let mut options: FxHashMap<&[u8], Vec<(PathBuf, u32)>> = FxHashMap::default();
        for (text, item) in unit.items() {
            if let OutlineItem::Macro(directive) = item
                && (overrides_definitions || directive.is_option && text > 0)
            {
                options.entry(&directive.name).or_default().push((unit.texts[text].0.clone(), directive.offset));
            }
        }
        let guards = unit.texts.iter().skip(1).filter_map(|(_, outline)| outline.include_guard());
        let predefined = defines.iter().map(|define| {
            let name = macro_name(define);
            (name.as_bytes(), MacroValue::Text(definition_text(define)[name.len()..].into()))
        });
        MacroStates {
            circuit: Circuit::new(),
            inputs: Vec::new(),
            equalities: Vec::new(),
            predefined: predefined.collect(),
            candidates: candidate_settings(unit, bodies),
            switches: if overrides_definitions { FxHashMap::default() } else { switches(unit) },
            option_lines: options,
            overrides_definitions,
            fixed_macros: guards.chain(RESERVED_MACROS).collect(),
            states: FxHashMap::default(),
            value_tests,
        }
    }

    /// Applies a `#define` or `#undef` to the macro states. `is_reached` is the condition under which the directive is
    /// active.
    pub(super) fn apply(&mut self, directive: &MacroDirective, is_in_header: bool, is_reached: Gate) {
        let is_overridden = self.state(&directive.name).is_overridden;
        let is_skipped =
            if self.overrides_definitions || directive.is_option && is_in_header { is_overridden } else { Gate::FALSE };
        let circuit = &mut self.circuit;
        let is_applied = circuit.and(is_reached, !is_skipped);
        let Some(state) = self.states.get_mut(&directive.name) else { return };
        state.is_defined = match directive.definition {
            Some(_) => circuit.or(is_applied, state.is_defined),
            None => circuit.and(!is_applied, state.is_defined),
        };
        if !state.values.is_empty() {
            let text = directive.definition.as_ref().map(|_| MacroValue::Text(directive.value().into()));
            assign(circuit, &mut state.values, is_applied, text.unwrap_or(MacroValue::Undefined));
        }
        if directive.definition.is_some() {
            for &(is_chosen, value) in state.switched_values.iter().rev() {
                let is_switched = circuit.and(is_applied, is_chosen);
                assign(circuit, &mut state.values, is_switched, MacroValue::Number(value));
            }
        }
    }

    /// Returns a gate that is true when an `#if` condition holds, given the current macro states.
    pub(super) fn condition(&mut self, condition: &BranchCondition) -> Gate {
        match condition {
            BranchCondition::Defined(name) => self.state(name).is_defined,
            BranchCondition::Not(operand) => !self.condition(operand),
            BranchCondition::All(operands) => operands.iter().fold(Gate::TRUE, |conjunction, operand| {
                let operand = self.condition(operand);
                self.circuit.and(conjunction, operand)
            }),
            // Among equally cheap operands the search prefers the newest gate, which is then the first operand.
            BranchCondition::Any(operands) => operands.iter().rev().fold(Gate::FALSE, |disjunction, operand| {
                let operand = self.condition(operand);
                self.circuit.or(disjunction, operand)
            }),
            BranchCondition::Integer(text) => self.integer_condition(text),
        }
    }

    /// Evaluates an integer condition for each combination of the values of the macros that it reads.
    fn integer_condition(&mut self, text: &[u8]) -> Gate {
        if self.value_tests == ValueTests::Open && words(text).any(|word| !word[0].is_ascii_digit()) {
            return self.circuit.input();
        }
        let mut result = Gate::FALSE;
        let mut pending: Vec<(Gate, MacroChoices)> = vec![(Gate::TRUE, Vec::new())];
        let mut visit_count = 0;
        while let Some((guard, choices)) = pending.pop() {
            visit_count += 1;
            if MAX_COMBINATIONS.is_exceeded_by(visit_count) {
                break;
            }
            let bodies = choices.iter().filter_map(|(_, value)| match value {
                MacroValue::Text(body) => Some(&body[..]),
                MacroValue::Undefined | MacroValue::Number(_) => None,
            });
            let mut names = bodies.chain([text]).flat_map(words).filter(|word| !word[0].is_ascii_digit());
            let Some(name) = names.find(|name| choices.iter().all(|(chosen_name, _)| chosen_name != name)) else {
                if is_true_with(text, &choices) {
                    result = self.circuit.or(result, guard);
                }
                continue;
            };
            for (gate, value) in self.state(name).values.clone() {
                let value_guard = self.circuit.and(guard, gate);
                if value_guard != Gate::FALSE {
                    pending.push((value_guard, [&choices[..], &[(name.to_vec(), value)]].concat()));
                }
            }
        }
        if let Some((name, holds_at_literal)) = equality(text) {
            self.equalities.push((name.to_vec(), if holds_at_literal { result } else { !result }));
        }
        result
    }

    fn state(&mut self, name: &[u8]) -> &SymbolicMacro {
        if !self.states.contains_key(name) {
            let state = self.initial_state(name);
            self.states.insert(name.to_vec(), state);
        }
        &self.states[name]
    }

    /// Creates a circuit input for each possible override of a macro, and returns the macro's state at the start of the
    /// file.
    fn initial_state(&mut self, name: &[u8]) -> SymbolicMacro {
        let predefined_value = self.predefined.get(name).cloned();
        let (candidates, options) = (self.candidates.get(name), self.option_lines.get(name));
        let switch_values = self.switches.get(name);
        let mut settings = Vec::new();
        if !self.fixed_macros.contains(name) {
            match candidates {
                Some(candidates) if switch_values.is_none() => settings.extend(candidates),
                _ => settings.push(MacroSetting::Example(1)),
            }
            settings.extend((predefined_value.is_some() || options.is_some()).then_some(MacroSetting::Undefined));
            settings.extend(MAX_VALUES.take(switch_values.into_iter().flatten().copied().map(MacroSetting::Switched)));
        }
        let mut state = SymbolicMacro {
            is_defined: if predefined_value.is_some() { Gate::TRUE } else { Gate::FALSE },
            is_overridden: Gate::FALSE,
            values: candidates
                .map_or_else(Vec::new, |_| vec![(Gate::TRUE, predefined_value.unwrap_or(MacroValue::Undefined))]),
            switched_values: Vec::new(),
        };
        let (circuit, first_input) = (&mut self.circuit, self.inputs.len());
        // The settings are applied from the last to the first, so that the first takes precedence.
        for &setting in settings.iter().rev() {
            let input = circuit.input();
            let name = String::from_utf8_lossy(name).into();
            state.switched_values.iter_mut().for_each(|(gate, _)| *gate = circuit.and(*gate, !input));
            let (is_defined, value) = match setting {
                MacroSetting::Undefined => (circuit.and(!input, state.is_defined), MacroValue::Undefined),
                MacroSetting::Exact(number) | MacroSetting::Example(number) => {
                    (circuit.or(input, state.is_defined), MacroValue::Number(number))
                }
                MacroSetting::Switched(number) => {
                    state.switched_values.insert(0, (input, number));
                    self.inputs.push((input, MacroOverride { name, setting, skipped_options: Vec::new() }));
                    continue;
                }
                // No branch needs this setting.
                MacroSetting::OtherDefault => continue,
            };
            state.is_defined = is_defined;
            if options.is_some() {
                state.is_overridden = circuit.or(state.is_overridden, input);
            }
            if candidates.is_some() {
                assign(circuit, &mut state.values, input, value);
            }
            let skipped_options = options.cloned().unwrap_or_default();
            self.inputs.push((input, MacroOverride { name, setting, skipped_options }));
        }
        self.inputs[first_input..].reverse();
        state
    }
}

/// Records that a macro has `value` when the gate `guard` is true. Otherwise the macro keeps its earlier values.
fn assign(circuit: &mut Circuit, values: &mut Vec<(Gate, MacroValue)>, guard: Gate, value: MacroValue) {
    values.iter_mut().for_each(|(gate, _)| *gate = circuit.and(*gate, !guard));
    values.retain(|(gate, _)| *gate != Gate::FALSE);
    if let Some((gate, _)) = values.iter_mut().find(|(_, existing_value)| *existing_value == value) {
        *gate = circuit.or(*gate, guard);
    } else if !MAX_DEFINITIONS.is_exceeded_by(values.len()) {
        values.push((guard, value));
    }
}

fn is_true_with(text: &[u8], values: &[(Vec<u8>, MacroValue)]) -> bool {
    let mut table = MacroTable::default();
    for (name, value) in values {
        match value {
            MacroValue::Undefined => {}
            MacroValue::Number(number) => table.define_example(name, *number),
            MacroValue::Text(text) => {
                Macro::parse(&[name, &text[..]].concat()).map_or((), |definition| table.define(definition))
            }
        }
    }
    evaluate(text, &mut table).is_ok_and(|value| value != 0)
}

/// Returns the macros that integer `#if` conditions read, directly or through other macros. Each macro comes with the
/// values to try: the numbers in those conditions and their neighbours.
fn candidate_settings<'u>(
    unit: &'u UnitOutline,
    mut bodies: Vec<(&'u [u8], &'u [u8])>,
) -> FxHashMap<&'u [u8], Vec<MacroSetting>> {
    let mut candidates: FxHashMap<&[u8], Vec<MacroSetting>> = FxHashMap::default();
    let mut pending: Vec<&[u8]> = Vec::new();
    let mut visit = |text: &'u [u8]| {
        let is_equality = text.windows(2).any(|pair| matches!(pair, b"==" | b"!="));
        let literals: Vec<i64> = MAX_VALUES.take(words(text).filter_map(|word| parse_integer(word).ok())).collect();
        for name in words(text).filter(|word| !word[0].is_ascii_digit()) {
            let setting = if is_equality { MacroSetting::Exact } else { MacroSetting::Example };
            candidates.entry(name).or_default().extend(literals.iter().copied().map(setting));
            pending.push(name);
        }
    };
    for (_, item) in unit.items() {
        if let OutlineItem::If(condition) | OutlineItem::Else(Some(condition)) = item {
            condition.visit_integers(&mut visit);
        } else if let OutlineItem::Macro(directive) = item {
            bodies.push((&directive.name, directive.value()));
        }
    }
    let mut names_in_bodies: FxHashMap<&[u8], Vec<&[u8]>> = FxHashMap::default();
    for (name, body) in bodies {
        names_in_bodies.entry(name).or_default().extend(words(body).filter(|word| !word[0].is_ascii_digit()));
    }
    while let Some(name) = pending.pop() {
        candidates.entry(name).or_default();
        pending.extend(names_in_bodies.remove(name).unwrap_or_default());
    }
    candidates.values_mut().for_each(|settings| *settings = with_neighbours(settings));
    candidates
}

/// Removes the settings with duplicate numbers, and appends the neighbours of the remaining numbers. The neighbours are
/// example values that satisfy comparisons such as `<` and `>`.
fn with_neighbours(settings: &[MacroSetting]) -> Vec<MacroSetting> {
    let number = |setting: &MacroSetting| match *setting {
        MacroSetting::Exact(number) | MacroSetting::Example(number) | MacroSetting::Switched(number) => number,
        MacroSetting::Undefined | MacroSetting::OtherDefault => 0,
    };
    let neighbours = settings.iter().map(number).flat_map(|number| [number.saturating_add(1), number - 1]);
    let examples = [1, 0].into_iter().chain(neighbours).map(MacroSetting::Example);
    let mut distinct_settings: Vec<MacroSetting> = Vec::new();
    for setting in settings.iter().copied().chain(examples) {
        if distinct_settings.iter().all(|existing_setting| number(existing_setting) != number(&setting))
            && !MAX_VALUES.is_exceeded_by(distinct_settings.len() + 1)
        {
            distinct_settings.push(setting);
        }
    }
    // A macro that only has to be defined should not get a value that is expanded in the code.
    if distinct_settings.iter().any(|setting| matches!(setting, MacroSetting::Exact(_))) {
        distinct_settings.retain(|setting| *setting != MacroSetting::Example(1));
        distinct_settings.insert(0, MacroSetting::Example(1));
    }
    distinct_settings
}
