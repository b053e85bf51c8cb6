//! Reports progress on standard error. On a terminal this draws a progress bar; otherwise it prints a line every ten
//! seconds. To avoid slowing down the runs, the bar is drawn by the thread that collects their results, at most ten
//! times a second.

use std::io::{self, IsTerminal, Write};

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use sim_core::Duration;
use sim_run::process::stopwatch::{Stopwatch, in_seconds, pace, speed_up};
use sim_text::durations::spent;
use sim_text::words::{grouped, many};

use crate::budget::TimeBudget;
use crate::sweep::{SeedProgress, SweepEvent, describe_slow_seeds};
use crate::verdict::summary::SweepSummary;

/// A status line for a long task. It is redrawn in place on a terminal, and otherwise printed every ten seconds.
pub struct StatusLine {
    /// The progress bar, if standard error is a terminal.
    bar: Option<ProgressBar>,
    is_quiet: bool,
    clock: Stopwatch,
    shown_at: Duration,
}

const BETWEEN_DRAWS: Duration = Duration::from_millis(100);
const BETWEEN_LINES: Duration = Duration::from_secs(10);

impl StatusLine {
    /// Creates a status line for a task of unknown length.
    pub fn new(is_quiet: bool) -> Self {
        Self::drawn_as(spinner, is_quiet)
    }

    fn drawn_as(bar: impl FnOnce() -> ProgressBar, is_quiet: bool) -> Self {
        let bar = (!is_quiet && is_drawable()).then(bar);
        Self { bar, is_quiet, clock: Stopwatch::start(), shown_at: Duration::ZERO }
    }

    /// Returns the elapsed time if the status is due for an update. Updates are more frequent on a terminal.
    fn due(&mut self) -> Option<Duration> {
        if self.is_quiet {
            return None;
        }
        let gap = if self.bar.is_some() { BETWEEN_DRAWS } else { BETWEEN_LINES };
        let now = self.clock.elapsed();
        (now >= self.shown_at.saturating_add(gap)).then(|| {
            self.shown_at = now;
            now
        })
    }

    /// If an update is due, calls `text` with the elapsed time and shows the result.
    pub fn update(&mut self, text: impl FnOnce(Duration) -> String) {
        let Some(text) = self.due().map(text) else { return };
        match &self.bar {
            Some(bar) => {
                bar.set_prefix(text);
                bar.tick();
            }
            // Ignore write errors, because progress output is optional.
            None => drop(writeln!(io::stderr(), "{text}")),
        }
    }

    /// Prints a line that stays, above the status line.
    pub fn announce(&self, text: &str) {
        // Ignore write errors, because progress output is optional.
        let print = || drop(writeln!(io::stderr(), "{text}"));
        match &self.bar {
            Some(bar) => bar.suspend(print),
            None if self.is_quiet => {}
            None => print(),
        }
    }

    /// Clears the status line, and returns the elapsed time.
    pub fn over(&self) -> Duration {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
        self.clock.elapsed()
    }
}

/// Shows the progress of a sweep.
pub struct SweepProgress {
    line: StatusLine,
    what: String,
    budget: TimeBudget,
}

impl SweepProgress {
    /// Creates the progress display for a sweep. `seeds` is the total number of seeds, and `what` is the label that
    /// follows the count, such as `run` or `run again`.
    pub fn new(what: impl Into<String>, seeds: u64, is_quiet: bool, budget: TimeBudget) -> Self {
        Self { line: StatusLine::drawn_as(|| bar(seeds), is_quiet), what: what.into(), budget }
    }

    /// Updates the display after a seed has finished, or while the sweep waits for slow seeds.
    pub fn update(&mut self, summary: &SweepSummary, event: &SweepEvent<'_>) {
        match event {
            SweepEvent::Counted(_) => self.seen(summary, &[]),
            SweepEvent::Waits(under_way) => self.seen(summary, under_way),
            SweepEvent::Overdue(_) => {}
        }
    }

    /// Shows how many seeds have finished and failed, if an update is due. Also lists any slow seeds that are still
    /// running.
    fn seen(&mut self, summary: &SweepSummary, under_way: &[SeedProgress]) {
        let Some(now) = self.line.due() else { return };
        let all = (!summary.is_endless()).then(|| summary.seeds.end - summary.seeds.start);
        let failed = failed(summary);
        let long = describe_slow_seeds(under_way);
        let speed = grouped(speed_up(summary.simulated_ns, now));
        // The remaining time can only be estimated once a seed has finished.
        let estimate = all.filter(|_| summary.ran > 0).map(|all| left(now, summary.ran, all));
        let left = estimate.into_iter().chain(self.budget.left()).min();
        let left = left.map(|left| format!("{} left", in_seconds(left)));
        let (ran, what) = (so_far(summary), &self.what);
        let long = (!long.is_empty()).then(|| format!("waiting for {long}"));
        if let Some(bar) = &self.line.bar {
            let width = all.map_or(0, |all| many(all, "seed").len() + grouped(all).len() + 4);
            bar.set_prefix(format!("{ran:>width$} {what}"));
            let pace = long.unwrap_or_else(|| format!("{}  {speed}x", pace(summary.ran, "", now)));
            let parts = [Some(failed), Some(pace), left];
            bar.set_message(parts.into_iter().flatten().collect::<Vec<_>>().join("  "));
            if all.is_none() {
                bar.set_length(1_000);
            }
            bar.set_position(all.map_or_else(|| self.budget.spent(), |_| summary.ran));
        } else {
            let pace = format!("{}, {speed}x real time", pace(summary.ran, " seeds", now));
            let parts = [Some(failed), Some(pace), left, long];
            let parts = parts.into_iter().flatten().collect::<Vec<_>>().join(", ");
            // Ignore write errors, because progress output is optional.
            let _ = writeln!(io::stderr(), "{ran} {what}, {parts}");
        }
    }

