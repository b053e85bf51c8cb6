//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: no_fencing }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "lock_manager/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The store ignores fencing tokens, so it accepts writes from a worker whose lease has
    /// expired.
    #[breaks(serializable)]
    #[flaw(trigger = "fenced", scenario = "lock_manager/pauses_outlast_leases")]
    NoFencing,
    /// The store records fencing tokens only on writes, so a former lock holder can still write
    /// after the new holder has read.
    #[breaks(serializable)]
    #[flaw(trigger = "fenced", scenario = "lock_manager/pauses_outlast_leases")]
    ReadsDoNotFence,
    /// The store keeps fencing tokens only in memory, so it accepts stale writes after a restart.
    #[breaks(serializable)]
    #[flaw(trigger = "store_restarted", scenario = "lock_manager/crashes")]
    FencingTokensNotDurable,
    /// A transaction that a client retries through another worker is executed twice.
    #[breaks(serializable)]
    #[flaw(trigger = "duplicate_request", scenario = "lock_manager/pauses_outlast_leases")]
    RetryNotDeduplicated,
    /// Grants are not durable, so the manager reuses fencing tokens after a crash.
    #[breaks(monotonic_fencing_tokens, serializable)]
    #[flaw(trigger = "manager_restarted", scenario = "lock_manager/crashes")]
    GrantNotDurable,
    /// The most recent request for a lock is served first, so the oldest may wait forever.
    #[breaks(first_come_first_served)]
    #[flaw(trigger = "lock_waited", scenario = "lock_manager/contention_without_faults")]
    LifoWaitQueue,
    /// There is no deadlock detection, so two workers that need each other's locks wait forever.
    #[breaks(no_deadlock)]
    #[flaw(trigger = "deadlock_detected", scenario = "lock_manager/contention_without_faults")]
    NoDeadlockDetection,
    /// The locks of a crashed worker never expire, so no other worker can acquire them.
    #[breaks(all_locks_released, reply)]
    #[flaw(trigger = "lease_expired", scenario = "lock_manager/crashes")]
    LeasesNeverExpire,
    /// A retried request renews the lease, so a worker that can send but not receive keeps its
    /// locks forever.
    #[breaks(reply, all_locks_released)]
    #[flaw(trigger = "lock_waited", scenario = "lock_manager/worker_cannot_receive", no_swarm)]
    RetryRenewsLease,
}
