//! Runs a single seed, with [changes and a capture](RunOptions). A sweep uses a [`SeedRunner`] instead.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use sim_core::internal::decide::{DecisionHook, SharedDecider, SurvivingWrites};
use sim_core::internal::engine::Simulator;
use sim_core::internal::events::{Event, Observer};
use sim_core::{MachineId, Time};
use sim_probe::{Listener, Observation, Probe};

use crate::choices::chained::chained;
use crate::choices::variation::RunVariation;
use crate::process::watch;
use crate::recording::Recording;
use crate::report::RunReport;
use crate::scenario::{RunSetup, RunnableScenario};
use crate::seed::capture::Capture;
use crate::seed::seed_runner::SeedRunner;

/// How to run a seed: what to change, and what to [capture](Capture) besides the report.
#[derive(Clone)]
pub struct RunOptions<'a, C = ()> {
    /// What to capture.
    pub capture: C,
    /// The random decisions to replay.
    pub recording: Option<&'a Recording>,
    /// The decisions and seeds to override.
    pub variation: Option<&'a RunVariation>,
    /// If set, the run ends no later than this time.
    pub until: Option<Time>,
    /// Whether to change the run so that all unsynced writes survive.
    pub keeps_writes: bool,
    /// Receives what the machines of programs report. Each loss of a disk is followed by a step, which gives its time.
    pub listener: Option<Arc<dyn Listener>>,
}

impl Default for RunOptions<'_> {
    fn default() -> Self {
        Self::capturing(())
    }
}

impl RunOptions<'_> {
    /// Creates options that only look inside the machines of programs.
    pub fn listening(listener: Arc<dyn Listener>) -> Self {
        Self { listener: Some(listener), ..Self::default() }
    }
}

impl<'a, C> RunOptions<'a, C> {
    /// Creates options that leave the run unchanged.
    pub const fn capturing(capture: C) -> Self {
        Self {
            capture,
            recording: None,
            variation: None,
            until: None,
            keeps_writes: false,
            listener: None,
        }
    }

    /// Takes the random decisions from `recording`, if there is one.
    #[must_use]
    pub fn replaying(self, recording: Option<&'a Recording>) -> Self {
        Self { recording, ..self }
    }

    /// Applies the changes in `variation`.
    #[must_use]
    pub fn varying(self, variation: &'a RunVariation) -> Self {
        Self { variation: Some(variation), ..self }
    }
}

/// A finished run.
#[derive(Debug)]
pub struct Run<T = ()> {
    /// The results, counters and measurements.
    pub report: RunReport,
    /// What [`RunOptions::capture`] asked for.
    pub captured: T,
}

impl<T> Run<T> {
    pub(super) fn map<U>(self, convert: impl FnOnce(T) -> U) -> Run<U> {
        Run { report: self.report, captured: convert(self.captured) }
    }
}

impl RunnableScenario {
    /// Runs and checks a seed.
    ///
    /// # Panics
    /// Panics if the run exceeds a limit of the capture. Use [`try_run`](Self::try_run) if it has one.
    pub fn run<C: Capture>(&self, seed: u64, options: RunOptions<'_, C>) -> Run<C::Output> {
        self.try_run(seed, options).expect("the capture has no size limit")
    }

    /// Like [`run`](Self::run), but abandons a run that exceeds a limit of the capture.
    pub fn try_run<C: Capture>(
        &self,
        seed: u64,
        options: RunOptions<'_, C>,
    ) -> Option<Run<C::Output>> {
        let RunOptions { capture, recording, variation, until, keeps_writes, listener } = options;
        let changes =
            RunOptions { capture: (), recording, variation, until, keeps_writes, listener };
        capture.capture(&PendingRun { scenario: self, seed, changes })
    }
}

/// A seed with its changes, which a [`Capture`] executes with its own observers.
pub struct PendingRun<'a> {
    pub(super) scenario: &'a RunnableScenario,
    pub(super) seed: u64,
    changes: RunOptions<'a>,
}

impl PendingRun<'_> {
    /// Runs and checks the seed. `read` then takes the result from the simulation, and from what `attach` has returned.
    pub(super) fn execute<A, T>(
        &self,
        mut attach: impl FnMut(&mut RunSetup) -> A,
        read: impl FnOnce(&mut dyn Simulator, &RunReport, A) -> T,
    ) -> Run<T> {
        let mut runner = SeedRunner::new(self.scenario);
        if self.changes.keeps_writes || self.changes.until.is_some() {
            // A control run would repeat the seed without these changes.
            runner.seek_only_violations();
        }
        let adjust = |setup: &mut RunSetup| {
            self.change(setup);
            (self.attach_probes(setup), attach(setup))
        };
        let (report, (probes, attached)) = sim_probe::scope(|| runner.run_with(self.seed, adjust));
        probes.iter().for_each(|probe| probe.report(Observation::End));
        let captured = read(runner.simulation(), &report, attached);
        // The machines report their final state as they are dropped.
        drop(runner);
        Run { report, captured }
    }

    /// Runs and checks the seed with the observer that `create` returns, and hands that observer back.
    pub(super) fn observe<O: Observer + 'static>(&self, create: impl Fn() -> O) -> Run<O> {
        let run = || self.execute(|setup| setup.observe(create()), |_, _, observer| observer);
        // The simulation held the only other reference to the observer.
        watch::event_by_event(run).map(|observer| {
            Rc::into_inner(observer).expect("no other reference remains").into_inner()
        })
    }

    fn change(&self, setup: &mut RunSetup) {
        let RunOptions { recording, variation, until, keeps_writes, .. } = self.changes;
        setup.replay(self.scenario, recording);
        if let Some(variation) = variation {
            setup.vary(self.scenario, variation);
        }
        setup.decider = chained(setup.decider.take(), keeps_writes.then(|| shared(KeepWrites)));
        setup.cutoff = setup.cutoff.min(until.unwrap_or(Time::MAX));
    }

    fn attach_probes(&self, setup: &mut RunSetup) -> Vec<Probe> {
        let Some(listener) = &self.changes.listener else { return Vec::new() };
        let environment = self.scenario.named_environment(self.seed);
        let machines = (0..environment.plan.machines()).map(MachineId);
        let names: Vec<String> = machines.map(|machine| environment.machine(machine)).collect();
        let probes = Probe::for_machines(listener, names.iter().map(String::as_str));
        setup.add_observer(Box::new(ProbeSelector(probes.clone())));
        probes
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
        if let Event::Input { machine, .. } | Event::DiskLost { machine, .. } = event {
            self.0[machine.index()].enter(time);
        }
    }
}
