//! Shared code for the example key-value stores that are built on published crates.

use std::fmt::Debug;
use std::future::Future;
use std::marker::PhantomData;
use std::path::Path;
use std::process::ExitCode;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use sim_core::client::SingleReplyClient;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::{MessageKindId, StorageFormat};
use sim_core::subject::{Flaw, OperationTable, OperationsOf, Property, Subject};
use sim_protocol_parts::kv::{self, Command, Kv, Output};
use sim_runner::Catalogue;
use sim_tokio::Packet;

/// A key-value store built on a published crate.
pub trait Store: Sized + 'static {
    /// The bugs that can be enabled in this store. Each is a deliberate misuse of the published crate, which the
    /// simulation must detect.
    type Flaw: Copy + Debug + DeserializeOwned + Send + Sync;

    const NAME: &'static str;
    const OPERATIONS: OperationTable<Command, Command, Output> = kv::OPERATIONS;
    const FLAWS: &'static [Flaw];

    /// Runs one node.
    fn run(node: Node<StoreSubject<Self>>) -> impl Future<Output = ()> + 'static;
}

/// Adapts a [`Store`] so that scenarios can run it.
pub struct StoreSubject<S>(PhantomData<S>);

/// The keys that a scenario can set under `config:`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config<F> {
    pub flaw: Option<F>,
}

impl<F> Default for Config<F> {
    fn default() -> Self {
        Self { flaw: None }
    }
}

impl<S: Store> Program for StoreSubject<S> {
    type Config = Config<S::Flaw>;
    type Message = Packet;
    type Request = Command;
    type Reply = Output;
    type Record = FileOperation;
    type State = ();
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    fn run(node: Node<Self>) -> impl Future<Output = ()> + 'static {
        S::run(node)
    }

    fn kind(packet: &Packet) -> MessageKindId {
        packet.kind()
    }
}

impl<S: Store> Subject for StoreSubject<S> {
    type Protocol = Process<Self>;
    type Client = SingleReplyClient<Process<Self>>;

    const NAME: &'static str = S::NAME;
    const GUARANTEE: &'static str = "every operation appears to take effect at a single instant between its request and \
         its reply";
    const MESSAGES: &'static [&'static str] = Packet::KINDS;
    const TIMERS: &'static [&'static str] = &["Sleep"];
    const OPERATIONS: OperationsOf<Self> = S::OPERATIONS;
    const PROPERTIES: &'static [Property<Self>] =
        &[Property::of_the_history("linearizable", Self::GUARANTEE, Kv::linearizable)];
    const FLAWS: &'static [Flaw] = S::FLAWS;
}

/// Runs the `sim` command line with this store as the only protocol.
pub fn main<S: Store>() -> ExitCode {
    sim_runner::main(Catalogue::empty().with::<StoreSubject<S>>())
}

/// Runs a scenario and panics if it does not pass. The path `scenario` is relative to this package's directory.
#[track_caller]
pub fn assert_passes<S: Store>(scenario: &str, set: &[&str]) {
    let scenario = Path::new(env!("CARGO_MANIFEST_DIR")).join(scenario);
    sim_runner::assert_passes(&Catalogue::empty().with::<StoreSubject<S>>(), scenario, set);
}
