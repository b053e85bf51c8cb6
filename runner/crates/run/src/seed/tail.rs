//! Captures how a run ends. That takes two executions, neither of which formats anything before the last events.

use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use sim_core::internal::events::{Event, Observer};
use sim_core::{MachineId, Time};

use crate::process::{log_capture, watch};
use crate::scenario::RunSetup;
use crate::seed::capture::Capture;
use crate::seed::options::{PendingRun, Run};
use crate::trace::named_environment::EnvironmentWithNames;
use crate::trace::run_trace::source_locations::SourceLocationRecorder;
use crate::trace::run_trace::{
    EffectSourceLocations, RunTrace, TraceCaptureOptions, TraceRecorder,
};

/// Captures a [`RunTail`].
#[derive(Clone, Copy, Debug)]
pub struct Tail {
    /// The number of events to trace. The trace has more if several happen at the instant at which it begins.
    pub events: usize,
}

/// The last events of a run, and the state in which it leaves each process.
pub struct RunTail {
    /// When the trace begins.
    pub from: Time,
    /// The last events without their states, and all faults and starts.
    pub trace: RunTrace,
    /// The source location of each effect.
    pub lines: EffectSourceLocations,
    /// Each machine that has started.
    pub processes: BTreeMap<MachineId, FinalProcess>,
}

/// A process at the end of a run.
#[derive(Default)]
pub struct FinalProcess {
    /// Its role, or `down`.
    pub role: &'static str,
    /// The `{:#?}` output of the machine's state after its first and after its last complete step.
    pub states: Option<(String, String)>,
}

impl Capture for Tail {
    type Output = RunTail;

    fn capture(self, run: &PendingRun<'_>) -> Option<Run<RunTail>> {
        let scenario = run.scenario;
        let survey = || Survey { most: self.events, ..Survey::default() };
        let Survey { times, steps, .. } = run.observe(survey).captured;
        let from = times.front().copied().unwrap_or(Time::ZERO);
        let options = TraceCaptureOptions { from, ..TraceCaptureOptions::without_states() };
        let attach = |setup: &mut RunSetup| {
            let environment = || scenario.named_environment(run.seed);
            let mut recorder =
                TraceRecorder::for_causal_trace(environment(), &scenario.metadata, &options);
            recorder.lines = Some(SourceLocationRecorder::default());
            let states = FinalStateRecorder {
                environment: environment(),
                remaining: steps.clone(),
                processes: BTreeMap::new(),
            };
            (setup.observe(recorder), setup.observe(states))
        };
        let _logs = log_capture::capture(scenario.log_level(false));
        let Run { report, captured: (recorder, states) } =
            watch::event_by_event(|| run.execute(attach, |_, _, observers| observers));
        let recorder = Rc::into_inner(recorder).expect("the simulation has been dropped");
        let (trace, lines) = recorder.into_inner().finish(report.clone());
        let processes = std::mem::take(&mut states.borrow_mut().processes);
        Some(Run { report, captured: RunTail { from, trace, lines, processes } })
    }
}

/// Finds out when the tail begins, and which step of each machine is its last.
#[derive(Default)]
struct Survey {
    most: usize,
    /// The times of the latest events.
    times: VecDeque<Time>,
    steps: BTreeMap<MachineId, u64>,
}

impl Observer for Survey {
    fn happened(&mut self, _: Time, event: &Event<'_>) {
        if let Event::Stepped { machine, .. } = event {
            *self.steps.entry(*machine).or_default() += 1;
        }
    }

    fn event_over(&mut self, _: u64, time: Time, _: u64) {
        self.times.push_back(time);
        if self.times.len() > self.most {
            self.times.pop_front();
        }
    }
}

struct FinalStateRecorder {
    environment: EnvironmentWithNames,
    /// The number of steps that each machine has yet to take.
    remaining: BTreeMap<MachineId, u64>,
    processes: BTreeMap<MachineId, FinalProcess>,
}

impl Observer for FinalStateRecorder {
    fn happened(&mut self, _: Time, event: &Event<'_>) {
        match event {
            Event::Input { machine, process, .. } => {
                self.processes.entry(*machine).or_default().role = process.role;
            }
            Event::Crashed { machine, .. } => {
                self.processes.entry(*machine).or_default().role = "down";
            }
            Event::Stepped { machine, process } => {
                let known = self.processes.entry(*machine).or_default();
                known.role = process.role;
                let state = || self.environment.state(process);
                let (_, last) = known.states.get_or_insert_with(|| (state(), state()));
                let remaining = self.remaining.entry(*machine).or_default();
                if *remaining == 1 {
                    *last = state();
                }
                *remaining = remaining.saturating_sub(1);
            }
            _ => {}
        }
    }
}
