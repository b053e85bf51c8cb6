//! Waits for the programs that get no requests to finish, or to show that they are still making progress.
//!
//! From the outside, a program that polls for something that never happens looks exactly like one that works silently.
//! Unless the scenario names the line to wait for, a program that shows neither is therefore not blamed, but its run is
//! not a pass either.

use std::collections::BTreeMap;
use std::rc::Rc;

use sim_core::engine::{Continuation, NodeView};
use sim_core::subject::Readiness;
use sim_core::{Duration, NodeId, ProcessStatus, Time};
use sim_probe::programs::{LONGEST_SLEEP, Program, Programs, Role, RunningMachine, State};
use sim_probe::work;
use sim_text::names::NodeNames;

use super::cluster::{ClusterState, first_fault};
use super::prober::{Prober, Stopped};
use super::problem::Symptom;
use super::{Ending, EndingRemark, EndingRule};

/// Sleeping costs nothing to simulate, so once the limit has passed, the wait continues for this many events. A program
/// that polls uses all of them in every run, and each can start a process.
const EXTRA_EVENTS: u64 = 100;
/// How long programs are watched after their `done` lines, and after a restart or a pause.
const LINGERING: Duration = Duration::from_secs(10);
/// How often the wait for further events checks whether any program can still wake up.
const WAKE_UP_CHECK_INTERVAL: Duration = Duration::from_secs(10);

/// A program that has neither finished nor shown progress.
pub(super) struct Unfinished {
    pub(super) node: NodeId,
    pub(super) role: Role,
    pub(super) state: State,
}

/// Identifies the programs to wait for, each with the number of the step after which its progress counts.
pub(super) struct Awaited(BTreeMap<NodeId, u64>);

impl Awaited {
    /// Keeps the programs for which `step_of` returns the step after which their progress counts. It gets the current one.
    pub(super) fn select(self, step_of: impl Fn(NodeId, u64) -> Option<u64>) -> Self {
        Self(
            self.0
                .into_iter()
                .filter_map(|(node, step)| Some((node, step_of(node, step)?)))
                .collect(),
        )
    }

    fn all_from_now() -> Self {
        Self(with_programs(|programs| programs.iter().map(|(node, it)| (node, it.steps)).collect()))
    }

