// The program of docs/guides/serve.md: `highest create|open ID` runs one of three nodes, and sends it each number on
// standard input.
#![allow(missing_docs)]

use std::time::Instant;

use serde::{Deserialize, Serialize};
use sim_core::protocol::{Cluster, RecoveredRecords};
use sim_core::{Context, Duration, NodeId, Protocol, RequestId};
use sim_serve::{Node, Outcome, Settings};

/// Remembers the highest number that any node has been given.
#[derive(Debug)]
struct Highest(u64);

#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
struct Gossip(u64);

impl Highest {
    fn learn(&mut self, cx: &mut Context<Self>, number: u64) {
        if number > self.0 {
            self.0 = number;
            cx.persist(number);
        }
    }
}

impl Protocol for Highest {
    type Config = ();
    type Message = Gossip;
    type Timer = ();
    type Request = u64;
    type Reply = u64;
    type Record = u64;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self(0)
    }

    fn restore(&mut self, disk: RecoveredRecords<u64>) {
        self.0 = disk.records().max().unwrap_or(0);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.on_timer(cx, ());
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        cx.broadcast(Gossip(self.0));
        cx.set_timer((), Duration::from_millis(100));
    }

    fn on_message(&mut self, cx: &mut Context<Self>, _: NodeId, Gossip(number): Gossip) {
        self.learn(cx, number);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, number: u64) {
        self.learn(cx, number);
        cx.reply(id, self.0);
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let arguments: Vec<String> = std::env::args().collect();
    let [_, command, id] = &arguments[..] else { return Err("usage: create|open ID".into()) };
    let nodes = ["127.0.0.1:7000", "127.0.0.1:7001", "127.0.0.1:7002"].map(|address| (address, ()));
    let settings = Settings::new("highest", NodeId(id.parse()?), nodes, format!("data-{id}"));
    if command == "create" {
        return Ok(Node::<Highest>::create(&settings)?);
    }
    let node = Node::<Highest>::open(settings)?;
    for line in std::io::stdin().lines() {
        let deadline = Instant::now() + std::time::Duration::from_secs(1);
        match node.request(&line?.parse()?, deadline).await? {
            Outcome::Ok(highest) => println!("the highest is {highest}"),
            Outcome::Refused => println!("it had no effect"),
            Outcome::Unknown => println!("it may have taken effect, or may still"),
        }
    }
    Ok(())
}
