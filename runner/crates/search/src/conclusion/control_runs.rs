//! Reports the violation of a control run like that of any other run.

use sim_scenario::ScenarioSource;

use super::{Conclusion, DerivedScenario, Sweep};
use crate::sweep::{SummaryDetail, SweepEvent};
use crate::verdict::summary::SweepSummary;
use crate::verdict::{VerdictKind, VerdictReasonKind};

impl Sweep<'_> {
    /// If a control run has left the sweep inconclusive, runs it as an ordinary scenario. A violation replaces the
    /// `conclusion`. A program that may have hung, but need not have, leaves it as it is.
    pub(super) fn with_control_run(
        &self,
        conclusion: Conclusion,
        detail: SummaryDetail,
        on_wait: &mut dyn FnMut(&SweepSummary, SweepEvent<'_>),
    ) -> Conclusion {
        let is_open = conclusion.verdict.kind() == VerdictKind::Inconclusive
            && conclusion.difference().is_none()
            && conclusion.derived.is_none();
        let Some((seed, end)) = conclusion.summary.failed_control_run.filter(|_| is_open) else {
            return conclusion;
        };
        let standalone = match self.scenario.drawn_sizes() {
            Some(_) => self.scenario.as_scenario(&self.source.text, seed, None),
            None => self.source.text.clone(),
        };
        let source = self.source.without_faults_after(&standalone, end);
        let prepared = source.map(ScenarioSource::without_warnings).and_then(|source| {
            Ok(DerivedScenario {
                scenario: self.catalogue.prepare(&source)?,
                source,
                variation: None,
            })
        });
        // The doubt remains if the scenario is invalid without its later faults, so the sweep cannot pass.
        let Ok(control) = prepared else { return conclusion };
        let mut replacement = self.conclude_derived(control, seed..seed + 1, detail, on_wait);
        if replacement.verdict.kind() != VerdictKind::Failed {
            return conclusion;
        }
        replacement.verdict.add_remarks([VerdictReasonKind::ControlRun.with_text(format!(
            "this is a control run: seed {seed} without its faults and actions after {end}, which hid the violation; if the \
             system or its test needs them by design, set `config.control_runs: none`"
        ))]);
        replacement
    }
}
