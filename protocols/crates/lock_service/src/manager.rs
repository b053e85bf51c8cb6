//! Managers replicate the lock table with Raft. The leader also times leases and waits.

use sim_protocol_parts::embed;
use sim_protocol_parts::prelude::*;
use sim_raft::{Action, Index, Raft};

use super::table::{Change, Command, Table};
use super::wire::{Reply, Timer};
use super::{Config, LockService, STORE};

/// A replica of the lock table.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Manager {
    pub(super) config: Config,
    pub(super) raft: Raft<Table>,
    /// Whether this node was the leader after its previous step.
    led: bool,
    /// The applied index after the previous step.
    seen: Index,
    /// Each client's latest request that still awaits a reply (leader only).
    awaited: SortedMap<ClientId, RequestId>,
}

impl Manager {
    pub(super) fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let raft = |node| {
            let config = cluster.config(node);
            sim_raft::Config {
                heartbeat: config.heartbeat,
                election_timeout: config.election_timeout,
                // This also makes an isolated leader step down.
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
            awaited: SortedMap::new(),
        }
    }

    /// Returns the embedded Raft node.
    #[must_use]
    pub const fn raft(&self) -> &Raft<Table> {
        &self.raft
    }

    /// Runs a handler of the embedded Raft, and then acts on any newly applied entries.
    pub(super) fn run(
        &mut self,
        cx: &mut Context<LockService>,
        run: impl FnOnce(&mut Raft<Table>, &mut Context<Raft<Table>>),
    ) {
        embed::run(cx, 0, |inner| run(&mut self.raft, inner));
        self.follow(cx);
    }

    /// Handles a request to acquire or release a lock.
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

    /// Handles an expired lease. The expiry goes through the log, so that all managers release the same locks.
    pub(super) fn on_lease_timer(&mut self, cx: &mut Context<LockService>, client: ClientId) {
        if !self.raft.is_leader() {
            return;
        }
        let owner = self.raft.machine().owners().map(|(id, _)| id).find(|id| id.client == client);
        if owner.is_none() && self.raft.log().last().index == self.raft.commit() {
            return;
        }
        // Check again later, because an uncommitted request may still grant the client a lock that must also expire.
        cx.set_timer(Timer::Lease(client), self.config.lease);
        if let Some(id) = owner {
            cx.reached("lease_over");
            self.propose(cx, id, Change::Expire);
        }
    }

    /// Handles the timeout of a request that is waiting for a lock.
    pub(super) fn on_limit_timer(&mut self, cx: &mut Context<LockService>, id: RequestId) {
        if self.raft.is_leader() && self.raft.machine().is_open(id) {
            cx.reached("waited_in_vain");
            self.propose(cx, id, Change::GiveUp);
        }
    }

    /// Reacts to leadership changes and newly applied entries. Called after every Raft step.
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

    /// Restarts all leases and timeouts, because a new leader does not know when each client was last active.
    fn take_over(&mut self, cx: &mut Context<LockService>) {
        let mut owners: SortedMap<RequestId, Option<Duration>> =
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
