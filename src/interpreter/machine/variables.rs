//! Creates variables and constants from their declarations, on first use.

use std::rc::Rc;

use camfort_semantics::names::{Symbol, SymbolId, SymbolKind, SymbolType, TypeCategory};
use camfort_source::Dialect;
use camfort_syntax::visit::{Access, StatementVisitor, Visitor, walk_expression, walk_reference, walk_statement};
use camfort_syntax::*;

use super::loops::IndexScope;
use super::memory::{Referent, Slot, SlotId, Storage, UNKNOWN_LENGTH, View};
use super::world::Event;
use super::{Arguments, Machine, Result, World};

use crate::program::{Declaration, Entity};
use crate::trace::Trace;
use crate::value::{Data, Integer, Operand, Type, Value};

/// The bounds of one dimension, as far as a declaration gives them.
pub(crate) type DeclaredBounds = (Option<Integer>, Option<Integer>);

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Returns the variable or constant that a symbol of the present file denotes.
    pub(crate) fn slot_of(&mut self, id: SymbolId) -> Result<SlotId> {
        if let Some(&slot) = self.frames[self.frame].slots.get(&id) {
            return Ok(slot);
        }
        let entity = Entity { file: self.file, id };
        let owner = self.file.names.unit_of_scope(entity.symbol().scope);
        let slot = if self.frames[self.frame].unit != owner && is_only_an_index(entity) {
            self.nested(|machine| machine.local_slot(entity))?
        } else if is_static(entity) {
            self.static_slot(self.program.home(entity))?
        } else {
            // An internal procedure may be the first to use a variable of its host, whose frame must then hold it.
            let mut frames = std::iter::successors(Some(self.frame), |&frame| self.frames[frame].host);
            let Some(frame) = frames.find(|&frame| self.frames[frame].unit == owner) else {
                return self.not_modelled(format!("the use of '{}' outside its procedure", entity.name()));
            };
            if self.frames[frame].indices.contains(&id) {
                return self
                    .not_modelled(format!("the use of '{}' while it is the index of a construct", entity.name()));
            }
            self.nested(|machine| {
                let is_local = machine.frame == frame;
                machine.frame = frame;
                if is_local { machine.local_slot(entity) } else { machine.slot_of(id) }
            })?
        };
        self.frames[self.frame].slots.insert(id, slot);
        Ok(slot)
    }

    /// Creates the variables of a scope whose size depends on other variables, before those can change.
    pub(crate) fn create_automatic_variables(&mut self, scope: camfort_semantics::names::ScopeId) {
        let file = self.file;
        for &id in file.locals(scope) {
            let local = Entity { file, id };
            let symbol = local.symbol();
            let has_length = symbol.type_.is_some_and(|type_| type_.is_character() && type_.length.is_none());
            if symbol.is_value
                || W::creates_early(self, local)
                || !is_static(local) && (symbol.may_be_automatic() || has_length)
            {
                // A variable that cannot be created matters only if it is used, and then fails again.
                let _ = self.slot_of(id);
            }
        }
    }

    fn local_slot(&mut self, entity: Entity<'p>) -> Result<SlotId> {
        let declaration = entity.declaration();
        self.statement = declaration.statement.unwrap_or(self.statement);
        // A variable is created on first use, but does not depend on the branches that lead there.
        self.control = Trace::NONE;
        if let Some(slot) = self.equivalenced_slot(entity, &declaration)? {
            return Ok(slot);
        }
        let actual = match &self.frames[self.frame].arguments {
            Arguments::Midway => return W::midway_variable(self, entity, &declaration),
            _ if !entity.symbol().is_dummy => return self.initialised_variable(entity, &declaration),
            &Arguments::Entry(call) => return W::entry_argument(self, entity, &declaration, call),
            Arguments::Actual(actuals) => actuals.get(&entity.id).cloned(),
        };
        let (actual, selector) = actual.unzip();
        self.note_selector(selector.unwrap_or_default());
        self.bind_argument(entity, &declaration, actual)
    }

    pub(crate) fn static_slot(&mut self, entity: Entity<'p>) -> Result<SlotId> {
        // An entry is `None` while its entity is being created.
        match self.statics.get(&entity.key()).copied() {
            Some(Some(known)) => return Ok(known),
            // An initial value may inquire about its own entity, as in `a(2, 2) = reshape([1, 2, 3, 4], shape(a))`.
            // A copy without the value answers that. Its bounds are evaluated here, so the file must be the same.
            Some(None) if entity.declaration().shape.is_some() && std::ptr::eq(entity.file, self.file) => {
                let declaration = Declaration { values: &[], ..entity.declaration() };
                return self.nested(|machine| machine.initialised_variable(entity, &declaration));
            }
            Some(None) => return self.not_modelled(format!("the circular declaration of '{}'", entity.name())),
            None => {}
        }
        self.statics.insert(entity.key(), None);

        let declaration = entity.declaration();
        let statement = declaration.statement.or(entity.owner().map(|owner| entity.file.tree.units[owner.id].last));
        let result = self.at(entity.file, statement.unwrap_or(StatementId::new(0)), |machine| {
            // Static data does not depend on the way by which control reached its first use.
            machine.control = Trace::NONE;
            let slot = machine.create_static(entity, &declaration)?;
            machine.statics.insert(entity.key(), Some(slot));
            machine.apply_data(entity)?;
            W::observe(machine, Event::Static(entity, slot));
            Ok(slot)
        });
        // A later use must fail for the same reason, and not as a circular declaration.
        if result.is_err() {
            self.statics.remove(&entity.key());
        }
        result
    }

    fn create_static(&mut self, entity: Entity<'p>, declaration: &Declaration<'p>) -> Result<SlotId> {
        let symbol = entity.symbol();
        let slot = match symbol.kind {
            // Enumerators and the constants of intrinsic modules have no expression of their own.
            SymbolKind::Parameter(Some(value)) if declaration.values.is_empty() => {
                Slot::fixed(self.temporary(&Data::integer(value).into())?)
            }
            _ if symbol.is_doubtful || entity.is_imported() => {
                return W::missing_variable(self, entity);
            }
            _ if let Some(slot) = self.equivalenced_slot(entity, declaration)? => return Ok(slot),
            _ if symbol.in_common => return self.common_slot(entity, declaration),
            SymbolKind::Variable | SymbolKind::ProcedurePointer => {
                return W::static_variable(self, entity, declaration);
            }
            _ => return self.initialised_variable(entity, declaration),
        };
        self.add_slot(slot)
    }

    /// Creates a variable or constant with the initial value in its declaration.
    pub(crate) fn initialised_variable(&mut self, entity: Entity<'p>, declaration: &Declaration<'p>) -> Result<SlotId> {
        let slot = self.entity_slot(entity, declaration)?;
        let slot = self.with_initial_value(slot, declaration)?;
        let slot = self.add_slot(slot)?;
        self.aim_at_initial_target(slot, declaration).map(|()| slot)
    }

    pub(crate) fn aim_at_initial_target(&mut self, pointer: SlotId, declaration: &Declaration<'p>) -> Result<()> {
        let Some(target) = declaration.target else { return Ok(()) };
        let target = self.refer_expression(target)?;
        self.point(pointer, target, None)
    }

    /// Creates a variable if EQUIVALENCE puts it into the storage of another one.
    fn equivalenced_slot(&mut self, entity: Entity<'p>, declaration: &Declaration<'p>) -> Result<Option<SlotId>> {
        let Some(owner) = equivalence_owner(entity).filter(|owner| owner.id != entity.id) else { return Ok(None) };
        let storage = Referent::Whole(self.slot_of(owner.id)?);
        let storage = self.view_of(&storage)?;
        self.overlay(declaration, &storage).map(Some)
    }

    /// Returns a variable that occupies the first cells of another one of the same type.
    fn overlay(&mut self, declaration: &Declaration<'p>, storage: &View) -> Result<SlotId> {
        let view = View::contiguous(storage.offset, storage.type_, &self.explicit_bounds(declaration)?);
        let needed = self.size(&view);
        let given = self.size(storage);
        self.require_order(needed, given, || "a variable is larger than the storage that it shares")?;
        self.add_slot(Slot::fixed(Rc::new(view)))
    }

    /// Returns the variable of a COMMON block at the position of `entity`.
    fn common_slot(&mut self, entity: Entity<'p>, declaration: &Declaration<'p>) -> Result<SlotId> {
        let file = entity.file;
        let block = entity.common_block().unwrap_or_default();
        let mut position = 0..0_i64;
        for member in file.names.common_block(entity.id).map_or(&[][..], |(block, index)| &block.members[..=index]) {
            let symbol = file.names.symbol(member.symbol);
            let Some((start, size)) = member.offset.zip(symbol.byte_size()) else {
                return self.not_modelled(format!("the size of '{}' in COMMON", file.text(symbol.name)));
            };
            position = start..start.saturating_add(size);
        }

        // Another procedure may have created the same bytes already, under any name.
        let members = self.common_blocks.get(block).map_or(&[][..], |members| members);
        let overlapping = members.iter().find(|(other, _)| other.start < position.end && position.start < other.end);
        if let Some((other, known)) = overlapping.cloned() {
            let declared = self.entity_slot(entity, declaration)?;
            let slot = self.memory.slots[known].clone();
            return match slot.view {
                // A cell holds a typed value and not bytes, so only the shape of a member may differ.
                _ if other != position || slot.declared_type != declared.declared_type => {
                    self.not_modelled(format!("the COMMON block /{block}/, with different members in two procedures,"))
                }
                Some(view) if slot.storage == Storage::Fixed => self.overlay(declaration, &view),
                _ => Ok(known),
            };
        }

        let slot = W::common_variable(self, entity, declaration, position.start)?;
        self.common_blocks.entry(block).or_default().push((position, slot));
        Ok(slot)
    }

    /// Returns a slot without data for a variable or constant.
    pub(crate) fn entity_slot(&mut self, entity: Entity<'p>, declaration: &Declaration<'p>) -> Result<Slot<'p>> {
        let symbol = entity.symbol();
        if symbol.is_equivalenced && equivalence_owner(entity).is_none() {
            return self.not_modelled(format!("the EQUIVALENCE or Cray pointer of '{}'", entity.name()));
        }
        if !matches!(symbol.kind, SymbolKind::Variable | SymbolKind::Parameter(_)) && !declaration.is_unusual {
            return Ok(Slot::procedure_pointer());
        }
        let storage = Storage::new(symbol.is_allocatable, symbol.is_pointer);
        self.declared_slot(entity.name(), declaration, symbol.type_, storage)
    }

    pub(crate) fn declared_slot(
        &mut self,
        name: &str,
        declaration: &Declaration<'p>,
        implicit_type: Option<SymbolType>,
        storage: Storage,
    ) -> Result<Slot<'p>> {
        if declaration.is_unusual || declaration.shape.is_some_and(|shape| shape.is_assumed_rank) {
            return self.not_modelled(format!("the declaration of '{name}'"));
        }
        let type_ = match (declaration.type_spec, implicit_type.and_then(SymbolType::intrinsic)) {
            (Some(type_spec), _) => self.type_of_spec(type_spec, declaration.length)?,
            (None, Some(implicit)) => {
                let length = implicit_type.and_then(|type_| type_.length).unwrap_or(1);
                let kind = implicit.kind.bytes().or(implicit_type.and_then(|type_| type_.kind)).unwrap_or(4);
                self.intrinsic_type(implicit.category, kind, length)?
            }
            (None, None) => return self.not_modelled(format!("'{name}', whose declaration is missing,")),
        };
        let is_class =
            |type_spec: &TypeSpec| matches!(type_spec.kind, TypeSpecKind::Class(..) | TypeSpecKind::ClassStar);
        let rank = declaration.shape.map_or(0, |shape| shape.dimensions.len());
        Ok(Slot { is_polymorphic: declaration.type_spec.is_some_and(is_class), ..Slot::empty(type_, rank, storage) })
    }

    /// Returns the dialect of the present file.
    pub(crate) fn dialect(&self) -> Dialect {
        self.file.tree.source.dialect
    }

    /// Returns the kind of a real, unless it is not modelled.
    pub(crate) fn real_kind(&self, kind: u8) -> Result<u8> {
        self.intrinsic_type(TypeCategory::Real, kind.into(), 0).map(|_| kind)
    }

    pub(crate) fn intrinsic_type(&self, category: TypeCategory, kind: i64, length: i64) -> Result<Type> {
        Ok(match (category, kind) {
            (TypeCategory::Integer, 1 | 2 | 4 | 8) => Type::Integer(kind as u8),
            (TypeCategory::Real, 4 | 8) => Type::Real(kind as u8),
            (TypeCategory::Complex, 4 | 8) => Type::Complex(kind as u8),
            (TypeCategory::Logical, _) => Type::Logical,
            (TypeCategory::Character, _) if length == i64::from(UNKNOWN_LENGTH) => Type::Character(UNKNOWN_LENGTH),
            (TypeCategory::Character, _) if length < 1 << 20 => Type::Character(length.max(0) as u32),
            _ => return self.not_modelled(format!("{category} of this kind or length")),
        })
    }

    /// Converts a resolved type, if it is intrinsic and modelled. A string gets the given length.
    pub(crate) fn modelled_type(&self, type_: Option<SymbolType>, length: i64) -> Option<Type> {
        let type_ = type_?.intrinsic()?;
        self.intrinsic_type(type_.category, type_.kind.bytes().unwrap_or(4), length).ok()
    }

    /// Evaluates a type. `entity_length` is the `*length` after a declared name.
    pub(crate) fn type_of_spec(&mut self, type_spec: &'p TypeSpec, entity_length: Option<&'p Length>) -> Result<Type> {
        let (base, selector, length) = match &type_spec.kind {
            TypeSpecKind::Intrinsic { base, kind, length } => (*base, kind, entity_length.or(length.as_ref())),
            TypeSpecKind::TypeOfIntrinsic(inner) => return self.type_of_spec(inner, entity_length),
            TypeSpecKind::Derived(name, None) | TypeSpecKind::Class(name, None) => {
                let derived = self.program.derived_type(self.file, self.scope(), self.file.text(name.name));
                return derived.map_or_else(
                    || W::missing_type(self, self.file.text(name.name)),
                    |definition| Ok(Type::Derived(definition.key())),
                );
            }
            TypeSpecKind::ClassStar | TypeSpecKind::TypeStar => return Ok(Type::Unknown),
            _ => return self.not_modelled("this form of type"),
        };
        let dialect = self.dialect();
        let (category, default_kind) = match base {
            IntrinsicType::Integer => (TypeCategory::Integer, dialect.integer_kind()),
            IntrinsicType::Byte => (TypeCategory::Integer, 1),
            IntrinsicType::Real => (TypeCategory::Real, dialect.real_kind()),
            IntrinsicType::DoublePrecision => (TypeCategory::Real, dialect.double_kind()),
            IntrinsicType::Complex => (TypeCategory::Complex, dialect.real_kind()),
            IntrinsicType::DoubleComplex => (TypeCategory::Complex, dialect.double_kind()),
            IntrinsicType::Logical => return Ok(Type::Logical),
            IntrinsicType::Character => (TypeCategory::Character, 1),
        };
        let length = match length {
            Some(Length::Expression(length)) => Some(self.integer(length)?.value),
            Some(Length::Assumed | Length::Deferred) => Some(UNKNOWN_LENGTH.into()),
            None => None,
        };

        // The size in `complex*16` is that of both parts.
        let from_bytes = |bytes: i64| if category == TypeCategory::Complex { bytes / 2 } else { bytes };
        let kind = match (selector, length) {
            (_, Some(bytes)) if category != TypeCategory::Character => from_bytes(bytes),
            (Some(KindSelector::Bytes(bytes)), _) => from_bytes(*bytes),
            (Some(KindSelector::Kind(kind)), _) => {
                let context = self.file.context(self.statement);
                let value = match context.integer_constant(kind) {
                    Some(value) => Ok(Integer::constant(value)),
                    None => self.integer(kind),
                };
                match value {
                    // A kind that depends on an input was invented, as `wp` from a missing module is.
                    Ok(kind) if !kind.form.has_terms() => kind.value,
                    _ => W::missing_kind(self, &context.text(kind.span))?,
                }
            }
            (None, _) => default_kind.into(),
        };
        if category == TypeCategory::Character && kind != 1 {
            return self.not_modelled("CHARACTER of this kind");
        }
        self.intrinsic_type(category, kind, length.unwrap_or(1))
    }

    pub(crate) fn declared_bounds(&mut self, declaration: &Declaration<'p>) -> Result<Vec<DeclaredBounds>> {
        let dimensions = declaration.shape.map_or(&[][..], |shape| &shape.dimensions);
        let bounds = dimensions.iter().map(|dimension| match dimension {
            DimensionSpec::Explicit(lower, upper) => [lower.as_ref(), Some(upper)],
            DimensionSpec::Colon(lower) | DimensionSpec::Star(lower) => [lower.as_ref(), None],
        });
        bounds.map(|bounds| self.evaluate_bounds(bounds)).collect()
    }

    /// Evaluates the lower and the upper bound of a dimension, as far as they are written.
    pub(crate) fn evaluate_bounds(&mut self, [lower, upper]: [Option<&'p Expression>; 2]) -> Result<DeclaredBounds> {
        let lower = lower.map(|lower| self.integer(lower)).transpose()?;
        let upper = upper.map(|upper| self.integer(upper)).transpose()?;
        if let Some(upper) = upper {
            self.observe_range(lower.unwrap_or(Integer::constant(1)), upper, false);
        }
        Ok((lower, upper))
    }

    fn explicit_bounds(&mut self, declaration: &Declaration<'p>) -> Result<Vec<(Integer, Integer)>> {
        let one = Integer::constant(1);
        let bounds =
            self.declared_bounds(declaration)?.into_iter().map(|(lower, upper)| Some((lower.unwrap_or(one), upper?)));
        bounds.collect::<Option<_>>().map_or_else(|| self.not_modelled("an array without explicit bounds"), Ok)
    }

    /// Gives a slot its cells, and the initial value in its declaration.
    pub(crate) fn with_initial_value(&mut self, mut slot: Slot<'p>, declaration: &Declaration<'p>) -> Result<Slot<'p>> {
        if slot.storage != Storage::Fixed {
            return Ok(slot);
        }
        let initial = self.initial_value(declaration)?;
        // `w(*) = [1, 2, 1]` takes its shape from its value, and a `character(*)` constant its length.
        let is_implied = |shape: &ArraySpec| matches!(shape.dimensions[..], [DimensionSpec::Star(None)]);
        let bounds = match &initial {
            Some(value) if declaration.shape.is_some_and(is_implied) => super::memory::bounds_from_one(value.shape()),
            _ => self.explicit_bounds(declaration)?,
        };
        let type_ = match (slot.declared_type, &initial) {
            (Type::Character(UNKNOWN_LENGTH), Some(value)) => value.type_(),
            (Type::Character(UNKNOWN_LENGTH), None) => return self.not_modelled("a result of assumed length"),
            (type_, _) => type_,
        };

        // `real :: work(100)` may be too short for a larger grid. A table with initial values is not such a buffer.
        if initial.is_none() {
            for &(_, upper) in &bounds {
                W::observe(self, Event::Buffer(upper));
            }
        }
        let view = self.new_view(type_, &bounds)?;
        if let Some(initial) = initial {
            self.initialise_all(&view, &initial)?;
        }
        slot.allocation.trace = self.context();
        slot.view = Some(view);
        Ok(slot)
    }

    pub(crate) fn initial_value(&mut self, declaration: &Declaration<'p>) -> Result<Option<Operand>> {
        Ok(match declaration.values {
            [] => None,
            [value] if !declaration.has_value_list => Some(self.evaluate(value)?),
            values => Some(Operand::vector(self.data_values(values)?, Type::Unknown)),
        })
    }

    pub(crate) fn initialise_all(&mut self, view: &View, initial: &Operand) -> Result<()> {
        self.spend(view.length())?;
        for index in 0..view.length() {
            match initial.element(index) {
                value @ Value { data: Data::Record(..), .. } => self.store(view, index, value)?,
                value => {
                    let Value { data, trace } = W::typed(self, value, view.type_)?;
                    let data = self.convert(data, view.type_)?;
                    self.initialise(view.address(index), Value { data, trace });
                }
            }
        }
        Ok(())
    }

    /// Executes the DATA statements that mention a variable.
    fn apply_data(&mut self, entity: Entity<'p>) -> Result<()> {
        for &id in entity.declaring_statements() {
            let StatementKind::Data(sets) = &entity.file.tree.statements[id].kind else { continue };
            // `data a, b /1, 2/` creates `b` while it initialises `a`, and must not start again for `b`.
            if !self.applied_data.insert(entity.file.site(id)) {
                continue;
            }
            self.statement = id;
            let mut has_pointer = false;
            entity.file.walk_entities(id, |object, _, _| has_pointer |= object.symbol().is_pointer);
            if has_pointer {
                return self.not_modelled("a pointer in DATA");
            }
            for set in sets {
                let mut values = self.data_values(&set.values)?.into_iter();
                self.for_each_item(&set.objects, IndexScope::Loop, &mut |machine, object| {
                    let referent = machine.refer_expression(object)?;
                    let view = machine.view_of(&referent)?;
                    if view.substring.is_some() {
                        return machine.not_modelled("a substring in DATA");
                    }
                    // The values are consumed even if they do not apply, so that the next object gets the right ones.
                    let applies = W::takes_initial_value(machine, view.address(0));
                    let object_values = Vec::from_iter(values.by_ref().take(view.length()));
                    if applies {
                        machine.initialise_all(&view, &Operand::vector(object_values, view.type_))
                    } else {
                        Ok(())
                    }
                })?;
            }
        }
        Ok(())
    }

    fn data_values(&mut self, list: &'p [Expression]) -> Result<Vec<Value>> {
        let mut values = Vec::new();
        for item in list {
            let (count, value) = match &item.kind {
                ExpressionKind::Repeat(count, value) => (self.integer(count)?.value.max(0) as usize, &**value),
                _ => (1, item),
            };
            self.spend(count)?;
            values.extend(std::iter::repeat_n(self.scalar(value)?, count));
        }
        Ok(values)
    }

    /// Initialises the COMMON variables that the BLOCK DATA units of the present file mention.
    pub(crate) fn apply_block_data(&mut self) -> Result<()> {
        for entity in self.file.entities() {
            if entity.symbol().in_common && entity.declaration().is_initialised() {
                self.static_slot(entity)?;
            }
        }
        Ok(())
    }
}

