//! Invents the arguments and the module, COMMON and saved variables of a procedure.

use std::rc::Rc;

use camfort_math::exact::Exact;
use camfort_semantics::names::SymbolKind;
use camfort_syntax::intrinsics::{MPI_PREFIXES, NETCDF_PREFIXES, wrap_to_kind};
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::*;
use rustc_hash::FxHashSet;

use super::calls::Callee;
use super::memory::{Region, Slot, SlotId, Status, Storage, UNKNOWN_LENGTH, View};
use super::observe::Root;
use super::relations::Shared;
use super::variables::DeclaredBounds;
use super::{Arguments, Frame, Layout, Machine, Result};
use crate::execution::{Element, HaltKind, Input};
use crate::hash::{hash_text, mix};
use crate::inputs::{Assumption, InputId, InputKind, Stress};
use crate::program::{Declaration, Entity, ProgramUnit};
use crate::trace::{Step, Trace};
use crate::value::{Data, Fingerprint, Integer, Number, Type, Value};

/// The length of an invented string whose declaration gives none.
const STRING_LENGTH: u32 = 16;
/// That length in a run with large values. It exceeds the usual buffers.
const LONG_STRING_LENGTH: u32 = 1100;

/// The number of components after which a chain of invented objects ends. A linked list would otherwise be endless.
const MAX_CHAIN: usize = 10;

/// The name of a variable or a component, with the hashes from which its values are invented.
#[derive(Clone, Debug)]
pub(super) struct Source {
    pub(super) name: Rc<str>,
    /// The hash of the name without any subscripts.
    pub(super) variable: u64,
    /// The hash of the name with the subscripts of the objects that contain it.
    pub(super) key: u64,
    pub(super) is_property: bool,
    /// Whether the values are undefined until they are assigned.
    pub(super) is_undefined: bool,
    pub(super) unshared: Option<u64>,
    pub(super) layout: Option<Rc<Layout>>,
    /// The hash and origin of the call that produced the values, if they are not inputs.
    pub(super) salt: Option<(Fingerprint, Trace)>,
}

impl Source {
    pub(super) fn new(name: &str, key: u64) -> Source {
        Source {
            name: name.into(),
            variable: key,
            key,
            is_property: false,
            is_undefined: false,
            unshared: None,
            layout: None,
            salt: None,
        }
    }

    pub(super) fn component(&self, name: &str, is_shared: bool, layout: Option<Rc<Layout>>) -> Source {
        let hash = hash_text(name);
        let variable = mix(self.variable, hash);
        let unshared = if is_shared { self.unshared } else { Some(variable) };
        Source {
            name: format!("{}%{name}", self.name).into(),
            variable,
            key: mix(self.key, hash),
            unshared,
            layout,
            ..*self
        }
    }

    /// Returns the name of a property of the variable, such as `size(a,1)`.
    pub(super) fn property(&self, function: &str, dimension: Option<usize>) -> Source {
        let hash = mix(hash_text(function), dimension.map_or(0, |dimension| self.shared_position(dimension) as u64));
        let dimension = dimension.map_or_else(String::new, |dimension| format!(",{}", dimension + 1));
        let name = format!("{function}({}{dimension})", self.name).into();
        Source {
            name,
            variable: mix(self.variable, hash),
            key: mix(self.key, hash),
            is_property: true,
            layout: None,
            salt: None,
            ..*self
        }
    }

    /// Returns the position of a dimension in the order that both versions share.
    fn shared_position(&self, dimension: usize) -> usize {
        let position =
            self.layout.as_ref().and_then(|layout| layout.dimensions.iter().position(|own| own.0 == dimension));
        position.unwrap_or(dimension)
    }

    pub(super) fn is_shifted(&self, dimension: usize) -> bool {
        self.layout.as_ref().is_some_and(|layout| layout.dimensions.contains(&(dimension, true)))
    }

    /// Names the element with this index in array element order.
    pub(super) fn element(&self, view: &View, index: usize) -> Element {
        let subscripts = view.subscripts(index);
        let mut key = self.key;
        for position in 0..subscripts.len() {
            let shared = self.layout.as_ref().and_then(|layout| layout.dimensions.get(position).copied());
            let (dimension, is_shifted) = shared.filter(|own| own.0 < subscripts.len()).unwrap_or((position, false));
            let origin = if is_shifted { view.dimensions[dimension].lower.value - 1 } else { 0 };
            key = mix(key, (subscripts[dimension] - origin) as u64);
        }
        Element {
            key,
            variable: Rc::clone(&self.name),
            is_property: self.is_property,
            subscripts,
            unshared: self.unshared,
        }
    }

