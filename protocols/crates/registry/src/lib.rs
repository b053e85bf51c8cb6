//! Service discovery as in etcd and Consul: services register with a lease, and clients watch the service list.
//!
//! `README.md`, which `sim list registry` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! The service list never includes a service whose last heartbeat is older than its lease period. A watch reports the
//! first change since the client last received the list, even if the change happened before the watch request arrived.
//! Once a change has been reported to a client, it survives a crash of the registry.
//!
//! # How it works
//!
//! The first node is the registry, and all other nodes are services. Each service registers a key: `x` for the second
//! node, `y` for the third, and so on. A service sends three heartbeats per lease period. If the registry receives no
//! heartbeat from a service for a whole period, it removes that service's key.
//!
//! The registry remembers the last list that it sent to each client, and answers the client's watch request as soon as
//! the current list differs from it.
//!
//! # Differences from the systems
//!
//! * In etcd and Consul, a key has a value such as an address, and a client specifies the revision from which to watch.

mod checks;
mod early;
mod flaw;
mod highlight;
mod renames;
mod rules;
mod server;
mod subject;
mod usage;
mod wire;

use sim_protocol_parts::prelude::*;

pub use self::checks::{
    EventualDiscovery, NoExpiredServices, NoMissedNotifications, RegistryDurability,
};
pub use self::flaw::Flaw;
pub use self::server::Registry;
pub use self::subject::RegistrySubject;
pub use self::wire::{Message, RegistryChange, Request, ServiceList, Timer};

sim_protocol_parts::engine!(RegistrySubject);

/// The ID of the registry, which is always the first node. All other nodes are services.
pub const REGISTRY: NodeId = NodeId(0);

/// The settings of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// How long a service stays listed without a heartbeat.
    pub lease: Duration,
    /// The known bug to switch on, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self { lease: Duration::from_secs(1), flaw: None }
    }
}

/// A node: the registry or a service.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum DiscoveryNode {
    /// Maintains the service list.
    Registry(Registry),
    /// A service. All it does is renew its lease periodically.
    Service(Config),
}

impl DiscoveryNode {
    fn renew(config: Config, cx: &mut Context<Self>) {
        cx.send(REGISTRY, Message::Renew);
        cx.set_timer(Timer::Renew, Duration::from_nanos(config.lease.as_nanos() / 3));
    }
}

impl Protocol for DiscoveryNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = ServiceList;
    type Record = RegistryChange;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        if me == REGISTRY { Self::Registry(Registry::new(config)) } else { Self::Service(config) }
    }

    fn restore(&mut self, found: RecoveredRecords<RegistryChange>) {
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

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Registry(_) => "registry",
            Self::Service(_) => "service",
        }
    }
}
