//! Explains why a run violated a property, as data: its causes, a change that would have prevented the violation, and
//! the time from which on it was inevitable.
//!
//! All of this comes from running the same seed with variations. It does not depend on the number of threads, unless
//! the time runs out.

mod divergence;
mod evidence;
mod futures;
mod link;
mod moment;
mod passing;
mod recorded;
mod sibling;
mod workers;

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use serde::Serialize;
use sim_core::{Duration, Time};

use crate::progress::Spinner;
use sim_record::chronicle::{Chronicle, EventId, What};
use sim_record::outcome::{Outcome, Verdict};
use sim_record::run::prepared::Prepared;
use sim_record::variation::{Decision, Variation};

use self::evidence::Evidence;
pub use self::evidence::{Step, View};
pub use self::link::Link;
use self::passing::Passing;
use self::recorded::Recorded;
use self::workers::Workers;

/// The run to explain, and the limits of the work.
pub struct ExplainOptions<'a> {
    /// A scenario of one run.
    pub scenario: &'a dyn Prepared,
    /// The same scenario with the bug switched off, if there is a way to do that.
    pub control: Option<&'a dyn Prepared>,
    /// The seed of the failing run.
    pub seed: u64,
    /// The violated property.
    pub property: &'static str,
    /// The result of that run.
    pub outcome: Outcome,
    /// The number of threads.
    pub jobs: usize,
    /// The real time that may be used.
    pub time: Duration,
    /// Set to stop the search early.
    pub stop: &'a AtomicBool,
    /// Where progress is shown.
    pub progress: &'a Spinner,
}

/// Why a run violated a property. Times are in nanoseconds.
#[derive(Clone, Debug, Serialize)]
pub struct Explanation {
    /// The seed, as text because JSON numbers cannot hold every 64-bit value.
    pub seed: String,
    /// The violated property.
    pub property: &'static str,
    /// The checker's description of the violation.
    pub message: String,
    /// When the violation was seen.
    pub seen_ns: u64,
    /// When it happened. A property that is judged at the end of a run was violated at the earliest end with which the
    /// run violates it too.
    pub broken_ns: u64,
    /// The steps that speak of what the violation names, in order of time.
    pub evidence: Vec<Step>,
    /// The first step that the control takes differently, if there is a control.
    pub first_difference: Option<Link>,
    /// Its causes: a chain for each node or operation that the violation names, and one for the place where it was
    /// seen.
    pub chains: Vec<Chain>,
    /// The faults that were active when it happened.
    pub faults: Vec<Link>,
    /// The closest run that differs in one decision and passes, or at least fails later.
    pub sibling: Option<Sibling>,
    /// How often the run still fails when its random choices change from various times on.
    pub futures: Option<Futures>,
    /// Whether everything was tried; otherwise the time ran out, or the user stopped the search.
    pub is_complete: bool,
}

/// The causes of an event, the oldest first.
#[derive(Clone, Debug, Serialize)]
pub struct Chain {
    /// The subject of that event: `B`, `c1#7`, or the property.
    pub to: String,
    /// The events of the chain, oldest first.
    pub links: Vec<Link>,
}

/// The same run with one decision changed, which prevents or at least delays the violation.
#[derive(Clone, Debug, Serialize)]
pub struct Sibling {
    /// The changed decision, as an entry of a schedule.
    pub entry: Vec<(&'static str, String)>,
    /// The original decision.
    pub was: Vec<(&'static str, String)>,
    /// The time of the decision, and its event in the run.
    pub at_ns: u64,
    pub(crate) event: usize,
    /// Whether a slightly smaller change does not prevent the violation.
    pub is_threshold: bool,
    /// When this run violates the same property; `None` if it passes.
    pub breaks_ns: Option<u64>,
    /// The first difference between the two runs.
    pub parting: Option<Parting>,
}

/// The first event in which two runs differ.
#[derive(Clone, Debug, Serialize)]
pub struct Parting {
    /// In the failing run; `None` if it had ended.
    pub here: Option<Link>,
    /// In the other run.
    pub there: Option<Link>,
}

/// How many runs fail if all random choices from a time on are drawn anew.
#[derive(Clone, Debug, Serialize)]
pub struct Futures {
    /// The number of runs for each time.
    pub of_each: u64,
    /// A run fails if it violates the property until this time.
    pub until_ns: u64,
    /// In order of time.
    pub points: Vec<Point>,
    /// Where the share of failing runs rises most, if it rises.
    pub lost: Option<Lost>,
}

impl Futures {
    /// Whether all of them fail: then the scenario alone causes the violation.
    pub fn all_fail(&self) -> bool {
        self.points.iter().all(|point| point.failing == self.of_each)
    }
}

/// The failing runs for one time.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Point {
    /// The time from which the random choices differ.
    pub at_ns: u64,
    /// The number of runs that still fail.
    pub failing: u64,
}

/// The events and decisions between two neighbouring points.
#[derive(Clone, Debug, Serialize)]
pub struct Lost {
    /// The index of the later point.
    pub point: usize,
    /// The events between the two points.
    pub events: Vec<Link>,
    /// The decisions between them, as entries of a schedule.
    pub decisions: Vec<Vec<(&'static str, String)>>,
}

/// The failing run, and the data that its explanation needs.
struct Case<'a> {
    workers: Workers<'a>,
    run: &'a Chronicle,
    /// All events that the violation may depend on.
    past: BTreeSet<EventId>,
    /// In the order in which they were made.
    decisions: Vec<Decision>,
    /// When the violation happened.
    broken: Time,
}

impl Case<'_> {
    /// The decisions that the violation may depend on.
    fn relevant_decisions(&self) -> impl DoubleEndedIterator<Item = &Decision> {
        let numbers: BTreeSet<u64> =
            self.past.iter().map(|id| self.run.event(*id).number).collect();
        self.decisions.iter().filter(move |decision| numbers.contains(&decision.event))
    }
}

