//! The shrinking strategy for real servers, where each run takes seconds.
//!
//! The failing run tells which requests show the violation, and when they ended. The first candidate keeps only those,
//! and only the faults that can destroy something. That is just a guess, so like every candidate, it has to be run.
//!
//! Any change to the scenario alters the timing of all later events, which may hide the failure, and runs are too slow
//! to look for it again with other seeds. If the guess is wrong, faults are therefore removed first, while the full
//! workload still makes the failure likely. Apart from pauses and test commands, the nodes and their configs are never changed,
//! because they are the system under test.

use std::collections::BTreeSet;

use sim_core::{Duration, Time};
use sim_scenario::ending::{STAYS_UP, is_ending_property};
use sim_yaml::{Node, list, scalar};

use super::batches::{BatchSearch, Edit, edited};
use super::draft::{CandidateScenario, kind, length, path};
use super::search::Shrinker;
use super::{
    coarse, pauses, pins, preconditions, recovery, requests, settings, size, test_commands, times,
};

/// The lists that hold faults.
const FAULT_LISTS: [&str; 2] = ["schedule", "faults"];

/// The kinds of faults that only delay or drop something. A swarm draws far more of them than of all others.
const TRANSIENT: [&str; 8] =
    ["clog", "cut", "disk_slow", "isolate", "link", "message", "partition", "pause"];

/// The kinds of faults that do the same to a list of nodes as to each of them in turn.
const JOINABLE: [&str; 3] = ["crash", "kill", "pause"];

/// The precision with which the end of a run is chosen, in nanoseconds.
const GRAIN: u64 = 500_000_000;

pub(super) fn shrink(search: &mut Shrinker<'_>, has_drawn_faults: bool) {
    let batches = &mut BatchSearch::new(search);
    test_commands::write_out(batches);
    make_first_cuts(batches, has_drawn_faults);
    end_sooner(batches);
    pauses::shrink(batches);
    drop_kinds(batches);
    drop_faults(batches);
    drop_workload(batches);
    drop_requests(batches);
    end_sooner(batches);
    drop_settings(batches);
    // Faults may only have been needed to get the timing of the removed parts right.
    while size::count_faults(&batches.search.best) > 1 && drop_faults(batches) {
        drop_requests(batches);
    }
    batches.accepts(with_joined_faults(&batches.search.best));
    finish(batches);
}

/// Writes out the triggered faults, and removes what most failures do not need.
fn make_first_cuts(batches: &mut BatchSearch<'_, '_>, has_drawn_faults: bool) {
    let search = &mut *batches.search;
    let beginning = ending_at_violation(search, search.best.clone());
    let resolved = [&beginning, &search.best]
        .into_iter()
        .find_map(|it| pins::with_resolved_triggers(search, it));
    if let Some(resolved) = resolved.as_ref().filter(|_| has_drawn_faults) {
        search.before.faults = search.before.faults.max(size::count_faults(resolved));
    }
    let edits: [Edit<'_>; _] = [
        &|_, draft| resolved.clone().unwrap_or(draft),
        &expecting_less,
        &ending_at_violation,
        &|_, draft| preconditions::with_longer_client_timeout(&draft).unwrap_or(draft),
        &|_, draft| pauses::switched_off(&draft),
        &|_, draft| without_kinds(&draft, &TRANSIENT),
    ];
    // If this guess is right, no further run has to pay for the workload.
    let guess = with_only_offenders(search, &edited(search, &edits));
    if !guess.is_some_and(|guess| batches.accepts(guess)) {
        batches.edit(&edits);
    }
}

/// Removes the other expectations, except `stays_up`. Without that, a correction could pass by crashing.
fn expecting_less(search: &Shrinker<'_>, draft: CandidateScenario) -> CandidateScenario {
    // Listing a property of the ending would add requests that a client for one script need not implement.
    let has_only_script = requests::has_client_requests(&draft) && !preconditions::has_mix(&draft);
    if has_only_script && is_ending_property(search.oracle.property) {
        return draft;
    }
    let always = path(&["expect", "always"]);
    let reduced = super::expecting_only_the_property(&search.oracle, &draft);
    let checks_exits = |draft: &CandidateScenario| {
        search.oracle.load(draft).is_some_and(|it| it.expectations().always.contains(&STAYS_UP))
    };
    if !checks_exits(&draft) || checks_exits(&reduced) {
        return reduced;
    }
    let mut properties = reduced.at(&always).map_or(&[][..], Node::items).to_vec();
    properties.push(scalar(STAYS_UP));
    reduced.with_at(&always, Some(list(properties)))
}

/// Returns the time by which the current run has shown its violation, if that is before its end.
fn violation_time(search: &Shrinker<'_>) -> Option<Duration> {
    let ends = search.outcome.offenders.iter().map(|it| it.ended.unwrap_or(it.request.at));
    let stopped = Some(search.outcome.ended);
    let times = [stopped, ends.max()].into_iter().flatten().map(|time| time.since(Time::ZERO));
    let mut times = times.filter(|_| !search.oracle.preconditions.keeps_ending);
    times.find(|time| *time < search.best.duration())
}

