//! The flaws of the lock service that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: grants_before_commit }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "lock_service/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A leader grants a lock before a majority of the managers knows of that.
    #[breaks(reply_fits, one_holder, counted, newest_token)]
    #[flaw(trigger = "AppendEntries", scenario = "lock_service/partition")]
    GrantsBeforeCommit,
    /// The store ignores fencing tokens, and accepts writes after a lease is over.
    #[breaks(newest_token)]
    #[flaw(trigger = "fenced", scenario = "lock_service/partition")]
    NoFencing,
    /// A new leader counts tokens from one, and the store rejects the holders of its locks.
    #[breaks(tokens_grow, one_holder, counted)]
    #[flaw(trigger = "locks_taken_over", scenario = "lock_service/partition")]
    TokensRestart,
    /// A repeated request acquires the lock once more, and one release does not free it.
    #[breaks(counted, first_come_first_served)]
    #[flaw(trigger = "held_twice", scenario = "lock_service/lossy")]
    CountsRetries,
    /// A client that has given up stays in the queue, and gets the lock.
    #[breaks(wanted, counted)]
    #[flaw(trigger = "waited_in_vain", scenario = "lock_service/lossy")]
    KeepsDeadWaiters,
    /// A repeated request begins the time limit of a waiting client anew.
    #[breaks(reply)]
    #[flaw(trigger = "waited_in_vain", scenario = "lock_service/waits", no_swarm)]
    ProlongsWaiting,
    /// A free lock passes to the client that came last, and the first one waits for ever.
    #[breaks(first_come_first_served)]
    #[flaw(trigger = "lease_over", scenario = "lock_service/busy")]
    ServesTheLast,
    /// Three clients that wait for each other are not noticed: only the holder's own wait is looked at.
    #[breaks(by_the_rules)]
    #[flaw(trigger = "deadlock", scenario = "lock_service/busy")]
    OverlooksLongCycles,
    /// A client is refused whenever the holder of its lock waits for another lock.
    #[breaks(by_the_rules)]
    #[flaw(trigger = "deadlock", scenario = "lock_service/busy")]
    RefusesWaiters,
    /// A time limit in milliseconds is taken for microseconds, and a client is told at once that its time is over.
    #[breaks(waits_its_time)]
    #[flaw(trigger = "waited_in_vain", scenario = "lock_service/busy")]
    TimesOutEarly,
    /// A new leader gives no lease to locks whose entries it has not committed yet: they may never end.
    #[breaks(unlocked)]
    #[flaw(trigger = "locks_taken_over", scenario = "lock_service/swarm")]
    ForgetsTheLatest,
}
