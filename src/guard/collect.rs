//! Collects the array uses of one statement, and the loops that it opens.
//!
//! The access mode and the context of a reference determine its [`UseKind`]. The collector also records the spans of
//! subscripts and bounds, which are ignored when statements are matched.

#![deny(clippy::wildcard_enum_match_arm)]

use std::sync::Arc;

use camfort_semantics::flow::{canonical_symbol, names_in_text, selector_of};
use camfort_semantics::names::{PartClass, Resolved, SymbolId, SymbolType};
use camfort_source::Span;
use camfort_syntax::declarative;
use camfort_syntax::intrinsics::{self, Intrinsic, IntrinsicClass, ResultShape};
use camfort_syntax::visit::{
    Access, StatementVisitor, Visitor, walk_argument, walk_expression, walk_list, walk_reference, walk_statement,
};
use camfort_syntax::*;
use thin_vec::ThinVec;

use super::affine::{SymbolicSubscript, sum_of};
use super::record::FileRecorder;
use super::snapshot::{ArrayUse, LoopBounds, UseKind, collect_exact};

/// Collects the array uses of a statement, in source order.
pub(super) struct UseCollector<'r, 't> {
    pub recorder: &'r FileRecorder<'t>,
    pub id: StatementId,
    pub uses: Vec<ArrayUse>,
    pub loops: Vec<LoopBounds>,
    /// The spans of subscript lists and loop bounds, which are ignored when statements are matched.
    pub masked_spans: Vec<Span>,
    /// The kind of use to record for an array that is read at the current position: an index, an I/O item, or a plain
    /// read.
    read_kind: UseKind,
    /// The kind of use to record for an actual argument at the current position.
    argument_kind: UseKind,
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
        let statement = &tree.statements[self.id];
        for name in names_in_text(tree, statement) {
            self.record_whole_use(name, UseKind::Unparsed, statement.span);
        }
    }
}

impl<'t> Visitor<'t> for UseCollector<'_, 't> {
    fn name(&mut self, name: Identifier, access: Access) {
        // A namelist group stands for the I/O of its arrays.
        if access == Access::Listed {
            self.record_whole_use(name.name, UseKind::InputOutput, name.span);
        }
    }

    fn reference(&mut self, reference: &'t Reference, access: Access) {
        let role = match access {
            Access::Called => return self.collect_call(reference),
            Access::PointerAssigned => return self.collect_reference(reference, &UseKind::Write, LastListKind::Bounds),
            // This use does not depend on the shape.
            Access::Deallocated | Access::Nullified => return walk_reference(self, reference, access),
            Access::Assigned | Access::DoVariable => UseKind::Write,
            Access::Allocated => UseKind::Allocate,
            Access::Input | Access::Output | Access::Specifier | Access::OutputUnit => UseKind::InputOutput,
            Access::Initialized => UseKind::Data,
            Access::Equivalenced => UseKind::Equivalence,
            Access::Argument => self.argument_kind.clone(),
            Access::Read
            | Access::Selector
            | Access::Synchronized
            | Access::Index
            | Access::Listed
            | Access::Bound
            | Access::Declared
            | Access::Named => self.read_kind.clone(),
        };
        self.collect_reference(reference, &role, LastListKind::Subscripts);
    }

    fn expression(&mut self, expression: &'t Expression, access: Access) {
        // The value of an expression is transferred; its operands are read.
        let is_operation = !matches!(expression.kind, ExpressionKind::Reference(_));
        if is_operation && self.read_kind == UseKind::InputOutput {
            self.read_kind = UseKind::Read;
            walk_expression(self, expression, access);
            self.read_kind = UseKind::InputOutput;
        } else {
            walk_expression(self, expression, access);
        }
    }
}

/// The meaning of the last parenthesised list in a reference.
#[derive(Clone, Copy, PartialEq)]
enum LastListKind {
    Subscripts,
    /// The list holds the new bounds in a pointer assignment. The pointer is used as a whole.
    Bounds,
}

impl<'r, 't> UseCollector<'r, 't> {
    pub(super) fn new(recorder: &'r FileRecorder<'t>, id: StatementId) -> Self {
        let (uses, loops, masked_spans) = (Vec::new(), Vec::new(), Vec::new());
        UseCollector { recorder, id, uses, loops, masked_spans, read_kind: UseKind::Read, argument_kind: UseKind::Read }
    }

