//! Searches all interleavings of a few requests for the same failure, if the protocol supports `explore`.
//!
//! Removals and [rearrangements](super::walk) only reach scenarios that resemble the current one. An exhaustive search
//! finds the shortest failing run directly, but only with a few requests, so several selections of them are tried.
//!
//! The search assumes nothing about timing, which a correct protocol may rely on. It therefore lets no timer fire and no
//! node crash, and its result is only used if the outages of the original run could have disturbed the same messages.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use sim_core::Time;
use sim_core::internal::explore::{Counterexample, LinkOrder, SearchLimits, StopReason};
use sim_core::internal::plan::Endpoint;
use sim_core::internal::rng::RngKey;
use sim_core::internal::schedule::ScheduledDecision;
use sim_run::process::panics;
use sim_scenario::schedule_entry::as_node;
use sim_yaml::{Node, map, scalar};

use super::draft::{CandidateScenario, PAUSE, length};
use super::oracle::SeedPolicy;
use super::search::Shrinker;
use crate::explore::ThreadedExecutor;

const REQUESTS: usize = 3;
const MAX_SELECTIONS: usize = 12;
/// The limits for each selection of requests.
const MAX_STATES: u64 = 10_000;
const MAX_MEMORY: u64 = 64 << 20;
/// This many states take about as long as loading and running one small scenario.
const STATES_PER_RUN: u64 = 200;

/// Tries to replace the current scenario with a shortest run that has no faults, and returns whether it did.
pub(super) fn search_small_models(search: &mut Shrinker<'_>) -> bool {
    // The user's own requests may depend on the pauses before them, which the search does not keep.
    let has_pause = |line: &Node| length(line.get(PAUSE)).is_some();
    if search.oracle.preconditions.needs_progress()
        || search.best.list("script").iter().any(has_pause)
    {
        return false;
    }
    let timed = ["faults", "schedule", "clients"];
    let base = timed.into_iter().fold(search.best.clone(), |draft, key| draft.with(key, None));
    let base = base.with("explore", Some(map([("crashes", scalar("0"))])));
    // A correct system may need the retries of its clients to answer after a message was dropped.
    let retries = search.best.get("clients").map(|clients| {
        map(["timeout", "retry"]
            .into_iter()
            .filter_map(|key| Some((key, clients.get(key)?.clone()))))
    });
    selections(&search.best).into_iter().any(|script| {
        shortest_failure(search, &base.with_list("script", script)).is_some_and(|found| {
            search.first_of(SeedPolicy::Own, &[found.with("clients", retries.clone())]).is_some()
        })
    })
}

/// Draws short scripts from the requests of a scenario. Each request goes through a different node, so that they can
/// overlap. The scripts differ in the operations that the nodes receive, and not only in their arguments.
fn selections(draft: &CandidateScenario) -> Vec<Vec<Node>> {
    const DRAWS: usize = 100;
    let (nodes, mut rng, mut seen) = (draft.nodes(), RngKey::new(0).draw(), BTreeSet::new());
    let requests: Vec<&str> =
        draft.list("script").iter().filter_map(|line| line.get("do")?.text()).collect();
    let draw = |_| {
        let mut shuffled = requests.clone();
        shuffled.sort_by_cached_key(|_| rng.below(u64::MAX));
        shuffled.truncate(REQUESTS);
        let operations: Vec<_> = shuffled.iter().map(|it| it.split([' ', '(']).next()).collect();
        let lines = shuffled.into_iter().zip(nodes.iter().cycle()).map(|(request, node)| {
            as_node(&[("at", "0s".into()), ("through", node.clone()), ("do", request.into())])
        });
        seen.insert(operations).then(|| lines.collect())
    };
    (0..DRAWS).filter_map(draw).take(MAX_SELECTIONS).collect()
}

fn shortest_failure(
    search: &mut Shrinker<'_>,
    model: &CandidateScenario,
) -> Option<CandidateScenario> {
    let (property, mut states) = (search.oracle.property, 0);
    let scenario = search.oracle.load(model).filter(|_| !search.is_over())?;
    let property = scenario.explorable().into_iter().find(|name| *name == property)?;
    let (exploration, depth) = scenario.exploration(&[property]).ok()?;
    // On an ordered link, removing a decision later could let one message overtake another.
    if exploration.link_order() != LinkOrder::Any {
        return None;
    }
    let (report, _) = panics::quietly(|| {
        exploration.explore(
            &SearchLimits { depth, memory: MAX_MEMORY },
            &ThreadedExecutor(1),
            |at| {
                states = at.states;
                match states > MAX_STATES || search.is_over() {
                    true => ControlFlow::Break(()),
                    false => ControlFlow::Continue(()),
                }
            },
        )
    });
    search.budget.take(states.div_ceil(STATES_PER_RUN));
    let StopReason::Violated(found) = report.ok()?.found.ending else { return None };
    is_fair(search, &found)
        .then(|| CandidateScenario::new(&scenario.retell(&model.text(), &found), 0))
}

/// Whether the run only drops or delays messages on links that the original run cut, and for no longer.
fn is_fair(search: &Shrinker<'_>, found: &Counterexample) -> bool {
    let Some(limits) = &search.outage_limits else { return false };
    let (nodes, length) = (search.best.nodes(), found.end.since(Time::ZERO));
    found.decisions.iter().all(|decision| match decision {
        ScheduledDecision::Message { sent, .. } => match (sent.from, sent.to) {
            (Endpoint::Machine(from), Endpoint::Machine(to)) => {
                let link = nodes.get(from.index()).zip(nodes.get(to.index()));
                link.is_some_and(|(from, to)| limits.allow_cut(from, to, length))
            }
            _ => true,
        },
        ScheduledDecision::Choice { .. } | ScheduledDecision::Sync { .. } => true,
        _ => false,
    })
}

#[cfg(test)]
mod tests {
    use super::super::outages::OutageLimits;
    use super::super::requests::convert_to_script;
    use super::super::testing::with_search;
    use super::*;

    const STALE_READ: &str = "\
protocol: quorum_store
nodes: [A, B, C]
config: { flaw: first_answer_wins }
network: { latency: 1ms..20ms }
clients: { timeout: 400ms }
script:
  - { at: 100ms, through: A, do: put x 1 }
  - { at: 500ms, through: C, do: get x }
faults:
  - { partition: A | B | C, at: 0s, until: 50ms }
  - { partition: 'A,B | C', at: 50ms, until: 499ms }
run: { for: 1s, seeds: 0..1 }
expect: { always: [linearizable] }
";

    #[test]
    fn an_interleaving_replaces_the_faults_if_they_could_have_caused_it() {
        with_search(STALE_READ, |search| {
            let reliable = OutageLimits::of(&search.best.without_faults());
            let original = search.outage_limits.replace(reliable);
            assert!(!search_small_models(search), "{}", search.best.text());
            search.outage_limits = original;
            assert!(search_small_models(search));
            assert!(!search.best.has("faults") && search.best.has("schedule"));
            assert!(
                search.best.has("clients") && !convert_to_script(search),
                "only timeouts remain"
            );
        });
    }
}
