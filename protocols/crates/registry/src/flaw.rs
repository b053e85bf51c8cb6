//! The flaws of service discovery that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: keeps_the_silent }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "registry/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A service stays listed after its lease expires, so clients call a dead service.
    #[breaks(leased, discovered)]
    #[flaw(trigger = "registered", scenario = "registry/service_dies")]
    KeepsTheSilent,
    /// A watch always waits for the next change, so the client misses changes between two watches.
    #[breaks(up_to_date)]
    #[flaw(trigger = "registered", scenario = "registry/service_dies")]
    WaitsForTheNext,
    /// A client is notified of a change before it is on disk, and the registry loses it in a crash.
    #[breaks(remembers)]
    #[flaw(trigger = "registered", scenario = "registry/registry_restarts")]
    TellsUnwritten,
}
