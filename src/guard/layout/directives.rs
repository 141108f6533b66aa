//! Compares the subscripts of an array in an OpenMP or OpenACC directive, such as `!$acc update host(a(1:n,j))`.

use camfort_semantics::identity::EntityId;
use camfort_semantics::names::{ExpressionContext, ModuleIndex, resolve};
use camfort_source::PrescanOptions;
use camfort_source::prescan::prescan;
use camfort_syntax::{StatementId, StatementKind, nesting};

use super::ChangedArrays;
use super::array_report::{ComparedUse, UseClass};
use super::repair::Replacement;
use crate::align::dimensions::LayoutChange;
use crate::message::{Message, message, quoted};
use crate::snapshot::affine::{SymbolicSubscript, sum_of};
use crate::snapshot::{Mention, UnitSnapshot, subscripted};

/// Classifies a mention in the new version of a unit. Returns `None` unless it certainly denotes the array, has an old
/// version, and is stale or up to date. A new halo is not compared, because a section may no longer be contiguous.
pub(super) fn compare_directive(
    units @ [_, unit]: [&UnitSnapshot; 2],
    mention: &Mention,
    array: &EntityId,
    layout: &LayoutChange,
    changes: &ChangedArrays<'_>,
) -> Option<ComparedUse> {
    let name = array.name();
    let known_arrays =
        unit.uses().map(|array_use| &array_use.array).chain(unit.arrays.iter().map(|array| &array.array));
    let mut namesakes = known_arrays.filter(|other| other.name() == name).peekable();
    if layout.is_resized() || namesakes.peek().is_none() || namesakes.any(|other| other != array) {
        return None;
    }

    let [old_mentions, new_mentions] = units.map(|unit| {
        Vec::from_iter(unit.mentions.iter().filter(|other| other.name == mention.name && other.list.is_some()))
    });
    if old_mentions.len() != new_mentions.len() {
        return None;
    }
    let position = new_mentions.iter().position(|other| std::ptr::eq(*other, mention))?;
    let old_mention = old_mentions[position];
    let [old, new] = [parse_list(old_mention.list.as_deref()?)?, parse_list(mention.list.as_deref()?)?];
    let expected = layout.moved_subscripts(&old)?;

    let report = |class, message| ComparedUse::new(class, &mention.provenance, &unit.path, message);
    if new == expected {
        return Some(report(UseClass::UpToDate, Message::default()));
    }
    let [new_text, expected_text] = [&new, &expected].map(|list| quoted(&subscripted(name, list)));
    let message = message!(new_text, " was not updated: the new layout requires ", expected_text);
    let is_exact =
        changes.is_implied_by_bounds(array) && layout.bounds.iter().all(|change| change.shift.as_constant().is_some());
    let repair = is_exact.then(|| Ok(Replacement::of_subscripts(layout, [&old, &expected])));
    (new == old).then(|| ComparedUse { repair, ..report(UseClass::Stale, message) })
}

/// Parses a list of subscripts with its parentheses.
fn parse_list(list: &str) -> Option<Vec<SymbolicSubscript>> {
    let tree =
        nesting::parse(prescan("list.f90", format!("a{list} = 0\nend\n").into_bytes(), &PrescanOptions::default()));
    let StatementKind::Assignment { target, .. } = &tree.statements.first()?.kind else { return None };
    let resolved = &resolve(&tree, &ModuleIndex::default());
    let context = ExpressionContext { tree: &tree, resolved, statement: StatementId::new(0) };
    Some(
        target
            .arguments()
            .map(|item| SymbolicSubscript::from_argument(item, &|index| sum_of(index, context)))
            .collect(),
    )
}
