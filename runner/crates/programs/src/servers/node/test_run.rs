//! The state of a run's test commands, which all machines share so that commands can exclude each other.

use std::collections::BTreeMap;

use sim_core::{Duration, NodeId};
use sim_linux::JobId;
use sim_probe::test_kind::TestKind;
use sim_probe::work;

use super::test_schedule::TestSchedule;

/// How many drivers, and how many `anytime_` commands, can run at once.
const MAX_CONCURRENT: usize = 4;

#[derive(Default)]
pub(super) struct TestRun {
    pub(super) schedule: TestSchedule,
    /// How long the start-up took. The clocks of the machines are this far ahead of the engine's.
    pub(super) head_start: Duration,
    pub(super) has_final_check_begun: bool,
    running: BTreeMap<(NodeId, JobId), TestKind>,
    has_driver_started: bool,
    was_driver_killed: bool,
}

impl TestRun {
    pub(super) fn new(schedule: TestSchedule) -> Self {
        Self { schedule, ..Self::default() }
    }

    pub(super) fn is_idle(&self) -> bool {
        self.running.is_empty()
    }

    pub(super) fn may_start(&self, kind: TestKind) -> bool {
        let rivals = || self.running.values().filter(|other| other.is_driver() == kind.is_driver());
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

    pub(super) fn on_pass(&mut self, node: NodeId, job: JobId) {
        let kind = self.running.remove(&(node, job)).expect("the command was started");
        // A run with a final command only counts once that has passed.
        if kind.is_final()
            || kind.is_timed() && self.schedule.last.is_none() && !self.lacks_driver()
        {
            work::access(work::RunWork::note_work);
        }
    }

    /// Forgets the commands of a node, which have been killed.
    pub(super) fn on_kill(&mut self, node: NodeId) {
        self.running.retain(|(owner, _), kind| {
            self.was_driver_killed |= *owner == node && kind.is_driver();
            *owner != node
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
