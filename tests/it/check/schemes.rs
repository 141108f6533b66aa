//! Tests operators that are written before the code, the gallery, and the operators of `infer`.

use std::fs;

use crate::common::{Folder, Ran, fortran_files, root};

fn run(text: &str, arguments: &[&str]) -> Ran {
    Folder::with(&[("a.f90", text)]).run(arguments)
}

fn texts_in(folder: &str) -> Vec<String> {
    fortran_files(&root().join(folder)).into_iter().map(|path| fs::read_to_string(path).unwrap()).collect()
}

fn procedure(declarations: &str, body: &str) -> String {
    format!(
        "subroutine s(q, k, d, n, dx, c)\n{declarations}\nreal q(n), k(n), d(n)\ndo i = 3, n - 2\n{body}\nend do\nend\n"
    )
}

#[test]
fn the_gallery_shows_exactly_the_schemes_of_the_corpus_and_they_hold() {
    let checked = Folder::with(&[]).run(&["check", "--isolated", root().join("corpus/schemes").to_str().unwrap()]);
    assert!(checked.output.is_empty() && checked.notes.contains("all hold"), "{}", checked.output);
    let unindented = |text: &str| Vec::from_iter(text.lines().map(str::trim)).join("\n");
    let code = unindented(&texts_in("corpus/schemes").concat());
    let page = fs::read_to_string(root().join("docs/how-to/schemes.md")).unwrap();
    for block in page.split("```fortran\n").skip(1).filter_map(|block| block.split("```").next()) {
        block.split("…\n").for_each(|part| assert!(code.contains(&unindented(part)), "{part}"));
    }
    assert_eq!(page.matches("!= stencil").count(), code.matches("!= stencil").count());
}

#[test]
fn a_table_has_its_value_only_if_nothing_else_can_define_it() {
    let module =
        "module m\nreal :: w(2)\ncontains\nsubroutine set_up\nw(1) = 2./3\nw(2) = -1./12\nend subroutine\nend\n";
    let user = procedure(
        "use m",
        "!= stencil diff(dim=1, order=4) :: q\nd(i) = w(1)*(q(i+1) - q(i-1)) + w(2)*(q(i+2) - q(i-2))",
    );
    for (module, other_code, verdict) in [
        (module, "print *, w", "all hold"),
        (&module.replace("-1.", "1."), "print *, w", "S030"),
        (module, "w(2) = 0", "S018"),
        (module, "read *, w", "S018"),
        (module, "call tune(w)", "S018"),
        (module, "status = load(w)", "S018"),
        (&module.replace("w(2) = ", "w(2) = 0\nif (w(1) > 0) return\nw(2) = "), "", "S018"),
        (&module.replace(":: w(2)", ":: w(2) = 7"), "", "S018"),
        (&module.replace("w(1) = 2./3\nw(2) = -1./12", ""), "w = [8, -1]/12.", "all hold"),
        (&module.replace("contains", "namelist /tuning/ w\ncontains"), "", "S018"),
        (&module.replace("w(2) = ", "if (w(1) > 0) w(2) = 0\nw(2) = "), "", "S018"),
    ] {
        let main = format!("use m\ncall set_up\n{other_code}\nend\n");
        let ran = Folder::with(&[("m.f90", module), ("s.f90", &user), ("main.f90", &main)]).run(&["check"]);
        assert!((ran.output.clone() + &ran.notes).contains(verdict), "{module}{other_code}\n{}", ran.output);
    }
}

#[test]
fn a_lost_definition_is_explained_and_only_files_that_mention_it_are_searched() {
    let module = "module m\nreal :: h, over_h\nend\n";
    let user = procedure("use m", "!= stencil diff(dim=1, at=1/2)/h :: q\nd(i) = (q(i+1) - q(i))*over_h");
    let set_up = "subroutine set_up\nuse m\nread *, h\nover_h = 1/h\nend\n";
    let idle = "subroutine refine\nuse m\nend\n";
    let folder = Folder::with(&[("m.f90", module), ("s.f90", &user), ("set_up.f90", set_up), ("refine.f90", idle)]);
    let first = folder.command(&["check"]).env("CAMFORT_LOG", "debug").output().unwrap();
    let log = String::from_utf8_lossy(&first.stderr);
    let is_searched = |name: &str| log.lines().any(|line| line.contains("for definitions in") && line.contains(name));
    assert!(first.status.success() && is_searched("set_up.f90") && !is_searched("refine.f90"), "{log}");
    // The cache has the first result, and must notice each edit.
    for (name, text, expected) in [
        (
            "refine.f90",
            idle.replace("end", "h = h/2\nend"),
            "'h' may change after 'over_h' is computed from it (refine.f90:3)",
        ),
        ("refine.f90", idle.replace("end", "h = h/2\nover_h = 1.0/h\nend"), "all hold"),
        ("set_up.f90", set_up.replace("1/h", "2/h"), "'over_h' may also get another value"),
    ] {
        fs::write(folder.path(name), text).unwrap();
        let ran = folder.run(&["check"]);
        assert!((ran.output.clone() + &ran.notes).contains(expected), "{}", ran.output);
    }
}

