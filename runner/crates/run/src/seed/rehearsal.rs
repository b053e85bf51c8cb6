//! Runs a seed without faults, to find out when its system is serving and what each node does during a request.

use std::ops::Range;
use std::sync::Arc;

use sim_core::internal::ProcessStatus;
use sim_core::internal::engine::Simulator;
use sim_core::internal::timing::{EffectClass, TimingLog};
use sim_core::{Duration, MachineId, NodeId, Time};
use sim_probe::server::ServerState;
use sim_scenario::each::{NodePresence, NodeTraits, ObservedNode, Rehearsal};

use crate::ending::EndingRule;
use crate::scenario::machines::Machines;
use crate::scenario::{RunSetup, RunnableScenario, startup};

impl RunnableScenario {
    /// Runs a seed until the end of `period`, and observes its nodes during it.
    /// No property is checked, because the first row of the table does that.
    pub fn rehearse(&self, seed: u64, period: Range<Time>) -> Rehearsal {
        let survey = |setup: &mut RunSetup| {
            setup.cutoff = period.end;
            let mut timing = sim_scenario::empty_timing(&self.metadata);
            timing.survey_from = Some(period.start);
            setup.inputs.plan.timing = Some(Arc::new(timing));
            EndingRule::of(self, setup, Time::MAX)
        };
        self.run_unchecked(seed, survey, |run, ending| {
            let is_linux = self.scenario.kind().is_linux();
            let machines = run.continuation().filter(|_| is_linux).map(|run| Machines::of(run));
            let (machines, run) = (machines.unwrap_or_default(), &*run);
            let log = run.timing().expect("the run has a survey");
            let slowest = slowest_request(run, period.start);
            let observed = |node: NodeId| {
                let machine = MachineId(node.0);
                let effects = log.effects.iter().filter(|(_, own, _)| *own == machine);
                let effects = Vec::from_iter(effects.map(|(time, _, class)| (*time, *class)));
                let role =
                    log.roles.get(node.index()).copied().unwrap_or_else(|| run.role(machine));
                let message = effects.iter().find(|(_, class)| *class == EffectClass::Message);
                let traits = machines.report(node).map(|report| report.traits).unwrap_or_default();
                ObservedNode {
                    first_message: message.map(|(time, ..)| *time),
                    traits: NodeTraits {
                        is_smoke_tester: traits.has_smoke_test && traits.only_tests,
                        has_drivers: traits.has_drivers,
                        has_dependants: traits.has_dependants,
                        spare_address: traits.spare_address,
                    },
                    effects: effects.iter().map(|(_, class)| *class).collect(),
                    of_first_request: count_of_first_request(&effects, log, slowest),
                    role: role.unwrap_or_default(),
                    presence: match machines.report(node).map(|report| report.server.state) {
                        _ if run.status(machine) != ProcessStatus::Up => NodePresence::Nothing,
                        Some(ServerState::Completed) => NodePresence::Nothing,
                        Some(ServerState::Absent) | None => NodePresence::Process,
                        Some(_) => NodePresence::Server,
                    },
                    may_be_lost_from: ending.as_ref().and_then(|rule| rule.earliest_loss(node)),
                }
            };
            Rehearsal {
                period: period.clone(),
                has_stopped: run.violation().is_some(),
                smoke_length: machines.load().and_then(|load| load.smoke_length),
                serving: startup::serving(run).unwrap_or(Time::ZERO),
                nodes: (0..run.plan().nodes).map(NodeId).map(observed).collect(),
            }
        })
    }
}

/// Returns the longest time that a client's request took from `from` on.
fn slowest_request(run: &dyn Simulator, from: Time) -> Duration {
    let mut slowest = Duration::ZERO;
    run.operations(&mut |operation| {
        if let Some(ended) = operation.ended.filter(|_| operation.invoked.time >= from) {
            slowest = slowest.max(ended.time.since(operation.invoked.time));
        }
    });
    slowest
}

/// Counts a node's effects up to the end of the first request in which it writes. If it never does, the first that reaches it
/// counts. The node may go on working after the reply, so a request lasts until the next one begins.
fn count_of_first_request(
    effects: &[(Time, EffectClass)],
    log: &TimingLog,
    slowest: Duration,
) -> usize {
    let write = effects.iter().find(|(_, class)| *class == EffectClass::Write);
    let Some(&(first, _)) = write.or_else(|| effects.first()) else { return 0 };
    let next = log.requests.iter().copied().find(|start| *start > first).unwrap_or(Time::MAX);
    effects.partition_point(|(time, _)| *time < next || *time <= first + slowest)
}
