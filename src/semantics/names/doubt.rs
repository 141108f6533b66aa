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
    /// The modules that were found, but that may lack the part of their source which declares the item.
    pub incomplete_modules: Vec<String>,
}

impl Resolved {
    /// Returns the reason why the meaning of a reference is unknown, or `None` if it is known.
    pub fn unknown_reason(&self, tree: &Tree, statement: StatementId, reference: &Reference) -> Option<UnknownReason> {
        let (first, rest) = reference.parts.split_first()?;
        let name = first.name.name;
        let id = self.symbol_at(statement, name)?;
        let symbol = self.symbol(id);
        if let SymbolKind::AssociateName { statement, index, .. } = symbol.kind {
            let selector = tree.statements[statement].kind.selectors().nth(index as usize)?;
            let ExpressionKind::Reference(selector_reference) = &selector.kind else { return None };
            return self.unknown_reason(tree, statement, selector_reference);
        }
        let spelling = |part: &Part| tree.spelling(statement, part.name);
        let mut path = format!("'{}'", spelling(first));
        if is_undeclared(symbol) {
            return Some(self.possible_sources(tree, symbol.scope, Some(name), path));
        }
        // The module that declares a variable or a component may have the type from a source that this file lacks.
        let doubt_of_type = |path: &str, type_name: &str, owner: PlaceholderKey| {
            let subject = format!("the type of {path}");
            let mut reason = self.possible_sources(tree, symbol.scope, tree.names.get(type_name), subject);
            let module = match owner {
                PlaceholderKey::Component(holder, _) | PlaceholderKey::Extension(holder) => {
                    self.derived_type(holder).and_then(|table| table.module.as_deref())
                }
                PlaceholderKey::Named(_) | PlaceholderKey::Variable(_) => {
                    self.origin(tree, id).map(|origin| origin.module)
                }
            };
            reason.incomplete_modules.extend(module.map(str::to_owned));
            Some(reason)
        };
        let (mut type_, mut owner) = (symbol.type_, PlaceholderKey::Variable(name));
        for part in rest {
            let text = tree.names.text(part.name.name);
            let declared_type = type_.and_then(|type_| type_.derived());
            let placeholder = || self.placeholder_types.find(owner);
            let Some(structure) = declared_type.or_else(placeholder) else {
                return if type_.is_none() { doubt_of_type(&path, "", owner) } else { None };
            };
            if let Some(table) = self.placeholder_types.table(structure) {
                return doubt_of_type(&path, &table.name, owner);
            }
            match self.member(structure, text) {
                Member::Component(component, holder) => {
                    if let Some(table) = self.placeholder_types.table(holder) {
                        return doubt_of_type(&path, &table.name, PlaceholderKey::Extension(structure));
                    }
                    type_ = component.type_;
                    owner = PlaceholderKey::Component(holder, part.name.name);
                }
                Member::Doubtful(holder) => {
                    let type_name = self.derived_type(holder).map_or("", |table| &table.name);
                    return doubt_of_type(&path, type_name, PlaceholderKey::Extension(holder));
                }
                Member::Binding(..) | Member::Absent => return None,
            }
            path.insert_str(path.len() - 1, &format!("%{}", spelling(part)));
        }
        None
    }

    /// Returns a reason with the modules from which a name may come. If a USE statement lists the name, no other module
    /// counts as missing.
    fn possible_sources(&self, tree: &Tree, scope: ScopeId, name: Option<Name>, subject: String) -> UnknownReason {
        let mut reason = UnknownReason { subject, modules: Vec::new(), incomplete_modules: Vec::new() };
        let Some(name) = name else { return reason };
        for id in self.scopes_around(scope) {
            let Some(current_scope) = self.scopes.all.get(id) else { break };
            for (import, target) in current_scope.uses.iter().zip(self.use_targets.get(id).into_iter().flatten()) {
                let Some(remote) = import.remote_name(&name) else { continue };
                let missing_module = match target {
                    UseTarget::Missing => Some(tree.names.text(import.module)),
                    UseTarget::External(library) => {
                        library.may_declare_anything().then(|| tree.names.text(import.module))
                    }
                    UseTarget::Module(module) => {
                        let remote = tree.names.text(*remote);
                        reason.incomplete_modules.extend(self.index.incomplete_sources_of(*module, remote));
                        self.index.missing_source_of(*module, remote)
                    }
                };
                let Some(missing_module) = missing_module.map(str::to_owned) else { continue };
                if import.remote_by_local.contains_key(&name) {
                    return UnknownReason { modules: vec![missing_module], ..reason };
                }
                if !reason.modules.contains(&missing_module) {
                    reason.modules.push(missing_module);
                }
            }
        }
        reason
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
