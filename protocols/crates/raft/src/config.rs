//! The config of a node.

use std::num::{NonZeroU64, NonZeroUsize};

use sim_core::units::Ppm;
use sim_protocol_parts::prelude::*;

use super::disk::Disk;
use super::released::Flaw;

/// The config of a node. The defaults are the paper's (Raft §9.3).
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The interval of a leader's heartbeats.
    pub heartbeat: Duration,
    /// The time that a node waits for a leader, or for the end of an election. It is drawn anew
    /// each time, so that two candidates do not split the votes for ever (Raft §5.2).
    pub election_timeout: Delay,
    /// The number of entries that a message may carry.
    pub max_batch: NonZeroUsize,
    /// The number of messages with entries that may be in flight to a follower that accepts them
    /// (dissertation §10.2.2). Without it, each message carries all entries that the follower has
    /// not acknowledged, and any number may be in flight.
    pub pipeline: Option<NonZeroUsize>,
    /// Whether a leader waits for its own disk before it sends entries (dissertation §10.2.1).
    pub disk: Disk,
    /// The number of applied entries after which a node takes a snapshot, and discards the entries
    /// that the previous snapshot covers (Raft §7). Without it, logs grow for ever.
    pub snapshot_after: Option<NonZeroU64>,
    /// The first entry that a new leader sends.
    pub resend: Resend,
    /// Whether a new leader begins with a no-op entry, which commits the entries before it without
    /// waiting for a client (Raft §8).
    pub noop: bool,
    /// Whether a node asks for pre-votes before it starts an election, and ignores candidates while
    /// it has a leader (dissertation §9.6 and §4.2.3). Not in the paper.
    pub pre_vote: bool,
    /// The way in which reads are served.
    pub reads: Reads,
    /// The greatest deviation of any clock's speed from true time. Leases rely on it.
    pub clock_bound: Ppm,
    /// The node's role in the first configuration. All nodes know it of all.
    pub standing: Standing,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

/// The way in which reads are served (dissertation §6.4).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Reads {
    /// By an entry in the log, like writes.
    Log,
    /// By the leader, after a majority has confirmed that it still leads.
    ReadIndex,
    /// By the leader, as long as a majority has promised not to elect another one.
    Lease,
}

/// The entries in its log that a new leader sends (Raft, Figure 2: `nextIndex`).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Resend {
    /// None, until a follower reports that it lacks some.
    Nothing,
    /// Those that it does not know to be committed.
    Uncommitted,
}

/// The role of a node in the first configuration (dissertation §4.2.1).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Standing {
    /// A member with a vote.
    Voter,
    /// A member that receives entries, but has no vote.
    Learner,
    /// No member, until it is added.
    Outsider,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            heartbeat: Duration::from_millis(50),
            election_timeout: Delay::Uniform {
                from: Duration::from_millis(150),
                to: Duration::from_millis(300),
            },
            max_batch: const { NonZeroUsize::new(64).expect("64 is not zero") },
            pipeline: None,
            disk: Disk::Wait,
            snapshot_after: None,
            resend: Resend::Nothing,
            noop: true,
            pre_vote: false,
            reads: Reads::Log,
            clock_bound: Ppm(0),
            standing: Standing::Voter,
            flaw: None,
        }
    }
}
