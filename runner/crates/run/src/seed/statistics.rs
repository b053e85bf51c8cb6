//! Takes the fingerprint, counters and measurements of a run at its scheduled end, before the ending can change them.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use sim_core::Time;
use sim_core::history::Outcome as OperationOutcome;
use sim_core::internal::engine::{OperationView, Simulator};
use sim_core::internal::events::Observer;

use crate::evidence::EvidenceMeter;
use crate::measures::availability::AvailabilityMeter;
use crate::measures::extent::Extent;
use crate::measures::operations::OperationStats;
use crate::measures::outage::OutageMeter;
use crate::measures::round_trips::RoundTripRecorder;
use crate::measures::service::{RequestClass, RunService};
use crate::measures::throughput::{Throughput, ThroughputMeter};
use crate::measures::usage::MachineUsage;
use crate::report::ending::EndingReport;
use crate::report::{DetectionPoint, RunReport};
use crate::scenario::RunnableScenario;
use crate::scenario::fault_windows::{self, FaultWindow, WindowMeter};
use crate::scenario::machines::Machines;
use crate::seed::meter::{Fact, QuantitySource, RunMeasurements};
use crate::seed::smoke_requests::SmokeRequests;

/// Measures the runs of one scenario.
pub(crate) struct Statistics<'a> {
    scenario: &'a RunnableScenario,
    /// A reader for each quantity that the scenario measures.
    meters: Vec<QuantitySource>,
    fault_windows: Vec<FaultWindow>,
    round_trips: Rc<RefCell<RoundTripRecorder>>,
}

impl<'a> Statistics<'a> {
    pub(crate) fn new(scenario: &'a RunnableScenario) -> Self {
        let measure = scenario.settings().measure.iter();
        Self {
            scenario,
            meters: measure.map(|name| QuantitySource::of(name, &scenario.metadata)).collect(),
            fault_windows: fault_windows::of(scenario),
            round_trips: Rc::default(),
        }
    }

    /// Returns a function that resets the observer for a run and returns it, if a measurement needs one.
    pub(crate) fn observers(&self) -> impl Fn() -> Option<Box<dyn Observer>> + use<> {
        let is_needed = self.meters.iter().any(|meter| matches!(meter, QuantitySource::RoundTrips));
        let recorder = is_needed.then(|| Rc::clone(&self.round_trips));
        move || {
            let recorder = recorder.clone()?;
            recorder.take();
            Some(Box::new(recorder))
        }
    }

    /// Whether runs must measure the time from the end of their faults until the service resumed.
    pub(crate) fn measures_recovery(&self) -> bool {
        self.scenario.rules().facts_from.is_some()
            || self.meters.iter().any(|meter| matches!(meter, QuantitySource::Fact(Fact::Recovery)))
    }

    /// Completes the measurements of a run. Call this after its ending.
    pub(crate) fn finish(&self, machines: &Machines, report: &mut RunReport) {
        let is_row = self.scenario.rules().facts_from.is_some();
        for (index, meter) in self.meters.iter().enumerate() {
            if let QuantitySource::Fact(fact) = meter {
                report.readings[index] = fact.read(report, is_row);
            }
        }
        if is_row && self.scenario.scenario.kind().is_linux() {
            let unused = machines.reports().filter(|(_, it)| it.is_unused);
            let unused_services = unused.map(|(node, _)| node.0).collect();
            let has_disk_error = machines.reports().any(|(_, it)| it.has_had_disk_error);
            report.service.usage = Some(MachineUsage { unused_services, has_disk_error });
        }
    }

