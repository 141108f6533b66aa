//! The constructs of a unit, and the data-sharing attributes that they give to variables.

use std::ops::Range;

use camfort_semantics::names::{ScopeKind, SymbolId};
use camfort_semantics::procedures::{Sharing, listed_names};
use camfort_semantics::values::accesses::{AccessLoopId, DataAccess, UnitAccesses};
use camfort_source::{Span, limits};
use camfort_syntax::directives::DirectiveLeaf::{self, Parallel, Target, Task, Taskloop, Teams};
use camfort_syntax::directives::{Clause, DirectiveApi, DirectiveId, DirectiveRegion, ParsedDirective};
use camfort_syntax::{ConcurrentHeader, Identifier, StatementId, UnitId};
use rustc_hash::{FxHashMap, FxHashSet};

use super::file::{ParallelFile, concurrent_header};

/// The maximum nesting depth of parallel constructs that is analysed.
const MAX_DEPTH: usize = 32;

/// A data-sharing attribute, with the clause that specifies it.
#[derive(Clone, Copy, Debug)]
pub(super) struct SharingClause<'f> {
    pub sharing: Sharing,
    /// The span of the variable's name in the clause, or of the whole DEFAULT clause.
    pub span: Span,
    /// The directive clause that lists the variable, if there is one.
    pub listing_clause: Option<&'f Clause>,
}

/// A directive with its statements, or a DO CONCURRENT loop.
pub(super) struct ParallelConstruct<'f> {
    /// The directive, or `None` for DO CONCURRENT.
    pub directive: Option<&'f ParsedDirective>,
    pub end_directive: Option<&'f ParsedDirective>,
    /// The range of directives from the construct's opening directive to its END directive.
    pub directives: Range<DirectiveId>,
    /// The span of the directive or of the DO statement.
    pub span: Span,
    pub statements: Range<StatementId>,
    /// The index of the enclosing construct.
    pub parent: Option<usize>,
    /// The loops whose iterations the construct distributes, outermost first.
    pub loops: Vec<AccessLoopId>,
    pub is_analysable: bool,
    listed_variables: FxHashMap<SymbolId, SharingClause<'f>>,
    default_sharing: Option<SharingClause<'f>>,
    /// The variables of all loops in the construct, and the variables in the locality specifiers of its DO CONCURRENT
    /// loops.
    counters: FxHashSet<SymbolId>,
}

impl<'f> ParallelConstruct<'f> {
    /// Tests whether the directive is or includes one of the given leaf constructs. For example, PARALLEL DO includes
    /// PARALLEL and DO.
    pub(super) fn has_any_leaf(&self, leaves: &[DirectiveLeaf]) -> bool {
        self.directive.is_some_and(|directive| leaves.iter().any(|&leaf| directive.has_leaf(leaf)))
    }

    /// Returns the clauses of the opening directive.
    pub(super) fn clauses(&self) -> impl Iterator<Item = &'f Clause> + use<'f> {
        self.directive.into_iter().flat_map(|directive| &directive.clauses)
    }

    /// Returns the first clause called `name` on the directive or on its END directive.
    pub(super) fn clause(&self, name: &str) -> Option<&'f Clause> {
        self.directive.into_iter().chain(self.end_directive).find_map(|directive| directive.clause(name))
    }

    pub(super) fn is_counter(&self, symbol: SymbolId) -> bool {
        self.counters.contains(&symbol)
    }

    /// Returns the data-sharing attribute of a variable if a clause lists the variable.
    pub(super) fn listed_sharing(&self, symbol: SymbolId) -> Option<SharingClause<'f>> {
        self.listed_variables.get(&symbol).copied()
    }

    /// Returns the data-sharing attribute that a variable gets from a clause that lists it, or from a DEFAULT clause.
    pub(super) fn sharing(&self, symbol: SymbolId) -> Option<SharingClause<'f>> {
        match self.listed_sharing(symbol) {
            None if self.default_sharing.is_some() && !self.is_counter(symbol) => self.default_sharing,
            listed_sharing => listed_sharing,
        }
    }

    /// Tests whether the construct has a private copy of a variable that is not initialised from the value outside.
    pub(super) fn has_own_copy(&self, symbol: SymbolId) -> bool {
        self.sharing(symbol).is_some_and(|clause| clause.sharing == Sharing::Private)
    }

    fn add_listed(&mut self, file: &ParallelFile<'_>, name: Identifier, sharing: Sharing, clause: Option<&'f Clause>) {
        let Some(symbol) = file.symbol(self.statements.start, name) else { return };
        if self.listed_sharing(symbol).is_none_or(|existing_clause| existing_clause.sharing < sharing) {
            self.listed_variables.insert(symbol, SharingClause { sharing, span: name.span, listing_clause: clause });
        }
    }
}

