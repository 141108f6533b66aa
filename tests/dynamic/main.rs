//! The tests whose list is only known at run time: one for each fixture file, and those that need gfortran or a public
//! package. A test whose prerequisite is missing is reported as ignored, with the reason. If `CI` is set, it fails.
//! The tests that need CMake or a public package are long tests, which only run with the feature `long-tests`.
#![allow(unreachable_pub, reason = "a test program exports nothing")]
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

#[path = "../common/mod.rs"]
mod common;

mod array_or_call;
mod cmake;
mod corpus;
mod data_random;
mod definitions_oracle;
mod fixes_oracle;
mod infer_fixtures;
mod inputs_namelists;
mod inputs_oracle;
mod inputs_reader;
mod inputs_soundness;
mod interpreter_oracle;
mod layout_oracle;
mod marked;
mod records;
mod requires_oracle;
mod requires_running;
mod results_mutants;
mod results_oracle;
mod results_self;
mod round_trip;
mod shapes_oracle;
mod stencil_oracle;
mod undefined_oracle;
mod weights_oracle;

use std::process::{Command, ExitCode};

use libtest_mimic::{Arguments, Completion, Trial};

/// The prerequisite of a test.
#[derive(Clone, Copy)]
enum Needs {
    Nothing,
    Gfortran,
    /// CMake, and the make and the Fortran compiler that it configures a project for.
    Cmake,
    /// A package of `corpus/public.toml`.
    Package(&'static str),
    /// An environment variable that names the input. CI does not set it.
    Variable(&'static str),
}

impl Needs {
    /// Returns the reason why the test cannot run, if there is one.
    fn missing(self) -> Option<String> {
        match self {
            Needs::Nothing => None,
            Needs::Gfortran => missing_program("gfortran"),
            Needs::Cmake => ["cmake", "make", "gfortran"].into_iter().find_map(missing_program),
            Needs::Package(name) => common::public_package(name)
                .is_empty()
                .then(|| format!("{name} is missing: run corpus/scripts/fetch.py {name}")),
            Needs::Variable(name) => std::env::var_os(name).is_none().then(|| format!("{name} is not set")),
        }
    }

    /// Returns a test that runs `test` if the prerequisite is met.
    fn trial(self, name: &str, test: fn()) -> Trial {
        let is_required = std::env::var_os("CI").is_some() && !matches!(self, Needs::Variable(_));
        let is_long = matches!(self, Needs::Cmake | Needs::Package(_));
        Trial::ignorable_test(name, move || match self.missing() {
            _ if is_long && !common::IS_LONG_ROUND => Ok(Completion::ignored_with("long")),
            Some(reason) if is_required => Err(reason.into()),
            Some(reason) => Ok(Completion::ignored_with(reason)),
            None => {
                test();
                Ok(Completion::Completed)
            }
        })
    }
}

fn missing_program(name: &str) -> Option<String> {
    let failure = Command::new(name).arg("--version").output().err();
    failure.map(|_| format!("{name} is missing: see .ci/setup"))
}

/// Makes a test that is named after its function.
macro_rules! trial {
    ($test:path, $needs:expr) => {
        $needs.trial(stringify!($test), $test)
    };
}

fn main() -> ExitCode {
    let mut trials = vec![
        trial!(array_or_call::arrays_of_the_corpus_are_arrays, Needs::Nothing),
        trial!(array_or_call::arrays_of_lapack_are_arrays, Needs::Package("lapack")),
        trial!(array_or_call::arrays_of_cdftools_are_arrays, Needs::Package("cdftools")),
        trial!(array_or_call::arrays_of_another_folder_are_arrays, Needs::Variable("CAMFORT_ARRAYS")),
        trial!(cmake::each_target_is_analysed_with_its_own_options, Needs::Cmake),
        trial!(corpus::insertion_is_neutral_on_the_corpus, Needs::Nothing),
        trial!(corpus::insertion_is_neutral_on_lapack, Needs::Package("lapack")),
        trial!(corpus::corpus_programs_compile, Needs::Gfortran),
        trial!(corpus::unparsed_corpus_programs_compile, Needs::Gfortran),
        trial!(definitions_oracle::every_stated_relation_holds, Needs::Gfortran),
        trial!(fixes_oracle::fixed_code_compiles_and_computes_the_serial_result, Needs::Gfortran),
        trial!(fixes_oracle::a_repaired_layout_computes_the_same_result, Needs::Gfortran),
        trial!(inputs_namelists::namelists_are_read_as_by_gfortran, Needs::Gfortran),
        trial!(inputs_oracle::errors_in_data_make_random_programs_fail, Needs::Gfortran),
        trial!(inputs_reader::list_directed_records_are_read_as_by_gfortran, Needs::Gfortran),
        trial!(inputs_reader::formatted_records_are_read_as_by_gfortran, Needs::Gfortran),
        trial!(inputs_soundness::what_is_an_error_makes_the_program_fail, Needs::Gfortran),
        trial!(interpreter_oracle::random_programs_print_the_same_bits, Needs::Gfortran),
        trial!(interpreter_oracle::the_examples_print_the_same, Needs::Gfortran),
        trial!(interpreter_oracle::lapack_computes_the_same_bits, Needs::Package("lapack")),
        trial!(interpreter_oracle::self_checking_programs_pass_or_are_declined, Needs::Variable("CAMFORT_PROGRAMS")),
        trial!(layout_oracle::a_new_layout_gives_the_old_results_or_a_finding, Needs::Gfortran),
        trial!(requires_oracle::what_is_required_decides_whether_programs_fail, Needs::Gfortran),
        trial!(requires_running::a_program_that_runs_is_not_said_to_fail, Needs::Gfortran),
        trial!(results_mutants::no_mutant_that_changes_the_output_is_the_same, Needs::Gfortran),
        trial!(results_oracle::verdicts_agree_with_the_compiled_programs, Needs::Gfortran),
        trial!(round_trip::corpus_and_fixtures_round_trip, Needs::Nothing),
        trial!(round_trip::grammar_round_trips, Needs::Nothing),
        trial!(round_trip::a_quote_in_a_hollerith_constant_begins_no_text, Needs::Nothing),
        trial!(round_trip::a_keyword_is_no_macro_in_front_of_a_subprogram, Needs::Nothing),
        trial!(results_self::cdftools_is_the_same_as_itself, Needs::Package("cdftools")),
        trial!(results_self::the_blas_is_the_same_as_itself, Needs::Package("lapack")),
        trial!(round_trip::lapack_round_trips, Needs::Package("lapack")),
        trial!(round_trip::another_folder_round_trips, Needs::Variable("CAMFORT_ROUND_TRIP")),
        trial!(round_trip::a_macro_may_follow_the_prefix_module, Needs::Nothing),
        trial!(round_trip::a_second_type_is_no_macro, Needs::Nothing),
        trial!(shapes_oracle::what_is_said_of_shapes_is_what_happens, Needs::Gfortran),
        trial!(weights_oracle::operators_have_the_weights_that_kernels_compute, Needs::Gfortran),
        trial!(weights_oracle::operators_on_stretched_grids_are_exact_for_polynomials, Needs::Gfortran),
        trial!(stencil_oracle::specifications_match_the_elements_that_kernels_read, Needs::Gfortran),
        trial!(undefined_oracle::undefined_values_stop_random_programs, Needs::Gfortran),
    ];
    trials.extend(infer_fixtures::trials().into_iter().map(|trial| trial.with_kind("infer")));
    trials.extend(marked::trials());
    libtest_mimic::run(&Arguments::from_args(), trials).exit_code()
}
