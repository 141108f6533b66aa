//! Command-line arguments that several commands share, and the arguments of the small commands.

use std::path::{Path, PathBuf};

use anyhow::bail;
use camfort_diagnostics::Format;
use camfort_project::workspace::FixedLineLength;
use camfort_solve::DecisionProcedure;
use camfort_source::prescan::FormChoice;
use clap::{Args, ValueEnum};
use clap_complete::Shell;

use super::choices::Choice;

/// The arguments that select the input files.
#[derive(Args, Debug, Default)]
pub(super) struct PathArguments {
    /// Files, or directories to search for Fortran files; `-` reads standard input
    #[arg(default_value = ".", value_name = "PATH")]
    pub paths: Vec<PathBuf>,
    /// Use this file name for standard input; its extension determines the source form
    #[arg(long, value_name = "NAME", help_heading = "Files")]
    pub stdin_filename: Option<PathBuf>,
    /// List the files that would be read, and exit; skipped files are listed on standard error
    #[arg(long, help_heading = "Files")]
    pub show_files: bool,
    #[command(flatten)]
    pub exclude: ExcludeArguments,
    /// Look for modules and included files only in the given paths, not in the rest of the project (the nearest
    /// enclosing directory with a `camfort.toml`, `fpm.toml` or `.git`)
    #[arg(long, help_heading = "Files")]
    pub isolated: bool,
    /// Do not read or write the cache
    #[arg(long, help_heading = "Files")]
    pub no_cache: bool,
}

/// The arguments that exclude files.
#[derive(Args, Clone, Debug, Default)]
pub(super) struct ExcludeArguments {
    /// Skip matching files when searching directories; repeatable
    ///
    /// GLOB is a name (`*_old.f90`, `vendor`) or a path (`src/gen/**`).
    #[arg(long = "exclude", value_name = "GLOB", help_heading = "Files")]
    pub globs: Vec<String>,
}

impl PathArguments {
    /// Returns whether standard input is read. It is an error to combine `-` with other paths, or to give standard
    /// input a file name without reading it.
    pub(super) fn reads_stdin(&self) -> anyhow::Result<bool> {
        let from_stdin = self.paths.iter().any(|path| path.as_os_str() == "-");
        if from_stdin && self.paths.len() > 1 {
            bail!("'-' (standard input) cannot be combined with other paths");
        }
        if self.stdin_filename.is_some() && !from_stdin {
            bail!("--stdin-filename needs the path '-' (standard input)");
        }
        Ok(from_stdin)
    }

    /// Returns the paths, with `-` replaced by the name of standard input.
    pub(super) fn named_paths(&self) -> Vec<PathBuf> {
        let name =
            |path: &PathBuf| if path.as_os_str() == "-" { self.stdin_name().to_path_buf() } else { path.clone() };
        self.paths.iter().map(name).collect()
    }

    /// Returns the file name under which standard input is reported.
    pub(super) fn stdin_name(&self) -> &Path {
        self.stdin_filename.as_deref().unwrap_or(Path::new("standard-input"))
    }
}

/// The arguments that control how source is read.
#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = "Source")]
pub(super) struct SourceArguments {
    /// Set the source form; `auto` detects it from the extension and the contents [default: auto]
    #[arg(long, value_parser = FormChoice::parser())]
    pub form: Option<FormChoice>,
    /// Set the length of fixed-form lines (72, 80, 132, or `none` for no limit); `auto` chooses between 72 and long
    /// lines by the text after column 72 in the project's files [default: auto]
    #[arg(long, value_name = "N|none|auto", value_parser = parse_line_length)]
    pub fixed_line_length: Option<FixedLineLength>,
    /// Define a preprocessor macro
    #[arg(short = 'D', value_name = "NAME[=VALUE]")]
    pub define: Vec<String>,
    /// Leave a macro undefined, even if the build description or the configuration defines it
    #[arg(short = 'U', value_name = "NAME")]
    pub undefine: Vec<String>,
    /// Add a directory to the search path for included files
    #[arg(short = 'I', value_name = "DIR")]
    pub include: Vec<PathBuf>,
    /// Take macros, include paths and source forms from this `compile_commands.json`; pass `none` to use no such file
    /// [default: the file in the project or in its `build*` directories]
    #[arg(long, value_name = "FILE|none")]
    pub compile_commands: Option<PathBuf>,
    /// Analyse only the preprocessor branches that the defined macros select
    #[arg(long)]
    pub primary_only: bool,
    /// Restrict stencil specifications to the language of the original CamFort tool and its paper, so that results can
    /// be compared; for example, a fixed index is then unconstrained, and there are no operators
    #[arg(long)]
    pub paper: bool,
    /// Choose the solver that compares code with specifications; with `both`, a disagreement is an error [default: z3]
    #[arg(long, value_parser = DecisionProcedure::parser(), value_name = "z3|native|both", hide = true)]
    pub solver: Option<DecisionProcedure>,
    /// Use this configuration file instead of the nearest `camfort.toml` or `fpm.toml`, or override one setting, such
    /// as `rules.S011 = "off"`; repeatable
    #[arg(long, value_name = "FILE|KEY=VALUE")]
    pub config: Vec<String>,
    /// Allow the `preprocess` commands in a configuration file to run even if the file was not passed to --config
    #[arg(long)]
    pub allow_commands: bool,
}

