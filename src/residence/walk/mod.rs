//! Computes the summaries of the procedures for one variable, by following sets of states through their steps.
//!
//! This file follows the flow of control. `calls` enters procedures, `directives` executes the data clauses, and `uses`
//! the statements.

mod calls;
mod directives;
mod uses;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use camfort_interpreter::program::{ProgramUnit, UnitKey};
use camfort_semantics::identity::UnitPath;
use camfort_source::limits::Cutoff;
use rustc_hash::{FxHashMap, FxHashSet};

pub(crate) use self::calls::{Entry, Summary};
use crate::Residence;
use crate::fault::{Doubt, Need, Place};
use crate::path::Path;
use crate::state::{Checks, Life, Outcome, Queue, State};
use crate::steps::{Body, LoopKind, Step, Target};

/// The number of steps times the states in which they are taken.
const MAX_WORK: Cutoff = Cutoff::new(2_000_000, "steps that follow one variable to the device");

pub(crate) type States = BTreeSet<State>;

/// The outcomes of each need.
pub(crate) type Outcomes = BTreeMap<(Place, Need), BTreeSet<Outcome>>;

/// The walk of one variable through the program.
pub(crate) struct Walk<'w> {
    residence: &'w Residence<'w>,
    /// The variable's own name, if procedures can use it, and those that do, directly or in a callee.
    pub(crate) global: Option<(&'w Path, &'w FxHashSet<UnitPath>)>,
    /// Whether DECLARE keeps the variable on the device.
    pub(crate) is_declared: bool,
    bodies: FxHashMap<(UnitKey, Vec<Path>), Rc<Body>>,
    /// The summary is `None` while it is being computed.
    pub(crate) summaries: FxHashMap<Entry, Option<Rc<Summary>>>,
    /// The entries whose outcomes are reported at their own places, and not at a call.
    pub(crate) reported: FxHashSet<Entry>,
    work: usize,
    /// Whether a directive has found the variable on the device, and whether ENTER DATA has named it.
    pub(crate) is_held: bool,
    pub(crate) is_entered: bool,
    /// Whether code that this build does not run has such a directive.
    pub(crate) may_be_entered: bool,
    /// Whether some directive needs the variable to be on the device already.
    pub(crate) needs_presence: bool,
    /// Whether some compilers put the variable on the device when it is allocated, and others do not.
    pub(crate) may_be_declared: bool,
    /// For each use on the device, whether the variable is allocated there on some path.
    pub(crate) is_allocated_at: BTreeMap<Place, bool>,
    /// Whether a pointer assignment has taken a name from the variable while that was not allocated.
    pub(crate) is_aimed: bool,
    /// The entries whose summaries were needed for themselves.
    recursive: FxHashSet<Entry>,
    /// The reason why no fault is certain.
    pub(crate) doubt: Option<Doubt>,
    /// The reason why faults may be missed too, and the place where the variable was lost.
    pub(crate) loss: Option<(Doubt, Option<Place>)>,
}

/// Where the statements run.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(crate) struct Context {
    /// Whether they use the copy on the device, if there is one.
    is_on_device: bool,
    queue: Option<Queue>,
    /// The reason why they may run on the other side.
    doubt: Option<Doubt>,
    /// Whether the variable has INTENT(IN) here or in a caller, so that no unknown callee may change it.
    is_input: bool,
}

/// One call of a procedure in one state.
struct Frame<'f> {
    unit: ProgramUnit<'f>,
    body: &'f Body,
    /// The state at the start.
    entry: State,
    context: Context,
    /// The states that have jumped to each target.
    jumps: FxHashMap<Target, States>,
    outcomes: Outcomes,
    /// Whether the procedure or a callee has a directive for the variable.
    has_directives: bool,
}

impl Frame<'_> {
    /// Applies `change` to a state, and records the outcomes that it reports.
    fn apply(&mut self, state: &mut State, change: impl FnOnce(&mut State, &mut Checks<'_>)) {
        let is_rare = state.is_rare;
        change(state, &mut |place, need, outcome| {
            let outcome = match outcome {
                Outcome::Met if is_rare => return,
                Outcome::Unmet { doubt: None, cause } if is_rare => {
                    Outcome::Unmet { doubt: Some(Doubt::SomePaths), cause }
                }
                Outcome::Met | Outcome::Unmet { .. } => outcome,
            };
            self.outcomes.entry((place, need)).or_default().insert(outcome);
        });
    }
}

impl<'w> Walk<'w> {
    pub(crate) fn new(
        residence: &'w Residence<'w>,
        global: Option<(&'w Path, &'w FxHashSet<UnitPath>)>,
        is_declared: bool,
    ) -> Self {
        Walk {
            residence,
            global,
            is_declared,
            bodies: FxHashMap::default(),
            summaries: FxHashMap::default(),
            reported: FxHashSet::default(),
            work: 0,
            is_held: is_declared,
            is_entered: false,
            may_be_entered: false,
            needs_presence: false,
            may_be_declared: false,
            is_allocated_at: BTreeMap::new(),
            is_aimed: false,
            recursive: FxHashSet::default(),
            doubt: None,
            loss: None,
        }
    }

