//! Gives code the same text in both versions if it means the same.
//!
//! In this *canonical* text, a name is that by which both versions know the entity, followed by a hash of its
//! declaration. Subscripts are in the order of the old dimensions, and actual arguments are named after their dummy
//! arguments. A reference that may mean something else although it looks the same gets a *mark* of its version.

use std::hash::{BuildHasher, Hash};

use camfort_diagnostics::Location;
use camfort_interpreter::Axis;
use camfort_interpreter::program::{Entity, File, Program};
use camfort_semantics::names::{ExpressionContext, SymbolKind};
use camfort_source::Span;
use camfort_syntax::intrinsics::{Intrinsic, ResultShape};
use camfort_syntax::print::Substitution;
use camfort_syntax::*;
use rustc_hash::FxBuildHasher;

use super::layouts::ChangedLayout;
use super::meaning::Meanings;
use super::resolution::Dispatch;
use super::signature::{Fate, Signature};
use crate::side::Side::{New, Old};
use crate::snapshot::affine::{SymbolicSubscript, sum_of};
use crate::snapshot::outline::{Designator, Lifetime, Step, path_of, text_of};

/// The intrinsic functions whose specific names may also choose the kind of the result.
const CONVERSIONS: [&str; 5] = ["cmplx", "dble", "int", "nint", "real"];

/// The writer of the canonical text in the scope of one statement.
#[derive(Clone, Copy)]
pub(crate) struct Canonical<'c, 'm> {
    pub(crate) meanings: &'c Meanings<'m>,
    pub(crate) file: &'m File,
    pub(crate) id: StatementId,
    /// The number of declarations through which the statement was reached.
    pub(crate) depth: usize,
}

impl Substitution for Canonical<'_, '_> {
    fn names(&self) -> &NameTable {
        &self.file.tree.names
    }

    fn reference(&self, reference: &Reference) -> String {
        let Some(id) = self.file.names.symbol_at(self.id, reference.parts[0].name.name) else {
            return self.written(reference, 0);
        };
        let entity = Entity { file: self.file, id };
        if let Some((function, _)) = self.context().intrinsic(reference) {
            return self.intrinsic(function, &reference.parts[0]);
        }
        self.moved_call(entity, reference).or_else(|| self.moved_variable(entity, reference)).unwrap_or_else(|| {
            let names =
                reference.parts.iter().skip(usize::from(!is_shared(entity))).map(|part| self.file.text(part.name.name));
            let declarations =
                (self.declarations(entity, reference), self.overloads(entity, reference), self.unmatched(names));
            with_hash(self.written(reference, 0), declarations)
        })
    }

    fn literal(&self, literal: &Literal) -> String {
        let text = self.file.text(literal.text);
        let bytes = self.context().literal_type(literal).and_then(|type_| type_.kind.bytes());
        if !matches!(literal.kind, LiteralKind::Integer(_) | LiteralKind::Real) {
            return with_hash(text.to_owned(), bytes);
        }

        let (number, kind) = text.split_once('_').unwrap_or((text, ""));
        let bytes = bytes.or_else(|| imported_kind(self.context(), kind));
        match bytes {
            // Respelling `6371000.0` as `6.371e6` in a declaration must not change all statements that use it.
            Some(4 | 8)
                if self.depth > 0
                    && literal.kind == LiteralKind::Real
                    && let Ok(value) = number.replace('d', "e").parse::<f64>() =>
            {
                with_hash(format!("{value:e}"), bytes)
            }
            Some(_) => with_hash(number.to_owned(), bytes),
            // The kind in `1.0_wp` could not be evaluated, so the declaration of `wp` takes its place.
            None => with_hash(text.to_owned(), self.named(kind)),
        }
    }

    fn label(&self, label: u32) -> u32 {
        self.meanings.label(label)
    }
}

