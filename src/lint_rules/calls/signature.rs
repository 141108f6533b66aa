//! The facts about a procedure by which its calls are checked.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use camfort_project::workspace::{FileView, ResultCache};
use camfort_semantics::names::{ExpressionType, SymbolKind, TypeCategory, TypeKind};
use camfort_source::dependencies::{FactDigests, FactKey, FactKind};
use camfort_syntax::forms::as_name;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{ConstructKind, DimensionSpec, DummyArgument, Name, StatementId, StatementKind, Suffix, UnitKind};
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use super::optional::{OptionalUse, unguarded_uses};
use super::types::FileTypes;
use crate::context::{FileContext, ProcedureContext};

/// A project may promote default REAL if more than one in this number of its real dummy arguments has that kind.
const PROMOTION_RATIO: usize = 20;

/// The most direct way in which a procedure uses a dummy argument.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) enum DummyUsage {
    #[default]
    Unused,
    PassedOn,
    InBranch,
    Always,
}

/// A dummy argument. An alternate return has the default value.
#[derive(Clone, Default, PartialEq, Hash, Serialize, Deserialize)]
pub(crate) struct SignatureDummy {
    pub name: String,
    /// Whether a statement of the procedure itself defines the argument.
    pub is_assigned: bool,
    pub(super) usage: DummyUsage,
    pub(super) type_: Option<ExpressionType>,
    pub(super) is_array: bool,
    /// The first extent, if it is constant.
    pub(super) extent: Option<i64>,
    /// The position of the dummy argument that is the first extent.
    pub(super) extent_dummy: Option<usize>,
}

/// A procedure or an ENTRY in one preprocessor configuration.
#[derive(Clone, PartialEq, Hash, Serialize, Deserialize)]
pub(crate) struct Signature {
    pub dummies: Vec<SignatureDummy>,
    pub(super) file: PathBuf,
    pub(super) is_beside_program: bool,
    /// Whether the procedure has BIND(C), so that a call without an interface is linked to another one.
    pub(super) has_bind_c: bool,
    pub(super) module: Option<String>,
    pub(super) name: String,
    pub(super) is_function: bool,
    pub(super) result: Option<ExpressionType>,
    pub(super) optional_uses: Vec<OptionalUse>,
}

impl Signature {
    /// Returns the signature of a procedure, followed by those of its ENTRY statements.
    pub(super) fn for_procedure(procedure: ProcedureContext<'_, '_>, types: &FileTypes<'_>) -> Vec<Self> {
        let (tree, resolved) = (procedure.file.tree(), procedure.file.names());
        let (unit, text) = (&tree.units[procedure.id], |name| tree.names.text(name).to_owned());
        let new = |name: Name, dummies: &[DummyArgument], suffix: &Suffix, optional_uses| Signature {
            dummies: describe_dummies(procedure, types, dummies),
            file: procedure.file.view.path().to_path_buf(),
            is_beside_program: tree.has_main_program(),
            has_bind_c: suffix.bind.is_some(),
            module: unit.parent.and_then(|host| tree.module_name(host)).map(text),
            name: text(name),
            is_function: unit.kind == UnitKind::Function,
            result: (resolved.symbol_at(unit.last, suffix.result.map_or(name, |result| result.name)))
                .and_then(|result| types.symbol_type(resolved.symbol(result))),
            optional_uses,
        };
        let entries = procedure.statements().iter().filter_map(|&id| {
            let StatementKind::Entry { name, dummies, suffix } = &tree.statements[id].kind else { return None };
            Some(new(name.name, dummies, suffix, Vec::new()))
        });
        let header = tree.subprogram(procedure.id);
        let main_signature =
            header.map(|header| new(header.name.name, &header.dummies, &header.suffix, unguarded_uses(procedure)));
        main_signature.into_iter().chain(entries).collect()
    }

    pub(super) fn dummy_position(&self, name: &str) -> Option<usize> {
        self.dummies.iter().position(|dummy| dummy.name == name)
    }
}

