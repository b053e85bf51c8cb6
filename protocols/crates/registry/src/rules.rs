//! The rules that the protocol's correctness depends on.
//!
//! Each rule gives its reason and the correct behaviour first, followed by the flaws that break it.

use sim_protocol_parts::prelude::*;

use super::server::Registry;
use super::wire::Change;
use super::{DiscoveryNode, Flaw};

impl Registry {
    /// Returns whether a lease last renewed at `renewed` has expired. This reads the clock instead of relying on a
    /// timer, because after a pause the registry may handle a request before the timer fires.
    pub(super) fn has_expired(&self, renewed: Time, now: Time) -> bool {
        now.since(renewed) >= self.config.lease && self.config.flaw != Some(Flaw::KeepsTheSilent)
    }

    /// Returns whether a registration first removes expired leases. It must, because it sends the list to all watchers,
    /// and after a pause it may be handled before the lease timers fire.
    pub(super) fn checks_leases_first(&self) -> bool {
        self.config.flaw != Some(Flaw::WaitsForTheTimer)
    }

    /// Returns whether to answer a watch immediately, because the list has changed since the client last received it.
    /// Another change may never come.
    pub(super) fn has_update_for(&self, client: ClientId) -> bool {
        let told = self.sessions.get(&client).map(|session| &session.told);
        told != Some(&self.list.shared)
            && (told.is_none() || self.config.flaw != Some(Flaw::WaitsForTheNext))
    }

    /// Syncs changes to the list before any client learns of them.
    pub(super) fn write(&self, cx: &mut Context<DiscoveryNode>, changes: &[Change]) {
        changes.iter().for_each(|change| cx.write(*change));
        if self.config.flaw != Some(Flaw::TellsUnwritten) {
            cx.flush();
        }
    }
}
