//! A node's local state: its process, disk, timers and colocated client. A step is a pure function of this state, and
//! affects other nodes only through messages.

use std::collections::VecDeque;
use std::hash::Hash;

use super::Explorable;
use super::clients::ClientEvent;
use crate::contract::choice::Choice;
use crate::contract::client::{Client, ClientAction, ClientContext, ClientSetup, NodeResponse};
use crate::contract::context::{Context, Destination, Effect};
use crate::contract::decide::{PacketKind, SurvivingWrites};
use crate::contract::protocol::{Cluster, Protocol, SyncOutcome, Tag};
use crate::environment::disk::{Disk, UnsyncedWrites};
use crate::environment::schedule::StepKind;
use crate::values::id::Endpoint;
use crate::values::id::{ClientId, MachineId, NodeId, RequestId};
use crate::values::rng::RngKey;
use crate::values::time::{Duration, Time};

/// The local state of a node between two steps.
#[derive(Clone, Hash)]
pub(super) struct NodeState<P: Protocol, C> {
    pub(super) me: NodeId,
    /// The number of times that the node has crashed.
    incarnation: u32,
    pub(super) process: Option<P>,
    /// Whether the process halted itself, in which case it is never restarted.
    has_halted: bool,
    disk: Disk<P>,
    // The timers that are set, in sorted order. This is a `Vec` because a `BTreeSet` would be instantiated for each
    // protocol, which would double this type's compile time.
    pub(super) timers: Vec<P::Timer>,
    /// The disk syncs that are in progress. Each entry holds the number of the last write that the sync covers, and the
    /// sync's tag.
    pub(super) syncs: Vec<(u64, Tag)>,
    pub(super) client: Option<ClientState<C>>,
}

/// The state of a node's colocated client.
#[derive(Clone, Hash)]
pub(super) struct ClientState<C> {
    me: ClientId,
    machine: C,
    pub(super) is_busy: bool,
    /// The number of operations from its script that the client has started so far.
    pub(super) begun: usize,
}

/// A message, request or reply in flight.
#[derive(Clone, Hash)]
pub(super) struct Envelope<P: Protocol> {
    pub(super) from: Endpoint,
    pub(super) to: NodeId,
    pub(super) payload: Payload<P>,
}

/// The content of an [`Envelope`].
#[derive(Clone, Hash)]
pub(super) enum Payload<P: Protocol> {
    Message(P::Message),
    Request(RequestId, P::Request),
    Answer(RequestId, NodeResponse<P::Reply>),
}

/// The input of a step.
#[derive(Clone)]
pub(super) enum Input<P: Protocol, C: Client<P>> {
    /// The node starts or restarts.
    Start,
    /// The node crashes between two steps.
    Crash,
    /// A message, request or reply arrives.
    Receive(Envelope<P>),
    /// A timer fires.
    Timer(P::Timer),
    /// The disk sync at this index in `NodeState::syncs` has completed.
    Synced(usize),
    /// The node's client starts its next operation. Holds the index of the operation's line in the script, and the
    /// operation itself.
    Ask(usize, C::Task),
}

/// The nondeterministic decisions that determine the outcome of a step.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub(super) struct StepDecisions {
    /// The results to return for the step's random choices, in order. Once the list is exhausted, every further choice
    /// returns zero.
    pub(super) picks: Vec<u64>,
    /// If set, the process crashes partway through the step, after this many effects of the step's first handler call
    /// have been applied.
    pub(super) cut: Option<usize>,
    /// Selects which unsynced writes survive a crash. There is one entry for each part of the node's files that has
    /// unsynced writes. If a part has no entry, all of its unsynced writes are lost.
    pub(super) left: Vec<u64>,
    /// The time shown by all clocks. The outcome of a step must not depend on it.
    pub(super) clock: Time,
}

