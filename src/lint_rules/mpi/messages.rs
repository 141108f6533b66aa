//! Compares the datatype of a message with its buffer.

use std::cell::LazyCell;

use camfort_diagnostics::{Finding, Location};
use camfort_project::workspace::FileView;
use camfort_semantics::names::TypeCategory::{Character, Complex, Real};
use camfort_semantics::names::{ExpressionContext, ExpressionType, Resolved, Symbol, SymbolKind};
use camfort_syntax::forms::{as_name, as_reference, form};
use camfort_syntax::print::{Style, expression_text};
use camfort_syntax::{Expression, ExpressionKind, Reference, StatementId, StatementKind, Tree};
use rustc_hash::FxHashSet;

use super::facts::{Keys, key};
use super::rules::{MPI_DATATYPE, MpiReason};
use super::transfers::{Datatype, Operand, Transfer, Transfers};

/// Returns the M001 findings of a file, at most one for each statement.
pub(super) fn findings(view: &FileView<'_>, transfers: &Transfers) -> Vec<Finding> {
    let (tree, keys, in_any_build) = (view.tree(), Keys::new(view), LazyCell::new(|| view.names_in_any_build()));
    let (mut findings, mut matching_choices) = (Vec::new(), FxHashSet::default());
    for (id, statement) in tree.statements.iter_enumerated() {
        let StatementKind::Call { procedure: call, .. } = statement.kind.executed_statement() else { continue };
        let site = CallSite { tree, names: view.names(), id, call };
        for buffer_transfers in
            transfers.for_procedure(keys.callee_key(id, call)).chunk_by(|left, right| left.buffer == right.buffer)
        {
            let Some(message) = site.message(buffer_transfers, &keys, transfers) else { continue };
            // Branches that send one buffer with different datatypes select the right one when the program runs.
            let is_conditional = tree.construct_of[id].is_some() || statement.kind.action().is_some();
            let choice = is_conditional.then(|| (tree.unit_of[id], call.parts[0].name.name, form(message.buffer)));
            let holds_with = |names| CallSite { names, ..site }.wrong_datatype(&message).is_some();
            match site.wrong_datatype(&message) {
                Some(finding) if in_any_build.as_ref().is_none_or(holds_with) => findings.push((choice, finding)),
                _ => matching_choices.extend(choice),
            }
        }
    }
    findings.retain(|(choice, _)| !choice.is_some_and(|choice| matching_choices.contains(&choice)));
    findings.dedup_by(|(_, next), (_, first)| next.location == first.location && next.severity <= first.severity);
    findings.into_iter().map(|(_, finding)| finding).collect()
}

/// One buffer of a call.
struct Message<'t> {
    buffer: &'t Expression,
    reference: &'t Reference,
    symbol: &'t Symbol,
    type_: ExpressionType,
    /// The ways in which the callee may transfer the buffer.
    transfers: Vec<(Transfer, Datatype)>,
}

#[derive(Clone, Copy)]
struct CallSite<'t> {
    tree: &'t Tree,
    names: &'t Resolved,
    id: StatementId,
    call: &'t Reference,
}

