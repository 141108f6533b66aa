//! The long tests of the front end, which need CMake.

mod cmake;
