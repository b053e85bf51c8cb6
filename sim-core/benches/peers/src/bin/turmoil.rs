//! Runs the benchmark workloads on turmoil 0.7, which advances one tokio runtime per host in lockstep.
//!
//! Time advances in fixed ticks of 1 ms, the default. Every tick runs every host and visits every link, so the cost
//! grows with the simulated time and with the square of the number of hosts, as well as with the number of messages.
//!
//! Latencies are whole milliseconds from a truncated exponential distribution, tuned to have the same mean as the
//! uniform latency in the other simulators. Turmoil uses its own `SmallRng`, and the workloads use ChaCha8.

use spec::{
    ChaCha8Rng, EventCounts, Message, SeedableRng, Workload, other_node, uniform, w1, w2, w3,
};
use std::cell::{Cell, RefCell};
use std::net::SocketAddr;
use std::rc::Rc;
use std::time::Duration;
use tokio::time::{Instant, sleep_until};
use turmoil::net::UdpSocket;

/// Counts of delivered messages, fired timers and timer resets, shared by all nodes.
#[derive(Default)]
struct SharedCounts {
    delivered: Cell<u64>,
    fired: Cell<u64>,
    resets: Cell<u64>,
}
fn increment(c: &Cell<u64>) {
    c.set(c.get() + 1);
}

type HostResult = turmoil::Result;
type Addresses = Rc<RefCell<Vec<SocketAddr>>>;

async fn send(socket: &UdpSocket, to: SocketAddr, message: Message) {
    socket.send_to(&message.to_bytes(), to).await.unwrap();
}
async fn recv(socket: &UdpSocket) -> (Message, SocketAddr) {
    let mut buffer = [0; 32];
    let (_, from) = socket.recv_from(&mut buffer).await.unwrap();
    (Message::from_bytes(&buffer), from)
}

async fn ping(me: usize, addresses: Addresses, counts: Rc<SharedCounts>) -> HostResult {
    let socket = UdpSocket::bind("0.0.0.0:1").await?;
    tokio::time::sleep(Duration::from_millis(10)).await;
    let peer = addresses.borrow()[1 - me];
    if me == 0 {
        send(&socket, peer, Message::new(spec::PING, 0)).await;
    }
    loop {
        let (message, _) = recv(&socket).await;
        increment(&counts.delivered);
        send(&socket, peer, Message::new(spec::PING, message.seq + 1)).await;
    }
}

async fn storm(me: usize, seed: u64, addresses: Addresses, counts: Rc<SharedCounts>) -> HostResult {
    let socket = UdpSocket::bind("0.0.0.0:1").await?;
    let addresses = addresses.borrow().clone();
    let mut rng = ChaCha8Rng::seed_from_u64(seed ^ (me as u64) << 32);
    let mut at = Instant::now() + Duration::from_nanos(10 * spec::MS + me as u64 * w2::STAGGER);
    let (mut seq, mut sum) = (0, 0u64);
    let tick = sleep_until(at);
    tokio::pin!(tick);
    loop {
        tokio::select! {
            (message, _) = recv(&socket) => {
                increment(&counts.delivered);
                sum = sum.wrapping_add(message.seq);
                std::hint::black_box(sum);
            }
            _ = &mut tick => {
                increment(&counts.fired);
                seq += 1;
                for _ in 0..w2::FANOUT {
                    let to = addresses[other_node(&mut rng, me, w2::NODES)];
                    send(&socket, to, Message::new(spec::PING, seq)).await;
                }
                at += Duration::from_nanos(w2::PERIOD);
                tick.as_mut().reset(at);
            }
        }
    }
}

async fn leader(addresses: Addresses, counts: Rc<SharedCounts>) -> HostResult {
    let socket = UdpSocket::bind("0.0.0.0:1").await?;
    let addresses = addresses.borrow().clone();
    let mut at = Instant::now() + Duration::from_millis(10);
    let mut seq = 0;
    let tick = sleep_until(at);
    tokio::pin!(tick);
    loop {
        tokio::select! {
            _ = recv(&socket) => increment(&counts.delivered),
            _ = &mut tick => {
                increment(&counts.fired);
                seq += 1;
                for to in &addresses[1..] {
                    send(&socket, *to, Message::new(spec::APPEND, seq)).await;
                }
                at += Duration::from_nanos(w3::HEARTBEAT);
                tick.as_mut().reset(at);
            }
        }
    }
}

async fn follower(me: usize, seed: u64, counts: Rc<SharedCounts>) -> HostResult {
    let socket = UdpSocket::bind("0.0.0.0:1").await?;
    let mut rng = ChaCha8Rng::seed_from_u64(seed ^ (me as u64) << 32);
    let mut pick = move || {
        Instant::now() + Duration::from_nanos(uniform(&mut rng, w3::MIN_TIMEOUT, w3::MAX_TIMEOUT))
    };
    let election = sleep_until(pick());
    tokio::pin!(election);
    loop {
        tokio::select! {
            (message, from) = recv(&socket) => {
                increment(&counts.delivered);
                increment(&counts.resets);
                election.as_mut().reset(pick());
                send(&socket, from, Message::new(spec::REPLY, message.seq)).await;
            }
            _ = &mut election => {
                increment(&counts.fired);
                election.as_mut().reset(pick());
            }
        }
    }
}

fn simulate(work: Workload, n: u64, seed: u64) -> EventCounts {
    let (nodes, lo, hi) = match work {
        Workload::W1 => (2, w1::MIN_LATENCY, w1::MAX_LATENCY),
        Workload::W2 => (w2::NODES, w2::MIN_LATENCY, w2::MAX_LATENCY),
        Workload::W3 => (w3::NODES, w3::MIN_LATENCY, w3::MAX_LATENCY),
    };
    let mut sim = turmoil::Builder::new()
        .rng_seed(seed)
        .simulation_duration(Duration::from_secs(1 << 40))
        .min_message_latency(Duration::from_nanos(lo))
        .max_message_latency(Duration::from_nanos(hi))
        .udp_capacity(4096)
        .build();
    // Choose the rate of the exponential distribution so that the mean latency is halfway between the minimum and
    // maximum, as in the other simulators. If X is exponentially distributed with this rate, then E[min(X, 1)] = 1/2.
    sim.set_message_latency_curve(1.5936);
    let counts = Rc::new(SharedCounts::default());
    let addrs: Addresses = Rc::default();
    for i in 0..nodes {
        let (counts, addresses) = (counts.clone(), addrs.clone());
        sim.host(format!("n{i}"), move || {
            let (counts, addresses) = (counts.clone(), addresses.clone());
            async move {
                match (work, i) {
                    (Workload::W1, _) => ping(i, addresses, counts).await,
                    (Workload::W2, _) => storm(i, seed, addresses, counts).await,
                    (Workload::W3, 0) => leader(addresses, counts).await,
                    (Workload::W3, _) => follower(i, seed, counts).await,
                }
            }
        });
        let ip = sim.lookup(format!("n{i}"));
        addrs.borrow_mut().push((ip, 1).into());
    }
    match work {
        Workload::W3 => {
            for _ in 0..n * 1000 {
                sim.step().unwrap();
            }
        }
        _ => {
            while counts.delivered.get() < n {
                sim.step().unwrap();
            }
        }
    }
    EventCounts {
        delivered: counts.delivered.get(),
        fired: counts.fired.get(),
        resets: counts.resets.get(),
        sim_ns: sim.elapsed().as_nanos() as u64,
    }
}

fn main() -> std::process::ExitCode {
    spec::run(simulate)
}
