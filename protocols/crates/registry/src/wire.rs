//! Requests, messages, timers and records.

use sim_protocol_parts::prelude::*;

/// A client's request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Request {
    /// The list as it is.
    #[debug("list")]
    List,
    /// The list as soon as it is another one than the client was told last.
    #[debug("watch")]
    Watch,
}

/// The keys of the registered services.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct List(pub BTreeSet<Key>);

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
pub enum Message {
    /// A service is up, and registers or renews its lease.
    Renew,
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The next sign of life is due.
    Renew,
    /// This service has been silent for the length of its lease.
    Lease(NodeId),
}

/// A record on the disk of the registry: a change of the list.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Change {
    /// A service has registered.
    Added(NodeId),
    /// The lease of a service is over.
    Removed(NodeId),
}

/// The key of a service: `x` for the second node, `y` for the third one.
pub(super) const fn key(service: NodeId) -> Key {
    Key(service.0.saturating_sub(1))
}

/// The syntax of expected replies in scripts: `x,y`.
impl fmt::Debug for List {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.is_empty() {
            return f.write_str("none");
        }
        write!(f, "{:?}", self.0.iter().format(","))
    }
}