/// Returns the value of the `wp` in `1.0_wp`, if only literals name it. Name resolution then knows nothing of it, and
/// it must come from a USE without ONLY.
fn imported_kind(ExpressionContext { tree, resolved, statement }: ExpressionContext<'_>, name: &str) -> Option<i64> {
    if tree.names.get(name).is_some() {
        return None;
    }
    let modules = resolved.used_modules(resolved.scope_of(statement));
    let mut values = modules.iter().filter_map(|(module, _)| resolved.constant_in_module(module, name));
    let value = values.next()?;
    values.all(|other| other == value).then_some(value)
}

fn with_hash(text: String, value: impl Hash) -> String {
    format!("{text}#{:x}", FxBuildHasher.hash_one(value))
}

fn is_shared(entity: Entity<'_>) -> bool {
    entity.symbol().use_associated || entity.symbol().in_common
}

impl<'m> Canonical<'_, 'm> {
    pub(crate) fn context(&self) -> ExpressionContext<'m> {
        ExpressionContext { tree: &self.file.tree, resolved: &self.file.names, statement: self.id }
    }

    pub(crate) fn expression(&self, expression: &Expression) -> String {
        <dyn Substitution>::expression_text(self, expression)
    }

    pub(crate) fn mark(&self, is_needed: bool) -> &'static str {
        if is_needed { self.meanings.side.name() } else { "" }
    }

    pub(super) fn program(&self) -> &'m Program<'m> {
        &self.meanings.pair.programs[self.meanings.side]
    }

    /// Returns the mark if an array with one of these names has a new layout whose elements could not be matched.
    fn unmatched<'n>(&self, names: impl IntoIterator<Item = &'n str>) -> &'static str {
        self.mark(names.into_iter().any(|name| self.meanings.pair.surroundings.unmatched_arrays.contains(name)))
    }

    /// Returns the mark if anything with this name has changed in some module. It serves names that are not resolved.
    pub(super) fn changed(&self, name: &str) -> &'static str {
        self.mark(self.meanings.pair.surroundings.changed_names.contains(name))
    }

    /// Hashes the declaration of a name that is not part of a reference, such as the kind in `1.0_wp`.
    pub(super) fn named(&self, name: &str) -> u64 {
        let entity = self.program().entity_named(self.file, self.file.names.scope_of(self.id), name);
        let declared = entity.filter(|entity| !matches!(entity.symbol().kind, SymbolKind::Unknown));
        declared.map_or(0, |entity| self.entity(entity, true))
    }

    /// Hashes the declarations of the names in a reference, apart from those in its subscripts and arguments.
    pub(super) fn declarations(&self, entity: Entity<'m>, reference: &Reference) -> u64 {
        FxBuildHasher.hash_one((self.entity(entity, true), self.components(entity, reference)))
    }

    /// Hashes the procedures that a generic name may call, and marks a call whose procedure has other arguments.
    fn overloads(&self, entity: Entity<'_>, reference: &Reference) -> u64 {
        let has_other_arguments =
            |name: &str| self.meanings.pair.surroundings.correspondence.callers.contains_key(name);
        if let SymbolKind::Generic { specifics, .. } = &entity.symbol().kind {
            let positional = reference.arguments().take_while(|argument| argument.keyword.is_none());
            let types = Vec::from_iter(positional.map(|argument| self.type_of(argument.expression()?)));
            let mark = self.mark(specifics.iter().any(|name| has_other_arguments(name)));
            return FxBuildHasher.hash_one((self.specifics(entity.name(), &types), mark));
        }
        let bound =
            self.file.names.binding_of(&self.file.tree, self.id, reference).and_then(|binding| binding.procedure);
        FxBuildHasher.hash_one(self.mark(bound.is_some_and(|(_, name)| has_other_arguments(name))))
    }

    fn argument(&self, argument: &Argument) -> String {
        let keyword = argument.keyword.map_or("", |keyword| self.file.text(keyword.name));
        format!("{keyword}={}", <dyn Substitution>::argument_text(self, argument))
    }

    fn lists<'l>(&self, lists: impl Iterator<Item = &'l ArgumentList>) -> String {
        let list = |list: &ArgumentList| {
            format!("({})", Vec::from_iter(list.items.iter().map(|item| self.argument(item))).join(","))
        };
        lists.map(list).collect()
    }

    /// Returns the parts of a reference from a position on, with the names that they have in this version. A binding is
    /// replaced by its procedures.
    fn written(&self, reference: &Reference, start: usize) -> String {
        let mut names = Vec::from_iter(reference.parts.iter().map(|part| self.file.text(part.name.name).to_owned()));
        let bindings = self.bindings(reference);
        if let Some(last) = names.last_mut()
            && bindings.iter().any(Dispatch::is_resolved)
        {
            *last = with_hash(String::new(), bindings);
        }
        let parts = names.iter().zip(&reference.parts).skip(start);
        Vec::from_iter(parts.map(|(name, part)| format!("{name}{}{}", part.lists.len(), self.lists(part.all_lists()))))
            .join("%")
    }

    fn intrinsic(&self, function: &Intrinsic, call: &Part) -> String {
        let name = if CONVERSIONS.contains(&function.name) { self.file.text(call.name.name) } else { function.name };
        let known_count = self.meanings.reordered_values.get();
        let arguments = self.lists(call.all_lists());
        // A sum of the same elements in another order is rounded differently.
        let may_depend_on_order = function.shape != ResultShape::Elemental && !function.is_inquiry();
        format!(
            "{name}!{arguments}{}",
            self.mark(may_depend_on_order && self.meanings.reordered_values.get() > known_count)
        )
    }

    /// Returns the text of a reference to a procedure that has another name, place or list of arguments.
    fn moved_call(&self, entity: Entity<'m>, reference: &Reference) -> Option<String> {
        let (Meanings { pair, side, .. }, [call]) = (self.meanings, &reference.parts[..]) else { return None };
        let is_procedure = matches!(
            entity.symbol().kind,
            SymbolKind::Function { .. } | SymbolKind::Subroutine { .. } | SymbolKind::ExternalProcedure
        );
        let name = self.file.names.origin(&self.file.tree, entity.id).map_or(entity.name(), |origin| origin.name);
        if !is_procedure || entity.symbol().is_dummy || !pair.surroundings.moved_procedures.contains(name) {
            return None;
        }
        let callee = pair.programs[*side].procedure(self.file, self.file.names.scope_of(self.id), entity.name())?;
        let other = pair.counterpart(*side, callee, None)?;
        let units = if *side == Old { [callee, other] } else { [other, callee] };
        let signature = Signature::new(pair, units);
        self.meanings.has_moves.set(true);
        let result =
            entity.symbol().type_.map(|type_| (type_.bytes(), type_.length, self.mark(signature.has_other_result())));
        Some(with_hash(format!("{}({})", units[Old].path(), self.actual_arguments(&signature, call)), result))
    }

    /// Names each actual argument after its dummy argument, and omits those that make no difference.
    fn actual_arguments(&self, signature: &Signature<'_>, call: &Part) -> String {
        let (side, mut texts) = (self.meanings.side, Vec::new());
        let (dummies, fates) = (&signature.dummies[side], &signature.fates[side]);
        let Some(list) = call.lists.first() else { return self.mark(signature.is_changed()).to_owned() };
        let mut is_missing =
            Vec::from_iter(dummies.iter().map(|dummy| !dummy.is_some_and(|dummy| dummy.symbol().is_optional)));
        for (index, argument) in list.items.iter().enumerate() {
            let names = dummies.iter().map(|dummy| dummy.map_or("*", |dummy| dummy.name()));
            let position = argument.dummy_index(index, names, &self.file.tree.names);
            let Some(position) = position.filter(|&position| position < dummies.len()) else {
                // An argument that the callee does not declare is a fault, so the call counts as changed.
                texts.push(format!("{}{}", self.argument(argument), self.mark(true)));
                continue;
            };
            is_missing[position] = false;
            let is_plain =
                |expression: &Expression| self.context().type_of(expression).is_some() && !self.may_call(expression);
            let name = match fates[position] {
                // An unused argument matters only if evaluating it may call a function.
                Fate::Unused
                    if argument
                        .expression()
                        .is_some_and(|actual| is_plain(actual) || forms::as_name(actual).is_some()) =>
                {
                    continue;
                }
                // `call f(dt)` equals `call f()` if the other version of `f` uses the global variable `dt` itself.
                Fate::Replaced(pair)
                    if self.is_variable(argument, &pair.identity)
                        && pair.places[side.other()].lifetime == Some(Lifetime::Global) =>
                {
                    continue;
                }
                Fate::Paired(old) if side == New => old.to_string(),
                Fate::Paired(_) => position.to_string(),
                _ => format!("{}{}", signature.identity(side, dummies[position]), self.mark(true)),
            };
            texts.push(format!("{name}={}", <dyn Substitution>::argument_text(self, argument)));
        }
        // A call that omits a required argument, or the replacement of a variable, was not adapted to the callee.
        let is_needed = |position: usize| {
            is_missing[position] || matches!(fates[position], Fate::Replaced(_)) && list.items.len() <= position
        };
        texts.sort_unstable();
        texts.join(",") + self.mark((0..dummies.len()).any(is_needed))
    }

    fn may_call(&self, expression: &Expression) -> bool {
        let mut may_call = false;
        visit::walk_subexpressions(expression, &mut |operand| {
            may_call |= forms::as_reference(operand).is_some_and(|reference| {
                self.designator(reference).is_none_or(|found| found.steps.len() < reference.parts.len())
            });
        });
        may_call
    }

    fn designator(&self, reference: &Reference) -> Option<Designator> {
        let id = self.file.names.symbol_at(self.id, reference.parts[0].name.name)?;
        Designator::new(self.context(), id, Entity { file: self.file, id }.qualified_name(), &reference.parts[1..])
    }

    /// Returns whether an actual argument is the whole variable that both versions know by this name.
    fn is_variable(&self, argument: &Argument, identity: &str) -> bool {
        let reference =
            argument.reference().filter(|reference| reference.parts.iter().all(|part| part.lists.is_empty()));
        // The runs of the callee must guess bounds that are not declared.
        let has_known_bounds = |reference: &&Reference| {
            self.file
                .names
                .part_shapes(&self.file.tree, self.id, reference)
                .into_iter()
                .flatten()
                .all(|shape| shape.is_explicit)
        };
        reference.filter(has_known_bounds).and_then(|reference| self.designator(reference)).is_some_and(|designator| {
            let shared = self.meanings.pair.surroundings.correspondence.identify(
                self.meanings.side,
                &self.meanings.path,
                &designator,
            );
            shared.map_or_else(|| path_of(&designator.steps), |name| name.text) == identity
        })
    }

    /// Returns the layout of each step of a designator whose layout has changed.
    fn layouts(&self, entity: Entity<'m>, designator: &Designator) -> Vec<Option<&'m ChangedLayout>> {
        let Meanings { pair, side, .. } = *self.meanings;
        let program = &pair.programs[side];
        let layout = |(position, step): (usize, &Step)| {
            pair.surroundings.layouts.get(side, &step.name, || match position {
                0 => Some(program.home(entity).file),
                _ => Some(program.derived_type(self.file, self.file.names.scope_of(self.id), step.owner())?.file),
            })
        };
        designator.steps.iter().enumerate().map(layout).collect()
    }

    /// Returns the text of a reference to a variable that has another name, place or layout.
    fn moved_variable(&self, entity: Entity<'m>, reference: &Reference) -> Option<String> {
        let Meanings { pair, side, ref path, .. } = *self.meanings;
        let (correspondence, has_layouts) = (&pair.surroundings.correspondence, !pair.surroundings.layouts.is_empty());
        let designator =
            (has_layouts || !correspondence.variables.is_empty()).then(|| self.designator(reference))??;
        let (shared, layouts) = (correspondence.identify(side, path, &designator), self.layouts(entity, &designator));
        if shared.is_none() && layouts.iter().all(Option::is_none) {
            return None;
        }
        self.meanings.has_moves.set(true);
        let steps = &designator.steps;
        let parts = &reference.parts[..steps.len()];
        let (name, paired) = shared.map_or_else(|| (text_of(steps), 0..0), |name| (name.text, name.paired));
        // The usual hash includes the place of a variable, and so differs after a move. The hash of a constant does
        // not, and is needed for its value.
        let variable = match paired.contains(&0) {
            true if designator.lifetime != Lifetime::Constant => None,
            _ => Some(self.entity(entity, layouts[0].is_none())),
        };
        let moved = (variable.is_none() || paired.end > 1)
            .then(|| self.moved_declaration(entity, reference, &paired, &layouts));
        let unpaired_steps =
            (usize::from(!is_shared(entity))..steps.len()).filter(|position| !paired.contains(position));
        let components = (1..).zip(self.components(entity, reference));
        let components =
            Vec::from_iter(components.filter(|(position, _)| !paired.contains(position)).map(|(_, hash)| hash));
        let mark = self.unmatched(unpaired_steps.map(|position| steps[position].unqualified_name()));
        let (mut subscripts, mut other_lists) = (Vec::new(), String::new());
        for ((part, step), layout) in parts.iter().zip(steps).zip(&layouts) {
            let span = Span::new(parts[0].name.span.start, part.end());
            let list = part.lists.first().filter(|_| step.rank > 0);
            subscripts.extend(self.subscripts(list, step.rank.into(), *layout, span));
            other_lists += &self.lists(part.all_lists().skip(list.iter().count()));
        }
        let is_object = designator.last().is_derived;
        let overloads = is_object.then(|| self.overloads(entity, reference));
        let text = format!("{name}({}){other_lists}%{}", subscripts.join(","), self.written(reference, steps.len()));
        Some(with_hash(text, (variable, moved, components, mark, overloads)))
    }

    /// Returns whether a subscript is a section over a whole dimension, or over its old constant bounds.
    fn spans(&self, subscript: &Argument, old_bounds: Option<&SymbolicSubscript>) -> bool {
        let ArgumentValue::Section(Section { lower, upper, stride: None }) = &subscript.value else { return false };
        let old_bounds = old_bounds.and_then(|bounds| Some([bounds.lower(), bounds.upper()?.clone()]));
        [lower, upper].into_iter().enumerate().all(|(end, bound)| {
            bound.as_deref().is_none_or(|bound| {
                let is_old = old_bounds.as_ref().is_some_and(|old| old[end] == sum_of(bound, self.names()));
                is_old && self.context().integer_constant(bound).is_some()
            })
        })
    }

    /// Returns the subscripts of one part of a reference, which ends a `span`, in the order of the old dimensions.
    fn subscripts(
        &self,
        list: Option<&ArgumentList>,
        rank: usize,
        layout: Option<&ChangedLayout>,
        span: Span,
    ) -> Vec<String> {
        let mut texts = list.map_or_else(
            || vec!["*".to_owned(); rank],
            |list| list.items.iter().map(|item| self.argument(item)).collect(),
        );
        let Some(layout @ ChangedLayout { change, .. }) = layout else { return texts };
        let axes = layout.layout(self.meanings.side).axes;
        // `intrinsic` watches this count, because `sum(a)` now adds the elements in another order.
        if list.is_none_or(|list| {
            list.items.iter().any(|item| item.expression().is_none_or(|subscript| self.context().is_array(subscript)))
        }) {
            self.meanings.reordered_values.update(|count| count + 1);
        }
        // After `a(10)` has become `a(0:11)`, the section `a(1:10)` denotes the elements of the old `a`.
        for (old, &Axis { position, .. }) in
            axes.iter().enumerate().filter(|_| change.is_resized() || change.rank() > change.old_rank)
        {
            if list
                .and_then(|list| list.items.get(position))
                .is_some_and(|item| self.spans(item, layout.old_bounds.get(old)))
            {
                texts[position] = "*".to_owned();
            }
        }
        let location = Location::from_span(&self.file.tree.source.texts, span);
        let is_up_to_date =
            self.meanings.side == Old || self.meanings.pair.surroundings.layouts.is_up_to_date(&location);
        let ordered = axes.iter().filter_map(|axis| texts.get(axis.position).cloned());
        let is_kept = layout.keeps_indices && is_up_to_date && texts.len() == rank;
        if is_kept { ordered.collect() } else { [texts, vec![self.mark(true).to_owned()]].concat() }
    }
}
