//! Combines the verdicts of a grid's cells, or of a suite's scenarios.

use sim_text::words::{grouped, many};

use super::VerdictKind::{Failed, Inconclusive, Interrupted, Passed, Unmet};
use super::VerdictReasonKind::{self, Combined};
use super::{Verdict, VerdictKind, VerdictReason};

const WORST_FIRST: [VerdictKind; 5] = [Interrupted, Failed, Unmet, Inconclusive, Passed];

/// The maximum number of caveats that a combined verdict lists in full.
const MAX_CAVEATS: usize = 1;

impl Verdict {
    /// Returns the worst verdict of several sweeps, and says how many sweeps had each verdict. `total` is the number of
    /// sweeps, including any that did not run, and `noun` is the word for one of them, such as "scenario".
    #[must_use]
    pub fn combine(verdicts: &[&Self], total: usize, noun: &str) -> Self {
        let count = |kind| verdicts.iter().filter(|verdict| verdict.kind == kind).count() as u64;
        let mut caveats: Vec<VerdictReason> =
            verdicts.iter().flat_map(|verdict| verdict.caveats.clone()).collect();
        caveats.sort_by(|one, other| one.text.cmp(&other.text));
        caveats.dedup();

        let total = many(total as u64, noun);
        let mut kinds = WORST_FIRST.into_iter().filter(|kind| count(*kind) > 0);
        let kind = kinds.next().unwrap_or(Inconclusive);
        let first = if kind == Interrupted { VerdictReasonKind::Interrupted } else { Combined };
        let mut reasons = vec![first.with_text(match kind {
            Passed if caveats.is_empty() => format!("all expectations met in {total}"),
            Passed => format!("no failure in {total}"),
            Interrupted => format!("during the {} of {total}", ordinal(verdicts.len())),
            Unmet => format!("{} of {total} did not behave as expected", grouped(count(kind))),
            Failed | Inconclusive => format!("{} of {total} {}", grouped(count(kind)), kind.name()),
        })];
        for other in kinds.filter(|other| *other != Passed) {
            reasons.push(Combined.with_text(format!("{} {}", grouped(count(other)), other.name())));
        }
        if caveats.len() <= MAX_CAVEATS {
            reasons.extend_from_slice(&caveats);
        } else {
            let count = verdicts.iter().filter(|verdict| !verdict.caveats.is_empty()).count();
            reasons.push(Combined.with_text(format!(
                "{} had warnings or unchecked expectations (each has its own summary.json)",
                grouped(count as u64)
            )));
        }
        Self { kind, reasons, caveats }
    }
}

/// Formats an ordinal such as `1st`, `12th` or `23rd`.
fn ordinal(number: usize) -> String {
    let suffix = match (number % 10, number % 100) {
        (_, 11..=13) => "th",
        (1, _) => "st",
        (2, _) => "nd",
        (3, _) => "rd",
        _ => "th",
    };
    format!("{number}{suffix}")
}
