//! What [a single run](super::options) can capture besides its report.
//!
//! | capture | output |
//! |---|---|
//! | `()` | nothing |
//! | [`TraceCaptureOptions`] | a structured trace |
//! | [`Details`] | that trace, with source locations and complete states |
//! | [`Tail`](super::tail::Tail) | the last events, and the final states |
//! | [`TextCapture`] | the lines of a text trace |
//! | [`History`] | the clients' operations |
//! | [`JsonLog`] | the log that a real implementation would have written |
//! | [`Replayable`] | a recording, for a saved failure |

use std::cell::{Cell, RefCell};
use std::ops::ControlFlow;
use std::rc::Rc;

use sim_core::internal::engine::TraceCodec;

use crate::process::{log_capture, watch};
use crate::recording::Recording;
use crate::seed::history::{self, Operation};
use crate::seed::options::{PendingRun, Run};
use crate::seed::replay::Recorders;
use crate::trace::json_log::JsonLogRecorder;
use crate::trace::named_environment::EnvironmentWithNames;
use crate::trace::run_trace::source_locations::SourceLocationRecorder;
use crate::trace::run_trace::{
    EffectSourceLocations, RunTrace, StateAllowance, TraceCaptureOptions, TraceDetail,
    TraceRecorder,
};
use crate::trace::state::StateHistory;
use crate::trace::trace_buffer::{TextCapture, TraceBuffer};

/// Something to capture in a run.
pub trait Capture {
    /// The captured data.
    type Output;

    /// Executes the run. Returns `None` if it exceeds a limit of this capture.
    fn capture(self, run: &PendingRun<'_>) -> Option<Run<Self::Output>>;
}

impl Capture for () {
    type Output = ();

    fn capture(self, run: &PendingRun<'_>) -> Option<Run> {
        Some(run.execute(|_| (), |_, _, ()| ()))
    }
}

/// Its limit is [`most_events`](TraceCaptureOptions::most_events).
impl Capture for TraceCaptureOptions {
    type Output = RunTrace;

    fn capture(self, run: &PendingRun<'_>) -> Option<Run<RunTrace>> {
        // Only a finished run tells where its violation is. Running it again costs little, unless it has programs.
        let is_sampled =
            self.detail == TraceDetail::Highlights && !run.scenario.metadata.runs_programs;
        let finished = is_sampled.then(|| ().capture(run)).flatten();
        // Each attempt at the run has a recorder of its own.
        let is_full = Rc::new(RefCell::new(Rc::<Cell<bool>>::default()));
        let watched = Rc::clone(&is_full);
        let watch = move |_| match watched.borrow().get() {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        };
        let prepare = |recorder: &mut TraceRecorder| {
            if let Some(finished) = &finished {
                recorder.allowance = StateAllowance::sampled(&finished.report);
            }
            is_full.replace(recorder.is_full());
        };
        Some(watch::watched(watch, || trace(run, &self, &prepare))?.map(|it| it.trace))
    }
}

/// Captures a [`DetailedTrace`] of the whole run.
#[derive(Clone, Copy, Debug)]
pub struct Details {
    /// Whether to record the states of processes, which is slow.
    pub has_states: bool,
}

/// A structured trace, with what an explanation needs in addition.
pub struct DetailedTrace {
    /// The events.
    pub trace: RunTrace,
    /// The source location of each effect.
    pub lines: EffectSourceLocations,
    /// The complete state after each step, if states were recorded.
    pub states: StateHistory,
}

impl Capture for Details {
    type Output = DetailedTrace;

    fn capture(self, run: &PendingRun<'_>) -> Option<Run<DetailedTrace>> {
        let Self { has_states } = self;
        let detail = if has_states { TraceDetail::States } else { TraceDetail::Effects };
        let options = TraceCaptureOptions { detail, ..TraceCaptureOptions::default() };
        Some(trace(run, &options, &|recorder| {
            recorder.states = has_states.then(StateHistory::default);
            recorder.lines = Some(SourceLocationRecorder::default());
        }))
    }
}

/// Records a structured trace, with a recorder that `prepare` may change.
fn trace(
    run: &PendingRun<'_>,
    options: &TraceCaptureOptions,
    prepare: &dyn Fn(&mut TraceRecorder),
) -> Run<DetailedTrace> {
    let scenario = run.scenario;
    let _logs = log_capture::capture(scenario.log_level(false));
    let Run { report, captured: mut recorder } = run.observe(|| {
        let environment = scenario.named_environment(run.seed);
        let mut recorder =
            TraceRecorder::for_causal_trace(environment, &scenario.metadata, options);
        prepare(&mut recorder);
        recorder
    });
    let states = recorder.states.take().unwrap_or_default();
    let (trace, lines) = recorder.finish(report.clone());
    Run { report, captured: DetailedTrace { trace, lines, states } }
}

impl Capture for TextCapture<'_> {
    type Output = (TraceBuffer, EnvironmentWithNames);

    fn capture(self, run: &PendingRun<'_>) -> Option<Run<Self::Output>> {
        let scenario = run.scenario;
        let _logs = log_capture::capture(scenario.log_level(self.options.everything));
        let mut run = run.observe(|| {
            TraceRecorder::for_text_trace(
                scenario.named_environment(run.seed),
                scenario.metadata.messages,
                &self,
            )
        });
        if run.report.violated().is_none() {
            run.captured.mark_undecided();
        }
        Some(run.map(TraceRecorder::into_lines))
    }
}

/// Captures the clients' operations, in the order in which they were invoked.
#[derive(Clone, Copy, Debug)]
pub struct History;

impl Capture for History {
    type Output = Vec<Operation>;

    fn capture(self, run: &PendingRun<'_>) -> Option<Run<Vec<Operation>>> {
        Some(run.execute(
            |_| (),
            |simulation, report, ()| {
                let mut operations = history::operations_of(simulation, run.scenario.names());
                if let Some(continuation) = simulation.continuation() {
                    operations.truncate(report.ending.exported_operations(continuation));
                }
                operations
            },
        ))
    }
}

/// Captures the log that a real implementation would have written, in this format.
#[derive(Clone, Copy, Debug)]
pub struct JsonLog(pub fn() -> Box<dyn TraceCodec>);

impl Capture for JsonLog {
    type Output = String;

    fn capture(self, run: &PendingRun<'_>) -> Option<Run<String>> {
        let recorded = run.observe(|| JsonLogRecorder::new(self.0(), run.scenario.names()));
        Some(recorded.map(JsonLogRecorder::finish))
    }
}

/// Captures a [`Recording`]. The run continues to its end even if the recording is full.
#[derive(Clone, Copy, Debug)]
pub struct Replayable;

impl Capture for Replayable {
    type Output = Recording;

    fn capture(self, run: &PendingRun<'_>) -> Option<Run<Recording>> {
        let attach = |setup: &mut _| Recorders::attach(run.scenario, setup);
        Some(run.execute(attach, |_, _, recorders| recorders.finish()))
    }
}
