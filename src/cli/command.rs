//! The list of commands. Help, usage errors and completions are generated from this file, from each command's own file,
//! and from [`super::arguments`].

use clap::{Parser, Subcommand};

use super::arguments::{CompletionsArguments, DebugArguments, ExplainArguments, ManArguments};
use super::camfort_names::SynthArguments;
use super::check::{CHECK_EXAMPLES, CheckArguments};
use super::guard::{GUARD_EXAMPLES, GuardArguments};
use super::infer::{INFER_EXAMPLES, InferArguments};
use super::inputs::{INPUTS_EXAMPLES, InputsArguments};
use super::lint::{LINT_EXAMPLES, LintArguments};
use super::requires::{REQUIRES_EXAMPLES, RequiresArguments};
use super::server::ServerArguments;
use super::shapes::{SHAPES_EXAMPLES, ShapesArguments};
use super::survey::arguments::{SURVEY_EXAMPLES, SurveyArguments};

/// Verifies the stencils in Fortran programs. Start with `camfort-rs infer --diff`
///
/// `infer` records what each stencil computes in a comment, such as `!= stencil diff(dim=1, order=4) :: q`, and `check`
/// then catches a wrong sign, weight or subscript. `guard` reviews a change, and `guard --same-results` runs both
/// versions to compare their results. `lint` finds bugs without annotations. No command needs a configuration or a
/// build (fixed and free form, FORTRAN 77 to Fortran 2023).
#[derive(Parser, Debug)]
#[command(name = "camfort-rs", bin_name = "camfort-rs", version, max_term_width = 100, subcommand_required = true)]
pub(super) struct Arguments {
    /// What to do.
    #[command(subcommand)]
    pub command: Command,
}

/// The commands. The hidden ones are the names that CamFort gives them, and [`super::help`] groups the others.
#[derive(Subcommand, Debug)]
pub(super) enum Command {
    /// Infer stencil specifications and insert them as comments above their statements
    ///
    /// By default, every statement that shows a neighbour gets a comment, and so does the last statement of a formula
    /// that combines differences.
    ///
    /// Files are modified in place unless you pass --diff, --report or --output. Only comment lines change. A file
    /// whose existing specifications contradict its code is not modified, unless you pass --update.
    #[command(after_help = INFER_EXAMPLES)]
    Infer(InferArguments),
    /// Check the stencil specifications in comments against the code
    ///
    /// The offsets that the code reads must equal the specified ones. With `atMost` they must be a subset, and with
    /// `atLeast` a superset. With an operator, the weights must agree too. Z3 verifies each specification. A
    /// specification that cannot be verified is an error.
    #[command(after_help = CHECK_EXAMPLES)]
    Check(CheckArguments),
    /// Review a refactoring; with --same-results, fail unless it keeps the results
    ///
    /// Plain `guard` compares the code with an older version without running it: it fails if a use of an array does not
    /// follow a new layout, and lists the changed stencils as notes. `--same-results` also runs both versions of each
    /// changed procedure, and passes only if they agree and the runs have tested every change.
    #[command(after_help = GUARD_EXAMPLES)]
    Guard(GuardArguments),
    /// Find array bugs, with no annotations or configuration
    ///
    /// Runs all rule families in one pass, and verifies the specifications that are present. An error marks a statement
    /// that is wrong whenever it is reached. A warning marks code that is very likely wrong. A note is less certain,
    /// but worth a look in a review.
    #[command(after_help = LINT_EXAMPLES)]
    Lint(LintArguments),
    /// Classify every array computation, and summarise the access patterns
    ///
    /// Each PATH is a package. The results count array computations by the classes that the CamFort paper on stencil
    /// specifications uses: which elements are read, how often, and how they relate to the element that is written.
    /// They also show how many computations can have a specification.
    #[command(
        after_help = SURVEY_EXAMPLES,
        args_conflicts_with_subcommands = true,
        subcommand_negates_reqs = true,
        disable_help_subcommand = true
    )]
    Survey(SurveyArguments),
    /// Find shape mismatches, out-of-bounds subscripts and undersized array arguments
    ///
    /// An error is a statement that fails whenever it is reached. A warning is a statement that is very likely wrong.
    /// Findings that are probably harmless are notes.
    #[command(after_help = SHAPES_EXAMPLES)]
    Shapes(ShapesArguments),
    /// Show the conditions on arguments and settings that keep the program from stopping
    ///
    /// The analysis starts at each STOP, ERROR STOP and call that ends the program. It traces their conditions back
    /// through branches, loops and calls to the entry of each procedure. A call that stops the program whenever it is
    /// reached is an error.
    #[command(after_help = REQUIRES_EXAMPLES)]
    Requires(RequiresArguments),
    /// Show the input that a program expects, and validate data files against it
    ///
    /// Prints a reading plan: the READ statements of a main program and its callees, in order, with the conditions that
    /// the values must satisfy. With --check, validates data files and namelists against the plan, and runs the
    /// program's set-up on them in an interpreter. Namelist groups are matched by name, however the program opens the
    /// file.
    #[command(after_help = INPUTS_EXAMPLES)]
    Inputs(InputsArguments),
    /// Run the language server on standard input and output
    ///
    /// The server reports findings as you type, shows the elements that an array reference reads, and offers to insert
    /// inferred specifications. It also checks and completes namelist files. Your editor starts it: see editors/ and
    /// docs/how-to/editors.md.
    Server(ServerArguments),
    /// Explain a rule, a term, a specification or a statement, or list the schemes of a procedure or a file
    Explain(ExplainArguments),
    /// Empty the cache
    ///
    /// The cache is in the directory that CAMFORT_CACHE_DIR names, or else in `camfort-rs` in the user's cache
    /// directory. It makes repeated runs faster and never changes their results.
    Clean,
    /// Print the result of one analysis phase for a file
    Debug(DebugArguments),
    /// Print a completion script for a shell
    Completions(CompletionsArguments),
    /// Write the man pages of all commands to a directory
    Man(ManArguments),
    #[command(hide = true)]
    StencilsInfer(InferArguments),
    #[command(hide = true)]
    StencilsSynth(SynthArguments),
    #[command(hide = true)]
    StencilsCheck(CheckArguments),
}
