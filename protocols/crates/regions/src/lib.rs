//! A multi-region database in which each row is managed in one region and replicated to the others.
//!
//! `README.md`, which `sim list regions` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! * A write is acknowledged once it would survive the loss of a region, and is never lost afterwards. An asynchronous
//!   write is acknowledged once the leaseholder has it, and may be lost if the leaseholder fails.
//! * Reads and writes at the leaseholder are linearizable. A read from a nearby replica is either refused, or returns a
//!   value that is no more stale than the bound given in the request. Such a read always reflects the same client's
//!   earlier reads and writes.
//! * A transaction across two shards writes either both rows or neither. A read served by a leaseholder never sees a
//!   partially applied transaction.
//! * Pinned rows are stored only in their own region.
//!
//! # How it works
//!
//! Rows are grouped into *shards*. Each shard has a log and a *leaseholder*, which traces call its `home`. The
//! leaseholder appends to the log and sends each entry to the replicas in all regions. An entry is committed and
//! applied once a majority has it. A client may contact any node, which either forwards the request to the leaseholder
//! or reads its own replica.
//!
//! The leaseholder renews its *lease* by sending heartbeats. When a replica acknowledges a heartbeat, it promises not
//! to accept another leaseholder for one second, so the leaseholder can serve reads locally. Each acknowledgement
//! includes a timestamp from the replica's clock, and the next heartbeat echoes that timestamp. This tells the replica
//! when it was last up to date, without the need for synchronised clocks. Replicas stop renewing the lease of a
//! leaseholder that makes no progress for three seconds, because it may be unable to hear them.
//!
//! When the lease expires, the other nodes take turns claiming the shard, each in a new and unique *epoch*. If two
//! claims compete, the later epoch wins. The new leaseholder needs promises from a majority and adopts the most recent
//! of their logs; from then on, those replicas reject earlier leaseholders. The first log entry of each epoch names its
//! leaseholder.
//!
//! A transaction runs two-phase commit between two leaseholders. Each leaseholder records its part of the transaction
//! in its own shard's log, so both parts survive the loss of a region. Row locks are granted in request order, so no
//! transaction starves.
//!
//! An overloaded node hands shards over to other nodes. If a shard has so much load that moving it would not help, the
//! node splits it by appending a log entry that contains the split key. Every replica has the same rows when it applies
//! that entry, so each can create the new shard locally. While a split is pending, the leaseholder does not modify the
//! rows that will move.
//!
//! # Differences from the papers
//!
//! * Spanner orders all transactions using synchronised clocks. Here operations are only ordered per row, and
//!   transactions are write-only.
//! * Shards are never merged, and logs are never compacted.
//! * Transaction outcomes are kept forever.

mod balance;
mod checks;
mod config;
mod early;
mod flaw;
mod highlight;
mod history;
mod lease_transfer;
mod leaseholder;
mod placement;
mod renames;
mod replica;
mod rows;
mod rules;
mod serving;
mod session;
mod split;
mod subject;
#[cfg(test)]
mod testing;
mod transactions;
mod usage;
mod wire;

use sim_core::check::Aspect;
use sim_protocol_parts::prelude::*;

use self::placement::RegionMap;

pub use self::checks::{
    Atomicity, CommittedLogAgreement, DataResidency, EventualReplication, LeaseExclusivity,
    MultiRegionDurability, OneLeaseholderPerEpoch, OneShardPerRow,
};
pub use self::config::Config;
pub use self::flaw::Flaw;
pub use self::history::{BoundedStaleness, LinearizabilityChecker, ReadYourWrites};
pub use self::leaseholder::LeaseholderState;
pub use self::replica::Replica;
pub use self::rows::ShardState;
pub use self::session::ClientSession;
pub use self::subject::RegionsSubject;
pub use self::wire::{
    ClientOperation, Entry, Epoch, ForwardedRequest, LeaseClaim, LogSuffix, LogUpdate, Message,
    Record, Reply, Request, ShardCommand, ShardId, Timer, Transaction, UpdateAck, Version,
};

