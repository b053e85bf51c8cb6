//! Runs a machine's smoke tests, and reports each run as a request.

use sim_core::internal::report::{Warning, WarningKind, warn};
use sim_core::report::ReasonKind;
use sim_core::{Duration, Time};
use sim_probe::assertions::AssertionOutcome;
use sim_probe::machine::{POLL_INTERVAL, Stage};
use sim_probe::test_kind::TestKind;
use sim_probe::test_load::SmokeOutcome;

use super::{ConfigError, Host, RunningTest, assertion_of, failure_name};
use crate::linux::node::smoke_tests::Consequence;
use crate::linux::node::test_schedule::Test;

const UNIQUE_NAMES: &str = "let each run use unique names";

/// How a run ended, in the words of a failure.
#[derive(Default)]
pub(super) struct SmokeEvidence {
    /// A phrase such as "it exited with code 1", and the end of the log.
    text: String,
    last_line: String,
}

impl SmokeEvidence {
    pub(super) fn new(running: &RunningTest, end: &str, stacks: &str) -> Self {
        let RunningTest { log, last_line, .. } = running;
        Self {
            text: format!("{end}{log}{stacks}"),
            last_line: log.assertion().unwrap_or(last_line).into(),
        }
    }
}

impl Host {
    /// Ends a run that is overdue, and starts one that is due.
    pub(super) fn advance_smoke_tests(&mut self, now: Time) -> Result<(), ConfigError> {
        self.tests.next_smoke_step = None;
        self.show_faults_to_smoke_tests();
        let orders = self.link.orders();
        if orders.stage == Stage::FinalCheck {
            self.tests.shared().smoke.begin_final_check(orders.smoke_limit);
        }
        self.end_overdue_smoke_test(now)?;
        let mut shared = self.tests.shared();
        let smoke = &mut shared.smoke;
        if self.is_starting_up && !smoke.is_awaited() {
            return Ok(());
        }
        let next = match (smoke.current(self.plan.node()).cloned(), smoke.started()) {
            // After the start-up, the machine polls anyway.
            (None, _) => self.is_starting_up.then(|| now + POLL_INTERVAL),
            (Some(_), Some(started)) => {
                Some((started + self.plan.test_timeout).min(smoke.cutoff().unwrap_or(Time::MAX)))
            }
            (Some(test), None) => match smoke.due(orders.stage) {
                Some(due) if due <= now && !self.is_resting(now) => {
                    smoke.on_start(now, orders.stage);
                    drop(shared);
                    return self.start_smoke_test(now, test);
                }
                due => due.filter(|due| *due > now),
            },
        };
        drop(shared);
        self.tests.next_smoke_step = next;
        Ok(())
    }

    fn show_faults_to_smoke_tests(&self) {
        self.tests.shared().smoke.observe(self.now, self.link.faults(), self.link.orders().stage);
    }

    fn is_resting(&self, now: Time) -> bool {
        !self.is_starting_up
            && self.link.orders().stage == Stage::Scheduled
            && self.link.load().rests_at(self.scenario_time(now))
    }

    fn scenario_time(&self, now: Time) -> Time {
        now.max(Time::ZERO + self.head_start) - self.head_start
    }

    fn start_smoke_test(&mut self, now: Time, test: Test) -> Result<(), ConfigError> {
        if !self.is_starting_up {
            let run = self.tests.shared().smoke.record(self.scenario_time(now));
            self.link.load().smoke_runs.push(run);
        }
        self.tests.next_smoke_step = Some(now + self.plan.test_timeout);
        self.start_test(test)
    }

    /// Also notices a run that has ended with its machine or its container.
    fn end_overdue_smoke_test(&mut self, now: Time) -> Result<(), ConfigError> {
        let shared = self.tests.shared();
        let current = shared.smoke.current(self.plan.node()).cloned().zip(shared.smoke.started());
        let is_cut_off = shared.smoke.cutoff().is_some_and(|cutoff| cutoff <= now);
        drop(shared);
        let Some((test, started)) = current else { return Ok(()) };
        let mut running = self.tests.running.iter();
        let Some((&channel, running)) = running.find(|(_, it)| it.test.kind == TestKind::Smoke)
        else {
            self.tests.shared().smoke.may_have_left_data |= self.plan.only_tests();
            let evidence = SmokeEvidence { text: "it was killed".into(), ..Default::default() };
            return self.on_smoke_end(&test, SmokeOutcome::Killed, &evidence);
        };
        let (job, limit) = (running.job, self.plan.test_timeout);
        let end = if is_cut_off {
            "it still hung after the fault had ended".into()
        } else if now >= started + limit {
            format!("it did not end within {limit} (`config.test_timeout`)")
        } else {
            return Ok(());
        };
        let evidence = SmokeEvidence::new(running, &end, &self.guest.stacks(job));
        self.tests.running.remove(&channel);
        self.note_connections(&test, job);
        self.guest.kill_job(job);
        self.log_test(format!("{} is killed: {end}", test.name));
        self.on_smoke_end(&test, SmokeOutcome::Killed, &evidence)
    }

