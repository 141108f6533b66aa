//! Finds the variables and arguments that always have the same value, and the variables whose values never matter.
//!
//! All uses of such a name must be in one unit, so it is local or private.

use camfort_interpreter::program::{Entity, File, ProgramUnit};
use camfort_interpreter::{Holder, initial_values};
use camfort_semantics::names::SymbolKind;
use camfort_syntax::visit::Access;
use camfort_syntax::*;

use super::variables::Binding;
use super::{Frame, Lowering};
use crate::changes::declarations::MAX_EVALUATED_BYTES;
use crate::changes::mentions::Mention;
use crate::changes::signature::{Fate, Signature};
use crate::term::{Operator, Term, fingerprint};

/// Returns the unit outside of which no code can name an entity.
fn confining_unit(entity: Entity<'_>) -> Option<ProgramUnit<'_>> {
    let owner = entity.owner()?;
    let symbol = entity.symbol();
    if symbol.in_common || symbol.is_doubtful || owner.declared(entity.name())?.id != entity.id {
        return None;
    }
    if !owner.is_module() {
        return Some(owner);
    }

    // A submodule sees private names. It can have an effect only if its ancestor declares a separate procedure.
    let tree = &owner.file.tree;
    let mut subprograms = tree.units.indices().filter_map(|id| tree.subprogram(id));
    let may_have_submodule = tree.units[owner.id].kind == UnitKind::Submodule
        || subprograms.any(|subprogram| subprogram.prefixes.contains(&Prefix::Module));
    (!owner.exports(entity.name()) && !may_have_submodule).then_some(owner)
}

/// Returns the expression that initialises a scalar, with its statement.
fn initialiser(scalar: Entity<'_>) -> Option<(StatementId, &Expression)> {
    let declaration = scalar.declaration();
    if let [value] = declaration.values {
        return Some((declaration.statement?, value));
    }

    let Entity { file, .. } = scalar;
    for &id in scalar.declaring_statements() {
        let StatementKind::Data(sets) = &file.tree.statements[id].kind else { continue };
        for set in sets {
            for (object, value) in set.objects.iter().zip(&set.values) {
                let symbol = forms::as_name(object).and_then(|name| file.names.symbol_at(id, name));
                // After an array or a repeat count, the two lists are no longer in step.
                if !symbol.is_some_and(|symbol| file.names.symbol(symbol).is_scalar_variable())
                    || matches!(value.kind, ExpressionKind::Repeat(..))
                {
                    break;
                }
                if symbol == Some(scalar.id) {
                    return Some((id, value));
                }
            }
        }
    }
    None
}

impl<'l> Lowering<'_, 'l> {
    /// Returns the value of a constant table, or of an initialised variable that nothing changes.
    pub(super) fn fixed_value(&mut self, entity: Entity<'l>) -> Option<Term> {
        let symbol = entity.symbol();
        let is_fixed = match symbol.kind {
            SymbolKind::Parameter(_) => symbol.shape.is_some(),
            SymbolKind::Variable => {
                let declaration = entity.declaration();
                declaration.is_initialised()
                    && !declaration.is_unusual
                    && !self.usage(confining_unit(entity)?).may_change(entity)
            }
            _ => false,
        };
        if !is_fixed {
            return None;
        }

        let normaliser = self.normaliser();
        let Some(shape) = &symbol.shape else {
            let (id, value) = initialiser(entity)?;
            if self.may_depend_on_build(entity.file, id, value) {
                return None;
            }
            return normaliser.initial_value(entity, id, value).filter(|value| !value.has_variables());
        };
        // The interpreter rounds a default real to 4 bytes, which a compiler option may not.
        let type_ = symbol.type_.filter(|type_| type_.is_integer() || type_.is_real() && type_.bytes() == Some(8))?;
        if symbol.byte_size()? > MAX_EVALUATED_BYTES {
            return None;
        }
        let values = initial_values(normaliser.program(), Holder::Variable(entity), &[])?;
        let table = fingerprint((normaliser.entity_type(entity), type_.bytes(), &shape.bounds, &values));
        (!values.is_empty()).then(|| Term::leaf(Operator::Literal(table), normaliser.variable_type(entity)))
    }

    /// Returns whether a designator is part of a private variable that only this version has, and whose value reaches
    /// nothing else.
    pub(super) fn is_never_read(&mut self, designator: &Term) -> bool {
        let Some(variable) = self.origin_of(designator.root()) else { return false };
        let symbol = variable.symbol();
        let is_plain = !symbol.may_have_aliases() && symbol.type_.is_some_and(|type_| type_.intrinsic().is_some());
        if !is_plain || !variable.is_global() && !symbol.is_saved {
            return false;
        }
        let Some(owner) = variable.owner() else { return false };
        let other_owner = self.variant.counterpart(self.meanings.side, owner);
        if other_owner.is_none_or(|other| other.declared(variable.name()).is_some())
            || confining_unit(variable).is_none()
        {
            return false;
        }

        let usage = self.usage(owner);
        !usage.is_exposed(variable) && usage.mentions(variable).iter().all(|mention| self.is_idle(variable, mention))
    }

    /// Returns whether a mention only serves to update its variable, as in `n = n + 1`, or is never executed.
    fn is_idle(&mut self, variable: Entity<'l>, mention: &Mention<'l>) -> bool {
        let tree = &variable.file.tree;
        let normaliser = self.normaliser().inside(variable.file, mention.statement);
        let kind = &tree.statements[mention.statement].kind;
        let is_update = matches!(kind, StatementKind::Assignment { target, .. }
            if target.parts[0].name.name == variable.symbol().name && normaliser.action(kind).is_pure());
        if is_update || mention.access == Access::Initialized {
            return true;
        }

        let headers =
            tree.constructs_around(mention.statement).filter_map(|outer| outer.branch_header(mention.statement));
        headers.chain([mention.statement]).any(|id| match &tree.statements[id].kind {
            StatementKind::If { condition, .. } | StatementKind::IfThen(condition) => {
                self.with_fixed_values(&normaliser.inside(variable.file, id).expression(condition)).truth()
                    == Some(false)
            }
            _ => false,
        })
    }

    fn with_fixed_values(&mut self, term: &Term) -> Term {
        match self.origin_of(term) {
            Some(variable) => self.fixed_value(variable).unwrap_or_else(|| term.clone()),
            None => term.map(|operand| self.with_fixed_values(operand)),
        }
    }

    /// Returns all calls of a procedure, if it is private or internal, and is only called by its name.
    pub(super) fn all_calls(&mut self, procedure: ProgramUnit<'l>) -> Option<Vec<Mention<'l>>> {
        let tree = &procedure.file.tree;
        let name = ProgramUnit { id: tree.units[procedure.id].parent?, ..procedure }.declared(procedure.name())?;
        let usage = self.usage(confining_unit(name)?);
        let is_generic = matches!(name.symbol().kind, SymbolKind::Generic { .. });
        let is_direct = !is_generic
            && tree.subprogram(procedure.id)?.suffix.bind.is_none()
            && !usage.may_be_called_indirectly(name);
        is_direct.then(|| usage.mentions(name).to_vec())
    }

    /// Binds the arguments of the compared procedure that are new and optional, or get one constant from all callers.
    pub(super) fn bind_fixed_arguments(&mut self, frame: &mut Frame<'l>, units: [ProgramUnit<'l>; 2]) {
        let procedure = frame.unit;
        let signature = Signature::new(self.variant.pair, units);
        let calls = self.all_calls(procedure).unwrap_or_default();
        for (position, dummy) in procedure.dummies().into_iter().enumerate() {
            let Some(dummy) = dummy else { continue };
            if let Some(Fate::Absent) = signature.fates[self.meanings.side].get(position) {
                frame.bind(dummy, Binding::Absent);
            } else if !self.usage(procedure).may_change(dummy)
                && let Some(value) = self.passed_constant(dummy, position, &calls)
            {
                frame.bind(dummy, Binding::Alias(value));
            }
        }
    }

    /// Returns whether an expression may come from a macro, or from another file with its own `#if` lines.
    fn may_depend_on_build(&self, file: &'l File, id: StatementId, expression: &Expression) -> bool {
        let program = self.meanings.normaliser(id).program();
        let mut may_depend = file.tree.is_from_macro(id);
        visit::walk_subexpressions(expression, &mut |operand| {
            let entity = forms::as_reference(operand).and_then(|reference| file.entity_at(id, reference));
            may_depend |= entity.is_some_and(|entity| program.home(entity).file.id != file.id);
        });
        may_depend
    }

    fn passed_constant(&self, dummy: Entity<'l>, position: usize, calls: &[Mention<'l>]) -> Option<Term> {
        let mut constant = None;
        for call in calls {
            let keywords = call.reference.arguments().map(|argument| argument.keyword.map(|keyword| keyword.name));
            let index = actual_index(&dummy.symbol().name, Some(position), keywords)?;
            let actual = call.reference.arguments().nth(index)?.expression()?;
            if self.may_depend_on_build(dummy.file, call.statement, actual) {
                return None;
            }
            let value = self.meanings.normaliser(call.statement).expression(actual);
            let is_constant =
                matches!(value.operator(), Operator::Integer(_) | Operator::Logical(_) | Operator::Real(_));
            if !is_constant || constant.is_some_and(|earlier| earlier != value) {
                return None;
            }
            constant = Some(value);
        }
        constant
    }
}
