//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: hashes_modulo }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "consistent_hashing/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Keys are placed by hash modulo the number of virtual nodes, so any change moves most keys.
    #[breaks(moves_little)]
    #[flaw(trigger = "added", scenario = "consistent_hashing/churn")]
    HashesModulo,
    /// A key is replicated on the next virtual nodes on the ring, even if two of them belong to the
    /// same
    /// server.
    #[breaks(replicas_differ)]
    #[flaw(trigger = "added", scenario = "consistent_hashing/churn")]
    CountsVirtualNodes,
    /// The count of affected keys omits keys that gain a replica without losing one.
    #[breaks(counts_the_affected)]
    #[flaw(trigger = "added", scenario = "consistent_hashing/swarm")]
    OverlooksNewCopies,
    /// A delayed duplicate of an earlier request to change the ring is executed again.
    #[breaks(changes_once)]
    #[flaw(trigger = "added", scenario = "consistent_hashing/swarm")]
    RepeatsOldChanges,
    /// A change to the ring is acknowledged before it is durable.
    #[breaks(changes_are_kept, changes_once, moves_little)]
    #[flaw(trigger = "added", scenario = "consistent_hashing/swarm")]
    AnswersBeforeSync,
}
