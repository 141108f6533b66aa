//! Follows copies back to the values that a variable may get, without regard to the order of statements.
//!
//! [`Origins::only_value`] finds the one value that the whole program seems to give a variable. That is a guess, so it
//! may turn an error into a review, but never clears an edit. `limits` lists the constants that may reach an excerpt.

mod limits;

use std::cell::RefCell;
use std::rc::Rc;

use camfort_interpreter::program::{Declaration, Entity, File, Program, ProgramUnit, UnitKey};
use camfort_project::program::calls::call_site;
use camfort_project::program::definitions::shared_variable;
use camfort_project::workspace::Side::New;
use camfort_project::workspace::digest;
use camfort_semantics::flow::{canonical_symbol, selector_of};
use camfort_semantics::identity::EntityId;
use camfort_semantics::names::SymbolKind;
use camfort_source::contains_word;
use camfort_source::limits::Hint;
use camfort_syntax::forms::{as_reference, form, unparenthesised};
use camfort_syntax::visit::{Access, walk_expressions};
use camfort_syntax::{Argument, Expression, Reference, StatementId, StatementKind};
use rustc_hash::FxHashMap;

pub(crate) use self::limits::is_extreme;
use super::structure::with_internal_procedures;
use super::variant::Variant;

/// The number of copies through which the only value of a variable is sought.
const MAX_COPIES: Hint = 6;

/// A variable, a named constant, or a component of all objects of a type.
#[derive(Clone)]
pub(crate) struct Variable<'p> {
    pub(crate) id: EntityId,
    /// It is `None` for a component, and for a shared variable of which only the identity is known.
    pub(crate) entity: Option<Entity<'p>>,
}

impl<'p> Variable<'p> {
    pub(crate) fn new(entity: Entity<'p>) -> Self {
        let shared = shared_variable(&entity.file.tree, &entity.file.names, entity.id);
        Variable { id: shared.unwrap_or_else(|| entity.identity()), entity: Some(entity) }
    }

    fn designated(file: &'p File, id: StatementId, reference: &Reference) -> Option<Self> {
        let entity = Entity { file, id: canonical_symbol(&file.names, file.entity_at(id, reference)?.id) };
        if let (Some((association, selector)), [_]) =
            (selector_of(&file.tree, &file.names, entity.id), &reference.parts[..])
        {
            return Variable::designated(file, association, as_reference(selector)?);
        }
        let Some(last) = reference.parts.len().checked_sub(2) else {
            let is_data = matches!(entity.symbol().kind, SymbolKind::Variable | SymbolKind::Parameter(_));
            return is_data.then(|| Variable::new(entity));
        };
        let names = reference.parts[1..].iter().map(|part| file.text(part.name.name));
        let (component, owner) = file.names.selected_components(entity.symbol().type_, names).nth(last)?;
        Some(Variable { id: owner.identity().component(&component.name), entity: None })
    }

    /// Returns the procedure that has the variable to itself.
    fn procedure(&self) -> Option<ProgramUnit<'p>> {
        self.entity.filter(|entity| !entity.is_global())?.owner()
    }
}

/// A value that a variable may get.
#[derive(Clone, Copy)]
struct Source<'p> {
    file: &'p File,
    statement: StatementId,
    /// It is `None` if no expression gives the value, as after a READ.
    value: Option<&'p Expression>,
    /// Whether a callee computes the value for its argument, and so may give each caller another one.
    is_in_callee: bool,
}

/// The one value of a variable. Variables with equal ones are equal after the set-up.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum OnlyValue {
    Integer(i64),
    /// The value of a variable that is no copy.
    Variable(EntityId),
    /// The hash of a formula in a unit.
    Formula(UnitKey, u128),
}

/// The statements of the new version that count.
pub(crate) enum Reach<'p> {
    Units(Vec<ProgramUnit<'p>>),
    Program,
}

pub(crate) struct Origins<'p> {
    variant: Variant<'p>,
    reach: Reach<'p>,
    sources: RefCell<FxHashMap<EntityId, Rc<[Source<'p>]>>>,
    /// For each unit, the statements that may change each variable.
    changes: RefCell<FxHashMap<UnitKey, FxHashMap<EntityId, Vec<StatementId>>>>,
}

