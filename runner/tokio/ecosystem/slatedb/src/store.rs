//! A key-value store backed by a single SlateDB writer. The underlying object store is kept outside the node, so it
//! survives crashes.

use std::cell::RefCell;
use std::sync::Arc;
use std::time::Duration;

use serde::Deserialize;
use sim_core::NodeId;
use sim_core::client::SingleReplyClient;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::{MessageKindId, StorageFormat};
use sim_core::subject::{OperationTable, OperationsOf, Property, Subject};
use sim_protocol_parts::kv::{self, Command, Kv, Output};
use sim_runner::Catalogue;
use sim_tokio::{Packet, clients};

use crate::slatedb::Db;
use crate::slatedb::config::{DurabilityLevel, ReadOptions};
use crate::slatedb::object_store::ObjectStore;
use crate::slatedb::object_store::memory::InMemory;
use crate::slatedb::object_store::throttle::{ThrottleConfig, ThrottledStore};

thread_local! {
    /// The object store of the current run. A thread-local works because each run has its own thread. The store is not
    /// accessed through the simulated network, so network faults do not affect it.
    static BUCKET: RefCell<Arc<InMemory>> = RefCell::default();
}

#[derive(Clone, Default, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Config {
    /// The size at which a memtable is flushed.
    memtable_bytes: usize,
}

async fn serve(node: Node<SlateDbSubject>) {
    if !node.has_crashed() {
        BUCKET.take();
    }
    let wait_put_per_call = Duration::from_millis(5 + node.choose(60));
    let latency = ThrottleConfig { wait_put_per_call, ..ThrottleConfig::default() };
    let bucket: Arc<dyn ObjectStore> = BUCKET.with_borrow(Arc::<InMemory>::clone);
    let bucket = Arc::new(ThrottledStore::new(bucket, latency));
    let mut settings = crate::settings();
    settings.l0_sst_size_bytes = node.config().memtable_bytes;
    settings.l0_flush_parallelism = 1;
    settings.flush_interval = Some(Duration::from_millis(20));
    let db = Db::builder("db", bucket).with_settings(settings).build().await;
    let db = db.expect("the bucket never fails");
    clients::answer(&node, |_| NodeId(0), move |_, command| handle(db.clone(), command));
}

async fn handle(db: Db, command: Command) -> Option<Output> {
    let key = format!("{:?}", command.key());
    match command {
        Command::Put { value, .. } => {
            crate::put_durably(&db, &key, &value.to_be_bytes()).await.ok().map(|()| Output::Done)
        }
        Command::Get { .. } => {
            let durable = ReadOptions::default().with_durability_filter(DurabilityLevel::Remote);
            let Some(bytes) = db.get_with_options(key, &durable).await.ok()? else {
                return Some(Output::Absent);
            };
            Some(Output::Value(u64::from_be_bytes(
                bytes[..].try_into().expect("a value has 8 bytes"),
            )))
        }
        _ => None,
    }
}

/// Describes the SlateDB store to `sim`.
struct SlateDbSubject;

impl Program for SlateDbSubject {
    type Config = Config;
    type Message = Packet;
    type Request = Command;
    type Reply = Output;
    type Record = FileOperation;
    type State = ();
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        sim_tokio::run(node.clone(), &["writer"], serve(node)).await;
    }

    fn kind(packet: &Packet) -> MessageKindId {
        packet.kind()
    }
}

impl Subject for SlateDbSubject {
    type Protocol = Process<Self>;
    type Client = SingleReplyClient<Process<Self>>;

    const NAME: &'static str = "slatedb";
    const GUARANTEE: &'static str = "a durable write is never lost";
    const MESSAGES: &'static [&'static str] = Packet::KINDS;
    const TIMERS: &'static [&'static str] = &["Sleep"];
    const OPERATIONS: OperationsOf<Self> =
        OperationTable { names: &["put", "get"], ..kv::OPERATIONS };
    const PROPERTIES: &'static [Property<Self>] = &[kv::linearizability(Kv::linearizable)];
}

pub(crate) fn catalogue() -> Catalogue {
    Catalogue::empty().with::<SlateDbSubject>()
}
