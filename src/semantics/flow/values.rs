//! Static single assignment form for scalars (Cytron and others 1991): the definition or join that each use reads.
//!
//! - *value*: the result of a definition or of a join;
//! - *join*: a phi function, which merges different values of a variable at the entry of a block.
//!
//! Joins are placed at the iterated dominance frontier of the defining blocks. A use is therefore one step from the
//! value that it reads, and a variable with thousands of definitions needs no list of definitions per use. Each
//! variable is processed separately, and unused joins are dropped.

use std::ops::Range;

use oxc_index::{IndexVec, define_index_type, index_vec};

use super::dominators::Dominators;
use super::effects::{DefinitionId, Effects, VariableId};
use super::graph::{BlockId, ControlFlow};
use super::grouped::Grouped;
use super::position::FlowPosition;

define_index_type! {
    /// Index of a value in [`SsaValues::all`].
    pub struct ValueId = u32;
}

/// A value of a variable in SSA form. An operand of `None` stands for the variable's value on entry to the unit.
#[derive(Clone, Copy, Debug)]
pub enum SsaValue {
    /// The result of a definition that certainly overwrites the variable.
    Defined(DefinitionId),
    /// The result of a definition that may leave some or all of the previous value in place.
    Perhaps(DefinitionId, Option<ValueId>),
    /// A phi function, which merges the values of the variable that arrive at the entry of a block.
    Joined(BlockId, Ways),
}

/// The incoming edges of a join (phi function), as a range of [`SsaValues::ways`].
#[derive(Clone, Copy, Debug, Default)]
pub struct Ways {
    first: u32,
    end: u32,
}

/// The SSA values of all scalars of a unit.
#[derive(Clone, Debug, Default)]
pub struct SsaValues {
    /// The values that some use reads, directly or through other values.
    pub all: IndexVec<ValueId, SsaValue>,
    /// For each use in [`Effects`], in order, the SSA value that it reads, or `None` if no definition reaches the use.
    pub of_use: Vec<Option<ValueId>>,
    /// The definitions of each variable, in order.
    pub definitions: Grouped<VariableId, DefinitionId>,
    /// For each variable, the index in `all` after its last value. Its values begin where the previous variable's
    /// values end.
    ends: IndexVec<VariableId, usize>,
    ways: Vec<(BlockId, ValueId)>,
}

impl SsaValues {
    /// Returns the indices of the values of a variable in [`SsaValues::all`].
    pub(super) fn of_variable(&self, variable: VariableId) -> Range<usize> {
        variable.index().checked_sub(1).map_or(0, |before| self.ends.raw[before])..self.ends[variable]
    }

    /// Returns the predecessor block and the value of each incoming edge of a phi function.
    pub fn ways(&self, edges: Ways) -> &[(BlockId, ValueId)] {
        &self.ways[edges.first as usize..edges.end as usize]
    }
}

/// Converts all scalar variables of a unit to SSA form.
pub(super) fn values(flow: &ControlFlow, dominators: &Dominators, effects: &Effects) -> SsaValues {
    let mut values = SsaValues { of_use: vec![None; effects.uses.len()], ..SsaValues::default() };
    // Each definition that is read needs one value, and about one join.
    values.all.reserve(2 * effects.definitions.len());
    values.ways.reserve(2 * effects.definitions.len());
    let count = effects.variables.len();
    let definitions = Grouped::new(
        count,
        effects.definitions.iter().map(|definition| definition.variable).zip((0..).map(DefinitionId::new)),
    );
    let uses: Grouped<VariableId, u32> = Grouped::new(count, effects.uses.iter().map(|usage| usage.variable).zip(0..));
    let mut work = OneVariable {
        flow,
        dominators,
        effects,
        definitions: &[],
        sites: Vec::new(),
        site_at: index_vec![None; flow.blocks.len()],
        blocks: Vec::new(),
        around: Vec::new(),
        reach: Vec::new(),
        final_id: Vec::new(),
        pending: Vec::new(),
    };
    for variable in (0..count).map(VariableId::new) {
        work.definitions = definitions.items(variable);
        if !work.definitions.is_empty() && !uses.items(variable).is_empty() {
            work.find(uses.items(variable), &mut values);
        }
        values.ends.push(values.all.len());
    }
    values.definitions = definitions;
    values
}

/// A *site*: a basic block in which a variable gets a value, from a phi function at its entry or from definitions
/// inside it.
struct DefiningBlock {
    block: BlockId,
    is_join: bool,
    /// The range of the block's definitions in [`OneVariable::definitions`].
    definitions: Range<u32>,
    /// The nearest site (block that defines the variable) above this block in the dominator tree.
    above: Option<u32>,
}

