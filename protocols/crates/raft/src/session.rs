//! Handles client requests, ensuring that a request is appended and applied only once even if the client retries it
//! (Raft §8, dissertation §6.3).

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::request::Reply;

use super::log::{Entry, EntryPayload, Index, NO_REQUEST};
use super::{Raft, Role};

impl<M: StateMachine> Raft<M> {
    /// Appends a command that does not come from a client. This is for protocols that [embed](crate::embedded) Raft.
    /// Returns the new entry's index, or `None` if this node is not the leader or is transferring leadership.
    ///
    /// The command is applied once it is committed, and may be lost before then. There is no client session to detect
    /// duplicates, so a command that is proposed twice is applied twice.
    pub fn propose(&mut self, cx: &mut Context<Self>, command: M::Command) -> Option<Index> {
        if !self.is_leader() || self.is_handing_over() {
            return None;
        }
        self.append(cx, Entry::new(self.term, EntryPayload::Command { id: NO_REQUEST, command }));
        let index = self.log.last().index;
        self.save(cx);
        self.replicate(cx);
        self.advance_commit(cx);
        Some(index)
    }

    /// Handles a client's command, appending it to the log unless it is a retry or a read that can bypass the log.
    pub(super) fn serve(&mut self, cx: &mut Context<Self>, id: RequestId, command: M::Command) {
        if self.is_handing_over() {
            return cx.redirect(id, None);
        }
        if self.read_without_log(cx, id, &command) {
            return;
        }
        if self.sessions.is_past(id) {
            return self.answer_again(cx, id);
        }
        self.expect_answer(id);
        // The request may already be in the log, where an earlier leader may have put it.
        if self.pending.contains(&self.log, self.applied, id) {
            return;
        }
        self.accept(cx, id, command);
        self.save(cx);
        self.replicate(cx);
        self.advance_commit(cx);
    }

    /// Resends the stored reply when a client retries a request that has already been applied. This is safe on any
    /// leader, because a committed entry never changes.
    fn answer_again(&self, cx: &mut Context<Self>, id: RequestId) {
        if let Some(output) = self.sessions.output(id) {
            cx.reached("retry_deduplicated");
            cx.reply(id, Reply::Applied(output.clone()));
        }
    }

    /// Records that a client is waiting for this leader's reply.
    fn expect_answer(&mut self, id: RequestId) {
        let Role::Leader(leadership) = &mut self.role else { return };
        leadership.awaited.expect(id);
    }

    fn is_awaited(&self, id: RequestId) -> bool {
        let Role::Leader(leadership) = &self.role else { return false };
        leadership.awaited.is_awaited(id)
    }

