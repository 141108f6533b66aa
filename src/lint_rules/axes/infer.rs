//! Assigns the variables of a program to axes.
//!
//! Programs name their bounds consistently, so the first round treats all variables with the same name (*spelling*) as
//! one node. A spelling that turns out to serve several axes, such as `n`, is split into its variables for the second
//! round. That round also ignores the arguments of *polymorphic* dummies, which receive values of several axes.

use rustc_hash::{FxHashMap, FxHashSet};

use super::cluster::{BalancedEdge, EvidenceBalance, NodeGroups};
use super::evidence::{Tie, TieKind};
use super::merge::ProgramEvidence;
use super::sites::EntityPart;

/// Variables with the same name are assigned to axes separately if more than this percentage of their evidence
/// contradicts a common axis.
const MAX_DISSENT_OF_SPELLING: u64 = 15;
/// A node (a variable, or all variables of one name) gets no axis if more than this percentage of its evidence
/// contradicts the group that it was put in.
const MAX_DISSENT: u64 = 33;

/// The grouping of the variables after one round of inference.
pub(super) struct AxisPartition {
    /// For each variable, its node in the clustering graph. Variables with the same name may share a node.
    pub nodes: Vec<usize>,
    pub groups: NodeGroups,
    /// The relations between variables that this round used, each with its evidence for and against a shared axis.
    pub ties: Vec<(Tie, EvidenceBalance)>,
    /// For each node, the weight of the evidence that it shares an axis with the nodes of its group.
    pub weights: Vec<u32>,
    /// For each node, the percentage of its evidence that contradicts its group.
    dissent_percent: Vec<u64>,
}

/// Returns the partition of the variables, and the group of each variable that has an axis.
pub(super) fn infer_axes(program: &ProgramEvidence) -> (AxisPartition, Vec<Option<usize>>) {
    // A single letter, or the extent of an array, denotes different things in different procedures.
    let is_meaningless = |variable: usize| match program.variables[variable].key.spelling() {
        (name, EntityPart::Scalar) => name.len() == 1,
        (_, part) => matches!(part, EntityPart::Extent(_)),
    };
    let first = AxisPartition::new(program, &is_meaningless, &FxHashSet::default());
    let is_split = |variable: usize| {
        is_meaningless(variable) || first.dissent_percent[first.nodes[variable]] > MAX_DISSENT_OF_SPELLING
    };
    let second = AxisPartition::new(program, &is_split, &first.multi_axis_variables(TieKind::Passed));
    let reused_variables = second.multi_axis_variables(TieKind::Assigned);
    let axis = |(variable, &node): (usize, &usize)| {
        let is_inferred = second.dissent_percent[node] <= MAX_DISSENT
            && second.groups.mass(second.groups.group(node)) > 0
            && !program.variables[variable].is_incremented
            && !reused_variables.contains(&variable);
        is_inferred.then(|| second.groups.group(node))
    };
    let axes = second.nodes.iter().enumerate().map(axis).collect();
    (second, axes)
}

impl AxisPartition {
    fn new(
        program: &ProgramEvidence,
        is_split: &dyn Fn(usize) -> bool,
        polymorphic_variables: &FxHashSet<usize>,
    ) -> Self {
        let mut nodes_by_spelling = FxHashMap::default();
        let mut node_count = 0;
        let mut nodes = Vec::with_capacity(program.variables.len());
        for (index, variable) in program.variables.iter().enumerate() {
            let name = variable.key.spelling();
            let node = if is_split(index) { node_count } else { *nodes_by_spelling.entry(name).or_insert(node_count) };
            if node == node_count {
                node_count += 1;
            }
            nodes.push(node);
        }
        let is_used = |tie: &Tie| {
            !(program.variables[tie.left].is_incremented
                || program.variables[tie.right].is_incremented
                || tie.kind == TieKind::Passed && polymorphic_variables.contains(&tie.left))
        };
        let ties = program.ties.iter().filter(|(tie, _)| is_used(tie));
        let ties: Vec<_> = ties.map(|&(tie, weight)| (tie, tie_balance(program, tie, weight))).collect();
        let mut edges = edges_between(&nodes, &ties);
        let is_width = shared_widths(&edges, node_count);
        edges.retain(|&(left, right, _)| !is_width[left] && !is_width[right]);
        let groups = NodeGroups::new(&edges, node_count);
        let mut partition = AxisPartition { nodes, groups, ties, weights: Vec::new(), dissent_percent: Vec::new() };
        partition.weigh(&edges, &is_width);
        partition
    }

