//! P001: assesses and reports a write that several threads or iterations perform on the same storage.

use camfort_diagnostics::Finding;
use camfort_semantics::names::Symbol;
use camfort_semantics::procedures::Sharing;
use camfort_semantics::values::accesses::{AccessKind, AccessSubscript, DataAccess};
use camfort_syntax::directives::DirectiveApi;
use camfort_syntax::{StatementId, StatementKind};

use super::clauses::{AdvisedFinding, ClauseAdvice, NewClause};
use super::conflict::ElementConflict;
use super::effects::{CertainAccess, NestEffects};
use super::invariance::Invariance;
use super::nest::SharingClause;
use super::private::read_after;
use super::reasons::{ParallelReason, first_reason};
use super::reduction::common_operator;
use super::rules::SHARED_WRITE;
use super::uniform::UniformValues;

/// A write statement whose executions in different threads or iterations conflict.
pub(super) struct SharedWrite<'a, 'n, 'f, 't> {
    pub effects: &'a NestEffects<'n, 'f, 't>,
    pub invariance: &'a Invariance<'n, 'f, 't>,
    /// The index of the construct whose threads or iterations conflict.
    pub construct_index: usize,
    /// All accesses of the construct to the shared variable.
    pub accesses: &'a [&'a CertainAccess<'f>],
    pub write: &'a CertainAccess<'f>,
    pub conflict: &'a ElementConflict,
}

