//! The flaws of service discovery that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: keeps_the_silent }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "registry/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A service stays in the list when its lease is over, so that clients call a dead one.
    #[breaks(leased, discovered)]
    #[flaw(trigger = "registered", scenario = "registry/service_dies")]
    KeepsTheSilent,
    /// A client that watches waits for the next change, and misses one that came before it asked again.
    #[breaks(up_to_date)]
    #[flaw(trigger = "registered", scenario = "registry/service_dies")]
    WaitsForTheNext,
    /// A client is told of a change that is not on disk, and the registry forgets it in a crash.
    #[breaks(remembers)]
    #[flaw(trigger = "registered", scenario = "registry/registry_restarts")]
    TellsUnwritten,
}
