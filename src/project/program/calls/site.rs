//! A call site: its form, its actual arguments and the procedures that it may invoke.

use std::borrow::Cow;

use camfort_semantics::names::{ProcedureInterface, SpecificName, SpecificProcedure, SymbolId, TypedEntity};
use camfort_semantics::procedures::ProcedureLocation;
use camfort_source::Span;
use camfort_syntax::intrinsics::LibraryProcedure;
use camfort_syntax::{Expression, ExpressionKind, Intent, Reference, StatementId, dummy_index};

use super::overload::{ArgumentFit, Overload};

/// The way in which a call names its procedure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallForm {
    /// By the name of the procedure.
    Direct,
    /// By a generic name.
    Generic,
    /// Through an object: a type-bound procedure or a procedure component.
    Bound,
    /// Through a procedure pointer or a dummy procedure.
    Indirect,
    /// By an operator.
    Operation,
    /// By an assignment statement.
    Assignment,
    /// By a name whose declaration is missing, so that the reference may be an array element instead.
    Undeclared,
}

/// The procedures that a call may invoke.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CallResolution<'t> {
    /// Exactly this procedure of the project.
    Known(ProcedureLocation<'t>),
    /// One of at least two procedures. `None` stands for any procedure that is not in the project.
    OneOf(Vec<Option<ProcedureLocation<'t>>>),
    /// A procedure of a well-known library or with BIND(C). It changes nothing but its arguments.
    Library(LibraryProcedure),
    /// An intrinsic subroutine. References to intrinsic functions are not call sites.
    Intrinsic,
    /// The callee is unknown, so the call may invoke any procedure.
    Unknown,
}

/// An actual argument, an operand, or the object of a type-bound call.
#[derive(Clone, Debug)]
pub struct SiteArgument<'t> {
    /// The name of the corresponding dummy argument, if a keyword or a PASS attribute states it.
    pub(in crate::program) keyword: Option<&'t str>,
    /// The expression that is passed. It is `None` for an alternate return, and for an operand that is the result of
    /// the preceding operation.
    pub(super) value: Option<Cow<'t, Expression>>,
    /// Whether the argument is the passed object of a type-bound call.
    pub is_object: bool,
}

impl SiteArgument<'_> {
    pub fn expression(&self) -> Option<&Expression> {
        self.value.as_deref()
    }

    /// Returns the designator or function reference that is passed.
    pub fn reference(&self) -> Option<&Reference> {
        if let ExpressionKind::Reference(reference) = &self.expression()?.kind { Some(reference) } else { None }
    }
}

/// One call in a statement.
#[derive(Clone, Debug)]
pub struct CallSite<'t> {
    pub statement: StatementId,
    pub form: CallForm,
    pub is_function: bool,
    /// The call as it is written; `None` for an operation or an assignment.
    pub reference: Option<&'t Reference>,
    /// The symbol of the name that is called, unless the call goes through an object or an operator.
    pub symbol: Option<SymbolId>,
    /// The name, binding name or operator, in lower case.
    pub name: &'t str,
    /// The span of the name, or of the operands.
    pub span: Span,
    /// The arguments in source order, followed by the passed object.
    pub arguments: Vec<SiteArgument<'t>>,
    /// The overloads of a generic name, a binding or an operator that the call may select. If none of them matches the
    /// arguments, all are listed.
    pub overloads: Vec<Overload<'t>>,
    /// Whether the call must select one of `overloads`, and not an intrinsic procedure or one of a missing module.
    pub(super) has_all_overloads: bool,
    /// The explicit interface, if all possible procedures share it.
    pub interface: Option<&'t ProcedureInterface>,
    /// The name by which the procedure is linked, if it is or may be an external procedure.
    pub external: Option<&'t str>,
    /// The procedures that the call may invoke.
    pub resolution: CallResolution<'t>,
}

