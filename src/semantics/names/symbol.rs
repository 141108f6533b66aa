//! Symbols, with their types and shapes, and the classification of references.
//!
//! A *symbol* is one named entity of one scope. A *shape* is the rank and bounds of an array. A *part class* is the
//! meaning of one part of `a(i)%b(j)` after name resolution.

use std::sync::Arc;

use camfort_source::Span;
use camfort_syntax::{Argument, Intent, Name, NameTable, StatementId};
use oxc_index::define_index_type;
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use super::declared::{DeclaredBinding, Properties};
use crate::identity::{DerivedTypeId, UnitPath};

define_index_type! {
    /// Index of a scope in one [`Resolved`](super::Resolved).
    pub struct ScopeId = u32;
}

define_index_type! {
    /// Index of a symbol in one [`Resolved`](super::Resolved).
    pub struct SymbolId = u32;
}

define_index_type! {
    /// Index of a derived type in one [`Resolved`](super::Resolved). The types of the project's modules come first,
    /// then those of the file's modules, then those of its other scopes.
    pub struct TypeId = u32;
}

/// The entity that a name in a file denotes.
#[derive(Clone, Debug)]
pub struct Symbol {
    /// The name, as known in this scope.
    pub name: Name,
    /// The scope that owns the symbol: the host for a host-associated name, and the scope with the USE for a
    /// use-associated name.
    pub scope: ScopeId,
    /// The kind of entity.
    pub kind: SymbolKind,
    /// The symbol's declared or implicit type. For a function, this is the type of the result.
    pub type_: Option<SymbolType>,
    /// The symbol's shape, if it is an array. For an undeclared name (`declaration_span` is `None` and `use_associated`
    /// is false), the shape is inferred from the name's use on the left side of an assignment.
    pub shape: Option<Shape>,
    /// The location of the symbol's first declaration in this file, or `None` for implicit and use-associated names.
    pub declaration_span: Option<Span>,
    /// Whether the name is undeclared and may come from a missing module or include file, or from an unparsed
    /// statement.
    pub is_doubtful: bool,
    /// Whether the symbol is a dummy argument.
    pub is_dummy: bool,
    /// Whether the symbol is the result variable of a function (or of an ENTRY of a function).
    pub is_result: bool,
    /// The INTENT attribute of a dummy argument, if it has one.
    pub intent: Option<Intent>,
    /// Whether the variable is in a COMMON block.
    pub in_common: bool,
    /// The index of the variable's [block](super::Resolved::common_block) in its scope, and its own index in the block.
    pub(super) common_place: Option<(u32, u32)>,
    /// Whether the symbol comes from a module through USE, or is owned by the specification part of a module or
    /// submodule.
    pub use_associated: bool,
    /// Whether the symbol has the POINTER attribute.
    pub is_pointer: bool,
    /// Whether the symbol has the ALLOCATABLE attribute.
    pub is_allocatable: bool,
    /// Whether the symbol has the TARGET attribute.
    pub is_target: bool,
    /// Whether the symbol has the OPTIONAL attribute.
    pub is_optional: bool,
    /// Whether the symbol has the VALUE attribute.
    pub is_value: bool,
    /// Whether the variable has the SAVE attribute or an initial value, its scope has a SAVE statement without a
    /// list, or the dialect saves local variables.
    pub is_saved: bool,
    /// Whether only the dialect saves the variable.
    pub is_saved_by_dialect: bool,
    /// Whether the variable is VOLATILE, ASYNCHRONOUS, BIND or CUDA's SHARED, or an argument of LOC, so it may change
    /// without appearing in a statement.
    pub is_volatile: bool,
    /// Whether the variable is PROTECTED, so that only its own module may define it.
    pub is_protected: bool,
    /// Whether the variable is in an EQUIVALENCE set, or is a Cray pointee.
    pub is_equivalenced: bool,
    pub(super) has_explicit_length: bool,
    /// Another visible symbol for the same module variable, under another name or from an enclosing scope.
    pub same_as: Option<SymbolId>,
    /// The elements of a named constant that is an array of integers of rank 1.
    pub elements: Option<Arc<[i64]>>,
    /// The value of a real named constant, or its first elements if it is an array, as far as they can be evaluated.
    pub real_values: Option<Arc<[f64]>>,
}

