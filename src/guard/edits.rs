//! Finds the integer variables whose values may differ between the two versions.
//!
//! A subscript that looks stale may be right, because its index was adapted where it is computed: in an earlier
//! statement, a named constant, an index array or a caller. A variable counts as *edited* if the text of one of its
//! definitions or conditions changed, or if a definition reads an edited variable or the bounds of a changed array.
//! Variables that may share their storage define each other. The analysis
//! ignores the order of statements, and it identifies module variables and components by their names alone. It may
//! therefore find too many variables, which only turns an error into a warning.

use std::sync::Arc;

use camfort_semantics::flow::assignment_of;
use camfort_semantics::names::{PartClass, TypeCategory};
use camfort_source::Span;
use camfort_syntax::forms::as_reference;
use camfort_syntax::visit::{Access, walk_expressions, walk_references, walk_subexpressions};
use camfort_syntax::*;
use rustc_hash::{FxHashMap, FxHashSet};

use super::affine::{names_in, text_of};
use super::aligned::AlignedVersions;
use super::calls::{ProceduresByName, dummy_name};
use super::changes::ChangedArrays;
use super::collect::{argument_position, callee_name, reference_span};
use super::disambiguate::plain_name;
use super::mentions::MentionKind;
use super::record::FileRecorder;
use super::snapshot::{LoopBounds, UnitSnapshot, unqualified_name};

/// A statement's contribution to the value of a variable that may be an integer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct IntegerDefinition {
    target: Target,
    /// The text that determines the value, without the subscripts of arrays.
    text: Arc<str>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Target {
    Local(Arc<str>),
    /// A variable of the host procedure.
    Host(Arc<str>),
    /// A module variable, a variable in COMMON, a function, or a component as `%name`.
    Global(Arc<str>),
    /// The dummy argument of a procedure at a position or keyword, with the actual argument if that is a variable.
    Argument(Arc<str>, Arc<str>, Option<Box<Target>>),
    /// A variable whose values a condition restricts.
    Tested(Arc<str>),
}

/// Returns the definitions in a statement, given its loops and the spans of its subscripts.
#[expect(clippy::wildcard_enum_match_arm, reason = "the visitor finds the definitions in all other statements")]
pub(super) fn integer_definitions(
    file: &FileRecorder<'_>,
    id: StatementId,
    loops: &[LoopBounds],
    masked_spans: &[Span],
) -> Vec<IntegerDefinition> {
    let (names, statement) = (&file.tree.names, &file.tree.statements[id]);
    let mut recorder = DefinitionRecorder { file, id, masked_spans, definitions: Vec::new() };
    for LoopBounds { variable, bounds } in loops {
        recorder.add(names.get(variable).and_then(|name| recorder.variable(name)), || bounds.to_string());
    }
    match &statement.kind {
        StatementKind::TypeDeclaration(declaration) => {
            for entity in declaration.entities.iter().filter(|entity| entity.initial.is_some()) {
                recorder.define(entity.name.name, entity.span);
            }
        }
        StatementKind::Parameter(constants) => {
            constants.iter().for_each(|(name, value)| recorder.define(name.name, value.span))
        }
        StatementKind::Enumerator(constants) => {
            constants.iter().for_each(|(name, _)| recorder.define(name.name, statement.span))
        }
        StatementKind::Associate(associations) => {
            for Association { name, selector, .. } in associations {
                recorder.add(Some(Target::Local(file.texts.intern(file.text(name.name)))), || text_of(selector, names));
            }
        }
        StatementKind::Use { items, .. } => {
            items
                .iter()
                .filter_map(UseItem::renaming)
                .for_each(|(local, remote)| recorder.define(local.name, remote.span));
        }
        StatementKind::Common(groups) => {
            for NamedGroup { name, entities } in groups {
                let block = format!("${}", name.map_or("", |name| file.text(name.name)));
                for member in entities.iter().map(|entity| entity.name.name) {
                    let target = recorder.variable(member);
                    let block_target = target.as_ref().map(|_| Target::Global(file.texts.intern(&*block)));
                    recorder.add(block_target, || file.text(member).to_owned());
                    recorder.add(target, || block.clone());
                }
            }
        }
        StatementKind::If { condition, .. }
        | StatementKind::IfThen(condition)
        | StatementKind::ElseIf(condition, _) => recorder.restrict(condition, condition.span),
        StatementKind::Case { .. } => {
            let header = file.tree.constructs_around(id).next().and_then(|construct| construct.headers.first());
            if let Some(StatementKind::SelectCase(selector)) = header.map(|&id| &file.tree.statements[id].kind) {
                recorder.restrict(selector, statement.span);
            }
        }
        _ => {}
    }
    walk_expressions(names, &statement.kind, &mut |expression| {
        if let ExpressionKind::ImpliedDo(implied_do) = &expression.kind {
            recorder
                .define(implied_do.variable.name, Span::new(implied_do.lower.span.start, implied_do.upper.span.end));
        }
    });
    walk_references(names, &statement.kind, &mut |reference, access| recorder.record_reference(reference, access));
    recorder.definitions
}

