//! P003 and P004: a value is lost on entry to a construct, or on exit from it, because the variable is private.

use std::collections::BTreeMap;
use std::ops::Range;

use camfort_diagnostics::Finding;
use camfort_math::symbolic::Condition;
use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_semantics::procedures::Sharing;
use camfort_semantics::values::accesses::{AccessKind, DataAccess};
use camfort_syntax::StatementId;
use camfort_syntax::directives::DirectiveApi;
use camfort_syntax::directives::DirectiveLeaf::{Parallel, Teams};
use rustc_hash::FxHashMap;

use super::clauses::{AdvisedFinding, ClauseAdvice, NewClause, with_replacements};
use super::effects::NestEffects;
use super::invariance::Invariance;
use super::nest::{ConstructNest, SharingClause};
use super::reasons::{ParallelReason, first_reason};
use super::reduction::common_operator;
use super::rules::{PRIVATE_NOT_INITIALISED, PRIVATE_VALUE_LOST};

pub(super) fn findings(effects: &NestEffects<'_, '_, '_>) -> Vec<Finding> {
    let (nest, file) = (effects.nest, effects.nest.file);
    let mut findings = Vec::new();
    for (construct_index, construct) in nest.analysable_constructs() {
        let mut positions: FxHashMap<SymbolId, usize> = FxHashMap::default();
        let mut variables: Vec<PrivateVariable<'_, '_, '_, '_>> = Vec::new();
        for access in nest.accesses_in(&construct.statements).iter().filter(|access| access.guard != Condition::False) {
            let symbol = access.variable.symbol;
            let is_undefined =
                |clause: &SharingClause<'_>| matches!(clause.sharing, Sharing::Private | Sharing::LastPrivate);
            let Some(clause) = construct.sharing(symbol).filter(is_undefined) else { continue };
            // The bounds of a loop are evaluated before it makes its copies, but after a team has made them.
            let is_bound =
                access.statement == construct.statements.start && !construct.loops.is_empty() && access.kind.may_read();
            let is_team = nest.api == Some(DirectiveApi::OpenMp) && construct.has_any_leaf(&[Parallel, Teams]);
            let mut nested_constructs = nest.nested_constructs(access.statement, construct_index);
            if is_bound && !(is_team && clause.listing_clause.is_none())
                || nested_constructs.any(|index| nest.constructs[index].has_own_copy(symbol))
            {
                continue;
            }
            let position = *positions.entry(symbol).or_insert(variables.len());
            if position == variables.len() {
                variables.push(PrivateVariable {
                    effects,
                    nest,
                    construct_index,
                    symbol,
                    clause,
                    accesses: Vec::new(),
                });
            }
            variables[position].accesses.push(access);
        }
        findings.extend(carried_values(nest, construct_index));
        for variable in variables.iter().filter(|variable| variable.is_fully_tracked()) {
            if let Some(finding) = variable.check_uninitialised().or_else(|| variable.check_lost_value())
                && !file.threadprivate.may_be_threadprivate(variable.symbol)
            {
                findings.push(finding);
            }
        }
    }
    with_replacements(effects, findings)
}

