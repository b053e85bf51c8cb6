//! Lets a shrunk scenario go on after its violation, so that the corrected system can pass it as a regression test.

use std::collections::BTreeSet;

use sim_core::{Duration, Time};
use sim_yaml::{Node, scalar};

use sim_record::outcome::Outcome;
use sim_scenario::schedule_entry::as_node;

use super::draft::{Draft, PAUSE, length, path};
use super::search::Search;
use super::times::round_up;

/// The least time after a violation, which is enough for several retries at the default timeouts.
const LEAST_RECOVERY: u64 = Duration::from_secs(2).as_nanos();

/// Leaves time after the violation, or at least rounds up the end of the run. Once the bug is fixed, the scenario is a
/// regression test, which only passes if the run is long enough for a request to be answered.
pub(super) fn leave_time(search: &mut Search<'_>) {
    let Search { best, outcome, judge, .. } = &*search;
    let end = best.lasting().as_nanos();
    // A goal has a time of its own.
    let has_goal = best.get("expect").is_some_and(|it| it.get("eventually").is_some());
    let extra = if has_goal { &[0][..] } else { &[end.max(LEAST_RECOVERY), end, 0] };
    let later = extra.iter().map(|extra| round_up(end.saturating_add(*extra)));
    let longer = later.filter(|it| *it != end).map(|it| best.lasting_for(Duration::from_nanos(it)));
    // No control has shown that a correct system gets any request through.
    let must_recover = judge.preconditions.are_enforced && !judge.preconditions.needs_progress();
    let recovering =
        must_recover.then(|| with_time_to_recover(best, outcome, judge.original_length));
    let candidates: Vec<Draft> = recovering.into_iter().chain(longer).collect();
    search.first_of(search.seeds, &candidates);
    if must_recover {
        help_clients(search);
    }
}

/// Gives the clients a better chance of a reply, without which a run is inconclusive. The faulty system may have
/// answered a request in time only because of its bug.
fn help_clients(search: &mut Search<'_>) {
    // A request that lasts longer would use up the pause before a final read.
    let needs_pause = |line: &Node| length(line.get(PAUSE)).is_some_and(|it| !it.is_zero());
    let is_answered = !search.outcome.operations.latencies.is_empty();
    if is_answered && search.best.list("script").iter().any(needs_pause) {
        return;
    }
    let Some(patient) = with_timeout(&search.best, Duration::from_nanos(LEAST_RECOVERY)) else {
        return;
    };
    let separate = with_a_client_for_each_request(&patient);
    // The bug needs clients that give up.
    let repeating = with_requests_afterwards(&search.best, &search.outcome);
    let candidates: Vec<Draft> = [patient].into_iter().chain(separate).chain(repeating).collect();
    search.first_of(search.seeds, &candidates);
}

/// The same scenario in which no request waits for an earlier one of its client; `None` if none does.
fn with_a_client_for_each_request(draft: &Draft) -> Option<Draft> {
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

/// The same scenario in which the first request is repeated through each node once the system has recovered. Such a
/// request has no link to cross. `None` unless the violation ends the failing run before that.
fn with_requests_afterwards(draft: &Draft, failed: &Outcome) -> Option<Draft> {
    const MOST_NODES: usize = 7;
    let nodes: Vec<String> = draft.nodes().into_iter().take(MOST_NODES).collect();
    let mut script = draft.list("script").to_vec();
    let request = script.first()?.get("do")?.text()?.to_owned();
    let violated = failed.ended.since(Time::ZERO).as_nanos();
    let left =
        draft.lasting().as_nanos().checked_sub(violated).filter(|it| *it >= LEAST_RECOVERY)?;
    let gap = left / (nodes.len() as u64 + 2);
    script.extend(nodes.into_iter().zip(1..).map(|(node, number)| {
        let at = Duration::from_nanos(round_up(violated + number * gap)).to_string();
        as_node(&[("at", at), ("through", node), ("do", request.clone())])
    }));
    Some(draft.with_list("script", script))
}

/// The same scenario, in which the faults end after the violation and the run goes on. If the violation ends the failing
/// run, a longer run costs nothing, so it gets at least its original length.
pub(super) fn with_time_to_recover(draft: &Draft, failed: &Outcome, original: Duration) -> Draft {
    let violated = failed.ended.since(Time::ZERO).as_nanos();
    let end = round_up(violated.saturating_add(violated.max(LEAST_RECOVERY)));
    let is_cut_short = violated < draft.lasting().as_nanos();
    let end = Duration::from_nanos(end).max(if is_cut_short { original } else { draft.lasting() });
    healed(&draft.lasting_for(end), round_up(violated + 1))
}

/// The same scenario with clients that wait this long for a reply, if they give up sooner.
pub(super) fn with_timeout(draft: &Draft, least: Duration) -> Option<Draft> {
    let timeout = path(&["clients", "timeout"]);
    (length(draft.at(&timeout))? < least).then(|| draft.with_text(&timeout, least.to_string()))
}

/// The same scenario in which the faults without an end stop at this time.
fn healed(draft: &Draft, at: u64) -> Draft {
    const CAN_END: [&str; 5] = ["crash", "kill", "partition", "cut", "link"];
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
