//! An adversarial message scheduler that keeps the nodes from ever deciding. Fischer, Lynch and Paterson (1985) proved
//! that such a schedule exists for any deterministic consensus protocol.

use sim_core::subject::{AdversarialScheduler, DueMessage};
use sim_protocol_parts::prelude::*;

use super::subject::BenOrSubject;
use super::wire::{BinaryValue, Message, Phase};
use super::{BenOrNode, quorum};

/// The schedulers that a scenario can select by name.
pub(super) const SCHEDULERS: &[AdversarialScheduler<BenOrSubject>] = &[AdversarialScheduler {
    name: "keep_undecided",
    about: "lets only one node see a majority and delays its vote, so that no node can decide",
    puts_off: keep_undecided,
}];

/// Returns whether to delay a message. In each phase, a node first receives the messages from a carefully chosen
/// quorum. All other messages are delayed until the phase is over.
///
/// The nodes form two groups according to their values. One node in the larger group, the *voter*, receives reports
/// only from its own group, and so votes for that value. All other nodes receive reports from both groups, and abstain.
/// The larger group then receives the single vote and keeps its value, because one vote is not enough to decide. The
/// smaller group does not receive the vote, and guesses. If it guesses its previous value, the round has changed
/// nothing.
fn keep_undecided(due: &DueMessage<'_, BenOrNode>) -> bool {
    let phase = match due.message {
        Message::Report { .. } => Phase::Report,
        Message::Vote { .. } => Phase::Vote,
        // Delay heartbeats, so that the other nodes suspect the sender of having crashed and do not wait for it.
        Message::Alive => return true,
        Message::Decided(_) => return false,
    };
    let has_value =
        |value: BinaryValue| move |(_, node): &(NodeId, &BenOrNode)| node.value() == Some(value);
    let size = |value: &BinaryValue| due.processes().filter(has_value(*value)).count();
    let Some(larger) = BinaryValue::BOTH.into_iter().max_by_key(size) else { return false };
    let voter = due.processes().find(has_value(larger)).map(|(node, _)| node);
    let Some((_, receiver)) = due.processes().find(|(node, _)| *node == due.to) else {
        return false;
    };
    let is_chosen = |from: NodeId, node: &BenOrNode| match phase {
        Phase::Report => (node.value() == Some(larger)) == (Some(due.to) == voter),
        Phase::Vote => (Some(from) == voter) == (receiver.value() == Some(larger)),
    };
    let priority = |(from, node): (NodeId, &BenOrNode)| (!is_chosen(from, node), from);
    let others = || due.processes().filter(|(node, _)| *node != due.to);
    let Some(own) = others().find(|(node, _)| *node == due.from).map(priority) else {
        return false;
    };
    // Add one for the receiver's own message, which cannot be delayed.
    others().filter(|other| priority(*other) < own).count() + 1 >= quorum(receiver.nodes)
}

#[cfg(test)]
mod tests {
    use sim_core::client::SingleReplyClient;
    use sim_core::internal::client::ScriptedTask;
    use sim_core::internal::plan::Plan;
    use sim_core::internal::{Simulation, SimulationSetup};
    use sim_core::protocol::Cluster;
    use sim_core::{Duration, MachineId, Time};

    use super::super::wire::Request;
    use super::super::{Config, TerminationStrategy};
    use super::*;

    /// Runs a simulation in which clients propose 0 to a bare majority of the nodes. Returns whether any node decides
    /// within half a second.
    fn decides(nodes: u32, termination: TerminationStrategy, seed: u64) -> bool {
        let ms = Duration::from_millis;
        let config = Config { termination, timeout: ms(5), ..Config::default() };
        let plan = Plan::calm(nodes, Time::ZERO + ms(500));
        let cluster = Cluster::new(vec![config; nodes as usize]);
        let mut setup =
            SimulationSetup::<BenOrNode, SingleReplyClient<BenOrNode>>::new(seed, plan, cluster);
        setup.plan.network.link.latency = (ms(1)..=ms(2)).into();
        setup.plan.network.scheduler = Some(("keep_undecided", ms(10)));
        setup.schedulers = vec![("keep_undecided", keep_undecided)];
        let proposal = |node| if node <= nodes / 2 { BinaryValue::Zero } else { BinaryValue::One };
        let lines = (0..nodes).map(|node| {
            let (at, through) = (Time::ZERO, NodeId(node));
            ScriptedTask { at, through, task: Request(proposal(node)), expect: None }
        });
        setup.script = lines.collect();
        let mut run = Simulation::new(setup);
        run.run();
        assert_eq!(run.violation(), None);
        (0..nodes)
            .any(|node| run.process(MachineId(node)).is_some_and(|node| node.decided().is_some()))
    }

    #[test]
    fn the_scheduler_prevents_decisions_without_a_termination_strategy() {
        for (nodes, seed) in [3, 5, 7].into_iter().flat_map(|nodes| (0..5).map(move |s| (nodes, s)))
        {
            assert!(!decides(nodes, TerminationStrategy::None, seed), "{nodes} nodes, seed {seed}");
            for termination in [
                TerminationStrategy::Coin,
                TerminationStrategy::Timeout,
                TerminationStrategy::Detector,
            ] {
                assert!(
                    decides(nodes, termination, seed),
                    "{termination:?}: {nodes} nodes, seed {seed}"
                );
            }
        }
    }
}
