//! Lists the changes and the calls of one file.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::hash::BuildHasher;
use std::ops::RangeInclusive;

use camfort_semantics::names::{ScopeKind, SymbolId, SymbolKind, SymbolType};
use camfort_semantics::procedures::{may_lack_code, transferred_namelist};
use camfort_source::Span;
use camfort_syntax::forms::{as_name, as_reference};
use camfort_syntax::print::{Style, statement_text};
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::*;
use rustc_hash::{FxBuildHasher, FxHashMap};

use super::formula::FormulaBuilder;
use super::position::ControlPositions;
use super::record::*;
use super::variable::{Variable, components, has_aliases};
use crate::program::calls::DesignatedCalls;
use crate::program::effects::dummy_effects;
use crate::program::scan::{
    CalleeForm, CalleeName, FileScan, ScannedText, UnresolvedChange, VariableWrite, WriteKind, inactive_tree,
};
use crate::workspace::{FileView, digest};

impl FileRecord {
    /// Lists the changes and calls of all configurations of a file.
    pub(super) fn collect(primary: &FileView<'_>) -> Self {
        let (mut record, views) = (FileRecord::default(), primary.configurations());
        let mut analysed = Vec::new();
        for view in &views[1..] {
            let translate = primary.texts().span_converter(view.texts());
            let is_shared = |span| primary.texts().find_by_path(&view.texts().text_at(span).path).is_some();
            let spans = view.tree().statements.iter().map(|statement| statement.span);
            analysed
                .extend(spans.filter(|span| is_shared(span.start)).map(translate).map(|span| (span.start, span.end)));
        }
        analysed.sort_unstable();
        let is_analysed = |offset: u32| {
            let earlier = &analysed[..analysed.partition_point(|&(start, _)| start <= offset)];
            earlier.last().is_some_and(|&(_, end)| offset < end)
        };
        for (configuration, view) in views.iter().enumerate() {
            let calls = DesignatedCalls::new(view);
            let hidden = (configuration == 0).then(|| inactive_tree(view.tree(), &is_analysed)).flatten();
            let text = ScannedText::new(&calls, hidden.as_ref());
            let (scan, positions) = (&FileScan::new(&text), ControlPositions::new(view.tree()));
            let first = record.procedures.len();
            let units = scan.units.iter().filter(|&&unit| !view.repeats_primary(unit));
            let procedures = units.zip(first..).map(|(&unit, index)| (unit, index)).collect();
            let (may_lack_code, variables) = (may_lack_code(view.tree()), RefCell::default());
            Collector { scan, view, configuration, positions, procedures, may_lack_code, variables }
                .add_to(&mut record);
        }
        record.changes.sort_by(|left, right| left.subject.word().cmp(right.subject.word()));
        let words = record.changes.iter().map(|change| change.subject.word()).collect::<BTreeSet<_>>();
        record.overview.changed_words = words.into_iter().map(str::to_owned).collect();
        record.overview.aliases.sort_unstable();
        record.overview.aliases.dedup();
        record.untimed_callees.sort_unstable();
        record.untimed_callees.dedup();
        record
    }
}

/// Converts the scan of one configuration.
pub(super) struct Collector<'c, 't> {
    pub scan: &'c FileScan<'t>,
    view: &'c FileView<'c>,
    configuration: usize,
    pub positions: ControlPositions<'t>,
    /// The position in the record of each procedure that the primary configuration does not already have.
    procedures: FxHashMap<UnitId, usize>,
    /// Whether a missing include file may have executable statements.
    may_lack_code: bool,
    variables: RefCell<FxHashMap<SymbolId, Option<Variable>>>,
}

impl Collector<'_, '_> {
    fn add_to(&self, record: &mut FileRecord) {
        let (scan, tree, text) = (self.scan, self.scan.tree, self.scan.text);
        let units = scan.units.iter().filter(|unit| self.procedures.contains_key(unit));
        record.procedures.extend(units.map(|&unit| Procedure {
            path: tree.unit_path(unit),
            configuration: self.configuration,
            is_main: tree.units[unit].kind == UnitKind::MainProgram,
            calls: Vec::new(),
            dummies: dummy_effects(scan, unit),
            reshaped_dummies: Vec::new(),
        }));
        let first_change = record.changes.len();
        for id in tree.statements.indices().filter(|&id| self.is_new(id)) {
            self.add_statement(id, record);
        }
        text.writes.iter().filter(|write| self.is_new(write.statement)).for_each(|write| self.add_write(write, record));
        self.merge_branches(&mut record.changes[first_change..]);
        for call in text.mentions.iter().filter(|call| self.is_new(call.statement)) {
            let name = &text.callee(call.callee).name;
            let symbol = scan.symbol(call.statement, call.reference).map(|id| scan.resolved.symbol(id));
            if symbol.is_some_and(|symbol| matches!(symbol.kind, SymbolKind::DerivedType)) {
                let constructed = self.component_changes(call.statement, symbol.and_then(|symbol| symbol.type_));
                record.changes.extend(constructed.map(|change| Change { bounds: BoundsChange::Unknown, ..change }));
            } else if call.is_called
                && let Some(caller) = self.procedure(call.statement)
            {
                record.procedures[caller]
                    .calls
                    .push((call.callee, self.positions.position_after_jumps(call.statement)));
            } else {
                record.untimed_callees.push(name.clone());
            }
        }
        self.add_hidden_text(record);
        record.overview.aliases.extend(text.aliases.iter().cloned());
        record.callees.push(text.callees.clone());
    }

