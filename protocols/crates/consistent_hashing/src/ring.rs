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
    /// A fixed set of keys, which is used to measure how keys are distributed and moved. It is sorted by position.
    sample: Rc<[SampleKey]>,
    /// Divides `sample` into the keys of each virtual node. There are usually far fewer of these than keys.
    segments: Vec<Segment>,
}

/// The key `key_NUMBER`.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct SampleKey {
    position: u128,
    pub(super) number: u32,
}

/// Consecutive sample keys that have the same replicas.
#[derive(PartialEq, Eq, Hash)]
struct Segment {
    /// The index in the sample at which the next segment begins.
    end: usize,
    replicas: Vec<SharedServerName>,
}

/// Returns the position of `text` on the ring.
fn position(text: &str) -> u128 {
    u128::from_be_bytes(md5::compute(text).0)
}

impl HashRing {
    /// Creates a ring with no servers.
    pub(super) fn new(config: Config) -> Self {
        let key = |number| SampleKey { position: position(&format!("key_{number}")), number };
        let mut sample: Vec<SampleKey> = (0..config.keys).map(key).collect();
        sample.sort_unstable_by_key(|key| key.position);
        Self::of(config, BTreeMap::new(), Vec::new(), sample.into())
    }

    /// Creates a ring, and places the sample keys on it.
    fn of(
        config: Config,
        servers: BTreeMap<Rc<str>, Weight>,
        virtual_nodes: Vec<(u128, SharedServerName)>,
        sample: Rc<[SampleKey]>,
    ) -> Self {
        let mut ring = Self { config, servers, virtual_nodes, sample, segments: Vec::new() };
        let mut end = 0;
        while let Some(key) = ring.sample.get(end) {
            let (first, last_position) = ring.first_virtual_node(key.position);
            end +=
                ring.sample[end..].iter().take_while(|key| key.position <= last_position).count();
            ring.segments.push(Segment { end, replicas: ring.replicas_from(first) });
        }
        ring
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
        Self::of(self.config, servers, virtual_nodes, Rc::clone(&self.sample))
    }

    /// Iterates over all sample keys, in groups that have the same replicas.
    pub(super) fn placement(&self) -> impl Iterator<Item = (&[SampleKey], &[SharedServerName])> {
        self.placement_with(self).map(|(keys, replicas, _)| (keys, replicas))
    }

    /// Iterates over all sample keys, in groups that have the same replicas on this ring and on `next`.
    pub(super) fn placement_with<'a>(
        &'a self,
        next: &'a Self,
    ) -> impl Iterator<Item = (&'a [SampleKey], &'a [SharedServerName], &'a [SharedServerName])>
    {
        let (mut start, mut ours, mut theirs) = (0, 0, 0);
        std::iter::from_fn(move || {
            let (was, is) = (self.segments.get(ours)?, next.segments.get(theirs)?);
            let end = was.end.min(is.end);
            ours += usize::from(was.end == end);
            theirs += usize::from(is.end == end);
            let keys = &self.sample[std::mem::replace(&mut start, end)..end];
            Some((keys, &was.replicas[..], &is.replicas[..]))
        })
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

    /// Walks clockwise around the ring from the virtual node with index `first`, and collects distinct servers until
    /// there are enough replicas.
    fn replicas_from(&self, first: usize) -> Vec<SharedServerName> {
        let (before, after) = self.virtual_nodes.split_at(first);
        let mut replicas = Vec::with_capacity(self.replica_count());
        for (_, server) in after.iter().chain(before) {
            if replicas.len() == self.replica_count() {
                break;
            }
            if self.is_new_replica(server, &replicas) {
                replicas.push(Rc::clone(server));
            }
        }
        replicas
    }

    /// Returns the servers that replicate `key`. This works for any key, not just the sample keys.
    pub(super) fn replicas_of(&self, key: &str) -> Reply {
        let (first, _) = self.first_virtual_node(position(key));
        match &self.replicas_from(first)[..] {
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
            let groups = self
                .placement()
                .filter(|(_, replicas)| replicas.iter().any(|replica| **replica == server));
            (name.to_string(), groups.map(|(keys, _)| keys.len()).sum())
        };
        Reply::Distribution(self.servers.keys().map(count).collect())
    }

    /// Counts the sample keys whose replicas would change if this ring were replaced by `next`.
    pub(super) fn affected_by(&self, next: &Self) -> usize {
        let groups = self.placement_with(next).filter(|(_, was, is)| self.replicas_differ(was, is));
        groups.map(|(keys, ..)| keys.len()).sum()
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
    fn every_sample_key_is_placed_once_and_as_a_lookup_places_it() {
        for flaw in [None, Some(crate::Flaw::ModuloNHashing)] {
            let empty = HashRing::new(Config { keys: 1_000, flaw, ..Config::default() });
            let [before, next] = [&["a", "b", "c", "d"][..], &["a", "c", "e"]].map(|names| {
                let server = |name: &&str| ((*name).into(), Weight { thousandths: 100 });
                empty.with(names.iter().map(server).collect())
            });
            let mut numbers = Vec::new();
            for (keys, was, is) in before.placement_with(&next) {
                for SampleKey { number, .. } in keys {
                    for (ring, replicas) in [(&before, was), (&next, is)] {
                        let names = replicas.iter().map(ToString::to_string).collect();
                        assert_eq!(
                            ring.replicas_of(&format!("key_{number}")),
                            Reply::Replicas(names)
                        );
                    }
                    numbers.push(*number);
                }
            }
            assert!(numbers.into_iter().sorted().eq(0..1_000));
        }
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