/// Reports the FIRSTPRIVATE scalars that some iterations set from their data, and the others only read. Such a read
/// gets the value of whichever iteration its thread ran before.
fn carried_values(nest: &ConstructNest<'_, '_>, index: usize) -> Vec<AdvisedFinding> {
    let (file, unit, construct) = (nest.file, nest.unit, &nest.constructs[index]);
    if construct.loops.is_empty() {
        return Vec::new();
    }
    let clause_of = |symbol| {
        construct
            .listed_sharing(symbol)
            .filter(|clause| clause.listing_clause.is_some_and(|listing| listing.name == "firstprivate"))
    };
    let mut by_symbol: BTreeMap<SymbolId, Vec<&DataAccess>> = BTreeMap::new();
    for access in nest.accesses_in(&construct.statements) {
        if clause_of(access.variable.symbol).is_some() {
            by_symbol.entry(access.variable.symbol).or_default().push(access);
        }
    }
    by_symbol.retain(|_, accesses| accesses.iter().any(|access| access.kind.may_write()));
    let check = |(&symbol, accesses): (&SymbolId, &Vec<&DataAccess>)| {
        let (reads, writes): (Vec<&DataAccess>, Vec<_>) =
            accesses.iter().partition(|access| access.kind == AccessKind::Read);
        // A test of another such variable suggests that each thread keeps a cache.
        let is_plain = |access: &&DataAccess| {
            access.is_whole
                && !access.is_by_callee
                && access.innermost_loop == construct.loops.last().copied()
                && !by_symbol.keys().any(|&state| unit.depends_on(&access.guard, state))
        };
        let stores_element = |write: &&DataAccess| {
            nest.accesses_in(&(write.statement..write.statement + 1)).iter().any(|operand| !operand.is_whole)
        };
        let is_carried = |read: &&&DataAccess| {
            let is_excluded = |write: &&DataAccess| {
                write.guard.conjuncts().iter().any(|test| read.guard.evidently_implies(&test.not()))
            };
            let stored_in = unit.assignment_of(file.tree, read).map(|(target, _)| target.variable.symbol);
            writes.iter().all(is_excluded)
                && stored_in.is_some_and(|target| nest.is_shared(target, read.statement, index))
        };
        let read = reads.iter().find(is_carried)?;
        if !accesses.iter().all(is_plain) || !writes.iter().all(stores_element) {
            return None;
        }
        let name = file.variable_name(read);
        let message = format!("'{name}' is private, so it does not keep its value from the previous iteration");
        let reason = Some(ParallelReason::CarriedValue);
        let mut finding = file.finding(&PRIVATE_NOT_INITIALISED, reason, (read.statement, &name), message);
        finding.blame(file.location(read.span), "depends on how the iterations are divided");
        finding.cite(file.location(clause_of(symbol)?.span), "each thread starts from the value before the loop");
        finding.cite(file.location(writes[0].span), "other iterations set it here");
        Some(AdvisedFinding { finding, advice: None })
    };
    by_symbol.iter().filter_map(check).collect()
}

/// Tests whether a write that follows a read in the source may still execute before it, in a loop within the given
/// statements.
fn may_precede(
    nest: &ConstructNest<'_, '_>,
    write: &DataAccess,
    read: &DataAccess,
    range: &Range<StatementId>,
) -> bool {
    let unit = nest.unit;
    let common_loop = unit.common_loop(write.innermost_loop, read.innermost_loop);
    let is_dominated = unit.is_inside(write.innermost_loop, read.innermost_loop)
        && write.guard.evidently_implies(&read.guard)
        && !read.is_masked;
    unit.cycle_around(read.statement).is_some()
        || !is_dominated && common_loop.is_some_and(|id| range.contains(&unit.loops[id].header))
}

/// Returns a read that certainly uses the value that a variable has at the end of a construct.
pub(super) fn read_after<'f>(
    effects: &NestEffects<'_, 'f, '_>,
    index: usize,
    symbol: SymbolId,
) -> Option<&'f DataAccess> {
    let (nest, construct) = (effects.nest, &effects.nest.constructs[index]);
    let rest = construct.statements.end..nest.file.tree.units[nest.unit_id].last + 1;
    let inner_constructs = |access: &DataAccess| {
        nest.ancestors(nest.innermost_construct(access.statement)).take_while(|&inner| inner > index)
    };
    let mut later_accesses = nest.accesses_to(symbol, &rest).filter(|access| {
        access.kind != AccessKind::Inquire
            && !inner_constructs(access).any(|inner| nest.constructs[inner].has_own_copy(symbol))
    });
    let read = later_accesses.next().filter(|access| access.kind == AccessKind::Read)?;
    let entry = nest.unit.points(construct.statements.start).first()?;
    let is_certain = read.guard.evidently_implies(&entry.guard)
        && inner_constructs(read).all(|inner| nest.constructs[inner].is_analysable)
        && !later_accesses.any(|write| write.kind.may_write() && may_precede(nest, write, read, &rest))
        && !nest.file.accesses.hidden.may_hide(nest.file.resolved.symbol(symbol).name, rest.start, read.statement);
    is_certain.then_some(read)
}

/// A variable whose private copies in a construct start undefined.
struct PrivateVariable<'a, 'n, 'f, 't> {
    effects: &'a NestEffects<'n, 'f, 't>,
    nest: &'n ConstructNest<'f, 't>,
    construct_index: usize,
    symbol: SymbolId,
    clause: SharingClause<'f>,
    /// The accesses to the private copy, in the order of execution.
    accesses: Vec<&'f DataAccess>,
}

