//! Counts the generated requests of a run that has a [`LoadLimit`], and ends its load.

use std::collections::BTreeMap;

use super::{RunState, Simulation};
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::environment::timing::LoadLimit;
use crate::observe::history::Outcome;
use crate::values::id::ClientId;
use crate::values::time::{Duration, Time};

/// The generated requests that have ended.
#[derive(Default)]
pub(super) struct LoadCount {
    successes: u32,
    attempts: u32,
    /// When each client that has had a failure may continue.
    back_offs: BTreeMap<ClientId, Time>,
}

impl LoadCount {
    /// Returns the end of a client's back-off, if that is still to come.
    pub(super) fn back_off(&self, client: ClientId, now: Time) -> Option<Time> {
        self.back_offs.get(&client).copied().filter(|end| *end > now)
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Counts the request that a client is about to complete.
    #[cold]
    pub(super) fn count_request(&mut self, client: ClientId, outcome: &Outcome<C::Reply>) {
        let now = self.state.now;
        let is_load = !self.state.ending.has_begun
            && now < self.state.plan.clients.until
            && !self.clients[client.index()].is_on_script_line();
        let timing = self.state.timing_mut();
        let Some(limit) = timing.plan.load_limit.filter(|_| is_load) else { return };
        let count = &mut timing.load;
        count.attempts += 1;
        if timing.recovery.is_success(outcome) {
            count.successes += 1;
        } else {
            count.back_offs.insert(client, now.saturating_add(limit.back_off));
        }
        if count.successes >= limit.successes || count.attempts >= limit.attempts {
            let last_line = self.script.iter().map(|line| line.at).max();
            self.state.end_load(limit, last_line.unwrap_or(Time::ZERO));
        }
    }
}

impl RunState {
    fn end_load(&mut self, limit: LoadLimit, last_line: Time) {
        let now = self.now;
        self.plan.clients.until = now;
        // A fault that has already been triggered is in the schedule, and so keeps its length.
        for trigger in &mut self.plan.triggers {
            trigger.until = trigger.until.min(now.saturating_add(Duration::from_nanos(1)));
        }
        self.armed.expires = now;
        let calm = self.plan.calm_from();
        if calm < self.deadlines.last_fault() && now < self.deadlines.last_fault() {
            self.deadlines.count_from(calm.max(now));
        }
        self.end_run_at(calm.max(now).max(last_line).saturating_add(limit.tail));
    }
}