    pub(super) fn collect_statement(&mut self, kind: &'t StatementKind) {
        use StatementKind as Kind;
        match kind {
            Kind::Assignment { target, value } => {
                self.reference(target, Access::Assigned);
                if let Some(shape) = reshape_shape(value, target, &self.recorder.tree.names) {
                    self.record_reshape(target, shape);
                }
                self.expression(value, Access::Read);
            }
            Kind::InputOutput(_) => {
                self.read_kind = UseKind::InputOutput;
                walk_statement(self, kind);
                self.read_kind = UseKind::Read;
            }
            Kind::Forall { header, action } => {
                self.collect_concurrent_header(header);
                self.action(action);
            }
            Kind::ForallConstruct(header) => self.collect_concurrent_header(header),
            Kind::Do { control, .. } => match control {
                DoControl::Concurrent(header) => self.collect_concurrent_header(header),
                DoControl::Counted { variable, lower, upper, step } => {
                    if let [part] = variable.parts.as_slice() {
                        self.collect_loop_bounds(part.name, lower, upper, step.as_deref());
                    }
                }
                DoControl::While(condition) => self.expression(condition, Access::Read),
                DoControl::Forever => {}
            },
            // The access mode of each name determines how these statements use arrays.
            declarative!()
            | Kind::PointerAssignment { .. }
            | Kind::Call { .. }
            | Kind::Allocate { .. }
            | Kind::Deallocate { .. }
            | Kind::Nullify(_)
            | Kind::GoTo(_)
            | Kind::ComputedGoTo(..)
            | Kind::AssignedGoTo(..)
            | Kind::Assign(..)
            | Kind::ArithmeticIf(..)
            | Kind::Continue
            | Kind::Cycle(_)
            | Kind::Exit(_)
            | Kind::Return(_)
            | Kind::Stop { .. }
            | Kind::Pause(_)
            | Kind::ImageControl { .. }
            | Kind::MacroStatement(_)
            | Kind::Unparsed(_)
            | Kind::If { .. }
            | Kind::IfThen(_)
            | Kind::ElseIf(..)
            | Kind::Else(_)
            | Kind::SelectCase(_)
            | Kind::Case { .. }
            | Kind::SelectType(_)
            | Kind::TypeGuard(..)
            | Kind::SelectRank(_)
            | Kind::RankCase(..)
            | Kind::Where { .. }
            | Kind::WhereConstruct(_)
            | Kind::ElseWhere(..)
            | Kind::Associate(_)
            | Kind::Block
            | Kind::Critical(_)
            | Kind::ChangeTeam { .. }
            | Kind::End { .. }
            | Kind::CrayPointer(_) => walk_statement(self, kind),
        }
    }

    /// Records a use of a whole array.
    fn record_whole_use(&mut self, name: Name, role: UseKind, span: Span) {
        let FileRecorder { tree, resolved, .. } = *self.recorder;
        let Some(symbol) = resolved.symbol_at(self.id, name) else { return };
        if resolved.symbol(symbol).shape.is_some() {
            self.uses.push(ArrayUse {
                role,
                array: self.recorder.texts.intern(self.recorder.array_name(symbol)),
                name: self.recorder.texts.intern(tree.names.text(name)),
                subscripts: None,
                provenance: self.recorder.provenance(span),
                places: ThinVec::new(),
            });
        }
    }

    fn collect_concurrent_header(&mut self, header: &'t ConcurrentHeader) {
        for ConcurrentControl { variable, lower, upper, step } in &header.controls {
            self.collect_loop_bounds(*variable, lower, upper, step.as_ref());
        }
        header.mask.iter().for_each(|mask| self.expression(mask, Access::Read));
    }

    fn collect_loop_bounds(
        &mut self,
        variable: Identifier,
        lower: &'t Expression,
        upper: &'t Expression,
        step: Option<&'t Expression>,
    ) {
        let names = &self.recorder.tree.names;
        let to_sum = |expression: &Expression| Some(sum_of(expression, names));
        let bounds = self.recorder.bounds.intern(SymbolicSubscript::Section(
            to_sum(lower),
            to_sum(upper),
            step.and_then(to_sum),
        ));
        self.loops.push(LoopBounds { variable: self.recorder.texts.intern(names.text(variable.name)), bounds });
        for bound in [Some(lower), Some(upper), step].into_iter().flatten() {
            self.masked_spans.push(bound.span);
            self.expression(bound, Access::Read);
        }
    }

    /// Visits parenthesised lists that may be subscripts. An array that is read inside such a list is recorded as
    /// `UseKind::Index`.
    fn collect_indices(&mut self, lists: &'t [ArgumentList]) {
        let previous_kind = std::mem::replace(&mut self.read_kind, UseKind::Index);
        lists.iter().for_each(|list| walk_list(self, list, Access::Read));
        self.read_kind = previous_kind;
    }