impl<'p> Origins<'p> {
    pub(crate) fn new(variant: Variant<'p>, reach: Reach<'p>) -> Self {
        Origins { variant, reach, sources: RefCell::default(), changes: RefCell::default() }
    }

    fn program(&self) -> &'p Program<'p> {
        &self.variant.pair.programs[New]
    }

    /// Returns the value that all statements which change a variable give it, or else the variable itself.
    pub(crate) fn only_value(&self, variable: &Variable<'p>) -> OnlyValue {
        self.only_value_within(variable, MAX_COPIES)
    }

    /// Returns whether some statement gives the only value of `original` to a variable, or to an element of it.
    pub(crate) fn is_filled_from(&self, variable: &Variable<'p>, original: &Variable<'p>) -> bool {
        let value = self.only_value(original);
        self.sources(variable).iter().any(|source| self.value_of(source, MAX_COPIES).as_ref() == Some(&value))
    }

    fn only_value_within(&self, variable: &Variable<'p>, copies: usize) -> OnlyValue {
        let mut sources = self.sources(variable).to_vec();
        // An initial value is only a placeholder if the set-up assigns the variable.
        if sources.iter().any(|source| source.file.is_executable(source.statement)) {
            sources.retain(|source| source.file.is_executable(source.statement));
        }
        let mut values = sources.iter().map(|source| self.value_of(source, copies.checked_sub(1)?));
        let first = values.next().flatten();
        first
            .filter(|first| values.all(|value| value.as_ref() == Some(first)))
            .unwrap_or_else(|| OnlyValue::Variable(variable.id.clone()))
    }

    fn value_of(&self, source: &Source<'p>, copies: usize) -> Option<OnlyValue> {
        let Source { file, statement, value, is_in_callee } = *source;
        let value = unparenthesised(value?);
        if let Some(constant) = file.context(statement).integer_constant(value) {
            return Some(OnlyValue::Integer(constant));
        }
        if is_in_callee {
            return None;
        }
        let whole = as_reference(value).filter(|reference| reference.parts.iter().all(|part| part.lists.is_empty()));
        Some(match whole.and_then(|reference| Variable::designated(file, statement, reference)) {
            Some(original) => self.only_value_within(&original, copies),
            None => OnlyValue::Formula(file.unit_of(statement)?.key(), digest(&form(value))),
        })
    }

    fn sources(&self, variable: &Variable<'p>) -> Rc<[Source<'p>]> {
        if let Some(known) = self.sources.borrow().get(&variable.id) {
            return Rc::clone(known);
        }
        let path = variable.id.unit().or_else(|| variable.id.owning_type()?.unit.as_ref());
        let owner = path.and_then(|path| self.program().unit_at(self.variant.units[New].file, path.names()));
        let mut sources = Vec::new();
        match (variable.procedure(), &self.reach) {
            (Some(procedure), _) => sources.extend(self.sources_in(with_internal_procedures(procedure), variable, 0)),
            (None, Reach::Units(units)) => {
                // The set-up is often in the variable's own module.
                let own = owner.into_iter().flat_map(|owner| owner.file.units());
                let others = own.filter(|unit| units.iter().all(|known| known.key() != unit.key()));
                sources.extend(self.sources_in(units.iter().copied().chain(others), variable, 0));
            }
            (None, Reach::Program) => sources.extend(self.sources_in_program(variable)),
        }
        if let Some(entity) =
            variable.entity.or_else(|| owner.filter(|_| !variable.id.is_component())?.declared(variable.id.name()))
        {
            let home = self.program().home(entity);
            sources.extend(initial_values(home.file, home.declaration(), home.declaring_statements()));
            sources.extend(self.actual_arguments(entity));
        }
        let type_ = variable
            .id
            .owning_type()
            .zip(owner)
            .and_then(|(type_, owner)| self.program().derived_type(owner.file, owner.scope(), &type_.name));
        for component in type_.into_iter().filter_map(|type_| type_.own_component(variable.id.name())) {
            sources.extend(initial_values(component.owner.file, component.declaration, &[]));
        }
        let sources = Rc::from(sources);
        self.sources.borrow_mut().insert(variable.id.clone(), Rc::clone(&sources));
        sources
    }

