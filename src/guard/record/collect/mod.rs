//! Collects the array uses of one statement, and the loops that it opens.
//!
//! The consumer of a value determines the [`UseKind`] of the arrays in it. The collector also records the spans of
//! subscripts and bounds, which are ignored when statements are matched.

mod arguments;

pub(super) use arguments::{argument_position, callee_name};

use std::sync::Arc;

use camfort_semantics::flow::{canonical_symbol, names_in_text, selector_of};
use camfort_semantics::names::{PartClass, SymbolId, SymbolKind, SymbolType};
use camfort_source::Span;
use camfort_syntax::intrinsics::{self, ResultShape};
use camfort_syntax::visit::{
    Access, StatementVisitor, Visitor, walk_expression, walk_list, walk_statement, walk_type_spec,
};
use camfort_syntax::*;
use thin_vec::ThinVec;

use super::units::FileRecorder;
use crate::snapshot::affine::{SumEvaluator, SymbolicSubscript, sum_of};
use crate::snapshot::{
    ArrayUse, LoopBounds, Mention, MentionKind, OperandSet, UseKind, collect_exact, plain_name, unqualified_name,
};

/// Collects the array uses of a statement, in source order.
pub(super) struct UseCollector<'r, 't> {
    recorder: &'r FileRecorder<'t>,
    id: StatementId,
    /// Returns the value of an index.
    evaluate: SumEvaluator<'r>,
    pub uses: Vec<ArrayUse>,
    pub loops: Vec<LoopBounds>,
    pub mentions: Vec<Mention>,
    /// The spans of subscript lists and loop bounds, which are ignored when statements are matched.
    pub masked_spans: Vec<Span>,
    operand_sets: Vec<OperandSet>,
    consumer: Consumer,
}

/// The consumer of the value at the current position.
#[derive(Clone)]
struct Consumer {
    kind: UseKind,
    /// The number of the set of operands that the value belongs to.
    operands: u32,
    /// Whether the value is only an operand of the expression that is consumed.
    is_operand: bool,
    is_in_subscript: bool,
    /// Whether the value is in an implied DO, whose variable the values of index scalars do not account for.
    is_in_implied_do: bool,
}

impl<'t> StatementVisitor<'t> for UseCollector<'_, 't> {
    fn names(&self) -> &'t NameTable {
        &self.recorder.tree.names
    }

    fn action(&mut self, action: &'t Statement) {
        self.collect_statement(&action.kind);
    }

    /// Records a use of every array that an unparsed statement names.
    fn unparsed_statement(&mut self) {
        let tree = self.recorder.tree;
        let span = tree.statements[self.id].span;
        for name in names_in_text(tree, &tree.statements[self.id]) {
            self.record_whole_use(Identifier { name, span }, UseKind::Unparsed);
            self.mention(MentionKind::Unresolved, &format!("%{}", tree.names.text(name)), span);
        }
    }
}

impl<'t> Visitor<'t> for UseCollector<'_, 't> {
    fn name(&mut self, name: Identifier, access: Access) {
        let tree = self.recorder.tree;
        let is_opening = tree.unit_of[self.id].is_some_and(|unit| tree.units[unit].opening == Some(self.id));
        match (&tree.statements[self.id].kind, access) {
            // A namelist group stands for the I/O of its arrays.
            (StatementKind::Namelist(_), Access::Listed) => self.record_whole_use(name, UseKind::Namelist),
            (StatementKind::ModuleProcedure { .. } | StatementKind::Use { .. }, Access::Named)
            | (StatementKind::TypeBoundProcedure { .. }, _)
                if !is_opening =>
            {
                self.mention(MentionKind::Procedure, tree.names.text(name.name), name.span);
            }
            _ => {}
        }
    }

    fn reference(&mut self, reference: &'t Reference, access: Access) {
        let kind = match access {
            // This use does not depend on the shape.
            Access::Deallocated | Access::Nullified => UseKind::Read,
            Access::Assigned | Access::DoVariable | Access::PointerAssigned => {
                return self.collect_reference(reference, UseKind::Write, access);
            }
            Access::Allocated => return self.collect_reference(reference, UseKind::Allocate, access),
            Access::Input | Access::Output | Access::Specifier | Access::OutputUnit => UseKind::InputOutput,
            Access::Initialized => UseKind::Data,
            Access::Equivalenced => UseKind::Equivalence,
            // The uses of an alias count as uses of the array.
            Access::Selector if last_list(reference).is_none() && self.is_alias(reference) => UseKind::Read,
            Access::Selector => UseKind::Sequence,
            _ => return self.collect_reference(reference, self.consumer.kind.clone(), access),
        };
        self.consume(kind.clone(), |collector| collector.collect_reference(reference, kind, access));
    }

