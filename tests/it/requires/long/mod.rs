//! The long tests of `requires`: random programs that gfortran judges.

mod conditions_oracle;
