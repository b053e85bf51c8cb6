//! The leader's side of log replication (Raft §5.3), and the commit rule (§5.4.2).

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::log::{Batch, EntryId, Index, Term};
use super::progress::{FollowerProgress, LeaderState};
use super::wire::{Message, Timer};
use super::{Raft, Role};

/// Methods that send log entries to followers.
impl<M: StateMachine> Raft<M> {
    /// Sends each follower a heartbeat that carries the log entries it is missing. This is also how entries in lost
    /// messages are retransmitted.
    pub(super) fn send_heartbeat(&mut self, cx: &mut Context<Self>) {
        self.retry_change(cx);
        if self.may_send_heartbeat() && !self.send_to_all(cx) {
            for follower in self.members.others(self.me).iter() {
                if !self.send_missing(cx, follower) {
                    self.send_heartbeat_to(cx, follower);
                }
            }
        }
        self.renew_round(cx);
        cx.set_timer(Timer::Heartbeat, self.config.heartbeat);
    }

    /// Sends each follower the entries that it lacks.
    pub(super) fn replicate(&mut self, cx: &mut Context<Self>) {
        if !self.send_to_all(cx) {
            for follower in self.members.others(self.me).iter() {
                self.send_missing(cx, follower);
            }
        }
    }

    /// Sends a single multicast if all followers need the same entries. Returns `false` if they need separate messages.
    fn send_to_all(&mut self, cx: &mut Context<Self>) -> bool {
        let Role::Leader(LeaderState { nodes, .. }) = &self.role else { return true };
        let others = self.members.others(self.me);
        let mut followers = others.iter().map(|other| &nodes[other.index()]);
        let Some(first) = followers.next() else { return true };
        let (next, window) = (first.next, self.config.pipeline);
        let need_same_entries = first.is_open(window)
            && followers.all(|other| other.next == next && other.is_open(window));
        let Some(previous) = self.log.id(next.previous()).filter(|_| need_same_entries) else {
            return false;
        };
        let entries = self.batches.get(&self.log, next, self.config.max_batch.get());
        let upto = previous.index.plus(entries.len());
        self.send_to_members(cx, self.append_entries(previous, entries));
        if window.is_some() {
            others.iter().for_each(|follower| self.note_sent(cx, follower, upto));
        }
        true
    }

    /// Sends a follower as many of its missing entries as the flow-control window allows. Returns whether any entries
    /// were sent.
    #[inline(always)]
    fn send_missing(&mut self, cx: &mut Context<Self>, follower: NodeId) -> bool {
        let mut sent = false;
        while let Some(progress) = self.progress(follower) {
            if progress.next > self.log.last().index {
                break;
            }
            if !progress.is_open(self.config.pipeline) {
                cx.reached("window_filled");
                break;
            }
            self.send_next(cx, follower, self.config.max_batch.get());
            sent = true;
            if self.config.pipeline.is_none() {
                // Without pipelining, stop after one message. `next` only advances when the follower acknowledges, so a
                // second message would repeat the same entries.
                break;
            }
        }
        sent
    }

    /// Sends a heartbeat to a follower that is not being sent any new entries. The follower's reply shows whether it
    /// received the entries that were sent earlier.
    fn send_heartbeat_to(&mut self, cx: &mut Context<Self>, follower: NodeId) {
        let Some(progress) = self.progress(follower) else { return };
        let most = if progress.is_streaming() { 0 } else { self.config.max_batch.get() };
        self.send_next(cx, follower, most);
    }

    /// Sends a follower up to `most` entries, or the snapshot if the entries it needs have been discarded.
    fn send_next(&mut self, cx: &mut Context<Self>, follower: NodeId, most: usize) {
        let Some(FollowerProgress { next, .. }) = self.progress(follower) else { return };
        let next = *next;
        let Some(previous) = self.log.id(next.previous()) else {
            cx.reached("snapshot_sent");
            cx.send(follower, self.install_snapshot());
            let Some(progress) = self.progress_mut(follower) else { return };
            return progress.sent_snapshot();
        };
        let most = if cx.buggify("one_entry_at_a_time") { most.min(1) } else { most };
        let entries = self.batches.get(&self.log, next, most);
        let upto = previous.index.plus(entries.len());
        cx.send(follower, self.append_entries(previous, entries));
        if self.config.pipeline.is_some() {
            self.note_sent(cx, follower, upto);
        }
    }

    fn note_sent(&mut self, cx: &mut Context<Self>, follower: NodeId, upto: Index) {
        let Some(progress) = self.progress_mut(follower) else { return };
        if progress.is_streaming() && upto > progress.next {
            cx.reached("requests_batched");
        }
        progress.sent(upto);
    }

    fn append_entries(&self, previous: EntryId, entries: Batch<M::Command>) -> Message<M> {
        Message::AppendEntries { term: self.term, previous, entries, commit: self.commit }
    }

