//! Messages and disk records.

use sim_protocol_parts::kv::{Kv, Output};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::RingChange;

/// The value of a key, and the sessions of the clients that wrote it. Both are transferred together when the key moves
/// to another node.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct KeyEntry {
    /// The value of the key.
    pub(super) kv: Kv,
    /// The sessions of the clients that wrote the key.
    pub(super) sessions: Sessions<Output>,
}

/// A message between nodes. Each message identifies the version of the ring that it belongs to.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// The membership manager announces a change to the ring.
    Ring(RingChange),
    /// Transfers keys to their new owner.
    #[debug("Parcel({ring}, {entries:?})")]
    Parcel {
        /// The ring's version number.
        ring: u64,
        /// The transferred keys and their entries.
        entries: Rc<BTreeMap<Key, KeyEntry>>,
    },
    /// Acknowledges that a `Parcel` has been stored on disk.
    #[debug("Received({ring})")]
    Received {
        /// The ring's version number.
        ring: u64,
    },
    /// Tells the membership manager that the sender has finished all of its key transfers.
    #[debug("Settled({ring})")]
    Settled {
        /// The ring's version number.
        ring: u64,
    },
}

/// A node's timers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// An acknowledgement is overdue.
    Retry,
}

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// The ring's membership changed.
    Ring(RingChange),
    /// A key was written.
    #[debug("Entry({key:?} = {entry:?})")]
    Entry {
        /// The key that was written.
        key: Key,
        /// The key's new entry.
        entry: KeyEntry,
    },
    /// Keys were received from their previous owner.
    #[debug("Parcel({from}, {entries:?})")]
    Parcel {
        /// The previous owner of the keys.
        from: NodeId,
        /// The transferred keys and their entries.
        entries: Rc<BTreeMap<Key, KeyEntry>>,
    },
    /// The given node has acknowledged the keys that were transferred to it, so this node deletes its own copies of
    /// them.
    #[debug("Received({_0})")]
    Received(NodeId),
}

impl fmt::Debug for KeyEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kv.iter().next() {
            Some((_, value)) => write!(f, "{}", StoredValue::of(value)),
            None => f.write_str("nothing"),
        }
    }
}
