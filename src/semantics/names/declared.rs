//! Unresolved declarations: the specification parts of scopes as they are written, generic over the name type `N`.
//!
//! The scopes of a tree use interned [`Name`]s, and module exports ([`ModuleSummary`]) use `String`s. Types are still
//! names and bounds are still `Constant` expressions. The next step resolves them.

use std::borrow::Borrow;
use std::collections::BTreeSet;
use std::hash::Hash;
use std::path::Path;

use camfort_source::Span;
use camfort_syntax::{Intent, Name, StatementId};
use rustc_hash::{FxHashMap, FxHashSet};
use serde::{Deserialize, Serialize};

use super::constant::Constant;
use super::symbol::BaseType;

/// A declared name.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Declared<N> {
    /// The name being declared.
    pub name: N,
    /// The kind of entity that the name denotes.
    pub kind: DeclaredKind<N>,
    /// The entity's type, if it has one.
    pub type_: Option<DeclaredType<N>>,
    /// The entity's shape, if it is an array.
    pub shape: Option<DeclaredShape<N>>,
    /// The entity's attributes.
    pub attributes: Properties,
    /// The location of the declaration, or `None` in a module summary.
    pub location: Option<Span>,
}

/// The kind of entity that a name declares.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum DeclaredKind<N> {
    /// A variable. This is the default.
    Data,
    /// A named constant and its value.
    Parameter(Constant<N>),
    /// A function, with its interface when it is in this file.
    Function(Option<Box<DeclaredInterface<N>>>),
    /// A subroutine, with its interface when it is in this file.
    Subroutine(Option<Box<DeclaredInterface<N>>>),
    /// A procedure declared with EXTERNAL or `procedure(…)`.
    External,
    /// A procedure declared with INTRINSIC.
    Intrinsic,
    /// `procedure(…), pointer`.
    ProcedurePointer,
    /// A generic name, with the names of its specific procedures. If a specific procedure has the same name as the
    /// generic, the second field holds its interface.
    Generic(Vec<N>, Option<Box<DeclaredInterface<N>>>),
    /// A derived type, as an index into the types of the file or of the module summary.
    DerivedType(u32),
    /// A namelist group.
    Namelist,
    /// The name of a module, as seen inside that module.
    Module,
    /// A construct's name.
    ConstructName,
}

/// Attributes of a data object.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, Hash)]
#[allow(missing_docs, reason = "each is named after its attribute")]
pub struct Properties {
    pub dummy: bool,
    pub result: bool,
    pub intent: Option<Intent>,
    pub in_common: bool,
    pub pointer: bool,
    pub allocatable: bool,
    pub target: bool,
    pub optional: bool,
    pub value: bool,
    /// Whether the object has the SAVE attribute or an initial value.
    pub saved: bool,
    /// Whether the object has DEC's attribute AUTOMATIC, so that no compiler option saves it.
    pub automatic: bool,
    pub volatile: bool,
    /// Whether the object has an attribute of CUDA Fortran that can select a specific procedure, such as DEVICE.
    pub cuda: bool,
    pub protected: bool,
    pub equivalenced: bool,
    /// Whether an expression gives the length of a string.
    pub explicit_length: bool,
}

/// A type as written.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct DeclaredType<N> {
    /// The base type, without its kind.
    pub base: DeclaredBase<N>,
    /// The kind parameter.
    pub kind: Option<Constant<N>>,
    /// Length of a CHARACTER.
    pub length: Option<Constant<N>>,
}

/// A declared type without its kind and length.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum DeclaredBase<N> {
    /// An intrinsic or unknown type.
    Known(BaseType),
    /// `type(name)`, `record /name/`.
    Derived(N),
    /// `class(name)`.
    Class(N),
    /// An unnamed nested DEC structure: index into the types of the file or summary.
    Structure(u32),
}

/// The rank and bounds of an array, as written in its declaration.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct DeclaredShape<N> {
    /// The bounds of each dimension. The list is empty for an assumed rank, or if only the rank is declared.
    pub dimensions: Vec<DeclaredBounds<N>>,
    /// The rank: the number of dimensions, 0 for assumed rank, or the `n` of Fortran 2023's `rank(n)`.
    pub rank: Constant<N>,
}

/// Bounds of one dimension as written.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct DeclaredBounds<N> {
    /// The lower bound, or `None` for a deferred shape, whose bounds are set by allocation.
    pub lower: Option<Constant<N>>,
    /// The upper bound, if the declaration specifies one.
    pub upper: Option<Constant<N>>,
}

