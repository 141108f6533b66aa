//! An index of the references in the executable statements of a unit, by statement and by variable.

use std::ops::RangeInclusive;

use camfort_semantics::flow::{FlowPosition, assignment_of, canonical_symbol, is_statement_function};
use camfort_semantics::names::{PartClass, Resolved, SymbolId};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::forms::as_reference;
use camfort_syntax::intrinsics::{self, IntrinsicClass};
use camfort_syntax::visit::{Access, StatementVisitor, Visitor, walk_argument, walk_statement};
use camfort_syntax::{Argument, Identifier, Name, NameTable, Reference, StatementId, Tree, declarative};
use rustc_hash::FxHashMap;

/// One reference in an executable statement.
#[derive(Clone, Copy, Debug)]
pub struct Mention<'t> {
    /// The statement, as a position in its procedure.
    pub position: FlowPosition,
    /// The reference as written.
    pub reference: &'t Reference,
    /// The symbol of the first name in the reference: `a` in `a%b(i)`.
    pub symbol: SymbolId,
    /// What the statement does with the reference.
    pub access: Access,
    /// The role of the reference in the expression around it.
    pub context: MentionContext<'t>,
}

impl Mention<'_> {
    /// Tests whether the reference reads the value of a variable.
    pub fn is_read(&self) -> bool {
        matches!(self.access, Access::Read | Access::Output | Access::Argument | Access::Selector)
    }
}

/// The role of a reference in the expression around it.
#[derive(Clone, Copy, Debug)]
pub enum MentionContext<'t> {
    /// An operand, or an expression that is not part of a larger expression.
    Value,
    /// A part of a subscript.
    Subscript(SubscriptSite<'t>),
    /// A whole actual argument of a procedure that is not intrinsic, or of a name whose declaration is missing.
    Argument {
        /// The whole call.
        procedure: &'t Reference,
        /// The position in the argument list, from 0.
        index: usize,
    },
}

/// One subscript of an array reference.
#[derive(Clone, Copy, Debug)]
pub struct SubscriptSite<'t> {
    /// The whole array reference.
    pub array: &'t Reference,
    /// The symbol of the first name of the array reference.
    pub symbol: SymbolId,
    /// The index of the subscripted part of the reference.
    pub part: usize,
    /// The dimension, from 0.
    pub dimension: usize,
    /// The subscript as written.
    pub subscript: &'t Argument,
}

impl SubscriptSite<'_> {
    pub fn key(&self) -> ArrayKey {
        ArrayKey::new(self.symbol, &self.array.parts[..=self.part])
    }
}

/// The references of one unit.
#[derive(Debug, Default)]
pub struct Mentions<'t> {
    /// All references in source order. A reference precedes the references in its subscripts.
    all: Vec<Mention<'t>>,
    /// For each variable or component, the references to it or to a part of it, as indices into `all`.
    by_enclosing_key: FxHashMap<ArrayKey, Vec<usize>>,
    /// For each variable or component, the references to exactly that variable or component, as indices into `all`.
    by_exact_key: FxHashMap<ArrayKey, Vec<usize>>,
}

impl<'t> Mentions<'t> {
    /// Indexes the statements of a unit. The variables of implied DO loops and of FORALL headers are omitted.
    pub(super) fn new(tree: &'t Tree, resolved: &'t Resolved, statements: &[StatementId]) -> Self {
        let mut mentions = Mentions::default();
        for (position, &id) in (0..).map(FlowPosition::new).zip(statements) {
            let kind = &tree.statements[id].kind;
            let target = assignment_of(kind).map(|(target, ..)| target);
            if matches!(kind, declarative!())
                || target.is_some_and(|target| is_statement_function(resolved, id, target))
            {
                continue;
            }
            let (context, index_variables) = (MentionContext::Value, Vec::new());
            let mut collector =
                MentionCollector { tree, resolved, id, position, context, mentions: Vec::new(), index_variables };
            walk_statement(&mut collector, kind);
            let is_index = |name: Identifier| collector.index_variables.contains(&name.name);
            for mention in
                collector.mentions.iter().filter(|mention| !mention.reference.as_name().is_some_and(is_index))
            {
                mentions.push(*mention);
            }
        }
        mentions
    }

    fn push(&mut self, mention: Mention<'t>) {
        let (parts, index) = (&mention.reference.parts, self.all.len());
        for length in 1..=parts.len() {
            self.by_enclosing_key.entry(ArrayKey::new(mention.symbol, &parts[..length])).or_default().push(index);
        }
        self.by_exact_key.entry(ArrayKey::new(mention.symbol, parts)).or_default().push(index);
        self.all.push(mention);
    }

