//! Shrinks a failing run to the smallest scenario that fails in the same way.
//!
//! A candidate is a scenario: it is written as text, read by the ordinary loader, and run. So nothing here depends on a
//! protocol, and every result can be written to a file. A candidate counts if it violates the same property and is still
//! fair: its `control` passes it, and it keeps the `preconditions` of the original.
//!
//! The first phase makes the largest cuts, in few runs (`coarse`). The second removes everything else. It tries a few
//! seeds besides the failing one, because removing something may change the remaining random choices. The third replaces
//! random choices by a schedule of decisions (`pins`). The run then fails on every seed, and everything is tried again.

mod budget;
mod coarse;
mod control;
mod draft;
mod lists;
mod losses;
mod nodes;
mod opening;
mod pins;
mod preconditions;
mod reason;
mod recount;
mod recovery;
mod requests;
mod search;
mod servers;
mod settings;
mod size;
mod times;
mod trial;

use std::sync::atomic::AtomicBool;
use std::sync::{Mutex, PoisonError};

use sim_core::Duration;
use sim_core::check::builtin;
use sim_yaml::{Node, list, map, scalar};

use crate::budget::Deadline;
use crate::progress::Spinner;
use sim_record::outcome::Outcome;
use sim_record::run::catalogue::Catalogue;

use self::budget::Budget;
use self::draft::Draft;
use self::nodes::Removal;
use self::preconditions::Preconditions;
use self::reason::{Detail, Reason};
use self::search::Search;
use self::trial::{Judge, Seeds};

pub use self::control::{Control, ControlResult};
pub use self::opening::{Opening, Origin};
pub use self::size::Size;

/// The run to shrink, and the limits of the search.
pub struct ShrinkOptions<'a> {
    /// The protocols with which candidate scenarios are compiled.
    pub catalogue: &'a Catalogue,
    /// The scenario of this one run, with the world of its seed written out.
    pub text: String,
    /// The seed of the failing run.
    pub seed: u64,
    /// The result of that run.
    pub outcome: Outcome,
    /// The violated property.
    pub property: &'a str,
    /// Whether the seed drew its faults, rather than the user writing them.
    pub has_drawn_faults: bool,
    /// The correct implementation that must pass the result.
    pub control: &'a Control,
    /// The number of threads.
    pub jobs: usize,
    /// Whether the result must pass without its faults, if the run does.
    pub needs_faults: bool,
    /// The real time that the search may take.
    pub time: Duration,
    /// The maximum number of runs to try.
    pub runs: u64,
    /// Set to stop the search early.
    pub stop: &'a AtomicBool,
    /// Where progress is shown.
    pub progress: &'a Spinner,
    /// The results of the candidates that have already been tried.
    pub known: &'a Known,
}

/// The result so far, for a caller that cannot wait for the end.
#[derive(Default)]
pub struct Known(Mutex<Option<Shrunk>>);

impl Known {
    /// Takes the smallest scenario so far.
    pub fn take(&self) -> Option<Shrunk> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).take()
    }
}

/// The result of shrinking.
pub struct Shrunk {
    found: Found,
    /// The size of the original run.
    pub before: Size,
    /// The number of runs that the search took.
    pub runs: u64,
    /// The real time that it took.
    pub elapsed: Duration,
    /// Why it ended.
    pub ending: Ending,
    /// Of the first [`SAMPLE`] seeds, the number on which it fails; `None` if random choices have no influence, or there
    /// was no time to count.
    pub failing_seeds: Option<u64>,
    /// How the control did on it.
    pub control: ControlResult,
    /// Whether its clients draw their requests because a script cannot express them.
    pub has_unwritten_requests: bool,
}

/// The number of seeds that show how often a scenario with random choices fails.
pub const SAMPLE: u64 = 40;

/// The number of seeds on which the control is run at the end.
const CONTROL_SEEDS: u64 = 20;

/// The percentages of the time after which the search ends, and then the rounding of its result. The rest is for the
/// final checks.
const SEARCH_ENDS: u64 = 85;
const ROUNDING_ENDS: u64 = 95;

