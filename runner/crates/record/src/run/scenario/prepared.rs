//! A protocol-independent interface to a scenario that has been parsed and is ready to run.

use std::io;
use std::ops::Range;

use sim_core::explore::{Counterexample, Exploration};
use sim_core::report::{PropertyResult, ReasonKind};
use sim_core::schedule::ScheduledDecision;
use sim_core::subject::FaultModel;
use sim_core::{Duration, Time};
use sim_scenario::each::{EachFault, Rehearsal, RowTemplate};
use sim_scenario::regression::RegressionSettings;
use sim_scenario::rules::{DefaultLimit, RunRules};
use sim_scenario::{ConfigUsage, ScenarioErrors};

use crate::run::files::recording::{Recording, ReplayResult};
use crate::run::report::RunReport;
use crate::run::scenario::explicit_choices::ExplicitChoices;
use crate::run::scenario::variation::{RandomDecision, RunVariation};
use crate::run::seed::history::Operation;
use crate::run::seed::inspection::Inspection;
use crate::trace::run_trace::{EffectSourceLocations, RunTrace, TraceCaptureOptions};
use crate::trace::state::StateHistory;
use crate::trace::text_trace_options::TextTraceOptions;
use crate::verdict::VerdictKind;
use crate::verdict::evidence::SweepEvidence;
use crate::verdict::summary::over_time::RunTimeSeries;
use crate::verdict::summary::{Expectations, SweepSummary};

