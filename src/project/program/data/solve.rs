//! The *solve* phase: derives facts about sizes and array bounds from the statements that set them in all files.

use std::path::Path;

use rustc_hash::FxHashMap;

use super::callers::add_caller_facts;
use super::facts::{DataFact, DataFactKind, DataFacts, FactOrigin};
use super::naming::{last_name, type_name};
use super::procedures::DataProcedures;
use super::record::{DataChange, DataDeclaration, DataDefinition, DataFormula, DataSubject, FileData, InitialData};
use super::size::{SizeOperand, SizeSum, replace_operands};
use crate::program::definitions::order::{Event, FormulaSite, FormulaSites};
use crate::program::effects::{LinkedArgument, ProgramEffects};

/// The maximum number of relations between sizes that are substituted in turn to compare two extents.
const MAX_RELATIONS: usize = 6;

/// A statement that may change a size or array bounds, with the index of the procedure that contains it.
type LocatedDataDefinition<'f> = (usize, &'f DataDefinition);

fn event((procedure, definition): LocatedDataDefinition<'_>) -> Event<'_> {
    Event { procedure, position: &definition.position, object: &definition.object }
}

/// Derives the facts about the sizes and array bounds of a program. `files` must be in the same order as in the call
/// graph.
pub(crate) fn solve(files: &[(&Path, &FileData)], effects: &ProgramEffects) -> DataFacts {
    let procedures = DataProcedures::new(&effects.graph, files);
    let program = DataProgram::new(files, &procedures, effects);
    let mut facts = DataFacts::default();
    let main_programs = || procedures.nodes.iter().enumerate().filter(|(_, node)| node.data.is_main);
    let has_main = files.iter().any(|(_, file)| file.has_main_program);
    let is_complete = files.iter().all(|(_, file)| !file.is_incomplete);
    let is_closed = has_main && is_complete && main_programs().all(|(index, _)| !effects.leaves_project(index));
    for (&name, history) in &program.data {
        let is_private = history.declarations.iter().all(|(_, declaration)| declaration.is_private);
        // A program outside the project may set a public variable, above all one that the project never sets.
        let has_all_values = is_private || if history.value_definitions.is_empty() { is_closed } else { has_main };
        let mut fact = program.bounds_fact(name, history).or_else(|| program.relation_fact(name, history));
        if fact.is_none() && has_all_values {
            fact = program.range_fact(history);
        }
        facts.facts.extend(fact.map(|fact| (name.to_owned(), fact)));
        if history.is_never_allocated() {
            facts.never_allocated.insert(name.to_owned());
        }
    }
    program.drop_reshaped(&mut facts);
    add_caller_facts(&procedures, effects, has_main, &mut facts);
    facts
}

/// The declarations of one module variable or component, and the statements that may change it. Variables of the same
/// name in modules of the same name count as one.
#[derive(Default)]
struct DataHistory<'f> {
    declarations: Vec<(&'f Path, &'f DataDeclaration)>,
    /// The statements that may change the value, which matter if the variable or component is an integer scalar.
    value_definitions: Vec<LocatedDataDefinition<'f>>,
    /// The statements that may change the bounds, which matter if the variable or component is an array.
    bounds_definitions: Vec<LocatedDataDefinition<'f>>,
    /// Whether a structure constructor may set the component.
    is_constructed: bool,
    /// Whether a statement or a callee may give the array storage.
    may_be_allocated: bool,
}

impl DataHistory<'_> {
    fn is_never_allocated(&self) -> bool {
        let has_target = self.declarations.iter().any(|(_, declaration)| declaration.initial != InitialData::Undefined);
        !self.may_be_allocated && !self.is_constructed && !has_target
    }

    /// Returns whether the project initialises or assigns this integer scalar. Otherwise other code must set it, at an
    /// unknown time.
    fn is_set_in_project(&self) -> bool {
        let is_initialised =
            self.declarations.iter().all(|(_, declaration)| declaration.initial != InitialData::Undefined);
        !self.is_constructed && (is_initialised || !self.value_definitions.is_empty())
    }
}

