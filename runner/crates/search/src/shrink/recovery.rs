//! Extends a shrunk scenario past the time of the violation, so that it can serve as a regression test that passes once
//! the bug is fixed.

use std::collections::BTreeSet;

use sim_core::{Duration, Time};
use sim_run::report::RunReport;
use sim_scenario::schedule_entry::as_node;
use sim_yaml::{Node, scalar};

use super::draft::{CandidateScenario, PAUSE, length, path};
use super::search::Shrinker;
use super::times::round_up;

/// The minimum time for which a run should continue after the violation. This allows for several retries at the default
/// timeouts.
const MIN_RECOVERY: u64 = Duration::from_secs(2).as_nanos();

/// Extends the run beyond the violation, or at least rounds up its length. Once the bug is fixed, the scenario serves
/// as a regression test, which only passes if the run is long enough for a request to be answered.
pub(super) fn leave_time(search: &mut Shrinker<'_>) {
    search.first_of(search.seeds, &longer_runs(search));
    help_clients(search);
}

/// Whether the faults must end, because the scenario could not be tested against the fixed code. This gives a correct
/// system the chance to answer a request.
const fn must_recover(search: &Shrinker<'_>) -> bool {
    search.oracle.preconditions.are_enforced && !search.oracle.preconditions.needs_progress()
}

/// Returns the extensions of the current scenario, the most useful one first.
pub(super) fn longer_runs(search: &Shrinker<'_>) -> Vec<CandidateScenario> {
    let Shrinker { best, outcome, oracle, .. } = search;
    let end = best.duration().as_nanos();
    // A liveness property already has its own deadline, so it needs no extra time.
    let has_liveness_property =
        best.get("expect").is_some_and(|expect| expect.get("eventually").is_some());
    let extra = if has_liveness_property { &[0][..] } else { &[end.max(MIN_RECOVERY), end, 0] };
    let later = extra.iter().map(|extra| round_up(end.saturating_add(*extra)));
    let longer = later
        .filter(|nanos| *nanos != end)
        .map(|nanos| best.with_duration(Duration::from_nanos(nanos)));
    let recovering =
        must_recover(search).then(|| with_time_to_recover(best, outcome, oracle.original_length));
    recovering.into_iter().chain(longer).collect()
}

/// Adjusts the clients so that at least one request is likely to be answered once the bug is fixed, since a run with no
/// replies is inconclusive. Replies in the failing run do not guarantee this, because they may have arrived in time
/// only as a result of the bug.
pub(super) fn help_clients(search: &mut Shrinker<'_>) {
    if !must_recover(search) {
        return;
    }
    // Do not raise the client timeout if a final read must be preceded by a quiet period. With a longer timeout, a slow
    // request could still be running during that period.
    let needs_pause = |line: &Node| length(line.get(PAUSE)).is_some_and(|pause| !pause.is_zero());
    let is_answered = !search.outcome.operations.latencies.is_empty();
    if is_answered && search.best.list("script").iter().any(needs_pause) {
        return;
    }
    let Some(patient) = with_timeout(&search.best, Duration::from_nanos(MIN_RECOVERY)) else {
        return;
    };
    let separate = with_a_client_for_each_request(&patient);
    // Some bugs only occur when clients time out, so also try keeping the original timeout and adding more requests
    // after the violation.
    let repeating = with_requests_afterwards(&search.best, &search.outcome);
    let candidates: Vec<CandidateScenario> =
        [patient].into_iter().chain(separate).chain(repeating).collect();
    search.first_of(search.seeds, &candidates);
}

/// Assigns each request to a separate client, so that no request has to wait for an earlier request to finish. Returns
/// `None` if the requests already have separate clients.
fn with_a_client_for_each_request(draft: &CandidateScenario) -> Option<CandidateScenario> {
    let count = path(&["clients", "count"]);
    let original: usize = draft.text_at(&count)?.parse().ok()?;
    let (mut script, mut busy, mut clients) =
        (draft.list("script").to_vec(), BTreeSet::new(), original);
    for line in &mut script {
        if line.get("by").and_then(Node::text).is_some_and(|by| !busy.insert(by.to_owned())) {
            clients += 1;
            line.set("by", Some(scalar(format!("c{clients}"))));
        }
    }
    (clients > original)
        .then(|| draft.with_list("script", script).with_text(&count, clients.to_string()))
}

/// Adds a copy of the first request for each node, to be sent after the system has recovered. The copies are submitted
/// locally, so the network cannot lose them. Returns `None` if too little time is left after the violation.
fn with_requests_afterwards(
    draft: &CandidateScenario,
    failed: &RunReport,
) -> Option<CandidateScenario> {
    const MAX_NODES: usize = 7;
    let nodes: Vec<String> = draft.nodes().into_iter().take(MAX_NODES).collect();
    let mut script = draft.list("script").to_vec();
    let request = script.first()?.get("do")?.text()?.to_owned();
    let violated = failed.ended.since(Time::ZERO).as_nanos();
    let left =
        draft.duration().as_nanos().checked_sub(violated).filter(|left| *left >= MIN_RECOVERY)?;
    let gap = left / (nodes.len() as u64 + 2);
    script.extend(nodes.into_iter().zip(1..).map(|(node, number)| {
        let at = Duration::from_nanos(round_up(violated + number * gap)).to_string();
        as_node(&[("at", at), ("through", node), ("do", request.clone())])
    }));
    Some(draft.with_list("script", script))
}

/// Returns a copy of the scenario that runs for longer, and whose faults end after the violation. If the failing run
/// stops at the violation anyway, a longer duration costs nothing, so the duration is set to at least `original`.
pub(super) fn with_time_to_recover(
    draft: &CandidateScenario,
    failed: &RunReport,
    original: Duration,
) -> CandidateScenario {
    let violated = failed.ended.since(Time::ZERO).as_nanos();
    let end = round_up(violated.saturating_add(violated.max(MIN_RECOVERY)));
    let is_cut_short = violated < draft.duration().as_nanos();
    let end = Duration::from_nanos(end).max(if is_cut_short { original } else { draft.duration() });
    healed(&draft.with_duration(end), round_up(violated + 1))
}

/// Returns a copy of the scenario with the client timeout raised to `least`. Returns `None` if the scenario sets no
/// timeout, or if the timeout is already long enough.
pub(super) fn with_timeout(
    draft: &CandidateScenario,
    least: Duration,
) -> Option<CandidateScenario> {
    let timeout = path(&["clients", "timeout"]);
    (length(draft.at(&timeout))? < least).then(|| draft.with_text(&timeout, least.to_string()))
}

/// Returns a copy of the scenario in which permanent outages end at time `at`, provided that they start before then.
fn healed(draft: &CandidateScenario, at: u64) -> CandidateScenario {
    const CAN_END: [&str; 11] = [
        "crash",
        "kill",
        "partition",
        "cut",
        "link",
        "clog",
        "isolate",
        "pause",
        "clock_stops",
        "disk_fails",
        "disk_full",
    ];
    let mut faults = draft.list("faults").to_vec();
    let is_endless = |fault: &Node| {
        let has_begun = length(fault.get("at")).is_none_or(|begins| begins.as_nanos() < at);
        has_begun
            && fault.get("until").is_none()
            && CAN_END.iter().any(|kind| fault.get(kind).is_some())
    };
    for fault in faults.iter_mut().filter(|fault| is_endless(fault)) {
        fault.set("until", Some(scalar(Duration::from_nanos(at).to_string())));
    }
    draft.with_list("faults", faults)
}
