//! The rules on which Raft rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::flaws::count_silent;
use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::request::Reply;
use sim_protocol_parts::sessions::Sessions;

use super::flaw::Flaw;
use super::log::{Action, Entry, EntryId, Index, Term};
use super::members::Members;
use super::wire::{Message, Record};
use super::{Raft, Role};

/// Elections: a term has at most one leader, and that one has every committed entry.
impl<M: Machine> Raft<M> {
    /// A node has one vote in each term, so a later term gives it a new one (§5.2).
    pub(super) fn renew_vote(&mut self) {
        let earlier = self.vote.take();
        if self.has_flaw(Flaw::VoteOutlivesTerm) {
            self.vote = earlier;
        }
    }

    /// The vote is on disk with its term: after a crash, the node must not vote again in the same one.
    pub(super) fn vote_record(&self) -> Record<M> {
        let vote = self.vote.filter(|_| !self.has_flaw(Flaw::VoteNotDurable));
        Record::Vote { term: self.term, vote }
    }

    /// A committed entry is in the logs of a majority, and a leader has the votes of another one. Some voter belongs to
    /// both. It votes only for a log that ends with a later term than its own, or with the same term and is no shorter:
    /// such a log has the entry too (§5.4.1, §5.4.3).
    pub(super) fn is_up_to_date(&self, last: EntryId) -> bool {
        let own = self.log.last();
        let is_up_to_date = last >= own;
        match self.flaw {
            Some(Flaw::NoUpToDateCheck) => true,
            // A longer log of an earlier term may lack entries that a later term has committed.
            Some(Flaw::UpToDateByLengthOnly) => last.index >= own.index,
            _ => is_up_to_date,
        }
    }

    /// Only votes of the current term count: the voter may have voted for another candidate since.
    pub(super) fn counts_votes_of(&self, term: Term) -> bool {
        term == self.term || self.has_flaw(Flaw::StaleVoteReply)
    }

    /// A majority elects a leader, so that the cluster does without the nodes that are down.
    pub(super) fn elects(&self, votes: &NodeSet) -> bool {
        let needs_all = self.flaw == Some(Flaw::NeedsEveryVote);
        if needs_all { self.members.is_quorum(votes, |all| all) } else { self.is_quorum(votes) }
    }

    /// Any two majorities share a node. That one has a single vote in a term, and knows the committed entries.
    pub(super) fn majority(&self, voters: usize) -> usize {
        let majority = voters / 2 + 1;
        // Two halves have no node in common.
        if self.has_flaw(Flaw::HalfQuorumOfEven) { voters.div_ceil(2) } else { majority }
    }

    /// A leader without replies from a majority steps down, because its heartbeats may keep the others from an election
    /// (dissertation §6.2).
    pub(super) fn is_heard(&self) -> bool {
        self.is_quorum(&self.answered) || self.flaw == Some(Flaw::DeafLeaderStays)
    }

    /// A later term ends every role, also that of a leader: a majority may have elected another one (§5.1).
    pub(super) fn yields_to_later_terms(&self) -> bool {
        !(self.flaw == Some(Flaw::NeverStepsDown) && self.is_leader())
    }

    /// Heartbeats wait for no reply: one follower may be down, and the others would start an election (§5.2).
    pub(super) fn may_send_heartbeat(&self) -> bool {
        let (Some(Flaw::AwaitsEveryFollower), Role::Leader(leadership)) = (self.flaw, &self.role)
        else {
            return true;
        };
        let last = self.log.last().index;
        self.members.others(self.me).iter().all(|follower| leadership.matched(follower) == last)
    }

    /// Sends a message to every other member. The lab prints it instead.
    #[track_caller]
    pub(super) fn tell_members(&self, cx: &mut Context<Self>, message: Message<M>) {
        let others = self.members.others(self.me);
        match others.len() {
            _ if self.has_flaw(Flaw::LabAsWritten) => {}
            all if all == cx.peers().len() => cx.broadcast(message),
            _ => cx.multicast(others, message),
        }
    }
}

