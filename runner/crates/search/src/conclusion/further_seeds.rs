//! Completes the evidence of a single seed.
//!
//! After a fix, people run the seed that failed. One run of a swarm seldom checks every property, and most are too short
//! to show that the system works. Excusing that would let a dead system pass, so the following seeds supply the rest.

use std::ops::ControlFlow;

use sim_text::words::many;

use super::{Reruns, Sweep};
use crate::budget::TimeBudget;
use crate::sweep::{SummaryDetail, SweepEvent, SweepSettings, within};
use crate::verdict::VerdictReasonKind::FurtherSeeds;
use crate::verdict::summary::SweepSummary;
use crate::verdict::{VerdictKind, VerdictReason};

const MAX_SEEDS: u64 = 200;
/// A run of a real server takes seconds.
const MAX_NATIVE_SEEDS: u64 = 20;

impl Sweep<'_> {
    /// Extends the summary of one inconclusive seed if that makes it pass, and returns a remark about the attempt.
    ///
    /// The failure of a later seed is only mentioned, because it says nothing about the seed that was asked for.
    pub(super) fn add_further_seeds(
        &self,
        summary: &mut SweepSummary,
        (settings, budget, reruns, detail): (
            &SweepSettings<'_>,
            TimeBudget,
            &Reruns,
            SummaryDetail,
        ),
        on_event: &mut dyn FnMut(&SweepSummary, SweepEvent<'_>) -> ControlFlow<()>,
    ) -> Option<VerdictReason> {
        let applies =
            self.may_add_seeds && summary.ran == 1 && self.scenario.drawn_sizes().is_some();
        if !applies || !only_lacks_evidence(summary) {
            return None;
        }
        let seed = summary.seeds.start;
        let most = if self.scenario.runs_natively() { MAX_NATIVE_SEEDS } else { MAX_SEEDS };
        let settings = SweepSettings { seeds: seed..seed.saturating_add(most), ..*settings };
        let (mut longer, _) = within(
            budget,
            (reruns, Vec::new()),
            self.scenario,
            &settings,
            detail,
            |longer, event| match event {
                SweepEvent::Counted(_) if only_lacks_evidence(longer) => ControlFlow::Continue(()),
                SweepEvent::Counted(_) => ControlFlow::Break(()),
                SweepEvent::Overdue(_) | SweepEvent::Waits(_) => on_event(summary, event),
            },
        );
        longer.seeds.end = seed + longer.ran;
        let added = many(longer.ran.checked_sub(1)?, "more seed");
        let text = if longer.verdict().kind() == VerdictKind::Passed {
            *summary = longer;
            format!("seed {seed} violated nothing, and {added} ran to check what it could not")
        } else if longer.has_failed() {
            format!("seed {seed} violated nothing, but seed {} fails", longer.seeds.end - 1)
        } else {
            format!("seed {seed} violated nothing, but does not pass with {added} either")
        };
        Some(FurtherSeeds.with_text(text))
    }
}

fn only_lacks_evidence(summary: &SweepSummary) -> bool {
    summary.broken_runs() == 0
        && summary.undecided.is_empty()
        && summary.verdict().kind() == VerdictKind::Inconclusive
}
