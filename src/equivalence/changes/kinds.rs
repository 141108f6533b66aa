//! Finds the edits whose effect may depend on the kinds of reals.

use std::collections::BTreeSet;

use camfort_interpreter::program::Entity;
use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::names::{BaseType, SymbolType, TypeCategory};
use camfort_source::{FromItems, SliceOrder};
use camfort_syntax::StatementKind;

use super::text::{ChangedText, Item};
use super::variant::Variant;

/// The keywords and intrinsic functions that may give a real its kind.
const KIND_WORDS: [&str; 12] =
    ["cmplx", "complex", "dble", "dfloat", "double", "float", "implicit", "kind", "parameter", "real", "sngl", "use"];

/// The keywords and intrinsic functions whose meaning or result depends on the kind of an integer or a real.
const KIND_DEPENDENT_WORDS: [&str; 26] = [
    "bit_size",
    "cmplx",
    "complex",
    "dble",
    "dfloat",
    "digits",
    "double",
    "epsilon",
    "float",
    "huge",
    "int",
    "integer",
    "kind",
    "logical",
    "nearest",
    "nint",
    "parameter",
    "precision",
    "range",
    "real",
    "sizeof",
    "sngl",
    "spacing",
    "storage_size",
    "tiny",
    "transfer",
];
/// The keywords with which the declaration of a number begins.
const TYPE_WORDS: [&str; 5] = ["complex", "double", "integer", "logical", "real"];

impl ChangedText {
    /// Returns whether the edit has a constant, a conversion or an inquiry whose value would change with the kinds that
    /// the source states. A declaration without a value does not count, because it acts only through its variables.
    pub(crate) fn may_depend_on_stated_kinds(&self) -> bool {
        let only_declares = |item: &Item| {
            let entities = item.text.rsplit("::").next().unwrap_or_default();
            TYPE_WORDS.iter().any(|word| item.text.starts_with(word)) && !entities.contains(['=', '/'])
        };
        let items = [Old, New].into_iter().flat_map(|side| self.changed_items(side));
        let mut words = items.filter(|item| !only_declares(item)).flat_map(Item::words);
        let [old, new] = [Old, New].map(|side| BTreeSet::from_items(real_literals(&mut self.changed_items(side))));
        old != new || words.any(|word| KIND_DEPENDENT_WORDS.contains(&word.as_str()))
    }

    /// Returns whether the whole edit [may change kinds](may_change_kinds).
    pub(crate) fn may_change_kinds(&self) -> bool {
        may_change_kinds(&[Old, New].map(|side| self.changed_items(side).collect()))
    }
}

/// Returns whether replacing some items by others declares a real or a constant, converts a real, or changes the digits
/// or the kind of a real literal.
pub(crate) fn may_change_kinds(items: &[Vec<&Item>; 2]) -> bool {
    // Fixed form has no blank between a type and the first name.
    let is_kind_word = |word: String| KIND_WORDS.iter().any(|keyword| word.starts_with(keyword));
    let literals = |side: Side| real_literals(&mut items[side].iter().copied());
    items.iter().flatten().flat_map(|item| item.words()).any(is_kind_word) || literals(Old) != literals(New)
}

/// Returns the real literals in some items, sorted. Fixed form allows blanks in them.
fn real_literals(items: &mut dyn Iterator<Item = &Item>) -> Vec<String> {
    let is_separator = |character: char| !character.is_ascii_alphanumeric() && !"._ ".contains(character);
    let is_real = |token: &String| {
        let has_digit = token.split('.').any(|part| part.starts_with(|first: char| first.is_ascii_digit()));
        has_digit && token.contains(['.', 'd', 'D', 'e', 'E'])
    };
    let tokens = items.flat_map(|item| item.text.split(is_separator));
    let mut literals = Vec::from_iter(tokens.map(|token| token.replace(' ', "")).filter(is_real));
    literals.order();
    literals
}

/// Returns the words of the type with which a real or complex variable is declared. An implicit type has none.
pub(crate) fn written_real_type(variable: Entity<'_>) -> Option<Vec<Vec<u8>>> {
    let (tree, type_) = (&variable.file.tree, variable.symbol().type_?.intrinsic()?);
    if !matches!(type_.category, TypeCategory::Real | TypeCategory::Complex) {
        return None;
    }
    let mut words = Vec::new();
    for &id in variable.declaring_statements() {
        if let StatementKind::TypeDeclaration(declaration) = &tree.statements[id].kind {
            let text = tree.source.texts.bytes(declaration.type_spec.span);
            words.extend(camfort_source::words(text).map(<[u8]>::to_ascii_lowercase));
        }
    }
    Some(words)
}

impl Variant<'_> {
    /// Returns whether the changed statements have both default reals and reals of a stated kind.
    pub(crate) fn mixes_kinds(&self) -> bool {
        let (mut has_default, mut has_stated) = (false, false);
        for type_ in self.changed_types() {
            match type_.base {
                BaseType::Real | BaseType::Complex if type_.kind.is_none() => has_default = true,
                BaseType::Real | BaseType::Complex | BaseType::DoublePrecision | BaseType::DoubleComplex => {
                    has_stated = true;
                }
                _ => {}
            }
        }
        has_default && has_stated
    }

    /// Returns the type of each reference in the changed statements of both versions.
    pub(crate) fn changed_types(&self) -> Vec<SymbolType> {
        let mut types = Vec::new();
        for side in [Old, New] {
            let file = self.units[side].file;
            for id in self.changed_ids(side) {
                file.walk_entities(id, |_, reference, _| types.extend(file.names.type_of(&file.tree, id, reference)));
            }
        }
        types
    }
}
