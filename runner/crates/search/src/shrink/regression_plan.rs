//! Decides how a shrunk scenario may [vary](super::variation), and measures how many variations it needs.
//!
//! The variations stay within what the original run asked of the system. If there is a control, it must also pass them.

use std::collections::BTreeMap;

use sim_core::internal::check::builtin;
use sim_core::{Duration, Time};
use sim_probe::assertions::AssertionKind;
use sim_run::report::RunReport;
use sim_scenario::FaultTypeDefinition;
use sim_scenario::regression::VariedPart::{LongerGaps, Schedule, ShorterGaps};
use sim_scenario::regression::{DELAY, RegressionSettings, VariedPart};
use sim_yaml::{Node, in_brackets};

use super::draft::{CandidateScenario, PAUSE, PathSegment, kind, length};
use super::outages::{is_outage, longest_disruption};
use super::regression::obstacle;
use super::requests::has_random_workload;
use super::search::Shrinker;
use super::times::round_down;
use super::variation::{PINNED_DURATIONS, Variations, has_deadline};
use super::{Counterexample, ShrinkOptions, pauses, servers, settings};
use crate::threads::in_parallel;

/// The number of variations from which the failure rate is estimated.
const SAMPLE: u64 = 100;
/// With this many failing variations, one is still found 99 times in 100 after an edit makes them 20 times rarer.
const EXPECTED_FAILURES: u64 = 100;
const MIN_VARIATIONS: u64 = 200;
const MAX_VARIATIONS: u64 = 2_000;
/// The work of all variations together, which takes a few seconds in a debug build. It overrides the minimum.
const MAX_EVENTS: u64 = 500_000;
/// The events of a program cost far more than those of a state machine.
const MAX_PROGRAM_VARIATIONS: u64 = 20;
/// A run of a real server takes seconds, so nothing is measured.
const SERVER_VARIATIONS: u32 = 2;
/// The rate of a race is measured until this many variations have failed, or the largest sample has run.
const RACE_FAILURES: u64 = 4;
const LARGEST_RACE_SAMPLE: u64 = 512;
/// The most variations suffice for a race that one in this many has.
const RAREST_COVERED_RACE: u64 = MAX_VARIATIONS / 5;
/// The variations of a crash test with a server, and of a much cheaper one without.
const SERVER_CRASH_VARIATIONS: u32 = 10;
const CRASH_VARIATIONS: u32 = 100;

/// The `regression` section of a shrunk scenario, and the measurement on which it is based.
#[derive(Clone)]
pub struct RegressionPlan {
    pub(super) settings: RegressionSettings,
    sampled: u64,
    failing: u64,
}

impl RegressionPlan {
    /// The number of variations that the scenario runs.
    pub const fn variations(&self) -> u32 {
        self.settings.variations
    }

    /// The number of variations that failed and the number that were tried, unless none was.
    pub fn failure_rate(&self) -> Option<(u64, u64)> {
        (self.sampled > 0).then_some((self.failing, self.sampled))
    }

    /// Chooses twice as many variations as the measured rate needs, because an edit may make the race rarer.
    fn fit_to_race(&mut self, sample: Sample, needs_pauses: bool) {
        (self.sampled, self.failing) = (sample.runs, sample.failing);
        // If no variation has failed, the race counts as rare. A failure that needs no pause may not be a race at all, so that
        // takes a large sample.
        let rare = RAREST_COVERED_RACE.max(2 * sample.runs);
        let assumed = (needs_pauses || sample.runs >= SAMPLE).then_some(rare);
        let one_in = sample.runs.checked_div(sample.failing).or(assumed);
        // A failure that every seed has needs no luck, and so has no rate.
        let is_certain = sample.runs > 0 && sample.failing == sample.runs;
        self.settings.one_in = one_in.filter(|_| !is_certain).and_then(|it| it.try_into().ok());
        let wanted = 2 * u64::from(self.settings.needed_variations().unwrap_or(0));
        let variations = wanted.clamp(MIN_VARIATIONS, MAX_VARIATIONS);
        self.settings.variations = variations.try_into().expect("the number is bounded");
    }
}

