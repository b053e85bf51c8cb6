//! Writes the HTML timeline of a run.

use std::path::Path;

use anyhow::Context as _;
use sim_core::Time;

use sim_record::trace::run_trace::RunTrace;
use sim_search::explain::Explanation;
use sim_text::outputs;
use sim_text::words::many;
use sim_view::page;
use sim_view::page::origin::RunOrigin;

/// Writes the timeline, and returns a one-line summary for the user.
pub(super) fn draw(
    file: &Path,
    origin: &RunOrigin<'_>,
    run: &RunTrace,
    explanation: Option<&Explanation>,
) -> anyhow::Result<String> {
    let highlighted = with_highlights(origin, run);
    let run = highlighted.as_ref().unwrap_or(run);
    let about = origin.about(run);
    let explanation = explanation.map(|explanation| explanation as &dyn erased_serde::Serialize);
    outputs::write_with(file, outputs::HTML, |file| page::write(run, &about, explanation, file))
        .with_context(|| format!("cannot write {}", file.display()))?;
    // A whole run has the same count as in its page and its text trace, which includes events that are not drawn.
    let is_whole = origin.excerpt.from == Time::ZERO && origin.excerpt.until >= run.end();
    let events = if is_whole { run.outcome.counters.events } else { run.events.len() as u64 };
    Ok(format!("{}: {}", file.display(), many(events, "event")))
}

/// Repeats the run in order to record its "highlights", which are the state fields that the protocol chooses to show on
/// the timeline. Returns `None` if the trace already has highlights or contains no node states, or if the second run
/// differs from the first.
fn with_highlights(origin: &RunOrigin<'_>, run: &RunTrace) -> Option<RunTrace> {
    if origin.excerpt.has_highlights || run.events.iter().all(|event| event.changed.is_empty()) {
        return None;
    }
    let mut excerpt = origin.excerpt.clone();
    excerpt.has_highlights = true;
    let again = origin.scenario.excerpt(run.outcome.seed, None, &excerpt)?;
    let identity = |run: &RunTrace| (run.outcome.fingerprint, run.events.len());
    (identity(&again) == identity(run)).then_some(again)
}
