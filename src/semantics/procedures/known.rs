//! The knowledge about callees that goes beyond their declarations.

use std::collections::BTreeSet;

use camfort_syntax::{Intent, Name};

use crate::names::SymbolId;

/// The effect of a subroutine on a scalar argument.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ArgumentEffect {
    /// Whether the argument may change.
    pub changes: bool,
    /// Whether the argument's old value is certainly overwritten or becomes undefined.
    pub kills: bool,
    /// Whether the argument's value may be read.
    pub reads: bool,
}

impl ArgumentEffect {
    /// Returns the effect that an intent implies.
    pub fn from_intent(intent: Option<Intent>) -> Self {
        match intent {
            Some(Intent::In) => ArgumentEffect { changes: false, kills: false, reads: true },
            Some(Intent::Out) => ArgumentEffect { changes: true, kills: true, reads: false },
            Some(Intent::InOut) | None => ArgumentEffect { changes: true, kills: false, reads: true },
        }
    }
}

/// The effects of a subroutine on its dummy arguments, by lower-case name.
pub type ArgumentEffects = Vec<(String, ArgumentEffect)>;

/// Knowledge about a unit's callees beyond their declarations.
pub struct KnownProcedures<'k> {
    /// Returns whether a function that is not declared PURE is nevertheless free of side effects.
    pub changes_nothing: &'k dyn Fn(SymbolId) -> bool,
    /// The effects of a subroutine on its arguments.
    pub argument_effects: &'k dyn Fn(SymbolId) -> Option<ArgumentEffects>,
}

/// The effects of a procedure on scalars of hosts, modules and COMMON blocks.
#[derive(Debug, Default)]
pub(super) struct NonlocalScalars {
    /// The scalars that the procedure may define, wholly or in part.
    pub defined: BTreeSet<SymbolId>,
    /// The scalars whose values the procedure uses.
    pub used: BTreeSet<SymbolId>,
}

/// The arrays of hosts, modules and COMMON blocks that a procedure reads, each as its base name and components.
pub type NonlocalArrays = BTreeSet<(SymbolId, Vec<Name>)>;