    /// Applies newly committed entries in order, and replies to the clients that are waiting for this leader.
    #[inline(always)]
    pub(super) fn apply_committed(&mut self, cx: &mut Context<Self>) {
        while self.applied < self.commit {
            let Some(entry) = self.log.entry(self.applied.next()) else { return };
            self.applied = self.applied.next();
            let Some((id, output)) = entry.apply(&mut self.machine, &mut self.sessions) else {
                continue;
            };
            if self.is_awaited(id) {
                cx.reply(id, Reply::Applied(output));
            }
        }
        self.plan_snapshot(cx);
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::Effect;
    use sim_core::{NodeId, Protocol};

    use super::super::flaw::Flaw;
    use super::super::log::Entry;
    use super::super::testing::{REQUEST, client_entry, committed, cx, flawed, leader, node};
    use super::super::{Batch, Index, Message, Term};
    use super::*;
    use sim_protocol_parts::kv::Kv;
    use sim_protocol_parts::testing::request;

    fn appended(term: u64, matched: u64) -> Message<Kv> {
        Message::Appended { term: Term(term), matched: Index(matched) }
    }

    /// Runs a handler and returns its effects.
    fn effects(run: impl FnOnce(&mut Context<Raft<Kv>>)) -> Vec<Effect<Raft<Kv>>> {
        let mut cx = cx();
        run(&mut cx);
        cx.take_effects()
    }

    #[test]
    fn a_command_is_durable_then_sent_then_committed_then_answered() {
        let mut node = leader(1, &[]);
        assert_eq!(
            effects(|cx| node.on_request(cx, request(1), REQUEST)),
            [
                "write Append(1/1 c1#1 put x 1)",
                "flush",
                "-> * AppendEntries(term 1, prev 0/0, 1 entry, commit 0)",
            ]
        );
        assert_eq!(
            effects(|cx| node.on_message(cx, NodeId(2), appended(1, 1))),
            ["reached entry_committed", "=> c1#1 done"]
        );
        assert!(effects(|cx| node.on_message(cx, NodeId(1), appended(1, 1))).is_empty());
    }

    #[test]
    fn a_retry_is_not_appended_again() {
        let mut node = leader(1, &[]);
        effects(|cx| node.on_request(cx, request(1), REQUEST));
        assert!(effects(|cx| node.on_request(cx, request(1), REQUEST)).is_empty());
        let answers = effects(|cx| node.on_message(cx, NodeId(2), appended(1, 1)));
        assert_eq!(answers[1..], ["=> c1#1 done"], "one reply to both");
        assert_eq!(
            effects(|cx| node.on_request(cx, request(1), REQUEST)),
            ["reached retry_deduplicated", "=> c1#1 done"]
        );
        assert_eq!(node.log.last().index, Index(1));
    }

    #[test]
    fn a_new_leader_recognises_a_request_of_the_old_one() {
        let mut node = leader(2, &[1]);
        node.log.append(client_entry(1, 7));
        assert!(effects(|cx| node.on_request(cx, request(7), REQUEST)).is_empty());
        node.log.append(Entry::new(Term(2), EntryPayload::Noop));
        let answers = effects(|cx| node.on_message(cx, NodeId(2), appended(2, 3)));
        assert_eq!(answers.last().expect("the node replies"), &"=> c1#7 done");
    }

    #[test]
    fn a_leader_replies_only_to_its_own_requests() {
        let mut node = leader(2, &[]);
        node.log.append(client_entry(1, 7));
        node.log.append(Entry::new(Term(2), EntryPayload::Noop));
        let effects = effects(|cx| node.on_message(cx, NodeId(2), appended(2, 2)));
        let reached = ["reached entry_committed", "reached old_term_entry_committed"];
        assert_eq!(effects, reached);
    }

    #[test]
    fn a_deposed_leader_does_not_reply() {
        let mut node = leader(1, &[]);
        effects(|cx| node.on_request(cx, request(1), REQUEST));
        let (previous, entries, commit) = (node.log.last(), Batch::EMPTY, Index(1));
        let message = Message::AppendEntries { term: Term(2), previous, entries, commit };
        let effects = effects(|cx| node.on_message(cx, NodeId(1), message));
        assert_eq!(node.applied, Index(1), "it applies the entry like any follower");
        let answers = |effect: &&_| format!("{effect:?}").starts_with("=>");
        assert_eq!(effects.iter().find(answers).map(|effect| format!("{effect:?}")), None);
    }

    #[test]
    fn a_request_older_than_the_latest_has_no_effect() {
        let mut node = node(&[]);
        node.log.append(client_entry(1, 2));
        node.log.append(client_entry(1, 1));
        node.commit = Index(2);
        node.apply_committed(&mut cx());
        assert_eq!(node.applied, Index(2));
        assert!(node.sessions.is_past(request(1)));
        assert_eq!(node.sessions.output(request(1)), None, "and no answer");
        let mut node = committed(2, Raft { role: leader(1, &[]).role, ..node });
        assert!(effects(|cx| node.on_request(cx, request(1), REQUEST)).is_empty());
    }

    #[test]
    fn flawed_a_reply_precedes_the_commitment() {
        let mut node = flawed(Flaw::AcknowledgedBeforeCommitted, leader(1, &[]));
        let effects = effects(|cx| node.on_request(cx, request(1), REQUEST));
        assert_eq!(effects[0], "=> c1#1 done");
    }
}
