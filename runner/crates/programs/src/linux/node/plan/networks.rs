//! Resolves which nodes a node can reach over the networks of its project, and by which names.
//!
//! A node that is not a service stands for the machine that runs Docker, so it is on every network.

use std::collections::{BTreeMap, BTreeSet};

use sim_compose::{Attachment, Service};
use sim_core::NodeId;

use super::ClusterLayout;

/// What one node can see of the others.
#[derive(Debug, Default)]
pub(crate) struct Peers {
    /// Grouped by node. The first name of a node answers its reverse lookup.
    records: Vec<Record>,
    /// Docker drops the packets between two bridges, so an attempt to connect gets no reply.
    isolated: BTreeSet<NodeId>,
}

#[derive(Debug)]
struct Record {
    name: String,
    node: NodeId,
    /// The place of its network in the order of the lookup, which begins with the links.
    rank: usize,
}

impl Peers {
    pub(crate) fn can_reach(&self, node: NodeId) -> bool {
        !self.isolated.contains(&node)
    }

    /// Returns the names that resolve while only some nodes have names. The first network that has a name answers alone, as in
    /// `Sandbox.ResolveName` of Moby's `daemon/libnetwork/sandbox.go`.
    pub(crate) fn names(&self, has_names: impl Fn(NodeId) -> bool) -> Vec<(&str, NodeId)> {
        let mut records = Vec::from_iter(self.records.iter().filter(|it| has_names(it.node)));
        let mut first = BTreeMap::new();
        for Record { name, rank, .. } in &records {
            let best = first.entry(name.to_ascii_lowercase()).or_insert(*rank);
            *best = (*best).min(*rank);
        }
        let mut seen = BTreeSet::new();
        records.retain(|Record { name, node, rank }| {
            let name = name.to_ascii_lowercase();
            first[&name] == *rank && seen.insert((name, *node))
        });
        records.into_iter().map(|it| (it.name.as_str(), it.node)).collect()
    }
}

impl ClusterLayout<'_> {
    pub(super) fn peers_of(&self, viewer: NodeId) -> Peers {
        let (own, mut peers) = (self.service(viewer), Peers::default());
        for (node, _) in self.nodes() {
            let mut add = |names: Vec<String>, rank| {
                peers.records.extend(names.into_iter().map(|name| Record { name, node, rank }));
            };
            let is_connected = match (own, self.service(node)) {
                (Some(own), Some(other)) => {
                    let mut is_connected = false;
                    for (rank, mine) in (1..).zip(&own.networks) {
                        for theirs in other.networks.iter().filter(|it| it.network == mine.network)
                        {
                            add(self.names_on(node, other, theirs), rank);
                            is_connected = true;
                        }
                    }
                    let links = own.links.iter().filter(|it| is_connected && it.1 == other.name);
                    add(links.map(|(alias, _)| alias.clone()).collect(), 0);
                    is_connected
                }
                (Some(own), None) => {
                    add(self.configured_names(node).collect(), 1);
                    !own.networks.is_empty()
                }
                (None, other) => other.is_none_or(|it| !it.networks.is_empty()),
            };
            peers.isolated.extend((!is_connected && node != viewer).then_some(node));
        }
        peers
    }

    /// Returns a node's host name, and the aliases that the scenario gives it.
    fn configured_names(&self, node: NodeId) -> impl Iterator<Item = String> {
        let host = &self.network.hosts[node.index()];
        [host].into_iter().chain(&self.configs[node.index()].aliases).cloned()
    }

    /// Returns the names of a service on one network, each also with the name of that network. See `getAliases` in Compose's
    /// `pkg/compose/create.go`, and `buildEndpointDNSNames` in Moby's `daemon/container_operations.go`.
    pub(super) fn names_on(&self, node: NodeId, service: &Service, on: &Attachment) -> Vec<String> {
        if !on.has_names() {
            return Vec::new();
        }
        let written = [&service.name, &service.container_name].into_iter().chain(&service.hostname);
        let names =
            Vec::from_iter(self.configured_names(node).chain(written.chain(&on.aliases).cloned()));
        let qualified = Vec::from_iter(names.iter().map(|name| format!("{name}.{}", on.network)));
        [names, qualified].concat()
    }
}
