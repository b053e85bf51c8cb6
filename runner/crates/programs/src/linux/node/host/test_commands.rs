//! Runs a machine's test commands. Each is an assertion that it exits with 0.

mod plain;
mod smoke;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use sim_core::report::ReasonKind;
use sim_core::{Duration, Time};
use sim_linux::{ConnectionAttempts, JobId, Termination};
use sim_probe::Observation;
use sim_probe::assertions::{AssertionKind, AssertionOutcome};
use sim_probe::machine::{Idleness, POLL_INTERVAL, Stage};
use sim_probe::progress;
use sim_probe::test_kind::TestKind;
use sim_probe::test_load::SmokeOutcome;

use self::smoke::SmokeEvidence;
use super::{ConfigError, Host, HostOutput, LogLine, QUOTED_LINES, TEST_CHANNELS, cannot_run};
use crate::common::log::{LogExcerpt, without_colours};
use crate::linux::node::test_run::TestRun;
use crate::linux::node::test_schedule::Test;

/// The test commands of one machine, from its start to its crash.
#[derive(Default)]
pub(super) struct MachineTests {
    shared: Arc<Mutex<TestRun>>,
    /// The commands that are running, by the channel of their output.
    running: BTreeMap<u8, RunningTest>,
    /// The next command, and when it is due on the machine's clock.
    next: Option<(Time, Test)>,
    /// When the machine next looks at the stage of the run. It does not during the start-up.
    next_poll: Option<Time>,
    /// When a smoke test is due to start or to be killed.
    next_smoke_step: Option<Time>,
    /// Whether a command has started since this was last reset.
    pub(super) has_started_command: bool,
}

struct RunningTest {
    job: JobId,
    test: Test,
    log: LogExcerpt,
    last_line: String,
    has_logged_done: bool,
    /// Set while no fault can explain a delay.
    deadline: Option<Time>,
}

impl MachineTests {
    fn shared(&self) -> MutexGuard<'_, TestRun> {
        self.shared.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn channel_of(&self, job: JobId) -> Option<u8> {
        self.running.iter().find(|(_, it)| it.job == job).map(|(channel, _)| *channel)
    }

    /// Whether a command is running that is the whole workload.
    pub(super) fn has_single_driver(&self) -> bool {
        self.running
            .values()
            .any(|it| matches!(it.test.kind, TestKind::Singleton | TestKind::Plain))
    }

    pub(super) fn deadline(&self) -> Option<Time> {
        let limit = self.plain_test().and_then(|it| it.deadline);
        let next = self.next.as_ref().map(|(at, _)| *at);
        [next, self.next_poll, self.next_smoke_step, limit].into_iter().flatten().min()
    }
}

impl Host {
    /// Connects the machine to the commands of the others, for the rest of the run.
    pub(in crate::linux::node) fn join_tests(&mut self, shared: &Arc<Mutex<TestRun>>) {
        self.supervisor().tests = Some(shared.clone());
        self.tests.shared = shared.clone();
        self.plan.tests.iter().for_each(|test| self.tally_test(test, AssertionOutcome::Unreached));
    }

    /// Follows the schedule from the engine's time `from` on. Returns `false` if the start-up has not happened yet.
    pub(in crate::linux::node) fn resume_tests(&mut self, from: Time) -> bool {
        let Some(shared) = self.supervisor().tests.clone() else { return false };
        self.tests.shared = shared;
        self.tests.shared().on_kill(self.plan.node());
        self.head_start = self.tests.shared().head_start;
        self.guest.machine().fs().disk().set_head_start(self.head_start);
        self.is_starting_up = false;
        self.tests.next_poll = Some(from + self.head_start);
        self.plan_next_test(from);
        self.report_schedule();
        true
    }

    fn report_schedule(&self) {
        let Some(probe) = &self.probe else { return };
        let schedule = &self.tests.shared().schedule;
        if let Some(test) = &schedule.last {
            probe.report(Observation::FinalTestCommand(&test.name));
        }
        if schedule.needs_driver {
            probe.report(Observation::DriverRequired);
        }
    }

    fn plan_next_test(&mut self, from: Time) {
        let next = self.tests.shared().schedule.next(self.plan.node(), from);
        self.tests.next = next.map(|(at, test)| (at.saturating_add(self.head_start), test));
    }

