//! Serde for the parts of messages and records that cannot derive it.

use std::hash::Hash;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use sim_protocol_parts::machine::StateMachine;

use super::log::{Batch, Entry};

/// A state machine that can be sent and stored, as can its commands and outputs.
pub trait SerializableMachine:
    StateMachine<Command: Serialize + DeserializeOwned, Output: Serialize + DeserializeOwned>
    + Serialize
    + DeserializeOwned
{
}

impl<M> SerializableMachine for M where
    M: StateMachine<Command: Serialize + DeserializeOwned, Output: Serialize + DeserializeOwned>
        + Serialize
        + DeserializeOwned
{
}

/// Leaves out the digest, which is computed again.
impl<C: Serialize> Serialize for Entry<C> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        (self.term, &self.action).serialize(serializer)
    }
}

impl<'de, C: Deserialize<'de> + Hash> Deserialize<'de> for Entry<C> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (term, action) = Deserialize::deserialize(deserializer)?;
        Ok(Self::new(term, action))
    }
}

impl<C: Serialize> Serialize for Batch<C> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

impl<'de, C: Deserialize<'de> + Hash> Deserialize<'de> for Batch<C> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Vec::<Entry<C>>::deserialize(deserializer)?.into_iter().collect())
    }
}
