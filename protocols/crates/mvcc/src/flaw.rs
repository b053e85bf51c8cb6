//! The flaws of the store that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: collects_visible }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "mvcc/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The garbage collection drops the version that the oldest snapshot in use sees.
    #[breaks(snapshot_reads)]
    #[flaw(trigger = "read_the_past", scenario = "mvcc/busy")]
    CollectsVisible,
    /// A deletion removes all versions of a key, and older snapshots lose its value.
    #[breaks(snapshot_reads)]
    #[flaw(trigger = "read_the_past", scenario = "mvcc/busy")]
    DeletesAtOnce,
    /// A replica that lags behind answers from an older snapshot than it was asked for.
    #[breaks(snapshot_reads)]
    #[flaw(trigger = "read_waited", scenario = "mvcc/busy")]
    ReadsAhead,
    /// A replica shows one write of a transaction, and the others with the next message.
    ///
    /// A replica shows a part of a transaction before the rest.
    #[breaks(snapshot_reads, collected)]
    #[flaw(trigger = "Push", scenario = "mvcc/busy")]
    InstallsOneByOne,
    /// A commit whose answer was lost is refused when the client repeats it, although it took effect.
    ///
    /// A repeated commit conflicts with its own writes.
    #[breaks(no_false_conflict)]
    #[flaw(trigger = "committed_before", scenario = "mvcc/lossy")]
    ConflictsWithItself,
    /// An aborted transaction counts as open for ever, and old versions are never collected.
    #[breaks(collected)]
    #[flaw(trigger = "aborted", scenario = "mvcc/busy")]
    AbortsPinHorizon,
    /// A deleted key takes up space for ever.
    ///
    /// Tombstones are never dropped.
    #[breaks(collected)]
    #[flaw(trigger = "Push", scenario = "mvcc/busy")]
    KeepsTombstones,
    /// The first client's snapshot is taken for the oldest one in use, and older ones are collected.
    #[breaks(open_snapshots_are_kept)]
    #[flaw(trigger = "read_the_past", scenario = "mvcc/busy")]
    AsksTheFirstReader,
}
