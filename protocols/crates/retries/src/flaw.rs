//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: constant_backoff }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "retries/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The back-off delay stays constant instead of growing with each retry.
    #[breaks(exponential_backoff)]
    #[flaw(trigger = "gave_up", scenario = "retries/exponential_backoff")]
    ConstantBackoff,
    /// The first call is not counted as an attempt, so a caller makes one call too many.
    #[breaks(exact_attempt_limit)]
    #[flaw(trigger = "gave_up", scenario = "retries/exponential_backoff")]
    AttemptLimitOffByOne,
    /// The back-off delay starts when a call is sent instead of when it times out, leaving a slow
    /// service no time to recover.
    #[breaks(exponential_backoff)]
    #[flaw(trigger = "gave_up", scenario = "retries/exponential_backoff")]
    BackoffTimedFromSend,
}
