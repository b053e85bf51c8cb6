//! Deserializes an entry of `faults`, using the table of fault types to recognise keys and parse their operands.

use std::fmt;
use std::ops::Range;
use std::sync::LazyLock;

use serde::de::value::MapAccessDeserializer;
use serde::de::{Deserialize, DeserializeSeed, Deserializer, IntoDeserializer, MapAccess, Visitor};
use sim_core::chance::Delay;

use super::compile::{KINDS, Kind, Operand};
use super::de::{At, OneOrMore};
use super::schema::{All, Arrow, FaultKeys, Maybe, NodeList, Sides};
use super::shape::keys_of;

/// An unvalidated fault entry. A valid one has exactly one fault type.
pub(super) struct FaultSpec {
    /// The fault types in the entry, in source order.
    pub(super) kinds: Vec<Named>,
    pub(super) keys: FaultKeys,
}

/// A fault type and its operand, such as `crash: A`, with the operand's source position.
pub(super) struct Named {
    pub(super) kind: &'static Kind,
    pub(super) span: Range<usize>,
    pub(super) value: Given,
}

/// The value of an [`Operand`].
pub(super) enum Given {
    Sides(Maybe<Sides>),
    Link(Maybe<Arrow>),
    Nodes(Maybe<NodeList>),
    Sites(Maybe<OneOrMore<At<String>>>),
    All,
    Truth(Maybe<bool>),
    Length(Maybe<Delay>),
}

impl<'de> Deserialize<'de> for FaultSpec {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        static KEYS: LazyLock<Vec<&str>> = LazyLock::new(|| {
            KINDS.iter().map(|kind| kind.key).chain(keys_of::<FaultKeys>()).collect()
        });
        deserializer.deserialize_struct("FaultSpec", &KEYS, FaultVisitor)
    }
}

struct FaultVisitor;

impl<'de> Visitor<'de> for FaultVisitor {
    type Value = FaultSpec;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a map of keys and values")
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<FaultSpec, A::Error> {
        let mut map = WithoutKinds { map, kinds: Vec::new() };
        let keys = FaultKeys::deserialize(MapAccessDeserializer::new(&mut map))?;
        Ok(FaultSpec { kinds: map.kinds, keys })
    }
}

/// A map adapter that extracts the fault-type keys and passes all other keys through.
struct WithoutKinds<A> {
    map: A,
    kinds: Vec<Named>,
}

impl<'de, A: MapAccess<'de>> WithoutKinds<A> {
    fn keep<T: Deserialize<'de>>(
        &mut self,
        kind: &'static Kind,
        given: fn(Maybe<T>) -> Given,
    ) -> Result<(), A::Error> {
        if let Some(at) = self.map.next_value::<Maybe<T>>()? {
            self.kinds.push(Named { kind, span: at.span.clone(), value: given(Some(at)) });
        }
        Ok(())
    }
}

impl<'de, A: MapAccess<'de>> MapAccess<'de> for WithoutKinds<A> {
    type Error = A::Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, A::Error> {
        while let Some(key) = self.map.next_key::<String>()? {
            let Some(kind) = Kind::called(&key) else {
                return seed.deserialize(key.into_deserializer()).map(Some);
            };
            match kind.operand {
                Operand::Sides => self.keep(kind, Given::Sides),
                Operand::Link => self.keep(kind, Given::Link),
                Operand::Nodes => self.keep(kind, Given::Nodes),
                Operand::Sites => self.keep(kind, Given::Sites),
                Operand::All => self.keep::<All>(kind, |_| Given::All),
                Operand::Truth => self.keep(kind, Given::Truth),
                Operand::Length => self.keep(kind, Given::Length),
            }?;
        }
        Ok(None)
    }

    fn next_value_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<T::Value, A::Error> {
        self.map.next_value_seed(seed)
    }
}