    /// Leaves out the programs that have halted or left without a failure, or that the scenario ignores.
    pub(super) fn from_now(run: &dyn Continuation, rule: &EndingRule) -> Self {
        let mut awaited = Self::all_from_now();
        awaited.0.retain(|node, _| {
            let NodeView { status, readiness, .. } = run.node(*node);
            let has_failed =
                with_programs(|it| it.get(*node).is_some_and(|it| it.state.has_failed()));
            (has_failed || status != ProcessStatus::Left && readiness != Some(Readiness::Halted))
                && !rule.ignored.contains(node)
        });
        awaited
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
            let does_system_work = all().any(shows_that_system_works);
            let has_tester =
                all().filter(|(_, it, _)| it.tests_servers()).any(shows_that_system_works);
            // A listener with assertions may be a test itself, so its peers do not excuse it.
            let is_excused = |server: &Program| match server.last_progress {
                0 => does_system_work,
                _ => has_tester && !server.works_unasked(),
            };
            let pending = all().filter(|(_, it, has_progressed)| match it.state {
                State::Finished => false,
                State::Unfinished if it.role == Role::Server && is_excused(it) => false,
                State::Unfinished | State::Lingering => !has_progressed,
                _ => true,
            });
            let (node, Program { role, state, .. }, _) = pending
                .min_by_key(|(_, it, _)| (it.state.is_running(), it.role == Role::Server))?;
            Some(Unfinished { node, role: *role, state: state.clone() })
        })
    }

    /// Whether one of the programs has finished or made progress.
    fn has_any_worked(&self) -> bool {
        with_programs(|programs| {
            let mut all =
                self.0.iter().filter_map(|(node, step)| Some((programs.get(*node)?, step)));
            all.any(|(it, step)| {
                let has_finished = matches!(it.state, State::Lingering | State::Finished);
                it.role != Role::Server && (has_finished || it.last_progress > *step)
            })
        })
    }

    /// Whether waiting any longer can change the result.
    fn is_undecided(&self) -> bool {
        match self.unfinished() {
            Some(program) => program.state.is_running(),
            None => with_programs(|programs| {
                let mut awaited = self.0.keys().filter_map(|node| programs.get(*node));
                awaited.any(|it| it.state == State::Lingering)
            }),
        }
    }

    pub(super) fn wait(
        &self,
        prober: &mut Prober<'_>,
        limit: Duration,
    ) -> Result<Option<Unfinished>, Stopped> {
        with_programs(|programs| programs.are_awaited = true);
        prober.run_while(limit, |_| self.is_undecided())?;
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

pub(super) fn with_programs<T: Default>(access: impl FnOnce(&mut Programs) -> T) -> T {
    work::access(|run| access(&mut run.programs)).unwrap_or_default()
}

/// Returns the machine of a node that is up.
pub(super) fn machine(node: NodeId) -> Option<Rc<dyn RunningMachine>> {
    with_programs(|programs| programs.machine(node))
}

/// Whether a program is still at work, and has no last line that the ending could wait for.
pub(super) fn is_endless(program: &Program) -> bool {
    matches!(program.role, Role::Driver | Role::LogsProgress) && program.state == State::Unfinished
}

impl Ending<'_> {
    pub(super) fn await_completion(&mut self) -> Result<(), Stopped> {
        if !self.needs_evidence() {
            return Ok(());
        }
        let all = Awaited::all_from_now();
        self.await_programs()?;
        // Some faults excuse a program, but a run in which they excuse all of them has shown nothing.
        let is_excused = self.findings.stuck.is_none() && self.findings.doubt.is_none();
        if is_excused && self.expects_line() && !all.has_any_worked() {
            work::access(|run| run.has_given_up = true);
        }
        work::access(|run| {
            let restart = run.programs.interruptions().first().and_then(|it| it.time);
            let first = first_fault(self.prober.run).into_iter().chain(restart).min();
            run.has_only_late_faults =
                first.is_some_and(|it| run.programs.were_servers_untested_from(it));
        });
        Ok(())
    }

    /// Call this if the run has continued after its programs were awaited.
    pub(super) fn record_failed_program(&mut self) {
        if let Some(program) = self.failed_program() {
            self.record_unfinished(&program);
        }
    }

    fn failed_program(&self) -> Option<Unfinished> {
        let unfinished = Awaited::from_now(self.prober.run, self.rule).unfinished();
        unfinished.filter(|it| !it.state.is_running())
    }

    /// Whether the run has no requests, and a program must log a `done` or `progress` line instead.
    fn expects_line(&self) -> bool {
        self.scenario.scenario.ending.has_programs_without_requests
            && with_programs(|programs| {
                programs.iter().any(|(node, it)| {
                    matches!(it.role, Role::LogsDone | Role::LogsProgress)
                        && !self.rule.ignored.contains(&node)
                })
            })
    }

    fn await_programs(&mut self) -> Result<(), Stopped> {
        if Awaited::from_now(self.prober.run, self.rule).unfinished().is_some() {
            // A program may be waiting for a node that is down or cut off.
            self.prober.end_all_faults(self.rule)?;
            if !self.require_readiness()? {
                return Ok(());
            }
        }
        if let Some(program) = self.await_uptime()? {
            // If another program has failed, that is the likely cause, and so the better report.
            self.record_unfinished(&self.failed_program().unwrap_or(program));
            return Ok(());
        }
        let awaited = Awaited::from_now(self.prober.run, self.rule);
        if awaited.unfinished().is_some_and(|it| it.role == Role::LogsProgress) {
            // A server may only log its progress when it gets a request.
            self.recheck_requests()?;
        }
        let limit = if awaited.unfinished().is_some() { self.prober.patience() } else { LINGERING };
        let unfinished = match awaited.is_undecided() {
            true => awaited.wait(&mut self.prober, limit)?,
            false => awaited.unfinished(),
        };
        if let Some(program) = unfinished {
            self.record_unfinished(&program);
        }
        Ok(())
    }

    /// Lets each endless program run until its progress counts. If one has not logged a `progress` line since its last start, its
    /// uptime begins at that line. Returns a program that does not get that far.
    pub(super) fn await_uptime(&mut self) -> Result<Option<Unfinished>, Stopped> {
        let is_starting = |it: &Program| it.role == Role::LogsProgress && it.is_starting;
        let starting = Awaited::from_now(self.prober.run, self.rule).select(|node, step| {
            with_programs(|programs| programs.get(node).is_some_and(is_starting)).then_some(step)
        });
        if self.expects_line() && starting.is_undecided() {
            let limit = self.prober.patience().saturating_add(self.least_uptime());
            if let Some(program) = starting.wait(&mut self.prober, limit)? {
                return Ok(Some(program));
            }
            self.prober.run_while(self.least_uptime(), |_| true)?;
        }
        self.watch_restarted_programs()?;
        Ok(None)
    }

    /// Returns for how long an endless program must have run before its progress counts.
    fn least_uptime(&self) -> Duration {
        LINGERING.min(self.rule.end.since(Time::ZERO))
    }

    /// A program may hang soon after its recovery, so its first sign of progress does not count if it has only just restarted.
    /// Likewise, a pause may have left it hardly any time to run.
    fn watch_restarted_programs(&mut self) -> Result<(), Stopped> {
        let awaited = Awaited::from_now(self.prober.run, self.rule);
        let last_start = || {
            with_programs(|programs| {
                let all = awaited.0.keys().filter_map(|node| programs.get(*node));
                all.filter(|it| is_endless(it)).map(|it| it.started).max()
            })
        };
        let Some(started) = last_start() else { return Ok(()) };
        let least = self.least_uptime();
        let uptime = self.prober.run.now().since(started);
        if uptime < least {
            with_programs(|programs| programs.are_awaited = true);
            self.prober.run_while(least - uptime, |_| last_start().is_some())?;
        }
        Ok(())
    }

    pub(super) fn record_stopped_clock(&mut self, node: NodeId) {
        self.findings.doubt = Some(format!(
            "{} cannot show that it works, because its clock is still stopped; give that fault an end",
            self.scenario.names().node(node)
        ));
    }

    fn record_unfinished(&mut self, program: &Unfinished) {
        let (cluster, node) = (ClusterState::of(self.prober.run, self.rule), program.node);
        let names = self.scenario.names();
        let lacks_progress =
            program.role == Role::LogsProgress && program.state == State::Unfinished;
        if self.prober.run.node(node).is_clock_stopped {
            self.record_stopped_clock(node);
        } else if lacks_progress && !self.scenario.scenario.ending.has_programs_without_requests {
            self.findings.doubt = Some(format!(
                "the server on {} logged no line that matches `progress` in the ending, which only has a few requests; \
                 match a line that needs no more, or remove that key",
                names.node(node)
            ));
        } else if lacks_progress {
            let log = with_programs(|it| it.get(node).map(|program| program.log.clone()));
            let state = format!(
                "has not logged and flushed a line that matches `progress` in the ending (if it only needs more time, \
                 raise `run.ending.limit`){}",
                log.unwrap_or_default()
            );
            self.blame(Symptom::NotReady { node, state }, &cluster);
        } else if cluster.has_lost_node_to_damage() {
            self.findings.remark(EndingRemark::DamagedDisks);
        } else {
            self.findings.doubt = Some(program.describe(names, "in the ending"));
        }
    }
}

