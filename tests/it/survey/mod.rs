//! The tests of `survey`.

mod classification;
mod command;
