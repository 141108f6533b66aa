//! The effect of a statement on the variables of a formula.

use super::bind::ArgumentAssociation;
use super::build;
use super::formula::{Formula, FormulaSubscript, Kind, SourceLocation, Type, VariableRoot};
use super::inquiries::{substitute_values, with_subscripts};
use super::lower::{converted, is_kept};
use super::relation::RelationalOperator;
use super::unit::{Callee, PreconditionContext};
use crate::program::calls::CallSite;
use crate::syntax::{Intent, Reference, StatementId};

/// The variable that a designator is a part of.
pub fn base(designator: &Formula) -> Option<VariableRoot> {
    match designator.kind() {
        Kind::Value(variable) => Some(variable.root.clone()),
        Kind::Component(of, _) | Kind::Element(of, _) | Kind::Substring(of, ..) => base(of),
        _ => None,
    }
}

/// The relation between two parts of a variable.
enum Overlap {
    /// The parts are disjoint.
    None,
    /// The part is the other one, or is these steps inside it.
    Inside(Vec<Formula>),
    /// The parts are the same if this condition holds, and otherwise disjoint.
    If(Formula),
    /// The parts may overlap.
    Partial,
}

/// Applies `change` to all values that belong to a variable. Inquiries about it are unchanged.
pub fn change_variable(
    formula: &Formula,
    root: &VariableRoot,
    change: &mut dyn FnMut(&Formula) -> Option<Formula>,
) -> Formula {
    if !formula.may_mention(root) {
        return formula.clone();
    }
    substitute_values(formula, &mut |node| {
        if !node.may_mention(root) {
            return Some(node.clone());
        }
        match node.kind() {
            Kind::Value(_) | Kind::Component(..) | Kind::Element(..) if base(node).as_ref() == Some(root) => {
                change(node)
            }
            _ => None,
        }
    })
}

