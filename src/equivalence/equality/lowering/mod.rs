//! Turns one version of a procedure into a [`Graph`].
//!
//! `control` lays out the statements. `variables` says what each name stands for, given the `usage` of the names in
//! their unit and the values that are `fixed`. `aliases` binds associate names and pointers, and `inlining` binds the
//! dummy arguments of helpers. A function that returns `None` has met code that it does not model. That leaves an
//! [unknown](Action::Unknown) step, which does no harm in dead code.

mod aliases;
mod control;
mod fixed;
mod inlining;
mod usage;
mod variables;

use std::rc::Rc;

use camfort_interpreter::program::{Entity, FileId, ProgramUnit};
use camfort_project::workspace::Side;
use camfort_semantics::flow::Jumps;
use camfort_semantics::identity::UnitPath;
use camfort_semantics::names::SymbolId;
use camfort_syntax::*;
use oxc_index::IndexVec;
use rustc_hash::{FxHashMap, FxHashSet};

use self::control::Point;
use self::usage::Usage;
use self::variables::Binding;
use super::graph::{Action, Effect, Graph, Step, StepId, Variables};
use crate::changes::meaning::Meanings;
use crate::changes::normaliser::Normaliser;
use crate::changes::variant::Variant;
use crate::term::{Key, Operator, Term};
use crate::wording::location;

/// Returns the graph of one of two `units`, which are the `variant` or one of its internal procedures. Adds its
/// variables, and the paths of the callees that it has `inlined`.
pub(super) fn lower<'l>(
    variant: &'l Variant<'l>,
    units: [ProgramUnit<'l>; 2],
    side: Side,
    variables: &mut Variables,
    inlined: &mut Vec<UnitPath>,
) -> Option<Graph> {
    let meanings = Meanings::new(units[side], side, variant.pair);
    let mut lowering = Lowering {
        variant,
        meanings: &meanings,
        variables,
        inlined,
        kept_callees: inlining::kept_callees(variant, side.other()),
        new_statements: if side == Side::New { variant.changed_ids(side).collect() } else { FxHashSet::default() },
        usages: FxHashMap::default(),
        steps: IndexVec::new(),
        open_step: Graph::ENTRY,
        frames: Vec::new(),
    };
    lowering.reserve();
    let mut frame = Frame::new(units[side]);
    lowering.bind_fixed_arguments(&mut frame, units);
    let frame = lowering.body(frame)?;
    lowering.frames.push(frame);
    lowering.finish(Action::Return, Vec::new());
    Some(Graph { steps: lowering.steps })
}

struct Lowering<'a, 'l> {
    variant: &'l Variant<'l>,
    meanings: &'a Meanings<'l>,
    variables: &'a mut Variables,
    inlined: &'a mut Vec<UnitPath>,
    /// The paths of the procedures that the other version calls too, and that are therefore not inlined.
    kept_callees: FxHashSet<UnitPath>,
    /// The changed statements of the procedure, if this is the new version.
    new_statements: FxHashSet<StatementId>,
    usages: FxHashMap<(FileId, UnitId), Rc<Usage<'l>>>,
    steps: IndexVec<StepId, Step>,
    /// The reserved step that gets the next action.
    open_step: StepId,
    /// The procedure, followed by the helpers that are being inlined into each other.
    frames: Vec<Frame<'l>>,
}

