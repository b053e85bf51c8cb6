//! Knows whether a service is still recovering from a fault, in which time its restart policy excuses a failure.

use sim_core::{Duration, Time};

use super::Host;

/// What a machine has seen of the faults of its run. It looks at each step, and so at least once in each poll interval.
#[derive(Default)]
pub(super) struct SeenFaults {
    changes: u64,
    /// The last time at which there was a fault or an action, on the machine's clock.
    latest: Option<Time>,
    /// Whether an action was keeping the server from running at the last step.
    was_held: bool,
}

impl Host {
    /// Call this at the start of each step.
    pub(super) fn look_at_faults(&mut self, now: Time) {
        let is_held = self.is_stopped_by_action() || now < self.actions.paused_until;
        if std::mem::replace(&mut self.faults.was_held, is_held) || is_held {
            self.link.note_fault();
        }
        let faults = self.link.faults();
        let has_changed =
            std::mem::replace(&mut self.faults.changes, faults.changes) != faults.changes;
        let is_slow_start = self.is_starting_up && self.plan.cluster.has_slow_start;
        if has_changed || faults.is_active || is_slow_start {
            self.faults.latest = Some(now);
        }
    }

    /// Completes a sentence about a failure at `now`, if neither the start-up nor a fault can explain it.
    pub(super) fn why_not_excused(&self, now: Time) -> Option<String> {
        if self.is_starting_up {
            return None;
        }
        let Some(latest) = self.faults.latest else {
            return Some("there had been no fault".into());
        };
        let limit = self.recovery_limit()?;
        (now.since(latest) > limit).then(|| {
            format!("the last fault had ended more than {limit} earlier (`run.ending.limit`)")
        })
    }

    /// Returns the limit of the ending, with everything by which it can grow.
    fn recovery_limit(&self) -> Option<Duration> {
        let first_start =
            self.link.report().final_check.map(|it| it.first_start).unwrap_or_default();
        let delays = self.service.project.as_ref()?.state.restart_delays();
        let limit = self.link.orders().ending_limit?.max(first_start + first_start);
        Some(limit.saturating_add(delays).saturating_add(self.plan.cluster.health_intervals))
    }
}
