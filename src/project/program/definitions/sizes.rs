//! Asks for the values of all sizes and the bounds of all deferred arrays of a program at once.
//!
//! A *size* is an integer scalar, and a *deferred array* is an ALLOCATABLE or POINTER array ([`DataClass`]).

use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;

use camfort_semantics::identity::{DerivedTypeId, EntityId};
use camfort_semantics::names::ScopeKind;
use camfort_syntax::{Attribute, StatementId, StatementKind, Tree, UnitKind};
use rustc_hash::{FxHashMap, FxHashSet};
use serde::{Deserialize, Serialize};

use super::files::{CollectedRecords, SearchedFiles};
use super::record::{DefiningExpression, FileRecord, Place, ValueChange};
use super::search::{Found, Search};
use super::size::SizeSum;
use super::variable::{DataClass, data_class};
use super::{Definitions, ExpressionClass, Refusal};
use crate::program::scan::FileScan;
use crate::workspace::mentions::Mention;

/// The statement from which a fact was derived. It is displayed as `path:line`.
#[derive(Clone, PartialEq, Eq, Debug, Hash, Serialize, Deserialize)]
pub struct FactOrigin {
    path: PathBuf,
    line: u32,
}

impl FactOrigin {
    pub(in crate::program) fn new(tree: &Tree, statement: StatementId) -> Self {
        let (path, start, _) = tree.source.texts.locate(tree.statements[statement].span);
        FactOrigin { path: path.to_path_buf(), line: start.line }
    }
}

impl From<&Place> for FactOrigin {
    fn from(place: &Place) -> Self {
        FactOrigin { path: place.path.clone(), line: place.line }
    }
}

impl fmt::Display for FactOrigin {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}:{}", self.path.strip_prefix(".").unwrap_or(&self.path).display(), self.line)
    }
}

/// A fact about one size or deferred array.
#[derive(Clone, Debug, Hash)]
pub struct DataFact {
    pub kind: DataFactKind,
    /// The first statement that sets the variable or component, or that initialises it if none sets it.
    pub origin: FactOrigin,
}

/// The content of a [`DataFact`]. The operands of the sums are module variables and other components of the same
/// object.
#[derive(Clone, PartialEq, Eq, Debug, Hash)]
pub enum DataFactKind {
    /// The integer scalar always keeps this initial value.
    Initial(i64),
    /// The integer scalar is assigned only constants, between this minimum and this maximum.
    Range(i64, i64),
    /// Whenever the integer scalar is defined, it equals this linear sum of other integer scalars.
    Relation(SizeSum),
    /// Whenever the array is allocated, it has these lower and upper bounds. `None` is an unknown bound.
    Bounds(Vec<Option<SizeSum>>),
}

/// A size or a deferred array that can change only in statements that name it.
#[derive(Debug, Serialize, Deserialize)]
pub(in crate::program) struct DeclaredData {
    pub variable: EntityId,
    is_array: bool,
    /// Whether only its own module or main program can change it.
    is_protected: bool,
}

/// Returns the sizes and deferred arrays that the modules and the main program of a file declare.
pub(in crate::program) fn declared_data(scan: &FileScan<'_>) -> Vec<DeclaredData> {
    let (tree, resolved) = (scan.tree, scan.resolved);
    let mut declared = Vec::new();
    for (id, statement) in tree.statements.iter_enumerated() {
        let (StatementKind::TypeDeclaration(declaration), Some(unit)) = (&statement.kind, tree.unit_of[id]) else {
            continue;
        };
        if !matches!(tree.units[unit].kind, UnitKind::Module | UnitKind::MainProgram) {
            continue;
        }

        if let ScopeKind::Type(construct) = resolved.scope_kind(resolved.scope_of(id)) {
            let type_ = DerivedTypeId::new(tree, construct);
            let is_array = declaration
                .attributes
                .iter()
                .any(|attribute| matches!(attribute, Attribute::Allocatable | Attribute::Pointer));
            // Code that declares its own copy of a SEQUENCE type can change the components.
            if type_.unit.is_some() && (is_array || declaration.type_spec.is_integer()) {
                let components =
                    declaration.entities.iter().map(|entity| type_.component(tree.names.text(entity.name.name)));
                declared.extend(components.map(|variable| DeclaredData { variable, is_array, is_protected: false }));
            }
            continue;
        }

        for id in declaration.entities.iter().filter_map(|entity| resolved.symbol_at(id, entity.name.name)) {
            let (symbol, Some(class)) = (resolved.symbol(id), data_class(tree, resolved, id, &[])) else { continue };
            let is_array = !matches!(class, DataClass::Size(_));
            // A pointer to an array cannot change its bounds.
            let has_alias =
                symbol.is_volatile || symbol.is_equivalenced || symbol.in_common || symbol.is_target && !is_array;
            if !has_alias {
                declared.push(DeclaredData {
                    variable: class.into_variable(),
                    is_array,
                    is_protected: scan.is_protected(id),
                });
            }
        }
    }
    declared
}

