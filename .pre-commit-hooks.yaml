# Hooks for https://pre-commit.com; see docs/how-to/ci.md. They check the whole tree, because a change in one file can cause a
# finding in another.
- id: camfort-rs
  name: camfort-rs lint
  description: Find array bugs in Fortran code (builds the program; needs Rust and libz3)
  entry: camfort-rs lint
  args: [.]
  language: rust
  pass_filenames: false
  require_serial: true
  files: &fortran '(?i)(\.(f|for|ftn|f77|fpp|f90|f95|f03|f08|f18|f23|inc|h|fi)|(^|/)(camfort|fpm)\.toml)$'
- id: camfort-rs-installed
  name: camfort-rs lint
  description: Find array bugs in Fortran code with the camfort-rs that is installed
  entry: camfort-rs lint
  args: [.]
  language: system
  pass_filenames: false
  require_serial: true
  files: *fortran
