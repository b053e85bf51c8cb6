//! The generators that only `swarm: all` has. Each changes a run according to the [`Tactics`] of its seed.

use sim_core::chance::{DelayDistribution, KeyedRng, Probability};
use sim_core::internal::fault::{Fault, FaultKind};
use sim_core::internal::hash::content;
use sim_core::internal::plan::AdminRequests;
use sim_core::internal::rng::RootRngKeys;
use sim_core::internal::schedule::StepKind;
use sim_core::internal::trigger::{
    IT, MessageTampering, REST, Trigger, TriggeredAction, TriggeredFault, another,
};
use sim_core::protocol::MessageKindId;
use sim_core::subject::PermanentCrashTolerance;
use sim_core::{Duration, MachineId, Time};

use super::rounds::Rounds;
use super::{
    FaultStrategy, INSTANT, LONG_RUN, SwarmRandomizer, Tactics, apart, collusion, failovers,
    liveness_period, load, message_kind, shifting_partitions, sole_loss,
};
use crate::draw::{Case, ends, index_below, pick};
use crate::model::durations::percent;

/// In two thirds of the runs, adds up to six faults that are triggered by protocol events.
pub(crate) fn add_triggered_faults(tactics: &Tactics<'_>, run: &mut Case) {
    if tactics.kind.faults != FaultStrategy::Mixed || tactics.swarm.triggers.is_none() {
        return;
    }
    let (randomizer, plan) = (tactics.randomizer, &mut run.plan);
    let draw = &mut tactics.stream("steps");
    if draw.below(3) == 0 {
        return;
    }
    for _ in 0..=draw.below(6) {
        let (when, chance) = random_trigger(randomizer, draw);
        let longest = percent(randomizer.latency, pick(&[5, 50, 400, 1_500], draw));
        let lasting = Some(DelayDistribution::Uniform { from: percent(longest, 10), to: longest });
        // Pause before the fault can be triggered again. This lets the protocol make some progress, so that the
        // next fault has something to disrupt.
        let rest = longest.saturating_add(percent(randomizer.latency, pick(&[0, 300], draw)));
        let trigger = TriggeredFault::set(when, random_action(plan.nodes, draw), plan.chaos);
        plan.triggers.push(TriggeredFault { chance, rest, lasting, ..trigger });
    }
}

/// In half of the runs, picks up to three message types to delay, drop or duplicate frequently.
pub(crate) fn tamper(tactics: &Tactics<'_>, run: &mut Case) {
    if tactics.kind.faults != FaultStrategy::Mixed {
        return;
    }
    let Tactics { randomizer, swarm, .. } = tactics;
    let (plan, draw) = (&mut run.plan, &mut tactics.stream("tampering"));
    if randomizer.messages == 0 || draw.below(2) == 0 {
        return;
    }
    let chaos = plan.chaos.since(Time::ZERO);
    for _ in 0..=draw.below(3) {
        let longest = percent(randomizer.latency, pick(&[100, 500, 2_500], draw));
        let longest = longest.min(percent(chaos, 40));
        let delay = DelayDistribution::Uniform { from: percent(longest, 10), to: longest };
        let (tampering, is_allowed) = match draw.below(4) {
            0 => (MessageTampering::Drop, swarm.loss.is_some()),
            1 => (MessageTampering::Copy(delay), swarm.duplicate.is_some() && swarm.clog.is_some()),
            _ => (MessageTampering::Delay(delay), swarm.reorder.is_some() && swarm.clog.is_some()),
        };
        // Stop early enough that the last delayed message arrives before the fault-free phase begins.
        let until = Time::from_nanos(chaos.as_nanos() - longest.as_nanos());
        let trigger = TriggeredFault::set(
            Trigger::Message(kind(randomizer.all_messages, draw)),
            TriggeredAction::Tamper(tampering),
            until,
        );
        let chance = Probability::from_percent(pick(&[10, 40, 80], draw));
        plan.triggers.extend(is_allowed.then_some(TriggeredFault { chance, ..trigger }));
    }
}

