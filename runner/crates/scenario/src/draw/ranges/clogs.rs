//! Generates clogs. A clog is a fault in which network links hold back messages for a while, and then deliver them all
//! at once.

use sim_core::chance::KeyedRng;
use sim_core::internal::fault::{Fault, FaultKind};
use sim_core::internal::plan::Plan;
use sim_core::{Duration, MachineId, Time};

use super::{between, drawn_fault, shuffled};
use crate::draw::ends;
use crate::model::swarm::SwarmSettings;

impl SwarmSettings {
    pub(super) fn draw_clogs(&self, plan: &mut Plan, draw: &mut KeyedRng) {
        let Some(clogs) = &self.clog else { return };
        if plan.nodes < 2 {
            return;
        }
        let mut at = Time::ZERO;
        loop {
            at = at.saturating_add(between(draw, clogs.every));
            let until = at.saturating_add(between(draw, clogs.lasting));
            let mut half = shuffled(plan.nodes, draw);
            let rest = half.split_off(half.len() / 2);
            let swizzle = !clogs.swizzle.is_never() && draw.chance(clogs.swizzle);
            if until > self.chaos {
                return;
            }
            let middle = Duration::from_nanos(until.since(at).as_nanos() / 2);
            for (place, &machine) in half.iter().enumerate() {
                let (from, to) = if swizzle {
                    let early = between(draw, (Duration::ZERO, middle));
                    let late = between(draw, (middle, until.since(at)));
                    (at.saturating_add(early), at.saturating_add(late))
                } else {
                    (at, until)
                };
                let others: Vec<MachineId> =
                    half[..place].iter().chain(&half[place + 1..]).chain(&rest).copied().collect();
                if from < to {
                    plan.faults.extend(clog(machine, &others, from, to));
                }
            }
            at = until;
        }
    }
}

/// Returns two faults that hold back the messages between `machine` and `others`, one for each direction.
fn clog(machine: MachineId, others: &[MachineId], at: Time, until: Time) -> [Fault; 2] {
    let (one, rest) = (ends(&[machine]), ends(others));
    let (out, into) = ((one.clone(), rest.clone()), (rest, one));
    [out, into].map(|(from, to)| drawn_fault(at, Some(until), FaultKind::Clog { from, to }))
}

#[cfg(test)]
mod tests {
    use sim_core::chance::Probability;
    use sim_core::internal::fault::FaultCategory;
    use sim_core::internal::rng::RootRngKeys;

    use super::*;
    use crate::model::swarm::LinkStallSettings;

    #[test]
    fn clogs_recur_throughout_the_fault_phase() {
        let (ms, secs) = (Duration::from_millis, Duration::from_secs);
        let clog = Some(LinkStallSettings {
            every: (secs(1), secs(2)),
            lasting: (ms(50), secs(1)),
            swizzle: Probability::from_percent(50),
        });
        let swarm = SwarmSettings { clog, chaos: Time::ZERO + secs(20), ..SwarmSettings::calm() };
        let faults = swarm.draw(&Plan::calm(5, Time::ZERO + secs(30)), &RootRngKeys::new(1)).faults;
        assert!(faults.iter().all(|fault| fault.kind.category() == FaultCategory::Clog));
        assert!(faults.len() > 6, "a clog starts every one to three seconds");
    }
}
