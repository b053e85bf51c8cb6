//! Removes the pauses of threads that a failure does not need.
//!
//! A run can have thousands, and removing one shifts all later events, so delta debugging alone gets stuck. Only the
//! last pauses can be removed without changing what came before. The decisive one is then near the end of the list, but
//! without the others it usually misses the moment that it needs. It is therefore *repeated* at many moments, and the
//! repetition that hits is kept. If many pauses remain even so, another failing seed may need fewer.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};

use sim_core::{Duration, Time};
use sim_probe::{CodeSite, Listener, Observation, Pause};
use sim_run::scenario::RunnableScenario;
use sim_run::seed::options::RunOptions;
use sim_scenario::schedule_entry::as_node;
use sim_yaml::{Node, list, map, scalar};

use super::Counterexample;
use super::batches::BatchSearch;
use super::draft::{CandidateScenario, node_as_map, path};
use super::oracle::{CandidateTester, SeedPolicy};
use super::search::Shrinker;

const MODE: &str = "pauses";
const LIST: &str = "pause_only";
/// The mode that shrinking gives to a scenario with a list.
const LISTING_MODE: &str = "atomics";

/// A failure that needs no pause may still disappear with them, so it is looked for on these seeds too.
const SEEDS_WITHOUT_PAUSES: SeedPolicy = SeedPolicy::Any { from: 0, others: 3 };

/// How many places are suspected, and how many of them are tried in one run.
const MAX_SUSPECTS: usize = 128;
const SUSPECTS_PER_RUN: usize = 4;

/// How many places are tried with a single pause, and at how many of their first visits.
const MAX_EARLY_SUSPECTS: usize = 24;
const EARLY_VISITS: u32 = 3;

/// How many of the last places are tried with a single pause before any slower search.
const QUICK_SUSPECTS: usize = 8;

/// An explanation cannot show more pauses than this, so other seeds are tried.
pub(crate) const FEW_PAUSES: usize = 8;

/// How many other seeds are run for that, and how many of their failures are shrunk.
const OTHER_SEEDS: usize = 200;
const OTHER_FAILURES: usize = 3;

/// The number of copies of a suspected pause that are placed near its original time.
const REPETITIONS: u32 = 16;

/// The maximum number of further copies, which are spread over the earlier part of the run.
const MAX_EARLIER_REPETITIONS: u64 = 48;

/// Repetitions are this many times their length apart, so that the thread still gets its work done.
const SPACING: u64 = 4;

/// The number of runs after which delta debugging gives up on a long list.
const MAX_DELTA_RUNS: u64 = 100;

#[derive(Clone)]
struct NodePause {
    node: String,
    pause: Pause,
}

impl NodePause {
    fn thread(&self) -> (&str, u32) {
        (&self.node, self.pause.thread)
    }

    fn place(&self) -> ((&str, u32), &CodeSite) {
        (self.thread(), &self.pause.site)
    }

    fn entry(&self) -> Node {
        let Pause { thread, site, after, skip, length } = &self.pause;
        let mut keys = vec![
            ("thread", thread.to_string()),
            ("at", site.to_string()),
            ("after", after.since(Time::ZERO).to_string()),
        ];
        keys.extend((*skip > 0).then(|| ("skip", skip.to_string())));
        keys.push(("for", length.to_string()));
        as_node(&keys)
    }
}

/// Whether a scenario runs Linux programs, and says where their threads pause.
pub(super) fn are_used_by(oracle: &CandidateTester<'_>, draft: &CandidateScenario) -> bool {
    !draft.config_paths(MODE).is_empty() && oracle.load(draft).is_some_and(|it| it.runs_natively())
}

/// Counts the pauses that a scenario lists.
pub(super) fn count(draft: &CandidateScenario) -> u64 {
    let configs = draft.list("nodes").iter().filter_map(|node| node.get("config"));
    let lists = configs.chain(draft.get("config")).filter_map(|config| config.get(LIST));
    lists.map(|list| list.items().len() as u64).sum()
}

