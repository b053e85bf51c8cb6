//! The kinds of fault that a row can have.

use sim_core::subject::FaultClass;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SingleFault {
    Kill,
    PowerCut,
    Pause,
    Isolation,
    HeldMessages,
    Restart,
    Loss,
    Byzantine,
    // Only Linux programs get the remaining ones.
    LongOutage,
    LongPause,
    ConnectionReset,
    SilentDrop,
    FullDisk,
    NewAddress,
    SlowStart,
    ClockForwards,
    ClockBack,
    /// The smoke test is killed, while the system has no fault.
    KilledTest,
}

impl SingleFault {
    pub(super) const ALL: [Self; 18] = [
        Self::Kill,
        Self::PowerCut,
        Self::Pause,
        Self::Isolation,
        Self::HeldMessages,
        Self::Restart,
        Self::Loss,
        Self::Byzantine,
        Self::LongOutage,
        Self::LongPause,
        Self::ConnectionReset,
        Self::SilentDrop,
        Self::FullDisk,
        Self::NewAddress,
        Self::SlowStart,
        Self::ClockForwards,
        Self::ClockBack,
        Self::KilledTest,
    ];

    pub(super) const fn label(self) -> &'static str {
        match self {
            Self::Kill => "kill",
            Self::PowerCut => "power cut",
            Self::Pause => "pause",
            Self::Isolation => "isolation",
            Self::HeldMessages => "held messages",
            Self::Restart => "restart",
            Self::Loss => "lost for good",
            Self::Byzantine => "byzantine",
            Self::LongOutage => "long outage",
            Self::LongPause => "long pause",
            Self::ConnectionReset => "connection reset",
            Self::SilentDrop => "silent drop",
            Self::FullDisk => "full disk",
            Self::NewAddress => "new address",
            Self::SlowStart => "slow start",
            Self::ClockForwards => "clock forwards",
            Self::ClockBack => "clock back",
            Self::KilledTest => "killed test",
        }
    }

    /// Whether the fault begins after an effect of a request. The others have a fixed time.
    pub(super) const fn waits_for_moment(self) -> bool {
        !matches!(
            self,
            Self::Byzantine
                | Self::ConnectionReset
                | Self::SilentDrop
                | Self::NewAddress
                | Self::SlowStart
                | Self::ClockForwards
                | Self::ClockBack
        )
    }

    /// The class that the fault model must tolerate. A loss depends on the node instead.
    pub(super) const fn class(self) -> Option<FaultClass> {
        match self {
            // A process may end while its disk is full, so it only has to survive a restart.
            Self::Kill
            | Self::PowerCut
            | Self::Restart
            | Self::LongOutage
            | Self::FullDisk
            | Self::NewAddress
            | Self::SlowStart
            | Self::KilledTest => Some(FaultClass::Restarts),
            Self::Pause | Self::LongPause => Some(FaultClass::Pauses),
            Self::Isolation | Self::ConnectionReset | Self::SilentDrop => {
                Some(FaultClass::Partitions)
            }
            Self::ClockForwards | Self::ClockBack => Some(FaultClass::ClockJumps),
            Self::HeldMessages => Some(FaultClass::LongDelays),
            Self::Byzantine => Some(FaultClass::Byzantine),
            Self::Loss => None,
        }
    }
}
