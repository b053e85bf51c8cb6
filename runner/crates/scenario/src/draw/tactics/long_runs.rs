//! Runs that last for minutes.
//!
//! Sessions expire, peers are evicted and keys are rotated long after an ordinary run has ended. Clients cause most of
//! the events of a run, so they are idle during the additional time.

use sim_core::chance::KeyedRng;
use sim_core::internal::fault::{Fault, FaultKind, FaultOrigin};
use sim_core::subject::{FaultClass, FaultModel};
use sim_core::{Duration, MachineId, Time};
use sim_yaml::Node;

use crate::draw::{Case, ends, pick};
use crate::model::durations::percent;
use crate::model::swarm::SwarmSettings;
use crate::model::tree::at;

/// The name of the generator, which is the origin of its fault.
pub(crate) const LONG_RUN: &str = "long run";

/// One seed in this many has a long run. Outages and calm phases take turns.
const PERIOD: u64 = 100;
/// The first of those seeds. It is even, so it replaces no sole loss.
const FIRST_SEED: u64 = 50;
const LONGEST: Duration = Duration::from_secs(300);
/// A protocol with a shorter time scale has more events per second, so the length is also limited to this percentage
/// of the chaos phase.
const LONGEST_PERCENT_OF_CHAOS: u64 = 3_000;

/// What makes a run long.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum LongPhase {
    /// One node is away, from the end of the chaos phase.
    Outage,
    /// The calm phase continues after the clients have stopped.
    Calm,
}

/// The long runs that a scenario allows.
#[derive(Clone, Debug)]
pub(crate) struct LongRuns {
    longest_calm: Duration,
    /// This is `None` if the fault model requires faults to end too soon for a long outage.
    longest_outage: Option<Duration>,
    /// Whether the liveness properties must hold without further requests.
    recovers_unprompted: bool,
}

impl LongRuns {
    /// Returns `None` if the scenario sets any times itself, or if its ordinary runs are long.
    pub(crate) fn new(written: &Node, model: &FaultModel, swarm: &SwarmSettings) -> Option<Self> {
        let is_absent = |path: &[&str]| at(written, path).is_none();
        let is_free =
            ["script", "faults", "schedule", "limits"].iter().all(|key| is_absent(&[key]))
                && ["for", "chaos", "calm", "until"].iter().all(|key| is_absent(&["run", key]))
                && ["from", "until"].iter().all(|key| is_absent(&["clients", key]));
        let chaos = swarm.chaos.since(Time::ZERO);
        let longest_calm = LONGEST.min(percent(chaos, LONGEST_PERCENT_OF_CHAOS));
        // The outage may continue a fault that began with the run.
        let allowed = model.longest_chaos.max(chaos) - chaos;
        (is_free && longest_calm > chaos).then(|| Self {
            longest_calm,
            longest_outage: Some(longest_calm.min(allowed)).filter(|longest| *longest > chaos),
            recovers_unprompted: model.tolerates(FaultClass::SilentClients),
        })
    }

    /// Returns the long phase of a seed's run, if it has one.
    pub(super) fn of(&self, seed: u64) -> Option<LongPhase> {
        let has_outage = self.longest_outage.is_some() && (seed / PERIOD).is_multiple_of(2);
        let phase = if has_outage { LongPhase::Outage } else { LongPhase::Calm };
        (seed % PERIOD == FIRST_SEED).then_some(phase)
    }

    /// Adds the long phase. If `swarm` allows no outage in this cluster, the phase is calm.
    pub(super) fn extend(
        &self,
        (phase, swarm): (LongPhase, &SwarmSettings),
        run: &mut Case,
        draw: &mut KeyedRng,
    ) {
        let longest = self.longest_outage.filter(|_| phase == LongPhase::Outage);
        let Some((longest, kind)) = longest.zip(outage(swarm, run.plan.nodes, draw)) else {
            run.plan.end = run.plan.end.saturating_add(length(self.longest_calm, draw));
            return;
        };
        let (length, plan) = (length(longest, draw), &mut run.plan);
        let start = plan.chaos;
        plan.clients.until = plan.clients.until.min(start);
        // A retry that backs off can be as far away as the outage was long, so the liveness limits grow by that length too.
        let grace = if self.recovers_unprompted { length } else { Duration::ZERO };
        plan.end = plan.end.saturating_add(length).saturating_add(grace);
        run.skips_liveness |= !self.recovers_unprompted;
        run.grace = length;
        run.add(start, Some(start.saturating_add(length)), kind);
    }
}

/// Draws a length in whole milliseconds, unless it is shorter than that.
fn length(longest: Duration, draw: &mut KeyedRng) -> Duration {
    let drawn = draw.between(percent(longest, 10), longest);
    if drawn.as_millis() == 0 { drawn } else { Duration::from_millis(drawn.as_millis()) }
}

/// Chooses a node, and one of the ways in which the swarm may take it away.
fn outage(swarm: &SwarmSettings, nodes: u32, draw: &mut KeyedRng) -> Option<FaultKind> {
    let mut others = Vec::from_iter((0..nodes).map(MachineId));
    let machines = vec![others.remove(draw.below(nodes.into()) as usize)];
    let groups = vec![ends(&machines), ends(&others)];
    let kinds = [
        (swarm.partition.is_some() && nodes > 1).then_some(FaultKind::Partition { groups }),
        swarm.pause.is_some().then(|| FaultKind::Pause { machines: machines.clone() }),
        swarm.crash.is_some().then_some(FaultKind::Crash { machines, mid_step: false }),
    ];
    let kinds = Vec::from_iter(kinds.into_iter().flatten());
    (!kinds.is_empty()).then(|| pick(&kinds, draw))
}

/// The outage of a long run, or the long fault of a calm run.
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct LongOutage {
    /// When it begins.
    pub start: Time,
    /// How long it lasts.
    pub length: Duration,
}

impl LongOutage {
    /// Finds the long outage among the faults of a run.
    #[must_use]
    pub fn of(faults: &[Fault]) -> Option<Self> {
        let fault = faults.iter().find(|it| it.origin == FaultOrigin::Drawn(LONG_RUN))?;
        Some(Self { start: fault.at, length: fault.until?.since(fault.at) })
    }
}
