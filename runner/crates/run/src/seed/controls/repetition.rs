//! Repeats a run up to a given time, and then ends its faults.

use sim_core::internal::check::Violation;
use sim_core::internal::engine::Continuation;
use sim_core::internal::fault::FaultKind;
use sim_core::internal::{EndingStep, ProcessStatus};
use sim_core::{MachineId, Time};

use crate::ending::prober::Stopped;
use crate::ending::{Ending, EndingRule, Results};
use crate::process::watch;
use crate::scenario::{RunSetup, RunnableScenario};

/// The results of a control run, which checks no property.
pub(super) struct NoResults;

impl Results for NoResults {
    fn check_again(&mut self, _: &mut dyn Continuation, _: Option<String>) -> bool {
        true
    }

    fn needs_reads(&self) -> bool {
        false
    }
}

/// Runs programs again up to the scheduled end `end`, and lets `work` drive the ending from there.
///
/// # Errors
/// Returns the violation or limit that stops the run, if there is one. Otherwise the run has only reached the time after which
/// the command has no use for it.
pub(super) fn repeat<T>(
    scenario: &RunnableScenario,
    rule: &EndingRule,
    end: Time,
    work: impl Fn(&mut Ending<'_>) -> Result<T, Stopped>,
) -> Result<T, Option<Violation>> {
    let shorten = |setup: &mut RunSetup| setup.inputs.plan.end = end;
    scenario.hidden_session(rule.seed, shorten, |run, machines| {
        watch::resume(run);
        if run.violation().is_none() {
            let results = &mut NoResults;
            let ending = &mut Ending::new(scenario, rule, (run, machines), results);
            if let Ok(result) = end_faults(ending).and_then(|()| work(ending)) {
                return Ok(result);
            }
        }
        Err(run.violation().cloned())
    })
}

/// Returns the last instant that a control run shares with the original run. An earlier one could leave out the fault that has
/// caused a hang.
pub(super) const fn just_before(interruption: Time) -> Time {
    Time::from_nanos(interruption.as_nanos().saturating_sub(1))
}

/// Begins the part of a control run that has neither faults nor actions.
fn end_faults(Ending { prober, machines, rule, .. }: &mut Ending<'_>) -> Result<(), Stopped> {
    machines.order(|orders| (orders.are_protected, orders.are_awaited) = (true, true));
    // An ending cancels all later faults, but the program may be waiting for a node that joins late.
    let late = prober.run.plan().late.iter().map(|node| MachineId(node.0));
    let absent = late.filter(|machine| prober.run.status(*machine) == ProcessStatus::Absent);
    let starts =
        absent.map(|it| EndingStep::Inject(FaultKind::Start { machines: vec![it] })).collect();
    prober.begin()?;
    prober.take_steps(starts)?;
    prober.end_all_faults(rule)?;
    rule.fallback_delay.map_or(Ok(()), |delay| prober.set_delays(delay))
}
