//! Builds a layer of the module index: links USE statements to modules and resolves the modules in dependency order.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use petgraph::algo::kosaraju_scc;
use petgraph::graph::{DiGraph, NodeIndex};
use rustc_hash::{FxHashMap, FxHashSet};

use super::digests::key;
use super::{ExternalFile, Layer, LookUp, ModuleEntry, ModuleIndex, SharedSymbol, Tables, UseTarget};
use crate::names::constant::Environment;
use crate::names::declared::{DeclaredDerivedType, DeclaredKind, DeclaredUse, ModuleSummary};
use crate::names::entity::{EntityProperties, Resolver, facts, resolve_derived_type};
use crate::names::namesakes::{BuildTargets, ModuleNames};
use crate::names::symbol::{BaseType, Bounds, DerivedTypeTable, SymbolKind, SymbolType, TypeId};

impl ModuleIndex {
    /// Builds the index of these modules.
    pub fn new(summaries: impl IntoIterator<Item = ModuleSummary>) -> Self {
        ModuleIndex::with_targets(summaries.into_iter().collect(), None)
    }

    /// Builds the index of these modules. If several modules have the same name, the build's `targets` decide which is
    /// used.
    pub fn with_targets(summaries: Vec<ModuleSummary>, targets: Option<Arc<dyn BuildTargets>>) -> Self {
        let layer = build(None, summaries, targets);
        ModuleIndex { base: None, own: Arc::new(layer), user: PathBuf::new() }
    }

    /// Returns this index as the file `user` sees it. The file's own modules form a second layer and hide other modules
    /// of the same name.
    pub(in crate::names) fn seen_from(&self, user: &Path, summaries: Vec<ModuleSummary>) -> Self {
        let user = user.to_path_buf();
        if summaries.is_empty() {
            return ModuleIndex { user, ..self.clone() };
        }
        let base = Arc::clone(&self.own);
        let layer = build(Some(&base), summaries, None);
        ModuleIndex { base: Some(base), own: Arc::new(layer), user }
    }
}

/// Builds an index layer for `summaries`, on top of the layer `base` if there is one.
fn build(base: Option<&Layer>, mut summaries: Vec<ModuleSummary>, targets: Option<Arc<dyn BuildTargets>>) -> Layer {
    let mut layer = Layer {
        first_module: base.map_or(0, |base| base.modules.len() as u32),
        first_type: base.map_or(0, |base| base.types.len() as u32),
        ..Layer::default()
    };
    summaries.iter_mut().for_each(|summary| enter_external_functions(&mut layer, summary));
    summaries.retain(|summary| !summary.name.is_empty());
    let (names, ties) = ModuleNames::new(layer.first_module, &summaries, targets);
    layer.names = names;
    for summary in &mut summaries {
        let entry = enter(&mut layer, summary);
        layer.modules.push(entry);
    }
    for members in ties {
        let name = summaries[members[0]].name.clone();
        let entry = enter(&mut layer, &mut ModuleSummary { name, is_open: true, ..ModuleSummary::default() });
        let tied = members.into_iter().map(|member| layer.first_module + member as u32).collect();
        layer.modules.push(ModuleEntry { tied, ..entry });
    }
    for (position, summary) in summaries.iter().enumerate() {
        link(base, &mut layer, position, summary);
    }
    let mut copies = ModuleCopies::default();
    for position in dependency_order(&mut layer) {
        match summaries.get(position) {
            Some(summary) => {
                resolve_module(base, &mut layer, position, summary);
                copies.record(layer.first_module + position as u32, &layer.modules[position], summary.fingerprint);
            }
            None => resolve_tie(&mut layer, position, &mut copies),
        }
    }
    layer
}

