//! Deserializes one entry in a scenario's `faults` list. The table of fault definitions determines which keys name a
//! fault type, and how their values are parsed.

use std::fmt;
use std::ops::Range;
use std::sync::LazyLock;

use serde::de::value::MapAccessDeserializer;
use serde::de::{Deserialize, DeserializeSeed, Deserializer, IntoDeserializer, MapAccess, Visitor};
use sim_core::chance::DelayDistribution;

use crate::model::fault_types::{FaultOperandKind, FaultTypeDefinition, KINDS};
use crate::read::de::{OneOrMore, Spanned};
use crate::read::schema::{
    AllKeyword, FaultOptions, LinkEndpoints, NodeList, OptionalField, PartitionGroups,
};
use crate::read::shape::keys_of;

/// An entry in a scenario's `faults` list, before validation. To be valid, it must name exactly one fault type.
pub(crate) struct FaultSpec {
    /// The fault types in the entry, in source order.
    pub(crate) kinds: Vec<FaultClause>,
    pub(crate) keys: FaultOptions,
}

/// A fault type and its operand, such as `crash: A`, with the operand's source position.
pub(crate) struct FaultClause {
    pub(crate) kind: &'static FaultTypeDefinition,
    pub(crate) span: Range<usize>,
    pub(crate) value: FaultOperand,
}

/// The parsed operand of a fault, such as the `A` in `crash: A`. There is one variant for each [`FaultOperandKind`].
pub(crate) enum FaultOperand {
    Sides(OptionalField<PartitionGroups>),
    Link(OptionalField<LinkEndpoints>),
    Nodes(OptionalField<NodeList>),
    Sites(OptionalField<OneOrMore<Spanned<String>>>),
    All,
    Truth(OptionalField<bool>),
    Length(OptionalField<DelayDistribution>),
}

impl<'de> Deserialize<'de> for FaultSpec {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        static KEYS: LazyLock<Vec<&str>> = LazyLock::new(|| {
            KINDS.iter().map(|kind| kind.key).chain(keys_of::<FaultOptions>()).collect()
        });
        deserializer.deserialize_struct("FaultSpec", &KEYS, FaultVisitor)
    }
}

/// The serde visitor for [`FaultSpec`].
struct FaultVisitor;

impl<'de> Visitor<'de> for FaultVisitor {
    type Value = FaultSpec;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a map of keys and values")
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<FaultSpec, A::Error> {
        let mut map = FaultTypeExtractor { map, kinds: Vec::new() };
        let keys = FaultOptions::deserialize(MapAccessDeserializer::new(&mut map))?;
        Ok(FaultSpec { kinds: map.kinds, keys })
    }
}

/// A `MapAccess` wrapper that collects the entries whose key names a fault type, such as `crash`. All other entries are
/// passed on to the caller.
struct FaultTypeExtractor<A> {
    map: A,
    kinds: Vec<FaultClause>,
}

impl<'de, A: MapAccess<'de>> FaultTypeExtractor<A> {
    fn keep<T: Deserialize<'de>>(
        &mut self,
        kind: &'static FaultTypeDefinition,
        given: fn(OptionalField<T>) -> FaultOperand,
    ) -> Result<(), A::Error> {
        if let Some(at) = self.map.next_value::<OptionalField<T>>()? {
            self.kinds.push(FaultClause { kind, span: at.span.clone(), value: given(Some(at)) });
        }
        Ok(())
    }
}

impl<'de, A: MapAccess<'de>> MapAccess<'de> for FaultTypeExtractor<A> {
    type Error = A::Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, A::Error> {
        while let Some(key) = self.map.next_key::<String>()? {
            let Some(kind) = FaultTypeDefinition::called(&key) else {
                return seed.deserialize(key.into_deserializer()).map(Some);
            };
            match kind.operand {
                FaultOperandKind::Sides => self.keep(kind, FaultOperand::Sides),
                FaultOperandKind::Link => self.keep(kind, FaultOperand::Link),
                FaultOperandKind::Nodes => self.keep(kind, FaultOperand::Nodes),
                FaultOperandKind::Sites => self.keep(kind, FaultOperand::Sites),
                FaultOperandKind::All => self.keep::<AllKeyword>(kind, |_| FaultOperand::All),
                FaultOperandKind::Truth => self.keep(kind, FaultOperand::Truth),
                FaultOperandKind::Length => self.keep(kind, FaultOperand::Length),
            }?;
        }
        Ok(None)
    }

    fn next_value_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<T::Value, A::Error> {
        self.map.next_value_seed(seed)
    }
}
