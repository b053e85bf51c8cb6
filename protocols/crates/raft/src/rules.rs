//! The rules that make Raft correct. Each function explains why its rule is needed, and gives the correct behaviour
//! before the flaws that break it.

use sim_protocol_parts::flaws::count_silent;
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::request::Reply;
use sim_protocol_parts::sessions::Sessions;

use super::flaw::Flaw;
use super::log::{Entry, EntryId, EntryPayload, Index, Term};
use super::members::MembershipConfig;
use super::wire::{Message, Record};
use super::{Raft, Role};

/// Election rules. They ensure that each term has at most one leader, and that the leader's log contains every
/// committed entry.
impl<M: StateMachine> Raft<M> {
    /// Clears the vote on entering a new term, because a node gets one vote per term (§5.2).
    pub(super) fn renew_vote(&mut self) {
        let earlier = self.vote.take();
        if self.has_flaw(Flaw::VoteOutlivesTerm) {
            self.vote = earlier;
        }
    }

    /// Builds the disk record for the current term and vote. The vote must be included so that the node cannot vote
    /// again in the same term after a restart.
    pub(super) fn vote_record(&self) -> Record<M> {
        let vote = self.vote.filter(|_| !self.has_flaw(Flaw::VoteNotDurable));
        Record::Vote { term: self.term, vote }
    }

    /// Returns whether a candidate whose log ends with `last` is up to date enough to get this node's vote. Its log
    /// must either end in a later term than this node's log, or end in the same term and be at least as long.
    ///
    /// The majority that stores a committed entry overlaps with any majority that elects a leader, so this rule ensures
    /// that every leader has the entry (§5.4.1, §5.4.3).
    pub(super) fn is_up_to_date(&self, last: EntryId) -> bool {
        let own = self.log.last();
        let is_up_to_date = last >= own;
        match self.flaw {
            Some(Flaw::NoUpToDateCheck) => true,
            // Bug: compare only the lengths of the logs. A longer log that ends in an earlier term may be missing
            // entries that were committed in a later term.
            Some(Flaw::UpToDateByLengthOnly) => last.index >= own.index,
            _ => is_up_to_date,
        }
    }

    /// Returns whether a vote that was cast in `term` should be counted. Only votes from the current term count,
    /// because the sender of an older vote may since have voted for another candidate.
    pub(super) fn counts_votes_of(&self, term: Term) -> bool {
        term == self.term || self.has_flaw(Flaw::StaleVoteReply)
    }

    /// Returns whether `votes` are enough to win an election. Only a majority is required, so that the cluster keeps
    /// working while some nodes are down.
    pub(super) fn elects(&self, votes: &NodeSet) -> bool {
        let needs_all = self.flaw == Some(Flaw::NeedsEveryVote);
        if !needs_all { self.is_quorum(votes) } else { self.members.is_quorum(votes, |all| all) }
    }

    /// Returns the size of a quorum, which is more than half of the voters. Any two quorums therefore have a node in
    /// common. Since that node votes only once per term and stores the committed entries, two leaders cannot be elected
    /// in one term, and committed entries are not lost.
    pub(super) fn majority(&self, voters: usize) -> usize {
        let majority = voters / 2 + 1;
        // The buggy variant accepts exactly half of the voters, so two quorums may have no node in common.
        if !self.has_flaw(Flaw::HalfCountsAsMajority) { majority } else { voters.div_ceil(2) }
    }

    /// Returns whether this leader has recently heard from a majority. If not, it must step down, because its
    /// heartbeats could prevent the other nodes from electing a new leader (dissertation §6.2).
    pub(super) fn has_quorum_contact(&self) -> bool {
        self.is_quorum(&self.answered) || self.flaw == Some(Flaw::NoCheckQuorum)
    }

    /// Returns whether this node becomes a follower when it sees a higher term. Every node must do so, even a leader,
    /// because a majority may have elected a new leader (§5.1).
    pub(super) fn yields_to_later_terms(&self) -> bool {
        !(self.flaw == Some(Flaw::NeverStepsDown) && self.is_leader())
    }

    /// Returns whether the leader may send its next heartbeat. It must not wait for replies to earlier heartbeats.
    /// Otherwise, one crashed follower would stop all heartbeats, and the remaining followers would start an election
    /// (§5.2).
    pub(super) fn may_send_heartbeat(&self) -> bool {
        let (Some(Flaw::AwaitsEveryFollower), Role::Leader(leadership)) = (self.flaw, &self.role)
        else {
            return true;
        };
        let last = self.log.last().index;
        self.members.others(self.me).iter().all(|follower| leadership.matched(follower) == last)
    }

