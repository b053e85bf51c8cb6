//! Helpers for the engine tests: a node driven by a single function, an event log, and environment builders.

use std::cell::RefCell;
use std::fmt;
use std::rc::Rc;

use sim_core::check::{HandlerInput, Invariant, LivenessChecker, Step};
use sim_core::client::{Client, SingleReplyClient};
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::fault::{DiskFault, Fault, FaultKind};
use sim_core::internal::plan::{Endpoint, LinkSettings, Plan};
use sim_core::internal::trace::{TraceEvent, TraceObserver};
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::{Cluster, RecoveredEntry, RecoveredRecords, SyncOutcome};
use sim_core::{Context, Duration, MachineId, NodeId, Protocol, RequestId, Time};

/// The input of a step.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Input {
    Start,
    Message(NodeId, u64),
    Timer(u8),
    Request(RequestId, u64),
    Disk(SyncOutcome),
}

/// A function that defines a test node's behaviour. It is called for every input that the node receives.
pub(crate) type Handler = fn(&mut TestNode, &mut Context<TestNode>, Input);

/// A node that passes every input to a handler supplied by the test.
pub(crate) struct TestNode {
    pub(crate) me: NodeId,
    handler: Handler,
    /// The records that were recovered from disk at startup.
    pub(crate) found: Vec<RecoveredEntry<u64>>,
    /// Scratch space for the test's handler. It is lost when the node crashes.
    pub(crate) memory: Vec<u64>,
}

impl Protocol for TestNode {
    type Config = Handler;
    type Message = u64;
    type Timer = u8;
    type Request = u64;
    type Reply = u64;
    type Record = u64;

    fn new(me: NodeId, cluster: &Cluster<Handler>) -> Self {
        Self { me, handler: *cluster.config(me), found: Vec::new(), memory: Vec::new() }
    }

    fn restore(&mut self, found: RecoveredRecords<u64>) {
        self.found = found.into_iter().collect();
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        (self.handler)(self, cx, Input::Start);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: u64) {
        (self.handler)(self, cx, Input::Message(from, message));
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: u8) {
        (self.handler)(self, cx, Input::Timer(timer));
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: u64) {
        (self.handler)(self, cx, Input::Request(id, request));
    }

    fn on_disk(&mut self, cx: &mut Context<Self>, done: SyncOutcome) {
        (self.handler)(self, cx, Input::Disk(done));
    }
}

impl fmt::Debug for TestNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.memory)
    }
}

pub(crate) type TestSimulation = Simulation<TestNode, SingleReplyClient<TestNode>>;
pub(crate) type TestSetup = SimulationSetup<TestNode, SingleReplyClient<TestNode>>;

/// Returns a setup in which every node runs `handler`. The handler can use `TestNode::me` to find out which node it is
/// running on.
pub(crate) fn test_setup(seed: u64, plan: &Plan, handler: Handler) -> TestSetup {
    SimulationSetup::new(seed, plan.clone(), Cluster::new(vec![handler; plan.nodes as usize]))
}

/// Runs a simulation to completion and returns its log.
pub(crate) fn log_of(seed: u64, plan: &Plan, handler: Handler) -> EventLog {
    simulate(test_setup(seed, plan, handler)).1
}

/// Runs a setup to completion and returns the simulation and its log.
pub(crate) fn simulate(setup: TestSetup) -> (TestSimulation, EventLog) {
    let mut simulation = Simulation::new(setup);
    let log = EventLog::default();
    simulation.follow(Box::new(log.clone()));
    simulation.run();
    (simulation, log)
}

/// A text log of a run, with one line per event. Clones share the same underlying log.
#[derive(Clone, Default)]
pub(crate) struct EventLog {
    lines: Rc<RefCell<Vec<(Time, String)>>>,
    /// For each event, its sequence number, its time, and the run's fingerprint after the event.
    pub(crate) events: Rc<RefCell<Vec<(u64, Time, u64)>>>,
}

impl EventLog {
    pub(crate) fn lines(&self) -> Vec<(Time, String)> {
        self.lines.borrow().clone()
    }

