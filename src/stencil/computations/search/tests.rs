//! Compares the search with an exhaustive oracle on small random programs.
//!
//! The oracle applies the search's rules literally to every path, without memoisation. That takes exponential time, so
//! it gives up on some roots, which are counted.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::path::Path;

use camfort_project::workspace::{SourceOptions, parse};
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::{self, ModuleIndex};
use fixedbitset::FixedBitSet;
use proptest::prelude::*;
use proptest::test_runner::TestRunner;

use crate::computations::search::reaching::collect_unvisited_inputs;
use crate::computations::search::*;
use crate::computations::{NoLibrary, Origins, for_each_unit};
use crate::indices::{Distance, add_distances};

/// The maximum number of statements that the oracle visits for one root.
const MAX_STEPS: usize = 3_000;

/// A program: the statements before, inside and after the outer loop.
#[derive(Clone, Debug)]
struct Program {
    scalars: usize,
    before: Vec<Assignment>,
    body: Body,
    after: Vec<Assignment>,
    /// The number of the scalar that is assigned to an array element at the end of the loop body.
    result: usize,
}

/// The body of a generated loop: its items, and jumps from after one item to before another. Item numbers wrap around.
#[derive(Clone, Debug)]
struct Body {
    items: Vec<Item>,
    jumps: Vec<(usize, usize)>,
    is_counted: bool,
}

#[derive(Clone, Debug)]
enum Item {
    Always(Assignment),
    Conditional(Assignment),
    Branches(Vec<Assignment>, Vec<Assignment>),
    Loop(Body),
}

/// An assignment to a scalar that reads some scalars.
#[derive(Clone, Debug)]
struct Assignment {
    target: usize,
    operands: Vec<usize>,
    is_accumulation: bool,
    /// Whether the assignment reads a fixed array element, and not an element that moves with the outer loop.
    is_fixed: bool,
    form: Form,
}

/// The kind of statement that defines a scalar.
#[derive(Clone, Copy, Debug)]
enum Form {
    Assignment,
    /// A call of `pick`, whose result depends on the first scalar but not on the second.
    KnownCall,
    /// A call of an unknown procedure, which may change each of its arguments.
    UnknownCall,
}

fn assignment() -> impl Strategy<Value = Assignment> {
    let count = prop_oneof![1 => Just(0..=0), 6 => Just(1..=3)];
    let operands = count.prop_flat_map(|count| prop::collection::vec(0..8_usize, count));
    let form = prop_oneof![10 => Just(Form::Assignment), 2 => Just(Form::KnownCall), 1 => Just(Form::UnknownCall)];
    (0..8_usize, operands, prop::bool::weighted(0.15), prop::bool::weighted(0.2), form).prop_map(
        |(target, operands, is_accumulation, is_fixed, form)| Assignment {
            target,
            operands,
            is_accumulation,
            is_fixed,
            form,
        },
    )
}

fn assignments(max_count: usize) -> impl Strategy<Value = Vec<Assignment>> {
    prop::collection::vec(assignment(), 0..=max_count)
}

/// Generates a loop body, with nested bodies up to the given depth.
fn body(item_count: std::ops::Range<usize>, depth: u32) -> BoxedStrategy<Body> {
    let simple = prop_oneof![
        6 => assignment().prop_map(Item::Always),
        2 => assignment().prop_map(Item::Conditional),
        1 => (assignments(2), assignments(2)).prop_map(|(then_branch, else_branch)| Item::Branches(then_branch, else_branch)),
    ];
    let item = match depth {
        0 => simple.boxed(),
        _ => prop_oneof![3 => simple, 1 => body(1..5, depth - 1).prop_map(Item::Loop)].boxed(),
    };
    let jumps = prop::collection::vec((0..8_usize, 0..8_usize), 0..4);
    let is_counted = prop::bool::weighted(0.8);
    (prop::collection::vec(item, item_count), jumps, is_counted)
        .prop_map(|(items, jumps, is_counted)| Body { items, jumps, is_counted })
        .boxed()
}

