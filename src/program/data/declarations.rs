//! The declarations of sizes and deferred arrays, and the names that stand for other names.

use super::naming::{DataClass, component_name, data_class};
use super::record::{DataDeclaration, DataLine, InitialData};
use crate::names::{ModuleSummary, Resolved, ScopeKind};
use crate::syntax::{
    Attribute, Construct, ConstructId, DataSet, Entity, Expression, ExpressionKind, GenericSpec, Identifier,
    Initializer, IntrinsicType, Name, StatementId, StatementKind, Tree, TypeDeclaration, TypeSpecKind, UnitKind,
};

/// Returns the line of a statement.
pub fn line_of(tree: &Tree, id: StatementId) -> DataLine {
    let texts = &tree.source.texts;
    let (path, start, _) = texts.locate(tree.statements[id].span);
    DataLine { included: (path != texts.root().path).then(|| path.to_path_buf()), number: start.line }
}

/// Returns whether a module of the file hides a name from its users.
pub fn is_private(tree: &Tree, modules: &[ModuleSummary], module: Name, name: Name) -> bool {
    let module = modules.iter().find(|summary| summary.name == tree.names.text(module));
    module.is_some_and(|module| !module.access.is_public(tree.names.text(name)))
}

/// Returns whether an expression is a reference to NULL.
pub fn is_null(tree: &Tree, expression: &Expression) -> bool {
    let ExpressionKind::Reference(reference) = &expression.kind else { return false };
    matches!(reference.parts.as_slice(), [part] if tree.names.text(part.name.name) == "null" && !part.lists.is_empty())
}

/// Returns the variables of a DATA set with their values. The result is empty unless each object is a name that has
/// one value.
pub fn data_values(set: &DataSet) -> Vec<(Identifier, &Expression)> {
    let name = |object: &Expression| match &object.kind {
        ExpressionKind::Reference(reference) => reference.as_name(),
        _ => None,
    };
    let names: Option<Vec<Identifier>> = set.objects.iter().map(name).collect();
    let has_repeats = set.values.iter().any(|value| matches!(value.kind, ExpressionKind::Repeat(..)));
    match names {
        Some(names) if names.len() == set.values.len() && !has_repeats => names.into_iter().zip(&set.values).collect(),
        _ => Vec::new(),
    }
}

/// Returns the declarations in the modules of a file.
pub fn declarations(tree: &Tree, resolved: &Resolved, modules: &[ModuleSummary]) -> Vec<DataDeclaration> {
    let mut found: Vec<DataDeclaration> = Vec::new();
    let mut initialised = Vec::new();
    for (id, statement) in tree.statements.iter_enumerated() {
        let Some(module) = tree.unit_of[id].and_then(|unit| tree.module_name(unit)) else { continue };
        if let StatementKind::Data(sets) = &statement.kind {
            for (variable, value) in sets.iter().flat_map(data_values) {
                let initial = resolved.constant(tree, id, value).map_or(InitialData::Unknown, InitialData::Constant);
                initialised.extend(tracked_variable(tree, resolved, id, variable.name).map(|name| (name, initial)));
            }
        }
        let StatementKind::TypeDeclaration(declaration) = &statement.kind else { continue };
        for entity in &declaration.entities {
            let (name, is_private) = match resolved.scope_kind(resolved.scope_of(id)) {
                ScopeKind::Type(type_) => (tracked_component(tree, module, type_, declaration, entity), false),
                _ => (
                    tracked_variable(tree, resolved, id, entity.name.name),
                    is_private(tree, modules, module, entity.name.name)
                        || declaration.attributes.contains(&Attribute::Protected),
                ),
            };
            let Some(name) = name else { continue };
            let initial = match &entity.initial {
                None => InitialData::Undefined,
                Some(Initializer::Pointer(target)) if is_null(tree, target) => InitialData::Undefined,
                Some(Initializer::Value(value)) => {
                    resolved.constant(tree, id, value).map_or(InitialData::Unknown, InitialData::Constant)
                }
                Some(Initializer::Pointer(_) | Initializer::Slashes(_)) => InitialData::Unknown,
            };
            found.push(DataDeclaration { name, initial, is_private, line: line_of(tree, id) });
        }
    }
    for (name, initial) in initialised {
        found.iter_mut().filter(|declared| declared.name == name).for_each(|declared| declared.initial = initial);
    }
    found
}

