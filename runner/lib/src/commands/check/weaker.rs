//! Finds out which consistency models a history satisfies, after it has violated the requested one.

use sim_core::internal::check::consistency::Anomaly;
use sim_histories::{CheckSettings, ConsistencyGuarantee, ShouldContinue, Verdict};
use sim_view::check_report::CheckedHistory;

/// The number of search steps that a weaker model of registers gets for each operation. Tests of registers usually
/// repeat a few values, which makes this search exponential even for a short history. Tests of transactions write unique
/// values, so there the time limit is enough.
const STEPS_PER_OPERATION: u64 = 256;

/// Short histories get at least an equal share of this many steps, which together take a fraction of a second.
const STEPS_PER_COMMAND: u64 = 1 << 21;

/// Adds the strongest common model that holds to the report of a violation. With `--anomalies`, checks every model
/// without a limit on the steps. `files` is the number of histories that the command checks.
pub(super) fn search(
    report: &mut CheckedHistory,
    settings: &CheckSettings,
    files: usize,
    should_continue: ShouldContinue<'_>,
) {
    let CheckedHistory { history, verdict, keeps, weaker_undecided, promises, .. } = report;
    let Verdict::Violated(found) = verdict else { return };
    let mut other = settings.clone();
    (other.lists_anomalies, other.lists_order) = (false, false);
    if !settings.lists_anomalies && !settings.model.has_transactions() {
        other.budget = (STEPS_PER_OPERATION * history.operations() as u64)
            .max(STEPS_PER_COMMAND / files as u64);
    }
    // Returns `None` if the guarantee does not apply to the history.
    let mut check = |guarantee| {
        other.guarantee = guarantee;
        history.check(&other, should_continue).ok().map(|checked| checked.verdict)
    };
    let mut known = Vec::new();
    // A workload such as Jepsen's `bank` can only be checked against its own guarantee.
    if settings.lists_anomalies && settings.model.promise().is_none() {
        known.extend(ConsistencyGuarantee::all().filter_map(|it| Some((it, check(it)?))));
    }
    for (guarantee, verdict) in &known {
        let list = match verdict {
            Verdict::Holds => &mut promises.kept,
            Verdict::Violated(_) => &mut promises.ruled_out,
            Verdict::Exhausted | Verdict::Unknown(_) => &mut promises.unknown,
        };
        list.push(guarantee.name());
    }
    // No guarantee allows a read of a value that was never written.
    if found.anomaly == Anomaly::GarbageRead.to_string() {
        return;
    }
    for weaker in settings.guarantee.weaker() {
        let verdict = known.iter().find(|(it, _)| *it == weaker).map(|(_, it)| it.clone());
        match verdict.or_else(|| check(weaker)) {
            Some(Verdict::Holds) => return *keeps = Some(weaker),
            Some(Verdict::Exhausted | Verdict::Unknown(_)) => weaker_undecided.push(weaker),
            Some(Verdict::Violated(_)) | None => {}
        }
    }
}