impl<'t> SharedWrite<'_, '_, '_, 't> {
    /// Returns the reason to doubt that the race changes a result, if there is one.
    pub(super) fn reason(&self) -> Option<ParallelReason> {
        let is_text = self.variable().type_.is_some_and(|type_| type_.is_character());
        let harmless_reason = first_reason([
            (self.conflict.is_selective, ParallelReason::EqualityTest),
            (is_text && self.is_status(), ParallelReason::MessageText),
        ]);
        harmless_reason.or_else(|| self.reason_from_values()).or_else(|| self.reason_from_reads())
    }

    /// Returns a reason if all threads store the same values.
    fn reason_from_values(&self) -> Option<ParallelReason> {
        let write = &self.write.data;
        let mut values = UniformValues::new(self.effects, self.invariance, self.construct_index);
        if values.is_uniform(&write.variable) {
            let is_passed = |access: &DataAccess| access.kind == AccessKind::MayWrite && access.is_by_callee;
            let is_array = !write.subscripts.is_empty() && !self.variable().is_pointer;
            let is_work_array =
                self.is_local() && self.is_floating_point() && is_array && self.all_accesses().any(is_passed);
            return Some(if is_work_array { ParallelReason::ClearedWorkArray } else { ParallelReason::SameValue });
        }
        // All threads set a boundary element, clear one column, or run a loop that lacks its DO directive.
        let is_part = write.subscripts.iter().any(|subscript| matches!(subscript, AccessSubscript::Index(_)));
        (is_part && values.is_uniform_store(self.write, self.is_replicated()))
            .then_some(ParallelReason::SameElementValue)
    }

    /// Returns a reason unless the construct both assigns and reads the variable.
    fn reason_from_reads(&self) -> Option<ParallelReason> {
        let write = &self.write.data;
        let is_indirect =
            write.is_by_callee || matches!(self.statement(write.statement), StatementKind::InputOutput(_));
        match self.write.callee_write {
            Some(callee) if self.write.is_hidden => first_reason([
                (!callee.is_unconditional, ParallelReason::ConditionalInCallee),
                (!callee.is_read, ParallelReason::NeverRead),
                (true, ParallelReason::IndirectWrite),
            ]),
            Some(callee) if callee.is_unconditional && callee.is_update => Some(ParallelReason::IndirectWrite),
            _ if is_indirect => first_reason([
                (self.is_status(), ParallelReason::StatusCode),
                (self.reads().all(|read| read.statement == write.statement), ParallelReason::NeverRead),
                (true, ParallelReason::IndirectWrite),
            ]),
            _ if self.reads().next().is_some() => None,
            _ if self.conflict.is_data_dependent => Some(ParallelReason::FlagOrSearch),
            _ if self.may_be_read_later() => Some(ParallelReason::NotReadInRegion),
            _ => Some(ParallelReason::NeverRead),
        }
    }

    fn variable(&self) -> &'t Symbol {
        self.effects.nest.file.resolved.symbol(self.write.data.variable.symbol)
    }

    fn is_local(&self) -> bool {
        let nest = self.effects.nest;
        nest.file.accesses.procedures.is_local(nest.unit_id, self.variable()) && !self.variable().is_dummy
    }

    /// Tests whether the variable is real or complex.
    fn is_floating_point(&self) -> bool {
        self.variable().type_.is_some_and(|type_| type_.base.is_character_or_floating() && !type_.is_character())
    }

    /// Tests whether the variable seems to hold a status code or a message.
    fn is_status(&self) -> bool {
        let is_message = self.variable().type_.is_some_and(|type_| type_.is_character())
            && matches!(self.statement(self.write.data.statement), StatementKind::InputOutput(_));
        !self.is_floating_point() && (self.write.data.subscripts.is_empty() || is_message) && !self.is_used_as_value()
    }

    fn may_be_read_later(&self) -> bool {
        let write = &self.write.data;
        let mut later_accesses =
            self.effects.nest.unit.accesses.iter().skip_while(|access| access.statement <= write.statement);
        !self.is_local() || later_accesses.any(|access| access.variable == write.variable && access.kind.may_read())
    }

    /// Tests whether all threads or iterations do the same work, because nothing reads a counter of the construct.
    fn is_replicated(&self) -> bool {
        let (nest, construct) = (self.effects.nest, &self.effects.nest.constructs[self.construct_index]);
        let mut counters = construct.loops.iter().filter_map(|&id| nest.unit.loops[id].counter.as_ref());
        counters.all(|counter| {
            !nest.accesses_to(counter.symbol, &construct.statements).any(|access| access.kind.may_read())
        })
    }

    fn statement(&self, id: StatementId) -> &'t StatementKind {
        self.effects.nest.file.tree.statements[id].kind.executed_statement()
    }

    /// Returns all accesses of the construct to the variable or to its components, including the uncertain ones.
    fn all_accesses(&self) -> impl Iterator<Item = &DataAccess> {
        let (nest, variable) = (self.effects.nest, &self.write.data.variable);
        let accesses = nest.accesses_to(variable.symbol, &nest.constructs[self.construct_index].statements);
        accesses.filter(|access| access.variable.components.starts_with(&variable.components))
    }

    /// Returns the possible reads of the variable in the construct. A write through a pointer reads the pointer.
    fn reads(&self) -> impl Iterator<Item = &DataAccess> {
        let is_pointer = matches!(self.statement(self.write.data.statement), StatementKind::PointerAssignment { .. });
        self.all_accesses()
            .filter(move |access| access.kind.may_read() || is_pointer && access.kind == AccessKind::Write)
    }

    /// Tests whether an assignment or DO statement reads the variable. A status code is typically only tested or passed
    /// to calls.
    fn is_used_as_value(&self) -> bool {
        self.reads().any(|read| {
            !read.is_by_callee
                && matches!(self.statement(read.statement), StatementKind::Assignment { .. } | StatementKind::Do { .. })
        })
    }

    /// Tests whether a construct around the write has DEFAULT(NONE), and no clause names the variable.
    fn lacks_required_clause(&self) -> bool {
        let nest = self.effects.nest;
        let ancestors = || nest.ancestors(Some(self.construct_index)).map(|index| &nest.constructs[index]);
        let mut defaults = ancestors().filter_map(|construct| construct.clause("default")?.references().next());
        defaults.any(|reference| nest.file.directives.names.text(reference.parts[0].name.name) == "none")
            && ancestors().all(|construct| construct.listed_sharing(self.write.data.variable.symbol).is_none())
    }

    /// Returns the finding, lowered by `reason` if there is one.
    pub(super) fn finding(&self, reason: Option<ParallelReason>) -> AdvisedFinding {
        let (nest, file) = (self.effects.nest, self.effects.nest.file);
        let construct = &nest.constructs[self.construct_index];
        let hidden_write =
            if self.write.is_hidden { self.write.callee_write.map(|callee| callee.access) } else { None };
        let write = hidden_write.unwrap_or(&self.write.data);
        let name = file.variable_name(write);
        let writers = if construct.loops.is_empty() { "all threads" } else { "several parallel iterations" };
        let message = if hidden_write.is_none() && self.lacks_required_clause() {
            format!("'{name}' is in no clause, which DEFAULT(NONE) forbids, and {writers} write it")
        } else {
            format!("'{name}' is shared, but {writers} write it")
        };
        let mut finding = file.finding(&SHARED_WRITE, reason, (write.statement, &name), message);
        let label = match &self.conflict.iterations {
            [first, second] if !first.is_empty() => format!("written for {first} and for {second}"),
            _ => "written without protection".to_owned(),
        };
        finding.blame(file.location(write.span), label);
        if hidden_write.is_some() {
            finding.cite(file.location(self.write.data.span), "called in parallel here");
            if file.resolved.symbol(write.variable.symbol).is_saved {
                finding
                    .add_remark(format!("'{name}' has the SAVE attribute or an initial value, so all calls share it"));
            }
            finding.set_help(format!("make '{name}' an ordinary local variable, or THREADPRIVATE"));
            return finding.into();
        }
        self.cite_sharing(&mut finding, &name);
        finding.set_help(if construct.loops.is_empty() {
            "divide the work with a DO directive, or enclose it in SINGLE"
        } else {
            "give each iteration its own storage, or protect the accesses"
        });
        let (construct_index, symbol) = (self.construct_index, write.variable.symbol);
        let advice = self.missing_clause().map(|clause| ClauseAdvice { construct_index, symbol, name, clause });
        AdvisedFinding { finding, advice }
    }

    /// Marks the clause or the directive that leaves the variable shared.
    fn cite_sharing(&self, finding: &mut Finding, name: &str) {
        let (nest, file) = (self.effects.nest, self.effects.nest.file);
        let construct = &nest.constructs[self.construct_index];
        let mut ancestors = nest.ancestors(Some(self.construct_index));
        let clause = ancestors.find_map(|index| nest.constructs[index].listed_sharing(self.write.data.variable.symbol));
        match (clause, construct.directive) {
            (Some(SharingClause { sharing: Sharing::Shared, span, .. }), _) => {
                finding.cite(file.location(span), "the iterations share this variable");
            }
            (Some(outer_clause), Some(directive)) => {
                let directive = directive.name().to_ascii_uppercase();
                let label = format!("no clause of this {directive} directive names '{name}'");
                finding.cite(file.location(construct.span), label);
                let label = format!("this clause does not apply to the inner {directive} directive");
                finding.cite(file.location(outer_clause.span), label);
            }
            _ => finding.cite(file.location(construct.span), format!("no clause names '{name}'")),
        }
    }

    /// Returns the clause that probably removes the race.
    fn missing_clause(&self) -> Option<NewClause> {
        let (nest, write) = (self.effects.nest, &self.write.data);
        if !write.variable.components.is_empty() {
            return None;
        }
        if let Some(operator) = common_operator(nest, self.accesses.iter().map(|access| &access.data)) {
            return Some(NewClause::Reduction(operator));
        }
        let is_temporary = self.accesses[0].is_write() && self.reads().next().is_some();
        let can_keep_last = nest.api == Some(DirectiveApi::OpenMp)
            && !nest.constructs[self.construct_index].loops.is_empty()
            && write.subscripts.is_empty();
        // If all threads fill an array, the loop probably lacks its DO directive.
        let is_local = !self.variable().is_dummy
            && (write.subscripts.is_empty() || !nest.constructs[self.construct_index].loops.is_empty());
        if read_after(self.effects, self.construct_index, write.variable.symbol).is_some() {
            return (can_keep_last && self.accesses[0].is_write()).then_some(NewClause::LastPrivate);
        }
        (is_temporary && is_local).then_some(NewClause::Private)
    }
}
