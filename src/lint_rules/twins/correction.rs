//! Writes the expected value of a suspect token as source text, in the spelling that the file uses.

use camfort_source::Span;

use super::context::TwinContext;
use super::site::{IndexBase, OffsetIndex, SiteKind, SiteValue, TwinSite, key_of};
use super::suspicion::TwinSuspicion;

/// Returns the source text that should replace the suspect token, if it can be written.
pub(super) fn corrected_text(context: &TwinContext<'_, '_>, suspicion: &TwinSuspicion) -> Option<String> {
    let (suspect, expected) = (context.site(suspicion.suspect), suspicion.expected.as_ref()?);
    if suspect.kind != SiteKind::Indices {
        return Some(spelling(context, suspicion, expected[0]));
    }
    // Macros hide how the indices are written, and a DIMENSION attribute may belong to further arrays.
    if context.tree.is_from_macro(suspect.statement) || suspect.span.start < context.site(suspect.companion?).span.start
    {
        return None;
    }
    // A scalar such as `ip1` may be clamped, so `i+1` cannot take its place.
    let is_indirect = |site: &TwinSite<'_>| site.written_indices.iter().any(|source_index| source_index.is_indirect);
    if is_indirect(suspect) || is_indirect(context.site(suspicion.model)) {
        return None;
    }
    corrected_indices(context, suspicion, expected).or_else(|| {
        // A bound has to be added or removed. Another list with the expected value shows how it is written.
        let key = key_of(expected);
        let is_example = |site: &&TwinSite<'_>| site.key == key && site.kind == SiteKind::Indices && !is_indirect(site);
        let example = sites_nearest_first(context, suspicion).find(is_example)?;
        let list_span = |site: &TwinSite<'_>| {
            let name = context.site(site.companion?).span;
            (name.start == site.span.start && name.end < site.span.end).then(|| Span::new(name.end, site.span.end))
        };
        let name =
            context.verbatim_text(suspect.statement, Span::new(suspect.span.start, list_span(suspect)?.start))?;
        Some(name + &context.verbatim_text(example.statement, list_span(example)?)?)
    })
}

/// Returns the text of a list of indices, with the wrong indices replaced and the others unchanged.
fn corrected_indices(context: &TwinContext<'_, '_>, suspicion: &TwinSuspicion, expected: &SiteValue) -> Option<String> {
    let suspect = context.site(suspicion.suspect);
    let (mut text, mut position) = (String::new(), suspect.span.start);
    for ((&old, &new), source_index) in suspect.value.iter().zip(expected).zip(&suspect.written_indices) {
        if old != new {
            let span = source_index.span?;
            text += &context.verbatim_text(suspect.statement, Span::new(position, span.start))?;
            text += &index_text(context, suspicion, new)?;
            position = span.end;
        }
    }
    Some(text + &context.verbatim_text(suspect.statement, Span::new(position, suspect.span.end))?)
}

fn index_text(context: &TwinContext<'_, '_>, suspicion: &TwinSuspicion, index: OffsetIndex) -> Option<String> {
    let base = match index.base {
        IndexBase::Zero => return Some(index.offset.to_string()),
        IndexBase::Omitted => return Some(String::new()),
        IndexBase::Word(name) => written_base(context, suspicion, index.base)
            .unwrap_or_else(|| spelling(context, suspicion, OffsetIndex::word(name))),
        IndexBase::Other(_) => written_base(context, suspicion, index.base)?,
    };
    Some(if index.offset == 0 { base } else { format!("{base}{:+}", index.offset) })
}

/// Returns the source text of the base of an index, such as `i` in `i+1`. It is copied from the nearest index with that
/// base, which is often in the suspect token itself.
fn written_base(context: &TwinContext<'_, '_>, suspicion: &TwinSuspicion, base: IndexBase) -> Option<String> {
    sites_nearest_first(context, suspicion).find_map(|site| {
        let mut indices =
            site.value.iter().zip(&site.written_indices).filter(|(_, source_index)| !source_index.is_indirect);
        let (index, source_index) = indices.find(|(index, _)| index.base == base)?;
        let text = context.verbatim_text(site.statement, source_index.span?)?;
        if index.offset == 0 {
            return Some(text);
        }
        let sign = if index.offset < 0 { '-' } else { '+' };
        let rest = text.strip_suffix(&index.offset.unsigned_abs().to_string())?;
        Some(rest.trim_end().strip_suffix(sign)?.trim_end().to_owned())
    })
}

/// Returns the text of a number or name. A name gets the letter case of its nearest occurrence.
pub(super) fn spelling(context: &TwinContext<'_, '_>, suspicion: &TwinSuspicion, value: OffsetIndex) -> String {
    let Some(name) = value.name() else { return value.offset.to_string() };
    let text = context.tree.names.text(name);
    let mut occurrences = sites_nearest_first(context, suspicion).filter(|site| site.value[..] == [value]);
    let source_text = occurrences.find_map(|site| {
        context.verbatim_text(site.statement, site.span).filter(|source_text| source_text.eq_ignore_ascii_case(text))
    });
    source_text.unwrap_or_else(|| text.to_owned())
}

/// Returns the suspect token, then the earlier tokens in reverse order, and then the later tokens.
pub(super) fn sites_nearest_first<'c, 't>(
    context: &TwinContext<'c, 't>,
    suspicion: &TwinSuspicion,
) -> impl Iterator<Item = &'c TwinSite<'t>> {
    let (earlier_sites, later_sites) = context.file.sites.raw.split_at(suspicion.suspect.index() + 1);
    earlier_sites.iter().rev().chain(later_sites)
}
