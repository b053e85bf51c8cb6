//! The progress of a sweep, on standard error: a bar on a terminal, and a line every ten seconds elsewhere. The thread
//! that adds up the results draws it, at most ten times a second, so it slows no run.

use std::io::{self, IsTerminal, Write};

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use sim_core::Duration;

use crate::record::summary::Summary;
use crate::run::stopwatch::{Stopwatch, in_seconds, pace, speed_up};
use crate::search::budget::Budget;
use crate::search::sweep::{SweepEvent, UnderWay, taking_long};
use crate::text::durations::spent;
use crate::text::words::{grouped, many};

/// Shows the progress of a sweep.
pub(crate) struct Progress {
    display: Display,
    what: String,
    pace: Pace,
    budget: Budget,
}

enum Display {
    Bar(ProgressBar),
    Lines,
    Nothing,
}

impl Display {
    /// The display for a number of steps.
    fn new(all: u64, is_quiet: bool) -> Self {
        if is_quiet {
            Self::Nothing
        } else if is_drawable() {
            Self::Bar(bar(all))
        } else {
            Self::Lines
        }
    }

    /// Whether the display is redrawn in place instead of printing lines. `None` if nothing is shown.
    const fn is_drawn(&self) -> Option<bool> {
        match self {
            Self::Bar(_) => Some(true),
            Self::Lines => Some(false),
            Self::Nothing => None,
        }
    }

    /// Removes the bar.
    fn clear(&self) {
        if let Self::Bar(bar) = self {
            bar.finish_and_clear();
        }
    }
}

/// Decides when to update a display: often on a terminal, rarely elsewhere.
pub(crate) struct Pace {
    clock: Stopwatch,
    shown_at: Duration,
}

const BETWEEN_DRAWS: Duration = Duration::from_millis(100);
const BETWEEN_LINES: Duration = Duration::from_secs(10);

impl Pace {
    pub(crate) fn start() -> Self {
        Self { clock: Stopwatch::start(), shown_at: Duration::ZERO }
    }

    /// The elapsed time, if an update is due.
    pub(crate) fn due(&mut self, is_drawn: bool) -> Option<Duration> {
        let gap = if is_drawn { BETWEEN_DRAWS } else { BETWEEN_LINES };
        let now = self.elapsed();
        let is_due = now >= self.shown_at.saturating_add(gap);
        is_due.then(|| {
            self.shown_at = now;
            now
        })
    }

    pub(crate) fn elapsed(&self) -> Duration {
        self.clock.elapsed()
    }
}

impl Progress {
    /// The progress of a number of seeds; `what` names the work, such as `run` or `run again`.
    pub(crate) fn new(what: impl Into<String>, seeds: u64, is_quiet: bool, budget: Budget) -> Self {
        let display = Display::new(seeds, is_quiet);
        Self { display, what: what.into(), pace: Pace::start(), budget }
    }

    /// Handles an event of the sweep.
    pub(crate) fn update(&mut self, summary: &Summary, news: &SweepEvent<'_>) {
        match news {
            SweepEvent::Counted(_) => self.seen(summary, &[]),
            SweepEvent::Waits(under_way) => self.seen(summary, under_way),
            SweepEvent::Overdue(_) => {}
        }
    }

    /// Shows the progress, and the seeds that take long.
    fn seen(&mut self, summary: &Summary, under_way: &[UnderWay]) {
        let Some(is_drawn) = self.display.is_drawn() else { return };
        let Some(now) = self.pace.due(is_drawn) else { return };
        let all = (!summary.is_endless()).then(|| summary.seeds.end - summary.seeds.start);
        let failed = failed(summary);
        let long = taking_long(under_way);
        let speed = grouped(speed_up(summary.simulated_ns, now));
        let rate = pace(summary.ran, "", now);
        // Without a finished seed there is no estimate.
        let estimate = all.filter(|_| summary.ran > 0).map(|all| left(now, summary.ran, all));
        let left = estimate.into_iter().chain(self.budget.left()).min();
        let left = left.map(|left| format!("{} left", in_seconds(left)));
        let (ran, what) = (so_far(summary), &self.what);
        match &self.display {
            Display::Bar(bar) => {
                let width = all.map_or(0, |all| many(all, "seed").len() + grouped(all).len() + 4);
                bar.set_prefix(format!("{ran:>width$} {what}"));
                let pace = if long.is_empty() {
                    format!("{rate}  {speed}x")
                } else {
                    format!("at {long}")
                };
                let parts = [Some(failed), Some(pace), left];
                bar.set_message(parts.into_iter().flatten().collect::<Vec<_>>().join("  "));
                if all.is_none() {
                    bar.set_length(1_000);
                }
                bar.set_position(all.map_or_else(|| self.budget.spent(), |_| summary.ran));
            }
            Display::Lines => {
                let rate = pace(summary.ran, " seeds", now);
                let pace = format!("{rate}, {speed} simulated s/s");
                let long = (!long.is_empty()).then(|| format!("at {long}"));
                let parts = [Some(failed), Some(pace), left, long];
                let parts = parts.into_iter().flatten().collect::<Vec<_>>().join(", ");
                // If standard error is closed, there is no progress to show.
                let _ = writeln!(io::stderr(), "{ran} {what}, {parts}");
            }
            Display::Nothing => {}
        }
    }

    /// Removes the bar; returns the elapsed time.
    pub(crate) fn over(&self) -> Duration {
        self.display.clear();
        self.pace.elapsed()
    }
}

/// Shows how many tasks are done.
pub(crate) struct Tally {
    display: Display,
    what: &'static str,
    all: u64,
    done: u64,
    pace: Pace,
}

