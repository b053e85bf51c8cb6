//! The ring, and the servers of each key of the sample.

use sim_protocol_parts::prelude::*;

use super::Config;
use super::wire::{Reply, Weight};

/// The name of a server.
pub(super) type Server = Rc<str>;

/// A ring. A change makes a new one.
#[derive(PartialEq, Eq, Hash, CustomDebug)]
#[debug("{servers:?}")]
pub(super) struct Ring {
    pub(super) config: Config,
    servers: BTreeMap<Server, Weight>,
    /// The virtual nodes, in the order of their places.
    pub(super) virtual_nodes: Vec<(u128, Server)>,
    /// The place of each key of the sample.
    sample: Rc<[u128]>,
    /// The servers of each key of the sample.
    pub(super) placement: Vec<Vec<Server>>,
}

/// The place of a text on the ring.
fn place(text: &str) -> u128 {
    u128::from_be_bytes(md5::compute(text).0)
}

impl Ring {
    /// A ring without servers.
    pub(super) fn new(config: Config) -> Self {
        let sample: Rc<[u128]> = (0..config.keys).map(|key| place(&format!("key_{key}"))).collect();
        let placement = vec![Vec::new(); sample.len()];
        Self { config, servers: BTreeMap::new(), virtual_nodes: Vec::new(), sample, placement }
    }

    /// The ring of these servers.
    pub(super) fn with(&self, servers: BTreeMap<Server, Weight>) -> Self {
        let mut virtual_nodes = Vec::new();
        for (server, weight) in &servers {
            let usual = u64::from(self.config.virtual_nodes.get());
            // The lightest server still has keys.
            let count = (usual * u64::from(weight.thousandths) / 1_000).max(1);
            let places = (0..count).map(|number| place(&format!("{server}:vnode{number}")));
            virtual_nodes.extend(places.map(|place| (place, Rc::clone(server))));
        }
        virtual_nodes.sort_unstable();
        let (config, sample) = (self.config, Rc::clone(&self.sample));
        let mut ring = Self { config, servers, virtual_nodes, sample, placement: Vec::new() };
        ring.placement = self.sample.iter().map(|place| ring.replicas(*place)).collect();
        ring
    }

    pub(super) const fn servers(&self) -> &BTreeMap<Server, Weight> {
        &self.servers
    }

    /// The number of servers that each key has.
    pub(super) fn copies(&self) -> usize {
        self.config.replicas.get().min(self.servers.len())
    }

    /// The servers of a place: the first ones clockwise, past the end of the ring.
    fn replicas(&self, place: u128) -> Vec<Server> {
        let (before, after) = self.virtual_nodes.split_at(self.first_of(place));
        let mut replicas = Vec::with_capacity(self.copies());
        for (_, server) in after.iter().chain(before) {
            if replicas.len() == self.copies() {
                break;
            }
            if self.is_further(server, &replicas) {
                replicas.push(Rc::clone(server));
            }
        }
        replicas
    }

    /// The servers of any key.
    pub(super) fn replicas_of(&self, key: &str) -> Reply {
        match &self.replicas(place(key))[..] {
            [] => Reply::Empty,
            servers => Reply::Replicas(servers.iter().map(ToString::to_string).collect()),
        }
    }

    /// The number of keys of the sample that each server has a copy of.
    pub(super) fn distribution(&self) -> Reply {
        if self.servers.is_empty() {
            return Reply::Empty;
        }
        let keys = |server| self.placement.iter().filter(|of_key| of_key.contains(server)).count();
        Reply::Distribution(self.servers.keys().map(|it| (it.to_string(), keys(it))).collect())
    }

    /// The number of keys of the sample that have other servers on the next ring.
    pub(super) fn affected_by(&self, next: &Self) -> usize {
        self.placement.iter().zip(&next.placement).filter(|(was, is)| self.differ(was, is)).count()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_is_the_digest_as_it_is_printed() {
        // From the test suite of RFC 1321.
        assert_eq!(place("abc"), 0x9001_5098_3cd2_4fb0_d696_3f7d_28e1_7f72);
    }

    #[test]
    fn the_lightest_server_has_a_virtual_node_and_an_empty_ring_no_replicas() {
        let empty = Ring::new(Config { keys: 10, ..Config::default() });
        assert_eq!((empty.replicas_of("x"), empty.distribution()), (Reply::Empty, Reply::Empty));
        let ring = empty.with([("a".into(), Weight { thousandths: 5 })].into());
        assert_eq!(ring.virtual_nodes.len(), 1);
        assert_eq!(format!("{:?}", ring.distribution()), "a has 10");
    }
}
