//! Generates kernels in array syntax. The n-th section of a reference takes the role of the n-th loop variable.

use std::collections::{BTreeMap, BTreeSet};

use camfort_stencil::infer::ComputationKind;

use super::kernel::{Index, Kernel, Read, VARIABLES};
use super::program::{Indexed, Nest, Program};
use super::storage::{Array, Dimension, Structures, store};
use crate::common::random::Random;

/// The first index of a section with offset 0.
const FIRST: i64 = 3;
/// The number of elements that a section spans.
const LENGTH: i64 = 71;

/// The properties that all sections of a kernel share.
struct Shape {
    /// The number of axes: dimensions of the left side that are sections.
    rank: usize,
    /// Whether there is a loop over one more dimension.
    has_loop: bool,
    /// Whether sections begin at the unknown value `lo`.
    is_symbolic: bool,
    /// The stride along each axis.
    strides: Vec<i64>,
}

/// An array with the axis of each dimension.
struct Laid {
    array: Array,
    /// The axis of each dimension, or `None` if the index is constant or reduced. The loop variable has the last
    /// number.
    axes: Vec<Option<usize>>,
    /// For each dimension whether it is as long as the sections.
    exact: Vec<bool>,
    /// Whether the dimension without an axis is summed up.
    is_reduced: bool,
    /// Whether TRANSPOSE swaps its dimensions.
    is_turned: bool,
}

/// One dimension of a read: the start of its section, and the shift that a function adds.
#[derive(Clone, Copy)]
struct Part {
    start: i64,
    shift: i64,
}

/// Generates the kernel for a seed: an assignment to a section, possibly in a loop over one more dimension.
pub fn kernel(seed: u64) -> Kernel {
    let mut random = Random(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ 0x5EC7);
    let random = &mut random;
    let rank = random.between(1, 2) as usize;
    let is_symbolic = random.chance(25);
    let stride = |random: &mut Random| if !is_symbolic && random.chance(20) { 2 } else { 1 };
    let shape =
        Shape { rank, has_loop: random.chance(50), is_symbolic, strides: (0..rank).map(|_| stride(random)).collect() };
    let mut program = Program::default();
    let mut structures = Structures::default();
    if shape.is_symbolic {
        program.dummies = vec!["lo".into(), "hi".into()];
        program.declarations.push("integer, intent(in) :: lo, hi".into());
    }
    let mut axes: Vec<Option<usize>> = (0..rank).map(Some).collect();
    if shape.has_loop {
        axes.insert(random.between(0, rank as i64) as usize, Some(rank));
    }
    let target = lay(random, &mut program, &mut structures, &shape, "out", axes.clone());
    let left_parts: Vec<Part> = target
        .axes
        .iter()
        .enumerate()
        .map(|(dimension, axis)| match axis {
            Some(axis) if *axis < rank && target.exact[dimension] => exact(&target, dimension),
            _ => Part { start: if random.chance(30) { random.between(-1, 2) } else { 0 }, shift: 0 },
        })
        .collect();
    let left: BTreeMap<usize, i64> =
        target.axes.iter().zip(&left_parts).filter_map(|(axis, part)| Some(((*axis)?, part.start))).collect();
    let mut mask = lay(random, &mut program, &mut structures, &shape, "m", axes);
    mask.exact.fill(false);
    let mask = reference(random, &shape, &mask, &left_parts);
    let mut arrays = BTreeMap::new();
    let mut silent = BTreeSet::new();
    let mut terms = Vec::new();
    for name in ["a", "b"].iter().take(random.between(1, 2) as usize) {
        let axes = axes_of_read(random, &shape);
        let layout = lay(random, &mut program, &mut structures, &shape, name, axes);
        let mut reads: Vec<Read> = Vec::new();
        for _ in 0..random.between(1, 4) {
            let parts = parts(random, &shape, &layout, &left);
            reads.push(read_of(&shape, &layout, &parts));
            terms.push(term(random, &shape, &layout, &parts));
        }
        if random.chance(5) {
            let mut parts = parts(random, &shape, &layout, &left);
            parts.iter_mut().for_each(|part| part.shift = 0);
            let text = reference(random, &shape, &layout, &parts);
            let mut unclear = *random.pick(&["reshape(#, shape(#))", "cshift(#, ishift)", "eoshift(#, ishift+1)"]);
            // A sum reads the whole dimension, whatever its shift.
            if layout.is_reduced && layout.axes.first() == Some(&None) {
                unclear = "reshape(#, shape(#))";
            }
            terms.push(turned(&shape, &layout, unclear.replace('#', &text)));
            silent.insert(layout.array.name.clone());
        }
        arrays.insert(layout.array.name, reads);
    }
    program.declarations.push("integer :: ishift".into());
    program.contained =
        ["elemental function half(x)", "real, intent(in) :: x", "real :: half", "half = x/2.0", "end function half"]
            .map(String::from)
            .to_vec();
    random.shuffle(&mut terms);
    let target_text = reference(random, &shape, &target, &left_parts);
    program.body = body(random, &target_text, &mask, &terms);
    if shape.has_loop {
        // The program's only loop uses the first loop variable.
        let variable = (0, ("10", "80", ""));
        let concurrent = Indexed { keyword: "do concurrent", indices: vec![variable], mask: None, is_statement: false };
        program.nest = match random.chance(20) {
            true => Nest { counted: Vec::new(), indexed: Some(concurrent) },
            false => Nest { counted: vec![variable], indexed: None },
        };
    }
    structures.declare(&mut program);
    let (free, fixed) = (program.free_form(), program.fixed_form());
    let other_files = Vec::new();
    let left_dimensions =
        target.axes.iter().zip(1..).filter_map(|(axis, dimension)| Some(((*axis)?, dimension))).collect();
    Kernel {
        free,
        fixed,
        others: other_files,
        kind: ComputationKind::Stencil,
        arrays,
        silent,
        left,
        left_dimensions,
        left_rank: target.axes.len(),
    }
}

