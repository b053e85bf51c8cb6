//! One run as a page: the output of `sim replay --html`. The page is self-contained and needs no network. It is the
//! same, byte by byte, for the same run.
//!
//! It contains the run as JSON (`data`), and the scripts that draw it, `page/*.js`. They offer three views: the overview
//! (`overview.js`), the cluster at one instant (`cluster.js`), and the sequence diagram (`view.js`, `draw.js`).

pub mod address;
mod bands;
mod data;
pub mod origin;
pub mod stage;

use std::io;

use serde::Serialize;

use crate::document::Document;
use sim_record::chronicle::{Chronicle, Excerpt};

/// The context of the run.
#[derive(Serialize)]
pub struct About<'a> {
    /// The scenario's file.
    pub(crate) scenario: String,
    pub(crate) about: &'a str,
    pub(crate) protocol: &'a str,
    /// The description of the violated property.
    pub promise: Option<&'a str>,
    /// Whether the violated property is a liveness property.
    pub(crate) is_liveness: bool,
    /// The flaw that the scenario activates, with its description.
    pub flaw: Option<(&'a str, &'a str)>,
    /// The command that replays the run.
    pub replay: String,
    /// The build that wrote the page.
    pub(crate) build: String,
    /// The changes of the run, if the page can make any.
    pub(crate) play: Option<Play>,
    /// The part of the run that it has.
    #[serde(skip)]
    pub(crate) excerpt: Excerpt,
}

/// A run that its page can change.
#[derive(Serialize)]
pub(crate) struct Play {
    /// The changes: the list of the scenario, and the entry in it.
    pub(crate) changes: Vec<(&'static str, String)>,
    /// Why changes that the address names could not be made.
    pub(crate) refused: Vec<String>,
    /// Whether the goals of the scenario cannot be judged any more.
    pub(crate) has_lost_goals: bool,
    /// The changes that keep a liveness property from being met or checked.
    pub(crate) blocking: Vec<String>,
    /// How long a fault lasts unless it is permanent, in nanoseconds.
    pub(crate) fault_duration: u64,
    /// The event at which the page opens.
    pub(crate) event: Option<usize>,
    /// The names of the operations that clients can ask for.
    pub(crate) operations: Vec<&'static str>,
    /// The command that sweeps the scenario that was saved.
    pub(crate) sweep: Option<String>,
    /// The scenario of the run, in a page that has no server to save it.
    pub(crate) download: Option<Download>,
}

/// A scenario that the browser saves.
#[derive(Serialize)]
pub(crate) struct Download {
    file: String,
    text: String,
    /// The command that sweeps the file.
    sweep: String,
}

/// Writes the page of a run, with the explanation of its violation if there is one.
pub fn write(
    chronicle: &Chronicle,
    about: &About<'_>,
    explanation: Option<&dyn erased_serde::Serialize>,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    let title = format!("{}, seed {}", about.scenario, chronicle.outcome.seed);
    let mut scripts = SCRIPTS.to_vec();
    scripts.extend(about.play.as_ref().map(|_| PLAY));
    scripts.push("const page = new Page(readData());");
    let document = Document { title: &title, styles: &STYLES, body: BODY, scripts: &scripts };
    document.write(&data::Data::new(chronicle, about, explanation), out)
}

const BODY: &str = include_str!("page/body.html");
const STYLES: [&str; 3] = [
    include_str!("page/style.css"),
    include_str!("page/overview.css"),
    include_str!("page/cluster.css"),
];
/// The script of a page that can change its run.
const PLAY: &str = include_str!("page/play.js");
const SCRIPTS: [&str; 16] = [
    include_str!("page/run.js"),
    include_str!("page/words.js"),
    include_str!("page/view.js"),
    include_str!("page/draw.js"),
    include_str!("page/marks.js"),
    include_str!("page/panel.js"),
    include_str!("page/explained.js"),
    include_str!("page/service.js"),
    include_str!("page/overview.js"),
    include_str!("page/instant.js"),
    include_str!("page/network.js"),
    include_str!("page/logs.js"),
    include_str!("page/cluster.js"),
    include_str!("page/views.js"),
    include_str!("page/main.js"),
    include_str!("page/touch.js"),
];
