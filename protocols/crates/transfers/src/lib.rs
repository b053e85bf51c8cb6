//! Money transfers between regions, using two-phase commit over Raft groups as in Spanner.
//!
//! `README.md`, which `sim list transfers` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! Transactions are strictly serializable. A transfer changes both accounts or neither, and only if the payer has
//! sufficient funds, so no account is overdrawn and money is conserved. An audit reads two accounts atomically. Every
//! transaction finishes as long as a majority of the nodes is up.
//!
//! # How it works
//!
//! Accounts are assigned to *shards* round-robin, and each account starts with a balance of 100. A shard is a Raft
//! group with a replica on every node. Node `i` is the *preferred leader* of shard `i`, and usually wins that shard's
//! first election.
//!
//! A transaction locks its accounts in key order, which prevents deadlock. The first account's shard *prepares*: it
//! locks the account and sends its balance to the second account's shard. Once the second account is unlocked, that
//! shard *decides*: it checks the funds, updates its account and returns the outcome. The first shard then updates and
//! unlocks its account, and replies to the client (`ledger`).
//!
//! Each of these three steps is recorded as an entry in a shard's log. A new leader therefore inherits all locks and
//! outcomes, and resumes every unfinished transaction (see `shard`). As a result, losing a region does not block any
//! transaction.
//!
//! # Differences from the paper
//!
//! * A transaction involves at most two accounts. The last participating shard decides the outcome itself, which saves
//!   a round of messages.
//! * Spanner prevents deadlock with wound-wait, and serves lock-free reads at a timestamp from its synchronised clocks.
//!   Here, reads take locks too, and clocks only drive timeouts.
//! * Leadership does not move back when a shard's preferred leader recovers.

mod checks;
mod early;
mod flaw;
mod highlight;
mod host;
mod ledger;
mod renames;
mod rules;
mod shard;
mod subject;
mod usage;
mod wire;

use std::num::{NonZeroU8, NonZeroU64};

use sim_core::check::Aspect;
use sim_protocol_parts::embed;
use sim_protocol_parts::prelude::*;

pub use self::checks::{BankModel, EventualSettlement, NoOverdrafts};
pub use self::flaw::Flaw;
pub use self::ledger::{Command, Ledger};
use self::shard::Replica;
pub use self::subject::TransfersSubject;
pub use self::wire::{Message, PreparedTransaction, Record, Reply, Request, ShardId, Timer};

sim_protocol_parts::engine!(TransfersSubject);

/// The initial balance of every account.
pub const OPENING_BALANCE: i64 = 100;

/// A node's settings.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The number of shards. All nodes use the first node's value.
    pub shards: NonZeroU8,
    /// The interval between a leader's heartbeats.
    pub heartbeat: Duration,
    /// The minimum election timeout of a shard's preferred leader. Other nodes wait twice as long. Prepared
    /// transactions are also resent at this interval.
    pub election_timeout: Duration,
    /// The number of entries between snapshots. If unset, logs grow forever.
    pub snapshot_after: Option<NonZeroU64>,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let [heartbeat, election_timeout] = [100, 500].map(Duration::from_millis);
        let shards = NonZeroU8::new(3).expect("the default is not zero");
        Self { shards, heartbeat, election_timeout, snapshot_after: None, flaw: None }
    }
}

/// A node, which holds one replica of every shard.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct BankNode {
    config: Config,
    replicas: Vec<Replica>,
}

impl BankNode {
    fn replica(&mut self, shard: ShardId) -> &mut Replica {
        &mut self.replicas[usize::from(shard.0)]
    }

    /// Runs `step` on this node's replica of `shard`. Each transaction that becomes prepared as a result is then
    /// forwarded to the shard that holds its second account.
    fn step(
        &mut self,
        cx: &mut Context<Self>,
        shard: ShardId,
        step: impl FnOnce(&mut Replica, &mut Context<Self>),
    ) {
        step(self.replica(shard), cx);
        for prepared in self.replica(shard).take_unsent() {
            let second = ShardId::of(prepared.second, self.config.shards);
            if let Some(leader) = self.replica(second).leader() {
                cx.send(leader, Message::Prepared(prepared));
            }
        }
    }

    fn shards(&self) -> impl Iterator<Item = ShardId> + use<> {
        (0..self.config.shards.get()).map(ShardId)
    }
}

impl Protocol for BankNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Record;

    const ASPECTS: &'static [Aspect<Self>] = &[embed::guests_aspect()];

    const EMBEDDED_MESSAGES: &'static [(&'static str, &'static [&'static str])] =
        &[("Raft", sim_raft::Message::<Ledger>::NAMES)];

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = Config { shards: cluster.config(NodeId(0)).shards, ..*cluster.config(me) };
        let replica = |shard| Replica::new(ShardId(shard), me, cluster, &config);
        Self { config, replicas: (0..config.shards.get()).map(replica).collect() }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        let disk: Vec<_> = found.into_iter().collect();
        for (guest, replica) in self.replicas.iter_mut().enumerate() {
            replica.raft.restore(embed::records_of::<Self, _>(guest, &disk));
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Resend, self.config.election_timeout);
        for shard in self.shards() {
            self.step(cx, shard, |replica, cx| replica.run(cx, Protocol::on_start));
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        let shards = self.config.shards;
        match message {
            Message::Raft(shard, message) => {
                self.step(cx, shard, |replica, cx| replica.on_raft(cx, from, message));
            }
            Message::Prepared(transaction) => {
                let shard = ShardId::of(transaction.second, shards);
                self.step(cx, shard, |replica, cx| replica.on_prepared(cx, from, transaction));
            }
            Message::Decided(transaction, outcome) => {
                let shard = ShardId::of(transaction.first, shards);
                self.step(cx, shard, |replica, cx| replica.on_decided(cx, transaction, outcome));
            }
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Raft(shard, timer) => self.step(cx, shard, |replica, cx| {
                replica.run(cx, |raft, cx| raft.on_timer(cx, timer));
            }),
            Timer::Resend => {
                cx.set_timer(Timer::Resend, self.config.election_timeout);
                for shard in self.shards() {
                    self.step(cx, shard, |replica, _| replica.resend());
                }
            }
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        let (first, _) = rules::lock_order(request, self.config.flaw);
        let shard = ShardId::of(first, self.config.shards);
        self.step(cx, shard, |replica, cx| replica.on_request(cx, id, request));
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn embedded_kind(message: &Message) -> Option<MessageKindId> {
        let Message::Raft(_, message) = message else { return None };
        Some(embed::kind::<Self>(Message::NAMES, 0, message.kind()))
    }

    fn role(&self) -> &'static str {
        if self.replicas.iter().any(Replica::is_leader) { "leader" } else { "follower" }
    }
}
