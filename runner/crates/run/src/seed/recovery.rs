//! Measures the time from the end of a run's last fault until its service resumed.

use sim_core::Time;
use sim_core::internal::engine::Simulator;

use crate::measures::service::Recovery;
use crate::report::RunReport;
use crate::scenario::machines::Machines;

/// Measures from `calm`, the end of the last fault. With clients, the service resumes with the first success. Otherwise, it
/// resumes when all servers are ready, which only JSON and CSV report.
pub(super) fn measure(run: &dyn Simulator, machines: &Machines, calm: Time) -> Recovery {
    let resumed = match run.plan().clients.count {
        0 => all_ready(machines),
        _ => first_success(run, calm),
    };
    of_times(calm, resumed, run.now())
}

pub(super) fn of_times(calm: Time, resumed: Option<Time>, now: Time) -> Recovery {
    match resumed {
        Some(time) => Recovery::After(time.max(calm).since(calm)),
        None => Recovery::NotWithin(now.since(calm)),
    }
}

/// Adds the time for which the ending has waited, if the servers were not ready before that. See
/// [`Findings::readiness`](crate::findings::Findings::readiness).
pub(super) fn continue_into_ending(report: &mut RunReport, readiness: Option<(Time, bool)>) {
    if let (Some(Recovery::NotWithin(length)), Some((time, is_ready))) =
        (report.service.recovery, readiness)
    {
        let length = length.saturating_add(time.max(report.ended).since(report.ended));
        report.service.recovery =
            Some(if is_ready { Recovery::After(length) } else { Recovery::NotWithin(length) });
    }
}

fn all_ready(machines: &Machines) -> Option<Time> {
    let mut booted = machines.reports().filter(|(_, report)| report.boot.is_some());
    booted.try_fold(Time::ZERO, |latest, (_, report)| Some(latest.max(report.server.ready_since?)))
}

fn first_success(run: &dyn Simulator, from: Time) -> Option<Time> {
    let mut first = Time::MAX;
    run.operations(&mut |operation| {
        if let Some(ended) = operation.ended.filter(|it| it.time >= from && operation.is_success())
        {
            first = first.min(ended.time);
        }
    });
    (first < Time::MAX).then_some(first)
}
