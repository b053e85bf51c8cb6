//! The replicas of each key, and the number of them that a request needs.

use sim_core::rng;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::{Places, place};

use super::{Config, Flaw, Level, Membership, rules};

/// The replicas of each key in an epoch. It follows from the members, so all nodes compute the same. A simulation computes it
/// once: the announcement of a ring carries it, and nodes with the same config take it over.
#[derive(Clone, PartialEq, Eq, CustomDebug)]
#[debug("{membership:?}")]
pub struct Placement {
    membership: Rc<Membership>,
    /// The present ring and, during a change, the next one.
    rings: Vec<Places>,
    replicas: usize,
    /// For each node that a change makes a replica of other keys: the old replicas of these, as one set for each arc.
    gains: BTreeMap<NodeId, BTreeSet<NodeSet>>,
    sloppy: bool,
    digest: u64,
    flaw: Option<Flaw>,
}

/// One of the places of a node. The hash of its name alone is not spread evenly enough: with 150 places the fullest of ten
/// nodes would own 11.8 % of the ring, and not 11.3 %.
pub(super) fn place_of(salt: u64, node: NodeId, number: u32) -> u64 {
    rng::Key::new(place(&(salt, node.0, number))).draw().word()
}

impl Placement {
    pub(super) fn new(me: NodeId, membership: Rc<Membership>, config: &Config) -> Self {
        let salt = rules::salt(me, membership.salt, config.flaw);
        let of = |(&node, &places): (&NodeId, &u32)| {
            (0..places).map(move |number| (place_of(salt, node, number), node))
        };
        let ring = |members: &BTreeMap<NodeId, u32>| -> Places {
            rules::ring(members.iter().flat_map(of), config.flaw)
        };
        let rings = std::iter::once(&membership.members).chain(&membership.next);
        let rings: Vec<Places> = rings.map(ring).collect();
        let (replicas, digest) = (config.replicas.get() as usize, content(&rings));
        let (gains, sloppy, flaw) = (BTreeMap::new(), config.sloppy, config.flaw);
        let mut placement = Self { membership, rings, replicas, gains, sloppy, digest, flaw };
        placement.gains = placement.find_gains();
        placement
    }

    /// The same members as a node with this config places them.
    pub(super) fn seen_by(self: &Rc<Self>, me: NodeId, config: &Config) -> Rc<Self> {
        let is_same = self.replicas == config.replicas.get() as usize
            && (self.sloppy, self.flaw) == (config.sloppy, config.flaw)
            && rules::salt(me, self.membership.salt, config.flaw) == self.membership.salt;
        if is_same { self.clone() } else { Rc::new(Self::new(me, self.membership.clone(), config)) }
    }

    fn find_gains(&self) -> BTreeMap<NodeId, BTreeSet<NodeSet>> {
        let mut gains: BTreeMap<_, BTreeSet<NodeSet>> = BTreeMap::new();
        let [old, new] = &self.rings[..] else { return gains };
        // All keys between two neighbouring places have the same replicas.
        for (at, _) in old.iter().chain(new.iter()) {
            let was = self.list(old, at);
            if was.is_empty() {
                continue;
            }
            for node in self.list(new, at).into_iter().filter(|node| !was.contains(node)) {
                gains.entry(node).or_default().insert(was.iter().copied().collect());
            }
        }
        gains
    }

    /// The old replicas of the keys of which the change that is under way makes a node a replica.
    pub(super) fn gains(&self, node: NodeId) -> BTreeSet<NodeSet> {
        self.gains.get(&node).cloned().unwrap_or_default()
    }

    /// The members that it follows from.
    #[must_use]
    pub const fn membership(&self) -> &Rc<Membership> {
        &self.membership
    }

    /// The epoch.
    #[must_use]
    pub fn epoch(&self) -> u64 {
        self.membership.epoch
    }

    /// The present ring and, during a change, the next one.
    #[must_use]
    pub fn rings(&self) -> &[Places] {
        &self.rings
    }

    /// A hash of the rings: equal on all nodes.
    #[must_use]
    pub const fn digest(&self) -> u64 {
        self.digest
    }

