//! The lock managers, which replicate the lock table using Raft. The Raft leader is also responsible for expiring
//! leases, and for timing out requests that are waiting for a lock.

use sim_protocol_parts::embed;
use sim_protocol_parts::prelude::*;
use sim_raft::{EntryPayload, Index, Raft};

use super::table::{Command, LockTable, LockTableChange};
use super::wire::{Reply, Timer};
use super::{Config, LockServiceNode, STORE};

/// A replica of the lock table.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct LockManagerReplica {
    pub(super) config: Config,
    pub(super) raft: Raft<LockTable>,
    /// Whether this node was the leader after its previous step.
    was_leader: bool,
    /// The index of the last log entry that had been applied at the end of this node's previous step.
    last_applied: Index,
    /// The latest unanswered request from each client. Only used while this node is the leader.
    awaited: SortedMap<ClientId, RequestId>,
}

impl LockManagerReplica {
    pub(super) fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let raft = |node| {
            let config = cluster.config(node);
            sim_raft::Config {
                heartbeat: config.heartbeat,
                election_timeout: config.election_timeout,
                // Enabling pre-vote also makes a leader step down when it loses contact with a majority.
                pre_vote: true,
                membership: match node {
                    STORE => sim_raft::InitialRole::Outsider,
                    _ => sim_raft::InitialRole::Voter,
                },
                ..sim_raft::Config::default()
            }
        };
        Self {
            config: cluster.config(me).clone(),
            raft: Raft::new(me, &embed::cluster(me, cluster, raft)),
            was_leader: false,
            last_applied: Index(0),
            awaited: SortedMap::new(),
        }
    }

    /// Returns the embedded Raft node.
    #[must_use]
    pub const fn raft(&self) -> &Raft<LockTable> {
        &self.raft
    }

    /// Runs a handler of the embedded Raft, and then acts on any newly applied entries.
    pub(super) fn run(
        &mut self,
        cx: &mut Context<LockServiceNode>,
        run: impl FnOnce(&mut Raft<LockTable>, &mut Context<Raft<LockTable>>),
    ) {
        embed::run(cx, 0, |inner| run(&mut self.raft, inner));
        self.after_raft_step(cx);
    }

    /// Handles a request to acquire or release a lock.
    pub(super) fn on_request(
        &mut self,
        cx: &mut Context<LockServiceNode>,
        id: RequestId,
        change: LockTableChange,
    ) {
        if self.raft.is_leader() {
            // Each request renews the lease.
            cx.set_timer(Timer::Lease(id.client), self.config.lease);
            self.awaited.insert(id.client, id);
            if let Some(limit) = self.wait_timeout(id, change) {
                cx.set_timer(Timer::Limit(id), limit);
            }
            if self.is_repeated(id) {
                return self.answer(cx);
            }
        }
        self.serve(cx, id, change);
    }

    /// Appends a command to the Raft log, or redirects the client if this node is not the leader.
    pub(super) fn propose(
        &mut self,
        cx: &mut Context<LockServiceNode>,
        id: RequestId,
        change: LockTableChange,
    ) {
        let command = Command { id, change, flaw: self.config.flaw };
        if embed::run(cx, 0, |inner| self.raft.propose(inner, command)).is_none() {
            cx.redirect(id, self.raft.leader());
        }
        self.after_raft_step(cx);
    }

    /// Handles the expiry of a client's lease. The expiry is replicated through the Raft log, so that all managers
    /// release the same locks.
    pub(super) fn on_lease_timer(&mut self, cx: &mut Context<LockServiceNode>, client: ClientId) {
        if !self.raft.is_leader() {
            return;
        }
        let owner = self.raft.machine().owners().map(|(id, _)| id).find(|id| id.client == client);
        if owner.is_none() && self.raft.log().last().index == self.raft.commit() {
            return;
        }
        // Set the timer again. A request that is not yet committed may still grant this client a lock, and that lock
        // will need to expire too.
        cx.set_timer(Timer::Lease(client), self.config.lease);
        if let Some(id) = owner {
            cx.reached("lease_expired");
            self.propose(cx, id, LockTableChange::Expire);
        }
    }

    /// Handles the timeout of a request that is waiting for a lock.
    pub(super) fn on_wait_timeout(&mut self, cx: &mut Context<LockServiceNode>, id: RequestId) {
        if self.raft.is_leader() && self.raft.machine().is_open(id) {
            cx.reached("wait_timed_out");
            self.propose(cx, id, LockTableChange::GiveUp);
        }
    }

    /// Reacts to leadership changes and newly applied entries. Called after every Raft step.
    fn after_raft_step(&mut self, cx: &mut Context<LockServiceNode>) {
        let leads = self.raft.is_leader();
        if std::mem::replace(&mut self.was_leader, leads) != leads {
            self.awaited.clear();
            if leads {
                self.take_over(cx);
            }
        }
        let applied = self.raft.commit();
        if std::mem::replace(&mut self.last_applied, applied) != applied && leads {
            self.answer(cx);
        }
    }

    /// Restarts all lease and request timers when this node becomes leader. They start from the beginning, because a
    /// new leader does not know when each client was last active.
    fn take_over(&mut self, cx: &mut Context<LockServiceNode>) {
        let mut owners: SortedMap<RequestId, Option<Duration>> =
            self.raft.machine().owners().collect();
        for entry in self.raft.log().entries_after(self.takeover_scan_start()) {
            if let EntryPayload::Command { command: Command { id, change, .. }, .. } = &entry.action
            {
                let within = if let LockTableChange::Acquire { within, .. } = change {
                    *within
                } else {
                    None
                };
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

    /// Replies to each waiting client whose request now has a result in the lock table.
    fn answer(&mut self, cx: &mut Context<LockServiceNode>) {
        let table = self.raft.machine();
        self.awaited.retain(|_, id| {
            let Some(reply) = table.answer_to(*id) else { return true };
            match reply {
                Reply::Deadlock => cx.reached("deadlock"),
                Reply::Held { times: 2.., .. } => cx.reached("reentrant_acquire"),
                _ => {}
            }
            cx.reply(*id, reply);
            false
        });
    }
}
