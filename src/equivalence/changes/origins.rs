//! Follows copies back to the values that a variable may get, without regard to the order of statements.
//!
//! [`Origins::limits`] lists the constants that *may* reach an excerpt, which its runs must try.
//! [`Origins::only_value`] finds the one value that the whole program seems to give a variable. That is a guess, so it
//! may turn an error into a review, but never clears an edit.

use std::cell::RefCell;
use std::ops::Range;
use std::rc::Rc;

use camfort_interpreter::program::{Entity, File, Program, ProgramUnit, UnitKey};
use camfort_project::program::definitions::shared_variable;
use camfort_project::workspace::Side::New;
use camfort_project::workspace::digest;
use camfort_semantics::identity::EntityId;
use camfort_semantics::names::SymbolKind;
use camfort_source::contains_word;
use camfort_source::limits::{Hint, Threshold};
use camfort_syntax::forms::{as_reference, form, unparenthesised};
use camfort_syntax::visit::{Access, walk_expressions};
use camfort_syntax::{
    Argument, Expression, ExpressionKind, Reference, StatementId, StatementKind, UnaryOperator, statement_ids,
};
use rustc_hash::{FxHashMap, FxHashSet};

use super::operands::is_constant;
use super::structure::with_internal_procedures;
use super::variant::Variant;

/// The intrinsic functions whose result may be one of their arguments.
const SELECTORS: [&str; 18] = [
    "abs", "amax1", "amin1", "dabs", "dble", "dmax1", "dmin1", "int", "max", "max0", "maxval", "merge", "min", "min0",
    "minval", "real", "sign", "spread",
];
/// The magnitude from which a constant is taken to stay special in arithmetic, as 0 does.
const MIN_EXTREME: Threshold<f64> = 1e30;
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
        let entity = file.entity_at(id, reference)?;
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
}

impl<'p> Origins<'p> {
    pub(crate) fn new(variant: Variant<'p>, reach: Reach<'p>) -> Self {
        Origins { variant, reach, sources: RefCell::default() }
    }

    fn program(&self) -> &'p Program<'p> {
        &self.variant.pair.programs[New]
    }

    /// Returns the constants that the variables of some statements may hold, the most extreme first. Each has the last
    /// name of its variable. HUGE and TINY give the extremes of double precision. Returns `None` if a variable may hold
    /// NaN or an infinity.
    pub(crate) fn limits(&self, statements: &Range<StatementId>) -> Option<Vec<(String, f64)>> {
        let file = self.variant.units[New].file;
        let (mut variables, mut seen) = (Vec::new(), FxHashSet::default());
        for id in statement_ids(statements) {
            file.walk_entities(id, |entity, reference, access| {
                let is_read = !matches!(access, Access::Assigned | Access::DoVariable);
                if is_read && matches!(entity.symbol().kind, SymbolKind::Variable) {
                    variables
                        .extend(Variable::designated(file, id, reference).filter(|one| seen.insert(one.id.clone())));
                }
            });
        }

        let mut limits = Vec::new();
        for variable in variables {
            let mut search =
                LimitSearch { origins: self, pending: Vec::new(), seen: FxHashSet::default(), values: Vec::new() };
            search.add_variable(variable.clone(), true);
            for value in search.run()? {
                let limit = (variable.id.name().to_owned(), value);
                limits.extend((!limits.contains(&limit)).then_some(limit));
            }
        }
        limits.sort_by_key(|&(_, value)| (value == 0.0 || !is_extreme(value), value != 0.0));
        Some(limits)
    }

    /// Returns the value that all statements which change a variable give it, or else the variable itself.
    pub(crate) fn only_value(&self, variable: &Variable<'p>) -> OnlyValue {
        self.only_value_within(variable, MAX_COPIES)
    }