struct DefinitionRecorder<'r, 't> {
    file: &'r FileRecorder<'t>,
    id: StatementId,
    masked_spans: &'r [Span],
    definitions: Vec<IntegerDefinition>,
}

impl DefinitionRecorder<'_, '_> {
    fn add(&mut self, target: Option<Target>, text: impl FnOnce() -> String) {
        self.definitions
            .extend(target.map(|target| IntegerDefinition { target, text: self.file.texts.intern(text()) }));
    }

    /// Records that the text in a span determines a variable.
    fn define(&mut self, name: Name, span: Span) {
        self.add_span(self.variable(name), span);
    }

    /// Records that the text in a span restricts the scalars in an expression, except those in subscripts.
    fn restrict(&mut self, expression: &Expression, span: Span) {
        walk_subexpressions(expression, &mut |operand| {
            let name = as_reference(operand).and_then(Reference::as_name);
            let is_masked = || self.masked_spans.iter().any(|mask| mask.encloses(operand.span));
            if let Some(name) = name.filter(|name| self.variable(name.name).is_some() && !is_masked()) {
                self.add_span(Some(Target::Tested(self.file.texts.intern(self.file.text(name.name)))), span);
            }
        });
    }

    /// Records that a structure constructor determines the components of its type.
    fn define_components(&mut self, constructor: &Reference) {
        let FileRecorder { tree, resolved, .. } = *self.file;
        let type_ = resolved.type_of(tree, self.id, constructor).and_then(|type_| type_.derived());
        for component in type_.into_iter().flat_map(|id| resolved.ancestors(id)).flat_map(|table| &table.components) {
            let is_integer = component.type_.is_some_and(|type_| type_.is_integer());
            let target = is_integer.then(|| Target::Global(self.file.texts.intern(format!("%{}", component.name))));
            self.add_span(target, reference_span(constructor));
        }
    }

    fn add_span(&mut self, target: Option<Target>, span: Span) {
        let DefinitionRecorder { file, id, masked_spans, .. } = *self;
        self.add(target, || {
            let masks = [masked_spans, &[Span::new(0, span.start), Span::new(span.end, u32::MAX)]].concat();
            String::from_utf8_lossy(&file.unmasked_text(id, masks)).to_ascii_lowercase()
        });
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "the access mode shows what any other statement defines")]
    fn record_reference(&mut self, reference: &Reference, access: Access) {
        let (file, statement) = (self.file, &self.file.tree.statements[self.id]);
        let is_defined = match statement.kind.executed_statement() {
            StatementKind::PointerAssignment { .. } | StatementKind::Equivalence(_) => true,
            StatementKind::Allocate { options, .. } => access == Access::Allocated && !options.is_empty(),
            kind => access == Access::Initialized || access == Access::Assigned && assignment_of(kind).is_some(),
        };
        if is_defined {
            self.add_span(self.designator(reference), statement.span);
        }
        if file.resolved.classify(file.tree, self.id, reference).last() == Some(&PartClass::StructureConstructor) {
            self.define_components(reference);
        }
        let Some(procedure) = callee_name(file, self.id, reference, access) else { return };
        let arguments = reference.parts.last().into_iter().flat_map(|part| &part.lists).flat_map(|list| &list.items);
        for (index, argument) in arguments.enumerate() {
            let Some(value) = argument.expression() else { continue };
            if file.context(self.id).type_of(value).is_some_and(|type_| type_.category != TypeCategory::Integer) {
                continue;
            }
            let variable = if let ExpressionKind::Reference(actual) = &value.kind { Some(actual) } else { None };
            let output = variable.and_then(|variable| self.designator(variable)).map(Box::new);
            let target =
                Some(Target::Argument(Arc::clone(&procedure), argument_position(file, index, argument), output));
            match variable.and_then(Reference::as_name) {
                Some(name) => self.add(target, || file.text(name.name).to_owned()),
                None => self.add_span(target, variable.map_or(value.span, reference_span)),
            }
        }
    }

    fn designator(&self, reference: &Reference) -> Option<Target> {
        let type_ = self.file.resolved.type_of(self.file.tree, self.id, reference);
        match reference.parts.as_slice() {
            [part] => self.variable(part.name.name),
            [.., part] if type_.is_none_or(|type_| type_.is_integer()) => Some(self.component(part.name.name)),
            _ => None,
        }
    }

    fn component(&self, name: Name) -> Target {
        Target::Global(self.file.texts.intern(format!("%{}", self.file.text(name))))
    }

    /// Returns the variable with a name, unless it cannot be an integer.
    fn variable(&self, name: Name) -> Option<Target> {
        let (file, text) = (self.file, self.file.texts.intern(self.file.text(name)));
        if file.defined_type(self.id).is_some() {
            return Some(self.component(name));
        }
        let id = file.resolved.symbol_at(self.id, name)?;
        let symbol = file.resolved.symbol(id);
        if !symbol.is_doubtful && symbol.type_.is_some_and(|type_| !type_.is_integer()) {
            return None;
        }
        let unit = file.tree.unit_path(file.tree.unit_of[self.id]?);
        Some(if symbol.is_result {
            Target::Global(file.texts.intern(plain_name(&unit)))
        } else if symbol.use_associated || symbol.in_common || symbol.is_doubtful {
            Target::Global(text)
        } else if file.array_name(id).starts_with(&(unit + "::")) {
            Target::Local(text)
        } else {
            Target::Host(text)
        })
    }
}