/// A scenario that is ready to run.
pub trait PreparedScenario: Send + Sync {
    /// The scenario's description.
    fn about(&self) -> &str;
    /// The protocol's name.
    fn protocol(&self) -> &'static str;
    /// If the nodes do not all start in the same role, returns a description of their roles, such as
    /// `A as database; B and C as cache`.
    fn roles(&self) -> Option<String>;
    /// The scenario's invariants, which are checked after every step and not only at the end of a run.
    #[doc(hidden)]
    fn invariants(&self) -> Vec<&'static str>;
    /// For a scenario with randomly generated settings, describes the conditions that are nevertheless the same in
    /// every run, such as a fixed cluster size.
    #[doc(hidden)]
    fn unvaried(&self) -> &[String];
    /// The clients' timeout, if they give up before the limit of `reply`. A request that a fault leaves stuck then never
    /// becomes overdue.
    #[doc(hidden)]
    fn timeout_below_reply_limit(&self) -> Option<Duration>;
    /// What the nodes take from their configs.
    #[doc(hidden)]
    fn config_usage(&self) -> ConfigUsage;
    /// The scenario's `run.ending` with its defaults written out, or `None` if its runs have no ending.
    #[doc(hidden)]
    fn ending_section(&self) -> Option<sim_yaml::Node>;
    /// The kinds of requests whose replies no property checks. There are none if the scenario sends no requests.
    #[doc(hidden)]
    fn unchecked_replies(&self) -> Vec<&'static str>;
    /// Whether the operation with this name may change the cluster itself.
    #[doc(hidden)]
    fn is_special_operation(&self, name: &str) -> bool;
    /// The scenario's `regression` section.
    #[doc(hidden)]
    fn regression(&self) -> Option<&RegressionSettings>;
    /// Whether the scenario describes one run with a race, and therefore only passes with its variations.
    #[doc(hidden)]
    fn is_shrunk_race(&self) -> bool;
    /// Lets the variations of a crash test or a race provide its evidence. The caller must run them before it reports
    /// a pass.
    #[doc(hidden)]
    fn rely_on_variations(&mut self);
    /// Returns what the rows of `faults: each` have in common, if this is [their base](EachFault::base). Only a compiled
    /// scenario can be that.
    #[doc(hidden)]
    fn row_template(&self, each: &EachFault<'_>) -> Option<Result<RowTemplate, ScenarioErrors>>;
    /// The rules of a seed's run. Only a compiled scenario has them.
    #[doc(hidden)]
    fn rules_of(&self, seed: u64) -> RunRules;
    /// How long a client waits before it resends a request, unless a seed draws another time.
    #[doc(hidden)]
    fn client_retry(&self) -> Duration;
    /// Runs a seed without checking it, and observes its nodes during `period`.
    #[doc(hidden)]
    fn rehearse(&self, seed: u64, period: Range<Time>) -> Rehearsal;
    /// The fault model of the written cluster.
    #[doc(hidden)]
    fn configured_fault_model(&self) -> FaultModel;
    /// The cluster sizes that the scenario's swarm draws from, which may be none. `None` if it has no swarm.
    #[doc(hidden)]
    fn drawn_sizes(&self) -> Option<Vec<u32>>;
    /// Whether the nodes are external programs.
    #[doc(hidden)]
    fn runs_programs(&self) -> bool;
    /// Whether any node runs a program directly on the host's processor.
    #[doc(hidden)]
    fn runs_natively(&self) -> bool {
        !self.config_usage().native_programs.is_empty()
    }
    /// The keys that `swarm: all` would vary if the scenario did not set them.
    #[doc(hidden)]
    fn pinned(&self) -> &[String];
    /// The time limits that neither the scenario nor the fault model has chosen.
    #[doc(hidden)]
    fn default_limits(&self) -> &[DefaultLimit];
    /// Describes the cluster size and the protocol settings that a seed draws, if they vary.
    #[doc(hidden)]
    fn drawn(&self, seed: u64) -> Option<String>;
    /// The range of seeds that the scenario runs by default.
    fn seeds(&self) -> Range<u64>;
    /// The properties, coverage points and measurements that the scenario expects.
    fn expectations(&self) -> Expectations;
    /// Creates an empty summary for a sweep over `seeds`. See [`SweepSummary::new`].
    fn summary(&self, seeds: Range<u64>, remembered: usize) -> SweepSummary;
    /// Adjusts the outcome of a run that is reported by itself rather than as part of a sweep. If a property could not
    /// be checked in this run, the outcome becomes inconclusive, because there are no other runs to check it in.
    #[doc(hidden)]
    fn on_its_own(&self, mut report: RunReport) -> RunReport {
        if report.has_passed() {
            // The question is only which properties were checked. Evidence and warnings are weighed by a sweep.
            let mut summary = self.summary(0..1, 1);
            summary.add(&RunReport {
                warnings: Vec::new(),
                evidence: SweepEvidence::default(),
                ..report.clone()
            });
            if let Some((property, why)) = summary.checklist().unchecked_property() {
                report.set(property, PropertyResult::not_checked(ReasonKind::Undecided, why));
            }
        }
        report
    }
    /// Returns the reasons why a sweep consisting of only this run would be inconclusive. The list is empty if it would
    /// not be.
    #[doc(hidden)]
    fn doubts(&self, report: &RunReport) -> Vec<String> {
        let mut summary = self.summary(0..1, 1);
        // A single run, such as a shrunk case, is exempt from the evidence rule.
        summary.conditions.evidence = None;
        summary.conditions.requires_assertions = false;
        summary.conditions.is_race_without_variations = false;
        summary.add(report);
        let verdict = summary.verdict();
        match verdict.kind() {
            VerdictKind::Inconclusive => verdict.why(),
            _ => Vec::new(),
        }
    }
    /// Whether a quorum is up and connected at some time after the last planned fault.
    fn quorum_remains(&self) -> bool;
    /// Creates a worker that also collects the optional data selected by `notes`.
    fn worker_noting(&self, notes: WorkerOptions) -> Box<dyn SimulationWorker + '_>;
    /// Creates a worker that runs seeds one after another.
    fn worker(&self) -> Box<dyn SimulationWorker + '_> {
        self.worker_noting(WorkerOptions::default())
    }
    /// Checks that the nodes, clients and event kinds in the trace options exist.
    ///
    /// # Errors
    /// Fails if a name is unknown. The error lists the valid names.
    fn check_story(&self, options: &TextTraceOptions) -> Result<(), String>;
    /// Runs the scenario with the given seed. Returns a standalone scenario that reproduces the run, and a recording of
    /// the run's events. `text` is this scenario's source.
    fn record(&self, text: &str, seed: u64) -> (String, Recording);
    /// Records a seed like [`record`](Self::record), but always runs it to its end, and returns its report.
    #[doc(hidden)]
    fn record_with_report(&self, seed: u64) -> (Recording, RunReport);
    /// Rewrites the scenario's source so that it explicitly lists the faults and settings generated from `seed`. If
    /// `retraced` is given, also adds a `schedule` entry for each recorded decision that the current build would
    /// otherwise make differently.
    fn as_scenario(&self, text: &str, seed: u64, retraced: Option<&ReplayResult>) -> String;
    /// Like [`as_scenario`](Self::as_scenario), but ensures that adding a decision to the schedule does not change
    /// earlier events.
    #[doc(hidden)]
    fn as_editable_scenario(&self, text: &str, seed: u64) -> String;
    /// Runs the scenario with the given seed. Returns the run's random choices, such as the client operations, in a
    /// form that can be written into a scenario.
    fn spell_out(&self, seed: u64) -> ExplicitChoices;
    /// Reruns the scenario with the given seed and the decisions in `recording`, and reports where the run differs from
    /// the recording, if anywhere.
    ///
    /// # Errors
    ///
    /// Returns an error if the recording cannot be read.
    fn retrace(&self, seed: u64, recording: &Recording) -> Result<ReplayResult, String>;
    /// Runs the scenario with the given seed, and writes a text trace of the run. If `recording` is given, random
    /// decisions are replayed from it.
    ///
    /// # Errors
    /// Fails if the trace cannot be written.
    fn write_trace(
        &self,
        seed: u64,
        recording: Option<&Recording>,
        options: &TextTraceOptions,
        out: &mut dyn io::Write,
    ) -> io::Result<RunReport>;
    /// Runs the scenario with the given seed, and returns a structured trace of the run. If `recording` is given,
    /// random decisions are replayed from it.
    fn chronicle(&self, seed: u64, recording: Option<&Recording>) -> RunTrace;
    /// Like [`chronicle`](Self::chronicle), but much faster because it omits process states.
    fn chronicle_without_states(&self, seed: u64, recording: Option<&Recording>) -> RunTrace {
        let excerpt = TraceCaptureOptions { has_states: false, ..TraceCaptureOptions::default() };
        self.excerpt(seed, recording, &excerpt).expect("the excerpt has no size limit")
    }
    /// Runs the scenario with the given seed, and returns a structured trace of the part of the run that `excerpt`
    /// selects. Returns `None` if the trace would have more events than `excerpt` allows.
    fn excerpt(
        &self,
        seed: u64,
        recording: Option<&Recording>,
        excerpt: &TraceCaptureOptions,
    ) -> Option<RunTrace>;
    /// Runs the scenario with the given seed and the changes in `variation`, and returns a structured trace of the run.
    fn chronicle_otherwise(&self, seed: u64, variation: &RunVariation) -> RunTrace;
    /// Like [`chronicle_otherwise`](Self::chronicle_otherwise), but also returns the source location of each effect.
    /// Process states are optional, because they are slow to record.
    fn chronicle_with_lines(
        &self,
        seed: u64,
        variation: &RunVariation,
        has_states: bool,
    ) -> (RunTrace, EffectSourceLocations);
    /// Like [`chronicle_with_lines`](Self::chronicle_with_lines), but also returns the complete state after each step.
    #[doc(hidden)]
    fn trace_with_states(
        &self,
        seed: u64,
        variation: &RunVariation,
    ) -> (RunTrace, EffectSourceLocations, StateHistory);
    /// Runs the scenario with the given seed, and returns the history of client operations. If `recording` is given,
    /// random decisions are replayed from it.
    fn history(&self, seed: u64, recording: Option<&Recording>) -> Vec<Operation>;
    /// The IDs of the clients that send the script's requests `through` a node.
    #[doc(hidden)]
    fn local_clients(&self) -> Range<u32>;
    /// Runs the scenario with the given seed, and returns the operations from its `script` section. Each operation is
    /// labelled with the node that it was sent to or the client that sent it. If there is no script, returns an empty
    /// list without running the scenario.
    #[doc(hidden)]
    fn script_history(&self, seed: u64) -> Vec<(String, Operation)>;
    /// Runs the scenario with the given seed, and returns the log that a real implementation would have written.
    /// Returns `None` if the protocol does not define a log format. If `recording` is given, random decisions are
    /// replayed from it.
    fn trace(&self, seed: u64, recording: Option<&Recording>) -> Option<String>;
    /// Runs the scenario with the given seed and the changes in `variation`. Returns the run's random decisions in the
    /// order in which they were made.
    fn decisions(&self, seed: u64, variation: &RunVariation) -> Vec<RandomDecision>;
    /// Runs the scenario with the given seed, and looks inside the machines of its programs.
    #[doc(hidden)]
    fn inspect(&self, seed: u64, inspection: &Inspection<'_>) -> RunReport;
    /// Converts a decision into the keys and values of a schedule entry.
    fn entry(&self, chosen: &ScheduledDecision) -> Vec<(&'static str, String)>;
    /// Sets up an exhaustive search. Returns the search and the maximum depth to explore.
    ///
    /// # Errors
    /// Fails if the scenario does not support exhaustive search.
    fn exploration(&self) -> Result<(Exploration, u32), String>;
    /// The properties of the scenario that an exhaustive search can check.
    #[doc(hidden)]
    fn explorable(&self) -> Vec<&'static str>;
    /// Sets up an exhaustive search that only checks the given properties. They must be among the properties returned
    /// by `explorable`.
    #[doc(hidden)]
    fn exploration_of(&self, properties: &[&'static str]) -> Result<(Exploration, u32), String>;
    /// Builds a scenario that reproduces a counterexample. `text` is this scenario's source.
    fn retell(&self, text: &str, found: &Counterexample) -> String;
    /// Runs the scenario with the given seed. For each event, returns the run's fingerprint after that event, and a
    /// description of the event and its effects.
    fn fingerprints(&self, seed: u64) -> Vec<(u64, String)>;
}

/// Optional data for a worker to collect about each run.
#[derive(Clone, Copy, Default, Debug)]
pub struct WorkerOptions {
    /// Whether to compute a signature for each failure, which is used to group similar failures. This requires running
    /// each failing seed a second time.
    pub signatures: bool,
    /// Whether to record coverage, which slows down every run.
    pub coverage: bool,
}

/// Runs one scenario repeatedly with different seeds, reusing allocations between runs.
pub trait SimulationWorker {
    /// Runs the scenario with this seed, and checks its properties.
    fn run(&mut self, seed: u64) -> RunReport;
    /// Runs the scenario with the given seed, but injects one wrong reply by substituting an earlier reply to the same
    /// type of request. Returns the report and, if a reply was replaced, the type of its request.
    fn run_swapped(&mut self, seed: u64) -> (RunReport, Option<String>);
    /// Runs the scenario with the given seed and the changes in `variation`, such as overridden decisions or an earlier
    /// end time.
    fn run_variation(&mut self, seed: u64, variation: &RunVariation) -> RunReport;
    /// Lets later runs skip the expensive checks that can only turn a pass into an inconclusive result.
    fn seek_only_violations(&mut self);
    /// Returns a time series of the requests and faults in the most recent run.
    fn over_time(&self) -> RunTimeSeries;
}