    pub(crate) fn lose(&mut self, doubt: Doubt, place: Option<Place>) {
        self.loss.get_or_insert((doubt, place));
    }

    /// Returns the states that leave a procedure, given the one in its frame.
    fn follow_body(&mut self, frame: &mut Frame<'_>) -> States {
        let mut exits = States::new();
        let mut arrivals = None;
        // A jump backwards needs another pass.
        while arrivals != Some(frame.jumps.values().map(States::len).sum::<usize>()) {
            let is_first = arrivals.is_none();
            arrivals = Some(frame.jumps.values().map(States::len).sum());
            let start = States::from_iter(is_first.then_some(frame.entry));
            exits.extend(self.follow(frame, &frame.body.steps, start));
            exits.extend(frame.jumps.remove(&Target::Return).unwrap_or_default());
        }
        exits
    }

    /// Returns the states after some steps, apart from those that jump.
    fn follow(&mut self, frame: &mut Frame<'_>, steps: &[Step], mut states: States) -> States {
        for step in steps {
            self.work += states.len();
            if MAX_WORK.is_exceeded_by(self.work) {
                self.lose(Doubt::Limit, None);
                return States::new();
            }
            states = self.take(frame, step, states);
        }
        states
    }

    fn take(&mut self, frame: &mut Frame<'_>, step: &Step, mut states: States) -> States {
        match step {
            Step::Event(event) => states.into_iter().map(|state| self.use_variable(frame, event, state)).collect(),
            Step::Aim { place, cleared, passed } => {
                states.into_iter().map(|state| self.aim(frame, *place, *cleared, passed, state)).collect()
            }
            Step::Call { index, arguments } => without_needless(self.call(frame, *index, arguments, states)),
            Step::Directive(directive) => self.execute(frame, directive, states),
            Step::Branch { test, arms: [first, second] } => {
                let is_allocated = |state: &State| {
                    let name = test.filter(|name| state.names & 1 << name != 0);
                    name.map(|_| state.life != Life::Unallocated)
                };
                let entering = states.iter().copied().filter(|state| is_allocated(state) != Some(false)).collect();
                states.retain(|state| is_allocated(state) != Some(true));
                let mut left = self.follow(frame, first, entering);
                left.extend(self.follow(frame, second, states));
                left
            }
            Step::Loop { kind: LoopKind::Concurrent, .. }
                if !frame.context.is_on_device && frame.context.doubt.is_none() =>
            {
                // A compiler may run the loop on either side.
                let (mut left, outer) = (States::new(), frame.context);
                for is_on_device in [false, true] {
                    frame.context = Context { is_on_device, doubt: Some(Doubt::Compiler), ..outer };
                    left.extend(self.take(frame, step, states.clone()));
                }
                frame.context = outer;
                left
            }
            Step::Loop { id, kind, body } => {
                let may_skip = *kind != LoopKind::Forever && moves_data(body);
                let mut left = States::from_iter(
                    states.iter().filter(|_| may_skip).map(|&state| State { is_rare: true, ..state }),
                );
                let mut seen = states.clone();
                // Even without a state, the body must be visited once for the labels in it.
                loop {
                    let mut iterated = self.follow(frame, body, states);
                    iterated.extend(frame.jumps.remove(&Target::Cycle(*id)).unwrap_or_default());
                    left.extend(iterated.iter().filter(|_| *kind != LoopKind::Forever));
                    states = iterated.into_iter().filter(|&state| seen.insert(state)).collect();
                    if states.is_empty() {
                        break;
                    }
                }
                left.extend(frame.jumps.remove(&Target::Exit(*id)).unwrap_or_default());
                without_needless(left)
            }
            Step::Block { id, body } => {
                let mut left = self.follow(frame, body, states);
                left.extend(frame.jumps.remove(&Target::Exit(*id)).unwrap_or_default());
                left
            }
            Step::Switch => states.into_iter().map(|state| State { condition: None, ..state }).collect(),
            Step::Label(id) => {
                states.extend(frame.jumps.get(&Target::Label(*id)).into_iter().flatten());
                states
            }
            Step::Jump(target) => {
                frame.jumps.entry(*target).or_default().extend(states);
                States::new()
            }
            Step::Stop => States::new(),
        }
    }
}

/// Removes the rare states that a usual path has too.
fn without_needless(states: States) -> States {
    if !states.iter().any(|state| state.is_rare) {
        return states;
    }
    states
        .iter()
        .filter(|state| !state.is_rare || !states.contains(&State { is_rare: false, ..**state }))
        .copied()
        .collect()
}

/// Returns whether some steps have a call or a data directive. Without one, a loop that is skipped only leaves the
/// elements as they were, and a loop that runs may do that too.
fn moves_data(steps: &[Step]) -> bool {
    steps.iter().any(|step| match step {
        Step::Call { .. } | Step::Directive(_) => true,
        Step::Branch { arms, .. } => arms.iter().any(|arm| moves_data(arm)),
        Step::Loop { body, .. } | Step::Block { body, .. } => moves_data(body),
        Step::Event(_) | Step::Aim { .. } | Step::Switch | Step::Label(_) | Step::Jump(_) | Step::Stop => false,
    })
}