/// A variable of the new program.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Variable<'s> {
    /// The unit that owns the variable, or an empty string if the variable is global.
    unit: &'s str,
    name: &'s str,
    /// Whether this stands only for the values that are assigned, as opposed to those that a caller passes.
    is_assigned: bool,
}

impl<'s> Variable<'s> {
    /// The arguments of all calls whose procedure is unknown.
    const UNKNOWN_DUMMY: Self = Variable { unit: "", name: "", is_assigned: false };

    fn assigned(unit: &'s UnitSnapshot, target: &'s Target) -> Option<Self> {
        let (unit, name) = match target {
            Target::Local(name) => (unit.name.as_str(), name),
            Target::Host(name) => (host_of(&unit.name), name),
            Target::Global(name) => ("", name),
            Target::Argument(..) | Target::Tested(_) => return None,
        };
        Some(Variable { unit, name, is_assigned: true })
    }

    /// Returns the variables that the names in a text may denote in a unit.
    fn read_in(unit: &'s UnitSnapshot, text: &'s str) -> impl Iterator<Item = Self> {
        let parts = names_in(text).flat_map(|path| {
            let starts = [0].into_iter().chain(path.match_indices('%').map(|(start, _)| start));
            starts.map(|start| &path[start..]).map(|rest| {
                &rest[..rest.bytes().skip(1).position(|byte| byte == b'%').map_or(rest.len(), |end| end + 1)]
            })
        });
        let units = [unit.name.as_str(), host_of(&unit.name), ""];
        parts
            .filter(|name| !name.is_empty())
            .flat_map(move |name| units.map(|unit| Variable { unit, name, is_assigned: false }))
    }
}

/// Returns whether a variable gets its value from a statement, as opposed to a caller or a COMMON block.
fn is_computed(variable: &Variable<'_>) -> bool {
    variable.is_assigned && !variable.name.starts_with('$')
}

fn host_of(unit: &str) -> &str {
    unit.rsplit_once("::").map_or("", |(host, _)| host)
}

/// The variables whose values may have been adapted to a new layout.
#[derive(Default)]
pub(super) struct EditedValues<'s> {
    variables: FxHashSet<Variable<'s>>,
    /// The variables with a definition that was replaced, and those that are computed from them.
    redefined_variables: FxHashSet<Variable<'s>>,
    /// The unit and the name of each variable in an edited condition.
    tested_variables: FxHashSet<(&'s str, &'s str)>,
    /// The plain names of the arrays that were shifted or resized, each with whether it was resized.
    moved_arrays: FxHashMap<String, bool>,
}