/// The result of one strategy.
#[derive(Clone)]
struct Found {
    draft: Draft,
    /// The result of its run.
    outcome: Outcome,
    size: Size,
    /// Whether it fails on every seed that was tried.
    needs_no_chance: bool,
}

/// Why a search ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Ending {
    /// Nothing more can be removed.
    Smallest,
    /// The time or the number of runs is used up.
    BudgetSpent,
    /// The user stopped it.
    Interrupted,
}

/// A strategy. Only trying them shows which one leads to the smallest scenario.
struct Way {
    /// Whether it begins with the largest cuts. That saves runs, but may lead away from the smallest scenario.
    is_coarse_first: bool,
    /// Whether ranges are fixed before anything else is removed, and not after.
    fixes_first: bool,
    /// The first of the other seeds that are tried.
    others_from: u64,
}

const WAYS: [Way; 5] = [
    Way { is_coarse_first: true, fixes_first: true, others_from: 0 },
    Way { is_coarse_first: false, fixes_first: true, others_from: 0 },
    Way { is_coarse_first: false, fixes_first: false, others_from: 0 },
    Way { is_coarse_first: false, fixes_first: true, others_from: 1_000 },
    Way { is_coarse_first: false, fixes_first: false, others_from: 1_000 },
];

/// The number of other seeds that are tried, while random choices remain.
const OTHERS: u64 = 24;

/// Shrinks a run. Tries the strategies until one leads to a small scenario, and returns the smallest.
pub fn shrink(options: &ShrinkOptions<'_>) -> Shrunk {
    let mut search = Search::of(options);
    prepare(&mut search);
    if servers::are_used_by(&search.best) {
        servers::shrink(&mut search);
        return search.end(Found::of(&search));
    }
    let (first, outcome) = (search.best.clone(), search.outcome.clone());
    for way in &WAYS {
        if search.is_over() {
            break;
        }
        search.seeds = Seeds::Own;
        (search.best, search.outcome) = (first.clone(), outcome.clone());
        if !way.is_coarse_first || coarse::remove_most(&mut search) {
            remove_parts(&mut search, way);
            pin_chance(&mut search);
        }
        let found = Found::of(&search);
        let is_small = found.needs_no_chance && found.size.is_small();
        search.smallest = Some(search.smaller_of(found));
        if is_small {
            break;
        }
    }
    let found = search.smallest.take().unwrap_or_else(|| Found::of(&search));
    search.end(found)
}

/// Removes settings and decisions that a run needs not in order to fail, and keeps its requests and faults: the run is
/// as short as possible already.
pub fn tidy(options: &ShrinkOptions<'_>) -> Shrunk {
    let mut search = Search::of(options);
    let whole = search.best.clone();
    if search.first_of(pins::EVERY, &[whole]).is_some() {
        search.seeds = pins::EVERY;
    }
    loop {
        let mut changed = lists::drop_entries(&mut search, "schedule");
        changed |= settings::drop_settings(&mut search);
        changed |= settings::fix_ranges(&mut search);
        if !changed || search.is_over() {
            break;
        }
    }
    let found = Found::of(&search);
    search.end(found)
}

