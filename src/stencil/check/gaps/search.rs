//! Follows the names of a statement to their declarations and definitions, until it meets a gap.
//!
//! This is a backward slice by names, also into other files. The flow analysis would be more precise, but it is exactly
//! the analysis that a gap misleads.

use std::cell::{OnceCell, RefCell};
use std::collections::VecDeque;
use std::ops::ControlFlow::{self, Break, Continue};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use camfort_diagnostics::{Gap, GapCause};
use camfort_project::workspace::FileView;
use camfort_semantics::names::{ImportOrigin, Symbol, SymbolId, SymbolKind, UnknownReason};
use camfort_source::Span;
use camfort_source::limits::ReachedCutoffs;
use camfort_syntax::visit::Access;
use camfort_syntax::{Name, Reference, StatementId, Tree, Unit, declarative};
use rustc_hash::{FxHashMap, FxHashSet};

use super::file::{IndexedFile, PlacedGap};
use super::gap_at;
use crate::attach::{AttachedSpecification, whole_span};
use crate::check::attributed::AttributedFinding;
use crate::check::claim::Claim;
use crate::check::doubt::references;
use crate::check::evidence::Evidence;
use crate::check::verdict::Verdict;
use crate::computations::{Reason, place_of, statements_on_line};
use crate::formula::Obstacle;
use crate::rules;
use crate::spec::{SpecificationText, SpelledName};

type File<'p> = Rc<IndexedFile<'p>>;

/// Finds the gaps on which the findings of one file depend. It costs nothing until it is first used.
pub(in crate::check) struct GapSearch<'p> {
    view: &'p FileView<'p>,
    /// The cutoffs that the description of the file's computations has reached.
    cutoffs: &'p ReachedCutoffs,
    checked_file: OnceCell<File<'p>>,
    other_files: RefCell<FxHashMap<PathBuf, Option<File<'p>>>>,
}

impl<'p> GapSearch<'p> {
    pub(in crate::check) fn new(view: &'p FileView<'p>, cutoffs: &'p ReachedCutoffs) -> Self {
        GapSearch { view, cutoffs, checked_file: OnceCell::new(), other_files: RefCell::default() }
    }

    /// Returns a gap that may hide the statement which a comment describes, or its loops. `next` is the statement that
    /// seems to follow the comment.
    pub(in crate::check) fn below_comment(&self, text: &SpecificationText, next: StatementId) -> Option<Gap> {
        let file = self.checked_file();
        let tree = self.view.tree();
        let line = statements_on_line(tree, next);
        let start = whole_span(text).start;
        let on_line = file.unread_text(next, |placed| line.contains(&placed.statement) && start < placed.span.start);
        // If the nesting is only a guess, other unread text is the likely cause.
        let is_guessed = file.gaps_around(next).any(|placed| placed.is_structural);
        on_line.or_else(|| file.unread_text(next, |_| is_guessed))
    }

    /// Returns a gap that may hide the statement below the last comment of the file.
    pub(in crate::check) fn at_end(&self) -> Option<Gap> {
        self.checked_file().structural_gap()
    }

    /// Returns a cutoff that may be the only reason for a finding about a statement. `checking` has those that were
    /// reached in judging its claim.
    ///
    /// Results are shared between statements, so any cutoff of the file may have left a claim unchecked. A cutoff gives
    /// a cautious answer, so only one at the statement itself casts doubt on a refutation.
    pub(in crate::check) fn cutoff(
        &self,
        statement: StatementId,
        claim: Option<Claim<'_>>,
        entry: &AttributedFinding,
        checking: &ReachedCutoffs,
    ) -> Option<Gap> {
        let place = place_of(self.view.tree(), statement);
        // The reads do not depend on the formula.
        let mut descriptions =
            claim.iter().flat_map(|claim| claim.computation.total.as_deref().into_iter().chain([claim.computation]));
        let lacks_formula = descriptions.any(|computation| matches!(computation.formula, Err(Obstacle::TooLarge)));
        let local = self.cutoffs.iter().find(|cutoff| cutoff.place.as_ref() == Some(&place));
        let cutoff = match Verdict::from_rule(entry.finding.rule) {
            Verdict::NotChecked => local.or(self.cutoffs.first()),
            Verdict::Holds | Verdict::Fails if lacks_formula || !entry.refutes_claim() => None,
            Verdict::Holds | Verdict::Fails => local,
        };
        let cause = GapCause::Cutoff(checking.first().or(cutoff)?.to_string());
        Some(Gap::at_line(cause, place.0, place.1))
    }