    pub(super) fn on_smoke_end(
        &mut self,
        test: &Test,
        outcome: SmokeOutcome,
        evidence: &SmokeEvidence,
    ) -> Result<(), ConfigError> {
        self.record_smoke_run(outcome);
        self.show_faults_to_smoke_tests();
        let consequence = self.tests.shared().smoke.on_end(self.now, outcome);
        if outcome == SmokeOutcome::Passed {
            self.tally_test(test, AssertionOutcome::Held);
        } else if !self.is_starting_up && self.link.load().is_first_row && !self.is_known_test(test)
        {
            return Err(self.worn_out(test, evidence));
        }
        match consequence {
            Consequence::Satisfied if !self.is_starting_up => {
                let is_evidence = self.tests.shared().on_smoke_tests_over();
                self.link.report().has_worked |= is_evidence;
            }
            Consequence::Satisfied | Consequence::None => {}
            Consequence::Broken(limit) => return self.fail_smoke_test(test, limit, evidence),
        }
        Ok(())
    }

    /// Such a failure could come in any row of the table, where it would seem to be due to the fault.
    fn worn_out(&self, test: &Test, SmokeEvidence { text, .. }: &SmokeEvidence) -> ConfigError {
        let what = format!(
            "{} began to fail after {} passes, although there was no fault: {text}\nif it exceeds a rate limit, raise \
             `config.test_interval`; if it uses something up, let each run clean up",
            test.name,
            self.tests.shared().smoke.passes()
        );
        self.plan.error("tests", what, "").with_kind(ReasonKind::Undecided)
    }

    fn record_smoke_run(&self, outcome: SmokeOutcome) {
        let mut load = self.link.load();
        if !self.is_starting_up {
            let run = load.smoke_runs.last_mut().expect("its start was recorded");
            run.end = Some((self.scenario_time(self.now).max(run.started), outcome));
        } else if outcome == SmokeOutcome::Passed {
            let length = self.tests.shared().smoke.started().map(|it| self.now.since(it));
            load.smoke_length = load.smoke_length.max(length);
        }
    }

    fn fail_smoke_test(
        &mut self,
        test: &Test,
        limit: Duration,
        SmokeEvidence { text, last_line }: &SmokeEvidence,
    ) -> Result<(), ConfigError> {
        let name = &test.name;
        if self.tests.shared().smoke.may_have_left_data {
            let what = format!(
                "{name} was killed, and never passed again: {text}\nit probably fails on data that an unfinished run \
                 has left behind; {UNIQUE_NAMES}"
            );
            return Err(self.plan.error("tests", what, "").with_kind(ReasonKind::Undecided));
        }
        if self.accept_known_failure(assertion_of(test), Some(test)) {
            let mut shared = self.tests.shared();
            shared.smoke.give_up();
            if !self.is_starting_up {
                shared.on_smoke_tests_over();
            }
            return Ok(());
        }
        let shared = self.tests.shared();
        let (has_relapsed, was_cut_off) = (shared.smoke.has_relapsed(), shared.smoke.was_cut_off());
        drop(shared);
        if was_cut_off {
            let text = format!(
                "a run of {name} that hung was killed; if the later ones fail on data that it left behind, {UNIQUE_NAMES}"
            );
            warn(Warning::new("hung smoke test", text).with_kind(WarningKind::ViolationContext));
        }
        let what = if self.is_starting_up {
            format!("{name} must pass twice before any fault, but failed for {limit}")
        } else {
            let relapse = if has_relapsed { ", although it had passed in between" } else { "" };
            format!("{name} still failed {limit} after all faults (`run.ending.limit`){relapse}")
        };
        self.fail_test(test, failure_name(name, last_line), format!("{what}: {text}"))
    }
}