/// Returns a copy of a scenario of Linux programs in which no thread pauses.
pub(super) fn switched_off(draft: &CandidateScenario) -> CandidateScenario {
    let paths = [MODE, LIST].into_iter().flat_map(|key| draft.config_paths(key));
    paths.fold(draft.clone(), |draft, path| draft.with_at(&path, None))
}

/// Returns the overrides that give `shrunk` the pauses of `original` again, if it has lost them or replaced them with a list.
pub(super) fn removed_modes(
    original: &CandidateScenario,
    shrunk: &CandidateScenario,
) -> Vec<String> {
    let mode_of = |section: &Node| section.get(MODE)?.text().map(String::from);
    let of_cluster =
        original.get("config").and_then(mode_of).map(|mode| format!("config.{MODE}={mode}"));
    let of_nodes =
        original.list("nodes").iter().zip(original.nodes()).filter_map(|(node, name)| {
            let mode = node.get("config").and_then(mode_of)?;
            let index = shrunk.nodes().iter().position(|it| *it == name)?;
            Some(format!("nodes.{index}.config.{MODE}={mode}"))
        });
    let is_on = |path: &Vec<_>| original.at(path).and_then(Node::boolean) != Some(false);
    let is_lost = shrunk.config_paths(MODE).is_empty() || count(shrunk) > 0 && count(original) == 0;
    if !is_lost || !original.config_paths(MODE).iter().any(is_on) {
        return Vec::new();
    }
    of_cluster.into_iter().chain(of_nodes).collect()
}

/// Like [`switched_off`], for the text of a standalone scenario. Returns `None` if that does not mention pauses.
pub(crate) fn without_pauses(text: &str, seed: u64) -> Option<String> {
    let draft = CandidateScenario::new(text, seed);
    (!draft.config_paths(MODE).is_empty()).then(|| switched_off(&draft).text())
}

/// Returns a copy in which the seed draws the pauses again, if they have been shrunk.
pub(super) fn unpinned(draft: CandidateScenario) -> CandidateScenario {
    // The user may have deleted an outdated list, but the mode that it came with may be too weak for the race.
    let has_listing_mode =
        draft.config_paths(MODE).iter().any(|it| draft.text_at(it) == Some(LISTING_MODE));
    let lists = draft.config_paths(LIST);
    if lists.is_empty() && !has_listing_mode {
        return draft;
    }
    with_mode(lists.iter().fold(draft, |draft, path| draft.with_at(path, None)), "memory")
}

/// Replaces the mode wherever pauses are switched on.
fn with_mode(draft: CandidateScenario, mode: &str) -> CandidateScenario {
    let mut paths = draft.config_paths(MODE);
    paths.retain(|path| draft.at(path).and_then(Node::boolean) != Some(false));
    paths.iter().fold(draft, |draft, path| draft.with_at(path, Some(scalar(mode))))
}

/// Returns a copy in which the threads take exactly these pauses.
fn with_only(draft: &CandidateScenario, pauses: &[NodePause]) -> CandidateScenario {
    let nodes = draft.list("nodes").iter().zip(draft.nodes()).map(|(node, name)| {
        let own = pauses.iter().filter(|it| it.node == name).map(NodePause::entry);
        let mut config = node.get("config").cloned().unwrap_or_else(|| map([]));
        config.set(LIST, Some(list(own.collect())));
        let mut node = node_as_map(node);
        node.set("config", Some(config));
        node
    });
    draft.with_list("nodes", nodes.collect()).with_at(&path(&["config", LIST]), None)
}

