//! Takes the fingerprint, counters and measurements of a run at its scheduled end, before the ending can change them.

use std::cell::RefCell;
use std::rc::Rc;

use sim_core::engine::Simulator;
use sim_core::events::Observer;
use sim_core::history::Outcome as OperationOutcome;

use crate::measures::availability::AvailabilityMeter;
use crate::measures::round_trips::RoundTripRecorder;
use crate::measures::throughput::{Throughput, ThroughputMeter};
use crate::run::ending::EndingReport;
use crate::run::outcome::OperationStats;
use crate::run::report::{DetectionPoint, RunReport};
use crate::run::scenario::fault_windows::{self, FaultWindow};
use crate::run::scenario::runnable::RunnableScenario;
use crate::run::seed::meter::{QuantitySource, RunMeasurements};
use crate::verdict::evidence::SweepEvidence;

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
        let measure = scenario.outline().measure.iter();
        Self {
            scenario,
            meters: measure.map(|name| QuantitySource::of(name, &scenario.facts)).collect(),
            fault_windows: fault_windows::of(scenario),
            round_trips: Rc::default(),
        }
    }

    /// Returns an observer for the next run, if a measurement needs one.
    pub(crate) fn observer(&self) -> Option<Box<dyn Observer>> {
        self.meters.iter().find(|meter| matches!(meter, QuantitySource::RoundTrips))?;
        self.round_trips.take();
        Some(Box::new(Rc::clone(&self.round_trips)))
    }

    /// Returns a report that has the statistics of a run, but no results yet.
    pub(crate) fn measure(&self, simulation: &dyn Simulator, seed: u64) -> RunReport {
        let (operations, throughput) = operations(simulation);
        let round_trips = self.round_trips.borrow().round_trips();
        let known = RunMeasurements { asked: &operations, round_trips };
        let (time, event) = (simulation.now(), simulation.counters().events);
        RunReport {
            seed,
            fingerprint: simulation.fingerprint(),
            ended: time,
            counters: simulation.counters().clone(),
            readings: self.meters.iter().map(|meter| meter.read(simulation, &known)).collect(),
            operations,
            throughput,
            met_faults: fault_windows::met(&self.fault_windows, simulation),
            evidence: SweepEvidence::of_run(simulation, self.scenario.facts.operations),
            detected: DetectionPoint { time, event, machine: None },
            results: Vec::new(),
            warnings: Vec::new(),
            taken: Vec::new(),
            offenders: Vec::new(),
            ending: EndingReport::default(),
            culprit: None,
            signature: None,
            coverage: None,
        }
    }
}

/// Collects statistics about the results of the clients' operations, visiting the operations in the order in which they
/// were requested.
fn operations(simulation: &dyn Simulator) -> (OperationStats, Throughput) {
    let mut operations = OperationStats::default();
    let mut availability = AvailabilityMeter::default();
    let mut throughput = ThroughputMeter::new(&simulation.world().clients, simulation.now());
    simulation.operations(&mut |operation| {
        let ended = operation.ended.map(|ended| ended.time);
        availability.add(operation.invoked.time, ended, operation.is_answered());
        throughput.add(operation.invoked.time, ended, operation.is_answered());
        match (&operation.outcome, ended) {
            (OperationOutcome::Ok(_), Some(ended)) => {
                operations.latencies.push(ended.since(operation.arrived))
            }
            (OperationOutcome::Refused, _) => operations.refused += 1,
            _ => operations.unknown += 1,
        }
    });
    let load_end = simulation.world().clients.until;
    operations.served = availability.finish(&operations.latencies, load_end, simulation.now());
    (operations, throughput.finish())
}