/// Counts the vote of a node once, however often it arrives. Returns whether it is new.
pub(super) fn count_vote(
    votes: &mut NodeSet,
    voter: NodeId,
    members: &Members,
    flaw: Option<Flaw>,
) -> bool {
    let is_new = votes.insert(voter);
    if !is_new && flaw == Some(Flaw::DuplicateVotesCounted) {
        count_silent(votes, members.voters().iter());
    }
    is_new
}

/// Replication: logs with an entry in common are equal up to it, and committed entries stay.
impl<M: Machine> Raft<M> {
    /// A follower appends entries only behind the one that precedes them in the leader's log (§5.3). Discarded entries
    /// were committed, so every leader has them (§5.4.3).
    pub(super) fn agrees_at(&self, previous: EntryId) -> bool {
        let agrees = previous.index < self.log.base().index || self.log.contains(previous);
        agrees || self.has_flaw(Flaw::NoPreviousCheck)
    }

    /// Appends a leader's entries behind an index. Entries beyond them stay, because this message may be older than the
    /// one that brought those (§5.3).
    #[track_caller]
    pub(super) fn take_over(
        &mut self,
        cx: &mut Context<Self>,
        previous: Index,
        entries: &[Entry<M::Command>],
    ) {
        if self.has_flaw(Flaw::TruncateAlways) && self.log.last().index > previous {
            self.truncate(cx, previous.next());
        }
        self.merge(cx, previous, entries);
    }

    /// A leader creates one entry at an index, so two entries with the same index and term are equal; others conflict.
    pub(super) fn conflicts(&self, own: Term, new: Term) -> bool {
        own != new && !self.has_flaw(Flaw::NeverTruncate)
    }

    /// The leader counts on an acknowledged entry even after a crash of this node.
    #[track_caller]
    pub(super) fn make_durable(&mut self, cx: &mut Context<Self>) {
        if !self.has_flaw(Flaw::UnsyncedTail) {
            self.flush_all(cx);
        }
    }

    /// A follower acknowledges the entries up to the last one of a message: later ones may be of an earlier leader.
    pub(super) fn acknowledged(&self, matched: Index) -> Index {
        if self.has_flaw(Flaw::ReplyWithLogLength) { self.log.last().index } else { matched }
    }

    /// An acknowledgement counts in the term of its message: the follower may have replaced the entries of an earlier one.
    pub(super) fn is_current(&self, acknowledged_in: Term) -> bool {
        acknowledged_in == self.term || self.has_flaw(Flaw::CountsOldAnswers)
    }

    /// For the same reason it commits no further than that, whatever its leader has committed.
    pub(super) fn known_to_be_committed(&self, commit: Index, matched: Index) -> Index {
        let last =
            if self.has_flaw(Flaw::CommitsOwnTail) { self.log.last().index } else { matched };
        commit.min(last)
    }

    /// A leader counts itself for the entries on its own disk.
    pub(super) fn durable(&self) -> Index {
        let unsynced = self.tail.first.filter(|_| !self.has_flaw(Flaw::LeaderCountsUnsynced));
        unsynced.map_or_else(|| self.log.last().index, Index::previous)
    }

    /// A leader commits an entry of its own term when a majority has it, and with it all earlier ones. An entry of an
    /// earlier term alone is not safe there: a node with a later term in its log may still be elected, and replace it
    /// (§5.4.2, Figure 8).
    pub(super) fn may_commit(&self, reached: Index) -> bool {
        self.is_of_this_term(reached) || self.has_flaw(Flaw::CommitsOldTerms)
    }

    /// Appends the command of a client, which gets its reply when the entry is committed: until then one crash may lose
    /// it.
    #[track_caller]
    pub(super) fn accept(&mut self, cx: &mut Context<Self>, id: RequestId, command: M::Command) {
        if self.has_flaw(Flaw::AcknowledgedBeforeCommitted) {
            cx.reply(id, Reply::Applied(self.machine.clone().apply(&command)));
        }
        self.append(cx, Entry::new(self.term, Action::Command { id, command }));
    }

    /// A node whose disk has lost a record does not start: it may have been a vote, or an entry that is committed because
    /// this node has it. The other nodes cannot restore it, because a candidate unknown to them may be about to count the
    /// vote. So the node stays down until it has a new disk, and then joins as a new member (cf. Alagappan et al. 2018,
    /// *Protocol-Aware Recovery for Consensus-Based Storage*, which stores term and vote twice).
    pub(super) fn may_start(&self) -> bool {
        !self.disk_is_corrupt || self.has_flaw(Flaw::IgnoresCorruption)
    }
}

