//! The *collect* phase: lists the definitions and the calls of one file.

use std::path::Path;

use rustc_hash::{FxHashMap, FxHashSet};

use super::actuals::ActualEvaluator;
use super::declarations::{aliases, declarations, is_private, line_of};
use super::naming::DataClass;
use super::position::ControlPosition;
use super::record::{
    CalleeForm, DataCall, DataChange, DataDefinition, DataSubject, DummyData, FileData, ProcedureData,
};
use super::sums::{SumEvaluator, allocation_bounds};
use super::writes::{FileWrites, VariableWrite, WriteKind};
use crate::names::external::external_include;
use crate::names::{self, BaseType, ModuleSummary, SymbolId, TypeId};
use crate::source::{FormChoice, PrescanOptions, SourceForm, Span, is_name_byte, prescan};
use crate::syntax::{
    DummyArgument, ExpressionKind, Intent, Reference, StatementId, StatementKind, Tree, UnitId, UnitKind, nesting,
};
use crate::workspace::FileView;

/// Lists the declarations, definitions and calls of a file.
pub fn collect(view: &FileView<'_>) -> FileData {
    let (tree, resolved) = (view.tree(), view.names());
    let mut untimed = UntimedEffects::default();
    let inactive = inactive_tree(view.path(), tree);
    let mut aliases_found = aliases(tree);
    if let Some(inactive) = &inactive {
        untimed.add_unresolved(inactive);
        aliases_found.extend(aliases(inactive));
    }
    untimed.add_unparsed(tree);
    let hidden = untimed.changed_names();
    let is_hidden = |name: &str| inactive.as_ref().is_some_and(|inactive| inactive.names.get(name).is_some());
    let FileWrites { writes, uses, .. } = FileWrites::new(tree, Some(resolved), &is_hidden);
    let sums = SumEvaluator::new(tree, resolved, &writes, &hidden);
    let modules = names::summarise(tree);
    let mut collector = DefinitionCollector::new(&sums, &modules, untimed);
    writes.iter().for_each(|write| collector.write(write));
    for used in uses {
        let callee = used.reference.parts.last().map_or("", |part| tree.names.text(part.name.name));
        let actuals = used.form.and_then(|_| collector.arrays.actuals(used.statement, used.reference));
        match (used.form, collector.procedure(used.statement)) {
            (Some(form), Some(caller)) => caller.calls.push(DataCall {
                callee: callee.to_owned(),
                form,
                position: sums.positions.position(used.statement),
                actuals,
            }),
            _ => collector.untimed.call(callee),
        }
    }
    let DefinitionCollector { mut procedures, mut untimed, .. } = collector;
    aliases_found.iter().filter(|(alias, _)| alias.is_empty()).for_each(|(_, procedure)| untimed.call(procedure));
    aliases_found.retain(|(alias, _)| !alias.is_empty());
    procedures.push(untimed.procedure);
    let is_incomplete = tree.source.missing_includes.iter().any(|(_, file)| external_include(file).is_none());
    let has_main_program = view.configuration().is_primary() && tree.has_main_program();
    let declarations = declarations(tree, resolved, &modules);
    FileData { declarations, procedures, aliases: aliases_found, is_incomplete, has_main_program }
}

/// Parses the text of all inactive `#if` branches of a file, without its directives, and the `!$` lines.
fn inactive_tree(path: &Path, tree: &Tree) -> Option<Tree> {
    let source = &tree.source;
    let mut text = Vec::new();
    for &span in &source.inactive {
        let mut is_continued_directive = false;
        for line in source.texts.bytes(span).split(|&byte| byte == b'\n') {
            let trimmed = line.trim_ascii();
            let is_directive = is_continued_directive || trimmed.starts_with(b"#") && !line.starts_with(b"     #");
            is_continued_directive = is_directive && trimmed.ends_with(b"\\");
            if !is_directive && !trimmed.is_empty() {
                text.extend_from_slice(line);
                text.push(b'\n');
            }
        }
    }
    // A line that begins with `!$` is a statement when OpenMP is enabled.
    let mut comments: Vec<Span> = source.comments.iter().map(|comment| comment.span).collect();
    comments.extend(source.directives.iter().map(|directive| directive.span));
    for span in comments {
        if let [_, b'$', rest @ ..] = source.texts.bytes(span)
            && matches!(rest.first(), Some(b' ' | b'\t' | b'&'))
        {
            text.extend_from_slice(b"  ");
            text.extend_from_slice(rest);
            text.push(b'\n');
        }
    }
    let form = if source.form == SourceForm::Fixed { FormChoice::Fixed } else { FormChoice::Free };
    let options = PrescanOptions { form, fixed_line_length: source.columns, ..PrescanOptions::default() };
    (!text.is_empty()).then(|| nesting::parse(prescan(path, text, &options)))
}