/// The result of a step.
pub(super) struct StepResult<P: Protocol, C: Client<P>> {
    pub(super) local: NodeState<P, C>,
    pub(super) sent: Vec<Envelope<P>>,
    /// The handler calls, in order.
    pub(super) calls: Vec<HandlerCall<P>>,
    /// What the node's client did, in order.
    pub(super) events: Vec<ClientEvent<C::Request, C::Reply>>,
    pub(super) choices: Vec<Choice>,
    /// Which writes survived if the node crashed. There is one entry for each part of the node's files that had
    /// unsynced writes.
    pub(super) left: Vec<WriteSurvivalChoice>,
}

/// The writes to one part of a file that survive a crash, and the choice that selected them.
#[derive(Clone, Copy)]
pub(super) struct WriteSurvivalChoice {
    pub(super) left: SurvivingWrites,
    pub(super) way: Choice,
}

impl WriteSurvivalChoice {
    /// Enumerates what a crash can do to the unsynced writes, and returns the outcome at index `picked`. Any prefix of
    /// the writes may survive, and the first write after that prefix may be torn.
    fn of(lost: UnsyncedWrites, picked: u64) -> Self {
        let kept = (0..=lost.writes).map(|kept| SurvivingWrites { kept, torn: false });
        let torn = (0..lost.writes).map(|kept| SurvivingWrites { kept, torn: true });
        let all: Vec<SurvivingWrites> = kept.chain(torn.filter(|_| lost.may_tear)).collect();
        let left = all[usize::try_from(picked).expect("the choice is a valid index")];
        Self { left, way: Choice { of: all.len() as u64, picked } }
    }
}

/// One handler call, as seen by the invariants (rule 13 in the crate docs).
pub(super) struct HandlerCall<P: Protocol> {
    pub(super) node: NodeId,
    pub(super) incarnation: u32,
    pub(super) state: Option<P>,
    /// The handler's effects, excluding any that a crash prevented from being applied.
    pub(super) effects: Vec<Effect<P>>,
    /// The input that caused the call, used to build a counterexample.
    pub(super) step: StepKind,
    /// For each fsync, `true` if it was an asynchronous sync and `false` if it was a blocking flush.
    pub(super) fsyncs: Vec<bool>,
}

/// A pending call to a handler of the node or of its client.
enum PendingCall<P: Protocol, C: Client<P>> {
    Node(NodeInput<P>),
    Task(C::Task),
    Answer(NodeId, RequestId, NodeResponse<P::Reply>),
}

enum NodeInput<P: Protocol> {
    Start,
    Message(NodeId, P::Message),
    Timer(P::Timer),
    Disk(SyncOutcome),
    Request(RequestId, P::Request),
}

impl<P: Explorable, C: Client<P> + Clone + Hash> NodeState<P, C> {
    /// Creates a node that has not started yet, with an optional colocated client.
    pub(super) fn new(me: NodeId, cluster: &Cluster<P::Config>, client: Option<ClientId>) -> Self {
        let client = client.map(|client| {
            let machine = C::new(&setup(client, me, cluster));
            ClientState { me: client, machine, is_busy: false, begun: 0 }
        });
        let (disk, timers, syncs) = (Disk::new(), Vec::new(), Vec::new());
        Self { me, incarnation: 0, process: None, has_halted: false, disk, timers, syncs, client }
    }

    /// Whether the node is down and waiting to start.
    pub(super) const fn starts(&self) -> bool {
        self.process.is_none() && !self.has_halted
    }

