//! Shared test helpers: temporary folders, runs of the program, and lists of Fortran files.
#![allow(dead_code, reason = "each test program uses a part")]

pub mod evaluate;
pub mod fixtures;
pub mod guarded;
pub mod inputs;
pub mod limited;
pub mod random;
pub mod requires;
pub mod robust;
pub mod timeout;

use std::ffi::OsStr;
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command;

use limited::run_limited;
use tempfile::TempDir;

/// A loop without a specification.
pub const KERNEL: &str = "\
subroutine step(a, b, n)
  integer :: n, i
  real :: a(n), b(n)
  do i = 2, n
    b(i) = a(i) + a(i-1)
  end do
end subroutine
";

/// A temporary folder in which the program is run, within the limits of [`run_limited`].
pub struct Folder {
    files: TempDir,
    /// The program's cache, so that a test shares none with other tests or with the user.
    cache: TempDir,
}

/// The result of a run.
pub struct Ran {
    /// Standard output.
    pub output: String,
    /// Standard error.
    pub notes: String,
    /// Exit status.
    pub status: i32,
}

impl Folder {
    pub fn with(files: &[(&str, &str)]) -> Self {
        let folder = Folder { files: tempfile::tempdir().unwrap(), cache: tempfile::tempdir().unwrap() };
        for (name, text) in files {
            let path = folder.path(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        }
        folder
    }

    pub fn path(&self, name: &str) -> std::path::PathBuf {
        assert!(Path::new(name).iter().all(|part| part != ".."), "'{name}' is outside the test's folder");
        self.files.path().join(name)
    }

    pub fn text(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap()
    }

    pub fn command(&self, arguments: &[&str]) -> Command {
        self.command_in(".", arguments)
    }

    pub fn command_in(&self, directory: &str, arguments: &[&str]) -> Command {
        let mut command = self.external_command(env!("CARGO_BIN_EXE_camfort-rs"));
        command.args(arguments).current_dir(self.path(directory)).env("COLUMNS", "100").env("NO_COLOR", "1");
        command
    }

    /// Returns a command that runs any executable in this folder, and with its cache.
    pub fn external_command(&self, executable: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new(executable);
        command.current_dir(&self.files).env("CAMFORT_CACHE_DIR", self.cache.path());
        command
    }

    pub fn run(&self, arguments: &[&str]) -> Ran {
        self.run_with_input(arguments, "")
    }

    pub fn run_in(&self, directory: &str, arguments: &[&str]) -> Ran {
        run_limited(self.command_in(directory, arguments), "")
    }

    pub fn run_with_input(&self, arguments: &[&str], input: &str) -> Ran {
        run_limited(self.command(arguments), input)
    }
}

/// Runs the program on a terminal and types the given answers. Returns the exit status and the terminal's output.
#[cfg(target_os = "linux")]
pub fn on_terminal(folder: &Folder, arguments: &str, answers: &str) -> (i32, String) {
    let mut script = folder.external_command("script");
    let program = env!("CARGO_BIN_EXE_camfort-rs");
    script.args(["--quiet", "--return", "--command", &format!("'{program}' {arguments}"), "/dev/null"]);
    script.env("TERM", "xterm").env_remove("NO_COLOR");
    let outcome = run_limited(script, answers);
    (outcome.status, outcome.output)
}

/// Returns a text after `infer`. `check` must accept it, and require nothing more.
pub fn annotated(text: &str) -> String {
    let folder = Folder::with(&[("a.f90", text)]);
    assert_eq!(folder.run(&["infer"]).status, 0);
    let checked = folder.run(&["check", "--require"]);
    assert_eq!((checked.status, checked.output.as_str()), (0, ""));
    folder.text("a.f90")
}

/// Runs git in a directory of a folder.
pub fn git(folder: &Folder, directory: &str, arguments: &[&str], input: &str) {
    let mut command = Command::new("git");
    command
        .args(["-c", "user.name=camfort", "-c", "user.email=camfort@example.org", "-c", "protocol.file.allow=always"])
        .args(arguments)
        .current_dir(folder.path(directory));
    let result = run_limited(command, input);
    assert!(result.status == 0, "git {arguments:?}: {}{}", result.output, result.notes);
}

/// Returns the root directory of the repository.
pub fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Returns all Fortran files below a folder, sorted.
pub fn fortran_files(folder: &Path) -> Vec<PathBuf> {
    let is_fortran = |path: &PathBuf| {
        let extensions = ["f", "f90", "for", "f77", "f03", "f08", "f95", "ftn"];
        let extension = path.extension().unwrap_or_default();
        extensions.iter().any(|candidate| extension.eq_ignore_ascii_case(candidate))
    };
    let entries = walkdir::WalkDir::new(folder).into_iter().filter_map(Result::ok);
    let mut files: Vec<PathBuf> = entries.map(walkdir::DirEntry::into_path).filter(is_fortran).collect();
    files.sort();
    files
}

/// Returns the Fortran files of a public package. Panics unless `corpus/scripts/fetch.py` has downloaded it.
pub fn public_package(name: &str) -> Vec<PathBuf> {
    let files = fortran_files(&root().join("target/corpus").join(name));
    assert!(!files.is_empty(), "{name} is missing: run corpus/scripts/fetch.py {name}");
    files
}

/// Applies replacements, which must be in source order.
pub fn replaced<'e>(bytes: &[u8], edits: impl IntoIterator<Item = (std::ops::Range<usize>, &'e str)>) -> Vec<u8> {
    let (mut result, mut position) = (Vec::new(), 0);
    for (range, text) in edits {
        result.extend_from_slice(&bytes[position..range.start]);
        result.extend_from_slice(text.as_bytes());
        position = range.end;
    }
    result.extend_from_slice(&bytes[position..]);
    result
}

