//! Requests, messages, timers and records.

use sim_protocol_parts::prelude::*;

/// A client's request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Request {
    /// Returns the current list.
    #[debug("list")]
    List,
    /// Returns the list as soon as it differs from the one that the client last received.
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

/// The key of a service: `x` for the second node, `y` for the third one.
pub(super) const fn key(service: NodeId) -> Key {
    Key(service.0.saturating_sub(1))
}

/// Uses the script syntax for expected replies, such as `x,y`.
impl fmt::Debug for ServiceList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.is_empty() {
            return f.write_str("none");
        }
        write!(f, "{:?}", self.0.iter().format(","))
    }
}
