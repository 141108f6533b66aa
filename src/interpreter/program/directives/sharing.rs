//! The variables of which each thread or gang has its own copy in a region.

use std::collections::{BTreeMap, BTreeSet};

use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_source::Span;
use camfort_syntax::directives::Clause;
use camfort_syntax::directives::DirectiveApi::OpenMp;
use camfort_syntax::directives::DirectiveLeaf::Kernels;
use camfort_syntax::reductions::reduction_operator;
use camfort_syntax::visit::Access;
use camfort_syntax::{Expression, Reference, StatementId, StatementKind, forms};

use super::code::ListedNames;
use super::plan::{PrivateVariable, Reduction, Sharing};
use super::{Planner, is_kernel};
use crate::program::{Entity, File};

impl Reduction {
    /// Returns the operation of an assignment that has the form of a reduction.
    pub(crate) fn of_assignment(file: &File, id: StatementId) -> Option<Reduction> {
        let [read] = reads_of_target(file, id)[..] else { return None };
        let is_read =
            |operand: &Expression| forms::as_reference(operand).is_some_and(|other| std::ptr::eq(other, read));
        Reduction::named(reduction_operator(&file.tree, id, is_read)?)
    }
}

/// Returns the variable that an assignment computes from itself, as `s = s + x` and `if (x > m) m = x` do.
pub(crate) fn updated_variable(file: &File, id: StatementId) -> Option<SymbolId> {
    file.names.symbol_at(id, reads_of_target(file, id).first()?.parts[0].name.name)
}

/// Returns the references by which an assignment reads what it assigns.
fn reads_of_target(file: &File, id: StatementId) -> Vec<&Reference> {
    let mut reads = Vec::new();
    if let StatementKind::Assignment { target, .. } = file.tree.statements[id].kind.executed_statement() {
        let context = file.context(id);
        let designator = context.resolve_reference(target);
        file.walk_entities(id, |_, other, access| {
            reads.extend((access == Access::Read && context.resolve_reference(other) == designator).then_some(other));
        });
    }
    reads
}

impl<'f> Planner<'f> {
    /// Returns the private variables, and all variables that the region only reads.
    pub(super) fn variables(self) -> (Vec<PrivateVariable>, Vec<SymbolId>) {
        let directive = self.directive();
        let is_parallel = self.starts_team() || self.divides_loop();
        let mut variables = BTreeMap::new();
        let mut indices = BTreeSet::new();
        for id in self.statements() {
            self.file.walk_entities(id, |entity, _, access| {
                let variable = PrivateVariable {
                    symbol: entity.id,
                    sharing: Sharing::Implicit,
                    span: directive.span,
                    may_be_assigned: false,
                    updates: Vec::new(),
                };
                if self.is_outer_variable(entity) {
                    variables.entry(entity.id).or_insert(variable).may_be_assigned |= access.may_define();
                    indices.extend((access == Access::DoVariable).then_some(entity.id));
                }
            });
            if let Some(variable) = updated_variable(self.file, id).and_then(|symbol| variables.get_mut(&symbol)) {
                variable.updates.extend(Reduction::of_assignment(self.file, id));
            }
        }

        let with_sharing = |variable: PrivateVariable| {
            let entity = Entity { file: self.file, id: variable.symbol };
            let (sharing, span) = match self.listed_sharing(entity) {
                listed if is_parallel && indices.contains(&entity.id) => {
                    let is_last = matches!(listed, Some((Sharing::Listed { is_last: true, .. }, _)));
                    (Sharing::Index { is_last }, variable.span)
                }
                Some(listed) => listed,
                None => (self.default_sharing(entity)?, variable.span),
            };
            Some(PrivateVariable { sharing, span, ..variable })
        };
        let inputs = variables.values().filter(|variable| !variable.may_be_assigned).map(|variable| variable.symbol);
        let inputs = inputs.collect();
        (variables.into_values().filter_map(with_sharing).collect(), inputs)
    }

    /// Returns whether an entity is a variable that exists before the region, unlike that of a BLOCK in it.
    pub(super) fn is_outer_variable(self, entity: Entity<'_>) -> bool {
        let outer = self.file.names.symbol_at(self.directive().next_statement, entity.symbol().name);
        matches!(entity.symbol().kind, SymbolKind::Variable) && outer == Some(entity.id)
    }