sim_protocol_parts::engine!(RegionsSubject);

type Cx = Context<Server>;

/// The interval over which a node measures its load.
const LOAD_INTERVAL: Duration = Duration::from_secs(1);

/// A database node. It holds replicas of some of the shards, and may be the leaseholder for any shard that it
/// replicates.
#[derive(Clone, Debug)]
pub struct Server {
    me: NodeId,
    nodes: u32,
    config: Config,
    placement: RegionMap,
    /// The region that each node is really in, for use by the invariants. This differs from `placement` only when the
    /// `PlacementIgnoresRegions` bug is enabled.
    true_placement: RegionMap,
    replicas: SortedMap<ShardId, Replica>,
    /// Whether this node has restarted, in which case it may have granted a lease before the crash.
    is_restarted: bool,
    /// If the last step acknowledged a write, this holds the shard and version of that write. Used by the invariants.
    acknowledged: Option<(ShardId, Version)>,
    /// If the last step served a read under a lease, this holds the shard and epoch of that lease. Used by the
    /// invariants.
    lease_read: Option<(ShardId, Epoch)>,
    /// The number of requests that this node has served as a leaseholder.
    served: u64,
    /// For each shard, its leaseholder and the number of requests in the last second.
    loads: SortedMap<ShardId, (NodeId, u64)>,
}

impl Server {
    /// Iterates over the other nodes that replicate `shard`.
    fn others(&self, shard: ShardId) -> impl Iterator<Item = NodeId> {
        let all = (0..self.nodes).map(NodeId);
        all.filter(move |node| *node != self.me && self.replicates(*node, shard))
    }

    fn replica(&mut self, shard: ShardId) -> &mut Replica {
        self.replicas.get_mut(&shard).expect("this node replicates the shard")
    }

    fn is_leaseholder(&self, shard: ShardId) -> bool {
        self.replicas.get(&shard).is_some_and(|replica| replica.leaseholder_state.is_some())
    }

    /// Sends a message to the shard's leaseholder. If this node has no replica of the shard, it does not know which
    /// node is the leaseholder, so it sends the message to all of the shard's replicas.
    fn send_to_leaseholder(&mut self, cx: &mut Cx, shard: ShardId, message: Message) {
        match self.replicas.get(&shard) {
            Some(replica) if replica.leaseholder_state.is_some() => {
                self.handle_as_leaseholder(cx, shard, message)
            }
            Some(replica) => {
                if let Some(leaseholder) =
                    replica.leaseholder.filter(|leaseholder| *leaseholder != self.me)
                {
                    cx.send(leaseholder, message);
                }
            }
            None => self.others(shard).for_each(|to| cx.send(to, message.clone())),
        }
    }

    /// Handles a message as the shard's leaseholder. Without a valid lease, client requests are queued and other
    /// messages are dropped, since their senders will retry.
    fn handle_as_leaseholder(&mut self, cx: &mut Cx, shard: ShardId, message: Message) {
        match message {
            Message::Ask(asked) => {
                self.count_request(shard, asked.ask.key());
                self.serve(cx, asked);
            }
            _ if !self.has_lease(shard, cx.now()) => {}
            Message::Prepare(txn) => self.prepare(cx, txn),
            Message::Prepared(txn) => self.decide(cx, txn),
            Message::AskOutcome(txn) => self.send_outcome(cx, txn),
            Message::Outcome(txn, is_committed) => self.finish(cx, txn, is_committed),
            _ => {}
        }
    }
}

impl Protocol for Server {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Record;

