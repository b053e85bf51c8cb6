//! Known bugs in implementations of Kademlia. A scenario can switch on any one of them.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: evicts_live_contacts }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "kademlia/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A newly seen node evicts the oldest contact in its bucket, even if that contact is alive.
    #[breaks(live_contacts_not_evicted)]
    #[flaw(trigger = "Nodes", scenario = "kademlia/half_of_nodes_die")]
    EvictsLiveContacts,
    /// A contact that is seen again does not move to the end of its bucket.
    #[breaks(buckets_in_lru_order)]
    #[flaw(trigger = "Nodes", scenario = "kademlia/half_of_nodes_die")]
    NoLruUpdate,
    /// Distance is computed as the difference of two identifiers instead of their XOR.
    #[breaks(lookup_queries_k_closest, stored_at_closest)]
    #[flaw(trigger = "Nodes", scenario = "kademlia/half_of_nodes_die")]
    DistanceNotXor,
    /// A lookup stops at the first reply that contains no closer node.
    #[breaks(lookup_queries_k_closest)]
    #[flaw(trigger = "lookup_stalled", scenario = "kademlia/half_of_nodes_die")]
    LookupStopsEarly,
    /// A document is stored on the first nodes that answered instead of the closest ones.
    #[breaks(stored_at_closest)]
    #[flaw(trigger = "Store", scenario = "kademlia/half_of_nodes_die")]
    StoresOnFirstResponders,
    /// A lookup counts unresponsive nodes among the k closest nodes.
    #[breaks(lookup_queries_k_closest)]
    #[flaw(trigger = "contact_timed_out", scenario = "kademlia/half_of_nodes_die")]
    CountsUnresponsiveNodes,
    /// A lookup waits for every node that it queried, including those that never answer.
    #[breaks(fully_replicated, reply)]
    #[flaw(trigger = "contact_timed_out", scenario = "kademlia/republishing")]
    NoLookupTimeout,
    /// A node returns the document with the nearest key instead of the requested one.
    #[breaks(lookup_returns_stored_value)]
    #[flaw(trigger = "FindValue", scenario = "kademlia/half_of_nodes_die")]
    ReturnsWrongKey,
    /// Documents are not copied to a joining node, even if it is now among the nodes closest to
    /// them.
    #[breaks(fully_replicated, stored_values_found)]
    #[flaw(trigger = "handed_over", scenario = "kademlia/nodes_join")]
    NoHandoffOnJoin,
    /// Documents are never republished, so they are lost when their original nodes die.
    #[breaks(fully_replicated, stored_values_found)]
    #[flaw(trigger = "republished", scenario = "kademlia/half_of_nodes_die")]
    NeverRepublishes,
    /// A joining node contacts its bootstrap node, but does not look up its own identifier.
    #[breaks(fully_replicated, stored_values_found)]
    #[flaw(trigger = "FindNode", scenario = "kademlia/nodes_join")]
    NoSelfLookupOnJoin,
}
