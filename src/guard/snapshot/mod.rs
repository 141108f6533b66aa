//! The data that guard records about a program: every array, and every statement that uses an array.
//!
//! The main type is [`Snapshot`]. Its source locations are ignored when testing for equality. Subscripts are sums of
//! resolved expressions (`affine`), and the reads and ranges of assignments are `footprints`.

pub(crate) mod affine;
mod definitions;
pub(crate) mod designators;
pub(crate) mod footprints;
mod loops;
mod mentions;
pub(crate) mod nonlinear;
pub(crate) mod outline;
mod provenance;
mod sharing;
mod statements;
pub(crate) mod storage;
mod uses;
pub(crate) mod written;

use std::sync::Arc;

use camfort_semantics::code::Code;
use camfort_semantics::identity::{EntityId, UnitPath};
use camfort_syntax::UnitKind;
use rustc_hash::{FxHashMap, FxHashSet};

use self::affine::{Atom, SymbolicSubscript, SymbolicSum, expanded, map_atoms, without_list};
pub(crate) use self::definitions::{IntegerDefinition, Target};
use self::footprints::{CounterTerm, UnitFootprints, substituted_subscript};
pub(crate) use self::loops::{ImpliedLoop, LoopBounds};
pub(crate) use self::mentions::{Mention, MentionKind};
use self::outline::UnitOutline;
pub(crate) use self::provenance::Provenance;
pub(crate) use self::sharing::{Interner, collect_exact};
pub(crate) use self::statements::{Action, Block, Blocks, Head, StatementSnapshot};
pub(crate) use self::uses::{
    ArgumentPosition, ArrayUse, CallArgument, Callee, OperandSet, StorageUse, UseKind, subscripted, subscripts_text,
};
use self::written::{UnexpandedSource, WrittenBounds};
use crate::snapshot::designators::{PartName, ResolvedName};

/// The recorded form of a program.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Snapshot {
    /// The program units, sorted by name, kind and file.
    pub units: Vec<UnitSnapshot>,
    /// The outlines of the units, sorted by file.
    pub outlines: Vec<UnitOutline>,
    pub source: UnexpandedSource,
}

impl Snapshot {
    pub(crate) fn units_by_path(&self) -> FxHashMap<&UnitPath, &UnitSnapshot> {
        self.units.iter().map(|unit| (&unit.path, unit)).collect()
    }

    pub(crate) fn modules(&self) -> impl Iterator<Item = &UnitSnapshot> + Clone {
        self.units.iter().filter(|unit| unit.kind == UnitKind::Module)
    }
}

/// Tells each unit of two versions which constants have several values in any of them.
pub(crate) fn share_configurable_constants(old: &mut Snapshot, new: &mut Snapshot) {
    let mut sets = Vec::from_iter(old.units.iter().chain(&new.units).map(|unit| &unit.configurable_constants));
    sets.dedup_by(|next, previous| Arc::ptr_eq(next, previous));
    let all = Arc::new(FxHashSet::from_iter(sets.into_iter().flat_map(|set| set.iter().cloned())));
    old.units.iter_mut().chain(&mut new.units).for_each(|unit| unit.configurable_constants = Arc::clone(&all));
}

/// Replaces the constants in a subscript by their values, unless one of the `units` has another value or a variable for
/// the name. `a(2,naxes)` and `a(2,3)` then are the same.
pub(crate) fn with_constant_values(subscript: &SymbolicSubscript, units: &[&UnitSnapshot]) -> SymbolicSubscript {
    let value = |atom: &Atom| {
        let name = without_list(atom);
        let value = units.iter().find_map(|unit| unit.constant(atom))?;
        let agrees = |unit: &&UnitSnapshot| match unit.constant(atom) {
            Some(other) => other == value,
            None => !unit.variables.contains(name) && !unit.has_local(name.path()),
        };
        units.iter().all(agrees).then(|| SymbolicSum::constant(value))
    };
    substituted_subscript(subscript, &value).map(&|sum| map_atoms(sum, expanded))
}

