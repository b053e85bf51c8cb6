//! The flaws that a node can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: mixes_versions }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "erasure_code/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// With as many parity shards as data shards, half of the disks is enough for a write.
    #[breaks(linearizable)]
    #[flaw(trigger = "Store", scenario = "erasure_code/halves")]
    HalfQuorumOfEven,
    /// A write needs every disk, so that one dead disk prevents all writes.
    #[breaks(reply)]
    #[flaw(trigger = "Store", scenario = "erasure_code/dies", no_swarm)]
    WaitsForAll,
    /// A read takes the newest shard of each disk, whatever its version.
    #[breaks(linearizable)]
    #[flaw(trigger = "Found", scenario = "erasure_code/lossy")]
    MixesVersions,
    /// A disk drops its old shard when the new one arrives, before the new version is complete.
    #[breaks(restorable, linearizable)]
    #[flaw(trigger = "Store", scenario = "erasure_code/interrupted")]
    OverwritesInPlace,
    /// A disk acknowledges a shard that a crash may undo.
    #[breaks(restorable, linearizable)]
    #[flaw(trigger = "Store", scenario = "erasure_code/power_cut")]
    AcknowledgesBeforeSync,
    /// A read returns a version that no write quorum has, and the next read an older one.
    #[breaks(linearizable)]
    #[flaw(trigger = "finished", scenario = "erasure_code/interrupted")]
    ReturnsUnfinished,
    /// Lost shards are not restored, until too few are left.
    #[breaks(healed, restorable)]
    #[flaw(trigger = "healed", scenario = "erasure_code/partition")]
    NeverHeals,
}
