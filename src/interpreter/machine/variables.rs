//! Creates variables and constants from their declarations, on first use.

use std::rc::Rc;

use camfort_semantics::names::{ExpressionContext, SymbolId, SymbolKind, SymbolType, TypeCategory};
use camfort_syntax::*;

use super::memory::{Slot, SlotId, Storage, UNKNOWN_LENGTH, View};
use super::{Arguments, Machine, Result};
use crate::hash::{hash_text, mix};
use crate::inputs::Reals;
use crate::program::{Declaration, Entity};
use crate::trace::Trace;
use crate::value::{Data, Integer, Operand, Type, Value};

/// The largest constant bound of a local array that a long run exceeds.
const MAX_BUFFER: i64 = 128;

/// The bounds of one dimension, as far as a declaration gives them.
pub(super) type DeclaredBounds = (Option<Integer>, Option<Integer>);

impl<'p> Machine<'p> {
    /// Returns the variable or constant that a symbol of the present file denotes.
    pub(super) fn slot_of(&mut self, id: SymbolId) -> Result<SlotId> {
        if let Some(&slot) = self.frames[self.frame].slots.get(&id) {
            return Ok(slot);
        }
        let entity = Entity { file: self.file, id };
        let slot = if is_static(entity) {
            self.static_slot(self.program.home(entity))?
        } else {
            let owner = self.file.unit_of_scope(entity.symbol().scope);
            let mut frames = std::iter::successors(Some(self.frame), |&frame| self.frames[frame].host);
            let Some(frame) = frames.find(|&frame| self.frames[frame].unit == owner) else {
                return self.not_modelled(format!("the use of '{}' outside its procedure", entity.name()));
            };
            self.nested(|machine| {
                let is_own = std::mem::replace(&mut machine.frame, frame) == frame;
                if is_own { machine.local_slot(entity) } else { machine.slot_of(id) }
            })?
        };
        self.frames[self.frame].slots.insert(id, slot);
        Ok(slot)
    }

    /// Creates the variables of a scope whose size depends on other variables, before those can change.
    pub(super) fn create_automatic_variables(&mut self, scope: camfort_semantics::names::ScopeId) {
        let file = self.file;
        for &id in file.locals(scope) {
            let symbol = file.names.symbol(id);
            let has_length = symbol.type_.is_some_and(|type_| type_.is_character() && type_.length.is_none());
            if symbol.is_value
                || self.becomes_undefined(Entity { file, id })
                || !is_static(Entity { file, id }) && (is_automatic(Entity { file, id }) || has_length)
            {
                // A variable that cannot be created matters only if it is used, and then fails again.
                let _ = self.slot_of(id);
            }
        }
    }

    fn local_slot(&mut self, entity: Entity<'p>) -> Result<SlotId> {
        let declaration = entity.declaration();
        self.statement = declaration.statement.unwrap_or(self.statement);
        let actual = match &self.frames[self.frame].arguments {
            _ if !entity.symbol().is_dummy => {
                let slot = self.entity_slot(entity, &declaration)?;
                let slot = self.with_initial_value(slot, &declaration)?;
                return self.add_slot(slot);
            }
            &Arguments::Invented(call) => return self.invent_argument(entity, &declaration, call),
            Arguments::Actual(actuals) => actuals.get(&entity.id).cloned(),
        };
        self.bind_argument(entity, &declaration, actual)
    }

