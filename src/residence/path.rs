//! The identity of storage: a variable, with the components that are selected from it.

use camfort_interpreter::program::directives::plan::Operand;
use camfort_interpreter::program::{Entity, EntityKey, File, Program};
use camfort_semantics::flow::{canonical_symbol, selector_of};
use camfort_semantics::identity::EntityId;
use camfort_semantics::names::{SymbolKind, SymbolType};
use camfort_syntax::forms::{as_name, as_reference, form};
use camfort_syntax::visit::any_reference_in;
use camfort_syntax::{
    Argument, ArgumentValue, ConstructKind, DimensionSpec, Expression, ExpressionKind, LiteralKind, Name, NameTable,
    Reference, Section, StatementId,
};

/// A variable or a dummy argument, with the components that are selected from it. Subscripts do not count.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Path {
    /// The entity where it is declared.
    pub(crate) root: EntityKey,
    pub(crate) components: Vec<Component>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Component {
    pub(crate) id: EntityId,
    /// Whether it is allocatable or a pointer, and so lies outside its object.
    pub(crate) is_dynamic: bool,
}

/// Storage that is followed from its start.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Variable {
    /// Its own name.
    pub path: Path,
    /// How it begins to exist.
    pub start: Start,
}

/// The ways in which storage begins to exist.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Start {
    /// It is a variable of a module or of a procedure.
    Declaration,
    /// A dummy argument gets the value of an expression, or a copy of a section with gaps.
    Temporary,
    /// A dummy argument belongs to callers that the project lacks.
    UnknownCallers,
}

impl Path {
    /// Returns the path of an entity with some components, unless the declaration of one is missing.
    pub fn new<'n>(
        program: &Program<'_>,
        entity: Entity<'_>,
        names: impl ExactSizeIterator<Item = &'n str>,
    ) -> Option<Path> {
        let path = Path { root: program.home(entity).key(), components: Vec::new() };
        let is_variable = matches!(entity.symbol().kind, SymbolKind::Variable);
        path.selecting(entity.file, entity.symbol().type_, names).filter(|_| is_variable)
    }

    /// Adds components to the path of an object, whose type a file knows.
    fn selecting<'n>(
        mut self,
        file: &File,
        type_: Option<SymbolType>,
        names: impl ExactSizeIterator<Item = &'n str>,
    ) -> Option<Path> {
        let mut missing = names.len();
        for (component, owner) in file.names.selected_components(type_, names) {
            missing -= 1;
            // `state%base%u` is `state%u`, if `base` is the parent type.
            let table = component.type_.and_then(|type_| file.names.derived_type(type_.derived()?));
            if table.is_none_or(|table| table.name != component.name) {
                let is_dynamic = component.attributes.allocatable || component.attributes.pointer;
                self.components.push(Component { id: owner.identity().component(&component.name), is_dynamic });
            }
        }
        (missing == 0).then_some(self)
    }

    /// Returns the entity at the start of the path.
    pub fn root<'p>(&self, program: &'p Program<'p>) -> Option<Entity<'p>> {
        Some(Entity { file: program.file(self.root.0)?, id: self.root.1 })
    }

    /// Returns the names of the components.
    pub fn component_names(&self) -> impl ExactSizeIterator<Item = &str> {
        self.components.iter().map(|component| component.id.name())
    }

    /// Returns the components that lead from an object to this path, if the path starts with that of the object.
    pub(crate) fn after(&self, object: &Path) -> Option<&[Component]> {
        (self.root == object.root).then(|| self.components.strip_prefix(&object.components[..])).flatten()
    }

    pub(crate) fn followed_by(&self, components: &[Component]) -> Path {
        Path { root: self.root, components: [&self.components, components].concat() }
    }
}

/// Returns the number of components on the way that lie outside their objects.
pub(crate) fn dynamic_count(components: &[Component]) -> usize {
    components.iter().filter(|component| component.is_dynamic).count()
}

/// How much of an array a reference selects, the most first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Extent {
    Whole,
    /// Each subscript runs with a loop, so that two such references very likely have an element in common.
    Swept,
    Part,
}

/// The storage that a reference denotes.
#[derive(Clone, Debug)]
pub(crate) struct Designator {
    pub(crate) path: Path,
    pub(crate) extent: Extent,
    /// The extent without the list after the last name, which holds bounds in ALLOCATE and in a pointer assignment.
    pub(crate) object_extent: Extent,
    /// Whether the elements cannot be contiguous, as in `q(1,:)`.
    pub(crate) has_gaps: bool,
}

