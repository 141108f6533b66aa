//! Namelist files in the editor: completion, hover and go to definition.
//!
//! All answers come from the catalogue of the project's groups, which `index` holds. `cursor` finds the name that a
//! request is about, `answers` looks it up, and `hover` describes it.

mod answers;
mod cursor;
mod hover;
mod index;

pub(super) use answers::NamelistDocument;
pub(super) use index::NamelistIndex;
