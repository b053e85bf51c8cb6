//! Requires a history to show that the system worked, by the same rule as a sweep.

use sim_core::check::Verified;
use sim_histories::{Assumption, CheckReport, RecordedHistory, Verdict};
use sim_run::evidence::{EvidenceGap, RequestEnd, RequestEvidence};

use crate::args::check::EvidenceArg;

/// A history with fewer operations need not read what it wrote. Like a script, it is usually written to ask about one
/// interleaving, such as a write skew in which both transactions read the initial state.
const SHORT_HISTORY: usize = 10;

/// Withholds a pass if the history lacks required evidence. Any other gap is reported as an assumption.
pub(super) fn review(
    history: &RecordedHistory,
    verified: &Verified,
    requirement: EvidenceArg,
    report: &mut CheckReport,
) {
    let mut missing = Vec::new();
    for (gap, prevents_pass) in gaps(history, verified) {
        if prevents_pass && requirement == EvidenceArg::Required {
            missing.push(gap);
        } else {
            let text = format!("the test ran as intended, although {gap}");
            report.assumptions.push(Assumption::new("evidence", text));
        }
    }
    if !missing.is_empty() {
        report.verdict = Verdict::Unknown(format!(
            "{}, so the history does not show that the system works. If that is intended, pass --evidence optional",
            missing.join("; ")
        ));
    }
}

/// Describes everything that the history fails to show, and says whether it prevents a pass.
fn gaps(history: &RecordedHistory, verified: &Verified) -> Vec<(String, bool)> {
    let mut evidence = RequestEvidence::default();
    for (function, answer) in history.answers() {
        let end = match &answer {
            Ok(()) => RequestEnd::Succeeded,
            Err(error) => RequestEnd::Failed(error.as_deref()),
        };
        evidence.count(function, end);
    }
    let describe = |gap: &EvidenceGap| {
        let is_excused = matches!(gap, EvidenceGap::NoWriteObserved { .. })
            && history.operations() < SHORT_HISTORY;
        (gap.to_string(), gap.prevents_pass() && !is_excused)
    };
    let mut gaps: Vec<_> = evidence.gaps(verified).iter().map(describe).collect();
    // The remaining gaps would often repeat the first.
    if gaps.iter().any(|(_, prevents_pass)| *prevents_pass) {
        return gaps;
    }
    if history.refuses_every_cas() {
        let text = "`cas` requests kept being refused, although several expected the right value";
        gaps.push((text.into(), true));
    }
    gaps.extend(history.needlessly_declined().map(|function| {
        (
            format!(
                "`{function}` requests kept being declined, although they could have succeeded"
            ),
            true,
        )
    }));
    gaps.extend(history.outage().map(|outage| (outage.to_string(), true)));
    gaps
}
