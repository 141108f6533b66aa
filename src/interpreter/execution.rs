//! The result of running a procedure once.

use std::collections::BTreeMap;
use std::rc::Rc;

use camfort_semantics::identity::EntityId;
use rustc_hash::{FxHashMap, FxHashSet};
use smallvec::SmallVec;

use crate::forms::{Constraint, InputId};
use crate::inputs::Subjects;
use crate::label::Label;
use crate::parallel::ParallelRun;
use crate::precision::Precision;
use crate::probe::Evaluation;
use crate::program::{ExpressionId, Site, UnitKey};
use crate::trace::{Step, Trace, Traces};
use crate::value::{Data, Fingerprint, Value};

/// The end of a run before the end of its procedure or program.
#[derive(Clone, Debug)]
pub struct Halt {
    /// The reason.
    pub kind: HaltKind,
    /// The statement that was being executed.
    pub site: Site,
    /// The decisions and subscripts on which that statement depended.
    pub trace: Trace,
    /// The inlined procedures that were running, the innermost first.
    pub callees: Vec<UnitKey>,
}

/// The reasons why a run ends early.
#[derive(Clone, Debug, thiserror::Error)]
pub enum HaltKind {
    /// STOP or ERROR STOP, with the exit status.
    #[error("the program stops with status {0}")]
    Stop(i64),
    /// A feature that the interpreter lacks, as a noun phrase.
    #[error("{0} is not modelled")]
    NotModelled(String),
    /// The exhausted resource.
    #[error("the budget for {0} ran out")]
    Budget(Resource),
    /// An action that the language forbids.
    #[error("{}", .0.message)]
    Fault(Fault),
    /// The inputs do not satisfy the assumption with this index. The trace is that of its value.
    #[error("an assumption does not hold")]
    Excluded(usize, Trace),
}

/// An action that the language forbids.
#[derive(Clone, Debug)]
pub struct Fault {
    /// A clause: `subscript 2 of 'a' is 0, outside the bounds 1:4`.
    pub message: String,
    /// The variable, component or procedure that the message names, if it names one.
    pub subject: Option<String>,
    /// Whether the fault is only that the outcome of a condition is not known.
    pub(crate) is_unknown_condition: bool,
}

impl Fault {
    pub(crate) fn about(subject: &str, message: String) -> Self {
        Fault { subject: Some(subject.to_owned()), ..message.into() }
    }

    pub(crate) fn unknown_condition() -> Self {
        Fault { is_unknown_condition: true, .."a condition depends on an undefined value".into() }
    }
}

impl<T: Into<String>> From<T> for Fault {
    fn from(message: T) -> Self {
        Fault { message: message.into(), subject: None, is_unknown_condition: false }
    }
}

/// The resources of which a run has a limited amount.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Resource {
    /// See [`Budget::steps`].
    #[error("executed statements")]
    Steps,
    /// See [`Budget::bytes`].
    #[error("memory")]
    Memory,
    /// The depth of calls, and of declarations that need other declarations.
    #[error("nested calls")]
    Depth,
}

/// An amount of time and memory. Both are counted, so that a result is the same on every machine.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Budget {
    /// The number of statements, operands and array elements.
    pub steps: u64,
    /// The bytes in the variables, the recorded calls and the dependence graph of one run.
    pub bytes: usize,
}

/// A broken rule after which a run goes on, so that one run shows all that is wrong with its inputs.
#[derive(Clone, Debug)]
pub struct Violation {
    /// The statement that breaks the rule.
    pub site: Site,
    /// The rule that is broken.
    pub fault: Fault,
    /// The values on which the fault depends.
    pub trace: Trace,
    /// Whether this is an element out of bounds that no sizes avoid. Its value is then undefined.
    pub is_tolerable: bool,
    /// For a subscript that no sizes keep in bounds, a comparison whose [repairs](crate::trace::Traces::repairs) do.
    pub real_test: Trace,
    /// The condition on the inputs that would avoid the fault.
    pub(crate) remedy: Constraint,
}

/// An action whose effect depends on the compiler or on the caller.
#[derive(Clone, Debug)]
pub struct Hazard {
    /// The statement.
    pub site: Site,
    /// The action, as a clause.
    pub message: String,
}

