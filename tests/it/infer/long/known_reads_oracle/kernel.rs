//! Generates kernels with explicit loops.

use std::collections::{BTreeMap, BTreeSet};

use camfort_stencil::infer::ComputationKind;

use super::functions::{Functions, Maker};
use super::idioms::Idioms;
use super::program::{Bounds, Indexed, Nest, Program};
use super::storage::{Dimension, Structures, element, plain, store};
use crate::common::random::Random;

/// One subscript: a numbered loop variable with an offset, a constant, or a section.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Index {
    Relative(usize, i64),
    Absolute(i64),
    /// A section that ends at this index.
    Range(i64),
}

pub type Read = Vec<Index>;

/// A program with its known reads.
pub struct Kernel {
    pub free: String,
    pub fixed: String,
    /// Other files of the project.
    pub others: Vec<String>,
    pub kind: ComputationKind,
    /// The reads of each array.
    pub arrays: BTreeMap<String, Vec<Read>>,
    /// The arrays that must get no specification.
    pub silent: BTreeSet<String>,
    /// Offsets of the loop variables on the left.
    pub left: BTreeMap<usize, i64>,
    /// The dimension of the left side, counted from 1, that each loop variable indexes.
    pub left_dimensions: BTreeMap<usize, usize>,
    /// The rank of the left side.
    pub left_rank: usize,
}

/// The loop variables.
pub const VARIABLES: [&str; 3] = ["i", "j", "k"];

/// Writes an index in a random form. `two` is a named constant.
fn spell(random: &mut Random, idioms: &mut Idioms, index: Index) -> String {
    let (variable, offset) = match index {
        Index::Absolute(2) if random.chance(50) => return "two".into(),
        Index::Absolute(value) => return value.to_string(),
        Index::Range(last) => return format!("1:{last}"),
        Index::Relative(variable, offset) => (variable, offset),
    };
    if let Some(text) = idioms.spell(random, variable, offset) {
        return text;
    }
    let variable = VARIABLES[variable];
    match (offset, random.below(4)) {
        (0, 0) => format!("{variable}+two-2"),
        (0, _) => variable.into(),
        (2, 0) => format!("{variable}+two"),
        (1, 1) => format!("({variable}+two)-1"),
        (_, 2) => format!("{offset}+{variable}"),
        (_, 3) => format!("{variable}-({})", -offset),
        _ => format!("{variable}{offset:+}"),
    }
}

fn reference(random: &mut Random, idioms: &mut Idioms, array: &str, read: &[Index]) -> String {
    let indices: Vec<String> = read.iter().map(|&index| spell(random, idioms, index)).collect();
    element(array, &indices)
}

/// How a kernel is written.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Style {
    /// As in the paper.
    Plain,
    /// With all extensions to the paper.
    Idioms,
}

