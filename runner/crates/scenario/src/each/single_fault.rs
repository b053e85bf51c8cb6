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
}

impl SingleFault {
    pub(super) const ALL: [Self; 8] = [
        Self::Kill,
        Self::PowerCut,
        Self::Pause,
        Self::Isolation,
        Self::HeldMessages,
        Self::Restart,
        Self::Loss,
        Self::Byzantine,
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
        }
    }

    /// The class that the fault model must tolerate. A loss depends on the node instead.
    pub(super) const fn class(self) -> Option<FaultClass> {
        match self {
            Self::Kill | Self::PowerCut | Self::Restart => Some(FaultClass::Restarts),
            Self::Pause => Some(FaultClass::Pauses),
            Self::Isolation => Some(FaultClass::Partitions),
            Self::HeldMessages => Some(FaultClass::LongDelays),
            Self::Byzantine => Some(FaultClass::Byzantine),
            Self::Loss => None,
        }
    }
}
