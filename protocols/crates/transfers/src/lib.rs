//! Transfers of money between regions: transactions that read and compare, by two-phase commit over groups of Raft, as in
//! Spanner.
//!
//! # Guarantees
//!
//! Transactions are strictly serializable. A transfer changes both accounts or neither, and only if the payer has the
//! amount: no account is overdrawn, and no money appears or disappears. An audit reads two accounts at one instant. No
//! transaction waits for ever while a majority of the nodes is up.
//!
//! # How it works
//!
//! Accounts are dealt to *shards* in turn, and each opens with a balance of 100. A shard is a group of Raft with a replica on
//! every node. Its first leader is usually its *home*: the first node for the first shard, the second for the second.
//!
//! A transaction locks its accounts in the order of their names, so no two transactions wait for each other. The shard of the
//! first account *prepares*: it locks the account, and sends its balance to the shard of the second one. That shard *decides*
//! when no earlier transaction locks its own account: it compares, changes its account, and replies with the outcome. Then
//! the first shard changes its account, unlocks it, and answers the client (`ledger`).
//!
//! Each of these three steps is an entry in the log of a shard. So a new leader finds the locks and the outcomes, and
//! continues every transaction (`shard`): the loss of a region blocks none.
//!
//! # Assumptions
//!
//! Nodes crash and restart with their disks; messages are lost, delayed, duplicated and reordered; clocks are wrong. No node
//! is Byzantine.
//!
//! # Differences from the paper
//!
//! * A transaction has two accounts at most, and its last participant decides, which saves a round of messages.
//! * Spanner prevents deadlocks by wound-wait, and reads without locks at a time of its synchronized clocks. Here reads lock
//!   too, and clocks only start elections.
//! * A leader stays where it was elected, also when the home of its shard is back.
//!
//! # Read first
//!
//! James Corbett et al., *Spanner: Google's Globally-Distributed Database* (OSDI 2012), §2.1 and §4.2.1.

mod checks;
mod early;
mod flaw;
mod host;
mod ledger;
mod rules;
mod shard;
mod subject;
mod wire;

use std::num::{NonZeroU8, NonZeroU64};

use sim_protocol_parts::embed;
use sim_protocol_parts::prelude::*;

pub use self::checks::{Accounts, NeverOverdrawn, Settled};
pub use self::flaw::Flaw;
pub use self::ledger::{Command, Ledger};
use self::shard::Replica;
pub use self::subject::Transfers;
pub use self::wire::{Message, Prepared, Record, Reply, Request, Shard, Timer};

sim_protocol_parts::engine!(Transfers);

/// The balance with which each account opens.
pub const OPENING_BALANCE: i64 = 100;

/// The config of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The number of shards. That of the first node counts for all.
    pub shards: NonZeroU8,
    /// The interval of a leader's heartbeats.
    pub heartbeat: Duration,
    /// The least time that the home of a shard waits for a leader; other nodes wait twice as long. A prepared transaction is
    /// sent again at this interval.
    pub election_timeout: Duration,
    /// The number of entries after which a replica replaces its log by a snapshot. Without it, logs grow forever.
    pub snapshot_after: Option<NonZeroU64>,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let [heartbeat, election_timeout] = [100, 500].map(Duration::from_millis);
        let shards = NonZeroU8::new(3).expect("not zero");
        Self { shards, heartbeat, election_timeout, snapshot_after: None, flaw: None }
    }
}

/// A node: a replica of each shard.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Bank {
    config: Config,
    replicas: Vec<Replica>,
}

impl Bank {
    fn replica(&mut self, shard: Shard) -> &mut Replica {
        &mut self.replicas[usize::from(shard.0)]
    }

    /// Lets the replica of a shard take a step, and sends the transactions that it has prepared to their second shards.
    fn step(
        &mut self,
        cx: &mut Context<Self>,
        shard: Shard,
        step: impl FnOnce(&mut Replica, &mut Context<Self>),
    ) {
        step(self.replica(shard), cx);
        for prepared in self.replica(shard).take_unsent() {
            let second = Shard::of(prepared.second, self.config.shards);
            if let Some(leader) = self.replica(second).leader() {
                cx.send(leader, Message::Prepared(prepared));
            }
        }
    }

    fn shards(&self) -> impl Iterator<Item = Shard> + use<> {
        (0..self.config.shards.get()).map(Shard)
    }
}

impl Protocol for Bank {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Record;

    const EMBEDDED_MESSAGES: &'static [(&'static str, &'static [&'static str])] =
        &[("Raft", sim_raft::Message::<Ledger>::NAMES)];

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = Config { shards: cluster.config(NodeId(0)).shards, ..*cluster.config(me) };
        let replica = |shard| Replica::new(Shard(shard), me, cluster, &config);
        Self { config, replicas: (0..config.shards.get()).map(replica).collect() }
    }

    fn restore(&mut self, found: Recovered<Record>) {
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
            Message::Prepared(it) => {
                let shard = Shard::of(it.second, shards);
                self.step(cx, shard, |replica, cx| replica.on_prepared(cx, from, it));
            }
            Message::Decided(it, outcome) => {
                let shard = Shard::of(it.first, shards);
                self.step(cx, shard, |replica, cx| replica.on_decided(cx, it, outcome));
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
        let shard = Shard::of(first, self.config.shards);
        self.step(cx, shard, |replica, cx| replica.on_request(cx, id, request));
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }

    fn embedded_kind(message: &Message) -> Option<Kind> {
        let Message::Raft(_, message) = message else { return None };
        Some(embed::kind::<Self>(Message::NAMES, 0, message.kind()))
    }

    fn role(&self) -> &'static str {
        if self.replicas.iter().any(Replica::is_leader) { "leader" } else { "follower" }
    }
}
