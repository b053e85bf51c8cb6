//! The configuration of a member.

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// A member's constants.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// How often a member pings another.
    pub period: Duration,
    /// How long it waits for an acknowledgement before it asks helpers. Their pings have to fit into the period too.
    pub timeout: Duration,
    /// How many others it asks to ping a member that does not answer: `k` in the paper.
    pub helpers: u32,
    /// How long a suspected member has to refute that.
    pub suspicion: Duration,
    /// Whom it pings next.
    pub targets: Targets,
    /// How much news a message has at most.
    pub news: u32,
    /// How often a member tells news, times the logarithm of the size of the group: `λ` in the paper.
    pub repeats: u32,
    /// A mistake to make.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            period: Duration::from_millis(200),
            timeout: Duration::from_millis(50),
            helpers: 3,
            suspicion: Duration::from_secs(1),
            targets: Targets::InTurn,
            news: 6,
            repeats: 3,
            flaw: None,
        }
    }
}

/// Whom a member pings next.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Targets {
    /// Each other member once, in an order drawn anew for each cycle. So none waits for longer than two cycles (§4.3).
    InTurn,
    /// Any other member, each equally likely (§3.1).
    Random,
}
