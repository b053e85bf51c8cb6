//! Finds the period from a run's first fault to the end of its last, and counts the requests that ended in it.
//!
//! A client that waits for a reply sends nothing else, so a system that hangs receives few requests. Among those of a whole
//! run, they would hardly show.

use std::ops::Range;

use sim_core::Time;
use sim_core::internal::engine::Simulator;

use crate::measures::service::{ClassCounts, RequestClass};
use crate::scenario::machines::Machines;

/// When a run had faults.
pub(super) struct FaultPeriod {
    /// A fault that has no end lasts as long as the run. This is `None` if the run had no fault.
    times: Option<Range<Time>>,
    /// The end of the last fault. This is `None` if the run had none, or stopped before that was over.
    pub(super) calm: Option<Time>,
}

impl FaultPeriod {
    /// Call this at the scheduled end.
    pub(super) fn of(run: &dyn Simulator, machines: &Machines) -> Self {
        let end = end(run, machines);
        Self {
            times: start(run).map(|start| start..end.filter(|it| *it > start).unwrap_or(Time::MAX)),
            calm: end.filter(|calm| *calm < run.now() && !run.has_lasting_fault()),
        }
    }

    /// Whether `time` precedes the first fault.
    pub(super) fn begins_after(&self, time: Time) -> bool {
        self.times.as_ref().is_none_or(|times| time < times.start)
    }

    /// Returns the time from the first fault to the end of the last one.
    pub(super) fn times(&self) -> Option<Range<Time>> {
        self.times.clone()
    }

    /// Counts the requests that ended during the faults, if there were any. Each is given by its end and its class.
    pub(super) fn count(
        &self,
        requests: impl IntoIterator<Item = (Time, RequestClass)>,
    ) -> Option<ClassCounts> {
        let (times, mut counts) = (self.times.as_ref()?, ClassCounts::default());
        let during = requests.into_iter().filter(|(ended, _)| times.contains(ended));
        during.for_each(|(_, class)| counts.add(class));
        Some(counts)
    }

    /// Like [`count`](Self::count), for the requests of the clients.
    pub(super) fn count_clients(&self, run: &dyn Simulator) -> Option<ClassCounts> {
        let mut requests = Vec::new();
        run.operations(&mut |operation| {
            let ended = operation.ended.filter(|_| operation.script_line.is_none());
            requests.extend(ended.map(|it| it.time).zip(RequestClass::of(operation)));
        });
        self.count(requests)
    }
}

/// Returns the time at which the last fault ended, or a server that an action had stopped started again.
fn end(run: &dyn Simulator, machines: &Machines) -> Option<Time> {
    let restarts = machines.reports().filter_map(|(_, report)| report.server.restarted);
    Some(restarts.fold(run.plan().last_fault(), Time::max)).filter(|end| *end > Time::ZERO)
}

/// Returns the time of the first fault. In a row of a table, a line of the script is an action that stops a server.
fn start(run: &dyn Simulator) -> Option<Time> {
    let mut first = run.plan().faults.iter().map(|fault| fault.at).min();
    run.operations(&mut |operation| {
        if operation.script_line.is_some() {
            first = first.into_iter().chain([operation.invoked.time]).min();
        }
    });
    first
}
