//! The saga coordinator. It books a trip by making a reservation with each service in turn. If one reservation fails,
//! it compensates by cancelling the earlier reservations.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::wire::{BookingRequest, Message, Outcome, Record, Reply, Timer};
use super::{COORDINATOR, Config, SagaDefinitionName, SagaNode};

/// The node that books a trip by making a reservation with each service in turn. If one reservation fails, it
/// compensates by cancelling the earlier reservations.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Coordinator {
    pub(super) config: Config,
    /// The trips in progress.
    pub(super) trips: SortedMap<RequestId, TripProgress>,
    /// The outcomes of finished trips.
    pub(super) ended: Sessions<Outcome>,
    /// The IDs of all service nodes, in the order in which a trip books them by default.
    pub(super) services: Vec<NodeId>,
    /// The saga definitions, by name. Each lists the services to call, in order.
    pub(super) definitions: SortedMap<SagaDefinitionName, Vec<NodeId>>,
    /// The requests that were answered without starting a trip. They are remembered so that retries can be recognised.
    /// Such a request either defined a saga, or tried to book a trip with an unknown definition.
    answered: Sessions<()>,
    /// For each trip, the name of its saga definition and the steps that the definition had when the trip started. A
    /// trip with no entry here uses all services.
    pub(super) trip_steps: SortedMap<RequestId, (SagaDefinitionName, Vec<NodeId>)>,
}

/// The progress of a trip.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct TripProgress {
    pub(super) day: Key,
    /// The service that the coordinator is waiting for.
    pub(super) service: NodeId,
    /// The last service that may have received a request for this trip.
    furthest: NodeId,
    /// The number of consecutive timeouts while waiting for `service`.
    timeouts: u32,
    /// The reason for the failure, if the trip is being compensated.
    pub(super) failed: Option<Outcome>,
}

impl TripProgress {
    const fn new(day: Key, first: NodeId) -> Self {
        Self { day, service: first, furthest: first, timeouts: 0, failed: None }
    }

    const fn go_to(&mut self, service: NodeId) {
        (self.service, self.timeouts) = (service, 0);
    }
}

impl Coordinator {
    pub(super) fn new(config: Config, services: Vec<NodeId>) -> Self {
        Self {
            config,
            trips: SortedMap::new(),
            ended: Sessions::default(),
            services,
            definitions: SortedMap::new(),
            answered: Sessions::default(),
            trip_steps: SortedMap::new(),
        }
    }

    /// Returns whether trip `id` is in progress or has ended.
    pub(super) fn knows(&self, id: RequestId) -> bool {
        self.trips.contains_key(&id) || self.ended.is_past(id)
    }

    /// Returns whether request `id`, or a later one from the same client, was answered without starting a trip.
    pub(super) fn has_answered(&self, id: RequestId) -> bool {
        self.answered.is_past(id)
    }

    pub(super) fn answer(&mut self, id: RequestId) {
        self.answered.remember(id, ());
    }

    /// Returns the steps of each unfinished trip that uses a named definition.
    pub(super) fn trip_steps(&self) -> impl Iterator<Item = (RequestId, &[NodeId])> {
        self.trip_steps.iter().map(|(id, (_, steps))| (*id, steps.as_slice()))
    }

    /// Returns the services that come just before and just after `service` among the steps of trip `id`, if there are
    /// any.
    fn neighbours(&self, id: RequestId, service: NodeId) -> (Option<NodeId>, Option<NodeId>) {
        let steps = self.steps(id);
        let Some(place) = steps.iter().position(|step| *step == service) else {
            return (None, None);
        };
        (place.checked_sub(1).map(|before| steps[before]), steps.get(place + 1).copied())
    }

    /// Returns the trip's first service, which is also the last to be compensated.
    fn first(&self, id: RequestId) -> NodeId {
        self.steps(id).first().copied().unwrap_or(COORDINATOR)
    }

    /// Starts a trip, unless the request is a retry.
    pub(super) fn book(
        &mut self,
        cx: &mut Context<SagaNode>,
        id: RequestId,
        BookingRequest(day): BookingRequest,
    ) {
        if self.ended.is_past(id) {
            if let Some(outcome) = self.ended.output(id) {
                cx.reply(id, Reply::Ended(*outcome));
            }
            return;
        }
        if self.trips.contains_key(&id) {
            return;
        }
        self.persist(cx, Record::Begun { id, day });
        self.trips.insert(id, TripProgress::new(day, self.first(id)));
        self.send_request(cx, id);
    }

    /// Asks the trip's current service to perform or undo its step.
    pub(super) fn send_request(&self, cx: &mut Context<SagaNode>, id: RequestId) {
        let Some(trip) = self.trips.get(&id) else { return };
        match trip.failed {
            None => cx.send(trip.service, Message::Do { id, day: trip.day }),
            Some(_) => self.send_undo(cx, trip.service, id),
        }
        cx.set_timer(Timer::Silence(id), self.config.retry);
    }