/// The facts about the sizes and deferred arrays of a program.
#[derive(Debug, Default)]
pub(in crate::program) struct SizeFacts {
    pub facts: FxHashMap<EntityId, DataFact>,
    /// The arrays to which nothing in the project can give storage.
    pub never_allocated: FxHashSet<EntityId>,
}

impl SizeFacts {
    /// Derives the facts about some variables from the [records](FileRecord::of_sums) of all files. `has_main` tells
    /// whether the project has a main program, and `is_closed` whether it also has all code that this program runs.
    pub(in crate::program) fn new<'r>(
        records: impl Iterator<Item = &'r Arc<FileRecord>>,
        declarations: impl Iterator<Item = &'r DeclaredData>,
        has_main: bool,
        is_closed: bool,
    ) -> Self {
        let records = CollectedRecords::new(records);
        let index = Definitions::new(ExpressionClass::Sums);
        let search = Search { index: &index, files: SearchedFiles::Collected(&records), home: None };
        let mut declared = FxHashMap::<_, &DeclaredData>::default();
        for declaration in declarations {
            // Modules of the same name count as one, so the least protected declaration decides.
            if declared.get(&declaration.variable).is_none_or(|known| known.is_protected) {
                declared.insert(&declaration.variable, declaration);
            }
        }

        // If the project never sets a size, other code must set it, at an unknown time.
        let is_set = |size: &EntityId| {
            let is_initial = |change: &Found| matches!(change.value, ValueChange::Initial(_));
            declared.contains_key(size)
                && (!search.operand_changes(size).is_empty()
                    || search.changes(size, Mention::Any).any(|change| is_initial(&change)))
        };
        let usable_sum = |formula: &DefiningExpression| {
            if formula.operands.iter().all(|(size, _)| is_set(size)) { formula.sum.clone() } else { None }
        };
        let mut result = SizeFacts::default();
        for (&variable, &&DeclaredData { is_array, is_protected, .. }) in &declared {
            let fact = if is_array {
                search.bounds_fact(variable, &usable_sum)
            } else {
                // A program outside the project may set a public variable, above all one that the project never sets.
                search.relation_fact(variable, &usable_sum).or_else(|| {
                    search.range_fact(variable).filter(|fact| {
                        is_protected || if let DataFactKind::Initial(_) = fact.kind { is_closed } else { has_main }
                    })
                })
            };
            if is_array && fact.is_none() && !search.may_allocate(variable) {
                result.never_allocated.insert(variable.clone());
            }
            result.facts.extend(fact.map(|fact| (variable.clone(), fact)));
        }
        result
    }
}

/// A function that returns the sum of a formula, if a fact may use it.
type UsableSum<'u> = &'u dyn Fn(&DefiningExpression) -> Option<SizeSum>;

impl Search<'_> {
    fn bounds_fact(self, array: &EntityId, usable_sum: UsableSum<'_>) -> Option<DataFact> {
        let allocation = self.allocation(array).inspect_err(|refusal| log(array, refusal)).ok()?;
        let bounds = Vec::from_iter(allocation.bounds.iter().flatten().map(|bound| usable_sum(bound.as_ref()?)));
        let origin = FactOrigin::from(&allocation.sites.first()?.place);
        bounds.iter().any(Option::is_some).then_some(DataFact { kind: DataFactKind::Bounds(bounds), origin })
    }

    fn relation_fact(self, size: &EntityId, usable_sum: UsableSum<'_>) -> Option<DataFact> {
        let (_, relation) = self.value(size, &[]).inspect_err(|refusal| log(size, refusal)).ok()?;
        if relation.as_sum()?.as_constant().is_some() {
            return None;
        }
        let first = relation.assignments.first()?;
        Some(DataFact { kind: DataFactKind::Relation(usable_sum(first.formula()?)?), origin: (&first.place).into() })
    }

    /// Returns the fact about a size whose initial values and assigned values are all constants.
    fn range_fact(self, size: &EntityId) -> Option<DataFact> {
        let history = self.history(size).ok()?;
        let values = history.iter().map(|change| change.formula()?.sum.as_ref()?.as_constant());
        let values: Vec<i64> = values.collect::<Option<_>>()?;
        let (minimum, maximum) = (*values.iter().min()?, *values.iter().max()?);

        let assignment = history.iter().find(|change| matches!(change.value, ValueChange::Assigned(_)));
        let is_initial = assignment.is_none() && minimum == maximum;
        let kind = if is_initial { DataFactKind::Initial(minimum) } else { DataFactKind::Range(minimum, maximum) };
        Some(DataFact { kind, origin: (&assignment.unwrap_or(&history[0]).place).into() })
    }
}

fn log(variable: &EntityId, refusal: &Refusal) {
    if let Some(obstacle) = refusal {
        tracing::debug!("no fact about {variable}: {obstacle}");
    }
}
