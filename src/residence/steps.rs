//! Reduces a unit to the steps that concern one variable.
//!
//! The steps form a tree, and not a graph of blocks. A directive lies *between* two statements, so a graph would need
//! a node for an empty branch; and a region must end with the condition and the counts with which it began.

use std::collections::{BTreeMap, BTreeSet};

use camfort_interpreter::program::directives::plan::{DataAction, Operand, QueueName};
use camfort_interpreter::program::directives::{Treatment, is_about_data};
use camfort_interpreter::program::{Entity, ProgramUnit};
use camfort_project::workspace::digest;
use camfort_semantics::flow::{Jumps, ends_program, exited_construct};
use camfort_semantics::identity::UnitPath;
use camfort_source::limits::Threshold;
use camfort_syntax::directives::DirectiveId;
use camfort_syntax::forms::{as_reference, unparenthesised};
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{
    ConstructId, ConstructKind, DoControl, Expression, ExpressionKind, StatementId, StatementKind, UnaryOperator,
};
use rustc_hash::FxHashSet;

use crate::Residence;
use crate::fault::{Doubt, Place};
use crate::outline::{Outline, Position, UseKind};
use crate::path::{Extent, Path, Scope, dynamic_count};
use crate::state::{Condition, Queue};

/// The maximum number of names that a variable has in one unit. Each is a bit of [`Names`].
pub(crate) const MAX_NAMES: Threshold = Names::BITS as usize - 1;

/// A set of the names in a [`Body`].
pub(crate) type Names = u32;

/// A unit, as far as it concerns one variable.
pub(crate) struct Body {
    /// The names with which the variable enters, followed by those of the pointers that may be aimed at it.
    pub(crate) names: Vec<Name>,
    pub(crate) steps: Vec<Step>,
    /// Whether the unit has further names for the variable.
    pub(crate) is_incomplete: bool,
    /// Whether a directive needs the variable to be on the device already.
    pub(crate) needs_presence: bool,
}

pub(crate) struct Name {
    pub(crate) path: Path,
    /// Whether the name denotes only a section.
    pub(crate) is_part: bool,
}

