//! The follower's side of log replication: appending entries (Raft §5.3).

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::log::{Batch, Entry, EntryId, Index, Term};
use super::wire::Message;
use super::{Raft, Role};

impl<M: StateMachine> Raft<M> {
    /// Handles an `AppendEntries` message. If this node's log contains the entry `previous`, updates the log so that it
    /// matches the leader's log up to the last entry in the message.
    pub(super) fn on_append_entries(
        &mut self,
        cx: &mut Context<Self>,
        leader: NodeId,
        term: Term,
        previous: EntryId,
        entries: &Batch<M::Command>,
        commit: Index,
    ) {
        if !self.follow(cx, leader, term) {
            return;
        }
        if !self.agrees_at(previous) {
            self.flush(cx);
            let conflict = self.conflict_at(previous.index);
            return cx.send(leader, Message::Rejected { term, conflict });
        }
        self.store_entries(cx, previous.index, entries);
        let matched = previous.index.plus(entries.len());
        if matched < self.commit {
            cx.reached("late_append");
        }
        let tail = self.log.last();
        if matched < tail.index && tail.term < term {
            cx.reached("stale_log_suffix");
        }
        self.make_durable(cx);
        cx.send(leader, Message::Appended { term, matched: self.acknowledged(matched) });
        if commit.min(tail.index) > matched {
            cx.reached("commit_beyond_message");
        }
        self.commit_up_to(cx, self.known_to_be_committed(commit, matched));
    }

    /// Tries to become a follower of `leader` in `term`. Returns `true` if the caller should go on to process the
    /// leader's message.
    #[inline(always)]
    pub(super) fn follow(&mut self, cx: &mut Context<Self>, leader: NodeId, term: Term) -> bool {
        if term < self.term {
            // Reject the message and include the current term, so that the sender learns that it is no longer the
            // leader (§5.1).
            let conflict = EntryId::default();
            cx.send(leader, Message::Rejected { term: self.term, conflict });
            return false;
        }
        if let Role::Leader(_) = self.role {
            // Another node claims to be leader in the same term, which is a safety violation. Ignore it, because
            // stepping down could hide the violation from the checkers.
            return false;
        }
        self.note_leader_contact(cx, leader);
        true
    }

    /// Appends any of `entries` that are not already in the log. If an existing entry conflicts with a new entry, the
    /// log is first truncated at that point.
    #[inline(always)]
    pub(super) fn merge(
        &mut self,
        cx: &mut Context<Self>,
        previous: Index,
        entries: &[Entry<M::Command>],
    ) {
        let mut index = previous;
        for entry in entries {
            index = index.next();
            if index <= self.log.base().index {
                continue;
            }
            match self.log.entry(index) {
                Some(own) if !self.conflicts(own.term, entry.term) => continue,
                Some(_) => {
                    cx.reached("log_truncated");
                    self.truncate(cx, index);
                }
                None => {}
            }
            self.append(cx, entry.clone());
        }
    }

    /// Returns a hint that tells the leader where to retry after a mismatch at `index`. If the log has an entry at
    /// `index`, the hint is the first entry of that entry's term. If the log is too short, the hint has term 0 and the
    /// next free index.
    fn conflict_at(&self, index: Index) -> EntryId {
        match self.log.entry(index) {
            Some(own) => EntryId { term: own.term, index: self.log.first_of(own.term) },
            None => EntryId { term: Term(0), index: self.log.last().index.next() },
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol;

    use super::super::Index;
    use super::super::flaw::Flaw;
    use super::super::testing::{client_entry, cx, flawed, id, in_term, leader, node};
    use super::*;
    use sim_protocol_parts::kv::Kv;

    fn append(term: u64, previous: EntryId, terms: &[u64], commit: u64) -> Message<Kv> {
        let entries = terms.iter().map(|&term| client_entry(term, 1)).collect();
        Message::AppendEntries { term: Term(term), previous, entries, commit: Index(commit) }
    }

    #[test]
    fn entries_are_durable_before_they_are_acknowledged() {
        let mut node = node(&[1]);
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(1), append(2, id(1, 1), &[1, 2], 0));
        assert_eq!(
            cx.effects(),
            [
                "timer Election in 150ms..300ms",
                "write Vote(term 2, no vote)",
                "write Append(1/2 c1#1 put x 1)",
                "write Append(2/3 c1#1 put x 1)",
                "flush",
                "-> n1 Appended(term 2, match 3)",
            ]
        );
    }

    #[test]
    fn a_follower_removes_only_entries_that_conflict_with_its_leader() {
        let mut node = in_term(3, node(&[1, 1, 2, 2]));
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(1), append(3, id(1, 1), &[1], 0));
        assert_eq!(
            cx.effects()[1..],
            ["reached stale_log_suffix", "-> n1 Appended(term 3, match 2)"]
        );
        cx.take_effects();
        node.on_message(&mut cx, NodeId(1), append(3, id(1, 1), &[1, 3], 0));
        assert_eq!(
            cx.effects()[1..],
            [
                "reached log_truncated",
                "write Truncate(from 3)",
                "write Append(3/3 c1#1 put x 1)",
                "flush",
                "-> n1 Appended(term 3, match 3)",
            ]
        );
    }