/// Returns the plan for `found`, which was shrunk from `original`, or `None` if the control passes no plan.
pub(super) fn plan(
    search: &Shrinker<'_>,
    options: &ShrinkOptions<'_>,
    original: &CandidateScenario,
    found: &Counterexample,
) -> Option<RegressionPlan> {
    let draft = &found.draft;
    if pauses::count(draft) > 0 || draft.kind.is_linux() {
        // A run of `regression.only` has `variations: 0`. If the new file kept that, no corrected race could pass it.
        let earlier = search.earlier_regression.clone().filter(|it| it.variations > 0);
        let is_new_race = earlier.is_none() && may_be_race(draft);
        let mut settings =
            earlier.unwrap_or_else(|| unmeasured_settings(search, options, original, draft));
        settings.assertion = violated_assertion(&found.outcome);
        let mut plan = RegressionPlan { settings, sampled: 0, failing: 0 };
        if is_new_race {
            plan.settings.first_seed = Some(original.seed);
            let sample = Sample::of_race(search, draft, &plan.settings, options.runs);
            plan.fit_to_race(sample, pauses::are_used_by(&search.oracle, draft));
        }
        return Some(plan);
    }
    let scenario = search.oracle.load(draft)?;
    let most =
        if scenario.metadata.runs_programs { MAX_PROGRAM_VARIATIONS } else { MAX_VARIATIONS };
    let most = most.min(options.runs);
    // A regression that is shrunk again knows more about the run in which its failure was first found.
    let mut settings = search.earlier_regression.clone().unwrap_or_else(|| {
        let mut settings = RegressionSettings::default();
        settings.vary = fair_changes(search, draft);
        settings.longest = longest_faults(original, options.has_drawn_faults);
        settings
    });
    settings.longest.retain(|name, _| durations(draft).any(|(kind, _)| kind == name));
    settings.unpinned.extend(replaced_ranges(original, draft));
    if scenario.runs_natively() {
        settings.unpinned.extend(pauses::removed_modes(original, draft));
    }
    loop {
        if !settings.vary.contains(&LongerGaps) {
            settings.longest.clear();
        }
        if !settings.vary.contains(&Schedule) {
            settings.unpinned.clear();
        }
        let variations =
            Variations::new(draft, &settings, scenario.compiled().ending_section().is_some())
                .ok()?;
        if search.oracle.load(&variations.unpinned).is_some() {
            let sample = Sample::of(search, &variations, SAMPLE.min(most));
            let needed = sample.needed_variations(found).min(most);
            if let Some(count) = confirmed_by_control(search, &variations, needed) {
                settings.variations = u32::try_from(count).ok()?;
                return Some(RegressionPlan {
                    settings,
                    sampled: sample.runs,
                    failing: sample.failing,
                });
            }
        }
        settings.vary.pop()?;
    }
}

/// Whether only the variations can find a failure again after a rebuild, because few seeds switch threads in the right place.
/// Any failure of a program that does its own work may be such a race.
fn may_be_race(draft: &CandidateScenario) -> bool {
    pauses::count(draft) > 0
        || servers::has_own_workload(draft) && !draft.kind.programs().has_crash_test
}

/// Chooses what the variations of a race or of real servers change.
fn unmeasured_settings(
    search: &Shrinker<'_>,
    options: &ShrinkOptions<'_>,
    original: &CandidateScenario,
    draft: &CandidateScenario,
) -> RegressionSettings {
    let programs = draft.kind.programs();
    let mut settings = RegressionSettings::of_seeds(SERVER_VARIATIONS);
    // A fault at a fixed time misses a program's own work after the smallest edit.
    let is_timed = (programs.has_crash_test || servers::has_own_workload(draft))
        && (draft.has("faults") || draft.has("schedule"));
    // Most triggers of a swarm never fire, so restoring them would not move a command's faults.
    let has_triggers =
        original.has_triggers() && (programs.has_crash_test || !options.has_drawn_faults);
    if draft.kind.programs().has_client && is_tested_by_script(original) {
        // A correction could otherwise fail the requests or the expectations that were removed. Those only hold for the
        // scenario as the user wrote it.
        settings.vary = vec![Schedule];
        settings.unpinned =
            restored(original, draft, &["script", "clients", "faults", "network", "disk"]);
    } else if is_timed && has_triggers {
        settings.vary = vec![Schedule];
        settings.unpinned = restored(original, draft, &["faults", "disk"]);
    } else if is_timed {
        // Without a line to wait for, the ending would not make up for a shorter run.
        let may_be_shorter = programs.awaits_line || programs.has_crash_test;
        settings.vary = fair_changes(search, draft);
        settings.vary.retain(|part| *part == LongerGaps || *part == ShorterGaps && may_be_shorter);
    }
    if programs.has_crash_test {
        settings.variations =
            if programs.has_command { SERVER_CRASH_VARIATIONS } else { CRASH_VARIATIONS };
    }
    // A correction may remove the system call at which the threads switched, and still have the race.
    let removed_pauses = pauses::removed_modes(original, draft);
    if !removed_pauses.is_empty() && !settings.vary.contains(&Schedule) {
        settings.vary.push(Schedule);
    }
    settings.unpinned.extend(removed_pauses);
    settings
}