    fn expression(&mut self, expression: &'t Expression, access: Access) {
        let outer_consumer = self.consumer.clone();
        let walk = |collector: &mut Self| walk_expression(collector, expression, access);
        self.consumer.is_operand |=
            !matches!(expression.kind, ExpressionKind::Reference(_) | ExpressionKind::ImpliedDo(_));
        self.consumer.is_in_implied_do |= matches!(expression.kind, ExpressionKind::ImpliedDo(_));
        match (&expression.kind, access) {
            (ExpressionKind::Reference(_), _) => walk(self),
            (ExpressionKind::ArrayConstructor { values, .. }, _) => {
                self.operands().has_unknown_shape = true;
                values.iter().for_each(|value| self.consume_value(UseKind::Sequence, value));
            }
            (_, Access::Output) => self.consume(UseKind::InputOutput, walk),
            (_, Access::Selector) => self.consume(UseKind::Sequence, walk),
            _ => walk(self),
        }
        self.consumer = outer_consumer;
    }
}

impl<'r, 't> UseCollector<'r, 't> {
    /// Collects the uses of a statement. `evaluate` returns the value of an index.
    pub(super) fn collect(recorder: &'r FileRecorder<'t>, id: StatementId, evaluate: SumEvaluator<'r>) -> Self {
        let (uses, loops, mentions, masked_spans) = Default::default();
        let consumer = Consumer {
            kind: UseKind::Read,
            operands: 0,
            is_operand: false,
            is_in_subscript: false,
            is_in_implied_do: false,
        };
        let operand_sets = vec![OperandSet::default()];
        let mut collector =
            UseCollector { recorder, id, evaluate, uses, loops, mentions, masked_spans, operand_sets, consumer };
        let tree = recorder.tree;
        collector.collect_statement(&tree.statements[id].kind);
        // The mask of a WHERE construct is an operand of each statement in it.
        let where_constructs = tree.constructs_around(id).filter(|construct| construct.kind == ConstructKind::Where);
        for &header in where_constructs.filter_map(|construct| construct.headers.first()).take(1) {
            if let StatementKind::WhereConstruct(mask) = &tree.statements[header].kind
                && header != id
                && !collector.uses.is_empty()
            {
                collector.expression(mask, Access::Read);
            }
        }
        for array_use in &mut collector.uses {
            array_use.operands = collector.operand_sets[array_use.operands.number as usize];
        }
        collector
    }

    fn operands(&mut self) -> &mut OperandSet {
        &mut self.operand_sets[self.consumer.operands as usize]
    }

    /// Visits the operands of a new consumer.
    fn consume(&mut self, kind: UseKind, visit: impl FnOnce(&mut Self)) {
        let (outer_consumer, number) = (self.consumer.clone(), self.operand_sets.len() as u32);
        self.operand_sets.push(OperandSet { number, ..OperandSet::default() });
        self.consumer = Consumer { kind, operands: number, is_operand: false, ..outer_consumer };
        visit(self);
        self.consumer = outer_consumer;
    }

    fn consume_value(&mut self, kind: UseKind, value: &'t Expression) {
        self.consume(kind, |collector| collector.expression(value, Access::Read));
    }

