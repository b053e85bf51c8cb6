//! The first shrinking pass, which removes as much of the scenario as possible using only a few runs.
//!
//! A single run of a real program can take a second, so the shrinker may only have time for about a hundred runs in
//! total. This pass therefore tries the largest removals first, and tests them only with the seed that originally
//! failed.

use std::collections::BTreeSet;

use sim_yaml::Node;

use super::draft::{CandidateScenario, length};
use super::search::Shrinker;
use super::{lists, nodes, requests, times};

/// A function that assigns a scripted request to a group, for example by its key or client. It returns `None` if the
/// request does not belong to any group.
type RequestGroupingFn = fn(&Node) -> Option<&str>;

/// Removes large parts of the scenario. It first removes faults, then groups of requests (by key, operation, client and
/// time range), and finally nodes.
pub(super) fn remove_most(search: &mut Shrinker<'_>) {
    /// The maximum number of runs to spend on this pass. If large removals are possible, they take fewer runs than this
    /// to find.
    const MAX_RUNS: u64 = 100;
    search.with_run_limit(MAX_RUNS, cut);
}

fn cut(search: &mut Shrinker<'_>) {
    times::trim_end(search);
    requests::drop_workload(search);
    let without_faults = search.best.without_faults();
    if without_faults.text() != search.best.text() {
        search.try_candidate(without_faults);
    }
    drop_request_groups(search);
    loop {
        let mut changed = lists::drop_ranges(search, "script");
        changed |= times::trim_end(search);
        changed |= lists::drop_ranges(search, "faults");
        changed |= nodes::drop_nodes(search, nodes::NodeRemovalMode::Singly);
        if !changed || search.is_over() {
            return;
        }
    }
}

/// Converts the random workload into a script, and then tries to remove whole groups of requests. A group consists of
/// all requests with the same key, operation or client.
pub(super) fn drop_request_groups(search: &mut Shrinker<'_>) {
    if requests::convert_to_script(search) {
        let mut script = search.best.list("script").to_vec();
        script.sort_by_key(|line| length(line.get("at")));
        search.try_candidate(search.best.with_list("script", script));
    }
    let groupings: [RequestGroupingFn; 3] = [key, operation, client];
    for grouping in groupings {
        drop_groups(search, grouping);
    }
}

/// Returns the name of the operation in a line of the script.
pub(super) fn operation(line: &Node) -> Option<&str> {
    line.get("do")?.text()?.split([' ', '(']).next()
}

/// Returns the key that a client's request accesses, which by convention is the operation's first argument.
fn key(line: &Node) -> Option<&str> {
    line.get("by")?;
    line.get("do")?.text()?.split(' ').nth(1)
}

fn client(line: &Node) -> Option<&str> {
    line.get("by")?.text()
}

/// Tries to keep just one group of requests. If no single group reproduces the failure, removes groups one at a time.
fn drop_groups(search: &mut Shrinker<'_>, grouping: RequestGroupingFn) {
    /// The maximum number of groups for which this approach is used. With more groups, it takes fewer runs to halve the
    /// script repeatedly.
    const MAX_GROUPS: usize = 8;
    let script = search.best.list("script").to_vec();
    let groups: BTreeSet<&str> = script.iter().filter_map(grouping).collect();
    let groups: Vec<&str> = groups.into_iter().collect();
    if groups.len() < 2 || groups.len() > MAX_GROUPS || script.len() < 2 * groups.len() {
        return;
    }
    let keeping = |draft: &CandidateScenario, keep: &dyn Fn(&str) -> bool| {
        let lines = draft.list("script").iter().filter(|line| grouping(line).is_none_or(keep));
        draft.with_list("script", lines.cloned().collect())
    };
    let best = search.best.clone();
    let only = |number: usize| Some(keeping(&best, &|group| group == groups[number]));
    if search.first(groups.len(), only).is_some() || groups.len() == 2 {
        return;
    }
    for dropped in groups {
        search.try_candidate(keeping(&search.best, &|group| group != dropped));
    }
}