impl<'a> Search<'a> {
    fn of(options: &ShrinkOptions<'a>) -> Self {
        let mut first = Draft::new(&options.text, options.seed);
        let ShrinkOptions { property, has_drawn_faults, .. } = *options;
        // A server's config is never simplified, whatever the control.
        let preconditions = match options.control.is_same_code() && !servers::are_used_by(&first) {
            true => Preconditions::waived(property),
            false => {
                Preconditions::of(&mut first, property, options.outcome.ended, has_drawn_faults)
            }
        };
        let is_liveness = first.has_goal(options.property) && options.property != builtin::REPLY;
        let detail =
            if preconditions.are_enforced && is_liveness { Detail::Wording } else { Detail::Kind };
        let deadline = Deadline::new(options.time, options.stop);
        let judge = Judge {
            catalogue: options.catalogue,
            property: options.property,
            reason: Reason::of(&options.outcome, detail),
            control: options.control,
            preconditions,
            control_seeds: 0,
            needs_faults: false,
            needs_a_reply: false,
            original_length: first.lasting(),
            most_events: 4 * options.outcome.counters.events + 10_000,
            deadline: deadline.after_percent(SEARCH_ENDS),
        };
        let mut search = Self {
            judge,
            budget: Budget::new(judge.deadline, options.runs),
            deadline,
            progress: options.progress,
            known: options.known,
            before: Size::of(&first, &options.outcome),
            smallest: None,
            no_larger: Found::new(&first, &options.outcome, Seeds::Own),
            jobs: options.jobs,
            seeds: Seeds::Own,
            drawn: settings::ranges(&first).into_iter().map(|(path, _)| path).collect(),
            best: first,
            outcome: options.outcome.clone(),
            cannot_write_requests: false,
            is_control_unsuitable: false,
        };
        // The runs of the controls may take long.
        search.note();
        if let Some((correct, outcome)) = judge.without_idle_flaw(&search.best) {
            (search.best, search.outcome) = (correct, outcome);
            search.judge.control = &Control::None;
        }
        if *options.control == Control::BuiltInSolution
            && let ControlResult::Failed(_) = judge.try_control(&search.best, 1, &deadline)
        {
            (search.judge.control, search.is_control_unsuitable) = (&Control::None, true);
        }
        let judge = search.judge;
        search.judge.control_seeds = judge.control_seeds(&search.best);
        search.judge.needs_a_reply = preconditions.are_enforced
            && !preconditions.needs_progress()
            && judge.gets_a_reply(&search.best, &search.outcome, &mut 0);
        search.judge.needs_faults = options.needs_faults && judge.needs_faults(&search.best);
        search.judge = search.judge.without_control(&search.best, &search.outcome);
        search
    }

    /// The smaller one of this result and that of earlier strategies.
    fn smaller_of(&self, found: Found) -> Found {
        let known = self.smallest.as_ref().filter(|known| known.weight() <= found.weight());
        known.cloned().unwrap_or(found)
    }

    /// The result of a search that ends early. On its way, a search may take another seed whose run has more requests.
    fn unfinished(&self, found: Found) -> Found {
        if found.size.is_within(&self.before) { found } else { self.no_larger.clone() }
    }

    /// Notes the smallest scenario so far.
    fn note(&self) {
        let known = Shrunk {
            found: self.unfinished(self.smaller_of(Found::of(self))),
            before: self.before,
            runs: self.budget.spent(),
            elapsed: self.deadline.elapsed(),
            ending: Ending::Interrupted,
            failing_seeds: None,
            control: match self.judge.control {
                Control::None => ControlResult::Absent,
                _ => ControlResult::Passed(0),
            },
            has_unwritten_requests: false,
        };
        *self.known.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(known);
    }

    /// Ends the search with this result.
    fn end(&mut self, found: Found) -> Shrunk {
        let ending = match (self.deadline.is_interrupted(), self.is_over()) {
            (true, _) => Ending::Interrupted,
            (false, true) => Ending::BudgetSpent,
            (false, false) => Ending::Smallest,
        };
        let found = match ending {
            Ending::Smallest => found,
            Ending::BudgetSpent => self.rounded(self.unfinished(found)),
            Ending::Interrupted => self.unfinished(found),
        };
        self.progress.over();
        let found = Found { draft: self.as_regression_test(found.draft), ..found };
        let control = match self.is_control_unsuitable {
            true => ControlResult::Unsuitable,
            false => self.judge.try_control(&found.draft, CONTROL_SEEDS, &self.deadline),
        };
        // With real servers, the sample would take as long as the search.
        let failing_seeds = match found.needs_no_chance || servers::are_used_by(&found.draft) {
            true => None,
            false => self.judge.failing_seeds(&found.draft, SAMPLE, &self.deadline),
        };
        let (runs, elapsed) = (self.budget.spent(), self.deadline.elapsed());
        let has_unwritten_requests = self.cannot_write_requests && found.draft.has("clients");
        let before = self.before;
        Shrunk {
            found,
            before,
            runs,
            elapsed,
            ending,
            failing_seeds,
            control,
            has_unwritten_requests,
        }
    }