impl<'t> CallSite<'t> {
    fn argument(self, operand: Operand) -> Option<&'t Expression> {
        let keywords = self.call.arguments().map(|argument| Some(key(self.tree.names.text(argument.keyword?.name))));
        self.call.arguments().nth(operand.argument_index(keywords)?)?.expression()
    }

    fn constant(self, name: &str) -> Option<i64> {
        let symbol = self.names.symbol_at(self.id, self.tree.names.get(name)?)?;
        if let SymbolKind::Parameter(value) = self.names.symbol(symbol).kind { value } else { None }
    }

    fn count(self, transfer: Transfer) -> Option<i64> {
        self.names.integer_constant(self.tree, self.id, self.argument(transfer.count)?)
    }

    fn symbol(self, reference: &Reference) -> Option<&'t Symbol> {
        Some(self.names.symbol(self.names.symbol_at(self.id, reference.parts[0].name.name)?))
    }

    /// Returns the message for the transfers of one buffer, if its type and all its datatypes are known.
    fn message(self, transfers: &[Transfer], keys: &Keys<'_>, program_transfers: &Transfers) -> Option<Message<'t>> {
        let (buffer, mut variants) = (self.argument(transfers.first()?.buffer)?, Vec::new());
        let reference = as_reference(buffer)?;
        // MPI_IN_PLACE and MPI_BOTTOM are not data.
        let symbol = self.symbol(reference).filter(|symbol| !self.tree.names.text(symbol.name).starts_with("mpi_"))?;
        for &transfer in transfers {
            let name = match transfer.datatype {
                Operand::Fixed(name) => name,
                operand => {
                    keys.variable_key(self.id, self.argument(operand).filter(|argument| as_name(argument).is_some())?)?
                }
            };
            variants.extend(program_transfers.datatypes(name)?.into_iter().map(|datatype| (transfer, datatype)));
        }
        let context = ExpressionContext { tree: self.tree, resolved: self.names, statement: self.id };
        let type_ = context.type_of(buffer)?;
        Some(Message { buffer, reference, symbol, type_, transfers: variants })
    }

    fn wrong_datatype(self, message: &Message<'_>) -> Option<Finding> {
        let Message { reference, symbol, transfers: ref variants, .. } = *message;
        let declared_type = self.names.type_of(self.tree, self.id, reference)?;
        let (type_, kind) = (message.type_.category, message.type_.kind.stated_bytes());
        // A complex number may be sent as two reals, and two reals as a complex number.
        let part_type = |type_| if type_ == Complex { Real } else { type_ };
        let is_compatible = |(name, mpi_type, bytes): Datatype| {
            // By definition, this constant is the kind of MPI_INTEGER.
            let bytes = if name == "mpi_integer" { self.constant("mpi_integer_kind").unwrap_or(bytes) } else { bytes };
            name == "mpi_byte" || part_type(mpi_type) == part_type(type_) && kind.is_none_or(|kind| kind == bytes)
        };
        let size = |type_, bytes: i64| if type_ == Complex { bytes.saturating_mul(2) } else { bytes };
        let element_size =
            size(type_, if type_ == Character { declared_type.length.unwrap_or(1) } else { kind.unwrap_or(4) });
        let &(transfer, (name, mpi_type, bytes)) = variants.iter().max_by_key(|(_, (.., bytes))| bytes)?;
        // With an explicit interface, the buffer has the type of the dummy argument, so the fault is in the wrapper.
        let is_explicit = transfer.is_type_checked || self.symbol(self.call)?.kind.interface().is_some();
        let (count, is_fixed) = (self.count(transfer), matches!(transfer.datatype, Operand::Fixed(_)));
        if is_explicit && is_fixed || count == Some(0) || variants.iter().any(|&(_, datatype)| is_compatible(datatype))
        {
            return None;
        }
        let fault = format!("is {}, but is transferred as {}", message.type_, name.to_uppercase());
        let mut finding = self.finding(message, &fault, transfer.datatype);
        let (datatype_size, bounds) =
            (size(mpi_type, bytes), symbol.shape.as_ref().and_then(|shape| shape.bounds.last()));
        let is_ratio =
            |factor| self.names.integer_constant(self.tree, self.id, factor) == Some(element_size / datatype_size);
        let is_scaled = self.argument(transfer.count).is_some_and(|count| match &count.kind {
            ExpressionKind::Binary(product) => product.operands().any(is_ratio),
            _ => is_ratio(count),
        });
        // External procedures often take arrays of any type, as data or as work space.
        let is_external = self.tree.units[self.tree.unit_of[self.id]?].parent.is_none();
        let is_open =
            is_external && symbol.is_dummy && bounds.is_some_and(|last| last.upper.is_none_or(|upper| upper == 1));
        let is_overlay = symbol.is_equivalenced
            || symbol.in_common && bounds.is_none()
            || is_open && part_type(mpi_type) != part_type(type_);
        let is_work_space = is_fixed && datatype_size <= element_size && (bounds.is_some() || type_ == Character);
        let is_computed = transfer.is_reduced && [type_, mpi_type].map(part_type).contains(&Real);
        let may_count_parts = is_overlay || element_size == 1 || datatype_size == 1 || is_scaled && !is_computed;
        if element_size == datatype_size && !is_computed {
            finding.lower_severity(MpiReason::EqualSizes);
        } else if is_work_space || count != Some(1) && may_count_parts {
            finding.lower_severity(MpiReason::RawStorage);
        }
        Some(finding)
    }

    fn finding(self, message: &Message<'_>, fault: &str, datatype: Operand) -> Finding {
        let location = |span| Location::from_span(&self.tree.source.texts, span);
        let text = expression_text(message.buffer, &self.tree.names, Style::Fortran);
        let mut finding =
            Finding::new(&MPI_DATATYPE, location(self.tree.statements[self.id].span), format!("'{text}' {fault}"));
        let span = self.argument(datatype).map_or(self.call.parts[0].name.span, |argument| argument.span);
        finding.blame(location(span), "does not match the buffer");
        if let Some(declaration) = message.symbol.declaration_span {
            finding.cite(location(declaration), "declared here");
        }
        finding.add_subject(&text);
        finding
    }
}