/// Whether the script checks something that a random workload does not.
fn is_tested_by_script(draft: &CandidateScenario) -> bool {
    !has_random_workload(draft)
        || draft.list("script").iter().any(|line| line.get("expect").is_some())
}

/// Returns the overrides that give `shrunk` these `sections` of `original` again, and at least its length.
///
/// They take precedence over the user's own edits, so they leave out whatever is the same in both.
fn restored(
    original: &CandidateScenario,
    shrunk: &CandidateScenario,
    sections: &[&str],
) -> Vec<String> {
    let changed = sections.iter().filter_map(|key| {
        let written = original.get(key)?;
        let is_same = shrunk.get(key).is_some_and(|it| it.says_the_same_as(written));
        (!is_same).then(|| format!("{key}={}", in_brackets(written)))
    });
    let length = Some(original.duration()).filter(|it| *it > shrunk.duration());
    changed.chain(length.map(|it| format!("run.for={it}"))).collect()
}

/// Returns the message of the assertion that has failed, if a correct program has to reach it.
fn violated_assertion(failure: &RunReport) -> Option<String> {
    let mut violated = failure.assertions().filter(|it| it.violated > 0 && !it.is_known_failure);
    violated.find(|it| it.kind == AssertionKind::Always).map(|it| it.message.clone())
}

/// Returns the changes that ask no more of a system than the original run did, starting with the mildest.
fn fair_changes(search: &Shrinker<'_>, draft: &CandidateScenario) -> Vec<VariedPart> {
    // These expectations only hold for the scenario as the user wrote it.
    if [builtin::SCRIPT, builtin::ANSWERED_WITHIN, builtin::NO_RUNAWAY]
        .contains(&search.oracle.property)
    {
        return Vec::new();
    }
    let has_fault = |key| draft.list("faults").iter().any(|fault| fault.get(key).is_some());
    // `longest` cannot limit a fault that another entry ends, and the window of a trigger does not move.
    if ["heal", "restart", "resume"].into_iter().any(has_fault)
        || (has_deadline(draft) && has_fault("when"))
    {
        return vec![Schedule];
    }
    let has_pause = |line: &Node| length(line.get(PAUSE)) > Some(Duration::ZERO);
    match search.oracle.checks_recovery(draft) || draft.list("script").iter().any(has_pause) {
        true => vec![Schedule, LongerGaps],
        false => vec![Schedule, LongerGaps, ShorterGaps],
    }
}

/// Returns the kind and the nanoseconds of each fault that ends, including those in the schedule.
fn durations(draft: &CandidateScenario) -> impl Iterator<Item = (&str, u64)> {
    let faults = draft.list("faults").iter().filter_map(|fault| {
        let (at, until) = (length(fault.get("at"))?, length(fault.get("until"))?);
        Some((kind(fault)?, until.as_nanos().saturating_sub(at.as_nanos())))
    });
    let faults = faults.filter(|(kind, _)| FaultTypeDefinition::called(kind).is_some());
    faults.chain(draft.list("schedule").iter().flat_map(|pin| {
        PINNED_DURATIONS
            .into_iter()
            .filter_map(|(key, kind)| Some((kind, length(pin.get(key))?.as_nanos())))
    }))
}

fn longest_faults(original: &CandidateScenario, are_drawn: bool) -> BTreeMap<String, Duration> {
    let mut limits: Vec<_> = durations(original).collect();
    if are_drawn {
        // A swarm's `link` is the state of the network during all other faults, so it must grow with their gaps.
        limits.push(("link", original.duration().as_nanos().saturating_mul(2)));
        if original.list("faults").iter().any(is_outage) {
            limits.extend(["partition", "cut", DELAY].map(|it| (it, longest_disruption(original))));
        }
    }
    let mut longest = BTreeMap::new();
    for (kind, nanos) in limits {
        let known = longest.entry(kind.into()).or_insert(Duration::ZERO);
        *known = Duration::from_nanos(round_down(nanos)).max(*known);
    }
    longest
}

/// Returns an override for each random range that shrinking has replaced with a constant.
fn replaced_ranges(original: &CandidateScenario, draft: &CandidateScenario) -> Vec<String> {
    let remaining = settings::ranges(draft);
    let ranges = settings::ranges(original).into_iter().map(|(path, _)| path);
    let replaced = ranges.filter(|path| remaining.iter().all(|(other, _)| other != path));
    replaced
        .filter_map(|path| {
            // The entries of a list cannot be matched, because some have been removed.
            let [PathSegment::Key(section), PathSegment::Key(key)] = &path[..] else { return None };
            Some(format!("{section}.{key}={}", in_brackets(original.at(&path)?)))
        })
        .collect()
}

