//! The long tests of `lint`: random loops that a model judges.

mod parallel_oracle;
