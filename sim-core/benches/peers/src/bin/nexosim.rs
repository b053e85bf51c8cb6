//! Runs the benchmark workloads on nexosim 1.0 (formerly asynchronix), using its single-threaded executor.
//!
//! In nexosim, nodes communicate through ports that deliver instantly. To model latency, the receiver's `wire` port
//! picks a random delay and schedules a call to `deliver`. Each message therefore costs one port send and one scheduled
//! event. Each node has its own ChaCha8 random number generator.

use nexosim::model::{Context, Model, schedulable};
use nexosim::ports::Output;
use nexosim::simulation::{EventKey, Mailbox, SimInit};
use nexosim::time::MonotonicTime;
use serde::{Deserialize, Serialize};
use spec::{ChaCha8Rng, EventCounts, SeedableRng, Workload, other_node, uniform, w1, w2, w3};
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

#[derive(Clone, Copy, Serialize, Deserialize)]
struct NetworkMessage {
    from: u64,
    kind: u64,
    term: u64,
    seq: u64,
    body: u64,
}
fn to_network_message(from: usize, m: spec::Message) -> NetworkMessage {
    NetworkMessage { from: from as u64, kind: m.kind, term: m.term, seq: m.seq, body: m.body }
}

#[derive(Serialize, Deserialize)]
struct Node {
    work: u8,
    me: usize,
    limit: u64,
    lo: u64,
    hi: u64,
    rng: ChaCha8Rng,
    out: Vec<Output<NetworkMessage>>,
    election: Option<EventKey>,
    seq: u64,
    sum: u64,
    #[serde(skip)]
    counts: Arc<SharedCounts>,
}

#[Model]
impl Node {
    #[nexosim(init)]
    async fn init(&mut self, cx: &Context<Self>) {
        match self.work {
            1 if self.me == 0 => {
                self.out[1].send(to_network_message(0, spec::Message::new(spec::PING, 0))).await
            }
            2 => {
                let d = Duration::from_nanos(1 + self.me as u64 * w2::STAGGER);
                cx.schedule_event(d, schedulable!(Self::tick), ()).unwrap();
            }
            3 if self.me == 0 => {
                let d = Duration::from_nanos(1);
                cx.schedule_event(d, schedulable!(Self::tick), ()).unwrap();
            }
            3 => self.arm(cx),
            _ => {}
        }
    }

    /// Schedules the delivery of an incoming message after a random latency.
    fn wire(&mut self, m: NetworkMessage, cx: &Context<Self>) {
        let d = Duration::from_nanos(uniform(&mut self.rng, self.lo, self.hi));
        cx.schedule_event(d, schedulable!(Self::deliver), m).unwrap();
    }

    #[nexosim(schedulable)]
    async fn deliver(&mut self, m: NetworkMessage, cx: &Context<Self>) {
        let count = increment(&self.counts.delivered);
        match self.work {
            1 => {
                if count < self.limit {
                    let m = to_network_message(self.me, spec::Message::new(spec::PING, m.seq + 1));
                    self.out[1 - self.me].send(m).await;
                }
            }
            2 => self.sum = self.sum.wrapping_add(m.seq),
            _ => {
                if m.kind == spec::APPEND {
                    self.arm(cx);
                    let reply = to_network_message(self.me, spec::Message::new(spec::REPLY, m.seq));
                    self.out[m.from as usize].send(reply).await;
                } else {
                    self.sum += 1;
                }
            }
        }
    }

    fn arm(&mut self, cx: &Context<Self>) {
        if let Some(k) = self.election.take() {
            k.cancel();
            increment(&self.counts.resets);
        }
        let d = Duration::from_nanos(uniform(&mut self.rng, w3::MIN_TIMEOUT, w3::MAX_TIMEOUT));
        self.election = Some(cx.schedule_keyed_event(d, schedulable!(Self::elect), ()).unwrap());
    }

    #[nexosim(schedulable)]
    fn elect(&mut self) {
        self.election = None;
        increment(&self.counts.fired);
    }

    #[nexosim(schedulable)]
    async fn tick(&mut self, _: (), cx: &Context<Self>) {
        increment(&self.counts.fired);
        self.seq += 1;
        if self.work == 2 {
            for _ in 0..w2::FANOUT {
                let to = other_node(&mut self.rng, self.me, w2::NODES);
                self.out[to]
                    .send(to_network_message(self.me, spec::Message::new(spec::PING, self.seq)))
                    .await;
            }
            cx.schedule_event(Duration::from_nanos(w2::PERIOD), schedulable!(Self::tick), ())
                .unwrap();
        } else {
            for to in 1..w3::NODES {
                self.out[to]
                    .send(to_network_message(self.me, spec::Message::new(spec::APPEND, self.seq)))
                    .await;
            }
            cx.schedule_event(Duration::from_nanos(w3::HEARTBEAT), schedulable!(Self::tick), ())
                .unwrap();
        }
    }
}

fn simulate(work: Workload, n: u64, seed: u64) -> EventCounts {
    let (kind, nodes, lo, hi) = match work {
        Workload::W1 => (1, 2, w1::MIN_LATENCY, w1::MAX_LATENCY),
        Workload::W2 => (2, w2::NODES, w2::MIN_LATENCY, w2::MAX_LATENCY),
        Workload::W3 => (3, w3::NODES, w3::MIN_LATENCY, w3::MAX_LATENCY),
    };
    let t = Arc::new(SharedCounts::default());
    let boxes: Vec<Mailbox<Node>> = (0..nodes).map(|_| Mailbox::new()).collect();
    let addrs: Vec<_> = boxes.iter().map(|b| b.address()).collect();
    let mut init = SimInit::with_num_threads(1);
    for (me, mailbox) in boxes.into_iter().enumerate() {
        let mut node = Node {
            work: kind,
            me,
            limit: n,
            lo,
            hi,
            rng: ChaCha8Rng::seed_from_u64(seed ^ (me as u64) << 32),
            out: (0..nodes).map(|_| Output::default()).collect(),
            election: None,
            seq: 0,
            sum: 0,
            counts: t.clone(),
        };
        for (to, a) in addrs.iter().enumerate() {
            // Connect only the ports that the workload uses, to avoid slowing down the setup.
            let used = match work {
                Workload::W3 => me == 0 || to == 0,
                _ => true,
            };
            if to != me && used {
                node.out[to].connect(Node::wire, a);
            }
        }
        init = init.add_model(node, mailbox, &format!("n{me}"));
    }
    let t0 = MonotonicTime::EPOCH;
    let mut sim = init.init(t0).unwrap();
    match work {
        Workload::W1 => sim.run().unwrap(),
        Workload::W2 => {
            while t.delivered.load(Relaxed) < n {
                sim.step().unwrap();
            }
        }
        Workload::W3 => sim.step_until(Duration::from_secs(n)).unwrap(),
    }
    let end = sim.time().duration_since(t0);
    EventCounts {
        delivered: t.delivered.load(Relaxed),
        fired: t.fired.load(Relaxed),
        resets: t.resets.load(Relaxed),
        sim_ns: end.as_nanos() as u64,
    }
}

fn main() -> std::process::ExitCode {
    spec::run(simulate)
}
