//! Decides which test commands a run has, and when they are due.
//!
//! The schedule depends only on the seed, never on how the commands turn out. A command that is due while another one
//! excludes it is skipped. Listing the schedule in `config.test_schedule` therefore gives exactly the same run, from which
//! `sim shrink` can then remove entries.

use std::collections::BTreeSet;
use std::sync::Arc;

use sim_core::chance::KeyedRng;
use sim_core::internal::rng::RngKey;
use sim_core::{Duration, NodeId, Time};
use sim_probe::test_kind::TestKind;

use super::plan::TestCommand;
use super::{ConfigError, LaunchPlan};
use crate::linux::config::ScheduledTest;

/// The average times between two commands, of which each run draws one.
const INTERVALS: [Duration; 3] =
    [Duration::from_millis(200), Duration::from_millis(500), Duration::from_secs(1)];

/// A singleton starts within this time, so that even a short one can meet a fault.
const LATEST_SINGLETON: Duration = Duration::from_secs(2);

pub(super) type Test = Arc<TestCommand>;

#[derive(Default)]
pub(super) struct TestSchedule {
    pub(super) first: Option<Test>,
    /// The `eventually_` or `finally_` command. There is only one, because it may destroy the system.
    pub(super) last: Option<Test>,
    /// Whether the last command only means something after a driver.
    pub(super) needs_driver: bool,
    pub(super) is_listed: bool,
    /// The commands with a fixed time, in order.
    fixed: Vec<(Time, Test)>,
    repeated: Option<RepeatedTests>,
}

/// In each interval, one of these commands is due at a random time.
struct RepeatedTests {
    tests: Vec<Test>,
    interval: Duration,
    key: RngKey,
}

fn pick<T: Clone>(items: &[T], draw: &mut KeyedRng) -> Option<T> {
    (!items.is_empty()).then(|| items[draw.below(items.len() as u64) as usize].clone())
}

impl TestSchedule {
    pub(super) fn drawn(plans: &[Arc<LaunchPlan>], key: RngKey) -> Self {
        let (all, draw) = (|| plans.iter().flat_map(|plan| &plan.tests), &mut key.draw());
        let templates: BTreeSet<&String> = all().filter_map(|it| it.template.as_ref()).collect();
        let template = pick(&Vec::from_iter(templates), draw);
        let of = |is_wanted: fn(TestKind) -> bool| -> Vec<Test> {
            let tests =
                all().filter(|it| it.template.is_none() || it.template.as_ref() == template);
            tests.filter(|it| is_wanted(it.kind)).cloned().collect()
        };
        let mut schedule = Self {
            first: pick(&of(|kind| kind == TestKind::First), draw),
            last: pick(&of(TestKind::is_final), draw),
            ..Self::default()
        };
        let mut tests = of(|kind| kind == TestKind::Anytime);
        if let Some(main) = pick(&of(TestKind::is_driver), draw) {
            schedule.needs_driver = true;
            if main.kind == TestKind::Singleton {
                schedule
                    .fixed
                    .push((Time::ZERO + draw.between(Duration::ZERO, LATEST_SINGLETON), main));
            } else {
                // Some runs leave drivers out, because parallel ones could otherwise keep a serial one from ever starting.
                let drivers = of(|kind| matches!(kind, TestKind::Parallel | TestKind::Serial));
                tests.extend(
                    drivers.into_iter().filter(|it| it.name == main.name || draw.below(4) > 0),
                );
            }
        }
        let interval =
            plans.iter().find_map(|plan| plan.test_interval).or_else(|| pick(&INTERVALS, draw));
        schedule.repeated = interval.map(|interval| RepeatedTests { tests, interval, key });
        schedule
    }

    pub(super) fn listed(
        plans: &[Arc<LaunchPlan>],
        entries: &[ScheduledTest],
    ) -> Result<Self, ConfigError> {
        let all = || plans.iter().flat_map(|plan| &plan.tests);
        let mut schedule = Self { is_listed: true, ..Self::default() };
        for ScheduledTest { at, run } in entries {
            let error = |what: &str, fix: &str| {
                plans[0].error("test_schedule", format!("`{run}` {what}"), fix)
            };
            let test = all().find(|it| it.name == *run).ok_or_else(|| {
                let names: Vec<&str> = all().map(|it| it.name.as_str()).collect();
                error("is not a test command", &format!("the commands are: {}", names.join(", ")))
            })?;
            schedule.needs_driver |=
                all().any(|it| it.kind.is_driver() && it.template == test.template);
            let is_valid = match (test.kind, at) {
                (TestKind::First, None) => schedule.first.replace(test.clone()).is_none(),
                (kind, None) => kind.is_final() && schedule.last.replace(test.clone()).is_none(),
                (kind, Some(at)) => {
                    let at = Time::ZERO + *at;
                    let is_free = schedule.fixed.last().is_none_or(|(previous, _)| *previous < at);
                    schedule.fixed.push((at, test.clone()));
                    kind.is_timed() && is_free
                }
            };
            if !is_valid {
                let fix = "list one first and one final command without `at`, and the others at increasing times";
                return Err(error("cannot run there", fix));
            }
        }
        Ok(schedule)
    }

    /// Returns the first command that is due on `node` at the time `from` or later.
    pub(super) fn next(&self, node: NodeId, from: Time) -> Option<(Time, Test)> {
        let later = &self.fixed[self.fixed.partition_point(|(at, _)| *at < from)..];
        let fixed = later.iter().find(|(_, test)| test.node == node).cloned();
        let repeated = self.repeated.as_ref().and_then(|it| it.next(node, from));
        fixed.into_iter().chain(repeated).min_by_key(|(at, _)| *at)
    }
}

impl RepeatedTests {
    fn next(&self, node: NodeId, from: Time) -> Option<(Time, Test)> {
        self.tests.iter().find(|test| test.node == node)?;
        let length = self.interval.as_nanos();
        (from.as_nanos() / length..).find_map(|number| {
            let draw = &mut self.key.about(number).draw();
            // Whole microseconds are easier to read in a shrunk scenario.
            let at = Time::from_nanos(number * length + draw.below(length / 1_000) * 1_000);
            pick(&self.tests, draw)
                .filter(|test| test.node == node && at >= from)
                .map(|test| (at, test))
        })
    }
}
