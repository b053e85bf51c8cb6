//! The flaws of consistent hashing that a scenario can configure.

use serde::Deserialize;
use sim_core::subject::Flaws;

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
}
