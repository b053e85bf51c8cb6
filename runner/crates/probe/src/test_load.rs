//! What the test commands of a run and its runner tell each other. All times are those of the scenario.

use std::net::Ipv4Addr;
use std::ops::Range;

use sim_core::{Duration, NodeId, Time};

/// The time between two requests of a client, or two repeated commands, while the load is slow.
pub const SLOW_INTERVAL: Duration = Duration::from_secs(1);

/// The load that test commands put on a system. All machines of a run share it.
#[non_exhaustive]
#[derive(Default, Debug)]
pub struct TestLoad {
    /// The periods in which no repeated command starts. The runner sets them before the run.
    pub rests: Vec<Range<Time>>,
    /// The periods in which repeated commands other than smoke tests are less frequent. The runner sets them too.
    pub slow_periods: Vec<Range<Time>>,
    /// The number of the last [`SLOW_INTERVAL`] in which such a command has started.
    used_interval: Option<u64>,
    /// Whether the run is the row of a table that has no fault, in which a smoke test must never fail.
    pub is_first_row: bool,
    /// The runs of smoke tests since the start-up, in order. They never overlap.
    pub smoke_runs: Vec<SmokeRun>,
    /// The longest time that a smoke test took to pass in the start-up. It is `None` if there is no such test.
    pub smoke_length: Option<Duration>,
}

impl TestLoad {
    /// Whether no repeated command may start at this time.
    #[must_use]
    pub fn rests_at(&self, time: Time) -> bool {
        self.rests.iter().any(|rest| rest.contains(&time))
    }

    /// Returns whether a scheduled command may start at this time, and if so assumes that it does.
    pub fn admit(&mut self, time: Time) -> bool {
        let interval = time.as_nanos() / SLOW_INTERVAL.as_nanos();
        let is_slow = self.slow_periods.iter().any(|period| period.contains(&time));
        !self.rests_at(time) && (!is_slow || self.used_interval.replace(interval) != Some(interval))
    }
}

/// How many passes in a row show that a recovery lasts.
pub const LASTING_PASSES: usize = 5;

/// One run of a smoke test, which counts as a request.
#[derive(Clone, Copy, Debug)]
pub struct SmokeRun {
    /// The number of its test, among the smoke tests.
    pub test: usize,
    /// How long that test took to pass before any fault, as far as that was known when the run started.
    pub usual_length: Duration,
    /// When it started.
    pub started: Time,
    /// When and how it ended, if it has.
    pub end: Option<(Time, SmokeOutcome)>,
}

/// How a run of a smoke test ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SmokeOutcome {
    /// It exited with 0.
    Passed,
    /// It ended by itself in any other way.
    Failed,
    /// It took too long, or went down with its machine.
    Killed,
}

/// What decides which rows a machine gets in a table of single faults.
#[non_exhaustive]
#[derive(Clone, Default, Debug)]
pub struct MachineTraits {
    /// Whether it runs a smoke test.
    pub has_smoke_test: bool,
    /// Whether it runs commands that must not fail during a fault.
    pub has_drivers: bool,
    /// Whether it has no program that belongs to the system under test.
    pub only_tests: bool,
    /// Whether it is a service that another one depends on.
    pub has_dependants: bool,
    /// The dependants that Compose starts without waiting until this service is ready.
    pub early_dependants: Vec<NodeId>,
    /// The services that it depends on, directly or not, if a restart policy can start it without them.
    pub skipped_dependencies: Vec<NodeId>,
    /// An unused address, if it is a service that could return with one.
    pub spare_address: Option<Ipv4Addr>,
}