    /// Sends a message to every other member, unless the `random_votes_no_heartbeats` bug suppresses it.
    #[track_caller]
    #[inline(always)]
    pub(super) fn send_to_members(&self, cx: &mut Context<Self>, message: Message<M>) {
        if !self.has_flaw(Flaw::RandomVotesNoHeartbeats) {
            let others = self.members.others(self.me);
            if others.len() == cx.peers().len() {
                cx.broadcast(message);
            } else {
                cx.multicast(others, message);
            }
        }
    }
}

/// Adds `voter` to `votes`, and returns whether the vote is new. A duplicated message must not be counted as a second
/// vote.
pub(super) fn count_vote(
    votes: &mut NodeSet,
    voter: NodeId,
    members: &MembershipConfig,
    flaw: Option<Flaw>,
) -> bool {
    let is_new = votes.insert(voter);
    if !is_new && flaw == Some(Flaw::DuplicateVotesCounted) {
        count_silent(votes, members.voters().iter());
    }
    is_new
}

/// Replication rules. They ensure that committed entries are never lost, and that two logs that share an entry are
/// identical up to that entry.
impl<M: StateMachine> Raft<M> {
    /// Returns whether this follower's log contains `previous`, the entry just before the entries that the leader sent.
    /// The follower may only accept the new entries if it does (§5.3). An entry that was discarded by log compaction
    /// always counts as a match, because it was committed and so every leader has it (§5.4.3).
    pub(super) fn agrees_at(&self, previous: EntryId) -> bool {
        let agrees = previous.index < self.log.base().index || self.log.contains(previous);
        agrees || self.has_flaw(Flaw::NoPrevLogCheck)
    }

    /// Stores the entries that the leader sent, starting after index `previous`. Any later entries already in the log
    /// are kept unless there is a conflict, because they may have come from a newer message that arrived first (§5.3).
    #[track_caller]
    #[inline(always)]
    pub(super) fn store_entries(
        &mut self,
        cx: &mut Context<Self>,
        previous: Index,
        entries: &[Entry<M::Command>],
    ) {
        let last = self.log.last().index;
        let kept = if !self.has_flaw(Flaw::TruncateAlways) { last } else { previous };
        if last > kept {
            self.truncate(cx, kept.next());
        }
        self.merge(cx, previous, entries);
    }

    /// Returns whether two entries at the same index conflict, given their terms. Comparing the terms is enough,
    /// because a leader creates only one entry per index.
    pub(super) fn conflicts(&self, own: Term, new: Term) -> bool {
        own != new && !self.has_flaw(Flaw::NeverTruncate)
    }

    /// Flushes new entries before they are acknowledged, because the leader assumes that acknowledged entries survive a
    /// crash of this node.
    #[track_caller]
    pub(super) fn make_durable(&mut self, cx: &mut Context<Self>) {
        if !self.has_flaw(Flaw::FollowerAcksBeforeSync) {
            self.flush_all(cx);
        }
    }

    /// Returns the highest index that a follower may acknowledge. This is the index of the last entry in the leader's
    /// message, because any later entries in the follower's log may be left over from an earlier leader.
    pub(super) fn acknowledged(&self, matched: Index) -> Index {
        if !self.has_flaw(Flaw::ReplyWithLogLength) { matched } else { self.log.last().index }
    }

    /// Returns whether the leader may count an acknowledgement from term `acknowledged_in`. Only the current term
    /// counts, because entries that a follower acknowledged in an earlier term may have been overwritten since.
    pub(super) fn is_current(&self, acknowledged_in: Term) -> bool {
        acknowledged_in == self.term || self.has_flaw(Flaw::StaleAcksCounted)
    }

    /// Returns the index up to which a follower may commit. This is the leader's commit index, capped at the last entry
    /// in the leader's message, because any later entries in the follower's log may come from an earlier leader.
    pub(super) fn known_to_be_committed(&self, commit: Index, matched: Index) -> Index {
        let last = if !self.has_flaw(Flaw::FollowerCommitsStaleEntries) {
            matched
        } else {
            self.log.last().index
        };
        commit.min(last)
    }

    /// Returns the index of the last entry that has been synced to disk. A leader may count itself towards a majority
    /// only for entries up to this index.
    pub(super) fn durable(&self) -> Index {
        let unsynced = self.tail.first.filter(|_| !self.has_flaw(Flaw::LeaderCountsUnsynced));
        unsynced.map_or_else(|| self.log.last().index, Index::previous)
    }