/// The state for the procedure, or for one call of a helper.
struct Frame<'l> {
    unit: ProgramUnit<'l>,
    jumps: Jumps,
    /// The statement that is being lowered.
    statement: StatementId,
    /// The variables that this statement may change.
    changed: Vec<Key>,
    /// The results of the functions that were inlined for this statement, by the terms for their calls.
    results: FxHashMap<Term, Term>,
    points: FxHashMap<Point, StepId>,
    /// The meanings of the unit's names. The first frame also has all names that belong to no frame.
    bindings: FxHashMap<(FileId, SymbolId), Binding>,
    /// The variables that were created for this call of a helper or for its callees.
    temporaries: FxHashSet<Key>,
    /// The local variables so far.
    locals: Vec<(Entity<'l>, Key)>,
    /// The variables of other frames that this one or its callees have named, and so have not received as arguments.
    foreign: FxHashSet<Key>,
    /// Whether this frame or its callees have an effect, or assign a variable that outlives the frame.
    has_side_effects: bool,
    /// The ASSOCIATE statements whose names are replaced.
    dissolved: FxHashSet<StatementId>,
}

impl<'l> Frame<'l> {
    fn new(unit: ProgramUnit<'l>) -> Self {
        Frame {
            unit,
            jumps: Jumps::new(&unit.file.tree, unit.statements()),
            statement: unit.file.tree.units[unit.id].last,
            changed: Vec::new(),
            results: FxHashMap::default(),
            points: FxHashMap::default(),
            bindings: FxHashMap::default(),
            temporaries: FxHashSet::default(),
            locals: Vec::new(),
            foreign: FxHashSet::default(),
            has_side_effects: false,
            dissolved: FxHashSet::default(),
        }
    }

    fn bind(&mut self, entity: Entity<'_>, binding: Binding) {
        self.bindings.insert((entity.file.id, entity.id), binding);
    }
}