/// Generates the kernel for a seed.
pub fn kernel(seed: u64, style: Style) -> Kernel {
    let mut random = Random(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ 0xD1B5);
    let depth = random.between(1, 3) as usize;
    let mut loops = Loops::pick(&mut random, style);
    let mut idioms = Idioms { enabled: style == Style::Idioms, ..Idioms::default() };
    // The left side must not depend on scalars that the loop sets.
    idioms.has_statements = !loops.is_forall();
    let bounds: Vec<Bounds> = (0..depth).map(|_| *random.pick(&BOUNDS)).collect();
    if depth == 1 && loops == Loops::Counted {
        idioms.carried_by = Some((0, step(bounds[0])));
    }
    let LeftSide { text: left_text, rank: left_rank, offsets: left, dimensions: left_dimensions } =
        left_side(&mut random, &mut idioms, depth, loops.is_forall());
    if left.is_empty() {
        loops = Loops::Counted;
    }
    let mut program = Program::default();
    let mut structures = Structures::default();
    let mut functions = Functions::default();
    let mut arrays = BTreeMap::new();
    let mut silent = BTreeSet::new();
    let mut terms = Vec::new();
    let mut calls = Vec::new();
    let mut indices: Vec<Read> = Vec::new();
    for name in ["a", "b", "c"].iter().take(random.between(1, 3) as usize) {
        let mut reads = reads(&mut random, depth, &left);
        let array = match style {
            Style::Plain => plain(&mut program, name, reads[0].len()),
            Style::Idioms => {
                let dimensions: Vec<Dimension> = reads[0].iter().map(|_| Dimension::any(&mut random)).collect();
                store(&mut random, &mut program, &mut structures, name, &dimensions)
            }
        };
        let mut direct_reads = reads.clone();
        if style == Style::Idioms {
            let must_be_pure = loops != Loops::Counted;
            let mut generator = Maker { random: &mut random, functions: &mut functions, must_be_pure };
            if let Some(function_use) = generator.take(&mut program, &array, &mut direct_reads) {
                terms.push(function_use.text);
                calls.extend(function_use.call);
                if function_use.is_silent {
                    silent.insert(array.name.clone());
                }
            }
            terms.extend(window(&mut random, &array.name, &mut reads));
            if random.chance(5) {
                let (text, indirect) = unclear(&mut random, &array.name, &reads[0]);
                terms.push(text);
                indices.extend(indirect);
                silent.insert(array.name.clone());
            }
        }
        for read in &direct_reads {
            let shifted_reference =
                |variable: usize, offset: i64| element(&array.name, &written_plainly(read, variable, offset));
            if random.chance(10)
                && let Some(carrier) = idioms.carry(shifted_reference)
            {
                terms.push(carrier);
                continue;
            }
            let text = reference(&mut random, &mut idioms, &array.name, read);
            let by_name = style == Style::Idioms && idioms.has_statements && random.chance(8);
            terms.push(if by_name { idioms.associate(&text) } else { text });
        }
        arrays.insert(array.name, reads);
    }
    if !indices.is_empty() {
        arrays.insert("ix".to_string(), indices);
    }
    if style == Style::Idioms
        && let Some(reads) = reads_apart(&mut random, depth, &left)
    {
        let array = plain(&mut program, "d", 1);
        terms.extend(reads.iter().map(|read| reference(&mut random, &mut idioms, "d", read)));
        arrays.insert(array.name, reads);
    }
    random.shuffle(&mut terms);
    program.body = match loops.is_forall() {
        true => vec![format!("{left_text} = {}", terms.join(" + "))],
        false => statements(&mut random, &left_text, terms),
    };
    program.body.splice(0..0, idioms.prelude);
    program.body.splice(0..0, calls);
    program.body.extend(idioms.postlude);
    program.body.extend(idioms.closing);
    program.before.splice(0..0, idioms.before);
    plain(&mut program, "spare", 1);
    plain(&mut program, "mask", 3);
    program.declarations.push("integer :: ix(99)".into());
    let kind = if left.is_empty() { ComputationKind::Access } else { ComputationKind::Stencil };
    if left_rank > 0 {
        plain(&mut program, "out", left_rank);
    }
    program.nest = loops.nest(&mut random, &bounds, &left);
    let other_files = functions.place(&mut program);
    structures.declare(&mut program);
    let (free, fixed) = (program.free_form(), program.fixed_form());
    Kernel { free, fixed, others: other_files, kind, arrays, silent, left, left_dimensions, left_rank }
}

/// First and last index, and step.
const BOUNDS: [Bounds; 4] = [("10", "80", ""), ("80", "10", "-1"), ("10", "80", "2"), ("10", "80", "two")];

fn step((_, _, step): Bounds) -> i64 {
    match step {
        "" => 1,
        "two" => 2,
        literal => literal.parse().expect("a step is a number"),
    }
}

/// The kind of loops.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Loops {
    Counted,
    Concurrent,
    Forall { is_statement: bool },
}

impl Loops {
    fn pick(random: &mut Random, style: Style) -> Self {
        match random.below(10) {
            0 | 1 if style == Style::Idioms => Loops::Concurrent,
            2 | 3 if style == Style::Idioms => Loops::Forall { is_statement: random.chance(50) },
            _ => Loops::Counted,
        }
    }

    fn is_forall(self) -> bool {
        matches!(self, Loops::Forall { .. })
    }

    /// Generates loops over these bounds. A FORALL takes the variables of the left side, and a DO CONCURRENT takes the
    /// inner loops.
    fn nest(self, random: &mut Random, bounds: &[Bounds], left: &BTreeMap<usize, i64>) -> Nest {
        let loops: Vec<(usize, Bounds)> = bounds.iter().copied().enumerate().collect();
        let outer = if self == Loops::Concurrent { random.below(bounds.len() as u64) as usize } else { 0 };
        let (indices, counted_loops): (Vec<_>, Vec<_>) = loops.into_iter().partition(|(variable, _)| match self {
            Loops::Counted => false,
            Loops::Concurrent => *variable >= outer,
            Loops::Forall { .. } => left.contains_key(variable),
        });
        let (keyword, is_statement) = match self {
            Loops::Counted => return Nest { counted: counted_loops, indexed: None },
            Loops::Concurrent => ("do concurrent", false),
            Loops::Forall { is_statement } => ("forall", is_statement),
        };
        let first = VARIABLES[indices[0].0];
        let mask = random.chance(30).then(|| format!("mask({first}, 1, {first}+1) > 0.0"));
        Nest { counted: counted_loops, indexed: Some(Indexed { keyword, indices, mask, is_statement }) }
    }
}