/// Switches pauses off, or else lists as few of them as possible.
pub(super) fn shrink(batches: &mut BatchSearch<'_, '_>) {
    let search = &mut *batches.search;
    if !are_used_by(&search.oracle, &search.best)
        || search.first_of(SEEDS_WITHOUT_PAUSES, &[switched_off(&search.best)]).is_some()
    {
        return;
    }
    // A history is only checked at the end, which may be long after the race.
    batches.edit(&[&super::servers::ending_at_violation]);
    let drawn = batches.search.best.clone();
    let Some(recorded) = record_current(batches.search).filter(|it| !it.pauses.is_empty()) else {
        return;
    };
    let Some(list) = PauseSearch::of(batches, &recorded) else { return };
    list.batches.search.before.pauses = list.kept.len() as u64;
    let remaining = list.minimise(&recorded);
    // Otherwise, the remaining time is better spent on the faults and the workload.
    let size = Counterexample::of(batches.search).size;
    if size.faults + size.requests + size.commands == 0 && count(&drawn) == 0 {
        try_other_seeds(batches, &drawn, remaining);
    }
}

/// Shrinks other failing seeds of `drawn` while many pauses remain, and keeps the result that has the fewest.
fn try_other_seeds(
    batches: &mut BatchSearch<'_, '_>,
    drawn: &CandidateScenario,
    mut fewest: usize,
) {
    let seeds = Vec::from_iter((0..).filter(|seed| *seed != drawn.seed).take(OTHER_SEEDS));
    let mut untried = &seeds[..];
    for _ in 0..OTHER_FAILURES {
        if fewest <= FEW_PAUSES {
            return;
        }
        let earlier = Counterexample::of(batches.search);
        let candidate = |index: usize| Some(drawn.with_seed(untried[index]));
        let found = batches.search.first_on(SeedPolicy::Own, untried.len(), candidate);
        let Some(index) = found else { return };
        untried = &untried[index + 1..];
        let remaining = record_current(batches.search)
            .and_then(|recorded| Some(PauseSearch::of(batches, &recorded)?.minimise(&recorded)));
        match remaining.filter(|it| *it < fewest) {
            Some(remaining) => fewest = remaining,
            None => batches.search.return_to(earlier),
        }
    }
}

/// [Records](record) the current scenario, unless the search is over.
fn record_current(search: &Shrinker<'_>) -> Option<Recorded> {
    let scenario = search.oracle.load(&search.best).filter(|_| !search.is_over())?;
    Some(record(&scenario, search.best.seed))
}

/// Whether a scenario lists pauses, and its threads still take all of them.
pub(super) fn still_fit(draft: &CandidateScenario, scenario: &RunnableScenario) -> bool {
    count(draft) > 0 && record(scenario, draft.seed).pauses.len() as u64 == count(draft)
}

/// Runs a seed, and returns where its threads were suspended.
fn record(scenario: &RunnableScenario, seed: u64) -> Recorded {
    let recorder = Arc::new(PauseRecorder::default());
    let options = RunOptions::listening(recorder.clone());
    scenario.run(seed, options);
    std::mem::take(&mut *recorder.0.lock().unwrap_or_else(PoisonError::into_inner))
}

/// Both lists are in chronological order.
#[derive(Default)]
struct Recorded {
    pauses: Vec<NodePause>,
    yields: Vec<NodePause>,
}

#[derive(Default)]
struct PauseRecorder(Mutex<Recorded>);

impl Listener for PauseRecorder {
    fn observe(&self, node: &str, observation: Observation<'_>) {
        let Recorded { pauses, yields } =
            &mut *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let (list, pause) = match observation {
            Observation::Paused(_, pause) => (pauses, pause),
            Observation::Yielded(pause) => (yields, pause),
            _ => return,
        };
        list.push(NodePause { node: node.into(), pause: pause.clone() });
    }
}

struct PauseSearch<'b, 's, 'a> {
    batches: &'b mut BatchSearch<'s, 'a>,
    /// The pauses that the current scenario lists, in chronological order.
    kept: Vec<NodePause>,
}

impl<'b, 's, 'a> PauseSearch<'b, 's, 'a> {
    /// Lists the recorded pauses in the current scenario. Returns `None` if that loses the failure.
    fn of(batches: &'b mut BatchSearch<'s, 'a>, recorded: &Recorded) -> Option<Self> {
        let mut list = Self { batches, kept: Vec::new() };
        list.accepts(recorded.pauses.clone()).then_some(list)
    }

