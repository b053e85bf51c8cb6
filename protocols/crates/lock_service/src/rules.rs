//! The decisions on which the protocol's correctness depends.
//!
//! Each function implements the correct behaviour and explains why it is needed. It also implements the *flaws* that
//! get the decision wrong: known bugs that a scenario can enable.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;
use sim_raft::Index;

use super::manager::Manager;
use super::store::Store;
use super::table::{Command, LockTable, LockTableChange};
use super::wire::FencingToken;
use super::{Flaw, LockService};

impl Manager {
    fn has_flaw(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }

    /// Returns the timeout to start for a request, if any. It starts when the request first arrives, and retries do not
    /// reset it.
    pub(super) fn wait_timeout(&self, id: RequestId, change: LockTableChange) -> Option<Duration> {
        let LockTableChange::Acquire { within, .. } = change else { return None };
        let within = within.filter(|_| {
            !self.raft.machine().has_applied(id) || self.has_flaw(Flaw::ProlongsWaiting)
        });
        let takes_micros = self.has_flaw(Flaw::TimesOutEarly);
        within.map(|limit| {
            Duration::from_nanos(limit.as_nanos() / if !takes_micros { 1 } else { 1_000 })
        })
    }

    /// Returns the index after which a new leader scans its log for pending requests. Uncommitted entries may still
    /// grant locks, which would never expire unless their lease timers are started now.
    pub(super) fn takeover_scan_start(&self) -> Index {
        let forgets = self.has_flaw(Flaw::ForgetsTheLatest);
        if !forgets { self.raft.commit() } else { self.raft.log().last().index }
    }

    /// Returns whether the table has already seen this request. A retry must not take effect twice.
    pub(super) fn is_repeated(&self, id: RequestId) -> bool {
        self.raft.machine().has_applied(id) && !self.has_flaw(Flaw::CountsRetries)
    }

    /// Proposes a client's change without replying. Until it is committed, the next leader may not know about it and
    /// could grant the lock to someone else.
    #[track_caller]
    pub(super) fn serve(
        &mut self,
        cx: &mut Context<LockService>,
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

    /// Called on a new leader. A correct leader leaves the fencing token counter unchanged, because the store rejects
    /// tokens lower than those it has seen.
    #[track_caller]
    pub(super) fn take_over_tokens(&mut self, cx: &mut Context<LockService>) {
        if self.has_flaw(Flaw::TokensRestart) {
            self.propose(
                cx,
                RequestId { client: ClientId(0), number: 0 },
                LockTableChange::Restart,
            );
        }
    }
}

/// A released lock goes to the request that has waited longest, which prevents starvation.
pub(super) fn next_waiter(
    queue: &mut VecDeque<RequestId>,
    flaw: Option<Flaw>,
) -> Option<RequestId> {
    if flaw != Some(Flaw::ServesTheLast) { queue.pop_front() } else { queue.pop_back() }
}

impl Store {
    /// The store rejects a write with an outdated token, because its sender's lease has expired and another client may
    /// hold the lock.
    pub(super) fn is_fenced(&self, token: FencingToken, latest: FencingToken) -> bool {
        token < latest && self.config.flaw != Some(Flaw::NoFencing)
    }
}

impl LockTable {
    /// Returns whether making `client` wait for `holder` would create a cycle of any length in the wait-for graph. A
    /// holder that is merely waiting for another lock is not a deadlock.
    pub(super) fn would_deadlock(
        &self,
        client: ClientId,
        holder: ClientId,
        flaw: Option<Flaw>,
    ) -> bool {
        let closes_cycle = self.waits_for(holder).any(|other| other == client);
        match flaw {
            Some(Flaw::OverlooksLongCycles) => self.waits_for(holder).next() == Some(client),
            Some(Flaw::RefusesWaiters) => self.waits_for(holder).next().is_some(),
            _ => closes_cycle,
        }
    }

    /// Returns whether a request has already been applied. Retries must not take effect twice.
    pub(super) fn is_applied(command: &Command, last: u32) -> bool {
        let is_applied = command.id.number <= last;
        let counts_again = command.flaw == Some(Flaw::CountsRetries) && command.id.number == last;
        is_applied && !counts_again
    }

    /// A new request cancels the client's earlier wait, because the client has given up on it.
    pub(super) fn cancel_earlier_wait(&mut self, client: ClientId, flaw: Option<Flaw>) {
        if flaw != Some(Flaw::KeepsDeadWaiters) {
            self.stop_waiting(client);
        }
    }
}
