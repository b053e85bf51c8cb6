//! The settings for the generated client load.

use crate::values::chance::DelayDistribution;
use crate::values::time::{Duration, Time};

/// The settings shared by all clients.
#[derive(Clone, Debug)]
pub struct ClientSettings {
    /// The initial number of clients. An open-loop workload may add more clients during the run.
    pub count: u32,
    /// How requests are spaced in time.
    pub pace: RequestPacing,
    /// The relative frequency of each kind of operation, in the order in which the protocol declares its operations.
    pub mix: Vec<u32>,
    /// The number of distinct keys that requests use.
    pub keys: u32,
    /// How long a client waits for a reply before giving up. The outcome is then unknown, unless every attempt was
    /// refused.
    pub timeout: Duration,
    /// The time after which an unanswered request is retried with another node.
    pub retry: Duration,
    /// The time at which the clients start issuing requests.
    pub from: Time,
    /// The time at which the clients stop issuing new requests.
    pub until: Time,
}

impl ClientSettings {
    /// Returns settings that generate no requests. The `timeout` and `retry` values still apply to scripted requests.
    #[must_use]
    pub const fn none() -> Self {
        Self {
            count: 0,
            pace: RequestPacing::Closed { think: DelayDistribution::NONE },
            mix: Vec::new(),
            keys: 1,
            timeout: Duration::from_secs(1),
            retry: Duration::from_millis(250),
            from: Time::ZERO,
            until: Time::MAX,
        }
    }
}

/// How a client's requests are spaced in time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequestPacing {
    /// Open loop: new operations arrive as a Poisson process, without waiting for earlier operations to complete. If
    /// the client is busy and [operations may overlap](super::Client::OVERLAPS), an extra client sends the request.
    Open {
        /// The mean interval between a single client's operations.
        every: Duration,
    },
    /// Closed loop: a client starts its next operation only after the previous operation has completed.
    Closed {
        /// The pause between an answer and the next operation.
        think: DelayDistribution,
    },
}
