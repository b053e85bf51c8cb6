//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: modulo_n_hashing }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "consistent_hashing/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Keys are placed by hash modulo the number of virtual nodes, so any change moves most keys.
    #[breaks(minimal_key_movement)]
    #[flaw(trigger = "server_added", scenario = "consistent_hashing/churn")]
    ModuloNHashing,
    /// A key is replicated on the next virtual nodes on the ring, even if two of them belong to the
    /// same
    /// server.
    #[breaks(replicas_on_distinct_servers)]
    #[flaw(trigger = "server_added", scenario = "consistent_hashing/churn")]
    ReplicasShareServer,
    /// The count of affected keys omits keys that gain a replica without losing one.
    #[breaks(moved_key_count_correct)]
    #[flaw(trigger = "server_added", scenario = "consistent_hashing/swarm")]
    UndercountsMovedKeys,
    /// A delayed duplicate of an earlier request to change the ring is executed again.
    #[breaks(at_most_once_ring_changes)]
    #[flaw(trigger = "server_added", scenario = "consistent_hashing/swarm")]
    RetryNotDeduplicated,
    /// A change to the ring is acknowledged before it is durable.
    #[breaks(ring_changes_durable, at_most_once_ring_changes, minimal_key_movement)]
    #[flaw(trigger = "server_added", scenario = "consistent_hashing/swarm")]
    AnswersBeforeSync,
}
