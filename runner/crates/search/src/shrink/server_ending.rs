//! Gives a shrunk scenario of Linux programs its ending back, together with what a correct system needs in order to pass it.
//!
//! Nothing else would notice that a correction makes a program hang.

use sim_core::{Duration, Time};
use sim_run::report::RunReport;
use sim_run::scenario::RunnableScenario;
use sim_yaml::{Node, map, scalar};

use super::draft::{CandidateScenario, length, path};
use super::preconditions::has_mix;
use super::requests::{USED_BY_ENDING, has_client_requests, has_random_workload};
use super::search::Shrinker;
use super::times::round_up;
use super::{recovery, servers};

/// Writes out the default mix of a random workload, so that the ending still draws from it once that workload is a script.
pub(super) fn with_written_mix(
    draft: CandidateScenario,
    scenario: Option<&RunnableScenario>,
) -> CandidateScenario {
    let uses_default =
        draft.kind.programs().has_client && has_random_workload(&draft) && !has_mix(&draft);
    let Some(scenario) = scenario.filter(|_| uses_default) else { return draft };
    let words = scenario.expectations().words;
    let mix =
        map(words.operations[..words.usual_operations].iter().map(|name| (*name, scalar("1"))));
    draft.with_at(&path(&["clients", "mix"]), Some(mix))
}

/// Returns `draft` with its original ending, if it runs Linux programs and the search has disabled that ending.
pub(super) fn restore(
    search: &Shrinker<'_>,
    draft: &CandidateScenario,
) -> Option<CandidateScenario> {
    if !draft.kind.is_linux() || search.oracle.preconditions.keeps_ending {
        return None;
    }
    let mut section = search.original_ending.clone()?;
    if draft.kind.programs().has_client {
        // Shrinking may have removed a request that the later ones depend on, so a stuck server need not be at fault.
        section.set("strict", Some(scalar("false")));
    }
    Some(with_original_mix(search, draft.with_ending(Some(section)).without_served_by()))
}

/// Adds the time and the actions that the programs may need after `failure`, which is the run of `draft`.
pub(super) fn extend(
    search: &Shrinker<'_>,
    draft: CandidateScenario,
    failure: &RunReport,
) -> CandidateScenario {
    let actions = removed_actions(&draft, &search.written_script, failure);
    if actions.is_empty() && !search.keeps_test_commands && !servers::has_own_workload(&draft) {
        return draft;
    }
    let least = draft.duration().max(search.oracle.original_length);
    let longer = recovery::with_time_to_recover(&draft.with_duration(least), failure, least)
        .with_list("script", [draft.list("script"), &actions].concat());
    // A violation that is only found at the end of a run may not survive its extension.
    let still_fails = failure.ended < Time::ZERO + draft.duration()
        || (longer.prepare(search.oracle.catalogue))
            .is_some_and(|it| search.oracle.has_failed(&it.worker().run(longer.seed)));
    if still_fails { longer } else { draft }
}

/// Scripted clients only use these keys in the ending, so the run before it stays the same.
fn with_original_mix(search: &Shrinker<'_>, draft: CandidateScenario) -> CandidateScenario {
    let Some(clients) = search.original_clients.as_ref().filter(|_| has_client_requests(&draft))
    else {
        return draft;
    };
    USED_BY_ENDING.into_iter().fold(draft, |draft, key| {
        draft.with_at(&path(&["clients", key]), clients.get(key).cloned())
    })
}

/// Returns the `written` actions that the failure does not need, moved to after it. A program may need them in order to continue.
fn removed_actions(draft: &CandidateScenario, written: &[Node], failure: &RunReport) -> Vec<Node> {
    let mut removed = written.to_vec();
    removed.retain(|line| servers::is_action(draft, line));
    for kept in draft.list("script") {
        let is_same = |line: &Node| {
            ["do", "through"]
                .iter()
                .all(|key| line.get(key).and_then(Node::text) == kept.get(key).and_then(Node::text))
        };
        if let Some(index) = removed.iter().position(is_same) {
            removed.remove(index);
        }
    }
    let earliest = Duration::from_nanos(round_up(failure.ended.as_nanos() + 1));
    for line in &mut removed {
        // The result may depend on something that has been removed.
        line.set("expect", None);
        if length(line.get("at")).is_some_and(|at| at < earliest) {
            line.set("at", Some(scalar(earliest.to_string())));
        }
    }
    removed
}