/// The statements of the whole program that may change each module variable or component.
struct DataProgram<'g, 'f> {
    procedures: &'g DataProcedures<'f>,
    data: FxHashMap<&'f str, DataHistory<'f>>,
}

impl<'g, 'f> DataProgram<'g, 'f> {
    fn new(files: &[(&'f Path, &'f FileData)], procedures: &'g DataProcedures<'f>, effects: &ProgramEffects) -> Self {
        let (graph, dummies) = (procedures.graph, &effects.dummies);
        let called_names = graph.called_names();
        let mut histories: FxHashMap<&str, DataHistory<'_>> = FxHashMap::default();
        let mut by_last_name: FxHashMap<&str, Vec<&str>> = FxHashMap::default();
        let mut by_type: FxHashMap<&str, Vec<&str>> = FxHashMap::default();
        for &(path, file) in files {
            for declaration in &file.declarations {
                let name = declaration.name.as_str();
                let history = histories.entry(name).or_default();
                history.declarations.push((path, declaration));
                by_last_name.entry(last_name(name)).or_default().push(name);
                if let Some(type_) = type_name(name) {
                    by_type.entry(type_).or_default().push(name);
                    history.is_constructed = called_names.contains(type_);
                }
            }
        }
        for (node, procedure) in procedures.nodes.iter().enumerate() {
            for definition in &procedure.data.definitions {
                let names: Vec<&str> = match &definition.subject {
                    DataSubject::Exact(name) => vec![name],
                    DataSubject::LastName(name) => {
                        let meanings = graph.resolve_aliases(name);
                        meanings.iter().filter_map(|meaning| by_last_name.get(meaning)).flatten().copied().collect()
                    }
                    DataSubject::Components(type_) => by_type.get(type_.as_str()).cloned().unwrap_or_default(),
                };
                let (changes_value, changes_bounds) = match &definition.change {
                    _ if names.is_empty() => continue,
                    DataChange::Passed(argument) if matches!(definition.subject, DataSubject::Components(_)) => {
                        (dummies.may_overwrite(LinkedArgument::new(graph, node, argument)), false)
                    }
                    DataChange::Passed(argument) => {
                        let argument = LinkedArgument::new(graph, node, argument);
                        (dummies.may_change(argument, true), dummies.may_reshape(argument))
                    }
                    DataChange::Formula(formula) => (formula.sums.len() == 1, formula.sums.len() > 1),
                    DataChange::Value => (true, false),
                    DataChange::ShapeOf(_) | DataChange::Release => (false, true),
                    DataChange::Unknown => (true, true),
                };
                let may_allocate = may_allocate(definition, node, effects);
                for name in names {
                    let Some(history) = histories.get_mut(name) else { continue };
                    history.may_be_allocated |= may_allocate;
                    history.value_definitions.extend(changes_value.then_some((node, definition)));
                    history.bounds_definitions.extend(changes_bounds.then_some((node, definition)));
                }
            }
        }
        // A missing include file can change even the private data of its own file.
        for (_, file) in files.iter().filter(|(_, file)| file.is_incomplete) {
            for declaration in &file.declarations {
                histories.remove(declaration.name.as_str());
            }
        }
        DataProgram { procedures, data: histories }
    }

