//! The configuration of a node.

use std::num::NonZeroUsize;

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// A node's settings.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The interval at which a broker sends heartbeats to the controller.
    pub heartbeat: Duration,
    /// The time after which the controller considers a silent broker down
    /// (`broker.session.timeout.ms`).
    pub session_timeout: Duration,
    /// How long a follower waits before retrying an unanswered fetch (`replica.fetch.wait.max.ms`).
    pub fetch_wait: Duration,
    /// The time within which an in-sync replica must catch up with the leader
    /// (`replica.lag.time.max.ms`).
    pub replica_lag: Duration,
    /// Which replicas must store a record before it is acknowledged.
    pub acks: Acks,
    /// The minimum number of in-sync replicas, including the leader, needed to commit a record (`min.insync.replicas`).
    pub min_insync_replicas: NonZeroUsize,
    /// Whether an out-of-sync replica may become leader when no in-sync replica is up
    /// (`unclean.leader.election.enable`).
    pub unclean_election: bool,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            heartbeat: Duration::from_millis(50),
            session_timeout: Duration::from_millis(200),
            fetch_wait: Duration::from_millis(100),
            replica_lag: Duration::from_millis(500),
            acks: Acks::All,
            min_insync_replicas: NonZeroUsize::MIN,
            unclean_election: false,
            flaw: None,
        }
    }
}

/// Which replicas must store a record before it is acknowledged.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Acks {
    /// All in-sync replicas.
    All,
    /// Only the leader. If it fails, the record may be lost.
    Leader,
}
