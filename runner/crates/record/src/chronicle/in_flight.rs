//! Tracks messages in flight, to match each delivery with its send.
//!
//! The engine does not assign message IDs, and none are needed. Messages between two endpoints are handled in order of
//! delivery time, and messages with the same delivery time and contents are interchangeable.

use std::collections::BTreeMap;
use std::rc::Rc;

use sim_core::world::Endpoint;
use sim_core::{RequestId, Time};

use super::{EventId, MessageId};
use crate::line::{Line, LineKind};

/// A message as passed to the network, before it is copied for each receiver.
#[derive(Clone)]
pub(super) struct OutgoingMessage {
    pub(super) from: Endpoint,
    pub(super) kind: &'static str,
    pub(super) sort: LineKind,
    pub(super) text: Rc<str>,
    pub(super) request: Option<RequestId>,
    /// Whether this is a client's retry of an earlier request.
    pub(super) is_retry: bool,
}

impl OutgoingMessage {
    /// Creates a message from the trace line that sends or receives it.
    pub(super) fn of(from: Endpoint, kind: &'static str, line: &Line) -> Self {
        let (sort, text, request) = (line.sort, line.text.as_str().into(), line.request);
        Self { from, kind, sort, text, request, is_retry: false }
    }
}

/// A message on its way to one receiver.
#[derive(Clone)]
pub(super) struct PendingDelivery {
    pub(super) id: MessageId,
    /// The event that sent the message.
    pub(super) by: EventId,
    pub(super) sent: OutgoingMessage,
    /// Whether the message has ever been held by a clogged link.
    pub(super) was_held: bool,
}

/// All messages in flight.
#[derive(Default)]
pub(super) struct DeliveryTracker {
    links: BTreeMap<(Endpoint, Endpoint), Link>,
}

/// The messages in flight from one endpoint to another.
#[derive(Default)]
struct Link {
    /// The messages, keyed by delivery time and then by insertion order.
    flying: BTreeMap<(Time, u64), PendingDelivery>,
    /// The number of messages inserted so far.
    entered: u64,
    /// The messages held by a clog, oldest first.
    held: Vec<PendingDelivery>,
}

impl Link {
    fn enter(&mut self, due: Time, flight: PendingDelivery) {
        self.entered += 1;
        self.flying.insert((due, self.entered), flight);
    }
}

impl DeliveryTracker {
    pub(super) fn sends(&mut self, to: Endpoint, due: Time, flight: PendingDelivery) {
        self.links.entry((to, flight.sent.from)).or_default().enter(due, flight);
    }

    /// Removes and returns the first due message with the given contents. If none matches, falls back to the first due
    /// message, unless some sends predate the recording.
    pub(super) fn arrives(
        &mut self,
        (from, to): (Endpoint, Endpoint),
        now: Time,
        are_all_known: bool,
        content: &OutgoingMessage,
    ) -> Option<PendingDelivery> {
        let flying = &mut self.links.get_mut(&(to, from))?.flying;
        let mut due = flying.range(..=(now, u64::MAX));
        let is_it =
            |sent: &OutgoingMessage| sent.request == content.request && sent.text == content.text;
        let same = due.clone().find(|(_, flight)| is_it(&flight.sent));
        let place = *same.or_else(|| due.next().filter(|_| are_all_known))?.0;
        flying.remove(&place)
    }

    /// Removes and returns a message that was due now but could not be delivered.
    pub(super) fn fails(
        &mut self,
        from: Endpoint,
        to: Endpoint,
        now: Time,
    ) -> Option<PendingDelivery> {
        let flying = &mut self.links.get_mut(&(to, from))?.flying;
        let place = *flying.range((now, 0)..=(now, u64::MAX)).next()?.0;
        flying.remove(&place)
    }

    /// Records that a clogged link is holding a message.
    pub(super) fn holds(&mut self, to: Endpoint, flight: PendingDelivery) {
        let link = self.links.entry((to, flight.sent.from)).or_default();
        link.held.push(PendingDelivery { was_held: true, ..flight });
    }

    /// Makes all held messages eligible for delivery. This includes links that are still clogged, because the engine
    /// does not report which messages remain held.
    pub(super) fn releases(&mut self, now: Time) {
        for link in self.links.values_mut() {
            std::mem::take(&mut link.held).into_iter().for_each(|flight| link.enter(now, flight));
        }
    }

    /// Removes and returns the messages that were queued at a crashed process, which are those due before `before`.
    ///
    /// A message that was once held may still be in the clog and survive the crash, so it continues to be tracked.
    pub(super) fn forgets(&mut self, to: Endpoint, before: Time) -> Vec<(Time, MessageId)> {
        let to_it = (to, Endpoint::Seat(sim_core::Seat(0)))..;
        let links = self.links.range_mut(to_it).take_while(|((end, _), _)| *end == to);
        let mut forgotten = Vec::new();
        for (_, Link { flying, held, .. }) in links {
            let later = flying.split_off(&(before, 0));
            for ((due, _), flight) in std::mem::replace(flying, later) {
                forgotten.push((due, flight.id));
                held.extend(flight.was_held.then_some(flight));
            }
        }
        forgotten
    }
}