/// The definitions and calls that may happen at any time, each listed once.
#[derive(Default)]
struct UntimedEffects {
    procedure: ProcedureData,
    definitions: FxHashSet<(DataSubject, DataChange)>,
    calls: FxHashSet<String>,
}

impl UntimedEffects {
    fn define(&mut self, subject: DataSubject, change: DataChange) {
        if self.definitions.insert((subject.clone(), change.clone())) {
            let position = ControlPosition::default();
            self.procedure.definitions.push(DataDefinition { subject, change, position, object: String::new() });
        }
    }

    fn call(&mut self, callee: &str) {
        if !self.calls.contains(callee) {
            self.calls.insert(callee.to_owned());
            let (form, position) = (CalleeForm::ArrayOrFunction, ControlPosition::default());
            self.procedure.calls.push(DataCall { callee: callee.to_owned(), form, position, actuals: None });
        }
    }

    /// Adds a write to a designator of which only the names are known.
    fn add_by_name(&mut self, tree: &Tree, reference: &Reference, kind: &WriteKind<'_>) {
        let Some(last) = reference.parts.last() else { return };
        let change = match kind {
            WriteKind::Allocated(_) | WriteKind::Reshaped => DataChange::Unknown,
            WriteKind::Released => return,
            WriteKind::Passed(..) if !last.lists.is_empty() => return,
            WriteKind::Passed(argument, _) => DataChange::Passed(argument.clone()),
            WriteKind::Assigned(value)
                if last.lists.is_empty() && !matches!(value.kind, ExpressionKind::Literal(_)) =>
            {
                DataChange::Unknown
            }
            WriteKind::Assigned(_) | WriteKind::Defined | WriteKind::Aliased => DataChange::Value,
        };
        let prefix = if reference.parts.len() > 1 { "%" } else { "" };
        self.define(DataSubject::LastName(format!("{prefix}{}", tree.names.text(last.name.name))), change);
    }

    /// Adds the effects of a tree whose names cannot be resolved.
    fn add_unresolved(&mut self, tree: &Tree) {
        let FileWrites { writes, uses, .. } = FileWrites::new(tree, None, &|_| true);
        writes.iter().for_each(|write| self.add_by_name(tree, &write.reference, &write.kind));
        for last in uses.iter().filter_map(|used| used.reference.parts.last()) {
            self.call(tree.names.text(last.name.name));
        }
        self.add_unparsed(tree);
    }

    /// Takes every word of an unparsed statement for data that it changes and for a procedure that it calls.
    fn add_unparsed(&mut self, tree: &Tree) {
        for (id, statement) in tree.statements.iter_enumerated() {
            if let StatementKind::Entry { .. } = statement.kind
                && let Some(name) = tree.unit_of[id].and_then(|unit| tree.unit_name(unit))
            {
                self.call(tree.names.text(name));
            }
            let kind = statement.kind.executed();
            if !tree.hides(id) && !matches!(kind, StatementKind::Unparsed(_) | StatementKind::MacroStatement(_)) {
                continue;
            }
            let text = tree.source.texts.bytes(statement.span).to_ascii_lowercase();
            for word in text.split(|&byte| !is_name_byte(byte)).filter(|word| !word.is_empty()) {
                let word = String::from_utf8_lossy(word);
                self.call(&word);
                self.define(DataSubject::LastName(format!("%{word}")), DataChange::Unknown);
                self.define(DataSubject::LastName(word.into_owned()), DataChange::Unknown);
            }
        }
    }

    /// Returns the names that are changed other than as actual arguments.
    fn changed_names(&self) -> FxHashSet<String> {
        let changed = self.procedure.definitions.iter().filter_map(|it| match (&it.subject, &it.change) {
            (_, DataChange::Passed(argument)) if argument.form == CalleeForm::ArrayOrFunction => None,
            (DataSubject::LastName(name), _) => Some(name.clone()),
            (DataSubject::Exact(_) | DataSubject::Components(_), _) => None,
        });
        changed.collect()
    }
}