    /// Handles a service's confirmation of a reservation, and proceeds to the next service.
    pub(super) fn on_done(&mut self, cx: &mut Context<SagaNode>, from: NodeId, id: RequestId) {
        let (_, next) = self.neighbours(id, from);
        let Some(trip) = self.awaited(from, id).filter(|trip| trip.failed.is_none()) else {
            return;
        };
        let Some(next) = next else { return self.end(cx, id, Outcome::Booked) };
        if trip.furthest == from {
            trip.furthest = next;
        }
        trip.go_to(next);
        self.send_request(cx, id);
    }

    /// Handles a reply that a service is sold out, by cancelling the trip's earlier reservations.
    pub(super) fn on_full(&mut self, cx: &mut Context<SagaNode>, from: NodeId, id: RequestId) {
        if self.awaited(from, id).is_some_and(|trip| trip.failed.is_none()) {
            self.compensate(cx, id, Outcome::SoldOut);
        }
    }

    /// Handles a service's confirmation of a cancellation, and proceeds to cancel the previous service's reservation.
    pub(super) fn on_undone(&mut self, cx: &mut Context<SagaNode>, from: NodeId, id: RequestId) {
        let (before, _) = self.neighbours(id, from);
        let Some(trip) = self.awaited(from, id) else { return };
        match (trip.failed, before) {
            (Some(outcome), None) => self.end(cx, id, outcome),
            (Some(_), Some(before)) => {
                trip.go_to(before);
                self.send_request(cx, id);
            }
            (None, _) => {}
        }
    }

    /// Handles a request timeout. The service may have performed its step anyway, or may still do so.
    pub(super) fn on_timeout(&mut self, cx: &mut Context<SagaNode>, id: RequestId) {
        let Some(trip) = self.trips.get_mut(&id) else { return };
        trip.timeouts += 1;
        let (service, is_over) = (trip.service, trip.timeouts >= self.config.attempts);
        if trip.failed.is_some() {
            cx.reached("compensation_timed_out");
            self.retry_undo(cx, service, id);
        } else if is_over {
            cx.reached("step_timed_out");
            self.give_up(cx, service, id);
        } else {
            self.send_request(cx, id);
        }
    }

    /// Undoes a trip's steps in reverse order, starting with the last service that may have received a request for the
    /// trip. Once this has begun, booking must never resume, because a service may have undone its step even if its
    /// reply never arrives.
    pub(super) fn compensate(
        &mut self,
        cx: &mut Context<SagaNode>,
        id: RequestId,
        outcome: Outcome,
    ) {
        let Some(trip) = self.trips.get_mut(&id) else { return };
        cx.reached("compensation_started");
        trip.failed = Some(outcome);
        trip.go_to(trip.furthest);
        self.persist(cx, Record::Failed { id, outcome });
        self.send_request(cx, id);
    }

    fn end(&mut self, cx: &mut Context<SagaNode>, id: RequestId, outcome: Outcome) {
        self.forget(id, outcome);
        cx.cancel_timer(Timer::Silence(id));
        self.persist(cx, Record::Ended { id, outcome });
        cx.reply(id, Reply::Ended(outcome));
    }

    fn forget(&mut self, id: RequestId, outcome: Outcome) {
        self.trips.remove(&id);
        self.trip_steps.remove(&id);
        self.ended.remember(id, outcome);
    }

    /// Returns the progress of trip `id`, but only if the trip is waiting for a reply from the service `from`.
    fn awaited(&mut self, from: NodeId, id: RequestId) -> Option<&mut TripProgress> {
        self.trips.get_mut(&id).filter(|trip| trip.service == from)
    }

    pub(super) fn restore(&mut self, record: Record) {
        match record {
            Record::Begun { id, day } => {
                self.trips.insert(id, TripProgress::new(day, self.first(id)));
            }
            Record::Failed { id, outcome } => {
                if let Some(trip) = self.trips.get_mut(&id) {
                    trip.failed = Some(outcome);
                }
            }
            Record::Ended { id, outcome } => self.forget(id, outcome),
            Record::Defined(id, name, steps) => self.define(id, name, steps),
            Record::Steps(id, name, steps) => self.pin_steps(id, name, steps),
            Record::Unknown(id) => self.answer(id),
            Record::Done { .. } | Record::Undone(_) => {}
        }
    }