/// In a quarter of the runs, permanently crashes one of the nodes that have no special role. Does nothing unless
/// the protocol's fault model specifies that it tolerates the loss of one such node.
pub(crate) fn crash_permanently(tactics: &Tactics<'_>, run: &mut Case) {
    if tactics.kind.faults != FaultStrategy::Mixed || tactics.keeps_every_node {
        return;
    }
    let Tactics { randomizer, swarm, .. } = tactics;
    let (plan, draw) = (&run.plan, &mut tactics.stream("death"));
    let PermanentCrashTolerance::OneAfter(special) = randomizer.deaths else { return };
    let ordinary = plan.nodes.saturating_sub(special);
    if swarm.crash.is_none() || ordinary < 2 || draw.below(4) > 0 {
        return;
    }
    let machines = vec![pick(&(special..plan.nodes).map(MachineId).collect::<Vec<_>>(), draw)];
    let at = Time::ZERO + draw.between(Duration::ZERO, plan.chaos.since(Time::ZERO));
    let place = run.plan.faults.partition_point(|fault| fault.at <= at);
    let kind = FaultKind::Crash { machines, mid_step: false };
    run.plan.faults.insert(place, Fault { at, until: None, kind, origin: run.origin });
}

pub(crate) fn add_failovers(tactics: &Tactics<'_>, run: &mut Case) {
    if let FaultStrategy::Failovers(role) = tactics.kind.faults {
        let (latency, draw) = (tactics.randomizer.latency, &mut tactics.stream("failover"));
        run.plan.triggers.push(failovers::trigger(role, &tactics.swarm, &run.plan, latency, draw));
    }
}

pub(crate) fn shift_partitions(tactics: &Tactics<'_>, run: &mut Case) {
    if tactics.kind.faults == FaultStrategy::ShiftingPartitions {
        let (latency, draw) = (tactics.randomizer.latency, &mut tactics.stream("partitions"));
        shifting_partitions::add(run, latency, tactics.swarm.clog.is_some(), draw);
    }
}

pub(crate) fn collude(tactics: &Tactics<'_>, run: &mut Case) {
    if let Some(settings) = tactics.collusion() {
        collusion::add(settings, run, &mut tactics.stream("collusion"));
    }
}

pub(crate) fn add_rounds(tactics: &Tactics<'_>, run: &mut Case) {
    if tactics.kind.faults == FaultStrategy::Rounds {
        let SwarmRandomizer { latency, messages, all_messages, .. } = *tactics.randomizer;
        let rounds = Rounds { swarm: &tactics.swarm, latency, messages: (messages, all_messages) };
        rounds.add(&mut run.plan, &mut tactics.stream("rounds"));
    }
}

/// In a quarter of the runs that check liveness, stops the clients before fault injection ends. The protocol must
/// then recover without being prompted by further requests.
///
/// Such a run may not check `reply`. There are never three of them in a row, so that a short sweep still checks it.
pub(crate) fn silence_clients(tactics: &Tactics<'_>, run: &mut Case) {
    let (randomizer, seed, plan) = (tactics.randomizer, tactics.seed, &mut run.plan);
    let period = if randomizer.checks_safety { liveness_period(&tactics.base) } else { 1 };
    let chosen = |runs_ago: u64| {
        let keys = RootRngKeys::new(seed.checked_sub(runs_ago * period)?);
        let mut draw = keys.swarm.about(content("silence")).draw();
        (draw.below(4) == 0).then_some(draw)
    };
    if randomizer.may_silence_clients
        && !plan.safety_only
        && let Some(mut draw) = chosen(0)
        && (chosen(1).is_none() || chosen(2).is_none())
    {
        let chaos = plan.chaos.since(Time::ZERO);
        plan.clients.until = Time::ZERO + draw.between(percent(chaos, 50), chaos).max(INSTANT);
    }
}

/// Stops the administrative requests of a run that checks liveness when its faults end, and exempts them from `reply`.
pub(crate) fn stop_admin_requests(tactics: &Tactics<'_>, run: &mut Case) {
    if !tactics.admin_operations.is_empty() {
        run.plan.admin = Some(AdminRequests::new(tactics.admin_operations.clone(), run.plan.chaos));
    }
}

/// Delays random faults until the cluster has started, and spaces out triggered faults so that restarts can finish.
/// Otherwise, a node that is slow to start might never serve a request, and the run could not expose bugs that lose
/// data.
///
/// A triggered fault waits for a whole startup time before it strikes again.
pub(crate) fn leave_time_to_start(tactics: &Tactics<'_>, run: &mut Case) {
    let (randomizer, plan) = (tactics.randomizer, &mut run.plan);
    if randomizer.startup.is_zero() && randomizer.measured_start.is_none() {
        return;
    }
    let started = randomizer.first_fault(plan.chaos);
    plan.faults.retain_mut(|fault| {
        let is_byzantine = matches!(fault.kind, FaultKind::Byzantine { .. });
        if !fault.origin.is_drawn() || is_byzantine {
            return true;
        }
        fault.at = fault.at.max(started);
        fault.until.is_none_or(|until| until > started)
    });
    plan.sort_faults();
    let mut drawn = plan.triggers.split_off(tactics.base.triggers.len());
    drawn.retain(|trigger| trigger.until > started);
    for mut trigger in drawn {
        trigger.from = trigger.from.max(started);
        if !matches!(trigger.action, TriggeredAction::Tamper(_)) {
            trigger.rest = trigger.rest.max(randomizer.startup);
        }
        plan.triggers.push(trigger);
    }
}