    /// Returns whether some statement copies the only value of `original` to a variable, or to an element of it.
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
        let mut sources = Vec::new();
        match (variable.procedure(), &self.reach) {
            (Some(procedure), _) => sources.extend(self.sources_in(with_internal_procedures(procedure), variable, 0)),
            (None, Reach::Units(units)) => sources.extend(self.sources_in(units.iter().copied(), variable, 0)),
            (None, Reach::Program) => {
                for (file, statement) in self.program().changes_of(&variable.id) {
                    let found = self.sources_at(file, statement, variable, 0);
                    // The READ of a namelist does not name its variables.
                    let unknown = Source { file, statement, value: None, is_in_callee: false };
                    sources.extend(if found.is_empty() { vec![unknown] } else { found });
                }
            }
        }
        let in_module = || {
            self.program()
                .unit_at(self.variant.units[New].file, variable.id.unit()?.names())?
                .declared(variable.id.name())
        };
        if let Some(entity) = variable.entity.or_else(in_module) {
            sources.extend(initial_values(self.program().home(entity)));
            sources.extend(self.actual_arguments(entity));
        }
        let sources = Rc::from(sources);
        self.sources.borrow_mut().insert(variable.id.clone(), Rc::clone(&sources));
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
            let naming =
                unit.statements().iter().filter(|&&id| contains_word(unit.file.source_text(id), name.as_bytes()));
            sources.extend(naming.flat_map(|&id| self.sources_at(unit.file, id, variable, depth)));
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
                (Access::Argument, StatementKind::Call { procedure, .. }) => {
                    sources.extend(self.sources_in_callee(source(None), procedure, reference, depth));
                }
                // A function hardly changes its arguments.
                (Access::Argument, _) => {}
                _ => sources.push(source(None)),
            }
        });
        sources
    }

    /// Returns the values that a call gives one of its arguments. `unknown` is the call as a source.
    fn sources_in_callee(
        &self,
        unknown: Source<'p>,
        call: &'p Reference,
        actual: &Reference,
        depth: usize,
    ) -> Vec<Source<'p>> {
        let Some(callee) = self.callee(unknown.file, unknown.statement, call).filter(|_| depth < MAX_COPIES) else {
            return vec![unknown];
        };
        let arguments = associations(unknown.file, call, callee);
        let is_actual = |argument: &Argument| argument.reference().is_some_and(|other| std::ptr::eq(other, actual));
        let Some(&(dummy, _)) = arguments.iter().find(|(_, argument)| is_actual(argument)) else { return Vec::new() };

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

    fn callee(&self, file: &'p File, id: StatementId, call: &Reference) -> Option<ProgramUnit<'p>> {
        let [part] = &call.parts[..] else { return None };
        self.program().procedure(file, file.names.scope_of(id), file.text(part.name.name))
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

/// Pairs the dummy arguments of a callee with the actual ones of a call.
fn associations<'p>(file: &File, call: &'p Reference, callee: ProgramUnit<'p>) -> Vec<(Entity<'p>, &'p Argument)> {
    let dummies = callee.dummies();
    let pair = |(position, argument): (usize, &'p Argument)| {
        let names = dummies.iter().map(|dummy| dummy.map_or("*", Entity::name));
        Some(((*dummies.get(argument.dummy_index(position, names, &file.tree.names)?)?)?, argument))
    };
    call.arguments().enumerate().filter_map(pair).collect()
}

/// Returns the values in the declaration of an entity. All values of a DATA statement count for each of its objects.
fn initial_values(entity: Entity<'_>) -> Vec<Source<'_>> {
    let (file, declaration) = (entity.file, entity.declaration());
    let source = |statement, value| Source { file, statement, value: Some(value), is_in_callee: false };
    let mut sources = Vec::new();
    for &id in entity.declaring_statements() {
        match &file.tree.statements[id].kind {
            kind @ StatementKind::Data(_) => {
                walk_expressions(&file.tree.names, kind, &mut |value| sources.push(source(id, value)))
            }
            _ if Some(id) == declaration.statement => {
                sources.extend(declaration.values.iter().map(|value| source(id, value)))
            }
            _ => {}
        }
    }
    sources
}

fn is_extreme(value: f64) -> bool {
    !(MIN_EXTREME.recip()..MIN_EXTREME).contains(&value.abs())
}

/// The search for the constants that one variable may hold.
struct LimitSearch<'s, 'p> {
    origins: &'s Origins<'p>,
    /// The variables to follow, each with whether it is copied unchanged. Otherwise only its extremes matter.
    pending: Vec<(Variable<'p>, bool)>,
    seen: FxHashSet<(EntityId, bool)>,
    values: Vec<f64>,
}

impl<'p> LimitSearch<'_, 'p> {
    fn run(mut self) -> Option<Vec<f64>> {
        while let Some((variable, is_copied)) = self.pending.pop() {
            for source in self.origins.sources(&variable).iter() {
                source.value.map_or(Some(()), |value| self.add_expression(source, value, is_copied))?;
            }
        }
        Some(self.values)
    }

    fn add_variable(&mut self, variable: Variable<'p>, is_copied: bool) {
        if self.seen.insert((variable.id.clone(), is_copied)) {
            self.pending.push((variable, is_copied));
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "no other expression gives a number")]
    fn add_expression(&mut self, source: &Source<'p>, expression: &'p Expression, is_copied: bool) -> Option<()> {
        let Source { file, statement, .. } = *source;
        if let Some(value) = file.names.real_constant(&file.tree, statement, expression) {
            self.values.extend((is_copied || is_extreme(value)).then_some(value));
            return Some(());
        }
        match &expression.kind {
            ExpressionKind::Parenthesised(operand)
            | ExpressionKind::Unary(UnaryOperator::Plus | UnaryOperator::Minus, operand) => {
                self.add_expression(source, operand, is_copied)
            }
            ExpressionKind::Binary(operations) => {
                operations.operands().try_for_each(|operand| self.add_expression(source, operand, false))
            }
            ExpressionKind::ArrayConstructor { values, .. } => {
                values.iter().try_for_each(|value| self.add_expression(source, value, is_copied))
            }
            ExpressionKind::Conditional(branches, last) => {
                let mut values = branches.iter().map(|(_, value)| value).chain([&**last]);
                values.try_for_each(|value| self.add_expression(source, value, is_copied))
            }
            ExpressionKind::Reference(reference) => self.add_reference(source, reference, is_copied),
            _ => Some(()),
        }
    }

    fn add_reference(&mut self, source: &Source<'p>, reference: &'p Reference, is_copied: bool) -> Option<()> {
        let Source { file, statement, .. } = *source;
        if let Some(variable) = Variable::designated(file, statement, reference) {
            self.add_variable(variable, is_copied);
            return Some(());
        }
        if let Some(result) = self.origins.callee(file, statement, reference).and_then(ProgramUnit::result) {
            self.add_variable(Variable::new(result), is_copied);
            return Some(());
        }
        match file.text(reference.parts[0].name.name) {
            "ieee_value" => return None,
            "transfer"
                if reference
                    .arguments()
                    .next()?
                    .expression()
                    .is_some_and(|bits| is_constant(file.context(statement), bits)) =>
            {
                return None;
            }
            "huge" => self.values.extend([f64::MAX, -f64::MAX]),
            "tiny" => self.values.push(f64::MIN_POSITIVE),
            name => {
                let is_copied = is_copied && SELECTORS.contains(&name);
                let mut arguments = reference.arguments().filter_map(Argument::expression);
                arguments.try_for_each(|argument| self.add_expression(source, argument, is_copied))?;
            }
        }
        Some(())
    }
}