    /// Returns the lines that start with the given prefix, in order.
    pub(crate) fn starting(&self, with: &str) -> Vec<String> {
        let lines = self.lines.borrow();
        lines.iter().filter(|line| line.1.starts_with(with)).map(|line| line.1.clone()).collect()
    }

    /// Returns the times, in microseconds, at which the exact line `what` was logged.
    pub(crate) fn when(&self, what: &str) -> Vec<u64> {
        self.when_nanos(what).into_iter().map(|nanos| nanos / 1_000).collect()
    }

    /// Returns the times, in nanoseconds, at which the exact line `what` was logged.
    pub(crate) fn when_nanos(&self, what: &str) -> Vec<u64> {
        let lines = self.lines.borrow();
        lines.iter().filter(|line| line.1 == what).map(|line| line.0.as_nanos()).collect()
    }

    pub(crate) fn has(&self, what: &str) -> bool {
        !self.when_nanos(what).is_empty()
    }

    /// Returns the lines that start with the given prefix, each with its time in nanoseconds.
    pub(crate) fn timed(&self, with: &str) -> Vec<(u64, String)> {
        let lines = self.lines.borrow();
        let found = lines.iter().filter(|line| line.1.starts_with(with));
        found.map(|line| (line.0.as_nanos(), line.1.clone())).collect()
    }
}

impl fmt::Debug for EventLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.lines.borrow().iter().try_for_each(|(time, text)| writeln!(f, "{time} {text}"))
    }
}

impl<P: Protocol, C: Client<P>> TraceObserver<P, C> for EventLog {
    fn happened(&mut self, time: Time, what: &TraceEvent<'_, P, C>) {
        self.lines.borrow_mut().push((time, describe(what)));
    }

    fn event_over(&mut self, number: u64, time: Time, fingerprint: u64) {
        self.events.borrow_mut().push((number, time, fingerprint));
    }
}

/// Formats an event as a log line. For example, `s1 <- s0 7` means that machine 1 received the message 7 from
/// machine 0. `s1: …` describes an effect of machine 1, and `s1! …` describes something that happened to its process or
/// disk.
fn describe<P: Protocol, C: Client<P>>(what: &TraceEvent<'_, P, C>) -> String {
    let named = |endpoint: &Endpoint| match endpoint {
        Endpoint::Machine(MachineId(machine)) => format!("s{machine}"),
        Endpoint::Client(client) => client.to_string(),
    };
    match what {
        TraceEvent::Input { machine: MachineId(me), cause, .. } => match cause {
            HandlerInput::Start { found: None } => format!("s{me}! starts"),
            HandlerInput::Start { found: Some(_) } => format!("s{me}! restarts"),
            HandlerInput::Message { from: MachineId(from), message } => {
                format!("s{me} <- s{from} {message:?}")
            }
            HandlerInput::Timer { timer } => format!("s{me} timer {timer:?}"),
            HandlerInput::Request { id, request } => format!("s{me} <= {id} {request:?}"),
            HandlerInput::Disk { done } => format!("s{me} disk {done:?}"),
        },
        TraceEvent::Effect { machine: MachineId(me), effect } => format!("s{me}: {effect:?}"),
        TraceEvent::Delivery { to, delivery } => format!("fate to {}: {delivery:?}", named(to)),
        TraceEvent::Durable { machine: MachineId(me) } => format!("s{me}! durable"),
        TraceEvent::Stepped { machine: MachineId(me), .. } => format!("s{me}! stepped"),
        TraceEvent::Undelivered { to, from, why } => {
            format!("undelivered {} -> {} {why:?}", named(from), named(to))
        }
        TraceEvent::FaultBegins { fault } => format!("{} begins", fault.kind.category().name()),
        TraceEvent::FaultEnds { fault } => format!("{} ends", fault.kind.category().name()),
        TraceEvent::Sprung { machine: MachineId(me), .. } => format!("s{me}! springs a trap"),
        TraceEvent::Tampered => "tampered".to_owned(),
        TraceEvent::Ending { phase } => format!("ending {phase:?}"),
        TraceEvent::Deviated { machine: MachineId(me), honest, forged } => {
            format!("s{me}! forges {forged:?} instead of {honest:?}")
        }
        TraceEvent::Crashed { machine: MachineId(me), cut: None } => format!("s{me}! crashes"),
        TraceEvent::Crashed { machine: MachineId(me), cut: Some((done, of)) } => {
            format!("s{me}! crashes after {done} of {of}")
        }
        TraceEvent::DiskLost { machine: MachineId(me), writes } => {
            format!("s{me}! loses {writes:?}")
        }
        TraceEvent::Invoked { id, request } => format!("{id} invokes {request:?}"),
        TraceEvent::RequestSent { id, to, .. } => format!("{id} -> {to}"),
        TraceEvent::Answered { from, id, answer, .. } => format!("{id} <- {from} {answer:?}"),
        TraceEvent::Completed { id, outcome, .. } => format!("{id} ends {outcome}"),
        TraceEvent::Violated { violation } => {
            format!("violated {}: {}", violation.property, violation.message)
        }
    }
}

