//! A compilation database that a real CMake has written.

use std::process::Command;

use crate::common::Folder;

/// Two programs in one directory. Each has its own module `grid`, macros and include directory.
const PROJECT: &str = r#"
cmake_minimum_required(VERSION 3.18)
project(model Fortran)
foreach(size small large)
  add_executable(${size} src/${size}.F90 src/${size}_grid.F90)
  target_include_directories(${size} PRIVATE "config files/${size}")
  set_target_properties(${size} PROPERTIES Fortran_MODULE_DIRECTORY modules/${size})
endforeach()
target_compile_definitions(small PRIVATE "ROWS=(2 + 2)" TITLE="small grid")
target_compile_definitions(large PRIVATE ROWS=40 TITLE="large grid")
"#;

const GRID: &str = "module grid\n#include \"columns.h\"\n  real :: rows(ROWS), columns(COLUMNS)\nend module\n";
const PROGRAM: &str = "\
program main
  use grid
  integer :: choice
  read *, choice
  if (choice > 0) rows(5) = 1
  if (choice < 0) columns(9) = 1
  print *, TITLE
end program
";

#[test]
fn each_target_is_analysed_with_its_own_options() {
    let folder = Folder::with(&[
        ("CMakeLists.txt", PROJECT),
        ("config files/small/columns.h", "#define COLUMNS 8\n"),
        ("config files/large/columns.h", "#define COLUMNS 80\n"),
        ("src/small_grid.F90", GRID),
        ("src/large_grid.F90", GRID),
        ("src/small.F90", PROGRAM),
        ("src/large.F90", PROGRAM),
    ]);
    let arguments = ["-S", ".", "-B", "build", "-G", "Unix Makefiles", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON"];
    let configuration = Command::new("cmake").args(arguments).current_dir(folder.path(".")).output().unwrap();
    assert!(configuration.status.success(), "{}", String::from_utf8_lossy(&configuration.stderr));

    let outcome = folder.run(&["shapes", "--format", "concise"]);
    let findings: Vec<&str> = outcome.output.lines().map(|line| line.trim_start_matches("./")).collect();
    assert_eq!(findings.len(), 2, "{}{}", outcome.output, outcome.notes);
    assert!(findings[0].starts_with("src/small.F90:5:") && findings[1].starts_with("src/small.F90:6:"), "{findings:?}");
    assert!(!folder.run(&["shapes", "--compile-commands", "none"]).output.contains("A004"));
}