    /// Whether nodes that stand in for replicas count for the consistency level.
    #[must_use]
    pub const fn is_sloppy(&self) -> bool {
        self.sloppy
    }

    /// The preference list of a place on a ring.
    fn list(&self, ring: &Places, at: u64) -> Vec<NodeId> {
        rules::replicas(ring, at, self.replicas, self.flaw)
    }

    /// The preference lists of a place, one for each ring.
    pub fn lists(&self, at: u64) -> impl Iterator<Item = Vec<NodeId>> + '_ {
        self.rings.iter().map(move |ring| self.list(ring, at))
    }

    /// The replicas of a key; during a change, those of both rings.
    #[must_use]
    pub fn replicas(&self, key: Key) -> NodeSet {
        self.lists(place(&key)).flatten().collect()
    }

    /// Whether a node is a replica of a key.
    #[must_use]
    pub fn is_replica(&self, node: NodeId, key: Key) -> bool {
        self.lists(place(&key)).any(|list| list.contains(&node))
    }

    /// Whether these nodes are enough for a request: of the replicas on each ring, as many as its level says.
    #[must_use]
    pub fn suffice(&self, level: Level, key: Key, nodes: &NodeSet) -> bool {
        let is_met = |list: Vec<NodeId>| {
            rules::counted(&list, nodes, self.sloppy, self.flaw) >= level.of(list.len())
        };
        let mut lists = self.lists(place(&key)).map(is_met);
        // At `one`, no quorums have to overlap.
        if level == Level::One { lists.any(|met| met) } else { lists.all(|met| met) }
    }

    /// The nodes that stand in for so many replicas of a key: the next ones on the ring.
    #[must_use]
    pub fn substitutes(&self, key: Key, count: usize) -> NodeSet {
        let latest =
            self.rings.last().map(|ring| ring.replicas(place(&key), self.replicas + count));
        latest.into_iter().flatten().skip(self.replicas).collect()
    }
}

/// Each heartbeat of the keeper is hashed once for each node, so the members themselves would cost their square.
impl Hash for Placement {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.epoch(), self.digest, &self.membership.absent).hash(state);
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::membership;
    use super::*;

    fn placement(members: &[u32], next: Option<&[u32]>, config: &Config) -> Placement {
        Placement::new(NodeId(0), Rc::new(membership(2, members, next)), config)
    }

    fn nodes(nodes: &[u32]) -> NodeSet {
        nodes.iter().copied().map(NodeId).collect()
    }

    #[test]
    fn during_a_change_a_request_needs_a_quorum_of_both_rings() {
        let config = Config::default();
        let changes = placement(&[0, 1, 2], Some(&[1, 2, 3]), &config);
        let suffice = |level, there: &[u32]| changes.suffice(level, Key(0), &nodes(there));
        assert!(suffice(Level::Quorum, &[1, 2]) && suffice(Level::Quorum, &[0, 1, 3]));
        assert!(!suffice(Level::Quorum, &[0, 1]) && !suffice(Level::Quorum, &[1, 3]));
        assert!(suffice(Level::One, &[3]) && !suffice(Level::All, &[0, 1, 2]));
        let none = Placement::new(NodeId(0), Rc::default(), &config);
        assert!(Level::ALL.iter().all(|(_, level)| !none.suffice(*level, Key(0), &nodes(&[0]))));
    }

    #[test]
    fn the_next_nodes_of_the_ring_stand_in() {
        let ring = placement(&[0, 1, 2, 3, 4], None, &Config::default());
        for key in (0..20).map(Key) {
            let (replicas, others) = (ring.replicas(key), ring.substitutes(key, 2));
            assert_eq!((replicas.len(), others.len(), replicas.overlap(&others)), (3, 2, 0));
            let sloppy = Config { sloppy: true, ..Config::default() };
            let sloppy = placement(&[0, 1, 2, 3, 4], None, &sloppy);
            assert!(sloppy.suffice(Level::Quorum, key, &others));
            assert!(!ring.suffice(Level::Quorum, key, &others));
        }
    }
}
