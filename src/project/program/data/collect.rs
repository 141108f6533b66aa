//! The *collect* phase: lists the sizes and deferred arrays of one file, their changes, and the sizes that its calls
//! pass.

use std::sync::Arc;

use camfort_semantics::identity::EntityPath;
use camfort_semantics::names::TypedEntity;
use camfort_syntax::forms::as_reference;
use camfort_syntax::{Expression, Reference, StatementId, UnitId, UnitKind};
use serde::{Deserialize, Serialize};

use crate::program::definitions::size::KnownExtents;
use crate::program::definitions::{DeclaredData, FactOrigin, FileRecord, SizeEvaluator, SizeSum, declared_data};
use crate::program::scan::{CalleeId, FileScan};
use crate::workspace::FileView;

/// The contribution of one file to the [`DataFacts`](super::DataFacts).
#[derive(Default, Debug, Serialize, Deserialize)]
pub(crate) struct FileData {
    pub(super) record: Arc<FileRecord>,
    pub(super) declarations: Vec<DeclaredData>,
    /// The procedures in the order of the call graph. The last is the untimed procedure.
    pub(super) procedures: Vec<ProcedureCalls>,
    /// Whether an include file is missing, other than that of a known library.
    pub(super) is_incomplete: bool,
    /// Whether the primary preprocessor configuration has a main program. A main program in another `#if` branch is
    /// often only a self-test.
    pub(super) has_main_program: bool,
}

/// A procedure or a main program, with its calls.
#[derive(Default, Debug, Serialize, Deserialize)]
pub(super) struct ProcedureCalls {
    /// The first statement, which is the same in all configurations.
    pub start: Option<FactOrigin>,
    pub is_main: bool,
    /// Whether the procedure is PRIVATE or internal.
    pub is_private: bool,
    /// Each callee, with the sizes that it gets if it may have assumed-shape dummy arguments.
    pub calls: Vec<(CalleeId, Option<ActualSizes>)>,
}

/// The integer values and array extents that a call passes, keyed by the names of the dummy arguments.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct ActualSizes {
    pub origin: FactOrigin,
    /// The values of integer scalars.
    pub scalars: Vec<(String, SizeSum)>,
    /// The caller's arrays for the arguments that are rank-1 integer arrays with lower bound 1.
    pub vectors: Vec<(String, EntityPath)>,
    pub arrays: Vec<(String, KnownExtents)>,
}

impl FileData {
    /// Collects the data of a file in one configuration, given its scan.
    pub(crate) fn collect(view: &FileView<'_>, scan: &FileScan<'_>) -> Self {
        let sizes = SizeEvaluator::new(scan);
        let mut procedures = Vec::from_iter(scan.units.iter().map(|&unit| declared_procedure(scan, unit)));
        for call in scan.text.mentions.iter().filter(|mention| mention.is_called) {
            if let Some(caller) = scan.procedure_index(call.statement) {
                procedures[caller].calls.push((call.callee, actual_sizes(&sizes, call.statement, call.reference)));
            }
        }
        procedures.push(ProcedureCalls::default());

        FileData {
            record: Arc::new(FileRecord::of_sums(view, &sizes)),
            declarations: declared_data(scan),
            procedures,
            is_incomplete: scan.is_incomplete(),
            has_main_program: view.configuration().is_primary() && scan.tree.has_main_program(),
        }
    }
}

/// Returns the record of a procedure, without its calls.
fn declared_procedure(scan: &FileScan<'_>, id: UnitId) -> ProcedureCalls {
    let (tree, unit) = (scan.tree, &scan.tree.units[id]);
    let is_private = unit.parent.is_some_and(|host| match (tree.module_name(host), tree.unit_name(id)) {
        (Some(module), Some(name)) => scan.is_private(module, name),
        _ => tree.units[host].kind != UnitKind::Submodule,
    });
    let start = Some(FactOrigin::new(tree, unit.first));
    ProcedureCalls { start, is_main: unit.kind == UnitKind::MainProgram, is_private, calls: Vec::new() }
}

/// Returns the integer values and array extents that a call passes. Returns `None` if the callee's interface cannot
/// have an assumed-shape dummy argument.
fn actual_sizes(sizes: &SizeEvaluator<'_>, id: StatementId, call: &Reference) -> Option<ActualSizes> {
    if call.parts.len() != 1 {
        return None;
    }
    let interface = sizes.resolved.symbol(sizes.scan.symbol(id, call)?).kind.interface()?;
    if !interface.dummies.iter().any(may_assume_shape) {
        return None;
    }

    let (mut scalars, mut vectors, mut arrays) = (Vec::new(), Vec::new(), Vec::new());
    for (position, argument) in call.arguments().enumerate() {
        let dummy = interface.dummy_for(argument, position, &sizes.tree.names)?;
        let (actual, name) = (argument.expression()?, || dummy.name.clone());
        if may_assume_shape(dummy) {
            arrays.push((name(), sizes.extents(id, actual).unwrap_or_default()));
        }
        match &dummy.shape {
            _ if !dummy.type_.is_some_and(|type_| type_.is_integer()) => {}
            None => scalars.extend(sizes.sum(id, actual).map(|sum| (name(), sum))),
            Some(shape) if matches!(shape.bounds[..], [bounds] if bounds.lower == Some(1)) => {
                vectors.extend(stable_vector(sizes, id, actual).map(|vector| (name(), vector)));
            }
            Some(_) => {}
        }
    }
    Some(ActualSizes { origin: FactOrigin::new(sizes.tree, id), scalars, vectors, arrays })
}

/// Returns an actual argument that is a local rank-1 array with lower bound 1, if the array does not change from this
/// statement on.
fn stable_vector(sizes: &SizeEvaluator<'_>, id: StatementId, actual: &Expression) -> Option<EntityPath> {
    let symbol = sizes.resolved.symbol_at(id, as_reference(actual)?.as_name()?.name)?;
    let bounds = &sizes.resolved.symbol(symbol).shape.as_ref()?.bounds;
    let is_vector = matches!(bounds[..], [bounds] if bounds.lower == Some(1));
    (is_vector && sizes.is_unchanged_from(id, symbol)).then(|| sizes.resolved.identity(sizes.tree, symbol).into())
}

/// Returns whether a dummy argument may have an assumed shape. An interface does not distinguish `a(:)` from `a(n)`.
fn may_assume_shape(dummy: &TypedEntity) -> bool {
    let is_deferred = dummy.attributes.allocatable || dummy.attributes.pointer;
    let shape = dummy.shape.as_ref().filter(|shape| !is_deferred && !shape.is_explicit && shape.rank > 0);
    shape.is_some_and(|shape| shape.bounds.iter().all(|bounds| bounds.upper.is_none()))
}
