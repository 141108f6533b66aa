//! The procedures that a call site names according to the declarations in scope.

use camfort_semantics::names::{SpecificName, SpecificProcedure, SymbolId};
use camfort_semantics::procedures::{FileProcedures, ProcedureLocation};

use super::site::{CallForm, CallResolution, CallSite};

/// The procedure that a call names, as far as the declarations in scope determine it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Designation<'t> {
    /// A module procedure or an internal procedure.
    Defined(ProcedureLocation<'t>),
    /// The external procedure of this name.
    External(&'t str),
    /// The external procedure of this name, or a procedure from a missing module or include file.
    Doubtful(&'t str),
    /// The target of a procedure pointer or a dummy procedure.
    Variable(SymbolId),
    /// A procedure that was not found, or that is linked by a BIND(C) label.
    Unknown,
}

/// A call site whose external names and procedure variables are not resolved yet, with the procedures that it names.
pub(super) type DesignatedSite<'t> = (CallSite<'t>, Vec<Designation<'t>>);

/// Returns a call site with the procedures that it names. The list is empty if nothing is known about them.
pub(super) fn designate_site<'t>(procedures: &FileProcedures<'t>, mut site: CallSite<'t>) -> DesignatedSite<'t> {
    if let (CallForm::Direct, Some(symbol)) = (site.form, site.symbol)
        && site.resolution != CallResolution::Intrinsic
    {
        let designation = designate(procedures, symbol);
        if let Designation::Variable(_) = designation {
            site.form = CallForm::Indirect;
        }
        return (site, vec![designation]);
    }
    if site.overloads.is_empty() || !site.has_known_positions() {
        return (site, Vec::new());
    }

    let specifics = site.overloads.iter().flat_map(|overload| &overload.procedures);
    let mut designations = Vec::from_iter(
        specifics.map(|specific| specific.map_or(Designation::Unknown, |known| designate_specific(procedures, known))),
    );
    if !site.has_all_overloads || site.overloads.iter().any(|overload| overload.procedures.is_empty()) {
        designations.push(Designation::Unknown);
    }
    (site, designations)
}

/// Returns the procedure that a symbol names. For a generic name, that is the specific procedure of the same name.
pub(super) fn designate<'t>(procedures: &FileProcedures<'t>, id: SymbolId) -> Designation<'t> {
    if let Some(unit) = procedures.contained_unit(id) {
        return Designation::Defined(ProcedureLocation::ThisFile(unit));
    }
    if let Some(location) = procedures.separate_procedure_location(id) {
        return Designation::Defined(location);
    }
    let symbol = procedures.resolved.symbol(id);
    if symbol.is_dummy || symbol.is_pointer {
        return Designation::Variable(id);
    }
    // A procedure with BIND(C) is linked by a label that need not be its name.
    if symbol.is_result || symbol.kind.interface().is_some_and(|interface| interface.is_bind_c) {
        return Designation::Unknown;
    }
    if let Some(name) = procedures.external_name(id) {
        return if symbol.is_doubtful { Designation::Doubtful(name) } else { Designation::External(name) };
    }
    let origin = procedures.resolved.origin(procedures.tree, id);
    let location =
        origin.and_then(|origin| procedures.module_procedure_location(origin.module, Some(origin.file), origin.name));
    location.map_or(Designation::Unknown, Designation::Defined)
}

/// Returns the specific procedure that an entry of a generic interface or a type-bound binding names.
pub fn designate_specific<'t>(procedures: &FileProcedures<'t>, specific: SpecificProcedure<'t>) -> Designation<'t> {
    match specific.name {
        _ if specific.interface.is_some_and(|interface| interface.is_bind_c) => Designation::Unknown,
        SpecificName::Symbol(symbol) => designate(procedures, symbol),
        SpecificName::External(name) => Designation::External(name),
        SpecificName::InModule(origin) => procedures
            .module_procedure_location(origin.module, Some(origin.file), origin.name)
            .map_or(Designation::Unknown, Designation::Defined),
    }
}
