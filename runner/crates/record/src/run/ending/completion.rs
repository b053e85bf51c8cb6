//! Waits for the programs that get no requests to finish, or to show that they are still making progress.
//!
//! From the outside, a program that polls for something that never happens looks exactly like one that works silently.
//! Unless the scenario names the line to wait for, a program that shows neither is therefore not blamed, but its run is
//! not a pass either.

use std::collections::BTreeMap;

use sim_core::engine::Continuation;
use sim_core::{Duration, NodeId};
use sim_probe::programs::{LONGEST_SLEEP, Program, Programs, Role, State};
use sim_probe::work;
use sim_text::names::NodeNames;

use super::cluster::ClusterState;
use super::prober::{Prober, Stopped};
use super::problem::Symptom;
use super::{Ending, EndingRemark, EndingRule, control};
use crate::run::runnable::RunnableScenario;

/// Sleeping costs nothing to simulate, so once the limit has passed, the wait continues for this many events. A program
/// that polls uses all of them in every run, and each can start a process.
const EXTRA_EVENTS: u64 = 100;
/// How often that longer wait checks whether any program can still wake up.
const WAKE_UP_CHECK_INTERVAL: Duration = Duration::from_secs(10);

/// A program that has neither finished nor shown progress.
pub(super) struct Unfinished {
    node: NodeId,
    role: Role,
    state: State,
    /// Whether a crash ended the program, so that a control run had to show what it would have done.
    was_interrupted: bool,
}

/// A workload that had been silent for unusually long when a crash ended it.
#[derive(Clone, Copy)]
pub(super) struct InterruptedWorkload {
    node: NodeId,
    /// The number of the last step of its machine before the crash.
    last_step: u64,
}

/// Identifies the programs to wait for, each with the number of the step after which its progress counts.
struct Awaited(BTreeMap<NodeId, u64>);

impl Awaited {
    fn from_now(cluster: &ClusterState, rule: &EndingRule) -> Self {
        let is_awaited = |node: &NodeId| cluster.can_work(*node) && !rule.ignored.contains(node);
        Self(with_programs(|programs| {
            let steps = programs.iter().map(|(node, program)| (node, program.steps));
            steps.filter(|(node, _)| is_awaited(node)).collect()
        }))
    }

    /// Returns a program that keeps the run from passing. One that has ended comes first, and a server last.
    fn unfinished(&self) -> Option<Unfinished> {
        with_programs(|programs| {
            let all = || {
                self.0.iter().filter_map(|(node, step)| {
                    programs.get(*node).map(|it| (*node, it, it.last_progress > *step))
                })
            };
            let shows_that_system_works = |(_, it, has_progressed): (_, &Program, bool)| {
                let has_finished = it.state == State::Finished && it.role != Role::Server;
                it.has_sent && (has_progressed || has_finished)
            };
            let are_servers_excused = all().any(shows_that_system_works);
            let pending = all().filter(|(_, it, has_progressed)| match it.state {
                State::Finished => false,
                State::Unfinished if it.role == Role::Server && are_servers_excused => false,
                State::Unfinished => !has_progressed,
                _ => true,
            });
            let (node, Program { role, state, .. }, _) = pending.min_by_key(|(_, it, _)| {
                (it.state == State::Unfinished, it.role == Role::Server)
            })?;
            Some(Unfinished { node, role: *role, state: state.clone(), was_interrupted: false })
        })
    }

    /// Whether waiting any longer can change the result.
    fn is_undecided(&self) -> bool {
        self.unfinished().is_some_and(|it| it.state == State::Unfinished)
    }

    fn wait(&self, prober: &mut Prober<'_>) -> Result<Option<Unfinished>, Stopped> {
        with_programs(|programs| programs.are_awaited = true);
        prober.run_while(prober.patience(), |_| self.is_undecided())?;
        let last_event = prober.run.counters().events + EXTRA_EVENTS;
        let last_time = prober.run.now().saturating_add(LONGEST_SLEEP);
        let goes_on =
            |run: &dyn Continuation| run.counters().events < last_event && self.is_undecided();
        while goes_on(prober.run)
            && prober.run.now() < last_time
            && with_programs(|programs| programs.iter().any(|(_, it)| it.has_timer))
        {
            prober.run_while(WAKE_UP_CHECK_INTERVAL, goes_on)?;
        }
        Ok(self.unfinished())
    }
}