fn program() -> impl Strategy<Value = Program> {
    // With few scalars, more values come from earlier iterations.
    let scalar_count = prop_oneof![3 => 2..=5_usize, 1 => 6..=8_usize];
    (scalar_count, assignments(2), body(3..9, 1), assignments(1), 0..8_usize).prop_map(
        |(scalar_count, prologue, body, epilogue, result)| Program {
            scalars: scalar_count,
            before: prologue,
            body,
            after: epilogue,
            result,
        },
    )
}

/// Writes the Fortran source of a generated program. Each assignment reads a different element of the array `a`.
struct Writer {
    text: String,
    scalars: usize,
    assignments: usize,
    labels: usize,
    loops: usize,
}

impl Writer {
    fn write_line(&mut self, line: std::fmt::Arguments<'_>) {
        writeln!(self.text, "{line}").expect("writing to a string does not fail");
    }

    fn write_assignment(&mut self, assignment: &Assignment, condition: &str) {
        self.assignments += 1;
        let target = assignment.target % self.scalars;
        let read = format!("a({}{})", if assignment.is_fixed { "" } else { "i+" }, self.assignments);
        let name = match assignment.form {
            Form::Assignment => None,
            Form::KnownCall => Some("pick"),
            Form::UnknownCall => Some("other"),
        };
        if let Some(name) = name {
            let operand = |index: usize| assignment.operands.get(index).map_or(0, |operand| operand % self.scalars);
            return self.write_line(format_args!(
                "{condition}call {name}({read}, x{}, x{}, x{target})",
                operand(0),
                operand(1)
            ));
        }
        let mut line = format!("{condition}x{target} = {read}");
        let accumulator = assignment.is_accumulation.then_some(target);
        for operand in assignment.operands.iter().map(|operand| operand % self.scalars).chain(accumulator) {
            line += &format!(" + x{operand}");
        }
        self.write_line(format_args!("{line}"));
    }

    fn write_assignments(&mut self, assignments: &[Assignment]) {
        assignments.iter().for_each(|assignment| self.write_assignment(assignment, ""));
    }

    /// Writes a loop body. If `result` is given, the body ends by assigning that scalar to an array element.
    fn write_body(&mut self, body: &Body, result: Option<usize>) {
        let variable = if body.is_counted { ["i", "j"].get(self.loops) } else { None };
        self.loops += 1;
        match variable {
            Some(variable) => self.write_line(format_args!("do {variable} = 2, n")),
            None => self.write_line(format_args!("do while (k > 0)")),
        }
        // The positions before, between and after the items. Each jump target gets a label.
        let (first_label, position_count) = (10 * (self.labels + 1), body.items.len() + 1);
        self.labels += position_count;
        let jumps: Vec<_> = body.jumps.iter().map(|&(from, to)| (from % position_count, to % position_count)).collect();
        for position in 0..position_count {
            if jumps.iter().any(|&(_, to)| to == position) {
                self.write_line(format_args!("{} continue", first_label + 10 * position));
            }
            for &(_, to) in jumps.iter().filter(|&&(from, _)| from == position) {
                self.write_line(format_args!("if (k > {position}) goto {}", first_label + 10 * to));
            }
            match body.items.get(position) {
                Some(Item::Always(assignment)) => self.write_assignment(assignment, ""),
                Some(Item::Conditional(assignment)) => self.write_assignment(assignment, "if (k > 3) "),
                Some(Item::Branches(then_branch, else_branch)) => {
                    self.write_line(format_args!("if (k > 5) then"));
                    self.write_assignments(then_branch);
                    self.write_line(format_args!("else"));
                    self.write_assignments(else_branch);
                    self.write_line(format_args!("end if"));
                }
                Some(Item::Loop(nested_body)) => self.write_body(nested_body, None),
                None => {}
            }
        }
        if let Some(result) = result {
            self.write_line(format_args!("b(i) = x{}", result % self.scalars));
        }
        self.write_line(format_args!("end do"));
        self.loops -= 1;
    }
}