    /// Returns a gap that may be the only reason for a finding about one name in a specification. `claim` is absent if
    /// the statement does not seem to read an array of that name.
    pub(in crate::check) fn for_finding(
        &self,
        attachment: &AttachedSpecification,
        variable: &SpelledName,
        claim: Option<Claim<'_>>,
        entry: &AttributedFinding,
    ) -> Option<Gap> {
        if entry.finding.rule == &rules::UNKNOWN_REGION_VARIABLE {
            return self.nearest_gap(self.checked_file(), attachment.statement);
        }
        if let Some(gap) = self.below_comment(&attachment.text, attachment.statement) {
            return Some(gap);
        }
        // The analysis itself may have stopped at a gap.
        if let Some(Err(undescribed)) = claim.map(|claim| claim.array.access)
            && let Some(gap) = self.checked_file().unread_text(attachment.statement, |placed| {
                if placed.is_include() {
                    undescribed.reason == Reason::MissingInclude
                } else {
                    placed.span.encloses(undescribed.span)
                }
            })
        {
            return Some(gap);
        }
        let array = variable.text.in_lower_case();
        let mut slice = Slice {
            search: self,
            array: array.last_name(),
            evidence: &entry.evidence,
            pending: Vec::new(),
            visited: FxHashSet::default(),
        };
        slice.run(attachment, claim).break_value()
    }

    fn checked_file(&self) -> &File<'p> {
        self.checked_file.get_or_init(|| Rc::new(IndexedFile::new(self.view.clone())))
    }

    fn file(&self, path: &Path) -> Option<File<'p>> {
        if path == self.view.path() {
            return Some(Rc::clone(self.checked_file()));
        }
        let read = || Some(Rc::new(IndexedFile::new(self.view.project().read(path).ok()?)));
        self.other_files.borrow_mut().entry(path.to_owned()).or_insert_with(read).clone()
    }

    /// Returns the file of a module that `user` sees, and its MODULE statement.
    fn module(&self, user: &File<'p>, name: &str) -> Option<(File<'p>, StatementId)> {
        let file = self.file(user.view.names().file_of_module(name)?)?;
        let opening = file.view.tree().units[file.units_named(name).next()?].first;
        Some((file, opening))
    }

    /// Returns the declaration of an imported name: its file, its MODULE statement and its symbol there.
    fn declaration(&self, user: &File<'p>, origin: &ImportOrigin<'_>) -> Option<(File<'p>, StatementId, SymbolId)> {
        let (file, opening) = self.module(user, origin.module)?;
        let symbol = file.view.names().symbol_at(opening, file.view.tree().names.get(origin.name)?)?;
        Some((file, opening, symbol))
    }

    /// Returns the gap that may declare an unknown name. If there is none, the name is a mistake.
    fn source_of(&self, file: &File<'p>, statement: StatementId, name: Name, reason: UnknownReason) -> Option<Gap> {
        if let Some(gap) = file.unparsed_mention(statement, name) {
            return Some(gap);
        }
        if let Some(module) = reason.modules.into_iter().next() {
            let tree = file.view.tree();
            return Some(gap_at(tree, GapCause::MissingModule(module), tree.statements[statement].span));
        }
        let mut modules = reason.incomplete_modules.iter().filter_map(|module| self.module(file, module));
        modules.find_map(|(file, opening)| file.any_gap(opening)).or_else(|| self.nearest_gap(file, statement))
    }

    /// Returns any gap around a statement, in its file, or in the files of the modules that it uses, directly or not.
    /// This is the last resort for a name that must have a declaration somewhere.
    fn nearest_gap(&self, file: &File<'p>, statement: StatementId) -> Option<Gap> {
        if let Some(gap) = file.any_gap(statement) {
            return Some(gap);
        }
        let mut seen = FxHashSet::default();
        let mut pending = VecDeque::from([file.view.path().to_owned()]);
        while let Some(path) = pending.pop_front() {
            let Some(file) = self.file(&path) else { continue };
            if let Some(placed) = file.gaps.first() {
                return Some(placed.gap.clone());
            }
            pending.extend(file.module_files.iter().filter(|&path| seen.insert(path.clone())).cloned());
        }
        None
    }
}

