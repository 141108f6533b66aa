//! Computes the precondition of one statement from its postcondition.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use super::bind::ArgumentAssociation;
use super::cache::NamelistRead;
use super::effects::base;
use super::formula::{Formula, Kind, NamelistInput, VariableRoot, root_bit};
use super::unit::{Callee, PreconditionContext};
use crate::flow::{FlowPosition, is_statement_function};
use crate::names::SymbolId;
use crate::procedures::{namelist_read, namelist_symbols};
use crate::syntax::visit::walk_references;
use crate::syntax::{InputOutput, Name, Reference, StatementId, StatementKind};

/// The variables that a statement may change.
#[derive(Clone, Copy, Debug, Default)]
pub struct Touched {
    /// One bit for each, by its root.
    roots: u64,
    /// Whether they include all variables that other units can see.
    shared: bool,
}

impl Touched {
    /// Any variable.
    const ANYTHING: Touched = Touched { roots: u64::MAX, shared: true };

    /// Returns whether the statement may affect a formula.
    pub fn concerns(self, formula: &Formula) -> bool {
        formula.may_mention_any(self.roots) || self.shared && formula.has_shared()
    }

    /// Returns whether the statement changes no variable.
    pub fn is_nothing(self) -> bool {
        self.roots == 0 && !self.shared
    }

    fn add(&mut self, designator: &Formula) {
        self.roots |= base(designator).map_or(0, |root| root_bit(&root));
    }

    fn add_roots(&mut self, roots: &[VariableRoot]) {
        roots.iter().for_each(|root| self.roots |= root_bit(root));
    }

    /// Adds the variables that a call may change without receiving them as arguments.
    fn add_shared(&mut self, unit: &PreconditionContext<'_>) {
        self.shared = true;
        self.add_roots(&unit.changes.exposed);
    }
}

