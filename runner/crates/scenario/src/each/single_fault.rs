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
    // Only programs get the long ones.
    LongOutage,
    LongPause,
    LongIsolation,
    // Only Linux programs get the remaining ones.
    ConnectionReset,
    SilentDrop,
    FullDisk,
    NewAddress,
    SlowStart,
    /// A service restarts while those that it depends on are stopped.
    RestartAlone,
    /// A program is killed, and killed again while it starts.
    KillInRestart,
    ClockForwards,
    ClockBack,
    /// The smoke test is killed, while the system has no fault.
    KilledTest,
}

impl SingleFault {
    pub(super) const ALL: [Self; 21] = [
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
        Self::LongIsolation,
        Self::ConnectionReset,
        Self::SilentDrop,
        Self::FullDisk,
        Self::NewAddress,
        Self::SlowStart,
        Self::RestartAlone,
        Self::KillInRestart,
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
            Self::LongIsolation => "long isolation",
            Self::ConnectionReset => "connection reset",
            Self::SilentDrop => "silent drop",
            Self::FullDisk => "full disk",
            Self::NewAddress => "new address",
            Self::SlowStart => "slow start",
            Self::RestartAlone => "restart alone",
            Self::KillInRestart => "kill in restart",
            Self::ClockForwards => "clock forwards",
            Self::ClockBack => "clock back",
            Self::KilledTest => "killed test",
        }
    }

    /// Returns the simpler fault that this one builds on. A system that need not survive that need not survive this.
    pub(super) const fn basis(self) -> Option<Self> {
        match self {
            Self::LongOutage | Self::RestartAlone | Self::KillInRestart => Some(Self::Kill),
            Self::LongPause => Some(Self::Pause),
            Self::LongIsolation => Some(Self::Isolation),
            _ => None,
        }
    }

    pub(super) const fn is_long(self) -> bool {
        matches!(self, Self::LongOutage | Self::LongPause | Self::LongIsolation)
    }

    /// Whether the fault is over before the run is, so that there is a recovery to measure.
    pub(super) const fn has_end(self) -> bool {
        !matches!(self, Self::Loss | Self::Byzantine)
    }

    /// Whether the fault begins after an effect of a request or a restart. The others have a fixed time.
    pub(super) const fn waits_for_moment(self) -> bool {
        !matches!(
            self,
            Self::Byzantine
                | Self::ConnectionReset
                | Self::SilentDrop
                | Self::NewAddress
                | Self::SlowStart
                | Self::RestartAlone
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
            | Self::RestartAlone
            | Self::KillInRestart
            | Self::KilledTest => Some(FaultClass::Restarts),
            Self::Pause | Self::LongPause => Some(FaultClass::Pauses),
            Self::Isolation | Self::LongIsolation | Self::ConnectionReset | Self::SilentDrop => {
                Some(FaultClass::Partitions)
            }
            Self::ClockForwards | Self::ClockBack => Some(FaultClass::ClockJumps),
            Self::HeldMessages => Some(FaultClass::LongDelays),
            Self::Byzantine => Some(FaultClass::Byzantine),
            Self::Loss => None,
        }
    }
}
