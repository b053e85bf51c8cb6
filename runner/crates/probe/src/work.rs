//! Connects the ending and the verdict of a run to programs that do their work without getting requests.

use std::cell::RefCell;
use std::collections::BTreeMap;

use sim_core::{Duration, NodeId, Time};

use crate::collector;
use crate::programs::Programs;

thread_local! {
    static COLLECTED: RefCell<Option<RunWork>> = const { RefCell::new(None) };
}

/// How often a machine that takes part in the later stages looks at [`RunWork::stage`].
pub const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// How far a run has got.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Stage {
    /// The run has not reached its scheduled end.
    #[default]
    Scheduled,
    /// The ending has begun, so no more test commands are drawn.
    Ending,
    /// All faults have ended, and each service must show again that it is healthy.
    Recovery,
    /// Every node is ready, so the final test command can run.
    FinalCheck,
}

/// What the programs of one run have done.
#[non_exhaustive]
#[derive(Default, Debug)]
pub struct RunWork {
    /// The current stage, which only the runner changes.
    pub stage: Stage,
    /// If the machines need the last two stages, how long the final check can take.
    pub final_check_limit: Option<Duration>,
    /// How long the services took to become ready for the first time.
    pub first_start: Duration,
    /// Whether the final check is over.
    pub has_finished: bool,
    /// The programs that must finish or show progress.
    pub programs: Programs,
    /// Whether the workload of a crash test has started.
    pub has_crash_test: bool,
    /// Whether the check of a crash test asked for the workload's output, and found none.
    pub has_check_without_input: bool,
    /// The deadlines of the unfinished checks that may be waiting for another node. Their machines do not enforce them.
    pub check_deadlines: BTreeMap<NodeId, Time>,
    /// Whether a program owes a `done` or `progress` line that a fault has excused, and no other has shown one.
    pub has_given_up: bool,
    /// Whether the programs that test the servers had finished before the first fault.
    pub has_only_late_faults: bool,
    /// The description of a test command that had to be killed so that the final one could run.
    pub overdue_test: Option<String>,
    /// Describes a line that may or may not be forbidden.
    pub ambiguous_line: Option<String>,
    has_worked: bool,
    why_idle: Option<&'static str>,
}

impl RunWork {
    /// Whether the run has test commands or services, which the ending checks last.
    #[must_use]
    pub const fn has_final_check(&self) -> bool {
        self.final_check_limit.is_some()
    }

    /// Records that a program has done something that could have violated a property.
    pub const fn note_work(&mut self) {
        self.has_worked = true;
    }

    /// Records why a program has not done that yet.
    pub const fn note_idleness(&mut self, why: &'static str) {
        self.why_idle = Some(why);
    }

    /// Returns why the run has checked nothing, if that is the case.
    #[must_use]
    pub fn why_idle(&self) -> Option<&'static str> {
        self.why_idle.filter(|_| !self.has_worked)
    }
}

/// Returns the stage of the run on this thread.
#[must_use]
pub fn stage() -> Stage {
    access(|run| run.stage).unwrap_or_default()
}

/// Reads or changes the state of the run on this thread. Returns `None` outside [`collect`].
pub fn access<T>(access: impl FnOnce(&mut RunWork) -> T) -> Option<T> {
    collector::access(&COLLECTED, access)
}

/// Calls `run`, and returns its result with the state that it left on this thread.
pub fn collect<T>(run: impl FnOnce() -> T) -> (T, RunWork) {
    collector::collect(&COLLECTED, run)
}
