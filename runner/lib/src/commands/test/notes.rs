//! Tells the user what a passing test did not cover.

use std::sync::Once;

use sim_core::check::builtin::REPLY;
use sim_record::run::process::std_clocks;
use sim_record::run::scenario::prepared::PreparedScenario;
use sim_record::verdict::lines::ListLength;
use sim_record::verdict::summary::SweepSummary;
use sim_record::verdict::{Verdict, VerdictKind};
use sim_text::words::{WIDTH, many, wrapped};
use sim_view::report::facts;
use sim_view::terminal::{ColorMode, print_error};

const REAL_CLOCK: &str = "note: `Instant::now()` reads the real clock, so timeouts that rely on it \
    are not tested. The feature `seed-hash-maps` simulates it, on macOS and on Linux with glibc.";

/// Prints past the test harness, which hides the output of a test that passes.
pub(super) fn print(lines: &[String]) {
    if !lines.is_empty() {
        print_error(ColorMode::Never, &lines.join("\n"));
    }
}

/// Describes the facts, the remarks and the gaps of a sweep that passed. Any other sweep has its remarks in its report.
pub(super) fn of_sweep(
    test: &str,
    scenario: &dyn PreparedScenario,
    summary: &SweepSummary,
    verdict: &Verdict,
) -> Vec<String> {
    let mut notes = verdict.list(ListLength::Complete);
    // Only a swarm has this list. Other scenarios test one situation, and are not meant to reach every point.
    if let unvaried @ [_, ..] = scenario.unvaried() {
        let points = summary.unreached_points();
        notes.extend((!points.is_empty()).then(|| format!("never reached: {}", points.join(", "))));
        notes.push(format!("not varied: {}", unvaried.join(", ")));
    } else {
        notes.extend(unlisted_liveness(summary));
    }
    let facts = facts::lines(summary);
    if notes.is_empty() && facts.is_empty() || verdict.kind() != VerdictKind::Passed {
        return Vec::new();
    }
    let lines = notes.iter().flat_map(|note| wrapped(note, WIDTH - 2));
    let lines = lines.map(|line| format!("  {line}"));
    let heading = format!("{test} passed {}", many(summary.ran, "seed"));
    [heading].into_iter().chain(facts).chain(lines).collect()
}

/// Names the protocol's own liveness properties if the scenario checks none. Only a swarm does so by default.
fn unlisted_liveness(summary: &SweepSummary) -> Option<String> {
    let own = summary.expectations.words.eventually.iter().filter(|name| **name != REPLY);
    let names: Vec<&str> = own.map(|name| summary.renames().property(name)).collect();
    (summary.expectations.eventually.is_empty() && !names.is_empty()).then(|| {
        format!("not checked, because `expect.eventually` is missing: {}", names.join(", "))
    })
}

/// A warning, such as that of a missing handler, may explain a violation. The harness shows it if the test fails.
#[expect(clippy::print_stdout, reason = "the test harness only captures the printing macros")]
pub(super) fn print_warnings_of_failure(summary: &SweepSummary) {
    for warning in summary.warnings() {
        println!("{}", wrapped(&format!("warning: {warning}"), WIDTH).join("\n"));
    }
}

/// A build that cannot simulate the clock cannot detect its use either, so each process says so once.
pub(super) fn mention_real_clock() {
    static MENTIONED: Once = Once::new();
    if !std_clocks::ARE_SIMULATED {
        MENTIONED.call_once(|| print(&wrapped(REAL_CLOCK, WIDTH)));
    }
}
