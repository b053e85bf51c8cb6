//! Repeats a failing run, so that the HTML report can draw its offending operations and include its timeline.

use std::path::Path;

use serde::Serialize;
use sim_run::catalogue::Catalogue;
use sim_run::process::watch;
use sim_run::trace::run_trace::{EventId, EventKind, RunTrace, TraceCaptureOptions, TraceDetail};
use sim_scenario::ScenarioSource;
use sim_search::verdict::summary::Failure;
use sim_search::verdict::{VerdictKind, single_run};
use sim_text::words::hex;

use crate::page::{self, origin::RunOrigin};
use crate::report::SweepReport;
use crate::report::scenario_report::ReportOptions;

/// Longer runs are not drawn, because their traces need too much memory.
const MAX_EVENTS: usize = 200_000;
/// Longer runs get no timeline, because it would be too large.
const MAX_TIMELINE_EVENTS: u64 = 30_000;
/// Larger timelines are left out, so that the report stays small enough to share.
const MAX_TIMELINE_BYTES: usize = 4 << 20;

/// What the report shows of one failing run.
#[derive(Clone, Serialize)]
pub(super) struct DrawnRun {
    /// The fingerprint, by which an address names the timeline.
    name: String,
    /// The operations that the checker gave as evidence, in order of invocation.
    operations: Vec<OffendingOperation>,
    /// The crashes since the first of these operations, each with the name of its node.
    crashes: Vec<(String, Moment)>,
    /// The HTML timeline, unless it is too large or there was no time for it.
    timeline: Option<String>,
}

#[derive(Clone, Serialize)]
struct OffendingOperation {
    id: String,
    request: String,
    /// The reply, `refused` or `unknown`.
    result: Option<String>,
    is_answered: bool,
    start: Moment,
    end: Option<Moment>,
}

/// The time of an event in nanoseconds, and its index, which also orders simultaneous events.
#[derive(Clone, Serialize)]
struct Moment {
    time: u64,
    event: usize,
}

impl DrawnRun {
    /// Returns `None` if the user has interrupted the sweep, if the budget has run out, or if the run is too long or
    /// does not repeat exactly.
    pub(super) fn of(
        report: &SweepReport<'_>,
        options: ReportOptions<'_>,
        failure: &Failure,
    ) -> Option<Self> {
        let events = failure.violation.event;
        if report.verdict.kind() == VerdictKind::Interrupted || events > MAX_EVENTS as u64 {
            return None;
        }
        let draw = |has_timeline, percent| {
            let record = || Self::record(report, options.catalogue, failure, has_timeline);
            let draw = || watch::unless_interrupted(record).flatten();
            options.deadline.map_or_else(|| Some(draw()), |it| it.share(percent).run(draw))
        };
        // The rest of the time is for the operations alone, which are much quicker to record.
        let with_timeline = (events <= MAX_TIMELINE_EVENTS).then(|| draw(true, 80)).flatten();
        with_timeline.or_else(|| draw(false, 100))?
    }

    fn record(
        report: &SweepReport<'_>,
        catalogue: &Catalogue,
        failure: &Failure,
        has_timeline: bool,
    ) -> Option<Self> {
        let mut excerpt = TraceCaptureOptions::default();
        excerpt.most_events = MAX_EVENTS;
        excerpt.detail = if has_timeline { TraceDetail::Highlights } else { TraceDetail::Effects };
        let run = single_run::excerpt(report.prepared, failure.seed, None, &excerpt)?;
        if run.outcome.fingerprint != failure.fingerprint {
            return None;
        }
        let moment = |id: EventId| Moment { time: run.event(id).time.as_nanos(), event: id.0 };
        let offending = run.operations.iter().filter(|operation| operation.is_blamed);
        let operations: Vec<_> = offending
            .map(|operation| OffendingOperation {
                id: operation.id.to_string(),
                request: operation.request.clone(),
                result: operation.reply.clone(),
                is_answered: operation.is_ok,
                start: moment(operation.invoked),
                end: operation.completed.map(moment),
            })
            .collect();
        let first = operations.first().map_or(run.events.len(), |operation| operation.start.event);
        let crashes = (first..run.events.len())
            .map(EventId)
            .filter(|id| matches!(run.event(*id).what, EventKind::Crash { .. }))
            .filter_map(|id| Some((run.name(run.event(id).place?), moment(id))))
            .collect();
        let timeline = has_timeline.then(|| timeline(report, catalogue, &excerpt, &run));
        Some(Self {
            name: hex(failure.fingerprint),
            operations,
            crashes,
            timeline: timeline.filter(|html| html.len() <= MAX_TIMELINE_BYTES),
        })
    }
}

fn timeline(
    report: &SweepReport<'_>,
    catalogue: &Catalogue,
    excerpt: &TraceCaptureOptions,
    run: &RunTrace,
) -> String {
    let source = &ScenarioSource {
        overrides: report.overrides.to_vec(),
        ..ScenarioSource::new(report.name, report.text)
    };
    let origin = RunOrigin {
        catalogue,
        path: Path::new(report.path),
        source,
        scenario: report.prepared,
        excerpt,
    };
    let mut html = Vec::new();
    page::write(run, &origin.about(run), None, &mut html).expect("writing to memory cannot fail");
    String::from_utf8(html).expect("all parts are UTF-8")
}
