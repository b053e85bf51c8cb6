//! Decides when the smoke tests of a run start, and when their failures prove a bug.
//!
//! The tests take turns, and one that fails keeps its turn. A failure alone proves nothing, because any smoke test fails
//! while a service is down. The tests only have to pass in the start-up, and to keep passing after the last fault.

use std::collections::BTreeMap;

use sim_core::{Duration, NodeId, Time};
use sim_probe::machine::{FaultActivity, Stage};
use sim_probe::test_load::{LASTING_PASSES, SmokeOutcome, SmokeRun};

use super::test_schedule::Test;

/// The time between the end of one run and the start of the next, unless the config has a `test_interval`.
const INTERVAL: Duration = Duration::from_secs(1);

/// A script that can only pass once would otherwise seem to have been broken by the first fault.
const PASSES_IN_STARTUP: usize = 2;

/// A service that answers every second request at random passes five in a row within a minute, but hardly this many.
const PASSES_AFTER_RELAPSE: usize = 20;

/// The smoke tests of one run. Its times are those of the machines.
#[derive(Default)]
pub(super) struct SmokeTests {
    tests: Vec<Test>,
    interval: Duration,
    /// For each test, the longest pass from its last one in the start-up until the first fault.
    usual_lengths: Vec<Duration>,
    /// The number of runs that have passed.
    passes: usize,
    /// When the current run started, if there is one.
    started: Option<Time>,
    /// When the last run ended.
    ended: Time,
    /// Whether that run was still going at its [cutoff](Self::cutoff).
    is_next_overdue: bool,
    /// Whether that has happened to a run, and none has passed since.
    was_cut_off: bool,
    /// Since when the runs have failed although there is no fault.
    unexcused_since: Option<Time>,
    /// How often a fault or an action has begun or ended.
    fault_changes: u64,
    /// This is `None` during a fault.
    calm: Option<CalmPeriod>,
    demand: Option<Demand>,
    has_final_check_begun: bool,
    /// Whether a fault has killed a run without touching the system, and no run has passed since.
    pub(super) may_have_left_data: bool,
}

/// The runs that have started since the last fault or the start-up ended.
#[derive(Default)]
struct CalmPeriod {
    since: Time,
    passes_in_a_row: usize,
    /// Whether a run has failed after one had passed.
    has_relapsed: bool,
}

/// What the start-up or the final check is waiting for.
struct Demand {
    /// The passes that are missing. After the start-up, the recovery must also have lasted.
    passes: usize,
    /// For how long a test may fail.
    limit: Duration,
    /// When that time began for each test. An earlier run may have met a fault, and so does not count.
    since: BTreeMap<usize, Time>,
}

/// What the end of a run means.
#[derive(PartialEq, Eq, Debug)]
pub(super) enum Consequence {
    None,
    /// The tests have passed as often as they had to.
    Satisfied,
    /// The test has failed after this long without a fault.
    Broken(Duration),
}

impl SmokeTests {
    pub(super) fn new(tests: Vec<Test>, interval: Option<Duration>) -> Self {
        Self {
            usual_lengths: vec![Duration::ZERO; tests.len()],
            tests,
            interval: interval.unwrap_or(INTERVAL),
            calm: Some(CalmPeriod::default()),
            ..Self::default()
        }
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.tests.is_empty()
    }

    /// Returns the time between two runs, if there are tests.
    pub(super) fn interval(&self) -> Option<Duration> {
        (!self.is_empty()).then_some(self.interval)
    }

    /// The number of runs that have passed, including those of the start-up.
    pub(super) const fn passes(&self) -> usize {
        self.passes
    }

    /// Whether the start-up or the final check is waiting for a pass.
    pub(super) const fn is_awaited(&self) -> bool {
        self.demand.is_some()
    }

    /// Whether a run has failed after another one had passed, both since the last fault.
    pub(super) fn has_relapsed(&self) -> bool {
        self.calm.as_ref().is_some_and(|calm| calm.has_relapsed)
    }

    /// Whether a run was killed at its [cutoff](Self::cutoff), and none has passed since.
    pub(super) const fn was_cut_off(&self) -> bool {
        self.was_cut_off
    }

    /// Call this once the services are ready for the first time.
    pub(super) fn begin_startup(&mut self, limit: Duration) {
        self.demand(PASSES_IN_STARTUP, limit);
    }

    /// Only the first call has an effect.
    pub(super) fn begin_final_check(&mut self, limit: Duration) {
        if !std::mem::replace(&mut self.has_final_check_begun, true) {
            self.demand(1, limit);
        }
    }

    fn demand(&mut self, rounds: usize, limit: Duration) {
        let passes = rounds * self.tests.len();
        self.demand = (passes > 0).then_some(Demand { passes, limit, since: BTreeMap::new() });
    }

    /// Notices when faults begin and end. Call this at each step of a machine that has a test.
    pub(super) fn observe(&mut self, now: Time, faults: FaultActivity, stage: Stage) {
        // A network that loses messages all the time would never be calm.
        let changes = faults.changes - faults.lost_messages;
        let has_changed = std::mem::replace(&mut self.fault_changes, changes) != changes;
        // A fault that outlasts the repairs of the ending is one that the system has to bear.
        if faults.is_active && stage < Stage::Recovery {
            self.calm = None;
        } else if self.calm.is_none() || has_changed && !self.has_final_check_begun {
            self.calm = Some(CalmPeriod { since: now, ..CalmPeriod::default() });
        }
    }