fn describe_dummies(
    procedure: ProcedureContext<'_, '_>,
    types: &FileTypes<'_>,
    arguments: &[DummyArgument],
) -> Vec<SignatureDummy> {
    let (tree, resolved) = (procedure.file.tree(), procedure.file.names());
    let unit = &tree.units[procedure.id];
    let (mut dummies, mut positions) = (vec![SignatureDummy::default(); arguments.len()], FxHashMap::default());
    for (position, (dummy, argument)) in dummies.iter_mut().zip(arguments).enumerate() {
        let DummyArgument::Name(name) = argument else { continue };
        let Some(symbol) = resolved.symbol_at(unit.last, name.name).map(|id| resolved.symbol(id)) else { continue };
        positions.insert(name.name, position);
        dummy.name = tree.names.text(name.name).to_owned();
        dummy.type_ = types.symbol_type(symbol).filter(|_| matches!(symbol.kind, SymbolKind::Variable));
        dummy.is_array = symbol.shape.is_some();
        let bounds = symbol.shape.as_ref().and_then(|shape| shape.bounds.first());
        dummy.extent = bounds.and_then(|bounds| bounds.upper?.checked_sub(bounds.lower?)?.checked_add(1));
    }
    let (mut branch_end, count) = (None, if arguments.is_empty() { 0 } else { unit.last.index() });
    for id in (unit.first.index()..count).map(StatementId::new) {
        let kind = &tree.statements[id].kind;
        let is_in_branch = Some(id) <= branch_end;
        let construct = tree.construct_of[id].map(|construct| &tree.constructs[construct]);
        branch_end = branch_end
            .max(construct.filter(|construct| construct.kind != ConstructKind::Do).map(|construct| construct.last));
        walk_references(&tree.names, kind, &mut |reference, access| {
            let Some(dummy) = positions.get(&reference.parts[0].name.name).map(|&position| &mut dummies[position])
            else {
                return;
            };
            dummy.is_assigned |= access.requires_variable();
            let is_in_action = kind.action().is_some_and(|action| action.span.encloses(reference.parts[0].name.span));
            let direct_usage = if is_in_branch || is_in_action { DummyUsage::InBranch } else { DummyUsage::Always };
            dummy.usage = dummy.usage.max(if access == Access::Argument { DummyUsage::PassedOn } else { direct_usage });
        });
        for (entity, shape) in kind.shapes() {
            if let Some(&position) = positions.get(&entity.name.name).filter(|_| tree.unit_of[id] == Some(procedure.id))
                && let Some(DimensionSpec::Explicit(None, extent)) = shape.dimensions.first()
            {
                dummies[position].extent_dummy = as_name(extent).and_then(|name| positions.get(&name).copied());
            }
        }
    }
    dummies
}

/// The signatures of the procedures that other files can call.
#[derive(Serialize, Deserialize)]
pub struct FileSignatures(Vec<Signature>);

impl FileSignatures {
    /// Extracts the signatures from one preprocessor configuration of a file.
    pub(super) fn collect(view: &FileView<'_>) -> Self {
        let file = &FileContext::new(view);
        let (types, procedures) = (FileTypes::new(file), file.accesses().procedures.public_procedures().into_iter());
        Self(procedures.flat_map(|(id, ..)| Signature::for_procedure(ProcedureContext { file, id }, &types)).collect())
    }
}

/// The signatures of a project.
#[derive(Default)]
pub(super) struct ProgramSignatures {
    by_name: FxHashMap<String, Vec<Signature>>,
    /// Whether default REAL is so common that the build may promote it.
    pub may_promote_reals: bool,
}

impl ProgramSignatures {
    pub(super) fn new(files: &[(&Path, &FileSignatures)]) -> Self {
        let mut by_name: FxHashMap<String, Vec<Signature>> = FxHashMap::default();
        for signature in files.iter().flat_map(|(_, file)| &file.0) {
            let definitions = by_name.entry(signature.name.clone()).or_default();
            let mut in_same_file = definitions.iter().rev().take_while(|definition| definition.file == signature.file);
            if !in_same_file.any(|definition| definition == signature) {
                definitions.push(signature.clone());
            }
        }
        let types = by_name.values().flatten().flat_map(|signature| &signature.dummies).filter_map(|dummy| dummy.type_);
        let real_types = types.filter(|type_| type_.category == TypeCategory::Real);
        let default_count = real_types.clone().filter(|type_| type_.kind == TypeKind::Default).count();
        ProgramSignatures { may_promote_reals: default_count * PROMOTION_RATIO > real_types.count(), by_name }
    }

    /// Returns the cache for results that may also depend on the signatures.
    pub(super) fn extend_cache(&self, cache: &ResultCache) -> ResultCache {
        let mut digests = FactDigests::default();
        self.by_name
            .iter()
            .for_each(|(name, signatures)| digests.add(FactKey::new(FactKind::Procedure, name), signatures));
        cache.with_facts(Arc::new(digests)).with_common_fact(&self.may_promote_reals)
    }

    /// Returns the signatures of the procedures with a name in a module, or of the external ones.
    pub(super) fn lookup(&self, module: Option<&str>, name: &str) -> Vec<&Signature> {
        FactKey::new(FactKind::Procedure, name).record();
        self.by_name.get(name).into_iter().flatten().filter(|signature| signature.module.as_deref() == module).collect()
    }
}
