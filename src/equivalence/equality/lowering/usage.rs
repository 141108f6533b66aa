//! The ways in which a unit, with all that it contains, uses its names.

use camfort_interpreter::program::{Entity, File, ProgramUnit};
use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::names::{PartClass, SymbolId};
use camfort_semantics::procedures::{HiddenText, effects};
use camfort_syntax::intrinsics::{IntrinsicClass, MPI_PREFIXES};
use camfort_syntax::visit::{self, Access, StatementVisitor, Visitor};
use camfort_syntax::*;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::changes::mentions::{Mention, mentions};

pub(super) struct Usage<'u> {
    unit: ProgramUnit<'u>,
    /// Whether the unit runs on the host, and has no statement with a meaning that a graph cannot show.
    pub(super) is_modelled: bool,
    mentions: FxHashMap<SymbolId, Vec<Mention<'u>>>,
    /// The statements that may change each variable.
    changes: FxHashMap<SymbolId, FxHashSet<StatementId>>,
    /// The names that code may use where no term shows them.
    exposed: FxHashSet<Name>,
    /// The names that a generic interface, a binding or a declaration lists.
    listed: FxHashSet<Name>,
    hidden: HiddenText<'u>,
}

impl<'u> Usage<'u> {
    pub(super) fn new(unit: ProgramUnit<'u>) -> Self {
        let File { tree, names, .. } = unit.file;
        let Unit { first, last, .. } = tree.units[unit.id];
        let ids = Vec::from_iter((first.index()..=last.index()).map(StatementId::new));
        let mut usage = Usage {
            unit,
            is_modelled: ids.iter().all(|&id| is_modelled(tree, id))
                && tree.units_using_device().all(|id| id != unit.id),
            mentions: FxHashMap::default(),
            changes: FxHashMap::default(),
            exposed: FxHashSet::default(),
            listed: FxHashSet::default(),
            hidden: HiddenText::new(tree),
        };
        for (symbol, position) in effects(tree, names, &ids).changes {
            usage.changes.entry(symbol).or_default().insert(ids[position.index()]);
        }
        for mention in mentions(unit.file, &(first..last + 1)) {
            usage.mentions.entry(mention.entity.id).or_default().push(mention);
        }
        for &id in &ids {
            visit::walk_statement(&mut Collector { usage: &mut usage, file: unit.file, id }, &tree.statements[id].kind);
        }

        // `num_threads(n)` reads a variable, and `private(t)` replaces one.
        let is_inside = |position: u32| (first.raw()..=last.raw()).contains(&position);
        for directive in tree.source.directives.iter().filter(|directive| is_inside(directive.statements_before)) {
            let words = camfort_source::words(tree.source.texts.bytes(directive.span));
            usage
                .exposed
                .extend(words.filter_map(|word| tree.names.get(&String::from_utf8_lossy(word).to_lowercase())));
        }
        usage
    }

    pub(super) fn mentions(&self, entity: Entity<'_>) -> &[Mention<'u>] {
        self.mentions.get(&entity.id).map_or(&[], Vec::as_slice)
    }

    fn changes(&self, variable: Entity<'_>) -> Option<&FxHashSet<StatementId>> {
        self.changes.get(&canonical_symbol(&variable.file.names, variable.id))
    }

    pub(super) fn may_change_at(&self, variable: Entity<'_>, id: StatementId) -> bool {
        variable.file.id == self.unit.file.id && self.changes(variable).is_some_and(|ids| ids.contains(&id))
    }

    /// Returns whether any code in the unit may change a variable of its file.
    pub(super) fn may_change(&self, variable: Entity<'_>) -> bool {
        self.changes(variable).is_some() || self.is_exposed(variable) || variable.symbol().may_have_aliases()
    }