fn with_programs<T: Default>(access: impl FnOnce(&mut Programs) -> T) -> T {
    work::access(|run| access(&mut run.programs)).unwrap_or_default()
}

impl Ending<'_> {
    pub(super) fn await_completion(&mut self) -> Result<(), Stopped> {
        if self.findings.stuck.is_some() || self.findings.loss.is_some() || self.rule.may_be_stuck {
            return Ok(());
        }
        let cluster = ClusterState::of(self.prober.run, self.rule);
        if Awaited::from_now(&cluster, self.rule).unfinished().is_some() {
            // A program may be waiting for a node that is down or cut off.
            self.prober.end_all_faults(self.rule)?;
            let cluster = ClusterState::of(self.prober.run, self.rule);
            if let Some(symptom) = self.await_readiness(&cluster.core)? {
                self.blame(symptom, &cluster);
                return Ok(());
            }
            match Awaited::from_now(&cluster, self.rule).wait(&mut self.prober)? {
                Some(Unfinished {
                    node,
                    role: Role::LogsProgress,
                    state: State::Unfinished,
                    ..
                }) => {
                    let log = with_programs(|it| it.get(node).map(|program| program.log.clone()));
                    let state = format!(
                        "has not logged and flushed a line that matches `progress` since the scheduled end{}",
                        log.unwrap_or_default()
                    );
                    self.blame(Symptom::NotReady { node, state }, &cluster);
                }
                // The program may be waiting for a node that has halted on its damaged disk.
                Some(_) if cluster.is_damaged() && cluster.has_outage() => {
                    self.findings.remarks.push(EndingRemark::DamagedDisks);
                }
                unfinished => self.findings.unfinished = unfinished,
            }
        }
        let (run, ignored) = (&*self.prober.run, &self.rule.ignored);
        self.findings.interrupted = with_programs(|programs| {
            let has_crashed =
                |node: NodeId| run.node(node).restarts > 0 || run.node(node).readiness.is_none();
            let crashed =
                programs.iter().filter(|(it, _)| has_crashed(*it) && !ignored.contains(it));
            crashed
                .filter_map(|(node, it)| {
                    Some(InterruptedWorkload { node, last_step: it.overdue_step? })
                })
                .collect()
        });
        Ok(())
    }
}

impl InterruptedWorkload {
    /// Repeats the run up to the crash, and continues it without that. Returns the workload if it had hung.
    pub(super) fn find_hang(
        self,
        scenario: &RunnableScenario,
        rule: &EndingRule,
    ) -> Option<Unfinished> {
        let steps = || with_programs(|it| it.get(self.node).map_or(0, |program| program.steps));
        // A crash can happen in the middle of the last step, so the runs must part before it.
        let is_before_last_step = || steps() + 1 < self.last_step;
        let awaited = Awaited([(self.node, self.last_step)].into());
        let unfinished = control::branch(scenario, rule, is_before_last_step, |run| {
            let mut prober = Prober::new(run, rule);
            prober.end_all_faults(rule).ok()?;
            awaited.wait(&mut prober).ok()?
        });
        Some(Unfinished { was_interrupted: true, ..unfinished.flatten()? })
    }
}

impl Unfinished {
    /// Describes the program, and how to let it pass if it is correct.
    pub(super) fn describe(&self, names: &NodeNames) -> String {
        let node = names.node(self.node);
        match (&self.state, self.role) {
            (State::Ended(how), _) => format!(
                "the program on {node} ended after the scheduled end of the run: {how}; make the run longer, or set \
                 `config.done` to a line that it logs when it has finished"
            ),
            (State::Failed(how), _) => format!(
                "the program on {node} failed, and was restarted: {how}; list `stays_up` under `expect.always` to \
                 make this a failure"
            ),
            (_, Role::Workload) => format!(
                "the workload on {node} may have hung: {} it neither exits nor prints another line; let it exit, or \
                 make `config.done` match its last line",
                if self.was_interrupted { "even without the crash," } else { "in the ending," }
            ),
            (_, Role::Server) => format!(
                "the server on {node} was still running at the end, but nothing showed that it works; give it a \
                 `client` or a node that tests it, or set `config.done` or `config.progress` to a line that shows its \
                 work"
            ),
            _ => format!(
                "the program on {node} may have hung: it did not finish in the ending; set `config.done` to its last \
                 line or, if it runs forever, `config.progress` to a line that it repeats"
            ),
        }
    }
}