impl Program {
    fn text(&self) -> String {
        let mut writer = Writer { text: String::new(), scalars: self.scalars, assignments: 0, labels: 0, loops: 0 };
        writer.write_line(format_args!("subroutine s(a, b, n, k)"));
        writer.write_line(format_args!("integer :: n, k, i, j"));
        let names: Vec<String> = (0..self.scalars).map(|scalar| format!("x{scalar}")).collect();
        writer.write_line(format_args!("real :: a(n), b(n), {}", names.join(", ")));
        writer.write_assignments(&self.before);
        writer.write_body(&self.body, Some(self.result));
        writer.write_assignments(&self.after);
        writer.write_line(format_args!("end"));
        writer.write_line(format_args!("subroutine pick(u, v, w, r)\nreal :: u, v, w, r\nr = u + v\nend"));
        writer.text
    }
}

/// The nodes that flow to a root, with their distances.
type FlowingNodes = BTreeSet<(FlowNodeId, Distance)>;

/// The oracle, which follows every data-flow path from one root that the rules of the search allow.
struct AllPaths<'a, 't> {
    unit: &'a UnitContext<'t>,
    distances: Distances,
    /// The cached definitions that reach each node.
    reaching: BTreeMap<FlowNodeId, Rc<Inflow>>,
    nodes: Nodes,
    /// A search that only supplies the reads of each statement.
    statements: RefCell<FlowSearch<'a, 't>>,
    /// The nodes from the root to the current one, each with the variable that it defines.
    path: Vec<(FlowNodeId, Option<VariableId>)>,
    flowing: FlowingNodes,
    /// The nodes that flow into unknown calls.
    passed_to_unknown: BTreeSet<FlowNodeId>,
    steps: usize,
}

impl<'a, 't> AllPaths<'a, 't> {
    fn new(unit: &'a UnitContext<'t>) -> Self {
        AllPaths {
            unit,
            distances: Distances::new(),
            reaching: BTreeMap::new(),
            nodes: Nodes::new(unit),
            statements: FlowSearch::new(unit).into(),
            path: Vec::new(),
            flowing: BTreeSet::new(),
            passed_to_unknown: BTreeSet::new(),
            steps: 0,
        }
    }

    /// Returns the nodes that flow to the root at a position, or `None` if there are too many paths.
    fn flowing(&mut self, root: FlowPosition, variable: Option<VariableId>) -> Option<FlowingNodes> {
        (self.path, self.flowing, self.passed_to_unknown, self.steps) =
            (Vec::new(), BTreeSet::new(), BTreeSet::new(), 0);
        self.follow(self.nodes.statement(root), variable, &Distance::new())?;
        Some(std::mem::take(&mut self.flowing))
    }

    /// Returns `start` and the nodes in `candidates` that flow to it, except through an unknown call.
    fn reachable(&mut self, start: FlowNodeId, candidates: &BTreeSet<FlowNodeId>) -> BTreeSet<FlowNodeId> {
        let mut visited_nodes = BTreeSet::from([start]);
        let mut pending = vec![start];
        while let Some(node) = pending.pop() {
            let inflow = self.reaching(node);
            let sources = inflow.edges.iter().map(|hop| hop.node).filter(|source| candidates.contains(source));
            pending.extend(sources.filter(|&source| visited_nodes.insert(source)));
        }
        visited_nodes
    }

    fn reaching(&mut self, node: FlowNodeId) -> Rc<Inflow> {
        let flow_node = self.nodes.get(node);
        let direct_reads = self.direct_reads(node);
        let find =
            || Rc::new(reaching_definitions(self.unit, &self.nodes, flow_node, &direct_reads, &mut self.distances));
        Rc::clone(self.reaching.entry(node).or_insert_with(find))
    }

