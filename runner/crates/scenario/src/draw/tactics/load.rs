//! The load on Linux programs, for which each request costs milliseconds of real time.
//!
//! Most runs have few requests, so that they can afford many simulated seconds. A *busy run* spends its time on requests
//! instead, because a server only takes a snapshot or begins a new log after many of them.

use sim_core::chance::DelayDistribution;
use sim_core::internal::plan::{ClientSettings, RequestPacing};
use sim_core::internal::timing::{EarlyEnd, LoadLimit};
use sim_core::{Duration, Time};
use sim_yaml::Node;

use crate::draw::Case;
use crate::model::durations::time_after_load;
use crate::model::swarm::SwarmSettings;
use crate::model::tree::at;

/// The think time in runs that are not busy.
const USUAL_THINK_TIME: DelayDistribution =
    DelayDistribution::Uniform { from: Duration::from_millis(50), to: Duration::from_millis(400) };

/// A busy run ends after this many successes, or after this many attempts.
pub(super) const BUSY_REQUESTS: (u32, u32) = (1_000, 3_000);
/// How long its clients wait after a failure.
const BACK_OFF: Duration = Duration::from_millis(100);
/// How long a busy run continues without load. Its ending waits for any node that is still starting.
const IDLE_TAIL: Duration = Duration::from_secs(1);
/// How long the load of another run continues once each client has succeeded again.
const LOAD_AFTER_RECOVERY: Duration = Duration::from_secs(3);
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

/// Lets the clients of a busy run work from `start` until they have sent enough requests, or until `latest`.
pub(super) fn count_requests(run: &mut Case, start: Time, latest: Time) {
    let plan = &mut run.plan;
    let tail = plan.end.since(plan.chaos).min(IDLE_TAIL);
    (plan.clients.from, plan.clients.until) = (start, latest);
    // The end of the load also ends the triggers, which a chaos phase would outlast.
    (plan.chaos, plan.end) = (start, latest.saturating_add(tail));
    run.timing_mut().load_limit = Some(LoadLimit::new(BUSY_REQUESTS, BACK_OFF, tail));
}

/// Ends a run soon after the service has recovered from its last fault, as in a table. The faults begin at `start`.
pub(super) fn end_after_recovery(run: &mut Case, start: Time) {
    if run.plan.faults.is_empty() && run.actions.is_empty() && run.plan.triggers.is_empty() {
        return;
    }
    // The rest of the chaos phase would count as a fault.
    run.plan.chaos = start;
    let tail = time_after_load(&run.plan);
    run.timing_mut().early_end = Some(EarlyEnd::new(LOAD_AFTER_RECOVERY, tail));
}
