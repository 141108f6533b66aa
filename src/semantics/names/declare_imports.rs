//! Collects the USE and IMPORT statements.

use camfort_syntax::{Identifier, StatementId, UseItem};

use super::declare::DeclarationCollector;
use super::declared::DeclaredUse;
use super::scopes::HostAssociation;
use super::symbol::ScopeId;

impl DeclarationCollector<'_> {
    pub(super) fn use_statement(
        &mut self,
        id: StatementId,
        scope: ScopeId,
        module: Identifier,
        has_only: bool,
        items: &[UseItem],
    ) {
        let mut import = DeclaredUse {
            module: module.name,
            only: has_only,
            remote_by_local: Default::default(),
            renamed: Default::default(),
            location: (id, module.span),
        };
        for item in items {
            let local = item.local.identifier();
            let remote = item.remote.as_ref().map(|remote| remote.identifier().name);
            import.remote_by_local.insert(local.name, remote.unwrap_or(local.name));
            if let Some(remote) = remote {
                import.renamed.insert(remote);
            }
        }

        // A rename hides the original name in all USE statements of the scope for that module (14.2.2).
        let uses = &mut self.scopes.get_mut(scope).uses;
        let own_renames = import.renamed.clone();
        for earlier in uses.iter_mut().filter(|earlier| earlier.module == import.module) {
            if !import.only {
                import.renamed.extend(&earlier.renamed);
            }
            if !earlier.only {
                earlier.renamed.extend(&own_renames);
            }
        }
        uses.push(import);
    }

    pub(super) fn import(&mut self, scope: ScopeId, mode: Option<Identifier>, names: &[Identifier]) {
        let mode = mode.map(|mode| self.tree.names.text(mode.name));
        let scope = self.scopes.get_mut(scope);
        let association = match mode {
            Some("none") => HostAssociation::Nothing,
            _ if names.is_empty() => HostAssociation::All,
            _ => HostAssociation::Listed(names.iter().map(|name| name.name).collect()),
        };
        match (&mut scope.association, association) {
            (HostAssociation::Listed(imported_names), HostAssociation::Listed(new)) => imported_names.extend(new),
            (current, association) => *current = association,
        }
    }
}
