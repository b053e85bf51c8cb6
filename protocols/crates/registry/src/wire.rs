//! Requests, messages, timers and records.

use sim_protocol_parts::prelude::*;

/// A client's request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Request {
    /// Requests the current list of registered services.
    #[debug("list")]
    List,
    /// Waits until the list of services differs from the list that the client last received, and then returns the new
    /// list.
    #[debug("watch")]
    Watch,
}

/// The keys of the registered services.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct ServiceList(pub BTreeSet<Key>);

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
pub enum Message {
    /// A heartbeat, which registers the sender or renews its lease.
    Renew,
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The service's next heartbeat is due.
    Renew,
    /// The given service's lease has expired.
    Lease(NodeId),
}

/// A change to the service list, as stored on the registry's disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RegistryChange {
    /// A service has registered.
    Added(NodeId),
    /// A service's lease has expired.
    Removed(NodeId),
}

/// Returns the key under which a service node is registered: `x` for node 1, `y` for node 2, and so on.
pub(super) const fn key(service: NodeId) -> Key {
    Key(service.0.saturating_sub(1))
}

/// Formats the list the way that an expected reply is written in a scenario's script, such as `x,y`.
impl fmt::Debug for ServiceList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.is_empty() {
            return f.write_str("none");
        }
        write!(f, "{:?}", self.0.iter().format(","))
    }
}
