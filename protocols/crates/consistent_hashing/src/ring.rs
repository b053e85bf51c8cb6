//! The hash ring. It also tracks which servers hold each key in a fixed sample of keys.

use sim_protocol_parts::prelude::*;

use super::Config;
use super::wire::{Reply, Weight};

/// A shared reference to a server's name.
pub(super) type SharedServerName = Rc<HashedServerName>;

/// A server's name and the hash of that name. The hash is compared first, so comparing two different names is fast.
#[derive(PartialEq, Eq, Hash, Display)]
#[display("{name}")]
pub(super) struct HashedServerName {
    hash: u64,
    name: Rc<str>,
}

impl HashedServerName {
    fn new(name: &Rc<str>) -> Self {
        Self { hash: content(name), name: Rc::clone(name) }
    }
}

/// An immutable hash ring. Each membership change creates a new one.
#[derive(PartialEq, Eq, Hash, CustomDebug)]
#[debug("{servers:?}")]
pub(super) struct HashRing {
    pub(super) config: Config,
    servers: BTreeMap<Rc<str>, Weight>,
    /// The virtual nodes, sorted by position.
    pub(super) virtual_nodes: Vec<(u128, SharedServerName)>,
    /// The ring positions of the sample keys, a fixed set of keys used to measure how keys are distributed and moved.
    sample: Rc<[u128]>,
    /// For each key in `sample`, the servers that replicate it.
    pub(super) placement: Vec<Rc<[SharedServerName]>>,
}

/// Returns the position of `text` on the ring.
fn position(text: &str) -> u128 {
    u128::from_be_bytes(md5::compute(text).0)
}

impl HashRing {
    /// Creates a ring with no servers.
    pub(super) fn new(config: Config) -> Self {
        let sample: Rc<[u128]> =
            (0..config.keys).map(|key| position(&format!("key_{key}"))).collect();
        let placement = std::iter::repeat_n(Rc::from([]), sample.len()).collect();
        Self { config, servers: BTreeMap::new(), virtual_nodes: Vec::new(), sample, placement }
    }

    /// Returns a ring with the same configuration and the given servers.
    pub(super) fn with(&self, servers: BTreeMap<Rc<str>, Weight>) -> Self {
        // Reuse the existing virtual nodes, and only recompute positions for servers that were added or whose weight
        // changed.
        let mut virtual_nodes = self.virtual_nodes.clone();
        for (name, weight) in &self.servers {
            if servers.get(name) != Some(weight) {
                let removed = HashedServerName::new(name);
                virtual_nodes.retain(|(_, server)| **server != removed);
            }
        }
        for (name, weight) in &servers {
            if self.servers.get(name) == Some(weight) {
                continue;
            }
            let server = Rc::new(HashedServerName::new(name));
            let usual = u64::from(self.config.virtual_nodes.get());
            // Give every server at least one virtual node, no matter how low its weight is.
            let count = (usual * u64::from(weight.thousandths) / 1_000).max(1);
            let positions = (0..count).map(|number| position(&format!("{name}:vnode{number}")));
            virtual_nodes.extend(positions.map(|position| (position, Rc::clone(&server))));
        }
        virtual_nodes.sort_by_key(|(position, _)| *position);
        let (config, sample) = (self.config, Rc::clone(&self.sample));
        let mut ring = Self { config, servers, virtual_nodes, sample, placement: Vec::new() };
        let mut replicas = Vec::new();
        for (position, before) in self.sample.iter().zip(&self.placement) {
            ring.find_replicas(*position, &mut replicas);
            ring.placement.push(if replicas == **before {
                Rc::clone(before)
            } else {
                replicas[..].into()
            });
        }
        ring
    }

    pub(super) const fn servers(&self) -> &BTreeMap<Rc<str>, Weight> {
        &self.servers
    }

    pub(super) fn contains(&self, server: &SharedServerName) -> bool {
        self.servers.contains_key(&server.name)
    }

    /// Returns the number of replicas per key, which is limited by the number of servers.
    pub(super) fn replica_count(&self) -> usize {
        self.config.replicas.get().min(self.servers.len())
    }

    /// Walks clockwise around the ring from `position`, and adds each distinct server to `replicas` until there are
    /// enough replicas.
    fn find_replicas(&self, position: u128, replicas: &mut Vec<SharedServerName>) {
        let (before, after) = self.virtual_nodes.split_at(self.first_virtual_node(position));
        replicas.clear();
        for (_, server) in after.iter().chain(before) {
            if replicas.len() == self.replica_count() {
                break;
            }
            if self.is_new_replica(server, replicas) {
                replicas.push(Rc::clone(server));
            }
        }
    }

    /// Returns the servers that replicate `key`. This works for any key, not just the sample keys.
    pub(super) fn replicas_of(&self, key: &str) -> Reply {
        let mut replicas = Vec::new();
        self.find_replicas(position(key), &mut replicas);
        match &replicas[..] {
            [] => Reply::Empty,
            servers => Reply::Replicas(servers.iter().map(ToString::to_string).collect()),
        }
    }

    /// Counts the sample keys that each server replicates.
    pub(super) fn distribution(&self) -> Reply {
        if self.servers.is_empty() {
            return Reply::Empty;
        }
        let count = |name| {
            let server = HashedServerName::new(name);
            let keys = self
                .placement
                .iter()
                .filter(|replicas| replicas.iter().any(|replica| **replica == server));
            (name.to_string(), keys.count())
        };
        Reply::Distribution(self.servers.keys().map(count).collect())
    }

    /// Counts the sample keys whose replicas would change if this ring were replaced by `next`.
    pub(super) fn affected_by(&self, next: &Self) -> usize {
        self.placement
            .iter()
            .zip(&next.placement)
            .filter(|(was, is)| self.replicas_differ(was, is))
            .count()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_position_is_the_big_endian_md5_digest() {
        // The expected digest is a test vector from the MD5 specification (RFC 1321).
        assert_eq!(position("abc"), 0x9001_5098_3cd2_4fb0_d696_3f7d_28e1_7f72);
    }

    #[test]
    fn the_lightest_server_has_a_virtual_node_and_an_empty_ring_no_replicas() {
        let empty = HashRing::new(Config { keys: 10, ..Config::default() });
        assert_eq!((empty.replicas_of("x"), empty.distribution()), (Reply::Empty, Reply::Empty));
        let ring = empty.with([("a".into(), Weight { thousandths: 5 })].into());
        assert_eq!(ring.virtual_nodes.len(), 1);
        assert_eq!(format!("{:?}", ring.distribution()), "a has 10");
    }
}