pub(crate) enum Step {
    Event(Event),
    /// A pointer assignment takes the variable from some names, and gives it to one name if another has it.
    Aim {
        place: Place,
        cleared: Names,
        passed: Vec<[usize; 2]>,
    },
    /// A call by its index in the outline, with the uses of the variable in its arguments.
    Call {
        index: usize,
        arguments: Vec<Event>,
    },
    Directive(Directive),
    /// Two alternatives. If there is a test, the first is taken if the variable is allocated and has that name.
    Branch {
        test: Option<usize>,
        arms: [Vec<Step>; 2],
    },
    Loop {
        id: ConstructId,
        kind: LoopKind,
        body: Vec<Step>,
    },
    Block {
        id: ConstructId,
        body: Vec<Step>,
    },
    /// A statement may change the value of an IF clause.
    Switch,
    Label(StatementId),
    Jump(Target),
    Stop,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum LoopKind {
    Counted,
    Concurrent,
    Forever,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Target {
    Label(StatementId),
    Cycle(ConstructId),
    Exit(ConstructId),
    Return,
}

/// A use of the variable, or of an object that contains it.
#[derive(Clone, Copy)]
pub(crate) struct Event {
    pub(crate) place: Place,
    pub(crate) kind: UseKind,
    pub(crate) extent: Extent,
    /// The index of the name.
    pub(crate) name: usize,
    /// The number of components that lead from what is used to the variable, and how many of them are dynamic.
    pub(crate) depth: usize,
    pub(crate) dynamic_depth: usize,
    /// Whether the reference itself passes through an allocatable or pointer component.
    pub(crate) has_dynamic_component: bool,
}

pub(crate) struct Directive {
    pub(crate) items: Vec<Event>,
    pub(crate) kind: DirectiveKind,
    /// Whether UPDATE and HOST_DATA ignore absent data.
    pub(crate) is_optional: bool,
    pub(crate) condition: Option<Condition>,
    pub(crate) queue: Option<Queue>,
    /// The queues that it waits for. An empty list stands for all.
    pub(crate) awaited: Option<Vec<Queue>>,
}

pub(crate) enum DirectiveKind {
    Kernel(Vec<Step>),
    Region(Vec<Step>),
    Exit { is_final: bool },
    Standalone,
}

impl Body {
    /// `users` are the procedures that can reach the variable without an argument.
    pub(crate) fn new(
        residence: &Residence<'_>,
        unit: ProgramUnit<'_>,
        paths: &[Path],
        users: &FxHashSet<UnitPath>,
    ) -> Body {
        let outline = residence.outline(unit);
        let mut names = Vec::from_iter(paths.iter().map(|path| Name { path: path.clone(), is_part: false }));
        add_pointers(&outline, &mut names);
        let is_incomplete = names.len() > MAX_NAMES;
        names.truncate(MAX_NAMES);

        let mut builder = Builder {
            residence,
            unit,
            names: &names,
            jumps: Jumps::new(&unit.file.tree, unit.statements()),
            left_constructs: FxHashSet::default(),
            own_steps: BTreeMap::new(),
            items: BTreeMap::new(),
            next: unit.body().start,
            next_directive: DirectiveId::new(0),
        };
        builder.add_uses(&outline, users);
        let is_need = |action| matches!(action, DataAction::Require | DataAction::Update { .. } | DataAction::Expose);
        let needs_presence = builder.items.values().flatten().filter_map(Event::own_action).any(is_need);
        let declarations = builder.own_steps.extract_if(..builder.next, |_, _| true);
        let mut steps = Vec::from_iter(declarations.flat_map(|(_, steps)| steps));
        steps.extend(builder.block(unit.end(), DirectiveId::new(DirectiveId::MAX_INDEX)));

        // The remaining items are those of DECLARE. For a dummy argument, that is a region around the whole procedure.
        let is_dummy =
            |item: &Event| names[item.name].path.root(&residence.program).is_some_and(|root| root.symbol().is_dummy);
        let items = Vec::from_iter(std::mem::take(&mut builder.items).into_values().flatten().filter(is_dummy));
        if !items.is_empty() {
            let kind = DirectiveKind::Region(steps);
            steps = vec![Step::Directive(Directive {
                items,
                kind,
                is_optional: false,
                condition: None,
                queue: None,
                awaited: None,
            })];
        }
        Body { names, steps, is_incomplete, needs_presence }
    }
}

/// Adds the names that pointer assignments may give a variable, in any order.
fn add_pointers(outline: &Outline, names: &mut Vec<Name>) {
    let mut next = 0;
    while next < names.len() && names.len() <= MAX_NAMES {
        for aim in &outline.aims {
            let Some(target) = &aim.target else { continue };
            let Some(rest) = names[next].path.after(&target.path) else { continue };
            let path = aim.pointer.followed_by(rest);
            let is_part = names[next].is_part || target.extent != Extent::Whole;
            match names.iter_mut().find(|name| name.path == path) {
                Some(known) => known.is_part |= is_part,
                None => names.push(Name { path, is_part }),
            }
        }
        next += 1;
    }
}

struct Builder<'b> {
    residence: &'b Residence<'b>,
    unit: ProgramUnit<'b>,
    names: &'b [Name],
    jumps: Jumps,
    /// The constructs to which an EXIT or a CYCLE refers.
    left_constructs: FxHashSet<ConstructId>,
    /// The steps of each statement and the items of each directive, until they have their place in the tree.
    own_steps: BTreeMap<StatementId, Vec<Step>>,
    items: BTreeMap<DirectiveId, Vec<Event>>,
    next: StatementId,
    next_directive: DirectiveId,
}

impl Builder<'_> {
    /// Lists the steps of each statement in the order of its evaluation: reads, calls, and then changes.
    fn add_uses(&mut self, outline: &Outline, users: &FxHashSet<UnitPath>) {
        let (mut changes, mut arguments) = (Vec::new(), BTreeMap::<usize, Vec<Event>>::new());
        let mut reads = BTreeSet::new();
        for (name, Name { path, is_part }) in self.names.iter().enumerate() {
            for used in outline.uses_of(path) {
                let (own, rest) = path.components.split_at(used.designator.path.components.len());
                let has_bounds = matches!(used.kind, UseKind::Allocate { .. });
                let extent = if has_bounds { used.designator.object_extent } else { used.designator.extent };
                let event = Event {
                    place: used.place,
                    kind: used.kind,
                    extent: if *is_part { Extent::Part } else { extent },
                    name,
                    depth: rest.len(),
                    dynamic_depth: dynamic_count(rest),
                    has_dynamic_component: dynamic_count(own) > 0,
                };
                match (used.place.position, used.kind) {
                    (Position::Directive(id), _) => self.items.entry(id).or_default().push(event),
                    (_, UseKind::Argument(call, _)) => arguments.entry(call).or_default().push(event),
                    (position, UseKind::Read | UseKind::ReadByValue) => {
                        // One read stands for the others of its statement, as in `u(i-1) + u(i+1)`.
                        if reads.insert((position, name, event.depth, event.extent)) {
                            self.push(used.place, Step::Event(event));
                        }
                    }
                    _ => changes.push(event),
                }
            }
        }

        let host = self.unit.host_procedure().unwrap_or(self.unit).path();
        let controls = self.residence.controls();
        for (index, call) in outline.calls.iter().enumerate() {
            let arguments = arguments.remove(&index).unwrap_or_default();
            let is_concerned = |callee: &UnitPath| {
                users.contains(callee) || controls.units.contains(callee) || callee.host() == Some(&host)
            };
            if !arguments.is_empty()
                || call.name.starts_with("acc_wait")
                || call.callees.iter().flatten().any(is_concerned)
            {
                self.push(call.place, Step::Call { index, arguments });
            }
        }
        changes.into_iter().for_each(|event| self.push(event.place, Step::Event(event)));
        self.add_aims(outline);
        for place in controls.switches.iter().flat_map(|switch| outline.changes_of(switch)) {
            self.push(place, Step::Switch);
        }
    }