    fn progress(&self, follower: NodeId) -> Option<&FollowerProgress> {
        let Role::Leader(leadership) = &self.role else { return None };
        leadership.nodes.get(follower.index())
    }

    fn progress_mut(&mut self, follower: NodeId) -> Option<&mut FollowerProgress> {
        let Role::Leader(leadership) = &mut self.role else { return None };
        leadership.nodes.get_mut(follower.index())
    }
}

/// Methods that handle replies from followers.
impl<M: StateMachine> Raft<M> {
    /// Handles a follower's acknowledgement.
    pub(super) fn on_appended(
        &mut self,
        cx: &mut Context<Self>,
        follower: NodeId,
        term: Term,
        matched: Index,
    ) {
        let pipelined = self.config.pipeline.is_some();
        let (base, last) = (self.log.base().index, self.log.last().index);
        let current = self.is_current(term);
        let Some(progress) = self.progress_mut(follower) else { return };
        let before = progress.matched;
        // Ignore stale or reordered replies, because they carry no new information. Also ignore a repeated reply unless
        // pipelining is enabled, in which case it may make room in the send window.
        if !current || matched < before || (matched == before && !pipelined) {
            return;
        }
        progress.answered(matched, base, last, pipelined);
        // Only a match index above the commit index can advance the commit index.
        if matched > before.max(self.commit) {
            self.advance_commit(cx);
        }
        if matched > before {
            self.retry_change(cx);
        }
        if !self.send_missing(cx, follower) && self.is_handing_over() {
            self.hand_over(cx);
        }
    }

    /// Handles a follower's rejection of entries that failed the log consistency check. Moves the follower's `next`
    /// index back to a point where its log may still match the leader's (Raft paper, end of §5.3).
    pub(super) fn on_rejected(
        &mut self,
        cx: &mut Context<Self>,
        follower: NodeId,
        term: Term,
        conflict: EntryId,
    ) {
        let Some(progress) = self.progress(follower) else { return };
        // If the leader's log has entries from the conflicting term, resume sending after the last of them. Otherwise,
        // resume at the follower's first entry from that term. Always resume after the match index, because a rejection
        // that points any further back must be stale.
        let behind = self.log.first_of(conflict.term.next());
        let before = self.log.entry(behind.previous());
        let shared = before.is_some_and(|entry| entry.term == conflict.term);
        let next = if shared { behind } else { conflict.index }.max(progress.matched.next());
        if term < self.term || next >= progress.next {
            return;
        }
        if next.next() < progress.next {
            cx.reached("fast_log_backtracking");
        }
        if progress.is_streaming() {
            cx.reached("pipeline_gap");
        }
        let Some(progress) = self.progress_mut(follower) else { return };
        progress.rewind_to(next);
        self.send_next(cx, follower, self.config.max_batch.get());
    }

    /// Advances the commit index to the last entry stored on a majority, provided that it is from the current term.
    pub(super) fn advance_commit(&mut self, cx: &mut Context<Self>) {
        let durable = self.durable();
        let Role::Leader(leadership) = &mut self.role else { return };
        if let Some(own) = leadership.nodes.get_mut(self.me.index()) {
            own.matched = durable;
        }
        let Some(reached) = self.reached_beyond_commit() else { return };
        if !self.is_of_this_term(reached) {
            cx.reached("old_term_entry_on_majority");
        }
        if !self.may_commit(reached) {
            return;
        }
        cx.reached("entry_committed");
        if self.log.entry(self.commit.next()).is_some_and(|first| first.term < self.term) {
            cx.reached("old_term_entry_committed");
        }
        self.commit_up_to(cx, reached);
        if self.change.is_some() || self.members.is_joint() {
            self.advance_change(cx);
        }
        self.resign_if_removed(cx);
    }

    /// Returns whether the entry at `index` is from the current term.
    pub(super) fn is_of_this_term(&self, index: Index) -> bool {
        self.log.id(index).is_some_and(|id| id.term == self.term)
    }

    /// Returns the index of the last entry known to be stored on a majority, or `None` if that entry is already
    /// committed.
    fn reached_beyond_commit(&self) -> Option<Index> {
        let Role::Leader(leadership) = &self.role else { return None };
        let matched = |member| leadership.matched(member);
        self.members.reached_beyond(self.commit, matched, |voters| self.majority(voters))
    }