    /// Returns a report that has the statistics of a run, but no results yet.
    pub(crate) fn measure(
        &self,
        simulation: &dyn Simulator,
        machines: &Machines,
        seed: u64,
    ) -> RunReport {
        let mut evidence = EvidenceMeter::new(self.scenario.metadata.operations);
        let mut windows = WindowMeter::new(&self.fault_windows);
        let (operations, throughput, mut service) =
            operations(simulation, self.scenario.rules().facts_from, &mut evidence, &mut windows);
        if let Some(smoke) = SmokeRequests::of(simulation, machines) {
            smoke.measure(&mut service);
        }
        if self.scenario.settings().swarm.is_some() {
            service.extent = Extent::of_run(simulation, self.scenario.metadata.runs_programs);
        }
        let round_trips = self.round_trips.borrow().round_trips();
        let known = RunMeasurements { operations: &operations, round_trips };
        let (time, event) = (simulation.now(), simulation.counters().events);
        RunReport {
            seed,
            fingerprint: simulation.fingerprint(),
            ended: time,
            counters: simulation.counters().clone(),
            readings: self.meters.iter().map(|meter| meter.read(simulation, &known)).collect(),
            operations,
            service,
            throughput,
            met_faults: windows.finish(),
            evidence: evidence.finish(),
            detected: DetectionPoint { time, event, machine: None },
            results: Vec::new(),
            warnings: Vec::new(),
            taken: Vec::new(),
            late_clients: BTreeMap::new(),
            offenders: Vec::new(),
            failed_control_run: None,
            ending: EndingReport::default(),
            culprit: None,
            signature: None,
            coverage: None,
        }
    }
}

/// Collects all statistics about the clients' operations in one pass, in the order in which they were requested. The facts
/// only cover the workload from `facts_from` on, if that is set.
fn operations(
    simulation: &dyn Simulator,
    facts_from: Option<Time>,
    evidence: &mut EvidenceMeter<'_>,
    windows: &mut WindowMeter<'_>,
) -> (OperationStats, Throughput, RunService) {
    let (mut replies, mut service) = (Meters::new(simulation), RunService::default());
    let (mut outage, end) = (OutageMeter::of_run(simulation), simulation.now());
    simulation.operations(&mut |operation| {
        let has_reply = matches!(operation.outcome, OperationOutcome::Ok(_));
        let ended = operation.ended.map_or(end, |it| it.time);
        evidence.add(operation);
        windows.add(operation.invoked.time, ended);
        replies.add(operation, operation.is_answered(), has_reply);
        if facts_from
            .is_some_and(|it| operation.invoked.time < it || operation.script_line.is_some())
        {
            return;
        }
        outage.add(operation.invoked.time, ended, operation.is_success());
        let Some(class) = RequestClass::of(operation) else {
            service.requests.pending += 1;
            return;
        };
        service.requests.add(class);
        if has_reply != operation.is_success() {
            service.exceptions.push(operation.id);
        }
    });
    if !service.exceptions.is_empty() {
        let mut successes = Meters::new(simulation);
        simulation.operations(&mut |it| successes.add(it, it.is_success(), it.is_success()));
        service.successes = Some(Box::new(successes.finish(simulation)));
    }
    let (operations, throughput) = replies.finish(simulation);
    let successes = service.successes.as_ref().map_or(&operations, |own| &own.0);
    service.outages = outage.finish(&successes.latencies);
    (operations, throughput, service)
}

/// Measures the latency, availability and throughput of one run.
struct Meters {
    operations: OperationStats,
    availability: AvailabilityMeter,
    throughput: ThroughputMeter,
}

impl Meters {
    fn new(simulation: &dyn Simulator) -> Self {
        Self {
            operations: OperationStats::default(),
            availability: AvailabilityMeter::default(),
            throughput: ThroughputMeter::new(&simulation.plan().clients, simulation.now()),
        }
    }

    #[inline(always)]
    fn add(&mut self, operation: &OperationView<'_>, is_served: bool, has_latency: bool) {
        let ended = operation.ended.map(|ended| ended.time);
        self.availability.add(operation.invoked.time, ended, is_served);
        self.throughput.add(operation.invoked.time, ended, is_served);
        match (&operation.outcome, ended.filter(|_| has_latency)) {
            (_, Some(ended)) => self.operations.latencies.push(ended.since(operation.arrived)),
            (OperationOutcome::Refused, None) => self.operations.refused += 1,
            (_, None) => self.operations.unknown += 1,
        }
    }

    fn finish(mut self, simulation: &dyn Simulator) -> (OperationStats, Throughput) {
        let (latencies, load_end) = (&self.operations.latencies, simulation.plan().clients.until);
        self.operations.served = self.availability.finish(latencies, load_end, simulation.now());
        (self.operations, self.throughput.finish())
    }
}
