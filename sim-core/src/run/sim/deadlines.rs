//! Tracks the deadlines by which liveness properties ([`LivenessChecker`](crate::check::LivenessChecker)s) must hold
//! and requests must be answered. This module is not generic over the protocol, so it is compiled only once.

use crate::check::builtin;
use crate::environment::plan::Plan;
use crate::values::id::RequestId;
use crate::values::report::{Evidence, FailureKind};
use crate::values::time::{Duration, Time};

/// Tracks the deadlines for a run's liveness properties and client replies.
#[derive(Default)]
pub(super) struct Deadlines {
    /// The deadline of each liveness property, in the order in which they were registered.
    pub(super) liveness_checks: Vec<LivenessDeadline>,
    /// The number of liveness properties that are not yet satisfied, counting only properties that need to hold once
    /// rather than stay true.
    pub(super) open: usize,
    pub(super) reply_within: Option<Duration>,
    last_fault: Time,
    end: Time,
    /// The next time at which a satisfied property must be checked again.
    pub(super) recheck: Time,
    /// Liveness checks can be skipped up to and including this time. The value is cached because it is read after every
    /// event.
    pub(super) idle_until: Time,
    /// Whether any client has received a reply since the last fault. Earlier replies do not count, because they do not
    /// show that the cluster has recovered.
    answered: bool,
    /// The violation message for the first request whose client gave up waiting after the reply deadline had passed.
    pub(super) given_up: Option<Evidence>,
}

/// A request that violates the reply deadline.
pub(super) struct LateReply {
    pub(super) how: String,
    /// Whether to defer the report to the end of the run, in case a more specific violation follows.
    pub(super) only_at_the_end: bool,
}

/// The deadline of one liveness property.
///
/// A property that is not required to stay true must hold at least once during a time window that follows the last
/// fault.
///
/// If a fault such as a partition is never repaired, that check is too weak: the property might hold just after the
/// fault begins and then never again. In that case, the property must also hold during a final window at the end of the
/// run. To keep the final window clear of the start of the fault, it is no longer than the first window and covers at
/// most half the time since the last fault.
pub(super) struct LivenessDeadline {
    name: &'static str,
    within: Duration,
    pub(super) deadline: Time,
    pub(super) must_last: bool,
    pub(super) reached: bool,
    window: LivenessWindow,
    /// The time of the last request, if the deadline is measured from it rather than from the last fault.
    last_request: Option<Time>,
    /// If the deadline was waived because a precondition of the property was not met, this describes that precondition.
    unmet_precondition: Option<String>,
}

/// The time window in which a liveness property must hold.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LivenessWindow {
    /// The window that follows the last fault.
    First,
    /// The final window has begun before the end of the first window, so both apply.
    Both,
    /// The final window of the run, with its duration.
    Last(Duration),
}

impl Deadlines {
    /// Creates the deadline tracker for a run. Liveness properties are added afterwards, by calling `watch`.
    pub(super) fn new(plan: &Plan) -> Self {
        let reply_within = plan.reply_within;
        let (last_fault, end) = (plan.calm_from(), plan.end);
        let mut deadlines = Self { reply_within, last_fault, end, ..Self::default() };
        deadlines.open_liveness_checks();
        deadlines
    }

    /// Adds the deadline of a liveness property.
    pub(super) fn watch(&mut self, name: &'static str, within: Duration, must_last: bool) {
        let (deadline, reached, window) = (self.calm_after(within), false, LivenessWindow::First);
        self.liveness_checks.push(LivenessDeadline {
            name,
            within,
            deadline,
            must_last,
            reached,
            window,
            last_request: None,
            unmet_precondition: None,
        });
        self.open_liveness_checks();
    }

    /// Removes all deadlines.
    pub(super) fn stop(&mut self) {
        self.liveness_checks.clear();
        self.reply_within = None;
        self.open_liveness_checks();
    }

    /// Restarts all deadlines from `now`. Called when a fault that was not scheduled in advance begins or ends.
    pub(super) fn fault_changed(&mut self, now: Time) {
        if now > self.last_fault {
            self.count_from(now);
        }
    }

    /// Restarts all deadlines from the time of the last fault.
    pub(super) fn count_from(&mut self, last_fault: Time) {
        self.last_fault = last_fault;
        (self.answered, self.given_up) = (false, None);
        for watched in &mut self.liveness_checks {
            watched.deadline = last_fault.saturating_add(watched.within);
            (watched.reached, watched.window) = (false, LivenessWindow::First);
            (watched.last_request, watched.unmet_precondition) = (None, None);
        }
        self.open_liveness_checks();
    }