impl Unfinished {
    /// Describes the program, and how to let it pass if it is correct. `when` is a phrase such as "in the ending".
    pub(super) fn describe(&self, names: &NodeNames, when: &str) -> String {
        let node = names.node(self.node);
        match (&self.state, self.role) {
            (State::Ended(how), _) => format!(
                "the program on {node} ended {when}: {how}; make the run longer, or set `config.done` to a line that it \
                 logs when it has finished"
            ),
            (State::Failed(how), _) => format!(
                "the program on {node} failed: {how}; list `stays_up` under `expect.always` to \
                 make this a failure"
            ),
            (State::FailedShutdown(how) | State::FailedOnBadDisk(how), _) => {
                format!("the program on {node} {how}")
            }
            (State::Lingering, _) => {
                format!(
                    "the program on {node} may have hung after its `done` line: it did not finish {when}; let it exit, \
                     or give a `command` that must keep running a `config.progress` line{}",
                    machine(self.node).map(|it| it.stacks()).unwrap_or_default()
                )
            }
            (_, Role::Workload) => format!(
                "the workload on {node} may have hung: {when}, it neither exits nor prints another line; let it exit, \
                 or make `config.done` match its last line"
            ),
            (_, Role::Server) => format!(
                "the server on {node} was still running at the end, but nothing showed that it works; give it a \
                 `client` or a node that tests it, or set `config.done` or `config.progress` to a line that shows its \
                 work"
            ),
            (_, role @ (Role::LogsDone | Role::LogsProgress)) => format!(
                "the program on {node} may have hung: {when}, it logs no line that matches `{}`",
                if role == Role::LogsDone { "done" } else { "progress" }
            ),
            _ => format!(
                "the program on {node} may have hung: it did not finish {when}; set `config.done` to its last line or, \
                 if it runs forever, `config.progress` to a line that it repeats"
            ),
        }
    }
}
