//! Translates a callee's formulas into the caller's terms at a call site.

use std::cell::RefCell;

use camfort_syntax::{Expression, ExpressionKind, StatementId};
use rustc_hash::FxHashMap;

use super::callee::Callee;
use super::conversion::converted;
use super::unknowns::UnknownValues;
use super::variables::UnitVariables;
use crate::backward::build;
use crate::backward::characters::with_characters;
use crate::backward::designator::base;
use crate::backward::formula::{Formula, FormulaOperator, FormulaSubscript, Kind, Type, VariableRoot};
use crate::backward::procedure::{CalleeDummy, ProcedureContract};
use crate::backward::substitute::substitute;

/// The actual arguments of one call.
pub(crate) struct ArgumentAssociation<'c> {
    variables: &'c UnitVariables<'c>,
    unknowns: &'c UnknownValues<'c>,
    statement: StatementId,
    pub(super) procedure: &'c ProcedureContract,
    /// The actual argument of each dummy argument, `None` if it is absent.
    actual: Vec<Option<Formula>>,
    renamed: RefCell<FxHashMap<u32, Formula>>,
    /// The placeholder values that were created for absent arguments.
    absent: RefCell<Vec<Formula>>,
}

impl<'c> ArgumentAssociation<'c> {
    /// Associates the arguments of a call with the dummy arguments of its procedure. `lower` lowers an argument.
    pub(super) fn new(
        variables: &'c UnitVariables<'c>,
        unknowns: &'c UnknownValues<'c>,
        callee: &Callee<'_>,
        procedure: &'c ProcedureContract,
        lower: &dyn Fn(&Expression) -> Formula,
    ) -> Self {
        let statement = callee.site.statement;
        let mut actual: Vec<Option<Formula>> = vec![None; procedure.dummies.len()];
        for (argument, position) in callee.site.arguments.iter().zip(callee.positions()) {
            if let Some(slot) = position.and_then(|position| actual.get_mut(position))
                && let Some(expression) = argument.expression()
                && !matches!(expression.kind, ExpressionKind::Nil)
            {
                *slot = Some(lower(expression));
            }
        }
        ArgumentAssociation {
            variables,
            unknowns,
            statement,
            procedure,
            actual,
            renamed: RefCell::default(),
            absent: RefCell::default(),
        }
    }

    /// Returns the actual argument that is associated with a dummy argument.
    pub(crate) fn actual(&self, dummy: usize) -> Option<&Formula> {
        self.actual.get(dummy)?.as_ref()
    }

    /// Returns the dummy arguments that are present, with their actual arguments.
    fn associations(&self) -> impl Iterator<Item = (&CalleeDummy, &Formula)> {
        self.procedure.dummies.iter().zip(&self.actual).filter_map(|(dummy, actual)| Some((dummy, actual.as_ref()?)))
    }

    /// Returns whether the procedure is called once for each element of an array argument.
    pub(crate) fn is_elemental(&self) -> bool {
        self.associations().any(|(dummy, actual)| dummy.rank == 0 && actual.rank() > 0)
    }

    /// Returns whether the call may change an argument that is not modelled, such as a pointer.
    pub(crate) fn may_change_targets(&self) -> bool {
        self.associations().any(|(dummy, actual)| dummy.is_changed && matches!(actual.kind(), Kind::Unknown(_)))
    }

    /// Returns the positions of the dummy arguments to which a variable, or a part of it, is passed.
    pub(crate) fn dummies_of<'b>(&'b self, root: &'b VariableRoot) -> impl Iterator<Item = usize> + 'b {
        let is_of = move |actual: &Formula| base(actual).is_some_and(|actual_root| actual_root == *root);
        self.actual
            .iter()
            .enumerate()
            .filter(move |(_, actual)| actual.as_ref().is_some_and(is_of))
            .map(|(position, _)| position)
    }

    /// Translates a formula over the callee's entry values into one over the caller's values.
    pub(crate) fn formula(&self, formula: &Formula) -> Formula {
        let translation = with_characters(&substitute(formula, &mut |node| self.node(node)));
        // An elemental procedure is called for each element.
        if translation.rank() > 0 && formula.rank() == 0 && translation.type_() == Type::Logical {
            return build::call("all", vec![translation]);
        }
        translation
    }

