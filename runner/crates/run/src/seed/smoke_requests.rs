//! Measures the runs of smoke tests as the requests of a scenario that has no clients.

use std::ops::Range;

use sim_core::Time;
use sim_core::internal::engine::Simulator;
use sim_probe::test_load::{LASTING_PASSES, SmokeOutcome, SmokeRun};

use super::{fault_period, recovery};
use crate::measures::outage::{OutageMeter, is_slow};
use crate::measures::service::{ClassCounts, Recovery, RequestClass, RunService};
use crate::scenario::machines::Machines;

/// The runs of the smoke tests so far.
pub(super) struct SmokeRequests {
    runs: Vec<SmokeRun>,
    now: Time,
}

impl SmokeRequests {
    /// Returns `None` if the run has clients, or no smoke test.
    pub(super) fn of(run: &dyn Simulator, machines: &Machines) -> Option<Self> {
        let load = machines.load().filter(|load| load.smoke_length.is_some())?;
        (run.plan().clients.count == 0)
            .then(|| Self { runs: load.smoke_runs.clone(), now: run.now() })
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
        if let Some(counts) = &mut service.during_fault
            && period.times().is_some_and(|fault| self.has_hung_until_end(&fault))
        {
            counts.add(RequestClass::Unanswered);
        }
        service.recovery = period.calm.map(|calm| {
            // A test that passes once and then fails again has not shown a recovery.
            let passes = self.ended().rev().take_while(|it| it.2 == RequestClass::Succeeded);
            let resumed = passes.map(|(_, ended, _)| ended).filter(|it| *it >= calm).min();
            // The start-up has an ideal network, so its passes alone are no basis for a comparison.
            let has_basis = self.ended().any(|(_, ended, class)| {
                class == RequestClass::Succeeded && period.begins_after(ended)
            });
            match self.slowdown(calm).filter(|_| has_basis && resumed.is_some()) {
                Some(factor) => Recovery::Slow { factor, length: self.now.since(calm) },
                None => recovery::of_times(calm, resumed, self.now),
            }
        });
    }

    /// Whether the run at the end of the fault had been waiting for much longer than any that passed during it. A script may
    /// have no timeout, so a service that hangs throughout would otherwise have no failure.
    fn has_hung_until_end(&self, fault: &Range<Time>) -> bool {
        let is_in_progress = |run: &&SmokeRun| {
            run.started < fault.end && run.end.is_none_or(|(ended, _)| ended >= fault.end)
        };
        let Some(run) = self.runs.iter().find(is_in_progress) else { return false };
        let passes = self
            .ended()
            .filter(|(_, ended, class)| *class == RequestClass::Succeeded && fault.contains(ended));
        let longest = passes.map(|(started, ended, _)| ended.since(started)).max();
        let wait = fault.end.min(self.now).since(run.started);
        is_slow(wait.as_nanos(), &[run.usual_length.max(longest.unwrap_or_default())])
    }

    /// Returns how many times as long as usual a test takes, if its last pass is slow, and so are most of its latest ones.
    fn slowdown(&self, calm: Time) -> Option<u64> {
        let of_test = |test: usize| {
            let runs = self.runs.iter().rev().filter(|it| it.test == test && it.started >= calm);
            let passes = runs.filter_map(|run| {
                let (ended, _) = run.end.filter(|(_, it)| *it == SmokeOutcome::Passed)?;
                Some((ended.since(run.started).as_nanos(), run.usual_length))
            });
            let mut passes = Vec::from_iter(passes.take(LASTING_PASSES));
            let (last, usual) = *passes.first()?;
            passes.sort_unstable();
            let (median, _) = passes[(passes.len() - 1) / 2];
            is_slow(last.min(median), &[usual]).then(|| median / usual.as_nanos().max(1))
        };
        (0..=self.runs.iter().map(|run| run.test).max()?).filter_map(of_test).max()
    }

    fn measure_outage(&self, service: &mut RunService) {
        let mut meter = OutageMeter::default();
        let has_passed = |run: &SmokeRun| matches!(run.end, Some((_, SmokeOutcome::Passed)));
        // A test is repeated until it passes, so all of those runs are one request.
        for attempts in self.runs.split_inclusive(has_passed) {
            let (first, last) = (&attempts[0], &attempts[attempts.len() - 1]);
            let pass = last.end.filter(|_| has_passed(last));
            meter.add(first.started, pass.map_or(self.now, |(time, _)| time), pass.is_some());
        }
        let passes = self.ended().filter(|(.., class)| *class == RequestClass::Succeeded);
        let lengths = Vec::from_iter(passes.map(|(started, ended, _)| ended.since(started)));
        service.outages = meter.finish(&lengths);
        // A script can take seconds, so its usual length must not hide a failure.
        let has_failed = self.ended().any(|(.., class)| class != RequestClass::Succeeded);
        service.smoke_latencies = Some(if has_failed { Vec::new() } else { lengths });
    }
}
