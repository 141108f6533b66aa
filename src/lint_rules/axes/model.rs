//! The axes of a program, and how certain it is that two of them differ.

use camfort_semantics::identity::{EntityId, UnitPath};

use std::path::Path;

use rustc_hash::{FxHashMap, FxHashSet};

use super::cluster::EvidenceBalance;
use super::dimension::{DimensionAxis, common_axis, dimension_axes};
use super::evidence::{DimensionEvidence, DummyEvidence, FileAxes, TieKind};
use super::infer::{AxisPartition, infer_axes};
use super::lengths::sources::ProgramLengths;
use super::merge::ProgramEvidence;
use super::sites::{AxisVariable, EntityPart, VariableKey};

/// The minimum weight of opposing evidence for two axes to count as different.
const MIN_OPPOSITION: u32 = 3;
/// The weight of opposing evidence that justifies a finding on its own. Below this weight, the surrounding code must
/// confirm the finding.
const AMPLE_OPPOSITION: u32 = 18;
/// The weight of evidence for two axes being different that a warning needs, for the first, second, third and each
/// later procedure that uses one axis in place of the other. A few such procedures indicate bugs; many indicate that
/// the axes overlap.
const OPPOSITION_PER_MIXTURE: [u32; 4] = [0, 15, 15, 60];
/// The weight of evidence for two axes being different that a note needs, for each procedure after the first that uses
/// one axis in place of the other.
const OPPOSITION_PER_MIXTURE_FOR_NOTE: u32 = 12;
/// Using an axis in two dimensions of an array counts as unusual if at most one in this many procedures does so.
const PROCEDURES_PER_SQUARE: usize = 30;

/// How certain it is that two indices are on different axes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Contrast {
    /// The program mixes the two axes now and then, or a variable has little evidence.
    Doubtful,
    /// The evidence is consistent, but there is little of it.
    Sparse,
    /// The evidence is consistent and ample.
    Clear,
}

/// The evidence for and against two axes being different.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct AxisPair {
    /// The weight of the evidence that the axes differ: each procedure contributes its strongest piece of evidence.
    pub opposition: u32,
    /// The number of procedures that use the two axes in different dimensions of an array.
    pub separating_procedures: usize,
    /// The number of procedures that use one axis in place of the other.
    pub mixing_procedures: u32,
}

/// Each pair of axes that a procedure mixes, by using one axis in place of the other, together with that procedure.
type Mixtures = FxHashSet<((usize, usize), usize)>;

#[derive(Debug, Default)]
pub(super) struct InferredAxis {
    /// The name of the axis's variable with the most evidence.
    pub name: String,
    /// Whether some array is declared or allocated along the axis. Otherwise the axis is only a group of related
    /// indices.
    has_extent: bool,
    /// The weight of the evidence for the axis's best-supported node (a variable, or all variables of one name).
    top_weight: u32,
    /// The largest number of procedures that use this axis and one particular other axis in different dimensions of an
    /// array.
    separating_procedures: usize,
    /// The number of procedures that use the axis in two dimensions of one array.
    squaring_procedures: usize,
}

/// The facts about a variable that has an axis.
#[derive(Clone, Copy, Debug)]
pub(super) struct AxisMember {
    pub axis: usize,
    /// The total weight of the evidence that the variable's node belongs to its axis.
    pub weight: u32,
    /// Whether the variable is non-local, or is linked directly to a non-local variable. Its axis then holds for every
    /// caller.
    pub is_anchored: bool,
    node: usize,
}

/// The axes of the whole program. The default value has no axes.
#[derive(Debug, Default)]
pub struct ProgramAxes {
    pub(super) variables: Vec<AxisVariable>,
    pub(super) members: Vec<Option<AxisMember>>,
    pub(super) axes: Vec<InferredAxis>,
    /// The evidence between two axes, the smaller index first.
    pub(super) pairs: FxHashMap<(usize, usize), AxisPair>,
    pub(super) lengths: ProgramLengths,
    /// The number of ties that link two non-local variables, the smaller index first.
    pub(super) links: FxHashMap<(usize, usize), usize>,
    indices: FxHashMap<VariableKey, usize>,
    /// For each variable, the variable that it copies. A variable that is not a copy maps to itself.
    origins: Vec<usize>,
    /// For each variable and axis, the evidence for and against the variable being on that axis. Links from the
    /// variable to itself are excluded.
    balance_by_variable: FxHashMap<(usize, usize), EvidenceBalance>,
    /// The pairs of a variable and an axis that occur in different dimensions of one array.
    neighbours: FxHashSet<(usize, usize)>,
    /// The pairs of a variable and the axis of a value that is assigned to the variable.
    sources: FxHashSet<(usize, usize)>,
    /// The pairs of axes in which the first has a part of the indices of the second.
    parts: FxHashSet<(usize, usize)>,
    /// For each node and axis, the evidence for and against the node being on that axis.
    balance_by_node: FxHashMap<(usize, usize), EvidenceBalance>,
    arrays: FxHashMap<(EntityId, usize), Vec<Option<DimensionAxis>>>,
    signatures: FxHashMap<UnitPath, Option<Vec<DummyEvidence>>>,
}

