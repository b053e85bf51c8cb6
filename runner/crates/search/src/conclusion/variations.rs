//! Adds the variations of a regression to its verdict.

use std::sync::atomic::Ordering;

use sim_scenario::ScenarioErrors;
use sim_scenario::regression::RegressionSettings;
use sim_text::words::many;

use super::{Conclusion, DerivedScenario, Sweep};
use crate::budget::TimeBudget;
use crate::shrink::{EvidenceSource, RegressionResult, RegressionSweep, Variation};
use crate::sweep::{SummaryDetail, SweepEvent};
use crate::verdict::VerdictReasonKind::{
    Budget, Interrupted, NoViolation, Nondeterministic, Variations,
};
use crate::verdict::summary::SweepSummary;
use crate::verdict::{Verdict, VerdictKind};

/// Which variations follow a scenario's own seeds.
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub enum VariationPolicy {
    /// Those of its `regression` section.
    Written,
    /// The same or, without that section, this many further seeds.
    WrittenOrSeeds(u32),
    /// None, because the user has asked for one seed with this option.
    SkippedBy(&'static str),
}

impl Sweep<'_> {
    /// Runs the variations, unless the scenario's own seeds have failed. One that fails replaces the `conclusion`.
    pub(super) fn with_variations(
        &self,
        mut conclusion: Conclusion,
        (budget, detail): (TimeBudget, SummaryDetail),
        on_wait: &mut dyn FnMut(&SweepSummary, SweepEvent<'_>),
    ) -> Result<Conclusion, ScenarioErrors> {
        let counted = |count: u32| many(count.into(), "variation");
        let (written, verdict) = (self.scenario.regression().cloned(), &mut conclusion.verdict);
        let settings = match self.variations {
            VariationPolicy::Written => written,
            VariationPolicy::WrittenOrSeeds(count) => {
                written.or_else(|| Some(RegressionSettings::of_seeds(count)))
            }
            VariationPolicy::SkippedBy(option) => {
                verdict.add_remarks(written.filter(|it| it.variations > 0).map(|it| {
                    Variations.with_text(format!(
                        "{option} skips {} of this regression",
                        counted(it.variations)
                    ))
                }));
                None
            }
        };
        // An edit that keeps the bug can make the exact case inconclusive, for example by removing a pinned message.
        let is_open = matches!(verdict.kind(), VerdictKind::Passed | VerdictKind::Inconclusive);
        let Some(settings) = settings.filter(|_| is_open) else { return Ok(conclusion) };
        let mut sweep =
            RegressionSweep::new(self.catalogue, (self.source, self.scenario), &settings)?;
        // A correction can move an acknowledgement beyond a fixed fault, so that the exact case has nothing to check.
        sweep.seeks_evidence =
            self.scenario.regression().is_some() && verdict.only_lacks_evidence();
        match sweep.run(self.settings.jobs, budget, self.settings.stop)? {
            RegressionResult::Violated(variation) => {
                return Ok(self.conclude_variation(*variation, detail, on_wait));
            }
            RegressionResult::Undecided(why) => verdict.prevent_pass(Variations.with_text(why)),
            RegressionResult::Held { count: 0, .. } => {}
            RegressionResult::Held { count, evidence } => {
                if let Some(source) = evidence {
                    let source = match source {
                        EvidenceSource::Variation(number) => format!("variation {number}"),
                        EvidenceSource::WithoutFaults => "a run without faults".into(),
                    };
                    verdict.accept_evidence(NoViolation.with_text(format!(
                        "no violation; {source} checked what the exact case could not"
                    )));
                }
                let text = format!("no violation in {} of this regression", counted(count));
                verdict.add_remarks([Variations.with_text(text)]);
            }
            RegressionResult::Stopped(count) if self.settings.stop.load(Ordering::Relaxed) => {
                *verdict = Verdict::interrupted(vec![
                    Interrupted.with_text(format!("after {}", counted(count))),
                ]);
            }
            RegressionResult::Stopped(count) => {
                let text = format!(
                    "stopped by --budget after {count} of {}",
                    counted(settings.variations)
                );
                verdict.prevent_pass(Budget.with_text(text));
            }
        }
        Ok(conclusion)
    }

    fn conclude_variation(
        &self,
        Variation { number, mut source, scenario, .. }: Variation,
        detail: SummaryDetail,
        on_wait: &mut dyn FnMut(&SweepSummary, SweepEvent<'_>),
    ) -> Conclusion {
        let selection = self.scenario.regression().map(|_| format!("regression.only={number}"));
        source.overrides.extend(selection);
        let seeds = scenario.seeds();
        let derived = DerivedScenario { source, scenario, variation: Some(number) };
        let mut conclusion = self.conclude_derived(derived, seeds, detail, on_wait);
        if conclusion.verdict.kind() == VerdictKind::Passed {
            let text = format!("two runs of variation {number} differ");
            conclusion.verdict.prevent_pass(Nondeterministic.with_text(text));
        }
        conclusion
    }
}
