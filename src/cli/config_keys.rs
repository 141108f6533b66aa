//! Finds unknown keys in a configuration. The known keys are derived from the types that are deserialised.

use std::ops::Range;

use serde::de::value::Error;
use serde::de::{DeserializeOwned, Deserializer, Error as _, Visitor};
use serde::forward_to_deserialize_any;
use toml::de::DeTable;

use super::config_values::spelling_hint;

#[derive(Debug)]
pub(super) struct UnknownKey {
    pub span: Range<usize>,
    pub message: String,
}

/// Returns the keys of a table that the type `T` does not accept.
pub(super) fn unknown_keys<T: DeserializeOwned>(table: &DeTable<'_>) -> Vec<UnknownKey> {
    let accepted_keys = known_keys::<T>();
    let rejected_keys = table.keys().filter(|key| !accepted_keys.contains(&key.get_ref().as_ref()));
    let rejected_keys = rejected_keys.map(|key| UnknownKey {
        span: key.span(),
        message: format!("unknown key '{}'; {}", key.get_ref(), spelling_hint(key.get_ref(), accepted_keys)),
    });
    rejected_keys.collect()
}

/// Returns the keys that a type accepts.
fn known_keys<T: DeserializeOwned>() -> &'static [&'static str] {
    let mut keys: &'static [&'static str] = &[];
    // The recorder only captures the keys, so deserialisation always fails.
    let _ = T::deserialize(KeyRecorder(&mut keys));
    keys
}

/// A deserialiser that only records the field names that a struct asks for.
struct KeyRecorder<'k>(&'k mut &'static [&'static str]);

impl<'de> Deserializer<'de> for KeyRecorder<'_> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Error> {
        Err(Error::custom("there are no values"))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        keys: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        *self.0 = keys;
        self.deserialize_any(visitor)
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf option unit unit_struct
        newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}
