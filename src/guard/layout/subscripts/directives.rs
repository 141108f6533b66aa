//! Compares the subscripts of an array in an OpenMP or OpenACC directive, such as `!$acc update host(a(1:n,j))`.

use camfort_semantics::identity::EntityId;

use crate::align::dimensions::LayoutChange;
use crate::layout::ChangedArrays;
use crate::layout::array_report::{ComparedUse, UseClass};
use crate::layout::repair::{Purpose, Replacement, UseEdit};
use crate::message::{Message, message, quoted};
use crate::snapshot::affine::SymbolicSubscript;
use crate::snapshot::{Mention, MentionKind, UnitSnapshot, subscripted};

/// Classifies a mention in the new version of a unit. Returns `None` unless it is in a directive, has an old version,
/// and is stale or up to date. Only `:` is compared in a dimension with a new halo, because another section may no
/// longer be contiguous.
pub(crate) fn compare_directive(
    units @ [_, unit]: [&UnitSnapshot; 2],
    mention: &Mention,
    array: &EntityId,
    layout: &LayoutChange,
    changes: &ChangedArrays<'_>,
) -> Option<ComparedUse> {
    let name = array.name();
    let [old_sections, new_sections] = units.map(|unit| sections_with_name(unit, mention));
    if old_sections.len() != new_sections.len() {
        return None;
    }
    let position = new_sections.iter().position(|&(other, _)| std::ptr::eq(other, mention))?;
    let [(_, old), (_, new)] = [old_sections[position], new_sections[position]];
    let expected = &layout.moved_subscripts(old)?[..];
    let mut dimensions = layout.bounds.iter().zip(expected);
    if dimensions.any(|(change, subscript)| change.is_resized() && *subscript != SymbolicSubscript::WHOLE) {
        return None;
    }

    let report = |class, message| ComparedUse::new(class, &mention.provenance, &unit.path, message);
    if new == expected {
        return Some(report(UseClass::UpToDate, Message::default()));
    }
    let [new_text, expected_text] = [new, expected].map(|list| quoted(&subscripted(name, list)));
    let message = message!(new_text, " was not updated: the new layout requires ", expected_text);
    // A repair needs a certain layout, and the `h` of a shift may have another value at the directive.
    let is_exact =
        changes.is_implied_by_bounds(array) && layout.bounds.iter().all(|change| change.shift.as_constant().is_some());
    let replacement = Replacement::of_list(layout, [old, expected]);
    let repair = is_exact.then(|| Ok(vec![UseEdit::new(array, &mention.provenance, Purpose::Subscripts, replacement)]));
    (new == old).then(|| ComparedUse { repair, ..report(UseClass::Stale, message) })
}

/// Returns the mentions in the directives of a unit that have the name of another, each with its subscripts.
fn sections_with_name<'u>(unit: &'u UnitSnapshot, other: &Mention) -> Vec<(&'u Mention, &'u [SymbolicSubscript])> {
    Vec::from_iter(unit.mentions.iter().filter_map(|mention| match &mention.kind {
        MentionKind::Directive(_, subscripts) if mention.name == other.name => Some((mention, &**subscripts)),
        _ => None,
    }))
}
