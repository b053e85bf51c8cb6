//! A scenario that is ready to run, for any protocol.

use std::io;
use std::ops::Range;

use sim_core::explore::{Counterexample, Exploration};
use sim_core::schedule::ScheduledDecision;

use crate::explicit_choices::ExplicitChoices;
use crate::history::Operation;
use crate::outcome::{Outcome, Verdict};
use crate::recording::{Recording, ReplayResult};
use crate::run_trace::{EffectSourceLocations, RunTrace, TraceCaptureOptions};
use crate::summary::over_time::RunTimeSeries;
use crate::summary::{Expectations, Summary};
use crate::sweep_verdict::SweepVerdict;
use crate::text_trace_options::TextTraceOptions;
use crate::variation::{RandomDecision, RunVariation};

/// A scenario that is ready to run.
pub trait PreparedScenario: Send + Sync {
    /// The scenario's description.
    fn about(&self) -> &str;
    /// The protocol's name.
    fn protocol(&self) -> &'static str;
    /// Describes the nodes' initial roles if they differ: `A as database; B and C as cache`.
    fn roles(&self) -> Option<String> {
        None
    }
    /// The scenario's invariants, which are checked after every step and not only at the end of a run.
    #[doc(hidden)]
    fn invariants(&self) -> Vec<&'static str> {
        Vec::new()
    }
    /// Descriptions of the conditions, such as the cluster size, that a randomised scenario keeps the same in every
    /// run.
    #[doc(hidden)]
    fn unvaried(&self) -> &[String] {
        &[]
    }
    /// The range of seeds that the scenario runs by default.
    fn seeds(&self) -> Range<u64>;
    /// The properties, coverage points and measurements that the scenario expects.
    fn expectations(&self) -> Expectations;
    /// Creates an empty summary for a sweep over `seeds`. See [`Summary::new`].
    fn summary(&self, seeds: Range<u64>, remembered: usize) -> Summary {
        Summary::new(self.expectations(), seeds, remembered)
    }
    /// Adjusts an outcome that will be reported alone rather than as part of a sweep. If the run could not check a
    /// property, it becomes inconclusive, because no other run will check it.
    #[doc(hidden)]
    fn on_its_own(&self, mut outcome: Outcome) -> Outcome {
        if matches!(outcome.verdict, Verdict::Passed) {
            let mut summary = self.summary(0..1, 1);
            summary.add(&outcome);
            if let Some((property, why)) = summary.checklist().unchecked_property() {
                outcome.verdict = Verdict::Inconclusive { property, why };
            }
        }
        outcome
    }
    /// The reasons, if any, why a sweep consisting of only this run would be inconclusive.
    #[doc(hidden)]
    fn doubts(&self, outcome: &Outcome) -> Vec<String> {
        let mut summary = self.summary(0..1, 1);
        summary.add(outcome);
        match summary.verdict() {
            SweepVerdict::Inconclusive(reasons) => reasons,
            _ => Vec::new(),
        }
    }
    /// Whether a quorum is up and connected at some time after the last planned fault.
    fn quorum_remains(&self) -> bool;
    /// Creates a worker that also collects the optional data selected by `notes`.
    fn worker_noting(&self, notes: WorkerOptions) -> Box<dyn Worker + '_>;
    /// Creates a worker that runs seeds one after another.
    fn worker(&self) -> Box<dyn Worker + '_> {
        self.worker_noting(WorkerOptions::default())
    }
    /// Checks that the nodes, clients and event kinds in the trace options exist.
    ///
    /// # Errors
    /// Fails if a name is unknown. The error lists the valid names.
    fn check_story(&self, options: &TextTraceOptions) -> Result<(), String>;
    /// Runs a seed and returns a standalone scenario for it, along with a recording of its events. `text` is this
    /// scenario's source.
    fn record(&self, text: &str, seed: u64) -> (String, Recording);
    /// Rewrites the scenario's source so that it lists the faults and settings that `seed` generated. If `retraced` is
    /// given, the result also schedules the recorded decisions that this build would otherwise make differently.
    fn as_scenario(&self, text: &str, seed: u64, retraced: Option<&ReplayResult>) -> String;
    /// Like [`as_scenario`](Self::as_scenario), but ensures that adding a decision to the schedule does not change
    /// earlier events.
    #[doc(hidden)]
    fn as_editable_scenario(&self, text: &str, seed: u64) -> String {
        self.as_scenario(text, seed, None)
    }
    /// Runs a seed and returns its random choices, such as client operations, in a form that can be written into a
    /// scenario.
    fn spell_out(&self, seed: u64) -> ExplicitChoices;
    /// Runs a seed with the recorded decisions, and reports any divergence from the recording.
    ///
    /// # Errors
    /// If the recording cannot be read.
    fn retrace(&self, seed: u64, recording: &Recording) -> Result<ReplayResult, String>;
    /// Runs a seed and writes its text trace. Decisions come from `recording`, if given.
    ///
    /// # Errors
    /// Fails if the trace cannot be written.
    fn replay(
        &self,
        seed: u64,
        recording: Option<&Recording>,
        options: &TextTraceOptions,
        out: &mut dyn io::Write,
    ) -> io::Result<Outcome>;
    /// Runs a seed and returns its structured trace. Decisions come from `recording`, if given.
    fn chronicle(&self, seed: u64, recording: Option<&Recording>) -> RunTrace;
    /// Like [`chronicle`](Self::chronicle), but much faster because it omits process states.
    fn chronicle_without_states(&self, seed: u64, recording: Option<&Recording>) -> RunTrace {
        let excerpt = TraceCaptureOptions { has_states: false, ..TraceCaptureOptions::default() };
        self.excerpt(seed, recording, &excerpt).expect("the excerpt has no size limit")
    }
    /// Records a structured trace of part of a run. Returns `None` if the event limit is exceeded.
    fn excerpt(
        &self,
        seed: u64,
        recording: Option<&Recording>,
        excerpt: &TraceCaptureOptions,
    ) -> Option<RunTrace> {
        let _ = excerpt;
        Some(self.chronicle(seed, recording))
    }
    /// Runs a seed with the changes in `variation`, and returns its structured trace.
    fn chronicle_otherwise(&self, seed: u64, variation: &RunVariation) -> RunTrace;
    /// Like [`chronicle_otherwise`](Self::chronicle_otherwise), but also returns the source location of each effect.
    /// Process states are optional, because they are slow to record.
    fn chronicle_with_lines(
        &self,
        seed: u64,
        variation: &RunVariation,
        has_states: bool,
    ) -> (RunTrace, EffectSourceLocations) {
        let _ = has_states;
        (self.chronicle_otherwise(seed, variation), EffectSourceLocations::default())
    }
    /// Runs a seed and returns its client operations. Decisions come from `recording`, if given.
    fn history(&self, seed: u64, recording: Option<&Recording>) -> Vec<Operation>;
    /// Runs a seed and returns the scripted operations, each labelled with its target node or its client. Does not run
    /// anything if there is no script.
    #[doc(hidden)]
    fn script_history(&self, _seed: u64) -> Vec<(String, Operation)> {
        Vec::new()
    }
    /// Runs a seed and returns the log that a real implementation would have written, if the protocol defines a log
    /// format. Decisions come from `recording`, if given.
    fn trace(&self, seed: u64, recording: Option<&Recording>) -> Option<String> {
        let _ = (seed, recording);
        None
    }
    /// Runs a seed with the changes in `variation`, and returns its random decisions in order.
    fn decisions(&self, seed: u64, variation: &RunVariation) -> Vec<RandomDecision>;
    /// Converts a decision into the keys and values of a schedule entry.
    fn entry(&self, chosen: &ScheduledDecision) -> Vec<(&'static str, String)>;
    /// Sets up an exhaustive search, and returns it with its depth limit.
    ///
    /// # Errors
    /// Fails if the scenario does not support exhaustive search.
    fn exploration(&self) -> Result<(Exploration, u32), String>;
    /// The properties of the scenario that an exhaustive search can check.
    #[doc(hidden)]
    fn explorable(&self) -> Vec<&'static str> {
        self.invariants()
    }
    /// Sets up an exhaustive search for a subset of the explorable properties.
    #[doc(hidden)]
    fn exploration_of(&self, _: &[&'static str]) -> Result<(Exploration, u32), String> {
        self.exploration()
    }
    /// Builds a scenario that reproduces a counterexample. `text` is this scenario's source.
    fn retell(&self, text: &str, found: &Counterexample) -> String;
    /// Runs a seed and returns the fingerprint after each event, with a line for the event and for each of its effects.
    fn fingerprints(&self, seed: u64) -> Vec<(u64, String)>;
}