impl PreconditionContext<'_> {
    /// Returns the variables that [`PreconditionContext::before`] may replace in a formula.
    pub fn touched(&self, position: FlowPosition, kind: &StatementKind) -> Touched {
        let id = self.flow.statements[position];
        let called = match kind {
            StatementKind::Call { procedure } => Some(procedure),
            _ => None,
        };
        if self.has_changing_functions(id, called) {
            return Touched::ANYTHING;
        }
        let mut touched = Touched::default();
        match kind {
            StatementKind::Assignment { target, .. }
                if !is_statement_function(self.resolved, id, target) && !self.tree.hides(id) =>
            {
                let first = target.parts.first().and_then(|part| self.resolved.symbol_at(id, part.name.name));
                let designator = self.lower_reference(id, target).filter(|designator| base(designator).is_some());
                let changed = designator.or_else(|| first.map(|symbol| self.variable(symbol)));
                changed.iter().for_each(|changed| touched.add(changed));
                if self.is_through_pointer(id, target) {
                    touched.add_roots(&self.changes.targets);
                }
                return touched;
            }
            StatementKind::Call { procedure: reference } => {
                if let Some(callee) = self.callees.callee(id, reference) {
                    return self.touched_by_call(position, &callee);
                }
            }
            StatementKind::InputOutput(transfer) if namelist_read(self.tree, self.resolved, id, transfer).is_some() => {
                return Touched::ANYTHING;
            }
            StatementKind::Do { .. } => return touched,
            _ => {}
        }
        if self.calls_at(position) {
            touched.add_shared(self);
        }
        self.changed_at(position).iter().for_each(|&symbol| touched.add(&self.variable(symbol)));
        touched
    }

    fn touched_by_call(&self, position: FlowPosition, callee: &Callee<'_>) -> Touched {
        let id = self.flow.statements[position];
        let mut touched = Touched::default();
        let Some(procedure) = &callee.procedure else {
            let passed = callee.site.object().and_then(|object| self.lower_reference(id, object));
            passed.iter().for_each(|object| touched.add(object));
            self.changed_at(position).iter().for_each(|&symbol| touched.add(&self.variable(symbol)));
            touched.add_shared(self);
            return touched;
        };
        let binding = ArgumentAssociation::new(self, callee, procedure);
        for at in (0..procedure.dummies.len()).filter(|&at| procedure.dummies[at].is_changed) {
            binding.actual(at).into_iter().for_each(|actual| touched.add(actual));
        }
        if binding.may_change_targets() {
            touched.add_roots(&self.changes.targets);
        }
        for root in &procedure.changes {
            match root {
                VariableRoot::Global(_) => touched.roots |= root_bit(root),
                // It may be a variable of this unit.
                VariableRoot::Host(..) | VariableRoot::Dummy(_) | VariableRoot::Local(_) => return Touched::ANYTHING,
            }
        }
        if procedure.changes_anything {
            touched.add_shared(self);
        }
        touched
    }

    /// The formula before a statement at a position, or before the action of a one-line IF there.
    pub fn before(&self, after: &Formula, position: FlowPosition, kind: &StatementKind) -> Formula {
        let id = self.flow.statements[position];
        match kind {
            StatementKind::Assignment { target, value } if !is_statement_function(self.resolved, id, target) => {
                let made = if self.tree.hides(id) || self.tree.is_masked(id) {
                    self.forget_changed(after, position)
                } else {
                    let value = self.lower(id, value);
                    self.assign(after, id, target, &value)
                };
                self.before_functions(&made, id)
            }
            StatementKind::Call { procedure } => {
                let made = match self.callees.callee(id, procedure) {
                    Some(callee) => self.call(after, &callee),
                    None => self.forget_changed(after, position),
                };
                self.before_functions_but(&made, id, Some(procedure))
            }
            StatementKind::InputOutput(transfer) if transfer.operation.is_input() => {
                self.before_functions(&self.read(after, position, transfer), id)
            }
            StatementKind::Do { .. } => after.clone(),
            _ => {
                let made = self.forget_changed(&self.before_allocation(after, id, kind), position);
                self.before_functions(&made, id)
            }
        }
    }

    /// Makes the variables in a statement's effects unknown, ignoring the functions that it references.
    fn forget_changed(&self, formula: &Formula, position: FlowPosition) -> Formula {
        let id = self.flow.statements[position];
        let place = self.place_of(id);
        let mut made = formula.clone();
        for &symbol in self.changed_at(position) {
            made = self.forget_unless_in(&made, symbol, &place);
        }
        let is_known = self.has_known_functions_only(id);
        if self.calls_at(position) && !is_known { self.forget_shared(&made, &place) } else { made }
    }

    fn has_known_functions_only(&self, id: StatementId) -> bool {
        let mut is_known = true;
        let mut has_any = false;
        self.each_function(id, &mut |reference| {
            has_any = true;
            is_known &= self.callees.callee(id, reference).is_some_and(|callee| callee.procedure.is_some());
        });
        has_any && is_known
    }

    /// Visits the references to functions of the program in a statement.
    pub fn each_function(&self, id: StatementId, visit: &mut dyn FnMut(&Reference)) {
        if self.has_functions(id) {
            self.each_function_of(id, visit);
        }
    }

    /// Like [`Self::each_function`], without the cache.
    pub fn each_function_of(&self, id: StatementId, visit: &mut dyn FnMut(&Reference)) {
        walk_references(&self.tree.names, &self.tree.statements[id].kind, &mut |reference, _| {
            let is_call = reference.parts.last().is_some_and(|part| !part.lists.is_empty());
            if is_call && self.callees.callee(id, reference).is_some() {
                visit(reference);
            }
        });
    }

    /// The formula before the functions that a statement refers to.
    pub fn before_functions(&self, formula: &Formula, id: StatementId) -> Formula {
        self.before_functions_but(formula, id, None)
    }

    /// Like [`Self::before_functions`], except for one reference.
    pub fn before_functions_but(&self, formula: &Formula, id: StatementId, except: Option<&Reference>) -> Formula {
        let has_values = || formula.any_node(&mut |node| matches!(node.kind(), Kind::Value(_)));
        if !self.has_functions(id) || !has_values() {
            return formula.clone();
        }
        let mut made = formula.clone();
        self.each_function(id, &mut |reference| {
            if except.is_some_and(|except| std::ptr::eq(except, reference)) {
                return;
            }
            let Some(callee) = self.callees.callee(id, reference) else { return };
            if !self.is_unchanging(id, &callee) {
                made = self.call(&made, &callee);
            }
        });
        made
    }

    /// Whether a function to which a statement refers changes nothing.
    pub fn is_unchanging(&self, id: StatementId, callee: &Callee<'_>) -> bool {
        match &callee.procedure {
            Some(procedure) => {
                !procedure.changes_anything
                    && procedure.changes.is_empty()
                    && procedure.dummies.iter().all(|dummy| !dummy.is_changed)
            }
            // The effects already account for an unknown function.
            None => !self.flow.position(id).is_some_and(|position| self.calls_at(position)),
        }
    }

    /// Returns whether a statement references functions with side effects, ignoring one reference.
    pub fn has_changing_functions(&self, id: StatementId, except: Option<&Reference>) -> bool {
        let mut found = false;
        self.each_function(id, &mut |reference| {
            let is_meant = !found && except.is_none_or(|except| !std::ptr::eq(except, reference));
            let callee = if is_meant { self.callees.callee(id, reference) } else { None };
            found |= callee.is_some_and(|callee| !self.is_unchanging(id, &callee));
        });
        found
    }

    /// Returns the precondition of a READ. A namelist value becomes a fresh symbol, and any other value becomes
    /// unknown.
    fn read(&self, after: &Formula, position: FlowPosition, transfer: &InputOutput) -> Formula {
        let id = self.flow.statements[position];
        let read =
            namelist_read(self.tree, self.resolved, id, transfer).map(|group| self.namelist_read(position, group));
        let Some(read) = read.filter(|read| !read.inputs.is_empty()) else {
            return self.forget_changed(after, position);
        };
        // A group can have hundreds of variables, and a formula mentions only a few.
        let mut mentioned = BTreeMap::new();
        after.any_node(&mut |node| {
            if let Kind::Value(variable) = node.kind() {
                mentioned.extend(read.inputs.get_key_value(&variable.root));
            }
            false
        });
        let place = self.place_of(id);
        let made = mentioned.values().fold(after.clone(), |made, (item, value)| self.put(&made, item, value, &place));
        read.others.iter().fold(made, |made, &symbol| self.forget_unless_in(&made, symbol, &place))
    }

    /// Returns the effect of the statement at a position, which reads a namelist group.
    fn namelist_read(&self, position: FlowPosition, group: Name) -> Rc<NamelistRead> {
        if let Some(known) = self.cache.namelist_reads.borrow().get(&position) {
            return Rc::clone(known);
        }
        let id = self.flow.statements[position];
        let (place, name) = (self.place_of(id), Arc::<str>::from(self.tree.names.text(group)));
        let input = |item: Formula| {
            let (place, group) = (place.clone(), name.clone());
            let input = NamelistInput { place, variable: item.clone(), group, before: item.clone() };
            Some((base(&item)?, (item, Formula::new(Kind::Input(Arc::new(input))))))
        };
        let inputs: BTreeMap<_, _> = self.namelist_variables(id, group).into_iter().filter_map(input).collect();
        let is_other = |symbol: &SymbolId| base(&self.variable(*symbol)).is_none_or(|root| !inputs.contains_key(&root));
        let others = self.changed_at(position).iter().copied().filter(is_other).collect();
        let read = Rc::new(NamelistRead { inputs, others });
        self.cache.namelist_reads.borrow_mut().insert(position, Rc::clone(&read));
        read
    }

    /// The variables of a namelist group, in order.
    pub fn namelist_variables(&self, id: StatementId, group: Name) -> Vec<Formula> {
        let symbols = namelist_symbols(self.tree, self.resolved, id, group);
        symbols.into_iter().map(|symbol| self.variable(symbol)).collect()
    }
}
