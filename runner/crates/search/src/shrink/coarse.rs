//! The first pass, which removes as much as it can in few runs.
//!
//! A run of a real program can take a second, so the whole search may get only a hundred of them. This pass tries the
//! largest cuts first, and only on the failing seed.

use std::collections::BTreeSet;

use sim_yaml::Node;

use super::draft::{Draft, length};
use super::search::Search;
use super::{lists, nodes, requests, times};

/// A way to divide the requests of a script into groups; `None` for a request that is in no group.
type Grouping = fn(&Node) -> Option<&str>;

/// Removes faults, then requests by key, operation, client and time range, and then nodes.
///
/// Returns whether the result is worth refining. If many requests are left, the failure depends on their exact timing,
/// and a shorter run of another seed is the better start.
pub(super) fn remove_most(search: &mut Search<'_>) -> bool {
    const FEW_REQUESTS: u64 = 6;
    /// Where the large cuts work at all, they take fewer runs than this.
    const MAX_RUNS: u64 = 100;
    search.budget.limit_pass(Some(MAX_RUNS));
    cut(search);
    search.budget.limit_pass(None);
    search.outcome.operations.count() <= FEW_REQUESTS
}

fn cut(search: &mut Search<'_>) {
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
        changed |= nodes::drop_nodes(search, nodes::RemovalMode::Singly);
        if !changed || search.is_over() {
            return;
        }
    }
}

/// Writes the workload out as a script, and removes whole keys, operations and clients from it.
pub(super) fn drop_request_groups(search: &mut Search<'_>) {
    if requests::spell_out(search) {
        let mut script = search.best.list("script").to_vec();
        script.sort_by_key(|line| length(line.get("at")));
        search.try_candidate(search.best.with_list("script", script));
    }
    let groupings: [Grouping; 3] = [key, operation, client];
    for grouping in groupings {
        drop_groups(search, grouping);
    }
}

fn operation(line: &Node) -> Option<&str> {
    line.get("do")?.text()?.split([' ', '(']).next()
}

/// By convention, the key is the first argument of an operation.
fn key(line: &Node) -> Option<&str> {
    line.get("by")?;
    line.get("do")?.text()?.split(' ').nth(1)
}

fn client(line: &Node) -> Option<&str> {
    line.get("by")?.text()
}

/// Keeps only one group of requests or, if none is enough, removes the groups that are not needed.
fn drop_groups(search: &mut Search<'_>, grouping: Grouping) {
    /// With more groups, halving the script takes fewer runs.
    const MAX_GROUPS: usize = 8;
    let script = search.best.list("script").to_vec();
    let groups: BTreeSet<&str> = script.iter().filter_map(grouping).collect();
    let groups: Vec<&str> = groups.into_iter().collect();
    if groups.len() < 2 || groups.len() > MAX_GROUPS || script.len() < 2 * groups.len() {
        return;
    }
    let keeping = |draft: &Draft, keep: &dyn Fn(&str) -> bool| {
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