    /// Advances the commit index, and applies the newly committed entries.
    pub(super) fn commit_up_to(&mut self, cx: &mut Context<Self>, commit: Index) {
        if commit > self.commit {
            self.commit = commit;
            self.apply_committed(cx);
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol;

    use super::super::flaw::Flaw;
    use super::super::testing::{committed, cx, flawed, id, leader};
    use super::*;
    use sim_protocol_parts::kv::Kv;

    fn appended(term: u64, matched: u64) -> Message<Kv> {
        Message::Appended { term: Term(term), matched: Index(matched) }
    }

    fn rejected(term: u64, conflict: EntryId) -> Message<Kv> {
        Message::Rejected { term: Term(term), conflict }
    }

    #[test]
    fn a_follower_that_lags_receives_the_next_entries_at_once() {
        let mut node = leader(2, &[1, 2, 2]);
        node.config.max_batch = std::num::NonZeroUsize::MIN;
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(1), rejected(2, id(0, 1)));
        node.on_message(&mut cx, NodeId(1), appended(2, 1));
        node.on_message(&mut cx, NodeId(1), appended(2, 1));
        assert_eq!(
            cx.effects(),
            [
                "reached fast_log_backtracking",
                "-> n1 AppendEntries(term 2, prev 0/0, 1 entry, commit 0)",
                "reached old_term_entry_on_majority",
                "-> n1 AppendEntries(term 2, prev 1/1, 1 entry, commit 0)",
            ],
            "a duplicated reply has no effect"
        );
    }

    #[test]
    fn no_follower_matches_more_entries_than_there_are() {
        let mut node = leader(3, &[1]);
        node.on_message(&mut cx(), NodeId(1), appended(3, 2));
        let mut cx = cx();
        node.on_timer(&mut cx, Timer::Heartbeat);
        assert_eq!(cx.effects()[0], "-> * AppendEntries(term 3, prev 1/1, 0 entries, commit 0)");
    }

    #[test]
    fn a_leader_goes_back_by_whole_terms_and_never_before_a_match() {
        let backed = |conflict| {
            let mut node = leader(5, &[1, 1, 3, 3, 5]);
            let mut cx = cx();
            node.on_message(&mut cx, NodeId(1), rejected(5, conflict));
            cx.take_effects().pop().map(|effect| format!("{effect:?}"))
        };
        let sent = |prev| Some(format!("-> n1 AppendEntries(term 5, prev {prev}, commit 0)"));
        assert_eq!(backed(id(0, 4)), sent("3/3, 2 entries"), "its log is that short");
        assert_eq!(backed(id(3, 3)), sent("3/4, 1 entry"), "after the last entry of that term");
        assert_eq!(
            backed(id(2, 2)),
            sent("1/1, 4 entries"),
            "before all entries of a term that the leader lacks"
        );

        let mut node = leader(5, &[1, 1, 3, 3, 5]);
        node.on_message(&mut cx(), NodeId(1), appended(5, 5));
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(1), rejected(5, id(0, 2)));
        assert!(cx.effects().is_empty(), "a rejection from before the match");
    }

    #[test]
    fn an_entry_of_an_earlier_term_is_committed_with_one_of_this_term_only() {
        let mut node = leader(4, &[1, 2, 4]);
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(1), appended(4, 2));
        assert_eq!(cx.take_effects()[..], ["reached old_term_entry_on_majority"]);
        assert_eq!(node.commit, Index(0), "a majority has it, and yet it may be replaced");
        node.on_message(&mut cx, NodeId(1), appended(4, 3));
        assert_eq!(node.commit, Index(3));
        let reached = ["reached entry_committed", "reached old_term_entry_committed"];
        assert_eq!(cx.effects(), reached);
    }

    #[test]
    fn flawed_an_entry_of_an_earlier_term_is_committed_by_counting() {
        let mut node = flawed(Flaw::CommitsOldTerms, leader(4, &[1, 2, 4]));
        node.on_message(&mut cx(), NodeId(1), appended(4, 2));
        assert_eq!(node.commit, Index(2));
    }

    #[test]
    fn replies_of_an_earlier_term_are_ignored() {
        let mut node = leader(4, &[1, 4]);
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(1), appended(3, 2));
        node.on_message(&mut cx, NodeId(1), rejected(3, id(0, 1)));
        assert!(cx.effects().is_empty());
        assert_eq!(node, leader(4, &[1, 4]));
    }

    #[test]
    fn followers_with_equal_progress_get_one_message() {
        let mut node = committed(1, leader(2, &[1, 2]));
        let send_heartbeat = |node: &mut Raft<Kv>| {
            let mut cx = cx();
            node.on_timer(&mut cx, Timer::Heartbeat);
            cx.take_effects()
        };
        let same = ["-> * AppendEntries(term 2, prev 2/2, 0 entries, commit 1)", HEARTBEAT_TIMER];
        assert_eq!(send_heartbeat(&mut node), same);
        node.on_message(&mut cx(), NodeId(2), rejected(2, id(0, 2)));
        let different = [
            "-> n1 AppendEntries(term 2, prev 2/2, 0 entries, commit 1)",
            "-> n2 AppendEntries(term 2, prev 1/1, 1 entry, commit 1)",
            HEARTBEAT_TIMER,
        ];
        assert_eq!(send_heartbeat(&mut node), different);
    }

    const HEARTBEAT_TIMER: &str = "timer Heartbeat in 50ms";
}
