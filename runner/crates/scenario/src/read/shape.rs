//! Discovers which values a type accepts by probing its `Deserialize` implementation.
//!
//! A type's `Deserialize` implementation is the only place where its keys are listed. We call it with a deserializer
//! that supplies a sample of each kind of value in turn, and record which keys and kinds of values the type accepts.

use std::fmt;

use serde::de::value::StrDeserializer;
use serde::de::{
    self, Deserialize, DeserializeSeed, Expected, IntoDeserializer, MapAccess, SeqAccess, Visitor,
};
use sim_core::internal::engine::ValueStore;

use crate::read::de::{ONE_OR_MORE, SPANNED};

/// Describes the YAML values that a type's `Deserialize` implementation accepts.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub(crate) struct InferredSchema {
    /// The type's description of the values that it expects, if it provides one.
    pub(crate) about: Option<String>,
    /// Whether any value is accepted.
    pub(crate) is_any: bool,
    /// Whether any scalar is accepted and read as a string.
    pub(crate) is_scalar: bool,
    pub(crate) is_text: bool,
    pub(crate) is_whole_number: bool,
    pub(crate) is_number: bool,
    pub(crate) is_bool: bool,
    /// The variant names, if the type is an enum.
    pub(crate) words: Vec<&'static str>,
    /// The schema of the list items, if the type accepts a list.
    pub(crate) items: Option<Box<Self>>,
    /// The known keys of a map, each with the schema of its value.
    pub(crate) keys: Vec<(&'static str, Self)>,
    /// The schema of the map's values, if the type is a map with arbitrary keys.
    pub(crate) any_key: Option<Box<Self>>,
}

/// Determines which YAML values `T` accepts.
pub(crate) fn shape_of<T: for<'de> Deserialize<'de>>() -> InferredSchema {
    traced(None, |offer| drop(T::deserialize(offer)))
}

/// Returns the field names that the struct `T` accepts.
pub(crate) fn keys_of<T: for<'de> Deserialize<'de>>() -> impl Iterator<Item = &'static str> {
    let mut shape = InferredSchema::default();
    drop(T::deserialize(ProbingDeserializer {
        shape: &mut shape,
        kinds: &[],
        text: "?",
        only: Some(0),
    }));
    shape.keys.into_iter().map(|(key, _)| key)
}

