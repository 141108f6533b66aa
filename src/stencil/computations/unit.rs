//! The context in which the computations of a program unit are found.

use std::cell::{Cell, OnceCell};
use std::collections::BTreeMap;

use camfort_semantics::flow::{DefinitionKind, FlowPosition};
use camfort_semantics::names::SymbolId;
use camfort_source::limits;
use camfort_syntax::StatementKind;
use camfort_syntax::visit::walk_references;
use rustc_hash::FxHashSet;

use super::function::Functions;
use crate::indices::ValueContext;

/// The maximum number of function references and associate names that are inlined in one unit.
const INLINED: usize = 1 << 14;

/// The context for finding the array computations of one program unit.
pub(super) struct UnitContext<'t> {
    /// The program unit, with the values of its scalar variables.
    pub values: ValueContext<'t>,
    /// The symbols of the names in each unparsed statement, by its position.
    pub names_in_unparsed: &'t BTreeMap<FlowPosition, Vec<SymbolId>>,
    /// The read summaries of the procedures that the unit can reference.
    pub functions: &'t Functions<'t>,
    /// The number of function references and associate names that have been inlined so far.
    inlined: Cell<usize>,
    /// The variables that are assigned or initialised, as opposed to only being passed to a function. The set is
    /// computed on first use.
    with_source: OnceCell<FxHashSet<SymbolId>>,
}

impl<'t> UnitContext<'t> {
    /// Creates the context, with empty caches.
    pub(super) fn new(
        values: ValueContext<'t>,
        names_in_unparsed: &'t BTreeMap<FlowPosition, Vec<SymbolId>>,
        functions: &'t Functions<'t>,
    ) -> Self {
        UnitContext { values, names_in_unparsed, functions, inlined: Cell::new(0), with_source: OnceCell::new() }
    }

    /// Returns whether a local variable can get a value only by being passed as an argument to a function.
    pub(super) fn has_no_source(&self, symbol: SymbolId) -> bool {
        let ValueContext { resolved, flow, .. } = self.values;
        let variable = resolved.symbol(symbol);
        // A structure may have default initialisation from its type.
        let is_structure = variable.type_.is_some_and(|type_| type_.derived().is_some());
        self.functions.procedures.is_local(flow.unit, variable)
            && !(variable.is_dummy || variable.in_common || variable.is_saved || is_structure)
            && !(variable.equivalenced || variable.is_target || variable.is_volatile)
            && !self.with_source.get_or_init(|| self.variables_with_source()).contains(&symbol)
    }

    /// Returns the variables that the unit defines, or initialises in a DATA statement. Passing a variable to a
    /// function does not count.
    fn variables_with_source(&self) -> FxHashSet<SymbolId> {
        let ValueContext { tree, resolved, flow, .. } = self.values;
        let definitions =
            flow.effects.definitions.iter().filter(|definition| definition.kind != DefinitionKind::Passed);
        let mut symbols: FxHashSet<SymbolId> =
            definitions.map(|definition| flow.effects.variables.symbol(definition.variable)).collect();
        for &id in flow.statements.iter().filter(|&&id| matches!(tree.statements[id].kind, StatementKind::Data(_))) {
            walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, _| {
                symbols.extend(reference.parts.first().and_then(|first| resolved.symbol_at(id, first.name.name)));
            });
        }
        symbols
    }

    /// Counts one more inlined function reference or associate name, and returns whether the limit allows it.
    pub(super) fn may_inline(&self) -> bool {
        let inlined = self.inlined.get() + 1;
        self.inlined.set(inlined);
        !limits::exceeds!(inlined, INLINED)
    }
}
