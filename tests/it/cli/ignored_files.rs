//! Files that git ignores, and sources in directories that are named like build output.

use std::fs;

use crate::cli::git_checkouts::{CALM, FILL, STATE, expect, transpose};
use crate::cli::since::committed;
use crate::common::{Folder, KERNEL, git};

fn listed_files(folder: &Folder, paths: &[&str]) -> String {
    folder.run(&[&["infer", "--show-files"], paths].concat()).output.trim_end().replace('\n', " ")
}

#[test]
fn ignored_files_are_read_only_if_they_are_tracked_or_named() {
    let folder = committed(&[
        (".gitignore", "*.f90\n/made\n"),
        ("a.F90", KERNEL),
        ("copy.f90", KERNEL),
        ("forced.f90", KERNEL),
        ("lib/.gitignore", "!kept.f90\n"),
        ("lib/copy.f90", KERNEL),
        ("made/.gitignore", "!b.f90\n"),
        ("made/b.f90", KERNEL),
    ]);
    git(&folder, ".", &["add", "--force", "forced.f90"], "");
    fs::write(folder.path("lib/kept.f90"), KERNEL).unwrap();
    assert_eq!(listed_files(&folder, &[]), "./a.F90 ./forced.f90 ./lib/kept.f90");
    assert_eq!(listed_files(&folder, &["lib"]), "lib/kept.f90");
    assert_eq!(listed_files(&folder, &["copy.f90", "made"]), "copy.f90 made/b.f90");

    expect(&folder, ".", "infer", 0, "inserted into 3 files");
    assert_eq!(folder.text("copy.f90"), KERNEL);
}

#[test]
fn nothing_is_ignored_if_git_cannot_list_the_tracked_files() {
    let folder = Folder::with(&[(".git/HEAD", ""), (".gitignore", "*.f90\n"), ("build/a.f90", KERNEL)]);
    assert_eq!(listed_files(&folder, &[]), "./build/a.f90");
}

#[test]
fn ignored_files_supply_only_missing_modules() {
    let folder = committed(&[
        (".gitignore", "build/\n"),
        ("build/state.f90", &format!("module state\n  use sizes\n  real :: wind(nx,ny)\nend module\n{FILL}")),
        ("build/sizes.f90", "module sizes\n  use base\n  integer, parameter :: nx = ny\nend module\n"),
        ("build/base.f90", "module base\n  integer, parameter :: ny = 9\nend module\n"),
        ("base.f90", "module base\n  integer, parameter :: ny = 3\nend module\n"),
        ("calm.f90", CALM),
    ]);
    for arguments in ["lint", "lint calm.f90", "shapes"] {
        let text = expect(&folder, ".", arguments, 1, "calm.f90:8:");
        assert!(text.contains("1 error") && !text.contains("missing"), "{text}");
    }
    expect(&folder, ".", "lint --exclude build", 0, "missing modules: state");

    fs::write(folder.path("calm.f90"), CALM.replace("0.5*wind(i,j)", "wind(i,j)*0.5")).unwrap();
    let text = expect(&folder, ".", "guard", 0, "1 procedure changed");
    assert!(!text.contains("missing"), "{text}");
}

#[test]
fn an_ignored_include_file_is_not_edited() {
    let body = "do i = 2, n\n  b(i) = a(i) - a(i-1)\nend do\n";
    let main = "subroutine s(n, a, b)\n  real :: a(n), b(n)\n  include 'body.inc'\nend\n";
    for (patterns, is_edited) in [("*.inc\n", false), ("", true)] {
        let folder = committed(&[(".gitignore", patterns), ("a.f90", main), ("body.inc", body)]);
        expect(&folder, ".", "infer -v", 0, "100 % analysed");
        assert_eq!(folder.text("body.inc") != body, is_edited);
    }
}

#[test]
fn a_build_directory_is_read_if_it_has_a_tracked_source() {
    let folder = committed(&[("build/Makefile", ""), ("target/src/a.f90", KERNEL)]);
    for name in ["build/new.f90", "target/new.f90"] {
        fs::write(folder.path(name), KERNEL).unwrap();
    }
    assert_eq!(listed_files(&folder, &[]), "./target/new.f90 ./target/src/a.f90");
}

#[test]
fn both_versions_have_the_sources_in_a_build_directory() {
    let files = [("river/build/state.f90", STATE), ("river/build/calm.f90", CALM), ("a.f90", KERNEL)];
    let folder = committed(&files);
    let copy = Folder::with(&files);
    let with_copy = format!("guard --base {}", copy.path("").display());
    transpose(&folder, "river/build/state.f90");
    git(&folder, ".", &["add", "."], "");
    for arguments in ["guard", "guard --staged", "guard river/build/state.f90", &with_copy] {
        expect(&folder, ".", arguments, 1, "G002");
    }
    expect(&folder, ".", "lint --since HEAD", 1, "calm.f90:8:");

    fs::remove_dir_all(folder.path(".git")).unwrap();
    expect(&folder, ".", &with_copy, 0, "'./river/build' are compared only if you name it");
}