impl Symbol {
    /// Returns the value of the element with a number (from 0) of a real named constant.
    pub fn real_element(&self, number: usize) -> Option<f64> {
        super::constant::real_element(self.real_values.as_ref()?, number)
    }

    /// Returns whether the symbol is a dummy string whose length is an expression of unknown value. Unlike one of
    /// assumed length, it may be shorter than its actual argument.
    pub fn has_computed_length(&self) -> bool {
        self.is_dummy && self.has_unknown_explicit_length()
    }

    fn has_unknown_explicit_length(&self) -> bool {
        self.has_explicit_length && self.type_.is_some_and(|type_| type_.is_character() && type_.length.is_none())
    }

    /// Returns whether the symbol is an array with a bound that is not known to be constant.
    pub fn has_unknown_bounds(&self) -> bool {
        let mut bounds = self.shape.iter().flat_map(|shape| &shape.bounds);
        bounds.any(|bounds| bounds.lower.is_none() || bounds.upper.is_none())
    }

    /// Returns whether a local variable may be an automatic data object (Fortran 2023, 8.3). Its size may also be a
    /// constant whose value is not known.
    pub fn may_be_automatic(&self) -> bool {
        (self.has_unknown_bounds() || self.has_unknown_explicit_length()) && !self.is_allocatable && !self.is_pointer
    }

    /// Returns whether the symbol is a scalar variable. An associate name does not count.
    pub fn is_scalar_variable(&self) -> bool {
        matches!(self.kind, SymbolKind::Variable) && self.shape.is_none()
    }

    /// Returns whether the symbol is known to have an intrinsic type.
    pub fn has_intrinsic_type(&self) -> bool {
        self.type_.and_then(SymbolType::intrinsic).is_some()
    }

    /// Returns the number of bytes that a variable takes in a COMMON block, if its type and bounds are known.
    pub fn byte_size(&self) -> Option<i64> {
        let type_ = self.type_?;
        let element_size = if type_.is_character() { type_.length.unwrap_or(1) } else { type_.bytes()? };
        if self.is_pointer {
            return Some(element_size);
        }
        let mut bounds = self.shape.iter().flat_map(|shape| &shape.bounds);
        bounds.try_fold(element_size, |size, bounds| size.checked_mul(bounds.extent()?))
    }

    /// Returns whether another name may denote the variable's storage, through a pointer or EQUIVALENCE.
    pub fn may_have_aliases(&self) -> bool {
        self.is_pointer || self.is_target || self.is_equivalenced
    }

    /// Returns whether the declaration was not found, so that a missing module or include file may have it.
    pub fn may_be_undeclared(&self) -> bool {
        self.is_doubtful || matches!(self.kind, SymbolKind::Unknown)
    }

    /// Returns whether the declaration of a dummy argument keeps its procedure from changing the actual argument.
    /// INTENT(IN) does not protect the target of a pointer (8.5.10).
    pub fn is_input(&self) -> bool {
        self.is_value || self.intent == Some(Intent::In) && !self.is_pointer
    }

    /// Returns whether the upper bound of a dimension, counted from 0, stands for `*` and so is not a limit.
    pub fn is_placeholder_bound(&self, dimension: usize) -> bool {
        self.shape.as_ref().is_some_and(|shape| shape.has_placeholder_bound && dimension + 1 == usize::from(shape.rank))
    }
}

