//! The target of a call, and its dummy arguments.

use std::rc::Rc;

use camfort_project::program::effects::EffectSummary;
use camfort_semantics::names::{ProcedureInterface, TypedEntity};
use camfort_syntax::Intent;
use camfort_syntax::intrinsics::{MPI_PREFIXES, NETCDF_PREFIXES};

use crate::program::{Entity, File, ProgramUnit};
use crate::value::Type;

/// A procedure, as far as it is known.
#[derive(Clone, Debug)]
pub(crate) struct Callee<'p> {
    pub(crate) name: Rc<str>,
    pub(crate) body: Option<ProgramUnit<'p>>,
    /// The explicit interface, with the file in which its derived types can be looked up.
    pub(crate) interface: Option<(&'p File, &'p ProcedureInterface)>,
    /// The frame of the host of an internal procedure.
    pub(crate) host: Option<usize>,
    /// Whether an array element may stand for the rest of its array if nothing is known about the dummy argument.
    pub(crate) takes_sequences: bool,
    /// Whether the procedure is known to have no side effects, although it has no interface.
    pub(crate) is_pure: bool,
    /// Whether the procedure is intrinsic, or is an operation on a value whose type is missing.
    pub(crate) is_intrinsic: bool,
    /// The type of the result according to the caller.
    pub(crate) result_type: Type,
}

/// The facts about a dummy argument that matter if the callee is not inlined.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Dummy<'p> {
    pub(crate) name: &'p str,
    pub(crate) intent: Option<Intent>,
    pub(crate) is_array: bool,
    /// Whether the callee may mention the dummy argument outside its declaration.
    pub(crate) is_used: bool,
    pub(crate) may_change: bool,
    pub(crate) may_be_allocated: bool,
}

impl<'p> Dummy<'p> {
    /// Describes a dummy argument of a procedure with a body. Without `effects`, only its declaration limits its use.
    fn from_entity(entity: Entity<'p>, effects: Option<&EffectSummary>) -> Self {
        let symbol = entity.symbol();
        let is_changed = || effects.is_none_or(|effects| effects.may_change(&entity.storage()));
        let is_definable = !symbol.is_value && symbol.intent != Some(Intent::In);
        Dummy {
            name: entity.name(),
            intent: symbol.intent,
            is_array: symbol.shape.is_some(),
            is_used: effects.is_none_or(|effects| effects.is_incomplete || effects.used.contains(&entity.id)),
            may_change: is_definable && (symbol.intent == Some(Intent::Out) || is_changed()),
            may_be_allocated: symbol.is_allocatable || symbol.is_pointer,
        }
    }
}

impl<'p> Callee<'p> {
    pub(crate) fn unknown(name: &str) -> Self {
        Callee {
            name: name.into(),
            body: None,
            interface: None,
            host: None,
            takes_sequences: true,
            is_pure: false,
            is_intrinsic: false,
            result_type: undeclared_type(name),
        }
    }

    pub(crate) fn is_pure(&self) -> bool {
        self.is_pure || self.interface.is_some_and(|(_, interface)| interface.is_pure)
    }

    pub(crate) fn dummies(&self, effects: Option<&EffectSummary>) -> Vec<Dummy<'p>> {
        let from_body = |entity| Dummy::from_entity(entity, effects);
        if let Some(dummies) =
            self.body.and_then(|body| body.dummies().into_iter().map(|dummy| dummy.map(from_body)).collect())
        {
            return dummies;
        }
        // Without a body, every argument may be used, and only its declaration can rule out a change.
        let declared = self.interface.iter().flat_map(|(_, interface)| &interface.dummies);
        let dummies = declared.map(|TypedEntity { name, attributes, shape, .. }| Dummy {
            name,
            intent: attributes.intent,
            is_array: shape.is_some(),
            is_used: true,
            may_change: !attributes.value && attributes.intent != Some(Intent::In),
            may_be_allocated: attributes.allocatable || attributes.pointer,
        });
        dummies.collect()
    }
}

/// Returns the type of a variable or function without a declaration. The handles and codes of MPI and NetCDF are
/// integers.
pub(crate) fn undeclared_type(name: &str) -> Type {
    match name {
        "mpi_wtime" | "omp_get_wtime" => Type::Real(8),
        "nf90_strerror" | "nf_strerror" => Type::Character(80),
        _ if MPI_PREFIXES.iter().chain(NETCDF_PREFIXES).any(|prefix| name.starts_with(prefix)) => Type::Integer(4),
        _ => Type::Unknown,
    }
}
