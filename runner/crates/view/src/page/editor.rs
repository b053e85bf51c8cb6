//! Renders the interactive timeline for the seed and changes given in a URL.

use std::path::Path;

use anyhow::bail;
use sim_run::catalogue::Catalogue;
use sim_run::editable::{EditableRun, EditedScenario, FAULT_DURATION};
use sim_run::scenario::RunnableScenario;
use sim_run::trace::run_trace::TraceCaptureOptions;
use sim_scenario::{AddedScenarioEntry, ScenarioSource};
use sim_search::verdict::single_run;
use sim_text::words::grouped;

use super::origin::RunOrigin;
use super::query::PageQuery;
use super::{InteractiveTimelineState, ScenarioDownload};
use crate::invocation::CommandPrefix;

/// The maximum number of events in a timeline. A browser takes about a second to load this many.
const MAX_EVENTS: usize = 300_000;

/// Applies a user's changes to a run, and renders the resulting timeline.
pub struct TimelineEditor<'a> {
    /// The available protocols, which are needed to compile the modified scenario.
    pub catalogue: &'a Catalogue,
    /// The scenario's text and overrides.
    pub source: &'a ScenarioSource,
    /// The unchanged scenario, ready to run.
    pub scenario: &'a RunnableScenario,
    /// The seed to use if the URL does not specify one.
    pub seed: u64,
    /// The scenario's path or name as the user typed it, or `None` if it was given as inline text.
    pub path: Option<&'a Path>,
    /// How a modified run is saved.
    pub saver: SaveMethod,
}

/// How a modified run is saved as a scenario.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum SaveMethod {
    /// The server writes the file.
    Server,
    /// The browser offers the file as a download.
    Browser,
}

/// The result of applying the user's changes, as listed in the URL, to a run. Some of the changes may have been
/// rejected.
pub struct EditResult {
    seed: u64,
    /// The scenario with the accepted changes applied.
    pub played: EditedScenario,
    changes: Vec<AddedScenarioEntry>,
    /// One message for each rejected change, explaining why it was rejected.
    refused: Vec<String>,
}

impl TimelineEditor<'_> {
    /// Renders the timeline for a URL.
    pub fn page(&self, address: &PageQuery) -> anyhow::Result<Vec<u8>> {
        let changed = self.change(address)?;
        let download = (self.saver == SaveMethod::Browser).then(|| changed.download());
        let EditResult { seed, played, changes, refused } = changed;
        let mut excerpt = TraceCaptureOptions::default();
        excerpt.most_events = MAX_EVENTS;
        excerpt.has_highlights = true;
        let Some(run) = single_run::excerpt(&played.scenario, seed, None, &excerpt) else {
            bail!(
                "this run has more than {} events, too many for the HTML timeline: shorten it, for example with --for 5s",
                grouped(MAX_EVENTS as u64)
            );
        };
        let origin = RunOrigin {
            catalogue: self.catalogue,
            path: self.path.unwrap_or(&self.source.path),
            source: &played.source,
            scenario: &played.scenario,
            excerpt: &excerpt,
        };
        let mut about = origin.about(&run);
        if !changes.is_empty() || self.path.is_none() {
            // Hide the replay command, because this run cannot be reproduced from the command line until its scenario
            // has been saved to a file.
            about.replay.clear();
        }
        let entry = self.catalogue.entry_of(self.scenario);
        let violated = run.outcome.violated().map(|(property, _)| property);
        let blocking = self.playable(seed).blocking(&changes, &played, violated);
        about.play = Some(InteractiveTimelineState {
            blocking: blocking.into_iter().map(AddedScenarioEntry::to_string).collect(),
            fault_duration: FAULT_DURATION.as_nanos(),
            changes: changes.into_iter().map(|change| (change.to, change.to_string())).collect(),
            refused,
            has_lost_liveness_checks: played.has_lost_liveness_checks,
            event: address.event,
            operations: entry.map_or_else(Vec::new, |entry| entry.metadata.operations.to_vec()),
            sweep: address
                .saved
                .as_ref()
                .map(|file| sweep(&CommandPrefix::of_this_process(), file)),
            download,
        });
        let mut page = Vec::new();
        super::write(&run, &about, None, &mut page)?;
        Ok(page)
    }

    /// Applies the changes listed in a URL. If they make the scenario invalid, they are dropped one at a time, newest
    /// first, until it is valid.
    pub fn change(&self, address: &PageQuery) -> anyhow::Result<EditResult> {
        let seed = address.seed.unwrap_or(self.seed);
        let playable = self.playable(seed);
        let (mut changes, mut refused) = (address.changes.clone(), Vec::new());
        loop {
            match playable.with(&changes) {
                Ok(played) => return Ok(EditResult { seed, played, changes, refused }),
                Err(errors) => match changes.pop() {
                    Some(last) => refused.push(format!("{last}: {}", errors.first())),
                    None => return Err(errors.into()),
                },
            }
        }
    }

    fn playable(&self, seed: u64) -> EditableRun<'_> {
        EditableRun::new(self.catalogue, (self.source, self.scenario), seed)
    }
}

impl EditResult {
    /// Returns the file name under which to save the run, without an extension. It consists of the scenario name and
    /// the seed, as in `partition-7`.
    pub fn stem(&self) -> String {
        let scenario = &self.played.source.name;
        format!("{}-{}", scenario.rsplit(['/', '\\']).next().unwrap_or(scenario), self.seed)
    }

    fn download(&self) -> ScenarioDownload {
        let file = format!("{}.yaml", self.stem());
        let sweep = sweep(&CommandPrefix::portable(), &file);
        ScenarioDownload { file, text: self.played.source.text.clone(), sweep }
    }
}

/// Returns the shell command that runs a saved scenario on 10,000 seeds.
fn sweep(sim: &CommandPrefix, file: &str) -> String {
    sim.run(file, &[String::from("--seeds 10000")], &[])
}
