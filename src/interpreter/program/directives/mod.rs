//! The OpenMP and OpenACC directives of a file, with a *plan* of what each does in a run.
//!
//! - *team*: the threads or gangs that run some statements at once;
//! - *kernel*: a region that runs on the device;
//! - *divided loop*: a loop whose iterations may run at once.
//!
//! `code` lists the directives and clauses that are modelled, and `plan` defines the plans. This file decides who runs
//! the statements. `sharing` finds the private variables, `data` the transfers, `independence` the statements that
//! a test need not run, and `proof` the loops that need no run at all.

mod code;
mod data;
mod independence;
pub mod plan;
mod proof;
pub(crate) mod sharing;

use std::hash::BuildHasher;

use camfort_project::workspace::FileView;
use camfort_source::{MacroOverride, MacroSetting, OPENACC_MACRO, contains_word, limits};
use camfort_syntax::directives::DirectiveApi::{self, OpenAcc, OpenMp};
use camfort_syntax::directives::DirectiveLeaf::{self, *};
use camfort_syntax::directives::{Clause, DirectiveId, Directives, ParsedDirective};
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{Expression, ExpressionKind, Identifier, StatementId, forms, statement_ids};
use rustc_hash::FxBuildHasher;

use self::code::DATA_DIRECTIVES;
pub use self::code::{ParallelCode, Treatment};
use self::plan::{Division, Operand, Plan, QueueName, Soloist};
pub use self::proof::RoundedReduction;
use super::{File, Program};
use crate::hash::hash_text;

/// Returns whether a directive starts a region that runs on the device.
pub fn is_kernel(directive: &ParsedDirective) -> bool {
    let starts_kernel = |leaf: &DirectiveLeaf| match directive.api {
        OpenAcc => matches!(leaf, Parallel | Kernels | Serial),
        OpenMp => *leaf == Target,
    };
    directive.leaves.iter().any(starts_kernel)
}

/// Returns whether a directive only moves data, or waits for the device.
pub fn is_about_data(directive: &ParsedDirective) -> bool {
    directive.leaves.first().is_some_and(|leaf| DATA_DIRECTIVES.contains(&leaf.name()))
}

/// Returns whether a directive is a kernel, moves data or declares it.
pub fn concerns_device(directive: &ParsedDirective) -> bool {
    is_kernel(directive) || is_about_data(directive) || matches!(&*directive.name(), "declare" | "declare target")
}

/// Returns whether a text has the words of a directive for the device.
pub fn may_use_device(text: &[u8], standard: DirectiveApi) -> bool {
    match standard {
        OpenAcc => contains_word(text, b"$acc"),
        // TARGET is an attribute too, so it must follow the sentinel, unless a macro may put it there.
        OpenMp => {
            let may_give_target = |line: &[u8]| match line.trim_ascii_start() {
                [b'#', rest @ ..] => contains_word(rest, b"define") || rest.starts_with(b":"),
                _ => contains_word(line, b"$omp") && contains_word(line, b"target"),
            };
            contains_word(text, b"$omp")
                && contains_word(text, b"target")
                && text.split(|&byte| byte == b'\n').any(may_give_target)
        }
    }
}

/// Returns whether a line for the preprocessor follows a continued directive.
fn has_hidden_continuation(text: &[u8]) -> bool {
    let lines = Vec::from_iter(text.split(|&byte| byte == b'\n').map(<[u8]>::trim_ascii));
    lines.array_windows().any(|[line, next]| line.starts_with(b"!$") && line.ends_with(b"&") && next.starts_with(b"#"))
}

