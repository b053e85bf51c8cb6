//! Pre-votes, which prevent unnecessary elections. A node only starts an election after checking that it could win
//! (Raft dissertation §9.6). In addition, a node that has recently heard from a leader ignores candidates (§4.2.3).
//! Even without pre-votes, a node that has a leader ignores a candidate that was removed from the cluster.
//!
//! A node that is partitioned, or that does not know that it was removed from the cluster, keeps timing out. Without
//! these rules, each timeout would increase its term, and that higher term would force the leader to step down as soon as
//! the node reconnected.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::config::ReadMode;
use super::log::{EntryId, Term};
use super::wire::{Message, Timer};
use super::{Raft, Role};

impl<M: StateMachine> Raft<M> {
    /// Starts an election. If pre-votes are enabled, starts a pre-vote round instead.
    pub(super) fn on_election_timeout(&mut self, cx: &mut Context<Self>) {
        if let Role::Candidate { .. } = self.role {
            cx.reached("split_vote");
        }
        if !self.may_campaign(cx) {
            // A node that is not a voter does not start elections. A leader will contact it if it becomes a voter
            // again.
            return;
        }
        if self.config.pre_vote {
            self.start_pre_vote(cx);
        } else {
            self.start_election(cx, false);
        }
    }

    /// Requests pre-votes, without changing any node's term or vote.
    fn start_pre_vote(&mut self, cx: &mut Context<Self>) {
        self.leader = None;
        self.role = Role::PreCandidate { votes: [self.me].into_iter().collect() };
        if self.has_pre_votes() {
            return self.start_election(cx, false);
        }
        cx.set_timer(Timer::Election, self.config.election_timeout);
        self.send_to_members(cx, Message::PreVote { term: self.term, last: self.log.last() });
    }

    /// Tells the candidate whether this node would vote for it in the next term. The answer is not binding, so several
    /// candidates may be granted a pre-vote.
    pub(super) fn on_pre_vote(
        &mut self,
        cx: &mut Context<Self>,
        candidate: NodeId,
        term: Term,
        last: EntryId,
    ) {
        let granted = term == self.term && last >= self.log.last();
        if !granted {
            cx.reached("pre_vote_refused");
        }
        self.flush(cx);
        cx.send(candidate, Message::PreVoted { term: self.term, granted });
    }

    /// Handles the reply to a pre-vote request. Starts a real election once a majority of the voters have granted their
    /// pre-votes.
    pub(super) fn on_pre_voted(
        &mut self,
        cx: &mut Context<Self>,
        voter: NodeId,
        term: Term,
        granted: bool,
    ) {
        let current = term == self.term;
        let Role::PreCandidate { votes } = &mut self.role else { return };
        if current && granted {
            votes.insert(voter);
            if self.has_pre_votes() {
                self.start_election(cx, false);
            }
        }
    }

    fn has_pre_votes(&self) -> bool {
        matches!(&self.role, Role::PreCandidate { votes } if self.is_quorum(votes))
    }

    /// Returns whether this node should ignore a vote request because it already has a leader (Raft dissertation
    /// §4.2.3). The node does not even adopt the term of an ignored request. Requests that result from a leadership
    /// transfer are never ignored (§3.10).
    pub(super) fn ignores_candidate(
        &self,
        cx: &mut Context<Self>,
        from: NodeId,
        message: &Message<M>,
    ) -> bool {
        let (Message::RequestVote { last, told: false, .. } | Message::PreVote { last, .. }) =
            *message
        else {
            return false;
        };
        let ignored =
            self.has_recent_leader(cx) || (self.leader.is_some() && self.was_removed(from, last));
        if ignored {
            cx.reached("vote_request_ignored");
        }
        ignored
    }

    /// Returns whether a candidate whose log ends with `last` is not a member. If its log is ahead of this node's, it may
    /// have been added by an entry that this node lacks, and the cluster may be unable to elect anyone without this vote.
    fn was_removed(&self, candidate: NodeId, last: EntryId) -> bool {
        !self.members.has(candidate) && last <= self.log.last()
    }

    /// Returns whether this node sticks to its leader, and is the leader or has heard from one within the minimum election
    /// timeout.
    fn has_recent_leader(&self, cx: &Context<Self>) -> bool {
        if !self.sticks_to_leader() {
            return false;
        }
        let shortest = self.config.election_timeout.shortest();
        let is_recent = |contact| cx.now().since(contact) < shortest;
        self.is_leader() || self.last_leader_contact.is_some_and(is_recent)
    }

    /// Records contact with the current leader and resets the election timer.
    #[inline(always)]
    pub(super) fn note_leader_contact(&mut self, cx: &mut Context<Self>, leader: NodeId) {
        if !matches!(self.role, Role::Follower) {
            self.role = Role::Follower;
        }
        self.leader = Some(leader);
        if self.handover.is_some() {
            self.answer_transfer(cx);
        }
        if self.sticks_to_leader() {
            self.last_leader_contact = Some(cx.now());
        }
        // Fault injection occasionally shortens the timeout to provoke elections. This is disabled with pre-votes or
        // leases, because a follower that has granted a lease must not start an election early.
        let impatient = !self.sticks_to_leader() && cx.buggify("impatient");
        let timeout =
            if impatient { self.config.heartbeat.into() } else { self.config.election_timeout };
        cx.set_timer(Timer::Election, timeout);
    }

