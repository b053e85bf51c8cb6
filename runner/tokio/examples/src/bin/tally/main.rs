//! Services that ask the system for time, random bytes and host names, unchanged: see `service.rs`.
//!
//! ```text
//! cargo run --release --bin tally -- run examples/scenarios/tally.yaml
//! cargo run --release --bin tally -- run examples/scenarios/tally.yaml --set config.flaw=races
//! ```

mod service;

use std::fmt;
use std::process::ExitCode;

use serde::Deserialize;
use service::{Addition, Audited, Entry};
use sim_core::NodeId;
use sim_core::check::linearizable::{self, Model};
use sim_core::client::OneReply;
use sim_core::files::Call;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::{Kind, Medium};
use sim_core::subject::{self, Flaws, Operations, OperationsOf, Point, Property, Subject};
use sim_runner::Catalogue;
use sim_tokio::{Packet, clients};

/// The program of every node: the counters, their auditors, or a tester that asks for the clients of the scenario.
struct Counters;

const TALLY: NodeId = NodeId(0);
const AUDIT: NodeId = NodeId(1);
const TESTER: NodeId = NodeId(2);
const HOSTS: [&str; 3] = ["tally", "audit", "tester"];

/// The request of a client, as a script writes it: `add x 2`, `get x`.
#[derive(Clone, PartialEq, Hash)]
enum Ask {
    Add(String, u64),
    Get(String),
}

impl fmt::Debug for Ask {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Add(counter, by) => write!(f, "add {counter} {by}"),
            Self::Get(counter) => write!(f, "get {counter}"),
        }
    }
}

fn parse(text: &str) -> Result<Ask, String> {
    match text.split(' ').collect::<Vec<_>>()[..] {
        ["get", counter] => Ok(Ask::Get(counter.into())),
        ["add", counter, by] => by
            .parse()
            .map(|by| Ask::Add(counter.into(), by))
            .map_err(|_| format!("`{by}` is not a number")),
        _ => Err("write `add x 2` or `get x`".into()),
    }
}

impl Program for Counters {
    type Config = Config;
    type Message = Packet;
    type Request = Ask;
    type Reply = u64;
    type Record = Call;
    type State = Audited;
    const DISK: Medium<Call> = Medium::FILES;

    async fn run(node: Node<Self>) {
        let program = async {
            let http = reqwest::Client::new();
            clients::answer(&node, |_| TESTER, move |_, ask| send(http.clone(), ask));
            match node.me() {
                TALLY => service::tally("audit", node.config().flaw.is_some()).await,
                AUDIT => {
                    let audited = Audited::default();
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

    fn kind(packet: &Packet) -> Kind {
        packet.kind()
    }
}

/// Sends the request of a client. `None` if its fate is unknown.
async fn send(http: reqwest::Client, ask: Ask) -> Option<u64> {
    let at = |counter| format!("http://tally/counters/{counter}");
    let request = match &ask {
        Ask::Get(counter) => http.get(at(counter)),
        Ask::Add(counter, by) => http.post(at(counter)).json(&Addition { by: *by }),
    };
    let reply = request.send().await.and_then(|reply| reply.error_for_status()).ok()?;
    match ask {
        Ask::Get(_) => reply.json().await.ok(),
        Ask::Add(..) => reply.json().await.ok().map(|entry: Entry| entry.value),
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

/// A counter, as its clients may see it.
struct Counter;

impl Model for Counter {
    type Operation = Ask;
    type Result = u64;
    type Key = String;
    type State = u64;

    fn key(ask: &Ask) -> String {
        match ask {
            Ask::Add(counter, _) | Ask::Get(counter) => counter.clone(),
        }
    }

    fn initial(_: &String) -> u64 {
        0
    }

    fn apply(value: &u64, ask: &Ask) -> (u64, u64) {
        let value = match ask {
            Ask::Add(_, by) => value + by,
            Ask::Get(_) => *value,
        };
        (value, value)
    }

    fn is_read(ask: &Ask) -> bool {
        matches!(ask, Ask::Get(_))
    }
}

impl Subject for Counters {
    type Protocol = Process<Self>;
    type Client = OneReply<Process<Self>>;

    const NAME: &'static str = "tally";
    const PROMISE: &'static str = "the counters never lose an addition";
    const MESSAGES: &'static [&'static str] = Packet::KINDS;
    const TIMERS: &'static [&'static str] = &["Sleep"];
    const OPERATIONS: OperationsOf<Self> = Operations {
        names: &["add", "get"],
        draw: |operation, _, _, draw| {
            let counter = ["x", "y", "z"][draw.below(3) as usize].into();
            if operation == 0 { Ask::Add(counter, 1 + draw.below(9)) } else { Ask::Get(counter) }
        },
        parse: |text, _| parse(text),
        ..Operations::NONE
    };
    const POINTS: &'static [Point] = &[];
    const PROPERTIES: &'static [Property<Self>] = &[Property::of_the_history(
        "linearizable",
        "every operation appears to take effect at a single instant between its request and its \
         reply",
        linearizable::judge::<Counter>,
    )];
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
}

fn main() -> ExitCode {
    sim_runner::main(Catalogue::standard().with::<Counters>())
}

#[cfg(test)]
#[path = "../../../../tests/recorded/mod.rs"]
mod recorded;

#[cfg(test)]
mod tests {
    use sim_runner::scenario::Source;

    use super::*;

    /// The fingerprints are the same in every process, though the service asks the system for time and random bytes.
    #[test]
    fn no_addition_is_lost() {
        let scenario = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/tally.yaml");
        let catalogue = Catalogue::standard().with::<Counters>();
        sim_runner::assert_passes(&catalogue, scenario, &["run.seeds=0..20"]);

        let scenario = Source::read(scenario)
            .and_then(|it| catalogue.prepare(&it))
            .expect("the scenario is valid");
        let mut worker = scenario.worker();
        recorded::assert_recorded("tally", (0..3).map(|seed| worker.run(seed).fingerprint));
    }
}
