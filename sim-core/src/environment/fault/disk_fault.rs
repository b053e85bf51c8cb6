//! Disk faults.

use super::FaultCategory;
use crate::values::chance::{DelayDistribution, Probability};

/// A disk fault, temporary or permanent.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum DiskFault {
    /// Syncs fail. Some of the affected writes may survive, but the process cannot tell which.
    Fails,
    /// The disk is full, so no more data can be added. A checkpoint still succeeds if it does not increase the number
    /// of records on the disk.
    Full,
    /// The disk is slow. The syncs that are still in progress complete when the fault ends.
    Slow {
        /// The fsync latency.
        fsync: DelayDistribution,
    },
    /// Bit rot. A record no longer matches its checksum, and is recovered as
    /// [`Corrupt`](crate::protocol::RecoveredEntry::Corrupt). On a disk with [files](crate::files), every bit of one
    /// sector is silently inverted.
    Rots {
        /// Which record or sector to corrupt, as a relative position from 0% (the first) to 100% (the last).
        place: Probability,
    },
    /// The disk loses all data, as if it were replaced. Protocols that rely on stable storage do
    /// not tolerate this.
    Forgets,
}

impl DiskFault {
    /// Returns the fault's category. Scenarios, traces and counters refer to the fault by the name of this category.
    #[must_use]
    pub const fn category(&self) -> FaultCategory {
        match self {
            Self::Fails => FaultCategory::DiskFails,
            Self::Full => FaultCategory::DiskFull,
            Self::Slow { .. } => FaultCategory::DiskSlow,
            Self::Rots { .. } => FaultCategory::DiskCorruption,
            Self::Forgets => FaultCategory::DiskWipe,
        }
    }

    /// Returns whether the fault is temporary. Faults that destroy data are permanent.
    #[must_use]
    pub const fn passes(&self) -> bool {
        self.category().has_an_end()
    }

    /// Whether the fault can make a sync fail, and so crash the process.
    #[must_use]
    pub const fn may_refuse(&self) -> bool {
        matches!(self, Self::Fails | Self::Full)
    }
}
