//! Derives durations from a scenario's settings.

use sim_core::Duration;
use sim_core::chance::DelayDistribution;
use sim_core::internal::plan::Plan;

/// Scales a duration by a percentage.
pub(crate) const fn percent(length: Duration, percent: u64) -> Duration {
    Duration::from_nanos((length.as_nanos() / 100).saturating_mul(percent))
}

/// Returns a delay that at most 1 % of the draws exceed.
#[must_use]
pub fn slow_case(delay: DelayDistribution) -> Duration {
    match delay {
        DelayDistribution::Exponential { mean, max } => percent(mean, 500).min(max),
        DelayDistribution::LogNormal { p99, max, .. } => p99.min(max),
        _ => delay.longest(),
    }
}

/// Returns how long a run continues after its clients have stopped.
pub(crate) fn time_after_load(plan: &Plan) -> Duration {
    plan.end.since(plan.clients.until.min(plan.end))
}

/// Returns how long the load of Linux programs keeps its pace on each side of a rest or a slow period. `gap` is the longest time
/// between two requests of a client, so that a request that times out is followed by another one.
#[must_use]
pub fn rest_margin(gap: Duration) -> Duration {
    gap.saturating_add(gap).max(Duration::from_secs(5))
}
