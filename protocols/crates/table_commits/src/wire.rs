//! Messages, timers and disk records.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::List;

use super::STORE;

/// The unique name of an immutable data file.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{by:?}.{number}")]
pub struct FileId {
    /// The query engine that wrote the file.
    pub by: NodeId,
    /// A number that is unique among the files written by the query engine `by`.
    pub number: u64,
}

/// The data file of each partition.
pub type Files = BTreeMap<Key, FileId>;

/// A snapshot of the table.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Snapshot {
    /// The snapshot's sequence number, which equals the number of commits that it includes.
    pub number: u64,
    /// The number of the snapshot that this one was based on.
    pub parent: u64,
    /// The data files that make up the table.
    pub files: Rc<Files>,
}

/// An attempt to execute a request.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct AttemptId {
    /// The client request being executed.
    pub id: RequestId,
    /// The query engine making the attempt.
    pub by: NodeId,
    /// A number that is unique among the attempts made by the query engine `by`.
    pub number: u64,
}

impl AttemptId {
    /// Creates the ID for a scan for orphaned files that starts at `now`. The ID has request number 0, which is never
    /// used by a client request.
    pub(super) const fn scan(now: Time) -> Self {
        Self { id: RequestId { client: ClientId(0), number: 0 }, by: STORE, number: now.as_nanos() }
    }
}

impl fmt::Debug for AttemptId {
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
    Load(AttemptId),
    /// The reply to `Load`. It contains the current snapshot and, if the client's request has already been committed,
    /// the ID of the attempt that committed it.
    Loaded(AttemptId, Snapshot, Option<AttemptId>),
    /// A query engine asks the store for the contents of the given files.
    Read(AttemptId, Vec<FileId>),
    /// The contents of the requested files, with `None` for any that have been removed.
    Contents(AttemptId, Vec<Option<List>>),
    /// A query engine asks the store to write the given files.
    Write(AttemptId, Vec<(FileId, List)>),
    /// The store confirms that the files sent in `Write` are durable.
    Written(AttemptId),
    /// Asks the catalogue to install this snapshot if its parent is still current.
    Commit(AttemptId, Snapshot),
    /// The commit succeeded.
    Committed(AttemptId),
    /// The commit failed, because the snapshot that it was based on was no longer current.
    Conflict(AttemptId),
    /// Asks the store to delete the files of a failed commit.
    Delete(Vec<FileId>),
    /// The store asks the catalogue which files are in use.
    ListUsed,
    /// The files that the current snapshot references.
    Used(Rc<Files>),
}

/// The object store's timer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// Starts a scan for orphan files.
    Clean,
}

/// A record on disk.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Record {
    /// The catalogue has a new current snapshot.
    Snapshot(AttemptId, Snapshot),
    /// The store has written a file.
    File(FileId, List),
    /// The store has removed a file.
    Removed(FileId),
}
