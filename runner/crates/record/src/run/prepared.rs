//! A scenario that is ready to run, for any protocol.

use std::io;
use std::ops::Range;

use sim_core::explore::{Counterexample, Exploration};
use sim_core::schedule::Chosen;

use crate::chronicle::{Chronicle, Excerpt, Lines};
use crate::history::Operation;
use crate::outcome::{Outcome, Verdict};
use crate::recording::{Recording, Retraced};
use crate::spelt_out::SpeltOut;
use crate::story_options::StoryOptions;
use crate::summary::over_time::RunOverTime;
use crate::summary::{Expectations, Summary};
use crate::sweep_verdict::SweepVerdict;
use crate::variation::{Decision, Variation};

/// A scenario that is ready to run.
pub trait Prepared: Send + Sync {
    /// The scenario's description.
    fn about(&self) -> &str;
    /// The protocol's name.
    fn protocol(&self) -> &'static str;
    /// The roles in which its nodes start, if these differ: `A as database; B and C as cache`.
    fn roles(&self) -> Option<String> {
        None
    }
    /// The scenario's invariants, which are checked after every step and not only at the end of a run.
    #[doc(hidden)]
    fn invariants(&self) -> Vec<&'static str> {
        Vec::new()
    }
    /// The conditions that the scenario's swarm never varies, in words.
    #[doc(hidden)]
    fn unvaried(&self) -> &[String] {
        &[]
    }
    /// The scenario's seeds.
    fn seeds(&self) -> Range<u64>;
    /// The scenario's expectations.
    fn expectations(&self) -> Expectations;
    /// The sums of a sweep of these seeds before its first run: see [`Summary::new`].
    fn summary(&self, seeds: Range<u64>, remembered: usize) -> Summary {
        Summary::new(self.expectations(), seeds, remembered)
    }
    /// The outcome of a run that is reported by itself. Within a sweep, other runs may check a property that this one
    /// could not. On its own, such a run is inconclusive.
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
    /// Why a sweep of only this run would be inconclusive, if it would.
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
    /// A worker that also records this data about each run.
    fn worker_noting(&self, notes: Notes) -> Box<dyn Worker + '_>;
    /// A worker that runs seeds one after another.
    fn worker(&self) -> Box<dyn Worker + '_> {
        self.worker_noting(Notes::default())
    }
    /// Checks that the names in the options of a story exist.
    ///
    /// # Errors
    /// The name that does not exist, with those that do.
    fn check_story(&self, options: &StoryOptions) -> Result<(), String>;
    /// Runs a seed and records it: as a scenario with the world of the seed written out, and event by event. `text` is
    /// the text of this scenario.
    fn record(&self, text: &str, seed: u64) -> (String, Recording);
    /// This scenario, given its text, with the world of a seed written out; for a retraced run, also with the decisions
    /// that this build would draw differently.
    fn as_scenario(&self, text: &str, seed: u64, retraced: Option<&Retraced>) -> String;
    /// The same without a retraced run, such that adding a decision to its schedule leaves the earlier events as they are.
    #[doc(hidden)]
    fn as_editable_scenario(&self, text: &str, seed: u64) -> String {
        self.as_scenario(text, seed, None)
    }
    /// Runs a seed; returns its random choices, as far as a script or a schedule can express them.
    fn spell_out(&self, seed: u64) -> SpeltOut;
    /// Runs a seed with the recorded decisions; returns where the run still differs from the recording.
    ///
    /// # Errors
    /// If the recording cannot be read.
    fn retrace(&self, seed: u64, recording: &Recording) -> Result<Retraced, String>;
    /// Runs a seed and writes its story; with a recording, uses its decisions.
    ///
    /// # Errors
    /// If the story cannot be written.
    fn replay(
        &self,
        seed: u64,
        recording: Option<&Recording>,
        options: &StoryOptions,
        out: &mut dyn io::Write,
    ) -> io::Result<Outcome>;
    /// Runs a seed and records all events with their causes; with a recording, uses its decisions.
    fn chronicle(&self, seed: u64, recording: Option<&Recording>) -> Chronicle;
    /// The same without the states of processes, which take far longer to print than all the rest.
    fn chronicle_without_states(&self, seed: u64, recording: Option<&Recording>) -> Chronicle {
        let excerpt = Excerpt { has_states: false, ..Excerpt::default() };
        self.excerpt(seed, recording, &excerpt).expect("it has no limit")
    }
    /// The same for a part of a run; `None` if that has more events than it may have.
    fn excerpt(
        &self,
        seed: u64,
        recording: Option<&Recording>,
        excerpt: &Excerpt,
    ) -> Option<Chronicle> {
        let _ = excerpt;
        Some(self.chronicle(seed, recording))
    }
    /// Runs a seed with a variation, and records all events with their causes.
    fn chronicle_otherwise(&self, seed: u64, variation: &Variation) -> Chronicle;
    /// The same with the lines of code that caused the effects. The states of processes take far longer to record than
    /// all the rest, and may be left out.
    fn chronicle_with_lines(
        &self,
        seed: u64,
        variation: &Variation,
        has_states: bool,
    ) -> (Chronicle, Lines) {
        let _ = has_states;
        (self.chronicle_otherwise(seed, variation), Lines::default())
    }
    /// Runs a seed and returns the clients' operations with their results; with a recording, uses its decisions.
    fn history(&self, seed: u64, recording: Option<&Recording>) -> Vec<Operation>;
    /// Runs a seed and returns the operations of the scenario's script, each with the node that it was sent through, or
    /// else its client. Without a script, nothing runs.
    #[doc(hidden)]
    fn script_history(&self, _seed: u64) -> Vec<(String, Operation)> {
        Vec::new()
    }
    /// Runs a seed and returns what each node would have logged, if the protocol says it; with a recording, uses its
    /// decisions.
    fn trace(&self, seed: u64, recording: Option<&Recording>) -> Option<String> {
        let _ = (seed, recording);
        None
    }
    /// Runs a seed with a variation, and returns its decisions in order.
    fn decisions(&self, seed: u64, variation: &Variation) -> Vec<Decision>;
    /// A decision as an entry of a schedule: keys and values.
    fn entry(&self, chosen: &Chosen) -> Vec<(&'static str, String)>;
    /// The exhaustive search through all runs, and the most steps of a run.
    ///
    /// # Errors
    /// Why the scenario cannot be searched.
    fn exploration(&self) -> Result<(Exploration, u32), String>;
    /// The properties of the scenario that an exhaustive search can check.
    #[doc(hidden)]
    fn explorable(&self) -> Vec<&'static str> {
        self.invariants()
    }
    /// The exhaustive search for some of these properties.
    #[doc(hidden)]
    fn exploration_of(&self, _: &[&'static str]) -> Result<(Exploration, u32), String> {
        self.exploration()
    }
    /// The scenario of a counterexample, given the text of this one.
    fn retell(&self, text: &str, found: &Counterexample) -> String;
    /// Runs a seed and returns the fingerprint after each event, with a line for the event and for each of its effects.
    fn fingerprints(&self, seed: u64) -> Vec<(u64, String)>;
}

/// Further data to record about a run.
#[derive(Clone, Copy, Default, Debug)]
pub struct Notes {
    /// The signature of a failure. Only failing seeds take longer: they run once more.
    pub signatures: bool,
    /// The coverage of the run. Every run takes longer, because a recorder follows it.
    pub coverage: bool,
}

/// Runs seeds, and reuses its buffers.
pub trait Worker {
    /// Runs a seed.
    fn run(&mut self, seed: u64) -> Outcome;
    /// Runs a seed in which one reply is swapped for another one that the same kind of request got earlier. Returns the kind
    /// too, if there was another reply.
    fn run_swapped(&mut self, seed: u64) -> (Outcome, Option<String>) {
        (self.run(seed), None)
    }
    /// The requests and faults of the last run by simulated time, if this worker still has them.
    #[doc(hidden)]
    fn over_time(&self) -> Option<RunOverTime> {
        None
    }
    /// Runs a seed with a variation.
    fn run_otherwise(&mut self, seed: u64, variation: &Variation) -> Outcome;
}
