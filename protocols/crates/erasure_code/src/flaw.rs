//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: mixes_versions }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "erasure_code/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// With equal numbers of data and parity shards, half of the disks count as a write quorum.
    #[breaks(linearizable)]
    #[flaw(trigger = "Store", scenario = "erasure_code/even_split")]
    HalfCountsAsMajority,
    /// A write waits for every disk, so one dead disk blocks all writes.
    #[breaks(reply)]
    #[flaw(trigger = "Store", scenario = "erasure_code/disk_dies", no_swarm)]
    WaitsForAll,
    /// A read combines the newest shard from each disk, even if their versions differ.
    #[breaks(linearizable)]
    #[flaw(trigger = "Found", scenario = "erasure_code/lossy")]
    MixesVersions,
    /// A disk drops its old shard when the new one arrives, before the new version is complete.
    #[breaks(data_reconstructible, linearizable)]
    #[flaw(trigger = "Store", scenario = "erasure_code/interrupted_write")]
    OverwritesInPlace,
    /// A disk acknowledges a shard before it is durable, so a crash can lose it.
    #[breaks(data_reconstructible, linearizable)]
    #[flaw(trigger = "Store", scenario = "erasure_code/power_cut")]
    AcknowledgesBeforeSync,
    /// A read returns a version that is not yet on a write quorum, so the next read can return an
    /// older one.
    #[breaks(linearizable)]
    #[flaw(trigger = "partial_write_completed", scenario = "erasure_code/interrupted_write")]
    ReadsPartialWrites,
    /// Lost shards are never rebuilt, so eventually too few are left.
    #[breaks(healed, data_reconstructible)]
    #[flaw(trigger = "healed", scenario = "erasure_code/partition")]
    NeverHeals,
}
