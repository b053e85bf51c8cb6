//! A small Raft cluster in which the test controls every message and timer.
//!
//! Nodes never crash in the middle of a step, and every disk flush succeeds immediately. All of Raft's invariants are
//! checked.

use sim_core::check::{Invariant, Step};
use sim_core::protocol::{Cluster, Destination, Effect, RecoveredEntry, RecoveredRecords};
use sim_core::subject::{CheckerFactory, Subject};
use sim_core::{ClientId, Context, MachineId, NodeId, Protocol, RequestId, Time};
use sim_protocol_parts::store::Store;
use sim_protocols::kv;
use sim_protocols::raft::{
    Config, Entry, EntryId, EntryPayload, Index, Message, Raft, RaftSubject, Record, Request, Term,
    Timer,
};

type Envelope = (NodeId, NodeId, Message<Store>);

/// Nodes, their disks, and the messages between them.
pub(crate) struct TestCluster {
    cluster: Cluster<Config>,
    nodes: Vec<Option<Raft<Store>>>,
    disks: Vec<Vec<RecoveredEntry<Record<Store>>>>,
    incarnations: Vec<u32>,
    /// The nodes that can reach each other at the moment.
    connected: Vec<u32>,
    in_flight: Vec<Envelope>,
    /// The replies to clients.
    pub(crate) answers: Vec<String>,
    /// The coverage points that were reached.
    pub(crate) reached: Vec<&'static str>,
    invariants: Vec<NamedInvariant>,
}

struct NamedInvariant {
    name: &'static str,
    invariant: Box<dyn Invariant<Raft<Store>>>,
}

impl TestCluster {
    /// Starts `nodes` nodes with empty disks.
    pub(crate) fn new(nodes: u32) -> Self {
        Self::with_logs(&vec![&[][..]; nodes as usize], Config::default())
    }

    /// Starts one node for each element of `logs`, which lists the terms of the entries in that node's initial log.
    /// Each node's current term is set to the term of its last entry.
    pub(crate) fn with_logs(logs: &[&[u64]], config: Config) -> Self {
        let cluster = Cluster::new(vec![config; logs.len()]);
        let invariants =
            RaftSubject::PROPERTIES.iter().filter_map(|property| match property.check {
                CheckerFactory::Invariant(make) => {
                    Some(NamedInvariant { name: property.name, invariant: make(&cluster) })
                }
                CheckerFactory::Liveness(_) | CheckerFactory::History(_) => None,
            });
        let mut net = Self {
            invariants: invariants.collect(),
            nodes: logs.iter().map(|_| None).collect(),
            disks: logs.iter().map(|terms| disk(terms)).collect(),
            incarnations: vec![0; logs.len()],
            connected: (0..cluster.size()).collect(),
            in_flight: Vec::new(),
            answers: Vec::new(),
            reached: Vec::new(),
            cluster,
        };
        (0..net.cluster.size()).for_each(|node| net.restart(node));
        net
    }

    /// Returns a one-line summary of a node's state.
    pub(crate) fn show(&self, node: u32) -> String {
        format!("{:?}", self.node(node))
    }

    /// Returns a node's state. Panics if the node is down.
    pub(crate) fn node(&self, node: u32) -> &Raft<Store> {
        self.nodes[node as usize].as_ref().expect("the node is up")
    }

    /// Returns the term of each entry in a node's log.
    pub(crate) fn terms(&self, node: u32) -> Vec<u64> {
        let log = self.node(node).log();
        log.entries_after(Index(0)).map(|entry| entry.term.0).collect()
    }

    /// Fires a node's election timer.
    pub(crate) fn fire_election_timer(&mut self, node: u32) {
        self.step(node, |raft, cx| raft.on_timer(cx, Timer::Election));
    }

    /// Fires a node's election timer, and delivers all resulting messages.
    pub(crate) fn run_election(&mut self, node: u32) {
        self.fire_election_timer(node);
        self.settle();
    }

    /// Fires a leader's heartbeat timer.
    pub(crate) fn fire_heartbeat_timer(&mut self, node: u32) {
        self.step(node, |raft, cx| raft.on_timer(cx, Timer::Heartbeat));
    }

    /// Fires a leader's heartbeat timer, and delivers all resulting messages.
    pub(crate) fn exchange_heartbeats(&mut self, node: u32) {
        self.fire_heartbeat_timer(node);
        self.settle();
    }

    /// Makes a node take a snapshot.
    pub(crate) fn take_snapshot(&mut self, node: u32) {
        self.step(node, |raft, cx| raft.on_timer(cx, Timer::Snapshot));
    }

