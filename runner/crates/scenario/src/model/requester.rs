//! Identifies the key that asks for the defaults, so that a message names a key that the scenario has.

use std::fmt;

/// The key that asks for the defaults. It is displayed as it is written, between backticks.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Requester {
    /// `swarm: all`, or a swarm that extends it.
    Swarm,
    /// `faults: each`, whose rows take their defaults from a swarm that the scenario does not have.
    Table {
        /// Whether generated requests take the place of a script, for which the scenario's time limits were written.
        replaces_load: bool,
    },
}

impl Requester {
    /// Whether the liveness properties are those that the scenario lists, with default limits instead of the written ones.
    pub(crate) const fn replaces_limits(self) -> bool {
        matches!(self, Self::Table { replaces_load: true })
    }
}

impl fmt::Display for Requester {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Swarm => "`swarm: all`",
            Self::Table { .. } => "`faults: each`",
        })
    }
}
