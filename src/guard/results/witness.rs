//! Turns a difference between two runs into a finding: the guilty line, the inputs, and the values.

use std::collections::BTreeMap;

use camfort_diagnostics::{Finding, Location, Rule};
use camfort_interpreter::Execution;
use camfort_interpreter::execution::{Agreement, Call, Input, Output, OutputPair};
use camfort_interpreter::inputs::Inputs;
use camfort_interpreter::program::{File, ProgramUnit, Site};
use camfort_interpreter::trace::{Step, Trace};
use camfort_interpreter::value::{Data, Fingerprint};
use camfort_source::{Span, join_with_and};
use camfort_syntax::StatementKind;
use rustc_hash::FxHashSet;
use serde::Serialize;

use super::changes::{Variant, location};
use super::differences::Difference;
use super::versions::{NEW, OLD};
use crate::rules;

/// The maximum numbers of sizes and switches, and of reals, that a message lists.
const MAX_SWITCHES: usize = 10;
const MAX_REALS: usize = 3;

/// The JSON record of a difference between the results of two versions.
#[derive(Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct DifferenceRecord {
    /// The procedure that was run, with its hosts: `module::procedure`.
    procedure: String,
    /// The sizes and switches on which the difference depends, and its real inputs if they are few.
    inputs: BTreeMap<String, String>,
    /// The element that differs, if it is one.
    element: Option<String>,
    /// The element's value in the old version, as a Fortran constant.
    old: Option<String>,
    /// The element's value in the new version.
    new: Option<String>,
}

/// The two runs of one scenario, with everything that is needed to explain them.
pub(super) struct Witness<'w> {
    pub(super) variant: Variant<'w>,
    pub(super) runs: &'w [Execution; 2],
    pub(super) inputs: &'w Inputs,
    /// Tests whether a statement of the new version changed, and was not only moved.
    pub(super) is_edited: &'w dyn Fn(Site) -> bool,
}

/// Returns the location of the name in a procedure's first statement.
pub(super) fn heading(unit: ProgramUnit<'_>) -> Location {
    let tree = &unit.file.tree;
    tree.subprogram(unit.id).map_or_else(
        || location(unit.file, tree.units[unit.id].first),
        |own| Location::from_span(&tree.source.texts, own.name.span),
    )
}

/// Returns a procedure's name as its source spells it.
pub(super) fn spelling(unit: ProgramUnit<'_>) -> String {
    let tree = &unit.file.tree;
    tree.subprogram(unit.id)
        .map_or_else(|| unit.path(), |own| tree.spelling(tree.units[unit.id].first, own.name).into_owned())
}

/// Formats two values with as few digits as show that they differ.
fn distinguished(old: &Data, new: &Data) -> [String; 2] {
    let mut shortened = [4, 7].into_iter().map(|digits| [old, new].map(|value| format!("{value:.digits$}")));
    shortened.find(|[old, new]| old != new).unwrap_or_else(|| [old.to_string(), new.to_string()])
}