/// A program unit, subprogram or interface body.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct UnitSnapshot {
    pub path: UnitPath,
    /// The kind of unit, which distinguishes a procedure from its interface body.
    pub kind: UnitKind,
    /// The path of the file, relative to the root of the comparison and with slashes.
    pub file: String,
    /// The last statement, which may be in a file that `file` includes.
    pub end: Provenance,
    /// The path by which callers know a procedure. Its interface bodies and its namesakes have the same one.
    pub public_path: UnitPath,
    /// The dummy arguments in order.
    pub dummies: Vec<String>,
    /// The name of the result, if the unit is a function.
    pub result: Option<String>,
    /// The arrays that the unit declares, in source order.
    pub arrays: Vec<ArrayDeclaration>,
    /// The statements that use an array or open a loop, in source order. If the old and new versions of a unit are
    /// identical, they share this list, and the list holds the locations in the new version.
    pub statements: Arc<Vec<StatementSnapshot>>,
    /// The places that may depend on an array, but hold no use that can be compared.
    pub mentions: Vec<Mention>,
    /// The definitions of the values that a subscript may depend on.
    pub definitions: Vec<IntegerDefinition>,
    /// The values of the integer constants in the bounds, subscripts, arguments and definitions: `nx`, `steps(2)` or
    /// `size(ghosts)`. [`Self::constant`] omits those that depend on the build.
    pub constants: FxHashMap<Atom, i64>,
    /// The other names in these places that are known to be variables, without their components.
    pub variables: FxHashSet<Atom>,
    /// The constants that have several values, by the configuration of the preprocessor or in a BLOCK. A comparison
    /// adds those of all other units, since a file may have been recorded in only one configuration.
    pub configurable_constants: Arc<FxHashSet<Atom>>,
    /// The number of unparsed statements.
    pub not_understood: usize,
    /// The reads and ranges of the statements. They are recorded only if the file differs from its other version.
    pub footprints: Option<Box<UnitFootprints>>,
    /// The scalar dummy arguments in the bounds of the unit's arrays, loops and sections.
    pub bound_dummies: Vec<String>,
}

impl UnitSnapshot {
    /// Returns the array uses of all statements, in source order.
    pub(crate) fn uses(&self) -> impl Iterator<Item = &ArrayUse> {
        self.statements.iter().flat_map(|statement| &statement.uses)
    }

    /// Like [`Self::uses`], but each use comes with its statement.
    pub(crate) fn sites(&self) -> impl Iterator<Item = Site<'_, '_>> {
        let statements = self.statements.iter().enumerate();
        statements.flat_map(move |(index, statement)| {
            statement.uses.iter().map(move |array_use| Site { unit: self, index, array_use })
        })
    }

    pub(crate) fn dummy_at(&self, position: &ArgumentPosition) -> Option<&String> {
        match position {
            ArgumentPosition::Index(index) => self.dummies.get(*index),
            ArgumentPosition::Keyword(keyword) => self.dummies.iter().find(|dummy| dummy.as_str() == &**keyword),
        }
    }

    pub(crate) fn has_dummy(&self, name: &str) -> bool {
        self.dummies.iter().any(|dummy| dummy == name)
    }

    /// Returns the first declaration of an array in the unit.
    pub(crate) fn declaration(&self, array: &EntityId) -> Option<&ArrayDeclaration> {
        self.arrays.iter().find(|declaration| declaration.array == *array)
    }

    pub(crate) fn declares(&self, array: &EntityId) -> bool {
        self.declaration(array).is_some()
    }

    /// Returns the names of the procedures that may be called by another name, or get arguments which are not uses.
    pub(crate) fn indirect_callees(&self) -> impl Iterator<Item = &ResolvedName> {
        let procedures = self.mentions.iter().filter(|mention| mention.kind.is_indirect_call());
        procedures.map(|mention| &mention.name).filter(|name| !name.written.is_component())
    }

    /// Returns whether a statement of the unit gives a value to one of its integer variables or constants.
    pub(crate) fn defines(&self, name: &str) -> bool {
        let mut variables = self.definitions.iter().filter_map(IntegerDefinition::variable);
        variables.any(|variable| variable.name() == name && variable.owner_name() == self.path.name())
    }

    /// Returns a variable in the unit's [definitions](Target) with the file that tells its owner from namesakes.
    pub(crate) fn qualified(&self, variable: &EntityId) -> EntityId {
        if variable.unit().is_some() { variable.with_file(self.path.file()) } else { variable.clone() }
    }

    /// Returns the variables of [definitions](Target) that a name may denote: the unit's, its host's and a global one.
    pub(crate) fn meanings(&self, name: PartName<&str>) -> Vec<EntityId> {
        let scopes = self.path.ancestors().take(if name.is_component() { 0 } else { 2 });
        let global = EntityId::unresolved(name.text(), name.is_component());
        scopes.map(|scope| scope.entity(name.text())).chain([global]).collect()
    }

    /// Returns whether a name is that of a dummy argument, or of an integer that the unit defines.
    pub(crate) fn has_local(&self, name: &str) -> bool {
        self.has_dummy(name) || self.defines(name)
    }

