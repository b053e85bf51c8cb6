//! A manager: it replicates the table of the locks by Raft, and as the leader measures leases and time limits.

use sim_protocol_parts::embed;
use sim_protocol_parts::prelude::*;
use sim_raft::{Action, Index, Raft};

use super::table::{Change, Command, Table};
use super::wire::{Reply, Timer};
use super::{Config, LockService, STORE};

/// A manager.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Manager {
    pub(super) config: Config,
    pub(super) raft: Raft<Table>,
    /// Whether it led after its last step.
    led: bool,
    /// The last entry that was applied then.
    seen: Index,
    /// As leader, the latest request of each client that it has to answer.
    awaited: BTreeMap<ClientId, RequestId>,
}

impl Manager {
    pub(super) fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let raft = |node| {
            let config = cluster.config(node);
            sim_raft::Config {
                heartbeat: config.heartbeat,
                election_timeout: config.election_timeout,
                // A leader that receives nothing steps down.
                pre_vote: true,
                standing: match node {
                    STORE => sim_raft::Standing::Outsider,
                    _ => sim_raft::Standing::Voter,
                },
                ..sim_raft::Config::default()
            }
        };
        Self {
            config: cluster.config(me).clone(),
            raft: Raft::new(me, &embed::cluster(me, cluster, raft)),
            led: false,
            seen: Index(0),
            awaited: BTreeMap::new(),
        }
    }

    /// The replica of the log, for checks.
    #[must_use]
    pub const fn raft(&self) -> &Raft<Table> {
        &self.raft
    }

    /// Runs Raft inside this node, and then handles what it has applied.
    pub(super) fn run(
        &mut self,
        cx: &mut Context<LockService>,
        run: impl FnOnce(&mut Raft<Table>, &mut Context<Raft<Table>>),
    ) {
        embed::run(cx, 0, |inner| run(&mut self.raft, inner));
        self.follow(cx);
    }

    /// A client asks for a change of the table.
    pub(super) fn on_request(
        &mut self,
        cx: &mut Context<LockService>,
        id: RequestId,
        change: Change,
    ) {
        if self.raft.is_leader() {
            // Each request renews the lease.
            cx.set_timer(Timer::Lease(id.client), self.config.lease);
            self.awaited.insert(id.client, id);
            if let Some(limit) = self.limit_from_now(id, change) {
                cx.set_timer(Timer::Limit(id), limit);
            }
            if self.is_repeated(id) {
                return self.answer(cx);
            }
        }
        self.serve(cx, id, change);
    }

    /// Appends a command to the log, or redirects its client.
    pub(super) fn propose(&mut self, cx: &mut Context<LockService>, id: RequestId, change: Change) {
        let command = Command { id, change, flaw: self.config.flaw };
        if embed::run(cx, 0, |inner| self.raft.propose(inner, command)).is_none() {
            cx.redirect(id, self.raft.leader());
        }
        self.follow(cx);
    }

    /// The lease of a client is over. The leader proposes that, so that all managers release the same locks.
    pub(super) fn on_lease_timer(&mut self, cx: &mut Context<LockService>, client: ClientId) {
        if !self.raft.is_leader() {
            return;
        }
        let owner = self.raft.machine().owners().map(|(id, _)| id).find(|id| id.client == client);
        if owner.is_none() && self.raft.log().last().index == self.raft.commit() {
            return;
        }
        // Its last request may be in the log and not yet committed: then it gets a lock later, and loses that too.
        cx.set_timer(Timer::Lease(client), self.config.lease);
        if let Some(id) = owner {
            cx.reached("lease_over");
            self.propose(cx, id, Change::Expire);
        }
    }

    /// A client has waited for as long as it wanted to.
    pub(super) fn on_limit_timer(&mut self, cx: &mut Context<LockService>, id: RequestId) {
        if self.raft.is_leader() && self.raft.machine().is_open(id) {
            cx.reached("waited_in_vain");
            self.propose(cx, id, Change::GiveUp);
        }
    }

    /// After each step of Raft.
    fn follow(&mut self, cx: &mut Context<LockService>) {
        let leads = self.raft.is_leader();
        if std::mem::replace(&mut self.led, leads) != leads {
            self.awaited.clear();
            if leads {
                self.take_over(cx);
            }
        }
        let applied = self.raft.commit();
        if std::mem::replace(&mut self.seen, applied) != applied && leads {
            self.answer(cx);
        }
    }

    /// A new leader does not know when the clients were heard: all leases and time limits begin anew.
    fn take_over(&mut self, cx: &mut Context<LockService>) {
        let mut owners: BTreeMap<RequestId, Option<Duration>> =
            self.raft.machine().owners().collect();
        for entry in self.raft.log().entries_after(self.taken_over_from()) {
            if let Action::Command { command: Command { id, change, .. }, .. } = &entry.action {
                let within =
                    if let Change::Acquire { within, .. } = change { *within } else { None };
                owners.insert(*id, within);
            }
        }
        if self.raft.machine().is_held() {
            cx.reached("locks_taken_over");
        }
        for (id, limit) in owners {
            cx.set_timer(Timer::Lease(id.client), self.config.lease);
            if let Some(limit) = limit {
                cx.set_timer(Timer::Limit(id), limit);
            }
        }
        self.take_over_tokens(cx);
    }

    /// Answers the clients whose requests are decided.
    fn answer(&mut self, cx: &mut Context<LockService>) {
        let table = self.raft.machine();
        self.awaited.retain(|_, id| {
            let Some(reply) = table.answer_to(*id) else { return true };
            match reply {
                Reply::Deadlock => cx.reached("deadlock"),
                Reply::Held { times: 2.., .. } => cx.reached("held_twice"),
                _ => {}
            }
            cx.reply(*id, reply);
            false
        });
    }
}
