//! Renders the interactive timeline for the seed and changes given in a URL.

use std::path::Path;

use anyhow::bail;
use sim_core::MachineId;
use sim_core::internal::rng::RootRngKeys;
use sim_run::catalogue::Catalogue;
use sim_run::editable::{Adjustment, EditableRun, EditedScenario, FAULT_DURATION};
use sim_run::scenario::RunnableScenario;
use sim_run::trace::run_trace::{TraceCaptureOptions, TraceDetail};
use sim_scenario::{AddedScenarioEntry, ScenarioSource};
use sim_search::verdict::single_run;
use sim_text::words::grouped;

use super::origin::RunOrigin;
use super::query::PageQuery;
use super::{InteractiveTimelineState, Refusal, ScenarioDownload};
use crate::edited;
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

/// An edited run, written as a scenario.
pub struct SavedRun {
    /// The name of its file, without an extension. It consists of the scenario's name and the seed, as in `partition-7`.
    pub stem: String,
    /// The scenario.
    pub text: String,
}

impl TimelineEditor<'_> {
    /// Renders the timeline for a URL.
    pub fn page(&self, address: &PageQuery) -> anyhow::Result<Vec<u8>> {
        let editable = self.editable(address)?;
        let (played, refused) = apply(&editable, address)?;
        let mut excerpt = TraceCaptureOptions::default();
        excerpt.most_events = MAX_EVENTS;
        excerpt.detail = TraceDetail::Highlights;
        let Some(run) = single_run::excerpt(&played.scenario, editable.seed, None, &excerpt) else {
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
        if !played.changes.is_empty() || self.path.is_none() {
            // Hide the replay command, because this run cannot be reproduced from the command line until its scenario
            // has been saved to a file.
            about.replay.clear();
        }
        let entry = self.catalogue.entry_of(self.scenario);
        let verdict = single_run::verdict(&played.scenario, &run.outcome);
        let sentences = |is_liveness| {
            let is_wanted =
                |it: &&Adjustment| matches!(it, Adjustment::Liveness { .. }) == is_liveness;
            played.adjustments.iter().filter(is_wanted).map(edited::sentence).collect()
        };
        let keys = RootRngKeys::new(editable.seed);
        let drift = |machine| i64::from(run.plan.clock(MachineId(machine), &keys).drift_ppm);
        about.play = Some(InteractiveTimelineState {
            changes: played.changes.iter().map(|change| (change.to, change.to_string())).collect(),
            refused,
            verdict: verdict.kind().name(),
            reasons: verdict.why(),
            dropped_liveness: sentences(true),
            adjustments: sentences(false),
            fault_duration: FAULT_DURATION.as_nanos(),
            drift_ppm: (0..run.plan.machines()).map(drift).collect(),
            operations: entry.map_or_else(Vec::new, |entry| entry.metadata.operations.to_vec()),
            sweep: address
                .saved
                .as_ref()
                .map(|file| sweep(&CommandPrefix::of_this_process(), file)),
            download: match self.saver {
                SaveMethod::Browser => Some(SavedRun::of(&editable, &played)?.download()),
                SaveMethod::Server => None,
            },
        });
        let mut page = Vec::new();
        super::write(&run, &about, None, &mut page)?;
        Ok(page)
    }

    /// Writes the run that a URL describes as a scenario.
    pub fn save(&self, address: &PageQuery) -> anyhow::Result<SavedRun> {
        let editable = self.editable(address)?;
        SavedRun::of(&editable, &apply(&editable, address)?.0)
    }

    fn editable(&self, address: &PageQuery) -> anyhow::Result<EditableRun<'_>> {
        let seed = address.seed.unwrap_or(self.seed);
        Ok(EditableRun::new(self.catalogue, (self.source, self.scenario), seed)?)
    }
}

/// Applies the changes listed in a URL. If they make the scenario invalid, they are dropped one at a time, newest first,
/// until it is valid.
fn apply(
    editable: &EditableRun<'_>,
    address: &PageQuery,
) -> anyhow::Result<(EditedScenario, Vec<Refusal>)> {
    let (mut changes, mut refused) = (address.changes.clone(), Vec::new());
    let mut refuse = |change: &AddedScenarioEntry, why: String| {
        refused.push(Refusal { message: format!("{change}: {why}"), request: change.get("do") });
    };
    let new = changes.pop_if(|_| address.has_new_change);
    let mut played = loop {
        match editable.with(&changes) {
            Ok(played) => break played,
            Err(errors) => match changes.pop() {
                Some(last) => refuse(&last, errors.first()),
                None => return Err(errors.into()),
            },
        }
    };
    if let Some(new) = new {
        match editable.add(&played, &new) {
            Ok(next) => played = next,
            Err(why) => refuse(&new, why.to_string()),
        }
    }
    Ok((played, refused))
}

impl SavedRun {
    fn of(editable: &EditableRun<'_>, played: &EditedScenario) -> anyhow::Result<Self> {
        let name = &played.source.name;
        let stem = format!("{}-{}", name.rsplit(['/', '\\']).next().unwrap_or(name), editable.seed);
        Ok(Self { stem, text: edited::saved_text(editable, played)? })
    }

    fn download(self) -> ScenarioDownload {
        let file = format!("{}.yaml", self.stem);
        ScenarioDownload { sweep: sweep(&CommandPrefix::portable(), &file), file, text: self.text }
    }
}

/// Returns the shell command that runs a saved scenario on 10,000 seeds.
fn sweep(sim: &CommandPrefix, file: &str) -> String {
    sim.run(file, &[String::from("--seeds 10000")], &[])
}
