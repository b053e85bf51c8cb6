//! Converts a path found by the search into inputs for a simulation: request times, crashes and decision overrides.

use std::hash::Hash;

use super::Explorable;
use super::links::LinkOrder;
use super::node_state::{HandlerCall, Input, StepDecisions, StepResult};
use super::search::Transition;
use crate::contract::client::Client;
use crate::contract::context::Effect;
use crate::contract::decide::{MidStepCrash, PacketHeader, SurvivingWrites};
use crate::environment::fault::{Fault, FaultKind};
use crate::environment::schedule::{ScheduledDecision, ScheduledDelivery, StepKind};
use crate::values::hash::content;
use crate::values::id::{MachineId, NodeId};
use crate::values::small_map::SmallMap;
use crate::values::time::{Duration, Time};

/// A shortest path to a violation, expressed as inputs for a simulation.
///
/// These decisions, crashes and requests reproduce the violation in an environment where every message takes
/// [`BEAT`](Self::BEAT), disks have no latency and nothing is random.
///
/// ```
/// use sim_core::internal::explore::Counterexample;
/// # use sim_core::check::{Invariant, Step};
/// # use sim_core::client::NoClient;
/// # use sim_core::explore::Exploration;
/// # use sim_core::internal::example::MaxGossipNode;
/// # use sim_core::internal::explore::{
/// #     ExplorationModel, SearchLimits, SingleThreadedPool, StateSpaceBounds, StopReason,
/// # };
/// # use sim_core::protocol::Cluster;
/// # use sim_core::Duration;
/// # #[derive(Clone, Hash)]
/// # struct Silent;
/// # impl Invariant<MaxGossipNode> for Silent {
/// #     fn observe(&mut self, step: &Step<'_, MaxGossipNode>) -> Result<(), String> {
/// #         if step.effects.iter().any(|it| *it == "-> * 0") { Err("it spoke".into()) } else { Ok(()) }
/// #     }
/// # }
/// # let cluster = Cluster::new(vec![Duration::from_millis(10); 2]);
/// # let mut model = ExplorationModel::<MaxGossipNode, NoClient>::new(cluster);
/// # model.budget.timers.push(("Tell".into(), 1));
/// # model.invariants.push(("silent", Box::new(Silent)));
/// # let go_on = |_: &_| std::ops::ControlFlow::Continue(());
/// # let found = Exploration::of(model).run(&SearchLimits::default(), &SingleThreadedPool, go_on).unwrap();
/// # let StopReason::Violated(counterexample) = found.ending else { panic!("{found:?}") };
///
/// // The invariant forbids sending, so it is violated as soon as a timer causes a broadcast.
/// let Counterexample { property, message, decisions, .. } = *counterexample;
/// assert_eq!((property, &*message), ("silent", "it spoke"));
/// assert_eq!(decisions.len(), 1, "that timer fires earlier");
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Counterexample {
    /// The violated property.
    pub property: &'static str,
    /// An explanation of the violation.
    pub message: String,
    /// The decisions that must be overridden to reproduce the violation, such as message latencies and timer durations.
    pub decisions: Vec<ScheduledDecision>,
    /// The crashes that occur between steps, rather than in the middle of a step.
    pub crashes: Vec<Fault>,
    /// The index and start time of each script line that is executed.
    pub requests: Vec<(usize, Time)>,
    /// The time at which the run ends.
    pub end: Time,
}

impl Counterexample {
    /// The simulated time between consecutive steps. It is also the default latency of a message.
    pub const BEAT: Duration = Duration::from_millis(1);
}

const BEAT: Duration = Counterexample::BEAT;