/// The results of the first variations.
#[derive(Clone, Copy, Default)]
struct Sample {
    runs: u64,
    failing: u64,
    /// The total number of events in the runs that did not fail.
    passing_events: u64,
}

impl Sample {
    fn of(search: &Shrinker<'_>, variations: &Variations, count: u64) -> Self {
        let mut sample = Self::default();
        sample.add(search, variations, 0, count);
        sample
    }

    /// Doubles the sample until it has enough failures. It leaves out the first variation, whose seed is known to fail.
    fn of_race(
        search: &Shrinker<'_>,
        draft: &CandidateScenario,
        settings: &RegressionSettings,
        most: u64,
    ) -> Self {
        let (mut sample, mut tried) = (Self::default(), 0);
        let has_ending =
            search.oracle.load(draft).is_some_and(|it| it.compiled().ending_section().is_some());
        let Ok(variations) = Variations::new(draft, settings, has_ending) else { return sample };
        let most = most.min(LARGEST_RACE_SAMPLE);
        while sample.failing < RACE_FAILURES && tried < most {
            let count = tried.max(RACE_FAILURES).min(most - tried);
            sample.add(search, &variations, 1 + tried, count);
            tried += count;
        }
        sample
    }

    /// Runs `count` variations from `first` on, as far as the time allows.
    fn add(&mut self, search: &Shrinker<'_>, variations: &Variations, first: u64, count: u64) {
        let measure = |number| {
            let report = run(search, &variations.draw(u32::try_from(first).ok()? + number));
            report.map(|it| (search.oracle.violates_property(&it), it.counters.events))
        };
        for (has_failed, events) in each(search, count, measure, |_| false).into_iter().flatten() {
            self.runs += 1;
            self.failing += u64::from(has_failed);
            self.passing_events += if has_failed { 0 } else { events };
        }
    }

    fn needed_variations(&self, found: &Counterexample) -> u64 {
        // After the fix, no run stops at a violation.
        let events =
            self.passing_events.checked_div(self.runs - self.failing).unwrap_or_else(|| {
                let lasted = found.outcome.ended.since(Time::ZERO).max(Duration::from_secs(1));
                let times = found.draft.duration().as_nanos().div_ceil(lasted.as_nanos());
                found.outcome.counters.events.saturating_mul(times)
            });
        // If no variation failed, perhaps because there was no time to run any, the failure counts as rare.
        let needed =
            (EXPECTED_FAILURES * self.runs).checked_div(self.failing).unwrap_or(MAX_VARIATIONS);
        round_down(needed.max(MIN_VARIATIONS).min(MAX_EVENTS.div_ceil(events.max(1))))
    }
}

/// Returns how many of the `needed` variations may be used, or `None` if the control fails one.
fn confirmed_by_control(
    search: &Shrinker<'_>,
    variations: &Variations,
    needed: u64,
) -> Option<u64> {
    let oracle = &search.oracle;
    if oracle.control.replacing(&variations.unpinned).is_none() {
        return Some(needed);
    }
    let fails = |number| {
        oracle.control.replacing(&variations.draw(number)).is_some_and(|control| {
            run(search, &control).is_some_and(|it| {
                let has_failed = it.violated().is_some() || obstacle(&it).is_some();
                has_failed && !oracle.passes_as_control(&control, &it)
            })
        })
    };
    let results = each(search, needed, fails, |fails| *fails);
    // Without the preconditions, nothing but the control shows that a variation is fair.
    let count = if oracle.preconditions.are_enforced { needed } else { results.len() as u64 };
    (!results.contains(&true)).then_some(count)
}

fn run(search: &Shrinker<'_>, draft: &CandidateScenario) -> Option<RunReport> {
    Some(search.oracle.load(draft)?.worker().run(draft.seed))
}

/// Calls `task` with the numbers below `count`, until a result is enough or the time is up.
fn each<R: Send>(
    search: &Shrinker<'_>,
    count: u64,
    task: impl Fn(u32) -> R + Sync,
    is_enough: impl Fn(&R) -> bool + Sync,
) -> Vec<R> {
    let task = |number: usize| {
        let number = u32::try_from(number).ok()?;
        search.deadline.run(|| task(number))
    };
    let count = usize::try_from(count).expect("the number of variations is bounded");
    in_parallel(search.jobs, count, || task, is_enough).into_iter().map_while(|it| it).collect()
}
