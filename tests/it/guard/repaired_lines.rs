//! A repair must suit every way in which a compiler reads its lines: through each includer, and with macros expanded.

use std::fs;

use crate::common::guarded::output_of_build;
use crate::common::{Folder, Ran, git};

/// A committed program, whose declarations are then edited.
struct Program {
    folder: Folder,
    /// The arguments for the compiler.
    build: &'static str,
    output: String,
}

impl Program {
    fn new(files: &[(&str, &str)], build: &'static str) -> Self {
        Program::in_folder(Folder::with(files), build)
    }

    fn in_folder(folder: Folder, build: &'static str) -> Self {
        for command in [&["init", "-q"][..], &["add", "-A"], &["commit", "-qm", "old"]] {
            git(&folder, ".", command, "");
        }
        Program { output: output_of_build(&folder, ".", build), folder, build }
    }

    fn edit(&self, name: &str, old: &str, new: &str) -> &Self {
        assert!(self.folder.text(name).contains(old));
        fs::write(self.folder.path(name), self.folder.text(name).replace(old, new)).unwrap();
        self
    }

    fn repair(&self) -> Ran {
        self.folder.run(&["guard", "--fix", "--fix-code"])
    }

    fn assert_is_repaired(&self) {
        let outcome = self.repair();
        assert_eq!(outcome.status, 0, "{}{}", outcome.output, outcome.notes);
        assert_eq!(output_of_build(&self.folder, ".", self.build), self.output, "{}", outcome.output);
    }

    fn assert_is_left_for_review(&self, name: &str) {
        let (before, outcome) = (self.folder.text(name), self.repair());
        assert_eq!((outcome.status, self.folder.text(name)), (1, before), "{}{}", outcome.output, outcome.notes);
    }
}

/// Returns a main program in both source forms, with `statement` in a loop.
fn column(macros: &str, statement: &str) -> String {
    format!(
        "{macros}      program column
      real rho(5), temp(5), p(5)
      p0 = 100
      do k = 1, 5
        rho(k) = 6 - k
        temp(k) = 290 - 5*k
      end do
      do k = 1, 5
{statement}
      end do
      print *, p
      end
"
    )
}

#[test]
fn a_line_fits_after_its_macros_are_expanded() {
    let line = "        p(k) = rho(k)*temp(k)*0.5 + rho(k)*temp(k)*0.25 + ";
    let long_macro = "#define SURFACE (p0 + 1.)*1000\n";
    let with_short_macro = format!("#define THE_HALF .5\n{long_macro}");
    let in_branch = "#ifdef DEEP\n#define SURFACE (p0 + 1.)*1000\n#else\n#define SURFACE p0\n#endif\n";
    for (name, macros, statement, build) in [
        ("a.F", long_macro, format!("{line}SURFACE"), "a.F"),
        ("a.F", in_branch, format!("{line}SURFACE"), "-DDEEP a.F"),
        ("a.F", "#define S(x, y) (x + y)*100\n", format!("{line}S(p0, 1.)"), "a.F"),
        (
            "a.F",
            &with_short_macro,
            "        p(k) = rho(k)*temp(k)*0.5 + rho(k)*0.25 + THE_HALF*2500*SURFACE".to_owned(),
            "a.F",
        ),
        ("a.F", long_macro, format!("        p(k) = 0\n!$    {}SURFACE", &line[6..]), "-fopenmp a.F"),
        ("a.F90", long_macro, format!("{:60}{line}SURFACE", ""), "a.F90"),
    ] {
        let program = Program::new(&[(name, &column(macros, &statement))], build);
        program.edit(name, "real rho(5)", "real rho(0:4)").assert_is_repaired();
    }
}

/// A statement that ends in column 72, in a file that looks like free form.
const FULL_LINE: &str = "! a full line\n        p(k) = rho(k)*temp(k)*0.5 + rho(k)*temp(k)*0.25 + rho(k) + 12500\n";

#[test]
fn an_included_line_is_continued_in_the_form_of_its_includer() {
    let program = Program::new(&[("a.f", &column("", "      include 'p.inc'")), ("p.inc", FULL_LINE)], "a.f");
    program.edit("a.f", "real rho(5)", "real rho(0:4)").assert_is_repaired();
}