    fn add_hidden_text(&self, record: &mut FileRecord) {
        let text = self.scan.text;
        record.untimed_callees.extend(text.hidden.callees.iter().map(|&callee| text.callee(callee).name.clone()));
        for write in &text.hidden.writes {
            let (argument, bounds) = match &write.change {
                UnresolvedChange::Released => continue,
                UnresolvedChange::Any => (None, BoundsChange::Unknown),
                UnresolvedChange::Value | UnresolvedChange::PartPassed => (None, BoundsChange::Kept),
                UnresolvedChange::Passed(argument) => (Some(argument.clone()), BoundsChange::Passed(Vec::new())),
            };
            let (file, configuration) = (self.view.path().to_path_buf(), self.configuration);
            let place = Place { path: file.clone(), file, configuration, ..Place::default() };
            let subject = Subject::Named(write.name.clone());
            record.changes.push(Change { argument, bounds, ..Change::untimed(subject, place) });
        }
    }

    /// Adds the initial values and the input of namelist groups, which the scan leaves out, and notes the headers.
    #[expect(clippy::wildcard_enum_match_arm, reason = "the scan has the changes of all other statements")]
    fn add_statement(&self, id: StatementId, record: &mut FileRecord) {
        let (tree, resolved, known_count) = (self.scan.tree, self.scan.resolved, record.changes.len());
        let kind = tree.statements[id].kind.executed_statement();
        let text_hash = || FxBuildHasher.hash_one(statement_text(kind, &tree.names, Style::Fortran));
        match kind {
            StatementKind::TypeDeclaration(declaration) => {
                for entity in &declaration.entities {
                    let hash = || match entity.initial.as_deref()? {
                        Initializer::Value(value) => {
                            let mut builder = FormulaBuilder::new(self, id, &Reference::from_name(entity.name));
                            builder.add(id, value);
                            Some(builder.finish().map_or_else(text_hash, |formula| formula.hash))
                        }
                        Initializer::Slashes(_) => Some(text_hash()),
                        Initializer::Pointer(_) => None,
                    };
                    record.changes.extend(self.initial_value(id, entity.name.name, hash));
                }
            }
            StatementKind::Data(_) => walk_references(&tree.names, kind, &mut |reference, access| {
                let hash = || (access == Access::Initialized).then(text_hash);
                record.changes.extend(self.initial_value(id, reference.parts[0].name.name, hash));
            }),
            StatementKind::InputOutput(transfer) if transfer.operation.is_input() => {
                if let Some(group) =
                    transferred_namelist(tree, resolved, id, transfer).and_then(|name| resolved.symbol_at(id, name))
                {
                    let name = tree.names.text(resolved.symbol(group).name);
                    record.changes.push(self.change(id, Subject::Group(name.to_owned())));
                }
            }
            _ => {}
        }
        let span = tree.statements[id].span;
        if !tree.source.texts.is_in_root(span) {
            let is_plain = record.changes.len() == known_count
                && matches!(tree.statements[id].kind, declarative!())
                && !matches!(kind, StatementKind::Namelist(_) | StatementKind::Equivalence(_));
            let path = &tree.source.texts.text_at(span.start).path;
            match record.overview.headers.iter_mut().rfind(|(header_path, _)| header_path == path) {
                Some((_, only_declares)) => *only_declares &= is_plain,
                None => record.overview.headers.push((path.clone(), is_plain)),
            }
        }
    }

    /// Returns the initial value of a shared variable that a statement declares or lists, if `hash` finds one.
    fn initial_value(&self, id: StatementId, name: Name, hash: impl FnOnce() -> Option<u64>) -> Option<Change> {
        let (tree, resolved) = (self.scan.tree, self.scan.resolved);
        let (variable, symbol) = if let ScopeKind::Type(_) = resolved.scope_kind(resolved.scope_of(id)) {
            let names = [tree.module_name(tree.unit_of[id]?)?, resolved.enclosing_type(tree, id)?, name];
            let [module, type_, name] = names.map(|name| tree.names.text(name));

            (Variable::component(module, type_, name), None)
        } else {
            let symbol = resolved.symbol_at(id, name)?;
            (self.variable(symbol)?, Some(symbol))
        };
        let hash = hash()?;
        let is_reliable = symbol.is_none_or(|symbol| self.is_reliable(symbol));
        let value = if is_reliable { ValueChange::Initial(hash) } else { ValueChange::Unknown };
        let is_protected = symbol.is_some_and(|symbol| self.is_protected(symbol));
        Some(Change { value, is_protected, ..Change::untimed(Subject::Variable(variable), self.place(id)) })
    }

