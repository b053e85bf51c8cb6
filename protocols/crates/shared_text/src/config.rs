//! The configuration of a node.

use std::fmt::Debug;

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The first settings of a node. Scenarios set [`Settings`], which has more.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The interval at which a node asks another one for the edits that it lacks.
    pub anti_entropy: Duration,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self { anti_entropy: Duration::from_millis(200), flaw: None }
    }
}

/// All settings of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Settings {
    /// The interval at which a node turns to another one, for the edits that one of them lacks.
    pub anti_entropy: Duration,
    /// The data that nodes send each other.
    pub spread: Spread,
    /// Whether a node drops an erased letter once every node knows that it is erased.
    pub collect_tombstones: bool,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

/// The data that nodes send each other.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Spread {
    /// Each edit at once, and later those that were lost.
    Edits,
    /// The whole state at intervals. The receiver merges it with its own.
    State,
}

impl Default for Settings {
    fn default() -> Self {
        Config::default().into()
    }
}

impl From<Config> for Settings {
    fn from(Config { anti_entropy, flaw }: Config) -> Self {
        Self { anti_entropy, spread: Spread::Edits, collect_tombstones: false, flaw }
    }
}

/// A config of a node: [`Config`] or [`Settings`].
pub trait Configures: Copy + Debug + Into<Settings> + 'static {}

impl<C: Copy + Debug + Into<Settings> + 'static> Configures for C {}