    fn add_aims(&mut self, outline: &Outline) {
        for aim in &outline.aims {
            let (mut cleared, mut passed) = (0, Vec::new());
            for (index, name) in self.names.iter().enumerate() {
                let Some(rest) = name.path.after(&aim.pointer) else { continue };
                cleared |= 1 << index;
                let source = aim.target.as_ref().map(|target| target.path.followed_by(rest));
                let source = self.names.iter().position(|other| Some(&other.path) == source.as_ref());
                passed.extend(source.map(|source| [source, index]));
            }
            // A pointer that is nullified still stands for the storage that it may get by ALLOCATE.
            if cleared != 0 && aim.target.is_some() {
                self.push(aim.place, Step::Aim { place: aim.place, cleared, passed });
            }
        }
    }

    fn push(&mut self, place: Place, step: Step) {
        if let Position::Statement(id) = place.position {
            self.own_steps.entry(id).or_default().push(step);
        }
    }

    /// Returns the steps up to a statement. Of the directives directly before that, those before `limit` are included.
    fn block(&mut self, end: StatementId, limit: DirectiveId) -> Vec<Step> {
        let file = self.unit.file;
        let mut steps = Vec::new();
        loop {
            let mut directives = file.parallel_code().before(self.next..self.next + 1);
            let directive = directives.find(|&(id, _)| id >= self.next_directive && (self.next < end || id < limit));
            if let Some((id, _)) = directive {
                self.next_directive = id + 1;
                steps.extend(self.directive(id));
            } else if self.next >= end {
                return steps;
            } else if let Some(id) =
                file.tree.construct_of[self.next].filter(|&id| file.tree.constructs[id].headers[0] == self.next)
            {
                steps.extend(self.construct(id));
            } else {
                steps.extend(self.statement());
            }
        }
    }