/// The constructs of one unit that belong to one standard: OpenMP, OpenACC or DO CONCURRENT.
pub(super) struct ConstructNest<'f, 't> {
    pub file: &'f ParallelFile<'t>,
    pub unit_id: UnitId,
    pub unit: &'f UnitAccesses,
    /// OpenMP or OpenACC, or `None` for DO CONCURRENT.
    pub api: Option<DirectiveApi>,
    /// The constructs in source order.
    pub constructs: Vec<ParallelConstruct<'f>>,
}

impl<'f, 't> ConstructNest<'f, 't> {
    /// Returns the constructs of a unit, in one `ConstructNest` for each standard that the unit uses.
    pub(super) fn for_unit(file: &'f ParallelFile<'t>, id: UnitId) -> Vec<Self> {
        let (tree, directives) = (file.tree, &file.directives);
        let count_before =
            |end: StatementId| directives.regions.partition_point(|region| region.statements.start < end);
        let regions = count_before(tree.units[id].first)..count_before(tree.units[id].last + 1);
        let mut nests = Vec::new();
        for api in DirectiveApi::ALL {
            let nest_regions = regions.clone().filter(|&index| {
                let region = &directives.regions[index];
                directives.all[region.directive].api == api && tree.unit_of[region.statements.start] == Some(id)
            });
            let nest_regions: Vec<usize> = nest_regions.collect();
            if !nest_regions.is_empty() {
                let mut nest = ConstructNest::empty(file, id, Some(api));
                for region in nest_regions.iter().map(|&index| &directives.regions[index]) {
                    nest.add_region(region, region.parent.and_then(|parent| nest_regions.binary_search(&parent).ok()));
                }
                nests.push(nest);
            }
        }
        let mut concurrent_nest = None;
        for &statement in file.accesses.procedures.statements(id) {
            // The clauses of a directive on the loop take the place of its locality.
            let has_directive =
                || directives.regions[regions.clone()].iter().any(|region| region.statements.start == statement);
            if let Some(header) = concurrent_header(&tree.statements[statement].kind)
                && !has_directive()
            {
                let nest = concurrent_nest.get_or_insert_with(|| ConstructNest::empty(file, id, None));
                nest.add_concurrent(statement, header);
            }
        }
        nests.extend(concurrent_nest);
        nests.retain(|nest| {
            let is_too_deep = |index| nest.ancestors(Some(index)).nth(MAX_DEPTH).is_some();
            !limits::reached!(MAX_DEPTH, (0..nest.constructs.len()).any(is_too_deep))
        });
        nests
    }

    fn empty(file: &'f ParallelFile<'t>, id: UnitId, api: Option<DirectiveApi>) -> Self {
        ConstructNest { file, unit_id: id, unit: file.accesses.unit(id), api, constructs: Vec::new() }
    }

