//! The coordinator: leads each trip from service to service, and compensates it if a step fails.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::flaw::Flaw;
use super::wire::{Message, Outcome, Record, Timer, Trip};
use super::{COORDINATOR, Config, Name, Saga};

/// The coordinator.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Coordinator {
    config: Config,
    /// The trips under way.
    pub(super) trips: BTreeMap<RequestId, Progress>,
    /// The outcomes of finished trips.
    pub(super) ended: Sessions<Outcome>,
    /// All services, in order.
    pub(super) services: Vec<NodeId>,
    /// The steps of each definition.
    pub(super) definitions: BTreeMap<Name, Vec<NodeId>>,
    /// The requests that defined something, or named no definition.
    answered: Sessions<()>,
    /// The definition of a trip, with its steps when the trip began. A trip without one visits all services.
    pub(super) kinds: BTreeMap<RequestId, (Name, Vec<NodeId>)>,
    /// Its flaw, if any.
    pub(super) flaw: Option<Flaw>,
}

/// The progress of a trip.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Progress {
    pub(super) day: Key,
    /// The service whose answer is awaited.
    service: NodeId,
    /// The last service that may have received a request of this trip.
    furthest: NodeId,
    /// Timeouts in a row of this service.
    silent: u32,
    /// Why the trip is being compensated, if it is.
    pub(super) failed: Option<Outcome>,
}

impl Progress {
    const fn new(day: Key, first: NodeId) -> Self {
        Self { day, service: first, furthest: first, silent: 0, failed: None }
    }

    const fn go_to(&mut self, service: NodeId) {
        (self.service, self.silent) = (service, 0);
    }
}

impl Coordinator {
    pub(super) fn new(config: Config, flaw: Option<Flaw>, services: Vec<NodeId>) -> Self {
        Self {
            config,
            trips: BTreeMap::new(),
            ended: Sessions::default(),
            services,
            definitions: BTreeMap::new(),
            answered: Sessions::default(),
            kinds: BTreeMap::new(),
            flaw,
        }
    }

    /// Whether a trip is under way or over.
    pub(super) fn knows(&self, id: RequestId) -> bool {
        self.trips.contains_key(&id) || self.ended.is_past(id)
    }

    /// Whether a request that began no trip was answered, or its client has sent a later one.
    pub(super) fn has_answered(&self, id: RequestId) -> bool {
        self.answered.is_past(id)
    }

    pub(super) fn answer(&mut self, id: RequestId) {
        self.answered.remember(id, ());
    }

    pub(super) fn define(&mut self, id: RequestId, name: Name, steps: Vec<NodeId>) {
        self.answer(id);
        self.definitions.insert(name, steps);
    }

    /// A trip is about to begin, with the steps that its definition has now.
    pub(super) fn follow(&mut self, id: RequestId, name: Name, steps: Vec<NodeId>) {
        self.kinds.insert(id, (name, steps));
    }

    /// The trips under way that have a definition, each with its steps.
    pub(super) fn kinds(&self) -> impl Iterator<Item = (RequestId, &[NodeId])> {
        self.kinds.iter().map(|(id, (_, steps))| (*id, steps.as_slice()))
    }

    /// The services before and after this one in a trip.
    fn around(&self, id: RequestId, service: NodeId) -> (Option<NodeId>, Option<NodeId>) {
        let steps = self.steps(id);
        let Some(place) = steps.iter().position(|step| *step == service) else {
            return (None, None);
        };
        (place.checked_sub(1).map(|before| steps[before]), steps.get(place + 1).copied())
    }

    /// The first service of a trip, and the last one that compensates it.
    fn first(&self, id: RequestId) -> NodeId {
        self.steps(id).first().copied().unwrap_or(COORDINATOR)
    }

    /// A client requests a trip, or retries its request.
    pub(super) fn on_request(&mut self, cx: &mut Context<Saga>, id: RequestId, Trip(day): Trip) {
        if self.ended.is_past(id) {
            return self.ended.output(id).into_iter().for_each(|outcome| cx.reply(id, *outcome));
        }
        if self.trips.contains_key(&id) {
            return;
        }
        self.persist(cx, Record::Begun { id, day });
        self.trips.insert(id, Progress::new(day, self.first(id)));
        self.send_request(cx, id);
    }

