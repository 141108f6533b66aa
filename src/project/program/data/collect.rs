//! The *collect* phase: lists the calls of one file, and its statements that may change an integer scalar or the bounds
//! of an array.

use camfort_semantics::names::TypeId;
use camfort_syntax::{StatementId, UnitId, UnitKind};
use rustc_hash::FxHashSet;

use super::actuals::ActualEvaluator;
use super::declarations::{declarations, line_of};
use super::naming::DataClass;
use super::record::{DataCall, DataChange, DataDefinition, DataSubject, FileData, ProcedureData};
use super::sums::{SumEvaluator, allocation_bounds};
use crate::program::definitions::position::ControlPosition;
use crate::program::scan::{CalleeForm, FileScan, UnresolvedChange, UnresolvedWrite, VariableWrite, WriteKind};

/// Lists the declarations, definitions and calls of a file. `is_primary` indicates whether the scan is of the file's
/// primary preprocessor configuration.
pub(crate) fn collect(scan: &FileScan<'_>, is_primary: bool) -> FileData {
    let evaluator = SumEvaluator::new(scan);
    let mut collector = DefinitionCollector {
        sums: &evaluator,
        arrays: ActualEvaluator::new(&evaluator),
        procedures: scan.units.iter().map(|&unit| declared_procedure(scan, unit)).collect(),
        untimed: UntimedDefinitions::default(),
        recorded_structures: FxHashSet::default(),
    };
    scan.text.hidden.writes.iter().for_each(|write| collector.untimed.add_by_name(write.clone()));
    scan.text.writes.iter().for_each(|write| collector.record_write(write));
    for call in scan.text.mentions.iter().filter(|mention| mention.is_called) {
        let actuals = collector.arrays.actual_sizes(call.statement, call.reference);
        if let Some(caller) = collector.procedure(call.statement) {
            let position = evaluator.positions.position(call.statement);
            caller.calls.push(DataCall { callee: call.callee, position, actuals });
        }
    }
    let DefinitionCollector { mut procedures, untimed, .. } = collector;
    procedures.push(untimed.procedure);
    let has_main_program = is_primary && scan.tree.has_main_program();
    FileData { declarations: declarations(scan), procedures, is_incomplete: scan.is_incomplete(), has_main_program }
}

/// Returns the record of a procedure, without its definitions and calls.
fn declared_procedure(scan: &FileScan<'_>, id: UnitId) -> ProcedureData {
    let (tree, unit) = (scan.tree, &scan.tree.units[id]);
    let is_private = unit.parent.is_some_and(|host| match (tree.module_name(host), tree.unit_name(id)) {
        (Some(module), Some(name)) => scan.is_private(module, name),
        _ => tree.units[host].kind != UnitKind::Submodule,
    });
    let is_main = unit.kind == UnitKind::MainProgram;
    ProcedureData { line: line_of(tree, unit.first), is_main, is_private, ..ProcedureData::default() }
}

/// The changes to sizes and array bounds that may happen at any time, each listed once.
#[derive(Default)]
struct UntimedDefinitions {
    procedure: ProcedureData,
    definitions: FxHashSet<(DataSubject, DataChange)>,
}

impl UntimedDefinitions {
    fn define(&mut self, subject: DataSubject, change: DataChange) {
        if self.definitions.insert((subject.clone(), change.clone())) {
            let position = ControlPosition::default();
            self.procedure.definitions.push(DataDefinition { subject, change, position, object: String::new() });
        }
    }

    /// Adds a write to a designator whose declaration is unknown, so that only its names identify it.
    fn add_by_name(&mut self, write: UnresolvedWrite) {
        let change = match write.change {
            UnresolvedChange::Any => DataChange::Unknown,
            UnresolvedChange::Value => DataChange::Value,
            UnresolvedChange::Passed(argument) => DataChange::Passed(argument),
            UnresolvedChange::Released | UnresolvedChange::PartPassed => return,
        };
        self.define(DataSubject::LastName(write.name), change);
    }
}

/// Converts the variable writes of a file to `DataDefinition`s, which describe changes to sizes and array bounds.
struct DefinitionCollector<'c, 't> {
    sums: &'c SumEvaluator<'t>,
    arrays: ActualEvaluator<'c, 't>,
    procedures: Vec<ProcedureData>,
    untimed: UntimedDefinitions,
    /// The pairs of a derived type and a change that have already been recorded.
    recorded_structures: FxHashSet<(TypeId, DataChange)>,
}

