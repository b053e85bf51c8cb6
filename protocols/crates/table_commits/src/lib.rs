//! Optimistic commits of table snapshots through a catalogue, as in Apache Iceberg.
//!
//! # Guarantees
//!
//! Transactions on a table are strictly serializable: each takes effect at one instant between request and reply, and
//! readers see whole snapshots. The files of the current snapshot are never removed. Clients are served while the
//! catalogue, the object store and one query engine are up.
//!
//! # How it works
//!
//! The first node is the *catalogue*, the second the *object store*, and all others are *query engines*. A table has
//! one data file a partition, and a *snapshot* names them. Files and snapshots never change.
//!
//! * A reader asks the catalogue for the current snapshot, and reads its files.
//! * A writer does the same, writes new files, and asks the catalogue to replace the snapshot that it has read by one
//!   with the new files. The catalogue does so only if that snapshot is still the current one (*compare-and-swap*).
//!   Otherwise there is a *conflict*: the writer deletes its files and executes the transaction again, on the new
//!   snapshot.
//!
//! If the reply to a commit is lost, its state is unknown. The writer sends the same commit again, which succeeds
//! once at most. Another engine, or a writer that has restarted, first learns from the catalogue whether the request
//! is committed.
//!
//! Writers that crash leave files that no snapshot names (*orphans*). The store removes a file when the current
//! snapshot has not had it for the time of `retention`. Until then it may belong to a commit in progress, or a reader
//! may need it. Because replies may be delayed, a snapshot counts as of the time at which the store asked for it.
//!
//! # Assumptions
//!
//! Catalogue and store have disks; engines lose everything in a crash. No node is Byzantine. Messages are lost,
//! delayed, duplicated and reordered. A commit takes less than half of the `retention`: only this depends on clocks.
//!
//! # Differences from Iceberg
//!
//! * Metadata is not a tree of files in the store: the catalogue has the list of files itself. Only the current
//!   snapshot is kept.
//! * A commit that appends rows adds a file there, and may be repeated without reading the table again. Here each
//!   commit replaces the file of its partition, as a copy-on-write update does.
//! * Whether a request is committed is found by the latest request of each client, as streaming writers do with the
//!   checkpoint in the summary of a snapshot. Iceberg itself looks for the metadata file of the commit in the log of
//!   the latest ones.
//!
//! # Read first
//!
//! Apache Iceberg, *Reliability* and *Maintenance* (documentation).

mod catalogue;
mod checks;
mod config;
mod early;
mod engine;
pub mod flaw;
mod released;
mod rules;
mod store;
mod subject;
#[cfg(test)]
mod testing;
mod wire;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::{Found, Transaction};
use sim_protocol_parts::turns::in_turn;

pub use self::catalogue::Catalogue;
pub use self::checks::{FilesExist, LinearHistory};
pub use self::config::Config;
pub use self::engine::Engine;
pub use self::released::Flaw;
pub use self::store::Store;
pub use self::subject::TableCommits;
pub use self::wire::{Attempt, File, Files, Message, Record, Snapshot, Timer};

sim_protocol_parts::engine!(TableCommits);

/// The catalogue: the first node.
pub const CATALOGUE: NodeId = NodeId(0);
/// The object store: the second node. All others are query engines.
pub const STORE: NodeId = NodeId(1);

/// How long a client is redirected to the same engine.
const TURN: Duration = Duration::from_millis(500);

type Cx = Context<Node>;

/// A node.
#[derive(Clone, Debug)]
pub enum Node {
    /// It names the current snapshot.
    Catalogue(Catalogue),
    /// It has the data files.
    Store(Store),
    /// It reads and writes the table for clients.
    Engine(Engine),
}

impl Protocol for Node {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Transaction;
    type Reply = Found;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        let flaw = released::flaw_of(cluster.mutant(me), config.flaw);
        match me {
            CATALOGUE => Self::Catalogue(Catalogue::new(flaw)),
            STORE => Self::Store(Store::new(config, flaw)),
            _ => Self::Engine(Engine::new(me, config, flaw)),
        }
    }

    fn restore(&mut self, found: Recovered<Record>) {
        for record in found.records() {
            match (&mut *self, record) {
                (Self::Catalogue(catalogue), Record::Snapshot(attempt, snapshot)) => {
                    catalogue.keep(attempt, snapshot);
                }
                (Self::Store(store), Record::File(file, list)) => {
                    store.files.insert(file, list);
                }
                (Self::Store(store), Record::Removed(file)) => {
                    store.files.remove(&file);
                }
                _ => {}
            }
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        match self {
            Self::Catalogue(_) => {}
            Self::Store(store) => store.look_for_orphans(cx),
            // Above the numbers that it gave before a crash.
            Self::Engine(engine) => engine.latest = cx.now().as_nanos(),
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, transaction: Transaction) {
        match self {
            Self::Engine(engine) => engine.execute(cx, id, transaction),
            _ => {
                // The choice moves on with time, or a client would be sent to a dead engine forever.
                let turns = usize::try_from(cx.now().as_nanos() / TURN.as_nanos()).unwrap_or(0);
                cx.redirect(id, in_turn(cx, STORE, id.client.index() + turns));
            }
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match self {
            Self::Catalogue(catalogue) => catalogue.handle(cx, from, message),
            Self::Store(store) => store.handle(cx, from, message),
            Self::Engine(engine) => engine.handle(cx, message),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Timer::Clean: Timer) {
        if let Self::Store(store) = self {
            store.look_for_orphans(cx);
        }
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Catalogue(_) => "catalogue",
            Self::Store(_) => "store",
            Self::Engine(_) => "engine",
        }
    }
}
