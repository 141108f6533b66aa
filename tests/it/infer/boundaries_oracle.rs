//! `infer` against `check` on random kernels with edges, corners, constant subscripts, clamped indices and running
//! sums. Such subscripts have several true descriptions, and both commands must choose the same one.
//!
//! `check --require` must accept the comments of `infer`, and `infer --update` must not change them.
//!
//! `CAMFORT_STENCILS=N` tries N kernels, and `CAMFORT_SEED=N` begins with another one.

use crate::common::random::Random;
use crate::common::{Folder, sample_size, setting};

/// The number of kernels that are analysed together.
const BATCH: usize = 100;

/// The loop variable and the extent of each dimension.
const AXES: [(&str, &str); 3] = [("i", "n"), ("j", "m"), ("k", "l")];

/// The right sides. Each `@` stands for an array element.
const FORMULAS: &[&str] = &[
    "@",
    "@ + @",
    "@ - @",
    "2*@ - @",
    "@ + @ - @",
    "@ - 2*@ + @",
    "(@ + @)/2",
    "(@ + @ + @)/3",
    "(@ + @ + @ + @)/4",
    "@ + x*(@ - @)",
    "x*(@ + @) + y*(@ + @)",
    "(@ - @)/x + (@ - @)/y",
    "(x - @)/(@ - @)",
];

/// The statements that store a formula or add it to a running sum.
const ASSIGNMENTS: &[&str] =
    &["TARGET = FORMULA", "TARGET = TARGET + FORMULA", "s = FORMULA", "s = s + FORMULA\nTARGET = s"];

/// The definitions of the indices `lo` and `hi`, in terms of a subscript of the target and the extent of its dimension.
const CLAMPS: &[&str] = &[
    "lo = max(INDEX - 1, 1)\nhi = min(INDEX + 1, EXTENT)",
    "lo = INDEX - 1\nhi = INDEX + 1\nif (lo < 1) lo = 1\nif (hi > EXTENT) hi = EXTENT",
    "lo = int(x)\nhi = min(lo + 1, EXTENT)",
    "if (x < 1) then\nlo = 1\nhi = 2\nx = @\nelse\nlo = int(x)\nhi = lo + 1\nend if",
    "if (x > EXTENT) then\nlo = EXTENT - 1\nhi = EXTENT\nx = @\nelse\nlo = 2\nhi = 3\nx = @\nend if",
];

/// Returns a subroutine that assigns the interior, an edge or a corner of `q`, or a scalar.
fn random_kernel(seed: u64) -> String {
    let random = &mut Random(seed);
    let axes = &AXES[..*random.pick(&[1, 2, 2, 3])];
    let (mut target, mut extents, mut loops) = (Vec::new(), Vec::new(), Vec::new());
    for &(variable, extent) in axes {
        extents.push(extent);
        if random.chance(50) {
            target.push(variable);
            loops.push(format!("do {variable} = 2, {extent} - 1\n"));
        } else {
            target.push(*random.pick(&["1", "2", "top", extent]));
        }
    }

    let formula = *random.pick(FORMULAS);
    let assignment = random.pick(ASSIGNMENTS).replace("FORMULA", formula);
    let mut body = assignment.replace("TARGET", &format!("q({})", target.join(",")));
    let clamped_dimension = random.chance(30).then(|| random.below(axes.len() as u64) as usize);
    if let Some(dimension) = clamped_dimension {
        let clamp = random.pick(CLAMPS).replace("INDEX", target[dimension]).replace("EXTENT", extents[dimension]);
        body = format!("{clamp}\n{body}");
    }
    let array = random.pick(&["p", "q"]);
    while body.contains('@') {
        let subscripts = random_subscripts(random, &target, clamped_dimension);
        body = body.replacen('@', &format!("{array}({subscripts})"), 1);
    }

    let shape = extents.join(",");
    format!(
        "subroutine kernel{seed}(n, m, l, p, q, x, y, s)\ninteger, parameter :: top = 3\ninteger :: lo, hi\n\
         real :: p({shape}), q({shape})\n{}{body}\n{}end\n",
        loops.concat(),
        "end do\n".repeat(loops.len()),
    )
}

/// Returns the subscripts of a read, which is usually next to the target.
fn random_subscripts(random: &mut Random, target: &[&str], clamped_dimension: Option<usize>) -> String {
    let mut subscripts = Vec::from_iter(target.iter().map(ToString::to_string));
    for _ in 0..*random.pick(&[0, 1, 1, 1, 2]) {
        let dimension = random.below(target.len() as u64) as usize;
        let offset = random.pick(&[-1, 1]);
        subscripts[dimension] = if random.chance(15) {
            random.pick(&["1", "top", AXES[dimension].1]).to_string()
        } else if let Ok(number) = target[dimension].parse::<i32>() {
            (number + offset).max(1).to_string()
        } else {
            format!("{}{offset:+}", target[dimension])
        };
    }
    if let Some(dimension) = clamped_dimension {
        subscripts[dimension] = random.pick(&["lo", "hi", target[dimension]]).to_string();
    }
    subscripts.join(",")
}

/// Annotates some kernels with the given options of `infer`, and asserts that the comments hold and are stable.
fn assert_round_trip(seeds: &[u64], options: &[&str]) {
    // Each kernel has its own file, because the offsets in a file decide whether a constant is a row or a component.
    let files = Vec::from_iter(seeds.iter().map(|&seed| (format!("kernel{seed}.f90"), random_kernel(seed))));
    let folder = Folder::with(&Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), text.as_str()))));
    let run = |arguments: &[&str]| {
        let ran = folder.run(arguments);
        assert_eq!(ran.status, 0, "{options:?}, {arguments:?}: {}{}", ran.output, ran.notes);
        ran.output
    };

    run(&[&["infer", "--yes"], options].concat());
    run(&["check", "--require"]);
    assert_eq!(run(&[&["infer", "--update", "--diff"], options].concat()), "", "{options:?}");
}

#[test]
fn inferred_comments_hold_and_need_no_update() {
    let first = setting("CAMFORT_SEED").unwrap_or(0);
    let count = setting("CAMFORT_STENCILS").unwrap_or(sample_size(20, 3000));
    for seeds in Vec::from_iter(first..first + count).chunks(BATCH) {
        for options in [&[][..], &["--all", "--regions"]] {
            assert_round_trip(seeds, options);
        }
    }
}