    /// Computes, for each node, the weight of the evidence for its group and the percentage of evidence against that
    /// group.
    fn weigh(&mut self, edges: &[BalancedEdge], is_width: &[bool]) {
        let mut group_balances: FxHashMap<(usize, usize), EvidenceBalance> = FxHashMap::default();
        for &(left, right, balance) in edges {
            group_balances.entry((left, self.groups.group(right))).or_default().add(balance);
            if left != right {
                group_balances.entry((right, self.groups.group(left))).or_default().add(balance);
            }
        }
        self.weights = vec![0; is_width.len()];
        let mut votes = vec![(0_u64, 0_u64); is_width.len()];
        for ((node, group), EvidenceBalance { links, opposition }) in group_balances {
            let (node_group, (assent, dissent)) = (self.groups.group(node), &mut votes[node]);
            if group == node_group {
                self.weights[node] = links;
                *assent += u64::from(links);
                *dissent += u64::from(opposition);
            } else if links > 0 && self.groups.are_opposed(node_group, group) {
                *assent += u64::from(opposition);
                *dissent += u64::from(links);
            }
        }
        let share = |((assent, dissent), &is_width): ((u64, u64), &bool)| {
            if is_width { 100 } else { 100 * dissent / (assent + dissent).max(1) }
        };
        self.dissent_percent = votes.into_iter().zip(is_width).map(share).collect();
    }

    /// Returns the variables that receive values of several different axes through relations of the given kind, such as
    /// argument passing.
    fn multi_axis_variables(&self, kind: TieKind) -> FxHashSet<usize> {
        let (mut sources, mut polymorphic) = (FxHashMap::<usize, Vec<usize>>::default(), FxHashSet::default());
        for (tie, _) in self.ties.iter().filter(|(tie, _)| tie.kind == kind) {
            let (node, groups) = (self.nodes[tie.right], sources.entry(tie.left).or_default());
            let group = self.groups.group(node);
            if self.dissent_percent[node] > MAX_DISSENT || polymorphic.contains(&tie.left) || groups.contains(&group) {
                continue;
            }
            if groups.iter().any(|&other_group| self.groups.are_opposed(group, other_group)) {
                polymorphic.insert(tie.left);
            }
            groups.push(group);
        }
        polymorphic
    }
}

/// Returns the weight that a relation between two variables adds for or against a shared axis. Sizes that are equal by
/// definition share an axis, even if they occur in different dimensions.
fn tie_balance(program: &ProgramEvidence, tie: Tie, weight: u32) -> EvidenceBalance {
    let is_equal = tie.left != tie.right && program.origins[tie.left] == program.origins[tie.right];
    if tie.kind.is_opposition() && !is_equal {
        EvidenceBalance { links: 0, opposition: weight }
    } else {
        EvidenceBalance { links: weight, opposition: 0 }
    }
}

/// Builds the edges of the graph by summing the evidence for each pair of nodes. The edges are in order of first
/// occurrence.
fn edges_between(nodes: &[usize], ties: &[(Tie, EvidenceBalance)]) -> Vec<BalancedEdge> {
    let (mut edges, mut positions) = (Vec::new(), FxHashMap::default());
    for &(tie, balance) in ties {
        let (left, right) = (nodes[tie.left].min(nodes[tie.right]), nodes[tie.left].max(nodes[tie.right]));
        let position = *positions.entry((left, right)).or_insert_with(|| {
            edges.push((left, right, EvidenceBalance::default()));
            edges.len() - 1
        });
        edges[position].2.add(balance);
    }
    edges
}

/// Finds the nodes that often occur in two dimensions at once, as the width of a halo does.
fn shared_widths(edges: &[BalancedEdge], count: usize) -> Vec<bool> {
    let (mut to_itself, mut to_others) = (vec![0; count], vec![0; count]);
    for &(left, right, EvidenceBalance { opposition, .. }) in edges {
        if left == right {
            to_itself[left] = opposition;
        } else {
            to_others[left] = opposition.max(to_others[left]);
            to_others[right] = opposition.max(to_others[right]);
        }
    }
    to_itself
        .into_iter()
        .zip(to_others)
        .map(|(self_opposition, other_opposition)| self_opposition > 0 && 2 * self_opposition >= other_opposition)
        .collect()
}