    pub(super) fn advance_tests(&mut self, now: Time) -> Result<(), ConfigError> {
        if self.plan.has_smoke_test() {
            self.advance_smoke_tests(now)?;
        }
        let Some(poll) = &mut self.tests.next_poll else { return Ok(()) };
        if *poll <= now {
            *poll = now + POLL_INTERVAL;
        }
        self.advance_plain_test(now)?;
        if self.link.orders().stage > Stage::Scheduled {
            self.tests.next = None;
        }
        while let Some((at, test)) = self.tests.next.take_if(|(at, _)| *at <= now) {
            let at = at - self.head_start;
            self.report_test(&test, Some(at));
            if self.tests.shared().may_start(test.kind) && self.link.load().admit(at) {
                self.start_test(test)?;
            }
            self.plan_next_test(at + Duration::from_nanos(1));
        }
        if self.link.orders().stage == Stage::FinalCheck {
            self.end_overdue_tests(now)?;
            self.advance_final_check()?;
        }
        Ok(())
    }

    fn advance_final_check(&mut self) -> Result<(), ConfigError> {
        let mut shared = self.tests.shared();
        match shared.schedule.last.clone().filter(|_| !shared.has_final_check_begun) {
            _ if !shared.is_idle() || shared.awaits_smoke_tests => {}
            None => self.link.report().is_final_check_over = true,
            Some(test) if test.node == self.plan.node() => {
                shared.has_final_check_begun = true;
                let lacks_driver = shared.lacks_driver();
                drop(shared);
                if lacks_driver {
                    self.link.report().idleness = Some(Idleness::NoDriver);
                } else {
                    self.start_test(test)?;
                }
            }
            Some(_) => {}
        }
        Ok(())
    }

    /// A final command that hangs has found that the system does not recover. Any other scheduled command may just be
    /// long, unless it is deadlocked.
    fn end_overdue_tests(&mut self, now: Time) -> Result<(), ConfigError> {
        let is_final = self.tests.shared().has_final_check_begun;
        let limit = if is_final { self.plan.final_test_timeout } else { self.plan.test_timeout };
        let has_own_limit = |kind| matches!(kind, TestKind::Plain | TestKind::Smoke);
        let mut running = self.tests.running.values_mut().filter(|it| !has_own_limit(it.test.kind));
        let overdue =
            running.find_map(|it| (*it.deadline.get_or_insert(now + limit) <= now).then_some(it));
        let Some(RunningTest { test, log, job, .. }) = overdue else { return Ok(()) };
        let what = format!(
            "{} did not end within {limit} (`config.test_timeout`) without faults{log}{}",
            test.name,
            self.guest.stacks(*job)
        );
        let test = test.clone();
        let kills_drivers = self
            .tests
            .shared()
            .schedule
            .last
            .as_ref()
            .is_some_and(|it| it.kind == TestKind::Eventually);
        if test.kind.is_final() {
            self.fail_test(&test, format!("stuck {}", test.name), what)?;
        } else if let Some(RunningTest { test, log, job, .. }) =
            self.tests.running.values().find(|it| self.guest.is_deadlocked(it.job))
        {
            // Unlike a request without a timeout, no fault explains this.
            let what = format!("{} deadlocked{log}{}", test.name, self.guest.stacks(*job));
            self.fail_test(&test.clone(), format!("stuck {}", test.name), what)?;
        } else if let Some(stacks) = self.guest.find_lock_cycle() {
            let host = self.plan.host();
            let what = format!("{host} has a deadlock: these threads wait for each other{stacks}");
            self.fail_test(&test, format!("stuck {}", test.name), what)?;
        } else if kills_drivers {
            // The run cannot pass, but the final command may still prove a failure.
            self.link.report().overdue_test = Some(what);
            std::mem::take(&mut self.tests.running)
                .into_values()
                .for_each(|it| self.guest.kill_job(it.job));
            self.tests.shared().on_kill(self.plan.node());
        } else {
            return Err(self.plan.error("tests", what, "").with_kind(ReasonKind::Hang));
        }
        Ok(())
    }

