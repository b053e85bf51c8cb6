//! Generates disk faults, both temporary ones and permanent data loss.

use sim_core::chance::{DelayDistribution, KeyedRng, Probability};
use sim_core::internal::fault::{DiskFault, FaultKind};
use sim_core::internal::plan::{AffectedNodeLimit, Plan};
use sim_core::internal::rng::RootRngKeys;
use sim_core::{MachineId, Time};

use super::{SwarmFeature, between, chance_between, drawn_fault, u32_below};
use crate::model::swarm::{DataLossSettings, SwarmSettings};

impl SwarmSettings {
    pub(super) fn draw_disks(&self, plan: &mut Plan, keys: &RootRngKeys) {
        let disks = &self.disks;
        let passing = [
            (SwarmFeature::DiskFails, &disks.fails, DiskFault::Fails),
            (SwarmFeature::DiskFull, &disks.full, DiskFault::Full),
            (
                SwarmFeature::DiskSlow,
                &disks.slow,
                DiskFault::Slow { fsync: DelayDistribution::NONE },
            ),
        ];
        for (feature, outages, disk_fault) in passing {
            if let Some(outages) = outages
                && let Some(mut draw) = self.keeps(feature, keys)
            {
                self.draw_outages(plan, outages, &mut draw, |machine, draw| {
                    let disk_fault = match disk_fault {
                        DiskFault::Slow { .. } => {
                            DiskFault::Slow { fsync: between(draw, disks.slow_fsync).into() }
                        }
                        disk_fault => disk_fault,
                    };
                    FaultKind::Disk { machines: vec![machine], disk_fault }
                });
            }
        }
        let lasting =
            [(SwarmFeature::DiskCorruption, &disks.rots), (SwarmFeature::DiskWipe, &disks.forgets)];
        for (feature, data_loss) in lasting {
            if let Some(data_loss) = data_loss
                && let Some(mut draw) = self.keeps(feature, keys)
            {
                self.draw_data_loss(plan, (feature, data_loss), &mut draw);
            }
        }
    }

    fn draw_data_loss(
        &self,
        plan: &mut Plan,
        (feature, data_loss): (SwarmFeature, &DataLossSettings),
        draw: &mut KeyedRng,
    ) {
        let at_most = if plan.safety_only { AffectedNodeLimit::Any } else { data_loss.at_most };
        let mut at = Time::ZERO;
        loop {
            at = at.saturating_add(between(draw, data_loss.every));
            if at >= self.chaos {
                return;
            }
            let machine = MachineId(u32_below(draw, plan.nodes));
            let disk_fault = match feature {
                SwarmFeature::DiskCorruption => DiskFault::Rots {
                    place: chance_between(draw, Probability::NEVER, Probability::ALWAYS),
                },
                _ => DiskFault::Forgets,
            };
            let others = (0..plan.nodes).map(MachineId).filter(|&other| other != machine);
            let damaged = others.filter(|&other| is_damaged(plan, other)).count();
            if damaged < at_most.of(plan.nodes) {
                let kind = FaultKind::Disk { machines: vec![machine], disk_fault };
                plan.faults.push(drawn_fault(at, None, kind));
            }
        }
    }
}

/// Whether a node is permanently down or has lost data.
pub(super) fn is_damaged(plan: &Plan, machine: MachineId) -> bool {
    plan.faults.iter().any(|fault| match &fault.kind {
        FaultKind::Crash { machines, .. } | FaultKind::Pause { machines } => {
            fault.until.is_none() && machines.contains(&machine)
        }
        FaultKind::Disk { machines, disk_fault } => {
            !disk_fault.passes() && machines.contains(&machine)
        }
        _ => false,
    })
}

#[cfg(test)]
mod tests {
    use sim_core::Duration;
    use sim_core::internal::fault::Fault;

    use super::*;
    use crate::model::swarm::{DiskFaultSettings, OutageSettings, OutageTarget};

    #[test]
    fn corruption_spreads_to_a_minority_of_the_disks() {
        let every = (Duration::from_secs(1), Duration::from_secs(2));
        let rots = Some(DataLossSettings { every, at_most: AffectedNodeLimit::Minority });
        let disks = DiskFaultSettings { rots, ..DiskFaultSettings::healthy() };
        let chaos = Time::ZERO + Duration::from_secs(20);
        let swarm = SwarmSettings { disks, chaos, ..SwarmSettings::calm() };
        let plan = swarm.draw(&Plan::calm(5, chaos), &RootRngKeys::new(1));
        let corrupts = |fault: &Fault| {
            matches!(fault.kind, FaultKind::Disk { disk_fault: DiskFault::Rots { .. }, .. })
        };
        assert!(plan.faults.iter().all(corrupts));
        assert_eq!((0..5).filter(|&node| is_damaged(&plan, MachineId(node))).count(), 2);
    }

    #[test]
    fn permanent_faults_hit_at_most_a_minority_and_the_remaining_majority_is_intact() {
        let every = (Duration::from_millis(200), Duration::from_secs(1));
        let crash = OutageSettings {
            every,
            lasting: every,
            at_most: AffectedNodeLimit::Any,
            mid_step: Probability::NEVER,
            aims: vec![OutageTarget::Any],
            permanent: Probability::from_percent(5),
        };
        let rots = Some(DataLossSettings { every, at_most: AffectedNodeLimit::Minority });
        let swarm = SwarmSettings {
            crash: Some(crash),
            disks: DiskFaultSettings { rots, ..DiskFaultSettings::healthy() },
            remains: Probability::from_percent(50),
            chaos: Time::ZERO + Duration::from_secs(10),
            ..SwarmSettings::calm()
        };
        let base = Plan::calm(5, Time::ZERO + Duration::from_secs(20));
        let (mut rotten, mut alone) = (0, 0);
        for seed in 0..200 {
            let plan = swarm.draw(&base, &RootRngKeys::new(seed));
            let damaged: Vec<u32> =
                (0..5).filter(|&machine| is_damaged(&plan, MachineId(machine))).collect();
            assert!(damaged.len() <= 2, "seed {seed}: {damaged:?}");
            assert!(plan.core.iter().all(|node| !damaged.contains(&node.0)), "seed {seed}");
            let rots = |fault: &Fault| matches!(fault.kind, FaultKind::Disk { .. });
            rotten += u32::from(plan.faults.iter().any(rots));
            alone += u32::from(!plan.core.is_empty());
        }
        assert!(rotten > 150 && alone > 70, "{rotten} with rot, {alone} with a core");
    }
}
