//! The preconditions of a new clause: the directive must still compile, and the construct must then compute the same
//! values as the serial program.
//!
//! A finding needs a certain fault, so the rules ignore uncertain accesses. A fix needs the opposite: every access that
//! may occur must be harmless.

use camfort_semantics::flow::{canonical_symbol, is_statement_function};
use camfort_semantics::names::{Symbol, SymbolId};
use camfort_semantics::procedures::listed_names;
use camfort_semantics::values::accesses::{AccessLoopId, DataAccess, LoopCounter};
use camfort_syntax::directives::DirectiveLeaf::{
    self, Atomic, Critical, Distribute, Do, Kernels, Loop, Ordered, Parallel, Sections, Serial, Simd, Single, Target,
    Task, Taskloop, Teams,
};
use camfort_syntax::directives::{Clause, DirectiveApi};
use camfort_syntax::visit::Access;
use camfort_syntax::{StatementKind, Tree};

use super::clauses::{ClauseAdvice, NewClause, clause_to_leave};
use super::coverage::VariableFlow;
use super::effects::NestEffects;
use super::file::concurrent_header;
use super::nest::{ConstructNest, ParallelConstruct};
use super::reduction::is_exact_reduction;

/// A new clause for one variable.
pub(super) struct ClauseChange<'a, 'n, 'f, 't> {
    effects: &'a NestEffects<'n, 'f, 't>,
    nest: &'n ConstructNest<'f, 't>,
    construct: &'n ParallelConstruct<'f>,
    advice: &'a ClauseAdvice,
    variable: &'t Symbol,
}

impl<'a, 'n, 'f, 't> ClauseChange<'a, 'n, 'f, 't> {
    pub(super) fn new(effects: &'a NestEffects<'n, 'f, 't>, advice: &'a ClauseAdvice) -> Self {
        let nest = effects.nest;
        let (construct, variable) =
            (&nest.constructs[advice.construct_index], nest.file.resolved.symbol(advice.symbol));
        ClauseChange { effects, nest, construct, advice, variable }
    }

    /// Describes the first precondition that is not known to hold, or returns `None` if the change is safe.
    pub(super) fn obstacle(&self) -> Option<String> {
        let name = &self.advice.name;
        let statements = &self.construct.statements;
        Some(if matches!(self.advice.clause, NewClause::Reduction(_)) && self.construct.loops.is_empty() {
            "the construct is not a loop, so the result may depend on the number of threads".to_owned()
        } else if !self.is_clause_allowed() {
            "this kind of construct does not allow the clause, or not with all compilers".to_owned()
        } else if self.is_in_other_clause() {
            format!("another clause also names '{name}'")
        } else if !self.suits_enclosing_constructs() {
            format!("the clauses of an enclosing construct would have to change for '{name}' too")
        } else if self.nest.file.accesses.hidden.may_hide(self.variable.name, statements.start, statements.end - 1) {
            format!("code that is not analysed in this configuration may use '{name}'")
        } else if self.is_input() {
            return None;
        } else if !self.can_be_copied() {
            format!("the declaration of '{name}' may not allow the clause")
        } else if self.may_be_accessed_indirectly() {
            format!("a called procedure or another name may access the original '{name}'")
        } else if self.accesses().any(|access| access.kind.may_change() && self.is_in_inner_construct(access)) {
            format!("an inner construct sets '{name}'")
        } else {
            return self.obstacle_in_data_flow();
        })
    }

