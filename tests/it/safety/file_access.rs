//! No output may contain text from outside the named paths, the `-I` directories and the project, whether it is reached
//! by an include or by a symbolic link.
#![cfg(unix)]

use std::os::unix::fs::symlink;

use crate::common::{Folder, Ran};

/// Text that must never appear in the output. It is partly valid Fortran, and defines names.
const SECRET: &str = "\
root:hunter2:0:0
integer, parameter :: hunter2 = 2
real :: hunter2_a(10), hunter2_b(10)
do i = 2, 9
  hunter2_b(i) = hunter2_a(i) + hunter2_a(i-1)
end do
";

/// Returns a package, with a secret file next to it.
fn package() -> Folder {
    let folder = Folder::with(&[
        ("secret.inc", SECRET),
        ("secret.f90", &format!("program hunter2_p\n{SECRET}end\n")),
        ("other/secret.f90", &format!("program hunter2_q\n{SECRET}end\n")),
        ("pkg/relative.f90", "program p\ninclude '../secret.inc'\nend\n"),
        ("pkg/directive.F90", "program p\n#include \"src/../../secret.inc\"\nend\n"),
        ("pkg/through_link.f90", "program p\ninclude 'link.inc'\nend\n"),
        ("pkg/through_directory.f90", "program p\ninclude 'outside/secret.inc'\nend\n"),
        ("pkg/by_configuration.f90", "program p\ninclude 'secret.inc'\nend\n"),
        ("pkg/camfort.toml", "include-paths = [\"..\"]\n"),
        ("pkg/src/a.f90", "program p\ninclude '../own.inc'\nend\n"),
        ("pkg/own.inc", "known:own\n"),
    ]);
    let absolute = format!("program p\ninclude '{}'\nend\n", folder.path("secret.inc").display());
    std::fs::write(folder.path("pkg/absolute.f90"), absolute).unwrap();
    symlink("../secret.inc", folder.path("pkg/link.inc")).unwrap();
    symlink("..", folder.path("pkg/outside")).unwrap();
    symlink("../secret.f90", folder.path("pkg/linked.f90")).unwrap();
    symlink("../other", folder.path("pkg/linked")).unwrap();
    folder
}

fn printed(outcome: &Ran) -> String {
    format!("{}{}", outcome.output, outcome.notes)
}

#[test]
fn outside_text_is_in_no_output() {
    let folder = package();
    let commands: [&[&str]; 6] = [
        &["infer", "--report", "--why"],
        &["infer", "--diff"],
        &["check", "--require"],
        &["check", "-v"],
        &["guard", "--base", "pkg"],
        &["survey"],
    ];
    for command in commands {
        let outcome = folder.run(&[command, &["pkg"]].concat());
        let text = printed(&outcome);
        assert!(!text.contains("hunter2"), "{command:?}: {text}");
        assert!(text.contains("symbolic link"), "{command:?}: {text}");
    }
    for format in ["full", "concise", "json", "jsonl", "sarif", "github", "gitlab", "junit"] {
        let outcome = folder.run(&["check", "--require", "pkg", "-v", "--format", format]);
        let text = printed(&outcome);
        assert!(!text.contains("hunter2"), "{format}: {text}");
        assert!(format == "full" || text.contains("outside the input paths"), "{format}: {text}");
    }
    for file in ["relative.f90", "directive.F90", "through_link.f90", "absolute.f90", "by_configuration.f90"] {
        let path = format!("pkg/{file}");
        for phase in ["statements", "tree", "unparse", "names", "flow", "computations"] {
            let outcome = folder.run(&["debug", phase, &path]);
            assert!(!printed(&outcome).contains("hunter2"), "{phase} {file}: {}", printed(&outcome));
        }
        let outcome = folder.run(&["check", "-v", &path]);
        assert!(
            printed(&outcome).contains("F003") && printed(&outcome).contains("outside the input paths"),
            "{file}: {}",
            printed(&outcome)
        );
    }
}

#[test]
fn the_project_and_the_named_paths_are_read() {
    let folder = package();
    let output_contains = |arguments: &[&str], text: &str| {
        let outcome = folder.run(&[&["check", "-v", "--format", "concise"], arguments].concat());
        printed(&outcome).contains(text)
    };
    // The project is the nearest directory upward with a camfort.toml.
    assert!(output_contains(&["pkg/src/a.f90"], "own.inc:1:1"));
    assert!(output_contains(&["-I", ".", "pkg/relative.f90"], "secret.inc:1:1"));
    assert!(output_contains(&["-I", ".", "pkg/absolute.f90"], "secret.inc:1:1"));
    assert!(output_contains(&["--config", "pkg/camfort.toml", "pkg/by_configuration.f90"], "secret.inc:1:1"));
    assert!(output_contains(&["pkg/relative.f90", "other"], "outside the input paths"));
    assert!(output_contains(&["pkg/relative.f90", "secret.f90"], "secret.inc:1:1"));
    assert!(output_contains(&["pkg/linked.f90"], "symbolic link"), "naming a link does not name its target");
    std::fs::remove_file(folder.path("pkg/camfort.toml")).unwrap();
    std::fs::create_dir(folder.path(".git")).unwrap();
    assert!(output_contains(&["pkg/relative.f90"], "secret.inc:1:1"));
    assert!(output_contains(&["pkg"], "pkg/linked.f90:2:1"));
}

#[test]
fn links_of_the_system_are_followed() {
    let folder = package();
    std::fs::create_dir(folder.path("system")).unwrap();
    symlink("../secret.inc", folder.path("system/mpif.h")).unwrap();
    std::fs::write(folder.path("pkg/mpi.f90"), "program p\ninclude 'mpif.h'\nend\n").unwrap();
    symlink("../../secret.inc", folder.path("pkg/src/mpif.h")).unwrap();
    let output_with =
        |directory: &str| printed(&folder.run(&["check", "-v", "--format", "concise", "-I", directory, "pkg/mpi.f90"]));
    assert!(output_with("system").contains("mpif.h:1:1"), "{}", output_with("system"));
    // A directory inside the package is untrusted, because it may have been shipped with the package.
    assert!(output_with("pkg/src").contains("outside the input paths"), "{}", output_with("pkg/src"));
}

#[test]
fn a_linked_module_belongs_to_the_directory_of_its_target() {
    let folder = Folder::with(&[
        ("a/grid.f90", "module grid\nreal :: x(3)\nend module\n"),
        ("a/links/other.f90", ""),
        ("b/grid.f90", "module grid\nreal :: x(2)\nend module\n"),
        ("b/main.f90", "use grid\nx(3) = 0\nend\n"),
    ]);
    symlink("../../b/grid.f90", folder.path("a/links/grid.f90")).unwrap();
    let output = printed(&folder.run(&["shapes", "--format", "concise", "."]));
    assert!(output.contains("A004"), "{output}");
}

#[test]
fn a_configuration_that_is_a_link_is_named_or_refused() {
    let folder = package();
    std::fs::remove_file(folder.path("pkg/camfort.toml")).unwrap();
    std::fs::write(folder.path("secret.toml"), "hunter2 = 1\n").unwrap();
    symlink("../secret.toml", folder.path("pkg/camfort.toml")).unwrap();
    let outcome = folder.run(&["check", "pkg"]);
    assert_eq!(outcome.status, 2, "{}", printed(&outcome));
    assert!(!printed(&outcome).contains("hunter2") && outcome.notes.contains("--config"), "{}", printed(&outcome));
}
