//! A shard replica. It runs Raft and, while it is the leader, drives transactions through their phases.

use sim_protocol_parts::embed;
use sim_protocol_parts::prelude::*;
use sim_raft::{Index, Raft};

use super::ledger::{Command, Ledger, TransactionPhase};
use super::wire::{Message, PreparedTransaction, Reply, Request, ShardId};
use super::{BankNode, Config, Flaw};

/// One node's replica of a shard.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Replica {
    pub(super) shard: ShardId,
    flaw: Option<Flaw>,
    pub(super) raft: Raft<Ledger>,
    /// The shard's last known leader, which may be this node.
    leader: Option<NodeId>,
    leadership: Option<LeaderState>,
}

/// The volatile state of a leader.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct LeaderState {
    /// The leader has sent out the outcomes of all committed log entries up to this index.
    seen: Index,
    /// Each client's latest request that still awaits a reply.
    awaited: SortedMap<ClientId, RequestId>,
    /// The transactions for which another shard is waiting to hear the outcome, each paired with the node to notify.
    /// The map is keyed by the first of the transaction's two accounts.
    awaiting_decision: SortedMap<Key, (PreparedTransaction, NodeId)>,
    /// For each account, identifies the last transaction that was forwarded to the shard holding that transaction's
    /// second account. The value is the sequence number of the transaction's lock. It is used to avoid sending a
    /// transaction twice.
    sent: SortedMap<Key, u64>,
}

impl Replica {
    pub(super) fn new(
        shard: ShardId,
        me: NodeId,
        cluster: &Cluster<Config>,
        config: &Config,
    ) -> Self {
        let halves = |count: u64| {
            Duration::from_nanos((config.election_timeout.as_nanos() / 2).saturating_mul(count))
        };
        let is_preferred = me.0 == u32::from(shard.0) % cluster.size();
        let (from, to) = if is_preferred { (halves(2), halves(3)) } else { (halves(4), halves(6)) };
        let raft = sim_raft::Config {
            heartbeat: config.heartbeat,
            election_timeout: DelayDistribution::Uniform { from, to },
            // Enable pre-vote, so that a node in a region that was cut off does not force the leader to step down when
            // it reconnects.
            pre_vote: true,
            snapshot_after: config.snapshot_after,
            ..sim_raft::Config::default()
        };
        let raft = Raft::new(me, &embed::cluster(me, cluster, |_| raft.clone()));
        Self { shard, flaw: config.flaw, raft, leader: None, leadership: None }
    }

    pub(super) const fn is_leader(&self) -> bool {
        self.leadership.is_some()
    }

    /// The leader of the shard, as far as this node knows.
    pub(super) const fn leader(&self) -> Option<NodeId> {
        self.leader
    }

    pub(super) fn on_raft(
        &mut self,
        cx: &mut Context<BankNode>,
        from: NodeId,
        message: sim_raft::Message<Ledger>,
    ) {
        if let sim_raft::Message::AppendEntries { term, .. } = &message
            && *term >= self.raft.term()
        {
            self.leader = Some(from);
        }
        self.run(cx, |raft, cx| raft.on_message(cx, from, message));
    }

    /// Handles a new or retried transaction whose first account is in this shard.
    pub(super) fn on_request(
        &mut self,
        cx: &mut Context<BankNode>,
        id: RequestId,
        request: Request,
    ) {
        let Some(leadership) = &mut self.leadership else { return cx.redirect(id, self.leader) };
        let known = leadership.awaited.get(&id.client);
        if known.is_some_and(|known| known.number >= id.number) {
            return;
        }
        leadership.awaited.insert(id.client, id);
        if self.raft.machine().has_begun(id) {
            return self.answer(cx);
        }
        self.propose(cx, TransactionPhase::Prepare(id, request));
    }

