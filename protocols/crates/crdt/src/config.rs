//! The settings of a replica.

use sim_protocol_parts::prelude::*;

use super::{Command, Flaw};

/// The configuration of a replica.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// Restricts the cluster to a single data type. By default, all types are available.
    #[serde(rename = "type")]
    pub data_type: Option<DataType>,
    /// Whether replicas send their full state or only deltas.
    pub spread: ReplicationMode,
    /// The delay between anti-entropy messages, each of which goes to a random peer.
    pub anti_entropy: DelayDistribution,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let anti_entropy = DelayDistribution::Fixed(Duration::from_millis(200));
        Self { data_type: None, spread: ReplicationMode::Delta, anti_entropy, flaw: None }
    }
}

/// A conflict-free replicated data type. If one is configured, operations on other types are refused.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum DataType {
    /// A counter that only grows.
    GCounter,
    /// A counter that supports both increments and decrements.
    PnCounter,
    /// An observed-remove set, in which an addition wins over a concurrent removal.
    OrSet,
    /// A last-writer-wins register.
    LwwRegister,
}

/// How replicas propagate their changes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum ReplicationMode {
    /// Every message contains the full state.
    State,
    /// Messages contain only the changes that the receiver has not acknowledged.
    Delta,
}

impl DataType {
    /// Returns whether this data type supports `command`.
    #[must_use]
    pub const fn has(self, command: &Command) -> bool {
        match command {
            Command::Increment(_) | Command::Count => {
                matches!(self, Self::GCounter | Self::PnCounter)
            }
            Command::Decrement(_) => matches!(self, Self::PnCounter),
            Command::Add(_) | Command::Remove(_) | Command::Members => matches!(self, Self::OrSet),
            Command::Write(_) | Command::Read => matches!(self, Self::LwwRegister),
        }
    }
}
