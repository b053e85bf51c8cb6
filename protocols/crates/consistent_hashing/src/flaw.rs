//! The flaws of consistent hashing that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: hashes_modulo }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "consistent_hashing/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A key goes to its hash modulo the number of virtual nodes, so a change moves most keys.
    #[breaks(moves_little)]
    #[flaw(trigger = "added", scenario = "consistent_hashing/churn")]
    HashesModulo,
    /// The replicas of a key are the next virtual nodes, also if one server has two of them.
    #[breaks(replicas_differ)]
    #[flaw(trigger = "added", scenario = "consistent_hashing/churn")]
    CountsVirtualNodes,
    /// A key that only gains a server does not count as affected.
    #[breaks(counts_the_affected)]
    #[flaw(trigger = "added", scenario = "consistent_hashing/swarm")]
    OverlooksNewCopies,
    /// A delayed copy of a client's earlier change is executed again.
    #[breaks(changes_once)]
    #[flaw(trigger = "added", scenario = "consistent_hashing/swarm")]
    RepeatsOldChanges,
    /// The keeper replies to a change before that is durable.
    #[breaks(changes_are_kept, changes_once, moves_little)]
    #[flaw(trigger = "added", scenario = "consistent_hashing/swarm")]
    AnswersBeforeSync,
}
