//! The specific procedures of a generic name, a defined operator or defined assignment. Generic interfaces of one name
//! that are visible through several modules and hosts form one interface (15.4.3.4.1, 19.5.1.4).

use std::ops::ControlFlow;

use camfort_syntax::Tree;

use super::index::{LookupResult, NameSource, UseTarget};
use super::resolved::{ImportOrigin, Resolved};
use super::scopes::UnseenCode;
use super::symbol::{ProcedureInterface, ScopeId, SymbolId, SymbolKind};

/// The name by which a specific procedure is known.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum SpecificName<'a> {
    /// A symbol of this file.
    Symbol(SymbolId),
    /// A name in a module of the project.
    InModule(ImportOrigin<'a>),
    /// The name of an external procedure for which a module has an interface body.
    External(&'a str),
}

impl<'a> SpecificName<'a> {
    /// Returns the lower-case name, without its module. `tree` and `resolved` are those of the file with the symbol.
    pub fn text(self, tree: &'a Tree, resolved: &Resolved) -> &'a str {
        match self {
            SpecificName::Symbol(symbol) => tree.names.text(resolved.symbol(symbol).name),
            SpecificName::InModule(origin) => origin.name,
            SpecificName::External(name) => name,
        }
    }
}

/// A specific procedure of a generic interface or binding, with its own interface.
#[derive(Clone, Copy, Debug)]
pub struct SpecificProcedure<'a> {
    /// The name by which the procedure is known.
    pub name: SpecificName<'a>,
    /// The procedure's interface, if it is explicit.
    pub interface: Option<&'a ProcedureInterface>,
}

/// The specific procedures of a generic interface.
#[derive(Clone, Debug)]
pub struct Specifics<'a> {
    /// The procedures that were found, each once.
    pub procedures: Vec<SpecificProcedure<'a>>,
    /// False if a missing module or include file may add further specific procedures.
    pub is_complete: bool,
}

impl<'a> Specifics<'a> {
    fn add(&mut self, procedure: Option<SpecificProcedure<'a>>) {
        self.is_complete &= procedure.is_some();
        // One module may be reached by several USE statements.
        let is_new = |new: &SpecificProcedure<'_>| self.procedures.iter().all(|existing| existing.name != new.name);
        let new = procedure.filter(is_new);
        self.procedures.extend(new);
    }
}

impl Resolved {
    /// Returns the specific procedures that a generic name may refer to in a scope. The name of an operator is its
    /// text, such as `+` or `.dot.`; the name of defined assignment is `=`.
    pub fn specifics<'a>(&'a self, tree: &'a Tree, scope: ScopeId, text: &str) -> Specifics<'a> {
        let name = tree.names.get(text);
        let mut result = Specifics { procedures: Vec::new(), is_complete: true };
        for scope in self.scopes_around(scope) {
            let Some(current_scope) = self.scopes.all.get(scope) else { break };
            result.is_complete &= current_scope.unseen_code.iter().all(|code| match code {
                UnseenCode::Anything => false,
                UnseenCode::Library(library) => !library.may_declare(text),
            });
            let local_symbol = name.and_then(|name| self.local_symbol(scope, name)).map(|symbol| self.symbol(symbol));
            if let Some(generic) = local_symbol.filter(|symbol| symbol.declaration_span.is_some())
                && let SymbolKind::Generic { specifics, .. } = &generic.kind
            {
                specifics.iter().for_each(|specific| result.add(self.procedure_in_scope(tree, scope, specific)));
            }
            for (import, target) in current_scope.uses.iter().zip(&self.use_targets[scope]) {
                // A name that occurs nowhere in the file is in no ONLY list and is not renamed.
                let remote = match &name {
                    Some(name) => import.remote_name(name).map(|remote| tree.names.text(*remote)),
                    None => (!import.only).then_some(text),
                };
                let Some(remote) = remote else { continue };
                match target {
                    UseTarget::Module(module) => self.add_specifics(*module, remote, false, &mut result),
                    UseTarget::External(library) => result.is_complete &= !library.may_declare(remote),
                    UseTarget::Missing => result.is_complete = false,
                }
            }
            if let Some(host) = self.hosts.get(scope).copied().flatten() {
                self.add_specifics(host, text, true, &mut result);
            }
        }
        result
    }

    /// Returns the procedure that a name refers to inside a module, even if it is private. Both names are in lower
    /// case.
    pub fn procedure_in_module<'a>(&'a self, module: &str, name: &'a str) -> Option<SpecificProcedure<'a>> {
        self.procedure_from_lookup(self.index.find_inside(module, name))
    }

    /// Returns the procedure that a name refers to in a scope of this file.
    pub fn procedure_in_scope<'a>(
        &'a self,
        tree: &'a Tree,
        scope: ScopeId,
        name: &str,
    ) -> Option<SpecificProcedure<'a>> {
        let name = tree.names.get(name)?;
        let Some(symbol) = self.find(scope, name) else {
            // An imported name has no symbol unless a statement refers to it.
            return self.procedure_from_lookup(self.find_in_used_modules(scope, name, &tree.names));
        };
        Some(SpecificProcedure { name: SpecificName::Symbol(symbol), interface: interface(&self.symbol(symbol).kind) })
    }

    /// Adds to `result` the specific procedures that a generic name has in a module and in the modules that it uses. If
    /// `host_view` is set, private names are included.
    fn add_specifics<'a>(&'a self, module: u32, name: &str, host_view: bool, result: &mut Specifics<'a>) {
        let _: ControlFlow<()> = self.index.view().visit_sources(module, name, host_view, |source| {
            match source {
                NameSource::Missing(_) => result.is_complete = false,
                NameSource::External(library, remote, _) => result.is_complete &= !library.may_declare(remote),
                NameSource::Module { id, local_symbol, is_incomplete } => {
                    result.is_complete &= !is_incomplete;
                    let symbol = local_symbol.and_then(|symbol| self.index.local_symbol(id, &symbol.name));
                    if let Some(SymbolKind::Generic { specifics, .. }) = symbol.map(|symbol| &symbol.properties.kind) {
                        for specific in specifics.iter() {
                            result.add(self.procedure_from_lookup(self.index.find(id, specific, true)));
                        }
                    }
                }
            }
            ControlFlow::Continue(())
        });
    }

    fn procedure_from_lookup<'a>(&'a self, lookup: LookupResult<'a>) -> Option<SpecificProcedure<'a>> {
        let LookupResult::Symbol(_, symbol) = lookup else { return None };
        let origin = self.origin_of(lookup)?;
        let interface = interface(&symbol.properties.kind);
        let is_external = interface.is_some_and(|interface| interface.is_external);
        let name = if is_external { SpecificName::External(origin.name) } else { SpecificName::InModule(origin) };
        Some(SpecificProcedure { name, interface })
    }
}

/// Returns the interface of a specific procedure. For a generic name, returns the interface of the specific procedure
/// with the same name, if any.
fn interface(kind: &SymbolKind) -> Option<&ProcedureInterface> {
    if let SymbolKind::Generic { namesake_interface, .. } = kind {
        namesake_interface.as_deref()
    } else {
        kind.interface().map(|interface| &**interface)
    }
}
