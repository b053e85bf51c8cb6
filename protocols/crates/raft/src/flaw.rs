//! Known Raft bugs that can be enabled, with the properties they violate and the scenarios that expose them.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: vote_not_durable }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "raft/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Votes are not written to disk, so a node that restarts may vote twice in one term.
    #[breaks(one_vote_per_term)]
    #[flaw(trigger = "vote_remembered", scenario = "raft/lost_vote")]
    VoteNotDurable,
    /// A leader replies as soon as it has stored an entry, before a majority has it.
    #[breaks(acknowledged_is_committed)]
    #[flaw(trigger = "entry_committed", scenario = "raft/leader_crashes")]
    AcknowledgedBeforeCommitted,
    /// A leader commits an entry from an earlier term by counting replicas (Raft §5.4.2, Figure 8).
    #[breaks(leader_completeness)]
    #[flaw(
        trigger = "old_term_entry_on_majority",
        scenario = "raft/new_leaders_crash",
        swarm = "raft/swarm_tuned"
    )]
    CommitsOldTerms,
    /// A follower commits entries beyond the last one that the leader sent, although they may be
    /// left over from an earlier leader.
    ///
    /// The follower caps the leader's commit index at the end of its own log, instead of at the last entry that the
    /// leader sent.
    #[breaks(state_machine_safety)]
    #[flaw(
        trigger = "commit_beyond_message",
        scenario = "raft/deposed_leader_rejoins",
        swarm = "raft/swarm_tuned"
    )]
    FollowerCommitsStaleEntries,
    /// A voter does not compare the candidate's log with its own (Raft §5.4.1).
    #[breaks(leader_completeness)]
    #[flaw(trigger = "vote_refused_log", scenario = "partition")]
    NoUpToDateCheck,
    /// A candidate counts votes from earlier terms.
    #[breaks(one_leader_per_term, leader_completeness)]
    #[flaw(trigger = "stale_vote", scenario = "raft/slow_votes")]
    StaleVoteReply,
    /// Half of an even number of voters counts as a majority.
    #[breaks(one_leader_per_term, leader_completeness)]
    #[flaw(
        trigger = "half_of_votes_received",
        scenario = "raft/even_cluster",
        swarm = "raft/swarm_everything"
    )]
    HalfCountsAsMajority,
    /// A voter compares the lengths of logs, but not their last terms.
    #[breaks(leader_completeness)]
    #[flaw(trigger = "vote_granted_shorter_log", scenario = "raft/successive_partitions")]
    UpToDateByLengthOnly,
    /// A candidate counts a duplicated vote twice.
    #[breaks(one_leader_per_term, leader_completeness)]
    #[flaw(trigger = "duplicate_vote", scenario = "raft/duplicate_votes")]
    DuplicateVotesCounted,
    /// A leader serves reads without confirming that it is still the leader (Raft dissertation §6.4).
    #[breaks(linearizable)]
    #[flaw(
        trigger = "read_confirmed",
        scenario = "raft/stale_leader_reads",
        swarm = "raft/swarm_everything"
    )]
    NoReadIndex,
    /// A leader measures its lease from the time it was confirmed instead of the time it was
    /// requested.
    #[breaks(linearizable, lease_is_exclusive)]
    #[flaw(
        trigger = "read_by_lease",
        scenario = "raft/lease_reads",
        swarm = "raft/swarm_everything"
    )]
    LeaseTimedFromReply,
    /// A lease has no margin for clock drift (Raft dissertation §6.4.1).
    #[breaks(lease_is_exclusive)]
    #[flaw(
        trigger = "lease_margin_kept",
        scenario = "raft/fast_clocks",
        swarm = "raft/swarm_everything"
    )]
    LeaseWithoutMargin,
    /// A leader changes the membership before committing an entry in its own term (a bug in the Raft dissertation,
    /// corrected in 2015).
    #[breaks(leader_completeness)]
    #[flaw(
        trigger = "reconfiguration_deferred",
        scenario = "raft/concurrent_reconfigurations",
        swarm = "raft/swarm_everything"
    )]
    SingleServerWithoutOwnTermCommit,
    /// Several voters are replaced at once without joint consensus, so two majorities may be
    /// disjoint (Raft §6).
    #[breaks(one_leader_per_term, leader_completeness)]
    #[flaw(trigger = "joint_entered", scenario = "raft/all_members_replaced", no_swarm)]
    NoJointConsensus,
    /// A node that was added and then removed never starts an election, although it may still be a
    /// voter.
    ///
    /// When deciding whether it may be a voter, the node checks only the latest configuration and the last committed
    /// configuration. It ignores any uncommitted configurations between the two.
    #[breaks(stable_leader, same_log)]
    #[flaw(trigger = "interim_voter_campaigned", scenario = "raft/leader_removes_itself", no_swarm)]
    RemovedVoterNeverCampaigns,
    /// A follower truncates its log on every append, so a delayed append removes newer entries.
    #[breaks(commit_monotone, leader_completeness)]
    #[flaw(trigger = "late_append", scenario = "raft/lossy")]
    TruncateAlways,
    /// A follower keeps entries that conflict with its leader's, and appends after them.
    #[breaks(log_matching, same_log, state_machine_safety)]
    #[flaw(trigger = "log_truncated", scenario = "partition")]
    NeverTruncate,
    /// A follower does not check that it has the entry preceding the new ones (Raft §5.3).
    #[breaks(state_machine_safety, log_matching, leader_completeness)]
    #[flaw(trigger = "Rejected", scenario = "partition")]
    NoPrevLogCheck,
    /// A follower acknowledges its whole log instead of only the part that is known to match the
    /// leader's.
    #[breaks(leader_completeness, state_machine_safety, same_log)]
    #[flaw(trigger = "stale_log_suffix", scenario = "raft/without_noop")]
    ReplyWithLogLength,
    /// A follower acknowledges entries before they are on its disk.
    #[breaks(leader_completeness, same_log, no_stale_acks_counted)]
    #[flaw(trigger = "entry_committed", scenario = "raft/slow_disk")]
    FollowerAcksBeforeSync,
    /// A leader counts itself towards a majority before it has synced the entry to disk.
    #[breaks(leader_completeness, acknowledged_is_committed, state_machine_safety)]
    #[flaw(trigger = "entries_synced_together", scenario = "raft/slow_disk", no_swarm)]
    LeaderCountsUnsynced,
    /// A node with a corrupt disk carries on with the records that it can still read.
    #[breaks(
        leader_completeness,
        commit_monotone,
        one_vote_per_term,
        state_machine_safety,
        same_log
    )]
    #[flaw(trigger = "corrupt_disk", scenario = "raft/disk_corruption")]
    IgnoresCorruption,
    /// A snapshot claims to cover the whole log, but contains only the applied entries.
    #[breaks(snapshot_matches_log)]
    #[flaw(trigger = "snapshot_taken", scenario = "raft/snapshot_to_a_laggard", no_swarm)]
    SnapshotIndexTooHigh,
    /// Snapshots omit the client sessions, so a retried request is applied twice.
    #[breaks(snapshot_matches_log)]
    #[flaw(trigger = "snapshot_taken", scenario = "raft/snapshot_to_a_laggard", no_swarm)]
    SnapshotWithoutSessions,
    /// An outdated snapshot is installed, and undoes later commits.
    #[breaks(commit_monotone)]
    #[flaw(trigger = "late_snapshot_ignored", scenario = "raft/snapshot_to_a_laggard", no_swarm)]
    LateSnapshotInstalled,
    /// Raft as presented in a course exercise; see `as_written.rs`.
    #[breaks(acknowledged_is_committed, one_vote_per_term)]
    #[flaw(
        trigger = "entry_committed",
        scenario = "raft/leader_crashes",
        about = "votes are not durable, stale votes are counted, and replies are sent too early"
    )]
    VolatileVotesAndEarlyReplies,
    /// A faulty version of Raft from a lecture, in which half of the nodes count as a majority; see `as_written.rs`.
    #[breaks(one_leader_per_term, leader_completeness, one_vote_per_term)]
    #[flaw(
        trigger = "half_of_votes_received",
        scenario = "raft/even_cluster",
        swarm = "raft/swarm_everything",
        about = "half of an even number of nodes counts as a majority"
    )]
    MajorityOffByOne,
    /// Raft as presented in a lab assignment; see `as_written.rs`.
    #[breaks(one_leader_per_term)]
    #[flaw(
        trigger = "leader_elected",
        scenario = "raft/every_election",
        about = "votes are random and leaders send no messages"
    )]
    RandomVotesNoHeartbeats,
    /// A leader that receives no replies does not step down, and its heartbeats prevent an
    /// election.
    #[breaks(reply)]
    #[flaw(trigger = "check_quorum_failed", scenario = "raft/leader_cannot_receive", no_swarm)]
    NoCheckQuorum,
    /// A candidate needs every vote, so no leader can be elected while any node is down.
    #[breaks(stable_leader, reply, same_log)]
    #[flaw(trigger = "leader_elected", scenario = "raft/leader_dies", no_swarm)]
    NeedsEveryVote,
    /// A node keeps its vote when the term increases, and never votes for another candidate.
    #[breaks(stable_leader, reply, same_log)]
    #[flaw(trigger = "leader_elected", scenario = "raft/leader_dies")]
    VoteOutlivesTerm,
    /// A leader keeps serving reads under its lease while it transfers leadership.
    #[breaks(lease_is_exclusive)]
    #[flaw(
        trigger = "timeout_now_received",
        scenario = "raft/leadership_transfer",
        swarm = "raft/swarm_everything"
    )]
    LeaseOutlivesTransfer,
    /// A leader counts acknowledgements from an earlier term in which it was also leader.
    #[breaks(no_stale_acks_counted, leader_completeness, state_machine_safety)]
    #[flaw(trigger = "log_truncated", scenario = "raft/late_acknowledgement")]
    StaleAcksCounted,
    /// A leader waits for all followers to reply before the next heartbeat, so one dead follower
    /// stops the heartbeats.
    #[breaks(stable_leader, same_log, reply)]
    #[flaw(trigger = "leader_elected", scenario = "raft/leader_dies", no_swarm)]
    AwaitsEveryFollower,
    /// A leader ignores higher terms, and still acts as leader after a partition heals.
    #[breaks(same_log, stable_leader, reply)]
    #[flaw(trigger = "leader_deposed", scenario = "partition")]
    NeverStepsDown,
}