/// Wraps a closure as an invariant.
pub(crate) struct InvariantFn<F>(pub(crate) F);

impl<P: Protocol, F: FnMut(&Step<'_, P>) -> Result<(), String>> Invariant<P> for InvariantFn<F> {
    fn observe(&mut self, step: &Step<'_, P>) -> Result<(), String> {
        (self.0)(step)
    }
}

/// A liveness property that is met when a node has the given value in memory.
pub(crate) struct StoredValueChecker {
    pub(crate) what: u64,
    pub(crate) since: Option<Time>,
    pub(crate) lasting: bool,
}

impl LivenessChecker<TestNode> for StoredValueChecker {
    fn observe(&mut self, step: &Step<'_, TestNode>) {
        let there = step.state.is_some_and(|node| node.memory.contains(&self.what));
        self.since = there.then(|| self.since.unwrap_or(step.time));
    }

    fn crashed(&mut self, _: Time, _: NodeId) {
        self.since = None;
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn must_last(&self) -> bool {
        self.lasting
    }

    fn waiting_for(&self) -> String {
        format!("no node has stored {}", self.what)
    }
}

pub(crate) const fn us(length: u64) -> Duration {
    Duration::from_micros(length)
}

pub(crate) const fn ms(length: u64) -> Duration {
    Duration::from_millis(length)
}

pub(crate) const fn at(millis: u64) -> Time {
    Time::from_nanos(millis * 1_000_000)
}

/// Returns an environment with no faults and a fixed network latency. The run ends after `until` milliseconds.
pub(crate) fn plan(nodes: u32, latency: Duration, until: u64) -> Plan {
    let mut plan = Plan::calm(nodes, at(until));
    plan.network.link.latency = latency.into();
    plan
}

pub(crate) fn with_link(mut plan: Plan, link: LinkSettings) -> Plan {
    plan.network.link = link;
    plan
}

/// Adds a temporary fault. The times are in milliseconds.
pub(crate) fn with_fault(mut plan: Plan, from: u64, until: u64, kind: FaultKind) -> Plan {
    plan.faults.push(Fault::new(at(from), Some(at(until)), kind));
    plan
}

/// Adds a permanent fault that starts at `from` milliseconds.
pub(crate) fn with_permanent(mut plan: Plan, from: u64, kind: FaultKind) -> Plan {
    plan.faults.push(Fault::new(at(from), None, kind));
    plan
}

pub(crate) fn crash(machine: u32) -> FaultKind {
    FaultKind::Crash { machines: vec![MachineId(machine)], mid_step: false }
}

pub(crate) fn disk_fault(machine: u32, disk_fault: DiskFault) -> FaultKind {
    FaultKind::Disk { machines: vec![MachineId(machine)], disk_fault }
}

pub(crate) fn crash_mid_step(machine: u32) -> FaultKind {
    FaultKind::Crash { machines: vec![MachineId(machine)], mid_step: true }
}

pub(crate) fn machines(machines: &[u32]) -> Vec<Endpoint> {
    machines.iter().map(|&machine| Endpoint::Machine(MachineId(machine))).collect()
}

/// Builds a scripted request that is sent by the client co-located with node `through`. Its reply is not checked.
pub(crate) fn request(millis: u64, through: u32, task: u64) -> ScriptedTask<u64, u64> {
    ScriptedTask { at: at(millis), through: NodeId(through), task, expect: None }
}
