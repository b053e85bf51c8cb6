//! The rules on which the lock service rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;
use sim_raft::Index;

use super::manager::Manager;
use super::store::Store;
use super::table::{Change, Command, Table};
use super::wire::Token;
use super::{Flaw, LockService};

impl Manager {
    fn has(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }

    /// The time limit that begins with a request. It begins when the request first comes, and not anew when its client
    /// repeats it.
    pub(super) fn limit_from_now(&self, id: RequestId, change: Change) -> Option<Duration> {
        let Change::Acquire { within, .. } = change else { return None };
        let within =
            within.filter(|_| !self.raft.machine().knows(id) || self.has(Flaw::ProlongsWaiting));
        let takes_micros = self.has(Flaw::TimesOutEarly);
        within.map(|limit| {
            Duration::from_nanos(limit.as_nanos() / if takes_micros { 1_000 } else { 1 })
        })
    }

    /// The index after which the entries of a new leader may grant locks too, though they are not committed yet. Their
    /// leases begin now: they would never end if their clients were silent.
    pub(super) fn taken_over_from(&self) -> Index {
        let forgets = self.has(Flaw::ForgetsTheLatest);
        if forgets { self.raft.log().last().index } else { self.raft.commit() }
    }

    /// Whether the table has the answer to a request, or will: one that is repeated counts once.
    pub(super) fn is_repeated(&self, id: RequestId) -> bool {
        self.raft.machine().knows(id) && !self.has(Flaw::CountsRetries)
    }

    /// Proposes the change that a client requests. The client is answered when that is committed: until then the next leader
    /// may not know of it, and grant the lock to another one.
    #[track_caller]
    pub(super) fn serve(&mut self, cx: &mut Context<LockService>, id: RequestId, change: Change) {
        if self.has(Flaw::GrantsBeforeCommit) && self.raft.is_leader() {
            let mut table = self.raft.machine().clone();
            table.apply(&Command { id, change, flaw: self.config.flaw });
            if let Some(reply) = table.answer_to(id) {
                cx.reply(id, reply);
            }
        }
        self.propose(cx, id, change);
    }

    /// A new leader goes on counting from the last token in the table: the store rejects older ones.
    #[track_caller]
    pub(super) fn take_over_tokens(&mut self, cx: &mut Context<LockService>) {
        if self.has(Flaw::TokensRestart) {
            self.propose(cx, RequestId { client: ClientId(0), number: 0 }, Change::Restart);
        }
    }
}

/// The request that gets a free lock: the one that has waited longest, so that each gets it in the end.
pub(super) fn next_in(queue: &mut VecDeque<RequestId>, flaw: Option<Flaw>) -> Option<RequestId> {
    if flaw == Some(Flaw::ServesTheLast) { queue.pop_back() } else { queue.pop_front() }
}

impl Store {
    /// Whether a write is rejected. One with an older token than the latest is: the lease of its client is over, and another
    /// one may hold the lock.
    pub(super) fn is_fenced(&self, token: Token, latest: Token) -> bool {
        token < latest && self.config.flaw != Some(Flaw::NoFencing)
    }
}

impl Table {
    /// Whether a client would wait for itself, if it waited for the holder of a lock: perhaps through others. Then each of
    /// them would wait for ever. A holder that waits for another lock is no reason to refuse the client.
    pub(super) fn would_deadlock(
        &self,
        client: ClientId,
        holder: ClientId,
        flaw: Option<Flaw>,
    ) -> bool {
        let mut chain = self.waits_for(holder);
        match flaw {
            Some(Flaw::OverlooksLongCycles) => chain.next() == Some(client),
            Some(Flaw::RefusesWaiters) => chain.next().is_some(),
            _ => chain.any(|other| other == client),
        }
    }

    /// Whether a request has been applied: each counts once, however often its client sends it.
    pub(super) fn is_applied(command: &Command, last: u32) -> bool {
        let counts_again = command.flaw == Some(Flaw::CountsRetries) && command.id.number == last;
        command.id.number <= last && !counts_again
    }

    /// A client has sent another request, so it does not wait for its earlier one any more.
    pub(super) fn go_on(&mut self, client: ClientId, flaw: Option<Flaw>) {
        if flaw != Some(Flaw::KeepsDeadWaiters) {
            self.stop_waiting(client);
        }
    }
}