/// Infers the axes of a program from the evidence of its files. A file's path may occur once for each preprocessor
/// configuration.
pub(super) fn solve(files: &[(&Path, &FileAxes)]) -> ProgramAxes {
    let _phase = tracing::info_span!("axes", files = files.len()).entered();
    let program = ProgramEvidence::new(files);
    let (partition, groups) = infer_axes(&program);
    let ProgramEvidence { variables, indices, arrays, signatures, square_uses, origins, lengths, parts, .. } = program;
    let mut model = ProgramAxes { variables, indices, signatures, origins, lengths, ..ProgramAxes::default() };
    model.add_members(&partition, &groups);
    let extent_axis =
        |variable: usize| if model.variables[variable].is_extent { model.axis_of(&[variable]) } else { None };
    model.parts = parts.into_iter().filter_map(|(part, whole)| extent_axis(part).zip(extent_axis(whole))).collect();
    let mut mixtures = model.add_ties(&partition);
    for (key, dimensions) in arrays {
        let axes = dimension_axes(&dimensions, &|variables| model.axis_of(variables));
        for (evidence, dimension_axis) in dimensions.iter().zip(&axes) {
            let axis = dimension_axis.as_ref().map(|dimension_axis| dimension_axis.axis);
            model.add_mixtures(evidence, axis, &mut mixtures);
        }
        model.arrays.insert((key, dimensions.len()), axes);
    }
    let squares = square_uses.into_iter().filter_map(|(unit, variable)| Some((unit, model.members[variable]?.axis)));
    for (_, axis) in squares.collect::<FxHashSet<_>>() {
        model.axes[axis].squaring_procedures += 1;
    }
    for (pair, _) in mixtures {
        model.pairs.entry(pair).or_default().mixing_procedures += 1;
    }
    model
}

impl ProgramAxes {
    fn add_members(&mut self, partition: &AxisPartition, groups: &[Option<usize>]) {
        let mut numbers = FxHashMap::default();
        for ((variable, &node), group) in self.variables.iter().zip(&partition.nodes).zip(groups) {
            let Some(group) = group else {
                self.members.push(None);
                continue;
            };
            let axis = *numbers.entry(group).or_insert_with(|| {
                self.axes.push(InferredAxis::default());
                self.axes.len() - 1
            });
            let (inferred_axis, weight) = (&mut self.axes[axis], partition.weights[node]);
            if inferred_axis.name.is_empty() || weight > inferred_axis.top_weight {
                inferred_axis.name = variable.key.to_string();
            }
            inferred_axis.has_extent |= variable.is_extent;
            inferred_axis.top_weight = weight.max(inferred_axis.top_weight);
            self.members.push(Some(AxisMember { axis, weight, is_anchored: !variable.is_local, node }));
        }
    }