/// Ends `draft` soon after the time at which the current run has shown its violation.
pub(super) fn ending_at_violation(
    search: &Shrinker<'_>,
    draft: CandidateScenario,
) -> CandidateScenario {
    let Some(time) = violation_time(search) else { return draft };
    // Other changes may delay the violation a little.
    let time = time.as_nanos().max(times::earliest_end(search)) + 1;
    let end = (time + GRAIN / 5).next_multiple_of(GRAIN).min(times::round_up(2 * time));
    let end = Duration::from_nanos(end);
    if end < draft.duration() { times::ending_at(&draft, end) } else { draft }
}

/// Whether a line of the script is an operator's action.
pub(super) fn is_action(draft: &CandidateScenario, line: &Node) -> bool {
    let name = coarse::operation(line).unwrap_or_default();
    draft
        .config_paths("actions")
        .iter()
        .any(|it| draft.at(it).is_some_and(|all| all.get(name).is_some()))
}

/// Whether a program does work that neither requests nor test commands give it.
pub(super) fn has_own_workload(draft: &CandidateScenario) -> bool {
    let programs = draft.kind.programs();
    let is_driven = programs.has_client || test_commands::count(draft) > 0;
    draft.kind.is_linux() && (programs.awaits_line || !is_driven)
}

/// Ends the run as soon as possible, which does not change its earlier events.
fn end_sooner(batches: &mut BatchSearch<'_, '_>) {
    let search = &*batches.search;
    // The ending only waits for a limited time, so in a shorter run, a correct program would not finish either.
    if search.oracle.preconditions.keeps_ending && has_own_workload(&search.best) {
        return;
    }
    let mut too_early = times::earliest_end(search) / GRAIN;
    let mut late_enough = search.best.duration().as_nanos().div_ceil(GRAIN);
    if violation_time(search).is_some()
        && batches.accepts(ending_at_violation(search, search.best.clone()))
    {
        return;
    }
    while too_early + 1 < late_enough {
        let end = too_early.midpoint(late_enough);
        let shorter = times::ending_at(&batches.search.best, Duration::from_nanos(end * GRAIN));
        if batches.accepts(shorter) {
            late_enough = end;
        } else {
            too_early = end;
        }
    }
}

fn faults(draft: &CandidateScenario) -> impl Iterator<Item = &Node> {
    FAULT_LISTS.into_iter().flat_map(|list| draft.list(list))
}

/// Returns a copy without the entries of `lists` for which `is_dropped` holds.
fn without(
    draft: &CandidateScenario,
    lists: &[&str],
    is_dropped: impl Fn(&Node) -> bool,
) -> CandidateScenario {
    lists.iter().fold(draft.clone(), |draft, list| {
        let kept = draft.list(list).iter().filter(|entry| !is_dropped(entry));
        draft.with_list(list, kept.cloned().collect())
    })
}

fn without_kinds(draft: &CandidateScenario, kinds: &[&str]) -> CandidateScenario {
    without(draft, &FAULT_LISTS, |fault| kind(fault).is_some_and(|kind| kinds.contains(&kind)))
}

/// Tries to remove all faults of a kind, such as `crash`, at once.
fn drop_kinds(batches: &mut BatchSearch<'_, '_>) {
    let original = batches.search.best.clone();
    let kinds: BTreeSet<&str> = faults(&original).filter_map(kind).collect();
    batches.apply(&Vec::from_iter(kinds), &|search, kinds| without_kinds(&search.best, kinds));
}

fn drop_faults(batches: &mut BatchSearch<'_, '_>) -> bool {
    let all: Vec<Node> = faults(&batches.search.best).cloned().collect();
    drop_entries(batches, &FAULT_LISTS, &all)
}

fn drop_entries(batches: &mut BatchSearch<'_, '_>, lists: &[&str], entries: &[Node]) -> bool {
    let entries: Vec<String> = entries.iter().map(sim_yaml::in_brackets).collect();
    batches.apply(&entries, &|search, dropped| {
        let dropped = BTreeSet::from_iter(dropped);
        without(&search.best, lists, |entry| dropped.contains(&sim_yaml::in_brackets(entry)))
    })
}

/// Writes the timed faults that differ only in their nodes as one. A swarm lists each node of an outage by itself, which
/// lets the search remove the nodes that the failure does not need.
fn with_joined_faults(draft: &CandidateScenario) -> CandidateScenario {
    let mut faults: Vec<Node> = Vec::new();
    for fault in draft.list("faults") {
        match faults.iter_mut().find_map(|earlier| Some((joined(earlier, fault)?, earlier))) {
            Some((both, earlier)) => *earlier = both,
            None => faults.push(fault.clone()),
        }
    }
    draft.with_list("faults", faults)
}

