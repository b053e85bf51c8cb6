//! Records all or part of a run for an HTML timeline or an export.

use std::cell::{Cell, RefCell};
use std::ops::ControlFlow;
use std::rc::Rc;

use anyhow::bail;
use sim_core::{Duration, Time};
use sim_run::process::watch::{self, RunProgress};
use sim_run::trace::run_trace::{RunTrace, TraceCaptureOptions, TraceDetail};
use sim_search::progress::StatusLine;
use sim_search::verdict::single_run;
use sim_text::durations::rough;
use sim_text::words::{grouped, many};

use super::{ReplayTarget, at};
use crate::args::ReplayArgs;

/// The maximum number of events to record. At this limit, the trace uses about 1 GB of memory and the HTML timeline is
/// about 90 MB.
const MAX_EVENTS: usize = 1_000_000;

/// Builds the options for recording the part of the run that `--from` and `--until` select.
pub(super) fn excerpt(args: &ReplayArgs, detail: TraceDetail) -> TraceCaptureOptions {
    let mut excerpt = TraceCaptureOptions::default();
    excerpt.from = args.from.map_or(Time::ZERO, at);
    excerpt.until = args.until.map_or(Time::MAX, at);
    excerpt.detail = detail;
    excerpt.most_events = MAX_EVENTS;
    excerpt
}

/// Records a trace of the selected part of the run, and shows a progress indicator while doing so.
pub(super) fn record(
    run: &ReplayTarget,
    excerpt: &TraceCaptureOptions,
) -> anyhow::Result<RunTrace> {
    let (line, reached) = (Rc::new(RefCell::new(StatusLine::new(false))), Rc::new(Cell::default()));
    let watch = {
        let (line, reached, seed) = (Rc::clone(&line), Rc::clone(&reached), run.seed);
        move |RunProgress { now, end, events, .. }| {
            reached.set(now);
            line.borrow_mut().update(|_| {
                let [now, end] = [now, end].map(|time| rough(time.since(Time::ZERO)));
                format!("seed {seed}: {now} of {end}, {}", many(events, "event"))
            });
            ControlFlow::Continue(())
        }
    };
    let record = || single_run::excerpt(&run.scenario, run.seed, run.recording(), excerpt);
    let recorded = watch::watched(watch, record).flatten();
    line.borrow().over();
    let Some(recorded) = recorded else {
        let (most, from) = (grouped(MAX_EVENTS as u64), excerpt.from.since(Time::ZERO));
        let until = round_down(reached.get().since(Time::ZERO));
        bail!(
            "the trace has more than {most} events, which is too many to read: select part of \
             the run, such as --from {from} --until {until}"
        );
    };
    single_run::check_start(&recorded.outcome, excerpt.from).map_err(anyhow::Error::msg)?;
    Ok(recorded)
}

/// Returns a duration slightly shorter than `time`, rounded down to two significant digits.
fn round_down(time: Duration) -> Duration {
    let nanos = time.as_nanos() / 100 * 99;
    let unit = 10_u64.pow(nanos.max(1).ilog10().saturating_sub(1));
    Duration::from_nanos(nanos - nanos % unit)
}