/// The former name of [`PreparedScenario`], kept for backward compatibility.
pub use self::PreparedScenario as Prepared;

/// Optional data for a worker to collect about each run.
#[derive(Clone, Copy, Default, Debug)]
pub struct WorkerOptions {
    /// Whether to compute the features by which similar failures are grouped. This runs each failing seed twice.
    pub signatures: bool,
    /// Whether to record coverage, which slows down every run.
    pub coverage: bool,
}

/// The former name of [`WorkerOptions`], kept for backward compatibility.
pub use self::WorkerOptions as Notes;

/// Runs seeds of one scenario, reusing its allocations between runs.
pub trait Worker {
    /// Runs the scenario with this seed, and checks its properties.
    fn run(&mut self, seed: u64) -> Outcome;
    /// Runs a seed with one reply replaced by a different, earlier reply to the same type of request. Also returns the
    /// request type, if a replacement was made.
    fn run_swapped(&mut self, seed: u64) -> (Outcome, Option<String>) {
        (self.run(seed), None)
    }
    /// The requests and faults of the most recent run over simulated time, if this worker keeps them.
    #[doc(hidden)]
    fn over_time(&self) -> Option<RunTimeSeries> {
        None
    }
    /// Runs a seed with the changes in `variation`, such as forced decisions or an earlier end.
    fn run_otherwise(&mut self, seed: u64, variation: &RunVariation) -> Outcome;
}
