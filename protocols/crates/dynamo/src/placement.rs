//! Determines which nodes replicate each key, and how many of those nodes must respond to a request.

use sim_core::internal::rng;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::{HashRing, place};

use super::preference::PreferenceLists;
use super::{Config, ConsistencyLevel, Flaw, Membership, rules};

/// The mapping from keys to replicas for one version (epoch) of the ring.
///
/// The mapping is derived from the membership, so every node would compute the same result. To avoid repeating that
/// work, the message that announces a new ring includes the mapping, and nodes with the same configuration reuse it.
#[derive(Clone, PartialEq, Eq, CustomDebug)]
#[debug("{membership:?}")]
pub struct ReplicaPlacement {
    membership: Rc<Membership>,
    /// The current ring and, during a membership change, the next one.
    rings: Vec<HashRing>,
    /// For each ring in `rings`, the precomputed replicas of every position.
    preferences: Vec<PreferenceLists>,
    replicas: usize,
    /// For each node that takes on new key ranges in the current membership change, the sets of nodes that previously
    /// replicated those ranges.
    gains: BTreeMap<NodeId, BTreeSet<NodeSet>>,
    sloppy: bool,
    digest: u64,
    flaw: Option<Flaw>,
}

/// Returns the ring position of a virtual node.
///
/// The hash goes through an extra mixing step, because it is not uniform enough on its own. Without that step, in a
/// cluster of ten nodes with 150 virtual nodes each, the most loaded node would own 11.8 % of the ring instead of 11.3
/// %.
pub(super) fn position_of(salt: u64, node: NodeId, number: u32) -> u64 {
    rng::RngKey::new(place(&(salt, node.0, number))).draw().word()
}

impl ReplicaPlacement {
    pub(super) fn new(me: NodeId, membership: Rc<Membership>, config: &Config) -> Self {
        let salt = rules::salt(me, membership.salt, config.flaw);
        let of = |(&node, &places): (&NodeId, &u32)| {
            (0..places).map(move |number| (position_of(salt, node, number), node))
        };
        let ring = |members: &BTreeMap<NodeId, u32>| -> HashRing {
            rules::ring(members.iter().flat_map(of), config.flaw)
        };
        let rings = std::iter::once(&membership.members).chain(&membership.next);
        let rings: Vec<HashRing> = rings.map(ring).collect();
        let (replicas, digest) = (config.replicas.get() as usize, content(&rings));
        let (gains, sloppy, flaw) = (BTreeMap::new(), config.sloppy, config.flaw);
        let preferences =
            rings.iter().map(|ring| PreferenceLists::new(ring, replicas, flaw)).collect();
        let mut placement =
            Self { membership, rings, preferences, replicas, gains, sloppy, digest, flaw };
        placement.gains = placement.find_gains();
        placement
    }

    /// Returns the placement that node `me` would compute for the same membership, reusing `self` if it is identical.
    pub(super) fn seen_by(self: &Rc<Self>, me: NodeId, config: &Config) -> Rc<Self> {
        let is_same = self.replicas == config.replicas.get() as usize
            && (self.sloppy, self.flaw) == (config.sloppy, config.flaw)
            && rules::salt(me, self.membership.salt, config.flaw) == self.membership.salt;
        if is_same { self.clone() } else { Rc::new(Self::new(me, self.membership.clone(), config)) }
    }

    fn find_gains(&self) -> BTreeMap<NodeId, BTreeSet<NodeSet>> {
        let mut gains: BTreeMap<_, BTreeSet<NodeSet>> = BTreeMap::new();
        let [old, new] = &self.preferences[..] else { return gains };
        // It is enough to examine the positions of the virtual nodes, because all keys between two adjacent virtual
        // nodes have the same replicas.
        for (at, _) in self.rings.iter().flat_map(HashRing::iter) {
            let was = old.get(at);
            if was.is_empty() {
                continue;
            }
            for &node in new.get(at).iter().filter(|node| !was.contains(node)) {
                gains.entry(node).or_default().insert(was.iter().copied().collect());
            }
        }
        gains
    }

    /// Returns the previous replicas of each key range that `node` takes on in the current membership change.
    pub(super) fn gains(&self, node: NodeId) -> BTreeSet<NodeSet> {
        self.gains.get(&node).cloned().unwrap_or_default()
    }

    /// Returns the membership from which this placement was computed.
    #[must_use]
    pub const fn membership(&self) -> &Rc<Membership> {
        &self.membership
    }

    /// Returns the ring's epoch.
    #[must_use]
    pub fn epoch(&self) -> u64 {
        self.membership.epoch
    }

    /// Returns the current ring and, during a membership change, the next one.
    #[must_use]
    pub fn rings(&self) -> &[HashRing] {
        &self.rings
    }

    /// Returns a hash of the rings, which should be the same on every node.
    #[must_use]
    pub const fn digest(&self) -> u64 {
        self.digest
    }

    /// Returns whether fallback nodes count towards the consistency level.
    #[must_use]
    pub const fn is_sloppy(&self) -> bool {
        self.sloppy
    }

