//! One run as a page: the output of `sim replay --html`. The page is self-contained and needs no network. It is the
//! same, byte by byte, for the same run.
//!
//! It contains the run as JSON (`data`), and the scripts that draw it, `page/*.js`.

pub mod address;
mod bands;
mod data;
pub mod origin;
pub mod stage;

use std::io;

use serde::Serialize;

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
    let mut rest = FRAME;
    for name in ["title", "style", "data", "script"] {
        let hole = format!("<!-- {name} -->");
        let (before, after) = rest.split_once(&hole).expect("the frame has every hole, in order");
        out.write_all(before.as_bytes())?;
        match name {
            "title" => out.write_all(escaped(&title).as_bytes())?,
            "style" => out.write_all(STYLE.as_bytes())?,
            "data" => {
                let data = data::Data::new(chronicle, about, explanation);
                serde_json::to_writer(WithinScript(out), &data)?;
            }
            _ => {
                let played = about.play.as_ref().map(|_| PLAY);
                let mut scripts = SCRIPTS.into_iter().chain(played);
                scripts.try_for_each(|script| out.write_all(script.as_bytes()))?;
            }
        }
        rest = after;
    }
    out.write_all(rest.as_bytes())
}

/// Writes JSON within a script element, where only `<` can end the element or begin another.
struct WithinScript<'a>(&'a mut dyn io::Write);

impl io::Write for WithinScript<'_> {
    fn write(&mut self, text: &[u8]) -> io::Result<usize> {
        let plain = text.iter().position(|byte| *byte == b'<').unwrap_or(text.len());
        if plain > 0 {
            return self.0.write(&text[..plain]);
        }
        if text.is_empty() {
            return Ok(0);
        }
        self.0.write_all(b"\\u003c")?;
        Ok(1)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// A text, escaped for HTML.
pub(crate) fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

const FRAME: &str = include_str!("page/frame.html");
const STYLE: &str = include_str!("page/style.css");
/// The script of a page that can change its run.
const PLAY: &str = include_str!("page/play.js");
const SCRIPTS: [&str; 9] = [
    include_str!("page/run.js"),
    include_str!("page/words.js"),
    include_str!("page/view.js"),
    include_str!("page/draw.js"),
    include_str!("page/marks.js"),
    include_str!("page/panel.js"),
    include_str!("page/explained.js"),
    include_str!("page/main.js"),
    include_str!("page/touch.js"),
];
