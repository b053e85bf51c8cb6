//! Measures the runs of smoke tests as the requests of a scenario that has no clients.

use sim_core::Time;
use sim_core::internal::engine::Simulator;
use sim_probe::test_load::{SmokeOutcome, SmokeRun};

use super::{fault_period, recovery};
use crate::measures::outage::OutageMeter;
use crate::measures::service::{ClassCounts, RequestClass, RunService};
use crate::scenario::machines::Machines;

/// The runs of the smoke tests so far.
pub(super) struct SmokeRequests {
    runs: Vec<SmokeRun>,
    now: Time,
    /// A meter that has seen no request yet.
    meter: OutageMeter,
}

impl SmokeRequests {
    /// Returns `None` if the run has clients, or no smoke test.
    pub(super) fn of(run: &dyn Simulator, machines: &Machines) -> Option<Self> {
        let load = machines.load().filter(|load| load.smoke_length.is_some())?;
        (run.plan().clients.count == 0).then(|| Self {
            runs: load.smoke_runs.clone(),
            now: run.now(),
            meter: OutageMeter::of_run(run),
        })
    }

    /// Iterates over the start, the end and the class of each run that has ended.
    fn ended(&self) -> impl DoubleEndedIterator<Item = (Time, Time, RequestClass)> {
        self.runs.iter().filter_map(|run| {
            let (ended, outcome) = run.end?;
            let class = match outcome {
                SmokeOutcome::Passed => RequestClass::Succeeded,
                SmokeOutcome::Failed => RequestClass::Failed,
                SmokeOutcome::Killed => RequestClass::Unanswered,
            };
            Some((run.started, ended, class))
        })
    }

    /// Counts the requests, and finds their longest outage. Call this at the scheduled end.
    pub(super) fn measure(&self, service: &mut RunService) {
        service.requests = ClassCounts::default();
        self.ended().for_each(|(.., class)| service.requests.add(class));
        self.measure_outage(service);
    }

    /// Measures the fault of a table's row. Call this after the ending, in which the tests go on until they pass. `period`
    /// is the one at the scheduled end.
    pub(super) fn measure_fault(
        &self,
        period: &fault_period::FaultPeriod,
        service: &mut RunService,
    ) {
        self.measure_outage(service);
        service.during_fault = period.count(self.ended().map(|(_, ended, class)| (ended, class)));
        service.recovery = period.calm.map(|calm| {
            // A test that passes once and then fails again has not shown a recovery.
            let passes = self.ended().rev().take_while(|it| it.2 == RequestClass::Succeeded);
            let resumed = passes.map(|(_, ended, _)| ended).filter(|it| *it >= calm).min();
            recovery::of_times(calm, resumed, self.now)
        });
    }

    fn measure_outage(&self, service: &mut RunService) {
        let mut meter = self.meter.clone();
        for SmokeRun { started, end } in &self.runs {
            let has_passed = end.is_some_and(|(_, outcome)| outcome == SmokeOutcome::Passed);
            meter.add(*started, end.map_or(self.now, |(time, _)| time), has_passed);
        }
        let passes = self.ended().filter(|(.., class)| *class == RequestClass::Succeeded);
        let lengths = Vec::from_iter(passes.map(|(started, ended, _)| ended.since(started)));
        service.outages = meter.finish(&lengths);
        // A script can take seconds, so its usual length must not hide a failure.
        let has_failed = self.ended().any(|(.., class)| class != RequestClass::Succeeded);
        service.smoke_latencies = Some(if has_failed { Vec::new() } else { lengths });
    }
}
