//! A key-value store replicated with TiKV's `raft` library.
//!
//! The library is a state machine that returns its pending work in a [`Ready`](raft::Ready). The adapter performs that
//! work in the order that the library requires. It sends a leader's messages, applies committed entries, writes entries
//! and hard state, and waits for the disk. Only then does it send votes and acknowledgements.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Range;
use std::rc::Rc;

use ::protobuf::Message as _;
use ::raft::eraftpb::{Entry, HardState, Message, MessageType};
use ::raft::storage::MemStorage;
use ::raft::{RawNode, StateRole};
use serde::Deserialize;
use sim_core::chance::DelayDistribution;
use sim_core::client::SingleReplyClient;
use sim_core::protocol::{Cluster, MessageKindId, RecoveredRecords};
use sim_core::subject::{
    CoveragePoint, FaultModel, Flaw, OperationsOf, Property, Renames, RequiredNodes, Subject,
};
use sim_core::{ClientId, Context, Duration, NodeId, Protocol, RequestId};
use sim_protocol_parts::kv::{self, Command, Output, parse_command};
use sim_protocol_parts::tables::point;
use sim_raft::{ClaimedRole, EntryPayload, Index, Log, RaftNode as _, Term};

use crate::flaw::flaw;
use crate::members::{impl_replica, node, number};
use crate::store::{KvStore, properties};
use crate::ticks::{TICK, Tick, ticks};

/// A replica of the key-value store.
pub(crate) struct RaftNode {
    me: NodeId,
    config: Config,
    library: RawNode<MemStorage>,
    /// A copy of the written entries, in the form that the invariants expect.
    log: Log<Command>,
    store: KvStore,
}

/// The adapter's settings. They have the same names as in the built-in `raft` protocol, so that scenarios written for
/// `raft` can be reused.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Config {
    heartbeat: Duration,
    election_timeout: DelayDistribution,
    pre_vote: bool,
    check_quorum: bool,
    flaw: Option<LibraryMisuse>,
}

impl Default for Config {
    fn default() -> Self {
        let (from, to) = (Duration::from_millis(150), Duration::from_millis(300));
        let election_timeout = DelayDistribution::Uniform { from, to };
        let heartbeat = Duration::from_millis(50);
        Self { heartbeat, election_timeout, pre_vote: false, check_quorum: false, flaw: None }
    }
}

/// A mistake that an application can make when using the library.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum LibraryMisuse {
    /// Writes are not synced to disk.
    NoFsync,
    /// Entries are persisted, but the hard state (term, vote and commit index) is not.
    NoHardState,
}

/// A serialised library message.
#[derive(Clone, Hash)]
pub(crate) struct Packet {
    kind: MessageType,
    is_rejection: bool,
    term: Term,
    bytes: Rc<[u8]>,
}

/// The writes from one [`Ready`](raft::Ready), stored atomically.
#[derive(Clone, Debug)]
pub(crate) struct Batch {
    entries: Rc<[Entry]>,
    state: Option<HardState>,
}

impl Hash for Batch {
    fn hash<H: Hasher>(&self, state: &mut H) {
        for entry in self.entries.iter() {
            (entry.term, entry.index, &entry.data[..]).hash(state);
        }
        self.state.as_ref().map(|hard| (hard.term, hard.vote, hard.commit)).hash(state);
    }
}

