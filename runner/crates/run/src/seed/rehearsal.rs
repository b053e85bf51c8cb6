//! Runs a seed without faults, to find out when its system is serving and what each node does during a request. Also
//! runs one with a restart, to find out what the node does during that.

use std::ops::Range;
use std::sync::Arc;

use sim_core::internal::ProcessStatus;
use sim_core::internal::engine::Simulator;
use sim_core::internal::timing::{EffectClass, TimingLog};
use sim_core::{Duration, MachineId, NodeId, Time};
use sim_probe::server::ServerState;
use sim_probe::test_load::SmokeOutcome;
use sim_scenario::each::{NodePresence, NodeTraits, ObservedNode, Rehearsal};

use crate::ending::EndingRule;
use crate::process::watch;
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
                let traits =
                    machines.report(node).map(|report| report.traits.clone()).unwrap_or_default();
                ObservedNode {
                    first_message: message.map(|(time, ..)| *time),
                    traits: NodeTraits {
                        is_smoke_tester: traits.has_smoke_test && traits.only_tests,
                        has_drivers: traits.has_drivers,
                        has_dependants: traits.has_dependants,
                        early_dependants: traits.early_dependants,
                        skipped_dependencies: traits.skipped_dependencies,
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

    /// Runs a seed without the faults that wait for an effect, and returns the effects of a Linux node from its restart at
    /// the beginning of `period` until it serves again.
    pub fn rehearse_restart(
        &self,
        seed: u64,
        node: NodeId,
        period: &Range<Time>,
    ) -> Vec<EffectClass> {
        let survey = |setup: &mut RunSetup| {
            setup.cutoff = period.end;
            let plan = &mut setup.inputs.plan;
            let timing = Arc::make_mut(plan.timing.as_mut().expect("the row waits for an effect"));
            timing.triggers.clear();
            (timing.survey_from, timing.early_end) = (Some(period.start), None);
            plan.triggers.clear();
        };
        self.start(&mut self.simulator(), seed, survey, |run, ()| {
            let machines = run.continuation().map(|run| Machines::of(run)).unwrap_or_default();
            // This records when each server becomes ready.
            let finish_event = |now| machines.finish_event(now);
            watch::session(run, |run| watch::resume_until(run, &|| false, Some(&finish_event)));
            let log = run.timing().expect("the run has a survey");
            let effects = log.effects.iter().filter(|(_, own, _)| *own == MachineId(node.0));
            let effects = Vec::from_iter(effects.map(|(time, _, class)| (*time, *class)));
            let ready = machines.report(node).and_then(|report| report.server.ready_since);
            let end = first_service(&machines, &effects).or(ready).unwrap_or(period.end);
            effects.into_iter().filter(|(time, _)| *time <= end).map(|(_, class)| class).collect()
        })
    }
}

/// Returns when a node with these effects began to serve a smoke test. Its readiness says less: a service may listen before it
/// has migrated its data, and its first health check may come long after that.
fn first_service(machines: &Machines, effects: &[(Time, EffectClass)]) -> Option<Time> {
    let load = machines.load()?;
    let mut passes = load.smoke_runs.iter().filter_map(|run| match run.end? {
        (ended, SmokeOutcome::Passed) => Some(run.started..ended),
        _ => None,
    });
    let usual = passes.clone().map(|pass| pass.end.since(pass.start)).min()?;
    let has_message = |pass: &Range<Time>| {
        effects.iter().any(|(time, class)| *class == EffectClass::Message && pass.contains(time))
    };
    // The test may have waited for the start, so only its usual length counts as service.
    passes.find(has_message).map(|pass| pass.end - usual)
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
