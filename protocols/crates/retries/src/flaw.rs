//! The flaws of retries that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: never_doubles }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "retries/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The pause between retries never grows.
    #[breaks(backs_off)]
    #[flaw(trigger = "gave_up", scenario = "retries/three_attempts")]
    NeverDoubles,
    /// The first call is not counted as an attempt, so a caller makes one call too many.
    #[breaks(tries_enough)]
    #[flaw(trigger = "gave_up", scenario = "retries/three_attempts")]
    CountsRetries,
    /// The pause is timed from the call instead of from its timeout, so a slow service gets no time
    /// to recover.
    #[breaks(backs_off)]
    #[flaw(trigger = "gave_up", scenario = "retries/three_attempts")]
    PausesFromTheCall,
}