    fn obstacle_in_data_flow(&self) -> Option<String> {
        let (name, clause) = (&self.advice.name, self.advice.clause);
        if let NewClause::Reduction(operator) = clause {
            let is_exact = self.accesses().all(|access| is_exact_reduction(self.nest, access, operator));
            return (!is_exact).then(|| format!("a reduction may compute another value of '{name}' than the loop"));
        }
        let mut flow = VariableFlow::new(self.effects, self.advice.construct_index, self.advice.symbol);
        if !flow.sets_before_use(clause == NewClause::FirstPrivate) {
            Some(format!("the region may use a value of '{name}' that the same iteration or thread has not set"))
        } else if clause == NewClause::LastPrivate && !flow.is_set_by_every_iteration() {
            Some(format!("the last iteration may not set all of '{name}'"))
        } else if clause == NewClause::LastPrivate {
            self.may_lose_earlier_value()
                .then(|| format!("'{name}' would lose its earlier value if the loop has no iteration"))
        } else {
            flow.may_be_used_afterwards().then(|| format!("the value of '{name}' may be needed after the region"))
        }
    }

    /// Tests whether the variable may have a value before the construct, and a loop of the construct may be empty.
    fn may_lose_earlier_value(&self) -> bool {
        let (file, statements) = (&self.nest.file.accesses, &self.construct.statements);
        let unit = file.unit(self.nest.unit_id);
        let may_be_empty = |&id: &AccessLoopId| {
            let bounds = unit.loops[id].counter.as_ref().and_then(LoopCounter::bounds);
            bounds.and_then(|(first, last)| last.distance_from(first)).is_none_or(|distance| distance < 0)
        };
        let is_repeated = unit.cycle_around(statements.start).is_some()
            || self.construct.loops.first().is_some_and(|&id| unit.loops[id].parent.is_some());
        let is_earlier_write = |access: &DataAccess| access.kind.may_change() && access.statement < statements.start;
        let is_fresh =
            file.procedures.is_local(self.nest.unit_id, self.variable) && !self.variable.is_saved && !is_repeated;
        self.construct.loops.iter().any(may_be_empty)
            && (!is_fresh || unit.accesses_to(self.advice.symbol).any(is_earlier_write))
    }