impl Program<'_> {
    /// Returns the same program as a compiler with a standard sees it.
    pub fn built_with(&self, standard: DirectiveApi) -> Self {
        let mut configuration = self.configuration.clone();
        match standard {
            OpenMp => configuration.has_openmp = true,
            OpenAcc => {
                configuration = configuration.with_override(OPENACC_MACRO.0, MacroSetting::Exact(OPENACC_MACRO.1))
            }
        }
        for needed in
            self.needed_macros[standard as usize].get_or_init(|| limits::ignore(|| self.find_needed_macros(standard)))
        {
            if configuration.overrides.iter().all(|known| known.name != needed.name) {
                configuration.overrides.push(needed.clone());
            }
        }
        self.in_configuration(configuration)
    }

    /// Returns the macros without which a directive for the device is malformed, as if `#ifdef` hides its last line.
    fn find_needed_macros(&self, standard: DirectiveApi) -> Vec<MacroOverride> {
        let is_malformed = |view: &FileView<'_>| {
            Directives::parse(view.tree())
                .all
                .iter()
                .any(|one| one.api == standard && one.fault.is_some() && concerns_device(one))
        };
        let paths =
            self.project.files_with_text(|text| may_use_device(text, standard) && has_hidden_continuation(text));
        let views = paths.into_iter().filter_map(|path| self.project.read(path).ok()).filter(is_malformed);
        let builds = views.filter_map(|view| view.all_builds().into_iter().find(|build| !is_malformed(build)));
        builds.flat_map(|build| build.configuration().overrides.clone()).collect()
    }

    /// Returns whether a file has the text that a compiler with a standard sees, such as that after `#ifdef _OPENACC`.
    pub fn is_built_with(&self, file: &File, standard: DirectiveApi) -> bool {
        let Ok(view) = self.project.read(self.paths[file.id]) else { return true };
        let (view, source) = (view.in_configuration(self.configuration.clone()), &file.tree.source);
        match standard {
            OpenMp => source.has_openmp || !view.depends_on_openmp(),
            OpenAcc => {
                let is_same = |with_macro: FileView<'_>| with_macro.configuration() == view.configuration();
                source.dialect.openacc == Some(true) || view.with_openacc().is_none_or(is_same)
            }
        }
    }
}

impl File {
    /// Returns whether a directive has an effect only inside a parallel region or a kernel.
    pub fn needs_team(&self, id: DirectiveId) -> bool {
        !self.parallel_code().directives.all[id].is_end && self.plan(id).needs_team
    }

    /// Returns the plan of a directive.
    pub fn plan(&self, id: DirectiveId) -> &Plan {
        let code = self.parallel_code();
        code.plans[id].get_or_init(|| Planner { file: self, code, id }.plan())
    }
}

/// One directive in its file.
#[derive(Clone, Copy)]
struct Planner<'f> {
    file: &'f File,
    code: &'f ParallelCode,
    id: DirectiveId,
}

impl<'f> Planner<'f> {
    fn plan(self) -> Plan {
        let directive = self.directive();
        let has = |leaves: &[DirectiveLeaf]| leaves.iter().any(|&leaf| directive.has_leaf(leaf));
        let end = self.code.region(self.id).and_then(|region| Some(&self.code.directives.all[region.end?]));
        let waits = end.into_iter().chain([directive]).all(|line| line.clause("nowait").is_none());
        let is_kernel = is_kernel(directive);
        let is_for_device = is_kernel || is_about_data(directive);
        let starts_team = self.starts_team();

        let lock_name = || directive.clause("critical").map_or("", |clause| &clause.modifiers);
        let (variables, inputs) = self.variables();
        let is_final = |clause: &Clause| clause.name == "finalize" || clause.has_modifier("delete");
        // `if(parallel: n > 9)` does not decide where a combined TARGET construct runs.
        let is_about_device =
            |clause: &&Clause| clause.name == "if" && !matches!(clause.modifiers.trim(), "parallel" | "simd");
        let condition = directive.clauses.iter().find(is_about_device).and_then(|clause| clause.items.first());
        Plan {
            is_modelled: self.code.treatment(self.id) == Treatment::Executed,
            needs_team: !is_for_device && !starts_team && directive.leaves != [Simd],
            starts_team,
            may_have_one_gang: starts_team && directive.api == OpenAcc && !self.asks_for_gangs(),
            is_kernel,
            division: self.division(),
            soloist: (has(&[Master, Masked]).then_some(Soloist::Primary))
                .or(has(&[Single, Section, Sections, Workshare]).then_some(Soloist::Any)),
            lock: has(&[Atomic, Critical]).then(|| hash_text(&*format!("{} {}", directive.name(), lock_name()))),
            has_barrier: directive.api == OpenMp
                && waits
                && has(&[Barrier, Do, Loop, Sections, Single, Workshare])
                && !self.divides_among_teams(),
            is_run_by_all_teams: !starts_team && directive.has_leaf(Distribute),
            data: self.data_items(&variables),
            variables,
            inputs,
            is_exit: directive.name().ends_with("exit data"),
            is_final: directive.clauses.iter().any(is_final),
            // OpenMP ignores an update of absent data.
            is_optional: directive.clause("if_present").is_some() || directive.api == OpenMp,
            queue: directive.clause("async").map(|clause| self.queue_name(clause.items.first())),
            awaited: self.awaited_queues(),
            condition: condition.filter(|_| is_for_device).map(|condition| self.operand(condition)),
        }
    }

