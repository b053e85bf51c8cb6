//! Writes the HTML timeline of a run.

use std::path::Path;

use anyhow::Context as _;
use sim_core::{Duration, Time};
use sim_run::process::stopwatch::Stopwatch;
use sim_run::trace::run_trace::{RunTrace, TraceDetail};
use sim_search::budget::Deadline;
use sim_search::explain::Explanation;
use sim_search::verdict::single_run;
use sim_text::outputs;
use sim_text::words::many;
use sim_view::page;
use sim_view::page::origin::RunOrigin;

/// Writes the timeline, and returns a one-line summary for the user.
pub(super) fn draw(file: &Path, origin: &RunOrigin<'_>, run: &RunTrace) -> anyhow::Result<String> {
    write(file, origin, with_highlights(origin, run).as_ref().unwrap_or(run), None)
}

/// A timeline that is written again whenever its explanation grows, for as long as there is time.
pub(super) struct Timeline<'a> {
    file: &'a Path,
    origin: &'a RunOrigin<'a>,
    deadline: Deadline<'a>,
    highlighted: Option<RunTrace>,
    lacks_highlights: bool,
    /// The summary of the latest version, and the time that it took to write.
    written: Option<(String, Duration)>,
}

impl<'a> Timeline<'a> {
    pub(super) const fn new(
        file: &'a Path,
        origin: &'a RunOrigin<'a>,
        deadline: Deadline<'a>,
    ) -> Self {
        Self { file, origin, deadline, highlighted: None, lacks_highlights: false, written: None }
    }

    /// Returns a one-line summary for the user, which says what there was no time for.
    pub(super) fn update(
        &mut self,
        run: Option<&RunTrace>,
        explanation: &Explanation,
    ) -> anyhow::Result<String> {
        let Some(run) = run else {
            return Ok(format!("{}: not written, for lack of time", self.file.display()));
        };
        match &self.written {
            Some((summary, took)) if *took > self.deadline.left() => {
                return Ok(format!("{summary}; no time for the latest findings"));
            }
            Some(_) => {}
            None => match self.deadline.share(50).run(|| with_highlights(self.origin, run)) {
                Some(highlighted) => self.highlighted = highlighted,
                None => self.lacks_highlights = true,
            },
        }
        let (clock, run) = (Stopwatch::start(), self.highlighted.as_ref().unwrap_or(run));
        let mut summary = write(self.file, self.origin, run, Some(explanation))?;
        if self.lacks_highlights {
            summary.push_str("; no time for highlights");
        }
        self.written = Some((summary.clone(), clock.elapsed()));
        Ok(summary)
    }
}

fn write(
    file: &Path,
    origin: &RunOrigin<'_>,
    run: &RunTrace,
    explanation: Option<&Explanation>,
) -> anyhow::Result<String> {
    let about = origin.about(run);
    let explanation = explanation.map(|explanation| explanation as &dyn erased_serde::Serialize);
    outputs::write_with(file, outputs::HTML, |file| page::write(run, &about, explanation, file))
        .with_context(|| format!("cannot write {}", file.display()))?;
    // A whole run has the same count as in its page and its text trace, which includes events that are not drawn.
    let is_whole = origin.excerpt.from == Time::ZERO && origin.excerpt.until >= run.end();
    let events = if is_whole { run.outcome.size().0 } else { run.events.len() as u64 };
    Ok(format!("{}: {}", file.display(), many(events, "event")))
}

/// Repeats the run in order to record its "highlights", which are the state fields that the protocol chooses to show on
/// the timeline. Returns `None` if the trace already has highlights or contains no node states, or if the second run
/// differs from the first.
fn with_highlights(origin: &RunOrigin<'_>, run: &RunTrace) -> Option<RunTrace> {
    if origin.excerpt.detail == TraceDetail::Highlights
        || run.events.iter().all(|event| event.changed.is_empty())
    {
        return None;
    }
    let mut excerpt = origin.excerpt.clone();
    excerpt.detail = TraceDetail::Highlights;
    let again = single_run::excerpt(origin.scenario, run.outcome.seed, None, &excerpt)?;
    let identity = |run: &RunTrace| (run.outcome.fingerprint, run.events.len());
    (identity(&again) == identity(run)).then_some(again)
}
