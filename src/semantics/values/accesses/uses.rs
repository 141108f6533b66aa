//! The first pass over a unit: which references access a variable, and how. Nothing is evaluated yet.

use std::rc::Rc;

use camfort_source::Span;
use camfort_syntax::forms::terms;
use camfort_syntax::intrinsics::{self, Intrinsic, IntrinsicClass};
use camfort_syntax::visit::{
    Access, StatementVisitor, Visitor, walk_argument, walk_expression, walk_list, walk_reference, walk_statement,
};
use camfort_syntax::{
    Argument, ArgumentList, BinaryOperator, ConstructKind, Expression, ExpressionKind, Identifier, ImpliedDo, Intent,
    IoOperation, Name, NameTable, Part, Reference, Statement, StatementId, StatementKind, UnitId, declarative,
};
use rustc_hash::FxHashSet;

use super::model::AccessKind;
use super::summary::{AccessSummary, DummySections};
use crate::flow::{canonical_symbol, is_statement_function, names_in_text};
use crate::names::{PartClass, SymbolId, SymbolKind, TypedEntity};
use crate::procedures::{FileProcedures, namelist_symbols, transferred_namelist};

/// A reference that accesses a variable.
#[derive(Clone)]
pub(super) struct VariableUse<'t> {
    pub statement: StatementId,
    pub span: Span,
    pub symbol: SymbolId,
    /// The parts of the designator. The list is empty for a name that is not parsed as a designator.
    pub parts: &'t [Part],
    pub kind: AccessKind,
    pub is_masked: bool,
    pub is_by_callee: bool,
    /// Whether the use is in the statement that a one-line IF, WHERE or FORALL governs.
    pub is_in_action: bool,
    /// Whether any element may be accessed, whatever the subscripts are.
    pub may_access_any_element: bool,
    pub callee: Option<SummarisedCall<'t>>,
}

/// The link from an actual argument to the summary of its callee.
#[derive(Clone)]
pub(super) struct SummarisedCall<'t> {
    pub summary: Rc<AccessSummary>,
    pub dummy: usize,
    pub arguments: &'t ArgumentList,
}

impl SummarisedCall<'_> {
    /// Returns the sections of the corresponding dummy argument that the callee reads and writes, if they are known.
    pub(super) fn sections(&self) -> Option<&DummySections> {
        self.summary.dummies.get(self.dummy)?.as_ref()?.accesses.as_ref()
    }
}

#[derive(Default)]
pub(super) struct UnitUses<'t> {
    /// The uses in the order of their statements, and within a statement in the order of execution.
    pub uses: Vec<VariableUse<'t>>,
    /// The statements that may change a non-local variable without naming it, in source order.
    pub calls: Vec<StatementId>,
    pub escaped: FxHashSet<SymbolId>,
    pub read_by_declarations: FxHashSet<SymbolId>,
}

/// Returns the summary of the procedure that a symbol stands for, if there is one.
pub(super) type AccessSummaryLookup<'a> = &'a dyn Fn(SymbolId) -> Option<Rc<AccessSummary>>;

/// Collects the references of a unit that access variables.
pub(super) fn collect<'t>(
    procedures: &FileProcedures<'t>,
    unit: UnitId,
    summaries: AccessSummaryLookup<'_>,
) -> UnitUses<'t> {
    let mut collector = VariableUseCollector {
        procedures,
        summaries,
        id: StatementId::default(),
        is_declarative: false,
        is_masked: false,
        is_in_action: false,
        implied_do_variables: Vec::new(),
        deferred_writes: Vec::new(),
        unit_uses: UnitUses::default(),
    };
    procedures.statements(unit).iter().for_each(|&id| collector.statement(id));
    collector.unit_uses
}

struct VariableUseCollector<'a, 't> {
    procedures: &'a FileProcedures<'t>,
    summaries: AccessSummaryLookup<'a>,
    id: StatementId,
    is_declarative: bool,
    is_masked: bool,
    is_in_action: bool,
    /// The variables of the implied DO loops around the current expression.
    implied_do_variables: Vec<Name>,
    /// The writes that follow all reads of the current statement.
    deferred_writes: Vec<VariableUse<'t>>,
    unit_uses: UnitUses<'t>,
}

impl<'t> StatementVisitor<'t> for VariableUseCollector<'_, 't> {
    fn names(&self) -> &'t NameTable {
        &self.procedures.tree.names
    }

    fn action(&mut self, action: &'t Statement) {
        self.unit_uses.uses.append(&mut self.deferred_writes);
        self.is_in_action = true;
        self.kind(&action.kind);
    }

    fn unparsed_statement(&mut self) {
        let (tree, id) = (self.procedures.tree, self.id);
        self.record_call();
        for name in names_in_text(tree, &tree.statements[id]) {
            let usage = self.new_use(Identifier { name, span: tree.statements[id].span }, &[], AccessKind::MayWrite);
            self.unit_uses.uses.extend(usage);
        }
    }
}

