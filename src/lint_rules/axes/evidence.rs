//! The evidence that one file contributes to the axes of the program.

use camfort_project::workspace::FileView;
use camfort_semantics::identity::{EntityId, Owner, UnitPath};
use camfort_syntax::{Tree, UnitId};
use rustc_hash::{FxHashMap, FxHashSet};
use serde::{Deserialize, Serialize};

use super::read::read_sites;
use super::sites::{AxisVariable, DummySite, FileSites, IndexOrigin, IndexSite, NO_VARIABLES, PassedValue, TupleRole};

/// The weight of an assignment as evidence that two variables share an axis. A range, a subscript and an argument each
/// have the weight 1.
const ASSIGNMENT_WEIGHT: u32 = 2;
/// The weight of a table lookup or a flattened index ([`TieKind::Mapped`]) as evidence for different axes.
const LOOKUP_WEIGHT: u32 = 3;
/// The largest weight that one procedure can contribute to the evidence that two variables share an axis. One mistake
/// with many consequences thus remains weak evidence.
const MAX_LINK_WEIGHT: u32 = 3;
/// The largest weight that one procedure can contribute to the evidence that two variables are on different axes.
const MAX_OPPOSITION_WEIGHT: u32 = 6;

/// The ways in which two variables are related.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) enum TieKind {
    /// Both variables are bounds of the same range, or one variable is a subscript of a dimension and the other is a
    /// bound of that dimension.
    Shared,
    /// One variable is a subscript of a dimension and the other is a bound of that dimension, in an array that several
    /// files can refer to.
    SharedArray,
    /// The left variable is assigned a value that contains the right one.
    Assigned,
    /// The left variable is a dummy argument, and the right one is passed to it.
    Passed,
    /// The variables occur in different dimensions of one array.
    Opposed,
    /// The left variable is computed from the right variable by a table lookup, as in `p = owner(t)`, or by flattening,
    /// as in `c = i + (j-1)*nx`.
    Mapped,
}

impl TieKind {
    /// Tests whether this kind of relation suggests that the two variables are on different axes.
    pub(super) fn is_opposition(self) -> bool {
        matches!(self, TieKind::Opposed | TieKind::Mapped)
    }
}

/// A relation between two variables in one procedure.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct Tie {
    pub procedure: usize,
    pub kind: TieKind,
    pub left: usize,
    pub right: usize,
}

/// The relations (ties) between variables with their weights as evidence, in the order of their first occurrence.
#[derive(Debug, Default)]
pub(super) struct TieWeights {
    pub weights: Vec<(Tie, u32)>,
    positions: FxHashMap<Tie, usize>,
}

impl TieWeights {
    /// Returns the weight of a tie for updating. A new tie has the weight 0.
    pub(super) fn weight_mut(&mut self, mut tie: Tie) -> &mut u32 {
        if matches!(tie.kind, TieKind::Shared | TieKind::SharedArray | TieKind::Opposed) && tie.left > tie.right {
            (tie.left, tie.right) = (tie.right, tie.left);
        }
        let position = *self.positions.entry(tie).or_insert_with(|| {
            self.weights.push((tie, 0));
            self.weights.len() - 1
        });
        &mut self.weights[position].1
    }

    /// Adds to the weight of a tie, up to the limit for one procedure.
    pub(super) fn add(&mut self, tie: Tie, weight: u32) {
        let limit = if tie.kind.is_opposition() { MAX_OPPOSITION_WEIGHT } else { MAX_LINK_WEIGHT };
        let total = self.weight_mut(tie);
        *total = limit.min(*total + weight);
    }

    /// Records a tie of the given kind between each variable in `left` and each variable in `right`.
    fn link(&mut self, kind: TieKind, procedure: usize, left: &[usize], right: &[usize], weight: u32) {
        for &left_variable in left {
            // Two variables that are in both sets are linked once.
            let partners = right.iter().filter(|&&right_variable| {
                right_variable >= left_variable || !left.contains(&right_variable) || !right.contains(&left_variable)
            });
            partners.for_each(|&right| self.add(Tie { procedure, kind, left: left_variable, right }, weight));
        }
    }

