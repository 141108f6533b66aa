//! Plain `guard` against random changes of dimensions in which one edit may be forgotten. gfortran is the judge.
//!
//! - A finished change has no error, apart from uses to review (G004).
//! - A change with other results has an error. A use to review is not enough.
//! - If `--fix-code` removes the errors, the results are the old ones.
//!
//! `CAMFORT_SEED=N` tries other programs.

use serde_json::Value;

use super::layout_oracle::results;
use crate::common::random::Random;
use crate::common::{Folder, sample_size, setting};

/// The widths of a halo: a number, a constant, a module variable and an argument. All are at least 2.
const WIDTHS: [&str; 4] = ["2", "fixed", "shared", "h"];

/// Parts of a program that use the field `t`, each with the procedure that it calls. `{a|b}` is one edit, from the
/// version without a halo to the one with it. `$W` is the width.
const PARTS: [(&str, &str); 8] = [
    (
        "call named(t, n, h)",
        "subroutine named(x, k, h)\ninteger :: h\ninteger :: x({k|1-$W:k+$W},3)\nprint *, x(2,2)\nend subroutine",
    ),
    (
        "call passed(t, {1, n|1-$W, n+$W})",
        "subroutine passed(x, i1, i2)\ninteger :: x(i1:i2,*)\nprint *, x(1,3)\nend subroutine",
    ),
    (
        "call assumed(t, h)",
        "subroutine assumed(x, h)\ninteger :: h\ninteger :: x({1|1-$W}:,:)\nprint *, x(1,2)\nend subroutine",
    ),
    (
        "view => t\ncall viewed(view, n, h)",
        "subroutine viewed(x, k, h)\ninteger :: h\ninteger :: x({k|1-$W:k+$W},3)\nprint *, x(3,3)\nend subroutine",
    ),
    ("call column(t({:|1:n},2), n)", "subroutine column(x, k)\ninteger :: x(k)\nprint *, x(1)\nend subroutine"),
    ("allocate (copy({n|1-$W:n+$W},3))\ncopy(:,:) = t + 1\nprint *, copy(2,2)", ""),
    ("inner = 2*t{|(1:n,:)}\nprint *, inner(1,2)", ""),
    ("view => t\ninner = view{|(1:n,:)}\nprint *, inner(2,1)", ""),
];

/// A loop that is split, so that its scalar becomes an array. `[a|b]` is an edit that a compiler enforces.
const PROMOTION: &str = "do i = 1, n\ns[|(i)] = t(i,1)\nif (i == 3) s{|(i)} = 0\n\
                         [|end do\ndo i = 1, n\n]print *, s{|(i)}\nend do";

/// Replaces each edit between some brackets by its first or its second text, as `is_second` says for its number.
fn choose(template: &str, [open, close]: [char; 2], is_second: &dyn Fn(usize) -> bool) -> String {
    let mut pieces = template.split(open);
    let mut text = pieces.next().unwrap().to_owned();
    for (number, piece) in pieces.enumerate() {
        let (edit, rest) = piece.split_once(close).unwrap();
        let (first, second) = edit.split_once('|').unwrap();
        text += if is_second(number) { second } else { first };
        text += rest;
    }
    text
}

struct Change {
    old: String,
    new: String,
    is_finished: bool,
}

fn random_change(random: &mut Random, number: usize) -> Change {
    let mut parts = PARTS.to_vec();
    random.shuffle(&mut parts);
    parts.truncate(random.between(1, 3) as usize);
    let gains_halo = random.chance(60);
    if gains_halo && random.chance(30) {
        parts.push((PROMOTION, ""));
    }
    let (statements, procedures): (Vec<_>, Vec<_>) = parts.into_iter().unzip();
    let field = *random.pick(&["integer, target :: t(", "integer, allocatable, target :: t(:,:)\nallocate (t("]);
    let closing = if field.contains("allocate (") { "))" } else { ")" };

    let template = format!(
        "module m{number}\ninteger, parameter :: fixed = 2\ninteger :: shared = 3\ncontains\n\
         subroutine run\ncall work(4, 2)\ncall work(5, 3)\nend subroutine\n\
         subroutine work(n, h)\ninteger :: h, inner(n,3), s[|(n)]\ninteger, pointer :: view(:,:)\n\
         integer, allocatable :: copy(:,:)\n{field}{{n|1-$W:n+$W}},3{closing}\n\
         t = -1\ndo j = 1, 3\ndo i = 1, n\nt(i,j) = 10*i + j\nend do\nend do\n{}\nend subroutine\n{}\nend module\n",
        statements.join("\n"),
        procedures.join("\n")
    );
    let template = template.replace("$W", random.pick::<&str>(&WIDTHS));
    let forgotten = random.chance(70).then(|| random.below(template.matches('{').count() as u64) as usize);
    let old = choose(&template, ['{', '}'], &|_| !gains_halo);
    let new = choose(&template, ['{', '}'], &|edit| gains_halo != (Some(edit) == forgotten));
    Change {
        old: choose(&old, ['[', ']'], &|_| false),
        new: choose(&new, ['[', ']'], &|_| true),
        is_finished: forgotten.is_none(),
    }
}

/// Returns whether `guard` reports an error in each module, given further options.
fn errors(folder: &Folder, count: usize, options: &[&str]) -> Vec<bool> {
    let output =
        folder.run(&[&["guard", "--base", "old", "new", "--format", "json", "--verbose"], options].concat()).output;
    let report: Value = serde_json::from_str(&output).unwrap();
    let errors =
        Vec::from_iter(report["findings"].as_array().unwrap().iter().filter(|finding| finding["severity"] == "error"));
    (0..count).map(|number| errors.iter().any(|error| error["path"] == format!("new/m{number}.F90"))).collect()
}

#[test]
fn a_forgotten_edit_that_changes_the_results_is_an_error() {
    let count = sample_size(12, 120);
    let mut random = Random(setting("CAMFORT_SEED").unwrap_or(1));
    let changes = Vec::from_iter((0..count).map(|number| random_change(&mut random, number)));
    let mut files = Vec::new();
    for (number, Change { old, new, .. }) in changes.iter().enumerate() {
        files.extend([(format!("old/m{number}.F90"), old), (format!("new/m{number}.F90"), new)]);
    }
    let folder = Folder::with(&Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), text.as_str()))));

    let expected = results(&folder, "old", count);
    let unfixed = results(&folder, "new", count);
    let has_error = errors(&folder, count, &["--ignore", "G004"]);
    folder.run(&["guard", "--base", "old", "new", "--fix", "--fix-code", "--quiet"]);
    let fixed = results(&folder, "new", count);
    let still_has_error = errors(&folder, count, &[]);

    let mut failures = String::new();
    let mut repaired_count = 0;
    for (number, Change { old, new, is_finished }) in changes.iter().enumerate() {
        let is_right = unfixed[number] == expected[number];
        assert!(expected[number].is_some() && (is_right || !is_finished), "{old}{new}");
        repaired_count += usize::from(!is_right && fixed[number] == expected[number]);
        let fault = if *is_finished && has_error[number] {
            "a finished change has an error"
        } else if !is_right && !has_error[number] {
            "a wrong program has no error"
        } else if fixed[number] != expected[number] && !still_has_error[number] {
            "a repair is wrong"
        } else {
            continue;
        };
        failures += &format!("{fault}:\n{new}\n");
    }
    assert!(failures.is_empty(), "{failures}");
    // The default seed gives 2 repairs in the small sample, and 46 in the full one.
    assert!(repaired_count >= sample_size(2, 42), "only {repaired_count} of {count} programs were repaired");
}
