//! Identifiers for nodes, clients, requests and processes, and sets of nodes.
//!
//! All of these identifiers are small integers. This crate does not know the names used in a scenario, such as `A` or
//! `pool1`. The runner substitutes those names when it prints an ID.

mod marks;

use std::fmt;
use std::hash::{Hash, Hasher};

pub use self::marks::TextWithNodeIds;
use crate::values::hash::{write_node, write_nodes};

/// Identifies a node. Protocols use node IDs to address their messages. Nodes are numbered consecutively from zero, in
/// the order in which the scenario lists them.
///
/// ```
/// use sim_core::NodeId;
///
/// let mut acknowledged = vec![0; 3];
/// acknowledged[NodeId(2).index()] = 7;
/// assert_eq!(acknowledged, [0, 0, 7]);
/// assert_eq!(NodeId(2).to_string(), "n2");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct NodeId(pub u32);

impl NodeId {
    /// Returns the ID as an index into a per-node table.
    #[must_use]
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

impl Hash for NodeId {
    #[inline]
    fn hash<H: Hasher>(&self, state: &mut H) {
        write_node(self.0, state);
    }
}

impl fmt::Debug for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        marks::write(*self, f)
    }
}

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        marks::write(*self, f)
    }
}

/// Identifies a simulated machine, which has a disk and clocks and runs one process at a time.
///
/// Normally each node has one machine, but Byzantine twins are two machines that share one [`NodeId`]. Protocols only
/// see node IDs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct MachineId(pub u32);

impl MachineId {
    /// Returns the ID as an index into a per-machine table.
    #[must_use]
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// Hashes a machine ID as if it were a node ID, so that symmetry reduction treats them alike. This is valid because
/// symmetry reduction is only used in clusters without Byzantine twins, where each machine has the same number as its
/// node.
impl Hash for MachineId {
    #[inline]
    fn hash<H: Hasher>(&self, state: &mut H) {
        write_node(self.0, state);
    }
}

/// Identifies a client. The index starts at zero, but clients are displayed as `c1`, `c2` and so on.
///
/// ```
/// use sim_core::ClientId;
///
/// assert_eq!((ClientId(0).index(), ClientId(0).to_string()), (0, "c1".to_owned()));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ClientId(pub u32);

impl ClientId {
    /// Returns the ID as an index into a per-client table.
    #[must_use]
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

impl fmt::Debug for ClientId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "c{}", self.0 + 1)
    }
}

impl fmt::Display for ClientId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "c{}", self.0 + 1)
    }
}

/// Identifies a client request, and is displayed as `c1#7`. A retry has the same ID, so that a server can recognise it.
///
/// ```
/// use std::collections::BTreeMap;
///
/// use sim_core::{ClientId, RequestId};
///
/// // A server answers a retry with the reply to the first attempt.
/// let id = RequestId { client: ClientId(0), number: 7 };
/// let answered = BTreeMap::from([(id, "done")]);
/// assert_eq!(answered.get(&id), Some(&"done"));
/// assert_eq!(id.to_string(), "c1#7");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct RequestId {
    /// The client that sent the request.
    pub client: ClientId,
    /// The client's sequence number for this request, starting at one.
    pub number: u32,
}

impl fmt::Debug for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}#{}", self.client, self.number)
    }
}

impl fmt::Display for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}#{}", self.client, self.number)
    }
}

/// All nodes in the cluster except the current one. This type borrows nothing, so a handler can send messages while
/// iterating over it.
///
/// ```
/// use sim_core::protocol::Peers;
/// use sim_core::NodeId;
///
/// let peers = Peers::new(NodeId(1), 3);
/// assert_eq!(peers.into_iter().collect::<Vec<_>>(), [NodeId(0), NodeId(2)]);
/// assert_eq!((peers.len(), peers.get(1)), (2, NodeId(2)));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Peers {
    nodes: u32,
    me: NodeId,
}

impl Peers {
    /// Returns the peers of node `me`. `nodes` is the size of the cluster.
    #[must_use]
    pub const fn new(me: NodeId, nodes: u32) -> Self {
        Self { nodes, me }
    }

    /// The number of peers.
    #[must_use]
    pub const fn len(self) -> usize {
        self.nodes as usize - 1
    }

    /// Whether the cluster has no other node.
    #[must_use]
    pub const fn is_empty(self) -> bool {
        self.len() == 0
    }