    /// Handles a prepared transaction whose second account is in this shard.
    pub(super) fn on_prepared(
        &mut self,
        cx: &mut Context<BankNode>,
        from: NodeId,
        transaction: PreparedTransaction,
    ) {
        let Some(leadership) = &mut self.leadership else { return };
        let known = leadership
            .awaiting_decision
            .get(&transaction.first)
            .map_or(0, |(known, _)| known.lock_number);
        if known > transaction.lock_number {
            return;
        }
        leadership.awaiting_decision.insert(transaction.first, (transaction, from));
        if self.raft.machine().decision(&transaction).is_some() {
            cx.reached("duplicate_request");
        }
        if known < transaction.lock_number && self.raft.machine().is_new(&transaction, self.flaw) {
            self.propose(cx, TransactionPhase::Decide(transaction));
        }
        self.answer(cx);
    }

    /// Handles the outcome of a transaction, as decided by the shard that holds the transaction's second account.
    pub(super) fn on_decided(
        &mut self,
        cx: &mut Context<BankNode>,
        transaction: PreparedTransaction,
        outcome: Reply,
    ) {
        if self.is_leader() && self.raft.machine().is_locked_by(&transaction) {
            self.propose(cx, TransactionPhase::Finish(transaction, outcome));
        }
    }

    /// Returns the prepared transactions that still need to be sent to the shard holding their second account, and
    /// marks them as sent.
    pub(super) fn take_unsent(&mut self) -> Vec<PreparedTransaction> {
        let Some(leadership) = &mut self.leadership else { return Vec::new() };
        let prepared = self.raft.machine().prepared().copied();
        prepared
            .filter(|transaction| {
                leadership.sent.insert(transaction.first, transaction.lock_number)
                    != Some(transaction.lock_number)
            })
            .collect()
    }

    /// Marks all prepared transactions to be sent again, in case a message was lost or the node that received it is no
    /// longer its shard's leader.
    pub(super) fn resend(&mut self) {
        if let Some(leadership) = &mut self.leadership {
            leadership.sent.clear();
        }
    }

    fn propose(&mut self, cx: &mut Context<BankNode>, phase: TransactionPhase) {
        let command = Command { phase, flaw: self.flaw };
        self.run(cx, |raft, cx| {
            raft.propose(cx, command);
        });
    }

    /// Calls `run` on this replica's Raft instance, and then processes any log entries that were applied as a result.
    pub(super) fn run(
        &mut self,
        cx: &mut Context<BankNode>,
        run: impl FnOnce(&mut Raft<Ledger>, &mut Context<Raft<Ledger>>),
    ) {
        embed::run(cx, self.shard.0.into(), |inner| run(&mut self.raft, inner));
        if !self.raft.is_leader() {
            self.leadership = None;
            self.leader = self.leader.filter(|leader| *leader != cx.me());
            return;
        }
        let commit = self.raft.commit();
        let leadership = self.leadership.get_or_insert_with(|| {
            if self.raft.machine().prepared().next().is_some() {
                cx.reached("locks_taken_over");
            }
            let (awaited, awaiting_decision, sent) = Default::default();
            LeaderState { seen: commit, awaited, awaiting_decision, sent }
        });
        self.leader = Some(cx.me());
        if std::mem::replace(&mut leadership.seen, commit) != commit {
            self.answer(cx);
        }
    }

    /// Sends the committed outcomes to the clients and shards that wait for them.
    fn answer(&mut self, cx: &mut Context<BankNode>) {
        let Some(leadership) = &mut self.leadership else { return };
        let ledger = self.raft.machine();
        leadership.awaited.retain(|_, id| {
            let Some(reply) = ledger.reply_to(*id) else { return true };
            match reply {
                Reply::Done => cx.reached("transferred"),
                Reply::Insufficient => cx.reached("insufficient_funds"),
                Reply::Balance(_) | Reply::Balances(..) => {}
            }
            cx.reply(*id, reply);
            false
        });
        leadership.awaiting_decision.retain(|_, (transaction, requester)| {
            let Some(outcome) = ledger.decision(transaction) else { return true };
            cx.send(*requester, Message::Decided(*transaction, outcome));
            false
        });
    }
}