/// The reason to examine a statement.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Interest {
    /// The values of its names matter.
    Values,
    /// It matters only whether the statement reads the array. A variable of a missing module cannot hide a read.
    Reads,
}

/// The search for one finding.
struct Slice<'s, 'p> {
    search: &'s GapSearch<'p>,
    /// The last part of the specified array's name, in lower case.
    array: &'s str,
    evidence: &'s Evidence,
    pending: Vec<(File<'p>, StatementId, Interest)>,
    visited: FxHashSet<(*const IndexedFile<'p>, StatementId, Interest)>,
}

impl<'p> Slice<'_, 'p> {
    fn run(&mut self, attachment: &AttachedSpecification, claim: Option<Claim<'_>>) -> ControlFlow<Gap> {
        let file = self.search.checked_file();
        let tree = file.view.tree();
        stop_at(unexpanded_template(tree, attachment.statement))?;
        if let Some(claim) = claim {
            self.visit_reads(file, claim)?;
        }
        let is_undescribed = claim.is_some_and(|claim| claim.array.access.is_err());

        let first = claim.map_or(attachment.statement, |claim| claim.computation.statement);
        let last = match (claim, attachment.construct_end) {
            (None, Some(end)) => end,
            _ => statements_on_line(tree, first).end - 1,
        };
        stop_at(file.unread_text(first, |placed| first < placed.statement && placed.statement <= last))?;
        // After `#ifndef`, a missing header may have chosen another expansion.
        if is_undescribed && tree.source.statements[first.index()].from_macro {
            stop_at(file.unread_text(first, PlacedGap::is_include))?;
        }
        let parts = claim.iter().flat_map(|claim| claim.computation.parts.iter().copied());
        for statement in parts.chain((first.index()..=last.index()).map(StatementId::new)) {
            match self.evidence {
                Evidence::Reads => {}
                Evidence::AllReads => self.add(file, statement, Interest::Reads),
                Evidence::Formula | Evidence::Values(_) => self.add(file, statement, Interest::Values),
            }
        }

        while let Some((file, statement, interest)) = self.pending.pop() {
            stop_at(unexpanded_template(file.view.tree(), statement))?;
            for (reference, access) in references(file.view.tree(), statement) {
                self.visit_reference(&file, statement, reference, access, interest)?;
            }
        }
        Continue(())
    }

    fn add(&mut self, file: &File<'p>, statement: StatementId, interest: Interest) {
        if self.visited.insert((Rc::as_ptr(file), statement, interest)) {
            self.pending.push((Rc::clone(file), statement, interest));
        }
    }

    /// Visits the known reads of the array, and the left side from which their offsets count.
    fn visit_reads(&mut self, file: &File<'p>, claim: Claim<'_>) -> ControlFlow<Gap> {
        let tree = file.view.tree();
        let statement = claim.computation.statement;
        // The age of an element that a scalar carries depends on the step of the loop.
        if claim.array.access.is_err_and(|undescribed| undescribed.reason == Reason::UnknownAge) {
            claim.computation.loops.iter().for_each(|(_, body)| self.add(file, *body.start(), Interest::Values));
        }
        let reads = claim.array.access.iter().flat_map(|access| &access.reads);
        let mut places = Vec::from_iter(reads.map(|read| (read.statement, read.span)));
        for (target, _) in references(tree, statement).into_iter().filter(|(_, access)| *access == Access::Assigned) {
            // An assigned element belongs to an array whatever its declaration, so only its subscripts matter.
            if is_element(target) {
                places.extend(subscripts(target).map(|span| (statement, span)));
            } else {
                places.push((statement, target.span()));
            }
        }
        for (statement, span) in places {
            for (reference, access) in references_in(tree, statement, span) {
                self.visit_reference(file, statement, reference, access, Interest::Values)?;
            }
        }
        Continue(())
    }

    /// Visits a reference, but not the references in its subscripts.
    fn visit_reference(
        &mut self,
        file: &File<'p>,
        statement: StatementId,
        reference: &Reference,
        access: Access,
        interest: Interest,
    ) -> ControlFlow<Gap> {
        let (tree, resolved) = (file.view.tree(), file.view.names());
        let Some(first) = reference.parts.first() else { return Continue(()) };
        let Some(id) = resolved.symbol_at(statement, first.name.name) else { return Continue(()) };
        let symbol = resolved.symbol(id);
        let name = tree.names.text(symbol.name);
        if let Some(header) = file.loop_of(statement, id) {
            // Most bounds do not matter, but `do m = i - h, i + h` is unrolled for an operator.
            if !loops_in(file, header, tree.statements[header].span).is_empty() {
                self.add(file, header, Interest::Values);
            }
            return Continue(());
        }
        // In `a(i+m)`, one of the two loops is unrolled likewise.
        let sums = subscripts(reference).map(|span| loops_in(file, statement, span)).filter(|loops| loops.len() > 1);
        sums.flatten().for_each(|header| self.add(file, header, interest));

        let is_specified = reference.parts.iter().any(|part| tree.names.text(part.name.name) == self.array);
        if let Some(reason) = resolved.unknown_reason(tree, statement, reference) {
            let is_harmless = interest == Interest::Reads && !is_specified && access != Access::Called;
            match self.search.source_of(file, statement, symbol.name, reason) {
                Some(Gap { cause: GapCause::MissingModule(_), .. }) if is_harmless => return Continue(()),
                gap => stop_at(gap)?,
            }
        }

        // Without its declaration, an array may look like a scalar or an intrinsic function, or not exist at all.
        let is_array = if reference.parts.len() == 1 {
            symbol.shape.is_some()
        } else {
            resolved.type_of(tree, statement, reference).is_some()
        };
        if is_specified && !is_array && !matches!(symbol.kind, SymbolKind::AssociateName { .. }) {
            stop_at(self.search.nearest_gap(file, statement))?;
        }
        if matches!(symbol.kind, SymbolKind::Intrinsic) {
            return Continue(());
        }
        // An unparsed declaration would hide the name of the host.
        if resolved.unit_of_scope(symbol.scope) != tree.unit_of[statement] {
            stop_at(file.unparsed_mention(statement, symbol.name))?;
        }
        stop_at(unread_allocation(file, reference, symbol))?;

        if !matches!(symbol.kind, SymbolKind::Variable) || self.needs_definitions(symbol, name, reference) {
            return self.visit_symbol(file, statement, id, interest);
        }
        let is_scalar_component = symbol.shape.is_none() && reference.parts.iter().all(|part| part.lists.is_empty());
        if is_scalar_component { stop_at(unread_definition(file, statement, id)) } else { Continue(()) }
    }

    /// Returns whether the meaning of a reference to a variable depends on more than its type and rank. That is so for
    /// a scalar, a table of weights or of offsets, and a section of an array with unknown lower bounds.
    fn needs_definitions(&self, symbol: &Symbol, name: &str, reference: &Reference) -> bool {
        if self.is_table(name) || symbol.type_.is_some_and(|type_| type_.is_integer()) {
            return true;
        }
        match &symbol.shape {
            Some(shape) => !is_element(reference) && shape.bounds.iter().any(|bounds| bounds.lower.is_none()),
            None => reference.parts.len() == 1,
        }
    }

    fn is_table(&self, name: &str) -> bool {
        matches!(self.evidence, Evidence::Values(unknowns) if unknowns.iter().any(|value| value.mentions(name)))
    }

    /// Visits the declaration and the definitions of a name that a statement uses.
    fn visit_symbol(
        &mut self,
        file: &File<'p>,
        statement: StatementId,
        id: SymbolId,
        interest: Interest,
    ) -> ControlFlow<Gap> {
        let (tree, resolved) = (file.view.tree(), file.view.names());
        let symbol = resolved.symbol(id);
        let name = tree.names.text(symbol.name);
        if matches!(symbol.kind, SymbolKind::Parameter(Some(_))) {
            return Continue(());
        }
        if let Some(origin) = resolved.origin(tree, id)
            && let Some((module_file, opening, declared)) = self.search.declaration(file, &origin)
            && module_file.view.names().origin(module_file.view.tree(), declared).is_none()
        {
            self.visit_symbol(&module_file, opening, declared, interest)?;
        }

        match &symbol.kind {
            SymbolKind::StatementFunction { statement } | SymbolKind::AssociateName { statement, .. } => {
                self.add(file, *statement, interest);
            }
            SymbolKind::Generic { specifics, .. } => {
                specifics.iter().try_for_each(|specific| self.visit_procedure(file, specific, interest))?;
            }
            SymbolKind::Function { .. } | SymbolKind::Subroutine { .. } | SymbolKind::ExternalProcedure => {
                self.visit_procedure(file, name, interest)?;
                let path = file.view.project().index().file_of_external_function(name);
                if let Some(external_file) = path.and_then(|path| self.search.file(path)) {
                    self.visit_procedure(&external_file, name, interest)?;
                }
            }
            _ => self.add_definitions(file, statement, id, interest),
        }
        stop_at(unread_definition(file, statement, id))
    }

    /// Adds the statements that give a variable or a constant its value, or an array its bounds.
    fn add_definitions(&mut self, file: &File<'p>, user: StatementId, id: SymbolId, interest: Interest) {
        let symbol = file.view.names().symbol(id);
        let is_constant = matches!(symbol.kind, SymbolKind::Parameter(_));
        let needs_value = symbol.shape.is_none() || self.is_table(file.view.tree().names.text(symbol.name));
        let nest = file.nest_of(user);
        for &(statement, access) in file.definitions(id) {
            let is_needed = match access {
                Access::Declared => is_constant || symbol.is_saved || symbol.shape.is_some(),
                Access::Allocated | Access::PointerAssigned => true,
                // The analysis follows a call only within the loops of a formula.
                Access::Argument => needs_value && !is_constant && !symbol.is_input() && nest.contains(&statement),
                _ => needs_value,
            };
            if is_needed {
                self.add(file, statement, interest);
            }
        }
    }

    /// Adds the bodies of the procedures that have a lower-case name.
    fn visit_procedure(&mut self, file: &File<'p>, name: &str, interest: Interest) -> ControlFlow<Gap> {
        let tree = file.view.tree();
        for unit in file.units_named(name) {
            let Unit { first, last, .. } = tree.units[unit];
            stop_at(file.unread_text(first, |placed| first < placed.statement && placed.statement <= last))?;
            let statements = (first.index()..=last.index()).map(StatementId::new);
            for statement in statements.filter(|&id| !matches!(tree.statements[id].kind, declarative!())) {
                self.add(file, statement, interest);
            }
        }
        Continue(())
    }
}

/// Returns unread text that may complete the declaration of a name, or change its value before a statement uses it.
fn unread_definition(file: &IndexedFile<'_>, user: StatementId, id: SymbolId) -> Option<Gap> {
    let (tree, resolved) = (file.view.tree(), file.view.names());
    let symbol = resolved.symbol(id);
    let is_variable = matches!(symbol.kind, SymbolKind::Variable);
    let is_settled = matches!(symbol.kind, SymbolKind::Parameter(_)) || symbol.kind.interface().is_some();
    if is_settled || is_variable && symbol.is_input() {
        return None;
    }
    if let Some(gap) = file.unparsed_mention(user, symbol.name) {
        return Some(gap);
    }

    // A name that gets no value here may get one from any include file, as a constant or a statement function does.
    let assignment = file.definitions(id).iter().find(|(_, access)| is_variable && access.requires_variable());
    let first = match assignment {
        Some(&(statement, _)) => statement.min(user),
        None if is_variable && symbol.is_dummy || resolved.origin(tree, id).is_some() => user,
        None if let Some(gap) = file.unread_text(user, |placed| placed.may_declare) => {
            return Some(gap);
        }
        None => user,
    };
    let (start, end) = (*file.nest_of(first).start(), *file.nest_of(user).end());
    file.unread_text(user, |placed| start < placed.statement && placed.statement <= end)
}

/// Returns an unparsed statement in any procedure of a file that may give a section or a whole array its lower bounds.
fn unread_allocation(file: &IndexedFile<'_>, reference: &Reference, symbol: &Symbol) -> Option<Gap> {
    let is_deferred = symbol.shape.iter().flat_map(|shape| &shape.bounds).any(|bounds| bounds.lower.is_none());
    if is_element(reference) || reference.parts.len() == 1 && (symbol.is_dummy || !is_deferred) {
        return None;
    }
    let name = reference.parts.last()?.name.name;
    file.gaps.iter().find(|placed| file.mentions(placed, name)).map(|placed| placed.gap.clone())
}

/// Returns the gap of an executable statement with an expression of fypp, which may hide any read.
fn unexpanded_template(tree: &Tree, id: StatementId) -> Option<Gap> {
    let statement = &tree.statements[id];
    let is_gap = tree.is_fypp_generated(id) && !matches!(statement.kind, declarative!());
    is_gap.then(|| gap_at(tree, GapCause::Unexpanded, statement.span))
}

fn stop_at(gap: Option<Gap>) -> ControlFlow<Gap> {
    gap.map_or(Continue(()), Break)
}

/// Returns the headers of the loops whose variables are read within a span of a statement.
fn loops_in(file: &IndexedFile<'_>, statement: StatementId, span: Span) -> Vec<StatementId> {
    let references = references_in(file.view.tree(), statement, span).filter(|(_, access)| *access == Access::Read);
    let symbols =
        references.filter_map(|(reference, _)| file.view.names().symbol_at(statement, reference.as_name()?.name));
    symbols.filter_map(|symbol| file.loop_of(statement, symbol)).collect()
}

/// Returns the spans of a reference's subscripts and arguments, without the ranges.
fn subscripts(reference: &Reference) -> impl Iterator<Item = Span> {
    let items = reference.parts.iter().flat_map(|part| &part.lists).flat_map(|list| &list.items);
    items.filter_map(|item| Some(item.expression()?.span))
}

/// Returns whether a reference has subscripts, and none of them is a range.
fn is_element(reference: &Reference) -> bool {
    let mut items = reference.parts.iter().flat_map(|part| &part.lists).flat_map(|list| &list.items).peekable();
    items.peek().is_some() && items.all(|item| item.expression().is_some())
}

fn references_in(tree: &Tree, statement: StatementId, span: Span) -> impl Iterator<Item = (&Reference, Access)> {
    references(tree, statement).into_iter().filter(move |(reference, _)| span.encloses(reference.span()))
}
