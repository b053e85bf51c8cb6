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
        now.since(renewed) >= self.config.lease && self.config.flaw != Some(Flaw::LeasesNeverExpire)
    }

    /// Returns whether expired leases are removed before a registration is handled. This is necessary because a
    /// registration sends the updated list to all watchers. After a pause, the registration may be handled before the
    /// lease timers fire, so the list could otherwise contain expired entries.
    pub(super) fn checks_leases_first(&self) -> bool {
        self.config.flaw != Some(Flaw::ListsExpiredAfterPause)
    }

    /// Returns whether the list has changed since it was last sent to `client`. If so, the client's watch request must
    /// be answered immediately, because there may never be another change to trigger a reply.
    pub(super) fn has_update_for(&self, client: ClientId) -> bool {
        let last_sent = self.sessions.get(&client).map(|session| &session.last_sent);
        last_sent != Some(&self.list.shared)
            && (last_sent.is_none() || self.config.flaw != Some(Flaw::WatchMissesChanges))
    }

    /// Writes changes to the registry and syncs them to disk, so that they are durable before any client sees them.
    pub(super) fn write(&self, cx: &mut Context<DiscoveryNode>, changes: &[RegistryChange]) {
        changes.iter().for_each(|change| cx.write(*change));
        if self.config.flaw != Some(Flaw::NotifiesBeforeSync) {
            cx.flush();
        }
    }
}
