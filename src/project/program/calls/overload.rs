//! Compares actual arguments with the interface of a specific procedure, by type, kind and rank (15.5.5.2, 15.5.2.5).

use camfort_semantics::names::{
    BaseType, ExpressionContext, ExpressionType, PassedObject, ProcedureInterface, Resolved, SpecificBinding,
    SpecificProcedure, SymbolType, TypedEntity,
};
use camfort_syntax::{Expression, ExpressionKind};

use super::site::{SiteArgument, associate};

/// A specific procedure of a generic interface, or a specific binding with the bindings that override it.
#[derive(Clone, Debug)]
pub struct Overload<'t> {
    /// The dummy argument that receives the object of a binding. It is `None` for a procedure of a generic interface.
    pub passed_object: Option<&'t PassedObject<String>>,
    /// The procedure, followed by those that override it. `None` stands for a procedure that was not found.
    pub procedures: Vec<Option<SpecificProcedure<'t>>>,
    /// Whether the binding is deferred, so that all its procedures belong to extended types.
    pub is_deferred: bool,
    /// How well the arguments of the call match.
    pub(super) fit: ArgumentFit,
}

impl<'t> From<SpecificProcedure<'t>> for Overload<'t> {
    fn from(procedure: SpecificProcedure<'t>) -> Self {
        Overload { passed_object: None, procedures: vec![Some(procedure)], is_deferred: false, fit: ArgumentFit::Maybe }
    }
}

impl<'t> From<SpecificBinding<'t>> for Overload<'t> {
    fn from(SpecificBinding { passed_object, procedures, is_deferred }: SpecificBinding<'t>) -> Self {
        Overload { passed_object: Some(passed_object), procedures, is_deferred, fit: ArgumentFit::Maybe }
    }
}

impl<'t> Overload<'t> {
    /// Returns the overload's interface. Overriding bindings differ only in the type of the passed object, so the
    /// interface of any of them will do.
    pub fn interface(&self) -> Option<&'t ProcedureInterface> {
        self.procedures.iter().flatten().find_map(|procedure| procedure.interface)
    }

    /// Returns the position, from 0, of the dummy argument that receives the object.
    pub fn object_position(&self) -> Option<usize> {
        match self.passed_object? {
            PassedObject::First => Some(0),
            PassedObject::Named(name) => self.interface()?.dummies.iter().position(|dummy| dummy.name == *name),
            PassedObject::NoPass => None,
        }
    }

    /// Compares the overload with the arguments of a call, and records the result.
    pub(super) fn compare(&mut self, context: ExpressionContext<'_>, arguments: &[SiteArgument<'_>]) {
        let Some(interface) = self.interface() else { return };
        let names = Vec::from_iter(interface.dummies.iter().map(|dummy| dummy.name.as_str()));
        let actuals = arguments.iter().zip(associate(arguments, &names)).map(|(argument, position)| ActualArgument {
            position,
            rank: argument.expression().and_then(|actual| certain_rank(context, actual)),
            is_procedure: None,
            is_object: argument.is_object,
        });
        let has_type =
            |index: usize, dummy: &TypedEntity| has_type(context, arguments[index].expression()?, dummy.type_?);
        self.fit = fit(interface, &Vec::from_iter(actuals), has_type);
    }
}

/// How well actual arguments match an interface. A call matches only as well as its worst-matching argument.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum ArgumentFit {
    No,
    /// A type or a rank is not known.
    Maybe,
    /// The types agree, and the procedure is elemental. A procedure with the right ranks takes precedence.
    Elemental,
    /// Types and ranks agree, and so do the kinds that are known.
    Yes,
}

impl ArgumentFit {
    fn from_agreement(agreement: Option<bool>) -> Self {
        agreement.map_or(ArgumentFit::Maybe, |is_match| if is_match { ArgumentFit::Yes } else { ArgumentFit::No })
    }
}

/// The properties of an actual argument, apart from its type. `None` is a property that is not known.
#[derive(Clone, Copy, Debug)]
pub struct ActualArgument {
    /// The position of the dummy argument, from 0. Here, `None` is a keyword that the interface lacks.
    pub position: Option<usize>,
    pub rank: Option<u8>,
    pub is_procedure: Option<bool>,
    /// Whether the argument is the object that has selected a binding, and so needs no comparison.
    pub is_object: bool,
}