/// Compiles a source with gfortran's run-time checks. Returns the executable, or the compiler's messages.
pub fn compiled_with_checks(source: &str, directory: &Path) -> Result<PathBuf, String> {
    let (file, executable) = (directory.join("programs.f90"), directory.join("programs"));
    std::fs::write(&file, source).expect("a file can be written");
    let options = ["-cpp", "-fcheck=all", "-w", "-O0", "-ffree-line-length-none", "-fno-backtrace", "-o"];
    let output = Command::new("gfortran")
        .args(options)
        .args([&executable, &file])
        .current_dir(directory)
        .output()
        .expect("gfortran can be run");
    if output.status.success() { Ok(executable) } else { Err(String::from_utf8_lossy(&output.stderr).into_owned()) }
}

/// Compiles files of a folder into one program, and returns its output.
pub fn compiled_output(folder: &Folder, files: &[&str]) -> String {
    let mut compile = Command::new("gfortran");
    compile.args(["-O0", "-w", "-ffp-contract=off", "-ffree-line-length-none", "-o", "program"]).args(files);
    let result = compile.current_dir(folder.path(".")).output().unwrap();
    assert!(result.status.success(), "{}", String::from_utf8_lossy(&result.stderr));
    String::from_utf8(folder.external_command(folder.path("program")).output().unwrap().stdout).unwrap()
}

/// Reports that a test is skipped because the operating system lacks a feature. It writes to the stream directly, since
/// the test runner hides what a passing test prints with `eprintln!`.
pub fn report_skipped(reason: &str) {
    let thread = std::thread::current();
    let line = format!("test {} is skipped: {reason}\n", thread.name().unwrap_or_default());
    std::io::stderr().write_all(line.as_bytes()).unwrap();
}

/// Returns `small` in a plain `cargo test`, and `full` in the long tests. The name of the calling test's module must
/// end in `_oracle`, because `.ci/long-tests` selects it by that.
pub const fn sample_size<T: Copy>(small: T, full: T) -> T {
    if cfg!(feature = "long-tests") { full } else { small }
}

/// Returns the numeric value of an environment variable.
pub fn setting(name: &str) -> Option<u64> {
    std::env::var(name).ok().and_then(|text| text.parse().ok())
}

/// Returns whether to test a kind of slip. `CAMFORT_KINDS=A,B` selects kinds, and the default is all.
pub fn is_asked(mistake: impl std::fmt::Debug) -> bool {
    std::env::var("CAMFORT_KINDS").ok().is_none_or(|kinds| kinds.split(',').any(|kind| kind == format!("{mistake:?}")))
}
