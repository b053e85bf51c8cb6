//! The settings of a replica.

use sim_protocol_parts::prelude::*;

use super::{Command, Flaw};

/// A node's constants.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The one data type that the cluster replicates; all of them, unless it is set.
    #[serde(rename = "type")]
    pub data_type: Option<DataType>,
    /// The data that replicas send each other.
    pub spread: Spread,
    /// The time between two messages of a replica to another one, drawn at random.
    pub anti_entropy: Delay,
    /// A mistake to make.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let anti_entropy = Delay::Fixed(Duration::from_millis(200));
        Self { data_type: None, spread: Spread::Delta, anti_entropy, flaw: None }
    }
}

/// A conflict-free replicated data type. Operations of another type are refused.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum DataType {
    /// A counter that only grows.
    GCounter,
    /// A counter that can be decremented too.
    PnCounter,
    /// A set. Of an addition and a removal that did not know of each other, the addition wins.
    OrSet,
    /// A register. The last write wins.
    LwwRegister,
}

/// The data that replicas send each other.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Spread {
    /// The whole state, each time.
    State,
    /// The changes that the other replica has not acknowledged.
    Delta,
}

impl DataType {
    /// Whether the type has an operation.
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
