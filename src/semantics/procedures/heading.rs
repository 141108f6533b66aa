//! The name, dummy arguments and result of a subprogram, whichever statement opens it.

use camfort_syntax::{DummyArgument, Name, Tree, UnitId, UnitKind};

use crate::names::{Resolved, SymbolId};

/// The contents of a SUBROUTINE or FUNCTION statement. A body that begins with MODULE PROCEDURE takes them from its
/// interface.
#[derive(Clone, Debug)]
pub struct ProcedureHeading<'t> {
    /// The procedure's name, in lower case.
    pub name: &'t str,
    /// The dummy arguments, in order.
    pub dummies: Vec<HeadingVariable<'t>>,
    /// The result variable, if the procedure is a function.
    pub result: Option<HeadingVariable<'t>>,
}

/// A dummy argument or a function result.
#[derive(Clone, Copy, Debug)]
pub struct HeadingVariable<'t> {
    /// The lower-case name, or `*` for an alternate return.
    pub name: &'t str,
    /// The symbol in the body. An alternate return has none, and neither has a name that only another file spells.
    pub symbol: Option<SymbolId>,
}

impl<'t> ProcedureHeading<'t> {
    /// Returns the heading of a unit, or `None` if the unit is not a subprogram or its interface is missing.
    pub fn new(tree: &'t Tree, resolved: &'t Resolved, unit: UnitId) -> Option<Self> {
        let kind = tree.units[unit].kind;
        if !kind.is_subprogram() {
            return None;
        }
        let name = tree.unit_name(unit)?;
        let symbol = |name: Name| resolved.find(resolved.scope_of_unit(unit), name);

        let Some(subprogram) = tree.subprogram(unit) else {
            let host = resolved.scope_of_unit(tree.units[unit].parent?);
            let interface = resolved.symbol(resolved.find(host, name)?).kind.interface()?;
            let variable = |name: &'t str| HeadingVariable { name, symbol: tree.names.get(name).and_then(symbol) };
            return Some(ProcedureHeading {
                name: tree.names.text(name),
                dummies: interface.dummies.iter().map(|dummy| variable(&dummy.name)).collect(),
                result: interface.result.as_ref().map(|result| variable(&result.name)),
            });
        };

        let variable = |name: Name| HeadingVariable { name: tree.names.text(name), symbol: symbol(name) };
        let dummies = subprogram.dummies.iter().map(|dummy| match dummy {
            DummyArgument::Name(dummy) => variable(dummy.name),
            DummyArgument::Star => HeadingVariable { name: "*", symbol: None },
        });
        let result = subprogram.suffix.result.unwrap_or(subprogram.name).name;
        Some(ProcedureHeading {
            name: tree.names.text(name),
            dummies: dummies.collect(),
            result: (kind == UnitKind::Function).then(|| variable(result)),
        })
    }
}

/// Returns the [symbol](HeadingVariable::symbol) of each dummy argument of a unit. A main program has no arguments.
pub fn dummy_symbols(tree: &Tree, resolved: &Resolved, unit: UnitId) -> Vec<Option<SymbolId>> {
    let dummies = ProcedureHeading::new(tree, resolved, unit).into_iter().flat_map(|heading| heading.dummies);
    dummies.map(|dummy| dummy.symbol).collect()
}