impl<'t> Visitor<'t> for VariableUseCollector<'_, 't> {
    fn name(&mut self, name: Identifier, access: Access) {
        self.designator(name, &[], access);
    }

    fn reference(&mut self, reference: &'t Reference, access: Access) {
        let (tree, resolved) = (self.procedures.tree, self.procedures.resolved);
        let Some((last, object_parts)) = reference.parts.split_last() else { return };
        if resolved.is_parameter_inquiry(reference) {
            return;
        }
        let may_be_function = !last.lists.is_empty() && !access.requires_variable();
        let class = may_be_function.then(|| resolved.classify(tree, self.id, reference).pop()).flatten();
        // A generic function may have the name of a derived type, and may define its arguments.
        let is_call = matches!(
            class,
            Some(PartClass::Function | PartClass::Intrinsic | PartClass::StructureConstructor | PartClass::Unknown)
        );
        if !self.is_declarative && (access == Access::Called || is_call) {
            if let Some(first) = object_parts.first() {
                object_parts.iter().flat_map(Part::all_lists).for_each(|list| walk_list(self, list, Access::Read));
                let object_access = if class == Some(PartClass::Unknown) { access } else { Access::Argument };
                self.designator(first.name, object_parts, object_access);
            }
            return self.call(reference, last, access == Access::Called);
        }
        walk_reference(self, reference, Access::Read);
        self.designator(reference.parts[0].name, &reference.parts, access);
    }

    fn expression(&mut self, expression: &'t Expression, access: Access) {
        let was_masked = self.is_masked;
        if let ExpressionKind::ImpliedDo(implied_do) = &expression.kind {
            self.implied_do(implied_do, access);
        } else {
            self.is_masked |= may_skip_operands(expression);
            walk_expression(self, expression, access);
        }
        self.is_masked = was_masked;
    }
}

