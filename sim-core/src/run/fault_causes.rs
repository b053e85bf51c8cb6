//! Tracks the overlapping faults that keep a process down or paused, or that wipe its disk.

/// A reason why a process is down or paused, or why its disk is wiped on each restart.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum FaultCause {
    /// The fault with this index in the fault schedule.
    Fault(u32),
    /// The unscheduled crash with this sequence number.
    UnscheduledCrash(u32),
    /// A failure of the process's own disk.
    Disk,
}

/// The reasons why a process is currently down, paused or wiped. The process stays in that state until every reason has
/// been removed.
#[derive(Clone, Default, Hash)]
pub(crate) struct FaultCauses(Vec<FaultCause>);

impl FaultCauses {
    pub(crate) const fn new() -> Self {
        Self(Vec::new())
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn hold(&mut self, cause: FaultCause) {
        self.0.push(cause);
    }

    /// Removes `cause`. Returns `true` if it was present and no other causes remain.
    pub(crate) fn release(&mut self, cause: FaultCause) -> bool {
        let before = self.0.len();
        self.0.retain(|held| *held != cause);
        self.0.len() < before && self.0.is_empty()
    }

    pub(crate) fn clear(&mut self) {
        self.0.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_release_of_the_last_holder_counts() {
        let mut holders = FaultCauses::new();
        holders.hold(FaultCause::Fault(1));
        holders.hold(FaultCause::Disk);
        holders.hold(FaultCause::Disk);
        assert!(!holders.release(FaultCause::Fault(2)), "it never held");
        assert!(!holders.release(FaultCause::Disk));
        assert!(holders.release(FaultCause::Fault(1)));
        assert!(!holders.release(FaultCause::Fault(1)), "it holds no longer");
    }
}