/// A term that is too small to show in the result of an operation.
#[derive(Clone, Copy, Debug)]
pub struct LostTerm {
    /// The origin of the term.
    pub term: Trace,
    /// The change of the term that would let it show.
    pub increase: f64,
    /// Whether the term is the result, and has underflowed. Otherwise a larger term of a sum has absorbed it, or it is
    /// a product with a factor that has already underflowed to 0.
    pub is_underflow: bool,
    /// The hash of the two operands, in any order.
    pub operands: u64,
}

/// The kinds of invented variables.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Origin {
    /// A dummy argument.
    Argument,
    /// A module, COMMON or saved variable, or a component. Other parts of the program compute it.
    Shared,
    /// A name, a component or an element whose declaration is missing.
    Undeclared,
    /// A result of code that was not executed.
    Result,
    /// A random number, which is at least 0 and less than 1.
    Random,
}

/// The elements that only one version of an array has.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Surplus {
    /// Those beyond the other version's bounds.
    Halo,
    /// Those after the first index of a dimension that the other version lacks.
    Slice,
}

/// A scalar or an array element, by name.
#[derive(Clone, Debug)]
pub struct Element {
    /// The hash that identifies the element in both versions, even if the array's layout has changed.
    pub key: u64,
    /// The variable in lower case, with its components: `g%dx`.
    pub variable: Label,
    /// The hash that identifies the variable in both versions, without any subscripts.
    pub(crate) name_hash: u64,
    /// The kind of the variable.
    pub origin: Origin,
    /// The sum of the subscripts, in a form on which both versions agree.
    pub(crate) position: i32,
    /// Whether this is a property of the variable, such as `allocated(a)`, and not a value in it.
    pub is_property: bool,
    /// The subscripts in this version.
    pub subscripts: SmallVec<i64, 4>,
    /// The hash of the whole variable's name, if the other version does not declare the variable in the same way.
    pub unshared: Option<u64>,
    /// Why the other version of the array lacks this element, if it does.
    pub(crate) surplus: Option<Surplus>,
}

impl std::fmt::Display for Element {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.variable.with_subscripts(&self.subscripts).fmt(f)
    }
}

/// An input that a run has read.
#[derive(Clone, Debug)]
pub struct Input {
    /// The variable or element.
    pub element: Element,
    /// The invented value.
    pub data: Data,
    /// The id of an integer, logical or character input, which a later run can change.
    pub id: Option<InputId>,
}

/// A value that code outside the procedure can see.
#[derive(Clone, Debug)]
pub struct Output {
    /// The variable or element.
    pub element: Element,
    /// The value when it was observed.
    pub value: Value,
    /// The value that the element would have had without an assignment, if that is an input.
    pub initial: Option<Data>,
}

/// The kinds of code that a run does not execute.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallKind {
    /// A procedure of the program.
    Known(UnitKey),
    /// A procedure whose source is missing.
    Missing,
    /// An intrinsic procedure with side effects.
    Intrinsic,
    /// An operation on a value whose declaration is missing.
    Operation,
    /// An input/output statement.
    Transfer,
    /// STOP or ERROR STOP.
    Stop,
    /// Unchanged statements that were skipped.
    Skipped,
}

/// Some variables by the hashes of their names, each with its name and a hash of its changed values.
pub type Context = BTreeMap<u64, (Label, u64)>;

/// A call that is not inlined, or statements that are treated like one.
#[derive(Clone, Debug)]
pub struct Call {
    /// The callee in lower case, or the statement's keyword in upper case.
    pub name: Rc<str>,
    /// The kind of the callee.
    pub kind: CallKind,
    /// The calling statement.
    pub site: Site,
    /// The values that the callee can read: its arguments, and the changed variables that it mentions.
    pub arguments: Vec<Output>,
    /// The other module and COMMON variables that have changed, if the callee may read more than `arguments`.
    pub context: Context,
    /// The effects of the call apart from its results.
    pub side_effects: SideEffects,
    /// The index of the other version's call with the same arguments, apart from rounding.
    pub counterpart: Option<usize>,
    /// The origin of the call and its arguments.
    pub trace: Trace,
    /// The hash from which the call's results are made.
    pub(crate) salt: Fingerprint,
    /// The hash that names the integer and logical results. It is the same in runs that differ only in their reals.
    pub(crate) label: u64,
}

/// The reasons why a call matters even if its results are unused.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SideEffects {
    /// There is none, so the call may be repeated or omitted.
    None,
    /// The call changes at most some variables that are known, and that later calls get as arguments.
    Known,
    /// The call transfers data or may change a hidden state, so its order among such calls matters.
    Ordered,
}

