//! The long tests of `inputs`: random programs and data that gfortran judges.

mod data_random;
mod namelist_oracle;
mod plan_oracle;
mod reader_oracle;
mod records;
mod soundness;
