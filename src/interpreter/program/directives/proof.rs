//! Shows from the text alone that a parallel loop computes what its serial form does.
//!
//! Each variable that a divided loop writes must be a private scalar, a reduction, or an array of which no two
//! iterations share an element. Whatever is not listed here as safe leaves the loop to the runs.

use std::ops::Range;

use camfort_semantics::flow::FirstAccess;
use camfort_semantics::names::{PartClass, SymbolId, SymbolKind, TypeCategory};
use camfort_semantics::values::accesses::{AccessLoopId, DataAccess, Liveness};
use camfort_source::Span;
use camfort_syntax::directives::DirectiveApi::{OpenAcc, OpenMp};
use camfort_syntax::directives::DirectiveLeaf::{Loop, Parallel, Teams};
use camfort_syntax::directives::{DirectiveApi, DirectiveId};
use camfort_syntax::intrinsics::IntrinsicClass;
use camfort_syntax::reductions::has_only_reduction_operators;
use camfort_syntax::visit::walk_references;
use camfort_syntax::{ConstructKind, DoControl, Reference, StatementId, StatementKind, statement_ids};

use super::Planner;
use super::plan::{DataAction, DataItem, PrivateVariable, Reduction, Sharing};
use crate::program::accesses::direct_access;
use crate::program::{Entity, Program, ProgramUnit};

/// A reduction of reals, whose rounding depends on the threads.
#[derive(Clone, Debug)]
pub struct RoundedReduction {
    /// The variable in lower case.
    pub name: String,
    /// Its clause.
    pub clause: Span,
}

impl<'p> ProgramUnit<'p> {
    /// Returns the reductions that round, if the loops under some nested directives are independent. The first
    /// directive encloses the others.
    pub fn independent_loops(
        self,
        program: &'p Program<'p>,
        liveness: &Liveness<'_>,
        directives: &[DirectiveId],
    ) -> Option<Vec<RoundedReduction>> {
        let (file, code) = (self.file, self.file.parallel_code());
        let openers = directives.iter().filter(|&&id| !code.directives.all[id].is_end);
        let nest = Vec::from_iter(openers.map(|&id| Planner { file, code, id }));
        let statements = code.region(nest.first()?.id)?.statements.clone();
        let proof = Proof { program, unit: self, liveness, nest: &nest, statements };
        if !proof.holds() {
            return None;
        }

        let rounded = |variable: &PrivateVariable| {
            let entity = Entity { file, id: variable.symbol };
            let rounds = matches!(variable.sharing, Sharing::Reduction(reduction) if reduction.rounds());
            (rounds && entity.symbol().type_.is_none_or(|type_| !type_.is_integer()))
                .then(|| RoundedReduction { name: entity.name().to_owned(), clause: variable.span })
        };
        Some(nest.iter().flat_map(|planner| &file.plan(planner.id).variables).filter_map(rounded).collect())
    }

    /// Returns whether a build with a standard may use the value that a variable has after some statements. A later
    /// region with its own copy of the variable does not.
    pub fn is_used_after(
        self,
        liveness: &Liveness<'_>,
        statements: &Range<StatementId>,
        symbol: SymbolId,
        standard: DirectiveApi,
    ) -> bool {
        let has_unset_copy = |variable: &PrivateVariable| {
            variable.symbol == symbol
                && matches!(variable.sharing, Sharing::Listed { is_first: false, .. } | Sharing::Index { .. })
        };
        let mut regions = Vec::new();
        for (id, _) in self.directives().filter(|(_, directive)| directive.api == standard && !directive.is_end) {
            let Some(region) = self.file.parallel_code().region(id).map(|region| &region.statements) else { continue };
            let is_around = region != statements && region.start <= statements.start && statements.end <= region.end;
            if !is_around && self.file.plan(id).variables.iter().any(has_unset_copy) {
                regions.push(region);
            }
        }
        liveness.is_live_after_except(statements, symbol, |id| regions.iter().any(|region| region.contains(&id)))
    }
}

