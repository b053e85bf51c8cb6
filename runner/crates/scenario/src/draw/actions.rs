//! Schedules operators' actions, such as a compaction or a graceful restart.
//!
//! An action reaches its node as a scripted request, so that it has an outcome. Time limits for liveness
//! begin after the last action.

use std::collections::BTreeMap;

use sim_core::internal::client::ScriptedTask;
use sim_core::internal::fault::FaultOrigin;
use sim_core::internal::hash::content;
use sim_core::internal::id::TaskId;
use sim_core::internal::plan::Plan;
use sim_core::internal::subject::Disruption;
use sim_core::{Duration, MachineId, NodeId, Time};

use super::{Case, GeneratedRequest, Inputs};
use crate::model::swarm::{Span, SwarmSettings};

/// An operator's action in a run. The engine only sees its request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PlannedAction {
    /// When the request is sent.
    pub at: Time,
    /// The name under which the config declares the action.
    pub name: &'static str,
    /// The affected machine, or `None` if a workload client chooses it.
    pub machine: Option<MachineId>,
    /// Where the action came from.
    pub origin: FaultOrigin,
}

/// The actions of a scenario.
#[derive(Clone, Default, Debug)]
pub(crate) struct Actions {
    /// The actions that the configs define.
    pub(crate) declared: BTreeMap<&'static str, Disruption>,
    pub(crate) random: Vec<RandomAction>,
    /// The time that the cluster gets to start before the first random action.
    pub(crate) startup: Duration,
}

/// An entry of `swarm.faults.actions`.
#[derive(Clone, Debug)]
pub(crate) struct RandomAction {
    pub(crate) name: &'static str,
    pub(crate) task: TaskId,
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
pub(crate) fn end_of(at: Time, disruption: Disruption, plan: &Plan) -> Time {
    at.saturating_add(disruption.lasting.max(plan.clients.timeout))
}

pub(super) fn add(inputs: &Inputs<'_>, swarm: &SwarmSettings, run: &mut Case) {
    let (scenario, plan) = (inputs.scenario, &run.plan);
    let actions = &scenario.generators.actions;
    let chaos = plan.chaos.min(scenario.settings.plan.chaos);
    let mut drawn = Vec::new();
    for action in &actions.random {
        let nodes = (0..plan.nodes).filter(|node| !scenario.spared.contains(&MachineId(*node)));
        let nodes: Vec<MachineId> = nodes.map(MachineId).collect();
        let mut draw = inputs.keys().nemesis.about(content(&("action", action.name))).draw();
        if nodes.is_empty() || !draw.chance(swarm.enable_chance) {
            continue;
        }
        let (shortest, longest) = action.every;
        let mut turn = draw.below(nodes.len() as u64) as usize;
        let first = actions.startup.saturating_add(draw.between(Duration::ZERO, longest));
        let mut at = Time::ZERO.saturating_add(first);
        while end_of(at, actions.declared[action.name], plan) <= chaos {
            drawn.push((at, nodes[turn], action.name));
            at = at.saturating_add(draw.between(shortest, longest));
            turn = match action.target {
                Target::Any => draw.below(nodes.len() as u64) as usize,
                Target::One => turn,
                Target::Rolling => (turn + 1) % nodes.len(),
            };
        }
    }
    drawn.sort_by_key(|(at, ..)| *at);
    for (at, machine, name) in drawn {
        run.actions.push(PlannedAction { at, name, machine: Some(machine), origin: run.origin });
    }
}

/// Extends the fault phase to the end of the last action. After permanent damage, a run need not make progress at all.
pub(super) fn allow_for_recovery(inputs: &Inputs<'_>, run: &mut Case) {
    let (end, is_permanent) = inputs.scenario.generators.actions.disruption(run);
    run.plan.chaos = run.plan.chaos.max(end);
    run.plan.safety_only |= is_permanent;
}

impl Actions {
    /// Returns the request for a drawn action.
    pub(super) fn request(&self, action: &PlannedAction) -> GeneratedRequest<'static> {
        let PlannedAction { at, name, machine, .. } = *action;
        let action = self.random.iter().find(|action| action.name == name);
        let task = action.expect("only random actions are drawn").task;
        let through = NodeId(machine.expect("a drawn action has a machine").0);
        (ScriptedTask { at, through, task, expect: None }, name)
    }

    /// Returns when the last action of a run is over, and whether any does permanent damage.
    pub(crate) fn disruption(&self, run: &Case) -> (Time, bool) {
        let (mut end, mut is_permanent) = (Time::ZERO, false);
        for action in &run.actions {
            let disruption = self.declared[action.name];
            end = end.max(end_of(action.at, disruption, &run.plan));
            is_permanent |= disruption.is_permanent;
        }
        (end.min(run.plan.end), is_permanent)
    }
}
