//! Messages, and records on disk.

use sim_protocol_parts::kv::{Kv, Output};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::Change;

/// A key with its value and client sessions, as it moves between nodes.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Entry {
    /// The value of the key.
    pub(super) kv: Kv,
    /// The sessions of the clients that wrote the key.
    pub(super) sessions: Sessions<Output>,
}

/// A message between nodes. All but the first name the ring that they belong to.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// The keeper announces a change of the ring.
    Ring(Change),
    /// A node sends another one the keys that it owns now.
    #[debug("Parcel({ring}, {entries:?})")]
    Parcel {
        /// The number of the ring.
        ring: u64,
        /// The keys.
        entries: Rc<BTreeMap<Key, Entry>>,
    },
    /// A node has a parcel on disk.
    #[debug("Received({ring})")]
    Received {
        /// The number of the ring.
        ring: u64,
    },
    /// A node has all keys that it owns, and no others.
    #[debug("Settled({ring})")]
    Settled {
        /// The number of the ring.
        ring: u64,
    },
}

/// A timer of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// An acknowledgement is overdue.
    Retry,
}

/// A record on the disk of a node.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// A change of the ring.
    Ring(Change),
    /// A key was written.
    #[debug("Entry({key:?} = {entry:?})")]
    Entry {
        /// The key.
        key: Key,
        /// Its new entry.
        entry: Entry,
    },
    /// A parcel arrived.
    #[debug("Parcel({from}, {entries:?})")]
    Parcel {
        /// The sender.
        from: NodeId,
        /// The keys.
        entries: Rc<BTreeMap<Key, Entry>>,
    },
    /// This node has acknowledged its parcel, so its keys are deleted here.
    #[debug("Received({_0})")]
    Received(NodeId),
}

impl fmt::Debug for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kv.iter().next() {
            Some((_, value)) => write!(f, "{value}"),
            None => f.write_str("nothing"),
        }
    }
}
