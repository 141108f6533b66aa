//! The long tests of the generated documents.

mod schemas;