    fn is_unknown_call(&self, node: FlowNodeId) -> bool {
        self.direct_reads(node).unknown_call.is_some()
    }

    /// Returns the reads in the statement of a node.
    fn direct_reads(&self, node: FlowNodeId) -> Rc<StatementReads> {
        self.statements.borrow_mut().statement_reads(node)
    }

    /// Returns two flags: whether some read of a node belongs to a root, and whether all its reads do. Each node has at
    /// most one read.
    fn belonging(&self, root: FlowPosition, node: FlowNodeId) -> (bool, bool) {
        let position = self.nodes.get(node).position();
        let memberships = self
            .direct_reads(node)
            .statement
            .reads
            .iter()
            .map(|read| belongs_to_root(self.unit, root, position, read))
            .collect::<Vec<_>>();
        (memberships.contains(&true), !memberships.contains(&false))
    }

    /// Records all nodes from which a path leads into an unknown call, even if no execution takes that path.
    fn mark_passed_to_unknown(&mut self, call: FlowNodeId) {
        let mut pending = vec![call];
        while let Some(node) = pending.pop() {
            if self.passed_to_unknown.insert(node) {
                let mut visited_values = FixedBitSet::with_capacity(self.unit.values.flow.values.all.len());
                let (direct_reads, node) = (self.direct_reads(node), self.nodes.get(node));
                collect_unvisited_inputs(
                    self.unit,
                    &self.nodes,
                    node,
                    &direct_reads,
                    &mut visited_values,
                    &mut pending,
                );
            }
        }
    }

    /// Puts a node on the path, and follows every definition that reaches it.
    fn follow(&mut self, node: FlowNodeId, variable: Option<VariableId>, distance: &Distance) -> Option<()> {
        self.steps += 1;
        if self.steps > MAX_STEPS {
            return None;
        }
        if self.is_unknown_call(node) {
            self.mark_passed_to_unknown(node);
            return Some(());
        }
        self.flowing.insert((node, distance.clone()));
        self.path.push((node, variable));
        for hop in &self.reaching(node).edges {
            let hop_distance = self.distances.get(hop.distance);
            let is_history =
                hop.may_be_history && self.path.iter().any(|&(_, variable)| variable == Some(hop.variable));
            if !is_history && !self.path.iter().any(|&(node, _)| node == hop.node) {
                self.follow(hop.node, Some(hop.variable), &add_distances(distance, &hop_distance))?;
            }
        }
        self.path.pop();
        Some(())
    }
}

/// The numbers of roots that were compared with the oracle, and that were skipped because they had too many paths or
/// iteration distances.
#[derive(Default)]
struct Tally {
    compared: Cell<usize>,
    skipped: Cell<usize>,
}

