//! Measures when a system that has no faults is serving its clients.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::chance::DelayDistribution;
use sim_core::internal::engine::Simulator;
use sim_core::{Duration, NodeId, Time};
use sim_scenario::MeasuredStartup;
use sim_scenario::ending::ServedBy;

use crate::process::watch;
use crate::scenario::{RunSetup, RunnableScenario};

/// The same seed serves every sweep, so that a run does not depend on the other seeds of its sweep.
const SEED: u64 = 0;

/// How long the first success may take. The installation of a cluster has a similar limit.
const LONGEST_WAIT: Duration = Duration::from_secs(60);

/// How often the requests are examined.
const INTERVAL: Duration = Duration::from_millis(100);

/// Runs a swarm without its faults, on the slowest disk that it can draw. Returns `None` if no request succeeds.
///
/// The start-up is over when each node with a client has served each kind of request. A replica may never accept a write, so the others
/// only get `patience` to follow the first.
pub(crate) fn measure(runs: &RunnableScenario, patience: Duration) -> Option<MeasuredStartup> {
    let adjust = |RunSetup { inputs, actions, schedule, .. }: &mut RunSetup| {
        let plan = &mut inputs.plan;
        if let Some((_, slowest)) = runs.settings().swarm.as_ref().and_then(|swarm| swarm.fsync) {
            plan.disk.fsync = DelayDistribution::Fixed(slowest);
        }
        plan.end = plan.clients.from.saturating_add(LONGEST_WAIT).saturating_add(patience);
        plan.clients.until = plan.end;
        plan.faults.clear();
        plan.triggers.clear();
        plan.until.clear();
        actions.clear();
        inputs.plan.timing = None;
        inputs.script.clear();
        *schedule = None;
    };
    runs.hidden_session(SEED, adjust, |run, _| {
        let plan = run.plan();
        let kinds = plan.clients.mix.iter().filter(|weight| **weight > 0).count();
        let expected = kinds * plan.clients.count.min(plan.nodes) as usize;
        let mut examined = Time::ZERO;
        while watch::step(run).0 {
            if run.now() < examined + INTERVAL {
                continue;
            }
            examined = run.now();
            watch::report_progress(run);
            let times = first_successes(run);
            let end = match (times.values().min(), times.values().max()) {
                (_, Some(last)) if times.len() >= expected => *last + MeasuredStartup::WARM_UP,
                (Some(first), _) => first.saturating_add(patience),
                (None, _) => Time::MAX,
            };
            if examined >= end {
                break;
            }
        }
        let serving = serving(run)?;
        Some(MeasuredStartup::new(serving, served_by(run, runs.metadata.operations)))
    })
}

/// Returns the time by which each node had served each kind of request that it has served at all.
pub(crate) fn serving(run: &dyn Simulator) -> Option<Time> {
    first_successes(run).into_values().max()
}

fn first_successes(run: &dyn Simulator) -> BTreeMap<(Option<NodeId>, Option<usize>), Time> {
    let mut times = BTreeMap::new();
    run.operations(&mut |operation| {
        if let Some(ended) = operation.ended.filter(|_| operation.is_success()) {
            times.entry((operation.node, operation.kind)).or_insert(ended.time);
        }
    });
    times
}

fn served_by(run: &dyn Simulator, operations: &[&'static str]) -> ServedBy {
    let (served, mut nodes) = (first_successes(run), BTreeSet::new());
    run.operations(&mut |operation| nodes.extend(operation.node));
    let is_common = |kind| nodes.iter().all(|node| served.contains_key(&(Some(*node), Some(kind))));
    let kinds = served.keys().filter_map(|(node, kind)| node.and(*kind));
    let common = kinds.filter(|kind| is_common(*kind));
    common.map(|kind| (operations[kind], nodes.iter().copied().collect())).collect()
}