    pub(super) fn scalar(&self) -> Element {
        self.element(&View::contiguous(0, Type::Unknown, &[]), 0)
    }

    /// Returns the name of the object in one element of an array.
    pub(super) fn object(&self, element: &Element) -> Source {
        Source { name: element.to_string().into(), key: element.key, layout: None, ..*self }
    }
}

impl<'p> Machine<'p> {
    pub(super) fn run_with_invented_arguments(&mut self, procedure: ProgramUnit<'p>, call: u64) -> Result<()> {
        self.nested(|machine| {
            machine.enter(Frame {
                unit: Some(procedure.id),
                arguments: Arguments::Invented(call),
                ..Frame::without_unit(procedure.file)
            });
            machine.check_assumptions()?;
            machine.create_automatic_variables(procedure.scope());
            machine.run_statements(procedure)?;
            if let Some(result) = procedure.result() {
                let slot = machine.slot_of(result.id)?;
                machine.roots.push(Root {
                    source: Source::new(result.name(), hash_text("result")),
                    slot,
                    storage: None,
                    is_global: false,
                });
            }
            machine.observe_roots(call)
        })
    }

    pub(super) fn layout_of(&self, entity: Entity<'p>) -> Option<Rc<Layout>> {
        self.environment?.layout(&entity.qualified_name()).map(Rc::new)
    }

    /// Invents a module variable or a saved variable.
    pub(super) fn invent_static(&mut self, entity: Entity<'p>, declaration: &Declaration<'p>) -> Result<SlotId> {
        let (is_shared, is_local) =
            (self.environment.is_some_and(|other| other.shares_variable(entity)), !entity.symbol().use_associated);
        let is_constant = declaration.is_initialised()
            && match entity.owner() {
                Some(owner) if is_local => !self.program.effects(owner).changed_locals.contains(&entity.id),
                _ => self.keeps_initial_value(entity),
            };
        // A saved variable of only one version starts as the program starts it, and a second call then tests it.
        if is_constant || is_local && !is_shared {
            self.execution.has_own_state |= !is_constant;
            let slot = self.entity_slot(entity, declaration)?;
            let slot = self.with_initial_value(slot, declaration)?;
            return self.add_slot(slot);
        }
        // A variable that moved to another module is recognised by its own name.
        let key = hash_text(if is_shared { entity.qualified_name() } else { entity.name().to_owned() });
        let source = Source { unshared: (!is_shared).then_some(key), ..Source::new(entity.name(), key) };
        let slot = self.invent_root(entity, declaration, source)?;
        if is_local
            && self.inputs.scenario.is_first_call
            && let Some((region, _)) = self.memory.slots[slot].input
        {
            self.memory.regions[region].is_initialised = true;
            let view = Rc::clone(&self.memory.regions[region].view);
            self.initial_value(declaration)?.map_or(Ok(()), |initial| self.initialise_all(&view, &initial))?;
        }
        Ok(slot)
    }

    pub(super) fn invent_common_member(
        &mut self,
        entity: Entity<'p>,
        declaration: &Declaration<'p>,
        offset: i64,
    ) -> Result<SlotId> {
        // A block in a header changes for all its users at once. One in a procedure must keep matching the others.
        let is_in_header = declaration
            .common
            .is_some_and(|(id, _)| !self.file.tree.source.texts.is_in_root(self.file.tree.statements[id].span));
        let key =
            if is_in_header { hash_text(entity.qualified_name()) } else { mix(entity.storage_key(), offset as u64) };
        self.invent_root(entity, declaration, Source::new(entity.name(), key))
    }

    fn invent_root(&mut self, entity: Entity<'p>, declaration: &Declaration<'p>, mut source: Source) -> Result<SlotId> {
        let storage = entity.storage_key();
        source.layout = self.layout_of(entity);
        source.salt = self.salts.get(&storage).copied();
        let mut slot = self.entity_slot(entity, declaration)?;
        if matches!(entity.symbol().kind, SymbolKind::Variable) {
            slot = self.invent_variable(slot, declaration, self.shared(entity), source.clone())?;
        } else {
            slot = self.procedure_pointer(Some(&source));
        }
        let slot = self.add_slot(slot)?;
        let is_global = entity.symbol().use_associated || entity.symbol().in_common;
        if let Some(salt) =
            self.unknown_change.filter(|change| is_global && source.salt.is_none_or(|own| own.1 < change.1))
        {
            self.change_slot(slot, salt, &source, &mut FxHashSet::default())?;
        }
        self.roots.push(Root { source, slot, storage: Some(storage), is_global });
        Ok(slot)
    }

