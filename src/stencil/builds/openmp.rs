//! Compares the reads of a file's computations with their reads when the `!$` lines are code.

use std::collections::{BTreeMap, BTreeSet};

use camfort_project::workspace::FileView;
use camfort_source::{Span, is_conditional_line};
use camfort_syntax::{StatementId, Tree};

use crate::computations::{
    ArrayAccess, Computation, ComputationId, Offsets, Reason, Request, Selection, computations, parts_of,
};
use crate::formula::Obstacle;

/// The computations of a file when it is compiled with OpenMP.
pub(crate) struct OpenMpBuild<'t> {
    /// The file without OpenMP.
    tree: &'t Tree,
    /// The statements with OpenMP, by their offset in the file without it.
    by_start: BTreeMap<u32, StatementId>,
    computations: Vec<Computation>,
}

impl<'t> OpenMpBuild<'t> {
    /// Analyses a file, or returns `None` if it has no `!$` line. `request` is that of the analysis without OpenMP.
    pub(crate) fn new(
        view: &'t FileView<'_>,
        specified_statements: &BTreeSet<StatementId>,
        request: Request<'_>,
    ) -> Option<Self> {
        let (tree, texts) = (view.tree(), view.texts());
        if !has_conditional_line(view) {
            return None;
        }

        let parallel_view = view.in_openmp_build().in_any_build();
        // An INCLUDE line after the sentinel moves the later files in the offset space.
        let has_same_texts = texts.all().len() == parallel_view.texts().all().len();
        let translate = texts.span_converter(parallel_view.texts());
        let start_of = |span: Span| if has_same_texts { span.start } else { translate(span).start };
        let statements = parallel_view.tree().statements.iter_enumerated();
        let by_start = statements.map(|(id, statement)| (start_of(statement.span), id)).collect();
        let mut build = OpenMpBuild { tree, by_start, computations: Vec::new() };

        let specified_statements = specified_statements.iter().filter_map(|&id| build.counterpart(id)).collect();
        // A statement may be pointwise only with OpenMP, and its arrays must still be compared.
        let selection = if request.selection == Selection::Stencils { Selection::All } else { request.selection };
        let (tree, resolved) = (parallel_view.tree(), parallel_view.names());
        build.computations = computations(tree, resolved, &specified_statements, Request { selection, ..request });
        Some(build)
    }

    fn counterpart(&self, id: StatementId) -> Option<StatementId> {
        self.by_start.range(..=self.tree.statements[id].span.start).next_back().map(|(_, &id)| id)
    }

    /// Removes the description of each array that is read differently with OpenMP.
    pub(crate) fn withdraw_changed(&self, computation: &mut Computation) {
        let id =
            self.counterpart(computation.statement).map(|statement| ComputationId { statement, ..computation.id() });
        let index = id.and_then(|id| self.computations.binary_search_by_key(&id, Computation::id).ok());
        let parallel = index.map(|index| &self.computations[index]);
        if let Some(total) = &mut computation.total {
            self.withdraw_differences(total, parallel.map(|parallel| parallel.total.as_deref().unwrap_or(parallel)));
        }
        self.withdraw_differences(computation, parallel);
    }

    fn withdraw_differences(&self, computation: &mut Computation, parallel: Option<&Computation>) {
        let is_unchanged = |access: &ArrayAccess| {
            let parallel = parallel?;
            let mut spellings = parallel.arrays.iter().map(|description| parts_of(description).1);
            let array = spellings.position(|spelling| spelling.eq_ignore_ascii_case(&access.spelling))?;
            Some(has_same_reads(access, &parallel.describe(array, &access.interpretation).ok()?))
        };

        // A line such as `!$ c = 2*c` changes the weights but not the reads, so the formulas are compared separately.
        let fingerprint = |computation: &Computation| {
            computation.formula.as_ref().ok()?.formula.fingerprints(&|element| element.raw().into()).pop()
        };
        if computation.formula.is_ok() && fingerprint(computation) != parallel.and_then(fingerprint) {
            computation.formula = Err(Obstacle::DependsOnBuild);
        }

        let span = self.tree.statements[computation.statement].span;
        computation
            .withdraw(|access| (is_unchanged(access) != Some(true)).then_some((Reason::ConfigurationsDiffer, span)));
    }
}

pub(super) fn has_conditional_line(view: &FileView<'_>) -> bool {
    view.tree().source.comments.iter().any(|comment| is_conditional_line(view.texts().bytes(comment.span)))
}

fn has_same_reads(access: &ArrayAccess, other: &ArrayAccess) -> bool {
    fn offsets(access: &ArrayAccess) -> BTreeSet<&Offsets> {
        access.reads.iter().map(|read| &read.offsets).collect()
    }
    (access.kind, access.read_once) == (other.kind, other.read_once) && offsets(access) == offsets(other)
}
