//! Shrinking passes that end a run earlier, shorten the gaps between its faults and requests, and round the times at
//! which they occur.

use sim_core::{Duration, Time};
use sim_yaml::Node;

use super::draft::{CandidateScenario, PAUSE, YamlPath, entry, length, path};
use super::search::Shrinker;

/// Repeatedly tries to end the run earlier, and returns whether it was shortened.
pub(super) fn end_sooner(search: &mut Shrinker<'_>) -> bool {
    let mut changed = false;
    while !search.is_over() {
        let end = search.best.duration().as_nanos();
        let violated = search.outcome.ended.since(Time::ZERO).as_nanos();
        // For an invariant, the run can end just after the violation. Other properties are checked at the end of the
        // run, so also try evenly spaced end times.
        let mut ends: Vec<u64> = (1..16).map(|part| end / 16 * part).collect();
        ends.extend([violated + 1, round_up(violated + 1)]);
        ends.sort_unstable();
        let best = search.best.clone();
        let over = earliest_end(search);
        ends.retain(|&sooner| sooner > over && sooner < end);
        let sooner = |number: usize| Some(ending_at(&best, Duration::from_nanos(ends[number])));
        if search.first(ends.len(), sooner).is_none() {
            break;
        }
        changed = true;
        // Shortening a run below a millisecond gains nothing.
        if end < MILLI {
            break;
        }
    }
    changed
}

/// Tries to end the run soon after the violation or the last request. This tests at most two candidates.
pub(super) fn trim_end(search: &mut Shrinker<'_>) -> bool {
    let best = search.best.clone();
    let violated = search.outcome.ended.since(Time::ZERO).as_nanos();
    let last = instants(&best).last().map(|last| last.saturating_add(1_000 * MILLI));
    let mut ends: Vec<u64> = last.into_iter().chain([violated + 1]).map(round_up).collect();
    ends.retain(|end| *end > earliest_end(search) && *end < best.duration().as_nanos());
    ends.sort_unstable();
    let sooner = |number: usize| Some(ending_at(&best, Duration::from_nanos(ends[number])));
    search.first(ends.len(), sooner).is_some()
}

/// Returns the earliest time to which the end of the run may be moved. For a liveness property, the run must continue
/// until all faults have ended, because a fault that is still active at the end of the run counts as permanent.
pub(super) fn earliest_end(search: &Shrinker<'_>) -> u64 {
    let Shrinker { oracle, best, .. } = search;
    let must_recover = oracle.must_recover()
        || (oracle.preconditions.are_enforced && oracle.checks_recovery(best));
    let ends = best.list("faults").iter().filter_map(|fault| length(fault.get("until")));
    ends.max().filter(|_| must_recover).map_or(0, Duration::as_nanos)
}

/// Truncates the scenario at `end`. Later faults and requests are removed, and faults still active at `end` become
/// permanent.
pub(super) fn ending_at(draft: &CandidateScenario, end: Duration) -> CandidateScenario {
    let is_later = |node: Option<&Node>| length(node).is_some_and(|at| at >= end);
    let mut faults = draft.list("faults").to_vec();
    faults.retain(|fault| !is_later(fault.get("at")));
    for fault in &mut faults {
        if is_later(fault.get("until")) {
            fault.set("until", None);
        }
    }
    let mut script = draft.list("script").to_vec();
    script.retain(|line| !is_later(line.get("at")));
    let mut draft = draft.with_list("faults", faults).with_list("script", script);
    for key in ["from", "until"] {
        let path = path(&["clients", key]);
        if is_later(draft.at(&path)) {
            draft = draft.with_at(&path, None);
        }
    }
    draft.with_duration(end)
}