/// Converts the writes of a file to definitions.
struct DefinitionCollector<'c, 't> {
    sums: &'c SumEvaluator<'t>,
    arrays: ActualEvaluator<'c, 't>,
    procedures: Vec<ProcedureData>,
    indices: FxHashMap<UnitId, usize>,
    untimed: UntimedEffects,
    /// The types that have been recorded with a change.
    structures: FxHashSet<(TypeId, DataChange)>,
}

impl<'c, 't> DefinitionCollector<'c, 't> {
    fn new(sums: &'c SumEvaluator<'t>, modules: &[ModuleSummary], untimed: UntimedEffects) -> Self {
        let tree = sums.tree;
        let (mut procedures, mut indices) = (Vec::new(), FxHashMap::default());
        for (id, unit) in tree.units.iter_enumerated() {
            use UnitKind::{Function, MainProgram, ModuleProcedure, Subroutine};
            if !matches!(unit.kind, MainProgram | Subroutine | Function | ModuleProcedure) {
                continue;
            }
            let name = tree.unit_name(id);
            let is_private = unit.parent.is_some_and(|host| match (tree.module_name(host), name) {
                (Some(module), Some(name)) => is_private(tree, modules, module, name),
                _ => tree.units[host].kind != UnitKind::Submodule,
            });
            let dummy = |dummy: &DummyArgument| match dummy {
                DummyArgument::Name(name) => {
                    sums.resolved.symbol_at(unit.last, name.name).map(|it| dummy_data(sums, it))
                }
                DummyArgument::Star => None,
            };
            let dummies =
                tree.subprogram(id).map(|it| it.dummies.iter().map(|it| dummy(it).unwrap_or_default()).collect());
            indices.insert(id, procedures.len());
            procedures.push(ProcedureData {
                name: name.map_or("main program", |name| tree.names.text(name)).to_owned(),
                line: line_of(tree, unit.first),
                is_main: unit.kind == MainProgram,
                is_private,
                dummies,
                ..ProcedureData::default()
            });
        }
        DefinitionCollector {
            sums,
            arrays: ActualEvaluator::new(sums),
            procedures,
            indices,
            untimed,
            structures: FxHashSet::default(),
        }
    }

    fn procedure(&mut self, statement: StatementId) -> Option<&mut ProcedureData> {
        let index = *self.indices.get(&self.sums.tree.unit_of[statement]?)?;
        self.procedures.get_mut(index)
    }

    fn write(&mut self, write: &VariableWrite<'_>) {
        let (sums, id) = (self.sums, write.statement);
        let (header, reference) = match write.reference.parts.len() {
            1 => sums.selector(id, &write.reference),
            _ => (id, &*write.reference),
        };
        let is_direct = header == id;
        let (name, change) = match sums.class(header, reference) {
            DataClass::Size(name) => (name, size_change(sums, write, is_direct)),
            // An associate name is neither ALLOCATABLE nor a POINTER.
            DataClass::Allocatable(name) if is_direct => (name, array_change(&mut self.arrays, write, true)),
            DataClass::Pointer(name) if is_direct => (name, array_change(&mut self.arrays, write, false)),
            DataClass::Unresolved => return self.untimed.add_by_name(sums.tree, reference, &write.kind),
            DataClass::Allocatable(_) | DataClass::Pointer(_) | DataClass::Untracked => (String::new(), None),
        };
        self.write_structure(write);
        let Some(change) = change else { return };
        let subject = DataSubject::Exact(name);
        let is_timed = !matches!(write.kind, WriteKind::Aliased);
        match self.procedure(id).filter(|_| is_timed) {
            Some(procedure) => {
                let (position, object) = (sums.positions.position(id), sums.object(header, reference));
                procedure.definitions.push(DataDefinition { subject, change, position, object });
            }
            None => self.untimed.define(subject, change),
        }
    }

