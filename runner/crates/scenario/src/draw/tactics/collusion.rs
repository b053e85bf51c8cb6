//! Byzantine nodes that act together, and combine several behaviours.
//!
//! An attack needs particular behaviours, often from all Byzantine nodes. If each node draws one behaviour of ten, few
//! runs have the right one, and none has two.

use sim_core::chance::KeyedRng;
use sim_core::internal::adversary::{ByzantineAttack, ByzantineBehaviour};
use sim_core::internal::fault::FaultKind;
use sim_core::{MachineId, NodeId, NodeSet, Time};

use crate::draw::{Case, index_below};
use crate::model::swarm::ByzantineSettings;

/// Returns the percentage of runs that have a behaviour. Twins and forgeries send messages that honest nodes accept, whereas
/// the other behaviours mostly keep the node from taking part. The faults of the network already lose and delay messages.
const fn share(how: ByzantineBehaviour) -> u64 {
    use ByzantineBehaviour::{
        Amnesia, Equivocate, FalseReplies, Forge, Late, Mute, Parrot, Replay, Twins,
    };
    match how {
        Forge(_) => 45,
        Twins => 35,
        Equivocate | FalseReplies | Parrot | Replay => 10,
        Amnesia | Late(_) | Mute => 0,
    }
}

/// Whether the settings have a behaviour that can be combined.
pub(super) fn is_possible(settings: &ByzantineSettings) -> bool {
    settings.how.iter().any(|how| share(*how) > 0)
}

/// Makes as many nodes Byzantine as the settings allow, for the whole run. This must be [possible](is_possible).
pub(super) fn add(settings: &ByzantineSettings, run: &mut Case, draw: &mut KeyedRng) {
    let nodes = run.plan.nodes;
    let mut honest = Vec::from_iter((0..nodes).map(NodeId));
    let mut machines = Vec::new();
    for _ in 0..settings.most_of(nodes) {
        machines.push(MachineId(honest.swap_remove(index_below(draw, honest.len())).0));
    }
    machines.sort_unstable();
    let mut behaviours = Vec::new();
    while behaviours.is_empty() && !machines.is_empty() {
        behaviours.extend(settings.how.iter().copied().filter(|how| draw.below(100) < share(*how)));
    }
    for how in behaviours {
        let some: NodeSet = honest.iter().copied().filter(|_| draw.below(2) == 0).collect();
        let is_selective = draw.below(4) == 0 && how.has_targets();
        let towards = (is_selective && !some.is_empty()).then_some(some);
        let attack = ByzantineAttack { how, towards };
        run.add(Time::ZERO, None, FaultKind::Byzantine { machines: machines.clone(), attack });
    }
    run.plan.sort_faults();
    run.plan.add_twin_machines();
}