/// A procedure's interface as declared.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct DeclaredInterface<N> {
    /// The dummy arguments in order. An alternate return is `None`.
    pub dummies: Vec<Option<Declared<N>>>,
    /// A function's result.
    pub result: Option<Declared<N>>,
    /// Whether the procedure is ELEMENTAL.
    pub is_elemental: bool,
    /// Whether the procedure is PURE, SIMPLE, or ELEMENTAL without IMPURE.
    pub is_pure: bool,
    /// Whether this is an interface body for an external procedure that the linker finds by its Fortran name.
    pub is_external: bool,
    /// Whether this is the interface body of a procedure with BIND(C).
    pub is_bind_c: bool,
}

/// A type-bound procedure (R748), a generic binding or a final procedure.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, Hash)]
pub struct DeclaredBinding<N> {
    /// The binding's name.
    pub name: N,
    /// The procedure that implements the binding, or `None` for a generic or deferred binding.
    pub target: Option<N>,
    /// The specific bindings of a generic binding; otherwise empty.
    pub specifics: Vec<N>,
    /// The passed-object dummy argument.
    pub passed_object: PassedObject<N>,
    /// Whether this is a final procedure (R753). Its name is not a member of the type.
    pub is_final: bool,
}

/// The dummy argument that the object is passed to (clause 7.5.4.5).
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, Hash)]
pub enum PassedObject<N> {
    /// The object is passed as the first dummy argument.
    First,
    /// The object is passed as the dummy argument with this name: `pass(name)`.
    Named(N),
    /// The object is not passed (NOPASS).
    NoPass,
}

impl<N> DeclaredBinding<N> {
    /// Returns the binding with `rename` applied to each name.
    pub fn map<M>(&self, rename: &impl Fn(&N) -> Option<M>) -> Option<DeclaredBinding<M>> {
        let passed_object = match &self.passed_object {
            PassedObject::First => PassedObject::First,
            PassedObject::Named(name) => PassedObject::Named(rename(name)?),
            PassedObject::NoPass => PassedObject::NoPass,
        };
        let specifics = self.specifics.iter().filter_map(rename).collect();
        let (name, target) = (rename(&self.name)?, self.target.as_ref().and_then(rename));
        Some(DeclaredBinding { name, target, specifics, passed_object, is_final: self.is_final })
    }
}

/// A derived type as declared.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct DeclaredDerivedType<N> {
    /// The type's name, or `None` for an unnamed DEC structure.
    pub name: Option<N>,
    /// The parent type, from `extends(parent)`.
    pub parent: Option<N>,
    /// The type's components.
    pub components: Vec<Declared<N>>,
    /// The type's specific and generic bindings.
    pub bindings: Vec<DeclaredBinding<N>>,
    /// The functions of the generic interface that has the type's name.
    pub constructors: Vec<N>,
    /// Whether other units may define the same type again, as SEQUENCE allows.
    pub is_repeatable: bool,
    /// Whether the definition contains an unparsed statement, so the type may have further components.
    pub is_incomplete: bool,
}

/// A USE statement.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct DeclaredUse<N: Eq + Hash> {
    /// The name of the used module.
    pub module: N,
    /// Whether the statement has an ONLY list.
    pub only: bool,
    /// A map from the local name of each listed item to its name in the module.
    pub remote_by_local: FxHashMap<N, N>,
    /// The names that are renamed, and therefore not visible under their original names. Without an ONLY list, they
    /// include the renames in the scope's other USE statements for the module.
    pub renamed: FxHashSet<N>,
    /// The id of the USE statement (0 in a module summary), and the span of the module's name in it.
    pub location: (StatementId, Span),
}

impl<N: Clone + Eq + Hash> DeclaredUse<N> {
    /// Returns the name that `local` has in the used module, or `None` if this statement does not import it.
    pub fn remote_name<'a, Q: Eq + Hash + ?Sized>(&'a self, local: &'a Q) -> Option<&'a Q>
    where
        N: Borrow<Q>,
    {
        match self.remote_by_local.get(local) {
            Some(remote) => Some(remote.borrow()),
            None if self.only || self.renamed.contains(local) => None,
            None => Some(local),
        }
    }
}

impl DeclaredUse<String> {
    /// Creates a synthetic USE statement that imports all public names of a module.
    pub fn importing_all(module: String) -> Self {
        DeclaredUse {
            module,
            only: false,
            remote_by_local: Default::default(),
            renamed: Default::default(),
            location: (StatementId::default(), Span::default()),
        }
    }
}

/// The default accessibility of a module's names, and the names that override it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Accessibility<N: Eq + Hash> {
    /// Whether the module has a PRIVATE statement without a list.
    pub default_private: bool,
    /// For each name that is explicitly declared PUBLIC or PRIVATE, whether it is PRIVATE.
    pub is_private_by_name: FxHashMap<N, bool>,
}

