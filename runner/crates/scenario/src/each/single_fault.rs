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
}

impl SingleFault {
    pub(super) const ALL: [Self; 6] = [
        Self::Kill,
        Self::PowerCut,
        Self::Pause,
        Self::Isolation,
        Self::HeldMessages,
        Self::Restart,
    ];

    pub(super) const fn label(self) -> &'static str {
        match self {
            Self::Kill => "kill",
            Self::PowerCut => "power cut",
            Self::Pause => "pause",
            Self::Isolation => "isolation",
            Self::HeldMessages => "held messages",
            Self::Restart => "restart",
        }
    }

    pub(super) const fn class(self) -> FaultClass {
        match self {
            Self::Kill | Self::PowerCut | Self::Restart => FaultClass::Restarts,
            Self::Pause => FaultClass::Pauses,
            Self::Isolation => FaultClass::Partitions,
            Self::HeldMessages => FaultClass::LongDelays,
        }
    }
}
