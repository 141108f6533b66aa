//! The long tests of `guard`: random programs, refactorings and mutants.

mod agreement_with_check;
mod dimensions_oracle;
mod interpreter_oracle;
mod layout_oracle;
mod normal_form_oracle;
mod refactorings;
mod relayout;
mod same_results_mutants;
mod same_results_oracle;
mod self_comparison;
