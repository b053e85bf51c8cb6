//! The rules on which service discovery rests. Each begins with its reason and the correct line; the flaws that break it
//! follow.

use sim_protocol_parts::prelude::*;

use super::server::Registry;
use super::wire::Change;
use super::{Discovery, Flaw};

impl Registry {
    /// Whether a lease is over that was renewed at this time. The clock says so and not a timer: a registry that was paused may
    /// handle a request before the timer.
    pub(super) fn is_over(&self, renewed: Time, now: Time) -> bool {
        now.since(renewed) >= self.config.lease && self.config.flaw != Some(Flaw::KeepsTheSilent)
    }

    /// A registration sends the list to the watching clients, so expired leases end with it. A registry that was paused may
    /// handle the registration before their timers.
    pub(super) fn checks_leases_first(&self) -> bool {
        self.config.flaw != Some(Flaw::WaitsForTheTimer)
    }

    /// Whether a client that watches is told the list at once: it may have changed since the client was told, and the next
    /// change may never come.
    pub(super) fn is_news(&self, client: ClientId) -> bool {
        let told = self.sessions.get(&client).map(|session| &session.told);
        told != Some(&self.list)
            && (told.is_none() || self.config.flaw != Some(Flaw::WaitsForTheNext))
    }

    /// Writes changes of the list. They are on disk before any client is told.
    pub(super) fn write(&self, cx: &mut Context<Discovery>, changes: &[Change]) {
        changes.iter().for_each(|change| cx.write(*change));
        if self.config.flaw != Some(Flaw::TellsUnwritten) {
            cx.flush();
        }
    }
}
