//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: keeps_the_silent }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "registry/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A service stays listed after its lease expires, so clients may call it even though it is
    /// down.
    #[breaks(leased, discovered)]
    #[flaw(trigger = "registered", scenario = "registry/service_dies")]
    KeepsTheSilent,
    /// A watch reports only future changes, so a client misses any change that happens between two
    /// watch requests.
    #[breaks(up_to_date)]
    #[flaw(trigger = "registered", scenario = "registry/service_dies")]
    WaitsForTheNext,
    /// The registry notifies a client of a change before writing it to disk, and then loses the
    /// change in a crash.
    #[breaks(remembers)]
    #[flaw(trigger = "registered", scenario = "registry/registry_restarts")]
    TellsUnwritten,
    /// After a pause, the registry announces a new service before it handles its overdue timers, so
    /// the list includes a service whose lease has expired.
    #[breaks(leased)]
    #[flaw(trigger = "registered", scenario = "registry/paused")]
    WaitsForTheTimer,
}
