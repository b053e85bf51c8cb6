//! Wrapper types used to deserialize scenario files. They only work with this crate's deserializers, which recognise
//! them by the special newtype struct names that they pass to serde.

use std::fmt;
use std::marker::PhantomData;
use std::ops::Range;

use serde::de::value::SeqAccessDeserializer;
use serde::de::{self, Deserialize, MapAccess, SeqAccess, Visitor};

/// A value and its source position. The value is `None` if it is invalid, in which case an error has been recorded.
#[derive(Clone, Debug)]
pub(crate) struct Spanned<T> {
    pub(crate) span: Range<usize>,
    pub(crate) value: Option<T>,
}

/// A list that can be written without brackets if it has only one item.
#[derive(Clone, Debug)]
pub(crate) struct OneOrMore<T>(pub(crate) Vec<T>);

/// The entries of a map with arbitrary keys, in source order.
#[derive(Clone, Debug)]
pub(crate) struct MapEntries<T>(pub(crate) Vec<(Spanned<String>, Spanned<T>)>);

impl<T> Default for MapEntries<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Spanned<T> {
    // Inlined into each field of the schema, this yields huge functions that take long to optimise.
    #[inline(never)]
    fn deserialize<D: de::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct SpannedVisitor<T>(PhantomData<T>);

        impl<'de, T: Deserialize<'de>> Visitor<'de> for SpannedVisitor<T> {
            type Value = Spanned<T>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a value")
            }

            // The two ends of the span arrive as keys. If they came by the same method as the value, each type of the
            // schema would also be compiled for the deserializer that supplies them.
            fn visit_map<A: MapAccess<'de>>(self, mut parts: A) -> Result<Spanned<T>, A::Error> {
                let start = parts.next_key()?.unwrap_or_default();
                let end = parts.next_key()?.unwrap_or_default();
                Ok(Spanned { span: start..end, value: parts.next_value().ok() })
            }
        }

        deserializer.deserialize_newtype_struct(SPANNED, SpannedVisitor(PhantomData))
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for OneOrMore<T> {
    fn deserialize<D: de::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct ListVisitor<T>(PhantomData<T>);

        impl<'de, T: Deserialize<'de>> Visitor<'de> for ListVisitor<T> {
            type Value = OneOrMore<T>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("one value or a list of them")
            }

            fn visit_seq<A: SeqAccess<'de>>(self, items: A) -> Result<Self::Value, A::Error> {
                Vec::deserialize(SeqAccessDeserializer::new(items)).map(OneOrMore)
            }
        }

        deserializer.deserialize_newtype_struct(ONE_OR_MORE, ListVisitor(PhantomData))
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for MapEntries<T> {
    fn deserialize<D: de::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct EntriesVisitor<T>(PhantomData<T>);

        impl<'de, T: Deserialize<'de>> Visitor<'de> for EntriesVisitor<T> {
            type Value = MapEntries<T>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a map from names to values: { name: value }")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
                let mut entries = Vec::new();
                while let Some(entry) = map.next_entry()? {
                    entries.push(entry);
                }
                Ok(MapEntries(entries))
            }
        }

        deserializer.deserialize_map(EntriesVisitor(PhantomData))
    }
}

pub(crate) const SPANNED: &str = "$at";
pub(crate) const ONE_OR_MORE: &str = "$one_or_more";