    /// Returns the steps of the next statement, without those of a construct that it opens.
    fn statement(&mut self) -> Vec<Step> {
        let (file, id) = (self.unit.file, self.next);
        self.next += 1;
        let statement = &file.tree.statements[id];
        let mut steps = self.own_steps.remove(&id).unwrap_or_default();
        let kind = statement.kind.executed_statement();
        let mut construct =
            |name| exited_construct(&file.tree, id, name).inspect(|&left| _ = self.left_constructs.insert(left));
        for target in self.jumps.targets(id) {
            steps.push(Step::Branch { test: None, arms: [vec![Step::Jump(Target::Label(target))], Vec::new()] });
        }
        steps.extend(match kind {
            StatementKind::Return(_) => Some(Step::Jump(Target::Return)),
            StatementKind::Cycle(name) => construct(*name).map(Target::Cycle).map(Step::Jump),
            StatementKind::Exit(name) => construct(*name).map(Target::Exit).map(Step::Jump),
            StatementKind::GoTo(_) | StatementKind::ArithmeticIf(..) => Some(Step::Stop),
            _ => ends_program(&file.tree, &file.names, id, kind).then_some(Step::Stop),
        });
        if let StatementKind::If { condition, .. } = &statement.kind {
            steps = self.branch(id, Some(condition), [steps, Vec::new()]);
        }
        if statement.label.is_some() && self.jumps.all().iter().any(|jump| jump.to == id) {
            steps.insert(0, Step::Label(id));
        }
        steps
    }

    fn construct(&mut self, id: ConstructId) -> Vec<Step> {
        let tree = &self.unit.file.tree;
        let construct = &tree.constructs[id];
        let (all, none) = (DirectiveId::new(DirectiveId::MAX_INDEX), DirectiveId::new(0));
        let mut arms = Vec::new();
        for index in 0..construct.headers.len() {
            let mut steps = self.statement();
            steps.extend(match construct.headers.get(index + 1) {
                Some(&next) => self.block(next, all),
                None => self.block(construct.last + 1, none),
            });
            arms.push((construct.headers[index], steps));
        }

        let header = &tree.statements[construct.headers[0]].kind;
        let body = match construct.kind {
            ConstructKind::If | ConstructKind::SelectCase | ConstructKind::SelectRank | ConstructKind::SelectType => {
                let mut selection = if construct.kind == ConstructKind::If { Vec::new() } else { arms.remove(0).1 };
                let is_default = |(header, _): &(StatementId, _)| {
                    let kind = &tree.statements[*header].kind;
                    kind.is_default_branch() || matches!(kind, StatementKind::Else(_))
                };
                let default = arms.iter().position(is_default).map(|index| arms.remove(index).1);
                selection.extend(arms.into_iter().rfold(default.unwrap_or_default(), |rest, (header, steps)| {
                    self.branch(header, condition_of(&tree.statements[header].kind), [steps, rest])
                }));
                selection
            }
            _ => arms.into_iter().flat_map(|(_, steps)| steps).collect(),
        };
        let is_left = self.left_constructs.contains(&id);
        match header {
            _ if body.is_empty() => body,
            // A nest of loops repeats its steps just as one loop does.
            StatementKind::Do { control: DoControl::Counted { .. }, .. }
                if !is_left && matches!(body[..], [Step::Loop { .. }]) =>
            {
                body
            }
            StatementKind::Do { control, .. } => {
                let kind = match control {
                    DoControl::Forever => LoopKind::Forever,
                    DoControl::Concurrent(_) => LoopKind::Concurrent,
                    DoControl::Counted { .. } | DoControl::While(_) => LoopKind::Counted,
                };
                vec![Step::Loop { id, kind, body }]
            }
            _ if is_left => vec![Step::Block { id, body }],
            _ => body,
        }
    }

    fn branch(&self, id: StatementId, condition: Option<&Expression>, mut arms: [Vec<Step>; 2]) -> Vec<Step> {
        if arms.iter().all(Vec::is_empty) {
            return Vec::new();
        }
        let mut condition = condition.map(unparenthesised);
        if let Some(ExpressionKind::Unary(UnaryOperator::Not, operand)) = condition.map(|condition| &condition.kind) {
            condition = Some(unparenthesised(operand));
            arms.swap(0, 1);
        }
        let file = self.unit.file;
        let scope = Scope { program: &self.residence.program, file, statement: id, names: &file.tree.names };
        match (condition.and_then(|condition| scope.truth(condition)), arms) {
            (Some(true), [steps, _]) | (Some(false), [_, steps]) => steps,
            (None, arms) => vec![Step::Branch { test: condition.and_then(|test| self.tested_name(scope, test)), arms }],
        }
    }

