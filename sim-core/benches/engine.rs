//! Microbenchmarks for the engine. Run them with `cargo bench -p sim-core`, optionally with name filters after `--`.
//! Each benchmark runs several rounds and reports the fastest, because noise can only make a round slower.
//!
//! The engine's components are private and cannot be called directly. A component's cost is measured by comparing runs
//! that differ only in their use of it. The workloads for comparisons with other simulators are in the runner's `peer`
//! example.

#![expect(clippy::print_stdout, clippy::float_arithmetic, reason = "a benchmark prints times")]

use std::hint::black_box;
use std::time::Instant;

use sim_core::chance::{DelayDistribution, Probability};
use sim_core::internal::hash::{Fingerprint, content};
use sim_core::internal::plan::{LinkSettings, Plan};
use sim_core::internal::rng::RngKey;
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::process::{Node as Handle, Process, Program};
use sim_core::protocol::{Cluster, Never};
use sim_core::{Context, Duration, NodeId, Protocol, Time};

const ROUNDS: usize = 7;
const EVENTS: u64 = 200_000;
const LATENCY: DelayDistribution =
    DelayDistribution::Uniform { from: Duration::from_millis(1), to: Duration::from_millis(10) };

fn main() {
    let words: Vec<String> =
        std::env::args().skip(1).filter(|word| !word.starts_with("--")).collect();
    let wanted = |name: &str| words.is_empty() || words.iter().any(|word| name.contains(&**word));
    println!("{:<44}{:>10}", "", "ns each");
    for (name, bench) in BENCHES {
        if wanted(name) {
            let best = (0..ROUNDS).map(|_| bench()).fold(f64::INFINITY, f64::min);
            println!("{name:<44}{best:>10.1}");
        }
    }
}