    fn sources_in_program(&self, variable: &Variable<'p>) -> Vec<Source<'p>> {
        let changes = self.program().changes_of(&variable.id);
        // An assignment to a COMMON block with other names is listed as a change of all its members.
        let mut members = changes.iter().filter_map(|&(file, statement)| assigned_member(file, statement));
        let position = members.find(|(member, _)| member.id == variable.id).map(|(_, position)| position);

        let mut sources = Vec::new();
        for (file, statement) in changes {
            if position.zip(assigned_member(file, statement)).is_some_and(|(own, (_, other))| own != other) {
                continue;
            }
            let found = self.sources_at(file, statement, variable, 0);
            // The READ of a namelist does not name its variables.
            if found.is_empty() {
                sources.push(Source { file, statement, value: None, is_in_callee: false });
            }
            sources.extend(found);
        }
        sources
    }

    /// `depth` counts the calls that have passed the variable on.
    fn sources_in(
        &self,
        units: impl Iterator<Item = ProgramUnit<'p>>,
        variable: &Variable<'p>,
        depth: usize,
    ) -> Vec<Source<'p>> {
        let name = variable.id.name();
        let mut sources = Vec::new();
        for unit in units.filter(|unit| unit.file.tree.names.get(name).is_some()) {
            let statements = self
                .changes
                .borrow_mut()
                .entry(unit.key())
                .or_insert_with(|| changes_in(unit))
                .get(&variable.id)
                .cloned();
            sources.extend(
                statements.into_iter().flatten().flat_map(|id| self.sources_at(unit.file, id, variable, depth)),
            );
        }
        sources
    }

    /// Returns the values that one statement may give a variable.
    fn sources_at(
        &self,
        file: &'p File,
        statement: StatementId,
        variable: &Variable<'p>,
        depth: usize,
    ) -> Vec<Source<'p>> {
        let kind = file.tree.statements[statement].kind.executed_statement();
        let source = |value| Source { file, statement, value, is_in_callee: false };
        let mut sources = Vec::new();
        file.walk_entities(statement, |_, reference, access| {
            if !access.may_define()
                || Variable::designated(file, statement, reference).is_none_or(|one| one.id != variable.id)
            {
                return;
            }
            match (access, kind) {
                (Access::Assigned, StatementKind::Assignment { value, .. }) => sources.push(source(Some(value))),
                (Access::DoVariable, _) => {
                    let bounds = kind.loop_controls().into_iter().flat_map(|(_, first, last, _)| [first, last]);
                    sources.extend(bounds.map(Some).chain([None]).map(source));
                }
                (Access::Allocated, StatementKind::Allocate { options, .. }) => {
                    let values = options.iter().filter(|(keyword, _)| file.text(keyword.name) == "source");
                    sources.extend(values.map(|(_, value)| source(Some(value))));
                }
                (Access::Argument, _) => file.walk_entities(statement, |_, call, access| {
                    if call.arguments().any(|argument| is_actual(argument, reference)) {
                        let callees = self.callees(file, statement, call);
                        let is_unknown = depth >= MAX_COPIES || callees.is_empty() && access == Access::Called;
                        sources.extend(is_unknown.then(|| source(None)));
                        for callee in callees.into_iter().filter(|_| !is_unknown) {
                            sources.extend(self.sources_in_callee(source(None), (call, callee), reference, depth));
                        }
                    }
                }),
                _ => sources.push(source(None)),
            }
        });
        sources
    }

    /// Returns the values that a call gives one of its arguments. `unknown` is the call as a source.
    fn sources_in_callee(
        &self,
        unknown: Source<'p>,
        (call, callee): (&'p Reference, ProgramUnit<'p>),
        actual: &Reference,
        depth: usize,
    ) -> Vec<Source<'p>> {
        let arguments = associations(unknown.file, call, callee);
        let Some(&(dummy, _)) = arguments.iter().find(|(_, argument)| is_actual(argument, actual)) else {
            return Vec::new();
        };

        let in_caller = |source: Source<'p>| {
            let copied =
                source.value.and_then(as_reference).and_then(|value| source.file.entity_at(source.statement, value));
            match arguments.iter().find(|(other, _)| Some(other.key()) == copied.map(Entity::key)) {
                Some((_, argument)) => Source { value: argument.expression(), ..unknown },
                None => Source { is_in_callee: true, ..source },
            }
        };
        let sources = self.sources_in(with_internal_procedures(callee), &Variable::new(dummy), depth + 1);
        sources.into_iter().map(in_caller).collect()
    }

    /// Returns the bodies that a reference may call.
    fn callees(&self, file: &'p File, id: StatementId, call: &'p Reference) -> Vec<ProgramUnit<'p>> {
        let Some(site) = call_site(file.context(id), call) else { return Vec::new() };
        let names = site.specifics().into_iter().map(|specific| specific.name.text(&file.tree, &file.names));
        names.filter_map(|name| self.program().procedure(file, file.names.scope_of(id), name)).collect()
    }

    /// Returns what the calls of a procedure pass for a dummy argument.
    fn actual_arguments(&self, dummy: Entity<'p>) -> Vec<Source<'p>> {
        let Some(procedure) = dummy.owner().filter(|_| dummy.symbol().is_dummy) else { return Vec::new() };
        let calls = match &self.reach {
            Reach::Program => Vec::from_iter(self.variant.pair.calls_of(procedure.name())),
            Reach::Units(units) => {
                let statements = units.iter().flat_map(|unit| unit.statements().iter().map(|&id| (unit.file, id)));
                statements
                    .filter(|&(file, id)| contains_word(file.source_text(id), procedure.name().as_bytes()))
                    .collect()
            }
        };
        let mut sources = Vec::new();
        for (file, statement) in calls {
            file.walk_entities(statement, |entity, call, _| {
                if entity.original_name() == procedure.name() {
                    let arguments = associations(file, call, procedure);
                    let actual = arguments.into_iter().find(|(other, _)| other.key() == dummy.key());
                    let value = actual.and_then(|(_, argument)| argument.expression());
                    sources.push(Source { file, statement, value, is_in_callee: false });
                }
            });
        }
        sources
    }
}

