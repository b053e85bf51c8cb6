//! Messages in flight, and which of them arrives.
//!
//! A run does not number its messages, and need not: between two ends, messages are handled in the order in which they
//! are due, and of several that are due at one instant, those with equal content are interchangeable.

use std::collections::BTreeMap;
use std::rc::Rc;

use sim_core::world::Endpoint;
use sim_core::{RequestId, Time};

use super::{EventId, MessageId};
use crate::line::{Line, Sort};

/// A message as its sender gave it to the network, for all its receivers.
#[derive(Clone)]
pub(super) struct Sent {
    pub(super) from: Endpoint,
    pub(super) kind: &'static str,
    pub(super) sort: Sort,
    pub(super) text: Rc<str>,
    pub(super) request: Option<RequestId>,
    /// Whether it is a request that its client has sent before.
    pub(super) is_retry: bool,
}

impl Sent {
    /// The message that this line sends or receives.
    pub(super) fn of(from: Endpoint, kind: &'static str, line: &Line) -> Self {
        let (sort, text, request) = (line.sort, line.text.as_str().into(), line.request);
        Self { from, kind, sort, text, request, is_retry: false }
    }
}

/// A message on its way to one receiver.
#[derive(Clone)]
pub(super) struct Flight {
    pub(super) id: MessageId,
    /// The event that sent it.
    pub(super) by: EventId,
    pub(super) sent: Sent,
    /// Whether a clogged link has ever held it.
    pub(super) was_held: bool,
}

/// All messages in flight.
#[derive(Default)]
pub(super) struct InFlight {
    links: BTreeMap<(Endpoint, Endpoint), Link>,
}

/// The messages in flight from one end to another.
#[derive(Default)]
struct Link {
    /// By the time at which they are due, then in the order in which they entered.
    flying: BTreeMap<(Time, u64), Flight>,
    /// The number of messages that have entered.
    entered: u64,
    /// Messages that a clogged link holds, in the order in which they reached it.
    held: Vec<Flight>,
}

impl Link {
    fn enter(&mut self, due: Time, flight: Flight) {
        self.entered += 1;
        self.flying.insert((due, self.entered), flight);
    }
}

impl InFlight {
    pub(super) fn sends(&mut self, to: Endpoint, due: Time, flight: Flight) {
        self.links.entry((to, flight.sent.from)).or_default().enter(due, flight);
    }

    /// A message arrives: of those that are due, the first with this content, or else the first. If some messages were
    /// sent before the recording began, there is no such else.
    pub(super) fn arrives(
        &mut self,
        (from, to): (Endpoint, Endpoint),
        now: Time,
        are_all_known: bool,
        content: &Sent,
    ) -> Option<Flight> {
        let flying = &mut self.links.get_mut(&(to, from))?.flying;
        let mut due = flying.range(..=(now, u64::MAX));
        let is_it = |sent: &Sent| sent.request == content.request && sent.text == content.text;
        let same = due.clone().find(|(_, flight)| is_it(&flight.sent));
        let place = *same.or_else(|| due.next().filter(|_| are_all_known))?.0;
        flying.remove(&place)
    }

    /// A message that is due now does not arrive.
    pub(super) fn fails(&mut self, from: Endpoint, to: Endpoint, now: Time) -> Option<Flight> {
        let flying = &mut self.links.get_mut(&(to, from))?.flying;
        let place = *flying.range((now, 0)..=(now, u64::MAX)).next()?.0;
        flying.remove(&place)
    }

    /// A clogged link holds a message.
    pub(super) fn holds(&mut self, to: Endpoint, flight: Flight) {
        let link = self.links.entry((to, flight.sent.from)).or_default();
        link.held.push(Flight { was_held: true, ..flight });
    }

    /// All held messages may arrive from now on. A link that is still clogged keeps them, and no event says so.
    pub(super) fn releases(&mut self, now: Time) {
        for link in self.links.values_mut() {
            std::mem::take(&mut link.held).into_iter().for_each(|flight| link.enter(now, flight));
        }
    }

    /// A process crashed: removes and returns the messages that waited for it, which were due before this time.
    ///
    /// A message that was held may be in its clog still, where it outlasts the crash. So it stays known.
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