/// The kind of entity that a symbol denotes.
#[derive(Clone, Debug, Hash)]
pub enum SymbolKind {
    /// A variable, which may be a function's result variable.
    Variable,
    /// A named constant, with its value if it is an integer scalar that can be evaluated.
    Parameter(Option<i64>),
    /// A function. This includes external functions that are known only from their use.
    Function {
        /// The function's interface, if it is known.
        interface: Option<Arc<ProcedureInterface>>,
    },
    /// A subroutine.
    Subroutine {
        /// The subroutine's interface, if it is known.
        interface: Option<Arc<ProcedureInterface>>,
    },
    /// A statement function (R1544).
    StatementFunction {
        /// The statement that defines the function.
        statement: StatementId,
    },
    /// An intrinsic procedure.
    Intrinsic,
    /// A procedure declared with EXTERNAL, or with `procedure(…)` but not POINTER.
    ExternalProcedure,
    /// A procedure pointer.
    ProcedurePointer,
    /// A generic name and its specific procedures.
    Generic {
        /// The specific procedures' names, in order.
        specifics: Arc<[String]>,
        /// The interface of the specific procedure that has the same name as the generic, if there is one.
        namesake_interface: Option<Arc<ProcedureInterface>>,
    },
    /// The name of a module or submodule, as seen inside that unit.
    Module,
    /// A derived type or DEC structure. The symbol's `type_` field identifies the type.
    DerivedType,
    /// A namelist group.
    Namelist,
    /// A construct's name.
    ConstructName,
    /// An associate name, introduced by ASSOCIATE, SELECT TYPE, SELECT RANK or CHANGE TEAM.
    AssociateName {
        /// The statement that contains the selector, such as the ASSOCIATE statement.
        statement: StatementId,
        /// The index of the `name => selector` pair that introduces this name, within its statement.
        index: u32,
        /// The selector's variable, if the selector is a plain name.
        whole_variable: Option<SymbolId>,
    },
    /// A name from a missing module or include file, or from an unparsed statement.
    Unknown,
}

impl SymbolKind {
    /// Returns the interface of a procedure, if it is known.
    pub fn interface(&self) -> Option<&Arc<ProcedureInterface>> {
        if let SymbolKind::Function { interface } | SymbolKind::Subroutine { interface } = self {
            interface.as_ref()
        } else {
            None
        }
    }
}

/// A resolved type with its kind and length.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize, Hash)]
pub struct SymbolType {
    /// The base type, without its kind.
    pub base: BaseType,
    /// The kind, if it is specified and can be computed. `real*8` has kind 8.
    pub kind: Option<i64>,
    /// Length of a CHARACTER, when it can be computed.
    pub length: Option<i64>,
}

impl SymbolType {
    /// Creates a type without explicit kind and length.
    pub fn plain(base: BaseType) -> Self {
        SymbolType { base, kind: None, length: None }
    }

    /// Returns the derived type, if its declaration was found.
    pub fn derived(&self) -> Option<TypeId> {
        if let BaseType::Derived(id) | BaseType::Class(id) = self.base { Some(id) } else { None }
    }

    /// Returns whether the type is INTEGER (or BYTE).
    pub fn is_integer(&self) -> bool {
        matches!(self.base, BaseType::Integer | BaseType::Byte)
    }

    /// Returns whether the type is REAL or DOUBLE PRECISION.
    pub fn is_real(&self) -> bool {
        matches!(self.base, BaseType::Real | BaseType::DoublePrecision)
    }

    /// Returns the size in bytes on common machines, where kinds count bytes. Returns `None` for CHARACTER and derived
    /// types.
    pub fn bytes(&self) -> Option<i64> {
        let kind = |default: i64| self.kind.unwrap_or(default);
        match self.base {
            BaseType::Integer | BaseType::Real | BaseType::Logical => Some(kind(4)),
            BaseType::DoublePrecision => Some(kind(8)),
            BaseType::Complex => Some(2 * kind(4)),
            BaseType::DoubleComplex => Some(2 * kind(8)),
            BaseType::Byte => Some(1),
            BaseType::Character
            | BaseType::Derived(_)
            | BaseType::Class(_)
            | BaseType::Unlimited
            | BaseType::Unknown => None,
        }
    }

