//! Waits for the programs that get no requests to finish, or to show that they are still making progress.
//!
//! From the outside, a program that polls for something that never happens looks exactly like one that works silently.
//! Unless the scenario names the line to wait for, a program that shows neither is therefore not blamed, but its run is
//! not a pass either.

use std::cell::RefMut;
use std::collections::BTreeMap;

use sim_core::internal::ProcessStatus;
use sim_core::internal::engine::{Continuation, NodeView};
use sim_core::report::ReasonKind;
use sim_core::subject::Readiness;
use sim_core::{Duration, NodeId, Time};
use sim_probe::programs::{LONGEST_SLEEP, Program, Role, State};

use crate::ending::Ending;
use crate::ending::cluster::{ClusterState, first_fault};
use crate::ending::prober::{Prober, Stopped};
use crate::findings::symptom::Symptom;
use crate::findings::{Doubt, DoubtKind, ProblemKind};
use crate::scenario::machines::Machines;

/// Sleeping costs nothing to simulate, so once the limit has passed, the wait continues for this many events. A program
/// that polls uses all of them in every run, and each can start a process.
const EXTRA_EVENTS: u64 = 100;
/// How long programs are watched after their `done` lines, and after a restart or a pause.
const LINGERING: Duration = Duration::from_secs(10);
/// How often the wait for further events checks whether any program can still wake up.
const WAKE_UP_CHECK_INTERVAL: Duration = Duration::from_secs(10);

const GAVE_UP: &str = "the program left, or gave up after a fault of a disk, without logging its `done` or `progress` \
                       line; add runs without that fault";

const LATE_FAULTS: &str = "the tests had finished before the first fault, so nothing used the servers after it; let the \
                           fault come earlier, or the tests run for longer";

/// A program that has neither finished nor shown progress.
pub(crate) struct Unfinished {
    pub(crate) node: NodeId,
    pub(crate) role: Role,
    pub(crate) state: State,
}

/// The programs to wait for.
pub(crate) struct Awaited<'a> {
    machines: &'a Machines,
    /// For each node, the number of the step after which its progress counts.
    steps: BTreeMap<NodeId, u64>,
}

impl<'a> Awaited<'a> {
    /// Keeps the programs for which `step_of` returns the step after which their progress counts. It gets the current one.
    pub(crate) fn select(self, step_of: impl Fn(NodeId, u64) -> Option<u64>) -> Self {
        let steps =
            self.steps.into_iter().filter_map(|(node, step)| Some((node, step_of(node, step)?)));
        Self { steps: steps.collect(), ..self }
    }

    fn all_from_now(machines: &'a Machines) -> Self {
        Self { machines, steps: machines.programs().map(|(node, it)| (node, it.steps)).collect() }
    }

    /// Iterates over the programs, and whether each has made progress.
    fn programs(&self) -> impl Iterator<Item = (NodeId, RefMut<'a, Program>, bool)> {
        self.steps.iter().filter_map(|(node, step)| {
            let program = self.machines.program(*node)?;
            let has_progressed = program.last_progress > *step;
            Some((*node, program, has_progressed))
        })
    }

    /// Returns a program that keeps the run from passing. One that has ended comes first, and a server last.
    fn unfinished(&self) -> Option<Unfinished> {
        let shows_that_system_works = |it: &Program, has_progressed: bool| {
            let has_finished = it.state == State::Finished && it.role != Role::Server;
            it.has_sent && (has_progressed || has_finished)
        };
        let witnesses = || {
            self.programs()
                .filter(|(_, it, has_progressed)| shows_that_system_works(it, *has_progressed))
        };
        let does_system_work = witnesses().next().is_some();
        let has_tester = witnesses().any(|(_, it, _)| it.tests_servers());
        // A listener with assertions may be a test itself, so its peers do not excuse it.
        let is_excused = |server: &Program| match server.last_progress {
            0 => does_system_work,
            _ => has_tester && !server.works_unasked(),
        };
        let pending = self.programs().filter(|(_, it, has_progressed)| match it.state {
            State::Finished => false,
            State::Unfinished if it.role == Role::Server && is_excused(it) => false,
            State::Unfinished | State::Lingering => !has_progressed,
            _ => true,
        });
        let (node, program, _) =
            pending.min_by_key(|(_, it, _)| (it.state.is_running(), it.role == Role::Server))?;
        Some(Unfinished { node, role: program.role, state: program.state.clone() })
    }

    /// Whether one of the programs has finished or made progress.
    fn has_any_worked(&self) -> bool {
        self.programs().any(|(_, it, has_progressed)| {
            let has_finished = matches!(it.state, State::Lingering | State::Finished);
            it.role != Role::Server && (has_finished || has_progressed)
        })
    }

    /// Whether waiting any longer can change the result.
    fn is_undecided(&self) -> bool {
        match self.unfinished() {
            Some(program) => program.state.is_running(),
            None => self.programs().any(|(_, it, _)| it.state == State::Lingering),
        }
    }

    pub(crate) fn wait(
        &self,
        prober: &mut Prober<'_>,
        limit: Duration,
    ) -> Result<Option<Unfinished>, Stopped> {
        self.machines.order(|orders| orders.are_awaited = true);
        prober.run_while(limit, |_| self.is_undecided())?;
        let last_event = prober.run.counters().events + EXTRA_EVENTS;
        let last_time = prober.run.now().saturating_add(LONGEST_SLEEP);
        let goes_on =
            |run: &dyn Continuation| run.counters().events < last_event && self.is_undecided();
        while goes_on(prober.run)
            && prober.run.now() < last_time
            && self.machines.programs().any(|(_, it)| it.has_timer)
        {
            prober.run_while(WAKE_UP_CHECK_INTERVAL, goes_on)?;
        }
        Ok(self.unfinished())
    }
}

