//! Runs the benchmark workloads on madsim 0.2, an async runtime with simulated time and networking.
//!
//! Messages are sent as datagrams through `net::Endpoint`. By design, madsim sleeps for at least 1 ms on each send,
//! then adds the network latency, and sleeps for at least 1 ms again on each receive. Each message therefore costs
//! three timer events. Because a receive takes 1 ms, workload W2 gives every node four receiving tasks.
//!
//! Random numbers come from the runtime's own generator (xoshiro256++).

#![expect(clippy::disallowed_methods, reason = "madsim makes `Instant::now` return simulated time")]

use madsim::net::Endpoint;
use madsim::rand::{Rng, thread_rng};
use madsim::runtime::Runtime;
use madsim::time::{Duration, Instant, sleep, sleep_until, timeout};
use madsim::{Config, task};
use spec::{EventCounts, Message, Workload, w1, w2, w3};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use tokio::sync::Notify;

/// Counts of delivered messages, fired timers and timer resets, shared by all nodes.
#[derive(Default)]
struct SharedCounts {
    delivered: AtomicU64,
    fired: AtomicU64,
    resets: AtomicU64,
    done: Notify,
}

fn addr(i: usize) -> SocketAddr {
    SocketAddr::from(([10, 0, 0, i as u8 + 1], 1))
}

fn increment(c: &AtomicU64) -> u64 {
    c.fetch_add(1, Relaxed) + 1
}

async fn send(endpoint: &Endpoint, to: usize, message: Message) {
    endpoint.send_to(addr(to), 0, &message.to_bytes()).await.unwrap();
}

async fn recv(endpoint: &Endpoint) -> (Message, SocketAddr) {
    let mut buffer = [0; 32];
    let (_, from) = endpoint.recv_from(0, &mut buffer).await.unwrap();
    (Message::from_bytes(&buffer), from)
}

async fn ping(me: usize, n: u64, counts: Arc<SharedCounts>) {
    let endpoint = Endpoint::bind(addr(me)).await.unwrap();
    sleep(Duration::from_millis(100)).await;
    if me == 0 {
        send(&endpoint, 1, Message::new(spec::PING, 0)).await;
    }
    loop {
        let (message, _) = recv(&endpoint).await;
        if increment(&counts.delivered) >= n {
            counts.done.notify_one();
            return;
        }
        send(&endpoint, 1 - me, Message::new(spec::PING, message.seq + 1)).await;
    }
}

async fn storm(me: usize, n: u64, counts: Arc<SharedCounts>) {
    let endpoint = Endpoint::bind(addr(me)).await.unwrap();
    for _ in 0..4 {
        let (endpoint, counts) = (endpoint.clone(), counts.clone());
        task::spawn(async move {
            let mut sum = 0u64;
            loop {
                let (message, _) = recv(&endpoint).await;
                sum = sum.wrapping_add(message.seq);
                if increment(&counts.delivered) >= n {
                    counts.done.notify_one();
                }
                std::hint::black_box(sum);
            }
        });
    }
    sleep(Duration::from_millis(100) + Duration::from_nanos(me as u64 * w2::STAGGER)).await;
    let mut at = Instant::now();
    let mut seq = 0;
    loop {
        increment(&counts.fired);
        seq += 1;
        let sends = (0..w2::FANOUT).map(|_| {
            let d = thread_rng().gen_range(0..w2::NODES - 1);
            let to = if d >= me { d + 1 } else { d };
            send(&endpoint, to, Message::new(spec::PING, seq))
        });
        futures::future::join_all(sends).await;
        at += Duration::from_nanos(w2::PERIOD);
        sleep_until(at).await;
    }
}

async fn leader(counts: Arc<SharedCounts>) {
    let endpoint = Endpoint::bind(addr(0)).await.unwrap();
    for _ in 0..4 {
        let (endpoint, counts) = (endpoint.clone(), counts.clone());
        task::spawn(async move {
            loop {
                recv(&endpoint).await;
                increment(&counts.delivered);
            }
        });
    }
    sleep(Duration::from_millis(100)).await;
    let mut at = Instant::now();
    let mut seq = 0;
    loop {
        increment(&counts.fired);
        seq += 1;
        let sends = (1..w3::NODES).map(|to| send(&endpoint, to, Message::new(spec::APPEND, seq)));
        futures::future::join_all(sends).await;
        at += Duration::from_nanos(w3::HEARTBEAT);
        sleep_until(at).await;
    }
}

async fn follower(me: usize, counts: Arc<SharedCounts>) {
    let endpoint = Endpoint::bind(addr(me)).await.unwrap();
    loop {
        let d = Duration::from_nanos(thread_rng().gen_range(w3::MIN_TIMEOUT..w3::MAX_TIMEOUT));
        match timeout(d, recv(&endpoint)).await {
            Ok((message, _)) => {
                increment(&counts.delivered);
                increment(&counts.resets);
                send(&endpoint, 0, Message::new(spec::REPLY, message.seq)).await;
            }
            Err(_) => {
                increment(&counts.fired);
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
    let mut config = Config::default();
    config.net.send_latency = Duration::from_nanos(lo)..Duration::from_nanos(hi);
    let rt = Runtime::with_seed_and_config(seed, config);
    let counts = Arc::new(SharedCounts::default());
    for i in 0..nodes {
        let node = rt.create_node().ip(addr(i).ip()).build();
        let counts = counts.clone();
        match (work, i) {
            (Workload::W1, _) => drop(node.spawn(ping(i, n, counts))),
            (Workload::W2, _) => drop(node.spawn(storm(i, n, counts))),
            (Workload::W3, 0) => drop(node.spawn(leader(counts))),
            (Workload::W3, _) => drop(node.spawn(follower(i, counts))),
        };
    }
    let observed = counts.clone();
    let sim = rt.block_on(async move {
        let start = Instant::now();
        match work {
            Workload::W3 => sleep(Duration::from_millis(100) + Duration::from_secs(n)).await,
            _ => observed.done.notified().await,
        }
        start.elapsed()
    });
    EventCounts {
        delivered: counts.delivered.load(Relaxed),
        fired: counts.fired.load(Relaxed),
        resets: counts.resets.load(Relaxed),
        sim_ns: sim.as_nanos() as u64,
    }
}

/// Runs a simulation on a new thread, as `madsim::runtime::Builder::run` does for each seed of a test.
fn simulate_on_new_thread(workload: Workload, size: u64, seed: u64) -> EventCounts {
    let thread = std::thread::spawn(move || simulate(workload, size, seed));
    thread.join().expect("the simulation does not panic")
}

fn main() -> std::process::ExitCode {
    match std::env::var_os("THREAD_PER_SEED") {
        Some(_) => spec::run(simulate_on_new_thread),
        None => spec::run(simulate),
    }
}
