//! How far in simulated time the runs of a swarm went. A bug behind a longer timeout cannot have been found.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use sim_core::internal::engine::Simulator;
use sim_core::internal::fault::FaultCategory;
use sim_core::{Duration, Time};

use crate::process::source_paths;

/// The extent of one run or of many. Shard files store this.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct Extent {
    /// The number of runs that this covers.
    pub runs: u64,
    longest_run_ns: u64,
    longest_fault_ns: u64,
    #[serde(default)]
    longest_slowdown_ns: u64,
    /// Whether a timer fired, for each kind that was set. The timers of a service are named by their positions.
    timers: BTreeMap<String, bool>,
}

impl Extent {
    pub(crate) fn of_run(simulation: &dyn Simulator, runs_programs: bool) -> Self {
        use FaultCategory::{Clog, Crash, Cut, DiskSlow, DiskStalls, Kill, Partition, Pause};
        let end = simulation.now();
        let longest_ns = |categories: &[FaultCategory]| {
            let faults = simulation.plan().faults.iter();
            let faults = faults.filter(|fault| categories.contains(&fault.kind.category()));
            // Nothing shows what a node would do on its return from a fault that never ends.
            let lengths =
                faults.filter_map(|it| Some(it.until.filter(|at| *at <= end)?.since(it.at)));
            lengths.max().map_or(0, Duration::as_nanos)
        };
        let mut extent = Self {
            runs: 1,
            longest_run_ns: end.since(Time::ZERO).as_nanos(),
            longest_fault_ns: longest_ns(&[Crash, Kill, Pause, Partition, Cut]),
            longest_slowdown_ns: longest_ns(&[Clog, DiskSlow, DiskStalls]),
            timers: BTreeMap::new(),
        };
        // The engine cannot tell a program's timers apart.
        if runs_programs {
            return extent;
        }
        let kinds =
            if simulation.is_service() { sleeps(simulation) } else { simulation.timer_kinds() };
        for (kind, has_fired) in kinds {
            *extent.timers.entry(kind).or_default() |= has_fired;
        }
        extent
    }

    pub(crate) fn merge(&mut self, other: &Self) {
        self.runs += other.runs;
        self.longest_run_ns = self.longest_run_ns.max(other.longest_run_ns);
        self.longest_fault_ns = self.longest_fault_ns.max(other.longest_fault_ns);
        self.longest_slowdown_ns = self.longest_slowdown_ns.max(other.longest_slowdown_ns);
        for (kind, has_fired) in &other.timers {
            match self.timers.get_mut(kind) {
                Some(any_has_fired) => *any_has_fired |= has_fired,
                None => drop(self.timers.insert(kind.clone(), *has_fired)),
            }
        }
    }

    /// The simulated length of the longest run.
    #[must_use]
    pub const fn longest_run(&self) -> Duration {
        Duration::from_nanos(self.longest_run_ns)
    }

    /// The longest scheduled crash, kill, pause or partition that ended within its run.
    #[must_use]
    pub const fn longest_fault(&self) -> Duration {
        Duration::from_nanos(self.longest_fault_ns)
    }

    /// The longest scheduled clog, slow disk or stalled disk that ended within its run.
    #[must_use]
    pub const fn longest_slowdown(&self) -> Duration {
        Duration::from_nanos(self.longest_slowdown_ns)
    }

    /// The kinds of timers that were set, but never fired.
    pub fn unfired_timers(&self) -> impl Iterator<Item = &str> {
        self.timers.iter().filter(|(_, has_fired)| !**has_fired).map(|(kind, _)| kind.as_str())
    }
}

/// Returns the sleeps in the code under test. Those of its libraries are no business of its tests.
fn sleeps(simulation: &dyn Simulator) -> Vec<(String, bool)> {
    let sites = simulation.sleep_sites().into_iter();
    let own = sites.filter(|(site, _)| source_paths::is_under_test(site));
    own.map(|(site, has_ended)| (source_paths::short(site), has_ended)).collect()
}