    fn construct_at(&self, statements: Range<StatementId>, span: Span, parent: Option<usize>) -> ParallelConstruct<'f> {
        let mut counters = FxHashSet::default();
        for inner_loop in self.loops_in(statements.clone()).map(|id| &self.unit.loops[id]) {
            counters.extend(inner_loop.counter.as_ref().map(|counter| counter.symbol));
            if self.api.is_some()
                && let Some(header) = concurrent_header(&self.file.tree.statements[inner_loop.header].kind)
            {
                let localities = header.locality.iter();
                let locals =
                    localities.filter(|locality| self.file.tree.names.text(locality.keyword.name).starts_with("local"));
                let names = locals.flat_map(|locality| &locality.names);
                counters.extend(names.filter_map(|&name| self.file.symbol(inner_loop.header, name)));
            }
        }
        ParallelConstruct {
            directive: None,
            end_directive: None,
            directives: DirectiveId::new(0)..DirectiveId::new(0),
            span,
            statements,
            parent,
            loops: Vec::new(),
            is_analysable: true,
            listed_variables: FxHashMap::default(),
            default_sharing: None,
            counters,
        }
    }

    fn add_region(&mut self, region: &DirectiveRegion, parent: Option<usize>) {
        let (file, directives) = (self.file, &self.file.directives.all);
        let directive = &directives[region.directive];
        let mut construct = self.construct_at(region.statements.clone(), directive.span, parent);
        construct.directive = Some(directive);
        construct.end_directive = region.end.map(|end| &directives[end]);
        construct.directives = region.directive..region.end.unwrap_or(region.directive);
        construct.is_analysable =
            region.is_well_formed && !region.statements.is_empty() && !self.is_serial_variant(&construct);
        for clause in &directive.clauses {
            if let Some(sharing) = Sharing::from_clause(clause.name) {
                listed_names(file.tree, clause)
                    .into_iter()
                    .for_each(|name| construct.add_listed(file, name, sharing, Some(clause)));
            } else if clause.name == "default" && directive.api == DirectiveApi::OpenMp {
                let keyword = clause.references().next().map(|reference| reference.parts[0].name.name);
                let sharing = keyword.and_then(|keyword| Sharing::from_clause(file.directives.names.text(keyword)));
                construct.default_sharing =
                    sharing.map(|sharing| SharingClause { sharing, span: clause.span, listing_clause: None });
            }
        }
        if directive.leaves.last().is_some_and(|leaf| leaf.governs_loop()) {
            let collapse_depth =
                directive.clause("collapse").and_then(|clause| file.clause_constant(directive.next_statement, clause));
            let count = collapse_depth.and_then(|count| usize::try_from(count).ok()).unwrap_or(1);
            construct.loops = self.loops_in(region.statements.clone()).take(count).collect();
        }
        self.constructs.push(construct);
    }

    /// Tests whether an inactive preprocessor branch in the outermost enclosing construct calls `omp_get_thread_num`.
    /// The active branch is then meant for a build without threads.
    fn is_serial_variant(&self, construct: &ParallelConstruct<'_>) -> bool {
        let outermost = self.ancestors(construct.parent).last().map_or(construct, |index| &self.constructs[index]);
        let last =
            outermost.statements.end.index().checked_sub(1).and_then(|last| self.file.tree.statements.raw.get(last));
        let end = last.map_or(0, |last| last.span.end).max(outermost.span.end);
        self.file.is_in_inactive_text("omp_get_thread_num", Span::new(outermost.span.start, end))
    }

    fn add_concurrent(&mut self, statement: StatementId, header: &ConcurrentHeader) {
        let (file, tree) = (self.file, self.file.tree);
        let Some(last) = tree.construct_of[statement].map(|construct| tree.constructs[construct].last) else { return };
        let (span, parent) = (tree.statements[statement].span, self.innermost_construct(statement));
        let mut construct = self.construct_at(statement..last + 1, span, parent);
        construct.loops = self.loops_in(statement..statement + 1).collect();
        for locality in &header.locality {
            if let Some(sharing) = Sharing::from_clause(tree.names.text(locality.keyword.name)) {
                locality.names.iter().for_each(|&name| construct.add_listed(file, name, sharing, None));
            }
        }
        self.constructs.push(construct);
    }

    /// Returns the loops that start in the given statements.
    pub(super) fn loops_in(&self, statements: Range<StatementId>) -> impl Iterator<Item = AccessLoopId> + use<> {
        let count_before =
            |end: StatementId| self.unit.loops.raw.partition_point(|access_loop| access_loop.header < end);
        (count_before(statements.start)..count_before(statements.end)).map(AccessLoopId::new)
    }

    pub(super) fn accesses_in(&self, statements: &Range<StatementId>) -> &'f [DataAccess] {
        if statements.is_empty() { &[] } else { self.unit.accesses_in(statements.start..=statements.end - 1) }
    }

    /// Returns the possible accesses of the given statements to a variable or to its components.
    pub(super) fn accesses_to(
        &self,
        symbol: SymbolId,
        statements: &Range<StatementId>,
    ) -> impl DoubleEndedIterator<Item = &'f DataAccess> + use<'f> {
        self.accesses_in(statements).iter().filter(move |access| access.variable.symbol == symbol)
    }

    pub(super) fn analysable_constructs(&self) -> impl Iterator<Item = (usize, &ParallelConstruct<'f>)> {
        self.constructs.iter().enumerate().filter(|(_, construct)| construct.is_analysable)
    }

    pub(super) fn innermost_construct(&self, statement: StatementId) -> Option<usize> {
        let last = self.constructs.partition_point(|construct| construct.statements.start <= statement).checked_sub(1);
        self.ancestors(last).find(|&index| self.constructs[index].statements.contains(&statement))
    }

    /// Returns a construct and its enclosing constructs, innermost first.
    pub(super) fn ancestors(&self, innermost: Option<usize>) -> impl Iterator<Item = usize> + '_ {
        std::iter::successors(innermost, |&index| self.constructs[index].parent)
    }

    /// Returns the innermost construct that includes one of the given leaf constructs, such as PARALLEL, searching
    /// outwards from `innermost` inclusive.
    pub(super) fn find_enclosing(&self, innermost: Option<usize>, leaves: &[DirectiveLeaf]) -> Option<usize> {
        self.ancestors(innermost).find(|&index| self.constructs[index].has_any_leaf(leaves))
    }

    /// Returns the constructs around a statement that lie inside the construct `outer`, inner constructs first.
    pub(super) fn nested_constructs(&self, statement: StatementId, outer: usize) -> impl Iterator<Item = usize> + '_ {
        self.ancestors(self.innermost_construct(statement)).take_while(move |&index| index > outer)
    }

    /// Tests whether a variable in a statement denotes the same storage for all threads of the construct `outer`.
    /// THREADPRIVATE is not considered.
    pub(super) fn is_shared(&self, symbol: SymbolId, statement: StatementId, outer: usize) -> bool {
        !self.nested_constructs(statement, outer).chain([outer]).any(|index| self.privatises(index, symbol))
    }

    /// Tests whether a construct gives each of its threads, tasks or iterations a copy of a variable.
    pub(super) fn privatises(&self, index: usize, symbol: SymbolId) -> bool {
        let construct = &self.constructs[index];
        self.determined_privacy(index, symbol).unwrap_or_else(|| {
            if !construct.has_any_leaf(&[Task, Taskloop]) || construct.has_any_leaf(&[Parallel]) {
                // The variables of a plain TARGET construct may be copies on the device.
                return construct.has_any_leaf(&[Target])
                    && !construct.has_any_leaf(&[Parallel, Teams])
                    && construct.loops.is_empty();
            }
            // A task shares only the variables that the whole team shares.
            let team = self.find_enclosing(construct.parent, &[Parallel]);
            let mut ancestors = self.ancestors(construct.parent).take_while(|&ancestor| Some(ancestor) >= team);
            team.is_none() && !self.file.is_static(symbol)
                || ancestors.any(|ancestor| self.determined_privacy(ancestor, symbol) == Some(true))
        })
    }

    /// Returns whether a variable is private in a construct, if a clause or a predetermined rule decides that.
    fn determined_privacy(&self, index: usize, symbol: SymbolId) -> Option<bool> {
        let (construct, variable) = (&self.constructs[index], self.file.resolved.symbol(symbol));
        if let ScopeKind::Block(block) = self.file.resolved.scope_kind(variable.scope)
            && construct.statements.contains(&self.file.tree.constructs[block].last)
        {
            return Some(!self.file.is_static(symbol));
        }
        if construct.listed_sharing(symbol).is_none() && self.may_list_in_inactive_text(index, symbol) {
            return Some(true);
        }
        if let Some(attribute) = construct.sharing(symbol) {
            return Some(attribute.sharing != Sharing::Shared);
        }
        let has_own_counters =
            self.api != Some(DirectiveApi::OpenMp) || construct.has_any_leaf(&[Parallel, Teams, Task]);
        (construct.is_counter(symbol) && (has_own_counters || !construct.loops.is_empty())).then_some(true)
    }

    /// Tests whether a variable is a dummy argument whose last upper bound is unknown.
    pub(super) fn may_have_assumed_size(&self, symbol: SymbolId) -> bool {
        let last_bound = self.unit.bounds.get(&symbol).and_then(|bounds| bounds.last());
        self.file.resolved.symbol(symbol).is_dummy && last_bound.is_some_and(|last| last.upper.is_none())
    }

    /// Tests whether a continuation line of a directive in an inactive preprocessor branch may list a variable.
    pub(super) fn may_list_in_inactive_text(&self, index: usize, symbol: SymbolId) -> bool {
        let (file, construct) = (self.file, &self.constructs[index]);
        let lines = Span::new(construct.span.start, file.tree.statements[construct.statements.start].span.start);
        file.is_in_inactive_text(file.tree.names.text(file.resolved.symbol(symbol).name), lines)
    }

    /// Returns the directives before, between or directly after the given statements, excluding END directives.
    pub(super) fn directives_in(
        &self,
        statements: &Range<StatementId>,
    ) -> impl Iterator<Item = (DirectiveId, &'f ParsedDirective)> + use<'f> {
        let (directives, api) = (&self.file.directives.all, self.api);
        let first = directives.raw.partition_point(|directive| directive.next_statement < statements.start);
        let end = directives.raw.partition_point(|directive| directive.next_statement <= statements.end);
        let ids = (first..end).map(DirectiveId::new);
        ids.map(|id| (id, &directives[id]))
            .filter(move |(_, directive)| Some(directive.api) == api && !directive.is_end)
    }
}
