//! Messages, and records on disk.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::List;

use super::STORE;

/// The name of a data file. Each file has a new one, and never changes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{by:?}.{number}")]
pub struct File {
    /// The query engine that wrote it.
    pub by: NodeId,
    /// Its number there.
    pub number: u64,
}

/// The data file of each partition.
pub type Files = BTreeMap<Key, File>;

/// A snapshot of the table.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Snapshot {
    /// The number of commits so far.
    pub number: u64,
    /// The snapshot that its writer had loaded.
    pub parent: u64,
    /// Its files.
    pub files: Rc<Files>,
}

/// An attempt to execute a request.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Attempt {
    /// The request.
    pub id: RequestId,
    /// The engine that makes it.
    pub by: NodeId,
    /// Its number there.
    pub number: u64,
}

impl Attempt {
    /// The store's scan for orphans that begins at this time. It belongs to no request: those are numbered from 1.
    pub(super) const fn scan(now: Time) -> Self {
        Self { id: RequestId { client: ClientId(0), number: 0 }, by: STORE, number: now.as_nanos() }
    }
}

impl fmt::Debug for Attempt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self { by: STORE, number, .. } => write!(f, "scan at {}", Duration::from_nanos(number)),
            Self { id, by, number } => write!(f, "{id} {by:?}.{number}"),
        }
    }
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
pub enum Message {
    /// An engine or the store asks the catalogue for the current snapshot.
    Load(Attempt),
    /// The snapshot; and the attempt that committed this request, if one did.
    Loaded(Attempt, Snapshot, Option<Attempt>),
    /// An engine reads files.
    Read(Attempt, Vec<File>),
    /// Their contents; `None` for a file that was removed.
    Contents(Attempt, Vec<Option<List>>),
    /// An engine writes files.
    Write(Attempt, Vec<(File, List)>),
    /// The files are durable.
    Written(Attempt),
    /// The catalogue is to replace the parent of this snapshot by it.
    Commit(Attempt, Snapshot),
    /// It did.
    Committed(Attempt),
    /// The parent was no longer the current snapshot.
    Conflict(Attempt),
    /// The files of a commit that failed are not needed.
    Delete(Vec<File>),
    /// The store asks the catalogue which files are in use.
    ListUsed,
    /// Those of the current snapshot.
    Used(Rc<Files>),
}

/// A timer of the store.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// Orphan files are looked for.
    Clean,
}

/// A record on disk.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Record {
    /// The catalogue has a new current snapshot.
    Snapshot(Attempt, Snapshot),
    /// The store has a file.
    File(File, List),
    /// The store has removed it.
    Removed(File),
}