fn body(random: &mut Random, target: &str, mask: &str, terms: &[String]) -> Vec<String> {
    let assignment = format!("{target} = {}", terms.join(" + "));
    match random.below(5) {
        0 => vec![format!("where ({mask} > 0.0) {assignment}")],
        1 => vec![
            format!("where ({mask} > 0.0)"),
            assignment,
            "elsewhere".into(),
            format!("{target} = 0.0"),
            "end where".into(),
        ],
        2 => vec![
            format!("where ({mask} > 0.0)"),
            format!("{target} = 0.0"),
            format!("elsewhere ({mask} > -9.0)"),
            assignment,
            "end where".into(),
        ],
        _ => vec![assignment],
    }
}

/// Lays out an array with these axes.
fn lay(
    random: &mut Random,
    program: &mut Program,
    structures: &mut Structures,
    shape: &Shape,
    name: &str,
    axes: Vec<Option<usize>>,
) -> Laid {
    let is_axis = |axis: &Option<usize>| axis.is_some_and(|axis| axis < shape.rank);
    let is_whole_array = random.chance(30);
    let exact: Vec<bool> = axes.iter().map(|axis| is_axis(axis) && (is_whole_array || random.chance(25))).collect();
    let is_turned = name != "out" && name != "m" && axes.iter().filter(|axis| is_axis(axis)).count() == 2 && {
        let sections: Vec<usize> = axes.iter().flatten().copied().filter(|axis| *axis < shape.rank).collect();
        sections[0] > sections[1]
    };
    let is_reduced = axes.contains(&None) && random.chance(60);
    if shape.is_symbolic {
        let bound = |(axis, is_exact): (&Option<usize>, &bool)| match (is_axis(axis), is_exact) {
            (true, true) => {
                let offset = random.between(-1, 2);
                (Some(offset), format!("lo{offset:+}:hi{offset:+}"))
            }
            (true, false) => (None, "lo-9:hi+9".into()),
            (false, _) => (None, "99".into()),
        };
        let (lower, bounds): (Vec<Option<i64>>, Vec<String>) = axes.iter().zip(&exact).map(bound).unzip();
        program.declarations.push(format!("real :: {name}({})", bounds.join(",")));
        let lower = lower.into_iter().map(|offset| FIRST + offset.unwrap_or(0)).collect();
        let array = Array { name: name.into(), lower, is_allocatable: false, is_explicit: false, is_visible: true };
        return Laid { array, axes, exact, is_reduced, is_turned };
    }
    let dimensions: Vec<Dimension> = axes
        .iter()
        .zip(&exact)
        .map(|(axis, is_exact)| match (is_axis(axis), is_exact) {
            (true, true) => Dimension { lower: random.between(FIRST - 1, FIRST + 1), extent: LENGTH, is_index: false },
            (is_section, _) => {
                let is_index = !(is_section || is_reduced && axis.is_none());
                Dimension { lower: random.between(-4, 1), extent: 99, is_index }
            }
        })
        .collect();
    let array = store(random, program, structures, name, &dimensions);
    Laid { array, axes, exact, is_reduced, is_turned }
}