    /// Executes one step, by calling handlers until no more calls need to run before simulated time advances.
    pub(super) fn step(
        &self,
        cluster: &Cluster<P::Config>,
        clients: &[Option<ClientId>],
        input: &Input<P, C>,
        environment: &StepDecisions,
    ) -> StepResult<P, C> {
        let (local, sent, calls) = (self.clone(), Vec::new(), Vec::new());
        let (events, choices, left) = (Vec::new(), Vec::new(), Vec::new());
        let result = StepResult { local, sent, calls, events, choices, left };
        let mut cx = Context::new(self.me, cluster.size());
        cx.choices_mut().script(environment.picks.clone());
        let (due, cut, clock) = (VecDeque::new(), environment.cut, environment.clock);
        let left = &environment.left;
        let mut execution = StepExecution { cluster, clients, result, cx, due, cut, left, clock };
        execution.begin(input);
        while let Some(call) = execution.due.pop_front() {
            execution.answer(call);
        }
        let mut result = execution.result;
        result.choices = execution.cx.choices().to_vec();
        if result.local.syncs.is_empty() {
            result.local.disk.renumber_writes();
        }
        result
    }

    /// Crashes the process. If the disk holds a log of records, only the synced records survive. If it holds files,
    /// `ways` selects which unsynced writes survive.
    fn crash(&mut self, ways: &[u64]) -> Vec<WriteSurvivalChoice> {
        self.process = None;
        self.incarnation += 1;
        self.timers.clear();
        self.syncs.clear();
        let mut remains = Vec::new();
        self.disk.crash(
            |lost| {
                if P::DISK.files.is_none() {
                    return SurvivingWrites::NOTHING;
                }
                let place =
                    WriteSurvivalChoice::of(lost, ways.get(remains.len()).copied().unwrap_or(0));
                remains.push(place);
                place.left
            },
            None,
        );
        remains
    }
}

/// A step in progress.
struct StepExecution<'a, P: Protocol, C: Client<P>> {
    cluster: &'a Cluster<P::Config>,
    /// The colocated client of each node, if any.
    clients: &'a [Option<ClientId>],
    result: StepResult<P, C>,
    cx: Context<P>,
    /// The handler calls that must still run before simulated time advances.
    due: VecDeque<PendingCall<P, C>>,
    cut: Option<usize>,
    left: &'a [u64],
    clock: Time,
}