/// The outcomes of the condition of a branch, or of the question whether a loop runs at all.
#[derive(Clone, Copy, Debug, Default)]
pub struct Decision {
    /// Whether the condition was ever false, and whether it was ever true.
    pub outcomes: [bool; 2],
    /// The origin of the latest condition that was not a constant.
    pub trace: Trace,
    /// The origin of the first such condition.
    pub first_trace: Trace,
    /// An integer input, and the value at which the last comparison in that condition changes its outcome.
    pub boundary: Option<(InputId, i64)>,
}

impl Decision {
    /// Returns whether the condition ever depended on more than constants.
    pub fn is_variable(&self) -> bool {
        self.trace != Trace::NONE
    }
}

/// The shape that a dummy array had in a run.
#[derive(Debug)]
pub struct DummyShape {
    /// The name of the dummy argument.
    pub name: Label,
    /// The lower bound of each dimension.
    pub lower_bounds: Vec<i64>,
    /// The number of elements in each dimension.
    pub extents: Vec<i64>,
    /// Whether the array takes its shape from the actual argument, as in `a(:, :)`.
    pub is_assumed: bool,
}

/// Everything that one run of a procedure did.
#[derive(Debug, Default)]
pub struct Execution {
    /// The reason why the run ended early, if it did.
    pub halt: Option<Halt>,
    /// The violations that make the run invalid.
    pub violations: Vec<Violation>,
    /// The inputs in the order of their first use.
    pub inputs: Vec<Input>,
    /// The elements of arguments, results, module, COMMON and saved variables that were assigned.
    pub outputs: Vec<Output>,
    /// The calls that were not inlined, in order.
    pub calls: Vec<Call>,
    /// The dependence graph.
    pub traces: Traces,
    /// The statements that ran, each with the number of times.
    pub executed: FxHashMap<Site, u32>,
    /// The decisions of IF, CASE, WHERE and DO statements.
    pub decisions: FxHashMap<Site, Decision>,
    /// The evaluations of the watched operands.
    pub operands: FxHashMap<ExpressionId, Evaluation>,
    /// For each watched statement, a hash of the exact values that it assigned and of its decisions, in their order.
    pub digests: FxHashMap<Site, u64>,
    /// The pairs of statements of which the second has assigned an element that the first had assigned.
    pub overwrites: FxHashSet<[Site; 2]>,
    /// The comparisons of reals, each as the hashes of the difference between its operands, with their origins.
    pub comparisons: Vec<(Fingerprint, [Trace; 2])>,
    /// The hashes of the exact reals that were truncated, as by INT or MOD.
    pub truncations: FxHashSet<u64>,
    /// The operations that have lost a term, by the origins of their results.
    pub lost_terms: FxHashMap<Trace, LostTerm>,
    /// The open facts for which the run has invented a value.
    pub subjects: Subjects,
    /// The uses of single precision, if the scenario asks for them.
    pub precision: Precision,
    /// The first thing that the run did which is harmless here, but need not be in a compiled program.
    pub hazard: Option<Hazard>,
    /// The latest statement whose condition was not a constant, with the outcome.
    pub last_decision: Option<(Site, bool)>,
    /// The [`Element::unshared`] hashes of all variables that the run used.
    pub unshared: Vec<u64>,
    /// The origins of the outputs that the other version's arrays lack. They are not among the `outputs`.
    pub surplus: Vec<Trace>,
    /// An array of which the run used a [slice](Surplus::Slice) that the other version lacks.
    pub sliced_array: Option<Label>,
    /// The upper bounds of allocatable and pointer arrays that were guessed, each with the name of its array.
    pub guessed_bounds: Vec<(Label, InputId)>,
    /// The same for the lower bounds, each with its dimension counted from 0.
    pub guessed_lower_bounds: Vec<(Label, usize, InputId)>,
    /// The identities of the invented module variables, COMMON variables and components.
    pub shared_variables: Vec<(Label, EntityId)>,
    /// The shapes of the tested procedure's dummy arrays, by their keys, unless they are allocatable or pointers.
    pub dummy_shapes: BTreeMap<u64, DummyShape>,
    /// The named constants that may have been made smaller.
    pub constants: Vec<(Rc<str>, InputId)>,
    /// The first loop that was stopped early.
    pub shortened_loop: Option<Site>,
    /// The numbers of iterations that the counted loops which were stopped early would have had.
    pub full_lengths: Vec<i64>,
    /// The variables that skipped statements may have changed.
    pub skipped_results: FxHashSet<Label>,
    /// The exact values of the arguments that were mirrored into the domains of their functions. A compiled program
    /// would compute NaN.
    pub mirrored: FxHashSet<u64>,
    /// The variables that only one version of a changed statement names, and whose definitions do not always hold. Each
    /// comes with a clause that gives the reason.
    pub obstacles: BTreeMap<String, String>,
    /// The arrays with initial values that the run used, each with its name, its length and a hash of its values.
    pub tables: Vec<(Rc<str>, usize, u64)>,
    /// The outcome of the directives and asynchronous transfers.
    pub parallel: ParallelRun,
    /// The number of steps that the run took.
    pub steps: u64,
    /// Whether a saved variable that the other version lacks was used, so that a second call may show more.
    pub has_own_state: bool,
    /// Whether a pointer was given an invented target, which overlaps no other variable.
    pub has_invented_target: bool,
    /// Whether a comparison of reals was overridden, so that a compiled program would take another path.
    pub is_forced: bool,
    /// Whether rounding alone decided a comparison of reals.
    pub has_rounded_decision: bool,
    /// Whether the iterations of a DO CONCURRENT loop ran backwards.
    pub has_reversed_loop: bool,
}