impl<'a, 'l> Lowering<'a, 'l> {
    fn frame(&self) -> &Frame<'l> {
        self.frames.last().expect("statements are lowered inside `body`")
    }

    fn frame_mut(&mut self) -> &mut Frame<'l> {
        self.frames.last_mut().expect("statements are lowered inside `body`")
    }

    /// Returns the normaliser for the current statement.
    fn normaliser(&self) -> Normaliser<'a, 'l> {
        Normaliser { file: self.frame().unit.file, ..self.meanings.normaliser(self.frame().statement) }
    }

    fn usage(&mut self, unit: ProgramUnit<'l>) -> Rc<Usage<'l>> {
        Rc::clone(self.usages.entry(unit.key()).or_insert_with(|| Rc::new(Usage::new(unit))))
    }

    /// Appends the statements of a unit, and returns its frame.
    fn body(&mut self, frame: Frame<'l>) -> Option<Frame<'l>> {
        let unit = frame.unit;
        if !self.usage(unit).is_modelled {
            return None;
        }
        self.frames.push(frame);
        let start = self.open_step;
        for &id in unit.statements() {
            self.statement(id);
        }

        // The start comes last, because only now are the local variables known.
        self.open_step = start;
        self.frame_mut().statement = unit.file.tree.units[unit.id].last;
        if self.create_locals().is_some() {
            self.go_to(unit.statements().first().map_or(Point::End, |&first| Point::Statement(first)));
        }
        self.open_step = self.step_at(Point::End);
        self.frames.pop()
    }

    fn reserve(&mut self) -> StepId {
        let step = Step { action: Action::Unknown, successors: Vec::new(), is_kept: false, line: self.line() };
        self.steps.push(step)
    }

    fn line(&self) -> u32 {
        match self.frames.last() {
            Some(frame) if tracing::enabled!(tracing::Level::DEBUG) => {
                location(frame.unit.file, frame.statement).start.line
            }
            _ => 0,
        }
    }

    /// Fills the open step. The caller must open another before it appends more.
    fn finish(&mut self, action: Action, successors: Vec<StepId>) {
        for frame in &mut self.frames {
            frame.has_side_effects |= match &action {
                Action::Assign { variable, .. } => !frame.temporaries.contains(variable),
                _ => matches!(action, Action::Effect(_)),
            };
        }
        let is_kept = matches!(&action, Action::Assign { value, .. } if self.is_in_new_statement() && value.has_risk());
        self.steps[self.open_step] = Step { action, successors, is_kept, line: self.line() };
    }

    fn is_in_new_statement(&self) -> bool {
        self.frames.len() > 1 && self.meanings.side == Side::New
            || self.new_statements.contains(&self.frame().statement)
    }

    /// Appends an action, whose first successor is the next one to be appended.
    fn append(&mut self, action: Action, other_successors: &[StepId]) {
        let next = self.reserve();
        self.finish(action, [&[next], other_successors].concat());
        self.open_step = next;
    }

    fn effect(&self, term: Term, result: Option<Key>) -> Action {
        Action::Effect(Effect { term, changed: self.frame().changed.clone(), result })
    }

    /// Returns a variable that keeps the present value of a term, or else a constant.
    fn snapshot(&mut self, term: Term) -> Term {
        if term.is_pure() && !term.has_variables() { term } else { self.temporary(term) }
    }

    /// Returns a new variable with the value of a term.
    fn temporary(&mut self, term: Term) -> Term {
        let type_ = term.type_();
        let variable = self.new_variable(type_);
        let action =
            if term.is_pure() { Action::Assign { variable, value: term } } else { self.effect(term, Some(variable)) };
        self.append(action, &[]);
        Term::variable(variable, type_, None)
    }

    /// Evaluates the operands of a call or an output statement before it, so that `call f(2*dt)` agrees with
    /// `t = 2*dt; call f(t)`. That is safe if no other call in the statement can change them.
    fn with_early_operands(&mut self, term: Term) -> Term {
        if !term.operands().iter().all(Term::is_pure) {
            return term;
        }
        let operands = term.operands().iter().map(|operand| self.frozen(operand)).collect();
        Term::new(term.operator().clone(), operands, term.type_())
    }

    /// Returns a pure term with the value of an expression, after appending its effects.
    fn value(&mut self, expression: &'l Expression) -> Option<Term> {
        let term = self.with_inlined_functions(self.normaliser().expression(expression), expression)?;
        Some(if term.is_pure() { term } else { self.snapshot(term) })
    }

    /// Appends an assignment statement that is not masked.
    fn assignment(&mut self, kind: &'l StatementKind, target: &'l Reference, value: &'l Expression) -> Option<()> {
        let normaliser = self.normaliser();
        let statement = normaliser.action(kind);
        let (Operator::Assignment { .. }, [designator, _]) = (statement.operator(), statement.operands()) else {
            return self.opaque_action(kind);
        };
        if statement.is_pure() && self.is_never_read(designator) {
            return Some(());
        }

        // In `a(i) = f(i)`, the function may change `i`, so the value is computed first only for a plain name.
        let scalar = target.as_name().and_then(|_| self.entity(target)).filter(|name| name.symbol().shape.is_none());
        if let Some(scalar) = scalar {
            let designator = self.resolve(designator)?;
            let value = self.value(value)?;
            return match (designator.key(), designator.complete_type()) {
                // The rank of an associate name may be unknown.
                (Some(variable), Some(type_)) if variables::is_scalar(scalar) && !scalar.symbol().is_allocatable => {
                    self.append(Action::Assign { variable, value: value.converted(type_) }, &[]);
                    Some(())
                }
                _ => self.store(Term::new(statement.operator().clone(), vec![designator, value], statement.type_())),
            };
        }
        let statement = self.with_inlined_functions(statement, value)?;
        self.store(statement)
    }

    /// Appends an intrinsic assignment that may keep a part of its variable, or at least its shape or length.
    fn store(&mut self, assignment: Term) -> Option<()> {
        let action = if assignment.is_pure() {
            Action::Assign { variable: assignment.operands()[0].root().key()?, value: assignment }
        } else {
            self.effect(assignment, None)
        };
        self.append(action, &[]);
        Some(())
    }

    fn entity(&self, reference: &Reference) -> Option<Entity<'l>> {
        self.frame().unit.file.entity_at(self.frame().statement, reference)
    }
}
