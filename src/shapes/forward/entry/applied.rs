//! Records which whole-program facts the analysis of a unit has used.

use camfort_math::symbolic::{Condition, SymbolicVariable, Term};
use camfort_project::program::data::{CallerFact, DataFacts, StatedFact};
use camfort_project::program::definitions::{DataClass, DataFactKind, data_class};
use camfort_project::program::effects::ProgramEffects;
use camfort_semantics::identity::{EntityId, EntityPath};
use camfort_semantics::names::SymbolId;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::forward::code::UnitCode;
use crate::forward::store::{ValueStore, VariableTable};

/// The facts about a program: those derived from its code, and those stated in the configuration.
#[derive(Clone, Copy)]
pub struct ProgramFacts<'t> {
    /// The facts that were derived from the code.
    pub derived: &'t DataFacts,
    /// The side effects of procedures.
    pub effects: &'t ProgramEffects,
    /// The facts that the configuration states.
    pub stated: &'t [StatedFact],
}

impl ProgramFacts<'_> {
    /// Returns whether a module variable keeps its value during a procedure, or only ever has one value.
    fn is_fixed_in(&self, variable: &EntityId, procedure: &str) -> bool {
        self.effects.is_fixed_in(variable, procedure)
            || self.derived.fact(variable).is_some_and(|fact| match fact.kind {
                DataFactKind::Initial(_) => true,
                DataFactKind::Range(minimum, maximum) => minimum == maximum,
                DataFactKind::Relation(_) | DataFactKind::Bounds(_) => false,
            })
    }
}

/// The whole-program facts that have been applied to one unit.
pub(crate) struct AppliedFacts<'t> {
    /// All facts about the program.
    pub program: ProgramFacts<'t>,
    /// The name of the unit.
    pub(super) procedure: &'t str,
    /// The extents and values that the unit's dummy arguments have in every call.
    pub(super) caller_facts: &'t [CallerFact],
    /// The entry values of module variables, which need not be accessible in the unit.
    pub(super) variables: FxHashMap<EntityId, SymbolicVariable>,
    /// The module variables of the unit that cannot change while it runs.
    fixed: FxHashSet<SymbolId>,
    /// For each entry value, the sentences that explain to the user why each fact about the value holds.
    value_sources: FxHashMap<SymbolicVariable, Vec<String>>,
    /// For each array, a sentence about the fact that determines its bounds. The key is the array's name in the unit.
    pub(super) array_sources: FxHashMap<String, String>,
}

impl<'t> AppliedFacts<'t> {
    pub(super) fn new(code: &UnitCode<'t>, program: ProgramFacts<'t>) -> Self {
        let procedure = code.tree.unit_name_text(code.flow.unit);
        let is_fixed = |&symbol: &SymbolId| {
            let class = data_class(code.tree, code.resolved, symbol, &[]);
            matches!(class, Some(DataClass::Size(size)) if program.is_fixed_in(&size, procedure))
        };
        let fixed = code.mentioned.symbols().filter(is_fixed).collect();
        // Only a procedure with an assumed-shape argument has such facts, and finding them takes all its callers.
        let has_assumed_shape = code.dummies.iter().flatten().any(|&dummy| {
            code.resolved.symbol(dummy).shape.is_some() && !code.file.declared_arrays.has_explicit_shape(dummy)
        });
        let caller_facts = if has_assumed_shape { program.derived.caller_facts(procedure) } else { &[] };
        let (variables, value_sources, array_sources) = Default::default();
        AppliedFacts { program, procedure, caller_facts, variables, fixed, value_sources, array_sources }
    }

    /// Adds a condition to the definition of an entry value. `source` is the sentence that says why it holds.
    pub(crate) fn add_fact(
        &mut self,
        variables: &mut VariableTable,
        variable: SymbolicVariable,
        condition: Condition,
        source: String,
    ) {
        let definition = variables.info(variable).definition.clone();
        variables.define(variable, Condition::all(definition.into_iter().chain([condition])));
        self.value_sources.entry(variable).or_default().push(source);
    }

    /// Returns one sentence for each whole-program fact on which the given conditions and arrays depend.
    pub(crate) fn sources(&self, store: &mut ValueStore, conditions: &[Condition], arrays: &[&str]) -> Vec<String> {
        let variables = store.dependency_closure(conditions);
        let array_sources = arrays.iter().filter_map(|&array| self.array_sources.get(array));
        let value_sources = variables.iter().filter_map(|variable| self.value_sources.get(variable)).flatten();
        let mut sources: Vec<String> = Vec::new();
        for source in array_sources.chain(value_sources) {
            if !sources.contains(source) {
                sources.push(source.clone());
            }
        }
        sources
    }

    /// Returns whether a variable is a module-level size variable that cannot change while the unit runs.
    pub(crate) fn is_fixed(&self, symbol: SymbolId) -> bool {
        self.fixed.contains(&symbol)
    }

    pub(super) fn is_fixed_size(&self, size: &EntityId) -> bool {
        self.program.is_fixed_in(size, self.procedure)
    }
}

/// A fact that the configuration states and that a unit contradicts.
#[derive(Clone, Debug)]
pub struct FactContradiction<'t> {
    pub fact: &'t StatedFact,
    /// Whether the unit's assignments make the fact false. Otherwise the fact is already false on entry.
    pub is_assigned: bool,
    /// A sentence about each other fact that contradicts this fact.
    pub sources: Vec<String>,
}

/// The status, in one unit, of the facts that the configuration states.
#[derive(Default)]
pub(crate) struct StatedFactStatus<'t> {
    /// The facts that are assumed on entry.
    pub assumed: Vec<&'t StatedFact>,
    /// The symbolic values of the names that occur in stated facts but are not declared in the unit.
    pub undeclared_values: FxHashMap<&'t EntityPath, Term>,
    /// The facts that are false on entry.
    pub contradictions: Vec<FactContradiction<'t>>,
}