    /// Returns whether the leader may commit the entry at index `reached`, now that a majority has it. It may only do
    /// so if the entry is from its own term, and this also commits all earlier entries.
    ///
    /// An entry from an earlier term is not safe even on a majority, because a node whose log ends in a later term
    /// could still be elected and overwrite it (§5.4.2, Figure 8).
    pub(super) fn may_commit(&self, reached: Index) -> bool {
        self.is_of_this_term(reached) || self.has_flaw(Flaw::CommitsOldTerms)
    }

    /// Appends a client's command to the log. The reply must wait until the entry is committed, because a single crash
    /// could lose the entry before then.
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
impl<M: StateMachine> Raft<M> {
    /// Returns whether the leader may serve a read immediately, which requires an unexpired lease. Without a lease, it
    /// must confirm its leadership first, because a newer leader may have committed writes (dissertation §6.4).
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

    /// Gives up the lease when transferring leadership. Once the leader has sent `TimeoutNow`, its successor may be
    /// elected before the lease expires.
    pub(super) fn end_lease(&mut self) {
        if !self.has_flaw(Flaw::LeaseOutlivesTransfer) {
            self.reads.renounce_lease();
        }
    }

    /// Returns the time from which a lease is measured. This must be the time at which the leader asked for
    /// confirmation, because a member may have reset its election timer at any point after that.
    pub(super) fn lease_begins(&self, round_began: Time, now: Time) -> Time {
        if !self.has_flaw(Flaw::LeaseTimedFromReply) { round_began } else { now }
    }

    /// Returns the duration of a lease. This is the minimum election timeout, reduced to allow for this node's clock
    /// running slow while a voter's clock runs fast (dissertation §6.4.1).
    pub(super) fn lease(&self) -> Duration {
        let shortest = self.config.election_timeout.shortest();
        let drift = u128::from(self.config.max_clock_drift.0);
        let nanos = u128::from(shortest.as_nanos()) * (MILLION - drift) / (MILLION + drift);
        let lease = Duration::from_nanos(
            u64::try_from(nanos).expect("a lease is no longer than the election timeout"),
        );
        if !self.has_flaw(Flaw::LeaseWithoutMargin) { lease } else { shortest }
    }
}

/// The denominator of [`PartsPerMillion`](sim_core::internal::units::PartsPerMillion).
const MILLION: u128 = 1_000_000;

/// Membership rules, which ensure that the majorities before and after a change overlap.
impl<M: StateMachine> Raft<M> {
    /// Returns whether the membership can change to `target` in a single step. This is safe if at most one voter is
    /// added or removed, because the old and new majorities then always overlap. Larger changes need a joint
    /// configuration (Raft §6, Figure 10).
    pub(super) fn may_change_at_once(&self, target: &MembershipConfig) -> bool {
        self.members.votes_changed(target) <= 1 || self.has_flaw(Flaw::NoJointConsensus)
    }

    /// A leader must commit an entry from its own term before it changes the membership (Ongaro 2015). Otherwise, two
    /// leaders that are unaware of each other's uncommitted changes could each add or remove one voter, and end up with
    /// majorities that do not overlap.
    pub(super) fn knows_all_changes(&self) -> bool {
        self.has_committed_in_term() || self.has_flaw(Flaw::SingleServerWithoutOwnTermCommit)
    }

    /// A node may start an election if it is a voter in any configuration that comes after its commit index. Such a
    /// configuration may have been committed without the node knowing, in which case the cluster may still need this
    /// node (Raft dissertation §4.2.2).
    pub(super) fn may_be_needed(&self, has_vote_between: bool) -> bool {
        has_vote_between && !self.has_flaw(Flaw::RemovedVoterNeverCampaigns)
    }
}

/// Snapshot rules, which ensure that a snapshot is equivalent to the entries it replaces.
impl<M: StateMachine> Raft<M> {
    /// Returns the index of the last entry that a new snapshot covers. This must be the last applied entry, because the
    /// state machine does not include the effects of later entries.
    pub(super) fn covered(&self) -> Index {
        if !self.has_flaw(Flaw::SnapshotIndexTooHigh) {
            self.applied
        } else {
            self.log.last().index
        }
    }

    /// Returns the client sessions to store in a snapshot. If they were left out, a request that is covered by the
    /// snapshot would be applied again when the client retries it (dissertation §6.3).
    pub(super) fn covered_sessions(&self) -> Sessions<M::Output> {
        let forgets = self.has_flaw(Flaw::SnapshotWithoutSessions);
        if !forgets { self.sessions.clone() } else { Sessions::default() }
    }

    /// Returns whether to ignore a snapshot that ends with entry `last`. A snapshot that ends at or before the commit
    /// index must be ignored, because installing it could undo later commits.
    pub(super) fn is_outdated(&self, last: EntryId) -> bool {
        last.index <= self.commit && !self.has_flaw(Flaw::LateSnapshotInstalled)
    }
}