impl Protocol for RaftNode {
    type Config = Config;
    type Message = Packet;
    type Timer = Tick;
    type Request = Command;
    type Reply = Output;
    type Record = Batch;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = cluster.config(me).clone();
        let voters: Vec<u64> = (0..cluster.size()).map(|node| number(NodeId(node))).collect();
        let storage = MemStorage::new_with_conf_state((voters, vec![]));
        let library = start(me, &config, storage);
        Self { me, config, library, log: Log::new(), store: KvStore::default() }
    }

    fn restore(&mut self, found: RecoveredRecords<Batch>) {
        for batch in found.records() {
            self.store_batch(&batch);
        }
        let storage = self.library.store().clone();
        self.library = start(self.me, &self.config, storage);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Tick, TICK);
        self.call(cx, |_| {});
    }

    fn on_message(&mut self, cx: &mut Context<Self>, _: NodeId, packet: Packet) {
        let message = packet.message();
        // `step` fails for a message from outside the cluster, which cannot happen because every node is a member.
        self.call(cx, |library| {
            library.step(message).expect("the message comes from a cluster member")
        });
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Tick: Tick) {
        cx.set_timer(Tick, TICK);
        self.call(cx, |library| _ = library.tick());
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, command: Command) {
        if self.library.raft.state != StateRole::Leader {
            return cx.redirect(id, node(self.library.raft.leader_id));
        }
        if self.store.reply_if_applied(cx, id) {
            return;
        }
        self.store.expect(id);
        let mut proposed = Ok(());
        self.call(cx, |library| proposed = library.propose(vec![], encode(id, &command)));
        if proposed.is_err() {
            self.store.forget(id);
            cx.redirect(id, None);
        }
    }

    fn kind(packet: &Packet) -> MessageKindId {
        MessageKindId(packet.kind as u8)
    }

    fn role(&self) -> &'static str {
        match self.library.raft.state {
            StateRole::Follower => "follower",
            StateRole::PreCandidate => "pre-candidate",
            StateRole::Candidate => "candidate",
            StateRole::Leader => "leader",
        }
    }
}

impl RaftNode {
    /// Calls the library and processes every resulting `Ready`.
    fn call(&mut self, cx: &mut Context<Self>, act: impl FnOnce(&mut RawNode<MemStorage>)) {
        let before = (self.library.raft.state, self.library.raft.term);
        act(&mut self.library);
        let raft = &mut self.library.raft;
        match (before.0, raft.state) {
            (StateRole::Leader, StateRole::Leader) => {}
            (StateRole::Leader, _) => cx.reached("leader_deposed"),
            (_, StateRole::Leader) => cx.reached("leader_elected"),
            (StateRole::Candidate, StateRole::Candidate) if before.1 < raft.term => {
                cx.reached("split_vote");
            }
            _ => {}
        }
        // The library randomises election timeouts using entropy from the operating system. To keep runs deterministic,
        // replace each new timeout with a value derived from the run's seed.
        if raft.election_elapsed == 0 {
            let ticks = self.config.election_ticks();
            let more = cx.choose((ticks.end - ticks.start) as u64);
            raft.set_randomized_election_timeout(ticks.start + more as usize);
        }
        while self.library.has_ready() {
            self.process_ready(cx);
        }
    }

    fn process_ready(&mut self, cx: &mut Context<Self>) {
        let mut ready = self.library.ready();
        send(cx, ready.take_messages());
        self.apply(cx, ready.take_committed_entries());
        let is_written = self.config.flaw != Some(LibraryMisuse::NoHardState);
        let state = ready.hs().filter(|_| is_written).cloned();
        let batch = Batch { entries: ready.take_entries().into(), state };
        if !batch.entries.is_empty() || batch.state.is_some() {
            if self.store_batch(&batch) {
                cx.reached("log_truncated");
            }
            cx.write(batch);
        }
        if ready.must_sync() && self.config.flaw != Some(LibraryMisuse::NoFsync) {
            cx.flush();
        }
        send(cx, ready.take_persisted_messages());
        let mut rest = self.library.advance(ready);
        if let Some(commit) = rest.commit_index() {
            self.library.store().wl().mut_hard_state().set_commit(commit);
        }
        send(cx, rest.take_messages());
        self.apply(cx, rest.take_committed_entries());
        self.library.advance_apply();
    }

