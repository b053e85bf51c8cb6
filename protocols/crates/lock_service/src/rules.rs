//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_raft::Index;

use super::manager::LockManagerReplica;
use super::store::Store;
use super::table::{Command, LockTable, LockTableChange};
use super::wire::FencingToken;
use super::{Flaw, LockServiceNode};

impl LockManagerReplica {
    fn has_flaw(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }

    /// Returns how long a request may wait for its lock, or `None` if no timer should be started. The timer is started
    /// when the request first arrives, and retries must not reset it.
    pub(super) fn wait_timeout(&self, id: RequestId, change: LockTableChange) -> Option<Duration> {
        let LockTableChange::Acquire { within, .. } = change else { return None };
        let within = within.filter(|_| {
            !self.raft.machine().has_applied(id) || self.has_flaw(Flaw::RetryResetsTimeout)
        });
        let takes_micros = self.has_flaw(Flaw::TimesOutEarly);
        within.map(|limit| {
            Duration::from_nanos(limit.as_nanos() / if !takes_micros { 1 } else { 1_000 })
        })
    }

    /// Returns the log index after which a new leader looks for pending requests. The scan must cover all uncommitted
    /// entries, because they may still be committed and grant locks. Those locks would never expire unless the leader
    /// starts their lease timers now.
    pub(super) fn takeover_scan_start(&self) -> Index {
        let forgets = self.has_flaw(Flaw::FailoverDropsLeaseTimers);
        if !forgets { self.raft.commit() } else { self.raft.log().last().index }
    }

    /// Returns whether this request has already been applied to the lock table. If so, it is a retry and must not take
    /// effect again.
    pub(super) fn is_repeated(&self, id: RequestId) -> bool {
        self.raft.machine().has_applied(id) && !self.has_flaw(Flaw::RetryNotDeduplicated)
    }

    /// Proposes a client's change to the lock table, but does not reply yet. The reply must wait until the change is
    /// committed. Before then, a new leader might not know about the change and could grant the lock to another client.
    #[track_caller]
    pub(super) fn serve(
        &mut self,
        cx: &mut Context<LockServiceNode>,
        id: RequestId,
        change: LockTableChange,
    ) {
        if !self.has_flaw(Flaw::GrantsBeforeCommit) {
            return self.propose(cx, id, change);
        }
        if self.raft.is_leader() {
            let mut table = self.raft.machine().clone();
            table.apply(&Command { id, change, flaw: self.config.flaw });
            if let Some(reply) = table.answer_to(id) {
                cx.reply(id, reply);
            }
        }
        self.propose(cx, id, change);
    }

    /// Called when this node becomes leader. The fencing token counter must not be reset, because the store rejects any
    /// token that is lower than a token it has already seen.
    #[track_caller]
    pub(super) fn take_over_tokens(&mut self, cx: &mut Context<LockServiceNode>) {
        if self.has_flaw(Flaw::FailoverResetsTokens) {
            self.propose(
                cx,
                RequestId { client: ClientId(0), number: 0 },
                LockTableChange::Restart,
            );
        }
    }
}

/// Chooses the request that gets a lock when it is released. To prevent starvation, this must be the request that has
/// waited longest.
pub(super) fn next_waiter(
    queue: &mut VecDeque<RequestId>,
    flaw: Option<Flaw>,
) -> Option<RequestId> {
    if flaw != Some(Flaw::LifoWaitQueue) { queue.pop_front() } else { queue.pop_back() }
}

impl Store {
    /// Returns whether the store must reject a write because its fencing token is out of date. An old token means that
    /// the sender's lease has expired, and another client may now hold the lock.
    pub(super) fn is_fenced(&self, token: FencingToken, latest: FencingToken) -> bool {
        token < latest && self.config.flaw != Some(Flaw::NoFencing)
    }
}

impl LockTable {
    /// Returns whether making `client` wait for `holder` would create a cycle of any length in the wait-for graph. The
    /// mere fact that `holder` is waiting for another lock does not imply a deadlock.
    pub(super) fn would_deadlock(
        &self,
        client: ClientId,
        holder: ClientId,
        flaw: Option<Flaw>,
    ) -> bool {
        let closes_cycle = self.waits_for(holder).any(|other| other == client);
        match flaw {
            Some(Flaw::MissesLongDeadlockCycles) => self.waits_for(holder).next() == Some(client),
            Some(Flaw::ReportsFalseDeadlocks) => self.waits_for(holder).next().is_some(),
            _ => closes_cycle,
        }
    }

    /// Returns whether a request has already been applied. Retries must not take effect twice.
    pub(super) fn is_applied(command: &Command, last: u32) -> bool {
        let is_applied = command.id.number <= last;
        let counts_again =
            command.flaw == Some(Flaw::RetryNotDeduplicated) && command.id.number == last;
        is_applied && !counts_again
    }

    /// Removes `client` from any lock queue that it is waiting in. This is called when the client sends a new request,
    /// which shows that it has given up on the previous request.
    pub(super) fn cancel_earlier_wait(&mut self, client: ClientId, flaw: Option<Flaw>) {
        if flaw != Some(Flaw::KeepsDeadWaiters) {
            self.stop_waiting(client);
        }
    }
}