    /// The same scenario with an optional schedule, unless the fixed code is known to apply all of it. A fix may remove
    /// the very message that a decision delays, or that triggers a trap.
    fn as_regression_test(&self, draft: Draft) -> Draft {
        let is_applied = || {
            let result = self.judge.try_control(&draft, 1, &self.deadline);
            self.judge.control.is_same_code() && result == ControlResult::Passed(1)
        };
        let has_trap = draft.list("faults").iter().any(|fault| fault.get("when").is_some());
        let depends_on_events = has_trap || draft.has("schedule");
        let optional = (depends_on_events && !is_applied()).then(|| scalar("optional"));
        draft.with_at(&draft::path(&["expect", "schedule"]), optional)
    }

    /// Rounds the numbers of an unfinished result, with the part of the budget that was kept back for this.
    fn rounded(&mut self, found: Found) -> Found {
        self.judge.deadline = self.deadline.after_percent(ROUNDING_ENDS);
        self.budget.release_reserve(self.judge.deadline);
        self.seeds = if found.needs_no_chance { pins::EVERY } else { Seeds::Own };
        (self.best, self.outcome) = (found.draft.clone(), found.outcome.clone());
        recovery::leave_time(self);
        self.takes(times::with_whole_milliseconds(&self.best));
        self.takes(settings::with_short_quantities(&self.best, &self.judge.preconditions));
        times::round(self);
        settings::round_lengths(self);
        let rounded = Found::of(self);
        if rounded.size.is_within(&self.before) { rounded } else { found }
    }
}

impl Found {
    fn of(search: &Search<'_>) -> Self {
        Self::new(&search.best, &search.outcome, search.seeds)
    }

    fn new(draft: &Draft, outcome: &Outcome, seeds: Seeds) -> Self {
        Self {
            draft: draft.clone(),
            outcome: outcome.clone(),
            size: Size::of(draft, outcome),
            needs_no_chance: matches!(seeds, Seeds::Every(_)),
        }
    }

    /// A scenario that fails on every seed is better than any that does not.
    const fn weight(&self) -> (bool, u64) {
        (!self.needs_no_chance, self.size.weight())
    }
}

impl Shrunk {
    /// The seed to run.
    pub const fn seed(&self) -> u64 {
        self.found.draft.seed
    }

    /// The result of its run.
    pub const fn outcome(&self) -> &Outcome {
        &self.found.outcome
    }

    /// The size of its run.
    pub const fn after(&self) -> &Size {
        &self.found.size
    }

    /// Whether it fails on every seed that was tried.
    pub const fn needs_no_chance(&self) -> bool {
        self.found.needs_no_chance
    }

    /// Whether it is easier to follow than the original by a margin that justifies looking at another run.
    pub const fn is_much_smaller(&self) -> bool {
        let (before, after) = (&self.before, &self.found.size);
        after.faults + after.requests < before.faults + before.requests
            || 2 * after.events <= before.events
    }

    /// Whether it switches a flaw on.
    pub fn has_flaw(&self) -> bool {
        self.found.draft.flaw().is_some()
    }

    /// The text of the scenario. It expects the property to hold or, for a lesson, to be violated.
    pub fn text(&self, about: &str, is_lesson: bool) -> String {
        let mut draft = self.found.draft.with("about", Some(scalar(about)));
        if is_lesson && let Some(expect) = draft.get("expect").cloned() {
            draft = draft.with("expect", Some(as_lesson(&expect)));
        }
        draft.tidied().text()
    }
}

/// Makes the changes from which all strategies start.
fn prepare(search: &mut Search<'_>) {
    expect_only_the_property(search);
    if search.judge.preconditions.are_enforced
        && let Some(patient) = preconditions::with_patient_clients(&search.best)
    {
        search.takes(patient);
    }
    pins::resolve_traps(search);
}

