//! Inlines the *helpers*: the callees that the other version does not call, or calls with other arguments.

use camfort_interpreter::program::{Entity, File, ProgramUnit};
use camfort_project::workspace::Side;
use camfort_semantics::identity::UnitPath;
use camfort_semantics::names::{SymbolKind, SymbolType};
use camfort_syntax::*;
use rustc_hash::FxHashSet;

use super::aliases::{has_pointer, may_move_targets};
use super::variables::Binding;
use super::{Frame, Lowering};
use crate::changes::statements::{called_names, running_units};
use crate::changes::variant::Variant;
use crate::term::{Operator, Term};

/// The limits on the nesting of helpers, and on the size of a graph that gets a further one. They keep a deleted call
/// of a whole model from being expanded.
const MAX_DEPTH: usize = 4;
const MAX_STEPS: usize = 50_000;

/// Returns the procedures that one version calls, itself or through helpers that only it has. They are given by their
/// paths in the other version.
pub(super) fn kept_callees(variant: &Variant<'_>, side: Side) -> FxHashSet<UnitPath> {
    let mut paths = FxHashSet::default();
    let mut visited = FxHashSet::default();
    let mut pending = running_units(variant.units[side]);
    while let Some(caller) = pending.pop() {
        let find = |name| variant.pair.programs[side].procedure(caller.file, caller.scope(), name);
        for callee in called_names(caller).into_iter().filter_map(find).filter(|callee| visited.insert(callee.key())) {
            match variant.counterpart(side, callee) {
                Some(other) => _ = paths.insert(other.path()),
                None => pending.push(callee),
            }
        }
    }
    paths
}

/// An actual argument with its dummy argument.
struct Passed<'l> {
    dummy: Entity<'l>,
    expression: &'l Expression,
    term: Term,
}

