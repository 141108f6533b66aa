//! The variables that a directive puts on the device, or copies.

use camfort_semantics::names::PartClass;
use camfort_syntax::directives::{Clause, DirectiveApi, DirectiveId};
use camfort_syntax::{Reference, forms};
use rustc_hash::FxHashSet;

use super::plan::{DataAction, DataItem, KernelAccess, PrivateVariable, Sharing};
use super::sharing::updated_variable;
use super::{Planner, is_about_data, is_kernel};
use crate::program::{Entity, Program};

const fn map(copies_in: bool, copies_out: bool) -> DataAction {
    DataAction::Map { copies_in, copies_out, always_copies: false }
}

fn action(clause: &Clause, is_update: bool) -> Option<DataAction> {
    Some(match clause.name {
        "device" | "to" if is_update && (clause.lists_variables || clause.name == "to") => {
            DataAction::Update { is_to_device: true }
        }
        "from" | "host" | "self" if is_update => DataAction::Update { is_to_device: false },
        "copy" => map(true, true),
        "copyin" => map(true, false),
        "copyout" => map(false, true),
        "create" | "delete" | "device_resident" => map(false, false),
        "attach" | "detach" => DataAction::Attach,
        "present" | "has_device_addr" => DataAction::Require,
        "use_device" | "use_device_addr" | "use_device_ptr" => DataAction::Expose,
        "map" => {
            let has = |words: &[&str]| words.iter().any(|word| clause.has_modifier(word));
            DataAction::Map {
                copies_in: !has(&["from", "alloc", "release", "delete"]),
                copies_out: !has(&["to", "alloc", "release", "delete"]),
                always_copies: has(&["always"]),
            }
        }
        _ => return None,
    })
}

impl<'f> Planner<'f> {
    /// Returns the items of the data clauses, followed by those that a kernel implies.
    pub(super) fn data_items(self, private: &[PrivateVariable]) -> Vec<DataItem> {
        let directive = self.directive();
        let mut items = Vec::new();
        if !is_kernel(directive) && !is_about_data(directive) && directive.name() != "declare" {
            return items;
        }
        for clause in &directive.clauses {
            let Some(action) = action(clause, directive.name().ends_with("update")) else { continue };
            for item in &clause.items {
                let Some(reference) = forms::as_reference(item) else { continue };
                let form = forms::designator_form(reference);
                let twin =
                    items.iter_mut().find(|other: &&mut DataItem| forms::designator_form(&other.reference) == form);
                if twin.is_some_and(|twin| twin.action.absorb(action)) {
                    continue;
                }
                items.push(DataItem {
                    reference: reference.clone(),
                    is_known: reference.parts.iter().all(|part| self.is_in_tree(part.name)),
                    is_section: self.is_known(item),
                    is_implied: false,
                    action,
                    span: clause.span,
                });
            }
        }
        if is_kernel(directive) {
            items.extend(self.implied_items(private));
        }
        items
    }

    /// Returns an item for each array that a kernel names, and for each scalar that it returns.
    fn implied_items(self, private: &[PrivateVariable]) -> Vec<DataItem> {
        let (file, directive) = (self.file, self.directive());
        let is_present = directive.api == DirectiveApi::OpenAcc && self.word("default") == Some("present");
        let (mut items, mut seen) = (Vec::new(), FxHashSet::default());
        for id in self.statements() {
            file.walk_entities(id, |entity, reference, _| {
                let sharing = private.iter().find(|variable| variable.symbol == entity.id).map(|one| one.sharing);
                if matches!(
                    sharing,
                    Some(
                        Sharing::Listed { is_last: false, .. } | Sharing::Implicit | Sharing::Index { is_last: false }
                    )
                ) || self.is_private_inside(entity)
                {
                    return;
                }
                let classes = file.context(id).classify(reference);
                let array = classes.iter().position(|class| matches!(class, PartClass::Array { .. }));
                let reference = Reference { parts: reference.parts[..=array.unwrap_or(0)].iter().cloned().collect() };
                let names = reference.names();
                let action = match array {
                    _ if seen.contains(&names) || !self.is_outer_variable(entity) => return,
                    Some(_) if is_present && sharing.is_none() => DataAction::Require,
                    Some(_) => map(true, true),
                    // Under KERNELS, a scalar that is not accumulated is only a temporary.
                    None if sharing.is_some()
                        || updated_variable(file, id) == Some(entity.id) && self.is_result_of_kernel(entity) =>
                    {
                        map(true, true)
                    }
                    None => return,
                };
                seen.insert(names);
                let span = directive.span;
                items.push(DataItem { reference, is_known: true, is_section: false, is_implied: true, action, span });
            });
        }
        items
    }
}

impl Program<'_> {
    /// Returns how the kernel of a directive gets a variable that one of its statements names.
    pub fn kernel_access(&self, kernel: DirectiveId, variable: Entity<'_>) -> KernelAccess {
        let file = variable.file;
        let private = file.plan(kernel).variables.iter().find(|private| private.symbol == variable.id);
        match private.map(|private| private.sharing) {
            Some(Sharing::Listed { is_last: true, .. } | Sharing::Reduction(_)) => KernelAccess::Shared,
            Some(Sharing::Implicit) if self.home(variable).is_declared_on_device() => KernelAccess::Shared,
            Some(Sharing::Listed { is_first: false, .. } | Sharing::Index { .. }) => KernelAccess::Private,
            _ if (Planner { file, code: file.parallel_code(), id: kernel }).is_private_inside(variable) => {
                KernelAccess::Private
            }
            Some(Sharing::Listed { .. } | Sharing::Implicit) => KernelAccess::ByValue,
            None => KernelAccess::Shared,
        }
    }
}
