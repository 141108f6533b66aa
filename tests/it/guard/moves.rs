//! `guard` after variables and procedures were renamed or moved, and after a layout changed across calls.

use serde_json::{Value, json};

use crate::common::Folder;
use crate::common::guarded::{compiled_output, guard, program_versions};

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

#[test]
fn a_dummy_array_must_follow_and_is_repaired() {
    for (bounds, dummy, statement) in [
        ("-1:nx+2,-1:ny+2", "a(-1:nx+2,-1:ny+2)", "a(i,j) = a(i-1,j)"),
        ("0:ny+1,0:nx+1", "a(0:ny+1,0:nx+1)", "a(j,i) = a(j,i-1)"),
    ] {
        let folder = program_versions(PLATE, &PLATE.replace("t(0:nx+1,0:ny+1)", &format!("t({bounds})")));
        let stale = guard(&folder, &[]);
        assert!(stale.status == 1 && stale.output.contains("error[G006]"), "{}", stale.output);
        assert!(stale.output.contains("9 |     real :: a(0:nx+1,0:ny+1)"), "{}", stale.output);
        assert_eq!(guard(&folder, &["--fix", "--fix-code"]).status, 0);
        let repaired = folder.text("new/f0.f90");
        assert!(repaired.contains(dummy) && repaired.contains(statement), "{repaired}");
        let gate = guard(&folder, &["--same-results"]);
        assert_eq!(gate.status, 0, "{}{}", gate.output, gate.notes);
        assert_eq!(compiled_output(&folder, "new"), compiled_output(&folder, "old"));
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
    let half_done = guard(&program_versions(&old, &program(module, common)), &[]);
    assert!(half_done.status == 1 && half_done.output.contains("error[G002]"), "{}", half_done.output);
    assert!(half_done.output.contains("f2.f90"), "{}", half_done.output);
    let finished = guard(&program_versions(&old, &program(module, module)), &["--same-results"]);
    assert_eq!(finished.status, 0, "{}{}", finished.output, finished.notes);
}

#[test]
fn the_assumed_pairs_are_listed() {
    let new = PLATE.replace("warm", "heat").replace(" t(", " temp(").replace("(t(", "(temp(");
    let folder = program_versions(PLATE, &new.replace(" t =", " temp =").replace(" t)", " temp)"));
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
