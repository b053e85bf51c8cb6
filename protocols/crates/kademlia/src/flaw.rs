//! Known bugs in implementations of Kademlia. A scenario can switch on any one of them.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: replaces_the_oldest }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "kademlia/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A newly seen node evicts the oldest contact in its bucket, even if that contact is alive.
    #[breaks(live_are_kept)]
    #[flaw(trigger = "Nodes", scenario = "kademlia/dies")]
    ReplacesTheOldest,
    /// A contact that is seen again does not move to the end of its bucket.
    #[breaks(buckets_in_order)]
    #[flaw(trigger = "Nodes", scenario = "kademlia/dies")]
    KeepsItsPlace,
    /// Distance is computed as the difference of two identifiers instead of their XOR.
    #[breaks(closest_are_asked, stored_at_closest)]
    #[flaw(trigger = "Nodes", scenario = "kademlia/dies")]
    SubtractsIds,
    /// A lookup stops at the first reply that contains no closer node.
    #[breaks(closest_are_asked)]
    #[flaw(trigger = "stalled", scenario = "kademlia/dies")]
    StopsWithoutProgress,
    /// A document is stored on the first nodes that answered instead of the closest ones.
    #[breaks(stored_at_closest)]
    #[flaw(trigger = "Store", scenario = "kademlia/dies")]
    StoresAtTheFirst,
    /// A lookup counts unresponsive nodes among the k closest nodes.
    #[breaks(closest_are_asked)]
    #[flaw(trigger = "silent", scenario = "kademlia/dies")]
    CountsTheSilent,
    /// A lookup waits for every node that it queried, including those that never answer.
    #[breaks(replicated, reply)]
    #[flaw(trigger = "silent", scenario = "kademlia/stored_anew")]
    WaitsForTheSilent,
    /// A node returns the document with the nearest key instead of the requested one.
    #[breaks(returned_was_stored)]
    #[flaw(trigger = "FindValue", scenario = "kademlia/dies")]
    AnswersWithTheNearest,
    /// Documents are not copied to a joining node, even if it is now among the nodes closest to
    /// them.
    #[breaks(replicated, found)]
    #[flaw(trigger = "handed_over", scenario = "kademlia/joins")]
    IgnoresNewcomers,
    /// Documents are never republished, so they are lost when their original nodes die.
    #[breaks(replicated, found)]
    #[flaw(trigger = "republished", scenario = "kademlia/dies")]
    NeverRepublishes,
    /// A joining node contacts its bootstrap node, but does not look up its own identifier.
    #[breaks(replicated, found)]
    #[flaw(trigger = "FindNode", scenario = "kademlia/joins")]
    JoinsHalfway,
}
