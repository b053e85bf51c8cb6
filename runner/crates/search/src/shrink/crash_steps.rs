//! Keeps mid-step crashes at their original times while a scenario is being shrunk. A schedule identifies the step to
//! interrupt by number, so the number must be updated when earlier events are removed.

use sim_core::Time;
use sim_yaml::{Node, scalar};

use super::draft::CandidateScenario;
use super::oracle::CandidateTester;

/// The mid-step crashes of a schedule, in chronological order.
pub(super) struct MidStepCrashes(Vec<ScheduledCrash>);

/// A crash that the schedule places in the middle of a step.
struct ScheduledCrash {
    node: String,
    /// The name of the interrupted step in the schedule, such as `Vote#2`.
    step: String,
    /// The time of the step. If the node took several steps at that time, `rank` is this step's zero-based index among
    /// them.
    at: Time,
    rank: usize,
}

impl MidStepCrashes {
    /// Finds the time of each scheduled crash by running the scenario. Returns `None` if there are no such crashes.
    pub(super) fn of(oracle: CandidateTester<'_>, draft: &CandidateScenario) -> Option<Self> {
        let crashes: Vec<(&str, &str)> = draft.list("schedule").iter().filter_map(crash).collect();
        if crashes.is_empty() {
            return None;
        }
        let steps = oracle.load(draft)?.spell_out(draft.seed).steps;
        let mut found: Vec<ScheduledCrash> = Vec::new();
        for (node, step) in crashes {
            let place =
                steps.iter().position(|start| (&*start.node, &*start.step) == (node, step))?;
            let at = steps[place].at;
            let rank =
                steps[..place].iter().filter(|start| start.node == node && start.at == at).count();
            found.push(ScheduledCrash { node: node.into(), step: step.into(), at, rank });
        }
        found.sort_by_key(|crash| crash.at);
        Some(Self(found))
    }

    /// Updates the step numbers of the crashes in a shrunk scenario, so that each crash still happens at its original
    /// time. Returns `None` if no number needs to change, or if one of the steps no longer exists.
    pub(super) fn renumbered(
        &self,
        oracle: CandidateTester<'_>,
        draft: &CandidateScenario,
    ) -> Option<CandidateScenario> {
        let (mut crashes, others): (Vec<Node>, Vec<Node>) =
            draft.list("schedule").iter().cloned().partition(|entry| crash(entry).is_some());
        let unaffected_until = self.first_displaced(oracle, draft);
        let mut schedule = others;
        let mut is_other = false;
        for ScheduledCrash { node, step, at, rank } in &self.0 {
            if oracle.deadline.is_over() {
                return None;
            }
            let is_same = |entry: &Node| crash(entry) == Some((node.as_str(), step.as_str()));
            let Some(place) = crashes.iter().position(is_same) else { continue };
            let mut entry = crashes.remove(place);
            if *at < unaffected_until {
                schedule.push(entry);
                continue;
            }
            // A crash changes the steps that follow it, so rerun the scenario with all earlier crashes already
            // scheduled.
            let recounted = draft.with_list("schedule", schedule.clone());
            let steps = oracle.load(&recounted)?.spell_out(draft.seed).steps;
            let now =
                steps.iter().filter(|start| start.node == *node && start.at == *at).nth(*rank)?;
            is_other |= now.step != *step;
            entry.get_mut("when")?.set("step", Some(scalar(now.step.as_str())));
            schedule.push(entry);
        }
        is_other.then(|| draft.with_list("schedule", schedule))
    }

    /// Returns a time before which all crashes of `draft` happen in their original steps. Finding it takes one run,
    /// and saves one for each of those crashes.
    fn first_displaced(&self, oracle: CandidateTester<'_>, draft: &CandidateScenario) -> Time {
        let kept: Vec<(&str, &str)> = draft.list("schedule").iter().filter_map(crash).collect();
        // With only one or two crashes, the extra run costs about as much time as it saves.
        let Some(scenario) = (kept.len() > 2).then(|| oracle.load(draft)).flatten() else {
            return Time::ZERO;
        };
        let steps = scenario.spell_out(draft.seed).steps;
        let displaced =
            self.0.iter().filter(|it| kept.contains(&(&it.node, &it.step))).filter_map(|crash| {
                let of_node = || steps.iter().filter(|start| start.node == crash.node);
                let original = of_node().filter(|start| start.at == crash.at).nth(crash.rank);
                let actual = of_node().find(|start| start.step == crash.step);
                let earliest = actual.map_or(crash.at, |start| start.at.min(crash.at));
                original.is_none_or(|start| start.step != crash.step).then_some(earliest)
            });
        displaced.min().unwrap_or(Time::MAX)
    }
}

/// Returns the node and the step of a schedule entry, if the entry is a crash.
fn crash(entry: &Node) -> Option<(&str, &str)> {
    Some((entry.get("crash")?.text()?, entry.get("when")?.get("step")?.text()?))
}