impl PreconditionContext<'_> {
    /// Makes all parts of a variable unknown in a formula.
    pub fn forget(&self, formula: &Formula, root: &VariableRoot, place: &SourceLocation) -> Formula {
        let mut made: rustc_hash::FxHashMap<Formula, Formula> = rustc_hash::FxHashMap::default();
        let formula = &self.forget_allocations(formula, place, &|object| base(object).as_ref() == Some(root));
        change_variable(formula, root, &mut |node| Some(self.forgotten(&mut made, node, place)))
    }

    /// Returns the unknown that replaces a value. Equal values get the same unknown.
    pub fn forgotten(
        &self,
        made: &mut rustc_hash::FxHashMap<Formula, Formula>,
        node: &Formula,
        place: &SourceLocation,
    ) -> Formula {
        let new = || self.unknown(super::text::text(node), place.clone(), node.type_(), node.rank());
        made.entry(node.clone()).or_insert_with(new).clone()
    }

    /// Returns the precondition of an assignment, by substituting the value for the target.
    pub fn assign(&self, formula: &Formula, statement: StatementId, target: &Reference, value: &Formula) -> Formula {
        let place = self.place_of(statement);
        let lowered = self.lower_reference(statement, target);
        let made = match lowered.filter(|designator| base(designator).is_some()) {
            Some(designator) => self.put(formula, &designator, value, &place),
            None => {
                // The target is not modelled, but its first name identifies the variable.
                let symbol = target.parts.first().and_then(|part| self.resolved.symbol_at(statement, part.name.name));
                let variable = symbol.map(|symbol| self.variable(symbol));
                match variable.as_ref().and_then(base) {
                    Some(root) => self.forget(formula, &root, &place),
                    None => formula.clone(),
                }
            }
        };
        if self.is_through_pointer(statement, target) {
            self.forget_all(&made, &self.changes.targets, &place)
        } else {
            made
        }
    }

    /// Returns whether an assignment writes to the target of a pointer.
    pub fn is_through_pointer(&self, statement: StatementId, target: &Reference) -> bool {
        let symbol = target.parts.first().and_then(|part| self.resolved.symbol_at(statement, part.name.name));
        symbol.is_some_and(|symbol| self.resolved.symbol(symbol).is_pointer)
            || self.resolved.has_pointer_component(self.tree, statement, target)
    }

    /// Makes some variables unknown in a formula.
    fn forget_all(&self, formula: &Formula, roots: &[VariableRoot], place: &SourceLocation) -> Formula {
        roots.iter().fold(formula.clone(), |made, root| self.forget(&made, root, place))
    }

    /// The formula before a variable, or a part of one, gets a value.
    pub fn put(&self, formula: &Formula, designator: &Formula, value: &Formula, place: &SourceLocation) -> Formula {
        let Some(root) = base(designator) else { return formula.clone() };
        if !formula.may_mention(&root) {
            return formula.clone();
        }
        let type_ = designator.type_();
        let value = converted(value.clone(), type_);
        let is_followed = is_kept(&value, type_) && value.unknown().is_none();
        let mut made = rustc_hash::FxHashMap::default();
        let keeps_shape = designator.rank() > value.rank()
            && !value.has_unknown()
            && !matches!(type_, Type::Character(_) | Type::Other);
        let is_reallocated = |object: &Formula| {
            !keeps_shape
                && path(designator).len() <= path(object).len()
                && !matches!(overlap(designator, object), Overlap::None)
        };
        let has_same_bounds =
            || self.begins_at_one(designator) && (base(&value).is_none() || self.begins_at_one(&value));
        change_variable(&self.forget_allocations(formula, place, &is_reallocated), &root, &mut |node| {
            let before = with_subscripts(node, &mut |part| self.put(part, designator, &value, place));
            let known = match overlap(designator, &before) {
                Overlap::None => Some(before),
                Overlap::Inside(steps) => {
                    let is_known = is_followed || steps.is_empty() && value.has_unknown();
                    let is_aligned = value.rank() == 0 || steps.is_empty() || has_same_bounds();
                    // A scalar cannot replace the array that it is assigned to, because their sums differ.
                    part_of(&value, &steps, designator.rank())
                        .filter(|part| is_known && is_aligned && part.rank() == node.rank())
                }
                Overlap::If(condition) if is_followed && value.rank() == node.rank() => {
                    Some(build::merge(&condition, &value, &before))
                }
                Overlap::If(_) | Overlap::Partial => None,
            };
            Some(known.unwrap_or_else(|| self.forgotten(&mut made, node, place)))
        })
    }

    /// Returns the precondition of a call, by substituting the callee's results.
    pub fn call(&self, formula: &Formula, callee: &Callee<'_>) -> Formula {
        let statement = callee.site.statement;
        let place = self.place_of(statement);
        let Some(procedure) = &callee.procedure else {
            return self.unknown_call(formula, callee.site, &place);
        };
        let formula = &self.forget_allocations(formula, &place, &|object| self.call(object, callee) != *object);
        let binding = ArgumentAssociation::new(self, callee, procedure);
        let targets = if binding.may_change_targets() { self.changes.targets.as_slice() } else { &[] };
        let formula = &self.forget_all(formula, targets, &place);
        let mut forgotten = rustc_hash::FxHashMap::default();
        let mut renamed: rustc_hash::FxHashMap<Formula, Formula> = rustc_hash::FxHashMap::default();
        substitute_values(formula, &mut |node| {
            let root = match node.kind() {
                Kind::Value(_) | Kind::Component(..) | Kind::Element(..) => base(node)?,
                _ => return None,
            };
            for at in binding.dummies_of(&root) {
                if !procedure.dummies.get(at).is_none_or(|dummy| dummy.is_changed) {
                    continue;
                }
                let actual = binding.actual(at)?;
                match overlap(actual, node) {
                    Overlap::None => continue,
                    Overlap::Inside(steps) => {
                        let dummy = procedure.dummies.get(at)?;
                        let given = self.given(procedure, VariableRoot::Dummy(at as u32), dummy.type_, &steps);
                        if let Some(value) = given {
                            let bound = renamed.entry(value.clone()).or_insert_with(|| binding.formula(&value));
                            if !matches!(bound.kind(), Kind::Unknown(_)) {
                                return Some(bound.clone());
                            }
                        }
                    }
                    Overlap::If(_) | Overlap::Partial => {}
                }
                return Some(self.forgotten(&mut forgotten, node, &place));
            }
            let is_exposed = procedure.changes_anything && self.changes.exposed.contains(&root);
            if matches!(root, VariableRoot::Local(_) | VariableRoot::Dummy(_))
                && !is_exposed
                && !self.is_reached_by(&root, procedure)
            {
                return None;
            }
            if procedure.changes.contains(&self.root_for_callee(&root)) {
                if let Some(value) = procedure.values.get(node) {
                    let bound = renamed.entry(value.clone()).or_insert_with(|| binding.formula(value));
                    if !matches!(bound.kind(), Kind::Unknown(_)) {
                        return Some(bound.clone());
                    }
                }
                return Some(self.forgotten(&mut forgotten, node, &place));
            }
            if is_exposed
                || procedure.changes_anything && matches!(root, VariableRoot::Global(_) | VariableRoot::Host(..))
            {
                return Some(self.forgotten(&mut forgotten, node, &place));
            }
            None
        })
    }

    /// Returns the value that a procedure returns in a dummy argument, or in a part of it.
    fn given(
        &self,
        procedure: &super::procedure::ProcedureContract,
        root: VariableRoot,
        type_: Type,
        steps: &[Formula],
    ) -> Option<Formula> {
        let name = match &root {
            VariableRoot::Dummy(at) => procedure.dummies.get(*at as usize)?.name.clone(),
            VariableRoot::Global(_) | VariableRoot::Host(..) | VariableRoot::Local(_) => return None,
        };
        let variable = super::formula::FormulaVariable {
            root,
            name: name.into(),
            type_,
            rank: 0,
            is_optional: false,
            is_allocatable: false,
            is_constant: false,
        };
        let whole = build::value(std::sync::Arc::new(variable));
        let mut key = whole;
        for step in steps {
            let Kind::Component(_, member) = step.kind() else { return None };
            key = build::component(key, member.clone());
        }
        procedure.values.get(&key).cloned()
    }

    /// Returns the root by which an internal procedure knows a variable of this unit.
    fn root_for_callee(&self, root: &VariableRoot) -> VariableRoot {
        let symbol = match root {
            VariableRoot::Local(_) | VariableRoot::Dummy(_) => self.symbol_of(root),
            VariableRoot::Global(_) | VariableRoot::Host(..) => None,
        };
        match symbol {
            Some(symbol) => {
                let path = self.tree.unit_path(self.unit());
                let name = self.tree.names.text(self.resolved.symbol(symbol).name);
                VariableRoot::Host(path.into(), name.into())
            }
            None => root.clone(),
        }
    }

    /// Returns whether a procedure may change a variable of this unit by host association.
    fn is_reached_by(&self, root: &VariableRoot, procedure: &super::procedure::ProcedureContract) -> bool {
        procedure.changes.contains(&self.root_for_callee(root))
    }

    /// Returns the precondition of a call to an unknown procedure, which may change its arguments and all non-local
    /// variables.
    fn unknown_call(&self, formula: &Formula, site: &CallSite<'_>, place: &SourceLocation) -> Formula {
        let statement = site.statement;
        let mut made = formula.clone();
        let Some(position) = self.flow.position(statement) else { return made };
        for &symbol in self.changed_at(position) {
            made = self.forget_unless_in(&made, symbol, place);
        }
        if let Some(object) = site.object()
            && let Some(root) = self.lower_reference(statement, object).as_ref().and_then(base)
        {
            made = self.forget(&made, &root, place);
        }
        self.forget_shared(&made, place)
    }

    /// The formula with a variable unknown, unless it is a dummy argument that may not be changed.
    pub fn forget_unless_in(
        &self,
        formula: &Formula,
        symbol: crate::names::SymbolId,
        place: &SourceLocation,
    ) -> Formula {
        let variable = self.variable(symbol);
        let is_constant = self.resolved.symbol(symbol).intent == Some(Intent::In);
        match base(&variable) {
            Some(root) if !is_constant => self.forget(formula, &root, place),
            _ => formula.clone(),
        }
    }

    /// Makes unknown all variables that other units can see, or that an internal procedure or a pointer can change.
    pub fn forget_shared(&self, formula: &Formula, place: &SourceLocation) -> Formula {
        let formula = self.forget_all(formula, &self.changes.exposed, place);
        let formula = self.forget_allocations(&formula, place, &Formula::has_shared);
        let mut made = rustc_hash::FxHashMap::default();
        substitute_values(&formula, &mut |node| match node.kind() {
            Kind::Value(_) | Kind::Component(..) | Kind::Element(..) => match base(node)? {
                VariableRoot::Global(_) | VariableRoot::Host(..) => Some(self.forgotten(&mut made, node, place)),
                VariableRoot::Dummy(_) | VariableRoot::Local(_) => None,
            },
            _ => None,
        })
    }
}