    /// Returns the name of the variable in a test such as `allocated(u)`.
    fn tested_name(&self, scope: Scope<'_>, condition: &Expression) -> Option<usize> {
        let (file, test) = (self.unit.file, as_reference(condition)?);
        let [argument] = Vec::from_iter(test.arguments())[..] else { return None };
        if !matches!(file.text(test.parts[0].name.name), "allocated" | "associated") {
            return None;
        }
        let tested = scope.designator(argument.reference()?).filter(|tested| tested.extent == Extent::Whole)?;
        self.names.iter().position(|name| name.path == tested.path)
    }

    fn directive(&mut self, id: DirectiveId) -> Vec<Step> {
        let (file, code) = (self.unit.file, self.unit.file.parallel_code());
        let directive = &code.directives.all[id];
        if directive.api != self.residence.standard || directive.is_end || code.treatment(id) == Treatment::Ignored {
            return Vec::new();
        }
        let plan = file.plan(id);
        if !plan.is_kernel && !is_about_data(directive) {
            return Vec::new();
        }

        let items = self.items.remove(&id).unwrap_or_default();
        let body = code.region(id).map(|region| {
            self.block(region.statements.end.min(self.unit.end()), region.end.unwrap_or(DirectiveId::new(0)))
        });
        let kind = match body {
            Some(body) if items.is_empty() && plan.awaited.is_none() && (body.is_empty() || !plan.is_kernel) => {
                return body;
            }
            None if items.is_empty() && plan.awaited.is_none() => return Vec::new(),
            Some(body) if plan.is_kernel => DirectiveKind::Kernel(body),
            Some(body) => DirectiveKind::Region(body),
            None if plan.is_exit => DirectiveKind::Exit { is_final: plan.is_final },
            None => DirectiveKind::Standalone,
        };
        let statement = directive.next_statement.min(self.unit.end());
        let scope = Scope { program: &self.residence.program, file, statement, names: &code.directives.names };
        let queue = |name: &QueueName| match name {
            QueueName::Default => Queue::Number(QueueName::DEFAULT_NUMBER),
            QueueName::Given(operand) => {
                scope.constant(operand).map_or_else(|| Queue::Variable(digest(&operand.text) as u64), Queue::Number)
            }
        };
        vec![Step::Directive(Directive {
            items,
            kind,
            is_optional: plan.is_optional,
            condition: plan.condition.as_ref().map(|clause| condition(scope, clause)),
            queue: plan.queue.as_ref().map(queue),
            awaited: plan.awaited.as_ref().map(|names| names.iter().map(queue).collect()),
        })]
    }
}

/// Returns the identity of an IF clause.
fn condition(scope: Scope<'_>, clause: &Operand) -> Condition {
    let mut entities = Vec::new();
    walk_subexpressions(&clause.expression, &mut |operand| {
        let entity = as_reference(operand).and_then(|reference| scope.entity(reference.parts[0].name.name));
        entities.extend(entity.map(|entity| scope.program.home(entity)));
    });
    let keys = Vec::from_iter(entities.iter().copied().map(Entity::key));
    let is_local = entities.iter().any(|entity| entity.symbol().is_dummy || entity.is_temporary());
    Condition { hash: digest(&(&*clause.text, keys)) as u64, is_local }
}

fn condition_of(header: &StatementKind) -> Option<&Expression> {
    if let StatementKind::IfThen(condition) | StatementKind::ElseIf(condition, _) = header {
        Some(condition)
    } else {
        None
    }
}

impl Event {
    /// Returns the action of a clause on the variable itself, as opposed to one on an object that only points to it.
    pub(crate) fn own_action(&self) -> Option<DataAction> {
        if let UseKind::Item(action) = self.kind { (self.dynamic_depth == 0).then_some(action) } else { None }
    }

    /// Returns the doubt about whatever depends on the elements that the event selects.
    pub(crate) fn section_doubt(&self) -> Option<Doubt> {
        (self.extent == Extent::Part).then_some(Doubt::Section)
    }
}
