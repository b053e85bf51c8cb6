//! Generates disk faults, both temporary ones and permanent data loss.

use super::{
    AffectedNodeLimit, OutageSettings, Span, SwarmFeature, SwarmSettings, between, chance_between,
    drawn_fault, u32_below,
};
use crate::environment::fault::{DiskFault, FaultKind};
use crate::environment::world::EnvironmentSettings;
use crate::values::chance::{DelayDistribution, Probability};
use crate::values::id::MachineId;
use crate::values::rng::{KeyedRng, RootRngKeys};
use crate::values::time::{Duration, Time};

/// Settings for random disk faults. Each kind is enabled independently.
///
/// ```
/// use sim_core::swarm::{AffectedNodeLimit, DataLossSettings, DiskFaultSettings};
/// use sim_core::Duration;
/// # use sim_core::fault::{DiskFault, FaultKind};
/// # use sim_core::{Time, rng::RootRngKeys, swarm::SwarmSettings, world::EnvironmentSettings};
///
/// let every = (Duration::from_secs(1), Duration::from_secs(2));
/// let disks = DiskFaultSettings { rots: Some(DataLossSettings { every, at_most: AffectedNodeLimit::Minority }), ..DiskFaultSettings::healthy() };
/// # let chaos = Time::ZERO + Duration::from_secs(20);
/// # let swarm = SwarmSettings { disks, chaos, ..SwarmSettings::calm() };
/// # let faults = swarm.draw(&EnvironmentSettings::calm(5, chaos), &RootRngKeys::new(1)).faults;
/// let mut rotten: Vec<_> = faults.iter().map(|fault| match &fault.kind {
///     FaultKind::Disk { seats, ails: DiskFault::Rots { .. } } => seats[0],
///     other => panic!("{other:?}"),
/// }).collect();
/// rotten.sort();
/// rotten.dedup();
/// assert_eq!(rotten.len(), 2, "only a minority of the five disks");
/// ```
#[derive(Clone, Debug)]
pub struct DiskFaultSettings {
    /// Settings for periods during which syncs fail.
    pub fails: Option<OutageSettings>,
    /// Settings for periods during which a disk is full.
    pub full: Option<OutageSettings>,
    /// Settings for periods during which a disk is slow.
    pub slow: Option<OutageSettings>,
    /// The fsync latency of a slow disk.
    pub slow_fsync: Span<Duration>,
    /// Settings for faults that corrupt a stored record.
    pub rots: Option<DataLossSettings>,
    /// Settings for faults that erase an entire disk.
    pub forgets: Option<DataLossSettings>,
    /// The probability that the first write lost in a crash is left partially written (torn).
    pub torn_write: Option<Span<Probability>>,
    /// The probability that a crash loses all unsynced writes.
    pub lose_unsynced: Option<Span<Probability>>,
}

impl DiskFaultSettings {
    /// Returns settings that generate no disk faults.
    #[must_use]
    pub const fn healthy() -> Self {
        Self {
            fails: None,
            full: None,
            slow: None,
            slow_fsync: (Duration::ZERO, Duration::ZERO),
            rots: None,
            forgets: None,
            torn_write: None,
            lose_unsynced: None,
        }
    }
}

/// Settings for disk faults that lose data permanently.
///
/// ```
/// use sim_core::swarm::{AffectedNodeLimit, DataLossSettings};
/// use sim_core::Duration;
///
/// // Lose data every few seconds, but only on a minority of the disks.
/// let data_loss = DataLossSettings {
///     every: (Duration::from_secs(1), Duration::from_secs(10)),
///     at_most: AffectedNodeLimit::Minority,
/// };
/// assert!(data_loss.every.0 < data_loss.every.1);
/// ```
#[derive(Clone, Debug)]
pub struct DataLossSettings {
    /// The interval between data loss faults.
    pub every: Span<Duration>,
    /// The maximum number of nodes that may suffer a permanent fault during the run. Data loss counts as permanent,
    /// because the data is not restored when fault injection stops.
    pub at_most: AffectedNodeLimit,
}