    /// Records ties between the subscripts in each dimension of an array and the bounds of that dimension. If the
    /// bounds have no variables, the most frequent subscript takes their place.
    pub(super) fn link_dimensions(&mut self, kind: TieKind, dimensions: &[DimensionEvidence]) {
        for dimension in dimensions {
            let declaration = dimension.bounds.iter().find(|bounds| !bounds.variables.is_empty());
            // A vector of constant or computed size is often a buffer for anything.
            let is_buffer = dimensions.len() == 1 && !dimension.bounds.is_empty();
            if is_buffer && declaration.is_none() {
                continue;
            }
            let most_used = || dimension.subscripts.iter().max_by_key(|usage| usage.count);
            let Some(anchor) = declaration.or_else(most_used) else { continue };
            for usage in dimension.bounds.iter().chain(&dimension.subscripts) {
                let count = usage.count - u32::from(std::ptr::eq(usage, anchor));
                if count > 0 {
                    self.link(kind, usage.procedure, &anchor.variables, &usage.variables, count);
                }
            }
        }
    }
}

/// The occurrences of one set of variables in one dimension of an array, in one procedure.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct DimensionUse {
    pub procedure: usize,
    pub variables: Vec<usize>,
    /// The number of loops and statements in which the set occurs in this dimension.
    pub count: u32,
}

/// The evidence about one dimension of an array.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub(super) struct DimensionEvidence {
    /// The bounds in declarations and allocations. Bounds that are literals or too complex to analyse have no
    /// variables.
    pub bounds: Vec<DimensionUse>,
    /// The subscripts and sections that have variables.
    pub subscripts: Vec<DimensionUse>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct DummyEvidence {
    pub name: String,
    pub is_array: bool,
    /// For an integer dummy argument, the variable itself. For an explicit-shape array, the variables in the bounds of
    /// each dimension.
    pub variables: Vec<Vec<usize>>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct UnitEvidence {
    pub path: UnitPath,
    pub dummies: Vec<DummyEvidence>,
}

/// The integer arguments that one unit passes to a procedure.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct CallEvidence {
    pub procedure: usize,
    pub callee: UnitPath,
    /// The position, the keyword and the variables of each argument.
    pub arguments: Vec<(usize, Option<String>, Vec<usize>)>,
}

/// The evidence about axes that one file provides. Variables and procedures are represented by indices into the file's
/// tables.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct FileAxes {
    pub(super) variables: Vec<AxisVariable>,
    pub(super) units: Vec<UnitEvidence>,
    pub(super) ties: Vec<(Tie, u32)>,
    /// The assigned variables. For an assignment `n = m + constant`, the second field is `m`.
    pub(super) definitions: Vec<(usize, Option<usize>)>,
    /// The arrays that other files can refer to, each with the evidence about its dimensions.
    pub(super) arrays: Vec<(EntityId, Vec<DimensionEvidence>)>,
    pub(super) calls: Vec<CallEvidence>,
    /// Each pair holds a procedure and a variable that the procedure uses as a bound or subscript in two dimensions of
    /// one array, as in `a(n,n)`.
    pub(super) square_uses: Vec<(usize, usize)>,
    /// See [`FileSites::resized_extents`].
    pub(super) resized_extents: Vec<(usize, Option<usize>)>,
    /// See [`FileSites::parts`].
    pub(super) parts: Vec<(usize, usize)>,
}