    /// Removes as many pauses as possible, and returns how many remain.
    fn minimise(mut self, Recorded { pauses, yields }: &Recorded) -> usize {
        self.drop_last();
        self.use_fewest_triggers();
        if !self.accepts(Vec::from_iter(self.kept.last().cloned())) {
            // If the race had a single chance, one of the last places is usually enough.
            self.try_early_pauses(pauses, &[], QUICK_SUSPECTS, 1);
            if self.kept.len() > 1 {
                self.repeat_suspects();
                self.drop_any();
                self.try_early_pauses(pauses, yields, MAX_EARLY_SUSPECTS, EARLY_VISITS);
            }
        }
        self.use_fewest_triggers();
        self.kept.len()
    }

    fn accepts(&mut self, pauses: Vec<NodePause>) -> bool {
        let is_accepted = self.batches.accepts(with_only(&self.batches.search.best, &pauses));
        if is_accepted {
            self.kept = pauses;
        }
        is_accepted
    }

    /// Uses binary search to remove as many pauses from the end as possible.
    fn drop_last(&mut self) {
        let mut too_few = 0;
        while too_few + 1 < self.kept.len() {
            let count = too_few.midpoint(self.kept.len());
            if !self.accepts(self.kept[..count].to_vec()) {
                too_few = count;
            }
        }
    }

    /// A listed pause sets its own trap, so the cheapest mode is enough. Unlike a drawn one, it applies to every seed.
    fn use_fewest_triggers(&mut self) {
        self.batches.edit(&[&|_, draft| with_mode(draft, LISTING_MODE)]);
    }

    /// Looks for a few places at which pauses cause the failure without the others, starting with the last ones.
    fn repeat_suspects(&mut self) {
        let (original, earlier) = (self.kept.clone(), Counterexample::of(self.batches.search));
        let mut places = BTreeSet::new();
        let suspects = original.iter().rev().filter(|it| places.insert(it.place()));
        let suspects: Vec<_> =
            suspects.take(MAX_SUSPECTS).map(|it| repeated(it, &original)).collect();
        let mut groups = suspects.chunks(1).take(1).chain(suspects.chunks(SUSPECTS_PER_RUN));
        let Some(group) = groups.find(|group| self.accepts(chronological(group.concat()))) else {
            return;
        };
        let culprit = group.iter().find(|pauses| self.accepts(chronological(pauses.to_vec())));
        if !culprit.into_iter().flatten().any(|pause| self.accepts(vec![pause.clone()])) {
            self.drop_last();
            self.drop_any();
        }
        if self.kept.len() > original.len() {
            self.batches.search.return_to(earlier);
            self.kept = original;
        }
    }

    /// Tries to replace all pauses with a single long one, taken at one of a thread's first visits of a suspected instruction.
    ///
    /// Without its other pauses, a short program is over before any repetition is due. The race may also have happened at a
    /// yield, because a thread that takes a lock in a loop looks as if it were spinning.
    fn try_early_pauses(
        &mut self,
        original: &[NodePause],
        yields: &[NodePause],
        most_suspects: usize,
        visits: u32,
    ) {
        let (kept, mut places) = (self.kept.clone(), BTreeSet::new());
        let suspects =
            yields.iter().chain(kept.iter().rev()).filter(|it| places.insert(it.place()));
        let suspects = Vec::from_iter(suspects.take(most_suspects));
        // A function such as the one that locks a mutex has several callers, and the first may be the wrong one.
        let visits = (0..visits).flat_map(|skip| suspects.iter().map(move |it| (*it, skip)));
        for (suspect, skip) in visits {
            if self.kept.len() <= 1 {
                return;
            }
            let mut early = suspect.clone();
            early.pause.skip = early.pause.skip.saturating_add(skip);
            for NodePause { pause, .. } in original.iter().filter(|it| it.node == suspect.node) {
                early.pause.after = early.pause.after.min(pause.after);
                early.pause.length = early.pause.length.max(pause.length);
            }
            self.accepts(vec![early]);
        }
    }