/// Moves the external functions of a summary into a layer.
fn enter_external_functions(layer: &mut Layer, summary: &mut ModuleSummary) {
    for function in std::mem::take(&mut summary.external_functions) {
        let entry = layer.external_functions.entry(function.name);
        let first_definition = || ExternalFile {
            fingerprint: function.fingerprint,
            file: (!function.has_side_effects).then(|| summary.file.clone()),
        };
        // Identical copies of a function count as one.
        let add_duplicate = |first: &mut ExternalFile| {
            if first.fingerprint != function.fingerprint {
                first.file = None;
            }
        };
        entry.and_modify(add_duplicate).or_insert_with(first_definition);
    }
}

/// Finds the modules that a module uses, and the host of a submodule.
fn link(base: Option<&Layer>, layer: &mut Layer, position: usize, summary: &ModuleSummary) {
    let (tables, entry) = (Tables { base, own: layer }, &layer.modules[position]);
    let targets: Vec<UseTarget> =
        entry.uses.iter().map(|(declared, _)| tables.target(&declared.module, &entry.file)).collect();
    let host = summary.host.as_deref().map(|host| tables.module_named(host, &entry.file));
    let entry = &mut layer.modules[position];
    for (slot, target) in entry.uses.iter_mut().zip(targets) {
        slot.1 = target;
    }
    entry.host = host.flatten();
    entry.is_open |= host == Some(None);
}

/// The modules of a project, grouped into sets of identical copies. Two modules are copies if they have the same
/// statements and the modules that they use are copies too.
#[derive(Default)]
struct ModuleCopies {
    by_content: FxHashMap<(u64, Vec<u32>), u32>,
    /// For each recorded module, the id of the one module that represents all its identical copies.
    representatives: FxHashMap<u32, u32>,
}

impl ModuleCopies {
    /// Assigns a module to its set of identical copies. The modules that it uses must already have been recorded.
    fn record(&mut self, id: u32, entry: &ModuleEntry, fingerprint: u64) {
        let used_modules = entry.uses.iter().filter_map(|(_, target)| target.module()).chain(entry.host);
        let content = (fingerprint, used_modules.map(|module| self.representative(module)).collect());
        let representative = *self.by_content.entry(content).or_insert(id);
        self.representatives.insert(id, representative);
    }

    fn representative(&self, id: u32) -> u32 {
        self.representatives.get(&id).copied().unwrap_or(id)
    }
}

/// Computes the exports of a tie: a stand-in for several equally near modules with the same name. These modules must be
/// resolved already. If they are all copies, the tie has all the exports of one copy. Otherwise it exports only the
/// variables and constants on which they agree.
fn resolve_tie(layer: &mut Layer, position: usize, copies: &mut ModuleCopies) {
    let tied = layer.modules[position].tied.clone();
    let members: Vec<&ModuleEntry> = tied.iter().map(|id| &layer.modules[(id - layer.first_module) as usize]).collect();
    let representative = copies.representative(tied[0]);
    if tied.iter().all(|&member| copies.representative(member) == representative) {
        copies.representatives.insert(layer.first_module + position as u32, representative);
        let file = members[0].file.clone();
        let tie = &mut layer.modules[position];
        tie.uses = vec![(DeclaredUse::of_all(tie.name.clone()), UseTarget::Module(tied[0]))];
        (tie.host, tie.file, tie.is_open) = (Some(tied[0]), file, false);
        return;
    }
    let is_agreed = |symbol: &&SharedSymbol| members.iter().all(|member| exports_same_data(member, symbol));
    let symbols: Vec<SharedSymbol> = members[0].symbols.iter().filter(is_agreed).cloned().collect();
    let tie = &mut layer.modules[position];
    tie.by_name = symbols.iter().zip(0..).map(|(symbol, index)| (symbol.name.clone(), index)).collect();
    tie.symbols = symbols;
}

/// Returns whether a module exports a variable or named constant with the name and the declaration of `symbol`.
fn exports_same_data(module: &ModuleEntry, symbol: &SharedSymbol) -> bool {
    let own_symbol = module.by_name.get(&symbol.name).map(|&index| &module.symbols[index as usize]);
    let Some(export) = own_symbol.filter(|candidate| module.access.is_public(&candidate.name)) else { return false };
    let (left, right) = (&export.facts, &symbol.facts);
    let is_same_kind = match (&left.kind, &right.kind) {
        (SymbolKind::Parameter(left), SymbolKind::Parameter(right)) => left == right,
        kinds => matches!(kinds, (SymbolKind::Variable, SymbolKind::Variable)),
    };
    is_same_kind
        && export.properties == symbol.properties
        && (left.type_, &left.shape, &left.elements) == (right.type_, &right.shape, &right.elements)
}

