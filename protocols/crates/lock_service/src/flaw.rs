//! Known lock service bugs that a scenario can enable.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: grants_before_commit }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "lock_service/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A leader grants a lock before the grant is replicated to a majority of the managers.
    #[breaks(reply_matches_state, one_holder_per_token, hold_count_correct, stale_tokens_rejected)]
    #[flaw(trigger = "AppendEntries", scenario = "lock_service/partition")]
    GrantsBeforeCommit,
    /// The store ignores fencing tokens, so it accepts writes from a client whose lease has
    /// expired.
    #[breaks(stale_tokens_rejected)]
    #[flaw(trigger = "fenced", scenario = "lock_service/partition")]
    NoFencing,
    /// A new leader resets the fencing token counter, so the store rejects writes from valid lock
    /// holders.
    #[breaks(monotonic_fencing_tokens, one_holder_per_token, hold_count_correct)]
    #[flaw(trigger = "locks_taken_over", scenario = "lock_service/partition")]
    FailoverResetsTokens,
    /// A retried request acquires the lock a second time, so a single release does not free it.
    #[breaks(hold_count_correct, first_come_first_served, leases_last)]
    #[flaw(trigger = "reentrant_acquire", scenario = "lock_service/swarm")]
    RetryNotDeduplicated,
    /// A client that has given up stays in the queue and is later granted the lock.
    #[breaks(grants_only_to_waiters, hold_count_correct)]
    #[flaw(trigger = "wait_timed_out", scenario = "lock_service/lossy")]
    KeepsDeadWaiters,
    /// A retried request restarts the timeout of a waiting client.
    #[breaks(reply)]
    #[flaw(trigger = "wait_timed_out", scenario = "lock_service/wait_timeout", no_swarm)]
    RetryResetsTimeout,
    /// A released lock goes to the most recent waiter, so the oldest may wait forever.
    #[breaks(first_come_first_served)]
    #[flaw(trigger = "lease_expired", scenario = "lock_service/contention_without_faults")]
    LifoWaitQueue,
    /// Deadlock detection finds only cycles of two clients, and misses cycles of three or more.
    #[breaks(refused_only_on_deadlock)]
    #[flaw(trigger = "deadlock", scenario = "lock_service/contention_without_faults")]
    MissesLongDeadlockCycles,
    /// A deadlock is reported whenever the holder of the requested lock is itself waiting, even if
    /// there is no cycle.
    #[breaks(refused_only_on_deadlock)]
    #[flaw(trigger = "deadlock", scenario = "lock_service/contention_without_faults")]
    ReportsFalseDeadlocks,
    /// A timeout in milliseconds is interpreted as microseconds, so requests time out almost
    /// immediately.
    #[breaks(no_early_timeouts)]
    #[flaw(trigger = "wait_timed_out", scenario = "lock_service/contention_without_faults")]
    TimesOutEarly,
    /// A new leader does not start lease timers for grants that are still uncommitted, so those
    /// locks may never expire.
    #[breaks(all_locks_released)]
    #[flaw(trigger = "locks_taken_over", scenario = "lock_service/swarm")]
    FailoverDropsLeaseTimers,
}