    /// Records a change of a whole structure by input or by a procedure outside the project. An assignment needs no
    /// record: it copies a structure for which the facts hold.
    fn write_structure(&mut self, write: &VariableWrite<'_>) {
        let change = match &write.kind {
            WriteKind::Defined => DataChange::Value,
            WriteKind::Passed(argument, _) if argument.form == CalleeForm::Direct => {
                DataChange::Passed(argument.clone())
            }
            _ => return,
        };
        let resolved = self.sums.resolved;
        let type_ = resolved.type_of(self.sums.tree, write.statement, &write.reference);
        let mut pending: Vec<TypeId> = type_.and_then(|type_| type_.derived()).into_iter().collect();
        // The types that a callee of the project changes are seen in the callee.
        let is_in_project = |callee: &str| {
            let symbol = self.sums.tree.names.get(callee).and_then(|name| resolved.symbol_at(write.statement, name));
            let interface = symbol.and_then(|symbol| resolved.symbol(symbol).kind.interface());
            interface.is_some_and(|interface| !interface.is_external && !interface.is_bound)
        };
        if matches!(&change, DataChange::Passed(argument) if !pending.is_empty() && is_in_project(&argument.callee)) {
            return;
        }
        while let Some(type_) = pending.pop() {
            let Some(table) = resolved.derived_type(type_).filter(|table| table.module.is_some()) else { continue };
            if self.structures.insert((type_, change.clone())) {
                self.untimed.define(DataSubject::Components(table.name.clone()), change.clone());
                let stored = table.components.iter().filter(|it| !it.properties.pointer && !it.properties.allocatable);
                pending.extend(stored.filter_map(|component| component.type_?.derived()).chain(table.parent));
            }
        }
    }
}

fn dummy_data(sums: &SumEvaluator<'_>, symbol: SymbolId) -> DummyData {
    let variable = sums.resolved.symbol(symbol);
    let mut dummy = DummyData {
        name: sums.tree.names.text(variable.name).to_owned(),
        is_optional: variable.is_optional,
        has_other_type: variable
            .type_
            .is_some_and(|it| !it.is_integer() && it.base != BaseType::Unlimited && it.base != BaseType::Unknown),
        is_reshaped: (variable.is_allocatable || variable.is_pointer) && variable.intent != Some(Intent::In),
        ..DummyData::default()
    };
    if variable.is_value || variable.intent == Some(Intent::In) && !variable.is_pointer {
        return dummy;
    }
    let Some(writes) = sums.writes_of(symbol).filter(|_| variable.intent != Some(Intent::Out)) else {
        return DummyData { is_changed: true, ..dummy };
    };
    for write in writes {
        match &write.kind {
            // An integer reaches such a dummy argument only by type punning, which is not worth following.
            _ if variable.type_.is_some_and(|it| it.base.is_data() || it.derived().is_some()) => {
                return DummyData { is_changed: true, ..dummy };
            }
            WriteKind::Passed(argument, _) if dummy.passed.contains(argument) => {}
            WriteKind::Passed(argument, _) => dummy.passed.push(argument.clone()),
            _ => return DummyData { is_changed: true, passed: Vec::new(), ..dummy },
        }
    }
    dummy
}

/// Returns the effect of a write on a size. `is_direct` is false if the write is to an associate name.
fn size_change(sums: &SumEvaluator<'_>, write: &VariableWrite<'_>, is_direct: bool) -> Option<DataChange> {
    Some(match &write.kind {
        WriteKind::Assigned(value) if is_direct => DataChange::Formula(Box::new(sums.formula(write, &[Some(value)]))),
        WriteKind::Passed(argument, _) => DataChange::Passed(argument.clone()),
        WriteKind::Released => return None,
        WriteKind::Assigned(_)
        | WriteKind::Allocated(_)
        | WriteKind::Reshaped
        | WriteKind::Defined
        | WriteKind::Aliased => DataChange::Value,
    })
}

/// Returns the effect of a write on the bounds of a deferred array, if it has any.
fn array_change(
    arrays: &mut ActualEvaluator<'_, '_>,
    write: &VariableWrite<'_>,
    is_allocatable: bool,
) -> Option<DataChange> {
    let list = write.reference.parts.last()?.lists.first();
    match (&write.kind, list) {
        (WriteKind::Allocated(_), Some(list)) => {
            let formula = allocation_bounds(&list.items).map(|bounds| arrays.sums.formula(write, &bounds));
            Some(formula.map_or(DataChange::Unknown, |formula| DataChange::Formula(Box::new(formula))))
        }
        (WriteKind::Allocated(_) | WriteKind::Reshaped, _) => Some(DataChange::Unknown),
        (WriteKind::Released, _) => Some(DataChange::Release),
        (WriteKind::Passed(argument, true), None) => Some(DataChange::Passed(argument.clone())),
        (WriteKind::Assigned(value), None) if is_allocatable => {
            arrays.operand_extents(write.statement, &write.reference, value).map(DataChange::ShapeOf)
        }
        (WriteKind::Assigned(_) | WriteKind::Passed(..) | WriteKind::Defined | WriteKind::Aliased, _) => None,
    }
}