    pub(in crate::linux::node) fn report_test(&self, test: &Test, at: Option<Time>) {
        self.probe.iter().for_each(|probe| probe.report(Observation::TestCommand(&test.name, at)));
    }

    pub(super) fn start_test(&mut self, test: Test) -> Result<(), ConfigError> {
        let channel = (TEST_CHANNELS..=u8::MAX).find(|it| !self.tests.running.contains_key(it));
        let channel = channel.expect("only a few commands run at once");
        let job = self.start_logged(&test.command, channel)?;
        if test.kind != TestKind::Smoke {
            self.tests.shared().on_start(test.node, job, test.kind);
        }
        if test.kind == TestKind::Plain {
            self.guest.treat_as_test(job);
        }
        self.tests.has_started_command = true;
        self.log_test(format!("{} starts", test.name));
        let log = LogExcerpt::of_test(QUOTED_LINES);
        self.tests.running.insert(
            channel,
            RunningTest {
                job,
                test,
                log,
                last_line: String::new(),
                has_logged_done: false,
                deadline: None,
            },
        );
        Ok(())
    }

    pub(super) fn on_test_output(&mut self, channel: u8, line: String) {
        let parsed = LogLine::new(&line);
        if let Some(running) = self.tests.running.get_mut(&channel).filter(|_| !line.is_empty()) {
            progress::show_output(&without_colours(&line));
            running.log.add(&line);
            running.last_line.clone_from(&line);
            running.has_logged_done |=
                running.test.done.as_ref().is_some_and(|it| parsed.matches(it));
        }
        if self.fail_if_forbidden("test command", &parsed)
            && let Some(running) = self.tests.running.get(&channel)
        {
            self.note_missing_features(&running.test, AssertionOutcome::Violated);
        }
        self.events.extend(parsed.matching(&self.plan.points).map(HostOutput::Reached));
        self.log_test(line);
    }

    pub(super) fn on_test_exit(
        &mut self,
        channel: u8,
        end: &Termination,
        stack: &str,
    ) -> Result<(), ConfigError> {
        let running = self.tests.running.remove(&channel).expect("the command is running");
        self.log_test(format!("{} ends: {end}", running.test.name));
        let has_reached_nothing = self.note_connections(&running.test, running.job);
        if running.test.kind == TestKind::Smoke && !cannot_run(end) {
            let has_passed = *end == Termination::Exited(0);
            let outcome = if has_passed { SmokeOutcome::Passed } else { SmokeOutcome::Failed };
            let evidence = SmokeEvidence::new(&running, &end.to_string(), stack);
            return self.on_smoke_end(&running.test, outcome, &evidence);
        }
        let RunningTest { job, test, log, last_line, has_logged_done, .. } = running;
        if *end == Termination::Exited(0) {
            if test.done.is_some() && !has_logged_done {
                let what = format!(
                    "{} exited with 0, but logged no line that matches `done`{log}",
                    test.name
                );
                return self.fail_test(&test, format!("unfinished {}", test.name), what);
            }
            if !has_reached_nothing {
                self.tally_test(&test, AssertionOutcome::Held);
            }
            self.note_missing_features(&test, AssertionOutcome::Held);
            let is_evidence = self.tests.shared().on_pass(test.node, job);
            self.link.report().has_worked |= is_evidence;
            return Ok(());
        }
        // A plain test fails with any exit code, even if a shell uses that for a missing command.
        let has_failed = test.kind == TestKind::Plain && matches!(end, Termination::Exited(_));
        if cannot_run(end) && !has_failed {
            let failure = format!("{} could not run: {end}{log}", test.name);
            return Err(self
                .plan
                .error(test.key(), failure, "correct the command")
                .with_kind(ReasonKind::Undecided));
        }
        if self.accept_known_failure(assertion_of(&test), Some(&test)) {
            // The command has ended, but is no evidence.
            self.tests.shared().on_pass(test.node, job);
            return Ok(());
        }
        let failure = format!("{} failed: {end}{log}{stack}", test.name);
        self.fail_test(
            &test,
            failure_name(&test.name, log.assertion().unwrap_or(&last_line)),
            failure,
        )
    }

