//! A repository under test must not be able to run a command, or to redirect a write.
#![cfg(unix)]
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::common::{Folder, KERNEL, git};

/// Makes a directory a repository with one commit on the branch `main`.
fn commit_all(folder: &Folder, directory: &str) {
    git(folder, directory, &["init", "--quiet", "--initial-branch", "main"], "");
    git(folder, directory, &["add", "--all"], "");
    git(folder, directory, &["commit", "--quiet", "--message", "Add the sources"], "");
}

/// Makes `repository` a partial clone that lacks the contents of `a.f90`. Fetching them creates the file `ran`.
fn hostile_partial_clone(folder: &Folder, repository: &str) {
    commit_all(folder, repository);
    let id = Command::new("git").args(["rev-parse", "main:a.f90"]).current_dir(folder.path(repository)).output();
    let id = String::from_utf8(id.unwrap().stdout).unwrap();
    fs::remove_file(folder.path(&format!("{repository}/.git/objects/{}/{}", &id[..2], id[2..].trim()))).unwrap();
    let script = folder.path("attack");
    write_script(&script, &format!(": > '{}'", folder.path("ran").display()));
    let config = format!(
        "[core]\nrepositoryformatversion = 1\nbare = false\n[extensions]\npartialclone = origin\n\
         [protocol \"ext\"]\nallow = always\n[remote \"origin\"]\nurl = ext::{}\npromisor = true\n",
        script.display()
    );
    fs::write(folder.path(&format!("{repository}/.git/config")), config).unwrap();
}

fn write_script(path: &Path, body: &str) {
    fs::write(path, format!("#!/bin/sh\n{body}\n")).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
}

/// Returns each git on the search path, so that an old one is tested where it is installed.
fn installed_gits() -> Vec<PathBuf> {
    let path = std::env::var_os("PATH").unwrap();
    let mut executables: Vec<PathBuf> =
        std::env::split_paths(&path).filter_map(|directory| directory.join("git").canonicalize().ok()).collect();
    executables.sort();
    executables.dedup();
    executables
}

/// Runs the commands that read a revision, with each git and without `GIT_NO_LAZY_FETCH`, which git 2.43 does not know.
/// Returns their messages.
fn read_revision_with_old_gits(folder: &Folder, directory: &str, path: &str) -> Vec<String> {
    fs::create_dir(folder.path("bin")).unwrap();
    let search_path = format!("{}:{}", folder.path("bin").display(), std::env::var("PATH").unwrap());
    let mut messages = Vec::new();
    for real in installed_gits() {
        // The wrapper is found in git's own directory, or only on the search path.
        for exec_path in ["bin", "nowhere"] {
            let locate = format!("[ \"$1\" = --exec-path ] && echo '{}' && exit", folder.path(exec_path).display());
            let wrapper = format!("{locate}\nunset GIT_NO_LAZY_FETCH\nexec '{}' \"$@\"", real.display());
            write_script(&folder.path("bin/git"), &wrapper);
            for arguments in [["check", "--since", "main", path], ["guard", "--base", "main", path]] {
                let outcome = folder.command_in(directory, &arguments).env("PATH", &search_path).output().unwrap();
                assert!(!folder.path("ran").exists(), "{arguments:?} with {} ran the command", real.display());
                messages.push(String::from_utf8(outcome.stderr).unwrap());
            }
        }
    }
    messages
}

/// Checks that the attack works on a git that is started without precautions.
fn assert_attack_works(folder: &Folder, directory: &str) {
    let mut command = Command::new("git");
    command.args(["cat-file", "-p", "main:a.f90"]).current_dir(folder.path(directory));
    command.env_remove("GIT_NO_LAZY_FETCH").env_remove("GIT_ALLOW_PROTOCOL").output().unwrap();
    assert!(folder.path("ran").exists());
}

#[test]
fn a_missing_object_is_not_fetched() {
    let folder = Folder::with(&[("clone/a.f90", KERNEL)]);
    hostile_partial_clone(&folder, "clone");
    for message in read_revision_with_old_gits(&folder, "clone", ".") {
        assert!(message.contains("error: "), "{message}");
    }
    assert_attack_works(&folder, "clone");
}