    #[test]
    fn a_rejection_names_the_start_of_the_conflict() {
        let mut node = in_term(4, node(&[1, 2, 2, 2]));
        for (previous, answer) in [
            (id(4, 9), "-> n1 Rejected(term 4, conflict 0/5)"),
            (id(3, 4), "-> n1 Rejected(term 4, conflict 2/2)"),
        ] {
            let mut cx = cx();
            node.on_message(&mut cx, NodeId(1), append(4, previous, &[4], 0));
            assert_eq!(cx.effects(), ["timer Election in 150ms..300ms", answer]);
        }
    }

    #[test]
    fn a_follower_commits_no_further_than_the_message_reaches() {
        let mut node = in_term(2, node(&[1, 1, 1]));
        node.on_message(&mut cx(), NodeId(1), append(2, id(1, 1), &[1], 9));
        assert_eq!(node.commit, Index(2));
        node.on_message(&mut cx(), NodeId(1), append(2, id(1, 1), &[], 1));
        assert_eq!(node.commit, Index(2), "the commit index never decreases");
    }

    #[test]
    fn a_deposed_leader_learns_the_later_term_from_the_reply() {
        let mut node = in_term(3, node(&[1]));
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(1), append(2, id(1, 1), &[2], 0));
        assert_eq!(cx.effects(), ["-> n1 Rejected(term 3, conflict 0/0)"]);
    }

    #[test]
    fn a_leader_ignores_another_one_of_its_term() {
        let mut node = leader(2, &[2]);
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(1), append(2, id(0, 0), &[2], 0));
        assert!(cx.effects().is_empty());
        assert_eq!(node.role(), "leader");
    }

    /// Delivers `message` to a node with `flaw` enabled. Returns the terms of the entries in its resulting log, and its
    /// last effect.
    fn log_after(flaw: Flaw, terms: &[u64], message: Message<Kv>) -> (Vec<u64>, String) {
        let mut node = flawed(flaw, in_term(3, node(terms)));
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(1), message);
        let terms = node.log.entries_after(Index(0)).map(|entry| entry.term.0).collect();
        (terms, cx.effects().last().map(|effect| format!("{effect:?}")).unwrap_or_default())
    }

    #[test]
    fn flawed_a_delayed_message_removes_entries() {
        let (left, _) = log_after(Flaw::TruncateAlways, &[1, 3, 3], append(3, id(1, 1), &[3], 0));
        assert_eq!(left, [1, 3]);
    }

    #[test]
    fn flawed_entries_that_conflict_with_the_leader_stay() {
        let (left, _) = log_after(Flaw::NeverTruncate, &[1, 2], append(3, id(1, 1), &[3, 3], 0));
        assert_eq!(left, [1, 2, 3]);
    }

    #[test]
    fn flawed_entries_are_appended_at_the_wrong_index() {
        let (left, _) = log_after(Flaw::NoPrevLogCheck, &[1, 2], append(3, id(3, 2), &[3], 0));
        assert_eq!(left, [1, 2, 3]);
    }

    #[test]
    fn flawed_entries_beyond_a_message_are_committed() {
        let mut node = flawed(Flaw::FollowerCommitsStaleEntries, in_term(2, node(&[1, 1, 1])));
        node.on_message(&mut cx(), NodeId(1), append(2, id(1, 1), &[1], 9));
        assert_eq!(node.commit, Index(3));
    }

    #[test]
    fn flawed_entries_of_an_earlier_leader_are_acknowledged() {
        let (_, last_effect) =
            log_after(Flaw::ReplyWithLogLength, &[1, 2], append(3, id(1, 1), &[], 0));
        assert_eq!(last_effect, "-> n1 Appended(term 3, match 2)");
    }
}
