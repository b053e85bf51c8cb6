//! Decides when the smoke tests of a run start, and when their failures prove a bug.
//!
//! The tests take turns, and one that fails keeps its turn. A failure alone proves nothing, because any smoke test fails
//! while a service is down. The tests only have to pass in the start-up and in the final check.

use sim_core::{Duration, NodeId, Time};
use sim_probe::machine::Stage;
use sim_probe::test_load::SmokeOutcome;

use super::test_schedule::Test;

/// The time between the end of one run and the start of the next, unless the config has a `test_interval`.
const INTERVAL: Duration = Duration::from_secs(1);

/// A script that can only pass once would otherwise seem to have been broken by the first fault.
const PASSES_IN_STARTUP: usize = 2;

/// The smoke tests of one run. Its times are those of the machines.
#[derive(Default)]
pub(super) struct SmokeTests {
    tests: Vec<Test>,
    interval: Duration,
    /// The number of runs that have passed.
    turn: usize,
    /// When the current run started, if there is one.
    started: Option<Time>,
    /// When the last run ended.
    ended: Time,
    has_failed: bool,
    /// Since when the runs have failed although there is no fault.
    unexcused_since: Option<Time>,
    demand: Option<Demand>,
    has_final_check_begun: bool,
    /// Whether a fault has killed a run without touching the system, and no run has passed since.
    pub(super) may_have_left_data: bool,
}

/// A number of runs that have to pass.
struct Demand {
    passes: usize,
    /// How long each may take to succeed.
    limit: Duration,
    /// When the first attempt at the next pass began. An earlier run may have met a fault, and so does not count.
    since: Option<Time>,
}

/// What the end of a run means.
#[derive(PartialEq, Eq, Debug)]
pub(super) enum Consequence {
    None,
    /// The tests have passed as often as they had to.
    Satisfied,
    /// The test has failed for this long without a fault.
    Broken(Duration),
}

impl SmokeTests {
    pub(super) fn new(tests: Vec<Test>, interval: Option<Duration>) -> Self {
        Self { tests, interval: interval.unwrap_or(INTERVAL), ..Self::default() }
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.tests.is_empty()
    }

    /// Whether the start-up or the final check is waiting for a pass.
    pub(super) const fn is_awaited(&self) -> bool {
        self.demand.is_some()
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
        self.demand = (passes > 0).then_some(Demand { passes, limit, since: None });
    }

    /// Returns the test that is running or comes next, if it belongs to `node`.
    pub(super) fn current(&self, node: NodeId) -> Option<&Test> {
        self.tests.get(self.turn.checked_rem(self.tests.len())?).filter(|test| test.node == node)
    }

    pub(super) const fn started(&self) -> Option<Time> {
        self.started
    }

    /// Returns when the next run is due, if one is needed.
    pub(super) fn due(&self, stage: Stage) -> Option<Time> {
        let is_needed = match stage {
            Stage::Scheduled => true,
            // The runs in between only measure the recovery.
            Stage::Ending | Stage::Recovery => self.has_failed,
            Stage::FinalCheck => self.is_awaited(),
        };
        // Each run costs real time, so a system that stays broken is asked less and less often.
        let broken = self.unexcused_since.map_or(0, |it| self.ended.max(it).since(it).as_nanos());
        let pause = self.interval.max(Duration::from_nanos(broken / 4));
        is_needed.then(|| self.ended.saturating_add(pause))
    }

    pub(super) fn on_start(&mut self, now: Time, stage: Stage) {
        self.started = Some(now);
        if let Some(demand) = &mut self.demand {
            demand.since.get_or_insert(now);
        }
        if self.is_awaited() || stage > Stage::Scheduled {
            self.unexcused_since.get_or_insert(now);
        }
    }

    pub(super) fn on_end(&mut self, now: Time, outcome: SmokeOutcome) -> Consequence {
        (self.started, self.ended, self.has_failed) = (None, now, outcome != SmokeOutcome::Passed);
        if !self.has_failed {
            (self.unexcused_since, self.may_have_left_data) = (None, false);
            self.turn += 1;
        }
        let Some(Demand { passes, limit, since: since @ Some(_) }) = &mut self.demand else {
            return Consequence::None;
        };
        if self.has_failed {
            let is_over = since.is_some_and(|it| now >= it.saturating_add(*limit));
            return if is_over { Consequence::Broken(*limit) } else { Consequence::None };
        }
        (*passes, *since) = (*passes - 1, None);
        self.demand
            .take_if(|it| it.passes == 0)
            .map_or(Consequence::None, |_| Consequence::Satisfied)
    }

    /// Stops waiting for a test whose failure is accepted.
    pub(super) const fn give_up(&mut self) {
        self.demand = None;
    }
}
