//! The rules that make Raft correct. Each function explains why its rule is needed, and gives the correct behaviour
//! before the flaws that break it.

use sim_protocol_parts::flaws::count_silent;
use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::request::Reply;
use sim_protocol_parts::sessions::Sessions;

use super::flaw::Flaw;
use super::log::{Entry, EntryId, EntryPayload, Index, Term};
use super::members::Members;
use super::wire::{Message, Record};
use super::{Raft, Role};

/// Election rules, which ensure that each term has at most one leader and that it has every committed entry.
impl<M: Machine> Raft<M> {
    /// Clears the vote on entering a new term, because a node gets one vote per term (§5.2).
    pub(super) fn renew_vote(&mut self) {
        let earlier = self.vote.take();
        if self.has_flaw(Flaw::VoteOutlivesTerm) {
            self.vote = earlier;
        }
    }

    /// The vote is persisted with the term, so that a restarted node cannot vote twice in that term.
    pub(super) fn vote_record(&self) -> Record<M> {
        let vote = self.vote.filter(|_| !self.has_flaw(Flaw::VoteNotDurable));
        Record::Vote { term: self.term, vote }
    }

    /// A node votes only for a candidate whose log ends with a later term than its own, or with the same term and is at
    /// least as long. The majority that stores a committed entry overlaps any majority that elects a leader, so every
    /// leader has that entry (§5.4.1, §5.4.3).
    pub(super) fn is_up_to_date(&self, last: EntryId) -> bool {
        let own = self.log.last();
        let is_up_to_date = last >= own;
        match self.flaw {
            Some(Flaw::NoUpToDateCheck) => true,
            // Bug: a longer log that ends in an earlier term may lack entries committed in a later term.
            Some(Flaw::UpToDateByLengthOnly) => last.index >= own.index,
            _ => is_up_to_date,
        }
    }

    /// Only votes from the current term count, because the sender of an older vote may now support another candidate.
    pub(super) fn counts_votes_of(&self, term: Term) -> bool {
        term == self.term || self.has_flaw(Flaw::StaleVoteReply)
    }

    /// A majority is enough to elect a leader, so the cluster keeps working while some nodes are down.
    pub(super) fn elects(&self, votes: &NodeSet) -> bool {
        let needs_all = self.flaw == Some(Flaw::NeedsEveryVote);
        if !needs_all { self.is_quorum(votes) } else { self.members.is_quorum(votes, |all| all) }
    }

    /// A quorum is more than half of the voters, so any two quorums share a node. That node votes only once per term,
    /// and has the committed entries.
    pub(super) fn majority(&self, voters: usize) -> usize {
        let majority = voters / 2 + 1;
        // The buggy variant accepts exactly half of the voters, so two quorums may have no node in common.
        if !self.has_flaw(Flaw::HalfQuorumOfEven) { majority } else { voters.div_ceil(2) }
    }

    /// A leader that does not hear from a majority steps down, because its heartbeats could otherwise prevent a new
    /// election (dissertation §6.2).
    pub(super) fn has_quorum_contact(&self) -> bool {
        self.is_quorum(&self.answered) || self.flaw == Some(Flaw::DeafLeaderStays)
    }

    /// Every node, even a leader, becomes a follower on seeing a higher term, because a majority may have elected a new
    /// leader (§5.1).
    pub(super) fn yields_to_later_terms(&self) -> bool {
        !(self.flaw == Some(Flaw::NeverStepsDown) && self.is_leader())
    }

    /// Heartbeats never wait for replies. Otherwise, one crashed follower would cause the others to start an election
    /// (§5.2).
    pub(super) fn may_send_heartbeat(&self) -> bool {
        let (Some(Flaw::AwaitsEveryFollower), Role::Leader(leadership)) = (self.flaw, &self.role)
        else {
            return true;
        };
        let last = self.log.last().index;
        self.members.others(self.me).iter().all(|follower| leadership.matched(follower) == last)
    }

    /// Sends a message to every other member, unless the `LabAsWritten` bug suppresses it.
    #[track_caller]
    pub(super) fn send_to_members(&self, cx: &mut Context<Self>, message: Message<M>) {
        if !self.has_flaw(Flaw::LabAsWritten) {
            let others = self.members.others(self.me);
            if others.len() == cx.peers().len() {
                cx.broadcast(message);
            } else {
                cx.multicast(others, message);
            }
        }
    }
}

