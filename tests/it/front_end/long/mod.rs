//! The long tests of the front end, which need gfortran or CMake.

mod cmake;
mod constants_oracle;
mod definitions_oracle;