    /// Returns whether a PRIVATE clause in the region names a variable.
    pub(super) fn is_private_inside(self, entity: Entity<'f>) -> bool {
        self.and_inner().flat_map(|inner| inner.clauses_with(entity)).any(|clause| clause.name == "private")
    }

    /// Returns the clauses that name a variable or its COMMON block.
    pub(super) fn clauses_with(self, entity: Entity<'f>) -> impl Iterator<Item = &'f Clause> {
        self.directive().clauses.iter().filter(move |clause| {
            let mut blocks = clause.common_blocks.iter().map(|block| self.code.directives.names.text(block.name));
            clause.lists_variables && clause.references().any(|item| item.parts[0].name.name == entity.symbol().name)
                || blocks.any(|block| entity.common_block() == Some(block))
        })
    }

    fn listed_sharing(self, entity: Entity<'f>) -> Option<(Sharing, Span)> {
        let find = |name: &str| self.clauses_with(entity).find(|clause| clause.name == name);
        if let Some(clause) = find("reduction") {
            return Some((Sharing::Reduction(Reduction::named(&clause.modifiers)?), clause.span));
        }
        let (first, last) = (find("firstprivate"), find("lastprivate"));
        let span = find("private").or(first).or(last)?.span;
        Some((Sharing::Listed { is_first: first.is_some(), is_last: last.is_some() }, span))
    }

    fn default_sharing(self, entity: Entity<'f>) -> Option<Sharing> {
        let directive = self.directive();
        if self.clauses_with(entity).next().is_some() {
            return None;
        }
        if let Some(word @ ("private" | "firstprivate")) = self.word("default") {
            let sharing = Sharing::Listed { is_first: word == "firstprivate", is_last: false };
            return (!entity.is_threadprivate()).then_some(sharing);
        }

        let symbol = entity.symbol();
        let is_scalar = symbol.is_scalar_variable() && symbol.type_.is_some_and(|type_| type_.derived().is_none());
        // In OpenMP, a clause of a region around the kernel does not apply to its scalars.
        let is_in_data_region =
            || directive.api != OpenMp && self.and_outer().any(|outer| outer.clauses_with(entity).next().is_some());
        let is_mapped = directive.clause("defaultmap").is_some();
        let is_by_value =
            is_kernel(directive) && is_scalar && !is_mapped && !symbol.is_pointer && !symbol.is_allocatable;
        (is_by_value && !is_in_data_region() && !self.is_result_of_kernel(entity)).then_some(Sharing::Implicit)
    }

    /// Returns whether a kernel copies a scalar back although no data clause names it.
    pub(super) fn is_result_of_kernel(self, entity: Entity<'f>) -> bool {
        // In OpenMP, only a clause of a combined TARGET construct maps its variable.
        let mut candidates = self.and_inner().filter(|inner| inner.id == self.id || self.directive().api != OpenMp);
        let is_reduced = candidates.any(|inner| {
            // The result of a loop inside a divided one belongs to one gang.
            let mut outer = inner.and_outer().skip(1).take_while(|outer| outer.id >= self.id);
            inner.clauses_with(entity).any(|clause| matches!(clause.name, "reduction" | "lastprivate"))
                && !outer.any(Planner::divides_loop)
        });
        is_reduced || self.is_assigned_under_kernels(entity)
    }

    fn is_assigned_under_kernels(self, entity: Entity<'f>) -> bool {
        let assigns = |id: StatementId| {
            let kind = self.file.tree.statements[id].kind.executed_statement();
            matches!(kind, StatementKind::Assignment { target, .. } if target.parts[0].name.name == entity.symbol().name)
        };
        self.directive().has_leaf(Kernels) && self.statements().any(assigns)
    }
}

impl Entity<'_> {
    /// Returns whether a directive in the entity's file makes it or its COMMON block THREADPRIVATE.
    pub(crate) fn is_threadprivate(self) -> bool {
        self.is_in_list(&self.file.parallel_code().threadprivate_names)
    }

    /// Returns whether a DECLARE directive in the entity's file keeps it on the device.
    pub fn is_declared_on_device(self) -> bool {
        self.is_in_list(&self.file.parallel_code().device_names)
    }

    fn is_in_list(self, names: &ListedNames) -> bool {
        let owner = self.owner().map(|owner| owner.id);
        names.get(self.name()).is_some_and(|units| units.contains(&owner))
            || self.common_block().is_some_and(|block| names.contains_key(block))
    }
}
