//! Replaces associate names, and local pointers with one target, by the things that they denote.

use std::ops::RangeInclusive;

use camfort_interpreter::program::{Entity, File};
use camfort_semantics::names::{SymbolKind, SymbolType};
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::*;

use super::Lowering;
use super::variables::Binding;
use crate::changes::mentions::Mention;
use crate::changes::statements::callees_at;
use crate::term::{Operator, Term};

/// Returns whether a designator goes through a pointer, or through a target that MOVE_ALLOC may take away.
pub(super) fn has_pointer(file: &File, id: StatementId, designator: &Reference) -> bool {
    let Some(root) = file.entity_at(id, designator).map(Entity::symbol) else { return true };
    // The selector of an associate name may be either.
    matches!(root.kind, SymbolKind::AssociateName { .. })
        || root.is_pointer
        || root.is_target && (root.is_allocatable || designator.parts.len() > 1)
        || file.names.has_pointer_component(&file.tree, id, designator)
}

/// Returns whether a statement may change a pointer or an allocation that it does not name: by a call, or by assigning
/// a whole object.
pub(super) fn may_move_targets(file: &File, id: StatementId) -> bool {
    let kind = file.tree.statements[id].kind.executed_statement();
    let assigns_object = matches!(kind, StatementKind::Assignment { target, .. }
        if file.names.type_of(&file.tree, id, target).and_then(SymbolType::intrinsic).is_none());
    assigns_object || matches!(kind, StatementKind::Call { .. }) || !callees_at(file, id).is_empty()
}

/// Returns whether a mention of a pointer may change its association. A callee may declare its argument as a pointer.
fn may_redirect(file: &File, mention: &Mention<'_>) -> bool {
    let is_whole = mention.reference.as_name().is_some();
    match mention.access {
        Access::Assigned | Access::Input => false,
        Access::Argument => is_whole,
        Access::Read | Access::Output => is_whole && !callees_at(file, mention.statement).is_empty(),
        _ => true,
    }
}

