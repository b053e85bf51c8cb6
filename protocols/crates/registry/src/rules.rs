//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::prelude::*;

use super::server::Registry;
use super::wire::RegistryChange;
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
        let last_sent = self.sessions.get(&client).map(|session| &session.last_sent);
        last_sent != Some(&self.list.shared)
            && (last_sent.is_none() || self.config.flaw != Some(Flaw::WaitsForTheNext))
    }

    /// Syncs changes to the list before any client learns of them.
    pub(super) fn write(&self, cx: &mut Context<DiscoveryNode>, changes: &[RegistryChange]) {
        changes.iter().for_each(|change| cx.write(*change));
        if self.config.flaw != Some(Flaw::TellsUnwritten) {
            cx.flush();
        }
    }
}