/// Determines which YAML values a protocol accepts as its config.
pub(crate) fn config_shape(values: &mut dyn ValueStore) -> InferredSchema {
    shape_read_by(|offer| {
        drop(values.config(&mut <dyn erased_serde::Deserializer<'_>>::erase(offer)));
    })
}

/// Determines which YAML values the type-erased deserialization function `read` accepts. Each key is probed in a
/// separate call, because `read` stops at the first error.
fn shape_read_by(mut read: impl FnMut(ProbingDeserializer<'_>)) -> InferredSchema {
    let mut shape = traced(None, &mut read);
    for place in 0..shape.keys.len() {
        let alone = traced(Some(place), &mut read).keys.into_iter().nth(place);
        shape.keys[place] = alone.expect("a type has the same keys each time");
    }
    shape
}

fn traced(only: Option<usize>, mut read: impl FnMut(ProbingDeserializer<'_>)) -> InferredSchema {
    let mut shape = InferredSchema::default();
    loop {
        let before = shape.clone();
        for first in KINDS {
            for second in KINDS {
                for third in KINDS {
                    let kinds = &[first, second, third];
                    read(ProbingDeserializer { shape: &mut shape, kinds, text: "?", only });
                }
            }
        }
        // Keep probing until the inferred schema stops changing. One pass is not enough, because some types only list
        // their valid keys in the error for an unknown key.
        if shape == before {
            return shape;
        }
    }
}

/// The kind of sample value to offer to a type that accepts several kinds.
#[derive(Clone, Copy)]
enum ValueKind {
    Text,
    Number,
    List,
    Map,
}

const KINDS: [ValueKind; 4] = [ValueKind::Text, ValueKind::Number, ValueKind::List, ValueKind::Map];

/// A deserializer that supplies a sample value to the type being probed, and records what kind of value that type
/// requests.
pub(crate) struct ProbingDeserializer<'s> {
    /// Receives the results of the probe.
    shape: &'s mut InferredSchema,
    /// The kind of value to offer at each nesting level, for types that accept several kinds.
    kinds: &'s [ValueKind],
    /// The sample text to supply if the type asks for a string.
    text: &'static str,
    /// If set, only the map key with this index is offered.
    only: Option<usize>,
}

impl<'s> ProbingDeserializer<'s> {
    fn describe(&mut self, expected: &dyn Expected) {
        self.shape.about.get_or_insert_with(|| expected.to_string());
    }

    fn keys(self) -> ProbingMapAccess<'s> {
        ProbingMapAccess {
            shape: self.shape,
            kinds: self.kinds,
            next: self.only.unwrap_or(0),
            only: self.only,
        }
    }
}

macro_rules! whole_numbers {
    ($($method:ident)*) => {
        $(fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ProbeError> {
            self.shape.is_whole_number = true;
            visitor.visit_u64(1)
        })*
    };
}

macro_rules! texts {
    ($($method:ident)*) => {
        $(fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ProbeError> {
            self.shape.is_scalar = true;
            visitor.visit_str(self.text)
        })*
    };
}

impl<'de> de::Deserializer<'de> for ProbingDeserializer<'_> {
    type Error = ProbeError;

    whole_numbers!(deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 deserialize_u128
        deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 deserialize_i128);
    texts!(deserialize_char deserialize_string deserialize_bytes deserialize_byte_buf
        deserialize_identifier);

    fn deserialize_any<V: Visitor<'de>>(mut self, visitor: V) -> Result<V::Value, ProbeError> {
        self.describe(&visitor);
        let (kind, kinds) = self.kinds.split_first().unwrap_or((&ValueKind::Text, &[]));
        match kind {
            ValueKind::Text => {
                let read = visitor.visit_str(self.text);
                self.shape.is_text |= !matches!(read, Err(ProbeError::ValueKind));
                read
            }
            ValueKind::Number => {
                let read = visitor.visit_u64(1);
                // Only record that the type accepts integers if deserialization succeeds. Some types implement
                // `visit_u64` only to report that the number is missing its unit.
                self.shape.is_whole_number |= read.is_ok();
                read
            }
            ValueKind::List => {
                visitor.visit_seq(ProbingSeqAccess { shape: self.shape, kinds, left: 1 })
            }
            ValueKind::Map => visitor.visit_map(Self { kinds, ..self }.keys()),
        }
    }

    fn deserialize_str<V: Visitor<'de>>(mut self, visitor: V) -> Result<V::Value, ProbeError> {
        self.describe(&visitor);
        self.deserialize_string(visitor)
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ProbeError> {
        self.shape.is_bool = true;
        visitor.visit_bool(true)
    }

    fn deserialize_f32<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ProbeError> {
        self.deserialize_f64(visitor)
    }

    fn deserialize_f64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ProbeError> {
        self.shape.is_number = true;
        visitor.visit_f64(1.0)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ProbeError> {
        visitor.visit_some(self)
    }

    fn deserialize_unit<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ProbeError> {
        visitor.visit_unit()
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, ProbeError> {
        visitor.visit_unit()
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> Result<V::Value, ProbeError> {
        match name {
            SPANNED => visitor.visit_map(ProbingSpannedAccess(Some(self))),
            ONE_OR_MORE => visitor.visit_seq(ProbingSeqAccess {
                shape: self.shape,
                kinds: self.kinds,
                left: 2,
            }),
            _ => visitor.visit_newtype_struct(self),
        }
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ProbeError> {
        visitor.visit_seq(ProbingSeqAccess { shape: self.shape, kinds: self.kinds, left: 1 })
    }

    fn deserialize_tuple<V: Visitor<'de>>(
        self,
        _: usize,
        visitor: V,
    ) -> Result<V::Value, ProbeError> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: usize,
        visitor: V,
    ) -> Result<V::Value, ProbeError> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ProbeError> {
        visitor.visit_map(self.keys())
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ProbeError> {
        self.shape.learn(fields);
        visitor.visit_map(self.keys())
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ProbeError> {
        self.shape.words = variants.to_vec();
        let first = variants.first().copied().unwrap_or_default();
        let first: StrDeserializer<'_, ProbeError> = first.into_deserializer();
        visitor.visit_enum(first)
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ProbeError> {
        self.shape.is_any = true;
        visitor.visit_unit()
    }
}

impl InferredSchema {
    fn learn(&mut self, keys: &[&'static str]) {
        if self.keys.is_empty() {
            self.keys = keys.iter().map(|key| (*key, Self::default())).collect();
        }
    }
}

/// Supplies sample list items to the type being probed. Some types accept either a list or a single value. For these
/// types, `left` starts at 2, and the first sample is used to probe the single-value form.
struct ProbingSeqAccess<'s> {
    shape: &'s mut InferredSchema,
    kinds: &'s [ValueKind],
    left: usize,
}

impl<'de> SeqAccess<'de> for ProbingSeqAccess<'_> {
    type Error = ProbeError;

    fn next_element_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, ProbeError> {
        let shape = match self.left {
            0 => return Ok(None),
            1 => &mut **self.shape.items.get_or_insert_default(),
            _ => &mut *self.shape,
        };
        self.left -= 1;
        seed.deserialize(ProbingDeserializer { shape, kinds: self.kinds, text: "?", only: None })
            .map(Some)
    }
}

/// Supplies each known key of a map to the type being probed, or a dummy key if none is known yet.
struct ProbingMapAccess<'s> {
    shape: &'s mut InferredSchema,
    kinds: &'s [ValueKind],
    next: usize,
    only: Option<usize>,
}

impl<'de> MapAccess<'de> for ProbingMapAccess<'_> {
    type Error = ProbeError;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, ProbeError> {
        let is_over = self.next >= self.shape.keys.len().max(1);
        if is_over || self.only.is_some_and(|only| self.next > only) {
            return Ok(None);
        }
        let text = self.shape.keys.get(self.next).map_or("?", |(key, _)| key);
        let mut key = InferredSchema::default();
        let read =
            seed.deserialize(ProbingDeserializer { shape: &mut key, kinds: &[], text, only: None });
        if let Err(ProbeError::Key(known)) = read {
            self.shape.learn(known);
        }
        read.map(Some)
    }

    fn next_value_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<T::Value, ProbeError> {
        let shape = match self.shape.keys.get_mut(self.next) {
            Some((_, shape)) => shape,
            None => &mut **self.shape.any_key.get_or_insert_default(),
        };
        self.next += 1;
        seed.deserialize(ProbingDeserializer { shape, kinds: self.kinds, text: "?", only: None })
    }
}

/// Supplies the value of a `Spanned`, without a span.
struct ProbingSpannedAccess<'s>(Option<ProbingDeserializer<'s>>);

impl<'de> MapAccess<'de> for ProbingSpannedAccess<'_> {
    type Error = ProbeError;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        _: K,
    ) -> Result<Option<K::Value>, ProbeError> {
        Ok(None)
    }

    fn next_value_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<T::Value, ProbeError> {
        seed.deserialize(self.0.take().ok_or(ProbeError::Other)?)
    }
}

/// The reason why a type rejected a sample value.
#[derive(Debug, thiserror::Error)]
#[error("refused")]
pub(crate) enum ProbeError {
    /// The type does not accept this kind of value.
    ValueKind,
    /// The key is unknown. Contains the valid keys.
    Key(&'static [&'static str]),
    Other,
}

impl de::Error for ProbeError {
    fn custom<T: fmt::Display>(_: T) -> Self {
        Self::Other
    }

    fn invalid_type(_: de::Unexpected<'_>, _: &dyn Expected) -> Self {
        Self::ValueKind
    }

    fn unknown_field(_: &str, known: &'static [&'static str]) -> Self {
        Self::Key(known)
    }
}
