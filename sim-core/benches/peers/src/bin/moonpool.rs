//! Runs the benchmark workloads on moonpool-sim 0.8, a FoundationDB-style simulator with TCP streams.
//!
//! The benchmark drives moonpool's `SimWorld` and executor directly, to avoid the cost of its full runner's fault
//! injection, assertions and tracing. Messages are 32-byte frames on established connections, and are delayed by the
//! stream's write latency. The 100-node workload (W2) is omitted, because it would need 4,950 connections. Both the
//! library and the election timeouts use ChaCha8 random number generators.

use futures::io::{AsyncReadExt, AsyncWriteExt};
use moonpool_sim::executor::{Executor, spawn, until_stalled};
use moonpool_sim::{
    ChaosConfiguration, LatencyDistribution, NetworkConfiguration, NetworkProvider, SimWorld,
    TcpListenerTrait, TimeProvider, reset_sim_rng, set_sim_seed,
};
use spec::{ChaCha8Rng, EventCounts, Message, SeedableRng, Workload, uniform, w1, w3};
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
fn fixed(d: Duration) -> LatencyDistribution {
    LatencyDistribution::Uniform { start: d, end: d }
}

fn simulate(work: Workload, n: u64, seed: u64) -> EventCounts {
    assert!(work != Workload::W2, "W2 is not written for moonpool");
    let (lo, hi) = match work {
        Workload::W1 => (w1::MIN_LATENCY, w1::MAX_LATENCY),
        _ => (w3::MIN_LATENCY, w3::MAX_LATENCY),
    };
    reset_sim_rng();
    set_sim_seed(seed);
    let zero = fixed(Duration::ZERO);
    let config = NetworkConfiguration {
        bind_latency: zero.clone(),
        accept_latency: zero.clone(),
        connect_latency: zero.clone(),
        read_latency: zero,
        write_latency: LatencyDistribution::Uniform {
            start: Duration::from_nanos(lo),
            end: Duration::from_nanos(hi),
        },
        chaos: ChaosConfiguration::disabled(),
    };
    let mut sim = SimWorld::new_with_network_config_and_seed(config, seed);
    let net = sim.network_provider();
    let time = sim.time_provider();
    let t = Arc::new(SharedCounts::default());
    let mut ex = Executor::new(seed);
    let t2 = t.clone();
    ex.block_on(async {
        let t = t2;
        let followers = if work == Workload::W1 { 1 } else { w3::NODES - 1 };
        for me in 1..=followers {
            let (net, time, t) = (net.clone(), time.clone(), t.clone());
            spawn("follower", async move {
                let l = net.bind(&format!("10.0.0.{}:1", me + 1)).await.unwrap();
                let (mut s, _) = l.accept().await.unwrap();
                let mut rng = ChaCha8Rng::seed_from_u64(seed ^ (me as u64) << 32);
                let mut b = [0; 32];
                loop {
                    if work == Workload::W1 {
                        s.read_exact(&mut b).await.unwrap();
                        increment(&t.delivered);
                        let m = Message::new(spec::PING, Message::from_bytes(&b).seq + 1);
                        s.write_all(&m.to_bytes()).await.unwrap();
                        continue;
                    }
                    let d =
                        Duration::from_nanos(uniform(&mut rng, w3::MIN_TIMEOUT, w3::MAX_TIMEOUT));
                    match time.timeout(d, s.read_exact(&mut b)).await {
                        Ok(r) => {
                            r.unwrap();
                            increment(&t.delivered);
                            increment(&t.resets);
                            let m = Message::new(spec::REPLY, Message::from_bytes(&b).seq);
                            s.write_all(&m.to_bytes()).await.unwrap();
                        }
                        Err(_) => {
                            increment(&t.fired);
                        }
                    }
                }
            });
        }
        {
            let (net, time, t) = (net.clone(), time.clone(), t.clone());
            spawn("leader", async move {
                time.sleep(Duration::from_millis(10)).await.unwrap();
                let mut out = Vec::new();
                for f in 1..=followers {
                    let mut s = net.connect(&format!("10.0.0.{}:1", f + 1)).await.unwrap();
                    if work == Workload::W1 {
                        let mut b = Message::new(spec::PING, 0).to_bytes();
                        loop {
                            s.write_all(&b).await.unwrap();
                            s.read_exact(&mut b).await.unwrap();
                            increment(&t.delivered);
                            b = Message::new(spec::PING, Message::from_bytes(&b).seq + 1)
                                .to_bytes();
                        }
                    }
                    let (mut r, w) = s.split();
                    let t = t.clone();
                    spawn("replies", async move {
                        let mut b = [0; 32];
                        loop {
                            r.read_exact(&mut b).await.unwrap();
                            increment(&t.delivered);
                        }
                    });
                    out.push(w);
                }
                let mut seq = 0;
                loop {
                    increment(&t.fired);
                    seq += 1;
                    for w in &mut out {
                        w.write_all(&Message::new(spec::APPEND, seq).to_bytes()).await.unwrap();
                    }
                    time.sleep(Duration::from_nanos(w3::HEARTBEAT)).await.unwrap();
                }
            });
        }
        let end = Duration::from_millis(10) + Duration::from_secs(n);
        until_stalled().await;
        loop {
            let done = match work {
                Workload::W1 => t.delivered.load(Relaxed) >= n,
                _ => sim.current_time() >= end,
            };
            if done || sim.pending_event_count() == 0 {
                break;
            }
            sim.step();
            until_stalled().await;
        }
    });
    drop(ex);
    EventCounts {
        delivered: t.delivered.load(Relaxed),
        fired: t.fired.load(Relaxed),
        resets: t.resets.load(Relaxed),
        sim_ns: sim.current_time().as_nanos() as u64,
    }
}

fn main() -> std::process::ExitCode {
    spec::run(simulate)
}
