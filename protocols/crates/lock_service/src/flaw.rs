//! Known lock service bugs that a scenario can enable.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: grants_before_commit }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "lock_service/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A leader grants a lock before the grant is replicated to a majority of the managers.
    #[breaks(reply_fits, one_holder, counted, newest_token)]
    #[flaw(trigger = "AppendEntries", scenario = "lock_service/partition")]
    GrantsBeforeCommit,
    /// The store ignores fencing tokens, so it accepts writes from a client whose lease has
    /// expired.
    #[breaks(newest_token)]
    #[flaw(trigger = "fenced", scenario = "lock_service/partition")]
    NoFencing,
    /// A new leader resets the fencing token counter, so the store rejects writes from valid lock
    /// holders.
    #[breaks(tokens_grow, one_holder, counted)]
    #[flaw(trigger = "locks_taken_over", scenario = "lock_service/partition")]
    TokensRestart,
    /// A retried request acquires the lock a second time, so a single release does not free it.
    #[breaks(counted, first_come_first_served, leases_last)]
    #[flaw(trigger = "held_twice", scenario = "lock_service/swarm")]
    CountsRetries,
    /// A client that has given up stays in the queue and is later granted the lock.
    #[breaks(wanted, counted)]
    #[flaw(trigger = "waited_in_vain", scenario = "lock_service/lossy")]
    KeepsDeadWaiters,
    /// A retried request restarts the timeout of a waiting client.
    #[breaks(reply)]
    #[flaw(trigger = "waited_in_vain", scenario = "lock_service/waits", no_swarm)]
    ProlongsWaiting,
    /// A released lock goes to the most recent waiter, so the oldest may wait forever.
    #[breaks(first_come_first_served)]
    #[flaw(trigger = "lease_over", scenario = "lock_service/busy")]
    ServesTheLast,
    /// Deadlock detection finds only cycles of two clients, and misses cycles of three or more.
    #[breaks(by_the_rules)]
    #[flaw(trigger = "deadlock", scenario = "lock_service/busy")]
    OverlooksLongCycles,
    /// A deadlock is reported whenever the holder of the requested lock is itself waiting, even if
    /// there is no cycle.
    #[breaks(by_the_rules)]
    #[flaw(trigger = "deadlock", scenario = "lock_service/busy")]
    RefusesWaiters,
    /// A timeout in milliseconds is interpreted as microseconds, so requests time out almost
    /// immediately.
    #[breaks(waits_its_time)]
    #[flaw(trigger = "waited_in_vain", scenario = "lock_service/busy")]
    TimesOutEarly,
    /// A new leader does not start lease timers for grants that are still uncommitted, so those
    /// locks may never expire.
    #[breaks(unlocked)]
    #[flaw(trigger = "locks_taken_over", scenario = "lock_service/swarm")]
    ForgetsTheLatest,
}