#[test]
fn unknown_weights_are_not_checked_unless_no_value_would_do() {
    for (operator, value, code) in [
        ("diff(dim=1, order=4)", "c(1)*(q(i+1) - q(i-1)) + c(2)*(q(i+2) - q(i-2))", "S018"),
        ("diff(dim=1, order=4)", "c(1)*(q(i+1) - q(i-1)) + c(2)*(q(i+2) + q(i-2))", "S030"),
        ("diff(dim=1, at=1/2)*dx", "k(i)*(q(i+1) - q(i))", "S018"),
        ("diff(dim=1, order=4)", "dot_product(c, q(i-2:i+2))", "S018"),
        ("interp(dim=1, at=1/2)", "dx*(q(i) + q(i+1))", "S018"),
        ("interp(dim=1, at=1/2)", "dx*(q(i) - q(i+1))", "S030"),
        ("2*diff(dim=1, at=1/2)", "(q(i+1) - q(i))**2", "S018"),
    ] {
        let output =
            run(&procedure("real c(5)", &format!("!= stencil {operator} :: q\nd(i) = {value}")), &["check"]).output;
        assert!(output.contains(code), "{value}: {output}");
    }
}

#[test]
fn a_verdict_follows_every_statement_that_changes_the_weights() {
    const TABLE: &str = "real, parameter :: w(-1:1) = [-0.5, 0., 0.5]";
    const CENTRED: &str = "!= stencil diff(dim=1)/dx :: q\n";
    const OPTIMISED: &str = "!= stencil diff(dim=1, order=2, points=-2..2) :: q\n";
    let pair = format!("{CENTRED}d(i) = (w(2)*q(i+1) - w(1)*q(i-1))/(2*dx)");
    let total = |before, after| {
        format!("d(i) = 0\ndo m = -1, 1\n{before}\n{CENTRED}d(i) = d(i) + w(m)*q(i+m)/dx\n{after}\nend do")
    };
    let tuned = |far| format!("{OPTIMISED}d(i) = 9.80665*(41.2345*(q(i+1) - q(i-1)) - {far}*(q(i+2) - q(i-2)))/60");
    for (declarations, body, verdict) in [
        ("", format!("r = 1/dx\n{CENTRED}d(i) = r*(q(i+1) - q(i-1))/(2*dx)"), "S030"),
        ("", format!("dt = 0.4*dx\n{CENTRED}d(i) = dt*(q(i+1) - q(i-1))/(2*dx)"), "all hold"),
        ("", format!("{CENTRED}d(i) = c*(q(i+1) - q(i-1))/2"), "S018"),
        (
            "",
            format!("associate (h => dx)\n{}d(i) = (q(i+1) - q(i-1))/(2*h)\nend associate", CENTRED.replace("dx", "h")),
            "all hold",
        ),
        ("data two /2./", format!("{CENTRED}d(i) = (q(i+1) - q(i-1))/(two*dx)"), "all hold"),
        ("real, parameter :: w(2) = [(1./m, m = 1, 2)]", pair.clone(), "S018"),
        ("real :: w(2) = 1", pair.clone(), "all hold"),
        ("real :: w(2) = 1\nx = f(w)", pair.clone(), "S018"),
        ("real :: w(2)\nw = 7\nwhere (w > 9)\nw = 1\nend where", pair.clone(), "S018"),
        ("real :: w(2) = 7\nw = 1\nentry other(q, d)", pair, "S018"),
        (TABLE, total("", ""), "all hold"),
        (TABLE, total("d(i) = 0", ""), "S030"),
        (TABLE, total("", "d(i) = 2*d(i)"), "S030"),
        (TABLE, total("d = 0", ""), "not checked"),
        (
            "real, parameter :: w(-2:2) = [0, -1, 0, 1, 0]",
            format!("{CENTRED}d(i) = sum(w*q(i-2:i+2))/(2*dx)"),
            "all hold",
        ),
        ("", tuned("5.61725"), "all hold"),
        ("", tuned("5.61825"), "S030"),
    ] {
        let text = format!(
            "subroutine s(q, d, n, dx, c)\nreal q(n), d(n)\n{declarations}\ndo i = 3, n - 2\n{body}\nend do\nend\n"
        );
        let ran = run(&text, &["check"]);
        assert!((ran.output.clone() + &ran.notes).contains(verdict), "{text}{}", ran.output);
    }
}