/// Whether a program is still at work, and has no last line that the ending could wait for.
pub(crate) fn is_endless(program: &Program) -> bool {
    matches!(program.role, Role::Driver | Role::LogsProgress) && program.state == State::Unfinished
}

impl<'a> Ending<'a> {
    /// Returns the programs, except those that have halted or left without a failure, or that the scenario ignores.
    pub(crate) fn awaited(&self) -> Awaited<'a> {
        Awaited::all_from_now(self.machines).select(|node, step| {
            let NodeView { status, readiness, .. } = self.prober.run.node(node);
            let is_gone = status == ProcessStatus::Left || readiness == Some(Readiness::Halted);
            let has_failed = self.machines.has_program(node, |it| it.state.has_failed());
            ((has_failed || !is_gone) && !self.rule.ignored.contains(&node)).then_some(step)
        })
    }

    pub(crate) fn await_completion(&mut self) -> Result<(), Stopped> {
        if !self.needs_evidence() {
            return Ok(());
        }
        let all = Awaited::all_from_now(self.machines);
        self.await_programs()?;
        // Some faults excuse a program, but a run in which they excuse all of them has shown nothing.
        let is_excused = self.findings.stuck.is_none() && self.findings.doubts.is_empty();
        let restart = self.machines.interruptions().first().and_then(|it| it.time);
        let first = first_fault(self.prober.run).into_iter().chain(restart).min();
        if is_excused && self.expects_line() && !all.has_any_worked() {
            self.findings.idleness = Some(GAVE_UP);
        } else if first.is_some_and(|it| self.machines.were_servers_untested_from(it)) {
            self.findings.idleness = Some(LATE_FAULTS);
        }
        Ok(())
    }

    /// Call this if the run has continued after its programs were awaited.
    pub(crate) fn record_failed_program(&mut self) {
        if let Some(program) = self.failed_program() {
            self.record_unfinished(&program);
        }
    }

    fn failed_program(&self) -> Option<Unfinished> {
        let unfinished = self.awaited().unfinished();
        unfinished.filter(|it| !it.state.is_running())
    }

    /// Whether the run has no requests, and a program must log a `done` or `progress` line instead.
    fn expects_line(&self) -> bool {
        self.rule.awaits_programs
            && self.machines.programs().any(|(node, it)| {
                matches!(it.role, Role::LogsDone | Role::LogsProgress)
                    && !self.rule.ignored.contains(&node)
            })
    }

    fn await_programs(&mut self) -> Result<(), Stopped> {
        if self.awaited().unfinished().is_some() {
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
        let awaited = self.awaited();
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
    pub(crate) fn await_uptime(&mut self) -> Result<Option<Unfinished>, Stopped> {
        let is_starting = |it: &Program| it.role == Role::LogsProgress && it.is_starting;
        let starting = self
            .awaited()
            .select(|node, step| self.machines.has_program(node, is_starting).then_some(step));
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
        let awaited = self.awaited();
        let last_start = || {
            awaited
                .programs()
                .filter(|(_, it, _)| is_endless(it))
                .map(|(_, it, _)| it.started)
                .max()
        };
        let Some(started) = last_start() else { return Ok(()) };
        let least = self.least_uptime();
        let uptime = self.prober.run.now().since(started);
        if uptime < least {
            self.machines.order(|orders| orders.are_awaited = true);
            self.prober.run_while(least - uptime, |_| last_start().is_some())?;
        }
        Ok(())
    }

    pub(crate) fn record_stopped_clock(&mut self, node: NodeId) {
        self.findings.doubt(DoubtKind::Untested(ReasonKind::Undecided), format!(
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
        } else if lacks_progress && !self.rule.awaits_programs {
            self.findings.doubt(DoubtKind::Hang, format!(
                "the server on {} logged no line that matches `progress` in the ending, which only has a few requests; \
                 match a line that needs no more, or remove that key",
                names.node(node)
            ));
        } else if lacks_progress {
            let log = self.machines.program(node).map(|program| program.log.clone());
            let state = format!(
                "has not logged and flushed a line that matches `progress` in the ending (if it only needs more time, \
                 raise `run.ending.limit`){}",
                log.unwrap_or_default()
            );
            self.blame(Symptom::NotReady { node, state }, &cluster);
        } else if !self.findings.excuse(ProblemKind::Unfinished, cluster.excuses()) {
            self.findings.doubts.push(self.doubt_about(program, "in the ending"));
        }
    }

    /// Describes a program, and how to let it pass if it is correct. `when` is a phrase such as "in the ending".
    pub(crate) fn doubt_about(&self, program: &Unfinished, when: &str) -> Doubt {
        let node = self.scenario.names().node(program.node);
        let text = match (&program.state, program.role) {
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
                    self.machines.running(program.node).map(|it| it.stacks()).unwrap_or_default()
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
        };
        let kind = if program.state.is_running() { DoubtKind::Hang } else { DoubtKind::Failure };
        Doubt::new(kind, text)
    }
}
