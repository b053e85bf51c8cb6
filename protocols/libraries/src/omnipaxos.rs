//! A key-value store replicated with `omnipaxos` (Ng, Haridi and Carbone 2023).
//!
//! The library keeps its state on a [`StorageAdapter`] and returns messages to send. After each call, the adapter
//! writes all changes to the simulated disk and waits for them to be durable before sending messages or replies. The
//! library assumes reliable connections, which [`Connection`] provides.

mod disk;
mod messages;

use std::fmt;
use std::rc::Rc;

use ::omnipaxos::messages::Message;
use ::omnipaxos::messages::sequence_paxos::PaxosMsg;
use ::omnipaxos::util::LogEntry;
use ::omnipaxos::{ClusterConfig, OmniPaxos, ServerConfig};
use serde::Deserialize;
use sim_core::chance::DelayDistribution;
use sim_core::client::SingleReplyClient;
use sim_core::protocol::{Cluster, MessageKindId, RecoveredRecords};
use sim_core::subject::{
    CoveragePoint, FaultModel, Flaw, OperationsOf, Property, Renames, RequiredNodes, Subject,
};
use sim_core::{Context, Duration, NodeId, Protocol, RequestId};
use sim_protocol_parts::kv::{self, Command, Output};
use sim_protocol_parts::tables::point;
use sim_raft::{ClaimedRole, EntryPayload, Index, Log, RaftNode, Term};

use self::disk::{Proposal, StorageAdapter, StorageChange, term};
use self::messages::{MESSAGES, SharedMessage, kind};
use crate::connection::{Connection, Incarnation, Packet};
use crate::flaw::flaw;
use crate::members::{impl_replica, node, number};
use crate::store::{KvStore, properties};
use crate::ticks::{TICK, Tick, ticks};

/// A replica of the key-value store.
pub(crate) struct OmniPaxosNode {
    me: NodeId,
    config: Config,
    incarnation: Incarnation,
    connections: Vec<Connection<SharedMessage>>,
    ticks: u64,
    disk: StorageAdapter,
    library: OmniPaxos<Proposal, StorageAdapter>,
    /// A copy of the accepted entries, in the form that the Raft invariants expect.
    log: Log<Command>,
    applied: usize,
    store: KvStore,
}

/// The adapter's settings. They use the same names as the settings of the built-in `raft` protocol, so that `raft`
/// scenarios can be reused.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Config {
    heartbeat: Duration,
    election_timeout: DelayDistribution,
    flaw: Option<LibraryMisuse>,
}

impl Default for Config {
    fn default() -> Self {
        let (from, to) = (Duration::from_millis(150), Duration::from_millis(300));
        let election_timeout = DelayDistribution::Uniform { from, to };
        Self { heartbeat: Duration::from_millis(50), election_timeout, flaw: None }
    }
}

/// A mistake that an application can make when using the library.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum LibraryMisuse {
    /// Writes are not synced to disk.
    NoFsync,
    /// The log is persisted, but the ballots that the node has promised are not.
    NoPromise,
    /// Reordered and duplicated messages are passed straight to the library.
    Datagrams,
}

impl Protocol for OmniPaxosNode {
    type Config = Config;
    type Message = Packet<SharedMessage>;
    type Timer = Tick;
    type Request = Command;
    type Reply = Output;
    /// All changes from one library call, written atomically.
    type Record = Rc<[StorageChange]>;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let (config, disk) = (cluster.config(me).clone(), StorageAdapter::default());
        let library = start(me, cluster.size(), &config, &disk);
        let connections = (0..cluster.size()).map(|_| Connection::to(0)).collect();
        let (log, store) = (Log::new(), KvStore::default());
        let (incarnation, ticks, applied) = (0, 0, 0);
        Self { me, config, incarnation, connections, ticks, disk, library, log, applied, store }
    }

    fn restore(&mut self, found: RecoveredRecords<Self::Record>) {
        self.disk = StorageAdapter::default();
        for change in found.records().flat_map(|changes| changes.to_vec()) {
            self.incarnation += u64::from(matches!(change, StorageChange::Started));
            self.mirror_change(&change);
            self.disk.restore(change);
        }
        let nodes =
            u32::try_from(self.connections.len()).expect("the number of nodes fits in a u32");
        self.library = start(self.me, nodes, &self.config, &self.disk);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.incarnation += 1;
        cx.persist([StorageChange::Started].into());
        cx.set_timer(Tick, TICK);
        self.call(cx, |_| {});
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, packet: Packet<SharedMessage>) {
        let raw_message = packet.message.clone();
        let arrived = self.connections[from.index()].receive(self.incarnation, packet);
        if let Some(acknowledgement) = arrived.ack {
            cx.send(from, acknowledgement);
        }
        let is_flawed = self.config.flaw == Some(LibraryMisuse::Datagrams);
        let messages = if is_flawed { raw_message.into_iter().collect() } else { arrived.messages };
        self.call(cx, |library| {
            if arrived.is_new {
                library.reconnected(number(from));
            }
            for SharedMessage(message) in messages {
                library.handle_incoming(Message::clone(&message));
            }
        });
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Tick: Tick) {
        cx.set_timer(Tick, TICK);
        self.ticks += 1;
        if self.ticks.is_multiple_of(2 * ticks(self.config.heartbeat)) {
            for peer in cx.peers() {
                for packet in self.connections[peer.index()].retransmissions(self.incarnation) {
                    cx.send(peer, packet);
                }
            }
        }
        self.call(cx, OmniPaxos::tick);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, command: Command) {
        if !RaftNode::is_leader(self) {
            return cx.redirect(id, self.known_leader());
        }
        if self.store.reply_if_applied(cx, id) {
            return;
        }
        self.store.expect(id);
        let proposal = Proposal { term: self.term(), id, command };
        self.call(cx, |library| library.append(proposal).expect("the membership never changes"));
    }

    fn kind(packet: &Packet<SharedMessage>) -> MessageKindId {
        packet.message.as_ref().map_or(MessageKindId(0), |SharedMessage(message)| kind(message))
    }

    fn role(&self) -> &'static str {
        if RaftNode::is_leader(self) { "leader" } else { "follower" }
    }
}