#[test]
fn a_wrong_factor_or_grid_is_explained() {
    let output = |(operator, value)| {
        run(&procedure("", &format!("!= stencil {operator} :: q\nd(i) = {value}")), &["check"]).output
    };
    let faults = [
        ("diff(dim=1)/c", "(q(i+1) - q(i-1))/(2*dx)"),
        ("diff2(dim=1)/dx**2", "(q(i+1) - 2*q(i) + q(i-1))/dx"),
        ("interp(dim=1, at=1/2, widths=k)", "(k(i)*q(i) + k(i+1)*q(i+1))/(k(i) + k(i+1))"),
    ];
    insta::assert_snapshot!(faults.map(output).concat());
}

#[test]
fn infer_names_the_scheme_of_a_statement() {
    for (body, expected) in [
        ("d(i) = k(i)*(q(i+1) - q(i))/dx", "diff(dim=1, at=1/2)/dx :: q"),
        ("r = 1/dx\nd(i) = r*r*(q(i+1) - 2*q(i) + q(i-1))", "diff2(dim=1)/dx**2 :: q"),
        ("d(i) = (q(i+1) - q(i))/(c*dx)", "diff(dim=1, at=1/2) :: q"),
        ("d(i) = c*(q(i+1) + q(i))", "2*c*interp(dim=1, at=1/2) :: q"),
        ("d(i) = max(q(i-1), q(i), q(i+1))", "centered(depth=1, dim=1) :: q"),
        ("d(i) = q(i)*(q(i+1) - q(i-1))", "linearised, 2*diff(dim=1) :: q"),
        ("d(i) = k(i)*(q(i+1) - q(i)) - k(i-1)*(q(i) - q(i-1))", "diff2(dim=1) :: q"),
        (
            "e = (k(i+1) + k(i))/2\nw = (k(i) + k(i-1))/2\nd(i) = e*(q(i+1) - q(i)) - w*(q(i) - q(i-1))",
            "diff2(dim=1) :: q",
        ),
        ("d(i) = (q(i+1) - q(i))**2", "forward(depth=1, dim=1) :: q"),
        ("d(i) = d(i) + d(i-1)", "value + value(dim=1, at=-1) :: d"),
        ("d(i) = (q(i+1) + q(i))/(k(i) + c)", "2*interp(dim=1, at=1/2) :: q"),
        ("d(i) = q(i+1) + q(i)", "2*interp(dim=1, at=1/2) :: q"),
    ] {
        let folder = Folder::with(&[("a.f90", &procedure("", body))]);
        assert_eq!(folder.run(&["check", "--require"]).status, 1, "{body}");
        folder.run(&["infer"]);
        let text = folder.text("a.f90");
        assert!(["!= stencil ", "; "].iter().any(|start| text.contains(&format!("{start}{expected}"))), "{text}");
        assert_eq!(folder.run(&["check", "--require"]).status, 0, "{text}");
    }
}

#[test]
fn infer_omits_a_divisor_on_which_the_configurations_disagree() {
    let body = "#ifdef A\nr = 1/dx\n#else\nr = 1/c\n#endif\nd(i) = r*(q(i+1) - q(i))";
    let folder = Folder::with(&[("a.F90", &procedure("", body))]);
    folder.run(&["infer"]);
    assert!(folder.text("a.F90").contains("!= stencil diff(dim=1, at=1/2) :: q\n"));
    assert_eq!(folder.run(&["check"]).status, 0);
}

#[cfg(feature = "long-tests")]
mod long {
    use std::collections::BTreeMap;

