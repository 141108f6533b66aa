//! Random loops with three macros, optional terms and one-line IFs. The comments of `infer` must hold in each of the
//! eight builds, and a second `infer` must add nothing.

use rayon::prelude::*;

use crate::common::random::Random;
use crate::common::{Folder, sample_size};

const MACROS: [&str; 3] = ["DRAG", "MIXING", "TIDES"];
/// The number of files in one project.
const BATCH: u64 = 20;

fn directive(random: &mut Random) -> String {
    let [first, second] = [(); 2].map(|()| *random.pick(&MACROS));
    match random.below(8) {
        0 => format!("#ifndef {first}"),
        1 => format!("#if defined({first}) && defined({second})"),
        2 => format!("#if defined({first}) || !defined({second})"),
        _ => format!("#ifdef {first}"),
    }
}

/// Puts some lines under a condition, which may have an alternative.
fn conditional(random: &mut Random, lines: fn(&mut Random) -> String) -> String {
    let (directive, first) = (directive(random), lines(random));
    let alternative = if random.chance(20) { format!("#else\n{}", lines(random)) } else { String::new() };
    format!("{directive}\n{first}{alternative}#endif\n")
}

fn element(random: &mut Random, array: &str) -> String {
    format!("{array}({})", random.pick(&["i", "i", "i+1", "i-1", "i+2"]))
}

fn term(random: &mut Random) -> String {
    let array = *random.pick(&["q", "q", "u", "wet"]);
    match random.below(6) {
        0 => "dx".to_owned(),
        1 => (*random.pick(&["s", "t"])).to_owned(),
        2 | 3 => element(random, array),
        _ => format!("0.5*({} - {})", element(random, array), element(random, array)),
    }
}

fn statement(random: &mut Random) -> String {
    let mut text = "    ".to_owned();
    if random.chance(35) {
        let mask = *random.pick(&["wet", "wet", "q", "s"]);
        let value = if mask == "s" { mask.to_owned() } else { element(random, mask) };
        text += &format!("if ({value} > 0) ");
    }
    let target = *random.pick(&["f(i)", "g(i)", "s", "t"]);
    text += &format!("{target} = {} &\n", term(random));
    for _ in 0..random.below(3) {
        text += &conditional(random, |random| format!("      + {} &\n", term(random)));
    }
    text + &format!("      + {}\n", term(random))
}

fn source(seed: u64) -> String {
    let random = &mut Random(seed);
    let mut body = String::new();
    for _ in 0..random.between(1, 4) {
        body += &if random.chance(40) { conditional(random, statement) } else { statement(random) };
    }
    format!(
        "subroutine flux{seed}(n, dx, wet, q, u, f, g)\n  integer :: n, i\n  real :: dx, s, t, wet(n), q(n), u(n), f(n), g(n)\n  \
         do i = 2, n-2\n    s = 0\n    t = 0\n{body}  end do\nend subroutine\n"
    )
}

/// Tests the files of one batch, and returns the number of their comments.
fn test_batch(batch: u64) -> usize {
    let files = Vec::from_iter((batch * BATCH..(batch + 1) * BATCH).map(|seed| (format!("f{seed}.F90"), source(seed))));
    let folder = Folder::with(&Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), text.as_str()))));
    let texts = || Vec::from_iter(files.iter().map(|(name, _)| folder.text(name)));

    let inferred = folder.run(&["infer"]);
    assert!(inferred.status == 0 && !inferred.output.contains("report"), "{}{}", inferred.output, inferred.notes);
    let annotated = texts();
    folder.run(&["infer"]);
    texts().iter().zip(&annotated).for_each(|(second, first)| assert_eq!(second, first));

    let checked = folder.run(&["check", "--require"]);
    assert_eq!(checked.status, 0, "{}", checked.output);
    for bits in 0..1 << MACROS.len() {
        let flag = |(bit, name)| format!("-{}{name}", if bits >> bit & 1 == 1 { 'D' } else { 'U' });
        let flags = Vec::from_iter(MACROS.into_iter().enumerate().map(flag));
        let checked = folder.run(&Vec::from_iter(["check"].into_iter().chain(flags.iter().map(String::as_str))));
        assert_eq!(checked.status, 0, "{flags:?}\n{}", checked.output);
    }
    annotated.iter().map(|text| text.matches("!= ").count()).sum()
}

#[test]
fn inferred_comments_hold_in_every_build() {
    let file_count = sample_size(40, 1000);
    let comment_count: usize = (0..file_count / BATCH).into_par_iter().map(test_batch).sum();
    assert!(comment_count as u64 > file_count / 2, "only {comment_count} comments");
}
