//! Compares actual arguments with the interface of a specific procedure, by type, kind and rank (15.5.5.2, 15.5.2.5).

use camfort_semantics::names::{
    BaseType, ExpressionContext, ExpressionType, InterfaceDummy, ProcedureInterface, Resolved, SymbolType,
};
use camfort_syntax::{Expression, ExpressionKind};

use super::site::{SiteArgument, associate};

/// How well actual arguments match an interface. A call matches only as well as its worst-matching argument.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum ArgumentFit {
    No,
    /// A type or a rank is not known.
    Maybe,
    /// Types and ranks agree, and so do the kinds that are known.
    Yes,
}

impl ArgumentFit {
    fn from_agreement(agreement: Option<bool>) -> Self {
        agreement.map_or(ArgumentFit::Maybe, |is_match| if is_match { ArgumentFit::Yes } else { ArgumentFit::No })
    }
}

/// Returns how well actual arguments match an interface in type, kind and rank.
pub(super) fn fit(
    context: ExpressionContext<'_>,
    arguments: &[SiteArgument<'_>],
    interface: &ProcedureInterface,
) -> ArgumentFit {
    let names: Vec<&str> = interface.dummies.iter().map(|dummy| dummy.name.as_str()).collect();
    let positions = associate(arguments, &names);
    let is_missing = |(position, dummy): (usize, &InterfaceDummy)| {
        !dummy.attributes.optional && !positions.contains(&Some(position))
    };
    if interface.dummies.iter().enumerate().any(is_missing) {
        return ArgumentFit::No;
    }
    let mut fit = ArgumentFit::Yes;
    for (argument, position) in arguments.iter().zip(&positions) {
        let Some(dummy) = position.and_then(|position| interface.dummies.get(position)) else { return ArgumentFit::No };
        fit = fit.min(match argument.expression() {
            // The object has selected the binding.
            _ if argument.is_object => ArgumentFit::Yes,
            Some(actual) if !dummy.is_procedure => argument_fit(context, actual, dummy, interface.is_elemental),
            Some(_) | None => ArgumentFit::Maybe,
        });
        if fit == ArgumentFit::No {
            break;
        }
    }
    fit
}

fn argument_fit(
    context: ExpressionContext<'_>,
    actual: &Expression,
    dummy: &InterfaceDummy,
    is_elemental: bool,
) -> ArgumentFit {
    let (intrinsic_type, derived_type) = (context.type_of(actual), context.derived_type(actual));
    let is_typed = intrinsic_type.is_some() || derived_type.is_some();
    let has_type = match dummy.type_.filter(|_| is_typed) {
        None | Some(SymbolType { base: BaseType::Byte | BaseType::Unknown, .. }) => None,
        Some(SymbolType { base: BaseType::Unlimited, .. }) => Some(true),
        Some(dummy) => match dummy.intrinsic() {
            Some(dummy) => Some(intrinsic_type.is_some_and(|actual| accepts(dummy, actual))),
            None => derived_type.map_or(Some(false), |actual| accepts_derived(context.resolved, dummy, actual)),
        },
    };
    // The rank of an expression whose type is not known is a guess.
    let is_ranked = is_typed || matches!(actual.kind, ExpressionKind::ArrayConstructor { .. });
    let has_rank = match dummy.shape.as_ref().map(|shape| shape.rank) {
        _ if is_elemental => Some(true),
        // An assumed rank.
        Some(0) => Some(true),
        declared_rank => context.rank(actual).filter(|_| is_ranked).map(|rank| rank == declared_rank.unwrap_or(0)),
    };
    ArgumentFit::from_agreement(has_type).min(ArgumentFit::from_agreement(has_rank))
}

/// Returns whether two intrinsic types may be the same. A default kind may equal any, because compiler options change
/// it.
fn accepts(dummy: ExpressionType, actual: ExpressionType) -> bool {
    let kinds = dummy.kind.stated_bytes().zip(actual.kind.stated_bytes());
    dummy.category == actual.category && kinds.is_none_or(|(dummy, actual)| dummy == actual)
}

/// Returns whether a dummy argument of the derived type `dummy` accepts an actual argument of the derived type
/// `actual`, or `None` if that is not known.
fn accepts_derived(resolved: &Resolved, dummy: SymbolType, actual: SymbolType) -> Option<bool> {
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
