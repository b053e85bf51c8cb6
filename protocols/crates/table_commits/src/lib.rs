//! A table store that commits snapshots to a catalogue using optimistic concurrency control, as Apache Iceberg does.
//!
//! `README.md`, which `sim list table_commits` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! Transactions on a table are strictly serializable: each takes effect at one instant between request and reply, and
//! readers see whole snapshots. The files of the current snapshot are never removed. Clients are served while the
//! catalogue, the object store and one query engine are up.
//!
//! # How it works
//!
//! The first node is the *catalogue*, the second is the *object store*, and all others are *query engines*. A table has
//! one data file per partition, and a *snapshot* lists those files. Files and snapshots are immutable.
//!
//! * A reader asks the catalogue for the current snapshot, and reads its files.
//! * A writer reads the current snapshot in the same way and writes new files. It then asks the catalogue to switch to
//!   a new snapshot that includes those files. The catalogue does so only if the snapshot that the writer read is still
//!   current (*compare-and-swap*). Otherwise there is a *conflict*, and the writer deletes its files and reruns the
//!   transaction on the latest snapshot.
//!
//! If the reply to a commit is lost, the writer does not know the outcome, so it resends the same commit. This is safe
//! because a commit can succeed at most once. If the request is retried on another engine or after a restart, the
//! engine first asks the catalogue whether the request has already been committed.
//!
//! A writer that crashes leaves behind *orphans*, which are files that no snapshot references. The store removes a file
//! once it has been unreferenced for the `retention` period. Until then, the file may belong to a commit in progress,
//! or a reader may still need it. The catalogue's replies may be delayed, so the store dates each snapshot by when it
//! was requested rather than when it arrived.
//!
//! # Differences from Iceberg
//!
//! * The catalogue holds the file list directly, instead of pointing to a tree of metadata files. Only the current
//!   snapshot is kept.
//! * In Iceberg, an append adds a file and can be retried without rereading the table. Here each commit replaces its
//!   partition's file, like a copy-on-write update.
//! * The catalogue recognises a committed request by remembering each client's latest one, much as streaming writers
//!   store a checkpoint in the snapshot summary. Iceberg itself searches the recent metadata log for the commit's
//!   metadata file.

mod catalogue;
mod checks;
mod config;
mod early;
mod engine;
mod flaw;
mod highlight;
mod renames;
mod rules;
mod store;
mod subject;
#[cfg(test)]
mod testing;
mod usage;
mod wire;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::{ReadResults, Transaction};
use sim_protocol_parts::turns::in_turn;

pub use self::catalogue::Catalogue;
pub use self::checks::{LinearHistory, NoMissingFiles};
pub use self::config::Config;
pub use self::engine::QueryEngine;
pub use self::flaw::Flaw;
pub use self::store::ObjectStore;
pub use self::subject::TableCommitsSubject;
pub use self::wire::{AttemptId, FileId, Files, Message, Record, Snapshot, Timer};

sim_protocol_parts::engine!(TableCommitsSubject);

/// The ID of the catalogue, which is always the first node.
pub const CATALOGUE: NodeId = NodeId(0);
/// The ID of the object store, which is always the second node. All nodes with higher IDs are query engines.
pub const STORE: NodeId = NodeId(1);

/// How long a client's requests are redirected to one query engine before the next engine is chosen.
const REDIRECT_PERIOD: Duration = Duration::from_millis(500);

type Cx = Context<Node>;

/// A node: the catalogue, the object store or a query engine.
#[derive(Clone, Debug)]
pub enum Node {
    /// Stores the current snapshot.
    Catalogue(Catalogue),
    /// Stores the data files.
    Store(ObjectStore),
    /// Reads and writes the table on behalf of clients.
    Engine(QueryEngine),
}

impl Protocol for Node {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Transaction;
    type Reply = ReadResults;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        match me {
            CATALOGUE => Self::Catalogue(Catalogue::new(config.flaw)),
            STORE => Self::Store(ObjectStore::new(config)),
            _ => Self::Engine(QueryEngine::new(me, config)),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        for record in found.records() {
            match (&mut *self, record) {
                (Self::Catalogue(catalogue), Record::Snapshot(attempt, snapshot)) => {
                    catalogue.install(attempt, snapshot);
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
            // Initialise the counter from the clock, so that the engine does not reuse numbers that it assigned before
            // a crash.
            Self::Engine(engine) => engine.latest = cx.now().as_nanos(),
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, transaction: Transaction) {
        match self {
            Self::Engine(engine) => engine.execute(cx, id, transaction),
            _ => {
                // Periodically switch to a different query engine, so that a client is not redirected to a crashed
                // engine forever.
                let turns =
                    usize::try_from(cx.now().as_nanos() / REDIRECT_PERIOD.as_nanos()).unwrap_or(0);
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

    fn kind(message: &Message) -> MessageKindId {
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
