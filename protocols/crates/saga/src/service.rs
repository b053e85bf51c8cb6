//! A service, which performs one step of each trip and can undo it.

use sim_protocol_parts::prelude::*;

use super::wire::{Message, Record};
use super::{COORDINATOR, Config, SagaNode};

/// A service node, which reserves seats. It records its reservations on its own disk, because the coordinator does not
/// log individual steps.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Service {
    pub(super) config: Config,
    /// Maps each trip to the day for which it has reserved a seat.
    pub(super) seats: SortedMap<RequestId, Key>,
    /// The trips that were undone. Delayed requests for them are ignored.
    pub(super) undone: BTreeSet<RequestId>,
}

impl Service {
    pub(super) const fn new(config: Config) -> Self {
        Self { config, seats: SortedMap::new(), undone: BTreeSet::new() }
    }

    /// Returns the trips that hold a reservation.
    pub fn guests(&self) -> impl Iterator<Item = RequestId> {
        self.seats.keys().copied()
    }

    /// Returns the trips that hold a reservation on `day`.
    pub fn guests_on(&self, day: Key) -> impl Iterator<Item = RequestId> {
        self.seats.iter().filter(move |(_, other)| **other == day).map(|(id, _)| *id)
    }

    /// Handles a reservation request, which may be a duplicate or may arrive after the trip was cancelled.
    pub(super) fn on_do(&mut self, cx: &mut Context<SagaNode>, id: RequestId, day: Key) {
        if self.undone.contains(&id) {
            return cx.reached("step_after_compensation");
        }
        if self.seats.contains_key(&id) {
            cx.reached("duplicate_request");
        } else if self.guests_on(day).count() >= self.config.seats {
            return cx.send(COORDINATOR, Message::Full(id));
        }
        if self.has_done(id) {
            return cx.send(COORDINATOR, Message::Done(id));
        }
        self.persist(cx, Record::Done { id, day });
        self.seats.insert(id, day);
        cx.send(COORDINATOR, Message::Done(id));
    }

    /// Cancels a trip's reservation. This also works if the cancellation arrives before the reservation request.
    pub(super) fn on_undo(&mut self, cx: &mut Context<SagaNode>, id: RequestId) {
        if !self.undone.contains(&id) {
            if !self.seats.contains_key(&id) {
                cx.reached("compensation_before_step");
            }
            cx.persist(Record::Undone(id));
            self.undo(id);
        }
        cx.send(COORDINATOR, Message::Undone(id));
    }

    pub(super) fn restore(&mut self, record: &Record) {
        match *record {
            Record::Done { id, day } => drop(self.seats.insert(id, day)),
            Record::Undone(id) => self.undo(id),
            // The other records are the coordinator's.
            _ => {}
        }
    }

    pub(super) fn resume(&self, cx: &mut Context<SagaNode>) {
        if !self.seats.is_empty() {
            cx.reached("service_restarted");
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::ClientId;

    use super::super::flaw::Flaw;
    use super::super::testing::{self, ID, X};
    use super::*;
    use sim_protocol_parts::testing::TestNode;

    fn service(flaw: Option<Flaw>) -> TestNode<SagaNode> {
        testing::node(1, flaw)
    }

    fn reserve(node: &mut TestNode<SagaNode>, id: RequestId) -> Vec<String> {
        node.deliver_message(0, Message::Do { id, day: X })
    }

    #[test]
    fn each_trip_gets_one_seat_while_there_are_any() {
        let mut node = service(None);
        let id = |client| RequestId { client: ClientId(client), number: 1 };
        assert_eq!(reserve(&mut node, ID), ["write Done(c1#1, x)", "flush", "-> n0 Done(c1#1)"]);
        assert_eq!(reserve(&mut node, ID), ["reached duplicate_request", "-> n0 Done(c1#1)"]);
        reserve(&mut node, id(1));
        reserve(&mut node, id(2));
        assert_eq!(reserve(&mut node, id(3)), ["-> n0 Full(c4#1)"]);
        let undone = node.deliver_message(0, Message::Undo(ID));
        assert_eq!(undone, ["write Undone(c1#1)", "flush", "-> n0 Undone(c1#1)"]);
        assert_eq!(reserve(&mut node, id(3)).last(), Some(&"-> n0 Done(c4#1)".to_owned()));
    }

    #[test]
    fn a_request_that_arrives_after_its_trip_was_undone_is_ignored() {
        let mut node = service(None);
        assert_eq!(
            node.deliver_message(0, Message::Undo(ID))[0],
            "reached compensation_before_step"
        );
        assert_eq!(reserve(&mut node, ID), ["reached step_after_compensation"]);
        let mut flawed = service(Some(Flaw::RunsStepAfterCompensation));
        flawed.deliver_message(0, Message::Undo(ID));
        assert_eq!(reserve(&mut flawed, ID)[0], "write Done(c1#1, x)");
    }
}