impl OmniPaxosNode {
    /// Runs `act` on the library, and persists the resulting state changes before sending any messages or replies.
    fn call(
        &mut self,
        cx: &mut Context<Self>,
        act: impl FnOnce(&mut OmniPaxos<Proposal, StorageAdapter>),
    ) {
        let led = RaftNode::is_leader(self);
        act(&mut self.library);
        match (led, RaftNode::is_leader(self)) {
            (true, false) => cx.reached("leader_deposed"),
            (false, true) => cx.reached("leader_elected"),
            _ => {}
        }
        self.write(cx);
        for entry in self.library.read_decided_suffix(self.applied).into_iter().flatten() {
            let LogEntry::Decided(proposal) = entry else { panic!("the log is never compacted") };
            self.applied += 1;
            self.store.apply(cx, proposal.id, &proposal.command);
        }
        let mut messages = Vec::new();
        self.library.take_outgoing_messages(&mut messages);
        for message in messages {
            let to = node(message.get_receiver()).expect("a message has a receiver");
            let connection = &mut self.connections[to.index()];
            cx.send(to, connection.send(self.incarnation, SharedMessage(Rc::new(message))));
        }
    }

    /// Returns the leader to redirect clients to, but only once this node is accepting entries from that leader. Having
    /// promised a candidate's ballot is not enough: the candidate may have lost the election, in which case it would
    /// redirect clients back here.
    fn known_leader(&self) -> Option<NodeId> {
        let (leader, accepts) = self.library.get_current_leader()?;
        node(leader).filter(|_| accepts)
    }

    /// Writes the library's pending state changes to the simulated disk, and waits until they are durable.
    fn write(&mut self, cx: &mut Context<Self>) {
        let mut changes = self.disk.take_unwritten();
        for change in &changes {
            if self.mirror_change(change) {
                cx.reached("log_truncated");
            }
        }
        if self.config.flaw == Some(LibraryMisuse::NoPromise) {
            changes.retain(|change| !matches!(change, StorageChange::Promised(_)));
        }
        if changes.is_empty() {
            return;
        }
        // Skip the flush if only the decided index changed. A node that loses this index in a crash will learn it
        // again.
        let is_needed = changes.iter().any(|change| !matches!(change, StorageChange::Decided(_)));
        cx.write(changes.into());
        if is_needed && self.config.flaw != Some(LibraryMisuse::NoFsync) {
            cx.flush();
        }
    }

    /// Applies a storage change to `self.log`, the copy of the log that the invariants inspect. Returns whether entries
    /// were removed.
    fn mirror_change(&mut self, change: &StorageChange) -> bool {
        let StorageChange::Log(kept, entries) = change else { return false };
        let first = Index(*kept as u64).next();
        let removes = self.log.last().index >= first;
        if removes {
            self.log.truncate(first);
        }
        for Proposal { term, id, command } in entries.iter().cloned() {
            self.log.append(sim_raft::Entry::new(term, EntryPayload::Command { id, command }));
        }
        removes
    }
}

