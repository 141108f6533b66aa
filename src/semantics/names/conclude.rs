//! Classifies names with incomplete declarations by the [evidence](super::evidence) of their uses.

use camfort_syntax::{Expression, ExpressionKind, Identifier, intrinsics};
use rustc_hash::FxHashMap;

use super::resolve::Resolution;
use super::symbol::{ScopeId, Shape, Symbol, SymbolId, SymbolKind};

impl Resolution<'_> {
    /// Classifies names from their uses where their declarations are inconclusive.
    pub(super) fn classify_from_uses(&mut self) {
        self.infer_components();
        for id in self.resolved.symbols.indices() {
            let (symbol, evidence) = (&mut self.resolved.symbols[id], self.evidence[id]);
            // A CALL of an imported function suggests that the build uses another module of the same name.
            if evidence.is_imported && evidence.is_called && matches!(symbol.kind, SymbolKind::Function { .. }) {
                symbol.kind = SymbolKind::Subroutine { interface: None };
            }
            let is_open =
                matches!(symbol.kind, SymbolKind::Variable | SymbolKind::Unknown | SymbolKind::AssociateName { .. });
            let is_settled = evidence.is_imported && !matches!(symbol.kind, SymbolKind::Unknown);
            if symbol.shape.is_some() || !is_open || is_settled {
                continue;
            }
            self.classify_symbol(id);
        }
        self.share_undeclared_arrays();
        self.resolved.apply_implied_save(self.tree);
    }

    /// Makes the argument of LOC or %LOC volatile, because a Cray pointee may then change it under another name.
    pub(super) fn record_address_taken(&mut self, scope: ScopeId, function: Identifier, argument: &Expression) {
        let is_array = |id: SymbolId| self.resolved.symbol(id).shape.is_some();
        if self.tree.names.text(function.name) == "loc"
            && !self.resolved.find(scope, function.name).is_some_and(is_array)
            && let ExpressionKind::Reference(variable) = &argument.kind
            && let Some(id) = self.resolved.find(scope, variable.parts[0].name.name)
        {
            self.resolved.symbols[id].is_volatile = true;
        }
    }

    /// Treats an undeclared `x(…)` as an array if another unit of the file assigns to `x(…)` or takes a section of `x`.
    /// Both units must get the name from a module or an included file that was not found.
    fn share_undeclared_arrays(&mut self) {
        let is_unseen = |symbol: &Symbol| symbol.is_doubtful && symbol.declaration_span.is_none();
        let unseen_symbols = self.resolved.symbols.iter().filter(|symbol| is_unseen(symbol));
        let shapes: FxHashMap<_, _> =
            unseen_symbols.filter_map(|symbol| Some((symbol.name, symbol.shape.clone()?))).collect();
        for (id, symbol) in self.resolved.symbols.iter_mut_enumerated() {
            if is_unseen(symbol)
                && matches!(symbol.kind, SymbolKind::Unknown)
                && !self.evidence[id].is_procedure
                && let Some(shape) = shapes.get(&symbol.name)
            {
                (symbol.kind, symbol.shape) = (SymbolKind::Variable, Some(shape.clone()));
            }
        }
    }

    fn classify_symbol(&mut self, id: SymbolId) {
        let evidence = self.evidence[id];
        let symbol = &self.resolved.symbols[id];
        let is_character = symbol.type_.is_some_and(|type_| type_.is_character());
        let is_associate = matches!(symbol.kind, SymbolKind::AssociateName { .. });
        let is_named_subroutine = || intrinsics::subroutine(self.tree.names.text(symbol.name)).is_some();
        // Subscripts are counted only where a function reference cannot stand, as in `x(i,j) = 1`.
        let rank = if evidence.max_subscripts > 0 {
            evidence.max_subscripts
        } else {
            // A range after a name that is not of type CHARACTER is a section. An associate name may be a string.
            usize::from(evidence.has_range && !is_character && !is_associate)
        };
        let kind = if rank > 0 && !evidence.is_external {
            (!is_associate).then_some(SymbolKind::Variable)
        } else if is_associate || symbol.is_result {
            None
        } else if evidence.is_called {
            let is_intrinsic =
                symbol.declaration_span.is_none() && is_named_subroutine() && !self.is_missing_import(id);
            Some(if is_intrinsic { SymbolKind::Intrinsic } else { SymbolKind::Subroutine { interface: None } })
        } else if evidence.has_parenthesised_list {
            self.kind_of_name_with_list(id)
        } else {
            None
        };
        if let Some(kind) = kind {
            self.resolved.symbols[id].kind = kind;
        }
        if rank > 0 && !evidence.is_external {
            self.resolved.symbols[id].shape = Some(Shape::with_rank(rank));
        }
    }

    /// Tests whether a USE statement lists a name whose declaration was not found. Such a name hides an intrinsic.
    fn is_missing_import(&self, id: SymbolId) -> bool {
        let (symbol, scopes) = (self.resolved.symbol(id), &self.resolved.scopes.all);
        let mut uses = self.resolved.scopes_around(symbol.scope).flat_map(|scope| &scopes[scope].uses);
        symbol.is_doubtful && uses.any(|import| import.remote_by_local.contains_key(&symbol.name))
    }

    /// Classifies a name that occurs as `x(…)` in expressions but is not known to be an array.
    fn kind_of_name_with_list(&self, id: SymbolId) -> Option<SymbolKind> {
        let evidence = self.evidence[id];
        let symbol = self.resolved.symbol(id);
        let function = Some(SymbolKind::Function { interface: None });
        if evidence.is_external {
            return function;
        }
        if symbol.is_pointer || symbol.is_allocatable || symbol.in_common || symbol.is_saved || symbol.is_equivalenced {
            return None;
        }
        let text = self.tree.names.text(symbol.name);
        // NEXT and PREVIOUS return only enumeration types, so `integer next` declares a function of older code.
        let is_redeclared = matches!(text, "next" | "previous")
            && (symbol.declaration_span.is_some() || self.resolved.index.has_external_function(text));
        if !symbol.is_dummy && intrinsics::function(text).is_some() && !is_redeclared && !self.is_missing_import(id) {
            return Some(SymbolKind::Intrinsic);
        }
        if symbol.declaration_span.is_some() || self.resolved.index.has_external_function(text) {
            return function;
        }
        // Under IMPLICIT NONE, an undeclared name must come from code that was not seen.
        if symbol.is_doubtful || symbol.type_.is_none() { Some(SymbolKind::Unknown) } else { function }
    }
}
