//! Counts the runs in which a property held, was violated or was not checked. Every report format uses these counts.

use serde::Serialize;
use sim_core::internal::check::builtin;
use sim_text::words::{grouped, listed, many};

use crate::verdict::ending;
use crate::verdict::property_results::{
    ExpectationKind, ExpectationResult, groups, property_results,
};
use crate::verdict::summary::SweepSummary;

/// The word with which reports describe a violation.
pub(crate) const VIOLATED: &str = "violated";

/// The results of one property in the runs of a sweep. The counts add up to the number of runs.
#[derive(Clone, Copy, Serialize)]
pub struct Tally {
    held: u64,
    violated: u64,
    /// Includes the runs in which the checker gave up, and those that another violation ended.
    not_checked: u64,
}

impl Tally {
    /// Returns the tally of a property, or `None` for a coverage point or a quantity.
    pub fn of(row: &ExpectationResult, summary: &SweepSummary) -> Option<Self> {
        use ExpectationKind::{Always, Eventually, Violated};
        // The number of runs that no violation and no limit stopped before their scheduled end.
        let completed = || {
            let stopped =
                summary.undecided.iter().filter(|(name, _)| !ending::PROPERTIES.contains(name));
            let stopped: u64 = stopped.map(|(_, runs)| runs.count).sum();
            summary.ran.saturating_sub(summary.broken_runs() + stopped)
        };
        let is_listed = row.kind != Always || summary.expectations.always.contains(&row.property);
        // A run only records that a built-in property held if the scenario lists it.
        let held = match row.property {
            builtin::NO_PANIC | builtin::NO_RUNAWAY => row.runs.max(completed()),
            builtin::STILL_WORKS | builtin::DURABLE if !is_listed => {
                completed().saturating_sub(row.undecided)
            }
            _ => row.runs,
        };
        let not_checked = summary.ran.saturating_sub(held + row.broken);
        let tally = Self { held, violated: row.broken, not_checked };
        matches!(row.kind, Always | Eventually | Violated).then_some(tally)
    }

    /// The number of runs that did not check the property.
    pub(super) const fn not_checked(self) -> u64 {
        self.not_checked
    }

    /// Compares the violations with the runs that checked the property, as in `9 of 10 runs`.
    pub fn share(self) -> String {
        format!("{} of {}", grouped(self.violated), many(self.held + self.violated, "run"))
    }

    /// Describes the tally in one or two phrases, such as `violated in 9 of 10 runs` and `not checked in 70`.
    pub fn phrases(self) -> Vec<String> {
        self.phrases_with(VIOLATED)
    }

    fn phrases_with(self, verb: &str) -> Vec<String> {
        let first = match (self.violated, self.held) {
            (0, 0) => return vec![format!("not checked in {}", many(self.not_checked, "run"))],
            (0, _) => format!("held in {}", many(self.held, "run")),
            _ => format!("{verb} in {}", self.share()),
        };
        let rest =
            (self.not_checked > 0).then(|| format!("not checked in {}", grouped(self.not_checked)));
        std::iter::once(first).chain(rest).collect()
    }
}

/// Describes a violated property, as in `reply was violated in 9 of 10 runs, not checked in 70`.
pub fn violation_sentence(summary: &SweepSummary, property: &str) -> String {
    describe_violation(summary, property, VIOLATED)
}

fn describe_violation(summary: &SweepSummary, property: &str, verb: &str) -> String {
    let rows = property_results(summary);
    let tally =
        rows.iter().filter(|row| row.property == property).find_map(|row| Tally::of(row, summary));
    let tally = tally.expect("every violated property has a result");
    format!("{property} was {}", tally.phrases_with(verb).join(", "))
}

/// Describes either the violations that the scenario expects or all others, with a `verb` such as "violated". Returns
/// `None` if there are none.
pub fn describe_violations(
    summary: &SweepSummary,
    are_expected: bool,
    verb: &str,
) -> Option<String> {
    let mut failed = groups(summary);
    failed.retain(|(property, _)| summary.is_lesson(property) == are_expected);
    match failed[..] {
        [] => None,
        [(property, _)] => Some(describe_violation(summary, property, verb)),
        _ => {
            let names: Vec<_> = failed.iter().map(|(name, _)| *name).collect();
            let count = grouped(failed.iter().map(|(_, failures)| failures.count).sum());
            let runs = many(summary.ran, "run");
            Some(format!("{} were {verb} in a total of {count} of {runs}", listed(&names)))
        }
    }
}
