//! Hashes of the meanings of statements and expressions, by which the two versions are compared.
//!
//! Equal text has another meaning if a name in it has another declaration, or resolves to something else. Other text
//! has the same meaning if it has the same [normal form](Term), given the changes of names, labels and layouts.

use std::cell::{Cell, RefCell};
use std::hash::{Hash, Hasher};

use camfort_interpreter::program::{FileId, ProgramUnit};
use camfort_project::workspace::Side;
use camfort_semantics::flow::{Jumps, may_jump};
use camfort_semantics::identity::{EntityId, UnitPath};
use camfort_semantics::names::{SymbolId, TypeId};
use camfort_syntax::*;
use rustc_hash::{FxHashMap, FxHashSet, FxHasher};

use super::normaliser::Normaliser;
use super::versions::ProgramPair;
use crate::term::Term;

/// Something whose declaration has a hash.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum Declared {
    /// An entity, with or without its shape.
    Entity(FileId, SymbolId, bool),
    /// A component, by its module and as `type%name`.
    Component(Option<String>, EntityId),
    /// All components of a type.
    Contents(FileId, TypeId),
}

/// The meanings of the statements of one version of a unit.
pub(crate) struct Meanings<'m> {
    pub(crate) unit: ProgramUnit<'m>,
    pub(crate) path: UnitPath,
    pub(crate) side: Side,
    pub(crate) pair: &'m ProgramPair<'m>,
    /// The labels to which the unit may jump, in their order, each with its number in the old version.
    labels: Vec<[u32; 2]>,
    /// The hashes of the declarations that the statements have needed so far.
    pub(super) declarations: RefCell<FxHashMap<Declared, u64>>,
    /// The values of the named constants so far.
    pub(super) constants: RefCell<FxHashMap<(FileId, SymbolId), Option<Term>>>,
    /// Whether each of the variables and components so far is declared without a kind.
    pub(super) has_default_kind: RefCell<FxHashMap<Declared, bool>>,
    /// Whether a statement has referred to something that was renamed or moved, or whose layout has changed.
    pub(crate) has_moves: Cell<bool>,
    /// The number of references so far to several elements of an array whose layout has changed.
    pub(crate) reordered_values: Cell<usize>,
}

impl<'m> Meanings<'m> {
    pub(crate) fn new(unit: ProgramUnit<'m>, side: Side, pair: &'m ProgramPair<'m>) -> Self {
        Meanings {
            unit,
            path: unit.path(),
            side,
            pair,
            labels: jump_labels(unit).into_iter().map(|label| [label; 2]).collect(),
            declarations: RefCell::default(),
            constants: RefCell::default(),
            has_default_kind: RefCell::default(),
            has_moves: Cell::default(),
            reordered_values: Cell::default(),
        }
    }

    /// Gives the labels the numbers that they have in the old version, if the two have equally many. Those in
    /// input/output statements are written as numbers, and so the labels stay as they are if one of these differs.
    pub(crate) fn take_labels(&mut self, old: &Meanings<'_>) {
        let fixed = FxHashSet::from_iter([self.unit, old.unit].into_iter().flat_map(control_numbers));
        let pairs = Vec::from_iter(self.labels.iter().zip(&old.labels).map(|(new, old)| [new[0], old[0]]));
        let is_free = |labels: &[u32; 2]| labels[0] == labels[1] || !labels.iter().any(|label| fixed.contains(label));
        if self.labels.len() == old.labels.len() && pairs.iter().all(is_free) {
            self.labels = pairs;
        }
    }

    /// Returns the number that the old version has for a label.
    pub(crate) fn label(&self, label: u32) -> u32 {
        self.labels.iter().find(|numbers| numbers[0] == label).map_or(label, |numbers| numbers[1])
    }

    pub(crate) fn normaliser(&self, id: StatementId) -> Normaliser<'_, 'm> {
        Normaliser { meanings: self, file: self.unit.file, id, depth: 0 }
    }

    pub(crate) fn statement(&self, id: StatementId) -> u64 {
        let mut hasher = self.hasher_with_labels(id);
        self.add_kind(id, &self.unit.file.tree.statements[id].kind, &mut hasher);
        hasher.finish()
    }

