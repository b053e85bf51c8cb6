//! The deadlines of liveness goals and of replies. Nothing here is generic, so it is compiled once.

use crate::check::builtin;
use crate::environment::world::World;
use crate::values::id::RequestId;
use crate::values::time::{Duration, Time};

/// The deadlines of a run, and which goals are still open.
#[derive(Default)]
pub(super) struct Deadlines {
    /// One for each goal, in the order of the goals.
    pub(super) goals: Vec<GoalDeadline>,
    /// The number of goals that are not yet reached and need not last.
    pub(super) open: usize,
    pub(super) reply_within: Option<Duration>,
    last_fault: Time,
    end: Time,
    /// When the next goal that was reached is looked at again.
    pub(super) look_again: Time,
    /// Until when no goal has to be looked at: every event asks for it.
    pub(super) idle_until: Time,
    /// Whether a client was answered since the last fault. An earlier answer does not show that the
    /// cluster recovered.
    answered: bool,
    /// The first request that its client gave up after the reply was due.
    pub(super) given_up: Option<String>,
}

/// A request that violates the reply deadline.
pub(super) struct Overdue {
    pub(super) how: String,
    /// Whether it is reported at the end of the run only: a later violation may be more specific.
    pub(super) only_at_the_end: bool,
}

/// A state that need not last must hold at some instant of the window after the last fault. If a fault stays until the
/// end, such as a partition, it must hold in the last window of the run too: a state can survive the beginning of a fault
/// for a moment, and then never come again. So that moment is never in the last window, which is at most as long as the
/// first one, and as half of the time since the last fault.
pub(super) struct GoalDeadline {
    name: &'static str,
    within: Duration,
    pub(super) deadline: Time,
    pub(super) must_last: bool,
    pub(super) reached: bool,
    window: Window,
    /// The request from which the deadline counts, if it no longer counts from the last fault.
    last_request: Option<Time>,
    /// What the run lacked at the deadline for the goal to be reachable.
    lacking: Option<String>,
}

/// The window in which a state is awaited.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Window {
    /// The one after the last fault.
    First,
    /// This one, while the last window of the run has begun.
    Both,
    /// The last window of the run, which has this length.
    Last(Duration),
}

impl Deadlines {
    /// The deadlines of a run that has no goals yet.
    pub(super) fn new(world: &World, reply_within: Option<Duration>) -> Self {
        let (last_fault, end) = (world.calm_from(), world.end);
        let mut deadlines = Self { reply_within, last_fault, end, ..Self::default() };
        deadlines.open_goals();
        deadlines
    }

    /// Adds the deadline of the next goal.
    pub(super) fn watch(&mut self, name: &'static str, within: Duration, must_last: bool) {
        let (deadline, reached, window) = (self.calm_after(within), false, Window::First);
        self.goals.push(GoalDeadline {
            name,
            within,
            deadline,
            must_last,
            reached,
            window,
            last_request: None,
            lacking: None,
        });
        self.open_goals();
    }

    /// A fault outside the schedule begins or ends: the deadlines after the last fault count from
    /// now.
    pub(super) fn fault_changed(&mut self, now: Time) {
        if now <= self.last_fault {
            return;
        }
        self.last_fault = now;
        (self.answered, self.given_up) = (false, None);
        for watched in &mut self.goals {
            watched.deadline = now.saturating_add(watched.within);
            (watched.reached, watched.window) = (false, Window::First);
            (watched.last_request, watched.lacking) = (None, None);
        }
        self.open_goals();
    }

    /// Counts the goals that are open, and plans the last look at them.
    fn open_goals(&mut self) {
        self.open = self.goals.iter().filter(|watched| watched.is_open()).count();
        let calm = self.end.since(self.last_fault);
        let windows =
            self.goals.iter().filter_map(|watched| watched.window_to_come(self.end, calm));
        self.look_again = windows.max().map_or(Time::MAX, |length| before(self.end, length));
        self.update_idle();
    }

    #[inline]
    pub(super) fn update_idle(&mut self) {
        self.idle_until = match self.look_again {
            // Not at the same instant: several faults may end together.
            _ if self.open > 0 => self.last_fault,
            Time::MAX => Time::MAX,
            again => Time::from_nanos(again.as_nanos().saturating_sub(1)),
        };
    }

    /// Opens the goals again whose last window begins.
    pub(super) fn open_again(&mut self, now: Time) {
        let calm = self.end.since(self.last_fault);
        for watched in &mut self.goals {
            let length = watched.window_to_come(self.end, calm);
            let Some(length) = length.filter(|length| before(self.end, *length) <= now) else {
                continue;
            };
            if watched.reached {
                (watched.reached, watched.deadline) = (false, self.end);
                watched.window = Window::Last(length);
            } else {
                watched.window = Window::Both;
            }
        }
        self.open_goals();
    }

    /// When the last fault ended.
    pub(super) const fn last_fault(&self) -> Time {
        self.last_fault
    }

    /// Gives a goal its full time after a request; returns whether that moves its deadline.
    pub(super) fn count_from_request(&mut self, goal: usize, request: Time) -> bool {
        let watched = &mut self.goals[goal];
        let deadline = request.saturating_add(watched.within);
        let is_later = deadline > watched.deadline;
        if is_later {
            (watched.deadline, watched.last_request) = (deadline, Some(request));
        }
        is_later
    }