    /// Adds up the evidence for each axis. Returns the pairs of axes that some procedure uses in place of each other,
    /// ignoring arrays that several files can refer to.
    fn add_ties(&mut self, partition: &AxisPartition) -> Mixtures {
        let (mut max_weights, mut mixtures) = (FxHashMap::default(), FxHashSet::default());
        for &(tie, balance) in partition.ties.iter().filter(|(tie, _)| tie.left != tie.right) {
            let (Some(left), Some(right)) = (self.members[tie.left], self.members[tie.right]) else { continue };
            for (variable, mut member, partner, axis) in
                [(tie.left, left, tie.right, right.axis), (tie.right, right, tie.left, left.axis)]
            {
                self.balance_by_variable.entry((variable, axis)).or_default().add(balance);
                self.balance_by_node.entry((member.node, axis)).or_default().add(balance);
                self.neighbours.extend((tie.kind == TieKind::Opposed).then_some((variable, axis)));
                member.is_anchored |=
                    member.axis == axis && tie.kind != TieKind::Passed && !self.variables[partner].is_local;
                self.members[variable] = Some(member);
            }
            if balance.links > 0 && !self.variables[tie.left].is_local && !self.variables[tie.right].is_local {
                *self.links.entry((tie.left.min(tie.right), tie.left.max(tie.right))).or_default() += 1;
            }
            self.sources.extend((tie.kind == TieKind::Assigned).then_some((tie.left, right.axis)));
            let pair = (left.axis.min(right.axis), left.axis.max(right.axis));
            if left.axis != right.axis && balance.opposition > 0 {
                let weight = max_weights.entry((pair, tie.procedure)).or_insert(0);
                *weight = balance.opposition.max(*weight);
            } else if left.axis != right.axis && tie.kind == TieKind::Shared {
                mixtures.insert((pair, tie.procedure));
            }
        }
        for ((pair, _), weight) in max_weights {
            let evidence = self.pairs.entry(pair).or_default();
            evidence.opposition += weight;
            evidence.separating_procedures += 1;
            for axis in [pair.0, pair.1] {
                self.axes[axis].separating_procedures =
                    evidence.separating_procedures.max(self.axes[axis].separating_procedures);
            }
        }
        mixtures
    }

    /// Records the procedures that deviate from the usual axis of a dimension of a shared array. A wrong declaration
    /// thus counts once, however many procedures use the array.
    fn add_mixtures(&self, evidence: &DimensionEvidence, mut usual_axis: Option<usize>, mixtures: &mut Mixtures) {
        for usage in evidence.bounds.iter().chain(&evidence.subscripts) {
            let Some(axis) = self.axis_of(&usage.variables) else { continue };
            let expected_axis = *usual_axis.get_or_insert(axis);
            mixtures.extend(
                (axis != expected_axis)
                    .then_some(((axis.min(expected_axis), axis.max(expected_axis)), usage.procedure)),
            );
        }
    }

    pub(super) fn variable(&self, key: &VariableKey) -> Option<usize> {
        self.indices.get(key).copied()
    }

    /// Returns the axis of the given variables, or `None` if they have no axis or several axes.
    pub(super) fn axis_of(&self, variables: &[usize]) -> Option<usize> {
        common_axis(variables.iter().filter_map(|&variable| Some(self.members[variable]?.axis)))
    }

    /// Tests whether an axis is used widely, and practically never for two dimensions of one array.
    pub(super) fn is_never_squared(&self, axis: usize) -> bool {
        self.axes[axis].separating_procedures >= PROCEDURES_PER_SQUARE * self.axes[axis].squaring_procedures.max(1)
    }

    pub(super) fn are_constant(&self, variables: &[usize]) -> bool {
        variables.iter().all(|&variable| self.variables[variable].constant.is_some())
    }

    /// Tests whether some array has one of `variables` in the subscript or bounds of one dimension, and a variable of
    /// `axis` in another. This suggests that the first variable is not on `axis`.
    pub(super) fn occurs_beside_axis(&self, variables: &[usize], axis: usize) -> bool {
        variables.iter().any(|&variable| self.neighbours.contains(&(variable, axis)))
    }

    /// Tests whether one of the given variables is a bound of an array.
    pub(super) fn has_extent(&self, variables: &[usize]) -> bool {
        variables.iter().any(|&variable| self.members[variable].is_some() && self.variables[variable].is_extent)
    }

    /// Returns the axes of the dimensions of an array that several files can refer to.
    pub(super) fn shared_array(&self, array: &EntityId, rank: usize) -> Option<&[Option<DimensionAxis>]> {
        self.arrays.get(&(array.clone(), rank)).map(Vec::as_slice)
    }

    pub(super) fn signature(&self, procedure: &UnitPath) -> Option<&[DummyEvidence]> {
        self.signatures.get(procedure)?.as_deref()
    }

    pub(super) fn pair(&self, left: usize, right: usize) -> AxisPair {
        self.pairs.get(&(left.min(right), left.max(right))).copied().unwrap_or_default()
    }

