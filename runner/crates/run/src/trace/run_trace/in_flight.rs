//! Tracks the messages in flight, so that each delivered message can be matched with the event that sent it.
//!
//! The engine does not assign IDs to messages, but matching works without them. Messages between two endpoints are
//! handled in order of delivery time, and messages with the same delivery time and contents are interchangeable.

use std::collections::BTreeMap;
use std::rc::Rc;

use sim_core::internal::plan::Endpoint;
use sim_core::{RequestId, Time};

use super::{EventId, MessageId};
use crate::trace::line::{LineKind, TraceLine};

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
    /// Creates a message from the trace line that describes it being sent or received.
    pub(super) fn of(from: Endpoint, kind: &'static str, line: &TraceLine) -> Self {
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
    /// Whether a `clog` fault, which holds back all messages on a link, has ever delayed this message.
    pub(super) was_held: bool,
}

/// All messages in flight.
#[derive(Default)]
pub(super) struct DeliveryTracker {
    links: BTreeMap<(Endpoint, Endpoint), LinkQueue>,
}

/// The messages in flight from one endpoint to another.
#[derive(Default)]
struct LinkQueue {
    /// The messages, keyed by delivery time and then by insertion order.
    in_flight: BTreeMap<(Time, u64), PendingDelivery>,
    /// The number of messages inserted so far.
    entered: u64,
    /// The messages that a `clog` fault is holding back on this link, oldest first.
    held: Vec<PendingDelivery>,
}

impl LinkQueue {
    fn enter(&mut self, due: Time, flight: PendingDelivery) {
        self.entered += 1;
        self.in_flight.insert((due, self.entered), flight);
    }
}

impl DeliveryTracker {
    pub(super) fn insert(&mut self, to: Endpoint, due: Time, flight: PendingDelivery) {
        self.links.entry((to, flight.sent.from)).or_default().enter(due, flight);
    }

    /// Removes and returns the earliest message on this link that is due and has the given contents.
    ///
    /// If no message has these contents and `has_all_sends` is set, falls back to the earliest message that is due. If
    /// `has_all_sends` is not set, there is no fallback, because the arriving message may have been sent before
    /// recording started.
    pub(super) fn take_delivered(
        &mut self,
        (from, to): (Endpoint, Endpoint),
        now: Time,
        has_all_sends: bool,
        content: &OutgoingMessage,
    ) -> Option<PendingDelivery> {
        let in_flight = &mut self.links.get_mut(&(to, from))?.in_flight;
        let mut due = in_flight.range(..=(now, u64::MAX));
        let is_it =
            |sent: &OutgoingMessage| sent.request == content.request && sent.text == content.text;
        let same = due.clone().find(|(_, flight)| is_it(&flight.sent));
        let place = *same.or_else(|| due.next().filter(|_| has_all_sends))?.0;
        in_flight.remove(&place)
    }

    /// Removes and returns the message on this link that is due, unless there are several.
    pub(super) fn take_only_due(
        &mut self,
        (from, to): (Endpoint, Endpoint),
        now: Time,
    ) -> Option<PendingDelivery> {
        let in_flight = &mut self.links.get_mut(&(to, from))?.in_flight;
        let due = in_flight.keys().take(2).filter(|(due, _)| *due <= now).count();
        (due == 1).then(|| in_flight.pop_first())?.map(|(_, flight)| flight)
    }

    /// Removes and returns a message that was due now but could not be delivered.
    pub(super) fn take_undeliverable(
        &mut self,
        from: Endpoint,
        to: Endpoint,
        now: Time,
    ) -> Option<PendingDelivery> {
        let in_flight = &mut self.links.get_mut(&(to, from))?.in_flight;
        let place = *in_flight.range((now, 0)..=(now, u64::MAX)).next()?.0;
        in_flight.remove(&place)
    }

    /// Records that a clogged link is holding a message.
    pub(super) fn hold(&mut self, to: Endpoint, flight: PendingDelivery) {
        let link = self.links.entry((to, flight.sent.from)).or_default();
        link.held.push(PendingDelivery { was_held: true, ..flight });
    }

    /// Marks all messages held back by `clog` faults as eligible for delivery. This also applies to links that are
    /// still clogged, because the engine does not report which messages it is still holding.
    pub(super) fn release_held(&mut self, now: Time) {
        for link in self.links.values_mut() {
            std::mem::take(&mut link.held).into_iter().for_each(|flight| link.enter(now, flight));
        }
    }

    /// Removes and returns the messages that were waiting in a process's input queue when it crashed. These are the
    /// messages whose delivery time is earlier than `before`.
    ///
    /// A message that a `clog` fault has ever held back is returned too, but is also put back on the link's list of
    /// held messages. It may still be in the network rather than in the receiver's queue, in which case it survives the
    /// crash.
    pub(super) fn take_queued_at(&mut self, to: Endpoint, before: Time) -> Vec<(Time, MessageId)> {
        let to_it = (to, Endpoint::Machine(sim_core::MachineId(0)))..;
        let links = self.links.range_mut(to_it).take_while(|((end, _), _)| *end == to);
        let mut forgotten = Vec::new();
        for (_, LinkQueue { in_flight, held, .. }) in links {
            let later = in_flight.split_off(&(before, 0));
            for ((due, _), flight) in std::mem::replace(in_flight, later) {
                forgotten.push((due, flight.id));
                held.extend(flight.was_held.then_some(flight));
            }
        }
        forgotten
    }
}
