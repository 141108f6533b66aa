//! The long tests of `lint`: random programs and fixes that gfortran or a model judges.

mod fixes_oracle;
mod parallel_oracle;
mod undefined_oracle;