/// The arguments that control the output.
#[derive(Args, Debug)]
#[command(next_help_heading = "Output")]
pub(super) struct OutputArguments {
    /// Set the output format [default: full]
    #[arg(long, value_parser = Format::parser(), value_name = "FORMAT")]
    pub format: Option<Format>,
    /// End with the number of findings per rule; `infer` adds the share of fully specified computations and the reasons
    /// for missing specifications, and `shapes` adds the number of array checks, grouped by their result
    #[arg(long)]
    pub statistics: bool,
    /// Print only the findings that fail the run, with no summary or progress
    #[arg(short, long, conflicts_with = "verbose")]
    pub quiet: bool,
    /// Also print notes, and the name of each modified file
    #[arg(short, long)]
    pub verbose: bool,
    /// Exit with status 1 for warnings too
    #[arg(long)]
    pub error_on_warning: bool,
    /// Exit with status 0 even if there are findings; a failed run still exits with status 2
    #[arg(long)]
    pub exit_zero: bool,
    /// Write the output to FILE instead of standard output, once the run is complete
    #[arg(short, long, value_name = "FILE")]
    pub output_file: Option<PathBuf>,
    /// Report only these rules: a comma-separated list of codes, names or code prefixes (`S01`)
    #[arg(long, value_name = "RULE,…", value_delimiter = ',')]
    pub select: Vec<String>,
    /// Do not report these rules; overrides --select
    #[arg(long, value_name = "RULE,…", value_delimiter = ',')]
    pub ignore: Vec<String>,
    /// Use N threads [default: enough to keep all cores busy]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub jobs: Option<u16>,
    /// Print the settings in effect in the format of a configuration file, with the origin of each, and exit
    #[arg(long)]
    pub show_settings: bool,
}

/// The preprocessor branches that are analysed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum AnalysedBranches {
    All,
    Primary,
}

/// The defaults of `--fix`: `--fix-code` implies it, unless `--diff` is given.
pub(super) const FIX_CODE_IMPLIES_FIX: [(&str, &str, &str); 2] =
    [("diff", "true", "false"), ("fix_code", "true", "true")];

/// The error for `--staged` with `--fix-code`, but without `--diff`.
pub(super) const STAGED_FILES_ARE_NOT_EDITED: &str =
    "--fix-code cannot edit staged files; omit --staged, or add --diff";

/// Parses the value of `--fixed-line-length`. The error describes the valid values.
pub(super) fn parse_line_length(text: &str) -> Result<FixedLineLength, String> {
    match text {
        "auto" => Ok(FixedLineLength::Auto),
        "none" => Ok(FixedLineLength::Unlimited),
        _ => match text.parse() {
            Ok(columns) if columns > 6 => Ok(FixedLineLength::Columns(columns)),
            _ => Err("a number of columns above 6, none, or auto".into()),
        },
    }
}

/// Arguments of `debug`.
#[derive(Args, Debug)]
pub(super) struct DebugArguments {
    /// The phase whose result is printed
    #[arg(value_enum, value_name = "PHASE")]
    pub phase: Phase,
    /// The Fortran file; `-` reads standard input
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    #[command(flatten)]
    pub source: SourceArguments,
}

/// The phases that have a dump.
#[derive(ValueEnum, Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Phase {
    /// The logical statements, with continuation lines joined, comments and labels separated, and macros expanded
    Statements,
    /// The syntax tree
    Tree,
    /// The syntax tree, printed as an equivalent free-form Fortran program
    Unparse,
    /// The scopes, and the meaning of each name in them
    Names,
    /// The control-flow graph, loops and the definitions that reach each statement
    Flow,
    /// The array computations and the elements that they read
    Computations,
    /// The shape and bounds checks of each statement, with their verdicts
    Obligations,
    /// The axes of the project that occur in the file, with their members and evidence, and the axes of its arrays
    Axes,
    /// The output of the file's main program, run by the interpreter of `guard --same-results`
    Run,
}

/// Arguments of `explain`.
#[derive(Args, Debug)]
pub(super) struct ExplainArguments {
    /// The code or name of a rule (S010), a term (pointwise), a specification in quotes ('diff(dim=1) :: q'), a
    /// statement (heat.f90:12), a file (heat.f90) or a procedure (step, or module::step); omit it to list all rules
    #[arg(value_name = "TOPIC")]
    pub topic: Vec<String>,
    /// Explain every rule (the output is the same as docs/reference/rules.md)
    #[arg(long, conflicts_with = "topic")]
    pub all: bool,
    /// Do not read or write the cache
    #[arg(long)]
    pub no_cache: bool,

    #[command(flatten)]
    pub source: SourceArguments,
}

/// Arguments of `man`.
#[derive(Args, Debug)]
pub(super) struct ManArguments {
    /// The output directory, such as `~/.local/share/man/man1`; it is created if necessary
    #[arg(value_name = "DIR")]
    pub directory: PathBuf,
}

/// Arguments of `completions`.
#[derive(Args, Debug)]
pub(super) struct CompletionsArguments {
    /// The shell to generate the script for
    #[arg(value_enum)]
    pub shell: Shell,
}
