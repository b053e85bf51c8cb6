//! Randomly chooses which nodes are Byzantine and how they misbehave.

use sim_core::chance::KeyedRng;
use sim_core::internal::adversary::{ByzantineAttack, ByzantineBehaviour};
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::Plan;
use sim_core::{Duration, MachineId, NodeId, NodeSet, Time};

use super::{between, drawn_fault, u32_below};
use crate::draw::{index_below, pick};
use crate::model::swarm::SwarmSettings;

impl SwarmSettings {
    /// Makes a random set of nodes Byzantine for the rest of the run. They do not need to recover, because a protocol
    /// that tolerates Byzantine nodes must make progress without their help.
    pub(super) fn draw_byzantine(&self, plan: &mut Plan, draw: &mut KeyedRng) {
        let Some(settings) = &self.corrupt else { return };
        let nodes = plan.nodes;
        let bound = settings.most_of(nodes);
        let least = settings.at_least.min(bound);
        let count = least + u32_below(draw, bound - least + 1);
        let mut honest: Vec<u32> = (0..nodes).collect();
        let mut is_collusion = false;
        for number in 0..count {
            let node = honest.swap_remove(index_below(draw, honest.len()));
            let how = match pick(&settings.how, draw) {
                _ if is_collusion => ByzantineBehaviour::FalseReplies,
                ByzantineBehaviour::Late(_) => {
                    ByzantineBehaviour::Late(between(draw, settings.late))
                }
                how => how,
            };
            // A false reply may only convince a client if every Byzantine node sends it.
            is_collusion |= number == 0 && how == ByzantineBehaviour::FalseReplies;
            // With equal probability, the Byzantine node misbehaves either towards all nodes or only towards a random
            // subset.
            let (to_some, mut some) = (draw.below(2) == 0, NodeSet::new());
            for other in (0..nodes).map(NodeId).filter(|other| other.0 != node) {
                if draw.below(2) == 0 {
                    some.insert(other);
                }
            }
            let towards = (to_some && how.has_targets() && !some.is_empty()).then_some(some);
            // An amnesia attack erases the node's data. Start it at a random time, because the node has no data to lose
            // at the start of the run.
            let at = match how {
                ByzantineBehaviour::Amnesia => Time::ZERO
                    .saturating_add(draw.between(Duration::ZERO, self.chaos.since(Time::ZERO))),
                _ => Time::ZERO,
            };
            let kind = FaultKind::Byzantine {
                machines: vec![MachineId(node)],
                attack: ByzantineAttack { how, towards },
            };
            plan.faults.push(drawn_fault(at, None, kind));
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::internal::rng::RootRngKeys;

    use super::*;
    use crate::model::swarm::ByzantineSettings;

    #[test]
    fn the_number_of_byzantine_nodes_stays_within_its_bounds() {
        let corrupt = Some(ByzantineSettings {
            at_most: vec![(4, 1), (7, 2)],
            at_least: 1,
            how: vec![ByzantineBehaviour::Mute, ByzantineBehaviour::Twins],
            late: (Duration::ZERO, Duration::ZERO),
        });
        let chaos = Time::ZERO + Duration::from_secs(20);
        let swarm = SwarmSettings { corrupt, chaos, ..SwarmSettings::calm() };
        let base = Plan::calm(7, chaos);
        let count = |seed| swarm.draw(&base, &RootRngKeys::new(seed)).faults.len();
        let counts: Vec<usize> = (0..20).map(count).collect();
        assert_eq!((counts.iter().min(), counts.iter().max()), (Some(&1), Some(&2)));
    }
}
