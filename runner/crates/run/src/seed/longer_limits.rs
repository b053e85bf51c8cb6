//! Finds out whether a run that missed a default time limit would meet a longer one, by trying it.

use sim_core::Duration;
use sim_core::history::Outcome;
use sim_core::internal::check::builtin;
use sim_scenario::rules::{DefaultLimit, LimitSetting};

use crate::scenario::{RunSetup, RunnableScenario};
use crate::seed::seed_runner::SeedRunner;

impl RunnableScenario {
    /// Returns `limit` with only the settings that `seed` needs to pass, or `None` if it fails with all of them.
    #[must_use]
    pub fn sufficient_limit(&self, seed: u64, limit: &DefaultLimit) -> Option<DefaultLimit> {
        let mut deadlines = limit.clone();
        deadlines.settings.retain(|setting| !matches!(setting, LimitSetting::Timeout(_)));
        let mut candidates = vec![deadlines, limit.clone()];
        candidates.dedup();
        candidates.into_iter().find(|it| !it.settings.is_empty() && self.passes_with(seed, it))
    }

    fn passes_with(&self, seed: u64, limit: &DefaultLimit) -> bool {
        let mut runner = SeedRunner::new(self);
        runner.seek_only_violations();
        let (report, usual_timeout) = runner.run_with(seed, |setup| {
            let timeout = setup.inputs.plan.clients.timeout;
            limit.settings.iter().for_each(|setting| apply(*setting, limit, setup));
            timeout
        });
        // The ending only has a result if it is listed or fails.
        let has_held = match limit.property {
            builtin::STILL_WORKS => report.has_passed(),
            property => report.violated().is_none() && report.held().any(|it| it == property),
        };
        // A later deadline continues the same run. Another timeout changes it from the start, and so may avoid a bug by
        // chance. It only counts if a request needed it after the faults.
        let simulation = runner.simulation();
        let calm = simulation.plan().calm_from();
        let mut is_needed = simulation.plan().clients.timeout == usual_timeout;
        simulation.operations(&mut |operation| {
            let invoked = operation.invoked.time;
            is_needed |= invoked >= calm
                && matches!(operation.outcome, Outcome::Ok(_))
                && operation.ended.is_some_and(|end| end.time.since(invoked) > usual_timeout);
        });
        has_held && is_needed
    }
}

fn apply(setting: LimitSetting, limit: &DefaultLimit, setup: &mut RunSetup) {
    match setting {
        LimitSetting::Timeout(timeout) => {
            let plan = &mut setup.inputs.plan;
            plan.clients.timeout = timeout;
            plan.end = plan.end.saturating_add(timeout);
        }
        LimitSetting::Settling(length)
        | LimitSetting::Recovery(length)
        | LimitSetting::Expectation(length) => {
            postpone(limit.property, length.max(limit.length) - limit.length, setup);
        }
    }
}

/// Postpones the deadline of `property`, and those that follow it.
fn postpone(property: &str, by: Duration, setup: &mut RunSetup) {
    let lengthen = |limit: &mut Duration| *limit = limit.saturating_add(by);
    setup.ending.iter_mut().for_each(|ending| lengthen(&mut ending.limit));
    if property == builtin::STILL_WORKS {
        return;
    }
    setup.inputs.properties.iter_mut().filter_map(|it| it.within.as_mut()).for_each(lengthen);
    let plan = &mut setup.inputs.plan;
    plan.end = plan.end.saturating_add(by);
    if property == builtin::REPLY {
        plan.reply_within.iter_mut().for_each(lengthen);
        plan.clients.until = plan.clients.until.saturating_add(by);
    }
}
