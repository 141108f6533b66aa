//! Attaches directives to the statements that they govern.

use camfort_source::directives::DirectiveApi;
use oxc_index::IndexVec;

use super::ast::{DirectiveId, DirectiveLeaf, DirectiveRegion, ParsedDirective};
use crate::ast::tree::{ConstructKind, StatementId, Tree};

/// Returns the regions of a file in the order of their opening directives.
pub(super) fn attach(tree: &Tree, directives: &IndexVec<DirectiveId, ParsedDirective>) -> Vec<DirectiveRegion> {
    let mut regions = Vec::new();
    let mut stacks = DirectiveApi::ALL.map(|_| Vec::new());
    for (id, directive) in directives.iter_enumerated() {
        let open_regions = &mut stacks[directive.api as usize];
        RegionBuilder { tree, directives, regions: &mut regions, open_regions }.add(id, directive);
    }
    for open_regions in &mut stacks {
        let mut builder = RegionBuilder { tree, directives, regions: &mut regions, open_regions };
        while !builder.open_regions.is_empty() {
            builder.close_innermost();
        }
    }
    // A fault anywhere in a nest of regions can change the meaning of all of them.
    for index in (0..regions.len()).rev() {
        if !regions[index].is_well_formed
            && let Some(parent) = regions[index].parent
        {
            regions[parent].is_well_formed = false;
        }
    }
    for index in 0..regions.len() {
        if regions[index].parent.is_some_and(|parent| !regions[parent].is_well_formed) {
            regions[index].is_well_formed = false;
        }
    }
    regions
}

/// A region that is still open, so that later directives may be nested in it or end it.
struct OpenRegion {
    index: usize,
    /// Whether the region lasts until its END directive. Otherwise its statements are known and the END directive is
    /// optional.
    needs_end: bool,
}

/// The state for building the regions of either OpenMP or OpenACC.
struct RegionBuilder<'b> {
    tree: &'b Tree,
    directives: &'b IndexVec<DirectiveId, ParsedDirective>,
    regions: &'b mut Vec<DirectiveRegion>,
    /// The open regions, outermost first.
    open_regions: &'b mut Vec<OpenRegion>,
}