impl DefinitionCollector<'_, '_> {
    fn procedure(&mut self, statement: StatementId) -> Option<&mut ProcedureData> {
        self.procedures.get_mut(self.sums.scan.procedure_index(statement)?)
    }

    fn record_write(&mut self, write: &VariableWrite<'_>) {
        let (evaluator, id) = (self.sums, write.statement);
        let (header, reference) = match write.reference.parts.len() {
            1 => evaluator.scan.selector(id, &write.reference),
            _ => (id, &*write.reference),
        };
        let is_direct = header == id;
        let (name, change) = match evaluator.class(header, reference) {
            DataClass::Size(name) => (name, size_change(evaluator, write, is_direct)),
            // An associate name is neither ALLOCATABLE nor a POINTER.
            DataClass::Allocatable(name) if is_direct => (name, array_change(&mut self.arrays, write, true)),
            DataClass::Pointer(name) if is_direct => (name, array_change(&mut self.arrays, write, false)),
            DataClass::Unresolved => {
                let unresolved_write = UnresolvedWrite::new(evaluator.tree, reference, &write.kind);
                return unresolved_write.into_iter().for_each(|write| self.untimed.add_by_name(write));
            }
            DataClass::Allocatable(_) | DataClass::Pointer(_) | DataClass::Untracked => (String::new(), None),
        };
        self.record_structure_write(write);
        let Some(change) = change else { return };
        let subject = DataSubject::Exact(name);
        let is_timed = !matches!(write.kind, WriteKind::Aliased);
        match self.procedure(id) {
            Some(procedure) if is_timed => {
                let (position, object) = (evaluator.positions.position(id), evaluator.object(header, reference));
                procedure.definitions.push(DataDefinition { subject, change, position, object });
            }
            _ => self.untimed.define(subject, change),
        }
    }

    /// Records a change of a whole structure by input or by a procedure outside the project. An assignment is not
    /// recorded, because it copies a structure whose components already satisfy all derived facts.
    fn record_structure_write(&mut self, write: &VariableWrite<'_>) {
        let text = self.sums.scan.text;
        let change = match &write.kind {
            WriteKind::Defined => DataChange::Value,
            WriteKind::Passed(argument, _) if text.callee(argument.callee).form == CalleeForm::Direct => {
                DataChange::Passed(argument.clone())
            }
            _ => return,
        };
        let resolved = self.sums.resolved;
        let type_ = resolved.type_of(self.sums.tree, write.statement, &write.reference);
        let Some(type_) = type_.and_then(|type_| type_.derived()) else { return };
        // The types that a callee of the project changes are seen in the callee.
        let is_in_project = |callee: &str| {
            let symbol = self.sums.tree.names.get(callee).and_then(|name| resolved.symbol_at(write.statement, name));
            let interface = symbol.and_then(|symbol| resolved.symbol(symbol).kind.interface());
            interface.is_some_and(|interface| !interface.is_external && !interface.is_bind_c)
        };
        if let DataChange::Passed(argument) = &change
            && is_in_project(&text.callee(argument.callee).name)
        {
            return;
        }
        if self.recorded_structures.insert((type_, change.clone())) {
            for table in self.sums.scan.contained_types(Some(type_)) {
                self.untimed.define(DataSubject::Components(table.name.clone()), change.clone());
            }
        }
    }
}

/// Returns the effect of a write on a size (an integer scalar). `is_direct` is false if the write is to an associate
/// name.
fn size_change(evaluator: &SumEvaluator<'_>, write: &VariableWrite<'_>, is_direct: bool) -> Option<DataChange> {
    Some(match &write.kind {
        WriteKind::Assigned(value) if is_direct => {
            DataChange::Formula(Box::new(evaluator.formula(write, &[Some(value)])))
        }
        WriteKind::Passed(argument, _) => DataChange::Passed(argument.clone()),
        WriteKind::Released => return None,
        WriteKind::Assigned(_)
        | WriteKind::Allocated(_)
        | WriteKind::Reshaped
        | WriteKind::Defined
        | WriteKind::Aliased => DataChange::Value,
    })
}

/// Returns the effect of a write on the bounds of an ALLOCATABLE or POINTER array, or `None` if the bounds cannot
/// change.
fn array_change(
    arrays: &mut ActualEvaluator<'_, '_>,
    write: &VariableWrite<'_>,
    is_allocatable: bool,
) -> Option<DataChange> {
    let subscripts = write.reference.parts.last()?.lists.first();
    match (&write.kind, subscripts) {
        (WriteKind::Allocated(_), Some(subscripts)) => {
            let formula = allocation_bounds(&subscripts.items).map(|bounds| arrays.sums.formula(write, &bounds));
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
