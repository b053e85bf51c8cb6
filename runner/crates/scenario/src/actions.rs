//! Schedules operators' actions, such as a compaction or a graceful restart.
//!
//! An action is a scripted request through the node that it affects, so it has an outcome, and traces and `sim shrink`
//! need nothing special for it. For liveness it counts as a fault: time limits begin after the last action.

use sim_core::client::ScriptedTask;
use sim_core::engine::TaskId;
use sim_core::hash::content;
use sim_core::id::{MachineId, NodeId};
use sim_core::rng::RootRngKeys;
use sim_core::subject::Disruption;
use sim_core::swarm::Span;
use sim_core::time::{Duration, Time};
use sim_core::world::EnvironmentSettings;

use crate::CompiledScenario;
use crate::tactics::GeneratedRequest;

/// The actions of a scenario.
#[derive(Clone, Default, Debug)]
pub(crate) struct Actions {
    /// The actions under `script`.
    pub(crate) scripted: Vec<(Time, Disruption)>,
    pub(crate) random: Vec<RandomAction>,
    /// The time that the cluster gets to start before the first random action.
    pub(crate) startup: Duration,
}

/// An entry of `swarm.faults.actions`.
#[derive(Clone, Debug)]
pub(crate) struct RandomAction {
    pub(crate) name: &'static str,
    pub(crate) task: TaskId,
    pub(crate) disruption: Disruption,
    /// The time from one start to the next.
    pub(crate) every: Span<Duration>,
    pub(crate) target: Target,
}

/// How a random action chooses its node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Target {
    Any,
    /// The same node throughout a run.
    One,
    /// Each node in turn.
    Rolling,
}

/// Returns when an action is over, and its request has been answered or has timed out.
pub(crate) fn end_of(at: Time, disruption: Disruption, world: &EnvironmentSettings) -> Time {
    at.saturating_add(disruption.lasting.max(world.clients.timeout))
}

impl CompiledScenario {
    fn draw_actions(
        &self,
        world: &EnvironmentSettings,
        seed: u64,
    ) -> Vec<(Time, NodeId, &RandomAction)> {
        let mut drawn = Vec::new();
        let Some(swarm) = &self.outline.swarm else { return drawn };
        // A scripted action may have extended the world's fault phase.
        let chaos = world.chaos.min(self.outline.world.chaos);
        for action in &self.actions.random {
            let nodes = (0..world.nodes).filter(|node| !self.spared.contains(&MachineId(*node)));
            let nodes: Vec<NodeId> = nodes.map(NodeId).collect();
            let mut draw =
                RootRngKeys::new(seed).nemesis.about(content(&("action", action.name))).draw();
            if nodes.is_empty() || !draw.chance(swarm.keep_each) {
                continue;
            }
            let (shortest, longest) = action.every;
            let mut turn = draw.below(nodes.len() as u64) as usize;
            let first = self.actions.startup.saturating_add(draw.between(Duration::ZERO, longest));
            let mut at = Time::ZERO.saturating_add(first);
            while end_of(at, action.disruption, world) <= chaos {
                drawn.push((at, nodes[turn], action));
                at = at.saturating_add(draw.between(shortest, longest));
                turn = match action.target {
                    Target::Any => draw.below(nodes.len() as u64) as usize,
                    Target::One => turn,
                    Target::Rolling => (turn + 1) % nodes.len(),
                };
            }
        }
        drawn.sort_by_key(|(at, ..)| *at);
        drawn
    }

    pub(crate) fn random_actions(
        &self,
        world: &EnvironmentSettings,
        seed: u64,
    ) -> impl Iterator<Item = GeneratedRequest<'_>> {
        self.draw_actions(world, seed).into_iter().map(|(at, through, action)| {
            (ScriptedTask { at, through, task: action.task, expect: None }, action.name)
        })
    }

    /// Returns when the last action of a run is over, and whether any does permanent damage.
    pub(crate) fn disruption(&self, world: &EnvironmentSettings, seed: u64) -> (Time, bool) {
        let drawn =
            self.draw_actions(world, seed).into_iter().map(|(at, _, it)| (at, it.disruption));
        let all = drawn.chain(self.actions.scripted.iter().copied());
        all.fold((Time::ZERO, false), |(end, is_permanent), (at, next)| {
            (end.max(end_of(at, next, world)).min(world.end), is_permanent || next.is_permanent)
        })
    }
}
