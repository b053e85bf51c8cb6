//! A key-value store with a write-ahead log, on a file system that loses unsynced data in a crash.
//!
//! `README.md`, which `sim list write_ahead_log` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! A change that was acknowledged to a client survives every crash (*durability*). After a crash, the store reflects
//! exactly a prefix of the log, with no partial changes. The log does not grow without bound.
//!
//! # How it works
//!
//! Each change is appended to the log. Once the entry is synced, it is applied to the store and acknowledged. A
//! periodic *checkpoint* writes the whole store to a temporary file, syncs it, and renames it over the previous
//! *snapshot*. The rename is the commit point: from then on the log starts after the snapshot, and the segments that
//! the snapshot covers are removed.
//!
//! Recovery loads the snapshot and replays the log entries that follow it, stopping at the first incomplete entry. None
//! of the later entries can have been acknowledged, so the log is truncated at that point before anything new is
//! written. Without this truncation, the next recovery would either stop at the same incomplete entry or replay the
//! stale entries that follow it.
//!
//! A process that is killed leaves its unsynced changes in the page cache, where they look durable to the next one.
//! Recovery therefore syncs the directory before it removes a segment that the snapshot covers, and syncs the replayed
//! entries before it serves requests.
//!
//! After a failed sync, the operating system marks the affected pages as clean even though they never reached the disk,
//! so retrying the sync would succeed without writing anything. Before it syncs again, the store therefore rewrites
//! every entry that is not known to be durable.
//!
//! # Differences from the paper
//!
//! * ARIES logs page updates, and undoes the updates made by uncommitted transactions. In this implementation, each log
//!   entry is a whole transaction and is applied only once it is durable, so there is nothing to undo.
//! * An ARIES checkpoint only records the dirty pages, and does not block requests. Here a checkpoint writes the whole
//!   store while requests wait.

mod checkpoint;
mod checks;
mod flaw;
mod format;
mod highlight;
mod log;
mod recovery;
mod renames;
mod rules;
mod subject;
#[cfg(test)]
mod testing;
mod usage;

use std::num::NonZeroU32;

use sim_core::files::{FileOperation, RecoveredFiles};
use sim_core::protocol::{StorageFormat, SyncOutcome, Tag};
use sim_protocol_parts::kv::{Command, Kv, Output};
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::state::{Operation, ReplicatedStateMachine};

pub use self::checks::{BoundedLogLength, NoLostWrites, PrefixConsistentRecovery};
pub use self::flaw::Flaw;
pub use self::format::Entry;
pub use self::subject::WriteAheadLogSubject;

sim_protocol_parts::engine!(WriteAheadLogSubject);

/// The settings of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The number of entries between checkpoints.
    pub checkpoint_every: NonZeroU32,
    /// The known bug to switch on, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let checkpoint_every = const { NonZeroU32::new(1_000).expect("1000 is not zero") };
        Self { checkpoint_every, flaw: None }
    }
}

/// The store and its log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct WriteAheadLog {
    config: Config,
    /// The result of applying all entries that are known to be durable.
    state: ReplicatedStateMachine<Kv>,
    /// Appended entries that are not known to be durable, oldest first.
    waiting: VecDeque<Entry>,
    /// The first log sequence number of each segment. New entries go into the last segment.
    segments: Vec<u64>,
    /// The sequence number of the last entry that the snapshot covers.
    snapshot: u64,
    /// The files that were on disk when this process started. This field is empty once recovery has read them.
    found: RecoveredFiles,
}

impl WriteAheadLog {
    /// Returns the result of applying all entries that are known to be durable.
    #[must_use]
    pub const fn state(&self) -> &ReplicatedStateMachine<Kv> {
        &self.state
    }
}

impl Protocol for WriteAheadLog {
    type Config = Config;
    type Message = Never;
    type Timer = Never;
    type Request = Command;
    type Reply = Output;
    type Record = FileOperation;

    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        Self {
            config,
            state: ReplicatedStateMachine::default(),
            waiting: VecDeque::new(),
            segments: Vec::new(),
            snapshot: 0,
            found: RecoveredFiles::default(),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<FileOperation>) {
        self.found = found.into();
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.recover(cx);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, command: Command) {
        if let Some(output) = self.state.machine().read(&command) {
            cx.reply(id, output);
        } else if self.state.sessions().is_past(id) {
            cx.reached("duplicate_request_answered");
            self.state.sessions().output(id).into_iter().for_each(|output| cx.reply(id, *output));
        } else if self.waiting.iter().all(|entry| entry.operation.id != id) {
            self.append(cx, Operation { id, command });
        }
    }

    fn on_disk(&mut self, cx: &mut Context<Self>, done: SyncOutcome) {
        match done {
            SyncOutcome::Synced(Tag(lsn)) => self.on_durable(cx, lsn),
            SyncOutcome::Failed(_) => self.on_sync_failure(cx),
        }
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, message: Never) {
        match message {}
    }
}