    /// Returns the values or bounds that the given statements set, and the location of the first such statement.
    /// Returns `None` if a statement has an unknown effect, or if none sets a value or bounds.
    fn formulas(&self, definitions: &[LocatedDataDefinition<'f>]) -> Option<(Vec<&'f DataFormula>, FactOrigin)> {
        let (mut formulas, mut origin) = (Vec::new(), None);
        for &(node, definition) in definitions {
            match &definition.change {
                DataChange::Formula(formula) => {
                    origin.get_or_insert_with(|| FactOrigin::new(self.procedures.nodes[node].path, &formula.line));
                    formulas.push(&**formula);
                }
                DataChange::ShapeOf(_) | DataChange::Release => {}
                DataChange::Value | DataChange::Passed(_) | DataChange::Unknown => {
                    let DataDefinition { subject, change, .. } = definition;
                    let procedure = self.procedures.graph.name(node);
                    tracing::debug!(?subject, procedure, ?change, "no fact: a definition has an unknown effect");
                    return None;
                }
            }
        }
        Some((formulas, origin?))
    }

    /// Returns the value or the bounds that all `definitions` set alike. A sum is `None` if the definitions disagree
    /// about it, or if its operands may change afterwards.
    fn lasting_sums(
        &self,
        name: &str,
        history: &DataHistory<'f>,
        definitions: &[LocatedDataDefinition<'f>],
    ) -> Option<(Vec<Option<SizeSum>>, FactOrigin)> {
        let is_initialised =
            history.declarations.iter().any(|(_, declaration)| declaration.initial != InitialData::Undefined);
        if history.is_constructed || is_initialised {
            return None;
        }
        let (formulas, origin) = self.formulas(definitions)?;
        let site = |&definition: &LocatedDataDefinition<'f>| {
            let DataChange::Formula(formula) = &definition.1.change else { return None };
            Some(FormulaSite { event: event(definition), first_read: &formula.first_read, stores: &formula.stores })
        };
        let releases =
            definitions.iter().copied().filter(|(_, definition)| definition.change == DataChange::Release).map(event);
        let releases = (formulas[0].sums.len() > 1).then(|| releases.collect());
        let sites = FormulaSites::new(&self.procedures.order, definitions.iter().filter_map(site).collect(), releases);
        let mut stability: FxHashMap<&str, bool> = FxHashMap::default();
        let mut sums = Vec::new();
        for (index, sum) in formulas[0].sums.iter().enumerate() {
            let is_agreed = formulas.iter().all(|formula| formula.sums.get(index) == Some(sum));
            let is_stable = is_agreed
                && sum.iter().flat_map(SizeSum::atoms).all(|operand| {
                    let (SizeOperand::Variable(size) | SizeOperand::Sibling(size)) = operand else {
                        return false;
                    };
                    *stability.entry(size).or_insert_with(|| self.is_stable_support(name, size, &sites))
                });
            sums.push(if is_stable { sum.clone() } else { None });
        }
        Some((sums, origin))
    }

    /// Returns whether the formulas of `name` still hold after every change of their operand `support`.
    fn is_stable_support(&self, name: &str, support: &str, sites: &FormulaSites<'_, '_>) -> bool {
        let history = self.data.get(support).filter(|history| history.is_set_in_project() && support != name);
        let Some(history) = history else { return false };
        let harmful_definition =
            history.value_definitions.iter().find(|&&definition| !sites.hold_after(event(definition)));
        if let Some((node, definition)) = harmful_definition {
            let (procedure, change) = (self.procedures.graph.name(*node), &definition.change);
            tracing::debug!(data = name, support, procedure, ?change, "no fact: a size may change later");
        }
        harmful_definition.is_none()
    }

    fn bounds_fact(&self, name: &str, history: &DataHistory<'f>) -> Option<DataFact> {
        let (bounds, origin) = self.lasting_sums(name, history, &history.bounds_definitions)?;
        bounds.iter().any(Option::is_some).then_some(DataFact { kind: DataFactKind::Bounds(bounds), origin })
    }

    fn relation_fact(&self, name: &str, history: &DataHistory<'f>) -> Option<DataFact> {
        let (mut sums, origin) = self.lasting_sums(name, history, &history.value_definitions)?;
        let sum = sums.pop()?.filter(|sum| sum.as_constant().is_none())?;
        Some(DataFact { kind: DataFactKind::Relation(sum), origin })
    }

    /// Returns the fact about an integer scalar whose initial value and assigned values are all constants.
    fn range_fact(&self, history: &DataHistory<'f>) -> Option<DataFact> {
        let mut values = Vec::new();
        for (_, declaration) in &history.declarations {
            match declaration.initial {
                InitialData::Undefined if history.value_definitions.is_empty() => return None,
                InitialData::Undefined => {}
                InitialData::Constant(value) => values.push(value),
                InitialData::Unknown => return None,
            }
        }
        if history.is_constructed {
            return None;
        }
        let (path, declaration) = history.declarations.first()?;
        let mut origin = FactOrigin::new(path, &declaration.line);
        if !history.value_definitions.is_empty() {
            let formulas;
            (formulas, origin) = self.formulas(&history.value_definitions)?;
            for formula in formulas {
                values.push(formula.sums.first()?.as_ref()?.as_constant()?);
            }
        }
        let (minimum, maximum) = (*values.iter().min()?, *values.iter().max()?);
        let is_initial = minimum == maximum && history.value_definitions.is_empty();
        let kind = if is_initial { DataFactKind::Initial(minimum) } else { DataFactKind::Range(minimum, maximum) };
        Some(DataFact { kind, origin })
    }

    /// Removes the facts about the bounds of each array that an assignment may reallocate. An assignment keeps the
    /// bounds if an operand of its right side has the extents of the array.
    fn drop_reshaped(&self, facts: &mut DataFacts) {
        loop {
            let is_reshaped = |name: &&String| {
                self.data[name.as_str()].bounds_definitions.iter().any(|(_, definition)| {
                    let DataChange::ShapeOf(operands) = &definition.change else { return false };
                    !operands.iter().any(|extents| has_extents(facts, name, extents))
                })
            };
            let arrays = facts.facts.iter().filter(|(_, fact)| matches!(fact.kind, DataFactKind::Bounds(_)));
            let reshaped_arrays: Vec<String> = arrays.map(|(name, _)| name).filter(is_reshaped).cloned().collect();
            if reshaped_arrays.is_empty() {
                return;
            }
            for name in reshaped_arrays {
                tracing::debug!(data = name, "no fact: an assignment may reallocate the array");
                facts.facts.remove(&name);
            }
        }
    }
}

/// Returns whether a definition in the procedure `node` may give an array storage.
fn may_allocate(definition: &DataDefinition, node: usize, effects: &ProgramEffects) -> bool {
    match &definition.change {
        DataChange::Passed(argument) => {
            let argument = LinkedArgument::new(&effects.graph, node, argument);
            match definition.subject {
                DataSubject::Components(_) => effects.dummies.may_overwrite(argument),
                DataSubject::Exact(_) | DataSubject::LastName(_) => effects.dummies.may_allocate(argument),
            }
        }
        DataChange::Formula(_) | DataChange::ShapeOf(_) | DataChange::Unknown => true,
        DataChange::Value | DataChange::Release => false,
    }
}

/// Returns whether the facts show that an array has the given extents.
fn has_extents(facts: &DataFacts, array: &str, extents: &[Option<SizeSum>]) -> bool {
    let is_extent = |dimension: usize, extent: &SizeSum| {
        if let Some((SizeOperand::Extent(operand_array, operand_dimension), 1)) = extent.single_term()
            && matches!(&**operand_array, SizeOperand::Variable(name) | SizeOperand::Sibling(name) if name == array)
            && (*operand_dimension, extent.constant_term()) == (dimension, 0)
        {
            return Some(true);
        }
        let difference = facts.extent(array, dimension)?.checked_add_multiple(extent, -1)?;
        Some(expand_sum(facts, &difference, MAX_RELATIONS)?.as_constant() == Some(0))
    };
    let is_match = |(dimension, extent): (usize, &Option<SizeSum>)| is_extent(dimension, extent.as_ref()?);
    !extents.is_empty() && extents.iter().enumerate().all(|entry| is_match(entry) == Some(true))
}

/// Replaces the extents and sizes in a sum with their known values, recursively up to `depth` levels.
fn expand_sum(facts: &DataFacts, sum: &SizeSum, depth: usize) -> Option<SizeSum> {
    replace_operands(sum, &mut |operand| {
        let variable = if let SizeOperand::Extent(array, _) = operand { &**array } else { operand };
        let (SizeOperand::Variable(name) | SizeOperand::Sibling(name)) = variable else { return None };
        match (operand, facts.fact(name).map(|fact| &fact.kind)) {
            (SizeOperand::Extent(_, dimension), _) => {
                expand_sum(facts, &facts.extent(name, *dimension)?, depth.checked_sub(1)?)
            }
            (_, Some(DataFactKind::Relation(sum))) => expand_sum(facts, sum, depth.checked_sub(1)?),
            _ => Some(SizeSum::atom(operand.clone())),
        }
    })
}