/// Returns the plain subscripts of a read, with an offset added to one loop variable.
fn written_plainly(read: &[Index], shifted_variable: usize, shift: i64) -> Vec<String> {
    let index = |index: &Index| match *index {
        Index::Relative(variable, offset) if variable == shifted_variable => {
            format!("{}{:+}", VARIABLES[variable], offset + shift)
        }
        Index::Relative(variable, offset) => format!("{}{offset:+}", VARIABLES[variable]),
        Index::Absolute(value) => value.to_string(),
        Index::Range(last) => format!("1:{last}"),
    };
    read.iter().map(index).collect()
}

/// Generates a reduction such as SUM over a few adjacent elements, and records their reads.
fn window(random: &mut Random, array: &str, reads: &mut Vec<Read>) -> Option<String> {
    if random.chance(85) || array.starts_with("e%") || array.starts_with("w%") {
        return None;
    }
    let read = random.pick(reads).clone();
    let relative = |dimension: &usize| matches!(read[*dimension], Index::Relative(..));
    let window_dimension = (0..read.len()).find(relative)?;
    let Index::Relative(variable, first) = read[window_dimension] else { return None };
    let last = first + random.between(0, 2);
    let name = VARIABLES[variable];
    let indices: Vec<String> = (0..read.len())
        .map(|dimension| match read[dimension] {
            _ if dimension == window_dimension => format!("{name}{first:+}:{name}{last:+}"),
            Index::Relative(variable, offset) => format!("{}{offset:+}", VARIABLES[variable]),
            Index::Absolute(value) => value.to_string(),
            Index::Range(last) => format!("1:{last}"),
        })
        .collect();
    for offset in first..=last {
        let mut element_read = read.clone();
        element_read[window_dimension] = Index::Relative(variable, offset);
        reads.push(element_read);
    }
    Some(format!("{}({})", random.pick(&["sum", "maxval", "minval", "product"]), element(array, &indices)))
}

/// Generates a read that makes the array unspecifiable. Also returns the read of `ix`, if there is one.
fn unclear(random: &mut Random, array: &str, read: &[Index]) -> (String, Option<Read>) {
    let chosen_dimension = random.below(read.len() as u64) as usize;
    let (form, indirect) = *random.pick(&[
        ("2*#", None),
        ("ix(#)", Some(0)),
        ("99-#", None),
        ("#+int(flag)", None),
        ("mod(#,3)+1", None),
        ("ix(#+1)-#", Some(1)),
    ]);
    let indices: Vec<String> = (0..read.len())
        .map(|dimension| match read[dimension] {
            _ if dimension == chosen_dimension => form.replace('#', VARIABLES[0]),
            Index::Relative(variable, offset) => format!("{}{offset:+}", VARIABLES[variable]),
            Index::Absolute(value) => value.to_string(),
            Index::Range(last) => format!("1:{last}"),
        })
        .collect();
    (element(array, &indices), indirect.map(|offset| vec![Index::Relative(0, offset)]))
}

/// Generates reads over a variable that does not occur on the left side.
fn reads_apart(random: &mut Random, depth: usize, left: &BTreeMap<usize, i64>) -> Option<Vec<Read>> {
    let free_variables: Vec<usize> = (0..depth).filter(|variable| !left.contains_key(variable)).collect();
    if left.is_empty() || free_variables.is_empty() || random.chance(50) {
        return None;
    }
    let variable = *random.pick(&free_variables);
    Some((0..random.between(1, 3)).map(|_| vec![Index::Relative(variable, random.between(-1, 1))]).collect())
}

/// The left side of a kernel.
struct LeftSide {
    text: String,
    rank: usize,
    /// Offsets of the loop variables.
    offsets: BTreeMap<usize, i64>,
    /// The dimension, counted from 1, that each loop variable indexes.
    dimensions: BTreeMap<usize, usize>,
}

/// Generates a scalar, or an array element with distinct loop variables in any order. Some may have offsets, and some
/// subscripts may be constants.
fn left_side(random: &mut Random, idioms: &mut Idioms, depth: usize, needs_array: bool) -> LeftSide {
    if !needs_array && random.chance(15) {
        let (offsets, dimensions) = (BTreeMap::new(), BTreeMap::new());
        return LeftSide { text: "total".into(), rank: 0, offsets, dimensions };
    }
    let mut variables: Vec<usize> = (0..depth).collect();
    random.shuffle(&mut variables);
    variables.truncate(random.between(1, depth as i64) as usize);
    let mut offsets = BTreeMap::new();
    let mut dimensions = BTreeMap::new();
    let mut indices = Vec::new();
    for variable in variables {
        if random.chance(15) {
            // The row is too far from the constants of the reads to be their origin.
            indices.push(Index::Absolute(90 + random.between(1, 5)));
        }
        let offset = if random.chance(30) { random.between(-2, 2) } else { 0 };
        offsets.insert(variable, offset);
        indices.push(Index::Relative(variable, offset));
        dimensions.insert(variable, indices.len());
    }
    LeftSide { text: reference(random, idioms, "out", &indices), rank: indices.len(), offsets, dimensions }
}