    use super::*;
    use crate::common::fixtures::edits;
    use crate::common::random::Random;
    use crate::common::setting;

    /// Splits a text into its words and the other characters.
    fn tokens(text: &str) -> impl Iterator<Item = &str> {
        let is_word = |byte: &u8| byte.is_ascii_alphanumeric() || *byte == b'_' || !byte.is_ascii();
        text.as_bytes()
            .chunk_by(move |left, right| is_word(left) && is_word(right))
            .map(|token| str::from_utf8(token).unwrap())
    }

    /// Returns a new name for each variable that a text declares with `::`. Many look like spacings or numbers.
    fn random_names(text: &str, random: &mut Random) -> BTreeMap<String, String> {
        const KEYWORDS: [&str; 12] =
            ["value", "at", "dim", "depth", "order", "grid", "cells", "diff", "in", "out", "kind", "shape"];
        let is_declaration =
            |head: &str| ["real", "integer", "double"].iter().any(|word| head.trim().starts_with(word));
        let declarations = text.lines().filter_map(|line| line.split('!').next()?.split_once("::"));
        let mut names: Vec<&str> = Vec::new();
        for (_, entities) in declarations.filter(|(head, _)| is_declaration(head)) {
            let mut depth = 0;
            for entity in entities.split(|character| {
                depth += i32::from("([".contains(character)) - i32::from(")]".contains(character));
                character == ',' && depth == 0
            }) {
                names.extend(tokens(entity.trim()).next().filter(|name| !KEYWORDS.contains(name) && *name != "&"));
            }
        }
        let stems = ["dx", "dt", "h", "half", "one", "w", "delta", "r", "zz", "a"];
        let mut new_names: Vec<String> =
            (0..names.len()).flat_map(|number| stems.map(|stem| format!("{stem}{}", "_".repeat(number)))).collect();
        new_names.retain(|new| !tokens(text).any(|token| token.eq_ignore_ascii_case(new)));
        new_names.truncate(names.len() + stems.len());
        random.shuffle(&mut new_names);
        names.into_iter().map(str::to_owned).zip(new_names).collect()
    }

    #[test]
    fn no_verdict_and_no_comment_depends_on_the_names_of_variables() {
        let mut random = Random(setting("CAMFORT_SEED").unwrap_or(1));
        let folders = ["tests/fixtures/check/schemes", "tests/fixtures/infer/slips/weights", "corpus/schemes"];
        for text in folders.into_iter().flat_map(texts_in).filter(|text| text.contains("implicit none")) {
            let names = random_names(&text, &mut random);
            let renamed = |text: &str| {
                String::from_iter(tokens(text).map(|token| names.get(token).map_or(token, String::as_str)))
            };
            let (original, changed) = (Folder::with(&[]), Folder::with(&[]));
            let mut versions = Vec::from_iter(edits(&text).into_iter().map(|(.., edited)| edited));
            random.shuffle(&mut versions);
            for (number, version) in versions.into_iter().take(1).chain([text.clone()]).enumerate() {
                let name = format!("{number}.f90");
                fs::write(original.path(&name), &version).unwrap();
                fs::write(changed.path(&name), renamed(&version)).unwrap();
                let verdicts = |folder: &Folder| folder.run(&["check", "--isolated", &name]).notes;
                assert_eq!(verdicts(&original), verdicts(&changed), "{}", renamed(&version));
                // Only its name tells `infer` whether a constant is a numeral such as `half`, or a setting like `dt`.
                if text.contains("parameter") {
                    continue;
                }
                // Comments list arrays and factors in alphabetical order.
                let comments = |folder: &Folder, rename: &dyn Fn(&str) -> String| {
                    folder.run(&["infer", "--remove", "--isolated", &name]);
                    let report = folder.run(&["infer", "--report", "--format", "concise", "--isolated", &name]).output;
                    let comments = report
                        .lines()
                        .filter_map(|line| line.split_once(": stencil ").or(line.split_once(": access ")));
                    let comments = rename(&Vec::from_iter(comments.map(|(_, comment)| comment)).join("\n"));
                    let mut tokens = Vec::from_iter(tokens(&comments).map(str::to_owned));
                    tokens.sort();
                    tokens
                };
                assert_eq!(comments(&original, &renamed), comments(&changed, &str::to_owned), "{}", renamed(&version));
            }
        }
    }
}