impl SwarmSettings {
    pub(super) fn draw_disks(&self, world: &mut EnvironmentSettings, keys: &RootRngKeys) {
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
        for (feature, outages, ails) in passing {
            if let Some(outages) = outages
                && let Some(mut draw) = self.keeps(feature, keys)
            {
                self.draw_outages(world, outages, &mut draw, |seat, draw| {
                    let ails = match ails {
                        DiskFault::Slow { .. } => {
                            DiskFault::Slow { fsync: between(draw, disks.slow_fsync).into() }
                        }
                        ails => ails,
                    };
                    FaultKind::Disk { seats: vec![seat], ails }
                });
            }
        }
        let lasting =
            [(SwarmFeature::DiskCorruption, &disks.rots), (SwarmFeature::DiskWipe, &disks.forgets)];
        for (feature, data_loss) in lasting {
            if let Some(data_loss) = data_loss
                && let Some(mut draw) = self.keeps(feature, keys)
            {
                self.draw_data_loss(world, (feature, data_loss), &mut draw);
            }
        }
    }

    fn draw_data_loss(
        &self,
        world: &mut EnvironmentSettings,
        (feature, data_loss): (SwarmFeature, &DataLossSettings),
        draw: &mut KeyedRng,
    ) {
        let at_most = if world.safety_only { AffectedNodeLimit::Any } else { data_loss.at_most };
        let mut at = Time::ZERO;
        loop {
            at = at.saturating_add(between(draw, data_loss.every));
            if at >= self.chaos {
                return;
            }
            let seat = MachineId(u32_below(draw, world.nodes));
            let ails = match feature {
                SwarmFeature::DiskCorruption => DiskFault::Rots {
                    place: chance_between(draw, Probability::NEVER, Probability::ALWAYS),
                },
                _ => DiskFault::Forgets,
            };
            let others = (0..world.nodes).map(MachineId).filter(|&other| other != seat);
            let damaged = others.filter(|&other| is_damaged(world, other)).count();
            if damaged < at_most.of(world.nodes) {
                let kind = FaultKind::Disk { seats: vec![seat], ails };
                world.faults.push(drawn_fault(at, None, kind));
            }
        }
    }
}

/// Whether a node is permanently down or has lost data.
pub(super) fn is_damaged(world: &EnvironmentSettings, seat: MachineId) -> bool {
    world.faults.iter().any(|fault| match &fault.kind {
        FaultKind::Crash { seats, .. } | FaultKind::Pause { seats } => {
            fault.until.is_none() && seats.contains(&seat)
        }
        FaultKind::Disk { seats, ails } => !ails.passes() && seats.contains(&seat),
        _ => false,
    })
}

#[cfg(test)]
mod tests {
    use super::super::OutageTarget;
    use super::*;
    use crate::environment::fault::Fault;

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
        let base = EnvironmentSettings::calm(5, Time::ZERO + Duration::from_secs(20));
        let (mut rotten, mut alone) = (0, 0);
        for seed in 0..200 {
            let world = swarm.draw(&base, &RootRngKeys::new(seed));
            let damaged: Vec<u32> =
                (0..5).filter(|&seat| is_damaged(&world, MachineId(seat))).collect();
            assert!(damaged.len() <= 2, "seed {seed}: {damaged:?}");
            assert!(world.core.iter().all(|node| !damaged.contains(&node.0)), "seed {seed}");
            let rots = |fault: &Fault| matches!(fault.kind, FaultKind::Disk { .. });
            rotten += u32::from(world.faults.iter().any(rots));
            alone += u32::from(!world.core.is_empty());
        }
        assert!(rotten > 150 && alone > 70, "{rotten} with rot, {alone} with a core");
    }
}