    fn mention(&mut self, kind: MentionKind, name: &str, span: Span) {
        self.mentions.push(Mention {
            kind,
            name: self.recorder.texts.intern(name),
            provenance: self.recorder.provenance(span),
        });
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "any other statement depends on the order of elements")]
    fn collect_statement(&mut self, kind: &'t StatementKind) {
        match kind {
            StatementKind::Assignment { target, value } => {
                self.operands().shares_bounds = self.is_allocatable(target) && is_whole_variable(value);
                self.reference(target, Access::Assigned);
                if let Some(shape) = reshape_shape(value, target, &self.recorder.tree.names) {
                    self.record_reshape(shape);
                }
                let context = self.recorder.context(self.id);
                if context.declared_type(target).is_some_and(|type_| type_.derived().is_some())
                    && !context.is_derived(value)
                    && context.type_of(value).is_some()
                {
                    // This is a defined assignment.
                    return self.consume_value(UseKind::Sequence, value);
                }
                self.expression(value, Access::Read);
                if self.operands().has_unknown_shape && !context.is_scalar(value) && self.is_allocatable(target) {
                    self.mention_reallocation(target);
                }
            }
            StatementKind::Entry { name, .. } => {
                let unit = self.recorder.tree.unit_of[self.id].map(|unit| self.recorder.tree.unit_path(unit));
                self.mention(MentionKind::Procedure, plain_name(&unit.unwrap_or_default()), name.span);
            }
            StatementKind::PointerAssignment { target, value } => self.collect_pointer_assignment(target, value),
            StatementKind::Allocate { type_spec, objects, options } => {
                let is_source =
                    |(keyword, _): &&(Identifier, _)| matches!(self.recorder.text(keyword.name), "source" | "mold");
                if let Some((_, source)) = options.iter().find(is_source) {
                    for object in objects.iter().filter(|object| last_list(object).is_none()) {
                        self.operands().shares_bounds = true;
                        if !is_whole_variable(source) {
                            self.mention_reallocation(object);
                        }
                    }
                    return walk_statement(self, kind);
                }
                type_spec.iter().for_each(|type_spec| walk_type_spec(self, type_spec));
                for object in objects {
                    self.consume(UseKind::Allocate, |collector| collector.reference(object, Access::Allocated));
                }
                options.iter().for_each(|(_, value)| self.consume_value(UseKind::Read, value));
            }
            StatementKind::Forall { header, .. }
            | StatementKind::ForallConstruct(header)
            | StatementKind::Do { control: DoControl::Concurrent(header), .. } => {
                self.collect_loop_bounds(kind);
                header.mask.iter().for_each(|mask| self.expression(mask, Access::Read));
                kind.action().into_iter().for_each(|action| self.action(action));
            }
            StatementKind::Do { control: DoControl::Counted { .. }, .. } => self.collect_loop_bounds(kind),
            StatementKind::Common(groups) => {
                for group in groups {
                    let span = group.name.map_or(self.recorder.tree.statements[self.id].span, |name| name.span);
                    self.mention(
                        MentionKind::CommonBlock,
                        group.name.map_or("", |name| self.recorder.text(name.name)),
                        span,
                    );
                    for Entity { name, .. } in &group.entities {
                        let symbol = self.recorder.resolved.symbol_at(self.id, name.name);
                        let type_ = symbol.and_then(|id| self.recorder.resolved.symbol(id).type_);
                        self.mention_structure(MentionKind::Structure, type_, name.span);
                    }
                }
            }
            StatementKind::TypeDeclaration(declaration) => {
                for entity in &declaration.entities {
                    let is_scalar = |value| self.recorder.context(self.id).is_scalar(value);
                    match entity.initial.as_deref() {
                        Some(Initializer::Value(value)) if is_scalar(value) => {}
                        Some(Initializer::Value(_) | Initializer::Slashes(_)) => {
                            self.record_whole_use(entity.name, UseKind::Data)
                        }
                        Some(Initializer::Pointer(_)) | None => {}
                    }
                }
                self.consume(UseKind::Sequence, |collector| walk_statement(collector, kind));
            }
            StatementKind::Parameter(constants) => {
                constants.iter().for_each(|&(name, _)| self.record_whole_use(name, UseKind::Data));
                self.consume(UseKind::Sequence, |collector| walk_statement(collector, kind));
            }
            StatementKind::If { .. }
            | StatementKind::Where { .. }
            | StatementKind::WhereConstruct(_)
            | StatementKind::ElseWhere(..) => {
                walk_statement(self, kind);
            }
            // The access mode of each name determines how the other statements use arrays. By default, order matters.
            _ => self.consume(UseKind::Sequence, |collector| walk_statement(collector, kind)),
        }
    }

    /// Collects `p => a`, or `p(0:) => a`, in which the list gives the pointer its bounds as an allocation does.
    fn collect_pointer_assignment(&mut self, pointer: &'t Reference, value: &'t Expression) {
        let Some(list) = last_list(pointer) else {
            self.operands().shares_bounds = true;
            self.reference(pointer, Access::PointerAssigned);
            return self.expression(value, Access::Read);
        };
        self.reference(pointer, Access::Allocated);
        let is_remapped = list
            .items
            .iter()
            .any(|bounds| matches!(&bounds.value, ArgumentValue::Section(section) if section.upper.is_some()));
        self.operands().has_unknown_shape = is_remapped;
        if is_remapped { self.consume_value(UseKind::Sequence, value) } else { self.expression(value, Access::Read) }
    }

    /// Returns whether a reference is a whole allocatable variable or component.
    fn is_allocatable(&self, reference: &Reference) -> bool {
        let FileRecorder { tree, resolved, .. } = *self.recorder;
        let is_deferred = || {
            resolved
                .part_shapes(tree, self.id, reference)
                .last()
                .is_some_and(|shape| shape.is_some_and(|shape| !shape.is_explicit))
        };
        match reference.as_name() {
            Some(name) => {
                resolved.symbol_at(self.id, name.name).is_some_and(|symbol| resolved.symbol(symbol).is_allocatable)
            }
            None => last_list(reference).is_none() && is_deferred(),
        }
    }

    /// Returns whether an associate name for a reference without final subscripts is an alias of its last part.
    fn is_alias(&self, selector: &Reference) -> bool {
        let classes = self.recorder.resolved.classify(self.recorder.tree, self.id, selector);
        matches!(classes.last(), Some(PartClass::Array { .. }))
    }

    /// Records a use of a whole array, or of the component that a type definition declares.
    fn record_whole_use(&mut self, name: Identifier, role: UseKind) {
        let (recorder, text) = (self.recorder, self.recorder.text(name.name));
        let symbol = recorder.resolved.symbol_at(self.id, name.name);
        let kind = if role == UseKind::Namelist { MentionKind::Namelist } else { MentionKind::Structure };
        let variable =
            symbol.filter(|_| recorder.defined_type(self.id).is_none()).map(|id| recorder.resolved.symbol(id));
        if let Some(variable) = variable.filter(|variable| variable.shape.is_none() || role == UseKind::Namelist) {
            self.mention_structure(kind, variable.type_, name.span);
        }
        let array = match (recorder.defined_type(self.id), symbol) {
            (Some(type_name), _) => format!("{type_name}%{text}"),
            (None, Some(symbol)) if recorder.resolved.symbol(symbol).shape.is_some() => recorder.array_name(symbol),
            (None, _) => return,
        };
        self.consume(role.clone(), |collector| collector.record_use(role, array, (text, name.span), None, u16::MAX));
    }

    fn mention_reallocation(&mut self, array: &Reference) {
        let Some((last, parents)) = array.parts.split_last() else { return };
        let name = match self.recorder.resolved.symbol_at(self.id, last.name.name) {
            Some(symbol) if parents.is_empty() => unqualified_name(&self.array_of(symbol)).to_owned(),
            _ => format!("%{}", self.recorder.text(last.name.name)),
        };
        self.mention(MentionKind::Reallocation, &name, array.span());
    }

    fn mention_structure(&mut self, kind: MentionKind, type_: Option<SymbolType>, span: Span) {
        let resolved = self.recorder.resolved;
        for id in type_.into_iter().flat_map(|type_| resolved.contained_types(type_)) {
            resolved.ancestors(id).for_each(|table| self.mention(kind, &table.name, span));
        }
    }

    fn collect_loop_bounds(&mut self, kind: &'t StatementKind) {
        for (variable, lower, upper, step) in kind.loop_controls() {
            let value = |bound: &Expression| Some((self.evaluate)(bound));
            let bounds = SymbolicSubscript::Section(value(lower), value(upper), step.and_then(value));
            let variable = self.recorder.texts.intern(self.recorder.text(variable.name));
            self.loops.push(LoopBounds { variable, bounds: self.recorder.bounds.intern(bounds) });
            for bound in [Some(lower), Some(upper), step].into_iter().flatten() {
                self.masked_spans.push(bound.span);
                self.expression(bound, Access::Read);
            }
        }
    }

    /// Visits parenthesised lists that may be subscripts.
    fn collect_indices(&mut self, part: &'t Part) {
        for list in part.all_lists() {
            self.consume(UseKind::Sequence, |collector| {
                collector.consumer.is_in_subscript = true;
                walk_list(collector, list, Access::Read);
            });
        }
    }

    /// Records a use of each array in a reference, such as `a` and `b` in `a(i)%b(j)`. `role` applies to the last part,
    /// and to a part that makes the reference an array.
    fn collect_reference(&mut self, reference: &'t Reference, role: UseKind, access: Access) {
        let FileRecorder { tree, resolved, .. } = *self.recorder;
        let classes = resolved.classify(tree, self.id, reference);
        let callee = callee_name(self.recorder, self.id, reference, access);
        let (mut path, mut type_) = (String::new(), None::<SymbolType>);
        for (part_index, (part, class)) in reference.parts.iter().zip(&classes).enumerate() {
            let (name, is_last) = (tree.names.text(part.name.name), part_index + 1 == reference.parts.len());
            let symbol = resolved.symbol_at(self.id, part.name.name).filter(|_| part_index == 0);
            let component = type_.and_then(|owner| resolved.component_with_owner(owner.derived()?, name));
            type_ = component.map_or_else(
                || symbol.and_then(|symbol| resolved.symbol(symbol).type_),
                |(component, _)| component.type_,
            );
            let own_name = if part_index == 0 { name.to_owned() } else { format!("%{name}") };
            path += &own_name;
            let span = Span::new(reference.parts[0].name.span.start, part.end());
            let is_doubtful = symbol.is_some_and(|symbol| resolved.symbol(symbol).is_doubtful);
            if (*class == PartClass::Unknown || is_doubtful) && !(is_last && access == Access::Called) {
                self.mention(MentionKind::Unresolved, &own_name, span);
                self.operands().has_unknown_shape |= is_last && part.lists.is_empty();
            }
            if let Some(procedure) = callee.as_ref().filter(|_| is_last) {
                self.collect_call(procedure, symbol, part);
            } else if let PartClass::Array { rank } = *class {
                let array = match (symbol, component) {
                    (Some(symbol), _) => self.array_of(symbol),
                    (None, Some((_, owner))) => format!("{}%{name}", owner.name),
                    (None, None) => own_name,
                };
                let list = part.lists.first();
                let is_bounds = is_last && role == UseKind::Allocate;
                let spanned_dimensions = self.spanned_dimensions(list.filter(|_| !is_bounds), rank);
                let role = match &role {
                    UseKind::Allocate if !is_last => UseKind::Read,
                    _ if spanned_dimensions != 0 || is_last && !self.consumer.is_operand => role.clone(),
                    _ => UseKind::Read,
                };
                self.record_use(role, array, (&path, span), list, spanned_dimensions);
                self.collect_indices(part);
            } else if let Some(function) = intrinsics::procedure(name)
                .filter(|_| is_last && (*class == PartClass::Intrinsic || access == Access::Called))
            {
                self.collect_intrinsic(function, reference);
            } else if *class == PartClass::StructureConstructor {
                self.collect_constructor(part);
            } else {
                self.collect_indices(part);
            }
            let is_procedure = |symbol| {
                matches!(
                    resolved.symbol(symbol).kind,
                    SymbolKind::Function { .. } | SymbolKind::Subroutine { .. } | SymbolKind::ExternalProcedure
                )
            };
            if part.lists.is_empty() && access != Access::Called && symbol.is_some_and(is_procedure) {
                self.mention(MentionKind::Procedure, name, span);
            } else if is_last && depends_on_storage(&role) {
                self.mention_structure(MentionKind::Structure, type_, span);
            }
        }
    }

    /// Returns the set of dimensions that a list of subscripts spans.
    fn spanned_dimensions(&self, list: Option<&ArgumentList>, rank: u32) -> u16 {
        let context = self.recorder.context(self.id);
        let is_spanned = |dimension: &usize| match list {
            Some(list) => list
                .items
                .get(*dimension)
                .is_some_and(|index| index.expression().is_none_or(|index| context.is_array(index))),
            None => *dimension < rank as usize,
        };
        (0..16).filter(is_spanned).map(|dimension| 1 << dimension).sum()
    }

    /// Returns the qualified name of an array. An associate name for a whole array or component is an alias of it.
    fn array_of(&self, symbol: SymbolId) -> String {
        let FileRecorder { tree, resolved, .. } = *self.recorder;
        let symbol = canonical_symbol(resolved, symbol);
        let component = selector_of(tree, resolved, symbol).and_then(|(statement, selector)| {
            let ExpressionKind::Reference(reference) = &selector.kind else { return None };
            let (last, parents) = reference.parts.split_last().filter(|(last, _)| last.lists.is_empty())?;
            let parent = Reference { parts: parents.iter().cloned().collect() };
            let name = tree.names.text(last.name.name);
            let (component, owner) =
                resolved.component_with_owner(resolved.type_of(tree, statement, &parent)?.derived()?, name)?;
            component.shape.as_ref().map(|_| format!("{}%{name}", owner.name))
        });
        component.unwrap_or_else(|| self.recorder.array_name(symbol))
    }

    fn record_use(
        &mut self,
        role: UseKind,
        array: String,
        (path, span): (&str, Span),
        list: Option<&'t ArgumentList>,
        spanned_dimensions: u16,
    ) {
        let recorder = self.recorder;
        let convert = |evaluate: SumEvaluator<'_>| {
            let subscripts = list?.items.iter().map(|argument| SymbolicSubscript::from_argument(argument, evaluate));
            Some(recorder.subscripts.intern(subscripts.collect::<Vec<_>>()))
        };
        let subscripts = convert(&|index| sum_of(index, &recorder.tree.names));
        let arguments = list.map(|list| list.items.as_slice()).unwrap_or_default();
        let nested_text = (self.consumer.is_in_subscript && list.is_some()).then(|| self.text(span));
        self.masked_spans.extend(list.map(|list| list.span));
        let bounds = list.zip(subscripts.as_ref()).filter(|_| role == UseKind::Allocate);
        self.uses.push(ArrayUse {
            written_bounds: bounds.map(|(list, bounds)| Box::new(recorder.written_bounds(self.id, list.span, bounds))),
            role,
            array: recorder.texts.intern(array),
            name: recorder.texts.intern(path),
            values: if self.consumer.is_in_implied_do { subscripts.clone() } else { convert(self.evaluate) },
            subscripts,
            spanned_dimensions,
            nested_text,
            operands: OperandSet { number: self.consumer.operands, ..OperandSet::default() },
            provenance: recorder.provenance(span),
            places: collect_exact(arguments.iter().map(|argument| recorder.provenance(argument.span))),
        });
    }

    fn text(&self, span: Span) -> Arc<str> {
        self.recorder.texts.intern(self.recorder.context(self.id).text(span))
    }

    /// Records the shape that RESHAPE gives to the array that is assigned.
    fn record_reshape(&mut self, shape: Vec<SymbolicSubscript>) {
        let Some(array_use) = self.uses.iter().rfind(|array_use| array_use.role == UseKind::Write).cloned() else {
            return;
        };
        let subscripts = Some(self.recorder.subscripts.intern(shape));
        self.uses.push(ArrayUse {
            role: UseKind::Reshape,
            values: subscripts.clone(),
            subscripts,
            places: ThinVec::new(),
            ..array_use
        });
    }
}

