//! Runs the benchmark workloads on simcore 0.1, a simulator in which components exchange delayed, cancellable events.
//! Random numbers come from the library's own Pcg64 generator.

use serde::Serialize;
use simcore::{Event, EventHandler, EventId, Id, Simulation, SimulationContext, cast};
use spec::{EventCounts, Workload, w1, w2, w3};
use std::cell::{Cell, RefCell};
use std::rc::Rc;

#[derive(Clone, Serialize)]
struct NetworkMessage {
    kind: u64,
    term: u64,
    seq: u64,
    body: u64,
}
#[derive(Clone, Serialize)]
struct Tick {}
#[derive(Clone, Serialize)]
struct ElectionTimeout {}

fn to_network_message(m: spec::Message) -> NetworkMessage {
    NetworkMessage { kind: m.kind, term: m.term, seq: m.seq, body: m.body }
}

const NS: f64 = 1e-9;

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

struct Node {
    work: Workload,
    me: usize,
    ids: Rc<RefCell<Vec<Id>>>,
    ctx: SimulationContext,
    counts: Rc<SharedCounts>,
    limit: u64,
    election: Option<EventId>,
    seq: u64,
    replies: u64,
}

impl Node {
    fn send(&self, to: usize, m: NetworkMessage, lo: u64, hi: u64) {
        let d = self.ctx.gen_range(lo as f64 * NS..hi as f64 * NS);
        let dst = self.ids.borrow()[to];
        self.ctx.emit(m, dst, d);
    }
    fn arm(&mut self) {
        if let Some(id) = self.election.take() {
            self.ctx.cancel_event(id);
            increment(&self.counts.resets);
        }
        let d = self.ctx.gen_range(w3::MIN_TIMEOUT as f64 * NS..w3::MAX_TIMEOUT as f64 * NS);
        self.election = Some(self.ctx.emit_self(ElectionTimeout {}, d));
    }
    fn on_net(&mut self, src: Id, m: NetworkMessage) {
        increment(&self.counts.delivered);
        match self.work {
            Workload::W1 => {
                if self.counts.delivered.get() < self.limit {
                    self.send(
                        1 - self.me,
                        to_network_message(spec::Message::new(spec::PING, m.seq + 1)),
                        w1::MIN_LATENCY,
                        w1::MAX_LATENCY,
                    );
                }
            }
            Workload::W2 => self.seq = self.seq.wrapping_add(m.seq),
            Workload::W3 => {
                if m.kind == spec::APPEND {
                    self.arm();
                    let d = self
                        .ctx
                        .gen_range(w3::MIN_LATENCY as f64 * NS..w3::MAX_LATENCY as f64 * NS);
                    self.ctx.emit(
                        to_network_message(spec::Message::new(spec::REPLY, m.seq)),
                        src,
                        d,
                    );
                } else {
                    self.replies += 1;
                }
            }
        }
    }
    fn on_tick(&mut self) {
        increment(&self.counts.fired);
        self.seq += 1;
        match self.work {
            Workload::W1 => {}
            Workload::W2 => {
                for _ in 0..w2::FANOUT {
                    let d = self.ctx.gen_range(0..w2::NODES - 1);
                    let to = if d >= self.me { d + 1 } else { d };
                    self.send(
                        to,
                        to_network_message(spec::Message::new(spec::PING, self.seq)),
                        w2::MIN_LATENCY,
                        w2::MAX_LATENCY,
                    );
                }
                self.ctx.emit_self(Tick {}, w2::PERIOD as f64 * NS);
            }
            Workload::W3 => {
                for to in 1..w3::NODES {
                    self.send(
                        to,
                        to_network_message(spec::Message::new(spec::APPEND, self.seq)),
                        w3::MIN_LATENCY,
                        w3::MAX_LATENCY,
                    );
                }
                self.ctx.emit_self(Tick {}, w3::HEARTBEAT as f64 * NS);
            }
        }
    }
}

impl EventHandler for Node {
    fn on(&mut self, event: Event) {
        let src = event.src;
        cast!(match event.data {
            NetworkMessage { kind, term, seq, body } => {
                self.on_net(src, NetworkMessage { kind, term, seq, body })
            }
            Tick {} => {
                self.on_tick()
            }
            ElectionTimeout {} => {
                self.election = None;
                increment(&self.counts.fired);
            }
        })
    }
}

fn simulate(work: Workload, n: u64, seed: u64) -> EventCounts {
    let mut sim = Simulation::new(seed);
    let nodes = match work {
        Workload::W1 => 2,
        Workload::W2 => w2::NODES,
        Workload::W3 => w3::NODES,
    };
    let counts = Rc::new(SharedCounts::default());
    let ids = Rc::new(RefCell::new(Vec::new()));
    let mut refs = Vec::new();
    for me in 0..nodes {
        let name = format!("n{me}");
        let node = Rc::new(RefCell::new(Node {
            work,
            me,
            ids: ids.clone(),
            ctx: sim.create_context(&name),
            counts: counts.clone(),
            limit: n,
            election: None,
            seq: 0,
            replies: 0,
        }));
        let id = sim.add_handler(&name, node.clone());
        ids.borrow_mut().push(id);
        refs.push(node);
    }
    match work {
        Workload::W1 => {
            refs[0].borrow().send(
                1,
                to_network_message(spec::Message::new(spec::PING, 0)),
                w1::MIN_LATENCY,
                w1::MAX_LATENCY,
            );
            sim.step_until_no_events();
        }
        Workload::W2 => {
            for (i, r) in refs.iter().enumerate() {
                r.borrow().ctx.emit_self(Tick {}, (i as u64 * w2::STAGGER) as f64 * NS);
            }
            while counts.delivered.get() < n {
                sim.step();
            }
        }
        Workload::W3 => {
            refs[0].borrow().ctx.emit_self(Tick {}, 0.0);
            for r in &refs[1..] {
                r.borrow_mut().arm();
            }
            sim.step_until_time(n as f64);
        }
    }
    std::hint::black_box(refs.iter().map(|r| r.borrow().replies + r.borrow().seq).sum::<u64>());
    EventCounts {
        delivered: counts.delivered.get(),
        fired: counts.fired.get(),
        resets: counts.resets.get(),
        sim_ns: (sim.time() * 1e9) as u64,
    }
}

fn main() -> std::process::ExitCode {
    spec::run(simulate)
}