    /// Returns whether the type is CHARACTER.
    pub fn is_character(&self) -> bool {
        self.base == BaseType::Character
    }
}

/// A resolved type without its kind and length.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize, Hash)]
#[allow(missing_docs, reason = "the intrinsic ones are named after their types")]
pub enum BaseType {
    Integer,
    Real,
    DoublePrecision,
    Complex,
    DoubleComplex,
    Character,
    Logical,
    Byte,
    /// `type(t)`, `record /t/`.
    Derived(TypeId),
    /// `class(t)`.
    Class(TypeId),
    /// An unlimited polymorphic or assumed type: `class(*)` or `type(*)`.
    Unlimited,
    /// A type that cannot be determined: a derived type that was not found, a macro, or `typeof(…)`.
    Unknown,
}

impl BaseType {
    /// Returns whether the type is CHARACTER, REAL or COMPLEX, in any precision. A value of such a type is never an
    /// array size.
    pub fn is_character_or_floating(self) -> bool {
        SymbolType::plain(self).intrinsic().is_some_and(|type_| type_.category.is_data())
    }
}

/// Rank and bounds of an array.
#[derive(Clone, PartialEq, Eq, Debug, Default, Hash)]
pub struct Shape {
    /// The rank, 0 when it is assumed (`..`).
    pub rank: u8,
    /// One entry per dimension; empty when nothing but the rank is known.
    pub bounds: Vec<Bounds>,
    /// Whether the declaration specifies the extent of a dimension other than the last, as an explicit shape does. The
    /// extent need not be constant.
    pub is_explicit: bool,
    /// Whether some upper bound is a constant but not a literal, as in `a(nmax)`. Such a size may depend on the build.
    pub has_named_bounds: bool,
    /// Whether an upper bound involves a named constant whose value is 0, as in `a(nmax)` with `nmax = 0`.
    pub has_zero_capacity: bool,
    /// Whether the last upper bound stands for `*`, as in the dummy argument `x(1)` of old code. This is set only for a
    /// variable that the file itself declares.
    pub has_placeholder_bound: bool,
}

impl Shape {
    /// Creates a shape with unknown bounds.
    pub fn with_rank(rank: usize) -> Self {
        Shape { rank: rank.min(usize::from(u8::MAX)) as u8, ..Shape::default() }
    }
}

/// Bounds of one dimension.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Hash)]
pub struct Bounds {
    /// The lower bound, if it is constant. It defaults to 1 for an explicit shape, an assumed size or an assumed shape.
    pub lower: Option<i64>,
    /// The upper bound, if it is constant.
    pub upper: Option<i64>,
}

impl Bounds {
    /// Returns the number of elements in the dimension, if both bounds are constant.
    pub fn extent(self) -> Option<i64> {
        Some(self.upper?.checked_sub(self.lower?)?.checked_add(1)?.max(0))
    }
}

/// The interface of a procedure.
#[derive(Clone, Debug, Default, Hash)]
pub struct ProcedureInterface {
    /// Dummy arguments in order; an alternate return has the name `*`.
    pub dummies: Vec<TypedEntity>,
    /// A function's result.
    pub result: Option<TypedEntity>,
    /// Whether the procedure is ELEMENTAL.
    pub is_elemental: bool,
    /// Whether the procedure is PURE, SIMPLE, or ELEMENTAL without IMPURE.
    pub is_pure: bool,
    /// Whether this is an interface body for an external procedure that the linker finds by its Fortran name.
    pub is_external: bool,
    /// Whether this is the interface body of a procedure with BIND(C).
    pub is_bind_c: bool,
}

impl ProcedureInterface {
    /// Returns whether a C function with this interface can change only its arguments. A C function can reach module
    /// variables only through BIND or a pointer (Fortran 2023, 18.9), unless it receives a procedure to call.
    pub fn changes_arguments_only(&self) -> bool {
        let is_intrinsic = |type_: SymbolType| type_.derived().is_none() && type_.base != BaseType::Unknown;
        self.is_bind_c && self.dummies.iter().all(|dummy| !dummy.is_procedure && dummy.type_.is_some_and(is_intrinsic))
    }