pub(crate) fn lose_one_node(tactics: &Tactics<'_>, run: &mut Case) {
    if let Some(clusters) = tactics.kind.sole_loss {
        sole_loss::replace_faults(run, clusters, &mut tactics.stream("sole loss"));
    }
}

pub(crate) fn lengthen(tactics: &Tactics<'_>, run: &mut Case) {
    if let Some((runs, phase)) = tactics.randomizer.long_runs.as_ref().zip(tactics.kind.long_phase)
    {
        runs.extend((phase, &tactics.swarm), run, &mut tactics.stream(LONG_RUN));
    }
}

pub(crate) fn calm_down(tactics: &Tactics<'_>, run: &mut Case) {
    let randomizer = tactics.randomizer;
    if let Some(runs) = randomizer.calm_runs.as_ref().filter(|_| tactics.kind.is_calm) {
        let start = randomizer.first_fault(tactics.swarm.chaos);
        run.plan.triggers.truncate(tactics.base.triggers.len());
        runs.replace_faults(tactics, start, run, &mut tactics.stream("calm run"));
    }
}

/// Only a run that checks liveness has a use for a long time without faults, and a Linux program makes that time expensive.
pub(crate) fn end_after_recovery(tactics: &Tactics<'_>, run: &mut Case) {
    let Tactics { randomizer, kind, swarm, .. } = tactics;
    if randomizer.may_be_busy && kind.safety_only && !kind.is_busy {
        load::end_after_recovery(run, randomizer.first_fault(swarm.chaos));
    }
}

pub(crate) fn add_final_reads(tactics: &Tactics<'_>, run: &mut Case) {
    if let Some(reads) = tactics.kind.final_reads {
        reads.extend(run, tactics.latest_end, tactics.swarm.partition.is_some());
    }
}

/// Picks a random action for a triggered fault.
fn random_action(nodes: u32, draw: &mut KeyedRng) -> TriggeredAction {
    let crash =
        |machines: &[MachineId]| FaultKind::Crash { machines: machines.to_vec(), mid_step: false };
    // Small clusters only use the first few cases below, because the later ones need two or three nodes.
    let kinds = match nodes {
        1 => 4,
        2 => 9,
        _ => 10,
    };
    TriggeredAction::Fault(match draw.below(kinds) {
        0 | 1 => return TriggeredAction::CutStep,
        2 => crash(&[IT]),
        3 => FaultKind::Pause { machines: vec![IT] },
        4 => crash(&[another(0)]),
        5 => crash(&[IT, REST]),
        6 => apart(&[IT]),
        7 => FaultKind::Cut { from: ends(&[IT]), to: ends(&[REST]) },
        8 => FaultKind::Cut { from: ends(&[REST]), to: ends(&[IT]) },
        _ => apart(&[IT, another(0)]),
    })
}

/// Picks a random message type.
fn kind(kinds: usize, draw: &mut KeyedRng) -> MessageKindId {
    message_kind(index_below(draw, kinds))
}

/// Randomly picks a protocol event to use as a trigger, and the probability that each occurrence of the event
/// causes a fault.
fn random_trigger(randomizer: &SwarmRandomizer, draw: &mut KeyedRng) -> (Trigger, Probability) {
    let (when, percents) = match draw.below(8) {
        0 => (Trigger::Persisted, [1, 5, 20]),
        1 => (Trigger::Step(StepKind::Request), [1, 5, 20]),
        2 | 3 if !randomizer.milestones.is_empty() => {
            (pick(&randomizer.milestones, draw), [20, 50, 100])
        }
        4 | 5 => (Trigger::Step(StepKind::Message(kind(randomizer.messages, draw))), [2, 10, 50]),
        _ => (Trigger::Message(kind(randomizer.all_messages, draw)), [2, 10, 50]),
    };
    (when, Probability::from_percent(pick(&percents, draw)))
}