impl Tally {
    /// No task is done yet; `what` names a task, such as `search`.
    pub(crate) fn new(what: &'static str, all: u64, is_quiet: bool) -> Self {
        Self { display: Display::new(all, is_quiet), what, all, done: 0, pace: Pace::start() }
    }

    /// Counts a task as done, and shows a word about it.
    pub(crate) fn seen(&mut self, about: &str) {
        self.done += 1;
        if matches!(self.display, Display::Bar(_)) || self.pace.due(false).is_some() {
            self.show(about);
        }
    }

    /// Shows how far the next task is.
    pub(crate) fn is_at(&mut self, what: impl FnOnce() -> String) {
        let Some(is_drawn) = self.display.is_drawn() else { return };
        if self.pace.due(is_drawn).is_some() {
            self.show(&what());
        }
    }

    fn show(&self, about: &str) {
        let left = match self.done {
            0 => String::new(),
            done => format!("{} left", in_seconds(left(self.pace.elapsed(), done, self.all))),
        };
        match &self.display {
            Display::Bar(bar) => {
                let of = format!("{} of {}", grouped(self.done), many(self.all, self.what));
                bar.set_prefix(of);
                bar.set_message(format!("{left}  {about}"));
                bar.set_position(self.done);
            }
            Display::Lines => {
                let (done, all) = (grouped(self.done), many(self.all, self.what));
                let comma = if left.is_empty() { "" } else { ", " };
                let _ = writeln!(io::stderr(), "{done} of {all}{comma}{left}, {about}");
            }
            Display::Nothing => {}
        }
    }

    /// Removes the bar.
    pub(crate) fn over(&self) {
        self.display.clear();
    }
}

/// Whether standard error is a terminal that can redraw a line.
pub(crate) fn is_drawable() -> bool {
    io::stderr().is_terminal() && std::env::var_os("TERM").is_none_or(|term| term != "dumb")
}

/// A progress line for work of unknown length.
pub(crate) fn spinner() -> ProgressBar {
    let style = ProgressStyle::with_template("{spinner} {prefix}  {msg}");
    let target = ProgressDrawTarget::stderr_with_hz(10);
    ProgressBar::with_draw_target(None, target)
        .with_style(style.expect("the template is well formed"))
}

/// A line about long work: it is redrawn on a terminal, and printed every ten seconds elsewhere.
pub(crate) struct StatusLine {
    bar: Option<ProgressBar>,
    is_quiet: bool,
    pace: Pace,
}

impl StatusLine {
    pub(crate) fn new(is_quiet: bool) -> Self {
        let bar = (!is_quiet && is_drawable()).then(spinner);
        Self { bar, is_quiet, pace: Pace::start() }
    }

    /// Shows a text, given the elapsed time, if an update is due.
    pub(crate) fn update(&mut self, text: impl FnOnce(Duration) -> String) {
        if self.is_quiet {
            return;
        }
        let Some(now) = self.pace.due(self.bar.is_some()) else { return };
        let text = text(now);
        match &self.bar {
            Some(bar) => {
                bar.set_prefix(text);
                bar.tick();
            }
            // If standard error is closed, there is no progress to show.
            None => drop(writeln!(io::stderr(), "{text}")),
        }
    }

    /// Removes the line; returns the elapsed time.
    pub(crate) fn over(&self) -> Duration {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
        self.pace.elapsed()
    }
}

/// Shows the progress of a search of unknown length, on a terminal only.
pub(crate) struct Spinner {
    bar: Option<ProgressBar>,
}

impl Spinner {
    /// Starts with this text.
    pub(crate) fn new(is_quiet: bool, with: &'static str) -> Self {
        let bar = || spinner().with_prefix(with);
        Self { bar: (!is_quiet && is_drawable()).then(bar) }
    }

    /// Shows the best result so far, or the current step.
    pub(crate) fn is_at(&self, what: impl FnOnce() -> String) {
        if let Some(bar) = &self.bar {
            bar.set_prefix(what());
        }
    }

    /// Shows the number of runs.
    pub(crate) fn tried(&self, runs: u64, elapsed: Duration) {
        if let Some(bar) = &self.bar {
            bar.set_message(format!("{}, {}", many(runs, "run"), spent(elapsed)));
            bar.tick();
        }
    }

    /// Shows the time of a work whose runs are not counted here.
    pub(crate) fn waited(&self, elapsed: Duration) {
        if let Some(bar) = &self.bar {
            bar.set_message(spent(elapsed));
            bar.tick();
        }
    }

    /// Removes the line.
    pub(crate) fn over(&self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
    }
}

fn bar(seeds: u64) -> ProgressBar {
    let style = ProgressStyle::with_template("{prefix} {bar:12} {msg}");
    let style = style.expect("the template is well formed").progress_chars("━╸ ");
    let target = ProgressDrawTarget::stderr_with_hz(10);
    ProgressBar::with_draw_target(Some(seeds), target).with_style(style)
}

/// The number of seeds that ran: `120 of 500 seeds`.
pub(crate) fn so_far(summary: &Summary) -> String {
    if summary.is_endless() {
        return many(summary.ran, "seed");
    }
    let all = summary.seeds.end - summary.seeds.start;
    format!("{} of {}", grouped(summary.ran), many(all, "seed"))
}

fn failed(summary: &Summary) -> String {
    let failed = summary.failures.iter().filter(|(property, _)| !summary.is_lesson(property));
    format!("{} failed", grouped(failed.map(|(_, failures)| failures.count).sum()))
}

/// The estimated remaining time.
fn left(elapsed: Duration, done: u64, all: u64) -> Duration {
    let nanos = u128::from(elapsed.as_nanos()) * u128::from(all - done) / u128::from(done.max(1));
    Duration::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
}