impl<'l> Lowering<'_, 'l> {
    /// Returns a term that goes on denoting the same storage or value, even if the variables in its subscripts change.
    pub(super) fn frozen(&mut self, term: &Term) -> Term {
        match term.operator() {
            Operator::Variable(_) => term.clone(),
            Operator::Component(_) => term.map(|object| self.frozen(object)),
            Operator::Section(_) => term.map(|bound| self.snapshot(bound.clone())),
            Operator::Index => {
                let mut operands = vec![self.frozen(&term.operands()[0])];
                for subscript in &term.operands()[1..] {
                    let is_section = matches!(subscript.operator(), Operator::Section(_));
                    operands.push(if is_section { self.frozen(subscript) } else { self.snapshot(subscript.clone()) });
                }
                term.with_operands(operands)
            }
            Operator::Copy => self.snapshot(term.operands()[0].clone()),
            _ => self.snapshot(term.clone()),
        }
    }

    pub(super) fn bind_alias(&mut self, name: Entity<'l>, target: &Expression) -> Option<()> {
        let target = self.resolve(&self.normaliser().operand_of_call(target))?;
        let target = self.frozen(&target);
        self.frame_mut().bind(name, Binding::Alias(target));
        Some(())
    }

    /// Returns the entity for a name that the current ASSOCIATE statement introduces.
    fn associate_name(&self, association: &Association) -> Option<Entity<'l>> {
        let file = self.frame().unit.file;
        let header = self.frame().statement;
        let id = file.names.symbol_at(header + 1, association.name.name)?;
        (file.names.symbol_at(header, association.name.name) != Some(id)).then_some(Entity { file, id })
    }

    /// Returns whether all names of the current ASSOCIATE statement can be replaced.
    pub(super) fn can_dissolve(&mut self, associations: &'l [Association]) -> bool {
        let file = self.frame().unit.file;
        let header = self.frame().statement;
        let block = header + 1..=*file.extent(header).end();
        associations.iter().all(|association| {
            self.associate_name(association).is_some_and(|name| self.can_replace(name, &association.selector, &block))
        })
    }

    pub(super) fn dissolve(&mut self, associations: &'l [Association]) -> Option<()> {
        for association in associations {
            self.bind_alias(self.associate_name(association)?, &association.selector)?;
        }
        let frame = self.frame_mut();
        frame.dissolved.insert(frame.statement);
        Some(())
    }

    /// Returns the pointer of the current pointer assignment, if it has this target wherever it is used.
    pub(super) fn pointer_with_one_target(
        &mut self,
        pointer: &Reference,
        target: &'l Expression,
    ) -> Option<Entity<'l>> {
        let unit = self.frame().unit;
        let tree = &unit.file.tree;
        let id = self.frame().statement;
        let pointer = pointer.as_name().and_then(|_| self.entity(pointer))?;
        let symbol = pointer.symbol();
        let is_local = symbol.scope == unit.scope() && !(pointer.is_global() || symbol.is_dummy || symbol.is_result);
        if !is_local
            || tree.statements[id].kind.action().is_some()
            || !self.normaliser().expression(target).is_designator()
        {
            return None;
        }

        // A pointer of a parent type denotes only a part of its target.
        let target_type = self.normaliser().context().declared_type(forms::as_reference(target)?)?;
        if symbol.type_?.intrinsic().is_none() && symbol.type_?.base != target_type.base {
            return None;
        }

        // The assignment is executed before the rest of its block, unless a jump passes it.
        let rest = id + 1..=tree.constructs_around(id).next().map_or(unit.end(), |outer| outer.branch_end(id) - 1);
        let is_entered =
            self.frame().jumps.all().iter().any(|jump| rest.contains(&jump.to) && !rest.contains(&jump.from));

        let usage = self.usage(unit);
        let is_assignment =
            |mention: &Mention<'_>| mention.statement == id && mention.access == Access::PointerAssigned;
        let mut uses = usage.mentions(pointer).iter().filter(|mention| !is_assignment(mention));
        let keeps_target = uses.all(|mention| rest.contains(&mention.statement) && !may_redirect(unit.file, mention));
        (keeps_target && !is_entered && self.can_replace(pointer, target, &rest)).then_some(pointer)
    }

    /// Returns whether `target`, apart from its subscripts, can take the place of a name in some statements.
    fn can_replace(&mut self, name: Entity<'l>, target: &'l Expression, block: &RangeInclusive<StatementId>) -> bool {
        let normaliser = self.normaliser();
        let term = normaliser.operand_of_call(target);
        if !term.is_pure() || !self.are_all_uses_terms(name) {
            return false;
        }
        match &target.kind {
            ExpressionKind::Reference(designator) if term.is_designator() => {
                // With a vector subscript, the name denotes a copy.
                let arguments = designator.parts.iter().flat_map(|part| &part.lists).flat_map(|list| &list.items);
                arguments.filter_map(Argument::expression).all(|subscript| normaliser.context().is_scalar(subscript))
                    && !self.may_move(designator, block)
            }
            _ => normaliser.context().is_scalar(target),
        }
    }

    /// Returns whether replacing a name in the terms of the executable statements replaces all its uses.
    fn are_all_uses_terms(&mut self, name: Entity<'l>) -> bool {
        let usage = self.usage(self.frame().unit);
        !usage.is_exposed(name) && usage.mentions(name).iter().all(|mention| name.file.is_executable(mention.statement))
    }

    /// Returns whether some statements may make a designator denote other storage, as `p => p%next` does for `p%x`.
    fn may_move(&self, designator: &Reference, block: &RangeInclusive<StatementId>) -> bool {
        let unit = self.frame().unit;
        let file = unit.file;
        let is_plain = designator.parts.len() == 1
            && self.entity(designator).is_some_and(|variable| !variable.symbol().is_allocatable);
        let has_pointer = has_pointer(file, self.frame().statement, designator);
        if is_plain && !has_pointer {
            return false;
        }

        let mut may_move = false;
        for &id in unit.statements().iter().filter(|&id| block.contains(id)) {
            // A callee must not deallocate a variable that has an associate name, but it may redirect a pointer.
            may_move |= has_pointer && may_move_targets(file, id);
            walk_references(&file.tree.names, &file.tree.statements[id].kind, &mut |reference, access| {
                let last = &reference.parts[reference.parts.len() - 1];
                let position = designator.parts.iter().position(|part| part.name.name == last.name.name);
                let is_moving = match access {
                    Access::Read | Access::Output => false,
                    // An element of the last part can be assigned without moving anything.
                    Access::Assigned => {
                        position.is_some_and(|part| last.lists.is_empty() || part + 1 < designator.parts.len())
                    }
                    _ => position.is_some(),
                };
                may_move |= is_moving && !self.is_namesake(reference, id, designator);
            });
        }
        may_move
    }

    /// Returns whether a reference is to another entity that merely has the name of a component, as the first `u` in
    /// `associate (u => state%u)` has.
    fn is_namesake(&self, reference: &Reference, id: StatementId, designator: &Reference) -> bool {
        let names = &self.frame().unit.file.names;
        let [part] = &reference.parts[..] else { return false };
        let root = names.symbol_at(self.frame().statement, designator.parts[0].name.name);
        designator.parts.last().is_some_and(|last| last.name.name == part.name.name)
            && names.symbol_at(id, part.name.name) != root
    }
}