struct Proof<'a, 'p> {
    program: &'p Program<'p>,
    unit: ProgramUnit<'p>,
    liveness: &'a Liveness<'a>,
    /// The directives without their ENDs, the outermost first.
    nest: &'a [Planner<'p>],
    statements: Range<StatementId>,
}

impl<'p> Proof<'_, 'p> {
    fn holds(&self) -> bool {
        self.nest.iter().all(|&planner| self.is_plain_directive(planner))
            && self.consists_of_loops()
            && statement_ids(&self.statements).all(|id| self.is_plain_statement(id))
            && self.nest.iter().all(|&planner| self.has_sound_copies(planner))
            && self.loops().all(|planner| self.is_independent(planner))
            && self.has_plain_transfers()
    }

    fn loops(&self) -> impl Iterator<Item = Planner<'p>> {
        self.nest.iter().copied().filter(|planner| planner.divides_loop())
    }

    fn accesses(&self, statements: &Range<StatementId>) -> &[DataAccess] {
        self.liveness.accesses().accesses_in(statements.start..=statements.end - 1)
    }

    fn is_written(&self, symbol: SymbolId) -> bool {
        self.accesses(&self.statements)
            .iter()
            .any(|access| access.variable.symbol == symbol && access.kind.may_change())
    }

    fn is_kernel(&self) -> bool {
        self.unit.file.plan(self.nest[0].id).is_kernel
    }

    /// Returns whether a directive only starts a team or a kernel, or governs a loop.
    fn is_plain_directive(&self, planner: Planner<'_>) -> bool {
        let plan = self.unit.file.plan(planner.id);
        // Each gang would run all of a loop that is only divided among its lanes.
        let is_repeated = plan.division.as_ref().is_some_and(|division| division.is_repeated_by_gangs)
            && !planner.and_outer().skip(1).any(Planner::divides_loop);
        let is_sequential = planner.directive().api == OpenAcc && planner.directive().has_leaf(Loop);
        plan.is_modelled
            && (plan.starts_team || plan.is_kernel || plan.division.is_some() || is_sequential)
            && !planner.range().is_empty()
            && !is_repeated
            && plan.soloist.is_none()
            && plan.queue.is_none()
            && plan.condition.is_none()
    }

    /// Returns whether every team does nothing but share the work of divided loops, one after the other.
    fn consists_of_loops(&self) -> bool {
        let file = self.unit.file;
        let mut teams = self.nest.iter().filter(|planner| planner.id == self.nest[0].id || planner.starts_team());
        teams.all(|&team| {
            let Range { start: mut next, end } = team.range();
            while next < end {
                let shares_work = |planner: &Planner<'_>| {
                    let is_simd = file.plan(planner.id).division.as_ref().is_some_and(|division| division.is_simd);
                    let nearest_team = planner.and_outer().find(|outer| outer.starts_team()).map(|outer| outer.id);
                    // The threads of DO share the work of one team, and all teams repeat it.
                    let fits = planner.directive().api == OpenAcc
                        || planner.starts_team()
                        || team.directive().has_leaf(Teams) == planner.divides_among_teams();
                    planner.range().start == next
                        && (!team.starts_team() || nearest_team == Some(team.id) && !is_simd && fits)
                };
                let Some(divided) = self.loops().find(shares_work) else { return false };
                next = divided.range().end;
                if next < end && !file.plan(divided.id).has_barrier {
                    return false;
                }
            }
            true
        })
    }

    /// Returns whether a statement only computes, with variables that have no other names.
    #[expect(clippy::wildcard_enum_match_arm, reason = "any other statement leaves the loop to the runs")]
    fn is_plain_statement(&self, id: StatementId) -> bool {
        use StatementKind as Kind;
        let file = self.unit.file;
        let statement = &file.tree.statements[id];
        let is_plain_kind = match statement.kind.executed_statement() {
            Kind::Do { control, .. } => !matches!(control, DoControl::Concurrent(_)),
            Kind::Assignment { .. } | Kind::Continue | Kind::End { .. } => true,
            Kind::IfThen(_) | Kind::ElseIf(..) | Kind::Else(_) | Kind::SelectCase(_) | Kind::Case { .. } => true,
            Kind::WhereConstruct(_) | Kind::ElseWhere(..) => true,
            kind @ (Kind::Cycle(_) | Kind::Exit(_)) => file.left_construct(id).is_some_and(|left| {
                let around = self.loops().filter(|divided| divided.range().contains(&id));
                let innermost = around.flat_map(|divided| divided.headers()).max();
                innermost.is_some_and(|&header| {
                    left.headers[0] > header || left.headers[0] == header && matches!(kind, Kind::Cycle(_))
                })
            }),
            _ => false,
        };
        let mut has_plain_references = true;
        walk_references(&file.tree.names, &statement.kind, &mut |reference, _| {
            has_plain_references &= self.is_plain_reference(id, reference);
        });
        is_plain_kind && has_plain_references && !file.has_implicit_call(id)
    }

    fn is_plain_reference(&self, id: StatementId, reference: &Reference) -> bool {
        let file = self.unit.file;
        let Some(entity) = file.entity_at(id, reference) else { return false };
        let classes = file.names.classify(&file.tree, id, reference);
        match (&entity.symbol().kind, &classes[..]) {
            (SymbolKind::Parameter(_), _) => true,
            (_, [PartClass::Intrinsic]) => file
                .context(id)
                .intrinsic(reference)
                .is_some_and(|(function, _)| function.class != IntrinsicClass::Impure),
            (_, [PartClass::Function]) => self.is_harmless_function(id, entity),
            (SymbolKind::Variable, _) => {
                let symbol = entity.symbol();
                let names = reference.parts[1..].iter().map(|part| file.text(part.name.name));
                let mut components = file.names.selected_components(symbol.type_, names);
                // Without pointers, only an assignment can make a second name of a target matter.
                !(symbol.is_pointer || symbol.is_equivalenced || symbol.is_volatile || symbol.may_be_undeclared())
                    && !(symbol.is_target && self.is_written(entity.id))
                    && !components.any(|(component, _)| component.attributes.pointer)
                    && !classes.iter().any(|class| matches!(class, PartClass::Function | PartClass::Unknown))
                    && !self.program.home(entity).is_threadprivate()
            }
            _ => false,
        }
    }

    /// Returns whether a function changes nothing, and can read what the loops write only through its arguments.
    fn is_harmless_function(&self, id: StatementId, function: Entity<'_>) -> bool {
        let file = self.unit.file;
        let body = self.program.procedure(file, file.names.scope_of(id), function.name());
        let writes = self.accesses(&self.statements).iter().filter(|access| access.kind.may_change());
        let mut written = writes.map(|access| Entity { file, id: access.variable.symbol });
        // On a device, the variables of its modules would need directives of their own.
        !self.is_kernel()
            && body.is_some_and(|body| self.program.is_pure(body))
            && !written.any(|variable| variable.is_global() && self.program.may_mention(file, &[id], variable))
    }

    /// Returns whether the copies of a directive take no value from before its region, and lose none.
    fn has_sound_copies(&self, planner: Planner<'p>) -> bool {
        let range = planner.range();
        self.unit.file.plan(planner.id).variables.iter().all(|variable| {
            let entity = Entity { file: self.unit.file, id: variable.symbol };
            match variable.sharing {
                Sharing::Reduction(reduction) => self.is_reduction(entity, reduction, &range),
                Sharing::Implicit | Sharing::Listed { is_first: true, .. } if !variable.may_be_assigned => true,
                Sharing::Implicit | Sharing::Listed { .. } | Sharing::Index { .. } => {
                    let in_header = direct_access(self.unit.file, range.start, &entity.identity());
                    entity.rank().is_none()
                        && in_header != FirstAccess::Read
                        && (in_header == FirstAccess::Overwrite || self.is_set_first(entity, range.start, &range))
                        && !self.unit.is_used_after(self.liveness, &range, entity.id, planner.directive().api)
                }
            }
        })
    }

    /// Returns whether no path from a statement reads a variable within a range before it has assigned it.
    fn is_set_first(&self, variable: Entity<'_>, start: StatementId, range: &Range<StatementId>) -> bool {
        let identity = variable.identity();
        let access = |id| {
            if range.contains(&id) { direct_access(self.unit.file, id, &identity) } else { FirstAccess::Overwrite }
        };
        self.liveness.first_access_after(start, access) != FirstAccess::Read
    }

    /// Returns whether some statements use a scalar only to update it with one operation, in any order.
    fn is_reduction(&self, variable: Entity<'_>, reduction: Reduction, range: &Range<StatementId>) -> bool {
        let file = self.unit.file;
        let is_update = |id: StatementId| {
            let StatementKind::Assignment { target, value } = file.tree.statements[id].kind.executed_statement() else {
                return false;
            };
            // With `n = n + 0.5`, each step truncates.
            let is_integer = variable.symbol().type_.is_some_and(|type_| type_.is_integer());
            let has_integer_value =
                || file.context(id).type_of(value).is_some_and(|type_| type_.category == TypeCategory::Integer);
            target.as_name().is_some_and(|name| name.name == variable.symbol().name)
                && Reduction::of_assignment(file, id) == Some(reduction)
                && has_only_reduction_operators(value)
                && (!is_integer || has_integer_value())
        };
        let mut accesses = self.accesses(range).iter().filter(|access| access.variable.symbol == variable.id);
        variable.rank().is_none() && accesses.all(|access| is_update(access.statement))
    }

    /// Returns whether the iterations of a divided loop may run in any order, and at once.
    fn is_independent(&self, divided: Planner<'p>) -> bool {
        let (file, range) = (self.unit.file, divided.range());
        let (Some(loops), Some(&header)) = (self.collapsed_loops(divided), divided.headers().last()) else {
            return false;
        };
        let accesses = self.accesses(&range);
        let outside = self.liveness.accesses().loops[loops[0]].parent;
        accesses.iter().filter(|access| access.kind.may_change()).all(|write| {
            let variable = Entity { file, id: write.variable.symbol };
            if self.liveness.has_unlisted_use(variable.id, &range) {
                return false;
            }
            match self.sharing(divided, variable) {
                Some(Sharing::Reduction(_)) => true,
                Some(_) => write.statement <= header || self.is_set_first(variable, header, &(header + 1..range.end)),
                None => accesses.iter().filter(|other| self.may_overlap(write, other)).all(|other| {
                    other.variable == write.variable
                        && other.statement > header
                        && self.liveness.accesses().are_independent([write, other], &loops, outside)
                }),
            }
        })
    }

    /// Returns the loops that a directive divides, if nothing lies between them.
    fn collapsed_loops(&self, divided: Planner<'_>) -> Option<Vec<AccessLoopId>> {
        let (all, tree) = (&self.liveness.accesses().loops, &self.unit.file.tree);
        let find = |&header: &StatementId| all.position(|one| one.header == header && one.counter.is_some());
        let loops = divided.headers().iter().map(find).collect::<Option<Vec<_>>>()?;
        let is_tight = |&[outer, inner]: &[AccessLoopId; 2]| {
            let ends_alone = tree.statements[all[outer].last].kind.executed_statement();
            all[inner].header == all[outer].header + 1
                && (all[inner].last == all[outer].last
                    || all[inner].last + 1 == all[outer].last
                        && !matches!(ends_alone, StatementKind::Assignment { .. }))
        };
        let is_do = |header| tree.opened_construct(header).is_some_and(|one| one.kind == ConstructKind::Do);
        let starts_region =
            divided.headers().first().is_some_and(|&first| first == divided.range().start && is_do(first));
        (starts_region && loops.array_windows().all(is_tight)).then_some(loops)
    }

    /// Returns the kind of copy that no two simultaneous iterations of a divided loop share, if a variable has one.
    fn sharing(&self, divided: Planner<'p>, variable: Entity<'p>) -> Option<Sharing> {
        let api = divided.directive().api;
        // In OpenACC, each iteration has its own scalars. In OpenMP, a copy of a team belongs to all its threads.
        let is_own = |outer: &Planner<'_>| match api {
            OpenAcc => true,
            OpenMp => {
                let starts_threads = |planner: Planner<'_>| planner.directive().has_leaf(Parallel);
                outer.id == divided.id
                    || starts_threads(*outer)
                        && !outer.divides_loop()
                        && !starts_threads(divided)
                        && divided.and_outer().nth(1).is_some_and(|parent| parent.id == outer.id)
            }
        };
        for outer in divided.and_outer().filter(is_own) {
            let variables = &self.unit.file.plan(outer.id).variables;
            let Some(copy) = variables.iter().find(|copy| copy.symbol == variable.id) else { continue };
            let is_shared = match copy.sharing {
                Sharing::Implicit => api == OpenMp || self.program.home(variable).is_declared_on_device(),
                Sharing::Index { .. } => outer.clauses_with(variable).any(|clause| clause.name == "shared"),
                Sharing::Listed { .. } | Sharing::Reduction(_) => false,
            };
            return (!is_shared).then_some(copy.sharing);
        }
        None
    }

    /// Returns whether two accesses may concern the same storage, whatever their subscripts are.
    fn may_overlap(&self, one: &DataAccess, other: &DataAccess) -> bool {
        let [first, second] = [one, other].map(|access| Entity { file: self.unit.file, id: access.variable.symbol });
        if first.id == second.id {
            return one.variable.components.iter().zip(&other.variable.components).all(|(left, right)| left == right);
        }
        // Two modules may give the members of one COMMON block different names.
        let is_in_modules = [first, second].iter().all(|entity| self.program.home(*entity).symbol().in_common)
            && (first.is_imported() || second.is_imported());
        is_in_modules || first.identity() == second.identity()
    }

    /// Returns whether the directives of the unit copy all that a kernel needs and sets, or leave it on the device.
    /// The analysis of the whole program then decides where the data is.
    fn has_plain_transfers(&self) -> bool {
        let (file, api) = (self.unit.file, self.nest[0].directive().api);
        let accesses = self.accesses(&self.statements);
        let is_plain = |item: &DataItem| {
            let name = item.reference.parts[0].name.name;
            let is_named = |access: &&DataAccess| file.names.symbol(access.variable.symbol).name == name;
            let Some(access) = accesses.iter().find(is_named) else { return true };
            let is_whole = item.is_implied || item.reference.parts.iter().all(|part| part.lists.is_empty());
            is_whole
                && match item.action {
                    DataAction::Map { copies_in, copies_out, .. } => {
                        copies_in && (copies_out || !self.is_written(access.variable.symbol))
                    }
                    DataAction::Require | DataAction::Update { .. } => true,
                    DataAction::Expose | DataAction::Attach => false,
                }
        };
        let mut directives = self.unit.directives().filter(|(_, directive)| directive.api == api && !directive.is_end);
        !self.is_kernel() || directives.all(|(id, _)| file.plan(id).data.iter().all(is_plain))
    }
}

impl<'f> Planner<'f> {
    pub(super) fn range(self) -> Range<StatementId> {
        let next = self.directive().next_statement;
        self.code.region(self.id).map_or(next..next, |region| region.statements.clone())
    }

    /// Returns the DO statements that the directive divides.
    fn headers(self) -> &'f [StatementId] {
        self.file.plan(self.id).division.as_ref().map_or(&[], |division| &division.headers)
    }
}
