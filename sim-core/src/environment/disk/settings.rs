//! The settings of the simulated disks.

use crate::values::chance::{DelayDistribution, Probability};
use crate::values::time::Duration;

/// The settings of all disks.
///
/// ```
/// use sim_core::chance::Probability;
/// use sim_core::world::DiskSettings;
/// use sim_core::{Duration, Simulation, Time};
/// # let mut setup = sim_core::example::asking(&[7]);
///
/// let fsync = Duration::from_millis(2);
/// setup.world.disk = DiskSettings {
///     fsync: fsync.into(),
///     torn_write: Probability::from_percent(10),
///     ..DiskSettings::default()
/// };
/// let mut run = Simulation::new(setup);
/// run.run();
/// let ended = run.history().operations()[0].ended;
/// // The reply was delayed until the fsync had completed.
/// assert_eq!(ended.map(|end| end.time), Some(Time::ZERO + fsync));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DiskSettings {
    /// The latency of an fsync.
    pub fsync: DelayDistribution,
    /// The probability that a crash loses all unsynced writes. Otherwise, a random prefix of them survives. If the disk
    /// holds [files](crate::files), this is decided independently for each sector and each directory change.
    pub lose_unsynced: Probability,
    /// The probability that a crash causes a torn write. In a log of records, the first record that would have been
    /// lost is left partially written instead. In a file, only half of a write to a sector is applied.
    pub torn_write: Probability,
}

impl Default for DiskSettings {
    fn default() -> Self {
        Self {
            fsync: DelayDistribution::NONE,
            lose_unsynced: Probability::ALWAYS,
            torn_write: Probability::NEVER,
        }
    }
}

impl DiskSettings {
    /// Returns the default disk settings for simulated services. An fsync takes 1 to 5 ms, so that new requests can
    /// arrive and race with a request that is waiting for the disk.
    ///
    /// ```
    /// use sim_core::world::DiskSettings;
    ///
    /// let disk = DiskSettings::of_services();
    /// assert_eq!(disk.fsync.to_string(), "1ms..5ms");
    /// ```
    #[must_use]
    pub fn of_services() -> Self {
        let fsync = Duration::from_millis(1)..=Duration::from_millis(5);
        Self { fsync: fsync.into(), ..Self::default() }
    }
}