    /// Records a use of each array in a reference, such as `a` and `b` in `a(i)%b(j)`. `role` applies to the last part.
    fn collect_reference(&mut self, reference: &'t Reference, role: &UseKind, list_kind: LastListKind) {
        let FileRecorder { tree, resolved, .. } = *self.recorder;
        let classes = resolved.classify(tree, self.id, reference);
        let mut path = String::new();
        let mut type_: Option<SymbolType> = None;
        for (part_index, (part, class)) in reference.parts.iter().zip(&classes).enumerate() {
            let is_last = part_index + 1 == reference.parts.len();
            let name = tree.names.text(part.name.name);
            let owner = type_;
            let symbol = (part_index == 0).then(|| resolved.symbol_at(self.id, part.name.name)).flatten();
            // An associate name for a whole variable is an alias of it.
            let symbol = symbol.map(|symbol| canonical_symbol(resolved, symbol));
            type_ = match owner.and_then(|owner| owner.derived()) {
                Some(owner) if part_index > 0 => resolved.component(owner, name).and_then(|component| component.type_),
                _ => symbol.and_then(|symbol| resolved.symbol(symbol).type_),
            };
            if part_index > 0 {
                path.push('%');
            }
            path.push_str(name);
            match class {
                PartClass::Array { .. } => {
                    let array = match symbol {
                        Some(symbol) => {
                            self.associated_component(symbol).unwrap_or_else(|| self.recorder.array_name(symbol))
                        }
                        None => component_key(resolved, owner, name),
                    };
                    let role = if is_last { role } else { &UseKind::Read };
                    let span = Span::new(reference.parts[0].name.span.start, part_end(part));
                    let list_kind = if is_last { list_kind } else { LastListKind::Subscripts };
                    self.record_array_use(role, array, (&path, span), part, list_kind);
                }
                PartClass::Intrinsic if is_last => self.collect_intrinsic(name, part),
                PartClass::Function | PartClass::StatementFunction | PartClass::Unknown if is_last => {
                    let prefix = if part_index == 0 { "" } else { "%" };
                    self.collect_arguments(&format!("{prefix}{name}"), part);
                }
                PartClass::Intrinsic
                | PartClass::Function
                | PartClass::StatementFunction
                | PartClass::Unknown
                | PartClass::Scalar
                | PartClass::Constant
                | PartClass::Substring
                | PartClass::StructureConstructor => self.collect_indices(&part.lists),
            }
        }
    }

    /// Returns the component that an associate name denotes, if it is a whole component: `t => grid%t`.
    fn associated_component(&self, symbol: SymbolId) -> Option<String> {
        let FileRecorder { tree, resolved, .. } = *self.recorder;
        let (statement, selector) = selector_of(tree, resolved, symbol)?;
        let ExpressionKind::Reference(reference) = &selector.kind else { return None };
        let (last, parents) = reference.parts.split_last()?;
        let first = parents.first()?;
        let is_whole_array = last.lists.is_empty()
            && matches!(resolved.classify(tree, statement, reference).last(), Some(PartClass::Array { .. }));
        let mut type_ = resolved.symbol(resolved.symbol_at(statement, first.name.name)?).type_?;
        for part in &parents[1..] {
            type_ = resolved.component(type_.derived()?, tree.names.text(part.name.name))?.type_?;
        }
        is_whole_array.then(|| component_key(resolved, Some(type_), tree.names.text(last.name.name)))
    }

    fn record_array_use(
        &mut self,
        role: &UseKind,
        array: String,
        (path, span): (&str, Span),
        part: &'t Part,
        list_kind: LastListKind,
    ) {
        let names = &self.recorder.tree.names;
        let first = part.lists.first().filter(|_| list_kind == LastListKind::Subscripts);
        let arguments = first.map(|list| list.items.as_slice()).unwrap_or_default();
        self.masked_spans.extend(first.map(|list| list.span));
        self.uses.push(ArrayUse {
            role: role.clone(),
            array: self.recorder.texts.intern(array),
            name: self.recorder.texts.intern(path),
            subscripts: first.map(|list| {
                let subscript = |argument| SymbolicSubscript::from_argument(argument, &|index| sum_of(index, names));
                self.recorder.subscripts.intern(list.items.iter().map(subscript).collect::<Vec<_>>())
            }),
            provenance: self.recorder.provenance(span),
            places: collect_exact(arguments.iter().map(|argument| self.recorder.provenance(argument.span))),
        });
        if list_kind == LastListKind::Subscripts {
            self.collect_indices(&part.lists);
        }
    }

    fn record_reshape(&mut self, target: &'t Reference, shape: Vec<SymbolicSubscript>) {
        let use_index = self.uses.len();
        self.collect_reference(target, &UseKind::Reshape, LastListKind::Subscripts);
        self.uses.truncate(use_index + 1);
        if let Some(array_use) = self.uses.get_mut(use_index) {
            array_use.subscripts = Some(self.recorder.subscripts.intern(shape));
        }
    }

    fn collect_call(&mut self, procedure: &'t Reference) {
        let Some((last, parents)) = procedure.parts.split_last() else { return };
        for part in parents {
            part.lists.iter().for_each(|list| walk_list(self, list, Access::Read));
        }
        // The target of a type-bound call depends on the type.
        let prefix = if parents.is_empty() { "" } else { "%" };
        let name = format!("{prefix}{}", self.recorder.text(last.name.name));
        self.collect_arguments(&name, last);
    }

