//! The shrinking strategy for real servers, where each run takes seconds.
//!
//! Any change to the scenario alters the timing of all later events, which may hide the failure, and runs are too slow
//! to look for it again with other seeds. Faults are therefore removed first, while the full workload still makes the
//! failure likely. Requests are removed afterwards. The nodes and their configs are never changed, because they are the
//! system under test.

use std::collections::BTreeSet;

use sim_core::Duration;
use sim_yaml::Node;

use super::draft::{CandidateScenario, kind};
use super::search::Shrinker;
use super::{coarse, lists, recovery, settings, times};

/// Whether the nodes of a scenario are real servers.
pub(super) fn are_used_by(draft: &CandidateScenario) -> bool {
    draft.get("protocol").and_then(Node::text) == Some("linux")
}

pub(super) fn shrink(search: &mut Shrinker<'_>) {
    drop_kinds(search, "schedule");
    drop_kinds(search, "faults");
    bisect_end(search);
    drop_faults(search);
    coarse::drop_request_groups(search);
    loop {
        lists::drop_ranges(search, "script");
        times::trim_end(search);
        if !(drop_faults(search) | settings::drop_settings(search)) {
            break;
        }
    }
    recovery::leave_time(search);
    search.try_candidate(times::with_whole_milliseconds(&search.best));
    search
        .try_candidate(settings::with_short_quantities(&search.best, &search.oracle.preconditions));
}

fn drop_faults(search: &mut Shrinker<'_>) -> bool {
    lists::drop_ranges(search, "faults") | lists::drop_ranges(search, "schedule")
}

/// For each kind of entry in a list, such as `crash`, tries to remove all entries of that kind at once.
fn drop_kinds(search: &mut Shrinker<'_>, list: &str) {
    let original = search.best.list(list).to_vec();
    for dropped in original.iter().map(kind).collect::<BTreeSet<_>>() {
        let others = search.best.list(list).iter().filter(|entry| kind(entry) != dropped);
        search.try_candidate(search.best.with_list(list, others.cloned().collect()));
    }
}

/// Uses binary search to find the earliest end time at which the run still fails. This works because ending a run
/// sooner does not change its earlier events.
fn bisect_end(search: &mut Shrinker<'_>) {
    const GRAIN: u64 = 500_000_000;
    let mut too_early = times::earliest_end(search) / GRAIN;
    let mut late_enough = search.best.duration().as_nanos().div_ceil(GRAIN);
    while too_early + 1 < late_enough {
        let end = too_early.midpoint(late_enough);
        if search.try_candidate(times::ending_at(&search.best, Duration::from_nanos(end * GRAIN))) {
            late_enough = end;
        } else {
            too_early = end;
        }
    }
}
