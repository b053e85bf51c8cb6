//! Simulates unmodified services that use the system clock, random numbers and host names. See `service.rs`.
//!
//! ```text
//! cargo run --release --bin tally -- run examples/scenarios/tally.yaml
//! cargo run --release --bin tally -- run examples/scenarios/tally.yaml --set config.flaw=races
//! ```

mod service;

use std::fmt;
use std::process::ExitCode;

use serde::Deserialize;
use service::{AddRequest, AuditLog, Entry};
use sim_core::NodeId;
use sim_core::check::linearizable::{self, Model};
use sim_core::client::SingleReplyClient;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::{MessageKindId, StorageFormat};
use sim_core::subject::{
    self, CoveragePoint, Flaws, OperationTable, OperationsOf, Property, Subject,
};
use sim_runner::Catalogue;
use sim_tokio::{Packet, clients};

/// The program that every node runs: the counter service, the audit service, or a tester that forwards client requests.
struct CounterServiceSubject;

const TALLY: NodeId = NodeId(0);
const AUDIT: NodeId = NodeId(1);
const TESTER: NodeId = NodeId(2);
const HOSTS: [&str; 3] = ["tally", "audit", "tester"];

/// A client request, written as `add x 2` or `get x` in a script.
#[derive(Clone, PartialEq, Hash)]
enum CounterRequest {
    Add(String, u64),
    Get(String),
}

impl fmt::Debug for CounterRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Add(counter, by) => write!(f, "add {counter} {by}"),
            Self::Get(counter) => write!(f, "get {counter}"),
        }
    }
}

fn parse(text: &str) -> Result<CounterRequest, String> {
    match text.split(' ').collect::<Vec<_>>()[..] {
        ["get", counter] => Ok(CounterRequest::Get(counter.into())),
        ["add", counter, by] => by
            .parse()
            .map(|by| CounterRequest::Add(counter.into(), by))
            .map_err(|_| format!("`{by}` is not a number")),
        _ => Err("write `add x 2` or `get x`".into()),
    }
}

impl Program for CounterServiceSubject {
    type Config = Config;
    type Message = Packet;
    type Request = CounterRequest;
    type Reply = u64;
    type Record = FileOperation;
    type State = AuditLog;
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        let program = async {
            let http = reqwest::Client::new();
            clients::answer(&node, |_| TESTER, move |_, operation| send(http.clone(), operation));
            match node.me() {
                TALLY => service::tally("audit", node.config().flaw.is_some()).await,
                AUDIT => {
                    let audited = AuditLog::default();
                    node.publish(audited.clone());
                    service::audit(audited).await
                }
                _ => std::future::pending().await,
            }
        };
        sim_tokio::run(node.clone(), &HOSTS, program)
            .await
            .expect("the program runs until the node crashes");
    }

    fn kind(packet: &Packet) -> MessageKindId {
        packet.kind()
    }
}

/// Sends a client request. Returns `None` if the outcome is unknown.
async fn send(http: reqwest::Client, operation: CounterRequest) -> Option<u64> {
    let at = |counter| format!("http://tally/counters/{counter}");
    let request = match &operation {
        CounterRequest::Get(counter) => http.get(at(counter)),
        CounterRequest::Add(counter, by) => http.post(at(counter)).json(&AddRequest { by: *by }),
    };
    let reply = request.send().await.and_then(|reply| reply.error_for_status()).ok()?;
    match operation {
        CounterRequest::Get(_) => reply.json().await.ok(),
        CounterRequest::Add(..) => reply.json().await.ok().map(|entry: Entry| entry.value),
    }
}

/// The keys that a scenario can set under `config:`.
#[derive(Clone, Default, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Config {
    flaw: Option<Flaw>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
enum Flaw {
    /// The lock is released while the disk syncs, so two additions may read the same value.
    #[breaks(linearizable)]
    #[flaw(trigger = "Data", scenario = "tally")]
    Races,
}

/// The sequential specification of a counter.
struct CounterModel;

impl Model for CounterModel {
    type Operation = CounterRequest;
    type Result = u64;
    type Key = String;
    type State = u64;

    fn key(operation: &CounterRequest) -> String {
        match operation {
            CounterRequest::Add(counter, _) | CounterRequest::Get(counter) => counter.clone(),
        }
    }

    fn initial(_: &String) -> u64 {
        0
    }

    fn apply(value: &u64, operation: &CounterRequest) -> (u64, u64) {
        let value = match operation {
            CounterRequest::Add(_, by) => value + by,
            CounterRequest::Get(_) => *value,
        };
        (value, value)
    }

    fn is_read(operation: &CounterRequest) -> bool {
        matches!(operation, CounterRequest::Get(_))
    }
}

impl Subject for CounterServiceSubject {
    type Protocol = Process<Self>;
    type Client = SingleReplyClient<Process<Self>>;

    const NAME: &'static str = "tally";
    const GUARANTEE: &'static str = "the counters never lose an addition";
    const MESSAGES: &'static [&'static str] = Packet::KINDS;
    const TIMERS: &'static [&'static str] = &["Sleep"];
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &["add", "get"],
        draw: |operation, _, _, draw| {
            let counter = ["x", "y", "z"][draw.below(3) as usize].into();
            if operation == 0 {
                CounterRequest::Add(counter, 1 + draw.below(9))
            } else {
                CounterRequest::Get(counter)
            }
        },
        parse: |text, _| parse(text),
        ..OperationTable::NONE
    };
    const POINTS: &'static [CoveragePoint] = &[];
    const PROPERTIES: &'static [Property<Self>] = &[Property::of_the_history(
        "linearizable",
        "every operation appears to take effect at a single instant between its request and its \
         reply",
        linearizable::judge::<CounterModel>,
    )];
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
}

fn main() -> ExitCode {
    sim_runner::main(Catalogue::standard().with::<CounterServiceSubject>())
}

#[cfg(test)]
#[path = "../../../../tests/fingerprints/mod.rs"]
mod fingerprints;

#[cfg(test)]
mod tests {
    use sim_runner::internal::ScenarioSource;

    use super::*;

    /// Checks that the scenario passes. The fingerprints of its runs must be the same in a debug and a release build,
    /// even though the service uses the system clock and random numbers.
    #[test]
    fn no_addition_is_lost() {
        let scenario = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/tally.yaml");
        let catalogue = Catalogue::standard().with::<CounterServiceSubject>();
        sim_runner::assert_passes(&catalogue, scenario, &["run.seeds=0..20"]);

        let scenario = ScenarioSource::read(scenario)
            .and_then(|it| catalogue.prepare(&it))
            .expect("the scenario is valid");
        let mut worker = scenario.worker();
        fingerprints::print_fingerprints("tally", (0..3).map(|seed| worker.run(seed).fingerprint));
    }
}