    /// Prints a line that stays, above the progress bar.
    pub fn announce(&self, text: &str) {
        self.line.announce(text);
    }

    /// Clears the progress bar, and returns the elapsed time.
    pub fn over(&self) -> Duration {
        self.line.over()
    }
}

/// Shows how many tasks are done.
pub struct TaskProgress {
    line: StatusLine,
    what: &'static str,
    all: u64,
    done: u64,
    has_estimate: bool,
}

impl TaskProgress {
    /// Creates the progress display. `all` is the total number of tasks, and `what` is a singular noun that describes a
    /// task, such as `search`.
    pub fn new(what: &'static str, all: u64, is_quiet: bool) -> Self {
        Self {
            line: StatusLine::drawn_as(|| bar(all), is_quiet),
            what,
            all,
            done: 0,
            has_estimate: true,
        }
    }

    /// Sets whether the remaining time is shown. It can only be estimated if the tasks are alike, and run in turn.
    #[must_use]
    pub fn with_estimate(self, has_estimate: bool) -> Self {
        Self { has_estimate, ..self }
    }

    /// Counts a task as done, and shows its description.
    pub fn seen(&mut self, about: &str) {
        self.done += 1;
        if self.line.bar.is_some() || self.line.due().is_some() {
            self.show(about);
        }
    }

    /// Shows the status of the current task.
    pub fn is_at(&mut self, what: impl FnOnce() -> String) {
        if self.line.due().is_some() {
            self.show(&what());
        }
    }

    /// Prints a line that stays, above the progress bar.
    pub fn announce(&self, text: &str) {
        self.line.announce(text);
    }

    fn show(&self, about: &str) {
        let left = match self.done {
            done @ 1.. if self.has_estimate => {
                format!("{} left", in_seconds(left(self.line.clock.elapsed(), done, self.all)))
            }
            _ => String::new(),
        };
        let done = format!("{} of {}", grouped(self.done), many(self.all, self.what));
        if let Some(bar) = &self.line.bar {
            bar.set_prefix(done);
            bar.set_message(format!("{left}  {about}"));
            bar.set_position(self.done);
        } else {
            let comma = if left.is_empty() { "" } else { ", " };
            let _ = writeln!(io::stderr(), "{done}{comma}{left}, {about}");
        }
    }

    /// Clears the progress bar.
    pub fn over(&self) {
        self.line.over();
    }
}

/// Whether standard error is a terminal that can redraw a line.
fn is_drawable() -> bool {
    io::stderr().is_terminal() && std::env::var_os("TERM").is_none_or(|term| term != "dumb")
}

/// Creates a spinner for work whose length is not known in advance.
fn spinner() -> ProgressBar {
    let style = ProgressStyle::with_template("{spinner} {prefix}  {msg}");
    let target = ProgressDrawTarget::stderr_with_hz(10);
    ProgressBar::with_draw_target(None, target)
        .with_style(style.expect("the template is well formed"))
}

/// Shows the progress of a search whose length is not known in advance. Nothing is shown unless standard error is a
/// terminal.
pub struct Spinner {
    bar: Option<ProgressBar>,
}

impl Spinner {
    /// Creates a spinner with an initial message.
    pub fn new(is_quiet: bool, with: &'static str) -> Self {
        let bar = || spinner().with_prefix(with);
        Self { bar: (!is_quiet && is_drawable()).then(bar) }
    }

    /// Sets the spinner's message, such as the best result so far or the current phase.
    pub fn is_at(&self, what: impl FnOnce() -> String) {
        if let Some(bar) = &self.bar {
            bar.set_prefix(what());
        }
    }

    /// Shows the number of runs tried so far, and the elapsed time.
    pub fn tried(&self, runs: u64, elapsed: Duration) {
        if let Some(bar) = &self.bar {
            bar.set_message(format!("{}, {}", many(runs, "run"), spent(elapsed)));
            bar.tick();
        }
    }

    /// Shows only the elapsed time. Use this when there is no run count to show.
    pub fn waited(&self, elapsed: Duration) {
        if let Some(bar) = &self.bar {
            bar.set_message(spent(elapsed));
            bar.tick();
        }
    }

    /// Hides the spinner while `print` writes to the terminal.
    pub fn suspend<T>(&self, print: impl FnOnce() -> T) -> T {
        match &self.bar {
            Some(bar) => bar.suspend(print),
            None => print(),
        }
    }

    /// Clears the spinner from the terminal.
    pub fn over(&self) {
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

/// Formats the number of seeds that have been run so far, such as `120 of 500 seeds`.
pub fn so_far(summary: &SweepSummary) -> String {
    if summary.is_endless() {
        return many(summary.ran, "seed");
    }
    let all = summary.seeds.end - summary.seeds.start;
    format!("{} of {}", grouped(summary.ran), many(all, "seed"))
}

fn failed(summary: &SweepSummary) -> String {
    let failed = summary.failures.iter().filter(|(property, _)| !summary.is_lesson(property));
    format!("{} failed", grouped(failed.map(|(_, failures)| failures.count).sum()))
}

/// Estimates the remaining time, assuming that work continues at the same average rate.
fn left(elapsed: Duration, done: u64, all: u64) -> Duration {
    let nanos = u128::from(elapsed.as_nanos()) * u128::from(all - done) / u128::from(done.max(1));
    Duration::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
}
