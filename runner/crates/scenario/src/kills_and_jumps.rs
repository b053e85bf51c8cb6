//! Generates the random faults for which the released [`SwarmSettings`] has no field: kills and clock jumps.

use sim_core::chance::Probability;
use sim_core::fault::{Fault, FaultKind};
use sim_core::hash::content;
use sim_core::id::MachineId;
use sim_core::rng::{KeyedRng, RootRngKeys};
use sim_core::swarm::{Span, SwarmSettings};
use sim_core::time::{Duration, Time};
use sim_core::world::EnvironmentSettings;

/// The values of `swarm.faults.crash.kill` and `swarm.faults.jump`.
#[derive(Clone, Default, Debug)]
pub(crate) struct KillsAndJumps {
    /// The share of the generated crashes that only kill the process. Kills thereby obey every limit on crashes.
    pub(crate) kill: Probability,
    pub(crate) jump: Option<JumpSettings>,
}

/// Random jumps of one node's wall clock. Each is undone by a second jump, so that the errors do not add up.
#[derive(Clone, Debug)]
pub(crate) struct JumpSettings {
    /// The time from one correction to the next jump.
    pub(crate) every: Span<Duration>,
    /// The time from a jump to its correction.
    pub(crate) lasting: Span<Duration>,
    /// The size of a jump, in either direction.
    pub(crate) by: Span<Duration>,
}

impl KillsAndJumps {
    /// Adds these faults to the environment that `swarm` has drawn from `base`.
    pub(crate) fn add(
        &self,
        swarm: &SwarmSettings,
        base: &EnvironmentSettings,
        world: &mut EnvironmentSettings,
        keys: &RootRngKeys,
    ) {
        let mut draw = keys.nemesis.about(content("kill")).draw();
        for fault in &mut world.faults {
            if let FaultKind::Crash { seats, .. } = &fault.kind
                && let [seat] = seats[..]
                && fault.until.is_some()
                && draw.chance(self.kill)
                && !base.faults.contains(fault)
            {
                fault.kind = FaultKind::kill(seat);
            }
        }
        let mut draw = keys.nemesis.about(content("jump")).draw();
        if let Some(jump) = self.jump.as_ref().filter(|_| draw.chance(swarm.keep_each)) {
            jump.add(world, &mut draw);
            world.faults.sort_by_key(|fault| fault.at);
        }
    }
}

impl JumpSettings {
    fn add(&self, world: &mut EnvironmentSettings, draw: &mut KeyedRng) {
        let mut corrected = Time::ZERO;
        loop {
            let [gap, lasting, size] =
                [self.every, self.lasting, self.by].map(|(from, to)| draw.between(from, to));
            let at = corrected.saturating_add(gap);
            corrected = at.saturating_add(lasting);
            if corrected > world.chaos {
                return;
            }
            let node = u32::try_from(draw.below(world.nodes.into())).expect("the bound is a u32");
            let size = i64::try_from(size.as_nanos()).unwrap_or(i64::MAX).max(1);
            let by = if draw.below(2) == 0 { size } else { -size };
            for (at, by_nanos) in [(at, by), (corrected, -by)] {
                let kind = FaultKind::Jump { seats: vec![MachineId(node)], by_nanos };
                world.faults.push(Fault { at, until: None, kind });
            }
        }
    }
}