    /// Applies a batch to the library's in-memory storage. Returns whether it overwrote entries.
    fn store_batch(&mut self, batch: &Batch) -> bool {
        let mut storage = self.library.store().wl();
        storage.append(&batch.entries).expect("the storage is in memory");
        if let Some(state) = &batch.state {
            storage.set_hardstate(state.clone());
        }
        let first = batch.entries.first().map(|entry| Index(entry.index));
        let replaces = first.is_some_and(|first| first <= self.log.last().index);
        if let Some(first) = first.filter(|_| replaces) {
            self.log.truncate(first);
        }
        for entry in batch.entries.iter() {
            let action = decode(entry)
                .map_or(EntryPayload::Noop, |(id, command)| EntryPayload::Command { id, command });
            self.log.append(sim_raft::Entry::new(Term(entry.term), action));
        }
        replaces
    }

    fn apply(&mut self, cx: &mut Context<Self>, entries: Vec<Entry>) {
        for (id, command) in entries.iter().filter_map(decode) {
            self.store.apply(cx, id, &command);
        }
    }
}

impl Config {
    /// Returns the range of possible election timeouts, in ticks.
    fn election_ticks(&self) -> Range<usize> {
        let ticks = |length| ticks(length) as usize;
        let shortest = ticks(self.election_timeout.shortest()).max(ticks(self.heartbeat) + 1);
        shortest..ticks(self.election_timeout.longest()).max(shortest + 1)
    }
}

/// Creates a library instance that resumes from `storage`.
fn start(me: NodeId, config: &Config, storage: MemStorage) -> RawNode<MemStorage> {
    let ticks = config.election_ticks();
    let settings = ::raft::Config {
        id: number(me),
        election_tick: ticks.start,
        heartbeat_tick: crate::ticks::ticks(config.heartbeat) as usize,
        min_election_tick: ticks.start,
        max_election_tick: ticks.end,
        max_size_per_msg: 1 << 20,
        pre_vote: config.pre_vote,
        check_quorum: config.check_quorum,
        ..::raft::Config::default()
    };
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    RawNode::new(&settings, storage, &logger)
        .expect("the election timeout must be longer than the heartbeat interval")
}

fn send(cx: &mut Context<RaftNode>, messages: Vec<Message>) {
    for message in messages {
        let to = node(message.to).expect("a message has a receiver");
        let bytes = message.write_to_bytes().expect("the message can be serialised").into();
        let (kind, is_rejection, term) = (message.msg_type, message.reject, Term(message.term));
        cx.send(to, Packet { kind, is_rejection, term, bytes });
    }
}

/// Encodes a log entry's data: the request ID, followed by the command as text, such as `put x 1`.
fn encode(id: RequestId, command: &Command) -> Vec<u8> {
    let (client, number) = (id.client.0.to_le_bytes(), id.number.to_le_bytes());
    [&client[..], &number, format!("{command:?}").as_bytes()].concat()
}

/// Decodes an entry's data. Returns `None` for the empty entry that a new leader appends.
fn decode(entry: &Entry) -> Option<(RequestId, Command)> {
    let (client, rest) = entry.data.split_first_chunk()?;
    let (number, text) = rest.split_first_chunk()?;
    let client = ClientId(u32::from_le_bytes(*client));
    let id = RequestId { client, number: u32::from_le_bytes(*number) };
    let text = std::str::from_utf8(text).expect("the entry was written as UTF-8");
    Some((id, parse_command(text).expect("the entry contains a valid command")))
}

impl Packet {
    fn message(&self) -> Message {
        Message::parse_from_bytes(&self.bytes).expect("the network does not corrupt messages")
    }
}

impl fmt::Debug for Packet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let message = self.message();
        let name = MESSAGES[self.kind as usize];
        write!(f, "{name}(term {}, index {}", message.term, message.index)?;
        if !message.entries.is_empty() {
            write!(f, ", {} entries", message.entries.len())?;
        }
        f.write_str(if message.reject { ", rejected)" } else { ")" })
    }
}

impl fmt::Debug for RaftNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (role, raft) = (self.role(), &self.library.raft);
        write!(f, "{role} of term {}, {:?}, commit {}", raft.term, self.log, self.commit())
    }
}

