//! Starts runs. Every run begins in [`RunnableScenario::start`], whether it is checked, recorded or hidden.

use std::cell::RefCell;
use std::rc::Rc;

use sim_core::internal::decide::SharedDecider;
use sim_core::internal::engine::{RunInputs, Simulator};
use sim_core::internal::events::Observer;
use sim_core::internal::schedule::DecisionSchedule;
use sim_core::{NodeId, Time};
use sim_probe::machine::RunLink;
use sim_scenario::PlannedAction;
use sim_scenario::ending::EndingRules;

use super::RunnableScenario;
use super::fault_watch::FaultWatch;
use super::late_clients::{LateScript, RunWithLateClients};
use super::slow_load::SlowClients;
use crate::choices::chained::chained;
use crate::choices::variation::RunVariation;
use crate::process::{panics, watch};
use crate::recording::Recording;
use crate::scenario::machines::Machines;

/// A run that is about to begin.
pub(crate) struct RunSetup {
    pub(crate) inputs: RunInputs,
    /// The lines of the script that `inputs` lacks, if there are any.
    pub(crate) late_script: Option<LateScript>,
    /// The operators' actions among the requests.
    pub(crate) actions: Vec<PlannedAction>,
    /// The rules of this seed's ending, if it has one.
    pub(crate) ending: Option<EndingRules>,
    /// The first to override each random decision.
    pub(crate) schedule: Option<Rc<RefCell<DecisionSchedule>>>,
    /// The second to override each random decision.
    pub(crate) decider: Option<SharedDecider>,
    pub(crate) observer: Option<Box<dyn Observer>>,
    /// The run, including its ending, stops no later than this.
    pub(crate) cutoff: Time,
}

impl RunSetup {
    /// Attaches an observer, and returns a handle to it.
    pub(crate) fn observe<O: Observer + 'static>(&mut self, observer: O) -> Rc<RefCell<O>> {
        let shared = Rc::new(RefCell::new(observer));
        self.add_observer(Box::new(Rc::clone(&shared)));
        shared
    }

    pub(crate) fn add_observer(&mut self, observer: Box<dyn Observer>) {
        self.observer = Some(joined(self.observer.take(), observer));
    }

    /// Takes the random decisions from `recording`, if there is one.
    pub(crate) fn replay(&mut self, scenario: &RunnableScenario, recording: Option<&Recording>) {
        let tape = recording.map(|it| scenario.tape(&self.inputs).replaying(&it.decisions));
        self.decider = tape.map(|tape| Rc::new(RefCell::new(tape)) as SharedDecider);
    }

    /// Applies the changes in `variation`.
    pub(crate) fn vary(&mut self, scenario: &RunnableScenario, variation: &RunVariation) {
        self.schedule = scenario.schedule_with(&variation.chosen);
        self.inputs.plan.reseeds.clone_from(&variation.reseeds);
        self.cutoff = variation.until.unwrap_or(Time::MAX);
    }
}

fn joined(earlier: Option<Box<dyn Observer>>, observer: Box<dyn Observer>) -> Box<dyn Observer> {
    match earlier {
        Some(earlier) => Box::new(vec![earlier, observer]),
        None => observer,
    }
}

impl RunnableScenario {
    /// Begins the run of `seed` in `simulation`, and lets `drive` execute it. `adjust` may change the run beforehand, and
    /// passes whatever it has attached on to `drive`.
    ///
    /// If a program enters a loop that needs a trap, the run [is repeated](sim_probe::endless). Both functions are then called
    /// again, so `adjust` must create its observers afresh.
    pub(crate) fn start<A, T>(
        &self,
        simulation: &mut Box<dyn Simulator + '_>,
        seed: u64,
        mut adjust: impl FnMut(&mut RunSetup) -> A,
        mut drive: impl FnMut(&mut dyn Simulator, A) -> T,
    ) -> T {
        let _seed_guard = panics::enter_seed(seed);
        let mut attempt = || {
            let mut drawn = self.scenario.draw(seed);
            let ending = self.scenario.ending_of(&drawn, &self.metadata);
            let slow_periods = std::mem::take(&mut drawn.slow_load);
            let mut setup = RunSetup {
                ending,
                actions: drawn.actions.clone(),
                inputs: self.inputs(seed, drawn),
                late_script: LateScript::new(&self.late_lines),
                schedule: self.schedule_with(&[]),
                decider: None,
                observer: None,
                cutoff: Time::MAX,
            };
            let attached = adjust(&mut setup);
            let slow_clients = (!slow_periods.is_empty() && setup.inputs.plan.clients.count > 0)
                .then(|| setup.observe(SlowClients::new(slow_periods.clone())) as SharedDecider);
            let RunInputs { plan, script, .. } = &setup.inputs;
            let is_first_row = self.rules().facts_from.is_some()
                && plan.faults.is_empty()
                && plan.triggers.is_empty()
                && script.is_empty();
            let schedule = setup.schedule.map(|schedule| schedule as SharedDecider);
            setup.inputs.decider = chained(chained(slow_clients, schedule), setup.decider);
            if let Some(script) = &setup.late_script {
                script.prepare(&mut setup.inputs);
            }
            setup.inputs.plan.end = setup.inputs.plan.end.min(setup.cutoff);
            simulation.begin(setup.inputs);
            if self.metadata.runs_programs
                && let Some(run) = simulation.continuation()
                && let Some(mut load) = Machines::of(run).load()
            {
                let timing = run.plan().timing.as_ref();
                load.rests = timing.map(|it| it.rests.clone()).unwrap_or_default();
                (load.slow_periods, load.is_first_row) = (slow_periods, is_first_row);
            }
            let mut observer = setup.observer;
            if self.scenario.kind().is_linux()
                && let Some(run) = simulation.continuation()
                && let Some(supervision) = run.supervision(NodeId(0))
            {
                let link = RunLink::of(&supervision);
                link.order(|orders| orders.ending_limit = setup.ending.as_ref().map(|it| it.limit));
                link.order(|orders| orders.seed = seed);
                observer = Some(joined(observer, Box::new(FaultWatch::new(link))));
            }
            if let Some(observer) = observer {
                simulation.follow(observer);
            }
            let Some(script) = setup.late_script else { return drive(&mut **simulation, attached) };
            let run = simulation.continuation().expect("a scenario's run can continue");
            drive(&mut RunWithLateClients { run, script }, attached)
        };
        if self.metadata.runs_programs { sim_probe::endless::repeat(attempt) } else { attempt() }
    }

    /// Runs a seed up to its scheduled end, without the checks of its history and without its ending. `read` then takes the
    /// result from the simulation and from what `adjust` has attached.
    pub(crate) fn run_unchecked<A, T>(
        &self,
        seed: u64,
        adjust: impl FnMut(&mut RunSetup) -> A,
        mut read: impl FnMut(&mut dyn Simulator, A) -> T,
    ) -> T {
        self.start(&mut self.simulator(), seed, adjust, |simulation, attached| {
            watch::run(simulation);
            read(simulation, attached)
        })
    }
}