impl<N: Eq + Hash> Default for Accessibility<N> {
    fn default() -> Self {
        Accessibility { default_private: false, is_private_by_name: FxHashMap::default() }
    }
}

impl<N: Eq + Hash> Accessibility<N> {
    /// Returns whether a name is visible to users of the module.
    pub fn is_public<Q: Eq + Hash + ?Sized>(&self, name: &Q) -> bool
    where
        N: Borrow<Q>,
    {
        !self.is_private_by_name.get(name).copied().unwrap_or(self.default_private)
    }
}

/// The exported declarations of a module or submodule, as owned data. A summary with an empty name holds the file's
/// external functions.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct ModuleSummary {
    /// The lower-case name, or `ancestor:name` for a submodule.
    pub name: String,
    /// The file that defines the module.
    pub file: std::path::PathBuf,
    /// For a submodule, the summary name of its parent module or submodule.
    pub host: Option<String>,
    /// The module's USE statements.
    pub uses: Vec<DeclaredUse<String>>,
    /// The PUBLIC and PRIVATE declarations.
    pub access: Accessibility<String>,
    /// The names that the module's specification part declares, in order.
    pub symbols: Vec<Declared<String>>,
    /// Indices into `symbols`, in the order in which statements mention them. A name's declaration is complete at its
    /// last mention.
    pub mention_order: Vec<u32>,
    /// The derived types that the module defines.
    pub types: Vec<DeclaredDerivedType<String>>,
    /// Whether the module may declare more names, because a statement could not be parsed or an include file is
    /// missing.
    pub is_incomplete: bool,
    /// A hash of the module's statements. Copies of a module in several files have the same hash.
    pub fingerprint: u64,
    /// Whether the summary combines several preprocessor configurations. Otherwise it describes the primary
    /// configuration.
    pub is_merged: bool,
    /// The external functions of the file. Only the summary with an empty name has any.
    pub external_functions: Vec<ExternalFunction>,
    /// The macros of the file. A summary that has them describes no module.
    pub macros: Option<Box<FileMacros>>,
}

/// The macros by which a switch in one file can change the modules of another.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
pub struct FileMacros {
    /// Those that `#if` compares with literals.
    pub compared: BTreeSet<String>,
    /// Those that are defined as a number, and that the declarations of a module use.
    pub in_declarations: Vec<String>,
}

impl FileMacros {
    /// Returns the summary that carries these macros into the index of a project, unless there are none.
    pub fn into_summary(self, file: &Path) -> Option<ModuleSummary> {
        if self == FileMacros::default() {
            return None;
        }
        Some(ModuleSummary { file: file.to_path_buf(), macros: Some(Box::new(self)), ..ModuleSummary::default() })
    }
}

impl ModuleSummary {
    /// Makes the values of the named constants with some lower-case names unknown.
    #[must_use]
    pub fn without_values(mut self, is_unknown: &dyn Fn(&str) -> bool) -> Self {
        for symbol in self.symbols.iter_mut().filter(|symbol| is_unknown(&symbol.name)) {
            if let DeclaredKind::Parameter(value) = &mut symbol.kind {
                *value = Constant::Unknown;
            }
        }
        self
    }
}

/// The summary of an external function, for use by other files.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct ExternalFunction {
    /// The lower-case name.
    pub name: String,
    /// Whether the function evidently has side effects: it is not PURE, and it calls subroutines or performs I/O. Its
    /// body then need not be analysed.
    pub has_side_effects: bool,
    /// A hash of the function's statements. Copies of a function in several files have the same hash.
    pub fingerprint: u64,
}

impl<N: Clone> Declared<N> {
    /// Creates a declaration that has only a name.
    pub fn new(name: N, location: Option<Span>) -> Self {
        Declared {
            name,
            kind: DeclaredKind::Data,
            type_: None,
            shape: None,
            attributes: Properties::default(),
            location,
        }
    }