impl<'s> EditedValues<'s> {
    pub(super) fn new(
        versions: &AlignedVersions<'s>,
        changes: &ChangedArrays<'_>,
        calls: &ProceduresByName<'_, 's>,
    ) -> Self {
        let moved_arrays =
            changes.changed_arrays().filter(|(_, layout)| layout.shifts_indices() || layout.is_resized());
        let moved_arrays =
            moved_arrays.map(|(array, layout)| (unqualified_name(array).to_owned(), layout.is_resized()));
        let mut edits = EditedValues { moved_arrays: moved_arrays.collect(), ..EditedValues::default() };
        let (mut pending, mut replaced, mut dependents) = (Vec::new(), Vec::new(), FxHashMap::<_, Vec<_>>::default());
        let mut add_edge = |source, target| dependents.entry(source).or_default().push(target);
        for (unit, pairs) in versions.new.units.iter().zip(&versions.statements) {
            let target_of = |definition: &'s IntegerDefinition| {
                let Target::Argument(procedure, position, _) = &definition.target else {
                    return Variable::assigned(unit, &definition.target);
                };
                let Some(callee) = calls.callee(unit, procedure) else { return Some(Variable::UNKNOWN_DUMMY) };
                Some(Variable { unit: &callee.name, name: dummy_name(callee, position)?, is_assigned: false })
            };
            let old = pairs.iter().flat_map(|(old_unit, _)| &old_unit.definitions).collect::<FxHashSet<_>>();
            let new = FxHashSet::from_iter(&unit.definitions);
            for &definition in old.symmetric_difference(&new) {
                pending.extend(target_of(definition));
                if let Target::Tested(name) = &definition.target {
                    edits.tested_variables.insert((&unit.name, name));
                }
            }
            replaced.extend(old.difference(&new).filter_map(|definition| Variable::assigned(unit, &definition.target)));
            let old_dummies = pairs.as_ref().map_or(&unit.dummies, |(old_unit, _)| &old_unit.dummies);
            for (name, _) in unit.dummies.iter().zip(old_dummies).filter(|(new, old)| new != old) {
                pending.push(Variable { unit: &unit.name, name, is_assigned: false });
            }
            for definition in &unit.definitions {
                let Some(target) = target_of(definition) else { continue };
                pending.extend(edits.inquired_array(&definition.text).map(|_| target));
                Variable::read_in(unit, &definition.text).for_each(|source| add_edge(source, target));
                if let Target::Argument(_, _, Some(actual)) = &definition.target {
                    Variable::assigned(unit, actual)
                        .into_iter()
                        .for_each(|actual| add_edge(Variable { is_assigned: true, ..target }, actual));
                }
            }
            let indirect_procedures = unit.mentions.iter().filter(|mention| mention.kind == MentionKind::Procedure);
            for callee in indirect_procedures.filter_map(|mention| calls.callee(unit, &mention.name)) {
                for name in &callee.dummies {
                    add_edge(Variable::UNKNOWN_DUMMY, Variable { unit: &callee.name, name, is_assigned: false });
                }
            }
        }
        let closure = |mut pending: Vec<Variable<'s>>, follows_calls: bool| {
            let mut variables = FxHashSet::default();
            while let Some(variable) = pending.pop() {
                if variables.insert(variable) {
                    pending.push(Variable { is_assigned: false, ..variable });
                    let targets = dependents.get(&variable).into_iter().flatten();
                    pending.extend(targets.filter(|target| follows_calls || is_computed(target)));
                }
            }
            variables
        };
        EditedValues { variables: closure(pending, true), redefined_variables: closure(replaced, false), ..edits }
    }

    /// Returns the name of an array whose changed bounds or size a text may ask for.
    fn inquired_array<'t>(&self, text: &'t str) -> Option<&'t str> {
        let has = |inquiry| names_in(text).any(|name| name == inquiry);
        let is_changed = |&is_resized: &bool| has("lbound") || has("ubound") || is_resized && has("size");
        names_in(text).find(|name| self.moved_arrays.get(unqualified_name(name)).is_some_and(is_changed))
    }

    /// Returns a variable in the text of a bound whose definition was replaced.
    pub(super) fn redefined_name<'t>(&self, unit: &'t UnitSnapshot, text: &'t str) -> Option<&'t str> {
        let variable = Variable::read_in(unit, text).find(|variable| self.redefined_variables.contains(variable));
        variable.map(|variable| variable.name.trim_start_matches('%'))
    }

    /// Describes a value in the text of an index that may have changed. The variables in `counters` do not count.
    pub(super) fn changed_value(&self, unit: &UnitSnapshot, text: &str, counters: &[&LoopBounds]) -> Option<String> {
        let is_edited = |variable: &Variable<'_>| {
            self.variables.contains(variable) && counters.iter().all(|counter| *counter.variable != *variable.name)
                || self.tested_variables.contains(&(variable.unit, variable.name))
        };
        let variable = Variable::read_in(unit, text).find(is_edited);
        let variable = variable.map(|variable| format!("'{}'", variable.name.trim_start_matches('%')));
        self.inquired_array(text).map(|array| format!("a bound of '{array}'")).or(variable)
    }
}