/// Builds a counterexample from the steps of a path.
#[derive(Default)]
pub(super) struct CounterexampleBuilder {
    link_order: LinkOrder,
    now: Time,
    /// Whether the path has taken any step other than starting a node.
    has_begun: bool,
    messages: Vec<SentMessage>,
    timers: Vec<TimerRecord>,
    syncs: Vec<SyncOperation>,
    sent: SmallMap<PacketHeader, u64>,
    steps: SmallMap<(NodeId, StepKind), u64>,
    set: SmallMap<(NodeId, String), u64>,
    choices: SmallMap<NodeId, u64>,
    fsyncs: SmallMap<NodeId, u64>,
    lefts: SmallMap<NodeId, u64>,
    overrides: Vec<ScheduledDecision>,
    crashes: Vec<Fault>,
    requests: Vec<(usize, Time)>,
    /// The nodes that have crashed and not yet restarted.
    down: Vec<(NodeId, Outage)>,
}

/// Where the crash of a node is recorded.
enum Outage {
    /// An index into `CounterexampleBuilder::crashes`.
    BetweenSteps(usize),
    /// An index into `CounterexampleBuilder::overrides`.
    MidStep(usize),
}

/// Records when a message, request or reply in a counterexample was sent, and when it arrived, if it did.
struct SentMessage {
    content: u64,
    sent: PacketHeader,
    nth: u64,
    at: Time,
    arrives: Option<Time>,
    /// `Some` if the message was duplicated. The inner value is the duplicate's arrival time.
    copy: Option<Option<Time>>,
}

/// Records when a timer in a counterexample was set, and whether and when it fired.
struct TimerRecord {
    node: NodeId,
    timer: String,
    nth: u64,
    at: Time,
    shortest: Duration,
    fires: bool,
    /// When the timer fired or was cancelled or replaced, or `None` if it is still pending.
    over: Option<Time>,
}

/// The start and completion times of a background disk sync in a counterexample. They determine how long the sync takes
/// when the counterexample is replayed.
struct SyncOperation {
    node: NodeId,
    /// The position of this sync among all of the node's syncs and flushes, counting from 1.
    nth: u64,
    /// When the sync started.
    at: Time,
    /// When the sync completes, or `None` if it is still in progress. If a crash interrupts the sync, this is set to a
    /// time after the crash.
    over: Option<Time>,
}

fn next<K: Ord>(counts: &mut SmallMap<K, u64>, key: K) -> u64 {
    let count = counts.get_or_default(key);
    *count += 1;
    *count
}

impl CounterexampleBuilder {
    pub(super) fn new(link_order: LinkOrder) -> Self {
        Self { link_order, ..Self::default() }
    }

    /// Appends one step to the path.
    pub(super) fn add<P: Explorable, C: Client<P> + Clone + Hash>(
        &mut self,
        node: NodeId,
        step: Transition,
        input: &Input<P, C>,
        environment: &StepDecisions,
        result: Option<&StepResult<P, C>>,
    ) {
        self.advance(matches!(input, Input::Start).then_some(node));
        self.cause(node, step, input);
        // There is no result if a handler panicked. In that case the run ends at this step, and there are no effects to
        // record.
        let Some(result) = result else { return };
        for call in &result.calls {
            self.call(node, call, environment.cut.filter(|_| call.state.is_none()));
        }
        for choice in &result.choices {
            self.chose(node, choice.picked);
        }
        for remains in &result.left {
            self.left(node, remains.left);
        }
        if result.local.process.is_none() {
            self.cancel_pending(node);
        }
        for envelope in &result.sent {
            let (from, to, what) = (envelope.from, envelope.receiver(), envelope.parcel());
            self.sent(PacketHeader { from, to, what }, content(envelope));
        }
    }

    /// Advances to the time of the next step. Crashed nodes stay down for that step, except the one that it `starts`.
    fn advance(&mut self, starts: Option<NodeId>) {
        self.has_begun |= starts.is_none();
        self.down.retain(|(node, _)| Some(*node) != starts);
        if !self.has_begun {
            return;
        }
        self.now += BEAT;
        for (_, outage) in &self.down {
            match *outage {
                Outage::BetweenSteps(index) => self.crashes[index].until = Some(self.now + BEAT),
                Outage::MidStep(index) => {
                    if let ScheduledDecision::Crash { crash, .. } = &mut self.overrides[index] {
                        crash.lasting = crash.lasting.map(|lasting| lasting + BEAT);
                    }
                }
            }
        }
    }