    /// Delivers a client request to a node.
    pub(crate) fn request(&mut self, node: u32, number: u32, command: &str) {
        let id = RequestId { client: ClientId(0), number };
        let command = kv::parse_command(command).expect("the command is valid").into();
        self.step(node, |raft, cx| raft.on_request(cx, id, Request::Command(command)));
    }

    /// Delivers `message` to `node` as if it came from `from`, whether or not that node actually sent it.
    pub(crate) fn deliver(&mut self, node: u32, from: u32, message: Message<Store>) {
        self.step(node, |raft, cx| raft.on_message(cx, NodeId(from), message));
    }

    /// Restricts future deliveries to messages between `nodes`.
    pub(crate) fn connect_only(&mut self, nodes: &[u32]) {
        self.connected = nodes.to_vec();
    }

    /// Delivers all messages in flight, and all answers to them, until there are no more.
    pub(crate) fn settle(&mut self) {
        while !self.in_flight.is_empty() {
            for (from, to, message) in std::mem::take(&mut self.in_flight) {
                let up = self.nodes[to.index()].is_some();
                if up && [from, to].iter().all(|node| self.connected.contains(&node.0)) {
                    self.deliver(to.0, from.0, message);
                }
            }
        }
    }

    /// Removes and returns all messages in flight, so that the test can deliver them later.
    pub(crate) fn drop_in_flight(&mut self) -> Vec<Envelope> {
        std::mem::take(&mut self.in_flight)
    }

    /// Delivers messages that [`drop_in_flight`](Self::drop_in_flight) removed.
    pub(crate) fn deliver_late(&mut self, messages: Vec<Envelope>) {
        self.in_flight.extend(messages);
        self.settle();
    }

    /// Formats the messages in flight.
    pub(crate) fn in_flight(&self) -> Vec<String> {
        self.in_flight
            .iter()
            .map(|(from, to, message)| format!("{from} -> {to} {message:?}"))
            .collect()
    }

    /// Crashes a node, discarding its volatile state.
    pub(crate) fn crash(&mut self, node: u32) {
        self.nodes[node as usize] = None;
        self.incarnations[node as usize] += 1;
    }

    /// Restarts a node from its disk.
    pub(crate) fn restart(&mut self, node: u32) {
        let mut raft = Raft::new(NodeId(node), &self.cluster);
        raft.restore(RecoveredRecords::new(self.disks[node as usize].clone()));
        self.nodes[node as usize] = Some(raft);
        self.step(node, |raft, cx| raft.on_start(cx));
    }

    fn step(&mut self, node: u32, run: impl FnOnce(&mut Raft<Store>, &mut Context<Raft<Store>>)) {
        let me = NodeId(node);
        let mut cx = Context::bare(me, self.cluster.size());
        let raft = self.nodes[me.index()].as_mut().expect("the node is up");
        run(raft, &mut cx);
        let raft = &*raft;
        let step = Step {
            time: Time::ZERO,
            machine: MachineId(node),
            node: me,
            incarnation: self.incarnations[me.index()],
            state: Some(raft),
            effects: cx.effects(),
        };
        for NamedInvariant { name, invariant } in &mut self.invariants {
            if let Err(message) = invariant.observe(&step) {
                panic!("{name}: {message}");
            }
        }
        cx.take_effects().into_iter().for_each(|effect| self.apply(me, effect));
    }

    fn apply(&mut self, me: NodeId, effect: Effect<Raft<Store>>) {
        match effect {
            Effect::Send { to: Destination::One(to), message } => {
                self.in_flight.push((me, to, message))
            }
            Effect::Send { message, .. } => {
                let peers = self.cluster.peers(me);
                self.in_flight.extend(peers.into_iter().map(|peer| (me, peer, message.clone())));
            }
            Effect::Write { record } => self.disks[me.index()].push(RecoveredEntry::Record(record)),
            Effect::Checkpoint { records } => {
                self.disks[me.index()] = records.into_iter().map(RecoveredEntry::Record).collect();
            }
            Effect::Reached { point } => self.reached.push(point),
            Effect::Reply { .. } | Effect::Redirect { .. } => {
                self.answers.push(format!("{me} {effect:?}"));
            }
            _ => {}
        }
    }
}

fn disk(terms: &[u64]) -> Vec<RecoveredEntry<Record<Store>>> {
    let term = Term(terms.last().copied().unwrap_or_default());
    let mut records = vec![Record::Vote { term, vote: None }];
    let mut previous = EntryId::default();
    for &term in terms {
        let term = Term(term);
        records.push(Record::Append { previous, entry: Entry::new(term, EntryPayload::Noop) });
        previous = EntryId { term, index: previous.index.next() };
    }
    records.into_iter().map(RecoveredEntry::Record).collect()
}