    const ASPECTS: &'static [Aspect<Self>] =
        &[Aspect::new(checks::APPLIED, checks::applied_digest)];

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let true_placement = RegionMap::new(me, cluster);
        let placement = rules::placement(&true_placement, me, cluster);
        let mut server = Self {
            me,
            nodes: cluster.size(),
            config: *cluster.config(me),
            placement,
            true_placement,
            replicas: SortedMap::new(),
            is_restarted: false,
            acknowledged: None,
            lease_read: None,
            served: 0,
            loads: SortedMap::new(),
        };
        // Each shard's initial leaseholder is the first node in its region.
        for region in 0..server.placement.regions() {
            if server.replicates(me, ShardId(region)) {
                let leaseholder = Some(server.placement.first(region));
                let replica = Replica::new(leaseholder, Epoch(1), ShardState::default());
                server.replicas.insert(ShardId(region), replica);
            }
        }
        server
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        self.is_restarted = true;
        for record in found.records() {
            match record {
                Record::Promised(shard, epoch) => self.replica(shard).promised = epoch,
                Record::Log(shard, part) => self.replica(shard).merge_log(&part),
                Record::Divided(shard, rows) => {
                    self.replicas.insert(shard, Replica::new(None, rows.version.epoch, rows));
                }
            }
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        if self.config.overload_threshold < Probability::ALWAYS {
            cx.set_timer(Timer::Balance, LOAD_INTERVAL);
        }
        let until = cx.now().saturating_add(self.config.lease);
        for shard in self.replicas.keys().copied().collect::<Vec<_>>() {
            let (me, is_restarted) = (self.me, self.is_restarted);
            let replica = self.replica(shard);
            replica.lease = until;
            if is_restarted {
                replica.leaseholder = None;
            } else if replica.leaseholder == Some(me) {
                replica.leaseholder_state = Some(LeaseholderState::default());
                self.append(cx, shard, ShardCommand::Home(me, None), None);
            }
            self.wait_for_turn(cx, shard);
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        (self.acknowledged, self.lease_read) = (None, None);
        self.ask(cx, id, request);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        (self.acknowledged, self.lease_read) = (None, None);
        let shard = match message {
            Message::Ask(ForwardedRequest { ask, .. }) => self.shard(ask.key()),
            Message::Prepare(txn) | Message::Outcome(txn, _) => self.shard(txn.keys.1),
            Message::Prepared(txn) | Message::AskOutcome(txn) => self.shard(txn.keys.0),
            Message::Answer(id, output, version) => return cx.reply(id, Reply { output, version }),
            Message::Update(shard, update) => return self.on_update(cx, from, shard, &update),
            Message::Updated(shard, answer) => return self.on_updated(cx, from, shard, answer),
            Message::HandOver(shard, epoch, asked) => {
                return self.on_hand_over(cx, shard, epoch, Some(asked));
            }
            Message::TakeOver(shard, epoch) => return self.on_hand_over(cx, shard, epoch, None),
            Message::Load(shard, load) => {
                self.loads.insert(shard, (from, load));
                return;
            }
            Message::Claim(shard, claim) => return self.on_claim(cx, from, shard, claim),
            Message::Promise(shard, epoch, part) => {
                return self.on_promise(cx, from, shard, epoch, part);
            }
        };
        // If the shard was created by a split, forward client requests to its leaseholder. A node that has not learned
        // of the split yet still sends these requests to the leaseholder of the parent shard.
        let is_new = self.placement.home_region(shard) != shard.0;
        if self.is_leaseholder(shard) {
            self.handle_as_leaseholder(cx, shard, message);
        } else if is_new && matches!(message, Message::Ask(asked) if asked.by == from) {
            self.send_to_leaseholder(cx, shard, message);
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        (self.acknowledged, self.lease_read) = (None, None);
        if timer == Timer::Balance {
            return self.balance(cx);
        }
        cx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        for shard in self.replicas.keys().copied().collect::<Vec<_>>() {
            if self.is_leaseholder(shard) {
                self.heartbeat(cx, shard);
                self.continue_transactions(cx, shard);
            }
            self.claim_in_turn(cx, shard);
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        let is_leaseholder =
            self.replicas.values().any(|replica| replica.leaseholder_state.is_some());
        if is_leaseholder { "home" } else { "replica" }
    }
}