    /// Resumes all unfinished trips after a restart. The disk does not record which step a trip had reached. A trip
    /// that was being booked therefore restarts at its first service, and a trip that was being compensated restarts at
    /// its last.
    pub(super) fn resume(&mut self, cx: &mut Context<SagaNode>) {
        for id in self.trips.keys().copied().collect_vec() {
            let last = self.steps(id).last().copied();
            if let (Some(trip), Some(last)) = (self.trips.get_mut(&id), last) {
                trip.furthest = last;
                if trip.failed.is_some() {
                    trip.service = last;
                }
            }
            cx.reached("saga_resumed");
            self.send_request(cx, id);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{self, ID, X};
    use super::super::wire::Request;
    use super::*;
    use sim_protocol_parts::testing::TestNode;

    const BOOK: Request = Request::Book(BookingRequest(X));
    const RETRY: &str = "timer Silence(c1#1) in 100ms";

    fn coordinator(flaw: Option<Flaw>) -> TestNode<SagaNode> {
        testing::node(0, flaw)
    }

    #[test]
    fn a_trip_goes_from_one_service_to_the_next() {
        let mut node = coordinator(None);
        let begins = ["write Begun(c1#1, x)", "flush", "-> n1 Do(c1#1, x)", RETRY];
        assert_eq!(node.deliver_request(1, BOOK), begins);
        assert!(node.deliver_request(1, BOOK).is_empty(), "the request is in progress");
        assert_eq!(node.deliver_message(1, Message::Done(ID)), ["-> n2 Do(c1#1, x)", RETRY]);
        assert!(node.deliver_message(1, Message::Done(ID)).is_empty(), "a duplicate");
        let ends = ["cancel Silence(c1#1)", "write Ended(c1#1, booked)", "flush", "=> c1#1 booked"];
        assert_eq!(node.deliver_message(2, Message::Done(ID)), ends);
        assert_eq!(node.deliver_request(1, BOOK), ["=> c1#1 booked"]);
    }

    #[test]
    fn a_failed_trip_is_compensated_in_reverse_order() {
        let mut node = coordinator(None);
        node.deliver_request(1, BOOK);
        node.deliver_message(1, Message::Done(ID));
        let back = node.deliver_message(2, Message::Full(ID));
        let failed = "write Failed(c1#1, sold_out)";
        assert_eq!(
            back,
            ["reached compensation_started", failed, "flush", "-> n2 Undo(c1#1)", RETRY]
        );
        assert!(node.deliver_message(2, Message::Done(ID)).is_empty(), "too late");
        assert_eq!(node.deliver_message(2, Message::Undone(ID)), ["-> n1 Undo(c1#1)", RETRY]);
        for _ in 0..9 {
            let again = ["reached compensation_timed_out", "-> n1 Undo(c1#1)", RETRY];
            assert_eq!(node.fire_timer(Timer::Silence(ID)), again);
        }
        let ends = node.deliver_message(1, Message::Undone(ID));
        assert_eq!(ends.last(), Some(&"=> c1#1 sold_out".to_owned()));
    }

    #[test]
    fn an_unresponsive_service_may_have_performed_its_step() {
        let mut correct = coordinator(None);
        correct.deliver_request(1, BOOK);
        correct.deliver_message(1, Message::Done(ID));
        for _ in 0..2 {
            assert_eq!(correct.fire_timer(Timer::Silence(ID)), ["-> n2 Do(c1#1, x)", RETRY]);
        }
        let mut flawed = correct.clone();
        if let SagaNode::Coordinator(coordinator) = &mut *flawed {
            coordinator.config.flaw = Some(Flaw::TimedOutStepNotCompensated);
        }
        let back = correct.fire_timer(Timer::Silence(ID));
        assert_eq!(back[..2], ["reached step_timed_out", "reached compensation_started"]);
        assert_eq!(back[4..], ["-> n2 Undo(c1#1)", RETRY]);
        assert_eq!(flawed.fire_timer(Timer::Silence(ID))[6..], ["-> n1 Undo(c1#1)", RETRY]);
    }

    /// Regression test: after a crash, compensation used to begin at the service that the coordinator was retrying. It
    /// therefore skipped any later service that had already performed its step before the crash.
    #[test]
    fn after_a_crash_compensation_begins_at_the_last_service() {
        let begun = Record::Begun { id: ID, day: X };
        let mut node = coordinator(None);
        assert_eq!(
            node.restart_from([begun]),
            ["reached saga_resumed", "-> n1 Do(c1#1, x)", RETRY]
        );
        assert_eq!(node.deliver_message(1, Message::Full(ID))[3], "-> n2 Undo(c1#1)");
    }

    /// Regression test: after a crash, the coordinator used to resume booking a trip that it had been compensating. A
    /// delayed `Undo` then cancelled the first service's reservation.
    #[test]
    fn a_trip_that_was_being_compensated_before_a_crash_still_is() {
        let begun = Record::Begun { id: ID, day: X };
        let failed = Record::Failed { id: ID, outcome: Outcome::GivenUp };
        let back = coordinator(None).restart_from([begun, failed]);
        assert_eq!(back, ["reached saga_resumed", "-> n2 Undo(c1#1)", RETRY]);
    }
}