/// Iterates over the times that appear in the scenario in ascending order, calling `attempt` with the previous time and
/// the current time.
fn each_instant(
    search: &mut Shrinker<'_>,
    attempt: impl Fn(&mut Shrinker<'_>, u64, u64) -> Option<usize>,
) -> bool {
    let (mut changed, mut number) = (false, 0_usize);
    loop {
        let times = instants(&search.best);
        let Some(&at) = times.get(number).filter(|_| !search.is_over()) else { return changed };
        let before = number.checked_sub(1).map_or(0, |before| times[before]);
        changed |= attempt(search, before, at).is_some();
        number += 1;
    }
}

/// Tries to shorten the gaps between consecutive faults and requests.
pub(super) fn close_gaps(search: &mut Shrinker<'_>) -> bool {
    // Do not shorten the gaps if the property requires the system to make progress. The system may need that time, for
    // example to elect a leader.
    if search.oracle.preconditions.needs_progress() {
        return false;
    }
    each_instant(search, |search, before, at| {
        let gap = at - before;
        let gaps = GAPS.into_iter().chain([gap / MILLI / 2, gap / MILLI * 3 / 4]);
        let mut gaps: Vec<u64> = gaps.map(|millis| millis * MILLI).collect();
        let script = search.best.list("script").iter();
        let then =
            script.filter(|line| length(line.get("at")).is_some_and(|time| time.as_nanos() == at));
        gaps.extend(then.filter_map(|line| length(line.get(PAUSE))).map(Duration::as_nanos));
        let shortest = search.oracle.preconditions.shortest_gap().as_nanos();
        gaps.retain(|shorter| (shortest..gap).contains(shorter));
        gaps.sort_unstable();
        gaps.dedup();
        let best = search.best.clone();
        search.first(gaps.len(), |candidate| {
            let sooner = gap - gaps[candidate];
            Some(moved(&best, |time| if time >= at { time - sooner } else { time }))
        })
    })
}

/// The lengths, in milliseconds, to try when shortening the gap between two consecutive faults or requests.
const GAPS: [u64; 12] = [0, 1, 2, 5, 10, 20, 50, 100, 200, 300, 500, 1_000];

/// Rounds the times of faults and requests.
pub(super) fn round(search: &mut Shrinker<'_>) -> bool {
    if search.oracle.preconditions.keeps_times() {
        return false;
    }
    each_instant(search, |search, _, at| {
        let (mut better, best) = (rounder(at), search.best.clone());
        if search.oracle.preconditions.are_enforced {
            // Rounding must not change the order of requests and faults, because even a correct system may depend on
            // that order.
            let times = instants(&best);
            let passes = |to: u64| {
                times.iter().any(|time| *time != at && (to.min(at)..=to.max(at)).contains(time))
            };
            better.retain(|to| !passes(*to));
        }
        search.first(better.len(), |candidate| {
            Some(moved(&best, |time| if time == at { better[candidate] } else { time }))
        })
    })
}

/// Returns a copy of the scenario with all times rounded down to whole milliseconds.
pub(super) fn with_whole_milliseconds(draft: &CandidateScenario) -> CandidateScenario {
    moved(draft, |time| time / MILLI * MILLI).with_duration(draft.duration())
}

/// Returns candidate values for rounding `nanos`, ordered from the coarsest granularity to the finest.
pub(super) fn rounder(nanos: u64) -> Vec<u64> {
    let mut better = Vec::new();
    for grain in GRAINS.map(|micros| micros * 1_000) {
        if nanos.is_multiple_of(grain) {
            break;
        }
        if nanos < grain {
            continue;
        }
        let below = nanos / grain * grain;
        let near = if nanos - below <= grain / 2 {
            [below, below + grain]
        } else {
            [below + grain, below]
        };
        better.extend(near.into_iter().filter(|&time| time > 0));
    }
    better
}

/// The granularities to round to, in microseconds, coarsest first.
const GRAINS: [u64; 13] = [
    1_000_000, 500_000, 200_000, 100_000, 50_000, 20_000, 10_000, 5_000, 2_000, 1_000, 500, 100, 1,
];

/// Rounds up to two significant digits.
pub(super) fn round_up(nanos: u64) -> u64 {
    let digits = nanos.checked_ilog10().unwrap_or(0);
    let grain = 10_u64.pow(digits.saturating_sub(1));
    nanos.div_ceil(grain) * grain
}

/// Rounds down to two significant digits.
pub(super) fn round_down(number: u64) -> u64 {
    let grain = 10_u64.pow(number.checked_ilog10().unwrap_or(0).saturating_sub(1));
    number / grain * grain
}

/// Returns the times, in nanoseconds, at which a request is sent or a fault starts or ends. The list is sorted and has
/// no duplicates.
pub(super) fn instants(draft: &CandidateScenario) -> Vec<u64> {
    let mut times: Vec<u64> =
        places(draft).iter().filter_map(|place| nanos_at(draft, place)).collect();
    times.sort_unstable();
    times.dedup();
    times
}

/// Returns the path of every scenario key that can hold a point in time.
fn places(draft: &CandidateScenario) -> Vec<YamlPath> {
    let mut places = vec![path(&["clients", "from"]), path(&["clients", "until"])];
    for (list, key) in [("faults", "at"), ("faults", "until"), ("script", "at")] {
        places.extend((0..draft.list(list).len()).map(|number| entry(list, number, key)));
    }
    places
}

/// Returns a copy of the scenario in which each point in time `t` is replaced by `to(t)`.
pub(super) fn moved(draft: &CandidateScenario, to: impl Fn(u64) -> u64) -> CandidateScenario {
    let end = Duration::from_nanos(to(draft.duration().as_nanos()));
    let mut changed = draft.with_duration(end);
    for place in places(draft) {
        if let Some(nanos) = nanos_at(draft, &place) {
            changed.set_text(&place, Duration::from_nanos(to(nanos)).to_string());
        }
    }
    changed
}

fn nanos_at(draft: &CandidateScenario, place: &YamlPath) -> Option<u64> {
    length(draft.at(place)).map(Duration::as_nanos)
}

const MILLI: u64 = 1_000_000;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_roundest_length_comes_first() {
        let millis = |nanos: u64| nanos / MILLI;
        let better = rounder(1_234 * MILLI);
        assert_eq!(
            better[..4].iter().copied().map(millis).collect::<Vec<_>>(),
            [1_000, 2_000, 1_000, 1_500]
        );
        assert!(rounder(2_000 * MILLI).is_empty(), "2s is already round");
        assert!(rounder(3 * MILLI).iter().all(|near| (2 * MILLI..=4 * MILLI).contains(near)));
        assert_eq!([17, 123, 99_500, 7].map(round_up), [17, 130, 100_000, 7]);
    }

    #[test]
    fn truncation_removes_later_faults_and_requests() {
        let text = "\
run: { for: 9s, seeds: 0..1 }
clients: { count: 1, until: 8s }
script:
  - { at: 1s, through: A, do: x }
  - { at: 5s, through: A, do: x }
faults:
  - { crash: A, at: 2s, until: 4s }
  - { crash: B, at: 3s, until: 6s }
  - { crash: C, at: 5s }
";
        let draft = ending_at(&CandidateScenario::new(text, 0), Duration::from_secs(5));
        assert_eq!(draft.duration(), Duration::from_secs(5));
        assert_eq!((draft.list("script").len(), draft.list("faults").len()), (1, 2));
        let until = |number| draft.text_at(&entry("faults", number, "until"));
        assert_eq!((until(0), until(1)), (Some("4s"), None));
        assert!(draft.at(&path(&["clients", "until"])).is_none());
        assert_eq!(instants(&draft), [1, 2, 3, 4].map(|secs| secs * 1_000 * MILLI));
        let sooner = moved(&draft, |time| time - 500 * MILLI);
        assert_eq!(sooner.text_at(&entry("faults", 1, "at")), Some("2500ms"));
    }
}