/// Returns whether an entity exists once for the whole run, and not once for each call.
pub(crate) fn is_static(entity: Entity<'_>) -> bool {
    let symbol = entity.symbol();
    let is_saved = || symbol.is_saved && !entity.is_automatic() || entity.declaration().has_data;
    !symbol.is_dummy
        && !symbol.is_result
        && (matches!(symbol.kind, SymbolKind::Parameter(_))
            || symbol.use_associated
            || symbol.in_common
            || symbol.is_doubtful
            || is_saved())
}

/// Returns whether a unit has an undeclared name only as the index of implied loops, as in `[(i, i = 1, n)]`. Its
/// internal procedures then have their own variables with that name.
fn is_only_an_index(entity: Entity<'_>) -> bool {
    /// Whether some statements may use the entity outside a loop whose index hides it.
    struct Uses<'t>(Entity<'t>, bool);
    impl<'t> Visitor<'t> for Uses<'t> {
        fn name(&mut self, name: Identifier, _: Access) {
            self.1 |= name.name == self.0.symbol().name;
        }
        fn reference(&mut self, reference: &'t Reference, access: Access) {
            self.name(reference.parts[0].name, access);
            walk_reference(self, reference, access);
        }
        fn expression(&mut self, expression: &'t Expression, access: Access) {
            let is_hidden = access == Access::Read
                && matches!(&expression.kind, ExpressionKind::ImpliedDo(implied)
                    if implied.variable.name == self.0.symbol().name);
            if !is_hidden {
                walk_expression(self, expression, access);
            }
        }
    }
    impl<'t> StatementVisitor<'t> for Uses<'t> {
        fn names(&self) -> &'t NameTable {
            &self.0.file.tree.names
        }
        fn unparsed_statement(&mut self) {
            self.1 = true;
        }
    }
    let has_no_other_use = |&id: &StatementId| {
        let mut uses = Uses(entity, false);
        walk_statement(&mut uses, &entity.file.tree.statements[id].kind);
        !uses.1
    };
    !entity.symbol().use_associated
        && entity.declaring_statements().is_empty()
        && entity.owner().is_some_and(|owner| owner.statements().iter().all(has_no_other_use))
}