    /// Returns all possible accesses of the construct to the variable.
    fn accesses(&self) -> impl Iterator<Item = &'f DataAccess> {
        self.nest.accesses_to(self.advice.symbol, &self.construct.statements)
    }

    /// Tests whether the construct only reads a variable that is private already.
    fn is_input(&self) -> bool {
        matches!(self.advice.clause, NewClause::Shared | NewClause::FirstPrivate)
            && self.accesses().all(|access| !access.kind.may_change())
    }

    fn is_clause_allowed(&self) -> bool {
        let (construct, clause) = (self.construct, self.advice.clause);
        let has_result = matches!(clause, NewClause::LastPrivate | NewClause::Reduction(_));
        let leaves: &[DirectiveLeaf] = match (self.nest.api, clause) {
            (None, _) => return self.has_similar_locality(),
            (Some(DirectiveApi::OpenAcc), NewClause::Private) => &[Parallel, Serial, Loop],
            // FIRSTPRIVATE gives a copy to each gang, not to each iteration.
            (Some(DirectiveApi::OpenAcc), NewClause::FirstPrivate) if self.is_input() => &[Parallel, Serial],
            (Some(DirectiveApi::OpenAcc), NewClause::Reduction(_)) if self.variable.shape.is_none() => &[Loop],
            (Some(DirectiveApi::OpenAcc), _) => &[],
            (Some(DirectiveApi::OpenMp), NewClause::Shared) => &[Parallel, Teams],
            (Some(DirectiveApi::OpenMp), NewClause::Private) => {
                &[Parallel, Teams, Do, Loop, Distribute, Simd, Taskloop]
            }
            (Some(DirectiveApi::OpenMp), NewClause::FirstPrivate) => {
                &[Parallel, Teams, Target, Task, Taskloop, Do, Distribute, Sections, Single]
            }
            (Some(DirectiveApi::OpenMp), NewClause::LastPrivate) => &[Do, Distribute, Simd, Taskloop],
            (Some(DirectiveApi::OpenMp), NewClause::Reduction(_)) => &[Teams, Do, Loop, Simd, Taskloop],
        };
        let does_not_wait = construct.clause("nowait").or(construct.clause("nogroup")).is_some();
        construct.has_any_leaf(leaves) && !(has_result && (does_not_wait || construct.loops.is_empty()))
    }

    /// Tests whether a DO CONCURRENT statement shows that its compiler knows the new locality. Many compilers lack
    /// LOCAL (Fortran 2018) and REDUCE (Fortran 2023).
    fn has_similar_locality(&self) -> bool {
        let header = concurrent_header(&self.nest.file.tree.statements[self.construct.statements.start].kind);
        let mut localities = header.into_iter().flat_map(|header| &header.locality);
        localities.any(|locality| locality.operation.is_some() || self.advice.clause == NewClause::Private)
    }

    fn lists_variable(&self, clause: &Clause) -> bool {
        let item_names = clause.references().map(|reference| reference.parts[0].name);
        item_names.chain(listed_names(self.nest.file.tree, clause)).any(|name| name.name == self.variable.name)
    }

    /// Tests whether a clause that stays, on the directive or inside its construct, names the variable.
    fn is_in_other_clause(&self) -> bool {
        let construct = self.construct;
        let old = clause_to_leave(construct, self.advice.symbol).and_then(|attribute| attribute.listing_clause);
        let returns_result = |clause: &Clause| {
            matches!(self.advice.clause, NewClause::Reduction(_))
                && (clause.name == "copy" || clause.name == "map" && matches!(&*clause.modifiers, "" | "tofrom"))
        };
        let is_obstacle = |clause: &Clause| match old {
            // The variable would lose this attribute.
            Some(old) if old.span == clause.span => old.name == "lastprivate" && !self.is_input(),
            _ => self.lists_variable(clause) && !returns_result(clause),
        };
        let inner_directives =
            self.nest.directives_in(&construct.statements).filter(|(id, _)| construct.directives.start < *id);
        let inner_directives = inner_directives.map(|(_, directive)| directive);
        let inner_directives = inner_directives.filter(|directive| directive.next_statement < construct.statements.end);
        construct.clauses().any(is_obstacle)
            || !self.is_input()
                && inner_directives.flat_map(|directive| &directive.clauses).any(|clause| self.lists_variable(clause))
    }

    /// Tests whether the enclosing constructs let a value pass between the original variable and its copies.
    fn suits_enclosing_constructs(&self) -> bool {
        let (nest, construct, symbol) = (self.nest, self.construct, self.advice.symbol);
        if self.advice.clause == NewClause::Private {
            return true;
        }
        let names_variable = |index: usize| nest.constructs[index].clauses().any(|clause| self.lists_variable(clause));
        // The new clause is a reference to the variable in the enclosing constructs.
        let is_named_where_required = nest.ancestors(construct.parent).all(|ancestor| {
            nest.constructs[ancestor].clause("default").is_none()
                || nest.constructs[ancestor].sharing(symbol).is_some()
                || names_variable(ancestor)
        });
        let is_acc = nest.api == Some(DirectiveApi::OpenAcc);
        // A device has its own copy of a scalar, unless a clause maps it.
        let device =
            nest.find_enclosing(construct.parent, if is_acc { &[Parallel, Serial, Kernels] } else { &[Target] });
        let is_mapped = device.is_none() || self.is_input() || nest.ancestors(construct.parent).any(names_variable);
        // A worksharing construct requires a variable that its team shares.
        let is_worksharing = construct.has_any_leaf(&[Do, Loop, Distribute, Sections, Single])
            && !construct.has_any_leaf(&[Parallel, Teams, Serial, Kernels]);
        let is_shared = match nest.find_enclosing(construct.parent, &[Parallel, Teams, Serial, Kernels]) {
            Some(team) => {
                is_acc || nest.ancestors(construct.parent).all(|outer| outer < team || !nest.privatises(outer, symbol))
            }
            None => nest.file.is_static(symbol) || self.variable.is_dummy && !self.variable.is_value,
        };
        is_named_where_required && is_mapped && (!is_worksharing || is_shared)
    }

    /// Tests whether the declaration of the variable allows a copy for each thread, with the meaning of the original.
    fn can_be_copied(&self) -> bool {
        let (file, variable) = (self.nest.file, self.variable);
        let is_visible = file.resolved.symbol_at(self.construct.statements.start, variable.name);
        let is_plain_copy = self.advice.clause == NewClause::Private && self.nest.api.is_some();
        // A derived type may have pointer components, a defined assignment or a final procedure.
        let has_intrinsic_type = variable.type_.is_some_and(|type_| type_.bytes().is_some() || type_.is_character());
        let origin = file.resolved.origin(file.tree, self.advice.symbol);
        is_visible.map(|symbol| canonical_symbol(file.resolved, symbol)) == Some(self.advice.symbol)
            && (has_intrinsic_type || variable.is_pointer)
            && (is_plain_copy || !(variable.is_pointer || variable.is_allocatable))
            && !(variable.is_optional || self.nest.may_have_assumed_size(self.advice.symbol))
            && !is_in_namelist(file.tree, file.tree.names.text(variable.name))
            && origin.is_none_or(|origin| {
                origin.file == file.view.path()
                    || file.view.project().read(origin.file).is_ok_and(|view| !is_in_namelist(view.tree(), origin.name))
            })
    }

    /// Tests whether the construct may access the variable without naming it. Such an access is to the original.
    fn may_be_accessed_indirectly(&self) -> bool {
        let (file, variable, symbol) = (self.nest.file, self.variable, self.advice.symbol);
        let is_global = variable.in_common || !file.accesses.procedures.is_local(self.nest.unit_id, variable);
        let has_calls =
            self.effects.calls_in(&self.construct.statements).iter().any(|call| !call.name.starts_with("omp_"));
        variable.is_target
            || self.nest.unit.escaped.contains(&symbol)
            || has_calls && (is_global || file.is_used_by_internal(self.nest.unit_id, symbol))
            || self.has_other_name(symbol)
    }

    /// Tests whether a statement function or an associate name refers to a variable.
    fn has_other_name(&self, symbol: SymbolId) -> bool {
        let file = self.nest.file;
        file.accesses.procedures.statements(self.nest.unit_id).iter().any(|&id| {
            let kind = &file.tree.statements[id].kind;
            let is_function = matches!(kind, StatementKind::Assignment { target, .. }
                if is_statement_function(file.resolved, id, target));
            file.tree.any_reference(id, |reference, access| {
                (is_function || access == Access::Selector) && file.symbol(id, reference.parts[0].name) == Some(symbol)
            })
        })
    }

    /// Tests whether a write is in an inner construct that divides its work, so that one clause cannot be enough.
    fn is_in_inner_construct(&self, write: &DataAccess) -> bool {
        self.nest.nested_constructs(write.statement, self.advice.construct_index).any(|index| {
            let construct = &self.nest.constructs[index];
            let is_sequential =
                construct.has_any_leaf(&[Atomic, Critical, Ordered]) || construct.clause("seq").is_some();
            // The lanes of one gang may fill its work array together.
            let is_in_gang = self.nest.api == Some(DirectiveApi::OpenAcc) && self.advice.clause == NewClause::Private;
            !is_sequential && !is_in_gang
        })
    }
}

/// Tests whether any NAMELIST statement of a file lists a lower-case name. OpenMP forbids copies of such a variable.
fn is_in_namelist(tree: &Tree, name: &str) -> bool {
    let groups = tree.statements.iter().flat_map(|statement| {
        if let StatementKind::Namelist(groups) = &statement.kind { groups.as_slice() } else { &[] }
    });
    groups.flat_map(|group| &group.entities).any(|entity| tree.names.text(entity.name.name) == name)
}
