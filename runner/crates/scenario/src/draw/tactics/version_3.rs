//! The calm and busy runs of `swarm.version: 3`, which saved failures and shards still select.

use std::collections::BTreeMap;

use sim_core::fault::{FaultEffect, FaultKind, PlannedFault};
use sim_core::rng::KeyedRng;
use sim_core::time::{Duration, Time};

use super::pick;
use crate::draw::DrawnRun;

/// A busy run lasts as long as this many requests take at the measured latency.
const BUSY_REQUESTS: u64 = 1_000;

/// Removes all drawn faults but two at most. Any part of a schedule respects the limits that the whole one does.
///
/// The faults that were postponed until `start` are not kept, because they would all begin at that same instant. Nor are the
/// settings of the network, which last for the whole chaos phase.
pub(super) fn keep_few_faults(run: &mut DrawnRun, start: Time, draw: &mut KeyedRng) {
    let mut by_kind = BTreeMap::<&str, Vec<usize>>::new();
    for (index, fault) in run.plan.entries.iter().enumerate() {
        if fault.origin.is_drawn() && fault.at > start && !changes_links(fault) {
            by_kind.entry(fault.effect.name()).or_default().push(index);
        }
    }
    // The kind is chosen first, so that a rare one is as likely as one that the storm has drawn many times.
    let kinds = Vec::from_iter(by_kind.into_values());
    let mut restarts = kinds.clone();
    restarts.retain(|faults| ends_process(&run.plan.entries[faults[0]]));
    // Recovery from a restart is where most programs go wrong, so at least half of the runs have one.
    let first = if draw.below(2) == 0 && !restarts.is_empty() { &restarts } else { &kinds };
    let choices = [first, &kinds].into_iter().take(1 + draw.below(2) as usize);
    let choices = choices.filter(|kinds| !kinds.is_empty());
    let kept = Vec::from_iter(choices.map(|kinds| pick(&pick(kinds, draw), draw)));
    let entries = std::mem::take(&mut run.plan.entries).into_iter().enumerate();
    let entries = entries.filter(|(index, fault)| !fault.origin.is_drawn() || kept.contains(index));
    run.plan.entries = entries.map(|(_, fault)| fault).collect();
}

const fn changes_links(fault: &PlannedFault) -> bool {
    matches!(fault.effect, FaultEffect::Basic { kind: FaultKind::Link { .. }, .. })
}

const fn ends_process(fault: &PlannedFault) -> bool {
    matches!(
        fault.effect,
        FaultEffect::Kill { .. } | FaultEffect::Basic { kind: FaultKind::Crash { .. }, .. }
    )
}

/// Shortens the chaos phase of a busy run, which begins at `start`, to the time that its requests take. The faults keep their
/// places in that phase, and the clients only run during it.
pub(super) fn fit_to_requests(run: &mut DrawnRun, start: Time, latency: Duration) {
    let world = &mut run.world;
    let whole = world.chaos.since(start).as_nanos().max(1);
    let needed = latency.as_nanos().saturating_mul(BUSY_REQUESTS) / u64::from(world.clients.count);
    let scaled = |time: Time| {
        let nanos = u128::from(time.since(start).as_nanos()) * u128::from(needed.min(whole));
        start + Duration::from_nanos((nanos / u128::from(whole)) as u64)
    };
    for fault in &mut run.plan.entries {
        fault.at = scaled(fault.at);
        fault.until = fault.until.map(|it| scaled(it).max(fault.at + Duration::from_nanos(1)));
    }
    let last_fault = run.plan.entries.iter().map(|it| it.until.unwrap_or(it.at)).max();
    let recovery = world.end.since(world.chaos);
    world.chaos = scaled(world.chaos).max(last_fault.unwrap_or(start));
    world.end = world.chaos + recovery;
    (world.clients.from, world.clients.until) = (start, world.chaos);
}