/// An SSA value of one variable, before unused values are dropped. It is either a definition, as an index into the
/// variable's definitions, or a phi function, as an index into `sites`.
#[derive(Clone, Copy)]
enum Local {
    Definition(u32),
    Join(u32),
}

/// The state of SSA construction for one variable.
struct OneVariable<'a> {
    flow: &'a ControlFlow,
    dominators: &'a Dominators,
    effects: &'a Effects,
    /// The variable's definitions, in order.
    definitions: &'a [DefinitionId],
    /// The sites (blocks that give the variable a value), in preorder of the dominator tree.
    sites: Vec<DefiningBlock>,
    /// For each block, its index in `sites`, if any. The entries are set only while phi functions are being placed.
    site_at: IndexVec<BlockId, Option<u32>>,
    /// The worklist of blocks whose dominance frontier has not been visited yet.
    blocks: Vec<BlockId>,
    /// While `reach` is being built, the indices in `sites` of the blocks that dominate the current block, outermost
    /// first.
    around: Vec<u32>,
    /// A table for finding the nearest block in `sites` that dominates a given block. Each entry is a preorder number,
    /// with the index in `sites` that applies from that number on. The entries are sorted, and the last of several
    /// equal numbers applies.
    reach: Vec<(u32, Option<u32>)>,
    /// The id that each value has in the result, if it is retained. The definitions come first, then the phi functions.
    final_id: Vec<Option<ValueId>>,
    /// The retained values whose operands have not been resolved yet.
    pending: Vec<(Local, ValueId)>,
}