impl<'t> CallSite<'t> {
    /// Returns, for each of [`Self::arguments`], the position of the corresponding dummy argument in `dummies`
    /// (15.5.2.1). A position may be beyond the end of `dummies`. It is `None` for a keyword that is not in `dummies`.
    pub fn associate<'n>(&self, dummies: impl Iterator<Item = &'n str>) -> Vec<Option<usize>> {
        associate(&self.arguments, &dummies.collect::<Vec<_>>())
    }

    /// Returns, for each actual argument, the position of the corresponding dummy argument in [`Self::interface`].
    pub fn positions(&self) -> Vec<Option<usize>> {
        self.associate(self.interface.iter().flat_map(|interface| &interface.dummies).map(|dummy| dummy.name.as_str()))
    }

    /// Returns each argument with its dummy argument in an interface, or `None` if one has no dummy argument.
    pub fn associations<'i>(
        &self,
        interface: &'i ProcedureInterface,
    ) -> Option<Vec<(&SiteArgument<'t>, &'i TypedEntity)>> {
        let positions = self.associate(interface.dummies.iter().map(|dummy| dummy.name.as_str()));
        let pairs = self.arguments.iter().zip(positions);
        pairs.map(|(argument, position)| Some((argument, interface.dummies.get(position?)?))).collect()
    }

    /// Returns the procedure that the call names, or else those of the overloads that may match its arguments. For each
    /// binding, the procedure of the declared type comes first.
    pub fn specifics(&self) -> Vec<SpecificProcedure<'t>> {
        if let (CallForm::Direct, Some(symbol)) = (self.form, self.symbol) {
            return vec![SpecificProcedure { name: SpecificName::Symbol(symbol), interface: self.interface }];
        }
        if !self.has_known_positions() {
            return Vec::new();
        }
        let matching = self.overloads.iter().filter(|overload| overload.fit != ArgumentFit::No);
        matching.flat_map(|overload| &overload.procedures).flatten().copied().collect()
    }

    /// Returns false if the overloads of a binding take the object in different places, as with PASS and NOPASS.
    pub(super) fn has_known_positions(&self) -> bool {
        self.form != CallForm::Bound
            || self.overloads.windows(2).all(|neighbours| neighbours[0].passed_object == neighbours[1].passed_object)
    }

    /// Returns the passed object of a type-bound call: `a` in `call a%f(x)`.
    pub fn object(&self) -> Option<&Reference> {
        self.arguments.last().filter(|argument| argument.is_object)?.reference()
    }

    /// Returns whether a type-bound call may change its object, as far as the interface shows.
    pub(in crate::program) fn may_change_object(&self) -> bool {
        let dummy = self.interface.and_then(|interface| self.associations(interface)?.pop());
        self.object().is_some() && dummy.is_none_or(|(_, dummy)| dummy.attributes.intent != Some(Intent::In))
    }

    /// Returns whether the call invokes a C function that can change only its arguments.
    pub(in crate::program) fn is_confined_to_c(&self) -> bool {
        matches!(self.form, CallForm::Direct | CallForm::Generic)
            && self.interface.is_some_and(ProcedureInterface::changes_arguments_only)
    }

    /// Returns whether the association of arguments depends on the names of the dummy arguments.
    pub fn has_keywords(&self) -> bool {
        self.arguments.iter().any(|argument| argument.keyword.is_some())
    }

    /// Returns whether this call site belongs to `reference`, which may be a copy of the reference in the syntax tree.
    pub fn is_made_by(&self, reference: &Reference) -> bool {
        self.reference.is_some_and(|site_reference| {
            std::ptr::eq(site_reference, reference)
                || site_reference.parts[0].name == reference.parts[0].name && site_reference == reference
        })
    }

    /// Returns the procedure, if the call can invoke only one.
    pub fn known_callee(&self) -> Option<ProcedureLocation<'t>> {
        if let CallResolution::Known(location) = self.resolution { Some(location) } else { None }
    }

    /// Returns the procedures that the call may invoke. `None` stands for any procedure that is not in the project.
    pub fn candidates(&self) -> Vec<Option<ProcedureLocation<'t>>> {
        match &self.resolution {
            CallResolution::Known(location) => vec![Some(*location)],
            CallResolution::OneOf(locations) => locations.clone(),
            CallResolution::Library(_) | CallResolution::Intrinsic | CallResolution::Unknown => vec![None],
        }
    }
}

/// Returns, for each actual argument, the position of the corresponding dummy argument. See [`CallSite::associate`].
pub(super) fn associate(arguments: &[SiteArgument<'_>], dummies: &[&str]) -> Vec<Option<usize>> {
    let index_of =
        |argument: &SiteArgument<'_>, position| dummy_index(argument.keyword, position, dummies.iter().copied());
    let object = arguments.last().filter(|argument| argument.is_object);
    let dummy = |(position, argument): (usize, &SiteArgument<'_>)| match object {
        Some(object) if argument.is_object => index_of(object, 0),
        // The passed object uses up one dummy argument, so the positions of the other arguments skip it.
        Some(object) if argument.keyword.is_none() => Some(position + usize::from(index_of(object, 0)? <= position)),
        _ => index_of(argument, position),
    };
    arguments.iter().enumerate().map(dummy).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn argument(keyword: Option<&str>, is_object: bool) -> SiteArgument<'_> {
        SiteArgument { keyword, value: None, is_object }
    }

    #[test]
    fn the_passed_object_shifts_the_later_arguments() {
        let (positional_argument, dummies) = (argument(None, false), ["a", "b", "c"]);
        let associate_with =
            |last| associate(&[positional_argument.clone(), positional_argument.clone(), last], &dummies);
        assert_eq!(associate_with(argument(None, true)), [Some(1), Some(2), Some(0)]);
        assert_eq!(associate_with(argument(Some("b"), true)), [Some(0), Some(2), Some(1)]);
        assert_eq!(associate_with(argument(Some("c"), false)), [Some(0), Some(1), Some(2)]);
        assert_eq!(associate_with(argument(Some("d"), false)), [Some(0), Some(1), None]);
        assert_eq!(associate_with(argument(Some("d"), true)), [None, None, None]);
    }
}