/// Creates the unresolved entry of a module. Types have their ids, but symbols have no properties yet.
fn enter(layer: &mut Layer, summary: &mut ModuleSummary) -> ModuleEntry {
    let types_from = layer.first_type + layer.types.len() as u32;
    layer.types.extend(summary.types.iter().map(|_| DerivedTypeTable::default()));
    let symbols = summary.symbols.iter().map(|declared| {
        let mut facts = EntityProperties::unknown();
        if let DeclaredKind::DerivedType(index) = declared.kind {
            facts.kind = SymbolKind::DerivedType;
            facts.type_ = Some(SymbolType::plain(BaseType::Derived(TypeId::from_raw(types_from + index))));
        }
        SharedSymbol { name: declared.name.clone(), facts, properties: declared.properties }
    });
    let symbols: Vec<SharedSymbol> = symbols.collect();
    let by_name = symbols.iter().zip(0..).map(|(symbol, index)| (symbol.name.clone(), index)).collect();
    let uses = std::mem::take(&mut summary.uses).into_iter().map(|declared| (declared, UseTarget::Missing));
    ModuleEntry {
        name: summary.name.clone(),
        key: key(&summary.name),
        file: std::mem::take(&mut summary.file),
        tied: Vec::new(),
        host: None,
        uses: uses.collect(),
        access: std::mem::take(&mut summary.access),
        symbols,
        by_name,
        is_open: summary.is_open,
        cycle: None,
        cycle_members: Vec::new(),
        types_from,
    }
}

/// Sorts the modules of a layer so that used modules come first, and records each USE cycle in the entries of its
/// modules.
fn dependency_order(layer: &mut Layer) -> Vec<usize> {
    let mut graph: DiGraph<(), ()> = DiGraph::with_capacity(layer.modules.len(), 0);
    for _ in &layer.modules {
        graph.add_node(());
    }
    let node_of = |id: u32| id.checked_sub(layer.first_module).map(|position| NodeIndex::new(position as usize));
    for (position, entry) in layer.modules.iter().enumerate() {
        let used_modules = entry.uses.iter().filter_map(|(_, target)| target.module());
        for id in used_modules.chain(entry.host).chain(entry.tied.iter().copied()) {
            if let Some(node) = node_of(id) {
                graph.update_edge(NodeIndex::new(position), node, ());
            }
        }
    }
    let mut order = Vec::with_capacity(layer.modules.len());
    for component in kosaraju_scc(&graph) {
        let mut members: Vec<usize> = component.into_iter().map(NodeIndex::index).collect();
        members.sort_by(|&left, &right| layer.modules[left].name.cmp(&layer.modules[right].name));
        record_cycle(layer, &members);
        order.extend(members);
    }
    order
}

/// Records a shortest cycle of USE statements through the first module of a strongly connected component.
fn record_cycle(layer: &mut Layer, members: &[usize]) {
    let Some(&first) = members.first() else { return };
    let member_set: FxHashSet<usize> = members.iter().copied().collect();
    let mut came_from: FxHashMap<usize, usize> = FxHashMap::default();
    let mut queue = std::collections::VecDeque::from([first]);
    let mut closing = None;
    'search: while let Some(current) = queue.pop_front() {
        for (_, target) in &layer.modules[current].uses {
            let UseTarget::Module(id) = target else { continue };
            let Some(next) = id.checked_sub(layer.first_module).map(|next| next as usize) else { continue };
            if next == first {
                closing = Some(current);
                break 'search;
            }
            if member_set.contains(&next) && !came_from.contains_key(&next) {
                came_from.insert(next, current);
                queue.push_back(next);
            }
        }
    }
    let Some(mut current) = closing else { return };
    let mut cycle = vec![first];
    while current != first {
        cycle.push(current);
        match came_from.get(&current) {
            Some(&before) => current = before,
            None => break,
        }
    }
    cycle.push(first);
    cycle.reverse();
    let text: Vec<&str> = cycle.iter().map(|&member| layer.modules[member].name.as_str()).collect();
    let text = text.join(" -> ");
    let ids = members.iter().map(|&member| layer.first_module + member as u32).collect();
    let entry = &mut layer.modules[first];
    entry.cycle = Some(text);
    entry.cycle_members = ids;
}

