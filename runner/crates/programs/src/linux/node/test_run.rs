//! The state of a run's test commands, which all machines share so that commands can exclude each other.

use std::collections::BTreeMap;
use std::sync::Arc;

use sim_core::internal::report::{Warning, warn};
use sim_core::{Duration, NodeId};
use sim_linux::JobId;
use sim_probe::test_kind::TestKind;

use super::LaunchPlan;
use super::smoke_tests::SmokeTests;
use super::test_schedule::{Test, TestSchedule};

/// How many drivers, and how many `anytime_` commands, can run at once.
const MAX_CONCURRENT: usize = 4;

const KILLED_TEST: &str = "a run in which `config.test` is killed checks nothing; aim crashes at other nodes, or use `config.command` \
                           for a program that must start again";

#[derive(Default)]
pub(super) struct TestRun {
    pub(super) schedule: TestSchedule,
    /// These overlap freely with all other commands, except that the final one waits for them.
    pub(super) smoke: SmokeTests,
    /// Whether there are smoke tests that have not got through the final check yet.
    pub(super) awaits_smoke_tests: bool,
    /// How long the start-up took. The clocks of the machines are this far ahead of the engine's.
    pub(super) head_start: Duration,
    pub(super) has_final_check_begun: bool,
    /// Whether there has been a fault or an action, which may have delayed a plain test.
    pub(super) is_disturbed: bool,
    /// The plain tests that have not started yet. One that is killed does not start again.
    waiting: BTreeMap<NodeId, Test>,
    /// How many plain tests have not passed yet.
    unfinished: usize,
    running: BTreeMap<(NodeId, JobId), TestKind>,
    has_driver_started: bool,
    was_driver_killed: bool,
}

impl TestRun {
    pub(super) fn new(schedule: TestSchedule, plans: &[Arc<LaunchPlan>]) -> Self {
        let of = |kind| plans.iter().flat_map(|it| &it.tests).filter(move |it| it.kind == kind);
        let waiting = BTreeMap::from_iter(of(TestKind::Plain).map(|it| (it.node, it.clone())));
        let interval = plans.iter().find_map(|plan| plan.test_interval);
        let smoke = SmokeTests::new(of(TestKind::Smoke).cloned().collect(), interval);
        let (unfinished, awaits_smoke_tests) = (waiting.len(), !smoke.is_empty());
        Self { schedule, smoke, awaits_smoke_tests, unfinished, waiting, ..Self::default() }
    }

    pub(super) fn take_plain_test(&mut self, node: NodeId) -> Option<Test> {
        self.waiting.remove(&node)
    }

    pub(super) fn is_idle(&self) -> bool {
        self.running.is_empty()
    }

    pub(super) fn may_start(&self, kind: TestKind) -> bool {
        let scheduled = || self.running.values().filter(|other| **other != TestKind::Plain);
        let rivals = || scheduled().filter(|other| other.is_driver() == kind.is_driver());
        match kind {
            TestKind::Parallel | TestKind::Anytime => {
                rivals().count() < MAX_CONCURRENT && rivals().all(|it| *it == kind)
            }
            _ => rivals().count() == 0,
        }
    }

    pub(super) fn on_start(&mut self, node: NodeId, job: JobId, kind: TestKind) {
        self.running.insert((node, job), kind);
        self.has_driver_started |= kind.is_driver();
    }

    /// Returns whether the command counts as evidence that the system works.
    pub(super) fn on_pass(&mut self, node: NodeId, job: JobId) -> bool {
        let kind = self.running.remove(&(node, job)).expect("the command was started");
        self.unfinished -= usize::from(kind == TestKind::Plain);
        self.is_evidence(kind)
    }

    /// Returns whether their pass in the final check counts as evidence that the system works.
    pub(super) fn on_smoke_tests_over(&mut self) -> bool {
        self.awaits_smoke_tests = false;
        self.is_evidence(TestKind::Smoke)
    }

    /// A run only counts once its plain tests, its smoke tests and its final command have passed.
    fn is_evidence(&self, kind: TestKind) -> bool {
        let is_enough =
            kind != TestKind::First && self.schedule.last.is_none() && !self.lacks_driver();
        self.unfinished == 0 && !self.awaits_smoke_tests && (kind.is_final() || is_enough)
    }

    /// Forgets the commands of a node, which have been killed.
    pub(super) fn on_kill(&mut self, node: NodeId) {
        self.on_kill_of(|owner, _| owner == node);
    }

    /// Forgets the commands that have been killed.
    pub(super) fn on_kill_of(&mut self, was_killed: impl Fn(NodeId, JobId) -> bool) {
        self.running.retain(|&(node, job), kind| {
            if !was_killed(node, job) {
                return true;
            }
            if *kind == TestKind::Plain {
                warn(Warning::new("killed test", KILLED_TEST));
            }
            self.was_driver_killed |= kind.is_driver() || *kind == TestKind::Plain;
            false
        });
    }

    /// Whether a command of this kind could fail even in a correct system.
    pub(super) fn may_fail(&self, kind: TestKind) -> bool {
        kind == TestKind::Finally && self.was_driver_killed
    }

    pub(super) const fn lacks_driver(&self) -> bool {
        self.schedule.needs_driver && !self.has_driver_started
    }
}