/// Returns how well actual arguments match an interface. `has_type` tells whether the actual argument with an index
/// has the type and kind of a dummy argument. It may go by declared types, or by the dynamic types of a run.
pub fn fit(
    interface: &ProcedureInterface,
    actuals: &[ActualArgument],
    mut has_type: impl FnMut(usize, &TypedEntity) -> Option<bool>,
) -> ArgumentFit {
    let is_missing = |(position, dummy): (usize, &TypedEntity)| {
        !dummy.attributes.optional && actuals.iter().all(|actual| actual.position != Some(position))
    };
    if interface.dummies.iter().enumerate().any(is_missing) {
        return ArgumentFit::No;
    }

    let mut fit = ArgumentFit::Yes;
    for (index, actual) in actuals.iter().enumerate() {
        let Some(dummy) = actual.position.and_then(|position| interface.dummies.get(position)) else {
            return ArgumentFit::No;
        };
        if dummy.is_procedure || actual.is_procedure == Some(true) {
            let agreement = actual.is_procedure.map(|is_procedure| is_procedure == dummy.is_procedure);
            fit = fit.min(ArgumentFit::from_agreement(agreement));
        } else if !actual.is_object {
            fit = fit.min(rank_fit(actual.rank, dummy, interface.is_elemental));
            fit = fit.min(ArgumentFit::from_agreement(has_type(index, dummy)));
        }
        if fit == ArgumentFit::No {
            break;
        }
    }
    fit
}

fn rank_fit(rank: Option<u8>, dummy: &TypedEntity, is_elemental: bool) -> ArgumentFit {
    let declared_rank = dummy.shape.as_ref().map(|shape| shape.rank);
    // A shape of rank 0 is the assumed rank in `a(..)`, which accepts any argument.
    if declared_rank == Some(0) {
        return ArgumentFit::Yes;
    }
    let fit = ArgumentFit::from_agreement(rank.map(|rank| rank == declared_rank.unwrap_or(0)));
    if is_elemental { fit.max(ArgumentFit::Elemental) } else { fit }
}

/// Returns whether the intrinsic or derived type of an expression is known.
pub(super) fn is_typed(context: ExpressionContext<'_>, expression: &Expression) -> bool {
    context.type_of(expression).is_some() || context.derived_type(expression).is_some()
}

/// Returns the rank of an expression, unless its type is unknown, which makes the rank a guess.
fn certain_rank(context: ExpressionContext<'_>, expression: &Expression) -> Option<u8> {
    let is_certain =
        is_typed(context, expression) || matches!(expression.kind, ExpressionKind::ArrayConstructor { .. });
    if is_certain { context.rank(expression) } else { None }
}

/// Returns whether a dummy argument of some type accepts an expression, or `None` if that is not known.
fn has_type(context: ExpressionContext<'_>, actual: &Expression, dummy: SymbolType) -> Option<bool> {
    let (intrinsic_type, derived_type) = (context.type_of(actual), context.derived_type(actual));
    if intrinsic_type.is_none() && derived_type.is_none() || matches!(dummy.base, BaseType::Byte | BaseType::Unknown) {
        return None;
    }
    match dummy.intrinsic() {
        _ if dummy.base == BaseType::Unlimited => Some(true),
        Some(dummy) => Some(intrinsic_type.is_some_and(|actual| accepts(dummy, actual))),
        None => derived_type.map_or(Some(false), |actual| accepts_derived(context.resolved, dummy, actual)),
    }
}

/// Returns whether two intrinsic types may be the same. A default kind may equal any, because compiler options change
/// it.
fn accepts(dummy: ExpressionType, actual: ExpressionType) -> bool {
    let kinds = dummy.kind.stated_bytes().zip(actual.kind.stated_bytes());
    dummy.category == actual.category && kinds.is_none_or(|(dummy, actual)| dummy == actual)
}

/// Returns whether a dummy argument of the derived type `dummy` accepts an actual argument of the derived type
/// `actual`, or `None` if that is not known.
pub fn accepts_derived(resolved: &Resolved, dummy: SymbolType, actual: SymbolType) -> Option<bool> {
    let (dummy_type, actual_type) = (dummy.derived()?, actual.derived()?);
    let is_polymorphic = matches!(dummy.base, BaseType::Class(_));
    if resolved.is_same_type(actual_type, dummy_type) || is_polymorphic && resolved.extends(actual_type, dummy_type) {
        return Some(true);
    }
    // SEQUENCE types of one name may be the same type, and a type that was not found may be any.
    let dummy_table = resolved.derived_type(dummy_type).filter(|table| !table.is_incomplete)?;
    let is_namesake = resolved.derived_type(actual_type)?.name == dummy_table.name;
    (!is_namesake && resolved.ancestors(actual_type).all(|table| !table.is_incomplete)).then_some(false)
}
