//! Finds the coverage that a sweep still lacks, for callers that choose the number of seeds as they go.

use sim_run::evidence::MessageRule;
use sim_text::words::{listed, many};

use super::SweepSummary;
use crate::verdict::VerdictReason;
use crate::verdict::VerdictReasonKind::{
    AssertionUnreached, LivenessNotSampled, PointMissed, TooFewSeeds,
};

impl SweepSummary {
    /// Whether a required coverage point, triggered fault or sample is missing, which further seeds could supply.
    pub fn lacks_coverage(&self) -> bool {
        let verdict = self.verdict();
        let mut reasons = verdict.reasons().iter().chain(verdict.remarks());
        reasons.any(|reason| matches!(reason.kind, PointMissed | TooFewSeeds | LivenessNotSampled))
            || verdict.reasons().iter().any(|reason| reason.kind == AssertionUnreached)
            || (!self.conditions.is_schedule_optional && self.unfired_triggers().next().is_some())
            || self.no_point_reached().is_some()
    }

    /// The names of the protocol's coverage points that no run reached.
    pub fn unreached_points(&self) -> Vec<&'static str> {
        let points = self.expectations.words.points.iter();
        let unreached = points.filter(|point| !self.reached.contains_key(*point));
        unreached.copied().collect()
    }

    /// Reports a swarm without clients that reached none of its protocol's coverage points. Nothing then shows that the
    /// nodes made progress.
    pub fn no_point_reached(&self) -> Option<VerdictReason> {
        let needs_point = matches!(self.conditions.messages, MessageRule::Required)
            && !self.expectations.has_clients
            && !self.expectations.words.points.is_empty()
            && self.broken_runs() == 0;
        (needs_point && self.reached.is_empty()).then(|| {
            PointMissed.with_text(format!(
                "no coverage point was reached in {}: the protocol declares {}; if it works without \
                 that, show its progress with a function under `sometimes` in `#[subject(…)]`",
                many(self.ran, "run"),
                listed(&self.unreached_points())
            ))
        })
    }
}