/// Resolves the symbols and types of a module. The modules that it uses must already be resolved.
fn resolve_module(base: Option<&Layer>, layer: &mut Layer, position: usize, summary: &ModuleSummary) {
    for &index in &summary.order {
        let Some(declared) = summary.symbols.get(index as usize) else { continue };
        let current = layer.modules[position].symbols.get(index as usize).map(|symbol| &symbol.facts.kind);
        // Each specific procedure mentions its generic name, but the generic name has no dependencies.
        if matches!(current, Some(SymbolKind::Generic { .. })) {
            continue;
        }
        let view = ModuleView { tables: Tables { base, own: layer }, module: layer.first_module + position as u32 };
        let facts = facts(declared, &view);
        if let Some(symbol) = layer.modules[position].symbols.get_mut(index as usize) {
            symbol.facts = facts;
        }
    }
    let first_type = (layer.modules[position].types_from - layer.first_type) as usize;
    for (offset, declared) in summary.types.iter().enumerate() {
        let table = resolve_type_in(base, layer, position, declared);
        layer.types[first_type + offset] = table;
    }
}

fn resolve_type_in(
    base: Option<&Layer>,
    layer: &Layer,
    position: usize,
    declared: &DeclaredDerivedType<String>,
) -> DerivedTypeTable {
    resolve_derived_type(
        declared,
        layer.modules.get(position).map(|module| module.name.as_str()),
        &ModuleView { tables: Tables { base, own: layer }, module: layer.first_module + position as u32 },
    )
}

/// The environment for resolving declarations inside a module.
struct ModuleView<'a> {
    tables: Tables<'a>,
    module: u32,
}

impl ModuleView<'_> {
    fn symbol<'n>(&'n self, name: &'n str) -> Option<&'n SharedSymbol> {
        if let LookUp::Symbol(_, symbol) = self.tables.find(self.module, name, true) { Some(symbol) } else { None }
    }
}

impl Environment<String> for ModuleView<'_> {
    fn text<'n>(&'n self, name: &'n String) -> &'n str {
        name
    }

    fn parameter(&self, name: &String) -> Option<i64> {
        self.tables.find(self.module, name, true).constant()
    }

    fn real_parameter(&self, name: &String) -> Option<f64> {
        self.symbol(name)?.facts.real_value
    }

    fn elements(&self, name: &String) -> Option<Arc<[i64]>> {
        self.symbol(name)?.facts.elements.clone()
    }

    fn bounds(&self, name: &String) -> Option<Vec<Bounds>> {
        Some(self.symbol(name)?.facts.shape.as_ref()?.bounds.clone())
    }

    fn type_of(&self, name: &String) -> Option<SymbolType> {
        self.symbol(name)?.facts.type_
    }

    fn is_declared(&self, name: &String) -> bool {
        matches!(self.tables.find(self.module, name, true), LookUp::Symbol(_, symbol)
            if !matches!(symbol.facts.kind, SymbolKind::Intrinsic))
    }
}

impl Resolver<String> for ModuleView<'_> {
    fn derived_type(&self, name: &String) -> Option<TypeId> {
        self.symbol(name)?.facts.type_?.derived()
    }

    fn own_type(&self, index: u32) -> TypeId {
        TypeId::from_raw(self.tables.module(self.module).map_or(0, |entry| entry.types_from) + index)
    }
}