pub(super) fn collect(view: &FileView<'_>) -> FileAxes {
    let (tree, sites) = (view.tree(), read_sites(view));
    let dimensions = dimension_evidence(&sites);
    let mut ties = direct_ties(tree, &sites, &dimensions);
    let units = unit_evidence(tree, &sites, &dimensions);
    let mut arrays = Vec::new();
    for (array, dimensions) in sites.arrays.iter().zip(dimensions) {
        // An include file declares its arrays again in every file that can use them.
        let is_needed = |dimension: &DimensionEvidence| {
            !dimension.subscripts.is_empty() || !dimension.bounds.is_empty() && *array.id.owner() != Owner::Unknown
        };
        if !array.is_shared {
            ties.link_dimensions(TieKind::Shared, &dimensions);
        } else if dimensions.iter().any(is_needed) {
            arrays.push((array.id.clone(), dimensions));
        }
    }
    let copy_source = |value: &IndexSite| {
        if value.origin == IndexOrigin::Variable { sites.sets[value.set].first().copied() } else { None }
    };
    let mut definitions: Vec<_> =
        sites.assignments.iter().map(|assignment| (assignment.variable, copy_source(&assignment.value))).collect();
    definitions.dedup();
    let calls = call_evidence(&sites);
    let square_uses = square_uses(&sites);
    let FileSites { variables, resized_extents, parts, .. } = sites;
    FileAxes { variables, units, ties: ties.weights, definitions, arrays, calls, square_uses, resized_extents, parts }
}

fn square_uses(sites: &FileSites) -> Vec<(usize, usize)> {
    let (mut squares, mut seen) = (Vec::new(), FxHashSet::default());
    for tuple in &sites.tuples {
        for (position, index) in tuple.indices.iter().enumerate() {
            if tuple.indices[..position].iter().any(|earlier| earlier.set == index.set)
                && seen.insert((tuple.unit, index.set))
            {
                squares.extend(sites.sets[index.set].iter().map(|&variable| (tuple.unit.index(), variable)));
            }
        }
    }
    squares
}

/// Returns the evidence about the dimensions of each array of a file. Each loop is counted at most once per dimension.
pub(super) fn dimension_evidence(sites: &FileSites) -> Vec<Vec<DimensionEvidence>> {
    let mut arrays: Vec<_> = sites.arrays.iter().map(|array| vec![DimensionEvidence::default(); array.rank]).collect();
    let (mut seen, mut positions) = (FxHashSet::default(), FxHashMap::default());
    for tuple in sites.tuples.iter().filter(|tuple| !sites.arrays[tuple.array].is_storage) {
        if tuple.indices.iter().any(|index| index.origin == IndexOrigin::Reflected) {
            continue;
        }
        let is_declaration = tuple.role == TupleRole::Declaration;
        for (dimension, index) in tuple.indices.iter().enumerate() {
            let statement = match index.origin {
                IndexOrigin::Counter(range, _) => sites.ranges[range].statement,
                _ => tuple.statement,
            };
            let key = (tuple.array, dimension, tuple.unit, index.set, is_declaration);
            if (index.set == NO_VARIABLES && !is_declaration) || !seen.insert((key, statement)) {
                continue;
            }
            let evidence = &mut arrays[tuple.array][dimension];
            let uses = if is_declaration { &mut evidence.bounds } else { &mut evidence.subscripts };
            let position = *positions.entry(key).or_insert_with(|| {
                let variables = sites.sets[index.set].clone();
                uses.push(DimensionUse { procedure: tuple.unit.index(), variables, count: 0 });
                uses.len() - 1
            });
            uses[position].count += 1;
        }
    }
    arrays
}

