//! A key-value store that demonstrates common mistakes, such as races and real I/O that bypasses the simulation.
//! `config.pitfall` selects the mistake.
//!
//! ```text
//! cargo run --bin pitfalls -- run examples/scenarios/pitfalls.yaml --set config.pitfall=std_fs
//! ```

mod service;

use std::process::ExitCode;

use serde::Deserialize;
use sim_core::NodeId;
use sim_core::client::SingleReplyClient;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::{MessageKindId, StorageFormat};
use sim_core::subject::{OperationsOf, Property, Subject};
use sim_protocol_parts::kv::{self, Command, Kv, Output};
use sim_runner::Catalogue;
use sim_tokio::{Packet, clients, escape};

use crate::service::{Pitfall, Store};

#[derive(Clone, Default, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Config {
    pitfall: Option<Pitfall>,
    /// Whether to behave as if the `strict` feature were disabled.
    lenient: bool,
    /// A path on the real disk that the store is allowed to write to.
    allow: Option<String>,
    no_delays: bool,
}

/// Describes the example store and its pitfalls to `sim`.
struct PitfallsSubject;

impl Program for PitfallsSubject {
    type Config = Config;
    type Message = Packet;
    type Request = Command;
    type Reply = Output;
    type Record = FileOperation;
    type State = ();
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        let program = async {
            let config = node.config();
            escape::set_strict(!config.lenient);
            config.allow.iter().for_each(escape::allow_path);
            if config.no_delays {
                sim_tokio::task::set_delays(false);
            }
            let store = Store::new(config.pitfall);
            clients::answer(&node, |_| NodeId(0), move |_, command| store.clone().handle(command));
        };
        sim_tokio::run(node.clone(), &["store"], program).await;
    }

    fn kind(packet: &Packet) -> MessageKindId {
        packet.kind()
    }
}

impl Subject for PitfallsSubject {
    type Protocol = Process<Self>;
    type Client = SingleReplyClient<Process<Self>>;

    const NAME: &'static str = "pitfalls";
    const GUARANTEE: &'static str =
        "every operation takes effect atomically between its request and its reply";
    const MESSAGES: &'static [&'static str] = Packet::KINDS;
    const TIMERS: &'static [&'static str] = &["Sleep"];
    const OPERATIONS: OperationsOf<Self> = kv::OPERATIONS;
    const PROPERTIES: &'static [Property<Self>] =
        &[Property::of_the_history("linearizable", Self::GUARANTEE, Kv::linearizable)];
}

fn main() -> ExitCode {
    sim_runner::main(Catalogue::empty().with::<PitfallsSubject>())
}
