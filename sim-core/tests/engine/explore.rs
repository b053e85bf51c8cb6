//! Tests for exhaustive search. The number of states found must match the number derived in each test's comments, and
//! every counterexample must be reproducible in a normal simulation.

mod links;

use std::cell::RefCell;
use std::ops::ControlFlow;
use std::rc::Rc;
use std::thread;

use sim_core::chance::Probability;
use sim_core::check::{Invariant, Step};
use sim_core::client::{NoClient, SingleReplyClient};
use sim_core::explore::{Explorable, Exploration};
use sim_core::internal::check::builtin;
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::explore::{
    Counterexample, ExplorationError, ExplorationModel, SearchLimits, SearchResult,
    SingleThreadedPool, StateSpaceBounds, StopReason, WorkerPool,
};
use sim_core::internal::plan::Plan;
use sim_core::internal::schedule::DecisionSchedule;
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::{Cluster, Effect, Never, RecoveredRecords, Tag};
use sim_core::{Context, Duration, NodeId, Protocol, RequestId, Time};

/// Selects what the nodes of the test protocol do.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Behaviour {
    /// n0 broadcasts a message.
    Broadcast,
    /// Each node makes a two-way choice and then a three-way choice.
    Choose,
    /// A node persists each request, broadcasts it, and then replies.
    Write,
    /// Like `Write`, but broadcasts before persisting.
    SendFirst,
    /// A node writes each request, and replies when the write is durable.
    Sync,
    /// Each node reads its clock.
    Clock,
    /// Each node chooses one of 2⁴⁰ values.
    Roll,
    /// A node panics when it receives a message.
    Panic,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Node {
    plan: Behaviour,
    received: Vec<u32>,
    written: Vec<u32>,
    chosen: u64,
    waits: Option<RequestId>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
struct RetryTimer(u8);

impl Protocol for Node {
    type Config = Behaviour;
    type Message = u32;
    type Timer = RetryTimer;
    type Request = u32;
    type Reply = ();
    type Record = u32;

    fn new(me: NodeId, cluster: &Cluster<Behaviour>) -> Self {
        let (received, written) = (Vec::new(), Vec::new());
        Self { plan: *cluster.config(me), received, written, chosen: 0, waits: None }
    }

    fn restore(&mut self, found: RecoveredRecords<u32>) {
        self.written = found.records().collect();
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        match self.plan {
            Behaviour::Broadcast | Behaviour::Panic if cx.me() == NodeId(0) => cx.broadcast(7),
            Behaviour::Choose => {
                self.chosen =
                    u64::from(cx.chance(Probability::from_percent(1))) * 10 + cx.choose(3);
            }
            Behaviour::Clock => self.chosen = cx.now().as_nanos(),
            Behaviour::Roll => self.chosen = cx.choose(1 << 40),
            _ => cx.set_timer(RetryTimer(3), Duration::from_millis(5)),
        }
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, message: u32) {
        assert!(self.plan != Behaviour::Panic, "an unexpected message");
        self.received.push(message);
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, _: RetryTimer) {
        cx.broadcast(9);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: u32) {
        self.written.push(request);
        match self.plan {
            Behaviour::SendFirst => {
                cx.broadcast(request);
                cx.persist(request);
                cx.reply(id, ());
            }
            Behaviour::Sync => {
                cx.write(request);
                cx.sync(Tag(1));
                self.waits = Some(id);
            }
            _ => {
                cx.persist(request);
                cx.broadcast(request);
                cx.reply(id, ());
            }
        }
    }

    fn on_disk(&mut self, cx: &mut Context<Self>, _: sim_core::protocol::SyncOutcome) {
        if let Some(id) = self.waits.take() {
            cx.broadcast(8);
            cx.reply(id, ());
        }
    }
}

fn model(plan: Behaviour, nodes: usize) -> ExplorationModel<Node, SingleReplyClient<Node>> {
    ExplorationModel::new(Cluster::new(vec![plan; nodes]))
}

/// Like `model`, but with one request to each node in `through`.
fn asking(
    plan: Behaviour,
    nodes: usize,
    through: &[u32],
) -> ExplorationModel<Node, SingleReplyClient<Node>> {
    let mut model = model(plan, nodes);
    let line = |(task, &node): (u32, &u32)| ScriptedTask {
        at: Time::ZERO,
        through: NodeId(node),
        task,
        expect: None,
    };
    model.script = (1..).zip(through).map(line).collect();
    model
}

fn search(model: ExplorationModel<Node, SingleReplyClient<Node>>) -> SearchResult {
    search_by(model, &SingleThreadedPool)
}

fn search_by(
    model: ExplorationModel<Node, SingleReplyClient<Node>>,
    workers: &impl WorkerPool,
) -> SearchResult {
    let go_on = |_: &_| ControlFlow::Continue(());
    Exploration::of(model)
        .run(&SearchLimits::default(), workers, go_on)
        .expect("the model is explorable")
}

fn complete(model: ExplorationModel<Node, SingleReplyClient<Node>>) -> (u64, u64) {
    let found = search(model);
    assert_eq!(found.ending, StopReason::Complete);
    (found.states, found.transitions)
}

#[test]
fn messages_in_flight_arrive_in_any_order() {
    // There are four startup states, with zero to three nodes up. After startup, each of the three messages has either
    // arrived or not, which gives eight more states. Each of these has one outgoing transition per message still in
    // flight, or 12 in total.
    assert_eq!(complete(model(Behaviour::Broadcast, 4)), (4 + 8, 4 + 12));
}

#[test]
fn a_copy_arrives_later_or_never() {
    let mut model = model(Behaviour::Broadcast, 2);
    model.budget.copies = 1;
    // There are two startup states. Four more states follow, in which the message is in flight, delivered, delivered
    // with a duplicate still in flight, or delivered twice.
    assert_eq!(complete(model), (2 + 4, 2 + 3));
}

#[test]
fn a_timer_fires_as_often_as_its_budget_allows() {
    let mut model = model(Behaviour::Write, 1);
    model.budget.timers = vec![("RetryTimer".into(), 1)];
    // The three states are: down, up with the timer set, and up after it has fired.
    assert_eq!(complete(model), (3, 2));
}

#[test]
fn every_outcome_of_every_choice_is_explored() {
    // There is one state before the node starts, and one for each of the 2 × 3 combinations of choices.
    assert_eq!(complete(model(Behaviour::Choose, 1)), (1 + 6, 6));
}

#[test]
fn a_process_crashes_between_any_two_effects() {
    let mut crashing = asking(Behaviour::Write, 1, &[0]);
    crashing.budget.crashes = 1;
    // There are three states without a crash (down, up, request handled), and three more with a crash before the
    // request. A crash between the flush and the reply adds two (down and up, with the client waiting forever). A crash
    // after the reply adds one (down), since restarting leads to a state that was already counted.
    let (states, _) = complete(crashing);
    assert_eq!(states, 3 + 3 + 2 + 1);
}

/// An invariant which requires that every number that was sent has also been written to disk.
#[derive(Clone, Default, Hash)]
struct WriteBeforeSendInvariant {
    durable: std::collections::BTreeSet<u32>,
    sent: std::collections::BTreeSet<u32>,
}

impl Invariant<Node> for WriteBeforeSendInvariant {
    fn observe(&mut self, step: &Step<'_, Node>) -> Result<(), String> {
        for effect in step.effects {
            match effect {
                Effect::Write { record } => drop(self.durable.insert(*record)),
                Effect::Send { message, .. } => drop(self.sent.insert(*message)),
                _ => {}
            }
        }
        let lost = self.sent.difference(&self.durable).next();
        lost.map_or(Ok(()), |number| Err(format!("{number} was sent before it was written")))
    }
}

/// An invariant that is violated when a node has received exactly these messages, in this order.
#[derive(Clone, Hash)]
struct ForbiddenSequenceInvariant(Vec<u32>);

impl Invariant<Node> for ForbiddenSequenceInvariant {
    fn observe(&mut self, step: &Step<'_, Node>) -> Result<(), String> {
        match step.state {
            Some(node) if node.received == self.0 => {
                Err(format!("{} received {:?}", step.node, self.0))
            }
            _ => Ok(()),
        }
    }
}

/// Explores a model, and replays the counterexample in a simulation.
fn violation_replays_in_a_run(
    make: impl Fn() -> ExplorationModel<Node, SingleReplyClient<Node>>,
    property: &'static str,
    make_invariant: impl Fn() -> Box<dyn sim_core::check::ExplorableInvariant<Node>>,
) -> SearchResult {
    let mut model = make();
    model.invariants.push((property, make_invariant()));
    let found = search(model);
    let StopReason::Violated(example) = &found.ending else { panic!("{found:?}") };
    assert_eq!(example.property, property);
    assert_replays(make(), example, make_invariant);
    found
}

/// Asserts that a simulation of the counterexample has the same violation.
fn assert_replays(
    ExplorationModel { cluster, script, .. }: ExplorationModel<Node, SingleReplyClient<Node>>,
    example: &Counterexample,
    make_invariant: impl Fn() -> Box<dyn sim_core::check::ExplorableInvariant<Node>>,
) {
    let Counterexample { decisions, crashes, requests, end, message, .. } = example;
    let property = example.property;
    let mut plan = Plan::calm(cluster.size(), *end);
    plan.network.link.latency = Counterexample::BEAT.into();
    plan.faults.clone_from(crashes);
    let mut setup = SimulationSetup::<Node, SingleReplyClient<Node>>::new(1, plan, cluster);
    setup.script =
        requests.iter().map(|&(line, at)| ScriptedTask { at, ..script[line].clone() }).collect();
    setup.invariants.push((property, make_invariant()));
    let schedule = Rc::new(RefCell::new(DecisionSchedule::new(decisions)));
    setup.decider = Some(schedule.clone());
    let mut run = Simulation::new(setup);
    run.run();
    let violation = run.violation().unwrap_or_else(|| panic!("{example:?}"));
    assert_eq!((violation.property, &violation.message), (property, message));
    assert!(schedule.borrow().taken().iter().all(|taken| *taken), "{example:?}");
}

fn never(received: &[u32]) -> Box<dyn sim_core::check::ExplorableInvariant<Node>> {
    Box::new(ForbiddenSequenceInvariant(received.to_vec()))
}

#[test]
fn the_shortest_counterexample_is_found_and_replays_in_a_run() {
    let orders = [(vec![1, 2], 2 + 4), (vec![2, 1], 2 + 4)];
    for (received, steps) in orders {
        let make = || asking(Behaviour::Write, 2, &[0, 0]);
        let found = violation_replays_in_a_run(make, "never_heard", || never(&received));
        assert_eq!(found.depth, steps, "two starts, two requests and two messages");
    }
}

#[test]
fn copies_timers_syncs_and_crashes_replay_in_a_run() {
    let copied = || {
        let mut model = asking(Behaviour::Write, 3, &[0]);
        model.budget.copies = 1;
        model
    };
    violation_replays_in_a_run(copied, "never_heard", || never(&[1, 1]));
    let with_timers = || {
        let mut model = asking(Behaviour::Write, 3, &[1, 0]);
        model.budget.timers = vec![("RetryTimer".into(), 2)];
        model
    };
    violation_replays_in_a_run(with_timers, "never_heard", || never(&[9, 1, 9, 2]));
    violation_replays_in_a_run(
        || asking(Behaviour::Sync, 2, &[0, 1]),
        "never_heard",
        || never(&[8]),
    );
    let crashes = |crashes| {
        move || {
            let mut model = asking(Behaviour::SendFirst, 3, &[0, 0, 1]);
            model.budget.crashes = crashes;
            model
        }
    };
    let written = || -> Box<dyn sim_core::check::ExplorableInvariant<Node>> {
        Box::<WriteBeforeSendInvariant>::default()
    };
    violation_replays_in_a_run(crashes(1), "sent_is_written", written);
    let mut correct = crashes(0)();
    correct.invariants.push(("sent_is_written", written()));
    assert_eq!(
        search(correct).ending,
        StopReason::Complete,
        "without a crash the write follows at once"
    );
    let mut correct = asking(Behaviour::Write, 3, &[0, 0, 1]);
    correct.budget.crashes = 2;
    correct.invariants.push(("sent_is_written", written()));
    assert_eq!(search(correct).ending, StopReason::Complete);
}

#[test]
fn a_panic_is_a_violation() {
    let found = search(model(Behaviour::Panic, 2));
    let StopReason::Violated(example) = found.ending else { panic!("{found:?}") };
    assert_eq!((example.property, found.depth), (builtin::NO_PANIC, 3));
    assert_eq!(example.message, "a handler panicked: an unexpected message");
}

#[test]
fn protocols_that_cannot_be_explored_are_rejected() {
    let run = |plan| {
        let go_on = |_: &_| ControlFlow::Continue(());
        Exploration::of(model(plan, 2)).run(&SearchLimits::default(), &SingleThreadedPool, go_on)
    };
    let node = NodeId(0);
    assert_eq!(run(Behaviour::Clock), Err(ExplorationError::GoesByTime { node }));
    assert_eq!(run(Behaviour::Roll), Err(ExplorationError::Chooses { node, of: 1 << 40 }));
}

#[test]
fn an_exploration_stops_at_its_limits() {
    let run = |limits: SearchLimits, enough: u64| {
        Exploration::of(model(Behaviour::Broadcast, 8)).run(&limits, &SingleThreadedPool, |at| {
            if at.states >= enough { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })
    };
    let ending = |limits, enough| run(limits, enough).expect("the model is explorable").ending;
    let limits = SearchLimits::default();
    assert_eq!(ending(limits, u64::MAX), StopReason::Complete);
    assert_eq!(ending(SearchLimits { depth: 9, ..limits }, u64::MAX), StopReason::TooDeep);
    assert_eq!(ending(SearchLimits { memory: 1, ..limits }, u64::MAX), StopReason::OutOfMemory);
    assert_eq!(ending(limits, 5), StopReason::Stopped);
}

/// Runs each part of the work in a thread of its own.
struct ThreadPerJobPool;

impl WorkerPool for ThreadPerJobPool {
    fn share<T: Send, R: Send>(&self, work: Vec<T>, run: impl Fn(T) -> R + Sync) -> Vec<R> {
        let run = &run;
        thread::scope(|scope| {
            let threads: Vec<_> =
                work.into_iter().map(|part| scope.spawn(move || run(part))).collect();
            threads
                .into_iter()
                .map(|thread| thread.join().expect("the worker does not panic"))
                .collect()
        })
    }
}

#[test]
fn the_result_does_not_depend_on_the_number_of_threads() {
    for received in [vec![2, 1, 2], vec![4]] {
        let make = || {
            let mut model = asking(Behaviour::Write, 3, &[0, 1]);
            model.budget =
                StateSpaceBounds { crashes: 1, copies: 1, timers: vec![("RetryTimer".into(), 1)] };
            model.invariants.push(("never_heard", never(&received)));
            model
        };
        let (alone, parallel) = (search(make()), search_by(make(), &ThreadPerJobPool));
        assert_eq!(alone, parallel);
        assert_eq!(matches!(alone.ending, StopReason::Complete), received == [4]);
    }
}

#[test]
fn protocols_without_clients_are_explorable_too() {
    fn explorable<P: Explorable>() -> ExplorationModel<P, NoClient>
    where
        P::Config: Default,
    {
        ExplorationModel::new(Cluster::new(vec![P::Config::default()]))
    }
    let go_on = |_: &_| ControlFlow::Continue(());
    let found = Exploration::of(explorable::<IdleNode>()).run(
        &SearchLimits::default(),
        &SingleThreadedPool,
        go_on,
    );
    assert_eq!(found.expect("the model is explorable").states, 2);
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct IdleNode;

impl Protocol for IdleNode {
    type Config = ();
    type Message = Never;
    type Timer = Never;
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, message: Never) {
        match message {}
    }
}