/// Explains a run. `known` gets the explanation so far, and the events of the run once these are recorded. The last call
/// has the whole explanation.
pub fn explain(
    options: &ExplainOptions<'_>,
    mut known: impl FnMut(&Explanation, Option<&Chronicle>),
) {
    let ExplainOptions { scenario, seed, property, ref outcome, .. } = *options;
    let (seen, message) = match &outcome.verdict {
        Verdict::Violated(violation) => (violation.time, violation.message.clone()),
        Verdict::Passed | Verdict::Inconclusive { .. } => (outcome.ended, String::new()),
    };
    let workers = Workers::new(options);
    let mut explanation = Explanation {
        seed: seed.to_string(),
        property,
        message,
        seen_ns: seen.as_nanos(),
        broken_ns: seen.as_nanos(),
        evidence: Vec::new(),
        first_difference: None,
        chains: Vec::new(),
        faults: Vec::new(),
        sibling: None,
        futures: None,
        is_complete: false,
    };
    known(&explanation, None);
    let Recorded { run, lines, has_states } = Recorded::of(&workers, outcome);
    let past = run.past_of_violation();
    let evidence = Evidence::of(&run, &lines, &past);
    let difference = options.control.and_then(|control| {
        let until_violation = Variation {
            until: Some(seen.saturating_add(Duration::from_nanos(1))),
            ..Variation::default()
        };
        let (other, _) = control.chronicle_with_lines(seed, &until_violation, has_states);
        divergence::first_difference(&run, &other)
    });
    explanation.first_difference = difference.map(|id| Link::of(&run, id));
    let steps =
        |passing: &Passing| evidence.iter().flat_map(|it| it.steps(passing, difference)).collect();
    let mut passing = Passing::default();
    explanation.evidence = steps(&passing);
    explanation.chains = chains(&run);
    explanation.faults = faults(&run, seen);
    known(&explanation, Some(&run));
    if workers.deadline.is_over() {
        options.progress.over();
        return;
    }
    let broken = moment::broken(&workers, &run, seen);
    explanation.broken_ns = broken.as_nanos();
    explanation.faults = faults(&run, broken);
    let decisions = scenario.decisions(seed, &Variation::default());
    let case = Case { workers, run: &run, past, decisions, broken };
    // These few runs come first, because the search for a sibling may use up the budget.
    if has_states {
        passing.add_other_seeds(&case.workers);
    }
    if let Some((sibling, lines)) = sibling::nearest(&case) {
        passing.lines = sibling.breaks_ns.is_none().then_some(lines);
        explanation.sibling = Some(sibling);
    }
    explanation.evidence = steps(&passing);
    known(&explanation, Some(&run));
    explanation.futures = futures::draw(&case);
    explanation.is_complete = has_states && !case.workers.deadline.is_over();
    options.progress.over();
    known(&explanation, Some(&run));
}

fn chains(run: &Chronicle) -> Vec<Chain> {
    let is_timeout = |id: &EventId| matches!(run.event(*id).what, What::Waited);
    let chains = run.chains().into_iter().map(|chain| {
        let is_unanswered = chain.links.last().is_some_and(is_timeout);
        let link = if is_unanswered { Link::with_undelivered } else { Link::of };
        Chain { to: chain.to, links: chain.links.iter().map(|id| link(run, *id)).collect() }
    });
    chains.collect()
}

/// The faults that were active at a time.
fn faults(run: &Chronicle, at: Time) -> Vec<Link> {
    let ids = (0..run.events.len()).map(EventId);
    let there = ids.filter(|id| match &run.event(*id).what {
        What::FaultBegins { fault, .. } => {
            run.event(*id).time <= at && fault.until.is_none_or(|until| until > at)
        }
        _ => false,
    });
    there.map(|id| Link::of(run, id)).collect()
}
