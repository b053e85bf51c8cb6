//! A key-value store behind a write-ahead log, on a disk of files that loses unsynced data.
//!
//! # Guarantees
//!
//! A change that was confirmed to a client survives every crash (*durable*). After a crash the
//! store has the changes of a prefix of the log, each of them whole, and no others. The log does
//! not grow without bound.
//!
//! # How it works
//!
//! Each change is appended to the log as an entry. Once the entry is synced it is applied to the
//! store, and its client gets a reply. From time to time a *checkpoint* writes the whole store to a
//! file with a temporary name; once that is synced, the file is renamed to replace the last
//! *snapshot*. The rename is the marker: from then on the log begins behind the snapshot, and the
//! log segments that it covers are removed.
//!
//! Recovery reads the snapshot and replays the log behind it, up to the first entry that is not
//! whole. No entry behind that one was confirmed, and all of them are cut off before a new one is
//! written: otherwise the next recovery would stop at the same gap, or go on with the entries
//! behind it.
//!
//! A failed sync leaves pages that are marked as clean but are not on disk; a second sync finds
//! nothing to write, and succeeds. So all entries that are not known to be durable are written
//! again, and then synced.
//!
//! # Assumptions
//!
//! One node; several nodes are independent stores, each with its own log. A sector is written as a whole, or as its first
//! half, and does not rot: a log alone cannot tell a synced entry that rotted from one that was
//! never synced. That takes copies on other nodes (Alagappan et al. 2018).
//!
//! # Differences from the paper
//!
//! * ARIES logs changes of pages, and undoes those of uncommitted transactions. Here an entry is a
//!   whole transaction, and is applied once it is durable: there is nothing to undo.
//! * ARIES does not stop for a checkpoint, which only notes the dirty pages. Here a checkpoint
//!   writes the whole store, and requests wait.
//!
//! # Read first
//!
//! C. Mohan et al., *ARIES: A Transaction Recovery Method*, ACM TODS 17 (1992), §1 and §5. On the
//! faults of disks: Thanumalayan Pillai et al., *All File Systems Are Not Created Equal*, OSDI
//! 2014; Anthony Rebello et al., *Can Applications Recover from fsync Failures?*, USENIX ATC 2020;
//! Ramnatthan Alagappan et al., *Protocol-Aware Recovery for Consensus-Based Storage*, FAST 2018.

mod checkpoint;
mod checks;
pub mod flaw;
mod format;
mod log;
mod recovery;
mod released;
mod rules;
mod subject;
#[cfg(test)]
mod testing;

use std::num::NonZeroU32;

use sim_core::files::{Call, Files};
use sim_core::protocol::{DiskDone, Medium, Tag};
use sim_protocol_parts::kv::{Command, Kv, Output};
use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::state::{Operation, State};

pub use self::checks::{AnsweredIsKept, LogStaysShort, RecoversThePast};
pub use self::format::Entry;
pub use self::released::Flaw;
pub use self::subject::LoggedKv;

sim_protocol_parts::engine!(LoggedKv);

/// The settings of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The number of entries between checkpoints.
    pub checkpoint_every: NonZeroU32,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let checkpoint_every = const { NonZeroU32::new(1_000).expect("it is not zero") };
        Self { checkpoint_every, flaw: None }
    }
}

/// The store and its log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct WriteAheadLog {
    config: Config,
    /// Its flaw, if any.
    flaw: Option<flaw::Flaw>,
    /// The store after all entries that are known to be durable.
    state: State<Kv>,
    /// Appended entries that are not known to be durable, oldest first.
    waiting: VecDeque<Entry>,
    /// The log segments, each by its first entry. New entries go into the last one.
    segments: Vec<u64>,
    /// The last entry that the snapshot covers.
    snapshot: u64,
    /// The files of the previous process, until recovery has read them.
    found: Files,
}

impl WriteAheadLog {
    /// The store after all entries that are known to be durable.
    #[must_use]
    pub const fn state(&self) -> &State<Kv> {
        &self.state
    }
}

impl Protocol for WriteAheadLog {
    type Config = Config;
    type Message = Never;
    type Timer = Never;
    type Request = Command;
    type Reply = Output;
    type Record = Call;

    const DISK: Medium<Call> = Medium::FILES;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        Self {
            config,
            flaw: released::flaw_of(cluster.mutant(me), config.flaw),
            state: State::default(),
            waiting: VecDeque::new(),
            segments: Vec::new(),
            snapshot: 0,
            found: Files::default(),
        }
    }

    fn restore(&mut self, found: Recovered<Call>) {
        self.found = found.into();
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.recover(cx);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, command: Command) {
        if let Some(output) = self.state.machine().read(&command) {
            cx.reply(id, output);
        } else if self.state.sessions().is_past(id) {
            cx.reached("answered_again");
            self.state.sessions().output(id).into_iter().for_each(|output| cx.reply(id, *output));
        } else if self.waiting.iter().all(|entry| entry.operation.id != id) {
            self.append(cx, Operation { id, command });
        }
    }

    fn on_disk(&mut self, cx: &mut Context<Self>, done: DiskDone) {
        match done {
            DiskDone::Synced(Tag(lsn)) => self.on_durable(cx, lsn),
            DiskDone::Failed(_) => self.on_sync_failure(cx),
        }
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, message: Never) {
        match message {}
    }
}
