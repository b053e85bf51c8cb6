//! Names the next seed for each kind of run that a short sweep of a swarm lacks.

use sim_scenario::SeedPattern;

use crate::verdict::summary::SweepSummary;
use crate::verdict::sweep_verdict::SEEDS_FOR_LIVENESS;
use crate::verdict::{VerdictReason, VerdictReasonKind};

impl SweepSummary {
    /// Explains why a short sweep has not checked a property that only the runs with a calm phase check.
    pub(super) fn why_liveness_was_not_sampled(&self) -> String {
        let next = self.next_seed(self.conditions.run_kinds.liveness);
        let next = next.map(|seed| format!(" (the next is seed {seed})")).unwrap_or_default();
        format!(
            "`swarm: all` checks it on only some seeds; run at least {SEEDS_FOR_LIVENESS} seeds{next}"
        )
    }

    pub(super) fn remarks_on_missing_runs(&self) -> impl Iterator<Item = VerdictReason> {
        let kinds = self.conditions.run_kinds;
        let named = [
            (kinds.calm, "a calm run, with at most two faults"),
            (kinds.busy, "a busy run, with many requests"),
            (kinds.long_fault, "a fault of over 10s"),
            (kinds.aimed, "crashes that are aimed at rare steps"),
        ];
        named.into_iter().filter_map(|(kind, name)| {
            let text = format!("no seed had {name}; the next is seed {}", self.next_seed(kind)?);
            Some(VerdictReasonKind::MissingKindOfRun.with_text(text))
        })
    }

    fn next_seed(&self, kind: Option<SeedPattern>) -> Option<u64> {
        kind?.next_if_missing(&(self.seeds.start..self.seeds.start + self.ran))
    }
}
