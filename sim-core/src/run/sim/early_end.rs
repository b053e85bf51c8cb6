//! Ends the load and the run early, once the service has resumed after the last fault.

use std::any::Any;

use super::clients::ClientState;
use super::{Event, RunState, Simulation};
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::environment::timing::EarlyEnd;
use crate::observe::history::Outcome;
use crate::values::time::{Duration, Time};

/// How often the history is examined. Doing that after each request would slow down every other run.
const INTERVAL: Duration = Duration::from_millis(100);

/// Tracks which clients have succeeded since the last disturbance.
pub(super) struct RecoveryWatch {
    /// The first operation that began after it.
    first_operation: usize,
    /// The function that says whether a result reports a failure. Its type is erased, because [`RunState`] is not generic.
    is_failure: Box<dyn Any>,
}

impl RecoveryWatch {
    pub(super) fn new<Result: 'static>(is_failure: fn(&Result) -> bool) -> Self {
        Self { first_operation: 0, is_failure: Box::new(is_failure) }
    }

    /// Whether a request has a result that reports no failure.
    pub(super) fn is_success<Result: 'static>(&self, outcome: &Outcome<Result>) -> bool {
        let is_failure: &fn(&Result) -> bool =
            self.is_failure.downcast_ref().expect("it was created for this client");
        matches!(outcome, Outcome::Ok(result) if !is_failure(result))
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Ends the load early if the service has resumed, and otherwise looks again later.
    #[cold]
    pub(super) fn watch_recovery(&mut self) {
        let (now, clients) = (self.state.now, self.state.plan.clients.count);
        if self.state.ending.has_begun || clients > 0 && now >= self.state.plan.clients.until {
            return;
        }
        let operations = self.history.operations();
        if self.is_disturbed() {
            self.state.timing_mut().recovery.first_operation = operations.len();
        } else {
            let mut has_succeeded = vec![false; clients as usize];
            let watch = &self.state.timing_mut().recovery;
            for operation in &operations[watch.first_operation..] {
                if watch.is_success(&operation.outcome)
                    && let Some(own) = has_succeeded.get_mut(operation.id.client.index())
                {
                    *own = true;
                }
            }
            if !has_succeeded.contains(&false) {
                return self.state.end_early();
            }
        }
        let next = now.saturating_add(INTERVAL);
        self.queue.push_before_all(next, Event::WatchRecovery);
    }

    /// Whether a fault or a line of the script is in progress, or is still to come.
    fn is_disturbed(&self) -> bool {
        let (now, timing) = (self.state.now, self.state.timing.as_ref());
        let mut lines = (0..).zip(&self.script);
        now <= self.state.deadlines.last_fault()
            || lines.any(|(line, it)| now <= it.at && timing.is_none_or(|it| !it.has_sent(line)))
            || self.clients.iter().any(ClientState::is_on_script_line)
            || P::MACHINE.is_some_and(|hooks| self.processes().any(hooks.is_stopped_by_action))
    }

    /// Lets the time limits count from the end of the fault that a trigger has just added at `index`, instead of the latest
    /// time at which that could have ended. Otherwise they would keep the run from ending early.
    pub(super) fn count_limits_from_fault(&mut self, trigger: usize, index: usize) {
        let state = &mut self.state;
        if state.timing_mut().plan.early_end.is_none() {
            return;
        }
        let fault = &state.plan.faults[index];
        let over = fault.until.unwrap_or(fault.at).saturating_add(Duration::from_nanos(1));
        state.plan.triggers[trigger].until = over;
        state.deadlines.count_from(state.plan.calm_from());
        if let Some(end) = state.node_workload_end() {
            self.queue.push_before_all(end, Event::WorkloadEnds);
        }
    }
}

impl RunState {
    fn end_early(&mut self) {
        let EarlyEnd { load, tail } = self.timing_mut().plan.early_end.expect("the run is watched");
        let clients = &mut self.plan.clients;
        clients.until = clients.until.min(self.now.saturating_add(load));
        self.end_run_at(self.now.saturating_add(load).saturating_add(tail));
    }

    /// Brings the end of the run forward, as far as its time limits allow.
    pub(super) fn end_run_at(&mut self, end: Time) {
        let end = end.max(self.deadlines.last());
        if end < self.plan.end {
            self.plan.end = end;
            self.deadlines.end_at(end);
            self.timing_mut().log.early_end = Some(end);
        }
    }
}
