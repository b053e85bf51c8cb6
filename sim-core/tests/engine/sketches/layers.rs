//! Tests embedding one protocol in another. The inner protocol is a failure detector, and the outer protocol greets the
//! nodes that the detector considers alive. The detector knows nothing about the outer protocol, so the outer protocol
//! converts the detector's effects to its own types.

use sim_core::chance::DelayDistribution;
use sim_core::client::NoClient;
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::{Cluster, EffectAdapter, Never, RecoveredRecords};
use sim_core::{Context, MachineId, NodeId, NodeSet, Protocol, RequestId};

use crate::common::*;

/// A failure detector that sends periodic heartbeats. Each time its timer fires, it considers a node alive if that
/// node's heartbeat arrived during the last period.
#[derive(Default, Debug)]
struct FailureDetector {
    heard: NodeSet,
    alive: NodeSet,
    rounds: u32,
}

#[derive(Clone, Hash, Debug)]
struct Heartbeat;

impl Protocol for FailureDetector {
    type Config = ();
    type Message = Heartbeat;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = u32;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self::default()
    }

    fn restore(&mut self, found: RecoveredRecords<u32>) {
        self.rounds = found.records().last().unwrap_or(0);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.on_timer(cx, ());
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        self.alive = std::mem::take(&mut self.heard);
        self.rounds += 1;
        cx.persist(self.rounds);
        cx.broadcast(Heartbeat);
        cx.set_timer((), ms(10));
    }

    fn on_message(&mut self, _: &mut Context<Self>, from: NodeId, Heartbeat: Heartbeat) {
        self.heard.insert(from);
    }
}

/// A protocol that sends a greeting to every node that its embedded failure detector considers alive.
#[derive(Debug)]
struct Greeter {
    detector: FailureDetector,
    greeted: Vec<NodeId>,
}

#[derive(Clone, Hash, Debug)]
enum Message {
    Heartbeat(Heartbeat),
    Hello,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
enum Timer {
    Detector,
    Greet,
}

impl Protocol for Greeter {
    type Config = ();
    type Message = Message;
    type Timer = Timer;
    type Request = Never;
    type Reply = Never;
    type Record = u32;

    fn new(me: NodeId, cluster: &Cluster<()>) -> Self {
        Self { detector: FailureDetector::new(me, cluster), greeted: Vec::new() }
    }

    fn restore(&mut self, found: RecoveredRecords<u32>) {
        self.detector.restore(found);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Greet, DelayDistribution::from(ms(25)));
        cx.within(&mut DetectorEffectAdapter, |inner| self.detector.on_start(inner));
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Detector => {
                cx.within(&mut DetectorEffectAdapter, |inner| self.detector.on_timer(inner, ()))
            }
            Timer::Greet => {
                let alive = self.detector.alive.clone();
                cx.multicast(alive, Message::Hello);
                cx.set_timer(Timer::Greet, ms(25));
            }
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Heartbeat(beat) => {
                cx.within(&mut DetectorEffectAdapter, |inner| {
                    self.detector.on_message(inner, from, beat)
                });
            }
            Message::Hello => self.greeted.push(from),
        }
    }
}

/// Converts the failure detector's effects into the greeter's.
struct DetectorEffectAdapter;

impl EffectAdapter<FailureDetector> for DetectorEffectAdapter {
    type Outer = Greeter;

    fn message(&mut self, beat: Heartbeat) -> Message {
        Message::Heartbeat(beat)
    }
    fn timer(&mut self, (): ()) -> Timer {
        Timer::Detector
    }
    fn record(&mut self, rounds: u32) -> u32 {
        rounds
    }
    fn reply(&mut self, _: &mut Context<Greeter>, _: RequestId, reply: Never) {
        match reply {}
    }
}

#[test]
fn an_inner_protocol_sends_persists_and_sets_timers_through_the_outer_one() {
    let plan = with_fault(plan(3, ms(1), 99), 40, 90, crash(2));
    let setup = SimulationSetup::new(1, plan, Cluster::new(vec![(); 3]));
    let mut run = Simulation::<Greeter, NoClient>::new(setup);
    let log = EventLog::default();
    run.follow(Box::new(log.clone()));
    run.run();
    assert_eq!(run.violation(), None);
    assert_eq!(log.when("s0 <- s1 Hello"), [26_000, 51_000, 76_000]);
    assert_eq!(log.when("s0 <- s2 Hello"), [26_000], "then it is down");
    assert_eq!(log.when("s0: -> {n1} Hello"), [75_000], "and is soon no longer greeted");
    assert_eq!(run.process(MachineId(2)).unwrap().detector.rounds, 5, "four rounds were on disk");
}

#[test]
fn effects_of_an_inner_handler_are_lifted_in_order() {
    let mut cx = Context::bare(NodeId(0), 3);
    Greeter::new(NodeId(0), &Cluster::new(vec![(); 3])).on_start(&mut cx);
    let recorded: Vec<String> = cx.effects().iter().map(|effect| format!("{effect:?}")).collect();
    let expected = [
        "timer Greet in 25ms",
        "write 1",
        "flush",
        "-> * Heartbeat(Heartbeat)",
        "timer Detector in 10ms",
    ];
    assert_eq!(recorded, expected);
}
