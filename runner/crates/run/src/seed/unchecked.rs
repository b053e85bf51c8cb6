//! Lists what a seed chooses. These runs stop at their scheduled end and are not checked, so they have no report.

use std::cell::RefCell;
use std::rc::Rc;

use sim_core::internal::decide::SharedDecider;
use sim_core::internal::process::host::TASK_DELAY;
use sim_core::internal::schedule::ScheduledDecision;

use crate::choices::chained::chained;
use crate::choices::explicit::{ChoiceRecorder, ExplicitChoices, GeneratedOperation};
use crate::choices::variation::{DecisionRecorder, RandomDecision, RunVariation};
use crate::recording::fingerprints::FingerprintRecorder;
use crate::scenario::{RunSetup, RunnableScenario};

impl RunnableScenario {
    /// Runs the scenario with the given seed and the changes in `variation`. Returns the run's random decisions in the
    /// order in which they were made.
    pub fn decisions(&self, seed: u64, variation: &RunVariation) -> Vec<RandomDecision> {
        let adjust = |setup: &mut RunSetup| {
            setup.vary(self, variation);
            let recorder = setup.observe(DecisionRecorder::default());
            setup.decider = Some(Rc::clone(&recorder) as SharedDecider);
            recorder
        };
        self.run_unchecked(seed, adjust, |_, recorder| recorder.borrow_mut().take_decisions())
    }

    /// Runs the scenario with the given seed. Returns the run's random choices, such as the client operations, in a
    /// form that can be written into a scenario.
    pub fn spell_out(&self, seed: u64) -> ExplicitChoices {
        let adjust = |setup: &mut RunSetup| {
            let recorder = setup.observe(ChoiceRecorder::new(self.names(), self.metadata.messages));
            let schedule = setup.schedule.take().map(|schedule| schedule as SharedDecider);
            setup.decider = chained(Some(Rc::clone(&recorder) as SharedDecider), schedule);
            // For each request, collect its `Debug` output (with node IDs) and a script line that regenerates it.
            let (shown, generated) = (Rc::new(RefCell::new(Vec::new())), Rc::default());
            let (given, names, texts) =
                (Rc::clone(&recorder), self.names().clone(), Rc::clone(&shown));
            setup.inputs.on_task = Some(Rc::new(move |id, task| {
                let line = names.format(format_args!("{task:?}"));
                texts.borrow_mut().push(format!("{task:?}"));
                given.borrow_mut().record_operation(id, line);
            }));
            let lines: Rc<RefCell<Vec<String>>> = Rc::clone(&generated);
            setup.inputs.on_draw = Some(Rc::new(move |line| lines.borrow_mut().push(line)));
            (recorder, shown, generated)
        };
        let (mut choices, shown, generated) =
            self.run_unchecked(seed, adjust, |run, (recorder, shown, generated)| {
                let mut recorder = recorder.borrow_mut();
                let mut choices = recorder.take_choices();
                choices.sprung =
                    sim_scenario::fault_entries(self.names(), run.plan(), &recorder.sprung);
                (choices, shown.take(), generated.take())
            });
        choices.requests = choices.requests.and_then(|requests| {
            let in_script = |(number, request): (usize, GeneratedOperation)| {
                if self.parses_to(&request.what, &shown[number]) {
                    return Some(request);
                }
                Some(GeneratedOperation { what: generated.get(number)?.clone(), ..request })
            };
            requests.into_iter().enumerate().map(in_script).collect()
        });
        choices
    }

    /// Runs the scenario with the given seed. For each event, returns the run's fingerprint after that event, and a
    /// description of the event and its effects.
    pub fn fingerprints(&self, seed: u64) -> Vec<(u64, String)> {
        let observe = |setup: &mut RunSetup| setup.observe(FingerprintRecorder::default());
        self.run_unchecked(seed, observe, |_, recorder| recorder.take().into_entries())
    }

    /// Like [`as_scenario`](Self::as_scenario), but ensures that adding a decision to the schedule does not change
    /// earlier events.
    pub fn as_editable_scenario(&self, text: &str, seed: u64) -> String {
        let decisions =
            self.draws_task_delays().then(|| self.decisions(seed, &RunVariation::default()));
        let delays = decisions.iter().flatten().map(|decision| &decision.chosen).filter(|chosen| {
            matches!(chosen, ScheduledDecision::Timer { timer, is, .. } if timer == TASK_DELAY && is.as_nanos() > 0)
        });
        let entries: Vec<_> = delays.map(|delay| self.entry(delay)).collect();
        sim_scenario::standalone_scenario(text, (&self.scenario, &self.metadata), seed, &entries)
    }
}