/// Creates an `OmniPaxos` instance that recovers its state from `disk`.
fn start(
    me: NodeId,
    nodes: u32,
    config: &Config,
    disk: &StorageAdapter,
) -> OmniPaxos<Proposal, StorageAdapter> {
    let nodes = (0..nodes).map(|node| number(NodeId(node))).collect();
    let cluster = ClusterConfig { configuration_id: 1, nodes, flexible_quorum: None };
    let server = ServerConfig {
        pid: number(me),
        // Both timeouts must be longer than a round trip.
        election_tick_timeout: ticks(config.election_timeout.longest()),
        resend_message_tick_timeout: ticks(config.election_timeout.longest()),
        ..ServerConfig::default()
    };
    cluster
        .build_for_server(server, disk.clone())
        .expect("the cluster must have more than one node")
}

impl fmt::Debug for OmniPaxosNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (role, term, commit) = (self.role(), self.term(), self.commit());
        write!(f, "{role} of ballot {term}, {:?}, decided {commit}", self.log)
    }
}

/// Lets the Raft invariants check this library, by treating ballots as terms and promises as votes.
impl RaftNode for OmniPaxosNode {
    type Command = Command;

    fn term(&self) -> Term {
        term(self.library.get_promise())
    }

    fn vote(&self) -> Option<NodeId> {
        node(self.library.get_promise().pid)
    }

    fn log(&self) -> &Log<Command> {
        &self.log
    }

    fn commit(&self) -> Index {
        Index(self.library.get_decided_idx() as u64)
    }

    fn is_leader(&self) -> bool {
        self.library.get_current_leader() == Some((number(self.me), true))
    }

    fn claimed_by(packet: &Packet<SharedMessage>) -> Option<(ClaimedRole, Term)> {
        let Message::SequencePaxos(message) = &*packet.message.as_ref()?.0 else { return None };
        let (claim, ballot) = match &message.msg {
            PaxosMsg::Prepare(prepare) => (ClaimedRole::Candidate, prepare.n),
            PaxosMsg::Promise(promise) => (ClaimedRole::Voter, promise.n),
            PaxosMsg::AcceptSync(accept) => (ClaimedRole::Leader, accept.n),
            PaxosMsg::AcceptDecide(accept) => (ClaimedRole::Leader, accept.n),
            PaxosMsg::Decide(decide) => (ClaimedRole::Leader, decide.n),
            _ => return None,
        };
        Some((claim, term(ballot)))
    }

    fn is_applied(_: &Output) -> bool {
        true
    }
}

impl_replica!(OmniPaxosNode);

/// Makes `omnipaxos` available to scenarios.
pub(crate) struct OmniPaxosSubject;

impl Subject for OmniPaxosSubject {
    type Protocol = OmniPaxosNode;
    type Client = SingleReplyClient<OmniPaxosNode>;

    const NAME: &'static str = "omnipaxos";
    const RENAMES: Renames = sim_raft::RaftSubject::RENAMES;
    const GUARANTEE: &'static str = "the library `omnipaxos` replicates a key-value store";
    const MESSAGES: &'static [&'static str] = MESSAGES;
    const ROLES: &'static [&'static str] = &["follower", "leader"];
    const OPERATIONS: OperationsOf<Self> = kv::OPERATIONS;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY.needs(RequiredNodes::Majority);
    const POINTS: &'static [CoveragePoint] = &[
        point("leader_elected", "a candidate received promises from a majority"),
        point("leader_deposed", "a leader learned of a higher ballot"),
        point("log_truncated", "a node replaced entries that its leader does not have"),
        point(
            "retry_deduplicated",
            "a retry was answered from the client session instead of being applied again",
        ),
    ];
    const PROPERTIES: &'static [Property<Self>] = &properties();
    const FLAWS: &'static [Flaw] = &[
        flaw(
            "no_fsync",
            "a node sends promises and acknowledgements before its writes are durable",
            &[
                "commit_monotone",
                "state_machine_safety",
                "leader_completeness",
                "linearizable",
                "log_matching",
            ],
            "leader_elected",
            "multi_paxos/swarm",
        ),
        flaw(
            "no_promise",
            "a node persists its log but not its promises",
            &["commit_monotone", "leader_completeness", "state_machine_safety"],
            "leader_elected",
            "multi_paxos/swarm",
        ),
        flaw(
            "datagrams",
            "a node passes late and duplicate messages to the library, which assumes ordered \
             connections",
            &[
                "reply",
                "same_log",
                "commit_monotone",
                "no_panic",
                "log_matching",
                "state_machine_safety",
                "leader_completeness",
            ],
            "leader_elected",
            "multi_paxos/swarm",
        ),
    ];

    fn quorum(cluster: &Cluster<Config>) -> usize {
        cluster.len() / 2 + 1
    }
}