/// Counts each node's vote once, even if it is duplicated. Returns whether the vote is new.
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

/// Replication rules, which ensure that logs match up to any shared entry and that committed entries are never lost.
impl<M: Machine> Raft<M> {
    /// A follower accepts entries only if its log contains the entry that precedes them (§5.3). Discarded entries
    /// always match, because they were committed and every leader has them (§5.4.3).
    pub(super) fn agrees_at(&self, previous: EntryId) -> bool {
        let agrees = previous.index < self.log.base().index || self.log.contains(previous);
        agrees || self.has_flaw(Flaw::NoPreviousCheck)
    }

    /// Stores the leader's entries after `previous`. Later entries are kept unless there is a conflict, because this
    /// message may have been overtaken by newer ones (§5.3).
    #[track_caller]
    pub(super) fn store_entries(
        &mut self,
        cx: &mut Context<Self>,
        previous: Index,
        entries: &[Entry<M::Command>],
    ) {
        if !self.has_flaw(Flaw::TruncateAlways) {
            return self.merge(cx, previous, entries);
        }
        if self.log.last().index > previous {
            self.truncate(cx, previous.next());
        }
        self.merge(cx, previous, entries);
    }

    /// Two entries at the same index conflict exactly when their terms differ, because a leader creates only one entry
    /// per index.
    pub(super) fn conflicts(&self, own: Term, new: Term) -> bool {
        own != new && !self.has_flaw(Flaw::NeverTruncate)
    }

    /// Entries are flushed before they are acknowledged, because the leader relies on them even if this node crashes.
    #[track_caller]
    pub(super) fn make_durable(&mut self, cx: &mut Context<Self>) {
        if !self.has_flaw(Flaw::UnsyncedTail) {
            self.flush_all(cx);
        }
    }

    /// A follower acknowledges only up to the last entry in the message, because any later entries may come from an
    /// earlier leader.
    pub(super) fn acknowledged(&self, matched: Index) -> Index {
        if !self.has_flaw(Flaw::ReplyWithLogLength) { matched } else { self.log.last().index }
    }

    /// Only acknowledgements from the current term count, because the follower may since have overwritten the entries
    /// that it acknowledged earlier.
    pub(super) fn is_current(&self, acknowledged_in: Term) -> bool {
        acknowledged_in == self.term || self.has_flaw(Flaw::CountsOldAnswers)
    }

    /// A follower commits only up to the last entry in the message, even if the leader has committed more. Any later
    /// entries in its log may come from an earlier leader.
    pub(super) fn known_to_be_committed(&self, commit: Index, matched: Index) -> Index {
        let last =
            if !self.has_flaw(Flaw::CommitsOwnTail) { matched } else { self.log.last().index };
        commit.min(last)
    }

    /// A leader counts itself towards a majority only for entries that it has synced to disk.
    pub(super) fn durable(&self) -> Index {
        let unsynced = self.tail.first.filter(|_| !self.has_flaw(Flaw::LeaderCountsUnsynced));
        unsynced.map_or_else(|| self.log.last().index, Index::previous)
    }

    /// A leader commits an entry from its own term, and thereby all earlier entries, once a majority has it. A majority
    /// is not enough for an entry from an earlier term, because a node whose log ends with a later term could still be
    /// elected and overwrite it (§5.4.2, Figure 8).
    pub(super) fn may_commit(&self, reached: Index) -> bool {
        self.is_of_this_term(reached) || self.has_flaw(Flaw::CommitsOldTerms)
    }

    /// Appends a client's command without replying. Until the entry is committed, a single crash could lose it.
    #[track_caller]
    pub(super) fn accept(&mut self, cx: &mut Context<Self>, id: RequestId, command: M::Command) {
        let entry = Entry::new(self.term, EntryPayload::Command { id, command: command.clone() });
        if !self.has_flaw(Flaw::AcknowledgedBeforeCommitted) {
            return self.append(cx, entry);
        }
        cx.reply(id, Reply::Applied(self.machine.clone().apply(&command)));
        self.append(cx, entry);
    }

    /// A node refuses to start if a record on its disk is corrupt, because the record may have held a vote or an entry
    /// that counted towards a commit. Other nodes cannot restore a lost vote, since they may not know which candidate
    /// received it. The node must get a new disk and rejoin as a new member (cf. Alagappan et al. 2018, *Protocol-Aware
    /// Recovery for Consensus-Based Storage*, which stores the term and vote twice).
    pub(super) fn may_start(&self) -> bool {
        !self.disk_is_corrupt || self.has_flaw(Flaw::IgnoresCorruption)
    }
}