/// The scope of the references of a statement, or of the directives before it.
#[derive(Clone, Copy)]
pub(crate) struct Scope<'p> {
    pub(crate) program: &'p Program<'p>,
    pub(crate) file: &'p File,
    pub(crate) statement: StatementId,
    /// The table of the references' names. A directive may have names that no statement has.
    pub(crate) names: &'p NameTable,
}

impl<'p> Scope<'p> {
    pub(crate) fn entity(self, name: Name) -> Option<Entity<'p>> {
        let scope = self.file.names.scope_of(self.statement);
        let Entity { file, id } = self.program.entity_named(self.file, scope, self.names.text(name))?;
        Some(Entity { file, id: canonical_symbol(&file.names, id) })
    }

    /// Returns the value of an integer constant in a clause.
    pub(crate) fn constant(self, operand: &Operand) -> Option<i64> {
        if operand.is_known {
            return self.file.context(self.statement).integer_constant(&operand.expression);
        }
        let kind = &self.entity(as_name(&operand.expression)?)?.symbol().kind;
        if let SymbolKind::Parameter(value) = *kind { value } else { None }
    }

    /// Returns the value of a logical literal, or of a named constant that has one.
    pub(crate) fn truth(self, condition: &Expression) -> Option<bool> {
        let constant = as_name(condition).and_then(|name| self.entity(name)).map(|entity| self.program.home(entity));
        let value = match constant.filter(|entity| matches!(entity.symbol().kind, SymbolKind::Parameter(_))) {
            Some(constant) => constant.declaration().values.first()?,
            None => condition,
        };
        let ExpressionKind::Literal(literal) = &value.kind else { return None };
        if let LiteralKind::Logical(value) = literal.kind { Some(value) } else { None }
    }

    /// Returns the storage that a reference denotes, unless it is no variable.
    pub(crate) fn designator(self, reference: &Reference) -> Option<Designator> {
        let entity = self.entity(reference.parts[0].name.name)?;
        let names = reference.parts[1..].iter().map(|part| self.names.text(part.name.name));
        let (path, mut extent) = match selector_of(&entity.file.tree, &entity.file.names, entity.id) {
            Some((statement, selector)) => {
                let selected = Scope { statement, ..self }.designator(as_reference(selector)?)?;
                (selected.path.selecting(entity.file, entity.symbol().type_, names)?, selected.extent)
            }
            None => (Path::new(self.program, entity, names)?, Extent::Whole),
        };

        let mut object_extent = extent;
        let mut has_gaps = false;
        for (index, part) in reference.parts.iter().enumerate() {
            object_extent = extent;
            let Some(list) = part.lists.first() else { continue };
            let declared = if index == 0 { entity.declaration().shape } else { None };
            for (dimension, subscript) in list.items.iter().enumerate() {
                extent = extent.max(self.extent(subscript, declared.and_then(|shape| shape.dimensions.get(dimension))));
            }
            let is_section = |item: &Argument| matches!(item.value, ArgumentValue::Section(_));
            has_gaps |= list.items.iter().skip_while(|item| is_section(item)).any(is_section);
        }
        Some(Designator { path, extent, object_extent, has_gaps })
    }

    fn extent(self, subscript: &Argument, declared: Option<&DimensionSpec>) -> Extent {
        let (lower, upper) = match declared {
            Some(DimensionSpec::Explicit(lower, upper)) => (Some(lower.as_ref()), Some(upper)),
            Some(DimensionSpec::Colon(_) | DimensionSpec::Star(_)) | None => (None, None),
        };
        let is_first = |first: &Expression| match lower {
            Some(Some(lower)) => form(first) == form(lower),
            Some(None) => self.file.tree.source.texts.bytes(first.span) == b"1",
            None => false,
        };
        let is_last = |last: &Expression| upper.is_some_and(|upper| form(last) == form(upper));
        match (&subscript.value, subscript.expression()) {
            (ArgumentValue::Section(Section { lower, upper, stride: None }), _)
                if lower.as_deref().is_none_or(is_first) && upper.as_deref().is_none_or(is_last) =>
            {
                Extent::Whole
            }
            (_, Some(index)) if is_first(index) && is_last(index) => Extent::Whole,
            (_, Some(index)) if any_reference_in(index, |name| self.is_counter(name)) => Extent::Swept,
            _ => Extent::Part,
        }
    }

    fn is_counter(self, reference: &Reference) -> bool {
        let tree = &self.file.tree;
        let loops = tree.constructs_around(self.statement).filter(|construct| construct.kind == ConstructKind::Do);
        let mut controls = loops.flat_map(|construct| tree.statements[construct.headers[0]].kind.loop_controls());
        controls.any(|(counter, ..)| counter.name == reference.parts[0].name.name)
    }
}