    /// Returns the peer at index `position`. Peers are sorted in ascending order of ID.
    ///
    /// # Panics
    ///
    /// Panics if `position` is greater than or equal to [`len`](Self::len).
    #[must_use]
    #[inline]
    pub fn get(self, position: usize) -> NodeId {
        assert!(position < self.len(), "peer {position} of {}", self.len());
        let position = position as u32;
        NodeId(position + u32::from(position >= self.me.0))
    }
}

impl IntoIterator for Peers {
    type Item = NodeId;
    type IntoIter = PeersIter;

    fn into_iter(self) -> PeersIter {
        PeersIter { peers: self, next: 0 }
    }
}

/// Iterates over [`Peers`] in ascending order of ID.
#[derive(Clone, Debug)]
pub struct PeersIter {
    peers: Peers,
    next: u32,
}

impl Iterator for PeersIter {
    type Item = NodeId;

    #[inline]
    fn next(&mut self) -> Option<NodeId> {
        if self.next == self.peers.me.0 {
            self.next += 1;
        }
        (self.next < self.peers.nodes).then(|| {
            let node = NodeId(self.next);
            self.next += 1;
            node
        })
    }
}

/// A set of nodes, stored as a bitset. It does not allocate in clusters of up to 64 nodes, so it is cheap to use for
/// tasks such as counting votes.
///
/// ```
/// use sim_core::{NodeId, NodeSet};
///
/// let mut votes = NodeSet::new();
/// assert!(votes.insert(NodeId(2)) && votes.insert(NodeId(0)));
/// assert!(!votes.insert(NodeId(2)), "it has voted already");
/// assert_eq!(votes.len(), 2);
/// assert_eq!(votes.iter().collect::<Vec<_>>(), [NodeId(0), NodeId(2)]);
/// ```
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct NodeSet {
    low: u64,
    high: Vec<u64>,
}

/// Skips the call to `Vec::clone` in the usual case of at most 64 nodes.
impl Clone for NodeSet {
    #[inline]
    fn clone(&self) -> Self {
        Self {
            low: self.low,
            high: if self.high.is_empty() { Vec::new() } else { self.high.clone() },
        }
    }
}

impl Hash for NodeSet {
    fn hash<H: Hasher>(&self, state: &mut H) {
        write_nodes(self.low, state);
        self.high.hash(state);
    }
}

impl NodeSet {
    /// The empty set.
    #[must_use]
    pub const fn new() -> Self {
        Self { low: 0, high: Vec::new() }
    }

    /// Adds a node, and returns whether it was newly inserted.
    #[inline]
    pub fn insert(&mut self, node: NodeId) -> bool {
        let (bits, bit) = match Self::place(node) {
            (None, bit) => (&mut self.low, bit),
            (Some(word), bit) => (self.high_word(word), bit),
        };
        let new = *bits & bit == 0;
        *bits |= bit;
        new
    }

    #[cold]
    fn high_word(&mut self, word: usize) -> &mut u64 {
        if self.high.len() <= word {
            self.high.resize(word + 1, 0);
        }
        &mut self.high[word]
    }

    /// Removes a node, and returns whether it was in the set.
    #[inline]
    pub fn remove(&mut self, node: NodeId) -> bool {
        let there = self.contains(node);
        match Self::place(node) {
            (None, bit) => self.low &= !bit,
            (Some(word), bit) => {
                if let Some(bits) = self.high.get_mut(word) {
                    *bits &= !bit;
                }
                // Trim trailing zero words, so that sets with the same members compare equal.
                while self.high.last() == Some(&0) {
                    self.high.pop();
                }
            }
        }
        there
    }

    /// Whether a node is in the set.
    #[must_use]
    #[inline]
    pub fn contains(&self, node: NodeId) -> bool {
        match Self::place(node) {
            (None, bit) => self.low & bit != 0,
            (Some(word), bit) => self.high.get(word).is_some_and(|bits| bits & bit != 0),
        }
    }

    /// The number of nodes in the set.
    #[must_use]
    #[inline]
    pub fn len(&self) -> usize {
        self.low.count_ones() as usize + if self.high.is_empty() { 0 } else { self.high_len() }
    }

    #[cold]
    fn high_len(&self) -> usize {
        self.high.iter().map(|bits| bits.count_ones() as usize).sum()
    }