    /// Returns all references in source order.
    pub fn all(&self) -> &[Mention<'t>] {
        &self.all
    }

    pub fn in_statement(&self, position: FlowPosition) -> &[Mention<'t>] {
        let first = self.all.partition_point(|mention| mention.position < position);
        &self.all[first..self.all.partition_point(|mention| mention.position <= position)]
    }

    /// Returns the references to a variable or component, or to a part of it, in a range of statements.
    pub fn references_within(
        &self,
        key: &ArrayKey,
        range: RangeInclusive<FlowPosition>,
    ) -> impl Iterator<Item = &Mention<'t>> {
        self.select(self.by_enclosing_key.get(key), range)
    }

    /// Tests whether a range of statements refers to a whole structure that contains the component `key`: `a` for
    /// `a%b`.
    pub fn has_parent_within(&self, key: &ArrayKey, range: RangeInclusive<FlowPosition>) -> bool {
        (0..key.components.len()).any(|length| {
            let parent = ArrayKey { symbol: key.symbol, components: key.components[..length].to_vec() };
            self.select(self.by_exact_key.get(&parent), range.clone()).next().is_some()
        })
    }

    fn select<'m>(
        &'m self,
        indices: Option<&'m Vec<usize>>,
        range: RangeInclusive<FlowPosition>,
    ) -> impl Iterator<Item = &'m Mention<'t>> + use<'m, 't> {
        let indices = indices.map_or(&[][..], Vec::as_slice);
        let first = indices.partition_point(|&index| self.all[index].position < *range.start());
        let mentions = indices[first..].iter().map(|&index| &self.all[index]);
        mentions.take_while(move |mention| mention.position <= *range.end())
    }
}

/// The visitor that finds the references of one statement.
struct MentionCollector<'t> {
    tree: &'t Tree,
    resolved: &'t Resolved,
    id: StatementId,
    position: FlowPosition,
    context: MentionContext<'t>,
    mentions: Vec<Mention<'t>>,
    /// The variables of the statement's implied DO loops and FORALL header.
    index_variables: Vec<Name>,
}

impl<'t> Visitor<'t> for MentionCollector<'t> {
    fn name(&mut self, name: Identifier, access: Access) {
        if matches!(access, Access::Index | Access::DoVariable) {
            self.index_variables.push(name.name);
        }
    }

    fn reference(&mut self, reference: &'t Reference, access: Access) {
        let symbol = reference.parts.first().and_then(|first| self.resolved.symbol_at(self.id, first.name.name));
        let Some(symbol) = symbol.map(|symbol| canonical_symbol(self.resolved, symbol)) else { return };
        let outer_context = self.context;
        self.mentions.push(Mention { position: self.position, reference, symbol, access, context: outer_context });
        if reference.parts.iter().all(|part| part.all_lists().next().is_none()) {
            return;
        }
        let classes = self.resolved.classify(self.tree, self.id, reference);
        // HUGE and KIND do not read their arguments.
        if classes[..] == [PartClass::Intrinsic]
            && let Some(function) = intrinsics::function(self.tree.names.text(reference.parts[0].name.name))
            && function.class == IntrinsicClass::TypeInquiry
        {
            return;
        }
        for (part_index, (reference_part, class)) in reference.parts.iter().zip(classes).enumerate() {
            let is_called = access == Access::Called && part_index + 1 == reference.parts.len();
            for (list_index, arguments) in reference_part.all_lists().map(|list| &list.items).enumerate() {
                for (index, argument) in arguments.iter().enumerate() {
                    let is_procedure = is_called || matches!(class, PartClass::Function | PartClass::Unknown);
                    self.context = if is_procedure && argument.expression().and_then(as_reference).is_some() {
                        MentionContext::Argument { procedure: reference, index }
                    } else if list_index == 0 && matches!(class, PartClass::Array { .. }) {
                        let site = SubscriptSite {
                            array: reference,
                            symbol,
                            part: part_index,
                            dimension: index,
                            subscript: argument,
                        };
                        MentionContext::Subscript(site)
                    } else {
                        MentionContext::Value
                    };
                    walk_argument(self, argument, if is_called { Access::Argument } else { Access::Read });
                }
            }
        }
        self.context = outer_context;
    }
}

impl<'t> StatementVisitor<'t> for MentionCollector<'t> {
    fn names(&self) -> &'t NameTable {
        &self.tree.names
    }

    /// Does nothing, because the unit's effects already record that an unparsed statement may change any name in its
    /// text.
    fn unparsed_statement(&mut self) {}
}