fn joined(first: &Node, second: &Node) -> Option<Node> {
    let kind = kind(first).filter(|kind| JOINABLE.contains(kind) && time_of(first).is_some())?;
    let nodes = format!("{},{}", first.get(kind)?.text()?, second.get(kind)?.text()?);
    let [first, second] = [first, second].map(|fault| {
        let mut fault = fault.clone();
        fault.set(kind, Some(scalar(&nodes)));
        fault
    });
    (sim_yaml::in_brackets(&first) == sim_yaml::in_brackets(&second)).then_some(first)
}

/// Replaces the random workload with a script, if possible one of only the requests that show the violation.
fn drop_workload(batches: &mut BatchSearch<'_, '_>) {
    let guess = with_only_offenders(batches.search, &batches.search.best);
    if !guess.is_some_and(|guess| batches.accepts(guess)) {
        coarse::drop_request_groups(batches.search);
    }
}

/// Replaces the random workload of `draft` with those of its requests that show the current run's violation.
fn with_only_offenders(
    search: &Shrinker<'_>,
    draft: &CandidateScenario,
) -> Option<CandidateScenario> {
    let scripted: BTreeSet<Time> = draft.list("script").iter().filter_map(time_of).collect();
    let offenders = search.outcome.offenders.iter().map(|it| it.request.clone());
    // The ending sends its own requests.
    let generated =
        offenders.filter(|it| !scripted.contains(&it.at) && it.at < Time::ZERO + draft.duration());
    requests::with_script(search, draft, generated.collect())
}

fn time_of(line: &Node) -> Option<Time> {
    Some(Time::ZERO + length(line.get("at"))?)
}

fn drop_requests(batches: &mut BatchSearch<'_, '_>) {
    test_commands::shrink(batches);
    let Shrinker { best, outcome, .. } = &*batches.search;
    let times: BTreeSet<Time> = outcome.offenders.iter().map(|it| it.request.at).collect();
    let (offending, mut others): (Vec<Node>, Vec<Node>) = (best.list("script").iter().cloned())
        .partition(|line| time_of(line).is_some_and(|at| times.contains(&at)));
    // One request must stay. The first is the least likely to be blocked by a fault or an action, so it is removed last.
    if offending.is_empty()
        && let Some(first) = others.iter().position(|it| !is_action(best, it))
    {
        others[first..].rotate_left(1);
    }
    drop_entries(batches, &["script"], &others);
    // An anomaly between two requests cannot occur with only one of them.
    if batches.search.best.list("script").len() > 2 {
        drop_entries(batches, &["script"], &offending);
    }
}

fn drop_settings(batches: &mut BatchSearch<'_, '_>) {
    let paths = settings::removable(batches.search)(&batches.search.best);
    batches.apply(&paths, &|search, paths| {
        paths.iter().fold(search.best.clone(), |draft, path| draft.with_at(path, None))
    });
}

/// Rounds the numbers, and leaves a corrected system the time to recover.
fn finish(batches: &mut BatchSearch<'_, '_>) {
    let constraints = batches.search.oracle.preconditions;
    let round_times = times::with_whole_milliseconds;
    let round_quantities = |draft: &_| settings::with_short_quantities(draft, &constraints);
    let longer = recovery::longer_runs(batches.search).into_iter().next();
    if longer.is_some_and(|it| batches.accepts(round_quantities(&round_times(&it)))) {
        return recovery::help_clients(batches.search);
    }
    batches.edit(&[&|_, draft| round_times(&draft), &|_, draft| round_quantities(&draft)]);
    recovery::leave_time(batches.search);
}

#[cfg(test)]
mod tests {
    use super::*;

    fn join(faults: &str) -> Vec<String> {
        let draft = with_joined_faults(&CandidateScenario::new(&format!("faults: [{faults}]"), 0));
        draft.list("faults").iter().map(sim_yaml::in_brackets).collect()
    }

    #[test]
    fn the_nodes_of_one_outage_share_a_fault() {
        let faults =
            "{ kill: A, at: 1s }, { crash: B, at: 1s }, { kill: C, at: 1s }, { kill: D, at: 1s }";
        assert_eq!(join(faults), ["{ kill: 'A,C,D', at: 1s }", "{ crash: B, at: 1s }"]);
    }

    #[test]
    fn faults_stay_apart_if_one_would_mean_something_else() {
        for faults in [
            "{ kill: A, at: 1s, until: 2s }, { kill: B, at: 1s, until: 3s }",
            "{ crash: A, at: 1s }, { crash: B, at: 1s, mid_step: true }",
            "{ isolate: A, at: 1s }, { isolate: B, at: 1s }",
            "{ kill: A, when: { reached: elected } }, { kill: B, when: { reached: elected } }",
        ] {
            assert_eq!(join(faults).len(), 2, "{faults}");
        }
    }
}
