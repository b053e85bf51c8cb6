//! Runs the benchmark workloads on the model checker stateright 0.31, in its random simulation mode.
//!
//! Stateright has no clock. At each step it lists all messages in flight and all pending timers, picks one uniformly at
//! random, and clones and hashes the whole state. It therefore does different work from the other simulators, and only
//! the deliveries per second are roughly comparable.
//!
//! In the heartbeat workload (W3), election timers fire at random even though heartbeats arrive. Each simulated second
//! is approximated by 200 steps: 20 heartbeat timers, 80 requests, 80 replies and 20 other events.

use spec::{EventCounts, Message, Workload, w2, w3};
use stateright::actor::{Actor, ActorModel, Id, Network, Out, model_timeout};
use stateright::{Checker, Expectation, Model, UniformChooser};
use std::borrow::Cow;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

static DELIVERED: AtomicU64 = AtomicU64::new(0);
static FIRED: AtomicU64 = AtomicU64::new(0);

#[derive(Clone)]
struct Node {
    work: Workload,
    peers: Vec<Id>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
struct State {
    seq: u64,
    sum: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
enum Timer {
    Tick,
    Elect,
}

impl Actor for Node {
    type Msg = OrderedMessage;
    type State = State;
    type Timer = Timer;
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, o: &mut Out<Self>) -> State {
        let me = usize::from(id);
        match self.work {
            Workload::W1 if me == 0 => {
                o.send(Id::from(1), OrderedMessage(Message::new(spec::PING, 0)))
            }
            Workload::W1 => {}
            Workload::W2 => o.set_timer(Timer::Tick, model_timeout()),
            Workload::W3 if me == 0 => o.set_timer(Timer::Tick, model_timeout()),
            Workload::W3 => o.set_timer(Timer::Elect, model_timeout()),
        }
        State::default()
    }

    fn on_msg(&self, _: Id, s: &mut Cow<State>, src: Id, m: OrderedMessage, o: &mut Out<Self>) {
        DELIVERED.fetch_add(1, Relaxed);
        s.to_mut().sum += m.0.seq + 1;
        match self.work {
            Workload::W1 => o.send(src, OrderedMessage(Message::new(spec::PING, m.0.seq + 1))),
            Workload::W2 => {}
            Workload::W3 => {
                if m.0.kind == spec::APPEND {
                    o.set_timer(Timer::Elect, model_timeout());
                    o.send(src, OrderedMessage(Message::new(spec::REPLY, m.0.seq)));
                }
            }
        }
    }

    fn on_timeout(&self, id: Id, s: &mut Cow<State>, t: &Timer, o: &mut Out<Self>) {
        FIRED.fetch_add(1, Relaxed);
        let s = s.to_mut();
        s.seq += 1;
        o.set_timer(t.clone(), model_timeout());
        if *t == Timer::Tick {
            let seq = s.seq;
            let (n, kind) = match self.work {
                Workload::W2 => (w2::FANOUT, spec::PING),
                _ => (w3::NODES - 1, spec::APPEND),
            };
            for i in 0..n {
                let to = self.peers[(i * 37 + seq as usize + usize::from(id)) % self.peers.len()];
                o.send(to, OrderedMessage(Message::new(kind, seq)));
            }
        }
    }
}

/// Wraps a message to add the `Ord` and `Debug` implementations that stateright needs.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct OrderedMessage(Message);
impl std::fmt::Debug for OrderedMessage {
    fn fmt(&self, f: &mut std::fmt::Formatter) -> std::fmt::Result {
        write!(f, "{}:{}", self.0.kind, self.0.seq)
    }
}
impl PartialOrd for OrderedMessage {
    fn partial_cmp(&self, o: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(o))
    }
}
impl Ord for OrderedMessage {
    fn cmp(&self, o: &Self) -> std::cmp::Ordering {
        (self.0.kind, self.0.seq).cmp(&(o.0.kind, o.0.seq))
    }
}

fn simulate(work: Workload, n: u64, seed: u64) -> EventCounts {
    let (nodes, steps) = match work {
        Workload::W1 => (2, n),
        Workload::W2 => (w2::NODES, n),
        Workload::W3 => (w3::NODES, n * 200),
    };
    let before = (DELIVERED.load(Relaxed), FIRED.load(Relaxed));
    let model = ActorModel::<Node, (), ()>::new((), ())
        .actors((0..nodes).map(|me| Node {
            work,
            peers: (0..nodes).filter(|p| *p != me).map(Id::from).collect(),
        }))
        .init_network(Network::new_unordered_nonduplicating([]))
        .property(Expectation::Always, "true", |_, _| true);
    let c = model
        .checker()
        .target_state_count(steps as usize)
        .target_max_depth(steps as usize)
        .spawn_simulation(seed, UniformChooser)
        .join();
    std::hint::black_box(c.state_count());
    EventCounts {
        delivered: DELIVERED.load(Relaxed) - before.0,
        fired: FIRED.load(Relaxed) - before.1,
        resets: 0,
        sim_ns: 0,
    }
}

fn main() -> std::process::ExitCode {
    spec::run(simulate)
}
