//! Reports what [`sim_linux`] has noticed about a running program.

use sim_core::internal::report::{Warning, warn};
use sim_linux::Notice;

/// Describes a deadlock. The pending request shows that the program has not parked its threads on purpose.
pub(crate) const DEADLOCKED: &str = "it deadlocked: a request is pending, but every thread waits \
                                     for a lock or for another thread, without a timeout";

/// Lists a notice in the verdict.
pub(crate) fn warn_of(notice: &Notice) {
    let topic = match notice {
        Notice::BusyLoop { host, .. } => format!("busy loop on {host}"),
        _ => notice.to_string(),
    };
    warn(Warning::new(topic, notice.to_string()));
}