/// Chooses a loop variable or a constant for each dimension of an array, consistently with the left side.
fn axes(random: &mut Random, depth: usize, left: &BTreeMap<usize, i64>) -> Vec<Option<usize>> {
    let mut axes: Vec<Option<usize>> = if left.is_empty() || random.chance(60) {
        (0..depth).map(Some).collect()
    } else {
        left.keys().copied().filter(|_| random.chance(70)).map(Some).collect()
    };
    if axes.is_empty() {
        axes.push(left.keys().next().copied().or(Some(0)));
    }
    if axes.len() < 3 && random.chance(20) {
        axes.push(None);
    }
    random.shuffle(&mut axes);
    axes
}

/// Generates the reads of one array. A single read may have a constant where the others have a variable.
fn reads(random: &mut Random, depth: usize, left: &BTreeMap<usize, i64>) -> Vec<Read> {
    let axes = axes(random, depth, left);
    let origin = |variable: usize| left.get(&variable).copied().unwrap_or(0);
    let reach = *random.pick(&[1, 1, 1, 1, 1, 1, 1, 3, 3, 9]);
    let shifts_all_dimensions = random.chance(35);
    let mut reads: Vec<Read> = Vec::new();
    for _ in 0..random.between(1, 6) {
        let shifted_dimension = random.below(axes.len() as u64) as usize;
        let mut read = Vec::new();
        for (dimension, axis) in axes.iter().enumerate() {
            read.push(match axis {
                None => Index::Absolute(random.between(1, 3)),
                Some(_) if random.chance(4) => Index::Absolute(random.between(1, 3)),
                Some(variable) => {
                    let offset = if shifts_all_dimensions || dimension == shifted_dimension {
                        random.between(-reach, reach)
                    } else {
                        0
                    };
                    Index::Relative(*variable, origin(*variable) + offset)
                }
            });
        }
        reads.push(read);
    }
    // At least one read must use each of the array's axes.
    if random.chance(50) || reads.iter().flatten().any(|index| matches!(index, Index::Absolute(_))) {
        let origin_index = |axis: &Option<usize>| match axis {
            Some(variable) => Index::Relative(*variable, origin(*variable)),
            None => Index::Absolute(1),
        };
        reads.push(axes.iter().map(origin_index).collect());
    }
    // Use two variables of the left side in both orders, so that each dimension follows both.
    let on_left: Vec<usize> = (0..axes.len())
        .filter(|&dimension| axes[dimension].is_some_and(|variable| left.contains_key(&variable)))
        .collect();
    if let [first, .., last] = on_left.as_slice()
        && random.chance(15)
    {
        let mut transposed_read = random.pick(&reads).clone();
        transposed_read.swap(*first, *last);
        reads.push(transposed_read);
    }
    reads
}

/// Generates the loop body. Terms appear in the root itself, or reach it through scalars and branches.
fn statements(random: &mut Random, left: &str, mut pending: Vec<String>) -> Vec<String> {
    let mut body: Vec<String> = Vec::new();
    let mut ready: Vec<String> = Vec::new();
    let mut scalars = 0;
    while let Some(term) = pending.pop() {
        if scalars >= 6 || random.chance(50) {
            ready.push(term);
            continue;
        }
        scalars += 1;
        let name = format!("t{scalars}");
        match random.below(3) {
            0 => body.push(format!("{name} = 2.0*{term}")),
            1 => {
                let other_term = pending.pop().unwrap_or_else(|| "1.0".into());
                body.push("if (flag > 0.0) then".into());
                body.push(format!("  {name} = {term}"));
                body.push("else".into());
                body.push(format!("  {name} = -{other_term}"));
                body.push("end if".into());
            }
            _ => {
                let from = ready.pop().unwrap_or_else(|| "1.0".into());
                body.push(format!("{name} = 0.0"));
                body.push(format!("{name} = {term} + {from}"));
            }
        }
        ready.push(name);
    }
    // Using a scalar twice still counts as one read.
    if let Some(scalar) = ready.iter().find(|term| term.starts_with('t')).cloned() {
        ready.push(scalar);
    }
    if left == "total" {
        ready.push("total".into());
    }
    random.shuffle(&mut ready);
    body.push(format!("{left} = {}", ready.join(" + ")));
    body
}
