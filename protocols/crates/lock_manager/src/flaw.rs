//! The flaws of the lock manager that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: no_fencing }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "lock_manager/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The store ignores fencing tokens, and accepts writes after a lease is over.
    #[breaks(serializable)]
    #[flaw(trigger = "fenced", scenario = "lock_manager/sleepers")]
    NoFencing,
    /// The store learns tokens from writes only, and accepts stale writes after a read.
    #[breaks(serializable)]
    #[flaw(trigger = "fenced", scenario = "lock_manager/sleepers")]
    ReadsDoNotFence,
    /// A restarted store does not know the tokens, and accepts writes with stale ones.
    ///
    /// The store keeps the tokens in memory only.
    #[breaks(serializable)]
    #[flaw(trigger = "store_back", scenario = "lock_manager/crashes")]
    FencesInMemory,
    /// A transaction that a client retries through another worker is executed twice.
    #[breaks(serializable)]
    #[flaw(trigger = "done_before", scenario = "lock_manager/sleepers")]
    DoesItTwice,
    /// After a crash the manager uses tokens again.
    ///
    /// A lock is granted before that is on disk.
    #[breaks(tokens_grow, serializable)]
    #[flaw(trigger = "manager_back", scenario = "lock_manager/crashes")]
    GrantNotDurable,
    /// The last request for a lock is served first, and the first may wait for ever.
    #[breaks(first_come_first_served)]
    #[flaw(trigger = "lock_waited", scenario = "lock_manager/busy")]
    NewcomersFirst,
    /// Two workers that want each other's locks wait for each other for ever.
    #[breaks(no_circle)]
    #[flaw(trigger = "circle", scenario = "lock_manager/busy")]
    NoCircleCheck,
    /// A crashed worker keeps its locks, and no other worker gets them.
    #[breaks(unlocked, reply)]
    #[flaw(trigger = "lease_over", scenario = "lock_manager/crashes")]
    WaitsForTheDead,
    /// A repeated request renews the lease, so a worker that receives nothing keeps its locks.
    #[breaks(reply, unlocked)]
    #[flaw(trigger = "lock_waited", scenario = "lock_manager/deaf_worker", no_swarm)]
    WaitsForTheDeaf,
}