/// A benchmark's name, and a function that returns the time per operation in nanoseconds.
type Bench = (&'static str, fn() -> f64);

const BENCHES: &[Bench] = &[
    ("step: a message that is answered", || run(2, Workload::Echo(1), latency(LATENCY))),
    ("step: a message to oneself without delay", || {
        run(1, Workload::Echo(1), latency(DelayDistribution::NONE))
    }),
    ("queue: 10 messages pending", || run(2, Workload::Echo(10), latency(LATENCY))),
    ("queue: 1,000 messages pending", || run(2, Workload::Echo(1_000), latency(LATENCY))),
    ("queue: 100,000 messages pending", || run(2, Workload::Echo(100_000), latency(LATENCY))),
    ("async: a message that is answered", || {
        run_as::<Process<EchoProgram>>(2, false, latency(LATENCY))
    }),
    ("async: and a timeout set again at each message", || {
        run_as::<Process<EchoProgram>>(2, true, latency(LATENCY))
    }),
    ("timers: fires and is set again", || run(2, Workload::Tick, latency(DelayDistribution::NONE))),
    ("timers: set again at each message", || run(2, Workload::ResetTimer, latency(LATENCY))),
    ("choices: three for each message", || run(2, Workload::Choose, latency(LATENCY))),
    ("network: a fixed latency", || run(2, Workload::Echo(1), latency(MS))),
    ("network: an exponential latency", || {
        run(2, Workload::Echo(1), latency(DelayDistribution::exponential(Duration::from_millis(5))))
    }),
    ("network: may lose, copy and reorder", || run(10, Workload::Broadcast, unreliable_link())),
    ("draw: a key and a number below 1,000", draws),
    ("fingerprint: two words", fingerprints),
    ("content: 32 bytes", contents),
];

const MS: DelayDistribution = DelayDistribution::Fixed(Duration::from_millis(1));

/// The work that each node performs during a benchmark.
#[derive(Clone, Copy, Debug)]
enum Workload {
    /// The first node sends this many messages, and every node echoes what it receives.
    Echo(u32),
    /// Echoes each message and resets a timer.
    ResetTimer,
    /// Echoes each message and makes three random choices.
    Choose,
    /// Runs a periodic timer.
    Tick,
    /// Broadcasts a message on a periodic timer.
    Broadcast,
}

#[derive(Debug)]
struct Node(Workload);

impl Protocol for Node {
    type Config = Workload;
    type Message = [u64; 4];
    type Timer = u8;
    type Request = u64;
    type Reply = u64;
    type Record = u64;

    fn new(me: NodeId, cluster: &Cluster<Workload>) -> Self {
        Self(*cluster.config(me))
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        let many = match self.0 {
            Workload::Echo(many) => many,
            Workload::ResetTimer | Workload::Choose => 1,
            Workload::Tick | Workload::Broadcast => return self.on_timer(cx, 0),
        };
        if cx.me() == NodeId(0) {
            let other = cx.peers().into_iter().next().unwrap_or(NodeId(0));
            (0..many).for_each(|number| cx.send(other, [u64::from(number); 4]));
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: [u64; 4]) {
        match self.0 {
            Workload::ResetTimer => cx.set_timer(0, Duration::from_millis(200)),
            Workload::Choose => (0..3).for_each(|_| {
                black_box(cx.choose(6));
            }),
            Workload::Broadcast => return,
            Workload::Echo(_) | Workload::Tick => {}
        }
        cx.send(from, message);
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: u8) {
        cx.set_timer(timer, Duration::from_millis(1));
        if let Workload::Broadcast = self.0 {
            cx.broadcast([0; 4]);
        }
    }
}

/// An async version of `Workload::Echo(1)`. If its config is `true`, it also uses a timeout, which makes it equivalent
/// to `Workload::ResetTimer`.
struct EchoProgram;

impl Program for EchoProgram {
    type Config = bool;
    type Message = [u64; 4];
    type Request = Never;
    type Reply = Never;
    type Record = Never;
    type State = ();

    async fn run(node: Handle<Self>) {
        if node.me() == NodeId(0) {
            node.send(NodeId(1), [0; 4]);
        }
        let has_timeout = *node.config();
        loop {
            let answered = if has_timeout {
                node.timeout(Duration::from_millis(200), node.receive()).await
            } else {
                Some(node.receive().await)
            };
            let (from, message) = answered.expect("every message arrives before the timeout");
            node.send(from, message);
        }
    }
}

fn latency(latency: DelayDistribution) -> LinkSettings {
    LinkSettings { latency, ..LinkSettings::default() }
}

fn unreliable_link() -> LinkSettings {
    let chance = Probability::from_percent(1);
    LinkSettings { latency: LATENCY, loss: chance, duplicate: chance, reorder: chance }
}

/// Returns the mean time per event, in nanoseconds.
fn run(nodes: u32, workload: Workload, link: LinkSettings) -> f64 {
    run_as::<Node>(nodes, workload, link)
}

fn run_as<P: Protocol>(nodes: u32, config: P::Config, link: LinkSettings) -> f64 {
    let mut plan = Plan::calm(nodes, Time::MAX);
    plan.network.link = link;
    plan.limits.events_at_one_instant = u32::MAX;
    let cluster = Cluster::new(vec![config; nodes as usize]);
    let mut simulation = Simulation::<P>::new(SimulationSetup::new(1, plan, cluster));
    let mut events = |count: u64| (0..count).filter(|_| simulation.next_event()).count();
    // Warm up the buffers and let the queue reach its steady-state size.
    events(EVENTS);
    let (nanos, happened) = timed(|| events(EVENTS));
    nanos / happened.max(1) as f64
}

fn draws() -> f64 {
    each(|number| RngKey::new(7).about(number).draw().below(1_000))
}

fn fingerprints() -> f64 {
    let mut fingerprint = Fingerprint::default();
    each(|number| {
        fingerprint.absorb_both(number, 5);
        fingerprint.value()
    })
}

fn contents() -> f64 {
    each(|number| content(&[number; 4]))
}

fn each(mut one: impl FnMut(u64) -> u64) -> f64 {
    let (nanos, _) = timed(|| {
        (0..EVENTS).for_each(|number| {
            black_box(one(number));
        })
    });
    nanos / EVENTS as f64
}

#[expect(clippy::disallowed_methods, reason = "a benchmark is about real time")]
fn timed<T>(what: impl FnOnce() -> T) -> (f64, T) {
    let begin = Instant::now();
    let result = what();
    (begin.elapsed().as_nanos() as f64, result)
}
