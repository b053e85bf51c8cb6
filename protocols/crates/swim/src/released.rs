//! Names kept for compatibility with earlier releases.

/// The former name of `FailureDetector`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::FailureDetector as Detector;
/// The former name of [`FailureDetectorAccuracy`](crate::FailureDetectorAccuracy), kept for backward compatibility.
#[doc(hidden)]
pub use crate::FailureDetectorAccuracy as Accuracy;
/// The former name of [`FailureDetectorCompleteness`](crate::FailureDetectorCompleteness), kept for backward
/// compatibility.
#[doc(hidden)]
pub use crate::FailureDetectorCompleteness as Completeness;
/// The former name of `IncarnationValidity`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::IncarnationValidity as OwnIncarnation;
/// The former name of `MemberStatus`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::MemberStatus as Status;
/// The former name of `MembershipUpdates`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::MembershipUpdates as News;
/// The former name of `MinimumSuspicionPeriod`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::MinimumSuspicionPeriod as TimeToRefute;
/// The former name of `MonotonicMemberStatus`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::MonotonicMemberStatus as ViewsNeverRegress;
/// The former name of `NoProbesViaDeadPeers`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoProbesViaDeadPeers as HelpersAreAlive;
/// The former name of `PeerView`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::PeerView as View;
/// The former name of `Payload`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ProbePayload as What;
/// The former name of [`SwimNode`](crate::SwimNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::SwimNode as Swim;
/// The former name of `SwimSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::SwimSubject as Membership;
/// The former name of `TargetSelection`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::TargetSelection as Targets;