/// The steps from the variable to a part of it.
fn path(designator: &Formula) -> Vec<Formula> {
    let mut steps = Vec::new();
    let mut at = designator.clone();
    while let Kind::Component(of, _) | Kind::Element(of, _) | Kind::Substring(of, ..) = at.kind() {
        let next = of.clone();
        steps.push(at);
        at = next;
    }
    steps.reverse();
    steps
}

/// Relates a part of a variable to the part that changes.
fn overlap(changed: &Formula, part: &Formula) -> Overlap {
    if base(changed) != base(part) {
        return Overlap::None;
    }
    let (one, other) = (path(changed), path(part));
    let mut conditions = Vec::new();
    let mut is_partial = false;
    for (left, right) in one.iter().zip(&other) {
        match (left.kind(), right.kind()) {
            (Kind::Component(_, left), Kind::Component(_, right)) => {
                if left.name != right.name {
                    return Overlap::None;
                }
            }
            (Kind::Element(_, left), Kind::Element(_, right)) => match same_subscripts(left, right) {
                Some(condition) if condition.is_logical(false) => return Overlap::None,
                Some(condition) => conditions.push(condition),
                None => is_partial = true,
            },
            // An object in an array of objects, or a substring.
            _ => is_partial = true,
        }
    }
    let condition = super::connect::all(conditions);
    if condition.is_logical(false) {
        return Overlap::None;
    }
    if is_partial || one.len() > other.len() {
        return Overlap::Partial;
    }
    if condition.is_logical(true) {
        return Overlap::Inside(other[one.len()..].to_vec());
    }
    if one.len() == other.len() { Overlap::If(condition) } else { Overlap::Partial }
}

