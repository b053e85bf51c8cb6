//! Requires a history to show that the system worked, by the same rule as a sweep.

use clap::ValueEnum;
use sim_histories::{Assumption, CheckReport, Model, RecordedHistory, Verdict};
use sim_record::verdict::evidence::{EvidenceGap, RequestEnd, RequestEvidence};

/// The value of `--evidence`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(crate) enum EvidenceArg {
    Required,
    Optional,
}

/// A history with fewer operations need not read what it wrote. Like a script, it is usually written to ask about one
/// interleaving, such as a write skew in which both transactions read the initial state.
const SHORT_HISTORY: usize = 10;

/// Withholds a pass if the history lacks required evidence. Any other gap is reported as an assumption.
pub(super) fn review(
    history: &RecordedHistory,
    model: Model,
    requirement: EvidenceArg,
    report: &mut CheckReport,
) {
    if report.verdict != Verdict::Holds {
        return;
    }
    let mut evidence = RequestEvidence::default();
    for call in history.activity(model) {
        let failed = RequestEnd::Failed(call.error.as_deref());
        evidence
            .count(call.function, if call.is_answered { RequestEnd::Succeeded } else { failed });
        evidence.add_flow(call.flow);
    }
    let mut missing = Vec::new();
    for gap in evidence.gaps() {
        let is_excused = matches!(gap, EvidenceGap::NoWriteObserved { .. })
            && history.operations() < SHORT_HISTORY;
        if gap.prevents_pass() && !is_excused && requirement == EvidenceArg::Required {
            missing.push(gap.to_string());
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
