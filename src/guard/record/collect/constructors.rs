//! Collects the values of a structure constructor, and the components that get them.

use camfort_project::program::calls::constructor_function;
use camfort_semantics::names::{SymbolType, TypeId};
use camfort_syntax::visit::{Access, walk_argument};
use camfort_syntax::{Argument, Part, Reference};

use super::UseCollector;
use crate::snapshot::designators::PartName;
use crate::snapshot::{MentionKind, UseKind};

impl<'t> UseCollector<'_, 't> {
    /// Visits a structure constructor, or a generic function with the name of a type. An allocatable or pointer
    /// component takes the bounds of its value.
    pub(super) fn collect_constructor(&mut self, reference: &'t Reference, type_: Option<SymbolType>) {
        let table = type_.and_then(|type_| self.recorder.resolved.derived_type(type_.derived()?));
        if let Some(function) =
            table.and_then(|table| constructor_function(self.recorder.context(self.id), reference, table))
        {
            return self.collect_call(&PartName::Plain(self.recorder.texts.intern(function)), None, reference);
        }
        let part = &reference.parts[0];
        let arguments = part.lists.first().map_or(&[][..], |list| &list.items);
        if let Some(type_) = type_.and_then(|type_| type_.derived()) {
            self.mention_components(part, type_, arguments);
        }
        for argument in part.lists.iter().flat_map(|list| &list.items) {
            self.consume(UseKind::Sequence, |collector| {
                collector.operands().shares_bounds = true;
                walk_argument(collector, argument, Access::Read);
            });
        }
    }

    /// Mentions the array components that get an argument (7.5.10), or all of them if their order is unknown.
    fn mention_components(&mut self, part: &Part, type_: TypeId, arguments: &[Argument]) {
        let recorder = self.recorder;
        let context = recorder.context(self.id);
        let types = Vec::from_iter(recorder.resolved.ancestors(type_));
        // A second list follows the parameters of a type.
        let has_known_order = part.lists.len() == 1 && types.iter().all(|table| !table.is_incomplete);
        let components = types.iter().rev().flat_map(|&owner| owner.components.iter().map(move |item| (owner, item)));
        // A parent component has no position in the list, because its components have.
        let components = components.filter(|(_, item)| types[1..].iter().all(|parent| parent.name != item.name));

        for (position, (owner, component)) in components.enumerate().filter(|(_, (_, item))| item.shape.is_some()) {
            let argument = arguments.iter().enumerate().find(|(index, argument)| {
                argument.keyword.map_or(*index == position, |keyword| recorder.text(keyword.name) == component.name)
            });
            let rank = match argument.and_then(|(_, argument)| argument.expression()) {
                _ if !has_known_order => None,
                Some(value) if context.is_scalar(value) => Some(0),
                Some(value) => recorder.resolved.rank(recorder.tree, self.id, value),
                None => continue,
            };
            let component = recorder.component(owner, &component.name);
            self.mention(MentionKind::Constructor(component.clone(), rank), &component, part.name.span);
        }
    }
}
