//! The constructs that give a selector a name: ASSOCIATE, SELECT TYPE and SELECT RANK.

use camfort_semantics::names::SymbolKind;
use camfort_syntax::forms::as_name;
use camfort_syntax::*;

use super::flow::Flow;
use super::memory::{Referent, Slot};
use super::{Machine, Result, World};
use crate::trace::Trace;
use crate::value::Type;

impl<'p, W: World<'p>> Machine<'p, W> {
    pub(super) fn choose_type_guard(&mut self, construct: &'p Construct, selector: &'p Selector) -> Result<Flow> {
        let tree = &*self.file.tree;
        let referent = self.refer_expression(&selector.selector)?;
        let actual = self.view_of(&referent)?.type_;
        let ancestry = match actual {
            Type::Derived(key) => {
                Vec::from_iter(self.record_type(key)?.ancestry.iter().map(|type_| Type::Derived(type_.key())))
            }
            Type::Unknown => return self.not_modelled("SELECT TYPE on an unknown type"),
            _ => vec![actual],
        };

        // TYPE IS comes first, then CLASS IS of the nearest ancestor, and CLASS DEFAULT last.
        let mut best: Option<(usize, StatementId)> = None;
        for &header in &construct.headers[1..] {
            let distance = match &tree.statements[header].kind {
                StatementKind::TypeGuard(TypeGuard::TypeIs(type_spec), _) => {
                    match (self.type_of_spec(type_spec, None)?, actual) {
                        // The guard is always `character(*)`, which accepts any length.
                        (Type::Character(_), Type::Character(_)) => Some(0),
                        (guard, _) => (guard == actual).then_some(0),
                    }
                }
                StatementKind::TypeGuard(TypeGuard::ClassIs(type_spec), _) => {
                    let guard = self.type_of_spec(type_spec, None)?;
                    ancestry.iter().position(|&type_| type_ == guard).map(|position| position + 1)
                }
                _ => Some(usize::MAX),
            };
            best = best.into_iter().chain(distance.map(|distance| (distance, header))).min();
        }

        let Some((_, header)) = best else { return Ok(Flow::Jump(construct.last)) };
        if let Some(name) = selector_name(selector) {
            self.associate_name(header, name, &referent)?;
        }
        self.begin_statement(header).map(|()| Flow::After(header))
    }

    pub(super) fn choose_rank(&mut self, construct: &'p Construct, selector: &'p Selector) -> Result<Flow> {
        let tree = &*self.file.tree;
        let Referent::Whole(slot) = self.refer_expression(&selector.selector)? else {
            return self.not_modelled("this SELECT RANK");
        };
        let mut chosen = None;
        for &header in &construct.headers[1..] {
            match &tree.statements[header].kind {
                StatementKind::RankCase(RankCase::Rank(rank), _)
                    if self.integer(rank)?.value == self.memory.slots[slot].rank as i64 =>
                {
                    chosen = Some(header)
                }
                StatementKind::RankCase(RankCase::Default, _) => chosen = chosen.or(Some(header)),
                _ => {}
            }
        }
        let Some(header) = chosen else { return Ok(Flow::Jump(construct.last)) };
        // Unlike any other associate name, this one keeps the attribute ALLOCATABLE or POINTER.
        let symbol = selector_name(selector).and_then(|name| self.file.names.symbol_at(header + 1, name));
        if let Some(symbol) = symbol {
            self.rebind(symbol, Some(slot));
        }
        self.begin_statement(header).map(|()| Flow::After(header))
    }

    /// Binds an associate name in the block after a header.
    pub(super) fn associate_name(&mut self, header: StatementId, name: Name, selector: &Referent<'p>) -> Result<()> {
        let view = self.view_of(selector)?;
        let Some(id) = self.file.names.symbol_at(header + 1, name) else { return Ok(()) };
        let symbol = self.file.names.symbol(id);
        if symbol.scope == self.scope() || !matches!(symbol.kind, SymbolKind::AssociateName { .. }) {
            return Ok(());
        }
        let mut slot = Slot::fixed(view);
        slot.allocation.trace = self.statement_trace(Trace::NONE);
        self.bind(id, slot).map(drop)
    }
}

/// Returns the associate name. `select type (x)` is short for `select type (x => x)`.
fn selector_name(selector: &Selector) -> Option<Name> {
    selector.name.map(|name| name.name).or(as_name(&selector.selector))
}