/// Returns whether a use of a structure depends on the order of the elements of its components.
fn depends_on_storage(role: &UseKind) -> bool {
    matches!(role, UseKind::InputOutput | UseKind::Equivalence)
        || matches!(role, UseKind::Argument(name, position) if &**name == "transfer" && position.is_empty())
}

fn last_list(reference: &Reference) -> Option<&ArgumentList> {
    reference.parts.last()?.lists.first()
}

fn is_whole_variable(value: &Expression) -> bool {
    matches!(&value.kind, ExpressionKind::Reference(reference) if last_list(reference).is_none())
}

/// Returns the shape in `target = reshape(source, [shape])`, if the shape is an array constructor and the target is a
/// whole array.
fn reshape_shape(value: &Expression, target: &Reference, names: &NameTable) -> Option<Vec<SymbolicSubscript>> {
    let ExpressionKind::Reference(Reference { parts }) = &value.kind else { return None };
    let [part] = parts.as_slice() else { return None };
    let is_whole_array = target.parts.last().is_some_and(|part| part.lists.is_empty());
    let function = intrinsics::function(names.text(part.name.name))?;
    if !is_whole_array || function.shape != ResultShape::Reshaped {
        return None;
    }
    let shape = function.argument("shape", part.lists.first()?, names)?;
    let ExpressionKind::ArrayConstructor { values, .. } = &shape.kind else { return None };
    let is_explicit_value = |value: &Expression| !matches!(value.kind, ExpressionKind::ImpliedDo(_));
    let extents = values.iter().map(|value| SymbolicSubscript::Index(sum_of(value, names)));
    values.iter().all(is_explicit_value).then(|| extents.collect())
}