    fn add_write(&self, write: &VariableWrite<'_>, record: &mut FileRecord) {
        let (scan, id) = (self.scan, write.statement);
        let (header, reference) = if write.reference.parts.len() == 1 {
            scan.selector(id, &write.reference)
        } else {
            (id, &*write.reference)
        };
        let (Some(base), kind) = (scan.symbol(header, reference), &scan.tree.statements[id].kind) else { return };
        let (symbol, last) = (scan.resolved.symbol(base), &reference.parts[reference.parts.len() - 1]);
        if matches!(kind, StatementKind::Data(_)) {
            return;
        }
        record.changes.extend(self.structure_changes(write));
        let (name, is_doubtful) = (scan.tree.names.text(last.name.name), symbol.may_be_undeclared());
        let is_component =
            reference.parts.len() > 1 && (is_doubtful || symbol.type_.is_none_or(|type_| type_.intrinsic().is_none()));
        let (subject, is_reliable) = match components(scan.tree, scan.resolved, symbol.type_, reference).pop() {
            Some(Some((component, is_pointer))) => (Subject::Variable(component), !is_pointer),
            _ if is_component => (Subject::Named(format!("%{name}")), false),
            _ if is_doubtful => (Subject::Named(name.to_owned()), false),
            _ if let Some(variable) = self.variable(base) => {
                (Subject::Variable(variable), self.is_reliable(base) && reference.parts.len() == 1)
            }
            _ => {
                if symbol.is_dummy
                    && header == id
                    && (symbol.is_allocatable || symbol.is_pointer)
                    && let Some(procedure) = self.procedure(id)
                    && let Some(bounds) = self.bounds_change(write)
                {
                    let change = Change { bounds, ..self.change(id, Subject::Named(name.to_owned())) };
                    record.procedures[procedure].reshaped_dummies.push(change);
                }
                return;
            }
        };
        let mut change = self.change(id, subject);
        change.is_protected = reference.parts.len() == 1 && self.is_protected(base);
        (change.elements, change.subscripts) =
            (self.elements(header, reference), self.subscript_hash(header, reference));
        if let [object @ .., _] = &reference.parts[..]
            && let (Some(first), Some(end)) = (object.first(), object.last())
        {
            let span = Span { start: first.name.span.start, end: end.end() };
            change.object = scan.tree.excerpt(header, span).replace(' ', "").to_lowercase();
        }
        let bounds = if header == id { self.bounds_change(write) } else { None };
        change.bounds = bounds.unwrap_or(BoundsChange::Kept);
        match (&write.kind, kind) {
            (WriteKind::Assigned(value), _)
                if as_name(value)
                    .is_some_and(|source| reference.as_name().is_some_and(|target| target.name == source))
                    && header == id =>
            {
                return;
            }
            (WriteKind::Assigned(value), _) if is_reliable && header == id => self.assign(&mut change, write, value),
            (WriteKind::Allocated(None), _) => change.value = ValueChange::Kept,
            (WriteKind::Released, _) => {
                (change.value, change.position) = (ValueChange::Kept, self.positions.release_position(id))
            }
            (WriteKind::Allocated(_) | WriteKind::Reshaped, _) => change.elements.clear(),
            (WriteKind::Passed(argument, _), _) => {
                // A callee can reach the elements that follow the one it is given.
                (change.argument, change.elements) = (Some(argument.clone()), Vec::new());
            }
            (WriteKind::Aliased, StatementKind::Namelist(groups)) => {
                let has_member =
                    |group: &&NamedGroup| group.entities.iter().any(|member| member.name.name == last.name.name);
                for group in groups.iter().filter(has_member).filter_map(|group| group.name) {
                    let value = ValueChange::Listed(scan.tree.names.text(group.name).to_owned());
                    record.changes.push(Change { value, ..Change::untimed(change.subject.clone(), self.place(id)) });
                }
                return;
            }
            (WriteKind::Aliased, _) => (change.procedure, change.elements) = (None, Vec::new()),
            (WriteKind::Assigned(_) | WriteKind::Defined, _) => {}
        }
        record.changes.push(change);
    }