    /// Returns the value of an integer constant that is the same in all builds.
    pub(crate) fn constant(&self, atom: &Atom) -> Option<i64> {
        let value = self.constants.get(atom).or_else(|| self.footprints.as_ref()?.constants.get(atom))?;
        let may_vary = atom.descendants().any(|part| self.configurable_constants.contains(part));
        (!may_vary).then_some(*value)
    }

    /// Returns whether a name is that of one of the unit's [constants](Self::constants).
    pub(crate) fn has_constant(&self, name: &str) -> bool {
        !self.constants.is_empty() && self.constants.contains_key(&Atom::variable(name))
    }

    /// Returns whether a condition of the unit restricts an integer variable.
    pub(crate) fn tests(&self, name: &str) -> bool {
        self.definitions
            .iter()
            .any(|definition| matches!(&definition.target, Target::Tested(tested) if **tested == *name))
    }

    /// Returns the terms outside subscripts that have a loop variable.
    pub(crate) fn counter_terms(&self) -> &[CounterTerm] {
        self.footprints.as_ref().map_or(&[], |footprints| &footprints.counter_terms)
    }

    /// Returns whether the unit holds nothing that a comparison needs.
    pub(crate) fn is_empty(&self) -> bool {
        self.arrays.is_empty()
            && self.statements.is_empty()
            && self.dummies.is_empty()
            && self.mentions.is_empty()
            && self.definitions.is_empty()
            && self.not_understood == 0
    }
}

/// The declaration of an array.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ArrayDeclaration {
    pub array: EntityId,
    /// The element type, such as `real(8)`.
    pub type_: Arc<Code>,
    pub kind: DeclarationKind,
    /// The bounds as written, one entry per dimension.
    pub bounds: Arc<[SymbolicSubscript]>,
    /// The values of the bounds, if they are all constant and some are named.
    pub constant_bounds: Option<Arc<[SymbolicSubscript]>>,
    pub written_bounds: WrittenBounds,
    pub is_optional: bool,
    pub is_target: bool,
    pub is_contiguous: bool,
    /// Whether the array may be accessed without being named, for example because it is ASYNCHRONOUS.
    pub is_volatile: bool,
    pub is_intent_in: bool,
    pub is_dummy_or_result: bool,
    /// Whether the declaration gives values to the elements.
    pub has_initial_value: bool,
    pub provenance: Provenance,
}

impl ArrayDeclaration {
    /// Returns whether the array is allocatable or a pointer, so that its bounds are passed with it.
    pub(crate) fn has_deferred_shape(&self) -> bool {
        self.bounds.iter().all(|bound| *bound == SymbolicSubscript::WHOLE) && self.kind != DeclarationKind::AssumedShape
    }
}

/// The ways in which a declaration gives an array its shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DeclarationKind {
    ExplicitShape,
    AssumedShape,
    AssumedSize,
    AssumedRank,
    ImpliedShape,
    Allocatable,
    Pointer,
    /// The bounds are `(:)`, and no attribute is known. This includes all allocatable and pointer components.
    DeferredShape,
}

impl DeclarationKind {
    /// Returns the name of the kind in messages and in JSON output.
    pub(crate) fn name(self) -> &'static str {
        match self {
            DeclarationKind::ExplicitShape => "explicit shape",
            DeclarationKind::AssumedShape => "assumed shape",
            DeclarationKind::AssumedSize => "assumed size",
            DeclarationKind::AssumedRank => "assumed rank",
            DeclarationKind::ImpliedShape => "implied shape",
            DeclarationKind::Allocatable => "allocatable",
            DeclarationKind::Pointer => "pointer",
            DeclarationKind::DeferredShape => "deferred shape",
        }
    }
}

/// A use of an array in its statement. The use may be a copy, in which a repair is tried.
#[derive(Clone, Copy)]
pub(crate) struct Site<'s, 'u> {
    pub unit: &'s UnitSnapshot,
    /// The index of the statement in its unit.
    pub index: usize,
    pub array_use: &'u ArrayUse,
}

impl<'s> Site<'s, '_> {
    pub(crate) fn statement(self) -> &'s StatementSnapshot {
        &self.unit.statements[self.index]
    }
}

impl ArrayUse {
    /// Returns the actual argument for a dummy argument of the procedure to which the use is passed.
    pub(crate) fn actual_argument(&self, callee: &UnitSnapshot, dummy: &str) -> Option<&SymbolicSum> {
        let mut arguments = self.call_arguments.as_deref()?.iter();
        let argument =
            arguments.find(|argument| callee.dummy_at(&argument.position).is_some_and(|name| name == dummy))?;
        Some(&argument.value)
    }
}
