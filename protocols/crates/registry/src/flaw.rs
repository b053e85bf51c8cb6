//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: leases_never_expire }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "registry/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A service stays listed after its lease expires, so clients may call it even though it is
    /// down.
    #[breaks(no_expired_services_listed, lists_exactly_live_services)]
    #[flaw(trigger = "registered", scenario = "registry/service_dies")]
    LeasesNeverExpire,
    /// A watch reports only future changes, so a client misses any change that happens between two
    /// watch requests.
    #[breaks(no_missed_notifications)]
    #[flaw(trigger = "registered", scenario = "registry/service_dies")]
    WatchMissesChanges,
    /// The registry notifies a client of a change before writing it to disk, and then loses the
    /// change in a crash.
    #[breaks(notified_changes_durable)]
    #[flaw(trigger = "registered", scenario = "registry/registry_restarts")]
    NotifiesBeforeSync,
    /// After a pause, the registry announces a new service before it handles its overdue timers, so
    /// the list includes a service whose lease has expired.
    #[breaks(no_expired_services_listed)]
    #[flaw(trigger = "registered", scenario = "registry/registry_paused")]
    ListsExpiredAfterPause,
}
