//! Service discovery: services register with a lease, and clients watch the list of them, as in etcd and Consul.
//!
//! # Guarantees
//!
//! The list names no service that has been silent for longer than its lease. A client that watches is told of the first
//! change since it was last told the list, also if that came before it asked. A change that a client was told of survives a
//! crash of the registry.
//!
//! # How it works
//!
//! The first node is the registry, all others are services. Each service registers a key: the second node `x`, the third
//! one `y`. It sends a sign of life three times in the length of a lease. When the registry has heard nothing from a service
//! for that long, it removes its key.
//!
//! The registry remembers what it told each client last. A client that watches gets a reply as soon as the list is another
//! one. This memory does not survive a restart, so the first watch after a restart returns at once.
//!
//! # Assumptions
//!
//! Nodes crash and restart with their disks; messages are lost, delayed, duplicated and reordered. The registry is one node:
//! the lock service shows how Raft replicates such a table.
//!
//! # Differences from the systems
//!
//! * There a key has a value, such as an address, and a client names the revision after which it watches.
//!
//! # Read first
//!
//! Cary Gray and David Cheriton, *Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache Consistency*
//! (SOSP 1989).

mod checks;
mod early;
mod flaw;
mod rules;
mod server;
mod subject;
mod wire;

use sim_protocol_parts::prelude::*;

pub use self::checks::{Discovered, Leased, Remembers, UpToDate};
pub use self::flaw::Flaw;
pub use self::server::Registry;
pub use self::subject::ServiceDiscovery;
pub use self::wire::{Change, List, Message, Request, Timer};

sim_protocol_parts::engine!(ServiceDiscovery);

/// The registry: the first node. All others are services.
pub const REGISTRY: NodeId = NodeId(0);

/// The settings of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The silence after which a service is removed.
    pub lease: Duration,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self { lease: Duration::from_secs(1), flaw: None }
    }
}

/// A node: the registry or a service.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Discovery {
    /// Has the list of the services.
    Registry(Registry),
    /// Renews its lease.
    Service(Config),
}

impl Discovery {
    fn renew(config: Config, cx: &mut Context<Self>) {
        cx.send(REGISTRY, Message::Renew);
        cx.set_timer(Timer::Renew, Duration::from_nanos(config.lease.as_nanos() / 3));
    }
}

impl Protocol for Discovery {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = List;
    type Record = Change;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        if me == REGISTRY { Self::Registry(Registry::new(config)) } else { Self::Service(config) }
    }

    fn restore(&mut self, found: Recovered<Change>) {
        if let Self::Registry(registry) = self {
            found.records().for_each(|change| registry.apply(change, Time::ZERO));
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        match self {
            Self::Registry(registry) => registry.begin_leases(cx),
            Self::Service(config) => Self::renew(*config, cx),
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, Message::Renew: Message) {
        if let Self::Registry(registry) = self {
            registry.on_renewal(cx, from);
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Self::Registry(registry), Timer::Lease(_)) => registry.end_leases(cx),
            (Self::Service(config), Timer::Renew) => Self::renew(*config, cx),
            _ => {}
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        match self {
            Self::Registry(registry) => registry.on_request(cx, id, request),
            Self::Service(_) => cx.redirect(id, Some(REGISTRY)),
        }
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Registry(_) => "registry",
            Self::Service(_) => "service",
        }
    }
}
