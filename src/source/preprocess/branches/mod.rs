//! Chooses the further configurations of a file by solving the conditions of its branches.
//!
//! 1. `outline` reduces a text to its directives and the runs of lines between them.
//! 2. `unit` puts the outlines of a file and of everything that it may include into one sequence.
//! 3. `macro_states` and `model` run the preprocessor symbolically on that sequence. Each run of lines gets a *presence
//!    condition*: a gate of a Boolean `circuit` whose inputs are the possible overrides of macros, including the
//!    other values of the `switches` in the source.
//! 4. `plan` greedily packs the presence conditions into a few configurations. `search` finds the inputs that satisfy
//!    them.
//! 5. `varying` finds the macros whose expansion depends on the configuration.
//!
//! The model only proposes configurations. The prescanner decides which lines each of them really activates.

mod circuit;
mod combinations;
mod condition;
mod implications;
mod macro_states;
mod model;
mod outline;
mod plan;
mod search;
mod statement_functions;
mod switches;
mod unit;
mod varying;

pub use combinations::NamedCombinations;
pub use model::{BranchModel, BranchScope, disabled_lines};
pub(crate) use outline::TextOutline;
pub use outline::{LineRole, line_role};
pub use plan::{BranchCoverage, DependentLines};
pub use switches::compared_macros;
pub use varying::{MacroForm, VaryingMacro, VaryingMacros};
