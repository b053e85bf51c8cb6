//! The event loop, which takes events from the queue in order and dispatches them.

use std::panic::{AssertUnwindSafe, catch_unwind};

use super::{Event, FingerprintTag, Simulation, count};
use crate::check::builtin;
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::run::node::Input;
use crate::run::queue::EventSequenceNumber;
use crate::run::timers::{Deadline, TimerEntryAction};
use crate::values::hash::content;

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Runs the simulation until it ends or a property is violated. A panic in a handler also counts as a violation.
    ///
    /// ```
    /// use sim_core::check::builtin;
    /// use sim_core::Simulation;
    /// # let mut setup = sim_core::example::asking(&[]);
    ///
    /// setup.workload = Some(std::rc::Rc::new(|_, _| panic!("the workload has a bug")));
    /// setup.world.clients.count = 1;
    /// let mut run = Simulation::new(setup);
    /// run.run();
    /// assert_eq!(run.violation().map(|violation| violation.property), Some(builtin::NO_PANIC));
    /// ```
    pub fn run(&mut self) {
        while self.run_some(u64::MAX) {}
    }

    /// Processes at most `events` events, and returns `true` if the run has not finished yet. This lets a caller report
    /// the progress of a long run, or abandon it.
    ///
    /// ```
    /// # use sim_core::{Simulation, example::asking};
    /// # let mut run = Simulation::new(asking(&[7]));
    /// let mut parts = 1;
    /// while run.run_some(3) {
    ///     parts += 1;
    /// }
    /// assert_eq!(parts, run.counters().events / 3 + 1);
    /// # let mut whole = Simulation::new(asking(&[7]));
    /// # whole.run();
    /// assert_eq!(run.fingerprint(), whole.fingerprint());
    /// ```
    pub fn run_some(&mut self, events: u64) -> bool {
        let part = || {
            for _ in 0..events {
                if !self.next_event() {
                    self.finish();
                    return false;
                }
            }
            true
        };
        catch_unwind(AssertUnwindSafe(part)).unwrap_or_else(|panic| {
            let stop = self.state.panicked(&*panic);
            self.stop(builtin::NO_PANIC, self.state.running, stop);
            false
        })
    }

    /// Processes the next event, and returns whether there was one.
    ///
    /// ```
    /// # use sim_core::{Duration, MachineId, Simulation, Time, example::asking};
    /// # let mut run = Simulation::new(asking(&[7]));
    /// // Step through the run until `n2` has received 7.
    /// while run.process(MachineId(2)).is_none_or(|node| node.seen < 7) {
    ///     assert!(run.next_event(), "the run is over");
    /// }
    /// assert_eq!(run.now(), Time::ZERO + Duration::from_millis(11));
    /// ```
    #[inline(always)]
    pub fn next_event(&mut self) -> bool {
        if self.state.violation.is_some() {
            return false;
        }
        let Some(popped) = self.queue.pop_until(self.state.world.end) else {
            return false;
        };
        let (time, arrival) = (popped.time, popped.arrival);
        if time != self.state.now {
            (self.state.now, self.state.at_this_instant) = (time, 0);
            if time >= self.state.armed.expires {
                self.arm_traps();
            }
        }
        // Most events are messages, so they are matched first.
        if let Event::Message { .. } = self.queue.peek(&popped) {
            let Event::Message { from, to, hash, message } = self.queue.take(popped) else {
                unreachable!("the event was a message when it was peeked at")
            };
            if self.count_event() {
                self.dispatch_message(from, to, hash, message);
                self.check_goals();
            }
        } else {
            let event = self.queue.take(popped);
            if self.handle_internal(&event, (time, arrival)) {
                return true;
            }
            if self.count_event() {
                self.dispatch(arrival, event);
                self.check_goals();
            }
        }
        if let Some(trace) = &mut self.trace {
            trace.event_over(
                self.state.counters.events,
                self.state.now,
                self.state.fingerprint.value(),
            );
        }
        true
    }

    /// Handles `event` and returns `true` if it is only internal bookkeeping: a change of seed, or the queue entry of a
    /// timer that was cancelled or postponed. A postponed timer is requeued with its new deadline. These entries are
    /// not counted as events and do not appear in the trace.
    #[inline(always)]
    fn handle_internal(&mut self, event: &Event<P>, due: Deadline) -> bool {
        let action = match *event {
            Event::Timer { seat, slot } => {
                let action = self.nodes[seat.index()].timers.on_due(slot, due);
                if let TimerEntryAction::Later((deadline, arrival)) = action {
                    self.queue.push_as(deadline, arrival, || Event::Timer { seat, slot });
                }
                action
            }
            Event::ClientTimer { client } => self.on_client_timer_due(client, due),
            Event::Reseed { seed } => {
                self.reseed(seed);
                return true;
            }
            _ => return false,
        };

        !matches!(action, TimerEntryAction::Fires)
    }

    // The handlers called from here are marked `#[inline(never)]`. This leaves more CPU registers free for message
    // delivery, which is the hot path of the event loop.
    #[inline(always)]
    fn dispatch(&mut self, arrival: EventSequenceNumber, event: Event<P>) {
        match event {
            Event::Message { .. } => unreachable!("`next_event` dispatches messages itself"),
            Event::Scheduled { from, to, hash, message } => {
                self.postpone_or_deliver(from, to, hash, message);
            }
            Event::Timer { seat, slot } => {
                self.absorb(FingerprintTag::Timer, seat.0, u64::from(slot));
                count(&mut self.state.counters.timers);
                let due = (self.state.now, arrival);
                self.input(seat, || Input::Timer { slot, due });
            }
            Event::Durable { seat, incarnation, upto } => {
                self.absorb(FingerprintTag::Durable, seat.0, upto);
                self.durable(seat, incarnation, upto);
            }
            Event::Synced { seat, incarnation, upto, tag } => {
                self.absorb(FingerprintTag::Synced, seat.0, tag.0);
                self.synced(seat, incarnation, upto, tag);
            }
            Event::Request { from, to, id, hash, request } => {
                self.absorb(FingerprintTag::Request, to.0, hash);
                self.deliver_request(from, to, id, hash, request);
            }
            Event::Turn { from, to, id, request } => {
                self.absorb(FingerprintTag::Turn, to.0, content(&id));
                self.take_request(from, to, id, request);
            }
            Event::Answer { from, id, hash, answer } => {
                self.absorb(FingerprintTag::Answer, id.client.0, hash);
                self.deliver_answer(from, id, hash, answer);
            }
            Event::ClientTimer { client } => {
                self.absorb(FingerprintTag::ClientTimer, client.0, 0);
                self.client_timer(client, (self.state.now, arrival));
            }
            Event::Arrival { client } => {
                self.absorb(FingerprintTag::Arrival, client.0, 0);
                self.task_arrives(client);
            }
            Event::Scripted { line } => {
                self.absorb(FingerprintTag::Scripted, line, 0);
                self.scripted(line);
            }
            Event::FaultBegins { fault } => {
                self.absorb(FingerprintTag::FaultBegins, fault, 0);
                self.state.last_fault = self.state.now;
                self.begin_fault(fault);
            }
            Event::FaultEnds { fault } => {
                self.absorb(FingerprintTag::FaultEnds, fault, 0);
                self.state.last_fault = self.state.now;
                self.end_fault(fault);
            }
            Event::TrapSet { trap } => {
                self.absorb(FingerprintTag::TrapSet, trap, 0);
                self.fire_for_current_role(trap as usize);
            }
            Event::Start { seat } => {
                self.absorb(FingerprintTag::Start, seat.0, 0);
                self.start(seat);
            }
            Event::CrashOver { seat, crash } => {
                self.absorb(FingerprintTag::CrashOver, seat.0, u64::from(crash));
                self.end_unplanned_crash(seat, crash);
            }
            Event::Reseed { .. } => unreachable!("handled as an internal entry"),
        }
    }

    /// Counts an event, and returns whether the run is still within its limits.
    #[inline(always)]
    fn count_event(&mut self) -> bool {
        count(&mut self.state.counters.events);
        // The counter can only wrap around if `events_at_one_instant` is `u32::MAX`. With any lower limit, the run
        // stops before the counter gets that high.
        self.state.at_this_instant = self.state.at_this_instant.wrapping_add(1);
        let limits = &self.state.world.limits;
        let within = self.state.at_this_instant <= limits.events_at_one_instant
            && self.state.counters.events <= limits.events;
        if !within {
            self.exceed_limits();
        }
        within
    }

    #[cold]
    fn exceed_limits(&mut self) {
        let evidence = self.state.runaway();
        self.violate(builtin::NO_RUNAWAY, None, evidence);
    }
}
