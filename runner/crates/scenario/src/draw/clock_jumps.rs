//! Draws the jumps of wall clocks that `swarm.faults.clock_jump` asks for.

use sim_core::chance::KeyedRng;
use sim_core::internal::fault::FaultKind;
use sim_core::internal::hash::content;
use sim_core::{Duration, MachineId, Time};

use super::{Case, Inputs};
use crate::model::swarm::{Span, SwarmSettings};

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

pub(super) fn add(inputs: &Inputs<'_>, swarm: &SwarmSettings, run: &mut Case) {
    let Some(jumps) = &inputs.scenario.generators.clock_jumps else { return };
    let mut draw = inputs.keys().nemesis.about(content("jump")).draw();
    if draw.chance(swarm.enable_chance) {
        jumps.add(run, &mut draw);
        run.plan.sort_faults();
    }
}

impl JumpSettings {
    fn add(&self, run: &mut Case, draw: &mut KeyedRng) {
        let mut corrected = Time::ZERO;
        loop {
            let [gap, lasting, size] =
                [self.every, self.lasting, self.by].map(|(from, to)| draw.between(from, to));
            let at = corrected.saturating_add(gap);
            corrected = at.saturating_add(lasting);
            if corrected > run.plan.chaos {
                return;
            }
            let node =
                u32::try_from(draw.below(run.plan.nodes.into())).expect("the bound is a u32");
            let size = i64::try_from(size.as_nanos()).unwrap_or(i64::MAX).max(1);
            let by = if draw.below(2) == 0 { size } else { -size };
            for (at, by_nanos) in [(at, by), (corrected, -by)] {
                let kind = FaultKind::ClockJump { machines: vec![MachineId(node)], by_nanos };
                run.add(at, None, kind);
            }
        }
    }
}
