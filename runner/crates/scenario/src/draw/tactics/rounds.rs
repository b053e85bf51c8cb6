//! The focused runs of Byzantine protocols, which divide the chaos phase into rounds with new network faults in each.
//!
//! Locks and certificates only matter if a few nodes decide, and the others go on without hearing of it. Faults at random
//! times hardly ever separate them at that step, or for long enough. The rounds follow Twins (Bano et al. 2021), but they
//! are periods of time, because the simulator does not know a protocol's views.

use std::ops::Range;

use sim_core::chance::{DelayDistribution, KeyedRng, Probability};
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::Plan;
use sim_core::internal::schedule::StepKind;
use sim_core::internal::trigger::{
    IT, MessageTampering, REST, Trigger, TriggeredAction, TriggeredFault, another,
};
use sim_core::{Duration, MachineId, NodeId, Time};

use super::{INSTANT, apart, message_kind};
use crate::draw::{ends, index_below, pick};
use crate::model::durations::percent;
use crate::model::swarm::SwarmSettings;

/// The possible lengths of a run's longest round, in percent of the latency. A round must outlast a few timeouts, whose
/// length is unknown.
const LONGEST_ROUNDS: [u64; 3] = [1_200, 2_500, 5_000];
/// Each event is compared with every trigger, so a long chaos phase gets gaps instead of more rounds.
const MAX_ROUNDS: u64 = 32;

/// What happens in each round of a run. Two of these at once stall the protocol, and find less than either.
#[derive(Clone, Copy)]
enum Disruption {
    /// A node is cut off right after a step.
    CutOff,
    /// Some kinds of messages are mostly lost or late.
    Losses,
    /// The cluster is split again, with the twins on different sides.
    Split,
}

/// What the rounds of a run may use.
pub(super) struct Rounds<'a> {
    pub(super) swarm: &'a SwarmSettings,
    pub(super) latency: Duration,
    /// The number of kinds of messages, without and with those of embedded protocols.
    pub(super) messages: (usize, usize),
}

/// Favours the smallest cluster and a reliable network, in which the fewest nodes have to be in the right state at once.
pub(super) fn simplify(swarm: &mut SwarmSettings, draw: &mut KeyedRng) {
    if draw.below(2) == 0 {
        swarm.node_count.sort_unstable();
        swarm.node_count.truncate(1);
    }
    if draw.below(2) == 0 {
        (swarm.latency, swarm.loss, swarm.duplicate, swarm.reorder) = (None, None, None, None);
    }
}

impl Rounds<'_> {
    /// Adds the triggers of all rounds, which end with the chaos phase.
    pub(super) fn add(&self, plan: &mut Plan, draw: &mut KeyedRng) {
        use Disruption::{CutOff, Losses, Split};
        if plan.nodes < 2 {
            return;
        }
        let disruption = match pick(&[CutOff, CutOff, Losses, Split], draw) {
            Losses if self.swarm.loss.is_none() => CutOff,
            Split if plan.clients.count == 0 => CutOff,
            disruption => disruption,
        };
        let has_restarts = draw.below(2) == 0;
        let longest = percent(self.latency, pick(&LONGEST_ROUNDS, draw));
        let longest = if matches!(disruption, Split) { percent(longest, 50) } else { longest };
        let spacing = Duration::from_nanos(plan.chaos.as_nanos().div_ceil(MAX_ROUNDS));
        let mut start = Time::ZERO;
        while start < plan.chaos {
            let length = draw.between(percent(longest, 25), longest).max(INSTANT);
            let round = start..start.saturating_add(length).min(plan.chaos);
            let step = self.step(plan.nodes, draw);
            let mut triggers = match disruption {
                CutOff => vec![step.inject(self.cut_off(plan, draw), length, &round)],
                Losses => self.losses(&round, plan.chaos, draw),
                Split => vec![FIRST_REQUEST.inject(split(plan, draw), length, &round)],
            };
            if has_restarts && draw.below(4) > 0 {
                // The other nodes must remember what they have voted for.
                let machines = if draw.below(4) == 0 { vec![IT, REST] } else { vec![REST] };
                let down = draw.between(percent(self.latency, 5), self.latency).max(INSTANT);
                let crash = FaultKind::Crash { machines, mid_step: false };
                triggers.push(step.inject(crash, down, &round));
            }
            plan.triggers.append(&mut triggers);
            start = start.saturating_add(length.max(spacing));
        }
    }

    /// Draws one of the first sends, receipts or syncs of a round. Any of them may be the one that decides.
    fn step(&self, nodes: u32, draw: &mut KeyedRng) -> Step {
        let (own, all) = self.messages;
        let when = match draw.below(8) {
            0 => Trigger::Persisted,
            1 | 2 => Trigger::Step(StepKind::Message(message_kind(index_below(draw, own)))),
            _ => Trigger::Message(message_kind(index_below(draw, all))),
        };
        Step { when, nth: 1 + draw.below(3 * u64::from(nodes)) }
    }

    fn cut_off(&self, plan: &Plan, draw: &mut KeyedRng) -> FaultKind {
        let has_company = draw.below(5) == 0 && plan.nodes > 2;
        let side = if has_company { vec![IT, another(0)] } else { vec![IT] };
        match draw.below(3) == 0 && self.swarm.clog.is_some() {
            true => FaultKind::Clog { from: ends(&side), to: ends(&[REST]) },
            false => apart(&side),
        }
    }

    /// Tampers with each kind of message in a quarter of the rounds. Where all nodes vote to all, cutting one off comes too
    /// late, because the others are about to receive the same votes.
    fn losses(&self, round: &Range<Time>, chaos: Time, draw: &mut KeyedRng) -> Vec<TriggeredFault> {
        // The last delayed message arrives before the chaos phase ends.
        let to = round.end.since(round.start).min(chaos.since(round.end));
        let may_delay = self.swarm.reorder.is_some() && self.swarm.clog.is_some() && to > INSTANT;
        let mut triggers = Vec::new();
        for kind in (0..self.messages.1).map(message_kind) {
            if draw.below(4) > 0 {
                continue;
            }
            let tampering = match draw.below(3) == 0 && may_delay {
                true => MessageTampering::Delay(DelayDistribution::Uniform { from: INSTANT, to }),
                false => MessageTampering::Drop,
            };
            let action = TriggeredAction::Tamper(tampering);
            triggers.push(TriggeredFault {
                from: round.start,
                chance: Probability::from_percent(pick(&[50, 75, 100], draw)),
                ..TriggeredFault::set(Trigger::Message(kind), action, round.end)
            });
        }
        triggers
    }
}

