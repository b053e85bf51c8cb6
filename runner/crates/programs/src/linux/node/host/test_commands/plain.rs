//! Starts `config.test`, and enforces its time limit.

use sim_core::Time;
use sim_core::report::FailureKind;
use sim_linux::JobId;
use sim_probe::machine::Stage;
use sim_probe::test_kind::TestKind;

use super::{ConfigError, Host, MachineTests, RunningTest};

/// The name of the failure of a test that does not exit in time.
const STUCK_TEST: &str = "stuck test";

impl MachineTests {
    pub(super) fn plain_test(&self) -> Option<&RunningTest> {
        self.running.values().find(|it| it.test.kind == TestKind::Plain)
    }

    pub(in crate::linux::node::host) fn job_of_plain_test(&self) -> Option<JobId> {
        self.plain_test().map(|it| it.job)
    }
}

impl Host {
    /// Records that the run has had a fault or an action, on any node.
    pub(in crate::linux::node) fn note_disturbance(&self) {
        self.tests.shared().is_disturbed = true;
    }

    /// The limit counts from the start of the test. After a disturbance, it counts from the end of all faults instead.
    pub(super) fn advance_plain_test(&mut self, now: Time) -> Result<(), ConfigError> {
        let waiting = self.tests.shared().take_plain_test(self.plan.node());
        if let Some(test) = waiting {
            self.start_test(test)?;
        }
        let is_excused =
            self.tests.shared().is_disturbed && self.link.orders().stage < Stage::FinalCheck;
        let mut tests = self.tests.running.values_mut();
        let Some(running) = tests.find(|it| it.test.kind == TestKind::Plain) else { return Ok(()) };
        let limit = self.plan.test_timeout;
        let deadline = running.deadline.take().unwrap_or(now + limit);
        if now < deadline || is_excused {
            running.deadline = (!is_excused).then_some(deadline);
            return Ok(());
        }
        if !self.link.enforce_deadline(FailureKind::Anomaly(STUCK_TEST.into())) {
            return Ok(());
        }
        let RunningTest { job, test, log, .. } = running;
        let (proof, stacks) = match self.guest.find_lock_cycle() {
            Some(stacks) => (", because its threads wait for each other", stacks),
            None if self.guest.is_deadlocked(*job) => {
                (", because all its threads wait forever", self.guest.stacks(*job))
            }
            None => ("", self.guest.stacks(*job)),
        };
        let what = format!(
            "{} did not end within {limit} (`config.test_timeout`){proof}{log}{stacks}",
            test.name
        );
        let test = test.clone();
        self.fail_test(&test, STUCK_TEST.into(), what)
    }
}