    fn node(&self, node: &Formula) -> Option<Formula> {
        match node.kind() {
            Kind::Value(variable) => match &variable.root {
                VariableRoot::Dummy(position) => Some(self.value(*position as usize, node)),
                VariableRoot::Global(_) => None,
                VariableRoot::Host(unit, name) => self.of_host(unit, name),
                VariableRoot::Local(_) => Some(self.lost(node)),
            },
            Kind::Unknown(unknown) => {
                let new = || self.unknowns.another(unknown);
                Some(self.renamed.borrow_mut().entry(unknown.number).or_insert_with(new).clone())
            }
            Kind::Call(name, arguments) if &**name == "present" => {
                let Kind::Value(variable) = arguments.first()?.kind() else { return None };
                let VariableRoot::Dummy(position) = variable.root else { return None };
                Some(match self.actual(position as usize) {
                    None => build::logical(false),
                    Some(actual) => match actual.kind() {
                        Kind::Value(variable) if variable.is_optional => build::call("present", vec![actual.clone()]),
                        Kind::Value(variable) if variable.is_allocatable => self.lost(node),
                        Kind::Component(_, member) if member.is_allocatable => self.lost(node),
                        // A pointer that is not associated counts as absent (clause 15.5.2.13).
                        Kind::Unknown(_) => self.lost(node),
                        Kind::Call(name, _) if &**name == "null" => self.lost(node),
                        _ => build::logical(true),
                    },
                })
            }
            Kind::Call(name, arguments) if matches!(&**name, "size" | "shape" | "lbound" | "ubound") => {
                let Kind::Value(variable) = arguments.first()?.kind() else { return None };
                let VariableRoot::Dummy(position) = variable.root else { return None };
                let (dummy, actual) = (self.procedure.dummies.get(position as usize)?, self.actual(position as usize)?);
                let has_same_bounds =
                    variable.is_allocatable || dummy.begins_at_one && self.variables.begins_at_one(actual);
                (dummy.has_own_shape || name.ends_with("bound") && !has_same_bounds).then(|| self.lost(node))
            }
            // Strings are stored without trailing blanks.
            Kind::Call(name, arguments) if &**name == "len" => {
                base(&self.formula(arguments.first()?)).is_none().then(|| self.lost(node))
            }
            Kind::Element(array, subscripts) => {
                let Kind::Value(variable) = array.kind() else { return None };
                let VariableRoot::Dummy(position) = variable.root else { return None };
                Some(self.element(position as usize, array, subscripts))
            }
            _ => None,
        }
    }

    /// Returns the value of a dummy argument in the caller's terms.
    fn value(&self, position: usize, node: &Formula) -> Formula {
        let Some(dummy) = self.procedure.dummies.get(position) else { return self.lost(node) };
        match self.actual(position) {
            Some(actual) if dummy.rank == 0 && actual.rank() > 0 && base(actual).is_none() => actual.clone(),
            Some(actual) if dummy.rank == actual.rank() || dummy.rank == 0 => self.as_dummy(actual, dummy),
            None if dummy.is_optional => {
                let absent = self.lost(node);
                self.absent.borrow_mut().push(absent.clone());
                absent
            }
            _ => self.lost(node),
        }
    }

    /// Returns whether a translated formula mentions the value of an absent optional argument. Such a value is never
    /// evaluated.
    pub(crate) fn speaks_of_absent(&self, formula: &Formula) -> bool {
        let absent = self.absent.borrow();
        !absent.is_empty() && formula.any_node(&mut |node| absent.contains(node))
    }

    /// Returns an actual argument as the callee sees it: a string is converted to the declared length of the dummy
    /// argument.
    fn as_dummy(&self, actual: &Formula, dummy: &CalleeDummy) -> Formula {
        match dummy.type_ {
            Type::Character(Some(_)) => converted(actual.clone(), dummy.type_),
            _ => actual.clone(),
        }
    }

    /// Translates an element or section of a dummy array into the caller's terms.
    fn element(&self, position: usize, array: &Formula, subscripts: &[FormulaSubscript]) -> Formula {
        let subscripts: Vec<FormulaSubscript> =
            subscripts.iter().map(|subscript| subscript.map(&mut |part| self.formula(part))).collect();
        let unknown_element = || self.lost(&build::element(array.clone(), subscripts.clone()));
        let (Some(dummy), Some(actual)) = (self.procedure.dummies.get(position), self.actual(position)) else {
            return unknown_element();
        };
        if dummy.rank != actual.rank() || !dummy.begins_at_one {
            return unknown_element();
        }
        match actual.kind() {
            Kind::Value(_) | Kind::Component(..) if self.variables.begins_at_one(actual) => {
                build::element(actual.clone(), subscripts)
            }
            Kind::Element(actual_array, sections) => match (sections.as_slice(), subscripts.as_slice()) {
                ([FormulaSubscript::Section(Some(first), _, None)], [FormulaSubscript::Index(index)]) => {
                    let shift = build::arithmetic(FormulaOperator::Subtract, first.clone(), build::integer(1));
                    let index = build::arithmetic(FormulaOperator::Add, index.clone(), shift);
                    build::element(actual_array.clone(), vec![FormulaSubscript::Index(index)])
                }
                _ => unknown_element(),
            },
            _ => unknown_element(),
        }
    }

    fn lost(&self, node: &Formula) -> Formula {
        self.unknowns.instead_of(node, self.statement)
    }

    /// Translates a variable of the callee's host into the caller's terms.
    fn of_host(&self, unit: &str, name: &str) -> Option<Formula> {
        let UnitVariables { tree, resolved, flow, .. } = *self.variables;
        if tree.unit_path(flow.unit) != unit {
            return None;
        }
        Some(self.variables.value(resolved.symbol_at(self.statement, tree.names.get(name)?)?))
    }
}
