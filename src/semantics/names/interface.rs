//! Builds the interface of each procedure from the declarations of its dummy arguments and result.

use camfort_syntax::{DummyArgument, Name, Prefix, StatementKind, Subprogram, Tree, UnitKind};

use super::declared::{Declared, DeclaredInterface, DeclaredKind};
use super::scopes::{Scope, Scopes};
use super::symbol::ScopeId;

/// Attaches an interface to the symbol that each contained procedure or interface body has in its host's scope.
pub(super) fn attach_interfaces(tree: &Tree, scopes: &mut Scopes) {
    for (id, unit) in tree.units.iter_enumerated() {
        let Some(subprogram) = tree.subprogram(id) else { continue };
        let is_function = matches!(tree.opening(id), Some(StatementKind::Function(_)));
        let procedure_scope = Scopes::for_unit(id);
        let Some(host) = scopes.get(procedure_scope).parent else { continue };
        let mut interface = interface_of(subprogram, is_function, scopes.get(procedure_scope));
        let is_body = unit.kind == UnitKind::InterfaceBody && !subprogram.prefixes.contains(&Prefix::Module);
        let has_binding = subprogram.suffix.bind.is_some();
        interface.is_external = is_body && !has_binding;
        interface.is_bind_c = is_body && has_binding;
        attach(scopes, host, subprogram.name.name, interface);
    }
}

fn attach(scopes: &mut Scopes, host: ScopeId, name: Name, interface: DeclaredInterface<Name>) {
    let host = scopes.get_mut(host);
    let Some(&index) = host.by_name.get(&name) else { return };
    let declaration = &mut host.symbols[index as usize];
    if let DeclaredKind::Function(_) = declaration.kind {
        declaration.type_ = interface.result.as_ref().and_then(|result| result.type_.clone());
    }
    if let DeclaredKind::Function(slot) | DeclaredKind::Subroutine(slot) | DeclaredKind::Generic(_, slot) =
        &mut declaration.kind
    {
        *slot = Some(Box::new(interface));
    }
}

fn interface_of(subprogram: &Subprogram, is_function: bool, scope: &Scope) -> DeclaredInterface<Name> {
    // Names that are declared inside the procedure are not visible outside it.
    let if_visible_outside = |name: &Name| (!scope.by_name.contains_key(name)).then_some(*name);
    let seen_from_outside = |name: Name| -> Option<Declared<Name>> {
        scope.declaration(name).map(|declaration| declaration.map(name, &if_visible_outside))
    };
    let dummies = subprogram.dummies.iter().map(|dummy| match dummy {
        DummyArgument::Name(name) => seen_from_outside(name.name),
        DummyArgument::Star => None,
    });
    let result = subprogram.suffix.result.unwrap_or(subprogram.name).name;
    DeclaredInterface {
        dummies: dummies.collect(),
        result: if is_function { seen_from_outside(result) } else { None },
        is_elemental: subprogram.prefixes.contains(&Prefix::Elemental),
        is_pure: subprogram.is_pure(),
        is_external: false,
        is_bind_c: false,
    }
}