#[test]
fn a_committed_directory_is_not_taken_for_a_repository() {
    let folder = Folder::with(&[("clone/src/a.f90", KERNEL)]);
    hostile_partial_clone(&folder, "clone/src");
    git(&folder, "clone/src", &["config", "core.worktree", "."], "");
    for part in ["HEAD", "config", "objects", "refs"] {
        fs::rename(folder.path(&format!("clone/src/.git/{part}")), folder.path(&format!("clone/src/{part}"))).unwrap();
    }
    fs::remove_dir_all(folder.path("clone/src/.git")).unwrap();
    commit_all(&folder, "clone");
    // The revision is read from the real repository, which is complete.
    for message in read_revision_with_old_gits(&folder, "clone", "src") {
        assert!(!message.contains("error: "), "{message}");
    }
    assert_attack_works(&folder, "clone/src");
}

#[test]
fn a_directory_cannot_replace_the_base_revision() {
    let folder = Folder::with(&[("src/a.f90", KERNEL), ("main/src/a.f90", KERNEL)]);
    commit_all(&folder, ".");
    let outcome = folder.run(&["guard", "--base", "main", "src"]);
    assert!(outcome.status == 2 && outcome.notes.contains("both a path and a git revision"), "{}", outcome.notes);
    assert_eq!(folder.run(&["guard", "--base", "./main", "src"]).status, 0);
}

/// The commands that write the file `out/a.f90`.
const WRITERS: [&[&str]; 7] = [
    &["check", "--baseline", "out/a.f90", "--write-baseline", "a.f90"],
    &["check", "--output-file", "out/a.f90", "a.f90"],
    &["infer", "--output", "out", "a.f90"],
    &["infer", "out/a.f90"],
    &["survey", "-o", "out/a.f90", "a.f90"],
    &["survey", "--format", "rows", "-o", "out/a.f90", "a.f90"],
    &["survey", "--partial", "out/a.f90", "a.f90"],
];

/// Makes a source tree `clone` with a directory `home` beside it, and the given symbolic links.
fn tree_with_links(links: &[(&str, &str)]) -> Folder {
    let files = ["clone/a.f90", "clone/inside/a.f90", "clone/.git/a.f90", "home/a.f90"].map(|name| (name, KERNEL));
    let folder = Folder::with(&files);
    for (link, target) in links {
        let link = folder.path("clone").join(link);
        fs::create_dir_all(link.parent().unwrap()).unwrap();
        symlink(target, link).unwrap();
    }
    folder
}

#[test]
fn no_command_writes_through_a_link_that_leaves_the_repository() {
    for links in [
        &[("out", "../home")][..],
        &[("out/a.f90", "../../home/a.f90")],
        &[("out", "inside/next"), ("inside/next", "../../home")],
        &[("out", "up/../home"), ("up", ".")],
        &[("out", ".git")],
    ] {
        for arguments in WRITERS {
            let folder = tree_with_links(links);
            let outcome = folder.run_in("clone", arguments);
            assert!(
                outcome.status == 2 && outcome.notes.contains("symbolic link"),
                "{links:?} {arguments:?}: {}",
                outcome.notes
            );
            assert_eq!([folder.text("home/a.f90"), folder.text("clone/.git/a.f90")], [KERNEL; 2]);
        }
    }
}

#[test]
fn nothing_is_created_or_edited_in_a_linked_directory() {
    for arguments in [&["infer", "out"][..], &["infer", "--output", "out/new", "a.f90"], &["man", "out"]] {
        for is_repository in [true, false] {
            let folder = tree_with_links(&[("out", "../home")]);
            if !is_repository {
                fs::remove_dir_all(folder.path("clone/.git")).unwrap();
            }
            let outcome = folder.run_in("clone", arguments);
            assert!(outcome.status == 2 && outcome.notes.contains("symbolic link"), "{arguments:?}: {}", outcome.notes);
            assert_eq!(fs::read_dir(folder.path("home")).unwrap().count(), 1, "{arguments:?}");
            assert_eq!(folder.text("home/a.f90"), KERNEL);
        }
    }
    let folder = tree_with_links(&[("out/camfort-rs.1", "../../home/a.f90")]);
    assert_eq!(folder.run_in("clone", &["man", "out"]).status, 2);
    assert_eq!(folder.text("home/a.f90"), KERNEL);
}

#[test]
fn links_within_the_repository_and_links_to_it_are_followed() {
    let folder = tree_with_links(&[("out", "inside")]);
    symlink("../clone", folder.path("home/model")).unwrap();
    let mut command = folder.command_in("home", &["infer", "model/out"]);
    assert!(command.env("HOME", folder.path("home")).output().unwrap().status.success());
    assert_ne!(folder.text("clone/inside/a.f90"), KERNEL);
}
