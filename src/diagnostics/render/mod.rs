//! The renderers, one file per output format.

pub mod concise;
pub mod full;
mod github;
mod gitlab;
mod html;
pub mod json;
mod jsonl;
mod junit;
pub mod output;
pub mod piece;
pub mod quotation;
mod sarif;
mod spool;
pub mod style;