fn is_actual(argument: &Argument, reference: &Reference) -> bool {
    argument.reference().is_some_and(|actual| std::ptr::eq(actual, reference))
}

/// Pairs the dummy arguments of a callee with the actual ones of a call.
fn associations<'p>(file: &File, call: &'p Reference, callee: ProgramUnit<'p>) -> Vec<(Entity<'p>, &'p Argument)> {
    let dummies = callee.dummies();
    let pair = |(position, argument): (usize, &'p Argument)| {
        let names = dummies.iter().map(|dummy| dummy.map_or("*", Entity::name));
        Some(((*dummies.get(argument.dummy_index(position, names, &file.tree.names)?)?)?, argument))
    };
    call.arguments().enumerate().filter_map(pair).collect()
}

/// Returns the member of a COMMON block that a statement assigns, with its position in the block.
fn assigned_member(file: &File, id: StatementId) -> Option<(Variable<'_>, usize)> {
    let StatementKind::Assignment { target, .. } = file.tree.statements[id].kind.executed_statement() else {
        return None;
    };
    let member = file.entity_at(id, target)?;
    Some((Variable::new(member), file.names.common_block(member.id)?.1))
}

/// Returns the statements of a unit that may change each variable.
fn changes_in(unit: ProgramUnit<'_>) -> FxHashMap<EntityId, Vec<StatementId>> {
    let mut changes: FxHashMap<EntityId, Vec<StatementId>> = FxHashMap::default();
    for &id in unit.statements() {
        unit.file.walk_entities(id, |_, reference, access| {
            if let Some(variable) =
                access.may_define().then(|| Variable::designated(unit.file, id, reference)).flatten()
            {
                let statements = changes.entry(variable.id).or_default();
                statements.extend((statements.last() != Some(&id)).then_some(id));
            }
        });
    }
    changes
}

/// Returns the values in a declaration, and all values of the DATA statements among some declaring ones.
fn initial_values<'p>(file: &'p File, declaration: Declaration<'p>, statements: &[StatementId]) -> Vec<Source<'p>> {
    let source = |statement, value| Source { file, statement, value: Some(value), is_in_callee: false };
    let mut sources =
        Vec::from_iter(declaration.values.iter().filter_map(|value| Some(source(declaration.statement?, value))));
    for &id in statements {
        if let kind @ StatementKind::Data(_) = &file.tree.statements[id].kind {
            walk_expressions(&file.tree.names, kind, &mut |value| sources.push(source(id, value)));
        }
    }
    sources
}