/// Compares the search with the oracle, taking each assignment of a program as the root. The error describes the
/// difference.
fn compare(text: &str, tally: &Tally) -> Result<(), String> {
    let tree = parse(Path::new("s.f90"), text.as_bytes(), &SourceOptions::default());
    let index = ModuleIndex::new(names::summarise(&tree));
    let resolved = names::resolve(&tree, &index);
    let mut result = Ok(());
    for_each_unit(
        &tree,
        &resolved,
        Origins::Loops,
        &NoLibrary,
        |_, _| true,
        |unit| {
            let mut search = FlowSearch::new(unit);
            let mut all_paths = AllPaths::new(unit);
            for position in
                unit.values.flow.statements.indices().filter(|&position| unit.values.assignment(position).is_some())
            {
                let root = search.contributions(position);
                let mut expected = match all_paths.flowing(position, search.target(position)) {
                    Some(expected) if !root.is_incomplete => expected,
                    _ => {
                        tally.skipped.set(tally.skipped.get() + 1);
                        continue;
                    }
                };
                tally.compared.set(tally.compared.get() + 1);
                let root_node = all_paths.nodes.statement(position);
                let source_nodes: BTreeSet<FlowNodeId> =
                    expected.iter().map(|&(node, _)| node).filter(|&node| node != root_node).collect();
                let is_part = |&node: &FlowNodeId| {
                    let sources = all_paths.reachable(node, &source_nodes);
                    sources.into_iter().all(|source| all_paths.belonging(position, source).1)
                };
                let absorbed_nodes: Vec<FlowNodeId> = source_nodes.iter().copied().filter(is_part).collect();
                let positions =
                    absorbed_nodes.into_iter().filter_map(|node| all_paths.nodes.position_of_statement(node));
                let expected_through: BTreeSet<FlowPosition> = positions.collect();
                expected.retain(|&(node, _)| all_paths.belonging(position, node).0);
                let position_of = |node: FlowNodeId| all_paths.nodes.get(node).position();
                let passed_to_unknown =
                    all_paths.passed_to_unknown.iter().filter(|&&node| all_paths.belonging(position, node).0);
                let passed_to_unknown = passed_to_unknown.map(|&node| (position_of(node), Distance::new(), true));
                let expected = expected.iter().map(|(node, distance)| (position_of(*node), distance.clone(), false));
                let expected: BTreeSet<_> = expected.chain(passed_to_unknown).collect();
                let actual: BTreeSet<_> = root
                    .contributions
                    .iter()
                    .map(|contribution| {
                        (
                            contribution.position,
                            Distance::from_slice(&contribution.distance),
                            contribution.is_passed_to_unknown,
                        )
                    })
                    .collect();
                // The oracle does not know which values a cycle keeps.
                let has_unknown_age =
                    |distance: &Distance| distance.last().is_some_and(|(_, iterations)| iterations.is_none());
                let kept: BTreeSet<_> =
                    actual.iter().filter(|read| has_unknown_age(&read.1)).map(|read| read.0).collect();
                let [actual, expected] = [actual, expected].map(|reads| -> BTreeSet<_> {
                    let comparable = |(position, distance, is_passed)| {
                        (position, (!kept.contains(&position)).then_some(distance), is_passed)
                    };
                    reads.into_iter().map(comparable).collect()
                });
                if actual != expected || !root.parts.iter().eq(&expected_through) {
                    result = Err(format!(
                        "{text}root {position:?}\nmissing: {:?}\ntoo many: {:?}\nthrough {:?}, expected {expected_through:?}",
                        expected.difference(&actual).collect::<Vec<_>>(),
                        actual.difference(&expected).collect::<Vec<_>>(),
                        root.parts,
                    ));
                    return;
                }
            }
        },
    );
    result
}

#[test]
fn all_that_is_on_some_path_is_found_and_nothing_else() {
    let tally = Tally::default();
    let config = ProptestConfig { cases: 400, failure_persistence: None, ..ProptestConfig::default() };
    let outcome = TestRunner::new(config)
        .run(&program(), |program| compare(&program.text(), &tally).map_err(TestCaseError::fail));
    outcome.unwrap_or_else(|error| panic!("{error}"));
    let (compared_count, skipped_count) = (tally.compared.get(), tally.skipped.get());
    assert!(skipped_count * 4 < compared_count, "{skipped_count} roots were skipped, {compared_count} compared");
}

#[test]
fn a_node_that_leads_back_into_a_cycle_waits_for_its_head() {
    // Reads would be missing if a member of the cycle of `x2` and `x3` counted as complete before its head. Few random
    // programs show this.
    let text = "
subroutine s(a, b, n, k)
integer :: n, k, i
real :: a(n), b(n), x0, x1, x2, x3
do while (k > 0)
10 continue
x0 = a(i+1) + x1 + x2
x0 = a(i+2) + x3
do while (k > 0)
x1 = a(i+3) + x0
x3 = a(i+4) + x2 + x0
x2 = a(i+5) + x3
end do
if (k > 6) goto 10
end do
end
";
    let tally = Tally::default();
    compare(text, &tally).expect("the search finds what is on all paths");
    assert_eq!((tally.compared.get(), tally.skipped.get()), (5, 0));
}