    /// Returns how certain it is that two axes differ, or `None` if they may well be the same.
    pub(super) fn contrast_of_axes(&self, left: usize, right: usize) -> Option<Contrast> {
        let AxisPair { opposition, mixing_procedures: mixing_count, .. } = self.pair(left, right);
        let [first @ .., later_cost] = OPPOSITION_PER_MIXTURE;
        let extra_opposition = first.iter().take(mixing_count as usize).sum::<u32>()
            + later_cost * mixing_count.saturating_sub(first.len() as u32);
        let is_certain = opposition >= MIN_OPPOSITION + extra_opposition;
        let is_likely = opposition >= MIN_OPPOSITION + OPPOSITION_PER_MIXTURE_FOR_NOTE * mixing_count.saturating_sub(1);
        if left == right || !self.axes[left].has_extent || !self.axes[right].has_extent {
            None
        } else if is_certain {
            Some(if opposition >= AMPLE_OPPOSITION { Contrast::Clear } else { Contrast::Sparse })
        } else {
            is_likely.then_some(Contrast::Doubtful)
        }
    }

    /// Returns how certain it is that two sets of variables are on different axes, or `None` if they may be on the same
    /// axis.
    pub(super) fn contrast(&self, left: &[usize], right: &[usize]) -> Option<Contrast> {
        let (left_axis, right_axis) = (self.axis_of(left)?, self.axis_of(right)?);
        let axis_contrast = self.contrast_of_axes(left_axis, right_axis)?;
        // A missing module may define one size as another, but the elements of one vector of sizes are independent.
        let vector = |variable: &usize| match &self.variables[*variable].key {
            VariableKey { entity, part: EntityPart::Element(_) } => Some(entity),
            _ => None,
        };
        let is_one_vector =
            left.iter().chain(right).all(|variable| vector(variable).is_some() && vector(variable) == vector(&left[0]));
        let best_contrast = |variables: &[usize], axis| {
            let shares_origin_axis = |&&copy: &&usize| self.axis_of(&[copy]) == self.axis_of(&[self.origins[copy]]);
            let origins = variables.iter().filter(shares_origin_axis).map(|&copy| &self.origins[copy]);
            let candidates = variables.iter().chain(origins);
            candidates.filter_map(|&variable| self.variable_contrast(variable, axis, is_one_vector)).max()
        };
        let contrast = axis_contrast.min(best_contrast(left, right_axis)?).min(best_contrast(right, left_axis)?);
        let contrast = if is_one_vector && contrast == Contrast::Sparse { Contrast::Clear } else { contrast };
        let constant = |variables: &[usize]| match *variables {
            [variable] => self.variables[variable].constant,
            _ => None,
        };
        let is_equal = constant(left).is_some() && constant(left) == constant(right);
        Some(if is_equal || self.parts.contains(&(left_axis, right_axis)) { Contrast::Doubtful } else { contrast })
    }

    /// Returns how certain it is that a variable is not on an axis. A variable can join a large axis through one weak
    /// piece of evidence or through its name alone, so it needs evidence of its own. A variable without a
    /// declaration must also be known to be independent of the sizes on that axis.
    fn variable_contrast(&self, variable: usize, axis: usize, is_independent: bool) -> Option<Contrast> {
        let member = self.members[variable]?;
        let variable_balance = |axis| self.balance_by_variable.get(&(variable, axis)).copied().unwrap_or_default();
        let node_balance = self.balance_by_node.get(&(member.node, axis)).copied().unwrap_or_default();
        let support = variable_balance(axis).opposition + variable_balance(member.axis).links;
        let is_central =
            4 * member.weight >= self.axes[member.axis].top_weight && member.weight >= 3 * node_balance.links;
        let is_opposed = node_balance.opposition >= MIN_OPPOSITION && node_balance.opposition > node_balance.links;
        let is_direct = self.neighbours.contains(&(variable, axis))
            || self.variables[variable].is_local && member.is_anchored && variable_balance(axis).links <= support / 2;
        let is_alias = self.sources.contains(&(variable, axis)) && !self.sources.contains(&(variable, member.axis));
        let is_unknown = self.variables[variable].is_undeclared && !is_independent;
        if is_unknown || is_alias || support == 0 || !(is_opposed || is_central) {
            None
        } else if support < variable_balance(axis).links {
            Some(Contrast::Doubtful)
        } else if !is_direct || node_balance.opposition < AMPLE_OPPOSITION / 2 {
            Some(Contrast::Sparse)
        } else {
            Some(Contrast::Clear)
        }
    }
}
