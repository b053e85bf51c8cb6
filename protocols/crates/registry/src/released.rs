//! Names kept for compatibility with earlier releases.

/// The former name of `DiscoveryNode`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::DiscoveryNode as Discovery;
/// The former name of `EventualDiscovery`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::EventualDiscovery as Discovered;
/// The former name of `NoExpiredServices`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoExpiredServices as Leased;
/// The former name of `NoMissedNotifications`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoMissedNotifications as UpToDate;
/// The former name of `RegistryChange`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::RegistryChange as Change;
/// The former name of `RegistryDurability`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::RegistryDurability as Remembers;
/// The former name of [`RegistrySubject`](crate::RegistrySubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::RegistrySubject as ServiceDiscovery;
/// The former name of `ServiceList`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ServiceList as List;
