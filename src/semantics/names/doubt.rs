//! Finds the missing module or type on which the meaning of a reference may depend.

use camfort_syntax::{ExpressionKind, Name, Part, Reference, StatementId, Tree};

use super::index::UseTarget;
use super::resolved::{Member, Resolved};
use super::symbol::{ScopeId, Symbol, SymbolKind};
use super::unseen::PlaceholderKey;

/// The reason why the meaning of a reference is unknown.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct UnknownReason {
    /// The phrase that names the unknown item in a message: `'g'` or `the type of 'g'`, with `g` spelled as in the
    /// source.
    pub subject: String,
    /// The missing modules that may declare the item. The list is empty if there is no known candidate.
    pub modules: Vec<String>,
}

impl Resolved {
    /// Returns the reason why the meaning of a reference is unknown, or `None` if it is known.
    pub fn unknown_reason(&self, tree: &Tree, statement: StatementId, reference: &Reference) -> Option<UnknownReason> {
        let (first, rest) = reference.parts.split_first()?;
        let name = first.name.name;
        let symbol = self.symbol(self.symbol_at(statement, name)?);
        if let SymbolKind::AssociateName { statement, index, .. } = symbol.kind {
            let selector = tree.statements[statement].kind.selectors().nth(index as usize)?;
            let ExpressionKind::Reference(selector_reference) = &selector.kind else { return None };
            return self.unknown_reason(tree, statement, selector_reference);
        }
        let spelling = |part: &Part| tree.spelling(statement, part.name);
        let mut path = format!("'{}'", spelling(first));
        if is_undeclared(symbol) {
            return Some(UnknownReason { subject: path, modules: self.missing_modules(tree, symbol.scope, name) });
        }
        let doubt_of_type = |path: &str, type_name: &str| {
            let type_name = tree.names.get(type_name);
            let modules = type_name.map(|name| self.missing_modules(tree, symbol.scope, name));
            Some(UnknownReason { subject: format!("the type of {path}"), modules: modules.unwrap_or_default() })
        };
        let (mut type_, mut owner) = (symbol.type_, PlaceholderKey::Variable(name));
        for part in rest {
            let text = tree.names.text(part.name.name);
            let declared_type = type_.and_then(|type_| type_.derived());
            let placeholder = || self.placeholder_types.find(owner);
            let Some(structure) = declared_type.or_else(placeholder) else {
                return if type_.is_none() { doubt_of_type(&path, "") } else { None };
            };
            if let Some(table) = self.placeholder_types.table(structure) {
                return doubt_of_type(&path, &table.name);
            }
            match self.member(structure, text) {
                Member::Component(component, holder) => {
                    if let Some(table) = self.placeholder_types.table(holder) {
                        return doubt_of_type(&path, &table.name);
                    }
                    type_ = component.type_;
                    owner = PlaceholderKey::Component(holder, part.name.name);
                }
                Member::Doubtful(holder) => {
                    return doubt_of_type(&path, self.derived_type(holder).map_or("", |table| &table.name));
                }
                Member::Binding(..) | Member::Absent => return None,
            }
            path.insert_str(path.len() - 1, &format!("%{}", spelling(part)));
        }
        None
    }

    /// Returns the missing modules from which a name may come. If a USE statement lists the name, returns only that
    /// statement's module.
    fn missing_modules(&self, tree: &Tree, scope: ScopeId, name: Name) -> Vec<String> {
        let mut modules: Vec<String> = Vec::new();
        for id in self.scopes_around(scope) {
            let Some(current_scope) = self.scopes.all.get(id) else { break };
            for (import, target) in current_scope.uses.iter().zip(self.use_targets.get(id).into_iter().flatten()) {
                let Some(remote) = import.remote_name(&name) else { continue };
                let missing_module = match target {
                    UseTarget::Missing => Some(tree.names.text(import.module)),
                    UseTarget::External(library) => {
                        library.may_declare_anything().then(|| tree.names.text(import.module))
                    }
                    UseTarget::Module(module) => self.index.missing_source_of(*module, tree.names.text(*remote)),
                };
                let Some(missing_module) = missing_module.map(str::to_owned) else { continue };
                if import.remote_by_local.contains_key(&name) {
                    return vec![missing_module];
                }
                if !modules.contains(&missing_module) {
                    modules.push(missing_module);
                }
            }
        }
        modules
    }
}

/// Returns whether no declaration of a symbol was found.
fn is_undeclared(symbol: &Symbol) -> bool {
    let is_without_type = || symbol.type_.is_none() && symbol.declaration_span.is_none() && !symbol.use_associated;
    match symbol.kind {
        SymbolKind::Variable | SymbolKind::Unknown => symbol.is_doubtful || is_without_type(),
        SymbolKind::Function { .. } | SymbolKind::Subroutine { .. } => symbol.is_doubtful,
        SymbolKind::Parameter(_)
        | SymbolKind::StatementFunction { .. }
        | SymbolKind::Intrinsic
        | SymbolKind::ExternalProcedure
        | SymbolKind::ProcedurePointer
        | SymbolKind::Generic { .. }
        | SymbolKind::Module
        | SymbolKind::DerivedType
        | SymbolKind::Namelist
        | SymbolKind::ConstructName
        | SymbolKind::AssociateName { .. } => false,
    }
}
