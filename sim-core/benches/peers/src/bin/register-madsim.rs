//! Runs the replicated register benchmark on madsim.

#![expect(clippy::disallowed_methods, reason = "madsim makes `Instant::now` return simulated time")]

use std::net::SocketAddr;
use std::process::ExitCode;
use std::sync::{Arc, Mutex};

use futures::future::join_all;
use madsim::net::{Endpoint, NetSim};
use madsim::runtime::{Handle, Runtime};
use madsim::time::{Duration, Instant, sleep_until};
use spec::Message;
use spec::register::{self, LENGTH, MAX_LATENCY, MIN_LATENCY, NODES, Outbox, PERIOD, Replica};

fn address(node: usize) -> SocketAddr {
    SocketAddr::from(([10, 0, 0, node as u8 + 1], 1))
}

async fn send_all(endpoint: &Endpoint, outbox: &mut Outbox) {
    join_all(outbox.drain(..).map(|(to, message)| async move {
        endpoint.send_to(address(to), 0, &message.to_bytes()).await.expect("the address is valid");
    }))
    .await;
}

async fn node(me: usize) {
    let endpoint = Endpoint::bind(address(me)).await.expect("the port is free");
    let replica = Arc::new(Mutex::new(Replica::new(me)));
    // Spawn one receiving task per peer. In madsim, sending and receiving each take a simulated millisecond, so a
    // single task would fall behind.
    for _ in register::others(me) {
        let (endpoint, replica) = (endpoint.clone(), replica.clone());
        madsim::task::spawn(async move {
            let (mut buffer, mut outbox) = ([0; 32], Outbox::new());
            while endpoint.recv_from(0, &mut buffer).await.is_ok() {
                replica
                    .lock()
                    .expect("no task has panicked")
                    .on_message(Message::from_bytes(&buffer), &mut outbox);
                send_all(&endpoint, &mut outbox).await;
            }
        });
    }
    let (mut tick, mut outbox) = (Instant::now(), Outbox::new());
    loop {
        tick += Duration::from_nanos(PERIOD);
        sleep_until(tick).await;
        replica.lock().expect("no task has panicked").on_tick(&mut outbox);
        send_all(&endpoint, &mut outbox).await;
    }
}

fn simulate(seed: u64) {
    let mut config = madsim::Config::default();
    config.net.send_latency = Duration::from_nanos(MIN_LATENCY)..Duration::from_nanos(MAX_LATENCY);
    let runtime = Runtime::with_seed_and_config(seed, config);
    let create =
        |me: usize| runtime.create_node().ip(address(me).ip()).init(move || node(me)).build().id();
    let nodes: Vec<_> = (0..NODES).map(create).collect();
    runtime.block_on(async move {
        let (handle, network, start) = (Handle::current(), NetSim::current(), Instant::now());
        let wait_until = |time: u64| sleep_until(start + Duration::from_nanos(time));
        for outage in register::outages(seed) {
            wait_until(outage.from).await;
            handle.kill(nodes[outage.crashed]);
            network.clog_node(nodes[outage.isolated]);
            wait_until(outage.until).await;
            handle.restart(nodes[outage.crashed]);
            network.unclog_node(nodes[outage.isolated]);
        }
        wait_until(LENGTH).await;
    });
}

fn main() -> ExitCode {
    register::run(simulate)
}
