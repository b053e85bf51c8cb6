//! The flaws that a hash table can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: replaces_the_oldest }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "kademlia/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A newcomer replaces the contact that has been up for the longest time.
    #[breaks(live_are_kept)]
    #[flaw(trigger = "Nodes", scenario = "kademlia/dies")]
    ReplacesTheOldest,
    /// A contact that is seen again does not move to the end of its bucket.
    #[breaks(buckets_in_order)]
    #[flaw(trigger = "Nodes", scenario = "kademlia/dies")]
    KeepsItsPlace,
    /// The distance is the difference of two identifiers, not their exclusive or.
    #[breaks(closest_are_asked, stored_at_closest)]
    #[flaw(trigger = "Nodes", scenario = "kademlia/dies")]
    SubtractsIds,
    /// A lookup ends with the first answer that names no closer node.
    #[breaks(closest_are_asked)]
    #[flaw(trigger = "stalled", scenario = "kademlia/dies")]
    StopsWithoutProgress,
    /// A document is stored on the first nodes that answered, not on the closest.
    #[breaks(stored_at_closest)]
    #[flaw(trigger = "Store", scenario = "kademlia/dies")]
    StoresAtTheFirst,
    /// A node that does not answer counts as one of the closest.
    #[breaks(closest_are_asked)]
    #[flaw(trigger = "silent", scenario = "kademlia/dies")]
    CountsTheSilent,
    /// A lookup waits until all nodes that it asked have answered.
    #[breaks(replicated, reply)]
    #[flaw(trigger = "silent", scenario = "kademlia/stored_anew")]
    WaitsForTheSilent,
    /// A node answers with the document whose key is nearest to the one asked for.
    #[breaks(returned_was_stored)]
    #[flaw(trigger = "FindValue", scenario = "kademlia/dies")]
    AnswersWithTheNearest,
    /// A node that joins does not get the documents to which it is closest.
    #[breaks(replicated, found)]
    #[flaw(trigger = "handed_over", scenario = "kademlia/joins")]
    IgnoresNewcomers,
    /// A document is on the nodes where it was stored, and ends with them.
    #[breaks(replicated, found)]
    #[flaw(trigger = "republished", scenario = "kademlia/dies")]
    NeverRepublishes,
    /// A node that joins greets the one that it knows, and does not look up itself.
    #[breaks(replicated, found)]
    #[flaw(trigger = "FindNode", scenario = "kademlia/joins")]
    JoinsHalfway,
}
