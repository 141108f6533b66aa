//! `guard` after variables and procedures were renamed or moved, and after a layout changed across calls.

use std::process::Command;

use rayon::prelude::*;
use serde_json::{Value, json};

use crate::common::{Folder, Ran, root};

const PLATE: &str = "\
module plate
  real, allocatable :: t(:,:)
contains
  subroutine setup(nx, ny)
    allocate(t(0:nx+1,0:ny+1))
    t = 0
  end subroutine
  subroutine warm(nx, ny, a)
    real :: a(0:nx+1,0:ny+1)
    do j = 1, ny
      do i = 1, nx
        a(i,j) = a(i-1,j) + i + 10*j
      end do
    end do
  end subroutine
end module
! next file
program main
  use plate
  call setup(3, 4)
  call warm(3, 4, t)
  print *, t(2,3)
end program
";

/// Writes the two versions of a program. The comment `! next file` separates their files.
fn versions(old: &str, new: &str) -> Folder {
    let files = [("old", old), ("new", new)].into_iter().flat_map(|(side, text)| {
        text.split("! next file\n").enumerate().map(move |(number, file)| (format!("{side}/f{number}.f90"), file))
    });
    let files = Vec::from_iter(files.chain([("new/camfort.toml".to_owned(), "")]));
    Folder::with(&Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), *text))))
}

fn guard(folder: &Folder, options: &[&str]) -> Ran {
    folder.run_in("new", &[&["guard", "--base", "../old"], options].concat())
}

/// Compiles and runs one version, and returns what it prints. Undefined reals are NaN.
fn output(folder: &Folder, side: &str) -> String {
    let script = "gfortran -w -std=legacy -finit-real=nan f*.f90 -o program && ./program";
    let run = Command::new("sh").args(["-c", script]).current_dir(folder.path(side)).output().unwrap();
    assert!(run.status.success(), "{}", String::from_utf8_lossy(&run.stderr));
    String::from_utf8(run.stdout).unwrap()
}

/// The compiler decides each case of `moves.txt`. The gate must pass exactly if both versions print the same, and
/// `--fix-code` must restore the old output if it leaves no error.
#[test]
fn the_gate_and_the_repairs_agree_with_the_compiled_programs() {
    let table = std::fs::read_to_string(root().join("tests/fixtures/changes/moves.txt")).unwrap();
    let judge = |case: &&str| {
        let [old, new] = ['-', '+'].map(|sign| {
            String::from_iter(
                case.lines().skip(1).filter_map(|line| line.strip_prefix([' ', sign])).flat_map(|own| [own, "\n"]),
            )
        });
        let folder = versions(&old, &new);
        let expected = output(&folder, "old");
        let (is_same, gate) = (output(&folder, "new") == expected, guard(&folder, &["--same-results"]));
        assert_eq!(gate.status, i32::from(!is_same), "{case}\n{}{}", gate.output, gate.notes);
        let is_repaired = guard(&folder, &[]).status == 1 && guard(&folder, &["--fix", "--fix-code"]).status == 0;
        assert!(!is_repaired || output(&folder, "new") == expected, "{case}");
        (is_same, is_repaired)
    };
    let outcomes: Vec<(bool, bool)> = Vec::from_iter(table.split("\n# ")).par_iter().map(judge).collect();
    for outcome in [(true, false), (false, false), (false, true)] {
        assert!(outcomes.contains(&outcome), "{outcome:?}");
    }
}

#[test]
fn a_dummy_array_must_follow_and_is_repaired() {
    for (bounds, dummy, statement) in [
        ("-1:nx+2,-1:ny+2", "a(-1:nx+2,-1:ny+2)", "a(i,j) = a(i-1,j)"),
        ("0:ny+1,0:nx+1", "a(0:ny+1,0:nx+1)", "a(j,i) = a(j,i-1)"),
    ] {
        let folder = versions(PLATE, &PLATE.replace("t(0:nx+1,0:ny+1)", &format!("t({bounds})")));
        let stale = guard(&folder, &[]);
        assert!(stale.status == 1 && stale.output.contains("error[G006]"), "{}", stale.output);
        assert!(stale.output.contains("9 |     real :: a(0:nx+1,0:ny+1)"), "{}", stale.output);
        assert_eq!(guard(&folder, &["--fix", "--fix-code"]).status, 0);
        let repaired = folder.text("new/f0.f90");
        assert!(repaired.contains(dummy) && repaired.contains(statement), "{repaired}");
        let gate = guard(&folder, &["--same-results"]);
        assert_eq!(gate.status, 0, "{}{}", gate.output, gate.notes);
        assert_eq!(output(&folder, "new"), output(&folder, "old"));
    }
}

#[test]
fn a_copy_of_a_module_does_not_disturb_a_finished_change() {
    let store = |array: &str, element: &str| {
        format!(
            "module store\ninteger, parameter :: n = 3, m = 5\nreal :: {array}\ncontains\nsubroutine fill(x)\n\
             real :: x(n)\ndo k = 1, m\ndo i = 1, n\n{element} = k*x(i)\nend do\nend do\nend subroutine\nend module\n"
        )
    };
    let old = store("w(n,m)", "w(i,k)");
    for (element, status) in [("w(k,i)", 0), ("w(k,1)", 1)] {
        let folder = Folder::with(&[
            ("old/src/store.f90", &old),
            ("old/docs/store.f90", &old),
            ("new/src/store.f90", &store("w(m,n)", element)),
            ("new/docs/store.f90", &old),
            ("new/camfort.toml", ""),
        ]);
        let gate = guard(&folder, &["--same-results", "--error-on-warning"]);
        assert_eq!(gate.status, status, "{}{}", gate.output, gate.notes);
    }
}

#[test]
fn a_move_out_of_common_fails_until_every_unit_follows() {
    let program = |writer: &str, reader: &str| {
        format!(
            "module grid\nreal :: dx\nend module\n! next file\n\
             subroutine set(n)\n{writer}\ndx = 1.0/n\nend subroutine\n! next file\n\
             subroutine scale(x)\n{reader}\nx = x*dx\nend subroutine\n"
        )
    };
    let (common, module) = ("common /steps/ dx", "use grid");
    let old = program(common, common).replace("real :: dx\n", "");
    let half_done = guard(&versions(&old, &program(module, common)), &[]);
    assert!(half_done.status == 1 && half_done.output.contains("error[G002]"), "{}", half_done.output);
    assert!(half_done.output.contains("f2.f90"), "{}", half_done.output);
    let finished = guard(&versions(&old, &program(module, module)), &["--same-results"]);
    assert_eq!(finished.status, 0, "{}{}", finished.output, finished.notes);
}

#[test]
fn the_assumed_pairs_are_listed() {
    let new = PLATE.replace("warm", "heat").replace(" t(", " temp(").replace("(t(", "(temp(");
    let folder = versions(PLATE, &new.replace(" t =", " temp =").replace(" t)", " temp)"));
    let notes = guard(&folder, &[]).notes;
    assert!(notes.contains("assumed: 'warm' is now 'heat'"), "{notes}");
    assert!(notes.contains("assumed in 'plate': 't' is now 'temp'"), "{notes}");
    let gate = guard(&folder, &["--same-results", "--format", "json"]);
    let document: Value = serde_json::from_str(&gate.output).unwrap();
    let pairs = json!([
        {"kind": "procedure", "old": "plate::warm", "new": "plate::heat"},
        {"kind": "variable", "old": "plate::t", "new": "plate::temp"},
    ]);
    assert_eq!((gate.status, &document["pairs"]), (0, &pairs), "{document}");
}
