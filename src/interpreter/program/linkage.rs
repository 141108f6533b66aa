//! Finds the body and the interface of the procedure that a name denotes.

use camfort_semantics::identity::UnitPath;
use camfort_semantics::names::{ProcedureInterface, ScopeId, SymbolKind};
use camfort_syntax::{
    ArgumentList, Attribute, ExpressionKind, StatementId, StatementKind, TypeSpecOrName, UnitKind, string_contents,
};

use super::{Entity, File, Program, ProgramUnit, declared_entities};

impl Program<'_> {
    /// Returns the body of the internal, module or external procedure that a lower-case name denotes in a scope.
    pub fn procedure<'a>(&'a self, user: &'a File, scope: ScopeId, name: &str) -> Option<ProgramUnit<'a>> {
        // The nearest declaration decides, even if its body is missing.
        let declared = |file: &'a File, scope, name: &str| {
            if let Some(id) = file.unit(Some(scope), name) {
                return Some(Some(ProgramUnit { file, id }));
            }
            if let Some(id) = file.interface_body(scope, name) {
                return Some(self.body_of_interface(user, ProgramUnit { file, id }));
            }
            let external = external_declaration(file, scope, name)?;
            Some(self.linked(user, name, file, external.binding()))
        };
        let unit = self.associated((user, scope), name, declared).unwrap_or_else(|| {
            let interned = user.tree.names.get(name)?;
            let origin = user.scopes(scope).find_map(|scope| user.names.import_in_scope(&user.tree, scope, interned));
            self.external(user, origin.map_or(name, |origin| origin.name))
        })?;
        unit.file.tree.subprogram(unit.id).map(|_| unit)
    }

    fn body_of_interface<'a>(&'a self, user: &'a File, interface: ProgramUnit<'a>) -> Option<ProgramUnit<'a>> {
        if interface.file.tree.is_separate_procedure(interface.id) {
            return self.separate_procedure(interface);
        }
        self.linked(user, interface.name(), interface.file, interface.binding())
    }

    /// Returns the body of a procedure whose interface a module declares, if exactly one of its submodules has it.
    fn separate_procedure<'a>(&'a self, interface: ProgramUnit<'a>) -> Option<ProgramUnit<'a>> {
        let name = interface.name();
        let module = ProgramUnit { id: interface.file.tree.units[interface.id].parent?, ..interface }.ancestor();
        let files = self.project.files_with_procedure(name).filter_map(|path| self.file_at(path));
        let submodules = files.flat_map(File::units).filter(|unit| unit.is_module() && unit.ancestor() == module);
        let bodies =
            submodules.filter_map(|host| Some(ProgramUnit { id: host.file.unit(Some(host.scope()), name)?, ..host }));
        let [body] = Vec::from_iter(bodies)[..] else { return None };
        Some(body)
    }

    /// Returns the procedure that a linker finds for an external name, which `file` declares with or without BIND.
    fn linked<'a>(
        &'a self,
        user: &'a File,
        name: &str,
        file: &File,
        binding: Option<&ArgumentList>,
    ) -> Option<ProgramUnit<'a>> {
        let Some(binding) = binding else { return self.external(user, name) };
        let label = binding_label(file, name, binding)?;
        let has_label = |unit: &ProgramUnit<'_>| {
            let own_label = unit.binding().and_then(|binding| binding_label(unit.file, unit.name(), binding));
            own_label.as_ref() == Some(&label)
        };
        user.units().find(has_label).or_else(|| {
            // Only the Fortran names are indexed. A procedure that has neither of these counts as missing.
            let lower_label = label.to_ascii_lowercase();
            let paths = [name, &lower_label].into_iter().flat_map(|name| self.project.files_with_procedure(name));
            let mut bodies = paths.filter_map(|path| self.file_at(path)?.units().find(has_label));
            let body = bodies.next()?;
            bodies.all(|other| other.key() == body.key()).then_some(body)
        })
    }

    /// Returns the explicit interface of a dummy procedure, a procedure pointer or an external procedure.
    pub(crate) fn interface_of<'a>(&'a self, procedure: Entity<'a>) -> Option<&'a ProcedureInterface> {
        let procedure = self.home(procedure);
        let stated = || procedure.declaring_statements().iter().find_map(|&id| procedure.file.stated_interface(id));
        procedure.symbol().kind.interface().map(|interface| &**interface).or_else(stated)
    }
}

impl File {
    /// Returns the units that are not interface bodies.
    pub fn units(&self) -> impl Iterator<Item = ProgramUnit<'_>> {
        let ids = self.tree.units.indices().filter(|&id| self.tree.units[id].kind != UnitKind::InterfaceBody);
        ids.map(|id| ProgramUnit { file: self, id })
    }

    /// Returns the unit with a path.
    pub fn unit_with_path(&self, path: &UnitPath) -> Option<ProgramUnit<'_>> {
        self.units_by_path.get(path).map(|&id| ProgramUnit { file: self, id })
    }

    /// Returns the interface that a statement such as `procedure(flux) :: f` names.
    pub(crate) fn stated_interface(&self, id: StatementId) -> Option<&ProcedureInterface> {
        let StatementKind::ProcedureDeclaration { interface: Some(TypeSpecOrName::Name(name)), .. } =
            &self.tree.statements[id].kind
        else {
            return None;
        };
        self.names.procedure_in_scope(&self.tree, self.names.scope_of(id), self.text(name.name))?.interface
    }
}

impl<'p> ProgramUnit<'p> {
    /// Returns the list after BIND in the heading of a procedure.
    fn binding(self) -> Option<&'p ArgumentList> {
        self.file.tree.subprogram(self.id)?.suffix.bind.as_ref()
    }
}

impl<'p> Entity<'p> {
    /// Returns the list after BIND in the entity's declarations.
    fn binding(self) -> Option<&'p ArgumentList> {
        let statements = self.declaring_statements().iter().map(|&id| &self.file.tree.statements[id].kind);
        let mut attributes = statements.flat_map(|kind| declared_entities(kind).0);
        attributes.find_map(|attribute| if let Attribute::Bind(list) = attribute { Some(list) } else { None })
    }
}

/// Returns the procedure that a scope itself declares by EXTERNAL or by a PROCEDURE statement.
fn external_declaration<'a>(file: &'a File, scope: ScopeId, name: &str) -> Option<Entity<'a>> {
    let entity = Entity { file, id: file.names.find(scope, file.tree.names.get(name)?)? };
    let symbol = entity.symbol();
    let is_external = matches!(symbol.kind, SymbolKind::ExternalProcedure);
    (is_external && symbol.scope == scope && symbol.declaration_span.is_some()).then_some(entity)
}

/// Returns the binding label of a procedure with a lower-case name (18.10.2), unless NAME= is empty or not a literal.
fn binding_label(file: &File, name: &str, binding: &ArgumentList) -> Option<String> {
    let Some(stated) = binding.items.iter().find(|item| item.keyword.is_some()) else { return Some(name.to_owned()) };
    let ExpressionKind::Literal(literal) = &stated.expression()?.kind else { return None };
    let label = string_contents(file.text(literal.text))?.trim().to_owned();
    (!label.is_empty()).then_some(label)
}
