//! The settings of the simulated disks.

use crate::values::chance::{DelayDistribution, Probability};
use crate::values::time::Duration;

/// The settings of all disks.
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
    #[must_use]
    pub fn of_services() -> Self {
        let fsync = Duration::from_millis(1)..=Duration::from_millis(5);
        Self { fsync: fsync.into(), ..Self::default() }
    }
}