    /// Returns the dummy argument that corresponds to an actual argument.
    pub fn dummy_for(&self, argument: &Argument, position: usize, names: &NameTable) -> Option<&TypedEntity> {
        let dummies = self.dummies.iter().map(|dummy| dummy.name.as_str());
        self.dummies.get(argument.dummy_index(position, dummies, names)?)
    }
}

/// A dummy argument or function result in an interface, or a component of a derived type.
#[derive(Clone, Debug, Hash)]
pub struct TypedEntity {
    /// The lower-case name.
    pub name: String,
    /// The entity's type, if it has one.
    pub type_: Option<SymbolType>,
    /// The entity's shape, if it is an array. Bounds that depend on other dummy arguments are unknown.
    pub shape: Option<Shape>,
    /// The entity's attributes, including INTENT.
    pub attributes: Properties,
    /// Whether this is a dummy procedure or a procedure pointer.
    pub is_procedure: bool,
}

/// A derived type or DEC structure.
#[derive(Clone, Debug, Default)]
pub struct DerivedTypeTable {
    /// The lower-case name; empty for an unnamed DEC structure.
    pub name: String,
    /// The parent type, from `extends(parent)`.
    pub parent: Option<TypeId>,
    /// Whether the type may have further components, because its parent type was not found or its definition contains
    /// an unparsed statement.
    pub is_incomplete: bool,
    /// Components in order, without inherited ones.
    pub components: Vec<TypedEntity>,
    /// The module that defines the type, or `None` if the type is not defined in a module.
    pub module: Option<String>,
    /// Type-bound procedures in order.
    pub bindings: Vec<DeclaredBinding<String>>,
    /// The functions of the generic interface that has the type's name, by their names in the type's module.
    pub constructors: Vec<String>,
    /// Components and bindings by name.
    pub(super) by_name: FxHashMap<String, MemberIndex>,
    /// See [`DerivedTypeId::unit`].
    pub(super) unit: Option<UnitPath>,
}

impl DerivedTypeTable {
    /// Returns the identity of the type in all files.
    pub fn identity(&self) -> DerivedTypeId {
        DerivedTypeId { name: self.name.as_str().into(), unit: self.unit.clone(), file: None }
    }

    pub(super) fn add_component(&mut self, component: TypedEntity) {
        self.by_name.insert(component.name.clone(), MemberIndex::Component(self.components.len() as u32));
        self.components.push(component);
    }
}

/// The index of a component or type-bound procedure.
#[derive(Clone, Copy, Debug)]
pub(super) enum MemberIndex {
    /// An index into `components`.
    Component(u32),
    /// An index into `bindings`.
    Binding(u32),
}

/// The meaning of one part of a reference, such as `a(i)` or `b(j)` in `a(i)%b(j)`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PartClass {
    /// A scalar variable or component.
    Scalar,
    /// An array. The first parenthesised list after the name, if any, holds the subscripts.
    Array {
        /// The declared rank, or 0 for assumed rank.
        rank: u32,
    },
    /// A substring of a scalar CHARACTER, as in `s(1:3)`.
    Substring,
    /// A user function: module, internal, external, generic, or a procedure component.
    Function,
    /// A statement function.
    StatementFunction,
    /// An intrinsic function.
    Intrinsic,
    /// A structure constructor, R756.
    StructureConstructor,
    /// A scalar named constant.
    Constant,
    /// A part whose meaning could not be determined.
    Unknown,
}

/// A problem that name resolution reports.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum NameNote {
    /// F004: a module that is neither in the project nor a known external module. Reported once per module and file.
    ModuleNotFound(String),
    /// Modules that use each other, as `a -> b -> a`. Reported once per cycle, at a USE in its alphabetically first
    /// module.
    CircularUse(String),
}