    /// Returns the earliest end of the run at which every property can be checked.
    pub(super) fn last(&self) -> Time {
        let reply = self.reply_within.map(|within| self.calm_after(within));
        let last = self.liveness_checks.iter().map(|watched| watched.deadline).chain(reply).max();
        last.map_or(Time::ZERO, |last| last.saturating_add(Duration::from_nanos(1)))
    }

    /// Moves the end of the run, and with it the final windows.
    pub(super) fn end_at(&mut self, end: Time) {
        self.end = end;
        self.open_liveness_checks();
    }

    /// Recounts the properties that are not yet satisfied, and schedules another check for when the earliest final
    /// window begins.
    fn open_liveness_checks(&mut self) {
        self.open = self.liveness_checks.iter().filter(|watched| watched.is_open()).count();
        let fault_free = self.end.since(self.last_fault);
        let windows = self
            .liveness_checks
            .iter()
            .filter_map(|watched| watched.window_to_come(self.end, fault_free));
        self.recheck = windows.max().map_or(Time::MAX, |length| before(self.end, length));
        self.update_idle();
    }

    #[inline]
    pub(super) fn update_idle(&mut self) {
        self.idle_until = match self.recheck {
            // Start checking only after time has advanced past `last_fault`, because several faults may end at that
            // same instant.
            _ if self.open > 0 => self.last_fault,
            Time::MAX => Time::MAX,
            again => Time::from_nanos(again.as_nanos().saturating_sub(1)),
        };
    }

    /// Requires each liveness property to be satisfied again if its final window, at the end of the run, has begun by
    /// `now`.
    pub(super) fn reopen(&mut self, now: Time) {
        let fault_free = self.end.since(self.last_fault);
        for watched in &mut self.liveness_checks {
            let length = watched.window_to_come(self.end, fault_free);
            let Some(length) = length.filter(|length| before(self.end, *length) <= now) else {
                continue;
            };
            if watched.reached {
                (watched.reached, watched.deadline) = (false, self.end);
                watched.window = LivenessWindow::Last(length);
            } else {
                watched.window = LivenessWindow::Both;
            }
        }
        self.open_liveness_checks();
    }

    /// When the last fault ended.
    pub(super) const fn last_fault(&self) -> Time {
        self.last_fault
    }

    /// Restarts a property's time limit from the time `request`, if that results in a later deadline. Returns whether
    /// the deadline was extended.
    pub(super) fn count_from_request(&mut self, liveness: usize, request: Time) -> bool {
        let watched = &mut self.liveness_checks[liveness];
        let deadline = request.saturating_add(watched.within);
        let is_later = deadline > watched.deadline;
        if is_later {
            (watched.deadline, watched.last_request) = (deadline, Some(request));
        }
        is_later
    }

    /// Removes the deadline of a property whose precondition is not met, and records the reason.
    pub(super) fn waive(&mut self, liveness: usize, unmet_precondition: String) {
        (
            self.liveness_checks[liveness].deadline,
            self.liveness_checks[liveness].unmet_precondition,
        ) = (Time::MAX, Some(unmet_precondition));
    }

    /// Finds the first unsatisfied property that could not be checked because its deadline was moved past the end of
    /// the run. Returns its name and the reason why the deadline was moved.
    pub(super) fn unchecked(&self) -> Option<(&'static str, String)> {
        let mut moved =
            self.liveness_checks.iter().filter(|it| it.deadline > self.end && !it.is_settled());
        moved.find_map(|liveness| {
            let too_short = |request: Time| {
                format!(
                    "the run ended {} after the last request, but the property has {} to become \
                     true; stop the clients earlier with `clients.until`, or make the run longer",
                    rounded(self.end.since(request)),
                    liveness.within
                )
            };
            Some((
                liveness.name,
                liveness
                    .unmet_precondition
                    .clone()
                    .or_else(|| liveness.last_request.map(too_short))?,
            ))
        })
    }