    fn directive(self) -> &'f ParsedDirective {
        &self.code.directives.all[self.id]
    }

    /// Returns the governed statements.
    fn statements(self) -> impl Iterator<Item = StatementId> + use<> {
        self.code.region(self.id).map(|region| statement_ids(&region.statements)).into_iter().flatten()
    }

    /// Returns this directive, and those of the regions around it from the inside out.
    fn and_outer(self) -> impl Iterator<Item = Planner<'f>> {
        std::iter::successors(Some(self), |inner| {
            let parent = inner.code.region(inner.id)?.parent?;
            Some(Planner { id: inner.code.directives.regions[parent].directive, ..*inner })
        })
    }

    /// Returns this directive, and the directives of its standard inside its region.
    fn and_inner(self) -> impl Iterator<Item = Planner<'f>> {
        let range = self.code.region(self.id).map(|region| region.statements.clone());
        let directives = range.into_iter().flat_map(move |range| self.code.before(range));
        let inner = directives.filter(move |(id, other)| *id >= self.id && other.api == self.directive().api);
        inner.map(move |(id, _)| Planner { id, ..self })
    }

    fn starts_team(self) -> bool {
        let directive = self.directive();
        if directive.api == OpenMp {
            // The threads of DISTRIBUTE PARALLEL DO share one loop with those of all other teams.
            return directive.has_leaf(Parallel) && !directive.has_leaf(Distribute) || directive.has_leaf(Teams);
        }
        let has_one_gang = self.constant("num_gangs") == Some(1)
            || directive.has_leaf(Loop)
                && !self.divides_loop()
                && self.and_inner().all(|inner| inner.directive().clause("gang").is_none());
        directive.has_leaf(Parallel) && !has_one_gang
    }

    fn asks_for_gangs(self) -> bool {
        let divides_among_gangs = |inner: Planner<'_>| inner.divides_loop() && !inner.has_only_lanes();
        self.directive().clause("num_gangs").is_some() || self.and_inner().any(divides_among_gangs)
    }

    /// Returns whether a loop of OpenACC is divided only among the workers or the lanes of each gang.
    fn has_only_lanes(self) -> bool {
        let has = |name| self.directive().clause(name).is_some();
        self.directive().api == OpenAcc && !has("gang") && (has("worker") || has("vector"))
    }

    /// Returns whether a loop of OpenMP is divided among teams, which never wait for each other.
    fn divides_among_teams(self) -> bool {
        let is_league = |outer: Planner<'_>| outer.directive().has_leaf(Teams) && !outer.directive().has_leaf(Parallel);
        let binds_to_teams = || self.and_outer().find(|outer| outer.starts_team()).is_some_and(is_league);
        self.directive().has_leaf(Distribute) || self.directive().has_leaf(Loop) && binds_to_teams()
    }

    fn divides_loop(self) -> bool {
        let directive = self.directive();
        let has = |name| directive.clause(name).is_some();
        if directive.api == OpenMp {
            return [Distribute, Do, Loop, Simd].iter().any(|&leaf| directive.has_leaf(leaf));
        }
        let is_under = |leaf| self.and_outer().any(|outer| outer.directive().has_leaf(leaf));
        let is_independent = has("independent") || !is_under(Kernels) && !has("auto");
        directive.has_leaf(Loop) && is_independent && !has("seq") && !is_under(Serial)
    }

    fn division(self) -> Option<Division> {
        let directive = self.directive();
        let tiles = directive.clause("tile").map(|clause| clause.modifiers.split(',').count() as i64);
        let count = self.constant("collapse").or(tiles).unwrap_or(1).max(1) as usize;
        let is_loop = |&id: &StatementId| !self.file.tree.statements[id].kind.loop_controls().is_empty();
        let has_gangs = || self.and_outer().any(|outer| outer.starts_team() && outer.asks_for_gangs());
        self.divides_loop().then(|| Division {
            headers: self.statements().filter(is_loop).take(count).collect(),
            is_simd: directive.leaves.iter().all(|leaf| matches!(leaf, Simd | Target)),
            is_repeated_by_gangs: self.has_only_lanes() && has_gangs(),
            has_two_levels: directive.has_leaf(Distribute)
                && directive.has_leaf(Parallel)
                && !directive.has_leaf(Teams),
            schedule: self.schedule(),
        })
    }

    /// Returns a hash of the clauses that give each iteration to a worker, if they fix that.
    fn schedule(self) -> Option<u64> {
        let directive = self.directive();
        let is_static = match directive.api {
            OpenAcc => true,
            OpenMp if directive.has_leaf(Distribute) => self.word("dist_schedule") == Some("static"),
            OpenMp if directive.has_leaf(Loop) => {
                !directive.clause("order").is_some_and(|order| order.modifiers.contains("unconstrained"))
            }
            OpenMp => self.word("schedule").is_none_or(|kind| kind == "static"),
        };
        let levels = ["gang", "worker", "vector"].map(|level| directive.clause(level).is_some());
        let chunks =
            ["schedule", "dist_schedule"].map(|name| Some(self.operand(directive.clause(name)?.items.get(1)?).text));
        is_static.then(|| FxBuildHasher.hash_one((directive.has_leaf(Loop), levels, chunks)))
    }

    fn awaited_queues(self) -> Option<Vec<QueueName>> {
        let directive = self.directive();
        let items = directive.clause("wait").map(|clause| &clause.items[..]);
        let items = items.or((directive.name() == "wait").then_some(&[]))?;
        Some(items.iter().map(|item| self.queue_name(Some(item))).collect())
    }

    fn queue_name(self, item: Option<&Expression>) -> QueueName {
        item.map_or(QueueName::Default, |item| QueueName::Given(self.operand(item)))
    }

    fn operand(self, expression: &Expression) -> Operand {
        let text = self.file.tree.source.texts.bytes(expression.span).iter().filter(|byte| **byte != b' ');
        let text = Vec::from_iter(text.map(u8::to_ascii_lowercase));
        Operand { expression: expression.clone(), text: text.into(), is_known: self.is_known(expression) }
    }

    /// Returns the word in a clause such as `default(none)`.
    fn word(self, clause: &str) -> Option<&'f str> {
        Some(self.code.directives.names.text(forms::as_name(self.directive().clause(clause)?.items.first()?)?))
    }

    /// Returns the constant in a clause such as `collapse(2)`.
    fn constant(self, clause: &str) -> Option<i64> {
        let value = self.directive().clause(clause)?.items.first().filter(|value| self.is_known(value))?;
        self.file.context(self.directive().next_statement).integer_constant(value)
    }

    /// Returns whether a statement of the file has a name too. Any other name cannot be looked up.
    fn is_in_tree(self, name: Identifier) -> bool {
        self.file.tree.names.get(self.code.directives.names.text(name.name)).is_some()
    }

    /// Returns whether all names of an expression in a clause can be looked up.
    fn is_known(self, expression: &Expression) -> bool {
        let mut is_known = true;
        walk_subexpressions(expression, &mut |operand| {
            if let ExpressionKind::Reference(reference) = &operand.kind {
                let keywords = reference.parts.iter().flat_map(|part| &part.lists).flat_map(|list| &list.items);
                let mut names =
                    reference.parts.iter().map(|part| part.name).chain(keywords.filter_map(|item| item.keyword));
                is_known &= names.all(|name| self.is_in_tree(name));
            }
        });
        is_known
    }
}
