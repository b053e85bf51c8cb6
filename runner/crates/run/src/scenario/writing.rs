//! Writes runs and decisions in the language of scenarios.

use sim_core::internal::explore::Counterexample;
use sim_core::internal::schedule::ScheduledDecision;
use sim_scenario::schedule_entry;

use super::RunnableScenario;
use crate::recording::ReplayResult;

impl RunnableScenario {
    /// Rewrites the scenario's source so that it explicitly lists the faults and settings generated from `seed`. If
    /// `retraced` is given, also adds a `schedule` entry for each recorded decision that the current build would
    /// otherwise make differently.
    pub fn as_scenario(&self, text: &str, seed: u64, retraced: Option<&ReplayResult>) -> String {
        let entries = retraced.map_or(&[][..], |retraced| &retraced.entries);
        sim_scenario::standalone_scenario(text, (&self.scenario, &self.metadata), seed, entries)
    }

    /// Converts a decision into the keys and values of a schedule entry.
    pub fn entry(&self, chosen: &ScheduledDecision) -> Vec<(&'static str, String)> {
        schedule_entry::entry_of(chosen, self.names(), self.metadata.messages)
    }

    /// Builds a scenario that reproduces a counterexample. `text` is this scenario's source.
    pub fn retell(&self, text: &str, found: &Counterexample) -> String {
        sim_scenario::counterexample_scenario(text, self.names(), self.metadata.messages, found)
    }
}