    // This function is deliberately not generic, so that it is compiled once instead of once per protocol.
    fn sent(&mut self, sent: PacketHeader, content: u64) {
        let (nth, at) = (next(&mut self.sent, sent), self.now);
        self.messages.push(SentMessage { content, sent, nth, at, arrives: None, copy: None });
    }

    fn chose(&mut self, node: NodeId, picked: u64) {
        let nth = next(&mut self.choices, node);
        self.overrides.push(ScheduledDecision::Choice {
            machine: MachineId(node.0),
            nth,
            is: picked,
        });
    }

    fn left(&mut self, node: NodeId, left: SurvivingWrites) {
        let nth = next(&mut self.lefts, node);
        self.overrides.push(ScheduledDecision::Left { machine: MachineId(node.0), nth, is: left });
    }

    fn step(&mut self, node: NodeId, step: &StepKind, cut: Option<usize>) {
        let nth = next(&mut self.steps, (node, step.clone()));
        if let Some(after) = cut {
            let crash = MidStepCrash { after, lasting: Some(BEAT) };
            self.down.push((node, Outage::MidStep(self.overrides.len())));
            self.overrides.push(ScheduledDecision::Crash {
                machine: MachineId(node.0),
                step: step.clone(),
                nth,
                crash,
            });
        }
    }

    fn synced(&mut self, node: NodeId, goes_on: bool) {
        let (nth, at) = (next(&mut self.fsyncs, node), self.now);
        self.syncs.extend(goes_on.then_some(SyncOperation { node, nth, at, over: None }));
    }

    fn set(&mut self, node: NodeId, timer: String, shortest: Duration) {
        self.replace(node, &timer);
        let nth = next(&mut self.set, (node, timer.clone()));
        let at = self.now;
        self.timers.push(TimerRecord { node, timer, nth, at, shortest, fires: false, over: None });
    }

    /// Records that the event that triggered this step, such as a message arriving or a timer firing, happens at the
    /// current time.
    fn cause<P: Explorable, C: Client<P> + Clone + Hash>(
        &mut self,
        node: NodeId,
        step: Transition,
        input: &Input<P, C>,
    ) {
        match input {
            Input::Start => {}
            Input::Crash => self.crashed(node),
            Input::Receive(envelope) => self.arrived(content(envelope), step),
            Input::Timer(timer) => self.fired(node, &format!("{timer:?}")),
            Input::Synced(which) => self.sync_ended(node, *which),
            Input::Ask(line, _) => self.requests.push((*line, self.now)),
        }
    }

    fn crashed(&mut self, node: NodeId) {
        let kind = FaultKind::Crash { machines: vec![MachineId(node.0)], mid_step: false };
        self.down.push((node, Outage::BetweenSteps(self.crashes.len())));
        self.crashes.push(Fault::new(self.now, Some(self.now + BEAT), kind));
    }

    fn arrived(&mut self, content: u64, step: Transition) {
        // On an ordered link, the messages ahead of the last one that arrived are lost.
        let link = |message: &SentMessage| (message.sent.from, message.sent.to);
        let own = self.messages.iter().find(|it| it.content == content).map(link);
        let last =
            self.messages.iter().rposition(|it| it.arrives.is_some() && Some(link(it)) == own);
        let passed = last.filter(|_| self.link_order != LinkOrder::Any).unwrap_or(0);
        let mut same = self.messages[passed..].iter_mut().filter(|it| it.content == content);
        if step.receives_duplicate() {
            let copied = same.find(|it| it.copy == Some(None));
            copied.expect("a delivered duplicate was created earlier").copy = Some(Some(self.now));
        } else {
            let first =
                same.find(|it| it.arrives.is_none()).expect("a delivered message was sent earlier");
            first.arrives = Some(self.now);
            first.copy = step.is_copied.then_some(None);
        }
    }

    fn fired(&mut self, node: NodeId, timer: &str) {
        let now = self.now;
        let set = self.timer(node, timer).expect("a timer that fires was set earlier");
        (set.fires, set.over) = (true, Some(now));
    }