/// Read rules, which ensure that only the current leader serves reads that bypass the log.
impl<M: Machine> Raft<M> {
    /// A leader serves a read immediately only while it holds a lease. Otherwise it must confirm its leadership first,
    /// because a newer leader may have committed writes (dissertation §6.4).
    #[track_caller]
    pub(super) fn may_read_now(&self, cx: &mut Context<Self>) -> bool {
        let has_lease = self.reads.lease.is_some_and(|end| cx.now() < end);
        let may_read = has_lease && self.has_committed_in_term();
        if self.has_flaw(Flaw::NoReadIndex) {
            return true;
        }
        if may_read {
            cx.reached("read_by_lease");
        }
        may_read
    }

    /// A leader gives up its lease when it sends `TimeoutNow`, because voters may then elect the successor before the
    /// lease expires.
    pub(super) fn end_lease(&mut self) {
        if !self.has_flaw(Flaw::LeaseOutlivesTransfer) {
            self.reads.renounce_lease();
        }
    }

    /// A lease is measured from the start of its confirmation round, which is the earliest moment a member could have
    /// reset its election timer.
    pub(super) fn lease_begins(&self, round_began: Time, now: Time) -> Time {
        if !self.has_flaw(Flaw::LeaseFromAnswer) { round_began } else { now }
    }

    /// A lease lasts for the minimum election timeout, shortened in case this node's clock is slow and a voter's is
    /// fast (dissertation §6.4.1).
    pub(super) fn lease(&self) -> Duration {
        let shortest = self.config.election_timeout.shortest();
        let drift = u128::from(self.config.clock_bound.0);
        let nanos = u128::from(shortest.as_nanos()) * (MILLION - drift) / (MILLION + drift);
        let lease = Duration::from_nanos(
            u64::try_from(nanos).expect("a lease is no longer than the election timeout"),
        );
        if !self.has_flaw(Flaw::LeaseWithoutMargin) { lease } else { shortest }
    }
}

/// The denominator of [`Ppm`](sim_core::units::Ppm).
const MILLION: u128 = 1_000_000;

/// Membership rules, which ensure that the majorities before and after a change overlap.
impl<M: Machine> Raft<M> {
    /// Majorities always overlap if only one voter changes. Larger changes need a joint configuration (Raft §6, Figure
    /// 10).
    pub(super) fn may_change_at_once(&self, target: &Members) -> bool {
        self.members.votes_changed(target) <= 1 || self.has_flaw(Flaw::NoJointConsensus)
    }

    /// Two leaders that do not know of each other's uncommitted changes could each change one voter, and the resulting
    /// majorities may be disjoint. So a leader first commits an entry of its own term (Ongaro 2015).
    pub(super) fn knows_all_changes(&self) -> bool {
        self.has_committed_in_term() || self.has_flaw(Flaw::SingleServerWithoutOwnTermCommit)
    }

    /// A node may start an election if it is a voter in any configuration after its commit index. That configuration
    /// may have been committed without its knowledge, so the cluster may still need it (Raft dissertation §4.2.2).
    pub(super) fn may_be_needed(&self, has_vote_between: bool) -> bool {
        has_vote_between && !self.has_flaw(Flaw::IgnoresMembersBetween)
    }
}

/// Snapshot rules, which ensure that a snapshot is equivalent to the entries it replaces.
impl<M: Machine> Raft<M> {
    /// A snapshot covers only the applied entries, because the state machine reflects nothing beyond them.
    pub(super) fn covered(&self) -> Index {
        if !self.has_flaw(Flaw::SnapshotOfUnapplied) { self.applied } else { self.log.last().index }
    }

    /// A snapshot includes the client sessions. Without them, a retry of a request that it covers would be applied
    /// again (dissertation §6.3).
    pub(super) fn covered_sessions(&self) -> Sessions<M::Output> {
        let forgets = self.has_flaw(Flaw::SnapshotWithoutSessions);
        if !forgets { self.sessions.clone() } else { Sessions::default() }
    }

    /// A snapshot at or below the commit index is ignored, because installing it could undo later commits.
    pub(super) fn is_outdated(&self, last: EntryId) -> bool {
        last.index <= self.commit && !self.has_flaw(Flaw::LateSnapshotInstalled)
    }
}