impl<P: Explorable, C: Client<P> + Clone + Hash> StepExecution<'_, P, C> {
    fn begin(&mut self, input: &Input<P, C>) {
        let local = &mut self.result.local;
        let call = match input {
            Input::Crash => {
                self.result.left = local.crash(self.left);
                return;
            }
            Input::Start => PendingCall::Node(NodeInput::Start),
            Input::Timer(timer) => {
                cancel(&mut local.timers, *timer);
                PendingCall::Node(NodeInput::Timer(*timer))
            }
            Input::Synced(which) => {
                let (upto, tag) = local.syncs.remove(*which);
                local.disk.settle(upto);
                PendingCall::Node(NodeInput::Disk(SyncOutcome::Synced(tag)))
            }
            Input::Ask(line, task) => {
                self.result.events.push(ClientEvent::Begin(*line));
                PendingCall::Task(task.clone())
            }
            Input::Receive(envelope) => {
                let from = match envelope.from {
                    Endpoint::Machine(machine) => NodeId(machine.0),
                    Endpoint::Client(client) => host(client, self.clients),
                };
                match envelope.payload.clone() {
                    Payload::Message(message) => {
                        PendingCall::Node(NodeInput::Message(from, message))
                    }
                    Payload::Request(id, request) => {
                        PendingCall::Node(NodeInput::Request(id, request))
                    }
                    Payload::Answer(id, answer) => PendingCall::Answer(from, id, answer),
                }
            }
        };
        self.due.push_back(call);
    }

    fn answer(&mut self, call: PendingCall<P, C>) {
        match call {
            PendingCall::Task(task) => self.drive_client(|client, cx| {
                client.is_busy = true;
                client.begun += 1;
                client.machine.next(cx, task);
            }),
            PendingCall::Answer(from, id, answer) => {
                self.drive_client(|client, cx| client.machine.on_answer(cx, from, id, answer));
            }
            PendingCall::Node(input) => self.call_node(input),
        }
    }

    fn call_node(&mut self, input: NodeInput<P>) {
        let local = &mut self.result.local;
        if matches!(input, NodeInput::Start) {
            let mut process = P::new(local.me, self.cluster);
            if local.incarnation > 0 {
                process.restore(local.disk.read());
            } else if let Some(found) = local.disk.install(local.me, self.cluster) {
                process.restore(found);
            }
            local.process = Some(process);
        }
        // If the process crashed earlier in this step, the request is lost.
        let Some(process) = &mut local.process else { return };
        let cx = &mut self.cx;
        cx.load(local.me, (self.clock, self.clock));
        let step = match input {
            NodeInput::Start => {
                process.on_start(cx);
                StepKind::Start
            }
            NodeInput::Message(from, message) => {
                let kind = P::kind(&message);
                process.on_message(cx, from, message);
                StepKind::Message(kind)
            }
            NodeInput::Timer(timer) => {
                process.on_timer(cx, timer);
                StepKind::Timer(format!("{timer:?}"))
            }
            NodeInput::Request(id, request) => {
                process.on_request(cx, id, request);
                StepKind::Request
            }
            NodeInput::Disk(done) => {
                process.on_disk(cx, done);
                StepKind::Disk
            }
        };
        self.apply(step);
    }

    /// Applies a handler's effects, stopping early if the process crashes.
    fn apply(&mut self, step: StepKind) {
        let halts = self.cx.truncate_at_halt();
        let mut effects = std::mem::take(self.cx.effects_mut());
        let cut = self.cut.take().filter(|&cut| cut < effects.len());
        effects.truncate(cut.unwrap_or(effects.len()));
        self.result.local.has_halted |= halts && cut.is_none();
        let (node, incarnation) = (self.result.local.me, self.result.local.incarnation);
        let mut fsyncs = Vec::new();
        for effect in &effects {
            self.perform(effect, &mut fsyncs);
        }
        let local = &mut self.result.local;
        if cut.is_some() || local.has_halted {
            self.result.left = local.crash(self.left);
        }
        let state = local.process.clone();
        self.result.calls.push(HandlerCall { node, incarnation, state, effects, step, fsyncs });
    }

    fn perform(&mut self, effect: &Effect<P>, fsyncs: &mut Vec<bool>) {
        let local = &mut self.result.local;
        match effect {
            Effect::Send { to, message } => self.send(to, message),
            Effect::SetTimer { timer, .. } => set(&mut local.timers, *timer),
            Effect::CancelTimer { timer } => cancel(&mut local.timers, *timer),
            Effect::Write { record } => local.disk.write(record.clone()),
            Effect::Checkpoint { records } => local.disk.checkpoint(records.clone()),
            Effect::Sync { tag } => {
                local.syncs.push((local.disk.written(), *tag));
                fsyncs.push(true);
            }
            Effect::Flush if local.disk.is_clean() => {}
            Effect::Flush => {
                local.disk.settle(local.disk.written());
                fsyncs.push(false);
            }
            Effect::Reply { request, reply } => {
                self.answer_client(*request, NodeResponse::Reply(reply.clone()));
            }
            Effect::Redirect { request, to } => {
                self.answer_client(*request, NodeResponse::Redirect(*to))
            }
            Effect::Reached { .. } | Effect::Halt => {}
        }
    }

    fn send(&mut self, to: &Destination, message: &P::Message) {
        let me = self.result.local.me;
        let mut send = |to: NodeId| {
            assert!(
                to.index() < self.cluster.len(),
                "a message was sent to {to}, which does not exist"
            );
            let (from, payload) =
                (Endpoint::Machine(MachineId(me.0)), Payload::Message(message.clone()));
            self.result.sent.push(Envelope { from, to, payload });
        };
        match to {
            Destination::One(node) => send(*node),
            Destination::Many(nodes) => nodes.iter().for_each(send),
            Destination::Others => self.cluster.peers(me).into_iter().for_each(send),
        }
    }

    /// Answers a client. A colocated client receives the answer immediately.
    fn answer_client(&mut self, id: RequestId, answer: NodeResponse<P::Reply>) {
        let me = self.result.local.me;
        let to = host(id.client, self.clients);
        if to == me {
            return self.due.push_back(PendingCall::Answer(me, id, answer));
        }
        let (from, payload) = (Endpoint::Machine(MachineId(me.0)), Payload::Answer(id, answer));
        self.result.sent.push(Envelope { from, to, payload });
    }

    /// Runs one of the handlers of this node's client. Any timers that the handler sets are ignored, so the client
    /// never times out.
    fn drive_client(&mut self, act: impl FnOnce(&mut ClientState<C>, &mut ClientContext<P, C>)) {
        let me = self.result.local.me;
        let Some(client) = &mut self.result.local.client else { return };
        let setup = setup(client.me, me, self.cluster);
        let mut cx = ClientContext::new(setup, RngKey::new(0).draw());
        act(client, &mut cx);
        for act in cx.acts {
            match act {
                ClientAction::SetTimer { .. } | ClientAction::CancelTimer => {}
                ClientAction::Invoke { id, request } => {
                    self.result.events.push(ClientEvent::Invoke(id, request));
                }
                ClientAction::Complete { outcome } => {
                    client.is_busy = false;
                    self.result.events.push(ClientEvent::Complete(client.me, outcome));
                }
                ClientAction::Send { to, id, request } if to == me => {
                    self.due.push_back(PendingCall::Node(NodeInput::Request(id, request)));
                }
                ClientAction::Send { to, id, request } => {
                    let (from, payload) =
                        (Endpoint::Client(client.me), Payload::Request(id, request));
                    self.result.sent.push(Envelope { from, to, payload });
                }
            }
        }
    }
}