/// Chooses the axes of an array that is read. They follow the left side or are transposed. The loop variable and a
/// constant may be anywhere.
fn axes_of_read(random: &mut Random, shape: &Shape) -> Vec<Option<usize>> {
    let mut axes: Vec<Option<usize>> = (0..shape.rank).map(Some).collect();
    if random.chance(30) {
        axes.reverse();
    }
    if shape.has_loop && random.chance(60) {
        axes.insert(random.between(0, shape.rank as i64) as usize, Some(shape.rank));
    }
    if axes.len() < 3 && random.chance(35) {
        axes.insert(random.between(0, axes.len() as i64) as usize, None);
    }
    axes
}

/// Returns the section for a dimension of exactly the sections' length, which must start at its lower bound.
fn exact(layout: &Laid, dimension: usize) -> Part {
    Part { start: layout.array.lower[dimension] - FIRST, shift: 0 }
}

/// The parts of one read.
fn parts(random: &mut Random, shape: &Shape, layout: &Laid, left: &BTreeMap<usize, i64>) -> Vec<Part> {
    let mut read_parts = Vec::new();
    for (dimension, axis) in layout.axes.iter().enumerate() {
        let shift = if random.chance(20) { random.between(-1, 1) } else { 0 };
        read_parts.push(match axis {
            Some(axis) if *axis < shape.rank && layout.exact[dimension] => Part { shift, ..exact(layout, dimension) },
            Some(axis) if *axis < shape.rank => Part { start: left[axis] + random.between(-1, 1), shift },
            Some(axis) => Part { start: left.get(axis).copied().unwrap_or(0) + random.between(-1, 1), shift: 0 },
            None => Part { start: random.between(1, 3), shift: 0 },
        });
    }
    read_parts
}

/// Returns the offsets that these parts read.
fn read_of(shape: &Shape, layout: &Laid, parts: &[Part]) -> Read {
    let index = |(axis, part): (&Option<usize>, &Part)| match axis {
        Some(axis) if *axis < shape.rank => Index::Relative(*axis, part.start + part.shift * shape.strides[*axis]),
        Some(axis) => Index::Relative(*axis, part.start),
        None if layout.is_reduced => Index::Range(part.start + 3),
        None => Index::Absolute(part.start),
    };
    layout.axes.iter().zip(parts).map(index).collect()
}

/// Writes one read in a random form.
fn term(random: &mut Random, shape: &Shape, layout: &Laid, parts: &[Part]) -> String {
    let is_unmoved = parts.iter().all(|part| part.shift == 0);
    if shape.rank == 1 && is_unmoved && !layout.is_reduced && random.chance(15) {
        return constructor(random, shape, layout, parts);
    }
    let mut text = reference(random, shape, layout, parts);
    let is_section = |axis: &Option<usize>| match axis {
        Some(axis) => *axis < shape.rank,
        None => layout.is_reduced,
    };
    let sections: Vec<usize> = (0..parts.len()).filter(|&position| is_section(&layout.axes[position])).collect();
    for (dimension, &position) in (1..).zip(&sections) {
        let shift = parts[position].shift;
        if shift != 0 {
            text = match random.below(4) {
                0 => format!("cshift({text}, {shift}, {dimension})"),
                1 => format!("cshift(dim={dimension}, shift={shift}, array={text})"),
                2 => format!("eoshift({text}, {shift}, 0.0, {dimension})"),
                _ if dimension == 1 => format!("cshift({text}, {shift})"),
                _ => format!("eoshift({text}, {shift}, dim={dimension})"),
            };
        }
    }
    text = turned(shape, layout, text);
    match random.below(7) {
        0 => format!("abs({text})"),
        1 => format!("2.0*max({text}, 0.0)"),
        2 => format!("half({text})"),
        3 if shape.rank == 2 => format!("transpose(transpose({text}))"),
        4 => format!("sum(spread({text}, 2, 3), dim=2)"),
        5 => format!("merge({text}, 0.0, flag > 0.0)"),
        _ => text,
    }
}

