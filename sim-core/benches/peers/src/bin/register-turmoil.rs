//! Runs the replicated register benchmark on turmoil.

use std::net::IpAddr;
use std::process::ExitCode;
use std::time::Duration;

use spec::Message;
use spec::register::{self, LENGTH, MAX_LATENCY, MIN_LATENCY, NODES, Outbox, PERIOD, Replica};
use tokio::time::{Instant, interval_at};
use turmoil::net::UdpSocket;

fn address(node: usize) -> IpAddr {
    IpAddr::from([10, 0, 0, node as u8 + 1])
}

async fn node(me: usize) -> turmoil::Result {
    let socket = UdpSocket::bind("0.0.0.0:1").await?;
    let (mut replica, mut outbox, mut buffer) = (Replica::new(me), Outbox::new(), [0; 32]);
    let period = Duration::from_nanos(PERIOD);
    let mut ticks = interval_at(Instant::now() + period, period);
    loop {
        tokio::select! {
            biased;
            received = socket.recv_from(&mut buffer) => {
                received?;
                replica.on_message(Message::from_bytes(&buffer), &mut outbox);
            }
            _ = ticks.tick() => replica.on_tick(&mut outbox),
        }
        for (to, message) in outbox.drain(..) {
            socket.send_to(&message.to_bytes(), (address(to), 1)).await?;
        }
    }
}

fn run_until(sim: &mut turmoil::Sim<'_>, time: u64) {
    while sim.elapsed() < Duration::from_nanos(time) {
        sim.step().expect("no host fails");
    }
}

fn simulate(seed: u64) {
    let mut sim = turmoil::Builder::new()
        .rng_seed(seed)
        .simulation_duration(Duration::from_nanos(2 * LENGTH))
        .min_message_latency(Duration::from_nanos(MIN_LATENCY))
        .max_message_latency(Duration::from_nanos(MAX_LATENCY))
        .build();
    (0..NODES).for_each(|me| sim.host(address(me), move || node(me)));
    for outage in register::outages(seed) {
        let isolated = address(outage.isolated);
        run_until(&mut sim, outage.from);
        sim.crash(address(outage.crashed));
        register::others(outage.isolated).for_each(|node| sim.partition(isolated, address(node)));
        run_until(&mut sim, outage.until);
        sim.bounce(address(outage.crashed));
        register::others(outage.isolated).for_each(|node| sim.repair(isolated, address(node)));
    }
    run_until(&mut sim, LENGTH);
}

fn main() -> ExitCode {
    register::run(simulate)
}