impl RegionBuilder<'_> {
    fn add(&mut self, id: DirectiveId, directive: &ParsedDirective) {
        while self.open_regions.last().is_some_and(|open_region| self.has_ended(open_region, directive)) {
            self.close_innermost();
        }
        // A metadirective may stand for any other directive.
        if directive.fault.is_some() || directive.leaves.iter().any(|leaf| leaf.name().ends_with("metadirective")) {
            self.mark_innermost_malformed();
        }
        let Some(&last) = directive.leaves.last() else {
            // These may be the lost clauses of the directive before, or open a region around the directives after.
            if !directive.is_end {
                let end =
                    self.construct_end(directive.next_statement, ConstructKind::Do).unwrap_or(directive.next_statement);
                self.push(id, end, false);
            }
            return;
        };
        if directive.is_end {
            if !matches!(last, DirectiveLeaf::OtherStandalone(_)) {
                self.end(id, directive);
            }
        } else if last.governs_loop() {
            let end = self.construct_end(directive.next_statement, ConstructKind::Do);
            self.push(id, end.unwrap_or(directive.next_statement), false);
            if end.is_none() {
                self.mark_innermost_malformed();
            }
        } else if last == DirectiveLeaf::Atomic {
            let count = if directive.clause("capture").is_some() { 2 } else { 1 };
            self.push(id, (directive.next_statement + count).min(self.tree.statements.next_idx()), false);
        } else if last == DirectiveLeaf::Section {
            self.end_section(directive.next_statement);
            self.push(id, self.unit_end(directive.next_statement), true);
        } else if opens_block(directive, last) {
            self.push(id, self.unit_end(directive.next_statement), true);
        }
    }

    /// Returns whether an open region ends before a directive.
    fn has_ended(&self, open_region: &OpenRegion, directive: &ParsedDirective) -> bool {
        let region = &self.regions[open_region.index];
        let opening = &self.directives[region.directive];
        let is_own_end = directive.is_end && directive.leaves == opening.leaves;
        // The END directive may still follow the BLOCK construct, also much later.
        let block_end = if open_region.needs_end { self.block_end(region) } else { None };
        let end = block_end.unwrap_or(region.statements.end);
        // The END directive of ATOMIC COMPARE follows an IF construct.
        let may_end_later = opening.has_leaf(DirectiveLeaf::Atomic) || open_region.needs_end && block_end.is_some();
        if is_own_end { directive.next_statement > end && !may_end_later } else { directive.next_statement >= end }
    }

    /// Closes a region that has no END directive.
    fn close_innermost(&mut self) {
        let Some(open_region) = self.open_regions.pop().filter(|region| region.needs_end) else { return };
        match self.block_end(&self.regions[open_region.index]) {
            Some(end) => self.regions[open_region.index].statements.end = end,
            None => self.regions[open_region.index].is_well_formed = false,
        }
    }

    fn end(&mut self, id: DirectiveId, directive: &ParsedDirective) {
        if directive.has_leaf(DirectiveLeaf::Sections) {
            self.end_section(directive.next_statement);
        }
        let innermost = self.open_regions.last().map(|open_region| &mut self.regions[open_region.index]);
        match innermost.filter(|region| self.directives[region.directive].leaves == directive.leaves) {
            Some(region) => {
                region.end = Some(id);
                region.statements.end = directive.next_statement;
                self.open_regions.pop();
            }
            None => self.mark_innermost_malformed(),
        }
    }

    fn end_section(&mut self, end: StatementId) {
        let innermost = self.open_regions.last().map(|open_region| &mut self.regions[open_region.index]);
        if let Some(section) =
            innermost.filter(|region| self.directives[region.directive].has_leaf(DirectiveLeaf::Section))
        {
            section.statements.end = end;
            self.open_regions.pop();
        }
    }

    fn push(&mut self, id: DirectiveId, end: StatementId, needs_end: bool) {
        let directive = &self.directives[id];
        let parent = self.open_regions.last().map(|region| region.index);
        self.open_regions.push(OpenRegion { index: self.regions.len(), needs_end });
        let is_understood = directive.fault.is_none();
        self.regions.push(DirectiveRegion {
            directive: id,
            end: None,
            statements: directive.next_statement..end,
            parent,
            is_well_formed: is_understood,
        });
    }

    fn mark_innermost_malformed(&mut self) {
        if let Some(open_region) = self.open_regions.last() {
            self.regions[open_region.index].is_well_formed = false;
        }
    }

    /// Returns the end of a region whose body is a single BLOCK construct. Since OpenMP 5.1, such a region needs no END
    /// directive.
    fn block_end(&self, region: &DirectiveRegion) -> Option<StatementId> {
        let opening = &self.directives[region.directive];
        let is_divided = opening.has_leaf(DirectiveLeaf::Section) || opening.has_leaf(DirectiveLeaf::Sections);
        if opening.api != DirectiveApi::OpenMp || is_divided {
            return None;
        }
        self.construct_end(region.statements.start, ConstructKind::Block)
    }

    /// Returns the statement after the construct that `first` opens, if that construct has the given kind.
    fn construct_end(&self, first: StatementId, kind: ConstructKind) -> Option<StatementId> {
        let construct = &self.tree.constructs[(*self.tree.construct_of.get(first)?)?];
        (construct.kind == kind && construct.headers.first() == Some(&first)).then(|| construct.last + 1)
    }

    /// Returns the first statement after the unit that contains `statement`.
    fn unit_end(&self, statement: StatementId) -> StatementId {
        let unit = self.tree.unit_of.get(statement).copied().flatten();
        unit.map_or(statement, |unit| self.tree.units[unit].last + 1)
    }
}

/// Returns whether a directive governs the statements up to its END directive.
fn opens_block(directive: &ParsedDirective, last: DirectiveLeaf) -> bool {
    use DirectiveLeaf::{Barrier, Flush, Ordered, OtherStandalone, Taskwait, Threadprivate};
    let is_doacross = last == Ordered && directive.clause("depend").or(directive.clause("doacross")).is_some();
    !is_doacross && !matches!(last, Barrier | Flush | Taskwait | Threadprivate | OtherStandalone(_))
}
