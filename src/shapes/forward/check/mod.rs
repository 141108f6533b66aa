//! Decides whether the obligations of a statement hold, fail, or hold only for special array shapes, such as equal
//! extents.

mod checker;
mod counterexample;
mod counts;
mod decide;
mod dump;
mod equality;
mod gap;
mod harmless;
mod verdict;

pub use checker::ObligationChecker;
pub use counterexample::Counterexample;
pub use counts::VerdictCounts;
pub use decide::check_statement;
pub use dump::dump;
pub use verdict::{CheckedStatement, Equality, Gap, Verdict};
