//! Runs the benchmark workloads on bach 0.2, an async discrete-event simulator with UDP sockets.
//!
//! A network monitor gives each packet a random delay, which replaces bach's fixed latency. Inside bach, a packet
//! passes through three queues, and each socket has two helper tasks. The network and each node have their own ChaCha8
//! random number generator.

use bach::environment::default::Runtime;
use bach::environment::net::queue::Fixed;
use bach::ext::*;
use bach::net::{SocketAddr, UdpSocket, monitor};
use bach::time::{Instant, sleep, sleep_until, timeout};
use spec::{
    ChaCha8Rng, EventCounts, Message, SeedableRng, Workload, other_node, uniform, w1, w2, w3,
};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

/// Counts of delivered messages, fired timers and timer resets, shared by all nodes.
#[derive(Default)]
struct SharedCounts {
    delivered: AtomicU64,
    fired: AtomicU64,
    resets: AtomicU64,
}
fn increment(c: &AtomicU64) -> u64 {
    c.fetch_add(1, Relaxed) + 1
}
fn rng(seed: u64, i: usize) -> ChaCha8Rng {
    ChaCha8Rng::seed_from_u64(seed ^ (i as u64 + 1) << 32)
}
fn lookup(i: usize) -> SocketAddr {
    bach::net::try_lookup(format!("n{i}:1")).unwrap()
}
async fn send(s: &UdpSocket, to: SocketAddr, m: Message) {
    s.send_to(&m.to_bytes(), to).await.unwrap();
}
async fn recv(s: &UdpSocket) -> (Message, SocketAddr) {
    let mut b = [0; 32];
    let (_, from) = s.recv_from(&mut b).await.unwrap();
    (Message::from_bytes(&b), from)
}

async fn ping(me: usize, n: u64, t: Arc<SharedCounts>) {
    let s = UdpSocket::bind("0.0.0.0:1").await.unwrap();
    sleep(10.ms()).await;
    let peer = lookup(1 - me);
    if me == 0 {
        send(&s, peer, Message::new(spec::PING, 0)).await;
    }
    while t.delivered.load(Relaxed) < n {
        let (m, _) = recv(&s).await;
        increment(&t.delivered);
        send(&s, peer, Message::new(spec::PING, m.seq + 1)).await;
    }
}

async fn storm(me: usize, seed: u64, t: Arc<SharedCounts>) {
    let s = Arc::new(UdpSocket::bind("0.0.0.0:1").await.unwrap());
    let (s2, t2) = (s.clone(), t.clone());
    async move {
        let mut sum = 0u64;
        loop {
            let (m, _) = recv(&s2).await;
            increment(&t2.delivered);
            sum = sum.wrapping_add(m.seq);
            std::hint::black_box(sum);
        }
    }
    .spawn();
    let mut rng = rng(seed, me);
    sleep(10.ms() + Duration::from_nanos(me as u64 * w2::STAGGER)).await;
    let to: Vec<_> = (0..w2::NODES).map(lookup).collect();
    let mut at = Instant::now();
    let mut seq = 0;
    loop {
        increment(&t.fired);
        seq += 1;
        for _ in 0..w2::FANOUT {
            let d = other_node(&mut rng, me, w2::NODES);
            send(&s, to[d], Message::new(spec::PING, seq)).await;
        }
        at += Duration::from_nanos(w2::PERIOD);
        sleep_until(at).await;
    }
}

async fn leader(t: Arc<SharedCounts>) {
    let s = Arc::new(UdpSocket::bind("0.0.0.0:1").await.unwrap());
    let (s2, t2) = (s.clone(), t.clone());
    async move {
        loop {
            recv(&s2).await;
            increment(&t2.delivered);
        }
    }
    .spawn();
    sleep(10.ms()).await;
    let to: Vec<_> = (0..w3::NODES).map(lookup).collect();
    let mut at = Instant::now();
    let mut seq = 0;
    loop {
        increment(&t.fired);
        seq += 1;
        for a in &to[1..] {
            send(&s, *a, Message::new(spec::APPEND, seq)).await;
        }
        at += Duration::from_nanos(w3::HEARTBEAT);
        sleep_until(at).await;
    }
}

async fn follower(me: usize, seed: u64, t: Arc<SharedCounts>) {
    let s = UdpSocket::bind("0.0.0.0:1").await.unwrap();
    let mut rng = rng(seed, me);
    loop {
        let d = Duration::from_nanos(uniform(&mut rng, w3::MIN_TIMEOUT, w3::MAX_TIMEOUT));
        match timeout(d, recv(&s)).await {
            Ok((m, from)) => {
                increment(&t.delivered);
                increment(&t.resets);
                send(&s, from, Message::new(spec::REPLY, m.seq)).await;
            }
            Err(_) => {
                increment(&t.fired);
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
    let t = Arc::new(SharedCounts::default());
    let mut rt = Runtime::new()
        .with_seed(seed)
        .with_net_queues(Some(Box::new(Fixed::default())))
        .with_net_monitor(true);
    let t2 = t.clone();
    rt.run(move || {
        let mut net = rng(seed, 9999);
        monitor::on_packet_sent(move |_| {
            monitor::delay(Duration::from_nanos(uniform(&mut net, lo, hi))).absolute().into()
        });
        for i in 0..nodes {
            let t = t2.clone();
            let g = format!("n{i}");
            match (work, i) {
                (Workload::W1, _) => drop(ping(i, n, t).group(g).primary().spawn()),
                (Workload::W2, _) => drop(storm(i, seed, t).group(g).spawn()),
                (Workload::W3, 0) => drop(leader(t).group(g).spawn()),
                (Workload::W3, _) => drop(follower(i, seed, t).group(g).spawn()),
            }
        }
        match work {
            Workload::W1 => {}
            Workload::W2 => {
                let t = t2.clone();
                let watch = async move {
                    while t.delivered.load(Relaxed) < n {
                        sleep(1.ms()).await;
                    }
                };
                drop(watch.primary().spawn());
            }
            Workload::W3 => {
                let end = async move { sleep(10.ms() + Duration::from_secs(n)).await };
                drop(end.primary().spawn());
            }
        }
    });
    let sim = rt.elapsed();
    drop(rt);
    EventCounts {
        delivered: t.delivered.load(Relaxed),
        fired: t.fired.load(Relaxed),
        resets: t.resets.load(Relaxed),
        sim_ns: sim.as_nanos() as u64,
    }
}

fn main() -> std::process::ExitCode {
    spec::run(simulate)
}