    /// Removes the deadline of a goal that cannot be reached, for this reason.
    pub(super) fn waive(&mut self, goal: usize, lacking: String) {
        (self.goals[goal].deadline, self.goals[goal].lacking) = (Time::MAX, Some(lacking));
    }

    /// The first goal that was not met, but whose deadline was moved beyond the end of the run, and the reason.
    pub(super) fn unchecked(&self) -> Option<(&'static str, String)> {
        let mut moved = self.goals.iter().filter(|it| it.deadline > self.end && !it.is_settled());
        moved.find_map(|goal| {
            let too_short = |request: Time| {
                format!(
                    "the run ended {} after the last request, but the property has {} to become \
                     true; stop the clients earlier with `clients.until`, or make the run longer",
                    rounded(self.end.since(request)),
                    goal.within
                )
            };
            Some((goal.name, goal.lacking.clone().or_else(|| goal.last_request.map(too_short))?))
        })
    }

    /// The name of a goal that was missed, by its index, and the explanation.
    pub(super) fn missed(&self, goal: usize, waiting_for: &str) -> (&'static str, String) {
        let GoalDeadline { name, within, deadline, window, last_request, .. } = self.goals[goal];
        if last_request.is_some() {
            let within = rounded(within);
            return (
                name,
                format!("not satisfied within {within} of the last request: {waiting_for}"),
            );
        }
        if let Window::Last(length) = window {
            let length = rounded(length);
            return (name, format!("not satisfied in the last {length} of the run: {waiting_for}"));
        }
        let within = rounded(deadline.since(self.last_fault));
        (name, format!("not satisfied within {within} of the last fault: {waiting_for}"))
    }

    /// The properties that were judged in a run with this end.
    pub(super) fn judged(&self, end: Time) -> Vec<&'static str> {
        let goals = self.goals.iter().filter(|it| it.is_settled() || it.deadline <= end);
        let in_time = |&within: &Duration| self.calm_after(within) < end && self.answered;
        let reply = self.reply_within.filter(in_time);
        goals.map(|watched| watched.name).chain(reply.map(|_| builtin::REPLY)).collect()
    }

    /// The first instant at which a deadline of this length has passed since the last fault.
    const fn calm_after(&self, within: Duration) -> Time {
        self.last_fault.saturating_add(within)
    }

    /// When the reply to a request is due, if there is a reply deadline.
    fn due(&self, arrived: Time) -> Option<Time> {
        Some(arrived.max(self.last_fault).saturating_add(self.reply_within?))
    }

    /// How a request that still waits at the end violates the reply deadline, if it does. It has no id while it waits for
    /// its client.
    pub(super) fn judge_open(
        &self,
        id: Option<RequestId>,
        arrived: Time,
        end: Time,
    ) -> Option<String> {
        let waited = rounded(end.since(arrived));
        (self.due(arrived)? < end).then(|| match id {
            Some(id) => format!(
                "{id} was not answered: it had been waiting for {waited} when the run ended"
            ),
            None => format!(
                "a request had been queued at its busy client for {waited} when the run ended"
            ),
        })
    }

    /// How an operation that ends now violates the reply deadline, if it does.
    pub(super) fn judge_answer(
        &mut self,
        now: Time,
        arrived: Time,
        answered: bool,
    ) -> Option<Overdue> {
        let (within, due) = (self.reply_within?, self.due(arrived)?);
        if answered {
            self.answered |= now > self.last_fault;
            (now > due).then(|| {
                let took = rounded(now.since(arrived));
                Overdue { how: format!("was answered only after {took}"), only_at_the_end: false }
            })
        } else {
            // Requests that were sent before the deadline applied may be given up before their
            // reply is due.
            let only_at_the_end = arrived < self.calm_after(within);
            let overdue = || Overdue { how: "was not answered".into(), only_at_the_end };
            (!only_at_the_end || now > due).then(overdue)
        }
    }
}

/// A length rounded down to microseconds, or to milliseconds from one second on.
const fn rounded(length: Duration) -> Duration {
    let nanos = length.as_nanos();
    Duration::from_nanos(nanos - nanos % if nanos < 1_000_000_000 { 1_000 } else { 1_000_000 })
}

impl GoalDeadline {
    #[inline]
    pub(super) const fn is_open(&self) -> bool {
        !self.reached && !self.must_last
    }

    /// Whether it was reached, and need not last.
    const fn is_settled(&self) -> bool {
        self.reached && !self.must_last
    }

    /// The length of its last window in a run that is calm for so long, if the window is still to come.
    fn window_to_come(&self, end: Time, calm: Duration) -> Option<Duration> {
        let is_judged = self.deadline <= end && !self.must_last;
        let half = rounded(Duration::from_nanos(calm.as_nanos() / 2));
        (is_judged && self.window == Window::First).then(|| self.within.min(half))
    }
}

/// The instant so long before another one.
const fn before(time: Time, length: Duration) -> Time {
    Time::from_nanos(time.as_nanos().saturating_sub(length.as_nanos()))
}
