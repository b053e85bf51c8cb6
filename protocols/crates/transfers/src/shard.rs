//! The replica of a shard: it runs Raft, and as the leader takes each transaction to its next step.

use sim_protocol_parts::embed;
use sim_protocol_parts::prelude::*;
use sim_raft::{Index, Raft};

use super::ledger::{Command, Ledger, Phase};
use super::wire::{Message, Prepared, Reply, Request, Shard};
use super::{Bank, Config, Flaw};

/// The replica of a shard.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Replica {
    shard: Shard,
    flaw: Option<Flaw>,
    pub(super) raft: Raft<Ledger>,
    /// The node that it last heard from as the leader, or this one.
    leader: Option<NodeId>,
    leadership: Option<Leadership>,
}

/// The volatile state of a leader.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Leadership {
    /// The last entry that it has acted on.
    seen: Index,
    /// The latest request of each client that it has to answer.
    awaited: BTreeMap<ClientId, RequestId>,
    /// The transactions whose outcomes it has to send, by their first accounts, each with the node that asked.
    asked: BTreeMap<Key, (Prepared, NodeId)>,
    /// The turn of each locked account that it has sent to the second shard.
    sent: BTreeMap<Key, u64>,
}

impl Replica {
    pub(super) fn new(
        shard: Shard,
        me: NodeId,
        cluster: &Cluster<Config>,
        config: &Config,
    ) -> Self {
        let halves = |count: u64| {
            Duration::from_nanos((config.election_timeout.as_nanos() / 2).saturating_mul(count))
        };
        let is_home = me.0 == u32::from(shard.0) % cluster.size();
        let (from, to) = if is_home { (halves(2), halves(3)) } else { (halves(4), halves(6)) };
        let raft = sim_raft::Config {
            heartbeat: config.heartbeat,
            election_timeout: Delay::Uniform { from, to },
            // A region that was cut off deposes no leader when it is back.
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
        cx: &mut Context<Bank>,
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

    /// A client begins a transaction whose first account is in this shard, or retries it.
    pub(super) fn on_request(&mut self, cx: &mut Context<Bank>, id: RequestId, request: Request) {
        let Some(leadership) = &mut self.leadership else { return cx.redirect(id, self.leader) };
        let known = leadership.awaited.get(&id.client);
        if known.is_some_and(|known| known.number >= id.number) {
            return;
        }
        leadership.awaited.insert(id.client, id);
        if self.raft.machine().has_begun(id) {
            return self.answer(cx);
        }
        self.propose(cx, Phase::Prepare(id, request));
    }

    /// Another shard has prepared a transaction whose second account is in this one.
    pub(super) fn on_prepared(&mut self, cx: &mut Context<Bank>, from: NodeId, it: Prepared) {
        let Some(leadership) = &mut self.leadership else { return };
        let known = leadership.asked.get(&it.first).map_or(0, |(known, _)| known.turn);
        if known > it.turn {
            return;
        }
        leadership.asked.insert(it.first, (it, from));
        if self.raft.machine().decision(&it).is_some() {
            cx.reached("asked_again");
        }
        if known < it.turn && self.raft.machine().is_new(&it, self.flaw) {
            self.propose(cx, Phase::Decide(it));
        }
        self.answer(cx);
    }

    /// The shard of the second account has decided.
    pub(super) fn on_decided(&mut self, cx: &mut Context<Bank>, it: Prepared, outcome: Reply) {
        if self.is_leader() && self.raft.machine().is_locked_by(&it) {
            self.propose(cx, Phase::Finish(it, outcome));
        }
    }

    /// The prepared transactions that this leader has not sent to their second shards yet.
    pub(super) fn take_unsent(&mut self) -> Vec<Prepared> {
        let Some(leadership) = &mut self.leadership else { return Vec::new() };
        let prepared = self.raft.machine().prepared().copied();
        prepared.filter(|it| leadership.sent.insert(it.first, it.turn) != Some(it.turn)).collect()
    }

    /// Counts all prepared transactions as unsent: a message may be lost, or its receiver deposed.
    pub(super) fn resend(&mut self) {
        if let Some(leadership) = &mut self.leadership {
            leadership.sent.clear();
        }
    }

    fn propose(&mut self, cx: &mut Context<Bank>, phase: Phase) {
        let command = Command { phase, flaw: self.flaw };
        self.run(cx, |raft, cx| {
            raft.propose(cx, command);
        });
    }

    /// Runs Raft inside this node, and then acts on the entries that it has applied.
    pub(super) fn run(
        &mut self,
        cx: &mut Context<Bank>,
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
            let (awaited, asked, sent) = Default::default();
            Leadership { seen: commit, awaited, asked, sent }
        });
        self.leader = Some(cx.me());
        if std::mem::replace(&mut leadership.seen, commit) != commit {
            self.answer(cx);
        }
    }

    /// Sends the committed outcomes to the clients and shards that wait for them.
    fn answer(&mut self, cx: &mut Context<Bank>) {
        let Some(leadership) = &mut self.leadership else { return };
        let ledger = self.raft.machine();
        leadership.awaited.retain(|_, id| {
            let Some(reply) = ledger.reply_to(*id) else { return true };
            match reply {
                Reply::Done => cx.reached("transferred"),
                Reply::Insufficient => cx.reached("insufficient"),
                Reply::Balance(_) | Reply::Balances(..) => {}
            }
            cx.reply(*id, reply);
            false
        });
        leadership.asked.retain(|_, (it, asker)| {
            let Some(outcome) = ledger.decision(it) else { return true };
            cx.send(*asker, Message::Decided(*it, outcome));
            false
        });
    }
}