    fn collect_arguments(&mut self, procedure: &str, part: &'t Part) {
        let outer_read_kind = std::mem::replace(&mut self.read_kind, UseKind::Read);
        let procedure = self.recorder.texts.intern(procedure);
        for (index, argument) in part.lists.iter().flat_map(|list| &list.items).enumerate() {
            let position = match argument.keyword {
                Some(keyword) => self.recorder.texts.intern(self.recorder.text(keyword.name)),
                None => self.recorder.texts.intern((index + 1).to_string()),
            };
            let previous_kind =
                std::mem::replace(&mut self.argument_kind, UseKind::Argument(Arc::clone(&procedure), position));
            walk_argument(self, argument, Access::Argument);
            self.argument_kind = previous_kind;
        }
        self.read_kind = outer_read_kind;
    }

    /// Visits a reference to an intrinsic function. If the call names one dimension of an array, as `size(a, 2)` does,
    /// the recorded use includes that dimension.
    fn collect_intrinsic(&mut self, name: &str, part: &'t Part) {
        let names = &self.recorder.tree.names;
        let Some(list) = part.lists.first() else { return };
        let function = intrinsics::function(name);
        let dimension = function.and_then(|function| queried_dimension(function, list, names));
        let takes_whole_arrays = function.is_some_and(takes_whole_arrays);
        let texts = &self.recorder.texts;
        for (index, argument) in list.items.iter().enumerate() {
            let ArgumentValue::Expression(value) = &argument.value else { continue };
            let role = match dimension {
                // The dimension number may need to change, so it is compared and not used for matching.
                Some((_, Some(number))) if std::ptr::eq(number, value) => {
                    self.masked_spans.push(value.span);
                    continue;
                }
                Some((number, _)) if index == 0 => UseKind::Inquiry(texts.intern(name), number),
                _ if takes_whole_arrays => UseKind::Argument(texts.intern(name), texts.intern((index + 1).to_string())),
                _ => {
                    self.expression(value, Access::Read);
                    continue;
                }
            };
            let previous_kind = std::mem::replace(&mut self.argument_kind, role);
            self.expression(value, Access::Argument);
            self.argument_kind = previous_kind;
        }
    }
}

/// Returns whether a function takes whole arrays, as opposed to being elemental or a type inquiry.
fn takes_whole_arrays(function: &Intrinsic) -> bool {
    match function.shape {
        ResultShape::Elemental | ResultShape::Sequence | ResultShape::Unknown => false,
        ResultShape::Scalar => function.class == IntrinsicClass::Inquiry,
        ResultShape::Reduction
        | ResultShape::Location
        | ResultShape::Bounds
        | ResultShape::Shifted
        | ResultShape::Transposed
        | ResultShape::Spread
        | ResultShape::Reshaped
        | ResultShape::MatrixProduct
        | ResultShape::VectorProduct
        | ResultShape::Packed
        | ResultShape::Unpacked
        | ResultShape::Transferred => true,
    }
}

/// Returns the dimension that an intrinsic function refers to, and the argument that specifies it.
fn queried_dimension<'l>(
    function: &Intrinsic,
    list: &'l ArgumentList,
    names: &NameTable,
) -> Option<(u32, Option<&'l Expression>)> {
    let Some(value) = function.argument("dim", list, names) else {
        // Shifts default to the first dimension.
        return (function.shape == ResultShape::Shifted).then_some((1, None));
    };
    let number = u32::try_from(sum_of(value, names).as_constant()?).ok()?;
    (number > 0).then_some((number, Some(value)))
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

/// Returns the name that identifies a component across files: `type%component` if the derived type is known.
fn component_key(resolved: &Resolved, owner: Option<SymbolType>, name: &str) -> String {
    let mut ancestor = owner.and_then(|owner| owner.derived());
    // Find the ancestor type that declares the component. The limit guards against cyclic extension.
    for _ in 0..64 {
        let Some(table) = ancestor.and_then(|id| resolved.derived_type(id)) else { break };
        if table.parent.is_none() || table.components.iter().any(|component| component.name == name) {
            return format!("{}%{name}", table.name);
        }
        ancestor = table.parent;
    }
    format!("%{name}")
}

/// Returns the span of a reference with its subscripts.
pub(super) fn reference_span(reference: &Reference) -> Span {
    let start = reference.parts.first().map_or(0, |part| part.name.span.start);
    Span::new(start, reference.parts.last().map_or(start, part_end))
}

/// Returns the offset after one part of a reference.
pub(super) fn part_end(part: &Part) -> u32 {
    part.lists.last().map_or(part.name.span.end, |list| list.span.end)
}