/// One occurrence of an event in a round. All triggers that wait for it fire together, and for the same node.
struct Step {
    when: Trigger,
    nth: u64,
}

/// Clients keep sending requests while a cluster is stalled, so this comes early in every round.
const FIRST_REQUEST: Step = Step { when: Trigger::Step(StepKind::Request), nth: 1 };

impl Step {
    /// Returns a trigger whose fault ends after `length`, or else with the round.
    fn inject(&self, kind: FaultKind, length: Duration, round: &Range<Time>) -> TriggeredFault {
        TriggeredFault {
            nth: Some(self.nth),
            from: round.start,
            lasting: Some(length.min(round.end.since(round.start)).into()),
            ..TriggeredFault::set(self.when.clone(), TriggeredAction::Fault(kind), round.end)
        }
    }
}

/// Separates the first process of each node that has a twin, and up to half of the other nodes, from the rest. A scenario
/// cannot name a twin, but the `rest` of a triggered fault includes it.
fn split(plan: &Plan, draw: &mut KeyedRng) -> FaultKind {
    let has_twin = |machine: &MachineId| plan.twins.contains(&NodeId(machine.0));
    let (mut side, mut single): (Vec<_>, Vec<_>) =
        (0..plan.nodes).map(MachineId).partition(has_twin);
    for _ in 0..index_below(draw, (single.len() / 2).max(1)) {
        side.push(single.swap_remove(index_below(draw, single.len())));
    }
    side.sort_unstable();
    side.insert(0, IT);
    apart(&side)
}

#[cfg(test)]
mod tests {
    use sim_core::internal::fault::FaultCategory;
    use sim_core::internal::rng::RngKey;

    use super::*;

    fn drawn(swarm: &SwarmSettings, chaos: Duration, key: u64) -> Plan {
        let mut plan = Plan { chaos: Time::ZERO + chaos, ..Plan::calm(4, Time::MAX) };
        plan.clients.count = 1;
        let rounds = Rounds { swarm, latency: Duration::from_millis(50), messages: (3, 5) };
        rounds.add(&mut plan, &mut RngKey::new(key).draw());
        plan
    }

    fn lossy() -> SwarmSettings {
        let loss = Some((Probability::NEVER, Probability::ALWAYS));
        SwarmSettings { loss, ..SwarmSettings::calm() }
    }

    #[test]
    fn every_fault_fits_in_its_round_and_the_rounds_are_bounded() {
        for (key, seconds) in (0..100).zip([1, 5, 3_600].into_iter().cycle()) {
            let plan = drawn(&lossy(), Duration::from_secs(seconds), key);
            for trigger in &plan.triggers {
                let length = trigger.lasting.map_or(INSTANT, DelayDistribution::longest);
                assert!(trigger.from + length <= trigger.until && trigger.until <= plan.chaos);
                assert_eq!(trigger.kind().is_some(), trigger.lasting.is_some());
            }
            let mut starts = Vec::from_iter(plan.triggers.iter().map(|trigger| trigger.from));
            starts.dedup();
            assert!(starts.len() as u64 <= MAX_ROUNDS);
        }
    }

    #[test]
    fn messages_are_only_lost_or_held_if_the_swarm_allows_it() {
        use FaultCategory::{Crash, Drop, Partition};
        let categories = |swarm: &SwarmSettings| {
            let plans = (0..100).map(|key| drawn(swarm, Duration::from_secs(5), key));
            let triggers = plans.flat_map(|plan| plan.triggers);
            let all =
                std::collections::BTreeSet::from_iter(triggers.map(|it| it.action.category()));
            Vec::from_iter(all)
        };
        assert_eq!(categories(&SwarmSettings::calm()), [Partition, Crash]);
        assert_eq!(categories(&lossy()), [Partition, Crash, Drop]);
    }

    #[test]
    fn a_split_leaves_the_twin_to_the_rest() {
        let plan = Plan { twins: vec![NodeId(2)], ..Plan::calm(4, Time::MAX) };
        assert_eq!(split(&plan, &mut RngKey::new(0).draw()), apart(&[IT, MachineId(2)]));
    }
}