impl<'f> PrivateVariable<'_, '_, 'f, '_> {
    fn statements(&self) -> &Range<StatementId> {
        &self.nest.constructs[self.construct_index].statements
    }

    /// Tests whether all accesses to the private copy are known, and the copy really starts undefined.
    fn is_fully_tracked(&self) -> bool {
        let (file, statements) = (self.nest.file, self.statements());
        let variable = file.resolved.symbol(self.symbol);
        let is_by_default = self.nest.constructs[self.construct_index].listed_sharing(self.symbol).is_none();
        // An array of assumed size is shared whatever the default is.
        let may_have_assumed_size = self.nest.may_have_assumed_size(self.symbol);
        let is_set_by_type =
            variable.type_.is_none_or(|type_| type_.derived().is_some()) && !variable.is_dummy && !variable.is_pointer;
        let mut callees = self.effects.calls_in(statements).iter().filter_map(|call| call.unit);
        let has_internal_call = callees.any(|unit| file.tree.units[unit].parent == Some(self.nest.unit_id));
        matches!(variable.kind, SymbolKind::Variable)
            && !(variable.is_doubtful || variable.is_equivalenced || variable.is_volatile || is_set_by_type)
            && !(is_by_default
                && (may_have_assumed_size || self.nest.may_list_in_inactive_text(self.construct_index, self.symbol)))
            && !(has_internal_call && file.accesses.changed_by_internal(self.nest.unit_id).contains(&self.symbol))
            && !file.accesses.hidden.may_hide(variable.name, statements.start, statements.end - 1)
    }

    /// Returns the assignment to the variable before the construct, if nothing reads the assigned value before the
    /// construct starts.
    fn unused_definition(&self) -> Option<&'f DataAccess> {
        let earlier_statements = self.nest.file.tree.units[self.nest.unit_id].first..self.statements().start;
        let mut earlier_accesses = self.nest.accesses_to(self.symbol, &earlier_statements);
        let last = earlier_accesses.rfind(|access| access.kind != AccessKind::Inquire)?;
        let is_copy = self.nest.ancestors(self.nest.innermost_construct(last.statement)).any(|ancestor| {
            !self.nest.constructs[ancestor].statements.contains(&self.statements().start)
                && self.nest.privatises(ancestor, self.symbol)
        });
        (last.kind == AccessKind::Write && !is_copy).then_some(last)
    }

    /// Tests whether an access stores into the target of a pointer. That uses the pointer, and does not set it.
    fn is_store_through(&self, access: &DataAccess) -> bool {
        let variable = self.nest.file.resolved.symbol(self.symbol);
        // A pointer assignment is only a `MayWrite`, but `p%next => q` and `allocate(p%cells)` also need a target.
        let is_store =
            access.kind == AccessKind::Write || access.kind.may_change() && !access.variable.components.is_empty();
        variable.is_pointer && is_store && !access.is_by_callee
    }

    /// Tests whether an access may give the private copy a value, or a target if it is a pointer.
    fn may_set(&self, access: &DataAccess) -> bool {
        let is_pointer = self.nest.file.resolved.symbol(self.symbol).is_pointer;
        let is_allocation = is_pointer && access.kind == AccessKind::Allocate;
        (access.kind.may_write() || is_allocation) && !self.is_store_through(access)
    }

    /// Reports a private variable that is read before it is set, or a pointer that is used before it is associated
    /// (P003).
    fn check_uninitialised(&self) -> Option<AdvisedFinding> {
        let definition = self.unused_definition();
        let mut invariance = None;
        for (position, &read) in self.accesses.iter().enumerate() {
            let is_store = self.is_store_through(read);
            if !is_store && !read.kind.may_read() {
                continue;
            }
            let (earlier_accesses, later_accesses) = self.accesses.split_at(position);
            if definition.is_none() && earlier_accesses.iter().any(|write| self.may_set(write)) {
                return None;
            }
            let mut in_statement = later_accesses.iter().take_while(|access| access.statement == read.statement);
            let is_passed_on = in_statement.any(|access| access.kind.may_write() && access.span == read.span);
            if read.kind == AccessKind::MayRead && is_passed_on {
                return None;
            }
            let earlier_writes = earlier_accesses.iter().filter(|write| self.may_set(write));
            let later_writes = later_accesses.iter().filter(|write| self.may_set(write));
            let carried_writes = later_writes.filter(|write| may_precede(self.nest, write, read, self.statements()));
            let writes: Vec<&DataAccess> = earlier_writes.chain(carried_writes).copied().collect();
            if writes.is_empty() && (is_store || read.kind == AccessKind::Read) {
                let is_work_array = is_store
                    && self.nest.api == Some(DirectiveApi::OpenAcc)
                    && later_accesses.iter().any(|access| access.kind.may_read());
                let reason = first_reason([
                    (is_work_array, ParallelReason::TargetMayBeCopied),
                    (read.is_masked, ParallelReason::MaskedRead),
                    (!is_store && read.statement == self.statements().start, ParallelReason::ReadAtStart),
                ]);
                return Some(self.uninitialised_finding(reason, read, definition, None));
            }
            if read.is_masked {
                continue;
            }
            let Some(definition) = definition else { continue };
            let invariance = invariance.get_or_insert_with(|| Invariance::new(self.effects, self.construct_index));
            let skip_conditions = writes.iter().map(|write| invariance.invariant_part(&write.guard).not());
            let conditions: Vec<Condition> = skip_conditions
                .chain([&read.guard, &definition.guard].map(|guard| invariance.invariant_part(guard)))
                .collect();
            if conditions.contains(&Condition::False) {
                return None;
            }
            if self.nest.file.solver().is_possible(&conditions) {
                let reason = Some(ParallelReason::SetUnderCondition);
                return Some(self.uninitialised_finding(reason, read, Some(definition), writes.first().copied()));
            }
        }
        None
    }

    fn uninitialised_finding(
        &self,
        reason: Option<ParallelReason>,
        read: &DataAccess,
        definition: Option<&DataAccess>,
        write: Option<&DataAccess>,
    ) -> AdvisedFinding {
        let file = self.nest.file;
        let name = file.variable_name(read);
        // A clause lists whole variables, so the components are omitted.
        let name = &name[..file.tree.names.text(file.resolved.symbol(read.variable.symbol).name).len()];
        let message = match write {
            Some(_) => format!("'{name}' is private, so it does not keep its value from before the region"),
            None if self.is_store_through(read) => {
                format!("'{name}' is private, and the region stores through it before it has a target")
            }
            None => format!("'{name}' is private, and is read before the region sets it"),
        };
        let mut finding = file.finding(&PRIVATE_NOT_INITIALISED, reason, (read.statement, name), message);
        finding
            .blame(file.location(read.span), if write.is_some() { "may be undefined here" } else { "undefined here" });
        finding.cite(file.location(self.clause.span), "each private copy starts undefined");
        if let Some(definition) = definition {
            finding.cite(file.location(definition.span), "the private copies do not get this value");
        }
        if let Some(write) = write {
            finding.cite(file.location(write.span), "the region sets it only under a condition");
        }
        let is_input = self.accesses.iter().all(|access| !access.kind.may_change() || self.is_store_through(access));
        let construct = &self.nest.constructs[self.construct_index];
        let can_share = self.nest.api == Some(DirectiveApi::OpenMp) && construct.has_any_leaf(&[Parallel, Teams]);
        let clause = match common_operator(self.nest, self.accesses.iter().copied()) {
            Some(operator) if read.variable.components.is_empty() => NewClause::Reduction(operator),
            _ if is_input && can_share => NewClause::Shared,
            _ => NewClause::FirstPrivate,
        };
        // The region may be meant to set the variable itself.
        finding.has_other_repairs = definition.is_none() && !is_input;
        AdvisedFinding { finding, advice: Some(self.advice(name, clause)) }
    }

    fn advice(&self, name: &str, clause: NewClause) -> ClauseAdvice {
        ClauseAdvice { construct_index: self.construct_index, symbol: self.symbol, name: name.to_owned(), clause }
    }

    /// Reports a private variable that is read after its region (P004).
    fn check_lost_value(&self) -> Option<AdvisedFinding> {
        let (nest, file, construct) = (self.nest, self.nest.file, &self.nest.constructs[self.construct_index]);
        let variable = file.resolved.symbol(self.symbol);
        if self.clause.sharing != Sharing::Private || construct.is_counter(self.symbol) {
            return None;
        }
        let write = self.accesses.iter().rfind(|access| access.kind == AccessKind::Write)?;
        let read = read_after(self.effects, self.construct_index, self.symbol)?;
        let is_local =
            file.accesses.procedures.is_local(nest.unit_id, variable) && !variable.in_common && !variable.is_target;
        if !is_local
            || file.accesses.changed_by_internal(nest.unit_id).contains(&self.symbol)
            || read.variable != write.variable
        {
            return None;
        }
        let name = file.variable_name(read);
        let message = format!("'{name}' is read after a region that sets only private copies of it");
        let mut finding = file.finding(&PRIVATE_VALUE_LOST, None, (read.statement, &name), message);
        finding.blame(file.location(read.span), "has the value from before the region");
        finding.cite(file.location(self.clause.span), "the private copies are discarded when the region ends");
        finding.cite(file.location(write.span), "this sets a copy");
        finding.set_help("store the result in a shared variable");
        let can_keep_last = nest.api == Some(DirectiveApi::OpenMp)
            && !construct.loops.is_empty()
            && read.variable.components.is_empty();
        Some(AdvisedFinding { finding, advice: can_keep_last.then(|| self.advice(&name, NewClause::LastPrivate)) })
    }
}