    pub(super) fn static_slot(&mut self, entity: Entity<'p>) -> Result<SlotId> {
        match self.statics.insert(entity.key(), None) {
            Some(None) => return self.not_modelled(format!("the circular declaration of '{}'", entity.name())),
            Some(known) => {
                self.statics.insert(entity.key(), known);
                return Ok(known.expect("the previous arm handles None"));
            }
            None => {}
        }
        let declaration = entity.declaration();
        let statement = declaration.statement.or(entity.owner().map(|owner| entity.file.tree.units[owner.id].last));
        let result = self.at(entity.file, statement.unwrap_or(StatementId::new(0)), |machine| {
            // Static data does not depend on the way by which control reached its first use.
            machine.control = Trace::NONE;
            let slot = machine.create_static(entity, &declaration)?;
            machine.statics.insert(entity.key(), Some(slot));
            machine.apply_data(entity)?;
            if declaration.is_initialised() {
                machine.observe_table(entity.name(), slot);
            }
            Ok(slot)
        });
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
            _ if symbol.is_doubtful || symbol.declaration_span.is_none() && symbol.use_associated => {
                self.invent_undeclared(entity)?
            }
            _ if symbol.in_common => return self.common_slot(entity, declaration),
            SymbolKind::Variable | SymbolKind::ProcedurePointer if self.invents_inputs() => {
                return self.invent_static(entity, declaration);
            }
            _ => {
                let slot = self.entity_slot(entity, declaration)?;
                self.with_initial_value(slot, declaration)?
            }
        };
        self.add_slot(slot)
    }

    /// Returns the variable of a COMMON block at the position of `entity`.
    fn common_slot(&mut self, entity: Entity<'p>, declaration: &Declaration<'p>) -> Result<SlotId> {
        let (file, block) = (entity.file, entity.common_block().unwrap_or_default());
        let mut position = 0..0_i64;
        let statements = entity.owner().map_or(&[][..], |owner| owner.statements());
        let groups = statements.iter().filter_map(|&id| match &file.tree.statements[id].kind {
            StatementKind::Common(groups) => Some(groups),
            _ => None,
        });
        let own_groups = groups.flatten().filter(|group| group.name.map_or("", |name| file.text(name.name)) == block);
        for member in own_groups.flat_map(|group| &group.entities) {
            let symbol = file.names.find(entity.symbol().scope, member.name.name).map(|id| file.names.symbol(id));
            let Some(size) = symbol.and_then(byte_size) else {
                return self.not_modelled(format!("the size of '{}' in COMMON", file.text(member.name.name)));
            };
            position = position.end..position.end.saturating_add(size);
            if member.name.name == entity.symbol().name {
                break;
            }
        }
        let members = self.common_blocks.get(block).map_or(&[][..], |members| members);
        let overlapping = members.iter().find(|(other, _)| other.start < position.end && position.start < other.end);
        if let Some((other, known)) = overlapping.cloned() {
            let declared = self.entity_slot(entity, declaration)?;
            let slot = self.memory.slots[known].clone();
            return match slot.view {
                _ if other != position || slot.declared_type != declared.declared_type => {
                    self.not_modelled(format!("the COMMON block /{block}/, with different members in two units,"))
                }
                Some(view) if slot.storage == Storage::Fixed => {
                    let bounds = self.explicit_bounds(declaration)?;
                    self.add_slot(Slot::fixed(Rc::new(View::contiguous(view.offset, view.type_, &bounds))))
                }
                _ => Ok(known),
            };
        }
        let slot = if self.invents_inputs() {
            self.invent_common_member(entity, declaration, position.start)?
        } else {
            let slot = self.entity_slot(entity, declaration)?;
            let slot = self.with_initial_value(slot, declaration)?;
            self.add_slot(slot)?
        };
        self.common_blocks.entry(block).or_default().push((position, slot));
        Ok(slot)
    }

    /// Returns a slot without data for a variable or constant.
    pub(super) fn entity_slot(&mut self, entity: Entity<'p>, declaration: &Declaration<'p>) -> Result<Slot<'p>> {
        let symbol = entity.symbol();
        if symbol.is_equivalenced {
            return self.not_modelled(format!("the EQUIVALENCE or Cray pointer of '{}'", entity.name()));
        }
        if !matches!(symbol.kind, SymbolKind::Variable | SymbolKind::Parameter(_)) && !declaration.is_unusual {
            return Ok(self.procedure_pointer(None));
        }
        self.declared_slot(
            entity.name(),
            declaration,
            symbol.type_,
            Storage::new(symbol.is_allocatable, symbol.is_pointer),
        )
    }

    pub(super) fn declared_slot(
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
                self.intrinsic_type(
                    implicit.category,
                    implicit.kind.bytes().or(implicit_type.and_then(|type_| type_.kind)).unwrap_or(4),
                    length,
                )?
            }
            (None, None) => return self.not_modelled(format!("'{name}', whose declaration is missing,")),
        };
        let is_class =
            |type_spec: &TypeSpec| matches!(type_spec.kind, TypeSpecKind::Class(..) | TypeSpecKind::ClassStar);
        let rank = declaration.shape.map_or(0, |shape| shape.dimensions.len());
        Ok(Slot { is_polymorphic: declaration.type_spec.is_some_and(is_class), ..Slot::empty(type_, rank, storage) })
    }

    pub(super) fn intrinsic_type(&self, category: TypeCategory, kind: i64, length: i64) -> Result<Type> {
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

    /// Evaluates a type. `entity_length` is the `*length` after a declared name.
    pub(super) fn type_of_spec(&mut self, type_spec: &'p TypeSpec, entity_length: Option<&'p Length>) -> Result<Type> {
        let (base, selector, length) = match &type_spec.kind {
            TypeSpecKind::Intrinsic { base, kind, length } => (*base, kind, entity_length.or(length.as_ref())),
            TypeSpecKind::TypeOfIntrinsic(inner) => return self.type_of_spec(inner, entity_length),
            TypeSpecKind::Derived(name, None) | TypeSpecKind::Class(name, None) => {
                let derived = self.program.derived_type(self.file, self.scope(), self.file.text(name.name));
                return match derived {
                    Some(derived) => Ok(Type::Derived(derived.key())),
                    None if self.invents_inputs() => Ok(Type::Unknown),
                    None => self.not_modelled(format!("the type '{}'", self.file.text(name.name))),
                };
            }
            TypeSpecKind::ClassStar | TypeSpecKind::TypeStar => return Ok(Type::Unknown),
            _ => return self.not_modelled("this form of type"),
        };
        let (category, default_kind) = match base {
            IntrinsicType::Integer => (TypeCategory::Integer, 4),
            IntrinsicType::Byte => (TypeCategory::Integer, 1),
            IntrinsicType::Real => (TypeCategory::Real, 4),
            IntrinsicType::DoublePrecision => (TypeCategory::Real, 8),
            IntrinsicType::Complex => (TypeCategory::Complex, 4),
            IntrinsicType::DoubleComplex => (TypeCategory::Complex, 8),
            IntrinsicType::Logical => return Ok(Type::Logical),
            IntrinsicType::Character => (TypeCategory::Character, 1),
        };
        let length = match length {
            Some(Length::Expression(length)) => Some(self.integer(length)?.value),
            Some(Length::Assumed | Length::Deferred) => Some(UNKNOWN_LENGTH.into()),
            None => None,
        };
        let from_bytes = |bytes: i64| if category == TypeCategory::Complex { bytes / 2 } else { bytes };
        let kind = match (selector, length) {
            (_, Some(bytes)) if category != TypeCategory::Character => from_bytes(bytes),
            (Some(KindSelector::Bytes(bytes)), _) => from_bytes(*bytes),
            (Some(KindSelector::Kind(kind)), _) => {
                let context =
                    ExpressionContext { tree: &self.file.tree, resolved: &self.file.names, statement: self.statement };
                match context
                    .integer_constant(kind)
                    .map_or_else(|| self.integer(kind), |kind| Ok(Integer::constant(kind)))
                {
                    Ok(kind) if !kind.form.has_terms() => kind.value,
                    Err(halt) if !self.invents_inputs() => return Err(halt),
                    _ => self.invented_kind(&context.text(kind.span)),
                }
            }
            (None, _) => default_kind,
        };
        if category == TypeCategory::Character && kind != 1 {
            return self.not_modelled("CHARACTER of this kind");
        }
        self.intrinsic_type(category, kind, length.unwrap_or(1))
    }

    /// Returns a kind that the build chooses. It is single precision in some runs, so that two such kinds can differ.
    pub(super) fn invented_kind(&self, name: &str) -> i64 {
        let scenario = &self.inputs.scenario;
        if scenario.reals == Reals::Signed && mix(scenario.real_seed, hash_text(name)).is_multiple_of(2) {
            4
        } else {
            8
        }
    }

    pub(super) fn declared_bounds(&mut self, declaration: &Declaration<'p>) -> Result<Vec<DeclaredBounds>> {
        let mut bounds = Vec::new();
        for dimension in declaration.shape.map_or(&[][..], |shape| &shape.dimensions) {
            let (lower, upper) = match dimension {
                DimensionSpec::Explicit(lower, upper) => (lower, Some(upper)),
                DimensionSpec::Colon(lower) | DimensionSpec::Star(lower) => (lower, None),
            };
            let lower = lower.as_ref().map(|lower| self.integer(lower)).transpose()?;
            let upper = upper.map(|upper| self.integer(upper)).transpose()?;
            if let Some(upper) = upper {
                self.observe_range(lower.unwrap_or(Integer::constant(1)), upper, false);
            }
            bounds.push((lower, upper));
        }
        Ok(bounds)
    }

    fn explicit_bounds(&mut self, declaration: &Declaration<'p>) -> Result<Vec<(Integer, Integer)>> {
        let one = Integer::constant(1);
        let bounds =
            self.declared_bounds(declaration)?.into_iter().map(|(lower, upper)| Some((lower.unwrap_or(one), upper?)));
        bounds.collect::<Option<_>>().map_or_else(|| self.not_modelled("an array without explicit bounds"), Ok)
    }

    /// Gives a slot its cells, and the initial value in its declaration.
    pub(super) fn with_initial_value(&mut self, mut slot: Slot<'p>, declaration: &Declaration<'p>) -> Result<Slot<'p>> {
        if slot.storage != Storage::Fixed {
            return Ok(slot);
        }
        let initial = self.initial_value(declaration)?;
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
        // A work array of fixed size may be too short for a long axis.
        for (_, upper) in
            bounds.iter().filter(|(_, upper)| initial.is_none() && !upper.form.has_terms() && upper.value <= MAX_BUFFER)
        {
            self.inputs.observe_tile_size(upper.value);
        }
        let view = self.new_view(type_, &bounds)?;
        initial.map_or(Ok(()), |initial| self.initialise_all(&view, &initial))?;
        slot.allocation.trace = self.context();
        slot.view = Some(view);
        Ok(slot)
    }

    pub(super) fn initial_value(&mut self, declaration: &Declaration<'p>) -> Result<Option<Operand>> {
        Ok(match declaration.values {
            [] => None,
            [value] if !declaration.has_value_list => Some(self.evaluate(value)?),
            values => Some(Operand::vector(self.data_values(values)?, Type::Unknown)),
        })
    }

    pub(super) fn initialise_all(&mut self, view: &View, initial: &Operand) -> Result<()> {
        self.spend(view.length())?;
        for index in 0..view.length() {
            match initial.element(index) {
                value @ Value { data: Data::Record(..), .. } => self.store(view, index, value)?,
                value => {
                    let Value { data, trace } = self.typed(value, view.type_)?;
                    let data = self.convert(data, view.type_)?;
                    self.initialise(view.address(index), Value { data, trace });
                }
            }
        }
        Ok(())
    }

    /// Executes the DATA statements that mention a variable.
    fn apply_data(&mut self, entity: Entity<'p>) -> Result<()> {
        for &id in entity.file.declaring_statements(entity.symbol().scope, entity.symbol().name) {
            let StatementKind::Data(sets) = &entity.file.tree.statements[id].kind else { continue };
            if !self.applied_data.insert(entity.file.site(id)) {
                continue;
            }
            self.statement = id;
            for set in sets {
                let mut values = self.data_values(&set.values)?.into_iter();
                self.for_each_item(&set.objects, &mut |machine, object| {
                    let referent = machine.refer_expression(object)?;
                    let view = machine.view_of(&referent)?;
                    if view.substring.is_some() {
                        return machine.not_modelled("a substring in DATA");
                    }
                    let region = machine.memory.region_at(view.address(0));
                    let applies = region.is_none_or(|region| machine.memory.regions[region].is_initialised);
                    let own_values = Vec::from_iter(values.by_ref().take(view.length()));
                    if applies {
                        machine.initialise_all(&view, &Operand::vector(own_values, view.type_))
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
    pub(super) fn apply_block_data(&mut self) -> Result<()> {
        let file = self.file;
        for (index, symbol) in file.names.symbols().enumerate() {
            let entity = Entity { file, id: SymbolId::from_usize(index) };
            if symbol.in_common && entity.declaration().is_initialised() {
                self.static_slot(entity)?;
            }
        }
        Ok(())
    }
}

/// Returns whether an entity exists once for the whole run, and not once for each call.
fn is_static(entity: Entity<'_>) -> bool {
    let symbol = entity.symbol();
    let is_saved = || symbol.is_saved && !is_automatic(entity) || entity.declaration().has_data;
    !symbol.is_dummy
        && !symbol.is_result
        && (matches!(symbol.kind, SymbolKind::Parameter(_))
            || symbol.use_associated
            || symbol.in_common
            || symbol.is_doubtful
            || is_saved())
}

/// Returns whether an array has explicit bounds that are not known to be constant.
fn is_automatic(entity: Entity<'_>) -> bool {
    let symbol = entity.symbol();
    let has_variable_bounds = symbol
        .shape
        .as_ref()
        .is_some_and(|shape| shape.bounds.iter().any(|bounds| bounds.lower.is_none() || bounds.upper.is_none()));
    has_variable_bounds && !symbol.is_allocatable && !symbol.is_pointer && !entity.declaration().is_initialised()
}

fn byte_size(symbol: &camfort_semantics::names::Symbol) -> Option<i64> {
    let type_ = symbol.type_?;
    let element_size = if type_.is_character() { type_.length.unwrap_or(1) } else { type_.bytes()? };
    let mut bounds = symbol.shape.iter().flat_map(|shape| &shape.bounds).filter(|_| !symbol.is_pointer);
    bounds.try_fold(element_size, |size, bounds| {
        size.checked_mul(bounds.upper?.checked_sub(bounds.lower?)?.checked_add(1)?.max(0))
    })
}