    /// The number of the test that is running or comes next. There must be one.
    const fn turn(&self) -> usize {
        self.passes % self.tests.len()
    }

    /// Returns the test that is running or comes next, if it belongs to `node`.
    pub(super) fn current(&self, node: NodeId) -> Option<&Test> {
        self.tests.get(self.passes.checked_rem(self.tests.len())?).filter(|test| test.node == node)
    }

    pub(super) const fn started(&self) -> Option<Time> {
        self.started
    }

    /// Describes the current run, which has `started` at this time of the scenario.
    pub(super) fn record(&self, started: Time) -> SmokeRun {
        let test = self.turn();
        SmokeRun { test, usual_length: self.usual_lengths[test], started, end: None }
    }

    /// Returns when the current run is given up, if it has met a fault that is over. It may be waiting on a dead connection,
    /// which says nothing about the service.
    pub(super) fn cutoff(&self) -> Option<Time> {
        let (started, calm) = (self.started?, self.calm.as_ref()?.since);
        let patience = self.interval.saturating_add(self.usual_lengths[self.turn()]);
        (started < calm).then(|| calm.saturating_add(patience))
    }

    fn has_recovery_lasted(&self) -> bool {
        let rounds = if self.has_relapsed() { PASSES_AFTER_RELAPSE } else { LASTING_PASSES };
        self.calm.as_ref().is_some_and(|calm| calm.passes_in_a_row >= rounds * self.tests.len())
    }

    /// Returns when the next run is due, if one is needed.
    pub(super) fn due(&self, stage: Stage) -> Option<Time> {
        let is_needed = match stage {
            Stage::Scheduled => true,
            Stage::Ending | Stage::Recovery => !self.has_recovery_lasted(),
            Stage::FinalCheck => self.is_awaited(),
        };
        // Each run costs real time, so a system that stays broken is asked less and less often.
        let broken = self.unexcused_since.map_or(0, |it| self.ended.max(it).since(it).as_nanos());
        let pause = match self.is_next_overdue {
            true => Duration::ZERO,
            false => self.interval.max(Duration::from_nanos(broken / 4)),
        };
        is_needed.then(|| self.ended.saturating_add(pause))
    }

    pub(super) fn on_start(&mut self, now: Time, stage: Stage) {
        self.started = Some(now);
        let test = self.turn();
        if let Some(demand) = &mut self.demand {
            demand.since.entry(test).or_insert(now);
        }
        if self.is_awaited() || stage > Stage::Scheduled {
            self.unexcused_since.get_or_insert(now);
        }
    }

    pub(super) fn on_end(&mut self, now: Time, outcome: SmokeOutcome) -> Consequence {
        let (test, has_passed) = (self.turn(), outcome == SmokeOutcome::Passed);
        let is_starting_up = self.is_awaited() && !self.has_final_check_begun;
        self.is_next_overdue =
            outcome == SmokeOutcome::Killed && self.cutoff().is_some_and(|it| it <= now);
        self.was_cut_off = !has_passed && (self.was_cut_off || self.is_next_overdue);
        let started = self.started.take().expect("a run is in progress");
        self.ended = now;
        if has_passed {
            (self.unexcused_since, self.may_have_left_data) = (None, false);
            self.passes += 1;
        }
        if has_passed && (is_starting_up || self.fault_changes == 0) {
            // The first passes of the start-up may have met cold caches.
            let earlier = if is_starting_up { Duration::ZERO } else { self.usual_lengths[test] };
            self.usual_lengths[test] = earlier.max(now.since(started));
        }
        if let Some(calm) = self.calm.as_mut().filter(|it| it.since <= started && !is_starting_up) {
            calm.has_relapsed |= !has_passed && calm.passes_in_a_row > 0;
            calm.passes_in_a_row = if has_passed { calm.passes_in_a_row + 1 } else { 0 };
        }
        self.meet_demand(now, test, has_passed)
    }

    fn meet_demand(&mut self, now: Time, test: usize, has_passed: bool) -> Consequence {
        let is_enough = !self.has_final_check_begun || self.has_recovery_lasted();
        let Some(Demand { passes, limit, since }) = &mut self.demand else {
            return Consequence::None;
        };
        let Some(deadline) = since.get(&test).map(|it| it.saturating_add(*limit)) else {
            return Consequence::None;
        };
        if !has_passed {
            return if now >= deadline { Consequence::Broken(*limit) } else { Consequence::None };
        }
        *passes = passes.saturating_sub(1);
        // In the start-up, each pass has a limit of its own.
        if !self.has_final_check_begun {
            since.clear();
        }
        self.demand
            .take_if(|it| it.passes == 0 && is_enough)
            .map_or(Consequence::None, |_| Consequence::Satisfied)
    }

    /// Stops waiting for a test whose failure is accepted.
    pub(super) fn give_up(&mut self) {
        self.demand = None;
    }
}
