//! The HTML timeline that `sim replay --html` writes. It is self-contained, and the same run always produces identical
//! bytes.
//!
//! The page embeds the run as JSON (see the `data` module), together with the scripts in `page/*.js` that render it.
//! There are three views: an overview (`overview.js`), the state of the cluster at one instant (`cluster.js`), and a
//! sequence diagram (`view.js`, `draw.js`).

mod bands;
mod data;
pub mod editor;
pub mod origin;
pub mod query;
mod tables;

use std::collections::BTreeSet;
use std::io;
use std::ops::Range;

use serde::Serialize;
use sim_core::RequestId;
use sim_run::trace::run_trace::{RunTrace, TraceCaptureOptions};

use crate::document::HtmlDocument;

/// The metadata shown alongside a run.
#[derive(Serialize)]
pub struct RunMetadata<'a> {
    /// The scenario's file.
    pub(crate) scenario: String,
    pub(crate) about: &'a str,
    /// The first sentence of `about`, which heads a passing run.
    pub(crate) headline: String,
    pub(crate) protocol: &'a str,
    /// The description of the violated property.
    pub promise: Option<&'a str>,
    /// Whether the violated property is a liveness property.
    pub(crate) is_liveness: bool,
    /// The name and description of the deliberate bug that the scenario switches on, if any.
    pub flaw: Option<(&'a str, &'a str)>,
    /// The name and description of each coverage point that the scenario expects.
    pub(crate) points: Vec<(&'a str, &'a str)>,
    /// Whether the scenario has clients, as opposed to only requests that its script sends through a node.
    pub(crate) has_clients: bool,
    /// The command that replays the run.
    pub replay: String,
    /// The version of `sim` that generated the HTML file.
    pub(crate) build: String,
    /// The interactive state, if the user can modify the run.
    pub(crate) play: Option<InteractiveTimelineState>,
    /// The options that select which part of the run the page shows.
    #[serde(skip)]
    pub(crate) excerpt: TraceCaptureOptions,
    /// The requests whose reply reports a failure, and those that were declined without a reply.
    #[serde(skip)]
    pub(crate) exceptions: BTreeSet<RequestId>,
    /// The IDs of the clients that send the script's requests through a node.
    #[serde(skip)]
    pub(crate) local_clients: Range<u32>,
}

/// The state of an interactive timeline.
#[derive(Serialize)]
pub(crate) struct InteractiveTimelineState {
    /// The changes that the user has made. Each is a pair: the name of a scenario section, such as `faults`, and the
    /// entry that was added to that section.
    pub(crate) changes: Vec<(&'static str, String)>,
    /// The changes that the URL requested but that were rejected.
    pub(crate) refused: Vec<Refusal>,
    /// The name of the verdict that `sim run` gives the saved scenario.
    pub(crate) verdict: &'static str,
    /// The reasons for that verdict.
    pub(crate) reasons: Vec<String>,
    /// A sentence for each liveness property that was dropped.
    pub(crate) dropped_liveness: Vec<String>,
    /// A sentence for each other expectation that was dropped or relaxed.
    pub(crate) adjustments: Vec<String>,
    /// The duration, in nanoseconds, of a temporary fault that the user injects.
    pub(crate) fault_duration: u64,
    /// The drift of each node's clock, by which the node measures the delays of its timers.
    pub(crate) drift_ppm: Vec<i64>,
    /// The names of the operations that clients can request.
    pub(crate) operations: Vec<&'static str>,
    /// The shell command that runs the saved scenario on many seeds.
    pub(crate) sweep: Option<String>,
    /// The scenario to offer as a download, if there is no server to save it.
    pub(crate) download: Option<ScenarioDownload>,
}

/// A change that was rejected.
#[derive(Serialize)]
pub(crate) struct Refusal {
    /// The change and the reason.
    message: String,
    /// What the user typed, if the change is a request.
    request: Option<String>,
}

/// A scenario file offered for download.
#[derive(Serialize)]
pub(crate) struct ScenarioDownload {
    file: String,
    text: String,
    /// The shell command that runs the downloaded scenario on many seeds.
    sweep: String,
}

/// Writes the HTML timeline of a run, including an explanation of its violation if one is given.
pub fn write(
    run: &RunTrace,
    about: &RunMetadata<'_>,
    explanation: Option<&dyn erased_serde::Serialize>,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    let title = format!("{}, seed {}", about.scenario, run.outcome.seed);
    let mut scripts = SCRIPTS.to_vec();
    scripts.extend(about.play.as_ref().map(|_| PLAY));
    scripts.push("const page = new Page(readData());");
    scripts.extend(about.play.as_ref().map(|_| "forgetRefusedChanges();"));
    let document = HtmlDocument {
        title: &title,
        styles: &STYLES,
        body: BODY,
        scripts: &scripts,
        is_module: false,
    };
    document.write(&data::TimelineData::new(run, about, explanation), out)
}

const BODY: &str = include_str!("page/body.html");
const STYLES: [&str; 4] = [
    include_str!("page/style.css"),
    include_str!("page/overview.css"),
    include_str!("page/cluster.css"),
    include_str!("page/shapes.css"),
];
/// The extra script for interactive timelines.
const PLAY: &str = include_str!("page/play.js");
const SCRIPTS: [&str; 27] = [
    include_str!("page/run.js"),
    include_str!("page/highlights.js"),
    include_str!("page/words.js"),
    include_str!("page/view.js"),
    include_str!("page/draw.js"),
    include_str!("page/marks.js"),
    include_str!("page/panel.js"),
    include_str!("page/explained.js"),
    include_str!("page/service.js"),
    include_str!("page/node_tracks.js"),
    include_str!("page/event_tracks.js"),
    include_str!("page/summary.js"),
    include_str!("page/snapshot.js"),
    include_str!("page/overview.js"),
    include_str!("page/instant.js"),
    include_str!("page/network.js"),
    include_str!("page/logs.js"),
    include_str!("page/numbers.js"),
    include_str!("page/keys.js"),
    include_str!("page/ring.js"),
    include_str!("page/blocks.js"),
    include_str!("page/block_tree.js"),
    include_str!("page/cluster.js"),
    include_str!("page/views.js"),
    include_str!("page/address.js"),
    include_str!("page/main.js"),
    include_str!("page/touch.js"),
];