/// Writes one read as an array constructor with an implied DO over the section. Its first element may be a separate
/// item.
fn constructor(random: &mut Random, shape: &Shape, layout: &Laid, parts: &[Part]) -> String {
    let variable = "n9";
    let stride = shape.strides[0];
    let skipped = if random.chance(40) { random.between(1, 2) } else { 0 };
    let mut bounds = (String::new(), String::new());
    let mut indices = Vec::new();
    for (axis, part) in layout.axes.iter().zip(parts) {
        indices.push(match axis {
            Some(axis) if *axis < shape.rank => {
                // Split the offset between the bounds and the subscript.
                let subscript_offset = random.between(-1, 1);
                let from = FIRST + part.start - subscript_offset + skipped * stride;
                bounds = match shape.is_symbolic {
                    true => (format!("lo{:+}", from - FIRST), format!("hi{:+}", part.start - subscript_offset)),
                    false => (from.to_string(), (FIRST + part.start - subscript_offset + LENGTH - 1).to_string()),
                };
                format!("{variable}{subscript_offset:+}")
            }
            Some(_) => format!("{}{:+}", VARIABLES[0], part.start),
            None => part.start.to_string(),
        });
    }
    let stride = if stride == 1 { String::new() } else { format!(", {stride}") };
    let before = "0.0, ".repeat(skipped as usize);
    let item = layout.array.subscripted(&indices);
    format!("[{before}({item}, {variable} = {}, {}{stride})]", bounds.0, bounds.1)
}

/// Reorders the dimensions of an expression to match the left side.
fn turned(shape: &Shape, layout: &Laid, text: String) -> String {
    let mut text = text;
    if layout.is_reduced {
        let before = layout.axes.iter().take_while(|axis| axis.is_some());
        let dimension = before.filter(|axis| axis.is_some_and(|axis| axis < shape.rank)).count() + 1;
        text = format!("sum({text}, dim={dimension})");
    }
    if layout.is_turned { format!("transpose({text})") } else { text }
}

fn reference(random: &mut Random, shape: &Shape, layout: &Laid, parts: &[Part]) -> String {
    let mut can_be_whole = true;
    let mut indices = Vec::new();
    for (dimension, (axis, part)) in layout.axes.iter().zip(parts).enumerate() {
        let from = FIRST + part.start;
        indices.push(match axis {
            Some(axis) if *axis < shape.rank => {
                can_be_whole &= layout.exact[dimension] && shape.strides[*axis] == 1;
                let (lower, upper) = match shape.is_symbolic {
                    true => (format!("lo{:+}", part.start), format!("hi{:+}", part.start)),
                    false => (from.to_string(), (from + LENGTH - 1).to_string()),
                };
                let stride = shape.strides[*axis];
                let stride = if stride == 1 { String::new() } else { format!(":{stride}") };
                match random.below(4) {
                    0 if layout.exact[dimension] => format!(":{stride}"),
                    1 if layout.exact[dimension] => format!(":{upper}{stride}"),
                    2 if layout.exact[dimension] => format!("{lower}:{stride}"),
                    _ => format!("{lower}:{upper}{stride}"),
                }
            }
            Some(_) => {
                can_be_whole = false;
                format!("{}{:+}", VARIABLES[0], part.start)
            }
            None => {
                can_be_whole = false;
                if layout.is_reduced { format!("1:{}", part.start + 3) } else { part.start.to_string() }
            }
        });
    }
    match can_be_whole && random.chance(60) {
        true => layout.array.name.clone(),
        false => layout.array.subscripted(&indices),
    }
}