impl OneVariable<'_> {
    fn find(&mut self, uses: &[u32], values: &mut SsaValues) {
        self.place_sites(uses);
        self.final_id.clear();
        self.final_id.resize(self.definitions.len() + self.sites.len(), None);
        for &use_index in uses {
            let position = self.effects.uses[use_index as usize].position;
            let before = self.definitions.partition_point(|&id| self.position(id) < position) as u32;
            let value = self.value_before(self.flow.block_of[position], before);
            values.of_use[use_index as usize] = value.map(|local| self.keep(local, values));
        }
    }

    fn position(&self, id: DefinitionId) -> FlowPosition {
        self.effects.definitions[id].position
    }

    fn block(&self, definition: u32) -> BlockId {
        self.flow.block_of[self.position(self.definitions[definition as usize])]
    }

    fn kills(&self, definition: u32) -> bool {
        self.effects.definitions[self.definitions[definition as usize]].kills
    }

    /// Returns the variable's value in `block`, at the point after the variable's first `count` definitions in the
    /// unit.
    fn value_before(&self, block: BlockId, count: u32) -> Option<Local> {
        match count.checked_sub(1) {
            Some(last) if self.block(last) == block => Some(Local::Definition(last)),
            _ => self.at_entry(block),
        }
    }

    /// Finds the blocks in which the variable gets a value.
    fn place_sites(&mut self, uses: &[u32]) {
        self.sites.clear();
        let mut first = 0;
        while first < self.definitions.len() as u32 {
            let block = self.block(first);
            let mut last = first + 1;
            while last < self.definitions.len() as u32 && self.block(last) == block {
                last += 1;
            }
            self.sites.push(DefiningBlock { block, is_join: false, definitions: first..last, above: None });
            first = last;
        }
        if !self.is_simple(uses) {
            self.place_joins();
        }
        self.sites.sort_unstable_by_key(|site| self.dominators.preorder(site.block));
        self.find_reach();
    }

    /// Builds `reach`, which maps each block to the nearest dominating block that gives the variable a value.
    fn find_reach(&mut self) {
        self.reach.clear();
        for site_index in 0..self.sites.len() {
            let (first, _) = self.dominators.interval(self.sites[site_index].block);
            self.leave(first);
            self.sites[site_index].above = self.around.last().copied();
            self.around.push(site_index as u32);
            self.reach.push((first, Some(site_index as u32)));
        }
        self.leave(u32::MAX);
    }

    /// Pops from `around` the blocks that do not dominate any block whose preorder number is `number` or greater.
    fn leave(&mut self, number: u32) {
        while let Some(&inner) = self.around.last() {
            let (_, last) = self.dominators.interval(self.sites[inner as usize].block);
            if last >= number {
                break;
            }
            self.around.pop();
            self.reach.push((last + 1, self.around.last().copied()));
        }
    }

    /// Returns whether the variable needs no phi functions, because it has a single definition that overwrites it and
    /// dominates every use.
    fn is_simple(&self, uses: &[u32]) -> bool {
        self.definitions.len() == 1
            && self.kills(0)
            && uses.iter().all(|&use_index| {
                let position = self.effects.uses[use_index as usize].position;
                let block = self.flow.block_of[position];
                let defined = self.position(self.definitions[0]);
                match self.block(0) == block {
                    true => defined < position,
                    false => self.dominators.dominates(self.block(0), block),
                }
            })
    }

    /// Places phi functions in the iterated dominance frontier of the blocks that define the variable.
    fn place_joins(&mut self) {
        for (site, site_index) in self.sites.iter().zip(0..) {
            self.site_at[site.block] = Some(site_index);
            self.blocks.push(site.block);
        }
        while let Some(block) = self.blocks.pop() {
            for &join in self.dominators.frontier(block) {
                let site_index = *self.site_at[join].get_or_insert_with(|| {
                    self.blocks.push(join);
                    self.sites.push(DefiningBlock { block: join, is_join: false, definitions: 0..0, above: None });
                    self.sites.len() as u32 - 1
                });
                self.sites[site_index as usize].is_join = true;
            }
        }
        self.sites.iter().for_each(|site| self.site_at[site.block] = None);
    }

    /// Returns the variable's value at the entry of a block.
    fn at_entry(&self, block: BlockId) -> Option<Local> {
        let number = self.dominators.preorder(block);
        let count = self.reach.partition_point(|&(first, _)| first <= number);
        let mut nearest_site = count.checked_sub(1).and_then(|last| self.reach[last].1);
        if let Some(own_site) = nearest_site.filter(|&site_index| self.sites[site_index as usize].block == block) {
            let site = &self.sites[own_site as usize];
            if site.is_join {
                return Some(Local::Join(own_site));
            }
            nearest_site = site.above;
        }
        nearest_site.map(|site| self.at_exit_of_site(site))
    }

    fn at_exit_of_site(&self, site_index: u32) -> Local {
        let definitions = &self.sites[site_index as usize].definitions;
        if definitions.is_empty() { Local::Join(site_index) } else { Local::Definition(definitions.end - 1) }
    }

    /// Returns the variable's value at the exit of a block.
    fn at_exit(&self, block: BlockId) -> Option<Local> {
        let end = self.flow.blocks[block].last;
        let count = self.definitions.partition_point(|&id| self.position(id) <= end);
        self.value_before(block, count as u32)
    }

    fn slot(&self, local: Local) -> usize {
        match local {
            Local::Definition(definition) => definition as usize,
            Local::Join(site) => self.definitions.len() + site as usize,
        }
    }

    /// Adds an SSA value and, recursively, its operands to `values`, and returns the value's id there.
    fn keep(&mut self, local: Local, values: &mut SsaValues) -> ValueId {
        let id = self.reserve(local, values);
        while let Some((local, id)) = self.pending.pop() {
            match local {
                Local::Definition(definition) => {
                    let before = self.value_before(self.block(definition), definition);
                    let before = before.map(|before| self.reserve(before, values));
                    if let SsaValue::Perhaps(_, previous_value) = &mut values.all[id] {
                        *previous_value = before;
                    }
                }
                Local::Join(site) => {
                    let first = values.ways.len() as u32;
                    for from in self.flow.predecessors(self.sites[site as usize].block) {
                        if let Some(value) = self.at_exit(from) {
                            let value = self.reserve(value, values);
                            values.ways.push((from, value));
                        }
                    }
                    if let SsaValue::Joined(_, edges) = &mut values.all[id] {
                        *edges = Ways { first, end: values.ways.len() as u32 };
                    }
                }
            }
        }
        id
    }

    /// Returns the id of an SSA value in `values`, adding the value if it is new. A new value is queued so that its
    /// operands are resolved later.
    fn reserve(&mut self, local: Local, values: &mut SsaValues) -> ValueId {
        let slot = self.slot(local);
        if let Some(id) = self.final_id[slot] {
            return id;
        }
        let id = values.all.next_idx();
        self.final_id[slot] = Some(id);
        let value = match local {
            Local::Definition(definition) => {
                let global = self.definitions[definition as usize];
                if self.kills(definition) { SsaValue::Defined(global) } else { SsaValue::Perhaps(global, None) }
            }
            Local::Join(site) => SsaValue::Joined(self.sites[site as usize].block, Ways::default()),
        };
        if !matches!(value, SsaValue::Defined(_)) {
            self.pending.push((local, id));
        }
        values.all.push(value);
        id
    }
}