    /// Returns the changes of a write that fills a whole structure without naming its components. The copy of another
    /// structure is none, because that has the same relations.
    fn structure_changes(&self, write: &VariableWrite<'_>) -> impl Iterator<Item = Change> {
        let (tree, resolved, statement) = (self.scan.tree, self.scan.resolved, write.statement);
        let is_transfer = |value: &Expression| {
            let intrinsic = as_reference(value).and_then(|call| self.scan.context(statement).intrinsic(call));
            intrinsic.is_some_and(|(row, _)| row.name == "transfer")
        };
        let argument = if let WriteKind::Passed(argument, _) = &write.kind { Some(argument) } else { None };
        let may_be_missing = |callee: &CalleeName| {
            callee.form == CalleeForm::Direct && !callee.resolved.iter().any(|callee_path| callee_path.contains("::"))
        };
        let is_filled = matches!(write.kind, WriteKind::Defined)
            || matches!(write.kind, WriteKind::Assigned(value) if is_transfer(value))
            || argument.is_some_and(|argument| may_be_missing(self.scan.text.callee(argument.callee)));
        let type_ = is_filled.then(|| resolved.type_of(tree, statement, &write.reference)).flatten();
        self.component_changes(statement, type_).map(move |change| Change { argument: argument.cloned(), ..change })
    }

    /// Returns a change of all components for a type, for its parents and for the types that are part of it.
    fn component_changes(&self, id: StatementId, type_: Option<SymbolType>) -> impl Iterator<Item = Change> {
        let types = self.scan.contained_types(type_.and_then(|type_| type_.derived()));
        types.into_iter().map(move |table| self.change(id, Subject::Components(table.name.clone())))
    }

    fn elements(&self, id: StatementId, reference: &Reference) -> Vec<Option<RangeInclusive<i64>>> {
        let constant =
            |expression: Option<&Expression>| self.scan.resolved.integer_constant(self.scan.tree, id, expression?);
        let range = |item: &Argument| match &item.value {
            ArgumentValue::Section(range) if range.stride.is_none() => {
                Some(constant(range.lower.as_deref())?..=constant(range.upper.as_deref())?)
            }
            _ => constant(item.expression()).map(|index| index..=index),
        };
        reference
            .parts
            .last()
            .and_then(|part| part.lists.first())
            .iter()
            .flat_map(|list| &list.items)
            .map(range)
            .collect()
    }

    /// Hashes the text of the subscripts in the last part of a reference.
    pub(super) fn subscript_hash(&self, id: StatementId, reference: &Reference) -> u64 {
        let list = reference.parts.last().and_then(|part| part.lists.first());
        FxBuildHasher.hash_one(list.map(|list| self.scan.tree.excerpt(id, list.span).replace(' ', "").to_lowercase()))
    }

    pub(super) fn variable(&self, symbol: SymbolId) -> Option<Variable> {
        let find = || Variable::of(self.scan.tree, self.scan.resolved, symbol);
        self.variables.borrow_mut().entry(symbol).or_insert_with(find).clone()
    }

    /// Returns whether a variable can change only in statements that name it, and that this file does not lack.
    fn is_reliable(&self, symbol: SymbolId) -> bool {
        !has_aliases(self.scan.resolved.symbol(symbol)) && !self.may_lack_code
    }

    fn is_protected(&self, id: SymbolId) -> bool {
        let (resolved, symbol) = (self.scan.resolved, self.scan.resolved.symbol(id));
        let ScopeKind::Unit(unit) = resolved.scope_kind(symbol.scope) else { return false };
        let module = self.scan.tree.module_name(unit);
        symbol.declaration_span.is_some()
            && module.is_some_and(|module| symbol.is_protected || self.scan.is_private(module, symbol.name))
    }

    /// Returns whether a statement is in a unit that the record does not have yet.
    fn is_new(&self, id: StatementId) -> bool {
        self.scan.tree.unit_of[id].is_some_and(|unit| !self.view.repeats_primary(unit))
    }

    fn procedure(&self, id: StatementId) -> Option<usize> {
        self.procedures.get(&self.scan.tree.unit_of[id]?).copied()
    }

    fn place(&self, id: StatementId) -> Place {
        let span = self.scan.tree.statements[id].span;
        let (path, start, _) = self.view.texts().locate(span);
        let text_digest = digest(self.view.texts().bytes(span));
        let (file, configuration) = (self.view.path().to_path_buf(), self.configuration);
        let (path, statement_count) = (path.to_path_buf(), self.scan.tree.statements.len() as u32);
        Place { file, configuration, path, line: start.line, index: id.raw(), statement_count, text_digest }
    }

    /// Returns the change of a statement that gives its subject an unknown value.
    fn change(&self, id: StatementId, subject: Subject) -> Change {
        let position = self.positions.position_after_jumps(id);
        Change { procedure: self.procedure(id), position, ..Change::untimed(subject, self.place(id)) }
    }
}
