//! The configuration of a member.

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The configuration of a member.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// How often a member pings one of its peers.
    pub period: Duration,
    /// How long to wait for an acknowledgement before requesting indirect pings, which must finish in the same period.
    pub timeout: Duration,
    /// The number of peers that are asked to ping an unresponsive member: `k` in the paper.
    pub indirect_probes: u32,
    /// How long a suspected member has to refute the suspicion.
    pub suspicion_timeout: Duration,
    /// How the next member to ping is selected.
    pub targets: TargetSelection,
    /// The maximum number of updates piggybacked on a message.
    pub max_piggyback: u32,
    /// The retransmission multiplier, called `λ` in the SWIM paper. In a group of `n` members, each update is sent
    /// about `retransmit_multiplier * log2(n)` times.
    pub retransmit_multiplier: u32,
    /// The flaw (known bug) to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            period: Duration::from_millis(200),
            timeout: Duration::from_millis(50),
            indirect_probes: 3,
            suspicion_timeout: Duration::from_secs(1),
            targets: TargetSelection::InTurn,
            max_piggyback: 6,
            retransmit_multiplier: 3,
            flaw: None,
        }
    }
}

/// How a member selects the next peer to ping.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum TargetSelection {
    /// Round-robin, in a new random order for each cycle, so that every member is pinged within two cycles (§4.3).
    InTurn,
    /// Uniformly at random (§3.1).
    Random,
}
