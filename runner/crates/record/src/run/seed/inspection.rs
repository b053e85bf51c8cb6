//! Runs a seed with a probe in each simulated machine.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use sim_core::decide::{DecisionHook, SharedDecider, SurvivingWrites};
use sim_core::events::{Event, Observer};
use sim_core::{MachineId, Time};
use sim_probe::{Listener, Observation, Probe};

use crate::run::files::recording::Recording;
use crate::run::report::RunReport;
use crate::run::scenario::prepared::SimulationWorker as _;
use crate::run::scenario::runnable::{RunSetup, RunnableScenario};
use crate::run::seed::chained::chained;
use crate::run::seed::seed_runner::SeedRunner;

/// How to inspect a run.
#[derive(Clone, Default)]
pub struct Inspection<'a> {
    /// Receives what the machines report. Each loss of a disk is followed by a step, which gives its time.
    pub listener: Option<Arc<dyn Listener>>,
    /// The random decisions to replay.
    pub recording: Option<&'a Recording>,
    /// If set, the run ends no later than this time.
    pub until: Option<Time>,
    /// Whether to change the run so that all unsynced writes survive.
    pub keeps_writes: bool,
}

impl Inspection<'_> {
    pub(crate) fn run(&self, scenario: &RunnableScenario, seed: u64) -> RunReport {
        let mut runner = SeedRunner::new(scenario);
        if self.keeps_writes || self.until.is_some() {
            // A control run would repeat the seed without these changes.
            runner.seek_only_violations();
        }
        let adjust = |setup: &mut RunSetup| {
            setup.replay(scenario, self.recording);
            let keep_writes = self.keeps_writes.then(|| shared(KeepWrites));
            setup.decider = chained(setup.decider.take(), keep_writes);
            setup.cutoff = self.until.unwrap_or(Time::MAX);
            let Some(listener) = &self.listener else { return Vec::new() };
            let environment = scenario.named_environment(seed);
            let seats = (0..environment.world.seats()).map(MachineId);
            let names: Vec<String> = seats.map(|seat| environment.seat(seat)).collect();
            let probes = Probe::for_machines(listener, names.iter().map(String::as_str));
            setup.add_observer(Box::new(ProbeSelector(probes.clone())));
            probes
        };
        let (report, probes) = sim_probe::scope(|| runner.run_with(seed, adjust));
        probes.iter().for_each(|probe| probe.report(Observation::End));
        // The machines report their final state as they are dropped.
        drop(runner);
        report
    }
}

fn shared(hook: impl DecisionHook + 'static) -> SharedDecider {
    Rc::new(RefCell::new(hook))
}

struct KeepWrites;

impl DecisionHook for KeepWrites {
    fn left(&mut self, _: MachineId, _: SurvivingWrites) -> SurvivingWrites {
        SurvivingWrites::ALL
    }
}

/// Makes a machine's probe the current one before its handler runs.
struct ProbeSelector(Vec<Probe>);

impl Observer for ProbeSelector {
    fn happened(&mut self, time: Time, event: &Event<'_>) {
        if let Event::Input { seat, .. } | Event::DiskLost { seat, .. } = event {
            self.0[seat.index()].enter(time);
        }
    }
}
