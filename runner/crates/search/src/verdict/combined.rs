//! Combines the verdicts of a grid's cells, or of a suite's scenarios.

use std::collections::BTreeMap;

use sim_text::words::{grouped, listed, many};

use super::VerdictKind::{Failed, Inconclusive, Interrupted, Passed, Unmet};
use super::VerdictReasonKind::{self, Combined};
use super::{Verdict, VerdictKind, VerdictReason};

const WORST_FIRST: [VerdictKind; 5] = [Interrupted, Failed, Unmet, Inconclusive, Passed];

/// The maximum number of sweeps that a remark names.
const MAX_NAMES: usize = 3;

impl Verdict {
    /// Returns the worst verdict of several named sweeps, and says how many sweeps had each verdict. `total` is the
    /// number of sweeps, including any that did not run, and `noun` is the word for one of them, such as "scenario".
    #[must_use]
    pub fn combine(verdicts: &[(String, &Self)], total: usize, noun: &str) -> Self {
        let count =
            |kind| verdicts.iter().filter(|(_, verdict)| verdict.kind == kind).count() as u64;
        let has_exemptions = verdicts.iter().any(|(_, verdict)| verdict.has_exemptions);
        let total = many(total as u64, noun);
        let mut kinds = WORST_FIRST.into_iter().filter(|kind| count(*kind) > 0);
        let kind = kinds.next().unwrap_or(Inconclusive);
        let first = if kind == Interrupted { VerdictReasonKind::Interrupted } else { Combined };
        let mut reasons = vec![first.with_text(match kind {
            Passed if !has_exemptions => format!("all expectations met in {total}"),
            Passed => format!("no failure in {total}"),
            Interrupted => format!("during the {} of {total}", ordinal(verdicts.len())),
            Unmet => format!("{} of {total} did not behave as expected", grouped(count(kind))),
            Failed | Inconclusive => format!("{} of {total} {}", grouped(count(kind)), kind.name()),
        })];
        for other in kinds.filter(|other| *other != Passed) {
            reasons.push(Combined.with_text(format!("{} {}", grouped(count(other)), other.name())));
        }
        Self { kind, reasons, remarks: distinct_remarks(verdicts), has_exemptions }
    }
}

/// Returns each remark once. One that does not apply to every sweep says to which ones it does.
fn distinct_remarks(verdicts: &[(String, &Verdict)]) -> Vec<VerdictReason> {
    let mut sweeps: BTreeMap<_, Vec<String>> = BTreeMap::new();
    for (name, verdict) in verdicts {
        for remark in &verdict.remarks {
            sweeps.entry((remark.kind, &remark.text)).or_default().push(name.clone());
        }
    }
    let remarks = sweeps.into_iter().map(|((kind, text), mut names)| {
        if names.len() == verdicts.len() {
            return kind.with_text(text);
        }
        if names.len() > MAX_NAMES {
            let more = names.split_off(MAX_NAMES).len();
            names.push(format!("{} more", grouped(more as u64)));
        }
        kind.with_text(format!("in {}: {text}", listed(&names)))
    });
    remarks.collect()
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