/// Returns all relations between variables, except the relations between an array's subscripts and its bounds.
fn direct_ties(tree: &Tree, sites: &FileSites, arrays: &[Vec<DimensionEvidence>]) -> TieWeights {
    // There are far fewer pairs of sets than references, so the sets are counted first.
    let mut set_ties = TieWeights::default();
    for range in sites.ranges.iter().filter(|range| sites.sets[range.set].len() > 1) {
        let procedure = tree.unit_of[range.statement].map_or(0, |unit| unit.index());
        set_ties.add(Tie { procedure, kind: TieKind::Shared, left: range.set, right: range.set }, 1);
    }
    let mut oppose = |kind: TieKind, unit: UnitId, left: usize, right: usize, weight: u32| {
        if left != right && left != NO_VARIABLES && right != NO_VARIABLES {
            set_ties.add(Tie { procedure: unit.index(), kind, left, right }, weight);
        }
    };
    for tuple in &sites.tuples {
        let bounds = |dimension: usize| {
            let first = arrays[tuple.array][dimension].bounds.first();
            first.map(|bounds| &bounds.variables).filter(|variables| !variables.is_empty())
        };
        for (first, second) in (0..tuple.indices.len()).flat_map(|first| (0..first).map(move |second| (first, second)))
        {
            let is_square = bounds(first).is_some() && bounds(first) == bounds(second);
            if !is_square {
                oppose(TieKind::Opposed, tuple.unit, tuple.indices[first].set, tuple.indices[second].set, 1);
            }
        }
    }
    for &(unit, value, subscript) in &sites.lookups {
        oppose(TieKind::Mapped, unit, value, subscript, LOOKUP_WEIGHT);
    }

    let mut ties = TieWeights::default();
    for (tie, weight) in set_ties.weights {
        let (left_set, right_set) = (&sites.sets[tie.left], &sites.sets[tie.right]);
        for (left, right) in left_set.iter().flat_map(|&left| right_set.iter().map(move |&right| (left, right))) {
            let is_tied = if !tie.kind.is_opposition() {
                left < right
            } else if left == right {
                sites.variables[left].is_summand
            } else {
                !right_set.contains(&left) && !left_set.contains(&right)
            };
            if is_tied {
                ties.add(Tie { left, right, ..tie }, weight);
            }
        }
    }
    for assignment in &sites.assignments {
        for &right in &sites.sets[assignment.value.set] {
            let tie =
                Tie { procedure: assignment.unit.index(), kind: TieKind::Assigned, left: assignment.variable, right };
            ties.add(tie, ASSIGNMENT_WEIGHT);
        }
    }
    ties
}

fn unit_evidence(tree: &Tree, sites: &FileSites, arrays: &[Vec<DimensionEvidence>]) -> Vec<UnitEvidence> {
    let without_dummies = |unit| UnitEvidence { path: UnitPath::new(tree, unit), dummies: Vec::new() };
    let mut units: Vec<UnitEvidence> = tree.units.indices().map(without_dummies).collect();
    let bounds = |dimension: &DimensionEvidence| match &dimension.bounds[..] {
        [declaration] => declaration.variables.clone(),
        _ => Vec::new(),
    };
    for procedure in &sites.procedures {
        let dummies = procedure.dummies.iter().map(|(name, site)| {
            let variables = match *site {
                DummySite::Integer(variable) => vec![vec![variable]],
                DummySite::Array(array) => arrays[array].iter().map(bounds).collect(),
                DummySite::Other => Vec::new(),
            };
            DummyEvidence { name: name.clone(), is_array: matches!(site, DummySite::Array(_)), variables }
        });
        units[procedure.unit.index()].dummies = dummies.collect();
    }
    units
}

fn call_evidence(sites: &FileSites) -> Vec<CallEvidence> {
    let (mut calls, mut seen) = (Vec::new(), FxHashSet::default());
    for call in &sites.calls {
        let mut arguments = Vec::new();
        for argument in &call.arguments {
            if let PassedValue::Integer(index) = argument.value {
                arguments.push((argument.position, argument.keyword.clone(), sites.sets[index.set].clone()));
            }
        }
        let evidence = CallEvidence { procedure: call.unit.index(), callee: call.callee.clone(), arguments };
        if !evidence.arguments.is_empty() && seen.insert(evidence.clone()) {
            calls.push(evidence);
        }
    }
    calls
}
