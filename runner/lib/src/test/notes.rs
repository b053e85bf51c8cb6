//! Tells the user what a passing test did not cover.

use sim_core::internal::check::builtin::REPLY;
use sim_run::process::std_clocks;
use sim_run::scenario::RunnableScenario;
use sim_search::verdict::lines::ListLength;
use sim_search::verdict::summary::SweepSummary;
use sim_search::verdict::{Verdict, VerdictKind};
use sim_text::words::{WIDTH, many, wrapped};
use sim_view::report::facts;
use sim_view::terminal::{ColorMode, print_error};

const REAL_CLOCK: &str = "note: `Instant::now()` reads the real clock, so timeouts that rely on it \
    are not tested. The feature `seed-hash-maps` simulates it, on macOS and on Linux with glibc.";

const MORE: &str = "  … (`cargo test -- --show-output` has the rest)";

/// Prints past the test harness, which hides the output of a test that passes.
pub(super) fn print(lines: &[String]) {
    if !lines.is_empty() {
        print_error(ColorMode::Never, &lines.join("\n"));
    }
}

/// What a sweep that passed has to say.
#[derive(Default)]
pub(super) struct Notes {
    /// The facts, and at most three other lines.
    shown: Vec<String>,
    /// All remarks and gaps.
    complete: Vec<String>,
}

impl Notes {
    /// Describes the facts, the remarks and the gaps of a sweep that passed. Any other sweep has its remarks in its report.
    pub(super) fn of_sweep(
        test: &str,
        scenario: &RunnableScenario,
        summary: &SweepSummary,
        verdict: &Verdict,
    ) -> Self {
        let mut notes = verdict.list(ListLength::Complete);
        let unvaried = scenario.compiled().unvaried.as_slice();
        // Only a swarm has that list. Other scenarios test one situation, and are not meant to reach every point.
        notes.extend(match unvaried {
            [] => unlisted_liveness(summary),
            _ => Some(summary.unreached_points())
                .filter(|points| !points.is_empty())
                .map(|points| format!("never reached: {}", points.join(", "))),
        });
        let facts = facts::lines(summary);
        if notes.is_empty() && facts.is_empty() || verdict.kind() != VerdictKind::Passed {
            return Self::default();
        }
        let mut complete = Vec::from_iter(notes.iter().flat_map(|note| indented(note)));
        let mut shown = vec![format!("{test} passed {}", many(summary.ran, "seed"))];
        shown.extend(facts);
        match &complete[..] {
            [first, _, _, ..] => shown.extend([first.clone(), MORE.into()]),
            all => shown.extend_from_slice(all),
        }
        if !unvaried.is_empty() {
            complete.extend(indented(&format!("not varied: {}", unvaried.join(", "))));
        }
        Self { shown, complete }
    }

    /// Says which of a test's several scenarios the notes are about.
    pub(super) fn name_scenario(&mut self, title: &str) {
        if let Some(heading) = self.shown.first_mut() {
            *heading += &format!(" of {title}");
        }
    }

    pub(super) fn print(&self) {
        print(&self.shown);
        print_captured(&self.complete);
    }
}

fn indented(note: &str) -> Vec<String> {
    wrapped(note, WIDTH - 2).iter().map(|line| format!("  {line}")).collect()
}

/// Names the protocol's own liveness properties if the scenario checks none. Only a swarm does so by default.
fn unlisted_liveness(summary: &SweepSummary) -> Option<String> {
    let own = summary.expectations.words.eventually.iter().filter(|name| **name != REPLY);
    let names: Vec<&str> = own.copied().collect();
    (summary.expectations.eventually.is_empty() && !names.is_empty()).then(|| {
        format!("not checked, because `expect.eventually` is missing: {}", names.join(", "))
    })
}

/// A warning, such as that of a missing handler, may explain a violation.
pub(super) fn print_warnings_of_failure(summary: &SweepSummary) {
    for warning in summary.warnings() {
        print_captured(&wrapped(&format!("warning: {warning}"), WIDTH));
    }
}

/// A build that cannot simulate the clock cannot detect its use either.
pub(super) fn mention_real_clock() {
    if !std_clocks::ARE_SIMULATED {
        print_captured(&wrapped(REAL_CLOCK, WIDTH));
    }
}

/// The harness shows these lines if the test fails, or with `--show-output`.
#[expect(clippy::print_stdout, reason = "the test harness only captures the printing macros")]
fn print_captured(lines: &[String]) {
    lines.iter().for_each(|line| println!("{line}"));
}
