//! Reports a violation or a slow seed while a test is still running.
//!
//! The alerts bypass the test harness, which shows nothing before the test has ended.

use std::cell::{Cell, OnceCell};

use sim_core::Duration;
use sim_core::internal::check::builtin;
use sim_run::process::stopwatch::Stopwatch;
use sim_run::report::RunReport;
use sim_search::conclusion::SweepObserver;
use sim_search::sweep::{SeedProgress, SweepEvent, describe_slow_seeds};
use sim_search::verdict::summary::SweepSummary;
use sim_text::words::{WIDTH, wrapped};
use sim_view::terminal::{ColorMode, print_error};

/// A seed is first reported as slow after this long. Each further alert waits three times as long.
const SLOW: Duration = Duration::from_secs(3);
/// The report has the whole message, which may include a long history.
const MAX_MESSAGE_LINES: usize = 6;
/// A runaway with more events is neither repeated nor shrunk. Its message names the cause, and each run takes seconds.
const MAX_RUNAWAY_EVENTS: u64 = 1_000_000;

/// What one test has told the user so far.
#[derive(Default)]
pub(super) struct Alerts {
    expects_violation: Cell<bool>,
    violation: OnceCell<(RunReport, Stopwatch)>,
    slow_alerts: Cell<u32>,
}

impl Alerts {
    /// Keeps quiet about violations, because the test passes if there is one.
    pub(super) fn expect_violation(&self) {
        self.expects_violation.set(true);
    }

    /// Returns the failing run of `seed` and the time since it was announced, if it was.
    pub(super) fn violation(&self, seed: u64) -> Option<&(RunReport, Stopwatch)> {
        self.violation.get().filter(|(run, _)| run.seed == seed)
    }

    /// Returns the announced run if it is a runaway that is too long to run again.
    pub(super) fn long_runaway(&self) -> Option<&RunReport> {
        let (run, _) = self.violation.get()?;
        let violation = run.violation()?;
        (violation.property == builtin::NO_RUNAWAY && violation.event > MAX_RUNAWAY_EVENTS)
            .then_some(run)
    }

    fn announce_violation(&self, summary: &SweepSummary, run: &RunReport) {
        let Some((property, evidence)) = run.violated() else { return };
        if self.expects_violation.get() || summary.is_lesson(property) {
            return;
        }
        self.violation.get_or_init(|| {
            let mut lines =
                vec![format!("seed {} violated {property}; a report follows", run.seed)];
            let message = evidence.text.lines().flat_map(|line| wrapped(line, WIDTH - 2));
            lines.extend(message.take(MAX_MESSAGE_LINES));
            alert(&lines.join("\n  "));
            (run.clone(), Stopwatch::start())
        });
    }

    fn announce_if_slow(&self, seed: &SeedProgress) {
        let earlier = self.slow_alerts.get();
        if seed.elapsed().as_nanos() / 3_u64.pow(earlier) >= SLOW.as_nanos() {
            self.slow_alerts.set(earlier + 1);
            alert(&format!("still running {}", describe_slow_seeds(std::slice::from_ref(seed))));
        }
    }
}

impl SweepObserver for Alerts {
    fn observe(&self, summary: &SweepSummary, event: &SweepEvent<'_>) {
        match event {
            SweepEvent::Counted(run) => self.announce_violation(summary, run),
            SweepEvent::Waits([slowest, ..]) => self.announce_if_slow(slowest),
            SweepEvent::Waits([]) | SweepEvent::Overdue(_) => {}
        }
    }

    fn skips_repetition(&self) -> bool {
        self.long_runaway().is_some()
    }
}

/// Names the test, because several may be running.
fn alert(text: &str) {
    let thread = std::thread::current();
    print_error(ColorMode::Never, &format!("{}: {text}", thread.name().unwrap_or("sim")));
}
