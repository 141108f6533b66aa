//! The facts about a file that all of its constructs share.

use std::sync::Arc;

use camfort_diagnostics::{Finding, Location, Rule};
use camfort_project::workspace::FileView;
use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::names::{Resolved, SymbolId};
use camfort_semantics::values::accesses::{DataAccess, FileAccesses};
use camfort_solve::DecisionProcedure;
use camfort_solve::conditions::{ConditionSolver, SharedAnswers};
use camfort_source::Span;
use camfort_syntax::directives::{Clause, Directives};
use camfort_syntax::{ConcurrentHeader, DoControl, Identifier, StatementId, StatementKind, Tree, UnitId};

use super::locks::LockEffects;
use super::reasons::ParallelReason;
use super::threadprivate::Threadprivate;
use crate::context::FileContext;

/// A file under analysis.
pub(super) struct ParallelFile<'t> {
    pub view: &'t FileView<'t>,
    pub tree: &'t Tree,
    pub resolved: &'t Resolved,
    pub directives: Directives,
    pub accesses: &'t FileAccesses<'t>,
    pub threadprivate: Threadprivate<'t>,
    pub locks: LockEffects,
    solver_answers: Arc<SharedAnswers>,
}

impl<'t> ParallelFile<'t> {
    /// Collects the facts about a file. Returns `None` if it has neither directives nor DO CONCURRENT.
    pub(super) fn new(file: &'t FileContext<'_>) -> Option<Self> {
        let tree = file.tree();
        let directives = Directives::parse(tree);
        let has_concurrent = || tree.statements.iter().any(|statement| concurrent_header(&statement.kind).is_some());
        if directives.all.is_empty() && !has_concurrent() {
            return None;
        }
        let (view, resolved, accesses) = (file.view, file.names(), file.accesses());
        let (threadprivate, locks) = (Threadprivate::new(view, &directives), LockEffects::default());
        let solver_answers = Arc::default();
        Some(ParallelFile { view, tree, resolved, directives, accesses, threadprivate, locks, solver_answers })
    }

    /// Returns a solver with its own work limit.
    pub(super) fn solver(&self) -> ConditionSolver {
        ConditionSolver::new(DecisionProcedure::default(), Arc::clone(&self.solver_answers))
    }

    /// Returns the variable that a name denotes in a statement.
    pub(super) fn symbol(&self, statement: StatementId, name: Identifier) -> Option<SymbolId> {
        self.resolved.symbol_at(statement, name.name).map(|symbol| canonical_symbol(self.resolved, symbol))
    }

    /// Tests whether a variable has one instance in the program, rather than one for each call.
    pub(super) fn is_static(&self, symbol: SymbolId) -> bool {
        let variable = self.resolved.symbol(symbol);
        // A SAVE statement without a list does not apply to an automatic array.
        let mut bounds = variable.shape.iter().flat_map(|shape| &shape.bounds);
        let may_be_automatic = self.resolved.saves_all(variable.scope)
            && !(variable.is_allocatable || variable.is_pointer)
            && bounds.any(|bounds| bounds.upper.is_none());
        variable.is_saved && !may_be_automatic || variable.in_common || variable.use_associated
    }

    /// Tests whether an internal procedure of a unit accesses a variable.
    pub(super) fn is_used_by_internal(&self, unit: UnitId, symbol: SymbolId) -> bool {
        let mut procedures = self.accesses.contained(unit).iter().map(|&id| self.accesses.unit(id));
        procedures
            .any(|procedure| procedure.escaped.contains(&symbol) || procedure.accesses_to(symbol).next().is_some())
    }

    /// Returns the value of a clause that has one constant integer argument.
    pub(super) fn clause_constant(&self, statement: StatementId, clause: &Clause) -> Option<i64> {
        self.resolved.integer_constant_with_names(&self.directives.names, statement, clause.items.first()?)
    }

    /// Tests whether a preprocessor branch that may be inactive mentions a word within a span. In fypp input, whose
    /// branches are all read, this applies to all text.
    pub(super) fn is_in_inactive_text(&self, word: &str, search_span: Span) -> bool {
        let source = &self.tree.source;
        let inactive_spans = source.inactive_spans.iter().copied();
        let branches = inactive_spans.filter(|span| (search_span.start..search_span.end).contains(&span.start));
        let texts = branches.chain(source.is_fypp.then_some(search_span)).map(|span| source.texts.bytes(span));
        let mut words = texts.flat_map(camfort_source::words);
        words.any(|candidate| candidate.eq_ignore_ascii_case(word.as_bytes()))
    }

    /// Returns the name of a variable with its components, in the letter case of the source where that is possible.
    pub(super) fn variable_name(&self, access: &DataAccess) -> String {
        let name = access.variable.text(self.tree, self.resolved);
        let source_text = self.text(access.span);
        source_text.get(..name.len()).filter(|start| start.eq_ignore_ascii_case(&name)).map_or(name, str::to_owned)
    }

    pub(super) fn text(&self, span: Span) -> String {
        String::from_utf8_lossy(self.tree.source.texts.bytes(span)).into_owned()
    }

    pub(super) fn location(&self, span: Span) -> Location {
        Location::from_span(&self.tree.source.texts, span)
    }

    /// Returns a finding about the variable `name` on a statement, lowered by `reason` if there is one.
    pub(super) fn finding(
        &self,
        rule: &'static Rule,
        reason: Option<ParallelReason>,
        (statement, name): (StatementId, &str),
        message: String,
    ) -> Finding {
        let mut finding = Finding::new(rule, self.location(self.tree.statements[statement].span), message);
        finding.add_subject(name);
        if let Some(reason) = reason {
            finding.lower_severity(reason);
        }
        finding
    }
}

pub(super) fn concurrent_header(kind: &StatementKind) -> Option<&ConcurrentHeader> {
    if let StatementKind::Do { control: DoControl::Concurrent(header), .. } = kind { Some(header) } else { None }
}