impl<P: Protocol> Envelope<P> {
    /// Classifies the payload as a `PacketKind`, which is how a schedule identifies messages, requests and replies.
    pub(super) fn parcel(&self) -> PacketKind {
        match &self.payload {
            Payload::Message(message) => PacketKind::Message(P::kind(message)),
            Payload::Request(..) => PacketKind::Request,
            Payload::Answer(..) => PacketKind::Reply,
        }
    }

    /// Returns whether the network may duplicate this envelope. Client requests and replies are sent over connections,
    /// so they are never duplicated.
    pub(super) const fn is_copied(&self) -> bool {
        matches!(self.payload, Payload::Message(_))
    }

    /// Returns the receiver, which is either a node or its client.
    pub(super) const fn receiver(&self) -> Endpoint {
        match &self.payload {
            Payload::Answer(id, _) => Endpoint::Client(id.client),
            _ => Endpoint::Machine(MachineId(self.to.0)),
        }
    }
}

/// Adds a timer to a sorted list.
fn set<T: Ord>(timers: &mut Vec<T>, timer: T) {
    if let Err(place) = timers.binary_search(&timer) {
        timers.insert(place, timer);
    }
}

fn cancel<T: Ord>(timers: &mut Vec<T>, timer: T) {
    if let Ok(place) = timers.binary_search(&timer) {
        timers.remove(place);
    }
}

/// Returns a client's settings. The timeouts are arbitrary, because the search does not model time.
fn setup<C>(me: ClientId, beside: NodeId, cluster: &Cluster<C>) -> ClientSetup {
    let (nodes, tolerated_byzantine) = (cluster.size(), cluster.tolerated_byzantine);
    let patience = Duration::from_secs(1);
    ClientSetup {
        me,
        nodes,
        tolerated_byzantine,
        beside: Some(beside),
        timeout: patience,
        retry: patience,
    }
}

/// Returns the node that a client is colocated with.
fn host(client: ClientId, clients: &[Option<ClientId>]) -> NodeId {
    let beside = (0..).zip(clients).find(|(_, other)| **other == Some(client));
    NodeId(beside.expect("every client is colocated with a node").0)
}