    /// Records whether a driver that has ended could reach anything. Returns `true` if it tried, and could not.
    fn note_connections(&mut self, test: &Test, job: JobId) -> bool {
        let attempts = self.guest.take_connection_attempts(job);
        let lookups = self.guest.take_name_lookups(job);
        // Shrinking may leave only a driver that runs during an outage.
        if !test.kind.is_driver() || self.tests.shared().schedule.is_listed {
            return false;
        }
        let (mut report, driver) = (self.link.report(), test.name.as_str());
        let lacks_address = match attempts {
            Some(ConnectionAttempts::Failed(address)) => {
                note_attempt(&mut report.unreached_addresses, driver, Some(address))
            }
            Some(_) => {
                note_attempt(&mut report.unresolved_names, driver, None);
                return note_attempt(&mut report.unreached_addresses, driver, None);
            }
            None => false,
        };
        let lacks_name =
            lookups.is_some_and(|it| note_attempt(&mut report.unresolved_names, driver, it.err()));
        lacks_address || lacks_name
    }

    /// Kills the commands that run as with `docker exec`, because their container has been stopped.
    pub(super) fn kill_tests_in_container(&mut self) {
        let running = std::mem::take(&mut self.tests.running).into_iter();
        let (inside, others): (BTreeMap<_, _>, _) =
            running.partition(|(_, it)| it.test.command.executable.is_in_container());
        self.tests.running = others;
        for RunningTest { job, test, .. } in inside.into_values() {
            self.guest.kill_job(job);
            self.tests.shared().on_kill_of(|node, other| (node, other) == (test.node, job));
            self.log_test(format!("{} ends with its container", test.name));
        }
    }

    fn fail_test(&mut self, test: &Test, name: String, text: String) -> Result<(), ConfigError> {
        if self.tests.shared().may_fail(test.kind) {
            let what = format!(
                "{text}\na crash had killed a driver, which a `finally_` command need not allow for; if this one \
                 does, call it `eventually_`, and otherwise move the drivers to another node"
            );
            return Err(self.plan.error("tests", what, "").with_kind(ReasonKind::Undecided));
        }
        self.tally_test(test, AssertionOutcome::Violated);
        self.note_missing_features(test, AssertionOutcome::Violated);
        self.fail(name, text);
        Ok(())
    }

    /// Tells the run which features `config.test` has lacked, so that it can decide whether they explain a failure.
    fn note_missing_features(&self, test: &Test, outcome: AssertionOutcome) {
        if test.kind != TestKind::Plain {
            return;
        }
        let (calls, mut run) = (self.guest.missing_features(), self.link.stalls());
        run.has_failed_without_feature |=
            outcome == AssertionOutcome::Violated && !calls.is_empty();
        run.missing_features.extend(calls.iter().cloned());
    }

    fn log_test(&mut self, line: String) {
        self.report_log("test", &line);
        self.events.push(HostOutput::TestLog(line));
    }

    fn tally_test(&self, test: &Test, outcome: AssertionOutcome) {
        let is_optional = self.tests.shared().schedule.is_listed;
        self.tally(assertion_of(test), outcome, is_optional || self.is_known_test(test));
    }
}

/// Keeps what a driver has first failed to reach, until any of its attempts succeeds. Returns whether this one has failed.
fn note_attempt<T>(
    drivers: &mut BTreeMap<String, Option<T>>,
    driver: &str,
    failure: Option<T>,
) -> bool {
    let has_failed = failure.is_some();
    if !has_failed || !drivers.contains_key(driver) {
        drivers.insert(driver.into(), failure);
    }
    has_failed
}

fn assertion_of(test: &Test) -> (String, AssertionKind) {
    (format!("{} exits with 0", test.name), AssertionKind::Always)
}

/// A script can fail for several reasons, which shrinking must not exchange. The first words of its assertion or its last line tell them
/// apart, except for those that look like data.
fn failure_name(command: &str, last_line: &str) -> String {
    const WORDS: usize = 3;
    let last_line = sim_text::secrets::masked(last_line);
    let words =
        last_line.split_whitespace().filter(|word| !word.contains(|it: char| it.is_ascii_digit()));
    match Vec::from_iter(words.take(WORDS)).join(" ").trim_end_matches([',', ':', '.']) {
        "" => command.into(),
        start => format!("{command} (\"{start} …\")"),
    }
}
