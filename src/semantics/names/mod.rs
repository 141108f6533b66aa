//! Name resolution: scopes, symbols, types, shapes, modules and constant expressions.
//!
//! First the modules of every file are [summarised](summarise) as owned data, and the summaries are combined into one
//! [`ModuleIndex`]. Then each file is [resolved](resolve()) independently, in parallel. The result, [`Resolved`], gives
//! the [`Symbol`] of each name, the [`PartClass`] of each part of a reference, and the value of each integer constant
//! expression. An [`ExpressionContext`] adds the type, kind and rank of the expressions of one statement.
//!
//! - *scope*: a program unit, a construct with its own names, or a derived type;
//! - *host association*: a contained scope sees the names of its host;
//! - *use association*: a scope sees the names that it imports with USE;
//! - *declared*: specified by a statement, and not typed implicitly;
//! - *doubtful*: possibly declared in a missing module, a missing include file or an unparsed statement. A doubtful
//!   name with an argument list may be an array or a function.
//!
//! The steps have one file each: `scopes`, `declare` (declarations), `summary`, `index` and `namesakes` (modules),
//! `resolve` and `evidence` (symbols), `components` (undeclared types), `classify` (references), `doubt` (dependence on
//! missing declarations), `generic` and `dispatch` (the procedures of generic names and of bindings), `operators`
//! (defined operations and assignments), `typing` (the types and ranks of expressions), `storage` (the identities of
//! variables across files), `saved` (the variables that are saved without the attribute).

#![deny(clippy::wildcard_enum_match_arm)]

mod branches;
mod chains;
mod classify;
mod common;
mod components;
mod conclude;
#[allow(clippy::wildcard_enum_match_arm, reason = "what cannot be evaluated is unknown, whatever it is")]
mod constant;
mod cuda;
mod declare;
mod declare_entities;
mod declare_imports;
pub mod declared;
mod dispatch;
mod doubt;
mod dump;
mod elements;
mod entity;
mod evidence;
mod expression;
pub mod external;
mod generic;
pub mod index;
mod interface;
mod namesakes;
mod occurrences;
mod operators;
mod placeholders;
mod resolve;
mod resolved;
mod saved;
mod scope_view;
mod scopes;
mod storage;
mod summary;
pub mod symbol;
mod typing;
mod unseen;

#[cfg(test)]
#[allow(clippy::wildcard_enum_match_arm, reason = "a test fails on what it does not expect")]
mod tests;

pub use branches::merge_branches;
pub use classify::PartClasses;
pub use common::{CommonBlock, CommonMember};
pub use constant::promoted_kind;
pub use declared::{Accessibility, DeclaredBinding, FileMacros, ModuleSummary, PassedObject, Properties};
pub use dispatch::SpecificBinding;
pub use doubt::UnknownReason;
pub use elements::{element_count, trip_count};
pub use expression::ExpressionContext;
pub use generic::{SpecificName, SpecificProcedure, Specifics};
pub use index::ModuleIndex;
pub use namesakes::{BuildTarget, BuildTargets, nearest_files};
pub use operators::OperatorName;
pub use placeholders::declared_arrays;
pub use resolve::{missing_modules, resolve};
pub use resolved::{BoundProcedure, ImportOrigin, Resolved};
pub use scopes::ScopeKind;
pub use storage::{GlobalName, Storage};
pub use summary::fingerprint;
pub use symbol::*;
pub use typing::{ExpressionType, ReferenceTypes, TypeCategory, TypeKind};

use camfort_syntax::Tree;

pub use crate::identity::module_identifier;

/// Summarises a file for other files: its modules and submodules, and the names of its external functions.
pub fn summarise(tree: &Tree) -> Vec<ModuleSummary> {
    if !summary::has_modules(tree) {
        return summary::summary_outside_modules(tree).into_iter().collect();
    }
    summary::module_summaries(tree, &declare::declare(tree))
}
