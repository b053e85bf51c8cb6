//! An adversarial scheduler that prevents any decision, as Fischer, Lynch and Paterson (1985) proved to be possible.

use sim_core::scheduler::Due;
use sim_core::subject::Scheduler;
use sim_protocol_parts::prelude::*;

use super::subject::BinaryConsensus;
use super::wire::{Message, Phase, Value};
use super::{BenOr, quorum};

/// The schedulers that a scenario can select by name.
pub(super) const SCHEDULERS: &[Scheduler<BinaryConsensus>] = &[Scheduler {
    name: "keep_undecided",
    about: "lets only one node see a majority and delays its vote, so that no node can decide",
    puts_off: keep_undecided,
}];

/// Lets each node receive the messages of a chosen quorum, and delays the others until the phase is
/// over.
///
/// The nodes form two groups according to their values. One node in the larger group, the *voter*, receives reports
/// only from its own group, and so votes for that value. All other nodes receive reports from both groups, and abstain.
/// The larger group then receives the single vote and keeps its value, because one vote is not enough to decide. The
/// smaller group does not receive the vote, and guesses. If it guesses its previous value, the round has changed
/// nothing.
fn keep_undecided(due: &Due<'_, BenOr>) -> bool {
    let phase = match due.message {
        Message::Report { .. } => Phase::Report,
        Message::Vote { .. } => Phase::Vote,
        // Delay heartbeats, so that their sender is suspected and no node waits for it.
        Message::Alive => return true,
        Message::Decided(_) => return false,
    };
    let of = |value: Value| move |(_, node): &(NodeId, &BenOr)| node.value() == Some(value);
    let size = |value: &Value| due.processes().filter(of(*value)).count();
    let Some(larger) = Value::BOTH.into_iter().max_by_key(size) else { return false };
    let voter = due.processes().find(of(larger)).map(|(node, _)| node);
    let Some((_, receiver)) = due.processes().find(|(node, _)| *node == due.to) else {
        return false;
    };
    let is_chosen = |from: NodeId, node: &BenOr| match phase {
        Phase::Report => (node.value() == Some(larger)) == (Some(due.to) == voter),
        Phase::Vote => (Some(from) == voter) == (receiver.value() == Some(larger)),
    };
    let place = |(from, node): (NodeId, &BenOr)| (!is_chosen(from, node), from);
    let others = || due.processes().filter(|(node, _)| *node != due.to);
    let Some(own) = others().find(|(node, _)| *node == due.from).map(place) else { return false };
    // Add one for the receiver's own message, which cannot be delayed.
    others().filter(|other| place(*other) < own).count() + 1 >= quorum(receiver.nodes)
}

#[cfg(test)]
mod tests {
    use sim_core::client::{OneReply, Scripted};
    use sim_core::protocol::Cluster;
    use sim_core::world::World;
    use sim_core::{Duration, Seat, Setup, Simulation, Time};

    use super::super::wire::Request;
    use super::super::{Config, Escape};
    use super::*;

    /// Returns whether any node decides within half a second, when clients propose 0 to a bare majority of the nodes.
    fn decides(nodes: u32, escape: Escape, seed: u64) -> bool {
        let ms = Duration::from_millis;
        let config = Config { escape, timeout: ms(5), ..Config::default() };
        let world = World::calm(nodes, Time::ZERO + ms(500));
        let cluster = Cluster::new(vec![config; nodes as usize]);
        let mut setup = Setup::<BenOr, OneReply<BenOr>>::new(seed, world, cluster);
        setup.world.network.link.latency = (ms(1)..=ms(2)).into();
        setup.world.network.scheduler = Some(("keep_undecided", ms(10)));
        setup.schedulers = vec![("keep_undecided", keep_undecided)];
        let proposal = |node| if node <= nodes / 2 { Value::Zero } else { Value::One };
        let lines = (0..nodes).map(|node| {
            let (at, through) = (Time::ZERO, NodeId(node));
            Scripted { at, through, task: Request(proposal(node)), expect: None }
        });
        setup.script = lines.collect();
        let mut run = Simulation::new(setup);
        run.run();
        assert_eq!(run.violation(), None);
        (0..nodes).any(|node| run.process(Seat(node)).is_some_and(|node| node.decided().is_some()))
    }

    #[test]
    fn it_prevents_decisions_for_any_number_of_nodes_unless_there_is_an_escape() {
        for (nodes, seed) in [3, 5, 7].into_iter().flat_map(|nodes| (0..5).map(move |s| (nodes, s)))
        {
            assert!(!decides(nodes, Escape::None, seed), "{nodes} nodes, seed {seed}");
            for escape in [Escape::Coin, Escape::Timeout, Escape::Detector] {
                assert!(decides(nodes, escape, seed), "{escape:?}: {nodes} nodes, seed {seed}");
            }
        }
    }
}