impl<'t> VariableUseCollector<'_, 't> {
    fn statement(&mut self, id: StatementId) {
        let (tree, resolved) = (self.procedures.tree, self.procedures.resolved);
        let kind = &tree.statements[id].kind;
        let mut constructs = tree.construct_ids_around(id);
        self.id = id;
        self.is_in_action = false;
        self.is_masked = matches!(kind.executed_statement(), StatementKind::Where { .. })
            || matches!(kind, StatementKind::Where { .. })
            || tree.is_masked(id)
                && constructs.any(|construct| tree.constructs[construct].kind == ConstructKind::Where);
        self.is_declarative = matches!(kind, declarative!() | StatementKind::CrayPointer(_))
            || matches!(kind, StatementKind::Assignment { target, .. } if is_statement_function(resolved, id, target));
        self.kind(kind);
        if tree.is_fypp_generated(id) {
            self.unparsed_statement();
        }
    }

    fn kind(&mut self, kind: &'t StatementKind) {
        let (tree, resolved) = (self.procedures.tree, self.procedures.resolved);
        if let StatementKind::PointerAssignment { target, value } = kind {
            self.reference(target, Access::PointerAssigned);
            self.expression(value, Access::Selector);
        } else {
            let first = self.unit_uses.uses.len();
            walk_statement(self, kind);
            for usage in self.unit_uses.uses[first..].iter_mut().filter(|usage| usage.kind == AccessKind::Read) {
                if inquired_expressions(kind, &tree.names).any(|expression| expression.span.encloses(usage.span)) {
                    usage.kind = AccessKind::Inquire;
                }
            }
            if let StatementKind::Assignment { target, value } = kind
                && terms(value).len() == 1
            {
                self.drop_macros(first, target.parts[0].name);
            }
        }
        if let StatementKind::Allocate { objects, options, .. } = kind
            && options.iter().any(|(keyword, _)| tree.names.text(keyword.name) == "source")
        {
            for object in objects {
                let usage = self.new_use(object.parts[0].name, &object.parts, AccessKind::Write);
                self.deferred_writes.extend(usage.map(|usage| VariableUse { may_access_any_element: true, ..usage }));
            }
        }
        if let StatementKind::InputOutput(transfer) = kind
            && transfer.operation.is_input()
            && let Some(group) = transferred_namelist(tree, resolved, self.id, transfer)
        {
            self.record_call();
            for member in namelist_symbols(tree, resolved, self.id, group) {
                let name = Identifier { name: resolved.symbol(member).name, span: tree.statements[self.id].span };
                let usage = self.new_use(name, &[], AccessKind::MayWrite);
                self.deferred_writes.extend(usage);
            }
        }
        self.unit_uses.uses.append(&mut self.deferred_writes);
    }

    /// Removes the uses from index `first` on that spell a lower-case assignment target in capitals. Macro names are
    /// case sensitive, so in a preprocessed file `dt = DT` reads a macro that the build defines.
    fn drop_macros(&mut self, first: usize, target: Identifier) {
        let source = &self.procedures.tree.source;
        let spelling = source.texts.bytes(target.span);
        if source.is_preprocessed && spelling.iter().any(u8::is_ascii_lowercase) {
            let capitals = spelling.to_ascii_uppercase();
            self.unit_uses.uses.extract_if(first.., |usage| source.texts.bytes(usage.span) == capitals).for_each(drop);
        }
    }

    fn implied_do(&mut self, implied_do: &'t ImpliedDo, access: Access) {
        for bound in [&implied_do.lower, &implied_do.upper].into_iter().chain(&implied_do.step) {
            self.expression(bound, Access::Read);
        }
        if matches!(access, Access::Input | Access::Output) {
            self.name(implied_do.variable, Access::Input);
        }
        self.is_masked = true;
        self.implied_do_variables.push(implied_do.variable.name);
        implied_do.items.iter().for_each(|item| self.expression(item, access));
        self.implied_do_variables.pop();
    }

    fn record_call(&mut self) {
        if self.unit_uses.calls.last() != Some(&self.id) {
            self.unit_uses.calls.push(self.id);
        }
    }

    /// Creates a `VariableUse` for a name, or returns `None` if the name is not a variable or is the index of an
    /// implied DO.
    fn new_use(&mut self, name: Identifier, parts: &'t [Part], kind: AccessKind) -> Option<VariableUse<'t>> {
        let resolved = self.procedures.resolved;
        let symbol = canonical_symbol(resolved, resolved.symbol_at(self.id, name.name)?);
        let is_variable = matches!(
            resolved.symbol(symbol).kind,
            SymbolKind::Variable | SymbolKind::AssociateName { .. } | SymbolKind::Unknown
        );
        if !is_variable || self.implied_do_variables.contains(&name.name) {
            return None;
        }
        if parts.iter().any(|part| part.image.is_some()) {
            self.unit_uses.escaped.insert(symbol);
        }
        let last = parts.last().map(|last| last.all_lists().last().map_or(last.name.span, |list| list.span));
        Some(VariableUse {
            statement: self.id,
            span: Span::new(name.span.start, last.unwrap_or(name.span).end.max(name.span.start)),
            symbol,
            parts,
            kind,
            is_masked: self.is_masked,
            is_by_callee: false,
            is_in_action: self.is_in_action,
            may_access_any_element: !self.implied_do_variables.is_empty(),
            callee: None,
        })
    }

    fn designator(&mut self, name: Identifier, parts: &'t [Part], access: Access) {
        let (tree, resolved) = (self.procedures.tree, self.procedures.resolved);
        let (kind, is_deferred) = match access {
            Access::Bound | Access::Declared | Access::Named | Access::Called => return,
            Access::Listed if !self.is_declarative => return,
            Access::Initialized | Access::Equivalenced | Access::Listed => {
                let symbol = resolved.symbol_at(self.id, name.name);
                return self.unit_uses.escaped.extend(symbol.map(|symbol| canonical_symbol(resolved, symbol)));
            }
            Access::Read | Access::Output => (AccessKind::Read, false),
            Access::Input | Access::Index => (AccessKind::Write, false),
            Access::Assigned | Access::DoVariable => (AccessKind::Write, true),
            Access::Allocated => (AccessKind::Allocate, true),
            Access::Deallocated => (AccessKind::Deallocate, true),
            Access::Specifier | Access::PointerAssigned | Access::Nullified => (AccessKind::MayWrite, true),
            Access::Argument | Access::Synchronized | Access::Selector => (AccessKind::MayWrite, false),
            Access::OutputUnit => {
                let type_ = resolved.type_of(tree, self.id, &Reference { parts: parts.into() });
                let is_number = type_.is_some_and(|type_| type_.is_integer());
                (if is_number { AccessKind::Read } else { AccessKind::MayWrite }, !is_number)
            }
        };
        if self.is_declarative {
            let symbol = resolved.symbol_at(self.id, name.name);
            return self.unit_uses.read_by_declarations.extend(symbol.map(|symbol| canonical_symbol(resolved, symbol)));
        }
        let Some(usage) = self.new_use(name, parts, kind) else { return };
        if matches!(access, Access::Argument | Access::Synchronized | Access::Selector) {
            self.unit_uses.uses.push(VariableUse { kind: AccessKind::MayRead, ..usage.clone() });
        }
        if is_deferred { &mut self.deferred_writes } else { &mut self.unit_uses.uses }.push(usage);
    }

    fn call(&mut self, reference: &'t Reference, last: &'t Part, is_subroutine: bool) {
        let (resolved, names) = (self.procedures.resolved, self.names());
        let symbol = (reference.parts.len() == 1).then(|| resolved.symbol_at(self.id, last.name.name)).flatten();
        let kind = symbol.map(|symbol| &resolved.symbol(symbol).kind);
        let name = names.text(last.name.name);
        let row = if is_subroutine { intrinsics::subroutine(name) } else { intrinsics::function(name) };
        // A program may have its own procedure with the name of one in the library of a compiler.
        let intrinsic = row.or_else(|| intrinsics::procedure(name)).filter(|row| {
            matches!(kind, Some(SymbolKind::Intrinsic))
                && !matches!(row.class, IntrinsicClass::LibrarySubroutine | IntrinsicClass::Impure)
        });
        let interface = kind.and_then(SymbolKind::interface);
        let is_pure = intrinsic.is_some()
            || interface.is_some_and(|interface| interface.is_pure)
            || !is_subroutine && symbol.is_some_and(|symbol| self.procedures.is_pure(symbol));
        if !is_pure {
            self.record_call();
        }
        let Some((arguments, further_lists)) = last.lists.split_first() else { return };
        further_lists.iter().for_each(|list| walk_list(self, list, Access::Read));
        if let Some(intrinsic) = intrinsic {
            return self.intrinsic_arguments(intrinsic, arguments);
        }
        let summary = symbol.and_then(self.summaries);
        for (position, argument) in arguments.items.iter().enumerate() {
            let Some(usage) = self.passed_variable(argument) else { continue };
            let callee = summary.as_ref().and_then(|summary| {
                let dummies =
                    summary.dummies.iter().map(|dummy| dummy.as_ref().map_or("*", |dummy| names.text(dummy.name)));
                let dummy = argument.dummy_index(position, dummies, names)?;
                Some(SummarisedCall { summary: Rc::clone(summary), dummy, arguments })
            });
            let dummy = interface.and_then(|interface| interface.dummy_for(argument, position, names));
            // The interface of a C function often declares a scalar where the function takes an array.
            let may_access_any_element = usage.may_access_any_element
                || interface.is_some_and(|interface| interface.is_external || interface.is_bind_c)
                    && names_element(&usage);
            let usage = VariableUse { is_by_callee: true, may_access_any_element, callee, ..usage };
            self.argument(usage, dummy, is_subroutine);
        }
    }

    /// If an actual argument is a variable, records the reads in its subscripts and returns its use. For any other
    /// argument, records the reads of its operands and returns `None`.
    fn passed_variable(&mut self, argument: &'t Argument) -> Option<VariableUse<'t>> {
        let (tree, resolved) = (self.procedures.tree, self.procedures.resolved);
        if let Some(Expression { kind: ExpressionKind::Reference(reference), .. }) = argument.expression() {
            let classes = resolved.classify(tree, self.id, reference);
            let is_data = |(class, part): (&PartClass, &Part)| {
                matches!(class, PartClass::Scalar | PartClass::Array { .. } | PartClass::Substring)
                    || *class == PartClass::Unknown && part.lists.is_empty()
            };
            if classes.iter().zip(&reference.parts).all(is_data) && !resolved.is_parameter_inquiry(reference) {
                walk_reference(self, reference, Access::Read);
                return self.new_use(reference.parts[0].name, &reference.parts, AccessKind::MayRead);
            }
        }
        walk_argument(self, argument, Access::Argument);
        None
    }

    /// Records the accesses of a callee to an actual argument.
    fn argument(&mut self, mut usage: VariableUse<'t>, dummy: Option<&TypedEntity>, is_subroutine: bool) {
        let attributes = dummy.map(|dummy| dummy.attributes).unwrap_or_default();
        let intent = if attributes.value { Some(Intent::In) } else { attributes.intent };
        let sections = usage.callee.as_ref().and_then(SummarisedCall::sections);
        let is_scalar =
            sections.map_or(dummy.is_some_and(|dummy| dummy.shape.is_none()), |sections| sections.bounds.is_empty());
        let (reads, may_read) =
            sections.map_or((false, true), |sections| (!sections.reads.is_empty(), sections.may_read));
        // A callee that ignores an argument is often a stub for another configuration.
        let may_write = sections.is_none_or(|sections| !sections.writes.is_empty() || !sections.may_read);
        // By sequence association, an element gives access to all the elements after it.
        usage.may_access_any_element |= !is_scalar && names_element(&usage);
        if may_read && intent != Some(Intent::Out) {
            let kind = if reads { AccessKind::Read } else { AccessKind::MayRead };
            self.unit_uses.uses.push(VariableUse { kind, ..usage.clone() });
        }
        // The callee may keep a pointer to a TARGET argument, or write to the target of a pointer.
        let is_input = intent == Some(Intent::In) && !attributes.pointer && !attributes.target;
        if intent == Some(Intent::Out) || may_write && !is_input {
            let is_certain = intent == Some(Intent::Out) && is_scalar;
            usage.kind = if is_certain { AccessKind::Write } else { AccessKind::MayWrite };
            if is_subroutine { &mut self.deferred_writes } else { &mut self.unit_uses.uses }.push(usage);
        }
    }

    fn intrinsic_arguments(&mut self, intrinsic: &Intrinsic, arguments: &'t ArgumentList) {
        let (names, was_masked) = (self.names(), self.is_masked);
        let takes_mask = intrinsic.position("mask").is_some_and(|position| position > 0);
        // MASK may take the position of DIM.
        self.is_masked |= takes_mask && arguments.items.len() > 1;
        for (position, argument) in arguments.items.iter().enumerate() {
            let index = argument.dummy_index(position, intrinsic.arguments.iter().map(|dummy| dummy.name), names);
            let dummy = index.and_then(|index| intrinsic.arguments.get(index));
            let is_inquired = intrinsic.only_inspects(index);
            let intent = dummy.map_or(Intent::In, |dummy| dummy.intent);
            if intent == Intent::In && !is_inquired {
                walk_argument(self, argument, Access::Read);
                continue;
            }
            let first = self.unit_uses.uses.len();
            let Some(usage) = self.passed_variable(argument) else {
                // An inquiry need not evaluate an expression, as in `epsilon(x - 1.0)` or `size(shape(a))`.
                for operand in &mut self.unit_uses.uses[first..] {
                    if is_inquired && matches!(operand.kind, AccessKind::Read | AccessKind::Inquire) {
                        operand.kind = AccessKind::MayRead;
                    }
                }
                continue;
            };
            match (intent, intrinsic.name) {
                (Intent::Out, _) => self.deferred_writes.push(VariableUse { kind: AccessKind::Write, ..usage }),
                (Intent::InOut, _) => {
                    self.deferred_writes.push(VariableUse { kind: AccessKind::MayWrite, ..usage.clone() });
                    self.unit_uses.uses.push(usage);
                }
                (Intent::In, "size" | "shape" | "lbound" | "ubound") => {
                    self.unit_uses.uses.push(VariableUse { kind: AccessKind::Inquire, ..usage });
                }
                (Intent::In, "loc" | "c_loc") => self.unit_uses.escaped.extend([usage.symbol]),
                (Intent::In, _) => {}
            }
        }
        self.is_masked = was_masked;
    }
}

/// Tests whether a use has subscripts, and none of them is a section.
fn names_element(usage: &VariableUse<'_>) -> bool {
    let subscripts = usage.parts.last().and_then(|last| last.lists.first());
    subscripts.is_some_and(|subscripts| subscripts.items.iter().all(|subscript| subscript.expression().is_some()))
}

/// Tests whether the value of an expression may be independent of some of its operands.
fn may_skip_operands(expression: &Expression) -> bool {
    let is_logical = |(operator, _): &(BinaryOperator, _)| matches!(operator, BinaryOperator::And | BinaryOperator::Or);
    matches!(&expression.kind, ExpressionKind::Binary(operations) if operations.rest.iter().any(is_logical))
        || matches!(expression.kind, ExpressionKind::Conditional(..))
}

/// Returns the expressions of which a statement needs only the shape: MOLD= of ALLOCATE, and the items of INQUIRE.
pub fn inquired_expressions<'t>(kind: &'t StatementKind, names: &NameTable) -> impl Iterator<Item = &'t Expression> {
    let options = if let StatementKind::Allocate { options, .. } = kind { options.as_slice() } else { &[] };
    let items = if let StatementKind::InputOutput(transfer) = kind
        && transfer.operation == IoOperation::Inquire
    {
        transfer.items.as_slice()
    } else {
        &[]
    };
    options.iter().filter(|(keyword, _)| names.text(keyword.name) == "mold").map(|(_, value)| value).chain(items)
}
