//! Leader election (Raft §5.2) and the election restriction (§5.4.1).

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::log::{Entry, EntryId, EntryPayload, Term};
use super::progress::LeaderState;
use super::reads::ReadState;
use super::rules::count_vote;
use super::wire::{Message, Timer};
use super::{Raft, ResendPolicy, Role};

impl<M: StateMachine> Raft<M> {
    /// Starts an election for the next term. `is_transfer` is true if the leader requested the election, and false
    /// after an election timeout.
    pub(super) fn start_election(&mut self, cx: &mut Context<Self>, is_transfer: bool) {
        self.term = self.term.next();
        self.vote = Some(self.me);
        self.vote_unwritten = true;
        self.leader = None;
        self.role = Role::Candidate { votes: self.first_votes(cx) };
        if self.is_elected() {
            // This node is the only voter, so its own vote wins the election.
            return self.become_leader(cx);
        }
        self.flush(cx);
        cx.set_timer(Timer::Election, self.config.election_timeout);
        self.send_to_members(
            cx,
            Message::RequestVote { term: self.term, last: self.log.last(), told: is_transfer },
        );
    }

    /// Grants the vote if this node has not voted for anyone else in this term and the candidate's log is at least as
    /// up to date as its own.
    pub(super) fn on_request_vote(
        &mut self,
        cx: &mut Context<Self>,
        candidate: NodeId,
        term: Term,
        last: EntryId,
    ) {
        let free = self.vote.is_none_or(|vote| vote == candidate);
        let granted = term == self.term && free && self.is_up_to_date(last);
        if granted {
            if last.index < self.log.last().index {
                cx.reached("vote_granted_shorter_log");
            }
            self.vote_unwritten |= self.vote.is_none();
            self.vote = Some(candidate);
            cx.set_timer(Timer::Election, self.config.election_timeout);
        } else if term == self.term && free {
            let longer = last.index >= self.log.last().index;
            cx.reached(if longer { "vote_refused_longer_log" } else { "vote_refused_log" });
        } else if term == self.term && self.restored_vote == Some(term) {
            cx.reached("vote_remembered");
        }
        self.flush(cx);
        cx.send(candidate, Message::Vote { term: self.term, granted });
    }

    /// Handles the reply to a vote request. This node becomes the leader once a majority of the voting members have
    /// voted for it.
    pub(super) fn on_vote(
        &mut self,
        cx: &mut Context<Self>,
        voter: NodeId,
        term: Term,
        granted: bool,
    ) {
        let counts = self.counts_votes_of(term);
        let Role::Candidate { votes } = &mut self.role else { return };
        if granted && term != self.term {
            cx.reached("stale_vote");
        }
        if counts && granted {
            if !count_vote(votes, voter, &self.members, self.flaw) {
                cx.reached("duplicate_vote");
            } else if 2 * votes.len() == self.members.voters().len() {
                cx.reached("half_of_votes_received");
            }
            if self.is_elected() {
                self.become_leader(cx);
            }
        }
    }

    fn is_elected(&self) -> bool {
        matches!(&self.role, Role::Candidate { votes } if self.elects(votes))
    }