impl Witness<'_> {
    fn file(&self, side: usize, site: Site) -> &File {
        self.variant.pair.programs[side].file(site.file).unwrap_or(self.variant.units[side].file)
    }

    /// Returns the location of a statement of the new version, or only of its target if it is an assignment.
    fn target(&self, site: Site) -> Location {
        let file = self.file(NEW, site);
        match file.tree.statements[site.statement].kind.executed_statement() {
            StatementKind::Assignment { target, .. } => Location::from_span(&file.tree.source.texts, target.span()),
            _ => location(file, site.statement),
        }
    }

    fn old_line(&self, site: Site) -> String {
        let (file, id) = (self.file(OLD, site), site.statement);
        format!(
            "line {} of the old version (`{}`)",
            location(file, id).start.line,
            file.tree.excerpt(id, file.tree.statements[id].span)
        )
    }

    fn finding(&self, rule: &'static Rule, predicate: &str, location: Location, label: &str) -> Finding {
        let mut finding =
            Finding::new(rule, location.clone(), format!("'{}' {predicate}", spelling(self.variant.units[NEW])));
        finding.blame(location, label);
        finding
    }

    pub(super) fn explain(&self, difference: &Difference<'_>) -> Finding {
        match *difference {
            Difference::Value(old, new) if new.element.is_property => self.changed_value(
                old,
                new,
                &rules::EFFECTS_DIFFER,
                "gives a variable other bounds or another status than before",
            ),
            Difference::Value(old, new) => {
                self.changed_value(old, new, &rules::RESULTS_DIFFER, "gives other results than before")
            }
            Difference::Rounding(old, new) => self.changed_rounding(old, new),
            Difference::Assigned(side, output) => self.changed_elements(side, output),
            Difference::Call(side, call, namesake) => self.changed_call(side, call, namesake),
            Difference::Order(call) => {
                let mut finding = self.finding(
                    &rules::EFFECTS_DIFFER,
                    "reads or writes in another order than before",
                    self.target(call.site),
                    "this statement now runs later",
                );
                self.describe(
                    &mut finding,
                    [Trace::NONE, call.trace],
                    "the same items are transferred in another order".to_owned(),
                    None,
                );
                finding
            }
        }
    }

    /// Explains a fault that only the new version has.
    pub(super) fn explain_fault(&self, site: Site, message: &str, trace: Trace) -> Finding {
        let location = location(self.file(NEW, site), site.statement);
        let mut finding =
            self.finding(&rules::RESULTS_DIFFER, "now fails on inputs for which it used to work", location, message);
        self.describe(&mut finding, [Trace::NONE, trace], "the old version has no such fault".to_owned(), None);
        finding
    }

    fn changed_value(&self, old: &Output, new: &Output, rule: &'static Rule, predicate: &str) -> Finding {
        let (location, label) = self.guilty_statement(new.value.trace);
        let mut finding = self.finding(rule, predicate, location, label);
        let [before, after] = distinguished(&old.value.data, &new.value.data);
        let sentence = format!("{} was {before} and is {after}", new.element);

        self.describe(&mut finding, [old.value.trace, new.value.trace], sentence, Some((old, new)));
        self.compare_reads(&mut finding, [old.value.trace, new.value.trace]);
        finding
    }

    /// Returns the values that the old version computes, in any statement.
    fn old_values(&self) -> impl Iterator<Item = Fingerprint> {
        let old = &self.runs[OLD];
        let computed = old.traces.steps().filter_map(|step| match step {
            Step::Operation(_, value, _) | Step::RealStore(_, value, _) => Some(*value),
            _ => None,
        });
        computed.chain(old.inputs.iter().map(|input| input.data.fingerprint()))
    }

    /// Returns the first assignment on the way to a value whose result the old version never computes.
    pub(super) fn first_new_value(&self, output: Trace) -> Option<Trace> {
        let (run, known) = (&self.runs[NEW], FxHashSet::from_iter(self.old_values().map(|value| value.exact)));
        let pairs = OutputPair::all(&self.runs[OLD].outputs, &run.outputs).into_iter();
        let agreeing =
            pairs.filter(|pair| pair.agreement() <= Agreement::Rounding).filter_map(|pair| Some(pair.new?.value.trace));
        let innocent = run.traces.slice(agreeing);
        let is_new = |&trace: &Trace| {
            matches!(*run.traces.step(trace), Step::RealStore(site, value, _)
                if !known.contains(&value.exact) && innocent.binary_search(&trace).is_err() && !self.is_new_constant(site))
        };
        // A partial sum may be new, although the old version computes the whole sum too.
        let is_known = |step: &Step| matches!(step, Step::Operation(_, value, _) if known.contains(&value.exact));
        run.traces.slice_until([output], &is_known).into_iter().find(is_new)
    }

    /// Returns the statement to blame for a value, with a label. That is the first assignment of a new value, or else
    /// the nearest changed statement on which that depends.
    fn guilty_statement(&self, output: Trace) -> (Location, &'static str) {
        let (run, first) = (&self.runs[NEW], self.first_new_value(output));
        let sites = Vec::from_iter(
            run.traces
                .slice([first.unwrap_or(output)])
                .into_iter()
                .rev()
                .filter_map(|trace| run.traces.step(trace).site()),
        );
        match (sites.first(), sites.iter().find(|&&site| (self.is_edited)(site))) {
            (Some(own), Some(changed)) if own != changed => {
                (self.target(*changed), "this is the last changed statement on the way to the new value")
            }
            (Some(&own), _) if first.is_some() => (self.target(own), "the old version never computes this value"),
            (Some(&own), _) => (self.target(own), "this assigns the new value"),
            (None, _) => (heading(self.variant.units[NEW]), "the value comes from a declaration"),
        }
    }

    /// Returns whether a statement runs once, and assigns a new scalar such as a reciprocal that a loop then uses.
    fn is_new_constant(&self, site: Site) -> bool {
        let file = self.file(NEW, site);
        let StatementKind::Assignment { target, .. } = &file.tree.statements[site.statement].kind else { return false };
        let is_new =
            |name: camfort_syntax::Identifier| self.variant.units[OLD].declared(file.text(name.name)).is_none();
        let is_scalar = |name: &camfort_syntax::Identifier| {
            file.names.symbol_at(site.statement, name.name).is_some_and(|id| file.names.symbol(id).shape.is_none())
        };
        self.runs[NEW].executed.get(&site) == Some(&1) && target.as_name().filter(is_scalar).is_some_and(is_new)
    }

    fn changed_rounding(&self, old: &Output, new: &Output) -> Finding {
        let (traces, known) = (&self.runs[NEW].traces, FxHashSet::from_iter(self.old_values()));
        let exact_values = FxHashSet::from_iter(known.iter().map(|value| value.exact));
        let slice = Vec::from_iter(traces.slice([new.value.trace]).into_iter().map(|trace| *traces.step(trace)));
        let is_rounded = |step: &Step| matches!(step, Step::Operation(_, value, _) | Step::RealStore(_, value, _) if exact_values.contains(&value.exact) && !known.contains(value));
        let rest = &slice[slice.iter().position(is_rounded).unwrap_or(slice.len().saturating_sub(1))..];
        let location = match (rest.first(), rest.iter().find_map(Step::site)) {
            (Some(&Step::Operation(span, ..)), Some(site)) => self.expression(site, span),
            (_, Some(site)) => self.target(site),
            (_, None) => heading(self.variant.units[NEW]),
        };
        let mut finding = self.finding(
            &rules::ROUNDING_DIFFERS,
            "rounds differently than before",
            location,
            "this has the same exact value as before, but other bits",
        );
        let sentence = format!("{} was {} and is {}", new.element, old.value.data, new.value.data);
        self.describe(&mut finding, [old.value.trace, new.value.trace], sentence, Some((old, new)));
        finding.set_help("restore the order of the operations, or accept this with --same-results=algebraic");
        finding
    }

    /// Returns the location of an expression, unless it is in a function that the statement calls.
    fn expression(&self, site: Site, span: Span) -> Location {
        let tree = &self.file(NEW, site).tree;
        if tree.statements[site.statement].span.encloses(span) {
            Location::from_span(&tree.source.texts, span)
        } else {
            self.target(site)
        }
    }

    fn changed_elements(&self, side: usize, output: &Output) -> Finding {
        let (predicate, mut traces) = ("assigns other elements than before", [Trace::NONE; 2]);
        traces[side] = output.value.trace;
        let own_site = self.runs[side].traces.step(output.value.trace).site();
        let (mut finding, sentence) = if side == NEW {
            let (location, _) = self.guilty_statement(output.value.trace);
            let label = format!("the old version does not assign {}", output.element);
            (
                self.finding(&rules::EFFECTS_DIFFER, predicate, location, &label),
                format!("{} is now set to {:.4}", output.element, output.value.data),
            )
        } else {
            // The statement that assigns the rest of the array is the likely place of the slip.
            let neighbour =
                self.runs[NEW].outputs.iter().find(|other| other.element.variable == output.element.variable);
            let site = neighbour.and_then(|other| self.runs[NEW].traces.step(other.value.trace).site());
            let location = site.map_or_else(|| heading(self.variant.units[NEW]), |site| self.target(site));
            let origin = own_site.map_or_else(|| "the old version".to_owned(), |site| self.old_line(site));
            let label = format!("{} is no longer assigned", output.element);
            (
                self.finding(&rules::EFFECTS_DIFFER, predicate, location, &label),
                format!("{origin} set {} to {:.4}", output.element, output.value.data),
            )
        };
        self.describe(&mut finding, traces, sentence, None);
        finding
    }

    fn changed_call(&self, side: usize, call: &Call, namesake: Option<&Call>) -> Finding {
        let (predicate, action) = match call.is_input_output() || &*call.name == "STOP" {
            true => ("reads, writes or stops differently than before", format!("this {}", call.name)),
            false => ("makes other calls than before", format!("this call of '{}'", call.name)),
        };
        let pairs = namesake.map_or(Vec::new(), |old| OutputPair::all(&old.arguments, &call.arguments));
        let mut changed_pairs = pairs.iter().filter(|pair| pair.agreement() > Agreement::Rounding);
        if let Some(&OutputPair { old: Some(old), new: Some(new) }) =
            changed_pairs.clone().find(|pair| pair.old.is_some() && pair.new.is_some())
        {
            let mut finding = self.changed_value(old, new, &rules::EFFECTS_DIFFER, predicate);
            let call_location = location(self.file(NEW, call.site), call.site.statement);
            if new.value.trace == Trace::NONE || finding.location == heading(self.variant.units[NEW]) {
                (finding.location, finding.marks) = (call_location.clone(), Vec::new());
                finding.blame(call_location, format!("{action} gets another value"));
            } else if !call_location.encloses(&finding.location) {
                finding.cite(call_location, format!("{action} gets it"));
            }
            return finding;
        }
        let (mut traces, extra) = ([Trace::NONE; 2], changed_pairs.find_map(|pair| pair.new.or(pair.old)));
        traces[side] = call.trace;
        let (location, label, sentence) = match (side, extra) {
            (NEW, Some(extra)) => (
                self.target(call.site),
                format!("{action} gets other data"),
                format!("only one version passes or changes {}", extra.element),
            ),
            (NEW, None) => (
                self.target(call.site),
                format!("{action} has no counterpart in the old version"),
                "only the new version executes it".to_owned(),
            ),
            _ => (
                heading(self.variant.units[NEW]),
                format!("'{}' is no longer executed as before", call.name),
                format!("{} has no counterpart", self.old_line(call.site)),
            ),
        };
        let mut finding = self.finding(&rules::EFFECTS_DIFFER, predicate, location, &label);
        self.describe(&mut finding, traces, sentence, None);
        finding
    }

    /// Returns the inputs on which a value of one side depends.
    fn reads(&self, side: usize, trace: Trace) -> Vec<&Input> {
        let run = &self.runs[side];
        let input = |trace| {
            if let Step::Input(index) = run.traces.step(trace) { run.inputs.get(*index as usize) } else { None }
        };
        run.traces.slice([trace]).into_iter().filter_map(input).collect()
    }

    /// Adds the sentence with the inputs of the run, the remarks on how it was made, and the JSON record.
    fn describe(
        &self,
        finding: &mut Finding,
        traces: [Trace; 2],
        sentence: String,
        values: Option<(&Output, &Output)>,
    ) {
        let (mut inputs, mut keys) =
            ([self.reads(NEW, traces[NEW]), self.reads(OLD, traces[OLD])].concat(), FxHashSet::default());
        inputs.retain(|input| keys.insert(input.element.key) && !matches!(input.data, Data::Token(_)));
        let (mut listed, reals): (Vec<&Input>, Vec<&Input>) = inputs.into_iter().partition(|input| input.id.is_some());
        listed.sort_by_key(|input| {
            (!input.element.subscripts.is_empty(), input.id.is_some_and(|id| !self.inputs.is_size(id)))
        });
        listed.truncate(MAX_SWITCHES);
        let is_forced = self.runs.iter().any(|run| run.is_forced);
        if reals.len() <= MAX_REALS && !is_forced {
            listed.extend(reals);
        }
        let settings = Vec::from_iter(listed.iter().map(|input| format!("{} = {:.4}", input.element, input.data)));
        finding.add_remark(if settings.is_empty() {
            format!("In one run, {sentence}")
        } else {
            format!("With {}, {sentence}", join_with_and(settings))
        });
        if is_forced {
            finding.add_remark("This run forced comparisons of reals or the arguments of functions, so real data may not reach this case");
        }
        if self.runs.iter().any(|run| run.has_reversed_loop) {
            finding.add_remark("This run executed the iterations of DO CONCURRENT backwards, as a compiler may");
        }
        if self.runs.iter().any(|run| run.has_own_state) {
            finding.add_remark(
                "The procedure was called twice, with other arguments, because only one version has a saved variable",
            );
        }
        let configuration = self.variant.pair.programs[NEW].configuration();
        if !configuration.is_primary() {
            finding.add_remark(format!("In this run, {}", configuration.description()));
        }
        if listed.iter().filter(|input| input.id.is_some()).count() > 1 && finding.rule != &rules::ROUNDING_DIFFERS {
            finding.set_help(
                "if the program never has these inputs, state their relation under `[guard] assume` in camfort.toml",
            );
        }
        let record = DifferenceRecord {
            procedure: self.variant.units[NEW].path(),
            inputs: listed.iter().map(|input| (input.element.to_string(), input.data.to_string())).collect(),
            element: values.map(|(_, new)| new.element.to_string()),
            old: values.map(|(old, _)| old.value.data.to_string()),
            new: values.map(|(_, new)| new.value.data.to_string()),
        };
        finding.add_record("difference", &record);
    }

    /// Adds a remark on the real inputs that the value depends on in only one version.
    fn compare_reads(&self, finding: &mut Finding, traces: [Trace; 2]) {
        let reads = [OLD, NEW].map(|side| self.reads(side, traces[side]));
        let only = |side: usize| {
            let others = FxHashSet::from_iter(reads[1 - side].iter().map(|input| input.element.key));
            let own = reads[side].iter().filter(|input| {
                input.id.is_none() && !matches!(input.data, Data::Token(_)) && !others.contains(&input.element.key)
            });
            let mut names = Vec::from_iter(own.map(|input| input.element.to_string()));
            if names.len() > MAX_REALS + 1 {
                let count = names.drain(MAX_REALS..).count();
                names.push(format!("{count} more"));
            }
            (!names.is_empty()).then(|| join_with_and(names))
        };
        match (only(NEW), only(OLD)) {
            (Some(new), Some(old)) => {
                finding.add_remark(format!("Only the new value depends on {new}; only the old one on {old}"))
            }
            (Some(new), None) => finding.add_remark(format!("Only the new value depends on {new}")),
            (None, Some(old)) => finding.add_remark(format!("Only the old value depends on {old}")),
            (None, None) => {}
        }
    }
}