impl<'l> Lowering<'_, 'l> {
    /// Returns whether a procedure cannot be compared with another version of itself.
    pub(super) fn must_inline(&self, callee: ProgramUnit<'l>) -> bool {
        self.variant.changes(self.meanings.side, callee).is_none_or(|changes| changes.has_new_arguments)
    }

    pub(super) fn internal_procedure(&self, name: Entity<'l>) -> Option<ProgramUnit<'l>> {
        name.symbol().kind.interface()?;
        let body = self.normaliser().program().procedure(name.file, name.symbol().scope, name.name())?;
        body.host_procedure().map(|_| body)
    }

    /// Returns the helper that a reference in the current statement calls.
    pub(super) fn helper(&self, call: &Reference) -> Option<ProgramUnit<'l>> {
        self.helper_at(self.frame().unit.file, self.frame().statement, call)
    }

    pub(super) fn helper_at(&self, file: &'l File, id: StatementId, call: &Reference) -> Option<ProgramUnit<'l>> {
        let [_] = &call.parts[..] else { return None };
        let name = file.entity_at(id, call)?;
        let symbol = name.symbol();
        let is_procedure = matches!(
            symbol.kind,
            SymbolKind::Function { .. } | SymbolKind::Subroutine { .. } | SymbolKind::ExternalProcedure
        );
        if !is_procedure || symbol.is_dummy || symbol.is_doubtful {
            return None;
        }
        let callee = self.normaliser().program().procedure(file, file.names.scope_of(id), name.name())?;
        (!self.kept_callees.contains(&callee.path()) || self.must_inline(callee)).then_some(callee)
    }

    /// Appends the helpers that an expression calls, and resolves a term that contains the expression.
    pub(super) fn with_inlined_functions(&mut self, term: Term, expression: &'l Expression) -> Option<Term> {
        let mut calls = Vec::new();
        visit::walk_subexpressions(expression, &mut |operand| {
            if let ExpressionKind::Reference(call) = &operand.kind
                && call.as_name().is_none()
            {
                calls.extend(self.helper(call).map(|helper| (helper, call)));
            }
        });

        // In reverse order, the arguments of a function come before it.
        for &(helper, call) in calls.iter().rev() {
            let frame = self.inline(helper, call)?;
            let call = self.normaliser().reference(call);
            let result = helper.result().filter(|result| result.symbol().shape.is_none())?;
            let Binding::Variable(result) = frame.bindings.get(&(result.file.id, result.id))? else { return None };
            // A function with side effects can go first only if there is nothing else to evaluate.
            if frame.has_side_effects && call != term || !self.agrees_with_caller(helper, result, &call) {
                return None;
            }
            self.frame_mut().results.insert(call, result.clone());
        }
        // Other calls could change the arguments first, and a form such as an implied DO may evaluate them repeatedly.
        self.resolve(&term).filter(|term| calls.is_empty() || term.is_pure())
    }

    /// Returns whether the caller expects the type of a function's result. It declares that of an external one itself.
    fn agrees_with_caller(&self, function: ProgramUnit<'l>, result: &Term, call: &Term) -> bool {
        let is_external = function.file.tree.units[function.id].parent.is_none();
        !is_external || result.complete_type().is_some() && result.type_() == call.type_()
    }

    /// Appends the body of a helper in place of a call, and returns its frame.
    pub(super) fn inline(&mut self, helper: ProgramUnit<'l>, call: &'l Reference) -> Option<Frame<'l>> {
        if !self.can_inline(helper) {
            return None;
        }
        let dummies: Vec<Entity<'l>> = helper.dummies().into_iter().collect::<Option<_>>()?;
        let arguments = self.pass(&dummies, call)?;
        let mut frame = Frame::new(helper);
        for &dummy in &dummies {
            match arguments.iter().find(|argument| argument.dummy.id == dummy.id) {
                Some(argument) => frame.bind(dummy, Binding::Alias(argument.term.clone())),
                None if dummy.symbol().is_optional => frame.bind(dummy, Binding::Absent),
                None => return None,
            }
        }

        // The bounds of the dummy arguments are evaluated in the new frame.
        self.frames.push(frame);
        let bounds: Option<Vec<_>> = arguments.iter().map(|argument| self.declared_bounds(argument.dummy)).collect();
        let frame = self.frames.pop()?;
        for (argument, bounds) in arguments.iter().zip(bounds?) {
            if !self.is_plain_association(helper, argument)? || !self.keeps_indices(argument, &bounds)? {
                return None;
            }
        }

        let frame = self.body(frame)?;
        if self.may_overlap(&arguments, &frame) {
            return None;
        }
        self.inlined.push(helper.path());
        Some(frame)
    }

    fn can_inline(&mut self, helper: ProgramUnit<'l>) -> bool {
        let file = helper.file;
        let is_active = self.frames.iter().any(|frame| frame.unit.key() == helper.key());
        if is_active || self.frames.len() > MAX_DEPTH || self.steps.len() > MAX_STEPS {
            return false;
        }
        // Unknown callers may need the parts of a changed procedure that the known ones do not reach.
        let has_new_arguments =
            self.variant.changes(self.meanings.side, helper).is_some_and(|changes| changes.has_new_arguments);
        if has_new_arguments && self.all_calls(helper).is_none() {
            return false;
        }

        // These use the helper's variables where no term shows them. A local object may be finalised.
        let mut symbols =
            file.names.symbols().filter(|symbol| symbol.scope == helper.scope() && !symbol.use_associated);
        let has_hidden_uses = symbols.any(|symbol| match symbol.kind {
            SymbolKind::Namelist | SymbolKind::StatementFunction { .. } | SymbolKind::ProcedurePointer => true,
            SymbolKind::Variable => !symbol.is_dummy && symbol.type_.and_then(SymbolType::intrinsic).is_none(),
            _ => false,
        });
        !has_hidden_uses && file.tree.units[helper.id].contains.is_none()
    }

    /// Evaluates the actual arguments of a call that are present.
    fn pass(&mut self, dummies: &[Entity<'l>], call: &'l Reference) -> Option<Vec<Passed<'l>>> {
        let normaliser = self.normaliser();
        let mut arguments = Vec::new();
        for (position, argument) in call.arguments().enumerate() {
            let names = dummies.iter().map(|dummy| dummy.name());
            let dummy = *dummies.get(argument.dummy_index(position, names, &normaliser.file.tree.names)?)?;
            let expression = argument.expression()?;
            let term = normaliser.operand_of_call(expression);
            if self.origin_of(&term).is_some_and(|actual| self.presence(actual) == Some(false)) {
                continue;
            }

            let term = self.resolve(&term).filter(Term::is_pure)?;
            let term = if dummy.symbol().is_value { self.temporary(term) } else { self.frozen(&term) };
            arguments.push(Passed { dummy, expression, term });
        }
        Some(arguments)
    }

    /// Returns whether passing an argument does nothing but give it another name.
    fn is_plain_association(&mut self, helper: ProgramUnit<'l>, argument: &Passed<'l>) -> Option<bool> {
        let Passed { dummy, expression, ref term } = *argument;
        let normaliser = self.normaliser();
        let symbol = dummy.symbol();
        let usage = self.usage(helper);
        let is_special =
            symbol.is_pointer || symbol.is_allocatable || symbol.is_target || symbol.is_value && symbol.is_optional;
        if is_special || !matches!(symbol.kind, SymbolKind::Variable) || usage.is_exposed(dummy) {
            return Some(false);
        }
        let reference = forms::as_reference(expression);
        if let Some(actual) = reference {
            let has_pointer = has_pointer(normaliser.file, normaliser.id, actual);
            // An unallocated actual argument is not present. The helper may redirect a pointer that it can see.
            let may_be_absent = symbol.is_optional && (has_pointer || normaliser.is_allocatable(actual));
            let is_visible = helper.host_procedure().is_some() || self.entity(actual)?.is_global();
            if may_be_absent
                || has_pointer && is_visible && helper.statements().iter().any(|&id| may_move_targets(helper.file, id))
            {
                return Some(false);
            }
        }

        let type_ = symbol.type_?;
        let actual_type = reference.and_then(|actual| normaliser.context().declared_type(actual));
        Some(if type_.is_character() {
            has_assumed_length(dummy) || type_.length.is_some() && type_.length == actual_type?.length
        } else if type_.derived().is_some() {
            // INTENT(OUT) resets the components of an object.
            let names = [(dummy.file, type_), (normaliser.file, actual_type?)]
                .map(|(file, type_)| (normaliser.type_text(file, Some(type_)), std::mem::discriminant(&type_.base)));
            names[0] == names[1] && symbol.intent != Some(Intent::Out) && !symbol.is_value
        } else {
            term.complete_type()? == normaliser.variable_type(dummy)?
        })
    }

    /// Returns whether each element of an actual argument has the same subscripts in a dummy argument with some bounds.
    fn keeps_indices(&mut self, argument: &Passed<'l>, bounds: &[[Option<Term>; 2]]) -> Option<bool> {
        let normaliser = self.normaliser();
        if argument.dummy.symbol().shape.is_none() {
            return Some(self.is_scalar_value(argument.expression));
        }
        let array = normaliser.program().home(self.origin_of(&normaliser.operand_of_call(argument.expression))?);
        let actual_bounds = self.declared_bounds(array)?;
        if bounds.is_empty() || bounds.len() != actual_bounds.len() || argument.dummy.symbol().is_value {
            return Some(false);
        }

        // An upper bound that the dummy argument omits is that of the actual argument.
        let mut pairs = bounds.iter().flatten().zip(actual_bounds.iter().flatten());
        Some(pairs.all(|(bound, actual)| bound.as_ref().is_none_or(|term| bound == actual && self.is_unchanging(term))))
    }

    /// Returns whether an expression is a scalar, given that the results of its inlined functions are.
    fn is_scalar_value(&self, expression: &Expression) -> bool {
        let normaliser = self.normaliser();
        normaliser.context().is_scalar(expression)
            || self.frame().results.contains_key(&normaliser.expression(expression))
    }

    /// Returns whether a bound still has the value with which its array was created.
    fn is_unchanging(&mut self, bound: &Term) -> bool {
        if bound.key().is_none() {
            return bound.operands().iter().all(|operand| self.is_unchanging(operand));
        }
        let Some(variable) = self.origin_of(bound) else { return false };
        let symbol = variable.symbol();
        let is_kept = symbol.intent == Some(Intent::In) && !symbol.is_pointer;
        symbol.is_dummy && (is_kept || variable.owner().is_some_and(|owner| !self.usage(owner).may_change(variable)))
    }

    /// Returns whether a helper may change storage that it knows under two names. A compiler assumes that it does not.
    fn may_overlap(&mut self, arguments: &[Passed<'l>], frame: &Frame<'l>) -> bool {
        let usage = self.usage(frame.unit);
        for argument in arguments {
            let Some(key) = argument.term.root().key() else { continue };
            let is_changed = argument.dummy.symbol().intent != Some(Intent::In) && usage.may_change(argument.dummy);
            let mut others = arguments.iter().filter(|other| other.dummy.id != argument.dummy.id);
            if frame.foreign.contains(&key) || is_changed && others.any(|other| may_share(&argument.term, &other.term))
            {
                return true;
            }
        }
        false
    }
}

fn has_assumed_length(dummy: Entity<'_>) -> bool {
    let declaration = dummy.declaration();
    let Some(TypeSpec { kind: TypeSpecKind::Intrinsic { length, .. }, .. }) = declaration.type_spec else {
        return false;
    };
    matches!(declaration.length.or(length.as_ref()), Some(Length::Assumed))
}

/// Returns whether two designators may have an element in common: `g` and `g%dx` have, but not `g%dx` and `g%dy`.
fn may_share(one: &Term, other: &Term) -> bool {
    let [one, other] = [one, other].map(|term| {
        let steps = std::iter::successors(Some(term), |term| term.parent()).map(Term::operator);
        Vec::from_iter(steps.filter(|&operator| *operator != Operator::Index))
    });
    one.iter().rev().zip(other.iter().rev()).all(|(one, other)| one == other)
}