    /// Returns the declaration under the new `name`, with `rename` applied to the names inside it, and without its
    /// location. Names that `rename` does not map become unknown.
    pub fn map<M: Clone>(&self, name: M, rename: &impl Fn(&N) -> Option<M>) -> Declared<M> {
        let map_interface =
            |interface: &Option<Box<DeclaredInterface<N>>>| Some(Box::new(interface.as_ref()?.map(rename)));
        let kind = match &self.kind {
            DeclaredKind::Data => DeclaredKind::Data,
            DeclaredKind::Parameter(value) => DeclaredKind::Parameter(value.map(rename)),
            DeclaredKind::Function(interface) => DeclaredKind::Function(map_interface(interface)),
            DeclaredKind::Subroutine(interface) => DeclaredKind::Subroutine(map_interface(interface)),
            DeclaredKind::External => DeclaredKind::External,
            DeclaredKind::Intrinsic => DeclaredKind::Intrinsic,
            DeclaredKind::ProcedurePointer => DeclaredKind::ProcedurePointer,
            DeclaredKind::Generic(specifics, interface) => {
                DeclaredKind::Generic(specifics.iter().filter_map(rename).collect(), map_interface(interface))
            }
            DeclaredKind::DerivedType(index) => DeclaredKind::DerivedType(*index),
            DeclaredKind::Namelist => DeclaredKind::Namelist,
            DeclaredKind::Module => DeclaredKind::Module,
            DeclaredKind::ConstructName => DeclaredKind::ConstructName,
        };
        let type_ = self.type_.as_ref().map(|type_| type_.map(rename));
        let shape = self.shape.as_ref().map(|shape| shape.map(rename));
        Declared { name, kind, type_, shape, attributes: self.attributes, location: None }
    }
}

impl<N: Clone> DeclaredType<N> {
    /// Creates a type without a kind or length.
    pub fn plain(base: BaseType) -> Self {
        DeclaredType { base: DeclaredBase::Known(base), kind: None, length: None }
    }

    fn map<M>(&self, rename: &impl Fn(&N) -> Option<M>) -> DeclaredType<M> {
        let unknown = DeclaredBase::Known(BaseType::Unknown);
        let base = match &self.base {
            DeclaredBase::Known(base) => DeclaredBase::Known(*base),
            DeclaredBase::Derived(name) => rename(name).map_or(unknown, DeclaredBase::Derived),
            DeclaredBase::Class(name) => rename(name).map_or(unknown, DeclaredBase::Class),
            DeclaredBase::Structure(index) => DeclaredBase::Structure(*index),
        };
        let map_parameter = |value: &Option<Constant<N>>| value.as_ref().map(|value| value.map(rename));
        DeclaredType { base, kind: map_parameter(&self.kind), length: map_parameter(&self.length) }
    }
}

impl<N: Clone> DeclaredShape<N> {
    fn map<M>(&self, rename: &impl Fn(&N) -> Option<M>) -> DeclaredShape<M> {
        let bound = |bound: &Option<Constant<N>>| bound.as_ref().map(|bound| bound.map(rename));
        let bounds =
            |bounds: &DeclaredBounds<N>| DeclaredBounds { lower: bound(&bounds.lower), upper: bound(&bounds.upper) };
        DeclaredShape { dimensions: self.dimensions.iter().map(bounds).collect(), rank: self.rank.map(rename) }
    }
}

impl<N: Clone> DeclaredInterface<N> {
    /// Converts the names in the interface. A dummy argument that `rename` does not map keeps its name, and references
    /// to it in other declarations become unknown.
    fn map<M: Clone>(&self, rename: &impl Fn(&N) -> Option<M>) -> DeclaredInterface<M> {
        let dummy = |dummy: &Declared<N>| rename(&dummy.name).map(|name| dummy.map(name, rename));
        DeclaredInterface {
            dummies: self.dummies.iter().map(|declaration| declaration.as_ref().and_then(dummy)).collect(),
            result: self.result.as_ref().and_then(dummy),
            is_elemental: self.is_elemental,
            is_pure: self.is_pure,
            is_external: self.is_external,
            is_bind_c: self.is_bind_c,
        }
    }
}

impl<N: Clone> DeclaredDerivedType<N> {
    /// Returns the type with `rename` applied to each name.
    pub fn map<M: Clone>(&self, rename: &impl Fn(&N) -> Option<M>) -> DeclaredDerivedType<M> {
        let component = |component: &Declared<N>| rename(&component.name).map(|name| component.map(name, rename));
        DeclaredDerivedType {
            name: self.name.as_ref().and_then(rename),
            parent: self.parent.as_ref().and_then(rename),
            components: self.components.iter().filter_map(component).collect(),
            bindings: self.bindings.iter().filter_map(|binding| binding.map(rename)).collect(),
            constructors: self.constructors.iter().filter_map(rename).collect(),
            is_repeatable: self.is_repeatable,
            is_incomplete: self.is_incomplete,
        }
    }
}

/// Converts the names in a USE statement to strings.
pub fn use_as_text(import: &DeclaredUse<Name>, text: &impl Fn(&Name) -> String) -> DeclaredUse<String> {
    DeclaredUse {
        module: text(&import.module),
        only: import.only,
        remote_by_local: import.remote_by_local.iter().map(|(local, remote)| (text(local), text(remote))).collect(),
        renamed: import.renamed.iter().map(text).collect(),
        location: (StatementId::default(), Span::default()),
    }
}