    fn become_leader(&mut self, cx: &mut Context<Self>) {
        tracing::info!(node = %self.me, term = %self.term, "elected");
        cx.reached("leader_elected");
        let before = match self.config.resend {
            ResendPolicy::Nothing => self.log.last().index,
            ResendPolicy::Uncommitted => self.commit,
        };
        self.role = Role::Leader(LeaderState::new(&self.members, before));
        self.reads = ReadState::default();
        self.leader = Some(self.me);
        // Discard any leadership transfer that is left over from the last time this node was the leader.
        self.abort_transfer(cx);
        if self.config.noop {
            // Append a no-op entry in the new term. A leader may not commit entries from earlier terms just because a
            // majority has stored them, but committing this no-op commits them indirectly (Raft §5.4.2, §8).
            self.append(cx, Entry::new(self.term, EntryPayload::Noop));
        }
        self.flush(cx);
        cx.cancel_timer(Timer::Election);
        self.start_quorum_check(cx);
        self.send_heartbeat(cx);
        self.advance_commit(cx);
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol;
    use sim_core::protocol::Cluster;

    use super::super::flaw::Flaw;
    use super::super::testing::{cx, flawed, id, in_term, leader, node};
    use super::super::{Config, Index};
    use super::*;
    use sim_protocol_parts::kv::Kv;

    fn vote(term: u64) -> Message<Kv> {
        Message::Vote { term: Term(term), granted: true }
    }

    fn candidate(term: u64) -> Raft<Kv> {
        let mut node = in_term(term - 1, node(&[]));
        node.on_timer(&mut cx(), Timer::Election);
        node
    }

    #[test]
    fn a_candidate_votes_for_itself_and_asks_the_others() {
        let mut node = node(&[1]);
        let mut cx = cx();
        node.on_timer(&mut cx, Timer::Election);
        assert_eq!(
            cx.effects(),
            [
                "write Vote(term 2, for n0)",
                "flush",
                "timer Election in 150ms..300ms",
                "-> * RequestVote(term 2, last 1/1)",
            ]
        );
        cx.take_effects();
        node.on_timer(&mut cx, Timer::Election);
        assert_eq!(cx.effects()[..2], ["reached split_vote", "write Vote(term 3, for n0)"]);
    }

    #[test]
    fn a_vote_is_durable_before_it_leaves_and_is_given_once() {
        let mut node = node(&[1]);
        let mut cx = cx();
        let request = Message::RequestVote { term: Term(2), last: id(1, 1), told: false };
        node.on_message(&mut cx, NodeId(1), request.clone());
        assert_eq!(
            cx.effects(),
            [
                "timer Election in 150ms..300ms",
                "write Vote(term 2, for n1)",
                "flush",
                "-> n1 Vote(term 2, granted)",
            ]
        );
        cx.take_effects();
        node.on_message(&mut cx, NodeId(2), request.clone());
        assert_eq!(cx.effects(), ["-> n2 Vote(term 2, refused)"]);
        cx.take_effects();
        node.on_message(&mut cx, NodeId(1), request);
        let again = ["timer Election in 150ms..300ms", "-> n1 Vote(term 2, granted)"];
        assert_eq!(cx.effects(), again, "a duplicate needs no write");
    }

    #[test]
    fn a_majority_is_enough() {
        let elected = |flaw| {
            let mut node = candidate(2);
            node.flaw = flaw;
            node.on_message(&mut cx(), NodeId(2), vote(2));
            node.role()
        };
        assert_eq!(elected(None), "leader");
        assert_eq!(elected(Some(Flaw::NeedsEveryVote)), "candidate");
    }

    #[test]
    fn a_node_has_a_new_vote_in_each_term() {
        let voted = |flaw| {
            let mut node = node(&[1]);
            node.flaw = flaw;
            for number in [1, 2] {
                let term = Term(u64::from(number) + 1);
                let message = Message::RequestVote { term, last: id(1, 1), told: false };
                node.on_message(&mut cx(), NodeId(number), message);
            }
            node.vote()
        };
        assert_eq!(voted(None), Some(NodeId(2)));
        assert_eq!(voted(Some(Flaw::VoteOutlivesTerm)), Some(NodeId(1)));
    }

    #[test]
    fn a_candidate_with_an_older_log_gets_no_vote() {
        for (flaw, granted) in [(None, "refused"), (Some(Flaw::NoUpToDateCheck), "granted")] {
            let mut node = node(&[1, 2]);
            node.flaw = flaw;
            let mut cx = cx();
            let message = Message::RequestVote { term: Term(3), last: id(1, 5), told: false };
            node.on_message(&mut cx, NodeId(1), message);
            let answer = format!("-> n1 Vote(term 3, {granted})");
            assert_eq!(cx.effects().last().expect("the node replies"), &answer.as_str());
        }
    }

    #[test]
    fn a_leader_begins_with_a_no_op() {
        let mut node = candidate(2);
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(2), vote(2));
        assert_eq!(
            cx.effects(),
            [
                "reached leader_elected",
                "write Append(2/1 no-op)",
                "flush",
                "cancel Election",
                "-> * AppendEntries(term 2, prev 0/0, 1 entry, commit 0)",
                "timer Heartbeat in 50ms",
            ]
        );
    }

    #[test]
    fn a_vote_of_an_earlier_election_does_not_count() {
        let mut node = candidate(2);
        node.on_timer(&mut cx(), Timer::Election);
        node.on_message(&mut cx(), NodeId(2), vote(2));
        assert_eq!(node.role(), "candidate");
        let mut node = flawed(Flaw::StaleVoteReply, node);
        node.on_message(&mut cx(), NodeId(2), vote(2));
        assert_eq!(node.role(), "leader");
    }

    #[test]
    fn a_vote_after_the_election_changes_nothing() {
        let mut node = leader(2, &[2]);
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(2), vote(2));
        assert!(cx.effects().is_empty());
        assert_eq!(node, leader(2, &[2]));
    }

    #[test]
    fn half_of_an_even_cluster_is_not_a_majority() {
        let cluster = Cluster::new(vec![Config::default(); 4]);
        let mut node = Raft::<Kv>::new(NodeId(0), &cluster);
        let half = [NodeId(1), NodeId(3)].into_iter().collect();
        assert!(!node.is_quorum(&half));
        node.flaw = Some(Flaw::HalfCountsAsMajority);
        assert!(node.is_quorum(&half));
    }

    #[test]
    fn a_node_alone_elects_itself_and_commits() {
        let mut node = Raft::<Kv>::new(NodeId(0), &Cluster::new(vec![Config::default()]));
        let mut cx = Context::bare(NodeId(0), 1);
        node.on_timer(&mut cx, Timer::Election);
        assert_eq!(
            cx.effects(),
            [
                "reached leader_elected",
                "write Vote(term 1, for n0)",
                "write Append(1/1 no-op)",
                "flush",
                "cancel Election",
                "timer Heartbeat in 50ms",
                "reached entry_committed",
            ]
        );
        assert_eq!(node.commit, Index(1));
    }
}