    /// Returns whether this node ignores candidates while it has a leader. Leases require this, because they rely on a
    /// majority not electing another leader before they expire (§6.4.1).
    pub(super) fn sticks_to_leader(&self) -> bool {
        self.config.pre_vote || self.config.reads == ReadMode::Lease
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol;

    use super::super::Index;
    use super::super::testing::{cx, id, in_term, leader, node};
    use super::*;
    use crate::log::Batch;
    use sim_protocol_parts::kv::Kv;

    fn with_pre_vote(mut node: Raft<Kv>) -> Raft<Kv> {
        node.config.pre_vote = true;
        node
    }

    fn heartbeat(term: u64) -> Message<Kv> {
        let (previous, entries, commit) = (EntryId::default(), Batch::EMPTY, Index(0));
        Message::AppendEntries { term: Term(term), previous, entries, commit }
    }

    fn request_vote(term: u64, told: bool) -> Message<Kv> {
        Message::RequestVote { term: Term(term), last: id(9, 9), told }
    }

    #[test]
    fn a_node_with_a_leader_ignores_a_removed_candidate() {
        let term_after_request = |mut node: Raft<Kv>, last| {
            node.members = node.members.without(NodeId(2)).into();
            let request = Message::RequestVote { term: Term(5), last, told: false };
            node.on_message(&mut cx(), NodeId(2), request);
            node.term
        };
        assert_eq!(term_after_request(leader(2, &[2]), id(2, 1)), Term(2));
        assert_eq!(term_after_request(in_term(2, node(&[2])), id(2, 1)), Term(5), "no leader");
        assert_eq!(
            term_after_request(leader(2, &[2]), id(4, 9)),
            Term(5),
            "it may be a new member"
        );
    }

    #[test]
    fn a_node_asks_for_pre_votes_before_an_election() {
        let mut node = with_pre_vote(node(&[1]));
        let mut cx = cx();
        node.on_timer(&mut cx, Timer::Election);
        let asks = ["timer Election in 150ms..300ms", "-> * PreVote(term 1, last 1/1)"];
        assert_eq!(cx.effects(), asks);
        assert_eq!((node.role(), node.term, node.vote), ("pre-candidate", Term(1), None));
        cx.take_effects();
        node.on_message(&mut cx, NodeId(2), Message::PreVoted { term: Term(1), granted: true });
        assert_eq!(
            cx.effects(),
            [
                "write Vote(term 2, for n0)",
                "flush",
                "timer Election in 150ms..300ms",
                "-> * RequestVote(term 2, last 1/1)",
            ]
        );
    }

    #[test]
    fn a_node_without_pre_votes_starts_no_election() {
        let mut node = with_pre_vote(node(&[1]));
        node.on_timer(&mut cx(), Timer::Election);
        node.on_message(&mut cx(), NodeId(1), Message::PreVoted { term: Term(1), granted: false });
        node.on_message(&mut cx(), NodeId(2), Message::PreVoted { term: Term(0), granted: true });
        assert_eq!((node.role(), node.term), ("pre-candidate", Term(1)));
    }

    #[test]
    fn a_pre_vote_is_not_binding() {
        let mut node = with_pre_vote(node(&[1, 2]));
        let mut cx = cx();
        for (candidate, last) in [(1, id(2, 2)), (2, id(2, 3)), (1, id(1, 9))] {
            let message = Message::PreVote { term: Term(2), last };
            node.on_message(&mut cx, NodeId(candidate), message);
        }
        assert_eq!(
            cx.effects(),
            [
                "-> n1 PreVoted(term 2, granted)",
                "-> n2 PreVoted(term 2, granted)",
                "reached pre_vote_refused",
                "-> n1 PreVoted(term 2, refused)",
            ]
        );
        assert_eq!((node.term, node.vote), (Term(2), None));
    }

    #[test]
    fn a_node_with_a_leader_ignores_candidates_except_its_successor() {
        let mut node = with_pre_vote(in_term(2, node(&[1, 2])));
        node.on_message(&mut cx(), NodeId(1), heartbeat(2));
        for message in [request_vote(3, false), Message::PreVote { term: Term(7), last: id(9, 9) }]
        {
            let mut cx = cx();
            node.on_message(&mut cx, NodeId(2), message);
            assert_eq!(cx.effects(), ["reached vote_request_ignored"]);
        }
        assert_eq!(node.term, Term(2));
        node.on_message(&mut cx(), NodeId(2), request_vote(3, true));
        assert_eq!((node.term, node.vote), (Term(3), Some(NodeId(2))));
    }

    #[test]
    fn a_single_candidate_does_not_depose_a_leader() {
        let mut node = with_pre_vote(leader(2, &[2]));
        node.on_message(&mut cx(), NodeId(2), request_vote(3, false));
        assert_eq!((node.role(), node.term), ("leader", Term(2)));
    }

    #[test]
    fn without_pre_votes_a_follower_listens_to_any_candidate() {
        let mut node = in_term(2, node(&[1, 2]));
        node.on_message(&mut cx(), NodeId(1), heartbeat(2));
        node.on_message(&mut cx(), NodeId(2), request_vote(3, false));
        assert_eq!(node.vote, Some(NodeId(2)));
    }
}
