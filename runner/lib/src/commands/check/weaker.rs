//! Finds out which consistency models a history satisfies, after it has violated the requested one.

use sim_core::internal::check::consistency::Anomaly;
use sim_histories::{CheckSettings, ConsistencyGuarantee, ShouldContinue, Verdict};
use sim_view::check_report::CheckedHistory;

/// The search steps for a weaker model, which take a fraction of a second. The histories of a command share them
/// equally. The limit does not grow with a history, because nobody has asked for this search.
const STEPS_PER_COMMAND: u64 = 1 << 21;

/// The longest history that is searched. Preparing a search takes longer than checking linearizability, and the checker
/// does not count that work as steps.
const MAX_OPERATIONS: u64 = 50_000;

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
    if !settings.lists_anomalies {
        other.budget = STEPS_PER_COMMAND / files as u64;
    }
    let is_too_long = !settings.lists_anomalies && history.operations() as u64 > MAX_OPERATIONS;
    // Returns `None` if the guarantee does not apply to the history.
    let mut check = |guarantee: ConsistencyGuarantee| {
        if is_too_long || !should_continue() {
            return guarantee.applies_to(settings.model).then_some(Verdict::Exhausted);
        }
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
