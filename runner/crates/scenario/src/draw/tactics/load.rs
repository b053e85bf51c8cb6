//! The load on Linux programs, for which each request costs milliseconds of real time.
//!
//! Most runs have few requests, so that they can afford many simulated seconds. A *busy run* spends its time on requests
//! instead, because a server only takes a snapshot or begins a new log after many of them.

use sim_core::chance::DelayDistribution;
use sim_core::swarm::SwarmSettings;
use sim_core::time::{Duration, Time};
use sim_core::world::{ClientSettings, RequestPacing};
use sim_yaml::Node;

use crate::compile::swarm_all::at;
use crate::draw::DrawnRun;

/// The think time in runs that are not busy.
const USUAL_THINK_TIME: DelayDistribution =
    DelayDistribution::Uniform { from: Duration::from_millis(50), to: Duration::from_millis(400) };

/// A busy run lasts as long as this many requests take at the measured latency.
const BUSY_REQUESTS: u64 = 1_000;
const BUSY_CLIENTS_PER_NODE: u32 = 3;
const FEWEST_BUSY_CLIENTS: u32 = 9;
const BUSY_KEYS: u32 = 3;

/// The parts of the load that a scenario leaves to the swarm.
#[derive(Clone, Debug)]
pub(super) struct Load {
    may_add_clients: bool,
    may_choose_keys: bool,
    /// Whether the scenario leaves the times of its clients open.
    may_retime: bool,
}

impl Load {
    /// Returns `None` if the scenario sets the pace of its clients.
    pub(super) fn new(written: &Node) -> Option<Self> {
        let lacks = |key| {
            [&["clients", key][..], &["swarm", "clients", key]]
                .iter()
                .all(|path| at(written, path).is_none())
        };
        (lacks("think") && lacks("rate")).then(|| Self {
            may_add_clients: lacks("count"),
            may_choose_keys: lacks("keys"),
            may_retime: lacks("until"),
        })
    }

    pub(super) const fn allows_busy_runs(&self) -> bool {
        self.may_retime
    }

    /// Sets up the clients of a run that is not busy.
    pub(super) const fn slow_down(swarm: &mut SwarmSettings, clients: &mut ClientSettings) {
        swarm.think = None;
        clients.pace = RequestPacing::Closed { think: USUAL_THINK_TIME };
    }

    /// Sets up the clients of a busy run. This precedes the faults, some of which list the clients.
    pub(super) fn speed_up(
        &self,
        swarm: &mut SwarmSettings,
        clients: &mut ClientSettings,
        nodes: u32,
    ) {
        swarm.think = None;
        clients.pace = RequestPacing::Closed { think: DelayDistribution::NONE };
        if self.may_add_clients {
            clients.count = FEWEST_BUSY_CLIENTS.max(BUSY_CLIENTS_PER_NODE * nodes);
        }
        if self.may_choose_keys {
            swarm.keys = vec![BUSY_KEYS];
        }
    }
}

/// Shortens the chaos phase of a busy run, which begins at `start`, to the time that its requests take. The faults keep their
/// places in that phase, and the clients only run during it.
pub(super) fn fit_to_requests(run: &mut DrawnRun, start: Time, latency: Duration) {
    let world = &mut run.world;
    let whole = world.chaos.since(start).as_nanos().max(1);
    let needed = latency.as_nanos().saturating_mul(BUSY_REQUESTS) / u64::from(world.clients.count);
    let scaled = |time: Time| {
        let nanos = u128::from(time.since(start).as_nanos()) * u128::from(needed.min(whole));
        start + Duration::from_nanos((nanos / u128::from(whole)) as u64)
    };
    for fault in &mut run.plan.entries {
        fault.at = scaled(fault.at);
        fault.until = fault.until.map(|it| scaled(it).max(fault.at + Duration::from_nanos(1)));
    }
    let last_fault = run.plan.entries.iter().map(|it| it.until.unwrap_or(it.at)).max();
    let recovery = world.end.since(world.chaos);
    world.chaos = scaled(world.chaos).max(last_fault.unwrap_or(start));
    world.end = world.chaos + recovery;
    (world.clients.from, world.clients.until) = (start, world.chaos);
}
