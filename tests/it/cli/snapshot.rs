//! A run reads each file once, derives each thing once, and writes only when it has finished.

use std::fs;

use crate::common::{Folder, KERNEL};

/// A module whose set-up routine has a stencil of its own, so that `infer` moves the lines that define the weights.
const GRID: &str = "\
module grid
  real, parameter :: half = 0.5
  real :: x(0:9), hx(9), hy(9), rhx(9), rhy(9)
contains
  subroutine make_grid
    read (*,*) x, hy
    do i = 1, 9
      hx(i) = x(i) - x(i-1)
    end do
    rhx = 1./hx
    rhy = 1./hy
  end subroutine
end module
";

const SLOPE: &str = "\
subroutine slope(p, px, py)
  use grid
  real :: p(9,9), px(9,9), py(9,9)
  do j = 2, 9
    do i = 2, 9
      px(i,j) = half*(p(i,j) - p(i-1,j))*rhx(i)
      py(i,j) = (p(i,j) - p(i,j-1))*rhy(j)
    end do
  end do
end subroutine
";

/// Returns a folder with [`GRID`] and some users, half of which come before it.
fn users_of_grid(count: usize) -> Folder {
    let folder = Folder::with(&[("m_grid.f90", GRID)]);
    for number in 0..count {
        let name = format!("{}{number}", if number % 2 == 0 { 'a' } else { 'z' });
        fs::write(folder.path(&format!("{name}.f90")), SLOPE.replace("slope", &name)).unwrap();
    }
    folder
}

#[test]
fn a_module_that_fifty_files_use_is_read_and_parsed_once() {
    let folder = users_of_grid(50);
    for command in [&["infer"][..], &["check", "--require", "--no-cache"], &["lint", "--no-cache"]] {
        let outcome = folder.command(command).env("CAMFORT_LOG", "debug").output().unwrap();
        let log = String::from_utf8(outcome.stderr).unwrap();
        assert!(outcome.status.success(), "{log}");
        let count = |event: &str| log.lines().filter(|line| line.contains(event)).count();
        let reads =
            log.lines().filter(|line| line.contains(" reading path=") && line.ends_with("m_grid.f90\"")).count();
        let parses = count("parse{path=\"./m_grid.f90\" macros=\"\"}: close");
        let resolutions = count("resolve{path=\"./m_grid.f90\"}: close");
        assert_eq!((reads, parses, resolutions), (1, 1, 1), "{command:?}");
    }
}

#[test]
fn infer_writes_what_its_diff_shows_whatever_the_order_of_the_files() {
    let folder = users_of_grid(2);
    let diff = folder.run(&["infer", "--diff", "--jobs", "1"]).output;
    assert_eq!(folder.run(&["infer", "--jobs", "1"]).status, 0);
    assert_eq!(folder.text("a0.f90").replace("a0", "z1"), folder.text("z1.f90"));
    let written = ["a0.f90", "m_grid.f90", "z1.f90"].map(|name| folder.text(name)).concat();
    let shown = diff.lines().filter_map(|line| line.strip_prefix('+')).filter(|line| line.contains("!="));
    assert_eq!(Vec::from_iter(shown), Vec::from_iter(written.lines().filter(|line| line.contains("!="))));
    assert!(folder.text("z1.f90").contains("hy"), "{written}");
    assert_eq!(folder.run(&["check", "--require"]).status, 0);
}

#[test]
fn an_includer_outside_the_named_paths_must_agree_on_a_comment() {
    let includer = |step| {
        format!(
            "subroutine s{step}(u, d)\ninteger, parameter :: step = {step}\nreal :: u(12), d(12)\ninclude 'gap.inc'\nend\n"
        )
    };
    let gap = "do i = 1, 10\n  d(i) = u(i+step) - u(i)\nend do\n";
    for (other_step, is_annotated) in [(1, true), (2, false)] {
        let files = [
            ("camfort.toml", ""),
            ("src/gap.inc", gap),
            ("src/own.f90", &includer(1)),
            ("other.f90", &includer(other_step)),
        ];
        let folder = Folder::with(&files);
        assert_eq!(folder.run(&["infer", "src"]).status, 0);
        assert_eq!(folder.text("src/gap.inc") != gap, is_annotated);
        assert_eq!(folder.run(&["check"]).status, 0);
    }
}

#[test]
fn a_comment_may_move_an_option_of_an_included_file() {
    let body = format!("{KERNEL}#undef TRACE\n#ifdef TRACE\nsubroutine trace\nend\n#endif\n");
    let folder = Folder::with(&[("main.F90", "#include \"body.F90\"\n"), ("body.F90", &body)]);
    let outcome = folder.run(&["infer"]);
    assert!(outcome.status == 0 && folder.text("body.F90").contains("!= stencil"), "{}", outcome.notes);
}