/// Returns the variable that holds the storage of a variable in an EQUIVALENCE statement. Returns `None` unless
/// all variables of the set have one numeric type and no initial values, start together, and are in no other set.
fn equivalence_owner(entity: Entity<'_>) -> Option<Entity<'_>> {
    let file = entity.file;
    let symbol = entity.symbol();
    if !symbol.is_equivalenced {
        return None;
    }
    let unit = entity.owner()?;
    let mut sets: Vec<(StatementId, &[Reference])> = Vec::new();
    for &id in unit.statements() {
        if let StatementKind::Equivalence(listed) = &file.tree.statements[id].kind {
            sets.extend(listed.iter().map(|set| (id, &set[..])));
        }
    }
    let has = |objects: &[Reference], name: Name| objects.iter().any(|object| object.parts[0].name.name == name);
    let &(id, objects) = sets.iter().find(|(_, objects)| has(objects, symbol.name))?;

    let mut members = Vec::new();
    for object in objects {
        let member = file.entity_at(id, object)?;
        let declared = member.symbol();
        let lower_bounds = declared.shape.iter().flat_map(|shape| &shape.bounds).map(|bounds| bounds.lower);
        let subscripts = object.arguments().map(|item| file.names.integer_constant(&file.tree, id, item.expression()?));
        let is_at_start = object.arguments().next().is_none() || subscripts.eq(lower_bounds);
        let is_in_one_set = sets.iter().filter(|(_, objects)| has(objects, declared.name)).count() == 1;
        let is_alike = cell_type(declared)? == cell_type(symbol)?;
        if !is_at_start || !is_in_one_set || !is_alike || member.declaration().is_initialised() {
            return None;
        }
        members.push((member, declared.byte_size()?));
    }

    // The variable that lives longest holds the storage, and the others must fit into it.
    let &(owner, size) =
        members.iter().max_by_key(|(member, size)| (member.symbol().in_common, member.symbol().is_saved, *size))?;
    members.iter().all(|(_, member_size)| *member_size <= size).then_some(owner)
}

/// Returns the category and the size in bytes of a variable's type, if that is intrinsic and not CHARACTER.
fn cell_type(symbol: &Symbol) -> Option<(TypeCategory, i64)> {
    let type_ = symbol.type_?;
    let category = type_.intrinsic()?.category;
    if category == TypeCategory::Character {
        return None;
    }
    Some((category, type_.bytes()?))
}
