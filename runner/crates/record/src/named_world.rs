//! The world of a run, with the names of its nodes and clients.

use std::collections::BTreeSet;
use std::fmt;

use sim_core::events::Process;
use sim_core::id::{ClientId, NodeId, NodeSet};
use sim_core::world::{Endpoint, World};
use sim_core::{Seat, Time};

use sim_text::names::Names;

/// The names and the world of a run.
pub(crate) struct NamedWorld {
    pub(crate) names: Names,
    pub(crate) world: World,
    /// Whether values print in full, also those that are long.
    in_full: bool,
}

impl NamedWorld {
    pub(crate) const fn new(names: Names, world: World) -> Self {
        Self { names, world, in_full: false }
    }

    /// The world of a seed, given the names of its scenario. Further nodes continue these.
    pub(crate) fn drawn(names: &Names, world: World) -> Self {
        Self::new(names.clone().continued(world.nodes), world)
    }

    /// A world without names: nodes print as their identities.
    pub(crate) fn anonymous() -> Self {
        Self::new(Names::new(Vec::new()), World::calm(u32::MAX, Time::ZERO))
    }

    /// The same, with values in full.
    pub(crate) fn in_full(self) -> Self {
        Self { in_full: true, ..self }
    }

    pub(crate) fn seat(&self, seat: Seat) -> String {
        self.names.seat(seat, &self.world)
    }

    pub(crate) fn node(&self, node: NodeId) -> String {
        self.names.node(node)
    }

    pub(crate) fn endpoint(&self, end: Endpoint) -> String {
        self.names.endpoint(end, &self.world)
    }

    /// A value as the protocol prints it, with the names of this world.
    pub(crate) fn print(&self, value: &dyn fmt::Debug) -> String {
        let text = self.names.format(format_args!("{value:?}"));
        let whole = self.in_full.then(|| self.names.format(format_args!("{value:#?}")));
        // Most values print the same either way, but for line breaks and the commas before them.
        let says = |text: &str| -> String {
            text.chars().filter(|letter| !letter.is_whitespace() && *letter != ',').collect()
        };
        whole.filter(|whole| says(whole) != says(&text)).unwrap_or(text)
    }

    /// The state of a process, as a tree of lines.
    pub(crate) fn state(&self, process: &Process<'_>) -> String {
        self.names.format(format_args!("{:#?}", process.state))
    }

    /// `A,B,c1`, in the order of the nodes: a swarm shuffles them.
    pub(crate) fn group(&self, ends: &[Endpoint]) -> String {
        let ends: BTreeSet<Endpoint> = ends.iter().copied().collect();
        joined(ends.into_iter().map(|end| self.endpoint(end)))
    }

    /// `A,B`.
    pub(crate) fn seats(&self, seats: &[Seat]) -> String {
        joined(seats.iter().map(|&seat| self.seat(seat)))
    }

    /// `A,B`.
    pub(crate) fn set(&self, nodes: &NodeSet) -> String {
        joined(nodes.iter().map(|node| self.node(node)))
    }

    /// Whether every node is among them.
    pub(crate) fn has_all_nodes(&self, ends: &[Endpoint]) -> bool {
        (0..self.world.seats()).all(|seat| ends.contains(&Endpoint::Seat(Seat(seat))))
    }

    /// The names of all nodes.
    pub(crate) fn introduction(&self) -> String {
        let nodes = (0..self.world.nodes).map(|node| self.node(NodeId(node)));
        nodes.collect::<Vec<_>>().join(", ")
    }

    /// The ends of links with this name. A node with a twin has several.
    pub(crate) fn ends_called(&self, name: &str) -> Vec<Endpoint> {
        if let Some(client) = client(name) {
            return vec![Endpoint::Client(client)];
        }
        let node = find_node(&self.names, name);
        let seats = (0..self.world.seats()).map(Seat);
        let called = seats
            .filter(|&seat| Some(self.world.identity(seat)) == node || self.seat(seat) == name);
        called.map(Endpoint::Seat).collect()
    }
}

/// The node of a name or of a printed identity.
pub(crate) fn find_node(names: &Names, name: &str) -> Option<NodeId> {
    let name = name.strip_suffix('\'').unwrap_or(name);
    let identity = || {
        let number: u32 = name.strip_prefix('n')?.parse().ok()?;
        ((number as usize) < names.len()).then_some(NodeId(number))
    };
    names.find(name).or_else(identity)
}

/// The client with this name.
pub(crate) fn client(name: &str) -> Option<ClientId> {
    let number: u32 = name.strip_prefix('c')?.parse().ok()?;
    number.checked_sub(1).map(ClientId)
}

fn joined(names: impl Iterator<Item = String>) -> String {
    names.collect::<Vec<_>>().join(",")
}