    /// Returns whether an entity may be used other than through its [mentions](Usage::mentions).
    pub(super) fn is_exposed(&self, entity: Entity<'_>) -> bool {
        let symbol = entity.symbol();
        let Unit { first, last, .. } = self.unit.file.tree.units[self.unit.id];
        symbol.is_volatile || self.exposed.contains(&symbol.name) || self.hidden.may_hide(symbol.name, first, last)
    }

    /// Returns whether a procedure may be called under another name.
    pub(super) fn may_be_called_indirectly(&self, procedure: Entity<'_>) -> bool {
        let is_passed =
            |mention: &Mention<'_>| mention.access != Access::Called && mention.reference.as_name().is_some();
        self.is_exposed(procedure)
            || self.listed.contains(&procedure.symbol().name)
            || self.mentions(procedure).iter().any(is_passed)
    }
}

fn is_modelled(tree: &Tree, id: StatementId) -> bool {
    use StatementKind::*;
    match tree.statements[id].kind.executed_statement() {
        Entry { .. } | Assign(..) | AssignedGoTo(..) | CrayPointer(_) | MacroStatement(_) | Unparsed(_) => false,
        // The rounding mode and the exception flags make every operation an effect.
        Call { procedure, .. } if tree.names.text(procedure.parts[0].name.name).starts_with("ieee_") => false,
        // `format (<n>f8.2)` reads a variable.
        Format(text) => !tree.names.text(*text).contains('<'),
        _ => !tree.is_fypp_generated(id),
    }
}

/// Records the usage in one statement.
struct Collector<'c, 'u> {
    usage: &'c mut Usage<'u>,
    file: &'u File,
    id: StatementId,
}

impl<'u> Collector<'_, 'u> {
    /// Records the arguments that a reference may change although `camfort-semantics` assumes that it does not, or that
    /// it may use after it has returned.
    fn add_arguments(&mut self, call: &'u Reference, access: Access) {
        let File { tree, names, .. } = self.file;
        let is_unknown = |class: &PartClass| matches!(class, PartClass::Unknown | PartClass::StatementFunction);
        let may_change = match self.file.context(self.id).intrinsic(call) {
            _ if access == Access::Called => false,
            Some((function, _)) => function.class == IntrinsicClass::Impure,
            None => names.classify(tree, self.id, call).iter().any(is_unknown),
        };
        // The buffer of MPI_IRECV changes in the later call of MPI_WAIT.
        let callee = self.file.text(call.parts[0].name.name);
        let may_keep = access == Access::Called && MPI_PREFIXES.iter().any(|prefix| callee.starts_with(prefix));

        for name in call.arguments().filter_map(Argument::reference).map(|actual| actual.parts[0].name.name) {
            if may_keep {
                self.usage.exposed.insert(name);
            }
            if may_change && let Some(symbol) = names.symbol_at(self.id, name) {
                self.usage.changes.entry(canonical_symbol(names, symbol)).or_default().insert(self.id);
            }
        }
    }
}

impl<'u> Visitor<'u> for Collector<'_, 'u> {
    fn name(&mut self, name: Identifier, access: Access) {
        use StatementKind::{AttributeStatement, End, Function, Subroutine};
        // The index of an implied DO and the members of a namelist are names, and not references.
        if access.is_object_access() {
            self.usage.exposed.insert(name.name);
        }
        let kind = &self.file.tree.statements[self.id].kind;
        if !matches!(
            kind,
            AttributeStatement { .. } | End { .. } | Function(_) | Subroutine(_) | StatementKind::TypeDeclaration(_)
        ) {
            self.usage.listed.insert(name.name);
        }
    }

    fn reference(&mut self, reference: &'u Reference, access: Access) {
        if reference.arguments().next().is_some() {
            self.add_arguments(reference, access);
        }
        visit::walk_reference(self, reference, access);
    }
}

impl<'u> StatementVisitor<'u> for Collector<'_, 'u> {
    fn names(&self) -> &'u NameTable {
        &self.file.tree.names
    }

    /// [`HiddenText`] covers such a statement.
    fn unparsed_statement(&mut self) {}
}