    /// Invents a name without a declaration: a constant of a library, or else a value that can only be passed on.
    pub(super) fn invent_undeclared(&mut self, entity: Entity<'p>) -> Result<Slot<'p>> {
        if !self.invents_inputs() {
            return self.not_modelled(format!("'{}', whose declaration is missing,", entity.name()));
        }
        self.execution.undeclared.push(entity.name().into());
        let slot = Slot::empty(undeclared_type(entity.name()), 0, Storage::Fixed);
        self.invent_with_bounds(slot, Vec::new(), Source::new(entity.name(), hash_text(entity.name())))
    }

    /// Returns a procedure pointer, which has an unknown target if it is an input.
    pub(super) fn procedure_pointer(&mut self, source: Option<&Source>) -> Slot<'p> {
        let mut slot = Slot::empty(Type::Unknown, 0, Storage::Pointer);
        if let Some(source) = source {
            slot.allocation = self.invent_status(&source.property("associated", None));
            slot.procedure = Some(Box::new(Callee::unknown(&source.name)));
        }
        slot
    }

    /// Invents a variable. If it is `shared`, the program's set-up may give it its bounds and values.
    pub(super) fn invent_variable(
        &mut self,
        slot: Slot<'p>,
        declaration: &Declaration<'p>,
        shared: Option<Shared>,
        source: Source,
    ) -> Result<Slot<'p>> {
        let mut bounds = self.declared_bounds(declaration)?;
        if let Some(shared) = shared.as_ref().filter(|_| slot.storage != Storage::Fixed && slot.rank > 0) {
            self.add_allocated_bounds(shared, &source, &mut bounds);
        }
        let slot = self.invent_with_bounds(slot, bounds, source)?;
        let is_plain = !matches!(slot.declared_type, Type::Character(_) | Type::Derived(_) | Type::Unknown);
        if let Some((region, _)) = slot.input.filter(|_| is_plain) {
            self.memory.regions[region].shared = shared.filter(|shared| self.may_have_relation(shared));
        }
        Ok(slot)
    }

    pub(super) fn invent_with_bounds(
        &mut self,
        mut slot: Slot<'p>,
        declared: Vec<DeclaredBounds>,
        source: Source,
    ) -> Result<Slot<'p>> {
        let mut bounds = Vec::new();
        for (dimension, (lower, upper)) in declared.into_iter().enumerate() {
            let lower = match lower {
                None if slot.storage != Storage::Fixed => {
                    self.invent_integer(&source.property("lbound", Some(dimension)), InputKind::LowerBound)
                }
                _ => lower.unwrap_or(Integer::constant(1)),
            };
            let upper = upper.unwrap_or_else(|| {
                let (kind, is_extent) =
                    (InputKind::UpperBound(source.shared_position(dimension) as u8), source.is_shifted(dimension));
                let bound = self
                    .invent_integer(&source.property(if is_extent { "size" } else { "ubound" }, Some(dimension)), kind);
                let form = self.forms.combination((bound.form, 1), (lower.form, is_extent.into()));
                Integer {
                    value: if is_extent { bound.value.saturating_add(lower.value) - 1 } else { bound.value },
                    form,
                }
            });
            bounds.push((lower, upper));
        }
        let type_ = if slot.declared_type == Type::Character(UNKNOWN_LENGTH) {
            let is_long = self.inputs.scenario.stress == Some(Stress::LargeValues);
            Type::Character(if is_long { LONG_STRING_LENGTH } else { STRING_LENGTH })
        } else {
            slot.declared_type
        };
        let view = self.new_view(type_, &bounds)?;
        if slot.storage != Storage::Fixed {
            let function = if slot.storage == Storage::Pointer { "associated" } else { "allocated" };
            let ends_chain = matches!(type_, Type::Derived(_)) && source.name.matches('%').count() >= MAX_CHAIN;
            slot.allocation =
                if ends_chain { Status::known(false) } else { self.invent_status(&source.property(function, None)) };
        }
        slot.input = Some((self.memory.regions.len(), slot.allocation.holds));
        self.execution.unshared.extend(source.unshared);
        let region = Region {
            view: Rc::clone(&view),
            length: view.length(),
            source: source.clone(),
            is_written: false,
            is_initialised: false,
            shared: None,
        };
        self.memory.regions.push(region);
        self.apply_assumed_definition(&view, &source)?;
        slot.view = Some(view);
        Ok(slot)
    }

    fn record_input(&mut self, element: Element, data: Data, id: Option<InputId>) -> Trace {
        self.execution.inputs.push(Input { element, data, id });
        self.execution.traces.add(Step::Input(self.execution.inputs.len() as u32 - 1), [Trace::NONE; 2])
    }

    fn invent_integer(&mut self, source: &Source, kind: InputKind) -> Integer {
        let id = self.inputs.input(source.variable, source.key, kind);
        Integer { value: self.inputs.value(id), form: self.forms.input(id) }
    }

    pub(super) fn invent_status(&mut self, source: &Source) -> Status {
        let id = self.inputs.input(source.variable, source.key, InputKind::Status);
        let holds = self.inputs.value(id) > 0;
        Status { holds, input: Some(id), trace: self.record_input(source.scalar(), Data::Logical(holds), Some(id)) }
    }

    pub(super) fn invent_element(&mut self, region: usize, address: usize) -> Result<Value> {
        let Region { view, source, .. } = &self.memory.regions[region];
        let (element, type_, source) =
            (source.element(view, address - view.offset as usize), view.type_, source.clone());
        if source.is_undefined && source.salt.is_none() && !matches!(type_, Type::Derived(_)) {
            return Ok(Data::Undefined(type_).into());
        }
        self.defined_value(region, &element).map_or_else(|| self.invent_value(&source, element, type_), Ok)
    }

    pub(super) fn invent_value(&mut self, source: &Source, element: Element, type_: Type) -> Result<Value> {
        if let Type::Derived(key) = type_ {
            return Ok(Data::Record(self.new_record(key, Some(source.object(&element)))?, key).into());
        }
        let (data, id) = self.invent_data(source, &element, type_);
        let trace = match source.salt {
            Some((_, call)) if id.is_none() => call,
            salt => {
                let input = self.record_input(element, data.clone(), id);
                self.join(input, salt.map_or(Trace::NONE, |(_, call)| call))
            }
        };
        Ok(Value { data, trace })
    }

    /// Returns the value of an input that is not a record, and its id unless it is a real.
    pub(super) fn invent_data(&mut self, source: &Source, element: &Element, type_: Type) -> (Data, Option<InputId>) {
        let salt = source.salt.map(|(salt, _)| salt);
        let real = |part: u64, kind: u8| {
            let key = mix(element.key, salt.map_or(part, |salt| mix(salt.exact, part)));
            let number = self.inputs.real(source.variable, key, !element.subscripts.is_empty());
            let Some(salt) = salt else { return number.rounded(kind) };
            // Arguments that differ by rounding give results that differ by rounding.
            let epsilon = if kind == 4 { f32::EPSILON.into() } else { f64::EPSILON };
            let float = number.float * (1.0 + (mix(salt.bits, key) % 64) as f64 * epsilon);
            Number { float, exact: if float == 0.0 { number.exact } else { Exact::from_hash(key) } }.rounded(kind)
        };
        let kind = match type_ {
            Type::Real(kind) => return (Data::Real(real(0, kind), kind), None),
            Type::Complex(kind) => return (Data::Complex([real(0, kind), real(1, kind)], kind), None),
            Type::Derived(_) | Type::Unknown => {
                return (Data::Token(mix(element.key, salt.map_or(0, |salt| salt.exact))), None);
            }
            Type::Integer(_) => InputKind::Integer,
            Type::Logical => InputKind::Logical,
            Type::Character(_) => InputKind::Text,
        };
        let mut id = self.inputs.input(source.variable, element.key, kind);
        if let (Some(salt), Some(Stress::ChangedByCalls), false) =
            (salt, self.inputs.scenario.stress, self.inputs.is_size(id))
        {
            id = self.inputs.input(source.variable, mix(element.key, salt.exact), kind);
        }
        let data = match type_ {
            Type::Integer(kind) => {
                let value = wrap_to_kind(self.inputs.value(id).into(), kind) as i64;
                Data::Integer(Integer { value, form: self.forms.input(id) }, kind)
            }
            Type::Character(length) => Data::Text(self.inputs.text(id, length as usize).into()),
            _ => Data::Logical(self.inputs.value(id) > 0),
        };
        (data, Some(id))
    }

    /// Evaluates a relation between inputs. Returns `None` if it is circular or cannot be evaluated.
    pub(super) fn as_definition<T>(
        &mut self,
        source: &Source,
        evaluate: impl FnOnce(&mut Self) -> Result<T>,
    ) -> Option<T> {
        self.defining.push(Rc::clone(&source.name));
        let result = self.nested(evaluate);
        self.defining.pop();
        result.ok()
    }

    fn apply_assumed_definition(&mut self, view: &View, source: &Source) -> Result<()> {
        for assumption in self.assumptions {
            let Some((statement, value)) = assumption.definition(&source.name) else { continue };
            let evaluate = |machine: &mut Self| {
                machine.in_assumption(assumption, statement, value, |machine| machine.evaluate(value))
            };
            if !self.defining.contains(&source.name)
                && let Some(value) = self.as_definition(source, evaluate)
                && value.elements().iter().all(|element| !matches!(element.data, Data::Undefined(_)))
            {
                let shape = self.shape(view);
                self.require_conformance(&shape, value.shape())?;
                return self.initialise_all(view, &value);
            }
        }
        Ok(())
    }

    /// Runs `action` with the names in a part of an assumption bound to the variables that the tested procedure can
    /// see.
    fn in_assumption<T>(
        &mut self,
        assumption: &'p Assumption,
        statement: StatementId,
        expression: &'p Expression,
        action: impl FnOnce(&mut Self) -> Result<T>,
    ) -> Result<T> {
        self.nested(|machine| {
            let mut frame = Frame::without_unit(&assumption.file);
            let entry = machine.entry;
            (machine.frame, machine.file) = (1, entry.file);
            let mut symbols = Vec::new();
            walk_subexpressions(expression, &mut |operand| {
                if let ExpressionKind::Reference(reference) = &operand.kind {
                    symbols.extend(assumption.file.names.symbol_at(statement, reference.parts[0].name.name));
                }
            });
            for id in symbols {
                let name = Entity { file: &assumption.file, id }.name();
                let entity = machine.program.entity_named(entry.file, entry.scope(), name);
                let is_input = |entity: &Entity<'_>| {
                    let symbol = entity.symbol();
                    symbol.is_dummy
                        || symbol.use_associated
                        || symbol.in_common
                        || matches!(symbol.kind, SymbolKind::Parameter(_))
                };
                // A name that cannot be bound makes the evaluation fail, if it is needed.
                let slot = match entity.filter(is_input) {
                    Some(entity) if entity.file.id == entry.file.id => machine.slot_of(entity.id).ok(),
                    Some(entity) => machine.static_slot(entity).ok(),
                    None => None,
                };
                frame.slots.extend(slot.map(|slot| (id, slot)));
            }
            machine.enter(frame);
            machine.statement = statement;
            action(machine)
        })
    }

    /// Ends the run, or records a violation, if the inputs do not satisfy an assumption about them.
    fn check_assumptions(&mut self) -> Result<()> {
        for (index, assumption) in self.assumptions.iter().enumerate() {
            let (statement, conjuncts) = assumption.conjuncts();
            for conjunct in conjuncts {
                let site = self.site();
                let known_violations = self.execution.violations.len();
                let holds = self.in_assumption(assumption, statement, conjunct, |machine| machine.assume(conjunct));
                self.execution.violations[known_violations..].iter_mut().for_each(|violation| violation.site = site);
                if let Ok(Some(trace)) = holds {
                    return Err(self.halt(HaltKind::Excluded(index, trace)));
                }
            }
        }
        Ok(())
    }

    /// Returns the origin of a condition if it is false. A comparison of integers then also gives a constraint.
    fn assume(&mut self, condition: &'p Expression) -> Result<Option<Trace>> {
        let values = self.evaluate(condition)?;
        let Some(failure) = values.elements().iter().find(|value| !matches!(value.data, Data::Logical(true))) else {
            return Ok(None);
        };
        if let ExpressionKind::Binary(chain) = &condition.kind
            && let [(operator, right)] = &chain.rest[..]
            && let (Data::Integer(left, _), Data::Integer(right, _)) =
                (self.evaluate(&chain.first)?.element(0).data, self.evaluate(right)?.element(0).data)
        {
            let orders = match operator {
                BinaryOperator::Less => vec![(left.plus(1), right)],
                BinaryOperator::LessEqual => vec![(left, right)],
                BinaryOperator::Greater => vec![(right.plus(1), left)],
                BinaryOperator::GreaterEqual => vec![(right, left)],
                BinaryOperator::Equal => vec![(left, right), (right, left)],
                _ => Vec::new(),
            };
            for (low, high) in orders {
                self.require_order(low, high, || "an assumption does not hold".to_owned())?;
            }
        }
        Ok(Some(failure.trace))
    }
}

/// Returns the type of a variable or function without a declaration. The handles and codes of MPI and NetCDF are
/// integers.
pub(super) fn undeclared_type(name: &str) -> Type {
    match name {
        "mpi_wtime" | "omp_get_wtime" => Type::Real(8),
        "nf90_strerror" | "nf_strerror" => Type::Character(STRING_LENGTH),
        _ if MPI_PREFIXES.iter().chain(NETCDF_PREFIXES).any(|prefix| name.starts_with(prefix)) => Type::Integer(4),
        _ => Type::Unknown,
    }
}