    /// Returns the name of a property that missed its deadline, and the violation message.
    pub(super) fn missed(&self, liveness: usize, waiting_for: &str) -> (&'static str, String) {
        let LivenessDeadline { name, within, deadline, window, last_request, .. } =
            self.liveness_checks[liveness];
        if last_request.is_some() {
            let within = rounded(within);
            return (
                name,
                format!("not satisfied within {within} of the last request: {waiting_for}"),
            );
        }
        if let LivenessWindow::Last(length) = window {
            let length = rounded(length);
            return (name, format!("not satisfied in the last {length} of the run: {waiting_for}"));
        }
        let within = rounded(deadline.since(self.last_fault));
        let since = if self.last_fault == Time::ZERO { "start" } else { "last fault" };
        (name, format!("not satisfied within {within} of the {since}: {waiting_for}"))
    }

    /// Returns the names of the properties that could be checked in a run that ends at `end`.
    pub(super) fn checked_properties(&self, end: Time) -> Vec<&'static str> {
        let liveness_checks =
            self.liveness_checks.iter().filter(|it| it.is_settled() || it.deadline <= end);
        let in_time = |&within: &Duration| self.calm_after(within) < end && self.answered;
        let reply = self.reply_within.filter(in_time);
        liveness_checks.map(|watched| watched.name).chain(reply.map(|_| builtin::REPLY)).collect()
    }

    /// Returns the time of the last fault plus `within`.
    const fn calm_after(&self, within: Duration) -> Time {
        self.last_fault.saturating_add(within)
    }

    /// Returns the time by which a request that arrived at `arrived` must be answered, or `None` if there is no reply
    /// deadline.
    fn due(&self, arrived: Time) -> Option<Time> {
        Some(arrived.max(self.last_fault).saturating_add(self.reply_within?))
    }

    /// Checks a request that is still unanswered at the end of the run, and returns the evidence if the reply is
    /// overdue. `id` is `None` if the request is still queued at its client.
    pub(super) fn check_unanswered(
        &self,
        id: Option<RequestId>,
        arrived: Time,
        end: Time,
    ) -> Option<Evidence> {
        let waited = rounded(end.since(arrived));
        let text = (self.due(arrived)? < end).then(|| match id {
            Some(id) => format!(
                "{id} was not answered: it had been waiting for {waited} when the run ended"
            ),
            None => format!(
                "a request had been queued at its busy client for {waited} when the run ended"
            ),
        })?;
        Some(Evidence::new(FailureKind::LateReply, text).with_requests(id))
    }

    /// Checks whether an operation that has just ended met the reply deadline.
    pub(super) fn check_reply(
        &mut self,
        now: Time,
        arrived: Time,
        answered: bool,
    ) -> Option<LateReply> {
        let (within, due) = (self.reply_within?, self.due(arrived)?);
        if answered {
            self.answered |= now > self.last_fault;
            (now > due).then(|| {
                let took = rounded(now.since(arrived));
                LateReply { how: format!("was answered only after {took}"), only_at_the_end: false }
            })
        } else {
            // The client got no reply. This is only acceptable if the request arrived while the cluster was still
            // allowed to be recovering, and the client gave up before the reply was due.
            let only_at_the_end = arrived < self.calm_after(within);
            let overdue = || LateReply { how: "was not answered".into(), only_at_the_end };
            (!only_at_the_end || now > due).then(overdue)
        }
    }
}

/// Rounds a duration down to microseconds, or to milliseconds if it is at least a second.
pub(super) const fn rounded(length: Duration) -> Duration {
    let nanos = length.as_nanos();
    Duration::from_nanos(nanos - nanos % if nanos < 1_000_000_000 { 1_000 } else { 1_000_000 })
}

impl LivenessDeadline {
    #[inline]
    pub(super) const fn is_open(&self) -> bool {
        !self.reached && !self.must_last
    }

    /// Whether the property has been satisfied and does not have to stay true.
    const fn is_settled(&self) -> bool {
        self.reached && !self.must_last
    }

    /// Returns the length of the final window in which this property must hold, or `None` if there is no such window or
    /// it has already begun. `fault_free` is the time from the last fault to the end of the run.
    fn window_to_come(&self, end: Time, fault_free: Duration) -> Option<Duration> {
        let is_checked = self.deadline <= end && !self.must_last;
        let half = rounded(Duration::from_nanos(fault_free.as_nanos() / 2));
        (is_checked && self.window == LivenessWindow::First).then(|| self.within.min(half))
    }
}

/// Subtracts a duration from a time, saturating at zero.
const fn before(time: Time, length: Duration) -> Time {
    Time::from_nanos(time.as_nanos().saturating_sub(length.as_nanos()))
}