    /// Hashes a statement without the value that it assigns, its condition and the bounds of its loop.
    pub(crate) fn frame(&self, id: StatementId) -> u64 {
        let mut hasher = self.hasher_with_labels(id);
        self.add_frame(id, &self.unit.file.tree.statements[id].kind, &mut hasher);
        hasher.finish()
    }

    pub(crate) fn expression(&self, id: StatementId, expression: &Expression) -> u64 {
        self.normaliser(id).expression(expression).fingerprint()
    }

    /// Returns the last name of each reference in a statement, with a hash of the declarations on the way to it.
    pub(crate) fn names(&self, id: StatementId) -> FxHashSet<(&'m str, u64)> {
        let file = self.unit.file;
        let mut names = FxHashSet::default();
        file.walk_entities(id, |entity, reference, _| {
            let declarations = self.normaliser(id).declarations(entity, reference);
            names.extend(reference.parts.last().map(|last| (file.text(last.name.name), declarations)));
        });
        names
    }

    /// Starts a hash with the label to which control may jump, the construct name, and the number of constructs that
    /// end with the statement.
    fn hasher_with_labels(&self, id: StatementId) -> FxHasher {
        let (file, mut hasher) = (self.unit.file, FxHasher::default());
        let statement = &file.tree.statements[id];
        let label = self.labels.iter().find(|numbers| Some(numbers[0]) == statement.label).map(|numbers| numbers[1]);
        let ends = file.tree.constructs_around(id).take_while(|construct| construct.last == id).count();
        (label, statement.construct_name.map(|name| file.text(name.name)), ends).hash(&mut hasher);
        hasher
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "all of any other statement is its frame")]
    fn add_frame(&self, id: StatementId, kind: &StatementKind, hasher: &mut FxHasher) {
        use StatementKind as Kind;
        std::mem::discriminant(kind).hash(hasher);
        match kind {
            Kind::Assignment { target, .. } | Kind::Do { control: DoControl::Counted { variable: target, .. }, .. } => {
                self.normaliser(id).reference(target).hash(hasher)
            }
            Kind::If { action, .. } | Kind::Where { action, .. } => self.add_frame(id, &action.kind, hasher),
            Kind::IfThen(_) | Kind::ElseIf(..) | Kind::Do { control: DoControl::While(_), .. } => {}
            Kind::WhereConstruct(_) | Kind::ElseWhere(Some(_), _) => {}
            _ => self.add_kind(id, kind, hasher),
        }
    }

    fn add_kind(&self, id: StatementId, kind: &StatementKind, hasher: &mut FxHasher) {
        if let StatementKind::Unparsed(_) = kind {
            (self.unit.file.source_text(id), self.normaliser(id).implied(kind)).hash(hasher);
        } else if !matches!(kind, StatementKind::End { .. } | StatementKind::Continue) {
            self.normaliser(id).action(kind).hash(hasher);
        }
    }
}

/// Returns the labels of the statements to which a unit may jump, in their order. If a statement was not parsed, that
/// may be any.
fn jump_labels(unit: ProgramUnit<'_>) -> Vec<u32> {
    let statements = || unit.statements().iter().map(|&id| &unit.file.tree.statements[id]);
    let labelled = statements().filter(|statement| statement.may_be_branch_target());
    let mut labels = Vec::from_iter(labelled.filter_map(|statement| statement.label));
    if !labels.is_empty()
        && !statements()
            .any(|statement| matches!(statement.kind, StatementKind::Unparsed(_) | StatementKind::MacroStatement(_)))
    {
        let (tree, jumps) = (&*unit.file.tree, Jumps::new(&unit.file.tree, unit.statements()));
        let targets = unit.statements().iter().filter(|&&id| may_jump(tree, id)).flat_map(|&id| jumps.targets(id));
        let used =
            FxHashSet::from_iter(targets.filter_map(|id| tree.statements[id].label).chain(control_numbers(unit)));
        labels.retain(|label| used.contains(label));
    }
    labels
}

/// Returns the integer literals in the control lists of a unit's input/output statements, which may be labels.
fn control_numbers(unit: ProgramUnit<'_>) -> impl Iterator<Item = u32> {
    let lists =
        unit.statements().iter().filter_map(move |&id| match unit.file.tree.statements[id].kind.executed_statement() {
            StatementKind::InputOutput(statement) => Some(&statement.control),
            _ => None,
        });
    lists.flatten().filter_map(|control| forms::as_label(control.value.as_ref()?))
}
