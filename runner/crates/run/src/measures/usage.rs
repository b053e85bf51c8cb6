//! What runs have used of their Linux machines, which tells whether the fault of a row could have an effect.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// What one or more runs have used of their machines.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct MachineUsage {
    /// The numbers of the services that run no tests, and exchanged no data after the start-up.
    pub unused_services: BTreeSet<u32>,
    /// Whether a disk refused a write or a sync.
    pub has_disk_error: bool,
}

impl MachineUsage {
    /// Adds what further runs have used to what is `known`.
    pub(crate) fn merge(known: &mut Option<Self>, later: Option<&Self>) {
        let Some(later) = later else { return };
        let known = known.get_or_insert_with(|| later.clone());
        known.unused_services.retain(|node| later.unused_services.contains(node));
        known.has_disk_error |= later.has_disk_error;
    }
}