/// Returns the data name of a module variable that cannot change under another name.
fn tracked_variable(tree: &Tree, resolved: &Resolved, id: StatementId, name: Name) -> Option<String> {
    let symbol = resolved.symbol_at(id, name)?;
    let variable = resolved.symbol(symbol);
    if variable.is_volatile || variable.equivalenced || variable.in_common {
        return None;
    }
    match data_class(tree, resolved, symbol, &[]) {
        DataClass::Size(name) => (!variable.is_target).then_some(name),
        DataClass::Allocatable(name) | DataClass::Pointer(name) => Some(name),
        DataClass::Unresolved | DataClass::Untracked => None,
    }
}

/// Returns the data name of a component that may be a size or a deferred array. The components of SEQUENCE and BIND(C)
/// types are omitted, because code that declares its own copy of the type can change them.
fn tracked_component(
    tree: &Tree,
    module: Name,
    type_: ConstructId,
    declaration: &TypeDeclaration,
    entity: &Entity,
) -> Option<String> {
    let is_integer = matches!(declaration.type_spec.kind, TypeSpecKind::Intrinsic { base: IntrinsicType::Integer, .. });
    let is_deferred = declaration.attributes.iter().any(|it| matches!(it, Attribute::Allocatable | Attribute::Pointer));
    let header = *tree.constructs[type_].headers.first().filter(|_| is_integer || is_deferred)?;
    let StatementKind::DerivedType { name, attributes, parameters } = &tree.statements[header].kind else {
        return None;
    };
    let mut leading = tree.statements.iter().skip(header.index() + 1).take(2);
    let is_shared = attributes.iter().any(|attribute| matches!(attribute, Attribute::Bind(_)))
        || leading.any(|statement| statement.kind == StatementKind::Sequence);
    let text = |name| tree.names.text(name);
    (!is_shared && parameters.is_empty()).then(|| component_name(text(module), text(name.name), text(entity.name.name)))
}

/// Returns pairs of a name and a name that it may stand for. The first name is empty for a procedure that is called
/// without being named: a final procedure, or a defined operation or assignment.
pub fn aliases(tree: &Tree) -> Vec<(String, String)> {
    let mut found = Vec::new();
    let mut add = |alias: Option<Name>, target: Name| {
        if alias != Some(target) {
            found.push((
                alias.map_or("", |alias| tree.names.text(alias)).to_owned(),
                tree.names.text(target).to_owned(),
            ));
        }
    };
    let name_of = |spec: &GenericSpec| if let GenericSpec::Name(name) = spec { Some(name.name) } else { None };
    let generic_around = |id: StatementId| {
        let header = *tree.constructs[tree.construct_of[id]?].headers.first()?;
        let StatementKind::Interface { generic, .. } = &tree.statements[header].kind else { return None };
        generic.as_ref()
    };
    for (id, statement) in tree.statements.iter_enumerated() {
        match &statement.kind {
            StatementKind::Use { items, .. } => {
                for item in items {
                    if let (Some(local), Some(remote)) = (name_of(&item.local), item.remote.as_ref().and_then(name_of))
                    {
                        add(Some(local), remote);
                    }
                }
            }
            StatementKind::ModuleProcedure { names, .. } => {
                if let Some(generic) = generic_around(id) {
                    names.iter().for_each(|specific| add(name_of(generic), specific.name));
                }
            }
            StatementKind::TypeBoundProcedure { bindings, .. } => {
                bindings.iter().for_each(|it| add(Some(it.name.name), it.target.unwrap_or(it.name).name));
            }
            StatementKind::Generic { spec, targets, .. } => targets.iter().for_each(|it| add(name_of(spec), it.name)),
            StatementKind::Final(names) => names.iter().for_each(|procedure| add(None, procedure.name)),
            _ => {}
        }
    }
    for (unit, body) in tree.units.iter_enumerated().filter(|(_, unit)| unit.kind == UnitKind::InterfaceBody) {
        let is_around = |block: &&Construct| {
            Some(block.unit) == body.parent && block.headers.first().is_some_and(|&it| it < body.first)
        };
        let block = tree.constructs.iter().filter(is_around).rfind(|block| body.last <= block.last);
        let generic = block.and_then(|block| generic_around(*block.headers.first()?));
        if let (Some(generic), Some(specific)) = (generic, tree.unit_name(unit)) {
            add(name_of(generic), specific);
        }
    }
    found
}
