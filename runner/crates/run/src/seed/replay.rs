//! Records the decisions and events of a run, and compares a later run with that recording.

use std::cell::RefCell;
use std::rc::Rc;

use sim_core::internal::decide::SharedDecider;

use crate::choices::chained::chained;
use crate::process::watch;
use crate::recording::{CompactEventLog, DecisionLog, EventLogRecorder, Recording, ReplayResult};
use crate::scenario::{RunSetup, RunnableScenario};
use crate::seed::seed_runner::SeedRunner;

/// The observers that make a [`Recording`].
pub(super) struct Recorders {
    decisions: Rc<RefCell<DecisionLog>>,
    events: Rc<RefCell<EventLogRecorder>>,
}

impl Recorders {
    pub(super) fn attach(scenario: &RunnableScenario, setup: &mut RunSetup) -> Self {
        let decisions = Rc::new(RefCell::new(scenario.tape(&setup.inputs)));
        setup.decider = chained(setup.decider.take(), Some(Rc::clone(&decisions) as SharedDecider));
        let events = scenario.event_log_recorder(&setup.inputs).with(Rc::clone(&decisions));
        Self { decisions, events: setup.observe(events) }
    }

    pub(super) fn finish(self) -> Recording {
        let events = self.events.borrow();
        Recording {
            is_complete: events.is_complete(),
            decisions: self.decisions.borrow().decisions(),
            trail: CompactEventLog::of(events.events()),
        }
    }
}

impl RunnableScenario {
    /// Records a seed, and abandons its run as soon as the recording is full. To get a report too, capture
    /// [`Replayable`](super::capture::Replayable).
    pub fn record(&self, seed: u64) -> Recording {
        let attach = |setup: &mut RunSetup| Recorders::attach(self, setup);
        let is_full = |recorders: &Recorders| !recorders.events.borrow().is_complete();
        let (_, recorders) = SeedRunner::new(self).run_unless(seed, attach, is_full);
        recorders.finish()
    }

    /// Reruns the scenario with the given seed and the decisions in `recording`, and reports where the run differs from
    /// the recording, if anywhere.
    ///
    /// # Errors
    ///
    /// Returns an error if the recording cannot be read.
    pub fn retrace(&self, seed: u64, recording: &Recording) -> Result<ReplayResult, String> {
        let adjust = |setup: &mut RunSetup| {
            let tape =
                Rc::new(RefCell::new(self.tape(&setup.inputs).replaying(&recording.decisions)));
            setup.decider = Some(Rc::clone(&tape) as SharedDecider);
            (tape, setup.observe(self.event_log_recorder(&setup.inputs)))
        };
        let (outcome, (tape, recorder)) =
            watch::event_by_event(|| SeedRunner::new(self).run_with(seed, adjust));
        let departure = recording.departure(recorder.borrow().events())?;
        let tape = tape.borrow();
        let (changed, mut entries) = (tape.changed(), tape.entries().to_vec());
        if self.draws_task_delays() && !entries.is_empty() {
            // Add all of the recorded task delays, even if they did not change. Once a scenario has a schedule, any
            // task delay that is not listed in it is disabled.
            entries.extend_from_slice(tape.task_delays());
        }
        Ok(ReplayResult { outcome, departure, changed, entries })
    }
}