    /// Whether the set is empty.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.low == 0 && self.high.is_empty()
    }

    /// Returns the size of the intersection of the two sets.
    ///
    /// ```
    /// # use sim_core::{NodeId, NodeSet};
    /// let (old, new): (NodeSet, NodeSet) =
    ///     ((0..3).map(NodeId).collect(), (1..5).map(NodeId).collect());
    /// let votes: NodeSet = (1..3).map(NodeId).collect();
    /// let wins = |members: &NodeSet| votes.overlap(members) > members.len() / 2;
    /// assert!(wins(&old) && !wins(&new), "joint consensus needs both");
    /// ```
    #[must_use]
    #[inline]
    pub fn overlap(&self, other: &Self) -> usize {
        let both = |(a, b): (&u64, &u64)| (a & b).count_ones();
        let high: u32 = self.high.iter().zip(&other.high).map(both).sum();
        (both((&self.low, &other.low)) + high) as usize
    }

    /// Adds every node of another set.
    #[inline]
    pub fn extend(&mut self, other: &Self) {
        self.low |= other.low;
        if !other.high.is_empty() {
            self.extend_high(&other.high);
        }
    }

    fn extend_high(&mut self, other: &[u64]) {
        if self.high.len() < other.len() {
            self.high.resize(other.len(), 0);
        }
        self.high.iter_mut().zip(other).for_each(|(bits, more)| *bits |= more);
    }

    /// Removes all nodes.
    #[inline]
    pub fn clear(&mut self) {
        self.low = 0;
        self.high.clear();
    }

    /// Iterates over the nodes in ascending order of ID.
    #[inline]
    pub fn iter(&self) -> impl Iterator<Item = NodeId> + '_ {
        let (mut bits, mut first, mut words) = (self.low, 0, self.high.iter());
        std::iter::from_fn(move || {
            while bits == 0 {
                bits = *words.next()?;
                first += 64;
            }
            let node = NodeId(first + bits.trailing_zeros());
            bits &= bits - 1;
            Some(node)
        })
    }

    #[inline]
    const fn place(node: NodeId) -> (Option<usize>, u64) {
        let bit = 1 << (node.0 % 64);
        match node.0 / 64 {
            0 => (None, bit),
            word => (Some(word as usize - 1), bit),
        }
    }
}

impl FromIterator<NodeId> for NodeSet {
    fn from_iter<I: IntoIterator<Item = NodeId>>(nodes: I) -> Self {
        let mut set = Self::new();
        for node in nodes {
            set.insert(node);
        }
        set
    }
}

impl fmt::Debug for NodeSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}

/// A sender or receiver on the simulated network.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Endpoint {
    /// A machine in the cluster.
    Machine(MachineId),
    /// A client outside the cluster.
    Client(ClientId),
}

/// Identifies a client task among the values that a scenario has written.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct TaskId(pub(crate) usize);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn peers_are_all_other_nodes_in_order() {
        let peers = Peers::new(NodeId(1), 4);
        let expected = [NodeId(0), NodeId(2), NodeId(3)];
        assert_eq!(peers.into_iter().collect::<Vec<_>>(), expected);
        assert_eq!((0..peers.len()).map(|i| peers.get(i)).collect::<Vec<_>>(), expected);
        assert!(Peers::new(NodeId(0), 1).is_empty());
    }

    #[test]
    fn a_node_set_holds_nodes_beyond_the_first_word_too() {
        let nodes = [NodeId(0), NodeId(63), NodeId(64), NodeId(200)];
        let mut set: NodeSet = nodes.into_iter().collect();
        assert!(!set.insert(NodeId(200)), "a second vote of one node is not a second vote");
        assert_eq!(set.iter().collect::<Vec<_>>(), nodes);
        assert_eq!(set.len(), 4);
        assert!(set.remove(NodeId(200)));
        assert!(!set.remove(NodeId(200)));
        assert_eq!(set, nodes[..3].iter().copied().collect());
    }

    #[test]
    fn two_sets_share_nodes_and_make_one() {
        let set = |nodes: &[u32]| nodes.iter().copied().map(NodeId).collect::<NodeSet>();
        let (mut few, many) = (set(&[1, 2, 3]), set(&[2, 3, 4, 70, 200]));
        assert_eq!((few.overlap(&many), many.overlap(&few)), (2, 2));
        assert_eq!(many.overlap(&set(&[70, 71])), 1);
        few.extend(&many);
        assert_eq!(few, set(&[1, 2, 3, 4, 70, 200]));
        few.extend(&set(&[5]));
        assert_eq!(few.len(), 7);
    }
}
