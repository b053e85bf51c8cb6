//! Simulates a mini-redis server, which is accessed through the `redis` client library.
//!
//! ```text
//! cargo run --release --bin mini_redis -- run published/scenarios/partitions.yaml
//! cargo run --release --bin mini_redis -- run published/scenarios/partitions.yaml --set config.flaw=asks_either
//! ```

use std::process::ExitCode;

use redis::{AsyncTypedCommands, Client};
use serde::Deserialize;
use sim_core::NodeId;
use sim_core::process::Node;
use sim_core::subject::{self, Flaws, OperationTable};
use sim_protocol_parts::kv::{self, Command, Output};
use sim_tokio::clients;
use sim_tokio_published::{Store, StoreSubject};
use tokio::net::TcpListener;

const HOSTS: [&str; 3] = ["redis", "spare", "client"];
const CLIENT: NodeId = NodeId(2);

#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
enum Flaw {
    /// The client writes to two servers one after the other, and reads from either.
    #[breaks(linearizable)]
    #[flaw(trigger = "Data", scenario = "partitions")]
    AsksEither,
}

struct RedisStore;

impl Store for RedisStore {
    type Flaw = Flaw;
    const NAME: &'static str = "mini_redis";
    /// These are the only key-value commands that mini-redis supports.
    const OPERATIONS: OperationTable<Command, Command, Output> =
        OperationTable { names: &["put", "get"], ..kv::OPERATIONS };
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    async fn run(node: Node<StoreSubject<Self>>) {
        let program = async {
            let flaw = node.config().flaw;
            clients::answer(
                &node,
                |_| CLIENT,
                move |id, command| async move {
                    match flaw {
                        Some(Flaw::AsksEither) => send_to_either(id.number, command).await,
                        None => send("redis", command).await,
                    }
                },
            );
            if node.me() == CLIENT {
                std::future::pending::<()>().await;
            }
            let listener = TcpListener::bind("0.0.0.0:6379").await.expect("the port is free");
            mini_redis::server::run(listener, std::future::pending::<()>()).await
        };
        sim_tokio::run(node.clone(), &HOSTS, program)
            .await
            .expect("the program runs until the node crashes");
    }
}

/// Sends a command over a new connection. Returns `None` if the outcome is unknown.
async fn send(host: &str, command: Command) -> Option<Output> {
    let client = Client::open(format!("redis://{host}")).expect("the URL is valid");
    let mut redis = client.get_multiplexed_async_connection().await.ok()?;
    let key = format!("{:?}", command.key());
    if let Command::Put { value, .. } = command {
        return redis.set(key, value).await.ok().map(|()| Output::Done);
    }
    let value = redis.get(key).await.ok()?;
    Some(value.map_or(Output::Absent, |value| {
        Output::Value(value.parse().expect("the stored value is a number"))
    }))
}

/// Sends a write to both servers, or a read to just one of them.
async fn send_to_either(number: u32, command: Command) -> Option<Output> {
    if let Command::Get { .. } = command {
        return send(HOSTS[number as usize % 2], command).await;
    }
    send("redis", command).await?;
    send("spare", command).await
}

fn main() -> ExitCode {
    sim_tokio_published::main::<RedisStore>()
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCENARIO: &str = "scenarios/partitions.yaml";

    #[test]
    fn replies_are_correct_under_partitions() {
        sim_tokio_published::assert_passes::<RedisStore>(SCENARIO, &["run.seeds=0..20"]);
    }

    #[test]
    #[should_panic = "linearizable was broken"]
    fn unreplicated_servers_are_not_linearizable() {
        let set = ["run.seeds=0..20", "config.flaw=asks_either"];
        sim_tokio_published::assert_passes::<RedisStore>(SCENARIO, &set);
    }
}
