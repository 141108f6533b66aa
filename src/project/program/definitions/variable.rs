//! The shared variables that symbols and designators denote. Modules of the same name count as one.

use std::sync::Arc;

use camfort_semantics::code::Code;
use camfort_semantics::identity::{CommonBlockId, EntityId, Owner};
use camfort_semantics::names::{Resolved, Shape, Symbol, SymbolId, SymbolKind, SymbolType};
use camfort_syntax::{Name, Reference, Tree};

use crate::program::scan::module_or_program_variable;

/// Returns the variable of a module or of a named COMMON block that a symbol denotes. The variant of the block is the
/// name of the included file that declares it, or else the list of its members.
pub fn shared_variable(tree: &Tree, resolved: &Resolved, id: SymbolId) -> Option<EntityId> {
    let symbol = resolved.symbol(id);
    if !matches!(symbol.kind, SymbolKind::Variable) {
        return None;
    }
    if symbol.use_associated {
        return resolved.module_entity(tree, id);
    }

    let (block, index) = resolved.common_block(id)?;
    let (texts, span) = (&tree.source.texts, tree.statements[block.members[index].statement].span);
    let variant = match texts.text_at(span.start).path.file_name() {
        Some(header) if !texts.is_in_root(span) => Code::verbatim(header.to_string_lossy()),
        _ => Code::list(block.members.iter().map(|member| tree.names.text(resolved.symbol(member.symbol).name))),
    };
    let block = CommonBlockId { name: tree.names.text(block.name?).into(), variant: Some(Arc::new(variant)) };
    Some(EntityId::new(Owner::Common(block), tree.names.text(symbol.name)))
}

/// Returns the name of a variable's COMMON block or type, through which it may change without being named.
pub(super) fn group_name(variable: &EntityId) -> Option<&str> {
    if variable.unit().is_some() { None } else { Some(variable.owner_name()) }
}

/// Returns whether a statement may change a variable under another name.
pub(in crate::program) fn has_aliases(symbol: &Symbol) -> bool {
    symbol.may_have_aliases() || symbol.is_volatile || symbol.in_common && symbol.use_associated
}

/// Returns each component in a reference whose first part has a type, and whether it is a pointer. An entry is `None`
/// unless the component is known to belong to a module's type.
pub(super) fn components(
    tree: &Tree,
    resolved: &Resolved,
    type_: Option<SymbolType>,
    reference: &Reference,
) -> Vec<Option<(EntityId, bool)>> {
    let names = reference.parts[1..].iter().map(|part| tree.names.text(part.name.name));
    let mut components = vec![None; names.len()];
    for (entry, (component, owner)) in components.iter_mut().zip(resolved.selected_components(type_, names)) {
        if owner.module.is_some() {
            *entry = Some((owner.identity().component(&component.name), component.attributes.pointer));
        }
    }
    components
}

/// The kinds of variables and components whose values or bounds are described by sums. They belong to a module, to a
/// module's type, or to a main program with internal procedures.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum DataClass {
    /// An integer scalar.
    Size(EntityId),
    /// An ALLOCATABLE array.
    Allocatable(EntityId),
    /// A POINTER array.
    Pointer(EntityId),
}

impl DataClass {
    /// Returns the variable or the component.
    pub fn into_variable(self) -> EntityId {
        let (DataClass::Size(variable) | DataClass::Allocatable(variable) | DataClass::Pointer(variable)) = self;
        variable
    }

    /// Returns the constructor for a declaration, if it has a class.
    fn constructor(
        type_: Option<SymbolType>,
        shape: Option<&Shape>,
        is_allocatable: bool,
        is_pointer: bool,
    ) -> Option<fn(EntityId) -> DataClass> {
        match (shape, is_allocatable, is_pointer) {
            (None, false, false) if type_?.is_integer() => Some(DataClass::Size),
            (Some(_), true, _) => Some(DataClass::Allocatable),
            (Some(_), _, true) => Some(DataClass::Pointer),
            _ => None,
        }
    }
}

/// Classifies the designator `symbol%components`.
pub fn data_class(tree: &Tree, resolved: &Resolved, symbol: SymbolId, components: &[Name]) -> Option<DataClass> {
    let variable = resolved.symbol(symbol);
    if components.is_empty() {
        if variable.may_be_undeclared() || !matches!(variable.kind, SymbolKind::Variable) {
            return None;
        }
        let class = DataClass::constructor(
            variable.type_,
            variable.shape.as_ref(),
            variable.is_allocatable,
            variable.is_pointer,
        )?;
        return module_or_program_variable(tree, resolved, symbol).map(class);
    }

    let names = components.iter().map(|&name| tree.names.text(name));
    let (component, owner) = resolved.selected_components(variable.type_, names).nth(components.len() - 1)?;
    let (shape, attributes) = (component.shape.as_ref(), component.attributes);
    let class = DataClass::constructor(component.type_, shape, attributes.allocatable, attributes.pointer)?;
    owner.module.is_some().then(|| class(owner.identity().component(&component.name)))
}