    /// Removes ranges of pauses, the longest ones first.
    fn drop_any(&mut self) {
        let limit = self.batches.search.budget.spent() + MAX_DELTA_RUNS;
        let mut size = self.kept.len();
        while size > 1 {
            size = size.div_ceil(2);
            for start in (0..self.kept.len()).step_by(size).rev() {
                if self.batches.search.is_over() || self.batches.search.budget.spent() >= limit {
                    return;
                }
                let mut others = self.kept.clone();
                others.drain(start..others.len().min(start + size));
                self.accepts(others);
            }
        }
    }
}

fn chronological(mut pauses: Vec<NodePause>) -> Vec<NodePause> {
    pauses.sort_by_key(|it| it.pause.after);
    pauses
}

/// Returns copies of `suspect` at different times. The copies near its original time come first, followed by the earlier ones.
///
/// No copy lasts longer than the thread's longest pause in `original`, or starts before the node's first one.
fn repeated(suspect: &NodePause, original: &[NodePause]) -> Vec<NodePause> {
    let of_node = || original.iter().filter(|it| it.node == suspect.node);
    let of_thread = || original.iter().filter(|it| it.thread() == suspect.thread());
    let time = |it: &NodePause| it.pause.after.as_nanos();
    let longest: Duration = of_thread().map(|it| it.pause.length).max().unwrap_or_default();
    let gap = longest.as_nanos().saturating_mul(SPACING).max(1);

    // Without the other pauses, the program gets to the same point sooner.
    let lead = gap.saturating_mul((REPETITIONS * 3 / 4).into());
    let start = time(suspect).saturating_sub(lead).max(of_thread().map(time).min().unwrap_or(0));
    let nearby = (0..REPETITIONS).map(|it| start.saturating_add(gap.saturating_mul(it.into())));

    // Without its pauses, another thread may finish its work before `start`, so some copies must come earlier.
    let span = start.saturating_sub(of_node().map(time).min().unwrap_or(0));
    let count = (span / gap).min(MAX_EARLIER_REPETITIONS);
    let earlier = (1..=count).map(|number| start - span / count * number);

    let copies = nearby.chain(earlier).zip(0_u32..).map(|(after, number)| {
        let mut copy = suspect.clone();
        copy.pause.after = Time::from_nanos(after);
        match number % 4 {
            // A longer pause gives the other threads more time to interfere.
            1 => copy.pause.length = longest,
            // If the function has several callers, the first visit may always come from the wrong one.
            3 => copy.pause.skip = copy.pause.skip.saturating_add(1 + number % REPETITIONS / 4),
            _ => {}
        }
        copy
    });
    copies.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pause(node: &str, thread: u32, after_ms: u64) -> NodePause {
        let site = CodeSite { file: "program".into(), offset: 16 };
        let after = Time::ZERO + Duration::from_millis(after_ms);
        let length = Duration::from_millis(5);
        NodePause { node: node.into(), pause: Pause { thread, site, after, skip: 0, length } }
    }

    /// Treats the last pause as the suspect, and returns the start times of its copies in milliseconds.
    fn repetitions(original: &[NodePause]) -> Vec<u64> {
        let copies = chronological(repeated(original.last().unwrap(), original));
        copies.iter().map(|it| it.pause.after.as_millis()).collect()
    }

    #[test]
    fn a_suspect_is_repeated_from_the_first_pause_of_any_thread_of_its_node() {
        let original = [pause("n1", 100, 0), pause("n0", 100, 2_000), pause("n0", 101, 2_800)];
        assert_eq!(repetitions(&original), Vec::from_iter((2_000..=3_100).step_by(20)));
    }

    #[test]
    fn a_long_run_spreads_the_earlier_repetitions_out() {
        let original = [pause("n0", 100, 2_000), pause("n0", 101, 50_000)];
        let expected = (2_000..50_000).step_by(1_000).chain((50_000..=50_300).step_by(20));
        assert_eq!(repetitions(&original), Vec::from_iter(expected));
    }
}