    /// Yields the *preference list* of `key`, which is its replicas in clockwise order. During a membership change,
    /// also yields the key's preference list on the new ring.
    pub(super) fn lists_of(&self, key: Key) -> impl Iterator<Item = &[NodeId]> {
        let at = place(&key);
        self.preferences.iter().map(move |lists| lists.get(at))
    }

    /// Yields the list of replicas for ring position `at`, in clockwise order. During a membership change, also yields
    /// the corresponding list for the new ring.
    pub fn lists(&self, at: u64) -> impl Iterator<Item = Vec<NodeId>> + '_ {
        self.preferences.iter().map(move |lists| lists.get(at).to_vec())
    }

    /// Returns the replicas of `key`. During a membership change, this includes its replicas on both the old and the
    /// new ring.
    #[must_use]
    pub fn replicas(&self, key: Key) -> NodeSet {
        let mut replicas = NodeSet::new();
        for list in self.lists_of(key) {
            for node in list {
                replicas.insert(*node);
            }
        }
        replicas
    }

    /// Returns whether a node is a replica of a key.
    #[must_use]
    pub fn is_replica(&self, node: NodeId, key: Key) -> bool {
        self.lists_of(key).any(|list| list.contains(&node))
    }

    /// Returns whether responses from `nodes` satisfy the consistency level for `key`.
    #[must_use]
    pub fn suffice(&self, level: ConsistencyLevel, key: Key, nodes: &NodeSet) -> bool {
        let is_met = |list: &[NodeId]| {
            rules::counted(list, nodes, self.sloppy, self.flaw) >= level.of(list.len())
        };
        let mut lists = self.lists_of(key).map(is_met);
        // Level `one` does not rely on overlapping quorums, so a replica on either the old or the new ring is enough.
        if level == ConsistencyLevel::One { lists.any(|met| met) } else { lists.all(|met| met) }
    }

    /// Returns `count` fallback nodes for `key`: the nodes that follow its replicas on the ring.
    #[must_use]
    pub fn substitutes(&self, key: Key, count: usize) -> NodeSet {
        let Some(ring) = self.rings.last() else { return NodeSet::new() };
        let members = self.membership.next.as_ref().unwrap_or(&self.membership.members);
        // A coordinator that is cut off keeps asking for more nodes. The walk ends once it has seen them all, and uses a
        // set because searching a list for each virtual node would take quadratic time.
        let mut seen = NodeSet::new();
        let distinct = ring.clockwise(place(&key)).filter(|&node| seen.insert(node));
        distinct.take(members.len()).skip(self.replicas).take(count).collect()
    }
}

/// Uses the precomputed `digest` instead of hashing the member list. Every heartbeat contains a placement and is hashed
/// once per recipient, so hashing the list would take time quadratic in the number of nodes.
impl Hash for ReplicaPlacement {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.epoch(), self.digest, &self.membership.absent).hash(state);
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::membership;
    use super::*;

    fn placement(members: &[u32], next: Option<&[u32]>, config: &Config) -> ReplicaPlacement {
        ReplicaPlacement::new(NodeId(0), Rc::new(membership(2, members, next)), config)
    }

    fn nodes(nodes: &[u32]) -> NodeSet {
        nodes.iter().copied().map(NodeId).collect()
    }

    #[test]
    fn during_a_change_a_request_needs_a_quorum_of_both_rings() {
        let config = Config::default();
        let changes = placement(&[0, 1, 2], Some(&[1, 2, 3]), &config);
        let suffice = |level, there: &[u32]| changes.suffice(level, Key(0), &nodes(there));
        assert!(
            suffice(ConsistencyLevel::Quorum, &[1, 2])
                && suffice(ConsistencyLevel::Quorum, &[0, 1, 3])
        );
        assert!(
            !suffice(ConsistencyLevel::Quorum, &[0, 1])
                && !suffice(ConsistencyLevel::Quorum, &[1, 3])
        );
        assert!(
            suffice(ConsistencyLevel::One, &[3]) && !suffice(ConsistencyLevel::All, &[0, 1, 2])
        );
        let none = ReplicaPlacement::new(NodeId(0), Rc::default(), &config);
        assert!(ConsistencyLevel::ALL.iter().all(|(_, level)| !none.suffice(
            *level,
            Key(0),
            &nodes(&[0])
        )));
    }

    #[test]
    fn fallback_nodes_count_only_in_sloppy_quorums() {
        let ring = placement(&[0, 1, 2, 3, 4], None, &Config::default());
        for key in (0..20).map(Key) {
            let (replicas, others) = (ring.replicas(key), ring.substitutes(key, 2));
            assert_eq!((replicas.len(), others.len(), replicas.overlap(&others)), (3, 2, 0));
            assert_eq!(ring.substitutes(key, 300), others, "the ring has no further nodes");
            let sloppy = Config { sloppy: true, ..Config::default() };
            let sloppy = placement(&[0, 1, 2, 3, 4], None, &sloppy);
            assert!(sloppy.suffice(ConsistencyLevel::Quorum, key, &others));
            assert!(!ring.suffice(ConsistencyLevel::Quorum, key, &others));
        }
    }
}
