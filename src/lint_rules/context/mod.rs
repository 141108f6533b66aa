//! What a rule may ask about a file and its procedures.
//!
//! Every answer is computed on first use, and is then shared by all families. A *procedure* is any unit with
//! executable statements, so a main program is one too.

mod mentions;

pub use mentions::{Mention, MentionContext, Mentions, SubscriptSite};

use std::cell::OnceCell;

use camfort_project::workspace::FileView;
use camfort_semantics::flow::UnitFlow;
use camfort_semantics::names::Resolved;
use camfort_semantics::values::accesses::{FileAccesses, OuterConstants, UnitAccesses};
use camfort_syntax::{StatementId, Tree, UnitId};
use oxc_index::IndexVec;

/// One preprocessor configuration of a file.
pub struct FileContext<'t> {
    /// The file in its project.
    pub view: &'t FileView<'t>,
    accesses: OnceCell<FileAccesses<'t>>,
    accesses_in_any_build: OnceCell<FileAccesses<'t>>,
    procedures: OnceCell<IndexVec<UnitId, ProcedureFacts<'t>>>,
}

#[derive(Default)]
struct ProcedureFacts<'t> {
    mentions: OnceCell<Mentions<'t>>,
    flow: OnceCell<UnitFlow>,
}

impl<'t> FileContext<'t> {
    /// Creates the context of a file. Nothing is parsed or analysed yet.
    pub fn new(view: &'t FileView<'t>) -> Self {
        let (accesses, accesses_in_any_build, procedures) = Default::default();
        FileContext { view, accesses, accesses_in_any_build, procedures }
    }

    pub fn tree(&self) -> &'t Tree {
        self.view.tree()
    }

    /// Returns the meaning of each name.
    pub fn names(&self) -> &'t Resolved {
        self.view.names()
    }

    /// Returns the procedures in source order.
    pub fn procedures(&self) -> impl Iterator<Item = ProcedureContext<'_, 't>> {
        self.tree().executable_units().into_iter().map(|id| ProcedureContext { file: self, id })
    }

    /// Returns the accesses of all procedures, with every named constant replaced by its value.
    pub fn accesses(&self) -> &FileAccesses<'t> {
        self.accesses.get_or_init(|| FileAccesses::of_procedures(self.view.procedures(), OuterConstants::Folded))
    }

    /// Returns the accesses of all procedures, with the named constants of other scopes treated as unknown. Such
    /// constants are often chosen for each build.
    pub fn accesses_in_any_build(&self) -> &FileAccesses<'t> {
        let new = || FileAccesses::of_procedures(self.view.procedures(), OuterConstants::Symbolic);
        self.accesses_in_any_build.get_or_init(new)
    }
}

/// One procedure of a file.
#[derive(Clone, Copy)]
pub struct ProcedureContext<'f, 't> {
    pub file: &'f FileContext<'t>,
    /// The procedure's unit in the syntax tree.
    pub id: UnitId,
}

impl<'f, 't> ProcedureContext<'f, 't> {
    /// Returns the statements in source order, without those of contained procedures.
    pub fn statements(self) -> &'f [StatementId] {
        self.file.accesses().procedures.statements(self.id)
    }

    /// Returns whether the procedure and its callees in the file are the same as in an earlier configuration. A rule
    /// that reads only these would repeat its findings.
    pub fn is_repeated(self) -> bool {
        let view = self.file.view;
        view.repeats(self.id)
            && !view.repetitions(self.file.accesses().procedures.with_callees(vec![self.id])).is_empty()
    }

    /// Returns the references in the executable statements, by statement and by variable.
    pub fn mentions(self) -> &'f Mentions<'t> {
        let new = || Mentions::new(self.file.tree(), self.file.names(), self.statements());
        self.facts().mentions.get_or_init(new)
    }

    /// Returns the control flow, the loops and the data flow, with the implicit effects.
    pub fn flow(self) -> &'f UnitFlow {
        self.facts().flow.get_or_init(|| {
            let procedures = &self.file.accesses().procedures;
            let mut flow = procedures.flow(self.id);
            flow.effects = procedures.with_implicit_effects(self.id, flow.effects);
            flow
        })
    }

    /// Returns the reads and writes, each with its symbolic subscripts and its path condition.
    pub fn accesses(self) -> &'f UnitAccesses {
        self.file.accesses().unit(self.id)
    }

    fn facts(self) -> &'f ProcedureFacts<'t> {
        let new = || self.file.tree().units.iter().map(|_| ProcedureFacts::default()).collect();
        &self.file.procedures.get_or_init(new)[self.id]
    }
}
