//! Replaces the names in terms by the variables of the graph, or by the values that they are bound to.

use camfort_interpreter::program::{Entity, ProgramUnit};
use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::names::{ExpressionType, SymbolKind, TypeCategory};
use camfort_syntax::*;

use super::Lowering;
use crate::changes::mentions::Mention;
use crate::changes::statements::called_names;
use crate::changes::versions::with_internal_procedures;
use crate::equality::graph::{Action, Storage};
use crate::term::{Key, Operator, Origin, Term, fingerprint};

/// The meaning of a name.
#[derive(Clone)]
pub(super) enum Binding {
    /// A variable of the graph under its declared name.
    Variable(Term),
    /// A value, or a part of another variable.
    Alias(Term),
    /// An optional argument that is not present.
    Absent,
}

/// Returns whether an entity is a scalar variable, or an associate name for a whole one.
pub(super) fn is_scalar(entity: Entity<'_>) -> bool {
    entity.file.names.symbol(canonical_symbol(&entity.file.names, entity.id)).is_scalar_variable()
}

impl<'l> Lowering<'_, 'l> {
    /// Returns a local variable that the other version does not have.
    pub(super) fn new_variable(&mut self, type_: Option<ExpressionType>) -> Key {
        let key = Key(fingerprint(self.variables.all.len()));
        self.variables.declare(key, Storage::Local, type_);
        for frame in &mut self.frames {
            frame.temporaries.insert(key);
        }
        key
    }

    pub(super) fn origin_of(&self, variable: &Term) -> Option<Entity<'l>> {
        let Origin { file, symbol, .. } = variable.origin()?;
        Some(Entity { file: self.normaliser().program().file(file)?, id: symbol })
    }

    /// Replaces the names and the inlined calls in a term of the current statement.
    pub(super) fn resolve(&mut self, term: &Term) -> Option<Term> {
        if let Some(result) = self.frame().results.get(term) {
            return Some(result.clone());
        }
        if !term.has_variables() {
            return Some(term.clone());
        }
        if let Some(entity) = self.origin_of(term) {
            return self.resolve_name(entity, term);
        }
        if let (Operator::Inquiry("present", _), [dummy]) = (term.operator(), term.operands())
            && let Some(is_present) = self.presence(self.origin_of(dummy)?)
        {
            return Some(Term::logical(is_present));
        }

        let operands: Option<Vec<Term>> = term.operands().iter().map(|operand| self.resolve(operand)).collect();
        Some(term.with_operands(operands?))
    }

    /// Returns whether an optional argument is present, if that is known.
    pub(super) fn presence(&self, dummy: Entity<'l>) -> Option<bool> {
        match self.binding(dummy)? {
            Binding::Absent => Some(false),
            Binding::Alias(actual) if !self.origin_of(actual).is_some_and(|outer| outer.symbol().is_optional) => {
                Some(true)
            }
            Binding::Alias(_) | Binding::Variable(_) => None,
        }
    }

    /// Returns the index of the frame whose unit declares an entity, if it has a frame.
    fn owning_frame(&self, entity: Entity<'l>) -> Option<usize> {
        let owner = entity.owner()?.key();
        if entity.is_global() { None } else { self.frames.iter().rposition(|frame| frame.unit.key() == owner) }
    }

    fn binding(&self, entity: Entity<'l>) -> Option<&Binding> {
        let home = self.normaliser().program().home(entity);
        self.frames[self.owning_frame(entity).unwrap_or(0)].bindings.get(&(home.file.id, home.id))
    }

    fn resolve_name(&mut self, entity: Entity<'l>, name: &Term) -> Option<Term> {
        let is_whole = name.origin()?.is_whole;
        let term = match self.binding(entity) {
            Some(Binding::Variable(term) | Binding::Alias(term)) if is_whole => term.clone(),
            Some(_) => return None,
            None => self.declare(entity, name)?,
        };
        let Some(key) = term.root().key() else { return Some(term) };
        // A name has no type if a component follows it. That includes `z%re`, which is an alias for a part of `z`.
        if name.type_().is_none() && matches!(entity.symbol().kind, SymbolKind::Variable) {
            self.variables.declare(key, Storage::Aliased, None);
        }

        let owner = self.owning_frame(entity).unwrap_or(0);
        for frame in &mut self.frames[owner + 1..] {
            frame.foreign.insert(key);
        }
        if self.usage(self.frame().unit).may_change_at(entity, self.frame().statement) {
            self.frame_mut().changed.push(key);
        }
        Some(term)
    }

    /// Returns the term for a name without a binding, and binds it.
    fn declare(&mut self, entity: Entity<'l>, name: &Term) -> Option<Term> {
        let home = self.normaliser().program().home(entity);
        let owner = self.owning_frame(entity);
        if let Some(value) = self.fixed_value(home) {
            self.frames[owner.unwrap_or(0)].bind(home, Binding::Alias(value.clone()));
            return Some(value);
        }

        let storage = self.storage(entity)?;
        let is_data = matches!(entity.symbol().kind, SymbolKind::Variable);
        let mut key = name.key()?;
        if is_data && owner.is_some_and(|frame| frame > 0) {
            // Each call of a helper has new variables. One that is saved, or that others may reach, has no equivalent.
            if storage != Storage::Local {
                return None;
            }
            key = self.new_variable(name.type_());
        }
        self.variables.declare(key, storage, name.type_());

        let term = Term::variable(key, name.type_(), name.origin());
        // A variable that USE renames needs one key. For an aliased variable, any number of keys is safe.
        if is_data && storage != Storage::Aliased {
            let frame = &mut self.frames[owner.unwrap_or(0)];
            frame.bind(home, Binding::Variable(term.clone()));
            frame.locals.extend((storage == Storage::Local).then_some((entity, key)));
        }
        Some(term)
    }

    fn storage(&mut self, entity: Entity<'l>) -> Option<Storage> {
        let symbol = entity.symbol();
        match symbol.kind {
            // Even a read of a volatile variable is an effect.
            _ if symbol.is_volatile => return None,
            SymbolKind::Variable => {}
            // The key of such a name could be that of a namesake in the caller.
            SymbolKind::AssociateName { .. } if self.frames.len() > 1 => return None,
            SymbolKind::Parameter(_) => return Some(Storage::Input),
            // Such a procedure has no verdict of its own, and its host's variables count as local.
            _ if self.internal_procedure(entity).is_some_and(|callee| self.must_inline(callee)) => return None,
            _ => return Some(Storage::Aliased),
        }

        // An object may contain pointers. A scalar that may not exist is kept in memory so that reading it
        // counts as an operation that may fail.
        let is_compound = symbol.type_.and_then(|type_| type_.intrinsic()).is_none();
        let may_not_exist = symbol.shape.is_none() && (symbol.is_optional || symbol.is_allocatable);
        if symbol.may_have_aliases() || symbol.in_common || symbol.is_doubtful || is_compound || may_not_exist {
            return Some(Storage::Aliased);
        }

        let Some(frame) = self.owning_frame(entity) else { return Some(Storage::Shared) };
        let unit = self.frames[frame].unit;
        let usage = self.usage(unit);
        if symbol.is_dummy {
            let is_input = symbol.intent == Some(Intent::In) && !usage.is_exposed(entity);
            return Some(if is_input { Storage::Input } else { Storage::Shared });
        }
        let declaration = entity.declaration();
        let outlives_call = symbol.is_saved || declaration.is_initialised() || symbol.is_result && frame == 0;
        let is_local = !outlives_call
            && symbol.scope == unit.scope()
            && !declaration.is_unusual
            && !usage.is_exposed(entity)
            && usage.mentions(entity).iter().all(|mention| self.is_lowered(unit, entity, mention));
        Some(if is_local { Storage::Local } else { Storage::Shared })
    }

    /// Returns whether the graph shows all that a mention does with a variable of a unit.
    fn is_lowered(&self, unit: ProgramUnit<'l>, variable: Entity<'l>, mention: &Mention<'l>) -> bool {
        let file = unit.file;
        let Some(user) = file.unit_of(mention.statement) else { return false };
        // A statement function, or a bound in a BLOCK, reads variables elsewhere than at its statement.
        if !file.is_executable(mention.statement) || user.id != unit.id && !self.is_always_inlined(unit, user) {
            return false;
        }
        // A wrapper of MPI_IRECV may keep the address of an array.
        match file.tree.statements[mention.statement].kind.executed_statement() {
            StatementKind::Call { procedure, .. } if variable.symbol().shape.is_some() => {
                mention.access != visit::Access::Argument
                    || self.helper_at(file, mention.statement, procedure).is_some()
            }
            _ => true,
        }
    }

    /// Returns whether the graph of a host has all executions of an internal procedure. It has not if an internal
    /// procedure that stays a call may reach that one.
    fn is_always_inlined(&self, host: ProgramUnit<'l>, procedure: ProgramUnit<'l>) -> bool {
        if !self.must_inline(procedure) {
            return false;
        }
        let (helpers, kept): (Vec<_>, Vec<_>) =
            with_internal_procedures(host).skip(1).partition(|&inner| self.must_inline(inner));
        kept.into_iter().flat_map(called_names).all(|name| helpers.iter().all(|helper| helper.name() != name))
    }

    /// Puts the variable of a selector into memory, because an associate name will denote it too.
    pub(super) fn mark_aliased(&mut self, selector: &Expression) -> Option<()> {
        if let Some(key) = self.resolve(&self.normaliser().expression(selector))?.root().key() {
            self.variables.declare(key, Storage::Aliased, None);
        }
        Some(())
    }

    /// Appends the assignments that make the local variables of the current frame undefined. Variables of the same type
    /// and bounds start out equal, whatever their names are.
    pub(super) fn create_locals(&mut self) -> Option<()> {
        for (local, variable) in self.frame().locals.clone() {
            let normaliser = self.normaliser();
            let type_ = normaliser.variable_type(local);
            let has_variable_length =
                type_?.category == TypeCategory::Character && local.symbol().type_?.length.is_none();
            // The `n` in a helper's `character(n)` need not be the caller's `n`.
            if has_variable_length && self.frames.len() > 1 {
                return None;
            }
            let bounds = self.declared_bounds(local)?.into_iter().flatten().flatten().collect();
            let undefined = Operator::Undefined(fingerprint((normaliser.entity_type(local), local.rank())));
            self.append(Action::Assign { variable, value: Term::new(undefined, bounds, type_) }, &[]);
        }
        Some(())
    }

    /// Returns the lower and upper bound of each dimension, as far as the declaration states them.
    pub(super) fn declared_bounds(&mut self, array: Entity<'l>) -> Option<Vec<[Option<Term>; 2]>> {
        let declaration = array.declaration();
        let (Some(id), Some(shape)) = (declaration.statement, declaration.shape) else { return Some(Vec::new()) };
        let normaliser = self.normaliser().inside(array.file, id);
        let is_deferred = array.symbol().is_allocatable || array.symbol().is_pointer;

        let mut dimensions = Vec::new();
        for dimension in &shape.dimensions {
            let expressions = match dimension {
                DimensionSpec::Explicit(lower, upper) => [lower.as_ref(), Some(upper)],
                DimensionSpec::Colon(lower) | DimensionSpec::Star(lower) => [lower.as_ref(), None],
            };
            let mut bounds = [(!is_deferred).then(|| Term::integer(1)), None];
            for (bound, expression) in bounds.iter_mut().zip(expressions) {
                if let Some(expression) = expression {
                    *bound = Some(self.resolve(&normaliser.expression(expression)).filter(Term::is_pure)?);
                }
            }
            dimensions.push(bounds);
        }
        Some(dimensions)
    }
}
