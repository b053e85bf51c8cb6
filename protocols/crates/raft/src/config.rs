//! Node configuration.

use std::num::{NonZeroU64, NonZeroUsize};

use sim_core::internal::units::PartsPerMillion;
use sim_protocol_parts::prelude::*;

use super::disk::DiskWriteMode;
use super::flaw::Flaw;

/// A node's settings. The defaults are those of the paper (Raft §9.3).
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The interval between a leader's heartbeats.
    pub heartbeat: Duration,
    /// How long a node waits to hear from a leader, or for an election to finish. Each timeout is chosen at random, so
    /// that split votes do not repeat forever (Raft §5.2).
    pub election_timeout: DelayDistribution,
    /// The maximum number of entries per message.
    pub max_batch: NonZeroUsize,
    /// The maximum number of unacknowledged batches per follower (dissertation §10.2.2). If unset, each message repeats
    /// the unacknowledged entries, and any number may be in flight.
    pub pipeline: Option<NonZeroUsize>,
    /// Whether a leader waits for its own disk before it sends entries (dissertation §10.2.1).
    pub disk: DiskWriteMode,
    /// How many entries a node applies between snapshots. Each snapshot discards the entries covered by the previous
    /// one (Raft §7). If unset, logs grow forever.
    pub snapshot_after: Option<NonZeroU64>,
    /// Which existing entries a newly elected leader includes in its first message to each follower.
    pub resend: ResendPolicy,
    /// Whether a new leader begins with a no-op entry, which commits the entries before it without
    /// waiting for a client (Raft §8).
    pub noop: bool,
    /// Whether a node asks for pre-votes before it starts an election, and ignores candidates while it has a leader.
    /// This extension is from the Raft dissertation (§9.6 and §4.2.3), not the original paper.
    pub pre_vote: bool,
    /// How reads are served.
    pub reads: ReadMode,
    /// The maximum drift rate of any clock. Leases rely on this bound.
    pub max_clock_drift: PartsPerMillion,
    /// The node's role in the initial configuration, which all nodes know.
    pub membership: InitialRole,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

/// How reads are served (dissertation §6.4).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReadMode {
    /// Reads go through the log, like writes.
    Log,
    /// The leader replies after a majority has confirmed its leadership.
    ReadIndex,
    /// The leader replies immediately while it holds a lease from a majority.
    Lease,
}

/// Which existing entries a newly elected leader includes in its first message to each follower. This sets the initial
/// value of `nextIndex` (Raft, Figure 2).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ResendPolicy {
    /// Send no existing entries until a follower reports that it is missing some.
    Nothing,
    /// Send all entries after the commit index.
    Uncommitted,
}

/// A node's role in the initial configuration (dissertation §4.2.1).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum InitialRole {
    /// A voting member.
    Voter,
    /// A member that receives entries, but has no vote.
    Learner,
    /// Not a member until it is added.
    Outsider,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            heartbeat: Duration::from_millis(50),
            election_timeout: DelayDistribution::Uniform {
                from: Duration::from_millis(150),
                to: Duration::from_millis(300),
            },
            max_batch: const { NonZeroUsize::new(64).expect("64 is not zero") },
            pipeline: None,
            disk: DiskWriteMode::Wait,
            snapshot_after: None,
            resend: ResendPolicy::Nothing,
            noop: true,
            pre_vote: false,
            reads: ReadMode::Log,
            max_clock_drift: PartsPerMillion(0),
            membership: InitialRole::Voter,
            flaw: None,
        }
    }
}