    fn sync_ended(&mut self, node: NodeId, which: usize) {
        let mut open = self.syncs.iter_mut().filter(|it| it.node == node && it.over.is_none());
        open.nth(which).expect("a completed sync was started earlier").over = Some(self.now);
    }

    fn call<P: Explorable>(&mut self, node: NodeId, call: &HandlerCall<P>, cut: Option<usize>) {
        self.step(node, &call.step, cut);
        for &goes_on in &call.fsyncs {
            self.synced(node, goes_on);
        }
        for effect in &call.effects {
            match effect {
                Effect::SetTimer { timer, delay } => {
                    self.set(node, format!("{timer:?}"), delay.shortest());
                }
                Effect::CancelTimer { timer } => self.replace(node, &format!("{timer:?}")),
                _ => {}
            }
        }
    }

    /// Finds the node's pending timer with the given name.
    fn timer(&mut self, node: NodeId, timer: &str) -> Option<&mut TimerRecord> {
        let is_it =
            |it: &&mut TimerRecord| it.node == node && it.timer == timer && it.over.is_none();
        self.timers.iter_mut().find(is_it)
    }

    fn replace(&mut self, node: NodeId, timer: &str) {
        let now = self.now;
        if let Some(set) = self.timer(node, timer) {
            set.over = Some(now);
        }
    }

    /// Cancels the timers and syncs of a crashed process.
    fn cancel_pending(&mut self, node: NodeId) {
        let now = self.now;
        for timer in self.timers.iter_mut().filter(|timer| timer.node == node) {
            timer.over.get_or_insert(now);
        }
        // Give pending syncs a completion time later than the crash, so that their writes do not become durable.
        for sync in self.syncs.iter_mut().filter(|sync| sync.node == node) {
            sync.over.get_or_insert(now + BEAT);
        }
    }

    /// Finishes the path and builds the counterexample.
    pub(super) fn close(self, property: &'static str, message: String) -> Counterexample {
        let end = self.now + BEAT;
        let mut decisions = self.overrides;
        decisions.extend(self.messages.iter().filter_map(|parcel| parcel.decision(end)));
        decisions.extend(self.timers.iter().filter_map(|timer| timer.decision(end)));
        let syncs = self.syncs.iter().map(|sync| {
            let is = sync.over.unwrap_or(end + BEAT).since(sync.at);
            ScheduledDecision::Sync { machine: MachineId(sync.node.0), nth: sync.nth, is }
        });
        decisions.extend(syncs);
        let (crashes, requests) = (self.crashes, self.requests);
        Counterexample { property, message, decisions, crashes, requests, end }
    }
}

impl SentMessage {
    /// Returns the schedule entry needed to reproduce what happened to this message. Returns `None` if delivering it
    /// with the default latency has the same effect.
    fn decision(&self, end: Time) -> Option<ScheduledDecision> {
        let after = |arrives: Time| Some(arrives.since(self.at));
        let delivery = match (self.arrives, self.copy.flatten()) {
            (None, _) if self.at + BEAT >= end => return None,
            (None, _) => ScheduledDelivery::Lost,
            (Some(arrives), None) if arrives == self.at + BEAT => return None,
            (Some(arrives), copy) => {
                ScheduledDelivery::Arrives { after: after(arrives), copy: copy.and_then(after) }
            }
        };
        Some(ScheduledDecision::Message { sent: self.sent, nth: self.nth, delivery })
    }
}

impl TimerRecord {
    /// Returns the schedule entry that makes this timer fire at the recorded time, or prevents it from firing. Returns
    /// `None` if no entry is needed, because the timer should not fire and would not expire in time anyway.
    fn decision(&self, end: Time) -> Option<ScheduledDecision> {
        let over = self.over.unwrap_or(end);
        if !self.fires && self.at.saturating_add(self.shortest) > over {
            return None;
        }
        let is = if self.fires { over } else { end + BEAT }.since(self.at);
        let (machine, timer, nth) = (MachineId(self.node.0), self.timer.clone(), self.nth);
        Some(ScheduledDecision::Timer { machine, timer, nth, is })
    }
}