#[test]
fn a_line_for_both_forms_is_not_continued() {
    let includer =
        |name| format!("      subroutine {name}\n      use state\n      k = 1\n      include 'p.inc'\n      end\n");
    let files = [
        ("a.f90", "module state\nreal :: rho(5), temp(5), p(5)\nend module\nprogram main\nend\n"),
        ("fixed.f", &includer("one")),
        ("free.f90", &includer("two")),
        ("p.inc", FULL_LINE),
    ];
    let program = Program::new(&files, "a.f90 fixed.f free.f90");
    program.edit("a.f90", "rho(5)", "rho(0:4)").assert_is_left_for_review("p.inc");
}

/// Returns two procedures that include the same loop, each for an array of its own. `lake` calls the file `name`.
fn sea_and_lake(name: &str) -> Folder {
    let includer = |procedure, name| {
        format!(
            "subroutine {procedure}\nreal :: h(4,5), rise(4,4)\ndo j = 1, 5\ndo i = 1, 4\nh(i,j) = i*i + 10*j\nend do\nend do\n\
            rise = 0\ninclude '{name}'\nprint *, rise\nend\n"
        )
    };
    Folder::with(&[
        ("rise.inc", "do j = 1, 4\n  do i = 2, 4\n    rise(i,j) = h(i,j) - h(i-1,j)\n  end do\nend do\n"),
        ("sea.f90", &includer("sea", "rise.inc")),
        ("lake.f90", &includer("lake", name)),
        ("main.f90", "call sea\nend\n"),
    ])
}

#[test]
fn a_use_on_which_the_includers_disagree_is_left_for_review() {
    let program = Program::in_folder(sea_and_lake("rise.inc"), "*.f90");
    program.edit("sea.f90", "h(4,5)", "h(5,4)").assert_is_left_for_review("rise.inc");
}

#[test]
fn a_use_that_calls_a_function_in_another_includer_is_left_for_review() {
    for meaning in ["h(i,j) = i*i + j", "real, external :: h"] {
        let folder = sea_and_lake("rise.inc");
        let lake = format!(
            "subroutine lake\nreal :: rise(4,4)\n{meaning}\ninclude 'rise.inc'\nend\nfunction h(i, j)\nh = i - j\nend\n"
        );
        fs::write(folder.path("lake.f90"), lake).unwrap();
        Program::in_folder(folder, "*.f90").edit("sea.f90", "h(4,5)", "h(5,4)").assert_is_left_for_review("rise.inc");
    }
}

#[cfg(unix)]
#[test]
fn an_includer_that_names_a_link_counts_too() {
    let folder = sea_and_lake("other.inc");
    std::os::unix::fs::symlink("rise.inc", folder.path("other.inc")).unwrap();
    Program::in_folder(folder, "*.f90").edit("sea.f90", "h(4,5)", "h(5,4)").assert_is_left_for_review("rise.inc");
}

#[test]
fn a_use_on_which_the_includers_agree_is_repaired() {
    let program = Program::in_folder(sea_and_lake("rise.inc"), "*.f90");
    program.edit("sea.f90", "h(4,5)", "h(5,4)").edit("lake.f90", "h(4,5)", "h(5,4)").assert_is_repaired();
}

#[test]
fn a_repair_is_written_wholly_or_not_at_all() {
    let user = |name| format!("subroutine {name}\nuse state\nprint *, t(2,3)\nend\n");
    let files = [
        ("a.f90", "module state\nreal :: t(6,3)\nend module\nprogram main\nend\n"),
        ("b.f90", &user("b")),
        ("c.f90", &user("c")),
    ];
    let program = Program::new(&files, "a.f90 b.f90 c.f90");
    let mut permissions = fs::metadata(program.folder.path("c.f90")).unwrap().permissions();
    permissions.set_readonly(true);
    fs::set_permissions(program.folder.path("c.f90"), permissions).unwrap();
    let outcome = program.edit("a.f90", "t(6,3)", "t(3,6)").repair();
    assert!(outcome.status == 2 && outcome.notes.contains("c.f90' is read-only"), "{}", outcome.notes);
    assert!(!outcome.notes.contains("up to date"), "{}", outcome.notes);
    assert_eq!(program.folder.text("b.f90"), user("b"));
}
