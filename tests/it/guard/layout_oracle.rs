//! `guard --fix-code` against random programs that run. Each gets a new layout, to which a random part of its
//! statements is already adapted.
//!
//! - After the fix, the results are those of the old program, or a finding remains.
//! - If the results were right before the fix, they still are.
//!
//! `CAMFORT_SEED=N` tries other programs.

use std::process::Command;

use serde_json::Value;

use crate::common::random::Random;
use crate::common::{Folder, sample_size, setting};

/// A new layout of `t(4,3)`: its bounds, whether it is transposed, and the shift of each old dimension.
const LAYOUTS: [(&str, bool, [i64; 2]); 7] = [
    ("3,4", true, [0, 0]),
    ("0:3,3", false, [-1, 0]),
    ("4,3:5", false, [0, 2]),
    ("0:2,2:5", true, [1, -1]),
    ("0:5,0:4", false, [0, 0]),
    ("5,3", false, [0, 0]),
    ("zero:zero+3,3", false, [-1, 0]),
];

/// Statements with two indices of `t`, which appear as `$1` and `$2`. `$D` is the number of the old first dimension.
const STATEMENTS: [(&str, [&str; 2]); 36] = [
    ("print *, t($1,$2)", ["2", "3"]),
    ("t($1,$2) = 7", ["3", "1"]),
    ("k = $1; l = $2; print *, t(k,l)", ["3", "2"]),
    ("do m = 1, 2; k = $1; l = $2; print *, t(k,l); end do", ["m+1", "m"]),
    ("k = 1; l = 1; if (t(2,2) > -9) then; k = $1; l = $2; end if; print *, t(k,l)", ["3", "2"]),
    ("print *, sum([((t(i,j), i = $1, $1+1), j = $2, $2+1)])", ["2", "1"]),
    ("m = 0; do i = $1, $1+1; do j = $2, $2+1; m = m + t(i,j); end do; end do; print *, m", ["3", "1"]),
    ("spot = [$1, $2]; print *, t(spot(1),spot(2))", ["2", "3"]),
    ("spot = [2, 3]; print *, t($1,$2)", ["spot(2)", "spot(1)"]),
    ("call show($1, $2)", ["3", "2"]),
    ("call pick(k, l, $1, $2); print *, t(k,l)", ["1", "2"]),
    ("block; integer, parameter :: a = $1, b = $2; print *, t(a,b); end block", ["3", "1"]),
    ("print *, t($1,$2)", [":", "2"]),
    ("print *, sum(t($1,$2), dim=1)", ["3", ":"]),
    ("print *, t", ["", ""]),
    ("print *, 2*t(:,:)", ["", ""]),
    ("print *, sum(t), maxval(t)", ["", ""]),
    ("print *, maxloc(t)", ["", ""]),
    ("print *, count(t > 25, dim=$D)", ["", ""]),
    ("print *, size(t, $D)", ["", ""]),
    ("print *, lbound(t)", ["", ""]),
    ("print *, sum(cshift(t, 1, $D), dim=$D)", ["", ""]),
    ("print *, [t]", ["", ""]),
    ("t = reshape([(i, i = 1, 30)], shape(t))", ["", ""]),
    ("t = t + 1", ["", ""]),
    ("copy = t; print *, copy(2,2); deallocate (copy)", ["", ""]),
    ("allocate (copy, source=t); print *, copy(3,2); deallocate (copy)", ["", ""]),
    ("view => t; print *, view(3,2)", ["", ""]),
    ("associate (q => t); print *, q($1,$2); end associate", ["1", "3"]),
    ("associate (q => t(:,:)); print *, q(1,3); end associate", ["", ""]),
    ("call assumed(t)", ["", ""]),
    ("call assumed(t + 1)", ["", ""]),
    ("call flat(t)", ["", ""]),
    ("call flat(t($1,$2))", ["3", "1"]),
    ("!$ t($1,$2) = 9", ["2", "1"]),
    ("print *, &\n#ifdef WIDE\nt($1,$2)\n#else\n0\n#endif", ["2", "3"]),
];

const INITIALISATION: (&str, [&str; 2]) =
    ("t = -1; do jj = 1, 3; do ii = 1, 4; t($1,$2) = 10*ii + jj; end do; end do", ["ii", "jj"]);
const RESULT: (&str, [&str; 2]) = ("print *, ((t($1,$2), iw = 1, 4), jw = 1, 3)", ["iw", "jw"]);