#[test]
fn check_repairs_the_code_of_all_files_or_of_none() {
    let text = KERNEL.replace("    b(i)", "    != stencil diff(dim=1, at=-1/2) :: a\n    b(i)");
    let folder = Folder::with(&[("a.f90", &text), ("b.f90", &text.replace("step", "other"))]);
    assert!(folder.run(&["check", "--diff", "--fix-code"]).output.contains("+++ b/a.f90"));
    let mut permissions = fs::metadata(folder.path("b.f90")).unwrap().permissions();
    permissions.set_readonly(true);
    fs::set_permissions(folder.path("b.f90"), permissions).unwrap();
    let outcome = folder.run(&["check", "--fix", "--fix-code"]);
    assert!(outcome.status == 2 && outcome.notes.contains("no file was written"), "{}", outcome.notes);
    assert_eq!((outcome.output, folder.text("a.f90")), (folder.run(&["check"]).output, text));
    assert_eq!(fs::read_dir(folder.path("")).unwrap().count(), 2);
}

#[test]
fn a_report_does_not_replace_an_included_file() {
    let size = "      parameter (n = 3)\n";
    let folder = Folder::with(&[("a.f", "      include 'SIZE'\n      end\n"), ("SIZE", size), ("unused.inc", size)]);
    for (command, name) in [("check", "SIZE"), ("check", "SIZE"), ("survey", "SIZE"), ("lint", "unused.inc")] {
        let outcome = folder.run(&[command, ".", "-o", name]);
        assert!(outcome.status == 2 && outcome.notes.contains("it is a Fortran source"), "{}", outcome.notes);
        assert_eq!(folder.text(name), size);
    }
}

#[test]
fn a_baseline_keeps_the_comments_of_its_user() {
    let fault = |name: &str| format!("subroutine {name}\nreal :: x(3)\nx(4) = 0\nprint *, x\nend\n");
    let folder = Folder::with(&[("a.f90", &fault("a")), ("b.f90", &fault("b")), ("c.f90", &fault("c"))]);
    let write = || assert_eq!(folder.run(&["lint", "--select", "A", "--write-baseline"]).status, 0);
    write();
    let text = folder.text("camfort-baseline.txt");
    let [header, a, b, c] = Vec::from_iter(text.lines())[..] else { panic!("{text}") };
    let commented = format!("{header}\n# first\n{a}\n# second\n# third\n{b}\n{c}\n# last\n");
    fs::write(folder.path("camfort-baseline.txt"), &commented).unwrap();
    fs::write(folder.path("b.f90"), KERNEL).unwrap();
    write();
    assert_eq!(folder.text("camfort-baseline.txt"), commented.replace(&format!("{b}\n"), ""));

    fs::rename(folder.path("a.f90"), folder.path("z.f90")).unwrap();
    write();
    let moved = format!("# first\n{}\n", a.replace("a.f90", "z.f90"));
    assert!(folder.text("camfort-baseline.txt").contains(&moved));
}

#[cfg(unix)]
mod links {
    use super::*;

    fn set_link(folder: &Folder, link: &str, target: &str) {
        let _ = fs::remove_file(folder.path(link));
        std::os::unix::fs::symlink(target, folder.path(link)).unwrap();
    }

    #[test]
    fn the_cache_notices_that_a_link_leads_to_an_equal_source_beside_another_header() {
        let slope = "subroutine s(p, g)\n#include \"reach.h\"\nreal :: p(20), g(20)\ndo i = 1, 18\n\
            != stencil diff(dim=1, at=1/2) :: p\ng(i) = p(i+reach) - p(i)\nend do\nend\n";
        let folder = Folder::with(&[
            ("camfort.toml", ""),
            ("fine/s.F90", slope),
            ("fine/reach.h", "integer, parameter :: reach = 1\n"),
            ("wide/s.F90", slope),
            ("wide/reach.h", "integer, parameter :: reach = 2\n"),
            ("run/README", ""),
        ]);
        for (target, status) in [("../fine/s.F90", 0), ("../wide/s.F90", 1), ("../fine/s.F90", 0)] {
            set_link(&folder, "run/s.F90", target);
            assert_eq!(folder.run(&["check", "run"]).status, status, "{target}");
        }
    }

    #[test]
    fn the_cache_notices_that_a_link_gives_a_header_another_includer() {
        let includer = |step, name| {
            format!(
                "subroutine s{step}(u, d)\ninteger, parameter :: step = {step}\nreal :: u(12), d(12)\ninclude '{name}'\nend\n"
            )
        };
        let folder = Folder::with(&[
            ("fine.f90", &includer(1, "gap.inc")),
            ("coarse.f90", &includer(2, "choice.inc")),
            ("gap.inc", "do i = 1, 10\n  d(i) = u(i+step) - u(i)\nend do\n"),
            ("copy.inc", "d = u\n"),
        ]);
        for (target, status) in [("copy.inc", 1), ("gap.inc", 0)] {
            set_link(&folder, "choice.inc", target);
            assert_eq!(folder.run(&["check", "--require"]).status, status, "{target}");
        }
    }

    #[test]
    fn a_report_does_not_replace_a_source_through_a_link() {
        let folder = Folder::with(&[("a.f90", KERNEL), ("b.f90", KERNEL)]);
        set_link(&folder, "report.txt", "b.f90");
        assert_eq!(folder.run(&["check", "a.f90", "-o", "report.txt"]).status, 2);
        assert_eq!(folder.text("b.f90"), KERNEL);
    }
}