/// Exposes the library's state so that it can be checked by the same invariants as the built-in Raft implementation.
impl sim_raft::RaftNode for RaftNode {
    type Command = Command;

    fn term(&self) -> Term {
        Term(self.library.raft.term)
    }

    fn vote(&self) -> Option<NodeId> {
        node(self.library.raft.vote)
    }

    fn log(&self) -> &Log<Command> {
        &self.log
    }

    fn commit(&self) -> Index {
        Index(self.library.raft.raft_log.committed)
    }

    fn is_leader(&self) -> bool {
        self.library.raft.state == StateRole::Leader
    }

    fn claimed_by(packet: &Packet) -> Option<(ClaimedRole, Term)> {
        let claim = match packet.kind {
            MessageType::MsgAppend | MessageType::MsgHeartbeat => ClaimedRole::Leader,
            MessageType::MsgRequestVote => ClaimedRole::Candidate,
            MessageType::MsgRequestVoteResponse if !packet.is_rejection => ClaimedRole::Voter,
            _ => return None,
        };
        Some((claim, packet.term))
    }

    fn is_applied(_: &Output) -> bool {
        true
    }
}

impl_replica!(RaftNode);

/// Makes `tikv_raft` available to scenarios.
pub(crate) struct TikvRaftSubject;

impl Subject for TikvRaftSubject {
    type Protocol = RaftNode;
    type Client = SingleReplyClient<RaftNode>;

    const NAME: &'static str = "tikv_raft";
    const RENAMES: Renames = sim_raft::RaftSubject::RENAMES;
    const GUARANTEE: &'static str = "the library `raft` replicates a key-value store";
    const MESSAGES: &'static [&'static str] = MESSAGES;
    const ROLES: &'static [&'static str] = &["follower", "pre-candidate", "candidate", "leader"];
    const OPERATIONS: OperationsOf<Self> = kv::OPERATIONS;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY.needs(RequiredNodes::Majority);
    const POINTS: &'static [CoveragePoint] = &[
        point("leader_elected", "a candidate received votes from a majority"),
        point("leader_deposed", "a leader learned of a higher term"),
        point("split_vote", "a candidate's election timed out before it had won"),
        point("log_truncated", "a follower removed entries that its leader does not have"),
        point(
            "retry_deduplicated",
            "a retry was answered from the client session instead of being applied again",
        ),
    ];
    const PROPERTIES: &'static [Property<Self>] = &properties();
    const FLAWS: &'static [Flaw] = &[
        flaw(
            "no_fsync",
            "a node sends votes and acknowledgements before its writes are durable",
            &[
                "one_vote_per_term",
                "leader_completeness",
                "state_machine_safety",
                "log_matching",
                "commit_monotone",
                "linearizable",
                "one_leader_per_term",
                "acknowledged_is_committed",
                "no_panic",
            ],
            "leader_elected",
            "raft/lost_vote",
        ),
        flaw(
            "no_hard_state",
            "a node persists its log entries but not its term and vote",
            &["commit_monotone", "one_vote_per_term", "one_leader_per_term", "no_panic"],
            "leader_elected",
            "raft/lost_vote",
        ),
    ];

    fn quorum(cluster: &Cluster<Config>) -> usize {
        cluster.len() / 2 + 1
    }
}

/// The message names, indexed by `MessageType`.
const MESSAGES: &[&str] = &[
    "Hup",
    "Beat",
    "Propose",
    "Append",
    "AppendResponse",
    "RequestVote",
    "RequestVoteResponse",
    "Snapshot",
    "Heartbeat",
    "HeartbeatResponse",
    "Unreachable",
    "SnapStatus",
    "CheckQuorum",
    "TransferLeader",
    "TimeoutNow",
    "ReadIndex",
    "ReadIndexResp",
    "RequestPreVote",
    "RequestPreVoteResponse",
];