/// Returns the condition under which two subscript lists select the same element, if it can be expressed.
fn same_subscripts(left: &[FormulaSubscript], right: &[FormulaSubscript]) -> Option<Formula> {
    if left == right {
        return Some(build::logical(true));
    }
    if left.len() != right.len() {
        return None;
    }
    let mut conditions = Vec::new();
    let mut is_known = true;
    for pair in left.iter().zip(right) {
        match pair {
            (FormulaSubscript::Index(one), FormulaSubscript::Index(other)) if one.rank() == 0 && other.rank() == 0 => {
                let same = build::compare(RelationalOperator::Equal, one.clone(), other.clone());
                if same.is_logical(false) {
                    return Some(same);
                }
                conditions.push(same);
            }
            (one, other) => is_known &= one == other,
        }
    }
    is_known.then(|| super::connect::all(conditions))
}

/// The part of a value that these steps lead to.
fn part_of(value: &Formula, steps: &[Formula], rank: u8) -> Option<Formula> {
    let mut made = value.clone();
    for step in steps {
        made = match step.kind() {
            // A scalar is assigned to each element.
            Kind::Element(..) if made.rank() == 0 && rank > 0 => made,
            Kind::Element(_, subscripts) if base(&made).is_some() => build::element(made, subscripts.clone()),
            Kind::Element(_, subscripts) if matches!(made.kind(), Kind::Array(_)) => {
                build::element(made, subscripts.clone())
            }
            Kind::Component(_, member) if base(&made).is_some() => build::component(made, member.clone()),
            _ => return None,
        };
    }
    Some(made)
}
