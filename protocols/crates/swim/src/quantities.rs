//! Failure detector metrics, such as detection time, that can be measured over many runs.

use sim_protocol_parts::prelude::*;

use super::SwimSubject;

pub(super) const QUANTITIES: &[MetricDefinition<SwimSubject>] = &[
    MetricDefinition {
        name: "detection_time",
        about: "the time from a scheduled crash until another member suspects it, in whole periods",
        gauge: MeasurementFn::Lengths(detection_times),
    },
    MetricDefinition {
        name: "spreading_time",
        about: "the time from the first suspicion until all members that are up have heard of it",
        gauge: MeasurementFn::Lengths(spreading_times),
    },
    MetricDefinition {
        name: "load",
        about: "the number of messages that a member sends per period (200% means two)",
        gauge: MeasurementFn::Share(load),
    },
];

type Run = RunOf<SwimSubject>;

/// Returns the members that the scenario crashes permanently, with the time of each crash.
fn crashes(run: &Run) -> impl Iterator<Item = (NodeId, Time)> {
    let permanent = run.plan().faults.iter().filter(|fault| fault.until.is_none());
    let crashes = permanent.filter(|fault| fault.kind.category().is_crash_or_kill());
    crashes
        .flat_map(|fault| fault.kind.machines().iter().map(|machine| (NodeId(machine.0), fault.at)))
}

/// For each running node, yields the time at which it stopped believing that `member` is alive, or `None` if it still
/// believes so.
fn suspicion_times(run: &Run, member: NodeId) -> impl Iterator<Item = Option<Time>> {
    run.processes().map(move |other| other.views().get(&member).and_then(|view| view.doubted))
}

/// Returns the time taken to detect each crash, as a whole number of protocol periods. The time is measured from the
/// start of the first period after the crash. Periods start at the same time on all members.
fn detection_times(run: &Run) -> Vec<Duration> {
    let Some(period) = run.processes().next().map(|member| member.config.period.as_nanos().max(1))
    else {
        return Vec::new();
    };
    let detected = crashes(run).filter_map(|(member, at)| {
        let first = suspicion_times(run, member).flatten().min()?;
        let periods = (first.as_nanos() / period).saturating_sub(at.as_nanos().div_ceil(period));
        Some(Duration::from_nanos(periods * period))
    });
    detected.collect()
}

fn spreading_times(run: &Run) -> Vec<Duration> {
    let spread = crashes(run).filter_map(|(member, _)| {
        let suspicion_times: Option<Vec<Time>> = suspicion_times(run, member).collect();
        let suspicion_times = suspicion_times?;
        Some(suspicion_times.iter().max()?.since(*suspicion_times.iter().min()?))
    });
    spread.collect()
}

fn load(run: &Run) -> (u64, u64) {
    let periods =
        run.processes().map(|member| run.now().as_nanos() / member.config.period.as_nanos().max(1));
    (run.counters().sent, periods.sum())
}
