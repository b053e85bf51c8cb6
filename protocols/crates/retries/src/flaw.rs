//! The flaws of retries that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: never_doubles }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "retries/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The pause before each further call is as long as the first one.
    #[breaks(backs_off)]
    #[flaw(trigger = "gave_up", scenario = "retries/three_attempts")]
    NeverDoubles,
    /// The number of attempts counts retries, so that a caller makes one call more.
    #[breaks(tries_enough)]
    #[flaw(trigger = "gave_up", scenario = "retries/three_attempts")]
    CountsRetries,
    /// The pause counts from the call and not from its timeout, so a slow service gets no rest.
    #[breaks(backs_off)]
    #[flaw(trigger = "gave_up", scenario = "retries/three_attempts")]
    PausesFromTheCall,
}