impl Execution {
    /// Returns the reals that the run computes in any statement, and its inputs.
    pub fn values(&self) -> impl Iterator<Item = Fingerprint> {
        let computed = self.traces.steps().filter_map(Step::value);
        computed.chain(self.inputs.iter().map(|input| input.data.fingerprint()))
    }
}

/// The relation between an old value and a new one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Agreement {
    /// The bits and the exact values are equal, or the old value is not usable and so allows any new one.
    Same,
    /// The exact values are equal and both values are finite, but the bits are not equal.
    Rounding,
    /// The bits are equal, but the exact values are not: rounding hides a change of the formula.
    Hidden,
    /// Neither is equal.
    Different,
}

impl Agreement {
    /// Compares two values.
    pub fn between(old: &Data, new: &Data) -> Agreement {
        let (before, after) = (old.fingerprint(), new.fingerprint());
        match (before.exact == after.exact, before.bits == after.bits) {
            _ if !old.is_usable() => Agreement::Same,
            _ if !new.is_usable() => Agreement::Different,
            (true, true) => Agreement::Same,
            (true, false) => Agreement::Rounding,
            (false, true) => Agreement::Hidden,
            (false, false) => Agreement::Different,
        }
    }
}

/// One element in two runs. At least one of them has assigned it.
#[derive(Clone, Copy, Debug)]
pub struct OutputPair<'e> {
    /// The element in the old run.
    pub old: Option<&'e Output>,
    /// The element in the new run.
    pub new: Option<&'e Output>,
}

impl<'e> OutputPair<'e> {
    /// Pairs the outputs that have the same key.
    pub fn all(old: &'e [Output], new: &'e [Output]) -> Vec<OutputPair<'e>> {
        // Most outputs come in the same order, and then even those with equal keys are paired rightly.
        let in_step = old.iter().zip(new).take_while(|(old, new)| old.element.key == new.element.key);
        let mut pairs = Vec::from_iter(in_step.map(|(old, new)| OutputPair { old: Some(old), new: Some(new) }));
        let (old, new) = (&old[pairs.len()..], &new[pairs.len()..]);
        let mut unpaired: FxHashMap<u64, &Output> = old.iter().map(|output| (output.element.key, output)).collect();
        pairs.extend(
            new.iter().map(|output| OutputPair { old: unpaired.remove(&output.element.key), new: Some(output) }),
        );
        let only_old = old.iter().filter(|output| unpaired.contains_key(&output.element.key));
        pairs.extend(only_old.map(|output| OutputPair { old: Some(output), new: None }));
        pairs
    }

    /// Compares the values. An element that only one run assigns has its initial value in the other.
    pub fn agreement(&self) -> Agreement {
        let (before, after) = match (self.old, self.new) {
            (Some(old), Some(new)) => (Some(&old.value.data), Some(&new.value.data)),
            (Some(old), None) => (Some(&old.value.data), old.initial.as_ref()),
            (None, Some(new)) => (new.initial.as_ref(), Some(&new.value.data)),
            (None, None) => (None, None),
        };
        match (before, after) {
            (Some(before), Some(after)) => Agreement::between(before, after),
            (Some(only), None) | (None, Some(only)) if only.is_usable() => Agreement::Different,
            _ => Agreement::Same,
        }
    }
}