    /// Sends the next request of a trip to the service whose turn it is.
    pub(super) fn send_request(&self, cx: &mut Context<Saga>, id: RequestId) {
        let Some(trip) = self.trips.get(&id) else { return };
        match trip.failed {
            None => cx.send(trip.service, Message::Do { id, day: trip.day }),
            Some(_) => self.send_undo(cx, trip.service, id),
        }
        cx.set_timer(Timer::Silence(id), self.config.retry);
    }

    /// A service has a seat: the trip goes on to the next one.
    pub(super) fn on_done(&mut self, cx: &mut Context<Saga>, from: NodeId, id: RequestId) {
        let (_, next) = self.around(id, from);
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

    /// A service has no seat left.
    pub(super) fn on_full(&mut self, cx: &mut Context<Saga>, from: NodeId, id: RequestId) {
        if self.awaited(from, id).is_some_and(|trip| trip.failed.is_none()) {
            self.compensate(cx, id, Outcome::SoldOut);
        }
    }

    /// A service has undone its step: compensation goes on with the service before it.
    pub(super) fn on_undone(&mut self, cx: &mut Context<Saga>, from: NodeId, id: RequestId) {
        let (before, _) = self.around(id, from);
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

    /// A service did not answer in time. It may have performed its step, or may do so later.
    pub(super) fn on_timeout(&mut self, cx: &mut Context<Saga>, id: RequestId) {
        let Some(trip) = self.trips.get_mut(&id) else { return };
        trip.silent += 1;
        let (service, is_over) = (trip.service, trip.silent >= self.config.attempts);
        if trip.failed.is_some() {
            cx.reached("undo_unanswered");
            self.insist(cx, service, id);
        } else if is_over {
            cx.reached("gave_up");
            self.give_up(cx, service, id);
        } else {
            self.send_request(cx, id);
        }
    }

    /// Compensates a trip, from the last service that may have received a request of it back to the
    /// first. This is final: a service may already have undone its step when its answer is lost, so
    /// the trip cannot be resumed.
    pub(super) fn compensate(&mut self, cx: &mut Context<Saga>, id: RequestId, outcome: Outcome) {
        let Some(trip) = self.trips.get_mut(&id) else { return };
        cx.reached("went_back");
        trip.failed = Some(outcome);
        trip.go_to(trip.furthest);
        self.persist(cx, Record::Failed { id, outcome });
        self.send_request(cx, id);
    }

    fn end(&mut self, cx: &mut Context<Saga>, id: RequestId, outcome: Outcome) {
        self.forget(id, outcome);
        cx.cancel_timer(Timer::Silence(id));
        self.persist(cx, Record::Ended { id, outcome });
        cx.reply(id, outcome);
    }

    fn forget(&mut self, id: RequestId, outcome: Outcome) {
        self.trips.remove(&id);
        self.kinds.remove(&id);
        self.ended.remember(id, outcome);
    }

    /// The trip, if it awaits an answer of this service.
    fn awaited(&mut self, from: NodeId, id: RequestId) -> Option<&mut Progress> {
        self.trips.get_mut(&id).filter(|trip| trip.service == from)
    }

    pub(super) fn restore(&mut self, record: &Record) {
        match *record {
            Record::Begun { id, day } => {
                self.trips.insert(id, Progress::new(day, self.first(id)));
            }
            Record::Failed { id, outcome } => {
                if let Some(trip) = self.trips.get_mut(&id) {
                    trip.failed = Some(outcome);
                }
            }
            Record::Ended { id, outcome } => self.forget(id, outcome),
            Record::Done { .. } | Record::Undone(_) => {}
        }
    }

    /// Resumes all trips after a restart. Their progress is not on disk, so each starts again at
    /// the first service, or is compensated from the last.
    pub(super) fn resume(&mut self, cx: &mut Context<Saga>) {
        for id in self.trips.keys().copied().collect_vec() {
            let last = self.steps(id).last().copied();
            if let (Some(trip), Some(last)) = (self.trips.get_mut(&id), last) {
                trip.furthest = last;
                if trip.failed.is_some() {
                    trip.service = last;
                }
            }
            cx.reached("began_again");
            self.send_request(cx, id);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{self, ID, X};
    use super::*;
    use sim_protocol_parts::testing::Alone;

    const RETRY: &str = "timer Silence(c1#1) in 100ms";

    fn coordinator(flaw: Option<Flaw>) -> Alone<Saga> {
        testing::node(0, flaw)
    }

    #[test]
    fn a_trip_goes_from_one_service_to_the_next() {
        let mut node = coordinator(None);
        let begins = ["write Begun(c1#1, x)", "flush", "-> n1 Do(c1#1, x)", RETRY];
        assert_eq!(node.asked(1, Trip(X)), begins);
        assert!(node.asked(1, Trip(X)).is_empty(), "it is under way");
        assert_eq!(node.hears(1, Message::Done(ID)), ["-> n2 Do(c1#1, x)", RETRY]);
        assert!(node.hears(1, Message::Done(ID)).is_empty(), "a copy");
        let ends = ["cancel Silence(c1#1)", "write Ended(c1#1, booked)", "flush", "=> c1#1 booked"];
        assert_eq!(node.hears(2, Message::Done(ID)), ends);
        assert_eq!(node.asked(1, Trip(X)), ["=> c1#1 booked"]);
    }

    #[test]
    fn a_failed_trip_is_compensated_in_reverse_order() {
        let mut node = coordinator(None);
        node.asked(1, Trip(X));
        node.hears(1, Message::Done(ID));
        let back = node.hears(2, Message::Full(ID));
        let failed = "write Failed(c1#1, sold_out)";
        assert_eq!(back, ["reached went_back", failed, "flush", "-> n2 Undo(c1#1)", RETRY]);
        assert!(node.hears(2, Message::Done(ID)).is_empty(), "too late");
        assert_eq!(node.hears(2, Message::Undone(ID)), ["-> n1 Undo(c1#1)", RETRY]);
        for _ in 0..9 {
            let again = ["reached undo_unanswered", "-> n1 Undo(c1#1)", RETRY];
            assert_eq!(node.rings(Timer::Silence(ID)), again);
        }
        let ends = node.hears(1, Message::Undone(ID));
        assert_eq!(ends.last(), Some(&"=> c1#1 sold_out".to_owned()));
    }

    #[test]
    fn an_unresponsive_service_may_have_performed_its_step() {
        let mut correct = coordinator(None);
        correct.asked(1, Trip(X));
        correct.hears(1, Message::Done(ID));
        for _ in 0..2 {
            assert_eq!(correct.rings(Timer::Silence(ID)), ["-> n2 Do(c1#1, x)", RETRY]);
        }
        let mut flawed = correct.clone();
        if let Saga::Coordinator(coordinator) = &mut *flawed {
            coordinator.flaw = Some(Flaw::SkipsWhoIsSilent);
        }
        let back = correct.rings(Timer::Silence(ID));
        assert_eq!(back[..2], ["reached gave_up", "reached went_back"]);
        assert_eq!(back[4..], ["-> n2 Undo(c1#1)", RETRY]);
        assert_eq!(flawed.rings(Timer::Silence(ID))[6..], ["-> n1 Undo(c1#1)", RETRY]);
    }

    /// Regression test, found by a sweep: compensation began at the current service, while the
    /// last one had performed its step before the crash.
    #[test]
    fn after_a_crash_compensation_begins_at_the_last_service() {
        let begun = Record::Begun { id: ID, day: X };
        let mut node = coordinator(None);
        assert_eq!(node.finds([begun]), ["reached began_again", "-> n1 Do(c1#1, x)", RETRY]);
        assert_eq!(node.hears(1, Message::Full(ID))[3], "-> n2 Undo(c1#1)");
    }

    /// Regression test, found by a sweep: the trip was resumed, and the first service undid its
    /// step when a delayed message arrived.
    #[test]
    fn a_trip_that_was_being_compensated_before_a_crash_still_is() {
        let begun = Record::Begun { id: ID, day: X };
        let failed = Record::Failed { id: ID, outcome: Outcome::GivenUp };
        let back = coordinator(None).finds([begun, failed]);
        assert_eq!(back, ["reached began_again", "-> n2 Undo(c1#1)", RETRY]);
    }
}