/// Removes everything that the run does not need in order to fail, on this seed or on others.
fn remove_parts(search: &mut Search<'_>, way: &Way) {
    times::end_sooner(search);
    search.seeds = Seeds::Any { from: way.others_from, others: OTHERS };
    loop {
        let mut changed = requests::drop_workload(search);
        changed |= way.fixes_first && settings::fix_ranges(search);
        changed |= settings::lower_numbers(search);
        changed |= lists::drop_entries(search, "faults");
        changed |= lists::drop_entries(search, "schedule");
        changed |= times::end_sooner(search);
        changed |= settings::drop_settings(search);
        changed |= nodes::drop_nodes(search, Removal::AlsoInPairs);
        changed |= requests::spell_out(search);
        changed |= requests::drop_requests(search);
        changed |= requests::move_beside_nodes(search);
        changed |= settings::fix_ranges(search);
        changed |= times::close_gaps(search);
        changed |= search.shortest_of(SHORTEST_OF);
        if !changed || search.is_over() {
            return;
        }
    }
}

/// The number of seeds from which the one with the shortest run is taken.
const SHORTEST_OF: u64 = 200;

/// Replaces random choices by decisions, and then removes everything that still can be removed.
fn pin_chance(search: &mut Search<'_>) {
    pins::pin_crashes(search);
    if !search.judge.must_recover() && !search.judge.preconditions.needs_progress() {
        // A fixed delay may be longer than any that would be drawn: a goal that is missed because of it shows nothing.
        pins::pin_decisions(search);
    }
    loop {
        let mut changed = lists::drop_entries(search, "schedule");
        changed |= losses::replace_by_fault(search);
        changed |= requests::drop_workload(search);
        changed |= lists::drop_entries(search, "faults");
        changed |= requests::drop_requests(search);
        changed |= requests::move_beside_nodes(search);
        changed |= nodes::drop_nodes(search, Removal::AlsoInPairs);
        changed |= settings::drop_settings(search);
        changed |= settings::fix_ranges(search);
        changed |= settings::lower_numbers(search);
        changed |= times::end_sooner(search);
        changed |= times::close_gaps(search);
        changed |= times::round(search);
        changed |= settings::round_lengths(search);
        changed |= requests::unify_operations(search);
        changed |= requests::shorten_operations(search);
        if !changed || search.is_over() {
            break;
        }
    }
    nodes::rename_nodes(search);
    recovery::leave_time(search);
}

/// Expects only this property, because the scenario may violate others too.
fn expect_only_the_property(search: &mut Search<'_>) {
    let property = search.judge.property;
    let Some(expect) = search.best.get("expect").cloned() else { return };
    let goal = expect.get("eventually").and_then(|goals| goals.get(property)).cloned();
    let mut alone = match goal {
        Some(within) => map([("eventually", map([(property, within)]))]),
        None if property == builtin::ANSWERED_WITHIN => {
            let within = expect.get(property).cloned().expect("it is judged with this time");
            map([(property, within)])
        }
        None => map([("always", list(vec![scalar(property)]))]),
    };
    alone.set("schedule", expect.get("schedule").cloned());
    let mut alone = search.best.with("expect", Some(alone));
    // A scripted request may rely on one that is removed. For the other two properties, `expect` exempts a request.
    if ![builtin::SCRIPT, builtin::REPLY, builtin::ANSWERED_WITHIN].contains(&property) {
        let mut script = alone.list("script").to_vec();
        script.iter_mut().for_each(|line| line.set("expect", None));
        alone = alone.with_list("script", script);
    }
    search.takes(alone);
}

/// Expects the property to be violated instead of kept.
fn as_lesson(expect: &Node) -> Node {
    let mut lesson = expect.clone();
    let always = lesson.get("always").cloned();
    let goal = lesson.get("eventually").and_then(|goals| goals.entries().first()).cloned();
    let timed = lesson.get(builtin::ANSWERED_WITHIN).map(|_| scalar(builtin::ANSWERED_WITHIN));
    let property = goal.map(|(goal, _)| goal).or(timed).map(|property| list(vec![property]));
    let property = always.or(property);
    lesson.set("always", None);
    lesson.set("schedule", None);
    lesson.set("violated", property);
    lesson
}
