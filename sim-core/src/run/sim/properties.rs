//! The properties of a run: invariants, liveness goals and the reply deadline.

use super::Simulation;
use crate::check::{Goal, Invariant, Step, builtin};
use crate::client::Client;
use crate::context::Effect;
use crate::id::{NodeId, RequestId, Seat};
use crate::node::{Node, Status};
use crate::protocol::Protocol;
use crate::time::{Duration, Time};
use crate::trace::Happening;
use crate::world::World;

/// The properties, and which of them are still open.
pub(super) struct Properties<P: Protocol> {
    invariants: Vec<(&'static str, Box<dyn Invariant<P>>)>,
    goals: Vec<WatchedGoal<P>>,
    /// The number of goals that are not yet reached and need not last.
    open: usize,
    reply_within: Option<Duration>,
    last_fault: Time,
    end: Time,
    /// When the next goal that was reached is looked at again.
    look_again: Time,
    /// Until when no goal has to be looked at: every event asks for it.
    idle_until: Time,
    /// Whether a client was answered since the last fault. An earlier answer does not show that the
    /// cluster recovered.
    answered: bool,
    /// The first request that its client gave up after the reply was due.
    given_up: Option<String>,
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
struct WatchedGoal<P: Protocol> {
    name: &'static str,
    within: Duration,
    deadline: Time,
    goal: Box<dyn Goal<P>>,
    reached: bool,
    window: Window,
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

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Updates whether steps are observed at all.
    pub(super) fn update_observed(&mut self) {
        self.observed = !self.properties.invariants.is_empty()
            || !self.properties.goals.is_empty()
            || self.trace.is_some()
            || self.traps.is_some();
    }

    /// Shows a step to the properties. A step that a crash cut short has no state (rule 13).
    pub(super) fn judge(&mut self, seat: Seat, effects: &[Effect<P>], complete: bool) {
        let node = &self.nodes[seat.index()];
        let state = if complete { node.process.as_ref() } else { None };
        if node.is_byzantine {
            // Properties are guarantees to correct nodes only.
            if let (Some(trace), Some(state)) = (&mut self.trace, state) {
                trace.happened(self.now, &Happening::Stepped { seat, state });
            }
            return;
        }
        let step = Step {
            time: self.now,
            seat,
            node: node.identity,
            incarnation: node.incarnation,
            state,
            effects,
        };
        let core = &self.world.core;
        if core.is_empty() || core.contains(&step.node) {
            for watched in &mut self.properties.goals {
                watched.goal.observe(&step);
            }
        }
        if let (Some(trace), Some(state)) = (&mut self.trace, step.state) {
            trace.happened(self.now, &Happening::Stepped { seat, state });
        }
        for (name, invariant) in &mut self.properties.invariants {
            if let Err(message) = invariant.observe(&step) {
                let name = *name;
                self.violate(name, Some(seat), message);
                break;
            }
        }
        if self.traps.is_some() && complete {
            self.notice_role(seat);
        }
    }

    #[inline]
    pub(super) fn check_goals(&mut self) {
        if self.now > self.properties.idle_until {
            self.check_open_goals();
        }
    }

    /// Opens the goals again whose last window begins, if a fault stays until the end.
    #[cold]
    fn look_again(&mut self) {
        let now = self.now;
        let is_hurt = |node: &Node<P>| {
            matches!(node.status, Status::Down | Status::Paused | Status::Left)
                || node.is_byzantine
                || node.disk.has_fault()
                || node.clock.is_stopped(now)
        };
        if self.network.is_disturbed() || self.nodes.iter().any(is_hurt) {
            self.properties.open_again(self.now);
        } else {
            self.properties.look_again = Time::MAX;
        }
    }

    fn check_open_goals(&mut self) {
        if self.now >= self.properties.look_again {
            self.look_again();
        }
        for watched in &mut self.properties.goals {
            let in_time = |since| since <= watched.deadline.min(self.now);
            if !watched.reached && watched.goal.met_since().is_some_and(in_time) {
                watched.reached = true;
                self.properties.open -= usize::from(!watched.goal.must_last());
            }
        }
        self.properties.update_idle();
        let late = |watched: &&WatchedGoal<P>| watched.is_open() && watched.deadline < self.now;
        if let Some(watched) = self.properties.goals.iter().find(late) {
            let (name, message) = (watched.name, watched.missed(self.properties.last_fault));
            self.violate(name, None, message);
        }
    }

    /// Judges the properties that need the whole run.
    pub(super) fn finish(&mut self) {
        if self.violation.is_some() {
            return;
        }
        self.now = self.world.end;
        self.check_goals();
        let missed = self.properties.goals.iter().find(|watched| {
            watched.deadline <= self.world.end
                && if watched.goal.must_last() {
                    watched.goal.met_since().is_none_or(|since| since > watched.deadline)
                } else {
                    !watched.reached
                }
        });
        if let Some(watched) = missed {
            let (name, message) = (watched.name, watched.missed(self.properties.last_fault));
            return self.violate(name, None, message);
        }
        self.judge_open_script();
        self.judge_open_operations();
    }

    /// The liveness goals that were judged: those whose deadline lies within the run.
    ///
    /// ```
    /// use sim_core::check::{Goal, Step};
    /// use sim_core::{Duration, Simulation, Time};
    /// # use sim_core::example::{Highest, asking};
    ///
    /// struct Never;
    ///
    /// impl Goal<Highest> for Never {
    ///     fn observe(&mut self, _: &Step<'_, Highest>) {}
    ///     fn met_since(&self) -> Option<Time> {
    ///         None
    ///     }
    ///     fn waiting_for(&self) -> String {
    ///         "what never comes".into()
    ///     }
    /// }
    ///
    /// // The run ends after 100 ms, before the deadline.
    /// # let mut setup = asking(&[7]);
    /// setup.goals.push(("never", Duration::from_millis(200), Box::new(Never)));
    /// let mut run = Simulation::new(setup);
    /// run.run();
    /// assert_eq!((run.violation(), run.judged_goals().count()), (None, 0));
    /// ```
    pub fn judged_goals(&self) -> impl Iterator<Item = &'static str> + '_ {
        let end = self.world.end;
        let goals = self.properties.goals.iter();
        let reached = |watched: &WatchedGoal<P>| watched.reached && !watched.goal.must_last();
        let judged = goals.filter(move |watched| reached(watched) || watched.deadline <= end);
        let in_time =
            |&within: &Duration| self.calm_after(within) < end && self.properties.answered;
        let reply = self.properties.reply_within.filter(in_time);
        judged.map(|watched| watched.name).chain(reply.map(|_| builtin::REPLY))
    }

    /// The first instant at which a deadline of this length has passed since the last fault.
    fn calm_after(&self, within: Duration) -> Time {
        self.properties.last_fault.saturating_add(within)
    }

    /// Judges the operations that are still open when the run ends.
    pub(super) fn judge_open_operations(&mut self) {
        let Some(within) = self.properties.reply_within else { return };
        if let Some(message) = self.properties.given_up.take() {
            return self.violate(builtin::REPLY, None, message);
        }
        let end = self.world.end;
        let last_fault = self.properties.last_fault;
        let is_due = |arrived: Time| arrived.max(last_fault).saturating_add(within) < end;
        let unanswered = self.clients.iter().find_map(|client| {
            let open = self.history.open(client.me())?;
            (is_due(client.arrived()) && client.counts()).then_some((open.id, client.arrived()))
        });
        if let Some((id, arrived)) = unanswered {
            let waited = rounded(end.since(arrived));
            let message = format!("{id} was not answered: it has waited {waited} at the end");
            return self.violate(builtin::REPLY, None, message);
        }
        let waits = self.waiting().find(|&arrived| is_due(arrived));
        if let Some(arrived) = waits {
            let waited = rounded(end.since(arrived));
            let message = format!("a request has waited {waited} for its client at the end");
            self.violate(builtin::REPLY, None, message);
        }
    }

    /// How an operation that ends now violates the reply deadline, if it does.
    pub(super) fn judge_answer(&mut self, arrived: Time, answered: bool) -> Option<Overdue> {
        let within = self.properties.reply_within?;
        let due = arrived.max(self.properties.last_fault).saturating_add(within);
        if answered {
            self.properties.answered |= self.now > self.properties.last_fault;
            (self.now > due).then(|| {
                let took = rounded(self.now.since(arrived));
                Overdue { how: format!("was answered only after {took}"), only_at_the_end: false }
            })
        } else {
            // Requests that were sent before the deadline applied may be given up before their
            // reply is due.
            let only_at_the_end = arrived < self.calm_after(within);
            let overdue = || Overdue { how: "was not answered".into(), only_at_the_end };
            (!only_at_the_end || self.now > due).then(overdue)
        }
    }
}

/// A length rounded down to microseconds, or to milliseconds from one second on.
const fn rounded(length: Duration) -> Duration {
    let nanos = length.as_nanos();
    Duration::from_nanos(nanos - nanos % if nanos < 1_000_000_000 { 1_000 } else { 1_000_000 })
}

impl<P: Protocol> Properties<P> {
    pub(super) const fn new() -> Self {
        Self {
            invariants: Vec::new(),
            goals: Vec::new(),
            open: 0,
            reply_within: None,
            last_fault: Time::ZERO,
            end: Time::MAX,
            look_again: Time::MAX,
            idle_until: Time::MAX,
            answered: false,
            given_up: None,
        }
    }

    pub(super) fn restart(
        &mut self,
        world: &World,
        invariants: Vec<(&'static str, Box<dyn Invariant<P>>)>,
        goals: Vec<(&'static str, Duration, Box<dyn Goal<P>>)>,
        reply_within: Option<Duration>,
    ) {
        (self.last_fault, self.end) = (world.calm_from(), world.end);
        self.invariants = invariants;
        self.goals.clear();
        for (name, within, goal) in goals {
            let deadline = self.last_fault.saturating_add(within);
            let (reached, window) = (false, Window::First);
            self.goals.push(WatchedGoal { name, within, deadline, goal, reached, window });
        }
        self.open_goals();
        self.reply_within = reply_within;
        (self.answered, self.given_up) = (false, None);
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
        }
        self.open_goals();
    }

    /// Notes a request that its client gave up after the reply was due.
    pub(super) fn give_up(&mut self, message: String) {
        self.given_up.get_or_insert(message);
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

    fn update_idle(&mut self) {
        self.idle_until = match self.look_again {
            // Not at the same instant: several faults may end together.
            _ if self.open > 0 => self.last_fault,
            Time::MAX => Time::MAX,
            again => Time::from_nanos(again.as_nanos().saturating_sub(1)),
        };
    }

    /// Opens the goals again whose last window begins.
    fn open_again(&mut self, now: Time) {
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

    /// A request reaches a node.
    #[inline]
    pub(super) fn requested(&mut self, now: Time, node: &Node<P>, id: RequestId, of: &P::Request) {
        if !node.is_byzantine {
            for (_, invariant) in &mut self.invariants {
                invariant.requested(now, node.identity, id, of);
            }
        }
    }

    /// A node is Byzantine from now on.
    pub(super) fn corrupted(&mut self, time: Time, node: NodeId) {
        self.invariants.iter_mut().for_each(|(_, invariant)| invariant.corrupted(node));
        self.goals.iter_mut().for_each(|watched| watched.goal.corrupted(time, node));
    }

    /// A process crashed.
    pub(super) fn crashed(&mut self, time: Time, node: NodeId) {
        self.goals.iter_mut().for_each(|watched| watched.goal.crashed(time, node));
    }
}

impl<P: Protocol> WatchedGoal<P> {
    fn is_open(&self) -> bool {
        !self.reached && !self.goal.must_last()
    }

    /// The length of its last window in a run that is calm for so long, if the window is still to come.
    fn window_to_come(&self, end: Time, calm: Duration) -> Option<Duration> {
        let is_judged = self.deadline <= end && !self.goal.must_last();
        let half = rounded(Duration::from_nanos(calm.as_nanos() / 2));
        (is_judged && self.window == Window::First).then(|| self.within.min(half))
    }

    fn missed(&self, last_fault: Time) -> String {
        let waiting_for = self.goal.waiting_for();
        if let Window::Last(length) = self.window {
            return format!("not in the last {length} of the run: {waiting_for}");
        }
        let within = self.deadline.since(last_fault);
        format!("not within {within} of the last fault: {waiting_for}")
    }
}

/// The instant so long before another one.
const fn before(time: Time, length: Duration) -> Time {
    Time::from_nanos(time.as_nanos().saturating_sub(length.as_nanos()))
}