/// Reads without the log: the leader still leads when it replies.
impl<M: Machine> Raft<M> {
    /// A leader replies at once while its lease lasts, and otherwise asks a majority whether it still leads: another node
    /// may have been elected, and have committed later writes (dissertation §6.4).
    #[track_caller]
    pub(super) fn may_read_now(&self, cx: &mut Context<Self>) -> bool {
        if self.has_flaw(Flaw::NoReadIndex) {
            return true;
        }
        let has_lease = self.reads.lease.is_some_and(|end| cx.now() < end);
        let may_read = has_lease && self.has_committed_in_term();
        if may_read {
            cx.reached("read_by_lease");
        }
        may_read
    }

    /// A leader that tells another node to stand for election has no lease any more: that node may be elected at any time,
    /// whatever the majority has promised.
    pub(super) fn end_lease(&mut self) {
        if !self.has_flaw(Flaw::LeaseOutlivesTransfer) {
            self.reads.renounce_lease();
        }
    }

    /// A lease begins with its round of messages: each member may have replied, and begun to wait, at that moment.
    pub(super) fn lease_begins(&self, round_began: Time, now: Time) -> Time {
        if self.has_flaw(Flaw::LeaseFromAnswer) { now } else { round_began }
    }

    /// A lease lasts for the shortest election timeout, less the drift between this node's slow clock and a voter's fast
    /// one (dissertation §6.4.1).
    pub(super) fn lease(&self) -> Duration {
        let shortest = self.config.election_timeout.shortest();
        let drift = u128::from(self.config.clock_bound.0);
        let nanos = u128::from(shortest.as_nanos()) * (MILLION - drift) / (MILLION + drift);
        let lease = Duration::from_nanos(u64::try_from(nanos).expect("no more than the timeout"));
        if self.has_flaw(Flaw::LeaseWithoutMargin) { shortest } else { lease }
    }
}

/// One million parts, for [`Ppm`](sim_core::units::Ppm).
const MILLION: u128 = 1_000_000;

/// Members: the majorities before and after a change share a node.
impl<M: Machine> Raft<M> {
    /// Majorities of sets that differ in one voter overlap. Larger changes need a joint configuration (Raft §6, Figure
    /// 10).
    pub(super) fn may_change_at_once(&self, target: &Members) -> bool {
        self.members.votes_changed(target) <= 1 || self.has_flaw(Flaw::NoJointConsensus)
    }

    /// Two leaders that do not know of each other's uncommitted changes could each change one voter, and the resulting
    /// majorities may be disjoint. So a leader first commits an entry of its own term (Ongaro 2015).
    pub(super) fn knows_all_changes(&self) -> bool {
        self.has_committed_in_term() || self.has_flaw(Flaw::SingleServerWithoutOwnTermCommit)
    }

    /// Any configuration between the last committed one and the last one may be committed by now, and need this node's
    /// vote (dissertation §4.2.2).
    pub(super) fn may_be_needed(&self, has_vote_between: bool) -> bool {
        has_vote_between && !self.has_flaw(Flaw::IgnoresMembersBetween)
    }
}

/// Snapshots: the state after the entries that they replace.
impl<M: Machine> Raft<M> {
    /// A snapshot covers the applied entries, since it has no others.
    pub(super) fn covered(&self) -> Index {
        if self.has_flaw(Flaw::SnapshotOfUnapplied) { self.log.last().index } else { self.applied }
    }

    /// A snapshot has the client sessions: without them, the retry of a request that it covers would be applied again
    /// (dissertation §6.3).
    pub(super) fn covered_sessions(&self) -> Sessions<M::Output> {
        let forgets = self.has_flaw(Flaw::SnapshotWithoutSessions);
        if forgets { Sessions::default() } else { self.sessions.clone() }
    }

    /// A snapshot that covers no more than the committed entries brings nothing new, and would undo later ones.
    pub(super) fn is_outdated(&self, last: EntryId) -> bool {
        last.index <= self.commit && !self.has_flaw(Flaw::LateSnapshotInstalled)
    }
}