/// Returns the old and the new text of a module whose procedure `run` prints its results.
fn random_module(random: &mut Random, number: usize) -> [String; 2] {
    let (&(bounds, is_transposed, shifts), adapted_share) = (random.pick(&LAYOUTS), *random.pick(&[0, 50, 100]));
    let mut statements = Vec::from_iter((0..random.between(1, 3)).map(|_| *random.pick(&STATEMENTS)));
    statements.insert(0, INITIALISATION);
    statements.push(RESULT);
    let mut bodies = [String::new(), String::new()];
    for (statement, indices) in statements {
        for (body, is_adapted) in bodies.iter_mut().zip([false, random.chance(adapted_share)]) {
            let mut indices = [0, 1].map(|dimension| match shifts[dimension] {
                shift if shift != 0 && is_adapted && indices[dimension] != ":" => {
                    format!("{}{shift:+}", indices[dimension])
                }
                _ => indices[dimension].to_owned(),
            });
            let first_dimension = usize::from(is_adapted && is_transposed);
            indices.rotate_left(first_dimension);
            *body += &statement
                .replace("$1", &indices[0])
                .replace("$2", &indices[1])
                .replace("$D", &format!("{}", first_dimension + 1));
            body.push('\n');
        }
    }
    let module = |bounds: &str, body: &str| {
        let show = if body.contains("call show") { "print *, t(a,b)" } else { "" };
        format!(
            "module m{number}\ninteger, parameter :: zero = 0\ninteger, target :: t({bounds})\ncontains\n\
             subroutine run\ninteger :: spot(2)\ninteger, allocatable :: copy(:,:)\ninteger, pointer :: view(:,:)\n\
             {body}end subroutine\n\
             subroutine show(a, b)\ninteger :: a, b\n{show}\nend subroutine\n\
             subroutine pick(k, l, m, n)\nk = m; l = n\nend subroutine\n\
             subroutine assumed(x)\ninteger :: x(:,:)\nprint *, x(2,1)\nend subroutine\n\
             subroutine flat(x)\ninteger :: x(*)\nprint *, x(3)\nend subroutine\nend module\n"
        )
    };
    [module("4,3", &bodies[0]), module(bounds, &bodies[1])]
}

/// Compiles the modules in a directory, and returns the output of each, or `None` if it fails.
pub(super) fn results(folder: &Folder, directory: &str, count: usize) -> Vec<Option<Vec<u8>>> {
    let cases = (0..count).map(|number| format!("case ({number}); block; use m{number}; call run; end block\n"));
    let modules = String::from_iter((0..count).map(|number| folder.text(&format!("{directory}/m{number}.F90"))));
    let main = "character(9) :: text\ncall get_command_argument(1, text)\nread (text, *) n\nselect case (n)\n";
    std::fs::write(folder.path("all.F90"), format!("{modules}{main}{}end select\nend\n", String::from_iter(cases)))
        .unwrap();
    let options = ["-fopenmp", "-DWIDE", "-fcheck=bounds", "-fno-backtrace", "-w", "all.F90", "-o", "all"];
    let compilation = Command::new("gfortran").args(options).current_dir(folder.path(".")).output().unwrap();
    assert!(compilation.status.success(), "{}", String::from_utf8_lossy(&compilation.stderr));
    let run = |number: usize| folder.external_command(folder.path("all")).arg(number.to_string()).output().unwrap();
    (0..count).map(run).map(|outcome| outcome.status.success().then_some(outcome.stdout)).collect()
}

#[test]
fn a_new_layout_gives_the_old_results_or_a_finding() {
    let (mut random, count) = (Random(setting("CAMFORT_SEED").unwrap_or(1)), sample_size(30, 600));
    let modules = Vec::from_iter((0..count).map(|number| random_module(&mut random, number)));
    let files =
        Vec::from_iter(modules.iter().enumerate().flat_map(|(number, [old, new])| {
            [(format!("old/m{number}.F90"), old), (format!("new/m{number}.F90"), new)]
        }));
    let folder = Folder::with(&Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), text.as_str()))));
    let (expected, unfixed) = (results(&folder, "old", count), results(&folder, "new", count));
    folder.run(&["guard", "--base", "old", "new", "--fix", "--fix-code", "--quiet"]);
    let fixed = results(&folder, "new", count);
    let report: Value =
        serde_json::from_str(&folder.run(&["guard", "--base", "old", "new", "--format", "json", "--verbose"]).output)
            .unwrap();
    let (mut failures, mut repaired_count) = (String::new(), 0);
    for (number, [old, new]) in modules.iter().enumerate() {
        let path = format!("new/m{number}.F90");
        let has_finding = report["findings"]
            .as_array()
            .unwrap()
            .iter()
            .any(|finding| finding["path"] == *path && finding["severity"] != "note");
        let (was_right, is_right) = (unfixed[number] == expected[number], fixed[number] == expected[number]);
        assert!(expected[number].is_some(), "{old}");
        if !is_right && (was_right || !has_finding) {
            let fault = if was_right { "a right program was broken" } else { "a wrong program has no finding" };
            let body = |text: &str| text.split("end subroutine").next().unwrap().to_owned();
            failures += &format!(
                "{fault}:\n{}before the fix:\n{}after it:\n{}\n",
                body(old),
                body(new),
                body(&folder.text(&path))
            );
        }
        repaired_count += usize::from(!was_right && is_right && !has_finding);
    }
    assert!(failures.is_empty(), "{failures}");
    assert!(repaired_count > count / 40, "only {repaired_count} of {count} programs were repaired completely");
}
